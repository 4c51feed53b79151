/* Builds the tables with a row for each failure and a column for each variant (report_matrix.h). */
#include "analysis/report/matrix/report_matrix.h"

struct page_table *matrix_table_add(struct report *report, const struct fault_matrix *matrix, const char *caption,
                                    const char *const *heads)
{
    struct page_table *table = report_table(report, caption, "");
    table->whole = true;
    for (; *heads != NULL; heads++)
        column_add(table, 'k', *heads);
    for (guint variant = 0; variant < matrix->variants; variant++) {
        g_autofree char *remark = matrix_variant_remark(matrix, variant);
        g_autofree char *head = g_strconcat(matrix_variant(matrix, variant), *remark != '\0' ? "\n" : "", remark, NULL);
        column_add(table, 'n', head);
    }
    cell_tone(table, TONE_NONE);
    cell_open_to(table, NULL);
    return table;
}

/* A line below the row of a real broker. */
static void predictions_add(struct page_table *table, const struct fault_matrix *matrix, guint set)
{
    bool any = false;
    for (guint variant = 0; variant < matrix->variants; variant++)
        any |= field(matrix_cell(matrix, set, variant), "prediction") != NULL;
    if (!any)
        return;
    cell_add(table, "  simulated");
    for (guint variant = 0; variant < matrix->variants; variant++)
        cell_take(table, matrix_prediction_words(matrix, set, variant));
    cell_take(table, matrix_prediction_reason(matrix, set));
}

void matrix_cells_add(const struct subject *subject, const struct fault_matrix *matrix)
{
    const char *title = matrix_wait_title(matrix);
    g_autofree char *runs = matrix_runs_words(matrix);
    g_autofree char *caption = g_strdup_printf("%s in each failure, in seconds, as the mean of %s.", title, runs);
    g_autofree char *head = g_strdup_printf("%s\nin seconds, mean of the runs", title);
    struct page_table *table = matrix_table_add(subject->report, matrix, caption, (const char *[]){head, NULL});
    column_add(table, 't', "why");
    for (guint set = 0; set < matrix->sets; set++) {
        cell_take(table, matrix_set_words(matrix, set));
        for (guint variant = 0; variant < matrix->variants; variant++) {
            cell_take(table, matrix_cell_words(matrix, set, variant));
            cell_tone(table, (enum grid_tone)(TONE_SHADES + (int)matrix_cell_shade(matrix, set, variant)));
            cell_open_to(table, matrix_cell_details(subject, matrix, set, variant));
        }
        cell_take(table, matrix_row_reason(matrix, set));
        predictions_add(table, matrix, set);
    }
    g_autofree char *harms = matrix_harm_lines(matrix), *legend = matrix_legend(matrix);
    g_autofree char *note = g_strchomp(g_strconcat(harms, legend, NULL));
    if (*note != '\0')
        report_add(subject->report, BLOCK_NOTE, "%s", note);
}

void matrix_measure_add(struct report *report, const struct results *results, const char *path, const char *name)
{
    const struct fault_matrix matrix = fault_matrix_read(results->trees->pdata[0]);
    g_autofree char *runs = matrix_runs_words(&matrix);
    g_autofree char *caption = g_strdup_printf("%s in each failure, from %s.", name, runs);
    *caption = g_ascii_toupper(*caption);
    struct page_table *table = matrix_table_add(report, &matrix, caption, (const char *[]){name, NULL});
    for (guint set = 0; set < matrix.sets; set++) {
        cell_take(table, matrix_set_words(&matrix, set));
        for (guint variant = 0; variant < matrix.variants; variant++) {
            struct json_object *point = matrix_point(&matrix, set, variant);
            struct interval value = matrix_measured(&matrix, results, set, variant, path);
            g_autofree char *number = matrix_number_words(point, measure_unit_at(path), value);
            g_autofree char *verdict = matrix_verdict_words(&matrix, set, variant);
            const char *between = *verdict != '\0' ? "\n" : "";
            cell_take(table, point != NULL ? g_strconcat(number, between, verdict, NULL) : g_strdup(verdict));
        }
    }
}
