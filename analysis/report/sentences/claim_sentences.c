/* Writes the summary of a comparison or a sweep. Each kind of claim has its own sentence template. */
#include "analysis/report/scorecard_table.h"
#include "analysis/report/sentences/claim_text.h"
#include "analysis/report/sentences/reasons.h"
#include "analysis/result/scorecard/run_groups.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/setting_effects.h"
#include "sim/scenario/yaml/path_patterns.h"

#define SIMILAR_RATIO 1.4
enum { NAMES_MAX = 4, LOSS_NAMES_MAX = 8, SENTENCE_BYTES_MAX = 190, RUNS_FOR_INTERVALS = 6 };

static const struct {
    const char *verb, *unit; /* around a value. A count gets its plural ending after the unit */
    const char *noun, *better;
} phrases[SCORE_ROWS] = {
    [SCORE_LOST] = {"lost", " message", "the number of lost messages", "lost fewer messages"},
    [SCORE_DROPPED] = {"had consumers drop", " message", "the number of dropped messages", "dropped fewer messages"},
    [SCORE_DUPLICATED] = {"duplicated", " message", "the number of duplicates", "had fewer duplicates"},
    [SCORE_FAILED] = {"failed to publish", " message", "the number of failed publishes", "had fewer failed publishes"},
    [SCORE_UNFINISHED] = {"left", " unfinished message", "the number of unfinished messages",
                          "left fewer messages unfinished"},
    [SCORE_PUBLISH_AVAILABILITY] = {"had a publishing availability of", "", "publishing availability",
                                    "had higher publishing availability"},
    [SCORE_DELIVERY_AVAILABILITY] = {"had a delivery availability of", "", "delivery availability",
                                     "had higher delivery availability"},
    [SCORE_PUBLISH_OUTAGE] = {"had a publishing outage of", "", "the publishing outage",
                              "had a shorter publishing outage"},
    [SCORE_DELIVERY_OUTAGE] = {"had a delivery outage of", "", "the delivery outage", "had a shorter delivery outage"},
    [SCORE_PUBLISH_STOP] = {"stopped publishing for", "", "the publishing stop", NULL},
    [SCORE_DELIVERY_STOP] = {"stopped delivering for", "", "the delivery stop", "had a shorter delivery stop"},
    [SCORE_ON_TIME] = {"finished", " of the jobs on time", "the share of jobs on time", "finished more jobs on time"},
    [SCORE_CONFIRM_MEDIAN] = {"had a median confirm latency of", "", "median confirm latency",
                              "had lower median confirm latency"},
    [SCORE_CONFIRM_P99] = {"had a p99 confirm latency of", "", "p99 confirm latency", "had lower p99 confirm latency"},
    [SCORE_END_TO_END_MEDIAN] = {"had a median latency of", "", "median latency", "had lower median latency"},
    [SCORE_END_TO_END_P99] = {"had a p99 latency of", "", "p99 latency", "had lower p99 latency"},
    [SCORE_THROUGHPUT] = {"processed", "", "throughput", "had higher throughput"},
    [SCORE_FRAMES] = {"sent", " network frames per message", "the number of frames per message",
                      "sent fewer frames per message"},
    [SCORE_BYTES] = {"sent", " bytes per message", "the network traffic per message", "sent fewer bytes per message"},
    [SCORE_REORDERED] = {"reordered", " message", "the number of reordered messages", "reordered fewer messages"},
    [SCORE_RPO] = {"had an RPO of", "", "the RPO", "had a shorter RPO"},
    [SCORE_CROSS_ZONE] = {"sent", " cross-zone bytes per message", "cross-zone traffic", "had less cross-zone traffic"},
};

char *measure_noun(const char *path)
{
    const struct score_row *row = score_row_at(path);
    const char *noun = row != NULL ? phrases[row - score_rows].noun : NULL;
    if (noun != NULL)
        return g_strdup(noun);
    g_autofree char *name = measure_name(path);
    return g_strconcat(measure_is(path, "outage.overall.*") ? "the " : "", name, NULL);
}

struct writer {
    const struct compared_entries *compared;
    const struct grid *grid;
    const struct claim *claim;
    enum score_id row; /* whose values are shown */
    GPtrArray *texts;  /* owns every text that the functions below return */
};

static const char *keep(const struct writer *writer, char *text)
{
    g_ptr_array_add(writer->texts, text);
    return text;
}

#define TEXT(writer, ...) keep(writer, g_strdup_printf(__VA_ARGS__))

