/* From a configuration to a node: the size of its memory, the layout of its tables, and their first contents. */
#include <string.h>

#include "models/broker/broker_core.h"

/* Units that one message can need: its entry and content, a node pair of a map, a job that acknowledges it; and for its
 * publish a frame that waits for the send window, which is larger than a batch or a routing. Both can keep a channel
 * with its consumer. broker_canonical() borrows four more. */
#define CHANNEL_UNITS (UNITS_OF(struct channel) + UNITS_OF(struct consumer) + 2)
#define MESSAGE_UNITS                                                                                                  \
    (UNITS_OF(struct entry) + UNITS_OF(struct message) + 2 + UNITS_OF(struct job) + UNITS_OF(struct unsent) +          \
     2 * CHANNEL_UNITS + 4)
#define INDEX_UNITS 4 /* in a replicated queue: a node pair in the map of the replica, and one in the set of a copy */
#define RELAY_UNITS (2 * UNITS_OF(struct unsent)) /* a report and an answer of a client, on their way to the primary */
/* A replicated queue: its operations with their contents, and three batches of acknowledgements: one is due, one waits
 * for the running fsync, one for the next. */
#define REPLICA_UNITS(operations)                                                                                      \
    ((operations) * (UNITS_OF(struct operation) + UNITS_OF(struct message)) + 3 * UNITS_OF(struct batch))
/* After the last publish with room for its answers, the node may still send a return and a confirm. The host considers
 * a block with less free space than this full. */
#define SPARE_UNITS (3 * ARENA_SIZES)

#define FORWARDED_MANY 32u /* unconfirmed publishes of a connection, see forward.c */

#define LOG_SLACK_BYTES_MAX 65536u
#define LOG_SLACK_QUEUE_BYTES 1024u  /* so that many idle queues do not write their views all the time */
#define LOG_SLACK_SHARE 256          /* of the block */
#define SMALL_BLOCK_BYTES (1u << 20) /* a check must reach trims with few messages */

/* ---- layout ---- */

static uint32_t units_for(uint64_t bytes)
{
    return (uint32_t)((bytes + UNIT_BYTES - 1) / UNIT_BYTES);
}

static struct layout layout_of(const struct broker_config *config)
{
    struct layout layout = {
        .queues = config->queues,
        .routes = config->routes,
        .connections = config->connections,
        .nodes = config->nodes,
        .operations_max = config->operations_max > 0 ? config->operations_max : 1,
    };
    for (uint32_t i = 0; i < config->queues; i++) {
        layout.passive += config->queue[i].replication == REPLICATION_PASSIVE;
        layout.clustered |= config->queue[i].unavailable != UNAVAILABLE_BUFFER;
    }
    layout.clustered |= layout.passive > 0;
    layout.forwards = config->forwards && layout.passive > 0;
    for (uint32_t i = 0; i < config->routes; i++)
        layout.route_queues += config->route[i].count;
    return layout;
}

static uint32_t route_units(const struct layout *layout)
{
    return units_for(layout->routes * sizeof(uint32_t) + layout->route_queues * sizeof(uint16_t));
}

static uint32_t work_units(const struct layout *layout)
{
    uint64_t sets = layout->clustered ? (uint64_t)WORK_SEND + layout->nodes : 1;
    return units_for(sets * bitset_words(layout->queues) * sizeof(uint64_t));
}

static uint32_t flush_units(const struct layout *layout)
{
    return units_for(bitset_words(layout->connections) * sizeof(uint64_t));
}

static uint64_t replica_units(const struct layout *layout)
{
    if (!layout->clustered)
        return 0;
    uint64_t each = UNITS_OF(struct replica) + layout->nodes * UNITS_OF(struct remote) +
                    (layout->forwards ? UNITS_OF(struct forward) : 0);
    return layout->queues * each + units_for(peers_bytes(layout->nodes)) +
           layout->passive * (uint64_t)REPLICA_UNITS(layout->operations_max);
}

static uint64_t fixed_units(const struct layout *layout)
{
    return UNITS_OF(struct node) + (uint64_t)layout->queues * UNITS_OF(struct queue) +
           layout->connections * (uint64_t)(UNITS_OF(struct connection) + CHANNEL_UNITS) + route_units(layout) +
           work_units(layout) + flush_units(layout) + replica_units(layout) + SPARE_UNITS;
}

static uint32_t message_units(const struct layout *layout)
{
    return MESSAGE_UNITS + (layout->passive > 0 ? INDEX_UNITS : 0) + (layout->forwards ? RELAY_UNITS : 0);
}

uint64_t broker_block_bytes(const struct broker_config *config, uint64_t messages_max)
{
    struct layout layout = layout_of(config);
    return (fixed_units(&layout) + messages_max * message_units(&layout)) * UNIT_BYTES;
}

