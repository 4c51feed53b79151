#include "commands/terminal/violation.h"

#include <stdio.h>

#include "commands/trace/door.h"
#include "models/base/units.h"

#define STORY_INDENT 4
#define STORY_EVENTS 16 /* of a story without a message */

/* A path quotes a name with unusual characters. */
static const struct witness *queue_witness(const struct measures *measures, const char *queue, const char *measure)
{
    g_autofree char *plain = g_strdup_printf("queues.%s.messages.%s", queue, measure);
    g_autofree char *quoted = g_strdup_printf("queues.\"%s\".messages.%s", queue, measure);
    const struct witness *witness = measures_witness(measures, quoted);
    return witness != NULL ? witness : measures_witness(measures, plain);
}

static struct breach loss_of_analysis(const struct experiment *experiment, const struct measures *measures)
{
    static const char *const measure_names[] = {"lost", "unprocessed"};
    uint16_t queue = 0;
    while ((experiment->shape->oracle_queue[queue].promised >> PROPERTY_DURABILITY & 1) == 0 ||
           measures->lost_from[queue] == 0)
        queue++;
    struct breach breach = {.time_ns = NS_NEVER, .violations = measures->lost_from[queue]};
    for (size_t i = 0; i < G_N_ELEMENTS(measure_names) && measures->witnesses != NULL; i++) {
        const struct witness *witness =
            queue_witness(measures, experiment->scenario->queues[queue].name, measure_names[i]);
        if (witness != NULL && breach.message.sequence == 0)
            breach.message = witness->message;
    }
    breach.message.route = queue;
    return breach;
}

struct breach violation_first(const struct experiment *experiment, const struct run_result *result,
                              enum property property)
{
    if (property == PROPERTY_DURABILITY && (result->totals.violated >> property & 1) == 0 &&
        run_lost_promised(experiment, result))
        return loss_of_analysis(experiment, result->measures);
    return *run_breach(result, property);
}

static bool subject_has_client(const struct world_shape *shape, const struct message *subject)
{
    return subject->producer >= shape->node_count && subject->producer < shape->actor_count;
}

char *violation_subject(const struct world_shape *shape, const struct message *subject)
{
    GString *text = g_string_new(NULL);
    if (subject_has_client(shape, subject)) {
        const struct shape_actor *client = &shape->actors[subject->producer];
        g_autofree char *name = message_name(shape, subject);
        if (subject->sequence != 0)
            g_string_printf(text, "message %s", name);
        else
            g_string_printf(text, "%s %s", client->kind == CLIENT_PRODUCER ? "producer" : "consumer", client->name);
    }
    if (subject->route < shape->scenario->queue_count)
        g_string_append_printf(text, "%squeue %s", text->len > 0 ? ", " : "",
                               shape->scenario->queues[subject->route].name);
    return g_string_free(text, FALSE);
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
