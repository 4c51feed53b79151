/* Predicts from a scenario's settings which situations can arise in it, such as a failed consumer or a growing backlog.
 * A report uses them to warn where the real broker has a behaviour that crashq does not simulate. In doubt, a situation
 * counts as possible. */
#ifndef CRASHQ_SCENARIO_SITUATIONS_H
#define CRASHQ_SCENARIO_SITUATIONS_H

#include "sim/scenario/scenario.h"

#define BACKLOG_BYTES 1e9 /* less raises no alarm on a common machine */

/* Bits of enum profile_situation, if these faults occur; `injected` NULL: all of them. The scenario has a profile. */
unsigned situations_of(const struct scenario *scenario, const bool *injected);
/* The messages of a group in the load phase; for a closed loop, an estimate. */
double producer_messages_planned(const struct scenario *scenario, const struct scenario_producer *producer);
/* WHEN_PRODUCER_FILLS, if a producer whose messages wait so long would fill the default buffer of a Kafka client. Also
 * WHEN_PARTITION_FILLS, if that producer has partitions on several brokers. */
unsigned producers_fill(const struct scenario *scenario, double wait_ns);

/* The time that 99.9 % of the draws do not exceed. */
static inline int64_t variate_long_ns(const struct variate *variate)
{
    return variate_at(variate, UINT64_MAX - UINT64_MAX / 1000);
}

static inline int64_t variate_typical_ns(const struct variate *variate)
{
    return variate_at(variate, UINT64_MAX / 2);
}
/* Whether it is an idempotent librdkafka, whose requests can overlap and find too few replicas in sync. */
bool producer_risks_sequence(const struct scenario *scenario, const struct scenario_producer *producer);

#endif
