/* when: the event that a fault waits for, such as {event: fsync-started, of: n1, nth: 3}. The names are those of
 * `crashq list events` (sim/world/event.h). */
#include "sim/scenario/loading.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/line_edits.h"

/* "published, appended, ... or in-sync". The caller frees it. */
static char *events_text(bool served)
{
    g_autoptr(GString) text = g_string_new(NULL);
    const char *last = NULL;
    for (uint32_t kind = 0; kind < scenario_tables.event_count; kind++) {
        if ((scenario_tables.events[kind].triggers & ~(served ? 0 : FAULT_PROGRAM)) == 0)
            continue;
        if (last)
            g_string_append_printf(text, "%s%s", text->len > 0 ? ", " : "", last);
        last = scenario_tables.events[kind].name;
    }
    return g_strdup_printf("%s or %s", text->str, last);
}

/* Returns the number of events after a problem. */
static uint32_t event_read(struct loading *loading, const struct tree_node *node)
{
    const char *text = bind_text(loading, node, "event");
    uint32_t kind = 0;
    if (!text)
        return scenario_tables.event_count;
    while (kind < scenario_tables.event_count && !g_str_equal(scenario_tables.events[kind].name, text))
        kind++;
    if (kind < scenario_tables.event_count && scenario_tables.events[kind].triggers != 0)
        return kind;
    struct nearest nearest = {.text = text};
    for (uint32_t other = 0; other < kind; other++)
        if (scenario_tables.events[other].triggers != 0)
            nearest_offer(&nearest, scenario_tables.events[other].name);
    g_autofree char *shown = problem_shown(text), *all = events_text(loading->served);
    if (kind < scenario_tables.event_count)
        problem_add(&loading->problems, node->at, "a fault cannot wait for the event '%s', only for %s", shown, all);
    else if (nearest.best)
        problem_misspelt(&loading->problems, node->at, "unknown event", text, nearest.best);
    else
        problem_add(&loading->problems, node->at, "unknown event '%s': write %s", shown, all);
    return scenario_tables.event_count;
}

/* Reads `queue Q`, the queue that the event concerns. Returns false if `of` is something else. */
static bool queue_read(struct loading *loading, const struct tree_node *of, struct scenario_trigger *trigger)
{
    g_auto(GStrv) words = selector_words(of->kind == TREE_TEXT ? of->text : "");
    if (g_strv_length(words) != 2 || !g_str_equal(words[0], "queue"))
        return false;
    const struct event_row *event = &scenario_tables.events[trigger->event];
    trigger->anywhere = true;
    trigger->queue = scenario_queue_named(loading, words[1], of->at);
    if (event->about == ABOUT_ACTOR)
        problem_add(&loading->problems, of->at,
                    "the event '%s' does not apply to queues: write a node, or 'leader of %s'", event->name, words[1]);
    return true;
}

static void of_read(struct loading *loading, const struct tree_node *of, struct scenario_trigger *trigger)
{
    struct scenario_selector *selector = &trigger->of;
    if (queue_read(loading, of, trigger) || !selector_bind(loading, of, "of", selector))
        return;
    bool role =
        selector->kind == SELECT_PRIMARY || selector->kind == SELECT_BACKUPS || selector->kind == SELECT_REPLICAS;
    if (selector_is_random(selector))
        problem_add(&loading->problems, of->at, "'of' cannot be random: write the nodes or clients to watch");
    const struct event_row *event = &scenario_tables.events[trigger->event];
    selector_check(loading, of->at, event->name, event->triggers, selector);
    if (role)
        trigger->queue = selector->queue;
}

/* "at elected of n2" or "1ms after fsync-started, number 3". The caller frees it. */
static char *trigger_text(const struct scenario_trigger *trigger, const struct tree_node *of, const char *after)
{
    GString *text = g_string_new(after);
    g_string_append_printf(text, "%s%s", after ? " after " : "at ", scenario_tables.events[trigger->event].name);
    if (of) {
        g_autofree char *written = tree_inline(of);
        g_string_append_printf(text, " of %s", written);
    }
    if (trigger->nth > 1)
        g_string_append_printf(text, ", number %" G_GUINT64_FORMAT, trigger->nth);
    if (trigger->times > 1)
        g_string_append_printf(text, ", %u times", trigger->times);
    return g_string_free(text, FALSE);
}

void trigger_read(struct loading *loading, const struct tree_node *map, const char *after, struct scenario_trigger *ret)
{
    const struct tree_node *event = map->kind == TREE_MAP ? tree_get(map, "event") : NULL;
    const struct tree_node *of = event ? tree_get(map, "of") : NULL;
    ret->queue = UINT32_MAX;
    if (map->kind == TREE_MAP && !event && !bind_has_unknown(IN_WHEN, map))
        problem_add(&loading->problems, map->at, "'when' needs an event, such as {event: elected}");
    uint32_t kind = event ? event_read(loading, event) : scenario_tables.event_count;
    if (kind == scenario_tables.event_count)
        return;
    ret->given = true;
    ret->event = (uint8_t)kind;
    ret->anywhere = !of;
    if (of)
        of_read(loading, of, ret);
    if (!loading->served && scenario_tables.events[kind].triggers == FAULT_PROGRAM)
        problem_add(&loading->problems, event->at, "only the 'program' of 'crashq serve' has the event '%s'",
                    event->text);
    if (ret->times > 0 && !loading->served)
        problem_add(&loading->problems, tree_key(map, "times")->at,
                    "'times' works only with the 'program' of 'crashq serve': write a fault for each 'nth'");
    ret->text = trigger_text(ret, of, after);
}
