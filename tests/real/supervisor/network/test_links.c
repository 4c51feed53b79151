/* The network between hosts, and their work. Each test is a driver: this program runs it under the supervisor, as a
 * copy of itself with the test's name as its argument. The times of retransmissions were measured on Linux with a
 * filter that drops all packets of a socket.
 *
 * Requires: x86-64 ptrace namespaces */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <arpa/inet.h>
#include <cmocka.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>

#include "models/base/units.h"
#include "real/supervisor/hosts.h"
#include "real/supervisor/supervisor.h"
#include "tests/real/supervisor/subject_tools.h"

#define PORT 5672
#define CUT 1000000
#define TOOK_BETWEEN(least_s, most_s) must(took_between(least_s, most_s), "the time is right", __FILE__, __LINE__)

enum { CLIENT, SERVER, THIRD };

struct pair {
    int client, server;
};

static struct isolation isolation;
static char bytes[1 << 16];

static bool took_between(double least_s, double most_s)
{
    double before_s = mark_s;
    mark_s = clock_s(CLOCK_MONOTONIC);
    bool right = mark_s - before_s >= least_s && mark_s - before_s <= most_s;
    if (!right)
        fprintf(stderr, "it took %.6f s\n", mark_s - before_s);
    return right;
}

static struct sockaddr_in address_of(uint32_t number, uint16_t port)
{
    return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(number)};
}

static int listener_at(uint32_t host, uint32_t number)
{
    struct sockaddr_in address = address_of(number, PORT);
    host_enter(host);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    MUST(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 8) == 0);
    return listener;
}

static int dial(uint32_t host, int client, uint32_t number)
{
    struct sockaddr_in address = address_of(number, PORT);
    host_enter(host);
    return connect(client, (struct sockaddr *)&address, sizeof address);
}

static int dialled(uint32_t host, uint32_t number)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);
    MUST(dial(host, client, number) == 0);
    return client;
}

static struct pair pair_open(void)
{
    int listener = listener_at(SERVER, INADDR_ANY);
    struct pair pair = {.client = dialled(CLIENT, host_address(SERVER))};
    MUST((pair.server = accept(listener, NULL, NULL)) >= 0 && close(listener) == 0);
    mark_s = clock_s(CLOCK_MONOTONIC);
    return pair;
}

static void link_set(int64_t loss_ppm, int64_t delay_ns)
{
    host_lane_set(CLIENT, SERVER, loss_ppm, delay_ns);
    host_lane_set(SERVER, CLIENT, loss_ppm, delay_ns);
}

static void put(int socket)
{
    MUST(send(socket, "x", 1, MSG_NOSIGNAL) == 1);
}

static ssize_t get(int socket)
{
    return read(socket, bytes, 1);
}

static bool hears(int socket, int within_s)
{
    return poll(&(struct pollfd){.fd = socket, .events = POLLIN}, 1, within_s * 1000) == 1;
}

static void option_put(int socket, int level, int name, int value)
{
    MUST(setsockopt(socket, level, name, &value, sizeof value) == 0);
}

