/* Opens the local web server of `crashq explore`, routes its URLs, and checks the access of each request (the gate).
 *
 * The port is on loopback, where other users and the pages of other sites can reach it, too. The token in each path
 * keeps both out. The header Host defeats a foreign name that resolves to loopback, and the header Origin a foreign
 * page that has learned the token. A path names a row of a table, and never a file. */
#include "commands/lab/explore/internal.h"

#include <errno.h>
#include <event2/buffer.h>
#include <event2/http.h>
#include <event2/keyvalq_struct.h>
#include <event2/util.h>
#include <sys/random.h>
#include <unistd.h>

#include "analysis/figure/figure.h"
#include "analysis/text/say.h"
#include "commands/lab/http/http.h"

enum { SECRET_BYTES = 16, HTTP_SEE_OTHER = 303, HTTP_REFUSED = 403 };

#define LOOPBACK "127.0.0.1"
#define SCRIPT "text/javascript; charset=utf-8"
#define STYLE "text/css; charset=utf-8"

/* The files are in plots/. The first one is the page itself. */
static const struct {
    const char *file, *type;
} assets[] = {
    {"explore/page.html", "text/html; charset=utf-8"},
    {"explore/page.css", STYLE},
    {"explore/page.js", SCRIPT},
    {"explore/address.js", SCRIPT},
    {"explore/server.js", SCRIPT},
    {"explore/workers.js", SCRIPT},
    {"explore/session.js", SCRIPT},
    {"explore/stage.js", SCRIPT},
    {"explore/faults.js", SCRIPT},
    {"explore/measures.js", SCRIPT},
    {"explore/questions.js", SCRIPT},
    {"explore/settings.js", SCRIPT},
    {"explore/studies.js", SCRIPT},
    {"report/report.css", STYLE},
    {"report/report.js", SCRIPT},
};

static const char *const guard_headers[][2] = {
    {"Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; "
                                "img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; "
                                "frame-ancestors 'none'"},
    {"X-Content-Type-Options", "nosniff"},
    {"Referrer-Policy", "same-origin"},
    {"Cross-Origin-Resource-Policy", "same-origin"},
    {"Cache-Control", "no-store"},
};

struct site {
    struct desk *desk;
    struct http_port *port;
    char *token, *ticket; /* `ticket` is NULL after its use */
    char *texts[G_N_ELEMENTS(assets)];
    GPtrArray *jobs;
};

/* The port can be any, so that a tunnel of ssh works. */
static bool host_is_loopback(const char *host)
{
    size_t length = strcspn(host, ":");
    const char *port = host + length + (host[length] == ':');
    g_autofree char *name = g_strndup(host, length);
    return (g_str_equal(name, LOOPBACK) || g_str_equal(name, "localhost")) && port[strspn(port, G_CSET_DIGITS)] == '\0';
}

const char *gate_pass(const char *token, const char *host, const char *origin, const char *path)
{
    size_t length = strlen(token);
    if (host == NULL || !host_is_loopback(host) || path == NULL || strlen(path) < length + 2)
        return NULL;
    if (origin != NULL && !(g_str_has_prefix(origin, "http://") && g_str_equal(origin + strlen("http://"), host)))
        return NULL;
    unsigned difference = 0; /* the time of the comparison tells nothing about the token */
    for (size_t i = 0; i < length; i++)
        difference |= (unsigned char)(path[i + 1] ^ token[i]);
    return difference == 0 && path[0] == '/' && path[length + 1] == '/' ? path + length + 2 : NULL;
}

static void text_reply(struct evhttp_request *request, int status, const char *type, const char *text)
{
    evhttp_add_header(evhttp_request_get_output_headers(request), "Content-Type", type != NULL ? type : "text/plain");
    evbuffer_add(evhttp_request_get_output_buffer(request), text, strlen(text));
    evhttp_send_reply(request, status, NULL, NULL);
}

