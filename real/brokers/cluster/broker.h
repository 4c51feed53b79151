/* Defines the adapter interface through which `crashq live` starts and uses a real broker, such as RabbitMQ. To add
 * one, write a file that defines a struct live_broker, and list it in adapters.c. A broker from a recipe has
 * only nodes: no queues, no clients and no settings.
 *
 * The clients are those of the simulator (models/client). A session translates their frames into calls of the
 * broker's client library, and its answers back into frames. A broker with client_run() has its own clients
 * instead, and no sessions. */
#ifndef CRASHQ_LIVE_BROKER_H
#define CRASHQ_LIVE_BROKER_H

#include "models/base/bits.h"
#include "real/brokers/cluster/dead_letter_witness.h"
#include "real/brokers/cluster/log.h"
#include "sim/world/shape/shape.h"

#define LIVE_NO_NODE UINT32_MAX
#define LIVE_BODY_MIN 16 /* bytes that name a message */
#define LIVE_OF_BROKER "the broker keeps its own behaviour"

struct broker_recipe;
struct cluster;
struct live_plan;

struct installation { /* owns its texts */
    char *server, *version;
    char *runtime;         /* a directory with programs that the server needs, or NULL */
    char *runtime_version; /* such as "Java 17.0.9", or NULL */
};

struct live_census {   /* of the things that a program has stored */
    uint32_t leader;   /* of the queue, stream or partition with the most messages; or LIVE_NO_NODE */
    bool counted;      /* all its messages pass through these, so that the next member counts */
    uint64_t messages; /* that they have ever taken */
};

struct live_copy { /* of a message on one replica */
    uint64_t position;
    struct message message; /* see live_body_read(). Of a workload: no producer, and the id as its sequence */
};

struct live_replica {
    uint32_t stream; /* or topic of the workload; 0: the queue itself */
    uint32_t partition;
    uint64_t from;  /* the first position to read; 0: the broker chooses it */
    GArray *copies; /* struct live_copy, by rising position */
};

/* Adds the message with this payload. */
void live_replica_add(const struct live_replica *replica, uint64_t position, const void *body, size_t bytes);

struct session { /* a connection of a client; the first member of the broker's own struct */
    const struct cluster *cluster;
    const struct scenario_producer *producer; /* NULL: a consumer */
    const struct scenario_consumer *consumer;
    int socket;
    bool unsent; /* call poll() when the socket is writable */
};

struct live_broker {
    const char *name, *title;    /* for --broker, and for readers */
    const char *remedy;          /* how to install it */
    const char *const *notes;    /* pairs of a pattern of keys and the way in which this broker differs; then NULL */
    const char *const *ignored;  /* the same for keys that only other brokers apply; NULL: none */
    const char *const *applied;  /* patterns of keys that only this broker applies, then NULL; NULL: none */
    const char *const *settings; /* the same for keys that it applies only in virtual time */
    /* Pairs of a regular expression for names that broker.config must not set, and the key to use or NULL; then NULL */
    const char *const *reserved;
    const char *const *reserved_virtual; /* the same for names that crashq sets only in virtual time */
    const struct broker_recipe *recipe;  /* NULL: it is built in */
    const char *recipe_text;             /* the contents of its file */
    uint32_t node_count;                 /* 0: any */
    const uint16_t *ports;               /* that a program finds on localhost, then 0 */
    uint16_t port;
    int stop_signal;
    bool movable;               /* installation.server works at any path */
    bool has_transactions;      /* its workload consists of transactions */
    bool latency_from_confirms; /* in real time, machine_trip_ns() is a lower bound for the latency */
    bool exchanges;
    bool rules;          /* it applies all of struct queue_rules; otherwise only the consumer timeout */
    const char *mirrors; /* the beginning of the versions with passive replication; NULL: there is none */
    uint32_t size_max_bytes;
    bool unpromised[PROPERTY_COUNT]; /* the properties that its protocol lacks */

    /* `directory` NULL: on PATH. */
    bool (*find)(const char *directory, struct installation *installation);
    /* Adds the obstacles of its queues and clients with live_line_add(). NULL: the members above describe them. */
    void (*check)(const struct live_plan *plan, GPtrArray *lines);
    /* In virtual time: adds those of values that it cannot apply, such as a policy of fsync. NULL: there are none. */
    void (*settings_check)(const struct live_plan *plan, GPtrArray *lines);

    /* The following functions run in the sandbox. */

