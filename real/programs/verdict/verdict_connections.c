/* Tracks the faults, connections and subscriptions of the program under test. It finds out whether a fault has
 * touched the program, and which of its lost connections and consumers have returned. */
#include "models/contract/observed_clients.h"
#include "models/contract/observed_nodes.h"
#include "real/programs/verdict/verdict_state.h"
#include "sim/run/faults/kinds.h"
#include "sim/world/parts/silent_reset.h"
#include "sim/world/shape/shape_clocks.h"

#define RECENT_NS (2 * NS_PER_S) /* a queue that the program has used so recently is in use */
#define JITTER_NS (50 * NS_PER_MS)
#define REGULAR_LOGINS 3
#define CODE_CONNECTION_FORCED 320

struct subscription {
    uint16_t channel, consumer, queue;
    int64_t since_ns;
};

struct change { /* a connection or a consumer begins, or is lost */
    int64_t time_ns;
    uint16_t queue; /* of a consumer */
    bool lost;
    const struct session *session;
};

struct bar {
    int64_t time_ns;
    uint32_t node;
};

/* A node that is down cannot see an attempt to connect. So a program with a connection for each message counts as
 * touched if a fault interrupts the rhythm of its logins. */
struct node_seen {
    uint32_t faults, logins;
    int64_t login_ns, gap_ns; /* the last login, and the longest time between two */
    bool interrupted;
};

struct presence {
    GArray *connections, *consumers; /* struct change; after presence_match(), only the losses without a return */
    GArray *bars;
    GArray *resources; /* the subscriptions that have ended */
    int64_t now_ns;    /* of the last input */
    struct node_seen nodes[NODES_MAX];
    uint32_t process, heartbeat_s; /* of the next login */
    bool of_management;            /* ... which is not the program's */
    int64_t crashed_ns, lost_ns;   /* the last crash of a node, and the last end of a lost connection; 0: none */
};

void presence_begin(struct follow *follow)
{
    struct presence *presence = follow->presence = follow_new(follow, struct presence, 1);
    presence->connections = follow_array(follow, sizeof(struct change));
    presence->consumers = follow_array(follow, sizeof(struct change));
    presence->bars = follow_array(follow, sizeof(struct bar));
    presence->resources = follow_array(follow, sizeof(struct held_resource));
}

/* ---- subscriptions ---- */

#define ANY UINT32_MAX

struct selection {
    uint32_t channel, consumer, queue;
    bool only_one;
};

static void subscription_keep(const struct follow *follow, const struct session *session, const struct subscription *it,
                              int64_t until_ns, bool lost)
{
    const struct queue_seen *queue = &follow->queues[it->queue];
    struct held_resource resource = {.process = session->process,
                                     .is_subscription = true,
                                     .lost = lost,
                                     .from_ns = it->since_ns,
                                     .until_ns = queue->deleted && !lost ? MIN(until_ns, queue->deleted_ns) : until_ns};
    g_array_append_val(follow->presence->resources, resource);
}

/* Ends some subscriptions of a session. `lost_ns` is NS_NEVER if the client has ended them. */
static void subscriptions_end(struct program_verdict *verdict, struct session *session, struct selection which,
                              int64_t lost_ns)
{
    for (guint i = session->subscriptions != NULL ? session->subscriptions->len : 0; i-- > 0;) {
        struct subscription it = g_array_index(session->subscriptions, struct subscription, i);
        if ((which.channel != ANY && which.channel != it.channel) || (which.queue != ANY && which.queue != it.queue) ||
            (which.consumer != ANY && which.consumer != it.consumer))
            continue;
        g_array_remove_index_fast(session->subscriptions, i);
        const struct queue_seen *queue = &verdict->follow->queues[it.queue];
        bool obsolete = queue->deleted && queue->deleted_ns < lost_ns - JITTER_NS; /* the deletion has cancelled it */
        bool lost = lost_ns != NS_NEVER && !obsolete;
        subscription_keep(verdict->follow, session, &it, lost ? lost_ns : verdict->follow->presence->now_ns, lost);
        if (lost) {
            struct change loss = {.time_ns = lost_ns, .queue = it.queue, .lost = true, .session = session};
            g_array_append_val(verdict->follow->presence->consumers, loss);
            verdict->consumer.losses++;
        }
        if (which.only_one)
            return;
    }
}

