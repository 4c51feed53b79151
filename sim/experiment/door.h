/* Runs a scenario with many seeds, and judges the runs. */
#ifndef CRASHQ_EXPERIMENT_DOOR_H
#define CRASHQ_EXPERIMENT_DOOR_H

#include "sim/experiment/conduct.h"
#include "sim/experiment/estimate.h"
#include "sim/experiment/experiment.h"
#include "sim/experiment/resume.h"
#include "sim/experiment/risk.h"
#include "sim/experiment/run_record.h"

#endif
