/* Checks the server options of `crashq serve`, and runs its main loop. Each turn advances the simulator to the real
 * time, serves the sockets, and then waits in GLib's main context for a socket or the next event. A simulator that is
 * too slow advances in slices, so that clients are still served; its time then runs slower than the clock. In virtual
 * time, the supervisor is the clock. */

#include <errno.h>
#include <glib-unix.h>
#include <string.h>
#include <sys/timerfd.h>

#include "analysis/result/result.h"
#include "commands/cli/cli.h"
#include "commands/deployment/monitor/monitor.h"
#include "models/base/units.h"
#include "real/programs/serve/internal.h"

#define LOOPBACK "127.0.0.1"
#define SLICE_NS (20 * NS_PER_MS)
#define WAIT_MAX_NS (100 * NS_PER_MS) /* signals and silent sockets are looked at this often */
#define LAST_WORDS_NS NS_PER_S        /* for the bytes that a command has left in its sockets */

struct server {
    const struct server_options *options;
    struct stage *stage;
    struct sockets *sockets;
    struct port ports[4 * NODES_MAX]; /* those of the nodes, the same on ::1, and then both with TLS */
    uint32_t port_count;
    GArray *listeners; /* struct listener: the ports of all services, without those on ::1 */
    struct certificates certificates;
    struct management_ports *management;
    struct control_port *control;
    struct meter *meter;
    struct metrics_ports *metrics;
    struct injections injections;
    struct child child;
    struct work_ledger *ledger; /* NULL: there is none */
    const char *ledger_path;
    int timer;
    guint timer_watch;
    gint64 began_us;
    int64_t behind_ns;
    int64_t calm_ns; /* before this time, only the simulator needs a turn */
    int status;
};

static const char *address_of(const struct server_options *options)
{
    return options->address == NULL || g_str_equal(options->address, "localhost") ? LOOPBACK : options->address;
}

bool server_is_public(const struct server_options *options)
{
    union port_address address;
    return port_address_read(address_of(options), &address) && !port_address_is_loopback(&address);
}

static bool needs_command(const struct scenario *scenario)
{
    for (uint32_t fault = 0; fault < scenario->fault_count; fault++)
        if (fault_signals_program(&scenario->faults[fault]))
            return true;
    return false;
}

bool server_options_valid(const struct server_options *options, const struct scenario *scenario)
{
    union port_address address;
    uint32_t most = UINT16_MAX + 1 - scenario->node_count;
    if (!port_address_read(address_of(options), &address))
        cli_say(stderr, "crashq: --listen takes a numeric address, such as 0.0.0.0, not '%s'\n", options->address);
    else if (options->metrics.first > most)
        cli_say(stderr, "crashq: each of the %u nodes needs a port: begin at %u or lower\n", scenario->node_count,
                most);
    else if (options->command == NULL && needs_command(scenario))
        cli_say(stderr, "%s: " SERVED_NEEDS_COMMAND "\n", scenario->file);
    else
        return (options->command == NULL ||
                (command_is_valid(options->command) && command_fits_roles(options->command, scenario))) &&
               services_valid(&options->services, scenario->node_count);
    return false;
}

/* ---- a turn ---- */

static int64_t clock_ns(const struct server *server)
{
    if (server->child.supervisor != NULL)
        return supervisor_state(server->child.supervisor)->now_ns;
    return (g_get_monotonic_time() - server->began_us) * NS_PER_US;
}

static void server_recorded(void *context, const struct history_event *event)
{
    struct server *server = context;
    sockets_recorded(server->sockets, event);
    injections_recorded(&server->injections, event);
    if (server->meter != NULL)
        meter_recorded(server->meter, event);
    const struct watcher *watcher = server->options->watcher;
    if (watcher != NULL)
        watcher->recorded(watcher->context, server->stage, event);
}

static void server_advance(struct server *server)
{
    struct stage *stage = server->stage;
    int64_t real_ns = clock_ns(server), due_ns = CLAMP(paced_next_ns(stage->sim), stage->now_ns, real_ns);
    server->behind_ns = MAX(server->behind_ns, real_ns - due_ns);
    stage_advance(stage, MIN(MIN(real_ns, due_ns + SLICE_NS), served_of(stage->scenario)->planned_ns));
}

