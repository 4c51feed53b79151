/* The settings of a queue, from its arguments, its policy and its operator policy, with the precedence of RabbitMQ. */
#ifndef CRASHQ_IMPORT_SETTINGS_H
#define CRASHQ_IMPORT_SETTINGS_H

#include "commands/brokers/import/importing.h"

struct settings {
    struct import *import;
    const char *name; /* in the scenario */
    enum queue_type type;
    const struct tree_node *entry;                                /* of the definitions */
    const struct tree_node *arguments, *policy, *operator_policy; /* mappings, or NULL */
    struct tree_node *queue;                                      /* of the scenario */
};

bool settings_has_row(const char *name);
/* The value that counts for a setting with a row, or NULL. `name` has no "x-". */
const struct tree_node *settings_value(const struct settings *settings, const char *name);
/* The same as a number. Another value is a problem. */
gint64 settings_number(const struct settings *settings, const char *name, gint64 otherwise);
const char *settings_word(const struct settings *settings, const char *name, const char *otherwise);
/* Reports that the value of a setting is not the `expected` one. */
void settings_refuse(const struct settings *settings, const char *name, const char *expected);
/* Writes the rules that crashq simulates into the queue, and notes all other settings. */
void settings_apply(const struct settings *settings);

#endif
