/* The chapter of `crashq run`, `shrink` and `live`. Of several runs, result.json has the intervals over all of them
 * and the measures of one, so each statement names the runs that it covers. */
#include <math.h>

#include "analysis/measures/agreement.h"
#include "analysis/report/parts.h"
#include "analysis/report/rule_answers.h"

static char *stored_words(struct json_object *run, const char *path)
{
    return value_words(measure_unit_at(path), field_number(run, path));
}

/* ---- the conclusion ---- */

static void seeds_answer(const struct subject *subject)
{
    const struct result_variant *runs = subject->results->variants->pdata[0];
    const GArray *losses = g_hash_table_lookup(runs->measures, "messages.lost");
    guint hits = 0, count = losses != NULL ? losses->len : 0;
    guint64 first = 0;
    double sum = 0, mean = field_interval(subject->result, "intervals.messages.lost").centre;
    for (guint i = 0; i < count; i++) {
        const struct run_value *lost = &g_array_index(losses, struct run_value, i);
        first = lost->value > 0 && hits++ == 0 ? lost->seed : first;
        sum += lost->value;
    }
    g_autofree char *words = value_words(MEASURE_COUNT, mean);
    if (count > 1 && hits > 0)
        chapter_add(subject->chapter, BLOCK_ANSWER,
                    "%u of %u runs lost confirmed messages, %.0f in all, first in seed %" G_GUINT64_FORMAT ".", hits,
                    count, sum, first);
    else if (count > 1)
        chapter_add(subject->chapter, BLOCK_ANSWER,
                    "None of %u runs lost a confirmed message. With 95 %% confidence, the chance of a loss in a run "
                    "is at most %.2g %%.",
                    count, 100 * statistics_clopper_pearson(0, count, 0.95).high);
    else if (!isnan(mean))
        chapter_add(subject->chapter, BLOCK_ANSWER, "On average, a run lost %s confirmed messages.", words);
}

static void means_answer(const struct subject *subject)
{
    static const char *const paths[] = {"messages.missing",
                                        "messages.expired",
                                        "messages.dead_letters_lost",
                                        "messages.duplicated",
                                        "availability.publish.max_outage",
                                        "availability.delivery.max_outage"};
    g_autoptr(GString) text = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++) {
        double mean = field_interval(field(subject->result, "intervals"), paths[i]).centre;
        g_autofree char *name = measure_name(paths[i]), *value = value_words(measure_unit_at(paths[i]), mean);
        if (mean > 0)
            g_string_append_printf(text, "%s%s %s", text->len > 0 ? "; " : "", name, value);
    }
    if (text->len > 0)
        chapter_add(subject->chapter, BLOCK_ANSWER, "Means over all runs: %s.", text->str);
}

static void messages_answer(const struct subject *subject, const char *scope)
{
    static const char *const harms[][2] = {{"messages.rejected", "rejected"},
                                           {"messages.unanswered", "without an answer"},
                                           {"messages.unroutable", "without a matching binding"},
                                           {"messages.expired", "expired or dropped by a rule"},
                                           {"messages.kept", "still waiting at the end"},
                                           {"messages.unprocessed", "delivered but never processed"},
                                           {"messages.exhausted", "removed by the delivery limit"},
                                           {"messages.duplicated", "processed twice"}};
    struct json_object *run = subject->result;
    g_autoptr(GPtrArray) others = g_ptr_array_new_with_free_func(g_free);
    double lost = field_number(run, "messages.lost"), missing = field_number(run, "messages.missing");
    if (isnan(lost))
        chapter_add(subject->chapter, BLOCK_ANSWER, "%sLosses were not measured.", scope);
    else if (field_number(run, "messages.acknowledged") == 0)
        chapter_add(subject->chapter, BLOCK_ANSWER, "%sNo message was confirmed, and %.0f never reached a consumer.",
                    scope, missing);
    else
        chapter_add(subject->chapter, BLOCK_ANSWER, "%s%s of %s confirmed messages %s lost.", scope,
                    lost == 0 ? "None" : field_text(run, "messages.lost"), field_text(run, "messages.acknowledged"),
                    lost <= 1 ? "was" : "were");
    if (missing > lost)
        g_ptr_array_add(others, g_strdup_printf("%.0f never delivered", missing));
    for (size_t i = 0; i < G_N_ELEMENTS(harms); i++)
        if (field_number(run, harms[i][0]) > 0)
            g_ptr_array_add(others, g_strdup_printf("%s %s", field_text(run, harms[i][0]), harms[i][1]));
    g_autofree char *list = list_words(others);
    if (others->len > 0)
        chapter_add(subject->chapter, BLOCK_ANSWER, "%sThe %s attempted messages include %s.", scope,
                    field_text(run, "messages.attempted"), list);
}

