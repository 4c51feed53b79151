/* Decides which configuration changes (remedies) the plan of `crashq audit` must not give a queue, and tells
 * the operator why, if a risk remains that such a remedy could reduce. */
#include "commands/deployment/audit/internal.h"

#include "analysis/text/measure_names.h"
#include "commands/deployment/audit/plan/plan.h"

#define CLUSTER_WARNING ". Never add a 'cluster' block to a server with streams: it deletes them"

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

/* Only its limits remove the messages of such a stream of NATS. */
static bool keeps_acknowledged(const struct audit *audit, uint32_t queue)
{
    const struct imported_queue *origin = plan_origin(audit, queue);
    const struct tree_node *stream;
    for (guint i = 0; origin != NULL && (stream = entry_at(audit->input.imported->description, "streams", i)) != NULL;
         i++)
        if (g_str_equal(text_of(stream, "name", ""), origin->name))
            return !g_strv_contains((const char *const[]){"workqueue", "interest", NULL},
                                    text_of(stream, "retention", ""));
    return false;
}

/* A queue for one message holds a latest value or a lock. */
static bool holds_one(const struct audit *audit, uint32_t queue)
{
    const struct queue_rules *rules = &audit->input.scenario->queues[queue].rules;
    return plan_origin(audit, queue) != NULL && rules->has_max_length && rules->max_length == 1;
}

void blocked_remedies_find(struct audit *audit)
{
    const struct scenario *scenario = audit->input.scenario;
    audit->unknown = unknown_parts_find(scenario, audit->input.imported);
    audit->barred = rewrite_blocked_remedies(scenario, audit->input.imported, audit->mistakes);
    remedy_set of_queue = 0, of_all = 0;
    if (nodes_are_fixed(audit) || unmovable_stream(audit) != NULL)
        of_all = remedies_named("quorum followers");
    for (unsigned remedy = 0; remedies[remedy].name != NULL; remedy++)
        of_queue |= remedies[remedy].queue_lacks != NULL ? remedy_bit(remedy) : 0;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        audit->barred[queue] |= of_all | (audit->unknown->pdata[queue] != NULL ? of_queue : 0);
        if (keeps_acknowledged(audit, queue))
            audit->barred[queue] |= remedies_named("no-limit no-ttl");
        if (holds_one(audit, queue))
            audit->barred[queue] |= remedies_named("no-limit");
    }
}

/* The changes of a barred remedy that fits a remaining harm of the queue; otherwise none. */
static GPtrArray *sets_missed(const struct audit *audit, uint32_t queue, unsigned remedy)
{
    const struct table *table = audit->plan != NULL ? audit->plan->table : audit->table;
    remedy_set fitting = 0;
    for (guint i = 0; remedy_is_in(audit->barred[queue], remedy) && i < table->trials->len * HARMS; i++)
        if (finding_is_avoidable(audit_finding(audit, table, (struct audit_row){queue, i / HARMS}, i % HARMS)))
            fitting |= remedies_against(i % HARMS, table_trial(table, i / HARMS)->failure);
    struct remedy_target target = {table->setup->scenario, table->setup->tree, table->place[table->kinds->of[queue]]};
    GPtrArray *sets = g_ptr_array_new_with_free_func(g_free);
    if (remedy_is_in(fitting, remedy))
        remedy_sets(&remedies[remedy], &target, sets);
    return sets;
}

static char *unknown_words(const struct audit *audit, const char *part, const GPtrArray *sets)
{
    if (audit->input.imported->definitions != NULL)
        return g_strdup_printf("The audit does not understand %s. Move the clients to a new queue. Or stop the "
                               "publishers, take that part out once it holds no message, and audit a new export",
                               part);
    g_autofree char *setting = NULL;
    for (guint i = 0; setting == NULL && i < sets->len; i++)
        setting = remedy_setting_text(audit->input.scenario, sets->pdata[i]);
    return g_strdup_printf("The audit does not understand %s. Try %s on a test broker with that part and a backlog. "
                           "If each message still arrives once, make the change yourself%s",
                           part, setting != NULL ? setting : "it",
                           unmovable_stream(audit) != NULL ? CLUSTER_WARNING : "");
}

