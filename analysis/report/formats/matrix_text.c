/* See matrix_text.h. The table has the names of its rows, then the variants, and then perhaps a column of prose, which
 * wraps. If the variants do not fit the screen, the rest follow in a further table. */
#include "analysis/report/formats/matrix_text.h"

#include "analysis/result/comparison/matrix.h"
#include "sim/scenario/yaml/text_file.h"

enum { DEFAULT_COLUMNS = 100, GAP = 2, PROSE_WIDTH_MIN = 24, HEAD_LINES = 3, HEAD_WIDTH_MAX = 32 };

gsize text_width(const char *text)
{
    gsize width = 0;
    for (const char *at = text; *at != '\0'; at = g_utf8_next_char(at)) {
        gunichar letter = g_utf8_get_char(at);
        if (!g_unichar_iszerowidth(letter))
            width += g_unichar_iswide(letter) ? 2 : 1;
    }
    return width;
}

struct layout {
    const struct page_table *table;
    struct matrix_screen screen;
    guint count, names, variants_end; /* the columns, those with names, and the one after the last variant */
    GPtrArray *lines;                 /* GStrv: the text of each column in a line, for the head and then for each row */
    gsize *ends;                      /* by column: where it ends on the screen */
    guint first, end;                 /* the variants of the part that is being written */
};

/* The first line of a cell, and then the rest, which can be "". */
static GStrv cell_parts(const struct layout *layout, guint row, guint column)
{
    g_autofree char *shown = text_escaped(layout->table->cells->pdata[row * layout->count + column], "\n");
    GStrv parts = g_new0(char *, 3);
    gsize length = strcspn(shown, "\n");
    parts[0] = g_strndup(shown, length);
    parts[1] = g_strstrip(g_strdelimit(g_strdup(shown + length), "\n", ' '));
    return parts;
}

static bool is_variant(const struct layout *layout, guint column)
{
    return column >= layout->names && column < layout->variants_end;
}

static bool is_failure(const char *verdict)
{
    return g_str_has_prefix(verdict, outcome_rows[OUTCOME_FAILED].shown);
}

/* ---- the texts ---- */

/* The length of the upper line of a head. A variant's name breaks after its last hyphen, because its cells are much
 * narrower, and a long head of names at a space. */
static gsize head_break(const char *head, bool of_variant)
{
    if (!of_variant && strlen(head) <= HEAD_WIDTH_MAX)
        return 0;
    const char *last = of_variant ? strrchr(head, '-') : g_strrstr_len(head, HEAD_WIDTH_MAX, " ");
    return last != NULL ? (gsize)(last + 1 - head) : 0;
}

static void head_fill(const struct layout *layout, guint column)
{
    g_auto(GStrv) parts = cell_parts(layout, 0, column);
    GStrv *lines = (GStrv *)layout->lines->pdata;
    bool has_two_lines = !is_variant(layout, column) && *parts[1] != '\0';
    gsize upper = has_two_lines ? strlen(parts[0]) : head_break(parts[0], is_variant(layout, column));
    lines[0][column] = g_strndup(parts[0], upper);
    lines[1][column] = g_strdup(has_two_lines ? parts[1] : parts[0] + upper);
    lines[2][column] = g_strdup(has_two_lines ? "" : parts[1]);
}

/* A verdict follows the number of its cell, without the reason of a failure. */
static char *cell_text(const struct layout *layout, guint row, guint column)
{
    g_auto(GStrv) parts = cell_parts(layout, row, column);
    if (!is_variant(layout, column) || *parts[1] == '\0')
        return g_strdup(parts[0]);
    return g_strconcat(parts[0], " ", is_failure(parts[1]) ? outcome_rows[OUTCOME_FAILED].shown : parts[1], NULL);
}

static void lines_fill(const struct layout *layout)
{
    guint rows = page_table_rows(layout->table);
    for (guint line = 0; line < HEAD_LINES + rows - 1; line++)
        g_ptr_array_add(layout->lines, g_new0(char *, layout->count + 1));
    for (guint column = 0; column < layout->count; column++) {
        head_fill(layout, column);
        for (guint row = 1; row < rows; row++)
            ((GStrv)layout->lines->pdata[HEAD_LINES + row - 1])[column] = cell_text(layout, row, column);
    }
}

static const char *text_at(const struct layout *layout, guint line, guint column)
{
    return ((GStrv)layout->lines->pdata[line])[column];
}

/* ---- the widths ---- */

/* The last column of names shares its room with the first variant, so one long name does not widen the table. */
static void ends_find(struct layout *layout)
{
    gsize start = 0;
    for (guint column = 0; column + 1 < layout->names; column++) {
        gsize width = 0;
        for (guint line = 0; line < layout->lines->len; line++)
            width = MAX(width, text_width(text_at(layout, line, column)));
        start = layout->ends[column] = start + width + GAP;
    }
    for (layout->end = layout->first; layout->end < layout->variants_end; layout->end++) {
        gsize width = 0;
        for (guint line = 0; line < layout->lines->len; line++) {
            gsize name = layout->end == layout->first ? text_width(text_at(layout, line, layout->names - 1)) : 0;
            width = MAX(width, name + GAP + text_width(text_at(layout, line, layout->end)));
        }
        if (layout->end > layout->first && start + width > layout->screen.columns)
            return;
        start = layout->ends[layout->end] = start + width;
    }
}

