/* Runs a scenario with a guest at the pace of the real clock, until the command, the scenario or a signal ends it. */
#ifndef CRASHQ_SERVE_SERVER_H
#define CRASHQ_SERVE_SERVER_H

#include "commands/programs/serve/logins.h"
#include "commands/programs/serve/services.h"
#include "commands/programs/serve/watcher.h"
#include "sim/world/guest.h"

#define SERVER_PORT 5672
#define SERVER_PORT_VARIABLE "CRASHQ_SERVER"

struct server_options {
    uint64_t seed;
    const char *address; /* NULL: loopback */
    struct logins *logins;
    const struct tree_node *definitions; /* from which the scenario was imported, or NULL */
    struct service_options services;
    struct port_choice metrics;
    bool quiet;
    bool json;                       /* standard output is kept for the result */
    char **command;                  /* NULL: none */
    struct virtual_run *virtual_run; /* NULL: the run is not isolated, and has the real clock */
    const struct watcher *watcher;   /* or NULL */
};

/* Whether other machines can reach the ports. */
bool server_is_public(const struct server_options *options);
/* False: an error was printed. */
bool server_options_valid(const struct server_options *options, const struct scenario *scenario);
/* Returns EXIT_HELD; otherwise an error was printed. Sets the end of the guest, unless it has not begun. */
int server_run(struct scenario *scenario, const struct server_options *options);

#endif
