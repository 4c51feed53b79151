/* Variables and data of gnuplot scripts. */
#include <math.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "sim/scenario/yaml/text_file.h"

/* gnuplot runs `commands` and expands @macros before it reads a line, and loses track of quotes in this pass. After an
 * escape such as \042, version 5.4 reads a fourth octal digit but 6.0.5 does not, so such a digit is escaped too. */
void script_quote(GString *script, const char *bytes)
{
    bool escaped = false;
    g_string_append_c(script, '"');
    for (const guchar *at = (const guchar *)bytes; *at != '\0'; at++) {
        escaped = *at < ' ' || strchr("\"\\`@", *at) != NULL || (escaped && g_ascii_isdigit(*at));
        if (escaped)
            g_string_append_printf(script, "\\%03o", *at);
        else
            g_string_append_c(script, (char)*at);
    }
    g_string_append_c(script, '"');
}

/* gnuplot copies "&#x" and "]]>" into SVG files as they are. An invisible word joiner keeps them text. */
void script_text(GString *script, const char *text)
{
    g_autofree char *printable = text_escaped(text, "");
    g_autoptr(GString) shown = g_string_new(printable);
    g_string_replace(shown, "&#", "&\u2060#", 0);
    g_string_replace(shown, "]]>", "]]\u2060>", 0);
    script_quote(script, shown->str);
}

void script_string(GString *script, const char *text)
{
    script_text(script, text);
    g_string_append_c(script, '\n');
}

void script_take(GString *script, const char *variable, char *text)
{
    g_string_append_printf(script, "%s = ", variable);
    script_string(script, text);
    g_free(text);
}

void script_names(struct drawing *drawing, const char *variable, const GPtrArray *names)
{
    g_string_append_printf(drawing->script, "%s_count = %u\narray %s[%u]\n", variable, names->len, variable,
                           MAX(names->len, 1));
    for (guint i = 0; i < names->len; i++) {
        g_autofree char *item = g_strdup_printf("%s[%u]", variable, i + 1);
        script_take(drawing->script, item, figure_phrase(drawing, names->pdata[i]));
    }
}

/* The variant of a combination of a sweep. Any other name stays. */
static const char *variant_named(const struct results *results, const char *label)
{
    for (guint i = 0; i < results->variants->len; i++)
        if (variant_at(results, i)->texts != NULL && g_str_equal(variant_at(results, i)->label, label))
            return variant_at(results, i)->texts[0];
    return label;
}

/* Combinations of the same variant share its colour, and differ in their marks and dashes. */
void script_styles(struct drawing *drawing, const struct results *results, const GPtrArray *names)
{
    enum { STYLES = 8 };
    g_autoptr(GString) styles = g_string_new(NULL);
    guint used = 0, place;
    for (guint i = 0; i < names->len; i++) {
        if (drawing->texts == NULL || drawing->texts->variants == NULL ||
            !g_ptr_array_find_with_equal_func(drawing->texts->variants, variant_named(results, names->pdata[i]),
                                              g_str_equal, &place))
            return;
        g_string_append_printf(styles, "%u", place % STYLES + 1);
        used |= 1U << place % STYLES;
    }
    guint different = bits_count(used);
    if (different == names->len)
        g_string_append_printf(drawing->script, "kept_styles = \"%s\"\n", styles->str);
    else if (different > 1 && results->varied != NULL)
        g_string_append_printf(drawing->script, "kept_colours = \"%s\"\n", styles->str);
}

const char *number_text(double number, char digits[G_ASCII_DTOSTR_BUF_SIZE])
{
    return g_ascii_formatd(digits, G_ASCII_DTOSTR_BUF_SIZE, "%.9g", number);
}

/* For plots/style.gp, an interval without an end has one above 1e90. */
void script_number(GString *script, double number)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    g_string_append_printf(script, "%s ", isnan(number) ? "NaN" : number_text(CLAMP(number, -1e99, 1e99), digits));
}

/* ---- tables ---- */

void table_begin(struct drawing *drawing, const char *name, const char *head)
{
    g_string_append_printf(drawing->script, "$%s << END_OF_DATA\n", name);
    g_string_append_printf(drawing->table, "%s\n", head);
}

/* Separates the fields of a row. */
static void table_comma(struct drawing *drawing)
{
    if (drawing->table->len > 0 && drawing->table->str[drawing->table->len - 1] != '\n')
        g_string_append_c(drawing->table, ',');
}

void table_text(struct drawing *drawing, const char *text)
{
    table_comma(drawing);
    csv_append(drawing->table, text);
}

void table_position(struct drawing *drawing, guint position)
{
    g_string_append_printf(drawing->script, "%u ", position);
}

void table_number(struct drawing *drawing, double number)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    table_comma(drawing);
    g_string_append(drawing->table, isnan(number) ? "" : number_text(number, digits));
    script_number(drawing->script, number);
}

void table_interval(struct drawing *drawing, const struct interval *interval)
{
    table_number(drawing, interval->centre);
    table_number(drawing, interval->low);
    table_number(drawing, interval->high);
    drawing->bounded = drawing->bounded || isinf(interval->low) || isinf(interval->high);
    drawing->bare = drawing->bare || (!isnan(interval->centre) && isnan(interval->low));
}

void table_estimate(struct drawing *drawing, const struct interval *interval)
{
    if (!interval_is_unknown(interval)) {
        table_interval(drawing, interval);
        return;
    }
    table_number(drawing, NAN);
    table_number(drawing, -INFINITY);
    table_number(drawing, INFINITY);
}

void table_row_end(struct drawing *drawing)
{
    g_string_append_c(drawing->table, '\n');
    g_string_append_c(drawing->script, '\n');
}

void table_end(struct drawing *drawing)
{
    g_string_append(drawing->script, "END_OF_DATA\n");
}
