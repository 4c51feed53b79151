/* The formats in which `crashq trace` prints events. All except the diagram are written event by event. */
#include "analysis/story/story.h"

#include <stdio.h>
#include <string.h>

#include "analysis/result/json.h"
#include "analysis/story/rule_text.h"
#include "models/base/units.h"

const char *const trace_format_names[TRACE_FORMATS] = {
    [TRACE_TEXT] = "text", [TRACE_JSONL] = "jsonl", [TRACE_SVG] = "svg", [TRACE_PERFETTO] = "perfetto"};

struct trace_output {
    FILE *to;
    const struct world_shape *shape;
    enum trace_format format;
    bool listed;
    struct trace_line line;  /* TEXT: not printed yet */
    struct diagram *diagram; /* SVG */
    guint64 records, flows;  /* PERFETTO: written so far */
};

/* ---- lines ---- */

static bool names_add(uint32_t *actors, guint *count, uint32_t actor)
{
    if (*count < LINE_ACTORS_MAX)
        actors[*count] = actor;
    ++*count;
    return true;
}

bool trace_line_has(const struct trace_line *line, uint32_t actor)
{
    for (guint i = 0; i < MIN(line->count, LINE_ACTORS_MAX); i++)
        if (line->actors[i] == actor)
            return true;
    return false;
}

static bool is_same_apart_from_actors(const struct event *a, const struct event *b, int64_t apart_ns)
{
    return a->kind == b->kind && a->queue == b->queue && a->fault == b->fault && a->value == b->value &&
           memcmp(&a->details, &b->details, sizeof a->details) == 0 && message_same(&a->message, &b->message) &&
           b->time_ns - a->time_ns < MAX(apart_ns, 1);
}

bool trace_line_add(struct trace_line *line, const struct event *event, int64_t apart_ns)
{
    const struct event *first = &line->event;
    bool fault = event->kind == EVENT_FAULT_BEGAN || event->kind == EVENT_FAULT_ENDED;
    if (line->count == 0) {
        line->event = *event;
        names_add(line->peers, &line->peer_count, event->peer);
        return names_add(line->actors, &line->count, event->actor);
    }
    if (!is_same_apart_from_actors(first, event, apart_ns))
        return false;
    if (first->peer == event->peer && line->peer_count == 1 && !trace_line_has(line, event->actor))
        return names_add(line->actors, &line->count, event->actor);
    if (fault && first->actor == event->actor && line->count == 1)
        return names_add(line->peers, &line->peer_count, event->peer);
    return false;
}

/* "n1, n2 and 3 more", without the first `skipped` names. */
static char *names_text(const struct world_shape *shape, const uint32_t *actors, guint count, guint skipped)
{
    enum { NAMES_MAX = 4 };
    GString *names = g_string_new(NULL);
    guint shown = count > NAMES_MAX ? NAMES_MAX - 1 : count;
    for (guint i = skipped; i < shown && actor_has_name(shape, actors[i]); i++)
        g_string_append_printf(names, "%s%s", i > 0 ? ", " : "", shape->actors[actors[i]].name);
    if (shown < count)
        g_string_append_printf(names, " and %u more", count - shown);
    return g_string_free(names, FALSE);
}

char *trace_line_actors(const struct trace_line *line, const struct world_shape *shape)
{
    return names_text(shape, line->actors, line->count, 0);
}

char *trace_line_text(const struct trace_line *line, const struct world_shape *shape)
{
    g_autofree char *text = event_text(shape, &line->event); /* ends with the first peer, if there are several */
    g_autofree char *peers = names_text(shape, line->peers, line->peer_count, 1);
    return g_strconcat(text, peers, NULL);
}

/* ---- text ---- */

static void text_flush(struct trace_output *output)
{
    const struct event *event = &output->line.event;
    if (output->line.count == 0)
        return;
    g_autofree char *actors = trace_line_actors(&output->line, output->shape);
    g_autofree char *text = trace_line_text(&output->line, output->shape);
    int width = output->shape->scenario->has_pipelines ? 14 : 9; /* publishers have longer names */
    if (output->listed)
        fprintf(output->to, "%8" G_GINT64_FORMAT "  %-*s %s\n", event->time_ns, width, actors, text);
    else
        fprintf(output->to, "%12.6f s  %-*s %s\n", (double)event->time_ns / (double)NS_PER_S, width, actors, text);
    output->line = (struct trace_line){0};
}

static void text_event(struct trace_output *output, const struct event *event)
{
    int64_t apart_ns = output->listed ? 0 : NS_PER_MS;
    if (trace_line_add(&output->line, event, apart_ns))
        return;
    text_flush(output);
    trace_line_add(&output->line, event, apart_ns);
}

/* ---- JSON: an object for each event ---- */

static void json_nodes(struct json *json, const struct world_shape *shape, uint64_t nodes)
{
    json_open(json, "nodes", '[');
    for (uint32_t node = 0; node < shape->node_count; node++)
        if ((nodes >> node & 1) != 0)
            json_string(json, NULL, shape->actors[node].name);
    json_close(json, ']');
}

