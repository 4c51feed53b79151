/* Each change that a plan simulates stands in its files, in the terms of its broker. These tests simulate nothing. */
#include "commands/deployment/audit/internal.h"
#include "commands/deployment/audit/plan/plan.h"
#include "sim/scenario/profiles/profile.h"
#include "tests/commands/deployment/audit/audited.h"

typedef struct plan plan_t;

typedef struct planned {
    struct scenario *scenario; /* NULL: the profile refuses these settings */
    struct request request;
    struct audit *audit;
} planned_t;

struct weakness {
    const char *nodes, *queue, *producer, *consumer;
};

static void planned_open(planned_t *planned, const char *profile, const struct weakness *weak)
{
    g_autofree char *text = g_strdup_printf(
        "profile: %s\ncluster: {nodes: %s}\nqueues: {q: {%s}}\nproducers: {p: {queue: q, rate: 2/s, %s}}\n"
        "consumers: {c: {queue: q, %s}}\n",
        profile, weak->nodes, weak->queue, weak->producer, weak->consumer);
    g_autoptr(GPtrArray) problems = NULL;
    planned->scenario = scenario_load_bytes("weak.yaml", text, strlen(text), NULL, &problems);
    const struct scenario *scenario = planned->scenario;
    if (scenario != NULL)
        planned->audit =
            audit_new(&(struct audit_input){.scenario = scenario,
                                            .tree = scenario->source != NULL ? scenario->source : scenario->tree},
                      &planned->request);
}

static void planned_clear(planned_t *planned)
{
    g_clear_pointer(&planned->audit, audit_free);
    scenario_free(planned->scenario);
}
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(planned_t, planned_clear)
G_DEFINE_AUTOPTR_CLEANUP_FUNC(plan_t, plan_free)

/* NULL: the queue cannot have these remedies. */
static plan_t *plan_of(const planned_t *planned, remedy_set wanted, GString *files)
{
    static const struct gain gains[REMEDIES_MAX];
    struct plan *plan = plan_new(planned->audit, &wanted, gains);
    if (plan != NULL)
        plan_files_add(plan, planned->audit);
    for (guint i = 0; plan != NULL && i < plan->files->len; i++)
        if (!g_str_equal(g_array_index(plan->files, struct plan_file, i).name, "steps.bash"))
            g_string_append(files, g_array_index(plan->files, struct plan_file, i).text);
    return plan;
}

/* Some steps do not name their setting. */
static bool is_written(const struct scenario *scenario, const struct setup_change *change, const char *files)
{
    struct real_setting real = {0};
    bool found = remedy_setting_find(scenario, change->set, &real);
    g_autofree char *value = real.value;
    if (g_str_has_prefix(change->set, "cluster.nodes="))
        return true;
    if (!found)
        return remedies[change->remedy].in_code && strstr(files, remedies[change->remedy].advice) != NULL;
    if (g_str_equal(real.name, "storage"))
        return strstr(files, "step storage 'q'\n") != NULL;
    if (g_str_equal(real.name, "num_replicas") || g_str_equal(real.name, "replication.factor"))
        return strstr(files, "step replicas 'q' 3\n") != NULL;
    return strstr(files, real.name) != NULL && strstr(files, value) != NULL;
}

static void assert_real_case(const char *broker, unsigned remedy)
{
    g_autofree char *cases = NULL, *pattern = g_strdup_printf("^%s .*(?<= )%s( |$)", broker, remedies[remedy].name);
    assert_true(g_file_get_contents("tests/commands/deployment/audit/plan/real_remedies.txt", &cases, NULL, NULL));
    if (!g_regex_match_simple(pattern, cases, G_REGEX_MULTILINE, 0))
        fail_msg("'%s' gives %s a command that no real server has run", remedies[remedy].name, broker);
}

