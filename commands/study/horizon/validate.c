/* Validates a scenario with `horizon` before anything is simulated. It reports each setting that the estimate of
 * long-term availability cannot handle, such as a fault without a rate. */
#include "commands/study/horizon/internal.h"

#include <math.h>

#include "sim/scenario/load.h"
#include "sim/scenario/zones.h"

struct refusing {
    const struct scenario *scenario;
    struct problems *problems;
    GHashTable *told;
    bool refused;
};

/* The first part of a node that the user has written, or NULL. */
static const struct tree_node *written_part(const struct tree_node *node)
{
    const struct tree_node *part = node != NULL && node->at.line != 0 ? node : NULL;
    for (guint i = 0; part == NULL && node != NULL && node->items != NULL && i < node->items->len; i++)
        part = written_part(node->items->pdata[i]);
    return part;
}

/* A default has no place, so the key `horizon` stands for it. Variants and points share most of their problems. */
G_GNUC_PRINTF(3, 4)
static void refuse(struct refusing *refusing, const struct tree_node *node, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    refusing->refused = true;
    node = written_part(node);
    if (node == NULL)
        node = tree_get(refusing->scenario->tree, "horizon");
    if (g_hash_table_add(refusing->told, g_strdup(message)))
        problem_add(refusing->problems, node->at, "%s", message);
}

static bool is_role(const struct scenario_selector *selector)
{
    return selector->kind > SELECT_NODES && selector->kind < SELECT_PRODUCER;
}

/* Such schedules are neither independent of each other, nor do they meet at known times. */
static bool drifts_with_another(const struct scenario *scenario, const struct scenario_fault *fault)
{
    guint schedules = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        schedules += scenario->faults[i].recurring && scenario->faults[i].at.kind != VARIATE_EXPONENTIAL;
    return schedules > 1 && fault->at.kind != VARIATE_CONSTANT && fault->at.kind != VARIATE_EXPONENTIAL;
}

static const char *fault_problem(const struct scenario *scenario, const struct scenario_fault *fault)
{
    if (fault_crashes_producer(fault))
        return "cannot kill or stop a producer: remove it, or measure it without 'horizon'";
    if (!fault->renews && (!fault->recurring || fault->random != NULL))
        return "must have a rate: use 'failures', or 'every' for maintenance";
    if (fault->renews && fault->at.kind != VARIATE_EXPONENTIAL)
        return "needs a constant failure rate: give 'mtbf' as a plain duration";
    bool fixed = fault->at.kind == VARIATE_CONSTANT;
    if (fixed && fault_times(fault) == 0)
        return "never occurs, as its first time is 'from' plus 'every': shorten them, or lengthen the period";
    if (!fixed &&
        (fault->until_ns < scenario->horizon_ns || fault->from_ns > (fault->renews ? 0 : variate_mean(&fault->at))))
        return "must apply to the whole period: remove 'from' and 'until'";
    if (fault->kind->disk == FAULT_DAMAGES_DISK)
        return "leaves damage for a later episode: use 'failures' with 'wipe'";
    if (!fault->ends && fault->kind->ends_with != NULL)
        return "must end: add 'restart' or 'for'";
    if (fault->length.kind == VARIATE_PARETO && fault->length.c_ppm <= 2000000)
        return "needs repair times with a finite variance: raise the shape above 2, or use lognormal";
    if ((fault->kind->in_turn || (fault->renews && !fault->together && fault->kind->scope == FAULT_OF_LINK)) &&
        (is_role(&fault->target) || is_role(&fault->other)))
        return "needs the names of its nodes, or 'all'";
    if (drifts_with_another(scenario, fault))
        return "can overlap other maintenance at unknown times: give 'every' as a plain duration";
    return NULL;
}

static void faults_check(struct refusing *refusing)
{
    const struct scenario *scenario = refusing->scenario;
    if (scenario->fault_count == 0)
        refuse(refusing, NULL, "'horizon' needs failure rates: add 'faults: [{failures: {mtbf: 30d, mttr: 1h}}]'");
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct tree_node *written = fault_written(scenario, scenario->faults[i].entry);
        const char *problem = fault_problem(scenario, &scenario->faults[i]);
        if (problem != NULL)
            refuse(refusing, written, "with 'horizon', the fault '%s' %s", tree_get(written, "name")->text, problem);
    }
}