static struct json_object *entry_of(const struct writer *writer, size_t entry)
{
    return writer->compared->entries->pdata[entry];
}

static const struct score *score_of(const struct writer *writer, size_t entry, enum score_id row)
{
    return &writer->grid->cards[entry].scores[row];
}

/* ---- names ---- */

static const char *axis_key(const struct writer *writer)
{
    return writer->compared->keys->pdata[writer->claim->axis];
}

static const char *axis_noun(const struct writer *writer)
{
    bool bare = g_regex_match_simple("^(both |[Tt]he |.$)|\\.", axis_key(writer), G_REGEX_RAW, 0);
    return bare ? axis_key(writer) : TEXT(writer, "the %s", axis_key(writer));
}

static const char *axis_value(const struct writer *writer, size_t entry)
{
    return grid_value(writer->grid, (guint)entry, writer->claim->axis);
}

/* "None lost 3 messages" would say the opposite of what happened to a variant with that name. */
static bool reads_as_prose(const char *name)
{
    return g_regex_match_simple("^((.|[0-9].*|[a-z]+ed|none|nothing|never|always|all|any|each|some|many|few|on|off|one|"
                                "two|three|four|five|six|seven|eight|nine|ten|hundred|wait|drop|reject|ignore|long|"
                                "short)$|(a|the|no|do|both|only|with|without|before|during|after)(-|$))",
                                name, G_REGEX_CASELESS, 0);
}

/* "async and sync", "variant none" or "3 and 5" */
static const char *values_of(const struct writer *writer, const GArray *entries)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    bool ambiguous = false;
    for (guint i = 0; i < entries->len; i++) {
        const char *name = axis_value(writer, entry_at(entries, i));
        if (!g_ptr_array_find_with_equal_func(names, name, g_str_equal, NULL))
            g_ptr_array_add(names, (char *)name);
        ambiguous |= reads_as_prose(name);
    }
    const char *list = keep(writer, names_words(names, writer->row == SCORE_LOST ? LOSS_NAMES_MAX : NAMES_MAX));
    return ambiguous && axis_key(writer) == NULL ? TEXT(writer, "variant%s %s", plural_ending(names->len), list) : list;
}

static const char *names_of(const struct writer *writer, const GArray *entries)
{
    const char *values = values_of(writer, entries);
    return axis_key(writer) != NULL ? keep(writer, setting_phrase(axis_key(writer), values)) : values;
}

/* Whether their names can be the subject of a sentence, as "random dispatch" can. */
static bool are_nouns(const struct writer *writer, const GArray *entries)
{
    return axis_key(writer) == NULL || setting_takes_adjectives(axis_key(writer), values_of(writer, entries));
}

static const char *name_of(const struct writer *writer, size_t entry)
{
    return names_of(writer, &(GArray){(char *)&(guint){(guint)entry}, 1});
}

static const char *subject_of(const struct writer *writer, const GArray *entries)
{
    if (!are_nouns(writer, entries))
        return TEXT(writer, "with %s, the system", names_of(writer, entries));
    if (grid_axis_varies(writer->grid, writer->claim->axis))
        return names_of(writer, entries);
    return grid_has_missed(writer->grid) ? "each ranked combination" : "the system";
}

/* The settings that the claim holds equal, such as " for sync at 120/s". */
static const char *settings_of(const struct writer *writer, size_t entry)
{
    const char *text = "", *joint = " at";
    for (guint axis = 0; axis < writer->grid->axes; axis++) {
        const char *key = writer->compared->keys->pdata[axis], *value = grid_value(writer->grid, (guint)entry, axis);
        if (axis == writer->claim->axis || !grid_axis_varies(writer->grid, axis))
            continue;
        if (key == NULL) {
            text = TEXT(writer, " for %s%s", reads_as_prose(value) ? "variant " : "", value);
        } else if (setting_takes_adjectives(key, value) || g_str_has_prefix(key, "both ") ||
                   g_str_equal(key, "faults")) {
            text = TEXT(writer, "%s with %s", text, keep(writer, setting_phrase(key, value)));
        } else {
            bool is_rate = path_list_matches(writer->compared->paths->pdata[axis], "producers.*.rate") &&
                           strchr(value, '/') != NULL;
            text = TEXT(writer, "%s%s %s", text, joint, is_rate ? value : keep(writer, setting_phrase(key, value)));
            joint = ",";
        }
    }
    return text;
}

/* ---- amounts ---- */

