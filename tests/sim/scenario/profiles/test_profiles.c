/* Profiles and clients supply the values that a scenario leaves out. */
#include "models/base/units.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/profiles/setting_names.h"
#include "tests/sim/scenario/scenario_equal.h"

#define THREE "cluster: {nodes: 3}\n" SMALLEST "consumers: {worker: {queue: orders}}\n"
#define WITH(...) loaded_with(THREE, (const char *[]){__VA_ARGS__, NULL})
#define QUORUM "queues.orders.replication=quorum"

typedef struct scenario scenario_t;
G_DEFINE_AUTOPTR_CLEANUP_FUNC(scenario_t, scenario_free)

static void a_scenario_without_a_profile_keeps_its_defaults(G_GNUC_UNUSED void **state)
{
    g_autoptr(scenario_t) plain = loaded(THREE), none = WITH("profile=none", "producers.web.client=none");
    assert_int_equal(plain->client_detector.timeout_ns, 5 * NS_PER_S);
    assert_scenarios_equal(plain, none);
}

static void own_keys_win_over_a_client_and_a_client_over_a_profile(G_GNUC_UNUSED void **state)
{
    g_autoptr(scenario_t) broker = WITH("profile=rabbitmq-4.2");
    g_autoptr(scenario_t) client = WITH("profile=rabbitmq-4.2", "producers.web.client=kafka");
    g_autoptr(scenario_t) own = WITH("profile=kafka", "producers.web.retry.timeout=7s");
    assert_int_equal(broker->producers->retry_timeout_ns, 0);
    assert_int_equal(client->producers->retry_timeout_ns, 30 * NS_PER_S);
    assert_int_equal(own->producers->retry_timeout_ns, 7 * NS_PER_S);
    assert_int_equal(own->producers->backoff_max_ns, NS_PER_S);
}

static void the_values_of_a_queue_follow_its_replication(G_GNUC_UNUSED void **state)
{
    g_autoptr(scenario_t) classic = WITH("profile=rabbitmq-3.10"), quorum = WITH("profile=rabbitmq-3.10", QUORUM);
    assert_int_equal(classic->queues->unavailable, UNAVAILABLE_DROP);
    assert_int_equal(quorum->queues->unavailable, UNAVAILABLE_BUFFER);
    assert_int_equal(quorum->queues->delivery_limit, 0);
}

static void lavinmq_replicates_every_queue_of_a_cluster(G_GNUC_UNUSED void **state)
{
    g_autoptr(scenario_t) three = WITH("profile=lavinmq"), one = WITH("profile=lavinmq", "cluster.nodes=1");
    assert_int_equal(three->queues->replication, REPLICATION_PASSIVE);
    assert_int_equal(one->queues->replication, REPLICATION_NONE);
}

static void a_key_changes_a_detector_and_another_kind_replaces_it(G_GNUC_UNUSED void **state)
{
    g_autoptr(scenario_t) poll = WITH("profile=rabbitmq-4.2", "cluster.detector.poll=1s");
    g_autoptr(scenario_t) phi = WITH("profile=rabbitmq-4.2", "cluster.detector.kind=phi");
    assert_int_equal(poll->detector.kind, DETECTOR_MONITOR);
    assert_int_equal(poll->detector.poll_ns, NS_PER_S);
    assert_int_equal(phi->detector.kind, DETECTOR_PHI);
}

static void assert_explains_itself(const struct profile *broker, const struct profile *client, const char *replication)
{
    g_autofree char *text = g_strdup_printf("profile: %s\ncluster: {nodes: 3}\nqueues: {q: {replication: %s}}\n"
                                            "producers: {p: {queue: q, rate: 1/s, client: %s}}\n"
                                            "consumers: {c: {queue: q, dedupe: {}, client: %s}}\n",
                                            broker->name, replication, client->name, client->name);
    g_autoptr(scenario_t) scenario = loaded(text);
    g_autofree char *explained = scenario_explain_origins(scenario, 1);
    g_autoptr(GPtrArray) notes = NULL;
    g_autoptr(scenario_t) again = scenario_load_bytes("a-test.yaml", explained, strlen(explained), NULL, &notes);
    g_autofree char *messages = problems_text(notes);
    assert_string_equal(messages, "");
    assert_scenarios_equal(scenario, again);
    g_autofree char *evidence = evidence_text(scenario), *evidence_again = evidence_text(again);
    assert_string_equal(evidence, evidence_again);
}

static void every_combination_explains_itself_without_a_note(G_GNUC_UNUSED void **state)
{
    static const char *const replications[] = {"none", "passive", "quorum", "active"};
    for (size_t broker = 0; broker_profiles[broker]; broker++)
        for (size_t client = 0; client_profiles[client]; client++)
            for (size_t i = 0; i < G_N_ELEMENTS(replications); i++)
                assert_explains_itself(broker_profiles[broker], client_profiles[client], replications[i]);
}

