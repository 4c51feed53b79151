/* The failure detector `heartbeat` at one end of a connection, and the counts that the judge compares it with
 * (models/oracle/liveness/detection.c). In a run the simulator hosts it; in a check of detectors, the connection. */
#ifndef CRASHQ_WATCH_H
#define CRASHQ_WATCH_H

#include "models/contract/contract.h"
#include "models/detector/detector.h"

struct watch {
    struct traffic traffic;
    uint8_t spoke; /* something was sent since it beat last */
    uint8_t looks; /* checks since the last byte arrived, at most UINT8_MAX */
    uint8_t spare; /* detector_spare_misses(): the judge does not see these checks */
    bool suspects; /* this end suspects its peer, and keeps the connection; with detectors of any kind */
};
static_assert(sizeof(struct watch) == 8, "no padding in stored structs");

static inline void watch_opened(struct watch *watch)
{
    *watch = (struct watch){.spoke = 1};
    traffic_opened(&watch->traffic);
}

static inline void watch_allow(struct watch *watch, uint8_t spare_misses)
{
    watch->spare = watch->traffic.spare = spare_misses;
}

static inline void watch_sent(struct watch *watch)
{
    traffic_sent(&watch->traffic);
    watch->spoke = 1;
}

static inline void watch_heard(struct watch *watch)
{
    traffic_heard(&watch->traffic);
    watch->looks = 0;
}

/* Both return the detector's decision as an observation for the judge. The host adds actor and connection. */
static inline struct observation watch_beat(struct watch *watch)
{
    struct observation told = {.kind = OBSERVE_HEARTBEAT, .tag = !watch->spoke};
    told.value = traffic_beat(&watch->traffic);
    watch->spoke = 0;
    return told;
}

static inline struct observation watch_look(struct watch *watch)
{
    watch->looks = (uint8_t)(watch->looks + (watch->looks < UINT8_MAX));
    struct observation told = {.kind = OBSERVE_CHECK, .tag = watch->looks};
    told.tag = told.tag > watch->spare ? told.tag - watch->spare : 1;
    told.value = traffic_check(&watch->traffic);
    return told;
}

#endif
