/* Writes the keys and the words of a scenario in lower case, so that `Ack: Auto` means `ack: auto` to all later stages.
 * Names, free texts and the symbols of units keep their case. */
#ifndef CRASHQ_SCENARIO_LETTER_CASE_H
#define CRASHQ_SCENARIO_LETTER_CASE_H

#include "sim/scenario/yaml/tree.h"

/* A key that differs from another one only in its case is a problem, and is removed. */
void case_fold_scenario(struct tree_node *root, struct problems *problems);
/* The same for the path of --set or --vary, and for its value or its list of values. Without a value, `problems` can be
 * NULL, too. */
void case_fold_setting(char *path, struct tree_node *value, struct problems *problems);

#endif
