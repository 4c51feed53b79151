/* Dates as spreadsheets and dashboards write them, such as 3/14/2026 9:00 AM, 14.03.2026 or Mar 14, 2026 @ 09:00. */
#ifndef CRASHQ_SCENARIO_DATE_FORMATS_H
#define CRASHQ_SCENARIO_DATE_FORMATS_H

#include <stdbool.h>
#include <stdint.h>

enum date_order { DATE_DAY_FIRST, DATE_MONTH_FIRST, DATE_YEAR_FIRST, DATE_ORDERS };

/* As timestamp_of_date(), but the time of day is optional. Returns false if the date cannot have this order. A date
 * can be valid in several orders, so the caller must try them all. */
bool date_read(const char *text, enum date_order order, int64_t *ret_ns, bool *ret_zoned);

#endif
