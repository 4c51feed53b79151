#include "sim/run/election_timers.h"

static const uint16_t election_timers[] = {BROKER_TIMER_ELECTION, BROKER_TIMER_SUSPICION};
#define ELECTION_TIMERS (sizeof election_timers / sizeof *election_timers)

void election_timers_init(struct simulator *sim)
{
    for (uint32_t queue = 0; queue < sim->scenario->queue_count; queue++)
        sim->times_refusals |= variate_at(&sim->scenario->queues[queue].on_refusal, UINT64_MAX) > 0;
}

const struct variate *election_refusal(const struct simulator *sim, const struct action *action)
{
    if (action->kind != ACTION_DELIVER || !shape_joins_nodes(sim->shape, action->connection))
        return NULL;
    const struct frame *request = world_next_frame(sim->world, action->connection, action->end);
    if (request->kind != FRAME_RAFT_VOTE || request->queue >= sim->scenario->queue_count)
        return NULL;
    const struct variate *wait = &sim->scenario->queues[request->queue].on_refusal;
    struct queue_view voter =
        world_queue(sim->world, shape_actor_at(sim->shape, action->connection, action->end), request->queue);
    bool refuses = (uint32_t)request->term >= voter.epoch && request->tag < voter.stored;
    return refuses && variate_at(wait, UINT64_MAX) > 0 ? wait : NULL;
}

void election_refused(struct simulator *sim, uint32_t node, const struct variate *wait)
{
    for (size_t i = 0; i < ELECTION_TIMERS; i++)
        if (sim->host_slots[node].timer[election_timers[i]] != 0)
            pending_timer_again(sim, node, election_timers[i], host_slot_value(sim, node, DRAW_TIMER, wait));
}

static bool apply_if_enabled(struct simulator *sim, struct action action)
{
    if (sim->status != SIMULATOR_RUNNING || !world_is_enabled(sim->world, &action))
        return false;
    simulator_apply(sim, &action);
    return true;
}

/* The core has an election timer only while it suspects its leader, so it does that for this moment. */
static void follower_stand(struct simulator *sim, uint32_t node, uint32_t leader)
{
    uint32_t connection = network_connection(sim, node, leader);
    if (connection == SHAPE_NO_CONNECTION)
        return;
    struct action verdict = {
        .kind = ACTION_SUSPECT, .connection = connection, .end = (uint8_t)shape_end_of(sim->shape, connection, node)};
    if (!apply_if_enabled(sim, verdict))
        return;
    for (size_t i = 0; i < ELECTION_TIMERS; i++) {
        event_handle *due = &sim->host_slots[node].timer[election_timers[i]];
        event_queue_cancel(&sim->queue, *due);
        *due = 0;
        apply_if_enabled(
            sim, (struct action){.kind = ACTION_TIMER, .actor = (uint16_t)node, .argument = election_timers[i]});
    }
    verdict.kind = ACTION_TRUST;
    apply_if_enabled(sim, verdict);
}

/* The queues of a node share their timer, so each leader has one draw. */
void election_after_pause(struct simulator *sim, uint32_t node)
{
    uint32_t drawn = 0;
    for (uint16_t number = 0; number < sim->scenario->queue_count && sim->status == SIMULATOR_RUNNING; number++) {
        const struct scenario_queue *queue = &sim->scenario->queues[number];
        if (!queue->quorum || queue->pre_vote || variate_at(&queue->timeout, 0) == 0 ||
            world_queue(sim->world, node, number).role != ROLE_BACKUP)
            continue;
        uint32_t leader = world_primary(sim->world, number);
        if (leader == UINT32_MAX || (drawn >> leader & 1) != 0)
            continue;
        drawn |= 1U << leader;
        if (host_slot_value(sim, node, DRAW_TIMER, &queue->timeout) <= sim->now_ns - sim->host_slots[node].paused_ns)
            follower_stand(sim, node, leader);
    }
}
