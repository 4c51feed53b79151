/* Checks the three guarantees for jobs. It keeps its own record of each store, and compares a worker's reaction to a
 * claim with that record. So it finds a bug in either of them.
 *
 *   result-confirmed  A stage completes and acknowledges an input only after the confirm of its result. Its publisher
 *                     repeats a rejected result, and sends nothing else, nor any result from before a crash.
 *   repeat-cause      A worker claims each job, and marks it when it has succeeded. It begins no job that is done or
 *                     that another process has claimed, unless the claim has expired or the store has evicted the id.
 *   jobs-finish       A worker skips, marks and acknowledges only finished jobs. It waits only for a valid claim, and
 *                     is never idle with an unanswered delivery.
 *
 * The last condition needs no time limit: a worker without a pending timer would wait for ever. */
#include "models/oracle/workers.h"

#include <string.h>

#include "models/base/omap.h"
#include "models/base/units.h"
#include "models/contract/observed_clients.h"
#include "models/contract/pipelines.h"

/* Ids are never forgotten, so claims are no longer checked after this many. Until then, the simulator remembers the id
 * of every result too. */
#define IDS_MAX 100000
#define RESULTS 0 /* in place of a store */

struct id_record {
    uint64_t serial;    /* a claim: it was this insertion into its store */
    uint64_t value;     /* a claim: the process that has it. A window: that remembers it. A result: its id */
    int64_t expires_ns; /* 0: no process has the claim; NS_NEVER: the job is done */
};
#define RECORD_UNITS 2
static_assert(sizeof(struct id_record) <= RECORD_UNITS * UNIT_BYTES, "a record fits into its units");

enum job_state { JOB_NONE, JOB_DEFERRED, JOB_WORKS, RESULT_DUE, RESULT_OPEN, RESULT_CONFIRMED, JOB_MARKS };

/* There is one for each actor. A publisher uses only the last three members. */
struct worker {
    struct worker_config config;
    uint64_t insertions; /* into the store that is named after it */
    enum job_state state;
    struct message job;
    uint64_t result_id, attempt; /* attempt: message_own_id() of the result that is open */
    uint32_t unanswered[NODES_MAX];
    bool lost_an_ack;
    uint64_t process;        /* the actor and its crashes. A publisher: the last one that it has published for */
    uint64_t first_sequence; /* ... with this message first */
    uint64_t last_gone;      /* a publisher: the last sequence number that it has sent or given up */
};

struct workers {
    struct arena arena;
    struct omap ids; /* by a digest of the id and the store */
    bool has_stores; /* a dedupe window counts as one */
    uint32_t actor_count;
    struct worker actors[];
};

struct inspection {
    struct workers *workers;
    struct worker *worker;
    const struct worker_step *step;
    struct worker_verdict *verdict;
    uint64_t finished; /* message_own_id() of the job that this step may acknowledge */
    bool skipped, deferred, has_outcome, needs_attempt;
};

static uint64_t fixed_bytes(uint32_t actors)
{
    return sizeof(struct workers) + actors * sizeof(struct worker);
}

uint64_t workers_block_bytes(uint32_t actors)
{
    return fixed_bytes(actors) + (IDS_MAX + UINT64_C(1)) * (RECORD_UNITS + 2) * UNIT_BYTES;
}

void workers_init(struct workers *workers, uint32_t actors)
{
    arena_init(&workers->arena, fixed_bytes(actors), workers_block_bytes(actors));
    workers->actor_count = actors;
}

void workers_add(struct workers *workers, uint32_t actor, const struct worker_config *config)
{
    workers->actors[actor] = (struct worker){.config = *config, .process = actor};
    workers->has_stores |= config->store != 0 || config->remembers;
}

