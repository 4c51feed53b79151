/* Measures and their values in words, for figures and reports. The caller frees each char*. */
#ifndef CRASHQ_WORDS_H
#define CRASHQ_WORDS_H

#include <glib.h>

#include "analysis/statistics/statistics.h"
#include "sim/scenario/measure.h"

enum measure_unit measure_unit_at(const char *path);
char *measure_name(const char *path); /* "lost messages"; the path if it has no name */
char *measure_definition(const char *path);

/* Whole numbers are exact, and others have four significant digits. A share below 1 never becomes 100 %. */
char *value_words(enum measure_unit unit, double value);
/* Student's interval can reach values that are impossible. This ends it at 0, and that of a share also at 1. */
struct interval interval_possible(enum measure_unit unit, struct interval interval);
/* The value, and "LOW to HIGH" on a second line if they differ. */
char *interval_words(const char *path, struct interval interval, bool difference);
/* "a, b and c"; a long list ends with "and 5 more". */
char *list_words(const GPtrArray *names);
static inline const char *plural_ending(double count)
{
    return count == 1 ? "" : "s";
}

#endif
