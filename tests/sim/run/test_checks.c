/* A CHECK that fails during a run ends this run, but not the program. */
#include "models/base/check.h"
#include "runs.h"

static void check_is_before(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                            const struct world_effects *effects)
{
    (void)action;
    (void)world;
    (void)effects;
    int64_t end_ns = *(const int64_t *)context;
    CHECK(time_ns < end_ns);
}

static void a_failed_check_ends_the_run_at_its_time_and_is_reported(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    struct world_shape *shape = shape_new(&small.scenario, SHAPE_RUN);
    int64_t end_ns = 100 * MS;
    struct simulator *sim = simulator_new(
        shape, &(struct simulator_options){.seed = 1, .applied = check_is_before, .applied_context = &end_ns});
    assert_int_equal(simulator_run(sim, 50 * MS, 0), SIMULATOR_RUNNING);
    assert_null(simulator_check(sim));
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_BROKEN);
    assert_string_equal(simulator_check(sim)->fact, "time_ns < end_ns");
    assert_in_range(simulator_now(sim), end_ns, end_ns + 50 * MS);
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_BROKEN);
    simulator_free(sim);
    shape_free(shape);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_failed_check_ends_the_run_at_its_time_and_is_reported),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