static void side_answer(const struct subject *subject, const char *scope, bool delivery)
{
    struct json_object *side = field(subject->result, delivery ? "availability.delivery" : "availability.publish");
    struct json_object *outage;
    g_autoptr(GPtrArray) causes = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) text = g_string_new(NULL);
    if (isnan(field_number(side, "requests")))
        return;
    for (guint i = 0; (outage = field_item(side, "outages", i)) != NULL; i++) {
        g_autofree char *cause = g_strdup_printf("'%s'", field_text(outage, "cause"));
        if (!field_is(outage, "cause", "none") && !g_ptr_array_find_with_equal_func(causes, cause, g_str_equal, NULL))
            g_ptr_array_add(causes, g_steal_pointer(&cause));
    }
    g_autofree char *share = value_words(MEASURE_SHARE, field_number(side, "requests")), *list = list_words(causes);
    g_autofree char *deadline = subject_yardstick(subject, "deadline");
    g_autofree char *longest = value_words(MEASURE_SECONDS, field_number(side, "max_outage"));
    if (field_number(side, "max_outage") > 0)
        g_string_printf(text, ". The longest outage of %s lasted %s", delivery ? "delivery" : "publishing", longest);
    else if (field_number(side, "max_outage") == 0)
        g_string_assign(text, ", without an outage");
    if (causes->len > 0)
        g_string_append_printf(text, "; outages came from the fault%s %s", plural_ending(causes->len), list);
    chapter_add(subject->chapter, BLOCK_ANSWER, "%s%s of the messages were %s within the deadline (%s)%s.", scope,
                share, delivery ? "delivered" : "confirmed", deadline, text->str);
}

static void answers_add(const struct subject *subject)
{
    bool several = field_number(subject->result, "runs") > 1;
    g_autofree char *scope = several ? g_strdup_printf("Seed %s: ", field_text(subject->result, "seed")) : g_strdup("");
    g_autofree char *failures = run_failures(subject->result);
    answers_copy(subject, "program.failures", "The program failed: ");
    if (*failures != '\0')
        chapter_add(subject->chapter, BLOCK_ANSWER, "%s", failures);
    if (several)
        seeds_answer(subject);
    means_answer(subject);
    messages_answer(subject, scope);
    side_answer(subject, scope, false);
    side_answer(subject, scope, true);
    rule_answers_add(subject, scope);
    idle_answer_add(subject);
    answers_copy(subject, "program.notes", "Note: ");
}

/* ---- tables of one run ---- */

/* A row for each of the members, or for all if `members` is NULL. */
static void group_fill(struct page_table *table, struct json_object *run, const char *group, const char *members)
{
    g_autoptr(GPtrArray) keys = field_keys(run, group);
    g_auto(GStrv) wanted = members != NULL ? g_strsplit(members, " ", -1) : NULL;
    for (guint i = 0; i < keys->len; i++) {
        g_autofree char *path = g_strconcat(group, ".", (const char *)keys->pdata[i], NULL);
        if (isnan(field_number(run, path)) ||
            (wanted != NULL && !g_strv_contains((const char **)wanted, keys->pdata[i])))
            continue;
        cell_add(table, members != NULL ? path : keys->pdata[i]);
        cell_take(table, stored_words(run, path));
        cell_take(table, measure_definition(path));
        row_mark(table, g_str_equal(path, "messages.lost") && field_number(run, path) > 0);
    }
}

static void latencies_add(const struct subject *subject)
{
    static const char *const columns[] = {"mean", "p50", "p90", "p99", "p999", "max"};
    g_autoptr(GPtrArray) kinds = field_keys(subject->result, "latency");
    struct page_table *table =
        chapter_table(subject->chapter,
                      "Latency, from the moment at which a message was due until its confirm, its first delivery, or "
                      "the end of its processing. p99 is the 99th percentile.",
                      "k:until");
    for (size_t i = 0; i < G_N_ELEMENTS(columns); i++)
        column_add(table, 'n', columns[i]);
    for (guint kind = 0; kind < kinds->len; kind++) {
        struct json_object *latency = field(field(subject->result, "latency"), kinds->pdata[kind]);
        if (!(field_number(latency, "count") > 0))
            continue;
        cell_take(table, g_strdelimit(g_strdup(kinds->pdata[kind]), "_", ' '));
        for (size_t i = 0; i < G_N_ELEMENTS(columns); i++)
            cell_take(table, value_words(MEASURE_SECONDS, field_number(latency, columns[i])));
    }
}

