/* Variables, data and axes of gnuplot scripts. */
#include <math.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/text/numbers.h"
#include "sim/scenario/text_file.h"

/* gnuplot runs `commands` and expands @macros before it reads a line, and loses track of quotes in this pass. It reads
 * four octal digits if the first is 0, and otherwise three. */
void script_quote(GString *script, const char *bytes)
{
    g_string_append_c(script, '"');
    for (const guchar *at = (const guchar *)bytes; *at != '\0'; at++)
        if (*at < ' ' || strchr("\"\\`@", *at) != NULL)
            g_string_append_printf(script, *at < 0100 ? "\\%04o" : "\\%o", *at);
        else
            g_string_append_c(script, (char)*at);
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

void script_strings(GString *script, const char *name, const GPtrArray *texts)
{
    g_string_append_printf(script, "%s_count = %u\narray %s[%u]\n", name, texts->len, name, MAX(texts->len, 1));
    for (guint i = 0; i < texts->len; i++) {
        g_string_append_printf(script, "%s[%u] = ", name, i + 1);
        script_string(script, texts->pdata[i]);
    }
}

static const char *number_text(double number, char digits[G_ASCII_DTOSTR_BUF_SIZE])
{
    return g_ascii_formatd(digits, G_ASCII_DTOSTR_BUF_SIZE, "%.9g", number);
}

void script_number(GString *script, double number)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    g_string_append_printf(script, "%s ", isnan(number) ? "NaN" : number_text(number, digits));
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

/* ---- axes ---- */

void axis_value(struct axis *axis, double value)
{
    if (!isfinite(value))
        return;
    value = fabs(value) < 1e-30 ? 0 : value; /* the distance of ticks would underflow */
    double size = fabs(value);
    axis->least = axis->values ? fmin(axis->least, value) : value;
    axis->most = axis->values ? fmax(axis->most, value) : value;
    if (size > 0 && (axis->smallest == 0 || size < axis->smallest))
        axis->smallest = size;
    axis->largest = fmax(axis->largest, size);
    axis->values = true;
}

void axis_interval(struct axis *axis, const struct interval *interval)
{
    axis_value(axis, interval->centre);
    if (isfinite(interval->low) && isfinite(interval->high)) {
        axis->least = fmin(axis->least, interval->low);
        axis->most = fmax(axis->most, interval->high);
    }
}

static double axis_reach(const struct axis *axis)
{
    return fmax(fabs(axis->least), fabs(axis->most));
}

static bool axis_is_logarithmic(const struct axis *axis)
{
    if (axis->unit == MEASURE_SHARE || axis->smallest <= 0)
        return false;
    return axis->least > 0 ? axis_reach(axis) / axis->smallest > 20 : axis->largest / axis->smallest > 100;
}

/* A tick of a logarithmic axis has its own unit, such as "10 ms". */
static void tick_append(GString *text, char letter, double value, bool named, const struct unit_scale *scale)
{
    char at[G_ASCII_DTOSTR_BUF_SIZE];
    number_text(value, at);
    g_autofree char *shown = value_words_precise(MEASURE_NUMBER, value * scale->factor);
    if (!named)
        g_string_append_printf(text, ", \"\" to_%c(%s) 1", letter, at);
    else
        g_string_append_printf(text, ", tick_%c(\"%s%s%s\") to_%c(%s)", letter, shown,
                               scale->name[0] != '\0' ? " " : "", scale->name, letter, at);
}

static void ticks_linear(GString *text, char letter, const struct axis *axis, double low, double high)
{
    struct unit_scale scale = unit_scale_of(axis->unit, axis_reach(axis));
    double length = (high - low) / (axis->ticks > 0 ? axis->ticks : 4), power = pow(10, floor(log10(length)));
    double rest = length / power, step = power * (rest <= 1.25 ? 1 : rest <= 2.5 ? 2 : rest <= 6 ? 5 : 10);
    if (axis->unit == MEASURE_COUNT && high >= 2) /* below, there are only means */
        step = fmax(step, 1);
    scale.name = "";
    for (double i = ceil(low / step); i * step <= high; i++)
        tick_append(text, letter, i == 0 ? 0 : i * step, true, &scale);
}

/* Ticks at the powers of ten from `from` to `to`, with unnamed ticks between them. `sign` is 1 or -1. */
static void ticks_powers(GString *text, char letter, const struct axis *axis, double from, double to, double sign)
{
    int first = (int)ceil(log10(from) - 1e-9), last = (int)floor(log10(to) + 1e-9);
    int most = axis->ticks > 0 ? (int)axis->ticks : 4, step = 1 + (last - first) / most;
    bool crowded = axis->least < 0 && axis->most > 0; /* the ticks next to 0 */
    for (int power = first - 1; power <= last; power++)
        for (int digit = 1; digit <= 9; digit++) {
            double value = digit * pow(10, power);
            struct unit_scale scale = unit_scale_of(axis->unit, value);
            bool between = !crowded && last - first < 1 && (digit == 2 || digit == 5);
            if (value >= from * 0.999 && value <= to * 1.001)
                tick_append(text, letter, sign * value,
                            between || (digit == 1 && (last - power) % step == 0 && !(crowded && power == first)),
                            &scale);
        }
}

static void axis_logarithmic(GString *text, char letter, const struct axis *axis)
{
    double reach = axis_reach(axis), low = axis->least, high = axis->most;
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    if (low > 0) {
        double margin = pow(high / low, 0.06);
        low /= margin;
        high *= margin;
        g_string_append_printf(text, "to_%c(v) = v > 0 ? log10(v) : NaN", letter);
    } else {
        double linear = pow(10, floor(log10(fmax(axis->smallest, reach / 1e4))));
        g_string_append_printf(text, "to_%c(v) = asinh(v / %s)", letter, number_text(linear, digits));
        double margin = 0.06 * (asinh(high / linear) - asinh(low / linear));
        low = linear * sinh(asinh(low / linear) - margin);
        high = linear * sinh(asinh(high / linear) + margin);
        g_string_append_printf(text, "; set %ctics (tick_%c(\"0\") 0", letter, letter);
        if (high > linear)
            ticks_powers(text, letter, axis, linear, high, 1);
        if (-low > linear)
            ticks_powers(text, letter, axis, linear, -low, -1);
    }
    if (axis->least > 0) {
        g_string_append_printf(text, "; set %ctics (\"\" -999", letter);
        ticks_powers(text, letter, axis, low, high, 1);
    }
    g_string_append_printf(text, "); set %crange [to_%c(%s):", letter, letter, number_text(low, digits));
    g_string_append_printf(text, "to_%c(%s)]", letter, number_text(high, digits));
}

double axis_place(const struct axis *axis, double value)
{
    double linear = axis_is_logarithmic(axis) ? axis->smallest : 1e9 * fmax(axis_reach(axis), 1);
    double low = asinh(axis->least / linear), high = asinh(axis->most / linear);
    return high > low ? (asinh(value / linear) - low) / (high - low) : 0.5;
}

static void axis_linear(GString *text, char letter, const struct axis *axis)
{
    double low = axis->least, high = axis->most;
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    if (!axis->floating && low > 0 && (low < 0.6 * high || low == high))
        low = 0;
    if (high - low <= 1e-9 * axis_reach(axis)) { /* one value, or equal ones */
        double around = axis->unit == MEASURE_COUNT ? 1 : high != 0 ? 0.1 * fabs(high) : 1e-3;
        low -= low == 0 ? 0 : around;
        high += around;
    }
    double margin = 0.06 * (high - low);
    low -= margin;
    high += margin;
    g_string_append_printf(text, "to_%c(v) = v; set %ctics (\"\" -1e99", letter, letter);
    ticks_linear(text, letter, axis, low, high);
    g_string_append_printf(text, "); set %crange [%s:", letter, number_text(low, digits));
    g_string_append_printf(text, "%s]", number_text(high, digits));
}

void script_axis(GString *script, char letter, const struct axis *axis)
{
    g_autoptr(GString) text = g_string_new(NULL);
    if (axis_is_logarithmic(axis))
        axis_logarithmic(text, letter, axis);
    else
        axis_linear(text, letter, axis);
    g_string_append_printf(script, "'%s'\n", text->str);
}

/* ---- measures ---- */

char *measure_title(const char *path, const struct axis *axis)
{
    g_autofree char *title = measure_name(path);
    struct unit_scale scale = unit_scale_of(axis->unit, axis_reach(axis));
    if (axis_is_logarithmic(axis) || scale.name[0] == '\0')
        return g_steal_pointer(&title);
    return g_strdup_printf("%s (%s)", title, scale.name);
}
