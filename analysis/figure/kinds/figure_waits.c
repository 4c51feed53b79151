/* The default plot of a table of failures. One half shows a single run of the main failure, with a dot for each job.
 * The other half shows the longest wait in every failure, as the mean and the range of the runs. */
#include <math.h>

#include "analysis/figure/kinds/figure_matrix.h"

struct picture {
    struct drawing *drawing;
    const struct fault_matrix *matrix;
    const GArray *columns;
    struct axis sent, waits, longest;
    GPtrArray *variants; /* their names, in the order of `columns` */
};

/* ---- one failure ---- */

enum { WAITS_VARIANT, WAITS_SENT, WAITS_WAIT, WAITS_LOST };
static const struct csv_layout waits_layout = {
    .file = WAITS_FILE,
    .columns = {{"variant", CSV_TEXT}, {"sent", CSV_NUMBER}, {"wait", CSV_NUMBER}, {"lost", CSV_NUMBER}},
};

static const char *job_read(void *context, const struct csv_row *row)
{
    struct picture *picture = context;
    guint column;
    if (!g_ptr_array_find_with_equal_func(picture->variants, row->texts[WAITS_VARIANT], g_str_equal, &column))
        return NULL;
    table_position(picture->drawing, column + 1);
    for (guint i = WAITS_SENT; i <= WAITS_LOST; i++)
        script_number(picture->drawing->script, row->numbers[i]);
    g_string_append_c(picture->drawing->script, '\n');
    axis_value(&picture->sent, row->numbers[WAITS_SENT]);
    axis_value(&picture->waits, row->numbers[WAITS_WAIT]);
    return NULL;
}

static void axis_write(struct drawing *drawing, const char *name, char letter, const char *words, struct axis *axis)
{
    g_autofree char *title = g_strconcat(name, "_title", NULL);
    script_take(drawing->script, title, axis_title(drawing, 0, figure_label(drawing, words), axis));
    g_string_append_printf(drawing->script, "%s_axis = ", name);
    script_axis(drawing->script, letter, axis);
}

/* A table on a real broker has no example. Returns the exit status. */
static int example_write(struct picture *picture, const struct results *results)
{
    struct drawing *drawing = picture->drawing;
    const struct fault_matrix *matrix = picture->matrix;
    struct json_object *example = field(matrix->result, "matrix.example");
    guint set = 0;
    while (set < matrix->sets && !field_is(example, "fault_set", matrix_set_name(matrix, set)))
        set++;
    int status = EXIT_HELD;
    g_string_append(drawing->script, "$jobs << END_OF_DATA\n");
    if (set < matrix->sets)
        status = stored_csv_read(results->directories->pdata[0], stored_json_format(matrix->result), &waits_layout,
                                 job_read, picture);
    table_end(drawing);
    g_string_append_printf(drawing->script, "has_example = %d\n", picture->sent.values);
    if (!picture->sent.values)
        return status;
    script_take(drawing->script, "example_title",
                g_strconcat("One failure: ", matrix_row_label(drawing, matrix, set), NULL));
    g_string_append(drawing->script, "fault_begin = ");
    script_number(drawing->script, fmax(field_number(example, "begin"), 0));
    g_string_append(drawing->script, "\nfault_end = ");
    script_number(drawing->script, fmin(field_number(example, "end"), picture->sent.most));
    g_string_append_c(drawing->script, '\n');
    axis_write(drawing, "sent", 'x', "time at which the job was sent", &picture->sent);
    axis_write(drawing, "wait", 'y', "wait", &picture->waits);
    figure_method(drawing, "Each dot is a job of seed %s, and the failure lasts for the grey period.",
                  field_text(example, "seed"));
    return status;
}

/* ---- all failures ---- */

