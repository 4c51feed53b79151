/* Tracks dead letters, so that a run can count the lost and the waiting ones. A message dies when its queue removes it,
 * for example after a TTL, and can then move to another queue. A journey is the history of one such message, with a
 * stay for each queue that it enters. */
#include "analysis/measures/messages/dead_letters.h"

#include "analysis/measures/messages/rules.h"
#include "analysis/measures/outages.h"
#include "models/contract/pipelines.h"

struct stay {
    struct stay *next;
    struct ledger_entry *entry;
    uint16_t queue;
    uint16_t deaths; /* before it entered last */
    uint16_t left;   /* ... before it was removed last; 0: it was not */
};

struct journey {
    uint64_t sequence; /* its key */
    struct stay *stays;
    int64_t noted_ns, died_ns;
    int64_t waits_since_ns; /* its first death since it was last delivered; NS_NEVER: none */
    uint16_t deaths;        /* the highest number so far. `fate` is about the copies with this one */
    bool awaits_confirm;    /* in its first queue */
    uint32_t cycled;        /* 1 + its deaths when it was last dropped to end a cycle; 0: it was not */
    enum letter_fate fate;
};

static void journey_free(void *element)
{
    struct journey *journey = element;
    for (struct stay *stay = journey->stays, *next; stay != NULL; stay = next) {
        next = stay->next;
        g_free(stay->entry);
        g_free(stay);
    }
    g_free(journey);
}

/* The number wraps around. */
static bool deaths_follow(uint16_t later, uint16_t earlier)
{
    return (int16_t)(later - earlier) > 0;
}

uint32_t letter_origin(const struct recorder *recorder, const struct producer_record *producer,
                       const struct message *letter)
{
    const struct scenario *scenario = recorder->scenario;
    if (letter->trail >= TRAIL_FROM_QUEUE)
        return letter->trail - TRAIL_FROM_QUEUE;
    if (letter->trail != 0 && letter->trail < scenario->trail_count)
        return scenario->trail_origin[letter->trail];
    uint32_t queue = producer->queue;
    for (uint32_t i = 0; i < producer->scenario->further_count && !recorder_dead_letters(recorder, queue); i++)
        queue = producer->scenario->further[i];
    return queue;
}

static struct journey *journey_of(struct recorder *recorder, const struct message *message)
{
    struct producer_record *producer = recorder_record(recorder, message);
    if (producer == NULL || producer->ledger == NULL)
        return NULL;
    if (producer->journeys == NULL)
        producer->journeys = g_hash_table_new_full(g_int64_hash, g_int64_equal, journey_free, NULL);
    struct journey *journey = g_hash_table_lookup(producer->journeys, &message->sequence);
    if (journey != NULL)
        return journey;
    journey = g_new0(struct journey, 1);
    journey->sequence = message->sequence;
    journey->waits_since_ns = NS_NEVER;
    g_hash_table_add(producer->journeys, journey);
    struct ledger_entry *entry = ledger_find(producer->ledger, message->sequence);
    if (entry != NULL)
        entry->flags |= LEDGER_DEAD_LETTERED;
    return journey;
}

static struct stay *stay_of(struct recorder *recorder, const struct message *letter)
{
    struct journey *journey = journey_of(recorder, letter);
    if (journey == NULL || letter->route >= recorder->scenario->queue_count)
        return NULL;
    struct stay *stay = journey->stays;
    while (stay != NULL && stay->queue != letter->route)
        stay = stay->next;
    if (stay == NULL) {
        stay = g_new(struct stay, 1);
        *stay = (struct stay){journey->stays, g_malloc0(ledger_entry_bytes(recorder->nodes)), letter->route,
                              (uint16_t)(letter->deaths - 1), 0};
        journey->stays = stay;
    }
    if (deaths_follow(letter->deaths, stay->deaths)) {
        stay->deaths = letter->deaths;
        stay->entry->flags &= (uint16_t)~LEDGER_REMOVED;
        recorder->traffic[stay->queue].counts.dead_letters_received++;
    }
    if (deaths_follow(letter->deaths, journey->deaths)) {
        journey->deaths = letter->deaths;
        journey->fate = LETTER_ENTERED;
    }
    return stay;
}

struct ledger_entry *letter_stay(struct recorder *recorder, const struct message *letter)
{
    const struct stay *stay = stay_of(recorder, letter);
    return stay != NULL ? stay->entry : NULL;
}

