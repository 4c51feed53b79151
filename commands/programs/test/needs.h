/* Adds the things that a program lacks to its scenario. */
#ifndef CRASHQ_TEST_NEEDS_H
#define CRASHQ_TEST_NEEDS_H

#include "commands/programs/test/traits.h"

/* Reads the survey of traits->answer, changes the rig, and lists the additions in the traits. False: none. */
bool needs_meet(struct traits *traits, struct rig *rig);
/* Makes the added queues quorum queues. */
void needs_replicate(const struct traits *traits, struct tree_node *scenario);

#endif
