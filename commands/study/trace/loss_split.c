/* See loss_split.h. */
#include "commands/study/trace/loss_split.h"

#include "analysis/measures/messages/forgotten.h"
#include "commands/cli/cli.h"
#include "commands/study/runs/runs.h"

enum { EVENTS_AT_ONCE = 100000 }; /* between two checks for Ctrl-C */

static bool run_goes_on(G_GNUC_UNUSED void *context, G_GNUC_UNUSED struct repetition *repetition)
{
    return !cli_interrupted();
}

/* A counterexample has no end at which messages could be counted, and a real program has no such measure. */
static bool may_have_forgotten(const struct trace_source *source)
{
    const struct scenario *scenario = source->shape->scenario;
    if (source->actions != NULL || source->recorded != NULL || source->shape->guest != 0)
        return false;
    bool may = scenario->model != MODEL_BROKER;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        may |= !scenario->queues[queue].is_log && queue_may_forget(source->shape, queue);
    return may;
}

static GArray *forgettings_find(const struct trace_source *source, const struct message *followed)
{
    const struct world_shape *shape = source->shape;
    if (!may_have_forgotten(source))
        return g_array_new(FALSE, FALSE, sizeof(struct forgetting));
    struct repetition repetition = {.recorder = recorder_new(shape->scenario, shape->node_count, shape->client_count),
                                    .paused = run_goes_on,
                                    .until_ns = NS_NEVER,
                                    .events_max = EVENTS_AT_ONCE};
    g_free(repetition_run(&repetition, source)); /* the trace itself reports a failure */
    measures_free(recorder_measures(repetition.recorder, &repetition.totals));
    GArray *forgettings = recorder_forgettings(repetition.recorder, followed);
    recorder_free(repetition.recorder);
    if (repetition.status != SIMULATOR_DONE)
        g_array_set_size(forgettings, 0);
    return forgettings;
}

struct loss_split loss_split_new(const struct trace_source *source, const struct message *followed,
                                 void (*listener)(void *context, const struct event *event), void *context)
{
    return (struct loss_split){listener, context, .forgettings = forgettings_find(source, followed)};
}

static const struct forgetting *forgetting_at(const struct loss_split *split, guint index)
{
    return index < split->forgettings->len ? &g_array_index(split->forgettings, struct forgetting, index) : NULL;
}

static bool is_part_of(const struct forgetting *part, const struct event *loss)
{
    return part != NULL && part->time_ns == loss->time_ns && message_same(&part->cause, &loss->message);
}

void loss_split_event(void *context, const struct event *event)
{
    struct loss_split *split = context;
    if (event->kind != EVENT_LOST) {
        split->listener(split->context, event);
        return;
    }
    while (forgetting_at(split, split->next) != NULL && forgetting_at(split, split->next)->time_ns < event->time_ns)
        split->next++;
    if (!is_part_of(forgetting_at(split, split->next), event))
        split->listener(split->context, event);
    for (; is_part_of(forgetting_at(split, split->next), event); split->next++) {
        const struct forgetting *part = forgetting_at(split, split->next);
        if (part->end == FORGETTING_RESTORED)
            continue;
        struct event told = *event;
        told.message = part->example;
        told.queue = part->example.route;
        told.lost = part->count;
        told.value |= part->end == FORGETTING_LOST ? 0 : LOST_FORGOTTEN;
        split->listener(split->context, &told);
    }
}

void loss_split_clear(struct loss_split *split)
{
    g_clear_pointer(&split->forgettings, g_array_unref);
}
