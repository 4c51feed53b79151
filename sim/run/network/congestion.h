/* The congestion window of a TCP sender (tcp.h): how many packets it may have in flight. This is CUBIC (RFC 9438), the
 * default of Linux, with proportional rate reduction during a recovery (RFC 6937).
 *
 * The window doubles in each round trip until the first loss. Each loss cuts it to 70 %, and a timeout to one packet.
 * It then regrows along a cubic curve in time, or as fast as Reno's would, whichever is faster. */
#ifndef CRASHQ_CONGESTION_H
#define CRASHQ_CONGESTION_H

#include <stdbool.h>
#include <stdint.h>

struct cubic_epoch { /* the growth since the last loss */
    bool has_begun;
    int64_t began_ns;
    int64_t plateau_ms; /* K: how long the curve takes to return to `plateau` */
    uint32_t plateau;
    uint32_t reno_window, reno_acks;
    uint32_t acks_per_step; /* the window grows by one packet for so many acknowledged ones */
    uint32_t rated_window;  /* the window and the time for which that was computed */
    int64_t rated_ns;
};

struct congestion {                             /* all sizes are packets */
    uint32_t window, threshold;                 /* slow start ends at the threshold */
    uint32_t prior_window, prior_threshold;     /* before the last loss */
    uint32_t peak;                              /* W_max; 0: there was no loss since the last timeout */
    uint32_t acks;                              /* since the last step */
    uint32_t recovery_delivered, recovery_sent; /* since the last loss; the sender counts the second */
    struct cubic_epoch epoch;
};

void congestion_init(struct congestion *congestion);

/* Outside a recovery, `acked` packets have arrived. `used` is the most that were recently in flight: a window that does
 * not limit the sender does not grow. */
void congestion_grow(struct congestion *congestion, uint32_t acked, uint32_t used, int64_t now_ns,
                     int64_t round_trip_ns);

/* A packet was lost: lowers the threshold. */
void congestion_note_loss(struct congestion *congestion);
/* During a recovery, `acked` packets have arrived. `is_clean`: they have closed the first gap, and revealed no loss. */
void congestion_reduce(struct congestion *congestion, uint32_t acked, uint32_t in_flight, bool is_clean);
void congestion_end_recovery(struct congestion *congestion);

void congestion_time_out(struct congestion *congestion);
/* No packet was lost after all (RFC 4015). */
void congestion_undo(struct congestion *congestion);

#endif
