/* Finds the guarantees that a gate's baseline has and the current version lacks. A guarantee depends on the kinds of
 * fault that can happen, so the oracle is asked once for each kind. This needs no run, so it also covers failures that
 * are not in the table, or that its seeds survived by luck. */
#include <math.h>

#include "analysis/text/measure_traits.h"
#include "commands/lab/run/baseline.h"
#include "sim/scenario/consumer_type.h"
#include "sim/scenario/yaml/stored_tree.h"

/* The properties to compare. The others only say that the broker implements a policy, so a harmless change of settings
 * can add or remove them. */
static const struct {
    enum property property;
    const char *words;
} guarantees[] = {
    {PROPERTY_DURABILITY, "keeps confirmed messages"},
    {PROPERTY_NO_DUPLICATE, "has each message processed only once"},
    {PROPERTY_FIFO, "delivers in order"},
};

static const struct {
    const char *words, *faults;
} failures[] = {
    {NULL, "faults: []"},
    {"a crash", "faults: [{at: 0s, kill: random, restart: 1s}]"},
    {"a power loss of one node", "faults: [{at: 0s, power-off: random, restart: 1s}]"},
    {"a power loss of all nodes", "faults: [{at: 0s, power-off: all, restart: 1s}]"},
    {"a partition", "faults: [{at: 0s, isolate: random}]"},
    {"the loss of a disk", "faults: [{at: 0s, kill: random, disk: wipe, restart: 1s}]"},
};
enum { FAILURES = G_N_ELEMENTS(failures) };

struct probe { /* one version under one kind of failure; both members are NULL if it cannot have this failure */
    struct scenario *scenario;
    struct world_shape *shape;
};

static struct probe probe_new(const struct gate *gate, enum version_id version, size_t failure)
{
    struct tree_node *parsed = stored_tree_parse(failures[failure].faults);
    struct scenario *scenario = gate_scenario(gate, version, tree_take(parsed, "faults"));
    tree_free(parsed);
    return (struct probe){scenario, scenario != NULL ? shape_new(scenario, SHAPE_RUN) : NULL};
}

/* Skipped: the probe has no such queue. */
static enum outcome_kind probe_outcome(struct probe probe, const char *queue, enum property property)
{
    for (uint32_t i = 0; probe.scenario != NULL && i < probe.scenario->queue_count; i++)
        if (g_str_equal(probe.scenario->queues[i].name, queue))
            return properties_has(probe.shape->oracle_queue[i].promised, property) ? OUTCOME_HELD : OUTCOME_FAILED;
    return OUTCOME_SKIPPED;
}

/* Any second worker ends the order, and most systems do not depend on it. */
static bool expects_order(const struct scenario *scenario)
{
    for (uint32_t i = 0; scenario != NULL && i < scenario->expectation_count; i++)
        if (measure_has(scenario->expectations[i].path, TRAIT_ORDER))
            return true;
    return false;
}

static void guarantee_compare(struct gate *gate, struct probe (*probes)[VERSIONS], const char *queue, size_t guarantee)
{
    enum property property = guarantees[guarantee].property;
    g_autoptr(GPtrArray) gone = g_ptr_array_new();
    for (size_t i = 0; i < FAILURES; i++)
        if (probe_outcome(probes[i][BASELINE], queue, property) == OUTCOME_HELD &&
            probe_outcome(probes[i][CURRENT], queue, property) == OUTCOME_FAILED)
            g_ptr_array_add(gone, (char *)failures[i].words);
    if (gone->len == 0)
        return;
    g_autofree char *list = gone->pdata[0] != NULL ? names_words(gone, FAILURES) : NULL;
    bool is_remark = property == PROPERTY_FIFO && !expects_order(probes[0][BASELINE].scenario) &&
                     !expects_order(probes[0][CURRENT].scenario);
    finding_add(gate, is_remark ? "order" : "guarantee", is_remark ? OUTCOME_HELD : OUTCOME_FAILED,
                property_name(property),
                g_strdup_printf("queue %s no longer %s%s%s", queue, guarantees[guarantee].words,
                                list != NULL ? " after " : ", even without a failure", list != NULL ? list : ""));
}

/* The broker's guarantees end with the acknowledgement, so the oracle knows nothing of the work after it. */
static const char *early_acknowledger(const struct scenario *scenario, const char *queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (consumer_acks_early(&scenario->consumers[i]) &&
            g_str_equal(scenario->queues[scenario->consumers[i].queue].name, queue))
            return scenario->consumers[i].name;
    return NULL;
}

static void work_compare(struct gate *gate, const struct probe *calm, const char *queue)
{
    if (calm[BASELINE].scenario == NULL || calm[CURRENT].scenario == NULL)
        return;
    const char *consumer = early_acknowledger(calm[CURRENT].scenario, queue);
    if (consumer != NULL && early_acknowledger(calm[BASELINE].scenario, queue) == NULL)
        finding_add(
            gate, "guarantee", OUTCOME_FAILED, "at-least-once",
            g_strdup_printf(
                "queue %s no longer keeps the job of a worker that dies, because %s acknowledges before the work",
                queue, consumer));
}

