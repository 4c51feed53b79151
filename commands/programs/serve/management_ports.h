/* The HTTP ports of the management API. Faults reach them as they reach the AMQP ports of their nodes. */
#ifndef CRASHQ_SERVE_MANAGEMENT_PORTS_H
#define CRASHQ_SERVE_MANAGEMENT_PORTS_H

#include "commands/programs/serve/sockets.h"

struct management_setup {
    struct stage *stage;
    struct sockets *sockets;
    GArray *listeners; /* struct listener; borrowed */
    /* Advances the cluster to the present time, and serves its sockets. */
    void (*turn)(void *context);
    void *context;
};

struct management_ports;
/* It has no port yet. `definitions`: those from which the scenario was imported, or NULL. */
struct management_ports *management_ports_new(const struct management_setup *setup,
                                              const struct tree_node *definitions);
void management_ports_free(struct management_ports *ports);
void management_ports_drive(struct management_ports *ports); /* see http_port_drive() */

/* `tls` can be NULL. The number 0 is replaced by a free one. False: see errno. */
bool management_ports_add(struct management_ports *ports, const char *address, uint16_t node, uint16_t *number,
                          SSL_CTX *tls);

#endif
