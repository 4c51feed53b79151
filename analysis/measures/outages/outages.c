/* Measures outages: the periods in which a queue kept its clients waiting for confirms or deliveries. Only waits of a
 * minimum length count, so normal latency is no outage. outages.h has a diagram. */
#include "analysis/measures/outages.h"

#include <string.h>

#include "analysis/measures/measures_parts.h"
#include "analysis/measures/messages/drain_time.h"
#include "analysis/measures/messages/pipeline.h"
#include "analysis/measures/workers/unserved_jobs.h"
#include "models/contract/observed_clients.h"
#include "sim/world/models.h"

/* ---- waits ---- */

GArray *outages_of(struct serving *serving, enum side side)
{
    if (serving->outages[side] == NULL)
        serving->outages[side] = periods_new();
    return serving->outages[side];
}

bool delivery_is_measured(const struct recorder *recorder, const struct queue_traffic *traffic)
{
    return traffic->consumed && !scenario_model(recorder->scenario)->facts.keeps_messages;
}

void recorder_waits_end_at(struct recorder *recorder, int64_t end_ns)
{
    recorder->waits_end_ns = end_ns;
}

int64_t wait_end_ns(const struct recorder *recorder, int64_t end_ns)
{
    return recorder->waits_end_ns > 0 ? MIN(end_ns, recorder->waits_end_ns) : end_ns;
}

bool outages_wait_was_long(const struct recorder *recorder, struct message_wait wait)
{
    if (!wait_counts(recorder, &wait))
        return false;
    struct queue_traffic *traffic = wait.producer->traffic;
    if (wait.side == SIDE_PUBLISH && record_is_of_stage(wait.producer)) /* users see their work held up */
        processing_waited(recorder, traffic, &traffic->serving, (struct time_span){wait.since_ns, wait.until_ns});
    else if (wait.sequence < wait.producer->served_max[wait.side])
        delays_overtaken(&wait);
    else
        periods_add(outages_of(&traffic->serving, wait.side), wait.since_ns, wait.until_ns);
    return true;
}

void outages_polled(const struct recorder *recorder, struct producer_record *member, const struct message *message,
                    const struct ledger_entry *entry, int64_t now_ns)
{
    struct serving *serving = &member->traffic->serving;
    struct spare_time *spare = &member->work.spare;
    int64_t since_ns = entry->waits_since_ns[SIDE_DELIVERY];
    if (since_ns == NS_NEVER)
        return;
    if (now_ns - since_ns < serving->thresholds.min_length_ns) {
        spare->prompt_since_ns = MAX(spare->prompt_since_ns, since_ns);
        serving->spare.prompt_since_ns = MAX(serving->spare.prompt_since_ns, since_ns);
    }
    if (now_ns - since_ns >= serving->thresholds.least_ns)
        outages_wait_was_long(recorder, (struct message_wait){recorder_record(recorder, message), message->sequence,
                                                              SIDE_DELIVERY, since_ns, now_ns, .is_delay = true,
                                                              .served = true, .member = &member->work});
}

/* The wait ends without its confirm or its delivery. `goes_on`: only because the run ends. */
static void wait_stops(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                       struct ledger_entry *entry, enum side side, int64_t now_ns, bool goes_on)
{
    int64_t since_ns = entry->waits_since_ns[side];
    entry->waits_since_ns[side] = NS_NEVER;
    if (since_ns != NS_NEVER)
        outages_wait_was_long(recorder,
                              (struct message_wait){producer, sequence, side, since_ns, now_ns, .is_delay = goes_on});
}

void outages_undelivered(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                         struct ledger_entry *entry, int64_t now_ns)
{
    wait_stops(recorder, producer, sequence, entry, SIDE_DELIVERY, now_ns, false);
}

void outages_overtaken(const struct recorder *recorder, struct producer_record *producer, uint64_t sequence,
                       enum side side, bool waited, int64_t now_ns)
{
    for (uint64_t earlier = producer->served_max[side] + 1; earlier < sequence; earlier++) {
        const struct ledger_entry *entry = ledger_find(producer->ledger, earlier);
        if (entry == NULL || entry->waits_since_ns[side] == NS_NEVER)
            continue;
        struct message_wait wait = {producer, earlier, side, entry->waits_since_ns[side], now_ns, .served = true};
        if (!wait_counts(recorder, &wait))
            return;
        delays_passed(producer, side, earlier, sequence, now_ns);
        if (waited)
            outages_wait_was_long(recorder, wait);
        return;
    }
}

