/* The range of each measure that a run can cut short. The other measures count what happened until the run ended. */
#include "analysis/measures/cuts.h"
#include "analysis/measures/measures_parts.h"

static struct value_range at_least(unsigned cut, double value)
{
    return (struct value_range){cut, value, INFINITY};
}

static struct value_range between(unsigned cut, double value, double low, double high)
{
    return (struct value_range){low == value && high == value ? 0 : cut, low, high};
}

static struct value_range outage_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->outage[run->subject], value);
}

static struct value_range halt_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->halt[run->subject], value);
}

static struct value_range delay_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->delay[run->subject], value);
}

static struct value_range waiting_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->outage[run->subject] | run->traffic->cuts->delay[run->subject], value);
}

static struct value_range stuck_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->lasting[LASTING_STUCK], value);
}

static struct value_range hang_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->lasting[LASTING_HANG], value);
}

static struct value_range alarm_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->lasting[LASTING_ALARM], value);
}

static struct value_range two_primaries_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->lasting[LASTING_TWO_PRIMARIES], value);
}

static struct value_range risk_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->cuts->lasting[LASTING_RISK], value);
}

/* Without a value, an outage shows the downtime. */
static struct value_range downtime_range(const struct measured_run *run, double value)
{
    return at_least(value > 0 ? run->traffic->cuts->lasting[LASTING_DOWNTIME] : 0, value);
}

/* ---- availability: without the repair, each request that was open then might have failed ---- */

static struct value_range share_range(const struct measured_run *run, double value, double low)
{
    const struct cuts *cuts = run->traffic->cuts;
    unsigned cut = (cuts->halt[run->subject] | cuts->delay[run->subject]) & CUT_BY_REPAIR;
    return between(cut, value, fmin(fmax(low, 0), value), value);
}

static double requests_before(const struct measured_run *run)
{
    return ratio((double)run->traffic->cuts->before[run->subject].succeeded,
                 (double)run->traffic->availability[run->subject].attempted);
}

static struct value_range requests_range(const struct measured_run *run, double value)
{
    return share_range(run, value, requests_before(run));
}

static struct value_range nines_range(const struct measured_run *run, double value)
{
    return share_range(run, value, -log10(1 - requests_before(run)));
}

static struct value_range time_range(const struct measured_run *run, double value)
{
    return share_range(run, value, run->traffic->cuts->before[run->subject].time);
}

static struct value_range windowed_range(const struct measured_run *run, double value)
{
    const struct availability_report *before = &run->traffic->cuts->before[run->subject];
    const double worst[] = {before->worst_second, before->worst_minute, before->worst_hour};
    return share_range(run, value, worst[run->name]);
}

/* ---- latencies ---- */

static struct value_range statistic_range(const struct latency_cut *latency, uint32_t name, double value)
{
    if (latency->cut == 0)
        return (struct value_range){0};
    uint64_t lacking = histogram_count(latency->least) - histogram_count(latency->exact) + latency->gone;
    return between(latency->cut, value, latency_value(latency->least, name, 0),
                   latency_value(latency->exact, name, lacking));
}

static struct value_range latency_range(const struct measured_run *run, double value)
{
    return statistic_range(&run->traffic->cuts->latency[run->subject], run->name, value);
}

/* The other statistics are about the messages of this load, but later messages could only raise a maximum. */
static struct value_range slowest_range(const struct measured_run *run, double value)
{
    struct value_range range = latency_range(run, value);
    unsigned growth = run->traffic->cuts->growth[run->subject == LATENCY_CONFIRM ? SIDE_PUBLISH : SIDE_DELIVERY];
    return growth != 0 && !isnan(value) ? at_least(range.cut | growth, range_low(value, range)) : range;
}

static struct value_range latency_by_fault_range(const struct measured_run *run, double value)
{
    return statistic_range(&run->traffic->cuts->latency[LATENCY_FAULTS + run->subject], run->name, value);
}

range_getter *cuts_range_getter(const char *pattern)
{
    static const struct {
        const char *pattern; /* the first one that matches counts */
        range_getter *get;
    } rows[] = {{"outage.*.longest", outage_range},
                {"outage.*.total", outage_range},
                {"outage.*.delayed", delay_range},
                {"outage.*.longest_delay", delay_range},
                {"outage.*.waiting", waiting_range},
                {"availability.*.max_outage", halt_range},
                {"availability.*.mttr", halt_range},
                {"availability.*.max_gap", halt_range},
                {"availability.*.requests", requests_range},
                {"availability.*.nines", nines_range},
                {"availability.*.time", time_range},
                {"availability.*.windowed.*", windowed_range},
                {"availability.fall_back.at_risk", risk_range},
                {"latency.*.count", NULL},
                {"latency.confirm_*", latency_by_fault_range},
                {"latency.*.max", slowest_range},
                {"latency.*", latency_range},
                {"messages.stuck", hang_range},
                {"system.stuck_max", stuck_range},
                {"system.downtime", downtime_range},
                {"alarms.blocked", alarm_range},
                {"two_primaries", two_primaries_range}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (g_pattern_match_simple(rows[i].pattern, pattern))
            return rows[i].get;
    return NULL;
}
