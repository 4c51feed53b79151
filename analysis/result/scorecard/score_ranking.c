/* Ranks the differences between compared configurations, so that a report begins with the most important one. A card
 * has the main measures (rows) of one configuration. Rows have different units, so a difference counts by its ratio. A
 * small constant is added to both values first: otherwise an outage of 50 ms against none would outweigh any latency.
 *
 * The ranking only decides what is told first. It never chooses a configuration. */
#include "analysis/result/scorecard/score_ranking.h"

#include <glib.h>
#include <math.h>

#define ENOUGH_RUNS 6 /* for the interval of a median */
#define LARGE_SECONDS 1.0
#define SMALL_SECONDS 0.05
#define LARGE_SHARE 0.01    /* of the messages */
#define MANY_DUPLICATES 0.1 /* of the messages; fewer are milder than an outage */
#define SMALL_GAP 0.125
#define LARGE_GAP 0.5
#define HUGE_GAP 3.0 /* such as 20 times the latency */

static const struct {
    double weight, trifle; /* the weight 0: the row is never told */
    enum score_id topic;   /* only one row of a topic is told */
} scales[SCORE_ROWS] = {
    [SCORE_LOST] = {4, 1, SCORE_LOST},
    [SCORE_DROPPED] = {1.5, 5, SCORE_DROPPED},
    [SCORE_DUPLICATED] = {1.25, 5, SCORE_DUPLICATED},
    [SCORE_FAILED] = {1.5, 5, SCORE_FAILED},
    [SCORE_UNFINISHED] = {1, 10, SCORE_UNFINISHED},
    [SCORE_PUBLISH_AVAILABILITY] = {1, 0.02, SCORE_PUBLISH_OUTAGE},
    [SCORE_DELIVERY_AVAILABILITY] = {1, 0.02, SCORE_DELIVERY_OUTAGE},
    [SCORE_PUBLISH_OUTAGE] = {2, 0.25, SCORE_PUBLISH_OUTAGE},
    [SCORE_DELIVERY_OUTAGE] = {2, 0.25, SCORE_DELIVERY_OUTAGE},
    [SCORE_CONFIRM_MEDIAN] = {1, 0.0002, SCORE_CONFIRM_MEDIAN},
    [SCORE_CONFIRM_P99] = {0.7, 0.002, SCORE_CONFIRM_MEDIAN},
    [SCORE_END_TO_END_MEDIAN] = {0.9, 0.001, SCORE_END_TO_END_MEDIAN},
    [SCORE_END_TO_END_P99] = {0.8, 0.005, SCORE_END_TO_END_MEDIAN},
    [SCORE_THROUGHPUT] = {6, 0.1, SCORE_THROUGHPUT},
    [SCORE_FRAMES] = {0.5, 0.1, SCORE_FRAMES},
    [SCORE_BYTES] = {0.5, 10, SCORE_FRAMES},
    [SCORE_REORDERED] = {0.75, 10, SCORE_REORDERED},
    [SCORE_CROSS_ZONE] = {0.8, 50, SCORE_FRAMES},
    [SCORE_ON_TIME] = {2.5, 0.005, SCORE_ON_TIME},
    [SCORE_RPO] = {3, 0.25, SCORE_RPO},
    [SCORE_DELIVERY_STOP] = {2, 0.25, SCORE_DELIVERY_OUTAGE},
};

/* A system without consumers is meant to keep its messages, so they do not count as unfinished. */
static double centre(const struct scorecard *card, enum score_id row)
{
    bool only_stores = card->scores[SCORE_THROUGHPUT].value.centre == 0 &&
                       isnan(card->scores[SCORE_DELIVERY_AVAILABILITY].value.centre);
    return row == SCORE_UNFINISHED && only_stores ? NAN : card->scores[row].value.centre;
}

enum score_id score_topic(enum score_id row)
{
    return scales[row].topic;
}

bool score_is_outage(enum score_id row)
{
    return row == SCORE_PUBLISH_OUTAGE || row == SCORE_DELIVERY_OUTAGE;
}

bool score_is_minor_cost(enum score_id row)
{
    return row == SCORE_FRAMES || row == SCORE_BYTES;
}

bool score_suffers_from_stalls(enum score_id row)
{
    return scales[row].topic == SCORE_DELIVERY_OUTAGE || row == SCORE_ON_TIME;
}

