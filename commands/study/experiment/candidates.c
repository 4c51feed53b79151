/* See candidates.h. */
#include "commands/study/experiment/candidates.h"

#include <math.h>

#include "analysis/result/comparison/matrix.h"
#include "analysis/result/json.h"
#include "analysis/text/measure_traits.h"
#include "sim/scenario/variants/candidates.h"
#include "sim/scenario/variants/fault_sets.h"

static void candidate_clear(void *candidate)
{
    g_free(((struct candidate *)candidate)->reason);
}

GArray *candidates_of_table(const struct scenario *base, const GPtrArray *variants, const GPtrArray *cells)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct candidate));
    g_array_set_clear_func(all, candidate_clear);
    for (guint i = 0, first = 0; i < variants->len; i++) {
        const struct scenario *variant = variants->pdata[i];
        struct candidate candidate = {variant, tree_get(candidates_listed(base->source), scenario_variant(variant)),
                                      (struct experiment **)&cells->pdata[first], OUTCOME_SKIPPED, NULL};
        g_array_append_val(all, candidate);
        first += variant->point_count;
    }
    return all;
}

/* ---- the verdict ---- */

static void outcome_raise(struct candidate *candidate, enum outcome_kind outcome, const char *set, const char *reason)
{
    if (outcome <= candidate->outcome)
        return;
    candidate->outcome = outcome;
    g_free(candidate->reason);
    candidate->reason = outcome > OUTCOME_HELD ? g_strconcat(set, ": ", reason, NULL) : NULL;
}

void candidate_judge(struct candidate *candidate, const GArray *all)
{
    for (uint32_t i = 0; i < candidate->variant->point_count; i++) {
        g_autoptr(GArray) judged = experiment_judgements(candidate->cells[i]);
        enum outcome_kind outcome = judgements_rank(judged)->outcome;
        const struct judgement *first = judgements_first(judged, outcome);
        const char *reason = outcome == OUTCOME_UNTESTED ? judgements_untested(judged)
                             : first != NULL             ? first->key
                                                         : NULL;
        if (reason == NULL || g_str_equal(reason, JUDGED_PROMISES))
            reason = "a guarantee or an assertion of the broker was violated";
        outcome_raise(candidate, outcome, point_fault_set(candidate->cells[i]->scenario), reason);
    }
    const struct tree_node *skipped = candidate->variant->skipped;
    for (guint i = 0; i < tree_count(skipped); i++)
        for (guint other = 0; other < all->len; other++)
            if (tree_get(g_array_index(all, struct candidate, other).variant->skipped, tree_name_at(skipped, i)) ==
                NULL)
                outcome_raise(candidate, OUTCOME_UNTESTED, tree_name_at(skipped, i), tree_value_at(skipped, i)->text);
}

/* ---- the cost ---- */

guint workers_count(const struct scenario *scenario)
{
    guint count = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        count += scenario->consumers[i].count;
    return count;
}

int candidates_compare_cost(const struct candidate *one, const struct candidate *other)
{
    int nodes = (int)one->variant->node_count - (int)other->variant->node_count;
    return nodes != 0 ? nodes : (int)workers_count(one->variant) - (int)workers_count(other->variant);
}

const struct candidate *candidates_cheapest(const GArray *all)
{
    const struct candidate *best = NULL;
    for (guint i = 0; i < all->len; i++) {
        const struct candidate *one = &g_array_index(all, struct candidate, i);
        if (one->outcome == OUTCOME_HELD && (best == NULL || candidates_compare_cost(one, best) < 0))
            best = one;
    }
    return best;
}

/* ---- the worst failure ---- */

struct closest {
    const struct experiment *cell;
    const struct scenario_expectation *expectation;
    double value, limit;
    double used; /* the share of the limit; for a share such as availability, of the gap to 100 % */
    bool failed;
};

/* NAN: the condition is no limit. */
static double limit_used(const struct expectation_result *result)
{
    const struct scenario_expectation *expectation = result->expectation;
    double value = result->value, limit = result->low;
    bool is_lower = expectation->condition == CONDITION_AT_LEAST || expectation->condition == CONDITION_MORE;
    if (expectation->list == EXPECT_HARM || expectation->condition >= CONDITION_BETWEEN || (is_lower && limit == 0))
        return NAN;
    if (!is_lower)
        return value == 0 ? 0 : value / limit;
    if (measure_unit_at(expectation->path) == MEASURE_SHARE)
        return value == 1 ? 0 : (1 - value) / (1 - limit);
    return limit / value;
}

/* All exceeded limits of zero tie, with an infinite share. A loss breaks the tie, and then the larger excess. */
static bool is_closer(const struct closest *one, const struct closest *other)
{
    if (one->failed != other->failed)
        return one->failed;
    if (one->used != other->used || !isinf(one->used))
        return one->used > other->used;
    bool loses = measure_has(one->expectation->path, TRAIT_LOSS);
    if (loses != measure_has(other->expectation->path, TRAIT_LOSS))
        return loses;
    return measure_unit_at(one->expectation->path) == measure_unit_at(other->expectation->path) &&
           fabs(one->value - one->limit) > fabs(other->value - other->limit);
}

