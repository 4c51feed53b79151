/* Estimates from a scenario alone how much load it offers in a period, and how busy that keeps its workers. Nothing
 * here depends on `duration`, so a caller can use it to choose one. Rates are in messages per nanosecond. */
#ifndef CRASHQ_SCENARIO_OFFERED_LOAD_H
#define CRASHQ_SCENARIO_OFFERED_LOAD_H

#include "sim/scenario/scenario.h"

struct load_period {
    int64_t from_ns, until_ns;
};

/* Of one client of a producer group with a trace. */
uint64_t trace_messages_before(const struct scenario_producer *producer, int64_t time_ns);

/* The mean rate of original messages. */
double offered_rate(const struct scenario *scenario, struct load_period period);
/* The sum of each producer group's highest rate. For a trace, that is its mean. */
double offered_rate_max(const struct scenario *scenario);
/* The time of the last original message. NS_NEVER: a producer goes on for as long as the run. */
int64_t offered_until_ns(const struct scenario *scenario);

/* The mean rate into one queue, with the results of earlier stages. */
double offered_to_queue(const struct scenario *scenario, uint32_t queue, struct load_period period);
/* Of queues with equal rates, the first one. */
uint32_t offered_busiest_queue(const struct scenario *scenario, struct load_period period);
/* Of the busiest consumer group or dependency. It errs on the high side, and exceeds 1 in an overload. */
double offered_utilisation(const struct scenario *scenario, struct load_period period);
/* The mean time of the longest kind of job. */
double offered_job_ns_max(const struct scenario *scenario);

#endif
