/* Plots a sweep over named fault sets as a table of shaded cells, with the costs below. With --measure, the cells show
 * these measures instead, and the first one decides their shades. */
#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/result/comparison/matrix.h"
#include "analysis/text/say.h"

enum { COLUMNS_MAX = 8, ROWS_MAX = 40, COLUMNS_ON_A_PAGE = 4 };
#define FULL_WIDTH_PX (180 / 25.4 * 96)
/* In the variable `shades` of plots/matrix.gp, next to the digits of enum matrix_shade */
enum { STYLE_PLAIN = 'p', STYLE_HEAD = 'h', STYLE_UNITS = 'u' };

struct sheet {
    struct drawing *drawing;
    const struct results *results;
    const struct fault_matrix *matrix;
    GArray *columns;            /* guint: the variants that are shown */
    GPtrArray *leads, *remarks; /* by cell, row by row */
    GString *shades;
};

/* Takes the text, whose second line is the remark. */
static void sheet_add(const struct sheet *sheet, char *text, int style)
{
    char *remark = strchr(text, '\n');
    if (remark != NULL)
        *remark++ = '\0';
    g_ptr_array_add(sheet->leads, text);
    g_ptr_array_add(sheet->remarks, g_strdup(remark != NULL ? remark : ""));
    g_string_append_c(sheet->shades, (char)style);
}

static guint variant_in(const struct sheet *sheet, guint column)
{
    return g_array_index(sheet->columns, guint, column);
}

static void head_add(const struct sheet *sheet, const char *title)
{
    sheet_add(sheet, g_strdup(title), STYLE_HEAD);
    for (guint i = 0; i < sheet->columns->len; i++) {
        g_autofree char *remark = matrix_variant_remark(sheet->matrix, variant_in(sheet, i));
        const char *label = figure_label(sheet->drawing, matrix_variant(sheet->matrix, variant_in(sheet, i)));
        sheet_add(sheet, g_strconcat(label, "\n", remark, NULL), STYLE_HEAD);
    }
}

static void name_add(const struct sheet *sheet, guint set)
{
    const char *name = field_text(matrix_set(sheet->matrix, set), "name"), *label = figure_label(sheet->drawing, name);
    sheet_add(sheet, g_str_equal(label, name) ? matrix_set_words(sheet->matrix, set) : g_strdup(label), STYLE_PLAIN);
}

/* `value` has the members `hits` and `blamed`, or is NULL. */
static void data_write(const struct sheet *sheet, guint set, guint variant, const char *row, struct interval estimate,
                       struct json_object *value)
{
    if (isnan(estimate.centre) || matrix_untested(sheet->matrix, set, variant) != NULL)
        return;
    table_text(sheet->drawing, matrix_variant(sheet->matrix, variant));
    table_text(sheet->drawing, field_text(matrix_set(sheet->matrix, set), "name"));
    table_text(sheet->drawing, row);
    table_interval(sheet->drawing, &estimate);
    table_number(sheet->drawing, field_number(value, "hits"));
    table_number(sheet->drawing, field_number(value, "blamed"));
    table_row_end(sheet->drawing);
}

/* ---- the usual cells ---- */

static void cell_add(const struct sheet *sheet, guint set, guint variant)
{
    const struct fault_matrix *matrix = sheet->matrix;
    enum matrix_shade shade = matrix_cell_shade(matrix, set, variant);
    sheet_add(sheet, matrix_cell_words(matrix, set, variant), '0' + (int)shade);
    for (enum matrix_measure id = 0; id < MATRIX_MEASURES; id++)
        data_write(sheet, set, variant, matrix_rows[id].key, matrix_estimate(matrix, set, variant, id),
                   matrix_value(matrix, set, variant, id));
    if (shade == SHADE_PASS || shade == SHADE_FAIL)
        data_write(sheet, set, variant, "passed",
                   (struct interval){.centre = shade == SHADE_PASS, .low = NAN, .high = NAN}, NULL);
}

/* A row below that of a real broker. */
static void predictions_add(const struct sheet *sheet, guint set)
{
    sheet_add(sheet, g_strdup("   simulated"), STYLE_UNITS);
    for (guint i = 0; i < sheet->columns->len; i++)
        sheet_add(sheet, matrix_prediction_words(sheet->matrix, set, variant_in(sheet, i)), STYLE_UNITS);
}

static void real_broker_note(const struct sheet *sheet)
{
    struct json_object *result = sheet->matrix->result, *point;
    for (guint i = 0; (point = field_item(result, "points", i)) != NULL; i++)
        if (field(point, "real") != NULL)
            figure_note(sheet->drawing, "Measured on %s %s, in virtual time.", field_text(point, "real.broker"),
                        field_text(point, "real.version"));
    if (field(result, "generated.time_unit_full") != NULL)
        figure_note(sheet->drawing, "Failures were shortened from %s to %s.",
                    field_text(result, "generated.time_unit_full"), field_text(result, "generated.time_unit"));
    g_autofree char *agreement = matrix_agreement_words(sheet->matrix);
    if (agreement != NULL && sheet->drawing->measures == NULL)
        figure_note(sheet->drawing, "%s", agreement);
}

