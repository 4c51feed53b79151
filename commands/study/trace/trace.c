/* Repeats a run or a counterexample, selects events, and passes them on while it runs. So a trace needs little memory,
 * however long the run is. */
#include "commands/study/trace/trace.h"

#include <stdio.h>
#include <string.h>

#include "analysis/story/story.h"
#include "commands/cli/cli.h"
#include "commands/study/trace/loss_split.h"
#include "commands/study/trace/message_family.h"
#include "commands/study/trace/record_fate.h"
#include "models/base/units.h"
#include "models/contract/observed_host.h"
#include "sim/scenario/sites.h"
#include "sim/world/guest.h"
#include "sim/world/real_loss.h"

/* ---- selecting events ---- */

/* Bits of nodes. */
struct copies {
    node_set had;     /* have the message, had it when they stopped, or discarded it after its confirm */
    node_set written; /* have it on disk */
    node_set memory;  /* had it only in memory when they stopped */
    node_set removed;
    bool stored;  /* a node had the message at any time */
    bool entered; /* ... or it was published to this queue */
    bool confirmed;
};

static void loss_explain(const struct copies *copies, struct event *loss)
{
    if (copies->had != 0) {
        loss->holders = copies->had;
        loss->value = (copies->had & ~copies->memory) == 0 ? LOST_MEMORY : 0;
    } else if (copies->stored) {
        loss->holders = copies->removed;
        loss->value = copies->removed != 0 ? LOST_REMOVED : 0;
    } else {
        loss->value = LOST_NEVER_STORED;
    }
}

struct selection {
    const struct world_shape *shape;
    const struct trace_filter *filter;
    const struct trace_listener *listener;
    bool blind;            /* the copies on nodes are unknown */
    bool settled;          /* MESSAGE: it was delivered, removed or lost */
    bool confirmed;        /* MESSAGE: a node has confirmed it */
    bool began;            /* the first event was selected */
    struct event losses[2]; /* CLUSTER: lost and forgotten messages without another event between; lost 0: none */
    struct property_set broken; /* CLUSTER: the properties whose first breach was told */
    GArray *earlier;       /* before that: struct event with a lasting effect */
    GArray *waiting;       /* MESSAGE: struct event that belong to the story if the message has another event */
    struct copies *copies; /* of the message, by queue */
    GArray *family;        /* the message, and its relatives in a pipeline */
    node_set leaders;      /* bit for each node that leads its queue */
    GHashTable *holders;   /* MESSAGE: consumers with `ack: auto` that have received it, and not processed it */
};

static bool actor_is_named(const struct world_shape *shape, uint32_t actor, char **only)
{
    if (only == NULL || !actor_has_name(shape, actor))
        return only == NULL;
    const char *name = shape->actors[actor].name;
    const char *dot = strrchr(name, '.');
    for (guint i = 0; only[i] != NULL; i++)
        if (strcmp(only[i], name) == 0 ||
            (dot != NULL && strlen(only[i]) == (size_t)(dot - name) && strncmp(only[i], name, strlen(only[i])) == 0))
            return true;
    return false;
}

/* Its dead letters can enter further queues. */
static bool message_enters(const struct selection *selection, uint32_t queue)
{
    return queue < scenario_queue_total(selection->shape->scenario) && selection->copies[queue].entered;
}

/* Whether a partition or a group belongs to the log of the message. */
static bool message_has_topic(const struct selection *selection, uint32_t queue)
{
    const struct world_shape *shape = selection->shape;
    uint32_t own = shape->scenario->producers[shape->actors[selection->filter->message.producer].group].queue;
    return scenario_role(shape->scenario, queue) != TOPIC_NONE && scenario_topic(shape->scenario, queue) == own;
}

/* Nodes, dependencies, the producer of the message, and the consumers of its queues. */
static bool actor_matters(const struct selection *selection, uint32_t actor)
{
    const struct world_shape *shape = selection->shape;
    if (actor >= shape->actor_count || shape_is_node(shape, actor) || actor == selection->filter->message.producer)
        return actor_has_name(shape, actor);
    const struct shape_actor *client = &shape->actors[actor];
    uint32_t queue = client->kind == CLIENT_CONSUMER ? shape->scenario->consumers[client->group].queue : UINT32_MAX;
    return message_enters(selection, queue) || message_has_topic(selection, queue);
}

