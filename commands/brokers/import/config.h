/* Applies the settings of rabbitmq.conf to an import. */
#ifndef CRASHQ_IMPORT_CONFIG_H
#define CRASHQ_IMPORT_CONFIG_H

#include "commands/brokers/import/importing.h"

/* Adds the settings in a value of another file, which can be NULL. */
void config_text_add(struct import *import, const struct tree_node *text);
/* Adds a setting that an operator or a chart makes, unless a file has it. */
void config_default_put(struct import *import, const char *key, const char *value);

/* Fills `cluster`, `defaults` and the number of nodes of an import that has its version. `config` has the lines
 * of conf_tree_read(), and lives as long as the import. */
void config_apply(struct import *import, const struct tree_node *config, struct problems *problems);
/* After the queues are read: removes the settings that only quorum queues use, if there is none. */
void config_trim(struct import *import);

#endif
