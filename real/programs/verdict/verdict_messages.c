/* Finds out for `crashq test` and `crashq serve` which messages the program under test has lost, and why. It follows
 * the program's publishes and deliveries (sim/run/guest/guest_observations.c). The recorder, which collects the
 * measures of a run, knows which publishes are gone.
 *
 * Publishes with the same address and message-id are one message. Without an id, an equal body may also be a new
 * message, such as a second "ping". It counts as sent again if an earlier one is in doubt, because it was nacked or its
 * confirm never came. It also does after a lost connection, and after any fault if it has no confirm, unless this body
 * was repeated without a reason. After such a repetition, a publish that is only similar is always a new message.
 * A confirm is not the answer for which a caller waits: a process that also consumes can repeat a confirmed message. */
#include <string.h>

#include "models/contract/observed_clients.h"
#include "real/programs/verdict/verdict_state.h"

#define RETRY_NS (100 * NS_PER_MS)  /* no program waits less for a reply */
#define LOOP_COUNT 10               /* so many repetitions of a confirmed message are a loop */
#define ENDLESS_NS (240 * NS_PER_S) /* no timeout of a confirm is so long */

enum publish_flag {
    IS_ASKED = 1, /* for a confirm */
    IS_CONFIRMED = 2,
    IS_NACKED = 4,
    IS_PERSISTENT = 8,
    IS_MANDATORY = 16,
    IS_DOUBTED = 32,
    IS_COMMON = 64,    /* the first publish of a body that several messages have */
    IS_COUNTED = 128,  /* the first publish of a lost message */
    IS_SETTLED = 256,  /* the first publish of a message that has a confirm */
    IS_RETURNED = 512, /* it asked for that, and earlier ones with its address have reached a queue */
    IS_OF_CALL = 1024, /* a call or a reply */
};

struct publish {
    int64_t time_ns;   /* of the last thing that the program had to react to */
    uint32_t original; /* the first publish of its message */
    uint32_t alike;    /* the first one with its id or body */
    uint32_t sends;    /* of an original: the publishes of its message */
    uint32_t last;     /* ... the last of them */
    uint32_t needless; /* ... those with its id after a confirm */
    uint32_t doubted;  /* of the first alike one: the last one in doubt */
    uint32_t next_doubted;
    uint32_t address;
    uint32_t losses; /* of connections, before it */
    uint32_t flags;  /* enum publish_flag */
    uint16_t queue;  /* its first one */
    const struct session *session;
};

/* The state of a message in a queue. Higher bits count its publishes that are gone. */
enum copy_flag {
    COPY_RECEIVED = 1,
    COPY_TWICE = 2,
    COPY_ANY_COMPLETED = 4,
    COPY_COMPLETED = 8,   /* this very publish */
    COPY_DISPATCHED = 16, /* ... was sent to the guest, and needs no acknowledgement */
    COPY_UNFINISHED = 32, /* a process was killed while it held the message */
    COPY_GONE = 64,
};

struct discard {
    struct instance instance;
    bool is_duplicate;
};

struct messages_seen {
    GArray *publishes;   /* struct publish, by sequence */
    GHashTable *copies;  /* copy_key() -> enum copy_flag */
    GHashTable *holders; /* copy_key() -> the session of a delivery without an answer */
    GHashTable *routed;  /* the addresses whose messages have reached a queue */
    GArray *discards;
    int64_t called_ns; /* the last call */
    bool repeats;      /* confirmed messages, even without a fault */
};

void messages_begin(struct follow *follow)
{
    struct messages_seen *messages = follow->messages = follow_new(follow, struct messages_seen, 1);
    messages->publishes = g_array_set_size(follow_array(follow, sizeof(struct publish)), 1);
    messages->discards = follow_array(follow, sizeof(struct discard));
    messages->copies = follow_table(follow);
    messages->holders = follow_table(follow);
    messages->routed = follow_table(follow);
}

static void note_add(struct program_verdict *verdict, enum symptom symptom, const struct history_event *event)
{
    symptom_add(
        verdict, symptom,
        (struct instance){.weight = OUTCOME_HELD, .time_ns = event->time_ns, .message = event->observation->message});
}

