/* The figure of runs over time, with one column for each variant. */
#include "analysis/figure/door.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/result/door.h"

#define COLUMNS_MAX 8

static void fault_clear(void *fault)
{
    g_free(((struct timeline_fault *)fault)->name);
}

static void column_free(gpointer data)
{
    struct timeline_column *column = data;
    g_free(column->directory);
    g_free(column->variant);
    g_array_unref(column->rows);
    g_array_unref(column->faults);
    g_array_unref(column->marks);
    g_free(column);
}

struct timeline_reading {
    GPtrArray *columns;
    const char *directory;
    GStrv only; /* NULL: all variants */
};

static struct timeline_column *column_find(const struct timeline_reading *reading, const char *variant)
{
    for (guint i = 0; i < reading->columns->len; i++) {
        struct timeline_column *column = reading->columns->pdata[i];
        if (strcmp(column->directory, reading->directory) == 0 && strcmp(column->variant, variant) == 0)
            return column;
    }
    return NULL;
}

static struct timeline_column *column_make(const struct timeline_reading *reading, const char *variant)
{
    struct timeline_column *column = column_find(reading, variant);
    if (column != NULL)
        return column;
    column = g_new0(struct timeline_column, 1);
    column->directory = g_strdup(reading->directory);
    column->variant = g_strdup(variant);
    column->rows = g_array_new(FALSE, FALSE, sizeof(struct timeline_point));
    column->faults = g_array_new(FALSE, FALSE, sizeof(struct timeline_fault));
    column->marks = g_array_new(FALSE, FALSE, sizeof(struct lane_mark));
    g_array_set_clear_func(column->faults, fault_clear);
    g_ptr_array_add(reading->columns, column);
    return column;
}

static bool reading_wants(const struct timeline_reading *reading, const char *variant)
{
    return reading->only == NULL || g_strv_contains((const char *const *)reading->only, variant);
}

static const char *timeline_row(void *context, const struct csv_row *row)
{
    const struct timeline_reading *reading = context;
    struct timeline_point point;
    if (!reading_wants(reading, row->texts[TIMELINE_VARIANT]))
        return NULL;
    memcpy(point.values, &row->numbers[TIMELINE_NUMBERS], ROW_DELIVERED * sizeof *point.values);
    point.values[ROW_DELIVERED] = row_added_number(row, "delivered");
    struct timeline_column *column = column_make(reading, row->texts[TIMELINE_VARIANT]);
    GArray *rows = column->rows;
    double time = point.values[ROW_TIME];
    if (rows->len == 0 ? time != 0 : time <= g_array_index(rows, struct timeline_point, rows->len - 1).values[ROW_TIME])
        return "is not in the order of time, which begins at 0 for each variant";
    g_array_append_val(rows, point);
    return marks_read(column, row);
}

static const char *faults_row(void *context, const struct csv_row *row)
{
    const struct timeline_reading *reading = context;
    if (!reading_wants(reading, row->texts[FAULTS_VARIANT]))
        return NULL;
    struct timeline_column *column = column_find(reading, row->texts[FAULTS_VARIANT]);
    if (column == NULL)
        return "has a variant that timeline.csv does not have";
    struct timeline_fault fault = {.name = g_strdup(row->texts[FAULTS_FAULT]),
                                   .begin = row->numbers[FAULTS_BEGIN],
                                   .end = row->numbers[FAULTS_END]};
    g_array_append_val(column->faults, fault);
    return NULL;
}

static void title_add(GPtrArray *titles, struct json_object *result)
{
    char *title = g_strdup_printf("%s, seed %s", field_text(result, "scenario"), field_text(result, "seed"));
    if (g_ptr_array_find_with_equal_func(titles, title, g_str_equal, NULL))
        g_free(title);
    else
        g_ptr_array_add(titles, title);
}

