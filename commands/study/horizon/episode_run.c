/* Measures the cost, such as downtime and lost messages, of one sequence of failures and repairs (an episode), for the
 * estimate of long-term availability. It simulates the episode with shortened gaps between these events
 * (episode_scenario.c), extrapolates to their real lengths, and tests that this is valid.
 *
 * A gap is lengthened until the system is steady at its end. If clients are then served, the rest of the gap costs
 * nothing. Otherwise the gap is stalled, and its rest is downtime. A stall has further effects that grow with its
 * length, such as a backlog or expired messages. A second run with longer stalls measures their slope:
 *
 *     cost |                        . the real length
 *          |          o  .  '
 *          |    o  '  second run
 *          |    first run, beyond each limit that the real stall reaches
 *          +--------------------------- length of the stalls */
#include "commands/study/horizon/internal.h"

#include <math.h>

#include "analysis/measures/outages.h"
#include "analysis/measures/series/timeline.h"
#include "commands/study/horizon/late_jobs.h"
#include "commands/study/horizon/loss_exposure.h"
#include "sim/scenario/logs.h"

enum { SIDES = 2, TRIES_MAX = 6, PROBE_STRETCH = 4 };
#define DRAIN_MARGIN 1.25 /* a gap that is too short for its backlog costs a further run */
#define TREND_S 0.1       /* a smaller change of the latency within a third of a gap is no trend */

static const guint counts[] = {PERIOD_LOST, PERIOD_DUPLICATED, PERIOD_FAILED, TALLY_UNEXPLAINED + LOSS_MESSAGES};

struct gap_reading {
    double stalled[SIDES]; /* the share of its last part in outages */
    double busy_s;         /* from its begin to the end of its last outage */
    bool unsteady;
    bool draining; /* it ends before an exposed backlog is gone */
};

struct reading { /* of one run */
    struct episode_cost cost;
    struct gap_reading gaps[GAPS_MAX];
    double stalled_s, cut_s;    /* the simulated and the omitted time of the stalled gaps */
    double backlog_s[SIDES];    /* the part of its outages in which a backlog was worked off */
    double standstill_s[SIDES]; /* the other part */
    struct exposure exposure;
    struct late_jobs late;
};

static bool is_stalled(const struct gap_reading *gap)
{
    return gap->stalled[0] > 0 || gap->stalled[1] > 0;
}

/* ---- one run ---- */

/* An outage that begins late in a gap and outlasts it belongs to the next failure. */
static void outage_read(const struct script *script, const struct outage *outage, guint side, struct reading *reading)
{
    double start_s = in_seconds(outage->start_ns), stop_s = in_seconds(outage->end_ns), real_s = stop_s - start_s;
    for (guint gap = 1; gap < script->gaps; gap++) {
        double end_s = script_gap_end_s(script, gap), last_s = script_tail_s(script, gap);
        if (stop_s > end_s && start_s > end_s - last_s / 2)
            continue;
        double share = fmax(0, fmin(stop_s, end_s) - fmax(start_s, end_s - last_s)) / last_s;
        struct gap_reading *seen = &reading->gaps[gap];
        seen->stalled[side] += share;
        seen->busy_s = fmax(seen->busy_s, fmin(stop_s, end_s) - (end_s - script->kept_s[gap]));
        reading->cost.of[PERIOD_PUBLISH_DOWNTIME + side] += share * script_cut_s(script, gap);
        real_s += share > 0.5 ? script_cut_s(script, gap) : 0;
    }
    reading->cost.of[TALLY_LONGEST] = fmax(reading->cost.of[TALLY_LONGEST], real_s);
}

/* The least latency in the windows of this time, which shows a backlog. NAN: nothing was processed. */
static double least_latency_s(const struct scenario *scenario, const GArray *timeline, double end_s, double length_s)
{
    double row_s = in_seconds(timeline_row_ns(scenario)), least_s = NAN;
    for (guint row = (guint)ceil((end_s - length_s) / row_s); row + 1 <= end_s / row_s && row < timeline->len; row++) {
        int64_t latency_ns = g_array_index(timeline, struct timeline_row, row).completion_p99_ns;
        least_s = fmin(least_s, latency_ns >= 0 ? in_seconds(latency_ns) : NAN);
    }
    return least_s;
}

