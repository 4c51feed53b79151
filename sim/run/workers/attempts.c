/* Decides how long a worker's attempt at a job takes, and how it ends:
 *
 *     own work ──> call to a dependency ──> success
 *         └── time limit, failed call, or rejection ──> wait in the worker, wait in the queue, or give up
 *
 * The worker itself (models/client/task.c) sees one TIMER_SERVICE, whose value is the outcome. For the scheduler, each
 * stage is a piece of work (station.c), so pauses, stalls and blocked heartbeats apply to all of them.
 *
 * A real retry carries its number and its time in the message. A simulated message has no payload, so they are in a
 * table here. A worker that gets a retry too early, as after a failover, postpones it again. */
#include "models/base/block_size_cap.h"
#include "models/base/intmath.h"
#include "models/base/omap.h"
#include "models/contract/observed_nodes.h"
#include "models/contract/pipelines.h"
#include "models/contract/retries.h"
#include "sim/run/clocks.h"
#include "sim/run/workers/dependencies.h"
#include "sim/scenario/job_settings.h"

#define RETRIES_BYTES_MAX (UINT64_C(1) << 32)
#define CALL_SLICE_NS (10 * NS_PER_S) /* work needs a length, so a worker waits for an answer in slices of this one */
#define PPM INT64_C(1000000)

enum stage { STAGE_OWN_WORK, STAGE_CALL, STAGE_ENDED, STAGE_BACKOFF, STAGE_TOO_EARLY };

struct attempt { /* the present one of a worker */
    event_handle time_limit;
    uint32_t serial;     /* see struct caller */
    uint32_t number;     /* of this job, from 1 */
    uint32_t dependency; /* as in struct job_steps */
    enum stage stage;
    enum attempt_outcome outcome; /* STAGE_ENDED */
};

struct retry { /* of a job that waits in its queue */
    int64_t due_ns;
    uint64_t failures;
};

struct attempts {
    struct arena arena;
    struct omap retries;            /* by retry_key() */
    int64_t last_due_ns[NODES_MAX]; /* the end of the last wait that each node keeps, by its own clock */
    struct attempt of[];            /* by actor */
};

static uint64_t attempts_bytes(const struct world_shape *shape)
{
    return shape->scenario->has_job_settings ? block_capped(RETRIES_BYTES_MAX) : 0;
}

static void attempts_begin(struct simulator *sim)
{
    arena_init(&sim->attempts->arena, sizeof(struct attempts) + sim->shape->actor_count * sizeof(struct attempt),
               RETRIES_BYTES_MAX);
}

static const struct scenario_consumer *group_of(const struct simulator *sim, uint32_t worker)
{
    return &sim->scenario->consumers[sim->shape->actors[worker].group];
}

static const struct message *job_of(const struct simulator *sim, uint32_t worker)
{
    return task_message(world_client(sim->world, worker));
}

static void transition_record(struct simulator *sim, uint32_t worker, enum transition_kind kind)
{
    struct transition transition = {kind, worker, *job_of(sim, worker)};
    simulator_record(sim, &(struct history_event){.kind = HISTORY_TRANSITION, .transition = &transition});
}

/* ---- retries that wait in a queue ---- */

/* A dead letter that returns to the queue starts with its first attempt. */
static uint64_t retry_key(const struct simulator *sim, uint32_t worker)
{
    const struct message *job = job_of(sim, worker);
    return digest_u64(task_id(message_own_id(job), group_of(sim, worker)->queue, 0), message_deaths(job));
}

static struct retry retry_find(const struct simulator *sim, uint32_t worker)
{
    const struct attempts *all = sim->attempts;
    uint32_t at = all->retries.count > 0 ? omap_get(&all->arena, &all->retries, retry_key(sim, worker)) : 0;
    return at != 0 ? *(const struct retry *)arena_at(&all->arena, at) : (struct retry){0};
}

static void retry_forget(struct simulator *sim, uint32_t worker)
{
    struct attempts *all = sim->attempts;
    uint32_t at = all->retries.count > 0 ? omap_remove(&all->arena, &all->retries, retry_key(sim, worker)) : 0;
    if (at != 0)
        arena_give(&all->arena, at, 1);
}

static void retry_store(struct simulator *sim, uint32_t worker, struct retry retry)
{
    struct attempts *all = sim->attempts;
    retry_forget(sim, worker);
    uint32_t at = arena_take(&all->arena, 1);
    CHECK(at != 0 && omap_put(&all->arena, &all->retries, retry_key(sim, worker), at));
    *(struct retry *)arena_at(&all->arena, at) = retry;
}

