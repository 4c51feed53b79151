/* The keeper: the process between `crashq serve` and its command.
 *
 * It starts the command and adopts the command's orphans (PR_SET_CHILD_SUBREAPER). So its descendants are exactly the
 * processes of the program, whichever group or session they have joined, and it signals no others. When its socket
 * closes, it ends them all. This also happens if crashq is killed. */
#ifndef CRASHQ_SERVE_KEEPER_H
#define CRASHQ_SERVE_KEEPER_H

#include "commands/supervisor/door.h"

/* A packet to the keeper is an int: the number of a signal for all processes, or this. */
#define KEEPER_START 0

enum keeper_news {
    KEEPER_DONE,      /* the answer to each packet; value: the errno of a failed start, or 0 */
    KEEPER_EXITED,    /* the command has ended; value: its status, or 128 + the number of a signal */
    KEEPER_EMPTY,     /* no process is left */
    KEEPER_SIGNALLED, /* value: SIGINT, SIGTERM or SIGHUP, which the program may have sent to its parent */
};

struct keeper_packet {
    enum keeper_news news;
    int value;
};

struct keeper_command {
    char **words, **environment;
    bool aside;                        /* its standard output goes to standard error */
    const struct isolation *isolation; /* or NULL */
};

/* Forks. Returns the id of the keeper; -1: see errno. */
pid_t keeper_start(const struct keeper_command *command, int *ret_socket);

#endif
