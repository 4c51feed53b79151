/* The role of this node in a replicated queue, and the changes that follow from a new role.
 *
 *   NONE       has no replica
 *   SEEKING    knows no living primary             -> BACKUP, CANDIDATE, ELECT (ignore), PRIMARY (first boot)
 *   BACKUP     follows a primary                   -> SEEKING, CANDIDATE, ELECT
 *   CANDIDATE  asks for votes                      -> SEEKING, BACKUP, ELECT
 *   ELECT      was elected. Its view is being recorded -> PRIMARY, SEEKING
 *   PRIMARY    makes operations and serves clients -> SEEKING */
#include "models/replication/passive_fall_back.h"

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

void role_serve(struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    enum lead_stage stage = replica->role == ROLE_ELECT ? LEAD_ELECTED : LEAD_NONE;
    if (replica->role == ROLE_PRIMARY)
        stage = replica->paused || replica->leaves ? LEAD_ACTIVE : LEAD_SERVING;
    bool led = stage != LEAD_NONE || replica_is_led(node, replica);
    leadership_set(node, queue, stage, led ? (uint16_t)(1 + replica->view.primary) : 0, replica->view.epoch);
    leadership_at(node, queue)->accepts = stage >= LEAD_ACTIVE;
    if (stage >= LEAD_ACTIVE)
        view_replicated(node, queue);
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
    replica_changed(node, queue);
}

/* Forgets the state that only a primary has. */
static void primary_end(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    mark_if(&node->marks, MARK_DEPOSED_BEFORE_SERVING, replica->role == ROLE_ELECT);
    mark_if(&node->marks, MARK_DEPOSED_WHILE_PROPOSING, replica->proposes);
    replica->paused = replica->leaves = replica->proposes = 0;
    replica->due_ns = 0;
    replica->released = 0;
    replica->committed = replica->recorded = replica->absent = 0;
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
    if (replica->falls_back)
        fall_back_review(step, queue);
    remotes_notify(node, queue, NOTICE_JOIN);
}
