/* producers.NAME and consumers.NAME: the queue and the first node of each group, and the arrivals of messages at
 * producers. */
#include <string.h>

#include "models/contract/contract.h"
#include "sim/scenario/changing_load.h"
#include "sim/scenario/csv/column.h"
#include "sim/scenario/csv/rate_file.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/sections/load_jobs.h"
#include "sim/scenario/sections/load_pipeline.h"
#include "sim/scenario/suggestions/key_advice.h"
#include "sim/scenario/yaml/value.h"

static void lacks(struct loading *loading, enum key_place place, const struct tree_node *name,
                  const struct tree_node *node, const char *what)
{
    if (node->kind == TREE_MAP && !bind_has_unknown(place, node))
        problem_add(&loading->problems, name->at, "%s '%s' %s", place == IN_PRODUCER ? "producer" : "consumer",
                    name->text, what);
}

static uint32_t queue_read(struct loading *loading, enum key_place place, const struct tree_node *name,
                           const struct tree_node *node)
{
    const struct tree_node *value = tree_get(node, "queue");
    if (!value) {
        lacks(loading, place, name, node, "has no queue: add 'queue: NAME'");
        return 0;
    }
    const char *text = bind_text(loading, value, "queue");
    if (place == IN_PRODUCER)
        fanout_advise(&loading->problems, value);
    uint32_t queue = text ? scenario_queue_named(loading, text, value->at) : 0;
    return queue == UINT32_MAX ? 0 : queue;
}

/* The default exchange routes to the queue that has the name of the routing key. This queue need not exist. */
static void routing_key_read(struct loading *loading, const struct tree_node *map, struct scenario_producer *producer)
{
    const char *key = producer->routing_key;
    uint32_t queue = key ? scenario_queue_find(loading, key) : 0;
    producer->queue = queue == UINT32_MAX ? SCENARIO_UNROUTABLE : queue;
    if (tree_get(map, "queue"))
        problem_add(&loading->problems, tree_key(map, "routing-key")->at,
                    "'queue' and 'routing-key' both name a queue: remove one of them");
}

/* Unless one node always serves all queues of a message, the nodes must forward it. */
static void route_check(struct loading *loading, const struct tree_node *exchange,
                        const struct scenario_producer *producer)
{
    struct scenario *scenario = loading->scenario;
    struct scenario_queue *queues = scenario->queues;
    bool spread = false;
    for (uint32_t i = 0; i < producer->further_count; i++) {
        const struct scenario_queue *first = &queues[producer->queue], *other = &queues[producer->further[i]];
        const struct scenario_queue *active = first->replication == REPLICATION_ACTIVE ? first : other;
        spread |= first->replication != REPLICATION_NONE || other->replication != REPLICATION_NONE ||
                  other->first != first->first;
        if (active->replication != REPLICATION_ACTIVE && !(spread && scenario->routing == ROUTING_REDIRECT))
            continue;
        g_autofree char *one = problem_shown(first->name), *two = problem_shown(other->name);
        if (active->replication == REPLICATION_ACTIVE)
            problem_add(&loading->problems, exchange->at,
                        "the messages enter '%s' and '%s', but producers send to each replica of '%s' themselves: "
                        "use replication: passive or quorum",
                        one, two, active == first ? one : two);
        else
            problem_add(&loading->problems, exchange->at,
                        "the messages enter '%s' and '%s', which different nodes can lead: remove 'routing: redirect'",
                        one, two);
        return;
    }
    for (uint32_t i = 0; spread && i < producer->further_count; i++)
        scenario->forwards = queues[producer->queue].forwards = queues[producer->further[i]].forwards = true;
}

static void exchange_read(struct loading *loading, const struct tree_node *map, struct scenario_producer *producer)
{
    const struct tree_node *node = tree_get(map, "exchange"), *queue = tree_key(map, "queue");
    const char *text = bind_text(loading, node, "exchange");
    uint32_t exchange = text ? scenario_exchange_named(loading, text, node->at) : SCENARIO_NO_EXCHANGE;
    if (queue)
        problem_add(&loading->problems, queue->at,
                    "'queue' and 'exchange' both say where the messages go: remove one of them");
    if (exchange == SCENARIO_NO_EXCHANGE)
        return;
    producer->exchange = exchange;
    if (!producer->routing_key && exchange_reads_keys(loading->scenario->exchanges[exchange].type))
        problem_add(&loading->problems, node->at, "'exchange' needs a 'routing-key', unless it is a fanout exchange");
    routes_find(loading, producer);
    route_check(loading, node, producer);
}

