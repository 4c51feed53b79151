/* Starts, restores and runs the simulator for one scenario and seed, on behalf of commands such as `run` and `hunt`. It
 * simulates in short slices, so that an interrupt or a limit can stop the run. An engine is the back end of a run; the
 * other one is a real broker (commands/study/experiment/real.h). */
#include "commands/study/runner/runner.h"

#include "commands/cli/cli.h"
#include "models/base/check.h"
#include "models/base/intmath.h"
#include "models/base/units.h"

/* A run checks for an interrupt after this many events, which take some hundredths of a second. */
#define SLICE_EVENTS 50000u
#define SLICE_NS NS_PER_S    /* heartbeats do not count as events, so time is limited as well */
#define SLICES_PER_REPORT 16 /* all threads write to the same counter */

char *run_stopped(const struct simulator *sim)
{
    const struct host_failure *check = simulator_check(sim);
    if (check != NULL)
        return g_strdup_printf("the check '%s' failed (%s:%d)", check->fact, check->file, check->line);
    return g_strdup(simulator_failure(sim));
}

/* The runs of a thread follow each other, so each one can use the tables of the one before. */
static struct simulator_tables *thread_tables(void)
{
    static GPrivate tables = G_PRIVATE_INIT(g_free);
    if (g_private_get(&tables) == NULL)
        g_private_set(&tables, g_new0(struct simulator_tables, 1));
    return g_private_get(&tables);
}

static gint64 steps_done(const struct simulator *sim)
{
    int64_t duration_ns = world_shape(simulator_world(sim))->scenario->duration_ns;
    return intmath_mul_div(MIN(simulator_now(sim), duration_ns), TASK_STEPS, duration_ns);
}

/* SIMULATOR_RUNNING: a limit has stopped the run. */
static enum simulator_status slices_run(struct simulator *sim, struct engine_limits limits)
{
    enum simulator_status status = SIMULATOR_RUNNING;
    int64_t until_ns = simulator_now(sim) / SLICE_NS * SLICE_NS;
    gint64 reported = 0;
    for (guint slices = 0; status == SIMULATOR_RUNNING && !(limits.may_cut && cli_interrupted()); slices++) {
        if (limits.underway != NULL && slices % SLICES_PER_REPORT == 0) {
            *limits.underway += steps_done(sim) - reported;
            reported = steps_done(sim);
        }
        guint64 before = simulator_totals(sim)->events;
        if (before >= limits.events)
            break;
        guint64 slice = limits.idle_ends ? MIN(limits.events - before, SLICE_EVENTS) : SLICE_EVENTS;
        status = simulator_run(sim, MIN(until_ns, limits.last_ns), slice);
        if (simulator_totals(sim)->events - before >= slice)
            continue;
        if (until_ns >= limits.last_ns)
            break;
        if (limits.idle_ends && !properties_any(simulator_totals(sim)->violated))
            status = simulator_end_if_idle(sim);
        until_ns += SLICE_NS;
    }
    if (limits.underway != NULL)
        *limits.underway -= reported;
    return status;
}

struct simulator *engine_begin(const struct world_shape *shape, const struct simulator_options *options)
{
    CHECK(shape->scenario->broker.name == NULL);
    struct simulator_options own = *options;
    own.tables = thread_tables();
    return simulator_new(shape, &own);
}

void engine_restore(struct simulator *sim, const struct saved_run *saved, const struct simulator_options *options)
{
    struct simulator_options own = *options;
    own.tables = thread_tables();
    simulator_restore(sim, saved, &own);
}

struct engine_end engine_continue(struct simulator *sim, struct engine_limits limits)
{
    enum simulator_status status = slices_run(sim, limits);
    struct engine_end end = {
        .totals = *simulator_totals(sim), .now_ns = simulator_now(sim), .limited = status == SIMULATOR_RUNNING};
    if (status == SIMULATOR_FULL || status == SIMULATOR_BROKEN) {
        end.failure = run_stopped(sim);
        end.broken = simulator_check(sim) != NULL;
    }
    return end;
}

struct engine_end engine_simulate(const struct world_shape *shape, const struct simulator_options *options,
                                  struct engine_limits limits)
{
    struct simulator *sim = engine_begin(shape, options);
    struct engine_end end = engine_continue(sim, limits);
    simulator_free(sim);
    return end;
}
