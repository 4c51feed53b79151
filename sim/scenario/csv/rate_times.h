/* The time column of a rate file: dates, Unix times, times of day, or offsets. */
#ifndef CRASHQ_SCENARIO_RATE_TIMES_H
#define CRASHQ_SCENARIO_RATE_TIMES_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

enum time_form { TIME_NONE, TIME_OFFSET, TIME_OF_DAY, TIME_UNIX, TIME_LOCAL_DATE, TIME_ZONED_DATE };

struct rate_row {
    int64_t time_ns; /* first, for rate_time_compare() */
    unsigned line;
    char *time, *rate; /* as written; `rate` is NULL in a gap */
};

/* `unit_ns` is the unit of offsets; 0: the column has none. */
enum time_form time_form_of(const char *cell, int64_t unit_ns);
/* Sets the time of each struct rate_row and sorts the rows. Timestamps count from the earliest row, even if it is a
 * gap. Returns NULL, or the problem with its line, which the caller frees. */
char *rate_rows_time(GArray *rows, char mark, int64_t unit_ns);

/* The unit in a name such as time_s or minute; 0: there is none. */
int64_t offset_unit_ns(const char *name);
/* Compares values that begin with a time in nanoseconds. */
int rate_time_compare(const void *left, const void *right);

#endif
