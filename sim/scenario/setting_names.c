#include "sim/scenario/setting_names.h"

#include <string.h>

#include "models/base/units.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/setting_names_kafka.h"
#include "sim/scenario/value.h"

#define LIMIT "policy and argument of the queue, of which the lower one wins"

static const struct setting {
    const char *profiles, *path; /* patterns */
    const char *name, *place;
    const char *words;    /* "ours=theirs ours=theirs" */
    int64_t step_ns;      /* durations: the value of ours for which theirs is 1 */
    int more;             /* counts: theirs is higher by this */
    uint64_t least, most; /* of their number; 0: no limit */
} settings[] = {
    {"rabbitmq-*", "cluster.client-detector.timeout", "heartbeat", "rabbitmq.conf and the client, seconds", "never=0",
     .step_ns = NS_PER_S},
    {"rabbitmq-*", "*.heartbeat-timeout", "heartbeat", "the client, seconds", "never=0", .step_ns = NS_PER_S},
    {"rabbitmq-*", "cluster.detector*.timeout", "net_ticktime", "rabbitmq.conf, seconds", .step_ns = NS_PER_S / 4},
    {"rabbitmq-*", "cluster.detector*.poll", "poll_interval", "aten in advanced.config, milliseconds",
     .step_ns = NS_PER_MS},
    {"rabbitmq-3.*", "cluster.partition-handling", "cluster_partition_handling", "rabbitmq.conf",
     .words = "ignore=ignore pause-minority=pause_minority"},
    {"rabbitmq-*", "queues.*.replication", "x-queue-type", "argument of the queue",
     .words = "none=classic quorum=quorum"},
    {"rabbitmq-*", "queues.*.replicas", "x-quorum-initial-group-size", .place = "argument of a quorum queue"},
    {"rabbitmq-3.*", "queues.*.delivery-limit", "delivery-limit", "policy of a quorum queue",
     .words = "unlimited=unset"},
    {"rabbitmq-*", "queues.*.delivery-limit", "delivery-limit", "policy of a quorum queue", .words = "unlimited=-1"},
    {"*mq*", "queues.*.ttl", "message-ttl", LIMIT ", milliseconds", "never=unset", .step_ns = NS_PER_MS},
    {"*mq*", "queues.*.max-length", "max-length", LIMIT, .words = "unlimited=unset"},
    {"*mq*", "queues.*.max-bytes", "max-length-bytes", LIMIT, .words = "unlimited=unset"},
    {"*mq*", "queues.*.durable", "durable", "declaration of the queue", .words = "true=true false=false"},
    {"*mq*", "producers.*.persistent", "delivery_mode", "the producer", .words = "false=1 true=2"},
    {"*mq*", "producers.*.ttl", "expiration", "the producer, milliseconds", "never=unset", .step_ns = NS_PER_MS},
    {"*mq*", "consumers.*.ack", "no_ack", "basic.consume", .words = "manual=false auto=true"},
    {"rabbitmq-3.*", "queues.*.catch-up", "ha-sync-mode", "policy", .words = "false=manual true=automatic"},
    {"*mq*", "queues.*.overflow", "overflow", "policy", .words = "drop-head=drop-head reject=reject-publish"},
    {"rabbitmq-*", "queues.*.consumer-timeout", "consumer_timeout", "rabbitmq.conf, milliseconds",
     .step_ns = NS_PER_MS},
    {"rabbitmq-*", "queues.*.dead-letter.strategy", "dead-letter-strategy", "policy of a quorum queue",
     .words = "at-most-once=at-most-once at-least-once=at-least-once"},
    {"nats-*", "queues.*.consumer-timeout", "ack_wait", "the consumer, nanoseconds", .step_ns = 1},
    {"*mq*", "consumers.*.prefetch", "prefetch_count", "basic.qos", .words = "unlimited=0"},
    {"lavinmq", "cluster.client-detector.timeout", "heartbeat", "lavinmq.ini and the client, seconds", "never=0",
     .step_ns = NS_PER_S},
    {"lavinmq", "*.heartbeat-timeout", "heartbeat", "the client, seconds", "never=0", .step_ns = NS_PER_S},
    {"lavinmq", "queues.*.replicas", "enabled", "lavinmq.ini, section clustering, which needs etcd",
     .words = "1=false 2=true 3=true", .most = 3},
    {"lavinmq", "queues.*.delivery-limit", "delivery-limit", LIMIT, .words = "unlimited=unset"},
    {"nats-*", "*.heartbeat-timeout", "ping interval", "the client, seconds", .step_ns = NS_PER_S},
    {"nats-*", "consumers.*.ack", "ack_policy", "the consumer, which must be created anew",
     .words = "manual=explicit auto=none"},
    {"nats-*", "queues.*.replicas", "num_replicas", .place = "the stream"},
    {"nats-*", "cluster.client-detector.timeout", "ping interval", "the client, seconds", .step_ns = NS_PER_S},
    {"nats-*", "queues.*.ttl", "max_age", "the stream", "never=0", .step_ns = 1},
    {"nats-*", "queues.*.max-length", "max_msgs", "the stream", .words = "unlimited=-1"},
    {"nats-*", "queues.*.max-bytes", "max_bytes", "the stream", .words = "unlimited=-1"},
    {"nats-*", "queues.*.durable", "storage", "a new stream", .words = "false=memory true=file"},
    {"nats-*", "queues.*.fsync", "sync_interval", "jetstream in the server's file", .words = "each=always"},
    {"nats-*", "queues.*.delivery-limit", "max_deliver", "the consumer", "unlimited=-1", .more = 1},
    {"nats-*", "consumers.*.prefetch", "max_ack_pending", "the consumer; multiply it by the number of clients",
     .words = "unlimited=-1"},
    {"kafka*", "queues.*.replicas", "replication.factor", .place = "the topic"},
    {"kafka*", "queues.*.min-in-sync", "min.insync.replicas", .place = "the topic"},
    {"kafka*", "queues.*.fsync", "flush.messages", "the topic", .words = "each=1 never=unset"},
    {"kafka*", "queues.*.partitions", "partitions", .place = "the topic; kafka-topics.sh can only add some"},
    {"kafka*", "queues.*.retention.time", "retention.ms", "the topic", "unlimited=-1", .step_ns = NS_PER_MS},
    {"kafka*", "queues.*.retention.segment-time", "segment.ms", "the topic", .step_ns = NS_PER_MS, .least = 1},
    {"kafka*", "queues.*.election.kind", "unclean.leader.election.enable", "the topic",
     .words = "clean=false unclean=true"},
    {"kafka-4", "queues.*.election.eligible", "eligible.leader.replicas.version", "kafka-features.sh",
     .words = "false=0 true=1"},
    {"kafka*", "queues.*.lag-timeout", "replica.lag.time.max.ms", "the brokers", .step_ns = NS_PER_MS, .least = 500,
     /* KafkaConfig.scala in 4.1.0: replica.fetch.wait.max.ms */ .most = INT32_MAX},
    {"kafka*", "queues.*.confirm-after", "acks", "the producer", .words = "primary=1 all=all"},
    {"kafka*", "producers.*.acks", "acks", "the producer", .words = "0=0 1=1 all=all"},
    {"kafka*", "producers.*.idempotent", "enable.idempotence", "the producer", .words = "false=false true=true"},
    {"kafka*", "producers.*.retry.attempts", "retries", "the producer", "unlimited=2147483647", .more = -1,
     .most = INT32_MAX},
    {"kafka*", "producers.*.retry.ack-timeout", "request.timeout.ms", "a producer with librdkafka",
     .step_ns = NS_PER_MS, .least = 1, .most = 900000},
    {"kafka*", "consumers.*.session-timeout", "session.timeout.ms", "the consumer; brokers accept 6 s to 30 min",
     .step_ns = NS_PER_MS, .least = 6000, .most = 1800000}, /* GroupCoordinatorConfig.java in 4.1.0 */
    {"kafka*", "consumers.*.heartbeat-interval", "heartbeat.interval.ms", "the consumer", .step_ns = NS_PER_MS},
    {"kafka*", "consumers.*.heartbeat-timeout", "request.timeout.ms",
     "the Java consumer; socket.timeout.ms in librdkafka", .step_ns = NS_PER_MS, .least = 10, .most = 300000},
    {"kafka*", "consumers.*.poll-timeout", "max.poll.interval.ms", "the consumer", .step_ns = NS_PER_MS},
    {"kafka*", "consumers.*.poll-records", "max.poll.records", .place = "the Java consumer"},
    {"kafka*", "consumers.*.commit", "enable.auto.commit", "the consumer", .words = "auto=true manual=false"},
    {"kafka*", "consumers.*.commit-interval", "auto.commit.interval.ms", "the consumer", .step_ns = NS_PER_MS},
    {"kafka*", "consumers.*.offset-reset", "auto.offset.reset", "the consumer",
     .words = "earliest=earliest latest=latest"},
};

