/* Chooses the measures that a figure shows if the user names none with --measure. It ranks them as the summary of the
 * report does (score_ranking.h), so the figure and the text show the same differences. */
#include "analysis/figure/main_measures.h"

#include <math.h>

#include "analysis/result/scorecard/score_ranking.h"
#include "analysis/text/measure_traits.h"

struct score variant_score(const struct result_variant *variant, const char *path)
{
    const struct measure_row *row = NULL;
    g_autofree char *problem = NULL;
    g_autofree char *full = score_row_at(path) == NULL ? measure_find(path, &row, &problem) : NULL;
    bool more_is_better =
        score_row_at(path) != NULL ? score_row_at(path)->more_is_better : full != NULL && row->bare == BARE_AT_LEAST;
    struct score score = {.value = result_interval(variant, path), .worst = NAN};
    size_t count;
    g_autofree double *values = result_values(variant, path, &count);
    for (size_t i = 0; i < count; i++) {
        score.hits += values[i] > 0;
        score.worst = more_is_better ? fmin(score.worst, values[i]) : fmax(score.worst, values[i]);
    }
    return score;
}

/* Whether the last finding is an outage of delivery that the scenario has ordered for all cards. */
static bool ends_with_stall(const struct scorecard *cards, guint count, struct json_object *entry)
{
    struct score_finding findings[SCORE_FINDINGS_MAX];
    size_t found = score_findings(cards, count, findings);
    for (guint i = 0; found > 0 && i < field_count(entry, "struck.faults"); i++)
        if (field_is(field_item(entry, "struck.faults", i), "action", "stall"))
            return findings[found - 1].gap == 0 && score_suffers_from_stalls(findings[found - 1].row);
    return false;
}

/* Whether the panels of the two outages would look the same. */
static bool outages_coincide(const struct scorecard *cards, guint count)
{
    double longest = 0, apart = 0;
    for (guint i = 0; i < count; i++) {
        double publishing = cards[i].scores[SCORE_PUBLISH_OUTAGE].value.centre;
        longest = fmax(longest, publishing);
        apart = fmax(apart, fabs(publishing - cards[i].scores[SCORE_DELIVERY_OUTAGE].value.centre));
    }
    return count > 1 && apart < 0.1 * longest;
}

GPtrArray *answer_paths(const struct scorecard *cards, guint count, struct json_object *entry, const GArray *limits)
{
    static const enum score_id overview[] = {SCORE_LOST, SCORE_PUBLISH_OUTAGE, SCORE_END_TO_END_P99};
    GPtrArray *paths = g_ptr_array_new_with_free_func(g_free);
    enum score_id rows[SCORE_ROWS];
    size_t named = scores_ranked(cards, count, rows) - ends_with_stall(cards, count, entry);
    for (size_t i = 0; i < named; i++) {
        bool repeats =
            rows[i] == SCORE_DELIVERY_OUTAGE && outages_coincide(cards, count) &&
            g_ptr_array_find_with_equal_func(paths, score_rows[SCORE_PUBLISH_OUTAGE].path, g_str_equal, NULL);
        text_index(paths, score_path(cards, count, repeats ? SCORE_CONFIRM_MEDIAN : rows[i]));
    }
    for (size_t i = 0; i < G_N_ELEMENTS(overview) && (named == 0 || count == 1); i++)
        text_index(paths, score_path(cards, count, overview[i]));
    for (guint i = 0; i < limits->len; i++)
        text_index(paths, g_array_index(limits, struct limit, i).path);
    return paths;
}

bool any_variant_has(const struct results *results, const char *path)
{
    for (guint i = 0; i < results->variants->len; i++)
        if (!isnan(result_interval(variant_at(results, i), path).centre))
            return true;
    return false;
}

/* They come from the runs, so they also suit a part of a sweep, or several results. The caller frees them. */
static struct scorecard *cards_make(const struct results *results)
{
    struct scorecard *cards = g_new0(struct scorecard, results->variants->len + 1);
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        const char *path = figure_measure(results, score_rows[row].path);
        for (guint i = 0; i < results->variants->len; i++) {
            cards[i].scores[row] = variant_score(variant_at(results, i), path);
            cards[i].runs = fmax(cards[i].runs, (double)cards[i].scores[row].value.count);
        }
    }
    for (guint i = 0; i < results->variants->len; i++) {
        scorecard_until_success(&cards[i]);
        scorecard_expect_all(&cards[i], variant_entry(variant_at(results, i)));
    }
    return cards;
}

static double automatic_deadline(const struct result_variant *variant)
{
    return result_interval(variant, score_rows[SCORE_OUTAGE_DEADLINE].path).centre;
}

bool deadlines_distort_pair(const struct result_variant *one, const struct result_variant *other, const char *path)
{
    if (!(fabs(automatic_deadline(one) - automatic_deadline(other)) > 0))
        return false;
    struct scorecard cards[2] = {0};
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        cards[0].scores[row] = variant_score(one, score_rows[row].path);
        cards[1].scores[row] = variant_score(other, score_rows[row].path);
    }
    return deadlines_distort(&cards[0], &cards[1], path);
}

