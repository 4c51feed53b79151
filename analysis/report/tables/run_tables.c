/* Builds the tables of outages, faults and measures in the report of a run. With several seeds, a value is the mean
 * over them. `subject` holds the parsed result.json and the report. */
#include "analysis/report/tables/run_tables.h"

#include <math.h>

#include "analysis/measures/measures.h"
#include "analysis/report/notes/censored_note.h"
#include "analysis/report/report.h"
#include "analysis/report/sections.h"
#include "analysis/text/measure_traits.h"

static char *mean_words(struct json_object *result, const char *path)
{
    struct over_runs over = summary_over(result, path);
    return over_runs_mean_words(&over, measure_unit_at(path));
}

/* A value of `measures:` in the scenario, or its key if the result lacks the value. */
static char *setting_words(const struct subject *subject, const char *key, enum measure_unit unit)
{
    double value = field_number(field(subject->result, "summary.settings"), key);
    return isnan(value) ? g_strconcat("measures.", key, NULL) : value_words(unit, value);
}

static struct page_table *means_table(const struct subject *subject, const char *title, const char *columns)
{
    double runs = summary_runs(subject->result);
    g_autofree char *caption =
        runs > 1 ? g_strdup_printf("%s, means over %.0f runs.", title, runs) : g_strconcat(title, ".", NULL);
    return report_table(subject->report, caption, columns);
}

/* ---- outages and faults ---- */

static void span_cells_add(struct page_table *table, struct json_object *span)
{
    double start = field_number(span, "start");
    cell_take(table, g_strdup_printf(MOMENT, start));
    cell_take(table, range_words(MEASURE_SECONDS, round((field_number(span, "end") - start) * 1e9) / 1e9,
                                 field_range(field(span, "bounds"))));
}

static gint earlier_first(gconstpointer a, gconstpointer b)
{
    double one = field_number(*(struct json_object *const *)a, "start");
    double other = field_number(*(struct json_object *const *)b, "start");
    return one < other ? -1 : one > other;
}

void outages_fill(struct page_table *table, struct json_object *result, const char *first)
{
    g_autoptr(GPtrArray) outages = g_ptr_array_new();
    for (guint i = 0; i < field_count(result, "summary.outages"); i++)
        g_ptr_array_add(outages, field_item(result, "summary.outages", i));
    if (summary_runs(result) == 1)
        g_ptr_array_sort(outages, earlier_first);
    for (guint i = 0; i < outages->len; i++) {
        struct json_object *outage = outages->pdata[i];
        if (first != NULL)
            cell_add(table, first);
        cell_add(table, field_is(outage, "of", "publish") ? "publishing" : "delivery");
        cell_add(table, field_text(outage, "queue"));
        cell_add(table, field_text(outage, "seed"));
        span_cells_add(table, outage);
        cell_take(table, outage_cause_words(result, outage));
    }
}

void outages_note_add(const struct subject *subject)
{
    if (outages_are_exact(subject->result)) {
        g_autofree char *least = value_words(MEASURE_SECONDS, field_number(subject->result, "outage.min_length"));
        report_add(subject->report, BLOCK_NOTE,
                   "An outage is a time in which messages waited for their confirm or their delivery. Waits below %s "
                   "do not count, and waits behind busy consumers count only if they exceed the deadline.",
                   least);
        return;
    }
    g_autofree char *window = setting_words(subject, "window", MEASURE_SECONDS);
    g_autofree char *deadline = setting_words(subject, "deadline", MEASURE_SECONDS);
    g_autofree char *threshold = setting_words(subject, "threshold", MEASURE_SHARE);
    report_add(subject->report, BLOCK_NOTE,
               "An outage is a series of windows (%s) in which less than the required share (%s) of the messages "
               "was confirmed, or delivered, within the deadline (%s).",
               window, threshold, deadline);
}

