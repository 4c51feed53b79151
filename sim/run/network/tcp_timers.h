/* When the timers of Linux's TCP fire. The constants are those of include/net/tcp.h in Linux 6.1, with HZ=250. */
#ifndef CRASHQ_TCP_TIMERS_H
#define CRASHQ_TCP_TIMERS_H

#include <stdbool.h>
#include <stdint.h>

#include "models/base/units.h"

#define TCP_RETRIES_MAX 15                   /* net.ipv4.tcp_retries2 */
#define TCP_TIMEOUT_MIN_NS (200 * NS_PER_MS) /* TCP_RTO_MIN */
#define TCP_TICK_NS (4 * NS_PER_MS)          /* a jiffy */

/* The retransmission timeout after this number of earlier ones. */
int64_t tcp_timeout_ns(int64_t round_trip_ns, unsigned retries);

/* The same for a SYN or its answer: 1 s, 2 s, 4 s and so on. */
int64_t tcp_opening_timeout_ns(unsigned retries);

/* The timer wheel (kernel/time/timer.c) rounds a wait up to a tick, and a longer one to 32 ms, 256 ms or 2 s. */
int64_t tcp_timer_end_ns(int64_t from_ns, int64_t wait_ns);

/* When Linux retransmits on a local network, if it sets its timer at this uptime after this number of retransmissions.
 * Its timeout has a whole tick for the round trip. So the retransmissions come after 0.21, 0.63, 1.46, 3.1, 6.5 and
 * 13.2 s. Those of an opening come after 1, 2, 3, 4, 5, 7 and 11 s (net.ipv4.tcp_syn_linear_timeouts). */
int64_t tcp_linux_due_ns(int64_t uptime_ns, unsigned retries, bool opens);

#endif
