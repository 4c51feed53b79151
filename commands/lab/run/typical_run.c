/* Chooses a typical run (seed) for the timeline figure of a comparison: one in which the configurations (variants)
 * differ as their means do. If a variant's runs form two groups, a seed near each mean can still show one variant's
 * fast run next to another's slow one. */
#include <math.h>

#include "analysis/text/score_rows.h"
#include "commands/lab/run/internal.h"

enum { SEEDS_LEAST = 6 }; /* with fewer, no run is typical */
#define LEVEL_WEIGHT 0.1  /* the values themselves only choose among seeds with similar differences */

/* Adds to each seed how far its differences lie from the mean differences, in units of the largest mean. */
static void distances_add(const struct comparing *comparing, const char *path, double *distances)
{
    guint variants = comparing->experiments->len;
    g_autofree double *means = g_new(double, variants), *errors = g_new(double, variants);
    double unit = 0;
    for (guint variant = 0; variant < variants; variant++) {
        means[variant] = fmax(0, estimate_interval(comparing->experiments->pdata[variant], path).centre);
        unit = fmax(unit, means[variant]);
    }
    for (guint64 run = 0; run < comparing->seeds && unit > 0; run++)
        for (guint variant = 0; variant < variants; variant++) {
            errors[variant] =
                (fmax(0, measures_get(comparing->runs[variant][run], path).value) - means[variant]) / unit;
            distances[run] += LEVEL_WEIGHT * fabs(errors[variant]);
            for (guint other = 0; other < variant; other++)
                distances[run] += 2 * fabs(errors[variant] - errors[other]) / (variants - 1);
        }
}

/* The answer begins with a loss. So the more runs have one, the less typical is a seed without it, or with a loss of an
 * unusual size. */
static void losses_add(const struct comparing *comparing, double *distances)
{
    enum { WEIGHT = 5 };
    const char *path = score_rows[SCORE_LOST].path;
    for (guint variant = 0; variant < comparing->experiments->len; variant++) {
        double share =
            (double)comparison_rarity(path, comparing->runs[variant], comparing->seeds).hits / (double)comparing->seeds;
        double mean = estimate_interval(comparing->experiments->pdata[variant], path).centre;
        for (guint64 run = 0; run < comparing->seeds && share > 0; run++) {
            double lost = measures_get(comparing->runs[variant][run], path).value, usual = mean / share;
            distances[run] += WEIGHT * share * pow((fmax(0, lost) - usual) / fmax(lost, usual), 2);
        }
    }
}

guint64 typical_seed(const struct comparing *comparing)
{
    static const enum score_id rows[] = {SCORE_PUBLISH_OUTAGE, SCORE_DELIVERY_OUTAGE, SCORE_SUCCESS_P99, SCORE_ON_TIME};
    bool repeatable = comparing->seeds >= SEEDS_LEAST && comparing->seeds == comparing->asked;
    for (guint i = 0; i < comparing->experiments->len; i++)
        repeatable &= !scenario_is_real(((const struct experiment *)comparing->experiments->pdata[i])->scenario);
    if (!repeatable)
        return comparing->seed;
    g_autofree double *distances = g_new0(double, comparing->seeds);
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        distances_add(comparing, score_rows[rows[i]].path, distances);
    losses_add(comparing, distances);
    guint64 nearest = 0;
    for (guint64 run = 1; run < comparing->seeds; run++)
        nearest = distances[run] < distances[nearest] ? run : nearest;
    return comparing->seed + nearest;
}
