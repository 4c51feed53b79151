/* Declares the state (struct import) and the shared helpers with which `crashq import` turns the configuration files of
 * a broker into a scenario. Private to commands/deployment/import. */
#ifndef CRASHQ_IMPORT_IMPORT_STATE_H
#define CRASHQ_IMPORT_IMPORT_STATE_H

#include "commands/deployment/import/document.h"
#include "commands/deployment/import/import.h"
#include "commands/deployment/import/names.h"
#include "commands/deployment/import/notes.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

#define VERSION(major, minor) ((major) * 1000u + (minor))

#define WITHOUT_VOLUME                                                                                                 \
    "the nodes have no persistent volume, so a new pod begins without messages; the scenario keeps the disks"
#define IN_TEMPORARY "the messages lie in a temporary directory, which a reboot can empty; the scenario keeps the disks"
#define WITHOUT_JETSTREAM "JetStream is not enabled, so the server stores no message; the scenario has JetStream"
#define ONLY_FORWARDS "a server without JetStream holds no stream, so the scenario leaves it out"

enum { REPLICAS_USUAL = 3 /* of a quorum queue */ };

enum queue_type { /* bits */
                  TYPE_CLASSIC = 1,
                  TYPE_QUORUM = 2,
                  TYPE_STREAM = 4,
                  TYPE_ANY = TYPE_CLASSIC | TYPE_QUORUM | TYPE_STREAM,
};

/* From rabbitmq.conf and the virtual hosts. */
struct import_defaults {
    const char *queue_type;
    struct tree_node *host_types; /* virtual host -> its default queue type */
    struct tree_node *policies;   /* name -> operator policy with a `vhost-pattern` */
    struct tree_node *settings;   /* of queues without an argument or policy of this name */
    uint32_t quorum_size, nodes_listed, nodes_hinted;
};

/* Where a queue of the scenario comes from. */
struct origin {
    struct imported_queue queue;
    struct place at;
    const struct tree_node *observed; /* see struct import; or NULL */
};

struct import {
    const struct import_request *request;
    const GPtrArray *documents; /* struct document: the files, while they are read */
    struct problems problems;
    struct notes *notes;
    struct notes *gaps;   /* notes that also go to `unread` */
    GPtrArray *unread;    /* see struct imported */
    GHashTable *patterns; /* of a key_rule -> GRegex */
    enum import_broker broker;

    /* The readers fill these. */
    struct tree_node *root;       /* the description of the broker: its definitions, streams or topics */
    struct tree_node *settings;   /* key -> text, as in rabbitmq.conf or server.properties */
    struct tree_node *observed;   /* the state of running queues, by names_identity() */
    struct tree_node *deployment; /* facts that readers keep from one file to the next */
    char *named_version;
    uint32_t nodes_named; /* 0: no file names them */
    uint32_t nodes_seen;  /* the nodes that hold queues; there can be more */
    bool has_export;
    bool lists_operator_policies; /* the files come from a running broker, and have all that it applies */
    bool has_spread_leaders;
    bool looks_old; /* the files have signs of RabbitMQ 3, or of Kafka before 4 */

    GHashTable *origins; /* name in the scenario -> struct origin */
    bool has_traffic;    /* a file has given the rate of a queue */
    const char *profile;
    bool version_guessed;
    unsigned version; /* VERSION() from which the profile applies */
    struct import_defaults defaults;
    const char *first_host; /* of the queues and exchanges, or else of the policies */
    bool several_hosts;
    const char *const *served_hosts; /* see struct import_request */
    struct names *queue_names, *exchange_names;
    GHashTable *policies; /* virtual host -> GArray, see policies.c */
    uint32_t nodes;
    bool nodes_known;                                                                  /* otherwise the queues decide */
    struct tree_node *cluster, *queues, *exchanges, *bindings, *producers, *consumers; /* of the scenario */
};

#define NOWHERE ((struct place){0})

/* The export of a single virtual host does not name it in its entries. */
static inline const char *host_of(const struct import *import, const struct tree_node *entry)
{
    return text_of(entry, "vhost", import->first_host && !import->several_hosts ? import->first_host : "/");
}

/* Also a text that YAML could read as no value, such as an empty routing key. */
static inline void put_text(struct tree_node *map, const char *key, const char *text)
{
    struct tree_node *node = tree_text(text, NOWHERE);
    node->quoted = tree_null(node);
    tree_put(map, key, node);
}

void put_count(struct tree_node *map, const char *key, guint64 number);

/* The value of the last --set with this beginning, or NULL. */
const char *import_set_value(const struct import *import, const char *beginning);
/* The file with this name, in any folder. NULL: the import has none, or several. */
const struct document *import_document(const struct import *import, const char *name);
/* Whether a machine can empty this directory when it boots. */
bool is_temporary(const char *directory);
/* Remembers where a queue of the scenario comes from. The texts of `queue` must be those of the description. */
struct origin *import_origin_put(struct import *import, const char *name, struct imported_queue queue, struct place at);

guint list_length(const struct tree_node *map, const char *key);
/* Whether a value is null, false or an empty collection. */
bool is_unset(const struct tree_node *node);
/* False: it is no whole number. */
bool number_read(const struct tree_node *node, gint64 *ret_number);
/* 0: an unknown type. */
enum queue_type queue_type_named(const char *name);
/* An ordinary queue of LavinMQ has the settings and the policies of both classic and quorum queues. */
static inline enum queue_type queue_type_in(const struct import *import, enum queue_type declared)
{
    return import->broker == BROKER_LAVINMQ && declared != TYPE_STREAM ? TYPE_CLASSIC | TYPE_QUORUM : declared;
}

/* Whether a key or a value looks as if it held a password. */
bool can_be_secret(const char *text);
/* Notes a `fact` about a setting of a queue or the like (`kind`), unless the value is unset. */
void import_note_setting(struct import *import, const char *kind, const char *name, const char *key, const char *fact,
                         const struct tree_node *value);
/* Notes the settings of a mapping that are not among the `known` ones: "name|vhost". */
void import_note_others(struct import *import, const char *kind, const char *name, const struct tree_node *map,
                        const char *known);
/* Adds a queue or an exchange to its section, which then owns it. */
void import_declare(struct import *import, struct tree_node *section, const char *name, struct tree_node *value,
                    struct place at);

/* Loads a scenario of the import. Its problems are those of the definitions, such as a cycle of alternate exchanges.
 * Returns NULL after a problem. */
static inline struct scenario *import_load(struct import *import, const struct tree_node *tree)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_tree("imported", tree, NULL, &problems);
    for (guint i = 0; scenario == NULL && i < problems->len; i++)
        problem_add(&import->problems, NOWHERE, "%s", ((const struct scenario_problem *)problems->pdata[i])->message);
    return scenario;
}

#endif
