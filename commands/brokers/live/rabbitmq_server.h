/* The nodes of RabbitMQ: their processes and settings, and the questions that AMQP cannot ask. These go to erl_call,
 * which answers in milliseconds; rabbitmqctl takes seconds. */
#ifndef CRASHQ_LIVE_RABBITMQ_SERVER_H
#define CRASHQ_LIVE_RABBITMQ_SERVER_H

#include "commands/brokers/live/cluster.h"

#define RABBITMQ_PORT 5672
#define RABBITMQ_PATIENCE_S 20 /* for each request outside of the scenario */

/* Members of struct live_broker. */
bool rabbitmq_find(const char *directory, struct installation *installation);
bool rabbitmq_start(struct cluster *cluster, uint32_t node, const char *home);
uint32_t rabbitmq_leader(const struct cluster *cluster, uint32_t node, uint32_t queue);
bool rabbitmq_in_sync(const struct cluster *cluster, uint32_t leader, uint32_t queue);
char *rabbitmq_alarm(const struct cluster *cluster, uint32_t node, uint8_t alarms);

/* These two are repeated until they return NULL. Otherwise the caller frees the reason. */
/* Each node runs, and knows the others unless the queues are active. */
char *rabbitmq_cluster_check(const struct cluster *cluster);
/* Moves the replicas and the leader of a declared queue to their nodes. */
char *rabbitmq_replicas_place(const struct cluster *cluster, uint32_t index);

#endif
