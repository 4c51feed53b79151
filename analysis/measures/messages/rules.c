/* Counts, during a run, the messages that queue rules remove, such as a TTL or a length limit. It also records memory
 * and disk alarms, and confirms that stop waiting for replicas. measures_rules.c reads the counts. */
#include "analysis/measures/messages/rules.h"

#include "analysis/measures/messages/dead_letters.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/outages.h"
#include "models/contract/observed_nodes.h"
#include "sim/scenario/active_rejections.h"

static struct queue_traffic *traffic_of(const struct recorder *recorder, uint32_t queue)
{
    return &recorder->traffic[MIN(queue, recorder->scenario->queue_count)];
}

static void removal_count(struct queue_traffic *traffic, enum removed_by cause, int64_t now_ns,
                          const struct message *message)
{
    traffic->counts.removed[cause]++;
    traffic_witness(traffic, WITNESS_REMOVED + cause, now_ns, message);
}

static bool is_active(const struct recorder *recorder, uint32_t queue)
{
    return queue < recorder->scenario->queue_count &&
           recorder->scenario->queues[queue].replication == REPLICATION_ACTIVE;
}

/* NULL: it is another kind of queue, or its leader is not known. */
static const struct queue_watch *quorum_watch(const struct recorder *recorder, uint32_t queue)
{
    bool quorum = queue < recorder->scenario->queue_count && recorder->scenario->queues[queue].quorum;
    return quorum && recorder->watches[queue].epoch != 0 ? &recorder->watches[queue] : NULL;
}

bool rules_overruled(const struct recorder *recorder, const struct observation *seen)
{
    const struct queue_watch *watch = quorum_watch(recorder, seen->queue);
    return watch != NULL && watch->primary != seen->actor && watch->role[seen->actor] == ROLE_PRIMARY &&
           watch->role[watch->primary] == ROLE_PRIMARY;
}

static void removal_undo(struct queue_traffic *traffic, struct ledger_entry *entry)
{
    uint32_t cause = entry->flags >> LEDGER_CAUSE_SHIFT;
    entry->flags &= (uint16_t)~LEDGER_REMOVED;
    traffic->counts.removed[cause] -= traffic->counts.removed[cause] > 0;
    if (traffic->counts.removed[cause] == 0)
        traffic->witness[WITNESS_REMOVED + cause].time_ns = NS_NEVER;
}

void rules_unanswered(struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                      struct ledger_entry *entry)
{
    uint16_t known = LEDGER_ACKNOWLEDGED | LEDGER_NO_CONFIRM | LEDGER_DELIVERED;
    if ((entry->flags & (known | LEDGER_REMOVED)) != LEDGER_REMOVED ||
        quorum_watch(recorder, producer->queue) == NULL || holdings_keep(recorder, producer->queue, entry) ||
        ((entry->flags & LEDGER_DEAD_LETTERED) != 0 && !letter_forget(producer, sequence)))
        return;
    entry->flags &= (uint16_t)~LEDGER_DEAD_LETTERED;
    removal_undo(producer->traffic, entry);
}

/* A leader that has crashed holds removed messages again, until it has applied its log. */
void rules_served(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    const struct message *message = &seen->message;
    const struct queue_watch *watch = quorum_watch(recorder, message->route);
    bool settled = seen->kind == OBSERVE_SETTLED;
    if (watch == NULL || watch->role[watch->primary] != ROLE_PRIMARY || (settled && seen->actor != watch->primary))
        return;
    if (settled && letter_is_known(recorder_record(recorder, message), message)) {
        letter_note(recorder, message, LETTER_DELIVERED, now_ns);
        letter_awaits_confirm(recorder, message, false);
    }
    struct ledger_entry *entry = holdings_entry(recorder, message);
    if (entry == NULL || (entry->flags & LEDGER_REMOVED) == 0 || (entry->held_by >> watch->primary & 1) == 0 ||
        (message_deaths(message) > 0 && !letter_returns(recorder, message)))
        return;
    removal_undo(traffic_of(recorder, message->route), entry);
}

/* With `reject.probability` and without `job-retry`, a message counts as processed before its rejection. So
 * open_messages.c never sees it. */
static bool rejects_after_processing(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == queue && scenario->consumers[i].reject_ppm > 0 &&
            !scenario->consumers[i].job_retry.given)
            return true;
    return false;
}