static bool any_confirmed(const struct scenario *scenario, const GArray *timeline, double end_s, double length_s)
{
    double row_s = in_seconds(timeline_row_ns(scenario));
    for (guint row = (guint)ceil((end_s - length_s) / row_s); row + 1 <= end_s / row_s && row < timeline->len; row++)
        if (g_array_index(timeline, struct timeline_row, row).confirmed > 0)
            return true;
    return false;
}

/* A shrinking backlog will end an outage, and a growing one will begin one. A queue that delivers on time but confirms
 * nothing has no backlog: its latency only follows the producers' retries. */
static bool gap_will_change(const struct script *script, guint gap, bool stalled, const struct scenario *scenario,
                            const GArray *timeline)
{
    double end_s = script_gap_end_s(script, gap), third_s = script->kept_s[gap] / 3, thirds_s[3];
    for (guint i = 0; i < 3; i++)
        thirds_s[i] = least_latency_s(scenario, timeline, end_s - (2 - i) * third_s, third_s);
    if (stalled && thirds_s[1] < in_seconds(scenario->deadline_ns) &&
        !any_confirmed(scenario, timeline, end_s, third_s))
        return false;
    if (stalled)
        return thirds_s[2] < thirds_s[1] - TREND_S || (isnan(thirds_s[1]) && !isnan(thirds_s[2]));
    return thirds_s[2] > thirds_s[1] + TREND_S && thirds_s[1] > thirds_s[0] + TREND_S;
}

/* The time from the first message that is served in an outage until its end, outside the stalls that are cut. */
static double outage_backlog_s(const struct script *script, const struct reading *reading, const struct outage *outage,
                               guint side, const GArray *timeline, int64_t row_ns)
{
    double backlog_s = 0;
    bool serves = false;
    guint gap = 0;
    for (int64_t row = outage->start_ns / row_ns + 1; row * row_ns < outage->end_ns && row < timeline->len; row++) {
        const struct timeline_row *window = &g_array_index(timeline, struct timeline_row, row);
        while (gap + 1 < script->gaps && script_gap_end_s(script, gap) <= in_seconds(row * row_ns))
            gap++;
        if (reading->gaps[gap].stalled[side] > 0 && script_cut_s(script, gap) > 0)
            serves = false;
        else if (serves)
            backlog_s += in_seconds(row_ns);
        else
            serves = (side == SIDE_PUBLISH ? window->confirmed : window->delivered) > 0;
    }
    return backlog_s;
}

/* Those behind the availability of a run, whose side of delivery includes frozen consumers and dead letters. */
static GArray *side_outages(const struct recorder *recorder, const struct measures *measures, enum side side)
{
    const GArray *listed = measures_outages(measures, OUTAGES_OF_ALL, side == SIDE_DELIVERY);
    GArray *outages = g_array_append_vals(g_array_new(FALSE, FALSE, sizeof(struct outage)), listed->data, listed->len);
    for (uint32_t queue = 0; side == SIDE_DELIVERY && queue < recorder->scenario->queue_count; queue++) {
        const GArray *waits = recorder->traffic[queue].processing.waits;
        if (waits != NULL)
            g_array_append_vals(outages, waits->data, waits->len);
    }
    periods_unite(outages);
    return outages;
}

/* The omitted part of a gap is stopped in the same proportion as the end of its simulated part. */
static double stopped_s(const struct script *script, const struct measures *measures, enum side side)
{
    const GArray *stops = measures_stops(measures, OUTAGES_OF_ALL, side == SIDE_DELIVERY);
    struct reading omitted = {0};
    int64_t simulated_ns = 0;
    for (guint i = 0; i < stops->len; i++) {
        outage_read(script, &g_array_index(stops, struct outage, i), side, &omitted);
        simulated_ns += span_ns(periods_at(stops, i));
    }
    return in_seconds(simulated_ns) + omitted.cost.of[PERIOD_PUBLISH_DOWNTIME + side];
}

