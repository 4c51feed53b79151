/* Derives the steps of replication as events (EVENT_PROTOCOL), and words them for event lists such as `crashq trace`:
 * votes, entries, snapshots, repairs of logs, sessions between nodes, compactions, and requests of group members. They
 * follow from the network messages (frames) that nodes send, and from their reports about their logs.
 *
 * A position is a term (upper half) and an index (lower half). The operations of a passive queue count as entries. */
#include "analysis/story/story.h"

#include "models/contract/group_frames.h"
#include "models/contract/observed_nodes.h"
#include "sim/scenario/sites.h"
#include "sim/world/part.h"

/* A program writes all variables of a node for each comparison, and most protocols keep a growing log among them. */
#define COMPARISONS_MAX 1000

struct replica {
    uint64_t last, committed;   /* a position and an index */
    uint64_t asked;             /* the last term in which it was a candidate */
    uint64_t copied[NODES_MAX]; /* messages in its snapshot for each node */
    bool term_due, log_due;     /* it has crashed, and not told them since */
};

struct protocol {
    const struct world_shape *shape;
    uint64_t starts[NODES_MAX]; /* of the logs */
    struct {
        uint64_t state;
        char *variables;
    } compared[MODEL_NODES_MAX]; /* the nodes of a program, when their changes were last told */
    uint32_t comparisons;
    struct replica replicas[]; /* by role_index() */
};

struct protocol *protocol_new(const struct world_shape *shape)
{
    gsize replicas = (gsize)shape->node_count * scenario_queue_total(shape->scenario);
    struct protocol *protocol = g_malloc0(sizeof *protocol + replicas * sizeof(struct replica));
    protocol->shape = shape;
    return protocol;
}

void protocol_free(struct protocol *protocol)
{
    for (size_t node = 0; protocol != NULL && node < MODEL_NODES_MAX; node++)
        g_free(protocol->compared[node].variables);
    g_free(protocol);
}

/* NULL: there is no such node or queue. */
static struct replica *replica_of(struct protocol *protocol, uint32_t node, uint32_t queue)
{
    const struct world_shape *shape = protocol->shape;
    bool exists = shape_is_node(shape, node) && queue < scenario_queue_total(shape->scenario);
    return exists ? &protocol->replicas[role_index(shape->scenario, node, queue)] : NULL;
}

static bool step_is(struct event *event, enum protocol_step step, uint64_t position, uint64_t before)
{
    event->value = step;
    event->details.position = position;
    event->details.before = before;
    return true;
}

/* ---- reports of a node ---- */

static bool log_changed(struct replica *replica, uint64_t last, struct event *event)
{
    uint64_t before = replica->last;
    bool restarted = replica->log_due;
    replica->last = last;
    replica->log_due = false;
    if (restarted)
        return step_is(event, STEP_HAS_LOG, last, before != last ? before : 0);
    return last != before &&
           step_is(event, (uint32_t)last > (uint32_t)before ? STEP_STORES : STEP_REPLACES, last, before);
}

/* A Raft group reports its log apart from the operations that it performs. */
static bool operation_performed(const struct protocol *protocol, struct replica *replica,
                                const struct observation *seen, struct event *event)
{
    uint64_t operation = operation_decode(seen).id;
    bool installed = seen->kind == OBSERVE_PLACED && placed_by_decode(seen) == PLACED_BY_COPY && !replica->log_due;
    bool raft = protocol->shape->oracle.groups && !protocol->shape->oracle.histories;
    bool changed = !raft && operation != 0 && log_changed(replica, operation, event);
    return installed ? step_is(event, STEP_INSTALLED, operation, 0) : changed;
}

