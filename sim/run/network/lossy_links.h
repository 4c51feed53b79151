/* Carries the frames of a connection through TCP (tcp.h) while the connection loses packets in either direction. A
 * frame arrives when TCP has delivered its last byte, and no sooner than it would without loss. Once the loss has ended
 * and the waiting frames are through, network.c sends frames directly again.
 *
 * Cuts are not TCP's concern here: network.c holds up the frames that arrive at a cut. */
#ifndef CRASHQ_LOSSY_LINKS_H
#define CRASHQ_LOSSY_LINKS_H

#include "sim/run/event_queue/event_queue.h"
#include "sim/run/network/tcp.h"

struct simulator;

struct lossy_link { /* the arrays are indexed by the end to which the bytes go, as lanes are */
    struct tcp_end senders[2];
    struct fifo frames[2]; /* that have not arrived yet */
    event_handle event;    /* DUE_PACKETS */
    int64_t event_ns;
    bool is_used; /* false: all members are zero */
};

/* Whether the next frame to this end needs lossy_link_send(). */
bool lossy_link_is_needed(const struct simulator *sim, uint32_t connection, unsigned end);
/* `due_ns` is its arrival without loss, which includes `latency_ns`. `key` selects the losses. */
void lossy_link_send(struct simulator *sim, const struct due *token, uint64_t bytes, int64_t latency_ns, int64_t due_ns,
                     uint64_t key);
void lossy_link_advance(struct simulator *sim, uint32_t connection); /* DUE_PACKETS */
/* The next connection of this pair starts with a new window. */
void lossy_link_close(struct simulator *sim, uint32_t connection);
void lossy_links_free(struct simulator *sim);

/* Calls `visit` with the token of each frame that waits for TCP. */
void lossy_links_foreach(const struct simulator *sim, void (*visit)(void *context, const struct due *due),
                         void *context);
/* When the oldest frame that waits on its way to this end should have arrived; NS_NEVER: none waits. */
int64_t lossy_link_overdue_ns(const struct simulator *sim, uint32_t connection, unsigned end);

#endif
