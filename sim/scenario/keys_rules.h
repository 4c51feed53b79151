/* Rows of the table in keys.c: the rules of queues, and alarms. load_rules.c completes their fields. */
#ifndef CRASHQ_SCENARIO_KEYS_RULES_H
#define CRASHQ_SCENARIO_KEYS_RULES_H

#define RULE(field) FIELD(scenario_queue, rules.field)
#define LIMIT_MAX (UINT64_C(1) << 50)

/* clang-format off */
#define QUEUE_RULE_KEYS                                                                                                \
    {IN_QUEUE, "counted-requeues", KEY_WORD, RULE(counted_requeues), .words = "reject|all", .fallback = "all",         \
     .range = "5*-|reject", .line = "requeues that count for the delivery limit: all, or only those by basic.reject"}, \
    {IN_QUEUE, "ttl", KEY_DURATION, RULE(ttl_ns), .max = TTL_MS_MAX * MS, .zero = "never", .fallback = "never",        \
     .range = "70*-|9*<5..5000>ms|0s", .line = "a message expires when it is this old and the next to be delivered"},  \
    {IN_QUEUE, "max-length", KEY_COUNT, RULE(max_length), .max = LIMIT_MAX, .zero = "unlimited",                       \
     .fallback = "unlimited", .range = "80*-|9*<1..100>|0", .line = "limit of messages that wait for a consumer"},     \
    {IN_QUEUE, "max-bytes", KEY_SIZE, RULE(max_bytes), .max = LIMIT_MAX, .zero = "unlimited",                          \
     .fallback = "unlimited", .range = "25*-|<1..64>KiB", .line = "limit of their total size"},                        \
    {IN_QUEUE, "overflow", KEY_WORD, RULE(overflow), .words = "drop-head|reject|reject-dead-letter",                   \
     .fallback = "drop-head", .range = "4*-|3*reject|reject-dead-letter",                                              \
     .line = "a full queue drops its next message, rejects the new one, or also makes that a dead letter"},            \
    {IN_QUEUE, "dead-letter", KEY_MAP, .inner = IN_DEAD_LETTER, .optional = true, .range = "5*-|{}",                   \
     .line = "where messages go that expire, overflow, reach the delivery limit or are rejected without requeue"},     \
    {IN_QUEUE, "consumer-timeout", KEY_DURATION, RULE(consumer_timeout_ns), .min = MS, .max = TIMEOUT_MS_MAX * MS,     \
     .zero = "never", .fallback = "never", .range = "12*-|<200..8000>ms",                                              \
     .line = "a message that stays unacknowledged for this long is taken back and delivered again"},                   \
    {IN_QUEUE, "on-timeout", KEY_WORD, RULE(timeout_redelivers), .words = "close|redeliver", .fallback = "close",      \
     .range = "2*-|redeliver",                                                                                         \
     .line = "close: the consumer loses its connection and all its messages; redeliver: only that message returns"},   \
    {IN_QUEUE, "timeout-check", KEY_DURATION, RULE(consumer_tick_ns), .max = INTERVAL_MAX, .fallback = "0s",           \
     .range = "3*-|<50..1000>ms", .line = "time between two checks of the consumer timeout; 0s: it acts at once"},     \
    {IN_QUEUE, "counted-timeouts", KEY_WORD, FIELD(scenario_queue, spares_timeouts), .words = "all|none",              \
     .fallback = "all", .range = "2*-|none", .line = "consumer timeouts that count for the delivery limit"},           \
    {IN_QUEUE, "counted-lost-nodes", KEY_WORD, FIELD(scenario_queue, counts_lost_nodes), .words = "none|all",          \
     .with = "quorum", .fallback = "none", .range = "5*-|all",                                                         \
     .line = "quorum: all: messages that return at once after the loss of a node count for the delivery limit"},       \
    {IN_QUEUE, "disconnected-timeout", KEY_DURATION, RULE(disconnected_timeout_ns), .max = TIMEOUT_MS_MAX * MS,        \
     .with = "quorum", .fallback = "0s", .range = "10*-|<100..3000>ms",                                                \
     .line = "quorum: the consumers of a lost node keep their messages for this long"},                                \
    {IN_QUEUE, "priorities", KEY_COUNT, FIELD(scenario_queue, priorities), .min = 1, .max = 256, .words = "fair",      \
     .fallback = "1", .range = "16*-|2*<2..10>|fair",                                                                  \
     .line = "number of priorities, from 0; the highest comes first. fair: two above 4 for each other message"},       \
    {IN_QUEUE, "single-active-consumer", KEY_BOOL, RULE(single_active), .fallback = "false", .range = "10*-|true",     \
     .line = "only one consumer gets messages, and the next one takes over when it is gone"},                          \
    {IN_QUEUE, "memory-per-message", KEY_SIZE, RULE(memory_bytes), .min = 1, .max = 1 << 30, .zero = "size",           \
     .fallback = "size", .range = "8*-|<32..1000>B", .line = "what each message counts towards cluster.memory"},       \
    {IN_DEAD_LETTER, "queue", KEY_OWN, .range = "<queue>", .line = "queue that receives them"},                        \
    {IN_DEAD_LETTER, "exchange", KEY_OWN, .range = "<exchange>",                                                       \
     .line = "instead of 'queue': exchange that routes them; \"\" is the default exchange"},                           \
    {IN_DEAD_LETTER, "routing-key", KEY_TEXT, FIELD(scenario_queue, dead_letter_key), .range = "-|<key>",              \
     .line = "replaces the routing key of the message (default: it keeps its key)"},                                   \
    {IN_DEAD_LETTER, "strategy", KEY_OWN, .words = "at-most-once|at-least-once", .fallback = "at-most-once",           \
     .range = "-|at-least-once", .line = "at-least-once: a message stays until its targets have confirmed it"},        \
    {IN_DEAD_LETTER, "resend-after", KEY_DURATION, RULE(dead_letter_retry_ns), .min = MS, .max = INTERVAL_MAX,         \
     .fallback = "3m", .range = "<200..3000>ms", .line = "at-least-once: time between two attempts"}

