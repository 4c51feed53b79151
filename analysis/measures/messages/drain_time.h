/* Measures how long a queue takes to clear a backlog: from the backlog's peak until no message waits for a worker.
 *
 * A busy queue always has messages on their way to a worker, or whose acks are on their way back. So a backlog ends
 * once it is no larger than the load of `outage.min_length`, which is the time that such trips may normally take. */
#ifndef CRASHQ_MEASURES_DRAIN_TIME_H
#define CRASHQ_MEASURES_DRAIN_TIME_H

#include "analysis/measures/recorder.h"

struct drain_time { /* of one queue */
    uint64_t waiting;
    uint64_t acks_due;  /* the sum over its consumers; the queue still holds these messages */
    uint64_t peak;      /* of the present backlog; 0: there is none */
    int64_t peak_ns;    /* the last time at which it had that size */
    uint64_t highest;   /* of the backlogs that were cleared */
    int64_t longest_ns; /* the same */
    /* The backlog at the end of the load clears faster than it would have under load. This is the longest that it could
     * have taken, judging by the earlier ones; NS_NEVER: it was far larger than they were. */
    int64_t under_load_ns;
};

/* The length of the queue has changed. */
void drain_time_update(struct recorder *recorder, uint32_t queue, int64_t now_ns);
/* A member of this group has received, finished, acknowledged or lost messages. */
void drain_time_consumer(struct recorder *recorder, const struct scenario_consumer *group, int64_t now_ns,
                         const struct observation *seen);
void drain_time_load_ends(struct recorder *recorder, int64_t now_ns);
double measured_drain_time(const struct measured_run *run);
struct value_range drain_time_range(const struct measured_run *run, double value);

#endif
