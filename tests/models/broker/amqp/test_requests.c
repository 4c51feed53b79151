/* The requests of clients: get, count, purge, cancel, qos and close. Queues whose numbers are used again. */
#include "tests/models/broker/policy_cluster.h"

static void a_get_takes_one_message_and_tells_how_many_are_left(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    fills(lab, 2);
    says(lab, CONSUMER, (struct frame){.kind = FRAME_GET});
    assert_int_equal(hears(lab, CONSUMER, FRAME_DELIVER).flags, FRAME_FIRST);
    assert_int_equal(hears(lab, CONSUMER, FRAME_DONE).count, 1);
    says(lab, CONSUMER, (struct frame){.kind = FRAME_GET, .flags = FRAME_AUTO_ACK});
    assert_int_equal(hears(lab, CONSUMER, FRAME_DELIVER).tag, 2);
    hears(lab, CONSUMER, FRAME_DONE);
    assert_int_equal(asks(lab, CONSUMER, (struct frame){.kind = FRAME_GET}).count, 0);
    answers(lab, CONSUMER, 0, REQUEUE | FRAME_MULTIPLE);
    subscribes(lab, CONSUMER, WORK, 0);
    assert_int_equal(has_got(lab, CONSUMER, "1").flags, FRAME_REDELIVERED);
    assert_int_equal(broker_of(lab->cluster->node[lab->at].node)->subscriptions, 1);
}

static void a_get_waits_for_the_next_leader_and_its_message_stays_with_the_channel(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    fills(lab, 3);
    says(lab, CONSUMER, (struct frame){.kind = FRAME_GET});
    hears(lab, CONSUMER, FRAME_DELIVER);
    hears(lab, CONSUMER, FRAME_DONE);
    cluster_say(lab->cluster, 3, CONSUMER, (struct frame){.kind = FRAME_GET});
    leader_dies(lab);
    assert_int_equal(hears(lab, CONSUMER, FRAME_DELIVER).message.sequence, 2);
    assert_int_equal(hears(lab, CONSUMER, FRAME_DONE).count, 1);
}

static void a_count_follows_the_publishes_before_it(void **state)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){0});
    config.sizes.forwarded = 1000;
    struct lab *lab = lab_begin(*state, config);
    for (unsigned i = 0; i < 150; i++)
        cluster_say(lab->cluster, lab->at, PUBLISHER, next_publish(lab));
    assert_int_equal(length_of(lab, WORK), 150);
}

static void a_purge_removes_the_ready_messages_for_good(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    fills(lab, 40);
    subscribes(lab, CONSUMER, WORK, 2);
    assert_int_equal(asks(lab, OTHER, (struct frame){.kind = FRAME_PURGE}).count, 38);
    assert_int_equal(lab->last[OBSERVE_DROPPED].reason, REMOVAL_PURGED);
    all_restart(lab);
    assert_int_equal(length_of(lab, WORK), 2);
}

static void a_question_to_a_queue_that_is_away_gets_a_negative_answer(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    cluster_crash(lab->cluster, 0);
    assert_int_equal(asks(lab, OTHER, (struct frame){.kind = FRAME_GET}).flags, FRAME_NEGATIVE);
    assert_int_equal(asks(lab, OTHER, (struct frame){.kind = FRAME_PURGE}).flags, FRAME_NEGATIVE);
    assert_int_equal(asks(lab, OTHER, (struct frame){.kind = FRAME_COUNT, .queue = UINT16_MAX}).flags, FRAME_NEGATIVE);
}

static void a_cancelled_consumer_keeps_its_messages_and_frees_its_number(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    fills(lab, 3);
    subscribes(lab, CONSUMER, WORK, 2);
    has_got(lab, CONSUMER, "12");
    assert_int_equal(asks(lab, OTHER, (struct frame){.kind = FRAME_COUNT}).tag, 1);
    asks(lab, CONSUMER, (struct frame){.kind = FRAME_CANCEL});
    assert_int_equal(asks(lab, OTHER, (struct frame){.kind = FRAME_COUNT}).tag, lab->mode == QUORUM);
    answers(lab, CONSUMER, 1, 0);
    has_got(lab, CONSUMER, "");
    subscribes(lab, CONSUMER, WORK, 0);
    has_got(lab, CONSUMER, "3");
    answers(lab, CONSUMER, 2, REQUEUE);
    has_got(lab, CONSUMER, "2");
}

