/* Declares the importer, which converts the configuration files of a real broker into a scenario for the simulator.
 * `crashq import`, `audit` and `serve` use it. Begin with convert.c. */
#ifndef CRASHQ_DEPLOYMENT_IMPORT_H
#define CRASHQ_DEPLOYMENT_IMPORT_H

#include "commands/cli/cli.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/yaml/tree.h"

/* The value under a key; NULL: it is missing or null. `map` can be NULL, or a value of another type. */
static inline struct tree_node *entry_member(const struct tree_node *map, const char *key)
{
    struct tree_node *node = map != NULL ? tree_get(map, key) : NULL;
    return node != NULL && !tree_null(node) ? node : NULL;
}

/* Its text; `otherwise`: there is none. */
static inline const char *text_of(const struct tree_node *map, const char *key, const char *otherwise)
{
    const struct tree_node *node = entry_member(map, key);
    return node != NULL && node->kind == TREE_TEXT ? node->text : otherwise;
}

/* ---- formats.c ---- */

enum import_broker {
    /* bits */
    BROKER_RABBITMQ = 1,
    BROKER_LAVINMQ = 2,
    BROKER_NATS = 4,
    BROKER_KAFKA = 8,
    BROKERS_OF_AMQP = BROKER_RABBITMQ | BROKER_LAVINMQ,
    BROKERS_ALL = BROKERS_OF_AMQP | BROKER_NATS | BROKER_KAFKA,
};

struct import_file {
    const char *name; /* in notes and problems */
    const char *bytes;
    gsize length;
};

struct import;
struct document;

struct import_format {
    const char *name, *title;
    /* The brokers that a file of this format can describe; 0: it has another format. */
    unsigned (*recognize)(const struct document *document);
    /* Adds the facts of the file to an import that knows its broker. */
    void (*read)(struct import *import, const struct document *document);
    const char *signs; /* a regular expression: a file with wrong syntax is meant to have this format; or NULL */
};

/* Ends with NULL. Files are read in this order, so the later formats can complete the earlier ones. */
extern const struct import_format *const import_formats[];
extern const struct import_format format_lavinmq, format_definitions, format_operator, format_api_queues, format_nats,
    format_strimzi, format_kafka_describe, format_compose, format_helm, format_rabbitmq_conf, format_kafka_properties,
    format_nats_conf, format_spring;

/* The first format that recognises the document, with its brokers; or NULL. */
const struct import_format *format_find(const struct document *document, unsigned *ret_brokers);
/* Adds the problem of a document without a format: its syntax, the name of its format, or the list of all formats. */
void format_refuse(const struct document *document, struct problems *problems);

enum file_kind {
    FILE_OF_BROKER, /* it has a format, or one that is refused by name */
    FILE_OTHER_JSON,
    FILE_OTHER, /* the loader of scenarios judges it */
};
enum file_kind file_kind_of(const struct import_file *file);

/* ---- convert.c ----
 * Converts the files of a broker into a scenario.
 *
 * Each file is recognised by its content (formats.c), and its reader adds its facts to one description of the broker.
 * For RabbitMQ and LavinMQ, this description has the form of exported definitions. The broker's own file (brokers.c)
 * then turns the description into queues and clients. */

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
    /* NULL, or for each file and then for `config`: NULL, or the reason why the import goes on without it. */
    char **refusals;
};

