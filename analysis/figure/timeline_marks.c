/* Reads the events (marks) that the timeline figure shows above its curves, and writes them for gnuplot and as CSV:
 * faults, lost, unprocessed and rejected messages, outages and elections. A lane is the strip for one kind of event. It
 * has a row for each configuration (variant) with such events; the lane of the faults has one for each fault.
 *
 * The marks come from timeline.csv, because the result.json of a variant can describe another seed than the timeline of
 * its comparison. Older results have only the outages and failovers of result.json. */
#include <math.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/measures/measures.h"
#include "analysis/text/numbers.h"

static const struct {
    const char *title;
    const char *column, *first; /* in timeline.csv: the count and the time of the first; without `first`, the outages */
    const char *older;          /* the list in result.json */
} lanes[LANE_COUNT] = {
    [LANE_LOST] = {"lost, sent at", "lost", "lost_at", NULL},
    [LANE_UNPROCESSED] = {"unprocessed, sent at", "unprocessed", "unprocessed_at", NULL},
    [LANE_REJECTED] = {"rejected", "rejected", "rejected_at", NULL},
    [LANE_PUBLISH] = {"publish outage", "publish_outages", NULL, "availability.publish.outages"},
    [LANE_DELIVERY] = {"delivery outage", "delivery_outages", NULL, "availability.delivery.outages"},
    [LANE_ELECTION] = {"election", "elections", "elections_at", "failover"},
};

static const struct lane_mark *mark_at(const struct timeline_column *column, guint index)
{
    return &g_array_index(column->marks, struct lane_mark, index);
}

static bool lane_is_recorded(const struct timeline_column *column, enum mark_lane lane)
{
    return (column->recorded >> lane & 1) != 0;
}

/* ---- reading ---- */

/* False: these numbers are no mark. */
static bool mark_add(struct timeline_column *column, struct lane_mark mark)
{
    if (!(mark.begin >= 0 && mark.end >= mark.begin && mark.end <= STORED_NUMBER_MAX && mark.count > 0))
        return false;
    g_array_append_val(column->marks, mark);
    return true;
}

static const char *row_added_text(const struct csv_row *row, const char *name)
{
    for (guint i = 0; i < row->names->len; i++)
        if (g_ascii_strcasecmp(row->names->pdata[i], name) == 0)
            return row->fields->pdata[i];
    return NULL;
}

static double number_of(const char *text)
{
    char *end = NULL;
    double number = text != NULL && *text != '\0' ? g_ascii_strtod(text, &end) : NAN;
    return end != NULL && *end == '\0' && fabs(number) <= STORED_NUMBER_MAX ? number : NAN;
}

double row_added_number(const struct csv_row *row, const char *name)
{
    return number_of(row_added_text(row, name));
}

/* Such as "10..10.62 10.8..12". */
static bool outages_read(struct timeline_column *column, enum mark_lane lane, const char *text)
{
    g_auto(GStrv) outages = g_strsplit(text, " ", -1);
    bool valid = true;
    for (guint i = 0; valid && outages[i] != NULL; i++) {
        g_auto(GStrv) ends = g_strsplit(outages[i], "..", 2);
        valid = g_strv_length(ends) == 2 &&
                mark_add(column, (struct lane_mark){lane, number_of(ends[0]), number_of(ends[1]), 1});
    }
    return valid;
}

const char *marks_read(struct timeline_column *column, const struct csv_row *row)
{
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++) {
        const char *text = row_added_text(row, lanes[lane].column);
        if (text == NULL)
            continue;
        column->recorded |= 1u << lane;
        if (lanes[lane].first == NULL) {
            if (!outages_read(column, lane, text))
                return "has an outage that is not a range of seconds, such as 10..10.5";
            continue;
        }
        double count = number_of(text), first = row_added_number(row, lanes[lane].first);
        if (count != 0 && !mark_add(column, (struct lane_mark){lane, first, first, count}))
            return "has lost, unprocessed or rejected messages or elections without a count or a time";
    }
    return NULL;
}

static int mark_order(gconstpointer left, gconstpointer right)
{
    double one = ((const struct lane_mark *)left)->begin, other = ((const struct lane_mark *)right)->begin;
    return (one > other) - (one < other);
}

static void older_marks_add(struct timeline_column *column, enum mark_lane lane, struct json_object *list)
{
    struct json_object *entry;
    for (guint i = 0; (entry = field_item(list, "", i)) != NULL; i++) {
        double elected = field_number(entry, "at") + field_number(entry, "elected");
        mark_add(column, lane == LANE_ELECTION
                             ? (struct lane_mark){lane, elected, elected, 1}
                             : (struct lane_mark){lane, field_number(entry, "start"), field_number(entry, "end"), 1});
    }
    column->recorded |= 1u << lane;
}

