/* The tables and the result.json of runs, comparisons and sweeps. */
#ifndef CRASHQ_TERMINAL_DOOR_H
#define CRASHQ_TERMINAL_DOOR_H

#include "commands/terminal/answers.h"
#include "commands/terminal/at_risk.h"
#include "commands/terminal/report.h"

#endif
