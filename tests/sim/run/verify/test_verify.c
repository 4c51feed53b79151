/* The key cluster.verify: nodes. */
#include "models/broker/broker_block.h"
#include "sim/world/inside.h"
#include "tests/sim/run/lively.h"

static struct run *verified_new(uint64_t seed, bool verifies)
{
    struct run *run = lively_new(seed);
    run->small.scenario.verifies = verifies;
    run_begin(run);
    return run;
}

static void verification_changes_no_event(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 5; seed++) {
        struct run *plain = verified_new(seed, false), *verified = verified_new(seed, true);
        run_to_the_end(plain);
        run_to_the_end(verified);
        assert_true(
            digest_equal(simulator_totals(plain->sim)->fingerprint, simulator_totals(verified->sim)->fingerprint));
        run_free(plain);
        run_free(verified);
    }
}

/* The fact that fails after `spoil` has changed the node; NULL: the run ends as usual. */
static const char *failure_after(void (*spoil)(struct node *node), bool verifies)
{
    struct run *run = lively_new(1);
    run->small.scenario.verifies = verifies;
    run->small.scenario.fault_count = 0;
    run_begin(run);
    run_until(run, 100 * MS);
    spoil(actor_core(world_block(simulator_world(run->sim), 0)));
    simulator_run(run->sim, 10 * S, 0);
    const char *fact = simulator_check(run->sim) != NULL ? simulator_check(run->sim)->fact : NULL;
    run_free(run);
    return fact;
}

static void leak_an_object(struct node *node)
{
    arena_take(&node->pool.arena, 1);
}

static void count_a_message_twice(struct node *node)
{
    node->pool.messages++;
}

static void count_a_failure(struct node *node)
{
    queue_at(node, 0)->failed++;
}

static void only_a_verified_run_notices_a_leak_or_a_wrong_counter(void **state)
{
    (void)state;
    assert_null(failure_after(leak_an_object, false));
    assert_non_null(strstr(failure_after(leak_an_object, true), "reachable_units"));
    assert_null(failure_after(count_a_message_twice, false));
    assert_non_null(strstr(failure_after(count_a_message_twice, true), "pool.messages"));
    assert_non_null(strstr(failure_after(count_a_failure, true), "queue->failed"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(verification_changes_no_event),
        cmocka_unit_test(only_a_verified_run_notices_a_leak_or_a_wrong_counter),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
