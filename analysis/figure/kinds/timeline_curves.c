/* Writes the gnuplot data of the timeline figure, which shows measures over the time of a run; figure_timeline.c calls
 * it. Each measure has a panel, with a curve for each compared configuration (variant). All share the time axis. */
#include <math.h>
#include <stdio.h>

#include "analysis/figure/main_measures.h"
#include "analysis/text/numbers.h"
#include "analysis/text/say.h"
#include "sim/scenario/yaml/path_patterns.h"

/* Rates above this multiple of the offered rate leave the panel, and a note gives the highest one. */
#define BURST_MAX 2
#define WINDOWS_OF_ONE_MESSAGE 6 /* see window_needed() */
#define WINDOWS_MAX 600          /* a page cannot show more */
#define WIDE_EMS 45              /* a figure across both columns of a paper */

enum curve_form {
    FORM_RATE,
    FORM_LATENCY,
    FORM_SAMPLES
}; /* steps; a line; no line, which would hide what lies between */
enum {
    PANEL_CONFIRMED,
    PANEL_DELIVERED,
    PANEL_CONSUMED,
    PANEL_P50,
    PANEL_P99,
    PANEL_COMPLETION_P50,
    PANEL_COMPLETION_P99,
    PANEL_WAITING,
    PANELS
};

static const struct panel {
    const char *measures; /* a pattern of the paths that choose it */
    const char *words;    /* NULL: those of the measure */
    int value;
    enum curve_form form;
} panels[PANELS] = {
    [PANEL_CONFIRMED] = {"throughput.confirmed", NULL, ROW_CONFIRMED, FORM_RATE},
    [PANEL_DELIVERED] = {"messages.delivered", "delivered messages per second", ROW_DELIVERED, FORM_RATE},
    [PANEL_CONSUMED] = {"throughput.consumed", "processed messages per second", ROW_CONSUMED, FORM_RATE},
    [PANEL_P50] = {"latency.confirm.p50", NULL, ROW_P50, FORM_LATENCY},
    [PANEL_P99] = {"latency.confirm.p99", NULL, ROW_P99, FORM_LATENCY},
    [PANEL_COMPLETION_P50] = {"latency.completion.p50", "completion latency, median", ROW_COMPLETION_P50, FORM_LATENCY},
    [PANEL_COMPLETION_P99] = {"latency.completion.p99", "completion latency, p99", ROW_COMPLETION_P99, FORM_LATENCY},
    [PANEL_WAITING] = {"queues.*.length_mean|length_max", "messages waiting in queues", ROW_WAITING, FORM_SAMPLES},
};

struct rate_unit {
    const char *name;
    double seconds;
};

struct curves {
    struct drawing *drawing;
    const GPtrArray *columns;
    GArray *limits;
    double time_max, window, load_end, em_s;
    double stored_window;    /* `window` can span several */
    double most[ROW_VALUES]; /* of all variants; NAN: not measured */
    bool refused;            /* a variant had an outage of publishing, or rejections */
    bool limited;            /* a panel has the line of an expectation */
    double peak;             /* the highest rate above an axis; 0: there is none */
    double peak_factor;      /* that of its axis */
    GString *points, *marks;
};

static bool row_has_events(const double *values)
{
    return values[ROW_OFFERED] > 0 || values[ROW_CONFIRMED] > 0 || values[ROW_DELIVERED] > 0 ||
           values[ROW_CONSUMED] > 0 || values[ROW_WAITING] > 0;
}

static const double *values_at(const struct timeline_column *column, guint row)
{
    return g_array_index(column->rows, struct timeline_point, row).values;
}

/* ---- windows ---- */

/* Narrow windows of a light load hold 0 or 1 message, and their curve is a solid bar. As for the bins of a histogram,
 * the number of windows that the eye can follow grows with the cube root of the number of messages. */
static double window_needed(const struct timeline_column *column, double time_max)
{
    double offered = 0, consumed = 0;
    for (guint row = 0; row < column->rows->len; row++) {
        offered += values_at(column, row)[ROW_OFFERED] * column->window;
        consumed += values_at(column, row)[ROW_CONSUMED] * column->window;
    }
    double messages = fmax(offered, consumed);
    return time_max / (messages > 0 ? fmin(WINDOWS_OF_ONE_MESSAGE * cbrt(messages), WINDOWS_MAX) : WINDOWS_MAX);
}

