/* Loads `dependencies`, a producer's `job`, and a consumer's `calls`, `job-timeout` and `job-retry`. */
#include "sim/scenario/sections/load_jobs.h"

#include "models/base/units.h"
#include "sim/scenario/consumer_type.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/keys/ignored.h"
#include "sim/scenario/yaml/line_edits.h"

#define NO_DEPENDENCY "none"

/* ---- dependencies ---- */

static void dependency_read(struct loading *loading, const struct tree_node *name, const struct tree_node *map)
{
    struct scenario *scenario = loading->scenario;
    struct scenario_dependency *dependency = &scenario->dependencies[scenario->dependency_count++];
    dependency->name = g_strdup(name->text);
    bind_actor_name(loading, name->at, "dependency", name->text);
    if (g_str_equal(name->text, NO_DEPENDENCY))
        problem_add(&loading->problems, name->at, "'calls: none' means no dependency: choose another name");
    if (!bind_is_map(loading, map, name->text))
        return;
    bind_fields(loading, IN_DEPENDENCY, map, dependency);
    if (tree_get(map, "service") == NULL && !bind_has_unknown(IN_DEPENDENCY, map))
        problem_add(&loading->problems, name->at, "dependency '%s' has no time per call: add 'service: 10ms'",
                    name->text);
    if (tree_get(map, "burst") != NULL && tree_get(map, "rate-limit") == NULL)
        problem_add(&loading->problems, tree_key(map, "burst")->at, "'burst' needs a rate: add 'rate-limit: 10/s'");
    if (dependency->token_every_ns != 0 && dependency->burst == 0)
        dependency->burst = (uint32_t)MAX(1, (NS_PER_S + dependency->token_every_ns / 2) / dependency->token_every_ns);
    const char *limit = dependency->wait_max_ns != 0 ? "max-wait" : "max-length";
    if (dependency->waiting_max != CALLS_UNLIMITED || dependency->wait_max_ns != 0)
        problem_note(&loading->problems, tree_get(map, limit)->at, dependency->concurrency == 0,
                     "without 'concurrency', calls wait only during a pause, so '%s' has no other effect", limit);
}

void load_dependencies(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *all = tree_get(root, "dependencies");
    if (all == NULL || all->kind != TREE_MAP)
        return;
    loading->scenario->dependencies = g_new0(struct scenario_dependency, all->items->len / 2);
    for (guint i = 0; i < all->items->len; i += 2)
        dependency_read(loading, all->items->pdata[i], all->items->pdata[i + 1]);
}

uint32_t dependency_find(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->dependency_count; i++)
        if (g_str_equal(scenario->dependencies[i].name, name))
            return i;
    return UINT32_MAX;
}

uint32_t dependency_named(struct loading *loading, const char *name, struct place at)
{
    const struct scenario *scenario = loading->scenario;
    uint32_t index = dependency_find(scenario, name);
    if (index != UINT32_MAX)
        return index;
    struct nearest nearest = {.text = name};
    for (uint32_t i = 0; i < scenario->dependency_count; i++)
        nearest_offer(&nearest, scenario->dependencies[i].name);
    g_autofree char *shown = problem_shown(name);
    if (nearest.best != NULL)
        problem_misspelt(&loading->problems, at, "there is no dependency", name, nearest.best);
    else
        problem_add(&loading->problems, at, "there is no dependency '%s': add it under 'dependencies'", shown);
    return UINT32_MAX;
}

/* 1 + the dependency that `calls` names, or 0. */
static uint32_t calls_read(struct loading *loading, const struct tree_node *map)
{
    const struct tree_node *node = tree_get(map, "calls");
    const char *name = node != NULL ? bind_text(loading, node, "calls") : NULL;
    if (name == NULL || g_str_equal(name, NO_DEPENDENCY))
        return 0;
    uint32_t index = dependency_named(loading, name, node->at);
    return index == UINT32_MAX ? 0 : index + 1;
}

/* ---- groups ---- */