/* A rejection can come at once, so the failures of a producer without a confirm between them form one wait. */
void outages_failed(const struct recorder *recorder, struct producer_record *producer, uint64_t sequence,
                    struct ledger_entry *entry, int64_t now_ns)
{
    int64_t *since_ns = &entry->waits_since_ns[SIDE_PUBLISH];
    if (*since_ns != NS_NEVER && sequence >= producer->served_max[SIDE_PUBLISH]) {
        *since_ns = producer->failing_since_ns =
            MIN(*since_ns, producer->failing ? producer->failing_since_ns : NS_NEVER);
        producer->failing = true;
    }
    wait_stops(recorder, producer, sequence, entry, SIDE_PUBLISH, now_ns, false);
    outages_undelivered(recorder, producer, sequence, entry, now_ns);
}

void outages_let_go(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    uint32_t client = seen->message.producer - recorder->nodes;
    const struct producer_record *first = &recorder->producers[client];
    for (uint32_t position = 0; position <= first->scenario->further_count; position++) {
        struct producer_record *producer = &recorder->producers[position == 0 ? client : first->further + position - 1];
        struct ledger_entry *entry =
            producer->ledger == NULL ? NULL : ledger_find(producer->ledger, seen->message.sequence);
        if (entry != NULL && seen->kind == OBSERVE_ABANDONED) {
            if (abandoned_by_crash_decode(seen) && producer->without_confirms && !record_is_of_stage(producer))
                entry->flags |= LEDGER_UNSENT;
            outages_failed(recorder, producer, seen->message.sequence, entry, now_ns);
        } else if (entry != NULL && (seen->kind == OBSERVE_NONE || (entry->flags & LEDGER_NO_CONFIRM) != 0)) {
            outages_published(recorder, producer, seen->message.sequence, entry, now_ns);
            producer->moved_ns[SIDE_PUBLISH] = now_ns;
        }
    }
}

/* A real program makes no message while it is blocked or reconnects, so this time is a wait of its own. */
void outages_guest_waited(struct recorder *recorder, const struct history_event *event)
{
    struct queue_traffic *traffic = &recorder->traffic[MIN(event->value, recorder->scenario->queue_count)];
    int64_t since_ns = MAX(event->time_ns - event->late_ns, recorder->scenario->warm_up_ns);
    int64_t until_ns = wait_end_ns(recorder, event->time_ns);
    const struct thresholds *thresholds = &traffic->serving.thresholds;
    if (until_ns - since_ns >= MIN(thresholds->min_length_ns, thresholds->stop_limit_ns)) {
        periods_add(outages_of(&traffic->serving, SIDE_PUBLISH), since_ns, until_ns);
        stops_add(&traffic->serving.stops[SIDE_PUBLISH], (struct time_span){since_ns, until_ns});
    }
    if (event->fault != 0)
        recorder->limit_blocked_ns = MAX(recorder->limit_blocked_ns, event->late_ns);
}

static void oldest_note(void *oldest_ns, G_GNUC_UNUSED uint64_t sequence, struct ledger_entry *entry)
{
    *(int64_t *)oldest_ns = MIN(*(int64_t *)oldest_ns, entry->intended_ns);
}

bool recorder_served_in_time(struct recorder *recorder, int64_t due_ns)
{
    int64_t oldest_ns = NS_NEVER;
    for (uint32_t i = 0; i < recorder->records; i++) {
        const struct producer_record *producer = &recorder->producers[i];
        for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++)
            if (producer->traffic->serving.outages[side] != NULL || producer->traffic->serving.aside[side] != NULL)
                return false;
        if (producer->ledger != NULL)
            ledger_foreach_open(producer->ledger, oldest_note, &oldest_ns);
    }
    return oldest_ns > due_ns;
}

/* ---- messages that are open at the end ---- */