bool protocol_observed(struct protocol *protocol, const struct observation *seen, struct event *ret)
{
    struct replica *replica;
    for (uint32_t queue = 0; seen->kind == OBSERVE_CRASHED && (replica = replica_of(protocol, seen->actor, queue));
         queue++)
        *replica = (struct replica){.last = replica->last, .term_due = true, .log_due = true};
    if ((replica = replica_of(protocol, seen->actor, seen->queue)) == NULL)
        return false;
    *ret = event_new(EVENT_PROTOCOL, seen->actor);
    ret->queue = seen->queue;
    uint64_t committed = replica->committed;
    bool term_due = replica->term_due && protocol->shape->model->program == NULL; /* it need not report at its start */
    switch (seen->kind) {
    case OBSERVE_ROLE:
        replica->term_due = false;
        ret->details.term = role_decode(seen).term;
        return term_due && role_decode(seen).role != ROLE_ALONE && step_is(ret, STEP_KNOWS_TERM, 0, 0);
    case OBSERVE_LOGGED:
        return log_changed(replica, operation_id(raft_log_decode(seen).term, raft_log_decode(seen).last_index), ret);
    case OBSERVE_APPLIED:
        replica->committed = raft_log_decode(seen).last_index;
        ret->details.term = raft_log_decode(seen).term;
        return step_is(ret, STEP_COMMITS, raft_log_decode(seen).last_index, committed);
    case OBSERVE_MOVED:
        ret->message = seen->message;
        return seen->message.sequence != 0 && step_is(ret, STEP_MOVES, 0, 0);
    case OBSERVE_SETTLED:
        if (seen->message.sequence == 0 || scenario_role(protocol->shape->scenario, seen->queue) != TOPIC_PARTITION)
            return operation_performed(protocol, replica, seen, ret);
        operation_performed(protocol, replica, seen, ret);
        ret->message = seen->message;
        return step_is(ret, STEP_FOLDS, 0, 0);
    case OBSERVE_APPENDED:
    case OBSERVE_DROPPED:
    case OBSERVE_EXHAUSTED:
    case OBSERVE_FAILED:
    case OBSERVE_PLACED:
        return operation_performed(protocol, replica, seen, ret);
    default:
        return false;
    }
}

bool protocol_trimmed(struct protocol *protocol, const struct world *world, struct event *ret)
{
    for (uint32_t node = 0; node < protocol->shape->node_count; node++) {
        struct disk_view disk;
        uint64_t bytes, before = protocol->starts[node];
        part_disk_view(world_part(world, shape_part_disk(protocol->shape, node), &bytes), &disk);
        protocol->starts[node] = disk.start;
        if (disk.start > before) {
            *ret = event_new(EVENT_PROTOCOL, node);
            return step_is(ret, STEP_TRIMS, disk.start, 0);
        }
    }
    return false;
}

/* ---- programs ---- */

bool protocol_changed(struct protocol *protocol, const struct world *world, struct event *ret)
{
    const struct program_setup *setup = &protocol->shape->program;
    for (uint16_t node = 0; node < setup->nodes && protocol->comparisons <= COMPARISONS_MAX; node++) {
        uint64_t state = setup->program != NULL ? world_program_state(world, node) : 0;
        if (state == 0 || state == protocol->compared[node].state)
            continue;
        protocol->compared[node].state = state;
        *ret = event_new(EVENT_PROTOCOL, node);
        if (++protocol->comparisons > COMPARISONS_MAX)
            return step_is(ret, STEP_CHANGES_OMITTED, COMPARISONS_MAX, 0);
        g_autofree char *text =
            setup->program->changes_text(setup, world, node, state, &protocol->compared[node].variables);
        if (text != NULL)
            return step_is(ret, STEP_CHANGES, 0, g_quark_from_string(text));
    }
    return false;
}

char *protocol_body(const struct world *world, const struct frame *frame)
{
    const struct program_setup *setup = &world_shape(world)->program;
    if (setup->program == NULL || frame->kind < FRAME_OWN)
        return NULL;
    return setup->program->body_text(setup, world, frame->hint);
}

/* ---- frames between nodes ---- */

