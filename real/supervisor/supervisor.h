/* Runs a command and all its descendants under ptrace with a virtual clock. Tests of real programs and real brokers use
 * it to skip idle time and to make their runs repeatable.
 *
 * The caller serves the sockets that the program talks to, on GLib's default main context. Caller and program take
 * turns. Only one thread of the program runs at a time, and a seed decides their order and all random bytes.
 * Computation takes no time, except for a microsecond in most system calls. When all threads wait and the caller has no
 * input, the clock jumps to the next deadline.
 *
 * A jump is safe only if the supervisor knows why each thread waits. While it does not, the clock has the real pace,
 * so that the program meets no timeout which it would not meet without the supervisor. Each such reason is a limit. A
 * run without limits has a good chance to repeat, but only a second run proves it. */
#ifndef CRASHQ_REAL_SUPERVISOR_H
#define CRASHQ_REAL_SUPERVISOR_H

#include <stdint.h>

#include "real/supervisor/hosts.h"
#include "real/supervisor/network/drop_packets.h"
#include "real/supervisor/sandbox/isolation.h"
#include "real/supervisor/tracer_event.h"

#define SUPERVISOR_PROCESS_NAME "crashq-tracer" /* this descendant holds copies of the program's sockets */

struct supervisor_options {
    char **command, **environment;
    const struct scenario_program *program; /* the roles of its parts, or NULL */
    const struct isolation *isolation;
    uint64_t seed;
    int64_t date_s;                                     /* of CLOCK_REALTIME at the time 0 */
    bool aside;                                         /* its standard output goes to standard error */
    void (*limited)(void *context, const char *reason); /* once for each kind of limit */
    tracer_event_listener *heard;                       /* or NULL */
    void *context;
    const char *ledger; /* the path of the program's ledger file; NULL: `heard` gets no excerpts */
    /* The caller serves no socket, so the clock jumps without its turns, and its main context is not dispatched. */
    bool alone;
    int64_t patience_ns; /* of processor time for a program that makes no pause, until that is a limit; 0: 20 s */
    int64_t prepared_ns; /* supervisor_file_date_ns() before the caller made folders for the run; 0: it made none */
};

/* The real date that a file would get now. Files that are not older get a virtual date in a run. */
int64_t supervisor_file_date_ns(void);

struct supervisor_state {
    int64_t now_ns, date_s; /* the second one as CLOCK_REALTIME shows it */
    bool exited;            /* the command has ended since its last start */
    bool lost;              /* the supervisor's own process has died, and the program with it */
    bool populated;         /* a process is left */
    int status;             /* after a signal, 128 + its number */
    struct process_set_state process_set;
};

/* The fate of the packets that the program sends on a connection. */
enum tcp_peer {
    PEER_ANSWERS,
    PEER_SILENT, /* they are lost */
    PEER_RESETS, /* they reach a machine that has forgotten the connection */
};

/* Why this machine cannot run a program in virtual time; NULL: it can. The caller frees it. */
char *supervisor_obstacle(void);
/* How the user can remove such an obstacle. */
const char *supervisor_remedy(void);

/* Forks. The caller's ports must be bound by now: a server on any other port counts as outside. The calling thread
 * stays on its present core until supervisor_free(), and shares it with the program, which sees two. NULL: see
 * errno. */
struct supervisor *supervisor_new(const struct supervisor_options *options);
/* Kills all processes that are left. They also die with the caller. */
void supervisor_free(struct supervisor *supervisor);
const struct supervisor_state *supervisor_state(const struct supervisor *supervisor);

/* Starts the command, the first time or again. Returns an errno, or 0. */
int supervisor_start(struct supervisor *supervisor);
/* The same for one part of it (process_set.h). */
int supervisor_start_part(struct supervisor *supervisor, uint32_t part, uint32_t pod);
void supervisor_signal(struct supervisor *supervisor, struct process_set_signal signal);
/* `socket` is the caller's end of a TCP connection. Keepalive and TCP_USER_TIMEOUT of the other end follow `peer`. */
void supervisor_peer(struct supervisor *supervisor, int socket, enum tcp_peer peer);

/* From this time on, the program begins no system call until a later time is set. So a fault can hit between two calls
 * that are a microsecond apart. */
void supervisor_hold(struct supervisor *supervisor, int64_t time_ns);

/* Gives the program a turn, and dispatches the main context. Returns at `until_ns` or before it. The clock can pass
 * that time by a fraction of a millisecond. */
void supervisor_wait(struct supervisor *supervisor, int64_t until_ns);
/* After supervisor_wait(): the program needs no turn before this time, unless the caller touches a socket. */
int64_t supervisor_rests_until(const struct supervisor *supervisor);
/* Advances the clock without a turn of the program, for work of the caller that takes time. Returns the new time. */
int64_t supervisor_delay(struct supervisor *supervisor, int64_t length_ns);

#endif
