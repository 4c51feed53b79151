/* Laws of outages, on generated systems with links from 0.1 to 80 ms, jobs from 1 ms to a minute, and loads up to 90 %.
 * SEEDS=1000 tests more systems, and SEED=7 only that one. */
#include <math.h>

#include "analysis/measures/expect/expect.h"
#include "analysis/text/numbers.h"
#include "models/base/units.h"
#include "tests/theory/seeds.h"

enum { SYSTEMS = 20 };
enum kind { KIND_SINGLE, KIND_PASSIVE, KIND_QUORUM, KIND_ACTIVE, KIND_LOG, KINDS };

struct system {
    guint seed;
    enum kind kind;
    double link_s, jitter, job_s, rate, duration_s;
    int producers, workers, prefetch;
    const char *routing;
    const char *arrivals, *service; /* names of distributions */
};

struct outcome {
    struct scenario *scenario;
    struct measures *measures;
    enum outcome_kind verdict; /* the worst of all expectations */
    char *text;
};

static double between(GRand *random, double low, double high)
{
    return exp(g_rand_double_range(random, log(low), log(high)));
}

static struct system system_generate(guint seed)
{
    g_autoptr(GRand) random = g_rand_new_with_seed(seed);
    struct system system = {.seed = seed, .kind = seed % KINDS};
    system.routing = system.kind == KIND_QUORUM && seed / KINDS % 2 == 0 ? "forward" : "auto";
    system.link_s = between(random, 1e-4, 0.08);
    system.jitter = between(random, 1.2, 6);
    system.job_s = between(random, 1e-3, 60);
    system.producers = g_rand_int_range(random, 1, 3);
    system.workers = g_rand_int_range(random, 1, 7);
    system.prefetch = (const int[]){1, 10, 100}[g_rand_int_range(random, 0, 3)];
    system.arrivals = g_rand_int_range(random, 0, 4) > 0 ? "exponential" : "constant";
    system.service = g_rand_int_range(random, 0, 4) > 0 ? "exponential" : "constant";
    int copies = system.kind == KIND_ACTIVE ? MIN(3, system.workers) : 1;
    /* An ack that is forwarded and committed brings the next message after six trips, plus their jitter. */
    int trips = system.kind == KIND_QUORUM && system.prefetch == 1 ? 8 : 4;
    double capacity = (double)system.workers / copies / (system.job_s + trips * system.link_s);
    system.rate = fmin(200, g_rand_double_range(random, 0.2, 0.9) * capacity);
    system.duration_s = fmax(400 * system.link_s, fmax(3, 200 / system.rate));
    return system;
}

static long long us(double time_s)
{
    return llround(time_s * 1e6);
}

static char *distribution_text(const char *name, double mean_s)
{
    return g_str_equal(name, "constant") ? g_strdup_printf("%lldus", us(mean_s))
                                         : g_strdup_printf("%s(%lldus)", name, us(mean_s));
}

static char *link_text(const struct system *system)
{
    return g_strdup_printf("lognormal(median %lldus p99 %lldus)", us(system->link_s),
                           us(system->link_s * system->jitter));
}

/* The timeouts are long, because a false suspicion causes a real outage. Only a log uses the fourth node. */
static char *system_text(const struct system *system, const char *rest)
{
    static const char *const queues[KINDS] = {"replication: none", "replication: passive, replicas: 3",
                                              "replication: quorum, replicas: 3", "replication: active, replicas: 3",
                                              "kind: log, replication: passive, replicas: 3"};
    g_autofree char *every = distribution_text(system->arrivals, system->producers / system->rate);
    g_autofree char *service = distribution_text(system->service, system->job_s);
    long long timeout_us = us(fmax(30, system->duration_s));
    GString *text = g_string_new(NULL);
    g_string_append_printf(text, "seed: %u\nduration: %lldus\n", system->seed, us(system->duration_s));
    g_string_append_printf(text, "cluster: {nodes: 4, routing: %s, ", system->routing);
    g_string_append_printf(text, "detector: {timeout: %lldus}, client-detector: {timeout: %lldus}}\n", timeout_us,
                           timeout_us);
    g_string_append_printf(text, "queues: {q: {%s", queues[system->kind]);
    if (system->kind == KIND_LOG)
        g_string_append_printf(text, ", partitions: %d", system->workers);
    g_string_append_printf(text, "}}\nproducers: {p: {queue: q, count: %d, every: %s}}\n", system->producers, every);
    g_string_append_printf(text, "consumers: {w: {queue: q, count: %d, service: %s, ", system->workers, service);
    if (system->kind == KIND_LOG)
        g_string_append_printf(text, "poll-records: %d, poll-timeout: 10h", system->prefetch);
    else
        g_string_append_printf(text, "prefetch: %d%s", system->prefetch,
                               system->kind == KIND_ACTIVE ? ", dedupe: {}" : "");
    g_string_append_printf(text, "}}\n%s", rest);
    return g_string_free(text, FALSE);
}