static bool snapshot_sent(struct replica *replica, const struct frame *frame, struct event *event)
{
    uint64_t *copied = &replica->copied[event->peer];
    if ((frame->flags & FRAME_LAST) != 0)
        return step_is(event, STEP_SNAPSHOT_ENDS,
                       operation_id(frame->count != 0 ? frame->count : frame->term, frame->tag), *copied);
    *copied = (frame->flags & FRAME_FIRST) != 0 ? 0 : *copied + 1;
    return step_is(event, *copied == 0 ? STEP_SNAPSHOT_BEGINS : STEP_COPIES, 0, 0);
}

/* A candidate asks all nodes at once, which is one event. */
static bool votes_asked(struct replica *replica, uint64_t position, struct event *event)
{
    bool first = replica->asked != event->details.term;
    replica->asked = event->details.term;
    event->peer = UINT32_MAX;
    return first && step_is(event, STEP_ASKS, position, 0);
}

static bool frame_sent(struct replica *replica, node_set replicas, const struct frame *frame, struct event *event)
{
    uint64_t named = operation_id(frame->term - frame->count, frame->tag);
    uint64_t reported = operation_id(frame->view.data_epoch, frame->view.data_index);
    switch (frame->kind) {
    case FRAME_ASK_VOTE:
        return votes_asked(replica, reported, event);
    case FRAME_RAFT_VOTE:
        return votes_asked(replica, named, event);
    case FRAME_VOTE:
        return (frame->flags & FRAME_NEGATIVE) == 0 && step_is(event, STEP_VOTES, reported, 0);
    case FRAME_RAFT_VOTED:
        return step_is(event, STEP_VOTES, replica->last, 0);
    case FRAME_RECORDED:
        return step_is(event, STEP_RECORDS, replicas_unpack(replicas, frame->view.in_sync), 0);
    case FRAME_RAFT_TAKE_OVER:
        return step_is(event, STEP_HANDS_OVER, 0, 0);
    case FRAME_JOIN:
        if (frame->flags & FRAME_LAST)
            return step_is(event, STEP_HANDS_OVER, 0, 0);
        event->peer = UINT32_MAX;
        return replica->log_due && log_changed(replica, reported, event);
    case FRAME_SHIP: /* without an index, it is a part of a snapshot */
        return frame->tag != 0 && step_is(event, STEP_SENDS, named, 0);
    case FRAME_RAFT_ENTRY:
        return step_is(event, STEP_SENDS, operation_id(frame->term - (frame->hint >> 32), frame->tag + 1), named);
    case FRAME_SHIPPED:
    case FRAME_RAFT_APPENDED:
        return step_is(event, STEP_ACKS, frame->tag, 0);
    case FRAME_RAFT_MISMATCH:
        return step_is(event, STEP_REJECTS, named, 0);
    case FRAME_REWIND:
        return step_is(event, STEP_UNDO, operation_id(frame->hint, frame->tag), 0);
    case FRAME_COPY:
        return snapshot_sent(replica, frame, event);
    case FRAME_RESUMED:
        return step_is(event, STEP_RESUMED, 0, frame->count);
    case FRAME_FORWARD:
        return step_is(event, STEP_FORWARDS, 0, 0);
    case FRAME_DELIVER:
        return step_is(event, STEP_RELAYS, 0, 0);
    case FRAME_HELD:
        return step_is(event, STEP_HELD, 0, 0);
    default:
        return false;
    }
}

/* ---- frames between a member and a node ---- */

/* A step about an offset belongs to its partition. */
static bool offset_step(const struct scenario *scenario, uint16_t partition, uint64_t offset, enum protocol_step step,
                        struct event *event)
{
    const struct topic_config *topic = &scenario->queues[event->queue].topic;
    event->queue = topic_partition_queue(topic->first, topic->further, partition);
    return step_is(event, step, offset, 0);
}

static bool group_request_sent(const struct scenario *scenario, struct group_request request, struct event *event)
{
    event->details.term = request.generation;
    if (request.kind == FRAME_COMMIT)
        return offset_step(scenario, request.partition, request.offset, STEP_SENDS_COMMIT, event);
    if (request.kind == FRAME_HEARTBEAT)
        return step_is(event, STEP_BEATS, 0, 0);
    return request.kind == FRAME_JOIN_GROUP && step_is(event, STEP_JOINS, 0, 0);
}

