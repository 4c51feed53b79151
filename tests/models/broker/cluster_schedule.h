/* Random valid schedules for a cluster. Clients publish, consume and acknowledge at any node. Deliveries and
 * completions have any order. Connections break, and nodes are isolated, crash with any image of their disk, and
 * restart. */
#ifndef CRASHQ_TESTS_CLUSTER_SCHEDULE_H
#define CRASHQ_TESTS_CLUSTER_SCHEDULE_H

#include "cluster_host.h"
#include "models/base/draw.h"

#define SCHEDULE_HELD 8 /* prefetch */

struct schedule_client {
    uint64_t published;              /* the last publish number */
    uint64_t tag[SCHEDULE_HELD];     /* delivery tags of unacknowledged messages */
    uint64_t message[SCHEDULE_HELD]; /* their sequence numbers */
    unsigned holding;
    bool consumes;
};

/* The first member of the struct that a test stores in `judge` of the cluster. */
struct schedule {
    struct stream stream;
    bool suspects;                                      /* most detectors keep their connections */
    uint64_t sequence;                                  /* the last sequence number */
    bool acked[CLUSTER_SEQUENCES];                      /* by sequence: acknowledged by a consumer */
    struct schedule_client client[CLUSTER_NODES][2];    /* slot 0 publishes, slot 1 consumes */
    uint64_t sent_as[CLUSTER_NODES][CLUSTER_SEQUENCES]; /* publish number -> sequence */
};

static inline struct schedule *schedule_of(struct cluster *cluster)
{
    return cluster->judge;
}

static inline uint64_t schedule_below(struct cluster *cluster, uint64_t n)
{
    return draw_below(stream_next(&schedule_of(cluster)->stream), n);
}

/* Handles frames to a client: deliveries, or the end of the connection. A cancelled consumer answers its messages, and
 * then subscribes again. */
static inline void schedule_delivered(struct cluster *cluster, uint16_t node, uint16_t slot, const struct frame *frame)
{
    struct schedule_client *client = &schedule_of(cluster)->client[node][slot];
    if (frame->kind == FRAME_CANCEL) {
        client->consumes = false;
        return;
    }
    unsigned at = client->holding++;
    assert_true(at < SCHEDULE_HELD);
    client->tag[at] = frame->tag;
    client->message[at] = frame->message.sequence;
}

static inline void schedule_closed(struct cluster *cluster, uint16_t node, uint16_t slot)
{
    schedule_of(cluster)->client[node][slot] = (struct schedule_client){0};
}

static inline void client_publishes(struct cluster *cluster, uint16_t node)
{
    struct schedule *schedule = schedule_of(cluster);
    if (schedule->sequence + 1 == CLUSTER_SEQUENCES)
        return;
    uint64_t tag = ++schedule->client[node][0].published;
    struct message message = host_message(0, ++schedule->sequence);
    schedule->sent_as[node][tag] = schedule->sequence;
    cluster_say(cluster, node, 0, (struct frame){.kind = FRAME_PUBLISH, .tag = tag, .message = message});
}

static inline void client_subscribes(struct cluster *cluster, uint16_t node)
{
    schedule_of(cluster)->client[node][1].consumes = true;
    cluster_consume(cluster, node, 1, SCHEDULE_HELD);
}

/* With a delivery limit, the consumer rejects every second message. */
static inline void client_acknowledges(struct cluster *cluster, uint16_t node)
{
    struct schedule_client *client = &schedule_of(cluster)->client[node][1];
    unsigned at = (unsigned)schedule_below(cluster, client->holding), last = --client->holding;
    bool rejects = cluster->config.queue[0].delivery_limit > 0 && schedule_below(cluster, 2) == 0;
    uint64_t tag = client->tag[at];
    schedule_of(cluster)->acked[client->message[at]] |= !rejects;
    client->tag[at] = client->tag[last];
    client->message[at] = client->message[last];
    uint8_t flags = rejects ? FRAME_NEGATIVE | FRAME_REQUEUE : 0;
    cluster_say(cluster, node, 1, (struct frame){.kind = FRAME_ACK, .tag = tag, .flags = flags});
}

static inline void client_acts(struct cluster *cluster, uint16_t node)
{
    uint16_t slot = (uint16_t)schedule_below(cluster, 2);
    struct schedule_client *client = &schedule_of(cluster)->client[node][slot];
    if (!cluster->node[node].client_open[slot]) {
        cluster_open(cluster, node, slot);
    } else if (slot == 0) {
        client_publishes(cluster, node);
    } else if (!client->consumes && client->holding == 0) {
        client_subscribes(cluster, node);
    } else if (client->holding > 0) {
        client_acknowledges(cluster, node);
    }
}

