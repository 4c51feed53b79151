/* Converts the files of a broker into a scenario.
 *
 * Each file is recognised by its content (formats.h), and its reader adds its facts to one description of the broker.
 * For RabbitMQ and LavinMQ, this description has the form of exported definitions. The broker's own file (brokers.h)
 * then turns the description into queues and clients. */
#ifndef CRASHQ_IMPORT_CONVERT_H
#define CRASHQ_IMPORT_CONVERT_H

#include "commands/brokers/import/formats.h"

struct import_request {
    const struct import_file *files; /* at least one */
    guint file_count;
    struct import_file config; /* optional; read last, and as rabbitmq.conf unless it has another known format */
    /* Of --set, or NULL. They change the scenario. `profile` and `cluster.nodes` also decide how policies apply. */
    const char *const *sets;
    /* NULL, or the virtual hosts of `crashq serve`. Then the scenario has no examples, and its names follow
     * gateway_define_scenario(). */
    const char *const *hosts;
    const struct tree_node *definitions; /* NULL, or a replacement for the joined definitions of the files */
};

struct imported_queue {
    const struct import_format *format;
    guint file;                    /* its position in the request */
    const char *name, *host;       /* in the broker; `host` is NULL in NATS and Kafka */
    const struct tree_node *entry; /* in the definitions; NULL in NATS and Kafka */
    const char *type;              /* "classic", "quorum" or "stream"; NULL in NATS and Kafka */
    bool measured;                 /* its rate and its consumers come from a file */
};

struct imported {
    enum import_broker broker;
    char *version; /* as a file names it, or NULL */
    /* RabbitMQ and LavinMQ: all files joined as one export; otherwise NULL. `users` and `parameters` hold secrets. */
    struct tree_node *definitions;
    GPtrArray *unread; /* char*: parts of the files that can change an answer, and were not read. They are notes, too */
    GArray *parts;     /* see imported_place() */
    uint32_t nodes;    /* 0: no file names them */

    /* import_gather() leaves out the rest. */
    const char *profile;
    bool version_guessed, nodes_guessed; /* neither a file nor --set names it */
    struct tree_node *tree;
    char *text;       /* `tree` as YAML, behind the notes as comments; NULL with `hosts` */
    GPtrArray *notes; /* struct scenario_problem */
    GHashTable *queues;
    struct tree_node *description; /* owns the texts of `queues` */
};

/* NULL: *ret_problems lists the problems as struct scenario_problem, and the caller frees the list. */
struct imported *import_convert(const struct import_request *request, GPtrArray **ret_problems);
/* The same, but it only reads the files. */
struct imported *import_gather(const struct import_request *request, GPtrArray **ret_problems);
void imported_free(struct imported *imported);

/* By its name in the scenario. NULL: no file has this queue. */
const struct imported_queue *imported_queue(const struct imported *imported, const char *name);
/* In the definitions, lines count on through all files. Returns the name of the file, and sets the line in it. */
const char *imported_place(const struct imported *imported, struct place *at);

#endif
