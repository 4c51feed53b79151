/* The lanes above the curves of a timeline: lost, unprocessed and rejected messages, outages and elections.
 *
 * The marks come from timeline.csv, because the result.json of a variant can describe another seed than the timeline of
 * its comparison. Older results have only the outages and failovers of result.json. */
#include <math.h>

#include "analysis/figure/door.h"
#include "analysis/measures/measures.h"
#include "analysis/text/numbers.h"

static const struct {
    const char *title;
    const char *column, *first; /* in timeline.csv: the count and the time of the first; without `first`, the outages */
    const char *older;          /* the list in result.json */
} lanes[LANE_COUNT] = {
    [LANE_LOST] = {"lost", "lost", "lost_at", NULL},
    [LANE_UNPROCESSED] = {"unprocessed", "unprocessed", "unprocessed_at", NULL},
    [LANE_REJECTED] = {"rejected", "rejected", "rejected_at", NULL},
    [LANE_PUBLISH] = {"publish outage", "publish_outages", NULL, "availability.publish.outages"},
    [LANE_DELIVERY] = {"delivery outage", "delivery_outages", NULL, "availability.delivery.outages"},
    [LANE_ELECTION] = {"election", "elections", "elections_at", "failover"},
};

static const struct lane_mark *mark_at(const struct timeline_column *column, guint index)
{
    return &g_array_index(column->marks, struct lane_mark, index);
}

static bool lane_is_recorded(const struct timeline_column *column, enum mark_lane lane)
{
    return (column->recorded >> lane & 1) != 0;
}

/* ---- reading ---- */

/* False: these numbers are no mark. */
static bool mark_add(struct timeline_column *column, struct lane_mark mark)
{
    if (!(mark.begin >= 0 && mark.end >= mark.begin && mark.end <= STORED_NUMBER_MAX && mark.count > 0))
        return false;
    g_array_append_val(column->marks, mark);
    return true;
}

static const char *row_added_text(const struct csv_row *row, const char *name)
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

static int mark_order(gconstpointer left, gconstpointer right)
{
    double one = ((const struct lane_mark *)left)->begin, other = ((const struct lane_mark *)right)->begin;
    return (one > other) - (one < other);
}

static void older_marks_add(struct timeline_column *column, enum mark_lane lane, struct json_object *list)
{
    struct json_object *entry;
    for (guint i = 0; (entry = field_item(list, "", i)) != NULL; i++) {
        double elected = field_number(entry, "at") + field_number(entry, "elected");
        mark_add(column, lane == LANE_ELECTION
                             ? (struct lane_mark){lane, elected, elected, 1}
                             : (struct lane_mark){lane, field_number(entry, "start"), field_number(entry, "end"), 1});
    }
    column->recorded |= 1u << lane;
}

/* NULL: the results do not have the variant of this column. */
static const struct result_variant *column_variant(const struct timeline_column *column, const struct results *results,
                                                   bool *ret_same_seed)
{
    g_autofree char *own = g_build_filename(column->directory, column->variant, NULL);
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = results->variants->pdata[i];
        *ret_same_seed = g_strcmp0(variant->directory, column->directory) == 0;
        if (!*ret_same_seed && g_strcmp0(variant->directory, own) != 0)
            continue;
        guint matches = 0;
        for (guint at = 0; at < results->comparisons->len; at++)
            matches += field_is(results->comparisons->pdata[at], "seed", field_text(variant->result, "seed"));
        *ret_same_seed = *ret_same_seed || matches == results->comparisons->len;
        return variant;
    }
    return NULL;
}

void marks_complete(struct timeline_column *column, const struct results *results)
{
    bool same_seed = false;
    const struct result_variant *variant = column_variant(column, results, &same_seed);
    struct json_object *result = variant != NULL ? variant->result : NULL;
    if (variant != NULL) {
        guint64 shown = shown_run_of(results, variant).seed;
        column->cut = (guint)run_is_cut(variant, "outage.publish.longest", shown) << LANE_PUBLISH |
                      (guint)run_is_cut(variant, "outage.delivery.longest", shown) << LANE_DELIVERY;
    }
    column->load_end = field_number(result, "time.load");
    column->lost = same_seed ? field_number(result, "messages.lost") : NAN;
    column->older = !lane_is_recorded(column, LANE_LOST);
    for (enum mark_lane lane = 0; same_seed && lane < LANE_COUNT; lane++)
        if (!lane_is_recorded(column, lane) && lanes[lane].older != NULL && field(result, lanes[lane].older) != NULL)
            older_marks_add(column, lane, field(result, lanes[lane].older));
    g_array_sort(column->marks, mark_order);
}