static void measures_read(const struct script *script, const struct recorder *recorder, const struct measures *measures,
                          struct reading *reading)
{
    const struct scenario *scenario = recorder->scenario;
    for (enum period_id row = PERIOD_LOST; row <= PERIOD_FAILED; row++)
        reading->cost.of[row] = fmax(0, measures_get(measures, period_rows[row].path).value);
    for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++) {
        g_autoptr(GArray) outages = side_outages(recorder, measures, side);
        double uptime = measures_get(measures, period_rows[PERIOD_PUBLISH_AVAILABILITY + side].path).value;
        double total_s = fmax(0, 1 - uptime) * in_seconds(scenario->duration_ns - scenario->warm_up_ns);
        reading->cost.of[PERIOD_PUBLISH_DOWNTIME + side] = total_s;
        for (guint i = 0; i < outages->len; i++)
            outage_read(script, &g_array_index(outages, struct outage, i), side, reading);
        for (guint i = 0; i < outages->len; i++)
            reading->backlog_s[side] += outage_backlog_s(script, reading, &g_array_index(outages, struct outage, i),
                                                         side, measures->timeline, timeline_row_ns(scenario));
        reading->standstill_s[side] = total_s - reading->backlog_s[side];
        reading->cost.of[PERIOD_PUBLISH_STOPPED + side] =
            fmin(stopped_s(script, measures, side), reading->cost.of[PERIOD_PUBLISH_DOWNTIME + side]);
    }
    for (guint gap = 0; gap < script->gaps; gap++) {
        struct gap_reading *seen = &reading->gaps[gap];
        if (script_cut_s(script, gap) > 0 && script->overloaded[gap])
            seen->unsteady = !is_stalled(seen);
        else if (script_cut_s(script, gap) > 0)
            seen->unsteady = gap_will_change(script, gap, is_stalled(seen), scenario, measures->timeline);
        reading->stalled_s += is_stalled(seen) ? script->kept_s[gap] : 0;
        reading->cut_s += is_stalled(seen) ? script_cut_s(script, gap) : 0;
        if (!is_stalled(seen))
            late_jobs_add_cut(&reading->cost, &reading->late, gap);
    }
    late_jobs_add(&reading->cost, &reading->late);
}

/* Compares the run's losses with the messages that its wipes destroyed, and lets an exposed backlog drain. */
static void exposure_read(const struct script *script, struct reading *reading)
{
    double *cost = reading->cost.of, destroyed = reading->exposure.destroyed;
    cost[TALLY_UNEXPLAINED + LOSS_MESSAGES] = fmax(0, cost[PERIOD_LOST] - destroyed);
    cost[TALLY_UNEXPLAINED + LOSS_EVENTS] = destroyed == 0 && cost[PERIOD_LOST] > 0;
    cost[TALLY_SURVIVED + LOSS_MESSAGES] = fmax(0, destroyed - cost[PERIOD_LOST]);
    cost[TALLY_SURVIVED + LOSS_EVENTS] = destroyed > 0 && cost[PERIOD_LOST] == 0;
    for (guint gap = 1; gap < script->gaps; gap++) {
        const struct gap_exposure *seen = &reading->exposure.gaps[gap];
        if (reading->gaps[gap].stalled[SIDE_DELIVERY] > 0)
            cost[TALLY_STALL_WIPES] += seen->wipe_rate * (script->kept_s[gap] + script_cut_s(script, gap));
        else if (is_stalled(&reading->gaps[gap - 1]) || gap + 1 == script->gaps)
            reading->gaps[gap].draining = seen->draining && seen->exposed && script->kept_s[gap] < script->real_s[gap];
    }
}

