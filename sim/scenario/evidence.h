/* The evidence for an answer: its kind of case was measured on a real broker, its settings were read in the source of
 * one, or it describes only crashq's own broker. In doubt, the weaker statement is made. */
#ifndef CRASHQ_SCENARIO_EVIDENCE_H
#define CRASHQ_SCENARIO_EVIDENCE_H

#include "sim/scenario/scenario.h"

/* One line without a label or a full stop. It begins with "measured", "read" or "describes". The caller frees it. */
char *evidence_text(const struct scenario *scenario);

/* For the loader: the line of a valid scenario with a profile. `root` is its tree with the values of the profile. */
char *evidence_find(const struct scenario *scenario, const struct tree_node *root);

#endif
