/* Writes the summary sentences (answers) about lost messages at the top of a run's report; they cover all seeds. It
 * also has the phrases that outage_answers.c and effect_answers.c use, such as "140 ms on average and 200 ms at
 * most". */
#include "analysis/report/internal.h"

#include <math.h>

#include "analysis/measures/expect_harm.h"
#include "analysis/report/report.h"

void over_runs_append(GString *text, const struct over_runs *over, enum measure_unit unit)
{
    double mean = over->sum / over->hits;
    g_autofree char *most = value_words(unit, over->most), *average = value_words(unit, mean);
    if (over->range.censored != 0) {
        g_autofree char *range = range_words(unit, over->most, over->range);
        g_string_append_printf(text, "%s (seed %" G_GUINT64_FORMAT ")", range, over->seed);
        return;
    }
    if (over->hits > 1 && g_str_equal(most, average)) {
        g_string_append_printf(text, "%s each", most);
        return;
    }
    if (over->hits > 1)
        g_string_append_printf(text, "%s on average and ", average);
    g_string_append_printf(text, "%s%s (seed %" G_GUINT64_FORMAT ")", most, over->hits > 1 ? " at most" : "",
                           over->seed);
}

struct share {
    const char *queue;
    double sum;
};

static gint higher_first(gconstpointer a, gconstpointer b)
{
    const struct share *one = a, *other = b;
    return one->sum > other->sum ? -1 : one->sum < other->sum;
}

/* The queues in which a count is above 0. *ret_elsewhere is the part of the count that belongs to no queue. */
static GArray *shares_find(struct json_object *result, const char *measure, double *ret_elsewhere)
{
    GArray *shares = g_array_new(FALSE, FALSE, sizeof(struct share));
    g_autoptr(GPtrArray) names = field_keys(result, "queues");
    bool divided = false; /* format 1 counts only all queues together */
    *ret_elsewhere = summary_over(result, measure).sum;
    for (guint i = 0; i < names->len; i++) {
        struct over_runs over = summary_of_queue(result, names->pdata[i], measure);
        if (over.sum > 0)
            g_array_append_vals(shares, &(struct share){names->pdata[i], over.sum}, 1);
        divided = divided || over.measured > 0;
        *ret_elsewhere -= over.sum;
    }
    *ret_elsewhere = divided ? fmax(*ret_elsewhere, 0) : 0;
    g_array_sort(shares, higher_first);
    return shares;
}

bool has_several_queues(struct json_object *result)
{
    g_autoptr(GPtrArray) names = field_keys(result, "queues");
    return names->len > 1;
}

void queues_append(GString *text, struct json_object *result, const char *measure)
{
    enum { SHOWN_MAX = 3 };
    double unrouted;
    g_autoptr(GArray) shares = shares_find(result, measure, &unrouted);
    if (shares->len == 0 || !has_several_queues(result))
        return;
    bool left = g_str_has_prefix(measure, "messages.dead_") && !g_str_has_suffix(measure, "received");
    g_string_append(text, unrouted > 0 ? " (unroutable, and in " : left ? " (from " : " (in ");
    for (guint i = 0; i < MIN(shares->len, SHOWN_MAX); i++)
        g_string_append_printf(text, "%s%s", i > 0 ? ", " : "", g_array_index(shares, struct share, i).queue);
    if (shares->len > SHOWN_MAX)
        g_string_append_printf(text, " and %u more", shares->len - SHOWN_MAX);
    g_string_append_c(text, ')');
}

/* ---- is anything lost? ---- */

static double total(struct json_object *result, const char *path)
{
    return summary_over(result, path).sum;
}

static double total_of(const void *result, const char *path)
{
    struct over_runs over = summary_over((struct json_object *)(guintptr)result, path);
    return over.measured == 0 ? NAN : measure_unit_at(path) == MEASURE_COUNT ? over.sum : over.sum / over.measured;
}

