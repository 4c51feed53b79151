/* The figure of runs over time. It reads the windows and the faults of each variant; timeline_lanes.c draws the lanes
 * at the top, and timeline_curves.c the panels below them. */
#include "analysis/figure/main_measures.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/result/result.h"
#include "analysis/text/numbers.h"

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
    const struct drawing *drawing;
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
    point.values[ROW_COMPLETION_P50] = row_added_number(row, "completion_p50");
    point.values[ROW_COMPLETION_P99] = row_added_number(row, "completion_p99");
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
    fault_label_learn(reading->drawing, row);
    return NULL;
}

/* The name of a variant, or the name of the directory for a run outside a comparison. If two variants have the same
 * name, both. */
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

static void cells_write(GString *table, const struct timeline_point *row, guint first, guint last)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    for (guint value = first; value <= last; value++)
        g_string_append_printf(table, ",%s", isnan(row->values[value]) ? "" : number_text(row->values[value], digits));
}

/* The rows of timeline.csv, for the CSV file of the figure. */
static void table_points(GString *table, const GPtrArray *columns)
{
    g_string_append(table, "variant,time,offered,confirmed,consumed,confirm_p50,confirm_p99,queue_length,delivered");
    marks_table_head(table);
    g_string_append(table, ",completion_p50,completion_p99\n");
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        const struct timeline_point *rows = &g_array_index(column->rows, struct timeline_point, 0);
        guint next_mark = 0;
        for (guint row = 0; row < column->rows->len; row++) {
            csv_append(table, column->variant);
            cells_write(table, &rows[row], ROW_TIME, ROW_DELIVERED);
            double end = row + 1 < column->rows->len ? rows[row + 1].values[ROW_TIME] : INFINITY;
            marks_table_row(table, column, end, &next_mark);
            cells_write(table, &rows[row], ROW_COMPLETION_P50, ROW_COMPLETION_P99);
            g_string_append_c(table, '\n');
        }
    }
}

int figure_timeline(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) columns = g_ptr_array_new_with_free_func(column_free);
    struct timeline_reading reading = {.drawing = drawing, .columns = columns, .only = results->only};
    int status = EXIT_HELD;
    for (guint i = 0; i < results->directories->len && status == EXIT_HELD; i++) {
        reading.directory = results->directories->pdata[i];
        guint first;
        g_ptr_array_find_with_equal_func(results->directories, reading.directory, g_str_equal, &first);
        if (first < i) /* it was given twice */
            continue;
        guint64 format = g_array_index(results->formats, guint64, i);
        struct csv_layout timeline = timeline_layout, faults = faults_layout;
        if (directory_has(reading.directory, TYPICAL_TIMELINE_FILE)) {
            timeline.file = TYPICAL_TIMELINE_FILE;
            faults.file = TYPICAL_FAULTS_FILE;
        }
        status = stored_csv_read(reading.directory, format, &timeline, timeline_row, &reading);
        if (status == EXIT_HELD)
            status = stored_csv_read(reading.directory, format, &faults, faults_row, &reading);
    }
    if (status != EXIT_HELD)
        return status;
    if (columns->len == 0 || columns->len > COLUMNS_MAX) {
        figure_refuse(drawing,
                      "the results have %u variants, but a timeline shows 1 to %d: choose them with --only a,b",
                      columns->len, COLUMNS_MAX);
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < columns->len; i++) {
        marks_complete(columns->pdata[i], results);
        g_ptr_array_add(names, column_name(columns, columns->pdata[i]));
    }
    g_autoptr(GArray) limits = limits_read(results);
    script_styles(drawing, results, names);
    g_autofree struct shown_run *runs = g_new0(struct shown_run, results->variants->len + 1);
    for (guint i = 0; i < results->variants->len; i++)
        runs[i] = shown_run_typical(results, variant_at(results, i));
    shown_runs_report(drawing, results, runs);
    table_points(drawing->table, columns);
    for (guint i = 0; i < columns->len; i++)
        marks_include_failing_work(columns->pdata[i]);
    timeline_script(drawing, columns, names, limits);
    limits_note(drawing, limits);
    return EXIT_HELD;
}