static void outcome_free(struct outcome *outcome)
{
    measures_free(outcome->measures);
    scenario_free(outcome->scenario);
    g_free(outcome->text);
}

/* The format adds the network, the faults and the expectations. */
static G_GNUC_PRINTF(2, 3) struct outcome system_run(const struct system *system, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *rest = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    struct outcome outcome = {.text = system_text(system, rest)};
    g_autoptr(GPtrArray) problems = NULL;
    outcome.scenario = scenario_load_bytes("law.yaml", outcome.text, strlen(outcome.text), NULL, &problems);
    if (outcome.scenario == NULL)
        g_error("this scenario does not load:\n%s", outcome.text);
    struct world_shape *shape = shape_new(outcome.scenario, SHAPE_RUN);
    struct recorder *recorder = recorder_new(outcome.scenario, shape->node_count, shape->client_count);
    struct simulator *sim = simulator_new(
        shape, &(struct simulator_options){.seed = system->seed, .sink = recorder_sink, .sink_context = recorder});
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    outcome.measures = recorder_measures(recorder, simulator_totals(sim));
    g_autoptr(GArray) results =
        expect_judge(outcome.scenario, (const struct measures *[]){outcome.measures}, &outcome.scenario->seed, 1);
    for (guint i = 0; i < results->len; i++)
        outcome.verdict = MAX(outcome.verdict, g_array_index(results, struct expectation_result, i).verdict);
    simulator_free(sim);
    recorder_free(recorder);
    shape_free(shape);
    return outcome;
}

static double value(const struct outcome *outcome, const char *path)
{
    return measures_get(outcome->measures, path).value;
}

static bool has_no_outage(const struct outcome *outcome)
{
    return value(outcome, "outage.publish.longest") == 0 && value(outcome, "outage.processing") == 0;
}

/* Frees the outcome, and returns `holds`. */
static bool conclude(struct outcome *outcome, bool holds)
{
    if (!holds)
        print_message("# verdict %d, publishing %g s (%g s stopped), delivery %g s (%g s stopped)\n%s\n\n",
                      (int)outcome->verdict, value(outcome, "outage.publish.longest"),
                      value(outcome, "outage.publish.stopped"), value(outcome, "outage.processing"),
                      value(outcome, "outage.delivery.stopped"), outcome->text);
    outcome_free(outcome);
    return holds;
}

static void assert_law(bool (*law)(const struct system *system, const char *link))
{
    const char *only = g_getenv("SEED"), *count = g_getenv("SEEDS");
    guint first = only != NULL ? (guint)g_ascii_strtoull(only, NULL, 10) : 1, broken = 0;
    guint systems = count != NULL ? (guint)g_ascii_strtoull(count, NULL, 10) : only != NULL ? 1 : SYSTEMS;
    for (guint seed = first; seed < first + systems; seed++) {
        struct system system = system_generate(seed);
        g_autofree char *link = link_text(&system);
        broken += !law(&system, link);
    }
    assert_int_equal(broken, 0);
}

/* ---- the laws ---- */

static bool healthy(const struct system *system, const char *link)
{
    struct outcome run = system_run(system, "network: {latency: %s}\nexpect: {availability: 100%%, max-outage: %lldus}",
                                    link, us(fmax(1, 12 * system->link_s * system->jitter)));
    return conclude(&run, has_no_outage(&run) && run.verdict == OUTCOME_HELD);
}

static bool unnoticed(const struct system *system, const char *link)
{
    const char *fault = system->kind == KIND_QUORUM ? "kill: 1 random followers of q, restart"
                        : system->kind == KIND_LOG  ? "slow-disk: n4, factor: 1.1, for"
                                                    : "kill: n4, restart";
    struct system direct = *system;
    direct.routing = "redirect"; /* a client that is connected to a follower would notice its death */
    struct outcome run = system_run(&direct, "network: {latency: %s}\nfaults: [{at: %lldus, %s: 1s}]", link,
                                    us(system->duration_s / 3), fault);
    return conclude(&run, has_no_outage(&run));
}

