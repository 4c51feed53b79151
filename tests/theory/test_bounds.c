/* The value of a much longer run lies within the range of a short one. Both runs have the same load and faults, and so
 * the same messages; the long one has a drain of 15 minutes that repairs nothing. Its own value may be a range. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>

#include "analysis/measures/measures.h"
#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"

enum { SCENARIOS = 150, LOAD_S = 12 };

/* Writes one of the alternatives, which '|' separates. */
static void put_one(GString *text, GRand *rand, const char *alternatives)
{
    g_auto(GStrv) all = g_strsplit(alternatives, "|", -1);
    g_string_append(text, all[g_rand_int_range(rand, 0, (gint32)g_strv_length(all))]);
}

static char *scenario_draw(GRand *rand)
{
    GString *text = g_string_new(NULL);
    g_string_printf(text, "duration: %ds\n", LOAD_S);
    put_one(text, rand,
            "cluster: {nodes: 3}\nqueues: {q: {}}\n|cluster: {nodes: 3}\nqueues: {q: {replication: quorum}}\n|"
            "cluster: {nodes: 3, routing: forward}\nqueues: {q: {unavailable: reject}}\n|"
            "cluster: {nodes: 3}\nqueues: {q: {replication: passive, confirm-after: primary}}\n|"
            "profile: rabbitmq-3.13\ncluster: {nodes: 3}\nqueues: {q: {replication: passive}}\n|"
            "profile: rabbitmq-4.2\ncluster: {nodes: 3}\nqueues: {q: {replication: quorum}}\n");
    put_one(text, rand, "producers: {p: {queue: q, rate: 20/s}}\n|producers: {p: {queue: q, every: 70ms, count: 2}}\n");
    put_one(text, rand,
            "consumers: {c: {queue: q}}\n|consumers: {c: {queue: q, count: 2, prefetch: 5, service: 10ms}}\n|"
            "consumers: {c: {queue: q, prefetch: 1, service: exponential(5ms)}}\n");
    g_string_append(text, "faults:\n");
    for (int faults = g_rand_int_range(rand, 1, 3); faults > 0; faults--) {
        put_one(text, rand, "  - {at: uniform(1s..11s), ");
        put_one(
            text, rand,
            "kill: leader, restart: |power-off: leader, restart: |power-off: random, restart: |pause: leader, for: |"
            "isolate: leader, for: |alarm: leader, for: |stall: consumer c.1, for: |kill: consumer c, restart: |"
            "isolate: producer p, for: ");
        put_one(text, rand, "300ms}\n|3s}\n|20s}\n|100s}\n|1h}\n");
    }
    return g_string_free(text, FALSE);
}

static struct measures *measures_with(const char *body, const char *drain, uint64_t seed)
{
    g_autofree char *text = g_strconcat(body, "drain: ", drain, "\n", NULL);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("drawn.yaml", text, strlen(text), NULL, &problems);
    if (scenario == NULL)
        fail_msg("%s%s", text, ((struct scenario_problem *)problems->pdata[0])->message);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct recorder *recorder = recorder_new(scenario, shape->node_count, shape->client_count);
    struct simulator *sim = simulator_new(
        shape, &(struct simulator_options){.seed = seed, .sink = recorder_sink, .sink_context = recorder});
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    struct measures *measures = recorder_measures(recorder, simulator_totals(sim));
    simulator_free(sim);
    recorder_free(recorder);
    shape_free(shape);
    scenario_free(scenario);
    return measures;
}

/* A repair can also prolong a wait, so only the time until the drain is certain. */
static double time_after_repair(const struct measures *run)
{
    double end_s = 0;
    for (int delivery = 0; delivery < 2; delivery++) {
        const GArray *outages = measures_outages(run, 0, delivery);
        if (outages->len > 0)
            end_s = fmax(end_s, (double)g_array_index(outages, struct outage, outages->len - 1).end_ns / 1e9);
    }
    return fmax(0, end_s - LOAD_S);
}

struct tally {
    int grown, exact, outside; /* values that were cut and grew by a second or more; that were exact and as long */
};

/* The messages that are in flight at the end of a short run move a value a little. A message that is rejected after a
 * wait leaves the latencies, so they are then no longer about the same messages. */
static void measures_compare(struct tally *tally, const struct measures *brief, const struct measures *longer)
{
    static const char *const paths[] = {"outage.publish.longest", "outage.publish.total",   "outage.delivery.longest",
                                        "outage.delivery.total",  "latency.confirm.mean",   "latency.confirm.p50",
                                        "latency.confirm.p99",    "latency.confirm.max",    "latency.delivery.p50",
                                        "latency.delivery.p90",   "latency.delivery.max",   "latency.completion.mean",
                                        "latency.completion.p99", "latency.completion.max", "alarms.blocked"};
    bool rejects = measures_get(longer, "messages.rejected").value > 0;
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++) {
        if (rejects && g_str_has_prefix(paths[i], "latency."))
            continue;
        struct measure own = measures_get(brief, paths[i]), other = measures_get(longer, paths[i]);
        double slack = 0.025 + own.value / 50, sooner = own.range.cut & CUT_BY_REPAIR ? time_after_repair(brief) : 0;
        bool above = range_low(other.value, other.range) > range_high(own.value, own.range) + slack;
        bool below = range_high(other.value, other.range) < range_low(own.value, own.range) - slack - sooner;
        if (above || below)
            print_error("%s: %g in [%g, %g], but later %g in [%g, %g]\n", paths[i], own.value,
                        range_low(own.value, own.range), range_high(own.value, own.range), other.value,
                        range_low(other.value, other.range), range_high(other.value, other.range));
        tally->outside += above || below;
        tally->grown += own.range.cut != 0 && other.value > own.value + 1;
        tally->exact += own.range.cut == 0 && own.value > 1;
    }
}

static void short_runs_bound_long_ones(const char *drains)
{
    struct tally tally = {0};
    for (uint32_t seed = 0; seed < SCENARIOS; seed++) {
        GRand *rand = g_rand_new_with_seed(seed);
        g_autofree char *body = scenario_draw(rand);
        g_autoptr(GString) drain = g_string_new(NULL);
        put_one(drain, rand, drains);
        struct measures *brief = measures_with(body, drain->str, seed);
        struct measures *longer = measures_with(body, "{for: 15m, heal: none}", seed);
        int before = tally.outside;
        measures_compare(&tally, brief, longer);
        if (tally.outside > before)
            print_error("in seed %u of\n%sdrain: %s\n\n", seed, body, drain->str);
        measures_free(brief);
        measures_free(longer);
        g_rand_free(rand);
    }
    assert_int_equal(tally.outside, 0);
    assert_true(tally.grown > SCENARIOS);
    assert_true(tally.exact > SCENARIOS / 2);
}

static void the_end_of_a_run_hides_nothing_outside_the_range(G_GNUC_UNUSED void **state)
{
    short_runs_bound_long_ones("{for: 1ms, heal: none}|{for: 2s, heal: none}|{for: 20s, heal: none}");
}

static void the_repair_of_a_fault_hides_nothing_outside_the_range(G_GNUC_UNUSED void **state)
{
    short_runs_bound_long_ones("{for: 1ms}|{for: 30s}");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_end_of_a_run_hides_nothing_outside_the_range),
        cmocka_unit_test(the_repair_of_a_fault_hides_nothing_outside_the_range),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
