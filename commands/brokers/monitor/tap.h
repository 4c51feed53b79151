/* The connection of a client, as its node counts it. One confirm or acknowledgement can cover many messages, so a tap
 * remembers the open ones. */
#ifndef CRASHQ_MONITOR_TAP_H
#define CRASHQ_MONITOR_TAP_H

#include "commands/brokers/monitor/metric.h"
#include "sim/scenario/scenario.h"

struct counters {
    /* Second index: 1 for quorum queues. Third one: enum dead_lettering. Both are 0 for metrics without that label */
    double of[METRICS][2][DEAD_LETTERS_AT_LEAST_ONCE + 1];
    double latency[METRIC_VALUES_MAX], sizes[METRIC_VALUES_MAX];
};

struct tap {
    GTree *publishes, *deliveries; /* by channel and tag */
    GHashTable *channels;          /* number -> struct tapped_channel */
    GHashTable *consumers;         /* number -> struct tapped_consumer; it stays after a cancel */
    GArray *unread;                /* struct frame: publishes that an alarm keeps in the socket */
    struct frame next;             /* of a simulated client: the frame that will arrive next */
};

struct tap *tap_new(void);
void tap_free(struct tap *tap);
/* A simulated client has the channel 0 from the start. The node learns of other channels by their first frame. */
void tap_open_channel(struct tap *tap, struct counters *counters, uint16_t number);
/* The member `count` of a publish must be the number of its queues. */
void tap_received(struct tap *tap, struct counters *counters, int64_t now_ns, const struct frame *frame);
/* Counts the unread publishes, when the alarms are over. */
void tap_unblock(struct tap *tap, struct counters *counters, int64_t now_ns);
void tap_sent(struct tap *tap, struct counters *counters, const struct scenario *scenario, int64_t now_ns,
              const struct frame *frame);

struct tap_census {
    double channels, publishers, consumers, unconfirmed;
};
void tap_count(const struct tap *tap, struct tap_census *census); /* adds to it */

#endif
