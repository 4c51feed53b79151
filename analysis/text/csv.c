/* Quotes the fields of CSV files. A field that a spreadsheet would evaluate as a formula gets a leading apostrophe (the
 * guard). */
#include "analysis/text/csv.h"

#include <stdbool.h>
#include <string.h>

static bool is_number(const char *field)
{
    char *end;
    g_ascii_strtod(field, &end);
    return *end == '\0' && field[strspn(field, "0123456789+-.e")] == '\0';
}

static bool needs_guard(const char *field)
{
    char first = field[strspn(field, "' \t\r\n")];
    return first != '\0' && strchr("=+-@", first) != NULL && !is_number(field);
}

void csv_append(GString *text, const char *field)
{
    const char *quote = strpbrk(field, ",;\"\t\r\n") != NULL ? "\"" : "";
    g_string_append(text, quote);
    if (needs_guard(field))
        g_string_append_c(text, '\'');
    for (const char *at = field; *at != '\0'; at++) {
        if (*at == '"')
            g_string_append_c(text, '"');
        g_string_append_c(text, *at);
    }
    g_string_append(text, quote);
}

const char *csv_unguarded(const char *field)
{
    return field[0] == '\'' && needs_guard(field + 1) ? field + 1 : field;
}
