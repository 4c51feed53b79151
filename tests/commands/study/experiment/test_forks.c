/* A rerun measures the same whether it skips the oracle, resumes from a fork, or is a full run from the start. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "analysis/measures/recorder_copy.h"
#include "commands/lab/search/internal.h"
#include "commands/study/explain/causes/cause_proof.h"
#include "commands/study/explain/explain.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"

enum { EVENTS_MAX = 30000, RERUNS = 6 };

static void assert_same_items(GArray *one, GArray *other)
{
    assert_int_equal(one->len, other->len);
    if (one->len > 0)
        assert_memory_equal(one->data, other->data, array_bytes(one));
}

/* Frees both results. */
static void assert_same_result(const struct scenario *scenario, struct run_result *one, struct run_result *other)
{
    assert_int_equal(one->totals.events, other->totals.events);
    assert_int_equal(one->measures != NULL, other->measures != NULL);
    assert_memory_equal(one->busy, other->busy, scenario->consumer_count * sizeof *one->busy);
    if (one->measures != NULL && other->measures != NULL) {
        assert_int_equal(measures_count(one->measures), measures_count(other->measures));
        for (guint i = 0; i < measures_count(one->measures); i++) {
            const double values[] = {measures_at(one->measures, i).value, measures_at(other->measures, i).value};
            const char *path = measures_at(one->measures, i).path;
            bool same = values[0] == values[1] || (isnan(values[0]) && isnan(values[1]));
            if (!same && !g_str_has_suffix(path, "messages.forgotten")) /* it needs the oracle, which reruns skip */
                fail_msg("seed %" G_GUINT64_FORMAT ": %s is %.17g in one run, and %.17g in the other",
                         (guint64)scenario->seed, path, values[0], values[1]);
        }
        assert_same_items(one->measures->timeline, other->measures->timeline);
    }
    run_result_free(one);
    run_result_free(other);
}

/* With the oracle, and without any code of the reruns. */
static struct run_result *full_run(const struct world_shape *shape, const GArray *occurrences)
{
    struct recorder *recorder = recorder_new(shape->scenario, shape->node_count, shape->client_count);
    struct run_result result = {.busy = g_new0(struct busy_times, shape->scenario->consumer_count)};
    const struct simulator_options options = {.seed = shape->scenario->seed,
                                              .sink = recorder_sink,
                                              .sink_context = recorder,
                                              .occurrences = (const void *)occurrences->data,
                                              .occurrence_count = occurrences->len,
                                              .busy = result.busy};
    struct simulator *sim = simulator_new(shape, &options);
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    result.totals = *simulator_totals(sim);
    result.measures = recorder_measures(recorder, &result.totals);
    simulator_free(sim);
    recorder_free(recorder);
    return g_memdup2(&result, sizeof result);
}

/* Each rerun omits or restores one random fault. Returns how many of them resumed from a fork. */
static guint reruns_compare(const struct scenario *scenario, guint reruns, guint64 bytes)
{
    struct experiment *experiment = experiment_run(scenario, scenario->seed, 1, 1, TRUE);
    const struct world_shape *shape = experiment->shape;
    struct forks forks = {.run = experiment->results->pdata[0], .limits = {.bytes = bytes, .events_between = 1}};
    g_autoptr(GArray) faults = occurrences_of(scenario, forks.run->measures);
    g_autoptr(GRand) random = g_rand_new_with_seed((guint32)scenario->seed);
    guint forked = 0;
    for (guint i = 0; i < reruns && faults->len > 0; i++) {
        g_array_index(faults, struct occurrence, g_rand_int_range(random, 0, (gint32)faults->len)).omitted ^= true;
        guint64 skipped = forks.skipped_events + run_saved_events(forks.run, NS_NEVER);
        assert_same_result(scenario, forks_repeat(&forks, shape, faults, NS_NEVER, NS_NEVER, G_MAXUINT64),
                           full_run(shape, faults));
        forked += forks.skipped_events > skipped;
        int64_t until_ns = (int64_t)(g_rand_double(random) * (double)scenario->duration_ns);
        guint64 events = (guint64)(g_rand_double(random) * (double)forks.run->totals.events);
        assert_same_result(scenario, forks_repeat(&forks, shape, faults, NS_NEVER, until_ns, events),
                           run_repeat(shape, scenario->seed, faults, until_ns, events));
        assert_true(forks.bytes <= bytes);
    }
    forks_clear(&forks);
    experiment_free(experiment);
    return forked;
}

