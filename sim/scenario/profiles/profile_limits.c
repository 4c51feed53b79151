/* See profile_limits.h. Unless a comment names a version, a source is that of each profile in the row. */
#include "sim/scenario/profiles/profile_limits.h"

#include "models/base/units.h"

enum {
    NONE = 1 << DESIGN_NONE,
    ASYNC = 1 << DESIGN_PASSIVE_ASYNC,
    SYNC = 1 << DESIGN_PASSIVE_SYNC,
    PASSIVE = ASYNC | SYNC,
    QUORUM = 1 << DESIGN_QUORUM,
    ALL = (1 << DESIGNS) - 1,
};
#define ALL_BUT(designs) (ALL & ~(designs))

/* ---- designs and rules ---- */

enum {
    OF_CLASSIC_QUEUES = RULES_OF_AMQP | RULE_ALARMS | RULE_PRIORITIES,
    OF_QUORUM_QUEUES = RULES_OF_AMQP | RULE_ALARMS | RULE_AT_LEAST_ONCE,
};

/* No broker has active replication: the clients would have to implement it on independent nodes. */
static const struct queue_type {
    const char *profiles; /* a pattern */
    unsigned designs, rules;
} queue_types[] = {
    {"rabbitmq-*", NONE, OF_CLASSIC_QUEUES},
    /* A confirm waits for all mirrors (rabbit_mirror_queue_slave.erl: confirm_messages). 4.2.5 has no mirrors. */
    {"rabbitmq-3.*", SYNC, OF_CLASSIC_QUEUES},
    {"rabbitmq-3.*", QUORUM, OF_QUORUM_QUEUES},
    {"rabbitmq-4.2", QUORUM, OF_QUORUM_QUEUES | RULE_FAIR_PRIORITIES}, /* rabbit_fifo_q.erl: WEIGHT */
    {"rabbitmq-4.3", QUORUM, OF_QUORUM_QUEUES | RULE_PRIORITIES},      /* rabbit_fifo.erl: MAX_PRIORITY */
    /* A stream with several replicas is a Raft group (raft.go). Its rules are max_age, max_msgs and max_bytes. */
    {"nats-*", NONE | QUORUM, RULE_TTL | RULE_LENGTH | RULE_IN_MEMORY},
    {"kafka*", NONE | PASSIVE, 0},                             /* ProducerConfig.java: acks is 1 or all */
    {"lavinmq", NONE | SYNC, RULES_OF_AMQP | RULE_PRIORITIES}, /* persister.cr: wait_for_followers */
};

static const struct queue_type *queue_type_find(const struct profile *profile, enum design design)
{
    for (size_t i = 0; i < G_N_ELEMENTS(queue_types); i++)
        if ((queue_types[i].designs >> design & 1) != 0 &&
            g_pattern_match_simple(queue_types[i].profiles, profile->name))
            return &queue_types[i];
    return NULL;
}

bool profile_has_design(const struct profile *profile, enum design design)
{
    return profile == NULL || queue_type_find(profile, design) != NULL;
}

unsigned profile_rules(const struct profile *profile, enum design design)
{
    return queue_type_find(profile, profile_has_design(profile, design) ? design : DESIGN_NONE)->rules;
}

unsigned profile_queue_scopes(const struct profile *profile)
{
    static const unsigned scopes[DESIGNS] = {[DESIGN_NONE] = FOR_SINGLE,
                                             [DESIGN_PASSIVE_ASYNC] = FOR_PASSIVE,
                                             [DESIGN_PASSIVE_SYNC] = FOR_PASSIVE,
                                             [DESIGN_QUORUM] = FOR_QUORUM};
    unsigned found = 0;
    for (enum design design = 0; design < DESIGNS; design++)
        if (profile_has_design(profile, design))
            found |= scopes[design];
    return found;
}

char *profile_release(const struct profile *profile)
{
    return g_strjoin(" ", profile->title, profile->version, NULL);
}

/* ---- settings ---- */

#define LIMIT "policy and argument of the queue, of which the lower one wins"
#define SHORT_MAX 65535 /* amqp-rabbitmq-0.9.1.json: the type of heartbeat */

