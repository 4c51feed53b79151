/* Draws the lanes above the curves of a timeline. A lane is the strip for one kind of event. It has a row for each
 * configuration (variant) with such events, and for each expectation; the lane of the faults has one for each fault. */
#include <math.h>

#include "analysis/figure/kinds/timeline_marks.h"
#include "analysis/figure/main_measures.h"
#include "analysis/measures/measures.h"
#include "analysis/text/numbers.h"

static const char *const lane_titles[LANE_COUNT] = {
    [LANE_LOST] = "lost",
    [LANE_UNPROCESSED] = "unprocessed",
    [LANE_REJECTED] = "rejected",
    [LANE_PUBLISH] = "publish outage",
    [LANE_DELIVERY] = "delivery outage",
    [LANE_ELECTION] = "election",
};

static bool lane_has_outages(enum mark_lane lane)
{
    return lane == LANE_PUBLISH || lane == LANE_DELIVERY;
}

/* The lane in which a mark is drawn. */
static enum mark_lane shown_lane(const struct lane_mark *mark)
{
    return mark->lane == LANE_PUBLISH_STOP    ? LANE_PUBLISH
           : mark->lane == LANE_DELIVERY_STOP ? LANE_DELIVERY
                                              : mark->lane;
}

enum { FAULT_ROWS = 8 };
enum mark_form { MARK_POINT, MARK_BAR, MARK_BOUND, MARK_LIMIT }; /* a bound is a bar with an arrow */
enum text_place { TEXT_LEFT = -1, TEXT_ABOVE, TEXT_RIGHT, TEXT_COLUMN };

struct lanes_drawing {
    struct drawing *drawing;
    const GPtrArray *columns, *names;
    GString *marks;
    guint lane, rows; /* the present lane, from 1; the rows so far */
    double time_max, em_s;
    double right_s; /* the margin that a name can use */
};

struct lane_row {
    guint series; /* the variant, from 1; 0: a fault or a limit */
    const struct lane_mark *marks;
    guint count;
    enum mark_form form; /* of the last mark */
    bool has_stops;      /* they are thick bars, and the outages are thin ones */
};

/* The numbers of events stand in a column at the right. The name of a fault is next to its bars if there is room,
 * and otherwise on a line of its own. */
static enum text_place text_place(const struct lanes_drawing *shown, const struct lane_row *row, const char *text,
                                  double *ret_time)
{
    double wide = (text_ems(text) + 0.7) * shown->em_s;
    *ret_time = 0;
    if (row->count == 0)
        return wide <= shown->time_max ? TEXT_RIGHT : TEXT_ABOVE;
    if (row->series > 0)
        return TEXT_COLUMN;
    *ret_time = row->marks[row->count - 1].end;
    if (*ret_time + wide <= shown->time_max + shown->right_s)
        return TEXT_RIGHT;
    *ret_time = row->marks->begin;
    return *ret_time >= wide ? TEXT_LEFT : TEXT_ABOVE;
}

/* Marks that a reader cannot tell apart are drawn as one. */
static void row_write(struct lanes_drawing *shown, const struct lane_row *row, const char *text)
{
    GString *script = shown->drawing->script;
    double time, drawn = -INFINITY, close = (row->form == MARK_POINT ? 0.3 : 0.05) * shown->em_s;
    enum text_place place = text_place(shown, row, text, &time);
    guint at = ++shown->rows;
    g_string_append_printf(script, "row_lane[%u] = %u; row_side[%u] = %d; row_at[%u] = ", at, shown->lane, at,
                           (int)place, at);
    script_number(script, time);
    g_string_append_printf(script, "; row_text[%u] = ", at);
    script_string(script, text);
    for (guint i = 0; i < row->count; i++) {
        enum mark_form form = i + 1 == row->count ? row->form : MIN(row->form, MARK_BAR);
        bool thin = row->has_stops && lane_has_outages(row->marks[i].lane);
        if (thin && i > 0 && row->marks[i - 1].lane != row->marks[i].lane)
            drawn = -INFINITY;
        if (row->marks[i].end < drawn + close && form != MARK_BOUND)
            continue;
        drawn = row->marks[i].end;
        g_string_append_printf(shown->marks, "%u ", shown->lane);
        script_number(shown->marks, row->marks[i].begin);
        script_number(shown->marks, row->marks[i].end);
        g_string_append_printf(shown->marks, "%u %u %d %d\n", at, row->series, (int)form, thin);
    }
    shown->drawing->bounded = shown->drawing->bounded || row->form == MARK_BOUND;
}

