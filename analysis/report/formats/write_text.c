/* Renders a report (page.h) as plain text. Commands print their results to the terminal with it, in this order:
 *
 *   title and origin
 *   the verdict, a line for each reason
 *   the conclusion, a line for each statement
 *   texts, code and tables of the sections that are no details, or with --verbose of all
 *   the lines with a label:  next     crashq trace ...
 *
 * Only a terminal gets colours and wrapped prose, so grep finds each statement whole. Commands are never wrapped.
 */
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "analysis/report/formats/matrix_text.h"
#include "analysis/report/page.h"
#include "sim/scenario/yaml/text_file.h"

enum { TABLE_WIDTH = 100, VERBOSE_TABLE_WIDTH = 150, WRAPPED_WIDTH_MIN = 24, LABEL_WIDTH = 8, GAP = 2 };
enum { COLUMNS_TOGETHER = 5, TOGETHER_WIDTH_MIN = 88 }; /* a scorecard of four variants stays one table */

struct screen {
    gsize columns; /* 0: it is no terminal */
    bool colours;
};

static void spaces_write(GString *out, gsize count)
{
    g_string_append_printf(out, "%*s", (int)count, "");
}

static void line_end(GString *out)
{
    while (out->len > 0 && out->str[out->len - 1] == ' ')
        g_string_truncate(out, out->len - 1);
    g_string_append_c(out, '\n');
}

static void paragraph_begin(GString *out)
{
    if (out->len > 0 && !g_str_has_suffix(out->str, "\n\n"))
        g_string_append_c(out, '\n');
}

/* A number stays with the word after it, which is its unit. */
static gsize word_length(const char *text)
{
    gsize length = strcspn(text, " ");
    if (length > 0 && text[length] == ' ' && g_ascii_isdigit(text[0]) && g_ascii_isdigit(text[length - 1]))
        length += 1 + strcspn(text + length + 1, " ");
    return length;
}

/* Ends a line that has `indent` columns so far. Words beyond the screen continue below the start of the text. */
static void wrapped_write(GString *out, const char *text, gsize indent, struct screen screen)
{
    bool wraps = screen.columns >= indent + WRAPPED_WIDTH_MIN;
    for (gsize column = indent; *text != '\0'; text += *text == ' ') {
        g_autofree char *word = g_strndup(text, word_length(text));
        if (wraps && column > indent && column + text_width(word) > screen.columns) {
            line_end(out);
            spaces_write(out, indent);
            column = indent;
        }
        g_string_append_printf(out, "%s ", word);
        column += text_width(word) + 1;
        text += strlen(word);
    }
    line_end(out);
}

static void line_write(GString *out, const char *text, gsize indent, struct screen screen)
{
    g_autofree char *shown = text_escaped(text, "");
    wrapped_write(out, shown, indent, screen);
}

static void lines_write(GString *out, const char *text, struct screen screen)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    for (char **line = lines; *line != NULL; line++)
        line_write(out, *line, 0, screen);
}

static void code_write(GString *out, const char *text)
{
    g_autofree char *shown = g_strchomp(text_escaped(text, "\n"));
    g_auto(GStrv) lines = g_strsplit(shown, "\n", -1);
    for (guint i = 0; lines[i] != NULL; i++) {
        spaces_write(out, GAP);
        line_end(g_string_append(out, lines[i]));
    }
}

/* ---- tables ---- */

struct column {
    char align;
    GStrv cells; /* the head first */
    gsize gap, width;
    bool folded; /* see intervals_fold(): its cells lack their padding */
};

static void column_clear(void *column)
{
    g_strfreev(((struct column *)column)->cells);
}

/* A cell's second line follows in brackets. In a column of numbers, the values end below each other. */
static struct column column_new(const struct page_table *table, gsize index)
{
    guint rows = page_table_rows(table);
    struct column column = {.align = table->aligns->str[index], .cells = g_new0(char *, rows + 1)};
    column.gap = index == 0 && table->flush ? 0 : GAP;
    g_auto(GStrv) values = g_new0(char *, rows + 1), remarks = g_new0(char *, rows + 1);
    gsize values_width = 0;
    for (guint row = 0; row < rows; row++) {
        values[row] = text_escaped(table->cells->pdata[row * table->aligns->len + index], "\n");
        char *second = strchr(values[row], '\n');
        if (second != NULL)
            *second++ = '\0';
        remarks[row] = second != NULL ? g_strdup_printf(" (%s)", g_strdelimit(second, "\n", ' ')) : g_strdup("");
        values_width = MAX(values_width, text_width(values[row]));
    }
    for (guint row = 0; row < rows; row++) {
        int before = column.align == 'n' ? (int)(values_width - text_width(values[row])) : 0;
        column.cells[row] = g_strdup_printf("%*s%s%s", before, "", values[row], remarks[row]);
        column.width = MAX(column.width, text_width(column.cells[row]));
    }
    return column;
}

