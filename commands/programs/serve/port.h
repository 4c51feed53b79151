/* The AMQP port of a node on one address. It treats new connections as the machine of that node would. */
#ifndef CRASHQ_SERVE_PORT_H
#define CRASHQ_SERVE_PORT_H

#include <glib.h>
#include <netinet/in.h>

#include "sim/run/paced.h"

union port_address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};
/* False: the text is no numeric address. */
bool port_address_read(const char *text, union port_address *ret_address);
bool port_address_is_loopback(const union port_address *address);

/* Writes the address of one end of a connection, and returns its port. Without one, the text is empty. */
uint16_t port_end_read(int socket, bool of_peer, char *ret_text, socklen_t bytes);
void port_end_close(int socket, bool resets);

struct port {
    union port_address address;
    uint16_t number, node;
    void (*accepted)(void *context, uint16_t node, int socket); /* takes the socket */
    void *context;
    int socket; /* -1: none */
    guint watch;
    enum reach reach;
};

/* The caller sets the members up to `context`. The number 0 is replaced by a free one. False: see errno. */
bool port_open(struct port *port);
bool port_change(struct port *port, enum reach reach);
void port_close(struct port *port);

#endif