static inline bool deliver_any(struct cluster *cluster, uint16_t self)
{
    uint16_t nodes = cluster->config.nodes;
    uint16_t from = (uint16_t)schedule_below(cluster, nodes);
    for (uint16_t i = 0; i < nodes; i++) {
        uint16_t peer = (uint16_t)((from + i) % nodes);
        for (unsigned turn = 0; turn < 2 && peer != self; turn++)
            if (cluster_can_deliver(cluster, self, peer, turn)) {
                cluster_deliver(cluster, self, peer, turn);
                return true;
            }
    }
    return false;
}

static inline void node_goes_down(struct cluster *cluster, uint16_t self)
{
    if (fsync_before_confirm(cluster->config.queue[0].fsync) && schedule_below(cluster, 2))
        cluster_crash_power(cluster, self, schedule_below(cluster, 4));
    else
        cluster_crash(cluster, self);
}

static inline void detector_acts(struct cluster *cluster, uint16_t self, uint16_t peer)
{
    if (schedule_of(cluster)->suspects && schedule_below(cluster, 4) != 0)
        cluster_suspect(cluster, self, peer, true);
    else
        cluster_give_up(cluster, self, peer);
}

/* Ends the isolation of all nodes, and their suspicions. */
static inline void something_heals(struct cluster *cluster)
{
    memset(cluster->apart, 0, sizeof cluster->apart);
    for (uint16_t self = 0; self < cluster->config.nodes; self++)
        for (uint16_t peer = 0; peer < cluster->config.nodes; peer++)
            if (peer != self)
                cluster_suspect(cluster, self, peer, false);
}

/* Isolates `self`: it cannot receive, or cannot send, or neither. */
static inline void node_is_cut_off(struct cluster *cluster, uint16_t self)
{
    uint64_t how = schedule_below(cluster, 4);
    for (uint16_t peer = 0; peer < cluster->config.nodes; peer++) {
        cluster->apart[self][peer] = how != 1;
        cluster->apart[peer][self] = how != 0;
    }
}

/* The election timers of all possible candidates fire at the same time. */
static inline void patience_ends(struct cluster *cluster)
{
    for (uint16_t self = 0; self < cluster->config.nodes; self++)
        cluster_ends_wait(cluster, self);
}

static inline void something_breaks(struct cluster *cluster, uint16_t self)
{
    uint16_t nodes = cluster->config.nodes;
    CHECK(nodes > 1);
    if (!cluster->node[self].up)
        return;
    uint16_t other = (uint16_t)((self + 1 + schedule_below(cluster, nodes - 1u)) % nodes);
    switch (schedule_below(cluster, 13)) {
    case 0:
        cluster_break(cluster, self, other);
        return;
    case 1:
    case 2:
        detector_acts(cluster, self, other);
        return;
    case 3:
        cluster->apart[self][other] = !cluster->apart[self][other];
        return;
    case 4:
        node_is_cut_off(cluster, self);
        return;
    case 5:
    case 6:
        something_heals(cluster);
        return;
    case 7:
        node_goes_down(cluster, self);
        return;
    case 8:
    case 9:
        patience_ends(cluster);
        return;
    case 10:
        if (cluster->node[self].serves)
            cluster_hand_over(cluster, self);
        return;
    case 11: /* all other nodes suspect this one */
        for (uint16_t peer = 0; peer < nodes; peer++)
            if (peer != self && cluster->node[peer].up)
                detector_acts(cluster, peer, self);
        return;
    default: /* a crash in the middle of a step */
        cluster->cut = (int)schedule_below(cluster, 8);
        if (cluster->node[self].continues)
            cluster_step(cluster, self, (struct broker_input){.kind = INPUT_CONTINUE});
        else if (!deliver_any(cluster, self))
            client_acts(cluster, self);
        cluster->cut = OUTPUTS_MAX;
        if (cluster->node[self].up)
            node_goes_down(cluster, self);
    }
}

static inline void timer_fires(struct cluster *cluster, uint16_t self)
{
    enum broker_timer timer = (enum broker_timer)schedule_below(cluster, BROKER_TIMERS);
    cluster->now_ns += 1000;
    if (cluster_armed(cluster, self, timer))
        cluster_fire(cluster, self, timer);
}

/* Clients of primaries act more often than others. */
static inline void some_client_acts(struct cluster *cluster, uint16_t self)
{
    for (uint16_t node = 0; node < cluster->config.nodes && schedule_below(cluster, 4) != 0; node++)
        if (cluster->node[node].up && cluster_view(cluster, node).role == ROLE_PRIMARY)
            self = node;
    client_acts(cluster, self);
}