enum score_id score_stop_of(enum score_id outage)
{
    return outage == SCORE_PUBLISH_OUTAGE ? SCORE_PUBLISH_STOP : SCORE_DELIVERY_STOP;
}

bool score_delivery_lags(const struct scorecard *card)
{
    return centre(card, SCORE_DELIVERY_OUTAGE) > 3 * centre(card, SCORE_PUBLISH_OUTAGE);
}

/* Few runs give wide intervals or none. Then most runs of `upper` must have the harm, and far more of it than any run
 * of `lower`. One run with a loss proves that it can happen. */
static bool is_above(const struct scorecard *upper, const struct scorecard *lower, enum score_id row)
{
    const struct score *high = &upper->scores[row], *low = &lower->scores[row];
    double least = range_low(high->value.centre, high->value.range);
    double most = range_high(low->value.centre, low->value.range);
    if (high->value.low > low->value.high || (row == SCORE_LOST && most == 0))
        return least > most;
    if (score_rows[row].more_is_better)
        return isnan(low->value.high) && least > 1.25 * most;
    return upper->runs < ENOUGH_RUNS && 2 * high->hits > upper->runs &&
           least > (isnan(low->value.high) ? 1.25 : 2) * fmax(most, low->worst);
}

/* Whether `better` can owe its lead in delivery or cost to the messages that it lost or dropped, as `gone` says.
 * They needed no more work. */
static bool is_flattered(const struct scorecard *better, const struct scorecard *worse, enum score_id row,
                         enum score_id gone)
{
    double lost = centre(better, gone) - centre(worse, gone), share = lost / centre(better, SCORE_MESSAGES);
    double lead = fabs(centre(worse, row) - centre(better, row));
    if (row == SCORE_DUPLICATED) /* a standby cannot repeat the messages that it lacks */
        return is_above(better, worse, SCORE_UNMIRRORED);
    if (!is_above(better, worse, gone))
        return false;
    if (row == SCORE_DELIVERY_OUTAGE || row == SCORE_DELIVERY_STOP)
        return lost / centre(better, SCORE_OFFERED) > lead / 2;
    if (row == SCORE_DELIVERY_AVAILABILITY)
        return share > lead / 2;
    return (scales[row].topic == SCORE_END_TO_END_MEDIAN || scales[row].topic == SCORE_FRAMES) && share > LARGE_SHARE;
}

/* Whether `better` can owe its lead to its failed publishes. They have no latency, and cause little traffic. */
static bool omits_failures(const struct scorecard *better, const struct scorecard *worse, enum score_id row)
{
    bool is_latency = scales[row].topic == SCORE_CONFIRM_MEDIAN || scales[row].topic == SCORE_END_TO_END_MEDIAN;
    bool has_less_work = is_latency || scales[row].topic == SCORE_FRAMES;
    double share = (centre(better, SCORE_FAILED) - centre(worse, SCORE_FAILED)) / centre(better, SCORE_MESSAGES);
    return has_less_work && is_above(better, worse, SCORE_FAILED) && share > LARGE_SHARE;
}

double score_gap(const struct scorecard *own, const struct scorecard *other, enum score_id row)
{
    const struct scorecard *upper = score_rows[row].more_is_better ? other : own, *lower = upper == own ? other : own;
    bool share = score_rows[row].unit == MEASURE_SHARE; /* shares differ by what they lack */
    double high = share ? 1 - centre(lower, row) : centre(upper, row);
    double low = share ? 1 - centre(upper, row) : centre(lower, row);
    if (scales[row].weight == 0 || !(low >= 0 && high > SCORE_LEAST_RATIO * low) || !is_above(upper, lower, row) ||
        is_flattered(other, own, row, SCORE_LOST) || is_flattered(other, own, row, SCORE_DROPPED) ||
        omits_failures(other, own, row) || !score_is_comparable(own, other, row))
        return 0;
    return scales[row].weight * log((high + scales[row].trifle) / (low + scales[row].trifle));
}

bool score_is_behind(const struct scorecard *cards, const struct score_finding *finding, size_t index)
{
    enum score_id row = finding->row;
    double whole = score_gap(&cards[finding->worse], &cards[finding->better], row);
    double behind = score_gap(&cards[index], &cards[finding->better], row);
    return whole == 0 ? centre(&cards[index], row) > 0 : behind > (row == SCORE_LOST ? 0 : 0.7 * whole);
}

