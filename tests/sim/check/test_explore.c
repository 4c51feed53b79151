#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "tests/sim/check/checked.h"
#include "tests/support/assert_properties.h"

static const struct check_options plain;


static void a_world_without_faults_is_explored_to_its_end(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1});
    struct check_result result = checked(&small, &plain);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    assert_null(result.truncated_by);
    assert_no_properties(result.found);
    assert_int_equal(result.trace_count, 0);
    assert_true(result.depth > 10); /* connect twice, consume, publish, fsync, confirm, deliver, work, ack */
    assert_true(result.transitions > result.states - 1);
    check_result_clear(&result);
}

static void two_explorations_count_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    struct check_result one = checked(&small, &plain), other = checked(&small, &plain);
    assert_int_equal(one.states, other.states);
    assert_int_equal(one.transitions, other.transitions);
    assert_int_equal(one.steps_executed, other.steps_executed);
    assert_int_equal(one.bytes, other.bytes);
    check_result_clear(&one);
    check_result_clear(&other);
}

static void executing_every_step_finds_what_remembering_them_finds(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    struct check_result known = checked(&small, &plain);
    struct check_result executed = checked(&small, &(struct check_options){.memo_off = true});
    assert_int_equal(known.states, executed.states);
    assert_int_equal(known.transitions, executed.transitions);
    assert_true(executed.steps_executed > 10 * known.steps_executed);
    check_result_clear(&known);
    check_result_clear(&executed);
}

static void a_budget_of_states_truncates(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .states_max = 100});
    struct check_result result = checked(&small, &plain);
    assert_int_equal(result.verdict, CHECK_TRUNCATED);
    assert_string_equal(result.truncated_by, "states");
    assert_int_equal(result.states, 100);
    check_result_clear(&result);
}

static void a_budget_that_suffices_exactly_completes(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1});
    struct check_result whole = checked(&small, &plain);
    small.scenario.check.states_max = whole.states;
    struct check_result same = checked(&small, &plain);
    assert_int_equal(same.verdict, CHECK_COMPLETE);
    small.scenario.check.states_max = whole.states - 1;
    struct check_result fewer = checked(&small, &plain);
    assert_int_equal(fewer.verdict, CHECK_TRUNCATED);
    check_result_clear(&whole);
    check_result_clear(&same);
    check_result_clear(&fewer);
}

static void a_budget_of_memory_truncates(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .kills = 1, .restarts = 1});
    struct check_result result = checked(&small, &(struct check_options){.memory_max_bytes = 1 << 20});
    assert_int_equal(result.verdict, CHECK_TRUNCATED);
    assert_string_equal(result.truncated_by, "memory");
    check_result_clear(&result);
}

static void rounds_that_fit_the_memory_are_covered(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .disconnects = 1});
    small.scenario.check.faults = small.scenario.check.reorderings = CHECK_IN_ROUNDS;
    struct check_result all = checked(&small, &(struct check_options){.rounds_only = true});
    struct check_result some =
        checked(&small, &(struct check_options){.rounds_only = true, .memory_max_bytes = 4 << 20});
    assert_int_equal(some.verdict, CHECK_TRUNCATED);
    assert_string_equal(some.truncated_by, "memory");
    assert_true(some.bytes < (4 << 20) + (1 << 20)); /* the limit is checked after each 256 expanded states */
    assert_true(some.round_count >= 2 && some.round_count < all.round_count);
    for (uint32_t i = 0; i < some.round_count; i++) {
        assert_int_equal(some.rounds[i].states, all.rounds[i].states);
        assert_int_equal(some.rounds[i].transitions, all.rounds[i].transitions);
    }
    assert_true(some.states > some.rounds[some.round_count - 1].states);
    check_result_clear(&all);
    check_result_clear(&some);
}

/* Every crash image is explored at every point, including the middle of steps. No confirmed message is lost. */
static void crashes_and_power_losses_break_no_promise(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .kills = 1, .restarts = 1, .power_offs = 1});
    struct check_result result = checked(&small, &plain);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    assert_no_properties(result.found);
    assert_true(result.exercised[PROPERTY_DURABILITY] > 0);
    assert_true(result.exercised[PROPERTY_RECOVERY] > 0);
    check_result_clear(&result);
}

/* A case that breaks a property: a consumer reconnects before the node notices the end of the old connection, and gets
 * a later message first. */
static void a_broken_connection_can_turn_the_order_which_is_not_promised_then(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .disconnects = 1});
    small.scenario.check.properties = PROPERTIES(PROPERTY_FIFO);
    struct check_result result = checked(&small, &plain);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    assert_properties(result.found, PROPERTIES(PROPERTY_FIFO));
    check_result_clear(&result);
}