/* ---- publishes ---- */

static struct publish *publish_at(const struct program_verdict *verdict, uint64_t sequence)
{
    CHECK(sequence < verdict->follow->messages->publishes->len);
    return &g_array_index(verdict->follow->messages->publishes, struct publish, sequence);
}

static uint32_t original_find(struct program_verdict *verdict, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    struct observed_attempt attempt = attempt_decode(seen);
    struct publish *first = publish_at(verdict, attempt.alike);
    bool similar = (attempt.traits & PUBLISH_SIMILAR) != 0;
    if (similar && (first->flags & IS_COMMON) != 0)
        return (uint32_t)seen->message.sequence;
    if (!similar && (attempt.traits & PUBLISH_NAMED) != 0)
        return first->original;
    if (first->doubted != 0) {
        const struct publish *doubted = publish_at(verdict, first->doubted);
        first->doubted = doubted->next_doubted;
        return doubted->original;
    }
    bool waits_apart = first->alike != attempt.alike; /* in the list of an earlier message with its body */
    if (!similar && waits_apart &&
        (publish_at(verdict, publish_at(verdict, first->original)->last)->flags & IS_DOUBTED) != 0)
        return first->original;
    const struct follow *follow = verdict->follow;
    bool may_be_call = follow->session != NULL && process_of(follow, follow->session)->subscribes &&
                       (follow->active > 0 || follow->session->silent_ns != NS_NEVER) &&
                       follow->injected_ns - first->time_ns <= patience_ns(verdict);
    bool may_be_missed = ((first->flags & IS_CONFIRMED) == 0 || may_be_call) &&
                         event->time_ns - first->time_ns >= RETRY_NS &&
                         (follow->active > 0 || follow->disturbed_ns > first->time_ns);
    if ((first->flags & IS_COMMON) == 0 &&
        (may_be_missed || verdict->connection.losses >= first->losses + first->sends))
        return first->original;
    first->flags |= IS_COMMON;
    if (!similar)
        note_add(verdict, SYMPTOM_UNNAMED, event);
    return (uint32_t)seen->message.sequence;
}

static void publish_doubt(const struct program_verdict *verdict, uint32_t sequence)
{
    struct publish *publish = publish_at(verdict, sequence), *first = publish_at(verdict, publish->alike);
    publish->flags |= IS_DOUBTED;
    publish->next_doubted = first->doubted;
    first->doubted = sequence;
}

static void purpose_note(const struct program_verdict *verdict, const struct history_event *event)
{
    const struct follow *follow = verdict->follow;
    const struct observation *seen = event->observation;
    struct publish *publish = publish_at(verdict, seen->message.sequence);
    uint32_t traits = attempt_decode(seen).traits;
    gpointer address = GUINT_TO_POINTER(publish->address);
    if (follow->session != NULL)
        process_of(follow, follow->session)->last_published_ns = event->time_ns;
    if ((traits & PUBLISH_CALL) != 0)
        follow->messages->called_ns = event->time_ns;
    publish->flags |= (traits & (PUBLISH_CALL | PUBLISH_REPLY)) != 0 ? IS_OF_CALL : 0U;
    if (seen->queue != UINT16_MAX) {
        g_hash_table_add(follow->messages->routed, address);
    } else if ((traits & PUBLISH_GUARDED) != 0 && g_hash_table_contains(follow->messages->routed, address)) {
        publish->flags |= IS_RETURNED;
        publish_doubt(verdict, (uint32_t)seen->message.sequence);
    }
}