static char *reason_words(const struct audit *audit, struct rulebook *book, uint32_t queue, unsigned remedy)
{
    bool replicates = remedy_is_in(remedies_named("quorum followers"), remedy);
    if (replicates && nodes_are_fixed(audit))
        return g_strdup("The plan keeps the nodes that --set names. For replicas, audit with --set cluster.nodes=3");
    if (replicates && unmovable_stream(audit) != NULL)
        return g_strdup_printf(
            "A new cluster must also take over %s, which the audit does not understand. Move the "
            "streams yourself; if you have a cluster, audit with --set cluster.nodes=3" CLUSTER_WARNING,
            unmovable_stream(audit));
    if (remedy == remedy_named("no-limit") && holds_one(audit, queue))
        return g_strdup("A limit of 1 keeps a latest value or a lock. If consumers need each message, raise it");
    if (keeps_acknowledged(audit, queue))
        return g_strdup("With the retention 'limits', the stream would then grow for ever. If consumers need each "
                        "message, raise the limit until it covers your longest outage");
    g_autofree char *policy = book != NULL ? rewrite_barring_policy(book, audit->input.imported->definitions,
                                                                    plan_origin(audit, queue), remedy)
                                           : NULL;
    if (policy != NULL)
        return g_strdup_printf("The operator policy '%s' %s. Change that policy, and audit a new export", policy,
                               replicates ? "would give it a new limit" : "sets the limit");
    return g_strdup(remedy_is_in(remedies_named("quorum durable"), remedy)
                        ? "A plan keeps temporary queues and streams. If that is not intended, declare a durable queue"
                        : "Its dead letters reach no queue. Bind one, and audit again");
}

/* Why the queue does not get each remedy that it misses. An unknown part bars all, so only the largest is named. */
static GPtrArray *refusals_list(const struct audit *audit, struct rulebook *book, uint32_t queue)
{
    const struct imported_queue *origin = plan_origin(audit, queue);
    const char *part = audit->unknown->pdata[queue];
    GPtrArray *texts = g_ptr_array_new_with_free_func(g_free);
    for (unsigned remedy = 0; remedies[remedy].name != NULL && (part == NULL || texts->len == 0); remedy++) {
        g_autoptr(GPtrArray) sets = sets_missed(audit, queue, remedy);
        if (sets->len == 0)
            continue;
        g_autofree char *reason =
            part != NULL ? unknown_words(audit, part, sets) : reason_words(audit, book, queue, remedy);
        bool has_type = remedy == remedy_named("quorum") && origin != NULL && g_strcmp0(origin->type, "quorum") == 0;
        const char *advice = remedies[has_type ? remedy_named("followers") : remedy].advice;
        if (texts->len == 0 || !g_str_has_suffix(texts->pdata[texts->len - 1], reason))
            g_ptr_array_add(texts, g_strconcat(advice, ". ", reason, NULL));
    }
    return texts;
}

void blocked_remedies_report(struct audit *audit)
{
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) groups = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    struct rulebook *book = NULL;
    if (rewrite_is_possible(audit->input.scenario, audit->input.imported))
        book = rulebook_new(audit->input.imported->definitions, audit->input.scenario->profile);
    for (uint32_t queue = 0; queue < audit->input.scenario->queue_count; queue++) {
        g_autoptr(GPtrArray) own = refusals_list(audit, book, queue);
        for (guint i = 0, at; i < own->len; i++) {
            if (!g_ptr_array_find_with_equal_func(texts, own->pdata[i], g_str_equal, &at)) {
                at = texts->len;
                g_ptr_array_add(texts, g_strdup(own->pdata[i]));
                g_ptr_array_add(groups, g_ptr_array_new());
            }
            g_ptr_array_add(groups->pdata[at], (char *)audit_queue_name(audit, queue));
        }
    }
    g_clear_pointer(&book, rulebook_free);
    for (guint i = 0; i < texts->len; i++) {
        g_autofree char *names = names_words(groups->pdata[i], 4);
        g_ptr_array_add(audit->withheld, g_strconcat(names, ": ", texts->pdata[i], NULL));
    }
}
