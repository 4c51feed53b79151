/* Says that a storm outlived its trigger, or that a dependency limited the throughput (dependency_words.h). */
#include "analysis/report/sentences/dependency_words.h"

#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/sentences/reasons.h"
#include "analysis/report/sentences/run_summary.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/measure_names.h"

static struct json_object *storm_of(struct json_object *entry)
{
    return field(entry_summary(entry), "reasons.storm");
}

char *storm_words(struct json_object *result)
{
    static const char *const harms[] = {"delivery", "unfinished", "discarded", NULL};
    g_autofree char *trigger = summary_runs(result) == 1 ? trigger_words(result, harms) : NULL;
    struct json_object *storm = storm_of(result);
    GString *text = g_string_new(NULL);
    if (summary_runs(result) > 1)
        g_string_printf(text, "in %.0f of %.0f runs, ", field_number(storm, "runs"), summary_runs(result));
    if (trigger != NULL)
        g_string_append_printf(text, "the system never recovered after %s", trigger);
    else
        g_string_append(text, "the system fell behind and never recovered");
    g_autofree char *share = rounded_words(MEASURE_SHARE, field_number(storm, "success_share"));
    g_string_append_printf(text, ": with no fault active, it finished %s%s of a load that it had handled before",
                           field_number(storm, "success_share") > 0 ? "only " : "none",
                           field_number(storm, "success_share") > 0 ? share : "");
    return g_string_free(text, FALSE);
}

static char *rate_limit_words(struct json_object *entry)
{
    struct json_object *limit = field(entry_summary(entry), "reasons.rate_limit");
    if (limit == NULL)
        return NULL;
    g_autofree char *share = rounded_words(MEASURE_SHARE, field_number(limit, "rejected_share"));
    return g_strdup_printf("the 'rate-limit' of dependency %s rejected %s of its calls",
                           field_text(limit, "dependency"), share);
}

char *storm_reason_words(struct json_object *result)
{
    struct json_object *storm = storm_of(result);
    g_autofree char *attempts = rounded_words(MEASURE_NUMBER, field_number(storm, "attempts_per_job"));
    g_autofree char *wasted = rounded_words(MEASURE_SHARE, field_number(storm, "waste_share"));
    double workers = fmax(1, round(field_number(storm, "repeating_workers")));
    GString *text = g_string_new(NULL);
    g_string_printf(text, "%s sustain this: ", field_text(storm, "by"));
    if (field_is(storm, "by", "retries") && field_number(storm, "attempts_per_job") > 1)
        g_string_append_printf(text, "the workers made %s attempts per new job", attempts);
    else
        g_string_append_printf(text, "%.0f worker%s held by jobs that had been started before", workers,
                               workers == 1 ? " was" : "s were");
    if (field(storm, "dependency") != NULL)
        g_string_append_printf(text, ", and dependency %s spent %s of its calls on attempts that had been abandoned",
                               field_text(storm, "dependency"), wasted);
    g_autofree char *limit = rate_limit_words(result);
    if (limit != NULL)
        g_string_append_printf(text, "; %s", limit);
    return g_string_free(text, FALSE);
}

static char *repeats_words(struct json_object *entry)
{
    struct json_object *repeats = field(entry_summary(entry), "reasons.repeats");
    if (repeats == NULL)
        return NULL;
    g_autofree char *share = rounded_words(MEASURE_SHARE, field_number(repeats, "share"));
    return g_strdup_printf("%s jobs held the workers of '%s' for %s of their busy time",
                           field_is(repeats, "by", "retries") ? "retried" : "redelivered",
                           field_text(repeats, "consumer"), share);
}

/* A dependency that wastes this much needs fewer retries or a longer timeout, rather than more capacity. */
static bool is_wasteful(struct json_object *bottleneck)
{
    return field_number(bottleneck, "waste_share") > 0.25;
}

