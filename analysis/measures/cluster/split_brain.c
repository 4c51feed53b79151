/* See split_brain.h. */
#include "analysis/measures/cluster/split_brain.h"

#include <math.h>

void split_brain_appended(struct recorder *recorder, const struct observation *seen)
{
    const struct producer_record *producer = recorder_record(recorder, &seen->message);
    if (producer == NULL || message_deaths(&seen->message) > 0 || seen->actor >= recorder->nodes ||
        seen->queue >= scenario_queue_total(recorder->scenario))
        return;
    const struct queue_watch *watch = &recorder->watches[seen->queue];
    if (seen->actor == watch->primary || watch->role[seen->actor] != ROLE_PRIMARY ||
        watch->role[watch->primary] != ROLE_PRIMARY)
        return;
    if (recorder->taken_by_deposed == NULL)
        recorder->taken_by_deposed = g_new0(struct intervals, recorder->records);
    intervals_add(&recorder->taken_by_deposed[producer - recorder->producers], seen->message.sequence);
}

void split_brain_confirmed(struct recorder *recorder, const struct producer_record *producer,
                           const struct ledger_entry *entry, const struct message *message, int64_t now_ns)
{
    if (!intervals_contain(&recorder->taken_by_deposed[producer - recorder->producers], message->sequence) ||
        entry->hold[recorder->watches[producer->partition].primary].present)
        return;
    producer->traffic->counts.split_brain++;
    traffic_witness(producer->traffic, WITNESS_SPLIT_BRAIN, now_ns, message);
}

/* A user's model can have leaders without reporting them. */
double measured_split_brain(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    bool knows_leaders = recorder->scenario->model == MODEL_BROKER;
    for (uint32_t queue = 0; !knows_leaders && queue < recorder->scenario->queue_count; queue++)
        knows_leaders = recorder->watches[queue].epoch != 0;
    return knows_leaders ? (double)run->traffic->counts.split_brain : NAN;
}
