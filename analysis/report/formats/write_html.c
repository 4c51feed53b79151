/* Renders a report (page.h) as one HTML file, for `crashq report`. Its content security policy forbids every request
 * and every script except our own. Figures are images, so their identifiers and texts cannot reach the page. */

#include "analysis/figure/figure.h"
#include "analysis/report/page.h"
#include "analysis/result/comparison/matrix.h"

struct html {
    GString *out;
    guint level;           /* of the heading of a report */
    guint report;          /* from 1 */
    GPtrArray *blocks;     /* of that report */
    guint tables, figures; /* written so far */
    guint poster;          /* the last report whose poster is written */
};

static void element(GString *out, const char *before, const char *text, const char *after)
{
    g_string_append(out, before);
    markup_append(out, text);
    g_string_append(out, after);
}

static void sentence(GString *out, const char *before, const struct page_block *block, const char *after)
{
    g_autofree char *text = block_sentence(block);
    element(out, before, text, after);
}

static void heading(GString *out, guint level, const char *text)
{
    g_string_append_printf(out, "<h%u>", level);
    markup_append(out, text);
    g_string_append_printf(out, "</h%u>", level);
}

/* A line can break after each dot of a path such as cluster.nodes. In numbers, it breaks only before "to". */
static void breakable(GString *out, const char *text, bool numbers)
{
    g_autoptr(GString) escaped = g_string_new(NULL);
    markup_append(escaped, text);
    if (numbers) {
        g_string_replace(escaped, " ", "\u00a0", 0);
        g_string_replace(escaped, "\u00a0to", " to", 0);
    }
    for (const char *at = escaped->str; *at != '\0'; at++) {
        g_string_append_c(out, *at);
        if (at[0] == '.' && g_ascii_isalpha(at[1]))
            g_string_append(out, "<wbr>");
    }
}

/* `number` is that of the table. */
static void row_write(const struct html *html, const struct page_table *table, guint number, guint row)
{
    GString *out = html->out;
    g_string_append(out, row_is_marked(table, row) ? "<tr class=\"harm\">" : "<tr>");
    for (gsize column = 0; column < table->aligns->len; column++) {
        g_auto(GStrv) lines = g_strsplit(table->cells->pdata[row * table->aligns->len + column], "\n", 2);
        gsize cell = row * table->aligns->len + column;
        bool opens = table->details != NULL && cell < table->details->len && table->details->pdata[cell] != NULL;
        bool is_matrix = table->details != NULL;
        /* A screen reader would announce an empty head. */
        bool heads = row == 0 && lines[0] != NULL;
        bool names_row = is_matrix && table->aligns->str[column] == 'k' && lines[0] != NULL && !heads;
        const char *tag = heads || names_row ? "th" : "td";
        g_string_append_printf(out, "<%s%s%s class=\"%c", tag, heads ? " scope=\"col\"" : "",
                               names_row ? " scope=\"row\"" : "",
                               table->aligns->str[column] == 'd' ? 't' : table->aligns->str[column]);
        if (table->tones != NULL && cell < table->tones->len && table->tones->str[cell] != TONE_NONE)
            g_string_append_printf(out, " tone-%c", table->tones->str[cell]);
        g_string_append(out, "\">");
        if (opens)
            g_string_append_printf(out, "<button type=\"button\" aria-haspopup=\"dialog\" popovertarget=\"t%u-%zu\">",
                                   number, (size_t)cell);
        guint section;
        bool links = table->links != NULL && cell < table->links->len &&
                     g_ptr_array_find(html->blocks, table->links->pdata[cell], &section);
        if (links)
            g_string_append_printf(out, "<a href=\"#r%u-%u\">", html->report, section);
        for (guint i = 0; lines[i] != NULL; i++) {
            g_string_append(out, i > 0 ? " <small>" : "");
            breakable(out, lines[i], row > 0 && table->aligns->str[column] == 'n' && (i == 0 || !is_matrix));
            g_string_append(out, i > 0 ? "</small>" : "");
        }
        g_string_append_printf(out, "%s%s</%s>", links ? "</a>" : "", opens ? "</button>" : "", tag);
    }
    g_string_append(out, "</tr>\n");
}