/* "SCENARIO, seed N" for each result, without duplicates */
static char *timeline_title(const struct results *results)
{
    g_autoptr(GPtrArray) titles = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < results->comparisons->len; i++)
        title_add(titles, results->comparisons->pdata[i]);
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = results->variants->pdata[i];
        if (g_ptr_array_find_with_equal_func(results->directories, variant->directory, g_str_equal, NULL))
            title_add(titles, variant->result);
    }
    g_ptr_array_add(titles, NULL);
    return g_strjoinv("; ", (char **)titles->pdata);
}

/* The horizontal layout, in units of the size of the text. */
struct margins {
    double left, right, gap, span; /* the margins, the distance of the columns, and the width of one */
};

static const char *const axis_words[] = {"messages/s", "latency", "messages"};

/* Without a width, a timeline fills both columns of a paper, or more. A narrow one wraps the names of its lanes. */
static struct margins margins_fit(const struct drawing *drawing, guint columns)
{
    enum { ROOMY = 10 };
    double em = drawing->size.font_px > 0 ? drawing->size.font_px : 8 * 96 / 72.0, lines = 1;
    double width = drawing->size.width_px > 0 ? drawing->size.width_px / em
                                              : fmax(180 / 25.4 * 96 / em, 10 + (ROOMY + 1.2) * columns);
    for (size_t i = 0; i < G_N_ELEMENTS(axis_words); i++) {
        double ems = text_ems(figure_label(drawing, axis_words[i]));
        lines = fmax(lines, ems > 8 ? ceil(ems / 6) : 1);
    }
    struct margins margins = {.left = 5.1 + 1.5 * lines, .right = 1, .gap = 1.2};
    double rest = width - margins.right - margins.gap * (columns - 1), unwrapped = text_ems("delivery outage") + 1;
    margins.left = (rest - unwrapped) / columns >= ROOMY ? fmax(margins.left, unwrapped) : margins.left;
    margins.span = (rest - margins.left) / columns;
    return margins;
}

int figure_timeline(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) columns = g_ptr_array_new_with_free_func(column_free);
    struct timeline_reading reading = {.columns = columns, .only = results->only};
    int status = EXIT_HELD;
    for (guint i = 0; i < results->directories->len && status == EXIT_HELD; i++) {
        reading.directory = results->directories->pdata[i];
        guint first;
        g_ptr_array_find_with_equal_func(results->directories, reading.directory, g_str_equal, &first);
        if (first < i) /* it was given twice */
            continue;
        guint64 format = g_array_index(results->formats, guint64, i);
        status = stored_csv_read(reading.directory, format, &timeline_layout, timeline_row, &reading);
        if (status == EXIT_HELD)
            status = stored_csv_read(reading.directory, format, &faults_layout, faults_row, &reading);
    }
    if (status != EXIT_HELD)
        return status;
    if (columns->len == 0 || columns->len > COLUMNS_MAX) {
        figure_refuse(drawing,
                      "the results have %u variants, but a timeline shows 1 to %d: choose them with --only a,b",
                      columns->len, COLUMNS_MAX);
        return EXIT_USAGE;
    }
    if (margins_fit(drawing, columns->len).span < 6.5) {
        figure_refuse(drawing,
                      "%u variants are too many for this --width: use a larger one, or choose variants with --only "
                      "a,b",
                      columns->len);
        return EXIT_USAGE;
    }
    for (guint i = 0; i < columns->len; i++)
        marks_complete(columns->pdata[i], results);
    g_autofree char *title = timeline_title(results);
    timeline_script(drawing, columns, title);
    g_autofree struct shown_run *runs = g_new0(struct shown_run, results->variants->len + 1);
    bool cut = false;
    for (guint i = 0; i < results->variants->len; i++) {
        runs[i] = shown_run_of(results, variant_at(results, i));
        cut = cut || run_is_cut(variant_at(results, i), "latency.confirm.p99", runs[i].seed);
    }
    if (cut)
        figure_note(drawing, "Latencies after the end of the load may be only lower bounds.");
    shown_runs_tell(drawing, results, runs);
    return EXIT_HELD;
}

/* ---- the script for gnuplot: ranges ---- */

/* Rates above this multiple of the offered rate are cut off, and a note gives the highest one. */
#define BURST_MAX 2

struct ranges {
    double time, time_step, window, offered, rate, latency_min, latency_max, queue;
};

