/* The internal sizes of a node take effect, and a step reports its marks on the tape. */
#include "cluster_host.h"
#include "models/broker/broker_block.h"

static struct broker_config quorum_with(struct core_sizes sizes)
{
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_MAJORITY);
    config.forwards = config.queue[0].forwards = 1;
    config.sizes = sizes;
    return config;
}

/* Node 1 steps on a publish. The outputs go nowhere. */
static uint64_t marks_of_publish(struct cluster *cluster, uint64_t tag)
{
    struct tape tape;
    struct broker_output outputs[OUTPUTS_MAX];
    tape_draw(&tape, 1);
    struct frame frame = {.kind = FRAME_PUBLISH, .tag = tag, .message = host_message(0, tag)};
    struct broker_input in = {.kind = INPUT_FRAME, .frame = frame, .tape = &tape};
    broker_step(cluster->node[1].node, &in, outputs);
    return tape.marks;
}

static void only_the_step_that_reaches_the_forwarding_limit_has_its_mark(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_new(quorum_with((struct core_sizes){.forwarded = 2}));
    cluster_open(cluster, 1, 0);
    assert_int_equal(marks_of_publish(cluster, 1), 0);
    assert_int_equal(marks_of_publish(cluster, 2), UINT64_C(1) << MARK_PUBLISHER_STOPPED);
    assert_int_equal(cluster->node[1].node->marks.words[0], 0);
    assert_int_equal(marks_of_publish(cluster, 3), 0);
    cluster_free(cluster);
}

static void a_step_delivers_no_more_than_its_work_permits(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_messages(quorum_with((struct core_sizes){.step_work = 3}), 10);
    cluster_open(cluster, 0, 1);
    cluster_consume(cluster, 0, 1, 0);
    assert_int_equal(cluster_view(cluster, 0).unacknowledged, 3);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, 0).unacknowledged, 10);
    cluster_free(cluster);
}

/* Otherwise the voters of a long queue stand themselves, and no election ever ends. */
static void an_election_takes_no_steps_for_the_messages(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_messages(quorum_with((struct core_sizes){.step_work = 2}), 100);
    cluster_crash(cluster, 0);
    cluster_run(cluster);
    cluster_fire(cluster, 1, BROKER_TIMER_ELECTION);
    uint64_t steps = cluster->steps;
    cluster_run(cluster);
    assert_true(cluster->steps - steps < 100 / 2);
    assert_int_equal(cluster_view(cluster, 1).role, ROLE_PRIMARY);
    cluster_free(cluster);
}

static void a_multiple_acknowledgement_counts_although_its_relayed_client_leaves_at_once(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_messages(quorum_with((struct core_sizes){.step_work = 2}), 20);
    cluster_open(cluster, 1, 1);
    cluster_consume(cluster, 1, 1, 0);
    cluster_run(cluster);
    cluster_open(cluster, 0, 1);
    cluster_consume(cluster, 0, 1, 0);
    cluster_say(cluster, 1, 1, (struct frame){.kind = FRAME_ACK, .flags = FRAME_MULTIPLE, .tag = 19});
    cluster_step(cluster, 1, (struct broker_input){.kind = INPUT_LOST, .connection = 1});
    cluster_run(cluster);
    assert_int_equal(cluster_take(cluster, 0, 1).message.sequence, 20);
    cluster_expect_nothing(cluster, 0, 1);
    cluster_free(cluster);
}

static bool ten_settled_messages_are_trimmed(uint32_t slack_bytes)
{
    struct cluster *cluster =
        cluster_with_messages(quorum_with((struct core_sizes){.log_slack_bytes = slack_bytes}), 10);
    cluster_open(cluster, 0, 1);
    cluster_consume(cluster, 0, 1, 0);
    cluster_run(cluster);
    cluster_say(cluster, 0, 1, (struct frame){.kind = FRAME_ACK, .flags = FRAME_MULTIPLE, .tag = 10});
    cluster_publish(cluster, 0, 0, 11); /* removals are committed with the next entry */
    cluster_run(cluster);
    bool trimmed = cluster->node[0].start > 0;
    cluster_free(cluster);
    return trimmed;
}

static void the_slack_decides_when_a_log_is_trimmed(void **state)
{
    (void)state;
    assert_true(ten_settled_messages_are_trimmed(256));
    assert_false(ten_settled_messages_are_trimmed(4096));
}

static void each_mark_has_a_description_and_a_name_of_its_own(void **state)
{
    (void)state;
    for (int mark = 0; mark < MARK_COUNT; mark++) {
        assert_non_null(mark_rows[mark].help);
        for (int other = 0; other < mark; other++)
            assert_string_not_equal(mark_rows[mark].name, mark_rows[other].name);
    }
}

/* Returns the memory of the leader afterwards. */
static uint64_t bytes_after(struct cluster *cluster, uint64_t first, uint64_t last)
{
    for (uint64_t sequence = first; sequence <= last; sequence++) {
        cluster_publish(cluster, 0, 0, sequence);
        cluster_run(cluster);
    }
    assert_int_equal(cluster_view(cluster, 0).ready, last);
    return arena_used_bytes(&cluster->node[0].node->pool.arena);
}

static void a_waiting_message_takes_at_most_100_bytes_in_each_mode(void **state)
{
    (void)state;
    for (int mode = 0; mode < 3; mode++) {
        struct broker_config config = cluster_config(3, 3, mode == 2 ? CONFIRM_AFTER_MAJORITY : CONFIRM_AFTER_ALL);
        config.queue[0].replication = mode == 0 ? REPLICATION_NONE : REPLICATION_PASSIVE;
        struct cluster *cluster = cluster_with_messages(config, 0);
        uint64_t before = bytes_after(cluster, 1, 100);
        assert_in_range(bytes_after(cluster, 101, 500) - before, 1, 400 * 100);
        cluster_free(cluster);
    }
}

/* If a rejection got lost, the next session would take a later publish for the rejected one. */
static void a_full_quorum_leader_ends_the_session_instead_of_rejecting(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_messages(quorum_with((struct core_sizes){0}), 2);
    cluster->node[0].node->pool.messages_max = 2;
    cluster_open(cluster, 1, 0);
    cluster_publish(cluster, 1, 0, 3);
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 1, 0);
    cluster->node[0].node->pool.messages_max = CLUSTER_MESSAGES;
    cluster_reconnect(cluster);
    cluster_expect_confirm(cluster, 1, 0, 3);
    assert_int_equal(cluster->node[0].held[3], 1);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_the_step_that_reaches_the_forwarding_limit_has_its_mark),
        cmocka_unit_test(a_step_delivers_no_more_than_its_work_permits),
        cmocka_unit_test(an_election_takes_no_steps_for_the_messages),
        cmocka_unit_test(a_multiple_acknowledgement_counts_although_its_relayed_client_leaves_at_once),
        cmocka_unit_test(the_slack_decides_when_a_log_is_trimmed),
        cmocka_unit_test(a_waiting_message_takes_at_most_100_bytes_in_each_mode),
        cmocka_unit_test(a_full_quorum_leader_ends_the_session_instead_of_rejecting),
        cmocka_unit_test(each_mark_has_a_description_and_a_name_of_its_own),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
