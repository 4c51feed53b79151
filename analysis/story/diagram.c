/* A space-time diagram of a trace, as SVG.
 *
 * Time runs down. Each node and client has a vertical line, and frames are arrows between the lines. Each event has a
 * row with its time on the left and its text on the right, so texts never overlap. Distances are not to scale, because
 * rows need room and long pauses are cut out. A break in the lines marks a pause. Colours differ in brightness, too, so
 * the diagram can be printed in grey. */
#include "analysis/story/story.h"
#include "models/contract/quorum_entry.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/story/diagram_layout.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/text_file.h"

static void row_clear(gpointer row)
{
    g_strfreev(((struct row *)row)->text);
}

struct diagram *diagram_new(const struct world_shape *shape, bool listed)
{
    struct diagram *diagram = g_new0(struct diagram, 1);
    diagram->shape = shape;
    diagram->listed = listed;
    diagram->events = g_array_new(FALSE, FALSE, sizeof(struct event));
    diagram->transfers = g_array_new(FALSE, FALSE, sizeof(struct transfer));
    diagram->rows = g_array_new(FALSE, FALSE, sizeof(struct row));
    g_array_set_clear_func(diagram->rows, row_clear);
    diagram->row_of = g_array_new(FALSE, FALSE, sizeof(guint));
    diagram->moments = g_array_new(FALSE, FALSE, sizeof(struct moment));
    diagram->labels = g_array_new(FALSE, FALSE, sizeof(struct box));
    diagram->x = g_new0(double, shape->actor_count);
    diagram->svg = g_string_new(NULL);
    return diagram;
}

void diagram_event(struct diagram *diagram, const struct event *event)
{
    if (diagram->events->len <= DIAGRAM_EVENTS_MAX)
        g_array_append_val(diagram->events, *event);
}

void diagram_transfer(struct diagram *diagram, const struct transfer *transfer)
{
    if (diagram->transfers->len <= DIAGRAM_EVENTS_MAX)
        g_array_append_val(diagram->transfers, *transfer);
}

/* ---- drawing ---- */

static void draw_line(struct diagram *diagram, const char *style, double x1, double y1, double x2, double y2)
{
    g_string_append_printf(diagram->svg, "<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>\n",
                           style, x1, y1, x2, y2);
}

static void draw_box(struct diagram *diagram, const char *style, double left, double top, double width, double bottom)
{
    if (bottom > top)
        g_string_append_printf(diagram->svg,
                               "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>\n", style,
                               left, top, width, bottom - top);
}

static void draw_text(struct diagram *diagram, const char *style, double x, double y, const char *text)
{
    g_autofree char *shown = text_escaped(text, ""), *escaped = g_markup_escape_text(shown, -1);
    g_string_append_printf(diagram->svg, "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>\n", style, x, y, escaped);
}

static void draw_cross(struct diagram *diagram, const char *style, double x, double y, double size)
{
    draw_line(diagram, style, x - size, y - size, x + size, y + size);
    draw_line(diagram, style, x - size, y + size, x + size, y - size);
}

/* ---- the state of an actor along its line ---- */

enum span { SPAN_FAULT, SPAN_HAS, SPAN_ON_DISK, SPAN_UP, SPAN_DOWN, SPAN_LEADS, SPANS };

/* The legend explains these, and the arrows. */
enum { LEGEND_LOST = SPANS, LEGEND_CARRIES, LEGEND_ANSWERS, LEGEND_OTHER, LEGEND_ITEMS };
static const char *const arrow_styles[] = {"carries", "answers", "other"};

static const struct {
    const char *style;
    double width;
    const char *legend;
} spans[SPANS] = {
    [SPAN_FAULT] = {"fault", 30, "fault"},
    [SPAN_HAS] = {"has", 11, "has the message"},
    [SPAN_ON_DISK] = {"disk", 11, "has it on disk"},
    [SPAN_UP] = {"up", 1, NULL},
    [SPAN_DOWN] = {"down", 1, "down"},
    [SPAN_LEADS] = {"leads", 3.5, "leads the queue"},
};

struct lifeline {
    struct diagram *diagram;
    uint32_t actor;
    enum span drawn;     /* the others are only followed */
    double since[SPANS]; /* 0: not now */
    bool written;
    guint faults; /* active now */
};

