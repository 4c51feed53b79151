/* Messages expire, queues overflow, and alarms block publishers. */
#include "tests/models/broker/policy_cluster.h"

static void publishes_with_ttl(struct lab *lab, uint64_t ms)
{
    struct frame publish = next_publish(lab);
    publish.hint = 1 + ms;
    assert_true(is_accepted(lab, publish));
}

static void a_message_keeps_its_age_through_a_failover_and_a_restart(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.has_ttl = 1, .ttl_ns = 30 * NS_PER_MS});
    lab->cluster->now_ns = (STAMP_RANGE - 15) * NS_PER_MS; /* the stamp wraps around */
    fills(lab, 1);
    ms_pass(lab, 10);
    fills(lab, 1);
    leader_dies(lab);
    ms_pass(lab, 19);
    assert_int_equal(length_of(lab, WORK), 2);
    ms_pass(lab, 1);
    assert_int_equal(lab->last[OBSERVE_DROPPED].reason, REMOVAL_EXPIRED);
    all_restart(lab);
    ms_pass(lab, 9);
    assert_int_equal(length_of(lab, WORK), 1);
    ms_pass(lab, 1);
    assert_int_equal(lab->last[OBSERVE_DROPPED].message.sequence, 2);
}

static void the_shorter_ttl_counts_and_only_the_next_message_expires(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.has_ttl = 1, .ttl_ns = 20 * NS_PER_MS});
    publishes_with_ttl(lab, 50);
    publishes_with_ttl(lab, 5);
    fills(lab, 1);
    ms_pass(lab, 10);
    assert_int_equal(length_of(lab, WORK), 3);
    subscribes(lab, CONSUMER, WORK, 0);
    has_got(lab, CONSUMER, "13");
    ms_pass(lab, 10);
    assert_int_equal(lab->count[OBSERVE_DROPPED], 1);
    answers(lab, CONSUMER, 1, REQUEUE);
    has_got(lab, CONSUMER, "");
    assert_int_equal(lab->count[OBSERVE_DROPPED], 2);
}

static void with_a_ttl_of_0_only_a_free_consumer_gets_the_message(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.has_ttl = 1});
    subscribes(lab, CONSUMER, WORK, 1);
    fills(lab, 2);
    answers(lab, CONSUMER, 1, 0);
    fills(lab, 1);
    has_got(lab, CONSUMER, "13");
}

static void in_a_check_the_timer_lets_the_waiting_messages_expire_and_no_later_one(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.has_ttl = 1, .ttl_ns = NS_PER_S});
    fills(lab, 2);
    cluster_fire(lab->cluster, 0, BROKER_TIMER_RULES);
    fills(lab, 1);
    assert_int_equal(length_of(lab, WORK), 1);
}

static void a_full_queue_drops_its_oldest_ready_messages(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.has_max_length = 1, .max_length = 2});
    subscribes(lab, CONSUMER, WORK, 1);
    fills(lab, 5);
    has_got(lab, CONSUMER, "1");
    assert_int_equal(lab->last[OBSERVE_DROPPED].reason, REMOVAL_OVERFLOW);
    answers(lab, CONSUMER, 1, REQUEUE);
    has_got(lab, CONSUMER, lab->mode == QUORUM ? "1" : "4");
}

static void the_next_leader_knows_the_bytes_of_a_queue(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.has_max_bytes = 1, .max_bytes = 300});
    fills(lab, 4);
    leader_dies(lab);
    fills(lab, 1);
    subscribes(lab, CONSUMER, WORK, 0);
    has_got(lab, CONSUMER, "345");
}

static void a_full_classic_queue_rejects_until_one_message_has_left(void **state)
{
    struct lab *lab =
        lab_with(state, (struct queue_rules){.has_max_length = 1, .max_length = 2, .overflow = OVERFLOW_REJECT});
    fills(lab, 2);
    assert_false(is_accepted(lab, next_publish(lab)));
    assert_int_equal(lab->last[OBSERVE_REFUSED].message.sequence, 3);
    subscribes(lab, CONSUMER, WORK, 1);
    fills(lab, 1);
}