static void subscription_add(const struct follow *follow, struct session *session, const struct frame *frame,
                             int64_t now_ns)
{
    if (session->subscriptions == NULL)
        session->subscriptions = follow_array(follow, sizeof(struct subscription));
    struct subscription subscription = {frame->channel, frame->consumer, frame->queue, now_ns};
    g_array_append_val(session->subscriptions, subscription);
}

/* ---- connections ---- */

static struct session *session_open(const struct follow *follow, uint32_t wire)
{
    struct session *session = follow->by_wire[wire];
    return session != NULL && session->ended_ns == NS_NEVER ? session : NULL;
}

static void session_lose(struct program_verdict *verdict, struct session *session, int64_t lost_ns)
{
    if (session->lost_ns != NS_NEVER)
        return;
    struct change loss = {.time_ns = lost_ns, .queue = UINT16_MAX, .lost = true, .session = session};
    g_array_append_val(verdict->follow->presence->connections, loss);
    session->lost_ns = lost_ns;
    verdict->connection.losses++;
    verdict->follow->touched = true;
    subscriptions_end(verdict, session, (struct selection){ANY, ANY, ANY, false}, lost_ns);
}

static void login_note(struct follow *follow, struct node_seen *node, int64_t now_ns)
{
    int64_t gap_ns = node->logins++ == 0 ? 0 : now_ns - node->login_ns;
    follow->touched |= node->faults > 0 || (node->interrupted && gap_ns > node->gap_ns + node->gap_ns / 2);
    node->interrupted = false;
    node->gap_ns = MAX(node->gap_ns, gap_ns);
    node->login_ns = now_ns;
}

static void session_begin(struct program_verdict *verdict, int64_t now_ns)
{
    struct follow *follow = verdict->follow;
    struct presence *presence = follow->presence;
    struct session *session = follow->session = follow->by_wire[follow->input.wire] = g_new(struct session, 1);
    *session = (struct session){.number = follow->sessions->len,
                                .process = presence->process,
                                .heartbeat_s = presence->heartbeat_s,
                                .node = follow->input.node,
                                .opened_ns = now_ns,
                                .heard_ns = now_ns,
                                .ended_ns = NS_NEVER,
                                .lost_ns = NS_NEVER,
                                .told_ns = NS_NEVER,
                                .silent_ns = NS_NEVER,
                                .troubled_ns = NS_NEVER};
    presence->process = presence->heartbeat_s = 0;
    g_ptr_array_add(follow->sessions, session);
    struct process unseen = {.first_ns = NS_NEVER, .received_ns = NS_NEVER, .refused_ns = -1};
    while (follow->processes->len <= session->process)
        g_array_append_val(follow->processes, unseen);
    process_of(follow, session)->first_ns = MIN(process_of(follow, session)->first_ns, now_ns);
    verdict->processes = follow->processes->len - 1;
    verdict->connections++;
    struct change login = {.time_ns = now_ns, .queue = UINT16_MAX, .session = session};
    g_array_append_val(presence->connections, login);
    login_note(follow, &presence->nodes[session->node], now_ns);
}

/* The time spent on a silent connection counts as an outage, so only program.max-delay makes a job late. */
static void silent_outage_extend(struct program_verdict *verdict, const struct session *session)
{
    for (guint i = 0; i < verdict->outages->len; i++) {
        struct seen_fault *outage = &g_array_index(verdict->outages, struct seen_fault, i);
        if ((outage->flags & AFFECTS_SILENT) != 0 && outage->began_ns >= session->opened_ns)
            outage->served_ns = session->ended_ns;
    }
}

/* The observation of a loss follows. A process that an error has ended drops its healthy connection. */
static void session_end(struct program_verdict *verdict, struct session *session, int64_t now_ns)
{
    const struct follow *follow = verdict->follow;
    uint32_t how = follow->input.value;
    session->ended_ns = now_ns;
    silent_outage_extend(verdict, session);
    session->orderly = how == WIRE_END_ORDERLY;
    session->noticed = session->killed || session->told_ns != NS_NEVER ||
                       (how != WIRE_END_OF_RUN && follow->end->time_ns - now_ns > MOMENT_NS);
    if (!verdict->injected || session->orderly || session->told_ns != NS_NEVER)
        return;
    if (how == WIRE_END_OF_RUN && session->silent_ns != NS_NEVER && follow->end->how != GUEST_DISMISSED) {
        session->may_go_on = true;
        session_lose(verdict, session, session->silent_ns);
    } else if (how == WIRE_END_ABRUPT && session->silent_ns == NS_NEVER && session->troubled_ns != NS_NEVER &&
               now_ns - session->troubled_ns <= MOMENT_NS && follow->end->time_ns - now_ns > MOMENT_NS) {
        session_lose(verdict, session, session->troubled_ns);
    }
}