/* NULL: the results do not have the variant of this column. */
static const struct result_variant *column_variant(const struct timeline_column *column, const struct results *results,
                                                   bool *ret_same_seed)
{
    g_autofree char *own = g_build_filename(column->directory, column->variant, NULL);
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = results->variants->pdata[i];
        *ret_same_seed = g_strcmp0(variant->directory, column->directory) == 0;
        if (!*ret_same_seed && g_strcmp0(variant->directory, own) != 0)
            continue;
        guint matches = 0;
        for (guint at = 0; at < results->comparisons->len; at++)
            matches += field_is(results->comparisons->pdata[at], "seed", field_text(variant->result, "seed"));
        *ret_same_seed = *ret_same_seed || matches == results->comparisons->len;
        return variant;
    }
    return NULL;
}

static bool load_ends_in_fault(const struct timeline_column *column)
{
    bool active = (column->censored >> LANE_PUBLISH & 1) != 0;
    for (guint i = 0; i < column->faults->len; i++)
        active = active || g_array_index(column->faults, struct timeline_fault, i).end >= column->load_end;
    return active;
}

void marks_complete(struct timeline_column *column, const struct results *results)
{
    bool same_seed = false;
    const struct result_variant *variant = column_variant(column, results, &same_seed);
    struct json_object *result = variant != NULL ? variant->result : NULL;
    column->load_end = field_number(result, "time.load");
    column->repair = INFINITY;
    if (variant != NULL) {
        guint64 shown = shown_run_of(results, variant).seed;
        column->censored = (guint)run_is_cut(variant, "outage.publish.longest", shown) << LANE_PUBLISH |
                           (guint)run_is_cut(variant, "outage.delivery.longest", shown) << LANE_DELIVERY;
        if (run_is_cut(variant, "latency.confirm.max", shown) && load_ends_in_fault(column))
            column->repair = column->load_end;
        column->unconfirmed = run_lacks_confirms(variant, shown);
        for (guint row = 0; row < column->rows->len && column->unconfirmed; row++)
            g_array_index(column->rows, struct timeline_point, row).values[ROW_CONFIRMED] = NAN;
    }
    column->lost = same_seed ? field_number(result, "messages.lost") : NAN;
    column->older = !lane_is_recorded(column, LANE_LOST);
    for (enum mark_lane lane = 0; same_seed && lane < LANE_COUNT; lane++)
        if (!lane_is_recorded(column, lane) && lanes[lane].older != NULL && field(result, lanes[lane].older) != NULL)
            older_marks_add(column, lane, field(result, lanes[lane].older));
    g_array_sort(column->marks, mark_order);
}

/* ---- the script ---- */

enum { FAULT_ROWS = 8 };
enum mark_form { MARK_POINT, MARK_BAR, MARK_BOUND }; /* the last one is a bar with an arrow */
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
    guint series; /* the variant, from 1; 0: a fault */
    const struct lane_mark *marks;
    guint count;
    enum mark_form form; /* of the last mark */
};

/* The numbers of events stand in a column at the right. The name of a fault stands beside its bars if there is room,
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
        if (row->marks[i].end < drawn + close && form != MARK_BOUND)
            continue;
        drawn = row->marks[i].end;
        g_string_append_printf(shown->marks, "%u ", shown->lane);
        script_number(shown->marks, row->marks[i].begin);
        script_number(shown->marks, row->marks[i].end);
        g_string_append_printf(shown->marks, "%u %u %d\n", at, row->series, (int)form);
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

/* Variants share the row of a fault that struck them at the same times. */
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
    g_string_append(script, "$shades << END_OF_DATA\n-9 -9\n");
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
            row_write(shown, &(struct lane_row){0, spans, fault->spans->len, MARK_BAR}, text);
        else
            g_ptr_array_add(unnamed, g_strdup_printf("%s at %s", text, begin));
    }
    shades_write(shown, all);
    g_autofree char *list = names_words(unnamed, 4);
    if (unnamed->len > 0)
        figure_note(shown->drawing, "Further faults: %s.", list);
}

/* ---- events ---- */