void outages_series_end(const struct recorder *recorder, struct queue_traffic *traffic, struct lost_series *series)
{
    struct serving *serving = &traffic->serving;
    int64_t since_ns = MAX(series->since_ns, serving->subscribed_ns),
            until_ns = wait_end_ns(recorder, series->until_ns);
    bool counts = series->last != 0 && until_ns - since_ns >= serving->thresholds.min_length_ns;
    *series = (struct lost_series){0};
    if (!counts || !delivery_is_measured(recorder, traffic))
        return;
    wait_stood_still(traffic, serving, (struct time_span){since_ns, until_ns});
    delays_put_aside(serving, SIDE_DELIVERY, (struct aside_wait){ASIDE_IN_VAIN, 0, since_ns, until_ns, until_ns});
}

/* A message that was published and is in no queue is lost. */
void outages_message_open(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                          struct ledger_entry *entry, bool held, struct lost_series *series)
{
    int64_t since_ns = entry->waits_since_ns[SIDE_DELIVERY];
    if (held)
        delays_redelivered(recorder, producer, sequence, entry, recorder->end_ns);
    if (held || entry->waits_since_ns[SIDE_PUBLISH] != NS_NEVER) {
        wait_stops(recorder, producer, sequence, entry, SIDE_DELIVERY, recorder->end_ns, held);
    } else if (since_ns != NS_NEVER && (entry->flags & LEDGER_REMOVED) == 0) {
        if (series->last == 0 || sequence != series->last + 1) {
            outages_series_end(recorder, producer->traffic, series);
            series->since_ns = since_ns;
        }
        series->last = sequence;
        series->until_ns = MAX(series->until_ns, MAX(since_ns, entry->delivered_ns));
    }
    wait_stops(recorder, producer, sequence, entry, SIDE_PUBLISH, recorder->end_ns, false);
}

/* ---- consumers at work ----
 *
 * A consumer processes its messages in order, so it has work until it has finished the last one that it received. */

static void spare_time_change(const struct serving *serving, struct spare_time *spare, bool works, int64_t now_ns)
{
    struct time_span idle = {spare->idle_since_ns, now_ns};
    if (!works)
        spare->idle_since_ns = now_ns;
    if (!works || span_ns(idle) < serving->thresholds.least_ns)
        return;
    if (span_ns(idle) >= serving->thresholds.min_length_ns)
        spare->long_idle_end_ns = now_ns;
    if (spare->longest_idle.end_ns <= serving->moved_ns || span_ns(idle) > span_ns(spare->longest_idle))
        spare->longest_idle = idle;
}

static void work_set(struct serving *serving, struct consumer_work *work, bool hangs, int64_t now_ns)
{
    bool works = work->sequence != 0 && !hangs;
    if (works == work->works)
        return;
    work->works = works;
    spare_time_change(serving, &work->spare, works, now_ns);
    if (works ? serving->working++ == 0 : --serving->working == 0)
        spare_time_change(serving, &serving->spare, works, now_ns);
}

static void work_observed(struct serving *serving, struct consumer_work *work, bool hangs, int64_t now_ns,
                          const struct observation *seen)
{
    bool finishes = seen->kind == OBSERVE_COMPLETED || seen->kind == OBSERVE_ACKED;
    if (finishes && (seen->message.sequence != work->sequence || seen->message.producer != work->producer))
        return;
    work->sequence = seen->kind == OBSERVE_DELIVERED ? seen->message.sequence : 0;
    work->producer = seen->message.producer;
    work_set(serving, work, hangs, now_ns);
}

/* The real program of `crashq serve` counts as one consumer of each queue. */
static void guest_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    bool all = seen->kind == OBSERVE_LOST && !link_decode(seen).is_of_subscription;
    uint32_t count = recorder->scenario->queue_count;
    for (uint32_t queue = all ? 0 : seen->queue; queue < count && (all || queue == seen->queue); queue++) {
        struct serving *serving = &recorder->traffic[queue].serving;
        work_observed(serving, &serving->guest, false, now_ns, seen);
    }
}

/* An ack tells the replica. A batch of acks can stay incomplete, so then the end of the processing counts, too. */
static void replica_work_observed(struct producer_record *consumer, int64_t now_ns, const struct observation *seen)
{
    if (seen->kind == OBSERVE_CRASHED) {
        memset(consumer->from, 0, sizeof consumer->from);
        return;
    }
    struct replica_work *from = &consumer->from[connected_node(seen)];
    bool finishes = seen->kind == OBSERVE_ACKED || consumer->consumes->ack_every > 1;
    if (seen->kind == OBSERVE_DELIVERED)
        *from = (struct replica_work){seen->message.sequence, seen->message.producer, now_ns};
    else if (seen->kind == OBSERVE_LOST ||
             (finishes && seen->message.sequence == from->sequence && seen->message.producer == from->producer))
        from->sequence = 0;
}