/* ---- faults ---- */

static bool session_needs(const struct follow *follow, const struct session *session, uint32_t node)
{
    bool needs = session->node == node;
    for (guint i = 0; session->subscriptions != NULL && i < session->subscriptions->len; i++)
        needs |= follow->queues[g_array_index(session->subscriptions, struct subscription, i).queue].leader == node;
    return needs;
}

static void node_fault_begins(struct program_verdict *verdict, uint32_t number, int64_t now_ns)
{
    struct follow *follow = verdict->follow;
    struct node_seen *node = &follow->presence->nodes[number];
    struct bar bar = {now_ns, number};
    g_array_append_val(follow->presence->bars, bar);
    node->interrupted |= node->logins >= REGULAR_LOGINS && now_ns - node->login_ns <= 2 * node->gap_ns + JITTER_NS;
    for (uint32_t wire = 0; wire < GUEST_WIRES && !follow->touched; wire++)
        follow->touched = session_open(follow, wire) != NULL && session_needs(follow, follow->by_wire[wire], number);
    for (uint32_t queue = 0; queue < verdict->shape->scenario->queue_count && !follow->touched; queue++) {
        const struct queue_seen *seen = &follow->queues[queue];
        follow->touched = seen->leader == number && seen->used_ns != 0 && now_ns - seen->used_ns <= RECENT_NS;
    }
}

/* However a process ends its connections after such a fault, the restarted one must replace them. */
static void program_fault_inject(struct program_verdict *verdict, bool ends, uint32_t parts, int64_t now_ns)
{
    struct follow *follow = verdict->follow;
    follow->touched |= verdict->connections > 0;
    for (uint32_t wire = 0; wire < GUEST_WIRES && ends; wire++) {
        struct session *session = session_open(follow, wire);
        if (session == NULL || (parts & process_part(verdict, session->process)) == 0)
            continue;
        session->killed = true;
        session_lose(verdict, session, now_ns);
    }
}

static void outage_follow(struct program_verdict *verdict, const struct history_event *event,
                          const struct scenario_fault *fault)
{
    struct seen_fault outage = {event->time_ns,
                                .flags = (fault_effects(fault) & FAULT_CRASHES) != 0 ? AFFECTS_DEAD : 0};
    if (shape_is_node(verdict->shape, MAX(event->actor, (uint32_t)event->value)))
        outage.nodes = UINT64_C(1) << event->actor | UINT64_C(1) << event->value;
    if (outage.nodes == 0 || (fault_effects(fault) & FAULT_BLOCKS) != 0)
        outage.flags |= AFFECTS_PROGRAM | (fault->target.copy != 0 ? AFFECTS_COPY : 0);
    outage.flags |= fault->seen_by == SEEN_BY_BROKER_ONLY ? AFFECTS_SILENT : 0;
    outage_note(verdict, outage, event->kind == HISTORY_FAULT_BEGINS);
}

void presence_fault(struct program_verdict *verdict, const struct history_event *event)
{
    struct follow *follow = verdict->follow;
    const struct world_shape *shape = verdict->shape;
    const struct scenario_fault *fault = &shape->scenario->faults[event->fault];
    const struct fault_kind *kind = fault->kind->ways != NULL ? fault->kind->ways[fault->how] : fault->kind;
    bool begins = event->kind == HISTORY_FAULT_BEGINS;
    uint32_t step = kind->ends_with == NULL ? 0 : begins ? 1 : UINT32_MAX;
    verdict->injected |= begins;
    if (event->time_ns > follow->end->time_ns)
        return;
    bool disturbs = kind->clock != FAULT_CLOCK_RIGHT ? !shape_clock_fault_is_unnoticed(shape, fault)
                                                     : kind->effects != FAULT_DELAYS || fault->loss_ppm > 0;
    if (disturbs) {
        outage_follow(verdict, event, fault);
        follow->active += step;
        follow->disturbed_ns = event->time_ns;
        follow->injected_ns = begins ? event->time_ns : follow->injected_ns;
    }
    if (event->actor == shape->guest && event->value == shape->guest) {
        bool ends = kind == &fault_kill || kind == &fault_stop || kind == &fault_power_off;
        verdict->left_down = ends ? begins : verdict->left_down;
        if (begins)
            program_fault_inject(verdict, ends, scenario_parts(&shape->scenario->program, &fault->target),
                                 event->time_ns);
    }
    const uint32_t ends[] = {event->actor, event->value};
    for (uint32_t i = 0; i < (event->actor == event->value ? 1U : 2U); i++) {
        if (!shape_is_node(shape, ends[i]) || (!shape_is_node(shape, ends[1 - i]) && ends[1 - i] != shape->guest))
            continue;
        follow->presence->nodes[ends[i]].faults += step;
        if (begins)
            node_fault_begins(verdict, ends[i], event->time_ns);
    }
}

