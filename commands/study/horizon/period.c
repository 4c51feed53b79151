/* Estimates the downtime and the losses of one configuration over a long period (the scenario key `horizon`). It adds
 * up the simulated failure sequences (episodes), and judges the expectations by the confidence intervals. It plans
 * further episodes in those groups of similar ones (strata) where they narrow the intervals most.
 *
 * A system can also fail by itself, as with heartbeats that are too short. So the time between the episodes is one more
 * stratum, whose episodes have no failure. Only its observed harm counts, because no sample could bound the rest. */
#include "commands/study/horizon/internal.h"

#include <math.h>

enum { CALM_PICKS = 8, PROBED_PICKS = 6 };

static bool is_calm(const struct period *period, guint stratum)
{
    return stratum + 1 == period->sample_count;
}

static void picks_add(struct period *period, guint stratum, guint count)
{
    for (guint i = 0; i < count; i++)
        g_array_append_vals(period->picks, &(struct pick){stratum, period->samples[stratum].planned++}, 1);
}

/* The picks of a stratum can miss a mix of faults, so this asks about all of them at once. */
static bool loss_needs_wipe(const struct scenario *scenario)
{
    struct scenario unwiped = *scenario;
    unwiped.faults = g_memdup2(scenario->faults, scenario->fault_count * sizeof *scenario->faults);
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        unwiped.faults[i].wipe = false;
    struct world_shape *shape = shape_new(&unwiped, SHAPE_RUN);
    bool excludes = shape_excludes_loss(shape);
    shape_free(shape);
    g_free(unwiped.faults);
    return excludes;
}

static int pick_compare(const void *one, const void *other)
{
    return (int)((const struct pick *)one)->number - (int)((const struct pick *)other)->number;
}

void period_open(struct period *period, guint64 seed, guint picks)
{
    const struct episode_pool *pool = period->pool = episode_pool_new(&period->design.model, seed, EPISODE_POOL_USUAL);
    const struct stratum calm = {.episodes = pool->calm_s / pool->model.settle_s, .first_picks = CALM_PICKS};
    bool mixes_are_safe = loss_needs_wipe(period->design.scenario);
    guint least = 0;
    period->sample_count = pool->stratum_count + 1;
    period->samples = g_new0(struct sample, period->sample_count);
    period->picks = g_array_new(FALSE, FALSE, sizeof(struct pick));
    for (guint i = 0; i < period->sample_count; i++) {
        struct sample *sample = &period->samples[i];
        sample->stratum = is_calm(period, i) ? calm : pool->strata[i];
        sample->promised = !sample->stratum.overlaps || (mixes_are_safe && sample->stratum.wipes != WIPES_MORE);
        sample->involved = g_malloc0_n(fault_entries(period->design.scenario), sizeof *sample->involved);
        least += sample->stratum.first_picks;
    }
    for (guint i = 0; i < period->sample_count; i++) { /* the simplest episodes first, as examples of a flaw */
        guint stratum = i == 0 ? pool->stratum_count : i - 1;
        double scale = fmax(1, (double)picks / least);
        picks_add(period, stratum, (guint)ceil(scale * period->samples[stratum].stratum.first_picks));
    }
    g_array_sort(period->picks, pick_compare); /* stable: the strata take turns, for an early provisional figure */
}

void period_clear(struct period *period)
{
    design_clear(&period->design);
    g_clear_pointer(&period->pool, episode_pool_free);
    g_clear_pointer(&period->picks, g_array_unref);
    for (guint i = 0; i < period->sample_count; i++)
        g_free(period->samples[i].involved);
    g_free(period->samples);
}

static void pick_draw(const struct period *period, struct pick pick, struct episode *ret)
{
    if (is_calm(period, pick.stratum))
        *ret = (struct episode){.seed = draw_keyed(period->pool->seed, DRAW_PICK, pick.stratum, pick.number) >> 32,
                                .weight = period->samples[pick.stratum].stratum.episodes};
    else
        episode_pick(period->pool, pick.stratum, pick.number, ret);
}

