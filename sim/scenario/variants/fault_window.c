/* See fault_window.h. */
#include "sim/scenario/variants/fault_window.h"

#include <math.h>

#include "models/base/rate_curve.h"
#include "models/base/units.h"
#include "sim/scenario/changing_load.h"

enum {
    MESSAGES_PER_UNIT = 20, /* the unit is long enough for this many messages, */
    JOBS_PER_UNIT = 5,      /* and for this many jobs in a row */
    WINDOW_UNITS = 4,       /* the faults end after about half of a window, which leaves time to recover */
    DRAIN_UNITS = 4,
};
#define UNIT_MAX_NS (86400 * NS_PER_S)

/* The standard faults strike between these two times, and most of them last for 1T. */
#define STRIKE_FIRST_UNITS 0.4
#define STRIKE_LAST_UNITS 0.6

#define CATCH_UP_MARGIN 1.5  /* for random arrivals and job times */
#define UTILISATION_MAX 0.9  /* nearer to 1, no affordable run is long enough to catch up */
#define RESUMPTION_UNITS 0.1 /* even idle workers need a moment for a backlog */

static int64_t units_ns(struct fault_timing timing, double units)
{
    return llround(units * (double)timing.unit_ns / NS_PER_MS) * NS_PER_MS;
}

static struct load_period units_period(struct fault_timing timing, double from, double until)
{
    int64_t start_ns = timing.offset_ns + timing.start_ns;
    return (struct load_period){ns_later(start_ns, units_ns(timing, from)),
                                ns_later(start_ns, units_ns(timing, until))};
}

static int64_t whole_seconds_ns(double ns)
{
    return (int64_t)ceil(ns / NS_PER_S) * NS_PER_S;
}

struct load_period fault_timing_faults(struct fault_timing timing)
{
    return units_period(timing, STRIKE_FIRST_UNITS, WINDOW_UNITS / 2.0);
}

/* ---- the unit of time ---- */

/* Without a detector, nothing happens however long a fault lasts. */
static int64_t detection_ns(const struct detector_config *detector)
{
    return detector_watches(detector) ? detector_slowest_ns(detector) : 0;
}

/* A client notices the silence, and may then try the failed node once more. */
static int64_t reconnection_ns(const struct scenario *scenario, const struct scenario_access *access,
                               int64_t connect_ns)
{
    return ns_later(detection_ns(access->has_detector ? &access->detector : &scenario->client_detector), connect_ns);
}

static int64_t election_after_silence_ns(const struct scenario *scenario)
{
    int64_t ns = 0, election_ns = 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        election_ns = MAX(election_ns, variate_at(&scenario->queues[i].on_suspect, UINT64_MAX));
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++)
        ns = MAX(ns, ns_later(detection_ns(scenario_detector(scenario, i)), election_ns));
    return ns;
}

/* A killed process closes its connections, but the nodes of some brokers wait for their timeouts all the same. */
static int64_t failover_after_kill_ns(const struct scenario *scenario)
{
    int64_t ns = scenario->ignores_kills || scenario->fencing ? election_after_silence_ns(scenario) : 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        ns = MAX(ns, variate_at(&scenario->queues[i].on_disconnect, UINT64_MAX));
    return ns_later(ns, ns_later(variate_mean(&scenario->boot_time), NS_PER_S));
}

/* The nodes elect a leader while the clients wait for their own timeouts. */
static int64_t failover_ns(const struct scenario *scenario)
{
    int64_t ns = election_after_silence_ns(scenario);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        ns = MAX(ns,
                 reconnection_ns(scenario, &scenario->producers[i].access, scenario->producers[i].connect_timeout_ns));
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        ns = MAX(ns,
                 reconnection_ns(scenario, &scenario->consumers[i].access, scenario->consumers[i].connect_timeout_ns));
    return ns_later(ns, ns_later(variate_mean(&scenario->boot_time), NS_PER_S));
}

static int64_t unit_ns(const struct scenario *scenario, int64_t limit_ns)
{
    double ns = fmin((double)failover_ns(scenario), (double)MAX(limit_ns, failover_after_kill_ns(scenario)));
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].stage == 0 && scenario->producers[i].job.sets_service)
            ns = fmax(ns, JOBS_PER_UNIT * (double)variate_mean(&scenario->producers[i].job.service));
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        ns = fmax(ns, JOBS_PER_UNIT * (double)variate_mean(&scenario->consumers[i].service));
    ns = fmax(ns, 2 * scenario->node_count * (double)variate_mean(&scenario->boot_time)); /* for `in-turn` */
    return whole_seconds_ns(fmin(fmax(ns, MESSAGES_PER_UNIT / offered_rate_max(scenario)), UNIT_MAX_NS));
}

/* ---- the start ---- */

struct peak_search {
    const GPtrArray *variants;
    struct fault_timing best;
    double best_load;
    int64_t earliest_ns, load_end_ns;
};

/* The load at the moment of a crash decides the losses, and the load after it decides the backlog. */
static double load_met(const GPtrArray *variants, struct fault_timing timing)
{
    double load = 0;
    for (guint i = 0; i < variants->len; i++)
        load += offered_rate(variants->pdata[i], units_period(timing, STRIKE_FIRST_UNITS, STRIKE_LAST_UNITS)) +
                offered_rate(variants->pdata[i], units_period(timing, STRIKE_LAST_UNITS, STRIKE_FIRST_UNITS + 1));
    return load;
}

/* A rounding error must not move the start along a plateau. */
static void start_try(struct peak_search *search, int64_t start_ns)
{
    struct fault_timing timing = {.unit_ns = search->best.unit_ns, .start_ns = start_ns / NS_PER_MS * NS_PER_MS};
    if (timing.start_ns <= search->earliest_ns || fault_timing_faults(timing).until_ns > search->load_end_ns)
        return;
    double load = load_met(search->variants, timing);
    if (load > 1.001 * search->best_load) {
        search->best = timing;
        search->best_load = load;
    }
}

