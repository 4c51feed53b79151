/* Connects the records of jobs (analysis/jobs) to the recorder, and computes the measures under `jobs`. */
#ifndef CRASHQ_MEASURES_JOB_MEASURES_H
#define CRASHQ_MEASURES_JOB_MEASURES_H

#include "analysis/jobs/totals.h"
#include "analysis/measures/censoring.h"

struct job_reader job_reader_of(struct recorder *recorder);
/* Adds the first late job and the slowest job as examples. */
void job_witnesses_add(GHashTable *witnesses, const struct recorder *recorder);
/* The first late job behind a share on time. NULL: there is none, the path is another measure, or they are compact. */
const struct late_job *measures_late_job(const struct measures *measures, const char *path);

double measured_jobs(const struct measured_run *run);
double measured_job_timing(const struct measured_run *run);
double measured_job_deadline(const struct measured_run *run);
double measured_on_time(const struct measured_run *run);
double measured_group_on_time(const struct measured_run *run);
double measured_queue_on_time(const struct measured_run *run);
double measured_time_to_success(const struct measured_run *run);
double measured_typical_state(const struct measured_run *run);
double measured_slowest_state(const struct measured_run *run);
double measured_queue_jobs(const struct measured_run *run);
double measured_stage_time(const struct measured_run *run);
range_getter on_time_range, group_on_time_range, queue_on_time_range, time_to_success_range;

#endif
