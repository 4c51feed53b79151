/* Adapts a scorecard for people. Files keep every row with its stored meaning. Tables, summaries and plots instead
 * follow each job until its success, and prefer the user's deadline to the automatic one. */
#include <math.h>

#include "analysis/result/result.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"
#include "sim/scenario/spellings/formats.h"

static double centre(const struct scorecard *card, enum score_id row)
{
    return card->scores[row].value.centre;
}

/* ---- latency until success ---- */

enum score_id score_until_success(enum score_id row)
{
    return row == SCORE_END_TO_END_MEDIAN ? SCORE_SUCCESS_MEDIAN
           : row == SCORE_END_TO_END_P99  ? SCORE_SUCCESS_P99
                                          : row;
}

/* Two digits do not show a difference of 1 %. */
static bool print_alike(struct interval one, struct interval other)
{
    if (isnan(one.centre) || isnan(other.centre))
        return isnan(one.centre) && isnan(other.centre);
    return fabs(one.centre - other.centre) <= one.centre / 100 &&
           (one.range.censored != 0) == (other.range.censored != 0);
}

/* A real broker has only some of the measures that include failing work. */
static enum score_id row_with_failures(const struct scorecard *card, enum score_id row)
{
    return card->has_failing_work && !isnan(centre(card, score_with_failures(row))) ? score_with_failures(row) : row;
}

static void failing_work_include(struct scorecard *card)
{
    for (enum score_id row = 0; row < SCORE_ROWS; row++)
        card->has_failing_work |= fabs(centre(card, score_with_failures(row)) - centre(card, row)) > 0;
    for (enum score_id row = 0; row < SCORE_ROWS; row++)
        card->scores[row] = card->scores[row_with_failures(card, row)];
}

void scorecard_until_success(struct scorecard *card)
{
    failing_work_include(card);
    if (isnan(centre(card, SCORE_JOBS)))
        return;
    for (enum score_id row = SCORE_END_TO_END_MEDIAN; row <= SCORE_END_TO_END_P99; row++)
        card->until_success |= !print_alike(card->scores[row].value, card->scores[score_until_success(row)].value);
    for (enum score_id row = SCORE_END_TO_END_MEDIAN; row <= SCORE_END_TO_END_P99 && card->until_success; row++)
        card->scores[row] = card->scores[score_until_success(row)];
}

const char *score_path(const struct scorecard *cards, size_t count, enum score_id row)
{
    for (size_t i = 0; i < count; i++) {
        if (cards[i].until_success)
            row = score_until_success(row);
        row = row_with_failures(&cards[i], row);
    }
    return score_rows[row].path;
}

/* ---- deadlines ---- */

/* `availability` and `max-outage` test delivery even if publishing has decided them, and `harm` tests outages. */
void scorecard_expect(struct scorecard *card, const char *measure)
{
    trait_set traits = measure_traits(measure);
    bool includes_lateness = (traits & (TRAIT_OUTAGE | TRAIT_SINGLE_WAIT)) != 0 && (traits & TRAIT_STOP) == 0;
    card->tests_availability |= (traits & TRAIT_AVAILABILITY) != 0 && (traits & TRAIT_USES_THRESHOLDS) != 0;
    card->tests_outage |= includes_lateness || measure_is(measure, EXPECT_HARM_KEY " " EXPECT_NARROW_HARM_KEY);
}

/* A run of a fault set is a cell of a table, which shows the availability of delivery too. */
void scorecard_expect_all(struct scorecard *card, struct json_object *entry)
{
    card->tests_availability |= field_is(entry, "summary.settings.fault_set", "true");
    for (guint i = 0; i < field_count(entry, "expectations"); i++)
        scorecard_expect(card, field_text(field_item(entry, "expectations", i), "measure"));
}

bool score_is_replaced(const struct scorecard *card, enum score_id row)
{
    if (isnan(centre(card, SCORE_ON_TIME)))
        return false;
    if (row == SCORE_DELIVERY_AVAILABILITY)
        return !card->tests_availability;
    return row == SCORE_DELIVERY_OUTAGE && !card->tests_outage;
}

/* No automatic deadline is below the default, and a wait through a stop is late whatever the deadline is. */
static bool waited_behind_consumers(const struct scorecard *card)
{
    double slowest_s = card->scores[SCORE_SLOWEST].worst;
    return slowest_s > in_seconds(DEADLINE_DEFAULT_NS) &&
           (score_ran_late(card, SCORE_DELIVERY_OUTAGE) || card->scores[SCORE_DELIVERY_STOP].worst < slowest_s / 2);
}

bool scorecard_guesses_deadline(const struct scorecard *card)
{
    return waited_behind_consumers(card) && centre(card, SCORE_OUTAGE_DEADLINE) != centre(card, SCORE_DEADLINE) &&
           !(score_is_replaced(card, SCORE_DELIVERY_AVAILABILITY) && score_is_replaced(card, SCORE_DELIVERY_OUTAGE));
}

/* An outage without lateness is a stop, which needs no deadline. */
bool deadlines_distort(const struct scorecard *one, const struct scorecard *other, const char *path)
{
    bool ran_late = score_ran_late(one, SCORE_DELIVERY_OUTAGE) || score_ran_late(other, SCORE_DELIVERY_OUTAGE);
    return fabs(centre(one, SCORE_OUTAGE_DEADLINE) - centre(other, SCORE_OUTAGE_DEADLINE)) > 0 &&
           (waited_behind_consumers(one) || waited_behind_consumers(other)) &&
           ((ran_late && measure_has(path, TRAIT_COUNTS_LATENESS)) || measure_has(path, TRAIT_COUNTS_LATE_DELIVERIES));
}

static bool lateness_is_comparable(const struct scorecard *one, const struct scorecard *other, enum score_id row)
{
    bool replaced = score_is_replaced(one, row) && score_is_replaced(other, row);
    if (!score_ran_late(one, SCORE_DELIVERY_OUTAGE) && !score_ran_late(other, SCORE_DELIVERY_OUTAGE))
        return !replaced || row == SCORE_DELIVERY_OUTAGE;
    return !replaced && !deadlines_distort(one, other, score_rows[row].path);
}

bool score_is_comparable(const struct scorecard *one, const struct scorecard *other, enum score_id row)
{
    if (row == SCORE_ON_TIME)
        return centre(one, SCORE_DEADLINE) == centre(other, SCORE_DEADLINE);
    if (row == SCORE_DELIVERY_STOP)
        return !lateness_is_comparable(one, other, SCORE_DELIVERY_OUTAGE);
    return (row != SCORE_DELIVERY_AVAILABILITY && row != SCORE_DELIVERY_OUTAGE) ||
           lateness_is_comparable(one, other, row);
}
