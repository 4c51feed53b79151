/* Selects the few events that explain a broken property.
 *
 * An explanation collects the events of a run, with the steps of replication, until the property breaks. The mismatch
 * then names the messages, nodes, terms and entries that matter. If it names no message although clients wait, the
 * message that has waited longest takes its place. The story begins with the first event of these things, and with the
 * leader and the faults of that moment. */
#include "analysis/story/door.h"

enum { KEPT_MAX = 200000, WITHOUT_SUBJECT_EVENTS = 18, REPEATS_MAX = 3 };

/* Lists of properties, for is_about(). */
#define OF_RAFT PROPERTY_LOG_MATCHING, PROPERTY_LEADER_COMPLETENESS, PROPERTY_STATE_MACHINE
#define OF_COPIES PROPERTY_DURABILITY, PROPERTY_REPLICAS_AGREE, PROPERTY_REDUNDANCY_RETURNS
#define OF_LOGS OF_RAFT, OF_COPIES
#define OF_ELECTIONS OF_RAFT, PROPERTY_DURABILITY, PROPERTY_SINGLE_LEADER, PROPERTY_LEADER_RETURNS
#define OF_ANSWERS PROPERTY_ANSWERED, PROPERTY_SERVES
#define OF_PUBLISHES OF_ANSWERS, PROPERTY_ENQUEUED_ONCE, PROPERTY_ONE_ANSWER, PROPERTY_FIFO

#define is_about(explanation, ...) properties_has(PROPERTIES(__VA_ARGS__), (explanation)->property)

/* If there are too many events, the lightest and oldest ones are left out. */
enum weight { OMITTED, BACKGROUND, CIRCUMSTANCE, DECISIVE };

struct explanation {
    const struct world_shape *shape;
    enum property property;
    int64_t from_ns;
    GArray *events; /* struct event */
    struct mismatch mismatch;
    struct concern concern;
    bool ended;
    uint64_t election; /* the term of the last one that matters */
};

static const struct event *event_at(const struct explanation *explanation, guint i)
{
    return &g_array_index(explanation->events, struct event, i);
}

static bool is_of_subject(const struct explanation *explanation, const struct event *event)
{
    uint64_t key = message_key(&event->message);
    return event->message.sequence != 0 &&
           (key == explanation->concern.messages[0] || key == explanation->concern.messages[1]);
}

/* ---- lasting effects ---- */

bool event_lasts(const struct event *event)
{
    return event->kind == EVENT_FAULT_BEGAN || event->kind == EVENT_ELECTED || event->kind == EVENT_KILLED ||
           event->kind == EVENT_LOST_POWER || event->kind == EVENT_ALARM || event->kind == EVENT_FALL_BACK ||
           event->kind == EVENT_ACTIVATED;
}

bool event_ends(const struct event *event, const struct event *earlier)
{
    bool role = event->kind == EVENT_ELECTED || event->kind == EVENT_FOLLOWS || event->kind == EVENT_LEADERLESS;
    bool crash = event->kind == EVENT_KILLED || event->kind == EVENT_LOST_POWER;
    switch (earlier->kind) {
    case EVENT_FAULT_BEGAN:
        return event->kind == EVENT_FAULT_ENDED && event->fault == earlier->fault && event->actor == earlier->actor;
    case EVENT_ELECTED:
        return role && event->queue == earlier->queue &&
               (event->actor == earlier->actor || event->kind == EVENT_ELECTED);
    case EVENT_ACTIVATED:
        return event->kind == EVENT_ACTIVATED && event->queue == earlier->queue;
    case EVENT_ALARM:
    case EVENT_FALL_BACK:
        return event->actor == earlier->actor && (crash || event->queue == earlier->queue) &&
               (crash || role || event->kind == EVENT_CAUGHT_UP ||
                (event->kind == EVENT_ALARM_CLEARED && event->value == earlier->value));
    default:
        return event->kind == EVENT_RESTARTED && event->actor == earlier->actor;
    }
}

/* ---- collecting ---- */

