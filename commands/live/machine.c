#include "commands/live/machine.h"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <gsl/gsl_statistics_double.h>

#define SAMPLES 31
#define CLOSED_PORT 1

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
