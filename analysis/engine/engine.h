/* Includes the whole interface of the simulation library (the engine): load a scenario, build its nodes and clients
 * (the world), simulate it with a random seed, and measure the events. main.c calls engine_init() at the start. The
 * library needs only glib, gsl and libyaml. docs/development/engine.md leads through it, and has an example.
 *
 * This header is for readers of the source. It is not installed, and can change with any release. */
#ifndef CRASHQ_ENGINE_H
#define CRASHQ_ENGINE_H

#include "analysis/measures/measures.h"
#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"

/* Call it once, before all else. It gives the scenario language its faults, measures, events and models, and makes gsl
 * return its errors. */
void engine_init(void);

#endif