int64_t presence_barred_ns(const struct presence *presence, node_set nodes, int64_t from_ns)
{
    for (guint i = 0; i < presence->bars->len; i++) {
        const struct bar *bar = &g_array_index(presence->bars, struct bar, i);
        if (bar->time_ns >= from_ns && (nodes >> bar->node & 1) != 0)
            return bar->time_ns;
    }
    return NS_NEVER;
}

/* ---- inputs and observations ---- */

static void error_note(struct program_verdict *verdict, struct session *session, int64_t now_ns)
{
    uint16_t channel = verdict->follow->channel;
    struct process *process = process_of(verdict->follow, session);
    session->troubled_ns = now_ns;
    if (verdict->follow->input.frame.count != CODE_CONNECTION_FORCED) {
        process->refused_ns = now_ns;
        process->refusal = verdict->follow->input.frame.count;
    }
    verdict->follow->touched |= verdict->follow->active > 0;
    if (verdict->injected)
        subscriptions_end(verdict, session, (struct selection){channel == 0 ? ANY : channel, ANY, ANY, false}, now_ns);
}

void presence_input(struct program_verdict *verdict, int64_t now_ns)
{
    struct follow *follow = verdict->follow;
    const struct guest_input *input = &follow->input;
    const struct frame *frame = &input->frame;
    struct session *session = session_open(follow, input->wire);
    follow->presence->now_ns = now_ns;
    if (session != NULL && input->kind >= GUEST_PUBLISH && input->kind <= GUEST_CLOSE)
        session->heard_ns = now_ns;
    if (input->kind == GUEST_SIGN && input->value == SIGN_LOGIN) {
        follow->presence->process = (uint32_t)input->alike;
        follow->presence->heartbeat_s = frame->count;
        follow->presence->of_management = frame->tag != 0;
    } else if (session == NULL) {
        if (input->kind == GUEST_OPEN && follow->presence->of_management)
            follow->session = follow->by_wire[input->wire] = NULL;
        else if (input->kind == GUEST_OPEN)
            session_begin(verdict, now_ns);
    } else if (input->kind == GUEST_END) {
        session_end(verdict, session, now_ns);
    } else if (input->kind == GUEST_SILENCE) {
        session->silent_ns = input->value != 0 ? now_ns : NS_NEVER;
    } else if (input->kind == GUEST_BLOCK) {
        follow->touched |= input->value == GUEST_BLOCKED_BY_ALARM;
    } else if (input->kind == GUEST_CONSUME && !session->killed) {
        subscription_add(follow, session, frame, now_ns);
    } else if (input->kind == GUEST_PUBLISH) {
        session->publishes = true;
        verdict->senders |= process_part(verdict, session->process);
    } else if (input->kind == GUEST_SIGN && input->value == SIGN_ERROR) {
        error_note(verdict, session, now_ns);
    } else if ((input->kind == GUEST_CANCEL || input->kind == GUEST_CLOSE) && session->silent_ns == NS_NEVER &&
               session->told_ns == NS_NEVER) {
        uint32_t consumer = input->kind == GUEST_CANCEL ? frame->consumer : ANY;
        subscriptions_end(verdict, session, (struct selection){frame->channel, consumer, ANY, false}, NS_NEVER);
    }
}