/* With `folded`, the caption opens the table, and the caller ends the element details. */
static void table_write(struct html *html, const struct page_block *block, bool folded)
{
    enum { ROWS_ON_ONE_SHEET = 14 };
    const struct page_table *table = &block->table;
    GString *out = html->out;
    guint rows = page_table_rows(table);
    if (rows < 2)
        return;
    guint number = ++html->tables;
    const char *caption = folded ? "summary" : "p";
    g_string_append_printf(out, "<%s class=\"table%s\"><%s class=\"caption\" id=\"t%u\"><b>Table %u.</b> ",
                           folded ? "details" : "div", rows <= ROWS_ON_ONE_SHEET ? " short" : "", caption, number,
                           number);
    g_autofree char *text = table_caption(block);
    markup_append(out, text);
    g_string_append_printf(
        out, "</%s>\n<div class=\"scroll\" tabindex=\"0\" role=\"group\" aria-labelledby=\"t%u\"><table><thead>",
        caption, number);
    for (guint row = 0; row < rows; row++) {
        if (row > 0 || table_has_head(table))
            row_write(html, table, number, row);
        g_string_append(out, row == 0 ? "</thead><tbody>\n" : "");
    }
    g_string_append(out, folded ? "</tbody></table></div>\n" : "</tbody></table></div></div>\n");
    if (table->omitted > 0)
        g_string_append_printf(out, "<p class=\"note\">%" G_GUINT64_FORMAT " more rows are left out.</p>\n",
                               table->omitted / table->aligns->len);
}

static void image_write(GString *out, const char *before, const GString *svg)
{
    g_autofree char *encoded = g_base64_encode((const guchar *)svg->str, svg->len);
    g_string_append_printf(out, "%s=\"data:image/svg+xml;base64,%s\"", before, encoded);
}

static void figure_write(struct html *html, const struct page_block *block)
{
    GString *out = html->out;
    bool wide = block->figure.wide != NULL;
    g_string_append(out, wide ? "<figure class=\"wide\"><picture>" : "<figure><picture>");
    if (wide) {
        image_write(out, "<source media=\"screen and (max-width: 40em)\" srcset", block->figure.narrow);
        g_string_append_c(out, '>');
    }
    image_write(out, "<img src", wide ? block->figure.wide : block->figure.narrow);
    element(out, " alt=\"Chart: ", block->figure.about, "\"></picture>\n");
    g_string_append_printf(out, "<figcaption><b>Figure %u.</b> ", ++html->figures);
    element(out, "", block->text, "</figcaption></figure>\n");
}

static void diagram_write(struct html *html, const struct page_block *block)
{
    GString *out = html->out;
    g_string_append(out, "<figure class=\"diagram\"><picture>");
    image_write(out, "<source media=\"screen and (max-width: 40em)\" srcset", block->table.narrow_diagram);
    image_write(out, "><img src", block->table.diagram);
    g_string_append_printf(out,
                           " alt=\"Sequence diagram of the events that the next table lists\"></picture>\n"
                           "<figcaption><b>Figure %u.</b> ",
                           ++html->figures);
    g_autofree char *caption = g_strdup(block->text);
    if (g_str_has_suffix(caption, ":")) /* it introduces the table, but stands below the diagram */
        caption[strlen(caption) - 1] = '.';
    element(out, "", caption, "</figcaption></figure>\n");
    g_string_append(out, "<details class=\"events\"><summary>The events as a table</summary>\n");
    table_write(html, block, false);
    g_string_append(out, "</details>\n");
}

static void animation_write(GString *out, const char *json)
{
    g_autofree char *valid = g_utf8_make_valid(json, -1);
    g_string_append(out, "<div class=\"film\"><noscript><p class=\"note\">The player needs JavaScript.</p></noscript>"
                         "<script type=\"application/json\">");
    for (const char *at = valid; *at != '\0'; at++)
        if (*at == '<')
            g_string_append(out, "\\u003c");
        else
            g_string_append_c(out, *at);
    g_string_append(out, "</script></div>\n");
}

/* The script draws the picture from the animation of report `number`. */
static void poster_write(struct html *html, const struct report *report, guint number)
{
    for (guint i = 0; i < report->blocks->len && html->poster < number; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind != BLOCK_POSTER)
            continue;
        html->poster = number;
        g_string_append_printf(html->out, "<div class=\"poster\" data-report=\"r%u\">", number);
        element(html->out, "<p class=\"lead\">", block->text, "</p></div>\n");
    }
}

static bool is_heading(const struct page_block *block)
{
    return block->kind == BLOCK_SECTION || block->kind == BLOCK_FOLDED;
}

static bool is_grid(const struct page_block *block)
{
    return block != NULL && block->kind == BLOCK_TABLE && block->table.tones != NULL;
}

