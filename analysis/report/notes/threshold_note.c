/* Names the outage thresholds on which a verdict or a long outage depends. */
#include "analysis/report/notes/threshold_note.h"

#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/result/scorecard/score_ranking.h"

/* "0.29 s", or "25 ms to 0.29 s" if the entries differ. NULL: the threshold did not decide this outcome. */
static char *threshold_words(const GPtrArray *entries, enum outcome_kind outcome, const char *key)
{
    double lowest_s = NAN, highest_s = NAN;
    struct json_object *expectation;
    for (guint entry = 0; entry < entries->len; entry++) {
        for (guint i = 0; (expectation = field_item(entries->pdata[entry], "expectations", i)) != NULL; i++) {
            if (expectation_outcome(expectation) != outcome)
                continue;
            lowest_s = fmin(lowest_s, field_number(expectation, key));
            highest_s = fmax(highest_s, field_number(expectation, key));
        }
    }
    if (isnan(lowest_s))
        return NULL;
    g_autofree char *low = rounded_words(MEASURE_SECONDS, lowest_s), *high = rounded_words(MEASURE_SECONDS, highest_s);
    return g_str_equal(low, high) ? g_strdup(low) : g_strconcat(low, " to ", high, NULL);
}

/* Whether the table shows lateness that the summary does not rank. */
static bool deadlines_differ(const GPtrArray *entries)
{
    struct scorecard first = scorecard_read(entries->pdata[0]);
    for (guint i = 1; i < entries->len; i++) {
        struct scorecard card = scorecard_read(entries->pdata[i]);
        if ((scorecard_guesses_deadline(&first) || scorecard_guesses_deadline(&card)) &&
            !score_is_comparable(&first, &card, SCORE_DELIVERY_OUTAGE))
            return true;
    }
    return false;
}

static bool confirms_ran_late(const GPtrArray *entries)
{
    bool late = false;
    for (guint i = 0; i < entries->len; i++) {
        struct scorecard card = scorecard_read(entries->pdata[i]);
        bool is_large = score_is_large_harm(&card, SCORE_PUBLISH_LATE) ||
                        card.scores[SCORE_PUBLISH_AVAILABILITY].value.centre < SCORE_LOW_AVAILABILITY;
        late |= is_large && score_ran_late(&card, SCORE_PUBLISH_OUTAGE);
    }
    return late;
}

/* Slow confirms make an outage although publishing goes on, which surprises even without an expectation. Only the
 * result of a run has the threshold. */
static void slow_confirms_note_add(const struct subject *subject)
{
    double threshold_s = field_number(subject->result, "outage.min_length");
    g_autofree char *time = rounded_words(MEASURE_SECONDS, threshold_s), *value = g_strconcat(" (", time, ")", NULL);
    report_labelled(subject->report, BLOCK_ANSWER, "note",
                    "Confirms slower than 'measures.min-outage'%s count as an outage. Raise it if they are acceptable.",
                    isnan(threshold_s) ? "" : value);
}

void threshold_note_add(const struct subject *subject)
{
    g_autoptr(GPtrArray) entries = entries_of(field(subject->result, result_entries_key(subject->result)));
    if (entries->len == 0)
        g_ptr_array_add(entries, subject->result);
    g_autofree char *min_length = threshold_words(entries, result_outcome(subject->result), "min_length");
    g_autofree char *deadline = threshold_words(entries, result_outcome(subject->result), "deadline");
    /* A table shows waits, and explains below them if a threshold has failed a cell. */
    bool is_table = subject->report->matrix != NULL;
    if (min_length != NULL && !(is_table && result_outcome(subject->result) == OUTCOME_FAILED))
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "Latency under %s counts as normal. 'measures.min-outage' sets this threshold.", min_length);
    else if (!is_table && confirms_ran_late(entries))
        slow_confirms_note_add(subject);
    if (!is_table && deadlines_differ(entries))
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "Lateness is not ranked, because different waits count as normal queueing. To compare it, "
                        "expect 'on-time'.");
    else if (deadline != NULL)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "Queueing for up to %s counts as normal. 'measures.deadline' sets this threshold.", deadline);
}
