/* Recognises the runs in which the simulator is known to differ from a real broker. Each case was measured, or is a
 * documented limit of the broker, and its condition is as narrow as its cause. So reports show these warnings by
 * default, unlike the doubts of sim/scenario/profiles/evidence.h, which right and wrong predictions get alike. */
#include "commands/study/experiment/mismatches.h"

#include "models/base/bits.h"
#include "models/base/units.h"
#include "sim/scenario/in_sync.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/profiles/situations.h"
#include "sim/scenario/zones.h"

#define QUEUES_NAMED_MAX 3

struct queue_runs {
    const struct experiment *experiment;
    const struct scenario *scenario;
    const bool *injected; /* by fault */
    unsigned situations;  /* bits of enum profile_situation */
    uint32_t queue;
};

double experiment_highest(const struct experiment *experiment, const char *path)
{
    double most = 0;
    for (guint run = 0; run < experiment->results->len; run++) {
        double value = result_value(experiment->results->pdata[run], path);
        most = value > most ? value : most;
    }
    return most;
}

double experiment_highest_in_queue(const struct experiment *experiment, uint32_t queue, const char *measure)
{
    g_autofree char *subject = measures_subject("queues", experiment->scenario->queues[queue].name);
    g_autofree char *path = g_strconcat(subject, ".", measure, NULL);
    return experiment_highest(experiment, path);
}

static double highest(const struct queue_runs *runs, const char *measure)
{
    return experiment_highest_in_queue(runs->experiment, runs->queue, measure);
}

/* ---- nodes that are cut off ---- */

/* The nodes that it can select, with the roles as they are at the start. */
static node_set selector_candidates(const struct scenario *scenario, const struct scenario_selector *selector)
{
    switch (selector->kind) {
    case SELECT_NODES:
        return selector->nodes;
    case SELECT_PRIMARY:
        return node_bit(scenario->queues[selector->queue].first);
    case SELECT_BACKUPS:
        return scenario->queues[selector->queue].replicas & ~node_bit(scenario->queues[selector->queue].first);
    case SELECT_REPLICAS:
        return scenario->queues[selector->queue].replicas;
    default:
        return selector->kind < SELECT_PRODUCER ? ~(node_set)0 >> (NODES_MAX - scenario->node_count) : 0;
    }
}

/* Empty if the group has a majority of the nodes. */
static node_set group_minority(const struct scenario *scenario, const struct scenario_group *group)
{
    node_set nodes = 0;
    uint32_t count = 0;
    for (const struct scenario_selector *it = group->members; it < group->members + group->count; it++) {
        nodes |= selector_candidates(scenario, it);
        count += it->count != 0 ? it->count : bits_count(selector_candidates(scenario, it));
    }
    return 2 * count <= scenario->node_count ? nodes : 0;
}

/* Those that a `partition` or `cut` separates from other nodes, while their clients still reach them. */
static node_set nodes_cut_off(const struct queue_runs *runs)
{
    const struct scenario *scenario = runs->scenario;
    node_set nodes = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (!runs->injected[i] || fault->kind->effects != FAULT_SILENCES)
            continue;
        for (uint32_t group = 0; group < fault->group_count; group++)
            nodes |= group_minority(scenario, &fault->groups[group]);
        if (fault->kind->scope == FAULT_OF_LINK && fault->target.kind < SELECT_PRODUCER &&
            fault->other.kind < SELECT_PRODUCER)
            nodes |= selector_candidates(scenario, &fault->target) | selector_candidates(scenario, &fault->other);
    }
    return nodes;
}

/* ---- the cases ---- */

/* A simulated follower has one connection to its leader, so its call for votes precedes the publishes that it forwards.
 * NATS 2.15.3 has a pool of routes (DEFAULT_ROUTE_POOL_SIZE), and behaves like the simulator with `pool_size: -1`. */
static bool votes_precede_publishes(const struct queue_runs *runs)
{
    const struct scenario *scenario = runs->scenario;
    const struct scenario_queue *queue = &scenario->queues[runs->queue];
    if (scenario->profile != &profile_nats || !queue->quorum)
        return false;
    node_set followers = nodes_cut_off(runs) & queue->replicas & ~node_bit(queue->first);
    bool forwards = false;
    const struct world_shape *shape = runs->experiment->shape;
    for (const struct client_config *it = shape->client; it < shape->client + shape->client_count; it++)
        forwards |= it->kind == CLIENT_PRODUCER && it->queue == runs->queue && (followers & node_bit(it->first_node));
    return forwards && experiment_highest(runs->experiment, "elections.held") > 0 &&
           highest(runs, "messages.failed") + highest(runs, "messages.lost_total") > 0;
}

