/* Figures of sweeps: measures over a varied parameter, or their paired differences. sweep_layout.h arranges them. */
#include <math.h>
#include <stdio.h>

#include "analysis/figure/main_measures.h"
#include "analysis/figure/run_dots.h"
#include "analysis/figure/sweep_layout.h"
#include "analysis/measures/comparison.h"
#include "analysis/text/numbers.h"
#include "analysis/text/say.h"
#include "sim/scenario/yaml/path_patterns.h"

#define PANELS_OF_PAGE 12

static const struct swept_point *point_at(const struct swept *swept, guint index)
{
    return &g_array_index(swept->points, struct swept_point, index);
}

/* The names of the lines, below those of their parameters; none if there is only one line. */
static void lines_write(struct drawing *drawing, const struct swept *swept)
{
    g_autoptr(GPtrArray) none = g_ptr_array_new();
    g_autofree char *paths = swept_role_words(swept, SWEPT_LINE);
    bool plain = *paths == '\0' || g_str_equal(paths, "variant"); /* the names of variants need no title */
    g_autofree char *title = plain ? g_strdup("") : g_strconcat(paths, ":", NULL);
    script_names(drawing, "entry", swept->lines->len > 1 ? swept->lines : none);
    script_string(g_string_append(drawing->script, "legend_title = "), title);
    if (plain)
        script_styles(drawing, swept->results, swept->lines);
    guint bases = 0; /* a bit for each line that would show the base against itself */
    for (guint i = 0; i < swept->points->len && swept->roles[swept->against] == SWEPT_LINE; i++)
        bases |= (guint)(point_at(swept, i)->base == point_at(swept, i)->variant) << point_at(swept, i)->line;
    g_string_append_printf(drawing->script, "lines = %u\nbases = %u\npaired = %d\n", swept->lines->len, bases,
                           swept->against_value != NULL);
}

/* "async" or "nodes = 3". The caller frees it. */
static char *base_name(const struct swept *swept)
{
    if (swept->against == 0)
        return g_strdup(figure_label(swept->drawing, swept->against_value));
    g_autofree char *words = swept_words(swept, swept->against);
    g_autofree char *value = figure_phrase(swept->drawing, swept->against_value);
    return g_strdup_printf("%s = %s", words, value);
}

static void caption_write(struct drawing *drawing, const struct swept *swept, const char *const *paths, guint count)
{
    g_autofree char *facets = swept_role_words(swept, SWEPT_FACET);
    g_autofree char *base = swept->against_value != NULL ? base_name(swept) : NULL;
    if (base != NULL)
        figure_method(drawing, "Differences to %s, seed by seed.", base);
    means_caption(drawing, swept->results, paths, count);
    if (*facets != '\0')
        figure_method(drawing, "The panels differ in %s.", facets);
    if (results_seeds(swept->results) == 1) {
        drawing->bare = false;
    } else if (base != NULL) {
        figure_note(drawing, "Filled marks are significant after Holm's correction for this figure.");
        if (swept->numeric && swept->lines->len > 1U + (swept->roles[swept->against] == SWEPT_LINE))
            figure_note(drawing, "Markers for the same value are offset sideways.");
    }
}

/* Each value has the unit in which it was written, unless the label names one. */
static void values_write(struct drawing *drawing, const struct swept *swept)
{
    g_autofree char *along = swept_words(swept, swept->along);
    g_autoptr(GPtrArray) converted = g_ptr_array_new_with_free_func(g_free);
    const char *largest = "";
    double factor, most = -INFINITY;
    for (guint i = 0; swept->numeric && i < swept->values->len; i++) { /* a 0 can lack its unit */
        largest = g_array_index(swept->places, double, i) > most ? swept->values->pdata[i] : largest;
        most = fmax(most, g_array_index(swept->places, double, i));
    }
    script_take(drawing->script, "x_text",
                setting_title(drawing, along, largest, swept->logarithmic ? "log scale" : "", &factor));
    for (guint i = 0; factor > 0 && i < swept->values->len; i++) {
        double place = g_array_index(swept->places, double, i), value = swept->logarithmic ? pow(10, place) : place;
        g_ptr_array_add(converted, value_words(MEASURE_NUMBER, factor * value));
    }
    script_names(drawing, "value", factor > 0 ? converted : swept->values);
}