static void keepalive_set(int socket)
{
    option_put(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
    option_put(socket, IPPROTO_TCP, TCP_KEEPIDLE, 60);
    option_put(socket, IPPROTO_TCP, TCP_KEEPINTVL, 10);
    option_put(socket, IPPROTO_TCP, TCP_KEEPCNT, 3);
}

/* ---- addresses ---- */

static void each_host_has_its_own_ports_and_its_own_localhost(void)
{
    int first = listener_at(SERVER, INADDR_ANY), second = listener_at(THIRD, INADDR_LOOPBACK);
    dialled(THIRD, INADDR_LOOPBACK);
    MUST(hears(second, 0) && !hears(first, 0));
    dialled(HOST_HUB, host_address(SERVER));
    MUST(hears(first, 0));
    FAILS(dial(CLIENT, socket(AF_INET, SOCK_STREAM, 0), INADDR_LOOPBACK), ECONNREFUSED);
    FAILS(dial(SERVER, socket(AF_INET, SOCK_STREAM, 0), host_address(CLIENT)), ECONNREFUSED);
}

static void a_client_can_reconnect_from_the_same_port(void)
{
    int listener = listener_at(SERVER, INADDR_ANY);
    struct sockaddr_in source = address_of(INADDR_ANY, PORT);
    for (int i = 0; i < 4; i++) {
        host_enter(CLIENT);
        int ends[2] = {socket(AF_INET, SOCK_STREAM, 0)};
        MUST(bind(ends[CLIENT], (struct sockaddr *)&source, sizeof source) == 0);
        MUST(dial(CLIENT, ends[CLIENT], host_address(SERVER)) == 0);
        ends[SERVER] = accept(listener, NULL, NULL);
        int first = ends[i % 2], second = ends[1 - i % 2];
        MUST(close(first) == 0 && get(second) == 0 && close(second) == 0 && sleep(1) == 0);
        TOOK(1);
    }
}

static bool has_address(int (*ask)(int, struct sockaddr *, socklen_t *), int socket, uint32_t host, uint16_t port)
{
    struct sockaddr_in got = {0}, expected = address_of(host_address(host), port);
    return ask(socket, (struct sockaddr *)&got, &(socklen_t){sizeof got}) == 0 && got.sin_port == expected.sin_port &&
           got.sin_addr.s_addr == expected.sin_addr.s_addr;
}

static int own_ask(int socket, struct sockaddr *address, socklen_t *size)
{
    return getsockname(socket, address, size);
}

static int peer_ask(int socket, struct sockaddr *address, socklen_t *size)
{
    return getpeername(socket, address, size);
}

static void both_ends_see_the_addresses_of_their_hosts(void)
{
    struct pair pair = pair_open();
    MUST(has_address(own_ask, pair.client, CLIENT, 32768) && has_address(peer_ask, pair.server, CLIENT, 32768));
    MUST(has_address(own_ask, pair.server, SERVER, PORT) && has_address(peer_ask, pair.client, SERVER, PORT));
}

static int six_listener(uint32_t host, bool only)
{
    struct sockaddr_in6 any = {.sin6_family = AF_INET6, .sin6_port = htons(PORT)};
    host_enter(host);
    int listener = socket(AF_INET6, SOCK_STREAM, 0);
    option_put(listener, IPPROTO_IPV6, IPV6_V6ONLY, only);
    MUST(bind(listener, (struct sockaddr *)&any, sizeof any) == 0 && listen(listener, 1) == 0);
    return listener;
}

static void sockets_of_ipv6_belong_to_their_host_too(void)
{
    struct sockaddr_in6 to = {.sin6_family = AF_INET6, .sin6_port = htons(PORT), .sin6_addr = IN6ADDR_LOOPBACK_INIT};
    struct sockaddr_in6 peer = {0};
    int client = socket(AF_INET6, SOCK_STREAM, 0);
    if (client < 0) /* a kernel without IPv6 */
        return;
    int both = six_listener(SERVER, false), other = six_listener(THIRD, true), own = six_listener(CLIENT, true);
    MUST(connect(client, (struct sockaddr *)&to, sizeof to) == 0 && hears(own, 0) && !hears(other, 0));
    MUST(inet_pton(AF_INET6, "::ffff:127.0.1.2", &to.sin6_addr) == 1 &&
         (client = socket(AF_INET6, SOCK_STREAM, 0)) >= 0);
    MUST(connect(client, (struct sockaddr *)&to, sizeof to) == 0 && hears(both, 0));
    MUST(peer_ask(client, (struct sockaddr *)&peer, &(socklen_t){sizeof peer}) == 0 &&
         memcmp(&peer, &to, sizeof to) == 0);
}

/* ---- delay and loss ---- */

static void a_delay_holds_the_handshake_the_bytes_and_the_fin(void)
{
    host_lane_set(CLIENT, SERVER, 0, 300 * NS_PER_MS);
    host_lane_set(SERVER, CLIENT, 0, 100 * NS_PER_MS);
    FAILS(dial(CLIENT, socket(AF_INET, SOCK_STREAM, 0), host_address(SERVER)), ECONNREFUSED);
    TOOK(0.4);
    struct pair pair = pair_open();
    put(pair.client);
    MUST(get(pair.server) == 1 && close(pair.server) == 0);
    TOOK(0.3);
    MUST(get(pair.client) == 0);
    TOOK(0.1);
}

enum { STREAM_WORDS = 1 << 19 };

static void *stream_write(void *socket)
{
    static uint32_t words[STREAM_WORDS];
    for (uint32_t i = 0; i < STREAM_WORDS; i++)
        words[i] = i;
    MUST(write(*(int *)socket, words, sizeof words) == sizeof words && close(*(int *)socket) == 0);
    return NULL;
}

static void stream_passes(int64_t loss_ppm, int64_t delay_ns)
{
    static uint32_t words[STREAM_WORDS + 1];
    link_set(0, delay_ns);
    struct pair pair = pair_open();
    link_set(loss_ppm, delay_ns);
    pthread_t writer = thread_start(stream_write, &pair.client);
    size_t total = 0;
    for (ssize_t count; (count = read(pair.server, (char *)words + total, sizeof words - total)) != 0;
         total += (size_t)count)
        MUST(count > 0);
    MUST(total == STREAM_WORDS * sizeof *words && pthread_join(writer, NULL) == 0);
    for (uint32_t i = 0; i < STREAM_WORDS; i++)
        MUST(words[i] == i);
}

/* Two megabytes take eight round trips, because the window doubles in each. */
static void a_long_write_arrives_whole_on_each_kind_of_link(void)
{
    stream_passes(0, 0);
    TOOK(0);
    stream_passes(0, 50 * NS_PER_MS);
    TOOK_BETWEEN(0.7, 0.9);
    stream_passes(100000, 0);
    stream_passes(200000, 5 * NS_PER_MS);
}

enum { BLOCKING_BYTES = 200000 };

static void *zeros_write(void *socket)
{
    static const char zeros[BLOCKING_BYTES];
    MUST(write(*(int *)socket, zeros, sizeof zeros) == sizeof zeros && close(*(int *)socket) == 0);
    return NULL;
}

/* The kernel's window grows at the start of a connection, so that is where its timing could show. The last sleep is a
 * digest of all read sizes. */
static void blocked_writes_arrive_in_the_same_pieces_in_every_run(void)
{
    uint32_t digest = 0;
    for (int64_t i = 0; i < 300; i++) {
        link_set(0, 0);
        struct pair pair = pair_open();
        link_set(i % 5 * 50000, i % 3 * NS_PER_MS);
        pthread_t writer = thread_start(zeros_write, &pair.client);
        for (ssize_t count; (count = read(pair.server, bytes, sizeof bytes)) > 0;)
            digest = 31 * digest + (uint32_t)count;
        MUST(pthread_join(writer, NULL) == 0 && close(pair.server) == 0);
    }
    MUST(usleep(digest % 1000000) == 0);
}

static void each_lost_request_waits_for_a_retransmission(void)
{
    struct pair pair = pair_open();
    int late = 0;
    host_lane_set(CLIENT, SERVER, 100000, 0);
    for (int i = 0; i < 300; i++) {
        double began_s = clock_s(CLOCK_MONOTONIC);
        put(pair.client);
        MUST(get(pair.server) == 1);
        double waited_s = clock_s(CLOCK_MONOTONIC) - began_s;
        MUST(waited_s < 0.001 || waited_s > 0.2);
        late += waited_s > 0.2;
    }
    MUST(late > 15 && late < 45);
}

/* ---- cuts ---- */

/* Linux retransmitted at 0.21, 0.42, 0.85, 1.68, 3.35, 6.80 and 13.46 s. */
static void bytes_cross_a_healed_link_at_the_next_retransmission(void)
{
    static const struct {
        useconds_t cut_us;
        double least_s, most_s;
    } cases[] = {{100000, 0.2, 0.22}, {300000, 0.4, 0.43}, {1000000, 1.6, 1.72}, {8000000, 13.2, 13.6}};
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct pair pair = pair_open();
        link_set(CUT, 0);
        put(pair.client);
        MUST(usleep(cases[i].cut_us) == 0 && !hears(pair.server, 0));
        link_set(0, 0);
        MUST(get(pair.server) == 1);
        TOOK_BETWEEN(cases[i].least_s, cases[i].most_s);
    }
}