static void publish_add(struct program_verdict *verdict, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    uint32_t sequence = (uint32_t)seen->message.sequence;
    if (sequence < verdict->follow->messages->publishes->len)
        return; /* a further queue */
    struct observed_attempt attempt = attempt_decode(seen);
    struct publish publish = {
        .time_ns = event->time_ns,
        .original = attempt.alike == 0 ? sequence : original_find(verdict, event),
        .alike = attempt.alike == 0 ? sequence : (uint32_t)attempt.alike,
        .address = verdict->follow->input.address,
        .queue = seen->queue,
        .session = verdict->follow->session,
        .losses = (uint32_t)verdict->connection.losses,
        .flags = (attempt.wants_confirm ? IS_ASKED : 0U) |
                 (seen->message.flags & MESSAGE_PERSISTENT ? IS_PERSISTENT : 0U) |
                 (seen->message.flags & MESSAGE_MANDATORY ? IS_MANDATORY : 0U),
    };
    g_array_append_val(verdict->follow->messages->publishes, publish);
    purpose_note(verdict, event);
    struct publish *original = publish_at(verdict, publish.original);
    uint32_t sends = ++original->sends;
    original->last = sequence;
    original->needless +=
        (original->flags & IS_SETTLED) != 0 && (attempt.traits & (PUBLISH_NAMED | PUBLISH_SIMILAR)) == PUBLISH_NAMED;
    verdict->follow->messages->repeats |= original->needless > 0 && !verdict->injected;
    verdict->messages += sends == 1;
    verdict->sent_again += sends == 2;
    verdict->without_confirms += sends == 1 && !attempt.wants_confirm;
}

/* Only the end of the fault has ended such a wait. A process that has published since has not waited. */
static void wait_judge(struct program_verdict *verdict, const struct publish *publish,
                       const struct history_event *event)
{
    const struct session *session = publish->session;
    if (session == NULL || session->heartbeat_s != 0 || (publish->flags & (IS_CONFIRMED | IS_DOUBTED)) != 0 ||
        event->time_ns - publish->time_ns < ENDLESS_NS ||
        process_of(verdict->follow, session)->last_published_ns != publish->time_ns)
        return;
    struct instance wait = {OUTCOME_HELD, publish->time_ns, event->observation->message, .process = session->process};
    wait.message.route = publish->queue;
    symptom_add(verdict, SYMPTOM_ENDLESS_WAIT, wait);
}

static void publish_answered(struct program_verdict *verdict, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    struct publish *publish = publish_at(verdict, seen->message.sequence);
    wait_judge(verdict, publish, event);
    if (seen->kind == OBSERVE_ANSWERED) {
        publish->flags |= (seen->flags & FRAME_NEGATIVE) != 0 ? IS_NACKED : IS_CONFIRMED;
        publish->time_ns = event->time_ns;
        publish_at(verdict, publish->original)->flags |= (publish->flags & IS_CONFIRMED) != 0 ? IS_SETTLED : 0U;
    }
    if ((publish->flags & (IS_CONFIRMED | IS_DOUBTED)) != 0)
        return;
    verdict->nacks += (publish->flags & IS_NACKED) != 0 && seen->queue != UINT16_MAX;
    publish_doubt(verdict, (uint32_t)seen->message.sequence);
}

/* ---- deliveries ---- */

/* `own`: of this publish alone. Each round of a dead letter is a message of its own. */
static gpointer copy_key(const struct program_verdict *verdict, const struct message *message, bool own)
{
    bool of_guest = message->producer == verdict->shape->guest;
    uint64_t sequence = of_guest && !own ? publish_at(verdict, message->sequence)->original : message->sequence;
    uint64_t place = (uint64_t)message->epoch << 32 | message->producer << 16 | message->route;
    return key_of(sequence, place);
}

static guint copy_get(const struct program_verdict *verdict, gpointer key)
{
    return GPOINTER_TO_UINT(g_hash_table_lookup(verdict->follow->messages->copies, key));
}

static void copy_set(const struct program_verdict *verdict, gpointer key, guint state)
{
    g_hash_table_insert(verdict->follow->messages->copies, key, GUINT_TO_POINTER(state));
}

/* Returns whether it had the flag before. */
static bool copy_mark(const struct program_verdict *verdict, gpointer key, enum copy_flag flag)
{
    guint state = copy_get(verdict, key);
    copy_set(verdict, key, state | flag);
    return (state & flag) != 0;
}