/* A whole number of stored windows, and if possible a round time. */
static double window_choose(const struct curves *curves)
{
    static const double round_s[] = {0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2,  0.5,  1,    2,     5,     10,    15,
                                     30,    60,    120,  300,  600,  900, 1800, 3600, 7200, 10800, 21600, 43200, 86400};
    double stored = curves->stored_window, needed = curves->drawing->window_s;
    bool automatic = needed == 0;
    for (guint i = 0; automatic && i < curves->columns->len; i++)
        needed = fmax(needed, window_needed(curves->columns->pdata[i], curves->time_max));
    for (size_t i = 0; automatic && needed > stored && i < G_N_ELEMENTS(round_s); i++)
        if (round_s[i] >= needed && round_s[i] <= 2.5 * needed && fabs(remainder(round_s[i], stored)) < 1e-9)
            return round_s[i];
    return stored * fmax(1, ceil(needed / stored - 1e-6));
}

/* Rates become means. Percentiles cannot be merged, so latencies and lengths keep their highest value. */
static void rows_merge(struct timeline_column *column, double window)
{
    struct timeline_point *rows = (struct timeline_point *)(void *)column->rows->data;
    guint count = (guint)CLAMP(round(window / column->window), 1, G_MAXINT), merged = 0;
    for (guint first = 0; first < column->rows->len; first += count) {
        struct timeline_point point = rows[first];
        for (int value = ROW_OFFERED; value < ROW_VALUES; value++) {
            double sum = 0, highest = NAN;
            for (guint row = first; row < MIN(first + count, column->rows->len); row++) {
                sum += rows[row].values[value];
                highest = fmax(highest, rows[row].values[value]);
            }
            point.values[value] = value <= ROW_CONSUMED || value == ROW_DELIVERED ? sum / count : highest;
        }
        rows[merged++] = point;
    }
    g_array_set_size(column->rows, merged);
    column->window *= count;
}

/* The shortest unit of time in which the highest rate is at least one message. */
static struct rate_unit rate_unit_choose(const struct curves *curves)
{
    static const struct rate_unit units[] = {{"second", 1}, {"minute", 60}, {"hour", 3600}, {"day", 86400}};
    double most = curves->most[ROW_OFFERED] > 0 ? curves->most[ROW_OFFERED] : curves->most[ROW_CONSUMED];
    size_t unit = 0;
    while (unit + 1 < G_N_ELEMENTS(units) && most > 0 && most * units[unit].seconds < 0.999)
        unit++;
    return units[unit];
}

/* ---- ranges ---- */

static void ranges_widen(struct curves *curves, struct timeline_column *column)
{
    for (guint i = 0; i < column->marks->len; i++) {
        const struct lane_mark *mark = &g_array_index(column->marks, struct lane_mark, i);
        curves->time_max = fmax(curves->time_max, mark->end);
        curves->refused = curves->refused || mark->lane == LANE_PUBLISH || mark->lane == LANE_REJECTED;
    }
    column->window = column->rows->len > 1 ? values_at(column, 1)[ROW_TIME] : 1;
    curves->stored_window = fmax(curves->stored_window, column->window);
    for (guint row = 0; row < column->rows->len; row++)
        if (row_has_events(values_at(column, row)))
            curves->time_max = fmax(curves->time_max, values_at(column, row)[ROW_TIME] + column->window);
}

static void maxima_widen(struct curves *curves, const struct timeline_column *column)
{
    for (guint row = 0; row < column->rows->len; row++)
        for (int value = 0; value < ROW_VALUES; value++)
            curves->most[value] = fmax(curves->most[value], values_at(column, row)[value]);
}

/* The time axis ends with the last activity or mark, and has room for the arrow of an outage that was cut short. */
static void ranges_find(struct curves *curves)
{
    guint censored = 0;
    for (int value = 0; value < ROW_VALUES; value++)
        curves->most[value] = NAN;
    for (guint i = 0; i < curves->columns->len; i++) {
        struct timeline_column *column = curves->columns->pdata[i];
        ranges_widen(curves, column);
        curves->load_end = fmax(curves->load_end, column->load_end);
        censored |= column->censored;
    }
    curves->time_max = fmax(curves->time_max, curves->stored_window);
    if (curves->load_end <= 2 * curves->time_max) /* a much later one would leave no room for the rest */
        curves->time_max = fmax(curves->time_max, curves->load_end);
    curves->window = window_choose(curves);
    for (guint i = 0; i < curves->columns->len; i++) {
        rows_merge(curves->columns->pdata[i], curves->window);
        maxima_widen(curves, curves->columns->pdata[i]);
    }
    curves->time_max = ceil(curves->time_max / curves->window - 1e-6) * curves->window; /* it shows whole windows */
    curves->time_max *= censored != 0 ? 1.09 : 1;
}