static const char *amount_of(const struct writer *writer, size_t entry)
{
    return keep(writer, score_words(&writer->grid->cards[entry], writer->row));
}

/* " messages/s", or "" if the row is no rate. */
static const char *rate_unit(const struct writer *writer)
{
    return writer->row == SCORE_THROUGHPUT ? TEXT(writer, " messages/%s", writer->compared->period.name) : "";
}

static const char *range_of(const struct writer *writer, const GArray *entries)
{
    g_autofree struct scorecard *cards = g_new(struct scorecard, entries->len);
    for (guint i = 0; i < entries->len; i++)
        cards[i] = writer->grid->cards[entry_at(entries, i)];
    return keep(writer, scores_span_words(cards, entries->len, writer->row));
}

static bool all_are_zero(const struct writer *writer, const GArray *entries, enum score_id row)
{
    bool zero = !score_rows[row].more_is_better;
    for (guint i = 0; i < entries->len; i++) {
        struct interval value = score_of(writer, entry_at(entries, i), row)->value;
        zero &= range_high(value.centre, value.range) == 0;
    }
    return zero;
}

static const char *because(const struct writer *writer)
{
    const char *reason = keep(writer, claim_reason(writer->compared, writer->claim));
    return reason != NULL ? TEXT(writer, " because %s", reason) : "";
}

/* For an entry with two groups of runs. NULL: no rerun has merged them. */
static const char *slow_group_cause(const struct writer *writer, size_t entry)
{
    return keep(writer, waiting_words(separating_timeout(entry_of(writer, entry), writer->row)));
}

/* "stopped publishing for about 2.7 s in 9 of 20 runs and 7.7 s in the rest". NULL: the runs form one group. */
static const char *two_groups(const struct writer *writer, size_t entry)
{
    struct run_group groups[2];
    if (!run_groups_read(entry_of(writer, entry), writer->row, groups))
        return NULL;
    const char *low = keep(writer, rounded_words(MEASURE_SECONDS, groups[0].mean));
    const char *high = keep(writer, rounded_words(MEASURE_SECONDS, groups[1].mean));
    const char *verb = phrases[writer->row].verb;
    double runs = groups[0].runs + groups[1].runs;
    const char *timeout = slow_group_cause(writer, entry);
    const char *cause = timeout != NULL ? TEXT(writer, ", where %s", timeout) : "";
    if (groups[0].mean == 0)
        return TEXT(writer, "%s about %s in %.0f of %.0f runs%s", verb, high, groups[1].runs, runs, cause);
    return TEXT(writer, "%s about %s in %.0f of %.0f runs and %s in the rest%s", verb, low, groups[0].runs, runs, high,
                cause);
}

/* "about 2.1 s in 27 of their 40 runs and 7.0 s in the rest". NULL unless all worst entries have similar groups. */
static const char *shared_groups(const struct writer *writer)
{
    const GArray *entries = writer->claim->worst;
    struct run_group groups[2];
    double runs[2] = {0}, total_s[2] = {0};
    for (guint i = 0; i < entries->len; i++) {
        if (!run_groups_read(entry_of(writer, entry_at(entries, i)), writer->row, groups))
            return NULL;
        for (int side = 0; side < 2; side++) {
            double ratio = i > 0 ? groups[side].mean * runs[side] / total_s[side] : 1;
            if (groups[side].mean == 0 || ratio > SIMILAR_RATIO || ratio < 1 / SIMILAR_RATIO)
                return NULL;
            runs[side] += groups[side].runs;
            total_s[side] += groups[side].runs * groups[side].mean;
        }
    }
    const char *low = keep(writer, rounded_words(MEASURE_SECONDS, total_s[0] / runs[0]));
    const char *high = keep(writer, rounded_words(MEASURE_SECONDS, total_s[1] / runs[1]));
    return TEXT(writer, "about %s in %.0f of their %.0f runs and %s in the rest", low, runs[0], runs[0] + runs[1],
                high);
}

static bool is_failover(const struct writer *writer)
{
    bool failover = writer->claim->finding.row == SCORE_PUBLISH_OUTAGE;
    for (guint i = 0; i < writer->claim->worst->len; i++)
        failover &= field(entry_of(writer, entry_at(writer->claim->worst, i)), "reasons.failover") != NULL;
    return failover;
}

