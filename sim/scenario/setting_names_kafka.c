/* The Java producer refuses to start unless delivery.timeout.ms >= linger.ms + request.timeout.ms (KafkaProducer.java:
 * configureDeliveryTimeout, in 4.1.0). The simulated producer, too, ends a request at the deadline. librdkafka needs
 * only message.timeout.ms > linger.ms, and has a range for each setting (rdkafka_conf.c, in 2.0.2). */
#include "sim/scenario/setting_names_kafka.h"

#include <inttypes.h>

#include "models/base/units.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/tree.h"
#include "sim/scenario/value.h"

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

static char *producer_text(const struct scenario *scenario, uint32_t index, unsigned which, const char *value)
{
    const struct scenario_producer *producer = &scenario->producers[index];
    const struct tree_node *map = scenario->tree != NULL ? tree_entry(scenario->tree, "producers", index) : NULL;
    const struct tree_node *client = map != NULL ? tree_get(map, "client") : NULL;
    bool is_java = client == NULL || g_strcmp0(client->text, "librdkafka") != 0;
    const struct limit *limits = is_java ? java : librdkafka;
    int64_t ns[TIMEOUTS] = {producer->deadline_ns, producer->retry_timeout_ns, producer->linger_ns};
    g_autofree char *problem = value_duration(value, &ns[which]); /* a word for 0 */
    if (problem != NULL)
        ns[which] = 0;
    int64_t room_ns = ns[DEADLINE] == 0 ? NS_NEVER : ns[DEADLINE] - ns[LINGER];
    bool lowered = is_java && ns[DEADLINE] != 0 && (ns[REQUEST] == 0 || ns[REQUEST] > room_ns);
    if (lowered)
        ns[REQUEST] = room_ns - room_ns % NS_PER_MS;
    if (room_ns < NS_PER_MS || !is_within(&limits[which], ns[which]))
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
static char *session_text(const struct detector_config *detector, const char *value)
{
    static const struct limit limit = {"broker.session.timeout.ms", 1, INT32_MAX};
    int64_t session_ns = ns_later(detector->interval_ns, detector->alpha_ns);
    if (detector->kind != DETECTOR_FRESHNESS || !is_within(&limit, detector->interval_ns) ||
        !is_within(&limit, session_ns) || session_ns < 2 * detector->interval_ns)
        return g_strdup_printf("%s (the controllers; whole milliseconds, and alpha at least the interval)" NO_VALUE
                               "%s",
                               limit.name, value);
    return g_strdup_printf("broker.heartbeat.interval.ms = %" PRId64 " and %s = %" PRId64 " (brokers and controllers)",
                           detector->interval_ns / NS_PER_MS, limit.name, session_ns / NS_PER_MS);
}

char *kafka_timeout_text(const struct scenario *scenario, const char *path, const char *value)
{
    if (scenario->profile == NULL || !g_str_has_prefix(scenario->profile->name, "kafka"))
        return NULL;
    if (g_str_equal(path, "cluster.detector.interval") || g_str_equal(path, "cluster.detector.alpha"))
        return session_text(&scenario->detector, value);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        for (unsigned which = 0; which < TIMEOUTS; which++) {
            g_autofree char *own = g_strdup_printf("producers.%s.%s", scenario->producers[i].name, paths[which]);
            if (g_str_equal(g_strdelimit(own, "_", '-'), path))
                return producer_text(scenario, i, which, value);
        }
    return NULL;
}
