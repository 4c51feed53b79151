/* See forgotten.h. For each violation (breach), the oracle gives a count but names only one message, so the others are
 * looked up in the recorder's ledgers. A message that was processed but not yet acknowledged is no longer in a ledger.
 * Such messages account for the rest of the oracle's count. */
#include "analysis/measures/messages/forgotten.h"

#include <math.h>

#include "analysis/measures/recorder.h"

struct suspect { /* a message that the broker may have forgotten in a breach */
    struct message message;
    enum forgetting_end end;
};

struct breach_note {
    int64_t time_ns;
    uint32_t count;
    guint first, end; /* its suspects, beginning with the message that the oracle named */
};

struct forgotten {
    GArray *breaches;       /* struct breach_note */
    GPtrArray *suspects;    /* struct suspect */
    GHashTable *by_message; /* the same ones */
};

static guint suspect_hash(gconstpointer key)
{
    const struct message *message = &((const struct suspect *)key)->message;
    return (guint)(message->sequence * 8191 + (uint64_t)message->producer * 127 + message->route);
}

static gboolean suspect_equal(gconstpointer left, gconstpointer right)
{
    const struct message *one = &((const struct suspect *)left)->message;
    const struct message *other = &((const struct suspect *)right)->message;
    return message_key(one) == message_key(other) && one->route == other->route;
}

static struct forgotten *forgotten_new(void)
{
    struct forgotten *forgotten = g_new(struct forgotten, 1);
    forgotten->breaches = g_array_new(FALSE, FALSE, sizeof(struct breach_note));
    forgotten->suspects = g_ptr_array_new_with_free_func(g_free);
    forgotten->by_message = g_hash_table_new(suspect_hash, suspect_equal);
    return forgotten;
}

void forgotten_free(struct forgotten *forgotten)
{
    if (forgotten == NULL)
        return;
    g_hash_table_unref(forgotten->by_message);
    g_ptr_array_unref(forgotten->suspects);
    g_array_unref(forgotten->breaches);
    g_free(forgotten);
}

static struct suspect *suspect_find(const struct forgotten *forgotten, const struct message *message)
{
    return g_hash_table_lookup(forgotten->by_message, &(struct suspect){.message = *message});
}

/* If the message is already a suspect of an earlier breach, it now belongs to this breach instead. */
static void suspect_add(struct forgotten *forgotten, const struct message *message)
{
    struct suspect *suspect = g_new(struct suspect, 1);
    *suspect = (struct suspect){.message = *message, .end = FORGETTING_PROCESSED};
    g_ptr_array_add(forgotten->suspects, suspect);
    g_hash_table_add(forgotten->by_message, suspect);
}

/* ---- during the run ---- */

/* As in the oracle's live_held_by_nodes(): a majority that lacks a message can elect a leader without it. */
static bool broker_has(const struct recorder *recorder, uint32_t queue, const struct ledger_entry *entry)
{
    node_set voters = recorder->scenario->queues[queue].quorum ? recorder->watches[queue].in_sync : 0;
    return holdings_keep(recorder, queue, entry) && 2 * bits_count(voters & ~entry->held_by) <= bits_count(voters);
}

struct ledger_search {
    struct recorder *recorder;
    const struct producer_record *record;
};

static void entry_examine(void *context, uint64_t sequence, struct ledger_entry *entry)
{
    const struct ledger_search *search = context;
    struct recorder *recorder = search->recorder;
    const unsigned ends = LEDGER_COMPLETED | LEDGER_REMOVED | LEDGER_DISCARDED | LEDGER_DEAD_LETTERED;
    if ((entry->flags & (LEDGER_ACKNOWLEDGED | ends)) != LEDGER_ACKNOWLEDGED ||
        broker_has(recorder, search->record->queue, entry))
        return;
    uint32_t holder = entry->consumer - recorder->nodes;
    const struct scenario_consumer *consumer = holder < recorder->clients ? recorder->producers[holder].consumes : NULL;
    if ((consumer != NULL && consumer->auto_ack) || entry->sent_away)
        return; /* the broker was meant to delete it */
    struct message message = {.producer = recorder->nodes + search->record->client,
                              .sequence = sequence,
                              .route = (uint16_t)search->record->queue};
    if (suspect_find(recorder->forgotten, &message) == NULL)
        suspect_add(recorder->forgotten, &message);
}

static bool is_plain_queue(const struct scenario *scenario, uint32_t queue)
{
    return queue < scenario->queue_count && !scenario->queues[queue].is_log;
}

static void ledgers_examine(struct recorder *recorder)
{
    for (uint32_t i = 0; i < recorder->records; i++) {
        struct ledger_search search = {recorder, &recorder->producers[i]};
        if (search.record->ledger != NULL && is_plain_queue(recorder->scenario, search.record->queue))
            ledger_foreach_open(search.record->ledger, entry_examine, &search);
    }
}

void forgotten_breach(struct recorder *recorder, const struct history_event *event)
{
    const struct verdict *verdict = event->verdict;
    if (!properties_has(verdict->breached, PROPERTY_DURABILITY))
        return;
    const struct message *named = &verdict->message;
    /* Dead letters that vanish have a measure of their own. */
    if (!is_plain_queue(recorder->scenario, named->route) || named->sequence == 0 || message_deaths(named) > 0)
        return;
    uint32_t observer = event->observation->actor - recorder->nodes;
    if (recorder->scenario->queues[named->route].consumer_type == CONSUMER_PUSH && observer < recorder->clients &&
        recorder->producers[observer].consumes != NULL && recorder->producers[observer].consumes->auto_ack)
        return; /* deliveries have not arrived, and the broker was meant to delete them */
    if (recorder->forgotten == NULL)
        recorder->forgotten = forgotten_new();
    struct forgotten *forgotten = recorder->forgotten;
    struct breach_note breach = {event->time_ns, verdict->breaches, .first = forgotten->suspects->len};
    suspect_add(forgotten, named);
    if (breach.count > 1)
        ledgers_examine(recorder);
    breach.end = forgotten->suspects->len;
    if (properties_count(verdict->breached) > 1) /* the count includes the other properties */
        breach.count = MIN(breach.count, breach.end - breach.first);
    g_array_append_val(forgotten->breaches, breach);
}