static inline void deliver_somewhere(struct cluster *cluster, uint16_t self)
{
    for (uint16_t i = 0; i < cluster->config.nodes; i++)
        if (deliver_any(cluster, (uint16_t)((self + i) % cluster->config.nodes)))
            return;
}

static inline void node_goes_on(struct cluster *cluster, uint16_t self)
{
    struct cluster_node *node = &cluster->node[self];
    uint64_t what = schedule_below(cluster, 16);
    if (what < 3)
        some_client_acts(cluster, self);
    else if (what == 3)
        timer_fires(cluster, self);
    else if (what < 7 && node->fsync != 0)
        cluster_synced(cluster, self);
    else if (what < 10 && node->continues)
        cluster_step(cluster, self, (struct broker_input){.kind = INPUT_CONTINUE});
    else
        deliver_somewhere(cluster, self);
}

static inline void cluster_happens(struct cluster *cluster, unsigned trouble)
{
    uint16_t self = (uint16_t)schedule_below(cluster, cluster->config.nodes);
    if (!cluster->node[self].up) {
        if (schedule_below(cluster, 16) == 0)
            cluster_boot(cluster, self, false);
    } else if (schedule_below(cluster, 1000) < trouble) {
        something_breaks(cluster, self);
    } else {
        node_goes_on(cluster, self);
    }
}

static inline struct broker_config schedule_config(uint64_t seed)
{
    static const enum fsync_policy policies[] = {FSYNC_EACH, FSYNC_GROUP, FSYNC_BACKGROUND, FSYNC_NEVER};
    static const enum confirm_after confirms[] = {CONFIRM_AFTER_ALL, CONFIRM_AFTER_ALL, CONFIRM_AFTER_ONE,
                                                  CONFIRM_AFTER_ALL, CONFIRM_AFTER_PRIMARY};
    static const uint16_t sizes[][2] = {{3, 3}, {5, 3}, {5, 5}, {3, 2}, {3, 3}};
    const uint16_t *size = sizes[seed % 5];
    enum confirm_after confirm_after = seed % 4 == 1 ? CONFIRM_AFTER_MAJORITY : confirms[seed / 5 % 5];
    struct broker_config config = cluster_config(size[0], size[1], confirm_after);
    config.queue[0].fsync = (uint8_t)policies[seed / 25 % 4];
    config.queue[0].min_in_sync = seed % 13 < 4 ? 2 : 1;
    config.queue[0].dispatch = (uint8_t)(seed / 2 % DISPATCH_POLICIES);
    config.queue[0].ship_every_ns = seed / 100 % 4 == 1 ? 3000 : 0;
    config.queue[0].ship_delay_ns = seed / 100 % 4 == 2 ? 5000 : 0;
    config.queue[0].suspicion_min_ns = config.queue[0].suspicion_max_ns = seed / 3 % 3 == 1 ? 5000 : 0;
    config.partition_handling = seed % 11 == 3 ? PARTITION_IGNORE : PARTITION_PAUSE_MINORITY;
    config.forwards = config.queue[0].forwards = seed % 17 % 2 == 0;
    config.keeps_clients = seed % 29 % 2 == 0;
    config.queue[0].delivers_committed = seed % 31 < 6;
    config.queue[0].delivery_limit = seed % 9 == 4 ? 2 : 0;
    config.queue[0].hasty = confirm_after == CONFIRM_AFTER_MAJORITY && seed / 4 % 3 == 1;
    config.operations_max = seed % 7 == 0 ? 3 : seed % 7 == 1 ? 16 : 200;
    if (seed % 19 >= 14)
        config.sizes = (struct core_sizes){.step_work = 2 + (uint32_t)(seed / 19 % 3), .log_slack_bytes = 128};
    return config;
}

/* A cluster that boots. `judge` is a zeroed struct of the test. */
static inline struct cluster *schedule_new(struct broker_config config, uint64_t seed, void *judge,
                                           struct cluster_watch watch)
{
    struct cluster *cluster = cluster_bare(config);
    cluster->judge = judge;
    cluster->window = seed % 3 == 0 ? 4 : 0;
    cluster->watch = watch;
    schedule_of(cluster)->suspects = seed % 23 < 10;
    stream_seed(&schedule_of(cluster)->stream, seed, DRAW_PICK, 0);
    for (uint16_t self = 0; self < config.nodes; self++)
        cluster_boot(cluster, self, true);
    return cluster;
}

static inline void schedule_run(struct cluster *cluster, uint64_t seed, unsigned steps)
{
    for (unsigned i = 0; i < steps; i++) {
        cluster_happens(cluster, 4 + (unsigned)(seed % 4) * 12);
        for (uint16_t self = 0; self < cluster->config.nodes; self++)
            cluster->node[self].frame_count = 0;
    }
}

#endif
