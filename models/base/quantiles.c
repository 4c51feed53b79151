/* Speeds up random draws from a distribution of durations (a variate). A table approximates the inverse distribution
 * function, with one polynomial in each row. A row covers the same probabilities as a row of the normal table
 * (intmath_table.h), so the exact function is smooth within it. The polynomial meets it at five evenly spaced points.
 * Its error is largest between the outer pairs of points, where it is measured. Values have 16 bits below the
 * nanosecond. */
#include "models/base/quantiles.h"

#include <assert.h>
#include <stdbool.h>
#include <string.h>

#include "models/base/inlining.h"
#include "models/base/tables/intmath_table.h"

static_assert(QUANTILES_STEPS == NORMAL_STEPS, "a row does not cross a row of the normal table");

__extension__ typedef __int128 int128;

#define ONE_Q16 (INT64_C(1) << 16)
#define POINT (INT64_C(1) << 57)     /* the distance between two points, as a position in a row */
#define VALUE_MAX (INT64_C(1) << 32) /* nanoseconds; above it, the error is rarely small enough */
#define TERM_BITS 7                  /* a term has this many more bits than the one before it */
#define MISSES_MAX 6                 /* about the cost of computing a row */
#define ERROR_TOO_LARGE ((uint32_t)ONE_Q16)

/* Whether the values are `a` times a smooth function, rounded to the nearest nanosecond. */
static bool variate_scales(const struct variate *variate)
{
    return variate->kind == VARIATE_LOGNORMAL || variate->kind == VARIATE_EXPONENTIAL;
}

static int64_t row_value_q16(const struct quantiles_row *row, int64_t position)
{
    int64_t sum = row->terms[QUANTILES_TERMS - 1];
#pragma GCC unroll 8
    for (int i = QUANTILES_TERMS - 2; i >= 0; i--)
        sum = row->terms[i] + (int64_t)((int128)sum * (position - i * POINT) >> 64);
    return sum;
}

/* The exact value at a position of the row that contains `bits`. */
static int64_t exact_q16(const struct variate *variate, uint64_t bits, int64_t position)
{
    struct variate fine = *variate;
    if (fine.kind == VARIATE_LOGNORMAL && fine.sigma_q56 == 0)
        fine.sigma_q56 = variate_sigma_q56(variate);
    fine.a *= ONE_Q16;
    fine.b = fine.a;
    uint64_t mirror = 0 - (bits >> 63), tail = bits ^ mirror;
    int zeros = __builtin_clzll(tail);
    uint64_t first = tail >> (59 - zeros) << (59 - zeros);
    return variate_at(&fine, (first + ((uint64_t)position >> zeros)) ^ mirror);
}

/* Returns a limit of the error. */
NOT_INLINED
static uint32_t row_compute(struct quantiles_row *row, const struct variate *variate, uint64_t bits)
{
    int64_t differences[QUANTILES_TERMS], factorial = 1, error = 0;
    for (int i = 0; i < QUANTILES_TERMS; i++) {
        differences[i] = variate->a < VALUE_MAX ? exact_q16(variate, bits, i * POINT) : INT64_MAX;
        if (differences[i] >= VALUE_MAX * ONE_Q16)
            return ERROR_TOO_LARGE;
    }
    for (int order = 0; order < QUANTILES_TERMS; factorial *= ++order) {
        int128 term = (int128)differences[0] * (INT64_C(1) << (order * TERM_BITS));
        if (term > INT64_MAX / 4 || term < INT64_MIN / 4)
            return ERROR_TOO_LARGE;
        row->terms[order] = (int64_t)term / factorial;
        for (int i = 0; i + 1 < QUANTILES_TERMS - order; i++)
            differences[i] = differences[i + 1] - differences[i];
    }
    const int64_t probes[] = {POINT / 3, 4 * POINT - POINT / 3};
    for (int i = 0; i < 2; i++) {
        int64_t off = row_value_q16(row, probes[i]) - exact_q16(variate, bits, probes[i]);
        error += off < 0 ? -off : off;
    }
    error = 2 * error + 16 + (row->terms[0] >> 36); /* the last two cover the rounding of both functions */
    return error < ERROR_TOO_LARGE ? (uint32_t)error : ERROR_TOO_LARGE;
}

void quantiles_serve(struct quantiles *table, const struct variate *variate)
{
    if (table->served.kind != variate->kind || table->served.a != variate->a || table->served.b != variate->b)
        memset(table->rows, 0, sizeof table->rows);
    table->served = *variate;
}

int64_t quantiles_at(struct quantiles *table, const struct variate *variate, uint64_t bits)
{
    uint64_t upper = bits >> 63, tail = bits ^ (0 - upper);
    if (!variate_scales(variate) || tail >> (63 - QUANTILES_OCTAVES) == 0)
        return variate_at(variate, bits);
    int zeros = __builtin_clzll(tail);
    tail <<= zeros;
    struct quantiles_row *row = &table->rows[zeros - 1][upper][tail >> 59 & (QUANTILES_STEPS - 1)];
    if (row->error_q16 != 0) {
        int64_t value = row_value_q16(row, (int64_t)(tail % (4 * POINT))) + ONE_Q16 / 2;
        if ((value - row->error_q16) >> 16 == (value + row->error_q16) >> 16)
            return value >> 16;
    } else if (++row->misses == MISSES_MAX) {
        row->error_q16 = row_compute(row, variate, bits);
    }
    return variate_at(variate, bits);
}
