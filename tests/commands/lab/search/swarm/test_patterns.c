/* The swarm often draws the patterns of faults and the settings that passive and active replication need. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "commands/lab/search/swarm/swarm.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"
#include "sim/world/event.h"

enum { SEEDS = 600 };

static void scenario_unref(gpointer scenario)
{
    scenario_free(scenario);
}

static int scenarios_draw(void **state)
{
    struct tree_node *fixed = tree_collection(TREE_MAP, (struct place){.line = 1, .column = 1});
    *state = g_ptr_array_new_with_free_func(scenario_unref);
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct recipe recipe = recipe_of_seed(seed);
        g_ptr_array_add(*state, swarm_generate(&(struct swarm){.fixed = fixed, .file = "fixed"}, &recipe));
    }
    tree_free(fixed);
    return 0;
}

static int scenarios_free(void **state)
{
    g_ptr_array_unref(*state);
    return 0;
}

static unsigned scenarios_with(const GPtrArray *scenarios, bool (*has)(const struct scenario *))
{
    unsigned count = 0;
    for (guint i = 0; i < scenarios->len; i++)
        count += has(scenarios->pdata[i]);
    return count;
}

static bool cuts_off_rivals_in_turn(const struct scenario *scenario)
{
    const struct scenario_queue *queue = &scenario->queues[0];
    uint64_t hit = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if ((fault->kind == &fault_cut || fault->kind == &fault_isolate) && !fault->recurring && !fault->when.given)
            hit |= fault->target.nodes;
    }
    return queue->unclean && hit == queue->replicas && (uint32_t)__builtin_popcountll(hit) < scenario->node_count;
}

static void unclean_replicas_with_a_voter_are_cut_off_in_turn(void **state)
{
    assert_in_range(scenarios_with(*state, cuts_off_rivals_in_turn), SEEDS / 100, SEEDS / 10);
}

static bool flaps(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (fault->kind == &fault_cut && fault->recurring && variate_mean(&fault->at) < 100 * NS_PER_MS)
            return true;
    }
    return false;
}

static void links_fail_more_than_ten_times_a_second(void **state)
{
    assert_in_range(scenarios_with(*state, flaps), SEEDS / 100, SEEDS / 5);
}

static bool chases_the_in_sync_set(const struct scenario *scenario)
{
    unsigned faults = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        faults += fault->when.given && fault->when.event == EVENT_IN_SYNC &&
                  (fault->kind == &fault_cut || fault->kind == &fault_disconnect);
    }
    return faults >= 3;
}

static void connections_fail_at_several_changes_of_the_in_sync_set(void **state)
{
    assert_in_range(scenarios_with(*state, chases_the_in_sync_set), SEEDS / 50, SEEDS / 5);
}

static bool has_active_replicas_that_reject(const struct scenario *scenario)
{
    const struct scenario_queue *queue = &scenario->queues[0];
    const struct tree_node *written = tree_get(scenario->source, "queues")->items->pdata[1];
    return queue->replication == REPLICATION_ACTIVE && queue->rules.overflow == OVERFLOW_REJECT &&
           tree_get(written, "confirm-after") != NULL;
}

static void full_active_replicas_meet_the_weaker_confirm_rules(void **state)
{
    assert_in_range(scenarios_with(*state, has_active_replicas_that_reject), SEEDS / 100, SEEDS / 10);
}

static void some_checks_spend_many_states_on_broken_connections_alone(void **state)
{
    (void)state;
    struct tree_node *fixed = tree_collection(TREE_MAP, (struct place){.line = 1, .column = 1});
    unsigned deep = 0;
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct scenario *scenario = swarm_generate_check(&(struct swarm){.fixed = fixed, .file = "fixed"}, seed);
        const struct scenario_check *check = &scenario->check;
        deep += check->states_max >= 300000 && check->kills + check->power_offs + check->suspicions == 0;
        scenario_free(scenario);
    }
    tree_free(fixed);
    assert_in_range(deep, 8, 30);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(unclean_replicas_with_a_voter_are_cut_off_in_turn),
        cmocka_unit_test(links_fail_more_than_ten_times_a_second),
        cmocka_unit_test(connections_fail_at_several_changes_of_the_in_sync_set),
        cmocka_unit_test(full_active_replicas_meet_the_weaker_confirm_rules),
        cmocka_unit_test(some_checks_spend_many_states_on_broken_connections_alone),
    };
    return cmocka_run_group_tests(tests, scenarios_draw, scenarios_free);
}
