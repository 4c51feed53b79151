/* Emulates the network between simulated machines (hosts) on one loopback device. The tracer relays each TCP
 * connection between two hosts (a wire). A lane is one direction between two hosts, with its delay and loss. */
#include "real/supervisor/network/links.h"

#include <errno.h>
#include <linux/filter.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/host_requests.h"

#define SUBNET_BITS 24
#define SIX_PREFIX 0xfd77 /* of the address that stands for ::1 on a host */
#define SIX_PREFIX_BITS 64
#define PORT_FIRST 32768 /* net.ipv4.ip_local_port_range */
#define PORT_COUNT 28232
#define EVENTS_MAX 64
#define DELAY_MAX_NS (1000000 * NS_PER_S) /* so that no timer overflows */

/* On a cut link, a new socket of Linux takes 69 to 88 KB. Here, the program's buffer, the tracer's and the first window
 * add up to that. A receiver that only does not read admits about a megabyte, because the sender's buffer grows. */
#define PROGRAM_SEND_BYTES "4096 46080 46080"
#define PROGRAM_RECEIVE_BYTES "4096 131072 131072"
#define END_RECEIVE_BYTES 16384 /* the kernel doubles both */
#define END_SEND_BYTES 212992   /* the default of net.core.wmem_max */

enum { PORT_OF_WIRES = 61001, PORT_OF_VOID, PORT_OF_REFUSALS }; /* at the tracer's address */

struct links {
    struct lane lanes[HOST_HUB + 1][HOST_HUB + 1];
    uint32_t ports[HOST_HUB + 1]; /* how many each host has tried */
    GPtrArray *wires;             /* the oldest first */
    int listener, poller;
    uint64_t polled_changes; /* those of the tree at the last look at the poller */
};

/* ---- addresses ---- */

/* A host takes 127.0.0.1 for itself, so the hub calls it from the address after the last host's. */
static uint32_t source_number(uint32_t host)
{
    return host_address(0) + host;
}

static union address tracer_address(sa_family_t family, uint16_t port)
{
    return address_make(family, source_number(HOST_HUB + 1), port);
}

union address links_void(sa_family_t family)
{
    return tracer_address(family, PORT_OF_VOID);
}

static struct in6_addr six_address(uint32_t host)
{
    return (struct in6_addr){.s6_addr32 = {htonl((uint32_t)SIX_PREFIX << 16), 0, 0, htonl(host + 1)}};
}

bool links_include(const union address *address)
{
    return (address_number(address) & IN_CLASSC_NET) == (host_address(0) & IN_CLASSC_NET);
}

uint32_t links_host_at(const union address *address)
{
    uint32_t host = host_at(address_number(address));
    return host == HOST_HUB ? HOST_ANY : host;
}

bool links_translate(uint32_t host, int copy, union address *address)
{
    sa_family_t family = address->any.sa_family;
    uint32_t number = address_number(address);
    struct in6_addr *six = &address->six.sin6_addr;
    bool any_six = family == AF_INET6 && IN6_IS_ADDR_UNSPECIFIED(six);
    if (host == HOST_HUB)
        return links_host_at(address) != HOST_ANY;
    if (number == INADDR_ANY || number == INADDR_LOOPBACK ||
        (any_six && !option_get(copy, IPPROTO_IPV6, IPV6_V6ONLY))) {
        *address = address_make(family, host_address(host), address_port(address));
    } else if (any_six || (family == AF_INET6 && IN6_IS_ADDR_LOOPBACK(six))) {
        option_set(copy, IPPROTO_IP, IP_FREEBIND, 1);
        *six = six_address(host);
        return true;
    }
    return links_host_at(address) != HOST_ANY;
}

/* The kernel would draw the port, and programs put ports into names and hash tables. */
int links_bind(struct links *links, uint32_t host, int copy, union address address)
{
    bool chooses = address_port(&address) == 0;
    int error = EADDRINUSE;
    for (int tries = chooses ? PORT_COUNT : 1; tries > 0 && error == EADDRINUSE; tries--) {
        if (chooses)
            address.four.sin_port = htons((uint16_t)(PORT_FIRST + links->ports[host]++ % PORT_COUNT));
        error = bind(copy, &address.any, address_bytes(&address)) == 0 ? 0 : errno;
    }
    return error;
}

