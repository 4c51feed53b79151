/* See report_survey.h. */
#include "analysis/report/kinds/report_survey.h"

#include "analysis/report/report.h"
#include "analysis/report/sections.h"
#include "analysis/report/sentences/fix_sentence.h"
#include "analysis/result/scorecard/scorecard.h"

enum { HELPFUL_SHOWN = 8, HARMFUL_SHOWN = 2 };

static bool row_helps(struct json_object *survey, struct json_object *row)
{
    return (field_number(row, "value") > field_number(survey, "value")) == field_is(survey, "goal", "maximize");
}

static char *changes_words(struct json_object *row)
{
    GString *text = g_string_new(NULL);
    struct json_object *change;
    for (guint i = 0; (change = field_item(row, "changes", i)) != NULL; i++)
        g_string_append_printf(text, "%s%s: %s -> %s", i > 0 ? " + " : "", field_text(change, "key"),
                               field_text(change, "from"), field_text(change, "to"));
    return g_string_free(text, FALSE);
}

static char *cost_words(struct json_object *row)
{
    g_autofree char *costs = changes_costs(row), *worse = side_effects_words(row);
    const char *label = field_is(row, "weakens", "true")     ? "weaker guarantee: "
                        : field_is(row, "does_less", "true") ? "finishes less work: "
                                                             : "";
    return g_strconcat(label, costs, *worse != '\0' ? "; " : "", worse, NULL);
}

/* Takes the first and the last text. `entry` has the value and the passes. */
static void row_add(struct page_table *table, struct json_object *result, struct json_object *entry, char *changes,
                    char *cost)
{
    cell_take(table, changes);
    cell_take(table,
              rounded_words(measure_unit_at(field_text(result, "survey.measure")), field_number(entry, "value")));
    if (field_number(result, "survey.expectations") > 0)
        cell_take(table, g_strdup_printf("%s of %s", field_text(entry, "passes"), field_text(result, "runs")));
    cell_take(table, cost);
}

static struct page_table *table_begin_with(struct report *report, struct json_object *survey, const char *caption)
{
    const char *expectation = field_text(survey, "expectation");
    g_autofree char *goal = *expectation != '\0' ? g_strndup(expectation, strcspn(expectation, " :"))
                                                 : g_strdup(field_text(survey, "measure"));
    struct page_table *table = report_table(report, caption, "k:change");
    column_add(table, 'n', goal);
    if (field_number(survey, "expectations") > 0)
        column_add(table, 'n', "passes");
    column_add(table, 't', "cost");
    return table;
}

static void verdict_add(const struct subject *subject, struct json_object *survey)
{
    const char *runs = field_text(subject->result, "runs"),
               *set = field_text_or_null(subject->result, "worst_fault_set");
    g_autofree char *seeds = g_strconcat(runs, " seeds", set != NULL ? " of " : NULL, set, NULL);
    guint passing = 0;
    for (guint i = 0; i < field_count(survey, "rows"); i++)
        passing += field_is(field_item(survey, "rows", i), "passes", runs);
    if (field_number(survey, "expectations") == 0)
        return;
    if (field_is(survey, "passes", runs))
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "the current settings meet all expectations on %s",
                        seeds);
    else if (passing > 0)
        report_labelled(subject->report, BLOCK_TEXT, "verdict",
                        "%u change%s all expectations on %s, but the current settings do not", passing,
                        passing == 1 ? " meets" : "s meet", seeds);
    else
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "no change that was tried meets all expectations on %s",
                        seeds);
}

/* ---- the conclusion ---- */

static char *goal_name(struct json_object *survey)
{
    const char *path = field_text(survey, "measure");
    return g_str_equal(path, score_rows[SCORE_SLOWEST].path) ? g_strdup("latency of the slowest job")
                                                             : measure_name(path);
}

static char *value_words_of(struct json_object *survey, struct json_object *entry)
{
    return rounded_words(measure_unit_at(field_text(survey, "measure")), field_number(entry, "value"));
}

static void target_say(struct report *report, struct json_object *result)
{
    struct json_object *survey = field(result, "survey");
    const char *set = field_text_or_null(result, "worst_fault_set");
    g_autofree char *value = value_words_of(survey, survey), *name = goal_name(survey);
    g_autofree char *under = set != NULL ? g_strconcat(" with ", set, ", the worst failure", NULL) : g_strdup("");
    if (field(survey, "expectation") != NULL)
        report_add(report, BLOCK_ANSWER, "The target is %s, and the current settings give %s on average%s.",
                   field_text(survey, "expectation"), value, under);
    else
        report_add(report, BLOCK_ANSWER, "The goal is to %s %s, and the current settings give %s on average%s.",
                   field_text(survey, "goal"), name, value, under);
}