static void a_cut_in_one_direction_soon_stops_the_other_one(void)
{
    struct pair pair = pair_open();
    host_lane_set(SERVER, CLIENT, CUT, 0);
    put(pair.client);
    MUST(get(pair.server) == 1 && sleep(1) == 0);
    put(pair.client);
    MUST(!hears(pair.server, 4));
    host_lane_set(SERVER, CLIENT, 0, 0);
    MUST(get(pair.server) == 1);
    TOOK_BETWEEN(6.5, 6.9);
}

static ssize_t buffers_fill(int socket)
{
    ssize_t total = 0;
    while (poll(&(struct pollfd){.fd = socket, .events = POLLOUT}, 1, 100) == 1)
        for (ssize_t count; (count = send(socket, bytes, 100, MSG_DONTWAIT)) > 0;)
            total += count;
    return total;
}

static void buffers_drain(int socket, ssize_t total)
{
    for (ssize_t count; total > 0; total -= count)
        MUST((count = read(socket, bytes, sizeof bytes)) > 0);
    MUST(total == 0 && !hears(socket, 1));
}

static void a_cut_blocks_the_writer_when_its_buffer_is_full(void)
{
    struct pair pair = pair_open();
    link_set(CUT, 0);
    ssize_t total = buffers_fill(pair.client);
    MUST(total > 50000 && total < 120000);
    link_set(0, 0);
    buffers_drain(pair.server, total);
}

