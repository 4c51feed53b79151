/* Finds the safety settings that a gate's current version has weakened. Many of them leave every guarantee of the
 * oracle in place, and only matter in a failure that no table has, such as a second one during a repair. Each row gives
 * a setting a strength, whatever its spelling or the profile's default is. */
#include <math.h>

#include "commands/lab/run/baseline.h"
#include "sim/scenario/in_sync.h"
#include "sim/scenario/zones.h"

enum { STRENGTHS_MAX = 24 };

struct strengths { /* of one entry; both versions list the same settings in the same order */
    guint count;
    const char *words[STRENGTHS_MAX]; /* they follow the entry's name, and say what is weaker */
    double values[STRENGTHS_MAX];     /* more is safer; NAN: the setting does not apply */
};

static void strength_add(struct strengths *list, bool applies, double value, const char *words)
{
    g_assert(list->count < STRENGTHS_MAX);
    list->words[list->count] = words;
    list->values[list->count++] = applies ? value : NAN;
}

static double or_unlimited(double limit)
{
    return limit == 0 ? INFINITY : limit;
}

static double fsync_strength(const struct scenario_queue *queue)
{
    if (fsync_before_confirm(queue->fsync))
        return INFINITY;
    return queue->fsync == FSYNC_BACKGROUND ? 1 / (double)MAX(queue->fsync_interval_ns, 1) : 0;
}

/* Whether a majority of the replicas outlives the loss of any one zone. */
static bool survives_a_zone(const struct scenario *scenario, const struct scenario_queue *queue)
{
    for (uint32_t zone = 0; scenario->zones != NULL && zone < scenario->zones->count; zone++)
        if (2 * bits_count(zone_nodes(scenario, zone) & queue->replicas) >= bits_count(queue->replicas))
            return false;
    return true;
}

static struct strengths queue_strengths(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_queue *queue = &scenario->queues[index];
    bool is_passive = queue->replication == REPLICATION_PASSIVE && !queue->quorum;
    bool is_async = is_passive && queue->confirm_after == CONFIRM_AFTER_PRIMARY;
    struct strengths list = {0};
    strength_add(&list, true, bits_count(queue->replicas), "has fewer replicas");
    strength_add(&list, scenario->zones != NULL, survives_a_zone(scenario, queue),
                 "has half or more of its replicas in one zone");
    strength_add(&list, true, queue->durable && !queue->in_memory, "is no longer durable");
    strength_add(&list, queue->durable, fsync_strength(queue), "leaves confirmed messages without an fsync for longer");
    strength_add(&list, is_passive, queue->confirm_after, "waits for fewer replicas before a confirm");
    strength_add(&list, queue->replication == REPLICATION_ACTIVE, or_unlimited(queue->acks_needed),
                 "waits for fewer replicas before a confirm");
    strength_add(&list, is_passive, queue->min_in_sync, "accepts publishes with fewer replicas in sync");
    strength_add(&list, is_passive, !queue->unclean, "can elect a replica that lacks messages");
    strength_add(&list, is_passive, or_unlimited((double)queue->fall_back_ns),
                 "stops waiting for its followers sooner");
    strength_add(&list, is_passive, scenario->partition_handling == PARTITION_PAUSE_MINORITY, "can have two leaders");
    strength_add(&list, is_async, -(double)(queue->ship_every_ns + queue->ship_delay_ns), "replicates later");
    strength_add(&list, true, bits_count(queue->mirrors), "has fewer replicas in a standby site");
    strength_add(&list, queue->mirrors != 0, -(double)scenario->standby.delay_ns, "is mirrored later");
    strength_add(&list, queue->mirrors != 0 && queue->is_log, -(double)scenario->standby.offsets_ns,
                 "has its offsets mirrored less often");
    strength_add(&list, queue->replication == REPLICATION_ACTIVE, queue_writes_all(queue),
                 "stores each message on only one replica");
    strength_add(&list, true, queue->unavailable != UNAVAILABLE_DROP, "drops publishes while it is down");
    strength_add(&list, true, queue->rules.dead_letters, "protects its dead letters less");
    strength_add(&list, queue->rules.dead_letters != DEAD_LETTERS_NONE, queue->delivery_limit != 0,
                 "no longer moves a poison message to its dead-letter queue");
    strength_add(&list, true, queue->rules.single_active, "no longer has a single active consumer");
    strength_add(&list, queue->is_log, scenario->offset_replicas, "keeps fewer copies of its offsets");
    strength_add(&list, queue->is_log, or_unlimited((double)queue->retention_bytes), "retains fewer bytes");
    return list;
}

