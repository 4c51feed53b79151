/* Runs a check of the small scenario. Tests set its limits in `small.scenario.check` first. */
#ifndef CRASHQ_TESTS_CHECKED_H
#define CRASHQ_TESTS_CHECKED_H

#include "models/base/check.h"
#include "sim/check/check.h"
#include "tests/support/small_scenario.h"

/* The caller clears the result. */
static inline struct check_result checked(const struct small_scenario *small, const struct check_options *options)
{
    struct check_result result;
    struct world_shape *shape = shape_new(&small->scenario, SHAPE_CHECK);
    check_run(shape, options, &result);
    shape_free(shape);
    return result;
}

static inline struct small_scenario *small_scenario_with(struct small_scenario *small, struct scenario_check bounds)
{
    small_scenario_init(small);
    small_scenario_bound(small, bounds);
    return small;
}

#endif