static void a_receiver_that_does_not_read_blocks_the_writer_but_ends_no_connection(void)
{
    struct pair pair = pair_open();
    ssize_t total = buffers_fill(pair.client);
    MUST(total > 200000 && total < 2000000 && sleep(2000) == 0);
    buffers_drain(pair.server, total);
}

/* The second run rests at 50 s, for longer than the kernel waits before it probes a full window. The driver's last
 * sleep is a digest of all counts, so both runs end at the same time only if they agree. */
static void real_time_changes_no_count_of_a_full_buffer(void)
{
    struct pair pairs[4] = {pair_open(), pair_open(), pair_open(), pair_open()};
    static char all[1 << 20];
    uint32_t digest = 0;
    for (int step = 0; step < 800; step++) {
        link_set(step >= 100 && step < 600 ? CUT : 0, 0);
        while (step == 600 && hears(pairs[0].server, 60))
            digest = 31 * digest + (uint32_t)read(pairs[0].server, bytes, sizeof bytes);
        for (size_t i = 0; i < G_N_ELEMENTS(pairs); i++) {
            size_t size = i < 2 ? 700 : 30000;
            digest = 31 * digest + (uint32_t)send(pairs[i].client, bytes, size, MSG_DONTWAIT);
            if (i % 2 == 0 || step > 700)
                digest = 31 * digest + (uint32_t)recv(pairs[i].server, all, sizeof all, MSG_DONTWAIT);
        }
        MUST(usleep(100000) == 0);
    }
    MUST(usleep(digest % 1000000) == 0);
}

