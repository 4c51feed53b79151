/* Follows one record of a log, for the two losses after its delivery. No property reports them. */
#ifndef CRASHQ_TRACE_FATE_H
#define CRASHQ_TRACE_FATE_H

#include "sim/world/shape.h"

struct fate;

/* NULL: the message goes to no log. */
struct fate *fate_new(const struct world_shape *shape, const struct message *message);
void fate_observed(struct fate *fate, const struct observation *seen);
/* At the end of the run: LOST_ERASED, LOST_UNPROCESSED, or 0. `ret_message` gets the record, with its partition. */
uint64_t fate_loss(const struct fate *fate, struct message *ret_message);
void fate_free(struct fate *fate);

#endif
