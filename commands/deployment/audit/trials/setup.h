/* Loads a scenario for `crashq audit`, and applies proposed configuration changes (remedies) to it. The scenario with
 * its changes is a setup. */
#ifndef CRASHQ_AUDIT_SETUP_H
#define CRASHQ_AUDIT_SETUP_H

#include "commands/deployment/audit/remedies.h"

struct setup_change {
    unsigned remedy; /* its row in remedies[] */
    char *set;       /* an argument of --set */
};

struct setup {
    char *label; /* in the names of its files, such as "+plan" */
    struct tree_node *tree;
    struct scenario *scenario;
    uint32_t queue_count; /* no remedy changes it */
    GArray **changes;     /* by queue: struct setup_change */
};

/* Takes ownership of `tree`. Returns NULL after a problem; *ret_problems is as for scenario_load_tree(). */
struct setup *setup_new(const char *file, struct tree_node *tree, const char *label, GPtrArray **ret_problems);
/* A copy of `base` with the remedies that are `wanted`, by queue. Leaves out a remedy that the scenario cannot have. */
struct setup *setup_remedied(const struct setup *base, const remedy_set *wanted, const char *label);
/* Applies arguments of --set. False: the result is no valid scenario, and nothing has changed. */
bool setup_apply(struct setup *setup, const char *const *sets);
void setup_free(struct setup *setup);

/* The remedies that have changed a queue, its clients, or the cluster for it. */
remedy_set setup_remedies(const struct setup *setup, uint32_t queue);

#endif