/* The value of TIMER_SERVICE that makes the worker requeue its job with this wait. */
static uint64_t postponement(int64_t wait_ns)
{
    uint64_t wait_ms = wait_ns > NS_PER_MS ? (uint64_t)((wait_ns + NS_PER_MS - 1) / NS_PER_MS) : 1;
    return SERVICE_POSTPONES | wait_ms << SERVICE_WAIT_SHIFT;
}

/* ---- stages ---- */

/* Returns the length of the job's own work. */
static int64_t attempt_start(struct simulator *sim, uint32_t worker, uint32_t number)
{
    const struct scenario_consumer *group = group_of(sim, worker);
    const struct shape_actor *sender = &sim->shape->actors[job_of(sim, worker)->producer];
    struct job_steps steps = job_steps_of(group, &sim->scenario->producers[sender->group]);
    struct attempt *attempt = &sim->attempts->of[worker];
    *attempt = (struct attempt){.serial = attempt->serial + 1, .number = number, .dependency = steps.dependency};
    if (group->job_timeout_ns != 0) /* work that takes exactly this long is in time */
        attempt->time_limit = event_queue_push(&sim->queue, ns_later(sim->now_ns + 1, group->job_timeout_ns),
                                               &(struct due){.kind = DUE_TIME_LIMIT, .actor = (uint16_t)worker});
    int64_t own_ns = variate_at(steps.service, host_slot_draw(sim, worker, DRAW_SERVICE));
    return faults_slow(sim, worker, FAULT_SLOWS_CPU, own_ns);
}

int64_t attempt_begin(struct simulator *sim, uint32_t worker)
{
    struct attempt *attempt = &sim->attempts->of[worker];
    struct retry retry = retry_find(sim, worker);
    event_queue_cancel(&sim->queue, attempt->time_limit); /* of an attempt that was interrupted */
    if (retry.due_ns <= sim->now_ns || !consumer_postpones_jobs(group_of(sim, worker)))
        return attempt_start(sim, worker, (uint32_t)retry.failures + 1);
    attempt->stage = STAGE_TOO_EARLY;
    return 0;
}

/* Without `job-retry`, the worker itself rejects messages. */
static bool job_is_rejected(struct simulator *sim, uint32_t worker)
{
    const struct scenario_consumer *group = group_of(sim, worker);
    if (!consumer_retries_jobs(group))
        return false;
    if (group->poison_every != 0 && job_of(sim, worker)->sequence % group->poison_every == 0)
        return true;
    return draw_below(host_slot_draw(sim, worker, DRAW_ATTEMPT), PPM) < group->reject_ppm;
}

static int64_t backoff_ns(struct simulator *sim, uint32_t worker, uint32_t failures)
{
    const struct scenario_job_retry *retry = &group_of(sim, worker)->job_retry;
    int64_t wait_ns = retry->backoff_ns[0];
    for (uint32_t doubled = 1; doubled < failures && 0 < wait_ns && wait_ns < retry->backoff_ns[1]; doubled++)
        wait_ns *= 2;
    wait_ns = wait_ns < retry->backoff_ns[1] ? wait_ns : retry->backoff_ns[1];
    int64_t spread_ns = intmath_mul_div(wait_ns, retry->jitter_ppm, PPM);
    uint64_t bits = host_slot_draw(sim, worker, DRAW_ATTEMPT);
    return wait_ns - spread_ns + (int64_t)draw_below(bits, 2 * (uint64_t)spread_ns + 1);
}

/* The same result as attempt_goes_on(). */
static bool attempt_end(struct simulator *sim, uint32_t worker, enum attempt_outcome outcome)
{
    const struct scenario_job_retry *retry = &group_of(sim, worker)->job_retry;
    struct attempt *attempt = &sim->attempts->of[worker];
    uint64_t *value = &sim->host_slots[worker].work.result.value;
    event_queue_cancel(&sim->queue, attempt->time_limit);
    if (outcome == ATTEMPT_SUCCEEDED && job_is_rejected(sim, worker))
        outcome = ATTEMPT_REJECTED;
    bool retries = outcome != ATTEMPT_SUCCEEDED && retry->given && attempt->number != retry->attempts;
    struct attempt_report report = {outcome, attempt->number, retries, *job_of(sim, worker)};
    simulator_record(sim, &(struct history_event){.kind = HISTORY_ATTEMPT, .actor = worker, .attempt = &report});
    if (!retries) {
        retry_forget(sim, worker);
        *value = outcome == ATTEMPT_SUCCEEDED ? 0 : SERVICE_FAILS;
        return false;
    }
    int64_t wait_ns = backoff_ns(sim, worker, attempt->number);
    if (retry->in_worker) {
        attempt->stage = STAGE_BACKOFF;
        transition_record(sim, worker, TRANSITION_BACKOFF);
        work_continue(sim, worker, wait_ns > 0 ? wait_ns : 1); /* time must pass, or a run could never end */
        return true;
    }
    retry_store(sim, worker, (struct retry){sim->now_ns + wait_ns, attempt->number});
    *value = SERVICE_FAILS | postponement(wait_ns);
    return false;
}

