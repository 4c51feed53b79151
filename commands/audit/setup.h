/* A scenario without faults, with a set of remedies. Each remedy changes all queues that lack it, so that one trial
 * serves them all. */
#ifndef CRASHQ_AUDIT_SETUP_H
#define CRASHQ_AUDIT_SETUP_H

#include "commands/audit/remedies.h"

struct setup {
    unsigned remedies; /* bits: rows of remedies[] */
    struct tree_node *tree;
    struct scenario *scenario;
    GArray *changes; /* see setup.c */
};

/* Takes ownership of `tree`. Returns NULL after a problem; *ret_problems is as for scenario_load_tree(). */
struct setup *setup_new(const char *file, struct tree_node *tree, GPtrArray **ret_problems);
/* Leaves out a remedy that the scenario cannot have. */
struct setup *setup_remedied(const struct setup *base, unsigned wanted);
void setup_free(struct setup *setup);

/* The remedies that changed a queue, or one that shares a producer with it: their confirms depend on each other. Adds
 * their arguments of --set, which the setup owns, unless `sets` is NULL. */
unsigned setup_changes(const struct setup *setup, uint32_t queue, GPtrArray *sets);
/* These remedies in words. The caller frees the text. */
char *setup_advice(const struct setup *setup, uint32_t queue);

#endif