static void cell_write(struct picture *picture, guint set, guint column, GPtrArray *remarks)
{
    const struct fault_matrix *matrix = picture->matrix;
    guint variant = g_array_index(picture->columns, guint, column);
    struct cell_reading reading = matrix_reading(matrix, set, variant);
    struct json_object *value = matrix_value(matrix, set, variant, MATRIX_WAIT);
    double mean_s = matrix_estimate(matrix, set, variant, MATRIX_WAIT).centre;
    double numbers[] = {mean_s, fmin(field_number(value, "least"), mean_s), fmax(field_number(value, "most"), mean_s),
                        !reading_is_time(reading) || matrix_outcome(matrix, set, variant) == OUTCOME_FAILED};
    table_position(picture->drawing, set + 1);
    table_position(picture->drawing, column + 1);
    for (size_t i = 0; i < G_N_ELEMENTS(numbers); i++)
        script_number(picture->drawing->script, numbers[i]);
    g_string_append_c(picture->drawing->script, '\n');
    axis_value(&picture->longest, mean_s);
    axis_value(&picture->longest, numbers[2]);

    GString *remark = g_string_new(NULL);
    g_autofree char *words = matrix_reading_words(reading), *verdict = matrix_verdict_words(matrix, set, variant);
    if (reading.measure != MATRIX_WAIT || estimate_is_bound(reading.value))
        g_string_append_printf(remark, "%s%s ", words, reading_is_time(reading) ? " s" : "");
    if (matrix_outcome(matrix, set, variant) >= OUTCOME_FAILED)
        g_string_append(remark, outcome_rows[OUTCOME_FAILED].shown);
    else if (matrix_outcome(matrix, set, variant) != OUTCOME_HELD)
        g_string_append(remark, verdict);
    g_ptr_array_add(remarks, g_strchomp(g_string_free(remark, FALSE)));
}

static void failures_write(struct picture *picture)
{
    struct drawing *drawing = picture->drawing, unlabelled = {.script = drawing->script};
    const struct fault_matrix *matrix = picture->matrix;
    g_autoptr(GPtrArray) rows = g_ptr_array_new(), remarks = g_ptr_array_new_with_free_func(g_free);
    g_string_append(drawing->script, "$longest << END_OF_DATA\n");
    for (guint set = 0; set < matrix->sets; set++) {
        g_ptr_array_add(rows, (char *)matrix_row_label(drawing, matrix, set));
        for (guint column = 0; column < picture->columns->len; column++)
            cell_write(picture, set, column, remarks);
    }
    table_end(drawing);
    script_names(&unlabelled, "row", rows);
    script_names(&unlabelled, "remark", remarks);
    axis_write(drawing, "longest", 'x', matrix_has_waits(matrix) ? "longest wait" : "slowest job", &picture->longest);
    g_autofree char *runs = matrix_runs_words(matrix);
    script_take(drawing->script, "failures_title",
                g_strconcat("All failures: mean", matrix_has_waits(matrix) ? " and range" : "", " of ", runs, NULL));
}

int figure_waits(struct drawing *drawing, const struct results *results)
{
    if (drawing->measures != NULL) {
        drawing->layout = "matrix";
        return figure_matrix(drawing, results);
    }
    const struct fault_matrix matrix = fault_matrix_read(results->trees->pdata[0]);
    g_autoptr(GArray) columns = matrix_columns(drawing, results, &matrix);
    if (columns == NULL)
        return EXIT_USAGE;
    g_autoptr(GPtrArray) variants = g_ptr_array_new();
    for (guint i = 0; i < columns->len; i++)
        g_ptr_array_add(variants, (char *)matrix_variant(&matrix, g_array_index(columns, guint, i)));
    const struct axis seconds = {.unit = MEASURE_SECONDS, .ticks = 5, .linear = true};
    struct picture picture = {drawing, &matrix, columns, seconds, seconds, seconds, variants};
    picture.waits.ticks = 3;
    matrix_data_write(drawing, &matrix, columns);
    script_names(drawing, "entry", variants);
    script_styles(drawing, results, variants);
    int status = example_write(&picture, results);
    failures_write(&picture);
    if (drawing->size.width_px == 0)
        drawing->size.width_px = FULL_WIDTH_PX;
    g_autofree char *designs = matrix_designs_words(&matrix);
    if (*designs != '\0')
        figure_note(drawing, "%s", designs);
    g_autofree char *lacking = matrix_lacking_words(&matrix);
    if (lacking != NULL)
        figure_note(drawing, "%c%s.", g_ascii_toupper(*lacking), lacking + 1);
    matrix_notes_add(drawing, &matrix);
    return status;
}