static void cell_write(GString *out, const struct column *column, guint row)
{
    spaces_write(out, column->gap);
    gsize spare = column->width - text_width(column->cells[row]);
    spaces_write(out, column->folded ? spare : 0);
    g_string_append(out, column->cells[row]);
    spaces_write(out, column->folded ? 0 : spare);
}

/* A long list of names and numbers continues to the right, without its head. */
static void folded_write(GString *out, const struct column *columns, guint rows, gsize room)
{
    gsize across = MAX(room / (columns[0].width + columns[1].width + 3 * (gsize)GAP), 1);
    for (guint row = 1; row < rows; row++) {
        cell_write(out, &columns[0], row);
        cell_write(out, &columns[1], row);
        spaces_write(out, GAP);
        if (row % MIN(across, 4) == 0 || row + 1 == rows)
            line_end(out);
    }
}

/* A head without words is left out. */
static guint first_row(const struct column *columns, guint count)
{
    for (guint i = 0; i < count; i++)
        if (columns[i].cells[0][strspn(columns[i].cells[0], " ")] != '\0')
            return 0;
    return 1;
}

/* A text in the last column wraps. */
static void prose_rows_write(GString *out, const struct column *columns, guint count, guint rows, struct screen screen)
{
    for (guint row = first_row(columns, count); row < rows; row++) {
        gsize indent = columns[count - 1].gap;
        for (guint i = 0; i + 1 < count; i++) {
            cell_write(out, &columns[i], row);
            indent += columns[i].gap + columns[i].width;
        }
        spaces_write(out, columns[count - 1].gap);
        wrapped_write(out, columns[count - 1].cells[row], indent, screen);
    }
}

/* Columns of numbers that do not fit follow below, again after the columns that name the rows. */
static void columns_write(GString *out, const struct column *columns, guint count, guint rows, gsize room)
{
    guint keys = 0, top = first_row(columns, count);
    gsize keys_width = 0;
    for (; keys < count && columns[keys].align != 'n'; keys++)
        keys_width += columns[keys].gap + columns[keys].width;
    guint first = keys, end = keys;
    do {
        gsize width = keys_width;
        for (; end < count; end++) {
            width += columns[end].gap + columns[end].width;
            if (end > first && columns[end].align == 'n' && width > room)
                break;
        }
        g_string_append(out, first > keys ? "\n" : "");
        for (guint row = top; row < rows; row++) {
            for (guint i = 0; i < end; i++)
                if (i < keys || i >= first)
                    cell_write(out, &columns[i], row);
            line_end(out);
        }
        first = end;
    } while (first < count);
}

static bool column_has_text(const struct page_table *table, gsize index)
{
    for (guint row = 1; row < page_table_rows(table); row++)
        if (*(const char *)table->cells->pdata[row * table->aligns->len + index] != '\0')
            return true;
    return false;
}

static gsize columns_width(const GArray *list)
{
    gsize width = 0;
    for (guint i = 0; i < list->len; i++)
        width += g_array_index(list, struct column, i).gap + g_array_index(list, struct column, i).width;
    return width;
}

/* Narrower gaps are easier to read than a second table. */
static void gaps_narrow(GArray *list, gsize room)
{
    gsize width = columns_width(list);
    for (guint i = 0; width > room && width <= room + list->len + 1 && i < list->len; i++)
        g_array_index(list, struct column, i).gap = i > 0;
}

/* So is a second line for the intervals in brackets. Returns the new number of rows. */
static guint intervals_fold(GArray *list, guint rows)
{
    struct column *columns = (struct column *)(void *)list->data;
    g_autofree bool *folds = g_new0(bool, rows);
    for (guint i = 1; i < list->len; i++)
        for (guint row = 1; row < rows; row++)
            folds[row] |= strstr(columns[i].cells[row], " (") != NULL;
    guint count = 0;
    for (guint i = 0; i < list->len; i++) {
        g_auto(GStrv) whole = columns[i].cells;
        columns[i].cells = g_new0(char *, 2 * rows + 1);
        columns[i].width = count = 0;
        columns[i].folded = i > 0;
        for (guint row = 0; row < rows; row++) {
            const char *cell = g_strchug(whole[row]), *interval = i > 0 && folds[row] ? strstr(cell, " (") : NULL;
            columns[i].cells[count++] = g_strndup(cell, interval != NULL ? (gsize)(interval - cell) : strlen(cell));
            if (folds[row])
                columns[i].cells[count++] = g_strdup(interval != NULL ? interval + 1 : "");
        }
        for (guint row = 0; row < count; row++)
            columns[i].width = MAX(columns[i].width, text_width(columns[i].cells[row]));
    }
    return count;
}