/* The members for an item of the event's text, such as %v. */
static void json_item(struct json *json, const struct world_shape *shape, const struct event *event, char item)
{
    if (item == 'n') {
        json_nodes(json, shape, event->value);
    } else if (item == 'v') {
        bool of_topic = event->kind >= EVENT_TRIMMED && event->kind <= EVENT_POLL_TIMEOUT;
        json_unsigned(json,
                      event->kind == EVENT_REBALANCED ? "generation"
                      : of_topic                      ? "offset"
                                                      : "term",
                      event->value);
    } else if (item == 's' && event->claim != CLAIM_IN_SYNC) {
        json_string(json, "reason", event->claim == CLAIM_ELIGIBLE ? "eligible" : "unclean");
    } else if (item == 'b') {
        json_string(json, "property", property_name((enum property)event->value));
    } else if (item == 'A') {
        static const char *const causes[] = {
            [ATTEMPT_TIMED_OUT] = "timeout", [ATTEMPT_CALL_FAILED] = "call", [ATTEMPT_REJECTED] = "rejection"};
        json_unsigned(json, "attempt", event->value);
        json_string(json, "reason", causes[event->outcome]);
    } else if (item == 'T') {
        json_decimal(json, "wait", (int64_t)event->value, 3);
    } else if (item == 'a') {
        json_bool(json, "again", event->value != 0);
    } else if (item == 'k') {
        json_bool(json, "persistent", event->value == 0);
    } else if (strchr(RULE_ITEMS, item) != NULL) {
        rule_json_item(json, event, item);
    } else if (item == 'l') {
        json_unsigned(json, "messages", event->lost);
        json_nodes(json, shape, event->holders);
        if ((event->value & LOST_SKIPPED) != 0)
            json_string(json, "reason", "skipped");
    }
}

static void json_event(struct trace_output *output, const struct event *event)
{
    const struct world_shape *shape = output->shape;
    struct json json = {.text = g_string_new(NULL), .one_line = TRUE};
    json_open(&json, NULL, '{');
    if (output->listed)
        json_unsigned(&json, "action", (guint64)event->time_ns);
    else
        json_decimal(&json, "time", event->time_ns, 9);
    bool is_forgotten = event->kind == EVENT_LOST && (event->value & LOST_FORGOTTEN) != 0;
    json_string(&json, "event", is_forgotten ? "forgotten" : event_rows[event->kind].name);
    if (actor_has_name(shape, event->actor))
        json_string(&json, "actor", shape->actors[event->actor].name);
    if (actor_has_name(shape, event->peer))
        json_string(&json, "peer", shape->actors[event->peer].name);
    if (event->message.sequence > 0) {
        g_autofree char *name = message_name(shape, &event->message);
        json_string(&json, "message", name);
    }
    bool of_queue = event->message.sequence > 0 || is_forgotten || event_rows[event->kind].about == ABOUT_QUEUE;
    if (of_queue && event->queue < scenario_queue_total(shape->scenario))
        json_string(&json, "queue", shape->scenario->queues[event->queue].name);
    if (event->fault != UINT32_MAX)
        json_string(&json, "fault", shape->scenario->faults[event->fault].name);
    for (const char *at = strchr(event_rows[event->kind].text, '%'); at != NULL; at = strchr(at + 1, '%'))
        json_item(&json, shape, event, at[1]);
    json_close(&json, '}');
    fputs(json.text->str, output->to);
    g_string_free(json.text, TRUE);
}

/* ---- Perfetto ----
 *
 * This is the Trace Event Format of Chrome. Times are in microseconds; an action of a counterexample takes 1 ms.
 * Each node and client is a process. Its tracks ("threads") are the events, the frames, the time in which it is down,
 * and its faults. An arrow ("flow") connects the slices in which a frame is sent and arrives. */

enum { TRACK_EVENTS, TRACK_FRAMES, TRACK_DOWN, TRACK_FAULTS };

static void perfetto_open(struct trace_output *output, struct json *json, const char *phase, const char *name,
                          uint32_t actor, guint track)
{
    *json = (struct json){.text = g_string_new(NULL), .one_line = TRUE};
    json_open(json, NULL, '{');
    json_string(json, "ph", phase);
    json_string(json, "name", name);
    json_unsigned(json, "pid", actor + 1);
    json_unsigned(json, "tid", (actor + 1) * (TRACK_FAULTS + output->shape->scenario->fault_count) + track);
}

static void perfetto_time(struct trace_output *output, struct json *json, int64_t time_ns)
{
    json_decimal(json, "ts", output->listed ? time_ns * NS_PER_MS : time_ns, 3);
}

static void perfetto_close(struct trace_output *output, struct json *json)
{
    json_close(json, '}');
    g_string_truncate(json->text, json->text->len - 1); /* the new line */
    fprintf(output->to, "%s%s", output->records++ > 0 ? ",\n" : "", json->text->str);
    g_string_free(json->text, TRUE);
}

