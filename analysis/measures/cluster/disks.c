/* Counts disk errors, damaged logs, repairs and reported data losses during a run, for the table in measures.c. It also
 * decides whether disk damage explains (excuses) the lost messages of a queue, so that the broker is not blamed. */
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/recorder.h"
#include "models/base/bits.h"

/* The queues that a node with a damaged log must repair, or report as lost. */
static bool node_has_part(const struct scenario_queue *queue, node_set replicas, uint32_t node)
{
    if (queue->replication == REPLICATION_NONE)
        return queue->first == node;
    return (replicas >> node & 1) != 0;
}

void disks_damaged(struct recorder *recorder, uint32_t node)
{
    for (uint32_t queue = 0; queue < scenario_queue_total(recorder->scenario); queue++) {
        const struct scenario_queue *scenario = &recorder->scenario->queues[queue];
        struct queue_traffic *traffic = &recorder->traffic[scenario_topic(recorder->scenario, queue)];
        node_set replicas = recorder_replicas(recorder, queue);
        if (node_has_part(scenario, replicas, node))
            traffic->unsound |= node_bit(node);
        traffic->outnumbered |= 2 * bits_count(traffic->unsound) > bits_count(replicas);
    }
}

/* A queue that is not a quorum queue may still owe its report. */
bool disks_excuse(const struct recorder *recorder, uint32_t queue)
{
    if (queue >= recorder->scenario->queue_count)
        return false;
    const struct queue_traffic *traffic = &recorder->traffic[queue];
    return traffic->reports_loss ||
           (recorder->scenario->queues[queue].quorum ? traffic->outnumbered : traffic->unsound);
}

void disks_fault(struct recorder *recorder, const struct history_event *event)
{
    if (event->kind == HISTORY_FAULT_BEGINS &&
        recorder->scenario->faults[event->fault].kind->disk == FAULT_DAMAGES_DISK)
        recorder->disks.unread |= node_bit(event->actor);
}

void disks_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    struct disk_counts *disks = &recorder->disks;
    struct queue_traffic *traffic = &recorder->traffic[seen->queue];
    switch ((enum disk_observation)seen->kind) {
    case OBSERVE_DAMAGED:
        holdings_crashed(recorder, now_ns, seen);
        disks_damaged(recorder, seen->actor);
        break;
    case OBSERVE_DISK_FAILED:
        disks->errors++;
        break;
    case OBSERVE_DAMAGE_FOUND:
        disks->damaged++;
        disks->unread &= ~node_bit(seen->actor);
        disks->found_ns[seen->actor] = now_ns;
        break;
    case OBSERVE_LOSS:
        disks->losses += !traffic->reports_loss;
        traffic->reports_loss = true;
        break;
    case OBSERVE_REPAIRED:
        if ((traffic->unsound >> seen->actor & 1) == 0)
            break;
        traffic->unsound &= ~node_bit(seen->actor);
        disks->repairs++;
        disks->repair_ns = MAX(disks->repair_ns, now_ns - disks->found_ns[seen->actor]);
        break;
    }
}

double measured_disks(const struct measured_run *run)
{
    const struct disk_counts *disks = &run->recorder->disks;
    const uint64_t counts[] = {disks->errors, disks->damaged, disks->repairs, disks->losses, bits_count(disks->unread)};
    return (double)counts[run->name];
}

double measured_repair_time(const struct measured_run *run)
{
    return run->recorder->disks.repairs > 0 ? seconds(run->recorder->disks.repair_ns) : NAN;
}