/* The cells without the minor rows, unless that would save no line. The array borrows them. */
static GPtrArray *major_cells(const struct page_table *table, bool verbose)
{
    guint64 minor = verbose || (table->minor_rows & (table->minor_rows - 1)) == 0 ? 0 : table->minor_rows;
    GPtrArray *cells = g_ptr_array_new();
    for (guint i = 0; i < table->cells->len; i++) {
        gsize row = i / table->aligns->len;
        if (row >= 64 || (minor >> row & 1) == 0)
            g_ptr_array_add(cells, table->cells->pdata[i]);
    }
    return cells;
}

static void table_write(GString *out, const struct page_block *block, bool verbose, gsize room, struct screen screen)
{
    g_autoptr(GPtrArray) cells = major_cells(&block->table, verbose);
    struct page_table shown = block->table, *table = &shown;
    shown.cells = cells;
    guint rows = page_table_rows(table);
    if (rows < 2 || table->aligns->len == 0)
        return;
    g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct column));
    g_array_set_clear_func(list, column_clear);
    for (gsize i = 0; i < table->aligns->len; i++)
        if (table->aligns->str[i] != 'd' && column_has_text(table, i))
            g_array_append_vals(list, (struct column[]){column_new(table, i)}, 1);
    const struct column *columns = (const struct column *)(void *)list->data;
    paragraph_begin(out);
    if (*block->text != '\0' && !block_is_matrix(block)) /* its head says the same */
        line_write(out, block->text, 0, screen);
    if (table->scorecards != NULL && list->len > 2 && list->len <= COLUMNS_TOGETHER && room >= TOGETHER_WIDTH_MIN) {
        rows = columns_width(list) > room + list->len + 1 ? intervals_fold(list, rows) : rows;
        gaps_narrow(list, room);
    }
    if (block_is_matrix(block))
        matrix_text_write(out, table, (struct matrix_screen){screen.columns, screen.colours, verbose});
    else if (table->folds && list->len == 2)
        folded_write(out, columns, rows, room);
    else if (list->len > 0 && columns[list->len - 1].align != 'n')
        prose_rows_write(out, columns, list->len, rows, screen);
    else
        columns_write(out, columns, list->len, rows, room);
    if (cells->len < block->table.cells->len)
        g_string_append_printf(out, "  and %u rows that are the same for all (see --verbose)\n",
                               page_table_rows(&block->table) - page_table_rows(table));
    if (table->omitted > 0)
        g_string_append_printf(out, "  and %" G_GUINT64_FORMAT " more\n", table->omitted / table->aligns->len);
    paragraph_begin(out);
}

/* ---- reports ---- */

static void title_write(GString *out, const struct report *report, struct screen screen)
{
    const char *const parts[] = {report->title, report->origin, report->verbose ? report->stamp : NULL};
    g_autoptr(GString) line = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++)
        if (parts[i] != NULL)
            g_string_append_printf(line, "%s%s", line->len > 0 ? " · " : "", parts[i]);
    if (line->len > 0)
        line_write(out, line->str, 0, screen);
}

static void verdict_write(GString *out, const struct report *report, struct screen screen)
{
    const struct outcome_row *verdict = report_verdict(report);
    g_autoptr(GPtrArray) reasons = report_reasons(report);
    for (guint i = 0; i < reasons->len; i++) {
        if (screen.colours)
            g_string_append_printf(out, "\033[1;%dm%s\033[0m", verdict->colour, verdict->shown);
        else
            g_string_append(out, verdict->shown);
        spaces_write(out, GAP);
        line_write(out, reasons->pdata[i], strlen(verdict->shown) + GAP, screen);
    }
}

static void labelled_write(GString *out, const GPtrArray *shown, struct screen screen)
{
    gsize width = LABEL_WIDTH;
    for (guint i = 0; i < shown->len; i++) {
        const struct page_block *block = shown->pdata[i];
        width = MAX(width, block->label != NULL ? strlen(block->label) : 0);
    }
    for (guint i = 0; i < shown->len; i++) {
        const struct page_block *block = shown->pdata[i];
        if (block->label == NULL || block_is_reason(block))
            continue;
        g_string_append_printf(out, "%-*s ", (int)width, block->label);
        line_write(out, block->text, width + 1, block->kind == BLOCK_CODE ? (struct screen){0} : screen);
    }
}

