/* Parses timestamps into nanoseconds since 1970: dates of ISO 8601, such as 2026-03-01T10:00:00Z, and Unix times. */
#include "sim/scenario/csv/timestamp.h"

#include <string.h>

#include "models/base/units.h"
#include "sim/scenario/csv/csv_cells.h"

enum { YEAR_MIN = 1971, YEAR_MAX = 2200, NS_DECIMALS = 9 };

/* GLib reads strict ISO 8601. Exports also have slashes, no seconds, a space before the zone, or the zone UTC. */
bool timestamp_of_date(const char *text, int64_t *ret_ns, bool *ret_zoned)
{
    const char *separator = strpbrk(text, "Tt ");
    if (separator == NULL)
        return false;
    const char *clock = separator + 1;
    size_t clock_length = strspn(clock, G_CSET_DIGITS ":.,");
    const char *seconds = clock_length == strlen("10:00") ? ":00" : clock_length == strlen("1000") ? "00" : "";
    const char *zone = clock + clock_length + strspn(clock + clock_length, " ");
    if (g_ascii_isdigit(*zone)) /* it would become a part of the seconds */
        return false;
    if (g_str_equal(zone, "z") || g_str_equal(zone, "UTC") || g_str_equal(zone, "GMT"))
        zone = "Z";
    g_autofree char *day = g_strdelimit(g_strndup(text, (size_t)(separator - text)), "/", '-');
    g_autofree char *iso = g_strdup_printf("%sT%.*s%s%s", day, (int)clock_length, clock, seconds, zone);
    g_autoptr(GTimeZone) utc = g_time_zone_new_utc();
    g_autoptr(GDateTime) date = g_date_time_new_from_iso8601(iso, utc);
    if (date == NULL || g_date_time_get_year(date) < YEAR_MIN || g_date_time_get_year(date) > YEAR_MAX)
        return false;
    *ret_ns = g_date_time_to_unix(date) * NS_PER_S + g_date_time_get_microsecond(date) * NS_PER_US;
    *ret_zoned = *zone != '\0';
    return true;
}

bool timestamp_of_number(const char *text, char mark, int64_t *ret_ns)
{
    for (int decimals = 0; decimals <= NS_DECIMALS; decimals += 3)
        if (csv_cell_number(text, mark, decimals, ret_ns) && *ret_ns >= TIMESTAMP_MIN_NS)
            return true;
    return false;
}
