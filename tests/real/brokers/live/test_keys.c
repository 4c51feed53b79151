/* A key with another value than its default reaches the real broker, or is refused, or is named in a note. The test
 * walks the table of keys, so a new key that a run would ignore fails here. */
#include "tests/sim/scenario/loaded.h"

#include "real/brokers/adapters/internal.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/validation/simulator_only.h"
#include "sim/scenario/yaml/yaml_tree.h"

struct subject {
    const struct live_broker *broker;
    const char *version, *profile;
    const char *const *replications;
    const char *applied; /* a regular expression for the paths that its driver reads */
};

/* The keys that all drivers read. A path has the name of its queue, producer or consumer. */
#define OF_ALL                                                                                                         \
    "cluster.(nodes|boot-time|disk.(append|fsync|bandwidth)|client-detector.timeout)|network.(latency|loss)|"          \
    "queues.q.(replication|replicas|confirm-after)|"                                                                   \
    "producers.p.(count|queue|every|messages|size|confirms|acks|deadline|retry.(timeout|attempts)|batch..*)|"          \
    "producers.p.(rate|routing-key)|"                                                                                  \
    "consumers.c.(count|queue|service|ack)|.*.connect-timeout"
/* These change no simulated message either. */
#define IDLE "cluster.verify|producers.p.(bodies|body|content-type)"
/* The code of the simulator's clients reads these. */
#define OF_CLIENTS                                                                                                     \
    ".*.(client|connect|retry.(backoff|order|wait))|producers.p.(max-in-flight|retry.errors)|"                         \
    "consumers.c.(ack-every|dedupe..*|reject..*|after-disconnect|heartbeats)"
#define OF_FSYNC "queues.q.fsync(.background)?"
#define OF_NATS                                                                                                        \
    OF_CLIENTS "|" OF_FSYNC "|queues.q.(delivery-limit|consumer-(timeout|type)|durable)|consumers.c.prefetch"
#define OF_KAFKA                                                                                                       \
    OF_FSYNC                                                                                                           \
    "|cluster.(controllers|offset-.*|replica-timeout|detector.(interval|alpha)|client-detector.(kind|alpha))|"         \
    "queues.q.(partitions|retention.time|election.kind|min-in-sync)|"                                                  \
    "producers.p.(keys|idempotent|retry.ack-timeout)|consumers.c.(heartbeat-(timeout|interval)|group|commit|"          \
    "commit-interval|session-timeout|poll-.*|offset-reset|new-group|assignment)"
#define OF_RABBITMQ                                                                                                    \
    OF_CLIENTS "|cluster.(detector.(timeout|interval|poll)|partition-handling)|"                                       \
               "queues.q.(ttl|max-.*|overflow|dead-letter.(queue|routing-key)|single-active-consumer)|"                \
               "producers.p.(priority|ttl|headers|mandatory|persistent)|consumers.c.(prefetch|double-ack|priority)"

static const char *const rabbitmq_3_kinds[] = {"passive", "none", "active", NULL};
static const char *const rabbitmq_4_kinds[] = {"quorum", NULL};
static const char *const nats_kinds[] = {"quorum", "none", "active", NULL};
static const char *const kafka_kinds[] = {"passive", "none", NULL};

