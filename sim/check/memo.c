#include "sim/check/memo.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"

#define STEP_UNITS_MAX (UINT32_C(1) << 31)

static size_t step_bytes(uint32_t effects)
{
    return sizeof(struct memo_step) + effects * sizeof(struct known_input);
}

void memo_init(struct memo *memo, struct contents *contents, bool always_execute)
{
    const struct world_shape *shape = contents->shape;
    *memo = (struct memo){
        .contents = contents,
        .catalogue = contents->catalogue,
        .memory = contents->memory,
        .always_execute = always_execute,
    };
    pairs_init(&memo->edges, memo->memory);
    memory_pool_init(&memo->pool, memo->memory);
    memo->scratch = memory_allocate(memo->memory, shape->part_count * sizeof *memo->scratch);
    for (uint32_t part = 0; part < shape->part_count; part++)
        memo->scratch[part] = host_reserve(part_block_bytes(shape, part));
    memo->effects = part_effects_new(shape);
    steady_init(&memo->steps, memo->memory, STEP_UNIT_BYTES, STEP_UNITS_MAX);
    memo->last = memory_allocate(memo->memory, sizeof *memo->last);
}

void memo_clear(struct memo *memo)
{
    const struct world_shape *shape = memo->contents->shape;
    pairs_clear(&memo->edges);
    memory_pool_clear(&memo->pool);
    memory_free(memo->memory, memo->last, step_bytes(memo->last_room));
    steady_clear(&memo->steps);
    for (uint32_t part = 0; part < shape->part_count; part++)
        host_release(memo->scratch[part], part_block_bytes(shape, part));
    memory_free(memo->memory, memo->scratch, shape->part_count * sizeof *memo->scratch);
    part_effects_free(memo->effects);
    *memo = (struct memo){0};
}

/* ---- executing ---- */

/* A partly answered query: a node in the tree of memo.h. */
struct partial_query {
    uint32_t content, input, cut, disk;
    struct tape tape;
};

/* Makes memo->last from the effects of a step. */
static void last_from_effects(struct memo *memo, uint32_t part, uint8_t *block)
{
    const struct part_effects *effects = memo->effects;
    CHECK(effects->outputs <= OUTPUTS_MAX && effects->truncated <= UINT8_MAX);
    if (effects->input_count > memo->last_room) {
        memo->last =
            memory_grow(memo->memory, memo->last, step_bytes(memo->last_room), step_bytes(effects->input_count));
        memo->last_room = effects->input_count;
    }
    *memo->last = (struct memo_step){
        .kind = STEP_DONE,
        .truncated = (uint8_t)effects->truncated,
        .outputs = (uint8_t)effects->outputs,
        .breached = effects->verdict.breached,
        .violated = effects->verdict.violated,
        .exercised = effects->verdict.exercised,
    };
    if (effects->truncated)
        return;
    memo->last->content = contents_put(memo->contents, part, block);
    memo->last->effect_count = effects->input_count;
    for (uint32_t i = 0; i < effects->input_count; i++) {
        memo->last->effects[i].part = effects->inputs[i].part;
        memo->last->effects[i].input = catalogue_input(memo->catalogue, &effects->inputs[i]);
    }
}

#define FORGET_LEAST ((size_t)1 << 20) /* larger blocks give their memory back, instead of being written */

static void scratch_clear(uint8_t *block, size_t bytes)
{
    if (bytes < FORGET_LEAST)
        memset(block, 0, bytes);
    else
        host_forget(block, bytes);
}

static void block_wipe(const struct memo *memo, uint32_t part, uint8_t *block, bool whole)
{
    const struct world_shape *shape = memo->contents->shape;
    if (whole)
        scratch_clear(block, part_block_bytes(shape, part));
    else
        memset(block, 0, part_used_bytes(shape, part, block));
}

uint32_t memo_content(struct memo *memo, uint32_t part, const void *used, uint64_t bytes)
{
    CHECK(bytes <= part_block_bytes(memo->contents->shape, part));
    uint8_t *block = memo->scratch[part];
    memcpy(block, used, bytes);
    uint32_t content = contents_put(memo->contents, part, block);
    block_wipe(memo, part, block, false);
    return content;
}

