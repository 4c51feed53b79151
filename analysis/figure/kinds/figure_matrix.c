/* Plots a sweep over named fault sets as a table of shaded cells. With --measure, the cells show these measures
 * instead, and the first one decides their shades. */
#include <math.h>

#include "analysis/figure/kinds/figure_matrix.h"
#include "analysis/text/say.h"

enum { COLUMNS_MAX = 8, ROWS_MAX = 40, COLUMNS_ON_A_PAGE = 4, MEASURES_MAX = 4 };
#define DATA_HEAD "variant,faults,row,value,low,high,hits,blamed"
#define JOINT " / " /* between the numbers of a cell */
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

const char *matrix_row_label(const struct drawing *drawing, const struct fault_matrix *matrix, guint set)
{
    const char *name = field_text(matrix_set(matrix, set), "name"), *label = figure_label(drawing, name);
    return g_str_equal(label, name) ? matrix_set_title(matrix, set) : label;
}

static void name_add(const struct sheet *sheet, guint set)
{
    sheet_add(sheet, g_strdup(matrix_row_label(sheet->drawing, sheet->matrix, set)), STYLE_PLAIN);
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

void matrix_data_write(struct drawing *drawing, const struct fault_matrix *matrix, const GArray *columns)
{
    const struct sheet sheet = {.drawing = drawing, .matrix = matrix};
    table_begin(drawing, "cells", DATA_HEAD);
    for (guint cell = 0; cell < matrix->sets * columns->len; cell++) {
        guint set = cell / columns->len, variant = g_array_index(columns, guint, cell % columns->len);
        for (enum matrix_measure id = 0; id < (matrix_has_waits(matrix) ? MATRIX_MEASURES : MATRIX_WAIT); id++)
            data_write(&sheet, set, variant, matrix_rows[id].key, matrix_estimate(matrix, set, variant, id),
                       matrix_value(matrix, set, variant, id));
        enum matrix_shade shade = matrix_cell_shade(matrix, set, variant);
        if (shade == SHADE_PASS || shade == SHADE_FAIL)
            data_write(&sheet, set, variant, "passed",
                       (struct interval){.centre = shade == SHADE_PASS, .low = NAN, .high = NAN}, NULL);
    }
    table_end(drawing);
    drawing->bounded = drawing->bare = false; /* their usual notes are about arrows and error bars */
}

/* A row below that of a real broker. */
static void predictions_add(const struct sheet *sheet, guint set)
{
    sheet_add(sheet, g_strdup("   simulated"), STYLE_UNITS);
    for (guint i = 0; i < sheet->columns->len; i++)
        sheet_add(sheet, matrix_prediction_words(sheet->matrix, set, variant_in(sheet, i)), STYLE_UNITS);
}

void matrix_notes_add(struct drawing *drawing, const struct fault_matrix *matrix)
{
    struct json_object *result = matrix->result, *point;
    for (guint i = 0; (point = field_item(result, "points", i)) != NULL; i++)
        if (field(point, "real") != NULL)
            figure_note(drawing, "Measured on %s %s, in virtual time.", field_text(point, "real.broker"),
                        field_text(point, "real.version"));
    if (field(result, "generated.time_unit_full") != NULL)
        figure_note(drawing, "Failures were shortened from %s to %s.", field_text(result, "generated.time_unit_full"),
                    field_text(result, "generated.time_unit"));
    g_autofree char *agreement = matrix_agreement_words(matrix), *legend = matrix_legend(matrix);
    if (agreement != NULL && drawing->measures == NULL)
        figure_note(drawing, "%s", agreement);
    if (*legend != '\0' && drawing->measures == NULL)
        figure_note(drawing, "%s", g_strdelimit(legend, "\n", ' '));
}

static void usual_fill(const struct sheet *sheet, GPtrArray *key)
{
    const struct fault_matrix *matrix = sheet->matrix;
    matrix_data_write(sheet->drawing, matrix, sheet->columns);
    for (guint set = 0; set < matrix->sets; set++) {
        name_add(sheet, set);
        for (guint i = 0; i < sheet->columns->len; i++)
            sheet_add(sheet, matrix_cell_words(matrix, set, variant_in(sheet, i)),
                      '0' + (int)matrix_cell_shade(matrix, set, variant_in(sheet, i)));
        if (field(matrix->result, "matrix.agreement") != NULL)
            predictions_add(sheet, set);
    }
    for (int shade = 0; shade < SHADES; shade++)
        g_ptr_array_add(key,
                        g_strdup(strchr(sheet->shades->str, '0' + shade) != NULL ? matrix_shade_words[shade] : ""));
    g_autofree char *runs = matrix_runs_words(matrix);
    figure_note(sheet->drawing, "%s, in seconds, as the mean of %s.", matrix_wait_title(matrix), runs);
}

/* ---- --measure ---- */

static struct interval measure_of(const struct sheet *sheet, guint set, guint variant, const char *path)
{
    return matrix_measured(sheet->matrix, sheet->results, set, variant, path);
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
        return SHADE_NORMAL;
    double share = (value - scale.best) / (scale.worst - scale.best);
    return (enum matrix_shade)fmin(fmax(ceil(share * SHADE_LONGER), SHADE_UNDER_1S), SHADE_LONGER);
}

static void measure_cell_add(const struct sheet *sheet, guint set, guint variant, struct scale scale)
{
    GStrv paths = sheet->drawing->measures;
    struct json_object *point = matrix_point(sheet->matrix, set, variant);
    GString *text = g_string_new(NULL);
    for (char **path = paths; point != NULL && *path != NULL; path++) {
        struct interval value = measure_of(sheet, set, variant, *path);
        g_autofree char *number = matrix_number_words(point, measure_unit_at(*path), value);
        g_string_append_printf(text, "%s%s", number, path[1] != NULL ? JOINT : "\n");
        data_write(sheet, set, variant, *path, value, NULL);
    }
    g_autofree char *verdict = matrix_verdict_words(sheet->matrix, set, variant);
    bool tested = matrix_untested(sheet->matrix, set, variant) == NULL;
    enum matrix_shade shade = tested ? shade_on(scale, measure_of(sheet, set, variant, *paths).centre) : SHADE_UNSURE;
    sheet_add(sheet, g_string_free(g_string_append(text, verdict), FALSE), '0' + (int)shade);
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

static void measures_fill(const struct sheet *sheet, GPtrArray *key)
{
    const char *first = sheet->drawing->measures[0];
    struct scale scale = scale_of(sheet, first);
    table_begin(sheet->drawing, "cells", DATA_HEAD);
    for (guint set = 0; set < sheet->matrix->sets; set++) {
        name_add(sheet, set);
        for (guint i = 0; i < sheet->columns->len; i++)
            measure_cell_add(sheet, set, variant_in(sheet, i), scale);
    }
    table_end(sheet->drawing);
    measures_note(sheet);
    for (int shade = SHADE_NORMAL; shade <= (scale.best != scale.worst ? SHADE_LONGER : SHADE_NORMAL); shade++) {
        g_autofree char *end =
            rounded_words(measure_unit_at(first), scale.best + shade * (scale.worst - scale.best) / SHADE_LONGER);
        const char *towards = scale.worst > scale.best ? "up to " : "down to ";
        g_ptr_array_add(key, g_strconcat(shade > SHADE_NORMAL ? towards : "", end, NULL));
    }
}

static bool measures_fit(const struct sheet *sheet)
{
    GStrv paths = sheet->drawing->measures;
    if (g_strv_length(paths) > MEASURES_MAX) {
        figure_refuse(sheet->drawing, "a cell of a matrix shows at most %d measures", MEASURES_MAX);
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
    head_add(sheet, "failure");
    (drawing->measures != NULL ? measures_fill : usual_fill)(sheet, key);
    script_names(&unlabelled, "lead", sheet->leads);
    script_names(&unlabelled, "remark", sheet->remarks);
    script_names(&unlabelled, "shade_name", key);
    script_take(drawing->script, "shades", g_strdup(sheet->shades->str));
    g_string_append_printf(drawing->script, "across = %u\nparts = %u\n", sheet->columns->len + 1,
                           drawing->measures != NULL ? g_strv_length(drawing->measures) : 1);
    if (drawing->size.width_px == 0)
        drawing->size.width_px =
            FULL_WIDTH_PX * (MAX(sheet->columns->len, COLUMNS_ON_A_PAGE) + 1) / (COLUMNS_ON_A_PAGE + 1);
    matrix_notes_add(drawing, sheet->matrix);
    if (drawing->bounded)
        figure_note(drawing, "≥ and ≤ mark bounds: " BOUND_CAUSES ".");
    drawing->bounded = drawing->bare = false; /* their usual notes are about arrows and error bars */
    figure_method(drawing, "Darker cells are worse.");
}

GArray *matrix_columns(const struct drawing *drawing, const struct results *results, const struct fault_matrix *matrix)
{
    g_autoptr(GArray) columns = g_array_new(FALSE, FALSE, sizeof(guint));
    for (guint variant = 0; variant < matrix->variants; variant++)
        if (results->only == NULL || g_strv_contains((const char **)results->only, matrix_variant(matrix, variant)))
            g_array_append_val(columns, variant);
    if (columns->len > 0 && results->trees->len == 1 && columns->len <= COLUMNS_MAX && matrix->sets <= ROWS_MAX)
        return g_steal_pointer(&columns);
    figure_refuse(drawing,
                  "a matrix shows one result of 'crashq compare --faults', with at most %d variants and %d fault sets",
                  COLUMNS_MAX, ROWS_MAX);
    return NULL;
}

int figure_matrix(struct drawing *drawing, const struct results *results)
{
    const struct fault_matrix matrix = fault_matrix_read(results->trees->pdata[0]);
    g_autoptr(GArray) columns = matrix_columns(drawing, results, &matrix);
    if (columns == NULL)
        return EXIT_USAGE;
    g_autoptr(GPtrArray) leads = g_ptr_array_new_with_free_func(g_free),
                         remarks = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) shades = g_string_new(NULL);
    const struct sheet sheet = {drawing, results, &matrix, columns, leads, remarks, shades};
    if (drawing->measures != NULL && !measures_fit(&sheet))
        return EXIT_USAGE;
    sheet_write(&sheet);
    return EXIT_HELD;
}
