#include "commands/live/machine.h"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <gsl/gsl_statistics_double.h>

#include "models/base/bits.h"

#define SAMPLES 31
#define CLOSED_PORT 1
#define TRIPS_MAX 1000 /* samples */

struct processor_time machine_processor_time(void)
{
    enum { IDLE = 3, IO_WAIT = 4, COLUMNS = 8 }; /* proc(5) */
    struct processor_time time = {0};
    g_autofree char *text = NULL;
    cpu_set_t ours;
    if (sched_getaffinity(0, sizeof ours, &ours) != 0 || !g_file_get_contents("/proc/stat", &text, NULL, NULL))
        return time;
    for (char *at = text; (at = strstr(at, "\ncpu")) != NULL;) {
        size_t processor = g_ascii_strtoull(at + strlen("\ncpu"), &at, 10);
        for (int column = 0; column < COLUMNS && CPU_ISSET(processor, &ours); column++) {
            double ticks = g_ascii_strtod(at, &at);
            time.all += ticks;
            time.busy += column == IDLE || column == IO_WAIT ? 0 : ticks;
        }
    }
    return time;
}

int64_t machine_latency_ns(const struct lan *lan)
{
    double samples_ns[SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
        int64_t began_ns = live_clock_ns();
        lan_accepts(lan, 0, CLOSED_PORT);
        samples_ns[i] = (double)(live_clock_ns() - began_ns) / 2;
    }
    return (int64_t)gsl_stats_median(samples_ns, 1, SAMPLES);
}

int64_t machine_fsync_ns(void)
{
    static const char record[256];
    double samples_ns[SAMPLES] = {0};
    int file = open("fsync", O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    for (int i = 0; i < SAMPLES; i++) {
        int64_t began_ns = live_clock_ns();
        if (write(file, record, sizeof record) > 0 && fdatasync(file) == 0)
            samples_ns[i] = (double)(live_clock_ns() - began_ns);
    }
    close(file);
    return (int64_t)gsl_stats_median(samples_ns, 1, SAMPLES);
}

/* There and back: between client and node, between that node and the leader, and between leader and follower. 0: it is
 * unknown, or the confirm also waits for timers. */
static int confirm_trips(const struct scenario *scenario, const struct observation *sent)
{
    if (sent->message.route >= scenario->queue_count)
        return 0;
    const struct scenario_queue *queue = &scenario->queues[sent->message.route];
    if (queue->replication != REPLICATION_NONE && !queue->quorum)
        return 0;
    return 2 * (1 + (sent->connection / 2 != queue->first) + (bits_count(queue->replicas) > 1));
}

int64_t machine_trip_ns(const struct live_log *log, const struct scenario *scenario)
{
    struct {
        int64_t sent_ns;
        uint32_t open;
        int trips;
    } producers[LIVE_ACTORS_MAX] = {0};
    double samples_ns[TRIPS_MAX];
    size_t count = 0;
    struct history_event event;
    for (uint64_t i = 0; i < live_log_count(log) && count < TRIPS_MAX; i++) {
        if (!live_log_at(log, i, &event))
            continue;
        if (event.kind == HISTORY_FAULT_BEGINS)
            break;
        const struct observation *seen = event.observation;
        if (event.kind != HISTORY_OBSERVED || (seen->kind != OBSERVE_SENT && seen->kind != OBSERVE_ANSWERED))
            continue;
        uint32_t actor = seen->actor;
        if (seen->kind == OBSERVE_SENT) {
            producers[actor].trips = producers[actor].open++ == 0 ? confirm_trips(scenario, seen) : 0;
            producers[actor].sent_ns = event.time_ns;
        } else if (--producers[actor].open == 0 && producers[actor].trips != 0 && !(seen->flags & FRAME_NEGATIVE)) {
            int64_t wait_ns = event.time_ns - producers[actor].sent_ns - log->machine.fsync_ns;
            samples_ns[count++] = (double)MAX(wait_ns, 0) / producers[actor].trips;
        }
    }
    return count == 0 ? 0 : (int64_t)gsl_stats_median(samples_ns, 1, count);
}