struct episode_cost period_run(const struct period *period, struct pick pick, struct episode *ret_episode,
                               struct script *ret_script)
{
    pick_draw(period, pick, ret_episode);
    bool single = ret_episode->planned || (ret_episode->count > 0 && !period->samples[pick.stratum].stratum.overlaps);
    return episode_run(&period->design, ret_episode, single && pick.number < PROBED_PICKS, ret_script);
}

static bool episode_involves(const struct scenario *scenario, const struct episode *episode, guint entry)
{
    for (guint i = 0; i < episode->count; i++)
        if (scenario->faults[episode->failures[i].source].entry == entry)
            return true;
    return false;
}

void period_accept(struct period *period, const struct episode_cost *cost)
{
    struct pick pick = g_array_index(period->picks, struct pick, period->done++);
    struct sample *sample = &period->samples[pick.stratum];
    struct episode episode;
    pick_draw(period, pick, &episode);
    period->flaw = cost->flaw;
    sample->promised &= cost->promised && cost->of[PERIOD_LOST] == 0;
    for (enum period_id row = 0; row < PERIOD_COSTS; row++) {
        cost_tally_add(&sample->tallies[row], episode.weight, episode.pool_weight, cost->of[row]);
        for (guint entry = 0; entry < fault_entries(period->design.scenario); entry++)
            if (episode_involves(period->design.scenario, &episode, entry))
                sample->involved[entry][row] += episode.weight * cost->of[row];
        if (cost->of[row] > sample->worst[row]) {
            sample->worst[row] = cost->of[row];
            sample->worst_number[row] = pick.number;
        }
    }
}

/* ---- totals ---- */

static bool is_loss(enum period_id row)
{
    return row == PERIOD_LOSS || row == PERIOD_LOST;
}

struct total samples_total(const struct sample *samples, guint count, enum period_id cost)
{
    g_autofree struct cost_tally *tallies = g_new(struct cost_tally, count);
    for (guint i = 0; i < count; i++)
        tallies[i] = samples[i].tallies[cost];
    return tallies_total(tallies, count);
}

/* The cost from which a row follows. For the availability, that is the side which may be worse. */
static enum period_id row_cost(const struct period *period, enum period_id row)
{
    if (row != PERIOD_AVAILABILITY)
        return row < PERIOD_COSTS ? row : row - PERIOD_COSTS;
    return period_total(period, PERIOD_PUBLISH_DOWNTIME).high > period_total(period, PERIOD_DELIVERY_DOWNTIME).high
               ? PERIOD_PUBLISH_DOWNTIME
               : PERIOD_DELIVERY_DOWNTIME;
}

guint period_hits(const struct period *period, enum period_id row)
{
    guint hits = 0;
    for (guint i = 0; i < period->sample_count; i++)
        hits += period->samples[i].tallies[row_cost(period, row)].hits;
    return hits;
}

bool period_is_promised(const struct period *period)
{
    bool promised = true;
    for (guint i = 0; i < period->sample_count; i++)
        promised &= period->samples[i].promised;
    return promised;
}

/* The assumed cost of a hit in a stratum that had none: the mean of the other hits, or else one whole gap. A downtime
 * that was seen gets no such addition: outages follow from the nodes that are down, which define the strata. */
static double unseen_size(const struct period *period, enum period_id cost)
{
    double sum = 0, hits = 0;
    for (guint i = 0; i < period->sample_count; i++) {
        const struct cost_tally *tally = &period->samples[i].tallies[cost];
        sum += tally->sum / tally->picks;
        hits += tally->hit_weights / tally->picks;
    }
    if (period_rows[cost].unit == MEASURE_SECONDS)
        return hits > 0 ? 0 : period->design.model.settle_s;
    if (period_rows[cost].unit == MEASURE_COUNT)
        return hits > 0 ? sum / hits : period->design.model.settle_s * period->design.rate;
    return 1;
}