/* The second run rests here too, while the receiver's window has less room than the waiting packet needs. */
static void real_time_fills_no_rest_of_a_window(void)
{
    struct pair pair = pair_open();
    for (int i = 0; i < 3000; i++)
        MUST(send(pair.client, bytes, 100, 0) == 100);
    int unread = 0;
    MUST(sleep(50) == 0 && sleep(10) == 0 && ioctl(pair.server, FIONREAD, &unread) == 0);
    MUST(usleep((useconds_t)unread) == 0);
}

static void a_connect_across_a_cut_succeeds_at_the_next_retransmission(void)
{
    int listener = listener_at(SERVER, INADDR_ANY), client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    host_lane_set(SERVER, CLIENT, CUT, 0);
    FAILS(dial(CLIENT, socket(AF_INET, SOCK_STREAM, 0), host_address(SERVER)), ETIMEDOUT);
    TOOK(131);
    FAILS(dial(CLIENT, client, host_address(SERVER)), EINPROGRESS);
    MUST(!hears(listener, 12));
    host_lane_set(SERVER, CLIENT, 0, 0);
    MUST(poll(&(struct pollfd){.fd = client, .events = POLLOUT}, 1, -1) == 1 && hears(listener, 0));
    TOOK(19);
}

static void the_hub_reaches_a_host_that_is_cut_off(void)
{
    int listener = listener_at(SERVER, INADDR_ANY);
    link_set(CUT, NS_PER_S);
    put(dialled(HOST_HUB, host_address(SERVER)));
    MUST(get(accept(listener, NULL, NULL)) == 1);
    TOOK(0);
}

static void a_fin_waits_for_the_link_but_its_closed_socket_gives_up(void)
{
    struct pair early = pair_open(), late = pair_open();
    link_set(CUT, 0);
    MUST(close(early.client) == 0 && !hears(early.server, 200) && close(late.client) == 0 && !hears(late.server, 5));
    link_set(0, 0);
    MUST(hears(late.server, 2) && get(late.server) == 0 && !hears(early.server, 1000));
    put(early.server);
    FAILS(get(early.server), ECONNRESET);
}

/* ---- timeouts ---- */

static void keepalive_notices_a_cut_at_both_ends(void)
{
    struct pair pair = pair_open();
    keepalive_set(pair.client);
    keepalive_set(pair.server);
    MUST(sleep(100) == 0);
    link_set(CUT, 0);
    FAILS(get(pair.client), ETIMEDOUT);
    FAILS(get(pair.server), ETIMEDOUT);
    TOOK(150);
}

/* Linux ended the first connection after 7.44 s, because it counts from the first timeout. */
static void unacknowledged_bytes_end_a_connection(void)
{
    struct pair impatient = pair_open(), usual = pair_open();
    option_put(impatient.client, IPPROTO_TCP, TCP_USER_TIMEOUT, 7000);
    link_set(CUT, 0);
    put(impatient.client);
    put(usual.server);
    FAILS(get(impatient.client), ETIMEDOUT);
    TOOK_BETWEEN(7.4, 7.45);
    FAILS(get(usual.server), ETIMEDOUT);
    TOOK_BETWEEN(917, 918);
}

/* Linux ended such a connection after 3.4 s. */
static void a_peer_that_does_not_read_ends_a_connection_only_with_a_user_timeout(void)
{
    struct pair usual = pair_open(), impatient = pair_open();
    option_put(impatient.client, IPPROTO_TCP, TCP_USER_TIMEOUT, 3000);
    buffers_fill(impatient.client);
    FAILS(get(impatient.client), ETIMEDOUT);
    TOOK_BETWEEN(3.2, 3.5);
    buffers_fill(usual.client);
    MUST(!hears(usual.client, 2000));
}

/* ---- bytes that the peer has not acknowledged ---- */

static int counted(int socket, unsigned long request)
{
    int count = -1;
    MUST(ioctl(socket, request, &count) == 0);
    return count;
}

