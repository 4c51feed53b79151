/* Applies an override, such as `--set cluster.detector.timeout=5s`, to the right entry if a scenario's YAML lists
 * several failure detectors. A path is such a dotted name, and a part is one word of it. */
#ifndef CRASHQ_SCENARIO_DETECTOR_LIST_H
#define CRASHQ_SCENARIO_DETECTOR_LIST_H

#include "models/detector/detector.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* The position from 1 that a part of a path names; 0: it is no number. */
guint detector_list_position(const char *part);
/* The entry at this position, or the first one whose kind has this key, or else the first one. NULL: there is none. */
struct tree_node *detector_list_entry(const struct tree_node *list, const char *part);
/* Lays a mapping without `kind` over a list, each key over its entry. Otherwise returns false: `map` then replaces
 * `list`. */
bool detector_list_merge(struct tree_node *list, const struct tree_node *map);

/* Whether the kind of the detector in `map`, which can be NULL, has this key; and the default of the key there. */
bool detector_map_has_key(const struct key *key, const struct tree_node *map);
const char *detector_map_default(const struct key *key, const struct tree_node *map);

#endif
