#include "analysis/story/diagram_layout.h"

#include <math.h>
#include <string.h>

#include "models/base/units.h"

#define ROWS_MAX 80u /* with more rows, only events of the cluster have one */
#define ROWS_TOTAL_MAX 1000u
#define PAUSE_TRANSFERS 10 /* a pause is longer than so many typical transfers */
#define PAUSE_SHARE 50     /* ... and than this part of the whole period */
#define PAUSE_ACTIONS 5    /* in a counterexample */

/* ---- rows ---- */

static char **text_wrap(const char *text, gsize width)
{
    g_auto(GStrv) words = g_strsplit(text, " ", -1);
    GString *wrapped = g_string_new(NULL);
    gsize letters = 0;
    for (guint i = 0; words[i] != NULL; i++) {
        gsize length = (gsize)g_utf8_strlen(words[i], -1);
        bool full = letters > 0 && letters + 1 + length > width;
        g_string_append_printf(wrapped, "%s%s", i == 0 ? "" : full ? "\n" : " ", words[i]);
        letters = full ? length : letters + 1 + length;
    }
    char **lines = g_strsplit(wrapped->str, "\n", -1);
    g_string_free(wrapped, TRUE);
    return lines;
}

/* Returns the row of the event. */
static guint row_add(struct diagram *diagram, const struct event *event)
{
    struct row row = {0};
    if (diagram->crowded && event_rows[event->kind].about == ABOUT_MESSAGE && !event_is_failure(event))
        return G_MAXUINT;
    if (diagram->rows->len == 0 || !trace_line_add(&row_at(diagram, diagram->rows->len - 1)->line, event, 0)) {
        trace_line_add(&row.line, event, 0);
        g_array_append_val(diagram->rows, row);
    }
    return diagram->rows->len - 1;
}

static void rows_make(struct diagram *diagram)
{
    g_array_set_size(diagram->rows, 0);
    g_array_set_size(diagram->row_of, 0);
    for (guint i = 0; i < diagram->events->len; i++) {
        guint row = row_add(diagram, &g_array_index(diagram->events, struct event, i));
        g_array_append_val(diagram->row_of, row);
    }
    if (diagram->rows->len <= ROWS_MAX || diagram->crowded)
        return;
    diagram->crowded = true;
    rows_make(diagram);
}

static void rows_write(struct diagram *diagram)
{
    for (guint i = 0; i < diagram->rows->len; i++) {
        struct row *row = row_at(diagram, i);
        g_autofree char *actors = trace_line_actors(&row->line, diagram->shape);
        g_autofree char *text = trace_line_text(&row->line, diagram->shape);
        bool named = actors[0] != '\0' && !event_is_failure(&row->line.event);
        g_autofree char *whole = g_strdup_printf("%s%s%s", named ? actors : "", named ? ": " : "", text);
        int64_t time_ns = row->line.event.time_ns;
        g_autofree char *time = i > 0 && row_at(diagram, i - 1)->line.event.time_ns == time_ns ? g_strdup("")
                                : diagram->listed ? g_strdup_printf("[%" G_GINT64_FORMAT "] ", time_ns)
                                                  : g_strdup_printf("[%.4f s] ", (double)time_ns / (double)NS_PER_S);
        g_autofree char *timed = g_strconcat(time, whole, NULL);
        row->text = diagram->narrow ? text_wrap(timed, NARROW_LETTERS) : text_wrap(whole, TEXT_LETTERS);
    }
}

/* ---- transfers ---- */

static int compare_times(gconstpointer a, gconstpointer b)
{
    int64_t first = *(const int64_t *)a, second = *(const int64_t *)b;
    return first < second ? -1 : first > second;
}

/* Removes the transfers outside the period of the events, and those of which nothing is known but their start. */
static void transfers_trim(struct diagram *diagram)
{
    int64_t first_ns = INT64_MAX, last_ns = 0;
    for (guint i = 0; i < diagram->events->len; i++) {
        const struct event *event = &g_array_index(diagram->events, struct event, i);
        first_ns = event->earlier ? first_ns : MIN(first_ns, event->time_ns);
        last_ns = event->time_ns;
    }
    diagram->period_ns = MAX(0, last_ns - first_ns);
    guint kept = 0;
    for (guint i = 0; i < diagram->transfers->len; i++) {
        const struct transfer *transfer = transfer_at(diagram, i);
        if (transfer->sent_ns >= first_ns && transfer->end != TRANSFER_UNDER_WAY &&
            (transfer->followed || transfer->ended_ns <= last_ns))
            *transfer_at(diagram, kept++) = *transfer;
    }
    g_array_set_size(diagram->transfers, kept);
}

