/* Saved runs and their futures, on the scenarios that the swarm draws. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "commands/lab/search/internal.h"
#include "commands/lab/search/swarm/branches.h"
#include "models/base/units.h"

#define EVENTS_MAX 40000 /* longer runs would take most of the time */

struct trunk {
    struct swarm swarm;
    struct world_shape *shape;
    struct step_sorts sorts;
    struct history_totals totals;
};

static uint64_t seeds_of(uint64_t quick)
{
    return g_getenv("FULL_SIZE") != NULL ? 4 * quick : quick / 2;
}

static struct history_totals totals_of_run(const struct world_shape *shape, struct step_sorts *sorts)
{
    const struct simulator_options options = {.seed = shape->scenario->seed, .sorts = sorts};
    struct simulator *sim = simulator_new(shape, &options);
    simulator_run(sim, NS_NEVER, sorts != NULL ? EVENTS_MAX : 0);
    struct history_totals totals = *simulator_totals(sim);
    simulator_free(sim);
    return totals;
}

/* Calls `visit` for the drawn runs that are short enough. */
static void trunks_visit(uint64_t seeds, void (*visit)(const struct trunk *, void *), void *context)
{
    struct tree_node *nothing = tree_collection(TREE_MAP, (struct place){.line = 1, .column = 1});
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct trunk trunk = {.swarm = {.fixed = nothing, .file = "fixed"}};
        const struct recipe recipe = recipe_of_seed(seed);
        trunk.shape = failure_shape(swarm_generate_bare(&trunk.swarm, &recipe));
        trunk.totals = totals_of_run(trunk.shape, &trunk.sorts);
        if (trunk.totals.events < EVENTS_MAX)
            visit(&trunk, context);
        shape_unref(trunk.shape);
    }
    tree_free(nothing);
}

static void restored_run_compare(const struct trunk *trunk, void *compared)
{
    const struct scenario *scenario = trunk->shape->scenario;
    const struct simulator_options options = {.seed = scenario->seed};
    struct simulator *sim = simulator_new(trunk->shape, &options);
    simulator_run(sim, scenario->duration_ns / 8 * (int64_t)(scenario->seed % 9), 0);
    struct saved_run *saved = simulator_save(sim);
    if (saved == NULL) { /* it exceeds SAVED_BYTES_MAX */
        assert_true(trunk->shape->node_count > REPLICAS_MAX);
        simulator_free(sim);
        return;
    }
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    simulator_restore(sim, saved, &options);
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    if (memcmp(simulator_totals(sim), &trunk->totals, sizeof trunk->totals) != 0)
        fail_msg("the restored run of seed %" G_GUINT64_FORMAT " differs", scenario->seed);
    ++*(uint64_t *)compared;
    saved_run_free(saved);
    simulator_free(sim);
}

static void a_restored_run_has_the_fingerprint_and_the_verdicts_of_the_run_from_its_start(void **state)
{
    uint64_t compared = 0;
    (void)state;
    trunks_visit(seeds_of(100), restored_run_compare, &compared);
    assert_in_range(compared, seeds_of(80), seeds_of(100));
}

/* A shape leaves out what cannot act, such as a retention beyond the end of the run, or the wait of a trim for a
 * power loss that cannot happen. With few messages, the size at which a log is trimmed follows the number of faults. */
static bool actors_are_alike(const struct world_shape *one, const struct world_shape *other)
{
    return memcmp(one->queue, other->queue, scenario_queue_total(one->scenario) * sizeof *one->queue) == 0 &&
           memcmp(one->client, other->client, one->client_count * sizeof *one->client) == 0 &&
           one->counts_crashes == other->counts_crashes && one->broker[0].trim_wait == other->broker[0].trim_wait &&
           one->oracle.log_slack_bytes == other->oracle.log_slack_bytes;
}

/* The stem goes on after each future, so a later one would show what an earlier one has left behind. */
static void futures_compare(const struct trunk *trunk, void *compared)
{
    struct branches *branches = branches_generate(&trunk->swarm, trunk->shape, &trunk->sorts);
    if (branches == NULL) /* nothing happens after its start */
        return;
    struct world_shape *stem = shape_new(branches->stem, SHAPE_RUN);
    const struct simulator_options options = {
        .seed = branches->stem->seed, .branch_faults = branches->stem->fault_count - branches->trunk->fault_count};
    struct simulator *sim = simulator_new(stem, &options);
    if (actors_are_alike(stem, trunk->shape)) {
        struct simulator *whole = simulator_new(stem, &options);
        simulator_run(whole, NS_NEVER, 0);
        assert_true(digest_equal(simulator_totals(whole)->fingerprint, trunk->totals.fingerprint));
        simulator_free(whole);
    }
    for (guint number = options.seed % 8; number < branches->futures->len; number += 8) {
        const struct future *future = &g_array_index(branches->futures, struct future, number);
        simulator_run(sim, future->moment_ns, 0);
        struct saved_run *saved = simulator_save(sim);
        assert_true(saved != NULL || stem->node_count > REPLICAS_MAX);
        if (saved == NULL)
            break;
        simulator_branch(sim, future->branch);
        assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
        struct scenario *scenario = future_scenario(branches, number);
        assert_non_null(scenario);
        struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
        bool alike = actors_are_alike(stem, shape);
        if (alike && !digest_equal(totals_of_run(shape, NULL).fingerprint, simulator_totals(sim)->fingerprint))
            fail_msg("future %u of seed %" G_GUINT64_FORMAT " differs from its scenario", number, options.seed);
        *(uint64_t *)compared += alike;
        shape_unref(shape);
        simulator_restore(sim, saved, &options);
        saved_run_free(saved);
    }
    simulator_free(sim);
    shape_free(stem);
    branches_free(branches);
}

