/* Repeats the actions of a counterexample, to tell their events. */
#include "analysis/story/door.h"
#include "commands/replay/door.h"
#include "commands/report/retell.h"
#include "commands/trace/door.h"
#include "sim/scenario/load.h"

/* Fills `actions`, and returns whether they lead to the stored state. */
static bool actions_repeat(const struct trace_source *source, struct json_object *trace, struct action *actions)
{
    struct world *world = world_new(source->shape);
    const struct world_effects *effects;
    char fingerprint[33] = "";
    bool possible = true;
    if (source->start != NULL)
        world_restore(world, source->start);
    for (guint i = 0; i < source->action_count && possible; i++) {
        size_t at = 0;
        possible = action_parse(source->shape, field_text(field_item(trace, "actions", i), ""), &actions[i], &at);
        g_autofree char *failure = possible ? listed_apply(world, &actions[i], i + 1, &effects) : NULL;
        possible = possible && failure == NULL;
    }
    if (possible)
        digest_text(world_fingerprint(world), fingerprint);
    world_free(world);
    return possible && field_is(trace, "fingerprint", fingerprint);
}

struct narration {
    const struct world_shape *shape;
    char **texts; /* by action */
};

static void narration_event(void *context, const struct event *event)
{
    struct narration *narration = context;
    char **text = &narration->texts[MAX(event->time_ns, 1) - 1];
    bool acts =
        event->actor < narration->shape->actor_count && event->kind != EVENT_LOST && event->kind != EVENT_BROKEN;
    g_autofree char *before = *text, *words = event_text(narration->shape, event);
    *text = g_strconcat(before, *before != '\0' ? "; " : "", acts ? narration->shape->actors[event->actor].name : "",
                        acts ? " " : "", words, NULL);
}

static char **actions_narrate(const struct trace_source *source)
{
    struct narration narration = {source->shape, g_new0(char *, source->action_count + 1)};
    for (guint i = 0; i < source->action_count; i++)
        narration.texts[i] = g_strdup("");
    g_free(trace_play(source, &(struct trace_filter){.scope = TRACE_ALL},
                      &(struct trace_listener){.event = narration_event, .context = &narration}));
    return narration.texts;
}

char **retell_actions(const struct subject *subject, struct json_object *trace)
{
    guint64 seed;
    guint count = field_count(trace, "actions");
    struct scenario *scenario =
        subject->wishes.stories && count > 0 ? reproducer_open(subject, REPRO_LISTED, &seed) : NULL;
    struct world_snapshot *start = NULL;
    char **texts = NULL;
    if (scenario != NULL && check_start(scenario, &start)) {
        g_autofree struct action *actions = g_new0(struct action, count);
        struct trace_source source = {.shape = shape_new(scenario, SHAPE_CHECK),
                                      .actions = actions,
                                      .action_count = count,
                                      .property = field_text(trace, "property"),
                                      .start = start};
        texts = actions_repeat(&source, trace, actions) ? actions_narrate(&source) : NULL;
        shape_free(source.shape);
    }
    g_clear_pointer(&start, world_snapshot_free);
    g_clear_pointer(&scenario, scenario_free);
    return texts;
}
