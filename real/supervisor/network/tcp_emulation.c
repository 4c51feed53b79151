/* Emulates a TCP connection (a wire) between two simulated machines in virtual time. sim/run/network/tcp.h decides when
 * bytes arrive. This file moves them between the sockets of the programs, and adds FINs, resets and orphans. */
#include "real/supervisor/network/tcp_emulation.h"

#include <errno.h>
#include <sys/epoll.h>
#include <unistd.h>

#define TAKE_MAX_BYTES 65536
#define ORPHAN_NS (102200 * NS_PER_MS) /* with the default of net.ipv4.tcp_orphan_retries */

bool lane_is_cut(const struct lane *lane)
{
    return lane->unpowered || lane->loss_ppm >= LANE_CUT_PPM;
}

bool lane_passes(struct lane *lane)
{
    return !lane_is_cut(lane) &&
           (lane->loss_ppm == 0 || (int64_t)draw_below(stream_next(&lane->losses), LANE_CUT_PPM) >= lane->loss_ppm);
}

static void path_update(struct wire_end *end)
{
    end->tcp.path.loss_ppm = lane_is_cut(end->lane) ? TCP_PATH_CUT_PPM : end->lane->loss_ppm;
    end->tcp.path.delay_ns = end->lane->delay_ns;
}

void wire_end_forget(struct wire_end *end, bool tells, int64_t now_ns)
{
    if (end->socket < 0)
        return;
    setsockopt(end->socket, SOL_SOCKET, SO_LINGER, &(struct linger){.l_onoff = 1}, sizeof(struct linger));
    close(end->socket);
    end->socket = -1;
    end->tcp.timed_out_ns = NS_NEVER;
    path_update(end);
    if (tells)
        tcp_send_reset(&end->tcp, now_ns);
}

/* Linux probes a closed window for ever, except with TCP_USER_TIMEOUT, which counts from the first probe. */
int64_t wire_end_waits_since_ns(const struct wire_end *end)
{
    return MIN(end->tcp.timed_out_ns, end->has_user_timeout ? ns_later(end->stalled_ns, TCP_TIMEOUT_MIN_NS) : NS_NEVER);
}

enum tcp_peer wire_end_peer(const struct wire_end *end)
{
    if (lane_is_cut(end->lane) || lane_is_cut(end->peer->lane) || end->peer->mute_ns == NS_NEVER)
        return PEER_SILENT;
    return end->peer->socket < 0 ? PEER_RESETS : PEER_ANSWERS;
}

size_t wire_end_unacknowledged(const struct wire_end *end)
{
    return end->tcp.written - end->tcp.acknowledged;
}

bool wire_end_is_flushed(const struct wire_end *end)
{
    return end->socket < 0 || (end->finished && wire_end_unacknowledged(end) == 0);
}

/* ---- between an end and its program ---- */

/* The bytes that have reached the peer's host, but not its program. */
static size_t undelivered_bytes(const struct wire_end *end)
{
    return end->peer->tcp.receiver.received - end->delivered;
}

/* A peer whose program has no room has closed its window. */
static size_t room_bytes(const struct wire_end *end)
{
    return end->finished || undelivered_bytes(end) > 0 ? 0 : MIN(tcp_room_bytes(&end->tcp), TAKE_MAX_BYTES);
}

/* One recv() for each turn: it may wake a writer, and a second one would race with that. Returns whether it has
 * read. */
static bool bytes_take(struct wire_end *end, int64_t now_ns)
{
    guint8 bytes[TAKE_MAX_BYTES];
    size_t room = room_bytes(end);
    if (end->socket < 0 || (end->events & (room > 0 ? EPOLLIN | EPOLLERR : EPOLLERR)) == 0)
        return false;
    ssize_t count = room > 0 ? recv(end->socket, bytes, room, MSG_DONTWAIT) : -1;
    if (count <= 0 && ((end->events & EPOLLERR) != 0 || (count < 0 && errno != EAGAIN))) {
        wire_end_forget(end, true, now_ns);
    } else if (count >= 0) {
        g_byte_array_append(end->bytes, bytes, (guint)count);
        end->untold_taken += (uint32_t)count;
        end->finished = count == 0;
        tcp_write(&end->tcp, (uint64_t)MAX(count, 1), now_ns);
    }
    if (count < (ssize_t)room && (count < 0 || (end->events & EPOLLRDHUP) == 0))
        end->events &= ~(uint32_t)EPOLLIN;
    return true;
}