const struct broker_setting broker_settings[] = {
    {"rabbitmq-*", "cluster.client-detector.timeout", "heartbeat", "rabbitmq.conf and the client, seconds", "never=0",
     .step_ns = NS_PER_S, .most = SHORT_MAX, .flags = SETTING_IN_RABBITMQ_CONF | SETTING_OF_CLIENT},
    {"rabbitmq-*", "*.heartbeat-timeout", "heartbeat", "the client, seconds", "never=0", .step_ns = NS_PER_S,
     .most = SHORT_MAX, .flags = SETTING_OF_CLIENT},
    {"rabbitmq-*", "cluster.detector*.timeout", "net_ticktime", "rabbitmq.conf, seconds", .step_ns = NS_PER_S / 4,
     .flags = SETTING_IN_RABBITMQ_CONF},
    {"rabbitmq-*", "cluster.detector*.poll", "poll_interval", "aten in advanced.config, milliseconds",
     .step_ns = NS_PER_MS},
    {"rabbitmq-*", "queues.*.call-timeout", "net_ticktime", "rabbitmq.conf, seconds; a call waits 5 s longer",
     .step_ns = NS_PER_S, .more = -5, .least = 1, .most = INT32_MAX, .flags = SETTING_IN_RABBITMQ_CONF},
    {"rabbitmq-3.*", "cluster.partition-handling", "cluster_partition_handling", "rabbitmq.conf",
     .words = "ignore=ignore pause-minority=pause_minority", .flags = SETTING_IN_RABBITMQ_CONF},
    {"rabbitmq-*", "queues.*.replication", "x-queue-type", "argument of the queue",
     .words = "none=classic quorum=quorum", .flags = SETTING_NEEDS_NEW_QUEUE},
    /* The types of queue: capabilities() in rabbit_classic_queue.erl and rabbit_quorum_queue.erl, of each version. */
    {"rabbitmq-*", "queues.*.replicas", "x-quorum-initial-group-size", .place = "argument of a quorum queue",
     .flags = SETTING_NEEDS_NEW_QUEUE, .except = ALL_BUT(QUORUM)},
    {"rabbitmq-3.*", "queues.*.replicas", "ha-params", .place = "policy with ha-mode: exactly",
     .except = ALL_BUT(PASSIVE)},
    {"rabbitmq-3.*", "queues.*.delivery-limit", "delivery-limit", "policy of a quorum queue",
     .words = "unlimited=unset", .except = ALL_BUT(QUORUM), .unset = "unlimited"},
    {"rabbitmq-*", "queues.*.delivery-limit", "delivery-limit", "policy of a quorum queue", .words = "unlimited=-1",
     .except = ALL_BUT(QUORUM), .unset = "unlimited"},
    {"*mq*", "queues.*.ttl", "message-ttl", LIMIT ", milliseconds", "never=unset", .step_ns = NS_PER_MS},
    {"*mq*", "queues.*.max-length", "max-length", LIMIT, .words = "unlimited=unset"},
    {"*mq*", "queues.*.max-bytes", "max-length-bytes", LIMIT, .words = "unlimited=unset"},
    {"*mq*", "queues.*.durable", "durable", "declaration of the queue", .words = "true=true false=false",
     .flags = SETTING_NEEDS_NEW_QUEUE},
    {"*mq*", "producers.*.persistent", "delivery_mode", "the producer", .words = "false=1 true=2",
     .flags = SETTING_OF_PRODUCER},
    {"*mq*", "producers.*.ttl", "expiration", "the producer, milliseconds", "never=unset", .step_ns = NS_PER_MS,
     .flags = SETTING_OF_PRODUCER},
    {"*mq*", "consumers.*.ack", "no_ack", "basic.consume", .words = "manual=false auto=true"},
    {"rabbitmq-3.*", "queues.*.catch-up", "ha-sync-mode", "policy", .words = "false=manual true=automatic",
     .except = ALL_BUT(PASSIVE)},
    {"*mq*", "queues.*.overflow", "overflow", "policy", .words = "drop-head=drop-head reject=reject-publish"},
    /* In 4.3.5, evaluate_consumer_timeout has left rabbit_channel.erl, and only quorum queues have it. */
    {"rabbitmq-4.3", "queues.*.consumer-timeout", "consumer_timeout", "rabbitmq.conf, milliseconds",
     .step_ns = NS_PER_MS, .flags = SETTING_IN_RABBITMQ_CONF, .except = ALL_BUT(QUORUM), .unset = "never"},
    /* Up to 4.2.5, a channel checks it once a minute (deps/rabbit/Makefile: channel_tick_interval). */
    {"rabbitmq-*", "queues.*.consumer-timeout", "consumer_timeout", "rabbitmq.conf, milliseconds", .step_ns = NS_PER_MS,
     .least = 60000, .flags = SETTING_IN_RABBITMQ_CONF},
    {"rabbitmq-*", "queues.*.dead-letter.strategy", "dead-letter-strategy", "policy of a quorum queue",
     .words = "at-most-once=at-most-once at-least-once=at-least-once", .except = ALL_BUT(QUORUM),
     .unset = "at-most-once"},
    {"nats-*", "queues.*.consumer-timeout", "ack_wait", "the consumer, nanoseconds", .step_ns = 1,
     .flags = SETTING_OF_CONSUMER},
    {"*mq*", "consumers.*.prefetch", "prefetch_count", "basic.qos", .words = "unlimited=0"},
    {"lavinmq", "cluster.client-detector.timeout", "heartbeat", "lavinmq.ini and the client, seconds", "never=0",
     .step_ns = NS_PER_S, .flags = SETTING_IN_LAVINMQ_AMQP | SETTING_OF_CLIENT},
    {"lavinmq", "*.heartbeat-timeout", "heartbeat", "the client, seconds", "never=0", .step_ns = NS_PER_S,
     .flags = SETTING_OF_CLIENT},
    {"lavinmq", "queues.*.replicas", "enabled", "lavinmq.ini, section clustering, which needs etcd",
     .words = "1=false 2=true 3=true", .most = 3, .flags = SETTING_IN_LAVINMQ_CLUSTERING},
    {"lavinmq", "queues.*.delivery-limit", "delivery-limit", LIMIT, .words = "unlimited=unset"},
    {"nats-*", "*.heartbeat-timeout", "ping interval", "the client, seconds", .step_ns = NS_PER_S,
     .flags = SETTING_OF_CLIENT},
    {"nats-*", "consumers.*.ack", "ack_policy", "the consumer, which must be recreated",
     .words = "manual=explicit auto=none", .flags = SETTING_OF_CONSUMER},
    /* stream.go: StreamMaxReplicas, in 2.9.10 and 2.10.0 */
    {"nats-*", "queues.*.replicas", "num_replicas", .place = "the stream", .most = 5, .flags = SETTING_OF_STREAM},
    {"nats-*", "queues.*.replication", "num_replicas", "the stream", .words = "none=1 quorum=3"},
    {"nats-*", "cluster.client-detector.timeout", "ping interval", "the client, seconds", .step_ns = NS_PER_S,
     .flags = SETTING_OF_CLIENT},
    {"nats-*", "queues.*.ttl", "max_age", "the stream", "never=0", .step_ns = 1, .flags = SETTING_OF_STREAM},
    {"nats-*", "queues.*.max-length", "max_msgs", "the stream", .words = "unlimited=-1", .flags = SETTING_OF_STREAM},
    {"nats-*", "queues.*.max-bytes", "max_bytes", "the stream", .words = "unlimited=-1", .flags = SETTING_OF_STREAM},
    {"nats-*", "queues.*.durable", "storage", "a new stream", .words = "false=memory true=file"},
    /* opts.go reads sync_interval in 2.10.0, but not in 2.9.10. */
    {"nats-2.9", "queues.*.fsync", "sync_interval", "jetstream in the server's file", .words = "each=always",
     .except = ALL},
    {"nats-*", "queues.*.fsync", "sync_interval", "jetstream in the server's file", .words = "each=always"},
    {"nats-*", "queues.*.delivery-limit", "max_deliver", "the consumer; it also counts the first delivery",
     "unlimited=-1", .more = 1, .flags = SETTING_OF_CONSUMER},
    {"nats-*", "consumers.*.prefetch", "max_ack_pending", "the consumer; multiply it by the number of clients",
     .words = "unlimited=-1", .flags = SETTING_OF_CONSUMER},
    {"kafka*", "queues.*.replicas", "replication.factor", .place = "the topic", .flags = SETTING_OF_TOPIC},
    {"kafka*", "cluster.offset-replicas", "offsets.topic.replication.factor",
     .place = "the brokers, and the topic __consumer_offsets"},
    {"kafka*", "queues.*.min-in-sync", "min.insync.replicas", .place = "the topic", .flags = SETTING_OF_TOPIC},
    {"kafka*", "queues.*.fsync", "flush.messages", "the topic", .words = "each=1 never=unset",
     .flags = SETTING_OF_TOPIC},
    {"kafka*", "queues.*.partitions", "partitions", .place = "the topic; kafka-topics.sh can only add some"},
    {"kafka*", "queues.*.retention.time", "retention.ms", "the topic", "unlimited=-1", .step_ns = NS_PER_MS,
     .flags = SETTING_OF_TOPIC},
    {"kafka*", "queues.*.retention.segment-time", "segment.ms", "the topic", .step_ns = NS_PER_MS, .least = 1,
     .flags = SETTING_OF_TOPIC},
    {"kafka*", "queues.*.election.kind", "unclean.leader.election.enable", "the topic",
     .words = "clean=false unclean=true", .flags = SETTING_OF_TOPIC},
    {"kafka-4", "queues.*.election.eligible", "eligible.leader.replicas.version", "kafka-features.sh",
     .words = "false=0 true=1"},
    {"kafka*", "queues.*.lag-timeout", "replica.lag.time.max.ms", "the brokers", .step_ns = NS_PER_MS, .least = 500,
     /* KafkaConfig.scala in 4.1.0: replica.fetch.wait.max.ms */ .most = INT32_MAX},
    {"kafka*", "queues.*.confirm-after", "acks", "the producer", .words = "primary=1 all=all",
     .flags = SETTING_OF_PRODUCER},
    {"kafka*", "producers.*.acks", "acks", "the producer", .words = "0=0 1=1 all=all", .flags = SETTING_OF_PRODUCER},
    {"kafka*", "producers.*.idempotent", "enable.idempotence", "the producer", .words = "false=false true=true",
     .flags = SETTING_OF_PRODUCER},
    {"kafka*", "producers.*.retry.attempts", "retries", "the producer", "unlimited=2147483647", .more = -1,
     .most = INT32_MAX, .flags = SETTING_OF_PRODUCER},
    {"kafka*", "producers.*.retry.ack-timeout", "request.timeout.ms", "a producer with librdkafka",
     .step_ns = NS_PER_MS, .least = 1, .most = 900000},
    {"kafka*", "consumers.*.session-timeout", "session.timeout.ms", "the consumer; brokers accept 6 s to 30 min",
     .step_ns = NS_PER_MS, .least = 6000, .most = 1800000,
     .flags = SETTING_OF_CONSUMER | SETTING_LIMITED_BY_BROKER}, /* GroupCoordinatorConfig.java in 4.1.0 */
    {"kafka*", "consumers.*.heartbeat-interval", "heartbeat.interval.ms", "the consumer", .step_ns = NS_PER_MS,
     .flags = SETTING_OF_CONSUMER},
    {"kafka*", "consumers.*.heartbeat-timeout", "request.timeout.ms",
     "the Java consumer; socket.timeout.ms in librdkafka", .step_ns = NS_PER_MS, .least = 10, .most = 300000},
    {"kafka*", "cluster.client-detector.alpha", "request.timeout.ms", "the Java clients", .step_ns = NS_PER_MS},
    {"kafka*", "consumers.*.poll-timeout", "max.poll.interval.ms", "the consumer", .step_ns = NS_PER_MS,
     .flags = SETTING_OF_CONSUMER},
    {"kafka*", "consumers.*.poll-records", "max.poll.records", .place = "the Java consumer"},
    {"kafka*", "consumers.*.commit", "enable.auto.commit", "the consumer", .words = "auto=true manual=false",
     .flags = SETTING_OF_CONSUMER},
    {"kafka*", "consumers.*.commit-interval", "auto.commit.interval.ms", "the consumer", .step_ns = NS_PER_MS,
     .flags = SETTING_OF_CONSUMER},
    {"kafka*", "consumers.*.offset-reset", "auto.offset.reset", "the consumer",
     .words = "earliest=earliest latest=latest", .flags = SETTING_OF_CONSUMER},
    {0},
};

/* KafkaProducer.java in 4.1.0, and rdkafka_conf.c in 2.0.2 */
const struct timeout_range java_timeouts[KAFKA_TIMEOUTS] = {
    {"delivery.timeout.ms", 1, INT32_MAX}, {"request.timeout.ms", 1, INT32_MAX}, {"linger.ms", 0, INT32_MAX}};
const struct timeout_range librdkafka_timeouts[KAFKA_TIMEOUTS] = {
    {"message.timeout.ms", 0, INT32_MAX}, {"socket.timeout.ms", 10, 300000}, {"linger.ms", 0, 900000}};
