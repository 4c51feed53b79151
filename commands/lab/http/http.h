/* Serves HTTP on one port, for `crashq explore` or for the management API and the metrics of a simulated broker node.
 * The port of a dead process refuses connections, and that of a silent node leaves requests unanswered. GLib's default
 * main context drives it, or the caller does. */
#ifndef CRASHQ_LAB_HTTP_H
#define CRASHQ_LAB_HTTP_H

#include <stdint.h>

enum http_reach {
    HTTP_ANSWERS,
    HTTP_REFUSES, /* its process is dead, or boots */
    HTTP_SILENT,  /* its machine is off or isolated, or its process is paused */
};

struct evhttp;
struct http_service {
    /* Sets the callbacks and limits of a new server: at the start, and after each restart of the node. */
    void (*prepare)(void *context, struct evhttp *http);
    enum http_reach (*reach)(void *context); /* only a port that waits with http_port_wait() can leave it NULL */
};

struct http_port;
/* `address` is numeric. The number 0 stands for a free one. NULL: see errno. */
struct http_port *http_port_open(const char *address, uint32_t number, const struct http_service *service,
                                 void *context);
void http_port_close(struct http_port *port);
/* Serves the port now. From then on, only such calls do, so that the real clock has no effect. */
void http_port_drive(struct http_port *port);
/* For a process without another loop: sleeps until the port has work, but at most a quarter of a second, and does it.
 * The events that the callbacks have added to the base of their connection count as work. */
void http_port_wait(struct http_port *port);
uint16_t http_port_number(const struct http_port *port);

#endif
