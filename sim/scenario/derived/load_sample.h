/* Decides from the scenario alone whether a short sample of its load can stand for the rest of it, as `load-ends:
 * recovered` asks. sim/run/recovery.c decides when. */
#ifndef CRASHQ_SCENARIO_LOAD_SAMPLE_H
#define CRASHQ_SCENARIO_LOAD_SAMPLE_H

#include "sim/scenario/scenario.h"

/* Sets `sample` of a valid scenario, and the producers' `dues`. It leaves them at zero if anything builds up, adapts or
 * fails by chance under the load, or if an expectation needs every message. */
void load_sample_plan(struct scenario *scenario);

#endif