void links_bind_source(struct links *links, uint32_t host, int copy, const union address *to)
{
    union address own = socket_address(copy);
    if (address_port(&own) != 0)
        return;
    own = address_make(to->any.sa_family, source_number(host), 0);
    if (address_number(to) == INADDR_NONE)
        own.six.sin6_addr = six_address(host);
    links_bind(links, host, copy, own);
}

/* ---- wires ---- */

static int end_socket_new(void)
{
    int end = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    option_set(end, SOL_SOCKET, SO_REUSEADDR, 1);
    option_set(end, SOL_SOCKET, SO_RCVBUF, END_RECEIVE_BYTES);
    option_set(end, SOL_SOCKET, SO_SNDBUF, END_SEND_BYTES);
    delays_remove(end);
    return end;
}

int64_t links_round_trip_ns(struct links *links, uint32_t from, uint32_t to)
{
    struct lane *forth = &links->lanes[from][to], *back = &links->lanes[to][from];
    return lane_passes(forth) && lane_passes(back) ? ns_later(forth->delay_ns, back->delay_ns) : NS_NEVER;
}

/* Connects a new end to the server, from the address of the caller. Returns an errno, or 0. */
static int server_call(int end, int caller, const union address *own, const union address *to)
{
    union address source = address_make(AF_INET, address_number(own), address_port(own));
    union address server = address_make(AF_INET, address_number(to), address_port(to));
    option_set(caller, SOL_SOCKET, SO_REUSEADDR, 1);
    if (bind(end, &source.any, sizeof source.four) != 0 ||
        (connect(end, &server.any, sizeof server.four) != 0 && errno != EINPROGRESS))
        return errno;
    return handshake_has_ended(end) ? option_get(end, SOL_SOCKET, SO_ERROR) : ETIMEDOUT;
}

static void wire_add(struct tree *tree, const struct wire_end ends[2])
{
    struct wire *wire = wire_new(ends, tree->now_ns);
    for (int i = 0; i < 2; i++)
        epoll_ctl(tree->links->poller, EPOLL_CTL_ADD, ends[i].socket,
                  &(struct epoll_event){EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, {.ptr = &wire->ends[i]}});
    g_ptr_array_add(tree->links->wires, wire);
}

/* A server whose backlog is full drops the SYN. */
bool links_open(struct tree *tree, uint32_t from, uint32_t part, int copy, const union address *to)
{
    struct links *links = tree->links;
    uint32_t host = links_host_at(to);
    struct wire_end ends[2] = {
        {.lane = &links->lanes[from][host], .host = from, .part = part, .address = socket_address(copy)},
        {.lane = &links->lanes[host][from], .host = host, .address = *to}};
    if (ends[0].lane->unpowered)
        return false;
    ends[1].socket = end_socket_new();
    int error = server_call(ends[1].socket, copy, &ends[0].address, to);
    if (error == 0 || error == ECONNREFUSED) {
        union address tracer = tracer_address(to->any.sa_family, error == 0 ? PORT_OF_WIRES : PORT_OF_REFUSALS);
        socket_disconnect(copy);
        socket_dial(copy, &tracer, address_bytes(&tracer));
    }
    bool opened = error == 0 && handshake_has_ended(copy) &&
                  (ends[0].socket = accept4(links->listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC)) >= 0;
    if (opened)
        wire_add(tree, ends);
    else
        close(ends[1].socket);
    if (opened || error == ECONNREFUSED)
        traffic_answered(tree, ends, opened);
    return opened || error == ECONNREFUSED;
}

static bool addresses_agree(const union address *one, const union address *other)
{
    return address_number(one) == address_number(other) && address_port(one) == address_port(other);
}