static void queues_add(const struct subject *subject)
{
    static const char *const paths[] = {"messages.lost",
                                        "messages.rejected",
                                        "messages.duplicated",
                                        "availability.publish.max_outage",
                                        "availability.delivery.max_outage",
                                        "latency.confirm.p99"};
    g_autoptr(GPtrArray) names = field_keys(subject->result, "queues");
    struct page_table *table = chapter_table(subject->chapter, "Each queue; those with losses come first.", "t:queue");
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++) {
        g_autofree char *name = measure_name(paths[i]);
        column_add(table, 'n', name);
    }
    for (guint turn = 0; turn < 2 * names->len && names->len > 1; turn++) {
        const char *name = names->pdata[turn % names->len];
        struct json_object *queue = field(field(subject->result, "queues"), name);
        bool lost = field_number(queue, "messages.lost") > 0;
        if (lost != (turn < names->len) || field(queue, "messages") == NULL)
            continue;
        cell_add(table, name);
        for (size_t i = 0; i < G_N_ELEMENTS(paths); i++)
            cell_take(table, stored_words(queue, paths[i]));
        row_mark(table, lost);
    }
}

static void measures_add(const struct subject *subject)
{
    struct chapter *chapter = subject->chapter;
    struct json_object *run = subject->result;
    chapter_add(chapter, BLOCK_SECTION, "Measures of seed %s", field_text(run, "seed"));
    group_fill(chapter_table(chapter, "Messages.", "k:messages|n:number|d:definition"), run, "messages", NULL);
    struct page_table *table =
        chapter_table(chapter, "Availability, throughput and cost.", "k:measure|n:value|d:definition");
    group_fill(table, run, "availability.publish", "requests time max_outage max_gap");
    group_fill(table, run, "availability.delivery", "requests time max_outage max_gap");
    group_fill(table, run, "throughput", "offered confirmed consumed");
    group_fill(table, run, "cost", "frames_per_message");
    group_fill(table, run, "detector", "mistakes");
    latencies_add(subject);
    queues_add(subject);
}

static void failovers_add(const struct subject *subject)
{
    static const char *const phases[] = {"detected", "elected", "first_confirm", "recovery"};
    struct page_table *table = chapter_table(subject->chapter, "Failovers: the time from the fault until each step.",
                                             "k:fault|n:at|n:detected|n:new leader|n:first confirm|n:all in sync");
    struct json_object *failover;
    for (guint i = 0; (failover = field_item(subject->result, "failover", i)) != NULL; i++) {
        cell_add(table, field_text(failover, "fault"));
        cell_take(table, g_strdup_printf("%.3f s", field_number(failover, "at")));
        for (size_t phase = 0; phase < G_N_ELEMENTS(phases); phase++)
            cell_take(table, value_words(MEASURE_SECONDS, field_number(failover, phases[phase])));
    }
}

static void outages_add(const struct subject *subject)
{
    chapter_add(subject->chapter, BLOCK_SECTION, "Outages of seed %s", field_text(subject->result, "seed"));
    figure_add(subject,
               (struct figure_wish){.kind = "timeline",
                                    .wide = true,
                                    .lead = "Rates, confirm latency and waiting messages. Faults are shaded."});
    struct page_table *table =
        chapter_table(subject->chapter, "Outages, and the faults that caused them.", OUTAGE_COLUMNS);
    outages_fill(table, subject->result, NULL);
    if (page_table_rows(table) < 2)
        chapter_add(subject->chapter, BLOCK_TEXT, "No queue had an outage.");
    outages_note_add(subject);
    failovers_add(subject);
}

/* ---- all runs ---- */

