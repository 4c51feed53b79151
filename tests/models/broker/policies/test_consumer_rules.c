/* Priorities, the single active consumer, and the timeouts of consumers. */
#include "tests/models/broker/policy_cluster.h"

static void publishes_priorities(struct lab *lab, const char *digits)
{
    for (; *digits != '\0'; digits++) {
        struct frame publish = next_publish(lab);
        publish.message.priority = (uint8_t)(*digits - '0');
        assert_true(is_accepted(lab, publish));
    }
}

static void higher_priorities_come_first_up_to_the_maximum_also_at_the_next_leader(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.max_priority = 2});
    publishes_priorities(lab, "01290");
    leader_dies(lab);
    publishes_priorities(lab, "1");
    subscribes(lab, CONSUMER, WORK, 0);
    has_got(lab, CONSUMER, "342615");
}

static void fair_priorities_deliver_two_high_messages_for_a_normal_one_and_returned_ones_first(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.fair_priorities = 1});
    publishes_priorities(lab, "04059555");
    subscribes(lab, CONSUMER, WORK, 3);
    has_got(lab, CONSUMER, "451");
    answers(lab, CONSUMER, 3, REQUEUE);
    has_got(lab, CONSUMER, "1");
    subscribes(lab, OTHER, WORK, 0);
    has_got(lab, OTHER, "67283");
}

static void a_consumer_of_lower_priority_gets_only_what_the_higher_one_cannot_take(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.consumer_priorities = 1});
    says(lab, OTHER, (struct frame){.kind = FRAME_CONSUME, .tag = (uint64_t)-5});
    subscribes(lab, CONSUMER, WORK, 2);
    fills(lab, 4);
    answers(lab, CONSUMER, 1, 0);
    fills(lab, 2);
    has_got(lab, CONSUMER, "125");
    has_got(lab, OTHER, "346");
}

static void only_the_oldest_consumer_is_active_even_while_it_is_busy(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.single_active = 1});
    subscribes(lab, OTHER, WORK, 1);
    subscribes(lab, OTHER + 1, WORK, 2);
    subscribes(lab, CONSUMER, WORK, 0);
    fills(lab, 3);
    has_got(lab, OTHER, "1");
    asks(lab, OTHER, (struct frame){.kind = FRAME_CLOSE});
    has_got(lab, OTHER + 1, "12");
    has_got(lab, CONSUMER, "");
    asks(lab, OTHER + 1, (struct frame){.kind = FRAME_CANCEL});
    has_got(lab, CONSUMER, "3");
    assert_int_equal(lab->count[OBSERVE_ACTIVATED], 3);
}

static void the_active_consumer_outlasts_a_leader_and_yields_to_a_higher_priority_when_it_is_idle(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.single_active = 1});
    subscribes(lab, OTHER, WORK, 0);
    subscribes(lab, CONSUMER, WORK, 0);
    leader_dies(lab);
    fills(lab, 1);
    says(lab, OTHER + 1, (struct frame){.kind = FRAME_CONSUME, .tag = 1});
    fills(lab, 1);
    has_got(lab, OTHER, "1");
    has_got(lab, OTHER + 1, "");
    answers(lab, OTHER, 1, 0);
    has_got(lab, OTHER + 1, "2");
}

static void an_overdue_delivery_fails_its_channel_at_the_next_tick(void **state)
{
    struct lab *lab = lab_with(
        state, (struct queue_rules){.consumer_timeout_ns = 20 * NS_PER_MS, .consumer_tick_ns = 10 * NS_PER_MS});
    ms_pass(lab, 3);
    says(lab, CONSUMER, (struct frame){.kind = FRAME_CONSUME, .channel = 1});
    fills(lab, 1);
    ms_pass(lab, 5);
    fills(lab, 2);
    says(lab, CONSUMER, (struct frame){.kind = FRAME_ACK, .tag = 1, .channel = 1});
    ms_pass(lab, 24);
    has_got(lab, CONSUMER, "123");
    ms_pass(lab, 1);
    assert_int_equal(hears(lab, CONSUMER, FRAME_CLOSE).count, CHANNEL_TIMED_OUT);
    assert_int_equal(lab->last[OBSERVE_TIMED_OUT].tag, 2);
    assert_int_equal(length_of(lab, WORK), 2);
}

