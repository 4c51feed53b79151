/* The role of this node in a replicated queue, and the changes that follow from a new role.
 *
 *   NONE       has no replica
 *   SEEKING    knows no living primary             -> BACKUP, CANDIDATE, ELECT (ignore), PRIMARY (first boot)
 *   BACKUP     follows a primary                   -> SEEKING, CANDIDATE, ELECT
 *   CANDIDATE  asks for votes                      -> SEEKING, BACKUP, ELECT
 *   ELECT      was elected. Its view is being recorded, and its messages become ready  -> PRIMARY, SEEKING
 *   PRIMARY    makes operations and serves clients -> SEEKING
 *
 * Some changes take several steps. An elected node makes all messages ready, except those that its clients have. A node
 * that is no primary any more closes the connections of its clients, and takes all ready messages out of the queue.
 * Until that is done, it neither follows nor can be elected. */
#include "models/broker/broker_core.h"

bool role_leads(const struct replica *replica)
{
    return replica->role == ROLE_PRIMARY || replica->role == ROLE_ELECT;
}

static bool role_may_follow(enum broker_role from, enum broker_role to)
{
    switch (from) {
    case ROLE_NONE:
        return to == ROLE_NONE || to == ROLE_SEEKING;
    case ROLE_SEEKING:
        return to != ROLE_NONE && to != ROLE_ALONE;
    case ROLE_BACKUP:
        return to == ROLE_SEEKING || to == ROLE_CANDIDATE || to == ROLE_ELECT;
    case ROLE_CANDIDATE:
        return to == ROLE_SEEKING || to == ROLE_BACKUP || to == ROLE_ELECT;
    case ROLE_ELECT:
        return to == ROLE_PRIMARY || to == ROLE_SEEKING;
    case ROLE_PRIMARY:
        return to == ROLE_SEEKING;
    case ROLE_ALONE:
        break;
    }
    return false;
}

void role_observe(struct step *step, uint16_t queue)
{
    const struct replica *replica = replica_at(step->node, queue);
    step_output(step, OUTPUT_OBSERVE)->u.observation = (struct observation){
        .kind = OBSERVE_ROLE,
        .queue = queue,
        .tag = replica->promised,
        .position = replica->role == ROLE_PRIMARY ? replica->committed : replica->view.in_sync,
        .value = replica->paused && replica->role == ROLE_PRIMARY ? ROLE_SEEKING : replica->role,
    };
}

void role_propose(struct step *step, uint16_t queue)
{
    const struct replica *replica = replica_at(step->node, queue);
    step_output(step, OUTPUT_OBSERVE)->u.observation = (struct observation){
        .kind = OBSERVE_PROPOSED, .queue = queue, .tag = replica->promised, .position = replica->view.in_sync};
}

void clients_review(struct node *node)
{
    node->evicting = 1;
    node->evicted = 0;
}

void role_serve(struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    struct queue *served = queue_at(node, queue);
    bool leads = replica->role == ROLE_PRIMARY, serves = leads && !replica->paused && !replica->leaves;
    if (served->serves && !serves)
        forward_skipped(node, queue);
    if (served->leads > leads || served->serves > serves || (served->serves < serves && node->forwards))
        clients_review(node);
    served->leads = leads;
    served->serves = serves;
    work_add(node, WORK_CONFIRM, queue); /* publishes that other nodes did not accept */
    queue_review_delivery(node, queue);
}

void role_take(struct step *step, uint16_t queue, enum broker_role role)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    CHECK(role_may_follow((enum broker_role)replica->role, role));
    replica->role = (uint8_t)role;
    if (role == ROLE_PRIMARY)
        replica->paused = 0;
    role_serve(node, queue);
    if (role == ROLE_PRIMARY)
        step_touch(step, queue);
    role_observe(step, queue);
    work_add(node, WORK_ROLE, queue);
    replica_changed(node, queue);
}

/* Forgets the state that only a primary has. */
static void primary_end(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    queue_at(node, queue)->next_place = 1;
    mark_if(&node->marks, MARK_DEPOSED_BEFORE_SERVING, replica->role == ROLE_ELECT);
    mark_if(&node->marks, MARK_DEPOSED_WHILE_PROPOSING, replica->proposes);
    replica->withdraws = 1;
    replica->paused = replica->leaves = replica->proposes = replica->prepared = 0;
    replica->due_ns = 0;
    replica->released = replica->replicated = replica->confirmed = replica->sweep = 0;
    replica->begun = replica->written = replica->writing = 0;
    replica->committed = replica->recorded = replica->absent = 0;
    queue_at(node, queue)->awaited = 0;
    relays_lost(node, queue);
}