struct ranking {
    const struct scorecard *cards;
    size_t count, found;
    struct score_finding *findings;
    bool told[SCORE_ROWS]; /* by topic */
};

/* A lower bound is never the best value, unless all are bounds. */
static struct score_finding extremes_of(const struct ranking *ranking, enum score_id row)
{
    struct score_finding finding = {.row = row};
    double worst = -INFINITY, best = INFINITY;
    for (size_t i = 0; i < ranking->count; i++) {
        struct interval value = ranking->cards[i].scores[row].value;
        double low = range_low(value.centre, value.range), high = range_high(value.centre, value.range);
        double at_least = score_rows[row].more_is_better ? -high : low;
        double at_most = score_rows[row].more_is_better ? -low : high;
        finding.worse = at_least > worst ? i : finding.worse;
        finding.better = at_most < best ? i : finding.better;
        worst = fmax(worst, at_least);
        best = fmin(best, at_most);
    }
    return finding;
}

/* Whether work kept moving during an outage, so that latency describes the difference better. */
static bool is_only_slower(const struct scorecard *worse, const struct scorecard *better, enum score_id outage)
{
    enum score_id latency = outage == SCORE_PUBLISH_OUTAGE ? SCORE_CONFIRM_P99 : SCORE_END_TO_END_P99;
    return centre(worse, score_stop_of(outage)) < fmin(centre(worse, outage) / 10, LARGE_SECONDS) &&
           score_gap(worse, better, latency) > 0;
}

/* Whether confirms can have limited the load. They have not if hardly any publish is unconfirmed at a given moment. */
static bool may_wait_for_confirms(const struct scorecard *card, const struct scorecard *other)
{
    double in_flight = centre(card, SCORE_OFFERED) * centre(card, SCORE_CONFIRM_MEDIAN);
    return in_flight > 0.1 &&
           score_gap(card, other, SCORE_CONFIRM_MEDIAN) + score_gap(other, card, SCORE_CONFIRM_MEDIAN) > 0;
}

/* Whether the difference only repeats another row: the latency of messages that waited for the end of an outage or
 * were lost, or messages that the other card has not left unfinished because it lost them. */
static bool is_echo(const struct scorecard *worse, const struct scorecard *better, enum score_id row)
{
    bool confirm = row == SCORE_CONFIRM_MEDIAN || row == SCORE_CONFIRM_P99;
    if (score_is_outage(scales[row].topic))
        return is_only_slower(worse, better, scales[row].topic);
    if ((confirm || scales[row].topic == SCORE_END_TO_END_MEDIAN) &&
        is_only_slower(worse, better, confirm ? SCORE_PUBLISH_OUTAGE : SCORE_DELIVERY_OUTAGE))
        return false;
    if (row == SCORE_THROUGHPUT &&
        centre(worse, SCORE_LOST) - centre(better, SCORE_LOST) >
            0.5 * (1 - centre(worse, row) / centre(better, row)) * centre(worse, SCORE_MESSAGES))
        return true; /* its losses make up most of the difference */
    if (row == SCORE_THROUGHPUT && score_gap(worse, better, SCORE_PUBLISH_OUTAGE) > 0 &&
        centre(better, SCORE_PUBLISH_AVAILABILITY) - centre(worse, SCORE_PUBLISH_AVAILABILITY) >
            0.5 * (1 - centre(worse, row) / centre(better, row)))
        return true;             /* so do its outages */
    if (row == SCORE_THROUGHPUT) /* it only had less to do, which does not come from waiting for confirms */
        return 1.25 * centre(worse, row) > centre(worse, SCORE_OFFERED) &&
               SCORE_LEAST_RATIO * centre(worse, SCORE_OFFERED) < centre(better, SCORE_OFFERED) &&
               !may_wait_for_confirms(worse, better);
    if (row == SCORE_UNFINISHED)
        return centre(worse, row) - centre(better, row) <=
               1.25 * (centre(better, SCORE_LOST) - centre(worse, SCORE_LOST));
    if (row == SCORE_END_TO_END_MEDIAN && score_gap(worse, better, SCORE_DELIVERY_OUTAGE) > 0 &&
        centre(worse, row) > LARGE_SECONDS && centre(worse, SCORE_DELIVERY_OUTAGE) > centre(worse, row))
        return true;
    if (row == SCORE_END_TO_END_MEDIAN)
        return score_gap(worse, better, SCORE_PUBLISH_OUTAGE) > 0 &&
               (centre(worse, SCORE_PUBLISH_AVAILABILITY) < 0.5 ||
                centre(worse, row) > scales[SCORE_PUBLISH_OUTAGE].trifle) &&
               centre(worse, SCORE_PUBLISH_OUTAGE) > centre(worse, row);
    if (!confirm && row != SCORE_END_TO_END_P99)
        return false;
    for (enum score_id outage = SCORE_PUBLISH_OUTAGE; outage <= SCORE_DELIVERY_OUTAGE; outage++)
        if ((!confirm || outage == SCORE_PUBLISH_OUTAGE) && score_gap(worse, better, outage) > 0 &&
            2 * centre(worse, outage) > centre(worse, row))
            return true;
    return !confirm && worse->scores[row].value.range.censored != 0 && score_gap(worse, better, SCORE_LOST) > 0;
}

