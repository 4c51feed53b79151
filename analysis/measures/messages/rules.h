/* Counts, during a run, the effects of queue rules (TTL, length limit, dead-lettering), of memory and disk alarms, and
 * of confirms that stop waiting for replicas. */
#ifndef CRASHQ_ANALYSIS_RULES_H
#define CRASHQ_ANALYSIS_RULES_H

#include "analysis/measures/recorder.h"

/* A leader removes a message, or makes it wait for the confirm of its dead letter. */
void rules_removed(struct recorder *recorder, int64_t now_ns, const struct message *message, enum removal reason);
/* The leader of a quorum queue reports a removal before its commit. One by a replaced leader never takes effect. */
bool rules_overruled(const struct recorder *recorder, const struct observation *seen);
/* A message is delivered or settled. If the present leader of a quorum queue has it, an earlier removal was undone. */
void rules_served(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
/* At the end of the run: such a removal does not count if nothing shows that the message itself was committed. */
void rules_unanswered(struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                      struct ledger_entry *entry);
/* Any other kind of enum rule_observation. */
void rules_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
void rules_crashed(struct recorder *recorder, int64_t now_ns, uint32_t node);
/* The first delivery of a message from a queue with priorities. */
void rules_waited(struct queue_traffic *traffic, uint8_t priority, int64_t wait_ns);
/* The dead letter of a message that a consumer has processed and rejected is in no queue, so the message is lost. */
void rules_letter_gone(const struct recorder *recorder, const struct producer_record *producer, int64_t now_ns,
                       const struct message *letter, bool by_rule);

#endif
