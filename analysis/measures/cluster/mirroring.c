/* See mirroring.h. The messages that the leaders of a queue have taken are a stack, in the order of their operations. A
 * new leader removes those that it lacks. If it is the first one after a promotion, they are stranded in the old
 * site. */
#include "analysis/measures/cluster/mirroring.h"

#include <math.h>

#include "analysis/measures/measures_parts.h"
#include "analysis/measures/messages/forgotten.h"
#include "models/contract/observed_nodes.h"

struct taken {
    uint64_t operation, sequence;
    int64_t time_ns;
    uint32_t record; /* of its producer */
    bool is_confirmed;
};

struct mirrored_queue { /* or partition */
    GArray *taken;
    uint32_t term;                 /* of the newest leader */
    uint32_t last_term[NODES_MAX]; /* of each replica's last operation */
    struct time_span stranded;     /* when the unmirrored messages of the last promotion were taken */
};

/* A message that a leader has taken, and whose producer has no confirm yet. */
struct unconfirmed {
    uint32_t record;
    uint64_t sequence;
    int64_t time_ns;
    guint index; /* in `taken`, or STRANDED */
};
#define STRANDED G_MAXUINT

struct mirroring {
    GHashTable *unconfirmed;
    bool is_forced;     /* the last promotion that was ordered */
    uint32_t promotion; /* the newest one that has a leader */
    uint64_t failovers, switchovers;
    int64_t took_over_ns[SITES]; /* the first time; for the first site, after the standby */
    int64_t rpo_ns;
    uint32_t count;
    struct mirrored_queue queues[];
};

static guint unconfirmed_hash(gconstpointer key)
{
    const struct unconfirmed *message = key;
    return (guint)(message->sequence * 8191 + message->record);
}

static gboolean unconfirmed_equal(gconstpointer left, gconstpointer right)
{
    const struct unconfirmed *one = left, *other = right;
    return one->sequence == other->sequence && one->record == other->record;
}

static struct unconfirmed *unconfirmed_find(const struct mirroring *mirroring, uint32_t record, uint64_t sequence)
{
    return g_hash_table_lookup(mirroring->unconfirmed, &(struct unconfirmed){.record = record, .sequence = sequence});
}

struct mirroring *mirroring_new(const struct scenario *scenario)
{
    if (!scenario_has_standby(scenario))
        return NULL;
    uint32_t count = scenario_queue_total(scenario);
    struct mirroring *mirroring = g_malloc0(sizeof *mirroring + count * sizeof *mirroring->queues);
    mirroring->unconfirmed = g_hash_table_new_full(unconfirmed_hash, unconfirmed_equal, g_free, NULL);
    mirroring->took_over_ns[SITE_FIRST] = mirroring->took_over_ns[SITE_STANDBY] = NS_NEVER;
    mirroring->count = count;
    for (uint32_t i = 0; i < count; i++)
        mirroring->queues[i].taken = g_array_new(FALSE, FALSE, sizeof(struct taken));
    return mirroring;
}

void mirroring_free(struct mirroring *mirroring)
{
    if (mirroring == NULL)
        return;
    for (uint32_t i = 0; i < mirroring->count; i++)
        g_array_unref(mirroring->queues[i].taken);
    g_hash_table_unref(mirroring->unconfirmed);
    g_free(mirroring);
}

/* ---- during the run ---- */

static struct message message_of(const struct recorder *recorder, uint32_t record, uint64_t sequence)
{
    const struct producer_record *producer = &recorder->producers[record];
    return (struct message){
        .producer = recorder->nodes + producer->client, .sequence = sequence, .route = (uint16_t)producer->queue};
}

static void unmirrored_count(struct recorder *recorder, uint32_t record, uint64_t sequence, int64_t taken_ns)
{
    const struct producer_record *producer = &recorder->producers[record];
    struct mirroring *mirroring = recorder->mirroring;
    struct time_span *span = &mirroring->queues[producer->partition].stranded;
    *span = (struct time_span){MIN(span->start_ns, taken_ns), MAX(span->end_ns, taken_ns)};
    mirroring->rpo_ns = MAX(mirroring->rpo_ns, span->end_ns - span->start_ns);
    producer->traffic->counts.unmirrored++;
    struct message message = message_of(recorder, record, sequence);
    traffic_witness(producer->traffic, WITNESS_UNMIRRORED, taken_ns, &message);
}

void mirroring_ordered(struct mirroring *mirroring, bool forced)
{
    mirroring->is_forced = forced;
}

static void promotion_count(struct recorder *recorder, int64_t now_ns, uint32_t promotion)
{
    struct mirroring *mirroring = recorder->mirroring;
    mirroring->promotion = promotion;
    mirroring->failovers += mirroring->is_forced;
    mirroring->switchovers += !mirroring->is_forced;
    if (mirroring->is_forced)
        mirroring->rpo_ns = MAX(mirroring->rpo_ns, recorder->scenario->standby.delay_ns);
    enum site site = site_of_promotion(promotion);
    if (site == SITE_STANDBY || mirroring->took_over_ns[SITE_STANDBY] != NS_NEVER)
        mirroring->took_over_ns[site] = MIN(mirroring->took_over_ns[site], now_ns);
}