/* In all runs together. Earlier releases have only the measures. */
static double harm_total(struct json_object *result, const char *key)
{
    struct json_object *harms = field(result, "summary.harm"), *harm = field(harms, key);
    if (harms == NULL)
        return harm_amount(harm_kind_named(key), total_of, result);
    return harm != NULL ? round(field_number(harm, "mean") * field_number(harm, "runs")) : 0;
}

static bool setting_is_on(struct json_object *result, const char *name)
{
    return field_is(field(result, "summary.settings"), name, "true");
}

/* Why or where the messages were lost, such as ", all in orders". */
static void lost_place_append(GString *text, struct json_object *result)
{
    double unrouted;
    g_autoptr(GArray) shares = shares_find(result, "messages.lost", &unrouted);
    const char *reason =
        setting_is_on(result, "routes_by_headers") ? "no binding matches them" : "no queue has their routing key";
    if (unrouted > 0 && shares->len == 0)
        g_string_append_printf(text, ", because %s", reason);
    else if (unrouted > 0)
        g_string_append_printf(text, ", %.0f of them because %s", unrouted, reason);
    else if (shares->len == 1 && has_several_queues(result))
        g_string_append_printf(text, ", all in %s", g_array_index(shares, struct share, 0).queue);
    else
        queues_append(text, result, "messages.lost");
}

/* The beginning of a sentence that denies losses: "No", or "Apart from the losses after a delivery, no". */
static void denial_append(GString *text, struct json_object *result)
{
    bool later = harm_total(result, "lost_after_delivery") > 0 || harm_total(result, "erased") > 0;
    bool removed = total(result, "messages.expired") > 0 || total(result, "messages.discarded") > 0;
    g_autofree char *rules = removers_words(total_of, result, setting_is_on(result, "logs"));
    g_string_append(text, later || removed ? "Apart from " : "No");
    if (later)
        g_string_append(text, removed ? "the losses after a delivery and " : "the losses after a delivery");
    if (removed)
        g_string_append_printf(text, "the messages removed by %s", rules);
    if (later || removed)
        g_string_append(text, ", no");
}

static void lost_append(GString *text, struct json_object *result)
{
    struct over_runs lost = summary_over(result, "messages.lost");
    double confirmed = total(result, "messages.acknowledged");
    double expired = total(result, "messages.expired");
    if (lost.hits > 0 && lost.runs == 1) {
        g_string_append_printf(text, "%.0f of %.0f confirmed messages %s lost", lost.sum, confirmed,
                               lost.sum == 1 ? "was" : "were");
        lost_place_append(text, result);
        if (expired > 0 && setting_is_on(result, "logs")) /* a limit of `lost` counts both */
            g_string_append_printf(text, ", and %.0f more expired unread", expired);
    } else if (lost.hits > 0) {
        g_string_append_printf(text, "%.0f of %.0f runs lost confirmed messages", lost.hits, lost.runs);
        queues_append(text, result, "messages.lost");
        over_runs_append(g_string_append(text, ": "), &lost, MEASURE_COUNT);
    } else if (!(confirmed > 0)) {
        g_string_append(text, "No message was confirmed");
    } else if (lost.runs == 1) {
        denial_append(text, result);
        g_string_append_printf(text, " confirmed message was lost (%.0f confirmed)", confirmed);
    } else {
        g_autofree char *bound =
            bound_sentence(result, loss_is_counted(result) ? "a loss between confirm and delivery" : "a loss");
        denial_append(text, result);
        g_string_append_printf(text, " run of %.0f lost a confirmed message. %s", lost.measured, bound);
        return;
    }
    g_string_append_c(text, '.');
}

/* `verbs` are those for several messages and for one. `key` is that of the harm, or NULL. */
static void fate_add(const struct subject *subject, const char *key, double count, const char *verbs, const char *fate)
{
    g_auto(GStrv) verb = g_strsplit(verbs, " ", 2);
    g_autoptr(GString) cause = g_string_new(NULL);
    if (!(count > 0))
        return;
    if (key != NULL)
        largest_cause_append(cause, subject->result, key);
    report_harm(subject->report, key != NULL ? harm_kind_named(key)->severity : SEVERITY_NONE,
                "%s%.0f message%s %s %s.%s", summary_runs(subject->result) > 1 ? TOGETHER : "", count,
                plural_ending(count), verb[count == 1], fate, cause->str);
}

