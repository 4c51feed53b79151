/* The functions shared by the files that simulate the timing of NATS JetStream: redeliveries (ack_wait.c), the
 * election of a consumer's leader (consumer_election.c), and workers behind a silent node (silent_workers.c).
 * Private to this folder. */
#ifndef CRASHQ_RUN_NATS_H
#define CRASHQ_RUN_NATS_H

#include "sim/run/simulator_state.h"

/* A real client program (the guest) declares further queues during the run. */
static inline uint64_t queues_room(const struct world_shape *shape)
{
    return shape->scenario->guest != NULL ? QUEUES_MAX : shape->scenario->queue_count;
}

static inline uint64_t dispatch_key(const struct message *message)
{
    return digest_u64((uint64_t)message->producer << 32 | message->epoch, message->sequence);
}

/* Whether a new message of the queue can be sent to a consumer on this node. NODES_MAX: on any node. */
bool consumer_election_serves(struct simulator *sim, uint32_t queue, uint32_t node);

/* Whether NATS has sent this delivery to a worker behind a silent node, and not to the one that withholds it. */
bool delivery_is_diverted(const struct simulator *sim, uint32_t worker, const struct withheld *withheld);
/* The server chooses a subscription for this delivery now. */
void delivery_may_divert(struct simulator *sim, uint32_t worker, const struct withheld *withheld);
/* Unless it waits, the caller must release or discard the delivery now. */
enum diversion_fate { DIVERSION_WAITS, DIVERSION_ARRIVES, DIVERSION_LOST };
enum diversion_fate diversion_follow(struct simulator *sim, uint32_t worker, const struct withheld *withheld);
void silent_workers_sent(struct simulator *sim, uint32_t leader, uint32_t node, const struct frame *delivery);

#endif
