/* The description of a Kafka cluster. `topics` maps each name to its `partitions`, `replicas` and `config`. The
 * settings of the import are those of server.properties. Its deployment can have the numbers of separate `controllers`,
 * and of `voters` among the brokers. */
#ifndef CRASHQ_IMPORT_KAFKA_H
#define CRASHQ_IMPORT_KAFKA_H

#include "commands/brokers/import/facts.h"

/* Finds or adds a topic. */
struct tree_node *kafka_topic(struct import *import, const char *name, struct place at);
/* Adds a copy of the settings of one node. */
void kafka_settings_add(struct import *import, const struct tree_node *settings);
/* Whether these settings are those of a controller that is no broker. */
bool kafka_only_controls(const struct tree_node *settings);
/* Adds the lines of a Java properties file to `map`. See conf_tree_read() for `origin` and `spans`. */
void properties_read(struct tree_node *map, const char *text, struct place origin, bool spans);

/* See struct broker_row. */
void kafka_convert(struct import *import);

#endif
