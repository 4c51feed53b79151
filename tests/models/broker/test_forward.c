/* Clients of a quorum queue publish to any node, and consume from it. Each publish enters the queue once and is
 * confirmed, even if the leader changes meanwhile. */
#include "cluster_host.h"

/* Node 0 leads. A client is connected to node 1, which forwards. */
static struct cluster *forward_new(uint16_t nodes, uint16_t replicas)
{
    struct broker_config config = cluster_config(nodes, replicas, CONFIRM_AFTER_MAJORITY);
    config.forwards = config.queue[0].forwards = 1;
    struct cluster *cluster = cluster_new(config);
    cluster_open(cluster, 1, 0);
    return cluster;
}

/* Node 1 becomes the leader. */
static void node_1_takes_over(struct cluster *cluster)
{
    cluster_run(cluster);
    cluster_fire(cluster, 1, BROKER_TIMER_ELECTION);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 1).role, ROLE_PRIMARY);
}

/* Node 2 becomes the leader. */
static void node_2_takes_over(struct cluster *cluster)
{
    cluster_run(cluster);
    cluster_fire(cluster, 2, BROKER_TIMER_ELECTION);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 2).role, ROLE_PRIMARY);
}

static void a_publish_to_a_follower_is_confirmed(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(3, 3);
    cluster_publish(cluster, 1, 0, 1);
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 1, 0, 1);
    for (uint16_t node = 0; node < 3; node++)
        assert_int_equal(cluster->node[node].held[1], 1);
    cluster_free(cluster);
}

static void a_confirm_waits_for_a_majority(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(3, 3);
    cluster_publish(cluster, 1, 0, 1);
    cluster_run_but(cluster, false);
    cluster_expect_nothing(cluster, 1, 0);
    cluster_free(cluster);
}

static void publishes_wait_for_the_next_leader_in_their_order(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(3, 3);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    for (uint64_t i = 1; i <= 3; i++)
        cluster_publish(cluster, 1, 0, i);
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 1, 0);
    node_2_takes_over(cluster);
    for (uint64_t i = 1; i <= 3; i++)
        cluster_expect_confirm(cluster, 1, 0, i);
    cluster_open(cluster, 2, 1);
    cluster_consume(cluster, 2, 1, 0);
    cluster_run(cluster);
    for (uint64_t i = 1; i <= 3; i++)
        assert_int_equal(cluster_take(cluster, 2, 1).message.sequence, i);
    cluster_free(cluster);
}

static void a_node_that_becomes_the_leader_enters_its_publishes_itself(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(3, 3);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    cluster_publish(cluster, 1, 0, 1);
    node_1_takes_over(cluster);
    cluster_publish(cluster, 1, 0, 2);
    cluster_run(cluster);
    cluster_expect_confirm(cluster, 1, 0, 1);
    cluster_expect_confirm(cluster, 1, 0, 2);
    assert_int_equal(cluster->node[2].held[1], 1);
    cluster_free(cluster);
}

static void a_broken_connection_to_the_leader_costs_nothing(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(3, 3);
    cluster->apart[0][1] = true;
    cluster_publish(cluster, 1, 0, 1);
    cluster_run(cluster);
    cluster_break(cluster, 0, 1);
    cluster->apart[0][1] = false;
    cluster_run(cluster);
    cluster_reconnect(cluster);
    cluster_expect_confirm(cluster, 1, 0, 1);
    assert_int_equal(cluster->node[0].held[1], 1);
    cluster_free(cluster);
}

/* It sends them again on its next connection. */
static void a_node_forgets_the_unsent_publishes_of_a_lost_client(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(3, 3);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    cluster_publish(cluster, 1, 0, 1);
    cluster_step(cluster, 1, (struct broker_input){.kind = INPUT_LOST, .connection = 0});
    node_2_takes_over(cluster);
    assert_int_equal(cluster->node[2].held[1], 0);
    cluster_free(cluster);
}

/* The leader has lost the majority, but not this node. */
static void a_paused_leader_accepts_no_publishes(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(5, 5);
    for (uint16_t peer = 2; peer < 5; peer++) {
        cluster->apart[0][peer] = cluster->apart[peer][0] = true;
        cluster_give_up(cluster, 0, peer);
    }
    cluster_run(cluster);
    assert_true(cluster_view(cluster, 0).paused);
    cluster_publish(cluster, 1, 0, 1);
    cluster_run(cluster);
    assert_int_equal(cluster->node[0].held[1], 0);
    memset(cluster->apart, 0, sizeof cluster->apart);
    cluster_reconnect(cluster);
    cluster_reconnect(cluster);
    cluster_expect_confirm(cluster, 1, 0, 1);
    cluster_free(cluster);
}

