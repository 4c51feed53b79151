/* Runs a scenario until the moment at which its check starts. */
#include <stdio.h>

#include "commands/study/experiment/door.h"
#include "commands/lab/replay/door.h"

bool check_start(const struct scenario *scenario, struct world_snapshot **ret_start)
{
    *ret_start = NULL;
    if (scenario->check.from != CHECK_FROM_RUN)
        return true;
    struct world_shape *shape = shape_new(scenario, SHAPE_START);
    struct simulator *sim = simulator_new(shape, &(struct simulator_options){.seed = scenario->seed});
    simulator_run(sim, scenario->check.from_ns, 0);
    g_autofree char *stopped = run_stopped(sim);
    if (stopped == NULL)
        *ret_start = world_snapshot(simulator_world(sim));
    else
        cli_say(stderr, "%s: the run before the check stopped early: %s\n", scenario->file, stopped);
    simulator_free(sim);
    shape_free(shape);
    return stopped == NULL;
}
