/* Measures Kafka-style topics, which scenarios call logs, from the events that recorder.c passes on during a run. A
 * record (message) counts as delivered when all consumer groups have polled it, and as consumed when all have processed
 * it. It is duplicated whenever one group processes it again. */
#ifndef CRASHQ_MEASURES_TOPICS_H
#define CRASHQ_MEASURES_TOPICS_H

#include "analysis/measures/recorder.h"

void topics_begin(struct recorder *recorder);
void topics_end(struct recorder *recorder);

/* Returns the observation as the other measures must see it, perhaps in *ret_changed; NULL: they must not. */
const struct observation *topics_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen,
                                          struct observation *ret_changed);

/* At the end of a run. Adds to `lost_from`, as messages_close() does. */
void topics_close(struct recorder *recorder, uint64_t *lost_from);

/* Whether a group has passed this record of a log, and will not come back to it. */
bool topics_passed(const struct recorder *recorder, const struct producer_record *producer,
                   const struct ledger_entry *entry);

/* Whether each group that has passed the record has a living member that still holds it. */
bool topics_at_members(const struct recorder *recorder, const struct producer_record *producer,
                       const struct ledger_entry *entry);

static inline bool record_has_topic(const struct recorder *recorder, const struct producer_record *producer)
{
    return recorder->topics != NULL && scenario_role(recorder->scenario, producer->queue) != TOPIC_NONE;
}

/* The holds that a message needs besides those of the nodes: one for its log, and one for each of several groups. */
static inline uint32_t topics_holds(const struct recorder *recorder, const struct producer_record *producer)
{
    if (!record_has_topic(recorder, producer))
        return 0;
    uint32_t groups = recorder->scenario->queues[producer->queue].topic.groups;
    return 1 + (groups > 1 ? groups : 0);
}

#endif
