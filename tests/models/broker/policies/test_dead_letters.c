/* Dead letters, at most and at least once. */
#include "tests/models/broker/policy_cluster.h"

static void each_reason_but_a_purge_makes_a_dead_letter(void **state)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){.dead_letters = DEAD_LETTERS_AT_MOST_ONCE,
                                                                          .has_ttl = 1,
                                                                          .ttl_ns = NS_PER_MS,
                                                                          .has_max_length = 1,
                                                                          .max_length = 1});
    config.queue[WORK].delivery_limit = 1;
    struct lab *lab = lab_begin(*state, config);
    fills(lab, 2);
    assert_int_equal(lab->last[OBSERVE_DEAD_LETTERED].reason, REMOVAL_OVERFLOW);
    ms_pass(lab, 1);
    assert_int_equal(lab->last[OBSERVE_DEAD_LETTERED].reason, REMOVAL_EXPIRED);
    fills(lab, 1);
    asks(lab, OTHER, (struct frame){.kind = FRAME_PURGE});
    subscribes(lab, CONSUMER, WORK, 0);
    fills(lab, 2);
    answers(lab, CONSUMER, 1, FRAME_NEGATIVE);
    assert_int_equal(lab->last[OBSERVE_DEAD_LETTERED].reason, REMOVAL_REJECTED);
    answers(lab, CONSUMER, 2, REQUEUE);
    answers(lab, CONSUMER, 3, REQUEUE);
    assert_int_equal(lab->last[OBSERVE_DEAD_LETTERED].reason, REMOVAL_EXHAUSTED);
    ms_pass(lab, 5);
    subscribes(lab, OTHER, DEAD, 0);
    assert_int_equal(has_got(lab, OTHER, "1245").message.deaths, 1);
}

static void a_rejected_publish_can_become_a_dead_letter(void **state)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.dead_letters = DEAD_LETTERS_AT_MOST_ONCE,
                                                           .has_max_length = 1,
                                                           .overflow = OVERFLOW_REJECT_DEAD_LETTER});
    assert_false(is_accepted(lab, next_publish(lab)));
    assert_int_equal(length_of(lab, DEAD), 1);
}

static void dead_letters_reach_another_node_although_clients_are_redirected(void **state)
{
    struct broker_config config =
        lab_config(*state, (struct queue_rules){.dead_letters = DEAD_LETTERS_AT_LEAST_ONCE, .has_ttl = 1});
    config.queue[WORK].forwards = config.queue[DEAD].forwards = 0;
    struct lab *lab = lab_begin(*state, config);
    fills(lab, 2);
    assert_int_equal(broker_queue_view(lab->cluster->node[1].node, DEAD).ready, 2);
    subscribes(lab, OTHER, DEAD, 0);
    hears(lab, OTHER, FRAME_NOT_LEADER);
}

static void a_retry_queue_returns_rejected_messages_but_a_cycle_of_expiries_ends(void **state)
{
    struct broker_config config = lab_config(
        *state, (struct queue_rules){.dead_letters = DEAD_LETTERS_AT_MOST_ONCE, .has_ttl = 1, .ttl_ns = 5 * NS_PER_MS});
    config.queue[DEAD].rules = config.queue[WORK].rules;
    struct lab *lab = lab_begin(*state, config);
    subscribes(lab, CONSUMER, WORK, 1);
    fills(lab, 1);
    for (uint64_t round = 0; round < 3; round++) {
        assert_int_equal(has_got(lab, CONSUMER, "1").message.deaths, 2 * round);
        answers(lab, CONSUMER, round + 1, FRAME_NEGATIVE);
        ms_pass(lab, 4);
        has_got(lab, CONSUMER, "");
        ms_pass(lab, 1);
    }
    fills(lab, 1);
    ms_pass(lab, 10);
    assert_int_equal(lab->last[OBSERVE_DEAD_END].tag, DEAD_END_CYCLE);
    assert_int_equal(length_of(lab, WORK) + length_of(lab, DEAD), 0);
}

/* The leader of WORK dies while the dead letter of a rejected message is on its way. */
static struct lab *dead_letter_meets_a_crash(void **state, uint8_t strategy)
{
    struct lab *lab = lab_with(state, (struct queue_rules){.dead_letters = strategy});
    fills(lab, 1);
    subscribes(lab, CONSUMER, WORK, 0);
    has_got(lab, CONSUMER, "1");
    lab->cluster->apart[1][0] = true;
    answers(lab, CONSUMER, 1, FRAME_NEGATIVE);
    assert_int_equal(lab->count[OBSERVE_DEAD_LETTERED], 1);
    cluster_break(lab->cluster, 0, 1);
    cluster_crash(lab->cluster, 0);
    lab->cluster->apart[1][0] = false;
    all_recover(lab);
    has_got(lab, CONSUMER, "");
    return lab;
}