static void places_write(struct drawing *drawing, const struct swept *swept)
{
    GString *script = drawing->script;
    double least = INFINITY, most = -INFINITY;
    values_write(drawing, swept);
    g_string_append_printf(script, "numeric = %d\narray place[value_count]", swept->numeric);
    for (guint i = 0; i < swept->places->len; i++) {
        double place = g_array_index(swept->places, double, i);
        g_string_append_printf(script, "\nplace[%u] = ", i + 1);
        script_number(script, place);
        least = fmin(least, place);
        most = fmax(most, place);
    }
    double margin = !swept->numeric ? 0.5 : most > least ? 0.1 * (most - least) : fmax(1, fabs(most));
    script_number(g_string_append(script, "\nplace_min = 1.0 * "), least - margin);
    script_number(g_string_append(script, "\nplace_max = 1.0 * "), most + margin);
    g_string_append_c(script, '\n');
}

/* Each facet has the same number of titles. */
static void facets_write(struct drawing *drawing, const struct swept *swept)
{
    g_autoptr(GPtrArray) titles = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < swept->facets->len; i++) {
        g_auto(GStrv) parts = g_strsplit(swept->facets->pdata[i], "\n", -1);
        for (guint part = 0; parts[part] != NULL; part++)
            g_ptr_array_add(titles, g_strdup(parts[part]));
    }
    script_names(drawing, "heading", titles);
    g_string_append_printf(drawing->script, "facets = %u\nrow_length = %u\n", swept->facets->len, swept->row_length);
}

/* The values of a point in the CSV file; its line and position for gnuplot. */
static void point_write(struct drawing *drawing, const struct swept *swept, const struct swept_point *point)
{
    for (guint i = 0; swept->results->varied[i] != NULL; i++)
        table_text(drawing, point->variant->numbers[i]);
    table_position(drawing, point->line + 1);
    script_number(drawing->script, point->place);
}

/* ---- sweep ---- */

static struct axis sweep_axis(const struct results *results, const char *path)
{
    struct axis axis = {.unit = measure_unit_at(path)};
    for (guint i = 0; i < results->variants->len; i++) {
        struct interval interval = result_mark(results->variants->pdata[i], path);
        axis_estimate(&axis, &interval);
    }
    return axis;
}

struct estimates { /* by measure, then by point */
    struct interval *intervals;
    double *p_values; /* of differences, corrected */
};

static void estimates_fill(const struct estimates *estimates, const struct swept *swept, const GPtrArray *paths)
{
    guint points = swept->points->len;
    for (guint i = 0; i < paths->len * points; i++) {
        const struct swept_point *point = point_at(swept, i % points);
        const char *path = paths->pdata[i / points];
        estimates->p_values[i] = NAN;
        estimates->intervals[i] = swept->against_value != NULL ? swept_difference(point, path, &estimates->p_values[i])
                                                               : result_mark(point->variant, path);
    }
    statistics_holm(estimates->p_values, paths->len * points);
}

/* The marks drawn over the means: single runs, worst runs and stops. */
struct overlays {
    struct run_dots dots;
    GString *worst, *stops;
};