static int lingering(int socket, int seconds)
{
    MUST(setsockopt(socket, SOL_SOCKET, SO_LINGER, &(struct linger){1, seconds}, sizeof(struct linger)) == 0);
    return socket;
}

static void bytes_behind_a_cut_count_until_they_are_acknowledged(void)
{
    struct pair pair = pair_open();
    link_set(CUT, 0);
    MUST(write(pair.client, bytes, 1000) == 1000 && counted(pair.client, SIOCOUTQ) == 1000);
    sleep(1);
    MUST(counted(pair.client, SIOCOUTQ) == 1000 && counted(pair.client, SIOCOUTQNSD) == 0);
    int more = (int)buffers_fill(pair.client);
    MUST(counted(pair.client, SIOCOUTQ) == 1000 + more && counted(pair.client, SIOCOUTQNSD) == more);
    MUST(counted(pair.server, SIOCOUTQ) == 0);
    link_set(0, 0);
    while (counted(pair.client, SIOCOUTQ) > 0)
        usleep(100000);
    MUST(counted(pair.server, SIOCINQ) > 1000);
}

/* Linux returned after 3.1 s. Its timer of this length has steps of 256 ms. */
static void a_lingering_close_behind_a_cut_takes_its_time(void)
{
    struct pair one = pair_open(), full = pair_open();
    link_set(CUT, 0);
    put(one.client);
    MUST(close(lingering(one.client, 3)) == 0);
    TOOK_BETWEEN(3, 3.26);
    buffers_fill(full.server);
    mark_s = clock_s(CLOCK_MONOTONIC);
    MUST(close(lingering(full.server, 3)) == 0);
    TOOK_BETWEEN(3, 3.26);
    link_set(0, 0);
    MUST(get(one.server) == 1);
    MUST(get(one.server) == 0);
}

static void a_lingering_close_ends_with_the_acknowledgement_of_its_fin(void)
{
    link_set(0, 50 * NS_PER_MS);
    MUST(close(lingering(pair_open().client, 60)) == 0);
    TOOK_BETWEEN(0.1, 0.101);
}

static void signal_ignore(int number)
{
    (void)number;
}

static void only_the_last_close_lingers_and_a_signal_or_a_reset_ends_it(void)
{
    struct pair pair = pair_open(), unread = pair_open();
    put(unread.server);
    MUST(hears(unread.client, 1));
    link_set(CUT, 0);
    int second = dup(lingering(pair.client, 60));
    MUST(close(pair.client) == 0 && close(lingering(unread.client, 60)) == 0);
    TOOK_BETWEEN(0, 0.01);
    MUST(signal(SIGALRM, signal_ignore) != SIG_ERR && alarm(2) == 0 && close(second) == 0);
    TOOK_BETWEEN(2, 2.01);
}

/* ---- resets and power ---- */

static void a_reset_ends_the_connections_at_a_port(void)
{
    struct pair pair = pair_open();
    MUST(!host_reset(THIRD, 0) && !host_reset(SERVER, PORT + 1) && !hears(pair.client, 1) && host_reset(SERVER, PORT));
    FAILS(get(pair.client), ECONNRESET);
    FAILS(get(pair.server), ECONNRESET);
    TOOK(1);
}

/* The server is a process of its host, which the loss of power kills. */
static int power_lose(void)
{
    struct pair pair = pair_open();
    host_enter(SERVER);
    if (fork() == 0)
        _exit(close(pair.client) + pause());
    host_enter(CLIENT);
    MUST(close(pair.server) == 0 && sleep(1) == 0);
    host_power(SERVER, false);
    return pair.client;
}

static void a_host_without_power_sends_no_fin_and_resets_the_next_packet_when_it_is_back(void)
{
    int client = power_lose();
    MUST(!hears(client, 99));
    TOOK(100);
    put(client);
    MUST(!hears(client, 5));
    host_power(SERVER, true);
    FAILS(get(client), ECONNRESET);
    TOOK_BETWEEN(6.5, 6.9);
}