void producer_job_read(struct loading *loading, const struct tree_node *map, struct scenario_producer *producer)
{
    const struct tree_node *job = tree_get(map, "job");
    if (job == NULL || job->kind != TREE_MAP)
        return;
    producer->job.sets_service = tree_get(job, "service") != NULL;
    producer->job.sets_dependency = tree_get(job, "calls") != NULL;
    producer->job.sets_call_time = tree_get(job, "call-time") != NULL;
    producer->job.dependency = calls_read(loading, job);
    loading->scenario->has_job_settings |= producer->job.sets_service || producer->job.sets_dependency;
}

/* Why the group's queue cannot keep a job until its next attempt. NULL: it can. */
static const char *queue_wait_obstacle(const struct scenario_queue *queue, const struct scenario_consumer *consumer)
{
    if (queue->is_log)
        return "a log cannot take a message back";
    if (queue->replication == REPLICATION_ACTIVE)
        return "each replica of an active queue would retry the job";
    if (consumer_acks_early(consumer))
        return "the message is acknowledged before the work, so the queue no longer has it";
    return NULL;
}

static void job_retry_read(struct loading *loading, const struct tree_node *map, struct scenario_consumer *consumer)
{
    const struct scenario_queue *queue = &loading->scenario->queues[consumer->queue];
    const struct tree_node *retry = tree_get(map, "job-retry"), *reject = tree_get(map, "reject");
    const struct tree_node *wait_in = tree_get(retry, "wait-in"), *requeue = tree_get(reject, "requeue");
    consumer->job_retry.given = true;
    if (wait_in == NULL)
        consumer->job_retry.in_worker = queue->is_log;
    if (consumer_postpones_jobs(consumer) && queue_wait_obstacle(queue, consumer) != NULL)
        problem_add(&loading->problems, (wait_in != NULL ? wait_in : retry)->at, "%s: write 'wait-in: worker'",
                    queue_wait_obstacle(queue, consumer));
    if (consumer->reject_method == REJECT_BY_CRASH) {
        problem_add(&loading->problems, tree_get(reject, "method")->at,
                    "a worker that crashes cannot schedule a retry: remove 'method' or 'job-retry'");
        return;
    }
    if (requeue != NULL && consumer->requeue)
        problem_note(&loading->problems, requeue->at, true,
                     "'requeue' has no effect, because 'job-retry' decides whether a failed job returns");
    consumer->requeue = false;
}

void consumer_job_read(struct loading *loading, const struct tree_node *map, struct scenario_consumer *consumer)
{
    struct scenario *scenario = loading->scenario;
    consumer->dependency = calls_read(loading, map);
    if (tree_get(map, "job-retry") != NULL && consumer->queue < scenario->queue_count)
        job_retry_read(loading, map, consumer);
    scenario->has_job_settings |=
        consumer->dependency != 0 || consumer->job_timeout_ns != 0 || consumer_retries_jobs(consumer);
}

/* ---- failures ---- */

static bool calls_fail_at_once(const struct scenario *scenario, uint32_t dependency)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (fault->target.kind == SELECT_DEPENDENCY && fault->target.client == dependency && fault->kind->fails_calls)
            return true;
    }
    return scenario->dependencies[dependency].waiting_max != CALLS_UNLIMITED ||
           scenario->dependencies[dependency].token_every_ns != 0;
}

static bool calls_may_fail(const struct scenario *scenario, uint32_t dependency)
{
    return calls_fail_at_once(scenario, dependency) || scenario->dependencies[dependency].wait_max_ns != 0;
}

/* Whether a job could repeat a call that fails at once, without any time passing. */
static bool retries_take_no_time(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    const struct scenario_job_retry *retry = &consumer->job_retry;
    if (!retry->given || !retry->in_worker || retry->attempts != 0 || retry->backoff_ns[0] > 0)
        return false;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        struct job_steps steps = job_steps_of(consumer, &scenario->producers[i]);
        if (scenario_producer_enters(&scenario->producers[i], consumer->queue) && variate_mean(steps.service) == 0 &&
            steps.dependency != 0 && calls_fail_at_once(scenario, steps.dependency - 1))
            return true;
    }
    return false;
}

