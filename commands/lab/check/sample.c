#include "commands/lab/check/sample.h"

#include "analysis/text/assertion.h"
#include "commands/study/experiment/experiment.h"
#include "models/base/units.h"
#include "sim/world/shape/client_setup.h"

#define SEEDS_MAX 100
#define FIRST_RUN_FACTOR 25 /* the first run may exceed the event budget by this factor */
#define BOTH_ENDS 3

/* Counts the actions of one run as the search would count them. */
struct counter {
    struct world_shape shape; /* the run's shape, with the goals of the search */
    struct sample *sample;
    uint8_t *broken; /* by connection: a bit for each end whose loss was already counted */
    uint32_t counts[SAMPLED_KINDS];
};

static bool is_searched(const struct world_shape *shape, uint32_t actor)
{
    return shape_is_node(shape, actor) || shape->actors[actor].member < shape->scenario->check.clients;
}

static enum sampled_kind crash_kind(struct counter *counter, const struct action *action)
{
    const struct world_shape *shape = &counter->shape;
    for (uint32_t slot = 0; slot < shape_slots(shape, action->actor); slot++) {
        uint32_t connection = shape_connection_of(shape, action->actor, slot);
        if (connection != SHAPE_NO_CONNECTION)
            counter->broken[connection] = BOTH_ENDS;
    }
    if (!shape_is_node(shape, action->actor))
        return is_searched(shape, action->actor) ? SAMPLED_DISCONNECTS : SAMPLED_KINDS;
    if (action->kind == ACTION_DISK_ERROR)
        return SAMPLED_DISK_ERRORS;
    return action->power ? SAMPLED_POWER_OFFS : SAMPLED_KILLS;
}

/* A detector that notices an earlier crash adds no fault. Two nodes that suspect each other add two. */
static enum sampled_kind loss_kind(struct counter *counter, const struct action *action)
{
    const struct world_shape *shape = &counter->shape;
    uint8_t *broken = &counter->broken[action->connection];
    if ((*broken >> action->end & 1) || !is_searched(shape, shape_actor_at(shape, action->connection, 0)))
        return SAMPLED_KINDS;
    bool suspects = action->kind != ACTION_BREAK && shape_joins_nodes(shape, action->connection);
    if (action->kind != ACTION_SUSPECT)
        *broken |= (uint8_t)(suspects ? 1 << action->end : BOTH_ENDS);
    return suspects ? SAMPLED_SUSPICIONS : SAMPLED_DISCONNECTS;
}

/* SAMPLED_KINDS: no bound limits this action. */
static enum sampled_kind action_kind(struct counter *counter, const struct action *action)
{
    switch (action->kind) {
    case ACTION_CRASH:
    case ACTION_DISK_ERROR:
        return crash_kind(counter, action);
    case ACTION_BREAK:
    case ACTION_GIVE_UP:
    case ACTION_HANG_UP:
    case ACTION_SUSPECT:
        return loss_kind(counter, action);
    case ACTION_HAND_OVER:
        return shape_is_node(&counter->shape, action->actor) ? SAMPLED_STOPS : SAMPLED_KINDS;
    case ACTION_RESTART:
        return shape_is_node(&counter->shape, action->actor) ? SAMPLED_RESTARTS : SAMPLED_KINDS;
    case ACTION_CORRUPT:
        return SAMPLED_CORRUPTIONS;
    default:
        return SAMPLED_KINDS;
    }
}

static void count_raise(struct counter *counter, enum sampled_kind kind)
{
    counter->counts[kind]++;
    counter->sample->most[kind] = MAX(counter->sample->most[kind], counter->counts[kind]);
}

static void action_count(void *context, int64_t time_ns, const struct action *action,
                         G_GNUC_UNUSED const struct world *world, const struct world_effects *effects)
{
    struct counter *counter = context;
    if (action->kind == ACTION_ACCEPT)
        counter->broken[action->connection] = 0;
    enum sampled_kind kind = action_kind(counter, action);
    if (time_ns < counter->shape.scenario->check.from_ns)
        return;
    if (kind < SAMPLED_KINDS)
        count_raise(counter, kind);
    if (kind < SAMPLED_FAULTS)
        count_raise(counter, SAMPLED_FAULTS);
    for (uint32_t i = 0; i < effects->observation_count; i++)
        properties_join(&counter->sample->goals, goals_reached(&counter->shape, &effects->observations[i]));
}

/* Without a failure detector, the oracle has no deadline for a delivery. The measures still show that the consumers
 * never came back after the faults were healed. */
static bool consumers_are_stranded(const struct world_shape *shape, const struct run_result *run)
{
    return shape->recovery_ns == NS_NEVER && shape->scenario->heal &&
           !detector_watches(clients_slowest_detector(shape)) && result_value(run, "messages.abandoned") > 0;
}

static const char *run_failure(const struct experiment *experiment, const struct run_result *run)
{
    const struct scenario *scenario = experiment->scenario;
    if (stopped_by_model(run->failure))
        return "an assertion in the model";
    if (run->failure != NULL)
        return run->broken ? "an assertion in crashq" : NULL;
    const char *expectation = run_failed_expectation(experiment, run);
    if (expectation != NULL)
        return expectation;
    struct property_set found = run_findings(experiment, run);
    if (consumers_are_stranded(experiment->shape, run))
        properties_add(&found, PROPERTY_DELIVERED);
    found = properties_and(found, scenario_named_properties(scenario));
    properties_join(&found, properties_and(run_violated(experiment, run), scenario->check.properties));
    return properties_any(found) ? property_name(properties_first(found)) : NULL;
}

struct run_result *sample_run(struct sample *sample, const struct world_shape *of_run, struct goals goals,
                              uint64_t seed, uint64_t events_max)
{
    g_autofree uint8_t *broken = g_malloc0(of_run->connection_count);
    struct counter counter = {.shape = *of_run, .sample = sample, .broken = broken};
    counter.shape.goals = goals;
    return run_one_watched(of_run, seed, events_max, action_count, &counter);
}

struct sample sample_take(const struct world_shape *shape, uint64_t events_max)
{
    const struct scenario *scenario = shape->scenario;
    const struct experiment experiment = {.scenario = scenario, .shape = shape_new(scenario, SHAPE_RUN)};
    struct sample sample = {.taken = true};
    uint32_t seeds = scenario->check.from == CHECK_FROM_RUN ? 1 : SEEDS_MAX; /* other seeds miss the start state */
    uint64_t events = 0, enough = events_max / (scenario->added_model != NULL ? PROGRAM_DIVISOR : 1);
    for (uint32_t i = 0; i < seeds && events < enough && sample.failed == NULL; i++) {
        uint64_t limit = i == 0 ? FIRST_RUN_FACTOR * events_max : events_max - events;
        struct run_result *run = sample_run(&sample, experiment.shape, shape->goals, scenario->seed + i, limit);
        events += run->totals.events;
        sample.runs += run->failure == NULL || run->broken;
        sample.failed = run_failure(&experiment, run);
        if (sample.failed != NULL) {
            sample.is_bug = run->broken && !stopped_by_model(run->failure);
            sample.seed = run->seed;
            sample.repro = result_repro(&experiment, run);
        }
        run_result_free(run);
    }
    shape_free(experiment.shape);
    return sample;
}
