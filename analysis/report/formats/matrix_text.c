/* See matrix_text.h. A verdict wraps below the numbers of its cell. If the variants do not fit the screen even with
 * narrow bars, the rest follow in a further table. */
#include "analysis/report/formats/matrix_text.h"

#include "analysis/result/comparison/matrix.h"
#include "sim/scenario/yaml/text_file.h"

enum { DEFAULT_COLUMNS = 120, NAME_WIDTH_MAX = 32 };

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

struct group { /* the columns of one variant */
    gsize numbers[MATRIX_SHOWN], width;
};

struct layout {
    const struct page_table *table;
    struct matrix_screen screen;
    guint count;          /* of the table's columns */
    struct group *groups; /* by column. The first one has the names of the rows */
    const char *bar;
    guint first, end; /* the columns of the part that is being written */
};

/* The first line of a cell, and then the rest if there is any. */
static GStrv cell_lines(const struct layout *layout, guint row, guint column)
{
    g_autofree char *shown = text_escaped(layout->table->cells->pdata[row * layout->count + column], "\n");
    GStrv lines = g_new0(char *, 3);
    gsize length = strcspn(shown, "\n");
    lines[0] = g_strndup(shown, length);
    if (shown[length] != '\0')
        lines[1] = g_strstrip(g_strdelimit(g_strdup(shown + length), "\n", ' '));
    return lines;
}

static bool is_head(const struct layout *layout, guint row)
{
    return row == 0 || row == layout->table->second_head;
}

/* NULL: the line is a single text. */
static GStrv numbers_of(const struct layout *layout, guint row, const char *line)
{
    g_auto(GStrv) numbers = g_strsplit(line, MATRIX_JOINT, -1);
    return !is_head(layout, row) && g_strv_length(numbers) == MATRIX_SHOWN ? g_steal_pointer(&numbers) : NULL;
}

static struct group group_of(const struct layout *layout, guint column)
{
    struct group group = {0};
    gsize head_width = 0;
    for (guint row = 0; row < page_table_rows(layout->table); row++) {
        g_auto(GStrv) lines = cell_lines(layout, row, column), numbers = numbers_of(layout, row, lines[0]);
        if (is_head(layout, row) || (column == 0 && text_width(lines[0]) <= NAME_WIDTH_MAX))
            head_width = MAX(head_width, text_width(lines[0]));
        for (size_t i = 0; column > 0 && numbers != NULL && i < MATRIX_SHOWN; i++)
            group.numbers[i] = MAX(group.numbers[i], text_width(numbers[i]));
    }
    for (size_t i = 0; column > 0 && i < MATRIX_SHOWN; i++)
        group.width += group.numbers[i] + (i > 0);
    if (head_width > group.width) {
        group.numbers[0] += head_width - group.width;
        group.width = head_width;
    }
    return group;
}

/* ---- a cell ---- */

static void wrapped_add(GPtrArray *lines, const char *text, gsize width)
{
    g_auto(GStrv) words = g_regex_split_simple("(?<![<>]) (?![<>])", text, 0, 0); /* "43s > 15s" stays whole */
    g_autoptr(GString) line = g_string_new(NULL);
    for (char **word = words; *word != NULL; word++) {
        if (line->len > 0 && text_width(line->str) + 1 + text_width(*word) > width) {
            g_ptr_array_add(lines, g_strdup(line->str));
            g_string_truncate(line, 0);
        }
        g_string_append_printf(line, "%s%s", line->len > 0 ? " " : "", *word);
    }
    g_ptr_array_add(lines, g_strdup(line->str));
}

static int spare(const char *text, gsize width)
{
    return (int)(MAX(width, text_width(text)) - text_width(text));
}

/* The lines of a variant's cell. */
static GPtrArray *cell_layout(const struct layout *layout, guint row, guint column)
{
    const struct group *group = &layout->groups[column];
    GPtrArray *shown = g_ptr_array_new_with_free_func(g_free);
    g_auto(GStrv) lines = cell_lines(layout, row, column), numbers = numbers_of(layout, row, lines[0]);
    if (numbers != NULL) {
        GString *line = g_string_new(NULL);
        for (size_t i = 0; i < MATRIX_SHOWN; i++)
            g_string_append_printf(line, "%*s%s", spare(numbers[i], group->numbers[i]) + (i > 0), "", numbers[i]);
        g_ptr_array_add(shown, g_string_free(line, FALSE));
    } else {
        wrapped_add(shown, lines[0], group->width);
    }
    if (lines[1] != NULL)
        wrapped_add(shown, lines[1], group->width);
    return shown;
}

