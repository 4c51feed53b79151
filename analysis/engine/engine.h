/* The engine through one header: load a scenario, derive its world, simulate a seed, and measure the history. It needs
 * only glib, gsl and libyaml. docs/development/engine.md leads through it, and has an example.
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
