/* Computes the measures of queue rules (TTL, length limit, dead-lettering), of memory and disk alarms, and of confirms
 * that stop waiting for replicas. The table in measures.c calls these functions, and rules.c collects the counts. */
#include "analysis/measures/measures_parts.h"

double measured_expired(const struct measured_run *run)
{
    return (double)run->traffic->counts.expired;
}

double measured_discarded(const struct measured_run *run)
{
    return (double)run->traffic->counts.discarded;
}

double measured_removed(const struct measured_run *run)
{
    return (double)run->traffic->counts.removed[run->name];
}

double measured_dead_lettered(const struct measured_run *run)
{
    return (double)run->traffic->counts.dead_lettered;
}

double measured_letter_ends(const struct measured_run *run)
{
    const struct message_counts *counts = &run->traffic->counts;
    return (double)(run->name == 0 ? counts->dead_letters_kept : counts->dead_letters_lost);
}

double measured_in_progress(const struct measured_run *run)
{
    return (double)run->traffic->counts.in_progress;
}

double measured_letters_received(const struct measured_run *run)
{
    return (double)run->traffic->counts.dead_letters_received;
}

double measured_letter_wait(const struct measured_run *run)
{
    int64_t wait_ns = run->traffic->letter_wait_ns;
    return wait_ns > 0 ? seconds(wait_ns) : NAN;
}

double measured_overflowed(const struct measured_run *run)
{
    return (double)run->traffic->counts.overflowed;
}

double measured_timed_out(const struct measured_run *run)
{
    return (double)run->traffic->counts.timed_out;
}

double measured_unroutable(const struct measured_run *run)
{
    return (double)run->traffic->counts.unroutable;
}

double measured_active_changes(const struct measured_run *run)
{
    const struct queue_traffic *traffic = &run->recorder->traffic[run->subject];
    return traffic->active != 0 ? (double)traffic->counts.active_changes : NAN;
}

double measured_cancelled(const struct measured_run *run)
{
    return (double)run->recorder->traffic[run->subject].counts.consumers_cancelled;
}

double measured_priority_wait(const struct measured_run *run)
{
    const struct priority_wait *waits = run->recorder->traffic[run->subject].waits;
    return waits[0].priority == waits[1].priority
               ? NAN
               : seconds((int64_t)(waits[run->name].sum_ns / waits[run->name].count));
}

double measured_alarms(const struct measured_run *run)
{
    return (double)run->recorder->alarms_raised[run->name];
}

double measured_blocked(const struct measured_run *run)
{
    return seconds(condition_time_ns(&run->recorder->alarmed, run->recorder->end_ns));
}

double measured_fall_backs(const struct measured_run *run)
{
    return run->traffic->counts.can_fall_back > 0 ? (double)run->traffic->counts.fall_backs : NAN;
}

double measured_risk(const struct measured_run *run)
{
    return run->traffic->counts.can_fall_back > 0
               ? seconds(condition_time_ns(&run->traffic->risk, run->recorder->end_ns))
               : NAN;
}
