/* Emulates the TCP timers of a traced program in virtual time. The kernel's own run in real time, so the tracer
 * makes those that delay bytes needless, and acts for those that end a connection:
 *
 *   Nagle, pacing           are turned off
 *   delayed ACKs            are sent before each turn of the program, and a write returns only when its bytes have left
 *   retransmission of SYN   the tracer connects the socket again, at the times of Linux 6.5
 *   TIME_WAIT               keeps no port from a server
 *   keepalive, timeouts     the caller or a wire says that the peer is silent, and the tracer aborts the connection
 *
 * A server outside the tree answers in real time, so the clock has the real pace while a connection to it is open. The
 * tracer keeps no copy of a socket, because that would keep the connection open. */
#include <errno.h>
#include <fcntl.h>
#include <linux/tcp.h>
#include <string.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/network/links.h"

#define STATE_ESTABLISHED 1
#define STATE_SYN_SENT 2
#define SYN_LINEAR_TIMEOUTS 4                    /* net.ipv4.tcp_syn_linear_timeouts */
#define UNACKNOWLEDGED_NS (924600 * NS_PER_MS)   /* with the default of net.ipv4.tcp_retries2 */
#define HANDSHAKE_MS 2                           /* a busy kernel can postpone a packet on loopback */
#define SWEEP_NS NS_PER_S                        /* between two looks at the quiet connections of hosts */
#define FLUSH_US (250 * G_TIME_SPAN_MILLISECOND) /* more than the longest delay of an ACK */

struct connection {
    ino_t inode;
    dev_t device;
    struct holder holder; /* its last user */
    bool outside;
    uint32_t host;        /* whose address it has, or HOST_ANY. The kernel delays no ACK there */
    struct wire_end *end; /* NULL: it is no wire, or not yet */
    int64_t due_ns;       /* of its next timer; 0: unknown */
    int error;            /* the result of the next call, in place of the kernel's ECONNRESET */
    union address to;     /* of connect() */
    socklen_t to_bytes;
    int64_t began_ns, retry_ns; /* of a handshake; NS_NEVER: none is pending */
    int retries;
    bool crosses, answered; /* it calls another host; the answer arrives at `retry_ns` */
    enum tcp_peer peer;     /* at the last look */
    int probes;             /* of keepalive, without an answer */
    uint64_t received;
    int64_t heard_ns, unacknowledged_ns; /* NS_NEVER: all bytes are acknowledged */
};

struct connections {
    GArray *open;
    int64_t swept_ns;
    GHashTable *inside;            /* names of addresses */
    uint8_t peers[UINT16_MAX + 1]; /* enum tcp_peer, by the program's port */
};

struct connections *connections_new(void)
{
    struct connections *connections = g_new0(struct connections, 1);
    connections->open = g_array_new(FALSE, FALSE, sizeof(struct connection));
    connections->inside = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    return connections;
}

void connections_set_peer(struct connections *connections, uint16_t port, enum tcp_peer peer)
{
    connections->peers[port] = (uint8_t)peer;
}

/* ---- sockets ---- */

void delays_remove(int socket)
{
    option_set(socket, IPPROTO_TCP, TCP_NODELAY, 1);
    setsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, ISOLATION_CONGESTION, strlen(ISOLATION_CONGESTION));
}

bool handshake_has_ended(int socket)
{
    return TEMP_FAILURE_RETRY(poll(&(struct pollfd){.fd = socket, .events = POLLOUT}, 1, HANDSHAKE_MS)) > 0;
}

/* False: it is no TCP socket. */
static bool tcp_read(int socket, struct tcp_info *ret_info)
{
    *ret_info = (struct tcp_info){0};
    return getsockopt(socket, IPPROTO_TCP, TCP_INFO, ret_info, &(socklen_t){sizeof *ret_info}) == 0;
}

static uint16_t port_of(int socket)
{
    union address own = socket_address(socket);
    return address_port(&own);
}

