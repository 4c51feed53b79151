/* Computes how long Linux's TCP needs to repair lost packets, in one direction of a connection. The simulator uses it
 * to delay the frames on a lossy link.
 *
 * Fast retransmit (RACK, RFC 8985; net/ipv4/tcp_recovery.c): a packet is sent again when a later one was acknowledged,
 * and it has been out for a round trip and a quarter.
 *
 * Tail loss probe (tcp_schedule_loss_probe): without a later packet, the last one is sent again after two round trips
 * and 2 ms, and its acknowledgement reveals the losses before it. If it is the only one, the probe waits for as long
 * as a timeout, because the peer may be delaying its acknowledgement.
 *
 * Timeout (RFC 6298): a round trip and 200 ms, doubled each time. It repairs a lost probe. It also repairs a lost
 * retransmission unless other packets are in flight, because in recovery only acknowledgements release new packets
 * (tcp_cwnd_reduction).
 *
 * So the arrival of a lost packet depends on packets that are not sent yet. The tail holds such packets, each with its
 * arrival if nothing follows. The next packet revises these times. There is no congestion window, and acknowledgements
 * are not lost. */
#ifndef CRASHQ_TCP_H
#define CRASHQ_TCP_H

#include <stdbool.h>
#include <stdint.h>

#define TCP_RETRIES_MAX 15     /* net.ipv4.tcp_retries2 */
#define TCP_SEGMENT_BYTES 1448 /* Ethernet, with timestamps */
#define TCP_TAIL_MAX 4         /* after more losses in a row, the earlier ones keep their times */
#define TCP_DENSE_PACKETS 3    /* so many packets per round trip keep acknowledgements coming during a recovery */

/* The last packet of a frame. */
struct tcp_packet {
    int64_t sent_ns, latency_ns;
    uint8_t losses;       /* how often it is lost in a row */
    uint8_t inner_losses; /* the most among the earlier packets of its frame */
    bool opens;           /* SYN, or its answer */
};

struct tcp_sender {
    struct tcp_packet tail[TCP_TAIL_MAX];
    uint32_t tail_count;
    int64_t timer_ns;                           /* the first retransmission of the tail, if nothing follows */
    int64_t settled_ns;                         /* arrival of the last packet before the tail */
    int64_t last_ns;                            /* arrival of the last packet */
    int64_t acknowledged_ns[TCP_DENSE_PACKETS]; /* a round trip after each of the last packets, the oldest first */
};

/* Sends a packet. Returns the number N of packets directly before it whose arrivals it revises. `ret_arrivals_ns` gets
 * their N times and then its own, in ascending order. */
uint32_t tcp_send(struct tcp_sender *sender, const struct tcp_packet *packet, int64_t round_trip_ns,
                  int64_t ret_arrivals_ns[TCP_TAIL_MAX]);

/* The retransmission timeout after this number of earlier ones. */
int64_t tcp_timeout_ns(int64_t round_trip_ns, unsigned retries);

/* When Linux retransmits on a local network, if it sets its timer at this uptime after this number of retransmissions.
 * Its timeout has a whole tick for the round trip. Its timer wheel (kernel/time/timer.c, with HZ=250) rounds a longer
 * wait up to 32 ms, 256 ms or 2 s. So the retransmissions come after 0.21, 0.63, 1.46, 3.1, 6.5 and 13.2 s. Those of an
 * opening come after 1, 2, 3, 4, 5, 7 and 11 s (net.ipv4.tcp_syn_linear_timeouts). */
int64_t tcp_linux_due_ns(int64_t uptime_ns, unsigned retries, bool opens);

#endif
