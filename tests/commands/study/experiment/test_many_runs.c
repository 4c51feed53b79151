/* Experiments keep only the values, outages and faults of most runs. */
#include <malloc.h>
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
/* cmocka.h requires the headers above */
#include <cmocka.h>

#include "analysis/measures/messages/latency_bins.h"
#include "analysis/measures/recorder_copy.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/runs/runs.h"
#include "sim/scenario/load.h"

static const char lossy[] = "duration: 5s\n"
                            "drain: {for: 1s}\n"
                            "cluster: {nodes: 3}\n"
                            "queues: {q: {replication: passive, confirm-after: primary, ship: {every: 100ms}}}\n"
                            "producers: {p: {queue: q, rate: 100/s}}\n"
                            "consumers: {c: {queue: q}}\n"
                            "faults: [{at: uniform(2s..2100ms), kill: leader of q, restart: 1s}]\n";
static const char of_a_list[] = "expect: {duplicated: 0, all failover.recovery: 1ms}\n";

/* The scenarios of a comparison (two variants), or the points of a sweep. */
static GPtrArray *scenarios_expecting(const char *expect, const char *more, GPtrArray **ret_owner)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text = g_strconcat(lossy, expect, more, NULL);
    *ret_owner = scenario_load_all_bytes("lossy.yaml", text, strlen(text), NULL, &problems);
    assert_non_null(*ret_owner);
    GPtrArray *scenarios = g_ptr_array_new();
    const struct scenario *base = (*ret_owner)->pdata[0];
    for (uint32_t i = 0; i < base->point_count; i++)
        g_ptr_array_add(scenarios, base->points[i]);
    for (guint i = 1; i < (*ret_owner)->len; i++)
        g_ptr_array_add(scenarios, (*ret_owner)->pdata[i]);
    return scenarios;
}

static GPtrArray *scenarios_of(const char *more, GPtrArray **ret_owner)
{
    return scenarios_expecting(of_a_list, more, ret_owner);
}

static const struct run_result *run_at(const GPtrArray *experiments, guint experiment, guint run)
{
    return ((const struct experiment *)experiments->pdata[experiment])->results->pdata[run];
}

static size_t heap_bytes(void)
{
#if __GLIBC_PREREQ(2, 33)
    return mallinfo2().uordblks;
#else
    return (size_t)mallinfo().uordblks;
#endif
}

static size_t bytes_for(const GPtrArray *scenarios, guint64 runs, GPtrArray *kept)
{
    size_t before = heap_bytes();
    g_ptr_array_add(kept, experiments_run(scenarios, 1, runs, 1, TRUE));
    return heap_bytes() - before;
}

/* Nothing is freed between the measurements. Before version 2.76, GLib would reuse those blocks without malloc(), and
 * they would not be counted. */
static void a_further_run_takes_at_most_twice_the_size_of_its_values(void **state)
{
    (void)state;
    static const char *const more[] = {"vary: {network.latency: [1ms, 2ms]}\n", "variants: {a: {}, b: {}}\n",
                                       "variants: {only: {}}\n"};
    GPtrArray *owners = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    GPtrArray *kept = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    for (size_t i = 0; i < G_N_ELEMENTS(more); i++) {
        GPtrArray *owner, *scenarios = scenarios_of(more[i], &owner);
        size_t few = bytes_for(scenarios, HISTOGRAM_RUNS_MAX, kept);
        size_t many = bytes_for(scenarios, HISTOGRAM_RUNS_MAX + 50, kept);
        size_t values = sizeof(double) * measures_count(run_at(kept->pdata[kept->len - 1], 0, 0)->measures);
        assert_in_range((many - few) / (50 * scenarios->len), 0, 2 * values);
        g_ptr_array_unref(scenarios);
        g_ptr_array_add(owners, owner);
    }
    g_ptr_array_unref(kept);
    g_ptr_array_unref(owners);
}

static void compare_compact_with_full(bool lists)
{
    GPtrArray *owner;
    GPtrArray *scenarios = scenarios_expecting(lists ? of_a_list : "", "vary: {network.latency: [1ms, 2ms]}\n", &owner);
    GPtrArray *experiments = experiments_run(scenarios, 1, 2, 1, TRUE);
    struct experiment *alone = experiment_run(scenarios->pdata[1], 2, 1, 1, TRUE);
    const struct measures *full = ((const struct run_result *)alone->results->pdata[0])->measures,
                          *compact = run_at(experiments, 1, 1)->measures;
    assert_null(full->values);
    assert_non_null(compact->values);
    assert_int_equal(measures_count(full), measures_count(compact));
    for (guint i = 0; i < measures_count(full); i++) {
        struct measure one = measures_at(full, i), other = measures_at(compact, i);
        assert_string_equal(one.path, other.path);
        assert_int_equal(one.unit, other.unit);
        assert_true(one.value == other.value || (isnan(one.value) && isnan(other.value)));
    }
    assert_null(measures_get(compact, "no.such.path").path);
    assert_int_equal((lists ? measures_list(compact, "failover.recovery")->values : compact->lists)->len, lists);
    experiment_free(alone);
    g_ptr_array_unref(experiments);
    g_ptr_array_unref(scenarios);
    g_ptr_array_unref(owner);
}

static void compact_measures_have_the_values_of_the_run(void **state)
{
    (void)state;
    compare_compact_with_full(true);
    compare_compact_with_full(false);
}

