/* Builds and frees a report in memory: a list of blocks such as headings, sentences, tables and figures. The files
 * write_*.c render it as text, HTML and other formats. */
#include "analysis/report/page.h"

#include "analysis/result/result.h"
#include "sim/scenario/yaml/text_file.h"

static void block_free(void *data)
{
    struct page_block *block = data;
    if (block->kind == BLOCK_TABLE) {
        g_ptr_array_unref(block->table.cells);
        g_string_free(block->table.aligns, TRUE);
        g_array_unref(block->table.marked);
        g_clear_pointer(&block->table.scorecards, g_array_unref);
        g_clear_pointer(&block->table.details, g_ptr_array_unref);
        g_clear_pointer(&block->table.links, g_ptr_array_unref);
        if (block->table.tones != NULL)
            g_string_free(block->table.tones, TRUE);
        if (block->table.diagram != NULL) {
            g_string_free(block->table.diagram, TRUE);
            g_string_free(block->table.narrow_diagram, TRUE);
        }
    } else if (block->kind == BLOCK_FIGURE) {
        g_string_free(block->figure.narrow, TRUE);
        if (block->figure.wide != NULL)
            g_string_free(block->figure.wide, TRUE);
    }
    g_free(block->text);
    g_free(block);
}

struct report *report_new(void)
{
    struct report *report = g_new0(struct report, 1);
    report->blocks = g_ptr_array_new_with_free_func(block_free);
    report->cases = judgements_new();
    return report;
}

void report_free(void *report)
{
    struct report *own = report;
    g_free(own->title);
    g_free(own->origin);
    g_free(own->stamp);
    g_free(own->runs);
    g_free(own->verdict);
    stored_json_free(own->estimates);
    stored_json_free(own->matrix);
    g_ptr_array_unref(own->blocks);
    g_array_unref(own->cases);
    g_free(own);
}

static void statement_demote(struct page_block *block)
{
    bool doubt = block->role == STATEMENT_DOUBT;
    const char *space = strchr(block->text, ' ');
    if (space != NULL && (doubt || block->role == STATEMENT_NOTE))
        memmove(block->text, space + 1, strlen(space));
    block->label = doubt ? "doubtful" : "note";
}

void report_conclude(struct report *report)
{
    enum { STATEMENTS_MAX = 5 };
    for (guint i = 0, kept = 0; i < report->blocks->len; i++) {
        struct page_block *block = report->blocks->pdata[i];
        if (block->kind == BLOCK_ANSWER && block->label == NULL &&
            (block->role == STATEMENT_DOUBT || ++kept > STATEMENTS_MAX))
            statement_demote(block);
    }
    report->concluded = true;
}

struct page_block *report_add(struct report *report, enum block_kind kind, const char *format, ...)
{
    struct page_block *block = g_new0(struct page_block, 1);
    va_list arguments;
    va_start(arguments, format);
    block->kind = kind;
    block->text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (kind == BLOCK_ANSWER && report->concluded)
        statement_demote(block);
    g_ptr_array_add(report->blocks, block);
    return block;
}

struct page_block *report_labelled(struct report *report, enum block_kind kind, const char *label, const char *format,
                                   ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    struct page_block *block = report_add(report, kind, "%s", text);
    block->label = label;
    return block;
}

void report_statement(struct report *report, enum statement_role role, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    struct page_block *block = report_add(report, BLOCK_ANSWER, "%s", text);
    block->role = role;
    if (report->concluded || role == STATEMENT_NOTE)
        statement_demote(block);
}

void report_harm(struct report *report, enum severity severity, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    report_add(report, BLOCK_ANSWER, "%s", text)->severity = severity;
}

static gint worse_first(gconstpointer a, gconstpointer b)
{
    const struct page_block *one = *(struct page_block *const *)a, *other = *(struct page_block *const *)b;
    if (one->leads || other->leads)
        return other->leads - one->leads;
    if (one->severity != other->severity)
        return (gint)other->severity - (gint)one->severity;
    return (g_strcmp0(other->label, "note") == 0) - (g_strcmp0(one->label, "note") == 0);
}

void report_rank(struct report *report)
{
    g_ptr_array_sort(report->blocks, worse_first); /* which is stable */
}