static void discard_add(const struct program_verdict *verdict, const struct history_event *event, bool is_duplicate)
{
    const struct scenario *scenario = verdict->shape->scenario;
    const struct observation *seen = event->observation;
    struct discard discard = {{.time_ns = event->time_ns, .message = seen->message}, is_duplicate};
    discard.instance.message.route = seen->queue;
    if ((copy_get(verdict, copy_key(verdict, &seen->message, false)) & COPY_TWICE) != 0)
        discard.instance.cause = CAUSE_TAKES_FOR_POISON;
    if (seen->queue < scenario->queue_count && scenario->queues[seen->queue].rules.dead_letters == DEAD_LETTERS_NONE &&
        !queue_may_lose(scenario, seen->queue))
        g_array_append_val(verdict->follow->messages->discards, discard);
}

/* Only a ledger tells an invalid message or a known duplicate from lost work. */
static void discards_judge(struct program_verdict *verdict)
{
    const GArray *discards = verdict->follow->messages->discards;
    for (guint i = 0; i < discards->len; i++) {
        struct discard discard = g_array_index(discards, struct discard, i);
        bool is_known = work_is_reported(verdict, discard.instance.message.route);
        discard.instance.weight = is_known ? OUTCOME_FAILED : OUTCOME_HELD;
        if (is_known ? !work_is_settled(verdict, &discard.instance.message) : !discard.is_duplicate)
            symptom_add(verdict, SYMPTOM_DISCARDED, discard.instance);
    }
}

/* A program that rejects a message expects to see it again. A redelivery is no duplicate if a kill has cut its work. */
static void delivery_follow(struct program_verdict *verdict, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    gpointer key = copy_key(verdict, &seen->message, false);
    GHashTable *holders = verdict->follow->messages->holders;
    const struct session *holder = g_hash_table_lookup(holders, key);
    g_hash_table_remove(holders, key);
    if (seen->kind == OBSERVE_DELIVERED) {
        verdict->deliveries++;
        if (holder != NULL && holder->killed)
            copy_mark(verdict, key, COPY_UNFINISHED);
        if (holder != NULL || (copy_get(verdict, key) & COPY_RECEIVED) == 0)
            g_hash_table_insert(holders, key, verdict->follow->session);
        if (copy_mark(verdict, key, COPY_RECEIVED) && !copy_mark(verdict, key, COPY_TWICE))
            note_add(verdict, SYMPTOM_TWICE, event);
    } else if ((seen->flags & FRAME_NEGATIVE) != 0) {
        if ((seen->flags & FRAME_REQUEUE) == 0)
            discard_add(verdict, event, (copy_get(verdict, key) & (COPY_TWICE | COPY_UNFINISHED)) == COPY_TWICE);
        copy_set(verdict, key, copy_get(verdict, key) & ~(guint)COPY_RECEIVED);
    }
}

/* The recorder itself notices when one publish is processed twice. */
static void completion_follow(const struct program_verdict *verdict, const struct history_event *event)
{
    const struct message *message = &event->observation->message;
    if (!copy_mark(verdict, copy_key(verdict, message, true), COPY_COMPLETED) &&
        copy_mark(verdict, copy_key(verdict, message, false), COPY_ANY_COMPLETED))
        recorder_duplicate(verdict->follow->recorder, event->time_ns, message);
}

void messages_observed(struct program_verdict *verdict, const struct history_event *event)
{
    const struct world_shape *shape = verdict->shape;
    const struct observation *seen = event->observation;
    if (seen->kind == OBSERVE_COMPLETED && seen->message.producer == shape->guest)
        completion_follow(verdict, event);
    else if (seen->kind == OBSERVE_DISPATCHED && shape_slot_wire(shape, seen->connection) < shape->wires)
        copy_mark(verdict, copy_key(verdict, &seen->message, true), COPY_DISPATCHED);
    else if (seen->actor != shape->guest)
        return;
    else if (seen->kind == OBSERVE_ATTEMPTED)
        publish_add(verdict, event);
    else if (seen->kind == OBSERVE_ANSWERED || seen->kind == OBSERVE_ABANDONED)
        publish_answered(verdict, event);
    else if (seen->kind == OBSERVE_DELIVERED || seen->kind == OBSERVE_ACKED)
        delivery_follow(verdict, event);
}

