/* Builds the axis labels, with units, for the figures of `crashq plot`, and the column heads of measures in reports. If
 * the user's label names a unit, the axis counts in this unit if it can. Otherwise the unit of the axis replaces the
 * written one, with a warning. */
#include <math.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/say.h"

#define SHORT_TIMES "[nuµμm]?s|[nuµμm]?secs?|(?:nano|micro|milli)?seconds?|minutes?|hours?|days?"
#define TIMES "(?:" SHORT_TIMES "|mins?|hrs?|h|d)"
#define MULTIPLES "thousands?|millions?|[x×] ?10+|10{3,}|10\\^[0-9]|[kKM] ?(?:msgs?|messages|ops|req|Hz)?"
#define SIZES "[kKMGT]i?(?:B|bit|b)(?:ps)?|(?:kilo|mega|giga)bytes|bits?"
#define UNITS "(?:" TIMES "|%|percent|fraction|Hz|B|bytes|" SIZES "|" MULTIPLES ")"
#define TO_ONE "(?:from |between )?0(?:\\.0)? ?(?:to|and|-|–|\\.{2,3}|…|,) ?1(?:\\.0)?"

/* The ways to write a unit. The first match counts, and its group is the unit. */
static const char *const unit_forms[] = {
    " *[(\\[](?:in )?([^()\\[\\],]*(?:/ ?|per )" TIMES ")(?:,[^)\\]]*)?[)\\]]",
    " *[(\\[](?:[^()\\[\\]]*, )?(?:in )?(" UNITS ")(?:,[^)\\]]*)?[)\\]]",
    "(?:,? in |, | / |(?<![0-9=:]) )((?:(?:" MULTIPLES ") )?[^ /]+/" TIMES ")(?![^ ,])",
    "(?:,? in)? ((?:(?:" MULTIPLES "|" SIZES "|bytes) (?:of )?(?:[a-z]+ )?)?per " TIMES ")(?![^ ,:])",
    "(?:,? in | / )(" UNITS ")(?![^ ,])",
    "(?<![0-9=:]),? (" SHORT_TIMES "|%)$",
};

struct written_unit {
    enum { WRITTEN_NONE, WRITTEN_TIME, WRITTEN_RATE, WRITTEN_PERCENT, WRITTEN_BYTES, WRITTEN_OTHER } kind;
    double factor;  /* from seconds, or from a rate per second, to this unit */
    int begin, end; /* in the label, with its brackets */
};

static const struct {
    const char *symbol, *names;
    double per_second;
} times[] = {{"ns", "ns|nsecs?|nanoseconds?", 1e9},  {"µs", "(u|µ|μ)(s|secs?)|microseconds?", 1e6},
             {"ms", "ms|msecs?|milliseconds?", 1e3}, {"s", "s|secs?|seconds?", 1},
             {"min", "mins?|minutes?", 1 / 60.0},    {"h", "h|hrs?|hours?", 1 / 3600.0},
             {"d", "d|days?", 1 / 86400.0}};

/* How many of the unit of time at the end of a text make a second. 0: the text ends otherwise. */
static double time_factor(const char *text)
{
    for (size_t i = 0; i < G_N_ELEMENTS(times); i++) {
        g_autofree char *pattern = g_strdup_printf("(^|[ /0-9])(%s)$", times[i].names);
        if (g_regex_match_simple(pattern, text, G_REGEX_CASELESS, 0))
            return times[i].per_second;
    }
    return 0;
}

char *rate_axis_words(double rate, double factor)
{
    for (size_t i = 0; i < G_N_ELEMENTS(times); i++)
        if (fabs(factor * times[i].per_second - 1) < 1e-6)
            return g_strdup_printf(rate * factor < 100 ? "%.3g/%s" : "%.0f/%s", rate * factor, times[i].symbol);
    return g_strdup_printf("%.0f/s", rate);
}

static void unit_classify(struct written_unit *unit, const char *name)
{
    bool rate = strchr(name, '/') != NULL || strstr(name, "per ") != NULL;
    bool scaled = g_regex_match_simple("(?<!\\w)(" MULTIPLES "|" SIZES "|B|bytes)(?!\\w)", name, 0, 0);
    unit->factor = g_str_equal(name, "Hz") ? 1 : time_factor(name);
    if (g_str_equal(name, "%") || g_str_equal(name, "percent"))
        unit->kind = WRITTEN_PERCENT;
    else if (g_str_equal(name, "B") || g_str_equal(name, "bytes"))
        unit->kind = WRITTEN_BYTES;
    else if (scaled || unit->factor == 0)
        unit->kind = WRITTEN_OTHER;
    else
        unit->kind = rate || g_str_equal(name, "Hz") ? WRITTEN_RATE : WRITTEN_TIME;
    if (unit->kind == WRITTEN_RATE)
        unit->factor = 1 / unit->factor;
}

static struct written_unit unit_find(const char *label)
{
    struct written_unit unit = {.kind = WRITTEN_NONE};
    for (size_t i = 0; i < G_N_ELEMENTS(unit_forms) && g_utf8_validate(label, -1, NULL); i++) {
        g_autoptr(GRegex) form = g_regex_new(unit_forms[i], G_REGEX_CASELESS, 0, NULL);
        g_autoptr(GMatchInfo) match = NULL;
        if (!g_regex_match(form, label, 0, &match))
            continue;
        g_autofree char *name = g_match_info_fetch(match, 1);
        g_match_info_fetch_pos(match, 0, &unit.begin, &unit.end);
        unit_classify(&unit, name);
        break;
    }
    return unit;
}

