/* Reads and writes numbers with units. A unit is a name with a whole factor. The product of number and factor is
 * computed in 128 bits and must be a whole number. */
#include "sim/scenario/yaml/value.h"

#include <string.h>

#include "models/base/units.h"
#include "sim/scenario/yaml/problem.h"

__extension__ typedef unsigned __int128 wide;

enum { DIGITS_MAX = 19 };

struct unit {
    const char *name;
    uint64_t factor;
};

/* Both tables end with a NULL name. */
static const struct unit durations[] = {{"ns", 1},
                                        {"nanoseconds", 1},
                                        {"us", NS_PER_US},
                                        {"microseconds", NS_PER_US},
                                        {"usec", NS_PER_US},
                                        {"msec", NS_PER_MS},
                                        {"ms", NS_PER_MS},
                                        {"milliseconds", NS_PER_MS},
                                        {"s", NS_PER_S},
                                        {"secs", NS_PER_S},
                                        {"seconds", NS_PER_S},
                                        {"m", 60 * NS_PER_S},
                                        {"mins", 60 * NS_PER_S},
                                        {"minutes", 60 * NS_PER_S},
                                        {"h", 3600 * NS_PER_S},
                                        {"hr", 3600 * NS_PER_S},
                                        {"hrs", 3600 * NS_PER_S},
                                        {"hours", 3600 * NS_PER_S},
                                        {"d", 86400 * NS_PER_S},
                                        {"days", 86400 * NS_PER_S},
                                        {"w", 86400 * NS_PER_S * 7},
                                        {"weeks", 86400 * NS_PER_S * 7},
                                        {"y", 86400 * NS_PER_S * 365},
                                        {"years", 86400 * NS_PER_S * 365},
                                        {NULL, 0}};
static const struct unit sizes[] = {{"B", 1},     {"KiB", 1024}, {"MiB", 1024 * 1024}, {"GiB", 1024 * 1024 * 1024},
                                    {"kB", 1000}, {"KB", 1000},  {"MB", 1000 * 1000},  {"GB", 1000 * 1000 * 1000},
                                    {"TiB", UINT64_C(1) << 40}, {"TB", UINT64_C(1000000000000)}, {NULL, 0}};

static const struct unit *unit_find(const struct unit *units, const char *name)
{
    for (; units->name; units++)
        if (g_str_equal(units->name, name))
            return units;
    return NULL;
}

/* Reads the unit of a duration, which can follow a space and lack its plural s. Moves *at past it. */
static const struct unit *duration_unit(const char **at)
{
    const char *name = *at + (**at == ' ');
    if (g_str_has_prefix(name, "\u00b5s") || g_str_has_prefix(name, "\u03bcs")) { /* the micro sign, or a Greek mu */
        *at = g_utf8_next_char(name) + 1;
        return unit_find(durations, "us");
    }
    size_t length = strspn(name, G_CSET_a_2_z);
    g_autofree char *exact = g_strndup(name, length), *plural = g_strconcat(exact, "s", NULL);
    const struct unit *unit = unit_find(durations, exact);
    if (!unit && length > 2) /* "1 day" means days, but "1m" does not mean ms */
        unit = unit_find(durations, plural);
    *at = name + length;
    return unit;
}

/* The unit of time in the rest of a rate or a bandwidth: /s, /sec, " / min" or " per second". NULL: there is none. */
static const struct unit *per_unit(const char *at)
{
    at += *at == ' ';
    if (*at != '/' && !g_str_has_prefix(at, "per "))
        return NULL;
    at += *at == '/' ? 1 : strlen("per");
    const struct unit *unit = duration_unit(&at);
    return *at == '\0' ? unit : NULL;
}

static char *wrong(const char *text, const char *what)
{
    g_autofree char *shown = problem_shown(text);
    return g_strdup_printf("'%s' is not %s", shown, what);
}

/* The problem of a text that does not start with a number. */
static char *no_number(const char *text, const char *what)
{
    if (text[0] == '0' && g_ascii_isdigit(text[1])) /* 010 is 8 to some readers of YAML, and 10 to others */
        return wrong(text, "a number: write it without leading zeros");
    return wrong(text, what);
}