static void a_version_has_the_nearest_profile(G_GNUC_UNUSED void **state)
{
    static const char *const pairs[][2] = {{"3.8.2", "rabbitmq-3.10"},  {"3.10.8", "rabbitmq-3.10"},
                                           {"3.11.0", "rabbitmq-3.13"}, {"4", "rabbitmq-4.2"},
                                           {"4.2.5", "rabbitmq-4.2"},   {"4.10.0-rc.1", "rabbitmq-4.3"}};
    for (size_t i = 0; i < G_N_ELEMENTS(pairs); i++)
        assert_string_equal(profile_of_version("RabbitMQ", pairs[i][0])->name, pairs[i][1]);
    assert_ptr_equal(profile_of_version("NATS", "2.9.10"), &profile_nats_2_9);
    assert_ptr_equal(profile_of_version("NATS", "2.10.0"), &profile_nats);
    assert_null(profile_of_version("RabbitMQ", "latest"));
    assert_null(profile_of_version("Other", "4.2"));
}

static void mistakes_have_a_place_and_a_remedy(G_GNUC_UNUSED void **state)
{
    assert_problems("profile: rabbitmq-3.12\n" SMALLEST,
                    "1:10: there is no profile 'rabbitmq-3.12': the nearest is rabbitmq-3.13\n");
    assert_problems("profile: [kafka]\n" SMALLEST, "1:10: 'profile' takes a single value, not a list\n");
    assert_problems(
        "profile: kafka\ncluster: 3\n" SMALLEST,
        "2:10: 'cluster' needs keys and values; the most common keys here: nodes, detector, client-detector\n");
}

static void a_setting_has_the_name_and_unit_of_its_broker(G_GNUC_UNUSED void **state)
{
    g_autoptr(scenario_t) scenario = WITH("profile=rabbitmq-4.2");
    g_autofree char *ticks = profile_setting_text(scenario, "cluster.detector.timeout", "5s");
    g_autofree char *half = profile_setting_text(scenario, "cluster.client_detector.timeout", "500ms");
    assert_string_equal(ticks, "net_ticktime = 20 (rabbitmq.conf, seconds)");
    assert_true(g_str_has_suffix(half, "has no value for 500ms"));
    assert_null(profile_setting_text(scenario, "queues.orders.min-in-sync", "2"));
}

static void assert_setting(const char *client, const char *path, const char *value, const char *expected)
{
    g_autofree char *chosen = g_strconcat("producers.web.client=", client, NULL);
    g_autofree char *set = g_strconcat(path, "=", value, NULL);
    g_autoptr(scenario_t) scenario = WITH("profile=kafka-4", "queues.orders.replication=passive", chosen, set);
    g_autofree char *text = profile_setting_text(scenario, path, value);
    text[MIN(strlen(text), strlen(expected))] = '\0';
    assert_string_equal(text, expected);
}

static void kafka_accepts_each_printed_setting(G_GNUC_UNUSED void **state)
{
    const char *deadline = "producers.web.deadline", *timeout = "producers.web.retry.timeout";
    assert_setting("kafka", deadline, "5s", "delivery.timeout.ms = 5000 and request.timeout.ms = 4995 (");
    assert_setting("kafka", deadline, "1m", "delivery.timeout.ms = 60000 (");
    assert_setting("kafka", deadline, "never", "delivery.timeout.ms (the producer) has no value");
    assert_setting("kafka", timeout, "3m", "request.timeout.ms = 119995 (");
    assert_setting("librdkafka", deadline, "5s", "message.timeout.ms = 5000 (");
    assert_setting("librdkafka", timeout, "6m", "socket.timeout.ms (the producer) has no value");
    assert_setting("kafka", "producers.web.retry.attempts", "3", "retries = 2 (");
    assert_setting("kafka", "queues.orders.lag-timeout", "100ms", "replica.lag.time.max.ms (the brokers) has no value");
    assert_setting("kafka", "cluster.detector.alpha", "4s",
                   "broker.heartbeat.interval.ms = 2000 and broker.session.timeout.ms = 6000 (");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(kafka_accepts_each_printed_setting),
        cmocka_unit_test(a_scenario_without_a_profile_keeps_its_defaults),
        cmocka_unit_test(own_keys_win_over_a_client_and_a_client_over_a_profile),
        cmocka_unit_test(the_values_of_a_queue_follow_its_replication),
        cmocka_unit_test(lavinmq_replicates_every_queue_of_a_cluster),
        cmocka_unit_test(a_key_changes_a_detector_and_another_kind_replaces_it),
        cmocka_unit_test(every_combination_explains_itself_without_a_note),
        cmocka_unit_test(a_version_has_the_nearest_profile),
        cmocka_unit_test(mistakes_have_a_place_and_a_remedy),
        cmocka_unit_test(a_setting_has_the_name_and_unit_of_its_broker),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