static void faults_add(const struct subject *subject)
{
    struct json_object *run = field(subject->result, "summary.first_run"), *fault;
    struct page_table *table = report_table(subject->report, "Faults.", "t:fault|n:start|n:length");
    for (guint i = 0; (fault = field_item(run, "faults", i)) != NULL; i++) {
        cell_add(table, field_text(fault, "fault"));
        span_cells_add(table, fault);
    }
    table_omit(table, field_number(run, "fault_count") - field_count(run, "faults"));
}

/* A phase without a time or a bound did not happen. */
static void failovers_add(const struct subject *subject)
{
    static const char *const phases[] = {"detected", "elected", "first_confirm", "recovery"};
    g_autofree char *caption = g_strdup_printf("Failovers in seed %s: the time from the fault until each step.",
                                               field_text(subject->result, "seed"));
    struct page_table *table =
        report_table(subject->report, caption, "k:fault|n:at|n:detected|n:new leader|n:first confirm|n:all in sync");
    struct json_object *failover;
    for (guint i = 0; (failover = field_item(subject->result, "failover", i)) != NULL; i++) {
        cell_add(table, field_text(failover, "fault"));
        cell_take(table, g_strdup_printf(MOMENT, field_number(failover, "at")));
        for (size_t phase = 0; phase < G_N_ELEMENTS(phases); phase++) {
            double seconds = field_number(failover, phases[phase]);
            struct value_range range = field_range(field(field(failover, "bounds"), phases[phase]));
            cell_take(table, isnan(seconds) && range.censored == 0 ? g_strdup("never")
                                                                   : range_words(MEASURE_SECONDS, seconds, range));
        }
    }
}

void outage_tables_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    bool several = summary_runs(result) > 1, of_one = field_is(result, "summary.lists_of_one_run", "true");
    if (subject->wishes.figures)
        report_add(subject->report, BLOCK_SECTION, "Timeline")->page_only = true;
    figure_add(subject, (struct figure_wish){.kind = "timeline", .wide = true, .lead = "The run over time."});
    report_add(subject->report, BLOCK_SECTION, "Outages and causes")->detail = true;
    struct page_table *table = report_table(subject->report,
                                            of_one    ? "Outages of the stored run."
                                            : several ? "The longest outages of all runs."
                                                      : "Outages.",
                                            OUTAGE_COLUMNS);
    outages_fill(table, result, NULL);
    table_omit(table, field_number(result, "summary.publish.outages") +
                          field_number(result, "summary.delivery.outages") - field_count(result, "summary.outages"));
    outages_note_add(subject);
    causes_add(subject);
    if (!several)
        faults_add(subject);
    failovers_add(subject);
}

/* ---- measures ---- */

/* The usual counts, and each other one that is above 0 in some run. */
static void messages_add(const struct subject *subject)
{
    static const char *const usual[] = {
        "attempted", "acknowledged", "rejected",  "unanswered", "delivered", "consumed",
        "recovered", "returned",     "lost",      "kept",       "missing",   "unprocessed",
        "exhausted", "duplicated",   "reordered", "unexpected", NULL};
    g_autoptr(GPtrArray) names = g_ptr_array_new(), stored = field_keys(subject->result, "messages");
    struct page_table *table = means_table(subject, "Messages", "k:messages|n:number|d:definition");
    table->folds = true;
    for (const char *const *name = usual; *name != NULL; name++)
        g_ptr_array_add(names, (gpointer)*name);
    for (guint i = 0; i < stored->len; i++)
        if (!g_strv_contains(usual, stored->pdata[i]))
            g_ptr_array_add(names, stored->pdata[i]);
    for (guint i = 0; i < names->len; i++) {
        g_autofree char *path = g_strconcat("messages.", (const char *)names->pdata[i], NULL);
        struct over_runs over = summary_over(subject->result, path);
        if (over.hits == 0 && !g_strv_contains(usual, names->pdata[i]))
            continue;
        bool is_part_of_loss = g_str_equal(path, "messages.lost"); /* the scorecard's "lost" is lost_total */
        cell_add(table, is_part_of_loss ? "lost before delivery" : names->pdata[i]);
        cell_take(table, mean_words(subject->result, path));
        cell_take(table, measure_definition(path));
        row_mark(table, measure_is(path, "messages.lost|lost_total|lost_by_rule") && over.hits > 0);
    }
}