void forgotten_copy_added(struct recorder *recorder, const struct message *message, const struct ledger_entry *entry)
{
    struct suspect *suspect = suspect_find(recorder->forgotten, message);
    if (suspect == NULL || message_deaths(message) > 0 || (entry->flags & LEDGER_COMPLETED) != 0)
        return;
    if (recorder->scenario->queues[message->route].quorum && broker_has(recorder, message->route, entry))
        suspect->end = FORGETTING_RESTORED;
}

void forgotten_mark_restored(struct forgotten *forgotten, const struct message *message)
{
    struct suspect *suspect = suspect_find(forgotten, message);
    if (suspect != NULL)
        suspect->end = FORGETTING_RESTORED;
}

/* The oracle reports a message only once, so no breach shows that a restored message was forgotten again. */
void forgotten_copies_lost(struct recorder *recorder)
{
    const unsigned ends = LEDGER_COMPLETED | LEDGER_REMOVED | LEDGER_DISCARDED | LEDGER_DEAD_LETTERED;
    for (guint i = 0; recorder->forgotten != NULL && i < recorder->forgotten->suspects->len; i++) {
        struct suspect *suspect = recorder->forgotten->suspects->pdata[i];
        if (suspect->end != FORGETTING_RESTORED)
            continue;
        const struct ledger_entry *entry = holdings_entry(recorder, &suspect->message);
        if (entry != NULL && (entry->flags & ends) == 0 && !broker_has(recorder, suspect->message.route, entry))
            suspect->end = FORGETTING_PROCESSED;
    }
}

/* ---- the end of the run ---- */

void forgotten_mark_lost(struct forgotten *forgotten, const struct message *message)
{
    struct suspect *suspect = forgotten != NULL ? suspect_find(forgotten, message) : NULL;
    if (suspect != NULL)
        suspect->end = FORGETTING_LOST;
}

/* Adds to the forgettings of one breach, which begin at `first`. */
static void forgetting_add(GArray *list, guint first, struct forgetting added, const struct message *preferred)
{
    for (guint i = first; i < list->len; i++) {
        struct forgetting *known = &g_array_index(list, struct forgetting, i);
        if (known->end != added.end || known->example.route != added.example.route)
            continue;
        known->count += added.count;
        if (preferred != NULL && message_key(&added.example) == message_key(preferred))
            known->example = added.example;
        return;
    }
    g_array_append_val(list, added);
}

/* Divides a breach by the ends of its messages. There can be more suspects than the oracle counted, so the worst ends
 * are taken first. */
static void breach_divide(GArray *list, const struct forgotten *forgotten, const struct breach_note *breach,
                          const struct message *preferred)
{
    const struct suspect *named = forgotten->suspects->pdata[breach->first];
    struct forgetting one = {breach->time_ns, named->message, named->message, .count = 1, .end = named->end};
    guint first = list->len;
    uint32_t left = breach->count - 1;
    forgetting_add(list, first, one, preferred);
    for (enum forgetting_end end = FORGETTING_LOST; end <= FORGETTING_RESTORED; end++)
        for (guint i = breach->first + 1; i < breach->end && left > 0; i++) {
            const struct suspect *suspect = forgotten->suspects->pdata[i];
            if (suspect->end != end || suspect_find(forgotten, &suspect->message) != suspect)
                continue;
            one.example = suspect->message;
            one.end = end;
            forgetting_add(list, first, one, preferred);
            left--;
        }
    struct message unnamed = {.route = named->message.route};
    struct forgetting rest = {breach->time_ns, named->message, unnamed, left, FORGETTING_PROCESSED};
    if (left > 0)
        forgetting_add(list, first, rest, NULL);
}

GArray *recorder_forgettings(const struct recorder *recorder, const struct message *preferred)
{
    const struct forgotten *forgotten = recorder->forgotten;
    GArray *list = g_array_new(FALSE, FALSE, sizeof(struct forgetting));
    for (guint i = 0; forgotten != NULL && i < forgotten->breaches->len; i++)
        breach_divide(list, forgotten, &g_array_index(forgotten->breaches, struct breach_note, i), preferred);
    return list;
}

void forgotten_close(struct recorder *recorder)
{
    g_autoptr(GArray) list = recorder_forgettings(recorder, NULL);
    for (guint i = 0; i < list->len; i++) {
        const struct forgetting *forgetting = &g_array_index(list, struct forgetting, i);
        struct queue_traffic *traffic = &recorder->traffic[forgetting->example.route];
        if (forgetting->end != FORGETTING_PROCESSED)
            continue;
        traffic->counts.forgotten += forgetting->count;
        if (forgetting->example.sequence > 0)
            traffic_witness(traffic, WITNESS_FORGOTTEN, forgetting->time_ns, &forgetting->example);
    }
}

/* A real program acknowledges in its own way, so its processed messages are unknown. */
double measured_forgotten(const struct measured_run *run)
{
    return run->recorder->guest != UINT32_MAX ? NAN : (double)run->traffic->counts.forgotten;
}
