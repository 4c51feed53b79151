/* Runs a scenario with many seeds, and judges the runs. */
#ifndef CRASHQ_EXPERIMENT_DOOR_H
#define CRASHQ_EXPERIMENT_DOOR_H

#include "commands/study/experiment/doubts.h"
#include "commands/study/experiment/estimate.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/experiment/experiment_json.h"
#include "commands/study/experiment/resume.h"
#include "commands/study/experiment/risk.h"
#include "commands/study/experiment/run_record.h"
#include "commands/study/experiment/struck.h"
#include "commands/study/experiment/violation.h"

#endif
