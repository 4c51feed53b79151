/* Executes requests (orders) to control a simulated machine (host), such as a pause or a power loss. A traced
 * process sends them with the functions of hosts.h, and this code runs in the tracer. */
#include "real/supervisor/host_requests.h"

#include <errno.h>
#include <signal.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/network/links.h"

static long on_host_enter(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)values;
    thread->host = host;
    links_need(tree);
    if (thread->process->id != tree->command)
        thread->process->host = host;
    return 0;
}

static long on_host_pause(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    if (host == HOST_HUB)
        return -EINVAL;
    processes_pause(tree, host, values[0] != 0);
    return 0;
}

static long on_host_power(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    bool on = values[0] != 0;
    if (host == HOST_HUB)
        return -EINVAL;
    tree->hosts[host].off = !on;
    links_power(tree, host);
    if (!on) {
        if (tree->hosts[host].disk != NULL) /* first, because the end of a process closes its files */
            disk_lose_power(tree, tree->hosts[host].disk);
        processes_signal(tree, host, SIGKILL);
        threads_settle(tree);
    }
    return 0;
}

static long on_host_signal(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    struct process_set_signal signal;
    if (host == HOST_HUB || !memory_read(thread->id, (uint64_t)values[0], &signal, sizeof signal))
        return -EINVAL;
    parts_signal(tree, host, signal);
    struct process_set_state state = parts_state(tree);
    return memory_write(thread->id, (uint64_t)values[1], &state, sizeof state) ? 0 : -EFAULT;
}

static long on_host_part_enter(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)tree, (void)host;
    thread->founds = (uint32_t)CLAMP(values[0], 0, PROCESS_SET_PARTS_MAX);
    return 0;
}

static long on_host_parts_hold(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    parts_hold(tree, values[0] == NS_NEVER ? NS_NEVER : clock_due_ns(tree, host, CLOCK_MONOTONIC, values[0]));
    return 0;
}

static long on_host_computed(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread, (void)values;
    return tree->hosts[host].computed_ns;
}

static long on_host_quota_set(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    tree->hosts[host].quota_ns = values[0];
    return 0;
}

static request_handler *const request_handlers[HOST_ORDERS] = {
    [HOST_ENTER] = on_host_enter,           [HOST_PAUSE] = on_host_pause,
    [HOST_POWER] = on_host_power,           [HOST_LANE_SET] = on_host_lane_set,
    [HOST_RESET] = on_host_reset,           [HOST_CLOCK_SET] = on_host_clock_set,
    [HOST_COMPUTED] = on_host_computed,     [HOST_DISK_SET] = on_host_disk_set,
    [HOST_DISK_SYNC] = on_host_disk_sync,   [HOST_DISK_SLOW] = on_host_disk_slow,
    [HOST_DISK_WATCH] = on_host_disk_watch, [HOST_SIGNAL] = on_host_signal,
    [HOST_WATCH] = on_host_watch,           [HOST_FORWARD] = on_host_forward,
    [HOST_TELL] = on_host_report,           [HOST_PART_ENTER] = on_host_part_enter,
    [HOST_QUOTA_SET] = on_host_quota_set,   [HOST_PARTS_HOLD] = on_host_parts_hold,
};

enum step call_order(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    const int64_t values[HOST_ORDER_VALUES] = {(int64_t)argument[3], (int64_t)argument[4], (int64_t)argument[5]};
    if (argument[1] >= HOST_ORDERS || argument[2] > HOST_HUB)
        return call_answer(thread, -EINVAL, STEP_WORKS);
    return call_answer(thread, request_handlers[argument[1]](tree, thread, (uint32_t)argument[2], values), STEP_WORKS);
}
