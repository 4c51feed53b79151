/* Renders the tables of a report (page.h) as LaTeX, for `crashq report`. The file needs no package, so a paper can
 * \input it or copy a table from it. It uses the rules of booktabs if the paper has loaded them. Outside a document, it
 * is a document itself. */
#include <math.h>
#include <string.h>

#include "analysis/report/scorecard_table.h"
#include "analysis/result/scorecard/score_ranking.h"
#include "analysis/text/range_notation.h"
#include "sim/scenario/yaml/text_file.h"

/* In characters: a column of a paper, its page, and the gap between two cells. */
enum { COLUMN_WIDTH = 60, PAGE_WIDTH = 110, CELL_GAP = 3, NUMBERS_WIDTH = 24, ROWS_OF_A_FLOAT = 20 };

/* pdfLaTeX stops at a character that it has no glyph for. \crashqchar shows its number instead. */
static const char preamble[] =
    "% Tables of crashq. \\input this file in a paper, copy a table from it, or compile it alone.\n"
    "% For only the scorecard, add --measure scorecard to 'crashq report'.\n"
    "\\ifx\\section\\undefined\n"
    "  \\documentclass{article}\\textwidth=170mm\\textheight=230mm\\oddsidemargin=-4mm\\topmargin=-15mm\n"
    "  \\IfFileExists{booktabs.sty}{\\usepackage{booktabs}}{}\\extrafloats{500}\n"
    "  \\begin{document}\\def\\crashqend{\\end{document}}\n"
    "\\else\\def\\crashqend{}\\fi\n"
    "\\providecommand\\toprule{\\hline}\\providecommand\\midrule{\\hline}\\providecommand\\bottomrule{\\hline}\n"
    "\\protected\\def\\crashqchar#1#2{\\ifdefined\\Umathchar#2\\else\n"
    "  \\ifcsname u8:\\detokenize{#2}\\endcsname{\\fontencoding{T1}\\selectfont#2}\\else[U+#1]\\fi\\fi}\n";

static const struct {
    gunichar letter;
    const char *command;
} commands[] = {{'\\', "\\textbackslash{}"},
                {'~', "\\textasciitilde{}"},
                {'^', "\\textasciicircum{}"},
                {'<', "\\textless{}"},
                {'>', "\\textgreater{}"},
                {'|', "\\textbar{}"},
                {'"', "\\texttt{\\char34}"},
                {'`', "\\textasciigrave{}"},
                {'[', "{[}"},
                {']', "{]}"},
                {'*', "{*}"},
                {0xa0, "~"},
                {0xb5, "\\ensuremath{\\mu}"},
                {0xb1, "\\ensuremath{\\pm}"},
                {0xb7, "\\ensuremath{\\cdot}"},
                {0xd7, "\\ensuremath{\\times}"},
                {0x2013, "\\textendash{}"},
                {0x2026, "\\dots{}"},
                {0x2192, "\\ensuremath{\\rightarrow}"},
                {0x2264, "\\ensuremath{\\leq}"},
                {0x2260, "\\ensuremath{\\neq}"},
                {0x2265, "\\ensuremath{\\geq}"}};

static const char *command_for(gunichar letter)
{
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++)
        if (commands[i].letter == letter)
            return commands[i].command;
    return NULL;
}

/* Each encoding has the accented letters of Latin-1. */
static bool is_common_letter(gunichar letter)
{
    return letter >= 0xc0 && letter <= 0xff && g_utf8_strchr("ÐÞðþ", -1, letter) == NULL;
}

/* Whether the space at this place is between a number and its unit. */
static bool precedes_unit(const char *line, const char *at)
{
    if (*at != ' ' || at == line || !g_ascii_isdigit(at[-1]))
        return false;
    g_autofree char *word = g_strndup(at + 1, strcspn(at + 1, " ,.;:)"));
    return g_strv_contains((const char *[]){"ns", "µs", "ms", "s", "min", "h", "d", "%", NULL}, word);
}

static bool is_minus_sign(const char *line, const char *at)
{
    return *at == '-' && g_ascii_isdigit(at[1]) &&
           (at == line || strchr(" (", at[-1]) != NULL || g_utf8_get_char(g_utf8_prev_char(at)) == 0xa0);
}

