/* Describes where the time of jobs went, from the measures jobs.typical.STATE and jobs.slowest.STATE. */
#ifndef CRASHQ_JOB_TIMES_H
#define CRASHQ_JOB_TIMES_H

#include "analysis/jobs/jobs.h"

enum job_sample { JOBS_TYPICAL, JOBS_SLOWEST, JOB_SAMPLES };

struct job_times {
    double spent_s[JOB_SAMPLES][JOB_STATES]; /* NAN: not measured */
};

/* `mean_of` returns the mean of a measure over the runs of `source`. */
struct job_times job_times_read(double (*mean_of)(void *source, const char *path), void *source);
/* "Typical jobs spent 50 ms in work; the slowest 1 % spent 146 s waiting for a retry." The caller frees it. NULL:
 * the times were not measured. */
char *job_times_sentence(const struct job_times *times);

#endif
