/* The frames of a world on their way: when each was sent, and when it arrived or was lost. `crashq trace` draws them as
 * arrows. */
#ifndef CRASHQ_TRANSFERS_H
#define CRASHQ_TRANSFERS_H

#include "analysis/story/story.h"

enum transfer_end { TRANSFER_ARRIVED, TRANSFER_LOST, TRANSFER_UNDER_WAY };

struct transfer {
    int64_t sent_ns, ended_ns;
    uint32_t from, to; /* actors */
    enum transfer_end end;
    bool followed; /* it carries the followed message, or it is the answer to such a frame */
    struct frame frame;
};

typedef void (*transfer_listener)(void *context, const struct transfer *transfer);
struct transfers;
/* `followed` may have the sequence 0: no message. The listener receives each transfer when it ends, except those that
 * are already on their way in `world`. */
struct transfers *transfers_new(const struct world *world, const struct message *followed, transfer_listener listener,
                                void *context);
/* After each action of the world. */
void transfers_applied(struct transfers *transfers, int64_t time_ns, const struct action *action,
                       const struct world *world, const struct world_effects *effects);
/* Reports the frames that are still on their way, and frees everything. */
void transfers_end(struct transfers *transfers, int64_t time_ns);

#endif
