/* When the messages of a real producer are due, and how long a real consumer works. A seed gives the times that it
 * gives in the simulator. */
#ifndef CRASHQ_LIVE_PACE_H
#define CRASHQ_LIVE_PACE_H

#include "commands/brokers/live/cluster.h"
#include "models/base/draw.h"

struct pace {
    const struct live_order *order;
    int64_t duration_ns;
    int64_t arrival_ns; /* the last one that was drawn */
    uint64_t arrivals;
    struct stream times;
};

struct pace pace_of(const struct cluster *cluster, uint32_t actor);
/* The time of the next message, or NS_NEVER if it would come after the load phase. */
int64_t pace_arrival_ns(struct pace *pace, const struct scenario_producer *producer, int64_t now_ns);
int64_t pace_service_ns(struct pace *pace, const struct scenario_consumer *consumer);

#endif
