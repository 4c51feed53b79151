/* Scales consumer groups on their backlog. Once a second, a group wants one worker for every `backlog` unfinished
 * messages. A worker starts after the start-up delay, and drains once it has not been wanted for the cool-down.
 *
 * With `scale-up`, the group grows from the workers that it has had for a whole period. Kubernetes 1.31.0 also counts
 * from the start of a sliding period, and rounds up (horizontal.go: calculateScaleUpLimitWithScalingRules).
 *
 * A draining worker gets no more deliveries, and exits when it has finished and acknowledged all its messages. A member
 * of a log's consumer group commits and leaves the group instead. */
#include "sim/run/workers/autoscaler.h"

#include "models/client/consumer_idle.h"
#include "models/contract/observed_topics.h"
#include "sim/run/faults.h"
#include "sim/scenario/changing_load.h"

#define POLL_NS NS_PER_S
#define PPM INT64_C(1000000)

enum worker_phase { WORKER_ON, WORKER_DRAINING, WORKER_OFF, WORKER_STARTING };
enum { POLL_GROUP, START_WORKER }; /* the argument of DUE_AUTOSCALER */

struct scaled_worker {
    enum worker_phase phase;
    uint32_t leaving;     /* 1 + the generation of the process that was asked to leave its log's group */
    int64_t wanted_ns;    /* the last poll that wanted it */
    int64_t kill_ns;      /* the end of its grace period */
    int64_t new_until_ns; /* one period of `scale-up` after it was requested */
};

struct partition_progress {
    uint64_t end, processed[GROUPS_MAX]; /* offsets */
};

struct autoscaler {
    struct partition_progress *partitions; /* by queue; stored after the workers */
    struct scaled_worker workers[];        /* by actor */
};

static uint64_t autoscaler_bytes(const struct world_shape *shape)
{
    if (!shape->scenario->has_autoscaling)
        return 0;
    return sizeof(struct autoscaler) + shape->actor_count * sizeof(struct scaled_worker) +
           scenario_queue_total(shape->scenario) * sizeof(struct partition_progress);
}

bool autoscaler_keeps_off(const struct simulator *sim, uint32_t actor)
{
    return sim->autoscaler != NULL && sim->autoscaler->workers[actor].phase >= WORKER_OFF;
}

static bool autoscaler_drains(const struct simulator *sim, uint32_t actor)
{
    return sim->autoscaler->workers[actor].phase == WORKER_DRAINING;
}

/* NULL: the actor is not a consumer. */
static const struct scenario_consumer *group_of(const struct simulator *sim, uint32_t actor)
{
    const struct shape_actor *it = &sim->shape->actors[actor];
    return !it->is_node && it->kind == CLIENT_CONSUMER ? &sim->scenario->consumers[it->group] : NULL;
}

static void schedule(struct simulator *sim, int64_t delay_ns, uint32_t task, uint32_t actor)
{
    event_queue_push(&sim->queue, ns_later(sim->now_ns, delay_ns),
                     &(struct due){.kind = DUE_AUTOSCALER, .argument = task, .actor = (uint16_t)actor});
}

/* ---- the backlog ---- */

static void autoscaler_observed(struct simulator *sim, const struct observation *seen)
{
    struct partition_progress *partitions = sim->autoscaler->partitions;
    if (seen->kind == OBSERVE_NUMBERED)
        partitions[seen->queue].end = partition_decode(seen).record_offset + 1;
    if (seen->kind == OBSERVE_SPANS)
        partitions[seen->queue].end = partition_decode(seen).end_offset;
    if (seen->kind == OBSERVE_COMPLETED || seen->kind == OBSERVE_IGNORED || seen->kind == OBSERVE_SOUGHT)
        partitions[seen->queue].processed[group_of(sim, seen->actor)->member.number] =
            seen->kind == OBSERVE_SOUGHT ? seek_decode(seen).offset : record_offset_decode(seen) + 1;
}