/* A run without a message has no latency, for example, so the mean covers the others. */
static char *row_name(const char *name, const struct over_runs *over)
{
    g_autofree char *words = g_strdelimit(g_strdup(name), "_", ' ');
    return over->measured < over->runs ? g_strdup_printf("%s\nmeasured in %.0f runs", words, over->measured)
                                       : g_strdup(words);
}

/* A row for each member of `group` that has a value, and a column for each of the `members` of a row. */
static void group_fill(struct page_table *table, struct json_object *result, const char *group, const char *rows,
                       const char *members)
{
    g_auto(GStrv) names = g_strsplit(rows, " ", -1), columns = g_strsplit(members, " ", -1);
    for (char **name = names; *name != NULL; name++) {
        g_autofree char *first = g_strjoin(".", group, *name, columns[0], NULL);
        struct over_runs over = summary_over(result, first);
        if (over.measured == 0)
            continue;
        cell_take(table, row_name(*name, &over));
        for (char **column = columns; *column != NULL; column++) {
            g_autofree char *path = g_strjoin(".", group, *name, *column, NULL);
            cell_take(table, mean_words(result, path));
        }
    }
}

static void sides_add(const struct subject *subject)
{
    struct report *report = subject->report;
    g_autofree char *deadline = setting_words(subject, "deadline", MEASURE_SECONDS);
    g_autofree char *title = g_strconcat("Confirms and first deliveries within ", deadline, NULL);
    group_fill(
        means_table(subject, title, "k:of|n:requests|n:time|n:worst 1 s|n:failed windows in a row|n:longest gap"),
        subject->result, "availability", "publish delivery", "requests time windowed.1s max_outage max_gap");
    report_add(report, BLOCK_NOTE,
               "The share of the messages that were confirmed, or delivered, within the deadline; the share of the "
               "windows that did not fail; and the share of the messages in the worst second. A window fails only "
               "after the deadline, so a series of them is shorter than its outage. A gap is the time "
               "between two confirms, or two first deliveries, of one queue.");
    static const char columns[] = "k:until|n:mean|n:p50|n:p90|n:p99|n:p999|n:max",
                      members[] = "mean p50 p90 p99 p999 max";
    group_fill(means_table(subject, "Latency", columns), subject->result, "latency", "confirm delivery completion",
               members);
    report_add(report, BLOCK_NOTE,
               "From the moment at which a message was due until its confirm, its first delivery, or the end of its "
               "processing. p99 is the 99th percentile.");
    group_fill(means_table(subject, "Confirm latency with and without faults", columns), subject->result, "latency",
               "confirm_during_faults confirm_otherwise", members);
}

static void costs_add(const struct subject *subject)
{
    static const char *const paths[] = {"throughput.offered", "throughput.confirmed", "throughput.consumed",
                                        "cost.frames_per_message", "detector.mistakes"};
    struct page_table *table = means_table(subject, "Throughput and cost", "k:measure|n:value|d:definition");
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++) {
        if (summary_over(subject->result, paths[i]).measured == 0)
            continue;
        cell_add(table, paths[i]);
        cell_take(table, mean_words(subject->result, paths[i]));
        cell_take(table, measure_definition(paths[i]));
    }
}

static void event_add(struct page_table *table, const char *path, struct over_runs over)
{
    if (over.hits == 0)
        return;
    cell_add(table, path);
    cell_take(table, over_runs_mean_words(&over, measure_unit_at(path)));
    cell_take(table, measure_definition(path));
}