/* The measure of the other panels is not what their curves show. */
static bool panel_takes_limits(const struct panel *panel)
{
    return panel->value != ROW_DELIVERED && panel->value != ROW_WAITING;
}

/* Later latencies are only lower bounds. */
static double repair_time(const struct timeline_column *column, const struct panel *panel)
{
    return panel->value >= ROW_COMPLETION_P50 ? column->completion_repair : column->repair;
}

/* A bit for each panel. Curves of several variants in a narrow figure leave out the panels that add little. */
static guint panels_choose(const struct curves *curves, double ems)
{
    guint chosen = 0;
    for (GStrv path = curves->drawing->measures; path != NULL && *path != NULL; path++) {
        guint panel = 0;
        while (panel < PANELS && !path_matches(*path, panels[panel].measures))
            panel++;
        chosen |= panel < PANELS ? 1U << panel : 0;
        if (panel == PANELS)
            cli_say(stderr,
                    "crashq: warning: a timeline has no panel for %s, only for throughput.confirmed, delivered, "
                    "throughput.consumed, confirm.p50, confirm.p99, completion.p50, completion.p99 and "
                    "queues.NAME.length_max\n",
                    *path);
    }
    if (chosen != 0)
        return chosen;
    bool confirms = curves->most[ROW_CONFIRMED] > 0, roomy = ems >= WIDE_EMS || curves->columns->len == 1;
    bool completions = !isnan(curves->most[ROW_COMPLETION_P99]);
    chosen = 1U << PANEL_CONSUMED | (guint)completions << PANEL_COMPLETION_P99;
    if (confirms && (ems >= WIDE_EMS || !completions || curves->refused))
        chosen |= 1U << PANEL_CONFIRMED;
    if (confirms && (ems >= WIDE_EMS || !completions))
        chosen |= 1U << PANEL_P99;
    for (guint i = 0; i < curves->limits->len; i++)
        for (guint panel = 0; panel < PANELS; panel++)
            if (g_str_equal(panels[panel].measures, g_array_index(curves->limits, struct limit, i).path) &&
                panel_takes_limits(&panels[panel]) && !isnan(curves->most[panels[panel].value]))
                chosen |= 1U << panel;
    return chosen | (guint)(roomy && curves->most[ROW_WAITING] > 0) << PANEL_WAITING;
}

static struct axis panel_axis(struct curves *curves, const struct panel *panel)
{
    struct axis axis = {.unit = panel->form == FORM_LATENCY ? MEASURE_SECONDS : MEASURE_NUMBER, .ticks = 3};
    axis.rate = panel->form == FORM_RATE;
    double most = fmax(curves->most[panel->value], 0), offered = fmax(curves->most[ROW_OFFERED], 0);
    if (panel->form == FORM_RATE && offered > 0 && most > 1.06 * BURST_MAX * offered) {
        curves->peak = fmax(curves->peak, most);
        most = BURST_MAX * offered;
    }
    if (panel->form != FORM_LATENCY) {
        axis_value(&axis, 0);
        double one = 1 / rate_unit_choose(curves).seconds;
        axis_value(&axis, panel->form == FORM_RATE ? fmax(fmax(most, offered), one) : fmax(most, 5));
        return axis;
    }
    axis.ticks = 4;
    for (guint i = 0; i < curves->columns->len; i++) {
        const struct timeline_column *column = curves->columns->pdata[i];
        for (guint row = 0; row < column->rows->len; row++) {
            const double *values = values_at(column, row);
            axis_value(&axis, values[panel->value]);
            axis.arrows[1] |=
                !isnan(values[panel->value]) && values[ROW_TIME] + 0.999 * curves->window > repair_time(column, panel);
        }
    }
    return axis;
}

/* ---- curves ---- */

static void point_write(GString *points, double time, double value, bool alone)
{
    script_number(points, time);
    script_number(points, value);
    g_string_append_printf(points, "%d\n", alone);
}

/* The value of a window on its curve. NAN: it has none, or only a bound. */
static double exact_at(const struct curves *curves, const struct timeline_column *column, const struct panel *panel,
                       guint row)
{
    if (row >= column->rows->len)
        return NAN;
    const double *values = values_at(column, row);
    bool bound = panel->form == FORM_LATENCY && values[ROW_TIME] + 0.999 * curves->window > repair_time(column, panel);
    return bound ? NAN : values[panel->value];
}