static void overlays_add(struct overlays *overlays, const struct swept *swept, guint panel, const char *path,
                         bool limited, struct axis *axis)
{
    bool split = outage_has_late_part(swept->results, path);
    for (guint i = 0; i < swept->points->len; i++) {
        const struct swept_point *point = point_at(swept, i);
        struct score score = variant_score(point->variant, path);
        char digits[G_ASCII_DTOSTR_BUF_SIZE];
        g_autofree char *position = g_strdup_printf("%u %u %s", panel * swept->facets->len + point->facet + 1,
                                                    point->line + 1, number_text(point->place, digits));
        if (swept->against_value != NULL) {
            run_dots_add_paired(&overlays->dots, position, point, path, axis);
            continue;
        }
        run_dots_add(&overlays->dots, position, point->variant, path, axis);
        if (limited && worst_is_apart(&score)) {
            axis_value(axis, score.worst);
            g_string_append_printf(overlays->worst, "%s %s\n", position, number_text(score.worst, digits));
        }
        if (split) {
            double stop = outage_stop(point->variant, path);
            axis_widen(axis, stop);
            g_string_append_printf(overlays->stops, "%s ", position);
            script_number(overlays->stops, stop);
            script_number(overlays->stops, score.value.centre);
            g_string_append_c(overlays->stops, '\n');
        }
    }
}

static void overlays_write(struct overlays *overlays, struct drawing *drawing)
{
    g_string_append_printf(drawing->script, "$worst << END_OF_DATA\n0 0 0 1\n%sEND_OF_DATA\n", overlays->worst->str);
    g_string_append_printf(drawing->script, "$stops << END_OF_DATA\n0 0 0 1 1\n%sEND_OF_DATA\n", overlays->stops->str);
    run_dots_end(&overlays->dots, drawing);
    if (overlays->stops->len > 0)
        figure_note(drawing, "A hollow box spans the time running late. For the rest of the outage, work was stopped.");
    if (overlays->worst->len > 0)
        figure_note(drawing, WORST_RUN_NOTE);
}

static bool axes_write(struct drawing *drawing, const struct swept *swept, const GPtrArray *paths,
                       const struct interval *intervals)
{
    g_autofree char *base = swept->against_value != NULL ? base_name(swept) : NULL;
    g_autoptr(GArray) limits = limits_read(swept->results);
    g_autoptr(GString) worst = g_string_new(NULL), stops = g_string_new(NULL);
    struct overlays overlays = {run_dots_begin(paths->len * swept->points->len), worst, stops};
    g_string_append_printf(drawing->script, "panels = %u\narray axis[panels]\narray caption[panels]\n", paths->len);
    for (guint panel = 0; panel < paths->len; panel++) {
        struct axis axis = {.unit = measure_unit_at(paths->pdata[panel])};
        for (guint i = 0; i < swept->points->len; i++)
            axis_estimate(&axis, intervals++);
        if (!axis.values) {
            figure_refuse(drawing, "the results have no values of %s", (const char *)paths->pdata[panel]);
            run_dots_end(&overlays.dots, drawing);
            return false;
        }
        if (base != NULL)
            axis.smallest = 0; /* linear: a difference near 0 is noise, and needs no room */
        bool limited = base == NULL && limits_draw(drawing, limits, panel + 1, paths->pdata[panel], &axis);
        overlays_add(&overlays, swept, panel, paths->pdata[panel], limited, &axis);
        g_autofree char *name = measure_title(drawing, paths->len == 1 ? 'y' : 0, paths->pdata[panel], &axis);
        g_autofree char *title = base != NULL ? g_strdup_printf("%s, difference to %s", name, base) : g_strdup(name);
        g_string_append_printf(drawing->script, "caption[%u] = ", panel + 1);
        script_string(drawing->script, title);
        g_string_append_printf(drawing->script, "axis[%u] = ", panel + 1);
        script_axis(drawing->script, 'y', &axis);
        missing_note(drawing, swept->results, paths->pdata[panel]);
    }
    overlays_write(&overlays, drawing);
    if (base == NULL)
        limits_note(drawing, limits);
    return true;
}