bool letter_leaves(struct recorder *recorder, const struct message *letter)
{
    struct stay *stay = stay_of(recorder, letter);
    if (stay == NULL || (stay->left != 0 && !deaths_follow(letter->deaths, stay->left)))
        return false;
    stay->left = letter->deaths;
    if (stay->deaths == letter->deaths)
        stay->entry->flags |= LEDGER_REMOVED;
    return true;
}

bool letter_returns(struct recorder *recorder, const struct message *letter)
{
    struct stay *stay = stay_of(recorder, letter);
    if (stay == NULL || stay->left != letter->deaths)
        return false;
    stay->left--;
    return true;
}

bool letter_forget(const struct producer_record *producer, uint64_t sequence)
{
    const struct journey *journey = g_hash_table_lookup(producer->journeys, &sequence);
    return journey->stays == NULL && journey->fate == LETTER_UNDER_WAY &&
           g_hash_table_remove(producer->journeys, &sequence);
}

static void journey_wait(struct queue_traffic *traffic, struct journey *journey, bool letter, int64_t now_ns)
{
    if (journey->fate == LETTER_UNDER_WAY)
        journey->waits_since_ns = MIN(journey->waits_since_ns, now_ns);
    if (journey->fate != LETTER_DELIVERED)
        return;
    if (letter && journey->waits_since_ns != NS_NEVER)
        traffic->letter_wait_ns = MAX(traffic->letter_wait_ns, now_ns - journey->waits_since_ns);
    journey->waits_since_ns = NS_NEVER;
}

/* A letter in a queue without consumers waits for a delivery only if that queue passes it on. */
bool letters_wait(const struct recorder *recorder, const struct producer_record *producer, int64_t now_ns)
{
    if (producer->journeys == NULL)
        return false;
    GHashTableIter iter;
    gpointer key;
    g_hash_table_iter_init(&iter, producer->journeys);
    while (g_hash_table_iter_next(&iter, &key, NULL)) {
        const struct journey *journey = key;
        int64_t waited_ns = now_ns - journey->waits_since_ns;
        if (journey->fate != LETTER_ENTERED || waited_ns < producer->traffic->serving.thresholds.min_length_ns)
            continue;
        uint32_t queue = journey->stays->queue;
        if (recorder->traffic[queue].consumed ||
            (recorder_dead_letters(recorder, queue) && waited_ns > producer->traffic->letter_wait_ns))
            return true;
    }
    return false;
}

bool letter_note(struct recorder *recorder, const struct message *message, enum letter_fate fate, int64_t now_ns)
{
    struct journey *journey = journey_of(recorder, message);
    if (journey == NULL || deaths_follow(journey->deaths, message_deaths(message)))
        return false;
    bool changes = journey->fate != fate;
    journey->fate = fate;
    journey->noted_ns = now_ns;
    struct queue_traffic *traffic = recorder_record(recorder, message)->traffic;
    if (fate == LETTER_UNDER_WAY)
        journey->died_ns = now_ns;
    else if (fate == LETTER_DELIVERED && message_deaths(message) > 0 && journey->waits_since_ns != NS_NEVER)
        outages_letter_waited(recorder, traffic, message->route, journey->died_ns, now_ns);
    journey_wait(traffic, journey, message_deaths(message) > 0, now_ns);
    return changes;
}

bool letter_cycles(struct recorder *recorder, const struct message *message, int64_t now_ns)
{
    if (!letter_note(recorder, message, LETTER_REMOVED, now_ns))
        return false;
    struct journey *journey = journey_of(recorder, message);
    bool again = journey->cycled == 1U + message_deaths(message);
    journey->cycled = 1U + message_deaths(message);
    return !again;
}

bool letter_is_known(const struct producer_record *producer, const struct message *message)
{
    return producer != NULL && producer->journeys != NULL &&
           g_hash_table_contains(producer->journeys, &message->sequence);
}

void letter_awaits_confirm(struct recorder *recorder, const struct message *message, bool awaits)
{
    if (message_deaths(message) == 0 && letter_is_known(recorder_record(recorder, message), message))
        journey_of(recorder, message)->awaits_confirm = awaits;
}

bool letter_completes_branch(struct recorder *recorder, const struct message *letter)
{
    struct ledger_entry *entry = letter_stay(recorder, letter);
    if (entry == NULL || (entry->flags & LEDGER_COMPLETED) != 0)
        return false;
    bool elsewhere = letter->route != recorder_record(recorder, letter)->queue;
    for (const struct stay *stay = journey_of(recorder, letter)->stays; stay != NULL; stay = stay->next)
        elsewhere |= (stay->entry->flags & LEDGER_COMPLETED) != 0;
    entry->flags |= LEDGER_COMPLETED;
    return elsewhere;
}

