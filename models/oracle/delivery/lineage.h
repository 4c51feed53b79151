/* Follows ids through the stages of a pipeline, so that a check judges losses and duplicates from end to end. Private
 * to this folder. */
#ifndef CRASHQ_ORACLE_LINEAGE_H
#define CRASHQ_ORACLE_LINEAGE_H

#include "models/oracle/delivery/fates.h"

/* The keys of fates.open from here on belong to this module. */
#define LINEAGE_KEYS (UINT64_C(1) << 60)

/* Whether a stage reports a task as complete without having published its result. The input is then unprocessed. */
bool lineage_lacks_result(const struct oracle *oracle, const struct fate_context *context,
                          const struct observation *seen);
/* Returns whether a consumer has just repeated a task. */
bool lineage_observe(struct oracle *oracle, const struct fate_context *context, const struct observation *seen);
bool lineage_is_result(const struct oracle *oracle, const struct message *message);
/* Whether the task of this group in `queue` was completed, or its result was delivered. */
bool lineage_is_done(const struct oracle *oracle, const struct message *message, uint32_t queue, uint32_t group);
/* Whether `other` has the same id as `message`, or is the result of its task. */
bool lineage_replaces(const struct oracle *oracle, const struct message *other, const struct message *message,
                      uint32_t queue, uint32_t group);

#endif
