/* Measures the machine. Only in a sandbox, unless a function reads a log. */
#ifndef CRASHQ_LIVE_MACHINE_H
#define CRASHQ_LIVE_MACHINE_H

#include "commands/brokers/live/lan.h"
#include "sim/world/shape.h"

struct processor_time { /* of the processors that this process may use, in ticks */
    double busy, all;
};
struct processor_time machine_processor_time(void);

/* Medians: half of a round trip to a host, and a small write with fdatasync(). */
int64_t machine_latency_ns(const struct lan *lan);
int64_t machine_fsync_ns(void);

/* The median time of one trip between two processes, with their waking and their work. It follows from the confirms
 * before the first fault for which a producer has waited alone, or from the deliveries of a log without confirms.
 * 0: there is none. */
int64_t machine_trip_ns(const struct live_log *log, const struct world_shape *shape);

#endif
