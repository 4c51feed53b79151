/* Formats a double exactly as "%.9g" does, but faster, for CSV files with millions of numbers.
 *
 * A product with an exact power of ten has a relative error of at most 2^-53. So it rounds to the right nine digits
 * unless it is very near a tie. Such values, and those that need an exponent, are left to the C library. */
#include "analysis/text/digits.h"

#include <math.h>

static const double powers[] = {1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12};

/* Appends digits / 10^decimals, without zeros at the end of the fraction. */
static void decimal_append(GString *text, guint32 digits, int decimals)
{
    char room[16], *end = room + sizeof room, *at = end;
    for (; decimals > 0 && digits % 10 == 0; decimals--)
        digits /= 10;
    for (; digits > 0 || decimals >= 0; digits /= 10) {
        *--at = (char)('0' + digits % 10);
        if (--decimals == 0)
            *--at = '.';
    }
    g_string_append_len(text, at, end - at);
}

static gboolean plain_append(GString *text, double value)
{
    if (signbit(value) || !(value < 999999999))
        return FALSE;
    if (value == (guint32)value) {
        decimal_append(text, (guint32)value, 0);
        return TRUE;
    }
    for (int decimals = 0; decimals < (int)G_N_ELEMENTS(powers); decimals++) {
        double scaled = value * powers[decimals];
        if (scaled < 1e8)
            continue;
        guint32 whole = (guint32)scaled;
        if (fabs(scaled - whole - 0.5) < 1e-6)
            return FALSE;
        decimal_append(text, whole + (scaled - whole > 0.5), decimals);
        return TRUE;
    }
    return FALSE;
}

void digits_append(GString *text, double value)
{
    char room[G_ASCII_DTOSTR_BUF_SIZE];
    if (!plain_append(text, value))
        g_string_append(text, g_ascii_formatd(room, sizeof room, "%.9g", value));
}
