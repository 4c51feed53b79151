#include "sim/check/steps/memo.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"
#include "sim/check/steps/input_batch.h"
#include "sim/check/election_bound.h"

#define STEP_UNITS_MAX (UINT64_C(1) << 32)

void memo_init(struct memo *memo, struct contents *contents, bool always_execute)
{
    *memo = (struct memo){.contents = contents, .catalogue = contents->catalogue, .always_execute = always_execute};
    memo->term_max = UINT32_MAX;
    pairs_init(&memo->edges, contents->memory);
    steady_init(&memo->steps, contents->memory, STEP_UNIT_BYTES, STEP_UNITS_MAX);
    steady_append(&memo->steps, 1); /* no step has the number 0 */
}

void memo_clear(struct memo *memo)
{
    pairs_clear(&memo->edges);
    steady_clear(&memo->steps);
    *memo = (struct memo){0};
}

void stepper_init(struct stepper *stepper, struct memo *memo)
{
    *stepper = (struct stepper){
        .memo = memo,
        .block = host_reserve(memo->contents->block_bytes),
        .disk = host_reserve(memo->contents->block_bytes),
        .effects = part_effects_new(memo->contents->shape),
    };
    contents_writer_init(&stepper->writer, memo->contents);
}

void stepper_clear(struct stepper *stepper)
{
    contents_writer_clear(&stepper->writer);
    host_release(stepper->block, stepper->memo->contents->block_bytes);
    host_release(stepper->disk, stepper->memo->contents->block_bytes);
    part_effects_free(stepper->effects);
}

/* ---- executing ---- */

/* A partly answered query: a node in the tree of memo.h. */
struct partial_query {
    uint32_t content, input, cut, disk;
    struct tape tape;
};

static uint64_t step_units(const struct memo_step *step)
{
    size_t more = step->kind == STEP_FAILED ? sizeof(struct host_failure) : step->effect_count * sizeof *step->effects;
    more += step->breaks ? sizeof(struct memo_breach) : 0;
    return (sizeof *step + more + STEP_UNIT_BYTES - 1) / STEP_UNIT_BYTES;
}

/* Writes the draft: a step at the beginning of the stepper's stretch, which the next draft overwrites. */
static struct memo_step *draft_begin(struct stepper *stepper, const struct memo_step *head)
{
    struct steady *steps = &stepper->memo->steps;
    return memcpy(steady_at(steps, stretch_room(&stepper->steps, steps, step_units(head))), head, sizeof *head);
}

static void draft_failure(struct stepper *stepper, const struct host_failure *failure)
{
    struct memo_step *step = draft_begin(stepper, &(struct memo_step){.kind = STEP_FAILED});
    step->u.failure = memcpy(step->effects, failure, sizeof *failure);
}

static void draft_effects(struct stepper *stepper, uint32_t part, const struct partial_query *partial)
{
    const struct part_effects *effects = stepper->effects;
    CHECK(effects->outputs <= OUTPUTS_MAX && effects->truncated <= UINT8_MAX);
    const struct memo_step head = {
        .kind = STEP_DONE,
        .truncated = (uint8_t)effects->truncated,
        .outputs = (uint8_t)effects->outputs,
        .term = effects->truncated ? 0 : step_term(stepper->memo->contents->shape, part, stepper->block, effects),
        .breaks = properties_any(effects->verdict.breached),
        .exercised = effects->verdict.exercised,
        .effect_count = effects->truncated ? 0 : effects->input_count,
    };
    struct memo_step *step = draft_begin(stepper, &head);
    if (head.breaks) {
        const struct memo_breach breach = {effects->verdict.breached, effects->verdict.violated};
        CHECK(head.effect_count == 0);
        memcpy(step->effects, &breach, sizeof breach);
    }
    if (effects->truncated)
        return;
    struct catalogue *catalogue = stepper->memo->catalogue;
    catalogue_inputs_prepare(catalogue, effects->inputs, step->effect_count, step->effects);
    contents_prepare(&stepper->writer, part, stepper->block, partial->content);
    catalogue_inputs_put(catalogue, effects->inputs, step->effect_count, step->effects);
    if (partial->cut == 0) /* memo_cuts() counts the single inputs */
        step->effect_count = bundles_make(catalogue, step->effects, step->effect_count);
    step->content = contents_put(&stepper->writer, stepper->block);
}

