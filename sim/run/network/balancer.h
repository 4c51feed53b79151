/* Simulates a load balancer between the clients and the broker nodes, for clients with `connect: balancer`. It gives
 * each new connection to a random node that has passed its health check, as a client sees it when many others use the
 * balancer, too. It is located with its clients, adds no latency and never fails.
 *
 * The check follows HAProxy: a node changes its state after `fall` or `rise` equal results in a row. A check of a
 * silent node lasts for an interval, and the next one begins an interval after its end. */
#ifndef CRASHQ_BALANCER_H
#define CRASHQ_BALANCER_H

#include "models/base/limits.h"
#include "sim/run/event_queue/event_queue.h"

struct simulator;

struct balancer {
    bool used;
    node_set healthy;            /* bit per node */
    uint16_t against[NODES_MAX]; /* results in a row that contradict the state of the node */
};

void balancer_init(struct simulator *sim);
void balancer_check(struct simulator *sim, const struct due *due);
/* The value of TIMER_RECONNECT for this actor; 0: it is not behind the balancer. */
uint64_t balancer_choose(struct simulator *sim, uint32_t actor);

#endif
