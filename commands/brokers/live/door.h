/* Runs a scenario on a real broker, and compares the measurement with the prediction. Begin with live.h. */
#ifndef CRASHQ_LIVE_DOOR_H
#define CRASHQ_LIVE_DOOR_H

#include "commands/brokers/live/live.h"
#include "commands/brokers/live/live_profile.h"
#include "commands/brokers/live/live_runs.h"
#include "commands/brokers/live/live_variants.h"
#include "commands/brokers/live/prediction.h"
#include "commands/brokers/live/support.h"

#endif