/* ---- the end ---- */

static bool was_dispatched(const struct program_verdict *verdict, const struct message *message)
{
    return (copy_get(verdict, copy_key(verdict, message, true)) & COPY_DISPATCHED) != 0;
}

enum symptom messages_loss_cause(const struct program_verdict *verdict, const struct message *message)
{
    const struct scenario *scenario = verdict->shape->scenario;
    if (message->producer != verdict->shape->guest)
        return was_dispatched(verdict, message) ? SYMPTOM_AUTO_ACK : SYMPTOMS;
    uint32_t flags = publish_at(verdict, message->sequence)->flags;
    if (message->route >= scenario->queue_count)
        return (flags & IS_RETURNED) != 0 ? SYMPTOM_RETURNED : SYMPTOM_UNROUTABLE;
    const struct scenario_queue *queue = &scenario->queues[message->route];
    if (was_dispatched(verdict, message))
        return SYMPTOM_AUTO_ACK;
    if ((flags & IS_ASKED) == 0)
        return SYMPTOM_NO_CONFIRM;
    if ((flags & IS_CONFIRMED) == 0)
        return (flags & IS_NACKED) != 0 ? SYMPTOM_NACKED : SYMPTOM_UNANSWERED;
    return queue->quorum || (queue->durable && (flags & IS_PERSISTENT) != 0) ? SYMPTOM_BROKER : SYMPTOM_TRANSIENT;
}

enum symptom_cause messages_job_cause(const struct program_verdict *verdict, const struct message *message)
{
    if (message->producer != verdict->shape->guest)
        return CAUSE_UNKNOWN;
    const struct publish *publish = publish_at(verdict, message->sequence);
    bool was_routed = g_hash_table_contains(verdict->follow->messages->routed, GUINT_TO_POINTER(publish->address));
    if (publish->queue == UINT16_MAX)
        return was_routed ? CAUSE_ROUTE_DELETED : CAUSE_NEVER_ROUTED;
    if ((publish->flags & (IS_ASKED | IS_CONFIRMED)) == IS_ASKED)
        return CAUSE_UNCONFIRMED;
    if (verdict->follow->queues[publish->queue].deleted)
        return CAUSE_QUEUE_DELETED;
    return (publish->flags & IS_ASKED) == 0 ? CAUSE_UNCONFIRMED : CAUSE_UNKNOWN;
}

enum symptom_cause messages_cause_at(const struct program_verdict *verdict, int64_t time_ns)
{
    const int64_t near_ns = 20 * NS_PER_MS;
    struct message only = {.producer = verdict->shape->guest};
    for (guint sequence = 1; sequence < verdict->follow->messages->publishes->len; sequence++) {
        if (ABS(publish_at(verdict, sequence)->time_ns - time_ns) > near_ns)
            continue;
        if (only.sequence != 0 || publish_at(verdict, sequence)->queue != UINT16_MAX)
            return CAUSE_UNKNOWN;
        only.sequence = sequence;
    }
    return only.sequence != 0 ? messages_job_cause(verdict, &only) : CAUSE_UNKNOWN;
}

/* A queue that was declared again has a name such as "orders#7", and one of several virtual hosts "HOST:orders". */
bool queue_may_lose(const struct scenario *scenario, uint32_t queue)
{
    if (scenario->program.may_lose == NULL || queue >= scenario->queue_count)
        return false;
    g_autofree char *name = g_strdup(scenario->queues[queue].name), *suffix = g_strdup_printf("#%u", queue + 1);
    if (g_str_has_suffix(name, suffix))
        name[strlen(name) - strlen(suffix)] = '\0';
    const char *colon = strchr(name, ':');
    for (char **pattern = scenario->program.may_lose; *pattern != NULL; pattern++)
        if (g_pattern_match_simple(*pattern, name) || (colon != NULL && g_pattern_match_simple(*pattern, colon + 1)))
            return true;
    return false;
}

