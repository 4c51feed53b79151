/* A repetition without one occurrence of a fault changes nothing else about the faults. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "analysis/measures/series/timeline.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/explain/causes/cause_proof.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"

/* With `verify`, a repetition has a fingerprint. */
static const char cluster[] = "duration: 10s\n"
                              "cluster: {nodes: 3, verify: true}\n"
                              "queues: {q: {replication: passive}}\n"
                              "producers: {p: {queue: q, every: 50ms}}\n"
                              "consumers: {c: {queue: q, count: 2, service: 10ms}}\n";

/* The times and the targets of these do not depend on the state of the cluster. */
static const char *const drawn_faults[] = {
    "faults: [{chaos: {rate: 2/s, duration: exponential(500ms), quiet: 200ms}}]",
    "faults: [{failures: {mtbf: 2s, mttr: 500ms}}]",
    "faults: [{every: 1s, pause: n2, for: uniform(500ms..2500ms)}, {every: 2s, disconnect: consumer c}]",
    "faults: [{every: 4s, rolling-restart: all, how: kill, restart: 200ms, gap: 300ms}]",
};

struct first_run {
    struct scenario *scenario;
    struct world_shape *shape;
    struct run_result *result;
    GArray *occurrences;
};

static struct first_run first_run(const char *faults, guint64 seed)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text = g_strconcat(cluster, faults, NULL);
    struct first_run run = {.scenario = scenario_load_bytes("faults.yaml", text, strlen(text), NULL, &problems)};
    assert_non_null(run.scenario);
    run.shape = shape_new(run.scenario, SHAPE_RUN);
    run.result = run_one_bounded(run.shape, seed, G_MAXUINT64);
    run.occurrences = occurrences_of(run.scenario, run.result->measures);
    assert_true(run.occurrences->len >= 2);
    return run;
}

static void first_run_clear(struct first_run *run)
{
    g_array_unref(run->occurrences);
    run_result_free(run->result);
    shape_free(run->shape);
    scenario_free(run->scenario);
}

static struct run_result *repeated(const struct first_run *run)
{
    return run_repeat(run->shape, run->result->seed, run->occurrences, NS_NEVER, G_MAXUINT64);
}

static void assert_same_events(const char *faults, guint64 seed)
{
    struct first_run run = first_run(faults, seed);
    struct run_result *again = repeated(&run);
    assert_memory_equal(&again->totals.fingerprint, &run.result->totals.fingerprint, sizeof(struct digest));
    run_result_free(again);
    first_run_clear(&run);
}

static void a_repetition_that_omits_nothing_has_the_same_events(void **state)
{
    (void)state;
    for (guint64 seed = 1; seed <= 5; seed++) {
        for (size_t i = 0; i < G_N_ELEMENTS(drawn_faults); i++)
            assert_same_events(drawn_faults[i], seed);
        assert_same_events("faults: [{at: 2s, power-off: leader of q, restart: 3s}, "
                           "{when: {event: elected}, after: 10ms, kill: leader of q, restart: 1s}]",
                           seed);
    }
}

static void assert_other_spans_stay(const struct first_run *run, struct occurrence *omitted)
{
    omitted->omitted = true;
    struct run_result *again = repeated(run);
    omitted->omitted = false;
    const GArray *before = run->result->measures->fault_spans, *after = again->measures->fault_spans;
    guint kept = 0;
    for (guint i = 0; i < before->len; i++) {
        const struct fault_span *span = &g_array_index(before, struct fault_span, i);
        if (span->fault == omitted->fault && span->begin_ns >= omitted->begin_ns && span->end_ns <= omitted->end_ns)
            continue;
        assert_true(kept < after->len);
        const struct fault_span *same = &g_array_index(after, struct fault_span, kept++);
        assert_int_equal(same->fault, span->fault);
        assert_int_equal(same->begin_ns, span->begin_ns);
        assert_int_equal(same->end_ns, span->end_ns);
        assert_memory_equal(same->targets, span->targets, sizeof span->targets);
    }
    assert_int_equal(after->len, kept);
    assert_true(kept < before->len);
    run_result_free(again);
}

