/* Decides which configuration changes (remedies) the plan of `crashq audit` must not give a queue (its bars), and tells
 * the operator why, if a risk remains that such a remedy could reduce. */
#include "real/brokers/audit/internal.h"

#include "analysis/text/words.h"
#include "real/brokers/audit/plan.h"

/* Replicas would need more nodes than --set names. */
static bool nodes_are_fixed(const struct audit *audit)
{
    const char *const *set = audit->input.files != NULL ? audit->input.files->sets : NULL;
    for (; set != NULL && *set != NULL; set++)
        if (g_str_has_prefix(*set, "cluster.nodes="))
            return scenario_brokers(audit->input.scenario) < 3;
    return false;
}

/* A single server of NATS becomes a cluster by moving all its streams. Returns one that cannot move, or NULL. */
static const char *unmovable_stream(const struct audit *audit)
{
    const struct scenario *scenario = audit->input.scenario;
    for (uint32_t queue = 0; scenario->node_count == 1 && queue < scenario->queue_count; queue++)
        if (audit->unknown->pdata[queue] != NULL && audit->input.imported->broker == BROKER_NATS)
            return audit_queue_name(audit, queue);
    return NULL;
}

void bars_find(struct audit *audit)
{
    const struct scenario *scenario = audit->input.scenario;
    audit->unknown = unknown_parts_find(scenario, audit->input.imported);
    audit->barred = rewrite_bars(scenario, audit->input.imported, audit->mistakes);
    remedy_set of_queue = 0, of_all = 0;
    if (nodes_are_fixed(audit) || unmovable_stream(audit) != NULL)
        of_all = remedies_named("quorum followers");
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++)
        of_queue |= remedies[remedy].queue_lacks != NULL ? remedy_bit(remedy) : 0;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        audit->barred[queue] |= of_all | (audit->unknown->pdata[queue] != NULL ? of_queue : 0);
}

/* The largest barred remedy that the queue lacks and that fits a remaining harm, or NULL. */
static const struct remedy *remedy_missed(const struct audit *audit, uint32_t queue)
{
    const struct table *table = audit->plan != NULL ? audit->plan->table : audit->table;
    remedy_set fitting = 0;
    for (guint i = 0; audit->barred[queue] != 0 && i < table->trials->len * HARMS; i++)
        if (finding_is_avoidable(audit_finding(audit, table, (struct audit_row){queue, i / HARMS}, i % HARMS)))
            fitting |= remedies_against(i % HARMS, table_trial(table, i / HARMS)->failure);
    struct remedy_target target = {table->setup->scenario, table->setup->tree, table->place[table->kinds->of[queue]]};
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free);
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++) {
        if (remedy_is_in(fitting & audit->barred[queue], remedy))
            remedy_sets(&remedies[remedy], &target, sets);
        if (sets->len > 0)
            return &remedies[remedy];
    }
    return NULL;
}

static char *reason_words(const struct audit *audit, uint32_t queue, const struct remedy *remedy)
{
    const char *part = audit->unknown->pdata[queue];
    bool replicates = remedy_is_in(remedies_named("quorum followers"), (unsigned)(remedy - remedies));
    if (part != NULL)
        return g_strdup_printf("The audit does not understand %s. %s", part,
                               audit->input.imported->definitions != NULL
                                   ? "Move the clients to a new queue. Or stop the publishers, take that part out once "
                                     "it holds no message, and audit a new export"
                                   : "Make the change yourself if it is safe with that");
    if (replicates && nodes_are_fixed(audit))
        return g_strdup("The plan keeps the nodes that --set names. For replicas, audit with --set cluster.nodes=3");
    if (replicates && unmovable_stream(audit) != NULL)
        return g_strdup_printf("A new cluster must also take over %s, which the audit does not understand. Move the "
                               "streams yourself; if you have a cluster, audit with --set cluster.nodes=3",
                               unmovable_stream(audit));
    return g_strdup("A plan keeps temporary queues, streams and limits before a dead end, and neither lifts nor adds "
                    "the limit of an operator policy. If that is not intended, change it and audit again");
}

void bars_tell(struct audit *audit)
{
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) groups = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    for (uint32_t queue = 0; queue < audit->input.scenario->queue_count; queue++) {
        const struct remedy *remedy = remedy_missed(audit, queue);
        if (remedy == NULL)
            continue;
        g_autofree char *reason = reason_words(audit, queue, remedy);
        g_autofree char *text = g_strconcat(remedy->advice, ". ", reason, NULL);
        guint at;
        if (!g_ptr_array_find_with_equal_func(texts, text, g_str_equal, &at)) {
            at = texts->len;
            g_ptr_array_add(texts, g_steal_pointer(&text));
            g_ptr_array_add(groups, g_ptr_array_new());
        }
        g_ptr_array_add(groups->pdata[at], (char *)audit_queue_name(audit, queue));
    }
    for (guint i = 0; i < texts->len; i++) {
        g_autofree char *names = names_words(groups->pdata[i], 4);
        g_ptr_array_add(audit->withheld, g_strconcat(names, ": ", texts->pdata[i], NULL));
    }
}
