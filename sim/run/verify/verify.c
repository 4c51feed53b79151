/* Runs the slow self-checks of the setting `cluster.verify` during a simulation (verify.h). It checks the protocol
 * rules and the counters of the nodes, and compares clients with an independent model, their shadow. */
#include "sim/run/verify/verify.h"

#include "models/base/block_size_cap.h"
#include "models/base/host.h"
#include "models/contract/observed_nodes.h"
#include "sim/run/verify/verify_client.h"
#include "sim/world/part.h"
#include "sim/world/verify/invariant_check.h"
#include "sim/world/verify/replica_check.h"

/* A node is verified after at least so many steps, and after more of them the more memory it uses. */
#define STEPS_BETWEEN_MIN 64u
#define UNITS_PER_STEP 8u
#define STEPS_AFTER_REJOIN 16u /* in which a replica may reach the position of another */

struct watched {
    uint32_t steps;       /* of a node, since it was verified */
    uint32_t idle_steps;  /* in a row, which only asked for the next one */
    uint32_t comparisons; /* of a node: its next steps that are followed by a comparison with its peers */
    struct shadow shadow; /* of a client */
};

struct verifier {
    struct step_watcher watcher;
    const struct world_shape *shape;
    const struct world *world;
    struct invariants *invariants; /* NULL: none */
    struct mismatch breach;        /* the first one of the present action; MISMATCH_NONE: none */
    struct mismatch divergence;    /* the first result of replica_check.h; see verifier_end() */
    uint32_t stepped;              /* 1 + the node that the present action has stepped; 0: none */
    bool rejoined, lag_checked;    /* in that step */
    void *scratch;                 /* zero; as long as the largest node */
    uint64_t scratch_bytes;
    struct watched watched[]; /* by actor */
};

static uint64_t verifier_bytes(const struct world_shape *shape)
{
    return sizeof(struct verifier) + shape->actor_count * sizeof(struct watched);
}

static void node_verify(struct verifier *verifier, struct watched *watched, const struct arena *core)
{
    const struct model *model = verifier->shape->model;
    if (model->verify == NULL ||
        ++watched->steps < STEPS_BETWEEN_MIN + (core->top - core->freed_units) / UNITS_PER_STEP)
        return;
    watched->steps = 0;
    watched->comparisons += watched->comparisons == 0;
    model->verify((const void *)core, verifier->scratch, (uint64_t)core->limit * UNIT_BYTES);
}

/* Work without an output frees or passes at least one unit of memory in each step, or reads the disk. */
static void progress_verify(struct watched *watched, const struct arena *core, const struct broker_input *in,
                            const struct broker_output *outputs, uint32_t count)
{
    bool idle = in->kind == INPUT_CONTINUE && count == 1 && outputs[0].kind == OUTPUT_CONTINUE;
    uint64_t disk_bytes = in->disk != NULL ? in->disk->end - in->disk->start : 0;
    watched->idle_steps = idle ? watched->idle_steps + 1 : 0;
    DEMAND(watched->idle_steps <= core->top + disk_bytes, "an actor that continues its work gets somewhere");
}

static void client_verify(struct verifier *verifier, uint32_t actor, const void *core, const struct broker_input *in,
                          const struct broker_output *outputs, uint32_t count)
{
    const struct client_config *config = &verifier->shape->client[actor - verifier->shape->node_count];
    if (client_has_steps(config)) /* the shadows do not model these steps */
        return;
    if (!world_actor_up(verifier->world, actor)) {
        shadow_step_down(&verifier->watched[actor].shadow, in, outputs, count);
        return;
    }
    uint64_t omitted = shadow_step(&verifier->watched[actor].shadow, config, core, in, outputs, count);
    if (omitted != 0 && verifier->breach.kind == MISMATCH_NONE)
        verifier->breach =
            invariants_omission(&(struct message){.producer = actor, .sequence = omitted, .route = config->queue});
}

static bool compares_replicas(const struct verifier *verifier)
{
    return verifier->invariants != NULL && verifier->shape->scenario->model == MODEL_BROKER &&
           verifier->shape->pair_count > 0 && verifier->divergence.kind == MISMATCH_NONE;
}

/* Wrong state often leaves with its message, so it must be seen soon after the snapshot or restart that caused it. */
static void replica_stepped(struct verifier *verifier, uint32_t node, const struct broker_input *in,
                            const struct broker_output *outputs, uint32_t count)
{
    verifier->stepped = 1 + node;
    verifier->lag_checked |= in->kind == INPUT_TIMER && in->timer == BROKER_TIMER_LAG;
    for (uint32_t i = 0; i < count; i++)
        verifier->rejoined |= outputs[i].kind == OUTPUT_OBSERVE && outputs[i].u.observation.kind == OBSERVE_PLACED &&
                              placed_by_decode(&outputs[i].u.observation) == PLACED_BY_COPY;
    if (verifier->rejoined)
        verifier->watched[node].comparisons = STEPS_AFTER_REJOIN;
}