static void closest_offer(struct closest *closest, const struct experiment *cell,
                          const struct expectation_result *result)
{
    struct closest offer = {cell,        result->expectation, result->value,
                            result->low, limit_used(result),  result->verdict == OUTCOME_FAILED};
    if (!isnan(offer.used) && (closest->cell == NULL || is_closer(&offer, closest)))
        *closest = offer;
}

/* An expectation about every run keeps only one run's value, so each run is judged alone to find the worst. */
static void cell_offer(struct closest *closest, const struct experiment *cell)
{
    for (guint run = 0; run < cell->results->len; run++) {
        const struct run_result *result = cell->results->pdata[run];
        const struct measures *measures = result->measures;
        g_autoptr(GArray) alone = expect_judge(cell->scenario, &measures, &(uint64_t){result->seed}, 1);
        for (guint i = 0; i < alone->len; i++) {
            const struct expectation_result *whole = &g_array_index(cell->expectations, struct expectation_result, i);
            bool is_pooled = whole->pooled || whole->expectation->over == EXPECT_MEAN;
            closest_offer(closest, cell, is_pooled ? whole : &g_array_index(alone, struct expectation_result, i));
        }
    }
}

static struct closest closest_of(const struct candidate *candidate)
{
    struct closest closest = {0};
    for (uint32_t i = 0; i < candidate->variant->point_count; i++)
        cell_offer(&closest, candidate->cells[i]);
    return closest;
}

const struct experiment *candidate_worst_cell(const struct candidate *candidate)
{
    return closest_of(candidate).cell;
}

/* ---- result.json ---- */

static void worst_json(struct json *json, const struct candidate *candidate)
{
    struct closest closest = closest_of(candidate);
    if (closest.cell == NULL || (closest.used == 0 && !closest.failed))
        return;
    json_open(json, "worst", '{');
    json_string(json, "fault_set", point_fault_set(closest.cell->scenario));
    json_string(json, "expectation", closest.expectation->text);
    json_string(json, "measure", closest.expectation->path);
    json_number(json, "actual", closest.value);
    json_number(json, "limit", closest.limit);
    json_bool(json, "failed", closest.failed);
    json_close(json, '}');
}

/* The worst means of its cells. */
static void shown_json(struct json *json, const struct candidate *candidate)
{
    struct interval worst[MATRIX_SCORES], longest_wait = {.centre = NAN};
    for (size_t at = 0; at < MATRIX_SCORES; at++)
        worst[at] = (struct interval){.centre = NAN};
    for (uint32_t i = 0; i < candidate->variant->point_count; i++) {
        if (candidate->cells[i]->results->len == 0)
            continue;
        struct scorecard card = experiment_scorecard(candidate->cells[i]);
        scorecard_until_success(&card);
        struct interval wait = estimate_interval(candidate->cells[i], matrix_rows[MATRIX_WAIT].path);
        if (isnan(longest_wait.centre) || wait.centre > longest_wait.centre)
            longest_wait = wait;
        for (size_t at = 0; at < MATRIX_SCORES; at++) {
            struct interval value = card.scores[matrix_score_row(&card, matrix_scores[at])].value;
            double excess = (value.centre - worst[at].centre) * (matrix_scores[at] == MATRIX_AVAILABILITY ? -1 : 1);
            if (isnan(worst[at].centre) || excess > 0)
                worst[at] = value;
        }
    }
    for (size_t at = 0; at < MATRIX_SCORES; at++)
        if (!isnan(worst[at].centre))
            estimate_json(json, matrix_rows[matrix_scores[at]].key, &worst[at]);
    if (!isnan(longest_wait.centre))
        estimate_json(json, matrix_rows[MATRIX_WAIT].key, &longest_wait);
}

static void candidate_json(struct json *json, const struct candidate *candidate, const struct candidate *best)
{
    guint runs = 0, expectations = 0;
    for (uint32_t i = 0; i < candidate->variant->point_count; i++) {
        runs += candidate->cells[i]->results->len;
        expectations += candidate->cells[i]->scenario->expectation_count;
    }
    json_open(json, NULL, '{');
    json_string(json, "name", scenario_variant(candidate->variant));
    json_open(json, "values", '{');
    for (guint i = 0; i < tree_count(candidate->values); i++)
        json_string(json, tree_name_at(candidate->values, i), tree_value_at(candidate->values, i)->text);
    json_close(json, '}');
    json_string(json, "verdict",
                candidate->outcome != OUTCOME_SKIPPED ? outcome_rows[candidate->outcome].verdict : NULL);
    json_string(json, "reason", candidate->reason);
    json_bool(json, "cheaper", best != NULL && candidates_compare_cost(candidate, best) < 0);
    json_bool(json, "expects", expectations > 0);
    json_unsigned(json, "runs", runs);
    worst_json(json, candidate);
    shown_json(json, candidate);
    json_close(json, '}');
}

void candidates_json(struct json *json, const GArray *all, const struct candidate *best)
{
    json_string(json, "best", best != NULL ? scenario_variant(best->variant) : NULL);
    json_open(json, "candidates", '[');
    for (guint i = 0; i < all->len; i++)
        candidate_json(json, &g_array_index(all, struct candidate, i), best);
    json_close(json, ']');
}