struct trial {
    struct memo *memo;
    const struct part_context *context;
    uint8_t *block;
    const struct part_input *input;
};

static void trial_step(void *context)
{
    const struct trial *trial = context;
    struct memo *memo = trial->memo;
    part_step(trial->context, trial->block, trial->input, memo->effects);
    if (!trial->context->tape->ran_off && !memo->effects->truncated)
        part_compact(trial->context->shape, trial->input->part, trial->block, memo->contents->scratch);
}

/* Steps the part. Returns NULL, or the CHECK that failed meanwhile. The block is then void. */
static const struct host_failure *try_step(struct trial *trial)
{
    struct host_failure found;
    if (host_try(trial_step, trial, &found))
        return NULL;
    struct memo *memo = trial->memo;
    scratch_clear(memo->contents->scratch, memo->contents->scratch_bytes);
    struct host_failure *failure = memory_pool_allocate(&memo->pool, sizeof *failure);
    *failure = found;
    return failure;
}

/* Executes a step; the result is memo->last. */
static void memo_execute(struct memo *memo, const struct partial_query *partial)
{
    const struct world_shape *shape = memo->contents->shape;
    const struct part_input *input = catalogue_input_at(memo->catalogue, partial->input);
    uint32_t part = contents_body(memo->contents, partial->content)->part;
    CHECK(input->part == part);
    uint8_t *block = memo->scratch[part];
    contents_read(memo->contents, partial->content, block);

    if (partial->disk == 0 && part_reads_disk(shape, block, input)) {
        block_wipe(memo, part, block, false);
        *memo->last = (struct memo_step){.kind = STEP_NEEDS_DISK};
        return;
    }
    struct tape tape = partial->tape;
    struct part_context context = {
        .shape = shape,
        .disk = partial->disk != 0 ? &contents_body(memo->contents, partial->disk)->view : NULL,
        .tape = &tape,
        .cut = partial->cut,
    };
    struct trial trial = {.memo = memo, .context = &context, .block = block, .input = input};
    const struct host_failure *failure = try_step(&trial);
    memo->executed++;
    if (failure != NULL)
        *memo->last = (struct memo_step){.kind = STEP_FAILED, .u.failure = failure};
    else if (tape.ran_off)
        *memo->last = (struct memo_step){.kind = STEP_NEEDS_PICK, .ways = tape.ran_off_n};
    else
        last_from_effects(memo, part, block);
    block_wipe(memo, part, block, memo->last->kind != STEP_DONE || memo->last->truncated);
}

/* ---- storing and finding ---- */

static void step_check_equal(const struct memo_step *known, const struct memo_step *again)
{
    CHECK(known->kind == again->kind && known->truncated == again->truncated && known->ways == again->ways);
    CHECK(known->content == again->content && known->outputs == again->outputs);
    CHECK(known->breached == again->breached && known->violated == again->violated);
    CHECK(known->exercised == again->exercised);
    CHECK(known->effect_count == again->effect_count);
    for (uint32_t i = 0; i < known->effect_count; i++)
        CHECK(known->effects[i].input == again->effects[i].input);
}

/* Executes a step and stores it. The caller holds the lock. */
static uint32_t memo_store(struct memo *memo, enum edge kind, uint32_t left, uint32_t right,
                           const struct partial_query *partial)
{
    memo_execute(memo, partial);
    size_t bytes = step_bytes(memo->last->effect_count);
    uint32_t step = memo->unit_count + 1;
    memo->unit_count += (uint32_t)((bytes + STEP_UNIT_BYTES - 1) / STEP_UNIT_BYTES);
    steady_reserve(&memo->steps, memo->unit_count);
    memcpy(steady_at(&memo->steps, step - 1), memo->last, bytes);
    struct content *content = kind == EDGE_INPUT ? steady_at(&memo->contents->known, left - 1) : NULL;
    if (content != NULL && content->steps[right % CONTENT_STEPS] == 0)
        __atomic_store_n(&content->steps[right % CONTENT_STEPS], (uint64_t)right << 32 | step, __ATOMIC_RELEASE);
    else
        pairs_put(&memo->edges, kind, left, right, step);
    return step;
}