enum severity report_severity(const struct report *report)
{
    enum severity worst = SEVERITY_NONE;
    for (guint i = 0; i < report->blocks->len; i++)
        worst = MAX(worst, ((const struct page_block *)report->blocks->pdata[i])->severity);
    return worst;
}

struct page_block *report_find(const struct report *report, const char *label)
{
    for (guint i = 0; i < report->blocks->len; i++)
        if (g_strcmp0(((const struct page_block *)report->blocks->pdata[i])->label, label) == 0)
            return report->blocks->pdata[i];
    return NULL;
}

bool block_is_reason(const struct page_block *block)
{
    return g_strcmp0(block->label, "verdict") == 0;
}

const struct outcome_row *report_verdict(const struct report *report)
{
    enum outcome_kind outcome = verdict_outcome(report->verdict);
    if (report->verdict == NULL || (outcome == OUTCOME_HELD && report_find(report, "verdict") == NULL))
        return NULL;
    return &outcome_rows[outcome];
}

GPtrArray *report_reasons(const struct report *report)
{
    GPtrArray *reasons = g_ptr_array_new();
    if (report_verdict(report) == NULL)
        return reasons;
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block_is_reason(block) && (!block->detail || report->verbose))
            g_ptr_array_add(reasons, block->text);
    }
    if (reasons->len == 0)
        g_ptr_array_add(reasons, (char *)"");
    return reasons;
}

bool block_is_scorecard(const struct page_block *block)
{
    return block->kind == BLOCK_TABLE && block->table.scorecards != NULL && !block->detail && !block->page_only;
}

char *table_caption(const struct page_block *block)
{
    if (*block->text != '\0' || block->table.scorecards != NULL)
        return g_strdup(*block->text != '\0' ? block->text : SCORECARD_CAPTION);
    g_autoptr(GPtrArray) heads = g_ptr_array_new();
    for (guint i = 1; i < block->table.aligns->len; i++)
        g_ptr_array_add(heads, block->table.cells->pdata[i]);
    const char *first = block->table.aligns->len > 0 ? block->table.cells->pdata[0] : "";
    g_autofree char *others = list_words(heads);
    char *caption = g_strconcat(first, *first != '\0' && *others != '\0' ? ": " : "", others, ".", NULL);
    *caption = g_ascii_toupper(*caption);
    return caption;
}

const GArray *report_scorecards(const struct report *report)
{
    const GArray *longest = NULL;
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        const GArray *columns = block->kind == BLOCK_TABLE ? block->table.scorecards : NULL;
        if (columns != NULL && (longest == NULL || columns->len > longest->len))
            longest = columns;
    }
    return longest;
}

struct page_block *report_last(const struct report *report)
{
    return report->blocks->pdata[report->blocks->len - 1];
}

void report_details_from(struct report *report, guint first)
{
    for (guint i = first; i < report->blocks->len; i++) {
        struct page_block *block = report->blocks->pdata[i];
        block->detail = block->detail || (block->kind != BLOCK_ANSWER && !block_is_reason(block));
    }
}

char *block_sentence(const struct page_block *block)
{
    if (block->label == NULL || block->kind == BLOCK_CODE)
        return g_strdup(block->text);
    return g_strdup_printf("%c%s: %s%s", g_ascii_toupper(block->label[0]), block->label + 1, block->text,
                           g_str_has_suffix(block->text, ".") ? "" : ".");
}

void report_case(struct report *report, enum outcome_kind outcome, const char *message, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    judgement_add(report->cases, outcome, NULL, g_strdup(message))->key = g_strdup_vprintf(format, arguments);
    va_end(arguments);
}

char **report_statements(const struct report *report, bool details)
{
    GPtrArray *statements = g_ptr_array_new();
    gint plain = 0;
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind == BLOCK_ANSWER && block->detail == details)
            g_ptr_array_insert(statements, block->label == NULL ? plain++ : -1, block_sentence(block));
    }
    g_ptr_array_add(statements, NULL);
    return (char **)g_ptr_array_free(statements, FALSE);
}

