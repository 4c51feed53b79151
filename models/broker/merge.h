/* Removes the messages that an interrupted copy has left twice in a replica. Private to this folder. */
#ifndef CRASHQ_BROKER_MERGE_H
#define CRASHQ_BROKER_MERGE_H

#include "models/broker/broker_core.h"

/* The replica wants to stand for election. True: it must wait until SWEEP_MERGES is over. */
bool merge_begin(struct node *node, uint16_t queue);
/* Continues SWEEP_MERGES, which ends in SWEEP_FORGETS. False: this step can do no more. */
bool merge_sweep(struct step *step, uint16_t queue);
/* Another copy begins, so the last merge no longer counts. */
void merge_expire(struct node *node, uint16_t queue);

#endif
