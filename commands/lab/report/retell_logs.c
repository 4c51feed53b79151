/* Repeats a run for the logs of its film. */
#include "analysis/measures/measures.h"
#include "analysis/report/door.h"
#include "commands/cli/door.h"
#include "commands/lab/report/retell.h"
#include "commands/study/trace/door.h"
#include "models/base/units.h"
#include "sim/run/simulator.h"

struct listeners {
    struct story *story;
    struct transfers *transfers;
};

static void listeners_recorded(void *listeners, const struct history_event *event)
{
    story_recorded(((struct listeners *)listeners)->story, event);
}

static void listeners_applied(void *listeners, int64_t time_ns, const struct action *action, const struct world *world,
                              const struct world_effects *effects)
{
    struct listeners *own = listeners;
    if (own->transfers != NULL)
        transfers_applied(own->transfers, time_ns, action, world, effects);
    story_applied(own->story, time_ns, action, world, effects);
}

void logs_retell(struct film *film, const struct trace_source *source, struct recorder *recorder,
                 const struct message *lost)
{
    enum { ACTIONS_AT_ONCE = 10000 };
    const struct world_shape *shape = source->shape;
    struct film_logs *logs = film_logs_begin(film);
    if (logs == NULL)
        return;
    for (uint32_t actor = shape->node_count; actor < shape->actor_count && lost->sequence != 0; actor++)
        recorder_foreach_gone(recorder, actor, film_logs_gone, logs);
    film_logs_follow(logs, lost);
    struct listeners listeners = {.story = story_new(shape, film_logs_event, logs)};
    struct simulator *sim = simulator_new(shape, &(struct simulator_options){.seed = source->seed,
                                                                             .sink = listeners_recorded,
                                                                             .sink_context = &listeners,
                                                                             .applied = listeners_applied,
                                                                             .applied_context = &listeners});
    listeners.transfers = transfers_new(simulator_world(sim), lost, film_logs_transfer, logs);
    double voted_ns = film_last_election(film) * (double)NS_PER_S;
    bool needed = true;
    while (needed && !cli_interrupted() && simulator_run(sim, NS_NEVER, ACTIONS_AT_ONCE) == SIMULATOR_RUNNING)
        needed = !film_logs_are_complete(logs) || (double)simulator_now(sim) <= voted_ns;
    transfers_end(listeners.transfers, simulator_now(sim));
    story_free(listeners.story);
    simulator_free(sim);
}