char **report_conclusion(const struct report *report)
{
    g_autoptr(GStrvBuilder) lines = g_strv_builder_new();
    g_autoptr(GPtrArray) reasons = report_reasons(report);
    for (guint i = 0; i < reasons->len; i++) {
        const char *reason = reasons->pdata[i];
        g_autofree char *line = g_strconcat(report_verdict(report)->shown, *reason != '\0' ? ": " : "", reason, NULL);
        g_strv_builder_add(lines, line);
    }
    g_auto(GStrv) statements = report_statements(report, false), details = report_statements(report, true);
    for (char **line = statements; *line != NULL; line++)
        g_strv_builder_add(lines, *line);
    for (char **line = details; *line != NULL; line++)
        g_strv_builder_add(lines, *line);
    return g_strv_builder_end(lines);
}

bool report_says(const struct report *report, const char *text)
{
    g_auto(GStrv) lines = report_conclusion(report);
    g_autofree char *conclusion = g_strjoinv("\n", lines);
    return strstr(conclusion, text) != NULL;
}

const char *report_headline(const struct report *report)
{
    const struct page_block *reason = report_find(report, "verdict");
    if (reason != NULL)
        return reason->text;
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind == BLOCK_ANSWER && block->label == NULL && block->role != STATEMENT_DOUBT)
            return block->text;
    }
    return "";
}

struct page_table *report_table(struct report *report, const char *caption, const char *columns)
{
    struct page_table *table = &report_add(report, BLOCK_TABLE, "%s", caption)->table;
    g_auto(GStrv) heads = g_strsplit(columns, "|", -1);
    table->cells = g_ptr_array_new_with_free_func(g_free);
    table->aligns = g_string_new(NULL);
    table->marked = g_array_new(FALSE, FALSE, sizeof(guint));
    for (char **head = heads; *head != NULL; head++)
        column_add(table, **head, *head + 2);
    return table;
}

void column_add(struct page_table *table, char align, const char *head)
{
    g_string_append_c(table->aligns, align);
    cell_add(table, head);
}

guint page_table_rows(const struct page_table *table)
{
    return table->cells->len / (guint)MAX(table->aligns->len, 1);
}

bool table_has_head(const struct page_table *table)
{
    for (gsize i = 0; i < table->aligns->len; i++)
        if (*(const char *)table->cells->pdata[i] != '\0')
            return true;
    return false;
}

void cell_take(struct page_table *table, char *text)
{
    if (table->whole || page_table_rows(table) <= TABLE_ROWS_MAX) {
        g_ptr_array_add(table->cells, text);
        return;
    }
    table->omitted++;
    g_free(text);
}

void cell_add(struct page_table *table, const char *text)
{
    cell_take(table, g_strdup(text));
}

void table_omit(struct page_table *table, double rows)
{
    if (rows > 0 && rows < 1e15)
        table->omitted += (guint64)rows * table->aligns->len;
}

void cell_tone(struct page_table *table, enum grid_tone tone)
{
    if (table->tones == NULL)
        table->tones = g_string_new(NULL);
    while (table->tones->len < table->cells->len)
        g_string_append_c(table->tones, table->tones->len + 1 < table->cells->len ? TONE_NONE : (char)tone);
}

static void details_free(void *details)
{
    if (details != NULL)
        report_free(details);
}

void cell_open_to(struct page_table *table, struct report *details)
{
    if (table->details == NULL)
        table->details = g_ptr_array_new_with_free_func(details_free);
    g_ptr_array_set_size(table->details, (gint)table->cells->len - 1);
    g_ptr_array_add(table->details, details);
}

void cell_link_to(struct page_table *table, const struct page_block *heading)
{
    if (table->links == NULL)
        table->links = g_ptr_array_new();
    g_ptr_array_set_size(table->links, (gint)table->cells->len - 1);
    g_ptr_array_add(table->links, (gpointer)(guintptr)heading);
}

bool block_is_matrix(const struct page_block *block)
{
    return block->kind == BLOCK_TABLE && block->table.details != NULL;
}

void row_mark(struct page_table *table, bool harmed)
{
    guint row = page_table_rows(table) - 1;
    if (harmed && table->omitted == 0)
        g_array_append_val(table->marked, row);
}

bool row_is_marked(const struct page_table *table, guint row)
{
    for (guint i = 0; i < table->marked->len; i++)
        if (g_array_index(table->marked, guint, i) == row)
            return true;
    return false;
}

void markup_append(GString *out, const char *text)
{
    g_autofree char *printable = text_escaped(text, "\n\t");
    g_autofree char *escaped = g_markup_escape_text(printable, -1);
    g_string_append(out, escaped);
}