void rules_letter_gone(const struct recorder *recorder, const struct producer_record *producer, int64_t now_ns,
                       const struct message *letter, bool by_rule)
{
    const struct ledger_entry *entry = ledger_find(producer->ledger, letter->sequence);
    if ((entry != NULL && (entry->flags & LEDGER_COMPLETED) == 0) ||
        !rejects_after_processing(recorder->scenario, producer->queue))
        return;
    producer->traffic->counts.lost_total++;
    groups_count(recorder, producer, GROUP_LOST);
    producer->traffic->counts.lost_by_rule += by_rule;
    traffic_witness(producer->traffic, WITNESS_LOST_TOTAL, now_ns, letter);
}

/* Scores a processed message that leaves its last queue. Repeated rejections end at the delivery limit. */
static void removal_score(struct recorder *recorder, int64_t now_ns, const struct message *message, enum removal reason)
{
    const struct producer_record *producer = recorder_record(recorder, message);
    if (producer == NULL || producer->ledger == NULL)
        return;
    const struct ledger_entry *entry = ledger_find(producer->ledger, message->sequence);
    if (reason == REMOVAL_REJECTED ||
        (reason == REMOVAL_EXHAUSTED && rejects_after_processing(recorder->scenario, message->route)))
        producer->traffic->counts.dropped += entry == NULL || (entry->flags & LEDGER_COMPLETED) != 0;
    else if (message_deaths(message) > 0)
        rules_letter_gone(recorder, producer, now_ns, message, true);
}

/* A new leader, a restarted node or another active replica can remove the same message again. */
void rules_removed(struct recorder *recorder, int64_t now_ns, const struct message *message, enum removal reason)
{
    static const enum removed_by causes[] = {[REMOVAL_REJECTED] = REMOVED_REJECTED,
                                             [REMOVAL_EXPIRED] = REMOVED_TTL,
                                             [REMOVAL_OVERFLOW] = REMOVED_MAX_LENGTH,
                                             [REMOVAL_EXHAUSTED] = REMOVED_EXHAUSTED,
                                             [REMOVAL_PURGED] = REMOVED_PURGED};
    if (reason == REMOVAL_PASSED_ON)
        return;
    struct ledger_entry *entry = holdings_entry(recorder, message);
    bool letter = message_deaths(message) > 0;
    if (reason == REMOVAL_REJECTED && !letter && entry != NULL && (entry->flags & LEDGER_DELIVERED) == 0)
        return; /* no consumer can have rejected it, so it is lost */
    bool repeated = letter ? !letter_leaves(recorder, message) : entry != NULL && (entry->flags & LEDGER_REMOVED) != 0;
    bool spare = (entry == NULL || (entry->flags & LEDGER_COMPLETED) != 0) && is_active(recorder, message->route) &&
                 !(reason == REMOVAL_REJECTED && active_queue_drops(recorder->scenario, message->route));
    if (!repeated && (!spare || reason == REMOVAL_EXHAUSTED))
        removal_count(traffic_of(recorder, message->route), causes[reason], now_ns, message);
    bool passes = reason != REMOVAL_PURGED && recorder_dead_letters(recorder, message->route);
    if (!repeated && !spare && !passes)
        removal_score(recorder, now_ns, message, reason);
    if (entry != NULL && !repeated && !passes &&
        (entry->flags & (LEDGER_ATTEMPTED | LEDGER_DELIVERED)) == LEDGER_ATTEMPTED)
        traffic_of(recorder, message->route)->counts.withdrawn++;
    if (entry != NULL && !letter) {
        entry->flags |= LEDGER_REMOVED;
        if (!spare && (reason == REMOVAL_EXPIRED || reason == REMOVAL_OVERFLOW))
            processing_removed(recorder, traffic_of(recorder, message->route), entry->waits_since_ns[SIDE_DELIVERY],
                               now_ns);
        outages_undelivered(recorder, recorder_record(recorder, message), message->sequence, entry, now_ns);
    }
    if (entry != NULL && !repeated)
        entry->flags = (uint16_t)(entry->flags % (1u << LEDGER_CAUSE_SHIFT) | causes[reason] << LEDGER_CAUSE_SHIFT);
    recorder->may_undo |= quorum_watch(recorder, message->route) != NULL;
    if (passes || letter || letter_is_known(recorder_record(recorder, message), message))
        letter_note(recorder, message, passes ? LETTER_UNDER_WAY : LETTER_REMOVED, now_ns);
}

static void purge_message(void *context, uint64_t sequence, struct ledger_entry *entry)
{
    struct message_counts *counts = context;
    (void)sequence;
    if (entry->held_by == 0 && (entry->flags & (LEDGER_ACKNOWLEDGED | LEDGER_DELIVERED)) != 0)
        return; /* it was gone before */
    counts->removed[REMOVED_PURGED] += entry->held_by != 0 && (entry->flags & (LEDGER_REMOVED | LEDGER_COMPLETED)) == 0;
    entry->flags |= LEDGER_REMOVED;
    entry->held_by = 0;
}