#define FORGET_LEAST ((size_t)1 << 20) /* larger blocks give their memory back, instead of being written */

static void scratch_clear(uint8_t *block, size_t bytes)
{
    if (bytes < FORGET_LEAST)
        memset(block, 0, bytes);
    else
        host_forget(block, bytes);
}

static void block_wipe(const struct stepper *stepper, uint32_t part, bool whole)
{
    const struct contents *contents = stepper->memo->contents;
    if (whole)
        scratch_clear(stepper->block, part_block_bytes(contents->shape, part));
    else
        memset(stepper->block, 0, part_used_bytes(contents->shape, part, stepper->block));
}

uint32_t memo_content(struct stepper *stepper, uint32_t part, const void *used, uint64_t bytes)
{
    CHECK(bytes <= part_block_bytes(stepper->memo->contents->shape, part));
    memcpy(stepper->block, used, bytes);
    contents_prepare(&stepper->writer, part, stepper->block, 0);
    uint32_t content = contents_put(&stepper->writer, stepper->block);
    block_wipe(stepper, part, false);
    return content;
}

struct trial {
    struct stepper *stepper;
    const struct partial_query *partial;
    const struct part_context *context;
    uint32_t part;
};

/* The verdict has the properties of all its steps. */
static void bundle_step(const struct trial *trial, const struct bundle *bundle)
{
    struct stepper *stepper = trial->stepper;
    struct part_effects *effects = stepper->effects;
    struct property_set breached = {0}, violated = {0}, exercised = {0};
    uint32_t done = 0;
    do {
        const struct part_input *input = catalogue_input_at(stepper->memo->catalogue, bundle->inputs[done]);
        part_step(trial->context, stepper->block, input, effects);
        CHECK(effects->input_count == 0);
        properties_join(&breached, effects->verdict.breached);
        properties_join(&violated, effects->verdict.violated);
        properties_join(&exercised, effects->verdict.exercised);
    } while (++done < bundle->count && !effects->truncated);
    effects->verdict.breached = breached;
    effects->verdict.violated = violated;
    effects->verdict.exercised = exercised;
}

static void trial_step(void *context)
{
    const struct trial *trial = context;
    struct stepper *stepper = trial->stepper;
    const struct catalogue *catalogue = stepper->memo->catalogue;
    const struct bundle *bundle = bundle_at(catalogue, trial->partial->input);
    if (bundle != NULL)
        bundle_step(trial, bundle);
    else
        part_step(trial->context, stepper->block, catalogue_input_at(catalogue, trial->partial->input),
                  stepper->effects);
    if (!trial->context->tape->ran_off && !stepper->effects->truncated && !stepper->memo->forms_off)
        part_compact(trial->context->shape, trial->part, stepper->block, stepper->writer.scratch);
}

/* Steps the part in the block, and drafts the result. False: the block is void. */
static bool try_step(struct trial *trial)
{
    struct stepper *stepper = trial->stepper;
    const struct tape *tape = trial->context->tape;
    struct host_failure failure;
    stepper->executed++;
    if (!host_try(trial_step, trial, &failure)) {
        scratch_clear(stepper->writer.scratch, stepper->memo->contents->block_bytes);
        draft_failure(stepper, &failure);
        return false;
    }
    if (tape->ran_off) {
        draft_begin(stepper, &(struct memo_step){.kind = STEP_NEEDS_PICK, .u.ways = tape->ran_off_n});
        return false;
    }
    draft_effects(stepper, trial->part, trial->partial);
    return !stepper->effects->truncated;
}

