/* A replicated journal: the example of a model with several nodes (models/README.md).
 *
 * Producers publish lines to a queue, and every node keeps all lines of the queue in the same order. A Raft group
 * (models/raft) decides the order. Its leader confirms a line when a majority of the nodes has it on disk; the other
 * nodes redirect producers to the leader. Lines are never removed, so the log of Raft is the journal.
 *
 * The functions are a row of struct model (sim/world/models.h), and broker.h describes the contract of each one. */
#ifndef CRASHQ_JOURNAL_H
#define CRASHQ_JOURNAL_H

#include "models/contract/contract.h"

uint64_t journal_block_bytes(const struct broker_config *config, uint64_t messages_max);
uint32_t journal_log_slack_bytes(uint64_t block_bytes, uint32_t queues);
void journal_init(struct node *node, const struct broker_config *config, uint64_t block_bytes);
int journal_step(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs);
int journal_anchors(const struct node *node, struct anchor ret_anchors[ANCHORS_MAX]);
void journal_canonical(const struct node *node, const struct anchor *anchors, int count, struct node *ret_node,
                       uint64_t block_bytes);
struct queue_view journal_queue_view(const struct node *node, uint16_t queue);
bool journal_was_full(const struct node *node);

#endif
