/* Parses the rows and numbers of CSV files as spreadsheets of different countries save them, with a decimal point or a
 * decimal comma. */
#include "sim/scenario/csv/csv_cells.h"

#include <string.h>

/* Moves *at past the closing quote. Returns false if there is none. */
static bool quoted_read(const char **at, unsigned *line, GString *cell)
{
    for (const char *c = *at + 1; *c; c++) {
        if (*c == '"' && *++c != '"') {
            *at = c;
            return true;
        }
        *line += *c == '\n';
        g_string_append_c(cell, *c);
    }
    return false;
}

char **csv_row_split(struct csv_reader *csv)
{
    g_autoptr(GPtrArray) cells = g_ptr_array_new_with_free_func(g_free);
    const char ends[] = {'\n', csv->separator, '\0'}, *at = csv->next;
    guint filled = 0;
    do {
        g_autoptr(GString) cell = g_string_new(NULL);
        at += strspn(at, " ");
        if (*at == '"' && !quoted_read(&at, &csv->line, cell))
            return NULL;
        size_t length = strcspn(at, ends);
        g_string_append_len(cell, at, (gssize)length);
        at += length;
        g_ptr_array_add(cells, g_strdup(g_strstrip(cell->str)));
        filled = cell->str[0] ? cells->len : filled;
    } while (*at && *at++ != '\n');
    csv->next = at;
    csv->line++;
    g_ptr_array_set_size(cells, (gint)filled);
    g_ptr_array_add(cells, NULL);
    return (char **)g_ptr_array_free(g_steal_pointer(&cells), FALSE);
}

char **csv_row_peek(struct csv_reader csv)
{
    const char *start = csv.next;
    csv.next += strspn(csv.next, "\r\n,;\t");
    while (csv.next > start && csv.next[-1] != '\n')
        csv.next--;
    return csv_row_split(&csv);
}

const char *csv_cell_at(char **cells, guint column)
{
    return column < g_strv_length(cells) ? cells[column] : "";
}

char *csv_cell_number_part(const char *cell)
{
    size_t length = strspn(cell, G_CSET_DIGITS "+-.,' eE");
    while (length > 0 && !g_ascii_isdigit(cell[length - 1]))
        length--;
    return g_strndup(cell, length);
}

bool csv_cell_begins_with_number(const char *cell, char *mark)
{
    g_autofree char *number = csv_cell_number_part(cell);
    int64_t value;
    if (!*mark)
        *mark = csv_cell_decimal_mark(number);
    return csv_cell_number(number, '.', 0, &value) || csv_cell_number(number, ',', 0, &value);
}

bool csv_cell_is_ambiguous(const char *cell)
{
    cell += *cell == '+';
    size_t before = strspn(cell, G_CSET_DIGITS);
    return before >= 1 && before <= 3 && cell[0] != '0' && (cell[before] == '.' || cell[before] == ',') &&
           strspn(cell + before + 1, G_CSET_DIGITS) == 3 && cell[before + 4] == '\0';
}

char csv_cell_decimal_mark(const char *cell)
{
    int64_t value;
    bool point = csv_cell_number(cell, '.', 0, &value), comma = csv_cell_number(cell, ',', 0, &value);
    return (char)(point == comma ? '\0' : point ? '.' : ',');
}

static size_t digits_take(const char **at, GString *digits)
{
    size_t count = strspn(*at, G_CSET_DIGITS);
    g_string_append_len(digits, *at, (gssize)count);
    *at += count;
    return count;
}

/* The number that the first `whole` digits form, rounded by the next one. Zeros follow the last digit. */
static bool digits_round(const GString *digits, gint64 whole, int64_t *ret)
{
    int64_t value = 0;
    for (gint64 i = 0; i < whole; i++) {
        if (value >= INT64_MAX / 10)
            return false;
        value = value * 10 + (i < (gint64)digits->len ? digits->str[i] - '0' : 0);
    }
    *ret = value + (whole >= 0 && whole < (gint64)digits->len && digits->str[whole] >= '5');
    return true;
}

bool csv_cell_number(const char *cell, char mark, int decimals, int64_t *ret)
{
    g_autoptr(GString) digits = g_string_new(NULL);
    const char *at = cell + (*cell == '+');
    size_t leading = digits_take(&at, digits);
    char thousands = *at;
    bool grouped = leading >= 1 && leading <= 3 && digits->str[0] != '0' && thousands && thousands != mark &&
                   strchr("., '", thousands);
    while (grouped && *at == thousands) {
        at++;
        if (digits_take(&at, digits) != 3)
            return false;
    }
    gint64 whole = (gint64)digits->len, exponent = 0;
    if (*at == mark) {
        at++;
        digits_take(&at, digits);
    }
    bool scientific = !grouped && (*at == 'e' || *at == 'E');
    bool ends = scientific ? g_ascii_string_to_signed(at + 1, 10, -400, 400, &exponent, NULL) : *at == '\0';
    return ends && digits->len > 0 && digits_round(digits, whole + exponent + decimals, ret);
}
