/* Repeats a run for the logs of its film. */
#include "analysis/measures/measures.h"
#include "analysis/report/door.h"
#include "commands/cli/door.h"
#include "commands/lab/report/door.h"
#include "commands/study/trace/door.h"
#include "models/base/units.h"

struct logging {
    struct film_logs *logs;
    double voted_ns; /* the last election of the film */
};

static void logging_transfer(void *context, const struct transfer *transfer)
{
    film_logs_transfer(((struct logging *)context)->logs, transfer);
}

static bool logging_paused(void *context, struct repetition *repetition)
{
    const struct logging *logging = context;
    return !cli_interrupted() &&
           (!film_logs_are_complete(logging->logs) || (double)repetition->now_ns <= logging->voted_ns);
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
    struct logging logging = {logs, film_last_election(film) * (double)NS_PER_S};
    struct repetition repetition = {.transfer = logging_transfer,
                                    .story = story_new(shape, film_logs_event, logs),
                                    .context = &logging,
                                    .followed = lost,
                                    .paused = logging_paused,
                                    .until_ns = NS_NEVER,
                                    .events_max = ACTIONS_AT_ONCE};
    g_free(repetition_run(&repetition, source));
    story_free(repetition.story);
}
