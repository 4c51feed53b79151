/* The command that `crashq serve` runs, with all processes that it starts. A keeper (keeper.h) is their parent,
 * or in virtual time the supervisor. */
#ifndef CRASHQ_SERVE_CHILD_H
#define CRASHQ_SERVE_CHILD_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

#include "commands/programs/serve/virtual_run.h"

/* GLib's default main context and the functions below set `ended`, `status` and `gone`. */
struct child {
    struct supervisor *supervisor; /* NULL: there is none */
    GPid keeper;                   /* 0: there is none */
    int socket;
    guint watch;     /* 0: the keeper is gone */
    bool struck;     /* since its start, crashq has sent it SIGTERM or SIGKILL */
    bool ended;      /* ... and without that, the command has ended */
    bool gone;       /* none of its processes is left */
    uint32_t status; /* after a signal, 128 + its number */
};

bool child_start(struct child *child, const struct server_options *options, char **environment, GError **error);
/* With a supervisor: see supervisor_wait(). False: the supervisor has died, and an error was printed. */
bool child_wait(struct child *child, int64_t until_ns);
/* Returns when all its processes have the signal. Stopped ones continue after SIGTERM. */
void child_signal(struct child *child, int number);
/* Starts the command again, if it is `gone` and has not `ended`. After an error, which is printed, it has ended. */
void child_restart(struct child *child);
/* Sends SIGTERM, unless a fault has done so. */
void child_dismiss(struct child *child);
/* Waits five seconds for the command, and kills the other processes. */
void child_finish(struct child *child);

#endif