static void a_publisher_waits_while_32_publishes_are_unconfirmed(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(3, 3);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    for (uint64_t i = 1; i < 32; i++)
        cluster_publish(cluster, 1, 0, i);
    cluster_expect_nothing(cluster, 1, 0);
    cluster_publish(cluster, 1, 0, 32);
    struct frame frame = cluster_take(cluster, 1, 0);
    assert_int_equal(frame.kind, FRAME_FLOW);
    assert_int_equal(frame.count, 0);
    node_2_takes_over(cluster);
    for (uint64_t i = 1; i <= 16; i++)
        cluster_expect_confirm(cluster, 1, 0, i);
    frame = cluster_take(cluster, 1, 0);
    assert_int_equal(frame.kind, FRAME_FLOW);
    assert_int_equal(frame.count, 1);
    for (uint64_t i = 17; i <= 32; i++)
        cluster_expect_confirm(cluster, 1, 0, i);
    cluster_expect_nothing(cluster, 1, 0);
    cluster_free(cluster);
}

static void without_forwarding_a_node_without_a_replica_names_the_leader(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_new(cluster_config(5, 3, CONFIRM_AFTER_MAJORITY));
    cluster_open(cluster, 4, 0);
    cluster_publish(cluster, 4, 0, 1);
    struct frame answer = cluster_take(cluster, 4, 0);
    assert_int_equal(answer.kind, FRAME_NOT_LEADER);
    assert_int_equal(answer.hint, 1);
    cluster_free(cluster);
}

/* ---- consumers ---- */

/* A consumer on node 1 receives messages 1 to 3 from node 0. */
static struct cluster *forward_with_consumer(uint32_t prefetch)
{
    struct cluster *cluster = forward_new(3, 3);
    cluster_open(cluster, 1, 1);
    cluster_consume(cluster, 1, 1, prefetch);
    for (uint64_t i = 1; i <= 3; i++)
        cluster_publish(cluster, 1, 0, i);
    cluster_run(cluster);
    return cluster;
}

static void expect_delivery(struct cluster *cluster, uint16_t node, uint16_t slot, uint64_t tag, uint64_t sequence)
{
    struct frame frame = cluster_take(cluster, node, slot);
    assert_int_equal(frame.kind, FRAME_DELIVER);
    assert_int_equal(frame.tag, tag);
    assert_int_equal(frame.message.sequence, sequence);
}

static void a_consumer_of_a_follower_receives_and_acknowledges(void **state)
{
    (void)state;
    struct cluster *cluster = forward_with_consumer(2);
    expect_delivery(cluster, 1, 1, 1, 1);
    expect_delivery(cluster, 1, 1, 2, 2);
    cluster_expect_nothing(cluster, 1, 1);
    cluster_say(cluster, 1, 1, (struct frame){.kind = FRAME_ACK, .tag = 2, .flags = FRAME_MULTIPLE});
    cluster_run(cluster);
    expect_delivery(cluster, 1, 1, 3, 3);
    assert_int_equal(cluster->node[0].held[1] + cluster->node[0].held[2], 0);
    cluster_free(cluster);
}

static void messages_of_a_lost_client_return_to_the_leader(void **state)
{
    (void)state;
    struct cluster *cluster = forward_with_consumer(0);
    cluster_step(cluster, 1, (struct broker_input){.kind = INPUT_LOST, .connection = 1});
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).unacknowledged, 0);
    assert_int_equal(cluster_view(cluster, 0).ready, 3);
    cluster_free(cluster);
}

/* The leader still sends messages to the first client when the second one connects. */
static void a_new_client_in_the_slot_receives_only_its_own_deliveries(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(3, 3);
    cluster_open(cluster, 1, 1);
    cluster_consume(cluster, 1, 1, 0);
    cluster_run(cluster);
    cluster->apart[1][0] = true;
    cluster_publish(cluster, 1, 0, 1);
    cluster_run(cluster);
    cluster_step(cluster, 1, (struct broker_input){.kind = INPUT_LOST, .connection = 1});
    cluster->node[1].client_open[1] = false;
    cluster_open(cluster, 1, 1);
    cluster_consume(cluster, 1, 1, 0);
    cluster->apart[1][0] = false;
    cluster_run(cluster);
    expect_delivery(cluster, 1, 1, 1, 1);
    cluster_expect_nothing(cluster, 1, 1);
    cluster_free(cluster);
}

/* The leader has crashed. A consumer and a publish wait at node 1 for the next one. */
static struct cluster *forward_without_a_leader(void)
{
    struct cluster *cluster = forward_new(3, 3);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    cluster_open(cluster, 1, 1);
    cluster_consume(cluster, 1, 1, 0);
    cluster_publish(cluster, 1, 0, 1);
    return cluster;
}

