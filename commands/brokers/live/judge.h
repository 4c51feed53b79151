/* Turns the log of a real run into measures, verdicts about properties, and the events of its trace. */
#ifndef CRASHQ_LIVE_JUDGE_H
#define CRASHQ_LIVE_JUDGE_H

#include "analysis/measures/measures.h"
#include "commands/brokers/live/log.h"
#include "sim/world/event.h"
#include "sim/world/shape.h"

struct live_judgement { /* the caller frees `measures` and `events` */
    struct measures *measures;
    struct history_totals totals; /* a property that was not exercised is not tested */
    GArray *events;               /* struct event, with one EVENT_BROKEN or EVENT_LOST for each breach */
    uint64_t undecided;           /* missing messages that may have reached a delivery limit; they count as exhausted */
};

/* `unpromised`: bits of the properties that the broker does not promise, whatever the shape says. */
struct live_judgement live_judge(const struct world_shape *shape, const struct live_log *log, const bool *unpromised);
/* Whether a breach in this queue breaks a promise. */
bool live_is_promised(const struct world_shape *shape, const bool *unpromised, uint32_t queue, enum property property);

#endif
