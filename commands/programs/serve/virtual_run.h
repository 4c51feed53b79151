/* `crashq serve --virtual-time`: the isolation of a run, its limits, and the second run that tests a failure.
 *
 * The second run is a copy of this process, which is made before the first run and waits until it is needed. So both
 * begin with the same scenario, users and date. */
#ifndef CRASHQ_SERVE_VIRTUAL_RUN_H
#define CRASHQ_SERVE_VIRTUAL_RUN_H

#include "commands/programs/serve/server.h"
#include "commands/supervisor/door.h"

struct virtual_run {
    bool wanted, shares_network; /* the options */
    bool watched;                /* it prints no limits, makes no second run, and insists on its own network */
    struct scenario *scenario;
    struct isolation isolation;
    bool supervised; /* false: the machine permits no virtual time */
    uint64_t seed;
    int64_t date_s;
    pid_t second; /* 0: there is none */
    int socket;
};

/* False: an error was printed. */
bool virtual_run_valid(const struct virtual_run *run, const struct server_options *options);
/* Directly before server_run(), if it is `wanted`. False: an error was printed. */
bool virtual_run_begin(struct virtual_run *run, struct scenario *scenario, struct server_options *options);
/* Starts the supervisor, but not yet the command. NULL: see errno. */
struct supervisor *virtual_run_supervise(struct virtual_run *run, char **command, char **environment, bool aside);
/* Adds the end of the command to a fingerprint of the simulator, which lacks it because it is no input. */
struct digest virtual_run_outcome(const struct scenario *scenario, struct digest fingerprint);
/* After a failure. Does nothing unless the whole run was in virtual time. */
void virtual_run_repeat(struct virtual_run *run, struct digest fingerprint);
void virtual_run_end(struct virtual_run *run);

#endif
