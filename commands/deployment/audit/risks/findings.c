/* Decides which results of `crashq audit` are risks. For example, an outage is no risk if it is short, or lasts only
 * as long as a fault that stops all nodes. */
#include "commands/deployment/audit/risks/findings.h"

#include "analysis/measures/expect_harm.h"

#define TOLERATED_S 20.0 /* three heartbeats of 5 s, and a reconnect */

const char *finding_name(enum finding finding)
{
    static const char *const names[] = {[FINDING_ASSUMED] = "assumed",
                                        [FINDING_FAULT] = "fault",
                                        [FINDING_ONLY_NODE] = "only_node",
                                        [FINDING_RISK] = "risk"};
    return names[finding];
}

static double tolerated_s(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *expectation = &scenario->expectations[i];
        bool of_outage = g_str_equal(expectation->path, "outage.publish.longest") ||
                         g_str_equal(expectation->path, "availability.publish.max_outage");
        if (of_outage && (expectation->condition == CONDITION_AT_MOST || expectation->condition == CONDITION_LESS))
            return expectation->low;
        double permitted =
            expectation->list == EXPECT_HARM ? harm_permitted(expectation, harm_kind_named("publish_outage")) : 0;
        if (permitted > 0)
            return MIN(permitted, G_MAXINT32); /* `any` must be a number in result.json */
    }
    return TOLERATED_S;
}

/* The harms whose figure follows from the settings that the input gives to a group of consumers. */
static unsigned harms_known(const struct tree_node *group, bool example, bool counted)
{
    unsigned known = 0;
    if (tree_get(group, "prefetch") != NULL || tree_get(group, "ack") != NULL ||
        (!example && tree_get(group, "client") != NULL))
        known |= 1u << HARM_STUCK;
    if (!example || counted || tree_get(group, "count") != NULL)
        known |= 1u << HARM_DELIVERY_OUTAGE;
    if (!example || tree_get(group, "dedupe") != NULL)
        known |= 1u << HARM_DUPLICATED;
    return known;
}

/* The audit fills a dead-letter queue with a producer of its own, if it has none. No real client waits for such a
 * publish, so its outage is no risk. */
static void letter_queues_mark(struct judge *judge, const struct scenario *scenario)
{
    g_autofree bool *takes_letters = g_new0(bool, scenario->exchange_count + 1); /* by exchange */
    g_autoptr(GHashTable) targets = g_hash_table_new(g_str_hash, g_str_equal);
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct scenario_queue *source = &scenario->queues[i];
        if (source->rules.dead_letters != DEAD_LETTERS_NONE && source->dead_letter_exchange != SCENARIO_NO_EXCHANGE)
            takes_letters[source->dead_letter_exchange] = true;
        else if (source->dead_letter_key != NULL)
            g_hash_table_add(targets, source->dead_letter_key);
    }
    for (uint32_t i = 0; i < scenario->binding_count; i++)
        if (takes_letters[scenario->bindings[i].exchange] && !scenario->bindings[i].to_exchange)
            g_hash_table_add(targets, scenario->queues[scenario->bindings[i].to].name);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        bool is_assumed = g_hash_table_contains(targets, scenario->queues[queue].name);
        for (uint32_t i = 0; is_assumed && i < scenario->producer_count; i++)
            is_assumed = !scenario_producer_enters(&scenario->producers[i], queue);
        judge->assumed[queue] |= is_assumed ? 1u << HARM_PUBLISH_OUTAGE : 0;
    }
}

struct judge judge_new(const struct scenario *scenario, const struct tree_node *tree, const struct imported *imported)
{
    struct judge judge = {tolerated_s(scenario), g_new(unsigned, scenario->queue_count)};
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        judge.assumed[queue] = 1u << HARM_STUCK | 1u << HARM_DELIVERY_OUTAGE | 1u << HARM_DUPLICATED;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        uint32_t queue = scenario->consumers[i].queue;
        const struct imported_queue *origin =
            imported != NULL ? imported_queue(imported, scenario->queues[queue].name) : NULL;
        judge.assumed[queue] &=
            ~harms_known(tree_entry(tree, "consumers", i), imported != NULL, origin != NULL && origin->measured);
    }
    letter_queues_mark(&judge, scenario);
    return judge;
}

void judge_clear(struct judge *judge)
{
    g_free(judge->assumed);
}

enum finding finding_of(const struct judge *judge, const struct trial *trial, const struct cell *cell, uint32_t queue,
                        enum harm harm)
{
    const struct audit_figure *figure = &cell->figures[harm];
    const struct audit_failure *failure = trial->failure;
    bool is_assumed = (judge->assumed[queue] >> harm & 1) != 0;
    if (is_assumed && harm == HARM_PUBLISH_OUTAGE && (figure->at_least || figure->value > 0))
        return FINDING_ASSUMED;
    if (!figure->at_least && !(figure->value > (harm_is_outage(harm) ? judge->tolerated_s : 0)))
        return FINDING_NONE;
    if (is_assumed && (!harm_is_outage(harm) || failure->reach == REACH_CONSUMERS))
        return FINDING_ASSUMED;
    double stopped_s = audit_failure_stops_s(failure, trial->setup->scenario);
    if (!harm_is_outage(harm) || figure->at_least || stopped_s == 0 || figure->value > stopped_s + judge->tolerated_s)
        return FINDING_RISK;
    return failure->reach == REACH_CLUSTER || failure->nature == NATURE_ALARM ? FINDING_FAULT : FINDING_ONLY_NODE;
}