static void text_write(GString *out, const char *before, const char *text, const char *after)
{
    g_autofree char *line = g_strdelimit(text_escaped(text, "\n\t"), "\n\t", ' ');
    g_string_append(out, before);
    for (const char *at = line; *at != '\0'; at = g_utf8_next_char(at)) {
        gunichar letter = g_utf8_get_char(at);
        int bytes = (int)(g_utf8_next_char(at) - at);
        if (precedes_unit(line, at))
            g_string_append_c(out, '~');
        else if (is_minus_sign(line, at))
            g_string_append(out, "\\ensuremath{-}");
        else if (command_for(letter) != NULL)
            g_string_append(out, command_for(letter));
        else if (bytes > 1 && !is_common_letter(letter))
            g_string_append_printf(out, "\\crashqchar{%04X}{%.*s}", letter, bytes, at);
        else
            g_string_append_printf(out, "%s%.*s", strchr("#$%&_{}", *at) != NULL ? "\\" : "", bytes, at);
        if (strchr("-,'", *at) != NULL && at[1] == *at) /* no ligature */
            g_string_append(out, "{}");
        else if (strchr("./_", *at) != NULL && g_ascii_isalpha(at[1]))
            g_string_append(out, "\\allowbreak{}");
    }
    g_string_append(out, after);
}

/* Lets these words stand above their number in a line that has only non-breaking spaces. */
static void break_allow_after(GString *line, const char *words)
{
    g_autoptr(GString) tied = g_string_new(words);
    g_string_replace(tied, " ", "\u00a0", 0);
    g_autofree char *breakable = g_strconcat(tied->str, " ", NULL);
    g_string_replace(line, g_string_append(tied, "\u00a0")->str, breakable, 0);
}

/* The lines of a cell. A value or an interval has spaces at which no line breaks. The caller frees them. */
static GStrv cell_lines(const struct page_table *table, guint index)
{
    GStrv lines = g_strsplit(table->cells->pdata[index], "\n", 2);
    bool numbers = index >= table->aligns->len && table->aligns->str[index % table->aligns->len] == 'n';
    for (guint i = 0; numbers && lines[i] != NULL; i++) {
        GString *line = g_string_new(lines[i]);
        if (i > 0 && g_regex_match_simple("^[0-9.,]+ to [0-9.,]+$", line->str, G_REGEX_RAW, 0))
            g_string_replace(line, " to ", "–", 1); /* it is narrower, but would be confused with a sign */
        if (line->len <= NUMBERS_WIDTH)
            g_string_replace(line, " ", "\u00a0", 0);
        break_allow_after(line, RANGE_AT_LEAST);
        break_allow_after(line, RANGE_AT_MOST);
        g_free(lines[i]);
        lines[i] = g_string_free(line, FALSE);
    }
    return lines;
}

/* The length of a line, and of its longest part without a break. The unit is the width of a digit. */
static void line_measure(const char *text, double size, guint *length, guint *unbroken)
{
    g_autofree char *line = g_utf8_make_valid(text, -1);
    double all = 0, part = 0;
    for (const char *at = line; *at != '\0'; at = g_utf8_next_char(at)) {
        bool narrow = strchr(" .,()iltf", *at) != NULL || g_utf8_get_char(at) == 0xa0;
        double width = size * (g_ascii_isupper(*at) || strchr("%+&#mw", *at) != NULL ? 1.6 : narrow ? 0.7 : 1);
        bool breaks = (*at == ' ' && !precedes_unit(line, at)) || (strchr("./_-", *at) && g_ascii_isalpha(at[1]));
        all += width;
        *unbroken = MAX(*unbroken, (guint)MIN(ceil(part + (*at == ' ' ? 0 : width)), PAGE_WIDTH));
        part = breaks ? 0 : part + width;
    }
    *length = MAX(*length, (guint)MIN(ceil(all), PAGE_WIDTH));
}

/* The longest line in each column, with its gap. A table takes one column of a paper if its numbers stay whole there,
 * and no cell needs more than about four lines. The columns with the most room to spare wrap. Returns the sum. */
static guint widths_measure(const struct page_table *table, guint *ret_widths)
{
    guint columns = (guint)table->aligns->len, sum = 0, narrowest = 0;
    g_autofree guint *least = g_new0(guint, columns);
    for (guint i = 0; i < page_table_rows(table) * columns; i++) {
        g_auto(GStrv) lines = cell_lines(table, i);
        for (guint line = 0; lines[line] != NULL; line++)
            line_measure(lines[line], line > 0 ? 0.97 : 1, &ret_widths[i % columns], &least[i % columns]);
    }
    for (guint column = 0; column < columns; column++) {
        narrowest += MAX(least[column], ret_widths[column] / 4) + CELL_GAP;
        ret_widths[column] += CELL_GAP;
        sum += ret_widths[column];
    }
    guint room = narrowest <= COLUMN_WIDTH ? COLUMN_WIDTH : PAGE_WIDTH;
    for (guint spare = PAGE_WIDTH; spare > 0; spare--)
        for (guint column = 0; column < columns && sum > room; column++)
            if (ret_widths[column] == least[column] + CELL_GAP + spare) {
                ret_widths[column]--;
                sum--;
            }
    return sum;
}