static void a_broken_connection_breaks_no_promise(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .disconnects = 1});
    struct check_result result = checked(&small, &plain);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    assert_no_properties(properties_without(result.found, PROPERTIES(PROPERTY_FIFO)));
    check_result_clear(&result);
}

static void every_property_is_put_to_the_test(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    small.producers[0].messages = small.consumers[0].dedupe_window = 1;
    small.queues[0].delivery_limit = 1;
    small.scenario.producer_count = 2;
    small.producers[1].queue = SCENARIO_UNROUTABLE;
    small.producers[1].mandatory = true;
    struct check_result result = checked(&small, &plain);
    const struct property_set of_clusters = PROPERTIES(
        PROPERTY_SINGLE_LEADER, PROPERTY_DETECTION, PROPERTY_REPLICAS_AGREE, PROPERTY_LEADER_RETURNS,
        PROPERTY_REDUNDANCY_RETURNS, PROPERTY_LOG_MATCHING, PROPERTY_LEADER_COMPLETENESS, PROPERTY_STATE_MACHINE);
    /* Only runs judge the later properties. */
    for (int property = 0; property < PROPERTY_REDELIVERY_CAUSE; property++)
        assert_true(result.exercised[property] > 0 || properties_has(of_clusters, (enum property)property));
    check_result_clear(&result);
}

/* The start has one order without faults. From there on, all orders are explored. */
static void from_a_settled_start_only_what_follows_is_interleaved(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    small.consumers[0].count = 2;
    struct check_result all = checked(&small, &plain);
    small.scenario.check.from = CHECK_FROM_SETTLED;
    struct check_result settled = checked(&small, &plain);
    assert_int_equal(settled.verdict, CHECK_COMPLETE);
    assert_true(settled.states < all.states / 2);
    assert_true(settled.exercised[PROPERTY_DURABILITY] > 0);
    assert_true(settled.exercised[PROPERTY_RECOVERY] > 0);
    check_result_clear(&all);
    check_result_clear(&settled);
}

/* n2 connects first and is refused. If it may not try again, no node serves the queue. This is due to the bound of the
 * check, so it is not a breach. */
static void what_a_bound_keeps_from_happening_is_no_end_to_be_judged(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1});
    small.scenario.check.reconnects = 0;
    small_scenario_cluster(&small, 2);
    small.scenario.consumer_count = 0;
    struct check_result result = checked(&small, &plain);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    assert_no_properties(result.found);
    check_result_clear(&result);
}

/* ---- properties that are not promised ---- */

/* `fsync: never` and a power loss: a confirmed message is lost. */
static void lose_confirmed_messages(struct small_scenario *small)
{
    small_scenario_with(small, (struct scenario_check){.messages = 1, .restarts = 1, .power_offs = 1});
    small->queues[0].fsync = FSYNC_NEVER;
}

static void a_breach_of_what_was_not_promised_is_a_finding(void **state)
{
    (void)state;
    struct small_scenario small;
    lose_confirmed_messages(&small);
    struct check_result result = checked(&small, &plain);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    assert_true(properties_has(result.found, PROPERTY_DURABILITY));
    struct property_set shown = {0};
    for (uint32_t i = 0; i < result.trace_count; i++) {
        assert_false(result.traces[i].stops);
        assert_true(result.traces[i].length > 0);
        properties_join(&shown, result.traces[i].broken);
    }
    assert_properties(shown, result.found);
    check_result_clear(&result);
}

/* The last action is the power loss if the producer had already read the confirm, and otherwise the arrival of the
 * confirm at the producer. */
static void a_trace_to_a_finding_ends_with_what_broke_it(void **state)
{
    (void)state;
    struct small_scenario small;
    lose_confirmed_messages(&small);
    small.scenario.check.properties = PROPERTIES(PROPERTY_DURABILITY);
    struct check_result result = checked(&small, &(struct check_options){.stop_at_finding = true});
    assert_int_equal(result.verdict, CHECK_VIOLATION);
    assert_int_equal(result.trace_count, 1);
    const struct check_trace *trace = &result.traces[0];
    assert_int_equal(trace->property, PROPERTY_DURABILITY);
    const struct action *last = &trace->actions[trace->length - 1];
    assert_true(last->power || (last->kind == ACTION_DELIVER && last->end == 0));
    uint32_t losses = 0;
    for (uint32_t i = 0; i < trace->length; i++)
        losses += trace->actions[i].power;
    assert_int_equal(losses, 1);
    check_result_clear(&result);
}

