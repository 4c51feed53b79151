/* See longest_wait.h. */
#include "analysis/measures/outages/longest_wait.h"

#include "analysis/jobs/totals.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"
#include "analysis/measures/workers/failing_work.h"

/* A queue can be down between two messages, so its downtime counts although nothing waited. The clients of a real
 * broker see only the stops of publishing. */
double measured_longest_stop(const struct measured_run *run)
{
    struct measured_run publishing = *run, work = *run;
    publishing.subject = SIDE_PUBLISH;
    publishing.name = 0; /* outage.publish.stopped */
    work.name = 1;       /* outage.work.stopped */
    double stop_s = fmax(measured_outage_part(&publishing), measured_work_outage(&work));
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