/* Whether a fault ended the process before it could publish again. */
static bool sender_was_ended(const struct program_verdict *verdict, const struct session *session)
{
    return session != NULL &&
           (session->killed || (process_record(verdict, session->process)->dismissed &&
                                process_record(verdict, session->process)->ended_ns <= verdict->follow->disturbed_ns &&
                                process_of(verdict->follow, session)->last_published_ns <= session->ended_ns));
}

static enum symptom_cause loss_explain(const struct program_verdict *verdict, enum symptom symptom,
                                       const struct message *message)
{
    if (symptom == SYMPTOM_UNANSWERED && sender_was_ended(verdict, publish_at(verdict, message->sequence)->session))
        return CAUSE_NO_OUTBOX;
    if (symptom != SYMPTOM_TRANSIENT)
        return symptom == SYMPTOM_NO_CONFIRM ? CAUSE_NO_CONFIRMS
               : symptom == SYMPTOM_AUTO_ACK ? CAUSE_AUTO_ACK
                                             : CAUSE_UNKNOWN;
    if ((publish_at(verdict, message->sequence)->flags & IS_PERSISTENT) != 0)
        return CAUSE_NOT_DURABLE;
    return verdict->scenario->queues[message->route].durable ? CAUSE_NOT_PERSISTENT : CAUSE_UNKNOWN;
}

/* A caller that goes on has got an error or a timeout in place of its reply. Lines `want` tell this exactly. */
static bool loss_is_reported(const struct program_verdict *verdict, const struct publish *publish)
{
    return publish != NULL && (publish->flags & IS_OF_CALL) != 0 && verdict->ledger.wanted == 0 &&
           (verdict->follow->messages->called_ns > publish->time_ns || program_content(verdict->follow));
}

/* A transient message for an address that never had a queue, apart from the real work: an event without a listener. */
static bool publish_is_unheard(const struct program_verdict *verdict, const struct publish *publish)
{
    GHashTable *routed = verdict->follow->messages->routed;
    return (publish->flags & IS_PERSISTENT) == 0 && g_hash_table_size(routed) > 0 &&
           !g_hash_table_contains(routed, GUINT_TO_POINTER(publish->address));
}

/* A program that still runs may yet send a message again. A simulated message has no publish. */
void messages_loss_add(struct program_verdict *verdict, enum symptom cause, const struct message *message)
{
    const struct publish *publish =
        message->producer == verdict->shape->guest ? publish_at(verdict, message->sequence) : NULL;
    struct instance loss = {
        .weight = OUTCOME_FAILED, .time_ns = publish != NULL ? publish->time_ns : 0, .message = *message};
    if (cause == SYMPTOM_BROKER || cause == SYMPTOM_UNROUTABLE) {
        loss.weight = OUTCOME_HELD;
    } else if (loss_is_reported(verdict, publish)) {
        loss.weight = OUTCOME_HELD;
        cause = SYMPTOM_CALL_LOST;
        recorder_supersede(verdict->follow->recorder, message);
    } else if (queue_may_lose(verdict->shape->scenario, message->route) || work_excuses(verdict, message)) {
        loss.weight = OUTCOME_HELD;
        cause = SYMPTOM_PERMITTED;
    } else if (publish != NULL &&
               (cause == SYMPTOM_NACKED || cause == SYMPTOM_UNANSWERED || cause == SYMPTOM_RETURNED) &&
               !program_finished(verdict->follow) &&
               patience_due_ns(verdict, publish->session, loss.time_ns) > verdict->follow->end->time_ns) {
        loss.weight = OUTCOME_UNTESTED;
    }
    loss.cause = loss_explain(verdict, cause, message);
    if (cause != SYMPTOM_AUTO_ACK && publish != NULL && publish->session != NULL)
        loss.process = publish->session->process;
    symptom_add(verdict, cause, loss);
}

