/* Reads the events (marks) that the timeline figure shows above its curves, and writes them as CSV: lost, unprocessed
 * and rejected messages, outages and elections.
 *
 * The marks come from timeline.csv, because the result.json of a variant can describe another seed than the timeline of
 * its comparison. */
#include <math.h>
#include <string.h>

#include "analysis/figure/kinds/timeline_marks.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/score_rows.h"

static const struct {
    const char *column, *first; /* in timeline.csv: the count and the time of the first; without `first`, the outages */
} lanes[LANE_COUNT] = {
    [LANE_LOST] = {"lost_total", "lost_total_at"},
    [LANE_UNDELIVERED] = {"lost", "lost_at"},
    [LANE_UNPROCESSED] = {"unprocessed", "unprocessed_at"},
    [LANE_REJECTED] = {"rejected", "rejected_at"},
    [LANE_PUBLISH] = {"publish_outages", NULL},
    [LANE_DELIVERY] = {"delivery_outages", NULL},
    [LANE_ELECTION] = {"elections", "elections_at"},
    [LANE_PUBLISH_STOP] = {"publish_stops", NULL},
    [LANE_DELIVERY_STOP] = {"delivery_stops", NULL},
    [LANE_WORK] = {"work_outages", NULL},
    [LANE_WORK_STOP] = {"work_stops", NULL},
};

/* ---- reading ---- */

/* False: these numbers are no mark. */
static bool mark_add(struct timeline_column *column, struct lane_mark mark)
{
    if (!(mark.begin >= 0 && mark.end >= mark.begin && mark.end <= STORED_NUMBER_MAX && mark.count > 0))
        return false;
    g_array_append_val(column->marks, mark);
    return true;
}

const char *row_added_text(const struct csv_row *row, const char *name)
{
    for (guint i = 0; i < row->names->len; i++)
        if (g_ascii_strcasecmp(row->names->pdata[i], name) == 0)
            return row->fields->pdata[i];
    return NULL;
}

static double number_of(const char *text)
{
    char *end = NULL;
    double number = text != NULL && *text != '\0' ? g_ascii_strtod(text, &end) : NAN;
    return end != NULL && *end == '\0' && fabs(number) <= STORED_NUMBER_MAX ? number : NAN;
}

double row_added_number(const struct csv_row *row, const char *name)
{
    return number_of(row_added_text(row, name));
}

/* Such as "10..10.62 10.8..12". */
static bool outages_read(struct timeline_column *column, enum mark_lane lane, const char *text)
{
    g_auto(GStrv) outages = g_strsplit(text, " ", -1);
    bool valid = true;
    for (guint i = 0; valid && outages[i] != NULL; i++) {
        g_auto(GStrv) ends = g_strsplit(outages[i], "..", 2);
        valid = g_strv_length(ends) == 2 &&
                mark_add(column, (struct lane_mark){lane, number_of(ends[0]), number_of(ends[1]), 1});
    }
    return valid;
}

const char *marks_read(struct timeline_column *column, const struct csv_row *row)
{
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++) {
        const char *text = row_added_text(row, lanes[lane].column);
        if (text == NULL)
            continue;
        column->recorded |= 1u << lane;
        if (lanes[lane].first == NULL) {
            if (!outages_read(column, lane, text))
                return "has an outage that is not a range of seconds, such as 10..10.5";
            continue;
        }
        double count = number_of(text), first = row_added_number(row, lanes[lane].first);
        if (count != 0 && !mark_add(column, (struct lane_mark){lane, first, first, count}))
            return "has lost, unprocessed or rejected messages or elections without a count or a time";
    }
    return NULL;
}

int mark_order(gconstpointer left, gconstpointer right)
{
    double one = ((const struct lane_mark *)left)->begin, other = ((const struct lane_mark *)right)->begin;
    return (one > other) - (one < other);
}

/* NULL: the results do not have the variant of this column. */
static const struct result_variant *column_variant(const struct timeline_column *column, const struct results *results)
{
    g_autofree char *own = g_build_filename(column->directory, column->variant, NULL);
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = results->variants->pdata[i];
        if (g_strcmp0(variant->directory, column->directory) == 0 || g_strcmp0(variant->directory, own) == 0)
            return variant;
    }
    return NULL;
}

static bool load_ends_in_fault(const struct timeline_column *column)
{
    bool active = (column->censored >> LANE_PUBLISH & 1) != 0;
    for (guint i = 0; i < column->faults->len; i++)
        active = active || g_array_index(column->faults, struct timeline_fault, i).end >= column->load_end;
    return active;
}

