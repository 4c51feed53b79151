/* Decides how a node's failure detector reacts to a silent peer: it only reports a suspicion, or it closes the
 * connection. Also computes how long the detectors take. See suspicion.h. */
#include "sim/world/suspicion.h"

#include "models/base/check.h"
#include "models/base/units.h"
#include "sim/world/blocks.h"

enum action_kind suspicion_action(const struct world_shape *shape, uint32_t detector)
{
    const struct detector_config *config = scenario_detector(shape->scenario, detector);
    if (config->only_suspects)
        return ACTION_SUSPECT;
    bool waits_differ = shape->silence_ns > 0 ? detector > 0 : scenario_uses_on_suspect(shape->scenario);
    return detector_counts_bytes(config) && waits_differ ? ACTION_HANG_UP : ACTION_GIVE_UP;
}

bool suspicion_can(const struct world_shape *shape, enum action_kind kind)
{
    for (uint32_t i = 0; i < scenario_detector_count(shape->scenario); i++)
        if (suspicion_action(shape, i) == kind)
            return true;
    return false;
}

int64_t suspicion_tolerance_ns(const struct scenario *scenario)
{
    int64_t least_ns = NS_NEVER;
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++) {
        const struct detector_config *config = scenario_detector(scenario, i);
        if (detector_watches(config) && detector_tolerance_ns(config) < least_ns)
            least_ns = detector_tolerance_ns(config);
    }
    return least_ns;
}

/* The first detector that closes counts, and the last one that trusts. */
int64_t suspicion_settled_ns(const struct scenario *scenario)
{
    int64_t closed_ns = NS_NEVER, trusted_ns = 0;
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++) {
        const struct detector_config *config = scenario_detector(scenario, i);
        if (!detector_watches(config))
            continue;
        int64_t slowest_ns = detector_slowest_ns(config);
        int64_t next_look_ns = ns_later(detector_silence_ns(config), detector_check_ns(config));
        if (config->only_suspects && next_look_ns > trusted_ns)
            trusted_ns = next_look_ns;
        if (!config->only_suspects && slowest_ns < closed_ns)
            closed_ns = slowest_ns;
    }
    return ns_later(closed_ns, trusted_ns);
}

#define SESSION_OTHERWISE_NS (2 * NS_PER_S)

int64_t suspicion_session_ns(const struct scenario *scenario)
{
    const struct detector_config *config = &scenario->detector;
    if (config->kind == DETECTOR_FRESHNESS)
        return ns_later(config->interval_ns, config->alpha_ns);
    return detector_watches(config) ? ns_later(detector_tolerance_ns(config), detector_silence_ns(config))
                                    : SESSION_OTHERWISE_NS;
}

int64_t suspicion_check_ns(const struct scenario *scenario)
{
    return scenario->session_checks == 0 ? 0 : (suspicion_session_ns(scenario) - 1) / scenario->session_checks + 1;
}

void suspicion_step(const struct part_context *context, struct connection *connection, const struct part_input *in,
                    struct part_effects *effects)
{
    const struct world_shape *shape = context->shape;
    uint32_t number = in->part - shape_part_connection(shape, 0), node = shape_actor_at(shape, number, in->end);
    uint16_t slot = shape_slot_at(shape, number, in->end);
    CHECK(connection->end[in->end] == END_OPEN);
    if (in->kind == PART_SUSPICION_HANG_UP) {
        struct part_input close = *in;
        close.kind = PART_CONNECTION_CLOSE;
        effect_input(effects, node, PART_ACTOR_LOST)->connection = slot;
        connection_step(context, connection, &close, effects);
        return;
    }
    bool suspects = in->kind == PART_SUSPICION_BEGIN;
    CHECK(connection->watch[in->end].suspects != suspects);
    connection->watch[in->end].suspects = suspects;
    if (!shape->model->facts.takes_suspicions)
        return;
    struct part_input *told = effect_input(effects, node, suspects ? PART_ACTOR_SUSPECTED : PART_ACTOR_TRUSTED);
    told->connection = slot;
    told->value = shape_actor_at(shape, number, 1u - in->end);
}

bool shape_falls_silent(const struct world_shape *shape)
{
    for (uint32_t i = 0; i < shape->scenario->fault_count; i++)
        if (fault_effects(&shape->scenario->faults[i]) & (FAULT_SILENCES | FAULT_LOSES_POWER))
            return true;
    return false;
}