/* The verb phrase for the worst entries, such as "lost 7 messages per run". */
static const char *predicate(const struct writer *writer)
{
    const struct claim *claim = writer->claim;
    const char *verb = phrases[writer->row].verb,
               *unit = TEXT(writer, "%s%s", phrases[writer->row].unit, rate_unit(writer));
    const char *amount = range_of(writer, claim->worst), *groups = two_groups(writer, claim->finding.worse);
    double runs = writer->grid->cards[claim->finding.worse].runs;
    double hits = score_of(writer, claim->finding.worse, writer->row)->hits;
    bool alone = claim->worst->len == 1, sometimes = hits > 0 && hits < runs;
    if (score_rows[writer->row].unit == MEASURE_COUNT && alone && sometimes)
        return TEXT(writer, "%s%ss in %.0f of %.0f runs (%s per run on average)", verb, unit, hits, runs, amount);
    if (score_rows[writer->row].unit == MEASURE_COUNT)
        return TEXT(writer, "%s %s%s%s%s", verb, amount, unit, g_str_equal(amount, "1") ? "" : "s",
                    runs > 1 ? " per run" : "");
    if (alone && groups != NULL)
        return groups;
    const char *shared = shared_groups(writer);
    const struct score *score = score_of(writer, claim->finding.worse, writer->row);
    bool spread = score_is_outage(claim->finding.row) && score->worst > 1.2 * score->value.centre;
    const char *text = shared != NULL ? TEXT(writer, "%s %s", verb, shared)
                                      : TEXT(writer, "%s %s%s%s%s", verb, amount, unit,
                                             sometimes || spread || groups != NULL ? " on average" : "",
                                             is_failover(writer) ? " during failover" : "");
    struct writer failures = *writer;
    failures.row = SCORE_FAILED;
    return claim->finding.with_failures
               ? TEXT(writer, "%s with %s failed publishes", text, range_of(&failures, claim->worst))
               : text;
}

/* ---- the templates ---- */

/* Whether the best entries had no outage and no failed publish in any run, and all others had this outage. */
static bool only_best_are_available(const struct writer *writer)
{
    const struct claim *claim = writer->claim;
    return score_is_outage(claim->finding.row) && claim->axis == 0 &&
           claim->worst->len + claim->best->len == writer->grid->count &&
           all_are_zero(writer, claim->best, SCORE_PUBLISH_OUTAGE) &&
           all_are_zero(writer, claim->best, SCORE_DELIVERY_OUTAGE) &&
           all_are_zero(writer, claim->best, SCORE_FAILED) && all_are_zero(writer, claim->best, SCORE_LOST);
}

static const char *group_result(const struct writer *writer, const GArray *entries)
{
    const char *none = writer->row == SCORE_PUBLISH_STOP || writer->row == SCORE_DELIVERY_STOP ? "no stop" : "none";
    const char *amount = all_are_zero(writer, entries, writer->row) ? none : range_of(writer, entries);
    return TEXT(writer, "%s for %s", amount, names_of(writer, entries));
}

/* "4 s for b and none for c". NULL: it goes without saying that the others have none of these messages. */
static const char *other_results(const struct writer *writer)
{
    const struct claim *claim = writer->claim;
    const char *middle = claim->middle->len > 0 ? group_result(writer, claim->middle) : NULL;
    if (score_rows[writer->row].unit == MEASURE_COUNT && all_are_zero(writer, claim->best, writer->row) &&
        claim->worst->len + claim->middle->len + claim->best->len == writer->grid->count)
        return middle;
    const char *best = group_result(writer, claim->best);
    return middle != NULL ? TEXT(writer, "%s%s and %s", middle, claim->middle->len > 1 ? "," : "", best) : best;
}

/* `settings` can be NULL. */
static const char *contrast_sentence(const struct writer *writer, const char *settings, const char *reason)
{
    const struct claim *claim = writer->claim;
    const char *subject = subject_of(writer, claim->worst), *others = other_results(writer);
    const char *fact = settings != NULL ? TEXT(writer, "%s (%s) %s", subject, settings, predicate(writer))
                                        : TEXT(writer, "%s %s", subject, predicate(writer));
    if (field(deciding_of(entry_of(writer, claim->finding.worse), claim->finding.row), "needs_faults") != NULL)
        fact = TEXT(writer, "because of the faults, %s", fact);
    if (only_best_are_available(writer))
        return TEXT(writer, "Only %s stayed available: %s%s.", names_of(writer, claim->best), fact, reason);
    if (others == NULL)
        return TEXT(writer, "%s%s.", fact, reason);
    if (*reason != '\0')
        return TEXT(writer, "%s (vs %s)%s.", fact, others, reason);
    return TEXT(writer, "%s, compared with %s.", fact, others);
}

