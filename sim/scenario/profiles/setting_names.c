/* Translates a scenario's key and value into the setting of a real broker, so that a report can tell an operator which
 * setting to change. For example, `cluster.client-detector.timeout: 10s` becomes RabbitMQ's `heartbeat = 10`. The
 * settings are listed in profile_limits.c. */
#include "sim/scenario/profiles/setting_names.h"

#include <inttypes.h>
#include <string.h>

#include "models/base/units.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/scenario/yaml/value.h"

#define NO_VALUE " has no value for " /* between a real setting and a value that it cannot have */

/* NULL: the setting has no such value. */
static char *value_translate(const struct broker_setting *setting, const char *value)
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

/* The bit of the design of the queue that the path names; 0: it names none. No setting depends on whether a passive
 * queue is synchronous. */
static unsigned design_bit_at(const struct scenario *scenario, const char *path)
{
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = path_split(path, &(uint32_t){0}, &problem);
    if (parts == NULL || parts->len < 3 || !g_str_equal(path_at(parts, 0)->text, "queues"))
        return 0;
    for (const struct scenario_queue *it = scenario->queues; it < scenario->queues + scenario->queue_count; it++) {
        if (!path_names_equal(it->name, path_at(parts, 1)->text))
            continue;
        if (it->replication == REPLICATION_PASSIVE)
            return 1U << (it->quorum ? DESIGN_QUORUM : DESIGN_PASSIVE_SYNC);
        return 1U << DESIGN_NONE; /* each replica of an active queue is an unreplicated queue to its node */
    }
    return 0;
}

/* The row for this path. `ret_lacked`: its queue has no such setting. A later row serves only another type of queue, so
 * it must be another setting. */
static const struct broker_setting *setting_find(const struct scenario *scenario, const char *path, bool *ret_lacked)
{
    g_autofree char *dashed = g_strdelimit(path_without_name(path), "_", '-');
    unsigned design = design_bit_at(scenario, path);
    const struct broker_setting *first = NULL;
    *ret_lacked = false;
    for (const struct broker_setting *it = broker_settings; scenario->profile != NULL && it->path != NULL; it++) {
        if (!g_pattern_match_simple(it->profiles, scenario->profile->name) || !g_pattern_match_simple(it->path, dashed))
            continue;
        if ((it->except & design) == 0 && (first == NULL || !g_str_equal(first->name, it->name)))
            return it;
        first = first != NULL ? first : it;
    }
    *ret_lacked = first != NULL;
    return first;
}

bool profile_setting_find(const struct scenario *scenario, const char *path, const char *value,
                          struct real_setting *ret_setting)
{
    const struct broker_setting *setting = setting_find(scenario, path, &(bool){false});
    if (setting != NULL)
        *ret_setting =
            (struct real_setting){setting->name, setting->place, value_translate(setting, value), setting->flags};
    return setting != NULL;
}

bool setting_has_flag(const char *path, enum setting_flag flag)
{
    g_autofree char *dashed = g_strdelimit(path_without_name(path), "_", '-');
    for (const struct broker_setting *it = broker_settings; it->path != NULL; it++)
        if ((it->flags & flag) != 0 && g_pattern_match_simple(it->path, dashed))
            return true;
    return false;
}

/* Kafka's time-outs limit each other.
 *
 * The Java producer refuses to start unless delivery.timeout.ms >= linger.ms + request.timeout.ms (KafkaProducer.java:
 * configureDeliveryTimeout, in 4.1.0). The simulated producer, too, ends a request at the deadline. librdkafka needs
 * only message.timeout.ms > linger.ms, and has a range for each setting (rdkafka_conf.c, in 2.0.2). */
static const char *const paths[KAFKA_TIMEOUTS] = {"deadline", "retry.timeout", "batch.linger"};

static bool is_within(const struct timeout_range *limit, int64_t ns)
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
    const struct timeout_range *limits = is_java ? java_timeouts : librdkafka_timeouts;
    int64_t ns[KAFKA_TIMEOUTS] = {producer->deadline_ns, producer->retry_timeout_ns, producer->linger_ns};
    g_autofree char *problem = value_duration(value, &ns[which]); /* a word for 0 */
    if (problem != NULL)
        ns[which] = 0;
    int64_t room_ns = ns[KAFKA_DEADLINE] == 0 ? NS_NEVER : ns[KAFKA_DEADLINE] - ns[KAFKA_LINGER];
    bool lowered = is_java && ns[KAFKA_DEADLINE] != 0 && (ns[KAFKA_REQUEST] == 0 || ns[KAFKA_REQUEST] > room_ns);
    if (lowered)
        ns[KAFKA_REQUEST] = room_ns - room_ns % NS_PER_MS;
    *ret_refused = room_ns < NS_PER_MS || !is_within(&limits[which], ns[which]);
    if (*ret_refused)
        return g_strdup_printf("%s (the producer)" NO_VALUE "%s", limits[which].name, value);
    GString *text = g_string_new(NULL);
    g_string_printf(text, "%s = %" PRId64, limits[which].name, ns[which] / NS_PER_MS);
    if (lowered && which != KAFKA_REQUEST)
        g_string_append_printf(text, " and %s = %" PRId64, limits[KAFKA_REQUEST].name, ns[KAFKA_REQUEST] / NS_PER_MS);
    g_string_append(text, lowered ? " (the producer; a request and linger.ms must fit into the delivery timeout)"
                                  : " (the producer)");
    return g_string_free(text, FALSE);
}

/* The session is the interval and alpha together. */
static char *session_text(const struct detector_config *detector, const char *value, bool *ret_refused)
{
    static const struct timeout_range limit = {"broker.session.timeout.ms", 1, INT32_MAX};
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
        for (unsigned which = 0; which < KAFKA_TIMEOUTS; which++) {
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

/* NULL: the queue has the setting, or the value needs none. */
static char *lack_text(const struct scenario *scenario, const char *path, const char *value)
{
    bool lacked;
    const struct broker_setting *setting = setting_find(scenario, path, &lacked);
    g_autofree char *theirs = lacked ? value_translate(setting, value) : NULL;
    if (theirs == NULL || g_strcmp0(setting->unset, value) == 0)
        return NULL;
    g_autofree char *release = profile_release(scenario->profile);
    return g_strdup_printf("such a queue of %s has no %s", release, setting->name);
}

char *profile_setting_refusal(const struct scenario *scenario, const char *path, const char *value)
{
    bool refused = false;
    g_autofree char *text = g_ascii_isdigit(*value) ? real_setting_text(scenario, path, value, &refused) : NULL;
    return refused ? g_steal_pointer(&text) : lack_text(scenario, path, value);
}

/* The clients, the dependencies and the hardware are the user's own, so they need no setting of the broker. */
static bool is_users_own(const char *path)
{
    return !path_matches(path, "cluster.** queues.**") ||
           path_matches(path, "cluster.nodes|memory cluster.disk.capacity");
}

enum setting_support profile_setting_support(const struct scenario *scenario, const char *path, const char *value)
{
    if (scenario->profile == NULL)
        return SUPPORT_SETTING;
    bool refused = false;
    g_autofree char *text = real_setting_text(scenario, path, value, &refused);
    g_autofree char *lack = lack_text(scenario, path, value);
    if (text == NULL)
        return is_users_own(path) ? SUPPORT_USERS_OWN : SUPPORT_NONE;
    return refused || lack != NULL ? SUPPORT_NONE : SUPPORT_SETTING;
}