/* `first` is the leader's first operation, and `last_term` the term of the one before it. */
static void leader_begins(struct recorder *recorder, struct mirrored_queue *queue, struct observed_operation first,
                          uint32_t last_term)
{
    bool is_promoted = promotion_of_term(first.term) > promotion_of_term(queue->term);
    queue->term = first.term;
    if (is_promoted)
        queue->stranded = (struct time_span){NS_NEVER, 0};
    guint kept = queue->taken->len;
    while (kept > 0 &&
           g_array_index(queue->taken, struct taken, kept - 1).operation > operation_id(last_term, first.number - 1))
        kept--;
    for (guint i = kept; i < queue->taken->len; i++) {
        const struct taken *taken = &g_array_index(queue->taken, struct taken, i);
        struct unconfirmed *waiting = unconfirmed_find(recorder->mirroring, taken->record, taken->sequence);
        if (is_promoted && taken->is_confirmed)
            unmirrored_count(recorder, taken->record, taken->sequence, taken->time_ns);
        else if (is_promoted && waiting != NULL)
            waiting->index = STRANDED;
        else if (waiting != NULL)
            g_hash_table_remove(recorder->mirroring->unconfirmed, waiting);
    }
    g_array_set_size(queue->taken, kept);
    for (guint i = 0; is_promoted && recorder->forgotten != NULL && i < kept; i++) {
        const struct taken *taken = &g_array_index(queue->taken, struct taken, i);
        struct message message = message_of(recorder, taken->record, taken->sequence);
        forgotten_mark_restored(recorder->forgotten, &message);
    }
}

void mirroring_placed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    struct mirroring *mirroring = recorder->mirroring;
    struct mirrored_queue *queue = &mirroring->queues[seen->queue];
    struct observed_operation last = operation_decode(seen);
    if (last.term > queue->term)
        leader_begins(recorder, queue, last, queue->last_term[seen->actor]);
    if (promotion_of_term(last.term) > mirroring->promotion)
        promotion_count(recorder, now_ns, promotion_of_term(last.term));
    queue->last_term[seen->actor] = last.term;
}

/* Of a message that was sent again, the first copy that still exists counts. */
void mirroring_appended(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    struct mirroring *mirroring = recorder->mirroring;
    struct mirrored_queue *queue = &mirroring->queues[seen->queue];
    struct observed_operation operation = operation_decode(seen);
    const struct producer_record *producer = recorder_record(recorder, &seen->message);
    if (operation.id != 0) { /* the first term begins without an operation of its own */
        queue->last_term[seen->actor] = operation.term;
        queue->term = MAX(queue->term, operation.term);
    }
    if (producer == NULL || message_deaths(&seen->message) > 0 ||
        recorder->watches[seen->queue].role[seen->actor] != ROLE_PRIMARY)
        return;
    uint32_t record = (uint32_t)(producer - recorder->producers);
    uint64_t sequence = seen->message.sequence;
    const struct unconfirmed *earlier = unconfirmed_find(mirroring, record, sequence);
    bool is_stranded = promotion_of_term(operation.term) < promotion_of_term(queue->term);
    if ((earlier != NULL && earlier->index != STRANDED) || (!is_stranded && operation.term != queue->term))
        return;
    struct unconfirmed waiting = {record, sequence, now_ns, is_stranded ? STRANDED : queue->taken->len};
    g_hash_table_add(mirroring->unconfirmed, g_memdup2(&waiting, sizeof waiting));
    struct taken taken = {operation.id, sequence, now_ns, record, .is_confirmed = false};
    if (!is_stranded)
        g_array_append_val(queue->taken, taken);
    if (producer->without_confirms)
        mirroring_confirmed(recorder, producer, sequence);
}

void mirroring_confirmed(struct recorder *recorder, const struct producer_record *producer, uint64_t sequence)
{
    struct mirroring *mirroring = recorder->mirroring;
    struct unconfirmed *waiting = unconfirmed_find(mirroring, (uint32_t)(producer - recorder->producers), sequence);
    if (waiting == NULL)
        return;
    if (waiting->index == STRANDED)
        unmirrored_count(recorder, waiting->record, sequence, waiting->time_ns);
    else
        g_array_index(mirroring->queues[producer->partition].taken, struct taken, waiting->index).is_confirmed = true;
    g_hash_table_remove(mirroring->unconfirmed, waiting);
}

/* ---- the measures ---- */

/* Without a failover, a zero would hide that the serving site has lost its data, or that nothing serves. */
static bool is_measured(const struct recorder *recorder)
{
    const struct mirroring *mirroring = recorder->mirroring;
    if (mirroring == NULL)
        return false;
    for (uint32_t queue = 0; mirroring->failovers == 0 && queue < recorder->scenario->queue_count; queue++) {
        const struct message_counts *counts = &recorder->traffic[queue].counts;
        bool has_lost = counts->lost_total > counts->lost_by_rule || counts->forgotten + counts->erased > 0;
        if (has_lost || recorder->traffic[queue].outnumbered || service_is_down(recorder, queue))
            return false;
    }
    return true;
}

double measured_unmirrored(const struct measured_run *run)
{
    return is_measured(run->recorder) ? (double)run->traffic->counts.unmirrored : NAN;
}

double measured_rpo(const struct measured_run *run)
{
    return is_measured(run->recorder) ? seconds(run->recorder->mirroring->rpo_ns) : NAN;
}

double measured_promotions(const struct measured_run *run)
{
    const struct mirroring *mirroring = run->recorder->mirroring;
    return mirroring == NULL ? NAN : (double)(run->name == 0 ? mirroring->failovers : mirroring->switchovers);
}

double measured_takeover(const struct measured_run *run)
{
    const struct mirroring *mirroring = run->recorder->mirroring;
    int64_t time_ns =
        mirroring != NULL ? mirroring->took_over_ns[run->name == 0 ? SITE_STANDBY : SITE_FIRST] : NS_NEVER;
    return time_ns != NS_NEVER ? seconds(time_ns) : NAN;
}