static void at_most_once_a_crash_loses_the_dead_letter(void **state)
{
    assert_int_equal(length_of(dead_letter_meets_a_crash(state, DEAD_LETTERS_AT_MOST_ONCE), DEAD), 0);
}

static void at_least_once_the_next_leader_publishes_it_again(void **state)
{
    struct lab *lab = dead_letter_meets_a_crash(state, DEAD_LETTERS_AT_LEAST_ONCE);
    assert_int_equal(length_of(lab, DEAD), 1);
    assert_int_equal(lab->last[OBSERVE_DROPPED].reason, REMOVAL_PASSED_ON);
}

static void dead_letters_wait_for_room_in_their_target_and_fill_their_source(void **state)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){.dead_letters = DEAD_LETTERS_AT_LEAST_ONCE,
                                                                          .has_ttl = 1,
                                                                          .has_max_length = 1,
                                                                          .max_length = 2,
                                                                          .overflow = OVERFLOW_REJECT,
                                                                          .dead_letter_retry_ns = 10 * NS_PER_MS});
    config.queue[DEAD].rules = (struct queue_rules){.has_max_length = 1, .max_length = 1, .overflow = OVERFLOW_REJECT};
    struct lab *lab = lab_begin(*state, config);
    fills(lab, lab->mode == QUORUM ? 5 : 3);
    assert_false(is_accepted(lab, next_publish(lab)));
    subscribes(lab, OTHER, DEAD, 0);
    ms_pass(lab, 9);
    has_got(lab, OTHER, lab->mode == QUORUM ? "12" : "1");
    ms_pass(lab, 1);
    has_got(lab, OTHER, lab->mode == QUORUM ? "345" : "23");
    fills(lab, 1);
}

static void the_host_routes_a_dead_letter_that_has_no_turn(void **state)
{
    struct broker_config config =
        lab_config(*state, (struct queue_rules){.dead_letters = DEAD_LETTERS_AT_LEAST_ONCE, .has_ttl = 1});
    config.dead_routes = (struct dead_routes){0};
    struct lab *lab = lab_begin(*state, config);
    fills(lab, 1);
    const struct observation *seen = &lab->last[OBSERVE_DEAD_LETTERED];
    struct frame letter = {.queue = WORK, .term = seen->tag, .tag = seen->value, .message = host_message(DEAD, 7)};
    letter.flags = FRAME_NEGATIVE;
    assert_int_equal(lab->count[OBSERVE_DROPPED], 0);
    cluster_step(lab->cluster, 0, (struct broker_input){.kind = INPUT_DEAD_LETTER, .frame = letter});
    subscribes(lab, OTHER, DEAD, 0);
    has_got(lab, OTHER, "7");
    assert_int_equal(lab->last[OBSERVE_DEAD_END].tag, DEAD_END_CYCLE);
    assert_int_equal(lab->count[OBSERVE_DROPPED], 1);
}

static void a_death_and_its_reason_survive_the_restart_of_all_nodes(void **state)
{
    struct broker_config config = lab_config(*state, (struct queue_rules){.dead_letters = DEAD_LETTERS_AT_LEAST_ONCE});
    config.dead_routes = (struct dead_routes){0}; /* and the host does not answer */
    config.queue[WORK].delivery_limit = 1;
    struct lab *lab = lab_begin(*state, config);
    fills(lab, 1);
    subscribes(lab, CONSUMER, WORK, 0);
    answers(lab, CONSUMER, 1, REQUEUE);
    answers(lab, CONSUMER, 2, REQUEUE);
    all_restart(lab);
    assert_int_equal(length_of(lab, WORK), 0);
    assert_int_equal(lab->count[OBSERVE_DEAD_LETTERED], 2);
    assert_int_equal(lab->last[OBSERVE_DEAD_LETTERED].reason, REMOVAL_EXHAUSTED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        EVERYWHERE(each_reason_but_a_purge_makes_a_dead_letter),
        LAB(a_rejected_publish_can_become_a_dead_letter, SINGLE, 0),
        LAB(a_rejected_publish_can_become_a_dead_letter, PASSIVE, 3),
        IN_EACH_MODE(dead_letters_reach_another_node_although_clients_are_redirected, 0),
        IN_EACH_MODE(a_retry_queue_returns_rejected_messages_but_a_cycle_of_expiries_ends, 3),
        LAB(at_most_once_a_crash_loses_the_dead_letter, QUORUM, 3),
        LAB(at_least_once_the_next_leader_publishes_it_again, QUORUM, 3),
        IN_EACH_MODE(dead_letters_wait_for_room_in_their_target_and_fill_their_source, 3),
        IN_EACH_MODE(the_host_routes_a_dead_letter_that_has_no_turn, 3),
        LAB(a_death_and_its_reason_survive_the_restart_of_all_nodes, QUORUM, 3),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
