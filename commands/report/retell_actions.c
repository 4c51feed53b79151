/* Makes the story of a counterexample whose release did not store one. */
#include "analysis/result/json.h"
#include "commands/check/door.h"
#include "commands/replay/door.h"
#include "commands/report/retell.h"
#include "commands/trace/door.h"
#include "sim/scenario/load.h"

/* Fills `actions`, and returns whether they lead to the stored state. */
static bool actions_repeat(const struct world_shape *shape, const struct world_snapshot *start,
                           struct json_object *trace, struct action *actions)
{
    struct world *world = world_new(shape);
    const struct world_effects *effects;
    char fingerprint[33] = "";
    bool possible = true;
    if (start != NULL)
        world_restore(world, start);
    for (guint i = 0; i < field_count(trace, "actions") && possible; i++) {
        size_t at = 0;
        possible = action_parse(shape, field_text(field_item(trace, "actions", i), ""), &actions[i], &at);
        g_autofree char *failure = possible ? listed_apply(world, &actions[i], i + 1, &effects) : NULL;
        possible = possible && failure == NULL;
    }
    if (possible)
        digest_text(world_fingerprint(world), fingerprint);
    world_free(world);
    return possible && field_is(trace, "fingerprint", fingerprint);
}

static char *story_repeat(const struct world_shape *shape, const struct world_snapshot *start,
                          struct json_object *stored)
{
    g_autofree struct action *actions = g_new0(struct action, field_count(stored, "actions"));
    struct check_trace trace = {.actions = actions, .length = field_count(stored, "actions")};
    while (trace.property < PROPERTY_COUNT && !field_is(stored, "property", trace_name(&trace)))
        trace.property++;
    if (trace.property == PROPERTY_COUNT || !actions_repeat(shape, start, stored, actions))
        return NULL;
    struct json json = {.text = g_string_new(NULL)};
    counterexample_json(&json, NULL, shape, start, &trace);
    return g_string_free(json.text, FALSE);
}

char *retell_actions(const struct subject *subject, struct json_object *trace)
{
    guint64 seed;
    bool wanted = subject->wishes.stories && field_count(trace, "actions") > 0;
    struct scenario *scenario = wanted ? reproducer_open(subject, REPRO_LISTED, &seed) : NULL;
    struct world_snapshot *start = NULL;
    char *story = NULL;
    if (scenario != NULL && check_start(scenario, &start)) {
        struct world_shape *shape = shape_new(scenario, SHAPE_CHECK);
        story = story_repeat(shape, start, trace);
        shape_free(shape);
    }
    g_clear_pointer(&start, world_snapshot_free);
    g_clear_pointer(&scenario, scenario_free);
    return story;
}