/* Older results do not record deliveries. Their figures show the processed messages instead. */
static double row_delivered(const struct timeline_point *row)
{
    return row->values[isnan(row->values[ROW_DELIVERED]) ? ROW_CONSUMED : ROW_DELIVERED];
}

static double row_served(const struct timeline_point *row)
{
    return fmax(row->values[ROW_CONFIRMED], row_delivered(row));
}

static gboolean row_has_events(const struct timeline_point *row)
{
    const double *values = row->values;
    return values[ROW_OFFERED] > 0 || row_served(row) > 0 || values[ROW_CONSUMED] > 0 || values[ROW_WAITING] > 0;
}

static void ranges_widen(struct ranges *ranges, const struct timeline_point *row)
{
    const double *values = row->values;
    if (row_has_events(row))
        ranges->time = fmax(ranges->time, values[ROW_TIME] + ranges->window);
    ranges->rate = fmax(ranges->rate, fmax(values[ROW_OFFERED], row_served(row)));
    ranges->offered = fmax(ranges->offered, values[ROW_OFFERED]);
    ranges->queue = fmax(ranges->queue, values[ROW_WAITING]);
    if (values[ROW_P50] > 0) {
        ranges->latency_min = fmin(ranges->latency_min, values[ROW_P50]);
        ranges->latency_max = fmax(ranges->latency_max, values[ROW_P99]);
    }
}

/* The distance of about four ticks: 1, 2 or 5 times a power of ten. */
static double tick_step(double length)
{
    double power = pow(10, floor(log10(length / 4))), rest = length / 4 / power;
    return power * (rest <= 1.25 ? 1 : rest <= 2.5 ? 2 : rest <= 6 ? 5 : 10);
}

/* The latency axis covers whole powers of ten. The time axis ends with the last activity or mark. */
static struct ranges figure_ranges(const GPtrArray *columns)
{
    struct ranges ranges = {.window = 1, .rate = 1, .latency_min = INFINITY, .queue = 5};
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        const GArray *rows = column->rows;
        for (guint mark = 0; mark < column->marks->len; mark++)
            ranges.time = fmax(ranges.time, g_array_index(column->marks, struct lane_mark, mark).end);
        if (rows->len > 1)
            ranges.window = g_array_index(rows, struct timeline_point, 1).values[ROW_TIME];
        for (guint row = 0; row < rows->len; row++)
            ranges_widen(&ranges, &g_array_index(rows, struct timeline_point, row));
    }
    if (isinf(ranges.latency_min))
        ranges.latency_min = ranges.latency_max = 1e-3;
    ranges.latency_min = pow(10, floor(log10(ranges.latency_min)));
    ranges.latency_max = pow(10, floor(log10(ranges.latency_max)) + 1);
    ranges.time = fmax(ranges.time, ranges.window);
    for (guint i = 0; i < columns->len; i++) { /* a much later end of the load would leave no room for the rest */
        double load_end = ((const struct timeline_column *)columns->pdata[i])->load_end;
        ranges.time = load_end <= 2 * ranges.time ? fmax(ranges.time, 1.03 * load_end) : ranges.time;
    }
    if (ranges.offered > 0) /* the burst after an outage would flatten everything else */
        ranges.rate = fmin(ranges.rate, BURST_MAX * ranges.offered);
    ranges.time_step = tick_step(ranges.time);
    return ranges;
}

/* ---- data ---- */

static void script_ranges(GString *script, const struct ranges *ranges)
{
    const struct {
        const char *name;
        double value;
    } rows[] = {{"time_max", ranges->time},
                {"time_step", ranges->time_step},
                {"window", ranges->window},
                {"rate_max", ranges->rate},
                {"queue_max", ranges->queue},
                {"latency_min", ranges->latency_min},
                {"latency_max", ranges->latency_max},
                {"rate_step", tick_step(ranges->rate)},
                {"queue_step", tick_step(ranges->queue)}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        g_string_append_printf(script, "%s = ", rows[i].name);
        script_number(script, rows[i].value);
        g_string_append_c(script, '\n');
    }
}

