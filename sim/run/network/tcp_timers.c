/* Computes when the timers of Linux's TCP fire (tcp_timers.h). */
#include "sim/run/network/tcp_timers.h"

#define TIMEOUT_MAX_NS (120 * NS_PER_S) /* TCP_RTO_MAX */
#define TIMEOUT_OPENING_NS NS_PER_S     /* TCP_TIMEOUT_INIT */
#define LINEAR_OPENINGS 4               /* net.ipv4.tcp_syn_linear_timeouts, since Linux 6.5 */
#define WHEEL_SLOTS 63                  /* of each level */
#define WHEEL_FACTOR 8                  /* between the slots of two levels */

static int64_t backed_off_ns(int64_t wait_ns, unsigned retries)
{
    for (; retries > 0 && wait_ns < TIMEOUT_MAX_NS; retries--)
        wait_ns *= 2;
    return wait_ns < TIMEOUT_MAX_NS ? wait_ns : TIMEOUT_MAX_NS;
}

int64_t tcp_timeout_ns(int64_t round_trip_ns, unsigned retries)
{
    return backed_off_ns(ns_later(TCP_TIMEOUT_MIN_NS, round_trip_ns), retries);
}

int64_t tcp_opening_timeout_ns(unsigned retries)
{
    return backed_off_ns(TIMEOUT_OPENING_NS, retries);
}

int64_t tcp_timer_end_ns(int64_t from_ns, int64_t wait_ns)
{
    int64_t slot_ns = TCP_TICK_NS;
    while (wait_ns / WHEEL_SLOTS >= slot_ns)
        slot_ns *= WHEEL_FACTOR;
    return ns_later(ns_later(from_ns, wait_ns) / slot_ns * slot_ns, slot_ns);
}

int64_t tcp_linux_due_ns(int64_t uptime_ns, unsigned retries, bool opens)
{
    if (!opens)
        return tcp_timer_end_ns(uptime_ns, tcp_timeout_ns(TCP_TICK_NS, retries));
    unsigned doublings = retries > LINEAR_OPENINGS ? retries - LINEAR_OPENINGS : 0;
    return tcp_timer_end_ns(uptime_ns, tcp_opening_timeout_ns(doublings));
}
