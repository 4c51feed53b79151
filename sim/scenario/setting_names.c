/* Translates a scenario's key and value into the setting of a real broker, so that a report can tell an operator which
 * setting to change. For example, `cluster.client-detector.timeout: 10s` becomes RabbitMQ's `heartbeat = 10`. */
#include "sim/scenario/setting_names.h"

#include <inttypes.h>
#include <string.h>

#include "models/base/units.h"
#include "sim/scenario/path_patterns.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/tree.h"
#include "sim/scenario/value.h"

#define NO_VALUE " has no value for " /* between a real setting and a value that it cannot have */
#define LIMIT "policy and argument of the queue, of which the lower one wins"

static const struct setting {
    const char *profiles, *path; /* patterns */
    const char *name, *place;
    const char *words;    /* "ours=theirs ours=theirs" */
    int64_t step_ns;      /* durations: the value of ours for which theirs is 1 */
    int more;             /* theirs is higher by this */
    uint64_t least, most; /* of their number; 0: no limit */
    unsigned flags;       /* enum setting_flag */
} settings[] = {
    {"rabbitmq-*", "cluster.client-detector.timeout", "heartbeat", "rabbitmq.conf and the client, seconds", "never=0",
     .step_ns = NS_PER_S, .flags = SETTING_IN_RABBITMQ_CONF | SETTING_OF_CLIENT},
    {"rabbitmq-*", "*.heartbeat-timeout", "heartbeat", "the client, seconds", "never=0", .step_ns = NS_PER_S,
     .flags = SETTING_OF_CLIENT},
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
    {"rabbitmq-*", "queues.*.replicas", "x-quorum-initial-group-size", .place = "argument of a quorum queue",
     .flags = SETTING_NEEDS_NEW_QUEUE},
    {"rabbitmq-3.*", "queues.*.delivery-limit", "delivery-limit", "policy of a quorum queue",
     .words = "unlimited=unset"},
    {"rabbitmq-*", "queues.*.delivery-limit", "delivery-limit", "policy of a quorum queue", .words = "unlimited=-1"},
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
    {"rabbitmq-3.*", "queues.*.catch-up", "ha-sync-mode", "policy", .words = "false=manual true=automatic"},
    {"*mq*", "queues.*.overflow", "overflow", "policy", .words = "drop-head=drop-head reject=reject-publish"},
    {"rabbitmq-*", "queues.*.consumer-timeout", "consumer_timeout", "rabbitmq.conf, milliseconds", .step_ns = NS_PER_MS,
     .flags = SETTING_IN_RABBITMQ_CONF},
    {"rabbitmq-*", "queues.*.dead-letter.strategy", "dead-letter-strategy", "policy of a quorum queue",
     .words = "at-most-once=at-most-once at-least-once=at-least-once"},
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
    {"nats-*", "queues.*.replicas", "num_replicas", .place = "the stream", .flags = SETTING_OF_STREAM},
    {"nats-*", "cluster.client-detector.timeout", "ping interval", "the client, seconds", .step_ns = NS_PER_S,
     .flags = SETTING_OF_CLIENT},
    {"nats-*", "queues.*.ttl", "max_age", "the stream", "never=0", .step_ns = 1, .flags = SETTING_OF_STREAM},
    {"nats-*", "queues.*.max-length", "max_msgs", "the stream", .words = "unlimited=-1", .flags = SETTING_OF_STREAM},
    {"nats-*", "queues.*.max-bytes", "max_bytes", "the stream", .words = "unlimited=-1", .flags = SETTING_OF_STREAM},
    {"nats-*", "queues.*.durable", "storage", "a new stream", .words = "false=memory true=file"},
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
    uint64_t theirs = (setting->step_ns > 0 ? (uint64_t)(ns / setting->step_ns) : count) + (uint64_t)setting->more;
    return theirs < setting->least || (setting->most != 0 && theirs > setting->most) ? NULL : decimal_text(theirs, 0);
}