struct wire_end *links_find(const struct links *links, int copy)
{
    union address own = socket_address(copy), peer = socket_peer(copy), tracer = tracer_address(AF_INET, PORT_OF_WIRES);
    bool calls = addresses_agree(&peer, &tracer);
    for (guint i = links->wires->len; i-- > 0;) {
        struct wire_end *end = &((struct wire *)links->wires->pdata[i])->ends[calls ? 0 : 1];
        if (addresses_agree(&end->address, &own) && (calls || addresses_agree(&end->peer->address, &peer)))
            return end;
    }
    return NULL;
}

uint32_t links_count_silenced(const struct links *links)
{
    uint32_t count = 0;
    for (guint i = 0; links != NULL && i < links->wires->len; i++) {
        const struct wire *wire = links->wires->pdata[i];
        count += !wire->has_ended && wire->ends[1].mute_ns == NS_NEVER;
    }
    return count;
}

/* A caller must not see that it is connected to the tracer. */
enum step call_getpeername(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    int copy = tree->links == NULL ? -1 : descriptor_copy(thread->process, argument[0], NULL);
    if (copy < 0)
        return STEP_FREE;
    const struct wire_end *end = links_find(tree->links, copy);
    close(copy);
    int room = 0;
    if (end == NULL || end != end->wire->ends || !memory_read(thread->id, argument[2], &room, sizeof room) || room < 0)
        return STEP_FREE;
    socklen_t bytes = address_bytes(&end->peer->address);
    bool written = memory_write(thread->id, argument[1], &end->peer->address, MIN(bytes, (socklen_t)room)) &&
                   memory_write(thread->id, argument[2], &bytes, sizeof bytes);
    return call_answer(thread, written ? 0 : -EFAULT, STEP_FREE);
}

/* The order of the wires decides, and not that of the kernel's events. */
int64_t links_advance(struct tree *tree)
{
    struct links *links = tree->links;
    struct epoll_event events[EVENTS_MAX];
    int64_t next_ns = NS_NEVER;
    if (links == NULL)
        return next_ns;
    bool has_events = links->polled_changes != tree->changes;
    links->polled_changes = tree->changes;
    for (int count = EVENTS_MAX; has_events && count == EVENTS_MAX;) {
        count = (int)TEMP_FAILURE_RETRY(epoll_wait(links->poller, events, EVENTS_MAX, 0));
        for (int i = 0; i < count; i++)
            ((struct wire_end *)events[i].data.ptr)->events |= events[i].events;
    }
    for (guint i = 0; i < links->wires->len;) {
        struct wire *wire = links->wires->pdata[i];
        int64_t due_ns = wire_advance(wire, tree->now_ns);
        next_ns = MIN(next_ns, due_ns);
        tree->changes += due_ns <= tree->now_ns || wire_is_over(wire);
        traffic_follow(tree, wire);
        lingering_follow(tree, &wire->ends[0]);
        lingering_follow(tree, &wire->ends[1]);
        if (wire_is_over(wire))
            wire_free(g_ptr_array_steal_index(links->wires, i));
        else
            i++;
    }
    return next_ns;
}

/* ---- life ---- */

/* -1: see errno. */
static int listener_new(uint16_t port)
{
    union address own = tracer_address(AF_INET, port);
    int listener = end_socket_new();
    if (bind(listener, &own.any, sizeof own.four) == 0 && listen(listener, 1) == 0)
        return listener;
    close(listener);
    return -1;
}

/* With TCP timestamps, real time affects how fast a receive window grows, and so how many bytes each recv() returns.
 * Without them, a connection in TIME_WAIT would block its pair of ports for a real minute, so that state is skipped. */
static bool tcp_configure(void)
{
    return isolation_write("/proc/sys/net/ipv4/tcp_wmem", PROGRAM_SEND_BYTES) &&
           isolation_write("/proc/sys/net/ipv4/tcp_rmem", PROGRAM_RECEIVE_BYTES) &&
           isolation_write("/proc/sys/net/ipv4/tcp_timestamps", "0") &&
           isolation_write("/proc/sys/net/ipv4/tcp_max_tw_buckets", "0");
}

