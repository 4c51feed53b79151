/* A replica is elected with its own messages and a part of a copy. */
#include "cluster_host.h"

#define MESSAGES 40 /* more than one step can compare */

/* Node 1 forwards its publishes to node 0, which dies as their only holder. Then node 1 leads, and has them alone, at
 * other places. Each message is one place later, so a copy replaces one message by its predecessor. */
static struct cluster *two_histories(void)
{
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_MAJORITY);
    config.forwards = 1;
    struct cluster *cluster = cluster_new(config);
    cluster_open(cluster, 1, 0);
    cluster->apart[1][0] = cluster->apart[2][0] = true;
    for (uint64_t i = 1; i <= MESSAGES; i++)
        cluster_publish(cluster, 1, 0, i);
    cluster_run(cluster);
    cluster_break(cluster, 0, 1);
    cluster_break(cluster, 0, 2);
    cluster_crash(cluster, 0);
    memset(cluster->apart, 0, sizeof cluster->apart);
    cluster_run(cluster);
    cluster_fire(cluster, 1, BROKER_TIMER_ELECTION);
    while (cluster_view(cluster, 1).role != ROLE_PRIMARY) {
        cluster_run_node(cluster, 2, true);
        cluster_run_node(cluster, 1, true);
    }
    cluster_crash(cluster, 2);
    cluster_run(cluster);
    assert_int_equal(cluster->node[1].held[MESSAGES], 1);
    return cluster;
}

static void a_leader_with_half_a_copy_has_each_forwarded_message_once(void **state)
{
    (void)state;
    struct cluster *cluster = two_histories();
    cluster_boot(cluster, 0, false);
    cluster_run(cluster);
    cluster_fire(cluster, 1, BROKER_TIMER_CONNECT);
    cluster_run_until_heard(cluster, 0, FRAME_COPY, 5);
    cluster_break(cluster, 0, 1);
    cluster_crash(cluster, 1);
    assert_int_equal(cluster->node[0].held[1], 2);
    cluster_boot(cluster, 2, false);
    cluster_run(cluster);
    cluster_fire(cluster, 0, BROKER_TIMER_ELECTION);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).role, ROLE_PRIMARY);
    assert_int_equal(cluster->node[0].held[1], 1);
    assert_int_equal(cluster_view(cluster, 0).ready, MESSAGES - 1); /* the copy had replaced one */
    assert_memory_equal(cluster->node[2].held, cluster->node[0].held, MESSAGES + 1);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_leader_with_half_a_copy_has_each_forwarded_message_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
