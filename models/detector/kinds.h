/* The row of a kind of failure detector. To add a kind, write a file with its row. Declare the row here, and add it to
 * the table in detector.c. Add its name to enum detector_kind, its configuration to struct detector_config, and its
 * word and keys to DETECTOR in sim/scenario/keys/keys.c. */
#ifndef CRASHQ_DETECTOR_KINDS_H
#define CRASHQ_DETECTOR_KINDS_H

#include "models/detector/detector.h"

struct detector_row {
    /* As the functions of detector.h of the same names. */
    int64_t (*send_ns)(const struct detector_config *config);
    int64_t (*check_ns)(const struct detector_config *config);
    int64_t (*tolerance_ns)(const struct detector_config *config);
    int64_t (*slowest_ns)(const struct detector_config *config);
    /* Kinds that count heartbeats; NULL: this one counts bytes. */
    int64_t (*suspects_ns)(const struct detector_config *config, const struct arrivals *arrivals);
    /* Updates the window after a heartbeat, or after the opening (sequence 0); NULL: the kind has no window. */
    void (*learn)(struct arrivals *arrivals, const struct detector_config *config, uint64_t sequence, int64_t now_ns);
    /* The size of its own state, which follows the window; NULL: it has none. */
    uint64_t (*own_bytes)(const struct detector_config *config);
};

extern const struct detector_row detector_heartbeat, detector_phi, detector_freshness, detector_monitor;
extern const struct detector_row detector_learned;

int64_t detector_interval_ns(const struct detector_config *config); /* for send_ns */
int64_t detector_at_deadline(const struct detector_config *config); /* for check_ns: 0 */

/* The window: the latest samples, with their mean and standard deviation. It holds at least one for the mean. */
void window_add(struct arrivals *arrivals, uint32_t window, int64_t sample_ns);
int64_t window_mean_ns(const struct arrivals *arrivals);
int64_t window_deviation_ns(const struct arrivals *arrivals);

#endif