/* Returns false while the queue has no leader to ask. */
static bool backlog_read(const struct simulator *sim, const struct scenario_consumer *group, uint64_t *ret_messages)
{
    const struct scenario_queue *queue = &sim->scenario->queues[group->queue];
    if (!queue->is_log) {
        uint32_t leader = world_primary(sim->world, (uint16_t)group->queue);
        if (leader == UINT32_MAX)
            return false;
        struct queue_view view = world_queue(sim->world, leader, (uint16_t)group->queue);
        *ret_messages = view.ready + view.unacknowledged;
        return true;
    }
    *ret_messages = 0;
    for (uint32_t i = 0; i < queue_partitions(queue); i++) {
        const struct partition_progress *partition =
            &sim->autoscaler->partitions[scenario_partition(sim->scenario, group->queue, i)];
        uint64_t processed = partition->processed[group->member.number];
        *ret_messages += partition->end > processed ? partition->end - processed : 0;
    }
    return true;
}

bool autoscaler_owes_worker(const struct simulator *sim)
{
    for (uint32_t actor = 0; actor < sim->shape->actor_count; actor++) {
        uint64_t backlog = 0;
        if (autoscaler_keeps_off(sim, actor) && sim->shape->actors[actor].member == 0 &&
            backlog_read(sim, group_of(sim, actor), &backlog) && backlog > 0)
            return true;
    }
    return false;
}

/* ---- workers ---- */

/* Scaling must not trigger a fault that waits for a kill or a restart. */
static void worker_switch(struct simulator *sim, uint32_t actor, enum worker_phase phase)
{
    uint64_t awaited = sim->awaited;
    sim->awaited = 0;
    sim->autoscaler->workers[actor].phase = phase;
    stop_apply(sim, actor, phase == WORKER_ON ? ACTION_RESTART : ACTION_CRASH);
    sim->awaited = awaited;
    sim->disturbed = true;
}

/* A new worker cannot escape a fault that keeps its whole group or zone down. */
static bool worker_can_start(const struct simulator *sim, uint32_t actor)
{
    for (uint32_t i = 0; i < sim->scenario->fault_count; i++) {
        const struct scenario_fault *fault = &sim->scenario->faults[i];
        if (sim->faults[i].active == 0 || !((fault_effects(fault) & FAULT_CRASHES) || fault->kind->of_process))
            continue;
        struct chosen targets = fault_choose(sim, i, ASK_TARGETS, &fault->target);
        if (chosen_has(sim, &targets, actor))
            return false;
    }
    return true;
}

/* Stops the deliveries to a worker. Returns whether it has finished, or its grace period is over. */
static bool worker_drain(struct simulator *sim, uint32_t actor)
{
    const struct host_slot *host = &sim->host_slots[actor];
    if (!world_actor_up(sim->world, actor) || host->pauses > 0 || host->stalls > 0 || host->stop != 0)
        return false;
    if (sim->now_ns >= sim->autoscaler->workers[actor].kill_ns)
        return true;
    if (sim->scenario->queues[group_of(sim, actor)->queue].is_log) {
        struct scaled_worker *worker = &sim->autoscaler->workers[actor];
        if (worker->leaving == 1 + host->generation)
            return !world_client_stays(sim->world, actor);
        worker->leaving = 1 + host->generation;
        stop_apply(sim, actor, ACTION_HAND_OVER);
        return false;
    }
    bool finished = consumer_is_idle(world_client(sim->world, actor));
    for (uint32_t slot = 0; slot < shape_slots(sim->shape, actor); slot++) {
        uint32_t connection = shape_connection_of(sim->shape, actor, slot);
        if (connection == SHAPE_NO_CONNECTION || !world_end_is_open(sim->world, connection, 0))
            continue;
        bool reachable =
            link_is_whole(sim, connection) && sim->host_slots[shape_actor_at(sim->shape, connection, 1)].pauses == 0;
        struct action stall = {.kind = ACTION_STALL, .connection = connection, .end = 1};
        if (!reachable || simulator_try(sim, stall) || world_frames_under_way(sim->world, connection, 0) > 0 ||
            world_frames_under_way(sim->world, connection, 1) > 0)
            finished = false;
    }
    return finished;
}

