/* Renders reports (page.h) as JUnit XML for `crashq report`, with a test suite for each result. A result that decided
 * nothing is an error, so CI is not green after a run that was interrupted or tested nothing (vacuous). */
#include "analysis/report/formats/matrix_text.h"
#include "analysis/report/page.h"

static void attribute(GString *out, const char *name, const char *text)
{
    g_string_append_printf(out, " %s=\"", name);
    markup_append(out, text);
    g_string_append_c(out, '"');
}

/* The schema of Jenkins's xUnit plugin allows `skipped` only for one suite. */
static void counts_write(GString *out, void *const *reports, guint count, bool of_suite)
{
    guint outcomes[OUTCOME_KINDS] = {0}, tests = 0;
    for (guint i = 0; i < count; i++) {
        const GArray *cases = ((const struct report *)reports[i])->cases;
        tests += cases->len;
        for (guint at = 0; at < cases->len; at++)
            outcomes[g_array_index(cases, struct judgement, at).outcome]++;
    }
    g_string_append_printf(out, " tests=\"%u\" failures=\"%u\" errors=\"%u\"", tests, outcomes[OUTCOME_FAILED],
                           outcomes[OUTCOME_UNTESTED] + outcomes[OUTCOME_BUG]);
    if (of_suite)
        g_string_append_printf(out, " skipped=\"%u\"", outcomes[OUTCOME_SKIPPED]);
    g_string_append(out, " time=\"0\">\n");
}

static void case_write(GString *out, const struct report *report, const struct judgement *test)
{
    const char *tag = outcome_rows[test->outcome].junit;
    g_string_append(out, "    <testcase");
    attribute(out, "classname", report->title);
    attribute(out, "name", test->key);
    if (tag == NULL) {
        g_string_append(out, " time=\"0\"/>\n");
        return;
    }
    g_string_append_printf(out, " time=\"0\"><%s", tag);
    attribute(out, "message", test->text);
    g_string_append_c(out, '>');
    markup_append(out, test->text);
    g_string_append_printf(out, "</%s></testcase>\n", tag);
}

static void matrix_write(GString *out, const struct page_table *table)
{
    g_autoptr(GString) text = g_string_new("\n\n");
    matrix_text_write(text, table, (struct matrix_screen){0});
    markup_append(out, text->str);
}

static void conclusion_write(GString *out, const struct report *report)
{
    g_auto(GStrv) statements = report_conclusion(report);
    g_autofree char *conclusion = g_strjoinv("\n", statements);
    g_string_append(out, "    <system-out>");
    markup_append(out, conclusion);
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block_is_matrix(block))
            matrix_write(out, &block->table);
        if (block->kind == BLOCK_CODE && g_str_has_prefix(block->text, "crashq "))
            markup_append(g_string_append_c(out, '\n'), block->text);
    }
    g_string_append(out, "\n</system-out>\n");
}

bool page_junit(GString *out, const GPtrArray *reports)
{
    g_string_append(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"crashq\"");
    counts_write(out, reports->pdata, reports->len, false);
    for (guint i = 0; i < reports->len; i++) {
        const struct report *report = reports->pdata[i];
        g_string_append(out, "  <testsuite");
        attribute(out, "name", report->title);
        counts_write(out, &reports->pdata[i], 1, true);
        for (guint at = 0; at < report->cases->len; at++)
            case_write(out, report, &g_array_index(report->cases, struct judgement, at));
        conclusion_write(out, report);
        g_string_append(out, "  </testsuite>\n");
    }
    g_string_append(out, "</testsuites>\n");
    return true;
}