static int64_t transfers_typical(const struct diagram *diagram)
{
    g_autoptr(GArray) durations = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < diagram->transfers->len; i++) {
        int64_t duration_ns = transfer_at(diagram, i)->ended_ns - transfer_at(diagram, i)->sent_ns;
        if (transfer_at(diagram, i)->end == TRANSFER_ARRIVED)
            g_array_append_val(durations, duration_ns);
    }
    g_array_sort(durations, compare_times);
    return durations->len == 0 ? NS_PER_MS : MAX(1, g_array_index(durations, int64_t, durations->len / 2));
}

/* ---- the layout ---- */

static void actor_use(struct diagram *diagram, uint32_t actor)
{
    if (actor < diagram->shape->actor_count)
        diagram->x[actor] = 1;
}

static bool is_producer(const struct world_shape *shape, uint32_t actor)
{
    return !shape_is_node(shape, actor) && shape->actors[actor].kind == CLIENT_PRODUCER;
}

static void actors_use(struct diagram *diagram)
{
    for (guint i = 0; i < diagram->rows->len; i++) {
        const struct trace_line *line = &row_at(diagram, i)->line;
        for (guint actor = 0; actor < MIN(line->count, LINE_ACTORS_MAX); actor++)
            actor_use(diagram, line->actors[actor]);
        bool fault = line->event.kind == EVENT_FAULT_BEGAN;
        for (guint peer = 0; fault && peer < MIN(line->peer_count, LINE_ACTORS_MAX); peer++)
            actor_use(diagram, line->peers[peer]);
    }
    for (guint i = 0; i < diagram->transfers->len; i++) {
        actor_use(diagram, transfer_at(diagram, i)->from);
        actor_use(diagram, transfer_at(diagram, i)->to);
    }
}

/* Producers are on the left, consumers on the right. Long names need more room. */
static void columns_place(struct diagram *diagram)
{
    const struct world_shape *shape = diagram->shape;
    double x = diagram->narrow ? 0 : TIME_WIDTH, last_half = 0;
    actors_use(diagram);
    for (int side = 0; side < 3; side++)
        for (uint32_t actor = 0; actor < shape->actor_count; actor++) {
            int own = is_producer(shape, actor) ? 0 : shape_is_node(shape, actor) ? 1 : 2;
            if (own != side || diagram->x[actor] <= 0)
                continue;
            double half = NAME_LETTER * (double)g_utf8_strlen(shape->actors[actor].name, -1) / 2;
            if (diagram->narrow)
                x += last_half > 0 ? MAX(NARROW_COLUMN, MAX(last_half, half) + 2) : MAX(half + 2, NARROW_COLUMN / 2);
            else
                x += MAX(last_half > 0 ? COLUMN_MIN : 24, last_half + half + 8);
            diagram->x[actor] = x;
            last_half = half;
        }
    diagram->text_x = x + (diagram->narrow ? NARROW_COLUMN * 0.6 : MAX(TEXT_GAP, last_half + 8));
}

static void moments_add(struct diagram *diagram, int64_t time_ns)
{
    struct moment moment = {.time_ns = time_ns};
    g_array_append_val(diagram->moments, moment);
}

static void moments_make(struct diagram *diagram)
{
    for (guint i = 0; i < diagram->rows->len; i++)
        moments_add(diagram, row_at(diagram, i)->line.event.time_ns);
    for (guint i = 0; i < diagram->transfers->len; i++) {
        moments_add(diagram, transfer_at(diagram, i)->sent_ns);
        if (transfer_at(diagram, i)->end == TRANSFER_ARRIVED)
            moments_add(diagram, transfer_at(diagram, i)->ended_ns);
    }
    g_array_sort(diagram->moments, compare_times); /* the time is the first member */
    guint kept = 0, row = 0;
    for (guint i = 0; i < diagram->moments->len; i++)
        if (kept == 0 || moment_at(diagram, i)->time_ns != moment_at(diagram, kept - 1)->time_ns)
            *moment_at(diagram, kept++) = *moment_at(diagram, i);
    g_array_set_size(diagram->moments, kept);
    for (guint i = 0; i < kept; i++) {
        struct moment *moment = moment_at(diagram, i);
        for (moment->row = row; row < diagram->rows->len; row++)
            if (row_at(diagram, row)->line.event.time_ns != moment->time_ns)
                break;
        moment->rows = row - moment->row;
    }
}

static struct moment *moment_find(const struct diagram *diagram, int64_t time_ns)
{
    guint low = 0, high = diagram->moments->len - 1;
    while (low < high) {
        guint middle = (low + high) / 2;
        if (moment_at(diagram, middle)->time_ns < time_ns)
            low = middle + 1;
        else
            high = middle;
    }
    return moment_at(diagram, low);
}

double diagram_lost_height(const struct diagram *diagram, const struct transfer *transfer)
{
    double height = ARROW_GAP, distance = fabs(diagram->x[transfer->to] - diagram->x[transfer->from]);
    for (guint i = 0; i < diagram->transfers->len && !diagram->crowded; i++) {
        const struct transfer *other = transfer_at(diagram, i);
        if (other->end == TRANSFER_LOST && other->from == transfer->from && other->sent_ns == transfer->sent_ns &&
            fabs(diagram->x[other->to] - diagram->x[other->from]) > distance)
            height += ARROW_GAP;
    }
    return height;
}