/* ---- the script ---- */

/* Neighbouring marks of a lane, which share a label. */
struct cluster {
    double begin, end, count, longest;
    bool cut; /* its last outage is a lower bound */
};

struct lane_drawing {
    GString *marks, *notes;
    guint position; /* from 1 */
    double time_max, em_s;
    double taken; /* the time until which marks and labels fill the lane */
};

static char *cluster_text(const struct cluster *cluster, enum mark_lane lane)
{
    if (lanes[lane].first != NULL)
        return value_words(MEASURE_COUNT, cluster->count);
    g_autofree char *longest = value_words(MEASURE_SECONDS, cluster->longest);
    return g_strconcat(cluster->count > 1 ? "max " : "", cluster->cut ? "≥ " : "", longest, NULL);
}

static double text_seconds(const struct lane_drawing *drawing, const char *text)
{
    return (text_ems(text) + 0.2) * drawing->em_s;
}

static void note_write(struct lane_drawing *drawing, const char *text, double begin)
{
    g_string_append_printf(drawing->notes, "%u ", drawing->position);
    script_text(drawing->notes, text);
    g_string_append_c(drawing->notes, ' ');
    script_number(drawing->notes, begin);
    script_number(drawing->notes, begin + text_seconds(drawing, text));
    g_string_append_c(drawing->notes, '\n');
}

/* The label is to the right of the marks, or to their left, or in their middle. False: it does not fit before `next`,
 * the begin of the following mark, and nothing was written. */
static bool cluster_label(struct lane_drawing *drawing, const struct cluster *cluster, enum mark_lane lane, double next)
{
    g_autofree char *text = cluster_text(cluster, lane);
    double wide = text_seconds(drawing, text), gap = 0.55 * drawing->em_s;
    double right = cluster->end + gap, left = cluster->begin - gap - wide;
    if (right + wide + 3 * gap > next)
        return false;
    if (lane == LANE_ELECTION && cluster->count == 1)
        drawing->taken = right;
    else if (right + wide <= drawing->time_max + gap) { /* the margin has room, too */
        note_write(drawing, text, right);
        drawing->taken = right + wide;
    } else if (left >= drawing->taken)
        note_write(drawing, text, left);
    else if (lanes[lane].first != NULL || cluster->cut || wide < 0.8 * (cluster->end - cluster->begin))
        note_write(drawing, text, /* but it must not hide a whole outage */
                   fmax(drawing->taken, fmin(drawing->time_max - wide, (cluster->begin + cluster->end - wide) / 2)));
    return true;
}

/* Marks that a reader cannot tell apart are drawn as one. */
static void lane_write(struct lane_drawing *drawing, const struct timeline_column *column, enum mark_lane lane)
{
    struct cluster cluster = {0};
    double drawn = -INFINITY, close = (lanes[lane].first != NULL ? 0.3 : 0.05) * drawing->em_s;
    drawing->taken = 0;
    for (guint i = 0; i < column->marks->len; i++) {
        const struct lane_mark *mark = mark_at(column, i);
        if (mark->lane != lane)
            continue;
        if (cluster.count == 0 || cluster_label(drawing, &cluster, lane, mark->begin))
            cluster = (struct cluster){.begin = mark->begin};
        cluster.end = fmax(cluster.end, mark->end);
        cluster.count += mark->count;
        cluster.longest = fmax(cluster.longest, mark->end - mark->begin);
        if (mark->end < drawn + close)
            continue;
        drawn = mark->end;
        g_string_append_printf(drawing->marks, "%u ", drawing->position);
        script_number(drawing->marks, mark->begin);
        script_number(drawing->marks, mark->end);
        g_string_append_c(drawing->marks, '\n');
    }
    cluster.cut = (column->cut >> lane & 1) != 0;
    if (cluster.count > 0)
        cluster_label(drawing, &cluster, lane, INFINITY);
    if (lane_is_recorded(column, lane))
        return;
    g_autofree char *lost = value_words(MEASURE_COUNT, column->lost);
    g_autofree char *untimed = g_strconcat(lost, column->lost > 0 ? ", time unknown" : "", NULL);
    note_write(drawing, lane == LANE_LOST && column->lost >= 0 ? untimed : "not recorded", 0.5 * drawing->em_s);
}

static bool columns_lack_outages(const GPtrArray *columns)
{
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        guint counts[LANE_COUNT] = {0};
        for (guint mark = 0; mark < column->marks->len; mark++)
            counts[mark_at(column, mark)->lane]++;
        if (counts[LANE_PUBLISH] == OUTAGES_LISTED || counts[LANE_DELIVERY] == OUTAGES_LISTED)
            return true;
    }
    return false;
}