/* `job` is NULL if the mismatch is about the worker itself. */
static void demand(const struct inspection *it, bool holds, enum property property, enum mismatch_kind kind,
                   const struct message *job)
{
    if (holds || it->verdict->mismatch.kind != MISMATCH_NONE)
        return;
    const struct message worker = {.producer = it->step->worker, .route = (uint16_t)it->worker->config.queue};
    it->verdict->mismatch = (struct mismatch){.kind = kind,
                                              .message = message_key(job != NULL ? job : &worker),
                                              .queue = job != NULL ? job->route : worker.route,
                                              .actor = (uint16_t)it->step->worker,
                                              .property = (uint8_t)property};
}

/* ---- ids and claims ---- */

static bool ids_are_known(const struct workers *workers)
{
    return workers->has_stores && workers->ids.count < IDS_MAX;
}

/* A missing record is added. */
static struct id_record *record_of(struct workers *workers, uint32_t store, uint64_t id)
{
    uint64_t key = digest_u64(id, store);
    uint32_t at = omap_get(&workers->arena, &workers->ids, key);
    if (at == 0) {
        at = arena_take(&workers->arena, RECORD_UNITS);
        CHECK(at != 0 && omap_put(&workers->arena, &workers->ids, key, at));
    }
    return arena_at(&workers->arena, at);
}

static uint64_t job_id(const struct workers *workers, const struct message *job)
{
    bool is_result = job->producer < workers->actor_count && workers->actors[job->producer].process != 0;
    uint32_t at = is_result ? omap_get(&workers->arena, &workers->ids, digest_u64(message_own_id(job), RESULTS)) : 0;
    return at != 0 ? ((const struct id_record *)arena_at(&workers->arena, at))->value : message_own_id(job);
}

/* Each request inserts an id that the store lacks, and so can evict the oldest one. NULL: ids are no longer known. */
static struct id_record *claim_of(const struct inspection *it, const struct message *job)
{
    const struct worker_config *config = &it->worker->config;
    if (!ids_are_known(it->workers))
        return NULL;
    struct id_record *claim = record_of(it->workers, config->store, job_id(it->workers, job));
    uint64_t *insertions = &it->workers->actors[config->store].insertions;
    bool evicted = claim->serial != 0 && *insertions - claim->serial >= config->window;
    mark_if(&it->verdict->marks, MARK_EVICTED_JOB_RETURNS, evicted && config->shares_store);
    if (evicted || claim->serial == 0)
        *claim = (struct id_record){.serial = ++*insertions};
    return claim;
}

static void claim_answered(const struct inspection *it)
{
    const struct worker_step *step = it->step;
    struct id_record *claim = claim_of(it, &step->job);
    if (claim == NULL)
        return;
    bool done = claim->expires_ns == NS_NEVER;
    bool foreign = !done && claim->expires_ns != 0 && claim->value != it->worker->process;
    bool taken = foreign && claim->expires_ns > step->now_ns;
    properties_add(&it->verdict->exercised, PROPERTY_REPEAT_CAUSE);
    mark_if(&it->verdict->marks, MARK_JOB_SKIPPED, done);
    mark_if(&it->verdict->marks, MARK_CLAIM_CONTESTED, taken);
    mark_if(&it->verdict->marks, MARK_CLAIM_TAKEN_OVER, foreign && !taken);
    demand(it, step->begun == NULL || !done, PROPERTY_REPEAT_CAUSE, MISMATCH_JOB_REPEATED, &step->job);
    demand(it, step->begun == NULL || !taken, PROPERTY_REPEAT_CAUSE, MISMATCH_CLAIM_IGNORED, &step->job);
    demand(it, !it->skipped || done, PROPERTY_JOBS_FINISH, MISMATCH_JOB_SKIPPED, &step->job);
    demand(it, !it->deferred || taken, PROPERTY_JOBS_FINISH, MISMATCH_JOB_DEFERRED, &step->job);
    if (done || taken)
        return;
    claim->value = it->worker->process;
    claim->expires_ns = step->now_ns + it->worker->config.claim_ns;
}

static void mark_answered(struct inspection *it)
{
    const struct message *job = &it->step->job;
    demand(it, it->worker->state == JOB_MARKS, PROPERTY_JOBS_FINISH, MISMATCH_JOB_UNFINISHED, job);
    struct id_record *claim = claim_of(it, job);
    if (claim != NULL)
        claim->expires_ns = NS_NEVER;
    it->worker->state = JOB_NONE;
    it->finished = message_own_id(job);
}

