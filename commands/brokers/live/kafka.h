/* Kafka with KRaft, through librdkafka. Queue number 1 is the topic q1, and its consumers are the group q1. Node
 * number 1 has the node.id 1.
 *
 * Retries, idempotence, groups and commits are the subject of the measurement. So the clients are not those of the
 * simulator, but small programs that leave all of this to the library. */
#ifndef CRASHQ_LIVE_KAFKA_H
#define CRASHQ_LIVE_KAFKA_H

#include <librdkafka/rdkafka.h>

#include "commands/brokers/live/cluster.h"
#include "sim/scenario/logs.h"

#define KAFKA_PORT 9092 /* also of a node that is only a controller */
#define KAFKA_ALL_BROKERS UINT32_MAX

G_DEFINE_AUTOPTR_CLEANUP_FUNC(rd_kafka_message_t, rd_kafka_message_destroy)
G_DEFINE_AUTOPTR_CLEANUP_FUNC(rd_kafka_topic_partition_list_t, rd_kafka_topic_partition_list_destroy)

struct kafka_name {
    char text[16];
};

static inline struct kafka_name kafka_name_of(uint32_t queue)
{
    struct kafka_name name;
    g_snprintf(name.text, sizeof name.text, "q%u", queue + 1);
    return name;
}

/* ---- kafka_server.c and kafka_admin.c: see struct live_broker ---- */

bool kafka_find(const char *directory, struct installation *installation);
bool kafka_start(struct cluster *cluster, uint32_t node, const char *home);
int64_t kafka_waited_ns(uint32_t node);
/* The time from the first attempt of the last process to register with the controller until its success. 0: the output
 * of the node does not have both. */
int64_t kafka_registration_ns(const char *output);

char *kafka_declare(const struct cluster *cluster);
char *kafka_list(const struct cluster *cluster, uint32_t queue);
uint32_t kafka_leader(const struct cluster *cluster, uint32_t node, uint32_t queue);
bool kafka_in_sync(const struct cluster *cluster, uint32_t leader, uint32_t queue);
bool kafka_redelivers(const struct cluster *cluster, uint32_t queue);

/* ---- kafka_settings.c ---- */

/* Each line is "NAME=VALUE". The caller frees the text. */
char *kafka_producer_settings(const struct scenario *scenario, const struct scenario_producer *producer);
char *kafka_consumer_settings(const struct scenario *scenario, const struct scenario_consumer *consumer);
/* NULL: the library refuses a setting, and the caller frees *ret_problem. */
rd_kafka_conf_t *kafka_conf_new(const char *settings, char **ret_problem);
/* Takes ownership of `conf`. The handle first connects to this node, or to one of KAFKA_ALL_BROKERS. NULL: as above. */
rd_kafka_t *kafka_handle_new(const struct cluster *cluster, rd_kafka_type_t type, rd_kafka_conf_t *conf, uint32_t node,
                             char **ret_problem);

/* ---- kafka_clients.c ---- */

_Noreturn void kafka_client_run(const struct cluster *cluster, uint32_t actor);

#endif