static void queue_deleted(struct recorder *recorder, uint32_t queue)
{
    for (uint32_t i = 0; i < recorder->records; i++)
        if (recorder->producers[i].queue == queue && recorder->producers[i].ledger != NULL)
            ledger_foreach_open(recorder->producers[i].ledger, purge_message, &recorder->traffic[queue].counts);
    letters_purge(recorder, queue);
}

static void alarms_set(struct recorder *recorder, int64_t now_ns, uint32_t node, uint8_t alarms)
{
    uint8_t before = recorder->alarms[node];
    recorder->alarms_raised[0] += (alarms & ~before & ALARM_MEMORY) != 0;
    recorder->alarms_raised[1] += (alarms & ~before & ALARM_DISK) != 0;
    recorder->alarms[node] = alarms;
    condition_time_change(&recorder->alarmed, now_ns, (alarms != 0) - (before != 0));
    if ((alarms != 0) != (before != 0))
        service_changed(recorder, now_ns);
}

static void risk_set(struct recorder *recorder, int64_t now_ns, uint32_t queue, uint32_t node, bool at_risk)
{
    struct queue_traffic *traffic = traffic_of(recorder, queue);
    if (at_risk == (traffic->risky >> node & 1))
        return;
    traffic->risky ^= node_bit(node);
    condition_time_change(&traffic->risk, now_ns, at_risk ? 1 : -1);
    condition_time_change(&recorder->risk, now_ns, at_risk ? 1 : -1);
}

void rules_crashed(struct recorder *recorder, int64_t now_ns, uint32_t node)
{
    recorder->crashed_ns = now_ns;
    alarms_set(recorder, now_ns, node, 0);
    for (uint32_t queue = 0; recorder->risk.holders > 0 && queue < recorder->scenario->queue_count; queue++)
        risk_set(recorder, now_ns, queue, node, false);
}

static void dead_end(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    if (dead_end_decode(seen) != DEAD_END_CYCLE)
        letter_note(recorder, &seen->message, LETTER_LOST, now_ns);
    else if (letter_cycles(recorder, &seen->message, now_ns))
        removal_count(traffic_of(recorder, seen->queue), REMOVED_CYCLE, now_ns, &seen->message);
}

void rules_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    struct queue_traffic *traffic = traffic_of(recorder, seen->queue);
    switch (seen->kind) {
    case OBSERVE_ACTIVATED: /* a new leader activates the same consumer again */
        traffic->counts.active_changes += traffic->active != 0 && traffic->active != 1 + consumer_decode(seen).identity;
        traffic->active = 1 + consumer_decode(seen).identity;
        break;
    case OBSERVE_DEAD_LETTERED:
        letter_note(recorder, &seen->message, LETTER_UNDER_WAY, now_ns);
        break;
    case OBSERVE_DEAD_END:
        dead_end(recorder, now_ns, seen);
        break;
    case OBSERVE_AT_RISK:
        traffic->counts.fall_backs += risk_decode(seen) == RISK_GROWS;
        risk_set(recorder, now_ns, seen->queue, seen->actor, risk_decode(seen) != RISK_NONE);
        break;
    case OBSERVE_REFUSED:
        traffic->counts.overflowed++;
        traffic_witness(traffic, WITNESS_OVERFLOWED, now_ns, &seen->message);
        if (message_deaths(&seen->message) > 0)
            letter_note(recorder, &seen->message, LETTER_LOST, now_ns);
        break;
    case OBSERVE_TIMED_OUT:
        traffic->counts.timed_out++;
        traffic_witness(traffic, WITNESS_TIMED_OUT, now_ns, &seen->message);
        break;
    case OBSERVE_ALARM:
        alarms_set(recorder, now_ns, seen->actor, (uint8_t)alarms_decode(seen).own);
        break;
    case OBSERVE_DELETED:
        if (seen->actor >= recorder->nodes && seen->queue < recorder->scenario->queue_count)
            queue_deleted(recorder, seen->queue);
        break;
    case OBSERVE_CANCELLED:
        traffic->counts.consumers_cancelled++;
        outages_consumer(recorder, now_ns, seen);
        break;
    default:
        break;
    }
}

void rules_waited(struct queue_traffic *traffic, uint8_t priority, int64_t wait_ns)
{
    for (int low = 0; low < 2; low++) {
        struct priority_wait *wait = &traffic->waits[low];
        if (wait->count == 0 || (low ? priority < wait->priority : priority > wait->priority))
            *wait = (struct priority_wait){.priority = priority};
        wait->count += priority == wait->priority;
        wait->sum_ns += priority == wait->priority ? wait_ns : 0;
    }
}
