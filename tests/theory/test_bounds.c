/* The value of a much longer run lies within the range of a short one. Both runs have the same load and faults, and so
 * the same messages; the long one has a drain of 15 minutes that repairs nothing. Its own value may be a range.
 * This holds for each measure and each entry of a list, except for those in `of_the_run`. */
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

/* By their definition, these measures are about the run as long as it was. */
static const char *const of_the_run[] = {
    /* where the messages are at its end */
    "messages.*", "error_rate.*", "latency.*.count", "*divergent_messages", "looping", "uncoordinated", "rpo",
    "sites.*",
    /* totals and means over its time */
    "time.*", "cost.*", "consumers.*", "*_mean", "retriable_errors", "detector.mistakes", "detector.mistake_r*",
    "detector.query_accuracy", "disks.errors", "disks.damaged", "disks.repairs", "disks.reported_losses",
    "disks.unread", "dependencies.*", "storm.*", "*.uptime", "*.consumer_wait", "*.processing",
    "outage.overall.longest", /* it includes outage.work.longest */
    /* where the jobs are at its end, and where they have spent their time by then */
    "jobs.count", "jobs.succeeded", "jobs.open", "jobs.failed_attempts", "jobs.late", "jobs.undecided",
    "jobs.typical.*", "jobs.slowest.*", "jobs.stage_time.*", "jobs.overload", "*.work.*", NULL};

/* Writes one of the alternatives, which '|' separates. */
static void put_one(GString *text, GRand *rand, const char *alternatives)
{
    g_auto(GStrv) all = g_strsplit(alternatives, "|", -1);
    g_string_append(text, all[g_rand_int_range(rand, 0, (gint32)g_strv_length(all))]);
}

/* These have the measures of logs, priorities, dead letters and damaged disks. */
static const char special_setups[] =
    "profile: kafka-4\ncluster: {nodes: 3}\nqueues: {q: {partitions: 2}}\nproducers: {p: {queue: q, rate: 20/s}}\n"
    "consumers: {c: {queue: q}}\nfaults:\n|"
    "cluster: {nodes: 3}\nqueues: {q: {priorities: 3, single-active-consumer: true}}\n"
    "producers: {p: {queue: q, rate: 20/s}, urgent: {queue: q, rate: 5/s, priority: 2}}\n"
    "consumers: {c: {queue: q, count: 2, prefetch: 1}}\n"
    "expect: {producers.p.confirm.max: 1s, producers.p.on-time: 99% within 1s}\nfaults:\n|"
    "cluster: {nodes: 3}\nqueues: {q: {dead-letter: {queue: dead}}, dead: {}}\nproducers: {p: {queue: q, rate: 20/s}}\n"
    "consumers: {first: {queue: q, reject: {poison-every: 3, requeue: false}}, c: {queue: dead}}\nfaults:\n|"
    "cluster: {nodes: 3}\nqueues: {q: {replication: quorum}}\nproducers: {p: {queue: q, rate: 20/s}}\n"
    "consumers: {c: {queue: q}}\nfaults:\n  - {at: 2s, corrupt: n3}\n  - {at: 3s, kill: n3, restart: 4s}\n";

static void setup_draw(GString *text, GRand *rand)
{
    put_one(text, rand,
            "cluster: {nodes: 3}\nqueues: {q: {}}\n|cluster: {nodes: 3}\nqueues: {q: {replication: quorum}}\n|"
            "cluster: {nodes: 3, routing: forward}\nqueues: {q: {unavailable: reject}}\n|"
            "cluster: {nodes: 3}\nqueues: {q: {replication: passive, confirm-after: primary}}\n|"
            "profile: rabbitmq-3.13\ncluster: {nodes: 3}\nqueues: {q: {replication: passive}}\n|"
            "profile: rabbitmq-4.2\ncluster: {nodes: 3}\nqueues: {q: {replication: quorum}}\n|"
            "cluster: {nodes: 3, detector: {timeout: 3s}}\nqueues: {q: {replication: passive, fall-back-after: 2s}}\n");
    put_one(text, rand, "producers: {p: {queue: q, rate: 20/s}}\n|producers: {p: {queue: q, every: 70ms, count: 2}}\n");
    put_one(text, rand,
            "consumers: {c: {queue: q}}\n|consumers: {c: {queue: q, count: 2, prefetch: 5, service: 10ms}}\n|"
            "consumers: {c: {queue: q, prefetch: 1, service: exponential(5ms)}}\n");
    g_string_append(text, "expect: {on-time: 99% within 10s, queues.q.on-time: 99% within 500ms}\nfaults:\n");
}

static char *scenario_draw(GRand *rand, bool special)
{
    GString *text = g_string_new(NULL);
    g_string_printf(text, "duration: %ds\n", LOAD_S);
    if (special)
        put_one(text, rand, special_setups);
    else
        setup_draw(text, rand);
    for (int faults = g_rand_int_range(rand, 1, 3); faults > 0; faults--) {
        put_one(text, rand, "  - {at: uniform(1s..11s), ");
        put_one(text, rand,
                "kill: leader of q, restart: |power-off: leader of q, restart: |power-off: random, restart: |"
                "pause: leader of q, for: |isolate: leader of q, for: |alarm: leader of q, for: |"
                "stall: consumer c.1, for: |kill: consumer c, restart: |isolate: producer p, for: |"
                "pause: producer p, for: |isolate: random, for: ");
        put_one(text, rand, "300ms}\n|3s}\n|20s}\n|100s}\n|1h}\n");
    }
    if (strstr(text->str, "kafka") != NULL) /* it has no alarms */
        g_string_replace(text, "alarm:", "pause:", 0);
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
    GHashTable *paths, *rows;  /* that were compared in some scenario; the rows are those of measure_rows */
};