/* The consumers of a queue that has died with its node are cancelled, also at other nodes. */
static void queue_deleted(struct program_verdict *verdict, uint16_t queue, int64_t now_ns)
{
    struct follow *follow = verdict->follow;
    const struct presence *presence = follow->presence;
    struct queue_seen *seen = &follow->queues[queue];
    bool crashed = presence->crashed_ns != 0 && now_ns - presence->crashed_ns <= JITTER_NS &&
                   presence->nodes[seen->leader].faults > 0;
    seen->deleted = true;
    seen->deleted_ns = now_ns;
    seen->doomed |= crashed || (presence->lost_ns != 0 && now_ns - presence->lost_ns <= JITTER_NS);
    for (uint32_t wire = 0; wire < GUEST_WIRES && crashed; wire++)
        if (session_open(follow, wire) != NULL)
            subscriptions_end(verdict, follow->by_wire[wire], (struct selection){ANY, ANY, queue, false}, now_ns);
}

static void queue_use(struct follow *follow, uint16_t queue, int64_t now_ns)
{
    if (queue == UINT16_MAX)
        return;
    follow->queues[queue].used_ns = MAX(now_ns, 1);
    follow->touched |= follow->presence->nodes[follow->queues[queue].leader].faults > 0;
}

static void session_observed(struct program_verdict *verdict, struct session *session,
                             const struct history_event *event)
{
    struct follow *follow = verdict->follow;
    const struct observation *seen = event->observation;
    bool of_consumer =
        (seen->kind == OBSERVE_OPENED || seen->kind == OBSERVE_LOST) && link_decode(seen).is_of_subscription;
    if (seen->kind == OBSERVE_LOST && !of_consumer) {
        session->may_go_on = false;
        follow->presence->lost_ns = event->time_ns;
        session_lose(verdict, session, link_decode(seen).broken_ns);
    } else if (seen->kind == OBSERVE_LOST && session->ended_ns == NS_NEVER) {
        session->troubled_ns = event->time_ns;
        follow->touched |= verdict->injected;
        subscriptions_end(verdict, session, (struct selection){follow->channel, ANY, seen->queue, true},
                          link_decode(seen).broken_ns);
    } else if (seen->kind == OBSERVE_OPENED && of_consumer && !session->killed) {
        struct change opening = {.time_ns = event->time_ns, .queue = seen->queue, .session = session};
        g_array_append_val(follow->presence->consumers, opening);
        process_of(follow, session)->subscribes = true;
        queue_use(follow, seen->queue, event->time_ns);
    } else if (seen->kind == OBSERVE_ATTEMPTED) {
        queue_use(follow, seen->queue, event->time_ns);
    } else if (seen->kind == OBSERVE_ANSWER && (seen->flags & FRAME_NEGATIVE) != 0) {
        session->troubled_ns = event->time_ns;
        follow->touched |= verdict->injected;
    } else if (seen->kind == OBSERVE_DELIVERED) {
        struct process *process = process_of(follow, session);
        verdict->workers |= process_part(verdict, session->process);
        process->received_ns = MIN(process->received_ns, event->time_ns);
        follow->queues[seen->queue].fed_ns = process->last_received_ns = event->time_ns;
    }
}

void presence_observed(struct program_verdict *verdict, const struct history_event *event)
{
    struct follow *follow = verdict->follow;
    const struct observation *seen = event->observation;
    if (seen->kind == OBSERVE_QUEUE) {
        struct observed_length length = length_decode(seen);
        follow->queues[seen->queue].waiting = length.ready + length.unacknowledged > 0;
        if (event->time_ns < follow->end->time_ns && seen->actor == follow->queues[seen->queue].leader)
            follow->queues[seen->queue].ready = length.ready > 0;
    } else if (seen->kind == OBSERVE_ROLE && role_decode(seen).role == ROLE_PRIMARY) {
        follow->queues[seen->queue].leader = seen->actor;
    } else if (seen->kind == OBSERVE_CRASHED && shape_is_node(verdict->shape, seen->actor)) {
        follow->presence->crashed_ns = event->time_ns;
    } else if (seen->kind == OBSERVE_RECOVERY_DONE && shape_is_node(verdict->shape, seen->actor)) {
        outage_node_serves(verdict, seen->actor, event->time_ns);
    } else if (seen->actor == verdict->shape->guest && seen->kind == OBSERVE_DELETED) {
        queue_deleted(verdict, seen->queue, event->time_ns);
    } else if (seen->actor == verdict->shape->guest && follow->session != NULL) {
        session_observed(verdict, follow->session, event);
    }
}

