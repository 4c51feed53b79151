/* Parses timestamps, as ISO 8601 dates or Unix times, for the CSV files that a scenario reads (column.c). Results are
 * nanoseconds since 1970. */
#ifndef CRASHQ_SCENARIO_TIMESTAMP_H
#define CRASHQ_SCENARIO_TIMESTAMP_H

#include <stdbool.h>
#include <stdint.h>

/* September 2001. No load phase is so long, so a later time is a Unix time. */
#define TIMESTAMP_MIN_NS INT64_C(1000000000000000000)

/* Reads a date and time of ISO 8601 or RFC 3339, such as 2026-03-01T10:00:00.12Z or 2026-03-01 11:00:00,12 +01. Without
 * a zone, it counts as UTC, and *ret_zoned is false. Digits beyond the microsecond are dropped. */
bool timestamp_of_date(const char *text, int64_t *ret_ns, bool *ret_zoned);
/* Reads a Unix time in seconds, milliseconds, microseconds or nanoseconds, with this decimal mark. Its size tells the
 * unit. */
bool timestamp_of_number(const char *text, char mark, int64_t *ret_ns);

#endif
