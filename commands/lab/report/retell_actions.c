/* Repeats a counterexample: for its diagram, and for its story if its release did not store one. */
#include "analysis/result/json.h"
#include "commands/lab/check/door.h"
#include "commands/lab/replay/door.h"
#include "commands/lab/report/retell.h"
#include "commands/study/trace/door.h"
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

struct repetition {
    struct scenario *scenario;
    struct world_snapshot *start;
    struct world_shape *shape;
    struct action *actions;
    struct check_trace trace;
};

/* False: the actions do not lead to the stored state. It needs repetition_close() in any case. */
static bool repetition_open(struct repetition *ret, const struct subject *subject, struct json_object *stored)
{
    guint64 seed;
    guint count = field_count(stored, "actions");
    *ret = (struct repetition){.actions = g_new0(struct action, count)};
    ret->trace = (struct check_trace){.actions = ret->actions, .length = count};
    while (ret->trace.property < PROPERTY_COUNT && !field_is(stored, "property", trace_name(&ret->trace)))
        ret->trace.property++;
    if (subject->wishes.stories && count > 0 && ret->trace.property < PROPERTY_COUNT)
        ret->scenario = reproducer_open(subject, REPRO_LISTED, &seed);
    if (ret->scenario == NULL || !check_start(ret->scenario, &ret->start))
        return false;
    ret->shape = shape_new(ret->scenario, SHAPE_CHECK);
    return actions_repeat(ret->shape, ret->start, stored, ret->actions);
}

static void repetition_close(struct repetition *repetition)
{
    g_clear_pointer(&repetition->shape, shape_free);
    g_clear_pointer(&repetition->start, world_snapshot_free);
    g_clear_pointer(&repetition->scenario, scenario_free);
    g_free(repetition->actions);
}

char *retell_actions(const struct subject *subject, struct json_object *trace)
{
    struct repetition repetition;
    char *story = NULL;
    if (repetition_open(&repetition, subject, trace)) {
        struct json json = {.text = g_string_new(NULL)};
        counterexample_json(&json, NULL, repetition.shape, repetition.start, &repetition.trace);
        story = g_string_free(json.text, FALSE);
    }
    repetition_close(&repetition);
    return story;
}

void retell_diagram(const struct subject *subject, struct json_object *trace, struct page_table *table)
{
    struct repetition repetition;
    if (repetition_open(&repetition, subject, trace)) {
        struct trace_source source = {.shape = repetition.shape,
                                      .actions = repetition.actions,
                                      .action_count = repetition.trace.length,
                                      .property = trace_name(&repetition.trace),
                                      .start = repetition.start};
        struct sought_breach breach = {.property = repetition.trace.property};
        g_autoptr(GArray) events = breach_explain(&source, &breach);
        if (events != NULL)
            breach_draw(table, &source, &breach, events);
    }
    repetition_close(&repetition);
}
