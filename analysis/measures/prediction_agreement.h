/* Decides whether a prediction of the simulator agrees with a measurement on a real broker, for `crashq live` and for a
 * table of failures. A spread is the median and the range of a measure over several runs. docs/real/live.md and
 * docs/reference/comparisons.md explain the two rules. */
#ifndef CRASHQ_PREDICTION_AGREEMENT_H
#define CRASHQ_PREDICTION_AGREEMENT_H

#include <stddef.h>

#include "sim/scenario/measure.h"

#define AGREEMENT_RULE "the measured median is in the predicted range, or the medians differ by at most 20 % or 0.2 s"
#define PREDICTION_TAIL 0.05 /* the predicted range leaves out this share of the seeds at each end */

struct spread { /* all NAN: no values */
    double median, low, high;
};

/* Leaves out the NANs. The range leaves out the share `tail` of the values at each end. */
struct spread spread_of(const double *values, size_t count, double tail);
bool agreement_holds(enum measure_unit unit, const struct spread *predicted, double measured);
/* The wider margin of a table, whose cells have few runs. It is that of the accuracy sample, tests/accuracy. */
bool prediction_clearly_differs(enum measure_unit unit, const struct spread *predicted, double measured);
/* The factor between the medians; 1 if they agree. Less than 0.2 s counts as 0.2 s, and a count of 0 as 1. */
double agreement_factor(enum measure_unit unit, const struct spread *predicted, double measured);

#endif
