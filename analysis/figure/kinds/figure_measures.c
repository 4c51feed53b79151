/* Figures of measures over several variants and seeds: paired differences and distributions. */
#include <math.h>
#include <stdio.h>

#include "analysis/figure/main_measures.h"
#include "analysis/figure/run_dots.h"
#include "analysis/figure/sweep_layout.h"
#include "analysis/measures/comparison.h"
#include "analysis/result/result.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/say.h"

#define ROWS_MAX 50 /* of all panels together: a page */

static int not_measured(const struct drawing *drawing, const char *path)
{
    figure_refuse(drawing, "the results have no values of %s", path);
    return EXIT_USAGE;
}

/* ---- panels: a measure each, with a row for each variant ---- */

static void panels_begin(struct drawing *drawing, guint panels, const GPtrArray *rows)
{
    script_names(drawing, "row", rows);
    g_string_append_printf(drawing->script, "panels = %u\narray axis[%u]\narray caption[%u]\n", panels, panels, panels);
}

static void panel_axis(struct drawing *drawing, guint panel, guint panels, const char *path, struct axis *axis)
{
    g_autofree char *title = measure_title(drawing, panels == 1 ? 'x' : 0, path, axis);
    g_string_append_printf(drawing->script, "caption[%u] = ", panel + 1);
    script_string(drawing->script, title);
    g_string_append_printf(drawing->script, "axis[%u] = ", panel + 1);
    script_axis(drawing->script, 'x', axis);
}

/* The number of panels that fit on a page. 0: an error was printed. */
static guint panels_fitting(const struct drawing *drawing, guint rows, guint wanted)
{
    if (rows > ROWS_MAX) {
        figure_refuse(drawing, "the plot would have %u rows, but %d fit on a page: choose variants with --only a,b",
                      rows, ROWS_MAX);
        return 0;
    }
    return MAX(1, MIN(wanted, ROWS_MAX / MAX(rows, 1)));
}

/* ---- compare ---- */

struct difference {
    const char *path, *variant;
    struct interval interval;
    bool significant;
    bool distorted; /* by different automatic deadlines */
};

static struct difference difference_find(const GArray *differences, const char *path, const char *variant)
{
    for (guint i = 0; i < differences->len; i++) {
        struct difference difference = g_array_index(differences, struct difference, i);
        if (g_str_equal(difference.path, path) && g_str_equal(difference.variant, variant))
            return difference;
    }
    return (struct difference){.interval = {.centre = NAN, .low = NAN, .high = NAN}};
}

static const struct result_variant *variant_find(const struct results *results, const char *name)
{
    for (guint i = 0; i < results->variants->len; i++)
        if (g_strcmp0(variant_at(results, i)->name, name) == 0)
            return variant_at(results, i);
    return NULL;
}

static struct scorecard stored_card(struct json_object *comparison, const char *name)
{
    struct json_object *variant;
    for (guint i = 0; (variant = field_item(comparison, "variants", i)) != NULL; i++)
        if (field_is(variant, "name", name))
            break;
    return scorecard_read(variant);
}

static GArray *differences_read(struct json_object *comparison)
{
    GArray *differences = g_array_new(FALSE, FALSE, sizeof(struct difference));
    struct json_object *entry;
    for (guint i = 0; (entry = field_item(comparison, "differences", i)) != NULL; i++) {
        struct difference difference = {.path = field_text(entry, "measure"),
                                        .variant = field_text(entry, "variant"),
                                        .interval = interval_opened(field_interval(entry, "difference"))};
        struct scorecard base = stored_card(comparison, field_text(entry, "to"));
        struct scorecard own = stored_card(comparison, difference.variant);
        difference.distorted = deadlines_distort(&base, &own, difference.path);
        difference.significant = !difference.distorted && field_is(entry, "real", "true");
        if (difference.distorted)
            difference.interval.range = UNKNOWN_RANGE;
        g_array_append_val(differences, difference);
    }
    return differences;
}