static bool followers_are_in_sync(const struct scenario *scenario, const struct world *world)
{
    for (uint16_t queue = 0; queue < (uint16_t)scenario_queue_total(scenario); queue++) {
        if (scenario->queues[queue].replication != REPLICATION_PASSIVE)
            continue;
        uint32_t leader = world_primary(world, queue);
        if (leader == UINT32_MAX || world_queue(world, leader, queue).in_sync != scenario->queues[queue].replicas)
            return false;
    }
    return true;
}

/* Active replicas have no in-sync set. When the queue is idle, they must hold equally many messages. */
static bool active_replicas_agree(const struct scenario *scenario, const struct world *world)
{
    for (uint16_t queue = 0; queue < (uint16_t)scenario->queue_count; queue++) {
        uint64_t least = UINT64_MAX, most = 0;
        for (node_set left = scenario->queues[queue].replicas; left != 0; left &= left - 1) {
            struct queue_view view = world_queue(world, nodes_first(left), queue);
            least = MIN(least, view.ready + view.unacknowledged);
            most = MAX(most, view.ready + view.unacknowledged);
        }
        if (scenario->queues[queue].replication == REPLICATION_ACTIVE && least < most)
            return false;
    }
    return true;
}

static void shape_simulate(const struct script *script, const struct world_shape *shape, struct reading *reading)
{
    const struct scenario *scenario = shape->scenario;
    struct recorder *recorder = recorder_new(scenario, shape->node_count, shape->client_count);
    reading->late.script = script;
    reading->late.warm_up_ns = scenario->warm_up_ns;
    if (script->design->scenario->on_time_ns != 0)
        recorder_watch_jobs(recorder, late_jobs_visit, &reading->late);
    struct exposure_meter *meter = exposure_meter_new(script, recorder, &reading->exposure);
    struct simulator *sim = engine_begin(
        shape, &(struct simulator_options){.seed = scenario->seed, .sink = exposure_meter_sink, .sink_context = meter});
    struct engine_limits limits = {.events = G_MAXUINT64, .last_ns = scenario->duration_ns - 1, .may_cut = true};
    struct engine_end end = engine_continue(sim, limits);
    bool in_sync = end.failure == NULL && followers_are_in_sync(scenario, simulator_world(sim));
    limits.last_ns = NS_NEVER;
    if (end.limited)
        end = engine_continue(sim, limits);
    if (properties_any(end.totals.violated)) {
        reading->cost.flaw = FLAW_VIOLATED;
    } else if (end.limited || end.failure != NULL) {
        reading->cost.flaw = end.broken ? FLAW_BUG : FLAW_STOPPED;
    } else {
        struct measures *measures = recorder_measures(recorder, &end.totals);
        measures_read(script, recorder, measures, reading);
        exposure_read(script, reading);
        struct gap_reading *last = &reading->gaps[script->gaps - 1];
        last->unsteady = is_stalled(last) || !in_sync || !active_replicas_agree(scenario, simulator_world(sim));
        for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
            if (properties_has(shape->oracle_queue[queue].promised, PROPERTY_DURABILITY) &&
                measures->lost_from[queue] > 0)
                *reading = (struct reading){.cost.flaw = FLAW_VIOLATED};
        measures_free(measures);
    }
    g_free(end.failure);
    simulator_free(sim);
    exposure_meter_free(meter);
    recorder_free(recorder);
}

static void script_simulate(const struct script *script, bool whole, struct reading *ret)
{
    struct scenario *scenario = script_scenario(script, whole);
    *ret = (struct reading){.cost.flaw = scenario == NULL ? FLAW_STOPPED : FLAW_NONE};
    if (scenario == NULL)
        return;
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    shape_simulate(script, shape, ret);
    shape_free(shape);
    scenario_free(scenario);
}

/* ---- longer gaps ---- */

static void gap_lengthen(struct script *script, guint gap, double length_s)
{
    script->kept_s[gap] = fmin(script->real_s[gap], fmax(script->kept_s[gap], length_s));
}

/* The system has not recovered. Its downtime depends on an operator, and is left out. A service that runs on without a
 * replica puts all later messages at risk. */
