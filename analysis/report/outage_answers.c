/* Writes the summary sentences (answers) of a report about outages: their number, length and cause. Older results lack
 * the measures `outage`. They have only failed time windows, which miss each outage below the deadline. */
#include <math.h>

#include "analysis/report/censored_note.h"
#include "analysis/report/internal.h"
#include "analysis/report/report.h"

static double outage_length(struct json_object *outage)
{
    return round((field_number(outage, "end") - field_number(outage, "start")) * 1e9) / 1e9;
}

/* Earlier releases stored no bounds, but an outage that lasted to the end of its run shows one. */
static struct value_range longest_range(struct json_object *result, struct json_object *outage,
                                        const struct over_runs *longest)
{
    const char *end = !outages_are_exact(result)                  ? "time.load"
                      : field(result, "program.ended_at") != NULL ? "program.ended_at"
                                                                  : "time.simulated";
    bool lasts = field(result, "bounded") == NULL && field_number(outage, "end") >= field_number(result, end);
    return lasts ? (struct value_range){true, longest->most, INFINITY} : longest->range;
}

static struct json_object *longest_outage(struct json_object *result, const char *side)
{
    struct json_object *outage, *longest = NULL;
    for (guint i = 0; (outage = field_item(result, "summary.outages", i)) != NULL; i++)
        if (field_is(outage, "of", side) && (longest == NULL || outage_length(outage) > outage_length(longest)))
            longest = outage;
    return longest;
}

static void longest_append(GString *text, struct json_object *result, const char *side, double count,
                           const struct over_runs *over, bool slow)
{
    struct json_object *longest = longest_outage(result, side);
    g_autofree char *length = range_words(MEASURE_SECONDS, over->most, longest_range(result, longest, over));
    if (count == 1)
        g_string_append_printf(text, slow ? " was too slow for %s" : " had an outage of %s", length);
    else
        g_string_append_printf(
            text, slow ? " was too slow in %.0f periods, the longest of %s" : " had %.0f outages, the longest of %s",
            count, length);
    if (longest == NULL) {
        g_string_append_c(text, '.');
        return;
    }
    if (has_several_queues(result) || field_is(longest, "queue", OUTAGE_NO_QUEUE))
        g_string_append_printf(text, " (%s)", field_text(longest, "queue"));
    g_string_append_printf(text, " from %.6g s on.", field_number(longest, "start"));
    outage_cause_append(text, result, longest);
}

/* A wait can be longer than each outage: behind busy consumers, or in the drain of a result that is not exact. */
static void slowest_append(GString *text, struct json_object *result, bool delivery, double outage)
{
    struct over_runs slowest = summary_over(result, delivery ? "latency.delivery.max" : "latency.confirm.max");
    double window =
        outages_are_exact(result) ? outage / 1000 : fmax(0, field_number(result, "summary.settings.window"));
    if (!delivery && summary_over(result, "error_rate.publish").measured == 0) {
        g_string_append(text, " Without confirms, this covers only the time until a message was sent.");
        return;
    }
    if (slowest.measured == 0 && !(outage > 0))
        g_string_append(text, delivery ? " No delivery was measured." : " No confirm was measured.");
    if (slowest.measured == 0 || (outage > 0 && slowest.most <= outage + window))
        return;
    g_autofree char *time = range_words(MEASURE_SECONDS, slowest.most, slowest.range);
    g_string_append_printf(text, " The slowest %s took %s", delivery ? "delivery" : "confirm", time);
    if (slowest.runs > 1)
        g_string_append_printf(text, " (seed %" G_GUINT64_FORMAT ")", slowest.seed);
    g_string_append_c(text, '.');
}

/* Whether a backlog was worked off to its last message, so that each gap between deliveries has an end. */
static bool backlog_was_served(struct json_object *result)
{
    return field(result, "summary.backlog") != NULL && summary_over(result, outage_path(result, false)).hits == 0 &&
           summary_over(result, outage_path(result, true)).range.censored == 0 &&
           summary_over(result, "messages.missing").sum == 0 && summary_over(result, "messages.expired").sum == 0;
}

/* The gaps begin with the first message after the warm-up, so they can miss an outage that began with earlier ones. */
static void standstill_append(GString *text, struct json_object *result, double outage)
{
    double warm_up = field_number(result, "summary.settings.warm_up");
    if (warm_up > 0 && field_number(longest_outage(result, "delivery"), "start") <= warm_up)
        return;
    double gap = summary_over(result, "availability.delivery.max_gap").most;
    g_autofree char *time = value_words(MEASURE_SECONDS, gap);
    if (field(result, "summary.settings.logs") != NULL && gap < outage / 2)
        g_string_append_printf(text,
                               " The longest gap between two deliveries was %s, so for part of the outage only some "
                               "partitions stood still, or a group worked off its lag.",
                               time);
    else if (gap < outage / 2 && backlog_was_served(result))
        g_string_append_printf(
            text, " Deliveries stopped for at most %s at a time; the outage also counts the waits in the backlog.",
            time);
}