/* ---- faults ---- */

struct fault_row {
    const char *name;
    GArray *spans;       /* struct lane_mark */
    GPtrArray *variants; /* the names of those that had it at these times */
};

static void fault_row_clear(void *data)
{
    struct fault_row *row = data;
    g_array_unref(row->spans);
    g_ptr_array_unref(row->variants);
}

static GArray *fault_spans(const struct timeline_column *column, const char *name, double time_max)
{
    GArray *spans = g_array_new(FALSE, FALSE, sizeof(struct lane_mark));
    for (guint i = 0; i < column->faults->len; i++) {
        const struct timeline_fault *fault = &g_array_index(column->faults, struct timeline_fault, i);
        struct lane_mark span = {.begin = fault->begin, .end = fmin(fmax(fault->end, fault->begin), time_max)};
        if (g_str_equal(fault->name, name) && fault->begin <= time_max)
            g_array_append_val(spans, span);
    }
    g_array_sort(spans, mark_order);
    return spans;
}

static bool spans_look_alike(const GArray *spans, const GArray *others, double close)
{
    bool alike = spans->len == others->len;
    for (guint i = 0; alike && i < spans->len; i++) {
        struct lane_mark one = g_array_index(spans, struct lane_mark, i),
                         other = g_array_index(others, struct lane_mark, i);
        alike = fabs(one.begin - other.begin) <= close && fabs(one.end - other.end) <= close;
    }
    return alike;
}

/* Variants share the row of a fault that hit them at the same times. */
static void fault_rows_add(const struct lanes_drawing *shown, GArray *rows, guint index)
{
    const struct timeline_column *column = shown->columns->pdata[index];
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < column->faults->len; i++) {
        char *name = g_array_index(column->faults, struct timeline_fault, i).name;
        g_autoptr(GArray) spans = g_hash_table_add(seen, name) ? fault_spans(column, name, shown->time_max) : NULL;
        if (spans == NULL || spans->len == 0)
            continue;
        guint at = 0;
        for (; at < rows->len; at++) {
            const struct fault_row *row = &g_array_index(rows, struct fault_row, at);
            if (g_str_equal(row->name, name) && spans_look_alike(row->spans, spans, 0.15 * shown->em_s))
                break;
        }
        if (at == rows->len)
            g_array_append_vals(rows, &(struct fault_row){name, g_array_ref(spans), g_ptr_array_new()}, 1);
        g_ptr_array_add(g_array_index(rows, struct fault_row, at).variants, shown->names->pdata[index]);
    }
}

/* Writes the time with any fault, for the shade. */
static void shades_write(const struct lanes_drawing *shown, GArray *spans)
{
    GString *script = shown->drawing->script;
    g_array_sort(spans, mark_order);
    g_string_append(script, "$shades << END_OF_DATA\n-1e12 -1e12\n"); /* gnuplot warns about an empty block */
    for (guint i = 0; i < spans->len;) {
        struct lane_mark shade = g_array_index(spans, struct lane_mark, i);
        for (i++; i < spans->len && g_array_index(spans, struct lane_mark, i).begin <= shade.end; i++)
            shade.end = fmax(shade.end, g_array_index(spans, struct lane_mark, i).end);
        script_number(script, shade.begin);
        script_number(script, shade.end);
        g_string_append_c(script, '\n');
    }
    g_string_append(script, "END_OF_DATA\n");
}

/* Names the variants that had the fault, or those that did not if they are fewer. The caller frees the text. */
static char *fault_text(const struct lanes_drawing *shown, const struct fault_row *fault)
{
    const char *name = figure_label(shown->drawing, fault->name);
    g_autoptr(GPtrArray) spared = g_ptr_array_new();
    for (guint i = 0; i < shown->columns->len; i++)
        if (!g_ptr_array_find(fault->variants, shown->names->pdata[i], NULL))
            g_ptr_array_add(spared, shown->names->pdata[i]);
    if (spared->len == 0)
        return g_strdup(name);
    bool most = spared->len < fault->variants->len;
    g_autofree char *list = figure_list(shown->drawing, most ? spared : fault->variants);
    return most ? g_strdup_printf("%s (except %s)", name, list) : g_strdup_printf("%s: %s", list, name);
}