struct explanation *explanation_new(const struct world_shape *shape, enum property property, int64_t from_ns,
                                    const struct message *message)
{
    struct explanation *explanation = g_new(struct explanation, 1);
    *explanation = (struct explanation){.shape = shape,
                                        .property = property,
                                        .from_ns = from_ns,
                                        .events = g_array_new(FALSE, FALSE, sizeof(struct event)),
                                        .concern.messages = {message_key(message)}};
    return explanation;
}

/* Forgets the older half, apart from the events of the subject and the newer ones of the cluster. */
static void events_thin(struct explanation *explanation)
{
    guint kept = KEPT_MAX / 2;
    for (guint i = KEPT_MAX / 2; i-- > 0 && kept > KEPT_MAX / 4;) {
        const struct event *event = event_at(explanation, i);
        bool frequent = event->kind == EVENT_PROTOCOL ? event->value >= STEP_SENDS : event->message.sequence != 0;
        if (!frequent || is_of_subject(explanation, event))
            g_array_index(explanation->events, struct event, --kept) = *event;
    }
    g_array_remove_range(explanation->events, 0, kept);
}

static bool is_sought(const struct explanation *explanation, enum property property)
{
    return properties_has(property_covers(explanation->property), property);
}

void explanation_mismatch(void *context, const struct mismatch *mismatch)
{
    struct explanation *explanation = context;
    if (!explanation->ended && is_sought(explanation, mismatch->property))
        explanation->mismatch = *mismatch;
}

void explanation_event(void *context, const struct event *event)
{
    struct explanation *explanation = context;
    if (explanation
            ->ended) { /* the frames of an action follow its observations, but a vote belongs before its breach */
        guint last = explanation->events->len - 1;
        if (event_is_step(event, STEP_VOTES) || event_is_step(event, STEP_ASKS))
            if (event->time_ns == event_at(explanation, last)->time_ns)
                g_array_insert_vals(explanation->events, last, event, 1);
        return;
    }
    if (event->kind == EVENT_BROKEN || event->kind == EVENT_LOST) {
        enum property property = event->kind == EVENT_LOST ? PROPERTY_DURABILITY : (enum property)event->value;
        bool named = (uint32_t)explanation->concern.messages[0] != 0;
        explanation->ended = is_sought(explanation, property) && event->time_ns >= explanation->from_ns &&
                             (!named || is_of_subject(explanation, event));
        if (!explanation->ended)
            return;
    }
    if (explanation->events->len == KEPT_MAX)
        events_thin(explanation);
    g_array_append_val(explanation->events, *event);
}

/* ---- the subject ---- */

/* The oldest message that waits for its answer or its delivery; 0: none. */
static uint64_t waiting_find(const struct explanation *explanation, bool for_answer)
{
    g_autoptr(GHashTable) served = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    uint32_t producer = explanation->concern.clients[0];
    uint64_t oldest = 0;
    for (guint i = explanation->events->len; i-- > 0;) {
        const struct event *event = event_at(explanation, i);
        uint64_t key = message_key(&event->message);
        enum event_kind kind = event->kind;
        bool ends = for_answer ? kind == EVENT_ANSWERED || kind == EVENT_REJECTED || kind == EVENT_ABANDONED
                               : kind == EVENT_DELIVERED || kind == EVENT_DISCARDED || event_removes(event);
        bool begins = for_answer ? kind == EVENT_PUBLISHED && (producer == 0 || event->actor == producer)
                                 : kind == EVENT_APPENDED || kind == EVENT_REQUEUED;
        if (ends)
            g_hash_table_add(served, g_memdup2(&key, sizeof key));
        else if (begins && !g_hash_table_contains(served, &key))
            oldest = key;
    }
    return oldest;
}

