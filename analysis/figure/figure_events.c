/* Figures of the events of single runs: phases of failovers, and outages beside faults. */
#include <math.h>
#include <stdio.h>

#include "analysis/figure/figure.h"
#include "analysis/result/door.h"
#include "analysis/text/numbers.h"

/* The rows that fit on a page. */
enum { FAILOVERS_MAX = 50, LANES_MAX = 14 };

static int rows_check(const struct drawing *drawing, const GPtrArray *rows, guint most)
{
    if (rows->len <= most)
        return EXIT_HELD;
    figure_refuse(drawing, "the figure would have %u rows, but %u fit on a page: choose variants with --only a,b",
                  rows->len, most);
    return EXIT_USAGE;
}

/* ---- failover ---- */

static const char *const phases[] = {"detected", "elected", "first_confirm", "recovery"};

/* All failovers after one fault of one variant share a row. */
static void failovers_write(struct drawing *drawing, const struct result_variant *variant, bool named, GPtrArray *rows,
                            struct axis *axis)
{
    struct json_object *failover;
    for (guint i = 0; (failover = field_item(variant->result, "failover", i)) != NULL; i++) {
        const char *fault = field_text(failover, "fault");
        g_autofree char *row = named ? g_strdup_printf("%s: %s", variant->name, fault) : g_strdup(fault);
        table_text(drawing, variant->name);
        table_text(drawing, fault);
        table_position(drawing, text_index(rows, row) + 1);
        table_number(drawing, field_number(failover, "at"));
        for (size_t phase = 0; phase < G_N_ELEMENTS(phases); phase++) {
            double seconds = field_number(failover, phases[phase]);
            table_number(drawing, seconds);
            axis_value(axis, seconds > 0 ? seconds : NAN);
        }
        table_row_end(drawing);
    }
}

int figure_failover(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) rows = g_ptr_array_new_with_free_func(g_free);
    struct axis axis = {.unit = MEASURE_SECONDS, .ticks = 6};
    table_begin(drawing, "failovers", "variant,fault,at,detected,elected,first_confirm,recovery");
    for (guint i = 0; i < results->variants->len; i++)
        failovers_write(drawing, results->variants->pdata[i], results->variants->len > 1, rows, &axis);
    table_end(drawing);
    if (!axis.values) {
        figure_refuse(drawing, "the results have no failover: no fault stopped the leader of a queue with "
                      "'replication: passive'");
        return EXIT_USAGE;
    }
    script_strings(drawing->script, "row", rows);
    g_string_append(drawing->script, "axis = ");
    script_axis(drawing->script, 'x', &axis);
    g_string_append(drawing->caption, "Time since the fault that stopped the leader.");
    return rows_check(drawing, rows, FAILOVERS_MAX);
}

/* ---- availability ---- */

static const char *const sides[] = {"publish", "delivery"};

/* A variant has three lanes: faults, and outages of publishing and delivery. */
enum { LANES = 3 };

struct lanes {
    struct drawing *drawing;
    const char *variant;
    guint first; /* lane of the faults, from 0 */
    GPtrArray *causes;
    struct axis axis;
};

static void lane_bar(struct lanes *lanes, guint lane, const char *kind, const char *cause, double begin, double end)
{
    struct drawing *drawing = lanes->drawing;
    table_text(drawing, lanes->variant);
    table_text(drawing, kind);
    table_position(drawing, lanes->first + lane);
    table_position(drawing, text_index(lanes->causes, cause) + 1);
    table_number(drawing, begin);
    table_number(drawing, end);
    table_text(drawing, cause);
    table_row_end(drawing);
    axis_value(&lanes->axis, end);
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

/* Results of earlier releases have only the windows in which requests failed. */
static void outages_write(struct lanes *lanes, struct json_object *result)
{
    bool exact = field(result, "outage") != NULL;
    for (guint side = 0; side < G_N_ELEMENTS(sides); side++) {
        struct json_object *of_side = field(field(result, exact ? "outage" : "availability"), sides[side]), *outage;
        for (guint i = 0; (outage = field_item(of_side, exact ? "periods" : "outages", i)) != NULL; i++) {
            g_autofree char *cause = outage_cause(result, sides[side], outage);
            lane_bar(lanes, side + 1, sides[side], cause, field_number(outage, "start"), field_number(outage, "end"));
        }
    }
}

static const char *fault_row(void *context, const struct csv_row *row)
{
    lane_bar(context, 0, "fault", row->texts[FAULTS_FAULT], row->numbers[FAULTS_BEGIN], row->numbers[FAULTS_END]);
    return NULL;
}

/* The share of requests that succeeded, as text next to each lane. */
static void shares_write(GPtrArray *shares, struct json_object *result)
{
    g_ptr_array_add(shares, g_strdup(""));
    for (guint side = 0; side < G_N_ELEMENTS(sides); side++) {
        struct json_object *of_side = field(field(result, "availability"), sides[side]);
        g_ptr_array_add(shares, value_words(MEASURE_SHARE, field_number(of_side, "requests")));
    }
}

int figure_availability(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new(), causes = g_ptr_array_new_with_free_func(g_free),
                         shares = g_ptr_array_new_with_free_func(g_free);
    struct lanes lanes = {.drawing = drawing, .causes = causes, .axis = {.unit = MEASURE_SECONDS, .ticks = 6}};
    int status = EXIT_HELD;
    table_begin(drawing, "bars", "variant,kind,begin,end,cause");
    for (guint i = 0; i < results->variants->len && status == EXIT_HELD; i++) {
        const struct result_variant *variant = results->variants->pdata[i];
        lanes.variant = variant->name;
        lanes.first = i * LANES;
        g_ptr_array_add(names, variant->name);
        shares_write(shares, variant->result);
        status =
            stored_csv_read(variant->directory, stored_json_format(variant->result), &faults_layout, fault_row, &lanes);
        outages_write(&lanes, variant->result);
        axis_value(&lanes.axis, field_number(variant->result, "time.load"));
    }
    table_end(drawing);
    script_strings(drawing->script, "row", names);
    script_strings(drawing->script, "cause", causes);
    script_strings(drawing->script, "share", shares);
    lanes.axis.smallest = 0; /* always linear */
    lanes.axis.least = 0;
    g_string_append(drawing->script, "time_max = ");
    script_number(drawing->script, lanes.axis.most);
    g_string_append(drawing->script, "\naxis = ");
    script_axis(drawing->script, 'x', &lanes.axis);
    g_string_append(drawing->caption, "Faults and outages. An outage has the colour of a fault only if the result "
                                      "proves this cause. Right: requests that succeeded within the deadline.");
    return status == EXIT_HELD ? rows_check(drawing, names, LANES_MAX) : status;
}
