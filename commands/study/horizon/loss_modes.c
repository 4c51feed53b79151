/* Decides in which ways a configuration can lose messages under given faults. The interval of a yearly loss needs no
 * allowance for the ways that are ruled out. */
#include "commands/study/horizon/internal.h"

#include "models/base/after_disconnect.h"
#include "sim/scenario/in_sync.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/zones.h"
#include "sim/world/shape/shape_risks.h"

#define FAILOVER_MAX_NS (3600 * NS_PER_S) /* a longer retention cannot run out during a failover */

static bool faults_hit_clients(const struct scenario *scenario)
{
    bool hit = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        hit |= fault_hits_any_client(scenario, &scenario->faults[i]);
    return hit;
}

bool consumers_finish_deliveries(const struct scenario *scenario)
{
    bool finish = !faults_hit_clients(scenario) && !scenario->has_pipelines;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        finish &= !scenario->queues[consumer->queue].is_log &&
                  (consumer->after_disconnect == AFTER_DISCONNECT_CONTINUE ||
                   (consumer->after_disconnect == AFTER_DISCONNECT_ABANDON && consumer->prefetch == 1));
    }
    return finish;
}

/* ---- the settings that permit a loss. Each function returns the key of one, or NULL. "": it has no key ---- */

static const char *producer_risk(const struct world_shape *shape, const struct scenario_producer *producer)
{
    if (!producer->confirms)
        return "confirms";
    if (scenario_confirms_early(shape->scenario, producer))
        return "acks";
    if (!producer->persistent && (shape_may_crash(shape, false) || shape_may_crash(shape, true)))
        return "persistent";
    return producer->has_ttl ? "ttl" : NULL;
}

/* `result-confirmed` and `jobs-finish` rule out a loss in a stage or a store, unless the worker acknowledges early. */
static const char *consumer_risk(const struct scenario *scenario, const struct scenario_consumer *consumer,
                                 bool offsets_may_skip)
{
    const struct scenario_queue *queue = &scenario->queues[consumer->queue];
    if (consumer->acks_first || (consumer->auto_ack && !queue->is_log))
        return "ack";
    if (queue->is_log && offsets_may_skip && consumer->member.commits_by_timer)
        return "commit-by";
    if (queue->is_log && offsets_may_skip && consumer->member.resets_to_latest)
        return "offset-reset";
    if (consumer->reject_ppm != 0 || consumer->poison_every != 0)
        return "reject";
    /* A delivery that waits for the claim of a dead worker can time out until it reaches the delivery limit. */
    int64_t timeout_ns = queue->rules.consumer_timeout_ns;
    bool times_out = consumer->store.shared && timeout_ns != 0 && timeout_ns / 2 < consumer->store.claim_ns;
    return times_out && queue->delivery_limit > 0 ? "dedupe.claim-timeout" : NULL;
}

/* `durability` covers only confirmed messages that no queue policy has removed. */
static const char *policy_risk(const struct scenario *scenario, const struct scenario_queue *queue)
{
    if (queue->delivery_limit > 0 && queue->delivery_limit <= scenario->fault_count)
        return "delivery-limit";
    if (queue->retention_ns != 0 || queue->retention_bytes != 0)
        return "retention";
    if (queue->rules.dead_letters != DEAD_LETTERS_NONE)
        return "dead-letter";
    if (queue->rules.has_max_length || queue->rules.has_max_bytes)
        return queue->rules.has_max_length ? "max-length" : "max-bytes";
    return queue->rules.has_ttl ? "ttl" : scenario_queue_expires(queue) || queue->confirms_early ? "" : NULL;
}

/* Of a queue that does not guarantee `durability`. */
static const char *durability_risk(const struct world_shape *shape, const struct scenario_queue *queue)
{
    if (shape_may_crash(shape, true) && !fsync_before_confirm(queue->fsync))
        return "fsync";
    if (!queue->durable)
        return "durable";
    if (queue->replication == REPLICATION_PASSIVE && queue->confirm_after == CONFIRM_AFTER_PRIMARY)
        return "confirm-after";
    if (queue->unclean)
        return "election.kind";
    if (queue->fall_back_ns > 0)
        return "fall-back-after";
    return queue->unavailable == UNAVAILABLE_DROP ? "unavailable" : "";
}

