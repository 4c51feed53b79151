/* Lets `crashq hunt --swarm` try extra faults at rare states of a run (the trunk). It repeats the run (as the stem),
 * saves it at each chosen moment, and simulates several short continuations (futures) from there. A future that seems
 * to fail is run again from the start; see branches.h. */
#include "commands/lab/search/swarm/branches.h"

#include "commands/lab/search/internal.h"
#include "models/base/units.h"

enum {
    FUTURE_EVENTS_MAX = 4000, /* a future that needs more has a long backlog, or spins */
    SUSPICIONS_MAX = 3,       /* each costs a whole run */
    WHOLE_DRAIN_ONE_IN = 4,
};
#define DRAIN_NS (6 * NS_PER_S) /* of the other futures. Members of a group never rest, and few harms show later */

struct walk {
    const struct branches *branches;
    struct simulator_options options;
    struct simulator *sim;
    struct saved_run *saved; /* the only one */
    int64_t saved_ns;
    struct history_totals then;
};

/* Brings the stem to a moment. False: it has failed on its way, or is too large to be saved. */
static bool walk_to(struct walk *walk, int64_t moment_ns)
{
    if (walk->saved != NULL)
        engine_restore(walk->sim, walk->saved, &walk->options);
    if (walk->saved != NULL && walk->saved_ns == moment_ns)
        return true;
    const struct engine_limits limits = {.events = swarm_events_max(walk->branches->trunk), .last_ns = moment_ns};
    struct engine_end end = engine_continue(walk->sim, limits);
    g_free(end.failure);
    saved_run_free(walk->saved);
    walk->saved = end.totals.events < limits.events ? simulator_save(walk->sim) : NULL;
    walk->saved_ns = moment_ns;
    walk->then = end.totals;
    return walk->saved != NULL;
}

/* An expectation such as `lost: 0` can fail by a property that is not promised. */
static bool future_is_suspicious(const struct walk *walk, const struct engine_end *end)
{
    bool breaches = false;
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        breaches |= end->totals.breaches[property] > walk->then.breaches[property];
    return end->broken || properties_any(end->totals.violated) ||
           (breaches && walk->branches->trunk->expectation_count > 0);
}

static bool branch_fails(const struct branches *branches, guint number, bool (*fails)(void *, const struct scenario *),
                         void *context)
{
    struct scenario *scenario = future_scenario(branches, number);
    bool failed = scenario != NULL && fails(context, scenario);
    scenario_free(scenario);
    return failed;
}

struct branching branches_try(const struct branches *branches, bool (*fails)(void *context, const struct scenario *),
                              void *context)
{
    struct branching tried = {0};
    struct world_shape *shape = shape_new(branches->stem, SHAPE_RUN);
    struct walk walk = {.branches = branches,
                        .options = {.seed = branches->trunk->seed,
                                    .branch_faults = branches->stem->fault_count - branches->trunk->fault_count}};
    walk.sim = engine_begin(shape, &walk.options);
    bool sound = true;
    for (guint number = 0, suspicions = 0; number < branches->futures->len && sound && tried.failed == 0; number++) {
        const struct future *future = &g_array_index(branches->futures, struct future, number);
        if (suspicions == SUSPICIONS_MAX || !walk_to(&walk, future->moment_ns))
            break;
        simulator_branch(walk.sim, future->branch);
        const struct engine_limits limits = {
            .events = walk.then.events + FUTURE_EVENTS_MAX,
            .last_ns = number % WHOLE_DRAIN_ONE_IN == 0 ? NS_NEVER : future->branch.load_ns + DRAIN_NS,
            .idle_ends = true};
        struct engine_end end = engine_continue(walk.sim, limits);
        tried.futures++;
        tried.events += end.totals.events - walk.then.events;
        marks_join(&tried.marks.of_steps, end.totals.marks.of_steps);
        marks_join(&tried.marks.of_rules, end.totals.marks.of_rules);
        sound = end.failure == NULL;
        g_free(end.failure);
        if (!future_is_suspicious(&walk, &end))
            continue;
        suspicions++;
        tried.failed = branch_fails(branches, number, fails, context) ? 1 + number : 0;
    }
    saved_run_free(walk.saved);
    simulator_free(walk.sim);
    shape_free(shape);
    return tried;
}

struct scenario *future_generate(const struct swarm *swarm, const struct scenario *trunk, guint number)
{
    g_autofree struct step_sorts *sorts = g_new0(struct step_sorts, 1);
    struct world_shape *shape = failure_shape(trunk);
    run_result_free(run_one_searched(shape, trunk->seed, swarm_events_max(trunk), true, sorts));
    struct branches *branches = branches_generate(swarm, shape, sorts);
    struct scenario *scenario =
        branches != NULL && number < branches->futures->len ? future_scenario(branches, number) : NULL;
    branches_free(branches);
    shape_free(shape);
    return scenario;
}
