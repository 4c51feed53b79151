/* One end of a TCP connection, packet by packet, with the parts of Linux that decide when bytes arrive. It counts
 * bytes, and its user keeps their content. The simulator uses it on lossy links (lossy_links.c), and virtual time for
 * all connections between machines (real/supervisor/network/tcp_emulation.c).
 *
 * - The congestion window limits the packets in flight (congestion.h). The bytes that wait for it then share packets.
 * - A segment is sent again when a later transmission is acknowledged (RACK, RFC 8985).
 * - After two round trips of silence, a tail loss probe tries to provoke that acknowledgement.
 * - The timeout is a round trip and 200 ms, doubled each time (RFC 6298). It repairs the loss of all packets in flight,
 *   or of their acknowledgements. A small window makes that common, so timeouts cause most of the delay.
 * - An end that usually replies delays its acknowledgement by up to 40 ms, so that a reply can carry it.
 *
 * Each transmission has a ticket, counted from 1, and each packet echoes the newest ticket that its sender has
 * received. Packets never overtake each other, so the echo says which segments have arrived and which are lost. It
 * takes the place of selective acknowledgements. The receiver's window is unlimited. */
#ifndef CRASHQ_TCP_H
#define CRASHQ_TCP_H

#include "models/base/draw.h"
#include "sim/run/network/congestion.h"
#include "sim/run/network/fifo.h"
#include "sim/run/network/tcp_timers.h"

#define TCP_SEGMENT_BYTES 1448 /* Ethernet, with timestamps */
#define TCP_PATH_CUT_PPM 1000000

struct tcp_path { /* from an end to its peer; the user may change the loss and the delay between any two calls */
    int64_t loss_ppm, delay_ns;
    struct stream losses;
};

struct tcp_packet {
    int64_t due_ns;
    uint64_t from, to; /* its bytes, as offsets in the stream */
    uint64_t ticket;   /* 0: it has no bytes */
    int64_t sent_ns;
    uint64_t acknowledges, echo;
    int64_t echo_sent_ns;
    bool resets;
};

enum tcp_phase { TCP_PHASE_OPEN, TCP_PHASE_RECOVERY, TCP_PHASE_TIMED_OUT };

struct tcp_receiver {
    uint64_t received;      /* the peer's bytes that have arrived without a gap */
    uint64_t highest;       /* ... or behind one */
    uint64_t acknowledged;  /* ... and that a packet has reported */
    uint64_t largest_bytes; /* of one packet */
    uint64_t echo;
    int64_t echo_sent_ns;
    int64_t heard_ns; /* when bytes last arrived */
    int64_t timer_ns; /* of the delayed acknowledgement */
    bool replies;     /* this end has promptly sent bytes in response */
};

struct tcp_end {
    struct tcp_path path;
    struct fifo packets;                  /* struct tcp_packet: on their way to the peer */
    struct fifo segments;                 /* sent, and not acknowledged without a gap */
    uint64_t written, sent, acknowledged; /* offsets in its stream */
    uint64_t tickets, peer_echo;
    uint32_t in_flight, lost; /* segments; the others have arrived behind a gap */
    uint32_t used;            /* the most in flight, until `used_until` is acknowledged */
    uint64_t used_until;
    struct congestion congestion;
    enum tcp_phase phase;
    uint64_t phase_until; /* the phase is open again when this is acknowledged */
    uint64_t probe_until; /* the same for a tail loss probe; 0: there is none */
    bool loss_is_real;    /* the probe or the phase repairs a lost segment, and not only a late or lost ACK */
    int64_t round_trip_ns, deviation_ns; /* smoothed */
    int64_t timer_ns;
    uint32_t timeouts;    /* in a row */
    int64_t timed_out_ns; /* the first of them; NS_NEVER: there is none */
    struct tcp_receiver receiver;
};

/* The user then seeds `path.losses`. */
void tcp_init(struct tcp_end *end, int64_t round_trip_ns);
void tcp_free(struct tcp_end *end);

/* Appends bytes to the stream, and sends as many as the window allows. */
void tcp_write(struct tcp_end *end, uint64_t bytes, int64_t now_ns);
/* How many more bytes would leave at once, or with the next probe. */
uint64_t tcp_room_bytes(const struct tcp_end *end);
void tcp_send_reset(struct tcp_end *end, int64_t now_ns);

/* When the next packet of this end reaches its peer; NS_NEVER: none is on its way. */
int64_t tcp_arrival_ns(const struct tcp_end *from);
/* Takes that packet off the path. */
struct tcp_packet tcp_take_packet(struct tcp_end *from);
/* Afterwards, `end->receiver.received` bytes of the peer's stream can be read. */
void tcp_receive(struct tcp_end *end, const struct tcp_end *peer, const struct tcp_packet *packet, int64_t now_ns);

/* When tcp_fire_timers() is next due, or NS_NEVER. */
int64_t tcp_timers_due_ns(const struct tcp_end *end);
void tcp_fire_timers(struct tcp_end *end, int64_t now_ns);

#endif