static void reruns_of_random_systems_equal_full_runs(G_GNUC_UNUSED void **state)
{
    struct tree_node *nothing = tree_collection(TREE_MAP, (struct place){.line = 1, .column = 1});
    guint seeds = g_getenv("FULL_SIZE") != NULL ? 200 : 20, forked = 0, lean = 0;
    for (guint seed = 1; seed <= seeds; seed++) {
        const struct recipe recipe = recipe_of_seed(seed);
        struct scenario *scenario = swarm_generate_bare(&(struct swarm){.fixed = nothing, .file = "fixed"}, &recipe);
        scenario->verifies = seed % 8 == 0;
        struct world_shape *shape = failure_shape(scenario);
        struct run_result *full = run_one_short(shape, scenario->seed, EVENTS_MAX);
        if (full != NULL) {
            struct run_result *quick = run_for_measures(shape, scenario->seed, FALSE, G_MAXUINT64);
            lean += !digest_equal(full->totals.fingerprint, quick->totals.fingerprint);
            assert_same_result(scenario, full, quick);
            forked += reruns_compare(scenario, RERUNS, UINT64_C(1) << (19 + seed % 7));
        }
        shape_unref(shape);
    }
    assert_in_range(lean, seeds / 3, seeds);
    assert_in_range(forked, seeds / 5, RERUNS * seeds);
    tree_free(nothing);
}

/* In this system, one worker calls a dependency for a job while another one works on a copy of it. */
static void a_fork_keeps_the_order_of_the_copies_of_a_job(G_GNUC_UNUSED void **state)
{
    struct tree_node *nothing = tree_collection(TREE_MAP, (struct place){.line = 1, .column = 1});
    const struct recipe recipe = recipe_of_seed(387);
    struct scenario *scenario = swarm_generate_bare(&(struct swarm){.fixed = nothing, .file = "fixed"}, &recipe);
    assert_true(reruns_compare(scenario, RERUNS, UINT64_C(1) << 21) > 0);
    scenario_free(scenario);
    tree_free(nothing);
}

static struct scenario *scenario_with(const char *more)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text = g_strconcat("duration: 7s\ncluster: {nodes: 3}\nqueues: {q: {replication: quorum}}\n"
                                        "consumers: {c: {queue: q, prefetch: 5, service: 6ms}}\n",
                                        more, NULL);
    struct scenario *scenario = scenario_load_bytes("forks.yaml", text, strlen(text), NULL, &problems);
    assert_non_null(scenario);
    return scenario;
}

static void forks_follow_a_saved_beginning_if_they_fit(G_GNUC_UNUSED void **state)
{
    struct scenario *scenario = scenario_with(
        "producers: {p: {queue: q, rate: 150/s}}\n"
        "faults: [{at: 3500ms, kill: n1, restart: 1s}, {at: 5s, pause: n2, for: 1s}, {at: 6100ms, kill: n3}]");
    assert_true(reruns_compare(scenario, RERUNS, FORK_LIMITS_USUAL.bytes) > 0);
    assert_int_equal(reruns_compare(scenario, RERUNS, 1000), 0);
    scenario_free(scenario);
}

/* Without the stall, the 40th delivery comes seconds earlier. */
static void a_fault_that_waits_for_an_event_can_move_before_a_fork(G_GNUC_UNUSED void **state)
{
    struct scenario *scenario =
        scenario_with("producers: {p: {queue: q, rate: 20/s}}\n"
                      "faults: [{at: 1s, stall: consumer c, for: 5s}, {at: 4500ms, pause: n2, for: 100ms},"
                      " {when: {event: delivered, nth: 40}, kill: n3}]");
    assert_true(reruns_compare(scenario, 3 * RERUNS, FORK_LIMITS_USUAL.bytes) > 0);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(reruns_of_random_systems_equal_full_runs),
        cmocka_unit_test(a_fork_keeps_the_order_of_the_copies_of_a_job),
        cmocka_unit_test(forks_follow_a_saved_beginning_if_they_fit),
        cmocka_unit_test(a_fault_that_waits_for_an_event_can_move_before_a_fork),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
