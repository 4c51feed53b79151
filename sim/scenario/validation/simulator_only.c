/* Lists the settings that only the simulator implements. */
#include "sim/scenario/validation/simulator_only.h"

#include "sim/scenario/variants/scale.h"
#include "sim/scenario/zones.h"

static const char *found(const char *words, const struct tree_node *map, const char *key, struct place *ret_at)
{
    *ret_at = tree_get(map, key) != NULL ? tree_get(map, key)->at : (struct place){0};
    return words;
}

const char *simulator_only_setting(const struct scenario *scenario, const struct tree_node *root, struct place *ret_at)
{
    if (scale_factor(root != NULL ? root : scenario->tree) > 1)
        return found("'scale'", root, "scale", ret_at);
    if (scenario->zones != NULL)
        return found("'zones'", tree_get(root, "cluster"), "zones", ret_at);
    if (scenario->dependency_count > 0)
        return found("'dependencies'", root, "dependencies", ret_at);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->curve != NULL)
            return found("a rate curve", tree_entry(root, "producers", i), "rate", ret_at);
        if (producer->job.sets_service && producer->stage == 0)
            return found("'job'", tree_entry(root, "producers", i), "job", ret_at);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        const struct tree_node *map = tree_entry(root, "consumers", i);
        if (consumer->publisher != 0)
            return found("'publish-to'", map, "publish-to", ret_at);
        if (consumer->acks_first)
            return found("'ack: first'", map, "ack", ret_at);
        if (consumer->store.shared)
            return found("'dedupe.shared'", tree_get(map, "dedupe"), "shared", ret_at);
        if (consumer->job_timeout_ns != 0)
            return found("'job-timeout'", map, "job-timeout", ret_at);
        if (consumer->job_retry.given)
            return found("'job-retry'", map, "job-retry", ret_at);
        if (consumer->autoscale != NULL)
            return found("'autoscale'", map, "autoscale", ret_at);
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (fault_crashes_producer(&scenario->faults[i])) {
            const struct scenario_fault *it = &scenario->faults[i];
            *ret_at = (struct place){.line = it->place.line, .column = it->place.column};
            return "a 'kill' or 'stop' of a producer";
        }
    return NULL;
}