/* Measured in the accuracy sample (nats-55, nats-60 and nats-78). Messages are lost even if none was waiting. */
static bool all_replicas_lose_unsynced_data(const struct queue_runs *runs)
{
    const struct scenario *scenario = runs->scenario;
    const struct scenario_queue *queue = &scenario->queues[runs->queue];
    bool confirms_unsynced = queue->fsync == FSYNC_BACKGROUND || queue->fsync == FSYNC_NEVER;
    for (uint32_t i = 0; i < scenario->fault_count && queue->quorum && confirms_unsynced; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (runs->injected[i] && (fault->kind->effects & FAULT_LOSES_POWER) != 0 && fault->target.count == 0 &&
            (queue->replicas & ~selector_candidates(scenario, &fault->target)) == 0)
            return true;
    }
    return false;
}

/* The broker then expects an earlier sequence number than the producer's next one. Skipped messages are still in the
 * log. Only librdkafka has `retry.check`. */
static bool log_forgets_sequence(const struct queue_runs *runs)
{
    bool exposed = false;
    for (uint32_t i = 0; i < runs->scenario->producer_count; i++) {
        const struct scenario_producer *producer = &runs->scenario->producers[i];
        exposed |= producer->queue == runs->queue && producer->retry_check_ns != 0 &&
                   scenario_is_idempotent(runs->scenario, producer);
    }
    return exposed &&
           (highest(runs, "messages.erased") > 0 || highest(runs, "messages.lost") > highest(runs, "messages.skipped"));
}

static bool only_replica_is_fenced(const struct queue_runs *runs)
{
    const struct scenario *scenario = runs->scenario;
    const struct scenario_queue *queue = &scenario->queues[runs->queue];
    if (queue->replication != REPLICATION_NONE)
        return false;
    node_set hosts = 0;
    for (uint32_t partition = 0; partition < queue_partitions(queue); partition++)
        hosts |= scenario->queues[scenario_partition(scenario, runs->queue, partition)].replicas;
    return (hosts & nodes_cut_off(runs)) != 0 &&
           experiment_highest(runs->experiment, "detector.detection_time.max") > 0;
}

/* As in the recording drawn-38-27. */
static bool ttl_ends_without_majority(const struct queue_runs *runs)
{
    const struct scenario_queue *queue = &runs->scenario->queues[runs->queue];
    return (runs->situations & WHEN_TTL_STALLS) != 0 && queue->quorum && queue->rules.has_ttl &&
           highest(runs, "outage.publish.longest") * NS_PER_S > (double)queue->rules.ttl_ns;
}

static const struct known_mismatch {
    const char *broker; /* the title of its profiles */
    bool (*occurs)(const struct queue_runs *runs);
    const char *before, *after; /* the names of the queues */
} mismatches[] = {
    {"NATS", votes_precede_publishes, "NATS may lose or fail far fewer publishes to",
     "after a follower is cut off, because its votes use a separate connection"},
    {"NATS", all_replicas_lose_unsynced_data, "NATS can lose confirmed messages of",
     "after all replicas lose power, even where the simulator loses none"},
    {"Kafka", log_forgets_sequence, "publishing to",
     "may never resume: an idempotent librdkafka can fail permanently once the log has lost confirmed messages"},
    {"Kafka", only_replica_is_fenced, "Kafka stops serving",
     "while the only replica's broker is fenced, but the simulator carries on"},
    {"RabbitMQ", ttl_ends_without_majority, "RabbitMQ can lose confirmed messages of",
     "because their TTL already runs while they wait for a majority"},
};

/* NULL: it occurs in no queue. */
static char *mismatch_sentence(const struct known_mismatch *mismatch, struct queue_runs runs)
{
    g_autoptr(GString) names = g_string_new(NULL);
    uint32_t count = 0;
    for (runs.queue = 0; runs.queue < runs.scenario->queue_count; runs.queue++)
        if (mismatch->occurs(&runs) && ++count <= QUEUES_NAMED_MAX)
            g_string_append_printf(names, "%s'%s'", count > 1 ? ", " : "", runs.scenario->queues[runs.queue].name);
    if (count > QUEUES_NAMED_MAX)
        g_string_append_printf(names, " and %u more", count - QUEUES_NAMED_MAX);
    return count > 0 ? g_strjoin(" ", mismatch->before, names->str, mismatch->after, NULL) : NULL;
}

GPtrArray *mismatches_find(const struct experiment *experiment, const bool *injected, unsigned unmet)
{
    const struct scenario *scenario = experiment->scenario;
    const struct queue_runs runs = {experiment, scenario, injected, .situations = situations_of(scenario, injected)};
    GPtrArray *sentences = evidence_limits_reached(scenario, injected, unmet);
    for (size_t i = 0; i < G_N_ELEMENTS(mismatches) && evidence_lack(scenario) == NULL; i++) {
        bool applies = g_str_equal(mismatches[i].broker, scenario->profile->title);
        char *sentence = applies ? mismatch_sentence(&mismatches[i], runs) : NULL;
        if (sentence != NULL)
            g_ptr_array_add(sentences, sentence);
    }
    return sentences;
}
