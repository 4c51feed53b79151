/* The exchanges and bindings of the definitions as those of a scenario. */
#ifndef CRASHQ_IMPORT_EXCHANGES_H
#define CRASHQ_IMPORT_EXCHANGES_H

#include "commands/brokers/import/importing.h"

/* Each reads an entry of `exchanges` or `bindings`. Call them in this order, after the queues. */
void import_exchange(struct import *import, const struct tree_node *entry);
void import_binding(struct import *import, const struct tree_node *entry);
void import_alternate(struct import *import, const struct tree_node *entry);
/* Binds a queue to each exchange, with its name as the key. */
void import_bindings_to(struct import *import, const char *queue);
/* The name in the scenario of the exchange `own` that `entry` refers to, or NULL. */
const char *import_exchange_find(struct import *import, const struct tree_node *entry, const char *own);

#endif