static char *key_path(const char *section, const char *name, const char *joint, const char *key)
{
    return key == NULL ? NULL : g_strconcat(section, ".", name, *key != '\0' ? joint : "", key, NULL);
}

/* The path of the first such key. The caller frees it. Clients come first, as they also take promises from queues. */
static char *risk_find(const struct scenario *scenario, bool offsets_may_skip)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    char *path = NULL;
    for (uint32_t i = 0; path == NULL && i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        path = key_path("consumers", consumer->name, ".", consumer_risk(scenario, consumer, offsets_may_skip));
    }
    for (uint32_t i = 0; path == NULL && i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        const char *key = producer_risk(shape, producer);
        path = producer->stage == 0
                   ? key_path("producers", producer->name, ".", key)
                   : key_path("consumers", scenario->consumers[producer->stage - 1].name, ".publisher.", key);
    }
    for (uint32_t i = 0; path == NULL && i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        bool durable = properties_has(shape->oracle_queue[i].promised, PROPERTY_DURABILITY);
        path = key_path("queues", queue->name, ".",
                        durable ? policy_risk(scenario, queue) : durability_risk(shape, queue));
    }
    shape_free(shape);
    return path;
}

static bool excludes_loss(const struct scenario *scenario, bool offsets_may_skip)
{
    g_autofree char *risk = risk_find(scenario, offsets_may_skip);
    return risk == NULL;
}

char *loss_risk_key(const struct scenario *scenario)
{
    struct scenario unwiped = *scenario;
    g_autofree struct scenario_fault *faults = unwiped.faults =
        g_memdup2(scenario->faults, scenario->fault_count * sizeof *faults);
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        faults[i].wipe = false;
        faults[i].wipe_ppm = 0;
    }
    return risk_find(&unwiped, true);
}

/* ---- the safety of an episode ---- */

/* Kafka's controller can elect a replica with an empty disk, although another replica has the messages. */
static bool controller_elects(const struct scenario *scenario)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    bool elects = false;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        elects |= shape->oracle_queue[i].fences;
    shape_free(shape);
    return elects;
}

/* Removes the risks that a single failover cannot trigger. Kafka needs no fsync for it, because it elects an in-sync
 * replica that has not crashed. */
static void failover_relax(struct scenario_queue *queue, bool controlled)
{
    if (queue->retention_ns >= FAILOVER_MAX_NS)
        queue->retention_ns = 0;
    if (controlled && queue->confirm_after == CONFIRM_AFTER_ALL)
        queue->fsync = FSYNC_EACH;
}

enum safety safety_of(const struct scenario *scenario, guint first_fault, bool wipes, bool simple)
{
    struct scenario changed = *scenario;
    changed.fault_count -= first_fault;
    g_autofree struct scenario_fault *faults = changed.faults = g_new(struct scenario_fault, changed.fault_count + 1);
    g_autofree struct scenario_queue *queues = changed.queues =
        g_memdup2(scenario->queues, scenario_queue_total(scenario) * sizeof *queues);
    bool crashes = true;
    for (uint32_t i = 0; i < changed.fault_count; i++) {
        faults[i] = scenario->faults[first_fault + i];
        faults[i].wipe &= wipes;
        crashes &= (fault_effects(&faults[i]) & FAULT_CRASHES) != 0;
    }
    if (excludes_loss(&changed, true))
        return SAFE_AS_PROMISED;
    for (uint32_t i = 0; i < changed.fault_count; i++)
        faults[i].wipe = false;
    bool controlled = controller_elects(&changed), one_crash = simple && crashes;
    bool only_failover = one_crash && !faults_hit_clients(&changed);
    for (uint32_t i = 0; only_failover && i < scenario_queue_total(scenario); i++)
        failover_relax(&queues[i], controlled);
    if ((simple || !controlled) && excludes_loss(&changed, !only_failover))
        return SAFE_WITH_A_COPY;
    for (uint32_t i = 0; i < scenario_queue_total(scenario); i++)
        if (queues[i].confirm_after == CONFIRM_AFTER_PRIMARY)
            queues[i].confirm_after = CONFIRM_AFTER_ALL;
    return one_crash && !controlled && excludes_loss(&changed, true) ? SAFE_ONCE_REPLICATED : SAFE_NEVER;
}
