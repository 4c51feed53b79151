/* The last stations of a token: it waits for the node's CPU and for the end of a pause, then its action is applied. */
#include "models/base/check.h"
#include "models/base/inlining.h"
#include "models/base/units.h"
#include "sim/run/guest/guest_connections.h"
#include "sim/run/workers/dependencies.h"
#include "sim/world/shape/shape_pipeline.h"

/* ---- work ----
 *
 * The CPU of a node handles one publish or new connection at a time, and a consumer processes one message at a time.
 *
 * A pause suspends the work, and the rest of it is done afterwards. A stall does the same to a consumer. Suspended work
 * has no event in the queue. Timers continue during a pause, because the kernel runs them. */

/* Adds the rest of a consumer's work to its busy times, or with a `sign` of -1 takes it back. */
static void work_count(const struct simulator *sim, const struct work *work, int sign)
{
    if (sim->options.busy == NULL || shape_is_node(sim->shape, work->result.actor))
        return;
    struct busy_times *busy = &sim->options.busy[sim->shape->actors[work->result.actor].group];
    int64_t period_ns = busy_period_ns(sim->scenario), from_ns = sim->now_ns;
    for (int64_t period = from_ns / period_ns; period < BUSY_PERIODS && from_ns < work->until_ns; period++) {
        int64_t end_ns = ns_later(period * period_ns, period_ns);
        busy->ns[period] += sign * ((work->until_ns < end_ns ? work->until_ns : end_ns) - from_ns);
        from_ns = end_ns;
    }
}

/* False: the work was not running. */
static bool work_stop(struct simulator *sim, const struct work *work)
{
    if (!event_queue_cancel(&sim->queue, work->event))
        return false;
    work_count(sim, work, -1);
    return true;
}

static void work_run(struct simulator *sim, struct work *work)
{
    work->until_ns = ns_later(sim->now_ns, work->left_ns);
    work_count(sim, work, 1);
    work->event =
        event_queue_push(&sim->queue, work->until_ns, &(struct due){.kind = DUE_WORKED, .actor = work->result.actor});
}

/* Continues the work, unless a pause or a stall still holds the actor. */
static void work_resume(struct simulator *sim, uint32_t actor)
{
    struct host_slot *host = &sim->host_slots[actor];
    if (host->work.under_way && host->work.event == 0 && host->pauses == 0 && host->stalls == 0)
        work_run(sim, &host->work);
}

void work_begin(struct simulator *sim, const struct due *result, int64_t length_ns)
{
    struct host_slot *host = &sim->host_slots[result->actor];
    CHECK(!host->work.under_way && length_ns >= 0);
    host->work = (struct work){.result = *result, .left_ns = length_ns, .under_way = true};
    work_resume(sim, result->actor);
}

void work_suspend(struct simulator *sim, uint32_t actor)
{
    struct work *work = &sim->host_slots[actor].work;
    if (work_stop(sim, work))
        work->left_ns = work->until_ns - sim->now_ns;
    work->event = 0;
}

void work_end(struct simulator *sim, uint32_t actor)
{
    struct work *work = &sim->host_slots[actor].work;
    work_stop(sim, work);
    *work = (struct work){0};
}

void work_continue(struct simulator *sim, uint32_t actor, int64_t length_ns)
{
    struct due result = sim->host_slots[actor].work.result;
    work_end(sim, actor);
    work_begin(sim, &result, length_ns);
}

/* ---- tokens ---- */

bool due_of_connection(const struct due *due)
{
    switch (due->argument) {
    case ACTION_DELIVER:
    case ACTION_ACCEPT:
    case ACTION_REFUSE:
    case ACTION_ESTABLISHED:
    case ACTION_NOTICE:
    case ACTION_WRITABLE:
        return true;
    default:
        return false;
    }
}

bool due_is_void(const struct simulator *sim, const struct due *due)
{
    if (due->argument == ACTION_DELIVER) /* a reset or a crash may have removed the frame */
        return due->generation != sim->generations[due->connection] ||
               world_frames_under_way(sim->world, due->connection, due->end) == 0;
    if (due_of_connection(due))
        return due->generation != sim->generations[due->connection];
    return due->argument != ACTION_BOOT && due->argument != ACTION_RESTART &&
           due->generation != sim->host_slots[due->actor].generation &&
           !(due->argument == ACTION_TIMER && shape_timer_outlives(sim->shape, due->actor, due->connection));
}

void station_wait(struct simulator *sim, const struct due *due)
{
    *(struct due *)vector_push(&sim->host_slots[due->actor].waiting) = *due;
}

/* ---- the CPU of a node: one token at a time, the others queue ---- */

static bool due_publishes(const struct simulator *sim, const struct due *due)
{
    if (due->argument != ACTION_DELIVER)
        return due->argument == ACTION_GUEST && due->end == TASK_PUBLISH;
    return due->end == 1 && !shape_joins_nodes(sim->shape, due->connection) &&
           sim->shape->actors[shape_actor_at(sim->shape, due->connection, 0)].kind == CLIENT_PRODUCER;
}

