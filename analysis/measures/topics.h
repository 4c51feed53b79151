/* The measures of logs. A record counts as delivered when all groups have polled it, and as consumed when all have
 * processed it. It is duplicated whenever one group processes it again. */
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

static inline bool record_has_topic(const struct recorder *recorder, const struct producer_record *producer)
{
    return recorder->topics != NULL && scenario_role(recorder->scenario, producer->queue) != TOPIC_NONE;
}

#endif