static const char *shared_sentence(const struct writer *writer)
{
    guint count = writer->claim->worst->len;
    const char *subject = subject_of(writer, writer->claim->worst);
    if (count == writer->grid->count && count > (writer->grid->axes > 1 ? 1 : 2))
        subject = TEXT(writer, "%s %ss", count == 2 ? "Both" : "All", entries_noun(writer->compared->entries));
    else if (count == 2 && writer->grid->count == 2)
        subject = TEXT(writer, "Both %s", subject);
    return TEXT(writer, "%s %s%s.", subject, predicate(writer), because(writer));
}

static const char *losses_sentence(const struct writer *writer)
{
    const struct claim *claim = writer->claim;
    guint count = claim->worst->len, tried = 0;
    g_autoptr(GHashTable) variants = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < count; i++)
        g_hash_table_add(variants, (char *)axis_value(writer, entry_at(claim->worst, i)));
    for (guint i = 0; i < writer->grid->count; i++)
        tried += !writer->grid->missed[i] && g_hash_table_contains(variants, axis_value(writer, i)) ? 1 : 0;
    const char *where = count == tried ? "at every setting" : TEXT(writer, "in %u of %u combinations", count, tried);
    return TEXT(writer, "%s lost messages %s (%s per run)%s.", subject_of(writer, claim->worst), where,
                range_of(writer, claim->worst), because(writer));
}

static const char *pair_amounts(const struct writer *writer, guint pair)
{
    return TEXT(writer, "%s vs %s%s", amount_of(writer, entry_at(writer->claim->best, pair)),
                amount_of(writer, entry_at(writer->claim->worst, pair)), rate_unit(writer));
}

/* The results of the variants or values that a lead does not name, at the settings of its better `entry`. */
static const char *remaining_results(const struct writer *writer, size_t entry)
{
    g_autoptr(GPtrArray) results = g_ptr_array_new();
    for (guint i = 0; i < writer->grid->count; i++) {
        bool named = i == entry || g_str_equal(axis_value(writer, i), axis_value(writer, writer->claim->finding.worse));
        if (!named && !writer->grid->missed[i] && g_str_equal(settings_of(writer, i), settings_of(writer, entry)))
            g_ptr_array_add(results, (char *)TEXT(writer, "%s for %s", amount_of(writer, i), name_of(writer, i)));
    }
    return results->len > 0 ? TEXT(writer, " (compared with %s)", keep(writer, names_words(results, NAMES_MAX))) : "";
}

static const char *lead_sentence(const struct writer *writer)
{
    const struct claim *claim = writer->claim;
    guint count = claim->best->len, first = entry_at(claim->best, 0), last = entry_at(claim->best, count - 1);
    const char *rival = are_nouns(writer, claim->best) && are_nouns(writer, claim->worst)
                            ? values_of(writer, claim->worst)
                            : TEXT(writer, "with %s", names_of(writer, claim->worst));
    const char *lead =
        TEXT(writer, "%s %s than %s", subject_of(writer, claim->best), phrases[writer->row].better, rival);
    if (claim->kind == CLAIM_CROSSOVER)
        return TEXT(writer, "%s%s (%s), but the order reversed%s (%s).", lead, settings_of(writer, first),
                    pair_amounts(writer, 0), settings_of(writer, last), pair_amounts(writer, 1));
    if (count == 1)
        return TEXT(writer, "%s%s: %s%s, with no clear difference elsewhere.", lead, settings_of(writer, first),
                    pair_amounts(writer, 0), remaining_results(writer, first));
    if (count == claim->lines && claim->axis == 0 && writer->grid->axes == 2 &&
        !g_str_has_prefix(writer->compared->keys->pdata[1], "both "))
        return TEXT(writer, "%s at every %s: %s at %s, and %s at %s%s.", lead, (char *)writer->compared->keys->pdata[1],
                    pair_amounts(writer, 0), grid_value(writer->grid, first, 1), pair_amounts(writer, count - 1),
                    grid_value(writer->grid, last, 1), remaining_results(writer, last));
    const char *where =
        count == claim->lines ? "every setting" : TEXT(writer, "%u of %u settings", count, claim->lines);
    return TEXT(writer, "%s at %s, for example %s vs %s%s%s%s.", lead, where, amount_of(writer, claim->finding.better),
                amount_of(writer, claim->finding.worse), rate_unit(writer), settings_of(writer, claim->finding.worse),
                remaining_results(writer, claim->finding.better));
}

