/* See prediction_agreement.h. */
#include "analysis/measures/prediction_agreement.h"

#include <math.h>

#include <glib.h>
#include <gsl/gsl_sort_double.h>
#include <gsl/gsl_statistics_double.h>

#define NEAR_SHARE 0.2
#define NEAR_S 0.2
#define CLEAR_FACTOR 2
#define CLEAR_S 1
#define CLEAR_COUNT 3

struct spread spread_of(const double *values, size_t count, double tail)
{
    g_autofree double *sorted = g_new(double, count + 1);
    size_t known = 0;
    for (size_t i = 0; i < count; i++)
        if (!isnan(values[i]))
            sorted[known++] = values[i];
    if (known == 0)
        return (struct spread){NAN, NAN, NAN};
    gsl_sort(sorted, 1, known);
    size_t outside = (size_t)(tail * (double)known);
    return (struct spread){gsl_stats_median_from_sorted_data(sorted, 1, known), sorted[outside],
                           sorted[known - 1 - outside]};
}

bool agreement_holds(enum measure_unit unit, const struct spread *predicted, double measured)
{
    double near = fmax(NEAR_SHARE * measured, unit == MEASURE_SECONDS ? NEAR_S : 0);
    return (measured >= predicted->low && measured <= predicted->high) || fabs(predicted->median - measured) <= near;
}

bool prediction_clearly_differs(enum measure_unit unit, const struct spread *predicted, double measured)
{
    double more = fmax(predicted->median, measured), less = fmin(predicted->median, measured);
    return (measured < predicted->low || measured > predicted->high) && more > CLEAR_FACTOR * less &&
           more - less > (unit == MEASURE_SECONDS ? CLEAR_S : CLEAR_COUNT);
}

double agreement_factor(enum measure_unit unit, const struct spread *predicted, double measured)
{
    double least = unit == MEASURE_SECONDS ? NEAR_S : 1;
    double one = fmax(predicted->median, least), other = fmax(measured, least);
    return agreement_holds(unit, predicted, measured) ? 1 : fmax(one / other, other / one);
}