/* ---- the lines ---- */

/* Its SGR code, or NULL. */
static const char *cell_colour(const struct layout *layout, guint line, guint column)
{
    static const char *const colours[SHADES] = {
        [SHADE_UNDER_10S] = "33", [SHADE_UNDER_1MIN] = "1;33", [SHADE_LONGER] = "1;35", [SHADE_HARM] = "1;31",
        [SHADE_UNSURE] = "2",     [SHADE_PASS] = "32",         [SHADE_FAIL] = "1;31"};
    if (!layout->screen.colours || line < HEAD_LINES)
        return NULL;
    const GString *tones = layout->table->tones;
    gsize cell = (gsize)(line - HEAD_LINES + 1) * layout->count + column;
    return cell < tones->len && tones->str[cell] != TONE_NONE ? colours[tones->str[cell] - TONE_SHADES] : NULL;
}

static void line_end(GString *out)
{
    while (out->len > 0 && out->str[out->len - 1] == ' ')
        g_string_truncate(out, out->len - 1);
    g_string_append_c(out, '\n');
}

/* Continues a line that has `used` columns. If the screen leaves too little room there, the text goes below. */
static void prose_write(GString *out, const struct layout *layout, const char *text, gsize used)
{
    gsize indent = used + GAP + PROSE_WIDTH_MIN <= layout->screen.columns ? used + GAP : 2 * GAP;
    g_auto(GStrv) words = g_regex_split_simple("(?<!:) ", text, 0, 0); /* a key stays with its value */
    for (char **word = words; *word != NULL && **word != '\0'; word++) {
        bool begins = word == words;
        if (begins ? indent < used : used + 1 + text_width(*word) > layout->screen.columns) {
            line_end(out);
            used = 0;
        }
        gsize start = used < indent ? indent : used + 1;
        g_string_append_printf(out, "%*s%s", (int)(start - used), "", *word);
        used = start + text_width(*word);
    }
}

static void line_write(GString *out, const struct layout *layout, guint line)
{
    gsize used = 0, before = out->len;
    for (guint column = 0; column < layout->names; column++) {
        const char *text = text_at(layout, line, column);
        gsize end = column + 1 < layout->names ? layout->ends[column] : used + text_width(text);
        g_string_append_printf(out, "%s%*s", text, (int)(end - used - text_width(text)), "");
        used = end;
    }
    for (guint column = layout->first; column < layout->end; column++) {
        const char *text = text_at(layout, line, column), *colour = cell_colour(layout, line, column);
        g_string_append_printf(out, "%*s", (int)(layout->ends[column] - used - text_width(text)), "");
        if (colour != NULL)
            g_string_append_printf(out, "\033[%sm%s\033[0m", colour, text);
        else
            g_string_append(out, text);
        used = layout->ends[column];
    }
    bool prose_fits = used + GAP + PROSE_WIDTH_MIN <= layout->screen.columns;
    if (layout->end == layout->variants_end && layout->end < layout->count && (line >= HEAD_LINES || prose_fits))
        prose_write(out, layout, text_at(layout, line, layout->end), used);
    if (strspn(out->str + before, " ") == out->len - before)
        g_string_truncate(out, before);
    else
        line_end(out);
}

static void remarks_write(GString *out, const struct layout *layout, guint row)
{
    g_auto(GStrv) name = cell_parts(layout, row, layout->names - 1);
    if (*name[1] != '\0')
        g_string_append_printf(out, "  %s\n", name[1]);
    for (guint column = layout->first; column < layout->end; column++) {
        g_auto(GStrv) cell = cell_parts(layout, row, column), head = cell_parts(layout, 0, column);
        if (is_failure(cell[1]))
            g_string_append_printf(out, "  %s: %s\n", head[0], cell[1]);
    }
}

void matrix_text_write(GString *out, const struct page_table *table, struct matrix_screen screen)
{
    g_autoptr(GPtrArray) lines = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    g_autofree gsize *ends = g_new0(gsize, table->aligns->len);
    guint names = (guint)strspn(table->aligns->str, "k"), variants = (guint)strspn(table->aligns->str + names, "n");
    struct layout layout = {table, screen, (guint)table->aligns->len, names, names + variants, lines, ends, names, 0};
    if (screen.columns == 0)
        layout.screen.columns = DEFAULT_COLUMNS;
    lines_fill(&layout);
    for (; layout.first < layout.variants_end; layout.first = layout.end) {
        ends_find(&layout);
        g_string_append(out, layout.first > names ? "\n" : "");
        for (guint line = 0; line < lines->len; line++) {
            line_write(out, &layout, line);
            if (screen.verbose && line >= HEAD_LINES)
                remarks_write(out, &layout, line - HEAD_LINES + 1);
        }
    }
}
