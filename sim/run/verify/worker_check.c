/* Describes each step of a worker or its publishers to the oracle of the workers. It is a behaviour only for the sake
 * of the hooks and the snapshots, and changes no event. */
#include "sim/run/verify/worker_check.h"

#include "models/base/block_size_cap.h"
#include "models/oracle/workers.h"
#include "sim/run/simulator_state.h"
#include "sim/world/shape/shape_pipeline.h"
#include "sim/world/verify/invariant_check.h"

struct worker_check {
    struct worker_step step; /* of the present action */
    struct mismatch breach;  /* that is not reported yet */
    _Alignas(16) struct arena workers;
};

static struct workers *workers_of(const struct simulator *sim)
{
    return (struct workers *)(void *)&sim->worker_check->workers;
}

static const struct client_config *config_of(const struct world_shape *shape, uint32_t actor)
{
    return &shape->client[actor - shape->node_count];
}

static bool is_worker(const struct world_shape *shape, uint32_t actor)
{
    return !shape_is_node(shape, actor) && config_of(shape, actor)->kind == CLIENT_CONSUMER &&
           client_has_steps(config_of(shape, actor));
}

static uint64_t check_bytes(const struct world_shape *shape)
{
    if (!properties_has(shape->promised, PROPERTY_JOBS_FINISH))
        return 0;
    return block_capped(sizeof(struct worker_check) + workers_block_bytes(shape->actor_count));
}

/* Without confirms, a result can also wait in a batch, or for some of the replicas of an active queue. */
static enum result_wait result_wait_of(const struct client_config *publisher)
{
    if (publisher->confirms)
        return AWAITS_CONFIRM;
    if (publisher->replicas != 0)
        return AWAITS_ATTEMPT;
    return publisher->linger_ns == 0 ? AWAITS_SEND : AWAITS_BATCH;
}

static const struct scenario_consumer *group_of(const struct world_shape *shape, uint32_t actor)
{
    return &shape->scenario->consumers[shape->actors[actor].group];
}

/* This repeats the rule of dedupe_store.c on purpose, so that a bug there cannot hide itself. */
static void store_find(const struct world_shape *shape, uint32_t actor, struct worker_config *config)
{
    config->store = actor;
    config->window = group_of(shape, actor)->dedupe_window;
    for (uint32_t other = shape->actor_count; config->shares_store && other-- > 0;) {
        const struct scenario_consumer *peer = is_worker(shape, other) ? group_of(shape, other) : NULL;
        if (peer == NULL || !peer->store.shared || peer->queue != config->queue || peer->member.number != config->group)
            continue;
        config->store = other;
        config->window = peer->dedupe_window > config->window ? peer->dedupe_window : config->window;
    }
}

static struct worker_config worker_config_of(const struct world_shape *shape, uint32_t actor)
{
    const struct client_config *client = config_of(shape, actor);
    const struct scenario_consumer *group = group_of(shape, actor);
    struct worker_config config = {
        .queue = group->queue,
        .group = group->member.number,
        .claim_ns = group->store.claim_ns,
        .awaits = client->in_pipeline ? result_wait_of(config_of(shape, client->publisher)) : AWAITS_NO_RESULT,
        .shares_store = group->store.shared,
        .keeps_order = client_is_member(client),
        .may_fail = client->reject_ppm != 0 || client->poison_every != 0 || client->attempt_flags != 0,
        .acks_each = !client_is_member(client) && !client->auto_ack && client->ack_every <= 1,
        .acks_first = client->acks_first,
        .drops_results = client->in_pipeline && config_of(shape, client->publisher)->acks_first,
        .remembers = client->dedupe_window != 0,
    };
    if (client->uses_store)
        store_find(shape, actor, &config);
    return config;
}