static void faults_write(struct lanes_drawing *shown)
{
    g_autoptr(GArray) rows = g_array_new(FALSE, FALSE, sizeof(struct fault_row));
    g_autoptr(GArray) all = g_array_new(FALSE, FALSE, sizeof(struct lane_mark));
    g_autoptr(GPtrArray) unnamed = g_ptr_array_new_with_free_func(g_free);
    g_array_set_clear_func(rows, fault_row_clear);
    for (guint i = 0; i < shown->columns->len; i++)
        fault_rows_add(shown, rows, i);
    for (guint i = 0; i < rows->len; i++) {
        const struct fault_row *fault = &g_array_index(rows, struct fault_row, i);
        const struct lane_mark *spans = &g_array_index(fault->spans, struct lane_mark, 0);
        g_autofree char *text = fault_text(shown, fault);
        g_autofree char *begin = value_words(MEASURE_SECONDS, spans->begin);
        g_array_append_vals(all, spans, fault->spans->len);
        if (i < FAULT_ROWS)
            row_write(shown, &(struct lane_row){0, spans, fault->spans->len, MARK_BAR, false}, text);
        else
            g_ptr_array_add(unnamed, g_strdup_printf("%s at %s", text, begin));
    }
    shades_write(shown, all);
    g_autofree char *list = names_words(unnamed, 4);
    if (unnamed->len > 0)
        figure_note(shown->drawing, "Further faults: %s.", list);
}

/* ---- events ---- */

static char *stop_text(const struct lane_row *row, bool censored)
{
    double longest_s = 0;
    for (const struct lane_mark *mark = row->marks; mark < row->marks + row->count; mark++)
        if (mark->lane == LANE_DELIVERY_STOP)
            longest_s = fmax(longest_s, mark->end - mark->begin);
    g_autofree char *longest = rounded_words(MEASURE_SECONDS, longest_s);
    return longest_s > 0 ? g_strconcat(censored ? "≥ " : "", longest, " stop", NULL) : g_strdup("late");
}

/* The longest outage, as in the scorecard. Only one that lasts until the end of the load gets an arrow. */
static char *outages_text(struct lane_row *row, const struct timeline_column *column, bool censored)
{
    const struct lane_mark *marks = row->marks;
    guint at = 0;
    for (guint i = 0; i < row->count; i++)
        at = marks[i].end - marks[i].begin >= marks[at].end - marks[at].begin ? i : at;
    row->form = censored && !(marks[row->count - 1].end < 0.95 * column->load_end) ? MARK_BOUND : MARK_BAR;
    bool of_delivery = shown_lane(marks) == LANE_DELIVERY;
    if (of_delivery && column->names_stop && row->has_stops)
        return stop_text(row, censored);
    double longest_s = marks[at].end - marks[at].begin;
    if (of_delivery && !censored && column->delivery_outage > longest_s)
        longest_s = column->delivery_outage; /* it includes frozen consumers and dead letters */
    g_autofree char *longest = (censored ? value_words : rounded_words)(MEASURE_SECONDS, longest_s);
    bool ended = row->form == MARK_BOUND && at + 1 < row->count;
    return g_strconcat(censored && !ended ? "≥ " : "", longest, NULL);
}

/* Elections that have a mark each need no number. */
static char *events_text(const struct lane_row *row, double em_s)
{
    double count = 0;
    for (guint i = 0; i < row->count; i++)
        count += row->marks[i].count;
    bool apart = count == row->count;
    for (guint i = 1; i < row->count; i++)
        apart = apart && row->marks[i].begin - row->marks[i - 1].begin > 0.6 * em_s;
    if (row->marks->lane == LANE_ELECTION && apart)
        return g_strdup("");
    return value_words(MEASURE_COUNT, count);
}

