/* Applies the settings of a Spring application to the producers and consumers that `crashq import` creates. Names and
 * units are those of KafkaProperties and RabbitProperties in Spring Boot 4.1.1, and defaults those of Spring Kafka and
 * Spring AMQP 4.1.1.
 *
 * The files do not say which queues the application uses, so all clients get its settings. A property that has been
 * read leaves `rest`, so each other one gets a note. */
#include <string.h>

#include "analysis/measures/measures.h"
#include "commands/deployment/import/internal.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/value.h"

struct spring {
    struct import *import;
    const struct tree_node *properties;
    struct tree_node *rest;
    struct tree_node *producer, *consumer; /* the keys for each group of the scenario */
    GPtrArray *texts;                      /* owns the texts of values */
    struct tree_node *names;               /* see struct imported */
};

struct value {
    const char *name, *text; /* NULL: the property is not set, or empty */
    struct place at;
};

/* ---- values ---- */

/* A name as its file has it, without a beginning that would leave no room for its end in a note. */
static const char *name_shown(const struct spring *spring, const char *name)
{
    const char *written = text_of(map_at(spring->import->deployment, "spellings"), name, name);
    return text_matches(written, "(?i)\\Aspring\\.(kafka|rabbit-?mq)\\.") ? strchr(strchr(written, '.') + 1, '.') + 1
                                                                          : written;
}

static struct value value_take(struct spring *spring, const char *prefix, const char *key)
{
    char *name = g_strconcat(prefix, key, NULL);
    const struct tree_node *node = entry_member(spring->properties, name);
    enum spring_source source = SPRING_WRITTEN;
    char *text = spring_resolved(spring->properties, text_at(node, "", ""), &source);
    g_ptr_array_add(spring->texts, name);
    g_ptr_array_add(spring->texts, text);
    tree_remove(spring->rest, name);
    if (source != SPRING_WRITTEN)
        notes_add(text_matches(name, SPRING_DECIDING) ? spring->import->gaps : spring->import->notes, node->at,
                  source == SPRING_DEFAULT
                      ? "the environment can set it, and the import takes the placeholder's default"
                      : "the environment sets it, and the import takes Spring's default",
                  "setting", name_shown(spring, name), NULL);
    return *text != '\0' ? (struct value){name_shown(spring, name), text, node->at} : (struct value){0};
}

static void value_refuse(const struct spring *spring, struct value value, const char *expected)
{
    problem_add(&spring->import->problems, value.at, "'%s' must be %s", value.name, expected);
}

/* The position of the value among the words, which are spelled as relaxed binding leaves them. */
static int word_of(const struct spring *spring, struct value value, const char *words, int otherwise)
{
    g_auto(GStrv) each = g_strsplit(words, "|", -1);
    g_autoptr(GString) word = g_string_new(NULL);
    for (const char *at = value.text; at != NULL && *at != '\0'; at++)
        if (at == value.text || (*at != '-' && *at != '_'))
            g_string_append_c(word, g_ascii_tolower(*at));
    for (int i = 0; value.text != NULL && each[i] != NULL; i++)
        if (g_str_equal(each[i], word->str))
            return i;
    g_autofree char *expected = g_strconcat("one of ", words, NULL);
    if (value.text != NULL)
        value_refuse(spring, value, expected);
    return otherwise;
}

static bool flag_of(const struct spring *spring, struct value value, bool otherwise)
{
    return word_of(spring, value, "false|true|no|yes|off|on|0|1", otherwise) % 2 == 1;
}

static guint64 count_of(const struct spring *spring, struct value value, guint64 otherwise)
{
    if (value.text != NULL && !g_ascii_string_to_unsigned(value.text, 10, 0, G_MAXINT32, &otherwise, NULL))
        value_refuse(spring, value, "a whole number from 0 to 2147483647");
    return otherwise;
}

/* A number, 30s, or PT30S as in ISO 8601. */
static guint64 duration_ns(const struct spring *spring, struct value value, guint64 unit_ns)
{
    g_autofree char *lower = g_ascii_strdown(value.text, -1);
    int64_t ns = 0;
    if (lower[strspn(lower, G_CSET_DIGITS)] == '\0')
        return count_of(spring, value, 0) * unit_ns;
    g_autofree char *problem = value_duration(lower + (g_str_has_prefix(lower, "pt") ? strlen("pt") : 0), &ns);
    if (problem != NULL || !text_matches(lower, "\\A([0-9]+([num]?s|[mhd])|pt([0-9.]+[hms])+)\\z"))
        value_refuse(spring, value, "a duration such as 500ms, 30s or PT30S");
    return (guint64)ns;
}