static void concern_complete(struct explanation *explanation)
{
    struct concern *concern = &explanation->concern;
    if (concern->messages[0] == 0 && is_about(explanation, OF_ANSWERS, PROPERTY_DELIVERED))
        concern->messages[0] = waiting_find(explanation, explanation->property != PROPERTY_DELIVERED);
    bool of_entry = concern->index == 0 && is_about(explanation, OF_LOGS, OF_ANSWERS);
    for (guint i = 0; i < explanation->events->len; i++) {
        const struct event *event = event_at(explanation, i);
        if (of_entry && event_is_step(event, STEP_SENDS) && is_of_subject(explanation, event))
            concern->index = (uint32_t)event->details.position;
        if (event_is_step(event, explanation->property == PROPERTY_LEADER_RETURNS ? STEP_ASKS : STEP_VOTES))
            explanation->election = event->details.term;
    }
}

/* ---- weights ---- */

static bool node_matters(const struct explanation *explanation, uint32_t actor)
{
    return shape_is_node(explanation->shape, actor) && (explanation->concern.nodes >> actor & 1) != 0;
}

static bool is_of_skip(const struct explanation *explanation)
{
    return explanation->mismatch.kind == MISMATCH_SKIPPED;
}

static bool client_matters(const struct explanation *explanation, uint32_t actor)
{
    const struct world_shape *shape = explanation->shape;
    const struct concern *concern = &explanation->concern;
    if (actor >= shape->actor_count || shape_is_node(shape, actor) ||
        ((is_about(explanation, OF_LOGS) || is_about(explanation, OF_ELECTIONS)) && !is_of_skip(explanation)))
        return false;
    if (actor == concern->clients[0] || actor == concern->clients[1])
        return true;
    if (is_about(explanation, OF_PUBLISHES))
        return actor == concern->messages[0] >> 32;
    return shape->actors[actor].kind == CLIENT_CONSUMER &&
           shape->scenario->consumers[shape->actors[actor].group].queue ==
               scenario_topic(shape->scenario, explanation->mismatch.queue);
}

static bool term_is_named(const struct explanation *explanation, uint64_t term)
{
    return term != 0 && (term == explanation->concern.terms[0] || term == explanation->concern.terms[1]);
}

/* Whether a node has moved from `before` to the entry that matters, or beyond it. */
static bool step_reaches_entry(const struct explanation *explanation, const struct event *event, uint64_t before)
{
    return (uint32_t)before < explanation->concern.index &&
           explanation->concern.index <= (uint32_t)event->details.position;
}

/* `acked` has the last index that each node has acknowledged. */
static enum weight step_weight(const struct explanation *explanation, const struct event *event, uint64_t *acked)
{
    bool of_logs = is_about(explanation, OF_LOGS), of_raft = is_about(explanation, OF_RAFT);
    bool of_nodes = node_matters(explanation, event->actor) || node_matters(explanation, event->peer);
    uint64_t acked_before = acked[event->actor];
    switch ((enum protocol_step)event->value) {
    case STEP_ASKS:
    case STEP_VOTES:
        if (term_is_named(explanation, event->details.term))
            return DECISIVE;
        return is_about(explanation, OF_ELECTIONS) && event->details.term == explanation->election ? CIRCUMSTANCE
                                                                                                   : OMITTED;
    case STEP_KNOWS_TERM:
        return is_about(explanation, PROPERTY_SINGLE_LEADER, PROPERTY_LEADER_RETURNS) && of_nodes ? CIRCUMSTANCE
                                                                                                  : OMITTED;
    case STEP_HAS_LOG:
        if (event->details.before == 0)
            return of_logs && of_nodes ? BACKGROUND : OMITTED;
        return of_logs ? CIRCUMSTANCE : BACKGROUND * of_nodes;
    case STEP_REPLACES:
    case STEP_UNDO:
    case STEP_SNAPSHOT_BEGINS:
    case STEP_SNAPSHOT_ENDS:
    case STEP_INSTALLED:
        return of_logs && (of_nodes || explanation->property == PROPERTY_DURABILITY) ? CIRCUMSTANCE
                                                                                     : BACKGROUND * of_nodes;
    case STEP_REJECTS:
        return of_logs && of_nodes ? BACKGROUND : OMITTED;
    case STEP_RESUMED:
        return is_about(explanation, OF_PUBLISHES) ? CIRCUMSTANCE : OMITTED;
    case STEP_SENDS:
        if (of_raft)
            return (uint32_t)event->details.position == explanation->concern.index ? DECISIVE : OMITTED;
        return is_of_subject(explanation, event) && is_about(explanation, OF_LOGS, OF_ANSWERS) ? CIRCUMSTANCE : OMITTED;
    case STEP_STORES:
        return of_raft && step_reaches_entry(explanation, event, event->details.before) ? DECISIVE : OMITTED;
    case STEP_COMMITS:
        return step_reaches_entry(explanation, event, event->details.before) ? CIRCUMSTANCE + of_raft : OMITTED;
    case STEP_ACKS:
        acked[event->actor] = event->details.position;
        return step_reaches_entry(explanation, event, acked_before) ? CIRCUMSTANCE : OMITTED;
    default:
        return is_of_subject(explanation, event) ? DECISIVE : OMITTED;
    }
}