/* The stop begins with the first message that waits, and ends when the first confirm has crossed the network. */
static bool frozen(const struct system *system, const char *link)
{
    double at_s = system->duration_s / 3, gap_s = 12 * system->producers / system->rate;
    double freeze_s = fmax(fmax(0.3, 30 * system->link_s), 2 * gap_s);
    struct outcome run = system_run(system,
                                    "network: {latency: %s}\nfaults: [{at: %lldus, pause: all, for: %lldus}]\n"
                                    "expect: {%s}",
                                    link, us(at_s), us(freeze_s), "availability: 99%");
    double stop_s = value(&run, "outage.publish.stopped"), trip_s = system->link_s * system->jitter;
    bool holds = run.verdict == OUTCOME_FAILED && stop_s >= freeze_s - gap_s - 2 * trip_s &&
                 stop_s <= 1.25 * freeze_s + value(&run, "outage.min_length");
    for (int delivery = 0; delivery < 2; delivery++) {
        const GArray *stops = measures_stops(run.measures, OUTAGES_OF_ALL, delivery);
        holds &= stops->len == 0 || g_array_index(stops, struct outage, 0).start_ns >= 1000 * us(at_s);
    }
    return conclude(&run, holds);
}

/* No node is down, and the jitter raises the threshold, so only the user's limit can reveal this stop. */
static bool limited(const struct system *system, G_GNUC_UNUSED const char *usual_link)
{
    struct system jittery = *system;
    jittery.jitter = 8;
    jittery.rate = system->producers / system->link_s;
    jittery.job_s = system->link_s / 10;
    jittery.prefetch = 100;
    jittery.duration_s = 300 * system->link_s;
    g_autofree char *link = link_text(&jittery);
    double cut_s = 60 * system->link_s;
    struct outcome run = system_run(&jittery,
                                    "network: {latency: %s}\nexpect: {%s: %lldus}\n"
                                    "faults: [{at: %lldus, cut: producer p <-> all, for: %lldus}]",
                                    link, system->seed % 2 ? "max-stop" : "max-outage", us(cut_s / 2),
                                    us(jittery.duration_s / 3), us(cut_s));
    return conclude(&run, run.verdict == OUTCOME_FAILED);
}

/* Distance as a permanent `degrade` of every link, instead of as `network.latency`. */
static bool rewritten(const struct system *system, const char *link)
{
    struct outcome plain = system_run(system, "network: {latency: %s}", link);
    struct outcome run = system_run(system,
                                    "expect: {availability: 100%%}\nfaults:\n"
                                    "- {at: 0s, degrade: all <-> all, latency: %s}\n"
                                    "- {at: 0s, degrade: producer p <-> all, latency: %s}\n"
                                    "- {at: 0s, degrade: consumer w <-> all, latency: %s}",
                                    link, link, link);
    bool holds = run.verdict == OUTCOME_HELD &&
                 value(&run, "availability.publish.uptime") == value(&plain, "availability.publish.uptime") &&
                 value(&run, "availability.delivery.uptime") == value(&plain, "availability.delivery.uptime");
    outcome_free(&plain);
    return conclude(&run, holds);
}

/* Twice as much work as the consumers can do, for long enough to pass the default deadline. */
static bool overloaded(const struct system *system, const char *link)
{
    struct system busy = *system;
    busy.job_s = fmax(0.2, system->job_s);
    busy.rate = 2 * busy.workers / busy.job_s;
    busy.duration_s = fmax(60, 200 / busy.rate);
    struct outcome run = system_run(&busy, "network: {latency: %s}\nexpect: {availability: 90%%}", link);
    return conclude(&run, run.verdict == OUTCOME_FAILED && value(&run, "outage.delivery.late") > 0);
}

#define LAW(name, law)                                                                                                 \
    static void name(G_GNUC_UNUSED void **state)                                                                       \
    {                                                                                                                  \
        assert_law(law);                                                                                               \
    }

LAW(a_stable_system_without_faults_has_no_outage, healthy)
LAW(a_fault_that_clients_cannot_notice_adds_no_outage, unnoticed)
LAW(a_freeze_is_a_stop_of_its_length_that_starts_after_it, frozen)
LAW(no_threshold_hides_a_stop_above_the_limit, limited)
LAW(a_system_written_in_two_ways_has_the_same_availability, rewritten)
LAW(an_overload_runs_late, overloaded)

static void the_slow_start_of_a_distant_log_is_no_outage(G_GNUC_UNUSED void **state)
{
    const guint seeds[] = {5434 /* a confirm misses the deadline */, 5539 /* the group joins late */};
    for (size_t i = 0; i < G_N_ELEMENTS(seeds); i++) {
        struct system system = system_generate(seeds[i]);
        g_autofree char *link = link_text(&system);
        assert_true(healthy(&system, link));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_stable_system_without_faults_has_no_outage),
        cmocka_unit_test(a_fault_that_clients_cannot_notice_adds_no_outage),
        cmocka_unit_test(a_freeze_is_a_stop_of_its_length_that_starts_after_it),
        cmocka_unit_test(no_threshold_hides_a_stop_above_the_limit),
        cmocka_unit_test(a_system_written_in_two_ways_has_the_same_availability),
        cmocka_unit_test(an_overload_runs_late),
        cmocka_unit_test(the_slow_start_of_a_distant_log_is_no_outage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
