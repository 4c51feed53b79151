/* Follows the observations of a guest (sim/run/wires_client.c). The recorder knows which publishes are gone.
 *
 * Publishes with the same address and message-id are one message. Without an id, an equal body may also be a new
 * message, such as a second "ping". It counts as sent again if an earlier one is in doubt, because it was nacked or its
 * confirm never came. It also does after any lost connection, unless this body was repeated without a reason. */
#include "commands/experiment/conduct.h"

#include "models/base/units.h"
#include "sim/world/guest_input.h"

enum publish_flag {
    IS_ASKED = 1, /* for a confirm */
    IS_CONFIRMED = 2,
    IS_NACKED = 4,
    IS_PERSISTENT = 8,
    IS_MANDATORY = 16,
    IS_DOUBTED = 32,
    IS_COMMON = 64,   /* the first publish of a body that several messages have */
    IS_COUNTED = 128, /* the first publish of a lost message */
};

struct publish {
    int64_t time_ns;   /* of the last thing that the program had to react to */
    uint32_t original; /* the first publish of its message */
    uint32_t alike;    /* the first one with its id or body */
    uint32_t sends;    /* of an original: the publishes of its message */
    uint32_t doubted;  /* of the first alike one: the last one in doubt */
    uint32_t next_doubted;
    uint32_t losses; /* of connections, before it */
    uint32_t flags;  /* enum publish_flag */
};

/* The state of a message in a queue. Higher bits count its publishes that are gone. */
enum copy_flag {
    COPY_RECEIVED = 1,
    COPY_TWICE = 2,
    COPY_ANY_COMPLETED = 4,
    COPY_COMPLETED = 8,   /* this very publish */
    COPY_DISPATCHED = 16, /* ... was sent to the guest, and needs no acknowledgement */
    COPY_GONE = 32,
};

struct change { /* a connection or a consumer begins, or is lost */
    int64_t time_ns;
    uint16_t queue; /* of a consumer */
    bool lost;
};

struct queue_seen {
    bool deleted, waiting;
};

struct follow {
    struct recorder *recorder;
    GArray *publishes;               /* struct publish, by sequence */
    GHashTable *copies;              /* copy_key() -> enum copy_flag */
    GArray *connections, *consumers; /* struct change */
    struct queue_seen *queues;
};

struct conduct *conduct_new(const struct world_shape *shape, struct recorder *recorder)
{
    struct conduct *conduct = g_new0(struct conduct, 1);
    conduct->shape = shape;
    conduct->follow = g_new(struct follow, 1);
    *conduct->follow = (struct follow){
        .recorder = recorder,
        .publishes = g_array_set_size(g_array_new(FALSE, TRUE, sizeof(struct publish)), 1),
        .copies = g_hash_table_new(NULL, NULL),
        .connections = g_array_new(FALSE, FALSE, sizeof(struct change)),
        .consumers = g_array_new(FALSE, FALSE, sizeof(struct change)),
        .queues = g_new0(struct queue_seen, scenario_queue_room(shape->scenario)),
    };
    return conduct;
}

static void follow_free(struct follow *follow)
{
    g_array_unref(follow->publishes);
    g_hash_table_unref(follow->copies);
    g_array_unref(follow->connections);
    g_array_unref(follow->consumers);
    g_free(follow->queues);
    g_free(follow);
}

void conduct_free(struct conduct *conduct)
{
    if (conduct == NULL)
        return;
    g_clear_pointer(&conduct->follow, follow_free);
    g_clear_pointer(&conduct->remarks, g_array_unref);
    g_free(conduct);
}

static void deed_add(struct conduct *conduct, enum deed deed, int64_t time_ns, const struct message *message)
{
    struct deed_count *count = &conduct->deeds[deed];
    if (count->count++ > 0 && count->first_ns <= time_ns)
        return;
    count->first_ns = time_ns;
    count->first = *message;
}

/* ---- publishes ---- */