/* The publishes of a queue come in their order, so the last one of a message decides. */
static void publish_is_gone(void *context, const struct message *message)
{
    struct program_verdict *verdict = context;
    enum symptom cause = messages_loss_cause(verdict, message);
    if (message->producer != verdict->shape->guest) {
        if (cause != SYMPTOMS)
            messages_loss_add(verdict, cause, message);
        return;
    }
    const struct publish *publish = publish_at(verdict, message->sequence);
    struct publish *original = publish_at(verdict, publish->original);
    gpointer key = copy_key(verdict, message, false);
    guint state = copy_get(verdict, key) + COPY_GONE;
    copy_set(verdict, key, state);
    bool other = state / COPY_GONE < original->sends;
    if (cause == SYMPTOM_UNROUTABLE && publish_is_unheard(verdict, publish))
        recorder_supersede(verdict->follow->recorder, message);
    if (other && (publish->flags & IS_CONFIRMED) == 0 && cause != SYMPTOM_UNROUTABLE && cause != SYMPTOM_RETURNED)
        recorder_supersede(verdict->follow->recorder, message);
    if (other || (original->flags & IS_COUNTED) != 0 ||
        (cause == SYMPTOM_UNROUTABLE && (publish->flags & IS_MANDATORY) != 0))
        return;
    if (!queue_may_lose(verdict->shape->scenario, message->route))
        original->flags |= IS_COUNTED;
    messages_loss_add(verdict, cause, message);
}

static struct instance note_of(const struct program_verdict *verdict, uint32_t sequence)
{
    const struct publish *publish = publish_at(verdict, sequence);
    return (struct instance){
        .weight = OUTCOME_HELD,
        .time_ns = publish->time_ns,
        .message = {.producer = (uint16_t)verdict->shape->guest, .sequence = sequence, .route = publish->queue},
        .process = publish->session->process};
}

static gpointer sender_key(const struct publish *publish)
{
    return key_of(publish->session->process, publish->queue);
}

/* A program that has lost count of its confirms waits for ever, or repeats one message for ever. Without a ledger, the
 * first looks like a program that has finished, and the second like one that works. */
static void confirms_judge(struct program_verdict *verdict)
{
    const struct follow *follow = verdict->follow;
    uint32_t count = follow->messages->publishes->len;
    int64_t end_ns = follow->end->time_ns, lately_ns = end_ns - patience_short_ns(verdict) / 2;
    bool unknown = !program_finished(follow) && verdict->ledger.wanted == 0;
    g_autoptr(GHashTable) latest = g_hash_table_new(NULL, NULL);
    for (uint32_t sequence = 1; sequence < count; sequence++)
        if (publish_at(verdict, sequence)->session != NULL)
            g_hash_table_insert(latest, sender_key(publish_at(verdict, sequence)), publish_at(verdict, sequence));
    for (uint32_t sequence = 1; sequence < count; sequence++) {
        const struct publish *first = publish_at(verdict, sequence), *last = publish_at(verdict, first->last);
        if (first->sends == 0 || first->session == NULL || last->session == NULL)
            continue;
        if (first->needless >= LOOP_COUNT && !follow->messages->repeats && last->time_ns > follow->disturbed_ns) {
            struct instance loop = note_of(verdict, sequence);
            loop.weight = unknown && last->time_ns >= lately_ns ? OUTCOME_UNTESTED : OUTCOME_HELD;
            symptom_add(verdict, SYMPTOM_REPEATED, loop);
        }
        if ((first->flags & (IS_SETTLED | IS_COUNTED)) != 0 || (last->flags & (IS_DOUBTED | IS_NACKED)) != IS_DOUBTED ||
            last->queue == UINT16_MAX || last->session->killed || queue_may_lose(verdict->shape->scenario, last->queue))
            continue;
        const struct publish *newest = g_hash_table_lookup(latest, sender_key(last));
        struct instance open = note_of(verdict, first->last);
        bool idle = newest->time_ns < lately_ns && newest->session->ended_ns >= end_ns;
        open.weight = unknown && idle ? OUTCOME_UNTESTED : OUTCOME_HELD;
        symptom_add(verdict, SYMPTOM_ARRIVED, open);
    }
}

void messages_end(struct program_verdict *verdict)
{
    for (uint32_t producer = verdict->shape->node_count; producer <= verdict->shape->guest; producer++)
        recorder_foreach_gone(verdict->follow->recorder, producer, publish_is_gone, verdict);
    discards_judge(verdict);
    if (verdict->injected)
        confirms_judge(verdict);
}
