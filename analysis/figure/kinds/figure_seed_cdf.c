/* Plots the empirical distribution function of any measure over the seeds: the share of runs up to each value.
 *
 * A run that was cut short has only a range, so there are two curves: the share of runs that are certainly at most a
 * value, and the share that may be. The line is solid only where both agree. A run without a value counts in neither,
 * so its curve ends below 100 %. */
#include <math.h>

#include "analysis/figure/main_measures.h"

enum { VARIANTS_MAX = 8, PANELS_MAX = 4 };

struct step {
    double value;
    bool certain, possible; /* the curves that rise here */
};

static gint steps_compare(gconstpointer a, gconstpointer b)
{
    const struct step *one = a, *other = b;
    return (one->value > other->value) - (one->value < other->value);
}

/* Sorted by value. The caller frees the array. */
static GArray *steps_read(const struct result_variant *variant, const char *path)
{
    const GArray *runs = g_hash_table_lookup(variant->measures, path);
    GArray *steps = g_array_new(FALSE, FALSE, sizeof(struct step));
    for (guint i = 0; runs != NULL && i < runs->len; i++) {
        struct run_value run = g_array_index(runs, struct run_value, i);
        struct value_range range = result_range(variant, path, run.seed);
        struct step low = {range_low(run.value, range), range.censored == 0, true};
        g_array_append_val(steps, low);
        if (range.censored != 0 && isfinite(range.at_most))
            g_array_append_vals(steps, &(struct step){.value = range.at_most, .certain = true}, 1);
    }
    g_array_sort(steps, steps_compare);
    return steps;
}

struct shares {
    double certain, possible;
};

static void corner_write(GString *corners, double value, struct shares shares)
{
    script_number(corners, value);
    script_number(corners, shares.certain);
    script_number(corners, shares.possible);
    g_string_append_c(corners, '\n');
}

static void row_write(GString *table, const char *path, const char *variant, double value, struct shares shares)
{
    g_autoptr(GString) unused = g_string_new(NULL);
    struct drawing table_only = {.script = unused, .table = table};
    table_text(&table_only, path);
    table_text(&table_only, variant);
    table_number(&table_only, value);
    table_number(&table_only, shares.certain == shares.possible ? shares.certain : NAN);
    table_number(&table_only, shares.certain);
    table_number(&table_only, shares.possible);
    table_row_end(&table_only);
}

/* Appends one data set with the corners of both curves. */
static void curve_write(struct drawing *drawing, GString *corners, const struct result_variant *variant,
                        const char *path, struct axis *axis)
{
    g_autoptr(GArray) steps = steps_read(variant, path);
    const struct step *step = (const struct step *)(void *)steps->data;
    double runs = (double)MAX(variant_runs(variant, "messages.attempted"), variant_runs(variant, path));
    guint certain = 0, possible = 0;
    struct shares shares = {0};
    for (guint i = 0; i < steps->len; i++) {
        certain += step[i].certain;
        possible += step[i].possible;
        if (i + 1 < steps->len && step[i + 1].value == step[i].value)
            continue;
        corner_write(corners, step[i].value, shares);
        shares = (struct shares){certain / runs, possible / runs};
        corner_write(corners, step[i].value, shares);
        row_write(drawing->table, path, variant->name, step[i].value, shares);
        axis_value(axis, step[i].value);
        drawing->banded = drawing->banded || certain < possible;
    }
    corner_write(corners, INFINITY, steps->len > 0 ? shares : (struct shares){NAN, NAN});
    g_string_append(corners, "\n\n");
    axis->arrows[1] = axis->arrows[1] || certain < possible; /* room for the open end of the band */
}

int figure_seed_cdf(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) paths = question_paths(drawing, results), names = g_ptr_array_new();
    g_autoptr(GArray) limits = limits_read(results);
    g_autoptr(GString) corners = g_string_new(NULL);
    guint panels = drawing->measures != NULL ? paths->len : MIN(paths->len, PANELS_MAX);
    if (results->variants->len > VARIANTS_MAX) {
        figure_refuse(drawing, "the results have %u variants, but a distribution shows 1 to %d: choose them with %s",
                      results->variants->len, VARIANTS_MAX,
                      results->varied != NULL ? "--where PATH=VALUE" : "--only a,b");
        return EXIT_USAGE;
    }
    for (guint i = 0; i < results->variants->len; i++)
        g_ptr_array_add(names, variant_at(results, i)->label);
    g_string_append(drawing->table, "measure,variant,value,share,low,high\n");
    g_string_append_printf(drawing->script, "panels = %u; array axis[panels]; array caption[panels]\n", panels);
    for (guint panel = 1; panel <= panels; panel++) {
        const char *path = paths->pdata[panel - 1];
        struct axis axis = {.unit = measure_unit_at(path), .ticks = 6};
        for (guint i = 0; i < results->variants->len; i++)
            curve_write(drawing, corners, variant_at(results, i), path, &axis);
        if (!axis.values) {
            figure_refuse(drawing, "the results have no values of %s", path);
            return EXIT_USAGE;
        }
        limits_draw(drawing, limits, panel, path, &axis);
        g_autofree char *caption = g_strdup_printf("caption[%u]", panel);
        script_take(drawing->script, caption, measure_title(drawing, panels == 1 ? 'x' : 0, path, &axis));
        g_string_append_printf(drawing->script, "axis[%u] = ", panel);
        script_axis(drawing->script, 'x', &axis);
        missing_note(drawing, results, path);
    }
    script_names(drawing, "entry", names);
    script_styles(drawing, results, names);
    script_take(drawing->script, "y_text", axis_label(drawing, 'y', figure_label(drawing, "share of runs"), "%"));
    g_string_append_printf(drawing->script, "$corners << END_OF_DATA\n%sEND_OF_DATA\n", corners->str);
    g_autofree char *runs = runs_words(results);
    figure_method(drawing, "Each curve is the cumulative distribution over %s.", runs);
    limits_note(drawing, limits);
    return EXIT_HELD;
}