static enum weight message_weight(const struct explanation *explanation, const struct event *event)
{
    if (!is_of_subject(explanation, event) || is_about(explanation, OF_RAFT))
        return OMITTED;
    bool of_copies = event->kind == EVENT_WRITTEN || event->kind == EVENT_REPLICATED;
    bool stored = is_about(explanation, OF_LOGS, OF_ANSWERS, PROPERTY_RECOVERY, PROPERTY_SETTLED_STAYS_SETTLED);
    return !of_copies || stored || is_about(explanation, PROPERTY_ENQUEUED_ONCE) ? DECISIVE : OMITTED;
}

/* Whether a partition or a group is the one of the breach, or its counterpart in the same log. */
static bool topic_matters(const struct explanation *explanation, uint32_t queue)
{
    const struct scenario *scenario = explanation->shape->scenario;
    uint32_t broken = explanation->mismatch.queue;
    return queue == broken || (scenario_topic(scenario, queue) == scenario_topic(scenario, broken) &&
                               scenario_role(scenario, queue) != scenario_role(scenario, broken));
}

static enum weight topic_weight(const struct explanation *explanation, const struct event *event)
{
    struct property_set of_members =
        properties_or(PROPERTIES_OF_OFFSETS, PROPERTIES(PROPERTY_DELIVERED, PROPERTY_CONSUMER_TIMEOUT));
    if (explanation->mismatch.kind == MISMATCH_TRUNCATION_MISSED)
        properties_add(&of_members, PROPERTY_LOG_MATCHING);
    if (!topic_matters(explanation, event->queue))
        return OMITTED;
    if (event->kind == EVENT_TRIMMED)
        return is_about(explanation, PROPERTY_TTL, PROPERTY_MAX_LENGTH, PROPERTY_DURABILITY, PROPERTY_DELIVERED)
                   ? BACKGROUND
                   : OMITTED;
    if (!properties_has(of_members, explanation->property) && !is_of_skip(explanation))
        return OMITTED;
    bool of_offsets = event->kind == EVENT_ASSIGNED || event->kind == EVENT_OFFSET_RESET ||
                      event->kind == EVENT_REVOKED || event->kind == EVENT_COMMITTED;
    if (of_offsets && explanation->property == PROPERTY_CONSUMER_TIMEOUT)
        return OMITTED;
    return of_offsets && event->kind != EVENT_COMMITTED ? DECISIVE : CIRCUMSTANCE;
}