static int sweep_write(struct drawing *drawing, const struct swept *swept, const GPtrArray *paths)
{
    guint points = swept->points->len;
    bool paired = swept->against_value != NULL, unknown = false;
    g_autofree struct interval *intervals = g_new(struct interval, paths->len * points);
    g_autofree double *p_values = g_new(double, paths->len *points);
    estimates_fill(&(struct estimates){intervals, p_values}, swept, paths);
    if (!axes_write(drawing, swept, paths, intervals))
        return EXIT_USAGE;
    lines_write(drawing, swept);
    places_write(drawing, swept);
    facets_write(drawing, swept);
    g_autofree char *head = swept_table_head(swept->results, paired ? "measure,difference,low,high,significant"
                                                                    : "measure,value,low,high");
    table_begin(drawing, "points", head);
    for (guint i = 0; i < paths->len * points; i++) {
        const struct swept_point *point = point_at(swept, i % points);
        table_position(drawing, i / points * swept->facets->len + point->facet + 1);
        point_write(drawing, swept, point);
        table_text(drawing, paths->pdata[i / points]);
        table_estimate(drawing, &intervals[i]);
        unknown =
            unknown || (paired && interval_is_unknown(&intervals[i]) &&
                        !deadlines_distort_pair(point->variant, point->base, paths->pdata[i / points]));
        if (paired)
            table_number(drawing, p_values[i] < 1 - REPORT_CONFIDENCE);
        else
            table_position(drawing, 1);
        table_position(drawing, variant_is_unfinished(point->variant) ||
                                    (point->base != NULL && variant_is_unfinished(point->base)));
        table_row_end(drawing);
    }
    table_end(drawing);
    unfinished_note(drawing, swept->results);
    caption_write(drawing, swept, (const char **)paths->pdata, paths->len);
    if (unknown)
        figure_note(drawing, "A difference is unknown if both values are only bounds.");
    return EXIT_HELD;
}

/* A panel in which each difference is unknown shows nothing, so only one of them can remain. */
static void unknown_panels_remove(const struct swept *swept, GPtrArray *paths)
{
    for (guint panel = paths->len; panel-- > 0 && paths->len > 1;) {
        bool known = false;
        for (guint i = 0; i < swept->points->len; i++) {
            double p_value;
            struct interval difference = swept_difference(point_at(swept, i), paths->pdata[panel], &p_value);
            known = known || (point_at(swept, i)->base != point_at(swept, i)->variant && !isnan(difference.centre) &&
                              !interval_is_unknown(&difference));
        }
        if (!known)
            g_ptr_array_remove_index(paths, panel);
    }
}

static int sweep_draw(struct drawing *drawing, const struct results *results, enum swept_style style)
{
    struct swept swept;
    int status = EXIT_USAGE;
    drawing->layout = "sweep";
    if (swept_begin(&swept, drawing, results, style)) {
        g_autoptr(GPtrArray) paths = question_paths(drawing, results);
        if (drawing->measures == NULL && swept.facets->len == 1 && /* facets leave no room for further panels */
            path_list_matches(results->varied[swept.along], DETECTOR_KEYS))
            detector_paths_lead(results, paths, swept.lines->len == 1);
        if (drawing->measures == NULL && style == SWEPT_DIFFERENCES)
            unknown_panels_remove(&swept, paths);
        if (drawing->measures == NULL) /* they fit on a page */
            g_ptr_array_set_size(paths, (gint)CLAMP(PANELS_OF_PAGE / swept.facets->len, 1, paths->len));
        status = sweep_write(drawing, &swept, paths);
    }
    swept_end(&swept);
    return status;
}

int figure_sweep(struct drawing *drawing, const struct results *results)
{
    return sweep_draw(drawing, results, SWEPT_VALUES);
}

int figure_sweep_differences(struct drawing *drawing, const struct results *results)
{
    return sweep_draw(drawing, results, SWEPT_DIFFERENCES);
}

/* ---- detector ---- */

struct point_place {
    double x, y, width; /* relative to the panel */
};

/* Whether the text of a point hides no earlier one. */
static bool place_take(GArray *taken, struct point_place place)
{
    for (guint i = 0; i < taken->len; i++) {
        const struct point_place *other = &g_array_index(taken, struct point_place, i);
        if (place.x < other->x + other->width && other->x < place.x + place.width && fabs(other->y - place.y) < 0.09)
            return false;
    }
    g_array_append_val(taken, place);
    return true;
}

