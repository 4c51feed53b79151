/* Measures how long a healthy system needs to reach its steady state. Each episode runs for this long before its first
 * failure, with its own seed, so the failures hit independent samples of that state.
 *
 * A queue forgets its empty start as fast as it forgets any other state. So one long pilot run measures the
 * autocorrelation time of the end-to-end latency. After four such times, a busy queue is within about 1 % of its mean
 * length. A short pilot run can miss the long busy periods and underestimate that time, so it must cover hundreds.
 *
 * All episodes wait for the pilot run, which uses one core. So a system with many messages first gets a short one. */
#include "commands/study/horizon/internal.h"

#include <math.h>

#include "analysis/measures/series/timeline.h"

enum { PILOT_ROWS = 1000, PILOT_SETTLES = 20, PILOT_MESSAGES = 1000 };
enum { SHORT_PILOT_SETTLES = 2, SHORT_PILOT_MESSAGES = 50000 };
enum { TIMES_TO_FORGET = 4, TIMES_WANTED = 250, TIMES_NEEDED = 15 }; /* in autocorrelation times */
#define RIPPLE 0.05 /* a smaller variation of the latency does not matter, however slow it is */

/* In steps of the series. A steady rise gives about a fifth of its length. */
static double autocorrelation_time(const double *values, guint count, double mean)
{
    double variance = 0, time = 0;
    for (guint lag = 0; lag < count; lag++) {
        double covariance = 0;
        for (guint i = lag; i < count; i++)
            covariance += (values[i] - mean) * (values[i - lag] - mean) / count;
        if (covariance <= 0)
            break;
        if (lag == 0)
            variance = covariance + pow(RIPPLE * mean, 2);
        time += covariance / variance / (lag == 0 ? 2 : 1);
    }
    return time;
}

struct pilot {
    double latency_s, correlation_s;
};

static struct pilot timeline_read(const GArray *timeline, double length_s)
{
    g_autofree double *latencies_s = g_new(double, timeline->len + 1);
    double sum_s = 0;
    guint count = 0;
    for (guint row = 0; row < timeline->len; row++) {
        int64_t latency_ns = g_array_index(timeline, struct timeline_row, row).completion_p99_ns;
        if (latency_ns >= 0)
            sum_s += latencies_s[count++] = in_seconds(latency_ns);
    }
    if (count == 0)
        return (struct pilot){0};
    return (struct pilot){sum_s / count, autocorrelation_time(latencies_s, count, sum_s / count) * length_s / count};
}

/* All zero if the run fails. The episodes then report the reason. */
static struct pilot pilot_run(const struct design *design, guint64 seed, double length_s)
{
    struct pilot pilot = {0};
    struct script script = {.design = design, .episode = &(struct episode){.seed = seed}, .gaps = 2};
    script.kept_s[1] = design->delay_s + length_s;
    struct scenario *scenario = script_scenario(&script, true);
    if (scenario == NULL)
        return pilot;
    scenario->window_ns = scenario->duration_ns / PILOT_ROWS;
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct recorder *recorder = recorder_new(scenario, shape->node_count, shape->client_count);
    struct simulator_options options = {
        .seed = seed, .sink = recorder_sink, .sink_context = recorder, .only_measures = true};
    struct simulator *sim = engine_begin(shape, &options);
    struct engine_end end =
        engine_continue(sim, (struct engine_limits){.events = G_MAXUINT64, .last_ns = NS_NEVER, .may_cut = true});
    if (!end.limited && end.failure == NULL) {
        struct measures *measures = recorder_measures(recorder, &end.totals);
        pilot = timeline_read(measures->timeline, length_s);
        measures_free(measures);
    }
    g_free(end.failure);
    simulator_free(sim);
    recorder_free(recorder);
    shape_free(shape);
    scenario_free(scenario);
    return pilot;
}

static double mixing_time_s(const struct design *design, struct pilot pilot)
{
    return TIMES_TO_FORGET * pilot.correlation_s + fmax(0, pilot.latency_s - design->delay_s);
}

/* The run must cover hundreds of latencies too, because slow jobs would not even finish in it. */
static bool short_pilot_decides(struct design *design, guint64 seed, double usual_s)
{
    double length_s = fmax(SHORT_PILOT_SETTLES * design->model.settle_s, SHORT_PILOT_MESSAGES / design->rate);
    if (length_s > usual_s / 2)
        return false;
    struct pilot pilot = pilot_run(design, seed, length_s);
    if (pilot.latency_s == 0 || length_s < TIMES_WANTED * fmax(pilot.correlation_s, pilot.latency_s))
        return false;
    design->mixing_s = mixing_time_s(design, pilot);
    return true;
}

void steady_state_find(struct design *design, guint64 seed)
{
    double length_s = fmax(PILOT_SETTLES * design->model.settle_s, PILOT_MESSAGES / design->rate);
    double longest_s = fmax(length_s, OUTAGE_MESSAGES_MAX / design->rate);
    guint64 pilot_seed = seed >> 32 ^ (guint32)seed;
    design->overloaded = consumers_reserve(design->scenario, &(struct episode){0}, 0) < 0;
    if (!design->overloaded && short_pilot_decides(design, pilot_seed, length_s))
        return;
    while (!design->overloaded) {
        struct pilot pilot = pilot_run(design, pilot_seed, length_s);
        if (length_s >= (length_s < longest_s ? TIMES_WANTED : TIMES_NEEDED) * pilot.correlation_s) {
            design->mixing_s = mixing_time_s(design, pilot);
            return;
        }
        design->overloaded = length_s == longest_s;
        length_s = fmin(longest_s, 1.5 * TIMES_WANTED * pilot.correlation_s);
    }
}