/* The number of workers that the group may request now. */
static int64_t group_room(const struct simulator *sim, uint32_t first)
{
    const struct scenario_consumer *group = group_of(sim, first);
    const struct autoscale *settings = group->autoscale;
    if (settings->step_period_ns == 0)
        return group->count;
    int64_t present = 0, established = 0;
    for (uint32_t i = 0; i < group->count; i++) {
        const struct scaled_worker *worker = &sim->autoscaler->workers[first + i];
        bool counts = worker->phase == WORKER_ON || worker->phase == WORKER_STARTING;
        present += counts;
        established += counts && worker->new_until_ns <= sim->now_ns;
    }
    int64_t added = established + settings->step_workers;
    int64_t multiplied = (established * settings->step_factor_ppm + PPM - 1) / PPM;
    return (added > multiplied ? added : multiplied) - present;
}

static void worker_poll(struct simulator *sim, uint32_t actor, bool wanted, int64_t *room)
{
    const struct autoscale *settings = group_of(sim, actor)->autoscale;
    struct scaled_worker *worker = &sim->autoscaler->workers[actor];
    if (wanted) {
        worker->wanted_ns = sim->now_ns;
    } else if (worker->phase == WORKER_ON && sim->now_ns - worker->wanted_ns >= settings->cool_down_ns) {
        worker->phase = WORKER_DRAINING;
        worker->kill_ns = settings->grace_ns > 0 ? ns_later(sim->now_ns, settings->grace_ns) : NS_NEVER;
    }
    if (worker->phase == WORKER_DRAINING && worker_drain(sim, actor)) {
        worker_switch(sim, actor, WORKER_OFF);
    } else if (wanted && worker->phase == WORKER_OFF && *room > 0) {
        --*room;
        worker->phase = WORKER_STARTING;
        worker->new_until_ns = ns_later(sim->now_ns, settings->step_period_ns);
        schedule(sim, settings->start_up_ns, START_WORKER, actor);
    }
}

/* All actors boot at time 0, so the first poll switches the spare workers off before they have connected. */
static void group_poll(struct simulator *sim, uint32_t first)
{
    const struct scenario_consumer *group = group_of(sim, first);
    const struct autoscale *settings = group->autoscale;
    uint64_t backlog = 0;
    bool known = backlog_read(sim, group, &backlog);
    int64_t period = sim->now_ns / busy_period_ns(sim->scenario), room = group_room(sim, first);
    for (uint32_t i = 0; i < group->count && sim->status == SIMULATOR_RUNNING; i++) {
        if (sim->now_ns == 0 && i >= settings->initial)
            worker_switch(sim, first + i, WORKER_OFF);
        else if (known)
            worker_poll(sim, first + i, i < settings->min || backlog > (uint64_t)i * settings->backlog, &room);
        if (sim->options.busy != NULL && period < BUSY_PERIODS && autoscaler_keeps_off(sim, first + i))
            sim->options.busy[sim->shape->actors[first].group].off_ns[period] += POLL_NS;
    }
    schedule(sim, POLL_NS, POLL_GROUP, first);
}

static void autoscaler_due(struct simulator *sim, const struct due *due)
{
    if (due->argument == POLL_GROUP)
        group_poll(sim, due->actor);
    else if (worker_can_start(sim, due->actor))
        worker_switch(sim, due->actor, WORKER_ON);
    else
        schedule(sim, POLL_NS, START_WORKER, due->actor);
}

static void autoscaler_begin(struct simulator *sim)
{
    sim->autoscaler->partitions = (void *)&sim->autoscaler->workers[sim->shape->actor_count];
    for (uint32_t actor = 0; actor < sim->shape->actor_count; actor++) {
        const struct scenario_consumer *group = group_of(sim, actor);
        if (group != NULL && group->autoscale != NULL && sim->shape->actors[actor].member == 0)
            schedule(sim, 0, POLL_GROUP, actor);
    }
}

const struct behaviour behaviour_autoscaler = {
    .bytes = autoscaler_bytes,
    .begin = autoscaler_begin,
    .due = autoscaler_due,
    .on.observed = autoscaler_observed,
    .on.delays = autoscaler_drains,
};