static void ports_follow(struct server *server)
{
    for (struct port *port = server->ports; port < server->ports + server->port_count; port++) {
        if (port_change(port, paced_reach(server->stage->sim, port->node)))
            continue;
        if (port->reach == REACH_SILENT && errno != EADDRINUSE)
            cli_say(stderr,
                    "crashq: cannot inject the fault, because port %u cannot drop packets: %s. This needs the socket "
                    "option "
                    "IP_MINTTL, and the sysctl settings net.ipv4.ip_default_ttl and net.ipv6.conf.all.hop_limit below "
                    "255\n",
                    port->number, g_strerror(errno));
        else
            cli_say(stderr, "crashq: cannot open port %u again after a fault: %s\n", port->number, g_strerror(errno));
        server->status = EXIT_IO;
    }
}

static void signals_check(struct server *server)
{
    if (server->child.signal_error == 0 || server->status != EXIT_HELD)
        return;
    cli_say(stderr,
            "crashq: cannot inject the fault, because a process of the command cannot be signalled: %s. Run crashq and "
            "the command as the same user\n",
            g_strerror(server->child.signal_error));
    server->status = EXIT_IO;
}

/* Returns when the next one is due. */
static int64_t server_turn(struct server *server)
{
    server_advance(server);
    ports_follow(server);
    if (server->ledger != NULL)
        work_ledger_follow(server->ledger, server->stage->now_ns);
    int64_t due_ns = sockets_run(server->sockets);
    int64_t kill_ns = injections_follow(&server->injections);
    if (server->child.supervisor != NULL) {
        int64_t hold_ns = process_set_fault_ns(server->stage->scenario, server->stage->now_ns);
        supervisor_hold(server->child.supervisor, hold_ns);
        kill_ns = MIN(kill_ns, MIN(hold_ns, server->child.tend_ns));
    }
    server->calm_ns = MIN(MIN(due_ns, kill_ns), server->stage->now_ns + WAIT_MAX_NS);
    injections_print(&server->injections);
    signals_check(server);
    const struct watcher *watcher = server->options->watcher;
    if (watcher != NULL && !watcher->turned(watcher->context, server->stage, sockets_gateway(server->sockets)))
        served_of(server->stage->scenario)->planned_ns = server->stage->now_ns;
    return MIN(server->calm_ns, paced_next_ns(server->stage->sim));
}

/* Most events of the simulator, such as the heartbeats between nodes, concern no socket. In virtual time they pass
 * without the system calls of a turn. */
static void server_coast(struct server *server)
{
    struct supervisor *supervisor = server->child.supervisor;
    const struct stage *stage = server->stage;
    for (;;) {
        int64_t until_ns = MIN(server->calm_ns, served_of(stage->scenario)->planned_ns);
        if (clock_ns(server) >= MIN(until_ns, supervisor_rests_until(supervisor)))
            return;
        server_advance(server);
        ports_follow(server);
        until_ns = MIN(MIN(until_ns, supervisor_rests_until(supervisor)), paced_next_ns(stage->sim));
        if (!sockets_rest(server->sockets) || stage->status != SIMULATOR_RUNNING || until_ns <= clock_ns(server))
            return;
        supervisor_delay(supervisor, until_ns - clock_ns(server));
    }
}

static gboolean timer_expired(int timer, GIOCondition condition, gpointer context)
{
    (void)timer, (void)condition, (void)context;
    return G_SOURCE_CONTINUE;
}

/* GLib's own timers count milliseconds, and a frame takes some microseconds. Setting the timer clears its expiry. */
static void server_wait(struct server *server, int64_t until_ns)
{
    if (server->child.supervisor != NULL) {
        if (!child_wait(&server->child, until_ns))
            server->status = EXIT_IO;
        metrics_ports_drive(server->metrics);
        management_ports_drive(server->management);
        if (server->metrics == NULL && !server->options->services.ports[SERVICE_HTTP].wanted &&
            !server->options->services.ports[SERVICE_HTTPS].wanted) /* the supervisor does not see their work */
            server_coast(server);
        return;
    }
    int64_t wait_ns = until_ns - clock_ns(server);
    if (wait_ns > 0)
        timerfd_settime(server->timer, 0, &(struct itimerspec){.it_value.tv_nsec = wait_ns}, NULL);
    g_main_context_iteration(NULL, wait_ns > 0);
}

/* The caller's earlier publishes come first, and the ports show the fault when it gets the answer. */
static int server_answer(void *context, const char *request, GString *ret_line)
{
    struct server *server = context;
    server_turn(server);
    int status = injections_request(&server->injections, request, ret_line);
    ports_follow(server);
    return status;
}