/* Without JavaScript it opens as a popover. The script makes it modal, and adds a Copy button. */
static void dialog_write(const struct html *html, const struct report *details, guint table, guint cell)
{
    GString *out = html->out;
    g_string_append_printf(out,
                           "<dialog class=\"cell\" popover id=\"t%u-%u\" aria-labelledby=\"t%u-%u-title\"><div>"
                           "<div class=\"top\"><p class=\"reason\" id=\"t%u-%u-title\">",
                           table, cell, table, cell, table, cell);
    markup_append(out, details->title);
    g_string_append_printf(
        out, "</p><button type=\"button\" popovertarget=\"t%u-%u\" popovertargetaction=\"hide\">Close</button></div>\n",
        table, cell);
    for (guint i = 0; i < details->blocks->len; i++) {
        const struct page_block *block = details->blocks->pdata[i];
        if (block->kind != BLOCK_TABLE) {
            bool code = block->kind == BLOCK_CODE;
            element(out, code ? "<pre tabindex=\"0\"><code>" : "<p>", block->text, code ? "</code></pre>\n" : "</p>\n");
            continue;
        }
        g_string_append(out, "<table>");
        for (guint row = 0; row < page_table_rows(&block->table); row++)
            row_write(html, &block->table, 0, row);
        g_string_append(out, "</table>\n");
    }
    g_string_append(out, "</div></dialog>\n");
}

static void colour_key_write(GString *out, const struct page_table *matrix)
{
    g_string_append(out, "<ul class=\"key\" aria-label=\"Colours\">");
    for (int shade = 0; shade < SHADES; shade++)
        if (strchr(matrix->tones->str, TONE_SHADES + shade) != NULL)
            g_string_append_printf(out, "<li class=\"tone-%d\">%s</li>", shade, matrix_shade_words[shade]);
    g_string_append(out, "</ul>");
}

/* NULL: the report is not a study, or has no figures. */
static const struct page_block *main_figure(const struct report *report)
{
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind == BLOCK_FIGURE && block->figure.main)
            return block;
    }
    return NULL;
}

static void matrix_write(struct html *html, const struct page_block *matrix, const struct page_block *next)
{
    GString *out = html->out;
    bool opens = false;
    for (guint cell = 0; cell < matrix->table.details->len; cell++)
        opens |= matrix->table.details->pdata[cell] != NULL;
    g_string_append(out, "<div class=\"matrix\">");
    table_write(html, matrix, false);
    if (opens)
        colour_key_write(out, &matrix->table);
    g_string_append(out, "</div>\n");
    if (opens)
        g_string_append(out, "<p class=\"note on-screen\">Select a cell for its details.</p>\n");
    if (next != NULL && next->kind == BLOCK_NOTE)
        sentence(out, "<p class=\"note\">", next, "</p>\n");
    for (guint cell = 0; cell < matrix->table.details->len; cell++)
        if (matrix->table.details->pdata[cell] != NULL)
            dialog_write(html, matrix->table.details->pdata[cell], html->tables, cell);
}

/* A table of failures has its conclusion, its plot, its matrices and then its notes. False: it is another report. */
static bool matrices_write(struct html *html, const struct report *report)
{
    if (report->matrix == NULL)
        return false;
    GString *out = html->out;
    g_autoptr(GString) notes = g_string_new(NULL);
    g_string_append(out, "<section class=\"conclusion\"><ul>\n");
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind == BLOCK_ANSWER && !block->detail)
            sentence(block->label != NULL ? notes : out, "<li>", block, "</li>\n");
    }
    g_string_append(out, "</ul></section>\n");
    if (main_figure(report) != NULL)
        figure_write(html, main_figure(report));
    for (guint i = 0; i < report->blocks->len; i++)
        if (block_is_matrix(report->blocks->pdata[i]))
            matrix_write(html, report->blocks->pdata[i],
                         i + 1 < report->blocks->len ? report->blocks->pdata[i + 1] : NULL);
    g_string_append_printf(out, "<ul class=\"note\">\n%s</ul>\n", notes->str);
    return true;
}

/* Side by side, with the note that follows the last one. */
static void grids_write(struct html *html, const struct report *report)
{
    const char *before = "<div class=\"grids\">";
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        const struct page_block *next = i + 1 < report->blocks->len ? report->blocks->pdata[i + 1] : NULL;
        if (!is_grid(block))
            continue;
        g_string_append(html->out, before);
        table_write(html, block, false);
        before = is_grid(next) ? "" : "<div class=\"grids\">";
        g_string_append(html->out, *before != '\0' ? "</div>\n" : "");
        if (next != NULL && next->kind == BLOCK_NOTE)
            sentence(html->out, "<p class=\"note\">", next, "</p>\n");
    }
}