static inline uint32_t memo_follow(struct memo *memo, enum edge kind, uint32_t left, uint32_t right,
                                   const struct partial_query *partial)
{
    uint32_t step = memo_edge(memo, kind, left, right);
    if (__builtin_expect(step != 0 && !memo->always_execute, 1))
        return step;
    pthread_mutex_lock(&memo->catalogue->lock);
    step = memo_edge(memo, kind, left, right); /* another thread may have stored it meanwhile */
    if (step == 0) {
        step = memo_store(memo, kind, left, right, partial);
    } else if (memo->always_execute) {
        memo_execute(memo, partial);
        step_check_equal(memo_at(memo, step), memo->last);
    }
    pthread_mutex_unlock(&memo->catalogue->lock);
    return step;
}

/* Follows the tree with the disk and the picks of the query, until the step is done or the picks run out. */
static uint32_t memo_complete(struct memo *memo, const struct memo_query *query, struct partial_query *partial,
                              uint32_t step, uint32_t *ret_picks_used)
{
    uint32_t picks[PICKS_MAX];
    while (memo_at(memo, step)->kind != STEP_DONE && memo_at(memo, step)->kind != STEP_FAILED) {
        if (memo_at(memo, step)->kind == STEP_NEEDS_DISK) {
            CHECK(query->disk != 0 && partial->disk == 0);
            partial->disk = query->disk;
            step = memo_follow(memo, EDGE_DISK, step, partial->disk, partial);
            continue;
        }
        uint32_t used = *ret_picks_used;
        if (used == query->pick_count)
            break;
        CHECK(used < PICKS_MAX && query->picks[used] < memo_at(memo, step)->ways);
        picks[used] = query->picks[used];
        *ret_picks_used = used + 1;
        tape_read(&partial->tape, picks, used + 1);
        step = memo_follow(memo, EDGE_PICK, step, picks[used], partial);
    }
    return step;
}

uint32_t memo_find(struct memo *memo, const struct memo_query *query, uint32_t *ret_picks_used)
{
    *ret_picks_used = 0;
    struct partial_query partial = {.content = query->content, .input = query->input};
    tape_read(&partial.tape, NULL, 0);
    uint32_t step = memo_follow(memo, EDGE_INPUT, query->content, query->input, &partial);
    if (query->cut != 0) {
        partial.cut = query->cut;
        step = memo_follow(memo, EDGE_CUT, step, query->cut, &partial);
    }
    return memo_complete(memo, query, &partial, step, ret_picks_used);
}

/* ---- crashes in the middle of a step ---- */

static uint32_t effects_on_others(const struct memo *memo, const struct memo_step *step, uint32_t self)
{
    uint32_t monitor = shape_part_monitor(memo->contents->shape);
    uint32_t count = 0;
    for (uint32_t i = 0; i < step->effect_count; i++)
        count += step->effects[i].part != self && step->effects[i].part != monitor;
    return count;
}

uint64_t memo_cuts(struct memo *memo, const struct memo_query *query, uint32_t step)
{
    struct memo_step *whole = steady_at(&memo->steps, step - 1);
    if (__atomic_load_n(&whole->cuts_known, __ATOMIC_ACQUIRE))
        return whole->u.cuts;
    pthread_mutex_lock(&memo->catalogue->lock);
    uint32_t self = contents_body(memo->contents, query->content)->part;
    struct memo_query part_way = *query;
    uint32_t before = 0, picks_used;
    uint64_t cuts = 0;
    for (uint32_t cut = 1; cut < whole->outputs; cut++) {
        part_way.cut = cut;
        uint32_t stepped = memo_find(memo, &part_way, &picks_used);
        if (memo_at(memo, stepped)->kind == STEP_FAILED) {
            cuts |= UINT64_C(1) << cut; /* so that the search reports it */
            continue;
        }
        CHECK(memo_at(memo, stepped)->kind == STEP_DONE);
        uint32_t after = effects_on_others(memo, memo_at(memo, stepped), self);
        if (after > before)
            cuts |= UINT64_C(1) << cut;
        before = after;
    }
    whole->u.cuts = cuts;
    __atomic_store_n(&whole->cuts_known, 1, __ATOMIC_RELEASE);
    pthread_mutex_unlock(&memo->catalogue->lock);
    return cuts;
}