static void row_write(GString *out, const struct page_table *table, guint row)
{
    for (guint column = 0; column < table->aligns->len; column++) {
        g_auto(GStrv) lines = cell_lines(table, row * (guint)table->aligns->len + column);
        g_string_append(out, column > 0 ? " & " : "  ");
        g_string_append(out, table->aligns->str[column] == 'n' ? "\\raggedleft " : "\\raggedright ");
        for (guint i = 0; lines[i] != NULL; i++)
            text_write(out, i > 0 ? "\\par{\\scriptsize(" : "", lines[i], i > 0 ? ")}" : "");
    }
    g_string_append(out, " \\tabularnewline\n");
}

/* A reader of a paper cannot add an option, so the advice at the end of a text is left out. The caller frees it. */
static char *advice_remove(const char *text)
{
    const char *option = strstr(text, " --set "), *end = option;
    while (end != NULL && end > text && !(strchr(".;", *end) != NULL && end[1] == ' '))
        end--;
    return end != NULL && end > text ? g_strndup(text, (gsize)(end - text)) : g_strdup(text);
}

/* Copies the cells. A long reason, or a long text that repeats, moves into `notes`. A short "outcome: " stays. */
static GPtrArray *cells_shorten(const struct page_table *table, GString *notes)
{
    enum { LONG_TEXT = 80, OUTCOME_MAX = 20 };
    GPtrArray *cells = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) moved = g_ptr_array_new();
    for (guint i = 0; i < table->cells->len; i++) {
        const char *text = table->cells->pdata[i], *colon = g_strstr_len(text, OUTCOME_MAX, ": ");
        bool is_long = table->aligns->str[i % table->aligns->len] == 't' && strlen(text) > LONG_TEXT;
        guint copies = 0, number = moved->len;
        for (guint other = 0; is_long && other < table->cells->len; other++)
            copies += g_str_equal(text, table->cells->pdata[other]);
        bool moves = copies > 1 || (is_long && colon != NULL);
        if (moves && !g_ptr_array_find_with_equal_func(moved, text, g_str_equal, &number)) {
            g_autofree char *note = advice_remove(colon != NULL ? colon + 2 : text);
            g_ptr_array_add(moved, table->cells->pdata[i]);
            g_string_append_printf(notes, " Note %u: %s%s", number + 1, note, g_str_has_suffix(note, ".") ? "" : ".");
        }
        g_ptr_array_add(cells, !moves ? advice_remove(text)
                               : colon != NULL
                                   ? g_strdup_printf("%.*s (note %u)", (int)(colon - text), text, number + 1)
                                   : g_strdup_printf("see note %u", number + 1));
    }
    return cells;
}

/* "Study: NAME; 8 runs of each variant." A table is printed without its report. The caller frees the text. */
static char *study_words(const struct report *report, const struct page_block *table)
{
    bool runs = report->runs != NULL && !table->counts_runs;
    const char *joint = g_str_has_suffix(report->title, "?") ? " " : "; ";
    return g_strdup_printf("Study: %s%s%s.", report->title, runs ? joint : "", runs ? report->runs : "");
}

/* The \label "tab:STUDY:FIRST-WORDS-OF-CAPTION:HASH". It stays if other tables come or go. The hash of the heads tells
 * apart the tables of two files that have the same caption. The caller frees it. */
static char *label_make(const GString *out, const struct page_table *table, const char *title, const char *caption)
{
    enum { WORDS = 7 };
    g_autoptr(GString) stem = g_string_new("tab");
    for (const char *const *text = (const char *[]){title, caption, NULL}; *text != NULL; text++) {
        g_autofree char *lower = g_ascii_strdown(*text, (gssize)strcspn(*text, ".,:("));
        g_auto(GStrv) words = g_strsplit(g_strcanon(lower, G_CSET_a_2_z G_CSET_DIGITS, ' '), " ", -1);
        for (guint i = 0, taken = 0; words[i] != NULL && taken < WORDS; i++)
            if (*words[i] != '\0' && !g_str_equal(words[i], "the"))
                g_string_append_printf(stem, "%c%s", taken++ == 0 ? ':' : '-', words[i]);
    }
    guint hash = 0;
    for (guint column = 0; column < table->aligns->len; column++)
        hash = 31 * hash + g_str_hash(table->cells->pdata[column]);
    g_string_append_printf(stem, ":%04x", hash % 65521);
    char *label = g_strdup_printf("\\label{%s}\n", stem->str);
    for (guint number = 2; strstr(out->str, label) != NULL; number++) {
        g_free(label);
        label = g_strdup_printf("\\label{%s:%u}\n", stem->str, number);
    }
    return label;
}

