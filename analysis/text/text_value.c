#include "analysis/text/text_value.h"

#include <math.h>
#include <stdio.h>

void text_seconds(double seconds, char text[24])
{
    if (isnan(seconds))
        snprintf(text, 24, "-");
    else if (seconds == 0)
        snprintf(text, 24, "0 s");
    else if (seconds < 1e-3)
        snprintf(text, 24, "%.1f us", seconds * 1e6);
    else if (seconds < 1)
        snprintf(text, 24, "%.2f ms", seconds * 1e3);
    else if (seconds < 1000)
        snprintf(text, 24, "%.3f s", seconds);
    else
        snprintf(text, 24, "%.0f s", seconds);
}

void text_share(double share, char text[24])
{
    if (isnan(share))
        snprintf(text, 24, "-");
    else
        snprintf(text, 24, "%.3f %%", share * 100);
}

void text_count(double count, char text[24])
{
    if (isnan(count))
        snprintf(text, 24, "-");
    else if (count == floor(count))
        snprintf(text, 24, "%.0f", count);
    else
        snprintf(text, 24, "%.2f", count);
}

/* The factor and the name of the unit for a value of this size. */
static double value_scale(enum measure_unit unit, double size, const char **ret_name)
{
    bool seconds = unit == MEASURE_SECONDS;
    *ret_name = unit == MEASURE_SHARE ? " %" : !seconds ? "" : size < 1e-3 ? " us" : size < 1 ? " ms" : " s";
    return unit == MEASURE_SHARE ? 100 : !seconds ? 1 : size < 1e-3 ? 1e6 : size < 1 ? 1e3 : 1;
}

char *text_value(enum measure_unit unit, double value)
{
    const char *name;
    double scale = value_scale(unit, value == 0 ? 1 : fabs(value), &name);
    bool whole = unit == MEASURE_COUNT || (unit == MEASURE_NUMBER && value == floor(value) && fabs(value) < 1e15);
    return g_strdup_printf(whole ? "%.0f%s" : "%.6g%s", value * scale, name);
}

/* For a mean: two significant digits of the half-width. */
static int mean_digits(double half_width)
{
    return CLAMP(1 - (int)floor(log10(half_width)), 0, 4);
}

/* For a median: two significant digits of the width, and one more if the centre is small compared with it. At most four
 * significant digits of the value, which is the accuracy of percentiles. */
static int median_digits(double centre, double width, double size)
{
    int most = 3 - (int)floor(log10(size)), small = fabs(centre) < width / 2;
    return CLAMP(width > 0 ? MIN(1 - (int)floor(log10(width)) + small, most) : most, 0, 4);
}

/* If all values are equal except for rounding errors, the mean is written without an interval. */
static bool interval_is_point(const struct interval *interval, double size)
{
    double width = interval->high - interval->low;
    return isnan(width) || size <= 0 || (!interval->of_median && width <= size * 1e-9);
}

/* The largest absolute value of the interval. */
static double interval_size(const struct interval *interval)
{
    return fmax(fabs(interval->centre), fmax(fabs(interval->low), fabs(interval->high)));
}

static char *interval_write(enum measure_unit unit, const struct interval *interval, double scale, const char *name,
                            bool sign)
{
    double size = interval_size(interval);
    double centre = interval->centre * scale, low = interval->low * scale, high = interval->high * scale;
    if (isnan(centre))
        return g_strdup("-");
    if (interval_is_point(interval, size))
        return g_strdup_printf(sign && size > 0 ? "%+.4g%s" : "%.4g%s", centre, name);
    int digits = interval->of_median ? median_digits(centre, high - low, size * scale) : mean_digits(high - centre);
    if (interval->of_median)
        return g_strdup_printf(sign ? "%+.*f [%+.*f, %+.*f]%s" : "%.*f [%.*f, %.*f]%s", digits, centre, digits, low,
                               digits, high, name);
    double most = unit == MEASURE_SHARE ? scale : INFINITY;
    if (!sign && centre >= 0 && centre <= most && (low < 0 || high > most)) /* no value can be there */
        return g_strdup_printf("%.*f (%.*f to %.*f)%s", digits, centre, low < 0 ? 0 : digits, fmax(low, 0),
                               high > most ? 0 : digits, fmin(high, most), name);
    return g_strdup_printf(sign ? "%+.*f +- %.*f%s" : "%.*f +- %.*f%s", digits, centre, digits, high - centre, name);
}

char *text_interval(enum measure_unit unit, const struct interval *interval, bool sign)
{
    const char *name;
    double size = interval_size(interval);
    double scale = value_scale(unit, size <= 0 ? 1 : size, &name);
    return interval_write(unit, interval, scale, name, sign);
}

char *text_interval_bare(enum measure_unit unit, const struct interval *interval, double typical)
{
    const char *name;
    double scale = value_scale(unit, typical, &name);
    return interval_write(unit, interval, scale, "", false);
}

const char *text_unit(enum measure_unit unit, double typical)
{
    const char *name;
    value_scale(unit, typical, &name);
    return name[0] == ' ' ? name + 1 : name;
}