static void intervals_add(const struct subject *subject)
{
    struct json_object *intervals = field(subject->result, "intervals");
    g_autoptr(GPtrArray) paths = field_keys(intervals, "");
    bool drawn = subject->wishes.figures && results_seeds(subject->results) > 1;
    if (paths->len == 0 && !drawn)
        return;
    chapter_add(subject->chapter, BLOCK_SECTION, "All %s runs", field_text(subject->result, "runs"));
    seeds_figure_add(subject);
    if (drawn)
        figure_add(subject, (struct figure_wish){.kind = "latency", .lead = "Confirm latency by percentile."});
    struct page_table *table =
        chapter_table(subject->chapter, "Measures over all runs.", "k:measure|n:value|d:definition");
    for (guint i = 0; i < paths->len; i++) {
        cell_take(table, measure_name(paths->pdata[i]));
        cell_take(table, interval_words(paths->pdata[i], field_interval(intervals, paths->pdata[i]), false));
        cell_take(table, measure_definition(paths->pdata[i]));
    }
    if (paths->len > 0)
        intervals_note_add(subject, intervals);
}

/* ---- a real broker ---- */

static char *spread_cell(struct json_object *row, const char *side)
{
    struct json_object *spread = field(row, side);
    struct interval range = {.centre = field_number(spread, "median"),
                             .low = field_number(spread, "low"),
                             .high = field_number(spread, "high")};
    return interval_words(field_text(row, "measure"), range, false);
}

static void prediction_add(const struct subject *subject, struct json_object *live)
{
    struct chapter *chapter = subject->chapter;
    struct json_object *row;
    guint agreeing = 0, zeros = 0, count = field_count(live, "comparison");
    chapter_add(chapter, BLOCK_SECTION, "Predicted beside measured");
    figure_add(subject, (struct figure_wish){.kind = "live", .lead = "Simulation and real broker.", .wide = true});
    struct page_table *table =
        chapter_table(chapter, "Medians, with the range of 5 to 95 % of the simulated seeds and that of all real runs.",
                      "k:queue|t:measure|n:predicted|n:measured|k:outcome");
    for (guint i = 0; (row = field_item(live, "comparison", i)) != NULL; i++) {
        if (field_number(row, "predicted.high") == 0 && field_number(row, "measured.high") == 0) {
            zeros++;
            continue;
        }
        agreeing += field_is(row, "verdict", "agrees");
        cell_add(table, field_text(row, "queue"));
        cell_take(table, measure_name(field_text(row, "measure")));
        cell_take(table, spread_cell(row, "predicted"));
        cell_take(table, spread_cell(row, "measured"));
        cell_add(table, field_text(row, "verdict"));
        row_mark(table, !field_is(row, "verdict", "agrees"));
    }
    chapter_add(chapter, BLOCK_NOTE, "They agree if %s. All further sections are measured.", AGREEMENT_RULE);
    chapter_add(chapter, BLOCK_ANSWER, "The simulation agrees with %s %s in %u of %u values; %u more are 0 in both.",
                field_text(live, "broker"), field_text(live, "version"), agreeing, count - zeros, zeros);
    if (field_number(live, "machine.busy_runs") > 0)
        chapter_add(chapter, BLOCK_ANSWER, "The machine was too busy for exact times in %s of %s runs.",
                    field_text(live, "machine.busy_runs"), field_text(live, "runs"));
    answers_copy(subject, "live.notes", "Note: ");
}

static GString *run_command(const struct subject *subject, struct json_object *live)
{
    if (subject->source == NULL)
        return g_string_new("crashq replay .");
    GString *line = command_begin(subject, live != NULL ? "live" : "run", subject_variant(subject));
    g_autofree char *broker = g_ascii_strdown(field_text(live, "broker"), -1);
    if (live != NULL)
        command_add(line, "--broker", broker);
    return line;
}

void chapter_of_run(struct subject *subject)
{
    struct json_object *live = field(subject->result, "live");
    struct result_variant *runs = subject->results->variants->pdata[0];
    g_free(runs->label); /* that of the directory */
    runs->label = g_strdup("all runs");
    answers_add(subject);
    if (live != NULL) {
        prediction_add(subject, live);
        if (subject->wishes.retell != NULL)
            subject->wishes.retell->live(subject);
    } else if (subject->wishes.retell != NULL) {
        subject->wishes.retell->run(subject, "");
    }
    outages_add(subject);
    intervals_add(subject);
    measures_add(subject);
    chapter_add(subject->chapter, BLOCK_SECTION, "Expectations and properties");
    expectations_add(subject);
    properties_add(subject);
    repeat_add(subject, run_command(subject, live));
}
