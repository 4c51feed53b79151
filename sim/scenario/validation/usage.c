/* Finds out how a scenario uses its queues, exchanges and nodes, for example whether any message can reach an exchange.
 * load_unused.c then points out the settings that have no effect. */
#include "sim/scenario/validation/usage.h"

#include <glib.h>
#include <string.h>

#include "models/contract/contract.h"
#include "sim/scenario/job_settings.h"

static void source_add(struct usage *usage, GSList **sources, uint32_t from, uint32_t to)
{
    usage->fed[to] = true;
    sources[to] = g_slist_prepend(sources[to], GUINT_TO_POINTER(from));
}

/* The need for a key spreads backwards from each exchange that reads keys to its sources. */
static void exchanges_trace(struct usage *usage)
{
    const struct scenario *scenario = usage->scenario;
    g_autofree GSList **sources = g_new0(GSList *, scenario->exchange_count + 1);
    GSList *pending = NULL;
    for (uint32_t i = 0; i < scenario->binding_count; i++)
        if (scenario->bindings[i].to_exchange)
            source_add(usage, sources, scenario->bindings[i].exchange, scenario->bindings[i].to);
    for (uint32_t i = 0; i < scenario->exchange_count; i++) {
        if (scenario->exchanges[i].alternate != SCENARIO_NO_EXCHANGE)
            source_add(usage, sources, i, scenario->exchanges[i].alternate);
        if (exchange_reads_keys(scenario->exchanges[i].type))
            pending = g_slist_prepend(pending, GUINT_TO_POINTER(i));
    }
    while (pending) {
        uint32_t exchange = GPOINTER_TO_UINT(pending->data);
        usage->needs_key[exchange] = true;
        pending = g_slist_concat(g_steal_pointer(&sources[exchange]), g_slist_delete_link(pending, pending));
    }
    for (uint32_t i = 0; i < scenario->exchange_count; i++)
        g_slist_free(sources[i]);
}

static void rules_trace(struct usage *usage)
{
    const struct scenario *scenario = usage->scenario;
    g_autofree uint32_t *clients = g_new0(uint32_t, scenario->queue_count + 1);
    usage->shared = g_new0(bool, scenario->queue_count + 1);
    usage->refused = g_new0(bool, scenario->queue_count + 1);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        usage->shared[consumer->queue] = (clients[consumer->queue] += consumer->count) > 1;
        usage->refused[consumer->queue] |= !consumer->requeue && consumer_may_fail(consumer);
    }
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        usage->letters_ranked |= queue->receives_letters && queue->priorities > 1;
        if (queue->rules.dead_letters != DEAD_LETTERS_NONE && queue->dead_letter_exchange != SCENARIO_NO_EXCHANGE)
            usage->fed[queue->dead_letter_exchange] = true;
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        usage->ranked |= scenario->producers[i].priority > 0;
    for (uint32_t i = 0; i < scenario->exchange_count; i++)
        usage->reads_headers |= scenario->exchanges[i].type == EXCHANGE_HEADERS;
}

struct usage *usage_new(const struct scenario *scenario)
{
    struct usage *usage = g_new(struct usage, 1);
    *usage = (struct usage){.scenario = scenario,
                            .acknowledged = g_new0(bool, scenario->queue_count + 1),
                            .fed = g_new0(bool, scenario->exchange_count + 1),
                            .needs_key = g_new0(bool, scenario->exchange_count + 1)};
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        usage->acknowledged[scenario->consumers[i].queue] |= !scenario->consumers[i].auto_ack;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].exchange != SCENARIO_NO_EXCHANGE)
            usage->fed[scenario->producers[i].exchange] = true;
    memset(usage->strictest_fsync, UINT8_MAX, sizeof usage->strictest_fsync);
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        for (uint32_t node = 0; scenario->queues[i].durable && node < scenario->node_count; node++)
            if (scenario->queues[i].replicas >> node & 1)
                usage->strictest_fsync[node] = MIN(usage->strictest_fsync[node], scenario->queues[i].fsync);
    exchanges_trace(usage);
    rules_trace(usage);
    return usage;
}

void usage_free(struct usage *usage)
{
    g_free(usage->acknowledged);
    g_free(usage->fed);
    g_free(usage->shared);
    g_free(usage->refused);
    g_free(usage->needs_key);
    g_free(usage);
}
