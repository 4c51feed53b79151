/* Figures of sweeps: measures over a varied parameter, with a line for each combination of the others. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "sim/cli/door.h"

#define LINES_MAX 8
#define PANELS_MAX 3

static const char *const sweep_paths[] = {"messages.lost",
                                          "messages.duplicated",
                                          "availability.publish.max_outage",
                                          "latency.confirm.p99",
                                          "latency.completion.p99",
                                          "availability.delivery.max_outage",
                                          "cost.frames_per_message",
                                          NULL};

struct swept_point {
    const struct result_variant *variant;
    guint line;   /* index of `lines` */
    double place; /* on the x axis */
};

struct swept {
    const struct results *results;
    guint along;       /* the parameter on the x axis: an index of results->varied */
    bool numeric;      /* all its values are numbers; otherwise they have equal distances */
    GPtrArray *values; /* char*: its values as written */
    GArray *places;    /* double: their positions */
    GPtrArray *lines;  /* char*: the combinations of the other parameters */
    GArray *points;    /* struct swept_point: line by line, from left to right */
};

static const struct swept_point *point_at(const struct swept *swept, guint index)
{
    return &g_array_index(swept->points, struct swept_point, index);
}

static guint text_index(GPtrArray *texts, const char *text)
{
    guint index;
    if (g_ptr_array_find_with_equal_func(texts, text, g_str_equal, &index))
        return index;
    g_ptr_array_add(texts, g_strdup(text));
    return texts->len - 1;
}

/* The number of different values of a parameter. */
static guint values_count(const struct results *results, guint parameter, bool *ret_numeric)
{
    g_autoptr(GHashTable) values = g_hash_table_new(g_str_hash, g_str_equal);
    *ret_numeric = true;
    for (guint i = 0; i < results->variants->len; i++) {
        const char *number = ((const struct result_variant *)results->variants->pdata[i])->numbers[parameter];
        char *end;
        double value = g_ascii_strtod(number, &end);
        *ret_numeric = *ret_numeric && end != number && *end == '\0' && isfinite(value);
        g_hash_table_add(values, (char *)(guintptr)number);
    }
    return g_hash_table_size(values);
}

/* The x axis shows the parameter with the most values; numbers come before names. */
static void swept_choose(struct swept *swept)
{
    guint best = 0;
    for (guint i = 0; swept->results->varied[i] != NULL; i++) {
        bool numeric;
        guint count = values_count(swept->results, i, &numeric), rank = count + (numeric && count > 1 ? 1000000 : 0);
        if (rank <= best)
            continue;
        best = rank;
        swept->along = i;
        swept->numeric = numeric;
    }
}

/* The values of the other parameters, without those that are the same everywhere. */
static char *point_line(const struct swept *swept, const struct result_variant *point)
{
    g_autoptr(GString) text = g_string_new(NULL);
    for (guint i = 0; swept->results->varied[i] != NULL; i++) {
        bool numeric;
        if (i != swept->along && values_count(swept->results, i, &numeric) > 1)
            g_string_append_printf(text, "%s%s", text->len > 0 ? ", " : "", point->texts[i]);
    }
    return g_strdup(text->str);
}

/* The position of each value. Numbers keep their distances, on a logarithmic axis if they differ much. */
static void swept_place(struct swept *swept)
{
    double least = INFINITY, most = 0;
    for (guint i = 0; i < swept->results->variants->len; i++) {
        const struct result_variant *point = swept->results->variants->pdata[i];
        double number = g_ascii_strtod(point->numbers[swept->along], NULL);
        guint known = swept->values->len, index = text_index(swept->values, point->texts[swept->along]);
        double place = swept->numeric ? number : index;
        if (index == known)
            g_array_append_val(swept->places, place);
        least = fmin(least, place);
        most = fmax(most, place);
    }
    for (guint i = 0; swept->numeric && least > 0 && most / least > 8 && i < swept->places->len; i++)
        g_array_index(swept->places, double, i) = log10(g_array_index(swept->places, double, i));
}

static gint points_compare(gconstpointer a, gconstpointer b)
{
    const struct swept_point *one = a, *other = b;
    if (one->line != other->line)
        return one->line < other->line ? -1 : 1;
    return (one->place > other->place) - (one->place < other->place);
}

static void swept_sort(struct swept *swept)
{
    for (guint i = 0; i < swept->results->variants->len; i++) {
        struct swept_point point = {.variant = swept->results->variants->pdata[i]};
        g_autofree char *line = point_line(swept, point.variant);
        guint value = text_index(swept->values, point.variant->texts[swept->along]);
        point.line = text_index(swept->lines, line);
        point.place = g_array_index(swept->places, double, value);
        g_array_append_val(swept->points, point);
    }
    g_array_sort(swept->points, points_compare);
}