int64_t socket_deadline_ns(const struct tree *tree, int copy, int option)
{
    struct timeval span = {0};
    getsockopt(copy, SOL_SOCKET, option, &span, &(socklen_t){sizeof span});
    if ((span.tv_sec == 0 && span.tv_usec == 0) || span.tv_sec > INT32_MAX)
        return NS_NEVER;
    return tree->now_ns + span.tv_sec * NS_PER_S + span.tv_usec * NS_PER_US;
}

/* Only the congestion window needs an ACK. Bytes for which the receiver has no room leave when it reads. */
void connection_flush(int copy)
{
    struct tcp_info info;
    gint64 until_us = g_get_monotonic_time() + FLUSH_US;
    while (tcp_read(copy, &info) && info.tcpi_state == STATE_ESTABLISHED && info.tcpi_notsent_bytes > 0 &&
           info.tcpi_unacked >= info.tcpi_snd_cwnd && g_get_monotonic_time() < until_us)
        g_usleep(G_TIME_SPAN_MILLISECOND / 2);
}

/* ---- inside and outside ---- */

void connections_admit(struct connections *connections, int socket)
{
    union address own = socket_address(socket);
    if (own.any.sa_family != AF_UNSPEC)
        g_hash_table_add(connections->inside, address_name(&own));
}

static bool address_is_outside(struct tree *tree, const struct thread *thread, const union address *address)
{
    if (tree->options->isolation->own_network)
        return false;
    g_autofree char *name = address_name(address);
    if (g_hash_table_contains(tree->connections->inside, name))
        return false;
    tree_limit(tree, LIMIT_OUTSIDE, thread, "uses a server outside the command, at %s", name);
    return true;
}

/* The file of a Unix socket, as a process sees it. NULL: there is none. */
static char *socket_file_name(pid_t id, const union address *address)
{
    const char *name = address->local.sun_path;
    g_autofree char *path = g_strdup_printf("/proc/%d/%s/%.108s", id, *name == '/' ? "root" : "cwd", name);
    struct stat file;
    if (address->any.sa_family != AF_UNIX || stat(path, &file) != 0 || !S_ISSOCK(file.st_mode))
        return NULL;
    return g_strdup_printf("file %ju of %ju", (uintmax_t)file.st_ino, (uintmax_t)file.st_dev);
}

bool socket_file_is_outside(const struct tree *tree, const struct thread *thread, const union address *address)
{
    g_autofree char *name = socket_file_name(thread->id, address);
    return name != NULL && !g_hash_table_contains(tree->connections->inside, name);
}

static void bind_returned(struct tree *tree, struct thread *thread, long result)
{
    union address own = socket_address(thread->wait.files[0].fd);
    char *name = result == 0 ? socket_file_name(thread->id, &own) : NULL;
    if (name != NULL)
        g_hash_table_add(tree->connections->inside, name);
}

/* The address in the arguments of bind() or connect(). False: the kernel will refuse it. */
static bool address_read(const struct thread *thread, union address *ret_address)
{
    socklen_t bytes = (socklen_t)thread->call.argument[2];
    *ret_address = (union address){.bytes = {0}};
    return bytes < sizeof *ret_address && memory_read(thread->id, thread->call.argument[1], ret_address, bytes);
}

/* Translates the address of bind() or connect() for the thread's host. False: no host has that address. */
static bool address_is_hosted(const struct tree *tree, const struct thread *thread, int copy, union address *address)
{
    return tree->links != NULL && (socklen_t)thread->call.argument[2] >= address_bytes(address) &&
           address->any.sa_family == option_get(copy, SOL_SOCKET, SO_DOMAIN) &&
           links_translate(thread->host, copy, address);
}