static void costs_add(const struct sheet *sheet)
{
    head_add(sheet, "without faults");
    for (enum matrix_measure cost = MATRIX_IMPACTS; cost < MATRIX_COSTS_END; cost++) {
        if (!matrix_has_cost(sheet->matrix, cost))
            continue;
        sheet_add(sheet, g_strdup(matrix_rows[cost].words), STYLE_PLAIN);
        for (guint i = 0; i < sheet->columns->len; i++)
            sheet_add(sheet, matrix_value_words(sheet->matrix, sheet->matrix->calm, variant_in(sheet, i), cost),
                      STYLE_PLAIN);
    }
}

static void usual_fill(const struct sheet *sheet, GPtrArray *key)
{
    const struct fault_matrix *matrix = sheet->matrix;
    sheet_add(sheet, g_strdup(""), STYLE_UNITS);
    for (guint i = 0; i < sheet->columns->len; i++)
        sheet_add(sheet, g_strdup(MATRIX_HEADS), STYLE_UNITS);
    for (guint set = 0; set < matrix->sets; set++) {
        name_add(sheet, set);
        for (guint i = 0; i < sheet->columns->len; i++)
            cell_add(sheet, set, variant_in(sheet, i));
        if (field(matrix->result, "matrix.agreement") != NULL)
            predictions_add(sheet, set);
    }
    if (matrix->calm < matrix->sets)
        costs_add(sheet);
    for (int shade = 0; shade < SHADES; shade++)
        g_ptr_array_add(key,
                        g_strdup(strchr(sheet->shades->str, '0' + shade) != NULL ? matrix_shade_words[shade] : ""));
}

/* ---- --measure ---- */

static struct interval measure_of(const struct sheet *sheet, guint set, guint variant, const char *path)
{
    struct json_object *point = matrix_point(sheet->matrix, set, variant);
    for (guint i = 0; point != NULL && i < sheet->results->variants->len; i++)
        if (variant_entry(variant_at(sheet->results, i)) == point)
            return result_interval(variant_at(sheet->results, i), path);
    return (struct interval){.centre = NAN, .low = NAN, .high = NAN};
}

struct scale { /* of the shades */
    double best, worst;
};

/* Outside the scorecard, a share is an availability, and any other measure is an impact or a cost. */
static struct scale scale_of(const struct sheet *sheet, const char *path)
{
    double least = NAN, most = NAN;
    for (guint i = 0; i < sheet->matrix->sets * sheet->columns->len; i++) {
        double value =
            measure_of(sheet, i / sheet->columns->len, variant_in(sheet, i % sheet->columns->len), path).centre;
        least = fmin(least, value);
        most = fmax(most, value);
    }
    const struct score_row *row = score_row_at(path);
    bool more_is_better = row != NULL ? row->more_is_better : measure_unit_at(path) == MEASURE_SHARE;
    return more_is_better ? (struct scale){most, least} : (struct scale){least, most};
}

/* Only the best value is pale, so that one loss differs from none. */
static enum matrix_shade shade_on(struct scale scale, double value)
{
    if (!isfinite(value))
        return SHADE_UNSURE;
    if (value == scale.best)
        return SHADE_FULL;
    double share = (value - scale.best) / (scale.worst - scale.best);
    return (enum matrix_shade)fmin(fmax(ceil(share * SHADE_UNDER_50), SHADE_UNDER_100), SHADE_UNDER_50);
}

static void measure_cell_add(const struct sheet *sheet, guint set, guint variant, struct scale scale)
{
    GStrv paths = sheet->drawing->measures;
    struct json_object *point = matrix_point(sheet->matrix, set, variant);
    GString *text = g_string_new(NULL);
    for (char **path = paths; point != NULL && *path != NULL; path++) {
        struct interval value = measure_of(sheet, set, variant, *path);
        g_autofree char *number = matrix_number_words(point, measure_unit_at(*path), value);
        g_string_append_printf(text, "%s%s", number, path[1] != NULL ? MATRIX_JOINT : "\n");
        data_write(sheet, set, variant, *path, value, NULL);
    }
    g_autofree char *verdict = matrix_verdict_words(sheet->matrix, set, variant);
    bool tested = matrix_untested(sheet->matrix, set, variant) == NULL;
    enum matrix_shade shade = tested ? shade_on(scale, measure_of(sheet, set, variant, *paths).centre) : SHADE_UNSURE;
    sheet_add(sheet, g_string_free(g_string_append(text, verdict), FALSE), '0' + (int)shade);
}

