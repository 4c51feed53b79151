/* Sends, acknowledges and retransmits the packets of one end of a TCP connection (tcp.h). The names in the comments are
 * those of Linux's net/ipv4. */
#include "sim/run/network/tcp.h"

#include "models/base/check.h"

#define PROBE_MIN_NS (2 * NS_PER_MS)        /* TCP_TIMEOUT_MIN_US */
#define ACK_DELAY_NS (40 * NS_PER_MS)       /* TCP_DELACK_MIN */
#define PEER_SEGMENT_MIN_BYTES 536          /* TCP_MSS_DEFAULT: assumed until the peer sends a larger one */
#define ROUND_TRIP_MAX_NS (1000 * NS_PER_S) /* far beyond the longest timeout, so that no timer overflows */

enum segment_state { SEGMENT_IN_FLIGHT, SEGMENT_LOST, SEGMENT_ARRIVED }; /* as far as the sender knows */

struct segment {
    uint64_t from, to;
    uint64_t first_ticket, ticket; /* of its first and its last transmission */
    uint64_t passing_ticket;       /* of the first one that the path did not drop; NEVER_PASSED: there is none */
    int64_t sent_ns;               /* of the last one */
    enum segment_state state;
};

#define NEVER_PASSED UINT64_MAX

static int64_t earlier(int64_t one_ns, int64_t other_ns)
{
    return one_ns < other_ns ? one_ns : other_ns;
}

static int64_t later(int64_t one_ns, int64_t other_ns)
{
    return one_ns > other_ns ? one_ns : other_ns;
}

static uint64_t larger(uint64_t one, uint64_t other)
{
    return one > other ? one : other;
}

void tcp_init(struct tcp_end *end, int64_t round_trip_ns)
{
    round_trip_ns = earlier(round_trip_ns, ROUND_TRIP_MAX_NS);
    *end = (struct tcp_end){
        .round_trip_ns = round_trip_ns,
        .deviation_ns = round_trip_ns / 2,
        .timer_ns = NS_NEVER,
        .timed_out_ns = NS_NEVER,
        .receiver = {.largest_bytes = PEER_SEGMENT_MIN_BYTES, .heard_ns = -ACK_DELAY_NS, .timer_ns = NS_NEVER}};
    vector_init(&end->packets.items, sizeof(struct tcp_packet));
    vector_init(&end->segments.items, sizeof(struct segment));
    congestion_init(&end->congestion);
}

void tcp_free(struct tcp_end *end)
{
    vector_free(&end->packets.items);
    vector_free(&end->segments.items);
}

/* ---- the path ---- */

/* Every packet also acknowledges. Returns whether the path lets it pass. */
static bool packet_send(struct tcp_end *end, struct tcp_packet packet, int64_t now_ns)
{
    struct tcp_receiver *receiver = &end->receiver;
    packet.sent_ns = now_ns;
    packet.acknowledges = receiver->acknowledged = receiver->received;
    packet.echo = receiver->echo;
    packet.echo_sent_ns = receiver->echo_sent_ns;
    receiver->timer_ns = NS_NEVER;
    if (end->path.loss_ppm > 0 &&
        (int64_t)draw_below(stream_next(&end->path.losses), TCP_PATH_CUT_PPM) < end->path.loss_ppm)
        return false;
    uint64_t ahead = fifo_count(&end->packets);
    packet.due_ns = ns_later(now_ns, end->path.delay_ns);
    if (ahead > 0)
        packet.due_ns = later(packet.due_ns, ((const struct tcp_packet *)fifo_at(&end->packets, ahead - 1))->due_ns);
    *(struct tcp_packet *)vector_push(&end->packets.items) = packet;
    return true;
}

void tcp_send_reset(struct tcp_end *end, int64_t now_ns)
{
    packet_send(end, (struct tcp_packet){.resets = true}, now_ns);
}

int64_t tcp_arrival_ns(const struct tcp_end *from)
{
    return fifo_count(&from->packets) == 0 ? NS_NEVER : ((const struct tcp_packet *)fifo_at(&from->packets, 0))->due_ns;
}

struct tcp_packet tcp_take_packet(struct tcp_end *from)
{
    CHECK(fifo_count(&from->packets) > 0);
    struct tcp_packet packet = *(const struct tcp_packet *)fifo_at(&from->packets, 0);
    fifo_drop_oldest(&from->packets);
    return packet;
}