static double unseen_cost(const struct period *period, guint stratum, enum period_id cost, bool trusts)
{
    const struct sample *sample = &period->samples[stratum];
    if (is_calm(period, stratum) || (trusts && is_loss(cost) && sample->promised))
        return 0;
    double longest_s = fmax(sample->worst[PERIOD_PUBLISH_DOWNTIME], sample->worst[PERIOD_DELIVERY_DOWNTIME]);
    if (cost == PERIOD_LONG_OUTAGE && 2 * longest_s < LONG_OUTAGE_S && period_hits(period, cost) > 0)
        return 0; /* timers bound its outages, far below the limit */
    double size = unseen_size(period, cost);
    if (cost == PERIOD_DUPLICATED || cost == PERIOD_FAILED) /* unlike a loss, they need messages of the outage */
        size = fmin(size, (longest_s + period->design.model.settle_s) * period->design.rate);
    return tally_unseen(&sample->tallies[cost], &sample->stratum) * size;
}

static struct total cost_total(const struct period *period, enum period_id cost, bool trusts)
{
    struct total total = samples_total(period->samples, period->sample_count, cost);
    for (guint i = 0; i < period->sample_count; i++)
        total.high += unseen_cost(period, i, cost, trusts);
    return total;
}

static bool stratum_is_regular(const struct scenario *scenario, const struct stratum *stratum)
{
    for (uint32_t i = 0; i < scenario->fault_count && !stratum->overlaps; i++)
        if (scenario->faults[i].entry == stratum->entry)
            return scenario->faults[i].at.kind != VARIATE_EXPONENTIAL;
    return stratum->planned;
}

/* The chance of at least one of so many expected events. Regular maintenance cannot stay away, as failures can. */
static double chance_of(const struct period *period, enum period_id cost, double events, double estimated)
{
    double spared = 1, scale = estimated > 0 ? events / estimated : 0;
    for (guint i = 0; i + 1 < period->sample_count; i++) {
        const struct sample *sample = &period->samples[i];
        if (!stratum_is_regular(period->design.scenario, &sample->stratum))
            continue;
        double own = scale * samples_total(sample, 1, cost).value, times = fmax(1, sample->stratum.episodes);
        spared *= pow(fmax(0, 1 - own / times), times);
        events -= own;
    }
    return 1 - spared - spared * expm1(-fmax(0, events));
}

double period_loss_by_samples(const struct period *period)
{
    struct total total = cost_total(period, PERIOD_LOSS, false);
    return chance_of(period, PERIOD_LOSS, total.high, total.value);
}

struct total period_total(const struct period *period, enum period_id row)
{
    if (row == PERIOD_AVAILABILITY) {
        struct total a = period_total(period, PERIOD_PUBLISH_AVAILABILITY);
        struct total b = period_total(period, PERIOD_DELIVERY_AVAILABILITY);
        return (struct total){fmin(a.value, b.value), fmin(a.low, b.low), fmin(a.high, b.high)};
    }
    /* With a promise for all strata, the bound would be 0. It then tells what the samples alone show. */
    struct total total = cost_total(period, row_cost(period, row), !period_is_promised(period));
    double whole_s = period->design.model.horizon_s;
    total.high += period_rows[row_cost(period, row)].unit == MEASURE_SECONDS ? period->design.unseen_s : 0;
    if (row >= PERIOD_COSTS)
        return (struct total){fmax(0, 1 - total.value / whole_s), fmax(0, 1 - total.high / whole_s),
                              fmax(0, 1 - total.low / whole_s)};
    if (period_rows[row].unit == MEASURE_SHARE)
        return (struct total){chance_of(period, row, total.value, total.value),
                              chance_of(period, row, total.low, total.value),
                              chance_of(period, row, total.high, total.value)};
    return total;
}

/* ---- verdicts ---- */

enum outcome_kind period_judge(const struct period *period, const struct scenario_expectation *expectation)
{
    if (period->flaw != FLAW_NONE)
        return OUTCOME_UNTESTED;
    enum period_id row = period_row_of(expectation->path, expectation->plain);
    struct total total = is_loss(row) && period_is_promised(period) ? (struct total){0} : period_total(period, row);
    bool low = expectation_accepts(expectation, total.low), high = expectation_accepts(expectation, total.high);
    if (low && high)
        return OUTCOME_HELD;
    return low || high || (total.low < expectation->low && expectation->low < total.high) ? OUTCOME_UNTESTED
                                                                                          : OUTCOME_FAILED;
}

