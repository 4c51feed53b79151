/* Defines the scenario fault `unbind`: the messages of the real program under test reach no queue, as when the owner of
 * a queue deletes it and declares it again. Only a publisher that chooses the flag `mandatory` has said that it copes
 * with this, so the fault spares the others. `crashq serve` routes these messages itself, so the callbacks here are
 * empty. */
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key unbind_keys[] = {
    {IN_FAULT, "unbind", KEY_OWN,
     .line = "the broker returns messages that the program chooses to publish as mandatory"},
    {.name = NULL},
};

static bool unbind_begin(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    (void)sim, (void)fault, (void)actor;
    return true;
}

static void unbind_end(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    (void)sim, (void)fault, (void)actor;
}

const struct fault_kind fault_unbind = {
    .keys = unbind_keys,
    .checked = STANDS_NOTHING,
    .targets = FAULT_PROGRAM,
    .ends_with = "for",
    .begin = unbind_begin,
    .end = unbind_end,
};