/* The rows are sorted, with the best one first. */
static void best_change_say(struct report *report, struct json_object *result)
{
    struct json_object *survey = field(result, "survey"), *best = field_item(survey, "rows", 0), *change;
    if (best == NULL || !row_helps(survey, best)) {
        if (field_number(survey, "value") != 0 || field_is(survey, "goal", "maximize"))
            report_add(report, BLOCK_ANSWER, "No change that was tried improves this.");
        return;
    }
    g_autoptr(GPtrArray) changes = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; (change = field_item(best, "changes", i)) != NULL; i++)
        g_ptr_array_add(changes, g_strdup_printf("%s from %s to %s", field_text(change, "key"),
                                                 field_text(change, "from"), field_text(change, "to")));
    g_autofree char *list = list_words(changes), *value = value_words_of(survey, best), *cost = cost_words(best);
    bool falls_short =
        field_number(survey, "expectations") > 0 && !field_is(best, "passes", field_text(result, "runs"));
    report_add(report, BLOCK_ANSWER, "Changing %s helps most, and gives %s%s.%s%s%s", list, value,
               falls_short ? ", which still does not meet all expectations" : "", *cost != '\0' ? " Its cost: " : "",
               cost, *cost != '\0' ? "." : "");
}

/* ---- the report ---- */

static void tables_add(struct report *report, struct json_object *result)
{
    struct json_object *survey = field(result, "survey"), *row;
    guint count = field_count(survey, "rows");
    struct page_table *best =
        table_begin_with(report, survey, "The changes with the largest effect, as means over the seeds.");
    struct page_table *others = table_begin_with(report, survey, "The other changes that matter.");
    report_last(report)->detail = true;
    row_add(best, result, survey, g_strdup("current settings"), g_strdup(""));
    g_autoptr(GHashTable) keys = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; (row = field_item(survey, "rows", i)) != NULL; i++) {
        bool is_shown = row_helps(survey, row) ? i < HELPFUL_SHOWN : i + HARMFUL_SHOWN >= count;
        row_add(is_shown ? best : others, result, row, changes_words(row), cost_words(row));
        g_hash_table_add(keys, (char *)field_text(field_item(row, "changes", 0), "key"));
    }
    double rest = field_number(survey, "settings") - g_hash_table_size(keys);
    if (rest > 0)
        report_add(report, BLOCK_TEXT, "%.0f %ssetting%s little or no effect alone.", rest, count > 0 ? "other " : "",
                   rest == 1 ? " has" : "s have");
}

void report_of_survey(struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *result = subject->result, *survey = field(result, "survey"), *further;
    g_autofree char *fix = fix_sentence(result);
    bool is_overview = field(result, "further_surveys") != NULL;
    if (!is_overview)
        origin_add(subject, "%s %s", field_text(survey, "goal"), field_text(survey, "measure"));
    verdict_add(subject, survey);
    target_say(report, result);
    answers_copy(subject, "cause", STATEMENT_PLAIN, "");
    best_change_say(report, result);
    if (fix != NULL)
        report_add(report, BLOCK_ANSWER, "%c%s.", g_ascii_toupper(*fix), fix + 1);
    report_add(report, BLOCK_SECTION, "The settings that matter");
    tables_add(report, result);
    if (field_count(survey, "rows") > 0)
        figure_add(subject, (struct figure_wish){.kind = "tornado", .lead = "The effect of each change."});
    for (guint i = 0; (further = field_item(result, "further_surveys", i)) != NULL; i++) {
        target_say(report, further);
        best_change_say(report, further);
        if (field_count(further, "survey.rows") > 0)
            tables_add(report, further);
    }
    if (field(result, "worst_fault_set") != NULL)
        report_labelled(
            report, BLOCK_ANSWER, "note",
            "These changes were tried only with the worst failure. To test one with all, add it as --vary.");
    report_labelled(report, BLOCK_TEXT, "runs", "%s", field_text(survey, "runs_used"))->detail = true;
    GString *line = command_begin(subject, "tune", field_text(result, "variant"));
    if (field(survey, "expectation") == NULL && !is_overview)
        command_add(line, field_is(survey, "goal", "maximize") ? "--maximize" : "--minimize",
                    field_text(survey, "measure"));
    repeat_add(subject, line);
}
