/* Translates a scenario's queue features (rules, such as consumer timeouts) and alarm limits into the configuration of
 * the nodes. `timed`: for a simulation, or for the model checker if it continues one. */
#ifndef CRASHQ_SHAPE_RULES_H
#define CRASHQ_SHAPE_RULES_H

#include "sim/world/shape/shape.h"

struct queue_rules shape_queue_rules(const struct world_shape *shape, const struct scenario_queue *queue, bool timed);
uint16_t shape_delivery_limit(const struct world_shape *shape, const struct scenario_queue *queue, bool timed);
struct ack_buffer_config shape_ack_buffer(const struct scenario *scenario, const struct scenario_queue *queue,
                                          bool timed);
struct variate shape_suspicion_wait(const struct world_shape *shape, const struct scenario_queue *queue, bool timed);
struct alarm_limits shape_alarm_limits(const struct scenario *scenario, bool timed);
/* Whether a dead letter can enter several queues. In a cycle, the copies of one message then have no limit. */
bool dead_letters_multiply(const struct scenario *scenario);

#endif