/* The state TIME_WAIT lasts a minute of real time, and would keep the port from a program that starts again. */
enum step call_bind(struct tree *tree, struct thread *thread)
{
    union address wanted;
    int copy = address_read(thread, &wanted) ? descriptor_copy(thread->process, thread->call.argument[0], NULL) : -1;
    if (copy < 0)
        return STEP_FREE;
    if (option_get(copy, SOL_SOCKET, SO_PROTOCOL) == IPPROTO_TCP && address_port(&wanted) != 0)
        option_set(copy, SOL_SOCKET, SO_REUSEADDR, 1);
    if (address_is_hosted(tree, thread, copy, &wanted)) {
        int error = links_bind(tree->links, thread->host, copy, wanted);
        close(copy);
        return call_answer(thread, -error, STEP_FREE);
    }
    wait_add_file(&thread->wait, copy, 0);
    thread->wait.returned = bind_returned;
    return STEP_FREE;
}

static void listen_returned(struct tree *tree, struct thread *thread, long result)
{
    int copy = result == 0 ? descriptor_copy(thread->process, thread->call.argument[0], NULL) : -1;
    if (copy < 0)
        return;
    connections_admit(tree->connections, copy);
    delays_remove(copy);
    close(copy);
}

enum step call_listen(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = listen_returned;
    return STEP_WORKS;
}

/* ---- the list ---- */

static void end_hold(struct connection *connection, struct wire_end *end)
{
    if (connection->end != NULL)
        connection->end->held = false;
    connection->end = end == NULL || end->held ? NULL : end;
    if (connection->end != NULL)
        end->held = true;
}

/* Of the socket in the thread's first argument. The pointer is valid until the list changes. */
static struct connection *connection_need(struct tree *tree, const struct thread *thread, int copy)
{
    GArray *open = tree->connections->open;
    struct stat status = {0};
    fstat(copy, &status);
    guint at = 0;
    while (at < open->len && g_array_index(open, struct connection, at).inode != status.st_ino)
        at++;
    if (at == open->len) {
        union address own = socket_address(copy);
        bool hosted = tree->links != NULL && (thread->host != HOST_HUB || links_include(&own));
        struct connection added = {.inode = status.st_ino,
                                   .device = status.st_dev,
                                   .host = hosted ? thread->host : HOST_ANY,
                                   .retry_ns = NS_NEVER,
                                   .heard_ns = tree->now_ns,
                                   .unacknowledged_ns = NS_NEVER};
        if (hosted)
            end_hold(&added, links_find(tree->links, copy));
        g_array_append_val(open, added);
    }
    struct connection *connection = &g_array_index(open, struct connection, at);
    connection->holder = (struct holder){thread->process, (int)thread->call.argument[0]};
    return connection;
}

void connections_forget(struct tree *tree, const struct process *process)
{
    GArray *open = tree->connections->open;
    for (guint i = 0; i < open->len; i++)
        if (g_array_index(open, struct connection, i).holder.process == process)
            g_array_index(open, struct connection, i).holder.process = NULL;
}

/* The program may have moved the socket with dup() or fork(). The search for it is slow, and only needed for state
 * that the next use of the socket would not restore. -1: it is closed. */
static int connection_copy(const struct tree *tree, struct connection *connection)
{
    struct holder *holder = &connection->holder;
    struct stat status = {0};
    int copy = holder->process == NULL ? -1 : descriptor_copy(holder->process, (uint64_t)holder->descriptor, &status);
    if (S_ISSOCK(status.st_mode) && status.st_ino == connection->inode)
        return copy;
    if (copy >= 0)
        close(copy);
    bool restorable = connection->host == HOST_ANY ? connection->to_bytes == 0 : connection->retry_ns == NS_NEVER;
    if (restorable && !connection->outside)
        return -1;
    *holder =
        descriptor_find(tree, &(struct stat){.st_dev = connection->device, .st_ino = connection->inode}, NULL, NULL);
    return holder->process == NULL ? -1 : descriptor_copy(holder->process, (uint64_t)holder->descriptor, NULL);
}

static int error_take(struct connection *connection, int copy)
{
    int error = connection->error;
    if (error != 0)
        option_get(copy, SOL_SOCKET, SO_ERROR);
    connection->error = 0;
    return error;
}