/* ---- arrivals ---- */

static void rate_read(struct loading *loading, const struct tree_node *map, struct scenario_producer *producer)
{
    const struct tree_node *node = tree_get(map, "rate");
    if (node->kind != TREE_TEXT || rate_names_file(node->text)) {
        rate_curve_read(loading, map, producer);
        return;
    }
    const char *text = bind_text(loading, node, "rate");
    int64_t interval_ns;
    char *problem = text ? value_rate(text, &interval_ns) : NULL;
    if (problem) {
        problem_take(&loading->problems, node->at, problem);
        unit_edit(&loading->problems, node, "/s");
    } else if (text) {
        producer->interval = (struct variate){.kind = VARIATE_EXPONENTIAL, .a = interval_ns};
    }
}

static void every_read(struct loading *loading, const struct tree_node *node, struct scenario_producer *producer)
{
    producer->arrivals = ARRIVALS_PERIODIC;
    if (bind_distribution(loading, node, "every", &producer->interval) &&
        producer->interval.kind != VARIATE_EMPIRICAL && MAX(producer->interval.a, producer->interval.b) == 0)
        problem_add(&loading->problems, node->at, "'every' must be above 0");
}

static void trace_read(struct loading *loading, const struct tree_node *node, struct scenario_producer *producer)
{
    producer->arrivals = ARRIVALS_TRACE;
    const char *text = bind_text(loading, node, "arrivals");
    if (!text)
        return;
    struct columns columns = {0};
    char *problem = bind_columns(loading, text, COLUMN_ARRIVALS, &columns);
    if (!problem && columns.has_rates && !loading->problems.stored) /* stored results must still replay */
        problem = g_strdup_printf("'arrivals' needs a row for each message, but this file has rates: write 'rate: %s'",
                                  text);
    if (!problem && !columns_ascend(&columns))
        problem = g_strdup_printf("the times in '%s' are not in ascending order", text);
    if (problem)
        problem_take(&loading->problems, node->at, problem);
    producer->trace_ns = columns.times_ns;
    producer->trace_size = columns.sizes;
    producer->trace_count = columns.count;
    trace_skip(producer, loading->scenario->load_offset_ns);
}

static void closed_loop_read(struct loading *loading, const struct tree_node *node, const struct tree_node *map,
                             struct scenario_producer *producer)
{
    producer->arrivals = ARRIVALS_CLOSED_LOOP;
    if (!bind_is_map(loading, node, "closed-loop"))
        return;
    const struct tree_node *other = tree_get(map, "max-in-flight");
    if (other)
        problem_add(&loading->problems, other->at,
                    "'closed-loop' already limits the messages in flight: remove 'max-in-flight'");
    if (!tree_get(node, "in-flight"))
        problem_add(&loading->problems, node->at, "'closed-loop' needs a number of messages, such as {in-flight: 10}");
    if (!producer->confirms)
        problem_add(&loading->problems, node->at, "'closed-loop' waits for confirms: %s",
                    tree_get(map, "client") ? "write 'confirms: true'" : "remove 'confirms: false'");
    bind_fields(loading, IN_CLOSED_LOOP, node, producer);
}

static void arrivals_read(struct loading *loading, const struct tree_node *name, const struct tree_node *map,
                          struct scenario_producer *producer)
{
    static const char *const ways[] = {"rate", "every", "arrivals", "closed-loop"};
    const char *given = NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(ways); i++) {
        const struct tree_node *node = tree_get(map, ways[i]);
        if (node && given)
            problem_add(&loading->problems, tree_key(map, ways[i])->at,
                        "'%s' and '%s' both set the message rate: remove one of them", given, ways[i]);
        if (!node || given)
            continue;
        given = ways[i];
        if (i == 0)
            rate_read(loading, map, producer);
        else if (i == 1)
            every_read(loading, node, producer);
        else if (i == 2)
            trace_read(loading, node, producer);
        else
            closed_loop_read(loading, node, map, producer);
    }
    rate_file_settings_check(loading, map);
    if (!given)
        lacks(loading, IN_PRODUCER, name, map, "has no message rate: add rate, every, arrivals or closed-loop");
}

