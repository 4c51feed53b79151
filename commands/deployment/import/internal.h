/* Private functions of `crashq import`, which turns the configuration files of a broker into a scenario. Each file
 * begins with the description of its part. */
#ifndef CRASHQ_IMPORT_INTERNAL_H
#define CRASHQ_IMPORT_INTERNAL_H

#include "commands/deployment/import/document.h"
#include "commands/deployment/import/facts.h"
#include "commands/deployment/import/import_state.h"
#include "sim/scenario/yaml/tree.h"

/* ---- skipped.c, known_keys.c: name the settings that are not imported ---- */

/* The first rule of a table that matches decides, also for all keys in a block. */
struct key_rule {
    const char *paths;  /* a regular expression for the keys with a slash between them; NULL in the last rule */
    const char *values; /* NULL, or one that the value must match as a text */
    const char *reason; /* of the note; NULL: there is none */
    bool harmless;      /* otherwise the setting is unread */
    bool secret;        /* the key can be a stray line with a password */
};

#define LOCALE_VARIABLES "TZ|LANG|LC_[A-Z]+"

extern const struct key_rule keys_of_definitions[], keys_of_rabbitmq_conf[], keys_of_kafka_node[],
    keys_of_kafka_topic[], keys_of_kafka_describe[], keys_of_nats_stream[], keys_of_nats_conf[], keys_of_spring[],
    keys_of_service[], keys_of_environment[], keys_of_command[], keys_of_resource[], keys_of_operator[],
    keys_of_strimzi[], keys_of_rabbitmq_chart[], keys_of_lavinmq_chart[], keys_of_nats_chart[], keys_of_kafka_chart[];

const struct key_rule *key_rule_find(struct import *import, const struct key_rule *rule, const char *path,
                                     const struct tree_node *value);
/* Adds the note of a rule, if it has one. `kind` is "setting" or the like. */
void key_note(struct import *import, const struct key_rule *rule, const char *kind, const char *path, struct place at);
/* Does both for all values in a mapping, which can be NULL. */
void keys_note(struct import *import, const struct key_rule *rules, const char *kind, const struct tree_node *map);

/* ---- definitions.c: merges RabbitMQ's exported definitions ---- */

/* Adds a copy of an export, with its version. */
void definitions_join(struct import *import, const struct tree_node *export);
/* The same for an export in a value of another file. */
void definitions_text_join(struct import *import, const struct tree_node *text);
/* See struct broker_row. */
void definitions_convert(struct import *import);

/* ---- config.c: applies rabbitmq.conf ---- */

/* Adds the settings in a value of another file, which can be NULL. */
void config_text_add(struct import *import, const struct tree_node *text);
/* Adds a setting that an operator or a chart makes, unless a file has it. */
void config_default_put(struct import *import, const char *key, const char *value);

/* Fills `cluster`, `defaults` and the number of nodes of an import that has its version. `config` has the lines
 * of conf_tree_read(), and lives as long as the import. */
void config_apply(struct import *import, const struct tree_node *config, struct problems *problems);
/* After the queues are read: removes the settings that only quorum queues use, if there is none. */
void config_trim(struct import *import);

/* ---- policies.c: matches policies to queues ---- */

enum policy_owner { POLICY_OF_USER, POLICY_OF_OPERATOR };
enum { POLICY_FOR_EXCHANGES = TYPE_ANY + 1 };

/* Reads an entry of `policies`. */
void policy_add(struct import *import, const struct tree_node *entry);
/* Reads such an entry, or one of `parameters`, as an operator policy. */
void operator_policy_add(struct import *import, const struct tree_node *entry);
/* The definition of the policy of a queue or an exchange, or NULL. `target`: a queue_type or POLICY_FOR_EXCHANGES. */
const struct tree_node *policy_find(struct import *import, const struct tree_node *entry, unsigned target,
                                    enum policy_owner owner);
/* The entry of the user's policy. Without `skips`, also one that the queue skips because of a key. */
const struct tree_node *policy_entry_find(struct import *import, const struct tree_node *entry, unsigned target,
                                          bool skips);
/* False: a queue of this type skips each policy that has this key. */
bool policy_key_applies(unsigned version, unsigned type, const char *key);
/* Notes the policies that policy_find() never returned. */
void policies_note_unused(struct import *import);
/* The entry of the policy with the highest priority that mirrors queues of this virtual host, or NULL. */
const struct tree_node *policy_find_mirroring(const struct import *import, const char *host);

/* ---- queues.c: converts queues ---- */

#define EXAMPLE_QUEUE "example"

/* Reads an entry of `vhosts`. Call it before the queues. */
void import_host(struct import *import, const struct tree_node *entry);
/* Reads an entry of `queues`. */
void import_queue(struct import *import, const struct tree_node *entry);
/* For definitions without queues, whose clients declare them. */
void import_example_queue(struct import *import);

/* ---- settings.c: precedence of queue settings ---- */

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

/* ---- rules.c: writes TTLs and limits ---- */

/* The setting becomes the scenario's `key`. */
typedef void rule_write(const struct settings *settings, const char *name, const char *key);

