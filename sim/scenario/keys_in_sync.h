/* Rows of the table in keys.c: Kafka's rules for the in-sync set of a passive queue, and for its producers. */
#ifndef CRASHQ_SCENARIO_KEYS_IN_SYNC_H
#define CRASHQ_SCENARIO_KEYS_IN_SYNC_H

/* clang-format off */
#define CONTROLLER_KEYS                                                                                                \
    {IN_CLUSTER, "controllers", KEY_COUNT, FIELD(scenario, controllers), .min = 1, .max = NODES_MAX - 1,               \
     .zero = "brokers", .fallback = "brokers", .range = "12*-|1|3",                                                    \
     .line = "further nodes c1, c2, ... that elect the leaders of passive queues; brokers: all nodes do"}

#define IN_SYNC_KEYS                                                                                                   \
    {IN_QUEUE, "lag-timeout", KEY_DURATION, FIELD(scenario_queue, lag_timeout_ns), .min = MS, .max = INTERVAL_MAX,     \
     .zero = "never", .fallback = "never", .with = "passive", .range = "5*-|<100..3000>ms",                            \
     .line = "passive: a follower that has not caught up for so long leaves the in-sync set"},                         \
    {IN_ELECTION, "eligible", KEY_BOOL, FIELD(scenario_queue, elects_eligible), .fallback = "false",                   \
     .range = "5*-|true",                                                                                              \
     .line = "passive: replicas that leave an in-sync set of fewer than min-in-sync can still be elected"}

#define ACKS_KEYS                                                                                                      \
    {IN_PRODUCER, "acks", KEY_WORD, FIELD(scenario_producer, acks), .words = "auto|0|1|all", .fallback = "auto",       \
     .range = "12*-|0|2*1|2*all",                                                                                      \
     .line = "no confirm (0), or one after the leader (1) or all replicas in sync; auto: as confirm-after says"},      \
    {IN_PRODUCER, "idempotent", KEY_WORD, FIELD(scenario_producer, idempotence), .words = "false|true|auto",           \
     .fallback = "false", .range = "4*-|true|auto",                                                                    \
     .line = "the queue stores a repeated publish only once; auto: if it waits for all replicas and is repeated"},     \
    {IN_RETRY, "errors", KEY_WORD, FIELD(scenario_producer, retries_errors), .words = "none|retriable",                \
     .fallback = "none", .range = "3*-|retriable",                                                                     \
     .line = "retriable: a publish that found too few replicas in sync is sent again, until the deadline"}
/* clang-format on */

#endif
