/* The functions shared by the files that simulate the timing of NATS JetStream: redeliveries (ack_wait.c), and the
 * election of a consumer's leader (consumer_election.c). Private to this folder. */
#ifndef CRASHQ_RUN_NATS_H
#define CRASHQ_RUN_NATS_H

#include "sim/run/simulator_state.h"

/* A real client program (the guest) declares further queues during the run. */
static inline uint64_t queues_room(const struct world_shape *shape)
{
    return shape->scenario->guest != NULL ? QUEUES_MAX : shape->scenario->queue_count;
}

/* Whether a new message of the queue can be sent to a consumer on this node. NODES_MAX: on any node. */
bool consumer_election_serves(struct simulator *sim, uint32_t queue, uint32_t node);

#endif