static void keepalive_gets_a_reset_from_a_host_that_is_back(void)
{
    int client = power_lose();
    keepalive_set(client);
    MUST(!hears(client, 64));
    host_power(SERVER, true);
    FAILS(get(client), ECONNRESET);
    TOOK(70);
}

static void only_the_hub_learns_that_a_host_is_off(void)
{
    listener_at(THIRD, INADDR_ANY);
    int hub = dialled(HOST_HUB, host_address(THIRD));
    host_power(THIRD, false);
    FAILS(get(hub), ECONNRESET);
    FAILS(dial(CLIENT, socket(AF_INET, SOCK_STREAM, 0), host_address(THIRD)), ETIMEDOUT);
}

/* ---- work ---- */

static void each_host_counts_the_time_of_its_calls_but_not_of_its_waits(void)
{
    host_enter(SERVER);
    pid_t child = fork();
    for (int i = 0; child == 0 && i < 1000; i++)
        MUST(usleep(1000) == 0);
    if (child == 0)
        _exit(0);
    MUST(child_status(child, 0) == 0 && host_computed_ns(CLIENT) == 0);
    MUST(host_computed_ns(SERVER) >= NS_PER_MS && host_computed_ns(SERVER) < 2 * NS_PER_MS);
}

/* The virtual time of 1,000 readings of the clock on a host. */
static int64_t readings_ns(uint32_t host)
{
    int64_t began_ns = g_get_monotonic_time() * NS_PER_US;
    host_enter(host);
    pid_t child = fork();
    for (int i = 0; child == 0 && i < 1000; i++)
        MUST(getppid() > 0 && g_get_monotonic_time() > 0);
    if (child == 0)
        _exit(0);
    MUST(child_status(child, 0) == 0);
    return g_get_monotonic_time() * NS_PER_US - began_ns;
}

static void only_a_host_beyond_its_quota_is_slow(void)
{
    host_quota_set(SERVER, 1);
    host_quota_set(CLIENT, NS_PER_S);
    readings_ns(SERVER); /* it begins within its quota */
    MUST(readings_ns(SERVER) >= 1000 * HOST_SLOWDOWN * NS_PER_US);
    MUST(readings_ns(CLIENT) < 100 * HOST_SLOWDOWN * NS_PER_US);
}

/* ---- the runs ---- */

struct driver {
    const char *name;
    void (*run)(void);
};

#define DRIVER(run) {#run, run}

static const struct driver drivers[] = {
    DRIVER(each_host_has_its_own_ports_and_its_own_localhost),
    DRIVER(both_ends_see_the_addresses_of_their_hosts),
    DRIVER(a_client_can_reconnect_from_the_same_port),
    DRIVER(sockets_of_ipv6_belong_to_their_host_too),
    DRIVER(a_delay_holds_the_handshake_the_bytes_and_the_fin),
    DRIVER(a_long_write_arrives_whole_on_each_kind_of_link),
    DRIVER(blocked_writes_arrive_in_the_same_pieces_in_every_run),
    DRIVER(each_lost_request_waits_for_a_retransmission),
    DRIVER(bytes_cross_a_healed_link_at_the_next_retransmission),
    DRIVER(a_cut_in_one_direction_soon_stops_the_other_one),
    DRIVER(a_cut_blocks_the_writer_when_its_buffer_is_full),
    DRIVER(a_receiver_that_does_not_read_blocks_the_writer_but_ends_no_connection),
    DRIVER(real_time_changes_no_count_of_a_full_buffer),
    DRIVER(real_time_fills_no_rest_of_a_window),
    DRIVER(a_connect_across_a_cut_succeeds_at_the_next_retransmission),
    DRIVER(the_hub_reaches_a_host_that_is_cut_off),
    DRIVER(a_fin_waits_for_the_link_but_its_closed_socket_gives_up),
    DRIVER(keepalive_notices_a_cut_at_both_ends),
    DRIVER(unacknowledged_bytes_end_a_connection),
    DRIVER(a_peer_that_does_not_read_ends_a_connection_only_with_a_user_timeout),
    DRIVER(bytes_behind_a_cut_count_until_they_are_acknowledged),
    DRIVER(a_lingering_close_behind_a_cut_takes_its_time),
    DRIVER(a_lingering_close_ends_with_the_acknowledgement_of_its_fin),
    DRIVER(only_the_last_close_lingers_and_a_signal_or_a_reset_ends_it),
    DRIVER(a_reset_ends_the_connections_at_a_port),
    DRIVER(a_host_without_power_sends_no_fin_and_resets_the_next_packet_when_it_is_back),
    DRIVER(keepalive_gets_a_reset_from_a_host_that_is_back),
    DRIVER(only_the_hub_learns_that_a_host_is_off),
    DRIVER(each_host_counts_the_time_of_its_calls_but_not_of_its_waits),
    DRIVER(only_a_host_beyond_its_quota_is_slow),
};