static bool is_of_the_run(const char *path)
{
    const char *name = measures_path_is_of_a_queue(path) ? path + measures_queue_length(path) + 1 : path;
    if (g_str_has_prefix(path, "producers.") || g_str_has_prefix(path, "partitions."))
        name = strchr(strchr(path, '.') + 1, '.') + 1;
    for (const char *const *pattern = of_the_run; *pattern != NULL; pattern++)
        if (g_pattern_match_simple(*pattern, name))
            return true;
    return false;
}

/* The messages that are in flight at the end of a short run move a value a little. */
static void values_compare(struct tally *tally, struct measure own, struct measure other, double after_repair_s)
{
    double slack = own.unit == MEASURE_COUNT ? 0 : own.unit == MEASURE_SHARE ? 0.01 : 0.025 + own.value / 50;
    double sooner = (own.range.censored & CENSORED_BY_REPAIR) == 0 ? 0
                    : own.unit == MEASURE_SECONDS                  ? after_repair_s
                    : own.unit == MEASURE_COUNT ? own.value /* the repair can cause events of its own */
                                                : 0;
    slack = isfinite(slack) ? slack : 0;
    bool above = range_low(other.value, other.range) > range_high(own.value, own.range) + slack;
    bool below = range_high(other.value, other.range) < range_low(own.value, own.range) - slack - sooner;
    if (above || below)
        print_error("%s: %g in [%g, %g], but later %g in [%g, %g]\n", own.path, own.value,
                    range_low(own.value, own.range), range_high(own.value, own.range), other.value,
                    range_low(other.value, other.range), range_high(other.value, other.range));
    const struct measure_row *row = NULL;
    g_autofree char *problem = NULL;
    if (!isnan(own.value) && !isnan(other.value) && !g_hash_table_contains(tally->paths, own.path)) {
        g_hash_table_add(tally->paths, g_strdup(own.path));
        g_free(measure_find(own.path, &row, &problem));
        g_hash_table_add(tally->rows, (gpointer)(guintptr)row);
    }
    tally->outside += above || below;
    tally->grown += own.range.censored != 0 && other.value > own.value + 1;
    tally->exact += own.range.censored == 0 && own.value > 1;
}

static struct measure entry_at(const struct measure_entries *entries, guint index)
{
    double value = index < entries->values->len ? g_array_index(entries->values, double, index) : NAN;
    return (struct measure){entries->path, MEASURE_SECONDS, .value = value,
                            .range = measure_entry_range(entries, index)};
}

/* An entry that only the long run has must be announced by the short one. */
static void lists_compare(struct tally *tally, const struct measure_entries *own, const struct measure_entries *other,
                          double after_repair_s)
{
    for (guint i = 0; i < MIN(own->values->len + 1, other->values->len); i++) {
        struct measure entry = entry_at(own, i);
        entry.value = isnan(entry.value) ? -1 : entry.value;
        values_compare(tally, entry, entry_at(other, i), after_repair_s);
    }
}

/* A message that is rejected after a wait, or that still waits as a dead letter, leaves the latencies. They are then no
 * longer about the same messages. Likewise, a job that fails after a wait leaves the times to success. */
static void measures_compare(struct tally *tally, const struct measures *brief, const struct measures *longer)
{
    bool others = measures_get(longer, "messages.rejected").value > 0 ||
                  measures_get(longer, "messages.dead_letters_kept").value > 0;
    bool other_jobs = others || measures_get(longer, "messages.dead_lettered").value > 0;
    for (guint i = 0; i < measures_count(brief); i++) {
        struct measure own = measures_at(brief, i);
        if (!is_of_the_run(own.path) && !(others && strstr(own.path, "latency.") != NULL) &&
            !(other_jobs && strstr(own.path, "time_to_success") != NULL))
            values_compare(tally, own, measures_at(longer, i), time_after_repair(brief));
    }
    for (guint i = 0; i < brief->lists->len; i++)
        lists_compare(tally, &g_array_index(brief->lists, struct measure_entries, i),
                      &g_array_index(longer->lists, struct measure_entries, i), time_after_repair(brief));
}

/* A new measure needs a scenario here that has it. Only a real program meets the limit of `crashq serve`. */
static int rows_untried(GHashTable *compared)
{
    int untried = 0;
    for (const struct measure_row *row = measure_rows; row->pattern != NULL; row++) {
        g_autofree char *first = g_strndup(row->pattern, strcspn(row->pattern, "|"));
        if (row->get == NULL || g_hash_table_contains(compared, row) || is_of_the_run(row->pattern) ||
            is_of_the_run(first) || g_str_equal(first, "alarms.serve_limit"))
            continue;
        print_error("no scenario has measured %s\n", row->pattern);
        untried++;
    }
    return untried;
}

static void short_runs_bound_long_ones(const char *drains)
{
    g_autoptr(GHashTable) paths = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) rows = g_hash_table_new(NULL, NULL);
    struct tally tally = {.paths = paths, .rows = rows};
    for (uint32_t seed = 0; seed < SCENARIOS; seed++) {
        GRand *rand = g_rand_new_with_seed(seed);
        g_autofree char *body = scenario_draw(rand, seed % 5 == 4);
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
    assert_int_equal(rows_untried(rows), 0);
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
