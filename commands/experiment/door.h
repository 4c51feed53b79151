/* Runs a scenario with many seeds, and judges the runs. */
#ifndef CRASHQ_EXPERIMENT_DOOR_H
#define CRASHQ_EXPERIMENT_DOOR_H

#include "commands/experiment/conduct.h"
#include "commands/experiment/doubts.h"
#include "commands/experiment/estimate.h"
#include "commands/experiment/experiment.h"
#include "commands/experiment/experiment_json.h"
#include "commands/experiment/resume.h"
#include "commands/experiment/risk.h"
#include "commands/experiment/run_record.h"
#include "commands/experiment/struck.h"
#include "commands/experiment/violation.h"

#endif
