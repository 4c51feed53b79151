/* Declares the entry points through which a host, the simulator or the model checker, runs one simulated broker node.
 * The node has exchanges, queues, confirms, dispatch, acknowledgements, a log, recovery and replication.
 * models/broker/README.md lists its behaviours and the clauses of AMQP that they follow.
 *
 * Life cycle: broker_init() on a zeroed block, then one step for each input, beginning with INPUT_BOOT. After a crash,
 * the host clears the block, initialises it again and boots it with the log that has survived. Until its recovery is
 * complete (OBSERVE_RECOVERY_DONE), a node closes every connection that is opened to it. A node that refuses its log
 * does so for ever; it discards a damaged one instead (models/contract/disk_faults.h).
 *
 * A publish is confirmed when each queue that it was routed to has made it as safe as declared. A persistent message in
 * a durable queue waits for the fsync of its record (fsync each, group) or only for its append (background, never).
 * Other messages are confirmed at once. Each publish gets one answer; answers have no particular order. Deliveries do
 * not wait for an fsync, as in RabbitMQ's classic queues. In a quorum queue they wait until a majority knows the
 * holder.
 *
 * A message that was recovered from the log carries the redelivered flag, because the log does not show whether it was
 * delivered before.
 *
 * Deviation from AMQP 0-9-1: a channel error, such as the ack of an unknown delivery tag, closes the whole
 * connection, unless the host asks for channel errors (models/contract/requests.h). */
#ifndef CRASHQ_BROKER_H
#define CRASHQ_BROKER_H

#include "models/contract/contract.h"

/* The most bytes that a node needs to hold `messages_max` messages at once; the host reserves them. A node holds a
 * message from its publish until it is settled and its confirm is sent. Beyond messages_max it refuses a publish by
 * closing the connection. Larger blocks keep more dead records in their log before it is trimmed, up to 64 KiB, or
 * 1 KiB per queue if that is more. */
uint64_t broker_block_bytes(const struct broker_config *config, uint64_t messages_max);

/* The dead bytes that a node with a block of this size keeps in its log before it trims it. */
uint32_t broker_log_slack_bytes(uint64_t block_bytes, uint32_t queues);

/* Initialises a node in a zeroed block. The node does not keep the pointers of `config`. */
void broker_init(struct node *node, const struct broker_config *config, uint64_t block_bytes);

/* One step. Returns the number of outputs that it wrote to ret_outputs, which must have room for OUTPUTS_MAX. */
int broker_step(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs);

/* Writes the anchors of a node in a fixed order and returns their number. A CHECK limits checked worlds to
 * ANCHORS_MAX. */
int broker_anchors(const struct node *node, struct anchor ret_anchors[ANCHORS_MAX]);

/* Copies the node into a zeroed block of the same size, in a fixed order: queues as declared, their messages in order,
 * maps by key, without free memory and statistics, and with every counter of `anchors[i].space` lowered by
 * `anchors[i].lowest - 1`. The result can be stepped: canonical(step(canonical(s), canonical input)) equals
 * canonical(step(s, input)). */
void broker_canonical(const struct node *node, const struct anchor *anchors, int count, struct node *ret_node,
                      uint64_t block_bytes);

/* Between two steps: counts again what the node counts as it goes, and finds objects to which nothing refers. A
 * difference fails a CHECK. `scratch` is a zeroed block of the same size, and is zero again afterwards. */
void broker_verify(const struct node *node, struct node *scratch, uint64_t block_bytes);

struct queue_view broker_queue_view(const struct node *node, uint16_t queue);
uint32_t broker_takers(const struct node *node, uint16_t queue); /* consumers that could get a message now */
unsigned broker_limits(const struct node *node, uint16_t queue); /* enum queue_limit */
/* Whether the node has refused a publish since its boot because its memory was full. Its later behaviour then differs
 * from that of a larger node. */
bool broker_was_full(const struct node *node);
/* The bytes of its messages. They are counted only if the node has a limit for them. */
struct node_usage broker_usage(const struct node *node);

#endif