static void events_add(const struct subject *subject)
{
    g_auto(GStrv) of_runs = g_strsplit(
        "availability.publish.connections_lost availability.delivery.connections_lost availability.fall_back.count "
        "availability.fall_back.at_risk outage.publish.delayed outage.publish.longest_delay outage.delivery.delayed "
        "outage.delivery.longest_delay outage.dead_letter_wait system.downtime system.stuck_max system.forced_stops "
        "messages.removed.ttl messages.removed.max_length messages.removed.rejected messages.removed.purged "
        "messages.removed.cycle alarms.memory alarms.disk alarms.blocked disks.errors disks.damaged disks.unread "
        "disks.repairs disks.repair_time disks.reported_losses",
        " ", -1);
    g_auto(GStrv) of_queues = g_strsplit("retriable_errors looping active_changes consumers_cancelled poll_timeouts "
                                         "rebalances offset_resets uncoordinated wait_high_priority wait_low_priority",
                                         " ", -1);
    g_autoptr(GPtrArray) queues = field_keys(subject->result, "queues");
    struct page_table *table = means_table(subject, "Other events", "k:measure|n:value|d:definition");
    for (char **path = of_runs; *path != NULL; path++)
        event_add(table, *path, summary_over(subject->result, *path));
    for (guint i = 0; i < queues->len; i++)
        for (char **name = of_queues; *name != NULL; name++) {
            g_autofree char *queue = measures_subject("queues", queues->pdata[i]);
            g_autofree char *path = g_strconcat(queue, ".", *name, NULL);
            event_add(table, path, summary_of_queue(subject->result, queues->pdata[i], *name));
        }
}

static void backlog_add(const struct subject *subject)
{
    struct json_object *backlog = field(subject->result, "summary.backlog");
    g_autofree char *gone = g_strdup_printf("gone at " MOMENT, field_number(backlog, "gone"));
    if (backlog != NULL)
        report_add(subject->report, BLOCK_TEXT,
                   "A backlog of up to %.0f messages in %s began at " MOMENT " and was %s (seed %s).",
                   field_number(backlog, "length"), field_text(backlog, "queue"), field_number(backlog, "since"),
                   field(backlog, "gone") != NULL ? gone : "not gone at the end", field_text(backlog, "seed"));
}

/* Without a total, only the losses between confirm and delivery are known. */
static const char *lost_path(struct json_object *result)
{
    return field(result, "messages.lost_total") != NULL ? "messages.lost_total" : "messages.lost";
}

struct listed_queue {
    const char *name;
    bool lost, disturbed; /* disturbed: by losses or outages */
    double attempted;
};

/* Queues with losses come first, then those with outages, then the busiest ones. */
static gint listed_first(gconstpointer a, gconstpointer b)
{
    const struct listed_queue *one = a, *other = b;
    if (one->lost != other->lost || one->disturbed != other->disturbed)
        return other->lost + other->disturbed - one->lost - one->disturbed;
    return one->attempted > other->attempted ? -1 : one->attempted < other->attempted;
}

static GArray *queues_listed(struct json_object *result, const GPtrArray *names)
{
    GArray *listed = g_array_new(FALSE, FALSE, sizeof(struct listed_queue));
    for (guint i = 0; i < names->len && names->len > 1; i++) {
        const char *name = names->pdata[i];
        struct over_runs attempted = summary_of_queue(result, name, "messages.attempted");
        struct listed_queue queue = {name, summary_of_queue(result, name, lost_path(result)).hits > 0, false,
                                     attempted.sum};
        queue.disturbed = queue.lost || summary_of_queue(result, name, outage_path(result, false)).hits > 0 ||
                          summary_of_queue(result, name, outage_path(result, true)).hits > 0;
        if (attempted.measured > 0)
            g_array_append_val(listed, queue);
    }
    g_array_sort(listed, listed_first);
    return listed;
}