    /* Configures a node below `home`, and starts it with cluster_spawn(). */
    bool (*start)(struct cluster *cluster, uint32_t node, const char *home);
    /* The part of the last start in which the node waited for the cluster. NULL: a node opens its port first. */
    int64_t (*waited_ns)(uint32_t node);
    /* Why a node does not serve yet, or NULL. The caller frees it. No function: a node serves when `port` is open. */
    char *(*unready)(const struct cluster *cluster, uint32_t node);
    /* Whether a node that serves leads the whole cluster. NULL: each queue has its `leader`. */
    bool (*leads)(const struct cluster *cluster, uint32_t node);
    /* The words NAME=VALUE that tell a program where the broker is. The caller frees the list. */
    char **(*variables)(const struct cluster *cluster);
    /* Asks a node about a program's messages. False: it does not answer. */
    bool (*census)(const struct cluster *cluster, uint32_t node, struct live_census *ret_census);
    /* These three are repeated until they return NULL. Otherwise the caller frees the reason. */
    /* Declares the exchanges, queues and bindings, with each leader on its first node. */
    char *(*declare)(const struct cluster *cluster);
    /* Passes each message that the queue can still deliver to cluster_kept(), or that of the witness to
     * cluster_died(). All clients are gone. */
    char *(*list)(const struct cluster *cluster, uint32_t queue);
    /* Adds the messages that this node has of a replicated queue, once it has caught up with its leader. */
    char *(*replica_read)(const struct cluster *cluster, uint32_t queue, uint32_t node, struct live_replica *replica);
    bool list_takes;    /* `list` removes the messages from all replicas */
    const char *absent; /* a problem of `list` contains these words if the queue does not exist; NULL: unknown */
    /* The leader of a replicated queue as this node sees it, or LIVE_NO_NODE. */
    uint32_t (*leader)(const struct cluster *cluster, uint32_t node, uint32_t queue);
    /* Whether the leader of a replicated queue finds that all followers have caught up. */
    bool (*in_sync)(const struct cluster *cluster, uint32_t leader, uint32_t queue);
    /* Sets the scenario's limits of memory and disk, and raises these alarms. The caller frees the problem that it
     * returns. NULL: it has no alarms. */
    char *(*alarm)(const struct cluster *cluster, uint32_t node, uint8_t alarms);
    /* Whether a timer of the broker will deliver messages again. NULL: it has no such timer. */
    bool (*redelivers)(const struct cluster *cluster, uint32_t queue);

    /* The process of a client. It starts before the load, and sets its `ready` in the log. `stop_signal` ends it. */
    void (*client_run)(const struct cluster *cluster, uint32_t actor);

    /* The process of a workload, with the history in the log. NULL: the broker has none. */
    void (*workload_run)(const struct cluster *cluster, const struct workload_plan *plan);

    /* Returns a connected copy of `wanted`, or NULL. It can run in parallel with other sessions, in another thread. */
    struct session *(*open)(const struct session *wanted, uint32_t node, int64_t timeout_ns);
    /* These two return false if the connection is lost. */
    bool (*send)(struct session *session, const struct frame *frame);
    /* Appends each struct frame that has arrived, without waiting. */
    bool (*poll)(struct session *session, GArray *frames);
    /* While it holds, the frames of send() collect for one packet. */
    void (*hold)(struct session *session, bool holds);
    void (*close)(struct session *session);
};

void installation_clear(struct installation *installation);
/* Whether its version is known, and lower than this one. */
bool installation_is_before(const struct installation *installation, uint64_t major, uint64_t minor);

/* Whether the nodes form no cluster, because the clients replicate. Then all queues are active (support.c). */
static inline bool live_is_active(const struct scenario *scenario)
{
    return scenario->queue_count > 0 && scenario->queues[0].replication == REPLICATION_ACTIVE;
}

/* The number of the client's link that uses this connection slot. */
static inline uint32_t live_link_of(const struct client_config *config, uint16_t slot)
{
    return bits_count(config->replicas & nodes_below(slot / 2));
}

/* The lines of broker.config, each with its end. The caller frees the text. */
char *live_config_text(const struct scenario *scenario);

/* Whole seconds of the scenario's client-detector; 0: no heartbeats. */
int live_heartbeat_s(const struct scenario *scenario);

/* The payload of a message. The caller frees it. */
void *live_body(const struct message *message, size_t *ret_bytes);
/* The message that has this payload. Its sequence is 0 if no producer can have written it. */
struct message live_body_read(const void *body, size_t bytes, uint32_t queue);
/* The message that the first LIVE_BODY_MIN bytes of a payload name. */
struct message live_body_name(const void *body, uint32_t queue);
/* Appends each struct message that a damaged payload may stem from: the one that it names, and those whose payload
 * differs in one bit of that name. */
void live_body_guess(const void *body, size_t bytes, uint32_t queue, GArray *messages);
/* The length of the intact body with which these bytes begin, or 0. */
size_t live_body_at(const void *bytes, size_t count, const struct world_shape *shape);

#endif
