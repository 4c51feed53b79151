/* Named sets of faults. `faults: NAME` selects one from `fault-sets`, so a sweep over the key `faults` runs several.
 * `compare --faults` writes that sweep into the tree, and a result's scenario.yaml needs no option to repeat it. */
#ifndef CRASHQ_SCENARIO_FAULT_SETS_H
#define CRASHQ_SCENARIO_FAULT_SETS_H

#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

#define FAULT_SET_NONE "none" /* built in: no fault */
#define FAULT_SETS_STANDARD "standard"

struct loading;

/* The set of a point in a sweep over fault sets alone; NULL for any other scenario. */
const char *point_fault_set(const struct scenario *point);

/* Turns each set that is only a list into a mapping. `root` may be NULL. */
void fault_sets_normalize(struct tree_node *root);
/* Applies each --set to the sets that override its key, so that the command line has the last word. */
void fault_sets_override(struct tree_node *fault_sets, const char *const *sets);
bool fault_set_is_selected(const struct tree_node *root);
/* A copy with the preparation, faults, window and expectations of the selected set, and without the keys that only
 * concern a whole file. NULL: it would be the same. */
struct tree_node *fault_set_apply(struct loading *loading, const struct tree_node *root);
/* Reports the sets that suit neither the scenario nor any variant. */
void fault_sets_check(struct loading *loading, const struct tree_node *root, const struct tree_node *variants);

/* The two steps of --faults. The first removes the faults of the scenario and its variants. */
void faults_remove(struct tree_node *root);
void fault_sets_select(struct loading *loading, struct tree_node *root, const struct scenario_selection *selection,
                       const char *const *sets);

#endif