/* Spring's KB and MB are powers of 1,024. */
static guint64 size_bytes(const struct spring *spring, struct value value)
{
    char *unit;
    guint64 number = g_ascii_strtoull(value.text, &unit, 10);
    if (!text_matches(value.text, "\\A[0-9]+ ?([KM]?B)?\\z"))
        value_refuse(spring, value, "a size such as 16384 or 16KB");
    return product_of(number, strchr(unit, 'M') != NULL ? 1 << 20 : strchr(unit, 'K') != NULL ? 1 << 10 : 1);
}

static void amount_put(const struct spring *spring, struct tree_node *client, enum key_place place, const char *name,
                       struct value value, guint64 amount)
{
    const char *inner = place == IN_RETRY ? "retry" : place == IN_BATCH ? "batch" : NULL;
    import_amount_put(spring->import, inner != NULL ? collection_in(client, inner, TREE_MAP) : client,
                      key_find(place, name), (struct amount){amount, "setting", value.name, value.at});
}

/* ---- Kafka ---- */

static void refusal_note(const struct spring *spring, struct value value, const char *remedy)
{
    import_unread(spring->import, value.at, "the client of Kafka 4 does not start with this '%s': %s", value.name,
                  remedy);
}

/* The properties of a side win over its `own` setting of Spring, and that over the properties of both sides. */
static struct value kafka_value(struct spring *spring, const char *side, const char *key, const char *own)
{
    g_autofree char *prefix = g_strconcat("spring.kafka.", side, ".", NULL);
    g_autofree char *inner = g_strconcat(prefix, "properties.", NULL);
    struct value common = value_take(spring, "spring.kafka.properties.", key);
    struct value typed = own != NULL ? value_take(spring, prefix, own) : common, first = value_take(spring, inner, key);
    g_autofree char *dashed = g_strdelimit(g_strdup(key), ".", '-');
    bool is_typed = first.text == NULL && own != NULL && !g_str_has_suffix(key, ".ms");
    g_autofree char *winner = g_strconcat(is_typed ? prefix : inner, is_typed ? dashed : key, NULL);
    put_text(collection_in(spring->names, side, TREE_MAP), key, winner);
    if (first.text == NULL && own != NULL && typed.text != NULL)
        return typed;
    struct value raw = first.text != NULL ? first : common; /* Spring does not convert these */
    if (raw.text != NULL && text_matches(key, "\\.(ms|size)$") && !text_matches(raw.text, "\\A[0-9]+\\z"))
        refusal_note(spring, raw, "write a number without a unit");
    if (raw.text != NULL && g_str_has_prefix(key, "enable.") && !text_matches(raw.text, "(?i)\\A(true|false)\\z"))
        refusal_note(spring, raw, "write true or false");
    return raw;
}

