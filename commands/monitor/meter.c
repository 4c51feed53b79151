#include "commands/monitor/meter.h"

#include "commands/monitor/tap.h"
#include "sim/world/part.h"

#define PROTOCOL "protocol=\"amqp091\""

struct metered {
    struct counters counters;
    struct tap **taps; /* by slot; NULL: closed. A tap of a simulated client stays until the slot is used again */
    uint64_t alarms;
    int silences; /* active faults */
    bool blocks;  /* it knows of an alarm in the cluster */
    bool serves, off;
};

struct meter {
    const struct world_shape *shape;
    const struct world *world;
    struct metered node[NODES_MAX];
};

struct meter *meter_new(const struct world_shape *shape)
{
    struct meter *meter = g_new0(struct meter, 1);
    meter->shape = shape;
    for (uint32_t node = 0; node < shape->node_count; node++)
        meter->node[node].taps = g_new0(struct tap *, shape_peer_slots(shape));
    return meter;
}

static void node_reset(const struct meter *meter, struct metered *node)
{
    for (uint32_t slot = 0; slot < shape_peer_slots(meter->shape); slot++)
        g_clear_pointer(&node->taps[slot], tap_free);
    *node = (struct metered){.taps = node->taps, .silences = node->silences};
}

void meter_free(struct meter *meter)
{
    for (uint32_t node = 0; meter != NULL && node < meter->shape->node_count; node++) {
        node_reset(meter, &meter->node[node]);
        g_free(meter->node[node].taps);
    }
    g_free(meter);
}

const struct world_shape *meter_shape(const struct meter *meter)
{
    return meter->shape;
}

/* ---- counting ---- */

static void node_accepts(struct metered *node, uint32_t slot)
{
    g_clear_pointer(&node->taps[slot], tap_free);
    node->taps[slot] = tap_new();
    node->counters.of[METRIC_OPENED][0][0]++;
}

/* An action no longer knows the frame that it has delivered. */
static void tap_look_ahead(struct tap *tap, const struct world *world, uint32_t connection)
{
    const struct frame *next = world_next_frame(world, connection, 1);
    if (next != NULL)
        tap->next = *next;
}

static void client_acts(struct meter *meter, int64_t now_ns, const struct action *action)
{
    struct metered *node = &meter->node[shape_actor_at(meter->shape, action->connection, 1)];
    uint32_t slot = shape_slot_at(meter->shape, action->connection, 1);
    if (action->kind == ACTION_ACCEPT)
        node_accepts(node, slot);
    struct tap *tap = node->taps[slot];
    if (tap == NULL)
        return;
    if (action->kind == ACTION_DELIVER && node->blocks && tap->next.kind == FRAME_PUBLISH)
        g_array_append_val(tap->unread, tap->next);
    else if (action->kind == ACTION_DELIVER)
        tap_received(tap, &node->counters, now_ns, &tap->next);
    tap_look_ahead(tap, meter->world, action->connection);
}

static void guest_acts(struct metered *node, int64_t now_ns, const struct part_input *input)
{
    if (input->kind == PART_ACTOR_OPENED)
        node_accepts(node, input->connection);
    else if (input->kind == PART_ACTOR_LOST)
        g_clear_pointer(&node->taps[input->connection], tap_free);
    else if (input->kind == PART_ACTOR_FRAME && node->taps[input->connection] != NULL)
        tap_received(node->taps[input->connection], &node->counters, now_ns, &input->u.frame);
}

static void pending_count(struct meter *meter, int64_t now_ns, const struct pending *pending)
{
    const struct world_shape *shape = meter->shape;
    bool guest = pending->kind == PENDING_GUEST;
    if (!guest && (pending->kind != PENDING_FRAME || shape_joins_nodes(shape, pending->connection)))
        return;
    struct metered *node = &meter->node[guest ? pending->actor : shape_actor_at(shape, pending->connection, 1)];
    struct tap **tap = &node->taps[guest ? pending->connection : shape_slot_at(shape, pending->connection, 1)];
    if (*tap != NULL && !node->blocks && pending->end == 0) /* it tells each blocked client first */
        tap_unblock(*tap, &node->counters, now_ns);
    if (*tap == NULL || pending->frame == NULL)
        g_clear_pointer(tap, tap_free);
    else if (guest || pending->end == 0)
        tap_sent(*tap, &node->counters, shape->scenario, now_ns, pending->frame);
    else
        tap_look_ahead(*tap, meter->world, pending->connection);
}

void meter_applied(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                   const struct world_effects *effects)
{
    struct meter *meter = context;
    bool arrives = action->kind == ACTION_ACCEPT || (action->kind == ACTION_DELIVER && action->end == 1);
    meter->world = world;
    if (arrives && !shape_joins_nodes(meter->shape, action->connection))
        client_acts(meter, time_ns, action);
    else if (action->kind == ACTION_GUEST && shape_is_node(meter->shape, action->actor))
        guest_acts(&meter->node[action->actor], time_ns, world_guest_step(world)->input);
    else if (action->kind == ACTION_RESTART && shape_is_node(meter->shape, action->actor))
        meter->node[action->actor].off = false;
    for (uint32_t i = 0; i < effects->pending_count; i++)
        pending_count(meter, time_ns, &effects->pending[i]);
}