static void detector_points(struct drawing *drawing, const struct swept *swept, const char *const paths[2],
                            const struct axis axes[2])
{
    g_autoptr(GArray) taken = g_array_new(FALSE, FALSE, sizeof(struct point_place));
    g_autoptr(GArray) spots = g_array_new(FALSE, FALSE, sizeof(struct spot));
    for (guint i = 0; i < swept->points->len; i++) {
        const struct swept_point *point = point_at(swept, i);
        struct spot spot = {axis_place(&axes[0], result_mark(point->variant, paths[0]).centre),
                            axis_place(&axes[1], result_mark(point->variant, paths[1]).centre), point->line};
        g_array_append_val(spots, spot);
    }
    for (guint i = 0; i < swept->points->len; i++) {
        const struct swept_point *point = point_at(swept, i);
        const struct spot *spot = &g_array_index(spots, struct spot, i);
        struct interval mistakes = result_mark(point->variant, paths[0]);
        struct interval detection = result_mark(point->variant, paths[1]);
        struct point_place place = {spot->x, spot->y, (text_ems(swept->values->pdata[point->value]) + 1) / 20};
        bool named = !isnan(place.x) && !isnan(place.y) && place_take(taken, place);
        table_position(drawing, named ? point->value + 1 : 0);
        point_write(drawing, swept, point);
        table_interval(drawing, &mistakes);
        table_interval(drawing, &detection);
        script_number(drawing->script, spot_size(drawing, spots, i));
        table_row_end(drawing);
    }
}

static int detector_write(struct drawing *drawing, const struct swept *swept)
{
    static const char *const paths[] = {"detector.mistakes", "detector.detection_time.mean", NULL};
    struct axis axes[] = {sweep_axis(swept->results, paths[0]), sweep_axis(swept->results, paths[1])};
    struct run_dots dots = run_dots_begin(swept->points->len);
    dots.across = paths[0];
    dots.across_axis = &axes[0];
    for (guint i = 0; i < swept->points->len; i++) {
        g_autofree char *position = g_strdup_printf("1 %u", point_at(swept, i)->line + 1);
        run_dots_add(&dots, position, point_at(swept, i)->variant, paths[1], &axes[1]);
    }
    run_dots_end(&dots, drawing);
    g_string_append(drawing->script, "array caption[1]\n");
    lines_write(drawing, swept);
    for (guint i = 0; i < G_N_ELEMENTS(axes); i++) {
        if (!axes[i].values) {
            figure_refuse(drawing, "the results have no values of %s", paths[i]);
            return EXIT_USAGE;
        }
        script_take(drawing->script, i == 0 ? "x_text" : "caption[1]",
                    measure_title(drawing, "xy"[i], paths[i], &axes[i]));
        g_string_append_printf(drawing->script, "axis_%c = ", "xy"[i]);
        script_axis(drawing->script, "xy"[i], &axes[i]);
    }
    script_names(drawing, "value", swept->values);
    g_autofree char *head =
        swept_table_head(swept->results, "mistakes,mistakes.low,mistakes.high,detection,detection.low,detection.high");
    table_begin(drawing, "points", head);
    detector_points(drawing, swept, paths, axes);
    table_end(drawing);
    g_autofree char *along = swept_words(swept, swept->along);
    figure_note(drawing, "Point labels: %s.", along);
    g_autofree char *missing = missing_words(drawing, swept->results, paths);
    if (missing != NULL)
        figure_note(drawing, "No detection was measured with %s.", missing);
    caption_write(drawing, swept, paths, G_N_ELEMENTS(axes));
    return EXIT_HELD;
}

int figure_detector(struct drawing *drawing, const struct results *results)
{
    struct swept swept;
    int status = swept_begin(&swept, drawing, results, SWEPT_ONE_PANEL) ? detector_write(drawing, &swept) : EXIT_USAGE;
    swept_end(&swept);
    return status;
}
