/* Rows of the table in keys.c: logs, their partitions, and consumer groups. load_logs.c completes their fields. */
#ifndef CRASHQ_SCENARIO_KEYS_LOGS_H
#define CRASHQ_SCENARIO_KEYS_LOGS_H

#define MEMBER(field) FIELD(scenario_consumer, member.field)
#define NO_LOGS "the swarm draws no logs"

/* clang-format off */
#define LOG_KEYS                                                                                                       \
    {IN_QUEUE, "kind", KEY_WORD, FIELD(scenario_queue, is_log), .words = "queue|log", .fallback = "queue",             \
     .not_drawn = NO_LOGS, .line = "a queue removes acknowledged messages; a log keeps them, as a topic of Kafka"},    \
    {IN_QUEUE, "partitions", KEY_COUNT, FIELD(scenario_queue, partitions), .min = 1, .max = 10000, .fallback = "1",    \
     .not_drawn = NO_LOGS, .line = "log: number of partitions; each has its own leader and its own order"},            \
    {IN_QUEUE, "retention", KEY_MAP, .inner = IN_RETENTION, .not_drawn = NO_LOGS,                                      \
     .line = "log: when a partition removes its oldest messages, read or not"},                                        \
    {IN_RETENTION, "time", KEY_DURATION, FIELD(scenario_queue, retention_ns), .min = MS, .zero = "unlimited",          \
     .fallback = "unlimited", .line = "messages are removed when they are this old"},                                  \
    {IN_RETENTION, "size", KEY_SIZE, FIELD(scenario_queue, retention_bytes), .min = 1, .max = LIMIT_MAX,               \
     .zero = "unlimited", .fallback = "unlimited", .line = "bytes that each partition keeps"}

#define KEYED_KEYS                                                                                                     \
    {IN_PRODUCER, "keys", KEY_COUNT, FIELD(scenario_producer, keys), .min = 1, .max = 1000000, .zero = "none",         \
     .fallback = "none", .not_drawn = NO_LOGS,                                                                         \
     .line = "log: number of different keys; messages with the same key enter the same partition"}

#define GROUP_KEYS                                                                                                     \
    {IN_CONSUMER, "group", KEY_TEXT, MEMBER(group), .not_drawn = NO_LOGS,                                              \
     .line = "log: consumers of one group share the partitions; each group reads all messages (default: one group)"}, \
    {IN_CONSUMER, "commit", KEY_WORD, MEMBER(commits_manually), .words = "auto|manual", .fallback = "auto",            \
     .not_drawn = NO_LOGS,                                                                                             \
     .line = "log: offsets are committed at a poll once per commit-interval, or after the messages of each poll"},     \
    {IN_CONSUMER, "commit-interval", KEY_DURATION, MEMBER(commit_ns), .min = MS, .max = INTERVAL_MAX,                  \
     .fallback = "5s", .not_drawn = NO_LOGS, .line = "log: time between two automatic commits"},                       \
    {IN_CONSUMER, "session-timeout", KEY_DURATION, MEMBER(session_ns), .min = MS, .max = INTERVAL_MAX,                 \
     .fallback = "45s", .not_drawn = NO_LOGS, .line = "log: the group removes a member that is silent for so long"},   \
    {IN_CONSUMER, "heartbeat-interval", KEY_DURATION, MEMBER(heartbeat_ns), .min = MS, .max = INTERVAL_MAX,            \
     .fallback = "3s", .not_drawn = NO_LOGS,                                                                           \
     .line = "log: time between two heartbeats of a member; their answers announce a rebalance"},                      \
    {IN_CONSUMER, "poll-timeout", KEY_DURATION, MEMBER(poll_ns), .min = MS, .max = INTERVAL_MAX, .fallback = "5m",     \
     .not_drawn = NO_LOGS, .line = "log: a member leaves its group if the messages of one poll take longer"},          \
    {IN_CONSUMER, "poll-records", KEY_COUNT, MEMBER(poll_records), .min = 1, .max = 65535, .fallback = "500",          \
     .not_drawn = NO_LOGS, .line = "log: most messages that one poll returns"},                                        \
    {IN_CONSUMER, "offset-reset", KEY_WORD, MEMBER(resets_to_latest), .words = "earliest|latest",                      \
     .fallback = "earliest", .not_drawn = NO_LOGS,                                                                     \
     .line = "log: where a member continues if the partition does not have its offset"},                               \
    {IN_CONSUMER, "assignment", KEY_WORD, MEMBER(assignment), .words = "range|round-robin|cooperative-sticky",         \
     .fallback = "range", .not_drawn = NO_LOGS,                                                                        \
     .line = "log: how a group divides the partitions; cooperative-sticky: members keep theirs during a rebalance"}
/* clang-format on */

#endif
