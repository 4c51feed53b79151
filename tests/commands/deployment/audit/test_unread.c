/* A part of a file that can hide a loss is either simulated, or keeps a gate from passing. */
#include "tests/commands/deployment/audit/audited.h"

#define WITH(arguments) "{" V4 "'queues': [" QUEUE("q", arguments) "]}"
#define QUEUE_AND(sections) "{" V3 "'queues': [" QUEUE("q", "") "], " sections "}"
#define STREAM(more) "{'name': 'S', 'subjects': ['s'], 'num_replicas': 1, " more "}"
#define CONSUMED(more) "[" STREAM("'retention': 'workqueue'") ", {'durable_name': 'c', " more "}]"
#define RUNNING(more) "[{'name': 'q', 'vhost': '/', 'durable': true, 'arguments': {}, 'consumers': 3, " more "}]"
#define MANUAL "{'ack_required': true, 'prefetch_count': 10}"

static audited_t audited_quoted(const char *text)
{
    g_autofree char *json = g_strdelimit(g_strdup(text), "'", '"');
    return audited_text(json);
}

static void what_can_hide_a_loss_is_unread(G_GNUC_UNUSED void **state)
{
    static const char *const cases[][2] = {
        {WITH("'x-expires': 60000"), "expires"},
        {WITH("'x-queue-type': 'stream', 'x-max-age': '1h'"), "max-age"},
        {WITH("'x-queue-type': 'stream', 'x-max-length-bytes': 1000"), "max-length-bytes"},
        {WITH("'x-queue-type': 'other'"), "unknown type"},
        {WITH("'x-dead-letter-exchange': 'none'"), "dead letters are dropped"},
        {"{" V4 "'queues': [{'name': 'q', 'auto_delete': true}]}", "auto_delete"},
        {"{" V4 "'queues': [" QUEUE("q", "") "," QUEUE("q", QUORUM) "]}", "declared again"},
        {QUEUE_AND("'exchanges': [{'name': 'e', 'durable': false}]"), "durable: false"},
        {QUEUE_AND("'exchanges': [{'name': 'e', 'auto_delete': true}]"), "auto_delete"},
        {QUEUE_AND("'exchanges': [" EXCHANGE("e", "x-consistent-hash") "]"), "type of exchange"},
        {QUEUE_AND(
             "'exchanges': [{'name': 'e', 'type': 'x-delayed-message', 'arguments': {'x-delayed-type': 'topic'}}]"),
         "delayed messages"},
        {QUEUE_AND("'exchanges': [{'name': 'e', 'arguments': {'alternate-exchange': 'none'}}]"), "alternate exchange"},
        {QUEUE_AND("'bindings': [" BINDING("none", "k", "q") "]"), "is left out"},
        {QUEUE_AND("'policies': [" POLICY("p", "(", "'max-length': 1") "]"), "is left out"},
        {QUEUE_AND("'policies': [" POLICY("p", "q", "'ha-mode': 'all'") "]"), "promote a mirror"},
        {QUEUE_AND("'parameters': [{'component': 'shovel', 'name': 's'}]"), "shovel"},
        {RUNNING("'message_stats': {'deliver_no_ack_details': {'rate': 2}}"), "without acknowledgements"},
        {STREAM("'retention': 'interest'"), "has no consumer"},
        {CONSUMED("'ack_policy': 'explicit', 'max_deliver': 1"), "delivery-limit"},
        {CONSUMED("'ack_policy': 'explicit', 'inactive_threshold': 5000000000"), "inactive_threshold"},
        {CONSUMED("'ack_policy': 'all'"), "earlier messages"},
        {"Topic: t\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: cleanup.policy=compact\n"
         "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n",
         "compaction"},
        {"services: {mq: {image: 'rabbitmq:4.2.5'}}", "without a volume"},
        {"image: {repository: bitnami/rabbitmq, tag: 3.13.7}\nreplicaCount: 3", "autoheal"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_auto(audited_t) audited = audited_quoted(cases[i][0]);
        bool found = false;
        for (guint at = 0; at < audited.imported->unread->len; at++)
            found = found || strstr(audited.imported->unread->pdata[at], cases[i][1]) != NULL;
        if (!found)
            fail_msg("'%s' is not unread in %s", cases[i][1], cases[i][0]);
    }
}

static void a_harmless_note_leaves_nothing_unread(G_GNUC_UNUSED void **state)
{
    static const char *const cases[] = {
        WITH("'x-queue-leader-locator': 'balanced', 'x-owner': 'shop', 'expires': 5"),
        QUEUE_AND("'users': [{'name': 'u'}], 'parameters': [{'component': 'vhost-limits', 'name': 'limits'}]"),
        CONSUMED("'ack_policy': 'explicit', 'max_deliver': 5, 'deliver_policy': 'all'"),
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_auto(audited_t) audited = audited_quoted(cases[i]);
        assert_int_equal(audited.imported->unread->len, 0);
    }
}

static void each_kind_of_consumer_of_a_running_queue_is_a_group(G_GNUC_UNUSED void **state)
{
    g_auto(audited_t) audited =
        audited_quoted(RUNNING("'consumer_details': [" MANUAL ", {'ack_required': false}, " MANUAL "]"));
    const struct scenario_consumer *groups = audited.scenario->consumers;
    assert_int_equal(audited.scenario->consumer_count, 2);
    assert_true(groups[0].count == 2 && groups[0].prefetch == 10 && !groups[0].auto_ack);
    assert_true(groups[1].count == 1 && groups[1].auto_ack);
}

static void pods_without_clustering_are_separate_brokers(G_GNUC_UNUSED void **state)
{
    g_auto(audited_t) audited =
        audited_text("image: {repository: bitnami/rabbitmq}\nreplicaCount: 3\nclustering: {enabled: false}");
    assert_int_equal(audited.scenario->node_count, 1);
    assert_non_null(strstr(audited.imported->text, "clustering is off, so the 3 pods are separate brokers"));
    assert_null(strstr(audited.imported->text, "3 and 1 nodes"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_can_hide_a_loss_is_unread),
        cmocka_unit_test(a_harmless_note_leaves_nothing_unread),
        cmocka_unit_test(each_kind_of_consumer_of_a_running_queue_is_a_group),
        cmocka_unit_test(pods_without_clustering_are_separate_brokers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
