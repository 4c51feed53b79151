/* Simulates the election of a consumer's leader in NATS JetStream, which delays deliveries after a fault. With
 * `election.consumers: separate`, the state of a queue's consumers has a Raft group of its own
 * (processClusterCreateConsumer in jetstream_cluster.go, 2.9.10 and 2.15.3). It has the same nodes and timeouts as the
 * queue, but its elections end at other times, and often with another leader.
 *
 * That leader sends the deliveries, from its own replica of the queue. An acknowledgement is a plain message to it, so
 * it is lost if there is none, or if it arrives after the next election.
 *
 * The group exchanges no frames. The simulator keeps its terms, votes and timers, and lets two members hear each other
 * whenever the connection between their nodes works. It looks at a group only from a fault until all follow again. */
#include "models/base/bits.h"
#include "sim/run/brokers/nats.h"
#include "sim/world/shape/client_setup.h"

#define LOOK_NS (20 * NS_PER_MS)

struct voter {
    int64_t timeout_ns; /* when it stands; 0: it leads, hears a leader, or is down */
    uint64_t term, voted_term;
    uint64_t log;        /* the term of its last entry in the upper half, and its number in the lower one */
    uint32_t generation; /* of its process */
    node_set unasked;    /* candidate: bit per node to which its request is on its way */
    node_set votes;      /* candidate: bit per node; 0: it is none */
};

struct consumer_group {                 /* by queue */
    const struct scenario_queue *queue; /* NULL: it has no such group */
    node_set replicas;                  /* bit per node */
    node_set leaders;                   /* bit per node. A leader that hears no other node stays one */
    bool awake;
    struct voter voters[NODES_MAX];
};

/* The lowest of `nodes` that is at least `from`, or NODES_MAX. */
static uint32_t node_next(node_set nodes, uint32_t from)
{
    nodes &= ~nodes_below(from);
    return nodes == 0 ? NODES_MAX : nodes_first(nodes);
}

/* The set may change meanwhile. */
#define FOR_NODES(node, set)                                                                                           \
    for (uint32_t node = node_next(set, 0); (node) < NODES_MAX; (node) = node_next(set, (node) + 1))

static bool has_group(const struct scenario_queue *queue)
{
    return queue->consumers_elect && bits_count(queue->replicas) >= 2;
}

static uint64_t consumer_election_bytes(const struct world_shape *shape)
{
    return any_queue(shape, has_group) ? queues_room(shape) * sizeof(struct consumer_group) : 0;
}

static void consumer_election_begin(struct simulator *sim)
{
    for (uint32_t number = 0; number < sim->scenario->queue_count; number++) {
        const struct scenario_queue *queue = &sim->scenario->queues[number];
        if (!has_group(queue))
            continue;
        sim->consumer_election[number].queue = queue;
        sim->consumer_election[number].replicas = queue->replicas;
        sim->consumer_election[number].leaders = node_bit(queue->first);
    }
}

/* ---- elections ---- */

static bool is_majority(const struct consumer_group *group, node_set nodes)
{
    return 2 * bits_count(nodes & group->replicas) > bits_count(group->replicas);
}

static void timer_start(struct simulator *sim, struct consumer_group *group, uint32_t node, const struct variate *wait)
{
    if (wait == NULL)
        wait = &group->queue->on_disconnect;
    group->voters[node].timeout_ns = ns_later(sim->now_ns, 1 + host_slot_value(sim, node, DRAW_TIMER, wait));
}

static void term_enter(struct consumer_group *group, uint32_t node, uint64_t term)
{
    group->leaders &= ~node_bit(node);
    group->voters[node].term = term;
    group->voters[node].votes = group->voters[node].unasked = 0;
}

static void lead(struct consumer_group *group, uint32_t node)
{
    struct voter *voter = &group->voters[node];
    voter->timeout_ns = 0;
    voter->votes = voter->unasked = 0;
    voter->log = voter->term << 32;
    group->leaders |= node_bit(node);
}

static bool pre_vote_wins(const struct simulator *sim, const struct consumer_group *group, uint32_t node)
{
    node_set votes = 0;
    FOR_NODES(peer, group->replicas) {
        const struct voter *voter = &group->voters[peer];
        if (voter->timeout_ns != 0 && voter->log <= group->voters[node].log && network_joins(sim, node, peer))
            votes |= node_bit(peer);
    }
    return is_majority(group, votes);
}

static void stand(struct simulator *sim, struct consumer_group *group, uint32_t node)
{
    struct voter *voter = &group->voters[node];
    timer_start(sim, group, node, NULL);
    if (group->queue->pre_vote && !pre_vote_wins(sim, group, node))
        return;
    voter->voted_term = ++voter->term;
    voter->votes = node_bit(node);
    node_set peers = group->replicas & ~node_bit(node);
    FOR_NODES(peer, peers)
        voter->unasked |= (node_set)(network_connection(sim, node, peer) != SHAPE_NO_CONNECTION) << peer;
}