/* Of the cards from `first` to before `end`, the one that is farthest behind in a row. */
static struct score_finding widest_in(const struct ranking *ranking, enum score_id row, size_t first, size_t end)
{
    struct score_finding finding = extremes_of(ranking, row);
    const struct scorecard *worst = &ranking->cards[finding.worse], *best = &ranking->cards[finding.better];
    bool doubtful = score_gap(worst, best, row) == 0; /* the best one is flattered, or varies too much */
    for (size_t i = 0; doubtful && i < ranking->count; i++)
        if (score_gap(worst, &ranking->cards[i], row) > score_gap(worst, best, row)) {
            finding.better = i;
            best = &ranking->cards[i];
        }
    for (size_t i = first; i < end; i++) {
        double gap = is_echo(&ranking->cards[i], best, row) ? 0 : score_gap(&ranking->cards[i], best, row);
        finding.worse = gap > finding.gap ? i : finding.worse;
        finding.gap = fmax(finding.gap, gap);
    }
    return finding;
}

static double difference(const struct ranking *ranking, struct score_finding finding)
{
    return centre(&ranking->cards[finding.worse], finding.row) - centre(&ranking->cards[finding.better], finding.row);
}

/* Seconds of an outage come before milliseconds of latency, whatever their ratios are. */
static struct score_finding outage_before(const struct ranking *ranking, struct score_finding latency, size_t first,
                                          size_t end)
{
    for (enum score_id row = SCORE_PUBLISH_OUTAGE; row <= SCORE_DELIVERY_OUTAGE; row++) {
        struct score_finding outage = widest_in(ranking, row, first, end);
        if (!ranking->told[row] && outage.gap > LARGE_GAP && difference(ranking, outage) >= LARGE_SECONDS)
            return outage;
    }
    return latency;
}

static struct score_finding widest_untold(const struct ranking *ranking, size_t first, size_t end)
{
    struct score_finding widest = {0};
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        struct score_finding finding = widest_in(ranking, row, first, end);
        if (!ranking->told[scales[row].topic] && finding.gap > widest.gap)
            widest = finding;
    }
    if (score_rows[widest.row].unit == MEASURE_SECONDS && difference(ranking, widest) < SMALL_SECONDS)
        return outage_before(ranking, widest, first, end);
    if (widest.row != SCORE_THROUGHPUT && widest.row != SCORE_UNFINISHED)
        return widest;
    /* A long outage comes before the work that it left undone. */
    struct score_finding outage = widest_in(ranking, SCORE_DELIVERY_OUTAGE, widest.worse, widest.worse + 1);
    bool is_long = centre(&ranking->cards[widest.worse], outage.row) >= LARGE_SECONDS;
    return is_long && !ranking->told[outage.row] && outage.gap > LARGE_GAP ? outage : widest;
}

