/* The resources of Kubernetes in a file: its documents, and the items of the lists that `kubectl get` prints. */
#ifndef CRASHQ_IMPORT_KUBERNETES_H
#define CRASHQ_IMPORT_KUBERNETES_H

#include "commands/brokers/import/facts.h"

struct resource_row {
    const char *kind;
    /* NULL: it cannot change an answer. */
    void (*read)(struct import *import, const struct tree_node *resource);
};

/* The kinds of one operator. */
struct resource_table {
    const char *group;        /* of apiVersion */
    const char *cluster_kind; /* the resource of the cluster itself */
    /* The cluster to which another resource belongs. Sets the namespace if it is not that of the resource. */
    const char *(*cluster_of)(const struct tree_node *resource, const char **space);
    const struct resource_row *rows; /* ends with a NULL kind */
};

/* Whether the file has a resource with a `read`. */
bool resources_any(const struct document *document, const struct resource_table *table);
/* Reads the resources of the first cluster that the files name, and notes all others. */
void resources_read(struct import *import, const struct document *document, const struct resource_table *table);

#endif