/* Replaces the stored differences by those to another base. Returns the number of tests that Holm's method corrects. */
static guint differences_rebase(GArray *differences, const struct results *results, const char *stored,
                                const char *base)
{
    g_autofree double *p_values = g_new(double, differences->len + 1);
    guint tests = 0;
    for (guint i = 0; i < differences->len; i++) {
        struct difference *difference = &g_array_index(differences, struct difference, i);
        difference->variant = g_str_equal(difference->variant, base) ? stored : difference->variant;
        struct swept_point pair = {.variant = variant_find(results, difference->variant),
                                   .base = variant_find(results, base)};
        p_values[i] = NAN;
        difference->distorted = false; /* caveats_note() sees both variants */
        if (pair.variant != NULL)
            difference->interval = swept_difference(&pair, difference->path, &p_values[i]);
        tests += isnan(p_values[i]) ? 0 : 1;
    }
    statistics_holm(p_values, differences->len);
    for (guint i = 0; i < differences->len; i++)
        g_array_index(differences, struct difference, i).significant = p_values[i] < 1 - REPORT_CONFIDENCE;
    return tests;
}

/* If --only leaves out the stored base and names several variants, its first one is the base. NULL: it was refused. */
static const char *base_choose(const struct drawing *drawing, const struct results *results, const char *stored)
{
    const char *base = drawing->against;
    if (base == NULL && results->only != NULL && results->variants->len > 1 && variant_find(results, stored) == NULL)
        base = results->only[0];
    if (base == NULL || g_str_equal(base, stored) || variant_find(results, base) != NULL)
        return base != NULL ? base : stored;
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++)
        g_ptr_array_add(names, variant_at(results, i)->name);
    g_autofree char *list = names_words(names, 20);
    figure_refuse(drawing, "--against: the plot has no variant '%s'. It has %s", base, list);
    return NULL;
}

static void compare_tell(struct drawing *drawing, const struct results *results, double tests)
{
    g_autofree char *marks = g_strdup_printf(
        "Filled marks are significant after Holm's correction for all %.0f differences of the comparison.", tests);
    if (results_seeds(results) == 1) {
        drawing->bare = false;
        figure_method(drawing, "Paired differences of one run, which gives no interval and no test of significance.");
        return;
    }
    figure_method(drawing, "Paired differences with uncorrected 95 %% intervals.");
    figure_note(drawing, "%s", !isnan(tests) ? marks : "Filled marks are significant.");
}

static struct axis differences_axis(const GArray *differences, const char *path, const GPtrArray *names)
{
    struct axis axis = {.unit = measure_unit_at(path), .ticks = 5};
    axis_value(&axis, 0);
    axis.values = false;
    for (guint i = 0; i < names->len; i++) {
        struct difference difference = difference_find(differences, path, names->pdata[i]);
        axis_estimate(&axis, &difference.interval);
    }
    axis.least = fmin(axis.least, 0);
    axis.most = fmax(axis.most, 0);
    return axis;
}

/* Adds the differences of a measure that the comparison has not tested. Returns whether there are any. */
static bool differences_extend(GArray *differences, const struct results *results, const char *stored, const char *path)
{
    guint known = differences->len;
    for (guint i = 0; i < results->variants->len; i++) {
        const char *name = variant_at(results, i)->name;
        if (!g_str_equal(name, stored) && difference_find(differences, path, name).path == NULL &&
            g_hash_table_contains(variant_at(results, i)->measures, path))
            g_array_append_vals(differences, &(struct difference){.path = path, .variant = name}, 1);
    }
    return differences->len > known;
}

static int compare_panel(struct drawing *drawing, const GArray *differences, const char *base, const char *path,
                         const GPtrArray *names)
{
    struct axis axis = differences_axis(differences, path, names);
    if (!axis.values)
        return not_measured(drawing, path);
    for (guint i = 0; i < names->len; i++) {
        struct difference difference = difference_find(differences, path, names->pdata[i]);
        table_text(drawing, path);
        table_text(drawing, names->pdata[i]);
        table_text(drawing, base);
        table_estimate(drawing, &difference.interval);
        table_number(drawing, difference.significant);
        table_row_end(drawing);
    }
    return EXIT_HELD;
}

