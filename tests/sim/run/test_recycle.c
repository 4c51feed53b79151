/* A world in the memory of an earlier one starts like any other. */
#include "sim/world/inside.h"
#include "tests/sim/run/lively.h"

static void is_blank(const struct world *world)
{
    static const uint8_t zeros[1 << 18];
    for (uint32_t part = 0; part < world->shape->part_count; part++) {
        uint64_t bytes = part_block_bytes(world->shape, part);
        assert_int_equal(memcmp(world_block(world, part), zeros, bytes < sizeof zeros ? bytes : sizeof zeros), 0);
    }
}

static struct history_totals totals_of(uint64_t seed, uint32_t nodes, bool recycled)
{
    struct run *run = lively_new(seed);
    if (nodes > 1)
        small_scenario_cluster(&run->small, nodes);
    run_begin(run);
    assert_int_equal(simulator_world(run->sim)->inputs[0].kind != PART_NONE, recycled);
    is_blank(simulator_world(run->sim));
    run_to_the_end(run);
    struct history_totals totals = *simulator_totals(run->sim);
    run_free(run);
    return totals;
}

static void a_run_leaves_nothing_to_the_next_one(void **state)
{
    (void)state;
    for (uint32_t nodes = 1; nodes <= 3; nodes += 2) {
        struct history_totals fresh = totals_of(1, nodes, false);
        for (uint64_t seed = 2; seed < 10; seed++)
            totals_of(seed, nodes, seed > 2); /* only a size that comes twice is kept */
        struct history_totals again = totals_of(1, nodes, true);
        assert_true(digest_equal(fresh.fingerprint, again.fingerprint));
        assert_memory_equal(fresh.exercised, again.exercised, sizeof fresh.exercised);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_run_leaves_nothing_to_the_next_one)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