static void what_the_scenario_expects_counts_as_promised(void **state)
{
    (void)state;
    struct small_scenario small;
    lose_confirmed_messages(&small);
    struct check_result result = checked(&small, &(struct check_options){.expected = PROPERTIES(PROPERTY_DURABILITY)});
    assert_int_equal(result.verdict, CHECK_VIOLATION);
    const struct check_trace *violation = &result.traces[result.trace_count - 1];
    assert_int_equal(violation->property, PROPERTY_DURABILITY);
    assert_true(violation->stops);
    check_result_clear(&result);
}

/* The loss needs a fault, so it does not count as a breach without faults. */
static void a_promise_without_faults_ends_with_the_first_fault(void **state)
{
    (void)state;
    struct small_scenario small;
    lose_confirmed_messages(&small);
    small.scenario.check.faults = small.scenario.check.reorderings = CHECK_IN_ROUNDS;
    struct check_result result =
        checked(&small, &(struct check_options){.expected_without_faults = PROPERTIES(PROPERTY_DURABILITY),
                                                .rounds_only = true});
    assert_true(properties_has(result.found, PROPERTY_DURABILITY));
    assert_int_not_equal(result.verdict, CHECK_VIOLATION);
    check_result_clear(&result);
}

static void a_property_that_is_not_checked_is_not_found(void **state)
{
    (void)state;
    struct small_scenario small;
    lose_confirmed_messages(&small);
    small.scenario.check.properties = PROPERTIES(PROPERTY_FIFO);
    struct check_result result = checked(&small, &plain);
    assert_no_properties(properties_without(result.found, PROPERTIES(PROPERTY_FIFO)));
    check_result_clear(&result);
}

/* ---- choices ---- */

/* A consumer that may reject a processed message instead of acknowledging it. */
static void every_choice_inside_a_step_is_explored(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1});
    small.consumers[0].requeue = false;
    struct check_result never = checked(&small, &plain);
    small.consumers[0].reject_ppm = 10;
    struct check_result perhaps = checked(&small, &plain);
    assert_int_equal(perhaps.verdict, CHECK_COMPLETE);
    assert_true(perhaps.states > never.states);
    check_result_clear(&never);
    check_result_clear(&perhaps);
}

/* ---- the hash ---- */

static void a_full_fingerprint_takes_no_two_states_for_one(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    struct check_result result = checked(&small, &(struct check_options){.exact = true});
    assert_int_equal(result.collisions, 0);
    assert_true(result.omission_probability < 1e-25);
    check_result_clear(&result);
}

static void a_weak_fingerprint_is_noticed(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    struct check_result strong = checked(&small, &plain);
    struct check_result weak = checked(&small, &(struct check_options){.exact = true, .fingerprint_bits = 12});
    assert_true(weak.collisions > 0);
    assert_true(weak.states < strong.states);
    assert_true(weak.omission_probability == 1);
    check_result_clear(&strong);
    check_result_clear(&weak);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_world_without_faults_is_explored_to_its_end),
        cmocka_unit_test(two_explorations_count_the_same),
        cmocka_unit_test(executing_every_step_finds_what_remembering_them_finds),
        cmocka_unit_test(a_budget_of_states_truncates),
        cmocka_unit_test(a_budget_that_suffices_exactly_completes),
        cmocka_unit_test(a_budget_of_memory_truncates),
        cmocka_unit_test(rounds_that_fit_the_memory_are_covered),
        cmocka_unit_test(crashes_and_power_losses_break_no_promise),
        cmocka_unit_test(a_broken_connection_breaks_no_promise),
        cmocka_unit_test(a_broken_connection_can_turn_the_order_which_is_not_promised_then),
        cmocka_unit_test(every_property_is_put_to_the_test),
        cmocka_unit_test(from_a_settled_start_only_what_follows_is_interleaved),
        cmocka_unit_test(what_a_bound_keeps_from_happening_is_no_end_to_be_judged),
        cmocka_unit_test(a_breach_of_what_was_not_promised_is_a_finding),
        cmocka_unit_test(a_trace_to_a_finding_ends_with_what_broke_it),
        cmocka_unit_test(what_the_scenario_expects_counts_as_promised),
        cmocka_unit_test(a_promise_without_faults_ends_with_the_first_fault),
        cmocka_unit_test(a_property_that_is_not_checked_is_not_found),
        cmocka_unit_test(every_choice_inside_a_step_is_explored),
        cmocka_unit_test(a_full_fingerprint_takes_no_two_states_for_one),
        cmocka_unit_test(a_weak_fingerprint_is_noticed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
