/* The figure of the events of single runs: outages beside faults. */
#include <math.h>
#include <stdio.h>

#include "analysis/figure/figure.h"
#include "analysis/figure/kinds/lanes.h"
#include "analysis/measures/measures.h"
#include "analysis/result/scorecard/scorecard.h"

/* The rows that fit on a page. */
enum { LANES_MAX = 14 };

int rows_check(const struct drawing *drawing, guint rows, guint most)
{
    if (rows <= most)
        return EXIT_HELD;
    figure_refuse(drawing, "the plot would have %u rows, but %u fit on a page: choose variants with --only a,b", rows,
                  most);
    return EXIT_USAGE;
}

/* ---- the faults and outages of a run ---- */

const char *const sides[2] = {"publish", "delivery"};

/* A variant has three lanes: faults, and outages of publishing and delivery. */
enum { LANES = 3 };

void lane_bar(struct lanes *lanes, guint lane, const char *cause, double begin, double end)
{
    guint index = text_index(lanes->causes, cause);
    g_array_append_vals(lanes->bars, &(struct bar){lane, lanes->causes->pdata[index], begin, end, lanes->censored}, 1);
    lanes->censored = false;
}

#define UNPROVED "cause not proved"

/* The cause that repetitions of the run proved for an outage, such as "kill + stall". Outages of several queues can
 * form one outage, which then has no single proof. The caller frees the text. */
static char *outage_cause(struct json_object *result, const char *side, struct json_object *outage)
{
    struct json_object *harm, *fault;
    bool of_this_run = field_is(result, "summary.proof.seed", field_text(result, "seed"));
    for (guint i = 0; of_this_run && (harm = field_item(result, "summary.proof.harms", i)) != NULL; i++) {
        if (!field_is(harm, "of", side) || field_number(harm, "start") != field_number(outage, "start") ||
            field_number(harm, "end") != field_number(outage, "end") || field_is(harm, "finding", "unproved"))
            continue;
        g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
        for (guint at = 0; (fault = field_item(harm, "faults", at)) != NULL; at++)
            text_index(names, field_text(fault, "name"));
        g_ptr_array_add(names, NULL);
        return names->len == 1 ? g_strdup("no fault") : g_strjoinv(" + ", (char **)names->pdata);
    }
    return g_strdup(UNPROVED);
}

static void outages_read(struct lanes *lanes, const struct result_variant *variant)
{
    struct json_object *result = variant->result;
    for (guint side = 0; side < G_N_ELEMENTS(sides); side++) {
        struct json_object *of_side = field(field(result, "outage"), sides[side]), *outage;
        g_autofree char *longest = g_strdup_printf("outage.%s.longest", sides[side]);
        for (guint i = 0; (outage = field_item(of_side, "periods", i)) != NULL; i++) {
            g_autofree char *cause = outage_cause(result, sides[side], outage);
            lanes->proved = lanes->proved || !g_str_equal(cause, UNPROVED);
            lanes->censored = i + 1 == field_count(of_side, "periods") && outages_are_exact(result) &&
                              run_is_cut(variant, longest, lanes->run.seed);
            lane_bar(lanes, side + 1, cause, field_number(outage, "start"), field_number(outage, "end"));
        }
    }
}

static const char *fault_row(void *context, const struct csv_row *row)
{
    struct lanes *lanes = context;
    if (lanes->run.entry == NULL || g_str_equal(row->texts[FAULTS_VARIANT], lanes->variant)) {
        fault_label_learn(lanes->drawing, row);
        lane_bar(lanes, 0, row->texts[FAULTS_FAULT], row->numbers[FAULTS_BEGIN], row->numbers[FAULTS_END]);
    }
    return NULL;
}

static const char *window_row(void *context, const struct csv_row *row)
{
    struct timeline_column *column = context;
    return g_str_equal(row->texts[TIMELINE_VARIANT], column->variant) ? marks_read(column, row) : NULL;
}

/* The outages in the timeline of a comparison. */
static void outage_marks_read(struct lanes *lanes, const struct result_variant *variant, const GArray *marks)
{
    for (guint side = 0; side < G_N_ELEMENTS(sides); side++) {
        g_autofree char *longest = g_strdup_printf("outage.%s.longest", sides[side]);
        const struct lane_mark *last = NULL;
        for (guint i = 0; i <= marks->len; i++) {
            const struct lane_mark *mark = i < marks->len ? &g_array_index(marks, struct lane_mark, i) : NULL;
            if (mark != NULL && mark->lane != LANE_PUBLISH + side)
                continue;
            lanes->censored = last != NULL && mark == NULL && run_is_cut(variant, longest, lanes->run.seed);
            if (last != NULL)
                lane_bar(lanes, side + 1, UNPROVED, last->begin, last->end);
            last = mark;
        }
    }
}

int lanes_read(struct lanes *lanes, const struct result_variant *variant)
{
    g_autoptr(GArray) marks = g_array_new(FALSE, FALSE, sizeof(struct lane_mark));
    struct timeline_column column = {.variant = variant->name, .marks = marks};
    struct shown_run *run = &lanes->run;
    int status = EXIT_HELD;
    g_array_set_size(lanes->bars, 0);
    if (run->entry != NULL)
        status = stored_csv_read(run->directory, run->format, &timeline_layout, window_row, &column);
    if (column.recorded == 0)
        *run = shown_run_stored(variant);
    if (status == EXIT_HELD)
        status = stored_csv_read(run->directory, run->format, &faults_layout, fault_row, lanes);
    if (run->entry != NULL)
        outage_marks_read(lanes, variant, marks);
    else
        outages_read(lanes, variant);
    return status;
}

