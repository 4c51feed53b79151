#include "sim/check/steps/successor.h"

#include "models/base/check.h"
#include "models/base/inlining.h"

#define DEPTH_MAX 64 /* nesting of effects; real cascades nest a few levels */

static uint32_t tuple_disk_of(const uint32_t *tuple, const struct world_shape *shape, uint32_t part)
{
    return part < shape->node_count ? tuple[shape_part_disk(shape, part)] : 0;
}

/* Finds or executes a step that needs more than its edge. */
NOT_INLINED
static uint32_t step_query(struct successor *successor, struct stepper *stepper, struct known_input first, uint32_t cut)
{
    struct memo_query query = {
        .content = successor->tuple[first.part],
        .input = first.input,
        .cut = cut,
        .disk = tuple_disk_of(successor->tuple, stepper->memo->contents->shape, first.part),
        .picks = successor->picks + successor->picks_used,
        .pick_count = successor->pick_count - successor->picks_used,
    };
    uint32_t picks_used, number = memo_find(stepper, &query, &picks_used);
    successor->picks_used += picks_used;
    return number;
}

/* `number` is the step at the end of the edge of the input; 0: none. Only the first step of the acting node can be
 * interrupted by a crash. Its query is kept for successor_cuts(). */
static inline uint32_t step_find(struct successor *successor, struct stepper *stepper, struct known_input first,
                                 uint32_t number)
{
    const struct memo *memo = stepper->memo;
    bool acts = first.part == successor->actor && successor->acting_step == 0;
    uint32_t cut = acts ? successor->cut : 0;
    if (acts) {
        successor->acting_content = successor->tuple[first.part];
        successor->acting_input = first.input;
        successor->acting_disk = tuple_disk_of(successor->tuple, memo->contents->shape, first.part);
        successor->acting_picks_from = successor->picks_used;
    }
    /* The most frequent case is a stored step that needs neither disk nor picks. */
    if (number == 0 || cut != 0 || memo->always_execute || memo_at(memo, number)->kind != STEP_DONE)
        number = step_query(successor, stepper, first, cut);
    if (acts)
        successor->acting_step = number;
    return number;
}

static void successor_move(struct successor *successor, const struct memo *memo, uint32_t part, uint32_t content)
{
    successor->tuple[part] = content;
    successor->stepped |= UINT64_C(1) << part % 64;
    __builtin_prefetch(contents_at(memo->contents, content));
}

static bool successor_follow(struct successor *successor, struct stepper *stepper, struct known_input first,
                             uint32_t number, unsigned depth);

static INLINED bool successor_step(struct successor *successor, struct stepper *stepper, struct known_input first,
                                   unsigned depth)
{
    uint64_t edge = memo_edge(stepper->memo, successor->tuple[first.part], first.input);
    if ((edge & EDGE_PLAIN) == 0)
        return successor_follow(successor, stepper, first, (uint32_t)edge, depth);
    successor_move(successor, stepper->memo, first.part, (uint32_t)edge);
    return true;
}

/* A step whose edge is not plain, and its effects. */
static bool successor_follow(struct successor *successor, struct stepper *stepper, struct known_input first,
                             uint32_t number, unsigned depth)
{
    CHECK(depth < DEPTH_MAX);
    const struct memo_step *step = memo_at(stepper->memo, step_find(successor, stepper, first, number));
    if (step->kind == STEP_NEEDS_PICK) {
        successor->kind = SUCCESSOR_NEEDS_PICK;
        successor->ways = step->u.ways;
        return false;
    }
    if (step->kind == STEP_FAILED) {
        successor->kind = SUCCESSOR_FAILED;
        successor->failure = step->u.failure;
        return false;
    }
    if (step->truncated || step->term > stepper->memo->term_max) {
        successor->kind = SUCCESSOR_TRUNCATED;
        successor->bound = step->truncated ? step->truncated : BOUND_ELECTIONS;
        return false;
    }
    successor_move(successor, stepper->memo, first.part, step->content);
    if (step->breaks) {
        properties_join(&successor->breached, memo_breach_of(step).breached);
        properties_join(&successor->violated, memo_breach_of(step).violated);
    }
    properties_join(&successor->exercised, step->exercised);
    const struct known_input *effects = step->effects;
    for (uint32_t i = 0, count = step->effect_count; i < count; i++)
        if (!successor_step(successor, stepper, effects[i], depth + 1))
            return false;
    return true;
}

static void successor_run(struct successor *successor, struct stepper *stepper, uint32_t action)
{
    const struct known_action *known = catalogue_at(stepper->memo->catalogue, action);
    for (uint32_t i = 0; i < known->input_count; i++)
        if (!successor_step(successor, stepper, known->inputs[i], 0))
            return;
    successor->kind = SUCCESSOR_DONE;
}

void successor_apply(struct successor *successor, struct stepper *stepper, uint32_t action)
{
    successor->picks_used = 0;
    successor->stepped = 0;
    successor->breached = successor->violated = successor->exercised = PROPERTIES_NONE;
    successor->actor = catalogue_at(stepper->memo->catalogue, action)->actor;
    successor->acting_step = 0;
    successor_run(successor, stepper, action);
}

void successor_crash(struct successor *successor, struct stepper *stepper, uint32_t crash)
{
    CHECK(successor->kind == SUCCESSOR_DONE && successor->cut != 0);
    successor->actor = UINT32_MAX;
    successor_run(successor, stepper, crash);
}

void successor_observe(struct successor *successor, struct stepper *stepper, uint32_t input)
{
    successor->actor = UINT32_MAX;
    struct known_input known = {.part = shape_part_monitor(stepper->memo->contents->shape), .input = input};
    if (successor_step(successor, stepper, known, 0))
        successor->kind = SUCCESSOR_DONE;
}

uint64_t successor_cuts(const struct successor *successor, struct stepper *stepper)
{
    CHECK(successor->kind == SUCCESSOR_DONE && successor->cut == 0);
    if (successor->acting_step == 0)
        return 0;
    struct memo_query whole = {
        .content = successor->acting_content,
        .input = successor->acting_input,
        .disk = successor->acting_disk,
        .picks = successor->picks + successor->acting_picks_from,
        .pick_count = successor->pick_count - successor->acting_picks_from,
    };
    return memo_cuts(stepper, &whole, successor->acting_step);
}