/* A rate holds from the begin of its window, a latency stands in its middle, and a queue is sampled at its end. */
static void curve_write(struct curves *curves, const struct timeline_column *column, const struct panel *panel)
{
    double window = column->window;
    double shift = panel->form == FORM_RATE ? 0 : panel->form == FORM_LATENCY ? window / 2 : window;
    double time = 0, value = NAN;
    for (guint row = 0; row < column->rows->len && values_at(column, row)[ROW_TIME] < curves->time_max; row++) {
        bool alone = isnan(value) && isnan(exact_at(curves, column, panel, row + 1));
        time = values_at(column, row)[ROW_TIME];
        value = exact_at(curves, column, panel, row);
        point_write(curves->points, time + shift, value,
                    panel->form == FORM_SAMPLES || (alone && panel->form == FORM_LATENCY));
    }
    point_write(curves->points, time + window, panel->form == FORM_RATE ? value : NAN, false);
    g_string_append(curves->points, "\n\n");
}

struct curve_mark {
    double time, value;
    guint series;
    bool bound;
};

/* Two marks name a curve, at other times for each variant, and not at a peak of latency, where the curves meet. A
 * latency also has marks at its bounds, and at its peak if it is the only curve. */
static void marks_find(const struct curves *curves, const struct panel *panel, guint index, GArray *marks)
{
    const struct timeline_column *column = curves->columns->pdata[index];
    double next = curves->time_max * (0.04 + 0.4 * (index + 0.5) / curves->columns->len), arrow = -INFINITY;
    struct curve_mark peak = {0};
    double least = INFINITY;
    for (guint row = 0; row < column->rows->len && panel->form != FORM_SAMPLES; row++) {
        const double *values = values_at(column, row);
        struct curve_mark mark = {values[ROW_TIME] + curves->window / 2, values[panel->value], index + 1,
                                  isnan(exact_at(curves, column, panel, row))};
        if (isnan(mark.value) || mark.time > curves->time_max)
            continue;
        bool peaks = panel->form == FORM_LATENCY && mark.value > 5 * least && mark.time < next + 4 * curves->em_s;
        bool named = !mark.bound && !peaks && mark.time >= next && curves->columns->len > 1;
        if (named || (mark.bound && mark.time > arrow + curves->em_s))
            g_array_append_val(marks, mark);
        arrow = mark.bound && mark.time > arrow + curves->em_s ? mark.time : arrow;
        least = fmin(least, mark.value);
        next = named ? mark.time + curves->time_max / 2 : next;
        peak = !mark.bound && !named && mark.value > peak.value ? mark : peak;
    }
    if (panel->form == FORM_LATENCY && peak.value > 5 * least && curves->columns->len == 1)
        g_array_append_val(marks, peak);
}

static void marks_write(struct curves *curves, const struct panel *panel, const struct axis *axis, guint position)
{
    g_autoptr(GArray) marks = g_array_new(FALSE, FALSE, sizeof(struct curve_mark));
    g_autoptr(GArray) spots = g_array_new(FALSE, FALSE, sizeof(struct spot));
    for (guint i = 0; i < curves->columns->len; i++)
        marks_find(curves, panel, i, marks);
    for (guint i = 0; i < marks->len; i++) {
        struct curve_mark mark = g_array_index(marks, struct curve_mark, i);
        struct spot spot = {mark.time / curves->time_max, 0.5 * axis_place(axis, mark.value), mark.series};
        g_array_append_val(spots, spot);
    }
    for (guint i = 0; i < marks->len; i++) {
        struct curve_mark mark = g_array_index(marks, struct curve_mark, i);
        g_string_append_printf(curves->marks, "%u %u ", position, mark.series);
        script_number(curves->marks, spot_size(curves->drawing, spots, i));
        point_write(curves->marks, mark.time, mark.value, mark.bound);
        curves->drawing->bounded = curves->drawing->bounded || mark.bound;
    }
}

/* ---- the whole script ---- */

/* A label of the user keeps its own unit. The caller frees the text. */
static char *panel_words(const struct curves *curves, const struct panel *panel)
{
    const struct drawing *drawing = curves->drawing, unlabelled = {0};
    g_autofree char *plain =
        panel->words != NULL ? g_strdup(panel->words) : measure_words(&unlabelled, panel->measures);
    g_autofree char *labelled =
        panel->words != NULL ? g_strdup(figure_label(drawing, plain)) : measure_words(drawing, panel->measures);
    GString *words = g_string_new(labelled);
    if (g_str_equal(labelled, plain))
        g_string_replace(words, "second", rate_unit_choose(curves).name, 1);
    return g_string_free(words, FALSE);
}