static void a_closed_channel_returns_its_messages_and_its_publishes_still_enter(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    fills(lab, 1);
    subscribes(lab, CONSUMER, WORK, 1);
    has_got(lab, CONSUMER, "1");
    cluster_say(lab->cluster, lab->at, CONSUMER, next_publish(lab));
    asks(lab, CONSUMER, (struct frame){.kind = FRAME_CLOSE});
    subscribes(lab, CONSUMER, WORK, 0);
    assert_int_equal(has_got(lab, CONSUMER, "12").tag, 2);
}

static void an_unknown_tag_fails_only_its_channel(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    fills(lab, 1);
    says(lab, CONSUMER, (struct frame){.kind = FRAME_CONSUME, .channel = 1});
    has_got(lab, CONSUMER, "1");
    says(lab, CONSUMER, (struct frame){.kind = FRAME_ACK, .tag = 9, .channel = 1});
    assert_int_equal(hears(lab, CONSUMER, FRAME_CLOSE).count, CHANNEL_UNKNOWN_TAG);
    says(lab, CONSUMER, (struct frame){.kind = FRAME_GET, .channel = 1});
    says(lab, CONSUMER, (struct frame){.kind = FRAME_CONSUME, .channel = 2});
    assert_int_equal(has_got(lab, CONSUMER, "1").channel, 2);
    asks(lab, CONSUMER, (struct frame){.kind = FRAME_CLOSE, .channel = 1});
}

static void the_consumers_of_a_channel_share_its_prefetch(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){0});
    fills(lab, 9);
    asks(lab, CONSUMER, (struct frame){.kind = FRAME_QOS, .count = 2});
    cluster_say(lab->cluster, lab->at, CONSUMER, (struct frame){.kind = FRAME_CONSUME, .consumer = 1});
    subscribes(lab, CONSUMER, WORK, 0);
    has_got(lab, CONSUMER, "12");
    answers(lab, CONSUMER, 1, 0);
    has_got(lab, CONSUMER, "3");
    asks(lab, CONSUMER, (struct frame){.kind = FRAME_QOS, .count = 5});
    has_got(lab, CONSUMER, "456");
    asks(lab, CONSUMER, (struct frame){.kind = FRAME_QOS});
    has_got(lab, CONSUMER, "789");
}

static void a_queue_inherits_no_frame_and_no_record_with_its_number(void **state)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){0});
    config.exchange_bytes = 1024;
    config.sizes.log_slack_bytes = 1 << 20;
    struct lab *lab = lab_begin(*state, config);
    fills(lab, 3);
    cluster_say(lab->cluster, lab->at, OTHER, next_publish(lab));
    is_replaced(lab, WORK);
    fills(lab, 1);
    assert_int_equal(length_of(lab, WORK), 1);
    all_restart(lab);
    subscribes(lab, CONSUMER, WORK, 0);
    has_got(lab, CONSUMER, "5");
}

static void queues_come_and_go_without_more_memory(void **state)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){0});
    config.exchange_bytes = 1024;
    struct lab *lab = lab_begin(*state, config);
    uint32_t top = 0;
    for (unsigned i = 0; i < 200; i++) {
        top = i == 10 ? lab->cluster->node[0].node->pool.arena.top : top;
        fills(lab, 2);
        is_replaced(lab, WORK);
    }
    assert_int_equal(lab->cluster->node[0].node->pool.arena.top, top);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        EVERYWHERE(a_get_takes_one_message_and_tells_how_many_are_left),
        LAB(a_get_waits_for_the_next_leader_and_its_message_stays_with_the_channel, QUORUM, 3),
        EVERYWHERE(a_count_follows_the_publishes_before_it),
        EVERYWHERE(a_purge_removes_the_ready_messages_for_good),
        LAB(a_question_to_a_queue_that_is_away_gets_a_negative_answer, SINGLE, 3),
        EVERYWHERE(a_cancelled_consumer_keeps_its_messages_and_frees_its_number),
        EVERYWHERE(a_closed_channel_returns_its_messages_and_its_publishes_still_enter),
        EVERYWHERE(an_unknown_tag_fails_only_its_channel),
        EVERYWHERE(the_consumers_of_a_channel_share_its_prefetch),
        EVERYWHERE(a_queue_inherits_no_frame_and_no_record_with_its_number),
        IN_EACH_MODE(queues_come_and_go_without_more_memory, 3),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