bool decimal_scan(const char **at, struct decimal *ret)
{
    const char *c = *at;
    struct decimal number = {0, 0};
    unsigned digits = 0;
    bool point = false;
    if (c[0] == '0' && g_ascii_isdigit(c[1]))
        return false;
    for (; g_ascii_isdigit(*c) || (*c == '.' && !point && digits > 0 && g_ascii_isdigit(c[1])); c++) {
        if (*c == '.') {
            point = true;
            continue;
        }
        if (digits++ == DIGITS_MAX)
            return false;
        number.digits = number.digits * 10 + (uint64_t)(*c - '0');
        number.scale += point;
    }
    if (digits == 0)
        return false;
    *at = c;
    *ret = number;
    return true;
}

static uint64_t power_of_ten(unsigned exponent)
{
    uint64_t power = 1;
    while (exponent-- > 0)
        power *= 10;
    return power;
}

bool decimal_scale(struct decimal number, uint64_t factor, uint64_t *ret)
{
    wide product = (wide)number.digits * factor;
    uint64_t divisor = power_of_ten(number.scale);
    if (product % divisor != 0 || product / divisor > UINT64_MAX)
        return false;
    *ret = (uint64_t)(product / divisor);
    return true;
}

char *decimal_text(uint64_t digits, unsigned scale)
{
    while (scale > 0 && digits % 10 == 0) {
        digits /= 10;
        scale--;
    }
    uint64_t power = power_of_ten(scale);
    if (scale == 0)
        return g_strdup_printf("%" G_GUINT64_FORMAT, digits);
    return g_strdup_printf("%" G_GUINT64_FORMAT ".%0*" G_GUINT64_FORMAT, digits / power, (int)scale, digits % power);
}

/* ---- readers ---- */

/* Reads a part of a duration, such as the 30s of 1m30s, adds it to the sum and moves *at past it. Its unit must be
 * smaller than *above, the unit of the previous part. */
static char *duration_part(const char *text, const char **at, uint64_t *above, int64_t *sum_ns)
{
    struct decimal number;
    if (!decimal_scan(at, &number))
        return no_number(text, "a duration: write a number and a unit, such as 10s, 1.5ms or 1m30s");
    if (**at == '\0')
        return g_strdup_printf("a duration needs a unit: write %ss, %sms or %sus", text, text, text);
    if (**at == ':')
        return wrong(text, "a duration: write units, such as 1m30s");
    const struct unit *unit = duration_unit(at);
    if (!unit)
        return wrong(text, "a duration: use ns, us, ms, s, m (minutes), h, d, w or y");
    if (unit->factor >= *above)
        return wrong(text, "a duration: larger units come first, such as 1m30s");
    uint64_t ns;
    if ((wide)number.digits * unit->factor / power_of_ten(number.scale) > (wide)(DURATION_MAX_NS - *sum_ns))
        return wrong(text, "a duration below 100 years");
    if (!decimal_scale(number, unit->factor, &ns))
        return g_strdup_printf("'%s' is more precise than a nanosecond", text);
    *above = unit->factor;
    *sum_ns += (int64_t)ns;
    return NULL;
}

char *value_duration(const char *text, int64_t *ret_ns)
{
    const char *at = text;
    uint64_t above = UINT64_MAX;
    int64_t sum_ns = 0;
    char *problem = NULL;
    if (!g_str_equal(text, "0"))
        do {
            problem = duration_part(text, &at, &above, &sum_ns);
            at += !problem && at[0] == ' ' && at[1] != '\0';
        } while (!problem && *at != '\0');
    if (!problem)
        *ret_ns = sum_ns;
    return problem;
}

char *value_size(const char *text, uint64_t *ret_bytes)
{
    const char *at = text;
    struct decimal number;
    if (!decimal_scan(&at, &number))
        return no_number(text, "a size: write a number and a unit, such as 256B or 4KiB");
    if (*at == '\0')
        return g_strdup_printf("a size needs a unit: write %sB, %sKiB or %sMB", text, text, text);
    const struct unit *unit = unit_find(sizes, at + (*at == ' '));
    if (!unit)
        return wrong(text, "a size: use B, KiB, MiB, GiB, kB, MB or GB");
    if (!decimal_scale(number, unit->factor, ret_bytes))
        return wrong(text, "a whole number of bytes");
    return NULL;
}