/* The address of a datagram is not examined: in a shared network, it is mostly that of a name server. */
int connection_use(struct tree *tree, const struct thread *thread, int copy, bool writes)
{
    int protocol = option_get(copy, SOL_SOCKET, SO_PROTOCOL);
    bool leaves = writes && protocol == IPPROTO_UDP && !tree->options->isolation->own_network;
    if (protocol != IPPROTO_TCP && !leaves)
        return 0;
    struct connection *connection = connection_need(tree, thread, copy);
    if (leaves)
        tree_limit(tree, LIMIT_OUTSIDE, thread, "sends datagrams in the network of this machine");
    connection->outside |= leaves;
    if (writes && connection->peer != PEER_ANSWERS && connection->end == NULL)
        connection->unacknowledged_ns = MIN(connection->unacknowledged_ns, tree->now_ns);
    return error_take(connection, copy);
}

static void connection_abort(const struct tree *tree, struct connection *connection, int copy, int error)
{
    socket_disconnect(copy);
    shutdown(copy, SHUT_RDWR);
    connection->error = error;
    shortcuts_forget_file(tree, connection->device, connection->inode);
    connection->retry_ns = connection->unacknowledged_ns = NS_NEVER;
}

/* ---- the handshake ---- */

/* Returns the errno of a connect() that does not wait. */
static int syn_send(const struct connection *connection, int copy)
{
    union address to = connection->crosses ? links_void(connection->to.any.sa_family) : connection->to;
    return socket_dial(copy, &to, connection->to_bytes);
}

/* Returns whether the kernel has answered. If not, the socket drops the answers to the kernel's own retransmissions.
 * Where that is impossible, the caller cannot silence its ports either, and reports it. */
static bool answer_await(int copy)
{
    if (handshake_has_ended(copy))
        return true;
    silence_begin(copy);
    bool answered = poll(&(struct pollfd){.fd = copy, .events = POLLOUT}, 1, 0) > 0;
    if (answered)
        silence_end(copy);
    return answered;
}

/* Ends the handshake, or sets the timer of its retransmission. */
static void answer_take(struct tree *tree, struct connection *connection, int copy, bool lost)
{
    uint32_t part = connection->holder.process != NULL ? connection->holder.process->part : 0;
    bool ended = !lost && (connection->crosses ? links_open(tree, connection->host, part, copy, &connection->to)
                                               : answer_await(copy));
    int64_t wait_ns = MIN(NS_PER_S << CLAMP(connection->retries - SYN_LINEAR_TIMEOUTS, 0, 7), 120 * NS_PER_S);
    connection->answered = false;
    connection->heard_ns = tree->now_ns;
    connection->retry_ns = ended ? NS_NEVER : tree->now_ns + wait_ns;
    if (ended && connection->crosses)
        end_hold(connection, links_find(tree->links, copy));
}

static void syn_await(struct tree *tree, struct connection *connection, int copy)
{
    int64_t trip_ns =
        connection->crosses ? links_round_trip_ns(tree->links, connection->host, links_host_at(&connection->to)) : 0;
    tree->connections->peers[port_of(copy)] = PEER_ANSWERS;
    connection->answered = trip_ns != 0 && trip_ns != NS_NEVER;
    if (connection->answered)
        connection->retry_ns = tree->now_ns + trip_ns;
    else
        answer_take(tree, connection, copy, trip_ns == NS_NEVER);
}