static char *unrecorded_text(const struct lanes_drawing *shown, guint index, enum mark_lane lane)
{
    const struct timeline_column *column = shown->columns->pdata[index];
    g_autofree char *lost = value_words(MEASURE_COUNT, column->lost);
    g_autofree char *name = figure_phrase(shown->drawing, shown->names->pdata[index]);
    bool counted = lane == LANE_LOST && column->lost >= 0, several = shown->columns->len > 1;
    return g_strconcat(several ? name : "", several ? ": " : "", counted ? lost : "not recorded",
                       counted && column->lost > 0 ? ", time unknown" : "", NULL);
}

static void events_write(struct lanes_drawing *shown, guint index, enum mark_lane lane)
{
    const struct timeline_column *column = shown->columns->pdata[index];
    g_autoptr(GArray) marks = g_array_new(FALSE, FALSE, sizeof(struct lane_mark));
    for (guint i = 0; i < column->marks->len; i++) /* first the stops */
        if (mark_at(column, i)->lane != lane && shown_lane(mark_at(column, i)) == lane)
            g_array_append_vals(marks, mark_at(column, i), 1);
    for (guint i = 0; i < column->marks->len; i++)
        if (mark_at(column, i)->lane == lane)
            g_array_append_vals(marks, mark_at(column, i), 1);
    if (marks->len == 0 && lane_is_recorded(column, lane))
        return;
    struct lane_row row = {.series = index + 1, .marks = (const void *)marks->data, .count = marks->len};
    row.has_stops = lane_is_recorded(column, LANE_PUBLISH_STOP);
    g_autofree char *text = marks->len == 0           ? unrecorded_text(shown, index, lane)
                            : !lane_has_outages(lane) ? events_text(&row, shown->em_s)
                                                      : outages_text(&row, column, (column->censored >> lane & 1) != 0);
    row_write(shown, &row, text);
}

/* The limit of an outage is a line of the permitted length, from the begin of the longest outage. */
static void limits_write(struct lanes_drawing *shown, GArray *limits, enum mark_lane lane)
{
    enum score_id score = lane == LANE_LOST      ? SCORE_LOST
                          : lane == LANE_PUBLISH ? SCORE_PUBLISH_OUTAGE
                                                 : SCORE_DELIVERY_OUTAGE;
    struct lane_mark longest = {0};
    for (guint i = 0; i < shown->columns->len; i++) {
        const struct timeline_column *column = shown->columns->pdata[i];
        for (guint at = 0; at < column->marks->len; at++) {
            const struct lane_mark *mark = mark_at(column, at);
            longest = mark->lane == lane && mark->end - mark->begin > longest.end - longest.begin ? *mark : longest;
        }
    }
    for (const struct limit *limit; (limit = limit_take(limits, score_rows[score].path)) != NULL;) {
        g_autofree char *text = limit_words(shown->drawing, limit);
        longest.end = fmin(longest.begin + limit->value, shown->time_max);
        row_write(shown, &(struct lane_row){0, &longest, lane != LANE_LOST, MARK_LIMIT, false}, text);
    }
}

/* ---- all lanes ---- */

static bool columns_lack_outages(const GPtrArray *columns)
{
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        guint counts[LANE_COUNT] = {0};
        for (guint mark = 0; mark < column->marks->len; mark++)
            counts[mark_at(column, mark)->lane]++;
        if (counts[LANE_PUBLISH] == OUTAGES_LISTED || counts[LANE_DELIVERY] == OUTAGES_LISTED)
            return true;
    }
    return false;
}

/* Whether work was running late for long enough to be visible in the plot. */
static bool columns_ran_late(const GPtrArray *columns, double visible_s)
{
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        double sums_s[LANE_COUNT] = {0};
        for (guint at = 0; at < column->marks->len; at++)
            sums_s[mark_at(column, at)->lane] += mark_at(column, at)->end - mark_at(column, at)->begin;
        double late_s =
            fmax(sums_s[LANE_PUBLISH] - sums_s[LANE_PUBLISH_STOP], sums_s[LANE_DELIVERY] - sums_s[LANE_DELIVERY_STOP]);
        if (lane_is_recorded(column, LANE_PUBLISH_STOP) && late_s > visible_s)
            return true;
    }
    return false;
}

