#include "commands/audit/setup.h"

#include <string.h>

#include "sim/scenario/load.h"
#include "sim/scenario/source.h"
#include "sim/scenario/yaml_tree.h"

struct change {
    unsigned remedy;
    uint32_t queue;
    char *set;
};

static void change_clear(void *change)
{
    g_free(((struct change *)change)->set);
}

struct setup *setup_new(const char *file, struct tree_node *tree, GPtrArray **ret_problems)
{
    struct setup *setup = g_new(struct setup, 1);
    *setup = (struct setup){.tree = tree,
                            .scenario = scenario_load_tree(file, tree, NULL, ret_problems),
                            .changes = g_array_new(FALSE, FALSE, sizeof(struct change))};
    g_array_set_clear_func(setup->changes, change_clear);
    if (setup->scenario != NULL)
        return setup;
    setup_free(setup);
    return NULL;
}

void setup_free(struct setup *setup)
{
    scenario_free(setup->scenario);
    tree_free(setup->tree);
    g_array_unref(setup->changes);
    g_free(setup);
}

/* False: the result is no valid scenario, and nothing has changed. */
static bool sets_apply(struct setup *setup, const char *const *sets)
{
    g_autofree char *text = tree_yaml(setup->tree);
    g_autoptr(GPtrArray) notes = NULL;
    struct problems problems;
    problems_init(&problems, setup->scenario->file);
    struct tree_node *tree = source_read(text, strlen(text), sets, &problems);
    struct scenario *scenario = problems_any(&problems) ? NULL : scenario_load_tree(problems.file, tree, sets, &notes);
    problems_clear(&problems);
    if (scenario == NULL) {
        tree_free(tree);
        return false;
    }
    scenario_free(setup->scenario);
    tree_free(setup->tree);
    setup->scenario = scenario;
    setup->tree = tree;
    return true;
}

static void remedy_apply(struct setup *setup, unsigned remedy)
{
    g_autoptr(GPtrArray) sets = g_ptr_array_new(); /* the changes own them */
    guint before = setup->changes->len;
    for (uint32_t queue = 0; queue < setup->scenario->queue_count; queue++) {
        guint known = sets->len;
        remedy_sets(&remedies[remedy], &(struct remedy_target){setup->scenario, setup->tree, queue}, sets);
        for (; known < sets->len; known++)
            g_array_append_vals(setup->changes, &(struct change){remedy, queue, sets->pdata[known]}, 1);
    }
    g_ptr_array_add(sets, NULL);
    if (sets->len > 1 && !sets_apply(setup, (const char *const *)sets->pdata))
        g_array_set_size(setup->changes, before);
}

struct setup *setup_remedied(const struct setup *base, unsigned wanted)
{
    g_autoptr(GPtrArray) notes = NULL;
    struct setup *setup = setup_new(base->scenario->file, tree_copy(base->tree), &notes);
    setup->remedies = wanted;
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++)
        if ((wanted >> remedy & 1) != 0)
            remedy_apply(setup, remedy);
    return setup;
}

/* By queue. The caller frees it. */
static bool *siblings_of(const struct scenario *scenario, uint32_t queue)
{
    bool *siblings = g_new0(bool, scenario->queue_count);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (!scenario_producer_enters(producer, queue))
            continue;
        siblings[producer->queue] = true;
        for (uint32_t further = 0; further < producer->further_count; further++)
            siblings[producer->further[further]] = true;
    }
    return siblings;
}

unsigned setup_changes(const struct setup *setup, uint32_t queue, GPtrArray *sets)
{
    g_autofree bool *siblings = siblings_of(setup->scenario, queue);
    unsigned found = 0;
    for (guint i = 0; i < setup->changes->len; i++) {
        const struct change *change = &g_array_index(setup->changes, struct change, i);
        if (change->queue != queue && !(siblings[change->queue] && remedies[change->remedy].queue_lacks != NULL))
            continue;
        found |= 1u << change->remedy;
        if (sets != NULL && !g_ptr_array_find_with_equal_func(sets, change->set, g_str_equal, NULL))
            g_ptr_array_add(sets, change->set);
    }
    return found;
}

char *setup_advice(const struct setup *setup, uint32_t queue)
{
    GString *text = g_string_new(NULL);
    unsigned own = 0;
    for (guint i = 0; i < setup->changes->len; i++)
        if (g_array_index(setup->changes, struct change, i).queue == queue)
            own |= 1u << g_array_index(setup->changes, struct change, i).remedy;
    for (unsigned rest = setup_changes(setup, queue, NULL); rest != 0; rest &= rest - 1) {
        int remedy = __builtin_ctz(rest);
        g_string_append_printf(text, "%s%s%s", text->len > 0 ? ", and " : "", remedies[remedy].advice,
                               (own >> remedy & 1) != 0 ? "" : " for the other queues of its producers");
    }
    return g_string_free(text, FALSE);
}
