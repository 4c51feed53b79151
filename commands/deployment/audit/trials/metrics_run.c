/* Simulates one scenario of `crashq audit`, and collects the metrics that Prometheus would have scraped (a watched
 * run). alert_coverage.c tests the user's alert rules on them. */
#include "commands/deployment/audit/internal.h"

#include "commands/deployment/audit/audit.h"
#include "models/base/check.h"
#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"

#define AGE_NS (30 * 86400 * NS_PER_S) /* of the nodes, so that no rule takes the begin of the run for a restart */

struct queue_labels watched_queue(const struct imported *imported, const char *queue)
{
    const struct imported_queue *real = imported != NULL ? imported_queue(imported, queue) : NULL;
    return (struct queue_labels){real != NULL && real->host != NULL ? real->host : "/",
                                 real != NULL ? real->name : queue};
}

/* Adds to a time that audit_failure_put() has written in this unit, and returns the sum. */
static int64_t time_add(struct tree_node *map, const char *key, const char *unit, int64_t more_ns)
{
    char *end;
    int64_t unit_ns = g_str_equal(unit, "s") ? NS_PER_S : NS_PER_MS;
    int64_t sum_ns = g_ascii_strtoll(tree_get(map, key)->text, &end, 10) * unit_ns + more_ns;
    CHECK(g_str_equal(end, unit));
    tree_put(map, key, edit_value("%" G_GINT64_FORMAT "ms", sum_ns / NS_PER_MS));
    return sum_ns;
}

/* Returns the begin of the failure. */
static int64_t tree_stretch(struct tree_node *tree, const struct watching *watching)
{
    const GPtrArray *faults = tree_get(tree, "faults")->items;
    int64_t inject_ns = time_add(tree, "duration", "s", watching->lead_ns + watching->tail_ns);
    for (guint i = 0; i < faults->len; i++) {
        int64_t at_ns = time_add(faults->pdata[i], "at", "ms", watching->lead_ns);
        inject_ns = MIN(inject_ns, at_ns);
    }
    return inject_ns;
}

/* Each group of consumers has the same number of faults, in the order of the groups. */
static void faults_narrow(GPtrArray *faults, const struct scenario *scenario, uint32_t queue)
{
    guint each = faults->len / scenario->consumer_count;
    CHECK(each > 0 && faults->len == each * scenario->consumer_count);
    for (uint32_t group = scenario->consumer_count; group-- > 0;)
        if (scenario->consumers[group].queue != queue)
            g_ptr_array_remove_range(faults, group * each, each);
}

struct listener {
    struct meter *meter;
    bool injected;
};

static void listener_recorded(void *context, const struct history_event *event)
{
    struct listener *listener = context;
    listener->injected |= event->kind == HISTORY_FAULT_BEGINS;
    meter_recorded(listener->meter, event);
}

/* `next_ns` has the first scrape of each timing. The scrapes end with the load. Returns a problem, or NULL. */
static const char *scrapes_run(struct watched *watched, struct simulator *sim, struct meter *meter,
                               int64_t next_ns[TIMINGS])
{
    int64_t now_ns = 0;
    meter_use_clock(meter, &now_ns, AGE_NS);
    for (;;) {
        guint due = 0;
        for (guint timing = 1; timing < TIMINGS; timing++)
            due = next_ns[timing] < next_ns[due] ? timing : due;
        now_ns = next_ns[due];
        next_ns[due] += watched->series[due].every_ns;
        if (now_ns >= meter_shape(meter)->scenario->duration_ns)
            return NULL;
        if (cli_interrupted())
            return "interrupted";
        if (simulator_run(sim, now_ns, 0) != SIMULATOR_RUNNING)
            return "the run stopped early";
        if (!series_scrape(&watched->series[due], meter))
            return "the series have too many values: choose a longer time with --every";
    }
}

static const char *scenario_watch(struct watched *watched, const struct scenario *scenario,
                                  const struct watching *watching, int64_t next_ns[TIMINGS])
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct listener listener = {.meter = meter_new(shape)};
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        struct queue_labels labels = watched_queue(watching->imported, scenario->queues[queue].name);
        meter_name_queue(listener.meter, queue, labels.host, labels.name);
    }
    struct simulator *sim = simulator_new(shape, &(struct simulator_options){.seed = scenario->seed,
                                                                             .sink = listener_recorded,
                                                                             .sink_context = &listener,
                                                                             .applied = meter_applied,
                                                                             .applied_context = listener.meter});
    const char *problem = scrapes_run(watched, sim, listener.meter, next_ns);
    simulator_free(sim);
    meter_free(listener.meter);
    shape_free(shape);
    return problem == NULL && scenario->fault_count > 0 && !listener.injected ? "the failure never occurred" : problem;
}

struct watched watched_run(const struct audit_case *one, const struct watching *watching, uint32_t queue)
{
    struct watched watched = {0};
    struct tree_node *tree = audit_case_tree(one);
    int64_t inject_ns = tree_stretch(tree, watching), every_ns = watching->every_ns, next_ns[TIMINGS];
    if (queue == NO_QUEUE)
        tree_remove(tree, "faults");
    else if (queue != EACH_QUEUE)
        faults_narrow(tree_get(tree, "faults")->items, one->trial->setup->scenario, queue);
    for (guint timing = 0; timing < TIMINGS; timing++) {
        int64_t last_ns = inject_ns - NS_PER_MS - every_ns / NS_PER_MS * timing / TIMINGS * NS_PER_MS;
        CHECK(last_ns >= every_ns);
        next_ns[timing] = last_ns % every_ns + every_ns; /* the nodes have booted by then */
        watched.series[timing] = series_begin(every_ns, watching->labels);
        watched.before[timing] = (guint)((last_ns - next_ns[timing]) / every_ns);
        watched.inject_ns[timing] = inject_ns - next_ns[timing];
    }
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_tree(one->trial->setup->scenario->file, tree, NULL, &problems);
    watched.problem = g_strdup(scenario != NULL ? scenario_watch(&watched, scenario, watching, next_ns)
                                                : ((const struct scenario_problem *)problems->pdata[0])->message);
    scenario_free(scenario);
    tree_free(tree);
    return watched;
}

void watched_clear(struct watched *watched)
{
    for (guint timing = 0; timing < TIMINGS; timing++)
        series_end(&watched->series[timing]);
    g_free(watched->problem);
}