/* The row of one queue, or the sums of several queues. */
static void queues_fill(struct page_table *table, struct json_object *result, const struct listed_queue *queues,
                        guint count)
{
    const char *const paths[] = {"messages.attempted",
                                 lost_path(result),
                                 "messages.kept",
                                 "messages.rejected",
                                 "messages.duplicated",
                                 "availability.publish.requests",
                                 outage_path(result, false),
                                 "availability.delivery.requests",
                                 outage_path(result, true),
                                 "latency.confirm.p99"};
    cell_take(table, count == 1 ? g_strdup(queues[0].name) : g_strdup_printf("%u others", count));
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++) {
        enum measure_unit unit = measure_unit_at(paths[i]);
        struct over_runs over = {0};
        double sum = 0;
        for (guint queue = 0; queue < count; queue++) {
            over = summary_of_queue(result, queues[queue].name, paths[i]);
            sum += over_runs_mean(&over);
        }
        cell_take(table, count == 1              ? over_runs_mean_words(&over, unit)
                         : unit == MEASURE_COUNT ? value_words(unit, sum)
                                                 : g_strdup(""));
    }
    row_mark(table, queues[0].lost);
}

static void queues_add(const struct subject *subject)
{
    enum { SHOWN_MAX = 20 };
    g_autoptr(GPtrArray) names = field_keys(subject->result, "queues");
    g_autoptr(GArray) listed = queues_listed(subject->result, names);
    const struct listed_queue *queues = (const struct listed_queue *)(const void *)listed->data;
    guint shown = listed->len <= SHOWN_MAX + 1 ? listed->len : SHOWN_MAX;
    struct page_table *table = means_table(subject, "Queues, those with losses or outages first",
                                           "t:queue|n:attempted|n:lost|n:kept|n:rejected|n:duplicated|n:publish|"
                                           "n:outage|n:delivery|n:outage|n:confirm p99");
    for (guint i = 0; i < shown; i++)
        queues_fill(table, subject->result, &queues[i], 1);
    if (shown == listed->len)
        return;
    queues_fill(table, subject->result, &queues[shown], listed->len - shown);
    report_add(subject->report, BLOCK_TEXT, "result.json has the measures of each queue.");
}

static void intervals_add(const struct subject *subject)
{
    struct json_object *intervals = field(subject->result, "intervals");
    g_autoptr(GPtrArray) paths = field_keys(intervals, "");
    bool drawn = subject->wishes.figures && results_seeds(subject->results) > 1;
    if (paths->len == 0 && !drawn)
        return;
    report_add(subject->report, BLOCK_SECTION, "All %s runs", field_text(subject->result, "runs"))->detail = true;
    seeds_figure_add(subject);
    if (drawn)
        figure_add(subject, (struct figure_wish){.kind = "latency", .lead = "Latency by percentile."});
    g_autofree char *caption = intervals_caption("Measures over all runs", intervals);
    struct page_table *table = report_table(subject->report, caption, "k:measure|n:value|d:definition");
    for (guint i = 0; i < paths->len; i++) {
        cell_take(table, measure_name(paths->pdata[i]));
        cell_take(table, interval_words(paths->pdata[i], field_interval(intervals, paths->pdata[i]), false));
        cell_take(table, measure_definition(paths->pdata[i]));
    }
    if (paths->len > 0)
        intervals_note_add(subject);
}

void measure_tables_add(const struct subject *subject)
{
    report_add(subject->report, BLOCK_SECTION, "Measures")->detail = true;
    g_autofree char *censored = entry_censored_words(field(subject->result, "summary"));
    if (censored != NULL && !entry_harm_is_censored(field(subject->result, "summary")))
        report_add(subject->report, BLOCK_TEXT, "%s", censored);
    messages_add(subject);
    sides_add(subject);
    costs_add(subject);
    events_add(subject);
    backlog_add(subject);
    queues_add(subject);
    intervals_add(subject);
}