struct rejection {
    uint64_t message; /* its key */
    int64_t intended_ns;
};

void letter_rejected(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    uint32_t client = seen->actor - recorder->nodes;
    if (client >= recorder->clients || !recorder_dead_letters(recorder, seen->queue))
        return;
    const struct producer_record *consumer = &recorder->producers[client];
    if (consumer->finished_ns != now_ns || consumer->finished_due_ns == NS_NEVER)
        return;
    if (recorder->rejected == NULL)
        recorder->rejected = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    struct rejection rejection = {message_own_id(&seen->message), consumer->finished_due_ns};
    g_hash_table_add(recorder->rejected, g_memdup2(&rejection, sizeof rejection));
}

void letter_completed_later(struct recorder *recorder, int64_t now_ns, const struct message *letter)
{
    if (recorder->rejected == NULL)
        return;
    const struct rejection *rejection = g_hash_table_lookup(recorder->rejected, &(uint64_t){message_own_id(letter)});
    if (rejection != NULL && recorder_counts(recorder, rejection->intended_ns))
        traffic_latency(recorder_record(recorder, letter)->traffic, LATENCY_COMPLETION, now_ns - rejection->intended_ns,
                        rejection->intended_ns, letter);
}

static GList *journeys_of(const struct producer_record *producer)
{
    return producer->journeys == NULL ? NULL : g_hash_table_get_keys(producer->journeys);
}

void letters_foreach(const struct producer_record *producer,
                     void (*visit)(void *context, uint64_t sequence, struct ledger_entry *entry), void *context)
{
    g_autoptr(GList) journeys = journeys_of(producer);
    for (const GList *at = journeys; at != NULL; at = at->next) {
        const struct journey *journey = at->data;
        for (const struct stay *stay = journey->stays; stay != NULL; stay = stay->next)
            visit(context, journey->sequence, stay->entry);
    }
}

static void journey_purge(struct recorder *recorder, struct journey *journey, uint32_t queue)
{
    for (const struct stay *stay = journey->stays; stay != NULL; stay = stay->next) {
        if (stay->queue != queue || !holdings_keep(recorder, queue, stay->entry))
            continue;
        stay->entry->held_by = 0;
        journey->fate = LETTER_REMOVED;
        recorder->traffic[queue].counts.removed[REMOVED_PURGED]++;
    }
}

void letters_purge(struct recorder *recorder, uint32_t queue)
{
    for (uint32_t i = 0; recorder->traffic[queue].counts.dead_letters_received > 0 && i < recorder->records; i++) {
        g_autoptr(GList) journeys = journeys_of(&recorder->producers[i]);
        for (const GList *at = journeys; at != NULL; at = at->next)
            journey_purge(recorder, at->data, queue);
    }
}

/* Retries can go on until the run ends, so a letter that has just left is no loss. Nor is one that leaves after the
 * end of a real program, because its host routes no more letters then. */
enum letter_fate letter_end(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence)
{
    const struct journey *journey = g_hash_table_lookup(producer->journeys, &sequence);
    const struct ledger_entry *entry = ledger_find(producer->ledger, sequence);
    bool held = entry != NULL ? holdings_keep(recorder, producer->queue, entry) : journey->awaits_confirm;
    for (const struct stay *stay = journey->stays; stay != NULL; stay = stay->next)
        held = held || holdings_keep(recorder, stay->queue, stay->entry);
    bool recent = recorder->view == VIEW_ALL &&
                  journey->noted_ns > MAX(recorder->crashed_ns, recorder->end_ns - recorder->scenario->deadline_ns);
    bool unrouted = recorder->guest != UINT32_MAX && journey->noted_ns >= recorder->waits_end_ns;
    if (held || (journey->fate == LETTER_UNDER_WAY && (recent || unrouted)))
        return LETTER_KEPT;
    return journey->fate == LETTER_DELIVERED || journey->fate == LETTER_REMOVED ? journey->fate : LETTER_LOST;
}

static const struct journey *journey_find(const struct producer_record *producer, uint64_t sequence)
{
    return producer->journeys == NULL ? NULL : g_hash_table_lookup(producer->journeys, &sequence);
}

