/* Measures the machine, without a broker. Only in a sandbox. */
#ifndef CRASHQ_LIVE_MACHINE_H
#define CRASHQ_LIVE_MACHINE_H

#include "commands/live/lan.h"

struct processor_time { /* of the processors that this process may use, in ticks */
    double busy, all;
};
struct processor_time machine_processor_time(void);

/* Medians: half of a round trip to a host, and a small write with fdatasync(). */
int64_t machine_latency_ns(const struct lan *lan);
int64_t machine_fsync_ns(void);

#endif