/* A variant whose deadline differs from any other also differs from the shortest or the longest. */
bool deadlines_distort_any(const struct results *results, const char *path)
{
    const struct result_variant *shortest = NULL, *longest = NULL;
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = variant_at(results, i);
        shortest = i == 0 || automatic_deadline(variant) < automatic_deadline(shortest) ? variant : shortest;
        longest = i == 0 || automatic_deadline(variant) > automatic_deadline(longest) ? variant : longest;
    }
    for (guint i = 0; i < results->variants->len; i++)
        if (deadlines_distort_pair(variant_at(results, i), shortest, path) ||
            deadlines_distort_pair(variant_at(results, i), longest, path))
            return true;
    return false;
}

GPtrArray *question_paths(const struct drawing *drawing, const struct results *results)
{
    GPtrArray *paths = g_ptr_array_new_with_free_func(g_free);
    for (GStrv path = drawing->measures; path != NULL && *path != NULL; path++)
        g_ptr_array_add(paths, g_strdup(*path));
    if (paths->len > 0)
        return paths;
    g_autofree struct scorecard *cards = cards_make(results);
    g_autoptr(GArray) limits = limits_read(results);
    struct json_object *first = results->variants->len > 0 ? variant_entry(variant_at(results, 0)) : NULL;
    g_autoptr(GPtrArray) named = answer_paths(cards, results->variants->len, first, limits);
    for (guint i = 0; i < named->len; i++) {
        const char *path = figure_measure(results, named->pdata[i]);
        if (any_variant_has(results, path))
            text_index(paths, path);
    }
    if (paths->len == 0)
        text_index(paths, score_rows[SCORE_LOST].path);
    return paths;
}

void path_lead(GPtrArray *paths, const char *path)
{
    g_ptr_array_insert(paths, 0, g_ptr_array_steal_index(paths, text_index(paths, path)));
}

/* INFINITY: no variant has the measure. */
static double lowest_estimate(const struct results *results, const char *path)
{
    double lowest = INFINITY;
    for (guint i = 0; i < results->variants->len; i++)
        lowest = fmin(lowest, result_interval(variant_at(results, i), path).centre);
    return lowest;
}

/* The first of the paths with any of these traits. NULL: there is none. */
static const char *path_with(const GPtrArray *paths, trait_set traits)
{
    for (guint i = 0; i < paths->len; i++)
        if ((measure_traits(paths->pdata[i]) & traits) != 0)
            return paths->pdata[i];
    return NULL;
}

void overview_paths_lead(const struct results *results, GPtrArray *paths)
{
    g_autofree struct scorecard *cards = cards_make(results);
    guint count = results->variants->len;
    const char *publishing = score_path(cards, count, SCORE_PUBLISH_AVAILABILITY);
    const char *delivery = score_path(cards, count, SCORE_DELIVERY_AVAILABILITY);
    const char *outage = path_with(paths, TRAIT_OUTAGE | TRAIT_AVAILABILITY);
    bool of_publishing = outage != NULL ? measure_has(outage, TRAIT_PUBLISHING)
                                        : lowest_estimate(results, publishing) < lowest_estimate(results, delivery);
    const char *latency = path_with(paths, TRAIT_PERCENTILE),
               *end_to_end = score_path(cards, count, SCORE_END_TO_END_P99);
    if (latency == NULL)
        latency = any_variant_has(results, end_to_end) ? end_to_end : score_rows[SCORE_CONFIRM_P99].path;
    const char *overview[] = {score_rows[SCORE_LOST].path, of_publishing ? publishing : delivery, latency};
    for (size_t i = G_N_ELEMENTS(overview); i-- > 0;)
        if (any_variant_has(results, overview[i]))
            path_lead(paths, overview[i]);
}

static bool path_is_limited(const GArray *limits, const char *path)
{
    for (guint i = 0; i < limits->len; i++)
        if (g_str_equal(g_array_index(limits, struct limit, i).path, path))
            return true;
    return false;
}

void detector_paths_lead(const struct results *results, GPtrArray *paths, bool only)
{
    const char *leading[] = {figure_measure(results, score_rows[SCORE_PUBLISH_OUTAGE].path), "detector.mistakes"};
    if (!any_variant_has(results, leading[0]) || !any_variant_has(results, leading[1]))
        return;
    g_autoptr(GArray) limits = limits_read(results);
    for (guint i = paths->len; only && i-- > 0;) {
        const struct score_row *row = score_row_at(paths->pdata[i]);
        bool serious = row == &score_rows[SCORE_LOST] || row == &score_rows[SCORE_DELIVERY_OUTAGE];
        if (!serious && !path_is_limited(limits, paths->pdata[i]))
            g_ptr_array_remove_index(paths, i);
    }
    for (size_t i = G_N_ELEMENTS(leading); i-- > 0;)
        path_lead(paths, leading[i]);
}

double outage_stop(const struct result_variant *variant, const char *path)
{
    double outage = result_interval(variant, path).centre;
    if (g_str_equal(path, score_rows[SCORE_PUBLISH_OUTAGE].path))
        return outage - result_interval(variant, score_rows[SCORE_PUBLISH_LATE].path).centre;
    if (g_str_equal(path, score_rows[SCORE_DELIVERY_OUTAGE].path))
        return outage - result_interval(variant, score_rows[SCORE_DELIVERY_LATE].path).centre;
    return NAN;
}

bool outage_has_late_part(const struct results *results, const char *path)
{
    double longest = 0, late = 0;
    for (guint i = 0; i < results->variants->len; i++) {
        double outage = result_interval(variant_at(results, i), path).centre;
        longest = fmax(longest, outage);
        late = fmax(late, outage - outage_stop(variant_at(results, i), path));
    }
    return late > 0.05 * longest;
}
