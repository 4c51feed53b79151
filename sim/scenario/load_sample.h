/* Decides from the scenario alone whether a short sample of its load can stand for the rest of it, as `load-ends: recovered` asks. sim/run/recovery.c decides when. */
#ifndef CRASHQ_SCENARIO_LOAD_SAMPLE_H
#define CRASHQ_SCENARIO_LOAD_SAMPLE_H

#include "sim/scenario/offered_load.h"

/* False if the scenario does not ask for it, if anything builds up, adapts or fails by chance under its load, or if an expectation needs every message. */
bool load_may_end_early(const struct scenario *scenario);
/* Whether the rates hardly change in this period, and the workers can keep up with them. */
bool load_stays_the_same(const struct scenario *scenario, struct load_period period);
/* Whether all deadlines that the user has set are longer than this. */
bool deadlines_exceed(const struct scenario *scenario, double time_ns);
/* The number of confirms and completions that each message of this producer leads to. */
uint32_t message_dues(const struct scenario *scenario, const struct scenario_producer *producer);

#endif
