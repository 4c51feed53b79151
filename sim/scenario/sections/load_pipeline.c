/* Loads the consumer keys for pipelines and deduplication stores: `publish-to`, `publisher`, `ack: first` and
 * `dedupe.shared`. */
#include "sim/scenario/sections/load_pipeline.h"

#include <math.h>

#include "models/base/units.h"
#include "sim/scenario/derived/offered_load.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/pipeline.h"

enum { STAGES_MAX = 100, STAGE_NAME_MAX_BYTES = 24, COPIES_MAX = 1000000 };

const struct tree_node *producer_settings(const struct scenario *scenario, const struct tree_node *root, uint32_t group)
{
    uint32_t stage = scenario->producers[group].stage;
    if (stage == 0)
        return tree_entry(root, "producers", group);
    return tree_get(tree_entry(root, "consumers", stage - 1), "publisher");
}

/* ---- one consumer group ---- */

static void key_reject(struct loading *loading, const struct tree_node *map, const char *key, const char *reason)
{
    if (tree_get(map, key) != NULL)
        problem_add(&loading->problems, tree_key(map, key)->at, "%s: remove '%s'", reason, key);
}

void consumer_steps_read(struct loading *loading, const struct tree_node *map, struct scenario_consumer *consumer)
{
    struct scenario *scenario = loading->scenario;
    const struct tree_node *ack = tree_get(map, "ack"), *dedupe = tree_get(map, "dedupe");
    consumer->auto_ack = ack != NULL && ack->text != NULL && g_ascii_strcasecmp(ack->text, "auto") == 0;
    consumer->acks_first = ack != NULL && ack->text != NULL && g_ascii_strcasecmp(ack->text, "first") == 0;
    if (consumer->acks_first && consumer->queue < scenario->queue_count && scenario->queues[consumer->queue].is_log)
        problem_add(&loading->problems, ack->at,
                    "a log's consumers commit offsets: to commit before the work, write 'ack: auto'");
    if (consumer->acks_first && consumer_may_fail(consumer) && tree_get(map, "job-retry") == NULL)
        key_reject(loading, map, "reject", "with 'ack: first', a message is acknowledged before it can fail");
    if (consumer->store.shared && consumer->ack_every > 1)
        key_reject(loading, map, "ack-every", "workers with a shared store finish their messages out of order");
    if (consumer->store.shared && consumer->dedupe_window == 0)
        key_reject(loading, dedupe, "window", "a shared store must remember at least one message");
    if (tree_get(dedupe, "shared") == NULL) {
        key_reject(loading, dedupe, "latency", "this key needs 'shared: true'");
        key_reject(loading, dedupe, "claim-timeout", "this key needs 'shared: true'");
    }
    if (tree_get(map, "publish-to") == NULL)
        key_reject(loading, map, "publisher", "this consumer has no 'publish-to'");
    scenario->has_shared_stores |= consumer->store.shared;
}

/* A queue and an exchange can have the same name. A routing key then selects the exchange. */
static bool target_is_exchange(const struct loading *loading, const char *name, const struct tree_node *settings)
{
    bool is_queue = scenario_queue_find(loading, name) != UINT32_MAX;
    return g_hash_table_contains(loading->exchanges, name) && (!is_queue || tree_get(settings, "routing-key") != NULL);
}