static uint32_t table_reserve(struct node *node, uint64_t units)
{
    CHECK(units <= UINT32_MAX);
    uint32_t at = units == 0 ? 0 : arena_reserve(&node->arena, (uint32_t)units);
    CHECK(units == 0 || at != 0);
    return at;
}

void node_lay_out(struct node *node, const struct layout *layout, uint64_t block_bytes)
{
    uint64_t units = block_bytes / UNIT_BYTES, fixed = fixed_units(layout);
    CHECK(layout->queues >= 1 && layout->queues <= QUEUES_MAX);
    CHECK(layout->connections >= 1 && layout->connections < SLOT_NONE);
    CHECK(!layout->clustered || (layout->nodes >= 1 && layout->nodes <= NODES_MAX));
    CHECK(units > fixed);
    arena_init(&node->arena, sizeof *node, block_bytes);
    node->queues = layout->queues;
    node->routes = layout->routes;
    node->connections = layout->connections;
    node->nodes = layout->nodes;
    node->clustered = layout->clustered;
    node->forwards = layout->forwards;
    node->operations_max = layout->operations_max;
    node->queue_table = table_reserve(node, (uint64_t)layout->queues * UNITS_OF(struct queue));
    node->connection_table = table_reserve(node, (uint64_t)layout->connections * UNITS_OF(struct connection));
    node->route_table = table_reserve(node, route_units(layout));
    node->work_table = table_reserve(node, work_units(layout));
    node->work_words = (uint16_t)bitset_words(layout->queues);
    node->flush_table = table_reserve(node, flush_units(layout));
    if (node->clustered) {
        node->replica_table = table_reserve(node, (uint64_t)layout->queues * UNITS_OF(struct replica));
        node->remote_table = table_reserve(node, (uint64_t)layout->queues * layout->nodes * UNITS_OF(struct remote));
        node->peer_table = table_reserve(node, units_for(peers_bytes(layout->nodes)));
        node->ring_table =
            table_reserve(node, layout->passive * (uint64_t)layout->operations_max * UNITS_OF(struct operation));
    }
    if (node->forwards)
        node->forward_table = table_reserve(node, (uint64_t)layout->queues * UNITS_OF(struct forward));
    uint64_t messages = (units - fixed) / message_units(layout);
    node->messages_max = messages < UINT32_MAX ? (uint32_t)messages : UINT32_MAX;
}

uint32_t broker_log_slack_bytes(uint64_t block_bytes, uint32_t queues)
{
    uint64_t share = block_bytes / LOG_SLACK_SHARE;
    uint32_t most = queues * LOG_SLACK_QUEUE_BYTES;
    if (most < LOG_SLACK_BYTES_MAX)
        most = LOG_SLACK_BYTES_MAX;
    if (share < RECORD_MESSAGE_BYTES || block_bytes < SMALL_BLOCK_BYTES)
        return RECORD_MESSAGE_BYTES;
    return share < most ? (uint32_t)share : most;
}

/* ---- contents ---- */

static bool queue_is_here(const struct broker_config *config, const struct queue_config *queue)
{
    if (config->nodes <= 1)
        return true;
    if (queue->replication == REPLICATION_NONE)
        return queue->first == config->node;
    return (queue->replicas >> config->node & 1) != 0;
}

static void log_configure(struct log *log, const struct broker_config *config, uint64_t block_bytes)
{
    static_assert(FSYNC_EACH < FSYNC_GROUP && FSYNC_GROUP < FSYNC_BACKGROUND && FSYNC_BACKGROUND < FSYNC_NEVER,
                  "the strictest policy has the lowest number");
    log->slack_bytes = broker_log_slack_bytes(block_bytes, config->queues);
    log->policy = FSYNC_NEVER;
    for (uint32_t i = 0; i < config->queues; i++) {
        const struct queue_config *queue = &config->queue[i];
        CHECK(queue->fsync <= FSYNC_NEVER);
        if (!queue->durable || !queue_is_here(config, queue))
            continue;
        if (queue->fsync < log->policy ||
            (queue->fsync == log->policy && queue->fsync_interval_ns < log->interval_ns)) {
            log->policy = queue->fsync;
            log->interval_ns = queue->fsync_interval_ns;
        }
    }
    if (log->policy != FSYNC_GROUP && log->policy != FSYNC_BACKGROUND)
        log->interval_ns = 0;
}

/* The table contains the end of each route's queues, then the queues. */
static void routes_init(struct node *node, const struct broker_config *config)
{
    if (config->routes == 0)
        return;
    uint32_t *ends = arena_at(&node->arena, node->route_table), end = 0;
    uint16_t *queues = (uint16_t *)(ends + config->routes);
    for (uint32_t i = 0; i < config->routes; i++) {
        const struct route_config *route = &config->route[i];
        memcpy(queues + end, config->queue_number + route->first, route->count * sizeof *queues);
        end += route->count;
        ends[i] = end;
    }
}

