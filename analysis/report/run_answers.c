#include "analysis/report/run_answers.h"

#include <math.h>

#include "analysis/report/bounds.h"
#include "analysis/report/causes.h"

void over_runs_append(GString *text, const struct over_runs *over, enum measure_unit unit)
{
    double mean = over->sum / over->hits;
    g_autofree char *most = value_words(unit, over->most), *average = value_words(unit, mean);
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

static void lost_append(GString *text, struct json_object *result)
{
    struct over_runs lost = summary_over(result, "messages.lost");
    double confirmed = total(result, "messages.acknowledged");
    const char *when = total(result, "messages.unprocessed") > 0 ? " before its delivery" : "";
    if (lost.hits > 0 && lost.runs == 1) {
        g_string_append_printf(text, "%.0f of %.0f confirmed messages %s lost", lost.sum, confirmed,
                               lost.sum == 1 ? "was" : "were");
        lost_place_append(text, result);
    } else if (lost.hits > 0) {
        g_string_append_printf(text, "%.0f of %.0f runs lost confirmed messages", lost.hits, lost.runs);
        queues_append(text, result, "messages.lost");
        over_runs_append(g_string_append(text, ": "), &lost, MEASURE_COUNT);
    } else if (!(confirmed > 0)) {
        g_string_append(text, "No message was confirmed");
    } else if (lost.runs == 1) {
        g_string_append_printf(text, "No confirmed message was lost%s (%.0f confirmed)", when, confirmed);
    } else {
        g_autofree char *bound = bound_sentence(result, "a loss");
        g_string_append_printf(text, "No run of %.0f lost a confirmed message%s. %s", lost.measured, when, bound);
        return;
    }
    g_string_append_c(text, '.');
}

/* The other messages that no consumer has processed. */
static void unprocessed_append(GString *text, struct json_object *result)
{
    double kept = total(result, "messages.kept"), expired = total(result, "messages.expired");
    const struct {
        double count;
        bool present;
        const char *fate;
    } fates[] = {/* A rejected message can be lost as a dead letter. */
                 {total(result, "messages.unprocessed") - total(result, "messages.discarded"), false,
                  setting_is_on(result, "dead_letters") ? "lost after a delivery" : "lost during processing"},
                 {expired, false, "expired, dropped or purged"},
                 {total(result, "messages.exhausted"), false, "removed by the delivery limit"},
                 {kept, true, setting_is_on(result, "keeps_messages") ? "in the journal" : "still in a queue"},
                 {total(result, "messages.missing") - total(result, "messages.lost") - kept - expired, false,
                  "neither confirmed nor delivered"}};
    for (size_t i = 0; i < G_N_ELEMENTS(fates); i++) {
        static const char *const verbs[2][2] = {{"s were", " was"}, {"s are", " is"}};
        if (fates[i].count > 0)
            g_string_append_printf(text, " %s%.0f message%s %s.", summary_runs(result) > 1 ? TOGETHER : "",
                                   fates[i].count, verbs[fates[i].present][fates[i].count == 1], fates[i].fate);
    }
}

void loss_answer_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    struct over_runs missing = summary_over(result, "messages.missing");
    g_autoptr(GString) text = g_string_new(NULL);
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
    } else if (summary_over(result, "messages.lost").measured == 0) {
        g_string_append(text, "Losses were not measured.");
    } else {
        lost_append(text, result);
        largest_cause_append(text, result, "loss");
        unprocessed_append(text, result);
    }
    chapter_add(subject->chapter, BLOCK_ANSWER, "%s", text->str);
}