/* Only publishes and new connections use CPU time. A producer sends no other frames. */
static int64_t cpu_time_ns(struct simulator *sim, const struct due *due)
{
    if (due->argument == ACTION_ACCEPT && !due_is_void(sim, due) && world_actor_up(sim->world, due->actor))
        return faults_slow(sim, due->actor, FAULT_SLOWS_CPU, sim->scenario->connect_ns);
    if (!due_publishes(sim, due) || due_is_void(sim, due))
        return 0;
    int64_t time_ns = host_slot_value(sim, due->actor, DRAW_CPU, &sim->scenario->cpu);
    return faults_slow(sim, due->actor, FAULT_SLOWS_CPU, time_ns);
}

static bool cpu_is_busy(const struct simulator *sim, uint32_t actor)
{
    const struct host_slot *host = &sim->host_slots[actor];
    return shape_is_node(sim->shape, actor) && (host->work.under_way || host->cpu_queue.count > 0);
}

static void cpu_wait(struct simulator *sim, const struct due *due)
{
    *(struct due *)vector_push(&sim->host_slots[due->actor].cpu_queue) = *due;
}

static void cpu_next(struct simulator *sim, struct host_slot *host)
{
    if (host->cpu_queue.count == 0)
        return;
    struct due next = *(struct due *)vector_at(&host->cpu_queue, host->cpu_taken++);
    if (host->cpu_taken > host->cpu_queue.count / 2) {
        vector_remove(&host->cpu_queue, 0, host->cpu_taken);
        host->cpu_taken = 0;
    }
    work_begin(sim, &next, cpu_time_ns(sim, &next));
}

static bool station_holds(struct simulator *sim, const struct due *due)
{
    FOR_HOOKS(sim, holds)
        if (on->holds(sim, due))
            return true;
    return false;
}

void station_serve(struct simulator *sim, const struct due *due)
{
    if (!due_is_void(sim, due))
        station_admit(sim, due);
}

void station_admit(struct simulator *sim, const struct due *due)
{
    struct due next = *due;
    next.kind = DUE_APPLY;
    if (sim->host_slots[due->actor].pauses > 0) {
        station_wait(sim, due);
        return;
    }
    if (station_holds(sim, due))
        return;
    if (cpu_is_busy(sim, due->actor)) {
        cpu_wait(sim, &next);
        return;
    }
    int64_t time_ns = cpu_time_ns(sim, due);
    if (time_ns > 0)
        work_begin(sim, &next, time_ns);
    else if (due->argument == ACTION_DELIVER) /* station_apply() would repeat the tests above */
        simulator_apply(sim, &(struct action){.kind = ACTION_DELIVER, .connection = due->connection, .end = due->end});
    else
        station_apply(sim, &next);
}

static void heartbeat_act(struct simulator *sim, const struct due *due)
{
    if (due->kind == DUE_HEARTBEAT_SEND)
        heartbeat_send(sim, due);
    else
        heartbeat_check(sim, due);
}

static bool actor_shares_thread(const struct simulator *sim, uint32_t actor)
{
    return !shape_is_node(sim->shape, actor) && sim->shape->client[actor - sim->shape->node_count].shares_thread;
}

/* A consumer with a single thread sends and checks heartbeats only between two tasks. */
void station_heartbeat(struct simulator *sim, const struct due *due)
{
    if (sim->host_slots[due->actor].work.under_way && actor_shares_thread(sim, due->actor))
        station_wait(sim, due);
    else
        heartbeat_act(sim, due);
}

/* No work ends during a pause, so only heartbeats are waiting. */
void station_worked(struct simulator *sim, uint32_t actor)
{
    if (sim->attempts != NULL && !shape_is_node(sim->shape, actor) && attempt_goes_on(sim, actor))
        return;
    struct due result = sim->host_slots[actor].work.result;
    work_end(sim, actor);
    station_apply(sim, &result);
    struct vector *waiting = &sim->host_slots[actor].waiting;
    if (waiting->count > 0 && actor_shares_thread(sim, actor) && sim->host_slots[actor].pauses == 0) {
        for (uint64_t i = 0; i < waiting->count; i++)
            heartbeat_act(sim, vector_at(waiting, i));
        waiting->count = 0;
    }
    cpu_next(sim, &sim->host_slots[actor]);
}

/* ---- pauses ---- */

/* Applies the waiting tokens in their order. Timers among them become pending again, so that an earlier token can still
 * cancel them. */
void station_resume(struct simulator *sim, uint32_t actor)
{
    struct host_slot *host = &sim->host_slots[actor];
    if (host->pauses > 0)
        return;
    work_resume(sim, actor);
    for (uint64_t i = 0; i < host->waiting.count; i++) {
        const struct due *due = vector_at(&host->waiting, i);
        event_handle event = event_queue_push(&sim->queue, sim->now_ns, due);
        if (due->kind == DUE_APPLY && due->argument == ACTION_TIMER)
            host->timer[due->connection] = event;
    }
    host->waiting.count = 0;
}