static void operator_call(const struct script *script, struct reading *reading)
{
    const struct design *design = script->design;
    double *cost = reading->cost.of;
    bool stalled = is_stalled(&reading->gaps[script->gaps - 1]);
    cost[PERIOD_OPERATOR] = 1;
    cost[TALLY_LONGEST] = stalled ? design->model.horizon_s : cost[TALLY_LONGEST];
    cost[TALLY_STRANDED] = reading->gaps[script->gaps - 1].stalled[SIDE_PUBLISH] > 0.5
                               ? reading->exposure.gaps[script->gaps - 1].last
                               : design->rate * design->model.horizon_s / 2;
    cost[PERIOD_FAILED] = 0;
    for (guint side = 0; side < SIDES; side++)
        cost[PERIOD_PUBLISH_DOWNTIME + side] = cost[PERIOD_PUBLISH_STOPPED + side] = 0;
    reading->cut_s = 0;
}

/* The tail of a gap without redundancy stands for hours of exposure, so the backlog of the failover must be gone before
 * it. This length ignores the run's own backlog, because waiting for a small one would bias the tail. */
static double gap_least_s(const struct script *script, const struct reading *reading, guint gap)
{
    const struct design *design = script->design;
    double reserve = consumers_reserve(design->scenario, script->episode, script->moments_s[gap - 1]);
    if (!reading->exposure.gaps[gap].unprotected || is_stalled(&reading->gaps[gap]) || reserve <= 0 ||
        script_cut_s(script, gap) == 0)
        return 0;
    return design->model.settle_s * (2 + design->rate / reserve) + design->mixing_s + design->delay_s;
}

/* Simulates the script, and lengthens its gaps until each ends steadily, and the last one with a healed system. The
 * first gap never changes, so every run starts from the same state. */
static void script_settle(struct script *script, struct reading *ret)
{
    guint tries[GAPS_MAX] = {0};
    for (;;) {
        script_simulate(script, true, ret);
        guint gap = 1;
        double stalled_s = 0;
        for (; gap < script->gaps; gap++) {
            if (ret->gaps[gap].unsteady || (ret->gaps[gap].draining && tries[gap] + 2 < TRIES_MAX) ||
                script->kept_s[gap] < gap_least_s(script, ret, gap))
                break;
            stalled_s += is_stalled(&ret->gaps[gap]) ? script->kept_s[gap] : 0;
        }
        if (gap == script->gaps || script->episode->count == 0)
            return;
        if (++tries[gap] == TRIES_MAX) {
            if (isfinite(script->real_s[gap]))
                ret->cost.flaw = FLAW_GAPS_MATTER;
            else
                operator_call(script, ret);
            return;
        }
        double longer_s = 2 * script->kept_s[gap] + stalled_s + script->design->mixing_s;
        gap_lengthen(script, gap, fmax(longer_s, gap_least_s(script, ret, gap)));
    }
}

/* The stalls grow in proportion to their cuts, so that one slope leads to all real lengths. The gaps after them get
 * room for the larger backlog. */
static void stalls_lengthen(struct script *script, const struct reading *reading, double more_s)
{
    double growth = 1 + fmin(more_s, reading->cut_s) / reading->stalled_s;
    const struct design *design = script->design;
    double stalled_s = 0; /* since the last gap in which the service ran */
    bool follows = false;
    for (guint gap = 1; gap < script->gaps; gap++) {
        const struct gap_reading *seen = &reading->gaps[gap];
        if (is_stalled(seen)) {
            gap_lengthen(script, gap, script->kept_s[gap] + more_s * script_cut_s(script, gap) / reading->cut_s);
        } else if (follows) {
            double reserve = consumers_reserve(design->scenario, script->episode, script->moments_s[gap - 1]);
            double drain_s = reserve > 0 ? DRAIN_MARGIN * stalled_s * design->rate / reserve : 0;
            gap_lengthen(script, gap, growth * (seen->busy_s + design->model.settle_s / 2));
            gap_lengthen(script, gap, drain_s + design->model.settle_s);
        }
        stalled_s = is_stalled(seen) ? stalled_s + script->kept_s[gap] : 0;
        follows |= is_stalled(seen);
    }
}

