/* Lets a test of a real broker control simulated machines (hosts), for example to pause one or cut its power. The first
 * traced process (the driver) calls these functions. Each request (order) is a special prctl() that the tracer
 * intercepts. */
#include "real/supervisor/hosts.h"

#include <netinet/in.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "models/base/check.h"
#include "real/supervisor/host_requests.h"

#define FIRST_ADDRESS (INADDR_LOOPBACK + 256)

uint32_t host_address(uint32_t host)
{
    return host == HOST_HUB ? INADDR_LOOPBACK : FIRST_ADDRESS + host;
}

uint32_t host_at(uint32_t address)
{
    return address - FIRST_ADDRESS < HOSTS_MAX ? address - FIRST_ADDRESS : HOST_HUB;
}

/* Returns the tracer's answer. An order fails only outside of a tree, or with invalid values. */
static long host_order_give(enum host_order order, uint32_t host, int64_t first, int64_t second, int64_t third)
{
    long answer = syscall(SYS_prctl, HOST_ORDER, (long)order, (long)host, first, second, third);
    CHECK(answer >= 0);
    return answer;
}

void host_enter(uint32_t host)
{
    host_order_give(HOST_ENTER, host, 0, 0, 0);
}

void host_pause(uint32_t host, bool paused)
{
    host_order_give(HOST_PAUSE, host, paused, 0, 0);
}

void host_power(uint32_t host, bool on)
{
    host_order_give(HOST_POWER, host, on, 0, 0);
}

void host_part_enter(uint32_t part)
{
    host_order_give(HOST_PART_ENTER, HOST_HUB, part, 0, 0);
}

void host_parts_hold(int64_t time_ns)
{
    host_order_give(HOST_PARTS_HOLD, HOST_HUB, time_ns, 0, 0);
}

struct process_set_state host_parts_signal(uint32_t host, struct process_set_signal signal)
{
    struct process_set_state state = {0};
    host_order_give(HOST_SIGNAL, host, (int64_t)(uintptr_t)&signal, (int64_t)(uintptr_t)&state, 0);
    return state;
}

void host_clock_set(uint32_t host, int64_t jump_ns, int64_t gain_ppm)
{
    host_order_give(HOST_CLOCK_SET, host, jump_ns, gain_ppm, 0);
}

int64_t host_computed_ns(uint32_t host)
{
    return host_order_give(HOST_COMPUTED, host, 0, 0, 0);
}

void host_quota_set(uint32_t host, int64_t computed_ns)
{
    host_order_give(HOST_QUOTA_SET, host, computed_ns, 0, 0);
}

void host_lane_set(uint32_t from, uint32_t to, int64_t loss_ppm, int64_t delay_ns)
{
    host_order_give(HOST_LANE_SET, from, to, loss_ppm, delay_ns);
}

bool host_reset(uint32_t host, uint16_t port)
{
    return host_order_give(HOST_RESET, host, port, RESET_BOTH, 0) > 0;
}

bool host_reset_parts(uint32_t host, uint32_t parts)
{
    return host_order_give(HOST_RESET, host, (int64_t)parts << RESET_PARTS_SHIFT, RESET_BOTH, 0) > 0;
}

bool host_silence(uint32_t host)
{
    return host_order_give(HOST_RESET, host, 0, RESET_PEERS_SILENTLY, 0) > 0;
}

bool host_reset_side(uint32_t host, bool of_peers, int64_t mute_ns)
{
    return host_order_give(HOST_RESET, host, 0, of_peers ? RESET_PEERS : RESET_HOST, mute_ns) > 0;
}

void host_watch(uint32_t host, uint32_t wakers, struct host_traffic *ret_traffic)
{
    host_order_give(HOST_WATCH, host, wakers, (int64_t)(uintptr_t)ret_traffic, 0);
}

bool host_forward(uint32_t host, uint16_t port, uint32_t to, uint16_t to_port)
{
    return host_order_give(HOST_FORWARD, host, port, to, to_port) > 0;
}

int64_t host_report(const void *bytes, size_t count)
{
    return host_order_give(HOST_TELL, HOST_HUB, (int64_t)(uintptr_t)bytes, (int64_t)count, 0);
}

void host_disk_set(uint32_t host, const struct host_disk *disk)
{
    host_order_give(HOST_DISK_SET, host, (int64_t)(uintptr_t)disk, 0, 0);
}

void host_disk_sync(uint32_t host)
{
    host_order_give(HOST_DISK_SYNC, host, 0, 0, 0);
}

uint64_t host_disk_watch(uint32_t host, int signal)
{
    return (uint64_t)host_order_give(HOST_DISK_WATCH, host, signal, 0, 0);
}

void host_disk_slow(uint32_t host, int64_t factor_ppm)
{
    host_order_give(HOST_DISK_SLOW, host, factor_ppm, 0, 0);
}
