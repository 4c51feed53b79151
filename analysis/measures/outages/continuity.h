/* Tracks the longest gap in the confirms or the deliveries of a queue, as its clients see them. recorder.c, which
 * collects the measures of a run, reports each attempt and each answer here.
 *
 * A gap lasts from one answer to the next. The first one begins with the first attempt, and one without an end lasts
 * until the last attempt, so a queue that never returns has a long gap. */
#ifndef CRASHQ_CONTINUITY_H
#define CRASHQ_CONTINUITY_H

#include <stdbool.h>
#include <stdint.h>

struct continuity {
    bool began;
    int64_t answered_ns, gap_max_ns;
    uint64_t connections_lost;
};

static inline void continuity_attempt(struct continuity *continuity, int64_t now_ns)
{
    if (!continuity->began)
        continuity->answered_ns = now_ns;
    continuity->began = true;
    if (now_ns - continuity->answered_ns > continuity->gap_max_ns)
        continuity->gap_max_ns = now_ns - continuity->answered_ns;
}

static inline void continuity_answer(struct continuity *continuity, int64_t now_ns)
{
    if (continuity->began)
        continuity_attempt(continuity, now_ns);
    continuity->answered_ns = now_ns;
}

#endif
