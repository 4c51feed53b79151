/* The numbers in the scripts of figures: names of faults in a timeline, and ticks of an axis. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include <string.h>

#include "analysis/figure/door.h"

#define LIVELY_S 30 /* the visible time */

/* A figure with one column, events until the end, and these faults. */
static GPtrArray *columns_with(struct timeline_column *column, const struct timeline_fault *faults, guint count)
{
    struct timeline_point row = {{[ROW_TIME] = LIVELY_S - 1, [ROW_OFFERED] = 200}};
    static char directory[] = "out/x", variant[] = "base";
    *column = (struct timeline_column){.directory = directory, .variant = variant};
    column->rows = g_array_new(FALSE, FALSE, sizeof row);
    g_array_append_val(column->rows, row);
    column->faults = g_array_new(FALSE, FALSE, sizeof *faults);
    column->marks = g_array_new(FALSE, FALSE, sizeof(struct lane_mark));
    if (count > 0)
        g_array_append_vals(column->faults, faults, count);
    GPtrArray *columns = g_ptr_array_new();
    g_ptr_array_add(columns, column);
    return columns;
}

/* The lines of the script that contain the faults. */
static char *faults_told(const GPtrArray *columns)
{
    g_autoptr(GString) caption = g_string_new(NULL);
    struct drawing drawing = {
        .size.width_px = 470, .script = g_string_new(NULL), .table = g_string_new(NULL), .caption = caption};
    timeline_script(&drawing, columns, "title");
    const char *begin = strstr(drawing.script->str, "$faults << END_OF_DATA\n\"\" -9 -9 -1 -9\n");
    assert_non_null(begin);
    begin = strstr(begin, "-1 -9\n") + strlen("-1 -9\n");
    char *lines = g_strndup(begin, (gsize)(strstr(begin, "\n\n") + 1 - begin));
    g_string_free(drawing.script, TRUE);
    g_string_free(drawing.table, TRUE);
    return lines;
}

static void told(const struct timeline_fault *faults, guint count, const char *expected)
{
    struct timeline_column column;
    GPtrArray *columns = columns_with(&column, faults, count);
    char *text = faults_told(columns);
    assert_string_equal(text, expected);
    g_free(text);
    g_ptr_array_unref(columns);
    g_array_unref(column.rows);
    g_array_unref(column.faults);
    g_array_unref(column.marks);
}

static void each_fault_has_a_line_of_its_own(void **state)
{
    (void)state;
    told((struct timeline_fault[]){{(char[]){"kill"}, 10, 12}, {(char[]){"at-the-end"}, 28, 29}}, 2,
         "\"kill\" 10 12 0 12 \n\"at-the-end\" 28 29 1 29 \n");
}

static void faults_that_overlap_share_one_shade(void **state)
{
    (void)state;
    char first[] = "first", second[] = "second", third[] = "third";
    told((struct timeline_fault[]){{first, 10, 12}, {second, 11, 14}, {third, 20, 21}}, 3,
         "\"first\" 10 12 0 14 \n\"second\" 11 14 1 11 \n\"third\" 20 21 2 21 \n");
}

static void a_fault_that_repeats_keeps_its_line_and_is_named_once(void **state)
{
    (void)state;
    char again[] = "again", other[] = "other";
    told(
        (struct timeline_fault[]){
            {again, 10, 12}, {again, 11, 12}, {again, 12, 13}, {again, 12.5, 13}, {other, 12.5, 13}},
        5,
        "\"again\" 10 12 0 12 \n\"\" 11 12 0 11 \n\"\" 12 13 0 13 \n\"\" 12.5 13 0 12.5 \n\"other\" 12.5 13 1 12.5 \n");
}

static void a_burst_after_an_outage_does_not_flatten_the_rates(void **state)
{
    (void)state;
    struct timeline_column column;
    GPtrArray *columns = columns_with(&column, NULL, 0);
    struct timeline_point burst = {{[ROW_TIME] = 12, [ROW_OFFERED] = 200, [ROW_CONFIRMED] = 50000}};
    struct timeline_point lower = {{[ROW_TIME] = 13, [ROW_OFFERED] = 200, [ROW_DELIVERED] = 450}};
    g_array_append_val(column.rows, burst);
    g_array_append_val(column.rows, lower);
    g_autoptr(GString) caption = g_string_new(NULL);
    struct drawing drawing = {.script = g_string_new(NULL), .table = g_string_new(NULL), .caption = caption};
    timeline_script(&drawing, columns, "title");
    assert_non_null(strstr(drawing.script->str, "\nrate_max = 400 \n"));
    assert_non_null(strstr(drawing.script->str, "$peaks << END_OF_DATA\n-9 0\n12 50000 \n13 450 \n"));
    assert_non_null(strstr(drawing.script->str, "up to 50000/s"));
    g_string_free(drawing.script, TRUE);
    g_string_free(drawing.table, TRUE);
    g_ptr_array_unref(columns);
    g_array_unref(column.rows);
    g_array_unref(column.faults);
    g_array_unref(column.marks);
}

