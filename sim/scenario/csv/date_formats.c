/* Rewrites a date as ISO 8601, which timestamp.c then checks and converts. */
#include "sim/scenario/csv/date_formats.h"

#include <glib.h>
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/csv/timestamp.h"

/* The position, from 1, of the name that begins with this word of at least three letters; 0: there is none. */
static int name_find(const char *const *names, const char *word)
{
    for (int i = 0; names[i] && strlen(word) >= 3; i++)
        if (g_ascii_strncasecmp(names[i], word, strlen(word)) == 0)
            return i + 1;
    return 0;
}

static bool day_append(GString *iso, const char *text, enum date_order order)
{
    static const char *const months[] = {"january", "february",  "march",   "april",    "may",      "june", "july",
                                         "august",  "september", "october", "november", "december", NULL};
    static const char *const days[] = {"monday", "tuesday",  "wednesday", "thursday",
                                       "friday", "saturday", "sunday",    NULL};
    static const struct {
        int year, month, day;
    } positions[] = {[DATE_DAY_FIRST] = {2, 1, 0}, [DATE_MONTH_FIRST] = {2, 0, 1}, [DATE_YEAR_FIRST] = {0, 1, 2}};
    size_t leading = strspn(text, G_CSET_DIGITS);
    if (leading > 0 && leading <= 2 && text[leading] == '.' && order != DATE_DAY_FIRST) /* as in 2.3.2026 */
        return false;
    g_auto(GStrv) words = g_strsplit_set(text, " ,/.-@", -1);
    int parts[3], count = 0, year = positions[order].year, month = positions[order].month;
    for (char **word = words; *word; word++) {
        if (**word == '\0' || (count == 0 && name_find(days, *word)))
            continue;
        size_t length = strlen(*word);
        bool fits = count == year ? length == 2 || length == 4 : length <= 2;
        int named = count == month ? name_find(months, *word) : 0;
        if (count == 3 || (!named && (!fits || strspn(*word, G_CSET_DIGITS) < length)))
            return false;
        parts[count] = named ? named : (int)strtol(*word, NULL, 10) + (count == year && length == 2 ? 2000 : 0);
        count++;
    }
    if (count == 3)
        g_string_append_printf(iso, "%04d-%02d-%02d ", parts[year], parts[month], parts[positions[order].day]);
    return count == 3;
}

static bool clock_append(GString *iso, const char *text)
{
    char *rest;
    long hour = strtol(text, &rest, 10);
    int length = (int)strspn(rest, G_CSET_DIGITS ":.,");
    const char *suffix = rest + length + strspn(rest + length, " ");
    bool am = g_ascii_strncasecmp(suffix, "am", 2) == 0, pm = g_ascii_strncasecmp(suffix, "pm", 2) == 0;
    g_string_append_printf(iso, "%02ld%.*s%s", am || pm ? hour % 12 + 12 * pm : hour, length, rest,
                           suffix + 2 * (am || pm));
    return g_ascii_isdigit(*text) && (am || pm ? hour >= 1 && hour <= 12 : hour < 24);
}

bool date_read(const char *text, enum date_order order, int64_t *ret_ns, bool *ret_zoned)
{
    if (timestamp_of_date(text, ret_ns, ret_zoned))
        return order == DATE_YEAR_FIRST;
    const char *colon = strchr(text, ':'), *clock = colon ? colon : text + strlen(text);
    while (colon && clock > text && g_ascii_isdigit(clock[-1]))
        clock--;
    g_autofree char *day = g_strndup(text, (size_t)(clock - text) - (clock > text && clock[-1] == 'T'));
    g_autoptr(GString) iso = g_string_new(NULL);
    return day_append(iso, day, order) && clock_append(iso, colon ? clock : "0:00") &&
           timestamp_of_date(iso->str, ret_ns, ret_zoned);
}
