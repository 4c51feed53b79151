/* Derives from a scenario how long its messages normally wait, so that distance and ordinary queueing are not outages.
 * `measures.min-outage` and `measures.deadline` replace the automatic values. README.md has the formulas. */
#ifndef CRASHQ_THRESHOLDS_H
#define CRASHQ_THRESHOLDS_H

#include "models/base/units.h"
#include "sim/scenario/scenario.h"

#define MIN_OUTAGE_DEFAULT_NS (25 * NS_PER_MS) /* half of a fast failover */

struct thresholds {         /* of one queue */
    int64_t least_ns;       /* no shorter wait matters for any rule */
    int64_t transit_ns;     /* a healthy queue confirms and delivers within this time */
    int64_t typical_ns;     /* the same without jitter */
    int64_t jitter_ns;      /* chance adds less than this to a single wait on an open connection */
    int64_t min_length_ns;  /* transit_ns, or `measures.min-outage` */
    int64_t stop_limit_ns;  /* the shortest stop that fails an expectation; NS_NEVER: none does */
    int64_t deadline_ns;    /* a longer wait behind busy consumers is late */
    int64_t recovered_ns;   /* the same during a disturbance, or while catching up */
    int64_t usual_ns;       /* a common wait behind them; a shorter disturbance disappears in normal queueing */
    int64_t accepted_ns[2]; /* by side: the latency that the user expects, if the scenario has no faults */
};

/* `queue` can be the number of queues, for messages without a route. */
struct thresholds thresholds_of(const struct scenario *scenario, uint32_t queue);

/* Whether the fault only adds latency to links, for the whole run. It then describes the network, not a failure. */
bool fault_is_distance(const struct scenario *scenario, const struct scenario_fault *fault);
/* The time of a worker's own work and its call, without any line at the dependency: the mean over its kinds of job, and
 * a quantile of the longest kind. */
double job_mean_ns(const struct scenario *scenario, const struct scenario_consumer *consumer);
double job_kind_mean_ns(const struct scenario *scenario, const struct scenario_consumer *consumer,
                        const struct scenario_producer *producer); /* of one producer group's jobs */
int64_t job_longest_ns(const struct scenario *scenario, const struct scenario_consumer *consumer, uint64_t quantile);
bool queue_calls(const struct scenario *scenario, uint32_t queue, uint32_t dependency); /* in some job */
/* Whether the group's jobs can reach the queue, in a scenario with job settings. */
bool producer_feeds(const struct scenario *scenario, const struct scenario_producer *producer, uint32_t queue);
/* The estimated time between two jobs of a worker without a buffer: for its store, its result and its next message. */
double worker_overhead_ns(const struct scenario *scenario, const struct scenario_consumer *consumer);
/* In messages per nanosecond: the load that never ends, and an estimate of what the queue's workers can finish. Only a
 * log has several groups. */
double queue_steady_rate(const struct scenario *scenario, uint32_t queue);
double queue_capacity(const struct scenario *scenario, uint32_t queue, uint32_t group);
/* The estimated mean time for which a worker waits for the confirm of a result. 0 if it waits for none. */
double stage_confirm_ns(const struct scenario *scenario, const struct scenario_consumer *consumer);

#endif
