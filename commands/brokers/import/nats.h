/* The description of a NATS cluster: `streams`, a list of the configurations of its streams, and `consumers`, a list of
 * those of their consumers with their `stream_name`. */
#ifndef CRASHQ_IMPORT_NATS_H
#define CRASHQ_IMPORT_NATS_H

#include "commands/brokers/import/facts.h"

/* See struct broker_row. */
void nats_convert(struct import *import);

#endif