/* Gives the bytes that have arrived to the program of the peer, and then the FIN. Returns whether there were any. */
static bool bytes_deliver(struct wire_end *end)
{
    struct wire_end *to = end->peer;
    bool any = false;
    while (to->socket >= 0 && (to->events & EPOLLOUT) != 0 && undelivered_bytes(end) > 0) {
        size_t wanted = MIN(undelivered_bytes(end), end->bytes->len);
        ssize_t count = wanted == 0 ? shutdown(to->socket, SHUT_WR)
                                    : send(to->socket, end->bytes->data, wanted, MSG_DONTWAIT | MSG_NOSIGNAL);
        any = true;
        to->events |= count < 0 && errno != EAGAIN ? EPOLLERR : 0;
        if (count < (ssize_t)wanted)
            to->events &= ~(uint32_t)EPOLLOUT;
        if (count < 0)
            break;
        g_byte_array_remove_range(end->bytes, 0, (guint)count);
        end->untold_delivered += (uint32_t)count;
        end->delivered += (uint64_t)MAX(count, 1);
    }
    return any;
}

/* ---- packets and timers ---- */

static void packet_receive(struct wire_end *end, const struct tcp_packet *packet, int64_t now_ns)
{
    if (packet->resets) {
        bytes_deliver(end->peer);
        wire_end_forget(end, false, now_ns);
    } else if (end->socket >= 0) {
        end->heard_ns = now_ns;
        tcp_receive(&end->tcp, &end->peer->tcp, packet, now_ns);
    } else if (now_ns >= end->mute_ns) {
        tcp_send_reset(&end->tcp, now_ns);
    }
}

static int64_t timers_due_ns(const struct wire_end *end)
{
    return end->socket < 0 ? NS_NEVER : tcp_timers_due_ns(&end->tcp);
}

static void timers_fire(struct wire_end *end, int64_t now_ns)
{
    if (!end->held && now_ns >= ns_later(end->tcp.timed_out_ns, ORPHAN_NS))
        wire_end_forget(end, false, now_ns);
    else
        tcp_fire_timers(&end->tcp, now_ns);
}

/* ---- life ---- */

struct wire *wire_new(const struct wire_end ends[2], int64_t now_ns)
{
    struct wire *wire = g_new0(struct wire, 1);
    for (int i = 0; i < 2; i++) {
        struct wire_end *end = &wire->ends[i];
        *end = ends[i];
        end->wire = wire;
        end->peer = &wire->ends[1 - i];
        end->events = EPOLLOUT;
        end->bytes = g_byte_array_new();
        tcp_init(&end->tcp, ends[0].lane->delay_ns + ends[1].lane->delay_ns);
        stream_seed(&end->tcp.path.losses, stream_next(&end->lane->losses), DRAW_LOSS, 0);
        end->stalled_ns = NS_NEVER;
        end->heard_ns = now_ns;
    }
    return wire;
}

int64_t wire_advance(struct wire *wire, int64_t now_ns)
{
    struct wire_end *ends = wire->ends;
    bool touched = false;
    for (int i = 0; i < 2; i++) {
        path_update(&ends[i]);
        touched |= bytes_take(&ends[i], now_ns);
    }
    while (MIN(tcp_arrival_ns(&ends[0].tcp), tcp_arrival_ns(&ends[1].tcp)) <= now_ns) {
        struct wire_end *from = &ends[tcp_arrival_ns(&ends[1].tcp) < tcp_arrival_ns(&ends[0].tcp)];
        struct tcp_packet packet = tcp_take_packet(&from->tcp);
        packet_receive(from->peer, &packet, now_ns);
        touched = true;
    }
    int64_t due_ns = NS_NEVER;
    for (int i = 0; i < 2; i++) {
        if (timers_due_ns(&ends[i]) <= now_ns) {
            timers_fire(&ends[i], now_ns);
            touched = true;
        }
        if (bytes_deliver(&ends[i])) {
            ends[i].stalled_ns = undelivered_bytes(&ends[i]) > 0 ? now_ns : NS_NEVER;
            touched = true;
        }
        due_ns = MIN(due_ns, MIN(timers_due_ns(&ends[i]), tcp_arrival_ns(&ends[i].tcp)));
    }
    return touched ? now_ns : due_ns;
}

static bool end_is_done(const struct wire_end *end)
{
    return !end->held && (end->socket < 0 || (wire_end_is_flushed(end) && undelivered_bytes(end) == 0));
}

bool wire_is_over(const struct wire *wire)
{
    return end_is_done(&wire->ends[0]) && end_is_done(&wire->ends[1]);
}

/* The kernel still delivers the bytes that a program has not read. */
void wire_free(struct wire *wire)
{
    for (int i = 0; i < 2; i++) {
        if (wire->ends[i].socket >= 0)
            close(wire->ends[i].socket);
        g_byte_array_unref(wire->ends[i].bytes);
        tcp_free(&wire->ends[i].tcp);
    }
    g_free(wire);
}