rule_write rule_number_write; /* milliseconds, bytes or a count, as the key demands */
rule_write rule_priorities_write, rule_flag_write, rule_overflow_write, rule_dead_letter_write, rule_timeout_write;
rule_write rule_version_write;

/* After all bindings. Dead letters keep the key that the broker knows, also if their queue has another name here. */
void rules_keep_keys(struct import *import);

/* ---- exchanges.c: converts exchanges and bindings ---- */

/* Each reads an entry of `exchanges` or `bindings`. Call them in this order, after the queues. */
void import_exchange(struct import *import, const struct tree_node *entry);
void import_binding(struct import *import, const struct tree_node *entry);
void import_alternate(struct import *import, const struct tree_node *entry);
/* Binds a queue to each exchange, with its name as the key. */
void import_bindings_to(struct import *import, const char *queue);
/* The name in the scenario of the exchange `own` that `entry` refers to, or NULL. */
const char *import_exchange_find(struct import *import, const struct tree_node *entry, const char *own);

/* ---- kafka.c: converts topics ---- */

/* The settings of nodes that the import reads. */
#define KAFKA_BROKER_KEYS                                                                                              \
    "^(min\\.insync\\.replicas|unclean\\.leader\\.election\\.enable|log\\.retention\\.(ms|minutes|hours|bytes)|"       \
    "log\\.(cleanup\\.policy|flush\\.interval\\.(messages|ms)|roll\\.(ms|hours)|segment\\.bytes)|num\\.partitions|"    \
    "log\\.retention\\.check\\.interval\\.ms|replica\\.lag\\.time\\.max\\.ms|"                                         \
    "broker\\.(session\\.timeout|heartbeat\\.interval)\\.ms|(default|offsets\\.topic)\\.replication\\.factor)$"

/* Finds or adds a topic. */
struct tree_node *kafka_topic(struct import *import, const char *name, struct place at);
/* Adds the lines of a Java properties file to `map`. See conf_tree_read() for `origin` and `spans`. */
void properties_read(struct tree_node *map, const char *text, struct place origin, bool spans);

/* See struct broker_row. */
void kafka_convert(struct import *import);

/* ---- kafka_nodes.c: settings by node role ---- */

/* The variables of a container that can decide about its messages. */
#define DECIDING_VARIABLES "REPLICA|INSYNC|UNCLEAN|FLUSH|RETENTION|SEGMENT|LOGS?_DIR|MNESIA|ROLES|VOTERS|CREATE_TOPICS"

/* Adds a copy of the settings of one node. With a name for its `peers`, they are all that this node has, and must be
 * those of the others. With NULL, they complete the settings of other files. */
void kafka_settings_add(struct import *import, const struct tree_node *settings, const char *peers);
/* Whether these settings are those of a controller that is no broker. */
bool kafka_only_controls(const struct tree_node *settings);
/* When the version is known: gives the import the settings that count in the cluster. */
void kafka_settings_join(struct import *import);
/* The settings that the image with this name makes of its variables; the caller frees them. *ret_directories lives
 * as long, and has the directories of the messages with commas between them, or NULL if they are unknown. */
struct tree_node *kafka_variables_read(struct import *import, const char *name, const struct tree_node *variables,
                                       const char **ret_directories);

/* ---- nats.c: converts streams ---- */

/* See struct broker_row. */
void nats_convert(struct import *import);

/* ---- read_nats_conf.c: reads the configuration of NATS servers ---- */

/* After the last file: takes the settings of the servers that become nodes. */
void nats_servers_choose(struct import *import);

/* ---- nats_tree.c: parses NATS configuration ---- */

/* The configuration of a server, with the files that it includes. NULL after a problem. The caller frees it.
 * `variables` of the deployment gets LINE:KEY for each key that is used as a variable. */
struct tree_node *nats_tree_read(struct import *import, const struct document *document);
/* Whether `document` has an include with the name of `other`. */
bool nats_includes(const struct document *document, const struct document *other);

/* ---- read_spring.c: reads Spring properties ---- */

/* Properties of addresses, access, formats and monitoring. */
#define SPRING_ACCESS                                                                                                  \
    "bootstrap|\\.(host|port|addresses|username|virtualhost|admin|ssl|sasl|jaas|security|json|schema)\\b|password|"    \
    "serializer|(client|group)\\.?id$|compression|observation|defaulttopic|^(logging|management)\\."
/* Properties that decide about losses. */
#define SPRING_DECIDING                                                                                                \
    "acks$|retries$|idempotence|autocommit$|auto\\.commit$|offset\\.?reset|confirm|ack(nowledge)?mode|transaction|"    \
    "requeuerejected$|listener\\.\\w+\\.retry\\.enabled$"

enum spring_source { SPRING_WRITTEN, SPRING_DEFAULT /* of a placeholder */, SPRING_UNKNOWN };

/* The properties of the active profiles, as texts under their relaxed names. The caller frees them. */
struct tree_node *spring_properties_new(struct import *import);
/* A value without its placeholders; empty if its source is unknown. The caller frees it. */
char *spring_resolved(const struct tree_node *properties, const char *text, enum spring_source *ret_source);