static void draw_span(struct diagram *diagram, enum span span, double x, double top, double bottom)
{
    diagram->used |= 1u << span;
    draw_box(diagram, spans[span].style, x - spans[span].width / 2, top, spans[span].width, bottom);
    for (double y = top + 14; span == SPAN_DOWN && y < bottom - 5; y += 14)
        draw_cross(diagram, "out", x, y, 3);
}

static void span_end(struct lifeline *line, enum span span, double y)
{
    if (line->since[span] > 0 && line->drawn == span)
        draw_span(line->diagram, span, line->diagram->x[line->actor], line->since[span], y);
    line->since[span] = 0;
}

static void span_begin(struct lifeline *line, enum span span, double y)
{
    if (line->since[span] <= 0)
        line->since[span] = y;
}

static void lifeline_crash(struct lifeline *line, const struct event *event, double y)
{
    bool lost = (event->value & (CRASH_WIPED | CRASH_DAMAGED)) != 0;
    bool kept = !lost && ((event->kind == EVENT_KILLED && event->value == 0) || line->written);
    if (line->since[SPAN_HAS] > 0 && kept)
        span_begin(line, SPAN_ON_DISK, y);
    span_end(line, SPAN_HAS, y);
    span_end(line, SPAN_LEADS, y);
    span_end(line, SPAN_UP, y);
    span_begin(line, SPAN_DOWN, y);
}

static void lifeline_message(struct lifeline *line, const struct event *event, double y)
{
    bool added = event->kind == EVENT_APPENDED || event->kind == EVENT_REPLICATED || event->kind == EVENT_RECOVERED;
    if (!line->diagram->single)
        return;
    if (added)
        span_begin(line, SPAN_HAS, y);
    if (added || event->kind == EVENT_WRITTEN)
        line->written = event->kind == EVENT_RECOVERED || event->kind == EVENT_WRITTEN;
    if (event_removes(event) || event->kind == EVENT_DISCARDED)
        span_end(line, SPAN_HAS, y);
}

static void lifeline_event(struct lifeline *line, const struct event *event, double y)
{
    if (event->kind == EVENT_KILLED || event->kind == EVENT_LOST_POWER) {
        lifeline_crash(line, event, y);
    } else if (event->kind == EVENT_CORRUPTED) {
        span_end(line, SPAN_ON_DISK, y);
    } else if (event->kind == EVENT_RESTARTED) {
        span_end(line, SPAN_ON_DISK, y);
        span_end(line, SPAN_DOWN, y);
        span_begin(line, SPAN_UP, y);
    } else if (event->kind == EVENT_ELECTED) {
        span_begin(line, SPAN_LEADS, y);
    } else if (event->kind == EVENT_FOLLOWS || event->kind == EVENT_LEADERLESS || event->kind == EVENT_CANDIDATE) {
        span_end(line, SPAN_LEADS, y);
    } else if (event->kind == EVENT_FAULT_BEGAN) {
        line->faults++;
        span_begin(line, SPAN_FAULT, y);
    } else if (event->kind == EVENT_FAULT_ENDED) {
        if (line->faults > 0 && --line->faults == 0)
            span_end(line, SPAN_FAULT, y);
    } else {
        lifeline_message(line, event, y);
    }
}

static void lifeline_draw(struct diagram *diagram, uint32_t actor, enum span drawn)
{
    struct lifeline line = {.diagram = diagram, .actor = actor, .drawn = drawn};
    span_begin(&line, SPAN_UP, TOP - 18);
    for (guint i = 0; i < diagram->events->len; i++) {
        const struct event *event = &g_array_index(diagram->events, struct event, i);
        guint row = g_array_index(diagram->row_of, guint, i);
        bool fault = event->kind == EVENT_FAULT_BEGAN || event->kind == EVENT_FAULT_ENDED;
        if (row != G_MAXUINT && (event->actor == actor || (fault && event->peer == actor)))
            lifeline_event(&line, event, row_at(diagram, row)->y);
    }
    for (enum span span = 0; span < SPANS; span++)
        span_end(&line, span, diagram->bottom);
}

/* ---- arrows ---- */