static void panel_write(struct curves *curves, const struct panel *panel, guint position, bool only)
{
    struct drawing *drawing = curves->drawing;
    double peak = curves->peak;
    struct axis axis = panel_axis(curves, panel);
    axis.linear = panel->form != FORM_LATENCY;
    if (panel_takes_limits(panel))
        curves->limited |= limits_draw(drawing, curves->limits, position, panel->measures, &axis);
    g_autofree char *words = panel_words(curves, panel);
    g_autofree char *caption = g_strdup_printf("form[%u] = %d; caption[%u]", position, (int)panel->form, position);
    g_autofree char *title = axis_title(drawing, only ? 'y' : 0, words, &axis);
    curves->peak_factor = curves->peak > peak ? axis.factor : curves->peak_factor;
    script_take(drawing->script, caption, g_steal_pointer(&title));
    g_string_append_printf(drawing->script, "axis[%u] = ", position);
    script_axis(drawing->script, 'y', &axis);
    for (guint i = 0; i < curves->columns->len; i++)
        curve_write(curves, curves->columns->pdata[i], panel);
    marks_write(curves, panel, &axis, position);
}

static void legend_write(struct drawing *drawing, const GPtrArray *names, bool rates)
{
    g_autoptr(GPtrArray) entries = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < names->len; i++)
        g_ptr_array_add(entries, g_strdup(names->pdata[i]));
    g_ptr_array_add(entries, g_strdup("offered"));
    script_names(drawing, "entry", entries);
    g_string_append_printf(drawing->script, "variants = %u; rates = %d\n", names->len, rates);
}

/* A wide window can hide an outage, so the picture itself says how wide it is. */
static void method_write(const struct curves *curves)
{
    g_autofree char *window = value_words(MEASURE_SECONDS, curves->window);
    g_autofree char *stored = value_words(MEASURE_SECONDS, curves->stored_window);
    g_autofree char *end = value_words(MEASURE_SECONDS, curves->load_end);
    figure_method(curves->drawing, "Faults are shaded, and the curves have a value for each window of %s%s%s.", window,
                  curves->load_end > 0 ? "; the load ends at " : "", curves->load_end > 0 ? end : "");
    if (curves->window > curves->stored_window)
        figure_note(curves->drawing, "For each %s, the curves show the mean rate, or else the highest value of any %s.",
                    window, stored);
}

void timeline_script(struct drawing *drawing, const GPtrArray *columns, const GPtrArray *names, GArray *limits)
{
    GString *script = drawing->script;
    g_autoptr(GString) points = g_string_new(NULL), marks = g_string_new(NULL);
    struct curves curves = {.drawing = drawing, .columns = columns, .limits = limits, .points = points, .marks = marks};
    double ems = (drawing->size.width_px > 0 ? drawing->size.width_px : 88 / 25.4 * 96) /
                 (drawing->size.font_px > 0 ? drawing->size.font_px : 8 * 96 / 72.0);
    ranges_find(&curves);
    curves.em_s = lanes_script(drawing, columns, names, limits, curves.time_max, ems);
    guint chosen = panels_choose(&curves, ems), count = bits_count(chosen);
    legend_write(drawing, names, chosen % (1U << PANEL_P50) != 0);
    struct axis time = {.unit = MEASURE_SECONDS};
    if (curves.time_max >= 600) /* a short run stays in seconds, like its scenario */
        axis_value(&time, curves.time_max);
    script_take(script, "x_text", axis_title(drawing, 'x', figure_label(drawing, "time"), &time));
    script_number(g_string_append(script, "time_factor = 1.0 * "), time.factor > 0 ? time.factor : 1);
    script_number(g_string_append(script, "\ntime_max = 1.0 * "), curves.time_max);
    g_string_append_printf(script, "\npanels = %u; array axis[panels]; array caption[panels]; array form[panels]\n",
                           count);
    for (guint i = 0; i < columns->len; i++)
        curve_write(&curves, columns->pdata[i], &(struct panel){.value = ROW_OFFERED, .form = FORM_RATE});
    for (guint panel = 0, position = 0; panel < PANELS; panel++)
        if ((chosen >> panel & 1) != 0)
            panel_write(&curves, &panels[panel], ++position, count == 1);
    g_string_append_printf(script, "$curves << END_OF_DATA\n%sEND_OF_DATA\n", points->str);
    g_string_append_printf(script, "$spots << END_OF_DATA\n0 0 1 0 1 0\n%sEND_OF_DATA\n", marks->str);
    method_write(&curves);
    if (chosen % (1U << PANEL_WAITING) >= 1U << PANEL_P50)
        figure_note(drawing, "Each latency is plotted at the time when the wait ended.");
    if (curves.limited)
        figure_note(drawing, "Expectations apply to the whole run, not to each window.");
    g_autofree char *peak = rate_axis_words(curves.peak, curves.peak_factor);
    if (curves.peak > 0)
        figure_note(drawing, "Bursts above the axis reach %s.", peak);
}