struct tree_node *publisher_settings_new(struct loading *loading, const struct tree_node *consumer)
{
    static const char *const decided[] = {"queue",       "exchange", "count",    "rate",     "rate-unit",
                                          "rate-column", "every",    "arrivals", "messages", "closed-loop"};
    static const char *const inherited[] = {"connect-timeout", "tcp-timeout", "heartbeat-timeout", "heartbeat-timers"};
    const struct tree_node *target = tree_get(consumer, "publish-to"), *given = tree_get(consumer, "publisher");
    const char *name = target != NULL ? bind_text(loading, target, "publish-to") : NULL;
    if (name == NULL || (given != NULL && !bind_is_map(loading, given, "publisher")))
        return NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(decided); i++)
        key_reject(loading, given, decided[i], "each worker publishes one result per message, to 'publish-to'");
    if (tree_get(given, "max-in-flight") != NULL)
        problem_note(&loading->problems, tree_get(given, "max-in-flight")->at,
                     !tree_get(given, "max-in-flight")->supplied,
                     "'max-in-flight' has no effect, because a worker waits for each confirm: raise its 'count'");
    key_reject(loading, given, "zone", "a publisher is in the zone of its worker");
    bool is_exchange = target_is_exchange(loading, name, given);
    if (!is_exchange)
        key_reject(loading, given, "routing-key", "'publish-to' does not name an exchange");
    if (problems_any(&loading->problems))
        return NULL;
    struct tree_node *settings = given != NULL ? tree_copy(given) : tree_collection(TREE_MAP, target->at);
    tree_put(settings, is_exchange ? "exchange" : "queue", tree_copy(target));
    for (size_t i = 0; i < G_N_ELEMENTS(inherited); i++) {
        const struct tree_node *own = tree_get(settings, inherited[i]), *worker = tree_get(consumer, inherited[i]);
        if (worker != NULL && (own == NULL || (own->supplied && !worker->supplied)))
            tree_put(settings, inherited[i], tree_copy(worker));
    }
    return settings;
}

char *publisher_name(const struct loading *loading, const char *consumer)
{
    char *name = g_strdup_printf("%.*s-out", STAGE_NAME_MAX_BYTES, consumer);
    for (unsigned number = 2; g_hash_table_contains(loading->actors, name); number++) {
        g_free(name);
        name = g_strdup_printf("%.*s-out%u", STAGE_NAME_MAX_BYTES, consumer, number);
    }
    return name;
}

/* ---- the whole pipeline ---- */

static void queue_reach(const struct scenario *scenario, uint32_t queue, bool *reached);

static void targets_reach(const struct scenario *scenario, const struct scenario_producer *producer, bool *reached)
{
    queue_reach(scenario, producer->queue, reached);
    for (uint32_t i = 0; i < producer->further_count; i++)
        queue_reach(scenario, producer->further[i], reached);
}

/* Marks the queue, and all queues that its results and dead letters can enter. */
static void queue_reach(const struct scenario *scenario, uint32_t queue, bool *reached)
{
    if (queue >= scenario->queue_count || reached[queue])
        return;
    reached[queue] = true;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == queue && scenario->consumers[i].publisher != 0)
            targets_reach(scenario, &scenario->producers[scenario->consumers[i].publisher - 1], reached);
    for (uint32_t turn = 0; turn < scenario->turn_count; turn++)
        for (uint32_t i = 0; scenario->turns[turn].queue == queue && i < scenario->turns[turn].target_count; i++)
            queue_reach(scenario, scenario->turns[turn].targets[i], reached);
}

static bool stage_feeds_itself(const struct scenario *scenario, const struct scenario_producer *publisher)
{
    g_autofree bool *reached = g_new0(bool, scenario->queue_count);
    targets_reach(scenario, publisher, reached);
    return reached[scenario->consumers[publisher->stage - 1].queue];
}

double producer_rate(const struct scenario *scenario, const struct scenario_producer *producer)
{
    if (producer->arrivals == ARRIVALS_TRACE) {
        uint64_t messages = trace_messages_before(producer, ns_later(scenario->duration_ns, 1));
        return producer->count * (double)messages / (double)scenario->duration_ns;
    }
    return producer->count / fmax(1, (double)variate_mean(&producer->interval));
}

static double group_capacity(const struct scenario_consumer *consumer)
{
    return consumer->count / fmax(1, (double)variate_mean(&consumer->service));
}

double consumer_share(const struct scenario *scenario, const struct scenario_consumer *group)
{
    double capacity = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (consumer->queue == group->queue && consumer->member.number == group->member.number)
            capacity += group_capacity(consumer);
    }
    return group_capacity(group) / capacity;
}