/* Executes a step; the result is the draft. */
static void memo_execute(struct stepper *stepper, const struct partial_query *partial)
{
    const struct contents *contents = stepper->memo->contents;
    const struct part_input *input = catalogue_input_at(stepper->memo->catalogue, partial->input);
    contents_read(contents, partial->content, stepper->block);
    CHECK(input->part == contents_at(contents, partial->content)->body->part);
    if (partial->disk == 0 && input->part < contents->shape->actor_count &&
        part_reads_disk(contents->shape, stepper->block, input)) {
        block_wipe(stepper, input->part, false);
        draft_begin(stepper, &(struct memo_step){.kind = STEP_NEEDS_DISK});
        return;
    }
    struct tape tape = partial->tape;
    struct part_context context = {.shape = contents->shape, .tape = &tape, .cut = partial->cut};
    struct disk_view view;
    uint32_t disk_bytes = 0;
    if (partial->disk != 0) {
        disk_bytes = contents_read(contents, partial->disk, stepper->disk);
        part_disk_view(stepper->disk, &view);
        context.disk = &view;
    }
    bool valid =
        try_step(&(struct trial){.stepper = stepper, .partial = partial, .context = &context, .part = input->part});
    block_wipe(stepper, input->part, !valid);
    memset(stepper->disk, 0, disk_bytes);
}

/* ---- storing and finding ---- */

static void step_check_equal(const struct memo_step *known, const struct memo_step *again)
{
    CHECK(known->kind == again->kind && known->truncated == again->truncated);
    CHECK(known->kind != STEP_NEEDS_PICK || known->u.ways == again->u.ways);
    CHECK(known->content == again->content && known->outputs == again->outputs);
    CHECK(properties_equal(memo_breach_of(known).breached, memo_breach_of(again).breached));
    CHECK(properties_equal(memo_breach_of(known).violated, memo_breach_of(again).violated));
    CHECK(properties_equal(known->exercised, again->exercised));
    CHECK(known->effect_count == again->effect_count);
    for (uint32_t i = 0; i < known->effect_count; i++)
        CHECK(known->effects[i].input == again->effects[i].input);
}

/* Adds an edge to a content, unless another thread was faster. Returns the edge that is stored; 0: it has no room. */
static uint64_t content_put_edge(struct content *content, uint64_t edge)
{
    for (unsigned i = 0; i < CONTENT_EDGES; i++) {
        uint64_t own = atomic_load_explicit(&content->edges[i], memory_order_acquire);
        if (own == 0 && atomic_compare_exchange_strong(&content->edges[i], &own, edge))
            return edge;
        if (edge_input(own) == edge_input(edge))
            return own;
    }
    return 0;
}

/* The steps of actors have cuts, so they are always stored. */
static bool step_is_plain(const struct memo *memo, const struct memo_step *step, uint32_t input)
{
    return step->kind == STEP_DONE && !step->truncated && step->effect_count == 0 && !step->breaks &&
           !properties_any(step->exercised) && !memo->always_execute &&
           catalogue_input_at(memo->catalogue, input)->part >= memo->contents->shape->actor_count;
}

/* Adds an edge to the draft. Returns the step at the end of the edge that is stored. */
static uint32_t draft_store(struct stepper *stepper, enum edge kind, uint32_t left, uint32_t right)
{
    struct memo *memo = stepper->memo;
    uint32_t draft = (uint32_t)stepper->steps.next;
    const struct memo_step *drafted = memo_at(memo, draft);
    uint64_t edge = 0;
    if (kind == EDGE_INPUT) {
        uint64_t end = step_is_plain(memo, drafted, right) ? EDGE_PLAIN | drafted->content : draft;
        edge = content_put_edge(contents_at(memo->contents, left), (uint64_t)right << 32 | end);
    }
    if ((edge & EDGE_PLAIN) != 0)
        return draft;
    uint32_t step = edge != 0 ? (uint32_t)edge : pairs_put(&memo->edges, kind, left, right, draft);
    if (step == draft)
        stepper->steps.next += step_units(drafted);
    return step;
}

