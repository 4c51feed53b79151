/* Formats measured values, bounds and confidence intervals with a suitable unit, for the terminal, reports and figures.
 * The caller frees each char*. */
#ifndef CRASHQ_NUMBERS_H
#define CRASHQ_NUMBERS_H

#include <glib.h>

#include "analysis/statistics/statistics.h"
#include "models/base/units.h"
#include "sim/scenario/measure.h"

/* For printf(): seconds since the start of a run, of a fault or an outage, and of a single event. */
#define MOMENT "%.3f s"
#define EVENT_MOMENT "%.6f s"

static inline double in_seconds(int64_t ns)
{
    return (double)ns / (double)NS_PER_S;
}

/* The unit for values of this size, such as {1000, "ms"}. The name of a plain number is "". */
struct unit_scale {
    double factor;
    const char *name;
};
struct unit_scale unit_scale_of(enum measure_unit unit, double size);

/* Whole numbers are exact, and others have four significant digits. A share below 1 never becomes 100 %. */
char *value_words(enum measure_unit unit, double value);
/* Six digits, for a value that is compared with a limit. */
char *value_words_precise(enum measure_unit unit, double value);

/* value_words() if the value is exact. Otherwise "at least 26.7 s", "at most 3 ms", "2 ms to 3 ms" or "unknown". */
char *range_words(enum measure_unit unit, double value, struct value_range range);

/* Student's interval can reach values that are impossible. This ends it at 0, and that of a share also at 1. */
struct interval interval_possible(enum measure_unit unit, struct interval interval);
/* For a table: the value, and "LOW to HIGH" on a second line if they differ. A difference has signs. A value that was
 * cut short has range_words() instead. */
char *interval_cell(enum measure_unit unit, struct interval interval, bool difference);
/* The same for one of the values of a column, which share their unit and their number of decimals. */
char *interval_cell_among(enum measure_unit unit, const struct interval *column, size_t count, size_t row);
/* For a sentence: "2.31 ms (2.19 to 2.44)". */
char *interval_phrase(enum measure_unit unit, struct interval interval, bool difference);

/* The probability of an event that occurred in `hits` of `runs` independent runs, with REPORT_CONFIDENCE:
 * "below 9.51 %", "above 54.9 %", "2.11 % to 26.6 %", or "not measured". */
char *chance_words(double hits, double runs);

#endif
