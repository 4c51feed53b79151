/* The facts that the search needs about each action and each input of a part. They depend on nothing else, so they are
 * computed once, and the search handles only numbers. All threads share these tables, and any of them may add to them.
 *
 * An action has its first inputs, its actor, and its variants with a crash or with picks. */
#ifndef CRASHQ_CHECK_CATALOGUE_H
#define CRASHQ_CHECK_CATALOGUE_H

#include "sim/check/storage/intern.h"
#include "sim/world/part.h"

struct known_input {
    uint32_t part;
    uint32_t input; /* number in catalogue.inputs */
};

struct known_action {
    struct action action;
    uint32_t actor; /* action_actor(); UINT32_MAX: none */
    uint32_t input_count;
    struct known_input inputs[]; /* the first inputs of its cascade, in order */
};

struct catalogue {
    const struct world_shape *shape;
    struct memory *memory;
    struct intern actions; /* struct known_action */
    struct intern inputs;  /* struct part_input or struct bundle */
    struct pairs variants;
    pthread_mutex_t lock;         /* protects `effects` */
    struct part_effects *effects; /* buffer for the first inputs of an action */
};

void catalogue_init(struct catalogue *catalogue, const struct world_shape *shape, struct memory *memory);
void catalogue_clear(struct catalogue *catalogue);
/* Both return a number that is not 0, the same for equal arguments. */
uint32_t catalogue_action(struct catalogue *catalogue, const struct action *action);
uint32_t catalogue_input(struct catalogue *catalogue, const struct part_input *input);
/* catalogue_input() for a list, in two calls. Other work between them hides cache misses. `known` is complete after the
 * second one. */
void catalogue_inputs_prepare(const struct catalogue *catalogue, const struct part_input *inputs, uint32_t count,
                              struct known_input *known);
void catalogue_inputs_put(struct catalogue *catalogue, const struct part_input *inputs, uint32_t count,
                          struct known_input *known);

static inline const struct part_input *catalogue_input_at(const struct catalogue *catalogue, uint32_t input)
{
    return intern_item(&catalogue->inputs, input);
}

static inline const struct known_action *catalogue_at(const struct catalogue *catalogue, uint32_t action)
{
    return intern_item(&catalogue->actions, action);
}

/* The action with these picks appended. */
uint32_t catalogue_with_picks(struct catalogue *catalogue, uint32_t action, const uint16_t *picks, uint32_t pick_count);
/* The action whose node crashes after its first `cut` outputs, in the way of the CRASH action `crash`. 0: a cut cannot
 * express this crash, because action_crash_of_cut() would return another one. */
uint32_t catalogue_with_crash(struct catalogue *catalogue, uint32_t action, uint32_t cut, uint32_t crash);

#endif