static struct strengths producer_strengths(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_producer *producer = &scenario->producers[index];
    bool has_queue = producer->queue < scenario->queue_count;
    struct strengths list = {0};
    strength_add(&list, true, producer->confirms, "no longer waits for confirms");
    strength_add(&list, producer->confirms && has_queue && scenario->queues[producer->queue].is_log,
                 scenario_acks(scenario, producer) == ACKS_ALL, "no longer waits for the followers");
    strength_add(&list, true, producer->persistent, "no longer sends persistent messages");
    strength_add(&list, producer->confirms, scenario_deduplicates(scenario, producer), "is no longer idempotent");
    strength_add(&list, producer->confirms, or_unlimited(producer->attempts_max), "gives a publish fewer attempts");
    strength_add(&list, true, or_unlimited((double)producer->deadline_ns), "gives up on a publish sooner");
    strength_add(&list, true, producer->has_ttl ? (double)producer->ttl_ns : INFINITY,
                 "lets its messages expire sooner");
    strength_add(&list, has_queue && scenario->queues[producer->queue].partitions > 1, producer->keys > 0,
                 "no longer keeps the order of each key");
    return list;
}

static struct strengths consumer_strengths(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_consumer *consumer = &scenario->consumers[index];
    bool is_member = scenario->queues[consumer->queue].is_log;
    struct strengths list = {0};
    strength_add(&list, true, consumer->auto_ack ? 0 : 2 - consumer->acks_first, "acknowledges earlier");
    strength_add(&list, is_member, consumer->member.commits_manually, "no longer commits after its work");
    strength_add(&list, is_member, !consumer->member.resets_to_latest, "skips records if it has no valid offset");
    strength_add(&list, consumer->job_retry.given, or_unlimited(consumer->job_retry.attempts),
                 "gives a job fewer attempts");
    strength_add(&list, true, consumer->dedupe_window, "remembers fewer processed messages");
    strength_add(&list, consumer->dedupe_window > 0 && consumer->count > 1, consumer->store.shared,
                 "no longer shares what its workers have processed");
    return list;
}

/* ---- the comparison ---- */

static const struct section {
    const char *noun;
    struct strengths (*strengths_of)(const struct scenario *scenario, uint32_t index);
} sections[] = {{"queue", queue_strengths}, {"producer", producer_strengths}, {"consumer", consumer_strengths}};

/* NULL: there is no such entry. Workers that publish results count as producers, too. */
static const char *entry_name(const struct scenario *scenario, const struct section *section, uint32_t index)
{
    if (section->strengths_of == queue_strengths)
        return index < scenario->queue_count ? scenario->queues[index].name : NULL;
    if (section->strengths_of == producer_strengths)
        return index < scenario->producer_count ? scenario->producers[index].name : NULL;
    return index < scenario->consumer_count ? scenario->consumers[index].name : NULL;
}

static void entry_compare(struct gate *gate, struct scenario *const *versions, const struct section *section,
                          uint32_t old)
{
    const char *name = entry_name(versions[BASELINE], section, old), *other;
    uint32_t current = 0;
    while ((other = entry_name(versions[CURRENT], section, current)) != NULL && !g_str_equal(name, other))
        current++;
    if (other == NULL)
        return;
    struct strengths before = section->strengths_of(versions[BASELINE], old);
    struct strengths now = section->strengths_of(versions[CURRENT], current);
    for (guint i = 0; i < before.count; i++)
        if (now.values[i] < before.values[i])
            finding_add(gate, "setting", OUTCOME_FAILED, name,
                        g_strdup_printf("%s %s %s", section->noun, name, now.words[i]));
}

void safety_compare(struct gate *gate)
{
    struct scenario *versions[VERSIONS];
    for (enum version_id version = 0; version < VERSIONS; version++)
        versions[version] = gate_scenario(gate, version, tree_collection(TREE_LIST, (struct place){0}));
    if (versions[BASELINE] != NULL && versions[CURRENT] != NULL) {
        for (const struct section *section = sections; section < sections + G_N_ELEMENTS(sections); section++)
            for (uint32_t old = 0; entry_name(versions[BASELINE], section, old) != NULL; old++)
                entry_compare(gate, versions, section, old);
        if (versions[BASELINE]->zones != NULL && versions[CURRENT]->zones == NULL)
            finding_add(gate, "test", OUTCOME_FAILED, "zones",
                        g_strdup("'zones' was removed, so the loss of a zone is no longer tested"));
    }
    for (enum version_id version = 0; version < VERSIONS; version++)
        g_clear_pointer(&versions[version], scenario_free);
}
