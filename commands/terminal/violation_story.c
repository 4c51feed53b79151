#include "commands/terminal/report.h"
#include "commands/trace/door.h"
#define STORY_INDENT 4
#define STORY_EVENTS 16
static bool subject_has_client(const struct world_shape *shape, const struct message *subject)
{
    return subject->producer >= shape->node_count && subject->producer < shape->actor_count;
}
struct teller {
    struct trace trace;
    enum property property;
    bool of_message, ended;
};

static void teller_add(void *context, const struct event *event)
{
    struct teller *teller = context;
    bool breaks = event->kind == EVENT_BROKEN && event->value == teller->property;
    bool other = event->kind == EVENT_LOST ? teller->property != PROPERTY_DURABILITY && !teller->of_message
                                           : event->kind == EVENT_BROKEN && !breaks && !teller->of_message;
    if (teller->ended || other)
        return;
    if (!teller->of_message && teller->trace.events->len == STORY_EVENTS)
        g_array_remove_index(teller->trace.events, 0);
    g_array_append_val(teller->trace.events, *event);
    teller->ended = breaks && !teller->of_message;
}

void violation_print_story(const struct scenario *scenario, guint64 seed, enum property property,
                           const struct message *subject)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    g_autoptr(GArray) events = g_array_new(FALSE, FALSE, sizeof(struct event));
    struct teller teller = {.trace = {.shape = shape, .events = events}, .property = property};
    struct trace_filter filter = {.queue = subject->route < scenario->queue_count ? subject->route + 1U : 0};
    teller.of_message = subject->sequence != 0 && subject_has_client(shape, subject) &&
                        shape->actors[subject->producer].kind == CLIENT_PRODUCER;
    filter.scope = teller.of_message ? TRACE_MESSAGE : TRACE_CLUSTER;
    if (teller.of_message)
        filter.message = *subject;
    g_free(trace_play(&(struct trace_source){.shape = shape, .seed = seed}, &filter,
                      &(struct trace_listener){.event = teller_add, .context = &teller}));
    trace_print(&teller.trace, STORY_INDENT);
    shape_free(shape);
}