static bool group_reply_sent(const struct scenario *scenario, struct group_reply reply, struct event *event)
{
    static const uint8_t answers[] = {[GROUP_STABLE] = STEP_STABLE,
                                      [GROUP_REBALANCES] = STEP_REBALANCES,
                                      [GROUP_FENCES] = STEP_FENCES,
                                      [GROUP_REFUSES] = STEP_FENCES};
    event->details.term = reply.generation;
    if (reply.kind == FRAME_GROUP_STATE)
        return reply.generation != 0 && step_is(event, answers[reply.answer % G_N_ELEMENTS(answers)], 0, 0);
    if (reply.kind == FRAME_ASSIGNED)
        return !reply.ends_assignment && offset_step(scenario, reply.partition, reply.offset, STEP_ASSIGNS, event);
    return reply.rejected ? step_is(event, STEP_FENCES, 0, 0)
                          : offset_step(scenario, reply.partition, reply.offset, STEP_STORES_COMMIT, event);
}

static bool member_frame_sent(const struct scenario *scenario, const struct frame *frame, struct event *event)
{
    if (frame_is_group_request(frame))
        return group_request_sent(scenario, group_request_decode(frame), event);
    if (frame_is_group_reply(frame))
        return group_reply_sent(scenario, group_reply_decode(frame), event);
    if (frame->kind != FRAME_FETCHING && frame->kind != FRAME_FETCHED)
        return false;
    struct fetch_reply reply = fetch_reply_decode(frame);
    event->details.term = reply.term;
    if (reply.has_record)
        event->message = reply.record;
    return step_is(event, reply.has_record ? STEP_SERVES : STEP_SEEKS, reply.offset, 0);
}

bool protocol_sent(struct protocol *protocol, const struct world *world, const struct pending *pending,
                   struct event *ret)
{
    if (pending->kind != PENDING_FRAME)
        return false;
    const struct frame *frame = pending->frame;
    *ret = event_new(EVENT_PROTOCOL, shape_actor_at(protocol->shape, pending->connection, 1U - pending->end));
    ret->peer = shape_actor_at(protocol->shape, pending->connection, pending->end);
    ret->queue = frame->queue;
    ret->details.term = (uint32_t)frame->term;
    struct replica *replica = replica_of(protocol, ret->actor, frame->queue);
    if (protocol->shape->scenario->has_logs && (replica == NULL || !shape_is_node(protocol->shape, ret->peer)))
        return member_frame_sent(protocol->shape->scenario, frame, ret);
    if (replica == NULL || !shape_is_node(protocol->shape, ret->peer))
        return false;
    if (frame_message(frame) != NULL)
        ret->message = frame->message;
    g_autofree char *body = protocol_body(world, frame);
    if (frame->kind >= FRAME_OWN)
        return step_is(ret, STEP_OWN, frame->kind, g_quark_from_string(body));
    return frame_sent(replica, queue_all_replicas(&protocol->shape->scenario->queues[frame->queue]), frame, ret);
}

/* ---- words ---- */

/* %p peer, %q queue, %m message, %t term, %e and %b `position` and `before` as entries, %i and %n as numbers, %s
 * `position` as nodes, %f as the name of a frame, %x `before` as a program's text. A text ends at | if `before` is
 * 0. */