static bool deduplicates(const struct scenario *scenario, const char *queue)
{
    bool has_consumer = false;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        if (!g_str_equal(scenario->queues[scenario->consumers[i].queue].name, queue))
            continue;
        if (scenario->consumers[i].dedupe_window == 0)
            return false;
        has_consumer = true;
    }
    return has_consumer;
}

/* The oracle promises `no-duplicate` only for a limited number of messages, which few scenarios have. */
static void dedupe_compare(struct gate *gate, const struct probe *calm, const char *queue)
{
    if (probe_outcome(calm[BASELINE], queue, PROPERTY_NO_DUPLICATE) == OUTCOME_FAILED &&
        calm[CURRENT].scenario != NULL && deduplicates(calm[BASELINE].scenario, queue) &&
        !deduplicates(calm[CURRENT].scenario, queue))
        finding_add(gate, "guarantee", OUTCOME_FAILED, "dedupe",
                    g_strdup_printf("queue %s now has a consumer that does not recognise duplicates", queue));
}

/* NULL: the probe has no such queue. */
static const struct scenario_queue *queue_named(struct probe probe, const char *name)
{
    for (uint32_t i = 0; probe.scenario != NULL && i < probe.scenario->queue_count; i++)
        if (g_str_equal(probe.scenario->queues[i].name, name))
            return &probe.scenario->queues[i];
    return NULL;
}

/* The limits at which a queue removes messages that were not processed; INFINITY: it has none. */
static const char *const removal_keys[] = {"ttl", "max-length", "max-bytes", "delivery-limit", "retention"};
static void removal_limits(const struct scenario_queue *queue, double ret_limits[G_N_ELEMENTS(removal_keys)])
{
    const struct queue_rules *rules = &queue->rules;
    bool drops = rules->overflow == OVERFLOW_DROP_HEAD, keeps_letters = rules->dead_letters != DEAD_LETTERS_NONE;
    ret_limits[0] = rules->has_ttl ? (double)rules->ttl_ns : INFINITY;
    ret_limits[1] = rules->has_max_length && drops ? (double)rules->max_length : INFINITY;
    ret_limits[2] = rules->has_max_bytes && drops ? (double)rules->max_bytes : INFINITY;
    ret_limits[3] = queue->delivery_limit != 0 && !keeps_letters ? (double)queue->delivery_limit : INFINITY;
    ret_limits[4] = queue->retention_ns != 0 ? (double)queue->retention_ns : INFINITY;
}

/* Compares the limits that remove messages. The table would miss these losses, because its failures avoid building a
 * backlog that reaches such a limit. */
static void removals_compare(struct gate *gate, const struct probe *calm, const char *name)
{
    double limits[VERSIONS][G_N_ELEMENTS(removal_keys)];
    for (enum version_id version = 0; version < VERSIONS; version++) {
        if (queue_named(calm[version], name) == NULL)
            return;
        removal_limits(queue_named(calm[version], name), limits[version]);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(removal_keys); i++)
        if (limits[CURRENT][i] < limits[BASELINE][i])
            finding_add(gate, "guarantee", OUTCOME_FAILED, "keeps-messages",
                        g_strdup_printf("queue %s %s unprocessed messages, because of its '%s'", name,
                                        isinf(limits[BASELINE][i]) ? "can now remove" : "is quicker to remove",
                                        removal_keys[i]));
}

void guarantees_compare(struct gate *gate)
{
    struct probe probes[FAILURES][VERSIONS];
    for (size_t i = 0; i < FAILURES; i++)
        for (enum version_id version = 0; version < VERSIONS; version++)
            probes[i][version] = probe_new(gate, version, i);
    const struct tree_node *queues = tree_get(gate->trees[BASELINE], "queues");
    for (size_t guarantee = 0; guarantee < G_N_ELEMENTS(guarantees); guarantee++)
        for (guint queue = 0; queue < tree_count(queues); queue++)
            guarantee_compare(gate, probes, tree_name_at(queues, queue), guarantee);
    for (guint queue = 0; queue < tree_count(queues); queue++) {
        work_compare(gate, probes[0], tree_name_at(queues, queue));
        dedupe_compare(gate, probes[0], tree_name_at(queues, queue));
        removals_compare(gate, probes[0], tree_name_at(queues, queue));
    }
    for (size_t i = 0; i < FAILURES; i++)
        for (enum version_id version = 0; version < VERSIONS; version++) {
            g_clear_pointer(&probes[i][version].shape, shape_free);
            g_clear_pointer(&probes[i][version].scenario, scenario_free);
        }
}
