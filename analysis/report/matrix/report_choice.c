/* See report_choice.h. */
#include "analysis/report/matrix/report_choice.h"

#include "analysis/report/matrix/report_matrix.h"
#include "analysis/report/report.h"
#include "analysis/result/comparison/matrix.h"
#include "sim/scenario/variants/fault_sets.h"

static const char *set_words(struct json_object *entry)
{
    return field_is(entry, "fault_set", FAULT_SET_NONE) ? "no fault" : field_text(entry, "fault_set");
}

/* "cluster.nodes = 3 and cluster.detector.timeout = 2s" */
static char *values_words(struct json_object *candidate)
{
    g_autoptr(GPtrArray) keys = field_keys(candidate, "values"), values = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < keys->len; i++)
        g_ptr_array_add(values,
                        g_strconcat(keys->pdata[i], " = ",
                                    field_text(field_member(field(candidate, "values"), keys->pdata[i]), ""), NULL));
    return names_words(values, MAX(values->len, 2));
}

/* "zone-dies: 17 s (max-outage at most 15s)", or why it does not pass if no limit says so. */
static char *worst_words(struct json_object *candidate)
{
    struct json_object *worst = field(candidate, "worst");
    if (worst == NULL || (field(candidate, "reason") != NULL && !field_is(worst, "failed", "true")))
        return g_strdup(field_text(candidate, "reason"));
    struct amount_style style = {.unit = measure_unit_at(field_text(worst, "measure"))};
    amount_style_target(&style, field_number(worst, "actual"), field_number(worst, "limit"));
    g_autofree char *actual = amount_text(style, field_number(worst, "actual"));
    return g_strdup_printf("%s: %s (%s)", set_words(worst), actual, field_text(worst, "expectation"));
}

static const char *verdict_words(struct json_object *candidate)
{
    if (field(candidate, "verdict") == NULL)
        return "not needed";
    bool is_judged = field_is(candidate, "expects", "true") || result_outcome(candidate) != OUTCOME_HELD;
    return is_judged ? outcome_rows[result_outcome(candidate)].shown : "";
}

static void table_add(struct report *report, struct json_object *choice)
{
    struct json_object *candidate;
    g_autoptr(GPtrArray) keys =
        field_keys(field_item(choice, "candidates", field_count(choice, "candidates") - 1), "values");
    struct page_table *table =
        report_table(report, "Each candidate, with the worst of its means under any failure.", "");
    table->whole = true;
    for (guint i = 0; i < keys->len; i++)
        column_add(table, 't', keys->pdata[i]);
    bool has_waits = false; /* see matrix_has_waits() */
    for (guint row = 0; (candidate = field_item(choice, "candidates", row)) != NULL; row++)
        has_waits |= field(candidate, matrix_rows[MATRIX_WAIT].key) != NULL;
    const enum matrix_measure shown[] = {MATRIX_LOST, MATRIX_DUPLICATED, has_waits ? MATRIX_WAIT : MATRIX_SLOWEST};
    for (size_t i = 0; i < G_N_ELEMENTS(shown); i++)
        column_add(table, 'n', matrix_rows[shown[i]].words);
    column_add(table, 'n', "runs");
    column_add(table, 't', "verdict");
    column_add(table, 't', "worst failure");
    for (guint row = 0; (candidate = field_item(choice, "candidates", row)) != NULL; row++) {
        for (guint i = 0; i < keys->len; i++)
            cell_add(table, field_text(field_member(field(candidate, "values"), keys->pdata[i]), ""));
        for (size_t i = 0; i < G_N_ELEMENTS(shown); i++) {
            const struct matrix_measure_row *measure = &matrix_rows[shown[i]];
            cell_take(table, matrix_number_words(NULL, measure->unit, field_interval(candidate, measure->key)));
        }
        cell_add(table, field_text(candidate, "runs"));
        cell_add(table, verdict_words(candidate));
        cell_take(table, worst_words(candidate));
        row_mark(table, result_outcome(candidate) == OUTCOME_FAILED);
    }
}

