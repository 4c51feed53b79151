/* Recorded traffic: CSV files with a column of times, and maybe one of sizes. The header names the unit:
 * `latency_ms` or `time_s,size_bytes`. */
#ifndef CRASHQ_SCENARIO_COLUMN_H
#define CRASHQ_SCENARIO_COLUMN_H

#include <stdbool.h>
#include <stdint.h>

enum column_kind {
    COLUMN_DURATIONS,
    COLUMN_ARRIVALS, /* can also be dates or Unix times, which count from the first row */
};

struct columns {
    int64_t *times_ns;
    uint32_t *sizes; /* NULL if the file has no sizes */
    uint32_t count;
    char *note; /* about a part of the file that is not used, or a guess; or NULL */
};

/* Reads the file `name`, relative to `directory`. Returns NULL, or the problem (the caller frees it). On success the
 * caller frees the arrays and the note with g_free. */
char *columns_read(const char *directory, const char *name, enum column_kind kind, struct columns *ret);
void columns_sort(struct columns *columns);
bool columns_ascend(const struct columns *columns);

#endif
