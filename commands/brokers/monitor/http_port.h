/* An HTTP port of a simulated node. The port of a dead process refuses connections, and that of a silent node leaves
 * requests unanswered. GLib's default main context drives it. */
#ifndef CRASHQ_MONITOR_HTTP_PORT_H
#define CRASHQ_MONITOR_HTTP_PORT_H

#include "commands/brokers/monitor/meter.h"

struct evhttp;
struct http_service {
    /* Sets the callbacks and limits of a new server: at the start, and after each restart of the node. */
    void (*prepare)(void *context, struct evhttp *http);
    enum meter_reach (*reach)(void *context);
};

struct http_port;
/* `address` is numeric. The number 0 stands for a free one. NULL: see errno. */
struct http_port *http_port_open(const char *address, uint32_t number, const struct http_service *service,
                                 void *context);
void http_port_close(struct http_port *port);
/* Serves the port now. From then on, only such calls do, so that the real clock has no effect. */
void http_port_drive(struct http_port *port);
uint16_t http_port_number(const struct http_port *port);

#endif
