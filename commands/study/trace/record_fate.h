/* Follows one record of a Kafka-style log through a traced run, to detect its loss after delivery. Either a consumer
 * group passed it without processing it, or the log erased it later. No property check reports these two losses. */
#ifndef CRASHQ_TRACE_RECORD_FATE_H
#define CRASHQ_TRACE_RECORD_FATE_H

#include "sim/world/shape/shape.h"

struct fate;

/* NULL: the message goes to no log. */
struct fate *fate_new(const struct world_shape *shape, const struct message *message);
void fate_observed(struct fate *fate, const struct observation *seen);
/* At the end of the run: LOST_ERASED, LOST_UNPROCESSED, or 0. `ret_message` gets the record, with its partition. */
uint64_t fate_loss(const struct fate *fate, struct message *ret_message);
void fate_free(struct fate *fate);

#endif
