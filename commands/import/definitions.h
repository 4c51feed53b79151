/* Converts the definitions that RabbitMQ exports (`rabbitmqctl export_definitions`, GET /api/definitions) into a
 * scenario. See https://www.rabbitmq.com/docs/definitions for their format. */
#ifndef CRASHQ_DEFINITIONS_H
#define CRASHQ_DEFINITIONS_H

#include "sim/scenario/tree.h"

struct import_file {
    const char *name; /* in notes and problems */
    const char *bytes;
    gsize length;
};

struct import_request {
    struct import_file definitions;
    struct import_file config; /* rabbitmq.conf; optional */
    /* Of --set, or NULL. They change the scenario. `profile` and `cluster.nodes` also decide how policies apply. */
    const char *const *sets;
    /* NULL, or the virtual hosts of `crashq serve`. Then the scenario has no examples, and its names follow
     * gateway_define_scenario(). */
    const char *const *hosts;
};

/* Returns the scenario as YAML, which begins with its notes as comments. *ret_notes has the same notes. NULL:
 * *ret_notes lists the problems. Both are struct scenario_problem. The caller frees the text and the list. */
char *definitions_import(const struct import_request *request, GPtrArray **ret_notes);

/* The same as a tree, which the caller frees. */
struct tree_node *definitions_convert(const struct import_request *request, GPtrArray **ret_notes);
/* The file itself as a tree, which the caller frees. NULL: it has problems. */
struct tree_node *definitions_parse(const char *bytes, gsize length, struct problems *problems);

/* Whether a text with a final zero is meant as definitions, valid or not, and not as a scenario. */
bool definitions_recognize(const struct import_file *file);

#endif