#define ALARM_KEYS                                                                                                     \
    {IN_CLUSTER, "memory", KEY_SIZE, FIELD(scenario, alarms.memory_bytes), .min = 1, .max = LIMIT_MAX,                 \
     .zero = "unlimited", .fallback = "unlimited", .range = "25*-|<2..200>KiB",                                        \
     .line = "all publishers are blocked while the messages of one node take more memory"},                            \
    {IN_CLUSTER, "disk-free-limit", KEY_SIZE, FIELD(scenario, disk_free_bytes), .max = LIMIT_MAX, .fallback = "0B",    \
     .range = "8*-|<1..2>KiB", .line = "they are also blocked while less of its disk.capacity is free"},               \
    {IN_CLUSTER, "alarm-check", KEY_DURATION, FIELD(scenario, alarms.check_ns), .max = INTERVAL_MAX,                   \
     .fallback = "1s", .range = "2*-|0s|<10..500>ms", .line = "time between two checks of these limits"},              \
    {IN_DISK, "capacity", KEY_SIZE, FIELD(scenario, disk_capacity_bytes), .min = 1, .max = LIMIT_MAX,                  \
     .zero = "unlimited", .fallback = "unlimited", .range = "40*-|<4..200>KiB",                                        \
     .line = "room for persistent messages; see cluster.disk-free-limit"}

#define MESSAGE_KEYS                                                                                                   \
    {IN_PRODUCER, "priority", KEY_COUNT, FIELD(scenario_producer, priority), .max = 255, .fallback = "0",              \
     .range = "-|<1..4>|<5..9>", .line = "priority of the messages in a queue with 'priorities'"},                     \
    {IN_PRODUCER, "ttl", KEY_DURATION, FIELD(scenario_producer, ttl_ns), .max = TTL_MS_MAX * MS, .zero = "never",      \
     .fallback = "never", .range = "20*-|<5..5000>ms", .line = "the messages expire after this time in a queue"},      \
    {IN_PRODUCER, "headers", KEY_OWN, .range = "2*-|{kind: <word>}|{kind: <word>, x-zone: <word>}",                    \
     .line = "headers of the messages, for a headers exchange: {kind: mail}"}
/* clang-format on */

#endif
