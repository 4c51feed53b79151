/* Rows of the table in keys.c: logs, their partitions, and consumer groups. load_logs.c completes their fields. */
#ifndef CRASHQ_SCENARIO_KEYS_LOGS_H
#define CRASHQ_SCENARIO_KEYS_LOGS_H

#define MEMBER(field) FIELD(scenario_consumer, member.field)

/* clang-format off */
#define LOG_KEYS                                                                                                       \
    {IN_QUEUE, "kind", KEY_WORD, FIELD(scenario_queue, is_log), .words = "queue|log", .fallback = "queue",             \
     .range = "60*-|log", .line = "a queue removes acknowledged messages; a log keeps them, as in Kafka"},             \
    {IN_QUEUE, "partitions", KEY_COUNT, FIELD(scenario_queue, partitions), .min = 1, .max = 10000, .fallback = "1",    \
     .range = "-|2|3|5", .line = LOG_LINE "number of partitions; each has its own leader and its own order"},          \
    {IN_QUEUE, "retention", KEY_MAP, .inner = IN_RETENTION,                                                            \
     .line = LOG_LINE "when a partition removes its oldest segments, read or not"},                                    \
    {IN_RETENTION, "time", KEY_DURATION, FIELD(scenario_queue, retention_ns), .min = MS, .zero = "unlimited",          \
     .fallback = "unlimited", .range = "3*-|<50..4000>ms",                                                             \
     .line = "a segment is removed when its newest message is this old"},                                              \
    {IN_RETENTION, "size", KEY_SIZE, FIELD(scenario_queue, retention_bytes), .min = 1, .max = LIMIT_MAX,               \
     .zero = "unlimited", .fallback = "unlimited", .range = "3*-|<1..30>KiB",                                          \
     .line = "a segment is removed when its partition has so many bytes without it"},                                  \
    {IN_RETENTION, "segment-time", KEY_DURATION, FIELD(scenario_queue, segment_ns), .min = MS, .zero = "auto",         \
     .fallback = "auto", .range = "2*-|<10..1000>ms",                                                                  \
     .line = "a new segment begins after so long; auto: a tenth of 'time'"},                                           \
    {IN_RETENTION, "segment-size", KEY_SIZE, FIELD(scenario_queue, segment_bytes), .min = 1, .max = LIMIT_MAX,         \
     .zero = "auto", .fallback = "auto", .range = "2*-|<1..8>KiB",                                                     \
     .line = "most bytes of a segment; auto: a tenth of 'size'"},                                                      \
    {IN_RETENTION, "check", KEY_DURATION, FIELD(scenario_queue, retention_check_ns), .min = MS, .max = INTERVAL_MAX,   \
     .fallback = "1s", .range = "-|<20..500>ms", .line = "time between two searches for segments to remove"}

#define KEYED_KEYS                                                                                                     \
    {IN_PRODUCER, "keys", KEY_COUNT, FIELD(scenario_producer, keys), .min = 1, .max = 1000000, .zero = "none",         \
     .fallback = "none", .range = "2*-|1|2|10",                                                                        \
     .line = LOG_LINE "number of different keys; messages with the same key enter the same partition"}

#define GROUP_KEYS                                                                                                     \
    {IN_CONSUMER, "group", KEY_TEXT, MEMBER(group), .range = "2*-|a|b",                                                \
     .line = LOG_LINE "consumers of one group share the partitions; each group reads all messages (default: one)"},    \
    {IN_CONSUMER, "commit", KEY_WORD, MEMBER(commits_manually), .words = "auto|manual", .fallback = "auto",            \
     .range = "-|manual",                                                                                              \
     .line = LOG_LINE "offsets are committed once per commit-interval, or after the messages of each poll"},           \
    {IN_CONSUMER, "commit-interval", KEY_DURATION, MEMBER(commit_ns), .min = MS, .max = INTERVAL_MAX,                  \
     .fallback = "5s", .range = "-|3*<10..1000>ms", .line = LOG_LINE "time between two automatic commits"},            \
    {IN_CONSUMER, "commit-by", KEY_WORD, MEMBER(commits_by_timer), .words = "poll|timer", .fallback = "poll",          \
     .range = "-|timer",                                                                                               \
     .line = LOG_LINE "an automatic commit waits for the next poll, or a timer commits the processed messages"},       \
    {IN_CONSUMER, "session-timeout", KEY_DURATION, MEMBER(session_ns), .min = MS, .max = INTERVAL_MAX,                 \
     .fallback = "45s", .range = "<500..4000>ms",                                                                      \
     .line = LOG_LINE "the group removes a member that is silent for so long"},                                        \
    {IN_CONSUMER, "heartbeat-interval", KEY_DURATION, MEMBER(heartbeat_ns), .min = MS, .max = INTERVAL_MAX,            \
     .fallback = "3s", .range = "<50..400>ms",                                                                         \
     .line = LOG_LINE "time between two heartbeats of a member; their answers announce a rebalance"},                  \
    {IN_CONSUMER, "poll-timeout", KEY_DURATION, MEMBER(poll_ns), .min = MS, .max = INTERVAL_MAX, .fallback = "5m",     \
     .range = "-|<500..4000>ms", .line = LOG_LINE "a member leaves its group if the messages of one poll take longer"},\
    {IN_CONSUMER, "poll-records", KEY_COUNT, MEMBER(poll_records), .min = 1, .max = 65535, .fallback = "500",          \
     .range = "-|1|<2..50>", .line = LOG_LINE "most messages that one poll returns; 'prefetch' is its default"},       \
    {IN_CONSUMER, "offset-reset", KEY_WORD, MEMBER(resets_to_latest), .words = "earliest|latest",                      \
     .fallback = "earliest", .range = "2*-|latest",                                                                    \
     .line = LOG_LINE "where a member continues if the partition does not have its offset"},                           \
    {IN_CONSUMER, "new-group", KEY_BOOL, MEMBER(new_group), .fallback = "false", .range = "-|true",                    \
     .line = LOG_LINE "its group has no offsets yet, so 'offset-reset' also applies until its first commit"},          \
    {IN_CONSUMER, "truncation", KEY_WORD, MEMBER(ignores_truncation), .words = "detect|ignore", .fallback = "detect",  \
     .range = "2*-|ignore",                                                                                            \
     .line = LOG_LINE "whether a member notices that a new leader has other messages before its offset"},              \
    {IN_CONSUMER, "recovery", KEY_WORD, MEMBER(surveys), .words = "kafka|librdkafka", .fallback = "kafka",             \
     .range = "-|librdkafka",                                                                                          \
     .line = LOG_LINE "the client whose rules a member follows when it loses a leader or its coordinator"},            \
    {IN_CONSUMER, "assignment", KEY_WORD, MEMBER(assignment), .words = "range|round-robin|cooperative-sticky",         \
     .fallback = "range", .range = "-|round-robin|2*cooperative-sticky",                                               \
     .line = LOG_LINE "how a group divides the partitions; cooperative-sticky: members keep theirs in a rebalance"}
/* clang-format on */

#endif
