/* Computes the Prometheus metrics of each simulated node, for `crashq serve`, `export`, `alerts` and `audit`. The meter
 * listens to the simulator and keeps the counters. A node reports only things that it can know itself: the frames of
 * its own clients, and the queues that it serves. Its counters begin at 0 after a restart. */

#include "commands/deployment/monitor/internal.h"
#include "models/base/units.h"
#include "models/contract/declaration.h"
#include "models/contract/observed_host.h"
#include "models/contract/observed_nodes.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/world/part.h"

#define PROTOCOL "protocol=\"amqp091\""

struct metered {
    struct counters counters;
    struct tap **taps; /* by slot; NULL: closed. A tap of a simulated client stays until the slot is used again */
    uint64_t alarms;
    int64_t started_ns;
    int silences; /* active faults */
    bool blocks;  /* it knows of an alarm in the cluster */
    bool serves, off;
};

struct meter {
    const struct world_shape *shape;
    const struct world *world;
    const int64_t *now_ns;
    int64_t applied_ns, age_ns;
    GHashTable *named; /* queue -> its labels */
    struct metered node[NODES_MAX];
};

struct meter *meter_new(const struct world_shape *shape)
{
    struct meter *meter = g_new0(struct meter, 1);
    meter->shape = shape;
    meter->now_ns = &meter->applied_ns;
    meter->named = g_hash_table_new_full(NULL, NULL, NULL, g_free);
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
    if (meter == NULL)
        return;
    g_hash_table_unref(meter->named);
    for (uint32_t node = 0; node < meter->shape->node_count; node++) {
        node_reset(meter, &meter->node[node]);
        g_free(meter->node[node].taps);
    }
    g_free(meter);
}

const struct world_shape *meter_shape(const struct meter *meter)
{
    return meter->shape;
}

void meter_use_clock(struct meter *meter, const int64_t *now_ns, int64_t age_ns)
{
    meter->now_ns = now_ns;
    meter->age_ns = age_ns;
}