static void limit_fail(void *context, const char *reason)
{
    (void)context;
    fail_msg("an unexpected limit: %s", reason);
}

/* Returns the virtual time at which the driver has ended. */
static int64_t driver_run(const struct driver *driver, bool rests)
{
    g_autofree char *self = g_file_read_link("/proc/self/exe", NULL);
    struct supervisor *supervisor = supervisor_new(&(struct supervisor_options){
        .command = (char *[]){self, (char *)driver->name, NULL},
        .environment = environ,
        .isolation = &isolation,
        .seed = 1,
        .limited = limit_fail,
    });
    assert_non_null(supervisor);
    const struct supervisor_state *now = supervisor_state(supervisor);
    int error = supervisor_start(supervisor);
    while (error == 0 && !now->exited && !now->lost && now->now_ns < 10000 * NS_PER_S) {
        supervisor_wait(supervisor, now->now_ns + 1000 * NS_PER_S);
        if (rests && now->now_ns >= 50 * NS_PER_S) {
            g_usleep(G_USEC_PER_SEC);
            rests = false;
        }
    }
    struct supervisor_state last = *now;
    supervisor_free(supervisor);
    assert_true(last.exited);
    assert_int_equal(last.status, 0);
    return last.now_ns;
}

/* Each run gets a new network, because the tracer's ports and its settings belong to one run. */
static void driver_passes_twice_alike(void **state)
{
    const struct driver *driver = *state;
    int64_t ended_ns[2];
    for (size_t i = 0; i < G_N_ELEMENTS(ended_ns); i++) {
        g_autofree char *obstacle = supervisor_obstacle();
        isolation_end(&isolation);
        assert_true(isolation_enter(&isolation, false));
        if (obstacle != NULL)
            fail_msg("this test needs virtual time: %s", obstacle);
        if (!isolation.own_network)
            fail_msg("this test needs a network namespace");
        ended_ns[i] = driver_run(driver, i > 0 && g_str_has_prefix(driver->name, "real_time"));
    }
    assert_int_equal(ended_ns[0], ended_ns[1]);
}

int main(int count, char **arguments)
{
    struct CMUnitTest tests[G_N_ELEMENTS(drivers)];
    for (size_t i = 0; i < G_N_ELEMENTS(drivers); i++) {
        tests[i] = (struct CMUnitTest){drivers[i].name, driver_passes_twice_alike, NULL, NULL, (void *)&drivers[i]};
        if (count == 2 && g_str_equal(arguments[1], drivers[i].name)) {
            mark_s = clock_s(CLOCK_MONOTONIC);
            drivers[i].run();
            _exit(0); /* LeakSanitizer does not work in a traced process */
        }
    }
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    isolation_end(&isolation);
    return failed;
}
