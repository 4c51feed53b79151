/* See longest_wait.h. */
#include "analysis/measures/outages/longest_wait.h"

#include "analysis/jobs/totals.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"
#include "analysis/measures/workers/failing_work.h"

/* `name` is 0 for the outage and 1 for the stop, as in outage.work.*. */
double measured_overall_outage(const struct measured_run *run)
{
    struct measured_run publishing = *run;
    publishing.subject = SIDE_PUBLISH;
    publishing.name = 0; /* outage.publish.longest, and outage.publish.stopped */
    double publishing_s = run->name == 0 ? measured_outage_length(&publishing) : measured_outage_part(&publishing);
    return fmax(publishing_s, measured_work_outage(run));
}

double measured_overall_uptime(const struct measured_run *run)
{
    struct measured_run publishing = *run;
    publishing.subject = SIDE_PUBLISH;
    return fmin(measured_uptime(&publishing), measured_work_uptime(run));
}

/* A queue can be down between two messages, so its downtime counts although nothing waited. The clients of a real
 * broker see only the stops of publishing. */
double measured_longest_stop(const struct measured_run *run)
{
    struct measured_run stopped = *run;
    stopped.name = 1;
    double stop_s = measured_overall_outage(&stopped);
    return run->recorder->view == VIEW_ALL ? fmax(stop_s, seconds(run->recorder->downtime_ns)) : stop_s;
}

/* A stop is the wait of a message that is sent as it begins. A job at a frozen worker seems to be worked on. */
double measured_longest_wait(const struct measured_run *run)
{
    const struct job_totals *jobs = run->recorder->job_totals;
    if (run->recorder->guest != UINT32_MAX)
        return NAN;
    double job_s = seconds(jobs->longest_wait_ns);
    return fmax(fmax(job_s, measured_consumer_wait(run)), measured_longest_stop(run));
}