static struct publish *publish_at(const struct conduct *conduct, uint64_t sequence)
{
    CHECK(sequence < conduct->follow->publishes->len);
    return &g_array_index(conduct->follow->publishes, struct publish, sequence);
}

static uint32_t original_find(struct conduct *conduct, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    struct publish *first = publish_at(conduct, seen->position);
    if ((seen->value & PUBLISH_NAMED) != 0)
        return first->original;
    if (first->doubted != 0) {
        const struct publish *doubted = publish_at(conduct, first->doubted);
        first->doubted = doubted->next_doubted;
        return doubted->original;
    }
    if ((first->flags & IS_COMMON) == 0 && conduct->connection.losses >= first->losses + first->sends)
        return first->original;
    first->flags |= IS_COMMON;
    deed_add(conduct, DEED_UNNAMED, event->time_ns, &seen->message);
    return (uint32_t)seen->message.sequence;
}

static void publish_add(struct conduct *conduct, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    uint32_t sequence = (uint32_t)seen->message.sequence;
    if (sequence < conduct->follow->publishes->len)
        return; /* a further queue */
    struct publish publish = {
        .time_ns = event->time_ns,
        .original = seen->position == 0 ? sequence : original_find(conduct, event),
        .alike = seen->position == 0 ? sequence : (uint32_t)seen->position,
        .losses = (uint32_t)conduct->connection.losses,
        .flags = (seen->tag != 0 ? IS_ASKED : 0U) | (seen->message.flags & MESSAGE_PERSISTENT ? IS_PERSISTENT : 0U) |
                 (seen->message.flags & MESSAGE_MANDATORY ? IS_MANDATORY : 0U),
    };
    g_array_append_val(conduct->follow->publishes, publish);
    uint32_t sends = ++publish_at(conduct, publish.original)->sends;
    conduct->messages += sends == 1;
    conduct->sent_again += sends == 2;
    conduct->without_confirms += sends == 1 && seen->tag == 0;
}

static void publish_answered(struct conduct *conduct, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    struct publish *publish = publish_at(conduct, seen->message.sequence), *first = publish_at(conduct, publish->alike);
    if (seen->kind == OBSERVE_ANSWERED) {
        publish->flags |= (seen->flags & FRAME_NEGATIVE) != 0 ? IS_NACKED : IS_CONFIRMED;
        publish->time_ns = event->time_ns;
    }
    if ((publish->flags & (IS_CONFIRMED | IS_DOUBTED)) != 0)
        return;
    conduct->nacks += (publish->flags & IS_NACKED) != 0 && seen->queue != UINT16_MAX;
    publish->flags |= IS_DOUBTED;
    publish->next_doubted = first->doubted;
    first->doubted = (uint32_t)seen->message.sequence;
}

/* ---- deliveries ---- */

/* `own`: of this publish alone. Each round of a dead letter is a message of its own. */
static gpointer copy_key(const struct conduct *conduct, const struct message *message, bool own)
{
    bool of_guest = message->producer == conduct->shape->guest;
    uint64_t sequence = of_guest && !own ? publish_at(conduct, message->sequence)->original : message->sequence;
    uint64_t place = (uint64_t)message->epoch << 32 | message->producer << 16 | message->route;
    return GSIZE_TO_POINTER(digest_u64(sequence, place));
}

static guint copy_get(const struct conduct *conduct, gpointer key)
{
    return GPOINTER_TO_UINT(g_hash_table_lookup(conduct->follow->copies, key));
}

static void copy_set(const struct conduct *conduct, gpointer key, guint state)
{
    g_hash_table_insert(conduct->follow->copies, key, GUINT_TO_POINTER(state));
}

/* Returns whether it had the flag before. */
static bool copy_mark(const struct conduct *conduct, gpointer key, enum copy_flag flag)
{
    guint state = copy_get(conduct, key);
    copy_set(conduct, key, state | flag);
    return (state & flag) != 0;
}