static void vote(struct simulator *sim, struct consumer_group *group, uint32_t node, uint32_t for_node)
{
    struct voter *voter = &group->voters[node], *candidate = &group->voters[for_node];
    if (voter->term > candidate->term) {
        term_enter(group, for_node, voter->term);
        return;
    }
    if (voter->term < candidate->term)
        term_enter(group, node, candidate->term);
    if (voter->voted_term == voter->term || (group->leaders >> node & 1) != 0)
        return;
    if (candidate->log >= voter->log) {
        voter->voted_term = voter->term;
        candidate->votes |= node_bit(node);
        timer_start(sim, group, node, NULL);
    } else if (variate_at(&group->queue->on_refusal, UINT64_MAX) > 0) {
        timer_start(sim, group, node, &group->queue->on_refusal);
    }
}

static void candidate_ask(struct simulator *sim, struct consumer_group *group, uint32_t node)
{
    struct voter *candidate = &group->voters[node];
    FOR_NODES(peer, candidate->unasked) {
        if (candidate->votes == 0 || !network_joins(sim, node, peer))
            continue;
        candidate->unasked &= ~node_bit(peer);
        vote(sim, group, peer, node);
    }
    if (is_majority(group, candidate->votes))
        lead(group, node);
}

/* Returns the nodes that follow it. A higher term of any one deposes it. */
static node_set leader_append(const struct simulator *sim, struct consumer_group *group, uint32_t node)
{
    node_set followers = 0;
    node_set peers = group->replicas & ~node_bit(node);
    FOR_NODES(peer, peers) {
        if ((group->leaders >> node & 1) == 0 || !network_joins(sim, node, peer))
            continue;
        if (group->voters[peer].term > group->voters[node].term) {
            term_enter(group, node, group->voters[peer].term);
            return 0;
        }
        term_enter(group, peer, group->voters[node].term);
        group->voters[peer].log = group->voters[node].log;
        group->voters[peer].timeout_ns = 0;
        followers |= node_bit(peer);
    }
    return followers;
}

/* Returns the replicas that are up. */
static node_set crashes_note(const struct simulator *sim, struct consumer_group *group)
{
    node_set up = 0;
    FOR_NODES(node, group->replicas) {
        struct voter *voter = &group->voters[node];
        up |= (node_set)world_actor_up(sim->world, node) << node;
        if (voter->generation == sim->host_slots[node].generation && (up >> node & 1) != 0)
            continue;
        voter->generation = sim->host_slots[node].generation;
        voter->timeout_ns = 0;
        term_enter(group, node, voter->term);
        FOR_NODES(peer, group->replicas)
            group->voters[peer].unasked &= ~node_bit(node);
    }
    return up;
}

/* Timers come first, so a follower that continues after a long pause stands before it reads its connections. Returns
 * whether all that are up follow one leader. */
static bool group_advance(struct simulator *sim, struct consumer_group *group)
{
    node_set up = crashes_note(sim, group), following = 0;
    FOR_NODES(node, up) {
        const struct voter *voter = &group->voters[node];
        if (voter->timeout_ns != 0 && voter->timeout_ns <= sim->now_ns && sim->host_slots[node].pauses == 0)
            stand(sim, group, node);
        candidate_ask(sim, group, node);
    }
    FOR_NODES(node, group->leaders)
        following |= leader_append(sim, group, node);
    node_set alone = up & ~(following | group->leaders);
    FOR_NODES(node, alone)
        if (group->voters[node].timeout_ns == 0)
            timer_start(sim, group, node, NULL);
    return bits_count(group->leaders) == 1 && (following | group->leaders) == up;
}

static void look_again(struct simulator *sim, uint32_t queue, int64_t time_ns)
{
    sim->consumer_election[queue].awake = true;
    event_queue_push(&sim->queue, time_ns, &(struct due){.kind = DUE_CONSUMER_GROUP, .argument = queue});
}

static void consumer_election_wake(struct simulator *sim)
{
    for (uint32_t queue = 0; queue < sim->scenario->queue_count; queue++)
        if (sim->consumer_election[queue].queue != NULL && !sim->consumer_election[queue].awake)
            look_again(sim, queue, sim->now_ns);
}

static bool nodes_are_whole(const struct simulator *sim, uint32_t leader)
{
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        if (sim->host_slots[node].stop != 0 || (world_actor_up(sim->world, node) && !network_joins(sim, leader, node)))
            return false;
    return true;
}

static void consumer_election_due(struct simulator *sim, const struct due *due)
{
    struct consumer_group *group = &sim->consumer_election[due->argument];
    group->awake = false;
    if (group_advance(sim, group) && nodes_are_whole(sim, nodes_first(group->leaders)))
        return;
    int64_t next_ns = ns_later(sim->now_ns, LOOK_NS);
    FOR_NODES(node, group->replicas)
        if (group->voters[node].timeout_ns > sim->now_ns && group->voters[node].timeout_ns < next_ns)
            next_ns = group->voters[node].timeout_ns;
    look_again(sim, due->argument, next_ns);
}