static enum weight event_weight(const struct explanation *explanation, const struct event *event, uint64_t *acked)
{
    const struct world_shape *shape = explanation->shape;
    bool of_client = client_matters(explanation, event->actor);
    bool of_nodes = shape_is_node(shape, event->actor) && shape_is_node(shape, event->peer);
    if (event->kind >= EVENT_TRIMMED && event->kind <= EVENT_SESSION_TIMEOUT)
        return topic_weight(explanation, event);
    switch (event->kind) {
    case EVENT_PROTOCOL:
        return step_weight(explanation, event, acked);
    case EVENT_ELECTED:
        return term_is_named(explanation, event->value) ? DECISIVE : CIRCUMSTANCE;
    case EVENT_KILLED:
    case EVENT_LOST_POWER:
    case EVENT_RESTARTED:
    case EVENT_FAULT_BEGAN:
    case EVENT_FAULT_ENDED:
        return shape_is_node(shape, event->actor) || of_client ? CIRCUMSTANCE : OMITTED;
    case EVENT_ALARM:
    case EVENT_ALARM_CLEARED:
    case EVENT_ACTIVATED:
    case EVENT_CANCELLED:
    case EVENT_FALL_BACK:
    case EVENT_CAUGHT_UP:
    case EVENT_CORRUPTED:
    case EVENT_DAMAGE_FOUND:
    case EVENT_LOSS_REPORTED:
    case EVENT_REPAIRED:
    case EVENT_CONTROLS:
    case EVENT_FENCED:
    case EVENT_ADMITTED:
    case EVENT_BOOT_WAITS:
    case EVENT_SOCKET_FULL:
        return CIRCUMSTANCE;
    case EVENT_IN_SYNC:
    case EVENT_CATCH_UP_STARTED:
        if (explanation->mismatch.kind >= MISMATCH_LAGS_BRIEFLY)
            return event->queue == explanation->mismatch.queue ? CIRCUMSTANCE : OMITTED;
        return is_about(explanation, OF_COPIES, OF_ANSWERS) ? CIRCUMSTANCE : OMITTED;
    case EVENT_LAGGING:
    case EVENT_DOUBTED:
    case EVENT_COMPLETE:
        return event->queue == explanation->mismatch.queue ? CIRCUMSTANCE : OMITTED;
    case EVENT_CONNECTED:
    case EVENT_DISCONNECTED:
    case EVENT_SUSPECTED:
        if (of_client)
            return CIRCUMSTANCE;
        return of_nodes && !is_about(explanation, OF_RAFT, PROPERTY_SINGLE_LEADER) &&
                       (event->kind != EVENT_CONNECTED || properties_has(PROPERTIES_OF_LIVENESS, explanation->property))
                   ? BACKGROUND
                   : OMITTED;
    case EVENT_LEADERLESS:
        return explanation->property == PROPERTY_LEADER_RETURNS ? BACKGROUND : OMITTED;
    default:
        return message_weight(explanation, event);
    }
}

/* ---- selecting ---- */

/* Before the first decisive event, only those count whose effect lasts. Returns whether there is one. */
static bool beginning_cut(const struct explanation *explanation, guint8 *weights)
{
    guint first = 0, last = explanation->events->len - 1;
    while (first < last && weights[first] != DECISIVE)
        first++;
    if (first == last)
        return false;
    for (guint i = 0; i < first; i++) {
        struct event *event = &g_array_index(explanation->events, struct event, i);
        event->earlier = weights[i] != OMITTED && (event_lasts(event) || event->kind == EVENT_IN_SYNC);
        for (guint later = i + 1; later < first && event->earlier; later++)
            event->earlier = event->kind == EVENT_IN_SYNC ? event_at(explanation, later)->kind != EVENT_IN_SYNC
                                                          : !event_ends(event_at(explanation, later), event);
        weights[i] = event->earlier ? CIRCUMSTANCE : OMITTED;
    }
    return true;
}

static bool event_repeats(const struct event *one, const struct event *other)
{
    return one->kind == other->kind && one->actor == other->actor && one->peer == other->peer &&
           (one->kind != EVENT_PROTOCOL || one->value == other->value) && message_same(&one->message, &other->message);
}

/* Takes the events of one weight from the end, while there is room. Of a loop, it takes the last rounds. */
static void events_take(const struct explanation *explanation, const guint8 *weights, enum weight weight, guint room,
                        GArray *taken)
{
    for (guint i = explanation->events->len - 1; i-- > 0 && taken->len < room;) {
        guint repeats = 0;
        for (guint other = 0; weights[i] == weight && other < taken->len; other++)
            repeats +=
                event_repeats(event_at(explanation, i), event_at(explanation, g_array_index(taken, guint, other)));
        if (weights[i] == weight && repeats < REPEATS_MAX)
            g_array_append_val(taken, i);
    }
}

