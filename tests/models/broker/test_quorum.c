/* Quorum queues: a majority of the replicas has each message before it is confirmed or delivered, and elects only a
 * node that has all of these messages. */
#include "cluster_host.h"

static struct cluster *quorum_new(uint16_t nodes, uint16_t replicas)
{
    struct cluster *cluster = cluster_new(cluster_config(nodes, replicas, CONFIRM_AFTER_MAJORITY));
    cluster_open(cluster, 0, 0);
    return cluster;
}

static void a_confirm_needs_one_follower_of_two(void **state)
{
    (void)state;
    struct cluster *cluster = quorum_new(3, 3);
    cluster->apart[1][0] = cluster->apart[2][0] = true;
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 0, 0);
    cluster->apart[2][0] = false;
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 0, 0, 1);
    cluster_free(cluster);
}

static void two_followers_are_a_majority_while_the_leaders_disk_hangs(void **state)
{
    (void)state;
    struct cluster *cluster = quorum_new(3, 3);
    cluster_publish(cluster, 0, 0, 1);
    cluster_run_but(cluster, false);
    cluster_synced(cluster, 1);
    cluster_run_but(cluster, false);
    cluster_expect_nothing(cluster, 0, 0);
    cluster_synced(cluster, 2);
    cluster_run_but(cluster, false);
    cluster_expect_confirm(cluster, 0, 0, 1);
    cluster_free(cluster);
}

static void nodes_without_a_replica_do_not_count(void **state)
{
    (void)state;
    struct cluster *cluster = quorum_new(5, 3);
    cluster->apart[1][0] = cluster->apart[2][0] = true;
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 0, 0);
    cluster_free(cluster);
}

static void a_message_is_delivered_when_a_majority_has_it(void **state)
{
    (void)state;
    struct cluster *cluster = quorum_new(3, 3);
    cluster_open(cluster, 0, 1);
    cluster_consume(cluster, 0, 1, 0);
    cluster->apart[1][0] = cluster->apart[2][0] = true;
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 0, 1);
    cluster->apart[1][0] = false;
    cluster_run(cluster);
    assert_int_equal(cluster_take(cluster, 0, 1).kind, FRAME_DELIVER);
    cluster_free(cluster);
}

/* The election timers fire in turn. */
static void cluster_elects(struct cluster *cluster, int rounds)
{
    for (int round = 0; round < rounds; round++) {
        cluster_run(cluster);
        cluster_reconnect(cluster);
        uint16_t self = (uint16_t)(round % cluster->config.nodes);
        if (cluster->node[self].up && cluster_armed(cluster, self, BROKER_TIMER_ELECTION))
            cluster_fire(cluster, self, BROKER_TIMER_ELECTION);
    }
    cluster_run(cluster);
}

/* Node 2 is down when the message is published. Node 1 has it, and loses its disk. Both together are a majority. */
static void a_replica_that_lost_its_disk_does_not_elect_a_node_that_lacks_messages(void **state)
{
    (void)state;
    struct cluster *cluster = quorum_new(3, 3);
    cluster_crash(cluster, 2);
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 0, 0, 1);
    cluster_crash(cluster, 1);
    cluster->node[1].start = cluster->node[1].end = cluster->node[1].synced = 0;
    cluster_boot(cluster, 1, false);
    cluster_boot(cluster, 2, false);
    cluster_crash(cluster, 0);
    cluster_elects(cluster, 8);
    assert_int_not_equal(cluster_view(cluster, 1).role, ROLE_PRIMARY);
    assert_int_not_equal(cluster_view(cluster, 2).role, ROLE_PRIMARY);
    cluster_free(cluster);
}

/* Node 2 is isolated for longer than its wait for a leader, and returns. Nodes 0 and 1 go on meanwhile. */
static struct cluster *cluster_after_return(uint8_t hasty)
{
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_MAJORITY);
    config.queue[0].hasty = hasty;
    struct cluster *cluster = cluster_new(config);
    for (uint16_t peer = 0; peer < 2; peer++) {
        cluster->apart[2][peer] = cluster->apart[peer][2] = true;
        cluster_break(cluster, 2, peer);
        cluster_give_up(cluster, 2, peer);
    }
    cluster_run(cluster);
    cluster_fire(cluster, 2, BROKER_TIMER_ELECTION);
    cluster_run(cluster);
    cluster_expect_role(cluster, 0, ROLE_PRIMARY, 1);
    memset(cluster->apart, 0, sizeof cluster->apart);
    for (unsigned i = 0; i < 3; i++)
        cluster_reconnect(cluster);
    return cluster;
}

static void a_returning_node_leaves_the_leader_alone(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_after_return(0);
    cluster_expect_role(cluster, 0, ROLE_PRIMARY, 1);
    cluster_free(cluster);
}

static void without_a_pre_vote_a_returning_node_deposes_the_leader(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_after_return(1);
    assert_true(cluster_view(cluster, 0).role != ROLE_PRIMARY || cluster_view(cluster, 0).epoch > 1);
    cluster_free(cluster);
}

/* The term of the second queue of a node whose log has kept only one record, of its first queue. A replica that takes
 * its disk for lost is in term 0. */
static uint64_t term_after_an_early_power_loss(enum confirm_after second, bool wiped)
{
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_MAJORITY);
    config.queues = 2;
    config.queue[1] = config.queue[0];
    config.queue[1].confirm_after = (uint8_t)second;
    struct cluster *cluster = cluster_bare(config);
    cluster_boot(cluster, 0, true);
    if (wiped) {
        cluster_wipe(cluster, 0);
        cluster_boot(cluster, 0, false);
    }
    cluster_run_but(cluster, false);
    cluster_crash_power(cluster, 0, 1);
    assert_int_equal(cluster->node[0].end, RECORD_SETTLE_BYTES);
    cluster_boot(cluster, 0, false);
    cluster_run_but(cluster, false);
    struct queue_view view = broker_queue_view(cluster->node[0].node, 1);
    assert_int_equal(view.role, ROLE_SEEKING); /* also the first leader */
    cluster_free(cluster);
    return view.epoch;
}

static void a_queue_without_records_is_lost_only_if_the_disk_was(void **state)
{
    (void)state;
    assert_int_equal(term_after_an_early_power_loss(CONFIRM_AFTER_MAJORITY, false), 1);
    assert_int_equal(term_after_an_early_power_loss(CONFIRM_AFTER_ALL, false), 1);
    assert_int_equal(term_after_an_early_power_loss(CONFIRM_AFTER_MAJORITY, true), 0);
    assert_int_equal(term_after_an_early_power_loss(CONFIRM_AFTER_ALL, true), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_confirm_needs_one_follower_of_two),
        cmocka_unit_test(two_followers_are_a_majority_while_the_leaders_disk_hangs),
        cmocka_unit_test(nodes_without_a_replica_do_not_count),
        cmocka_unit_test(a_message_is_delivered_when_a_majority_has_it),
        cmocka_unit_test(a_replica_that_lost_its_disk_does_not_elect_a_node_that_lacks_messages),
        cmocka_unit_test(a_returning_node_leaves_the_leader_alone),
        cmocka_unit_test(without_a_pre_vote_a_returning_node_deposes_the_leader),
        cmocka_unit_test(a_queue_without_records_is_lost_only_if_the_disk_was),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