static void removal_count(struct meter *meter, const struct observation *seen)
{
    static const enum metric metrics[] = {[REMOVAL_REJECTED] = METRIC_DEAD_REJECTED,
                                          [REMOVAL_EXPIRED] = METRIC_DEAD_EXPIRED,
                                          [REMOVAL_OVERFLOW] = METRIC_DEAD_MAXLEN,
                                          [REMOVAL_EXHAUSTED] = METRIC_DEAD_LIMIT};
    const struct scenario_queue *queue = &meter->shape->scenario->queues[seen->queue];
    bool refused = seen->kind == OBSERVE_REFUSED;
    uint32_t reason = refused ? REMOVAL_OVERFLOW : seen->kind == OBSERVE_EXHAUSTED ? REMOVAL_EXHAUSTED : seen->reason;
    int strategy = seen->kind == OBSERVE_DIED ? DEAD_LETTERS_AT_LEAST_ONCE : queue->rules.dead_letters != 0;
    if (reason < G_N_ELEMENTS(metrics) &&
        (!refused || (queue->rules.overflow == OVERFLOW_REJECT_DEAD_LETTER && !queue->quorum)))
        meter->node[seen->actor].counters.of[metrics[reason]][queue->quorum][strategy]++;
}

static void node_observed(struct meter *meter, const struct observation *seen)
{
    struct metered *node = &meter->node[seen->actor];
    switch (seen->kind) {
    case OBSERVE_CRASHED:
        node_reset(meter, node);
        node->off = seen->value == 1;
        break;
    case OBSERVE_RECOVERY_DONE:
        node->serves = seen->value == REFUSE_NOTHING;
        break;
    case OBSERVE_ALARM:
        node->alarms = seen->value;
        node->blocks = seen->tag != 0;
        break;
    case OBSERVE_DROPPED:
    case OBSERVE_EXHAUSTED:
    case OBSERVE_DIED:
    case OBSERVE_REFUSED:
        removal_count(meter, seen);
        break;
    default:
        break;
    }
}

/* A partition or a cut separates only the actors that it names, so the scraper still reaches them. */
void meter_recorded(void *context, const struct history_event *event)
{
    struct meter *meter = context;
    if (event->kind == HISTORY_OBSERVED && shape_is_node(meter->shape, event->observation->actor))
        node_observed(meter, event->observation);
    if ((event->kind != HISTORY_FAULT_BEGINS && event->kind != HISTORY_FAULT_ENDS) ||
        !shape_is_node(meter->shape, event->actor))
        return;
    const struct scenario_fault *fault = &meter->shape->scenario->faults[event->fault];
    bool whole = fault->kind->scope == FAULT_OF_ACTORS || fault->kind->scope == FAULT_OF_BORDER;
    if (whole && (fault_effects(fault) & (FAULT_SILENCES | FAULT_DELAYS | FAULT_CRASHES)) == FAULT_SILENCES)
        meter->node[event->actor].silences += event->kind == HISTORY_FAULT_BEGINS ? 1 : -1;
}

/* ---- reading ---- */

enum meter_reach meter_reach(const struct meter *meter, uint32_t node)
{
    const struct metered *metered = &meter->node[node];
    return metered->off || metered->silences > 0 ? METER_SILENT : metered->serves ? METER_ANSWERS : METER_REFUSES;
}

struct reading {
    const struct meter *meter;
    uint32_t node;
    metric_sink sink;
    void *context;
};

static void put(const struct reading *reading, enum metric metric, const char *labels, double value)
{
    reading->sink(reading->context, metric, labels, &value);
}

static bool end_is_open(const struct reading *reading, uint32_t connection)
{
    const struct world *world = reading->meter->world;
    unsigned end = shape_end_of(reading->meter->shape, connection, reading->node);
    return world_end_is_open(world, connection, end) || world_end_is_disconnected(world, connection, end);
}

static void node_read(const struct reading *reading)
{
    const struct world_shape *shape = reading->meter->shape;
    uint32_t node = reading->node, unreachable = 0;
    g_autofree char *name = g_strconcat("rabbit@", shape->actors[node].name, NULL);
    g_autoptr(GString) labels = g_string_new(NULL);
    metric_put_label(labels, "rabbitmq_node", name);
    metric_put_label(labels, "rabbitmq_cluster", "crashq");
    put(reading, METRIC_IDENTITY, labels->str, 1);
    for (uint32_t peer = 0; shape->pair_count > 0 && peer < shape->node_count; peer++)
        unreachable += peer != node && !end_is_open(reading, shape_connection_between(shape, node, peer, 0)) &&
                       !end_is_open(reading, shape_connection_between(shape, node, peer, 1));
    if (shape->pair_count > 0 || shape->node_count == 1)
        put(reading, METRIC_UNREACHABLE, "", unreachable);
    put(reading, METRIC_MEMORY_ALARM, "", (reading->meter->node[node].alarms & ALARM_MEMORY) != 0);
    put(reading, METRIC_DISK_ALARM, "", (reading->meter->node[node].alarms & ALARM_DISK) != 0);
}