int figure_compare(struct drawing *drawing, const struct results *results)
{
    if (results->varied != NULL)
        return figure_sweep_differences(drawing, results);
    if (results->comparisons->len != 1) {
        figure_refuse(drawing, "the 'compare' plot shows one result of 'crashq compare'");
        return EXIT_USAGE;
    }
    struct json_object *comparison = results->comparisons->pdata[0];
    const char *stored = field_text_or_null(field_item(comparison, "differences", 0), "to");
    const char *base = stored != NULL ? base_choose(drawing, results, stored) : NULL;
    if (stored != NULL && base == NULL)
        return EXIT_USAGE;
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++)
        if (g_strcmp0(variant_at(results, i)->name, base) != 0)
            g_ptr_array_add(names, variant_at(results, i)->name);
    if (base == NULL || names->len == 0) {
        figure_refuse(drawing, "there is no other variant to compare with %s", base != NULL ? base : "the first");
        return EXIT_USAGE;
    }
    g_autoptr(GArray) differences = differences_read(comparison);
    g_autoptr(GPtrArray) paths = question_paths(drawing, results);
    bool retested = !g_str_equal(base, stored);
    for (guint i = 0; i < paths->len && variant_find(results, base) != NULL; i++)
        retested |= differences_extend(differences, results, stored, paths->pdata[i]);
    double tests = retested ? differences_rebase(differences, results, stored, base)
                            : field_number(comparison, "differences_tested");
    g_autoptr(GPtrArray) chosen = g_ptr_array_new();
    for (guint i = 0; i < paths->len; i++)
        if (drawing->measures != NULL || differences_axis(differences, paths->pdata[i], names).values)
            g_ptr_array_add(chosen, paths->pdata[i]);
    if (chosen->len == 0)
        return not_measured(drawing, paths->pdata[0]);
    guint panels = panels_fitting(drawing, names->len, chosen->len);
    if (panels == 0)
        return EXIT_USAGE;
    panels_begin(drawing, panels, names);
    g_autofree char *heading = g_strconcat("difference to ", figure_label(drawing, base), NULL);
    script_take(drawing->script, "heading", g_strdup(figure_label(drawing, heading)));
    struct run_dots dots = run_dots_begin(panels * names->len);
    for (guint i = 0; i < panels; i++) {
        struct axis axis = differences_axis(differences, chosen->pdata[i], names);
        for (guint row = 0; row < names->len; row++) {
            struct swept_point pair = {.variant = variant_find(results, names->pdata[row]),
                                       .base = variant_find(results, base)};
            g_autofree char *position = g_strdup_printf("%u %u", i + 1, row + 1);
            run_dots_add_paired(&dots, position, &pair, chosen->pdata[i], &axis);
            if (difference_find(differences, chosen->pdata[i], names->pdata[row]).distorted)
                deadlines_note(drawing, chosen->pdata[i]);
        }
        panel_axis(drawing, i, panels, chosen->pdata[i], &axis);
        missing_note(drawing, results, chosen->pdata[i]);
    }
    run_dots_end(&dots, drawing);
    int status = EXIT_HELD;
    table_begin(drawing, "differences", "measure,variant,to,difference,low,high,significant");
    for (guint i = 0; i < panels && status == EXIT_HELD; i++)
        status = compare_panel(drawing, differences, base, chosen->pdata[i], names);
    table_end(drawing);
    compare_tell(drawing, results, tests);
    bool medians = false;
    for (guint i = 0; i < panels; i++)
        medians = medians || measure_has(chosen->pdata[i], TRAIT_PERCENTILE);
    if (medians && results_seeds(results) > 1 && field(comparison, "runs_for_medians") != NULL)
        figure_note(drawing, "A percentile needs at least %s runs to be significant.",
                    field_text(comparison, "runs_for_medians"));
    return status;
}

/* ---- seeds ---- */

/* The mark of one run. A stored latency covers only the messages that arrived, so it can be below its lower bound. */
static struct interval run_mark(const struct result_variant *variant, const char *path, struct run_value run)
{
    struct value_range range = result_range(variant, path, run.seed);
    double least = range_low(run.value, range);
    struct interval mark = {.centre = least, .low = least, .high = isinf(range.at_most) ? INFINITY : least};
    mark.range = range;
    mark = interval_marked(measure_unit_at(path), mark);
    return interval_is_unknown(&mark) ? (struct interval){.high = INFINITY} : mark; /* at least 0 */
}