static bool is_processed_in(const struct producer_record *producer, uint64_t sequence, uint32_t queue)
{
    const struct journey *journey = journey_find(producer, sequence);
    for (const struct stay *stay = journey != NULL ? journey->stays : NULL; stay != NULL; stay = stay->next)
        if (stay->queue == queue && (stay->entry->flags & LEDGER_COMPLETED) != 0)
            return true;
    if (journey != NULL || producer->queue != queue)
        return false;
    const struct ledger_entry *entry = ledger_find(producer->ledger, sequence);
    return entry == NULL || (entry->flags & LEDGER_COMPLETED) != 0;
}

bool letter_stood_in(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence)
{
    const struct journey *journey = journey_find(producer, sequence);
    if (!recorder->scenario->has_dead_letters || recorder->guest != UINT32_MAX ||
        (journey != NULL && journey->fate != LETTER_DELIVERED))
        return false;
    for (uint32_t i = 0; i < recorder->records; i++) {
        const struct producer_record *other = &recorder->producers[i];
        if (other == producer || other->client != producer->client || other->ledger == NULL)
            continue;
        if (is_processed_in(other, sequence, producer->queue))
            return true;
        for (const struct stay *stay = journey != NULL ? journey->stays : NULL; stay != NULL; stay = stay->next)
            if (is_processed_in(other, sequence, stay->queue))
                return true;
    }
    return false;
}

static gint journey_compare(gconstpointer a, gconstpointer b)
{
    const struct journey *one = a, *other = b;
    return (one->sequence > other->sequence) - (one->sequence < other->sequence);
}

void letters_foreach_lost(const struct recorder *recorder,
                          void (*visit)(void *context, const struct message *message, bool entered), void *context)
{
    for (uint32_t i = 0; i < recorder->records; i++) {
        const struct producer_record *producer = &recorder->producers[i];
        g_autoptr(GList) journeys = g_list_sort(journeys_of(producer), journey_compare);
        for (const GList *at = journeys; at != NULL; at = at->next) {
            const struct journey *journey = at->data;
            struct message message = {.producer = recorder->nodes + producer->client, .sequence = journey->sequence};
            if (letter_end(recorder, producer, journey->sequence) == LETTER_LOST)
                visit(context, &message, journey->fate == LETTER_ENTERED);
        }
    }
}

static void journey_waits_end(const struct recorder *recorder, struct queue_traffic *traffic,
                              const struct journey *journey)
{
    for (const struct stay *stay = journey->stays; stay != NULL && journey->waits_since_ns != NS_NEVER;
         stay = stay->next)
        if (stay->deaths == journey->deaths && holdings_keep(recorder, stay->queue, stay->entry))
            outages_letter_waited(recorder, traffic, stay->queue, journey->died_ns, recorder->end_ns);
}

void letters_close(struct recorder *recorder, GArray *lost)
{
    for (uint32_t i = 0; i < recorder->records; i++) {
        const struct producer_record *producer = &recorder->producers[i];
        g_autoptr(GList) journeys = g_list_sort(journeys_of(producer), journey_compare);
        for (const GList *at = journeys; at != NULL; at = at->next) {
            const struct journey *journey = at->data;
            struct message message = {.producer = recorder->nodes + producer->client,
                                      .sequence = journey->sequence,
                                      .route = (uint16_t)producer->queue};
            enum letter_fate end = letter_end(recorder, producer, journey->sequence);
            if (end == LETTER_DELIVERED && journey->stays == NULL)
                continue; /* its first queue has delivered it after all */
            journey_waits_end(recorder, producer->traffic, journey);
            producer->traffic->counts.dead_lettered++;
            producer->traffic->counts.dead_letters_kept += end == LETTER_KEPT;
            producer->traffic->counts.dead_letters_lost += end == LETTER_LOST;
            traffic_witness(producer->traffic, WITNESS_DEAD_LETTERED, journey->noted_ns, &message);
            if (end == LETTER_KEPT || end == LETTER_LOST)
                traffic_witness(producer->traffic, end == LETTER_KEPT ? WITNESS_LETTER_KEPT : WITNESS_LETTER_LOST,
                                journey->noted_ns, &message);
            if (end == LETTER_LOST)
                rules_letter_gone(recorder, producer, journey->noted_ns, &message, false);
            if (end == LETTER_LOST && lost != NULL)
                g_array_append_val(lost, message);
        }
    }
}

GArray *recorder_letters_lost(struct recorder *recorder)
{
    GArray *lost = g_array_new(FALSE, FALSE, sizeof(struct message));
    g_autofree uint64_t *lost_from = g_new0(uint64_t, recorder->scenario->queue_count + 1);
    messages_close(recorder, lost_from);
    letters_close(recorder, lost);
    return lost;
}
