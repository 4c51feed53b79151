/* The queues of the definitions as those of a scenario: their type, their replicas and their rules. */
#ifndef CRASHQ_IMPORT_QUEUES_H
#define CRASHQ_IMPORT_QUEUES_H

#include "commands/brokers/import/importing.h"

#define EXAMPLE_QUEUE "example"

/* Reads an entry of `vhosts`. Call it before the queues. */
void import_host(struct import *import, const struct tree_node *entry);
/* Reads an entry of `queues`. */
void import_queue(struct import *import, const struct tree_node *entry);
/* For definitions without queues, whose clients declare them. */
void import_example_queue(struct import *import);

#endif
