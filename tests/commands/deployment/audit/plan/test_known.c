/* The parts of a broker that keep a plan away from a queue, and those that do not. */
#include "commands/deployment/audit/internal.h"
#include "tests/commands/deployment/audit/audited.h"

/* `expected` has a letter for each queue: k if all that touches it is known, or else u. */
static void assert_known(audited_t audited, const char *expected)
{
    g_autoptr(GPtrArray) parts = unknown_parts_find(audited.scenario, audited.imported);
    g_autoptr(GString) found = g_string_new(NULL);
    for (guint i = 0; i < parts->len; i++)
        g_string_append_c(found, parts->pdata[i] == NULL ? 'k' : 'u');
    audited_clear(&audited);
    assert_string_equal(found->str, expected);
}

#define WITH_PARAMETER(component, uri)                                                                                 \
    audited_new(V4                                                                                                     \
                "'queues': [{'name': 'q', 'vhost': '/'}, {'name': 'q', 'vhost': 'a'}, {'name': 'q', 'vhost': 'b'}],"   \
                "'parameters': [{'vhost': 'a', 'component': '" component "', 'value': {'uri': ['" uri "']}}]")

static void a_parameter_touches_each_host_that_it_can_reach(G_GNUC_UNUSED void **state)
{
    assert_known(WITH_PARAMETER("vhost-limits", ""), "kkk");
    assert_known(WITH_PARAMETER("invented", ""), "kuk");
    assert_known(WITH_PARAMETER("shovel", "amqp://"), "uuk");
    assert_known(WITH_PARAMETER("federation-upstream", "amqps://u:p@far/b?verify=verify_peer"), "kuu");
    assert_known(WITH_PARAMETER("shovel", "amqp://far?hostname=vhost:b"), "uuu");
}

/* The queues are out, in, bound, failed and other. Dead letters of `bound` go to `failed`. */
#define WITH_SHOVEL(ends)                                                                                              \
    audited_new(V4 "'queues': [{'name': 'out'}, {'name': 'in'}, {'name': 'bound', 'arguments': "                       \
                   "{'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'failed'}},"                           \
                   "{'name': 'failed'}, {'name': 'other'}],"                                                           \
                   "'exchanges': [{'name': 'x', 'type': 'direct'}, {'name': 'y', 'type': 'fanout'},"                   \
                   "{'name': 'z', 'type': 'direct', 'arguments': {'alternate-exchange': 'x'}}],"                       \
                   "'bindings': [{'source': 'x', 'destination': 'y', 'destination_type': 'exchange'},"                 \
                   "{'source': 'y', 'destination': 'bound', 'destination_type': 'queue'}],"                            \
                   "'parameters': [{'vhost': '/', 'component': 'shovel', 'value': {" ends "}}]")

static void a_plain_shovel_touches_its_source_and_all_that_its_messages_can_reach(G_GNUC_UNUSED void **state)
{
    assert_known(WITH_SHOVEL("'src-queue': 'out', 'dest-queue': 'in'"), "uukkk");
    assert_known(WITH_SHOVEL("'src-queue': 'far', 'dest-queue': 'bound'"), "kkuuk");
    assert_known(WITH_SHOVEL("'src-queue': 'far', 'dest-exchange': 'z', 'ack-mode': 'on-confirm'"), "kkuuk");
    assert_known(WITH_SHOVEL("'src-queue': 'far', 'dest-exchange': ''"), "uuuuu");
}

static void any_other_shovel_touches_its_whole_host(G_GNUC_UNUSED void **state)
{
    assert_known(WITH_SHOVEL("'src-queue': 'out', 'dest-queue': 'in', 'ack-mode': 'on-publish'"), "uuuuu");
    assert_known(WITH_SHOVEL("'src-exchange': 'x', 'dest-queue': 'in'"), "uuuuu");
    assert_known(WITH_SHOVEL("'src-queue': 'out'"), "uuuuu");
}

static void an_unknown_type_key_or_exchange_touches_only_its_queue(G_GNUC_UNUSED void **state)
{
    assert_known(audited_new(V4 "'queues': [{'name': 'a', 'arguments': {'x-queue-type': 'classic', 'x-expires': 9}},"
                                "{'name': 'b', 'arguments': {'x-invented': 0}}, {'name': 'c', 'type': 'invented'},"
                                "{'name': 'mqtt-subscription-1'}, {'name': 'd'}, {'name': 'e'}],"
                                "'policies': [{'pattern': '^d', 'definition': {'federation-upstream-set': 'all'}}],"
                                "'exchanges': [{'name': 'x', 'type': 'x-consistent-hash'}],"
                                "'bindings': [{'source': 'x', 'destination': 'e', 'routing_key': '1'}]"),
                 "kuuuuu");
}

static void a_setting_of_a_stream_counts_unless_it_is_blank(G_GNUC_UNUSED void **state)
{
    assert_known(audited_new("'streams': [{'name': 'A', 'max_msgs': -1, 'sealed': false, 'placement': {'cluster': ''}},"
                             "{'name': 'B', 'max_msgs': -1, 'invented': true}, {'name': 'C', 'max_msgs': -1},"
                             "{'name': 'D', 'max_msgs': -1, 'mirror': {'name': 'C'}}, {'name': 'E', 'max_msgs': -1}],"
                             "'consumers': [{'stream_name': 'E', 'durable_name': 'c', 'sourcing': true}]"),
                 "kuuuu");
}

static void a_topic_with_remote_storage_is_unknown(G_GNUC_UNUSED void **state)
{
    assert_known(
        audited_text("Topic: a\tPartitionCount: 1\tReplicationFactor: 1\t"
                     "Configs: cleanup.policy=compact,delete,remote.storage.enable=false\n"
                     "Topic: b\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: remote.storage.enable=true\n"),
        "ku");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_parameter_touches_each_host_that_it_can_reach),
        cmocka_unit_test(a_plain_shovel_touches_its_source_and_all_that_its_messages_can_reach),
        cmocka_unit_test(any_other_shovel_touches_its_whole_host),
        cmocka_unit_test(an_unknown_type_key_or_exchange_touches_only_its_queue),
        cmocka_unit_test(a_setting_of_a_stream_counts_unless_it_is_blank),
        cmocka_unit_test(a_topic_with_remote_storage_is_unknown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