static void load_check(struct refusing *refusing)
{
    const struct scenario *scenario = refusing->scenario;
    bool steady = false;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        bool goes_on = producer->stage != 0 || producer_steady_rate(producer) > 0;
        steady |= goes_on && producer->stage == 0 && producer->queue < scenario->queue_count;
        if (producer->stage == 0 && i == LATE_GROUPS_MAX && scenario->on_time_ns != 0)
            refuse(refusing, tree_entry(scenario->tree, "producers", i),
                   "with 'horizon', 'on-time' supports at most %d producer groups: merge some, and use 'count'",
                   LATE_GROUPS_MAX);
        if (producer->stage == 0 && producer->arrivals > ARRIVALS_PERIODIC)
            refuse(refusing, tree_entry(scenario->tree, "producers", i),
                   "with 'horizon', the producer '%s' needs a fixed 'rate', such as 10/s", producer->name);
        for (uint32_t queue = 0; goes_on && queue < scenario->queue_count; queue++)
            if (scenario_producer_enters(producer, queue) && !queue_has_consumers(scenario, queue) &&
                !scenario->queues[queue].rules.dead_letters)
                refuse(refusing, tree_entry(scenario->tree, "queues", queue),
                       "with 'horizon', the queue '%s' would grow for the whole period: add a consumer",
                       scenario->queues[queue].name);
    }
    if (!steady)
        refuse(refusing, tree_get(scenario->tree, "producers"),
               "'horizon' needs a steady load: give a queue a producer with a 'rate' and without 'messages'");
}

static void expectations_check(struct refusing *refusing)
{
    for (uint32_t i = 0; i < refusing->scenario->expectation_count; i++) {
        const struct scenario_expectation *expectation = &refusing->scenario->expectations[i];
        if (expectation->list != EXPECT_VALUE || period_row_of(expectation->path, expectation->plain) == PERIOD_ROWS)
            refuse(refusing, tree_get(refusing->scenario->tree, "expect"),
                   "'%s' cannot be estimated for a 'horizon': expect on-time, availability, loss-chance, lost, "
                   "duplicated, messages.failed, availability.publish.uptime or availability.delivery.uptime",
                   expectation->text);
    }
}

static void design_check(struct refusing *refusing)
{
    struct design design = design_of(refusing->scenario);
    double repair_s = 0;
    if (failure_model_load(&design.model) > 1)
        refuse(refusing, tree_get(refusing->scenario->tree, "faults"),
               "these faults are too frequent for 'horizon', because the system is seldom healthy between them: "
               "remove 'horizon', and measure a long 'duration' with --runs");
    else if (design.calendar == NULL)
        refuse(refusing, tree_get(refusing->scenario->tree, "faults"),
               "with 'horizon', maintenance may occur %d times without a pause, and %d times in all: "
               "lengthen 'every', or give 'restart' and 'for' as short, plain durations",
               WINDOW_FAILURES_MAX, APPOINTMENTS_MAX);
    for (guint i = 0; i < design.model.source_count; i++)
        repair_s = fmax(repair_s, in_seconds(variate_at(&design.model.sources[i].repair, ONE_IN_A_MILLION)));
    for (guint i = 0; i < design.limits->len; i++) {
        const struct backlog_limit *limit = &g_array_index(design.limits, struct backlog_limit, i);
        if (limit->after_s < repair_s && limit->after_s * design.rate > OUTAGE_MESSAGES_MAX)
            refuse(refusing, NULL,
                   "with 'horizon', an outage can reach the limit '%s', but only after %.0f messages, and an episode "
                   "has room for %d: lower the limit, or remove it",
                   limit->key, limit->after_s * design.rate, OUTAGE_MESSAGES_MAX);
    }
    design_clear(&design);
}

static void scenario_check(const struct scenario *scenario, struct problems *problems, GHashTable *told)
{
    for (uint32_t i = 0; i < scenario->point_count; i++)
        scenario_check(scenario->points[i], problems, told);
    if (scenario->point_count > 0 || scenario->horizon_ns == 0)
        return;
    struct refusing refusing = {scenario, problems, told, false};
    if (scenario_is_real(scenario))
        refuse(&refusing, NULL,
               "'horizon' needs the simulator: remove the real broker, and give it an example from the result");
    if (scenario->has_job_settings || scenario->dependency_count > 0)
        refuse(&refusing, tree_get(scenario->tree, "dependencies"),
               "'horizon' assumes that every episode recovers, so it supports neither 'dependencies' nor 'job', "
               "'job-timeout' or 'job-retry': remove 'horizon', and measure a long 'duration' with --runs");
    faults_check(&refusing);
    load_check(&refusing);
    expectations_check(&refusing);
    if (!refusing.refused)
        design_check(&refusing);
}

GPtrArray *horizon_problems(const GPtrArray *scenarios, const char *const *sets)
{
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct problems problems;
    problems_init(&problems, ((const struct scenario *)scenarios->pdata[0])->file);
    problems.sets = sets;
    for (guint i = 0; i < scenarios->len; i++)
        scenario_check(scenarios->pdata[i], &problems, told);
    GPtrArray *list = problems_list(&problems);
    problems_clear(&problems);
    return list;
}

bool horizon_is_asked(const struct scenario *scenario)
{
    return (scenario->point_count > 0 ? scenario->points[0] : scenario)->horizon_ns > 0;
}