static void block_write(struct html *html, const struct page_block *block)
{
    if (block->kind == BLOCK_TEXT || block->kind == BLOCK_NOTE)
        sentence(html->out, block->kind == BLOCK_NOTE ? "<p class=\"note\">" : "<p>", block, "</p>\n");
    else if (block->kind == BLOCK_CODE)
        element(html->out, "<pre><code>", block->text, "</code></pre>\n");
    else if (block->kind == BLOCK_TABLE && block->table.diagram != NULL && block->table.diagram->len > 0)
        diagram_write(html, block);
    else if (block->kind == BLOCK_TABLE)
        table_write(html, block, false);
    else if (block->kind == BLOCK_FIGURE && !block->figure.main)
        figure_write(html, block);
    else if (block->kind == BLOCK_ANIMATION)
        animation_write(html->out, block->text);
}

static void verdict_write(GString *out, const struct report *report)
{
    const struct outcome_row *verdict = report_verdict(report);
    if (verdict != NULL)
        g_string_append_printf(out, "<span class=\"verdict %s\">%s</span> ", verdict->tone, verdict->shown);
}

static void reasons_write(GString *out, const struct report *report)
{
    g_autoptr(GPtrArray) reasons = report_reasons(report);
    for (guint i = 0; i < reasons->len; i++) {
        verdict_write(g_string_append(out, "<p class=\"reason\">"), report);
        element(out, "", reasons->pdata[i], "</p>\n");
    }
}

static void statements_write(GString *out, const struct report *report, bool details)
{
    g_auto(GStrv) statements = report_statements(report, details);
    if (*statements == NULL)
        return;
    g_string_append(out, details ? "<details><summary>Further remarks</summary><ul>\n" : "<ul>\n");
    for (char **statement = statements; *statement != NULL; statement++)
        element(out, "<li>", *statement, "</li>\n");
    g_string_append(out, details ? "</ul></details>" : "</ul>");
}

static bool is_in_overview(const struct report *report, const struct page_block *block)
{
    if (block->kind != BLOCK_TABLE || main_figure(report) == NULL)
        return block_is_scorecard(block);
    return block->table.overview || (block_is_scorecard(block) && !block->table.extremes);
}

static void conclusion_write(struct html *html, const struct report *report)
{
    GString *out = html->out;
    g_string_append(out, "<section class=\"conclusion\">");
    heading(out, html->level + 1, "Conclusion");
    statements_write(out, report, false);
    statements_write(out, report, true);
    g_string_append(out, "</section>\n");
    const struct page_block *figure = main_figure(report);
    if (figure != NULL) {
        g_string_append(out, "<div class=\"overview\">");
        figure_write(html, figure);
    }
    for (guint i = 0; i < report->blocks->len; i++)
        if (is_in_overview(report, report->blocks->pdata[i]))
            table_write(html, report->blocks->pdata[i], false);
    g_string_append(out, figure != NULL ? "</div>\n" : "");
}

static void links_write(const struct html *html, const struct report *report)
{
    GString *out = html->out;
    g_string_append_printf(out, "<nav class=\"sections\" aria-label=\"Sections of result %u\">", html->report);
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind != BLOCK_SECTION)
            continue;
        g_string_append_printf(out, "<a href=\"#r%u-%u\">", html->report, i);
        element(out, "", block->text, "</a>\n");
    }
    g_string_append(out, "</nav>\n");
}

static bool section_has_figure(const struct report *report, guint heading)
{
    for (guint i = heading + 1; i < report->blocks->len && !is_heading(report->blocks->pdata[i]); i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind == BLOCK_FIGURE && !block->figure.main)
            return true;
    }
    return false;
}

/* Details are folded. Figures are folded only if the report has a main figure. */
static bool section_folds(const struct report *report, guint heading)
{
    const struct page_block *block = report->blocks->pdata[heading];
    if (block->kind == BLOCK_FOLDED)
        return true;
    return section_has_figure(report, heading) ? main_figure(report) != NULL : block->detail;
}

/* A table that the terminal leaves out is folded, with the remarks after it. Returns the last block that it wrote. */
static guint details_write(struct html *html, const struct report *report, guint index)
{
    const struct page_block *table = report->blocks->pdata[index];
    bool shown = page_table_rows(&table->table) > 1;
    table_write(html, table, true);
    for (; shown && index + 1 < report->blocks->len; index++) {
        const struct page_block *next = report->blocks->pdata[index + 1];
        if (next->kind != BLOCK_NOTE && !(next->kind == BLOCK_TEXT && next->detail))
            break;
        block_write(html, next);
    }
    g_string_append(html->out, shown ? "</details>\n" : "");
    return index;
}