static bool is_between_nodes(const struct world_shape *shape, const struct event *event)
{
    return shape_is_node(shape, event->actor) && shape_is_node(shape, event->peer);
}

static bool in_sync_is_whole(const struct world_shape *shape, const struct event *event)
{
    enum site site = scenario_site_of(shape->scenario, event->actor);
    return (queue_site_replicas(&shape->scenario->queues[event->queue], site) & ~event->value) == 0;
}

/* Whether an event helps to understand what happened to the message. */
static bool event_explains(struct selection *selection, const struct event *event)
{
    const struct world_shape *shape = selection->shape;
    node_set node = node_bit(event->actor);
    bool of_queue = message_enters(selection, event->queue), led = (selection->leaders & node) != 0;
    switch (event->kind) {
    case EVENT_KILLED:
    case EVENT_LOST_POWER:
    case EVENT_RESTARTED:
    case EVENT_FAULT_BEGAN:
    case EVENT_FAULT_ENDED:
    case EVENT_ALARM:
    case EVENT_ALARM_CLEARED:
    case EVENT_CORRUPTED:
    case EVENT_DAMAGE_FOUND:
        return actor_matters(selection, event->actor) &&
               (event->peer == UINT32_MAX || actor_matters(selection, event->peer));
    case EVENT_ELECTED:
    case EVENT_ACTIVATED:
    case EVENT_CANCELLED:
    case EVENT_FALL_BACK:
    case EVENT_CAUGHT_UP:
    case EVENT_LAGGING:
    case EVENT_DOUBTED:
    case EVENT_COMPLETE:
    case EVENT_LOSS_REPORTED:
    case EVENT_REPAIRED:
    case EVENT_ASSIGNED:
    case EVENT_OFFSET_RESET:
    case EVENT_REVOKED:
        return of_queue;
    case EVENT_IN_SYNC: /* a confirm does not wait for the other replicas */
        return of_queue && !selection->confirmed && !selection->settled && !in_sync_is_whole(shape, event);
    case EVENT_EXPELLED:
    case EVENT_POLL_TIMEOUT:
    case EVENT_SESSION_TIMEOUT:
        return message_has_topic(selection, event->queue);
    case EVENT_FOLLOWS: /* a leader steps down */
    case EVENT_LEADERLESS:
    case EVENT_CANDIDATE:
        return of_queue && led;
    case EVENT_DISCONNECTED:
    case EVENT_SUSPECTED:
    case EVENT_TRUSTED:
        return is_between_nodes(shape, event);
    case EVENT_FENCED:
        return actor_matters(selection, event->peer);
    case EVENT_CONTROLS:
        return true;
    default:
        return false;
    }
}

/* In a simulation, the first client of each group shows how they reconnect. */
static bool speaks_for_clients(const struct world_shape *shape, uint32_t actor)
{
    return !shape_is_node(shape, actor) && shape->actors[actor].member == 0 && shape->actors[actor].partition <= 1 &&
           shape->scenario->broker.name == NULL && shape->scenario->guest == NULL;
}

/* Connections of other clients, fsyncs and commits are left out of the overview. */
static bool event_is_of_cluster(const struct world_shape *shape, const struct event *event)
{
    if (event->kind == EVENT_CONNECTED || event->kind == EVENT_DISCONNECTED || event->kind == EVENT_SUSPECTED)
        return is_between_nodes(shape, event) || speaks_for_clients(shape, event->actor);
    return event->kind == EVENT_LOST || (event_rows[event->kind].about != ABOUT_MESSAGE &&
                                         event->kind != EVENT_FSYNC_STARTED && event->kind != EVENT_COMMITTED);
}

/* The overview leaves out the start of the cluster. */
static bool event_disturbs(const struct event *event)
{
    return event->kind == EVENT_LOST || event->kind == EVENT_BROKEN || event->kind == EVENT_KILLED ||
           event->kind == EVENT_LOST_POWER || event->kind == EVENT_SUSPECTED || event->kind == EVENT_DISCONNECTED ||
           event->kind == EVENT_FAULT_BEGAN || event->kind == EVENT_ALARM || event->kind == EVENT_FALL_BACK ||
           event->kind == EVENT_CORRUPTED || event->kind == EVENT_LAGGING || event->kind == EVENT_EXPELLED ||
           event->kind == EVENT_POLL_TIMEOUT || event->kind == EVENT_OFFSET_RESET;
}

