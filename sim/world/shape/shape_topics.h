/* Derives the configuration of simulated Kafka partitions and consumer groups from a scenario (sim/scenario/logs.h),
 * and the guarantees (promises) that the test oracle demands of them. */
#ifndef CRASHQ_SHAPE_TOPICS_H
#define CRASHQ_SHAPE_TOPICS_H

#include "sim/world/shape/shape.h"

/* `timed`: clients and nodes behave as in a run. */
struct topic_config shape_topic_config(const struct world_shape *shape, const struct scenario_queue *queue, bool timed);
/* All 0 unless the consumer reads a log. */
struct member_config shape_member_config(const struct world_shape *shape, const struct scenario_consumer *consumer,
                                         bool timed);
struct oracle_client shape_member_expected(const struct client_config *config);
/* The entries that a node may need for notes, in addition to so many messages. */
uint64_t shape_notes_max(const struct scenario *scenario, uint64_t messages);

/* After the clients were added: counts the members of each topic and group. */
void topics_count_members(struct world_shape *shape);

/* Replaces the promises of a queue by those of a partition or a group. `question` is that of the partition. */
void topic_promise(struct world_shape *shape, uint32_t number, const struct promise_question *question);
/* After all of them, and after `recovery_ns`. */
void topics_finish_promises(struct world_shape *shape);

#endif