static void report_write(struct html *html, const struct report *report)
{
    GString *out = html->out;
    const char *end = "";
    bool folded = false;
    html->blocks = report->blocks;
    g_string_append_printf(out, "<article id=\"r%u\">", ++html->report);
    heading(out, html->level, report->title);
    g_autofree char *origin = g_strjoin(" · ", report->origin, report->stamp, NULL);
    element(out, "\n<p class=\"origin\">", origin, "</p>\n");
    reasons_write(out, report);
    if (matrices_write(html, report)) {
        statements_write(out, report, true);
    } else {
        grids_write(html, report);
        conclusion_write(html, report);
    }
    poster_write(html, report, html->report);
    links_write(html, report);
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block_is_reason(block) || is_in_overview(report, block))
            continue;
        if (is_grid(block) || (block->kind == BLOCK_NOTE && i > 0 && is_grid(report->blocks->pdata[i - 1])))
            continue;
        if (!is_heading(block)) {
            bool plain = block->kind == BLOCK_TABLE && block->table.diagram == NULL;
            if (plain && !folded && (block->detail || block->page_only || main_figure(report) != NULL))
                i = details_write(html, report, i);
            else
                block_write(html, block);
            continue;
        }
        folded = section_folds(report, i);
        g_string_append_printf(out, "%s<%s id=\"r%u-%u\">%s", end, folded ? "details" : "section", html->report, i,
                               folded ? "<summary>" : "");
        heading(out, html->level + 1, block->text);
        g_string_append(out, folded ? "</summary>\n" : "\n");
        end = folded ? "</details>\n" : "</section>\n";
    }
    g_string_append_printf(out, "%s</article>\n", end);
}

static void contents_write(struct html *html, const GPtrArray *reports, const char *title)
{
    GString *out = html->out;
    heading(out, 1, title);
    poster_write(html, reports->pdata[0], 1);
    g_string_append(out, "\n<nav class=\"contents\" aria-label=\"Results\"><ol>\n");
    for (guint i = 0; i < reports->len; i++) {
        const struct report *report = reports->pdata[i];
        g_string_append(out, "<li>");
        verdict_write(out, report);
        g_string_append_printf(out, "<a href=\"#r%u\">", i + 1);
        element(out, "", report->title, "</a>");
        element(out, "<small>", report_headline(report), "</small></li>\n");
    }
    g_string_append(out, "</ol></nav>\n");
}

static char *page_title(const GPtrArray *reports)
{
    const char *first = reports->len > 0 ? ((const struct report *)reports->pdata[0])->title : "";
    return reports->len > 1
               ? g_strdup_printf("%s, and %u more result%s", first, reports->len - 1, reports->len > 2 ? "s" : "")
               : g_strdup(first);
}

static char *script_hash(const char *script)
{
    guint8 digest[32];
    gsize size = sizeof digest;
    g_autoptr(GChecksum) sum = g_checksum_new(G_CHECKSUM_SHA256);
    g_checksum_update(sum, (const guchar *)script, -1);
    g_checksum_get_digest(sum, digest, &size);
    return g_base64_encode(digest, size);
}

bool page_html(GString *out, const GPtrArray *reports)
{
    g_autofree char *style = figure_template("report/report.css");
    g_autofree char *script = style != NULL ? figure_template("report/report.js") : NULL;
    if (script == NULL)
        return false;
    struct html html = {.out = out, .level = reports->len > 1 ? 2 : 1};
    g_autofree char *hash = script_hash(script);
    g_autofree char *title = page_title(reports);
    g_string_append_printf(out,
                           "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
                           "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; img-src data:; "
                           "style-src 'unsafe-inline'; script-src 'sha256-%s'\">\n"
                           "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
                           "<link rel=\"icon\" href=\"data:,\">\n",
                           hash);
    element(out, "<title>", title, " · crashq</title>\n");
    g_string_append_printf(out, "<style>\n%s</style></head>\n<body><main>\n", style);
    if (reports->len > 1)
        contents_write(&html, reports, title);
    for (guint i = 0; i < reports->len; i++)
        report_write(&html, reports->pdata[i]);
    g_string_append_printf(out, "</main>\n<script type=\"module\">%s</script></body></html>\n", script);
    return true;
}
