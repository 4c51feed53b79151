/* Suspicions in a world and in a check. The model of the two nodes counts these inputs, and is otherwise the broker. */
#include "models/base/check.h"
#include "sim/check/check.h"
#include "tests/sim/world/worlds.h"
#include "tests/support/assert_properties.h"

static struct model listener;
static struct broker_input last;
static unsigned suspected, trusted, lost;
static bool fails_at_trust;

static int listener_step(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs)
{
    last = *in;
    suspected += in->kind == INPUT_SUSPECTED;
    trusted += in->kind == INPUT_TRUSTED;
    lost += in->kind == INPUT_LOST;
    CHECK(!fails_at_trust || in->kind != INPUT_TRUSTED);
    return in->kind == INPUT_SUSPECTED || in->kind == INPUT_TRUSTED ? 0 : broker_step(node, in, ret_outputs);
}

static int two_nodes(void **state)
{
    struct small_world *small = *state = small_world_new();
    struct scenario *scenario = &small->small.scenario;
    small_scenario_cluster(&small->small, 2);
    small_scenario_bound(&small->small, (struct scenario_check){.suspicions = 2});
    scenario->producer_count = scenario->consumer_count = 0;
    scenario->detector = (struct detector_config){.timeout_ns = NS_PER_S, .only_suspects = true};
    scenario->further_detectors[scenario->further_detector_count++].timeout_ns = 9 * NS_PER_S;
    small_world_begin(small, SHAPE_CHECK);
    listener = *small->shape->model;
    listener.step = listener_step;
    listener.facts.takes_suspicions = true;
    small->shape->model = &listener;
    nodes_settle(small);
    suspected = trusted = lost = 0;
    fails_at_trust = false;
    return 0;
}

static int drop(void **state)
{
    small_world_free(*state);
    return 0;
}

static void suspicion_and_trust_alternate_and_name_the_peer(void **state)
{
    struct small_world *small = *state;
    assert_false(may_happen(small, "trust n1 -> n2"));
    happens(small, "suspect n1 -> n2");
    assert_int_equal(last.kind, INPUT_SUSPECTED);
    assert_int_equal(last.value, 1);
    assert_false(may_happen(small, "suspect n1 -> n2"));
    assert_false(may_happen(small, "trust n2 -> n1"));
    struct digest during = world_fingerprint(small->world);
    happens(small, "trust n1 -> n2");
    assert_int_equal(last.kind, INPUT_TRUSTED);
    assert_false(digest_equal(during, world_fingerprint(small->world)));
    assert_int_equal(lost, 0);
}

static void a_suspicion_ends_with_its_connection(void **state)
{
    struct small_world *small = *state;
    happens(small, "suspect n2 -> n1");
    assert_true(world_has_suspicion(small->world));
    assert_false(may_happen(small, "give-up n2 -> n1"));
    happens(small, "hang-up n2 -> n1");
    assert_int_equal(last.kind, INPUT_LOST);
    assert_int_equal(last.flags, 0);
    assert_false(world_has_suspicion(small->world));
    assert_false(may_happen(small, "suspect n1 -> n2")); /* both actions have used the budget */
}

static void a_model_that_does_not_know_suspicions_gets_none(void **state)
{
    listener.facts.takes_suspicions = false;
    happens(*state, "suspect n1 -> n2");
    happens(*state, "trust n1 -> n2");
    assert_int_equal(suspected + trusted, 0);
}

static struct check_result checked_with(struct small_world *small, uint32_t faults, uint32_t reorderings)
{
    struct check_result result;
    small->small.scenario.check.faults = faults;
    small->small.scenario.check.reorderings = reorderings;
    check_run(small->shape, &(struct check_options){.rounds_only = true}, &result);
    return result;
}

static void a_check_explores_both_events(void **state)
{
    struct check_result result = checked_with(*state, 1, 0);
    assert_no_properties(result.found);
    assert_true(suspected > 0 && trusted > 0 && lost > 0);
    check_result_clear(&result);
}

static void a_check_finds_a_bug_at_the_end_of_a_suspicion(void **state)
{
    fails_at_trust = true;
    struct check_result result = checked_with(*state, CHECK_IN_ROUNDS, CHECK_IN_ROUNDS);
    assert_int_equal(result.verdict, CHECK_VIOLATION);
    assert_int_equal(result.traces[0].actions[result.traces[0].length - 1].kind, ACTION_TRUST);
    for (uint32_t i = 0; i < result.round_count; i++) /* in the first round with a fault */
        assert_int_equal(result.rounds[i].faults, 0);
    check_result_clear(&result);
}

#define ON_TWO_NODES(test) cmocka_unit_test_setup_teardown(test, two_nodes, drop)

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_TWO_NODES(suspicion_and_trust_alternate_and_name_the_peer),
        ON_TWO_NODES(a_suspicion_ends_with_its_connection),
        ON_TWO_NODES(a_model_that_does_not_know_suspicions_gets_none),
        ON_TWO_NODES(a_check_explores_both_events),
        ON_TWO_NODES(a_check_finds_a_bug_at_the_end_of_a_suspicion),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