static void losses_emit(struct selection *selection)
{
    size_t first = selection->losses[1].time_ns < selection->losses[0].time_ns;
    for (size_t i = 0; i < G_N_ELEMENTS(selection->losses); i++) {
        struct event *losses = &selection->losses[first ^ i];
        if (losses->lost > 0)
            selection->listener->event(selection->listener->context, losses);
        losses->lost = 0;
    }
}

/* Failures are kept for all nodes and clients. The overview tells the losses of a queue as one event, and only the
 * first breach of any other property. */
static void event_emit(struct selection *selection, const struct event *event)
{
    struct event *losses = &selection->losses[(event->value & LOST_FORGOTTEN) != 0];
    if (event->kind != EVENT_LOST && event->kind != EVENT_BROKEN &&
        !actor_is_named(selection->shape, event->actor, selection->filter->only))
        return;
    bool overview = selection->filter->scope == TRACE_CLUSTER, grouped = event->kind == EVENT_LOST && overview;
    if (event->kind == EVENT_BROKEN && overview) {
        if (properties_has(selection->broken, (enum property)event->value))
            return;
        properties_add(&selection->broken, (enum property)event->value);
    }
    if (grouped && losses->lost > 0 && losses->queue == event->queue && losses->value == event->value) {
        losses->lost += event->lost;
        return;
    }
    if (!grouped || losses->lost > 0)
        losses_emit(selection);
    if (grouped)
        *losses = *event;
    else
        selection->listener->event(selection->listener->context, event);
}

static void events_emit(struct selection *selection, GArray *events)
{
    for (guint i = 0; i < events->len; i++)
        event_emit(selection, &g_array_index(events, struct event, i));
    g_array_set_size(events, 0);
}

/* ---- the nodes that have the message ---- */

/* `own`: the event is about this copy of the message. */
static void copies_note(struct copies *copies, const struct event *event, bool own)
{
    node_set node = node_bit(event->actor);
    bool added = event->kind == EVENT_APPENDED || event->kind == EVENT_REPLICATED || event->kind == EVENT_RECOVERED;
    if (own && added) {
        copies->had |= node;
        copies->stored = copies->entered = true;
        copies->memory &= ~node;
        copies->written = event->kind == EVENT_RECOVERED ? copies->written | node : copies->written & ~node;
    }
    if (own && event->kind == EVENT_WRITTEN)
        copies->written |= node;
    if (own && (event_removes(event) || (event->kind == EVENT_DISCARDED && !copies->confirmed)))
        copies->had &= ~node;
    if (own && event_removes(event))
        copies->removed |= node;
    if (event->kind == EVENT_LOST_POWER)
        copies->memory |= node & ~copies->written;
    copies->confirmed |= event->kind == EVENT_CONFIRMED;
}

static struct copies *copies_new(const struct world_shape *shape, const struct message *message)
{
    const struct scenario *scenario = shape->scenario;
    const struct scenario_producer *producer = &scenario->producers[shape->actors[message->producer].group];
    struct copies *copies = g_new0(struct copies, scenario_queue_total(scenario) + 1);
    const struct reroute *route = guest_route(scenario, message);
    for (uint32_t queue = 0; route == NULL && queue < scenario_queue_total(scenario); queue++)
        copies[queue].entered = scenario_producer_enters(producer, queue);
    if (shape->actors[message->producer].partition > 0) {
        copies[producer->queue].entered = false;
        copies[scenario_partition(scenario, producer->queue, shape->actors[message->producer].partition)].entered =
            true;
    }
    for (uint32_t i = 0; route != NULL && i < route->count; i++)
        copies[route->queues[i]].entered = true;
    return copies;
}

/* The copy that the event is about. */
static struct copies *copies_of(const struct selection *selection, const struct event *event)
{
    return &selection->copies[MIN(event->queue, scenario_queue_total(selection->shape->scenario))];
}

static void all_copies_note(struct selection *selection, const struct event *event)
{
    bool own = message_same(&event->message, &selection->filter->message);
    if (own)
        copies_note(copies_of(selection, event), event, true);
    else if (event->kind == EVENT_APPENDED && family_has(selection->family, &event->message))
        copies_of(selection, event)->entered = true;
    bool of_all = event->kind == EVENT_LOST_POWER || (own && event->kind == EVENT_CONFIRMED);
    for (uint32_t i = 0; of_all && i < scenario_queue_total(selection->shape->scenario); i++)
        copies_note(&selection->copies[i], event, false);
}