static void harm_fate_add(const struct subject *subject, const char *key, const char *verbs, const char *fate)
{
    fate_add(subject, key, harm_total(subject->result, key), verbs, fate);
}

/* The messages that no consumer has processed, other than those that never reached one because they were lost. */
static void fates_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    double unfinished = harm_total(result, "unfinished");
    if (setting_is_on(result, "keeps_messages")) {
        fate_add(subject, NULL, total(result, "messages.kept"), "are is", "in the journal");
        return;
    }
    /* A rejected message can be lost as a dead letter. */
    harm_fate_add(subject, "lost_after_delivery", "were was",
                  setting_is_on(result, "dead_letters") ? "lost after a delivery" : "lost during processing");
    harm_fate_add(subject, "erased", "were was",
                  "confirmed and processed, and then lost by a log, so no replay is possible");
    fate_add(subject, NULL, total(result, "messages.skipped"), "were was",
             "skipped by a group while still in a log, which counts as a loss");
    if (summary_over(result, "messages.skipped").measured > 0) /* only a log is chosen for its order */
        fate_add(subject, NULL, total(result, "messages.reordered"), "were was", "delivered out of order");
    g_autofree char *rules = removers_words(total_of, result, setting_is_on(result, "logs"));
    g_autofree char *removed = g_strdup_printf("removed by %s without a delivery", rules);
    harm_fate_add(subject, "expired", "were was", removed);
    harm_fate_add(subject, "discarded", "were was", "discarded after a delivery");
    harm_fate_add(subject, "abandoned", "are is", "still in a queue, for a consumer that was away when the run ended");
    g_autoptr(GString) cause = g_string_new(NULL);
    largest_cause_append(cause, result, "unfinished");
    if (unfinished > 0)
        report_harm(subject->report, harm_kind_named("unfinished")->severity,
                    "%s%.0f of %.0f messages %s never finished, although a consumer received %s.%s",
                    summary_runs(result) > 1 ? TOGETHER : "", unfinished, total(result, "messages.attempted"),
                    unfinished == 1 ? "was" : "were", unfinished == 1 ? "it" : "them", cause->str);
    harm_fate_add(subject, "in_progress", "were was", "unfinished at a consumer when the run ended");
    double left = unfinished + harm_total(result, "kept") + harm_total(result, "kept_unconfirmed");
    if (!(harm_total(result, "abandoned") >= left)) {
        harm_fate_add(subject, "kept", "are is", "still in a queue");
        harm_fate_add(subject, "kept_unconfirmed", "are is", "still in a queue, without a confirm");
    }
    fate_add(subject, NULL, total(result, "messages.exhausted"), "were was", "removed by the delivery limit");
}

/* The messages without a confirm. They are no more than failed publishes, unless their producers expected no answer.
 * `missing_told`: another statement has counted those that were not delivered. */