/* The commands for an axis with these values. */
static char *axis_told(enum measure_unit unit, const double *values, size_t count)
{
    struct axis axis = {.unit = unit};
    for (size_t i = 0; i < count; i++)
        axis_value(&axis, values[i]);
    GString *script = g_string_new(NULL);
    script_axis(script, 'y', &axis);
    return g_string_free(script, FALSE);
}

static void similar_values_have_a_linear_axis_from_zero(void **state)
{
    (void)state;
    char *text = axis_told(MEASURE_SECONDS, (double[]){0.19, 0.2}, 2);
    assert_non_null(strstr(text, "to_y(v) = v;"));
    assert_non_null(strstr(text, "tick_y(\"0\", to_y(0)) to_y(0), tick_y(\"50\", to_y(0.05)) to_y(0.05), "));
    g_free(text);
}

static void values_that_differ_much_have_a_logarithmic_axis(void **state)
{
    (void)state;
    char *text = axis_told(MEASURE_SECONDS, (double[]){0.0005, 2}, 2);
    assert_non_null(strstr(text, "to_y(v) = v > 0 ? log10(v) : NaN;"));
    assert_non_null(strstr(text, "tick_y(\"100 ms\", to_y(0.1))"));
    g_free(text);
}

static void a_logarithmic_axis_with_zero_is_linear_around_it(void **state)
{
    (void)state;
    char *text = axis_told(MEASURE_COUNT, (double[]){0, 3, 4000}, 3);
    assert_non_null(strstr(text, "to_y(v) = asinh(1.0 * v / 1);"));
    assert_non_null(strstr(text, "tick_y(\"0\", to_y(0)) to_y(0), tick_y(\"1\", to_y(1))"));
    g_free(text);
}

static void words_are(char *words, const char *expected)
{
    assert_string_equal(words, expected);
    g_free(words);
}

static void paths_become_words(void **state)
{
    (void)state;
    struct drawing drawing = {0};
    const char *const varied[] = {"queues.a.ship.every", "producers.web.rate", "producers.app.rate", NULL};
    words_are(setting_words(&drawing, varied, 0), "interval of replication");
    words_are(setting_words(&drawing, varied, 2), "publish rate of app");
    words_are(measure_words(&drawing, "throughput.consumed"), "consumed messages per second");
    words_are(measure_words(&drawing, "queues.\"a.b\".latency.confirm.p999"), "confirm latency, p99.9: a.b");
}

static void a_label_keeps_the_unit_of_its_axis(void **state)
{
    (void)state;
    struct drawing drawing = {.texts = figure_texts_new()};
    struct axis axis = {.unit = MEASURE_SECONDS};
    axis_value(&axis, 0.005);
    figure_label_add(drawing.texts, "confirm.p50", "Wait");
    figure_label_add(drawing.texts, "confirm.p99", "Tail [ms]");
    words_are(measure_title(&drawing, 0, "latency.confirm.p50", &axis), "Wait (ms)");
    words_are(measure_title(&drawing, 0, "latency.confirm.p99", &axis), "Tail [ms]");
    figure_texts_free(drawing.texts);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_fault_has_a_line_of_its_own),
        cmocka_unit_test(faults_that_overlap_share_one_shade),
        cmocka_unit_test(a_fault_that_repeats_keeps_its_line_and_is_named_once),
        cmocka_unit_test(a_burst_after_an_outage_does_not_flatten_the_rates),
        cmocka_unit_test(similar_values_have_a_linear_axis_from_zero),
        cmocka_unit_test(values_that_differ_much_have_a_logarithmic_axis),
        cmocka_unit_test(a_logarithmic_axis_with_zero_is_linear_around_it),
        cmocka_unit_test(paths_become_words),
        cmocka_unit_test(a_label_keeps_the_unit_of_its_axis),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
