/* Renders a report (page.h) in GitHub's Markdown, so that `crashq report` can supply a comment for a pull request. The
 * verdict, the conclusion and the scorecard are visible, and each section is folded. */
#include <string.h>

#include "analysis/report/page.h"
#include "sim/scenario/yaml/text_file.h"

enum { ROWS_MAX = 40 };

/* A backslash does not stop mentions and bare links, so an invisible word joiner follows their signs. */
static bool begins_link(const char *text, const char *at)
{
    return *at == '@' || *at == '#' || (*at == ':' && (at[1] == '/' || g_ascii_isalnum(at[1]))) ||
           (at - text >= 2 && g_ascii_strncasecmp(at - 2, "www.", 4) == 0);
}

static void text_write(GString *out, const char *before, const char *text, const char *after)
{
    g_autofree char *line = g_strstrip(g_strdelimit(text_escaped(text, "\n\t"), "\n\t", ' '));
    const char *marker = line + strspn(line, G_CSET_DIGITS); /* of a list or a rule */
    g_string_append(out, before);
    for (const char *at = line; *at != '\0'; at++) {
        bool inside = *at == '_' && at > line && g_ascii_isalnum(at[-1]) && g_ascii_isalnum(at[1]);
        bool lists = at == marker && strchr("-+=.)", *at) != NULL && !g_ascii_isdigit(at[1]);
        if (lists || (!inside && strchr("\\`*_[]<>|&~#$", *at) != NULL))
            g_string_append_c(out, '\\');
        g_string_append_c(out, *at);
        g_string_append(out, begins_link(line, at) ? "\u2060" : "");
    }
    g_string_append(out, after);
}

static void row_write(GString *out, const struct page_table *table, guint row)
{
    for (gsize column = 0; column < table->aligns->len; column++) {
        g_auto(GStrv) lines = g_strsplit(table->cells->pdata[row * table->aligns->len + column], "\n", 2);
        g_string_append(out, "| ");
        for (guint i = 0; lines[i] != NULL; i++)
            text_write(out, i > 0 ? "(" : "", lines[i], i > 0 ? ") " : " ");
    }
    g_string_append(out, "|\n");
}

static void table_write(GString *out, const struct page_block *block)
{
    const struct page_table *table = &block->table;
    guint rows = page_table_rows(table), shown = block_is_matrix(block) ? rows : MIN(rows, ROWS_MAX + 1);
    if (rows < 2)
        return;
    if (*block->text != '\0')
        text_write(out, "", block->text, "\n\n");
    row_write(out, table, 0);
    for (const char *align = table->aligns->str; *align != '\0'; align++)
        g_string_append(out, *align == 'n' ? "|--:" : "|---");
    g_string_append(out, "|\n");
    for (guint row = 1; row < shown; row++)
        row_write(out, table, row);
    if (shown < rows || table->omitted > 0)
        g_string_append_printf(out, "\n%" G_GUINT64_FORMAT " more rows are left out.\n",
                               rows - shown + table->omitted / table->aligns->len);
    g_string_append_c(out, '\n');
}

static void code_write(GString *out, const char *text)
{
    g_autofree char *code = g_strchomp(text_escaped(text, "\n\t"));
    g_autoptr(GString) fence = g_string_new("```");
    while (strstr(code, fence->str) != NULL)
        g_string_append_c(fence, '`');
    g_string_append_printf(out, "%s\n%s\n%s\n\n", fence->str, code, fence->str);
}

/* This line is HTML, which an empty line would end. */
static void summary_write(GString *out, const char *text)
{
    g_autoptr(GString) line = g_string_new(text);
    g_string_replace(line, "@", "@\u2060", 0);
    g_string_append(out, "<details><summary>");
    markup_append(out, g_strdelimit(line->str, "\n", ' '));
    g_string_append(out, "</summary>\n\n");
}

static void statements_write(GString *out, char **statements)
{
    for (char **statement = statements; *statement != NULL; statement++)
        text_write(out, "- ", *statement, statement[1] != NULL ? "\n" : "\n\n");
}

static void answer_write(GString *out, const struct report *report)
{
    g_autoptr(GPtrArray) reasons = report_reasons(report);
    g_auto(GStrv) statements = report_statements(report, false), details = report_statements(report, true);
    for (guint i = 0; i < reasons->len; i++) {
        g_string_append_printf(out, "**%s**", report_verdict(report)->shown);
        text_write(out, " ", reasons->pdata[i], "\n\n");
    }
    statements_write(out, statements);
    for (guint i = 0; i < report->blocks->len; i++)
        if (block_is_scorecard(report->blocks->pdata[i]))
            table_write(out, report->blocks->pdata[i]);
    if (*details == NULL)
        return;
    summary_write(out, "Further remarks");
    statements_write(out, details);
    g_string_append(out, "</details>\n\n");
}

static void report_write(GString *out, const struct report *report)
{
    const char *end = "";
    g_autofree char *origin = g_strjoin(" · ", report->origin, report->stamp, NULL);
    text_write(out, "## ", report->title, "\n\n");
    text_write(out, "", origin, "\n\n");
    answer_write(out, report);
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block_is_reason(block) || block_is_scorecard(block))
            continue;
        if (block->kind == BLOCK_SECTION || block->kind == BLOCK_FOLDED) {
            g_string_append(out, end);
            summary_write(out, block->text);
            end = "</details>\n\n";
        } else if (block->kind == BLOCK_TEXT || block->kind == BLOCK_NOTE) {
            g_autofree char *sentence = block_sentence(block);
            text_write(out, "", sentence, "\n\n");
        } else if (block->kind == BLOCK_CODE) {
            code_write(out, block->text);
        } else if (block->kind == BLOCK_TABLE) {
            table_write(out, block);
        }
    }
    g_string_append(out, end);
}

bool page_markdown(GString *out, const GPtrArray *reports)
{
    for (guint i = 0; i < reports->len; i++)
        report_write(out, reports->pdata[i]);
    return true;
}