static void a_consumer_waits_for_the_next_leader(void **state)
{
    (void)state;
    struct cluster *cluster = forward_without_a_leader();
    node_2_takes_over(cluster);
    expect_delivery(cluster, 1, 1, 1, 1);
    cluster_free(cluster);
}

static void a_waiting_consumer_is_served_when_its_node_becomes_the_leader(void **state)
{
    (void)state;
    struct cluster *cluster = forward_without_a_leader();
    node_1_takes_over(cluster);
    expect_delivery(cluster, 1, 1, 1, 1);
    cluster_free(cluster);
}

/* ---- consumers that have messages when the leader changes ---- */

static void a_consumer_keeps_its_messages_when_the_leader_dies(void **state)
{
    (void)state;
    struct cluster *cluster = forward_with_consumer(0);
    for (uint64_t i = 1; i <= 3; i++)
        expect_delivery(cluster, 1, 1, i, i);
    cluster_crash(cluster, 0);
    node_2_takes_over(cluster);
    cluster_open(cluster, 2, 1);
    cluster_consume(cluster, 2, 1, 0);
    cluster_run(cluster);
    assert_int_equal(cluster->node[1].closed[1], 0);
    cluster_expect_nothing(cluster, 2, 1);
    assert_int_equal(cluster_view(cluster, 2).unacknowledged, 3);
    cluster_free(cluster);
}

static void tags_stay_valid_when_the_leader_changes(void **state)
{
    (void)state;
    struct cluster *cluster = forward_with_consumer(3);
    for (uint64_t i = 1; i <= 3; i++)
        expect_delivery(cluster, 1, 1, i, i);
    cluster_crash(cluster, 0);
    node_2_takes_over(cluster);
    cluster_publish(cluster, 1, 0, 4);
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 1, 1);
    cluster_say(cluster, 1, 1, (struct frame){.kind = FRAME_ACK, .tag = 2});
    cluster_run(cluster);
    expect_delivery(cluster, 1, 1, 4, 4);
    assert_int_equal(cluster->node[2].held[2], 0);
    assert_int_equal(cluster->node[2].held[1] + cluster->node[2].held[3], 2);
    cluster_free(cluster);
}

static void a_node_that_becomes_the_leader_keeps_the_messages_of_its_consumer(void **state)
{
    (void)state;
    struct cluster *cluster = forward_with_consumer(0);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    cluster_say(cluster, 1, 1, (struct frame){.kind = FRAME_ACK, .tag = 1});
    node_1_takes_over(cluster);
    assert_int_equal(cluster->node[1].closed[1], 0);
    assert_int_equal(cluster->node[1].held[1], 0);
    assert_int_equal(cluster_view(cluster, 1).unacknowledged, 2);
    cluster_say(cluster, 1, 1, (struct frame){.kind = FRAME_ACK, .tag = 3, .flags = FRAME_MULTIPLE});
    cluster_run(cluster);
    assert_int_equal(cluster->node[2].held[2] + cluster->node[2].held[3], 0);
    cluster_free(cluster);
}

/* Node 2 is the new leader. It has a consumer and message 2, and lacks the report of node 1, which has message 1. */
static struct cluster *leader_without_a_report(void)
{
    struct cluster *cluster = forward_new(5, 5);
    cluster_open(cluster, 1, 1);
    cluster_consume(cluster, 1, 1, 0);
    cluster_publish(cluster, 1, 0, 1);
    cluster_run(cluster);
    cluster_crash(cluster, 0);
    cluster_open(cluster, 2, 1);
    cluster_run(cluster);
    cluster->apart[2][1] = true;
    cluster_fire(cluster, 2, BROKER_TIMER_ELECTION);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 2).role, ROLE_PRIMARY);
    cluster_consume(cluster, 2, 1, 0);
    cluster_open(cluster, 3, 0);
    cluster_publish(cluster, 3, 0, 2);
    cluster_run(cluster);
    return cluster;
}

static void a_new_leader_holds_back_the_messages_of_a_node_until_it_is_given_up(void **state)
{
    (void)state;
    struct cluster *cluster = leader_without_a_report();
    cluster_expect_confirm(cluster, 3, 0, 2);
    expect_delivery(cluster, 2, 1, 1, 2);
    cluster_expect_nothing(cluster, 2, 1);
    cluster_give_up(cluster, 2, 1);
    cluster_run(cluster);
    expect_delivery(cluster, 2, 1, 2, 1);
    cluster_free(cluster);
}