static void failure_handling_check(struct loading *loading, const struct tree_node *map,
                                   const struct scenario_consumer *consumer)
{
    struct scenario_queue *queue = &loading->scenario->queues[consumer->queue];
    if (consumer_postpones_jobs(consumer) && consumer_may_fail(consumer))
        queue->delays_retries = true;
    if (retries_take_no_time(loading->scenario, consumer))
        problem_add(&loading->problems, tree_key(map, "job-retry")->at,
                    "these retries take no time, so a failing call would repeat without end: start 'backoff' above 0s, "
                    "or limit 'attempts'");
    if (consumer_retries_jobs(consumer))
        problem_note(&loading->problems, tree_key(map, "job-retry")->at, !consumer_may_fail(consumer),
                     "'job-retry' has no effect, because no attempt can fail: add 'job-timeout' or 'reject'");
    else if (consumer->attempts_may_fail && queue->is_log)
        problem_add(&loading->problems, map->at,
                    "an attempt of consumer '%s' can fail, and a log cannot requeue it: add 'job-retry', with "
                    "'attempts: 1' to skip the message",
                    consumer->name);
}

/* Only a scenario with dependencies counts failing work as a stop. Elsewhere, a delivery stop needs idle workers. */
static void max_stop_check(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    const struct tree_node *limit = tree_get(tree_get(root, "expect"), "max-stop");
    limit = limit != NULL ? limit : tree_get(tree_get(root, "expect"), "rto");
    bool busy_in_vain = false;
    for (uint32_t i = 0; i < scenario->consumer_count && scenario->has_job_settings; i++)
        busy_in_vain |= consumer_may_fail(&scenario->consumers[i]);
    if (limit != NULL && busy_in_vain && scenario->dependency_count == 0)
        problem_add(&loading->problems, limit->at,
                    "'max-stop' would pass while the workers are busy with attempts that fail or hang: use 'on-time'. "
                    "To test only the broker, use 'outage.publish.stopped' and 'outage.delivery.stopped'");
}

static void call_time_check(struct loading *loading, const struct tree_node *map,
                            const struct scenario_producer *producer)
{
    const struct scenario *scenario = loading->scenario;
    bool calls = false;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        calls |=
            job_steps_of(consumer, producer).dependency != 0 &&
            (scenario_producer_enters(producer, consumer->queue) || scenario->queues[consumer->queue].receives_letters);
    }
    ignored_report(loading, map->at, !calls,
                   "'call-time' has no effect, because these jobs call no dependency: add 'calls' to their consumer");
}

void load_job_failures(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    if (problems_any(&loading->problems))
        return; /* the sections may be incomplete */
    bool called[DEPENDENCIES_MAX] = {false};
    for (uint32_t i = 0; i < scenario->consumer_count && scenario->has_job_settings; i++) {
        struct scenario_consumer *consumer = &scenario->consumers[i];
        consumer->attempts_may_fail = consumer->job_timeout_ns != 0;
        for (uint32_t dependency = 0; dependency < scenario->dependency_count; dependency++) {
            bool calls = consumer_calls(scenario, consumer, dependency);
            called[dependency] |= calls;
            consumer->attempts_may_fail |= calls && calls_may_fail(scenario, dependency);
        }
        failure_handling_check(loading, tree_entry(root, "consumers", i), consumer);
    }
    for (uint32_t i = 0; i < scenario->dependency_count; i++)
        if (ignored_report(loading, tree_entry(root, "dependencies", i)->at, !called[i],
                           "no job calls dependency '%s': add 'calls: %s' to a consumer",
                           scenario->dependencies[i].name, scenario->dependencies[i].name) &&
            scenario->consumer_count == 1 && tree_get(tree_entry(root, "consumers", 0), "calls") == NULL)
            ignored_correct(loading, tree_entry(root, "consumers", 0), "calls", scenario->dependencies[i].name);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].job.sets_call_time && scenario->producers[i].stage == 0)
            call_time_check(loading, tree_entry(root, "producers", i), &scenario->producers[i]);
    max_stop_check(loading, root);
}