static bool call_begin(struct simulator *sim, uint32_t worker)
{
    struct attempt *attempt = &sim->attempts->of[worker];
    struct caller caller = {worker, attempt->serial, sim->shape->actors[job_of(sim, worker)->producer].group};
    if (!dependency_call(sim, attempt->dependency - 1, caller))
        return attempt_end(sim, worker, ATTEMPT_CALL_FAILED);
    attempt->stage = STAGE_CALL;
    transition_record(sim, worker, TRANSITION_CALL);
    work_continue(sim, worker, CALL_SLICE_NS);
    return true;
}

bool attempt_goes_on(struct simulator *sim, uint32_t worker)
{
    struct attempt *attempt = &sim->attempts->of[worker];
    switch (attempt->stage) {
    case STAGE_OWN_WORK:
        return attempt->dependency != 0 ? call_begin(sim, worker) : attempt_end(sim, worker, ATTEMPT_SUCCEEDED);
    case STAGE_CALL:
        work_continue(sim, worker, CALL_SLICE_NS);
        return true;
    case STAGE_ENDED:
        return attempt_end(sim, worker, attempt->outcome);
    case STAGE_BACKOFF:
        transition_record(sim, worker, TRANSITION_START);
        work_continue(sim, worker, attempt_start(sim, worker, attempt->number + 1));
        return true;
    case STAGE_TOO_EARLY:
        break;
    }
    sim->host_slots[worker].work.result.value = postponement(retry_find(sim, worker).due_ns - sim->now_ns);
    return false;
}

/* ---- events from outside the worker ---- */

/* The attempt ends as soon as its worker runs. */
static void attempt_cut_short(struct simulator *sim, uint32_t worker, enum attempt_outcome outcome)
{
    sim->attempts->of[worker].stage = STAGE_ENDED;
    sim->attempts->of[worker].outcome = outcome;
    work_continue(sim, worker, 0);
}

static bool awaits_call(const struct simulator *sim, uint32_t worker)
{
    return sim->host_slots[worker].work.under_way && sim->attempts->of[worker].stage == STAGE_CALL;
}

bool attempt_call_ended(struct simulator *sim, struct caller caller, bool succeeded)
{
    if (!awaits_call(sim, caller.worker) || sim->attempts->of[caller.worker].serial != caller.attempt)
        return false;
    attempt_cut_short(sim, caller.worker, succeeded ? ATTEMPT_SUCCEEDED : ATTEMPT_CALL_FAILED);
    return true;
}

void attempts_fail_calls(struct simulator *sim, uint32_t dependency)
{
    for (uint32_t worker = sim->shape->node_count; worker < sim->shape->actor_count && sim->attempts != NULL; worker++)
        if (awaits_call(sim, worker) && sim->attempts->of[worker].dependency == dependency + 1)
            attempt_cut_short(sim, worker, ATTEMPT_CALL_FAILED);
}

/* The time limit also ends a job that a `stall` holds. Only a paused process cannot enforce it. */
static void time_limit_due(struct simulator *sim, const struct due *due)
{
    const struct host_slot *host = &sim->host_slots[due->actor];
    if (!host->work.under_way)
        return;
    attempt_cut_short(sim, due->actor, ATTEMPT_TIMED_OUT);
    if (host->pauses == 0)
        station_worked(sim, due->actor);
}

/* ---- hooks ---- */

static void postponement_note(struct simulator *sim, const struct observation *seen)
{
    if (seen->kind != OBSERVE_POSTPONED)
        return;
    int64_t due_ns = clocks_now_ns(sim, seen->actor) + (int64_t)(postponed_ms_decode(seen) + 1) * NS_PER_MS;
    int64_t *last_ns = &sim->attempts->last_due_ns[seen->actor];
    *last_ns = due_ns > *last_ns ? due_ns : *last_ns;
}

static bool attempts_delay(const struct simulator *sim, uint32_t actor)
{
    if (shape_is_node(sim->shape, actor) || sim->shape->actors[actor].kind != CLIENT_CONSUMER)
        return false;
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        if (consumer_postpones_jobs(group_of(sim, actor)) &&
            clocks_now_ns(sim, node) <= sim->attempts->last_due_ns[node])
            return true;
    return false;
}

static void attempts_pass(struct simulator *sim, struct state_pass *pass)
{
    pass_arena(pass, &sim->attempts->arena);
}

const struct behaviour behaviour_attempts = {
    .bytes = attempts_bytes,
    .begin = attempts_begin,
    .due = time_limit_due,
    .pass = attempts_pass,
    .on = {.observed = postponement_note, .delays = attempts_delay},
};
