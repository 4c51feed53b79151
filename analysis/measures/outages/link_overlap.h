/* Decides from the scenario alone whether two faults can hit the same link. */
#ifndef CRASHQ_LINK_OVERLAP_H
#define CRASHQ_LINK_OVERLAP_H

#include "sim/scenario/scenario.h"

/* Both faults have the scope FAULT_OF_LINK. True unless their targets rule out a common direction of a link. */
bool faults_may_share_link(const struct scenario_fault *one, const struct scenario_fault *other);

#endif
