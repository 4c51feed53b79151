/* Simulates the services that jobs call. Each serves up to `concurrency` calls at a time, and the others wait in one
 * line. It never learns that a caller has given up, so it serves abandoned calls too. Only `max-wait` takes a call out
 * of the line.
 *
 * A rate limit is a token bucket in front of all that. Faults do not affect it.
 *
 * A call takes its time by the dependency's own clock, which stands still during a pause. */
#include "sim/run/workers/dependencies.h"

#include "models/base/block_size_cap.h"
#include "models/base/list.h"
#include "sim/scenario/job_settings.h"

#define CALLS_BYTES_MAX (UINT64_C(1) << 32)

struct call {
    uint32_t next;
    struct caller caller;
    int64_t ends_ns; /* of its service, by the dependency's clock. In line: of its `max-wait`, by the simulator's */
    uint64_t padding;
};
#define CALL_UNITS ((uint32_t)(sizeof(struct call) / UNIT_BYTES))

struct dependency {
    struct list line;      /* the calls that wait for a slot */
    struct list suspended; /* calls in service whose event has come during a pause */
    uint32_t waiting, running;
    uint64_t kills;      /* the active faults that keep it down */
    int64_t paused_ns;   /* the sum of its past pauses */
    int64_t refilled_ns; /* when the bucket of its rate limit will be full again */
    uint64_t limited;    /* the calls that found it empty */
};

struct dependencies {
    struct arena arena;
    struct dependency of[];
};

static uint64_t fixed_bytes(const struct world_shape *shape)
{
    return sizeof(struct dependencies) + shape->scenario->dependency_count * sizeof(struct dependency);
}

static uint64_t dependencies_bytes(const struct world_shape *shape)
{
    return shape->scenario->dependency_count > 0 ? block_capped(CALLS_BYTES_MAX) : 0;
}

static void dependencies_begin(struct simulator *sim)
{
    arena_init(&sim->dependencies->arena, fixed_bytes(sim->shape), CALLS_BYTES_MAX);
}

static uint32_t actor_of(const struct simulator *sim, uint32_t index)
{
    return sim->shape->actor_count + index;
}

static bool is_paused(const struct simulator *sim, uint32_t index)
{
    return sim->host_slots[actor_of(sim, index)].pauses > 0;
}

static void call_record(struct simulator *sim, uint32_t index, uint32_t worker, enum call_change change)
{
    const struct dependency *dependency = &sim->dependencies->of[index];
    struct call_report report = {change, index, is_paused(sim, index) ? 0 : dependency->running, dependency->waiting};
    simulator_record(sim, &(struct history_event){.kind = HISTORY_CALL, .actor = worker, .call = &report});
}

/* ---- lists of calls ---- */

static void call_put(struct simulator *sim, struct list *list, struct call call)
{
    struct arena *arena = &sim->dependencies->arena;
    uint32_t at = arena_take(arena, CALL_UNITS);
    CHECK(at != 0);
    *(struct call *)arena_at(arena, at) = call;
    list_push(arena, list, at);
}

static struct call call_take(struct simulator *sim, struct list *list)
{
    struct arena *arena = &sim->dependencies->arena;
    uint32_t at = list_pop(arena, list);
    struct call call = *(const struct call *)arena_at(arena, at);
    arena_give(arena, at, CALL_UNITS);
    return call;
}

/* ---- service ---- */

static void call_schedule(struct simulator *sim, uint32_t index, struct call call)
{
    struct due due = {.kind = DUE_CALL,
                      .actor = (uint16_t)call.caller.worker,
                      .connection = index,
                      .argument = call.caller.attempt,
                      .generation = sim->host_slots[actor_of(sim, index)].generation,
                      .value = (uint64_t)call.ends_ns};
    event_queue_push(&sim->queue, ns_later(call.ends_ns, sim->dependencies->of[index].paused_ns), &due);
}

static bool has_free_slot(const struct simulator *sim, uint32_t index)
{
    uint32_t concurrency = sim->scenario->dependencies[index].concurrency;
    return !is_paused(sim, index) && (concurrency == 0 || sim->dependencies->of[index].running < concurrency);
}

static void call_start(struct simulator *sim, uint32_t index, struct caller caller)
{
    struct dependency *dependency = &sim->dependencies->of[index];
    uint32_t actor = actor_of(sim, index);
    const struct variate *time = job_call_time(sim->scenario, &sim->scenario->producers[caller.source], index);
    int64_t takes_ns = host_slot_value(sim, actor, DRAW_SERVICE, time);
    takes_ns = faults_slow(sim, actor, FAULT_SLOWS_CPU, takes_ns);
    dependency->running++;
    call_schedule(sim, index,
                  (struct call){.caller = caller, .ends_ns = ns_later(sim->now_ns - dependency->paused_ns, takes_ns)});
}

static void line_advance(struct simulator *sim, uint32_t index)
{
    struct dependency *dependency = &sim->dependencies->of[index];
    for (; dependency->waiting > 0 && has_free_slot(sim, index); dependency->waiting--)
        call_start(sim, index, call_take(sim, &dependency->line).caller);
}