static void measures_fill(const struct sheet *sheet, GPtrArray *key)
{
    const char *first = sheet->drawing->measures[0];
    struct scale scale = scale_of(sheet, first);
    for (guint set = 0; set < sheet->matrix->sets; set++) {
        name_add(sheet, set);
        for (guint i = 0; i < sheet->columns->len; i++)
            measure_cell_add(sheet, set, variant_in(sheet, i), scale);
    }
    for (int shade = SHADE_FULL; shade <= (scale.best != scale.worst ? SHADE_UNDER_50 : SHADE_FULL); shade++) {
        g_autofree char *end =
            rounded_words(measure_unit_at(first), scale.best + shade * (scale.worst - scale.best) / SHADE_UNDER_50);
        const char *towards = scale.worst > scale.best ? "up to " : "down to ";
        g_ptr_array_add(key, g_strconcat(shade > SHADE_FULL ? towards : "", end, NULL));
    }
}

static void measures_note(const struct sheet *sheet)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (char **path = sheet->drawing->measures; *path != NULL; path++)
        g_ptr_array_add(names, measure_words(sheet->drawing, *path));
    g_autofree char *list = list_words(names);
    g_autofree char *runs = matrix_runs_words(sheet->matrix);
    figure_note(sheet->drawing, "Each cell shows %s, from %s.%s", list, runs,
                names->len > 1 ? " The first one decides its shade." : "");
}

static bool measures_fit(const struct sheet *sheet)
{
    GStrv paths = sheet->drawing->measures;
    if (g_strv_length(paths) > MATRIX_SHOWN) {
        figure_refuse(sheet->drawing, "a cell of a matrix shows at most %d measures", MATRIX_SHOWN);
        return false;
    }
    for (char **path = paths; *path != NULL; path++)
        if (isnan(scale_of(sheet, *path).best)) {
            figure_refuse(sheet->drawing, "no cell has a value of %s", *path);
            return false;
        }
    return true;
}

/* ---- the figure ---- */

static void sheet_write(const struct sheet *sheet)
{
    struct drawing *drawing = sheet->drawing, unlabelled = {.script = drawing->script};
    g_autoptr(GPtrArray) key = g_ptr_array_new_with_free_func(g_free); /* by shade; "": it is not used */
    table_begin(drawing, "cells", "variant,faults,row,value,low,high,hits,blamed");
    head_add(sheet, "failure");
    (drawing->measures != NULL ? measures_fill : usual_fill)(sheet, key);
    table_end(drawing);
    script_names(&unlabelled, "lead", sheet->leads);
    script_names(&unlabelled, "remark", sheet->remarks);
    script_names(&unlabelled, "shade_name", key);
    script_take(drawing->script, "shades", g_strdup(sheet->shades->str));
    g_string_append_printf(drawing->script, "across = %u\nparts = %u\n", sheet->columns->len + 1,
                           drawing->measures != NULL ? g_strv_length(drawing->measures) : MATRIX_SHOWN);
    if (drawing->size.width_px == 0)
        drawing->size.width_px =
            FULL_WIDTH_PX * (MAX(sheet->columns->len, COLUMNS_ON_A_PAGE) + 1) / (COLUMNS_ON_A_PAGE + 1);
    g_autofree char *legend = matrix_legend(sheet->matrix), *further = matrix_further_words(sheet->matrix);
    real_broker_note(sheet);
    if (drawing->measures != NULL)
        measures_note(sheet);
    else
        figure_note(drawing, "%s%s%s", g_strdelimit(legend, "\n", ' '), *further != '\0' ? " " : "", further);
    if (drawing->bounded)
        figure_note(drawing, "≥ and ≤ mark bounds: " BOUND_CAUSES ".");
    drawing->bounded = drawing->bare = false; /* their usual notes are about arrows and error bars */
    figure_method(drawing, "Darker cells are worse.");
}

int figure_matrix(struct drawing *drawing, const struct results *results)
{
    const struct fault_matrix matrix = fault_matrix_read(results->trees->pdata[0]);
    g_autoptr(GArray) columns = g_array_new(FALSE, FALSE, sizeof(guint));
    for (guint variant = 0; variant < matrix.variants; variant++)
        if (results->only == NULL || g_strv_contains((const char **)results->only, matrix_variant(&matrix, variant)))
            g_array_append_val(columns, variant);
    if (columns->len == 0 || results->trees->len > 1 || columns->len > COLUMNS_MAX || matrix.sets > ROWS_MAX) {
        figure_refuse(
            drawing,
            "a matrix shows one result of 'crashq compare --faults', with at most %d variants and %d fault sets",
            COLUMNS_MAX, ROWS_MAX);
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) leads = g_ptr_array_new_with_free_func(g_free),
                         remarks = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) shades = g_string_new(NULL);
    const struct sheet sheet = {drawing, results, &matrix, columns, leads, remarks, shades};
    if (drawing->measures != NULL && !measures_fit(&sheet))
        return EXIT_USAGE;
    sheet_write(&sheet);
    return EXIT_HELD;
}