static void replica_compare(struct verifier *verifier, uint32_t node, bool with_peers, bool with_disk)
{
    if (with_peers && compares_replicas(verifier))
        verifier->divergence = replica_check_peers(verifier->world, node);
    if (with_disk && compares_replicas(verifier))
        verifier->divergence = replica_check_disk(verifier->world, node, verifier->scratch);
}

static void replica_verify(struct verifier *verifier, uint32_t node)
{
    struct watched *watched = &verifier->watched[node];
    if ((verifier->lag_checked || watched->comparisons > 0) && compares_replicas(verifier))
        verifier->divergence = replica_check_joiners(verifier->world, node, verifier->lag_checked);
    replica_compare(verifier, node, watched->comparisons > 0, verifier->rejoined);
    watched->comparisons -= watched->comparisons > 0;
    verifier->stepped = 0;
    verifier->rejoined = verifier->lag_checked = false;
}

static void verifier_stepped(struct step_watcher *watcher, uint32_t actor, const void *core,
                             const struct broker_input *in, const struct broker_output *outputs, uint32_t count)
{
    struct verifier *verifier = (struct verifier *)watcher;
    const struct world_shape *shape = verifier->shape;
    struct watched *watched = &verifier->watched[actor];
    progress_verify(watched, core, in, outputs, count);
    if (shape_is_node(shape, actor)) {
        node_verify(verifier, watched, core);
        replica_stepped(verifier, actor, in, outputs, count);
    } else if (!client_is_member(&shape->client[actor - shape->node_count])) {
        client_verify(verifier, actor, core, in, outputs, count);
        return;
    }
    struct mismatch breach;
    if (verifier->invariants != NULL &&
        !invariant_check_stepped(verifier->invariants, verifier->world, actor, in, outputs, count, &breach) &&
        verifier->breach.kind == MISMATCH_NONE)
        verifier->breach = breach;
}

bool verifier_report(struct verifier *verifier, struct world *world, const struct world_effects **ret_effects)
{
    if (verifier->stepped != 0)
        replica_verify(verifier, verifier->stepped - 1);
    if (verifier->breach.kind == MISMATCH_NONE)
        return false;
    invariant_check_report(world, &verifier->breach, ret_effects);
    verifier->breach.kind = MISMATCH_NONE;
    return true;
}

bool verifier_end(struct verifier *verifier, struct world *world, const struct world_effects **ret_effects)
{
    for (uint32_t node = 0; node < verifier->shape->node_count; node++)
        replica_compare(verifier, node, true, true);
    verifier->breach = verifier->divergence;
    return verifier_report(verifier, world, ret_effects);
}

struct verifier *verifier_new(const struct world_shape *shape, struct world *world)
{
    struct verifier *verifier = host_reserve(verifier_bytes(shape));
    verifier->watcher.stepped = verifier_stepped;
    verifier->shape = shape;
    verifier->world = world;
    verifier->invariants = invariant_check_new(shape);
    for (uint32_t node = 0; node < shape->node_count; node++)
        if (shape->actors[node].block_bytes > verifier->scratch_bytes)
            verifier->scratch_bytes = block_capped(shape->actors[node].block_bytes);
    verifier->scratch = host_reserve(verifier->scratch_bytes);
    world_use_watcher(world, &verifier->watcher);
    return verifier;
}

void verifier_pass(struct verifier *verifier, struct state_pass *pass)
{
    pass_bytes(pass, verifier, verifier_bytes(verifier->shape));
    if (verifier->invariants != NULL)
        pass_arena(pass, (struct arena *)(void *)verifier->invariants);
    for (uint32_t actor = 0; actor < verifier->shape->actor_count; actor++) {
        struct shadow *shadow = &verifier->watched[actor].shadow;
        pass_vector(pass, &shadow->items);
        pass_vector(pass, &shadow->consumer.processed);
        pass_vector(pass, &shadow->consumer.withheld);
    }
}

void verifier_free(struct verifier *verifier)
{
    if (verifier == NULL)
        return;
    for (uint32_t actor = 0; actor < verifier->shape->actor_count; actor++)
        shadow_free(&verifier->watched[actor].shadow);
    invariant_check_free(verifier->invariants);
    host_release(verifier->scratch, verifier->scratch_bytes);
    host_release(verifier, verifier_bytes(verifier->shape));
}