void role_step_down(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (role_leads(replica))
        primary_end(node, queue);
    replica->granted = replica->with_data = replica->as_complete = 0;
    for (uint16_t peer = 0; peer < node->nodes; peer++) {
        struct remote *remote = remote_at(node, queue, peer);
        uint8_t notices = remote->notices & (uint8_t) ~(NOTICE_ASK | NOTICE_RECORD);
        *remote = (struct remote){.notices = notices, .flags = remote->flags & (REMOTE_MET | REMOTE_LED)};
    }
    if (replica->candidacy == CANDIDACY_NONE)
        replica->candidacy = CANDIDACY_IN_TURN;
    role_take(step, queue, ROLE_SEEKING);
    remotes_notify(node, queue, NOTICE_JOIN);
}

/* ---- clients of queues that this node does not serve any more ---- */

static bool client_is_evicted(const struct node *node, uint16_t slot)
{
    bool relayed = connection_is_relayed(connection_at(node, slot));
    for (struct channel_ref at = connection_at(node, slot)->channels; at.at != 0; at = channel_at(node, at)->next) {
        const struct channel *channel = channel_at(node, at);
        if (channel->published != 0 && !queue_at(node, channel->published - 1u)->serves)
            return true;
        for (struct consumer_ref of = channel->consumers; of.at != 0 && !relayed; of = consumer_at(node, of)->next)
            if (!queue_at(node, consumer_at(node, of)->queue)->serves)
                return true;
    }
    return false;
}

static void role_evict(struct step *step)
{
    struct node *node = step->node;
    while (node->evicted < node->peer_slots) {
        bool evicted = client_is_evicted(node, node->evicted);
        if (!evicted && !relay_is_due(node, node->evicted)) {
            node->evicted++;
            continue;
        }
        if (!step_afford(step, 2))
            return;
        if (evicted)
            connection_close(step, node->evicted);
        else
            relay_work(step, node->evicted);
    }
    for (; node->forwards && node->evicted < node->connections; node->evicted++)
        if (!relays_evict(step, node->evicted))
            return;
    node->evicting = 0;
    node->evicted = 0;
}

/* ---- messages: between the queue and the map of the replica ---- */

/* False: this step can do no more. */
static bool role_withdraw(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    while (queue_ready(queue_at(node, queue)) > 0) {
        if (!step_afford(step, 0))
            return false;
        queue_gather(node, queue);
    }
    if (node->evicting)
        return false;
    replica_at(node, queue)->withdraws = 0;
    replica_changed(node, queue);
    return true;
}

/* The voters learn of the election first. A long queue takes so many steps that they would stand themselves. */
static bool role_prepare(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    uint64_t place;
    struct entry_ref ref;
    while (omap_ceiling(&node->arena, &replica->index, replica->sweep, &place, &ref.at)) {
        if (peers_await_view(node, queue) || !step_afford(step, 0))
            return false;
        replica->sweep = place + 1;
        if (entry_at(node, ref)->state == ENTRY_FOLLOWED)
            queue_restore(step, ref);
    }
    replica->sweep = 0;
    replica->prepared = 1;
    replica_changed(node, queue);
    return true;
}

bool role_works(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    return replica->withdraws || (replica->role == ROLE_ELECT && !replica->prepared);
}

/* The next queue whose messages must be moved; BITSET_NONE: there is none. */
static uint32_t role_next(struct node *node)
{
    uint32_t queue;
    while ((queue = work_next(node, WORK_ROLE, 0)) != BITSET_NONE && !role_works(node, (uint16_t)queue))
        work_done(node, WORK_ROLE, queue);
    return queue;
}

bool role_is_busy(struct node *node)
{
    return node->evicting || work_exists(node, WORK_REPORT) || role_next(node) != BITSET_NONE;
}

void role_work(struct step *step)
{
    struct node *node = step->node;
    bool more = relay_report_answers(step);
    if (node->evicting && more)
        role_evict(step);
    if (!node->evicting)
        relay_report_ends(step);
    for (uint32_t queue; more && (queue = role_next(node)) != BITSET_NONE;)
        more = replica_at(node, queue)->withdraws ? role_withdraw(step, (uint16_t)queue)
                                                  : role_prepare(step, (uint16_t)queue);
}
