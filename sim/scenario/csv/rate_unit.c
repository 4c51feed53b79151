/* A wrong unit changes the load by a large factor, so a name states a unit only if all of it has one of a few forms.
 * A part of a name, such as "min" or "k", never selects a unit. It only makes the user state one. */
#include "sim/scenario/csv/rate_unit.h"

#include <glib.h>

#include "models/base/units.h"
#include "sim/scenario/yaml/problem.h"
#include "sim/scenario/yaml/value.h"

#define FLAGS (G_REGEX_CASELESS | G_REGEX_RAW)
#define PERIOD "(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?)"
#define NAME "(?:[\\w\\x80-\\xff .,:#@=|&\\])-]|(?<!\\w)[([])*"

/* Whole names, without their labels. */
#define GROUPING "( ?(by|without) ?\\([\\w, .]*\\))? ?"
#define PROMQL_RATE "i?rate ?\\( ?([\\w:.]* ?\\[[^]]+\\]( offset \\w+)?|\\w+_total|\\.\\.\\.) ?\\)"
#define RECORDING_RULE "[\\w:]*:(sum_|avg_)?i?rate_?(\\d+[smhd])?"
#define PROMETHEUS                                                                                                     \
    "^((sum|avg|min|max)" GROUPING "\\( ?)*(" PROMQL_RATE "|" RECORDING_RULE ")( ?\\)" GROUPING                        \
    ")*( ?or vector\\(0\\))?$"
#define DATADOG "^(sum|avg|min|max):[\\w.]+( by ?)?\\.as_rate\\(\\)$"
#define KNOWN_COUNT "^(count|sum|NumberOfMessages(Sent|Received|Deleted|Published))$"
#define NAME_PER_PERIOD "^(" NAME "?)[([]?(?|(?:(?:\\b1)?(?<=\\S)/ ?| / |\\bper[ -])" PERIOD "|\\b[rqtm]p([sm]))[])]?$"

/* Parts that cast doubt on a name. */
#define ARITHMETIC "(?<!\\()\\*|[+^]|\\xc3\\x97|\\) ?/|\\) ?- ?(\\d|\\w+\\()|/ ?([\\d.]+\\b|\\w+\\()"
#define MULTIPLIER                                                                                                     \
    "\\b(\\d*k|m|mil|mio|mn|bn|tsd|(hundred|thousand|million|billion|lakh)s?|x ?\\d+|\\d+ ?x|1?00+s?|1e\\d+)\\b|"      \
    "\\b(kilo|mega|milli|[kmg](req|msg|mess|ops?\\b|ev|job|rec|task|order|call|hit|tx|[rqtm]p[sm]))"
#define OTHER_QUANTITY "%|\\b([kmgt]i?b|b(?= ?/)|[kmg]?(bytes?|bits?|bps)|ms|percent|pct|ratio|latency|backlog|lag)\\b"
#define OTHER_METRIC "(bytes|seconds)(_total)?\\b|_sum\\b|_per_(min|h|d)"
#define ANY_PERIOD                                                                                                     \
    "minut|hour|\\b(per|pro|por|par|mins?|h|hrs?|d|days?|daily|week\\w*|month\\w*|stunde|interval|[rqtmoce]p[mhd])"    \
    "\\b|"                                                                                                             \
    "(?<!k)\\d ?" PERIOD "\\b"
#define ANY_COUNT                                                                                                      \
    "^(messages|requests|jobs)$|count(s|er)?\\b|\\b(cnt|num|number|sum|total|cumulative|increase|i?delta|diff|deriv)"  \
    "(\\b|\\d|erence|ative)"

bool rate_text_matches(const char *pattern, const char *text)
{
    return g_regex_match_simple(pattern, text, FLAGS, 0);
}

static char *replaced(const char *pattern, const char *text, const char *replacement)
{
    g_autoptr(GRegex) regex = g_regex_new(pattern, G_REGEX_RAW, 0, NULL);
    char *result = g_regex_replace(regex, text, -1, 0, replacement, 0, NULL);
    return g_strstrip(result ? result : g_strdup(text));
}

/* The label __name__ is the name of the metric, so it stays. */
static char *without_labels(const char *name)
{
    g_autofree char *named = replaced("\\{ ?__name__=\"([\\w:]+)\"", name, "\\1{");
    g_autofree char *bare = replaced("\\{(\"(\\\\.|[^\"\\\\])*+\"|'[^']*+'|`[^`]*+`|[^\"'`{}])*+\\}", named, "");
    return replaced("\\s+", bare, " ");
}

