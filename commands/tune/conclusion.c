#include "commands/tune/conclusion.h"

#include <math.h>

#include "analysis/measures/comparison.h"
#include "analysis/text/text_value.h"

#define SAY(sentences, ...) g_ptr_array_add(sentences, g_strdup_printf(__VA_ARGS__))

struct interval tune_difference(const struct tune *tune)
{
    g_autofree double *differences = g_new(double, tune->seeds);
    size_t count = 0;
    for (guint i = 0; i < tune->seeds; i++) {
        const struct run_result *after = tune->confirmed->results->pdata[i], *before = tune->before->results->pdata[i];
        double difference =
            measures_get(after->measures, tune->path).value - measures_get(before->measures, tune->path).value;
        if (!isnan(difference))
            differences[count++] = difference;
    }
    return comparison_interval_of(tune->path, differences, count);
}

static guint standing_count(const struct tune *tune, enum standing standing)
{
    guint count = 0;
    for (guint i = 0; i < tune->race->count; i++)
        count += tune->contenders[i].standing == standing;
    return count;
}

static void winner_say(GPtrArray *sentences, const struct tune *tune)
{
    const struct scenario *point = tune->confirmed->scenario;
    g_autoptr(GString) values = g_string_new(NULL);
    for (uint32_t i = 0; i < point->varied_count; i++)
        g_string_append_printf(values, "%s%s = %s", i > 0 ? ", " : "", point->varied[i].path, point->varied[i].value);
    struct interval interval = estimate_interval(tune->confirmed, tune->path);
    g_autofree char *figure = text_interval(tune->unit, &interval, false);
    SAY(sentences, "The best candidate found is %s.", values->str);
    SAY(sentences, "On %u fresh seeds, its %s is %s.", tune->seeds, tune->path, figure);
    if (interval.count < tune->seeds)
        SAY(sentences, "Only %zu of these runs have this measure.", interval.count);
    if (point->expectation_count == 0)
        SAY(sentences, "The scenario has no 'expect', so the winner may be much worse in other measures.");
    else
        SAY(sentences, "All expectations held. A failure in less than %.2g %% of the runs can have gone unnoticed.",
            100 * statistics_clopper_pearson(0, tune->seeds, COMPARISON_CONFIDENCE).high);
}

static void before_say(GPtrArray *sentences, const struct tune *tune)
{
    struct interval before = estimate_interval(tune->before, tune->path), difference = tune_difference(tune);
    g_autofree char *figure = text_interval(tune->unit, &before, false), *failure = tune_failure(tune->before, TRUE),
                    *vacuous = NULL;
    gboolean lower = difference.high<0, higher = difference.low> 0;
    experiment_status(tune->before, &vacuous);
    if (before.count == 0)
        SAY(sentences, "The present settings give no value of this measure.");
    else if (failure != NULL)
        SAY(sentences, "The present settings give %s, and fail: %s.", figure, failure);
    else if (vacuous != NULL)
        SAY(sentences, "The present settings give %s, but %s.", figure, vacuous);
    else if (!lower && !higher)
        SAY(sentences, "The present settings give %s: these runs show no gain from a change.", figure);
    else
        SAY(sentences, "The present settings give %s, which is %s.", figure,
            higher == tune->maximize ? "worse" : "better: keep them");
}

static void rivals_say(GPtrArray *sentences, const struct tune *tune)
{
    const struct race *race = tune->race;
    const struct entrant *winner = tune->winner->entrant;
    guint equal = 0, open = 0, untested = standing_count(tune, STANDING_UNTESTED);
    for (const struct contender *rival = tune->contenders; rival < tune->contenders + race->count; rival++) {
        guint seeds = rival->entrant->values->len;
        equal += rival->standing == STANDING_FINALIST && !race_is_beaten(race, rival->entrant, winner);
        open += rival->standing == STANDING_DROPPED &&
                race_score(race, rival->entrant, seeds) <= race_score(race, winner, seeds);
    }
    if (equal > 0)
        SAY(sentences, "The search cannot tell the winner from %u other finalist%s.", equal, equal > 1 ? "s" : "");
    if (open > 0)
        SAY(sentences,
            "%u dropped candidate%s at least as good as the winner on the first seeds; a sweep would decide.", open,
            open > 1 ? "s were" : " was");
    if (untested > 0)
        SAY(sentences, "%u candidate%s could not be tested, and may be better.", untested, untested > 1 ? "s" : "");
}

GPtrArray *tune_conclusion(const struct tune *tune)
{
    GPtrArray *sentences = g_ptr_array_new_with_free_func(g_free);
    guint count = tune->race->count, untested = standing_count(tune, STANDING_UNTESTED);
    if (tune->status == EXIT_INTERNAL)
        SAY(sentences, "BUG: an internal check of crashq failed in an untested candidate. Please report it.");
    if (tune->winner != NULL) {
        winner_say(sentences, tune);
        before_say(sentences, tune);
        rivals_say(sentences, tune);
    } else if (untested > 0) {
        SAY(sentences, "No candidate qualifies: %u of %u failed, and %u could not be tested.", count - untested, count,
            untested);
    } else {
        SAY(sentences, "No candidate qualifies: %u of %u failed. Try other values, or expect less.", count, count);
    }
    return sentences;
}