/* Reads 100Mbps or 100 Mbit/s. Mb/s is left out, because it can be a typo for MB/s. */
static bool bits_read(const char *text, uint64_t *ret_bytes_per_s)
{
    static const struct unit bits[] = {{"kbps", 125}, {"kbit/s", 125}, {"mbps", 125000}, {"mbit/s", 125000},
                                       {"gbps", 125000000}, {"gbit/s", 125000000}, {NULL, 0}};
    struct decimal number;
    if (!decimal_scan(&text, &number))
        return false;
    g_autofree char *symbol = g_strchug(g_strdup(text));
    *symbol = g_ascii_tolower(*symbol);
    const struct unit *unit = unit_find(bits, symbol);
    return unit && decimal_scale(number, unit->factor, ret_bytes_per_s) && *ret_bytes_per_s > 0;
}

char *value_bandwidth(const char *text, uint64_t *ret_bytes_per_s)
{
    uint64_t bytes_per_s = 0;
    if (!g_str_equal(text, "unlimited") && !bits_read(text, &bytes_per_s)) {
        const char *per = strchr(text, '/') ? strchr(text, '/') : strstr(text, " per ");
        const struct unit *time = per ? per_unit(per) : NULL;
        if (!time || time->factor != NS_PER_S)
            return wrong(text, "a bandwidth: write a size per second, such as 100MB/s or 1Gbps, or unlimited");
        g_autofree char *size = g_strchomp(g_strndup(text, (size_t)(per - text)));
        char *problem = value_size(size, &bytes_per_s);
        if (problem)
            return problem;
        if (bytes_per_s == 0)
            return g_strdup("a bandwidth must be above 0: write 'unlimited' for no limit");
    }
    *ret_bytes_per_s = bytes_per_s;
    return NULL;
}

/* A share without a percent sign is ambiguous: 0.1 can mean 10% or 0.1%. The problem offers both. */
static char *share_without_sign(const char *text, struct decimal number)
{
    uint64_t percent_e6;
    if (number.scale == 0 || !decimal_scale(number, 100000000, &percent_e6) || percent_e6 > 100000000)
        return g_strdup_printf("a percentage needs a percent sign: write %s%%", text);
    g_autofree char *percent = decimal_text(percent_e6, 6);
    return g_strdup_printf("a percentage needs a percent sign: write %s%% for %s of the whole, or %s%%", percent, text,
                           text);
}

char *value_share(const char *text, uint32_t *ret_ppm)
{
    const char *at = text;
    struct decimal number;
    if (!decimal_scan(&at, &number))
        return no_number(text, "a percentage: write for example 0.1%");
    if (*at == '\0' && number.digits > 0)
        return share_without_sign(text, number);
    if (*at != '\0' && !g_str_equal(at + (*at == ' '), "%"))
        return wrong(text, "a percentage: write for example 0.1%");
    uint64_t ppm;
    if (number.digits / power_of_ten(number.scale) > 100)
        return wrong(text, "a percentage: the maximum is 100%");
    if (!decimal_scale(number, 10000, &ppm))
        return wrong(text, "a percentage: it can have at most 4 decimals");
    if (ppm > 1000000)
        return wrong(text, "a percentage: the maximum is 100%");
    *ret_ppm = (uint32_t)ppm;
    return NULL;
}

char *value_count(const char *text, uint64_t *ret)
{
    bool padded = text[0] == '0' && text[1] != '\0', digits = text[strspn(text, G_CSET_DIGITS)] == '\0';
    if (padded || !g_ascii_string_to_unsigned(text, 10, 0, UINT64_MAX, ret, NULL)) {
        if (!padded && digits && text[0] != '\0')
            return wrong(text, "a possible count: the maximum is 18446744073709551615");
        return no_number(text, "a count: write a whole number in digits");
    }
    return NULL;
}

#define RATE_INTERVAL_MAX_NS (INT64_C(100) * 86400 * NS_PER_S)

