/* A variant or a point of a sweep that changes a queue's `replication`, or a detector's `kind`, resets the related keys
 * (overlay.c). This module makes sure that it never does so silently. If the new kind accepts such a key, the key
 * survives if it came from --set or is listed under `keep`, and otherwise gets a note. */
#ifndef CRASHQ_SCENARIO_RESETS_H
#define CRASHQ_SCENARIO_RESETS_H

#include "sim/scenario/loading.h"

/* Like overlay_laid(). It adds the paths of the surviving --set values to `loading->kept`, and sets `loading->resets`
 * if any key was dropped. */
struct tree_node *overlay_apply(struct loading *loading, const struct tree_node *base, const struct tree_node *overlay);
/* Lists these paths under `keep`, so that the stored file means the same without its command line. */
void kept_store(const struct loading *loading, struct tree_node *root);
void keep_check(struct loading *loading, const struct tree_node *root);

/* Whether the mapping of a queue can have this value. `inner` is the key below `key`, or NULL. */
bool replication_accepts(const struct tree_node *queue, const char *key, const char *inner,
                         const struct tree_node *value);

#endif
