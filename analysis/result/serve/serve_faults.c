/* Parses and checks a fault that the user injects into a running `crashq serve`. It loads the scenario again with this
 * fault alone, so the ordinary loader does the parsing. */
#include <string.h>

#include "analysis/result/serve/serve_session.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define FAULT_EXAMPLE "such as 'kill: leader of orders, restart: 2s'"

char *served_check_fault(const struct scenario_fault *fault)
{
    if (fault->kind->scope != FAULT_OF_ACTORS || fault->kind == &fault_disconnect || !fault->target.program ||
        fault_signals_program(fault))
        return NULL;
    return g_strdup_printf("the fault '%s' cannot hit '" SERVED_GUEST "': use kill, stop, pause, disconnect, "
                           "isolate, cut, degrade, delay, packet-loss or partition",
                           fault->name);
}

static char *problem_first(const GPtrArray *problems)
{
    return g_strdup(((const struct scenario_problem *)problems->pdata[0])->message);
}

/* The braces are optional. The caller frees *ret_entry in any case. */
static char *entry_read(const char *text, struct tree_node **ret_entry)
{
    static const char *const timed[] = {"at", "every", "chaos", "failures"};
    bool bare = text[strspn(text, " ")] != '{' && strchr(text, '\n') == NULL;
    g_autofree char *yaml = bare ? g_strdup_printf("{%s}", text) : g_strdup(text);
    struct problems problems;
    problems_init(&problems, "fault");
    struct tree_node *entry = tree_read(yaml, strlen(yaml), (struct place){.line = 1, .column = 1}, &problems);
    g_autoptr(GPtrArray) list = problems_list(&problems);
    problems_clear(&problems);
    *ret_entry = entry;
    if (list->len > 0)
        return problem_first(list);
    if (entry == NULL || entry->kind != TREE_MAP || strchr(text, ':') == NULL)
        return g_strdup("write an action and its target, " FAULT_EXAMPLE);
    for (size_t i = 0; i < G_N_ELEMENTS(timed); i++)
        if (tree_get(entry, timed[i]) != NULL)
            return g_strdup_printf("an injected fault starts now, or 'when' an event happens: put faults with "
                                   "'%s' into the scenario",
                                   timed[i]);
    if (strstr(text, "empirical(") != NULL)
        return g_strdup("an injected fault reads no file: replace empirical() by a duration");
    if (tree_get(entry, "when") == NULL)
        tree_put(entry, "at", tree_text("0s", entry->at));
    return NULL;
}

static const char *declared_name(const struct scenario *scenario, uint32_t queue)
{
    const struct served *served = served_of(scenario);
    if (queue < served->guest.own_queues)
        return scenario->queues[queue].name;
    return g_array_index(served->queues, struct served_queue, queue - served->guest.own_queues).name;
}

/* Takes `entry`. Of the declared queues, the loader gets those whose names occur in the text. */
static struct scenario *scenario_with(const struct scenario *scenario, const struct served_fault *fault,
                                      struct tree_node *entry, GPtrArray **ret_problems)
{
    struct tree_node *root = tree_copy(scenario->tree), *faults = tree_collection(TREE_LIST, entry->at);
    g_ptr_array_add(faults->items, entry);
    tree_put(root, "faults", faults);
    tree_remove(root, "expect");
    for (uint32_t queue = scenario->guest->own_queues; queue < fault->queues; queue++) {
        const char *name = declared_name(scenario, queue);
        if (strstr(fault->text, name) == NULL)
            continue;
        struct tree_node *settings = tree_collection(TREE_MAP, entry->at);
        tree_put(settings, "replication", tree_text(scenario->queues[queue].quorum ? "quorum" : "none", entry->at));
        tree_put(tree_get(root, "queues"), name, settings);
    }
    struct scenario *loaded = scenario_load_served(scenario->file, root, NULL, ret_problems);
    tree_free(root);
    return loaded;
}

/* A name stands for the newest queue that has had it. False: there is none. */
static bool queue_renumber(uint32_t *queue, const struct scenario *from, const struct scenario *to, uint32_t queues)
{
    while (queues > 0 && !g_str_equal(declared_name(to, queues - 1), from->queues[*queue].name))
        queues--;
    *queue = queues - 1;
    return queues > 0;
}

static bool selector_renumber(struct scenario_selector *selector, const struct scenario *from,
                              const struct scenario *to, uint32_t queues)
{
    return (selector->kind != SELECT_PRIMARY && selector->kind != SELECT_BACKUPS &&
            selector->kind != SELECT_REPLICAS) ||
           queue_renumber(&selector->queue, from, to, queues);
}

static char *fault_take(struct scenario *scenario, struct scenario *loaded, uint32_t queues, bool named)
{
    struct scenario_fault *fault = loaded->faults;
    if (fault_signals_program(fault) && served_of(scenario)->lacks_command)
        return g_strdup(SERVED_NEEDS_COMMAND);
    bool known = selector_renumber(&fault->target, loaded, scenario, queues) &&
                 selector_renumber(&fault->other, loaded, scenario, queues);
    for (uint32_t group = 0; group < fault->group_count; group++)
        for (uint32_t i = 0; i < fault->groups[group].count; i++)
            known &= selector_renumber(&fault->groups[group].members[i], loaded, scenario, queues);
    if (fault->when.given && fault->when.queue != UINT32_MAX)
        known &= queue_renumber(&fault->when.queue, loaded, scenario, queues) &&
                 selector_renumber(&fault->when.of, loaded, scenario, queues);
    char *problem = known ? served_check_fault(fault) : g_strdup("there is no such queue");
    if (problem != NULL)
        return problem;
    fault->entry = scenario->fault_count == 0 ? 0 : scenario->faults[scenario->fault_count - 1].entry + 1;
    if (!fault->when.given)
        fault->at = variate_constant(NS_NEVER); /* an input begins it */
    if (!named) {
        char *action = g_strndup(fault->name, strlen(fault->name) - strlen("1"));
        g_free(fault->name);
        fault->name = g_strdup_printf("%s%u", action, fault->entry + 1);
        g_free(action);
    }
    scenario->has_alarms |= loaded->has_alarms;
    scenario->faults[scenario->fault_count++] = *fault;
    loaded->fault_count = 0;
    return NULL;
}

char *served_add_fault(struct scenario *scenario, const char *text, uint32_t queues)
{
    struct served *served = served_of(scenario);
    if (served->faults->len == GUEST_FAULTS)
        return g_strdup_printf("a run takes at most %u injected faults: start 'crashq serve' again", GUEST_FAULTS);
    struct tree_node *entry = NULL;
    char *problem = entry_read(text, &entry);
    if (problem != NULL) {
        tree_free(entry);
        return problem;
    }
    bool named = tree_get(entry, "name") != NULL;
    struct served_fault fault = {.text = g_strdup(text), .queues = queues};
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *loaded = scenario_with(scenario, &fault, entry, &problems);
    problem = loaded == NULL ? problem_first(problems) : fault_take(scenario, loaded, queues, named);
    scenario_free(loaded);
    if (problem == NULL)
        g_array_append_val(served->faults, fault);
    else
        g_free(fault.text);
    return problem;
}