static void finding_add(struct ranking *ranking, struct score_finding finding)
{
    const struct scorecard *worse = &ranking->cards[finding.worse], *better = &ranking->cards[finding.better];
    finding.both_outages = score_is_outage(finding.row);
    for (enum score_id row = SCORE_PUBLISH_OUTAGE; row <= SCORE_DELIVERY_OUTAGE; row++)
        finding.both_outages &=
            finding.gap > 0 && !ranking->told[row] && 2 * score_gap(worse, better, row) > finding.gap;
    if (finding.both_outages) {
        finding.row = SCORE_PUBLISH_OUTAGE;
        ranking->told[SCORE_DELIVERY_OUTAGE] = true;
    }
    if (finding.row == SCORE_PUBLISH_OUTAGE && score_gap(worse, better, SCORE_DELIVERY_STOP) > 0)
        ranking->told[SCORE_DELIVERY_OUTAGE] |= centre(worse, SCORE_DELIVERY_STOP) < 3 * centre(worse, finding.row);
    finding.with_failures = finding.row == SCORE_PUBLISH_OUTAGE && finding.gap > 0 && !ranking->told[SCORE_FAILED] &&
                            score_gap(worse, better, SCORE_FAILED) > LARGE_GAP;
    ranking->told[SCORE_FAILED] |= finding.with_failures;
    ranking->told[scales[finding.row].topic] = true;
    ranking->findings[ranking->found++] = finding;
}

static double lead_in(const struct ranking *ranking, size_t own, size_t other, enum score_id row)
{
    return score_gap(&ranking->cards[other], &ranking->cards[own], row) -
           score_gap(&ranking->cards[own], &ranking->cards[other], row);
}

/* The card that leads in the first finding, among equals in the next one, and then in all rows together. */
static size_t card_ahead(const struct ranking *ranking)
{
    size_t ahead = ranking->findings[ranking->found - 1].better;
    for (size_t i = 0; i < ranking->count; i++) {
        double lead = 0, sum = 0;
        for (size_t at = 0; at < ranking->found && lead == 0; at++)
            lead = lead_in(ranking, i, ahead, ranking->findings[at].row);
        for (enum score_id row = 0; row < SCORE_ROWS && lead == 0; row++)
            sum += lead_in(ranking, i, ahead, row);
        ahead = lead + sum > 0 ? i : ahead;
    }
    return ahead;
}

static void drawback_add(struct ranking *ranking)
{
    size_t ahead = card_ahead(ranking);
    struct score_finding *last = &ranking->findings[ranking->found - 1];
    bool already_told = score_gap(&ranking->cards[ahead], &ranking->cards[last->better], last->row) > 0;
    struct score_finding drawback = widest_untold(ranking, ahead, ahead + 1);
    if (!already_told && drawback.gap > SMALL_GAP)
        finding_add(ranking, drawback);
}

/* A bounded value counts with its mildest end: the lower one, which is its centre, or the upper one of a share. */
static bool is_large(const struct scorecard *card, enum score_id harm)
{
    double at_most = range_high(centre(card, harm), card->scores[harm].value.range);
    if (harm == SCORE_ON_TIME)
        return score_is_replaced(card, SCORE_DELIVERY_OUTAGE) && 1 - at_most > LARGE_SHARE;
    if (harm == SCORE_PUBLISH_AVAILABILITY)
        return at_most < SCORE_LOW_AVAILABILITY;
    if (score_rows[harm].unit == MEASURE_SECONDS)
        return centre(card, harm) >= LARGE_SECONDS;
    return centre(card, harm) >= fmax(scales[harm].trifle, LARGE_SHARE * centre(card, SCORE_MESSAGES));
}

enum harm_level { LEVEL_MINOR, LEVEL_REPEATED, LEVEL_LARGE, LEVEL_UNDONE, LEVEL_LOST };

static enum harm_level harm_level(const struct scorecard *card, enum score_id row)
{
    if (row == SCORE_LOST)
        return centre(card, row) > 0 ? LEVEL_LOST : LEVEL_MINOR;
    if (row == SCORE_DROPPED || row == SCORE_FAILED || row == SCORE_RPO)
        return is_large(card, row) ? LEVEL_UNDONE : LEVEL_MINOR;
    if (row == SCORE_DUPLICATED && centre(card, row) < MANY_DUPLICATES * centre(card, SCORE_MESSAGES))
        return is_large(card, row) ? LEVEL_REPEATED : LEVEL_MINOR;
    enum measure_unit unit = score_rows[row].unit;
    bool large = false;
    if (row == SCORE_THROUGHPUT)
        large = SCORE_LEAST_RATIO * centre(card, row) < centre(card, SCORE_OFFERED);
    else if (unit == MEASURE_SHARE)
        large = 1 - centre(card, row) > LARGE_SHARE;
    else if (unit == MEASURE_SECONDS || row == SCORE_DUPLICATED || row == SCORE_UNFINISHED)
        large = is_large(card, row);
    return large ? LEVEL_LARGE : LEVEL_MINOR;
}