/* Splits jobs_per_min and JobsPerMin into words. */
static char *words_of(const char *name)
{
    return replaced("_|([a-z])(?=[A-Z])", name, "\\1 ");
}

static int64_t period_ns(const char *word)
{
    char letter = g_ascii_tolower(*word);
    return NS_PER_S * (letter == 's' ? 1 : letter == 'm' ? 60 : letter == 'h' ? 3600 : 86400);
}

bool rate_unit_is_mentioned(const char *text)
{
    g_autofree char *bare = without_labels(text), *words = words_of(bare);
    return rate_text_matches("\\* ?\\d|" MULTIPLIER "|" ANY_PERIOD "|" ANY_COUNT, words);
}

bool rate_name_matches(const char *pattern, const char *name)
{
    g_autofree char *bare = without_labels(name);
    return rate_text_matches(pattern, bare);
}

struct rate_unit rate_unit_of_name(const char *name)
{
    g_autofree char *bare = without_labels(name), *words = words_of(bare);
    if (rate_text_matches(PROMETHEUS "|" DATADOG, bare))
        return rate_text_matches(OTHER_METRIC, bare)
                   ? (struct rate_unit){UNIT_SCALED, .reason = "may not count messages per second"}
                   : (struct rate_unit){UNIT_STATED, 1, NS_PER_S, NULL};
    if (rate_text_matches(KNOWN_COUNT, bare))
        return (struct rate_unit){UNIT_ASSUMED, 1, 0, NULL};
    if (rate_text_matches(ARITHMETIC, bare))
        return (struct rate_unit){UNIT_SCALED, .reason = "contains arithmetic"};
    if (rate_text_matches(OTHER_QUANTITY, words))
        return (struct rate_unit){UNIT_SCALED, .reason = "may not count messages"};
    g_auto(GStrv) parts = g_regex_split_simple(NAME_PER_PERIOD, words, FLAGS, 0);
    bool has_period = g_strv_length(parts) > 2;
    const char *subject = has_period ? parts[1] : words;
    if (rate_text_matches(has_period ? MULTIPLIER "|\\b\\d+\\b" : MULTIPLIER, subject))
        return (struct rate_unit){UNIT_SCALED, .reason = "may contain a multiplier"};
    if (has_period && !rate_text_matches(ANY_PERIOD, subject))
        return (struct rate_unit){UNIT_STATED, 1, period_ns(parts[2]), NULL};
    if (rate_text_matches("^(?!.*rate\\().*_total\\b(?!\\[)", bare))
        return (struct rate_unit){UNIT_UNKNOWN, .reason = "looks like a running counter: export its rate() instead"};
    if (rate_text_matches(ANY_COUNT, words) && !rate_text_matches("rate\\(", bare))
        return (struct rate_unit){UNIT_UNKNOWN, .reason = "may be a count"};
    if (rate_text_matches(ANY_PERIOD, words) || !rate_text_matches("^" NAME "$", words))
        return (struct rate_unit){UNIT_UNKNOWN, .reason = "has no clear unit"};
    return (struct rate_unit){UNIT_ASSUMED, 1, NS_PER_S, NULL};
}

char *rate_unit_parse(const char *text, struct rate_unit *ret)
{
    g_auto(GStrv) parts =
        g_regex_split_simple("^(\\d*\\.?\\d+|) ?(k?) ?(?:msgs?|messages?)? ?(?:/ ?|per[ _-])(.+)$", text, FLAGS, 0);
    *ret = (struct rate_unit){.kind = UNIT_STATED};
    if (g_strv_length(parts) > 3) {
        ret->messages = (*parts[1] ? g_ascii_strtod(parts[1], NULL) : 1) * (*parts[2] ? 1000 : 1);
        if (rate_text_matches("^" PERIOD "$", parts[3]))
            ret->period_ns = period_ns(parts[3]);
        else
            g_free(value_duration(parts[3], &ret->period_ns));
        if (ret->messages > 0 && ret->messages <= 1e12 && (ret->period_ns > 0 || rate_text_matches("^row$", parts[3])))
            return NULL;
    }
    g_autofree char *shown = problem_shown(text);
    return g_strdup_printf("'%s' is not a unit: write what 1 in the file means, such as 1/s, 1/min, 1000/s, 1/5m, or "
                           "1/row for a count in each row",
                           shown);
}