static void path_answer(struct site *site, struct evhttp_request *request, const char *path)
{
    bool posts = evhttp_request_get_command(request) == EVHTTP_REQ_POST;
    const struct page_task *task = posts ? task_find(path) : NULL;
    size_t asset = 0;
    while (*path != '\0' && asset < G_N_ELEMENTS(assets) && !g_str_equal(assets[asset].file, path))
        asset++;
    if (task == NULL && (posts || asset == G_N_ELEMENTS(assets)))
        text_reply(request, HTTP_NOTFOUND, NULL, "There is no such address.\n");
    else if (task == NULL)
        text_reply(request, HTTP_OK, assets[asset].type, site->texts[asset]);
    else if (!job_start(site->jobs, site->desk, task, request))
        text_reply(request, HTTP_SERVUNAVAIL, NULL, "crashq cannot start another run now. Try again.\n");
}

static void request_answer(struct evhttp_request *request, void *context)
{
    struct site *site = context;
    struct evkeyvalq *headers = evhttp_request_get_input_headers(request);
    struct evkeyvalq *reply = evhttp_request_get_output_headers(request);
    const char *host = evhttp_find_header(headers, "Host"), *origin = evhttp_find_header(headers, "Origin");
    const char *whole = evhttp_uri_get_path(evhttp_request_get_evhttp_uri(request));
    const char *path = gate_pass(site->token, host, origin, whole);
    for (size_t i = 0; i < G_N_ELEMENTS(guard_headers); i++)
        evhttp_add_header(reply, guard_headers[i][0], guard_headers[i][1]);
    if (path != NULL) {
        path_answer(site, request, path);
    } else if (site->ticket != NULL && gate_pass(site->ticket, host, origin, whole) != NULL) {
        g_autofree char *page = g_strconcat("/", site->token, "/", NULL);
        g_clear_pointer(&site->ticket, g_free);
        evhttp_add_header(reply, "Location", page);
        text_reply(request, HTTP_SEE_OTHER, NULL, "");
    } else {
        text_reply(request, HTTP_REFUSED, NULL, "Open the whole address that 'crashq explore' has printed.\n");
    }
}

static void site_prepare(void *site, struct evhttp *http)
{
    evhttp_set_allowed_methods(http, EVHTTP_REQ_GET | EVHTTP_REQ_POST);
    evhttp_set_max_body_size(http, PAGE_REQUEST_BYTES_MAX);
    evhttp_set_gencb(http, request_answer, site);
}

/* NULL: see errno. */
static char *secret_generate(void)
{
    guint8 bytes[SECRET_BYTES];
    if (getentropy(bytes, sizeof bytes) != 0)
        return NULL;
    GString *text = g_string_new(NULL);
    for (size_t i = 0; i < sizeof bytes; i++)
        g_string_append_printf(text, "%02x", bytes[i]);
    return g_string_free(text, FALSE);
}

struct site *site_open(struct desk *desk, uint16_t port)
{
    static const struct http_service service = {.prepare = site_prepare};
    struct site *site = g_new(struct site, 1);
    *site =
        (struct site){.desk = desk, .token = secret_generate(), .ticket = secret_generate(), .jobs = g_ptr_array_new()};
    bool complete = true;
    for (size_t i = 0; complete && i < G_N_ELEMENTS(assets); i++)
        complete = (site->texts[i] = figure_template(assets[i].file)) != NULL;
    if (complete && site->token != NULL)
        site->port = http_port_open(LOOPBACK, port, &service, site);
    if (complete && site->port == NULL)
        cli_say(stderr, "crashq: cannot listen on " LOOPBACK ":%u: %s. --port 0 takes a free port\n", port,
                g_strerror(errno));
    if (site->port == NULL)
        g_clear_pointer(&site, site_close);
    return site;
}

char *site_address(const struct site *site, bool once)
{
    return g_strdup_printf("http://" LOOPBACK ":%u/%s/", http_port_number(site->port),
                           once ? site->ticket : site->token);
}

void site_wait(struct site *site)
{
    http_port_wait(site->port);
}

void site_close(struct site *site)
{
    jobs_end(site->jobs);
    g_ptr_array_unref(site->jobs);
    g_clear_pointer(&site->port, http_port_close);
    for (size_t i = 0; i < G_N_ELEMENTS(assets); i++)
        g_free(site->texts[i]);
    g_free(site->token);
    g_free(site->ticket);
    g_free(site);
}
