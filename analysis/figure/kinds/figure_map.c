/* Plots one measure of a sweep over two keys as a grid of shaded cells, which shows the region in which a system
 * works. */
#include <math.h>

#include "analysis/figure/main_measures.h"
#include "analysis/figure/sweep_layout.h"
#include "analysis/text/numbers.h"

enum { COLUMNS_MAX = 12 };

/* The interval is only in the CSV file. */
static char *cell_words(const char *path, const struct interval *interval)
{
    if (isnan(interval->centre))
        return g_strdup(interval_is_unknown(interval) ? "unknown" : "–");
    g_autofree char *words = rounded_words(measure_unit_at(path), interval->centre);
    return g_strconcat(isinf(interval->high) ? "≥ " : isinf(interval->low) ? "≤ " : "", words, NULL);
}

static void cells_write(struct drawing *drawing, const struct swept *swept, const char *path)
{
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *head = swept_table_head(swept->results, "measure,value,low,high");
    table_begin(drawing, "cells", head);
    for (guint i = 0; i < swept->points->len; i++) {
        const struct swept_point *point = &g_array_index(swept->points, struct swept_point, i);
        struct interval interval = result_mark(point->variant, path);
        for (guint key = 0; swept->results->varied[key] != NULL; key++)
            table_text(drawing, point->variant->numbers[key]);
        table_position(drawing, point->value + 1);
        table_position(drawing, point->line + 1);
        table_text(drawing, path);
        table_estimate(drawing, &interval);
        table_row_end(drawing);
        g_ptr_array_add(texts, cell_words(path, &interval));
    }
    table_end(drawing);
    script_names(&(struct drawing){.script = drawing->script}, "cell", texts); /* without labels */
}

static int map_write(struct drawing *drawing, const struct swept *swept)
{
    g_autoptr(GPtrArray) paths = question_paths(drawing, swept->results);
    const char *path = paths->pdata[0];
    if (swept->lines->len < 2 || swept->facets->len > 1 || swept->values->len > COLUMNS_MAX ||
        (drawing->measures != NULL && paths->len > 1)) {
        figure_refuse(drawing, "a map shows one measure over two varied keys, in at most %d columns", COLUMNS_MAX);
        return EXIT_USAGE;
    }
    if (!any_variant_has(swept->results, path)) {
        figure_refuse(drawing, "the results have no values of %s", path);
        return EXIT_USAGE;
    }
    g_autofree char *along = swept_words(swept, swept->along), *across = swept_role_words(swept, SWEPT_LINE);
    script_take(drawing->script, "x_text", axis_label(drawing, 'x', along, ""));
    script_take(drawing->script, "y_text", axis_label(drawing, 'y', across, ""));
    script_take(drawing->script, "heading", measure_words(drawing, path));
    script_names(drawing, "value", swept->values);
    script_names(drawing, "row", swept->lines);
    cells_write(drawing, swept, path);
    if (drawing->bounded)
        figure_note(drawing, "Some cells have only a bound: " BOUND_CAUSES ".");
    drawing->bounded = false; /* there are no arrows to explain */
    g_autofree char *runs = runs_words(swept->results);
    figure_method(drawing, "Each cell comes from %s, and darker cells have higher values.", runs);
    return EXIT_HELD;
}

int figure_map(struct drawing *drawing, const struct results *results)
{
    struct swept swept;
    int status = swept_begin(&swept, drawing, results, SWEPT_ONE_PANEL) ? map_write(drawing, &swept) : EXIT_USAGE;
    swept_end(&swept);
    return status;
}
