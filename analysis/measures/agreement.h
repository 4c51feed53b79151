/* The rule by which a prediction agrees with a measurement. docs/guides/live.md explains it. */
#ifndef CRASHQ_AGREEMENT_H
#define CRASHQ_AGREEMENT_H

#include <stddef.h>

#include "sim/scenario/measure.h"

#define AGREEMENT_RULE "the measured median is in the predicted range, or the medians differ by at most 20 % or 0.2 s"

struct spread { /* all NAN: no values */
    double median, low, high;
};

/* Leaves out the NANs. The range leaves out the share `tail` of the values at each end. */
struct spread spread_of(const double *values, size_t count, double tail);
bool agreement_holds(enum measure_unit unit, const struct spread *predicted, double measured);

#endif
