/* Runs a scenario on a real broker, and compares the measurement with the prediction. Begin with live.h. */
#ifndef CRASHQ_LIVE_DOOR_H
#define CRASHQ_LIVE_DOOR_H

#include "commands/live/live.h"
#include "commands/live/live_profile.h"
#include "commands/live/live_runs.h"
#include "commands/live/live_variants.h"
#include "commands/live/prediction.h"
#include "commands/live/support.h"

#endif