/* ---- sending ---- */

static struct segment *segment_at(const struct tcp_end *end, uint64_t index)
{
    return fifo_at(&end->segments, index);
}

static void segment_set_state(struct tcp_end *end, struct segment *segment, enum segment_state state)
{
    end->in_flight += (uint32_t)((state == SEGMENT_IN_FLIGHT) - (segment->state == SEGMENT_IN_FLIGHT));
    end->lost += (uint32_t)((state == SEGMENT_LOST) - (segment->state == SEGMENT_LOST));
    segment->state = state;
}

static void segment_send(struct tcp_end *end, struct segment *segment, int64_t now_ns)
{
    segment->ticket = ++end->tickets;
    segment->sent_ns = now_ns;
    segment_set_state(end, segment, SEGMENT_IN_FLIGHT);
    end->congestion.recovery_sent++;
    end->receiver.replies |= now_ns - end->receiver.heard_ns < ACK_DELAY_NS;
    struct tcp_packet packet = {.from = segment->from, .to = segment->to, .ticket = segment->ticket};
    if (packet_send(end, packet, now_ns) && segment->passing_ticket == NEVER_PASSED)
        segment->passing_ticket = segment->ticket;
}

static void segment_send_new(struct tcp_end *end, int64_t now_ns)
{
    uint64_t bytes = end->written - end->sent < TCP_SEGMENT_BYTES ? end->written - end->sent : TCP_SEGMENT_BYTES;
    struct segment *segment = vector_push(&end->segments.items);
    *segment = (struct segment){
        .from = end->sent, .to = end->sent + bytes, .first_ticket = end->tickets + 1, .passing_ticket = NEVER_PASSED};
    end->in_flight++;
    end->sent = segment->to;
    segment_send(end, segment, now_ns);
}

/* A retransmission takes the small lost segments behind it along (tcp_retrans_try_collapse). */
static void segment_resend(struct tcp_end *end, uint64_t index, int64_t now_ns)
{
    struct segment *segment = segment_at(end, index);
    while (index + 1 < fifo_count(&end->segments)) {
        const struct segment *next = segment_at(end, index + 1);
        if (next->state != SEGMENT_LOST || next->to - segment->from > TCP_SEGMENT_BYTES)
            break;
        segment->to = next->to;
        segment->passing_ticket = larger(segment->passing_ticket, next->passing_ticket);
        end->lost--;
        vector_remove(&end->segments.items, end->segments.taken + index + 1, 1);
    }
    segment_send(end, segment, now_ns);
}

static bool timer_probes(const struct tcp_end *end)
{
    return end->phase == TCP_PHASE_OPEN && end->probe_until == 0;
}

/* The timeout counts from `since_ns`. The probe for a single segment waits longer, because the peer may be delaying its
 * acknowledgement (tcp_schedule_loss_probe). */
static void timer_set(struct tcp_end *end, int64_t since_ns, int64_t now_ns)
{
    uint64_t open = fifo_count(&end->segments);
    int64_t margin_ns = later(4 * end->deviation_ns - TCP_TIMEOUT_MIN_NS, 0) + TCP_TICK_NS;
    end->timer_ns =
        later(tcp_timer_end_ns(since_ns, tcp_timeout_ns(end->round_trip_ns + margin_ns, end->timeouts)), now_ns);
    if (open == 0) {
        end->timer_ns = NS_NEVER;
    } else if (timer_probes(end)) {
        int64_t wait_ns = 2 * end->round_trip_ns + (open == 1 ? TCP_TIMEOUT_MIN_NS : PROBE_MIN_NS);
        end->timer_ns = earlier(end->timer_ns, tcp_timer_end_ns(now_ns, wait_ns));
    }
}

/* Fills the window, first with lost segments. */
static void tcp_transmit(struct tcp_end *end, int64_t now_ns)
{
    uint64_t sent_before = end->sent;
    for (uint64_t index = 0; end->lost > 0 && end->in_flight < end->congestion.window; index++) {
        if (segment_at(end, index)->state != SEGMENT_LOST)
            continue;
        segment_resend(end, index, now_ns);
        if (index == 0)
            timer_set(end, now_ns, now_ns);
    }
    while (end->sent < end->written && end->in_flight < end->congestion.window)
        segment_send_new(end, now_ns);
    if (end->sent == sent_before)
        return;
    if (end->phase == TCP_PHASE_OPEN)
        timer_set(end, segment_at(end, 0)->sent_ns, now_ns);
    if (end->in_flight >= end->used || end->acknowledged >= end->used_until) {
        end->used = end->in_flight;
        end->used_until = end->sent;
    }
}

