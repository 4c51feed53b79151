/* The clients of an imported scenario. Most files describe no traffic, so most clients are examples. */
#ifndef CRASHQ_IMPORT_CLIENTS_H
#define CRASHQ_IMPORT_CLIENTS_H

#include "commands/brokers/import/importing.h"

/* Fills the producers and consumers of an import that has its queues, exchanges and bindings. */
void example_clients_add(struct import *import);
/* Adds a producer and a consumer to a stream or a topic, and returns the consumer. */
struct tree_node *example_pair_add(struct import *import, const char *queue);

#endif