/* The title of a column: the name of the variant, or the name of the directory for a run outside a comparison. If two
 * variants have the same name, both. */
static char *column_name(const GPtrArray *columns, const struct timeline_column *column)
{
    g_autofree char *directory = g_path_get_basename(column->directory);
    guint same = 0, together = 0;
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *other = columns->pdata[i];
        same += strcmp(other->variant, column->variant) == 0;
        together += strcmp(other->directory, column->directory) == 0;
    }
    if (strcmp(column->variant, "base") == 0 && together == 1)
        return g_strdup(directory);
    return same > 1 ? g_strdup_printf("%s: %s", directory, column->variant) : g_strdup(column->variant);
}

/* Marks the rows with the least and the greatest of each value among `count` rows, so no dip or peak is lost. */
static void extremes_mark(const struct timeline_point *rows, guint count, bool *kept)
{
    static const int values[] = {ROW_CONFIRMED, ROW_P99, ROW_WAITING, ROW_DELIVERED};
    for (size_t i = 0; i < G_N_ELEMENTS(values); i++) {
        guint least = 0, most = 0;
        for (guint row = 1; row < count; row++) {
            double value = rows[row].values[values[i]], top = rows[most].values[values[i]];
            least = value < rows[least].values[values[i]] ? row : least;
            most = value > top || isnan(top) ? row : most;
        }
        kept[least] = kept[most] = true;
    }
}

/* Which rows to draw. Free the result with g_free(). */
static bool *rows_choose(const GArray *rows, const struct ranges *ranges, bool coarse)
{
    enum { STRETCHES = 300 };
    bool *kept = g_new0(bool, rows->len + 1);
    guint shown = coarse ? (guint)fmin(rows->len, ranges->time / ranges->window + 2) : rows->len;
    guint stretch = coarse && shown > 4 * STRETCHES ? 1 + shown / STRETCHES : 1;
    for (guint row = 0; row < shown; row += stretch)
        extremes_mark(&g_array_index(rows, struct timeline_point, row), MIN(stretch, shown - row), kept + row);
    return kept;
}

/* Queue lengths are those at the end of a window, so an additional first row holds the value at the start of the
 * run. */
static void script_rows(GString *script, const struct timeline_column *column, const struct ranges *ranges, bool coarse)
{
    static const int shown[] = {ROW_TIME, ROW_OFFERED, ROW_CONFIRMED, ROW_P50, ROW_P99, ROW_WAITING};
    g_autofree bool *kept = rows_choose(column->rows, ranges, coarse);
    script_number(script, -ranges->window);
    g_string_append(script, "NaN NaN NaN NaN 0\n");
    for (guint row = 0; row < column->rows->len; row++) {
        if (!kept[row])
            continue;
        for (size_t i = 0; i < G_N_ELEMENTS(shown); i++)
            script_number(script, g_array_index(column->rows, struct timeline_point, row).values[shown[i]]);
        g_string_append_c(script, '\n');
    }
    g_string_append(script, "\n\n");
}

/* The corners of the area under the rate of deliveries. */
static void script_deliveries(GString *script, const struct timeline_column *column, const struct ranges *ranges,
                              bool coarse)
{
    g_autofree bool *kept = rows_choose(column->rows, ranges, coarse);
    double before = 0, end = 0;
    g_string_append(script, "0 0\n");
    for (guint row = 0; row <= column->rows->len; row++) {
        const struct timeline_point *point = &g_array_index(column->rows, struct timeline_point, row);
        bool last = row == column->rows->len;
        if (!last && !kept[row])
            continue;
        double time = last ? end : point->values[ROW_TIME], rate = last ? 0 : fmin(row_delivered(point), ranges->rate);
        for (int corner = 0; corner < 2 && (last || rate != before); corner++) {
            script_number(script, fmin(time, ranges->time));
            script_number(script, corner == 0 ? before : rate);
            g_string_append_c(script, '\n');
        }
        before = rate;
        end = time + ranges->window;
    }
    g_string_append(script, "\n\n");
}