static void leaders_note(struct selection *selection, const struct event *event)
{
    node_set node = node_bit(event->actor);
    if (selection->filter->scope != TRACE_MESSAGE)
        return;
    bool of_queue = message_enters(selection, event->queue);
    if (event->kind == EVENT_ELECTED && of_queue)
        selection->leaders |= node;
    else if (event->kind == EVENT_KILLED || event->kind == EVENT_LOST_POWER ||
             (of_queue &&
              (event->kind == EVENT_FOLLOWS || event->kind == EVENT_LEADERLESS || event->kind == EVENT_CANDIDATE)))
        selection->leaders &= ~node;
}

static bool acks_at_once(const struct world_shape *shape, uint32_t actor)
{
    return actor < shape->actor_count && actor != shape->guest && shape->actors[actor].kind == CLIENT_CONSUMER &&
           (shape->scenario->consumers[shape->actors[actor].group].auto_ack ||
            shape->scenario->consumers[shape->actors[actor].group].acks_first);
}

/* No later event of the message would show the death of such a consumer. */
static void holders_note(struct selection *selection, const struct event *event)
{
    bool own = family_has(selection->family, &event->message);
    if (own && event->kind == EVENT_DELIVERED && acks_at_once(selection->shape, event->actor))
        g_hash_table_add(selection->holders, GUINT_TO_POINTER(event->actor));
    else if ((own && event->kind == EVENT_PROCESSED) || event->kind == EVENT_KILLED)
        g_hash_table_remove(selection->holders, GUINT_TO_POINTER(event->actor));
}

/* ---- the state before the first event ---- */

/* The last in-sync set lasts, and so does the last lag-timeout while one of its followers is missing. */
static bool in_sync_ends(const struct event *event, const struct event *earlier)
{
    bool replaces = event->kind == earlier->kind || event->kind == EVENT_ELECTED;
    bool returns = event->kind == EVENT_IN_SYNC && (earlier->value & ~event->value) == 0;
    return event->queue == earlier->queue && (replaces || returns);
}

static bool is_of_in_sync(const struct event *event)
{
    return event->kind == EVENT_IN_SYNC || event->kind == EVENT_LAGGING;
}

static void earlier_add(struct selection *selection, const struct event *event)
{
    const struct trace_filter *filter = selection->filter;
    for (guint i = selection->earlier->len; i > 0; i--) {
        const struct event *earlier = &g_array_index(selection->earlier, struct event, i - 1);
        if (is_of_in_sync(earlier) ? in_sync_ends(event, earlier) : event_ends(event, earlier))
            g_array_remove_index(selection->earlier, i - 1);
    }
    bool lasts = event_lasts(event) || (filter->scope == TRACE_MESSAGE && is_of_in_sync(event));
    if (!lasts || (filter->scope == TRACE_MESSAGE && !event_explains(selection, event)))
        return;
    struct event earlier = *event;
    earlier.earlier = true;
    g_array_append_val(selection->earlier, earlier);
}

static bool event_is_wanted(const struct selection *selection, const struct event *event)
{
    const struct trace_filter *filter = selection->filter;
    bool own = family_has(selection->family, &event->message);
    bool of_other = filter->message.sequence > 0 && event->message.sequence > 0 && !own;
    switch (filter->scope) {
    case TRACE_CLUSTER:
        return event_is_of_cluster(selection->shape, event) && (selection->began || event_disturbs(event));
    case TRACE_MESSAGE:
        return own || (event->kind == EVENT_KILLED &&
                       g_hash_table_contains(selection->holders, GUINT_TO_POINTER(event->actor)));
    case TRACE_PERIOD:
        return event->time_ns >= filter->from_ns && event->time_ns < filter->to_ns && !of_other;
    case TRACE_SETTLED:
        return selection->began || event->kind == EVENT_PUBLISHED;
    default:
        return true;
    }
}

/* What a producer does with a message concerns all queues of the message. */
static bool event_is_of_other_queue(const struct selection *selection, const struct event *event)
{
    uint32_t only = selection->family->len > 1 ? 0 : selection->filter->queue;
    bool by_producer = event->actor == event->message.producer && event->message.sequence > 0 &&
                       event->kind != EVENT_LOST && event->kind != EVENT_BROKEN;
    return only != 0 && event->queue < scenario_queue_total(selection->shape->scenario) && event->queue != only - 1 &&
           !by_producer && message_deaths(&event->message) == 0;
}