static void kafka_amounts_read(struct spring *spring)
{
    static const struct {
        const char *side, *property, *own;
        enum key_place place;
        const char *key;
    } rows[] = {
        {"producer", "delivery.timeout.ms", NULL, IN_PRODUCER, "deadline"},
        {"producer", "request.timeout.ms", NULL, IN_RETRY, "timeout"},
        {"producer", "linger.ms", NULL, IN_BATCH, "linger"},
        {"producer", "batch.size", "batchsize", IN_BATCH, "size"},
        {"consumer", "request.timeout.ms", NULL, IN_CONSUMER, "heartbeat-timeout"},
        {"consumer", "auto.commit.interval.ms", "autocommitinterval", IN_CONSUMER, "commit-interval"},
        {"consumer", "session.timeout.ms", NULL, IN_CONSUMER, "session-timeout"},
        {"consumer", "heartbeat.interval.ms", "heartbeatinterval", IN_CONSUMER, "heartbeat-interval"},
        {"consumer", "max.poll.interval.ms", "maxpollinterval", IN_CONSUMER, "poll-timeout"},
        {"consumer", "max.poll.records", "maxpollrecords", IN_CONSUMER, "poll-records"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        struct value value = kafka_value(spring, rows[i].side, rows[i].property, rows[i].own);
        if (value.text == NULL)
            continue;
        const struct key *key = key_find(rows[i].place, rows[i].key);
        guint64 amount = key->shape == KEY_DURATION ? duration_ns(spring, value, NS_PER_MS)
                         : key->shape == KEY_SIZE   ? size_bytes(spring, value)
                                                    : count_of(spring, value, 1);
        amount_put(spring, rows[i].place == IN_CONSUMER ? spring->consumer : spring->producer, rows[i].place,
                   rows[i].key, value, amount);
    }
}

/* The loader refuses this too, but cannot name the file. */
static void kafka_session_check(struct spring *spring)
{
    enum { USUAL_HEARTBEAT_S = 3, USUAL_SESSION_S = 45 };
    struct value heartbeat = kafka_value(spring, "consumer", "heartbeat.interval.ms", "heartbeatinterval");
    struct value session = kafka_value(spring, "consumer", "session.timeout.ms", NULL);
    if (problems_any(&spring->import->problems))
        return;
    guint64 heartbeat_ns = heartbeat.text ? duration_ns(spring, heartbeat, NS_PER_MS) : USUAL_HEARTBEAT_S * NS_PER_S;
    guint64 session_ns = session.text ? duration_ns(spring, session, NS_PER_MS) : USUAL_SESSION_S * NS_PER_S;
    if (heartbeat_ns >= session_ns)
        value_refuse(spring, session.text != NULL ? session : heartbeat,
                     session.text != NULL ? "longer than the interval of heartbeats"
                                          : "shorter than the session of 45 s");
}

/* ProducerConfig.java in 3.8.0: a conflict turns idempotence off, unless the user has asked for it. The scenario
 * derives that from acks and attempts itself, so a change of these turns it on again. */
static void kafka_producer_read(struct spring *spring)
{
    enum { IDEMPOTENT_IN_FLIGHT_MAX = 5 };
    static const char *const words[] = {"0", "1", "all", "all"};
    struct value acks = kafka_value(spring, "producer", "acks", "acks");
    struct value retries = kafka_value(spring, "producer", "retries", "retries");
    struct value idempotence = kafka_value(spring, "producer", "enable.idempotence", NULL);
    struct value in_flight = kafka_value(spring, "producer", "max.in.flight.requests.per.connection", NULL);
    const char *word = words[word_of(spring, acks, "0|1|all|-1", 2)];
    guint64 repeats = count_of(spring, retries, G_MAXINT32);
    bool is_crowded = count_of(spring, in_flight, 1) > IDEMPOTENT_IN_FLIGHT_MAX;
    if (acks.text != NULL)
        put_text(spring->producer, "acks", word);
    if (repeats <= G_MAXUINT16)
        amount_put(spring, spring->producer, IN_RETRY, "attempts", retries, repeats + 1);
    if (flag_of(spring, idempotence, false) && (is_crowded || repeats == 0 || !g_str_equal(word, "all")))
        value_refuse(spring, idempotence, "false, because Kafka needs acks=all, retries and at most 5 requests for it");
    else if (is_crowded || !flag_of(spring, idempotence, true))
        put_text(spring->producer, "idempotent", "false");
    if ((is_crowded && idempotence.text == NULL) || count_of(spring, in_flight, 1) == 0)
        refusal_note(spring, in_flight, "write 1 to 5");
}

/* KafkaProducer.configureDeliveryTimeout() extends only a deadline that the user has not set. */
static void kafka_deadline_check(struct spring *spring)
{
    enum { USUAL_REQUEST_S = 30, USUAL_LINGER_MS = 5 };
    struct value deadline = kafka_value(spring, "producer", "delivery.timeout.ms", NULL);
    struct value request = kafka_value(spring, "producer", "request.timeout.ms", NULL);
    struct value linger = kafka_value(spring, "producer", "linger.ms", NULL);
    if (deadline.text == NULL || problems_any(&spring->import->problems))
        return;
    guint64 request_ns = request.text ? duration_ns(spring, request, NS_PER_MS) : USUAL_REQUEST_S * NS_PER_S;
    guint64 linger_ns = linger.text ? duration_ns(spring, linger, NS_PER_MS) : USUAL_LINGER_MS * NS_PER_MS;
    if (duration_ns(spring, deadline, NS_PER_MS) < request_ns + linger_ns)
        refusal_note(spring, deadline, "write at least the sum of 'request.timeout.ms' and 'linger.ms'");
}

/* A new group has no committed offsets, so it starts at auto.offset.reset. The name can be random through another
 * property, such as ${app.instance}. */
static bool is_random(const struct spring *spring, const char *text)
{
    bool found = text_matches(text, "\\$\\{random\\.|randomUUID");
    for (guint i = 0; !found && item_at(spring->properties, i) != NULL; i += 2) {
        const char *name = item_at(spring->properties, i)->text;
        g_autofree char *placeholder =
            g_strconcat("${", text_of(map_at(spring->import->deployment, "spellings"), name, name), NULL);
        found =
            strstr(text, placeholder) != NULL && strstr(item_at(spring->properties, i + 1)->text, "${random.") != NULL;
    }
    return found;
}

static void kafka_group_note(const struct spring *spring)
{
    static const char *const names[] = {"spring.kafka.consumer.properties.group.id", "spring.kafka.consumer.groupid",
                                        "spring.kafka.properties.group.id"};
    const struct tree_node *group = NULL;
    for (size_t i = 0; group == NULL && i < G_N_ELEMENTS(names); i++)
        group = entry_member(spring->properties, names[i]);
    bool rewinds = g_str_equal(text_at(spring->consumer, "offset-reset", ""), "earliest");
    if (group != NULL && is_random(spring, group->text))
        import_unread(spring->import, group->at,
                      "the consumer group has a random name, so each restart %s, which is not simulated: use a fixed "
                      "'group-id'",
                      rewinds ? "reads the whole topic again" : "skips the backlog");
}

/* KafkaMessageListenerContainer turns Kafka's automatic commit off, and commits after the records of each poll. */
static void kafka_consumer_read(struct spring *spring)
{
    enum { BATCH, RECORD, MANUAL, MANUAL_IMMEDIATE };
    struct value automatic = kafka_value(spring, "consumer", "enable.auto.commit", "enableautocommit");
    struct value reset = kafka_value(spring, "consumer", "auto.offset.reset", "autooffsetreset");
    struct value mode = value_take(spring, "spring.kafka.listener.", "ackmode");
    int commits = word_of(spring, mode, "batch|record|manual|manualimmediate|time|count|counttime", BATCH);
    bool is_automatic = flag_of(spring, automatic, false);
    put_text(spring->consumer, "commit", is_automatic ? "auto" : "manual");
    if (is_automatic && (commits == MANUAL || commits == MANUAL_IMMEDIATE))
        value_refuse(spring, automatic, "false, because Spring rejects it with a manual 'ack-mode'");
    else if (!is_automatic && commits != BATCH)
        notes_add(commits > MANUAL_IMMEDIATE ? spring->import->gaps : spring->import->notes, mode.at,
                  "the scenario commits after the records of each poll instead", "setting", mode.name, NULL);
    if (reset.text != NULL && text_matches(reset.text, "\\A(none|by_duration:.*)\\z"))
        notes_add(spring->import->gaps, reset.at, "not simulated", "setting", reset.name, NULL);
    else if (reset.text != NULL)
        put_text(spring->consumer, "offset-reset",
                 word_of(spring, reset, "earliest|latest", 1) ? "latest" : "earliest");
}

/* ---- RabbitMQ ---- */

static void rabbit_address_note(const struct spring *spring)
{
    const struct tree_node *list = entry_member(spring->properties, "spring.rabbitmq.addresses");
    const struct tree_node *address = list != NULL ? list : entry_member(spring->properties, "spring.rabbitmq.host");
    if (address != NULL && spring->import->nodes > 1 && (list == NULL || text_matches(list->text, "\\A[^,$]+\\z")))
        problem_note(&spring->import->problems, address->at, true,
                     "the application has one broker address, so it has no failover unless that is a load balancer. "
                     "The simulated clients try all nodes: list them in 'spring.rabbitmq.addresses'");
}

/* The Java client takes the shorter heartbeat of both sides, unless one of them is 0. */
static void rabbit_connection_read(struct spring *spring, struct tree_node *client, enum key_place place)
{
    struct value heartbeat = value_take(spring, "spring.rabbitmq.", "requestedheartbeat");
    struct value timeout = value_take(spring, "spring.rabbitmq.", "connectiontimeout");
    guint64 own_ns = heartbeat.text != NULL ? duration_ns(spring, heartbeat, NS_PER_S) : 0;
    guint64 server_ns = (guint64)import_number(spring->import, spring->import->settings, "heartbeat", 60) * NS_PER_S;
    put_text(client, "client", "spring");
    if (own_ns > 0 && (server_ns == 0 || own_ns < server_ns))
        amount_put(spring, client, place, "heartbeat-timeout", heartbeat, own_ns);
    guint64 timeout_ns = timeout.text != NULL ? duration_ns(spring, timeout, NS_PER_MS) : 0;
    if (timeout.text != NULL) /* 0 is no limit */
        amount_put(spring, client, place, "connect-timeout", timeout, timeout_ns > 0 ? timeout_ns : G_MAXINT64);
}

/* Without a type of confirms, RabbitTemplate asks for none. */
/* A confirm only tells the application. Its code decides whether it sends the message again. */
static void resends_note(const struct spring *spring, struct place at)
{
    struct import *import = spring->import;
    for (guint i = 0; item_at(import->producers, i) != NULL; i += 2) {
        g_autofree char *subject = measures_subject("producers", item_at(import->producers, i)->text);
        g_autofree char *set = g_strconcat(subject, ".retry.attempts=", NULL);
        if (import_set_value(import, set) != NULL)
            continue;
        import_unread(import, at,
                      "Spring does not resend a message whose confirm is missing or negative, but the scenario does: "
                      "add --set %s1, or =unlimited if your code resends%s",
                      set, item_at(import->producers, i + 2) != NULL ? ", and the same for each later producer" : "");
        return;
    }
}

static void rabbit_producer_read(struct spring *spring)
{
    struct value type = value_take(spring, "spring.rabbitmq.", "publisherconfirmtype");
    struct value former = value_take(spring, "spring.rabbitmq.", "publisherconfirms");
    bool returns = flag_of(spring, value_take(spring, "spring.rabbitmq.", "publisherreturns"), false);
    bool confirms = word_of(spring, type, "none|simple|correlated", 0) > 0;
    rabbit_connection_read(spring, spring->producer, IN_PRODUCER);
    put_text(spring->producer, "confirms", confirms ? "true" : "false");
    if (flag_of(spring, value_take(spring, "spring.rabbitmq.", "template.mandatory"), returns))
        put_text(spring->producer, "mandatory", "true");
    if (confirms)
        resends_note(spring, type.at);
    else if (flag_of(spring, former, false))
        import_unread(spring->import, former.at,
                      "'publisher-confirms' has no effect since Spring Boot 2.2: write 'publisher-confirm-type'");
}

static bool keeps_dead_letters(const struct import *import, const char *queue)
{
    const struct tree_node *letters = map_at(tree_get(import->queues, queue), "dead-letter"), *binding;
    const char *exchange = text_at(letters, "exchange", "");
    bool is_routed = letters != NULL && *exchange == '\0';
    for (guint i = 0; *exchange != '\0' && (binding = item_at(import->bindings, i)) != NULL; i++)
        is_routed |= g_str_equal(text_at(binding, "exchange", ""), exchange);
    return is_routed;
}

/* After the last retry, Spring Boot's RejectAndDontRequeueRecoverer rejects a message, too. */
static void drops_note(struct spring *spring, const char *prefix)
{
    struct import *import = spring->import;
    struct value requeues = value_take(spring, prefix, "defaultrequeuerejected");
    struct value retries = value_take(spring, prefix, "retry.enabled");
    bool never_requeues = !flag_of(spring, requeues, true), gives_up = flag_of(spring, retries, false);
    if (!never_requeues && !gives_up)
        return;
    struct value cause = gives_up ? retries : requeues;
    g_autofree char *reason = g_strdup_printf(
        "with '%s', a message is dropped if its listener throws%s, because no dead-letter exchange routes it",
        cause.name, gives_up ? " in each attempt and your code has no MessageRecoverer" : "");
    notes_add(import->notes, cause.at, "not simulated", "setting", cause.name, NULL);
    for (guint i = 1; item_at(import->consumers, i) != NULL; i += 2) {
        const char *queue = text_at(item_at(import->consumers, i), "queue", "");
        if (!keeps_dead_letters(import, queue))
            notes_add(import->gaps, cause.at, reason, "queue", queue, NULL);
    }
}

/* The mode AUTO acknowledges after the listener has returned. NONE is RabbitMQ's automatic acknowledgement. */
static void rabbit_consumer_read(struct spring *spring)
{
    enum { NONE, AUTO };
    struct value type = value_take(spring, "spring.rabbitmq.", "listener.type");
    int container = word_of(spring, type, "simple|direct|stream", 0);
    const char *prefix = container == 1 ? "spring.rabbitmq.listener.direct." : "spring.rabbitmq.listener.simple.";
    struct value prefetch = value_take(spring, prefix, "prefetch");
    rabbit_connection_read(spring, spring->consumer, IN_CONSUMER);
    put_text(spring->names, "listener", prefix);
    if (container == 2)
        notes_add(spring->import->gaps, type.at, "not simulated", "setting", type.name, "stream");
    int mode = word_of(spring, value_take(spring, prefix, "acknowledgemode"), "none|auto|manual", AUTO);
    if (mode == NONE)
        put_text(spring->consumer, "ack", "auto");
    if (mode <= AUTO) /* a plan can turn NONE into AUTO */
        drops_note(spring, prefix);
    if (count_of(spring, prefetch, 1) == 0) /* also with NONE, because it counts as soon as the mode changes */
        put_text(spring->consumer, "prefetch", "unlimited");
    else if (prefetch.text != NULL)
        amount_put(spring, spring->consumer, IN_CONSUMER, "prefetch", prefetch, count_of(spring, prefetch, 1));
}

/* ---- the application ---- */

static void rest_note(const struct spring *spring)
{
    struct import *import = spring->import;
    const char *other_broker = import->broker == BROKER_KAFKA ? "rabbit" : "kafka";
    for (guint i = 0; item_at(spring->rest, i) != NULL; i += 2) {
        const char *name = item_at(spring->rest, i)->text;
        const struct tree_node *value = item_at(spring->rest, i + 1);
        const struct key_rule *rule = key_rule_find(import, keys_of_spring, name, value);
        if (rule->reason != NULL && *value->text != '\0' && strstr(name, other_broker) == NULL)
            key_note(import, rule, "setting", name_shown(spring, name), value->at);
    }
}

/* Spring's settings do not replace the values that a running broker has reported for a consumer. */
static void groups_fill(struct tree_node *groups, const struct tree_node *settings)
{
    for (guint i = 1; i < groups->items->len; i += 2) {
        struct tree_node *group = groups->items->pdata[i];
        bool is_observed = has_any(group, "ack|prefetch");
        for (guint key = 0; item_at(settings, key) != NULL; key += 2) {
            const char *name = item_at(settings, key)->text;
            if (!is_observed || (!g_str_equal(name, "ack") && !g_str_equal(name, "prefetch")))
                tree_put(group, name, tree_copy(item_at(settings, key + 1)));
        }
    }
}

void spring_apply(struct import *import)
{
    if (!has_any(import->deployment, "spring"))
        return;
    if (import->broker == BROKER_NATS || import->served_hosts != NULL) {
        import_unread(import, NOWHERE, "the settings of Spring apply only to simulated clients of Kafka and RabbitMQ");
        return;
    }
    struct tree_node *properties = spring_properties_new(import);
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    struct spring spring = {import,
                            properties,
                            tree_copy(properties),
                            tree_collection(TREE_MAP, NOWHERE),
                            tree_collection(TREE_MAP, NOWHERE),
                            texts,
                            collection_in(import->deployment, "spring-names", TREE_MAP)};
    if (import->broker == BROKER_KAFKA) {
        kafka_producer_read(&spring);
        kafka_consumer_read(&spring);
        kafka_group_note(&spring);
        kafka_amounts_read(&spring);
        kafka_session_check(&spring);
        kafka_deadline_check(&spring);
    } else {
        rabbit_producer_read(&spring);
        rabbit_consumer_read(&spring);
        rabbit_address_note(&spring);
    }
    rest_note(&spring);
    groups_fill(import->producers, spring.producer);
    groups_fill(import->consumers, spring.consumer);
    problem_note(
        &import->problems, NOWHERE, true,
        "all clients have the settings of the Spring application, and otherwise the defaults of Spring Boot 4.1");
    tree_free(spring.consumer);
    tree_free(spring.producer);
    tree_free(spring.rest);
    tree_free(properties);
}
