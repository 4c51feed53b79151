/* Frees a scenario. */
#include "sim/scenario/changing_load.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/sections/load_zones.h"
#include "sim/scenario/yaml/tree.h"

static void lists_free(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        g_free(scenario->producers[i].name);
        if (scenario->producers[i].curve)
            g_free(scenario->producers[i].curve->points);
        g_free(scenario->producers[i].curve);
        g_free(scenario->producers[i].trace_ns);
        g_free(scenario->producers[i].trace_size);
        g_free(scenario->producers[i].routing_key);
        g_free(scenario->producers[i].bodies);
        g_free(scenario->producers[i].body);
        g_free(scenario->producers[i].content_type);
        g_free(scenario->producers[i].further);
        headers_clear(&scenario->producers[i].headers);
    }
    for (uint32_t i = 0; i < scenario->exchange_count; i++)
        g_free(scenario->exchanges[i].name);
    for (uint32_t i = 0; i < scenario->binding_count; i++) {
        g_free(scenario->bindings[i].routing_key);
        headers_clear(&scenario->bindings[i].arguments);
    }
    for (uint32_t i = 0; i < scenario->turn_count; i++)
        g_free(scenario->turns[i].targets);
    g_free(scenario->turns);
    g_free(scenario->trail_origin);
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        g_free(scenario->expectations[i].path);
        g_free(scenario->expectations[i].text);
        g_free(scenario->expectations[i].permits);
    }
    for (uint32_t i = 0; i < scenario->table_count; i++) {
        g_free(scenario->tables[i].file);
        g_free(scenario->tables[i].values_ns);
    }
    for (uint32_t i = 0; i < scenario->dependency_count; i++)
        g_free(scenario->dependencies[i].name);
    g_free(scenario->dependencies);
    g_free(scenario->exchanges);
    g_free(scenario->bindings);
    g_free(scenario->producers);
    g_free(scenario->expectations);
    g_free(scenario->tables);
}

static void fault_clear(struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->group_count; i++)
        g_free(fault->groups[i].members);
    g_free(fault->groups);
    g_free(fault->when.text);
    g_free(fault->name);
}

static void points_free(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->point_count; i++)
        scenario_free(scenario->points[i]);
    for (uint32_t i = 0; i < scenario->varied_count; i++) {
        g_free(scenario->varied[i].path);
        g_free(scenario->varied[i].value);
        g_free(scenario->varied[i].number);
    }
    g_free(scenario->points);
    g_free(scenario->varied);
}

void scenario_free(struct scenario *scenario)
{
    if (!scenario)
        return;
    if (scenario->guest)
        scenario->guest_free(scenario->guest);
    lists_free(scenario);
    points_free(scenario);
    for (uint32_t i = 0; i < scenario->node_count; i++)
        g_free(scenario->nodes[i].name);
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        g_free(scenario->queues[i].name);
        g_free(scenario->queues[i].dead_letter_key);
    }
    for (uint32_t i = 0; i < scenario->further_queue_count; i++)
        g_free(scenario->queues[scenario->queue_count + i].name);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        g_free(scenario->consumers[i].name);
        g_free(scenario->consumers[i].autoscale);
        g_free(scenario->consumers[i].member.group);
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        fault_clear(&scenario->faults[i]);
    g_free(scenario->nodes);
    if (scenario->zones) {
        zone_lists_free(scenario->zones->of_producers, scenario->producer_count);
        zone_lists_free(scenario->zones->of_consumers, scenario->consumer_count);
    }
    g_free(scenario->zones);
    g_free(scenario->queues);
    g_free(scenario->consumers);
    g_free(scenario->faults);
    tree_free(scenario->tree);
    tree_free(scenario->source);
    tree_free(scenario->skipped);
    g_free(scenario->name);
    g_free(scenario->variant);
    g_strfreev(scenario->model_settings);
    g_free(scenario->description);
    evidence_free(scenario->evidence);
    g_free(scenario->program.message_id);
    g_strfreev(scenario->program.may_lose);
    g_strfreev(scenario->program.accepted);
    for (uint32_t i = 0; i < scenario->program.role_count; i++)
        g_free(scenario->program.roles[i].name);
    g_free(scenario->program.roles);
    g_free(scenario->broker.name);
    g_free(scenario->broker.dir);
    g_strfreev(scenario->broker.config);
    g_free(scenario->file);
    g_free(scenario);
}
