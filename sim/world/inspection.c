#include "sim/world/inspection.h"

#include "models/base/host.h"
#include "models/oracle/reported.h"
#include "sim/world/inside.h"
#include "sim/world/models.h"
#include "sim/world/shape_risks.h"

struct inspector *inspection_new(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    const struct model_facts *facts = &shape->model->facts;
    if (scenario->guest != NULL || !(facts->audited || (facts->raft_logs && facts->fixed_queues)))
        return NULL;
    struct inspector_config config = {.nodes = (uint16_t)shape->node_count,
                                      .queues = shape->oracle.queues,
                                      .clients = (uint16_t)shape->client_count,
                                      .only_raft = facts->fixed_queues,
                                      .power_loss = shape_may_crash(shape, true)};
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        config.wrong_clock |= scenario->faults[i].kind->clock != FAULT_CLOCK_RIGHT;
    struct inspector *inspector = host_reserve(inspector_block_bytes(&config));
    inspector_init(inspector, &config);
    for (uint32_t client = 0; client < shape->client_count; client++) {
        const struct client_config *member = &shape->client[client];
        if (client_is_member(member))
            inspector_add_member(inspector, shape->node_count + client, &member->member, member->queue,
                                 member->auto_ack);
    }
    return inspector;
}

void inspection_free(struct inspector *inspector)
{
    if (inspector != NULL)
        host_release(inspector, (uint64_t)((const struct arena *)(const void *)inspector)->limit * UNIT_BYTES);
}

bool inspection_stepped(struct inspector *inspector, const struct world *world, uint32_t actor,
                        const struct broker_input *in, const struct broker_output *outputs, uint32_t count,
                        struct mismatch *ret_mismatch)
{
    const struct world_shape *shape = world->shape;
    struct inspected_step step = {
        .broker = &shape->broker[0], .actor = actor, .in = in, .outputs = outputs, .count = count};
    if (shape_is_node(shape, actor)) {
        const struct disk *disk = world_block(world, shape_part_disk(shape, actor));
        step.end = disk->end;
        step.synced = disk->synced;
        step.views_synced = disk->views;
    }
    return inspector_step(inspector, &step, ret_mismatch);
}

void inspection_report(struct world *world, const struct mismatch *mismatch, const struct world_effects **ret_effects)
{
    world_judge(world, NULL, 0, ret_effects);
    world->observations[0] = (struct observation){.actor = mismatch->actor, .queue = mismatch->queue};
    oracle_step_reported(world->monitor, mismatch, &world->verdicts[0]);
    world->effects.observation_count = 1;
}