static inline uint32_t memo_follow(struct stepper *stepper, enum edge kind, uint32_t left, uint32_t right,
                                   const struct partial_query *partial)
{
    struct memo *memo = stepper->memo;
    uint64_t edge = kind == EDGE_INPUT ? memo_edge(memo, left, right) : pairs_get(&memo->edges, kind, left, right);
    uint32_t step = (edge & EDGE_PLAIN) == 0 ? (uint32_t)edge : 0;
    if (step != 0 && !memo->always_execute)
        return step;
    memo_execute(stepper, partial);
    if (step == 0)
        return draft_store(stepper, kind, left, right);
    step_check_equal(memo_at(memo, step), memo_at(memo, (uint32_t)stepper->steps.next));
    return step;
}

/* Follows the tree with the disk and the picks of the query, until the step is done or the picks run out. */
static uint32_t memo_complete(struct stepper *stepper, const struct memo_query *query, struct partial_query *partial,
                              uint32_t step, uint32_t *ret_picks_used)
{
    const struct memo *memo = stepper->memo;
    uint32_t picks[PICKS_MAX];
    while (memo_at(memo, step)->kind != STEP_DONE && memo_at(memo, step)->kind != STEP_FAILED) {
        if (memo_at(memo, step)->kind == STEP_NEEDS_DISK) {
            if (query->disk == 0)
                break;
            CHECK(partial->disk == 0);
            partial->disk = query->disk;
            step = memo_follow(stepper, EDGE_DISK, step, partial->disk, partial);
            continue;
        }
        uint32_t used = *ret_picks_used;
        if (used == query->pick_count)
            break;
        CHECK(used < PICKS_MAX && query->picks[used] < memo_at(memo, step)->u.ways);
        picks[used] = query->picks[used];
        *ret_picks_used = used + 1;
        tape_read(&partial->tape, picks, used + 1);
        step = memo_follow(stepper, EDGE_PICK, step, picks[used], partial);
    }
    return step;
}

uint32_t memo_find(struct stepper *stepper, const struct memo_query *query, uint32_t *ret_picks_used)
{
    *ret_picks_used = 0;
    struct partial_query partial = {.content = query->content, .input = query->input};
    tape_read(&partial.tape, NULL, 0);
    uint32_t step = memo_follow(stepper, EDGE_INPUT, query->content, query->input, &partial);
    if (query->cut != 0) {
        partial.cut = query->cut;
        step = memo_follow(stepper, EDGE_CUT, step, query->cut, &partial);
    }
    return memo_complete(stepper, query, &partial, step, ret_picks_used);
}

/* ---- crashes in the middle of a step ---- */

static uint32_t effects_on_others(const struct memo_step *step, uint32_t self)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < step->effect_count; i++)
        count += step->effects[i].part != self;
    return count;
}

uint64_t memo_cuts(struct stepper *stepper, const struct memo_query *query, uint32_t step)
{
    const struct memo *memo = stepper->memo;
    struct memo_step *whole = steady_at(&memo->steps, step);
    uint64_t known = atomic_load_explicit(&whole->u.cuts, memory_order_relaxed);
    if (known != 0)
        return known - 1;
    uint32_t self = contents_at(memo->contents, query->content)->body->part;
    struct memo_query part_way = *query;
    uint32_t before = 0, picks_used;
    uint64_t cuts = 0;
    for (uint32_t cut = 1; cut < whole->outputs; cut++) {
        part_way.cut = cut;
        uint32_t stepped = memo_find(stepper, &part_way, &picks_used);
        if (memo_at(memo, stepped)->kind == STEP_FAILED) {
            cuts |= UINT64_C(1) << cut; /* so that the search reports it */
            continue;
        }
        CHECK(memo_at(memo, stepped)->kind == STEP_DONE);
        uint32_t after = effects_on_others(memo_at(memo, stepped), self);
        if (after > before || memo->cuts_off)
            cuts |= UINT64_C(1) << cut;
        before = after;
    }
    atomic_store_explicit(&whole->u.cuts, cuts + 1, memory_order_relaxed);
    return cuts;
}