static void caption_write(GString *caption, const GPtrArray *columns, guint shown, double time_max)
{
    guint older = 0, without_outages = 0;
    double load_end = 0;
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        older += column->older;
        without_outages += !lane_is_recorded(column, LANE_PUBLISH);
        load_end = fmax(load_end, column->load_end);
    }
    g_string_append(caption, "Each fault is a named bar, and the time with any fault is shaded.");
    if ((shown & (1u << LANE_LOST | 1u << LANE_UNPROCESSED)) != 0)
        g_string_append(caption, " A lost or unprocessed message is marked at the time of its publish.");
    if (shown != 0)
        g_string_append(caption, " A mark shows the first event of a window. A label counts the events beside it, or "
                                 "gives the length of an outage.");
    if ((shown & 1u << LANE_DELIVERY) != 0)
        g_string_append(caption, " An outage of delivery lasts while any message waits too long, so it can include "
                                 "deliveries of other messages.");
    if (older > 0)
        g_string_append_printf(
            caption,
            " %s not record when messages were lost, rejected or delivered, so the figure cannot "
            "mark them. It shows processed messages%s.",
            older == columns->len ? "This result of an earlier release does" : "The results of an earlier release do",
            without_outages == older ? "; the outages and elections of this seed are not recorded either"
                                     : ", outages rounded to windows, and only the elections of failovers");
    if (columns_lack_outages(columns))
        g_string_append_printf(caption, " The result keeps only the %d longest outages of each kind.", OUTAGES_LISTED);
    g_autofree char *late = value_words(MEASURE_SECONDS, load_end);
    if (load_end > time_max)
        g_string_append_printf(caption, " The load ends at %s.", late);
}

void marks_script(struct drawing *drawing, const GPtrArray *columns, double time_max, double em_s)
{
    GString *script = drawing->script;
    guint shown = 0, older = 0, cut = 0;
    g_string_append_printf(script, "array load_end[%u]\narray lane_kind[%d]\nlane_kind[1] = 0\n", columns->len,
                           LANE_COUNT);
    for (guint i = 0; i < columns->len; i++) {
        const struct timeline_column *column = columns->pdata[i];
        for (guint mark = 0; mark < column->marks->len; mark++)
            shown |= 1u << mark_at(column, mark)->lane;
        older += column->older;
        cut |= column->cut;
        g_string_append_printf(script, "load_end[%u] = ", i + 1);
        script_number(script, column->load_end);
        g_string_append_c(script, '\n');
    }
    shown |= older > 0 ? 1u << LANE_LOST : 0; /* without the lane, the run would seem to have lost nothing */
    g_autoptr(GPtrArray) titles = g_ptr_array_new();
    enum mark_lane kinds[LANE_COUNT];
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++)
        if ((shown >> lane & 1) != 0) {
            kinds[titles->len] = lane;
            g_ptr_array_add(titles, (char *)(guintptr)lanes[lane].title);
            g_string_append_printf(script, "lane_kind[%u] = %u\n", titles->len, (guint)lane);
        }
    script_names(drawing, "lane", titles);
    g_string_append(script, "delivered_name = ");
    script_string(script, older == columns->len ? "processed" : "delivered");
    g_autoptr(GString) marks = g_string_new(NULL), notes = g_string_new(NULL);
    struct lane_drawing lane = {.marks = marks, .notes = notes, .time_max = time_max, .em_s = em_s};
    for (guint i = 0; i < columns->len; i++) { /* the first rows are invisible; a data set cannot be empty */
        g_string_append(marks, "0 -9 -9\n");
        g_string_append(notes, "0 \"\" -9 -9\n");
        for (lane.position = 1; lane.position <= titles->len; lane.position++)
            lane_write(&lane, columns->pdata[i], kinds[lane.position - 1]);
        g_string_append(marks, "\n\n");
        g_string_append(notes, "\n\n");
    }
    g_string_append_printf(script, "$marks << END_OF_DATA\n%sEND_OF_DATA\n$notes << END_OF_DATA\n%sEND_OF_DATA\n",
                           marks->str, notes->str);
    if ((cut & shown) != 0)
        figure_note(drawing, "≥\u00a0marks a lower bound: the end of the run cut the outage short.");
    caption_write(drawing->caption, columns, older == columns->len ? shown & ~(1u << LANE_LOST) : shown, time_max);
}

/* ---- the CSV file ---- */

void marks_table_head(GString *table)
{
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++) {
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
    for (enum mark_lane lane = 0; lane < LANE_COUNT; lane++) {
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
