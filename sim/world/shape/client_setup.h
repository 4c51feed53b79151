/* Translates a scenario's settings for producers and consumers, such as retries and heartbeats, into the configuration
 * of the simulated clients. Also withdraws the guarantees (promises) that a queue cannot keep with such clients. */
#ifndef CRASHQ_CLIENT_SETUP_H
#define CRASHQ_CLIENT_SETUP_H

#include "sim/world/shape/shape.h"

/* Completes the configuration of a client of this group. `timed`: it behaves as in a run. */
void client_setup(const struct world_shape *shape, uint32_t group, bool timed, struct client_config *config);
/* Then, if a simulator is its host. */
void client_setup_metadata(const struct scenario *scenario, const struct scenario_producer *producer,
                           struct client_config *config);

const struct scenario_access *client_access(const struct world_shape *shape, uint32_t actor);
/* The detector at both ends of the connections of a client. */
const struct detector_config *client_detector_of(const struct world_shape *shape, uint32_t actor);

struct client_timers {  /* the heartbeats of a library. 0: as the detector itself */
    bool when_idle;     /* it sends one after a whole timeout without traffic */
    int64_t send_ns;    /* it sends one at this interval, even if there is other traffic */
    int64_t silence_ns; /* it gives up after this time without a byte */
    int64_t check_ns;   /* ... but looks only at this interval */
};
struct client_timers client_timers_of(const struct world_shape *shape, uint32_t actor);
/* The longest time until both ends of any client's connection have noticed a silence. */
int64_t clients_slowest_ns(const struct world_shape *shape);
/* With `lost-prefetch: pending`: how long a message of this queue stays pending after its delivery. Otherwise 0. */
int64_t consumers_pending_ns(const struct scenario *scenario, uint32_t queue);
int64_t clients_pending_ns(const struct world_shape *shape); /* the longest of these times */
/* Whether sim/run/brokers/silent_workers.c applies. All consumers then have `ack: auto`, or pending messages. */
bool queue_reaches_silent_workers(const struct scenario *scenario, uint32_t queue);
/* Whether its acknowledgements depend on the election of sim/run/brokers/consumer_election.c. */
bool consumer_may_lose_acks(const struct scenario *scenario, const struct scenario_consumer *consumer);
/* Among the detectors of all clients, the first and the last one to notice a silence. */
const struct detector_config *clients_fastest_detector(const struct world_shape *shape);
const struct detector_config *clients_slowest_detector(const struct world_shape *shape);

/* Whether a long task, the load balancer or a frame with this delay can end a connection to a living node. */
bool clients_may_disconnect(const struct world_shape *shape, int64_t delay_ns);
/* Withdraws the promises that the consumers of a queue keep it from fulfilling. */
void clients_limit_promises(struct world_shape *shape);
uint32_t clients_max_size(const struct scenario *scenario); /* of a message, in bytes */

static inline bool client_repeats_errors(const struct client_config *config)
{
    return config->kind == CLIENT_PRODUCER && config->confirms && (config->publish_flags & FRAME_RETRIES) != 0;
}

#endif
