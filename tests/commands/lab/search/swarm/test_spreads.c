/* The swarm often draws messages for queues of different modes, with each way of routing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "commands/lab/search/swarm/swarm.h"

static bool mixes_modes(const struct scenario *scenario)
{
    for (uint32_t group = 0; group < scenario->producer_count; group++) {
        const struct scenario_producer *producer = &scenario->producers[group];
        for (uint32_t i = 0; i < producer->further_count; i++) {
            const struct scenario_queue *first = &scenario->queues[producer->queue];
            const struct scenario_queue *other = &scenario->queues[producer->further[i]];
            if (first->replication != other->replication || first->quorum != other->quorum)
                return true;
        }
    }
    return false;
}

static void one_scenario_in_twenty_five_has_messages_for_different_modes(void **state)
{
    (void)state;
    enum { SEEDS = 1000 };
    struct tree_node *fixed = tree_collection(TREE_MAP, (struct place){.line = 1, .column = 1});
    uint32_t mixed = 0, forwards = 0, keeps = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct recipe recipe = recipe_of_seed(seed);
        struct scenario *scenario = swarm_generate(&(struct swarm){.fixed = fixed, .file = "fixed"}, &recipe);
        if (mixes_modes(scenario)) {
            mixed++;
            forwards += scenario->routing == ROUTING_FORWARD;
            keeps += scenario->keeps_clients;
        }
        scenario_free(scenario);
    }
    tree_free(fixed);
    assert_in_range(mixed, SEEDS / 25, SEEDS / 2);
    assert_in_range(forwards, mixed / 5, mixed - mixed / 5);
    assert_in_range(keeps, mixed / 5, mixed - mixed / 5);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(one_scenario_in_twenty_five_has_messages_for_different_modes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