/* Whether publishes failed, and an outage of publishing is much longer than each of several outages of delivery. */
static bool failures_split(struct json_object *result)
{
    return summary_over(result, "error_rate.publish").most > 0 &&
           field_number(result, "summary.delivery.outages") > field_number(result, "summary.publish.outages") &&
           summary_over(result, outage_path(result, false)).most >
               2 * summary_over(result, outage_path(result, true)).most;
}

static bool side_is_measured(struct json_object *result, bool delivery)
{
    return summary_over(result, outage_path(result, delivery)).measured > 0;
}

static void side_answer_add(const struct subject *subject, bool delivery)
{
    struct json_object *result = subject->result;
    const char *side = delivery ? "delivery" : "publish";
    struct json_object *counts = field(field(result, "summary"), side);
    struct over_runs longest = summary_entry(result, field(counts, "longest"));
    g_autoptr(GString) text = g_string_new(delivery ? "Delivery" : "Publishing");
    g_autofree char *slow =
        entry_slow_service(field(result, "summary"), harm_kind_named(delivery ? "delivery_outage" : "publish_outage"));
    if (longest.runs == 1 && field_number(counts, "outages") > 0) {
        longest_append(text, result, side, field_number(counts, "outages"), &longest, slow != NULL);
    } else if (longest.hits > 0) {
        g_string_append_printf(text, " %s in %.0f of %.0f runs, the longest %s",
                               slow != NULL ? "was too slow" : "had outages", longest.hits, longest.runs,
                               slow != NULL ? "period " : "");
        over_runs_append(text, &longest, MEASURE_SECONDS);
        largest_cause_append(g_string_append_c(text, '.'), result, side);
    } else if (longest.range.censored != 0) {
        g_string_append(text, " had no outage as far as it was measured.");
        if (delivery && summary_over(result, outage_path(result, false)).hits > 0)
            g_string_append(text, " But what was not accepted in the outage of publishing could not be delivered.");
    } else {
        g_string_append(text,
                        outages_are_exact(result) ? " had no outage." : " had no outage beyond measures.deadline.");
    }
    slowest_append(text, result, delivery, longest.most);
    if (slow != NULL)
        g_string_append_printf(text, " %s The measures count this as an outage.", slow);
    else if (delivery && failures_split(result))
        g_string_append(text, " Each failed publish ends the wait for its delivery, so one outage of "
                              "publishing can count as many of delivery.");
    else if (delivery && longest.hits > 0)
        standstill_append(text, result, longest.most);
    report_harm(subject->report, longest.hits > 0 ? SEVERITY_UNAVAILABLE : SEVERITY_NONE, "%s", text->str);
}

/* No repetition proves the cause of a delay, so this names only the pause of a client that lasted about as long. */
static void pause_append(GString *text, struct json_object *result, double wait)
{
    struct json_object *fault;
    for (guint i = 0; (fault = field_item(result, "summary.first_run.faults", i)) != NULL; i++) {
        double length = outage_length(fault);
        if (!g_pattern_match_simple("* (pause *.*)", field_text(fault, "fault")) ||
            !(fabs(wait - length) < length / 10))
            continue;
        g_string_append_printf(text, " The longest wait matches %s; a paused producer sends late, which is no outage.",
                               field_text(fault, "fault"));
        return;
    }
}

static void delay_answer_add(const struct subject *subject, bool delivery)
{
    struct json_object *result = subject->result;
    const struct harm_kind *kind = harm_kind_named(delivery ? "delivery_delay" : "publish_delay");
    const char *counted = delivery ? "outage.delivery.delayed" : "outage.publish.delayed";
    struct over_runs count = summary_over(result, counted), longest = summary_over(result, kind->path);
    if (!(count.sum > 0))
        return;
    bool one = count.sum == 1;
    g_autofree char *time = range_words(MEASURE_SECONDS, longest.most, longest.range);
    g_autoptr(GString) text = g_string_new(count.runs > 1 ? TOGETHER : "");
    if (!delivery && one && longest.range.censored != 0) /* a paused producer may have more */
        g_string_append(text, count.runs > 1 ? "at least " : "At least ");
    g_string_append_printf(text, "%.0f %s", count.sum,
                           delivery ? (one ? "message" : "messages") : (one ? "publish" : "publishes"));
    queues_append(text, result, counted);
    g_string_append_printf(text, " waited %s%s", one || longest.range.censored != 0 ? "" : "up to ", time);
    if (count.runs > 1)
        g_string_append_printf(text, " (seed %" G_GUINT64_FORMAT ")", longest.seed);
    bool outage = summary_over(result, outage_path(result, delivery)).hits > 0;
    g_string_append_printf(text, " for %s %s%s.", one ? "its" : "their",
                           delivery ? "delivery or redelivery" : "confirm", outage ? ", beyond any outage" : "");
    if (!delivery && !outage && field_number(result, "summary.first_seed") == (double)longest.seed)
        pause_append(text, result, longest.most);
    report_harm(subject->report, kind->severity, "%s", text->str);
}

