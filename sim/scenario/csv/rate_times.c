/* A date such as 3/4/2026 has several readings, so the whole column is read in each order of day, month and year. The
 * curve needs only the distances between rows. The dates are ambiguous if two valid orders disagree on those. */
#include "sim/scenario/csv/rate_times.h"

#include "models/base/units.h"
#include "sim/scenario/csv/csv_cells.h"
#include "sim/scenario/csv/date_formats.h"
#include "sim/scenario/csv/rate_unit.h"
#include "sim/scenario/csv/timestamp.h"
#include "sim/scenario/yaml/problem.h"
#include "sim/scenario/yaml/value.h"

int64_t offset_unit_ns(const char *name)
{
    if (rate_text_matches("(^|[ _([-])(min|minutes?)[])]?$", name))
        return 60 * NS_PER_S;
    if (rate_text_matches("(^|[ _([-])(h|hours?)[])]?$", name))
        return 3600 * NS_PER_S;
    if (rate_text_matches("(^|[ _([-])(s|sec|seconds?)[])]?$", name))
        return NS_PER_S;
    return rate_text_matches("(^|[ _([-])ms[])]?$", name) ? NS_PER_MS : 0;
}

static bool offset_read(const char *cell, char mark, int64_t unit_ns, int64_t *ret_ns)
{
    int64_t millionths;
    if (unit_ns == 0 || !csv_cell_number(cell, mark, 6, &millionths) ||
        millionths > DURATION_MAX_NS / (unit_ns / 1000000))
        return false;
    *ret_ns = millionths * (unit_ns / 1000000);
    return true;
}

int rate_time_compare(const void *left, const void *right)
{
    int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

static enum time_form time_read(const char *cell, char mark, int64_t unit_ns, enum date_order order, int64_t *ret_ns)
{
    g_autofree char *dated = g_strconcat("2020-01-01 ", cell, NULL);
    bool zoned;
    if (timestamp_of_number(cell, mark, ret_ns))
        return TIME_UNIX;
    if (offset_read(cell, mark, unit_ns, ret_ns))
        return TIME_OFFSET;
    if (date_read(cell, order, ret_ns, &zoned))
        return zoned ? TIME_ZONED_DATE : TIME_LOCAL_DATE;
    return strchr(cell, ':') && date_read(dated, DATE_YEAR_FIRST, ret_ns, &zoned) ? TIME_OF_DAY : TIME_NONE;
}

enum time_form time_form_of(const char *cell, int64_t unit_ns)
{
    enum time_form form = TIME_NONE;
    int64_t ns;
    for (enum date_order order = 0; order < DATE_ORDERS && form == TIME_NONE; order++)
        form = time_read(cell, csv_cell_decimal_mark(cell) == ',' ? ',' : '.', unit_ns, order, &ns);
    return form;
}

static char *row_problem(const struct rate_row *row, const char *reason)
{
    g_autofree char *shown = problem_shown(row->time);
    return g_strdup_printf("line %u: '%s' %s", row->line, shown, reason);
}

char *rate_rows_time(GArray *rows, char mark, int64_t unit_ns)
{
    struct rate_row *all = (struct rate_row *)(void *)rows->data;
    enum time_form form = time_form_of(all[0].time, unit_ns);
    g_autofree int64_t *times_ns = g_new(int64_t, rows->len);
    guint most = 0; /* rows that one order has read */
    for (enum date_order order = 0; order < DATE_ORDERS && form != TIME_NONE; order++) {
        guint count = 0;
        while (count < rows->len && time_read(all[count].time, mark, unit_ns, order, &times_ns[count]) == form)
            count++;
        for (guint i = 0; count == rows->len && i < count; i++) {
            if (most == count && times_ns[i] - times_ns[0] != all[i].time_ns - all[0].time_ns)
                return row_problem(&all[i], "is ambiguous, because the order of day, month and year is unknown: "
                                            "write dates such as 2026-03-01 10:00");
        }
        for (guint i = 0; count == rows->len && i < count; i++)
            all[i].time_ns = times_ns[i];
        most = MAX(most, count);
    }
    if (most < rows->len)
        return row_problem(&all[most],
                           "is not a time, or has a different form: write every time like 2026-03-01 10:00, "
                           "or offsets in a column named time_s");
    for (guint i = 1; i < rows->len; i++) {
        int64_t step_ns = all[i].time_ns - all[i - 1].time_ns;
        if (form == TIME_OF_DAY && step_ns < -12 * 3600 * NS_PER_S)
            return row_problem(&all[i], "may be on the next day: add dates, such as 2026-03-01 10:00");
        if (step_ns == 0 || (step_ns > 0) != (all[1].time_ns > all[0].time_ns))
            return row_problem(&all[i], "is repeated or out of order: export one series, sorted by time, in UTC");
    }
    g_array_sort(rows, rate_time_compare);
    for (guint i = rows->len; form != TIME_OFFSET && i-- > 0;)
        all[i].time_ns -= all[0].time_ns;
    return NULL;
}
