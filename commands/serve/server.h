/* Runs a scenario with a guest at the pace of the real clock, until the command, the scenario or a signal ends it. */
#ifndef CRASHQ_SERVE_SERVER_H
#define CRASHQ_SERVE_SERVER_H

#include "sim/world/guest.h"

#define SERVER_PORT 5672
#define SERVER_PORT_VARIABLE "CRASHQ_SERVER"
#define SERVER_PASSWORD_VARIABLE "CRASHQ_PASSWORD"

struct server_options {
    uint64_t seed;
    const char *address;         /* NULL: loopback */
    const char *password;        /* NULL: guest */
    uint16_t port, metrics_port; /* of the first node; 0: free ones */
    bool metrics;
    bool quiet;
    bool json;      /* standard output is kept for the result */
    char **command; /* NULL: none */
};

/* False: an error was printed. */
bool server_options_valid(const struct server_options *options, const struct scenario *scenario);
/* Returns EXIT_HELD; otherwise an error was printed. Sets the end of the guest, unless it has not begun. */
int server_run(struct scenario *scenario, const struct server_options *options);

#endif