/* The `length` of an entry of the summary, such as "12 s" or "12 s (seed 3)". */
static char *length_words(struct json_object *result, struct json_object *entry)
{
    g_autofree char *length =
        range_words(MEASURE_SECONDS, field_number(entry, "length"), field_range(field(entry, "bounds")));
    return summary_runs(result) > 1 ? g_strdup_printf("%s (seed %s)", length, field_text(entry, "seed"))
                                    : g_steal_pointer(&length);
}

static void unserved_answer_add(const struct subject *subject)
{
    struct json_object *unserved = field(subject->result, "summary.unserved");
    if (unserved == NULL)
        return;
    g_autofree char *length = length_words(subject->result, unserved);
    bool unasked = summary_over(subject->result, "error_rate.publish").measured == 0 &&
                   summary_over(subject->result, "messages.unanswered").sum > 0;
    report_harm(subject->report, harm_kind_named("downtime")->severity,
                "The queue %s was unable to serve for a total of %s. %s", field_text(unserved, "queue"), length,
                unasked ? "A publish without a confirm does not wait for the queue."
                        : "Outages count only the time in which a message waited.");
}

/* The wait of a message for its delivery can have ended before it became a dead letter. */
static void letter_wait_answer_add(const struct subject *subject)
{
    struct over_runs wait = summary_over(subject->result, "outage.dead_letter_wait");
    if (wait.measured == 0 || wait.most < summary_over(subject->result, "outage.min_length").most)
        return;
    g_autofree char *time = value_words(MEASURE_SECONDS, wait.most);
    g_autofree char *seed = wait.runs > 1 ? g_strdup_printf(" (seed %" G_GUINT64_FORMAT ")", wait.seed) : g_strdup("");
    report_add(subject->report, BLOCK_ANSWER, "The slowest dead letter waited %s%s for its delivery.", time, seed);
}

/* A fault that the drain has ended is worth a note even if no harm was cut short. */
static void repair_note_add(const struct subject *subject)
{
    struct json_object *summary = field(subject->result, "summary");
    struct json_object *early = field(summary, "fault_cut_short"), *endless = field(summary, "fault_without_end");
    g_autofree char *censored = entry_harm_is_censored(summary) ? entry_censored_words(summary) : NULL;
    g_autofree char *length = length_words(subject->result, early != NULL ? early : endless);
    const char *told = field_text(summary, field(summary, "cut.remedy") != NULL ? "cut.remedy" : "cut.why");
    const char *vacuous = field_text(subject->result, "vacuous");
    if (censored != NULL && strstr(vacuous, told) == NULL &&
        strstr(vacuous, " --set ") != NULL) /* one remedy suffices */
        report_add(subject->report, BLOCK_ANSWER, "Some values are only bounds, because %s.",
                   field_text(summary, "cut.why"));
    else if (censored != NULL && strstr(vacuous, told) == NULL)
        report_add(subject->report, BLOCK_ANSWER, "%s", censored);
    else if (censored == NULL && early != NULL)
        report_statement(subject->report, STATEMENT_NOTE,
                         "Note: %s lasted only %s, because the drain ends all faults. Raise 'duration'.",
                         field_text(early, "fault"), length);
    else if (censored == NULL && endless != NULL)
        report_statement(subject->report, STATEMENT_NOTE,
                         "Note: the drain ended %s after %s. To keep it, set 'drain.heal: none'.",
                         field_text(endless, "fault"), length);
}

void outage_answers_add(const struct subject *subject)
{
    struct json_object *result = subject->result, *early = field(result, "summary.first_run.fault_in_warm_up");
    bool publish = side_is_measured(result, false), delivery = side_is_measured(result, true);
    if (!(summary_over(result, "messages.attempted").sum > 0))
        return;
    if (publish)
        side_answer_add(subject, false);
    else if (delivery)
        report_add(subject->report, BLOCK_ANSWER,
                   "Outages of publishing are unknown, because the producers do not wait for confirms.");
    else
        report_add(subject->report, BLOCK_ANSWER, "Outages are unknown, because no message was due after the warm-up.");
    bool delivers = !field_is(result, "summary.settings.keeps_messages", "true");
    if (delivers && delivery)
        side_answer_add(subject, true);
    else if (delivers && publish && outages_are_exact(result))
        report_add(subject->report, BLOCK_ANSWER,
                   "Outages of delivery are not measured, because no message went to a queue with consumers.");
    delay_answer_add(subject, false);
    delay_answer_add(subject, true);
    unserved_answer_add(subject);
    letter_wait_answer_add(subject);
    repair_note_add(subject);
    g_autofree char *warm_up = value_words(MEASURE_SECONDS, field_number(result, "summary.settings.warm_up"));
    if (early != NULL)
        report_statement(subject->report, STATEMENT_NOTE,
                         "Note: %s struck at " MOMENT " of seed %s. Outages in the warm-up of %s are not measured.",
                         field_text(early, "fault"), field_number(early, "start"),
                         field_text(result, "summary.first_seed"), warm_up);
}