static const char *const texts[] = {
    [STEP_ASKS] = "asks for votes in term %t; its log ends at %e",
    [STEP_VOTES] = "votes for %p in term %t; its own log ends at %e",
    [STEP_KNOWS_TERM] = "has recovered term %t",
    [STEP_HAS_LOG] = "has recovered its log up to %e|; it had ended at %b",
    [STEP_REPLACES] = "cuts its log, which ended at %b, and now ends at %e",
    [STEP_REJECTS] = "rejects entries of %p; their logs can be equal only up to %e",
    [STEP_UNDO] = "tells %p to undo everything after %e",
    [STEP_SNAPSHOT_BEGINS] = "begins a snapshot for %p",
    [STEP_SNAPSHOT_ENDS] = "ends the snapshot for %p at %e; messages sent: %n",
    [STEP_INSTALLED] = "is at %e after a snapshot or an undo",
    [STEP_RESUMED] = "tells %p how many of its publishes have entered: %n",
    [STEP_RECORDS] = "tells %p that it has stored the in-sync set %s of term %t",
    [STEP_HANDS_OVER] = "asks %p to take %q over",
    [STEP_JOINS] = "asks the coordinator %p to join %q|, which completes no rebalance afterwards",
    [STEP_ASSIGNS] = "as coordinator, gives %q to %p at offset %i (generation %t)",
    [STEP_REBALANCES] = "tells %p that %q rebalances after generation %t",
    [STEP_FENCES] = "tells %p that it has lost its place in generation %t of %q",
    [STEP_SEEKS] = "sends %q to %p from offset %i on",
    [STEP_SENDS] = "sends %e%m to %p|, to follow %b",
    [STEP_STORES] = "extends its log to %e|, from %b",
    [STEP_ACKS] = "tells %p that it has stored the log up to entry %i",
    [STEP_COMMITS] = "applies the log up to entry %i, as committed in term %t",
    [STEP_COPIES] = "sends %m to %p in the snapshot",
    [STEP_FORWARDS] = "forwards %m to %p (term %t)",
    [STEP_RELAYS] = "passes %m to %p for a consumer (term %t)",
    [STEP_HELD] = "tells %p that its consumer still holds %m",
    [STEP_MOVES] = "compacts its log: it writes %m again at the end",
    [STEP_FOLDS] = "compacts %q: it folds %m, as committed by all groups",
    [STEP_TRIMS] = "compacts its log: it trims the records before byte %i",
    [STEP_BEATS] = "sends a heartbeat to the coordinator %p of %q (generation %t)",
    [STEP_STABLE] = "tells %p that generation %t of %q is stable",
    [STEP_SENDS_COMMIT] = "asks the coordinator %p to commit offset %i of %q (generation %t)",
    [STEP_STORES_COMMIT] = "tells %p that it has stored offset %i of %q (generation %t)",
    [STEP_SERVES] = "sends %m to %p, as offset %i of term %t",
    [STEP_OWN] = "sends %f%m to %p|: %x",
    [STEP_CHANGES] = "changes %x",
    [STEP_CHANGES_OMITTED] = "goes on; the trace shows variables for only %i steps, so choose a time with --around",
};

static char *item_text(const struct world_shape *shape, const struct event *event, char item)
{
    if (item == 'p')
        return g_strdup(shape->actors[event->peer].name);
    if (item == 'q')
        return g_strdup(shape->scenario->queues[event->queue].name);
    if (item == 'f')
        return g_strdup(model_frame_name(shape->model, (uint8_t)event->details.position));
    if (item == 'x')
        return g_strdup(g_quark_to_string((GQuark)event->details.before));
    if (item == 's')
        return nodes_text(shape, event->details.position);
    if (item == 'e' || item == 'b')
        return position_text(item == 'e' ? event->details.position : event->details.before);
    bool is_content = event->value == STEP_SENDS || event->value == STEP_OWN;
    if (item == 'm' && event->message.sequence == 0)
        return g_strdup(is_content ? "" : "a message");
    if (item == 'm') {
        g_autofree char *name = message_name(shape, &event->message);
        return is_content ? g_strdup_printf(" (%s)", name) : g_steal_pointer(&name);
    }
    return g_strdup_printf("%" G_GUINT64_FORMAT, item == 't'   ? event->details.term
                                                 : item == 'i' ? event->details.position
                                                               : event->details.before);
}

void protocol_put(GString *text, const struct world_shape *shape, const struct event *event)
{
    for (const char *at = texts[event->value]; *at != '\0' && (*at != '|' || event->details.before != 0); at++) {
        if (*at == '%') {
            g_autofree char *item = item_text(shape, event, *++at);
            g_string_append(text, item);
        } else if (*at != '|') {
            g_string_append_c(text, *at);
        }
    }
}
