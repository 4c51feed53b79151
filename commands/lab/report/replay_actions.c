/* Replays a stored counterexample of the model checker for `crashq report`. This gives its sequence diagram, and its
 * list of events (the story) if the result lacks one. */
#include "analysis/result/json.h"
#include "commands/lab/check/check.h"
#include "commands/lab/replay/replay.h"
#include "commands/lab/report/report.h"
#include "commands/study/trace/trace.h"

struct action_replay {
    struct stored_run run;
    struct world_snapshot *start;
    struct action *actions;
    struct check_trace trace;
    struct trace_source source;
};

static char *story_report(const struct action_replay *replaying)
{
    struct json json = {.text = g_string_new(NULL)};
    counterexample_json(&json, NULL, replaying->run.shape, replaying->start, &replaying->trace);
    return g_string_free(json.text, FALSE);
}

/* The fingerprint of a state depends on its layout, so another release can have the same events with another one. */
static bool story_is_stored(const struct action_replay *replaying, struct json_object *stored)
{
    g_autofree char *text = story_report(replaying), *problem = NULL;
    g_autoptr(json_object) story = stored_json_parse(text, &problem);
    g_autoptr(GString) ours = g_string_new(NULL), theirs = g_string_new(NULL);
    json_copy(&(struct json){.text = ours}, NULL, story);
    json_copy(&(struct json){.text = theirs}, NULL, field(stored, "story"));
    return field(stored, "story") != NULL && g_string_equal(ours, theirs);
}

/* False: the actions lead neither to the stored state nor to the stored story.
 * It needs action_replay_close() in any case. */
static bool action_replay_open(struct action_replay *ret, const struct subject *subject, struct json_object *stored)
{
    guint count = field_count(stored, "actions");
    *ret = (struct action_replay){.actions = g_new0(struct action, count)};
    ret->trace = (struct check_trace){.actions = ret->actions, .length = count};
    struct json_object *first = field_item(stored, "story.steps", 0);
    guint64 settled = 0;
    if (field_is(first, "kind", "start") && field_whole(first, "last", 0, count, &settled))
        ret->trace.settled = (uint32_t)settled;
    ret->trace.property = properties_first(properties_named(field_text(stored, "property")));
    if (!subject->wishes.stories || count == 0 || ret->trace.property == PROPERTY_COUNT ||
        !reproducer_open(&ret->run, subject, REPRO_LISTED) || !check_start(ret->run.scenario, &ret->start, NULL))
        return false;
    ret->source = counterexample_source(stored_run_source(&ret->run).shape, ret->start, &ret->trace);
    for (guint i = 0; i < count; i++)
        if (!action_parse(ret->run.shape, field_text(field_item(stored, "actions", i), ""), &ret->actions[i],
                          &(size_t){0}))
            return false;
    struct repetition repetition = {0};
    g_free(repetition_run(&repetition, &ret->source));
    return repetition.fingerprint[0] != '\0' &&
           (field_is(stored, "fingerprint", repetition.fingerprint) || story_is_stored(ret, stored));
}

static void action_replay_close(struct action_replay *replaying)
{
    g_clear_pointer(&replaying->start, world_snapshot_free);
    stored_run_close(&replaying->run);
    g_free(replaying->actions);
}

char *report_replay_actions(const struct subject *subject, struct json_object *trace)
{
    struct action_replay replaying;
    char *story = action_replay_open(&replaying, subject, trace) ? story_report(&replaying) : NULL;
    action_replay_close(&replaying);
    return story;
}

void report_replay_diagram(const struct subject *subject, struct json_object *trace, struct page_table *table)
{
    struct action_replay replaying;
    if (action_replay_open(&replaying, subject, trace)) {
        struct sought_breach breach = {.property = replaying.trace.property};
        g_autoptr(GArray) events = breach_explain(&replaying.source, &breach);
        if (events != NULL)
            breach_draw(table, &replaying.source, &breach, events);
    }
    action_replay_close(&replaying);
}