/* The event for the end of the wait belongs to the dependency's own actor, unlike the end of a service. */
static void line_join(struct simulator *sim, uint32_t index, struct caller caller)
{
    struct dependency *dependency = &sim->dependencies->of[index];
    int64_t wait_max_ns = sim->scenario->dependencies[index].wait_max_ns;
    struct call call = {.caller = caller, .ends_ns = ns_later(sim->now_ns + 1, wait_max_ns)};
    call_put(sim, &dependency->line, call);
    dependency->waiting++;
    if (wait_max_ns != 0)
        event_queue_push(&sim->queue, call.ends_ns,
                         &(struct due){.kind = DUE_CALL, .actor = (uint16_t)actor_of(sim, index), .connection = index});
}

static void line_expire(struct simulator *sim, uint32_t index)
{
    struct dependency *dependency = &sim->dependencies->of[index];
    while (dependency->waiting > 0 &&
           ((const struct call *)arena_at(&sim->dependencies->arena, dependency->line.first))->ends_ns <= sim->now_ns) {
        struct caller caller = call_take(sim, &dependency->line).caller;
        dependency->waiting--;
        call_record(sim, index, caller.worker, CALL_WAITED_TOO_LONG);
        attempt_call_ended(sim, caller, false);
    }
}

/* False: the rate limit has no token left. */
static bool token_take(struct simulator *sim, uint32_t index)
{
    const struct scenario_dependency *settings = &sim->scenario->dependencies[index];
    int64_t *refilled_ns = &sim->dependencies->of[index].refilled_ns;
    if (settings->token_every_ns == 0)
        return true;
    int64_t refill_ns = *refilled_ns > sim->now_ns ? *refilled_ns - sim->now_ns : 0;
    int64_t tokens_missing = refill_ns / settings->token_every_ns + (refill_ns % settings->token_every_ns != 0);
    if (tokens_missing >= settings->burst) {
        if (++sim->dependencies->of[index].limited > sim->totals.limited_calls) {
            sim->totals.limited_calls = sim->dependencies->of[index].limited;
            sim->totals.limited_dependency = index;
        }
        return false;
    }
    *refilled_ns = ns_later(sim->now_ns + refill_ns, settings->token_every_ns);
    return true;
}

bool dependency_call(struct simulator *sim, uint32_t index, struct caller caller)
{
    struct dependency *dependency = &sim->dependencies->of[index];
    bool waits = !has_free_slot(sim, index);
    bool is_full = waits && dependency->waiting >= sim->scenario->dependencies[index].waiting_max;
    if (dependency->kills > 0 || !token_take(sim, index) || is_full) {
        call_record(sim, index, caller.worker, dependency->kills > 0 ? CALL_FOUND_DOWN : CALL_FOUND_FULL);
        return false;
    }
    if (waits)
        line_join(sim, index, caller);
    else
        call_start(sim, index, caller);
    call_record(sim, index, caller.worker, CALL_ACCEPTED);
    return true;
}

static void call_due(struct simulator *sim, const struct due *due)
{
    uint32_t index = due->connection;
    struct dependency *dependency = &sim->dependencies->of[index];
    struct call call = {.caller = {.worker = due->actor, .attempt = due->argument}, .ends_ns = (int64_t)due->value};
    if (due->actor == actor_of(sim, index)) {
        line_expire(sim, index);
    } else if (due->generation != sim->host_slots[actor_of(sim, index)].generation) {
        return;
    } else if (is_paused(sim, index)) {
        call_put(sim, &dependency->suspended, call);
    } else if (ns_later(call.ends_ns, dependency->paused_ns) > sim->now_ns) {
        call_schedule(sim, index, call);
    } else {
        dependency->running--;
        line_advance(sim, index);
        call_record(sim, index, due->actor, attempt_call_ended(sim, call.caller, true) ? CALL_ANSWERED : CALL_WASTED);
    }
}

/* ---- faults ---- */

bool dependency_kill(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    uint32_t index = sim->scenario->faults[fault].target.client;
    struct dependency *dependency = &sim->dependencies->of[index];
    while (dependency->line.first != 0)
        call_take(sim, &dependency->line);
    while (dependency->suspended.first != 0)
        call_take(sim, &dependency->suspended);
    dependency->waiting = dependency->running = 0;
    dependency->kills++;
    sim->host_slots[actor].generation++;
    call_record(sim, index, actor, CALLS_KILLED);
    attempts_fail_calls(sim, index);
    return true;
}

void dependency_restart(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    (void)actor;
    sim->dependencies->of[sim->scenario->faults[fault].target.client].kills--;
}

bool dependency_pause(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    if (sim->host_slots[actor].pauses++ == 0)
        sim->host_slots[actor].paused_ns = sim->now_ns;
    call_record(sim, sim->scenario->faults[fault].target.client, actor, CALLS_PAUSE_CHANGED);
    return true;
}

void dependency_resume(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    uint32_t index = sim->scenario->faults[fault].target.client;
    struct dependency *dependency = &sim->dependencies->of[index];
    if (--sim->host_slots[actor].pauses > 0)
        return;
    dependency->paused_ns += sim->now_ns - sim->host_slots[actor].paused_ns;
    while (dependency->suspended.first != 0)
        call_schedule(sim, index, call_take(sim, &dependency->suspended));
    line_advance(sim, index);
    call_record(sim, index, actor, CALLS_PAUSE_CHANGED);
}

static void dependencies_pass(struct simulator *sim, struct state_pass *pass)
{
    pass_arena(pass, &sim->dependencies->arena);
}

const struct behaviour behaviour_dependencies = {
    .bytes = dependencies_bytes,
    .begin = dependencies_begin,
    .due = call_due,
    .progresses = true,
    .pass = dependencies_pass,
};