void tcp_write(struct tcp_end *end, uint64_t bytes, int64_t now_ns)
{
    end->written += bytes;
    tcp_transmit(end, now_ns);
}

uint64_t tcp_room_bytes(const struct tcp_end *end)
{
    int64_t packets = (int64_t)end->congestion.window - end->in_flight + timer_probes(end);
    return (uint64_t)later(packets * TCP_SEGMENT_BYTES - (int64_t)(end->written - end->sent), 0);
}

/* ---- timers ---- */

/* New bytes make the best probe, even beyond the window (tcp_send_loss_probe). */
static void probe_send(struct tcp_end *end, int64_t now_ns)
{
    struct segment *last = segment_at(end, fifo_count(&end->segments) - 1);
    end->loss_is_real = end->sent == end->written && last->passing_ticket == NEVER_PASSED;
    if (end->sent < end->written)
        segment_send_new(end, now_ns);
    else
        segment_send(end, last, now_ns);
    end->probe_until = end->sent;
}

static void phase_begin(struct tcp_end *end, enum tcp_phase phase)
{
    if (end->phase == TCP_PHASE_OPEN)
        congestion_note_loss(&end->congestion);
    end->phase = phase;
    end->phase_until = end->sent;
    end->probe_until = 0;
}

/* All segments in flight count as lost (tcp_enter_loss). */
static void tcp_time_out(struct tcp_end *end, int64_t now_ns)
{
    if (end->phase == TCP_PHASE_TIMED_OUT && end->timeouts == 0)
        congestion_note_loss(&end->congestion);
    phase_begin(end, TCP_PHASE_TIMED_OUT);
    congestion_time_out(&end->congestion);
    for (uint64_t index = 0; index < fifo_count(&end->segments); index++) {
        struct segment *segment = segment_at(end, index);
        end->loss_is_real |= segment->passing_ticket == NEVER_PASSED;
        if (segment->state == SEGMENT_IN_FLIGHT)
            segment_set_state(end, segment, SEGMENT_LOST);
    }
    CHECK(segment_at(end, 0)->state == SEGMENT_LOST);
    end->timeouts++;
    end->timed_out_ns = earlier(end->timed_out_ns, now_ns);
    tcp_transmit(end, now_ns);
}

int64_t tcp_timers_due_ns(const struct tcp_end *end)
{
    return earlier(end->timer_ns, end->receiver.timer_ns);
}

void tcp_fire_timers(struct tcp_end *end, int64_t now_ns)
{
    if (end->receiver.timer_ns <= now_ns) {
        end->receiver.replies = false;
        packet_send(end, (struct tcp_packet){0}, now_ns);
    }
    if (end->timer_ns > now_ns)
        return;
    if (timer_probes(end))
        probe_send(end, now_ns);
    else
        tcp_time_out(end, now_ns);
    timer_set(end, now_ns, now_ns);
}

/* ---- receiving ---- */

/* Applies the peer's echo to the segments. Returns how many of them have newly arrived. */
static uint32_t segments_review(struct tcp_end *end)
{
    uint32_t arrived = 0;
    for (uint64_t index = 0; index < fifo_count(&end->segments); index++) {
        struct segment *segment = segment_at(end, index);
        if (segment->first_ticket > end->peer_echo)
            break;
        if (segment->passing_ticket <= end->peer_echo) {
            arrived += segment->state != SEGMENT_ARRIVED;
            segment_set_state(end, segment, SEGMENT_ARRIVED);
        } else if (segment->ticket < end->peer_echo) {
            segment_set_state(end, segment, SEGMENT_LOST);
            end->loss_is_real = true;
        }
    }
    while (fifo_count(&end->segments) > 0 && segment_at(end, 0)->state == SEGMENT_ARRIVED)
        fifo_drop_oldest(&end->segments);
    return arrived;
}

static void round_trip_measure(struct tcp_end *end, int64_t sample_ns)
{
    int64_t error_ns = earlier(sample_ns, ROUND_TRIP_MAX_NS) - end->round_trip_ns;
    end->deviation_ns += (later(error_ns, -error_ns) - end->deviation_ns) / 4;
    end->round_trip_ns += error_ns / 8;
}