static void claim_release(const struct inspection *it, const struct message *job)
{
    struct id_record *claim = claim_of(it, job);
    if (claim == NULL || claim->expires_ns == NS_NEVER)
        return;
    mark_if(&it->verdict->marks, MARK_REJECTED_WITHOUT_CLAIM, claim->value != it->worker->process);
    if (claim->value == it->worker->process)
        claim->expires_ns = 0;
}

/* A worker's own window can hold only the jobs that its process has completed or rejected. */
static void window_add(const struct inspection *it, const struct message *job)
{
    if (it->worker->config.remembers && ids_are_known(it->workers))
        record_of(it->workers, it->step->worker, message_own_id(job))->value = it->worker->process;
}

static bool window_may_hold(const struct inspection *it, const struct message *job)
{
    if (!it->worker->config.remembers || !ids_are_known(it->workers))
        return it->worker->config.remembers;
    return record_of(it->workers, it->step->worker, message_own_id(job))->value == it->worker->process;
}

/* ---- results ---- */

static bool result_is_pending(const struct worker *worker)
{
    return worker->state >= RESULT_DUE && worker->state <= RESULT_CONFIRMED;
}

static void result_produced(struct inspection *it, const struct message *job)
{
    struct worker *worker = it->worker;
    demand(it, it->step->cause == WORKER_WORK_ENDED, PROPERTY_RESULT_CONFIRMED, MISMATCH_RESULT_STRAYS, NULL);
    worker->state = RESULT_DUE;
    worker->job = *job;
    worker->result_id = task_id(job_id(it->workers, job), worker->config.queue, worker->config.group);
    it->has_outcome = it->needs_attempt = true;
}

static void result_attempted(const struct inspection *it, struct worker *publisher, const struct message *result)
{
    struct worker *worker = it->worker;
    demand(it, worker->state == RESULT_DUE, PROPERTY_RESULT_CONFIRMED, MISMATCH_RESULT_STRAYS, NULL);
    worker->state = RESULT_OPEN;
    worker->attempt = message_own_id(result);
    if (publisher->process != worker->process)
        publisher->first_sequence = result->sequence;
    publisher->process = worker->process;
    if (worker->config.awaits == AWAITS_BATCH && it->step->opens_batch && result->sequence == publisher->last_gone + 1)
        worker->state = RESULT_CONFIRMED; /* it is batched, and no earlier result holds the worker back */
    if (ids_are_known(it->workers))
        record_of(it->workers, RESULTS, worker->attempt)->value = worker->result_id;
}

static void publisher_observed(struct inspection *it, const struct observation *seen)
{
    struct worker *worker = it->worker, *publisher = &it->workers->actors[seen->actor];
    bool sent = seen->kind == OBSERVE_SENT, abandoned = seen->kind == OBSERVE_ABANDONED;
    if (seen->kind == OBSERVE_ATTEMPTED)
        result_attempted(it, publisher, &seen->message);
    if (sent)
        demand(it, publisher->process == worker->process && seen->message.sequence >= publisher->first_sequence,
               PROPERTY_RESULT_CONFIRMED, MISMATCH_RESULT_STRAYS, NULL);
    if (sent || abandoned)
        publisher->last_gone = seen->message.sequence;
    if (worker->state != RESULT_OPEN || message_own_id(&seen->message) != worker->attempt)
        return;
    if (worker->config.awaits == AWAITS_SEND && (sent || abandoned))
        worker->state = RESULT_CONFIRMED;
    if (worker->config.awaits != AWAITS_CONFIRM || !(abandoned || seen->kind == OBSERVE_ANSWERED))
        return;
    it->needs_attempt = (abandoned || (seen->flags & FRAME_NEGATIVE) != 0) && !worker->config.drops_results;
    mark_if(&it->verdict->marks, abandoned ? MARK_RESULT_ABANDONED : MARK_RESULT_REJECTED, it->needs_attempt);
    worker->state = it->needs_attempt ? RESULT_DUE : RESULT_CONFIRMED;
}

