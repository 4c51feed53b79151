/* Writes the confidence bounds of a report, such as "the chance of a loss in a run with a fault is below 6.89 %". Only
 * runs in which the faults took effect count; the member `struck` of result.json has their number. The caller frees
 * each text. */
#include "analysis/report/report.h"

#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/report/internal.h"
#include "analysis/result/result.h"

enum { RUNS_FOR_BOUND = 10 }; /* fewer runs leave a chance of over 25 % */

/* NAN: the result does not record it. */
static double runs_that_count(struct json_object *entry)
{
    return field_number(entry, "struck.counted");
}

static bool lists_no_faults(struct json_object *entry)
{
    return field(entry, "struck.faults") != NULL && field_count(entry, "struck.faults") == 0;
}

static bool some_runs_do_not_count(struct json_object *entry)
{
    return field_count(entry, "struck.faults") > 0 && runs_that_count(entry) < field_number(entry, "struck.of_runs");
}

/* ---- bounds ---- */

char *bound_sentence_of_all(const GPtrArray *entries, const char *event)
{
    double fewest = INFINITY;
    guint without = 0, partly = 0, several = 0;
    for (guint i = 0; i < entries->len; i++) {
        struct json_object *entry = entries->pdata[i];
        if (!(field_number(entry, "struck.of_runs") > 0))
            return g_strdup_printf("The result does not record in how many runs a fault occurred, so it gives no bound "
                                   "for the chance of %s.",
                                   event);
        fewest = fmin(fewest, runs_that_count(entry));
        without += lists_no_faults(entry);
        partly += some_runs_do_not_count(entry);
        several += field_count(entry, "struck.faults") > 1;
    }
    if (!(fewest > 0))
        return g_strdup_printf("These runs give no bound for the chance of %s.", event);
    g_autofree char *chance = chance_words(0, fewest);
    const char *kind = without == entries->len ? " without faults"
                       : partly == 0           ? ""
                       : several > 0           ? " with all its faults"
                       : without > 0           ? " with its fault, if it lists one,"
                                               : " with a fault";
    if (fewest < RUNS_FOR_BOUND)
        return g_strdup_printf("It takes more than %.0f run%s to rule out %s: its chance in a run%s could still be %s.",
                               fewest, plural_ending(fewest), event, kind, chance + strlen("below "));
    return g_strdup_printf("With 95 %% confidence, the chance of %s in a run%s is %s.", event, kind, chance);
}

char *bound_sentence(struct json_object *entry, const char *event)
{
    g_autoptr(GPtrArray) entries = g_ptr_array_new();
    g_ptr_array_add(entries, entry);
    return bound_sentence_of_all(entries, event);
}

char *bound_cell(struct json_object *variant, struct json_object *share)
{
    double hits = field_number(share, "counted_hits"), runs = field_number(share, "counted_runs");
    if (!(runs > 0))
        return g_strdup(isnan(runs) ? "not recorded" : "not tested");
    g_autofree char *chance = chance_words(hits, runs);
    if (some_runs_do_not_count(variant))
        return g_strdup_printf("%s (%.0f of %.0f runs with faults)", chance, hits, runs);
    return g_strconcat(chance, lists_no_faults(variant) ? " without faults" : "", NULL);
}

/* ---- in how many runs a fault occurred ---- */

static struct json_object *fault_rarest(struct json_object *entry)
{
    struct json_object *rarest = NULL, *fault;
    for (guint i = 0; (fault = field_item(entry, "struck.faults", i)) != NULL; i++)
        if (rarest == NULL || field_number(fault, "in_runs") < field_number(rarest, "in_runs"))
            rarest = fault;
    return rarest;
}

