/* Rows of the table in keys.c: Kafka's rules for the in-sync set of a passive queue, and for its producers. */
#ifndef CRASHQ_SCENARIO_KEYS_IN_SYNC_H
#define CRASHQ_SCENARIO_KEYS_IN_SYNC_H

/* clang-format off */
#define CONTROLLER_KEYS                                                                                                \
    {IN_CLUSTER, "fencing", KEY_BOOL, FIELD(scenario, fencing), .fallback = "false", .range = "4*-|true",              \
     .line = "passive queues follow Kafka's controllers: these decide who is gone, a leader never pauses, and a "      \
             "crashed node waits for the end of its session"},                                                         \
    {IN_CLUSTER, "controllers", KEY_COUNT, FIELD(scenario, controllers), .min = 1, .max = NODES_MAX - 1,               \
     .zero = "brokers", .fallback = "brokers", .range = "3*-|1|3",                                                     \
     .line = "fencing: so many further nodes c1, c2, ... are the controllers; brokers: all nodes are"},                \
    {IN_CLUSTER, "replica-timeout", KEY_DURATION, FIELD(scenario, replica_timeout_ns), .min = MS,                      \
     .max = INTERVAL_MAX, .zero = "auto", .fallback = "auto", .range = "-|<500..3000>ms",                              \
     .line = "fencing: a longer alpha of the detector, except for connections to the active controller"},              \
    {IN_CLUSTER, "stop-keeps-session", KEY_BOOL, FIELD(scenario, stop_keeps_session), .fallback = "false",             \
     .range = "-|true",                                                                                                \
     .line = "fencing: a node waits for the end of its session also after a graceful stop, as in Kafka 4"},            \
    {IN_CLUSTER, "session-checks", KEY_COUNT, FIELD(scenario, session_checks), .min = 1, .max = 1000,                  \
     .zero = "exact", .fallback = "exact", .range = "-|<1..8>",                                                        \
     .line = "fencing: the controllers look for ended sessions so many times in the length of a session"},             \
    {IN_CLUSTER, "controller-failover", KEY_RANGE, FIELD(scenario, controller_failover_ns), .fallback = "0s",          \
     .range = "-|<100..500>ms..<500..2000>ms",                                                                         \
     .line = "fencing: a lost active controller is replaced after this time, and all sessions begin anew"},            \
    {IN_CLUSTER, "handover-lag", KEY_RANGE, FIELD(scenario, handover_lag_ns), .fallback = "0s",                        \
     .range = "-|<1..20>ms..<20..200>ms",                                                                              \
     .line = "fencing: a leader that stops learns of its successor so much later than the others, and serves on"},     \
    {IN_CLUSTER, "serial-requests", KEY_BOOL, FIELD(scenario, serial_requests), .fallback = "false",                   \
     .range = "7*-|true",                                                                                              \
     .line = "a node reads the next publishes of a connection only when it has answered the last ones, as in Kafka"}

#define IN_SYNC_KEYS                                                                                                   \
    {IN_QUEUE, "lag-timeout", KEY_DURATION, FIELD(scenario_queue, lag_timeout_ns), .min = MS, .max = INTERVAL_MAX,     \
     .zero = "never", .fallback = "never", .with = "passive", .range = "5*-|<100..3000>ms",                            \
     .line = "passive: a follower that has not caught up for so long leaves the in-sync set"},                         \
    {IN_ELECTION, "eligible", KEY_BOOL, FIELD(scenario_queue, elects_eligible), .fallback = "false",                   \
     .range = "-|true",                                                                                                \
     .line = "fencing: replicas that leave an in-sync set of fewer than min-in-sync can still be elected"}

#define ACKS_KEYS                                                                                                      \
    {IN_PRODUCER, "acks", KEY_WORD, FIELD(scenario_producer, acks), .words = "auto|0|1|all", .fallback = "auto",       \
     .range = "12*-|0|2*1|2*all",                                                                                      \
     .line = "no confirm (0), or one after the leader (1) or all replicas in sync; auto: as confirm-after says"},      \
    {IN_PRODUCER, "idempotent", KEY_WORD, FIELD(scenario_producer, idempotence), .words = "false|true|auto",           \
     .fallback = "false", .range = "4*-|true|auto",                                                                    \
     .line = "the queue stores a repeated publish only once; auto: with acks all, where the queue can do it"},         \
    {IN_RETRY, "check", KEY_DURATION, FIELD(scenario_producer, retry_check_ns), .min = MS, .max = INT64_C(10000) * MS, \
     .zero = "exact", .fallback = "exact", .range = "8*-|<10..500>ms",                                                 \
     .line = "as in librdkafka: the producer looks for timeouts at this interval, and with retriable errors a "        \
             "publish also times out at its deadline"},                                                                \
    {IN_RETRY, "ack-timeout", KEY_DURATION, FIELD(scenario_producer, ack_timeout_ns), .min = MS,                       \
     .max = INT64_C(900000) * MS, .zero = "never", .fallback = "never", .range = "3*-|<200..3000>ms",                  \
     .line = "as in librdkafka: the leader of a log keeps a publish for which it has awaited its followers so long, "  \
             "and answers with a retriable error"},                                                                    \
    {IN_RETRY, "lookup", KEY_WORD, FIELD(scenario_producer, asks_metadata), .words = "hints|metadata",                 \
     .fallback = "hints", .range = "5*-|metadata",                                                                     \
     .line = "how it finds the leader: it tries nodes and follows their hints, or it asks one that it reaches, as "    \
             "in Kafka"},                                                                                              \
    {IN_RETRY, "reconnect", KEY_RANGE, FIELD(scenario_producer, reconnect_ns), .fallback = "0s",                       \
     .range = "3*-|<5..50>ms..<100..2000>ms",                                                                          \
     .line = "lookup metadata: the wait between two connections to the same node, which grows as in librdkafka"},      \
    {IN_RETRY, "errors", KEY_WORD, FIELD(scenario_producer, retries_errors), .words = "none|retriable",                \
     .fallback = "none", .range = "3*-|retriable",                                                                     \
     .line = "retriable: a publish that found too few replicas in sync is sent again, until the deadline"}
/* clang-format on */

#endif