/* Ends the probe or the phase whose bytes are now acknowledged. A timeout that lost nothing, as when a link has become
 * slower, ends with the first acknowledgement (RFC 3522). */
static void phase_advance(struct tcp_end *end)
{
    if (end->phase == TCP_PHASE_TIMED_OUT && !end->loss_is_real) {
        congestion_undo(&end->congestion);
        for (uint64_t index = 0; index < fifo_count(&end->segments); index++)
            if (segment_at(end, index)->state == SEGMENT_LOST)
                segment_set_state(end, segment_at(end, index), SEGMENT_IN_FLIGHT);
        end->phase_until = 0;
    }
    bool probed = end->probe_until != 0;
    if (end->acknowledged < (probed ? end->probe_until : end->phase_until))
        return;
    if (probed && end->loss_is_real)
        congestion_note_loss(&end->congestion);
    if (end->phase == TCP_PHASE_RECOVERY || (probed && end->loss_is_real))
        congestion_end_recovery(&end->congestion);
    end->phase = TCP_PHASE_OPEN;
    end->probe_until = 0;
    end->loss_is_real = end->lost > 0;
}

static void acknowledgement_receive(struct tcp_end *end, const struct tcp_packet *packet, int64_t now_ns)
{
    bool advances = packet->acknowledges > end->acknowledged;
    uint32_t lost_before = end->lost;
    end->peer_echo = packet->echo;
    end->acknowledged = packet->acknowledges;
    uint32_t arrived = segments_review(end);
    if (arrived > 0)
        round_trip_measure(end, now_ns - packet->echo_sent_ns);
    if (advances) {
        end->timeouts = 0;
        end->timed_out_ns = NS_NEVER;
        phase_advance(end);
    }
    if (end->phase == TCP_PHASE_OPEN && end->lost > 0)
        phase_begin(end, TCP_PHASE_RECOVERY);
    if (end->phase == TCP_PHASE_RECOVERY && arrived > 0)
        congestion_reduce(&end->congestion, arrived, end->in_flight, advances && end->lost <= lost_before);
    else if (end->phase != TCP_PHASE_RECOVERY && advances)
        congestion_grow(&end->congestion, arrived, end->used, now_ns, end->round_trip_ns);
    if (advances)
        timer_set(end, now_ns, now_ns);
}

/* Returns whether its acknowledgement may wait: the packet is the next one, and at most a full segment is not yet
 * acknowledged (__tcp_ack_snd_check). */
static bool bytes_receive(struct tcp_receiver *receiver, const struct tcp_end *peer, const struct tcp_packet *packet)
{
    bool is_next = packet->from == receiver->highest && receiver->highest == receiver->received;
    receiver->replies &= packet->to > receiver->received; /* a duplicate suggests that the delay was too long */
    receiver->echo = packet->ticket;
    receiver->echo_sent_ns = packet->sent_ns;
    receiver->highest = larger(receiver->highest, packet->to);
    receiver->largest_bytes = larger(receiver->largest_bytes, packet->to - packet->from);
    if (packet->from <= receiver->received)
        receiver->received = larger(receiver->received, packet->to);
    for (uint64_t index = 0; receiver->received < receiver->highest; index++) {
        const struct segment *segment = segment_at(peer, index);
        if (segment->passing_ticket > packet->ticket)
            break;
        receiver->received = larger(receiver->received, segment->to);
    }
    return is_next && receiver->replies && receiver->received - receiver->acknowledged <= receiver->largest_bytes;
}

void tcp_receive(struct tcp_end *end, const struct tcp_end *peer, const struct tcp_packet *packet, int64_t now_ns)
{
    struct tcp_receiver *receiver = &end->receiver;
    CHECK(!packet->resets);
    if (packet->ticket != 0) {
        receiver->heard_ns = now_ns;
        bool may_wait = bytes_receive(receiver, peer, packet);
        receiver->timer_ns = earlier(receiver->timer_ns, may_wait ? tcp_timer_end_ns(now_ns, ACK_DELAY_NS) : now_ns);
    }
    if (packet->echo > end->peer_echo) {
        acknowledgement_receive(end, packet, now_ns);
        tcp_transmit(end, now_ns);
    }
    if (receiver->timer_ns <= now_ns) /* no bytes have carried the acknowledgement */
        packet_send(end, (struct tcp_packet){0}, now_ns);
}
