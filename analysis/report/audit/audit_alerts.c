/* Writes the part of the `crashq audit` report that tells which failures the user's Prometheus alert rules detect. */
#include "analysis/report/audit/audit_figures.h"

enum { RULES_SHOWN_MAX = 8 };

static char *failures_words(struct json_object *alerts, const char *verdict, guint *ret_count)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    struct json_object *failure;
    for (guint i = 0; (failure = field_item(alerts, "failures", i)) != NULL; i++)
        if (field_is(failure, "verdict", verdict))
            g_ptr_array_add(names, (char *)field_text(failure, "name"));
    *ret_count = names->len;
    return list_words(names);
}

void audit_alerts_answer_add(const struct subject *subject)
{
    struct json_object *alerts = field(subject->result, "alerts");
    if (alerts == NULL)
        return;
    guint missed, unknown, all = field_count(alerts, "failures"), left = field_count(alerts, "unevaluated");
    g_autofree char *of_missed = failures_words(alerts, "missed", &missed);
    g_autofree char *of_unknown = failures_words(alerts, "unknown", &unknown);
    g_autoptr(GString) text = g_string_new(NULL);
    g_string_printf(text, "Your alerts report %u of %u failures.", all - missed - unknown, all);
    if (missed > 0)
        g_string_append_printf(text, " They miss %s.", of_missed);
    if (unknown > 0)
        g_string_append_printf(text, " No evaluated rule is sure to report %s.", of_unknown);
    if (left > 0)
        g_string_append_printf(text, " %u of %.0f rules could not be evaluated, and count%s neither way.", left,
                               left + field_number(alerts, "evaluated"), left == 1 ? "s" : "");
    report_add(subject->report, BLOCK_ANSWER, "%s", text->str);
}

static char *verdict_words(struct json_object *failure)
{
    g_autoptr(GPtrArray) missed = field_texts(failure, "missed");
    g_autofree char *after = value_words(MEASURE_SECONDS, field_number(failure, "after")), *list = list_words(missed);
    if (field_is(failure, "verdict", "reported"))
        return g_strdup_printf("within %s", after);
    if (field(failure, "problem") != NULL)
        return g_strdup_printf("unknown: %s", field_text(failure, "problem"));
    if (field_count(failure, "fired") > 0)
        return missed->len > 0 ? g_strdup_printf("not always for %s", list) : g_strdup("not always");
    return g_strdup(field_is(failure, "verdict", "missed") ? "no" : "not by an evaluated rule");
}

static void unevaluated_add(const struct subject *subject, struct json_object *alerts)
{
    guint count = field_count(alerts, "unevaluated"), shown = subject->wishes.all ? count : MIN(count, RULES_SHOWN_MAX);
    struct page_table *table = report_table(subject->report, "", "k:rule not evaluated|t:reason");
    for (guint i = 0; i < shown; i++) {
        cell_add(table, field_text(field_item(alerts, "unevaluated", i), "alert"));
        cell_add(table, field_text(field_item(alerts, "unevaluated", i), "reason"));
    }
    table_omit(table, count - shown);
}

void audit_alerts_add(const struct subject *subject)
{
    struct json_object *alerts = field(subject->result, "alerts"), *failure;
    if (alerts == NULL)
        return;
    report_add(subject->report, BLOCK_SECTION, "Alerts");
    struct page_table *table = report_table(subject->report, "", "k:failure|t:reported|t:alerts");
    for (guint i = 0; (failure = field_item(alerts, "failures", i)) != NULL; i++) {
        g_autoptr(GPtrArray) fired = field_texts(failure, "fired");
        cell_add(table, field_text(failure, "name"));
        cell_take(table, verdict_words(failure));
        cell_take(table, list_words(fired));
        row_mark(table, !field_is(failure, "verdict", "reported"));
    }
    unevaluated_add(subject, alerts);
    g_autofree char *every = value_words(MEASURE_SECONDS, field_number(alerts, "every"));
    report_add(subject->report, BLOCK_TEXT,
               "The rules saw a scrape every %s, and the light load of the audit: more traffic reaches a limit on "
               "counts sooner.",
               every);
}