/* False: an error was printed. */
static bool swept_begin(struct swept *swept, const struct results *results)
{
    *swept = (struct swept){.results = results};
    swept->values = g_ptr_array_new_with_free_func(g_free);
    swept->places = g_array_new(FALSE, FALSE, sizeof(double));
    swept->lines = g_ptr_array_new_with_free_func(g_free);
    swept->points = g_array_new(FALSE, FALSE, sizeof(struct swept_point));
    if (results->varied == NULL) {
        fprintf(stderr,
                "crashq: the results are not those of a sweep: add 'vary' to the scenario, or --vary PATH=a,b,c "
                "to 'crashq compare'\n");
        return false;
    }
    if (results->directories->len > 1) {
        fprintf(stderr, "crashq: this kind of figure shows one sweep and no other results\n");
        return false;
    }
    swept_choose(swept);
    swept_place(swept);
    swept_sort(swept);
    if (swept->lines->len <= LINES_MAX)
        return true;
    cli_say(stderr,
            "crashq: the sweep has %u combinations besides %s, but a figure shows %d lines: vary fewer values\n",
            swept->lines->len, results->varied[swept->along], LINES_MAX);
    return false;
}

static void swept_end(struct swept *swept)
{
    g_ptr_array_unref(swept->values);
    g_array_unref(swept->places);
    g_ptr_array_unref(swept->lines);
    g_array_unref(swept->points);
}

/* The names of the lines; none if there is only one without a name. */
static void lines_write(struct drawing *drawing, const struct swept *swept)
{
    g_autoptr(GPtrArray) none = g_ptr_array_new();
    bool named = swept->lines->len > 1 || *(const char *)swept->lines->pdata[0] != '\0';
    script_strings(drawing->script, "entry", named ? swept->lines : none);
    g_string_append_printf(drawing->script, "lines = %u\nalong = ", swept->lines->len);
    script_string(drawing->script, swept->results->varied[swept->along]);
}

static void caption_write(struct drawing *drawing, const struct swept *swept)
{
    const char *before = "Lines: ";
    for (guint i = 0; swept->results->varied[i] != NULL; i++) {
        bool numeric;
        if (i == swept->along || values_count(swept->results, i, &numeric) < 2)
            continue;
        g_string_append_printf(drawing->caption, "%s%s", before, swept->results->varied[i]);
        before = ", ";
    }
    g_string_append_printf(drawing->caption, "%sMeans over the seeds (medians for percentiles), with 95 %% intervals.",
                           drawing->caption->len > 0 ? ". " : "");
}

/* The ticks are the values. If there are many, only some have a text. */
static void places_write(struct drawing *drawing, const struct swept *swept)
{
    enum { TEXTS_MAX = 7 };
    g_autoptr(GString) text = g_string_new("set xtics (");
    guint step = 1 + (swept->places->len - 1) / TEXTS_MAX;
    double least = INFINITY, most = -INFINITY;
    for (guint i = 0; i < swept->places->len; i++) {
        char digits[G_ASCII_DTOSTR_BUF_SIZE];
        double place = g_array_index(swept->places, double, i);
        g_autoptr(GString) label = g_string_new(i % step == 0 ? swept->values->pdata[i] : "");
        g_string_replace(label, "%", "%%", 0); /* the text of a tick is a format */
        g_string_append_printf(text, "%stick_x(", i > 0 ? ", " : "");
        script_text(text, label->str);
        g_string_append_printf(text, ") %s", g_ascii_formatd(digits, sizeof digits, "%.9g", place));
        least = fmin(least, place);
        most = fmax(most, place);
    }
    double margin = most > least ? 0.06 * (most - least) : 1;
    g_string_append(text, ")");
    g_string_append(drawing->script, "places = ");
    script_string(drawing->script, text->str);
    g_string_append(drawing->script, "place_min = ");
    script_number(drawing->script, least - margin);
    g_string_append(drawing->script, "\nplace_max = ");
    script_number(drawing->script, most + margin);
    g_string_append_c(drawing->script, '\n');
}

static char *table_head(const struct results *results, const char *rest)
{
    GString *head = g_string_new(NULL);
    for (guint i = 0; results->varied[i] != NULL; i++) {
        csv_append(head, results->varied[i]);
        g_string_append_c(head, ',');
    }
    return g_string_free(g_string_append(head, rest), FALSE);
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
        struct interval interval = result_interval(results->variants->pdata[i], path);
        axis_interval(&axis, &interval);
    }
    return axis;
}

/* Measures that the parameters do not change are omitted, unless --measure names them. */
static GPtrArray *sweep_choose(const struct drawing *drawing, const struct results *results)
{
    GPtrArray *chosen = g_ptr_array_new();
    for (guint i = 0; drawing->measures != NULL && drawing->measures[i] != NULL; i++)
        g_ptr_array_add(chosen, drawing->measures[i]);
    for (guint i = 0; drawing->measures == NULL && sweep_paths[i] != NULL && chosen->len < PANELS_MAX; i++) {
        if (results_differ(results, sweep_paths[i]))
            g_ptr_array_add(chosen, (char *)(guintptr)sweep_paths[i]);
    }
    if (chosen->len == 0)
        g_ptr_array_add(chosen, (char *)(guintptr)sweep_paths[0]);
    return chosen;
}