static void perfetto_name(struct trace_output *output, const char *kind, const char *name, uint32_t actor, guint track)
{
    struct json json;
    perfetto_open(output, &json, "M", kind, actor, track);
    json_open(&json, "args", '{');
    json_string(&json, "name", name);
    json_close(&json, '}');
    perfetto_close(output, &json);
}

static void perfetto_begin(struct trace_output *output)
{
    fprintf(output->to, "{\"traceEvents\": [\n");
    for (uint32_t actor = 0; actor_has_name(output->shape, actor); actor++) {
        perfetto_name(output, "process_name", output->shape->actors[actor].name, actor, TRACK_EVENTS);
        perfetto_name(output, "thread_name", "events", actor, TRACK_EVENTS);
        perfetto_name(output, "thread_name", "frames", actor, TRACK_FRAMES);
    }
}

/* A moment; `flow` is "flow_out" or "flow_in" if an arrow begins or ends there. */
static void perfetto_moment(struct trace_output *output, const char *name, uint32_t actor, guint track, int64_t time_ns,
                            const char *flow)
{
    struct json json;
    perfetto_open(output, &json, "X", name, actor, track);
    perfetto_time(output, &json, time_ns);
    json_decimal(&json, "dur", output->listed ? NS_PER_MS / 2 : 0, 3);
    if (flow != NULL) {
        json_unsigned(&json, "bind_id", output->flows);
        json_bool(&json, flow, TRUE);
    }
    perfetto_close(output, &json);
}

/* A period, such as a fault, begins or ends. */
static void perfetto_period(struct trace_output *output, const struct event *event, const char *name, guint track,
                            bool begins)
{
    struct json json;
    if (begins)
        perfetto_name(output, "thread_name", name, event->actor, track);
    perfetto_open(output, &json, begins ? "B" : "E", name, event->actor, track);
    perfetto_time(output, &json, event->time_ns);
    perfetto_close(output, &json);
}

static void perfetto_event(struct trace_output *output, const struct event *event)
{
    g_autofree char *text = event_text(output->shape, event);
    uint32_t actor = actor_has_name(output->shape, event->actor) ? event->actor : 0;
    if (event->kind == EVENT_KILLED || event->kind == EVENT_LOST_POWER || event->kind == EVENT_RESTARTED)
        perfetto_period(output, event, "down", TRACK_DOWN, event->kind != EVENT_RESTARTED);
    if (event->kind == EVENT_FAULT_BEGAN || event->kind == EVENT_FAULT_ENDED)
        perfetto_period(output, event, output->shape->scenario->faults[event->fault].name, TRACK_FAULTS + event->fault,
                        event->kind == EVENT_FAULT_BEGAN);
    perfetto_moment(output, text, actor, TRACK_EVENTS, event->time_ns, NULL);
}

static void perfetto_transfer(struct trace_output *output, const struct transfer *transfer)
{
    g_autofree char *text = frame_text(output->shape, &transfer->frame);
    g_autofree char *name = g_strdup_printf("%s %s", output->shape->actors[transfer->from].name, text);
    bool arrived = transfer->end == TRANSFER_ARRIVED;
    output->flows += arrived;
    perfetto_moment(output, name, transfer->from, TRACK_FRAMES, transfer->sent_ns, arrived ? "flow_out" : NULL);
    if (arrived)
        perfetto_moment(output, name, transfer->to, TRACK_FRAMES, transfer->ended_ns, "flow_in");
}

/* ---- all formats ---- */

struct trace_output *trace_output_new(FILE *to, const struct world_shape *shape, enum trace_format format, bool listed)
{
    struct trace_output *output = g_new0(struct trace_output, 1);
    output->to = to;
    output->shape = shape;
    output->format = format;
    output->listed = listed;
    if (format == TRACE_SVG)
        output->diagram = diagram_new(shape, listed);
    if (format == TRACE_PERFETTO)
        perfetto_begin(output);
    return output;
}

void trace_output_event(void *context, const struct event *event)
{
    struct trace_output *output = context;
    if (output->format == TRACE_TEXT)
        text_event(output, event);
    else if (output->format == TRACE_JSONL)
        json_event(output, event);
    else if (output->format == TRACE_SVG)
        diagram_event(output->diagram, event);
    else
        perfetto_event(output, event);
}

void trace_output_transfer(void *context, const struct transfer *transfer)
{
    struct trace_output *output = context;
    if (output->format == TRACE_SVG)
        diagram_transfer(output->diagram, transfer);
    if (output->format == TRACE_PERFETTO)
        perfetto_transfer(output, transfer);
}

bool trace_output_end(struct trace_output *output)
{
    bool complete = true;
    text_flush(output);
    if (output->format == TRACE_PERFETTO)
        fprintf(output->to, "\n]}\n");
    if (output->format == TRACE_SVG)
        complete = diagram_end(output->diagram, output->to);
    g_free(output);
    return complete;
}