/* `passive` counts the replicated queues before this one. */
static void replica_init(struct node *node, uint16_t index, uint32_t passive, const struct queue_config *config)
{
    struct replica *replica = replica_at(node, index);
    CHECK((config->replicas >> config->first & 1) != 0 && config->replicas >> node->nodes == 0);
    CHECK(config->min_in_sync <= node->nodes);
    uint32_t units = node->operations_max * UNITS_OF(struct operation);
    replica->ring = (struct ring){.at = node->ring_table + passive * units,
                                  .item_units = UNITS_OF(struct operation),
                                  .capacity = node->operations_max};
    replica->replicas = config->replicas;
    replica->first = config->first;
    replica->confirm_after = config->confirm_after;
    replica->catch_up = config->catch_up;
    replica->min_in_sync = (uint8_t)config->min_in_sync;
    replica->ship_every_ns = config->ship_every_ns;
    replica->ship_delay_ns = config->ship_delay_ns;
    replica->election_min_ns = config->election_min_ns;
    replica->election_max_ns = config->election_max_ns;
    replica->suspicion_min_ns = config->suspicion_min_ns;
    replica->suspicion_max_ns = config->suspicion_max_ns;
    replica->lineage = 1;
    work_add(node, WORK_REVIEW, index);
}

static void queue_init(struct node *node, uint16_t index, const struct queue_config *config)
{
    CHECK(config->dispatch < DISPATCH_POLICIES);
    struct queue *queue = queue_at(node, index);
    queue->next_place = 1;
    queue->durable = config->durable;
    queue->dispatch = config->dispatch;
    queue->replication = config->replication;
    queue->unavailable = config->unavailable;
    queue->delivery_limit = (uint8_t)config->delivery_limit;
    queue->hasty = config->hasty;
    if (config->replication == REPLICATION_PASSIVE)
        return; /* replica_init() */
    bool leads = true;
    if (node->nodes > 1) {
        bool active = config->replication == REPLICATION_ACTIVE;
        leads = active ? (config->replicas >> node->node & 1) != 0 : config->first == node->node;
        queue->hint = (uint16_t)(1 + (active ? (uint16_t)__builtin_ctz(config->replicas | 1u << 16) : config->first));
    }
    queue->leads = queue->serves = leads;
}

static void sizes_configure(struct node *node, const struct core_sizes *sizes)
{
    CHECK(sizes->step_work <= STEP_WORK_MAX);
    node->step_work = sizes->step_work != 0 ? sizes->step_work : STEP_WORK_MAX;
    node->forwarded_many = sizes->forwarded != 0 ? sizes->forwarded : FORWARDED_MANY;
    if (sizes->log_slack_bytes != 0)
        node->log.slack_bytes = sizes->log_slack_bytes;
}

void broker_init(struct node *node, const struct broker_config *config, uint64_t block_bytes)
{
    struct layout layout = layout_of(config);
    CHECK(config->unconfirmed_max > 0);
    node_lay_out(node, &layout, block_bytes);
    node->unconfirmed_max = config->unconfirmed_max;
    node->node = config->node;
    node->ignores = config->partition_handling == PARTITION_IGNORE;
    node->peer_slots = config->nodes > 1 ? config->peer_slots : config->connections;
    CHECK(node->peer_slots == config->connections || node->peer_slots + 2 * config->nodes <= config->connections);
    if (node->clustered) {
        struct peers *peers = peers_at(node);
        peers->self = config->node;
        peers->nodes = node->peer_slots < config->connections ? config->nodes : 0;
        peers->first_slot = node->peer_slots;
    }
    log_configure(&node->log, config, block_bytes);
    sizes_configure(node, &config->sizes);
    routes_init(node, config);
    uint32_t passive = 0;
    for (uint32_t i = 0; i < config->queues; i++) {
        queue_init(node, (uint16_t)i, &config->queue[i]);
        if (config->queue[i].replication == REPLICATION_PASSIVE)
            replica_init(node, (uint16_t)i, passive++, &config->queue[i]);
    }
}

/* ---- views ---- */

static struct queue_view replica_view(const struct node *node, uint16_t index)
{
    const struct replica *replica = replica_at(node, index);
    const struct queue *queue = queue_at(node, index);
    bool primary = replica->role == ROLE_PRIMARY;
    return (struct queue_view){
        .ready = primary ? queue_ready(queue) : replica->index.count - queue->unacked,
        .unacknowledged = queue->unacked,
        .epoch = replica->view.epoch,
        .in_sync = primary ? replica->committed : 0,
        .role = replica->role,
        .paused = replica->paused,
        .leaves = replica->leaves,
    };
}

struct queue_view broker_queue_view(const struct node *node, uint16_t index)
{
    const struct queue *queue = queue_at(node, index);
    if (queue_is_passive(node, index))
        return replica_view(node, index);
    return (struct queue_view){
        .ready = queue_ready(queue), .unacknowledged = queue->unacked, .role = queue->serves ? ROLE_ALONE : ROLE_NONE};
}

bool broker_was_full(const struct node *node)
{
    return node->full;
}