static void lanes_note(struct drawing *drawing, const GPtrArray *columns, guint shown)
{
    guint unmarked = 0, without_outages = 0;
    bool names_stop = false;
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        names_stop |= column->names_stop && (shown >> LANE_DELIVERY & 1) != 0;
        unmarked += !lane_is_recorded(column, LANE_UNDELIVERED);
        without_outages += !lane_is_recorded(column, LANE_PUBLISH);
    }
    if (shown != 0)
        figure_note(drawing, "Right: the number of events, or the longest outage%s.", names_stop ? " or stop" : "");
    if (unmarked > 0)
        figure_note(
            drawing,
            "%s not record when messages were lost, rejected or delivered, so the plot cannot mark them. It shows "
            "processed messages%s.",
            unmarked == columns->len ? "This result does" : "Some results do",
            without_outages == unmarked ? "; the outages and elections of this seed are not recorded either"
                                        : ", outages rounded to windows, and only the elections of failovers");
    if (columns_lack_outages(columns))
        figure_note(drawing, "The result keeps only the %d longest outages of each kind.", OUTAGES_LISTED);
}

/* The room for the names of the lanes and for the ticks. A narrow figure wraps the names. */
static double left_margin(const struct drawing *drawing, const GPtrArray *titles, double ems)
{
    double widest = 4.4;
    for (guint i = 0; i < titles->len; i++) {
        g_autofree char *title = figure_phrase(drawing, titles->pdata[i]);
        g_auto(GStrv) words = g_strsplit(title, ems < 45 ? " " : "\n", -1);
        for (guint word = 0; words[word] != NULL; word++)
            widest = fmax(widest, text_ems(words[word]));
    }
    return fmin(widest + 0.9, 0.3 * ems);
}

double lanes_script(struct drawing *drawing, const GPtrArray *columns, const GPtrArray *names, GArray *limits,
                    double time_max, double ems)
{
    GString *script = drawing->script;
    guint occurred = 0, untimed = 0, hidden = 1u << LANE_UNDELIVERED | 1u << LANE_UNPROCESSED;
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        for (guint mark = 0; mark < column->marks->len; mark++)
            occurred |= 1u << shown_lane(mark_at(column, mark));
        untimed += !lane_is_recorded(column, LANE_LOST) && column->lost != 0;
        hidden &= ~((guint)column->unprocessed << LANE_UNPROCESSED);
    }
    occurred &= ~hidden;
    lanes_note(drawing, columns, occurred);
    if ((occurred & (1u << LANE_LOST | 1u << LANE_UNPROCESSED)) != 0)
        figure_note(drawing, "Lost messages are marked when they were published.");
    if (columns_ran_late(columns, time_max / 200))
        figure_note(drawing, "Thick outage bars: stopped. Thin bars: running late.");
    occurred |= untimed > 0 ? 1u << LANE_LOST : 0; /* without the lane, the run would seem to have lost nothing */
    g_autoptr(GPtrArray) titles = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(titles, g_strdup("faults"));
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++)
        if ((occurred >> lane & 1) != 0)
            g_ptr_array_add(titles, g_strdup(lane_titles[lane]));
    script_names(drawing, "lane", titles);
    double left = left_margin(drawing, titles, ems), right = occurred != 0 ? 4.9 : 1.1;
    g_autoptr(GString) marks = g_string_new(NULL);
    double em_s = time_max / fmax(ems - left - right, 1);
    struct lanes_drawing shown = {drawing, columns, names, marks, 1, 0, time_max, em_s, (right - 0.3) * em_s};
    script_number(g_string_append(script, "left = em * "), left);
    script_number(g_string_append(script, "; right = em * "), right);
    g_string_append_printf(script,
                           "\nn = %u; array row_lane[n]; array row_side[n]; array row_at[n]; array row_text[n]\n",
                           FAULT_ROWS + LANE_COUNT * columns->len + limits->len);
    faults_write(&shown);
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++) {
        shown.lane += occurred >> lane & 1;
        for (guint i = 0; i < columns->len && (occurred >> lane & 1) != 0; i++)
            events_write(&shown, i, lane);
        if ((occurred >> lane & 1) != 0 && (lane == LANE_LOST || lane_has_outages(lane)))
            limits_write(&shown, limits, lane);
    }
    g_string_append_printf(script, "rows = %u\n$marks << END_OF_DATA\n0 -9 -9 1 -1 0 0\n%sEND_OF_DATA\n", shown.rows,
                           marks->str);
    return shown.em_s;
}
