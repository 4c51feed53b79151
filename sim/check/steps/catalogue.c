#include "sim/check/steps/catalogue.h"

#include <string.h>

#include "models/base/check.h"

enum variant { VARIANT_PICK, VARIANT_CUT, VARIANT_CRASH };
#define VARIANT_NONE UINT32_MAX /* looked up before: no such action exists */

void catalogue_init(struct catalogue *catalogue, const struct world_shape *shape, struct memory *memory)
{
    *catalogue = (struct catalogue){.shape = shape, .memory = memory};
    CHECK(pthread_mutex_init(&catalogue->lock, NULL) == 0);
    intern_init(&catalogue->actions, memory);
    intern_init(&catalogue->inputs, memory);
    pairs_init(&catalogue->variants, memory);
    catalogue->effects = part_effects_new(shape);
}

void catalogue_clear(struct catalogue *catalogue)
{
    intern_clear(&catalogue->actions);
    intern_clear(&catalogue->inputs);
    pairs_clear(&catalogue->variants);
    pthread_mutex_destroy(&catalogue->lock);
    part_effects_free(catalogue->effects);
    *catalogue = (struct catalogue){0};
}

uint32_t catalogue_input(struct catalogue *catalogue, const struct part_input *input)
{
    return intern_put(&catalogue->inputs, input, sizeof *input);
}

/* Until catalogue_inputs_put(), `input` is the hash. */
void catalogue_inputs_prepare(const struct catalogue *catalogue, const struct part_input *inputs, uint32_t count,
                              struct known_input *known)
{
    for (uint32_t i = 0; i < count; i++) {
        known[i] = (struct known_input){.part = inputs[i].part, .input = ids_hash(&inputs[i], sizeof *inputs)};
        ids_prefetch(&catalogue->inputs.ids, known[i].input);
    }
}

void catalogue_inputs_put(struct catalogue *catalogue, const struct part_input *inputs, uint32_t count,
                          struct known_input *known)
{
    for (uint32_t i = 0; i < count; i++) {
        const uint8_t *guess = intern_item(&catalogue->inputs, ids_guess(&catalogue->inputs.ids, known[i].input));
        __builtin_prefetch(guess);
        __builtin_prefetch(guess + sizeof *inputs - 1);
    }
    for (uint32_t i = 0; i < count; i++)
        known[i].input = intern_put_hashed(&catalogue->inputs, &inputs[i], sizeof *inputs, known[i].input);
}

/* The caller holds the lock. */
static uint32_t catalogue_describe(struct catalogue *catalogue, const struct action *action)
{
    struct part_input *first = catalogue->effects->inputs;
    uint32_t count = action_inputs(catalogue->shape, action, first);
    CHECK(count > 0);
    size_t bytes = sizeof(struct known_action) + count * sizeof(struct known_input);
    struct known_action *known = memory_allocate(catalogue->memory, bytes);
    known->action = *action;
    known->actor = action_actor(catalogue->shape, action);
    known->input_count = count;
    for (uint32_t i = 0; i < count; i++)
        known->inputs[i] = (struct known_input){.part = first[i].part, .input = catalogue_input(catalogue, &first[i])};
    uint32_t number = intern_add(&catalogue->actions, known, sizeof *action, bytes);
    memory_free(catalogue->memory, known, bytes);
    return number;
}

uint32_t catalogue_action(struct catalogue *catalogue, const struct action *action)
{
    uint32_t number = intern_find(&catalogue->actions, action, sizeof *action);
    if (number != 0)
        return number;
    pthread_mutex_lock(&catalogue->lock);
    number = catalogue_describe(catalogue, action);
    pthread_mutex_unlock(&catalogue->lock);
    return number;
}

static uint32_t variant_keep(struct catalogue *catalogue, enum variant kind, uint32_t action, uint32_t what,
                             const struct action *varied)
{
    uint32_t number = varied != NULL ? catalogue_action(catalogue, varied) : VARIANT_NONE;
    return pairs_put(&catalogue->variants, kind, action, what, number);
}

static uint32_t catalogue_with_pick(struct catalogue *catalogue, uint32_t action, uint16_t pick)
{
    uint32_t number = pairs_get(&catalogue->variants, VARIANT_PICK, action, pick);
    if (number != 0)
        return number;
    struct action varied = catalogue_at(catalogue, action)->action;
    CHECK(varied.pick_count < PICKS_MAX);
    varied.picks[varied.pick_count++] = pick;
    return variant_keep(catalogue, VARIANT_PICK, action, pick, &varied);
}

uint32_t catalogue_with_picks(struct catalogue *catalogue, uint32_t action, const uint16_t *picks, uint32_t pick_count)
{
    for (uint32_t i = 0; i < pick_count; i++)
        action = catalogue_with_pick(catalogue, action, picks[i]);
    return action;
}

static uint32_t catalogue_with_cut(struct catalogue *catalogue, uint32_t action, uint32_t cut)
{
    uint32_t number = pairs_get(&catalogue->variants, VARIANT_CUT, action, cut);
    if (number != 0)
        return number;
    struct action varied = catalogue_at(catalogue, action)->action;
    CHECK(varied.cut == 0 && cut >= 1 && cut < OUTPUTS_MAX);
    varied.cut = (uint16_t)cut;
    return variant_keep(catalogue, VARIANT_CUT, action, cut, &varied);
}

uint32_t catalogue_with_crash(struct catalogue *catalogue, uint32_t action, uint32_t cut, uint32_t crash)
{
    action = catalogue_with_cut(catalogue, action, cut);
    uint32_t number = pairs_get(&catalogue->variants, VARIANT_CRASH, action, crash);
    if (number == 0) {
        const struct action *wanted = &catalogue_at(catalogue, crash)->action;
        struct action varied = catalogue_at(catalogue, action)->action;
        varied.power = wanted->power;
        varied.torn = wanted->torn;
        varied.kept = wanted->kept;
        struct action follows = action_crash_of_cut(catalogue->shape, &varied);
        bool expressible = memcmp(&follows, wanted, sizeof follows) == 0;
        number = variant_keep(catalogue, VARIANT_CRASH, action, crash, expressible ? &varied : NULL);
    }
    return number == VARIANT_NONE ? 0 : number;
}