/* As if the messages had met each outage from its beginning. */
static struct period period_as_sampled(const struct period *period)
{
    struct period sampled = *period;
    sampled.design.unseen_s = 0;
    return sampled;
}

bool period_needs_rate(const struct period *period, const struct scenario_expectation *expectation)
{
    const struct period sampled = period_as_sampled(period);
    if (period_judge(period, expectation) != OUTCOME_UNTESTED || period_judge(&sampled, expectation) != OUTCOME_HELD)
        return false;
    double best = period_total(period, period_row_of(expectation->path, expectation->plain)).value;
    return !expectation_accepts(expectation, best - period->design.unseen_s / period->design.model.horizon_s);
}

bool period_can_show(const struct scenario_expectation *expectation)
{
    bool perfect = period_row_of(expectation->path, expectation->plain) >= PERIOD_COSTS;
    return !expectation_accepts(expectation, perfect) ||
           expectation_accepts(expectation, perfect ? 1 - DBL_EPSILON : DBL_MIN);
}

enum outcome_kind period_outcome(const struct period *period)
{
    const struct scenario *scenario = period->design.scenario;
    if (period->flaw != FLAW_NONE)
        return period->flaw == FLAW_BUG        ? OUTCOME_BUG
               : period->flaw == FLAW_VIOLATED ? OUTCOME_FAILED
                                               : OUTCOME_UNTESTED;
    enum outcome_kind outcome = OUTCOME_HELD;
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        outcome = outcome_worst(outcome, period_judge(period, &scenario->expectations[i]));
    return outcome;
}

/* ---- further picks ---- */

/* The first cost whose interval is too wide. PERIOD_COSTS: none. A vague chance of a loss gets a part of the limit. */
static enum period_id cost_in_need(const struct period *period, double precision, guint limit)
{
    double downtime_s =
        fmax(period_total(period, PERIOD_PUBLISH_DOWNTIME).value, period_total(period, PERIOD_DELIVERY_DOWNTIME).value);
    const struct scenario *scenario = period->design.scenario;
    const struct period sampled = period_as_sampled(period);
    for (enum period_id row = PERIOD_PUBLISH_DOWNTIME; row <= PERIOD_DELIVERY_DOWNTIME; row++) {
        struct total total = period_total(&sampled, row);
        if (total.value > 0 && total.high - total.low > 2 * precision * downtime_s)
            return row;
    }
    for (uint32_t i = 0; i < scenario->expectation_count && period_outcome(period) == OUTCOME_UNTESTED; i++) {
        const struct scenario_expectation *expectation = &scenario->expectations[i];
        if (period_judge(period, expectation) == OUTCOME_UNTESTED && period_can_show(expectation) &&
            !period_needs_rate(period, expectation))
            return row_cost(period, period_row_of(expectation->path, expectation->plain));
    }
    struct total loss = period_total(period, PERIOD_LOSS);
    bool vague = !period_is_promised(period) && loss.high - loss.low > 2 * precision;
    return vague && period->done < limit / 10 ? PERIOD_LOSS : PERIOD_COSTS;
}

/* By how much one more pick would reduce the squared error. */
static double pick_gain(const struct period *period, guint stratum, enum period_id cost)
{
    const struct cost_tally *tally = &period->samples[stratum].tallies[cost];
    return (tally_uncertainty(tally) + pow(unseen_cost(period, stratum, cost, true) / 2, 2)) / tally->picks;
}

/* Large steps keep the looks at the interval few, each of which could end the estimate by luck. */
void period_plan(struct period *period, double precision, guint limit)
{
    enum period_id cost = period->flaw == FLAW_NONE ? cost_in_need(period, precision, limit) : PERIOD_COSTS;
    if (cost == PERIOD_COSTS)
        return;
    double best = 0;
    for (guint i = 0; i < period->sample_count; i++)
        best = fmax(best, pick_gain(period, i, cost));
    for (guint i = 0; i < period->sample_count && period->picks->len < limit; i++)
        if (pick_gain(period, i, cost) >= best / 2)
            picks_add(period, i, MIN(period->samples[i].planned, limit - period->picks->len));
}