struct arrow {
    const char *label;
    guint style; /* its item in the legend */
};

static struct arrow arrow_of(const struct world_shape *shape, const struct frame *frame)
{
    static const struct arrow arrows[FRAME_KINDS] = {
        [FRAME_PUBLISH] = {"publish", LEGEND_CARRIES},   [FRAME_CONFIRM] = {"confirm", LEGEND_ANSWERS},
        [FRAME_RETURN] = {"return", LEGEND_CARRIES},     [FRAME_CONSUME] = {"subscribe", LEGEND_OTHER},
        [FRAME_DELIVER] = {"deliver", LEGEND_CARRIES},   [FRAME_ACK] = {"ack", LEGEND_ANSWERS},
        [FRAME_NOT_LEADER] = {"redirect", LEGEND_OTHER}, [FRAME_JOIN] = {"join", LEGEND_OTHER},
        [FRAME_ASK_VOTE] = {"vote?", LEGEND_OTHER},      [FRAME_VOTE] = {"vote", LEGEND_OTHER},
        [FRAME_RECORD] = {"new set", LEGEND_OTHER},      [FRAME_RECORDED] = {"stored", LEGEND_OTHER},
        [FRAME_SHIP] = {"replicate", LEGEND_CARRIES},    [FRAME_SHIPPED] = {"stored", LEGEND_ANSWERS},
        [FRAME_COPY] = {"copy", LEGEND_CARRIES},         [FRAME_KEEP] = {"keep", LEGEND_OTHER},
        [FRAME_REWIND] = {"undo", LEGEND_OTHER},         [FRAME_FENCED] = {"outdated", LEGEND_OTHER},
        [FRAME_RAFT_TERM] = {"term", LEGEND_OTHER},      [FRAME_RAFT_PRE_VOTE] = {"pre-vote?", LEGEND_OTHER},
        [FRAME_RAFT_PRE_VOTED] = {"yes", LEGEND_OTHER},  [FRAME_RAFT_VOTE] = {"vote?", LEGEND_OTHER},
        [FRAME_RAFT_VOTED] = {"vote", LEGEND_OTHER},     [FRAME_RAFT_APPEND] = {"committed", LEGEND_OTHER},
        [FRAME_RAFT_ENTRY] = {"replicate", LEGEND_CARRIES},
        [FRAME_RAFT_APPENDED] = {"stored", LEGEND_ANSWERS},
        [FRAME_RAFT_MISMATCH] = {"mismatch", LEGEND_OTHER},
        [FRAME_RAFT_TAKE_OVER] = {"take over", LEGEND_OTHER},
        [FRAME_FORWARD] = {"forward", LEGEND_CARRIES},
        [FRAME_COMMITTED] = {"confirmed", LEGEND_ANSWERS},
        [FRAME_CANCEL] = {"unsubscribe", LEGEND_OTHER},
        [FRAME_FLOW] = {"flow", LEGEND_OTHER},
        [FRAME_HELD] = {"held", LEGEND_OTHER},
        [FRAME_REPORTED] = {"reported", LEGEND_OTHER},
        [FRAME_CANCELLED] = {"unsubscribed", LEGEND_OTHER},
        [FRAME_RESUME] = {"resume?", LEGEND_OTHER},
        [FRAME_RESUMED] = {"resume", LEGEND_OTHER},
        [FRAME_COPY_OFFERED] = {"copy?", LEGEND_OTHER},
        [FRAME_COPY_WANTED] = {"yes", LEGEND_OTHER},
        [FRAME_COPY_CONSUMER] = {"consumer", LEGEND_OTHER},
        [FRAME_SUBSCRIBED] = {"subscribed", LEGEND_OTHER},
        [FRAME_FULL] = {"full", LEGEND_OTHER},
        [FRAME_ALARM] = {"alarms", LEGEND_OTHER},
        [FRAME_GET] = {"get", LEGEND_OTHER},
        [FRAME_COUNT] = {"count", LEGEND_OTHER},
        [FRAME_PURGE] = {"purge", LEGEND_OTHER},
        [FRAME_QOS] = {"prefetch", LEGEND_OTHER},
        [FRAME_CLOSE] = {"close", LEGEND_OTHER},
        [FRAME_DONE] = {"done", LEGEND_OTHER},
        [FRAME_SESSIONS] = {"sessions", LEGEND_OTHER},
        [FRAME_COPY_PRODUCER] = {"producer", LEGEND_OTHER},
        [FRAME_LOOKUP] = {"leader?", LEGEND_OTHER},
        [FRAME_FETCH] = {"fetch", LEGEND_OTHER},
        [FRAME_HEARTBEAT] = {"heartbeat", LEGEND_OTHER},
        [FRAME_OWNED] = {"owned", LEGEND_OTHER},
        [FRAME_JOIN_GROUP] = {"join", LEGEND_OTHER},
        [FRAME_COMMIT] = {"commit", LEGEND_OTHER},
        [FRAME_LEAVE_GROUP] = {"leave", LEGEND_OTHER},
        [FRAME_FETCHING] = {"offset", LEGEND_OTHER},
        [FRAME_FETCHED] = {"record", LEGEND_OTHER},
        [FRAME_MOVED] = {"moved", LEGEND_OTHER},
        [FRAME_GROUP_STATE] = {"group", LEGEND_OTHER},
        [FRAME_ASSIGNED] = {"assign", LEGEND_OTHER},
        [FRAME_STORED] = {"stored", LEGEND_OTHER},
        [FRAME_FILL] = {"copy", LEGEND_OTHER},
        [FRAME_FIND] = {"leaders?", LEGEND_OTHER},
        [FRAME_FOUND] = {"leaders", LEGEND_OTHER},
    };
    if (frame->kind >= FRAME_KINDS)
        return (struct arrow){model_frame_name(shape->model, frame->kind), LEGEND_OTHER};
    struct arrow arrow = arrows[frame->kind];
    bool negative = (frame->flags & FRAME_NEGATIVE) != 0;
    if (negative && frame->kind == FRAME_VOTE)
        arrow.label = "no vote";
    else if (negative && (frame->kind == FRAME_CONFIRM || frame->kind == FRAME_ACK))
        arrow.label = "reject";
    else if (frame_quorum_entry(frame) == QUORUM_STATUS)
        arrow = (struct arrow){"holder", LEGEND_OTHER};
    else if ((frame->kind == FRAME_SHIP && (frame->flags & FRAME_SETTLE)) || frame_quorum_entry(frame) == QUORUM_LEAVE)
        arrow = (struct arrow){"remove", LEGEND_OTHER};
    else if (frame->kind == FRAME_SHIP && (frame->flags & FRAME_REQUEUE) != 0)
        arrow = (struct arrow){"failed", LEGEND_OTHER};
    else if (frame->kind == FRAME_SHIP && (frame->flags & FRAME_FIRST) != 0)
        arrow = (struct arrow){"new term", LEGEND_OTHER};
    return arrow;
}

