/* Runs a scenario on a real broker, and compares the measurement with the prediction. Begin with live.h. */
#ifndef CRASHQ_LIVE_DOOR_H
#define CRASHQ_LIVE_DOOR_H

#include "sim/live/live.h"
#include "sim/live/live_profile.h"
#include "sim/live/live_runs.h"
#include "sim/live/prediction.h"
#include "sim/live/support.h"

#endif