/* ---- jobs ---- */

/* A worker without results also reports a job as completed before it rejects it. */
static void job_completed(struct inspection *it, const struct message *job)
{
    struct worker *worker = it->worker;
    enum result_wait awaits = worker->config.awaits;
    bool attempt_suffices = awaits == AWAITS_ATTEMPT || awaits == AWAITS_BATCH;
    bool confirmed = worker->state == RESULT_CONFIRMED || (attempt_suffices && worker->state == RESULT_OPEN);
    bool may_reject = awaits == AWAITS_NO_RESULT && worker->config.may_fail;
    properties_add(&it->verdict->exercised, PROPERTY_JOBS_FINISH);
    if (awaits == AWAITS_NO_RESULT) {
        demand(it, it->step->cause == WORKER_WORK_ENDED, PROPERTY_JOBS_FINISH, MISMATCH_JOB_UNFINISHED, job);
    } else {
        properties_add(&it->verdict->exercised, PROPERTY_RESULT_CONFIRMED);
        demand(it, confirmed && message_own_id(job) == message_own_id(&worker->job), PROPERTY_RESULT_CONFIRMED,
               MISMATCH_RESULT_UNCONFIRMED, job);
    }
    if (worker->config.store != 0)
        demand(it, it->step->marks || may_reject, PROPERTY_REPEAT_CAUSE, MISMATCH_JOB_UNMARKED, job);
    else
        it->finished = message_own_id(job);
    window_add(it, job);
    worker->state = it->step->marks ? JOB_MARKS : JOB_NONE;
    it->has_outcome = true;
}

static bool ack_is_due(const struct inspection *it, const struct observation *seen)
{
    const struct worker_config *config = &it->worker->config;
    const struct worker_step *step = it->step;
    uint64_t id = message_own_id(&seen->message);
    if ((seen->flags & FRAME_NEGATIVE) != 0)
        return config->may_fail && step->cause == WORKER_WORK_ENDED && id == message_own_id(&step->job);
    if (config->acks_first && !it->skipped)
        return (step->begun != NULL && id == message_own_id(step->begun)) || window_may_hold(it, &seen->message);
    return id == it->finished || window_may_hold(it, &seen->message);
}

static void job_answered(const struct inspection *it, const struct observation *seen)
{
    struct worker *worker = it->worker;
    if ((seen->flags & FRAME_NEGATIVE) != 0 && worker->config.store != 0)
        claim_release(it, &seen->message);
    if ((seen->flags & FRAME_NEGATIVE) != 0)
        window_add(it, &seen->message);
    bool repeats = seen != it->step->observations && seen[-1].kind == OBSERVE_ACKED &&
                   delivery_tag_decode(&seen[-1]) == delivery_tag_decode(seen) &&
                   seen[-1].connection == seen->connection; /* `double-ack` */
    if (!worker->config.acks_each || repeats)
        return;
    uint32_t *unanswered = &worker->unanswered[connected_node(seen)];
    demand(it, ack_is_due(it, seen), result_is_pending(worker) ? PROPERTY_RESULT_CONFIRMED : PROPERTY_JOBS_FINISH,
           MISMATCH_ANSWER_UNTIMELY, &seen->message);
    demand(it, *unanswered > 0, PROPERTY_JOBS_FINISH, MISMATCH_ANSWER_STALE, &seen->message);
    --*unanswered;
}

static void worker_crashed(const struct inspection *it)
{
    struct worker *worker = it->worker;
    mark_if(&it->verdict->marks, MARK_CRASH_BEFORE_CONFIRM, result_is_pending(worker));
    mark_if(&it->verdict->marks, MARK_CRASH_BEFORE_MARK, worker->state == JOB_MARKS);
    worker->state = JOB_NONE;
    worker->process += UINT64_C(1) << 32;
    worker->lost_an_ack = false;
    memset(worker->unanswered, 0, sizeof worker->unanswered);
    if (!worker->config.shares_store)
        worker->insertions += worker->config.window; /* which evicts all ids */
}

