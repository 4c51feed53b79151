/* Runs a scenario until the moment at which its check starts. */
#include "commands/cli/door.h"
#include "commands/lab/replay/door.h"
#include "commands/study/trace/door.h"

static bool start_take(void *start, struct repetition *repetition)
{
    if (repetition->status == SIMULATOR_RUNNING || repetition->status == SIMULATOR_DONE)
        *(struct world_snapshot **)start = world_snapshot(simulator_world(repetition->sim));
    return false;
}

bool check_start(const struct scenario *scenario, struct world_snapshot **ret_start)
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
    return stopped == NULL;
}
