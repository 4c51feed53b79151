/* stop: a graceful shutdown. A node first hands over its leadership, so that another one serves its queues within
 * milliseconds. Then it completes its fsyncs, so that it still confirms what it has written, and closes its
 * connections; frames that it has sent arrive. A consumer of a log finishes its message, commits, and leaves its
 * group. A producer takes no new messages, and waits for its confirms. After 10 s they stop in any case. If a behaviour
 * has the hook `leave_ns`, a node asks it instead. */
#include "models/base/units.h"
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/sites.h"
#include "sim/scenario/keys/keys.h"

#define STOP_POLL_NS NS_PER_MS
#define STOP_PATIENCE_NS (10 * NS_PER_S)

static const struct key stop_keys[] = {
    {IN_FAULT, "stop", KEY_OWN,
     .line = "graceful shutdown, as in a deploy: hands over leadership, completes fsyncs, then closes its connections; "
             "after 10 s it is killed"},
    {IN_FAULT, "grace", KEY_DURATION, FAULT_FIELD(grace_ns), .max = 3600 * NS_PER_S, .fallback = "10s",
     .line = "the program of 'crashq serve': time from SIGTERM to SIGKILL, or 'manager' for each role's default",
     .not_drawn = "it needs a real program"},
    {IN_FAULT, "overlap", KEY_DURATION, FAULT_FIELD(gap_ns), .min = NS_PER_MS, .max = 3600 * NS_PER_S,
     .line =
         "a role of a real program, instead of 'restart': a rollout starts its replacement this long before SIGTERM",
     .not_drawn = "it needs a real program"},
    {.name = NULL},
};

bool stop_apply(struct simulator *sim, uint32_t node, enum action_kind kind)
{
    return simulator_try(sim, (struct action){.kind = (uint8_t)kind, .actor = (uint16_t)node});
}

/* Whether the node is still needed: it hands over a queue, or has a vote about the next leader. */
static bool stop_must_wait(const struct simulator *sim, uint32_t node)
{
    if (!shape_is_node(sim->shape, node))
        return world_client_stays(sim->world, node);
    for (uint32_t queue = 0; queue < scenario_queue_total(sim->scenario); queue++) {
        const struct scenario_queue *scenario = &sim->scenario->queues[queue];
        if (scenario->replication != REPLICATION_PASSIVE || (queue_all_replicas(scenario) >> node & 1) == 0 ||
            sim->shape->queue[queue].undeclared)
            continue;
        uint32_t leader = world_primary(sim->world, (uint16_t)queue);
        if (leader == UINT32_MAX || (leader == node && world_queue(sim->world, node, (uint16_t)queue).leaves))
            return true;
    }
    return false;
}

void stop_complete_work(struct simulator *sim, uint32_t actor)
{
    bool more = shape_is_node(sim->shape, actor);
    while (more)
        more = stop_apply(sim, actor, ACTION_CONTINUE) ||
               (sim->host_slots[actor].disk_error == 0 && stop_apply(sim, actor, ACTION_SYNCED));
}

static bool stop_needs_leave(const struct simulator *sim, uint32_t actor)
{
    return sim->hooks->leave_ns != NULL && shape_is_node(sim->shape, actor);
}

static void stop_now(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    stop_complete_work(sim, actor);
    struct host_slot *host = &sim->host_slots[actor];
    bool restarts = host->restarts;
    bool forced = host->stops_by_ns != 0 && sim->now_ns >= host->stops_by_ns && !host->granted;
    sim->totals.forced_stops += forced;
    if (forced && stop_needs_leave(sim, actor) && sim->status == SIMULATOR_RUNNING)
        FOR_HOOKS(sim, stop_forced)
            on->stop_forced(sim, fault, actor);
    host->stopped = host->stops_by_ns != 0 && host->pauses == 0;
    if (sim->status == SIMULATOR_RUNNING)
        fault_crash(sim, fault, actor, false);
    if (sim->status == SIMULATOR_RUNNING && restarts)
        fault_restart(sim, fault, actor);
}

/* The next two return when the actor may be ready to stop. */
static int64_t stop_hand_over(struct simulator *sim, uint32_t actor)
{
    struct host_slot *host = &sim->host_slots[actor];
    if (host->stops_by_ns == 0 && host->pauses == 0 && stop_apply(sim, actor, ACTION_HAND_OVER))
        host->stops_by_ns = ns_later(sim->now_ns, STOP_PATIENCE_NS);
    return sim->now_ns + (sim->now_ns < host->stops_by_ns && stop_must_wait(sim, actor) ? STOP_POLL_NS : 0);
}

static int64_t stop_ask_leave(struct simulator *sim, uint32_t node)
{
    struct host_slot *host = &sim->host_slots[node];
    if (host->stops_by_ns == 0)
        host->stops_by_ns = ns_later(sim->now_ns, STOP_PATIENCE_NS);
    if (host->granted || sim->now_ns >= host->stops_by_ns)
        return sim->now_ns;
    int64_t lives_ns = host->pauses > 0 ? NS_NEVER : sim->hooks->leave_ns(sim, node);
    if (lives_ns == NS_NEVER)
        return sim->now_ns + STOP_POLL_NS;
    stop_apply(sim, node, ACTION_HAND_OVER);
    host->granted = true;
    return ns_later(sim->now_ns, lives_ns);
}

/* Called again until the node can stop. A paused node does nothing before it stops, but one that must ask is woken, as
 * in `crashq live`. False: another fault is stopping the node already. */
static bool stop_begin(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    if (sim->host_slots[actor].stop != 0)
        return false;
    int64_t due_ns = stop_needs_leave(sim, actor) ? stop_ask_leave(sim, actor) : stop_hand_over(sim, actor);
    struct due again = {.kind = DUE_FAULT_AGAIN, .argument = fault, .actor = (uint16_t)actor};
    if (due_ns > sim->now_ns)
        sim->host_slots[actor].stop = event_queue_push(&sim->queue, due_ns, &again);
    else
        stop_now(sim, fault, actor);
    return true;
}

/* The time of the restart may come before the node has stopped. One that must ask then finishes its shutdown. */
static void stop_end(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    struct host_slot *host = &sim->host_slots[actor];
    host->restarts = host->stop != 0 && stop_needs_leave(sim, actor);
    if (!host->restarts && event_queue_cancel(&sim->queue, host->stop))
        stop_now(sim, fault, actor);
    fault_restart(sim, fault, actor);
}

const struct fault_kind fault_stop = {
    .keys = stop_keys,
    .checked = STANDS_KILL,
    .targets = FAULT_NODES | FAULT_PRODUCERS | FAULT_CONSUMERS | FAULT_PROGRAM,
    .effects = FAULT_CRASHES,
    .ends_with = "restart",
    .begin = stop_begin,
    .end = stop_end,
};
