/* The changes that an audit tries. */
#ifndef CRASHQ_AUDIT_REMEDIES_H
#define CRASHQ_AUDIT_REMEDIES_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/tree.h"

struct remedy_target {
    const struct scenario *scenario;
    const struct tree_node *tree;
    uint32_t queue;
};

struct remedy {
    const char *name; /* in the names of files */
    const char *advice;
    unsigned harms, natures; /* bits of enum harm and enum failure_nature: when it is tried */
    const char *setting;     /* "KEY=VALUE" for each of the subjects that lack it; one of these functions finds them */
    bool (*cluster_lacks)(const struct remedy_target *target);
    bool (*queue_lacks)(const struct remedy_target *target);
    bool (*client_lacks)(const struct scenario_access *access);
    bool (*producer_lacks)(const struct scenario_producer *producer);
    bool (*consumer_lacks)(const struct scenario_consumer *consumer);
    void (*sets_add)(const struct remedy_target *target, GPtrArray *sets); /* instead of `setting`, for a queue */
};

/* The largest change comes first. Ends with a NULL name. */
extern const struct remedy remedies[];

/* Adds the arguments of --set that give a queue this remedy, unless it has it or cannot have it. */
void remedy_sets(const struct remedy *remedy, const struct remedy_target *target, GPtrArray *sets);

#endif
