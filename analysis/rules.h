/* Counts the effects of the rules of queues, of alarms, and of confirms that fall back. */
#ifndef CRASHQ_ANALYSIS_RULES_H
#define CRASHQ_ANALYSIS_RULES_H

#include "analysis/recorder.h"

/* A leader removes a message, or makes it wait for the confirm of its dead letter. */
void rules_removed(struct recorder *recorder, int64_t now_ns, const struct message *message, enum removal reason);
/* Any other kind of enum rule_observation. */
void rules_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
void rules_crashed(struct recorder *recorder, int64_t now_ns, uint32_t node);
/* The first delivery of a message from a queue with priorities. */
void rules_waited(struct queue_traffic *traffic, uint8_t priority, int64_t wait_ns);

#endif
