/* Computes the scorecard of a configuration from its runs: the main measures of loss, availability and latency, which
 * reports show as a table. It also writes the scorecard into result.json, and reads it from there. */
#include "analysis/result/scorecard/scorecard.h"

#include <math.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"

struct score score_of_runs(enum score_id row, const double *values, const struct value_range *ranges, size_t count)
{
    bool percentile = row >= SCORE_CONFIRM_MEDIAN && row <= SCORE_END_TO_END_P99;
    percentile |= row >= SCORE_SUCCESS_MEDIAN && row <= SCORE_SUCCESS_P99;
    estimator *estimate = percentile ? statistics_median : statistics_mean;
    struct score score = {statistics_within(estimate, values, ranges, count, REPORT_CONFIDENCE), .worst = NAN};
    for (size_t i = 0; i < count; i++) {
        score.hits += values[i] > 0;
        score.worst = score_rows[row].more_is_better ? fmin(score.worst, values[i]) : fmax(score.worst, values[i]);
    }
    return score;
}

void scorecard_json(struct json *json, const struct scorecard *card)
{
    json_open(json, "scorecard", '{');
    json_number(json, "runs", card->runs);
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        const struct score *score = &card->scores[row];
        if (row >= SCORE_CROSS_ZONE && isnan(score->value.centre))
            continue;
        bool censored = score->value.range.censored != 0;
        json_open(json, score_rows[row].key, '{');
        json_string(json, "statistic", score->value.of_median ? "median" : "mean");
        json_number(json, "value", censored ? score->value.measured.centre : score->value.centre);
        json_number(json, "low", censored ? score->value.measured.low : score->value.low);
        json_number(json, "high", censored ? score->value.measured.high : score->value.high);
        json_interval_range(json, &score->value);
        json_number(json, "hits", score->hits);
        json_number(json, "worst", score->worst);
        json_close(json, '}');
    }
    json_close(json, '}');
}

char *scorecard_text(const struct scorecard *card)
{
    struct json json = json_stored(NULL);
    scorecard_json(&json, card);
    return json_finish(&json);
}

struct scorecard scorecard_stored(struct json_object *entry)
{
    struct json_object *stored = field(entry, "scorecard");
    struct scorecard card = {.runs = fmax(1, field_number(stored, "runs")), .entry = entry};
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        struct json_object *score = field(stored, score_rows[row].key);
        card.scores[row] = (struct score){field_interval(stored, score_rows[row].key),
                                          fmax(0, field_number(score, "hits")), field_number(score, "worst")};
    }
    return card;
}

struct scorecard scorecard_read(struct json_object *entry)
{
    struct scorecard card = scorecard_stored(entry);
    scorecard_until_success(&card);
    scorecard_expect_all(&card, entry);
    return card;
}
