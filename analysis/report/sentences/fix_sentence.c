/* See fix_sentence.h. */
#include "analysis/report/sentences/fix_sentence.h"

#include "analysis/report/internal.h"
#include "analysis/report/report.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/measure_names.h"

enum { CHANGES_SHOWN = 6, EFFECTS_SHOWN = 2 };

char *changes_arguments(struct json_object *plan)
{
    GString *line = g_string_new(NULL);
    guint count = field_count(plan, "changes");
    for (guint i = 0; i < MIN(count, CHANGES_SHOWN); i++) {
        struct json_object *change = field_item(plan, "changes", i);
        g_autofree char *set = g_strconcat(field_text(change, "key"), "=", field_text(change, "to"), NULL);
        command_add(line, "--set", set);
    }
    if (count > CHANGES_SHOWN)
        g_string_append_printf(line, " and %u more in result.json", count - CHANGES_SHOWN);
    return g_strchug(g_string_free(line, FALSE));
}

static gboolean begins_with(gconstpointer text, gconstpointer start)
{
    return g_str_has_prefix(text, start);
}

char *changes_costs(struct json_object *plan)
{
    g_autoptr(GPtrArray) costs = g_ptr_array_new();
    for (guint i = 0; i < field_count(plan, "changes"); i++) {
        const char *cost = field_text(field_item(plan, "changes", i), "cost");
        if (*cost != '\0' && !g_ptr_array_find_with_equal_func(costs, cost, begins_with, NULL))
            g_ptr_array_add(costs, (char *)cost);
    }
    g_ptr_array_add(costs, NULL);
    return g_strjoinv("; ", (char **)costs->pdata);
}

char *side_effects_words(struct json_object *plan)
{
    static const char *const nouns[SCORE_ROWS] = {[SCORE_LOST] = "lost messages go",
                                                  [SCORE_DROPPED] = "dropped messages go",
                                                  [SCORE_FAILED] = "failed publishes go",
                                                  [SCORE_UNFINISHED] = "unfinished messages go",
                                                  [SCORE_DUPLICATED] = "duplicates go",
                                                  [SCORE_PUBLISH_OUTAGE] = "the publishing outage goes",
                                                  [SCORE_DELIVERY_OUTAGE] = "the delivery outage goes",
                                                  [SCORE_SLOWEST] = "the slowest job goes",
                                                  [SCORE_CONFIRM_MEDIAN] = "the median confirm goes",
                                                  [SCORE_SUCCESS_MEDIAN] = "the median job goes"};
    g_autoptr(GPtrArray) effects = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < field_count(plan, "worse") && effects->len < EFFECTS_SHOWN; i++) {
        struct json_object *effect = field_item(plan, "worse", i);
        const struct score_row *row = score_row_at(field_text(effect, "measure"));
        if (row == NULL || nouns[row - score_rows] == NULL) /* a later release has stored it */
            continue;
        g_autofree char *before = rounded_words(row->unit, field_number(effect, "before"));
        g_autofree char *after = rounded_words(row->unit, field_number(effect, "after"));
        g_ptr_array_add(effects, g_strdup_printf("%s from %s to %s", nouns[row - score_rows], before, after));
    }
    return list_words(effects);
}

char *fix_sentence(struct json_object *entry)
{
    struct json_object *fix = field(entry_summary(entry), "fix");
    if (field_count(fix, "changes") == 0)
        return NULL;
    g_autofree char *arguments = changes_arguments(fix), *costs = changes_costs(fix), *worse = side_effects_words(fix);
    GString *text = g_string_new(NULL);
    g_string_printf(text, "with %s, all %.0f seeds pass%s%s", arguments, field_number(fix, "runs"),
                    *costs != '\0' ? ", but " : "", costs);
    if (*worse != '\0')
        g_string_append_printf(text, "; in seed %s, %s", field_text(fix, "first_seed"), worse);
    g_autoptr(GPtrArray) settings = field_texts(fix, "settings");
    g_autofree char *real = list_words(settings);
    if (settings->len > 0)
        g_string_append_printf(text, "; in %s, set %s", field_text(fix, "software"), real);
    return g_string_free(text, FALSE);
}

void untested_fixes_add(struct report *report, struct json_object *entry, const char *command)
{
    if (field(entry_summary(entry), "reruns_skipped") != NULL && result_outcome(entry) == OUTCOME_FAILED)
        report_labelled(report, BLOCK_ANSWER, "note",
                        "The search for causes and fixes was off. To run it, leave out '--rerun-budget 0' and unset "
                        "CRASHQ_NO_RERUNS.");
    guint count = field_count(entry_summary(entry), "fix_search.untested");
    struct json_object *first = field_item(entry_summary(entry), "fix_search.untested", 0);
    if (count == 0)
        return;
    g_autofree char *arguments = changes_arguments(first);
    g_autofree char *others = g_strdup_printf(" and %u other change%s", count - 1, plural_ending(count - 1));
    report_labelled(report, BLOCK_ANSWER, "note",
                    "The search for a fix ended before it had %s %s%s. '%s--rerun-budget N' allows N reruns.",
                    field_is(first, "passed_so_far", "true") ? "fully tested" : "tested", arguments,
                    count > 1 ? others : "", command);
}

void variant_fixes_add(struct report *report, const GPtrArray *entries)
{
    for (guint i = 0; i < entries->len; i++) {
        g_autofree char *fix = fix_sentence(entries->pdata[i]);
        g_autofree char *name = fix != NULL ? entry_words(entries, entries->pdata[i]) : NULL;
        if (fix != NULL)
            report_labelled(report, BLOCK_ANSWER, "fix", "For %s: %s.", name, fix);
        if (report_find(report, "note") == NULL)
            untested_fixes_add(report, entries->pdata[i], "crashq run ");
    }
}
