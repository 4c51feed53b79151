/* See rerun_budget.h. */
#include "commands/study/experiment/rerun_budget.h"

#include <math.h>

#include "commands/study/experiment/runs.h"

enum {
    SPARE_PERCENT = 2,
    EVENTS_LEAST = 100000, /* of a changed rerun, in addition to twice the run's events */
};

/* A rerun can have more events than expected, for example because no node is down. A stopped one shows nothing. */
#define HEADROOM 1.1

struct rerun_budget rerun_budget_of(const struct experiment *experiment, guint64 multiple)
{
    guint64 events = experiment_telling_run(experiment)->totals.events;
    bool is_long = events > LONG_RUN_EVENTS;
    if (multiple == 0 && !is_long)
        return (struct rerun_budget){0};
    multiple = MAX(multiple, 1);
    guint64 allowed = MAX(multiple * events, experiment_spare_events(experiment));
    guint64 overshoot = is_long ? SLICE_EVENTS : 0; /* the engine stops only between slices */
    return (struct rerun_budget){.multiple = multiple, .left = allowed - overshoot};
}

guint64 rerun_budget_grant(struct rerun_budget *budget, double expected, guint64 most)
{
    if (budget->multiple == 0)
        return most;
    bool fits = HEADROOM * expected < (double)budget->left;
    budget->cut_short |= !fits;
    return fits ? MIN(most, budget->left) : 0;
}

void rerun_budget_charge(struct rerun_budget *budget, guint64 events)
{
    budget->cut_short |= budget->multiple > 0 && events >= budget->left;
    budget->left -= MIN(events, budget->left);
}

guint64 experiment_spare_events(const struct experiment *experiment)
{
    guint64 events = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        events += ((const struct run_result *)experiment->results->pdata[i])->totals.events;
    return events / 100 * SPARE_PERCENT;
}

double run_events_until(const struct run_result *run, gint64 duration_ns, gint64 until_ns)
{
    return fmin((double)until_ns / (double)duration_ns, 1) * (double)run->totals.events;
}

struct run_result *rerun_changed(struct rerun_budget *budget, const struct world_shape *shape,
                                 const struct run_result *run)
{
    guint64 granted = rerun_budget_grant(budget, (double)run->totals.events, 2 * run->totals.events + EVENTS_LEAST);
    if (granted == 0)
        return NULL;
    struct run_result *result = run_one_short(shape, run->seed, granted);
    rerun_budget_charge(budget, result != NULL ? result->totals.events : granted);
    return result;
}