static void peaks_try(struct peak_search *search, const struct scenario_producer *producer)
{
    int64_t first_ns = units_ns(search->best, STRIKE_FIRST_UNITS), last_ns = units_ns(search->best, STRIKE_LAST_UNITS);
    for (uint32_t i = 0; producer->curve != NULL && i < producer->curve->count; i++) {
        start_try(search, producer->curve->points[i].time_ns - last_ns);
        start_try(search, producer->curve->points[i].time_ns - first_ns);
    }
    int64_t next_ns = 0; /* a trace can have millions of messages, so only some of them are tried */
    for (uint64_t i = 0; i < producer->trace_count; i++)
        if (producer->trace_ns[i] >= next_ns) {
            start_try(search, producer->trace_ns[i] - first_ns);
            next_ns = ns_later(producer->trace_ns[i], (last_ns - first_ns) / 4);
        }
}

/* Whether the load before the peak must be simulated. An autoscaler needs it to start its workers in time, `messages`
 * counts from the start, and a scenario's own `load-offset` must not be replaced. */
static bool needs_earlier_load(const struct scenario *scenario)
{
    bool needs = scenario->has_autoscaling || scenario->load_offset_ns > 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        needs |= scenario->producers[i].messages > 0;
    return needs;
}

/* The peak of a daily curve can be hours away, but a queue that keeps up settles within 1T. */
static struct fault_timing earlier_load_skip(struct fault_timing timing, const GPtrArray *variants, int64_t warm_up_ns)
{
    for (guint i = 0; i < variants->len; i++)
        if (needs_earlier_load(variants->pdata[i]))
            return timing;
    timing.offset_ns = MAX(0, timing.start_ns - MAX(warm_up_ns, timing.unit_ns));
    timing.start_ns -= timing.offset_ns;
    return timing;
}

struct fault_timing fault_timing_fit(const GPtrArray *variants, int64_t limit_ns)
{
    struct peak_search search = {.variants = variants, .load_end_ns = NS_NEVER};
    for (guint i = 0; i < variants->len; i++) {
        const struct scenario *scenario = variants->pdata[i];
        search.best.unit_ns = MAX(search.best.unit_ns, unit_ns(scenario, limit_ns));
        search.earliest_ns = MAX(search.earliest_ns, scenario->warm_up_ns);
        search.load_end_ns = MIN(search.load_end_ns, offered_until_ns(scenario));
    }
    search.best.start_ns = search.earliest_ns;
    search.best_load = load_met(variants, search.best);
    for (guint i = 0; i < variants->len; i++) {
        const struct scenario *scenario = variants->pdata[i];
        for (uint32_t group = 0; group < scenario->producer_count; group++)
            peaks_try(&search, &scenario->producers[group]);
    }
    return earlier_load_skip(search.best, variants, search.earliest_ns);
}

/* ---- the window ---- */

struct fault_window fault_window_written(const GPtrArray *variants)
{
    struct fault_window window = {0};
    for (guint i = 0; i < variants->len; i++) {
        const struct scenario *scenario = variants->pdata[i];
        window.from_ns = MAX(window.from_ns, scenario_publish_warm_up_ns(scenario));
        window.delivery_from_ns = MAX(window.delivery_from_ns, scenario->warm_up_ns);
        window.until_ns = MAX(window.until_ns, scenario->duration_ns);
        window.drain_ns = MAX(window.drain_ns, scenario->drain_ns);
    }
    return window;
}

struct fault_window fault_window_standard(const GPtrArray *variants, struct fault_timing timing)
{
    return (struct fault_window){.offset_ns = timing.offset_ns,
                                 .from_ns = timing.start_ns,
                                 .delivery_from_ns = timing.start_ns,
                                 .until_ns = ns_later(timing.start_ns, WINDOW_UNITS * timing.unit_ns),
                                 .drain_ns =
                                     MAX(fault_window_written(variants).drain_ns, DRAIN_UNITS * timing.unit_ns)};
}

/* Workers with the utilisation u need u / (1 - u) times as long to catch up as they were held. A job that is due after
 * that waits no longer than the faults alone could have made it wait. */
static double catch_up_ns(const struct scenario *scenario, struct load_period held)
{
    double utilisation = fmin(offered_utilisation(scenario, held), UTILISATION_MAX);
    int64_t start_up_ns = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].autoscale != NULL)
            start_up_ns = MAX(start_up_ns, scenario->consumers[i].autoscale->start_up_ns);
    double held_ns = (double)(held.until_ns - held.from_ns) + (double)start_up_ns;
    return (double)start_up_ns + CATCH_UP_MARGIN * held_ns * utilisation / (1 - utilisation);
}

void fault_window_prepare(struct fault_window *window, const GPtrArray *variants, struct fault_timing timing,
                          struct load_period preparation)
{
    struct load_period held = {window->offset_ns + preparation.from_ns,
                               ns_later(window->offset_ns, preparation.until_ns)};
    double longest_ns = 0;
    for (guint i = 0; i < variants->len; i++)
        longest_ns = fmax(longest_ns, catch_up_ns(variants->pdata[i], held));
    int64_t wait_ns = whole_seconds_ns(fmin(longest_ns, (double)NS_NEVER / 2)) + units_ns(timing, RESUMPTION_UNITS);
    window->delivery_from_ns = MAX(window->delivery_from_ns, ns_later(preparation.until_ns, wait_ns));
    window->until_ns = MAX(window->until_ns, ns_later(window->delivery_from_ns, timing.unit_ns));
}