static void a_stem_repeats_its_trunk_and_a_future_its_ordinary_scenario(void **state)
{
    uint64_t compared = 0;
    (void)state;
    trunks_visit(seeds_of(50), futures_compare, &compared);
    assert_in_range(compared, seeds_of(100), seeds_of(150));
}

static struct scenario *scenario_of(const char *yaml)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("saved", yaml, strlen(yaml), NULL, &problems);
    assert_non_null(scenario);
    return scenario;
}

static void a_run_is_not_saved_beyond_the_limit_of_memory(void **state)
{
    struct world_shape *shape = shape_new(
        scenario_of(
            "{cluster: {nodes: 16}, queues: {q: {replication: passive}}, producers: {p: {queue: q, rate: 2000/s}}}"),
        SHAPE_RUN);
    struct simulator *sim = simulator_new(shape, &(struct simulator_options){.seed = 1});
    (void)state;
    assert_true(simulator_can_save(sim));
    while (simulator_can_save(sim))
        assert_int_equal(simulator_run(sim, NS_NEVER, 20000), SIMULATOR_RUNNING);
    assert_null(simulator_save(sim));
    simulator_free(sim);
    shape_unref(shape);
}

static void an_idle_run_ends_early_but_not_while_a_message_waits_for_a_timeout(void **state)
{
    const char *const faults[] = {"", "{at: 900ms, power-off: n1, restart: 1ms}"};
    int64_t ended_s[2];
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        g_autofree char *yaml = g_strdup_printf(
            "{duration: 1s, drain: {for: 200s}, cluster: {client-detector: {timeout: 10s}}, queues: {q: {}}, producers:"
            " {p: {queue: q, rate: 50/s}}, consumers: {c: {queue: q, prefetch: 1, service: 30ms}}, faults: [%s]}",
            faults[i]);
        struct world_shape *shape = failure_shape(scenario_of(yaml));
        struct run_result *early = run_one_searched(shape, 1, G_MAXUINT64, true, NULL);
        struct run_result *whole = run_one_searched(shape, 1, G_MAXUINT64, false, NULL);
        assert_true(result_value(early, "messages.consumed") == result_value(whole, "messages.consumed"));
        assert_int_equal(whole->totals.simulated_ns, 201 * NS_PER_S);
        ended_s[i] = early->totals.simulated_ns / NS_PER_S;
        run_result_free(early);
        run_result_free(whole);
        shape_unref(shape);
    }
    assert_int_equal(ended_s[0], 1);
    assert_in_range(ended_s[1], 1, 100);
}

static void a_run_with_a_group_ends_early_but_not_while_records_are_unread(void **state)
{
    struct world_shape *shape = failure_shape(
        scenario_of("{duration: 2s, drain: {for: 200s}, queues: {q: {kind: log}}, producers: {p: {queue: q, rate: "
                    "20/s}}, consumers:"
                    " {c: {queue: q, session-timeout: 20s}}, faults: [{at: 1s, kill: consumer c, restart: 100ms}]}"));
    (void)state;
    struct run_result *early = run_one_searched(shape, 1, G_MAXUINT64, true, NULL);
    assert_in_range(early->totals.simulated_ns / NS_PER_S, 20, 30);
    assert_true(result_value(early, "messages.consumed") == result_value(early, "messages.attempted"));
    run_result_free(early);
    shape_unref(shape);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_restored_run_has_the_fingerprint_and_the_verdicts_of_the_run_from_its_start),
        cmocka_unit_test(a_stem_repeats_its_trunk_and_a_future_its_ordinary_scenario),
        cmocka_unit_test(a_run_is_not_saved_beyond_the_limit_of_memory),
        cmocka_unit_test(an_idle_run_ends_early_but_not_while_a_message_waits_for_a_timeout),
        cmocka_unit_test(a_run_with_a_group_ends_early_but_not_while_records_are_unread),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
