/* Saves and restores snapshots of a simulation, so that `crashq hunt --swarm` and the search for the cause of a loss
 * can try other faults without starting again. It also selects the faults and the length with which a run goes on (a
 * branch).
 *
 * A snapshot returns to the same simulator. So all pointers between the pieces of the state stay valid, and the pieces
 * are copied as bytes. Only the items of vectors lie elsewhere afterwards.
 *
 * run_pass() lists the pieces once for all directions. A new member of a listed struct needs no change here, unless it
 * owns memory. */
#include "sim/run/snapshot.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/host_reuse.h"
#include "sim/run/simulator_state.h"
#include "sim/run/verify/verify.h"

enum pass_kind { PASS_MEASURE, PASS_SAVE, PASS_RELEASE, PASS_RESTORE };

struct state_pass {
    enum pass_kind kind;
    unsigned char *copy;
    uint64_t bytes; /* so far */
};

struct saved_run {
    const struct simulator *of;
    struct world_snapshot *world;
    unsigned char *copy; /* behind this struct */
    uint64_t bytes;
};

void pass_bytes(struct state_pass *pass, void *state, uint64_t bytes)
{
    if (pass->kind == PASS_SAVE && bytes > 0)
        memcpy(pass->copy + pass->bytes, state, bytes);
    if (pass->kind == PASS_RESTORE && bytes > 0)
        memcpy(state, pass->copy + pass->bytes, bytes);
    pass->bytes += bytes;
}

void pass_vector(struct state_pass *pass, struct vector *vector)
{
    uint64_t count = vector->count;
    if (pass->kind == PASS_RELEASE && vector->items != NULL)
        vector_free(vector);
    if (pass->kind == PASS_RESTORE) {
        *vector = (struct vector){.item_bytes = vector->item_bytes};
        while (vector->capacity < count)
            vector_double(vector);
        vector->count = count;
    }
    pass_bytes(pass, vector->items, count * vector->item_bytes);
}

void pass_arena(struct state_pass *pass, struct arena *arena)
{
    if (pass->kind == PASS_RELEASE) {
        memset(arena, 0, arena_used_bytes(arena));
        return;
    }
    pass_bytes(pass, arena, sizeof *arena);
    pass_bytes(pass, arena + 1, arena_used_bytes(arena) - sizeof *arena);
}

static void run_pass(struct state_pass *pass, struct simulator *sim)
{
    pass_bytes(pass, sim, sim->own_bytes);
    pass_vector(pass, &sim->targets);
    pass_vector(pass, &sim->queue.slots);
    pass_vector(pass, &sim->queue.far.chunks);
    for (uint32_t actor = 0; actor < host_slot_count(sim->shape); actor++) {
        pass_vector(pass, &sim->host_slots[actor].waiting);
        pass_vector(pass, &sim->host_slots[actor].cpu_queue);
        pass_vector(pass, &sim->host_slots[actor].slowing);
        pass_vector(pass, &sim->host_slots[actor].impaired);
    }
    for (uint32_t lane = 0; sim->lossy_links != NULL && lane < 2 * sim->shape->connection_count; lane++) {
        struct lossy_link *link = &sim->lossy_links[lane / 2];
        pass_vector(pass, &link->senders[lane % 2].packets.items);
        pass_vector(pass, &link->senders[lane % 2].segments.items);
        pass_vector(pass, &link->frames[lane % 2].items);
    }
    behaviours_pass(sim, pass);
    if (sim->verifier != NULL)
        verifier_pass(sim->verifier, pass);
}

static uint64_t run_bytes(struct simulator *sim)
{
    struct state_pass measure = {.kind = PASS_MEASURE};
    run_pass(&measure, sim);
    return measure.bytes;
}

uint64_t simulator_state_bytes(struct simulator *sim)
{
    uint64_t bytes = run_bytes(sim);
    for (uint32_t part = 0; part < sim->shape->part_count; part++) {
        uint64_t used;
        world_part(sim->world, part, &used);
        bytes += used;
    }
    return bytes;
}

bool simulator_can_save(struct simulator *sim)
{
    if (sim->wires != NULL || sim->status == SIMULATOR_FULL || sim->status == SIMULATOR_BROKEN)
        return false;
    if (sim->shape->model->program != NULL) /* it keeps the states of the nodes */
        return false;
    return simulator_state_bytes(sim) <= SAVED_BYTES_MAX;
}

struct saved_run *simulator_save(struct simulator *sim)
{
    if (!simulator_can_save(sim))
        return NULL;
    uint64_t bytes = run_bytes(sim);
    struct saved_run *saved = host_take(sizeof *saved + bytes);
    *saved = (struct saved_run){
        .of = sim, .world = world_snapshot(sim->world), .copy = (unsigned char *)(saved + 1), .bytes = bytes};
    run_pass(&(struct state_pass){.kind = PASS_SAVE, .copy = saved->copy}, sim);
    return saved;
}

void simulator_restore(struct simulator *sim, const struct saved_run *saved, const struct simulator_options *options)
{
    CHECK(saved->of == sim);
    CHECK(sim->status == SIMULATOR_RUNNING || sim->status == SIMULATOR_DONE);
    run_pass(&(struct state_pass){.kind = PASS_RELEASE}, sim);
    struct state_pass restore = {.kind = PASS_RESTORE, .copy = saved->copy};
    run_pass(&restore, sim);
    CHECK(restore.bytes == saved->bytes);
    world_restore(sim->world, saved->world);
    world_use_clocks(sim->world, sim->clocked ? sim->clocks : NULL);
    CHECK(options->seed == sim->options.seed);
    CHECK((options->tables == NULL) == (sim->options.tables == NULL));
    CHECK(options->only_measures || !sim->options.only_measures); /* the oracle cannot catch up */
    sim->options = *options;
    simulator_use_tables(sim, options->tables != NULL ? options->tables : sim->tables);
}

void saved_run_free(struct saved_run *saved)
{
    if (saved == NULL)
        return;
    world_snapshot_free(saved->world);
    host_give(saved);
}

/* ---- branches ---- */

void simulator_branch(struct simulator *sim, struct run_branch branch)
{
    CHECK(!sim->load_over);
    CHECK(branch.load_ns > sim->now_ns && branch.load_ns <= sim->branch.load_ns);
    CHECK(branch.first + branch.count <= sim->scenario->fault_count);
    bool shortens = branch.load_ns < sim->branch.load_ns;
    sim->branch = branch;
    if (!shortens)
        return;
    event_queue_cancel(&sim->queue, sim->load_ends);
    event_queue_cancel(&sim->queue, sim->run_ends);
    simulator_plan_end(sim);
    arrivals_end(sim, branch.load_ns);
}

bool branch_lacks(const struct simulator *sim, uint32_t fault)
{
    const struct scenario_fault *it = &sim->scenario->faults[fault];
    if (fault + sim->options.branch_faults >= sim->scenario->fault_count)
        return fault - sim->branch.first >= sim->branch.count;
    if (sim->branch.load_ns == sim->scenario->duration_ns)
        return false;
    return it->recurring ? sim->now_ns > sim->branch.load_ns : fault_is_after(it, sim->branch.load_ns);
}