static enum guest_ending server_ending(const struct server *server)
{
    const struct stage *stage = server->stage;
    if (cli_interrupted())
        return server->options->command == NULL ? GUEST_DISMISSED : GUEST_INTERRUPTED;
    if (server->child.ended && server->status == EXIT_HELD)
        return GUEST_EXITED;
    if (server->status != EXIT_HELD || stage->status != SIMULATOR_RUNNING)
        return GUEST_INTERRUPTED;
    if (stage->scenario->guest->input_bytes > SERVED_INPUT_BYTES_MAX || served_of(stage->scenario)->routes_full)
        return GUEST_TOO_LONG;
    return stage->now_ns >= served_of(stage->scenario)->planned_ns ? GUEST_OUTLASTED : GUEST_RUNS;
}

static void server_loop(struct server *server)
{
    struct guest_end *end = &server->stage->scenario->guest->end;
    int64_t due_ns = 0;
    while (end->how == GUEST_RUNS) {
        server_wait(server, due_ns);
        end->how = server_ending(server);
        due_ns = server_turn(server);
    }
    for (int64_t until_ns = clock_ns(server) + LAST_WORDS_NS;
         sockets_finishing(server->sockets) && clock_ns(server) < until_ns; due_ns = server_turn(server))
        server_wait(server, due_ns);
    if (server->options->virtual_run != NULL)
        server->options->virtual_run->process_table = NULL;
    child_dismiss(&server->child);
    sockets_end(server->sockets);
    process_table_end(server->stage->process_table);
    if (server->ledger != NULL)
        work_ledger_end(server->ledger, end->how == GUEST_EXITED || end->how == GUEST_DISMISSED);
    stage_advance(server->stage, server->stage->now_ns);
    end->time_ns = server->stage->now_ns;
    end->status = end->how == GUEST_EXITED ? server->child.status : 0;
    end->behind_ns = server->behind_ns;
}

/* ---- addresses ---- */

/* A client on this machine reaches a wildcard address through loopback. */
static char *host_text(const struct server *server)
{
    const char *address = address_of(server->options);
    if (strchr(address, ':') != NULL)
        return g_strdup_printf("[%s]", g_str_equal(address, "::") ? "::1" : address);
    return g_strdup(g_str_equal(address, "0.0.0.0") ? LOOPBACK : address);
}

/* One for each node, or none. A certificate usually has a name, and no address. */
static char **service_urls(const struct server *server, enum service service, bool printed)
{
    const struct service_row *row = &service_rows[service];
    const struct logins *logins = server->options->logins;
    g_autofree char *host = row->tls && server->options->address == NULL ? g_strdup("localhost") : host_text(server);
    g_autofree char *login = logins_in_url(logins, printed), *path = g_uri_escape_string(logins->hosts[0], NULL, FALSE);
    char **urls = g_new0(char *, NODES_MAX + 1);
    for (guint i = 0; i < server->listeners->len; i++) {
        const struct listener *listener = &g_array_index(server->listeners, struct listener, i);
        if (listener->protocol == row->protocol)
            urls[listener->node] = g_strdup_printf("%s://%s@%s:%u%s%s", row->scheme, login, host, listener->port,
                                                   row->manages ? "" : "/", row->manages ? "" : path);
    }
    return urls;
}

static char **metrics_urls(const struct server *server)
{
    g_autofree char *host = host_text(server);
    char **urls = g_new0(char *, NODES_MAX + 1);
    for (uint32_t node = 0; server->metrics != NULL && node < server->stage->shape->node_count; node++)
        urls[node] = g_strdup_printf("http://%s:%u/metrics", host, metrics_ports_number(server->metrics, node));
    return urls;
}

static void urls_print(const struct server *server, FILE *to)
{
    char **columns[1 + SERVICES] = {service_urls(server, SERVICE_AMQP, true), metrics_urls(server)};
    for (enum service service = SERVICE_AMQP + 1; service < SERVICES; service++)
        columns[1 + service] = service_urls(server, service, true);
    for (uint32_t node = 0; columns[0][node] != NULL; node++) {
        g_autoptr(GString) line = g_string_new(server->stage->shape->actors[node].name);
        for (size_t i = 0; i < G_N_ELEMENTS(columns); i++)
            if (columns[i][node] != NULL)
                g_string_append_printf(line, "  %s", columns[i][node]);
        cli_say(to, "%s\n", line->str);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(columns); i++)
        g_strfreev(columns[i]);
    if (server->certificates.authority != NULL)
        cli_say(to, "ca  %s\n", server->certificates.authority);
    fputs("ready\n", to);
    fflush(to);
}