static const char *valley_sentence(const struct writer *writer)
{
    const struct claim *claim = writer->claim;
    guint left = entry_at(claim->worst, 0), right = entry_at(claim->worst, 1);
    const char *first = axis_value(writer, entry_at(claim->middle, 0));
    const char *last = axis_value(writer, entry_at(claim->middle, claim->middle->len - 1));
    const char *where =
        claim->middle->len > 1 ? TEXT(writer, "from %s to %s", first, last) : TEXT(writer, "at %s", first);
    bool peaks = score_rows[writer->row].more_is_better;
    const char *least = score_is_outage(writer->row) ? "shortest" : "lowest";
    return TEXT(writer, "%s was %s (%s%s) with %s %s%s, and %s to %s at %s and %s at %s%s.", phrases[writer->row].noun,
                peaks ? "highest" : least, range_of(writer, claim->middle), rate_unit(writer), axis_noun(writer), where,
                settings_of(writer, left), peaks ? "fell" : "rose", amount_of(writer, left), axis_value(writer, left),
                amount_of(writer, right), axis_value(writer, right), because(writer));
}

static const char *trend_sentence(const struct writer *writer)
{
    struct score_finding slope = writer->claim->finding;
    bool worsens = setting_excess(axis_value(writer, slope.worse), axis_value(writer, slope.better)) > 0;
    size_t from = worsens ? slope.better : slope.worse, to = worsens ? slope.worse : slope.better;
    return TEXT(writer, "Raising %s from %s to %s %s %s from %s to %s%s%s%s.", axis_noun(writer),
                axis_value(writer, from), axis_value(writer, to),
                worsens != score_rows[writer->row].more_is_better ? "increased" : "reduced", phrases[writer->row].noun,
                amount_of(writer, from), amount_of(writer, to), rate_unit(writer), settings_of(writer, to),
                worsens ? because(writer) : "");
}

/* ", but the verdict changed from FAIL at 5 to PASS at 6", or "". */
static const char *verdict_changes(const struct writer *writer, const GArray *line)
{
    const char *text = "";
    for (guint i = 1; i < line->len; i++) {
        guint from = entry_at(line, i - 1), to = entry_at(line, i);
        enum outcome_kind before = result_outcome(entry_of(writer, from)), after = result_outcome(entry_of(writer, to));
        if (before != after)
            text = TEXT(writer, "%s from %s at %s to %s at %s",
                        *text == '\0' ? ", but the verdict changed" : TEXT(writer, "%s, and", text),
                        outcome_rows[before].shown, axis_value(writer, from), outcome_rows[after].shown,
                        axis_value(writer, to));
    }
    return text;
}

static const char *plateau_sentence(const struct writer *writer)
{
    size_t first = writer->claim->finding.worse, last = writer->claim->finding.better;
    const char *timeout = keep(writer, plateau_timeout(entry_of(writer, first), entry_of(writer, last), writer->row));
    const char *changes = verdict_changes(writer, writer->claim->worst);
    return TEXT(writer, "With %s from %s to %s, %s %s %s%s%s%s%s.", axis_noun(writer), axis_value(writer, first),
                axis_value(writer, last), phrases[writer->row].noun, *changes != '\0' ? "was" : "stayed at",
                range_of(writer, writer->claim->worst), rate_unit(writer), settings_of(writer, first),
                timeout != NULL ? TEXT(writer, " because %s", timeout) : "", changes);
}

static const char *no_effect_sentence(const struct writer *writer)
{
    const char *advice = writer->grid->cards[0].runs < RUNS_FOR_INTERVALS ? " with so few runs (raise --runs)" : "";
    if (axis_key(writer) == NULL)
        return TEXT(writer, "The variants show no clear difference in loss, availability or latency%s.", advice);
    return TEXT(writer, "Changing %s made no clear difference to loss, availability or latency%s.", axis_noun(writer),
                advice);
}