void marks_complete(struct timeline_column *column, const struct results *results)
{
    const struct result_variant *variant = column_variant(column, results);
    struct json_object *result = variant != NULL ? variant->result : NULL;
    column->load_end = field_number(result, "time.load");
    column->repair = column->completion_repair = INFINITY;
    column->lost = column->delivery_outage = NAN;
    if (variant != NULL) {
        guint64 shown = shown_run_typical(results, variant).seed;
        column->censored = (guint)run_is_cut(variant, "outage.publish.longest", shown) << LANE_PUBLISH |
                           (guint)run_is_cut(variant, "outage.delivery.longest", shown) << LANE_DELIVERY |
                           (guint)run_is_cut(variant, "outage.work.longest", shown) << LANE_DELIVERY;
        if (run_is_cut(variant, "latency.confirm.max", shown) && load_ends_in_fault(column))
            column->repair = column->load_end;
        if (run_is_cut(variant, "latency.completion.max", shown) && load_ends_in_fault(column))
            column->completion_repair = column->load_end;
        column->lost = run_measure(variant, score_rows[SCORE_LOST].path, shown);
        struct scorecard card = scorecard_read(result);
        column->delivery_outage = run_measure(variant, score_path(&card, 1, SCORE_DELIVERY_OUTAGE), shown);
        column->names_stop = score_is_replaced(&card, SCORE_DELIVERY_OUTAGE);
        column->unprocessed = run_measure(variant, "messages.discarded", shown) > 0 ||
                              run_measure(variant, "messages.in_progress", shown) > 0;
        struct json_object *run = shown == shown_run_stored(variant).seed ? result : NULL;
        column->recorded |= marks_migrate(column->marks, column->recorded, column->lost, column->unprocessed, run);
        column->unconfirmed = run_lacks_confirms(variant, shown);
        for (guint row = 0; row < column->rows->len && column->unconfirmed; row++)
            g_array_index(column->rows, struct timeline_point, row).values[ROW_CONFIRMED] = NAN;
    }
    g_array_sort(column->marks, mark_order);
}

void marks_include_failing_work(struct timeline_column *column)
{
    bool has_work = false;
    for (guint i = 0; i < column->marks->len; i++)
        has_work |= mark_at(column, i)->lane == LANE_WORK || mark_at(column, i)->lane == LANE_WORK_STOP;
    guint kept = 0;
    for (guint i = 0; i < column->marks->len; i++) {
        struct lane_mark mark = *mark_at(column, i);
        if (has_work && (mark.lane == LANE_DELIVERY || mark.lane == LANE_DELIVERY_STOP))
            continue;
        if (mark.lane == LANE_WORK || mark.lane == LANE_WORK_STOP)
            mark.lane = mark.lane == LANE_WORK ? LANE_DELIVERY : LANE_DELIVERY_STOP;
        g_array_index(column->marks, struct lane_mark, kept++) = mark;
    }
    g_array_set_size(column->marks, kept);
}

/* ---- the CSV file, in which the first lane comes last, as in timeline.csv ---- */

void marks_table_head(GString *table)
{
    for (guint place = 1; place <= LANE_PUBLISH_STOP; place++) {
        enum mark_lane lane = place % LANE_PUBLISH_STOP;
        g_string_append_printf(table, ",%s", lanes[lane].column);
        if (lanes[lane].first != NULL)
            g_string_append_printf(table, ",%s", lanes[lane].first);
    }
}

static void number_append(GString *table, const char *before, double number)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    g_string_append_printf(table, "%s%s", before, g_ascii_formatd(digits, sizeof digits, "%.9g", number));
}

void marks_table_row(GString *table, const struct timeline_column *column, double to, guint *next)
{
    guint from = *next;
    while (*next < column->marks->len && mark_at(column, *next)->begin < to)
        ++*next;
    for (guint place = 1; place <= LANE_PUBLISH_STOP; place++) {
        enum mark_lane lane = place % LANE_PUBLISH_STOP;
        double count = 0, first = NAN;
        g_string_append_c(table, ',');
        for (guint i = from; i < *next; i++) {
            const struct lane_mark *mark = mark_at(column, i);
            if (mark->lane != lane)
                continue;
            if (lanes[lane].first == NULL) {
                number_append(table, count > 0 ? " " : "", mark->begin);
                number_append(table, "..", mark->end);
            }
            count += mark->count;
            first = fmin(first, mark->begin);
        }
        if (lanes[lane].first == NULL)
            continue;
        if (lane_is_recorded(column, lane))
            number_append(table, "", count);
        g_string_append_c(table, ',');
        if (count > 0)
            number_append(table, "", first);
    }
}