static char **urls_export(const struct server *server, char **environment)
{
    for (enum service service = 0; service < SERVICES; service++) {
        g_auto(GStrv) urls = service_urls(server, service, false);
        g_autofree char *all = g_strjoinv(",", urls);
        if (urls[0] == NULL)
            continue;
        environment = g_environ_setenv(environment, service_rows[service].first_url, urls[0], TRUE);
        environment = g_environ_setenv(environment, service_rows[service].all_urls, all, TRUE);
    }
    if (server->certificates.authority != NULL)
        environment = g_environ_setenv(environment, "CRASHQ_CA_FILE", server->certificates.authority, TRUE);
    return environment;
}

static int command_start(struct server *server)
{
    g_auto(GStrv) metrics = metrics_urls(server), environment = urls_export(server, g_get_environ());
    g_autofree char *all_metrics = g_strjoinv(",", metrics), *port = g_strdup_printf("%u", server->ports[0].number);
    environment = g_environ_setenv(environment, SERVER_PORT_VARIABLE, port, TRUE);
    environment = g_environ_setenv(environment, WORK_LEDGER_VARIABLE, server->ledger_path, TRUE);
    if (server->metrics != NULL)
        environment = g_environ_setenv(environment, "CRASHQ_METRICS_URLS", all_metrics, TRUE);
    if (server->options->virtual_run != NULL)
        server->options->virtual_run->process_table = server->stage->process_table;
    process_table_use_ledger(server->stage->process_table, server->ledger);
    g_autoptr(GError) error = NULL;
    bool started = child_start(&server->child, server->options, environment, &error);
    server->stage->supervisor = server->child.supervisor;
    if (started)
        return EXIT_HELD;
    if (server->options->virtual_run != NULL)
        server->options->virtual_run->process_table = NULL;
    cli_say(stderr, "crashq: cannot start the command after '--': %s\n", error->message);
    return EXIT_USAGE;
}

/* ---- life ---- */

/* The number 0 is replaced by a free one. False: see errno. */
static bool port_add(struct server *server, enum service service, const char *address, uint16_t node, uint16_t *number)
{
    const struct service_row *row = &service_rows[service];
    if (row->manages)
        return management_ports_add(server->management, address, node, number,
                                    row->tls ? server->certificates.context : NULL);
    struct port *port = &server->ports[server->port_count];
    *port = (struct port){.number = *number,
                          .node = node,
                          .accepted = row->tls ? sockets_accept_tls : sockets_accept,
                          .context = server->sockets};
    bool opened = port_address_read(address, &port->address) && port_open(port);
    server->port_count += opened;
    *number = port->number;
    return opened;
}

static bool port_failed(enum service service, const char *address, uint32_t number)
{
    const char *option = service_rows[service].option;
    g_autofree char *remedy =
        g_strdup_printf("Choose another port with --%s, or free ones with --%s 0", option, option);
    cli_say(stderr, "crashq: cannot listen on port %u of %s: %s. %s\n", number, address, g_strerror(errno),
            errno == EADDRNOTAVAIL ? "Give --listen an address of this machine" : remedy);
    return false;
}

/* Some clients take `localhost` for ::1. It is optional, but they must not find another broker there. */
static bool ports_open(struct server *server, enum service service)
{
    const struct service_options *services = &server->options->services;
    const char *address = address_of(server->options);
    uint16_t nodes = (uint16_t)server->stage->shape->node_count;
    uint16_t numbers[NODES_MAX];
    for (uint16_t node = 0; node < nodes; node++) {
        numbers[node] = (uint16_t)services_port(services, service, node, nodes);
        if (!port_add(server, service, address, node, &numbers[node]))
            return port_failed(service, address, numbers[node]);
        struct listener listener = {service_rows[service].protocol, address, node, numbers[node]};
        g_array_append_val(server->listeners, listener);
    }
    for (uint16_t node = 0; node < nodes && server->options->address == NULL; node++)
        if (!port_add(server, service, "::1", node, &numbers[node]) && errno == EADDRINUSE &&
            services->ports[service].first != 0)
            return port_failed(service, "::1", numbers[node]);
    return true;
}

static void server_catch_up(void *context)
{
    server_turn(context);
}

static bool services_open(struct server *server)
{
    struct management_setup setup = {server->stage, server->sockets, server->listeners, server_catch_up, server};
    server->management = management_ports_new(&setup, server->options->definitions);
    sockets_use_tls(server->sockets, &server->certificates);
    for (enum service service = 0; service < SERVICES; service++)
        if (server->options->services.ports[service].wanted && !ports_open(server, service))
            return false;
    return true;
}

