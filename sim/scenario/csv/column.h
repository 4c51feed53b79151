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
    bool has_rates; /* its rows are samples of a rate, not messages */
};

/* Reads the file `name`, relative to `directory`. Returns NULL, or the problem (the caller frees it). On success the
 * caller frees the arrays and the note with g_free. */
char *columns_read(const char *directory, const char *name, enum column_kind kind, struct columns *ret);
void columns_sort(struct columns *columns);
bool columns_ascend(const struct columns *columns);

enum { COLUMN_TITLE_LINES_MAX = 20 };
struct csv_reader;
/* Reads the text, with a line feed after each line and without typographic spaces. Returns NULL, or the problem. */
char *column_file_read(const char *directory, const char *name, char **ret_text);
/* Reads a row with the separator that gives the most cells. */
char **column_widest_row(struct csv_reader *csv);

#endif