/* The columns share the width of the line, so a table fits each layout. */
static void float_write(GString *out, const struct page_table *table, guint first, const char *caption,
                        const char *note, const char *title)
{
    g_autofree guint *widths = g_new0(guint, table->aligns->len);
    guint sum = widths_measure(table, widths), end = MIN(page_table_rows(table), first + ROWS_OF_A_FLOAT);
    const char *environment = sum > COLUMN_WIDTH ? "table*" : "table";
    g_string_append_printf(out, "\n\\begin{%s}[tp]\\centering\\%s\\tabcolsep=3pt\\def\\arraystretch{1.2}\n",
                           environment, sum > PAGE_WIDTH ? "scriptsize" : "footnotesize");
    text_write(out, "\\caption{", caption, first > 1 ? " (Continued.)}\n" : "}\n");
    g_autofree char *label = label_make(out, table, title, caption);
    g_string_append_printf(out, "%s\\smallskip\\begin{tabular}{", label);
    for (gsize column = 0; column < table->aligns->len; column++)
        g_string_append_printf(out, "p{\\dimexpr\\linewidth*%u/%u-2\\tabcolsep}", widths[column], sum + 1);
    g_string_append(out, "}\n\\toprule\n");
    if (table_has_head(table)) {
        row_write(out, table, 0);
        g_string_append(out, "\\midrule\n");
    }
    for (guint row = first; row < end; row++)
        row_write(out, table, row);
    g_string_append(out, "\\bottomrule\n\\end{tabular}\n");
    if (end == page_table_rows(table) && table->omitted > 0)
        g_string_append_printf(out, "\\par\\smallskip %" G_GUINT64_FORMAT " more rows are left out.\n",
                               table->omitted / table->aligns->len);
    if (end == page_table_rows(table) && *note != '\0')
        text_write(out, "\\par\\smallskip\\raggedright ", note, "\n");
    g_string_append_printf(out, "\\end{%s}\n", environment);
}

static bool has_intervals(const GArray *scorecards)
{
    return scorecards != NULL && scorecards->len > 0 &&
           g_array_index(scorecards, struct scorecard_column, 0).card.runs > 1;
}

static void report_write(GString *out, const struct report *report)
{
    text_write(out, "\n% ", report->title, "\n");
    g_autofree char *origin = g_strjoin(" · ", report->origin, report->stamp, NULL);
    text_write(out, "% ", origin, "\n");
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        const struct page_block *next = i + 1 < report->blocks->len ? report->blocks->pdata[i + 1] : NULL;
        if (block->kind != BLOCK_TABLE)
            continue;
        g_autoptr(GString) notes = g_string_new(next != NULL && next->kind == BLOCK_NOTE ? next->text : NULL);
        g_autoptr(GPtrArray) cells = cells_shorten(&block->table, notes);
        if (block->table.scorecards != NULL && scorecard_shows(block->table.scorecards, SCORE_FRAMES))
            g_string_prepend(notes, FRAMES_DEFINITION " ");
        if (has_intervals(block->table.scorecards))
            g_string_prepend(
                notes, "Means (medians for latencies), with their 95 % confidence interval after ± or in brackets. ");
        for (guint at = 0; at < report->blocks->len && block->table.scorecards != NULL; at++) {
            const struct page_block *note = report->blocks->pdata[at];
            g_autofree char *text = g_strcmp0(note->label, "note") == 0 ? advice_remove(note->text) : NULL;
            if (text != NULL && !note->detail)
                g_string_append_printf(notes, " %s", text);
        }
        g_autofree char *study = study_words(report, block);
        bool lacks_title = block->table.scorecards != NULL && !g_str_has_prefix(block->text, SCORECARD_CAPTION);
        g_autofree char *caption = g_strconcat(lacks_title ? "Loss, availability and latency. " : "", block->text,
                                               g_str_has_suffix(block->text, ".") ? " " : ". ", study, NULL);
        struct page_table table = block->table;
        table.cells = cells;
        for (guint first = 1; first < page_table_rows(&table); first += ROWS_OF_A_FLOAT)
            float_write(out, &table, first, caption, notes->str, report->title);
    }
}

bool page_latex(GString *out, const GPtrArray *reports)
{
    g_string_append(out, preamble);
    for (guint i = 0; i < reports->len; i++)
        report_write(out, reports->pdata[i]);
    g_string_append(out, "\n\\crashqend\n");
    return true;
}