const GArray *presence_resources(struct program_verdict *verdict)
{
    const struct follow *follow = verdict->follow;
    for (guint i = 0; i < follow->sessions->len; i++) {
        const struct session *session = follow->sessions->pdata[i];
        struct held_resource resource = {.process = session->process,
                                         .lost = session->lost_ns != NS_NEVER,
                                         .publishes = session->publishes,
                                         .from_ns = session->opened_ns,
                                         .until_ns = MIN(MIN(session->lost_ns, session->silent_ns), session->ended_ns)};
        g_array_append_val(follow->presence->resources, resource);
        for (guint at = 0; session->subscriptions != NULL && at < session->subscriptions->len; at++)
            subscription_keep(follow, session, &g_array_index(session->subscriptions, struct subscription, at),
                              resource.until_ns, false);
    }
    return follow->presence->resources;
}

/* ---- returns ---- */

/* The consumer of a queue that did not last, such as an exclusive one, returns to any queue. A connection replaces one
 * of its own process first. */
static guint away_find(const struct follow *follow, const GArray *away, const struct change *opening)
{
    guint found = away->len;
    for (guint i = 0; i < away->len; i++) {
        const struct change *loss = &g_array_index(away, struct change, i);
        bool is_connection = loss->queue == UINT16_MAX;
        if (is_connection ? loss->session->process == opening->session->process : loss->queue == opening->queue)
            return i;
        found = is_connection || follow->queues[loss->queue].deleted ? MIN(found, i) : found;
    }
    return found;
}

static gint change_compare(gconstpointer one, gconstpointer other)
{
    const struct change *a = one, *b = other;
    return (a->time_ns > b->time_ns) - (a->time_ns < b->time_ns);
}

static void queue_doom(struct queue_seen *queue, const struct change *loss)
{
    queue->doomed = true;
    queue->lost_ns = MAX(loss->time_ns, 1);
}

/* A client can abandon a connection without closing it, and be back before the broker misses its heartbeats. Removes
 * such an opening from the `spares`, which have answered no loss, and returns its time. NS_NEVER: there is none. */
static int64_t early_return_take(const struct follow *follow, GArray *spares, const struct change *loss)
{
    for (guint i = 0; i < spares->len && !loss->session->killed; i++) {
        const struct change *spare = &g_array_index(spares, struct change, i);
        if (spare->queue != loss->queue || spare->session->process != loss->session->process ||
            spare->session->opened_ns <= loss->session->heard_ns ||
            MIN(spare->session->ended_ns, spare->session->lost_ns) <= loss->time_ns)
            continue;
        ((struct session *)follow->sessions->pdata[loss->session->number])->replaced_early = true;
        int64_t back_ns = spare->time_ns;
        g_array_remove_index(spares, i);
        return back_ns;
    }
    return NS_NEVER;
}

/* Each opening answers the oldest loss. A program can return before it closes a silent connection, and only then is
 * that known to be lost. So they are matched at the end. Returns the losses that are left. */
static GArray *absences_match(const struct program_verdict *verdict, GArray *changes, struct absence *absence)
{
    struct follow *follow = verdict->follow;
    GArray *away = follow_array(follow, sizeof(struct change));
    g_autoptr(GArray) spares = g_array_new(FALSE, FALSE, sizeof(struct change));
    int64_t injected_ns = verdict->outages->len > 0 ? outage_at(verdict, 0)->began_ns : NS_NEVER;
    g_array_sort(changes, change_compare);
    for (guint i = 0; i < changes->len; i++) {
        const struct change *change = &g_array_index(changes, struct change, i);
        guint index = change->lost ? away->len : away_find(follow, away, change);
        int64_t early_ns = change->lost ? early_return_take(follow, spares, change) : NS_NEVER;
        if (early_ns != NS_NEVER) {
            absence->returns++;
            absence->longest_ns = MAX(absence->longest_ns, early_ns - MAX(change->session->heard_ns, injected_ns));
        } else if (change->lost || (index == away->len && change->time_ns > injected_ns)) {
            g_array_append_vals(change->lost ? away : spares, change, 1);
        }
        if (change->lost || index == away->len)
            continue;
        const struct change *loss = &g_array_index(away, struct change, index);
        absence->returns++;
        absence->longest_ns = MAX(absence->longest_ns, change->time_ns - loss->time_ns);
        if (loss->queue != UINT16_MAX && loss->queue != change->queue) {
            queue_doom(&follow->queues[loss->queue], loss);
            follow->queues[loss->queue].resumed_ns = change->time_ns;
            follow->queues[loss->queue].successor = change->queue;
        }
        g_array_remove_index(away, index);
    }
    return away;
}