static bool boxes_overlap(const struct box *a, const struct box *b)
{
    return a->left < b->right && b->left < a->right && a->top < b->bottom && b->top < a->bottom;
}

/* Puts the label above the arrow, near its head if there is room; otherwise the arrow has none. */
static void label_place(struct diagram *diagram, const char *label, bool arrived, double x1, double y1, double x2,
                        double y2)
{
    double half = LABEL_LETTER * (double)strlen(label) / 2,
           near = MIN(0.5, (arrived ? COLUMN_MIN / 2 : half + 4) / fabs(x2 - x1));
    const double places[] = {1 - near, near, 1 - 1.2 * near, 1.2 * near, 1 - 0.8 * near};
    for (size_t i = 0; i < G_N_ELEMENTS(places); i++) {
        double x = x1 + places[i] * (x2 - x1), y = y1 + places[i] * (y2 - y1) - 3;
        struct box box = {x - half, y - 9, x + half, y + 2};
        bool free = true;
        for (guint other = 0; other < diagram->labels->len; other++)
            free &= !boxes_overlap(&box, &g_array_index(diagram->labels, struct box, other));
        if (!free)
            continue;
        g_array_append_val(diagram->labels, box);
        draw_text(diagram, "halo", x, y, label);
        draw_text(diagram, "label", x, y, label);
        return;
    }
}