static int sweep_write(struct drawing *drawing, const struct swept *swept, const GPtrArray *paths)
{
    const struct results *results = swept->results;
    lines_write(drawing, swept);
    places_write(drawing, swept);
    g_string_append_printf(drawing->script, "panels = %u\narray axis[%u]\narray caption[%u]\n", paths->len, paths->len,
                           paths->len);
    for (guint panel = 0; panel < paths->len; panel++) {
        struct axis axis = sweep_axis(results, paths->pdata[panel]);
        if (!axis.values) {
            cli_say(stderr, "crashq: the results have no values of %s\n", (const char *)paths->pdata[panel]);
            return EXIT_USAGE;
        }
        g_autofree char *title = measure_title(paths->pdata[panel], &axis);
        g_string_append_printf(drawing->script, "caption[%u] = ", panel + 1);
        script_string(drawing->script, title);
        g_string_append_printf(drawing->script, "axis[%u] = ", panel + 1);
        script_axis(drawing->script, 'y', &axis);
    }
    g_autofree char *head = table_head(results, "measure,value,low,high");
    table_begin(drawing, "points", head);
    for (guint panel = 0; panel < paths->len; panel++)
        for (guint i = 0; i < swept->points->len; i++) {
            struct interval interval = result_interval(point_at(swept, i)->variant, paths->pdata[panel]);
            table_position(drawing, panel + 1);
            point_write(drawing, swept, point_at(swept, i));
            table_text(drawing, paths->pdata[panel]);
            table_interval(drawing, &interval);
            table_row_end(drawing);
        }
    table_end(drawing);
    caption_write(drawing, swept);
    return EXIT_HELD;
}

int figure_sweep(struct drawing *drawing, const struct results *results)
{
    struct swept swept;
    int status = EXIT_USAGE;
    if (swept_begin(&swept, results)) {
        g_autoptr(GPtrArray) paths = sweep_choose(drawing, results);
        status = sweep_write(drawing, &swept, paths);
    }
    swept_end(&swept);
    return status;
}

/* ---- detector ---- */

struct point_place {
    double x, y;
};

/* Whether the text of a point hides no earlier one. */
static bool place_take(GArray *taken, struct point_place place)
{
    for (guint i = 0; i < taken->len; i++) {
        const struct point_place *other = &g_array_index(taken, struct point_place, i);
        if (fabs(other->x - place.x) < 0.18 && fabs(other->y - place.y) < 0.09)
            return false;
    }
    g_array_append_val(taken, place);
    return true;
}

static void detector_points(struct drawing *drawing, const struct swept *swept, const char *const paths[2],
                            const struct axis axes[2])
{
    g_autoptr(GArray) taken = g_array_new(FALSE, FALSE, sizeof(struct point_place));
    for (guint i = 0; i < swept->points->len; i++) {
        const struct swept_point *point = point_at(swept, i);
        struct interval mistakes = result_interval(point->variant, paths[0]);
        struct interval detection = result_interval(point->variant, paths[1]);
        struct point_place place = {axis_place(&axes[0], mistakes.centre), axis_place(&axes[1], detection.centre)};
        bool named = !isnan(place.x) && !isnan(place.y) && place_take(taken, place);
        table_position(drawing, named ? text_index(swept->values, point->variant->texts[swept->along]) + 1 : 0);
        point_write(drawing, swept, point);
        table_interval(drawing, &mistakes);
        table_interval(drawing, &detection);
        table_row_end(drawing);
    }
}

static int detector_write(struct drawing *drawing, const struct swept *swept)
{
    static const char *const paths[] = {"detector.mistakes", "detector.detection_time.mean"};
    struct axis axes[G_N_ELEMENTS(paths)];
    lines_write(drawing, swept);
    for (guint i = 0; i < G_N_ELEMENTS(paths); i++) {
        axes[i] = sweep_axis(swept->results, paths[i]);
        if (!axes[i].values) {
            cli_say(stderr, "crashq: the results have no values of %s\n", paths[i]);
            return EXIT_USAGE;
        }
        g_autofree char *title = measure_title(paths[i], &axes[i]);
        g_string_append_printf(drawing->script, "caption_%c = ", "xy"[i]);
        script_string(drawing->script, title);
        g_string_append_printf(drawing->script, "axis_%c = ", "xy"[i]);
        script_axis(drawing->script, "xy"[i], &axes[i]);
    }
    script_strings(drawing->script, "value", swept->values);
    g_autofree char *head =
        table_head(swept->results, "mistakes,mistakes.low,mistakes.high,detection,detection.low,detection.high");
    table_begin(drawing, "points", head);
    detector_points(drawing, swept, paths, axes);
    table_end(drawing);
    caption_write(drawing, swept);
    return EXIT_HELD;
}

int figure_detector(struct drawing *drawing, const struct results *results)
{
    struct swept swept;
    int status = swept_begin(&swept, results) ? detector_write(drawing, &swept) : EXIT_USAGE;
    swept_end(&swept);
    return status;
}