/* ---- groups ---- */

/* Only real consumers see a body and its type. */
static void content_check(struct loading *loading, const struct tree_node *node, const char *name, const char *text)
{
    if (!text)
        return;
    struct place at = tree_get(node, name)->at;
    if (g_str_equal(name, "content-type") && strlen(text) > BROKER_NAME_MAX_BYTES)
        problem_add(&loading->problems, at, "'%s' can have at most %d bytes", name, BROKER_NAME_MAX_BYTES);
    problem_note(&loading->problems, at, !loading->served, "'%s' has no effect outside 'crashq serve'", name);
}

/* Reads all keys but the arrivals. */
static struct scenario_producer *producer_add(struct loading *loading, const struct tree_node *name,
                                              const struct tree_node *node)
{
    struct scenario *scenario = loading->scenario;
    struct scenario_producer *producer = &scenario->producers[scenario->producer_count++];
    *producer = (struct scenario_producer){.name = g_strdup(name->text), .exchange = SCENARIO_NO_EXCHANGE};
    bind_actor_name(loading, name->at, "producer", name->text);
    bool is_map = bind_is_map(loading, node, name->text);
    bind_fields(loading, IN_PRODUCER, node, producer);
    if (!is_map)
        return producer;
    const struct tree_node *key = tree_get(node, "routing-key");
    if (key && producer->routing_key && strlen(producer->routing_key) > BROKER_NAME_MAX_BYTES)
        problem_add(&loading->problems, key->at, "a routing key can have at most %d bytes", BROKER_NAME_MAX_BYTES);
    producer->confirms &= producer->acks != ACKS_NONE;
    content_check(loading, node, "bodies", producer->bodies);
    content_check(loading, node, "body", producer->body);
    if (producer->body && producer->bodies)
        problem_add(&loading->problems, tree_get(node, "body")->at, "a producer takes 'body' or 'bodies', not both");
    content_check(loading, node, "content-type", producer->content_type);
    producer_job_read(loading, node, producer);
    headers_read(loading, tree_get(node, "headers"), false, &producer->headers);
    if (tree_get(node, "exchange"))
        exchange_read(loading, node, producer);
    else if (key)
        routing_key_read(loading, node, producer);
    else
        producer->queue = queue_read(loading, IN_PRODUCER, name, node);
    producer->persistent |= producer->queue < scenario->queue_count && scenario->queues[producer->queue].quorum;
    producer->first_node = access_read(loading, node, producer->queue, &producer->access);
    return producer;
}

static void producer_read(struct loading *loading, const struct tree_node *name, const struct tree_node *node)
{
    struct scenario_producer *producer = producer_add(loading, name, node);
    if (node->kind == TREE_MAP)
        arrivals_read(loading, name, node, producer);
}

static void publisher_read(struct loading *loading, const struct tree_node *name, const struct tree_node *node)
{
    struct scenario *scenario = loading->scenario;
    struct tree_node *settings = publisher_settings_new(loading, node);
    if (settings == NULL)
        return;
    uint32_t stage = scenario_consumer_find(scenario, name->text);
    g_autofree char *text = publisher_name(loading, name->text);
    struct scenario_producer *publisher =
        producer_add(loading, &(struct tree_node){.text = text, .at = name->at}, settings);
    publisher->stage = 1 + stage;
    publisher->count = scenario->consumers[stage].count;
    scenario->consumers[stage].publisher = scenario->producer_count;
    scenario->has_pipelines = true;
    tree_free(settings);
}