bool profile_setting_find(const struct scenario *scenario, const char *path, const char *value,
                          struct real_setting *ret_setting)
{
    g_autofree char *dashed = g_strdelimit(path_without_name(path), "_", '-');
    for (size_t i = 0; scenario->profile && i < G_N_ELEMENTS(settings); i++) {
        const struct setting *setting = &settings[i];
        if (!g_pattern_match_simple(setting->profiles, scenario->profile->name) ||
            !g_pattern_match_simple(setting->path, dashed))
            continue;
        *ret_setting =
            (struct real_setting){setting->name, setting->place, value_translate(setting, value), setting->flags};
        return true;
    }
    return false;
}

bool setting_has_flag(const char *path, enum setting_flag flag)
{
    g_autofree char *dashed = g_strdelimit(path_without_name(path), "_", '-');
    for (size_t i = 0; i < G_N_ELEMENTS(settings); i++)
        if ((settings[i].flags & flag) != 0 && g_pattern_match_simple(settings[i].path, dashed))
            return true;
    return false;
}

/* Kafka's time-outs limit each other.
 *
 * The Java producer refuses to start unless delivery.timeout.ms >= linger.ms + request.timeout.ms (KafkaProducer.java:
 * configureDeliveryTimeout, in 4.1.0). The simulated producer, too, ends a request at the deadline. librdkafka needs
 * only message.timeout.ms > linger.ms, and has a range for each setting (rdkafka_conf.c, in 2.0.2). */
enum { DEADLINE, REQUEST, LINGER, TIMEOUTS };

static const char *const paths[TIMEOUTS] = {"deadline", "retry.timeout", "batch.linger"};

static const struct limit {
    const char *name;
    int64_t least_ms, most_ms;
} java[TIMEOUTS] = {{"delivery.timeout.ms", 1, INT32_MAX},
                    {"request.timeout.ms", 1, INT32_MAX},
                    {"linger.ms", 0, INT32_MAX}},
  librdkafka[TIMEOUTS] = {
      {"message.timeout.ms", 0, INT32_MAX}, {"socket.timeout.ms", 10, 300000}, {"linger.ms", 0, 900000}};

static bool is_within(const struct limit *limit, int64_t ns)
{
    return ns % NS_PER_MS == 0 && ns / NS_PER_MS >= limit->least_ms && ns / NS_PER_MS <= limit->most_ms;
}

static bool uses_librdkafka(const struct scenario *scenario, const char *section, uint32_t index)
{
    const struct tree_node *map = scenario->tree != NULL ? tree_entry(scenario->tree, section, index) : NULL;
    const struct tree_node *client = map != NULL ? tree_get(map, "client") : NULL;
    return client != NULL && g_strcmp0(client->text, "librdkafka") == 0;
}

/* rdkafka_conf.c: rd_kafka_conf_finalize, in 2.0.2. The Java consumer has no such rule. */
char *librdkafka_poll_refusal(const struct scenario_member *member)
{
    if (member->poll_ns == 0 || member->poll_ns >= member->session_ns)
        return NULL;
    g_autofree char *poll = duration_text(member->poll_ns), *session = duration_text(member->session_ns);
    return g_strdup_printf("max.poll.interval.ms (librdkafka; at least session.timeout.ms)" NO_VALUE
                           "%s with a session of %s",
                           poll, session);
}

static char *producer_text(const struct scenario *scenario, uint32_t index, unsigned which, const char *value,
                           bool *ret_refused)
{
    const struct scenario_producer *producer = &scenario->producers[index];
    bool is_java = !uses_librdkafka(scenario, "producers", index);
    const struct limit *limits = is_java ? java : librdkafka;
    int64_t ns[TIMEOUTS] = {producer->deadline_ns, producer->retry_timeout_ns, producer->linger_ns};
    g_autofree char *problem = value_duration(value, &ns[which]); /* a word for 0 */
    if (problem != NULL)
        ns[which] = 0;
    int64_t room_ns = ns[DEADLINE] == 0 ? NS_NEVER : ns[DEADLINE] - ns[LINGER];
    bool lowered = is_java && ns[DEADLINE] != 0 && (ns[REQUEST] == 0 || ns[REQUEST] > room_ns);
    if (lowered)
        ns[REQUEST] = room_ns - room_ns % NS_PER_MS;
    *ret_refused = room_ns < NS_PER_MS || !is_within(&limits[which], ns[which]);
    if (*ret_refused)
        return g_strdup_printf("%s (the producer)" NO_VALUE "%s", limits[which].name, value);
    GString *text = g_string_new(NULL);
    g_string_printf(text, "%s = %" PRId64, limits[which].name, ns[which] / NS_PER_MS);
    if (lowered && which != REQUEST)
        g_string_append_printf(text, " and %s = %" PRId64, limits[REQUEST].name, ns[REQUEST] / NS_PER_MS);
    g_string_append(text, lowered ? " (the producer; a request and linger.ms must fit into the delivery timeout)"
                                  : " (the producer)");
    return g_string_free(text, FALSE);
}