/* Its SGR code, or NULL. */
static const char *cell_colour(const struct layout *layout, guint row, guint column)
{
    static const char *const colours[SHADES] = {
        [SHADE_UNDER_99] = "33", [SHADE_UNDER_90] = "1;33", [SHADE_UNDER_50] = "1;35", [SHADE_LOSS] = "1;31",
        [SHADE_UNSURE] = "2",    [SHADE_PASS] = "32",       [SHADE_FAIL] = "1;31"};
    const GString *tones = layout->table->tones;
    gsize cell = (gsize)row * layout->count + column;
    if (!layout->screen.colours || cell >= tones->len || tones->str[cell] == TONE_NONE)
        return NULL;
    return colours[tones->str[cell] - TONE_SHADES];
}

/* ---- the table ---- */

static void line_write(GString *out, const struct layout *layout, guint row, const char *name, const GPtrArray *cells,
                       guint line)
{
    g_string_append_printf(out, "%s%*s", name, spare(name, layout->groups[0].width), "");
    for (guint column = layout->first; column < layout->end; column++) {
        const GPtrArray *lines = cells->pdata[column - layout->first];
        const char *text = line < lines->len ? lines->pdata[line] : "", *colour = cell_colour(layout, row, column);
        g_string_append(out, layout->bar);
        if (colour != NULL && *text != '\0')
            g_string_append_printf(out, "\033[%sm%s\033[0m", colour, text);
        else
            g_string_append(out, text);
        g_string_append_printf(out, "%*s", spare(text, layout->groups[column].width), "");
    }
    while (out->str[out->len - 1] == ' ')
        g_string_truncate(out, out->len - 1);
    g_string_append_c(out, '\n');
}

static void row_write(GString *out, const struct layout *layout, guint row)
{
    g_autoptr(GPtrArray) cells = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    g_auto(GStrv) name = cell_lines(layout, row, 0);
    guint height = 0;
    for (guint column = layout->first; column < layout->end; column++) {
        GPtrArray *lines = cell_layout(layout, row, column);
        height = MAX(height, lines->len);
        g_ptr_array_add(cells, lines);
    }
    bool name_fits = text_width(name[0]) <= layout->groups[0].width;
    if (row > 0 && is_head(layout, row))
        g_string_append_c(out, '\n');
    if (!name_fits)
        g_string_append_printf(out, "%s\n", name[0]);
    for (guint line = 0; line < height; line++)
        line_write(out, layout, row, line == 0 && name_fits ? name[0] : "", cells, line);
    if (layout->screen.verbose && name[1] != NULL)
        g_string_append_printf(out, "  %s\n", name[1]);
}

/* The column after the last one that fits. At least one does. */
static guint part_end(const struct layout *layout)
{
    gsize width = layout->groups[0].width;
    for (guint end = layout->first; end < layout->count; end++) {
        width += strlen(layout->bar) + layout->groups[end].width;
        if (end > layout->first && width > layout->screen.columns)
            return end;
    }
    return layout->count;
}

/* Chooses the widest column separator with which the table fits the screen. */
static void bar_choose(struct layout *layout)
{
    static const char *const bars[] = {" | ", " |", "|"};
    for (size_t i = 0; i < G_N_ELEMENTS(bars); i++) {
        layout->bar = bars[i];
        if (part_end(layout) == layout->count)
            return;
    }
    layout->bar = bars[0];
}

void matrix_text_write(GString *out, const struct page_table *table, struct matrix_screen screen)
{
    g_autofree struct group *groups = g_new(struct group, table->aligns->len);
    struct layout layout = {table, screen, (guint)table->aligns->len, groups, .first = 1};
    if (screen.columns == 0)
        layout.screen.columns = DEFAULT_COLUMNS;
    for (guint column = 0; column < layout.count; column++)
        groups[column] = group_of(&layout, column);
    bar_choose(&layout);
    for (; layout.first < layout.count; layout.first = layout.end) {
        layout.end = part_end(&layout);
        g_string_append(out, layout.first > 1 ? "\n" : "");
        for (guint row = 0; row < page_table_rows(table); row++)
            row_write(out, &layout, row);
    }
}
