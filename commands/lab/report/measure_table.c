/* Builds the table of the measures that the user chooses with `crashq report --measure`. It has a row for each compared
 * configuration and a column for each measure, and replaces all of the report but its conclusion. */
#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/text/numbers.h"
#include "commands/lab/report/report.h"

/* A sweep of a single variant has no column for its name. */
static guint first_parameter(const struct results *results)
{
    g_autoptr(GPtrArray) variants = parameter_values(results, 0);
    return variants->len == 1 && results->varied[1] != NULL;
}

static void table_fill(struct page_table *table, const struct drawing *drawing, const struct results *results)
{
    guint first = results->varied != NULL ? first_parameter(results) : 0;
    guint end = results->varied != NULL ? g_strv_length(results->varied) : 1;
    for (guint i = first; i < end; i++)
        column_add(table, 'k', i == 0 ? "variant" : results->varied[i]);
    for (GStrv path = drawing->measures; *path != NULL; path++) {
        g_autofree char *head = measure_head(drawing, *path);
        column_add(table, 'n', head);
    }
    guint rows = results->variants->len, measures = g_strv_length(drawing->measures);
    g_autofree struct interval *values = g_new(struct interval, (size_t)measures * rows);
    for (guint i = 0; i < measures * rows; i++)
        values[i] = result_interval(variant_at(results, i % rows), drawing->measures[i / rows]);
    for (guint row = 0; row < rows; row++) {
        const struct result_variant *variant = variant_at(results, row);
        for (guint i = first; i < end; i++)
            cell_add(table, variant->texts != NULL ? variant->texts[i] : variant->name);
        for (guint i = 0; i < measures; i++)
            cell_take(table,
                      interval_cell_among(measure_unit_at(drawing->measures[i]), &values[(size_t)i * rows], rows, row));
    }
}

/* NULL: the results have all of these measures. */
static const char *measure_lacking(const struct results *results, GStrv paths)
{
    for (; *paths != NULL; paths++) {
        bool having = false;
        for (guint i = 0; i < results->variants->len; i++)
            having = having || g_hash_table_contains(variant_at(results, i)->measures, *paths);
        if (!having)
            return *paths;
    }
    return NULL;
}

/* Keeps the conclusion, and the table of `scorecards` unless that is NULL. */
static void blocks_drop(struct report *report, const GArray *scorecards)
{
    for (guint i = report->blocks->len; i-- > 0;) {
        const struct page_block *block = report->blocks->pdata[i];
        bool chosen = scorecards != NULL && block->kind == BLOCK_TABLE && block->table.scorecards == scorecards;
        if (block->kind != BLOCK_ANSWER && !block_is_reason(block) && !chosen)
            g_ptr_array_remove_index(report->blocks, i);
    }
}

static void table_add(struct report *report, struct drawing *drawing, const struct results *results)
{
    g_autoptr(GString) caption = drawing->caption = g_string_new("Selected measures. ");
    means_caption(drawing, results, (const char **)drawing->measures, g_strv_length(drawing->measures));
    table_fill(report_table(report, caption->str, ""), drawing, results);
    report_last(report)->counts_runs = results_seeds(results) > 1;
    if (results_seeds(results) > 1)
        report_add(report, BLOCK_NOTE,
                   "Counts are per run. An interval is left out if its ends are equal, and for a median of fewer "
                   "than 6 runs.");
}

/* A table of failures keeps its rows and columns, so each measure gets a table of its own. */
static void tables_add(struct report *report, const char *directory, const struct results *results, GStrv paths)
{
    struct drawing drawing = {.texts = figure_texts_new(), .measures = paths};
    figure_texts_read(drawing.texts, directory);
    blocks_drop(report, NULL);
    if (report->matrix == NULL)
        table_add(report, &drawing, results);
    for (; report->matrix != NULL && *paths != NULL; paths++) {
        g_autofree char *name = measure_words(&drawing, *paths);
        matrix_measure_add(report, results, *paths, name);
    }
    figure_texts_free(drawing.texts);
}

int report_keep_measures(struct report *report, const char *directory, const char *written)
{
    if (g_str_equal(written, "scorecard") && report_scorecards(report) != NULL) {
        blocks_drop(report, report_scorecards(report));
        return EXIT_HELD;
    }
    int status = EXIT_USAGE;
    g_autoptr(GPtrArray) directories = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(directories, g_strdup(directory));
    struct results *results = results_read(directories, NULL, &status);
    if (results == NULL)
        return status;
    g_auto(GStrv) paths = figure_measures_of(written, results);
    const char *lacking = paths != NULL ? measure_lacking(results, paths) : NULL;
    if (lacking != NULL)
        cli_say(stderr, "crashq: --measure: %s has no values of %s\n", directory, lacking);
    else if (paths != NULL)
        tables_add(report, directory, results, paths);
    results_free(results);
    return paths != NULL && lacking == NULL ? EXIT_HELD : EXIT_USAGE;
}