/* The rates of a column above the end of the axis. Returns the highest one, or 0. The first row is invisible; gnuplot
 * does not accept an empty data set. */
static double script_peaks(GString *script, const struct timeline_column *column, const struct ranges *ranges,
                           bool coarse)
{
    g_autofree bool *kept = rows_choose(column->rows, ranges, coarse);
    double highest = 0;
    g_string_append(script, "-9 0\n");
    for (guint row = 0; row < column->rows->len; row++) {
        const struct timeline_point *point = &g_array_index(column->rows, struct timeline_point, row);
        if (!kept[row] || !(row_served(point) > ranges->rate))
            continue;
        script_number(script, point->values[ROW_TIME]);
        script_number(script, row_served(point));
        g_string_append_c(script, '\n');
        highest = fmax(highest, row_served(point));
    }
    g_string_append(script, "\n\n");
    return highest;
}

/* ---- faults ---- */

enum { FAULT_LINES = 8 };

/* A fault without duration is drawn as a thin bar. */
static double fault_end(const struct timeline_fault *fault, double time_max)
{
    return fmin(time_max, fmax(fault->end, fault->begin + time_max / 300));
}

/* The end of the period in which this fault and the later ones that overlap it are active. */
static double period_end(const GArray *faults, guint first, double time_max)
{
    const struct timeline_fault *all = &g_array_index(faults, struct timeline_fault, 0);
    double end = fault_end(&all[first], time_max);
    for (guint i = first + 1; i < faults->len && all[i].begin < end; i++)
        end = fmax(end, fault_end(&all[i], time_max));
    return end;
}

static int fault_order(gconstpointer left, gconstpointer right)
{
    double one = ((const struct timeline_fault *)left)->begin, other = ((const struct timeline_fault *)right)->begin;
    return (one > other) - (one < other);
}

/* Each name has a line of its own for its bars. `panel` is the width of the panel, relative to the size of the text.
 * The first row is invisible; gnuplot does not accept an empty data set. Returns the number of lines, and adds the
 * faults whose name has no room to `unnamed`. */
static guint script_faults(struct drawing *drawing, const struct timeline_column *column, double time_max, double panel,
                           GPtrArray *unnamed)
{
    GString *script = drawing->script;
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    double shaded = -INFINITY;
    g_array_sort(column->faults, fault_order);
    g_string_append(script, "\"\" -9 -9 -1 -9\n");
    for (guint i = 0; i < column->faults->len; i++) {
        const struct timeline_fault *fault = &g_array_index(column->faults, struct timeline_fault, i);
        const char *name = figure_label(drawing, fault->name);
        guint known = names->len, line = text_index(names, fault->name);
        bool fits = line < FAULT_LINES && text_ems(name) + 0.5 <= panel, opens = fault->begin >= shaded;
        g_autofree char *begin = value_words(MEASURE_SECONDS, fault->begin);
        g_autofree char *told = g_strdup_printf("%s at %s", name, begin);
        if (line == known && !fits)
            text_index(unnamed, told);
        shaded = opens ? period_end(column->faults, i, time_max) : shaded;
        script_text(script, line == known && fits ? name : "");
        g_string_append_c(script, ' ');
        script_number(script, fault->begin);
        script_number(script, fault_end(fault, time_max));
        script_number(script, line < FAULT_LINES ? (double)line : -1);
        script_number(script, opens ? shaded : fault->begin);
        g_string_append_c(script, '\n');
    }
    g_string_append(script, "\n\n");
    return MIN(names->len, FAULT_LINES);
}

/* ---- the whole script ---- */