static int64_t handshake_advance(struct tree *tree, struct connection *connection, int copy)
{
    int64_t patience_ns = option_get(copy, IPPROTO_TCP, TCP_USER_TIMEOUT) * NS_PER_MS;
    int64_t end_ns = patience_ns > 0 ? connection->began_ns + patience_ns : NS_NEVER;
    if (tree->now_ns < MIN(connection->retry_ns, end_ns))
        return MIN(connection->retry_ns, end_ns);
    int count = option_get(copy, IPPROTO_TCP, TCP_SYNCNT); /* it also limits the time, as if each wait doubled */
    bool has_time = patience_ns > 0 || tree->now_ns - connection->began_ns < ((2 << MIN(count, 20)) - 1) * NS_PER_S;
    if (tree->now_ns < end_ns && connection->answered) {
        answer_take(tree, connection, copy, false);
    } else if (tree->now_ns < end_ns && has_time && connection->retries++ < count + SYN_LINEAR_TIMEOUTS) {
        socket_disconnect(copy);
        silence_end(copy);
        syn_send(connection, copy);
        syn_await(tree, connection, copy);
    } else {
        connection_abort(tree, connection, copy, ETIMEDOUT);
        silence_end(copy);
    }
    return connection->retry_ns == NS_NEVER ? tree->now_ns : MIN(connection->retry_ns, end_ns);
}

/* The kernel completes the call, and gives the result of the handshake. */
static void connect_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    int error = wake == WAKE_EXPIRED ? EINPROGRESS : connection_use(tree, thread, thread->wait.files[0].fd, false);
    if (error != 0)
        machine_call_answer(thread->id, -error);
}

static void local_connect_returned(struct tree *tree, struct thread *thread, long result)
{
    int copy = thread->wait.files[0].fd;
    union address server = socket_peer(copy);
    if (result == 0 && server.any.sa_family != AF_UNSPEC && address_is_outside(tree, thread, &server))
        connection_need(tree, thread, copy)->outside = true;
}

static enum step tcp_connect(struct tree *tree, struct thread *thread, int copy, union address *to)
{
    struct connection *connection = connection_need(tree, thread, copy);
    int error = error_take(connection, copy);
    bool hosted = address_is_hosted(tree, thread, copy, to);
    if (hosted) {
        traffic_forward(tree, thread->host, to);
        links_bind_source(tree->links, thread->host, copy, to);
    }
    connection->host = hosted ? thread->host : HOST_ANY;
    connection->crosses = hosted && links_host_at(to) != HOST_ANY && links_host_at(to) != thread->host;
    connection->due_ns = 0;
    connection->to = *to;
    connection->to_bytes = (socklen_t)thread->call.argument[2];
    delays_remove(copy);
    error = error != 0 ? error : syn_send(connection, copy);
    if (error == EINPROGRESS || error == ENETUNREACH)
        traffic_dialled(tree, thread, copy, to);
    if (error == EINPROGRESS) {
        struct pollfd refusal = {.fd = copy};
        connection->began_ns = tree->now_ns;
        connection->retries = 0;
        connection->outside = poll(&refusal, 1, 0) == 0 && address_is_outside(tree, thread, to);
        if (!connection->outside)
            syn_await(tree, connection, copy);
    }
    if ((error != EINPROGRESS && error != EALREADY) || (fcntl(copy, F_GETFL) & O_NONBLOCK) != 0)
        return call_answer(thread, -error, STEP_WORKS);
    thread->wait.until_ns = socket_deadline_ns(tree, copy, SO_SNDTIMEO);
    thread->wait.release = connect_release;
    return STEP_PARKS;
}

enum step call_connect(struct tree *tree, struct thread *thread)
{
    union address to;
    int copy = address_read(thread, &to) ? descriptor_copy(thread->process, thread->call.argument[0], NULL) : -1;
    if (copy < 0)
        return STEP_WORKS;
    enum step step = STEP_WORKS;
    bool is_local = to.any.sa_family == AF_UNIX && option_get(copy, SOL_SOCKET, SO_TYPE) != SOCK_DGRAM;
    if (to.any.sa_family == AF_UNIX && tree->options->isolation->own_network &&
        socket_file_is_outside(tree, thread, &to))
        step = call_answer(thread, -ECONNREFUSED, STEP_WORKS);
    else if (is_local)
        thread->wait.returned = local_connect_returned;
    else if (to.any.sa_family != AF_UNSPEC && option_get(copy, SOL_SOCKET, SO_PROTOCOL) == IPPROTO_TCP)
        step = tcp_connect(tree, thread, copy, &to);
    if (step == STEP_PARKS || thread->wait.returned != NULL)
        wait_add_file(&thread->wait, copy, POLLOUT);
    else
        close(copy);
    return step;
}