/* How much longer the stalls must be to pass each limit that the real ones reach. */
static double limits_lack_s(const struct design *design, const struct reading *reading)
{
    double lack_s = 0;
    for (guint i = 0; i < design->limits->len; i++) {
        double after_s = g_array_index(design->limits, struct backlog_limit, i).after_s;
        if (after_s < reading->stalled_s + reading->cut_s && after_s * design->rate <= OUTAGE_MESSAGES_MAX)
            lack_s = fmax(lack_s, after_s + design->model.settle_s / 2 - reading->stalled_s);
    }
    return lack_s;
}

static bool count_grows(const struct reading *before, const struct reading *after, guint row)
{
    return after->cost.of[row] > before->cost.of[row] + COUNT_NOISE;
}

static bool stalls_agree(const struct script *script, const struct reading *before, const struct reading *after)
{
    for (guint gap = 0; gap < script->gaps; gap++)
        for (guint side = 0; side < SIDES && script_cut_s(script, gap) > 0; side++)
            if (is_stalled(&before->gaps[gap]) != is_stalled(&after->gaps[gap]) ||
                fabs(before->gaps[gap].stalled[side] - after->gaps[gap].stalled[side]) > 0.5)
                return false;
    return before->cut_s > after->cut_s;
}

/* The downtimes already have the cuts, and lack only their backlog. Clients also return later from a longer stall, but
 * their back-off has a limit, so this must not enter the slope. */
static struct episode_cost cost_extrapolate(const struct script *script, const struct reading *before,
                                            const struct reading *after)
{
    struct episode_cost cost = after->cost;
    double step_s = before->cut_s - after->cut_s;
    for (guint side = 0; side < SIDES; side++) {
        double longer_s = fmax(after->standstill_s[side] - before->standstill_s[side], step_s / 2);
        double slope = fmax(0, after->backlog_s[side] - before->backlog_s[side]) / longer_s;
        cost.of[PERIOD_PUBLISH_DOWNTIME + side] += slope * after->cut_s;
    }
    for (const guint *row = counts; row < counts + G_N_ELEMENTS(counts); row++)
        if (before->cost.of[*row] > 0 && count_grows(before, after, *row))
            cost.of[*row] += (after->cost.of[*row] - before->cost.of[*row]) / step_s * after->cut_s;
    late_jobs_extrapolate(&cost, &before->late, &after->late, step_s, after->cut_s);
    exposure_add(&cost, script, &after->exposure, &before->exposure, after->cut_s / step_s);
    return cost;
}

/* A race can decide whether a gap is stalled, as when replicas return to a cluster that was down. Successive runs then
 * disagree by chance, so the slope comes from the latest earlier run that took the same course. */
static struct episode_cost cost_of_same_course(const struct script *script, const struct reading earlier[TRIES_MAX],
                                               const struct reading *last)
{
    for (guint i = TRIES_MAX; i-- > 0;)
        if (limits_lack_s(script->design, &earlier[i]) == 0 && stalls_agree(script, &earlier[i], last))
            return cost_extrapolate(script, &earlier[i], last);
    return (struct episode_cost){.flaw = FLAW_GAPS_MATTER};
}

static struct episode_cost script_cost(struct script *script)
{
    const struct design *design = script->design;
    struct reading earlier[TRIES_MAX], before, after;
    script_settle(script, &after);
    for (guint tries = 1; after.cost.flaw == FLAW_NONE && after.cut_s > 0; tries++) {
        if (tries > TRIES_MAX)
            return cost_of_same_course(script, earlier, &after);
        earlier[tries - 1] = before = after;
        double lack_s = limits_lack_s(design, &before);
        stalls_lengthen(script, &before, 2 * design->model.settle_s + (lack_s > 0 ? lack_s : before.stalled_s));
        script_settle(script, &after);
        bool may_level_off =
            before.stalled_s < design->buffer_s && tries < TRIES_MAX &&
            (count_grows(&before, &after, PERIOD_DUPLICATED) || count_grows(&before, &after, PERIOD_LOST));
        if (lack_s == 0 && !may_level_off && stalls_agree(script, &before, &after))
            return cost_extrapolate(script, &before, &after);
    }
    exposure_add(&after.cost, script, &after.exposure, NULL, 0);
    return after.cost;
}