static void the_other_occurrences_keep_their_times_and_targets(void **state)
{
    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(drawn_faults); i++) {
        struct first_run run = first_run(drawn_faults[i], 1);
        for (guint at = 0; at < run.occurrences->len; at++)
            assert_other_spans_stay(&run, &g_array_index(run.occurrences, struct occurrence, at));
        first_run_clear(&run);
    }
}

static void a_repetition_stops_at_its_time_and_has_no_measures_if_its_events_run_out(void **state)
{
    (void)state;
    struct first_run run = first_run(drawn_faults[0], 1);
    struct run_result *early = run_repeat(run.shape, 1, run.occurrences, G_GINT64_CONSTANT(2525000000), G_MAXUINT64);
    struct run_result *censored = run_repeat(run.shape, 1, run.occurrences, NS_NEVER, 100);
    assert_int_equal((int)result_value(early, "messages.attempted"), 50);
    assert_null(censored->measures);
    run_result_free(early);
    run_result_free(censored);
    first_run_clear(&run);
}

static void only_a_complete_run_with_all_faults_counts_for_a_bound(G_GNUC_UNUSED void **state)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text = g_strconcat(cluster, "faults: [{at: 1ms, pause: n2, for: 1ms}]", NULL);
    struct scenario *scenario = scenario_load_bytes("bound.yaml", text, strlen(text), NULL, &problems);
    struct experiment *experiment = experiment_new(scenario);
    const guint64 events[] = {0, 1000, G_MAXUINT64}; /* before the fault, after it, and to the end */
    for (size_t i = 0; i < G_N_ELEMENTS(events); i++)
        g_ptr_array_add(experiment->results, run_one_bounded(experiment->shape, 1, events[i]));
    struct injected_faults injected = injected_of(experiment);
    assert_int_equal(injected.runs, 3);
    assert_int_equal(injected.any, 2);
    assert_int_equal(injected.counted, 1);
    injected_clear(&injected);
    experiment_free(experiment);
    scenario_free(scenario);
}

static void only_a_long_run_has_a_strict_budget_and_no_rerun_exceeds_it(G_GNUC_UNUSED void **state)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("long.yaml", cluster, strlen(cluster), NULL, &problems);
    struct experiment *experiment = experiment_new(scenario);
    struct run_result *run = run_one_bounded(experiment->shape, 1, 0);
    g_ptr_array_add(experiment->results, run);
    run->totals.events = LONG_RUN_EVENTS;
    struct trials trials = {scenario, .shape = experiment->shape};
    trials_budget_of_run(&trials, experiment, 0);
    assert_int_equal(trials.multiple, 0);
    assert_true(trials.left > 8 * LONG_RUN_EVENTS);
    run->totals.events = 10000000;
    trials_budget_of_run(&trials, experiment, 0);
    assert_int_equal(trials.left + SLICE_EVENTS, 10000000);
    assert_true(trials_afford(&trials, 6e6));
    trials_charge(&trials, 6000000);
    assert_true(trials_afford(&trials, 3e6));
    assert_false(trials.cut_short);
    assert_null(trial_measure(&trials, (struct trial_spec){.like = run}));
    assert_int_equal(trials.runs, 0);
    assert_true(trials.cut_short);
    trials_budget_of_run(&trials, experiment, 3);
    assert_int_equal(trials.left + SLICE_EVENTS, 30000000);
    trials_clear(&trials);
    experiment_free(experiment);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_long_run_has_a_strict_budget_and_no_rerun_exceeds_it),
        cmocka_unit_test(only_a_complete_run_with_all_faults_counts_for_a_bound),
        cmocka_unit_test(a_repetition_that_omits_nothing_has_the_same_events),
        cmocka_unit_test(the_other_occurrences_keep_their_times_and_targets),
        cmocka_unit_test(a_repetition_stops_at_its_time_and_has_no_measures_if_its_events_run_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
