/* Registers the behaviours that a scenario needs with the simulator. A behaviour is a plug-in that imitates the timing
 * of a real broker or client, such as Kafka's session timeout. It has its own state and a set of callbacks (hooks). */
#include <stddef.h>
#include <string.h>

#include "models/base/check.h"
#include "sim/run/simulator_state.h"

#define BEHAVIOUR_DECLARED(name, state, kind) extern const struct behaviour behaviour_##name;
BEHAVIOURS(BEHAVIOUR_DECLARED)

#define BEHAVIOUR_ENTRY(name, state, kind) &behaviour_##name,
const struct behaviour *const behaviours[BEHAVIOUR_COUNT] = {BEHAVIOURS(BEHAVIOUR_ENTRY)};

typedef void (*any_hook)(void);
#define HOOKS (sizeof(struct hooks) / sizeof(any_hook))
#define SHARED_HOOKS (offsetof(struct hooks, timer_ns) / sizeof(any_hook))

static uint64_t state_bytes(const struct behaviour *row, const struct world_shape *shape)
{
    return (row->bytes(shape) + 15) / 16 * 16;
}

uint64_t behaviours_bytes(const struct world_shape *shape)
{
    uint64_t bytes = 0;
    for (unsigned kind = 0; kind < BEHAVIOUR_COUNT; kind++)
        bytes += state_bytes(behaviours[kind], shape);
    return bytes;
}

/* `lengths` counts the hooks in each column of sim->hooks. */
static void hooks_append(struct simulator *sim, const struct hooks *hooks, uint8_t lengths[HOOKS])
{
    any_hook own[HOOKS];
    memcpy(own, hooks, sizeof own);
    for (size_t i = 0; i < HOOKS; i++) {
        if (own[i] == NULL)
            continue;
        CHECK(i < SHARED_HOOKS || lengths[i] == 0);
        memcpy((char *)&sim->hooks[lengths[i]++] + i * sizeof *own, &own[i], sizeof *own);
    }
}

void behaviours_begin(struct simulator *sim, char *states)
{
    void *of[BEHAVIOUR_COUNT] = {0};
    uint8_t lengths[HOOKS] = {0};
    for (unsigned kind = 0; kind < BEHAVIOUR_COUNT; kind++) {
        uint64_t bytes = state_bytes(behaviours[kind], sim->shape);
        if (bytes == 0)
            continue;
        of[kind] = states;
        states += bytes;
        hooks_append(sim, &behaviours[kind]->on, lengths);
    }
#define BEHAVIOUR_PLACED(name, state, kind) sim->name = of[kind];
    BEHAVIOURS(BEHAVIOUR_PLACED)
    for (unsigned kind = 0; kind < BEHAVIOUR_COUNT; kind++)
        if (of[kind] != NULL && behaviours[kind]->begin != NULL)
            behaviours[kind]->begin(sim);
}

void behaviours_pass(struct simulator *sim, struct state_pass *pass)
{
#define BEHAVIOUR_OF(name, state, kind) sim->name,
    void *const of[BEHAVIOUR_COUNT] = {BEHAVIOURS(BEHAVIOUR_OF)};
    for (unsigned kind = 0; kind < BEHAVIOUR_COUNT; kind++) {
        if (of[kind] != NULL && behaviours[kind]->pass != NULL)
            behaviours[kind]->pass(sim, pass);
        else if (of[kind] != NULL)
            pass_bytes(pass, of[kind], behaviours[kind]->bytes(sim->shape));
    }
}

bool behaviours_delay(const struct simulator *sim, uint32_t actor)
{
    FOR_HOOKS(sim, delays)
        if (on->delays(sim, actor))
            return true;
    return false;
}