/* Without the first route, the kernel would delay ACKs in real time. A kernel without IPv6 refuses the second one. */
bool links_need(struct tree *tree)
{
    if (tree->links != NULL || !tree->options->isolation->own_network)
        return tree->links != NULL;
    struct sock_filter drop = BPF_STMT(BPF_RET, 0);
    struct sock_fprog filter = {.len = 1, .filter = &drop};
    struct in6_addr six = six_address(0);
    if (!prefix_route(AF_INET, &(uint32_t){htonl(host_address(0) & IN_CLASSC_NET)}, SUBNET_BITS))
        return false;
    prefix_route(AF_INET6, &six, SIX_PREFIX_BITS);
    if (!tcp_configure())
        return false;
    struct links *links = tree->links = g_new0(struct links, 1);
    links->wires = g_ptr_array_new();
    links->poller = epoll_create1(EPOLL_CLOEXEC);
    links->listener = listener_new(PORT_OF_WIRES);
    for (uint32_t from = 0; from <= HOST_HUB; from++)
        for (uint32_t to = 0; to <= HOST_HUB; to++)
            stream_seed(&links->lanes[from][to].losses, tree->options->seed, DRAW_LOSS, (uint64_t)from << 32 | to);
    return links->poller >= 0 && links->listener >= 0 &&
           setsockopt(listener_new(PORT_OF_VOID), SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0;
}

/* ---- orders ---- */

/* See RESET_PARTS_SHIFT for `choice`. Returns how many of their connections were established. */
static long ends_forget(struct tree *tree, uint32_t host, int64_t choice, enum reset_side side, int64_t mute_ns)
{
    uint16_t port = (uint16_t)choice;
    uint32_t parts = (uint32_t)(choice >> RESET_PARTS_SHIFT);
    long count = 0;
    for (guint i = 0; i < tree->links->wires->len; i++) {
        struct wire *wire = tree->links->wires->pdata[i];
        struct wire_end *end = &wire->ends[wire->ends[1].host == host];
        if (end->host != host || end->socket < 0 || (port != 0 && address_port(&end->address) != port) ||
            (parts != 0 && (parts >> end->part & 1) == 0))
            continue;
        count += !end->finished && !end->peer->finished;
        end->mute_ns = tree->now_ns + mute_ns;
        if (side == RESET_PEERS_SILENTLY)
            end->peer->mute_ns = NS_NEVER;
        wire_end_forget(side >= RESET_PEERS ? end->peer : end, side == RESET_BOTH, tree->now_ns);
    }
    return count;
}

/* Only the hub gets the resets of a host without power. */
void links_power(struct tree *tree, uint32_t host)
{
    if (!links_need(tree))
        return;
    links_advance(tree);
    for (uint32_t other = 0; other < HOST_HUB; other++)
        tree->links->lanes[host][other].unpowered = tree->links->lanes[other][host].unpowered =
            tree->hosts[host].off || tree->hosts[other].off;
    if (tree->hosts[host].off)
        ends_forget(tree, host, 0, RESET_BOTH, 0);
}

long on_host_lane_set(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    int64_t to = values[0], loss_ppm = values[1], delay_ns = values[2];
    if (host == HOST_HUB || to < 0 || to >= HOST_HUB || loss_ppm < 0 || delay_ns < 0 || !links_need(tree))
        return -EINVAL;
    struct lane *lane = &tree->links->lanes[host][to];
    if (lane->loss_ppm != loss_ppm || lane->delay_ns != delay_ns)
        links_advance(tree);
    lane->loss_ppm = loss_ppm;
    lane->delay_ns = MIN(delay_ns, DELAY_MAX_NS);
    return 0;
}

long on_host_reset(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    if (!links_need(tree))
        return -EINVAL;
    links_advance(tree);
    return ends_forget(tree, host, values[0], (enum reset_side)values[1], values[2]);
}
