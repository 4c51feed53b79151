/* Formats numbers for reports. */
#ifndef CRASHQ_TEXT_VALUE_H
#define CRASHQ_TEXT_VALUE_H

#include <glib.h>

#include "analysis/statistics/statistics.h"
#include "sim/scenario/measure.h"

void text_seconds(double seconds, char text[24]);
void text_share(double share, char text[24]);
void text_count(double count, char text[24]);
/* Such as "14", "99.9 %" or "385.421 us". Free it with g_free(). */
char *text_value(enum measure_unit unit, double value);
/* A mean is "2.31 +- 0.12 ms", a median "2.31 [2.19, 2.44] ms", and a value without an interval "2.31 ms". With `sign`,
 * positive values have a plus sign. Free it with g_free(). */
char *text_interval(enum measure_unit unit, const struct interval *interval, bool sign);
/* The same without a unit and a sign, for tables with one unit for all values. A typical value chooses the unit. */
char *text_interval_bare(enum measure_unit unit, const struct interval *interval, double typical);
const char *text_unit(enum measure_unit unit, double typical); /* such as "ms"; "": none */

#endif