struct imported_queue {
    const struct import_format *format;
    guint file;                    /* its position in the request */
    const char *name, *host;       /* in the broker; `host` is NULL in NATS and Kafka */
    const struct tree_node *entry; /* in the definitions; NULL in NATS and Kafka */
    const char *type;              /* "classic", "quorum" or "stream"; NULL in NATS and Kafka */
    bool measured;                 /* its rate and its consumers come from a file */
    /* NATS: a consumer whose own number of replicas is below 3 or that of the stream, and this number; or NULL and 0 */
    const char *consumer;
    uint32_t consumer_replicas;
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
    bool version_guessed, nodes_guessed;    /* neither a file nor --set names it */
    bool only_buckets;                      /* the files have no queue, so an audit makes no plan */
    uint32_t pool_controllers, pool_voters; /* in the pools of Strimzi: controllers that are no brokers, and that are */
    bool has_clients;                       /* a file has the settings of an application */
    struct tree_node *spring_names; /* NULL, or the properties with which that application changes its clients */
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
/* Takes the words of the broker for an argument of --set, which can be NULL. Returns them with the property of the
 * imported application, if it has one. `imported` can be NULL. The caller frees the result. */
char *imported_setting_text(const struct imported *imported, const char *set, char *text);
/* In the definitions, lines count on through all files. Returns the name of the file, and sets the line in it. */
const char *imported_place(const struct imported *imported, struct place *at);

/* ---- load_files.c ---- */

struct import_input {
    struct import_request request; /* owns its files */
};

/* Reads the files of `input`, at least one, and `config`, which can be NULL. Both must outlive the result. */
struct import_input *import_input_open(const struct input_options *input, const char *config, int *ret_status);
/* The same, but one of several files that is too large or no text is left out (`refusals`). */
struct import_input *import_input_open_readable(const struct input_options *input, const char *config, int *ret_status);
void import_input_close(struct import_input *input);
/* Whether it is one file that only the loader of scenarios can judge. */
bool import_input_is_scenario(const struct import_input *input);

/* See import_convert(). The caller frees the result. */
struct imported *imported_scenario(const struct import_input *input, int *ret_status);
/* The same, but a file with a problem is left out (`refusals`), as long as the others give a scenario. */
struct imported *imported_scenario_of_readable(struct import_input *input, int *ret_status);

#define OPTION_CONFIG(member) {"config", "FILE", "also read the settings of this rabbitmq.conf", STRING(member)}

/* ---- json_tree.c ----
 * Reads JSON into the tree of sim/scenario, so that notes and problems have a place in the file. */

/* Stands for U+0000 in the texts of the tree, as in modified UTF-8. */
#define JSON_TREE_ZERO "\xc0\x80"

/* Reads a text with a final zero. Also accepts trailing commas, single quotes and comments. Returns NULL after a
 * problem. The caller frees the tree. */
struct tree_node *json_tree_read(const char *text, gsize length, struct problems *problems);

/* ---- effective_policy.c ----
 * RabbitMQ's rules for policies and arguments, as an import applies them, for code that judges or changes definitions.
 * A `type` is "classic", "quorum", "stream" or "exchange". An `entry` is one of `queues` or `exchanges`. */

/* The definitions must have been imported without a problem, and their policies must not change while it lives. */
struct rulebook *rulebook_new(const struct tree_node *definitions, const struct profile *profile);
void rulebook_free(struct rulebook *book);

/* The virtual host of any entry of the definitions. */
const char *rulebook_host(const struct rulebook *book, const struct tree_node *entry);
/* The entry of `policies` that applies, or NULL. */
const struct tree_node *rulebook_policy(struct rulebook *book, const struct tree_node *entry, const char *type);
/* The entry of a policy that would apply if the type supported all its keys, but does not; or NULL. */
const struct tree_node *rulebook_skipped(struct rulebook *book, const struct tree_node *entry, const char *type);
/* The definition of the operator policy, or NULL. */
const struct tree_node *rulebook_operator_policy(struct rulebook *book, const struct tree_node *entry,
                                                 const char *type);
/* The value that counts for a setting that crashq knows, such as "overflow"; NULL: it has none. */
const char *rulebook_value(struct rulebook *book, const struct tree_node *entry, const char *type, const char *name);
/* False: a queue of this type skips each policy that has this key. */
bool rulebook_key_applies(const struct rulebook *book, const char *type, const char *key);

#endif