/* Messages of an incomplete batch of acknowledgements count towards the prefetch. */
static void ack_every_check(struct loading *loading, const struct tree_node *node,
                            const struct scenario_consumer *consumer)
{
    bool starves = consumer->prefetch > 0 && consumer->ack_every > consumer->prefetch;
    if (starves && !consumer->auto_ack)
        problem_add(
            &loading->problems, tree_get(node, "ack-every")->at,
            "the consumer would wait forever, because 'ack-every' exceeds 'prefetch' (%u): lower 'ack-every' or "
            "raise 'prefetch'",
            consumer->prefetch);
}

static void consumer_read(struct loading *loading, const struct tree_node *name, const struct tree_node *node)
{
    struct scenario *scenario = loading->scenario;
    struct scenario_consumer *consumer = &scenario->consumers[scenario->consumer_count++];
    *consumer = (struct scenario_consumer){.name = g_strdup(name->text)};
    bind_actor_name(loading, name->at, "consumer", name->text);
    bool is_map = bind_is_map(loading, node, name->text);
    bind_fields(loading, IN_CONSUMER, node, consumer);
    if (!is_map)
        return;
    consumer->queue = queue_read(loading, IN_CONSUMER, name, node);
    consumer->first_node = access_read(loading, node, consumer->queue, &consumer->access);
    const struct tree_node *after = tree_get(node, "after-disconnect");
    if (consumer->shares_thread && after && g_strcmp0(after->text, "interrupt") == 0)
        problem_add(&loading->problems, after->at,
                    "with 'heartbeats: shared', the client notices nothing during a task: write 'abandon'");
    if (!tree_get(node, "dedupe"))
        consumer->dedupe_window = 0;
    consumer_steps_read(loading, node, consumer);
    consumer_job_read(loading, node, consumer);
    ack_every_check(loading, node, consumer);
    autoscale_read(loading, node, consumer);
    if (consumer->auto_ack && consumer_may_fail(consumer) && !consumer_retries_jobs(consumer))
        problem_add(&loading->problems, tree_get(node, "reject")->at, "'reject' needs 'ack: manual'");
    if (consumer->auto_ack && consumer->ack_again_ppm > 0)
        problem_add(&loading->problems, tree_get(node, "double-ack")->at, "'double-ack' needs 'ack: manual'");
}

typedef void (*group_read)(struct loading *loading, const struct tree_node *name, const struct tree_node *node);

static void groups_read(struct loading *loading, const struct tree_node *groups, group_read read)
{
    for (guint i = 0;
         groups && groups->kind == TREE_MAP && i < groups->items->len && !problems_full(&loading->problems); i += 2)
        read(loading, g_ptr_array_index(groups->items, i), g_ptr_array_index(groups->items, i + 1));
}

static guint groups_count(const struct tree_node *groups)
{
    return groups && groups->kind == TREE_MAP ? groups->items->len / 2 : 0;
}

void load_clients(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    const struct tree_node *producers = tree_get(root, "producers"), *consumers = tree_get(root, "consumers");
    guint groups = groups_count(producers) + groups_count(consumers);
    if (groups > CLIENTS_MAX) {
        problem_add(&loading->problems, (consumers ? consumers : producers)->at,
                    "a scenario can have at most %d clients, but this one has %u groups of them", CLIENTS_MAX, groups);
        return;
    }
    loading->scenario->producers = g_new0(struct scenario_producer, groups);
    loading->scenario->consumers = g_new0(struct scenario_consumer, groups_count(consumers));
    groups_read(loading, producers, producer_read);
    groups_read(loading, consumers, consumer_read);
    groups_read(loading, consumers, publisher_read);
    uint64_t clients = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        clients += scenario->producers[i].count;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        clients += scenario->consumers[i].count;
    if (clients > CLIENTS_MAX)
        problem_add(&loading->problems, (consumers ? consumers : producers)->at,
                    "a scenario can have at most %d clients, but this one has %" G_GUINT64_FORMAT, CLIENTS_MAX,
                    clients);
}

uint32_t scenario_producer_find(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].stage == 0 && g_str_equal(scenario->producers[i].name, name))
            return i;
    return UINT32_MAX;
}

uint32_t scenario_consumer_find(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (g_str_equal(scenario->consumers[i].name, name))
            return i;
    return UINT32_MAX;
}