/* A program that rejects a message expects to see it again. */
static void delivery_follow(struct conduct *conduct, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    gpointer key = copy_key(conduct, &seen->message, false);
    if (seen->kind == OBSERVE_DELIVERED) {
        conduct->deliveries++;
        if (copy_mark(conduct, key, COPY_RECEIVED) && !copy_mark(conduct, key, COPY_TWICE))
            deed_add(conduct, DEED_TWICE, event->time_ns, &seen->message);
    } else if ((seen->flags & FRAME_NEGATIVE) != 0) {
        copy_set(conduct, key, copy_get(conduct, key) & ~(guint)COPY_RECEIVED);
    }
}

/* The recorder itself notices when one publish is processed twice. */
static void completion_follow(const struct conduct *conduct, const struct history_event *event)
{
    const struct message *message = &event->observation->message;
    if (!copy_mark(conduct, copy_key(conduct, message, true), COPY_COMPLETED) &&
        copy_mark(conduct, copy_key(conduct, message, false), COPY_ANY_COMPLETED))
        recorder_duplicate(conduct->follow->recorder, event->time_ns, message);
}

/* ---- connections and consumers ---- */

static void presence_follow(struct conduct *conduct, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    bool consumes = seen->value == CLIENT_SUBSCRIPTION, lost = seen->kind == OBSERVE_LOST;
    struct change change = {.time_ns = lost ? (int64_t)seen->position : event->time_ns,
                            .queue = consumes ? seen->queue : UINT16_MAX,
                            .lost = lost};
    g_array_append_val(consumes ? conduct->follow->consumers : conduct->follow->connections, change);
    (consumes ? &conduct->consumer : &conduct->connection)->losses += lost;
    conduct->connections += !consumes && !lost;
}

/* The consumer of a queue that did not last, such as an exclusive one, returns to any queue. */
static guint away_find(const struct follow *follow, const GArray *away, uint16_t queue)
{
    guint found = away->len;
    for (guint i = 0; i < away->len; i++) {
        uint16_t its = g_array_index(away, struct change, i).queue;
        if (its == queue)
            return i;
        found = follow->queues[its].deleted ? MIN(found, i) : found;
    }
    return found;
}

static gint change_compare(gconstpointer one, gconstpointer other)
{
    const struct change *a = one, *b = other;
    return (a->time_ns > b->time_ns) - (a->time_ns < b->time_ns);
}

/* Each opening answers the oldest loss. A program can return before it closes a silent connection, and only then is
 * that known to be lost. So they are matched at the end. */
static void absences_count(struct conduct *conduct, GArray *changes, struct absence *absence, enum deed deed)
{
    g_autoptr(GArray) away = g_array_new(FALSE, FALSE, sizeof(struct change));
    g_array_sort(changes, change_compare);
    for (guint i = 0; i < changes->len; i++) {
        const struct change *change = &g_array_index(changes, struct change, i);
        guint index = away_find(conduct->follow, away, change->queue);
        if (change->lost) {
            g_array_append_vals(away, change, 1);
        } else if (index < away->len) {
            int64_t length_ns = change->time_ns - g_array_index(away, struct change, index).time_ns;
            absence->returns++;
            absence->longest_ns = MAX(absence->longest_ns, length_ns);
            g_array_remove_index(away, index);
        }
    }
    for (guint i = 0; i < away->len; i++) {
        const struct change *loss = &g_array_index(away, struct change, i);
        deed_add(conduct, deed, loss->time_ns, &(struct message){.route = loss->queue});
        conduct->work_left |= deed == DEED_CONSUMER_AWAY && conduct->follow->queues[loss->queue].waiting;
    }
}

/* ---- the history ---- */

static void guest_follow(struct conduct *conduct, const struct history_event *event)
{
    uint8_t kind = event->observation->kind;
    if (kind == OBSERVE_ATTEMPTED)
        publish_add(conduct, event);
    else if (kind == OBSERVE_ANSWERED || kind == OBSERVE_ABANDONED)
        publish_answered(conduct, event);
    else if (kind == OBSERVE_DELIVERED || kind == OBSERVE_ACKED)
        delivery_follow(conduct, event);
    else if (kind == OBSERVE_OPENED || kind == OBSERVE_LOST)
        presence_follow(conduct, event);
    else if (kind == OBSERVE_DELETED)
        conduct->follow->queues[event->observation->queue].deleted = true;
}