/* `whose` follows the number of runs, such as " of quorum". */
static struct page_block *injected_say(struct report *report, struct json_object *entry, const char *whose)
{
    struct json_object *rarest = fault_rarest(entry);
    double runs = field_number(entry, "struck.of_runs"), any = field_number(entry, "struck.in_runs");
    double hits = fmin(any, field_number(rarest, "in_runs")), counted = runs_that_count(entry);
    g_autoptr(GString) text = g_string_new("A fault");
    if (hits < any)
        g_string_printf(text, "The fault '%s'", field_text(rarest, "fault"));
    if (hits == runs)
        g_string_append_printf(text, " occurred in all %.0f runs%s", runs, whose);
    else
        g_string_append_printf(text, " occurred in %s%.0f of %.0f runs%s", hits > 0 ? "only " : "", hits, runs, whose);
    const char *tested = field_number(entry, "runs_testing_all") < runs ? " and tested 'expect'" : "";
    if (rarest != NULL && counted < hits && counted == 0)
        g_string_append_printf(text, ". No complete run had every fault%s, so there are no confidence bounds", tested);
    else if (rarest != NULL && counted < hits)
        g_string_append_printf(text, ". Confidence bounds use only the %.0f complete run%s that had every fault%s",
                               counted, plural_ending(counted), tested);
    else if (rarest != NULL && hits > 0 && hits < runs)
        g_string_append_printf(text, ". Confidence bounds leave out the other %.0f", runs - hits);
    struct page_block *note = report_labelled(report, BLOCK_ANSWER, "note", "%s.", text->str);
    note->detail = counted == runs;
    return note;
}

/* Of several variants or points, the one with the fewest runs that count speaks for all. */
static void entries_say(struct report *report, struct json_object *entries, const char *noun)
{
    struct json_object *fewest = NULL, *entry;
    guint count = field_count(entries, ""), without = 0;
    bool alike = true;
    for (guint i = 0; (entry = field_item(entries, "", i)) != NULL; i++) {
        without += lists_no_faults(entry);
        if (field_count(entry, "struck.faults") == 0)
            continue;
        alike = alike && (fewest == NULL || (runs_that_count(entry) == runs_that_count(fewest) &&
                                             field_is(entry, "struck.in_runs", field_text(fewest, "struck.in_runs"))));
        fewest = fewest == NULL || runs_that_count(entry) < runs_that_count(fewest) ? entry : fewest;
    }
    if (!(field_number(fewest, "struck.of_runs") > 1))
        return;
    g_autoptr(GPtrArray) all = entries_of(entries);
    g_autofree char *name = entry_words(all, fewest);
    g_autofree char *whose = alike ? g_strdup_printf(" of each %s%s", noun, without > 0 ? " that lists faults" : "")
                                   : g_strconcat(" with ", name, NULL);
    injected_say(report, fewest, whose)->detail |= entry_is_missed(fewest); /* then the verdict says so */
    if (without > 0)
        report_labelled(report, BLOCK_ANSWER, "note",
                        "%u of %u %ss list%s no faults, so %s results say nothing about failures.", without, count,
                        noun, without == 1 ? "s" : "", without == 1 ? "its" : "their");
}

static void left_out_offer(struct json_object *entry, double *most, double *runs)
{
    double all = field_number(entry, "struck.of_runs");
    if (some_runs_do_not_count(entry) && all - runs_that_count(entry) > *most) {
        *most = all - runs_that_count(entry);
        *runs = all;
    }
}

void injected_note(struct drawing *drawing, const struct results *results)
{
    double most = 0, runs = 0;
    for (guint i = 0; i < results->trees->len; i++) {
        struct json_object *tree = results->trees->pdata[i], *point;
        left_out_offer(tree, &most, &runs);
        for (guint at = 0; (point = field_item(tree, "points", at)) != NULL; at++)
            left_out_offer(point, &most, &runs);
    }
    if (runs > 1)
        figure_note(drawing, "The results include runs that did not test every fault: %s%.0f of %.0f.",
                    results->variants->len > 1 ? "up to " : "", most, runs);
}

static void cases_skip(struct report *report)
{
    for (guint i = 0; i < report->cases->len; i++) {
        struct judgement *test = &g_array_index(report->cases, struct judgement, i);
        if (test->outcome != OUTCOME_HELD)
            continue;
        test->outcome = OUTCOME_SKIPPED;
        g_free(test->text);
        test->text = g_strdup("untested: no fault occurred");
    }
}

void injected_answer_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    entries_say(subject->report, field(result, "variants"), "variant");
    entries_say(subject->report, field(result, "points"), "combination");
    if (lists_no_faults(result))
        return;
    if (field_number(result, "struck.of_runs") > 1)
        injected_say(subject->report, result, field(result, "winner") != NULL ? " of the winner" : "");
    if (result_outcome(result) == OUTCOME_UNTESTED && field_number(result, "struck.in_runs") == 0)
        cases_skip(subject->report);
}
