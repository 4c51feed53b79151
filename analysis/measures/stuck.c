/* Measures stuck messages. A message is stuck if it waits for longer than the deadline at a consumer that hangs. It
 * counts as delivered, so no outage shows it. The wait ends when the consumer resumes, or when the broker takes the
 * message back. */
#include "analysis/measures/outages.h"

/* A slow consumer still works, and the broker notices a dead process or a reset at once. */
static bool fault_hangs(const struct scenario_fault *fault)
{
    return fault->kind->scope == FAULT_OF_ACTORS && fault->kind->slows == FAULT_SLOWS_NOTHING &&
           fault->kind->ends_with != NULL && (fault_effects(fault) & FAULT_CRASHES) == 0;
}

void stuck_fault(struct recorder *recorder, const struct history_event *event)
{
    if (event->actor < recorder->nodes + recorder->producing || !fault_hangs(&recorder->scenario->faults[event->fault]))
        return;
    struct producer_record *consumer = &recorder->producers[event->actor - recorder->nodes];
    if (event->kind == HISTORY_FAULT_ENDS) {
        consumer->hangs--;
        consumer->resumed_ns = event->time_ns;
    } else if (consumer->hangs++ == 0) {
        consumer->hung_ns = event->time_ns;
    }
    outages_consumer_hangs(consumer, event->time_ns);
}

void stuck_judge(struct recorder *recorder, struct queue_traffic *traffic, struct ledger_entry *entry,
                 struct holder holder, const struct message *message, int64_t now_ns)
{
    uint32_t client = holder.actor - recorder->nodes;
    if (client >= recorder->clients || (entry->flags & LEDGER_COMPLETED) != 0)
        return;
    const struct producer_record *consumer = &recorder->producers[client];
    int64_t since_ns = MAX(holder.since_ns, consumer->hung_ns);
    int64_t waited_ns = (consumer->hangs > 0 ? now_ns : consumer->resumed_ns) - since_ns;
    if (waited_ns <= recorder->scenario->deadline_ns)
        return;
    traffic->counts.stuck += (entry->flags & LEDGER_STUCK) == 0;
    entry->flags |= LEDGER_STUCK;
    recorder->stuck_max_ns = MAX(recorder->stuck_max_ns, waited_ns);
    traffic_witness(traffic, WITNESS_STUCK, since_ns, message);
}

void stuck_release(struct recorder *recorder, struct queue_traffic *traffic, struct ledger_entry *entry,
                   const struct message *message, int64_t now_ns)
{
    stuck_judge(recorder, traffic, entry, (struct holder){entry->consumer, entry->delivered_ns}, message, now_ns);
    entry->consumer = 0;
}