/* ---- availability ---- */

/* `first` is the lane of the faults of this variant, from 0. */
static void bars_write(struct lanes *lanes, guint first)
{
    struct drawing *drawing = lanes->drawing;
    for (guint i = 0; i < lanes->bars->len; i++) {
        const struct bar *bar = bar_at(lanes, i);
        table_text(drawing, lanes->variant);
        table_text(drawing, bar->lane == 0 ? "fault" : sides[bar->lane - 1]);
        table_position(drawing, first + bar->lane);
        table_position(drawing, text_index(lanes->causes, bar->cause) + 1);
        table_number(drawing, bar->begin);
        table_number(drawing, bar->end);
        table_text(drawing, bar->cause);
        table_position(drawing, bar->censored);
        table_row_end(drawing);
        axis_value(&lanes->axis, bar->end);
        lanes->axis.arrows[1] = drawing->bounded = drawing->bounded || bar->censored;
    }
}

/* The availability of a run, as in its scorecard. A range is rounded outwards to fit beside its lane. */
static char *share_words(const struct result_variant *variant, const char *side, guint64 seed)
{
    g_autofree char *path = g_strdup_printf("availability.%s.uptime", side);
    struct value_range range = result_range(variant, path, seed);
    double share = run_measure(variant, path, seed);
    if (range.censored == 0 || range.at_least == range.at_most)
        return isnan(share) ? g_strdup("") : rounded_words(MEASURE_SHARE, share);
    return g_strdup_printf("%.0f–%.0f %%", floor(100 * range.at_least), ceil(100 * fmin(range.at_most, 1)));
}

/* A comparison seeks no causes. Its legend then just says "outage". */
static void legend_write(const struct lanes *lanes)
{
    g_autoptr(GPtrArray) titles = g_ptr_array_new();
    guint unproved = 0;
    bool listed = g_ptr_array_find_with_equal_func(lanes->causes, UNPROVED, g_str_equal, &unproved);
    if (listed) {
        g_free(lanes->causes->pdata[unproved]);
        lanes->causes->pdata[unproved] = g_strdup(lanes->proved ? "outage without a proved cause" : "outage");
    }
    script_names(lanes->drawing, "entry", lanes->causes);
    g_string_append_printf(lanes->drawing->script, "unproved = %u\n", listed ? unproved + 1 : 0);
    for (const char *const *title = (const char *[]){"faults", "publishing", "delivery", NULL}; *title != NULL; title++)
        g_ptr_array_add(titles, (char *)(guintptr)*title);
    script_names(lanes->drawing, "lane", titles);
}

int figure_availability(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new(), causes = g_ptr_array_new_with_free_func(g_free),
                         shares = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) bars = g_array_new(FALSE, FALSE, sizeof(struct bar));
    struct lanes lanes = {
        .drawing = drawing, .bars = bars, .causes = causes, .axis = {.unit = MEASURE_SECONDS, .ticks = 6}};
    g_autofree struct shown_run *runs = g_new0(struct shown_run, results->variants->len + 1);
    int status = EXIT_HELD;
    table_begin(drawing, "bars", "variant,kind,begin,end,cause");
    for (guint i = 0; i < results->variants->len && status == EXIT_HELD; i++) {
        const struct result_variant *variant = results->variants->pdata[i];
        lanes.variant = variant->name;
        g_ptr_array_add(names, variant->label);
        lanes.run = shown_run_of(results, variant);
        status = lanes_read(&lanes, variant);
        bars_write(&lanes, i * LANES);
        runs[i] = lanes.run;
        g_ptr_array_add(shares, g_strdup(""));
        for (guint side = 0; side < G_N_ELEMENTS(sides); side++)
            g_ptr_array_add(shares, share_words(variant, sides[side], lanes.run.seed));
        axis_value(&lanes.axis, field_number(variant->result, "time.load"));
    }
    table_end(drawing);
    legend_write(&lanes);
    script_names(drawing, "row", names);
    script_names(drawing, "share", shares);
    lanes.axis.smallest = 0; /* always linear */
    lanes.axis.least = 0;
    script_take(drawing->script, "x_text", axis_title(drawing, 'x', figure_label(drawing, "time"), &lanes.axis));
    g_string_append(drawing->script, "time_max = ");
    script_number(drawing->script, lanes.axis.most);
    g_string_append(drawing->script, "\naxis = ");
    script_axis(drawing->script, 'x', &lanes.axis);
    figure_method(drawing, "Faults and outages%s.",
                  lanes.proved ? "; each outage is marked with the fault that was shown to cause it" : "");
    script_take(drawing->script, "head", g_strdup(figure_label(drawing, "available")));
    figure_note(drawing, "Right: share of the time without an outage.");
    shown_runs_report(drawing, results, runs);
    return status == EXIT_HELD ? rows_check(drawing, names->len, LANES_MAX) : status;
}
