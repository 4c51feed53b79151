/* Measures delayed messages: waits that go on after the service has returned. They are no outage, but a harm of their
 * own.
 *
 * The service has returned for a message when a later one of its producer is served. Its wait is an outage until then:
 *
 *     message 1   |-----------------------------------|
 *     message 2       |--------|
 *     outage      |------------|
 *     delay                    |----------------------|
 *
 * An outage is known only when its waits have ended, and messages overtake each other within one. So the waits of
 * overtaken messages are put aside, and the end of the run decides which of them outlasted the outages. The same goes
 * for a message whose consumer has lost it, and that waits for its redelivery, and for one whose producer is paused. */
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"

struct passing { /* the message `by` was served, while those from `first` on had a wait that counts */
    uint64_t first, by;
    int64_t at_ns;
};

static void array_add(GArray **array, const void *item, guint size)
{
    if (*array == NULL)
        *array = g_array_new(FALSE, FALSE, size);
    g_array_append_vals(*array, item, 1);
}

void delays_passed(struct producer_record *producer, enum side side, uint64_t first, uint64_t by, int64_t now_ns)
{
    array_add(&producer->passings[side], &(struct passing){first, by, now_ns}, sizeof(struct passing));
}

static int passing_compare(const void *item, const void *wanted)
{
    const struct passing *passing = item;
    uint64_t sequence = *(const uint64_t *)wanted;
    return passing->by <= sequence ? -1 : passing->first > sequence;
}

void delays_put_aside(struct serving *serving, enum side side, struct aside_wait wait)
{
    array_add(&serving->aside[side], &wait, sizeof wait);
}

static gint64 wait_key(const struct producer_record *producer, uint64_t sequence)
{
    return (gint64)((uint64_t)producer->client << 40 | sequence);
}

void delays_overtaken(const struct message_wait *wait)
{
    GArray *passings = wait->producer->passings[wait->side];
    struct aside_wait aside = {.kind = wait->is_delay ? ASIDE_LATE : ASIDE_IN_VAIN,
                               .message = wait_key(wait->producer, wait->sequence),
                               .since_ns = wait->since_ns,
                               .served_ns = wait->since_ns,
                               .until_ns = wait->until_ns};
    guint at;
    if (passings != NULL && g_array_binary_search(passings, &wait->sequence, passing_compare, &at))
        aside.served_ns = CLAMP(g_array_index(passings, struct passing, at).at_ns, aside.since_ns, aside.until_ns);
    delays_put_aside(&wait->producer->traffic->serving, wait->side, aside);
}

void delays_sent_late(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                      int64_t due_ns, int64_t now_ns)
{
    struct serving *serving = &producer->traffic->serving;
    int64_t since_ns = MAX(due_ns, scenario_publish_warm_up_ns(recorder->scenario));
    if (producer->client != recorder->guest && now_ns - since_ns >= serving->thresholds.min_length_ns)
        delays_put_aside(serving, SIDE_PUBLISH,
                         (struct aside_wait){ASIDE_UNSENT, wait_key(producer, sequence), since_ns, since_ns, now_ns});
}

/* ---- redeliveries ---- */

void delays_consumer_dropped(struct producer_record *consumer, int64_t now_ns)
{
    consumer->dropped_ns = now_ns;
    array_add(&consumer->drops, &now_ns, sizeof now_ns);
}

int64_t delays_orphaned_ns(const struct recorder *recorder, const struct ledger_entry *entry)
{
    if (entry->consumer == 0)
        return entry->delivered_ns;
    uint32_t client = entry->consumer - recorder->nodes;
    const GArray *drops = client < recorder->clients ? recorder->producers[client].drops : NULL;
    int64_t first_ns = NS_NEVER;
    for (guint i = drops != NULL ? drops->len : 0; i-- > 0 && g_array_index(drops, int64_t, i) > entry->delivered_ns;)
        first_ns = g_array_index(drops, int64_t, i);
    return first_ns;
}

void delays_redelivered(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                        const struct ledger_entry *entry, int64_t now_ns)
{
    if ((entry->flags & (LEDGER_DELIVERED | LEDGER_COMPLETED | LEDGER_DEAD_LETTERED)) != LEDGER_DELIVERED)
        return;
    int64_t since_ns = MAX(delays_orphaned_ns(recorder, entry), recorder->scenario->warm_up_ns);
    if (since_ns < now_ns)
        outages_redelivery_waited(recorder, producer->traffic, (struct time_span){since_ns, now_ns});
    if (now_ns - since_ns > recorder->scenario->deadline_ns)
        delays_put_aside(
            &producer->traffic->serving, SIDE_DELIVERY,
            (struct aside_wait){ASIDE_REDELIVERY, wait_key(producer, sequence), since_ns, since_ns, now_ns});
}

/* ---- the end of the run ---- */

/* The last messages of an outage are served in any order, so a little more than the outage is still part of it. A
 * redelivery also waits behind the work of the other consumers. */
static bool outlasts_outages(const struct recorder *recorder, const struct serving *serving, const GArray *outages,
                             const struct aside_wait *wait)
{
    int64_t little_ns = MAX(serving->thresholds.min_length_ns, MIN((wait->until_ns - wait->since_ns) / 10, NS_PER_S));
    return periods_outside_ns(outages, (struct time_span){wait->served_ns, wait->until_ns}) >=
           (wait->kind == ASIDE_REDELIVERY ? recorder->scenario->deadline_ns : little_ns);
}

static void side_settle(const struct recorder *recorder, struct queue_traffic *traffic, enum side side)
{
    struct serving *serving = &traffic->serving;
    struct outage_report *report = &traffic->outage[side];
    struct aside_wait *waits = (struct aside_wait *)(void *)serving->aside[side]->data;
    GArray *outages = outages_of(serving, side);
    g_autoptr(GArray) whole = g_array_new(FALSE, FALSE, sizeof(struct outage));
    g_autoptr(GHashTable) delayed = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < serving->aside[side]->len; i++)
        if (waits[i].served_ns - waits[i].since_ns >= serving->thresholds.min_length_ns)
            periods_append(outages, waits[i].since_ns, waits[i].served_ns);
    periods_unite(outages);
    for (struct aside_wait *wait = waits; wait < waits + serving->aside[side]->len; wait++) {
        if (!outlasts_outages(recorder, serving, outages, wait)) {
            if (wait->kind == ASIDE_LATE || wait->kind == ASIDE_IN_VAIN)
                periods_append(whole, wait->since_ns, wait->until_ns);
        } else if (wait->kind != ASIDE_IN_VAIN) {
            g_hash_table_add(delayed, &wait->message);
            report->longest_delay_ns = MAX(report->longest_delay_ns, wait->until_ns - wait->since_ns);
        }
    }
    report->delayed = g_hash_table_size(delayed);
    periods_unite(g_array_append_vals(outages, whole->data, whole->len));
}

void delays_settle(const struct recorder *recorder)
{
    for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++)
        for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++)
            if (recorder->traffic[queue].serving.aside[side] != NULL)
                side_settle(recorder, &recorder->traffic[queue], side);
}

/* ---- measures ---- */

double measured_delayed(const struct measured_run *run)
{
    const struct outage_report *report = &run->traffic->outage[run->subject];
    return report->measured ? (double)report->delayed : NAN;
}

double measured_wait_length(const struct measured_run *run)
{
    const struct outage_report *report = &run->traffic->outage[run->subject];
    return report->measured ? seconds(run->name == 0 ? report->longest_delay_ns : report->waiting_ns) : NAN;
}
