/* libevent speaks HTTP. It has no descriptor that another loop could wait for, so a timer gives it its turns. */
#include "commands/monitor/metrics_ports.h"

#include <errno.h>
#include <event2/buffer.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/listener.h>
#include <netinet/in.h>
#include <unistd.h>

#include "models/base/check.h"

enum { TURN_MS = 20, PASSES = 4, HEADERS_BYTES_MAX = 8192, PATIENCE_S = 10, BACKLOG = 16, CONNECTIONS_MAX = 128 };

struct port {
    const struct meter *meter;
    uint32_t node;
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } address;
    socklen_t address_bytes;
    int holder;                      /* bound, and never listens: it keeps the number while the node is dead */
    struct event_base *base;         /* gets no turn while the node is silent */
    struct evhttp *http;             /* NULL: connections are refused */
    struct evconnlistener *listener; /* belongs to `http` */
};

struct metrics_ports {
    struct port port[NODES_MAX];
    uint32_t count;
    guint timer;
};

struct page {
    GString *text;
    enum metric last;
};

static void page_add(void *context, enum metric metric, const char *labels, const double *values)
{
    struct page *page = context;
    if (metric != page->last)
        metric_put_head(page->text, metric, false);
    page->last = metric;
    metric_put_lines(page->text, metric, labels, values, "\n");
}

static void port_answer(struct evhttp_request *request, void *context)
{
    const struct port *port = context;
    g_autoptr(GString) text = g_string_new(NULL);
    if (evhttp_request_get_command(request) == EVHTTP_REQ_GET)
        meter_read(port->meter, port->node, page_add, &(struct page){.text = text, .last = METRICS});
    evhttp_add_header(evhttp_request_get_output_headers(request), "Content-Type",
                      "text/plain; version=0.0.4; charset=utf-8");
    evhttp_add_header(evhttp_request_get_output_headers(request), "Connection", "close");
    evbuffer_add(evhttp_request_get_output_buffer(request), text->str, text->len);
    evhttp_send_reply(request, HTTP_OK, "OK", NULL);
}

static bool port_listen(struct port *port)
{
    port->listener = evconnlistener_new_bind(port->base, NULL, NULL,
                                             LEV_OPT_REUSEABLE | LEV_OPT_CLOSE_ON_FREE | LEV_OPT_CLOSE_ON_EXEC, BACKLOG,
                                             &port->address.any, (int)port->address_bytes);
    if (port->listener == NULL)
        return false;
    port->http = evhttp_new(port->base);
    evhttp_set_allowed_methods(port->http, EVHTTP_REQ_GET | EVHTTP_REQ_HEAD);
    evhttp_set_max_headers_size(port->http, HEADERS_BYTES_MAX);
    evhttp_set_max_body_size(port->http, 0);
    evhttp_set_timeout(port->http, PATIENCE_S);
    evhttp_set_cb(port->http, "/metrics", port_answer, port);
    evhttp_set_cb(port->http, "/metrics/per-object", port_answer, port);
    evhttp_bind_listener(port->http, port->listener);
    return true;
}

static void port_turn(struct port *port)
{
    enum meter_reach reach = meter_reach(port->meter, port->node);
    if (reach == METER_REFUSES)
        g_clear_pointer(&port->http, evhttp_free);
    else if (port->http == NULL && !port_listen(port))
        return; /* the next turn tries again */
    for (int pass = 0; reach != METER_SILENT && pass < PASSES; pass++) {
        /* An event with a timeout counts twice. */
        bool full = event_base_get_num_events(port->base, EVENT_BASE_COUNT_ADDED) >= 2 * CONNECTIONS_MAX;
        if (port->http != NULL)
            (full ? evconnlistener_disable : evconnlistener_enable)(port->listener);
        event_base_loop(port->base, EVLOOP_ONCE | EVLOOP_NONBLOCK);
    }
}

static gboolean ports_turn(void *context)
{
    struct metrics_ports *ports = context;
    for (uint32_t node = 0; node < ports->count; node++)
        port_turn(&ports->port[node]);
    return G_SOURCE_CONTINUE;
}

/* False: see errno. */
static bool port_open(struct port *port, const char *address, uint32_t number)
{
    int bytes = sizeof port->address;
    if (number > UINT16_MAX || evutil_parse_sockaddr_port(address, &port->address.any, &bytes) != 0) {
        errno = EADDRNOTAVAIL;
        return false;
    }
    port->address_bytes = (socklen_t)bytes;
    port->address.v4.sin_port = htons((uint16_t)number); /* sin6_port has the same place */
    port->base = event_base_new();
    port->holder = socket(port->address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    return port->base != NULL && port->holder >= 0 && evutil_make_listen_socket_reuseable(port->holder) == 0 &&
           bind(port->holder, &port->address.any, port->address_bytes) == 0 &&
           getsockname(port->holder, &port->address.any, &port->address_bytes) == 0 && port_listen(port);
}

struct metrics_ports *metrics_ports_open(const struct meter *meter, const char *address, uint16_t first_port,
                                         GError **error)
{
    struct metrics_ports *ports = g_new0(struct metrics_ports, 1);
    for (uint32_t node = 0; node < meter_shape(meter)->node_count; node++) {
        uint32_t number = first_port == 0 ? 0 : first_port + node;
        ports->port[ports->count++] = (struct port){.meter = meter, .node = node, .holder = -1};
        if (port_open(&ports->port[node], address, number))
            continue;
        int cause = errno;
        g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(cause),
                    "cannot open port %u of %s for metrics: %s. Choose another --metrics-port, or 0 for free ones",
                    number, address, g_strerror(cause));
        metrics_ports_close(ports);
        return NULL;
    }
    ports->timer = g_timeout_add(TURN_MS, ports_turn, ports);
    return ports;
}

void metrics_ports_close(struct metrics_ports *ports)
{
    if (ports == NULL)
        return;
    g_clear_handle_id(&ports->timer, g_source_remove);
    for (struct port *port = ports->port; port < ports->port + ports->count; port++) {
        g_clear_pointer(&port->http, evhttp_free);
        g_clear_pointer(&port->base, event_base_free);
        if (port->holder >= 0)
            close(port->holder);
    }
    g_free(ports);
}

uint16_t metrics_ports_number(const struct metrics_ports *ports, uint32_t node)
{
    CHECK(node < ports->count);
    return ntohs(ports->port[node].address.v4.sin_port);
}