static void check_begin(struct simulator *sim)
{
    workers_init(workers_of(sim), sim->shape->actor_count);
    for (uint32_t actor = 0; actor < sim->shape->actor_count; actor++) {
        if (!is_worker(sim->shape, actor))
            continue;
        struct worker_config config = worker_config_of(sim->shape, actor);
        workers_add(workers_of(sim), actor, &config);
    }
}

/* The job of a timer is gone after its step. */
static void cause_note(struct simulator *sim, const struct action *action)
{
    struct worker_step *step = &sim->worker_check->step;
    step->cause = WORKER_OTHER_CAUSE;
    if (action->kind != ACTION_TIMER || (action->argument != TIMER_SERVICE && action->argument != TIMER_TASK) ||
        !is_worker(sim->shape, action->actor))
        return;
    const struct client *worker = world_client(sim->world, action->actor);
    step->job = *task_message(worker);
    if (action->argument == TIMER_SERVICE)
        step->cause = WORKER_WORK_ENDED;
    else if (task_phase(worker) == TASK_CLAIMS)
        step->cause = WORKER_CLAIM_ANSWERED;
    else if (task_phase(worker) == TASK_MARKS)
        step->cause = WORKER_MARK_ANSWERED;
}

static void timers_describe(const struct simulator *sim, const struct world_effects *effects, struct worker_step *step)
{
    const unsigned of_jobs = 1U << TIMER_SERVICE | 1U << TIMER_TASK | 1U << TIMER_RECHECK;
    step->awake = world_actor_wakes(sim->world, step->worker, of_jobs);
    step->begun = NULL;
    step->publishes = step->opens_batch = step->marks = false;
    for (const struct pending *it = effects->pending; it < effects->pending + effects->pending_count; it++) {
        if (it->kind != PENDING_TIMER)
            continue;
        if (it->actor != step->worker && it->timer == TIMER_BATCH)
            step->opens_batch = true;
        else if (it->actor != step->worker)
            step->publishes |= it->timer == TIMER_TASK;
        else if (it->timer == TIMER_SERVICE)
            step->begun = task_message(world_client(sim->world, step->worker));
        else if (it->timer == TIMER_TASK)
            step->marks = task_phase(world_client(sim->world, step->worker)) == TASK_MARKS;
    }
}

/* As in the oracle, nothing is checked after a violation. */
static void step_check(struct simulator *sim, uint32_t actor, const struct action *action,
                       const struct world_effects *effects)
{
    struct worker_step *step = &sim->worker_check->step;
    step->worker = shape_process_of(sim->shape, actor);
    if (!is_worker(sim->shape, step->worker) || properties_any(sim->totals.violated))
        return;
    step->now_ns = sim->now_ns;
    step->loses_ack = step->cause == WORKER_WORK_ENDED && (action->value & SERVICE_LOSES_ACK) != 0;
    step->observations = effects->observations;
    step->observation_count = effects->observation_count;
    timers_describe(sim, effects, step);
    struct worker_verdict verdict;
    workers_step(workers_of(sim), step, &verdict);
    marks_join(&sim->totals.marks.of_rules, verdict.marks);
    while (properties_any(verdict.exercised))
        sim->totals.exercised[properties_take(&verdict.exercised)]++;
    if (verdict.mismatch.kind != MISMATCH_NONE)
        sim->worker_check->breach = verdict.mismatch;
}

bool worker_check_report(struct worker_check *check, struct world *world, const struct world_effects **ret_effects)
{
    if (check->breach.kind == MISMATCH_NONE)
        return false;
    invariant_check_report(world, &check->breach, ret_effects);
    check->breach.kind = MISMATCH_NONE;
    return true;
}

static void check_pass(struct simulator *sim, struct state_pass *pass)
{
    pass_arena(pass, &sim->worker_check->workers);
}

const struct behaviour behaviour_worker_check = {
    .bytes = check_bytes,
    .begin = check_begin,
    .pass = check_pass,
    .on = {.stepping = cause_note, .stepped = step_check},
};