/* The conclusion first. No heading hides a statement, a labelled line or the scorecard. */
static GPtrArray *blocks_shown(const struct report *report)
{
    GPtrArray *shown = g_ptr_array_new();
    guint answers = 0;
    bool hidden = false;
    for (guint i = 0; i < report->blocks->len; i++) {
        struct page_block *block = report->blocks->pdata[i];
        bool left_out = block->page_only || (block->detail && !report->verbose);
        if (block->kind == BLOCK_SECTION || block->kind == BLOCK_FOLDED)
            hidden = left_out || block->kind == BLOCK_FOLDED;
        if (!left_out && block->kind == BLOCK_ANSWER && block->label == NULL)
            g_ptr_array_insert(shown, (gint)answers++, block);
        else if (!left_out && (!hidden || block->label != NULL || block_is_scorecard(block)))
            g_ptr_array_add(shown, block);
    }
    return shown;
}

static void report_write(GString *out, const struct report *report, struct screen screen)
{
    gsize room = screen.columns > 0 ? screen.columns : report->verbose ? VERBOSE_TABLE_WIDTH : TABLE_WIDTH;
    g_autoptr(GPtrArray) shown = blocks_shown(report);
    bool begins = true; /* a paragraph */
    paragraph_begin(out);
    if (!report->continues)
        title_write(out, report, screen);
    if (!report->verdict_shown)
        verdict_write(out, report, screen);
    for (guint i = 0; i < shown->len; i++) {
        const struct page_block *block = shown->pdata[i];
        if (block->label != NULL)
            continue;
        if (begins || block->kind == BLOCK_TEXT)
            paragraph_begin(out);
        begins = false;
        bool is_legend = block->kind == BLOCK_NOTE && i > 0 && block_is_matrix(shown->pdata[i - 1]);
        if (is_legend)
            lines_write(out, block->text, screen);
        else if (block->kind == BLOCK_ANSWER || block->kind == BLOCK_TEXT)
            line_write(out, block->text, 0, screen);
        else if (block->kind == BLOCK_CODE)
            code_write(out, block->text);
        else if (block->kind == BLOCK_TABLE)
            table_write(out, block, report->verbose, room, screen);
    }
    paragraph_begin(out);
    labelled_write(out, shown, screen);
    if (g_str_has_suffix(out->str, "\n\n"))
        g_string_truncate(out, out->len - 1);
}

bool page_text(GString *out, const GPtrArray *reports)
{
    for (guint i = 0; i < reports->len; i++)
        report_write(out, reports->pdata[i], (struct screen){0});
    return true;
}

static struct screen screen_of_stdout(void)
{
    struct winsize size = {0};
    const char *refusal = g_getenv("NO_COLOR");
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0)
        return (struct screen){0};
    bool plain = (refusal != NULL && *refusal != '\0') || g_strcmp0(g_getenv("TERM"), "dumb") == 0;
    return (struct screen){.columns = size.ws_col, .colours = !plain};
}

void report_print(struct report *report)
{
    g_autoptr(GString) text = g_string_new(NULL);
    report_write(text, report, screen_of_stdout());
    printf("%s%s", report->continues ? "\n" : "", text->str);
    fflush(stdout);
    report_free(report);
}

void report_print_verdict(struct report *report)
{
    g_autoptr(GString) text = g_string_new(NULL);
    title_write(text, report, screen_of_stdout());
    verdict_write(text, report, screen_of_stdout());
    printf("%s", text->str);
    fflush(stdout);
    report_free(report);
}

static GString *provisional_text(struct report *report, struct screen screen)
{
    GString *text = g_string_new(NULL);
    g_autofree char *warning =
        g_strdup_printf("PROVISIONAL after %s: it can miss a loss. Ctrl-C keeps it.", report->runs);
    line_write(text, warning, 0, screen);
    const struct page_block *cells = NULL; /* room is short, so the other tables wait */
    for (guint i = 0; i < report->blocks->len; i++)
        if (block_is_matrix(report->blocks->pdata[i]))
            cells = report->blocks->pdata[i];
    if (cells != NULL)
        matrix_text_write(text, &cells->table, (struct matrix_screen){screen.columns, screen.colours, false});
    return text;
}

/* A line that has scrolled off the screen, or that the terminal has wrapped, could not be erased. */
guint report_print_provisional(struct report *report)
{
    struct winsize size = {0};
    ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
    g_autoptr(GString) text = provisional_text(report, screen_of_stdout());
    g_auto(GStrv) lines = g_strsplit(g_strchomp(text->str), "\n", -1);
    guint all = g_strv_length(lines), count = size.ws_row > 2 ? MIN(all, size.ws_row - 2U) : all;
    printf("\033[?7l");
    for (guint i = 0; i < count; i++)
        printf("%s\n", i + 1 == count && count < all ? "... The rest needs a larger window, or Ctrl-C." : lines[i]);
    printf("\033[?7h");
    fflush(stdout);
    report_free(report);
    return count;
}

void report_erase(guint lines)
{
    if (lines > 0)
        printf("\r\033[%uA\033[J", lines);
}

bool report_has_terminal(void)
{
    return isatty(STDOUT_FILENO) != 0;
}