/* ---- spring.c: applies them to clients ---- */

/* Changes the clients of an import that has files of Spring. */
void spring_apply(struct import *import);

/* ---- clients.c: adds example clients ---- */

/* Fills the producers and consumers of an import that has its queues, exchanges and bindings. */
void example_clients_add(struct import *import);
/* Adds a producer and a consumer to a stream or a topic, and returns the consumer. */
struct tree_node *example_pair_add(struct import *import, const char *queue);

/* ---- kubernetes.c: finds resources ---- */

struct resource_row {
    const char *kind;
    /* NULL: it cannot change an answer. */
    void (*read)(struct import *import, const struct tree_node *resource);
};

/* The kinds of one operator. */
struct resource_table {
    const char *group;        /* of apiVersion */
    const char *cluster_kind; /* the resource of the cluster itself */
    /* The cluster to which another resource belongs. Sets the namespace if it is not that of the resource. */
    const char *(*cluster_of)(const struct tree_node *resource, const char **space);
    const struct resource_row *rows; /* ends with a NULL kind */
    const struct key_rule *keys;
};

/* Whether the file has a resource with a `read`. */
bool resources_any(const struct document *document, const struct resource_table *table);
/* Reads the resources of the first cluster that the files name, and notes all others. */
void resources_read(struct import *import, const struct document *document, const struct resource_table *table);

/* ---- read_compose.c: reads Docker Compose ---- */

/* A text with the defaults of its variables. The caller frees it. */
char *compose_interpolated(const char *text);

/* ---- mounts.c: container volumes ---- */

struct container {
    const char *name, *image;
    /* Of the messages, with commas between them; NULL: unknown. One that ends with '@' or '-' goes on with the name of
     * the host, which a new container has only if the service names it. */
    const char *directories;
    const struct tree_node *service, *file; /* `file`: the top level of its Compose file */
};

/* Notes the mounted settings that the import lacks, and messages that a new container would not have. */
void mounts_note(struct import *import, const struct container *container);

/* ---- charts.c: identifies Helm charts ---- */

/* A copy of the values without the deciding keys that their chart ignores. Each of those is unread, and so is an
 * unknown chart. The caller frees it. */
struct tree_node *chart_values_new(struct import *import, const struct tree_node *values);

/* ---- images.c: parses image names ---- */

#define DOCKER_RABBITMQ "^([^/]*[.:][^/]*/|(.*/)?(library|amd64|arm\\w+)/)?rabbitmq(:|@|$)"

/* The directory on which the image has a volume without a name, which hides a mount further up; or "". */
const char *image_volume(const char *image);
/* 0: it is none of the brokers. */
unsigned image_broker(const char *image);
/* Sets the version of the import from an image of its broker, or notes that the tag has none. */
void image_version_put(struct import *import, const char *image, struct place at);

/* ---- brokers.c: chooses broker and profile ---- */

struct broker_row {
    enum import_broker broker;
    const char *title; /* that of its profiles */
    /* Fills the queues, the clients and the cluster of an import that has read all files, and has a profile. */
    void (*convert)(struct import *import);
};

/* The first of these brokers. */
const struct broker_row *broker_row_of(unsigned brokers);
/* "RabbitMQ and Kafka". The caller frees it. */
char *brokers_named(unsigned brokers);
/* The broker of --set profile=NAME, or 0. */
unsigned broker_wanted(const struct import *import);

/* Sets `profile`, `version` and `version_guessed`. */
void profile_choose(struct import *import);
/* Sets `nodes` and `nodes_known`, from --set, the files and the settings. */
void nodes_choose(struct import *import);
/* The replicas that a stream or a topic gets. A cluster of unknown size grows to hold them. */
uint32_t replicas_fit(struct import *import, gint64 wanted, const char *kind, const char *name);
/* After the queues: says how the number of nodes was chosen, unless a file or --set names it. A cluster that only the
 * import assumes is unread. */
void nodes_note(struct import *import);
/* Whether a scenario has room for so many streams or topics, and the import has no problem. */
bool queues_fit(struct import *import, guint count, const char *kinds);

/* ---- conf_tree.c: parses rabbitmq.conf ---- */

/* Adds the lines of a valid UTF-8 text to `map`; of two values for a key, the last one counts. The text begins at
 * `origin`. Unless it `spans` the lines of its file, all its settings have that place. */
void conf_tree_read(struct tree_node *map, const char *text, struct place origin, bool spans,
                    struct problems *problems);

/* ---- unsupported_formats.c: unsupported formats ----
 * The formats that crashq knows by name, but does not read. */

struct refusal {
    const char *title;
    const char *signs;  /* a regular expression for document_matches() */
    const char *remedy; /* the way to a file that crashq reads */
    bool is_source;     /* a tool makes a readable file from it, so it has wrong syntax and the signs of that format */
};

/* NULL: the format is unknown. */
const struct refusal *refusal_find(const struct document *document, bool only_sources);

#endif