static const char *axis_words(const struct drawing *drawing, char letter, const char *words)
{
    struct figure_texts *texts = drawing->texts;
    if (texts == NULL || letter == '\0')
        return words;
    texts->labelled[letter == 'y'] = true;
    return texts->axes[letter == 'y'] != NULL ? texts->axes[letter == 'y'] : words;
}

/* The words with a remark in brackets, which joins the brackets of a unit at their end. */
static char *remark_join(const char *words, const char *remark, bool has_unit)
{
    int last = (int)strlen(words) - 1;
    bool told = strstr(words, remark) != NULL ||
                (has_unit && g_regex_match_simple("\\blog(arithmic)?\\b", words, G_REGEX_RAW, 0));
    if (*remark == '\0' || (told && strchr(remark, ' ') != NULL))
        return g_strdup(words);
    return has_unit && strchr(")]", words[last]) != NULL
               ? g_strdup_printf("%.*s, %s%c", last, words, remark, words[last])
               : g_strdup_printf("%s (%s)", words, remark);
}

/* A range such as "(0 to 1)" is false on an axis in percent. */
static struct written_unit fraction_find(const char *label)
{
    struct written_unit unit = {.kind = WRITTEN_NONE};
    g_autoptr(GRegex) form = g_regex_new(" *[(\\[](?:[^()\\[\\]]*[,:] )?" TO_ONE "[)\\]]|,? " TO_ONE "$", 0, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    if (g_utf8_validate(label, -1, NULL) && g_regex_match(form, label, 0, &match) &&
        g_match_info_fetch_pos(match, 0, &unit.begin, &unit.end))
        unit.kind = WRITTEN_OTHER;
    return unit;
}

/* The label with the unit of the axis instead of the written one. */
static char *unit_replace(const struct drawing *drawing, const char *words, struct written_unit written,
                          const char *unit)
{
    if (written.kind == WRITTEN_NONE && strchr(unit, '%') != NULL)
        written = fraction_find(words);
    g_autofree char *rest = g_strdup_printf("%.*s%s", written.begin, words, words + written.end);
    char *label = remark_join(rest, unit, false);
    if (written.kind != WRITTEN_NONE && drawing->refusal == NULL)
        cli_say(stderr, "crashq: warning: the values do not have the unit of the label '%s', so it reads '%s'\n", words,
                label);
    return label;
}

char *axis_label(const struct drawing *drawing, char letter, const char *words, const char *unit)
{
    words = axis_words(drawing, letter, words);
    struct written_unit written = unit_find(words);
    if (written.kind == WRITTEN_PERCENT && g_str_equal(unit, "%"))
        return g_strdup(words);
    return unit_replace(drawing, words, written, unit);
}

char *axis_title(const struct drawing *drawing, char letter, const char *words, struct axis *axis)
{
    words = axis_words(drawing, letter, words);
    struct written_unit written = unit_find(words);
    const char *unit = axis_unit(axis), *scale = axis_scale_words(axis);
    bool converts =
        (written.kind == WRITTEN_TIME && axis->unit == MEASURE_SECONDS) || (written.kind == WRITTEN_RATE && axis->rate);
    axis->factor = converts ? written.factor : axis_long_time_factor(axis);
    if (converts || (written.kind == WRITTEN_PERCENT && axis->unit == MEASURE_SHARE) ||
        (written.kind == WRITTEN_BYTES && axis->bytes))
        return remark_join(words, axis->unit == MEASURE_COUNT ? unit : scale, true);
    g_autofree char *rate = g_strconcat("per second", *scale != '\0' ? ", " : "", scale, NULL);
    return unit_replace(drawing, words, written, axis->rate ? rate : unit);
}

static void axis_quantity_set(struct axis *axis, const char *path)
{
    axis->rate = measure_has(path, TRAIT_PER_SECOND);
    axis->bytes = measure_has(path, TRAIT_BYTES);
}

char *measure_title(const struct drawing *drawing, char letter, const char *path, struct axis *axis)
{
    g_autofree char *words = measure_words(drawing, path);
    axis_quantity_set(axis, path);
    if (drawing->plotted != NULL)
        text_index(drawing->plotted, path);
    return axis_title(drawing, letter, words, axis);
}

char *measure_head(const struct drawing *drawing, const char *path)
{
    struct axis axis = {0};
    g_autofree char *words = measure_words(drawing, path);
    struct written_unit written = unit_find(words);
    axis_quantity_set(&axis, path);
    if ((axis.rate && written.kind == WRITTEN_RATE && written.factor == 1) ||
        (axis.bytes && written.kind == WRITTEN_BYTES))
        return g_steal_pointer(&words);
    return unit_replace(drawing, words, written, axis.rate ? "per second" : "");
}

char *setting_title(const struct drawing *drawing, const char *words, const char *value, const char *scale,
                    double *ret_factor)
{
    words = axis_words(drawing, 'x', words);
    struct written_unit written = unit_find(words), own = {.kind = WRITTEN_NONE};
    unit_classify(&own, value + strspn(value, G_CSET_DIGITS ". "));
    bool same = written.kind == own.kind && own.kind != WRITTEN_OTHER;
    *ret_factor = same && (own.kind == WRITTEN_TIME || own.kind == WRITTEN_RATE) ? written.factor : 0;
    return *ret_factor > 0 || (same && own.kind == WRITTEN_PERCENT) ? remark_join(words, scale, true)
                                                                    : unit_replace(drawing, words, written, scale);
}
