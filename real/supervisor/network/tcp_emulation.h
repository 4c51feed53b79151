/* Emulates a TCP connection (a wire) between two simulated machines, with packets and timers in virtual time. links.c
 * uses it to delay or drop the traffic of real programs. A lane is one direction between two machines.
 *
 *   program ── kernel ── end ═══ packets on the lanes ═══ end ── kernel ── program
 *
 * The socket of each program is connected to a socket of the tracer, and never loses a byte on that way. An end takes
 * only the bytes that it may send. The others stay in the kernel's buffers, so a silent link blocks the writer. The
 * tracer needs no copy of the program's socket: it reads a FIN or a reset like any other input.
 *
 * Under all faults of the lanes, the receiver gets the bytes of the sender in their order, each at most once. */
#ifndef CRASHQ_SUPERVISOR_TCP_EMULATION_H
#define CRASHQ_SUPERVISOR_TCP_EMULATION_H

#include "real/supervisor/network/addresses.h"
#include "real/supervisor/tree.h"
#include "sim/run/network/tcp.h"

#define LANE_CUT_PPM 1000000

struct lane { /* from one host to another */
    int64_t loss_ppm, delay_ns;
    bool unpowered; /* one of the hosts is off */
    struct stream losses;
};

struct wire_end {
    struct wire *wire;
    struct wire_end *peer;
    struct lane *lane;     /* to the peer */
    uint32_t host, part;   /* `part`: of the process that has dialled, or 0 */
    union address address; /* of the program's socket */
    int socket;            /* the tracer's; -1: the host has forgotten the connection */
    int64_t mute_ns;       /* ... and answers no packet with a reset before this time */
    uint32_t events;       /* that epoll has reported for it, and that still hold */
    bool held;             /* a program has its socket open, so connections.c ends it after a long silence */
    bool finished;         /* it has written a FIN */
    bool lingers;          /* a close() may wait until it is flushed */

    struct tcp_end tcp; /* a FIN is the last byte of its stream */
    GByteArray *bytes;  /* taken from its program, and not yet given to the peer's */
    uint64_t delivered; /* the offset of the first of them */
    int64_t heard_ns;
    int64_t stalled_ns; /* since then, the peer's program has had no room for its bytes; NS_NEVER: it has */
    bool has_user_timeout;
    uint32_t untold_taken, untold_delivered; /* bytes since the last look of traffic.c */
};

struct wire {
    struct wire_end ends[2]; /* the caller first */
    bool has_ended;          /* traffic.c has told that */
};

bool lane_is_cut(const struct lane *lane);
/* Draws the fate of one packet. */
bool lane_passes(struct lane *lane);

/* Takes the sockets. Of each end, the caller has set `lane`, `host`, `address` and `socket`. */
struct wire *wire_new(const struct wire_end ends[2], int64_t now_ns);
/* Moves bytes and packets, and fires timers. Returns when it is due again: now, if it has touched a socket. */
int64_t wire_advance(struct wire *wire, int64_t now_ns);
/* Whether it has nothing more to do, and no connection holds an end. */
bool wire_is_over(const struct wire *wire);
void wire_free(struct wire *wire);

/* The host forgets the connection, and its program gets a reset. The peer gets one at once if the end `tells` it and
 * the lane lets it pass, and otherwise as the answer to its next packet. */
void wire_end_forget(struct wire_end *end, bool tells, int64_t now_ns);
/* From then on, its timeout counts; NS_NEVER: it waits for nothing. */
int64_t wire_end_waits_since_ns(const struct wire_end *end);
/* The fate of a packet of this end, apart from chance. */
enum tcp_peer wire_end_peer(const struct wire_end *end);
/* The bytes that it has taken and that the peer has not acknowledged. A FIN counts as one, as in TCP. */
size_t wire_end_unacknowledged(const struct wire_end *end);
/* Whether the peer has acknowledged its FIN, or its host has forgotten the connection. */
bool wire_end_is_flushed(const struct wire_end *end);

#endif