/* ---- options ---- */

enum step call_getsockopt(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    bool asks = (int)argument[1] == SOL_SOCKET && (int)argument[2] == SO_ERROR;
    int copy = asks ? descriptor_copy(thread->process, argument[0], NULL) : -1;
    if (copy < 0)
        return STEP_WORKS;
    int error = connection_use(tree, thread, copy, false);
    close(copy);
    bool answered = error != 0 && memory_write(thread->id, argument[3], &error, sizeof error) &&
                    memory_write(thread->id, argument[4], &(socklen_t){sizeof error}, sizeof(socklen_t));
    return answered ? call_answer(thread, 0, STEP_WORKS) : STEP_WORKS;
}

enum step call_setsockopt(struct tree *tree, struct thread *thread)
{
    int level = (int)thread->call.argument[1], name = (int)thread->call.argument[2];
    if (level == SOL_SOCKET && name == SO_LINGER)
        return call_set_linger(tree, thread);
    bool times = level == IPPROTO_TCP || (level == SOL_SOCKET && name == SO_KEEPALIVE);
    int copy = times && tree->links != NULL ? descriptor_copy(thread->process, thread->call.argument[0], NULL) : -1;
    if (copy >= 0 && socket_peer(copy).any.sa_family != AF_UNSPEC)
        connection_need(tree, thread, copy)->due_ns = 0;
    if (copy >= 0)
        close(copy);
    bool delays = level == IPPROTO_TCP && (name == TCP_NODELAY || name == TCP_CORK);
    return delays ? call_answer(thread, 0, STEP_WORKS) : STEP_WORKS;
}

/* ---- silence ---- */

/* Follows tcp_keepalive_timer() of Linux. Each probe before the silence got its answer. */
static int64_t keepalive_advance(const struct tree *tree, struct connection *connection, int copy, enum tcp_peer peer,
                                 int64_t patience_ns)
{
    int64_t idle_ns = MAX(option_get(copy, IPPROTO_TCP, TCP_KEEPIDLE), 1) * NS_PER_S;
    int64_t interval_ns = MAX(option_get(copy, IPPROTO_TCP, TCP_KEEPINTVL), 1) * NS_PER_S;
    if (connection->peer == PEER_ANSWERS)
        connection->heard_ns += (tree->now_ns - connection->heard_ns) / idle_ns * idle_ns;
    for (;; connection->probes++) {
        int64_t probe_ns = connection->heard_ns + idle_ns + connection->probes * interval_ns;
        if (probe_ns > tree->now_ns)
            return probe_ns;
        bool expired = patience_ns > 0 ? connection->probes > 0 && probe_ns - connection->heard_ns >= patience_ns
                                       : connection->probes >= option_get(copy, IPPROTO_TCP, TCP_KEEPCNT);
        if (expired || peer == PEER_RESETS) {
            connection_abort(tree, connection, copy, expired ? ETIMEDOUT : ECONNRESET);
            return tree->now_ns;
        }
    }
}

static int64_t silence_advance(const struct tree *tree, struct connection *connection, int copy, enum tcp_peer peer)
{
    int64_t patience_ns = option_get(copy, IPPROTO_TCP, TCP_USER_TIMEOUT) * NS_PER_MS;
    if (connection->unacknowledged_ns == NS_NEVER)
        return option_get(copy, SOL_SOCKET, SO_KEEPALIVE) ? keepalive_advance(tree, connection, copy, peer, patience_ns)
                                                          : NS_NEVER;
    int64_t end_ns = connection->unacknowledged_ns + (patience_ns > 0 ? patience_ns : UNACKNOWLEDGED_NS);
    if (end_ns > tree->now_ns)
        return end_ns;
    if (connection->end != NULL) /* unlike keepalive, this timeout sends no reset */
        wire_end_forget(connection->end, false, tree->now_ns);
    connection_abort(tree, connection, copy, ETIMEDOUT);
    return tree->now_ns;
}