static bool server_open(struct server *server)
{
    const struct server_options *options = server->options;
    server->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    server->sockets = server->timer < 0 ? NULL
                                        : sockets_new(server->stage, options->logins->accounts,
                                                      (const char *const *)options->logins->hosts);
    if (server->sockets == NULL) {
        bool placed = errno == ENOMEM && options->logins->hosts[1] != NULL;
        cli_say(stderr, "crashq: cannot start the cluster: %s%s\n", g_strerror(errno),
                placed ? ", or the scenario has a queue or an exchange both as NAME and as HOST:NAME" : "");
        return false;
    }
    server->timer_watch = g_unix_fd_add(server->timer, G_IO_IN, timer_expired, NULL);
    stage_advance(server->stage, 0);
    if (!services_open(server))
        return false;
    server->control = control_open(server->ports[0].number, server_answer, server);
    if (server->control == NULL)
        return port_failed(SERVICE_AMQP, "the socket for 'crashq fault'", server->ports[0].number);
    g_autoptr(GError) error = NULL;
    if (options->metrics.wanted)
        server->metrics = metrics_ports_open(server->meter, address_of(options), options->metrics.first, &error);
    if (error != NULL)
        cli_say(stderr, "crashq: %s\n", error->message);
    return error == NULL;
}

/* Without a command, only a ledger that the user has named can be known to the clients. */
static bool ledger_open(struct server *server)
{
    const char *variable = g_getenv(WORK_LEDGER_VARIABLE),
               *path = variable != NULL && *variable != '\0' ? variable : NULL;
    if (path == NULL && server->options->command == NULL)
        return true;
    server->ledger = work_ledger_new(server->stage);
    server->ledger_path = work_ledger_open(server->ledger, path);
    if (server->ledger_path == NULL)
        cli_say(stderr, "crashq: cannot open the ledger %s: %s. Set " WORK_LEDGER_VARIABLE " to a regular file\n",
                path != NULL ? path : "in the temporary folder", g_strerror(errno));
    return server->ledger_path != NULL;
}

static void server_close(struct server *server)
{
    g_clear_pointer(&server->metrics, metrics_ports_close);
    g_clear_pointer(&server->management, management_ports_free);
    g_clear_pointer(&server->control, control_close);
    for (uint32_t i = 0; i < server->port_count; i++)
        port_close(&server->ports[i]);
    g_clear_pointer(&server->sockets, sockets_free);
    g_clear_handle_id(&server->timer_watch, g_source_remove);
    if (server->timer >= 0)
        close(server->timer);
    g_clear_pointer(&server->meter, meter_free);
    g_string_free(server->injections.line, TRUE);
    stage_free(server->stage);
    child_finish(&server->child);
    g_clear_pointer(&server->ledger, work_ledger_free);
    certificates_clear(&server->certificates);
    g_array_unref(server->listeners);
}

int server_run(struct scenario *scenario, const struct server_options *options)
{
    g_autofree char *problem = NULL;
    g_autoptr(GPtrArray) bodies = bodies_load(scenario, &problem);
    if (bodies == NULL) {
        cli_say(stderr, "%s: %s\n", scenario->file, problem);
        return EXIT_USAGE;
    }
    struct server server = {.options = options, .stage = stage_new(scenario)};
    server.stage->bodies = bodies;
    server.stage->watcher = options->watcher;
    struct simulator_options listeners = {.seed = options->seed, .sink = server_recorded, .sink_context = &server};
    if (options->metrics.wanted) {
        listeners.applied = meter_applied;
        listeners.applied_context = server.meter = meter_new(server.stage->shape);
        meter_use_clock(server.meter, &server.stage->now_ns, 0);
    }
    server.stage->sim = simulator_new(server.stage->shape, &listeners);
    server.injections = (struct injections){
        .stage = server.stage, .quiet = options->quiet, .line = g_string_new(NULL), .child = &server.child};
    served_of(scenario)->lacks_command = options->command == NULL;
    process_catch_interrupts();
    server.listeners = g_array_new(FALSE, FALSE, sizeof(struct listener));
    int of_tls = services_use_tls(&options->services)
                     ? certificates_init(&server.certificates, &options->services.certificates, address_of(options))
                     : EXIT_HELD;
    if (of_tls != EXIT_HELD)
        server.status = of_tls;
    else if (!server_open(&server) || !ledger_open(&server))
        server.status = EXIT_IO;
    else if (options->command != NULL)
        server.status = command_start(&server);
    else
        urls_print(&server, options->json ? stderr : stdout);
    server.began_us = g_get_monotonic_time();
    if (server.status == EXIT_HELD)
        server_loop(&server);
    server_close(&server);
    return server.status;
}
