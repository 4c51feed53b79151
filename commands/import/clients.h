/* Example clients for an imported scenario, because definitions describe no traffic. */
#ifndef CRASHQ_IMPORT_CLIENTS_H
#define CRASHQ_IMPORT_CLIENTS_H

#include "commands/import/importing.h"

/* Fills the producers and consumers of an import that has its queues, exchanges and bindings. */
void example_clients_add(struct import *import);

#endif
