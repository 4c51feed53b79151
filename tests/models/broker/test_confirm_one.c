/* `confirm-after: one`: at least two nodes of the in-sync set hold a confirmed message, or all members if fewer are
 * left. */
#include "cluster_host.h"

static void fire_elections(struct cluster *cluster)
{
    for (uint16_t self = 0; self < cluster->config.nodes; self++) {
        if (cluster->node[self].up && cluster_armed(cluster, self, BROKER_TIMER_ELECTION))
            cluster_fire(cluster, self, BROKER_TIMER_ELECTION);
        cluster_run(cluster);
    }
}

static void meet_and_elect(struct cluster *cluster)
{
    for (unsigned i = 0; i < 4; i++) {
        cluster_run(cluster);
        cluster_reconnect(cluster);
        fire_elections(cluster);
    }
}

/* `self` crashes, and all its frames in transit to `peer` are lost. */
static void dies_without_a_word_to(struct cluster *cluster, uint16_t self, uint16_t peer)
{
    cluster_break(cluster, self, peer);
    cluster_crash(cluster, self);
    cluster->apart[peer][self] = false;
}

/* Message 1 was confirmed in epoch 1 by nodes 0 and 1. Node 1 leads in epoch 2. Node 2 voted for it and recorded its
 * view, but has not received the missing message. */
static struct cluster *behind_since_the_last_epoch(void)
{
    struct cluster *cluster = cluster_with_messages(cluster_config(3, 3, CONFIRM_AFTER_ONE), 0);
    cluster->apart[2][0] = true;
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 0, 0, 1);
    dies_without_a_word_to(cluster, 0, 2);
    cluster_run_until_heard(cluster, 2, FRAME_RECORD, 1);
    cluster->apart[2][1] = true;
    cluster_run(cluster);
    cluster_expect_role(cluster, 1, ROLE_PRIMARY, 2);
    assert_int_equal(cluster->node[2].held[1], 0);
    return cluster;
}

static void a_replica_that_is_behind_must_catch_up_before_it_can_lead(void **state)
{
    (void)state;
    struct cluster *cluster = behind_since_the_last_epoch();
    dies_without_a_word_to(cluster, 1, 2);
    cluster_boot(cluster, 0, false);
    meet_and_elect(cluster);
    for (uint16_t self = 0; self < 3; self += 2)
        assert_true(cluster_view(cluster, self).role != ROLE_PRIMARY || cluster->node[self].held[1] == 1);
    cluster_boot(cluster, 1, false);
    meet_and_elect(cluster);
    cluster_expect_role(cluster, 1, ROLE_PRIMARY, 3);
    assert_int_equal(cluster_view(cluster, 1).in_sync, 7);
    assert_int_equal(cluster->node[2].held[1], 1);
    cluster_free(cluster);
}

static void keep_apart(struct cluster *cluster, uint16_t one, uint16_t other, bool apart)
{
    cluster->apart[one][other] = cluster->apart[other][one] = apart;
}

/* Node 1 is a candidate in epoch 2 and has the vote of node 2, which does not learn the result. Node 0 leads in epoch 1
 * and wants to continue with node 2 alone. */
static struct cluster *voted_for_a_second_primary(void)
{
    struct cluster *cluster = cluster_with_messages(cluster_config(3, 3, CONFIRM_AFTER_ONE), 0);
    keep_apart(cluster, 0, 1, true);
    cluster_give_up(cluster, 1, 0);
    cluster_give_up(cluster, 2, 0);
    cluster_run_until_heard(cluster, 2, FRAME_ASK_VOTE, 1);
    cluster->apart[2][0] = cluster->apart[2][1] = true;
    cluster_give_up(cluster, 0, 1);
    cluster_run(cluster);
    cluster_expect_role(cluster, 1, ROLE_ELECT, 2);
    cluster_expect_role(cluster, 0, ROLE_PRIMARY, 1);
    return cluster;
}

static void a_node_with_a_lost_disk_acknowledges_nothing_before_all_nodes_reported(void **state)
{
    (void)state;
    struct cluster *cluster = voted_for_a_second_primary();
    cluster_wipe(cluster, 2);
    cluster_boot(cluster, 2, false);
    cluster->apart[2][0] = false;
    cluster_reconnect(cluster);
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    assert_int_equal(cluster->node[2].held[1], 1);
    cluster_expect_nothing(cluster, 0, 0); /* it has lost its promise */
    cluster->apart[2][1] = false;
    cluster_reconnect(cluster);
    cluster_expect_role(cluster, 1, ROLE_PRIMARY, 2);
    assert_int_equal(cluster->node[1].held[1], 0);
    cluster_free(cluster);
}

/* Message 1 was confirmed by nodes 0 and 1. Node 2 never received it. */
static struct cluster *held_by_two(void)
{
    struct cluster *cluster = cluster_with_messages(cluster_config(3, 3, CONFIRM_AFTER_ONE), 0);
    cluster->apart[2][0] = true;
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 0, 0, 1);
    dies_without_a_word_to(cluster, 0, 2);
    cluster_wipe(cluster, 1);
    cluster_run(cluster);
    cluster_boot(cluster, 1, false);
    return cluster;
}

static void a_node_with_a_lost_disk_does_not_vouch_for_its_messages(void **state)
{
    (void)state;
    struct cluster *cluster = held_by_two();
    keep_apart(cluster, 0, 2, true);
    cluster_boot(cluster, 0, false);
    cluster_reconnect(cluster);
    cluster_crash(cluster, 0);
    meet_and_elect(cluster); /* node 1 has learned the existing epochs, and votes again */
    assert_int_equal(cluster_view(cluster, 2).role, ROLE_CANDIDATE);
    keep_apart(cluster, 0, 2, false);
    cluster_boot(cluster, 0, false);
    meet_and_elect(cluster);
    assert_int_equal(cluster_view(cluster, 0).role, ROLE_PRIMARY);
    cluster_free(cluster);
}

static void when_all_members_vote_no_other_node_is_needed(void **state)
{
    (void)state;
    struct cluster *cluster = held_by_two();
    cluster_wipe(cluster, 0);
    cluster_boot(cluster, 0, false);
    meet_and_elect(cluster);
    assert_int_equal(cluster_view(cluster, 2).role, ROLE_PRIMARY); /* the confirmed message is permanently lost */
    assert_int_equal(cluster_view(cluster, 2).in_sync, 7);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_replica_that_is_behind_must_catch_up_before_it_can_lead),
        cmocka_unit_test(a_node_with_a_lost_disk_acknowledges_nothing_before_all_nodes_reported),
        cmocka_unit_test(a_node_with_a_lost_disk_does_not_vouch_for_its_messages),
        cmocka_unit_test(when_all_members_vote_no_other_node_is_needed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