/* A consumer of an active queue subscribes at each replica. When it loses one, it works on until it has finished the
 * latest message that it still has from another one. Returns false if it has none. */
static bool work_goes_on(struct producer_record *consumer)
{
    const struct replica_work *latest = NULL;
    for (node_set left = consumer->attached; left != 0; left &= left - 1) {
        const struct replica_work *from = &consumer->from[nodes_first(left)];
        if (from->sequence != 0 && (latest == NULL || from->received_ns >= latest->received_ns))
            latest = from;
    }
    if (latest == NULL || consumer->work.sequence == 0)
        return false;
    consumer->work.sequence = latest->sequence;
    consumer->work.producer = latest->producer;
    return true;
}

/* An automatic ack comes before the work. So such a consumer has work until it has processed as many messages as it
 * has received. */
static void buffered_work_observed(struct recorder *recorder, struct producer_record *consumer, int64_t now_ns,
                                   const struct observation *seen)
{
    if (seen->kind == OBSERVE_COMPLETED)
        backlog_release(recorder, consumer, MIN(consumer->buffered, 1));
    else if ((seen->kind == OBSERVE_CRASHED || seen->kind == OBSERVE_LOST) && consumer->dropped_ns == now_ns)
        backlog_release(recorder, consumer, consumer->buffered);
    consumer->work.sequence = consumer->buffered > 0;
    work_set(&consumer->traffic->serving, &consumer->work, consumer->hangs > 0, now_ns);
}

static void acked_work_observed(struct recorder *recorder, struct producer_record *consumer, int64_t now_ns,
                                const struct observation *seen)
{
    bool active = consumer->consumes != NULL &&
                  recorder->scenario->queues[consumer->consumes->queue].replication == REPLICATION_ACTIVE;
    if (active)
        replica_work_observed(consumer, now_ns, seen);
    if (!active || seen->kind != OBSERVE_LOST || !work_goes_on(consumer))
        work_observed(&consumer->traffic->serving, &consumer->work, consumer->hangs > 0, now_ns, seen);
    if (consumer->buffered > 0)
        backlog_release(recorder, consumer,
                        consumer->work.sequence == 0 ? consumer->buffered : seen->kind == OBSERVE_COMPLETED);
}

void outages_consumer(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    uint32_t index = seen->actor - recorder->nodes;
    if (index == recorder->guest && seen->actor >= recorder->nodes) {
        guest_observed(recorder, now_ns, seen);
    } else if (index >= recorder->producing && index < recorder->clients) {
        struct producer_record *consumer = &recorder->producers[index];
        if (consumer->consumes != NULL && takes_everything(recorder->scenario, consumer->consumes))
            buffered_work_observed(recorder, consumer, now_ns, seen);
        else
            acked_work_observed(recorder, consumer, now_ns, seen);
        if (consumer->consumes != NULL)
            drain_time_consumer(recorder, consumer->consumes, now_ns, seen);
    }
}

void outages_consumer_hangs(struct producer_record *consumer, int64_t now_ns)
{
    work_set(&consumer->traffic->serving, &consumer->work, consumer->hangs > 0, now_ns);
}

/* ---- the end of the run ---- */

/* Counts the outages of the list, and then keeps the longest ones. */
static void report_count(const struct recorder *recorder, struct outage_report *report, guint listed_max)
{
    report->count = report->list->len;
    report->in_load_ns = periods_in_load_ns(recorder, report->list);
    for (guint i = 0; i < report->list->len; i++) {
        const struct outage *outage = &g_array_index(report->list, struct outage, i);
        report->total_ns += outage->end_ns - outage->start_ns;
        report->longest_ns = MAX(report->longest_ns, outage->end_ns - outage->start_ns);
    }
    periods_keep_longest(&report->list, listed_max);
}

