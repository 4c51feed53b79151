/* Builds the plan of `crashq audit`: an ordered list of proposed configuration changes (remedies). Each step applies
 * one remedy to all queues that need it. */
#include "commands/deployment/audit/plan/plan.h"

#include "commands/deployment/audit/audit.h"
#include "commands/deployment/audit/internal.h"
#include "sim/scenario/profiles/profile.h"

static void step_clear(void *data)
{
    struct plan_step *step = data;
    g_array_unref(step->queues);
    g_ptr_array_unref(step->prices);
    g_ptr_array_unref(step->settings);
}

static void file_clear(void *file)
{
    g_free(((struct plan_file *)file)->name);
    g_free(((struct plan_file *)file)->text);
}

static gint step_compare(gconstpointer a, gconstpointer b)
{
    const struct plan_step *one = a, *other = b;
    int standing = remedies[other->remedy].standing - remedies[one->remedy].standing;
    return standing != 0 ? standing : gain_compare(&one->gain, &other->gain);
}

static void steps_list(struct plan *plan, const remedy_set *applied, const struct gain *gains)
{
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++) {
        struct plan_step step = {remedy, gains[remedy], g_array_new(FALSE, FALSE, sizeof(uint32_t)),
                                 g_ptr_array_new_with_free_func(g_free), g_ptr_array_new_with_free_func(g_free)};
        for (uint32_t queue = 0; queue < plan->intended->scenario->queue_count; queue++)
            if (remedy_is_in(applied[queue], remedy))
                g_array_append_val(step.queues, queue);
        if (step.queues->len > 0)
            g_array_append_val(plan->steps, step);
        else
            step_clear(&step);
    }
    g_array_sort(plan->steps, step_compare);
}

/* Strimzi cannot change the number of controllers (its issue 9429), so they stay, alongside the new brokers. */
static bool controllers_keep(struct setup *intended, const struct audit *audit)
{
    const struct imported *imported = audit->input.imported;
    uint32_t controllers = imported != NULL ? imported->pool_controllers + imported->pool_voters : 0;
    g_autofree char *set = g_strdup_printf("cluster.controllers=%u", controllers);
    return controllers == 0 || intended->scenario->node_count == audit->input.scenario->node_count ||
           setup_apply(intended, (const char *const[]){set, NULL});
}

static struct setup *intended_new(const struct audit *audit, const remedy_set *wanted)
{
    const struct scenario *scenario = audit->input.scenario;
    g_autofree remedy_set *by_queue = g_new(remedy_set, scenario->queue_count);
    g_autoptr(GPtrArray) notes = NULL;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        by_queue[queue] = wanted[audit->table->kinds->of[queue]];
    struct tree_node *tree = tree_copy(audit->input.tree);
    edit_remove(tree, "variants vary");
    struct setup *whole = setup_new(scenario->file, tree, "", &notes);
    struct setup *intended = whole != NULL ? setup_remedied(whole, by_queue, "+plan") : NULL;
    setup_free(whole);
    return intended;
}

/* The file has the remedies of the queues. Those of the cluster and of the clients are added to its scenario. */
static bool definitions_change(struct plan *plan, const struct audit *audit, const remedy_set *applied)
{
    const struct scenario *intended = plan->intended->scenario;
    plan->rewrite = rewrite_new(audit->input.scenario, audit->input.imported, applied);
    g_autofree char *profile = g_strconcat("profile=", intended->profile->name, NULL);
    g_autofree char *nodes = g_strdup_printf("cluster.nodes=%u", intended->node_count);
    struct setup *whole;
    imported_free(audit_import(audit, plan->rewrite->after, (const char *const[]){profile, nodes, NULL}, "", &whole));
    if (whole == NULL)
        return false;
    g_autofree remedy_set *rest = g_new(remedy_set, intended->queue_count);
    for (uint32_t queue = 0; queue < intended->queue_count; queue++)
        rest[queue] = applied[queue] & ~plan->rewrite->remedies;
    plan->changed = setup_remedied(whole, rest, "+plan");
    setup_free(whole);
    return true;
}

static bool plan_apply(struct plan *plan, const struct audit *audit, const struct gain *gains)
{
    uint32_t queues = audit->input.scenario->queue_count;
    g_autofree remedy_set *applied = g_new0(remedy_set, queues);
    for (uint32_t queue = 0; queue < queues; queue++)
        applied[queue] = setup_remedies(plan->intended, queue);
    steps_list(plan, applied, gains);
    if (plan->steps->len == 0)
        return false;
    if (rewrite_is_possible(audit->input.scenario, audit->input.imported) && !definitions_change(plan, audit, applied))
        return false;
    plan->table = audit_table_new(audit, plan_setup(plan));
    return plan->table != NULL;
}

struct plan *plan_new(const struct audit *audit, const remedy_set *wanted, const struct gain *gains)
{
    struct plan *plan = g_new(struct plan, 1);
    *plan = (struct plan){.intended = intended_new(audit, wanted),
                          .steps = g_array_new(FALSE, FALSE, sizeof(struct plan_step)),
                          .files = g_array_new(FALSE, FALSE, sizeof(struct plan_file))};
    g_array_set_clear_func(plan->steps, step_clear);
    g_array_set_clear_func(plan->files, file_clear);
    if (plan->intended == NULL || !controllers_keep(plan->intended, audit) || !plan_apply(plan, audit, gains))
        g_clear_pointer(&plan, plan_free);
    return plan;
}

void plan_free(struct plan *plan)
{
    if (plan == NULL)
        return;
    table_free(plan->table);
    setup_free(plan->changed);
    rewrite_free(plan->rewrite);
    setup_free(plan->intended);
    g_array_unref(plan->steps);
    g_array_unref(plan->files);
    g_free(plan);
}