void meter_name_queue(struct meter *meter, uint32_t queue, const char *host, const char *name)
{
    GString *labels = g_string_new(NULL);
    metric_put_label(labels, "vhost", host);
    metric_put_label(labels, "queue", name);
    g_hash_table_insert(meter->named, GUINT_TO_POINTER(queue), g_string_free(labels, FALSE));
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

/* The number of queues of a message of a simulated producer. */
static uint32_t queues_of(const struct world_shape *shape, const struct message *message)
{
    const struct reroute *reroute = guest_route(shape->scenario, message);
    uint32_t queues = shape->broker[0].queues;
    if (reroute != NULL)
        return reroute->count;
    if (message->route < queues)
        return !shape->queue[message->route].undeclared;
    return message->route - queues < shape->route_count ? shape->route[message->route - queues].count : 0;
}

static void client_acts(struct meter *meter, int64_t now_ns, const struct action *action)
{
    struct metered *node = &meter->node[shape_actor_at(meter->shape, action->connection, 1)];
    uint32_t slot = shape_slot_at(meter->shape, action->connection, 1);
    if (action->kind == ACTION_ACCEPT) {
        node_accepts(node, slot);
        tap_open_channel(node->taps[slot], &node->counters, 0);
    }
    struct tap *tap = node->taps[slot];
    if (tap == NULL)
        return;
    if (tap->next.kind == FRAME_PUBLISH)
        tap->next.count = queues_of(meter->shape, &tap->next.message);
    if (action->kind == ACTION_DELIVER && node->blocks && tap->next.kind == FRAME_PUBLISH)
        g_array_append_val(tap->unread, tap->next);
    else if (action->kind == ACTION_DELIVER)
        tap_received(tap, &node->counters, now_ns, &tap->next);
    tap_look_ahead(tap, meter->world, action->connection);
}

static void guest_acts(struct metered *node, int64_t now_ns, const struct guest_step *step)
{
    const struct part_input *input = step->input;
    if (input->kind == PART_ACTOR_OPENED)
        node_accepts(node, input->connection);
    else if (input->kind == PART_ACTOR_LOST)
        g_clear_pointer(&node->taps[input->connection], tap_free);
    if (input->kind != PART_ACTOR_FRAME || node->taps[input->connection] == NULL)
        return;
    struct frame frame = input->u.frame;
    if (frame.kind == FRAME_PUBLISH)
        frame.count = (input->flags & INPUT_ADDRESSED) != 0 ? step->address->count : 1;
    tap_received(node->taps[input->connection], &node->counters, now_ns, &frame);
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
    meter->applied_ns = time_ns;
    if (arrives && !shape_joins_nodes(meter->shape, action->connection))
        client_acts(meter, time_ns, action);
    else if (action->kind == ACTION_GUEST && shape_is_node(meter->shape, action->actor))
        guest_acts(&meter->node[action->actor], time_ns, world_guest_step(world));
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

static void node_observed(struct meter *meter, int64_t now_ns, const struct observation *seen)
{
    struct metered *node = &meter->node[seen->actor];
    switch (seen->kind) {
    case OBSERVE_CRASHED:
        node_reset(meter, node);
        node->off = crash_decode(seen).power_lost;
        break;
    case OBSERVE_STARTED:
        node->started_ns = now_ns > 0 ? now_ns : -meter->age_ns;
        break;
    case OBSERVE_RECOVERY_DONE:
        node->serves = recovery_decode(seen).refusal == REFUSE_NOTHING;
        break;
    case OBSERVE_ALARM:
        node->alarms = alarms_decode(seen).own;
        node->blocks = alarms_decode(seen).cluster != 0;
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
        node_observed(meter, event->time_ns, event->observation);
    if ((event->kind != HISTORY_FAULT_BEGINS && event->kind != HISTORY_FAULT_ENDS) ||
        !shape_is_node(meter->shape, event->actor))
        return;
    const struct scenario_fault *fault = &meter->shape->scenario->faults[event->fault];
    bool whole = fault->kind->scope == FAULT_OF_ACTORS || fault->kind->scope == FAULT_OF_BORDER;
    if (whole && (fault_effects(fault) & (FAULT_SILENCES | FAULT_DELAYS | FAULT_CRASHES)) == FAULT_SILENCES)
        meter->node[event->actor].silences += event->kind == HISTORY_FAULT_BEGINS ? 1 : -1;
}

/* ---- reading ---- */

enum http_reach meter_reach(const struct meter *meter, uint32_t node)
{
    const struct metered *metered = &meter->node[node];
    return metered->off || metered->silences > 0 ? HTTP_SILENT : metered->serves ? HTTP_ANSWERS : HTTP_REFUSES;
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

static void node_put_label(GString *labels, const char *label, const struct world_shape *shape, uint32_t node)
{
    g_autofree char *name = g_strconcat("rabbit@", shape->actors[node].name, NULL);
    metric_put_label(labels, label, name);
}

static void identity_read(const struct reading *reading, const char *endpoint)
{
    const struct profile *profile = reading->meter->shape->scenario->profile;
    g_autoptr(GString) labels = g_string_new(NULL);
    node_put_label(labels, "rabbitmq_node", reading->meter->shape, reading->node);
    metric_put_label(labels, "rabbitmq_cluster", "crashq");
    metric_put_label(labels, "rabbitmq_endpoint", endpoint);
    put(reading, METRIC_IDENTITY, labels->str, 1);
    g_string_truncate(labels, 0);
    if (profile != NULL && g_str_equal(profile->title, "RabbitMQ"))
        metric_put_label(labels, "rabbitmq_version", profile->version);
    put(reading, METRIC_BUILD, labels->str, 1);
}

static void peers_read(const struct reading *reading)
{
    enum { ERLANG_NODE_UP = 3 };
    const struct world_shape *shape = reading->meter->shape;
    uint32_t node = reading->node;
    node_set connected = 0;
    for (uint32_t peer = 0; shape->pair_count > 0 && peer < shape->node_count; peer++)
        if (peer != node && (end_is_open(reading, shape_connection_between(shape, node, peer, 0)) ||
                             end_is_open(reading, shape_connection_between(shape, node, peer, 1))))
            connected |= node_bit(peer);
    if (shape->pair_count > 0 || shape->node_count == 1)
        put(reading, METRIC_UNREACHABLE, "", shape->node_count - 1 - bits_count(connected));
    for (; connected != 0; connected &= connected - 1) {
        g_autoptr(GString) labels = g_string_new(NULL);
        node_put_label(labels, "peer", shape, nodes_first(connected));
        put(reading, METRIC_PEER_STATE, labels->str, ERLANG_NODE_UP);
    }
}

/* A fault can raise an alarm without a backlog. The node is then at its limit. */
static void resources_read(const struct reading *reading)
{
    const struct world_shape *shape = reading->meter->shape;
    const struct alarm_limits *limits = &shape->scenario->alarms;
    uint64_t alarms = reading->meter->node[reading->node].alarms;
    put(reading, METRIC_MEMORY_ALARM, "", (alarms & ALARM_MEMORY) != 0);
    put(reading, METRIC_DISK_ALARM, "", (alarms & ALARM_DISK) != 0);
    if (shape->model->usage == NULL)
        return;
    struct node_usage usage = world_usage(reading->meter->world, reading->node);
    uint64_t memory_bytes = MAX(usage.memory_bytes, (alarms & ALARM_MEMORY) != 0 ? limits->memory_bytes : 0);
    uint64_t disk_bytes = MAX(usage.disk_bytes, (alarms & ALARM_DISK) != 0 ? limits->disk_bytes : 0);
    uint64_t capacity_bytes = shape->scenario->disk_capacity_bytes;
    if (limits->memory_bytes > 0) {
        put(reading, METRIC_MEMORY_LIMIT, "", (double)limits->memory_bytes);
        put(reading, METRIC_MEMORY_USED, "", (double)memory_bytes);
    }
    if (limits->disk_bytes > 0) {
        put(reading, METRIC_DISK_LIMIT, "", (double)shape->scenario->disk_free_bytes);
        put(reading, METRIC_DISK_AVAILABLE, "", (double)(capacity_bytes - MIN(disk_bytes, capacity_bytes)));
    }
}

static void connections_read(const struct reading *reading)
{
    const struct metered *node = &reading->meter->node[reading->node];
    double open = 0, opened = node->counters.of[METRIC_OPENED][0][0];
    double channels_opened = node->counters.of[METRIC_CHANNELS_OPENED][0][0];
    struct tap_census census = {0};
    for (uint32_t slot = 0; slot < shape_peer_slots(reading->meter->shape); slot++) {
        uint32_t connection = shape_connection_of(reading->meter->shape, reading->node, slot);
        if (node->taps[slot] == NULL || (connection != SHAPE_NO_CONNECTION && !end_is_open(reading, connection)))
            continue;
        open++;
        tap_count(node->taps[slot], &census);
    }
    put(reading, METRIC_CONNECTIONS, "", open);
    put(reading, METRIC_OPENED, "", opened);
    put(reading, METRIC_CLOSED, "", opened - open);
    put(reading, METRIC_CHANNELS, "", census.channels);
    put(reading, METRIC_CHANNELS_OPENED, "", channels_opened);
    put(reading, METRIC_CHANNELS_CLOSED, "", channels_opened - census.channels);
    put(reading, METRIC_PUBLISHERS, PROTOCOL, census.publishers);
    put(reading, METRIC_GLOBAL_CONSUMERS, PROTOCOL, census.consumers);
    put(reading, METRIC_NODE_CONSUMERS, "", census.consumers);
    put(reading, METRIC_UNCONFIRMED, "", census.unconfirmed);
}

static void counters_read(const struct reading *reading)
{
    static const char *const types[] = {"queue_type=\"rabbit_classic_queue\"", "queue_type=\"rabbit_quorum_queue\""};
    static const char *const strategies[] = {"disabled", "at_most_once", "at_least_once"};
    const struct counters *counters = &reading->meter->node[reading->node].counters;
    g_autoptr(GString) labels = g_string_new(NULL);
    for (enum metric metric = METRIC_RECEIVED; metric <= METRIC_RETURNED; metric++)
        put(reading, metric, PROTOCOL, counters->of[metric][0][0]);
    put(reading, METRIC_CHANNEL_DROPPED, "", counters->of[METRIC_DROPPED][0][0]);
    put(reading, METRIC_CHANNEL_RETURNED, "", counters->of[METRIC_RETURNED][0][0]);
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
    reading->sink(reading->context, METRIC_SIZE, PROTOCOL, counters->sizes);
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

static bool view_leads(const struct queue_view *view)
{
    return view->role == ROLE_ALONE || (view->role == ROLE_PRIMARY && !view->paused);
}

static void queue_read(const struct reading *reading, enum metric metric, uint16_t queue, const char *labels)
{
    struct queue_view view = world_queue(reading->meter->world, reading->node, queue);
    const uint64_t values[] = {view.ready + view.unacknowledged, view.ready, view.unacknowledged, view.consumers};
    if (metric == METRIC_LEADER)
        put(reading, metric, labels, view_leads(&view));
    else if (view_leads(&view))
        put(reading, metric, labels, (double)values[(metric - METRIC_MESSAGES) % G_N_ELEMENTS(values)]);
}

static void queues_read(const struct reading *reading, unsigned pages)
{
    const struct world_shape *shape = reading->meter->shape;
    g_autoptr(GHashTable) taken = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GPtrArray) labels = g_ptr_array_new_with_free_func(g_free);
    double served = 0;
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++) {
        char *named = g_strdup(g_hash_table_lookup(reading->meter->named, GUINT_TO_POINTER(queue)));
        bool exists = !shape->queue[queue].undeclared;
        struct queue_view view = world_queue(reading->meter->world, reading->node, (uint16_t)queue);
        g_ptr_array_add(labels, named != NULL || !exists ? named : queue_labels(shape->scenario, queue, taken));
        served += exists && view_leads(&view);
    }
    if ((pages & METER_PER_OBJECT) != 0)
        put(reading, METRIC_QUEUES, "", served);
    enum metric end = (pages & METER_DETAILED) != 0 ? METRICS : METRIC_DETAILED_MESSAGES;
    for (enum metric metric = (pages & METER_PER_OBJECT) != 0 ? METRIC_LEADER : METRIC_DETAILED_MESSAGES; metric < end;
         metric++)
        for (uint32_t queue = 0; queue < labels->len; queue++)
            if (labels->pdata[queue] != NULL)
                queue_read(reading, metric, (uint16_t)queue, labels->pdata[queue]);
}

void meter_read(const struct meter *meter, uint32_t node, unsigned pages, metric_sink sink, void *context)
{
    struct reading reading = {meter, node, sink, context};
    identity_read(&reading, pages == METER_DETAILED ? "detailed" : "per-object");
    if ((pages & METER_PER_OBJECT) != 0) {
        int64_t up_ms = (*meter->now_ns - meter->node[node].started_ns) / NS_PER_MS;
        put(&reading, METRIC_UPTIME, "", (double)up_ms / 1000);
        peers_read(&reading);
        resources_read(&reading);
        connections_read(&reading);
        counters_read(&reading);
    }
    queues_read(&reading, pages);
}
