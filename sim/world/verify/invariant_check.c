/* Connects a simulation to the invariant checker (models/invariants), which tests protocol rules such as "a node stores
 * its vote before it sends it". It passes on the input and outputs of each step, with the true state of the node's
 * disk. */
#include "sim/world/verify/invariant_check.h"

#include "models/base/host.h"
#include "models/oracle/invariant_violations.h"
#include "sim/world/inside.h"
#include "sim/world/models.h"
#include "sim/world/shape/shape_risks.h"

struct invariants *invariant_check_new(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    const struct model_facts *facts = &shape->model->facts;
    if (scenario->guest != NULL || !(facts->audited || (facts->raft_logs && facts->fixed_queues)))
        return NULL;
    struct invariants_config config = {.nodes = (uint16_t)shape->node_count,
                                       .queues = shape->oracle.queues,
                                       .clients = (uint16_t)shape->client_count,
                                       .only_raft = facts->fixed_queues,
                                       .power_loss = shape_may_crash(shape, true)};
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        config.wrong_clock |= scenario->faults[i].kind->clock != FAULT_CLOCK_RIGHT;
    struct invariants *invariants = host_reserve(invariants_block_bytes(&config));
    invariants_init(invariants, &config);
    for (uint32_t client = 0; client < shape->client_count; client++) {
        const struct client_config *member = &shape->client[client];
        if (client_is_member(member))
            invariants_add_member(invariants, shape->node_count + client, &member->member, member->queue,
                                  member->auto_ack);
    }
    return invariants;
}

void invariant_check_free(struct invariants *invariants)
{
    if (invariants != NULL)
        host_release(invariants, (uint64_t)((const struct arena *)(const void *)invariants)->limit * UNIT_BYTES);
}

bool invariant_check_stepped(struct invariants *invariants, const struct world *world, uint32_t actor,
                             const struct broker_input *in, const struct broker_output *outputs, uint32_t count,
                             struct mismatch *ret_mismatch)
{
    const struct world_shape *shape = world->shape;
    struct observed_step step = {
        .broker = &shape->broker[0], .actor = actor, .in = in, .outputs = outputs, .count = count};
    if (shape_is_node(shape, actor)) {
        const struct disk *disk = world_block(world, shape_part_disk(shape, actor));
        step.end = disk->end;
        step.synced = disk->synced;
        step.views_synced = disk->views;
    }
    return invariants_step(invariants, &step, ret_mismatch);
}

void invariant_check_report(struct world *world, const struct mismatch *mismatch,
                            const struct world_effects **ret_effects)
{
    world_judge(world, NULL, 0, ret_effects);
    world->observations[0] = (struct observation){.actor = mismatch->actor, .queue = mismatch->queue};
    oracle_step_reported(world->monitor, mismatch, &world->verdicts[0]);
    world->effects.observation_count = 1;
}
