/* Fits sets of faults, such as the standard ones, to any scenario. scenarios/standard-faults.yml describes the
 * placeholders for their targets and times. */
#ifndef CRASHQ_SCENARIO_FAULT_TEMPLATES_H
#define CRASHQ_SCENARIO_FAULT_TEMPLATES_H

#include "sim/scenario/loading.h"

/* The sets of a file, by name. NULL after a problem. */
struct tree_node *fault_templates_read(struct loading *loading, const char *file);

/* The value of a row that is not selected by its name, but as a part of `standard` or of a file. */
#define FAULT_ROW_OF_FILE "file"
/* Fills in the placeholders of the scenario's `fault-sets`, and gives a set its window (fault_window.h) if it has times
 * in T or a preparation. All variants get the same times, but their own targets. `rows` maps the names that --faults
 * selects to a text, or is NULL; it loses the rows of a file that need zones if there are none. False: there is a
 * problem, or the loader will find one in a variant. */
bool fault_templates_fit(struct loading *loading, struct tree_node *root, struct tree_node *rows,
                         const char *const *sets);

#endif
