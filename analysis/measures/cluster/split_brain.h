/* Counts the messages that a deposed leader confirmed: it took them while another node led the queue in a newer term,
 * and that leader did not have them when the producer got the confirm.
 *
 * The time with two leaders says little, because even Raft has some. Its old leader cannot confirm a new message. */
#ifndef CRASHQ_MEASURES_SPLIT_BRAIN_H
#define CRASHQ_MEASURES_SPLIT_BRAIN_H

#include "analysis/measures/recorder.h"

/* Only needed while a queue has two leaders. */
void split_brain_appended(struct recorder *recorder, const struct observation *seen);
/* Only needed once `recorder->taken_by_deposed` exists. */
void split_brain_confirmed(struct recorder *recorder, const struct producer_record *producer,
                           const struct ledger_entry *entry, const struct message *message, int64_t now_ns);
double measured_split_brain(const struct measured_run *run);

#endif
