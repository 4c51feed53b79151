/* A variant that `crashq compare a.yaml b.yaml` has made of a whole file. It has `generated.file`. Unlike other
 * variants, it is not merged into the scenario, so a key that the file omits keeps its default. */
#ifndef CRASHQ_SCENARIO_FILE_VARIANT_H
#define CRASHQ_SCENARIO_FILE_VARIANT_H

#include "sim/scenario/yaml/tree.h"

/* Turns the tree of a scenario into such a variant, and returns it. */
struct tree_node *file_variant_make(struct tree_node *tree, const char *file);
/* The name of the file. NULL: it is an ordinary variant. */
const char *file_variant_file(const struct tree_node *variant);
/* The variant as a scenario, with the name, the seed and the fault sets of `root`. The caller frees it. */
struct tree_node *file_variant_tree(const struct tree_node *root, const struct tree_node *variant);

#endif