/* Values for the keys that the table does not describe, separated by bars. */
static const char *own_values(const struct key *key)
{
    static const char *const rows[][2] = {{"nodes", "4"},
                                          {"placement", "first|random"},
                                          {"replicas", "2"},
                                          {"confirm-after", "primary|majority|any|1"},
                                          {"recovery", "active|passive"},
                                          {"catch-up", "automatic|manual|never|blocking|background"},
                                          {"fsync", "each|never|{group: 7ms}|{background: 7s}"},
                                          {"client", "none|pika|java|librdkafka|nats"},
                                          {"queue", "d"},
                                          {"exchange", "x"},
                                          {"rate", "7/s"},
                                          {"every", "7ms"},
                                          {"headers", "{kind: a}"},
                                          {"connect", "n2|balancer"},
                                          {"priority", "2"}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (g_str_equal(rows[i][0], key->name))
            return rows[i][1];
    return NULL;
}

static GStrv values_of(const struct key *key)
{
    static const char *const usual[KEY_LIST + 1] = {
        [KEY_TEXT] = "a",           [KEY_BOOL] = "true|false", [KEY_COUNT] = "3",     [KEY_SHARE] = "7%",
        [KEY_SIZE] = "700MB",       [KEY_BANDWIDTH] = "7MB/s", [KEY_DURATION] = "7s", [KEY_RANGE] = "7ms..7s",
        [KEY_DISTRIBUTION] = "7ms", [KEY_NUMBER] = "0.7",      [KEY_RATE] = "7/h"};
    const char *typed = usual[key->shape] != NULL ? usual[key->shape] : own_values(key);
    g_autofree char *all = g_strjoin("|", typed != NULL ? typed : "", key->words != NULL ? key->words : "",
                                     key->zero != NULL ? key->zero : "", NULL);
    return g_strsplit(all, "|", -1);
}

/* The scenario with all its values. NULL: the loader or the broker refuses it. The caller frees it and the notes. */
static char *admitted(const struct subject *subject, const char *replication, const char *set, char **ret_notes)
{
    g_autofree char *text =
        g_strdup_printf("{profile: %s, cluster: {nodes: 3}, queues: {q: {replication: %s}, d: {replication: %s}},"
                        " producers: {p: {queue: q, every: 1s}}, consumers: {c: {queue: q}}}",
                        subject->profile, replication, replication);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("s", text, strlen(text), (const char *[]){set, NULL}, &problems);
    if (scenario == NULL)
        return NULL;
    if (simulator_only_setting(scenario, NULL, &(struct place){0}) != NULL) { /* as in cli_suits_real_broker() */
        scenario_free(scenario);
        return NULL;
    }
    g_autofree char *version = g_strdup(subject->version);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct live_plan plan = {shape, subject->broker, {.version = version}, 1, true, true, .is_virtual = true};
    g_autoptr(GPtrArray) obstacles = live_obstacles(&plan), notes = live_notes(&plan);
    for (guint i = 0; i < problems->len; i++)
        g_ptr_array_add(notes, g_strdup(((const struct scenario_problem *)problems->pdata[i])->message));
    for (guint i = 0; i < obstacles->len; i++)
        g_ptr_array_add(notes, g_strdup(obstacles->pdata[i]));
    g_ptr_array_add(notes, NULL);
    *ret_notes = g_strjoinv("\n", (char **)notes->pdata);
    char *values = obstacles->len == 0 ? tree_inline(scenario->tree) : NULL;
    shape_free(shape);
    scenario_free(scenario);
    return values;
}

struct walk {
    const struct subject *subject;
    const char *replication;
    const char *usual, *usual_notes; /* without a changed key */
    GString *ignored;
};

/* Adds each value of the key that changes the scenario without a word, although the driver does not read it. */
static void key_try(const struct walk *walk, const struct key *key, const char *path)
{
    g_auto(GStrv) values = values_of(key);
    g_autofree char *pattern = g_strconcat("^(" OF_ALL "|" IDLE "|", walk->subject->applied, ")$", NULL);
    if (g_regex_match_simple(pattern, path, 0, 0))
        return;
    for (char **value = values; *value != NULL; value++) {
        g_autofree char *set = g_strconcat(path, "=", *value, NULL), *notes = NULL;
        if (**value == '\0' || g_strcmp0(*value, key->fallback) == 0)
            continue;
        g_autofree char *changed = admitted(walk->subject, walk->replication, set, &notes);
        if (changed != NULL && !g_str_equal(changed, walk->usual) && g_str_equal(notes, walk->usual_notes))
            g_string_append_printf(walk->ignored, "%s ", set);
    }
}

static void place_walk(const struct walk *walk, enum key_place place, const char *above)
{
    for (const struct key *key = keys; key->name != NULL; key++) {
        g_autofree char *path = key->place == place ? g_strconcat(above, ".", key->name, NULL) : NULL;
        if (path != NULL && key->inner != IN_SCENARIO)
            place_walk(walk, key->inner, path);
        if (path != NULL && key->shape != KEY_MAP)
            key_try(walk, key, path);
    }
}

/* Only the keys of a queue depend on its replication. */
static void no_key_is_ignored(const struct subject *subject)
{
    g_autoptr(GString) ignored = g_string_new(NULL);
    for (const char *const *replication = subject->replications; *replication != NULL; replication++) {
        g_autofree char *notes = NULL, *usual = admitted(subject, *replication, NULL, &notes);
        assert_non_null(usual);
        struct walk walk = {subject, *replication, usual, notes, ignored};
        place_walk(&walk, IN_QUEUE, "queues.q");
        if (replication != subject->replications)
            continue;
        place_walk(&walk, IN_CLUSTER, "cluster");
        place_walk(&walk, IN_NETWORK, "network");
        place_walk(&walk, IN_PRODUCER, "producers.p");
        place_walk(&walk, IN_CONSUMER, "consumers.c");
    }
    assert_string_equal(ignored->str, "");
}

static const struct subject nats = {&live_nats, "2.15.3", "nats-jetstream", nats_kinds, OF_NATS};
static const struct subject kafka = {&live_kafka, "4.4.0", "kafka", kafka_kinds, OF_KAFKA};
static const struct subject rabbitmq_3 = {&live_rabbitmq, "3.10.8", "rabbitmq-3.10", rabbitmq_3_kinds, OF_RABBITMQ};
static const struct subject rabbitmq_4 = {&live_rabbitmq, "4.2.5", "rabbitmq-4.2", rabbitmq_4_kinds, OF_RABBITMQ};

static void nats_ignores_no_key(G_GNUC_UNUSED void **state)
{
    no_key_is_ignored(&nats);
}

static void kafka_ignores_no_key(G_GNUC_UNUSED void **state)
{
    no_key_is_ignored(&kafka);
}

static void rabbitmq_ignores_no_key(G_GNUC_UNUSED void **state)
{
    no_key_is_ignored(&rabbitmq_3);
    no_key_is_ignored(&rabbitmq_4);
}

static bool accepts(const struct subject *subject, const char *set)
{
    g_autofree char *notes = NULL, *values = admitted(subject, subject->replications[0], set, &notes);
    return values != NULL;
}

static void a_line_of_the_configuration_cannot_replace_a_key(G_GNUC_UNUSED void **state)
{
    assert_true(accepts(&kafka, "broker.config=[num.io.threads=2]"));
    assert_false(accepts(&kafka, "broker.config=[log.flush.interval.messages=1]"));
    assert_false(accepts(&kafka, "broker.config=[broker.session.timeout.ms=1]"));
    assert_false(accepts(&kafka, "broker.config=[replica.lag.time.max.ms=1]"));
    assert_false(accepts(&rabbitmq_4, "broker.config=[raft.adaptive_failure_detector.poll_interval=1]"));
}

static void nats_cannot_wait_for_an_ack_for_ever(G_GNUC_UNUSED void **state)
{
    assert_true(accepts(&nats, "queues.q.consumer-timeout=1h"));
    assert_false(accepts(&nats, "queues.q.consumer-timeout=never"));
}

static void the_refusal_of_a_transient_queue_names_the_broker(G_GNUC_UNUSED void **state)
{
    g_autofree char *notes = NULL, *values = admitted(&rabbitmq_4, "none", "queues.q.durable=false", &notes);
    assert_null(values);
    assert_true(notes != NULL && strstr(notes, "RabbitMQ has only durable queues") != NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nats_ignores_no_key),
        cmocka_unit_test(kafka_ignores_no_key),
        cmocka_unit_test(rabbitmq_ignores_no_key),
        cmocka_unit_test(a_line_of_the_configuration_cannot_replace_a_key),
        cmocka_unit_test(nats_cannot_wait_for_an_ack_for_ever),
        cmocka_unit_test(the_refusal_of_a_transient_queue_names_the_broker),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