static void worker_observed(struct inspection *it, const struct observation *seen)
{
    struct worker *worker = it->worker;
    switch (seen->kind) {
    case OBSERVE_DELIVERED:
        if (worker->config.acks_each)
            worker->unanswered[connected_node(seen)]++;
        break;
    case OBSERVE_LOST:
        mark_if(&it->verdict->marks, MARK_JOB_OUTLIVES_CONNECTION, worker->state >= JOB_WORKS && it->step->awake);
        if (worker->config.acks_each)
            worker->unanswered[connected_node(seen)] = 0;
        break;
    case OBSERVE_SKIPPED:
        it->skipped = true;
        it->finished = message_own_id(&seen->message);
        break;
    case OBSERVE_DEFERRED: /* another worker has claimed the message */
        it->deferred = true;
        worker->state = worker->config.keeps_order ? JOB_DEFERRED : JOB_NONE;
        break;
    case OBSERVE_PRODUCED:
        result_produced(it, &seen->message);
        break;
    case OBSERVE_COMPLETED:
        job_completed(it, &seen->message);
        break;
    case OBSERVE_ACKED:
        job_answered(it, seen);
        break;
    case OBSERVE_CRASHED:
        worker_crashed(it);
        break;
    default:
        break;
    }
}

static void job_begun(const struct inspection *it, const struct message *job)
{
    struct worker *worker = it->worker;
    bool claimed = it->step->cause == WORKER_CLAIM_ANSWERED && message_own_id(job) == message_own_id(&it->step->job);
    demand(it, worker->config.store == 0 || claimed, PROPERTY_REPEAT_CAUSE, MISMATCH_JOB_UNCLAIMED, job);
    demand(it, !result_is_pending(worker), PROPERTY_RESULT_CONFIRMED, MISMATCH_RESULT_UNCONFIRMED, &worker->job);
    worker->state = JOB_WORKS;
}

/* Whether only a timer of the worker can make it go on. */
static bool worker_must_wake(const struct worker *worker)
{
    if (worker->state != JOB_NONE && worker->state != JOB_WORKS)
        return worker->state != RESULT_DUE && worker->state != RESULT_OPEN;
    uint32_t unanswered = 0;
    for (uint32_t node = 0; node < NODES_MAX; node++)
        unanswered |= worker->unanswered[node];
    return unanswered != 0 && !worker->lost_an_ack;
}

void workers_step(struct workers *workers, const struct worker_step *step, struct worker_verdict *ret_verdict)
{
    struct worker *worker = &workers->actors[step->worker];
    struct inspection it = {.workers = workers, .worker = worker, .step = step, .verdict = ret_verdict};
    *ret_verdict = (struct worker_verdict){0};
    worker->lost_an_ack |= step->loses_ack;
    if (step->cause == WORKER_MARK_ANSWERED)
        mark_answered(&it);
    else if (step->cause != WORKER_OTHER_CAUSE && !result_is_pending(worker))
        worker->state = JOB_NONE;
    for (uint32_t i = 0; i < step->observation_count; i++)
        (step->observations[i].actor == step->worker ? worker_observed : publisher_observed)(&it,
                                                                                             &step->observations[i]);
    if (step->cause == WORKER_CLAIM_ANSWERED)
        claim_answered(&it);
    if (step->begun != NULL)
        job_begun(&it, step->begun);
    demand(&it, step->cause != WORKER_WORK_ENDED || it.has_outcome || worker->config.may_fail, PROPERTY_JOBS_FINISH,
           MISMATCH_JOB_DROPPED, &step->job);
    demand(&it, !it.needs_attempt || step->publishes || worker->state != RESULT_DUE, PROPERTY_RESULT_CONFIRMED,
           MISMATCH_RESULT_GIVEN_UP, &worker->job);
    demand(&it, step->awake || !worker_must_wake(worker), PROPERTY_JOBS_FINISH, MISMATCH_WORKER_IDLE, NULL);
}