static void draw_transfer(struct diagram *diagram, const struct transfer *transfer)
{
    struct arrow arrow = arrow_of(diagram->shape, &transfer->frame);
    bool arrived = transfer->end == TRANSFER_ARRIVED;
    double x1 = diagram->x[transfer->from], x2 = diagram->x[transfer->to];
    double y1 = diagram_arrow_y(diagram, transfer->sent_ns, transfer->from, transfer->to, false);
    double y2 = y1 + diagram_lost_height(diagram, transfer);
    if (arrived) {
        y2 = diagram_arrow_y(diagram, transfer->ended_ns, transfer->to, transfer->from, true);
    } else {
        x2 = x1 + 0.8 * (x2 - x1);
        diagram->used |= 1u << LEGEND_LOST;
    }
    g_string_append_printf(diagram->svg, "<line class=\"%s\"%s x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>\n",
                           arrow_styles[arrow.style - LEGEND_CARRIES], arrived ? " marker-end=\"url(#head)\"" : "", x1,
                           y1, x2, y2);
    if (!arrived)
        draw_cross(diagram, "cross", x2, y2, 4);
    if (diagram->crowded || diagram->narrow)
        diagram->used |= 1u << arrow.style;
    else
        label_place(diagram, arrow.label, arrived, x1, y1, x2, y2);
}

/* ---- rows, times and names ---- */

static void draw_mark(struct diagram *diagram, const struct event *event, double x, double y)
{
    if (event_is_failure(event))
        draw_cross(diagram, "failure", x, y, 7);
    else if (event->kind == EVENT_KILLED || event->kind == EVENT_LOST_POWER)
        draw_cross(diagram, "cross", x, y, 6);
    else
        g_string_append_printf(diagram->svg, "<circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"%s\"/>\n",
                               event->kind == EVENT_RESTARTED ? "start" : "dot", x, y,
                               event->kind == EVENT_RESTARTED ? "4" : "2.8");
}

static void draw_row(struct diagram *diagram, const struct row *row)
{
    for (guint i = 0; i < MIN(row->line.count, LINE_ACTORS_MAX); i++)
        if (row->line.actors[i] < diagram->shape->actor_count)
            draw_mark(diagram, &row->line.event, diagram->x[row->line.actors[i]], row->y);
    for (guint i = 0; row->text[i] != NULL; i++)
        draw_text(diagram, event_is_failure(&row->line.event) ? "text bad" : "text", diagram->text_x,
                  row->y + 4 + i * LINE_HEIGHT, row->text[i]);
}

/* A light line leads from the mark to the text. */
static void draw_guide(struct diagram *diagram, const struct row *row)
{
    double x = 0;
    for (guint i = 0; i < MIN(row->line.count, LINE_ACTORS_MAX); i++)
        if (row->line.actors[i] < diagram->shape->actor_count)
            x = MAX(x, diagram->x[row->line.actors[i]]);
    if (x > 0)
        draw_line(diagram, "guide", x, row->y, diagram->text_x - 5, row->y);
}

/* "4.00 s later" */
static char *pause_text(const struct diagram *diagram, int64_t time_ns)
{
    if (diagram->listed)
        return g_strdup_printf("%" G_GINT64_FORMAT " actions later", time_ns);
    if (time_ns >= NS_PER_S)
        return g_strdup_printf("%.3g s later", (double)time_ns / (double)NS_PER_S);
    if (time_ns >= NS_PER_MS)
        return g_strdup_printf("%.3g ms later", (double)time_ns / (double)NS_PER_MS);
    return g_strdup_printf("%.3g us later", (double)time_ns / (double)NS_PER_US);
}

static void draw_pause(struct diagram *diagram, const struct moment *moment, int64_t since_ns)
{
    g_autofree char *text = pause_text(diagram, since_ns);
    draw_text(diagram, "later", diagram->narrow ? diagram->width - 8 : TIME_WIDTH, moment->pause_y + 4, text);
    for (uint32_t actor = 0; actor < diagram->shape->actor_count; actor++) {
        double x = diagram->x[actor], y = moment->pause_y;
        if (x <= 0)
            continue;
        draw_box(diagram, "gap", x - 16, y - 3, 32, y + 3);
        draw_line(diagram, "break", x - 8, y, x + 8, y - 6);
        draw_line(diagram, "break", x - 8, y + 6, x + 8, y);
    }
}

