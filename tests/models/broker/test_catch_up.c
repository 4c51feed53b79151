/* The in-sync set of a replicated queue, and how a replica that missed operations rejoins it. */
#include "cluster_host.h"

/* The same, but the test ignores the confirms. */
static struct cluster *cluster_past_confirms(struct broker_config config, uint64_t count)
{
    struct cluster *cluster = cluster_with_messages(config, count);
    cluster->node[0].frame_count = 0;
    return cluster;
}

static void publish_more(struct cluster *cluster, uint16_t self, uint64_t first, uint64_t last)
{
    for (uint64_t i = first; i <= last; i++)
        cluster_publish(cluster, self, 0, i);
    cluster_run(cluster);
}

/* A backup crashes and misses these messages. */
static void goes_on_without(struct cluster *cluster, uint16_t self, uint64_t first, uint64_t last)
{
    cluster_crash(cluster, self);
    cluster_run(cluster);
    publish_more(cluster, 0, first, last);
}

static void expect_equal(const struct cluster *cluster, uint16_t one, uint16_t other)
{
    assert_memory_equal(cluster->node[one].held, cluster->node[other].held, CLUSTER_SEQUENCES);
}

static unsigned copied_to(struct cluster *cluster, uint16_t from, unsigned before)
{
    return cluster->sends[from][FRAME_COPY] - before;
}

/* ---- leaving the set ---- */

static void a_lost_backup_leaves_the_set_when_a_majority_has_recorded_it(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_past_confirms(cluster_config(5, 3, CONFIRM_AFTER_ALL), 0);
    cluster_crash(cluster, 2);
    cluster->apart[1][0] = cluster->apart[3][0] = cluster->apart[4][0] = true;
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 7);
    cluster->apart[3][0] = false; /* with the node's own record, two of five */
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 7);
    cluster->apart[4][0] = false;
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 3);
    cluster_free(cluster);
}

static void confirms_wait_for_a_lost_backup_until_it_has_left_the_set(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_past_confirms(cluster_config(5, 2, CONFIRM_AFTER_ALL), 0);
    cluster_crash(cluster, 1);
    for (uint16_t peer = 2; peer < 5; peer++)
        cluster->apart[peer][0] = true;
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 0, 0);
    for (uint16_t peer = 2; peer < 5; peer++)
        cluster->apart[peer][0] = false;
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 0, 0, 1);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 1);
    cluster_free(cluster);
}

static void with_one_a_primary_without_backups_confirms_nothing(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_past_confirms(cluster_config(5, 2, CONFIRM_AFTER_ONE), 0);
    cluster_crash(cluster, 1);
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 1);
    cluster_expect_nothing(cluster, 0, 0);
    cluster_boot(cluster, 1, false);
    cluster_run(cluster);
    cluster_reconnect(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 3);
    cluster_expect_confirm(cluster, 0, 0, 1);
    cluster_free(cluster);
}

static void a_node_outside_the_in_sync_set_is_not_elected(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_past_confirms(cluster_config(5, 3, CONFIRM_AFTER_ALL), 1);
    goes_on_without(cluster, 1, 2, 2);
    cluster->apart[0][1] = cluster->apart[1][0] = true;
    cluster_boot(cluster, 1, false);
    cluster_crash(cluster, 0);
    for (unsigned i = 0; i < 3; i++) {
        cluster_run(cluster);
        cluster_reconnect(cluster);
    }
    assert_int_equal(cluster_view(cluster, 2).role, ROLE_PRIMARY);
    assert_int_equal(cluster->node[2].held[2], 1);
    cluster_free(cluster);
}

/* ---- coming back ---- */

static void a_backup_goes_on_from_the_epoch_before(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_past_confirms(cluster_config(3, 3, CONFIRM_AFTER_ALL), 2);
    goes_on_without(cluster, 2, 3, 4);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    cluster_boot(cluster, 2, false);
    cluster_run(cluster);
    cluster_reconnect(cluster);
    assert_int_equal(cluster_view(cluster, 1).role, ROLE_PRIMARY);
    expect_equal(cluster, 2, 1);
    assert_int_equal(cluster->node[2].held[4], 1);
    assert_int_equal(cluster->shipped[2][FRAME_COPY], 0);
    assert_int_equal(cluster_view(cluster, 1).in_sync, 6);
    cluster_free(cluster);
}