/* Adds the whole of each wait for a confirm or a first delivery to `of_queues`. Returns the length of their union. */
static int64_t waiting_ns(const GArray *outages, const GArray *aside, GArray *of_queues)
{
    if (outages->len == 0 && aside == NULL)
        return 0;
    g_autoptr(GArray) periods = g_array_copy((GArray *)(guintptr)outages);
    for (guint i = 0; aside != NULL && i < aside->len; i++) {
        const struct aside_wait *wait = &g_array_index(aside, struct aside_wait, i);
        if (wait->kind == ASIDE_LATE || wait->kind == ASIDE_IN_VAIN)
            periods_append(periods, wait->since_ns, wait->until_ns);
    }
    int64_t total_ns = periods_unite(periods);
    g_array_append_vals(of_queues, periods->data, periods->len);
    return total_ns;
}

static void side_judge(const struct recorder *recorder, struct outage_report *all, enum side side, const GArray *faults,
                       guint listed_max)
{
    g_autoptr(GArray) waits = periods_new();
    int64_t longest_ns = 0;
    all->list = periods_new();
    for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++) {
        struct queue_traffic *traffic = &recorder->traffic[queue];
        struct outage_report *report = &traffic->outage[side];
        report->list = outages_of(&traffic->serving, side);
        traffic->serving.outages[side] = NULL;
        report->waiting_ns = waiting_ns(report->list, traffic->serving.aside[side], waits);
        if (side == SIDE_PUBLISH) {
            struct stops *stops = &traffic->serving.stops[side];
            unserved_periods_join(recorder, queue, UNSERVED_PUBLISH, report->list, &stops->list);
            stops_settle(stops, report->list, faults, &traffic->serving.thresholds);
        }
        report->measured = report->list->len > 0 || (traffic->serving.asked &&
                                                     (side == SIDE_PUBLISH || delivery_is_measured(recorder, traffic)));
        for (guint i = 0; i < report->list->len; i++)
            availability_blame(side == SIDE_PUBLISH ? traffic->publish : traffic->delivery,
                               &g_array_index(report->list, struct outage, i));
        g_array_append_vals(all->list, report->list->data, report->list->len);
        report_count(recorder, report, listed_max);
        all->measured |= report->measured;
        all->delayed += report->delayed;
        all->longest_delay_ns = MAX(all->longest_delay_ns, report->longest_delay_ns);
        longest_ns = MAX(longest_ns, report->longest_ns);
    }
    all->waiting_ns = periods_unite(waits);
    periods_unite(all->list);
    report_count(recorder, all, listed_max);
    all->longest_ns = longest_ns; /* no client waits for two outages that overlap in different queues */
}

void outages_judge(const struct recorder *recorder, struct queue_traffic *all, const GArray *faults, guint listed_max)
{
    processing_judge(recorder, &all->processing, faults);
    for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++) {
        side_judge(recorder, &all->outage[side], side, faults, listed_max);
        for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++)
            stops_merge(&all->serving.stops[side], &recorder->traffic[queue].serving.stops[side]);
    }
}

/* ---- measures ---- */

double measured_outage_length(const struct measured_run *run)
{
    const struct outage_report *report = &run->traffic->outage[run->subject];
    return report->measured ? seconds(run->name == 0 ? report->longest_ns : report->total_ns) : NAN;
}

double measured_outage_part(const struct measured_run *run)
{
    const struct stops *stops = &run->traffic->serving.stops[run->subject];
    bool measured = run->traffic->outage[run->subject].measured ||
                    (run->subject == SIDE_DELIVERY && run->traffic->processing.of_letters);
    return measured ? seconds(run->name == 0 ? stops->longest_ns : stops->late_ns) : NAN;
}

double measured_outage_count(const struct measured_run *run)
{
    const struct outage_report *report = &run->traffic->outage[run->subject];
    return report->measured ? (double)report->count : NAN;
}

double measured_outage_time(const struct measured_run *run)
{
    const GArray *list = run->traffic->outage[run->subject].list;
    if (run->entry == list->len)
        return NAN;
    const struct outage *outage = &g_array_index(list, struct outage, run->entry);
    return seconds(run->name == 0 ? outage->start_ns : outage->end_ns);
}

double measured_limit_block(const struct measured_run *run)
{
    return run->recorder->guest == UINT32_MAX ? NAN : seconds(run->recorder->limit_blocked_ns);
}

double measured_outage_min_length(const struct measured_run *run)
{
    return seconds(run->traffic->serving.thresholds.min_length_ns);
}

double measured_outage_deadline(const struct measured_run *run)
{
    return seconds(run->traffic->serving.thresholds.deadline_ns);
}
