/* The numbers that sum up an interruption, whichever part of the system it hit. */
#ifndef CRASHQ_MEASURES_LONGEST_WAIT_H
#define CRASHQ_MEASURES_LONGEST_WAIT_H

#include "analysis/measures/measures_parts.h"

double measured_overall_outage(const struct measured_run *run);
double measured_overall_uptime(const struct measured_run *run);
double measured_longest_stop(const struct measured_run *run);
double measured_longest_wait(const struct measured_run *run);

#endif