/* After a crash, the work and all waiting tokens are void, except for openings of connections. These arrive again: a
 * running machine refuses them, and one without power does not answer. */
void station_crashed(struct simulator *sim, uint32_t actor)
{
    struct host_slot *host = &sim->host_slots[actor];
    if (host->work.under_way)
        station_wait(sim, &host->work.result);
    work_end(sim, actor);
    for (uint64_t i = host->cpu_taken; i < host->cpu_queue.count; i++)
        station_wait(sim, vector_at(&host->cpu_queue, i));
    for (uint64_t i = 0; i < host->waiting.count; i++) {
        struct due *due = vector_at(&host->waiting, i);
        if (due->argument == ACTION_ACCEPT)
            due->kind = DUE_ARRIVE;
    }
    host->cpu_queue.count = host->cpu_taken = 0;
    struct actor_range publishers = shape_publishers_of(sim->shape, actor);
    for (uint32_t publisher = publishers.first; publisher < publishers.end; publisher++) {
        sim->host_slots[publisher].pauses = 0;
        station_resume(sim, publisher);
    }
    host->pauses = host->stalls = 0;
    station_resume(sim, actor);
}

/* ---- actions ---- */

static void due_action(const struct simulator *sim, const struct due *due, struct action *ret_action)
{
    *ret_action = (struct action){.kind = (uint8_t)due->argument};
    if (due_of_connection(due)) {
        ret_action->connection = due->connection;
        ret_action->end =
            due->argument == ACTION_ESTABLISHED || due->argument == ACTION_ACCEPT || due->argument == ACTION_REFUSE
                ? 0
                : due->end;
        if (due->argument == ACTION_ACCEPT &&
            !world_actor_up(sim->world, shape_actor_at(sim->shape, due->connection, 1)))
            ret_action->kind = ACTION_REFUSE;
        return;
    }
    ret_action->actor = due->actor;
    if (due->argument == ACTION_TIMER) {
        ret_action->argument = due->connection;
        ret_action->value = due->value;
    }
}

/* A notice that a connection is gone may come while earlier frames are still on their way or wait for the CPU. Then it
 * is postponed until they are through. All other actions that are not possible are void, because the other end acted
 * first. */
static void station_too_early(struct simulator *sim, const struct due *due)
{
    const struct lane *lane = lane_of(sim, due->connection, due->end);
    int64_t again_ns = lane->retransmitting ? sim->now_ns + 200 * NS_PER_MS : lane->last_due_ns;
    if (due->argument != ACTION_NOTICE || world_frames_under_way(sim->world, due->connection, due->end) == 0)
        return;
    if (station_holds(sim, due))
        return; /* behind the frames that it has postponed */
    if (lossy_link_overdue_ns(sim, due->connection, due->end) != NS_NEVER && !lane->retransmitting)
        again_ns = sim->lossy_links[due->connection].event_ns;
    if (again_ns <= sim->now_ns && cpu_is_busy(sim, due->actor))
        cpu_wait(sim, due);
    else
        event_queue_push(&sim->queue, again_ns > sim->now_ns ? again_ns : sim->now_ns + 1, due);
}

NOT_INLINED
void station_apply(struct simulator *sim, const struct due *due)
{
    struct host_slot *host = &sim->host_slots[due->actor];
    if (due_is_void(sim, due))
        return;
    if (host->pauses > 0 && due->argument != ACTION_RESTART) {
        station_wait(sim, due);
        return;
    }
    if (due->argument == ACTION_GUEST) {
        wires_serve(sim, due);
        return;
    }
    struct action action;
    due_action(sim, due, &action);
    if (due->argument == ACTION_TIMER) {
        if (!world_is_enabled(sim->world, &action))
            return; /* a time-out that the check's budget does not permit */
        host->timer[action.argument] = 0;
        if (sim->balancer.used && action.argument == TIMER_RECONNECT)
            action.value = balancer_choose(sim, due->actor);
    }
    FOR_HOOKS(sim, permits)
        if (!on->permits(sim, due, &action))
            return;
    if (due_of_connection(due) && due->argument != ACTION_DELIVER && !world_is_enabled(sim->world, &action)) {
        station_too_early(sim, due);
        return;
    } else if (due->argument == ACTION_ALARM && !alarms_due(sim, &action)) {
        return;
    } else if (due->argument == ACTION_DISK_ERROR) {
        if (host->failed_writes > 0)
            disk_error_applies(sim, due->actor);
        return;
    } else if (due->argument == ACTION_SYNCED && host->disk_error != 0 && disk_error_applies(sim, due->actor)) {
        return;
    }
    simulator_apply(sim, &action);
}