char *value_rate(const char *text, int64_t *ret_interval_ns)
{
    const char *at = text;
    struct decimal number;
    if (!decimal_scan(&at, &number))
        return no_number(text, "a rate: write a number and a unit, such as 200/s or 10/m");
    if (*at == '\0')
        return g_strdup_printf("a rate needs a unit: write %s/s, %s/m or %s/h", text, text, text);
    if (*at == ',')
        return wrong(text, "a rate: write its number without a comma, such as 1500/s or 1.5/s");
    static const char *const nouns[] = {" messages", " msgs", " msg"};
    for (size_t i = 0; i < G_N_ELEMENTS(nouns); i++)
        at += g_str_has_prefix(at, nouns[i]) ? strlen(nouns[i]) : 0;
    const struct unit *unit = per_unit(at);
    if (!unit)
        return wrong(text, "a rate: use /s, /m, /h or /d");
    wide nearest = (wide)unit->factor * power_of_ten(number.scale) + number.digits / 2;
    wide interval = number.digits == 0 ? 0 : nearest / number.digits;
    if (interval < 1 || interval > (wide)RATE_INTERVAL_MAX_NS)
        return wrong(text, "a rate between one in 100 days and 1000000000/s");
    *ret_interval_ns = (int64_t)interval;
    return NULL;
}

char *value_number(const char *text, int64_t *ret_ppm)
{
    const char *at = text;
    struct decimal number;
    uint64_t ppm;
    if (!decimal_scan(&at, &number) || *at != '\0' || !decimal_scale(number, 1000000, &ppm) || ppm > INT64_MAX / 1000)
        return wrong(text, "a number with at most six decimals");
    *ret_ppm = (int64_t)ppm;
    return NULL;
}

char *value_bool(const char *text, bool *ret)
{
    uint8_t index;
    g_autofree char *lower = g_ascii_strdown(text, -1);
    bool known = g_str_equal(lower, "true") || g_str_equal(lower, "false");
    char *problem = value_word(known ? lower : text, "true|false", &index);
    if (!problem)
        *ret = index == 0;
    return problem;
}

char *value_word(const char *text, const char *words, uint8_t *ret_index)
{
    const char *word = words;
    for (uint8_t i = 0; *word != '\0'; i++) {
        size_t length = strcspn(word, "|");
        if (strncmp(word, text, length) == 0 && text[length] == '\0') {
            *ret_index = i;
            return NULL;
        }
        word += length + (word[length] == '|');
    }
    g_auto(GStrv) all = g_strsplit(words, "|", -1);
    g_autoptr(GString) allowed = g_string_new(NULL);
    for (uint8_t i = 0; all[i]; i++)
        g_string_append_printf(allowed, "%s%s", i == 0 ? "" : !all[i + 1] ? " or " : ", ", all[i]);
    g_autofree char *shown = problem_shown(text);
    return g_strdup_printf("invalid value '%s': write %s", shown, allowed->str);
}

/* ---- writers ---- */

char *duration_text(int64_t ns)
{
    static const struct {
        int64_t factor;
        const char *unit;
    } whole[] = {{86400 * NS_PER_S, "d"}, {3600 * NS_PER_S, "h"}};
    static const char *const fractions[] = {"ns", "us", "ms", "s"};
    for (size_t i = 0; i < G_N_ELEMENTS(whole); i++)
        if (ns > 0 && ns % whole[i].factor == 0)
            return g_strdup_printf("%" G_GINT64_FORMAT "%s", ns / whole[i].factor, whole[i].unit);
    unsigned thousands = ns == 0 || ns >= NS_PER_S ? 3 : ns >= NS_PER_MS ? 2 : ns >= NS_PER_US ? 1 : 0;
    g_autofree char *number = decimal_text((uint64_t)ns, 3 * thousands);
    return g_strconcat(number, fractions[thousands], NULL);
}

char *size_text(uint64_t bytes)
{
    static const char *const descending[] = {"GB", "GiB", "MB", "MiB", "kB", "KiB"};
    for (size_t i = 0; i < G_N_ELEMENTS(descending); i++) {
        uint64_t factor = unit_find(sizes, descending[i])->factor;
        if (bytes > 0 && bytes % factor == 0)
            return g_strdup_printf("%" G_GUINT64_FORMAT "%s", bytes / factor, descending[i]);
    }
    return g_strdup_printf("%" G_GUINT64_FORMAT "B", bytes);
}

char *share_text(uint32_t ppm)
{
    g_autofree char *number = decimal_text(ppm, 4);
    return g_strconcat(number, "%", NULL);
}

char *word_text(const char *words, uint8_t index)
{
    g_auto(GStrv) all = g_strsplit(words, "|", -1);
    return g_strdup(all[index]);
}