/* Rows have a time; between them, some arrows have one. */
static void draw_times(struct diagram *diagram)
{
    double free_y = 0;
    for (guint i = 0; i < diagram->moments->len; i++) {
        const struct moment *moment = moment_at(diagram, i);
        if (moment->pause_y > 0)
            draw_pause(diagram, moment, moment->time_ns - moment_at(diagram, i - 1)->time_ns);
        if (diagram->narrow)
            continue;
        double next_y = diagram->bottom;
        for (guint next = i + 1; next < diagram->moments->len && next_y >= diagram->bottom; next++)
            next_y = moment_at(diagram, next)->rows > 0 ? moment_at(diagram, next)->y : next_y;
        if (moment->rows == 0 && (moment->y < free_y || moment->y > next_y - TIME_GAP))
            continue;
        free_y = moment->y + TIME_GAP;
        g_autofree char *time = diagram->listed ? g_strdup_printf("%" G_GINT64_FORMAT, moment->time_ns)
                                                : g_strdup_printf("%.6f s", (double)moment->time_ns / (double)NS_PER_S);
        draw_text(diagram, "time", TIME_WIDTH, moment->y + 4, time);
    }
}

static void draw_names(struct diagram *diagram)
{
    if (!diagram->narrow)
        draw_text(diagram, "later", TIME_WIDTH, TOP - 26, diagram->listed ? "action" : "time");
    for (uint32_t actor = 0; actor < diagram->shape->actor_count; actor++) {
        guint column = 0;
        for (uint32_t other = 0; other < diagram->shape->actor_count; other++)
            column += diagram->x[other] > 0 && diagram->x[other] < diagram->x[actor];
        if (diagram->x[actor] > 0)
            draw_text(diagram, "name", diagram->x[actor], TOP - 26 - (diagram->narrow && column % 2 == 0 ? 14 : 0),
                      diagram->shape->actors[actor].name);
    }
}

/* ---- the legend ---- */

static const char *legend_text(guint item)
{
    static const char *const arrows[] = {[LEGEND_LOST - SPANS] = "did not arrive",
                                         [LEGEND_CARRIES - SPANS] = "frame with a message",
                                         [LEGEND_ANSWERS - SPANS] = "answer",
                                         [LEGEND_OTHER - SPANS] = "other frame"};
    return item < SPANS ? spans[item].legend : arrows[item - SPANS];
}

static void legend_symbol(struct diagram *diagram, guint item, double x, double y)
{
    if (item == LEGEND_LOST)
        draw_cross(diagram, "cross", x, y, 4);
    else if (item >= LEGEND_CARRIES)
        draw_line(diagram, arrow_styles[item - LEGEND_CARRIES], x - 10, y, x + 9, y);
    else if (item == SPAN_FAULT)
        draw_box(diagram, spans[item].style, x - 8, y - 7, 16, y + 7);
    else
        draw_span(diagram, (enum span)item, x, y - 7, y + 7);
    if (item == SPAN_DOWN)
        draw_cross(diagram, "out", x, y, 3);
}

static void draw_legend(struct diagram *diagram)
{
    double left = 36, x = left, y = diagram->bottom + 24;
    for (guint item = 0; item < LEGEND_ITEMS; item++) {
        if ((diagram->used >> item & 1) == 0 || legend_text(item) == NULL)
            continue;
        double width = 34 + LETTER * (double)strlen(legend_text(item));
        if (x + width > diagram->width) {
            x = left;
            y += 22;
        }
        legend_symbol(diagram, item, x, y);
        draw_text(diagram, "text", x + 14, y + 4, legend_text(item));
        x += width;
    }
    diagram->bottom = y + 18;
}

/* ---- the file ---- */