static void connections_read(const struct reading *reading)
{
    const struct metered *node = &reading->meter->node[reading->node];
    double open = 0, unconfirmed = 0, opened = node->counters.of[METRIC_OPENED][0][0];
    for (uint32_t slot = 0; slot < shape_peer_slots(reading->meter->shape); slot++) {
        uint32_t connection = shape_connection_of(reading->meter->shape, reading->node, slot);
        if (node->taps[slot] == NULL || (connection != SHAPE_NO_CONNECTION && !end_is_open(reading, connection)))
            continue;
        open++;
        unconfirmed += g_tree_nnodes(node->taps[slot]->publishes);
    }
    put(reading, METRIC_CONNECTIONS, "", open);
    put(reading, METRIC_OPENED, "", opened);
    put(reading, METRIC_CLOSED, "", opened - open);
    put(reading, METRIC_UNCONFIRMED, "", unconfirmed);
}

static void counters_read(const struct reading *reading)
{
    static const char *const types[] = {"queue_type=\"rabbit_classic_queue\"", "queue_type=\"rabbit_quorum_queue\""};
    static const char *const strategies[] = {"disabled", "at_most_once", "at_least_once"};
    const struct counters *counters = &reading->meter->node[reading->node].counters;
    g_autoptr(GString) labels = g_string_new(NULL);
    for (enum metric metric = METRIC_RECEIVED; metric <= METRIC_RETURNED; metric++)
        put(reading, metric, PROTOCOL, counters->of[metric][0][0]);
    for (enum metric metric = METRIC_DELIVERED; metric <= METRIC_ACKNOWLEDGED; metric++)
        for (size_t type = 0; type < G_N_ELEMENTS(types); type++) {
            g_string_printf(labels, PROTOCOL ",%s", types[type]);
            put(reading, metric, labels->str, counters->of[metric][type][0]);
        }
    for (enum metric metric = METRIC_DEAD_EXPIRED; metric <= METRIC_DEAD_LIMIT; metric++)
        for (size_t type = 0; type < G_N_ELEMENTS(types); type++)
            for (size_t strategy = 0; strategy < G_N_ELEMENTS(strategies); strategy++) {
                g_string_printf(labels, "%s,dead_letter_strategy=\"%s\"", types[type], strategies[strategy]);
                put(reading, metric, labels->str, counters->of[metric][type][strategy]);
            }
    reading->sink(reading->context, METRIC_LATENCY, "", counters->latency);
}

/* A result tells a queue that was declared again by its number, as "orders#7". A label must stay the same. */
static char *queue_labels(const struct scenario *scenario, uint32_t queue, GHashTable *taken)
{
    const char *stored = scenario->queues[queue].name;
    g_autofree char *number = g_strdup_printf("#%u", queue + 1);
    bool numbered = scenario->guest != NULL && g_str_has_suffix(stored, number);
    char *name = g_strndup(stored, strlen(stored) - (numbered ? strlen(number) : 0));
    GString *labels = g_string_new("vhost=\"/\"");
    metric_put_label(labels, "queue", g_hash_table_contains(taken, name) ? stored : name);
    g_hash_table_add(taken, name);
    return g_string_free(labels, FALSE);
}

static void queue_read(const struct reading *reading, enum metric metric, uint16_t queue, const char *labels)
{
    struct queue_view view = world_queue(reading->meter->world, reading->node, queue);
    bool leads = view.role == ROLE_ALONE || (view.role == ROLE_PRIMARY && !view.paused);
    const uint64_t values[METRICS] = {[METRIC_LEADER] = leads,
                                      [METRIC_MESSAGES] = view.ready + view.unacknowledged,
                                      [METRIC_READY] = view.ready,
                                      [METRIC_UNACKED] = view.unacknowledged,
                                      [METRIC_CONSUMERS] = view.consumers};
    if (leads || metric == METRIC_LEADER)
        put(reading, metric, labels, (double)values[metric]);
}

void meter_read(const struct meter *meter, uint32_t node, metric_sink sink, void *context)
{
    struct reading reading = {meter, node, sink, context};
    node_read(&reading);
    connections_read(&reading);
    counters_read(&reading);
    g_autoptr(GHashTable) taken = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GPtrArray) labels = g_ptr_array_new_with_free_func(g_free);
    for (uint32_t queue = 0; queue < meter->shape->scenario->queue_count; queue++)
        g_ptr_array_add(
            labels, meter->shape->queue[queue].undeclared ? NULL : queue_labels(meter->shape->scenario, queue, taken));
    for (enum metric metric = METRIC_LEADER; metric < METRICS; metric++)
        for (uint32_t queue = 0; queue < meter->shape->scenario->queue_count; queue++)
            if (labels->pdata[queue] != NULL)
                queue_read(&reading, metric, (uint16_t)queue, labels->pdata[queue]);
}