static void a_new_leader_does_not_prolong_the_timeout(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.consumer_timeout_ns = 20 * NS_PER_MS});
    subscribes(lab, CONSUMER, WORK, 0);
    fills(lab, 1);
    ms_pass(lab, 19);
    leader_dies(lab);
    assert_true(lab->cluster->node[3].client_open[CONSUMER]);
    ms_pass(lab, 1);
    assert_false(lab->cluster->node[3].client_open[CONSUMER]);
}

static void an_ack_wait_redelivers_until_any_delivery_is_acknowledged(void **state)
{
    struct lab *lab =
        lab_with(state, (struct queue_rules){.consumer_timeout_ns = 10 * NS_PER_MS, .timeout_redelivers = 1});
    subscribes(lab, CONSUMER, WORK, 1);
    fills(lab, 1);
    ms_pass(lab, 29);
    assert_int_equal(has_got(lab, CONSUMER, "111").flags, FRAME_REDELIVERED);
    answers(lab, CONSUMER, 1, 0);
    assert_int_equal(lab->cluster->node[0].held[1], 0);
    ms_pass(lab, 30);
    answers(lab, CONSUMER, 2, REQUEUE);
    answers(lab, CONSUMER, 3, 0);
    fills(lab, 1);
    has_got(lab, CONSUMER, "2");
}

static void the_messages_of_a_disconnected_node_return_after_their_timeout_or_when_it_reports(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.disconnected_timeout_ns = 20 * NS_PER_MS});
    fills(lab, 1);
    consumes(lab->cluster, 2, 0);
    cluster_crash(lab->cluster, 2);
    cluster_run(lab->cluster);
    ms_pass(lab, 19);
    assert_int_equal(length_of(lab, WORK), 0);
    all_recover(lab);
    assert_int_equal(length_of(lab, WORK), 1);
    consumes(lab->cluster, 0, 0);
    leader_dies(lab);
    subscribes(lab, CONSUMER, WORK, 0);
    ms_pass(lab, 19);
    has_got(lab, CONSUMER, "");
    ms_pass(lab, 1);
    has_got(lab, CONSUMER, "1");
}

static uint32_t failures_after_a_nack_and_a_reject(void **state, uint8_t counted)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){.counted_requeues = counted});
    config.queue[WORK].delivery_limit = 5;
    struct lab *lab = lab_begin(*state, config);
    fills(lab, 1);
    subscribes(lab, CONSUMER, WORK, 0);
    answers(lab, CONSUMER, 1, REQUEUE | FRAME_NACK);
    answers(lab, CONSUMER, 2, REQUEUE);
    return has_got(lab, CONSUMER, "111").message.failures;
}

static void only_a_reject_counts_as_a_failure_by_default(void **state)
{
    assert_int_equal(failures_after_a_nack_and_a_reject(state, COUNTS_REJECTS), 1);
}

static void all_requeues_can_count(void **state)
{
    assert_int_equal(failures_after_a_nack_and_a_reject(state, COUNTS_ALL), 2);
}

static void no_requeue_needs_to_count(void **state)
{
    assert_int_equal(failures_after_a_nack_and_a_reject(state, COUNTS_NONE), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_EACH_MODE(higher_priorities_come_first_up_to_the_maximum_also_at_the_next_leader, 3),
        LAB(fair_priorities_deliver_two_high_messages_for_a_normal_one_and_returned_ones_first, QUORUM, 3),
        EVERYWHERE(a_consumer_of_lower_priority_gets_only_what_the_higher_one_cannot_take),
        EVERYWHERE(only_the_oldest_consumer_is_active_even_while_it_is_busy),
        LAB(the_active_consumer_outlasts_a_leader_and_yields_to_a_higher_priority_when_it_is_idle, QUORUM, 3),
        EVERYWHERE(an_overdue_delivery_fails_its_channel_at_the_next_tick),
        LAB(a_new_leader_does_not_prolong_the_timeout, QUORUM, 3),
        EVERYWHERE(an_ack_wait_redelivers_until_any_delivery_is_acknowledged),
        LAB(the_messages_of_a_disconnected_node_return_after_their_timeout_or_when_it_reports, QUORUM, 3),
        LAB(only_a_reject_counts_as_a_failure_by_default, QUORUM, 3),
        LAB(all_requeues_can_count, QUORUM, 3),
        LAB(no_requeue_needs_to_count, QUORUM, 3),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