static bool letters_enter(const struct scenario *scenario, const struct scenario_producer *producer, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->turn_count; i++)
        for (uint32_t target = 0; target < scenario->turns[i].target_count; target++)
            if (scenario->turns[i].targets[target] == queue &&
                scenario_producer_enters(producer, scenario->trail_origin[scenario->turns[i].next_trail]))
                return true;
    return false;
}

static double stage_rate(const struct scenario *scenario, const struct scenario_consumer *stage)
{
    double offered = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (scenario_producer_enters(producer, stage->queue) || letters_enter(scenario, producer, stage->queue))
            offered += producer_rate(scenario, producer);
    }
    return fmin(group_capacity(stage), consumer_share(scenario, stage) * offered);
}

/* A run does not use a publisher's `interval`, but estimates of memory and sampling gaps need its mean load. Each
 * pass settles at least one more stage. */
static void intervals_estimate(struct scenario *scenario, uint32_t stages)
{
    for (uint32_t pass = 0; pass < stages; pass++)
        for (uint32_t i = scenario->producer_count - stages; i < scenario->producer_count; i++) {
            struct scenario_producer *publisher = &scenario->producers[i];
            double rate = fmax(stage_rate(scenario, &scenario->consumers[publisher->stage - 1]), 1e-14);
            publisher->interval = (struct variate){.kind = VARIATE_EXPONENTIAL, .a = llround(publisher->count / rate)};
        }
}

/* The messages in all later queues that one job of a stage causes. `known` is by producer group, and 0 at first.
 * NOLINTNEXTLINE(misc-no-recursion): the pipeline has no cycle, and at most STAGES_MAX stages */
static double stage_copies(const struct scenario *scenario, uint32_t group, double *known)
{
    const struct scenario_producer *publisher = &scenario->producers[group];
    if (known[group] > 0)
        return known[group];
    known[group] = 1 + publisher->further_count;
    for (uint32_t next = scenario->producer_count; next-- > 0 && scenario->producers[next].stage != 0;) {
        const struct scenario_consumer *stage = &scenario->consumers[scenario->producers[next].stage - 1];
        if (scenario_producer_enters(publisher, stage->queue))
            known[group] += consumer_share(scenario, stage) * stage_copies(scenario, next, known);
    }
    return known[group];
}

static void copies_check(struct loading *loading, const struct tree_node *root, uint32_t stages)
{
    const struct scenario *scenario = loading->scenario;
    g_autofree double *known = g_new0(double, scenario->producer_count);
    for (uint32_t i = scenario->producer_count - stages; i < scenario->producer_count; i++) {
        if (stage_copies(scenario, i, known) <= COPIES_MAX)
            continue;
        uint32_t stage = scenario->producers[i].stage - 1;
        problem_add(&loading->problems, tree_get(tree_entry(root, "consumers", stage), "publish-to")->at,
                    "the stages from '%s' on turn one message into %.7g, but the limit is a million: bind fewer queues "
                    "to their exchanges, or remove stages",
                    scenario->consumers[stage].name, known[i]);
        return;
    }
}

void load_pipeline(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    uint32_t stages = 0;
    for (uint32_t i = scenario->producer_count; i-- > 0 && !problems_any(&loading->problems);) {
        const struct scenario_producer *publisher = &scenario->producers[i];
        if (publisher->stage == 0)
            break;
        struct place at = tree_get(tree_entry(root, "consumers", publisher->stage - 1), "publish-to")->at;
        if (++stages > STAGES_MAX)
            problem_add(&loading->problems, at, "at most %d consumer groups can have 'publish-to'", STAGES_MAX);
        else if (stage_feeds_itself(scenario, publisher))
            problem_add(&loading->problems, at,
                        "this pipeline is a cycle, because the results of '%s' return to its own queue: publish to "
                        "another queue. For retries, use 'job-retry'",
                        scenario->consumers[publisher->stage - 1].name);
    }
    if (!problems_any(&loading->problems))
        copies_check(loading, root, stages);
    if (!problems_any(&loading->problems))
        intervals_estimate(scenario, stages);
}