/* Returns whether the queue can have the remedy. */
static bool remedy_check(const planned_t *planned, unsigned remedy)
{
    g_autoptr(GString) files = g_string_new(NULL);
    g_autoptr(plan_t) plan = plan_of(planned, remedy_bit(remedy), files);
    if (plan == NULL)
        return false;
    const GArray *changes = plan->intended->changes[0];
    for (guint i = 0; i < changes->len; i++) {
        const struct setup_change *change = &g_array_index(changes, struct setup_change, i);
        if (!is_written(plan->intended->scenario, change, files->str) || strstr(files->str, "no value") != NULL)
            fail_msg("%s: %s is not in '%s'", planned->scenario->profile->name, change->set, files->str);
    }
    if (strstr(files->str, "\nstep ") != NULL)
        assert_real_case(planned->scenario->profile->title, remedy);
    const struct scenario_queue *before = planned->scenario->queues, *after = plan->intended->scenario->queues;
    bool stores = (before->durable && !before->in_memory) != (after->durable && !after->in_memory);
    if (stores && !g_regex_match_simple("durable = true|step storage 'q'", files->str, 0, 0))
        fail_msg("%s: '%s' hides a durable queue", planned->scenario->profile->name, remedies[remedy].name);
    if (remedy == remedy_named("followers") && before->replication == REPLICATION_PASSIVE)
        assert_true(before->unclean == after->unclean && before->min_in_sync == after->min_in_sync);
    if (remedy == remedy_named("followers") && tree_get(tree_entry(planned->audit->input.tree, "queues", 0), "fsync"))
        assert_int_equal(before->fsync, after->fsync);
    return true;
}

static void each_remedy_of_each_broker_stands_in_the_files(G_GNUC_UNUSED void **state)
{
    static const struct weakness weak[] = {
        {"1", "durable: false", "confirms: false", "ack: auto"},
        {"1", "fsync: each", "persistent: false", "after-disconnect: give-up"},
        {"1", "ttl: 5s, max-length: 5, max-bytes: 1MB", "deadline: 5s", "heartbeat-timeout: 60s"},
        {"3", "", "ttl: 5s, retry: {attempts: 2}", "connect: only n1"},
        {"3", "replication: quorum, replicas: 2, delivery-limit: 2, dead-letter: {queue: q}", "", ""},
        {"3", "replication: passive, replicas: 2, min-in-sync: 2, election: {kind: unclean}", "acks: 1", ""},
        {"3", "replication: passive, min-in-sync: 3", "", ""},
        {"3", "replication: passive, confirm-after: primary, catch-up: false, election: {kind: unclean}", "", ""},
        {"3", "replication: passive, fall-back-after: 1s", "", ""},
        {"3, offset-replicas: 1", "kind: log, replication: passive", "", ""},
    };
    remedy_set applied = 0;
    for (const struct profile *const *profile = broker_profiles; *profile != NULL; profile++)
        for (size_t i = 0; i < G_N_ELEMENTS(weak); i++) {
            g_auto(planned_t) planned = {0};
            planned_open(&planned, (*profile)->name, &weak[i]);
            for (unsigned remedy = 0; planned.audit != NULL && remedies[remedy].name != NULL; remedy++)
                applied |= remedy_check(&planned, remedy) ? remedy_bit(remedy) : 0;
        }
    remedy_set unreal = remedies_named("buffer no-fall-back"); /* no broker has these settings */
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++)
        if (remedy_is_in(applied, remedy) == remedy_is_in(unreal, remedy))
            fail_msg("'%s' is %s", remedies[remedy].name, remedy_is_in(applied, remedy) ? "offered" : "never offered");
}

static void assert_files(const char *profile, struct weakness weak, const char *names, const char *pattern)
{
    g_auto(planned_t) planned = {0};
    g_autoptr(GString) files = g_string_new(NULL);
    planned_open(&planned, profile, &weak);
    assert_non_null(planned.audit);
    g_autoptr(plan_t) plan = plan_of(&planned, remedies_named(names), files);
    if (!g_pattern_match_simple(pattern, files->str) || (plan == NULL) != (*pattern == '\0'))
        fail_msg("not '%s' but '%s'", pattern, files->str);
}