static void selection_event(void *context, const struct event *event)
{
    struct selection *selection = context;
    if (event_is_of_other_queue(selection, event))
        return;
    if (selection->filter->message.sequence > 0)
        all_copies_note(selection, event);
    if (event_is_wanted(selection, event)) {
        events_emit(selection, selection->earlier);
        events_emit(selection, selection->waiting);
        struct event told = *event;
        if (event->kind == EVENT_LOST && event->message.sequence > 0 &&
            message_same(&event->message, &selection->filter->message)) {
            if ((event->value & (LOST_DEAD_LETTER | LOST_SKIPPED | LOST_ERASED | LOST_UNPROCESSED | LOST_NOT_OFFERED |
                                 LOST_WITH_QUEUE | LOST_DAMAGED | LOST_SENT_AWAY)) == 0 &&
                !selection->blind)
                loss_explain(copies_of(selection, event), &told);
            told.value |= event->value & LOST_FORGOTTEN;
            told.lost = 1;
        }
        event_emit(selection, &told);
        selection->began = true;
        selection->confirmed |= told.kind == EVENT_CONFIRMED;
        selection->settled |= told.kind == EVENT_DELIVERED || told.kind == EVENT_REMOVED || told.kind == EVENT_LOST;
    } else if (!selection->began) {
        earlier_add(selection, event);
    } else if (selection->filter->scope == TRACE_MESSAGE && event_explains(selection, event)) {
        g_array_append_val(selection->waiting, *event);
    }
    leaders_note(selection, event);
    holders_note(selection, event);
}

static bool transfer_is_wanted(const struct selection *selection, const struct transfer *transfer)
{
    const struct trace_filter *filter = selection->filter;
    uint8_t kind = transfer->frame.kind;
    bool vote = kind == FRAME_ASK_VOTE || kind == FRAME_VOTE || kind == FRAME_RAFT_VOTE || kind == FRAME_RAFT_VOTED;
    if (!actor_is_named(selection->shape, transfer->from, filter->only) ||
        !actor_is_named(selection->shape, transfer->to, filter->only))
        return false;
    if (filter->scope == TRACE_PERIOD && (transfer->ended_ns < filter->from_ns || transfer->sent_ns >= filter->to_ns))
        return false;
    return transfer->followed || vote || filter->protocol ||
           (filter->message.sequence == 0 && filter->scope != TRACE_CLUSTER);
}

/* ---- playing ---- */

enum { EVENTS_AT_ONCE = 100000 }; /* between two looks at Ctrl-C */

struct player {
    struct selection selection;
    struct story *story;
    struct recorder *recorder; /* finds lost dead letters; NULL: no queue makes any */
    struct fate *fate;         /* NULL: the trace follows no record of a log */
    struct message sent_away;  /* the followed message, after OBSERVE_SENT_AWAY */
};

static void player_transfer(void *context, const struct transfer *transfer)
{
    struct selection *selection = &((struct player *)context)->selection;
    if (transfer_is_wanted(selection, transfer))
        selection->listener->transfer(selection->listener->context, transfer);
}

static void player_recorded(void *context, const struct history_event *event)
{
    struct player *player = context;
    if (event->kind != HISTORY_OBSERVED)
        return;
    const struct observation *seen = event->observation;
    if (player->fate != NULL)
        fate_observed(player->fate, seen);
    if (seen->kind == OBSERVE_SENT_AWAY && message_same(&seen->message, &player->selection.filter->message))
        player->sent_away = seen->message;
}

static void loss_tell(struct player *player, int64_t end_ns, const struct message *message, uint64_t reason)
{
    struct event event = event_new(EVENT_LOST, UINT32_MAX);
    event.time_ns = end_ns;
    event.message = *message;
    event.queue = message->route;
    event.value = reason;
    event.lost = 1;
    selection_event(&player->selection, &event);
}

/* These losses are certain only at the end. */
static bool last_losses_tell(void *context, struct repetition *repetition)
{
    struct player *player = context;
    int64_t end_ns = repetition->now_ns;
    if (repetition->status != SIMULATOR_DONE)
        return !cli_interrupted();
    g_autoptr(GArray) letters = player->recorder != NULL ? recorder_letters_lost(player->recorder) : NULL;
    for (guint i = 0; letters != NULL && i < letters->len; i++)
        loss_tell(player, end_ns, &g_array_index(letters, struct message, i), LOST_DEAD_LETTER);
    struct message record;
    uint64_t reason = player->fate != NULL ? fate_loss(player->fate, &record) : 0;
    if (reason != 0)
        loss_tell(player, end_ns, &record, reason);
    if (player->sent_away.sequence > 0 && !player->selection.settled)
        loss_tell(player, end_ns, &player->sent_away, LOST_SENT_AWAY);
    return false;
}