static enum tcp_peer peer_of(const struct tree *tree, const struct connection *connection, int copy)
{
    if (connection->host != HOST_ANY)
        return connection->end == NULL ? PEER_ANSWERS : wire_end_peer(connection->end);
    return connection->to_bytes == 0 ? PEER_ANSWERS : tree->connections->peers[port_of(copy)];
}

/* Notes when the peer was last heard, and since when it owes an acknowledgement. */
static void hearing_renew(const struct tree *tree, struct connection *connection, int copy, uint64_t received,
                          enum tcp_peer peer)
{
    struct wire_end *end = connection->end;
    bool returned = connection->peer != PEER_ANSWERS && peer == PEER_ANSWERS;
    bool heard = end != NULL ? end->heard_ns > connection->heard_ns : received != connection->received;
    if (heard && connection->host == HOST_ANY)
        option_set(copy, IPPROTO_TCP, TCP_QUICKACK, 1);
    if (heard || returned) {
        connection->received = received;
        connection->heard_ns = end != NULL && !returned ? end->heard_ns : tree->now_ns;
        connection->unacknowledged_ns = NS_NEVER;
        connection->probes = 0;
    }
    if (end != NULL) {
        end->has_user_timeout = option_get(copy, IPPROTO_TCP, TCP_USER_TIMEOUT) > 0;
        connection->unacknowledged_ns = wire_end_waits_since_ns(end);
    }
}

static int64_t connection_advance(struct tree *tree, struct connection *connection, int copy)
{
    struct tcp_info info;
    tree->report.paced |= connection->outside;
    if (connection->outside || !tcp_read(copy, &info))
        return NS_NEVER;
    if (info.tcpi_state == STATE_SYN_SENT && connection->retry_ns != NS_NEVER)
        return handshake_advance(tree, connection, copy);
    enum tcp_peer peer = peer_of(tree, connection, copy);
    hearing_renew(tree, connection, copy, info.tcpi_bytes_received, peer);
    bool waits = peer != PEER_ANSWERS || connection->unacknowledged_ns != NS_NEVER;
    bool open = info.tcpi_state == STATE_ESTABLISHED || (connection->end != NULL && connection->end->socket >= 0);
    int64_t due_ns = waits && open ? silence_advance(tree, connection, copy, peer) : NS_NEVER;
    connection->peer = peer;
    return due_ns;
}

/* A look takes several system calls. */
static bool connection_needs_look(const struct tree *tree, const struct connection *connection)
{
    const struct wire_end *end = connection->end;
    return connection->host == HOST_ANY || connection->due_ns <= tree->now_ns ||
           (end != NULL &&
            (wire_end_peer(end) != connection->peer || wire_end_waits_since_ns(end) != connection->unacknowledged_ns));
}

int64_t connections_advance(struct tree *tree)
{
    GArray *open = tree->connections->open;
    int64_t next_ns = links_advance(tree);
    bool sweeps = tree->now_ns >= tree->connections->swept_ns + SWEEP_NS;
    if (sweeps)
        tree->connections->swept_ns = tree->now_ns;
    for (guint i = 0; i < open->len;) {
        struct connection *connection = &g_array_index(open, struct connection, i);
        if (sweeps || connection_needs_look(tree, connection)) {
            int copy = connection_copy(tree, connection);
            tree->changes++;
            if (copy < 0) {
                end_hold(connection, NULL);
                shortcuts_forget_file(tree, connection->device, connection->inode);
                g_array_remove_index(open, i);
                continue;
            }
            connection->due_ns = connection_advance(tree, connection, copy);
            close(copy);
        }
        next_ns = MIN(next_ns, connection->due_ns);
        i++;
    }
    return next_ns;
}