/* The successor is the first of a random order (StepDown in raft.go). */
static void consumer_election_hand_over(struct simulator *sim, uint32_t actor, const struct action *action,
                                        const struct world_effects *effects)
{
    (void)effects;
    for (uint32_t queue = 0; action->kind == ACTION_HAND_OVER && queue < sim->scenario->queue_count; queue++) {
        struct consumer_group *group = &sim->consumer_election[queue];
        if (!shape_is_node(sim->shape, actor) || (group->leaders >> actor & 1) == 0)
            continue;
        node_set followers = leader_append(sim, group, actor);
        if (followers == 0)
            continue;
        uint32_t successor = node_pick(followers, host_slot_draw(sim, actor, DRAW_TIMER));
        FOR_NODES(node, group->replicas)
            timer_start(sim, group, node, NULL);
        stand(sim, group, successor);
        group_advance(sim, group);
    }
}

/* ---- deliveries and acknowledgements ---- */

/* NULL: the queue has no group, or all of its nodes hear its leader. */
static struct consumer_group *group_disturbed(const struct simulator *sim, uint32_t queue)
{
    return sim->consumer_election != NULL && sim->consumer_election[queue].awake ? &sim->consumer_election[queue]
                                                                                 : NULL;
}

static void entry_append(const struct simulator *sim, struct consumer_group *group, uint32_t leader)
{
    group->voters[leader].log++;
    leader_append(sim, group, leader);
}

/* The oracle knows nothing of this group, so a wait for it counts as a fault. */
bool consumer_election_serves(struct simulator *sim, uint32_t queue, uint32_t node)
{
    struct consumer_group *group = group_disturbed(sim, queue);
    if (group == NULL)
        return true;
    uint32_t primary = world_primary(sim->world, (uint16_t)queue);
    FOR_NODES(leader, group->leaders) {
        if (network_joins(sim, leader, primary == UINT32_MAX ? leader : primary) &&
            network_joins(sim, leader, node == NODES_MAX ? leader : node)) {
            entry_append(sim, group, leader);
            return true;
        }
    }
    sim->disturbed = true;
    return false;
}

/* The end of the faults that hit a node or its links now. */
static int64_t faults_end_ns(const struct simulator *sim, uint32_t node)
{
    int64_t end_ns = sim->now_ns;
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        if ((target->actor == node || target->other == node) && target->ends_ns > end_ns)
            end_ns = target->ends_ns;
    }
    return end_ns;
}

/* Whether a majority has lost this leader, and stands before it returns. */
static bool leader_is_doomed(const struct simulator *sim, const struct consumer_group *group, uint32_t leader)
{
    node_set waiting = 0;
    int64_t first_ns = NS_NEVER;
    FOR_NODES(node, group->replicas) {
        const struct voter *voter = &group->voters[node];
        if (voter->term > group->voters[leader].term && (group->leaders >> node & 1) != 0)
            return true;
        if (voter->timeout_ns == 0 || sim->host_slots[node].pauses > 0)
            continue;
        waiting |= node_bit(node);
        first_ns = voter->timeout_ns < first_ns ? voter->timeout_ns : first_ns;
    }
    return is_majority(group, waiting) && first_ns < faults_end_ns(sim, leader);
}

/* TCP keeps an acknowledgement for a leader that is only silent. Whether it will count follows from the times that are
 * drawn already. */
static bool ack_is_lost(struct simulator *sim, uint32_t actor)
{
    const struct shape_actor *it = &sim->shape->actors[actor];
    if (it->is_node || it->kind != CLIENT_CONSUMER || actor == sim->shape->guest)
        return false;
    const struct scenario_consumer *consumer = &sim->scenario->consumers[it->group];
    struct consumer_group *group = group_disturbed(sim, consumer->queue);
    if (group == NULL || !sim->shape->client[actor - sim->shape->node_count].withholds ||
        !consumer_may_lose_acks(sim->scenario, consumer))
        return false;
    FOR_NODES(leader, group->leaders) {
        if (world_actor_up(sim->world, leader) && !leader_is_doomed(sim, group, leader)) {
            if (network_joins(sim, leader, leader))
                entry_append(sim, group, leader);
            return false;
        }
    }
    return true;
}

static bool consumer_election_permits(struct simulator *sim, const struct due *due, struct action *action)
{
    if (action->kind == ACTION_TIMER && action->argument == TIMER_SERVICE && ack_is_lost(sim, due->actor))
        action->value |= SERVICE_LOSES_ACK;
    return true;
}

const struct behaviour behaviour_consumer_election = {
    .bytes = consumer_election_bytes,
    .begin = consumer_election_begin,
    .due = consumer_election_due,
    .on.stepped = consumer_election_hand_over,
    .on.disturbed = consumer_election_wake,
    .on.permits = consumer_election_permits,
};
