/* Lets `crashq serve` answer the part of RabbitMQ's HTTP management API that tests and health checks use, and load
 * exported definitions. */
#ifndef CRASHQ_PROGRAMS_MANAGEMENT_H
#define CRASHQ_PROGRAMS_MANAGEMENT_H

#include "commands/deployment/import/import.h"
#include "models/contract/contract.h"
#include "real/programs/amqp/amqp.h"
#include "sim/scenario/yaml/tree.h"

/* ---- entries.c ---- */

/* The entry at `index` of the list under a key, or NULL. */
const struct tree_node *entry_at(const struct tree_node *root, const char *key, guint index);

/* Both return NULL, or a constant text that tells why nothing has changed. */
const char *entry_put_user(struct accounts *accounts, const char *name, const struct tree_node *entry);
const char *entry_put_permission(struct accounts *accounts, struct user *user, const char *host,
                                 const struct tree_node *entry);

/* ---- management.c ----
 * Answers requests of RabbitMQ's HTTP API from the state of a gateway. It has no socket, and its host speaks HTTP. */

#define MANAGEMENT_BODY_BYTES_MAX (1U << 20)

/* The two ends of a connection, with numeric addresses. */
struct endpoints {
    char host[48], peer_host[48];
    uint16_t port, peer_port;
    bool tls;
};

struct listener {
    const char *protocol; /* amqp, amqp/ssl, http or https */
    const char *address;
    uint16_t node, port;
};

struct management_hooks {
    bool (*runs)(void *host, uint16_t node);
    /* Only of a node that runs. */
    struct queue_view (*queue)(void *host, uint16_t node, uint16_t queue);
    struct endpoints (*endpoints)(void *host, void *socket);
    /* Sends the bytes of a whole AMQP connection to a node, and lets time pass until the gateway has ended it. Returns
     * the bytes of the gateway, which the caller frees. They are incomplete if the node has not answered in time. */
    GByteArray *(*converse)(void *host, uint16_t node, const GByteArray *bytes);
    /* A line for the user. */
    void (*note)(void *host, const char *text);
};

/* The host fills it in. */
struct management {
    struct gateway *gateway;
    const struct scenario *scenario;
    const struct management_hooks *hooks;
    void *host;
    GArray *listeners; /* struct listener */
};

struct management_request {
    uint16_t node;
    const char *method, *target;        /* such as "GET" and "/api/queues?columns=name" */
    const char *authorization, *reason; /* the headers Authorization and X-Reason, or NULL */
    const char *body;                   /* has a final zero */
    size_t body_bytes;
};

/* The caller frees the texts, which can be NULL. */
struct management_reply {
    int status;
    char *json, *location;
};

/* Call both between two runs of the gateway. */
struct management_reply management_answer(const struct management *management,
                                          const struct management_request *request);
/* The scenario was imported from these definitions. Adds the settings that a scenario lacks, such as the arguments that
 * a client must repeat. */
void management_adopt(const struct management *management, const struct tree_node *definitions);

#endif