static void best_say(struct report *report, struct json_object *choice, struct json_object *best)
{
    g_autofree char *values = values_words(best), *worst = worst_words(best);
    const char *path = field_text_or_null(choice, "measure");
    if (path == NULL) {
        report_add(report, BLOCK_ANSWER, "The cheapest candidate that passes has %s.", values);
    } else {
        g_autofree char *value = rounded_words(measure_unit_at(path), field_number(choice, "value"));
        g_autofree char *name = measure_name(path);
        report_add(report, BLOCK_ANSWER, "The best candidate that passes has %s. At worst, its %s is %s, with %s.",
                   values, name, value, set_words(choice));
    }
    if (*worst != '\0')
        report_add(report, BLOCK_ANSWER, "It comes nearest to a limit with %s.", worst);
}

/* Mentions an UNSURE candidate that could beat the chosen one: a cheaper one or, with a goal, any. */
static void undecided_say(struct report *report, struct json_object *choice)
{
    bool has_goal = field(choice, "measure") != NULL;
    struct json_object *candidate, *first = NULL;
    guint count = 0;
    for (guint i = 0; (candidate = field_item(choice, "candidates", i)) != NULL; i++)
        if (field(candidate, "verdict") != NULL && result_outcome(candidate) == OUTCOME_UNTESTED &&
            (has_goal || field_is(candidate, "cheaper", "true")) && count++ == 0)
            first = candidate;
    if (first == NULL)
        return;
    g_autofree char *values = values_words(first);
    report_add(report, BLOCK_ANSWER, "But %u %s candidate%s could not be fully tested%s %s (%s).", count,
               has_goal ? "other" : "cheaper", plural_ending(count), count > 1 ? ", such as" : ":", values,
               field_text(first, "reason"));
}

void choice_add(const struct subject *subject)
{
    struct json_object *choice = field(subject->result, "choice"), *candidate, *best = NULL;
    g_autoptr(GPtrArray) failed = g_ptr_array_new();
    bool has_aim = field(choice, "measure") != NULL;
    for (guint i = 0; (candidate = field_item(choice, "candidates", i)) != NULL; i++) {
        has_aim |= field_is(candidate, "expects", "true");
        best = field_is(candidate, "name", field_text(choice, "best")) ? candidate : best;
        if (field(candidate, "verdict") != NULL && result_outcome(candidate) == OUTCOME_FAILED)
            g_ptr_array_add(failed, (char *)field_text(candidate, "name"));
    }
    if (!has_aim)
        report_add(subject->report, BLOCK_ANSWER,
                   "To choose a candidate, state your limits, as in --set 'expect={lost: 0, max-outage: 15s}'.");
    else if (best != NULL)
        best_say(subject->report, choice, best);
    else
        report_add(subject->report, BLOCK_ANSWER, "No candidate passes under all failures.");
    if (has_aim && best != NULL)
        undecided_say(subject->report, choice);
    lengthening_say(subject, failed);
    table_add(subject->report, choice);
}

void report_of_choice(struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *choice = field(subject->result, "choice");
    g_autoptr(GPtrArray) skipped = field_texts(choice, "cannot_run");
    g_autofree char *list = list_words(skipped);
    guint count = field_count(choice, "candidates");
    origin_add(subject, "%u candidate%s", count, plural_ending(count));
    if (field(choice, "best") != NULL)
        report_labelled(report, BLOCK_TEXT, "verdict", "a candidate passed %s seeds of every failure%s",
                        field_text(subject->result, "runs"), skipped->len > 0 ? " that can run" : "");
    else if (result_outcome(subject->result) != OUTCOME_HELD)
        report_labelled(report, BLOCK_TEXT, "verdict",
                        "no candidate qualifies. Try other values, or relax the expectations");
    choice_add(subject);
    if (skipped->len > 0)
        report_labelled(report, BLOCK_ANSWER, "note", "No candidate can have these failures: %s.", list);
    report_labelled(report, BLOCK_TEXT, "runs", "%s; the full table has %s", field_text(choice, "runs_used"),
                    field_text(choice, "runs_of_table"));
    GString *line = command_begin(subject, "tune", NULL);
    if (field(choice, "measure") != NULL)
        command_add(line, field_is(choice, "goal", "maximize") ? "--maximize" : "--minimize",
                    field_text(choice, "measure"));
    repeat_add(subject, line);
}
