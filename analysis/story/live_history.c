/* Writes and reads history.csv, the events of a run on a real broker. `crashq trace` and reports read them, because
 * they cannot repeat the run. Each run in a result of `crashq live` has a directory seed-N with this file. */
#include "analysis/story/story.h"

#include <math.h>

#include "analysis/result/result.h"
#include "analysis/text/csv.h"
#include "sim/world/real_loss.h"

#define TIME_MAX_S 1e9

enum { TIME, EVENT, ACTOR, PEER, MESSAGE, QUEUE, FAULT, VALUE };
static const struct csv_layout history_layout = {
    .file = LIVE_HISTORY_FILE,
    .columns = {{"time", CSV_NUMBER},
                {"event", CSV_TEXT},
                {"actor", CSV_TEXT_OR_EMPTY},
                {"peer", CSV_TEXT_OR_EMPTY},
                {"message", CSV_TEXT_OR_EMPTY},
                {"queue", CSV_TEXT_OR_EMPTY},
                {"fault", CSV_TEXT_OR_EMPTY},
                {"value", CSV_NUMBER}},
    .unquoted = "fault",
};

/* The text for a number in a column; "": there is no such number. */
static const char *column_name(const struct world_shape *shape, int column, uint32_t index)
{
    const struct scenario *scenario = shape->scenario;
    switch (column) {
    case EVENT:
        return index < EVENT_KINDS ? event_rows[index].name : "";
    case QUEUE:
        return index < scenario->queue_count ? scenario->queues[index].name : "";
    case FAULT:
        return index < scenario->fault_count ? scenario->faults[index].name : "";
    default:
        return index < shape->actor_count ? shape->actors[index].name : "";
    }
}

/* The column `value` of a loss is an index into these. */
static const uint64_t losses[] = {LOST_NOT_OFFERED, LOST_WITH_QUEUE, LOST_DAMAGED};

static uint64_t value_stored(const struct event *event)
{
    uint64_t index = G_N_ELEMENTS(losses) - 1;
    while (index > 0 && losses[index] != event->value)
        index--;
    return event->kind == EVENT_LOST ? index : event->value;
}

char *live_history_text(const struct world_shape *shape, const GArray *events)
{
    GString *text = g_string_new(NULL);
    for (int column = TIME; column <= VALUE; column++)
        g_string_append_printf(text, "%s%c", history_layout.columns[column].name, column < VALUE ? ',' : '\n');
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        const uint32_t numbers[] = {[EVENT] = event->kind, event->actor, event->peer, UINT32_MAX,
                                    event->queue,          event->fault};
        g_autofree char *message = event->message.sequence > 0 ? message_name(shape, &event->message) : g_strdup("");
        g_string_append_printf(text, "%.6f", (double)event->time_ns / 1e9);
        for (int column = EVENT; column < VALUE; column++)
            csv_append(g_string_append_c(text, ','),
                       column == MESSAGE ? message : column_name(shape, column, numbers[column]));
        g_string_append_printf(text, ",%" G_GUINT64_FORMAT "\n", value_stored(event));
    }
    return g_string_free(text, FALSE);
}

struct reading {
    const struct world_shape *shape;
    GArray *events;
    bool unknown; /* a name */
};

static uint32_t column_read(struct reading *reading, const struct csv_row *row, int column)
{
    const char *name;
    for (uint32_t i = 0; (name = column_name(reading->shape, column, i))[0] != '\0'; i++)
        if (g_str_equal(name, row->texts[column]))
            return i;
    reading->unknown |= row->texts[column][0] != '\0';
    return UINT32_MAX;
}

static uint32_t value_limit(const struct event *event)
{
    if (event_removes(event) || event->kind == EVENT_DEAD_LETTERED)
        return 2 + REMOVAL_EXHAUSTED;
    return event->kind == EVENT_DEAD_END ? 1 + DEAD_END_CYCLE : PROPERTY_COUNT;
}

static const char *history_row(void *context, const struct csv_row *row)
{
    struct reading *reading = context;
    const struct world_shape *shape = reading->shape;
    struct event event = event_new(column_read(reading, row, EVENT), column_read(reading, row, ACTOR));
    event.peer = column_read(reading, row, PEER);
    event.queue = (uint16_t)column_read(reading, row, QUEUE);
    event.fault = column_read(reading, row, FAULT);
    if (reading->unknown)
        return "has a name that the scenario lacks";
    if ((row->texts[MESSAGE][0] != '\0' || event_rows[event.kind].about == ABOUT_MESSAGE) &&
        (!message_parse(shape, row->texts[MESSAGE], &event.message) ||
         shape->actors[event.message.producer].kind != CLIENT_PRODUCER))
        return "names no message of the scenario";
    bool inferred = event.kind == EVENT_LOST || event_removes(&event) || event.kind == EVENT_DEAD_LETTERED ||
                    event.kind == EVENT_DEAD_END;
    if ((event.actor == UINT32_MAX && !inferred) ||
        (event.fault == UINT32_MAX && (event.kind == EVENT_FAULT_BEGAN || event.kind == EVENT_FAULT_ENDED)))
        return "lacks its actor or its fault";
    if (row->numbers[TIME] < 0 || row->numbers[TIME] > TIME_MAX_S || row->numbers[VALUE] < 0 ||
        row->numbers[VALUE] >= value_limit(&event))
        return "has a number that no event has";
    event.time_ns = llround(row->numbers[TIME] * 1e9);
    event.value = (uint64_t)row->numbers[VALUE];
    if (event.kind == EVENT_LOST)
        event.value = losses[event.value < G_N_ELEMENTS(losses) ? event.value : 0];
    event.message.route = event.queue;
    event.lost = event.kind == EVENT_LOST;
    g_array_append_val(reading->events, event);
    return NULL;
}

int live_history_read(const char *directory, const struct world_shape *shape, GArray *events)
{
    return stored_csv_read(directory, CRASHQ_FORMAT, &history_layout, history_row,
                           &(struct reading){.shape = shape, .events = events});
}
