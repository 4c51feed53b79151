/* Reads a rate curve from a CSV file with a time column and a rate column. */
#ifndef CRASHQ_SCENARIO_RATE_FILE_H
#define CRASHQ_SCENARIO_RATE_FILE_H

#include <glib.h>
#include <stdbool.h>

#include "sim/scenario/csv/rate_unit.h"

struct rate_file {
    const char *directory, *name;
    const char *column;           /* `rate-column`, or NULL */
    const struct rate_unit *unit; /* `rate-unit`, or NULL */
};

/* Whether a value of `rate` is a file name. */
bool rate_names_file(const char *value);
/* Whether a column name suggests a rate, such as messages_per_second. */
bool rate_names_column(const char *name);
/* Fills the empty array `points` with struct rate_point. Returns NULL, or the problem, which the caller frees. Adds
 * allocated texts to `notes`: what it has read, and then each assumption. */
char *rate_file_read(const struct rate_file *file, GArray *points, GPtrArray *notes);
/* The cells of the titles above the header, except for the first of each line, and then the name of the rate column.
 * NULL: the file has no such column. The caller frees them. */
char **rate_file_labels(const struct rate_file *file);

#endif