/* The session is the interval and alpha together. */
static char *session_text(const struct detector_config *detector, const char *value, bool *ret_refused)
{
    static const struct limit limit = {"broker.session.timeout.ms", 1, INT32_MAX};
    int64_t session_ns = ns_later(detector->interval_ns, detector->alpha_ns);
    *ret_refused = detector->kind != DETECTOR_FRESHNESS || !is_within(&limit, detector->interval_ns) ||
                   !is_within(&limit, session_ns) || session_ns < 2 * detector->interval_ns;
    if (*ret_refused)
        return g_strdup_printf("%s (the controllers; whole milliseconds, and alpha at least the interval)" NO_VALUE
                               "%s",
                               limit.name, value);
    return g_strdup_printf("broker.heartbeat.interval.ms = %" PRId64 " and %s = %" PRId64 " (brokers and controllers)",
                           detector->interval_ns / NS_PER_MS, limit.name, session_ns / NS_PER_MS);
}

/* As profile_setting_text(), with each further setting that must change too. NULL: the path is no such time-out. */
static char *kafka_timeout_text(const struct scenario *scenario, const char *path, const char *value, bool *ret_refused)
{
    if (scenario->profile == NULL || !g_str_has_prefix(scenario->profile->name, "kafka"))
        return NULL;
    if (g_str_equal(path, "cluster.detector.interval") || g_str_equal(path, "cluster.detector.alpha"))
        return session_text(&scenario->detector, value, ret_refused);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        for (unsigned which = 0; which < TIMEOUTS; which++) {
            g_autofree char *own = g_strdup_printf("producers.%s.%s", scenario->producers[i].name, paths[which]);
            if (g_str_equal(g_strdelimit(own, "_", '-'), path))
                return producer_text(scenario, i, which, value, ret_refused);
        }
    bool of_poll = path_matches(path, "consumers.*.poll-timeout|session-timeout");
    for (uint32_t i = 0; of_poll && i < scenario->consumer_count; i++) {
        g_autofree char *own = g_strdup_printf("consumers.%s.", scenario->consumers[i].name);
        if (g_str_has_prefix(path, g_strdelimit(own, "_", '-')) && uses_librdkafka(scenario, "consumers", i)) {
            char *refusal = librdkafka_poll_refusal(&scenario->consumers[i].member);
            *ret_refused = refusal != NULL;
            return refusal;
        }
    }
    return NULL;
}

static char *real_setting_text(const struct scenario *scenario, const char *path, const char *value, bool *ret_refused)
{
    g_autofree char *dashed = g_strdelimit(g_strdup(path), "_", '-');
    char *dependent = kafka_timeout_text(scenario, dashed, value, ret_refused);
    if (dependent != NULL)
        return dependent;
    struct real_setting real;
    if (!profile_setting_find(scenario, path, value, &real))
        return NULL;
    g_autofree char *theirs = real.value;
    *ret_refused = theirs == NULL;
    return theirs ? g_strdup_printf("%s = %s (%s)", real.name, theirs, real.place)
                  : g_strdup_printf("%s (%s)" NO_VALUE "%s", real.name, real.place, value);
}

char *profile_setting_text(const struct scenario *scenario, const char *path, const char *value)
{
    return real_setting_text(scenario, path, value, &(bool){false});
}

char *profile_setting_refusal(const struct scenario *scenario, const char *path, const char *value)
{
    bool refused = false;
    g_autofree char *text = g_ascii_isdigit(*value) ? real_setting_text(scenario, path, value, &refused) : NULL;
    return refused ? g_steal_pointer(&text) : NULL;
}