static void a_comparison_has_all_details_of_the_runs_that_it_reports(void **state)
{
    (void)state;
    GPtrArray *owner,
        *scenarios = scenarios_expecting("",
            "variants: {a: {expect: {duplicated: 0, all failover.recovery: 1ms}},\n"
            "  b: {expect: {completion.max: < 95ms}}, c: {expect: {completion.max: < 98700us}}}\n",
            &owner);
    GPtrArray *experiments = experiments_run(scenarios, 1, 12, 1, TRUE);
    for (guint i = 0; i < experiments->len; i++) {
        const struct experiment *experiment = experiments->pdata[i];
        const struct run_result *telling = experiment_telling_run(experiment);
        assert_non_null(telling->measures->timeline);
        assert_non_null(run_at(experiments, i, 0)->measures->timeline);
        assert_int_equal(telling->seed, run_at(experiments, i, (guint)telling->seed - 1)->seed);
        if (i > 0)
            assert_non_null(
                report_witness(experiment, &g_array_index(experiment->expectations, struct expectation_result, 0)));
    }
    /* Seed 2 is the first to fail in b, but only seed 8 also exceeds the limit of c, so it is the worst. */
    assert_int_equal(experiment_telling_run(experiments->pdata[1])->seed, 8);
    assert_int_equal(experiment_telling_run(experiments->pdata[2])->seed, 8);
    g_ptr_array_unref(experiments);
    g_ptr_array_unref(scenarios);
    g_ptr_array_unref(owner);
}

static void only_the_reported_runs_of_a_scenario_have_a_timeline(void **state)
{
    (void)state;
    GPtrArray *owner;
    GPtrArray *scenarios = scenarios_expecting("", "variants: {b: {expect: {completion.max: < 95ms}}}\n", &owner);
    struct experiment *experiment = experiment_run(scenarios->pdata[0], 1, 4, 1, TRUE);
    for (guint i = 0; i < 4; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        assert_int_equal(result->measures->timeline != NULL, i < 2);
        assert_int_equal(result->seed, i + 1);
    }
    assert_int_equal(experiment_telling_run(experiment)->seed, 2);
    experiment_free(experiment);
    g_ptr_array_unref(scenarios);
    g_ptr_array_unref(owner);
}

static void a_series_keeps_the_details_of_only_its_first_runs(G_GNUC_UNUSED void **state)
{
    GPtrArray *owner;
    g_autoptr(GPtrArray) scenarios =
        scenarios_expecting("", "variants: {a: {duration: 10s, measures.window: 1ms}}\n", &owner);
    g_autoptr(GPtrArray) experiments = experiments_run(scenarios, 1, 14, 1, TRUE);
    const struct experiment *experiment = experiments->pdata[0];
    struct run_result kept, *again = run_one_bounded(experiment->shape, 4, G_MAXUINT64);
    assert_false(run_detailed(run_at(experiments, 0, 13), &kept));
    assert_true(run_detailed(run_at(experiments, 0, 3), &kept));
    assert_memory_equal(kept.measures->timeline->data, again->measures->timeline->data,
                        array_bytes(again->measures->timeline));
    assert_memory_equal(kept.busy, again->busy, sizeof *kept.busy);
    run_result_free(again);
    g_clear_pointer(&experiments, g_ptr_array_unref);
    g_ptr_array_unref(owner);
}

/* The bound on the memory of forks depends on this. GLib rounds its arrays up to a power of two. */
static void a_recorder_knows_the_size_of_its_copy(G_GNUC_UNUSED void **state)
{
    GPtrArray *owner;
    static const char lossless[] = /* a recorder that has seen a message vanish cannot be copied */
        "vary: {producers.p.rate: [30/s, 3000/s], consumers.c.service: [0s, 1s], measures.window: [1ms, 1s],\n"
        "  queues.q.confirm-after: [all]}\n";
    g_autoptr(GPtrArray) scenarios = scenarios_expecting("", lossless, &owner);
    for (guint i = 0; i < scenarios->len; i++) {
        struct world_shape *shape = shape_new(scenarios->pdata[i], SHAPE_RUN);
        struct recorder *recorder = recorder_new(shape->scenario, shape->node_count, shape->client_count);
        const struct simulator_options options = {.seed = 1, .sink = recorder_sink, .sink_context = recorder};
        engine_simulate(shape, &options,
                        (struct engine_limits){.events = G_MAXUINT64, .last_ns = shape->scenario->duration_ns - 1});
        size_t before = heap_bytes();
        struct recorder *copy = recorder_copy(recorder);
        assert_non_null(copy);
        assert_in_range(heap_bytes() - before, 0, 2 * recorder_bytes(recorder));
        recorder_free(copy);
        recorder_free(recorder);
        shape_free(shape);
    }
    g_ptr_array_unref(owner);
}

int main(void)
{
    mallopt(M_ARENA_MAX, 1); /* mallinfo2() reports only the first arena */
    mallopt(M_MMAP_MAX, 0);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_further_run_takes_at_most_twice_the_size_of_its_values),
        cmocka_unit_test(compact_measures_have_the_values_of_the_run),
        cmocka_unit_test(only_the_reported_runs_of_a_scenario_have_a_timeline),
        cmocka_unit_test(a_comparison_has_all_details_of_the_runs_that_it_reports),
        cmocka_unit_test(a_series_keeps_the_details_of_only_its_first_runs),
        cmocka_unit_test(a_recorder_knows_the_size_of_its_copy),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
