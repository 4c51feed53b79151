/* Only the end of a run shows which messages are lost, because a consumer can still finish one that the broker has
 * forgotten. So the run is repeated with an oracle that follows the lost message. The observation at which that message
 * breaks durability is the event. Losses that break nothing, such as by a TTL, are classified by the measures. */
#include "commands/study/explain/causes/loss_event.h"

#include "commands/study/explain/explain.h"
#include "models/base/units.h"
#include "models/contract/observed_nodes.h"

struct loss_watch {
    struct loss_event found;
    uint32_t nodes;
    GHashTable *terms; /* queue -> the newest term that had a leader */
    bool new_term;     /* the last leader that was observed began its term */
};

static enum loss_kind breach_kind(const struct loss_watch *watch, const struct observation *seen,
                                  const struct mismatch *mismatch)
{
    if (mismatch->kind == MISMATCH_SKIPPED)
        return LOSS_SKIPPED;
    if (mismatch->kind == MISMATCH_DELIVERY_LOST)
        return LOSS_IN_TRANSIT;
    switch (seen->kind) {
    case OBSERVE_CRASHED:
        if (seen->actor >= watch->nodes)
            return LOSS_IN_TRANSIT;
        return mismatch->kind == MISMATCH_NO_COPY ? LOSS_CRASH : LOSS_STRANDED;
    case OBSERVE_RECOVERY_DONE:
        return LOSS_RECOVERY;
    case OBSERVE_ROLE:
        return watch->new_term ? LOSS_ELECTION : LOSS_IN_SYNC_SET;
    case OBSERVE_DISCARDED:
        return LOSS_RESYNC;
    case OBSERVE_SETTLED:
    case OBSERVE_DROPPED:
        return LOSS_REMOVAL;
    case OBSERVE_ANSWERED:
        return LOSS_CONFIRM;
    case OBSERVE_DELIVERED: /* a later message */
    case OBSERVE_LOST:
        return LOSS_IN_TRANSIT;
    default:
        return LOSS_UNKNOWN;
    }
}

static void leader_note(struct loss_watch *watch, const struct observation *seen)
{
    gpointer queue = GUINT_TO_POINTER(seen->queue);
    uint64_t term = role_decode(seen).term;
    watch->new_term = term > GPOINTER_TO_UINT(g_hash_table_lookup(watch->terms, queue));
    if (watch->new_term)
        g_hash_table_insert(watch->terms, queue, GUINT_TO_POINTER(term));
}

static void loss_watch_sink(void *context, const struct history_event *event)
{
    struct loss_watch *watch = context;
    const struct observation *seen = event->observation;
    if (event->kind == HISTORY_OBSERVED && seen->kind == OBSERVE_ROLE && role_decode(seen).role == ROLE_PRIMARY)
        leader_note(watch, seen);
    if (event->kind != HISTORY_BREACH || watch->found.time_ns != NS_NEVER)
        return;
    for (uint64_t i = 0; i < event->verdict->mismatch_count; i++) {
        const struct mismatch *mismatch = &event->verdict->mismatches[i];
        if (mismatch->property != PROPERTY_DURABILITY || mismatch->message != message_key(&watch->found.message))
            continue;
        watch->found.kind = breach_kind(watch, seen, mismatch);
        watch->found.time_ns = event->time_ns;
    }
}

static struct loss_event breach_find(const struct world_shape *shape, const struct run_result *run,
                                     const struct message *message)
{
    g_autoptr(GHashTable) terms = g_hash_table_new(NULL, NULL);
    struct loss_watch watch = {.found = {LOSS_UNKNOWN, NS_NEVER, *message}, .nodes = shape->node_count, .terms = terms};
    struct world_shape following = *shape;
    following.oracle.continues = 1;
    following.oracle.followed_producer = message->producer;
    following.oracle.followed_sequence = (uint32_t)message->sequence;
    /* If the run's first breach is about this message, the rest of the run is not needed. */
    const struct breach *first = run_breach(run, PROPERTY_DURABILITY);
    bool is_first = message_key(&first->message) == message_key(message);
    struct engine_limits limits = {
        .events = run->totals.events + 1, .last_ns = is_first ? first->time_ns + 1 : NS_NEVER, .may_cut = true};
    struct simulator_options options = {.seed = run->seed, .sink = loss_watch_sink, .sink_context = &watch};
    g_free(engine_simulate(&following, &options, limits).failure);
    return watch.found;
}

static enum loss_kind measured_kind(const struct measures *measures, const struct message *message)
{
    static const struct {
        const char *path;
        enum loss_kind kind;
    } rows[] = {{"messages.unroutable", LOSS_NO_ROUTE},
                {"messages.lost_by_rule", LOSS_RULE},
                {"messages.skipped", LOSS_SKIPPED},
                {"messages.undelivered", LOSS_UNCONFIRMED},
                {"messages.lost_after_delivery", LOSS_AT_CONSUMER}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        const struct witness *witness = measures_witness(measures, rows[i].path);
        if (witness != NULL && message_key(&witness->message) == message_key(message))
            return rows[i].kind;
    }
    return LOSS_UNKNOWN;
}

struct loss_event loss_event_find(const struct world_shape *shape, const struct run_result *run,
                                  const struct message *message)
{
    struct loss_event found = {LOSS_UNKNOWN, NS_NEVER, *message};
    if (scenario_is_real(shape->scenario) || message->sequence == 0)
        return found;
    if (properties_any(run->breached))
        found = breach_find(shape, run, message);
    if (found.time_ns == NS_NEVER)
        found.kind = measured_kind(run->measures, message);
    return found;
}
