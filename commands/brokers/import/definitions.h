/* The description of a RabbitMQ or LavinMQ broker, which has the form of exported definitions. */
#ifndef CRASHQ_DEFINITIONS_H
#define CRASHQ_DEFINITIONS_H

#include "commands/brokers/import/importing.h"

/* Adds a copy of an export, with its version. */
void definitions_join(struct import *import, const struct tree_node *export);
/* The same for an export in a value of another file. */
void definitions_text_join(struct import *import, const struct tree_node *text);
/* See struct broker_row. */
void definitions_convert(struct import *import);

#endif