void conduct_recorded(struct conduct *conduct, const struct history_event *event)
{
    const struct world_shape *shape = conduct->shape;
    const struct observation *seen = event->observation;
    conduct->struck |= event->kind == HISTORY_FAULT_BEGINS;
    if (event->kind != HISTORY_OBSERVED)
        return;
    if (seen->kind == OBSERVE_COMPLETED && seen->message.producer == shape->guest)
        completion_follow(conduct, event);
    else if (seen->kind == OBSERVE_DISPATCHED && shape_slot_wire(shape, seen->connection) < shape->wires)
        copy_mark(conduct, copy_key(conduct, &seen->message, true), COPY_DISPATCHED);
    else if (seen->kind == OBSERVE_QUEUE)
        conduct->follow->queues[seen->queue].waiting = seen->value + seen->tag > 0;
    else if (seen->actor == shape->guest)
        guest_follow(conduct, event);
}

/* ---- the end ---- */

static bool was_dispatched(const struct conduct *conduct, const struct message *message)
{
    return (copy_get(conduct, copy_key(conduct, message, true)) & COPY_DISPATCHED) != 0;
}

static enum deed loss_cause(const struct conduct *conduct, const struct message *message, uint32_t flags)
{
    const struct scenario *scenario = conduct->shape->scenario;
    if (message->route >= scenario->queue_count)
        return DEED_UNROUTABLE;
    const struct scenario_queue *queue = &scenario->queues[message->route];
    if (was_dispatched(conduct, message))
        return DEED_AUTO_ACK;
    if ((flags & IS_ASKED) == 0)
        return DEED_NO_CONFIRM;
    if ((flags & IS_CONFIRMED) == 0)
        return (flags & IS_NACKED) != 0 ? DEED_NACKED : DEED_UNANSWERED;
    return queue->quorum || (queue->durable && (flags & IS_PERSISTENT) != 0) ? DEED_BROKER : DEED_TRANSIENT;
}

/* The publishes of a queue come in their order, so the last one of a message decides. */
static void publish_is_gone(void *context, const struct message *message)
{
    struct conduct *conduct = context;
    if (message->producer != conduct->shape->guest) {
        if (was_dispatched(conduct, message))
            deed_add(conduct, DEED_AUTO_ACK, 0, message);
        return;
    }
    const struct publish *publish = publish_at(conduct, message->sequence);
    struct publish *original = publish_at(conduct, publish->original);
    gpointer key = copy_key(conduct, message, false);
    guint state = copy_get(conduct, key) + COPY_GONE;
    enum deed cause = loss_cause(conduct, message, publish->flags);
    copy_set(conduct, key, state);
    bool other = state / COPY_GONE < original->sends;
    if (other && (publish->flags & IS_CONFIRMED) == 0 && cause != DEED_UNROUTABLE)
        recorder_supersede(conduct->follow->recorder, message);
    if (other || (original->flags & IS_COUNTED) != 0 ||
        (cause == DEED_UNROUTABLE && (publish->flags & IS_MANDATORY) != 0))
        return;
    original->flags |= IS_COUNTED;
    deed_add(conduct, cause, publish->time_ns, message);
}

void conduct_end(struct conduct *conduct, bool complete)
{
    for (uint32_t producer = conduct->shape->node_count; complete && producer <= conduct->shape->guest; producer++)
        recorder_foreach_gone(conduct->follow->recorder, producer, publish_is_gone, conduct);
    absences_count(conduct, conduct->follow->consumers, &conduct->consumer, DEED_CONSUMER_AWAY);
    absences_count(conduct, conduct->follow->connections, &conduct->connection, DEED_CONNECTION_AWAY);
    g_clear_pointer(&conduct->follow, follow_free);
    conduct_judge(conduct);
}