static int index_compare(gconstpointer one, gconstpointer other)
{
    return (int)*(const guint *)one - (int)*(const guint *)other;
}

static GArray *events_select(struct explanation *explanation)
{
    guint last = explanation->events->len - 1;
    g_autofree guint8 *weights = g_new0(guint8, last + 1);
    g_autoptr(GArray) taken = g_array_new(FALSE, FALSE, sizeof(guint));
    uint64_t acked[NODES_MAX] = {0};
    explanation->concern = mismatch_concern(explanation->shape, &explanation->mismatch);
    concern_complete(explanation);
    for (guint i = 0; i < last; i++)
        weights[i] = (guint8)event_weight(explanation, event_at(explanation, i), acked);
    guint room = beginning_cut(explanation, weights) ? EXPLANATION_EVENTS : WITHOUT_SUBJECT_EVENTS;
    g_array_append_val(taken, last);
    events_take(explanation, weights, DECISIVE, room, taken);
    events_take(explanation, weights, CIRCUMSTANCE, room, taken);
    events_take(explanation, weights, BACKGROUND, WITHOUT_SUBJECT_EVENTS, taken);
    g_array_sort(taken, index_compare);
    GArray *events = g_array_new(FALSE, FALSE, sizeof(struct event));
    for (guint i = 0; i < taken->len; i++)
        g_array_append_vals(events, event_at(explanation, g_array_index(taken, guint, i)), 1);
    return events;
}

GArray *explanation_end(struct explanation *explanation)
{
    GArray *events = explanation->ended ? events_select(explanation) : NULL;
    g_array_unref(explanation->events);
    g_free(explanation);
    return events;
}

/* ---- arrows ---- */

static bool event_has_frame(const struct event *event, const struct frame *frame)
{
    static const uint8_t frames[][2] = {
        [STEP_ASKS] = {FRAME_ASK_VOTE, FRAME_RAFT_VOTE},
        [STEP_VOTES] = {FRAME_VOTE, FRAME_RAFT_VOTED},
        [STEP_REJECTS] = {FRAME_RAFT_MISMATCH},
        [STEP_UNDO] = {FRAME_REWIND},
        [STEP_RESUMED] = {FRAME_RESUMED},
        [STEP_ACKS] = {FRAME_SHIPPED, FRAME_RAFT_APPENDED},
    };
    if (frame_message(frame) != NULL && event->message.sequence != 0)
        return message_same(frame_message(frame), &event->message);
    if (event->kind != EVENT_PROTOCOL)
        return frame->kind == FRAME_CONFIRM
                   ? event->kind == EVENT_CONFIRMED || event->kind == EVENT_REJECTED || event->kind == EVENT_RETRIED
                   : frame->kind == FRAME_ACK && event->kind == EVENT_ACKNOWLEDGED;
    if (event->value == STEP_SENDS)
        return (frame->kind == FRAME_RAFT_ENTRY || frame->kind == FRAME_SHIP) &&
               frame->tag + (frame->kind == FRAME_RAFT_ENTRY) == (uint32_t)event->details.position;
    if (frame->kind == FRAME_COPY)
        return (event->value == STEP_SNAPSHOT_BEGINS && (frame->flags & FRAME_FIRST) != 0) ||
               (event->value == STEP_SNAPSHOT_ENDS && (frame->flags & FRAME_LAST) != 0);
    return event->value < G_N_ELEMENTS(frames) &&
           (frames[event->value][0] == frame->kind || frames[event->value][1] == frame->kind);
}

bool explanation_has_transfer(const GArray *events, const struct transfer *transfer)
{
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        bool sends = event->time_ns == transfer->sent_ns && event->actor == transfer->from &&
                     (event->peer == UINT32_MAX || event->peer == transfer->to);
        bool receives = event->time_ns == transfer->ended_ns && event->actor == transfer->to &&
                        frame_message(&transfer->frame) != NULL;
        if ((sends || receives) && event_has_frame(event, &transfer->frame))
            return true;
    }
    return false;
}