/* The rows of timeline.csv, for the CSV file of the figure. */
static void table_points(GString *table, const GPtrArray *columns)
{
    g_string_append(table, "variant,time,offered,confirmed,consumed,confirm_p50,confirm_p99,queue_length");
    bool marks = false; /* older results keep their columns */
    for (guint i = 0; i < columns->len; i++)
        marks = marks || !((const struct timeline_column *)columns->pdata[i])->older;
    if (marks)
        marks_table_head(g_string_append(table, ",delivered"));
    g_string_append_c(table, '\n');
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        const struct timeline_point *rows = &g_array_index(column->rows, struct timeline_point, 0);
        guint next_mark = 0;
        for (guint row = 0; row < column->rows->len; row++) {
            csv_append(table, column->variant);
            for (guint value = 0; value < (marks ? ROW_VALUES : ROW_DELIVERED); value++) {
                double number = rows[row].values[value];
                char digits[G_ASCII_DTOSTR_BUF_SIZE];
                g_string_append_printf(table, ",%s",
                                       isnan(number) ? "" : g_ascii_formatd(digits, sizeof digits, "%.9g", number));
            }
            double end = row + 1 < column->rows->len ? rows[row + 1].values[ROW_TIME] : INFINITY;
            if (marks)
                marks_table_row(table, column, end, &next_mark);
            g_string_append_c(table, '\n');
        }
    }
}

static void script_margins(struct drawing *drawing, const GPtrArray *columns, const struct margins *margins)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free), labels = g_ptr_array_new();
    for (guint i = 0; i < columns->len; i++)
        g_ptr_array_add(names, column_name(columns, columns->pdata[i]));
    for (size_t i = 0; i < G_N_ELEMENTS(axis_words); i++)
        g_ptr_array_add(labels, (char *)(guintptr)axis_words[i]);
    script_names(drawing, "names", names);
    script_names(drawing, "labels", labels);
    script_take(drawing->script, "x_text", axis_label(drawing, 'x', figure_label(drawing, "time"), "s"));
    script_number(g_string_append(drawing->script, "columns = names_count; left = em * "), margins->left);
    script_number(g_string_append(drawing->script, "; right = em * "), margins->right);
    script_number(g_string_append(drawing->script, "; gap = em * "), margins->gap);
    script_number(g_string_append(drawing->script, "; span = em * "), margins->span);
    g_string_append_c(drawing->script, '\n');
}

void timeline_script(struct drawing *drawing, const GPtrArray *columns, const char *title)
{
    GString *script = drawing->script;
    struct ranges ranges = figure_ranges(columns);
    guint count = columns->len;
    struct margins margins = margins_fit(drawing, count);
    g_autoptr(GPtrArray) unnamed = g_ptr_array_new_with_free_func(g_free);
    script_margins(drawing, columns, &margins);
    if (drawing->size.width_px == 0) /* with a width, it is meant for a page that has a caption */
        script_string(g_string_append(script, "title = "), title);
    script_ranges(script, &ranges);
    g_string_append(script, "$rows << END_OF_DATA\n");
    for (guint i = 0; i < count; i++)
        script_rows(script, columns->pdata[i], &ranges, drawing->coarse);
    g_string_append(script, "END_OF_DATA\n$deliveries << END_OF_DATA\n");
    for (guint i = 0; i < count; i++)
        script_deliveries(script, columns->pdata[i], &ranges, drawing->coarse);
    g_string_append(script, "END_OF_DATA\n$peaks << END_OF_DATA\n");
    double peak = 0;
    for (guint i = 0; i < count; i++)
        peak = fmax(peak, script_peaks(script, columns->pdata[i], &ranges, drawing->coarse));
    g_string_append_printf(script, "END_OF_DATA\nrates_cut = %d\n", peak > 0);
    if (peak > 0)
        figure_note(drawing, "Triangles mark rates above the axis, up to %.0f/s.", peak);
    g_string_append(script, "$faults << END_OF_DATA\n");
    guint name_lines = 0;
    for (guint i = 0; i < count; i++) {
        guint lines = script_faults(drawing, columns->pdata[i], ranges.time, margins.span, unnamed);
        name_lines = MAX(name_lines, lines);
    }
    g_string_append_printf(script, "END_OF_DATA\nname_lines = %u\n", name_lines);
    g_autofree char *list = list_words(unnamed);
    if (unnamed->len > 0)
        figure_note(drawing, "Faults without a label: %s.", list);
    marks_script(drawing, columns, ranges.time, ranges.time / margins.span);
    table_points(drawing->table, columns);
}
