/* A lookup table that speeds up random draws from a distribution of durations (a variate), such as a latency. It
 * returns exactly the values of variate_at(), the inverse distribution function.
 *
 * Each row approximates a narrow range of quantiles by a polynomial, to a small fraction of a nanosecond. If its error
 * could change the rounded value, variate_at() decides. Rows are computed when they have been needed a few times, so a
 * short run pays for few of them. */
#ifndef CRASHQ_BASE_QUANTILES_H
#define CRASHQ_BASE_QUANTILES_H

#include "models/base/variate.h"

#define QUANTILES_OCTAVES 6 /* of each tail; one value in 64 lies beyond them */
#define QUANTILES_STEPS 16  /* rows of an octave */
#define QUANTILES_TERMS 5

struct quantiles_row {
    int64_t terms[QUANTILES_TERMS]; /* of Newton's form */
    uint32_t error_q16;             /* 0: the row is not computed yet */
    uint32_t misses;
};

/* All zero at first. A table serves one variate. */
struct quantiles {
    struct variate served; /* see quantiles_serve() */
    struct quantiles_row rows[QUANTILES_OCTAVES][2][QUANTILES_STEPS];
};

/* Prepares a table that may have served another variate. It keeps its rows if the variate is equal. */
void quantiles_serve(struct quantiles *table, const struct variate *variate);
int64_t quantiles_at(struct quantiles *table, const struct variate *variate, uint64_t bits);

#endif