static struct axis seeds_axis(const struct results *results, const char *path)
{
    struct axis axis = {.unit = measure_unit_at(path), .ticks = 5};
    for (guint at = 0; at < results->variants->len; at++) {
        const GArray *values = g_hash_table_lookup(variant_at(results, at)->measures, path);
        for (guint i = 0; values != NULL && i < values->len; i++) {
            struct interval mark = run_mark(variant_at(results, at), path, g_array_index(values, struct run_value, i));
            axis_interval(&axis, &mark);
        }
        struct interval interval = result_mark(variant_at(results, at), path);
        if (!isnan(interval.centre))
            axis_interval(&axis, &interval);
    }
    return axis;
}

static void seeds_panel(struct drawing *drawing, const struct results *results, guint panel, const char *path)
{
    struct drawing table_only = {.script = g_string_new(NULL), .table = drawing->table};
    for (guint at = 0; at < results->variants->len; at++) {
        const struct result_variant *variant = variant_at(results, at);
        const GArray *values = g_hash_table_lookup(variant->measures, path);
        for (guint i = 0; values != NULL && i < values->len; i++) {
            struct run_value run = g_array_index(values, struct run_value, i);
            struct value_range range = result_range(variant, path, run.seed);
            struct interval mark = run_mark(variant, path, run);
            int side = (mark.high == INFINITY) - (mark.low == -INFINITY);
            table_text(drawing, path);
            table_text(drawing, variant->name);
            table_position(drawing, panel + 1);
            table_position(drawing, at + 1);
            table_number(drawing, (double)run.seed);
            script_number(drawing->script, mark.centre);
            script_number(drawing->script, side);
            table_number(&table_only, run.value);
            table_number(&table_only, range.censored != 0 ? range.at_most : NAN);
            table_row_end(drawing);
            drawing->bounded = drawing->bounded || side != 0;
        }
    }
    g_string_free(table_only.script, TRUE);
}

/* The mean or median of each row, which the CSV file does not repeat. */
static void seeds_centres(struct drawing *drawing, const struct results *results, const GPtrArray *paths, guint panels)
{
    g_string_append(drawing->script, "$centres << END_OF_DATA\n");
    for (guint panel = 0; panel < panels; panel++)
        for (guint at = 0; at < results->variants->len; at++) {
            struct interval interval = result_mark(variant_at(results, at), paths->pdata[panel]);
            g_string_append_printf(drawing->script, "%u %u ", panel + 1, at + 1);
            drawing->bare = drawing->bare || (interval.count > 1 && isnan(interval.low));
            script_number(drawing->script, interval.centre);
            script_number(drawing->script, interval.low);
            script_number(drawing->script, interval.high);
            g_string_append_c(drawing->script, '\n');
        }
    g_string_append(drawing->script, "END_OF_DATA\n");
}

int figure_seeds(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) paths = question_paths(drawing, results);
    g_autoptr(GArray) limits = limits_read(results);
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++)
        g_ptr_array_add(names, variant_at(results, i)->label);
    guint panels = panels_fitting(drawing, names->len, paths->len);
    if (panels == 0)
        return EXIT_USAGE;
    panels_begin(drawing, panels, names);
    for (guint i = 0; i < panels; i++) {
        struct axis axis = seeds_axis(results, paths->pdata[i]);
        if (!axis.values)
            return not_measured(drawing, paths->pdata[i]);
        limits_draw(drawing, limits, i + 1, paths->pdata[i], &axis);
        panel_axis(drawing, i, panels, paths->pdata[i], &axis);
        missing_note(drawing, results, paths->pdata[i]);
    }
    g_string_append_printf(drawing->script, "seeds = %zu\n", results_seeds(results));
    table_begin(drawing, "runs", "measure,variant,seed,value,at_most");
    for (guint i = 0; i < panels; i++)
        seeds_panel(drawing, results, i, paths->pdata[i]);
    table_end(drawing);
    seeds_centres(drawing, results, paths, panels);
    means_caption(drawing, results, (const char **)paths->pdata, panels);
    if (results_seeds(results) > 1)
        figure_note(drawing, "One dot per seed, and the estimate in black.");
    limits_note(drawing, limits);
    return EXIT_HELD;
}