char *bottleneck_words(struct json_object *entry)
{
    struct json_object *bottleneck = field(entry_summary(entry), "reasons.bottleneck");
    if (storm_of(entry) != NULL)
        return NULL;
    if (field(entry_summary(entry), "reasons.rate_limit") != NULL)
        return rate_limit_words(entry);
    if (bottleneck == NULL)
        return repeats_words(entry);
    g_autofree char *time = rounded_words(MEASURE_SECONDS, field_number(bottleneck, "saturated"));
    g_autofree char *wasted = rounded_words(MEASURE_SHARE, field_number(bottleneck, "waste_share"));
    if (is_wasteful(bottleneck))
        return g_strdup_printf("dependency %s was saturated for %s, and %s of its calls were wasted on attempts "
                               "that had been abandoned",
                               field_text(bottleneck, "dependency"), time, wasted);
    return g_strdup_printf("dependency %s was the bottleneck: it was saturated for %s%s",
                           field_text(bottleneck, "dependency"), time,
                           field_number(bottleneck, "groups") > 1 ? ", and several groups share it" : "");
}

char *failing_work_words(struct json_object *entry)
{
    struct json_object *failing = field(entry_summary(entry), "reasons.failing_work");
    if (failing == NULL || (field(entry_summary(entry), "reasons.rate_limit") != NULL &&
                            !field_is(failing, "state", "down") && !field_is(failing, "state", "paused")))
        return NULL;
    if (field(failing, "dependency") == NULL)
        return g_strdup("attempts kept failing or hanging, and none succeeded");
    return g_strdup_printf("attempts failed or hung because dependency %s was %s", field_text(failing, "dependency"),
                           field_is(failing, "state", "busy") ? "saturated or slow" : field_text(failing, "state"));
}

char *failing_jobs_words(struct json_object *entry)
{
    double open = ceil(field_number(entry_summary(entry), "reasons.failing_jobs"));
    if (isnan(open))
        return NULL;
    return g_strdup_printf("%.0f job%s had not succeeded when the run ended; the throughput and the availability count "
                           "a failed attempt as processed",
                           open, open == 1 ? "" : "s");
}

void dependency_notes_add(const struct subject *subject)
{
    if (result_kind(subject->result) != RESULT_COMPARISON && result_kind(subject->result) != RESULT_SWEEP)
        return;
    g_autoptr(GPtrArray) entries = entries_of(field(subject->result, result_entries_key(subject->result)));
    g_autoptr(GPtrArray) stormy = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) limited = g_ptr_array_new_with_free_func(g_free);
    const char *by = NULL, *dependency = NULL;
    guint failing_count = 0, limit_count = 0;
    for (guint i = 0; i < entries->len; i++) {
        struct json_object *entry = entries->pdata[i], *bottleneck = field(entry, "reasons.bottleneck");
        g_autofree char *failing = failing_jobs_words(entry), *name = entry_words(entries, entry);
        if (failing != NULL && failing_count++ == 0)
            report_labelled(subject->report, BLOCK_ANSWER, "note", "With %s, %s.", name, failing);
        g_autofree char *limit = rate_limit_words(entry);
        if (limit != NULL && limit_count++ == 0)
            report_labelled(subject->report, BLOCK_ANSWER, "note", "With %s, %s.", name, limit);
        if (storm_of(entry) != NULL) {
            const char *own = field_text(storm_of(entry), "by");
            by = by == NULL || g_str_equal(own, by) ? own : "repeated jobs";
            g_ptr_array_add(stormy, entry_words(entries, entry));
        } else if (bottleneck != NULL && (dependency == NULL || field_is(bottleneck, "dependency", dependency))) {
            dependency = field_text(bottleneck, "dependency");
            g_ptr_array_add(limited, entry_words(entries, entry));
        }
    }
    g_autofree char *stormy_names = list_words(stormy), *limited_names = list_words(limited);
    if (by != NULL)
        report_labelled(subject->report, BLOCK_ANSWER, "note", "With %s, %s kept the system from recovering.",
                        stormy_names, by);
    else if (dependency != NULL)
        report_labelled(subject->report, BLOCK_ANSWER, "note", "With %s, dependency %s was the bottleneck.",
                        limited_names, dependency);
}