static void messages_of_a_node_that_dies_with_the_leader_return(void **state)
{
    (void)state;
    struct cluster *cluster = forward_new(5, 5);
    cluster_open(cluster, 1, 1);
    cluster_consume(cluster, 1, 1, 0);
    cluster_open(cluster, 2, 0);
    cluster_publish(cluster, 2, 0, 1);
    cluster_run(cluster);
    expect_delivery(cluster, 1, 1, 1, 1);
    cluster_crash(cluster, 0);
    cluster_crash(cluster, 1);
    node_2_takes_over(cluster);
    cluster_open(cluster, 3, 1);
    cluster_consume(cluster, 3, 1, 0);
    cluster_run(cluster);
    struct frame frame = cluster_take(cluster, 3, 1);
    assert_int_equal(frame.message.sequence, 1);
    assert_int_equal(frame.flags, FRAME_REDELIVERED);
    cluster_free(cluster);
}

/* The leader has given message 1 to a consumer of node 2 meanwhile. */
static void a_client_keeps_what_a_broken_connection_has_taken_from_it(void **state)
{
    (void)state;
    struct cluster *cluster = forward_with_consumer(1);
    expect_delivery(cluster, 1, 1, 1, 1);
    cluster_open(cluster, 2, 1);
    cluster_break(cluster, 0, 1);
    cluster_run(cluster);
    cluster_consume(cluster, 2, 1, 1);
    cluster_run(cluster);
    expect_delivery(cluster, 2, 1, 1, 1);
    cluster_reconnect(cluster);
    cluster_expect_nothing(cluster, 1, 1);
    cluster_say(cluster, 1, 1, (struct frame){.kind = FRAME_ACK, .tag = 1});
    cluster_run(cluster);
    expect_delivery(cluster, 1, 1, 2, 2);
    assert_int_equal(cluster->node[0].held[1], 1);
    assert_int_equal(cluster->node[1].closed[1], 0);
    cluster_free(cluster);
}

static void a_leader_that_stops_takes_no_messages_from_consumers_of_other_nodes(void **state)
{
    (void)state;
    struct cluster *cluster = forward_with_consumer(0);
    cluster_hand_over(cluster, 0);
    cluster_say(cluster, 1, 1, (struct frame){.kind = FRAME_ACK, .tag = 1});
    cluster_run(cluster);
    uint16_t leader = cluster_view(cluster, 1).role == ROLE_PRIMARY ? 1 : 2;
    assert_int_equal(cluster_view(cluster, leader).role, ROLE_PRIMARY);
    assert_int_equal(cluster->node[1].closed[1], 0);
    assert_int_equal(cluster_view(cluster, leader).unacknowledged, 2);
    assert_int_equal(cluster_view(cluster, leader).ready, 0);
    cluster_free(cluster);
}

static void an_unknown_tag_closes_only_its_client(void **state)
{
    (void)state;
    struct cluster *cluster = forward_with_consumer(0);
    cluster_say(cluster, 1, 1, (struct frame){.kind = FRAME_ACK, .tag = 9});
    cluster_run(cluster);
    assert_false(cluster->node[1].client_open[1]);
    assert_int_equal(cluster_view(cluster, 0).ready, 3);
    assert_int_equal(cluster_view(cluster, 1).role, ROLE_BACKUP);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_publish_to_a_follower_is_confirmed),
        cmocka_unit_test(a_confirm_waits_for_a_majority),
        cmocka_unit_test(publishes_wait_for_the_next_leader_in_their_order),
        cmocka_unit_test(a_node_that_becomes_the_leader_enters_its_publishes_itself),
        cmocka_unit_test(a_broken_connection_to_the_leader_costs_nothing),
        cmocka_unit_test(a_node_forgets_the_unsent_publishes_of_a_lost_client),
        cmocka_unit_test(a_paused_leader_accepts_no_publishes),
        cmocka_unit_test(a_publisher_waits_while_32_publishes_are_unconfirmed),
        cmocka_unit_test(without_forwarding_a_node_without_a_replica_names_the_leader),
        cmocka_unit_test(a_consumer_of_a_follower_receives_and_acknowledges),
        cmocka_unit_test(messages_of_a_lost_client_return_to_the_leader),
        cmocka_unit_test(a_new_client_in_the_slot_receives_only_its_own_deliveries),
        cmocka_unit_test(a_consumer_waits_for_the_next_leader),
        cmocka_unit_test(a_waiting_consumer_is_served_when_its_node_becomes_the_leader),
        cmocka_unit_test(a_consumer_keeps_its_messages_when_the_leader_dies),
        cmocka_unit_test(tags_stay_valid_when_the_leader_changes),
        cmocka_unit_test(a_node_that_becomes_the_leader_keeps_the_messages_of_its_consumer),
        cmocka_unit_test(a_new_leader_holds_back_the_messages_of_a_node_until_it_is_given_up),
        cmocka_unit_test(messages_of_a_node_that_dies_with_the_leader_return),
        cmocka_unit_test(a_client_keeps_what_a_broken_connection_has_taken_from_it),
        cmocka_unit_test(a_leader_that_stops_takes_no_messages_from_consumers_of_other_nodes),
        cmocka_unit_test(an_unknown_tag_closes_only_its_client),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
