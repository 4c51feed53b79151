/* Builds the result table of `crashq audit`: all standard failures against one scenario. Equal queues form a kind,
 * and one of them (the model) is simulated for all. */
#include "commands/deployment/audit/trials/table.h"

#include "commands/deployment/audit/audit.h"
#include "commands/deployment/audit/internal.h"
#include "sim/scenario/load.h"

/* By queue of the whole scenario: its model in the reduced one, which has the same order. The caller frees it. */
static uint32_t *stand_ins_new(const struct scenario *whole, const struct scenario *reduced, const struct kinds *kinds)
{
    uint32_t *stand_ins = g_new0(uint32_t, whole->queue_count);
    for (uint32_t queue = 0, at = 0; queue < whole->queue_count && at < reduced->queue_count; queue++)
        if (g_str_equal(whole->queues[queue].name, reduced->queues[at].name))
            stand_ins[queue] = at++;
    for (uint32_t queue = 0; queue < whole->queue_count; queue++)
        stand_ins[queue] = stand_ins[kinds->model[kinds->of[queue]]];
    return stand_ins;
}

static struct setup *setup_steady(const struct scenario *whole, const struct tree_node *source,
                                  const struct kinds *kinds, const struct table_wishes *wishes,
                                  GPtrArray **ret_problems)
{
    g_autoptr(GPtrArray) unused = g_ptr_array_new_with_free_func(g_free);
    GPtrArray *notes = wishes->notes != NULL ? wishes->notes : unused;
    struct tree_node *tree = tree_copy(source);
    struct scenario *reduced = NULL;
    if (tree_get(tree, "variants") != NULL || tree_get(tree, "vary") != NULL)
        g_ptr_array_add(notes, g_strdup("'variants' and 'vary' are left out: choose with --only or --set"));
    edit_remove(tree, "faults check expect variants vary");
    if (kinds_reduce(tree, whole, kinds)) {
        reduced = scenario_load_bare(whole->file, tree, NULL, ret_problems);
        if (reduced == NULL) {
            tree_free(tree);
            return NULL;
        }
        g_clear_pointer(ret_problems, g_ptr_array_unref);
    }
    g_autofree uint32_t *stand_ins = reduced != NULL ? stand_ins_new(whole, reduced, kinds) : NULL;
    const struct load_others others = {whole, stand_ins};
    audit_load_put(tree, reduced != NULL ? reduced : whole, reduced != NULL ? &others : NULL, notes);
    scenario_free(reduced);
    tree_put(tree, "seed", edit_value("%" G_GUINT64_FORMAT, wishes->seed));
    return setup_new(whole->file, tree, wishes->label, ret_problems);
}

/* The reduced scenario has its queues in the same order. */
static void places_find(struct table *table, const struct scenario *whole)
{
    const struct scenario *reduced = table->setup->scenario;
    table->place = g_new(uint32_t, table->kinds->count);
    table->kind_at = g_new(uint32_t, reduced->queue_count);
    for (uint32_t queue = 0, at = 0; queue < whole->queue_count && at < reduced->queue_count; queue++) {
        uint32_t kind = table->kinds->of[queue];
        if (!g_str_equal(whole->queues[queue].name, reduced->queues[at].name))
            continue;
        if (table->kinds->model[kind] == queue)
            table->place[kind] = at;
        table->kind_at[at++] = kind;
    }
}

struct table *table_new(const struct scenario *scenario, const struct tree_node *tree,
                        const struct table_wishes *wishes, GPtrArray **ret_problems)
{
    struct table *table = g_new(struct table, 1);
    *table = (struct table){.kinds = kinds_new(scenario, tree, wishes->marks, wishes->examples),
                            .trials = g_ptr_array_new_with_free_func((GDestroyNotify)trial_free)};
    table->setup = setup_steady(scenario, tree, table->kinds, wishes, ret_problems);
    if (table->setup == NULL) {
        table_free(table);
        return NULL;
    }
    places_find(table, scenario);
    for (const struct audit_failure *failure = audit_failures; failure->name != NULL; failure++)
        if (audit_failure_applies(failure, scenario))
            g_ptr_array_add(table->trials, trial_new(failure, table->setup));
    return table;
}

void table_free(struct table *table)
{
    if (table == NULL)
        return;
    g_ptr_array_unref(table->trials);
    setup_free(table->setup);
    kinds_free(table->kinds);
    g_free(table->place);
    g_free(table->kind_at);
    g_free(table);
}

guint table_cases(const struct table *table)
{
    guint cases = 0;
    for (guint i = 0; i < table->trials->len; i++)
        cases += table_trial(table, i)->case_count;
    return cases;
}

bool table_is_sound(const struct table *table)
{
    for (guint i = 0; i < table->trials->len; i++)
        if (!table_trial(table, i)->sound)
            return false;
    return true;
}
