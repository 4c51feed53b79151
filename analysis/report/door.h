/* The tables and the result.json of runs, comparisons, sweeps and checks. */
#ifndef CRASHQ_REPORT_DOOR_H
#define CRASHQ_REPORT_DOOR_H

#include "analysis/report/answers.h"
#include "analysis/report/at_risk.h"
#include "analysis/report/checked.h"
#include "analysis/report/compare.h"
#include "analysis/report/conclusion.h"
#include "analysis/report/report.h"
#include "analysis/report/rule_effects.h"
#include "analysis/report/sweep.h"

#endif
