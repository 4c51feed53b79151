/* Loads a scenario for `crashq audit`, and applies proposed configuration changes (remedies) to it. The scenario
 * with its changes is a setup. */
#include "commands/deployment/audit/trials/setup.h"

#include <string.h>

#include "models/base/check.h"
#include "sim/scenario/load.h"
#include "sim/scenario/source.h"
#include "sim/scenario/yaml/yaml_tree.h"

static void change_clear(void *change)
{
    g_free(((struct setup_change *)change)->set);
}

struct setup *setup_new(const char *file, struct tree_node *tree, const char *label, GPtrArray **ret_problems)
{
    struct scenario *scenario = scenario_load_bare(file, tree, NULL, ret_problems);
    if (scenario == NULL) {
        tree_free(tree);
        return NULL;
    }
    struct setup *setup = g_new(struct setup, 1);
    *setup =
        (struct setup){g_strdup(label), tree, scenario, scenario->queue_count, g_new(GArray *, scenario->queue_count)};
    for (uint32_t queue = 0; queue < setup->queue_count; queue++) {
        setup->changes[queue] = g_array_new(FALSE, FALSE, sizeof(struct setup_change));
        g_array_set_clear_func(setup->changes[queue], change_clear);
    }
    return setup;
}

void setup_free(struct setup *setup)
{
    if (setup == NULL)
        return;
    for (uint32_t queue = 0; queue < setup->queue_count; queue++)
        g_array_unref(setup->changes[queue]);
    g_free(setup->changes);
    scenario_free(setup->scenario);
    tree_free(setup->tree);
    g_free(setup->label);
    g_free(setup);
}

bool setup_apply(struct setup *setup, const char *const *sets)
{
    g_autofree char *text = tree_yaml(setup->tree);
    g_autoptr(GPtrArray) notes = NULL;
    struct problems problems;
    problems_init(&problems, setup->scenario->file);
    struct tree_node *tree = source_read(text, strlen(text), sets, &problems);
    struct scenario *scenario = problems_any(&problems) ? NULL : scenario_load_bare(problems.file, tree, sets, &notes);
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

static void remedy_apply(struct setup *setup, unsigned remedy, const remedy_set *wanted)
{
    uint32_t queues = setup->queue_count;
    g_autoptr(GPtrArray) all = g_ptr_array_new(); /* the changes own the texts */
    g_autoptr(GHashTable) known = g_hash_table_new(g_str_hash, g_str_equal);
    g_autofree guint *before = g_new(guint, queues);
    for (uint32_t queue = 0; queue < queues; queue++) {
        g_autoptr(GPtrArray) sets = g_ptr_array_new();
        before[queue] = setup->changes[queue]->len;
        if (remedy_is_in(wanted[queue], remedy))
            remedy_sets(&remedies[remedy], &(struct remedy_target){setup->scenario, setup->tree, queue}, sets);
        for (guint i = 0; i < sets->len; i++) {
            g_array_append_vals(setup->changes[queue], &(struct setup_change){remedy, sets->pdata[i]}, 1);
            if (g_hash_table_add(known, sets->pdata[i]))
                g_ptr_array_add(all, sets->pdata[i]);
        }
    }
    g_ptr_array_add(all, NULL);
    if (all->len > 1 && !setup_apply(setup, (const char *const *)all->pdata))
        for (uint32_t queue = 0; queue < queues; queue++)
            g_array_set_size(setup->changes[queue], before[queue]);
}

struct setup *setup_remedied(const struct setup *base, const remedy_set *wanted, const char *label)
{
    g_autoptr(GPtrArray) notes = NULL;
    struct setup *setup = setup_new(base->scenario->file, tree_copy(base->tree), label, &notes);
    CHECK(setup != NULL);
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++)
        remedy_apply(setup, remedy, wanted);
    return setup;
}

remedy_set setup_remedies(const struct setup *setup, uint32_t queue)
{
    remedy_set found = 0;
    for (guint i = 0; i < setup->changes[queue]->len; i++)
        found |= remedy_bit(g_array_index(setup->changes[queue], struct setup_change, i).remedy);
    return found;
}