static const char *claim_sentence(const struct writer *writer, const char *settings)
{
    switch (writer->claim->kind) {
    case CLAIM_CONTRAST: {
        const char *full = contrast_sentence(writer, settings, because(writer));
        return strlen(full) <= SENTENCE_BYTES_MAX ? full : contrast_sentence(writer, NULL, because(writer));
    }
    case CLAIM_SHARED:
        return shared_sentence(writer);
    case CLAIM_LOSSES:
        return losses_sentence(writer);
    case CLAIM_LEAD:
    case CLAIM_CROSSOVER:
        return lead_sentence(writer);
    case CLAIM_TREND:
        return writer->claim->middle->len > 0 ? valley_sentence(writer) : trend_sentence(writer);
    case CLAIM_PLATEAU:
        return plateau_sentence(writer);
    case CLAIM_NO_EFFECT:
        break;
    }
    return no_effect_sentence(writer);
}

/* A further sentence about the worst entry of a claim. NULL: there is nothing to add. */
static const char *explanation(const struct writer *writer)
{
    const struct claim *claim = writer->claim;
    size_t worst = claim->finding.worse;
    struct json_object *entry = entry_of(writer, worst);
    if (claim->finding.gap == 0 || *because(writer) != '\0')
        return NULL;
    const char *name = TEXT(writer, "%s%s", name_of(writer, worst), settings_of(writer, worst));
    const char *groups = two_groups(writer, worst);
    if (groups != NULL && claim->kind == CLAIM_CONTRAST && claim->worst->len == 1)
        return NULL;
    if (groups != NULL && claim->kind == CLAIM_CONTRAST && shared_groups(writer) != NULL) {
        const char *cause = slow_group_cause(writer, worst);
        return cause != NULL ? TEXT(writer, "In the slower runs of %s, %s.", name, cause) : NULL;
    }
    if (groups != NULL)
        return claim->axis > 0 ? TEXT(writer, "With %s, the system %s.", name, groups)
                               : TEXT(writer, "%s %s.", name, groups);
    const char *rerun = keep(writer, rerun_sentence(entry, claim->finding.row, name));
    const char *parts = is_failover(writer) ? keep(writer, failover_parts_words(entry)) : NULL;
    if (rerun != NULL)
        return rerun;
    if (parts != NULL)
        return TEXT(writer, "With %s, it took %s.", name, parts);
    return keep(writer, effect_sentence(entry, claim->finding.row));
}

/* ---- the summary ---- */

/* An outage is reported as a stop if no entry of the claim spent much of it running late. */
static enum score_id shown_row(const struct grid *grid, const struct claim *claim)
{
    enum score_id row = claim->finding.row;
    if (!score_is_outage(row) || (claim->kind != CLAIM_CONTRAST && claim->kind != CLAIM_SHARED))
        return row;
    const GArray *groups[] = {claim->worst, claim->middle, claim->best};
    for (size_t group = 0; group < G_N_ELEMENTS(groups); group++)
        for (guint i = 0; i < groups[group]->len; i++) {
            const struct score *scores = grid->cards[entry_at(groups[group], i)].scores;
            if (!(scores[score_stop_of(row)].value.centre >= 0.95 * scores[row].value.centre))
                return row;
        }
    return score_stop_of(row);
}

static gint lower_amount_first(gconstpointer a, gconstpointer b, gpointer context)
{
    const struct writer *writer = context;
    double one = score_of(writer, *(const guint *)a, writer->row)->value.centre;
    double other = score_of(writer, *(const guint *)b, writer->row)->value.centre;
    return (one > other) - (one < other);
}

/* A reader pairs "a and b" with "69 % to 75 %", so the names follow the order of their range. */
static void names_order(struct writer *writer)
{
    const struct claim *claim = writer->claim;
    GArray *groups[] = {claim->worst, claim->middle, claim->best};
    for (size_t i = 0; i < G_N_ELEMENTS(groups) && (claim->kind == CLAIM_CONTRAST || claim->kind == CLAIM_SHARED); i++)
        if (groups[i]->len > 1 && strstr(range_of(writer, groups[i]), " to ") != NULL)
            g_array_sort_with_data(groups[i], lower_amount_first, writer);
}

static void sentence_add(struct report *report, const char *text)
{
    report_add(report, BLOCK_ANSWER, "%c%s", g_ascii_toupper(*text), text + 1);
}