static void moments_reserve(struct diagram *diagram)
{
    for (guint i = 0; i < diagram->transfers->len; i++) {
        const struct transfer *transfer = transfer_at(diagram, i);
        struct moment *moment = moment_find(diagram, transfer->sent_ns);
        if (transfer->end == TRANSFER_LOST)
            moment->room = MAX(moment->room, diagram_lost_height(diagram, transfer));
    }
}

static bool is_pause(const struct diagram *diagram, int64_t time_ns)
{
    if (diagram->listed)
        return time_ns > PAUSE_ACTIONS;
    return time_ns > PAUSE_TRANSFERS * diagram->typical_ns && time_ns > diagram->period_ns / PAUSE_SHARE;
}

/* A moment is below the one before it. A longer time in between adds some room, and a pause is cut out. */
static void moments_place(struct diagram *diagram)
{
    double y = TOP, text_bottom = 0;
    for (guint i = 0; i < diagram->moments->len; i++) {
        struct moment *moment = moment_at(diagram, i);
        int64_t since_ns = i > 0 ? moment->time_ns - moment_at(diagram, i - 1)->time_ns : 0;
        double stretch = MIN(1.0, (double)since_ns / (double)diagram->typical_ns);
        double top = y + (i > 0 ? moment_at(diagram, i - 1)->room : 0);
        if (i > 0)
            y = MAX(top, y + (diagram->crowded ? 1 + 7 * stretch : ARROW_GAP + 9 * stretch));
        if (moment->rows > 0)
            y = MAX(y, text_bottom + ROW_GAP + LINE_HEIGHT / 2);
        if (i > 0 && is_pause(diagram, since_ns)) {
            top = MAX(top, text_bottom - LINE_HEIGHT / 2);
            y = MAX(y, top + LINE_HEIGHT) + PAUSE_HEIGHT;
            moment->pause_y = (top + y) / 2;
        }
        moment->y = y;
        for (guint row = moment->row; row < moment->row + moment->rows; row++) {
            y = row == moment->row ? y : text_bottom + ROW_GAP + LINE_HEIGHT / 2;
            row_at(diagram, row)->y = y;
            text_bottom = y - LINE_HEIGHT / 2 + LINE_HEIGHT * g_strv_length(row_at(diagram, row)->text);
        }
    }
    if (diagram->moments->len > 0)
        y += moment_at(diagram, diagram->moments->len - 1)->room;
    diagram->bottom = MAX(y, text_bottom) + 14;
}

/* Of several events of the actor at this time, the arrow belongs to the one that names the peer, otherwise to the first
 * one if the frame arrives, and to the last one if the actor sends it. */
double diagram_arrow_y(const struct diagram *diagram, int64_t time_ns, uint32_t actor, uint32_t peer, bool arrives)
{
    const struct moment *moment = moment_find(diagram, time_ns);
    double y = moment->y;
    bool found = false;
    for (guint i = moment->row; i < moment->row + moment->rows; i++) {
        const struct row *row = row_at(diagram, i);
        if (!trace_line_has(&row->line, actor))
            continue;
        if (row->line.event.peer == peer)
            return row->y;
        if (!arrives || !found)
            y = row->y;
        found = true;
    }
    return y;
}

static void diagram_measure(struct diagram *diagram)
{
    double letters = 20;
    for (guint i = 0; i < diagram->rows->len; i++) {
        double bold = event_is_failure(&row_at(diagram, i)->line.event) ? 1.08 : 1;
        for (char **line = row_at(diagram, i)->text; *line != NULL; line++)
            letters = MAX(letters, bold * (double)g_utf8_strlen(*line, -1));
    }
    diagram->width = diagram->text_x + LETTER * letters + 8;
}

/* Whether all events of messages are of the same one. */
static bool diagram_is_single(const struct diagram *diagram)
{
    const struct event *first = NULL;
    for (guint i = 0; i < diagram->events->len; i++) {
        const struct event *event = &g_array_index(diagram->events, struct event, i);
        if (event->message.sequence == 0)
            continue;
        first = first != NULL ? first : event;
        if (!message_same(&event->message, &first->message))
            return false;
    }
    return true;
}

bool diagram_lay_out(struct diagram *diagram)
{
    transfers_trim(diagram);
    rows_make(diagram);
    if (diagram->rows->len > ROWS_TOTAL_MAX || diagram->events->len > DIAGRAM_EVENTS_MAX ||
        diagram->transfers->len > DIAGRAM_EVENTS_MAX)
        return false;
    diagram->single = diagram_is_single(diagram);
    diagram->typical_ns = transfers_typical(diagram);
    rows_write(diagram);
    columns_place(diagram);
    moments_make(diagram);
    moments_reserve(diagram);
    moments_place(diagram);
    diagram_measure(diagram);
    return true;
}