static void a_full_quorum_queue_takes_one_more_and_rejects_until_it_is_at_80_percent(void **state)
{
    struct lab *lab =
        lab_with(state, (struct queue_rules){.has_max_length = 1, .max_length = 10, .overflow = OVERFLOW_REJECT});
    fills(lab, 11);
    assert_false(is_accepted(lab, next_publish(lab)));
    cluster_break(lab->cluster, 0, 3);
    all_recover(lab);
    assert_false(is_accepted(lab, next_publish(lab)));
    leader_dies(lab);
    subscribes(lab, CONSUMER, WORK, 2);
    assert_false(is_accepted(lab, next_publish(lab)));
    answers(lab, CONSUMER, 1, 0);
    fills(lab, 3);
}

static void is_blocked(struct lab *lab, uint8_t alarms)
{
    says(lab, PUBLISHER, next_publish(lab));
    struct frame flow = hears(lab, PUBLISHER, FRAME_FLOW);
    assert_int_equal(flow.count, 0);
    assert_int_equal(flow.hint, alarms);
    hears(lab, PUBLISHER, FRAME_NONE);
}

static void is_released(struct lab *lab)
{
    assert_int_equal(hears(lab, PUBLISHER, FRAME_FLOW).count, 1);
    assert_int_equal(hears(lab, PUBLISHER, FRAME_CONFIRM).tag, lab->published);
}

static void a_backlog_blocks_publishers_until_consumers_have_shortened_it(void **state)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){0});
    config.alarms.memory_bytes = 250;
    struct lab *lab = lab_begin(*state, config);
    fills(lab, 3);
    is_blocked(lab, ALARM_MEMORY);
    subscribes(lab, CONSUMER, WORK, 0);
    has_got(lab, CONSUMER, "123");
    answers(lab, CONSUMER, 3, FRAME_MULTIPLE);
    is_released(lab);
}

static void a_full_disk_is_noticed_at_the_next_check_and_again_after_a_restart(void **state)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){0});
    config.alarms = (struct alarm_limits){.disk_bytes = 200, .check_ns = 10 * NS_PER_MS};
    struct lab *lab = lab_begin(*state, config);
    fills(lab, 2);
    ms_pass(lab, 9);
    fills(lab, 1);
    ms_pass(lab, 1);
    is_blocked(lab, ALARM_DISK);
    all_restart(lab);
    ms_pass(lab, 10);
    is_blocked(lab, ALARM_DISK);
}

static void the_alarm_of_a_node_reaches_later_peers_and_ends_with_that_node(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    cluster_crash(lab->cluster, 3);
    cluster_step(lab->cluster, 2, (struct broker_input){.kind = INPUT_ALARM, .value = ALARM_DISK});
    all_recover(lab);
    is_blocked(lab, ALARM_DISK);
    cluster_crash(lab->cluster, 2);
    cluster_run(lab->cluster);
    is_released(lab);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_EACH_MODE(a_message_keeps_its_age_through_a_failover_and_a_restart, 3),
        EVERYWHERE(the_shorter_ttl_counts_and_only_the_next_message_expires),
        EVERYWHERE(with_a_ttl_of_0_only_a_free_consumer_gets_the_message),
        IN_EACH_MODE(in_a_check_the_timer_lets_the_waiting_messages_expire_and_no_later_one, 0),
        EVERYWHERE(a_full_queue_drops_its_oldest_ready_messages),
        IN_EACH_MODE(the_next_leader_knows_the_bytes_of_a_queue, 3),
        LAB(a_full_classic_queue_rejects_until_one_message_has_left, SINGLE, 0),
        LAB(a_full_classic_queue_rejects_until_one_message_has_left, PASSIVE, 3),
        LAB(a_full_quorum_queue_takes_one_more_and_rejects_until_it_is_at_80_percent, QUORUM, 3),
        EVERYWHERE(a_backlog_blocks_publishers_until_consumers_have_shortened_it),
        IN_EACH_MODE(a_full_disk_is_noticed_at_the_next_check_and_again_after_a_restart, 3),
        IN_EACH_MODE(the_alarm_of_a_node_reaches_later_peers_and_ends_with_that_node, 3),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