void claims_add(struct report *report, const struct compared_entries *compared, guint room)
{
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GHashTable) introduced = g_hash_table_new(g_str_hash, g_str_equal);
    guint count = MIN(compared->claims->len, room), spare = room - count;
    for (guint i = 0; i < count; i++) {
        const struct claim *claim = &g_array_index(compared->claims, struct claim, i);
        struct writer writer = {compared, &compared->grid, claim, shown_row(&compared->grid, claim), texts};
        names_order(&writer);
        const char *more = spare > 0 ? explanation(&writer) : NULL;
        const char *settings = keep(&writer, claim_settings(compared, claim));
        bool is_news = settings != NULL &&
                       g_hash_table_add(introduced, (char *)name_of(&writer, claim->finding.worse)) &&
                       (more == NULL || strstr(more, settings) == NULL);
        const char *sentence = claim_sentence(&writer, is_news ? settings : NULL);
        if (writer.row == SCORE_ON_TIME)
            sentence = keep(&writer, on_time_owner_add(sentence, compared->entries));
        sentence_add(report, sentence);
        if (more != NULL) {
            sentence_add(report, more);
            spare--;
        }
    }
}

/* The entries of a comparison whose slow runs have this cause, or only the first if their groups differ. */
static const char *groups_sentence(const struct writer *writer, const char *cause)
{
    const struct claim *claim = writer->claim;
    for (guint i = 0; i < writer->grid->count; i++)
        if (g_strcmp0(slow_group_cause(writer, i), cause) == 0)
            g_array_append_val(claim->worst, i);
    const char *shared = writer->grid->axes == 1 && claim->worst->len > 1 ? shared_groups(writer) : NULL;
    guint first = entry_at(claim->worst, 0);
    if (shared != NULL)
        return TEXT(writer, "%s %s %s, where %s", subject_of(writer, claim->worst), phrases[writer->row].verb, shared,
                    cause);
    g_array_set_size(claim->worst, 1);
    return TEXT(writer, "%s%s %s", subject_of(writer, claim->worst), settings_of(writer, first),
                two_groups(writer, first));
}

void run_groups_note_add(struct report *report, const struct compared_entries *compared)
{
    static const enum score_id rows[] = {SCORE_PUBLISH_STOP, SCORE_PUBLISH_OUTAGE, SCORE_DELIVERY_STOP,
                                         SCORE_DELIVERY_OUTAGE};
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) entries = g_array_new(FALSE, FALSE, sizeof(guint));
    struct writer writer = {compared, &compared->grid, &(struct claim){.worst = entries}, .texts = texts};
    const char *cause = NULL;
    for (size_t i = 0; cause == NULL && i < G_N_ELEMENTS(rows) * compared->grid.count; i++) {
        writer.row = rows[i / compared->grid.count];
        cause = slow_group_cause(&writer, i % compared->grid.count);
    }
    if (cause == NULL || report_says(report, cause))
        return;
    const char *sentence = groups_sentence(&writer, cause);
    struct json_object *timeout = separating_timeout(entry_of(&writer, entry_at(entries, 0)), writer.row);
    /* The rerun changed the key in all groups of clients. */
    const char *key = field_text(timeout, "key");
    if (path_matches(key, "producers|consumers.**"))
        key += path_owner_length(key);
    report_labelled(report, BLOCK_ANSWER, "note", "%c%s. '%s: %s' closes the gap.", g_ascii_toupper(*sentence),
                    sentence + 1, key, field_text(timeout, "tried"));
}

struct compared_entries compared_entries_read(const GPtrArray *entries)
{
    GPtrArray *paths = entries_parameters(entries);
    GPtrArray *keys = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_insert(paths, 0, NULL);
    for (guint axis = 0; axis < paths->len; axis++)
        g_ptr_array_add(keys, axis > 0 ? setting_name(NULL, entries->pdata[0], paths->pdata[axis]) : NULL);
    struct grid grid = grid_new(entries->len, keys->len);
    grid.stalled = true;
    for (guint i = 0; i < entries->len; i++) {
        grid.cards[i] = scorecard_read(entries->pdata[i]);
        grid.missed[i] = entry_is_missed(entries->pdata[i]);
        grid.stalled &= entry_has_stall(entries->pdata[i]);
        for (guint axis = 0; axis < grid.axes; axis++)
            grid.values[i * grid.axes + axis] = entry_value(entries->pdata[i], paths->pdata[axis]);
    }
    struct unit_scale period = scores_share_period(grid.cards, grid.count);
    GArray *claims = claims_find(&grid);
    claims_put_worst_first(claims, &grid);
    return (struct compared_entries){entries, keys, paths, grid, claims, period};
}

void compared_entries_clear(struct compared_entries *compared)
{
    g_ptr_array_unref(compared->keys);
    g_ptr_array_unref(compared->paths);
    g_array_unref(compared->claims);
    grid_clear(&compared->grid);
}