static void a_stream_in_memory_is_created_anew_in_files(G_GNUC_UNUSED void **state)
{
    struct weakness memory = {"1", "durable: false", "", ""};
    assert_files("nats-jetstream", memory, "quorum", "");
    assert_files("nats-jetstream", memory, "followers", "*\n\nstep cluster 3\nstep replicas 'q' 3\n*");
    assert_files("nats-jetstream", memory, "followers durable", "*\nstep storage 'q'\nstep cluster 3\n*");
    memory = (struct weakness){"3", "replication: quorum, durable: false", "", ""};
    assert_files("nats-jetstream", memory, "durable", "*\n\nstep storage 'q'\n\n*");
}

static void a_topic_gets_its_replicas_before_it_demands_them(G_GNUC_UNUSED void **state)
{
    assert_files("kafka-4", (struct weakness){"1", "", "", ""}, "fsync followers",
                 "*step brokers 3\n*step replicas 'q' 3\n*min.insync.replicas 2 1\n*step controllers 3\n*");
}

static void a_change_without_a_step_comes_with_its_dangers(G_GNUC_UNUSED void **state)
{
    struct weakness transient = {"1", "durable: false", "", ""};
    assert_files("rabbitmq-4.2", transient, "durable", "Deleting a queue deletes its messages*durable = true*");
    assert_files("lavinmq", transient, "durable", "Deleting a queue deletes its messages*durable = true*");
    assert_files("nats-jetstream", (struct weakness){"1", "", "", ""}, "fsync", "#*INSIDE*\nsync_interval: always\n*");
}

static void each_remedy_of_the_definitions_has_a_real_case(G_GNUC_UNUSED void **state)
{
    g_auto(audited_t) audited = audited_new(V4 "'queues': [" QUEUE("q", "") "]");
    struct rewrite *rewrite = rewrite_new(audited.scenario, audited.imported, &(remedy_set){0});
    remedy_set written = rewrite->remedies;
    rewrite_free(rewrite);
    assert_int_not_equal(written, 0);
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++)
        if (remedy_is_in(written, remedy))
            assert_real_case("RabbitMQ", remedy);
}

static void a_topic_that_needs_all_replicas_gets_a_spare_one(G_GNUC_UNUSED void **state)
{
    struct weakness strict = {"3", "replication: passive, min-in-sync: 3", "", ""};
    assert_files("kafka-4", strict, "spare min-in-sync", "*\nstep topic 'q' min.insync.replicas 2 3\n\n*");
    assert_files("kafka-4", strict, "deadline", "*delivery.timeout.ms = 86400000*");
    assert_files("kafka-4", strict, "pause-minority", "");
}

static void a_known_risk_is_new_only_if_it_grows_clearly(G_GNUC_UNUSED void **state)
{
    assert_true(gate_risk_has_grown(HARM_LOST, 100, 201));
    assert_false(gate_risk_has_grown(HARM_LOST, 100, 200));
    assert_false(gate_risk_has_grown(HARM_LOST, 1, 8));
    assert_true(gate_risk_has_grown(HARM_DELIVERY_OUTAGE, 21, 43));
    assert_false(gate_risk_has_grown(HARM_DELIVERY_OUTAGE, 6, 25));
    assert_false(gate_risk_has_grown(HARM_DUPLICATED, 1, 100));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_remedy_of_each_broker_stands_in_the_files),
        cmocka_unit_test(a_stream_in_memory_is_created_anew_in_files),
        cmocka_unit_test(a_topic_gets_its_replicas_before_it_demands_them),
        cmocka_unit_test(a_change_without_a_step_comes_with_its_dangers),
        cmocka_unit_test(each_remedy_of_the_definitions_has_a_real_case),
        cmocka_unit_test(a_topic_that_needs_all_replicas_gets_a_spare_one),
        cmocka_unit_test(a_known_risk_is_new_only_if_it_grows_clearly),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
