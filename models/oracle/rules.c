/* The step of a judge whose world has rules or a guest. */
#include "models/oracle/oracle_block.h"

bool oracle_step_ruled(struct oracle *oracle, const struct circumstances *circumstances, const struct observation *seen,
                       struct verdict *ret_verdict)
{
    CHECK(circumstances->broker != NULL);
    return oracle_step(oracle, seen, ret_verdict);
}

uint64_t oracle_marks(const struct oracle *oracle)
{
    return oracle->rules_table == 0 ? 0 : *(const uint64_t *)arena_table(&oracle->arena, oracle->rules_table);
}