void presence_match(struct program_verdict *verdict)
{
    struct follow *follow = verdict->follow;
    struct presence *presence = follow->presence;
    presence->consumers = absences_match(verdict, presence->consumers, &verdict->consumer);
    presence->connections = absences_match(verdict, presence->connections, &verdict->connection);
    for (guint i = 0; i < presence->consumers->len; i++) {
        const struct change *loss = &g_array_index(presence->consumers, struct change, i);
        follow->queues[loss->queue].away = true;
        queue_doom(&follow->queues[loss->queue], loss);
    }
}

/* A program that ends in good order may have had no need to come back. A caller needs its queue for replies only with
 * its next call. */
static enum outcome_kind consumer_weight(const struct program_verdict *verdict, const struct change *loss)
{
    const struct follow *follow = verdict->follow;
    const struct queue_seen *queue = &follow->queues[loss->queue];
    bool overdue = patience_due_ns(verdict, loss->session, loss->time_ns) <= follow->end->time_ns;
    bool served_on = queue->fed_ns > loss->time_ns + patience_short_ns(verdict);
    bool work_left = queue->waiting || queue->abandoned || served_on;
    if ((loss->session->killed && verdict->left_down) || (queue->of_replies && !queue->abandoned))
        return OUTCOME_HELD;
    if (!program_content(follow))
        return overdue || program_finished(follow) ? OUTCOME_FAILED : OUTCOME_UNTESTED;
    if (overdue || follow->end->how == GUEST_DISMISSED)
        return work_left ? OUTCOME_FAILED : OUTCOME_HELD;
    bool was_busy = queue->fed_ns != 0 && loss->time_ns - queue->fed_ns <= RECENT_NS && !work_is_finished(verdict);
    if (!work_left && !was_busy)
        return OUTCOME_HELD;
    return patience_gave_up(follow, loss->session) ? OUTCOME_FAILED : OUTCOME_UNTESTED;
}

/* A publisher that has nothing to send may reconnect only with its next message. */
static enum outcome_kind connection_weight(const struct program_verdict *verdict, const struct change *loss, bool idle)
{
    const struct follow *follow = verdict->follow;
    if (program_content(follow) || verdict->connection.returns > 0 || (loss->session->killed && verdict->left_down))
        return OUTCOME_HELD;
    if (program_finished(follow))
        return OUTCOME_FAILED;
    for (guint i = 0; i < follow->sessions->len; i++) {
        const struct session *session = follow->sessions->pdata[i];
        if (session->lost_ns == NS_NEVER && session->ended_ns >= follow->end->time_ns)
            return OUTCOME_HELD; /* it has another connection, and the other findings judge its work */
    }
    if (idle)
        return work_is_finished(verdict) ? OUTCOME_HELD : OUTCOME_UNTESTED;
    bool overdue = patience_due_ns(verdict, loss->session, loss->time_ns) <= follow->end->time_ns;
    return overdue ? OUTCOME_FAILED : OUTCOME_UNTESTED;
}

void presence_end(struct program_verdict *verdict, bool publishers_idle)
{
    struct follow *follow = verdict->follow;
    const struct presence *presence = follow->presence;
    for (guint i = 0; i < presence->consumers->len; i++) {
        const struct change *loss = &g_array_index(presence->consumers, struct change, i);
        symptom_add(verdict, SYMPTOM_CONSUMER_AWAY,
                    instance_in(consumer_weight(verdict, loss), loss->time_ns, loss->queue, loss->session->process));
    }
    for (guint i = 0; i < presence->connections->len; i++) {
        const struct change *loss = &g_array_index(presence->connections, struct change, i);
        symptom_add(
            verdict, SYMPTOM_CONNECTION_AWAY,
            instance_of(connection_weight(verdict, loss, publishers_idle), loss->time_ns, 0, loss->session->process));
    }
    for (uint32_t node = 0; node < verdict->shape->node_count; node++)
        follow->touched |= presence->nodes[node].interrupted;
    for (enum symptom symptom = 0; symptom <= SYMPTOM_BROKER; symptom++)
        follow->touched |= verdict->symptoms[symptom].count > 0;
    if (verdict->injected && verdict->connections > 0 && !follow->touched)
        symptom_add(verdict, SYMPTOM_UNTOUCHED, (struct instance){.weight = OUTCOME_UNTESTED});
}