/* The length of the longest outage. Only one that lasts until the end of the load gets an arrow. */
static char *outages_text(struct lane_row *row, const struct timeline_column *column, bool censored)
{
    const struct lane_mark *marks = row->marks;
    guint at = 0;
    for (guint i = 0; i < row->count; i++)
        at = marks[i].end - marks[i].begin > marks[at].end - marks[at].begin ? i : at;
    row->form = censored && !(marks[row->count - 1].end < 0.95 * column->load_end) ? MARK_BOUND : MARK_BAR;
    g_autofree char *longest = value_words(MEASURE_SECONDS, marks[at].end - marks[at].begin);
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
    for (guint i = 0; i < column->marks->len; i++)
        if (mark_at(column, i)->lane == lane)
            g_array_append_vals(marks, mark_at(column, i), 1);
    if (marks->len == 0 && lane_is_recorded(column, lane))
        return;
    struct lane_row row = {.series = index + 1, .marks = (const void *)marks->data, .count = marks->len};
    g_autofree char *text = marks->len == 0 ? unrecorded_text(shown, index, lane)
                            : lanes[lane].first != NULL
                                ? events_text(&row, shown->em_s)
                                : outages_text(&row, column, (column->censored >> lane & 1) != 0);
    row_write(shown, &row, text);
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

static void caption_write(GString *caption, const GPtrArray *columns, guint shown)
{
    guint older = 0, without_outages = 0;
    double load_end = 0;
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        older += column->older;
        without_outages += !lane_is_recorded(column, LANE_PUBLISH);
        load_end = fmax(load_end, column->load_end);
    }
    g_string_append(caption, "The time with any fault is shaded.");
    if ((shown & (1u << LANE_LOST | 1u << LANE_UNPROCESSED)) != 0)
        g_string_append(caption, " A lost or unprocessed message is marked at the time of its publish.");
    if (shown != 0)
        g_string_append(caption, " A lane shows only the variants that had its events; a mark is the first event of a "
                                 "window. At the right: the number of events, or the longest outage.");
    if ((shown & 1u << LANE_DELIVERY) != 0)
        g_string_append(caption, " An outage of delivery lasts while any message waits too long, so it can include "
                                 "deliveries of other messages.");
    if (older > 0)
        g_string_append_printf(
            caption,
            " %s not record when messages were lost, rejected or delivered, so the figure cannot "
            "mark them. It shows processed messages%s.",
            older == columns->len ? "This result of an earlier release does" : "The results of an earlier release do",
            without_outages == older ? "; the outages and elections of this seed are not recorded either"
                                     : ", outages rounded to windows, and only the elections of failovers");
    if (columns_lack_outages(columns))
        g_string_append_printf(caption, " The result keeps only the %d longest outages of each kind.", OUTAGES_LISTED);
    g_autofree char *late = value_words(MEASURE_SECONDS, load_end);
    if (load_end > 0)
        g_string_append_printf(caption, " The load ends at %s.", late);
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

double lanes_script(struct drawing *drawing, const GPtrArray *columns, const GPtrArray *names, double time_max,
                    double ems)
{
    GString *script = drawing->script;
    guint occurred = 0, older = 0;
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        for (guint mark = 0; mark < column->marks->len; mark++)
            occurred |= 1u << mark_at(column, mark)->lane;
        older += column->older;
    }
    caption_write(drawing->caption, columns, occurred);
    occurred |= older > 0 ? 1u << LANE_LOST : 0; /* without the lane, the run would seem to have lost nothing */
    g_autoptr(GPtrArray) titles = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(titles, g_strdup("faults"));
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++)
        if ((occurred >> lane & 1) != 0)
            g_ptr_array_add(titles, g_strdup(lanes[lane].title));
    script_names(drawing, "lane", titles);
    double left = left_margin(drawing, titles, ems), right = occurred != 0 ? 4.9 : 1.1;
    g_autoptr(GString) marks = g_string_new(NULL);
    double em_s = time_max / fmax(ems - left - right, 1);
    struct lanes_drawing shown = {drawing, columns, names, marks, 1, 0, time_max, em_s, (right - 0.3) * em_s};
    script_number(g_string_append(script, "left = em * "), left);
    script_number(g_string_append(script, "; right = em * "), right);
    g_string_append_printf(script,
                           "\nn = %u; array row_lane[n]; array row_side[n]; array row_at[n]; array row_text[n]\n",
                           FAULT_ROWS + LANE_COUNT * columns->len);
    faults_write(&shown);
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++) {
        shown.lane += occurred >> lane & 1;
        for (guint i = 0; i < columns->len && (occurred >> lane & 1) != 0; i++)
            events_write(&shown, i, lane);
    }
    g_string_append_printf(script, "rows = %u\n$marks << END_OF_DATA\n0 -9 -9 1 -1 0\n%sEND_OF_DATA\n", shown.rows,
                           marks->str);
    return shown.em_s;
}

/* ---- the CSV file ---- */

void marks_table_head(GString *table)
{
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++) {
        g_string_append_printf(table, ",%s", lanes[lane].column);
        if (lanes[lane].first != NULL)
            g_string_append_printf(table, ",%s", lanes[lane].first);
    }
}

static void number_append(GString *table, const char *before, double number)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    g_string_append_printf(table, "%s%s", before, g_ascii_formatd(digits, sizeof digits, "%.9g", number));
}

void marks_table_row(GString *table, const struct timeline_column *column, double to, guint *next)
{
    guint from = *next;
    while (*next < column->marks->len && mark_at(column, *next)->begin < to)
        ++*next;
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++) {
        double count = 0, first = NAN;
        g_string_append_c(table, ',');
        for (guint i = from; i < *next; i++) {
            const struct lane_mark *mark = mark_at(column, i);
            if (mark->lane != lane)
                continue;
            if (lanes[lane].first == NULL) {
                number_append(table, count > 0 ? " " : "", mark->begin);
                number_append(table, "..", mark->end);
            }
            count += mark->count;
            first = fmin(first, mark->begin);
        }
        if (lanes[lane].first == NULL)
            continue;
        if (lane_is_recorded(column, lane))
            number_append(table, "", count);
        g_string_append_c(table, ',');
        if (count > 0)
            number_append(table, "", first);
    }
}
