/* Runs a scenario until the moment at which its check starts. */
#include "commands/cli/cli.h"
#include "commands/lab/replay/replay.h"
#include "commands/study/trace/trace.h"
#include "sim/world/part.h"

static bool start_take(void *start, struct repetition *repetition)
{
    if (repetition->status == SIMULATOR_RUNNING || repetition->status == SIMULATOR_DONE)
        *(struct world_snapshot **)start = world_snapshot_compact(simulator_world(repetition->sim));
    return false;
}

bool check_start(const struct scenario *scenario, struct world_snapshot **ret_start, struct property_set *ret_broken)
{
    *ret_start = NULL;
    if (scenario->check.from != CHECK_FROM_RUN)
        return true;
    struct world_shape *shape = shape_new(scenario, SHAPE_START);
    struct repetition repetition = {.paused = start_take, .context = ret_start, .until_ns = scenario->check.from_ns};
    g_autofree char *stopped = repetition_run(&repetition, &(struct trace_source){shape, .seed = scenario->seed});
    if (stopped != NULL)
        cli_say(stderr, "%s: the run before the check stopped early: %s\n", scenario->file, stopped);
    shape_free(shape);
    struct property_set expected = properties_expected(scenario), broken = repetition.totals.violated;
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if (repetition.totals.breaches[property] > 0 && properties_has(expected, property))
            properties_join(&broken, PROPERTIES(property));
    if (ret_broken != NULL)
        *ret_broken = broken;
    return stopped == NULL;
}
