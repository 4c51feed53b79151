/* Converts the definitions that RabbitMQ exports (`rabbitmqctl export_definitions`, GET /api/definitions) into a
 * scenario. See https://www.rabbitmq.com/docs/definitions for their format. */
#ifndef CRASHQ_DEFINITIONS_H
#define CRASHQ_DEFINITIONS_H

#include <glib.h>

/* Returns the scenario as YAML, which begins with a list of all settings without an equivalent as comments. *ret_notes
 * has the same list. NULL: *ret_notes lists the problems. Both contain struct scenario_problem, and `file` is its name
 * in them. The caller frees both. */
char *definitions_import(const char *file, const char *bytes, gsize length, GPtrArray **ret_notes);

#endif