static void a_gap_in_the_queue_costs_one_more_frame(void **state)
{
    (void)state;
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_ALL);
    config.operations_max = 4;
    struct cluster *cluster = cluster_past_confirms(config, 300);
    goes_on_without(cluster, 2, 301, 305);
    cluster_open(cluster, 0, 1);
    cluster_consume(cluster, 0, 1, 0);
    cluster_run(cluster);
    cluster_say(cluster, 0, 1, (struct frame){.kind = FRAME_ACK, .tag = 150});
    cluster_run(cluster);
    unsigned before = cluster->sends[0][FRAME_COPY];
    cluster_boot(cluster, 2, false);
    cluster_run(cluster);
    expect_equal(cluster, 2, 0);
    assert_int_equal(cluster->node[2].held[150], 0);
    assert_int_equal(cluster->shipped[2][FRAME_KEEP], 2);
    assert_int_equal(copied_to(cluster, 0, before), 5 + 2);
    cluster_free(cluster);
}

static void messages_that_are_settled_during_a_copy_leave_the_copy(void **state)
{
    (void)state;
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_PRIMARY);
    config.operations_max = 8;
    struct cluster *cluster = cluster_past_confirms(config, 0);
    goes_on_without(cluster, 2, 1, 40);
    cluster_open(cluster, 0, 1);
    cluster_consume(cluster, 0, 1, 0);
    cluster_run(cluster);
    cluster->window = 6;
    cluster_boot(cluster, 2, false);
    cluster_run_until_heard(cluster, 2, FRAME_COPY, 10);
    assert_true(cluster->shipped[2][FRAME_COPY] < 30);
    cluster_say(cluster, 0, 1, (struct frame){.kind = FRAME_ACK, .tag = 3});
    cluster_say(cluster, 0, 1, (struct frame){.kind = FRAME_ACK, .tag = 39});
    publish_more(cluster, 0, 41, 41);
    expect_equal(cluster, 2, 0);
    assert_int_equal(cluster->node[2].held[3], 0);
    assert_int_equal(cluster->node[2].held[41], 1);
    cluster_free(cluster);
}

/* The queue is only in memory. Nodes 0 and 1 restart, and one of them leads before node 2 reports its messages. */
static void a_replica_gives_up_a_history_that_its_leader_lost(void **state)
{
    (void)state;
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_PRIMARY);
    config.queue[0].durable = 0;
    struct cluster *cluster = cluster_past_confirms(config, 5);
    cluster->apart[2][0] = cluster->apart[2][1] = true;
    cluster_crash(cluster, 0);
    cluster_crash(cluster, 1);
    cluster_boot(cluster, 0, false);
    cluster_boot(cluster, 1, false);
    cluster_run(cluster);
    cluster_fire(cluster, 0, BROKER_TIMER_ELECTION);
    cluster_run(cluster);
    cluster_expect_role(cluster, 0, ROLE_PRIMARY, 2);
    cluster->apart[2][0] = cluster->apart[2][1] = false;
    cluster_run(cluster);
    cluster_reconnect(cluster);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 7);
    expect_equal(cluster, 0, 2);
    cluster_free(cluster);
}

static void with_one_a_remaining_member_has_all_confirmed_messages(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_past_confirms(cluster_config(5, 3, CONFIRM_AFTER_ONE), 0);
    cluster->apart[0][2] = true;
    cluster_publish(cluster, 0, 0, 1);
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 0, 0, 1);
    cluster_crash(cluster, 1);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 7);
    cluster->apart[0][2] = false;
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 5);
    cluster_free(cluster);
}

static void without_catch_up_a_replica_that_left_stays_away(void **state)
{
    (void)state;
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_ALL);
    config.queue[0].catch_up = 0;
    struct cluster *cluster = cluster_past_confirms(config, 2);
    goes_on_without(cluster, 2, 3, 4);
    cluster_boot(cluster, 2, false);
    cluster_run(cluster);
    cluster_reconnect(cluster);
    assert_int_equal(cluster_view(cluster, 0).in_sync, 3);
    assert_int_equal(cluster->node[2].held[4], 0);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_lost_backup_leaves_the_set_when_a_majority_has_recorded_it),
        cmocka_unit_test(confirms_wait_for_a_lost_backup_until_it_has_left_the_set),
        cmocka_unit_test(with_one_a_primary_without_backups_confirms_nothing),
        cmocka_unit_test(a_node_outside_the_in_sync_set_is_not_elected),
        cmocka_unit_test(a_backup_goes_on_from_the_epoch_before),
        cmocka_unit_test(a_gap_in_the_queue_costs_one_more_frame),
        cmocka_unit_test(messages_that_are_settled_during_a_copy_leave_the_copy),
        cmocka_unit_test(a_replica_gives_up_a_history_that_its_leader_lost),
        cmocka_unit_test(with_one_a_remaining_member_has_all_confirmed_messages),
        cmocka_unit_test(without_catch_up_a_replica_that_left_stays_away),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