static char *play_repeated(struct player *player, const struct trace_source *source)
{
    const struct scenario *scenario = source->shape->scenario;
    const struct message *message = &player->selection.filter->message;
    for (uint32_t queue = 0; queue < scenario_queue_total(scenario) && player->recorder == NULL; queue++)
        if (source->actions == NULL && scenario->queues[queue].rules.dead_letters != DEAD_LETTERS_NONE)
            player->recorder = recorder_new(scenario, source->shape->node_count, source->shape->client_count);
    player->fate = source->actions == NULL ? fate_new(source->shape, message) : NULL;
    struct repetition repetition = {.recorder = player->recorder,
                                    .transfer = player->selection.listener->transfer != NULL ? player_transfer : NULL,
                                    .story = player->story,
                                    .recorded = player_recorded,
                                    .context = player,
                                    .followed = message,
                                    .paused = last_losses_tell,
                                    .until_ns = NS_NEVER,
                                    .events_max = EVENTS_AT_ONCE};
    char *failure = repetition_run(&repetition, source);
    if (player->selection.listener->ret_fingerprint != NULL)
        g_strlcpy(player->selection.listener->ret_fingerprint, repetition.fingerprint, sizeof repetition.fingerprint);
    fate_free(player->fate);
    recorder_free(player->recorder);
    return failure;
}

static char *play_recorded(struct player *player, const struct trace_source *source)
{
    player->selection.blind = true;
    for (guint i = 0; i < source->recorded->len; i++)
        selection_event(&player->selection, &g_array_index(source->recorded, struct event, i));
    return NULL;
}

/* A real program does not report that it gives a message up, so the next events must explain why the story ends. */
static void aftermath_emit(struct selection *selection)
{
    enum { AFTERMATH_EVENTS = 3 };
    if (selection->settled || selection->shape->guest == 0)
        return;
    g_array_set_size(selection->waiting, MIN(selection->waiting->len, AFTERMATH_EVENTS));
    events_emit(selection, selection->waiting);
}

char *trace_play(const struct trace_source *source, const struct trace_filter *filter,
                 const struct trace_listener *listener)
{
    struct player player = {.selection = {.shape = source->shape, .filter = filter, .listener = listener}};
    player.selection.blind = source->start != NULL;
    player.selection.earlier = g_array_new(FALSE, FALSE, sizeof(struct event));
    player.selection.waiting = g_array_new(FALSE, FALSE, sizeof(struct event));
    player.selection.holders = g_hash_table_new(NULL, NULL);
    source->shape->oracle.continues = source->actions == NULL; /* a counterexample is judged as in its check */
    g_autoptr(GArray) family = family_find(source, &filter->message);
    player.selection.family = family;
    if (filter->message.sequence > 0) {
        player.selection.copies = copies_new(source->shape, &filter->message);
        source->shape->oracle.followed_producer = filter->message.producer; /* so the oracle names it if it is lost */
        source->shape->oracle.followed_sequence =
            filter->message.sequence <= UINT32_MAX ? (uint32_t)filter->message.sequence : 0;
    }
    struct loss_split split = loss_split_new(source, &filter->message, selection_event, &player.selection);
    player.story = story_new(source->shape, loss_split_event, &split);
    if (filter->waits)
        story_tell_waits(player.story);
    if (filter->protocol)
        story_tell_protocol(player.story);
    if (filter->changes)
        story_tell_changes(player.story, filter->from_ns, filter->scope == TRACE_PERIOD ? filter->to_ns : NS_NEVER);
    if (listener->mismatch != NULL)
        story_tell_mismatches(player.story, listener->mismatch, listener->context);
    char *failure = source->recorded != NULL ? play_recorded(&player, source) : play_repeated(&player, source);
    story_free(player.story);
    loss_split_clear(&split);
    aftermath_emit(&player.selection);
    losses_emit(&player.selection);
    g_hash_table_unref(player.selection.holders);
    g_array_unref(player.selection.earlier);
    g_array_unref(player.selection.waiting);
    g_free(player.selection.copies);
    return failure;
}