static void unconfirmed_add(const struct subject *subject, bool missing_told)
{
    struct json_object *result = subject->result;
    double missing = total(result, "messages.missing") - total(result, "messages.lost") -
                     total(result, "messages.kept") - total(result, "messages.expired") -
                     fmax(0, total(result, "messages.kept_unconfirmed"));
    double unanswered = harm_total(result, "unanswered"), rejected = total(result, "messages.rejected");
    bool unasked = harm_total(result, "undelivered") > 0;
    bool all_unanswered = !unasked && !(rejected > 0) && missing <= unanswered;
    bool all_rejected = !unasked && !(unanswered > 0) && missing == rejected;
    const char *counted = setting_is_on(result, "fans_out") ? ", counted once for each queue" : "";
    g_autoptr(GString) fate = g_string_new(NULL);
    if (!missing_told && all_unanswered && missing == unanswered)
        g_string_assign(fate, " or a delivery");
    else if (!missing_told && all_unanswered && missing > 0)
        g_string_printf(fate, " (%.0f of them never delivered)", missing);
    largest_cause_append(g_string_append_c(g_string_append(fate, counted), '.'), result, "unanswered");
    if (unanswered > 0)
        report_harm(subject->report, harm_kind_named("unanswered")->severity, "%s%.0f publish%s never got an answer%s",
                    summary_runs(result) > 1 ? TOGETHER : "", unanswered, unanswered == 1 ? "" : "es", fate->str);
    g_string_printf(fate, "neither confirmed nor delivered%s", counted);
    if (missing_told || all_unanswered || all_rejected)
        return;
    bool only_unasked = missing == harm_total(result, "undelivered"); /* otherwise, no proof is about all of them */
    fate_add(subject, only_unasked ? "undelivered" : NULL, missing, "were was", fate->str);
    if (missing > 0)
        report_last(subject->report)->severity = unasked ? SEVERITY_LOST : SEVERITY_REJECTED;
}

bool loss_is_counted(struct json_object *result)
{
    for (size_t i = 0; i < HARM_KINDS; i++)
        if (harm_kinds[i].severity == SEVERITY_LOST && harm_total(result, harm_kinds[i].key) > 0)
            return true;
    return false;
}

/* The trace of such a message says that the broker has lost it, although no measure counts it. */
static void breach_without_loss_add(const struct subject *subject)
{
    struct json_object *result = subject->result, *finding = durability_finding(result);
    double count = field_number(finding, "breaches");
    if (!(count > 0) || field(finding, "message") == NULL || loss_is_counted(result))
        return;
    bool delivered = !(total(result, "messages.kept") + total(result, "messages.expired") > 0);
    g_autofree char *seed =
        summary_runs(result) > 1 ? g_strconcat(" in seed ", field_text(finding, "seed"), NULL) : g_strdup("");
    report_add(subject->report, BLOCK_ANSWER,
               "The broker did not keep every confirmed message until a consumer acknowledged it: 'durability', which "
               "is not promised, broke %.0f time%s, first for %s%s. No such message counts as lost%s.",
               count, plural_ending(count), field_text(finding, "message"), seed,
               delivered ? ", because each was delivered" : "");
}

void loss_answer_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    struct over_runs missing = summary_over(result, "messages.missing");
    g_autoptr(GString) text = g_string_new(NULL);
    const char *key = "undelivered";
    if (!(total(result, "messages.attempted") > 0)) {
        g_string_append(text, "No message was published.");
    } else if (summary_over(result, "error_rate.publish").measured == 0 && missing.measured > 0 &&
               !(total(result, "messages.lost") > 0)) {
        if (missing.runs == 1)
            g_string_printf(text, "%.0f of %.0f messages were not delivered", missing.sum,
                            total(result, "messages.attempted"));
        else
            g_string_printf(text, "%.0f of %.0f runs did not deliver all messages", missing.hits, missing.runs);
        if (missing.runs > 1 && missing.hits > 0)
            over_runs_append(g_string_append(text, ": missing "), &missing, MEASURE_COUNT);
        g_string_append(text, ". They were published without confirms.");
        largest_cause_append(text, result, key);
    } else if (summary_over(result, "messages.lost").measured == 0) {
        g_string_append(text, "Losses were not measured.");
        if (missing.sum > 0)
            g_string_append_printf(text, " %.0f of %.0f messages were not delivered.", missing.sum,
                                   total(result, "messages.attempted"));
    } else {
        lost_append(text, result);
        largest_cause_append(text, result, "loss");
        key = "lost";
    }
    report_harm(subject->report, harm_total(result, key) > 0 ? harm_kind_named(key)->severity : SEVERITY_NONE, "%s",
                text->str);
    if (g_str_equal(key, "lost"))
        breach_without_loss_add(subject);
    fates_add(subject);
    unconfirmed_add(subject, !g_str_equal(key, "lost"));
}