/* The counts of a run include its warm-up. */
static void warm_up_deduct(const struct script *script, struct episode_cost *cost)
{
    struct reading warm_up;
    if (cost->of[TALLY_UNEXPLAINED + LOSS_MESSAGES] + cost->of[PERIOD_DUPLICATED] + cost->of[PERIOD_FAILED] == 0)
        return;
    script_simulate(script, false, &warm_up);
    for (const guint *row = counts; row < counts + G_N_ELEMENTS(counts); row++)
        cost->of[*row] = fmax(0, cost->of[*row] - warm_up.cost.of[*row]);
}

/* The two runs have the same events until the first cut. After it, chance alone can add about one more failover,
 * and busy consumers can need several times their mean time for a backlog. */
static enum episode_flaw gaps_probe(struct script *script, struct episode_cost *cost)
{
    struct script longer;
    script_begin(&longer, script->design, script->episode, PROBE_STRETCH);
    struct episode_cost other = script_cost(&longer);
    if (other.of[PERIOD_OPERATOR] > 0) { /* the longer gaps are closer to the real ones */
        *script = longer;
        *cost = other;
        return FLAW_NONE;
    }
    double reserve = consumers_reserve(script->design->scenario, script->episode, INFINITY);
    double backlog_s = reserve > 0 ? cost->of[PERIOD_DELIVERY_STOPPED] * script->design->rate / reserve : 0;
    double noise_s = script->design->model.settle_s + script->design->mixing_s + 2 * backlog_s;
    for (enum period_id row = PERIOD_PUBLISH_DOWNTIME; row <= PERIOD_DELIVERY_DOWNTIME; row++)
        if (other.flaw == FLAW_NONE &&
            fmax(other.of[row], cost->of[row]) > 2 * (fmin(other.of[row], cost->of[row]) + noise_s))
            other.flaw = FLAW_GAPS_MATTER;
    if (other.flaw != FLAW_NONE)
        *script = longer;
    return other.flaw;
}

struct episode_cost episode_run(const struct design *design, const struct episode *episode, bool probes,
                                struct script *ret_script)
{
    script_begin(ret_script, design, episode, episode->count > 0 ? 1 : PROBE_STRETCH);
    if (design->overloaded)
        return (struct episode_cost){.flaw = FLAW_OVERLOADED};
    struct episode_cost cost = script_cost(ret_script);
    if (probes && cost.flaw == FLAW_NONE && cost.of[PERIOD_OPERATOR] == 0)
        cost.flaw = gaps_probe(ret_script, &cost);
    warm_up_deduct(ret_script, &cost);
    cost.of[PERIOD_LOSS] = cost.of[PERIOD_LOST] > 0;
    cost.of[PERIOD_LONG_OUTAGE] = cost.of[TALLY_LONGEST] > LONG_OUTAGE_S;
    cost.of[TALLY_UNEXPLAINED + LOSS_EVENTS] *= cost.of[PERIOD_LOSS];
    cost.of[TALLY_BACKLOG] = design->rate * cost.of[PERIOD_DELIVERY_STOPPED] * cost.of[PERIOD_DELIVERY_DOWNTIME] / 2;
    for (guint unit = 0; unit < LOSS_UNITS; unit++)
        cost.of[TALLY_EXPECTED + unit] += cost.of[TALLY_UNEXPLAINED + unit];
    for (guint row = 0; episode->count == 0 && row < TALLIES; row++)
        cost.of[row] *= design->model.settle_s / ret_script->kept_s[1];
    return cost;
}
