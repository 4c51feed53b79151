/* See amounts.h. */
#include "analysis/text/amounts.h"

#include <math.h>

#include "analysis/text/range_notation.h"

#define SAME 1e-12 /* the relative error of a conversion between units */
enum { DECIMALS_MAX = 12, LONG_UNIT_DECIMALS_MAX = 3 };

/* ---- units ---- */

static const struct unit_scale periods[] = {{1, "s"}, {60, "min"}, {3600, "h"}, {86400, "d"}};

struct unit_scale duration_scale(double seconds)
{
    if (seconds != 0 && fabs(seconds) < 0.0995)
        return (struct unit_scale){1e3, "ms"};
    size_t i = G_N_ELEMENTS(periods) - 1;
    while (i > 0 && !(fabs(seconds) >= 2 * periods[i].factor))
        i--;
    return (struct unit_scale){1 / periods[i].factor, periods[i].name};
}

struct unit_scale rate_period(double per_second)
{
    size_t i = 0;
    while (i + 1 < G_N_ELEMENTS(periods) && per_second > 0 && per_second * periods[i].factor < 0.5)
        i++;
    return periods[i];
}

/* ---- rounding ---- */

typedef double rounder(double); /* round, floor or ceil */

struct rounding {
    double factor;
    const char *unit;
    int decimals;
};

/* The decimals that show so many significant digits. */
static int decimals_for(double number, int digits)
{
    double rounded_up = fabs(number) / (1 - 0.5 * pow(10, -digits)); /* 9.96 becomes 10 */
    return rounded_up > 0 && isfinite(number) ? (int)fmin(fmax(digits - 1 - floor(log10(rounded_up)), 0), 9) : 0;
}

static int compared(double value, double target)
{
    return fabs(value - target) <= SAME * fabs(target) ? 0 : value > target ? 1 : -1;
}

void amount_style_target(struct amount_style *style, double value, double target)
{
    if (target <= value)
        style->below = fmax(style->below, target);
    else if (target > value && (style->above == 0 || target < style->above))
        style->above = target;
}

/* In the unit of the rounding. */
static double rounded(struct rounding rounding, double value, rounder *direction)
{
    double scale = pow(10, rounding.decimals);
    return direction(round(value * rounding.factor * scale * 1e6) / 1e6) / scale;
}

static bool crosses_target(struct amount_style style, struct rounding rounding, double value, rounder *direction)
{
    double written = rounded(rounding, value, direction) / rounding.factor;
    return (style.below != 0 && compared(written, style.below) != compared(value, style.below)) ||
           (style.above != 0 && compared(written, style.above) != compared(value, style.above));
}

/* A share near 1 shows the first digit of the rest. */
static struct rounding usual_rounding(struct amount_style style, double value)
{
    if (style.unit == MEASURE_SHARE)
        return (struct rounding){100, "%", MAX(decimals_for(100 * value, 2), decimals_for(100 - 100 * value, 1))};
    struct unit_scale scale = {style.period_s > 0 ? style.period_s : 1, ""};
    if (style.unit == MEASURE_SECONDS)
        scale = duration_scale(value);
    bool whole = style.unit == MEASURE_COUNT && value == floor(value);
    return (struct rounding){scale.factor, scale.name, whole ? 0 : decimals_for(value * scale.factor, 2)};
}

/* A time very near its target returns to seconds, because 125 s has no exact form in minutes. */
static struct rounding rounding_of(struct amount_style style, double value, rounder *direction)
{
    struct rounding rounding = usual_rounding(style, value);
    while (crosses_target(style, rounding, value, direction) && rounding.decimals < DECIMALS_MAX)
        if (++rounding.decimals > LONG_UNIT_DECIMALS_MAX && rounding.factor < 1)
            rounding = (struct rounding){1, "s", 0};
    return rounding;
}

/* ---- texts ---- */

/* Takes the digits. */
static char *with_unit(char *digits, struct rounding rounding)
{
    g_autofree char *taken = digits;
    return g_strconcat(taken, *rounding.unit != '\0' ? " " : "", rounding.unit, NULL);
}

static char *directed_words(struct amount_style style, double value, rounder *direction)
{
    struct rounding rounding = rounding_of(style, value, direction);
    return with_unit(g_strdup_printf("%.*f", rounding.decimals, rounded(rounding, value, direction)), rounding);
}

