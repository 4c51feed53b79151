#include "commands/study/trace/listed.h"

#include <glib.h>

#include "models/base/host.h"

struct attempt {
    struct world *world;
    const struct action *action;
    const struct world_effects **effects;
    bool impossible;
};

static void attempt_run(void *context)
{
    struct attempt *attempt = context;
    if (attempt->action == NULL)
        world_judge_quiet(attempt->world, attempt->effects);
    else
        attempt->impossible = !world_is_enabled(attempt->world, attempt->action) ||
                              !world_apply(attempt->world, attempt->action, 0, NULL, NULL, attempt->effects);
}

char *listed_apply(struct world *world, const struct action *action, uint32_t number,
                   const struct world_effects **ret_effects)
{
    struct attempt attempt = {.world = world, .action = action, .effects = ret_effects};
    struct host_failure check;
    if (!host_try(attempt_run, &attempt, &check))
        return g_strdup_printf("the check '%s' failed in action %u (%s:%d)", check.fact, number, check.file,
                               check.line);
    return attempt.impossible ? g_strdup_printf("action %u is impossible", number) : NULL;
}

bool listed_breaks(const struct world_shape *shape, const struct world_effects *effects, const char *property)
{
    uint32_t broken = 0;
    for (uint32_t i = 0; i < effects->observation_count; i++)
        broken |= effects->verdicts[i].breached & shape->scenario->check.properties;
    for (; broken != 0; broken &= broken - 1)
        if (property == NULL || g_str_equal(property, property_name((enum property)__builtin_ctz(broken))))
            return true;
    return false;
}
