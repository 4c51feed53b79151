/* The search for the best settings. Other folders include only this header. */
#ifndef CRASHQ_TUNE_DOOR_H
#define CRASHQ_TUNE_DOOR_H

#include "sim/tune/tune.h"
#include "sim/tune/tune_report.h"

#endif