char *amount_text(struct amount_style style, double value)
{
    return isfinite(value) ? directed_words(style, value, round) : g_strdup("not measured");
}

char *rounded_words(enum measure_unit unit, double value)
{
    return amount_text((struct amount_style){.unit = unit}, value);
}

char *rate_words(double part, double whole, const char *noun)
{
    struct unit_scale period = rate_period(whole);
    struct amount_style style = {.unit = MEASURE_NUMBER, .period_s = period.factor};
    g_autofree char *some = amount_text(style, part), *all = amount_text(style, whole);
    return isnan(part) ? g_strdup_printf("%s %s/%s", all, noun, period.name)
                       : g_strdup_printf("%s of %s %s/%s", some, all, noun, period.name);
}

/* A narrow range vanishes in the rounding or in the interval. */
bool estimate_is_bound(struct interval value)
{
    double width = value.range.at_most - value.range.at_least;
    return value.range.censored != 0 && !(width <= 0.01 * value.centre) && !(width < (value.high - value.low) / 2);
}

bool estimate_is_unknown(enum measure_unit unit, struct interval value)
{
    double largest = unit == MEASURE_SHARE ? 1 : INFINITY;
    return value.range.censored != 0 && value.range.at_least <= 0 && value.range.at_most >= largest;
}

/* A single bound is rounded so that it stays true. */
char *amount_bounds_text(struct amount_style style, struct value_range range)
{
    bool has_low = range.at_least > 0, has_high = range.at_most < (style.unit == MEASURE_SHARE ? 1 : INFINITY);
    g_autofree char *low = directed_words(style, range.at_least, has_high ? round : floor);
    g_autofree char *high = directed_words(style, range.at_most, has_low ? round : ceil);
    if (has_low && has_high)
        return g_str_equal(low, high) ? g_strdup(low) : g_strconcat(low, " to ", high, NULL);
    return has_low    ? g_strconcat(RANGE_AT_LEAST " ", low, NULL)
           : has_high ? g_strconcat(RANGE_AT_MOST " ", high, NULL)
                      : g_strdup("unknown");
}

/* The interval is left out if it lies within the last digit. It has two ends if it is far from symmetric. */
char *estimate_text(struct amount_style style, struct interval value, bool with_interval)
{
    if (estimate_is_bound(value) && !isnan(value.centre))
        return amount_bounds_text(style, value.range);
    enum measure_unit unit = style.unit;
    struct rounding rounding = rounding_of(style, value.centre, round), coarse = rounding;
    double centre = value.centre * rounding.factor, half = (value.high - value.low) / 2 * rounding.factor;
    if (unit == MEASURE_COUNT)
        coarse.decimals = decimals_for(centre, 2);
    if (!isfinite(centre) || !isfinite(half) || half < pow(10, -coarse.decimals))
        return amount_text(style, value.centre);
    if (unit != MEASURE_SHARE && !value.of_median)
        coarse.decimals = MIN(coarse.decimals, MAX(decimals_for(half / 3, 1), decimals_for(centre, 1)));
    if (!crosses_target(style, coarse, value.centre, round))
        rounding = coarse;
    int decimals = rounding.decimals;
    g_autofree char *middle = g_strdup_printf("%.*f", decimals, rounded(rounding, value.centre, round));
    if (!with_interval)
        return with_unit(g_steal_pointer(&middle), rounding);
    value = interval_possible(unit, value);
    half = fmax(value.high - value.centre, value.centre - value.low) * rounding.factor;
    double near = fmin(value.high - value.centre, value.centre - value.low) * rounding.factor;
    bool lopsided = half > 2 * near && half > centre / 4;
    if (!(value.of_median && (half > centre / 2 || lopsided)) && value.low != 0 &&
        !(unit == MEASURE_SHARE && value.high == 1))
        return with_unit(g_strdup_printf("%s ± %.*f", middle, decimals, half), rounding);
    double low = value.low * rounding.factor, high = value.high * rounding.factor;
    int low_decimals = MIN(decimals_for(low, 2), MAX(decimals, decimals_for(low, 1)));
    g_autofree char *amount = with_unit(g_steal_pointer(&middle), rounding);
    return g_strdup_printf("%s (%.*f–%.*f)", amount, unit == MEASURE_SHARE ? decimals : low_decimals, low,
                           decimals_for(high, 2), high);
}