static const char style[] =
    "text{font-family:Helvetica,Arial,'Liberation Sans','DejaVu Sans',sans-serif;font-size:12px;fill:#000}\n"
    ".name{font-weight:bold;font-size:13px;text-anchor:middle}.time{text-anchor:end;fill:#333}\n"
    ".later{text-anchor:end;font-style:italic;font-size:11px;fill:#555}.bad{font-weight:bold;fill:#b00020}\n"
    ".label,.halo{font-size:10px;text-anchor:middle;fill:#333}.halo{stroke:#fff;stroke-width:3;fill:#fff}\n"
    "line{stroke:#000;stroke-width:1.3}.guide{stroke:#ddd;stroke-width:1}.answers{stroke-dasharray:5 3}\n"
    ".other{stroke:#666;stroke-width:1;stroke-dasharray:1.5 2.5}.out{stroke:#666;stroke-width:1}\n"
    ".cross{stroke-width:2.2}.failure{stroke:#b00020;stroke-width:3.5}.break{stroke:#555;stroke-width:1}\n"
    ".fault{fill:url(#hatch);stroke:#999;stroke-width:.6}.has{fill:#9dc3e6}.disk{fill:#fff;stroke:#4a86b8}\n"
    ".up,.leads{fill:#000}.down{fill:#bbb}.gap{fill:#fff}.start{fill:#fff;stroke:#000;stroke-width:1.5}\n";

static void diagram_print(const struct diagram *diagram, GString *to)
{
    g_string_append_printf(to,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%.0f\" height=\"%.0f\" viewBox=\"0 0 %.0f %.0f\">\n"
            "<style>%s</style>\n"
            "<defs><marker id=\"head\" markerWidth=\"9\" markerHeight=\"8\" refX=\"8.5\" refY=\"4\" orient=\"auto\" "
            "markerUnits=\"userSpaceOnUse\"><path d=\"M0,0.5 L9,4 L0,7.5 z\"/></marker>\n"
            "<pattern id=\"hatch\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\" "
            "patternTransform=\"rotate(45)\"><rect width=\"6\" height=\"6\" fill=\"#eee\"/>"
            "<rect width=\"1.2\" height=\"6\" fill=\"#aaa\"/></pattern></defs>\n"
            "<rect width=\"100%%\" height=\"100%%\" fill=\"#fff\"/>\n%s</svg>\n",
            diagram->width, diagram->bottom, diagram->width, diagram->bottom, style, diagram->svg->str);
}

static void diagram_draw(struct diagram *diagram)
{
    for (enum span span = 0; span < SPANS; span++)
        for (uint32_t actor = 0; actor < diagram->shape->actor_count; actor++)
            if (diagram->x[actor] > 0)
                lifeline_draw(diagram, actor, span);
    for (guint i = 0; i < diagram->rows->len; i++)
        draw_guide(diagram, row_at(diagram, i));
    for (guint i = 0; i < diagram->transfers->len; i++)
        draw_transfer(diagram, transfer_at(diagram, i));
    draw_names(diagram);
    draw_times(diagram);
    for (guint i = 0; i < diagram->rows->len; i++)
        draw_row(diagram, row_at(diagram, i));
    draw_legend(diagram);
}

static void diagram_free(struct diagram *diagram)
{
    GArray *arrays[] = {diagram->events, diagram->transfers, diagram->rows,
                        diagram->row_of, diagram->moments,   diagram->labels};
    for (size_t i = 0; i < G_N_ELEMENTS(arrays); i++)
        g_array_unref(arrays[i]);
    g_free(diagram->x);
    g_string_free(diagram->svg, TRUE);
    g_free(diagram);
}

static bool diagram_finish(struct diagram *diagram, GString *to)
{
    bool fits = diagram_lay_out(diagram);
    if (fits && diagram->rows->len > 0) {
        diagram_draw(diagram);
        diagram_print(diagram, to);
    }
    diagram_free(diagram);
    return fits;
}

bool diagram_end(struct diagram *diagram, FILE *to)
{
    g_autoptr(GString) svg = g_string_new(NULL);
    bool fits = diagram_finish(diagram, svg);
    fputs(svg->str, to);
    return fits;
}

void diagram_end_both(struct diagram *diagram, GString *wide, GString *narrow)
{
    struct diagram *copy = diagram_new(diagram->shape, diagram->listed);
    copy->narrow = true;
    g_array_append_vals(copy->events, diagram->events->data, diagram->events->len);
    g_array_append_vals(copy->transfers, diagram->transfers->data, diagram->transfers->len);
    diagram_finish(diagram, wide);
    diagram_finish(copy, narrow);
}