/* NULL: the setting has no such value. */
static char *value_translate(const struct setting *setting, const char *value)
{
    g_auto(GStrv) words = g_strsplit_set(setting->words ? setting->words : "", " =", -1);
    for (size_t i = 0; words[i]; i += 2)
        if (g_str_equal(words[i], value))
            return g_strdup(words[i + 1]);
    int64_t ns = 0;
    uint64_t count = 0;
    g_autofree char *problem = setting->step_ns > 0 ? value_duration(value, &ns) : value_count(value, &count);
    if (problem || (setting->step_ns > 0 && ns % setting->step_ns != 0))
        return NULL;
    uint64_t theirs = setting->step_ns > 0 ? (uint64_t)(ns / setting->step_ns) : count + (uint64_t)setting->more;
    return theirs < setting->least || (setting->most != 0 && theirs > setting->most) ? NULL : decimal_text(theirs, 0);
}

bool profile_setting_find(const struct scenario *scenario, const char *path, const char *value,
                          struct real_setting *ret_setting)
{
    g_autofree char *dashed = g_strdelimit(g_strdup(path), "_", '-');
    for (size_t i = 0; scenario->profile && i < G_N_ELEMENTS(settings); i++) {
        const struct setting *setting = &settings[i];
        if (!g_pattern_match_simple(setting->profiles, scenario->profile->name) ||
            !g_pattern_match_simple(setting->path, dashed))
            continue;
        *ret_setting = (struct real_setting){setting->name, setting->place, value_translate(setting, value)};
        return true;
    }
    return false;
}

char *profile_setting_text(const struct scenario *scenario, const char *path, const char *value)
{
    g_autofree char *dashed = g_strdelimit(g_strdup(path), "_", '-');
    char *dependent = kafka_timeout_text(scenario, dashed, value);
    if (dependent != NULL)
        return dependent;
    struct real_setting real;
    if (!profile_setting_find(scenario, path, value, &real))
        return NULL;
    g_autofree char *theirs = real.value;
    return theirs ? g_strdup_printf("%s = %s (%s)", real.name, theirs, real.place)
                  : g_strdup_printf("%s (%s)" NO_VALUE "%s", real.name, real.place, value);
}

char *profile_setting_refusal(const struct scenario *scenario, const char *path, const char *value)
{
    g_autofree char *text = g_ascii_isdigit(*value) ? profile_setting_text(scenario, path, value) : NULL;
    return text != NULL && strstr(text, NO_VALUE) != NULL ? g_steal_pointer(&text) : NULL;
}