bool score_is_large_harm(const struct scorecard *card, enum score_id row)
{
    return harm_level(card, row) > LEVEL_MINOR;
}

bool score_is_worse_harm(const struct scorecard *card, enum score_id row, const struct scorecard *other,
                         enum score_id other_row)
{
    enum harm_level level = harm_level(card, row), other_level = harm_level(other, other_row);
    enum measure_unit unit = score_rows[row].unit;
    if (level != LEVEL_LARGE || other_level != LEVEL_LARGE || unit != score_rows[other_row].unit)
        return level > other_level;
    if (unit == MEASURE_SHARE)
        return 1 - centre(card, row) > 2 * (1 - centre(other, other_row));
    return unit == MEASURE_SECONDS && centre(card, row) > 2 * centre(other, other_row);
}

/* SCORE_ROWS: there is none. */
static enum score_id shared_harm(const struct ranking *ranking)
{
    static const enum score_id harms[] = {SCORE_FAILED,        SCORE_DROPPED,         SCORE_PUBLISH_OUTAGE,
                                          SCORE_UNFINISHED,    SCORE_DELIVERY_OUTAGE, SCORE_ON_TIME,
                                          SCORE_DELIVERY_STOP, SCORE_DUPLICATED,      SCORE_PUBLISH_AVAILABILITY};
    for (size_t at = 0; at < sizeof harms / sizeof *harms; at++) {
        bool large = !ranking->told[scales[harms[at]].topic];
        for (const struct scorecard *card = ranking->cards; card < ranking->cards + ranking->count; card++)
            large &= score_is_comparable(card, ranking->cards, harms[at]) && is_large(card, harms[at]);
        if (large)
            return harms[at];
    }
    return SCORE_ROWS;
}

size_t score_findings(const struct scorecard *cards, size_t count, struct score_finding ret[SCORE_FINDINGS_MAX])
{
    struct ranking ranking = {.cards = cards, .count = count, .findings = ret};
    if (count == 0)
        return 0;
    struct score_finding loss = widest_in(&ranking, SCORE_LOST, 0, count);
    if (centre(&cards[loss.worse], SCORE_LOST) > 0)
        finding_add(&ranking, loss);
    struct score_finding largest = widest_untold(&ranking, 0, count);
    if (largest.gap > 0) {
        finding_add(&ranking, largest);
        struct score_finding wait = widest_untold(&ranking, 0, count);
        if (ranking.found == 1 && wait.worse != largest.worse && score_rows[wait.row].unit == MEASURE_SECONDS &&
            wait.gap > LARGE_GAP && difference(&ranking, wait) >= LARGE_SECONDS)
            finding_add(&ranking, wait); /* another card waits for seconds, and must not seem the best */
        drawback_add(&ranking);
    }
    struct score_finding second = widest_untold(&ranking, 0, count);
    if (ranking.found + (shared_harm(&ranking) != SCORE_ROWS) < 3 &&
        second.gap > CLAMP(largest.gap / 3, LARGE_GAP, HUGE_GAP))
        finding_add(&ranking, second);
    if (shared_harm(&ranking) != SCORE_ROWS) {
        struct score_finding shared = extremes_of(&ranking, shared_harm(&ranking));
        shared.better = shared.worse; /* no card is spared */
        finding_add(&ranking, shared);
    }
    return ranking.found;
}

size_t scores_ranked(const struct scorecard *cards, size_t count, enum score_id ret_rows[SCORE_ROWS])
{
    struct score_finding findings[SCORE_FINDINGS_MAX];
    size_t rows = 0;
    for (size_t i = 0, found = score_findings(cards, count, findings); i < found; i++) {
        ret_rows[rows++] = findings[i].row;
        if (findings[i].with_failures)
            ret_rows[rows++] = SCORE_FAILED;
        if (findings[i].both_outages)
            ret_rows[rows++] = SCORE_DELIVERY_OUTAGE;
    }
    return rows;
}
