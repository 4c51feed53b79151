/* Finds what a violated property expected and what it saw. A hunt keeps only the cause and the first seed of each
 * group of failures, so this reruns that seed, once. */
#include "analysis/story/story.h"
#include "commands/lab/search/hunt/hunt.h"
#include "commands/lab/search/internal.h"

static void group_check_again(struct group *group, const struct scenario *drawn)
{
    struct small_check *check = small_check_run(drawn, SMALL_CHECK_STATES_MAX);
    const struct check_trace *trace = check != NULL ? small_check_trace(check) : NULL;
    if (trace != NULL && trace->property != PROPERTY_COUNT) {
        struct mismatch mismatch = counterexample_mismatch(check->checked.shape, check->checked.start, trace);
        group->expected = mismatch_expected(check->checked.shape, &mismatch);
        group->seen = mismatch_seen(check->checked.shape, &mismatch);
    }
    small_check_free(check);
}

/* `drawn` is NULL if the user's scenario failed. */
static void group_run_again(const struct hunt *hunt, struct group *group, const struct scenario *drawn)
{
    struct world_shape *shape = failure_shape(drawn != NULL ? drawn : hunt->shape->scenario);
    struct run_result *result =
        run_one_bounded(shape, group->first, drawn != NULL ? swarm_events_max(drawn) : G_MAXUINT64);
    struct failure failure = {0};
    if (failure_find(shape, result, FALSE, &failure))
        for (enum property property = 0; property < PROPERTY_COUNT; property++)
            if (g_strcmp0(failure.property, property_name(property)) == 0) {
                group->expected = mismatch_expected(shape, &run_breach(result, property)->mismatch);
                group->seen = mismatch_seen(shape, &run_breach(result, property)->mismatch);
            }
    failure_clear(&failure);
    run_result_free(result);
    shape_free(shape);
}

void hunt_mismatches_find(struct hunt *hunt)
{
    if (hunt_is_real(hunt)) /* only the simulator's oracle reports what it expected */
        return;
    for (guint i = 0; i < hunt->groups->len; i++) {
        struct group *group = &g_array_index(hunt->groups, struct group, i);
        if (group->was_rerun || !group_can_rerun(group))
            continue;
        group->was_rerun = true;
        struct scenario *drawn = group_is_generated(hunt, group) ? group_generate(hunt, group) : NULL;
        if (drawn != NULL && group_is_of_check(group))
            group_check_again(group, drawn);
        else if (drawn != NULL || !group_is_generated(hunt, group))
            group_run_again(hunt, group, drawn);
        scenario_free(drawn);
    }
}
