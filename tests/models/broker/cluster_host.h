/* A host for a few broker nodes under test with one replicated queue. It has connections that keep the order of frames,
 * disks with crash images, timers that the test fires, and clients that the test plays.
 *
 * Nothing happens on its own: a test delivers single items, or everything that is pending with cluster_run(). */
#ifndef CRASHQ_TESTS_CLUSTER_HOST_H
#define CRASHQ_TESTS_CLUSTER_HOST_H

#include "broker_host.h"

#define CLUSTER_NODES 5
#define CLUSTER_CLIENTS 4 /* client slots of each node */
#define CLUSTER_SLOTS (CLUSTER_CLIENTS + 2 * CLUSTER_NODES)
#define CLUSTER_MESSAGES 512 /* limit for each node; sequence numbers stay below eight times this number */
#define CLUSTER_SEQUENCES (8 * CLUSTER_MESSAGES)
#define CLUSTER_DISK_BYTES (UINT64_C(1) << 22)
#define INBOX_MAX 4096
#define CLUSTER_FRAMES 2048 /* to clients, not read yet */

enum wire_item_kind { ITEM_FRAME, ITEM_ASK, ITEM_OPENED, ITEM_LOST };

struct wire_item {
    enum wire_item_kind kind;
    unsigned life;
    struct frame frame;
};

struct wire_end {
    bool open, opening, cut, blocked, suspects;
    unsigned life; /* number of the connection; the opener counts, the acceptor receives the number */
    struct wire_item *inbox;
    unsigned count;
};

/* One slot between nodes a < b. End 0 belongs to b, which opens the connection, end 1 to a. */
struct wire {
    struct wire_end end[2];
};

struct cluster_node {
    struct node *node;
    bool up, continues, refused;
    bool serves;    /* it has read its log */
    bool torn;      /* not all outputs of its last step were performed: it crashes next */
    unsigned armed; /* bit per timer */
    int64_t armed_ns[TIMERS_MAX];
    int64_t due_ns[TIMERS_MAX];
    uint8_t *disk;
    uint64_t start, end, synced;
    uint64_t fsync; /* end of the range that the running fsync covers; 0: none is running */
    bool client_open[CLUSTER_CLIENTS];
    unsigned closed[CLUSTER_CLIENTS];
    uint8_t held[CLUSTER_SEQUENCES]; /* by sequence: copies in the queue, as observed */
    struct host_frame *frames;       /* to clients, not read yet */
    unsigned frame_count;
};

struct cluster;
/* Callbacks for tests that check every step. */
struct cluster_watch {
    void (*observed)(struct cluster *cluster, uint16_t node, const struct observation *seen);
    void (*sent)(struct cluster *cluster, uint16_t node, uint16_t slot, const struct frame *frame); /* to a client */
    void (*told)(struct cluster *cluster, uint16_t node, uint16_t peer, const struct frame *frame); /* to a node */
    void (*closed)(struct cluster *cluster, uint16_t node, uint16_t slot);
    void (*before)(struct cluster *cluster, uint16_t node, const struct broker_input *in);
    void (*stepped)(struct cluster *cluster, uint16_t node, const struct broker_input *in, int count);
};

struct cluster {
    struct broker_config config; /* without .node */
    uint64_t block_bytes;
    struct cluster_node node[CLUSTER_NODES];
    struct wire wire[CLUSTER_NODES][CLUSTER_NODES][2]; /* [a][b][turn], a < b */
    bool apart[CLUSTER_NODES][CLUSTER_NODES];          /* no frames pass between the two nodes */
    /* Number of frames in transit at which the sender is blocked; 0: no limit. */
    unsigned window;
    int64_t now_ns;
    int cut; /* number of outputs that the next step performs; OUTPUTS_MAX: all */
    struct tape tape;
    struct broker_output outputs[OUTPUTS_MAX];
    struct cluster_watch watch;
    unsigned shipped[CLUSTER_NODES][FRAME_KINDS]; /* frames sent to this node by other nodes, by kind */
    unsigned sends[CLUSTER_NODES][FRAME_KINDS];   /* frames sent by this node to other nodes, by kind */
    unsigned heard[CLUSTER_NODES][FRAME_KINDS];   /* frames from other nodes that this node has read, by kind */
    void *judge;
    uint64_t steps;
};

/* ---- connections ---- */

static inline uint16_t cluster_peer_slot(uint16_t peer, unsigned turn)
{
    return (uint16_t)(CLUSTER_CLIENTS + 2u * peer + turn);
}

static inline struct wire *cluster_wire(struct cluster *cluster, uint16_t one, uint16_t other, unsigned turn)
{
    assert_true(one != other && turn < 2);
    return one < other ? &cluster->wire[one][other][turn] : &cluster->wire[other][one][turn];
}

static inline struct wire_end *cluster_end(struct cluster *cluster, uint16_t self, uint16_t peer, unsigned turn)
{
    return &cluster_wire(cluster, self, peer, turn)->end[self < peer];
}

static inline void end_push(struct wire_end *end, enum wire_item_kind kind, unsigned life, const struct frame *frame)
{
    assert_true(end->count < INBOX_MAX);
    end->inbox[end->count++] =
        (struct wire_item){.kind = kind, .life = life, .frame = frame != NULL ? *frame : (struct frame){0}};
}

static inline struct wire_item end_pop(struct wire_end *end)
{
    struct wire_item item = end->inbox[0];
    memmove(end->inbox, end->inbox + 1, --end->count * sizeof item);
    return item;
}

/* The other end is notified after it has read all earlier frames. */
static inline void end_gone(struct wire_end *end, struct wire_end *far)
{
    if (end->open || end->opening)
        end_push(far, ITEM_LOST, end->life, NULL);
    end->open = end->opening = end->cut = end->blocked = end->suspects = false;
}

/* ---- outputs ---- */

static inline void cluster_input(struct cluster *cluster, uint16_t node, struct broker_input in, int cut);

static inline void cluster_send(struct cluster *cluster, uint16_t self, uint16_t slot, const struct frame *frame)
{
    struct cluster_node *node = &cluster->node[self];
    if (slot < CLUSTER_CLIENTS) {
        if (!node->client_open[slot])
            return;
        if (cluster->watch.sent != NULL)
            cluster->watch.sent(cluster, self, slot, frame);
        assert_true(node->frame_count < CLUSTER_FRAMES);
        node->frames[node->frame_count++] = (struct host_frame){.slot = slot, .frame = *frame};
        return;
    }
    uint16_t peer = (uint16_t)((slot - CLUSTER_CLIENTS) / 2);
    unsigned turn = slot % 2u;
    struct wire_end *end = cluster_end(cluster, self, peer, turn), *far = cluster_end(cluster, peer, self, turn);
    if (cluster->watch.told != NULL)
        cluster->watch.told(cluster, self, peer, frame);
    cluster->sends[self][frame->kind]++;
    cluster->shipped[peer][frame->kind]++;
    if (end->open && !end->cut)
        end_push(far, ITEM_FRAME, end->life, frame);
}

static inline void cluster_open_wire(struct cluster *cluster, uint16_t self, uint16_t slot)
{
    uint16_t peer = (uint16_t)((slot - CLUSTER_CLIENTS) / 2);
    unsigned turn = slot % 2u;
    struct wire_end *end = cluster_end(cluster, self, peer, turn), *far = cluster_end(cluster, peer, self, turn);
    assert_true(slot >= CLUSTER_CLIENTS && peer < self && !end->open && !end->opening);
    end->opening = true;
    end->life++;
    end_push(far, ITEM_ASK, end->life, NULL);
}

static inline void cluster_close(struct cluster *cluster, uint16_t self, uint16_t slot)
{
    struct cluster_node *node = &cluster->node[self];
    if (slot < CLUSTER_CLIENTS) {
        node->client_open[slot] = false;
        node->closed[slot]++;
        if (cluster->watch.closed != NULL)
            cluster->watch.closed(cluster, self, slot);
        return;
    }
    uint16_t peer = (uint16_t)((slot - CLUSTER_CLIENTS) / 2);
    unsigned turn = slot % 2u;
    end_gone(cluster_end(cluster, self, peer, turn), cluster_end(cluster, peer, self, turn));
}

static inline void cluster_observe(struct cluster *cluster, uint16_t self, const struct observation *seen)
{
    struct cluster_node *node = &cluster->node[self];
    assert_true(seen->message.sequence < CLUSTER_SEQUENCES);
    uint8_t *held = &node->held[seen->message.sequence];
    if (seen->kind == OBSERVE_APPENDED || seen->kind == OBSERVE_RECOVERED)
        ++*held;
    if (seen->kind == OBSERVE_SETTLED || seen->kind == OBSERVE_DROPPED || seen->kind == OBSERVE_DISCARDED ||
        seen->kind == OBSERVE_EXHAUSTED) {
        assert_true(*held > 0);
        --*held;
    }
    if (seen->kind == OBSERVE_APPENDED && seen->position != 0)
        assert_int_equal(seen->position, node->end);
    if (seen->kind == OBSERVE_RECOVERY_DONE) {
        node->refused = seen->value != REFUSE_NOTHING;
        node->serves = !node->refused;
    }
    if (cluster->watch.observed != NULL)
        cluster->watch.observed(cluster, self, seen);
}

static inline bool timer_is_timeout(uint16_t timer)
{
    return timer == BROKER_TIMER_ELECTION || timer == BROKER_TIMER_ATTEMPT || timer == BROKER_TIMER_SUSPICION ||
           (timer >= BROKER_TIMER_FALL_BACK && timer <= BROKER_TIMER_CONSUMER);
}

static inline void cluster_perform(struct cluster *cluster, uint16_t self, const struct broker_output *output)
{
    struct cluster_node *node = &cluster->node[self];
    switch ((enum output_kind)output->kind) {
    case OUTPUT_SEND:
        cluster_send(cluster, self, output->connection, &output->u.frame);
        return;
    case OUTPUT_OPEN:
        cluster_open_wire(cluster, self, output->connection);
        return;
    case OUTPUT_CLOSE:
        cluster_close(cluster, self, output->connection);
        return;
    case OUTPUT_ARM:
        assert_true(output->u.arm.max_ns >= output->u.arm.min_ns);
        assert_true(output->u.arm.min_ns >= 0 || output->timer == BROKER_TIMER_SHIP); /* it may be in the past */
        assert_true(output->timer <= BROKER_TIMER_SESSIONS);
        assert_int_equal(output->flags, timer_is_timeout(output->timer) ? OUTPUT_TIMEOUT : 0);
        node->armed |= 1u << output->timer;
        node->armed_ns[output->timer] = output->u.arm.min_ns;
        node->due_ns[output->timer] = cluster->now_ns + output->u.arm.min_ns;
        return;
    case OUTPUT_CANCEL:
        node->armed &= ~(1u << output->timer);
        return;
    case OUTPUT_APPEND:
        assert_true(node->end + output->u.record.length <= CLUSTER_DISK_BYTES);
        memcpy(node->disk + node->end, &output->u.record, output->u.record.length);
        node->end += output->u.record.length;
        return;
    case OUTPUT_FSYNC:
        assert_true(node->fsync == 0 && node->end > 0);
        node->fsync = node->end;
        return;
    case OUTPUT_TRUNCATE:
        node->end = output->position;
        return;
    case OUTPUT_TRIM:
        assert_in_range(output->position, node->start, node->end);
        node->start = output->position;
        return;
    case OUTPUT_CONTINUE:
        assert_false(node->continues);
        node->continues = true;
        return;
    case OUTPUT_OBSERVE:
        cluster_observe(cluster, self, &output->u.observation);
        return;
    case OUTPUT_NONE:
        break;
    }
    fail();
}

/* ---- inputs ---- */

/* Changes of the flow control are delivered before any other input. */
static inline void cluster_flow(struct cluster *cluster, uint16_t self)
{
    for (uint16_t peer = 0; peer < cluster->config.nodes && cluster->window != 0; peer++)
        for (unsigned turn = 0; turn < 2 && peer != self; turn++) {
            struct wire_end *end = cluster_end(cluster, self, peer, turn);
            struct wire_end *far = cluster_end(cluster, peer, self, turn);
            bool full = far->count > cluster->window;
            if (!end->open || end->blocked == full || (!full && far->count > cluster->window / 2))
                continue;
            end->blocked = full;
            cluster_input(cluster, self,
                          (struct broker_input){.kind = full ? INPUT_BLOCKED : INPUT_WRITABLE,
                                                .connection = cluster_peer_slot(peer, turn)},
                          OUTPUTS_MAX);
        }
}

static inline void cluster_input(struct cluster *cluster, uint16_t self, struct broker_input in, int cut)
{
    struct cluster_node *node = &cluster->node[self];
    struct disk_view disk = {.bytes = node->disk + node->start, .start = node->start, .end = node->end};
    assert_true(node->up);
    if (in.kind == INPUT_CONTINUE) {
        assert_true(node->continues);
        node->continues = false;
    }
    if (in.kind == INPUT_BOOT || in.kind == INPUT_CONTINUE)
        in.disk = &disk;
    in.now_ns = in.wall_ns = cluster->now_ns;
    in.tape = &cluster->tape;
    cluster->tape.used = 0;
    cluster->tape.key = cluster->steps++;
    if (cluster->watch.before != NULL)
        cluster->watch.before(cluster, self, &in);
    int count = broker_step(node->node, &in, cluster->outputs);
    if (cluster->watch.stepped != NULL)
        cluster->watch.stepped(cluster, self, &in, count);
    assert_in_range(count, 0, OUTPUTS_MAX);
    node->torn = cut < count;
    for (int i = 0; i < count && i < cut; i++)
        cluster_perform(cluster, self, &cluster->outputs[i]);
    if (cut == OUTPUTS_MAX)
        cluster_flow(cluster, self);
}

static inline void cluster_step(struct cluster *cluster, uint16_t self, struct broker_input in)
{
    int cut = cluster->cut;
    cluster->cut = OUTPUTS_MAX;
    cluster_input(cluster, self, in, cut);
}

/* ---- faults and deliveries ---- */

static inline void cluster_boot(struct cluster *cluster, uint16_t self, bool first)
{
    struct cluster_node *node = &cluster->node[self];
    struct broker_config config = cluster->config;
    config.node = self;
    assert_false(node->up);
    memset(node->node, 0, cluster->block_bytes);
    memset(node->held, 0, sizeof node->held);
    node->up = true;
    node->continues = node->refused = node->serves = false;
    node->armed = 0;
    node->fsync = 0;
    broker_init(node->node, &config, cluster->block_bytes);
    cluster_step(cluster, self, (struct broker_input){.kind = INPUT_BOOT, .flags = first ? INPUT_FIRST_BOOT : 0});
}

static inline void cluster_crash(struct cluster *cluster, uint16_t self)
{
    struct cluster_node *node = &cluster->node[self];
    node->up = false;
    for (uint16_t slot = 0; slot < CLUSTER_CLIENTS; slot++)
        if (node->client_open[slot])
            cluster_close(cluster, self, slot);
    for (uint16_t peer = 0; peer < cluster->config.nodes; peer++)
        for (unsigned turn = 0; turn < 2 && peer != self; turn++)
            end_gone(cluster_end(cluster, self, peer, turn), cluster_end(cluster, peer, self, turn));
}

/* Power loss: data that was not synced is lost, except for the first `records` records. */
static inline void cluster_crash_power(struct cluster *cluster, uint16_t self, uint64_t records)
{
    struct cluster_node *node = &cluster->node[self];
    uint64_t whole = node->synced > node->start ? node->synced : node->start;
    cluster_crash(cluster, self);
    for (uint32_t length; records > 0 && whole < node->end; records--) {
        memcpy(&length, node->disk + whole, sizeof length);
        whole += length;
    }
    node->end = node->synced = whole;
}

static inline void cluster_wipe(struct cluster *cluster, uint16_t self)
{
    cluster_crash(cluster, self);
    cluster->node[self].start = cluster->node[self].end = cluster->node[self].synced = 0;
}

static inline bool cluster_can_deliver(struct cluster *cluster, uint16_t self, uint16_t peer, unsigned turn)
{
    return cluster_end(cluster, self, peer, turn)->count > 0 && !cluster->apart[self][peer];
}

/* Delivers the oldest item in transit to `self` on this connection. */
static inline void cluster_deliver(struct cluster *cluster, uint16_t self, uint16_t peer, unsigned turn)
{
    struct wire_end *end = cluster_end(cluster, self, peer, turn), *far = cluster_end(cluster, peer, self, turn);
    struct wire_item item = end_pop(end);
    uint16_t slot = cluster_peer_slot(peer, turn);
    struct broker_input in = {.connection = slot, .flags = INPUT_PEER_NODE, .value = peer};
    if (item.kind == ITEM_ASK) {
        if (!cluster->node[self].up) {
            end_push(far, ITEM_LOST, item.life, NULL);
            return;
        }
        assert_false(end->open);
        end->open = true;
        end->life = item.life;
        end_push(far, ITEM_OPENED, item.life, NULL);
        in.kind = INPUT_OPENED;
        cluster_step(cluster, self, in);
        return;
    }
    if (!cluster->node[self].up || (!end->open && !end->opening) || item.life != end->life)
        return;
    if (item.kind == ITEM_OPENED) {
        end->open = true;
        end->opening = false;
        in.kind = INPUT_OPENED;
    } else if (item.kind == ITEM_LOST) {
        end->open = end->opening = end->cut = end->blocked = end->suspects = false;
        in.kind = INPUT_LOST;
        in.flags = 0;
    } else {
        in.kind = INPUT_FRAME;
        in.frame = item.frame;
        cluster->heard[self][item.frame.kind]++;
    }
    cluster_step(cluster, self, in);
    if (cluster->node[peer].up && item.kind == ITEM_FRAME)
        cluster_flow(cluster, peer);
}

static inline void end_reset(struct wire_end *end)
{
    while (end->count > 0 && end->inbox[end->count - 1].kind == ITEM_FRAME)
        end->count--;
    end->cut = true;
    end_push(end, ITEM_LOST, end->life, NULL);
}

/* Resets the connection: both ends are notified, and frames in transit are lost. */
static inline void cluster_break(struct cluster *cluster, uint16_t one, uint16_t other)
{
    for (unsigned turn = 0; turn < 2; turn++) {
        struct wire *wire = cluster_wire(cluster, one, other, turn);
        struct wire_end *opener = &wire->end[0], *acceptor = &wire->end[1];
        bool same = opener->life == acceptor->life;
        if (acceptor->open && !acceptor->cut) {
            end_reset(acceptor);
            if (same && (opener->open || opener->opening))
                end_reset(opener);
        }
    }
}

/* The failure detector of `self` gives up `peer`. */
static inline void cluster_give_up(struct cluster *cluster, uint16_t self, uint16_t peer)
{
    for (unsigned turn = 0; turn < 2; turn++) {
        struct wire_end *end = cluster_end(cluster, self, peer, turn);
        if (!end->open)
            continue;
        end_gone(end, cluster_end(cluster, peer, self, turn));
        cluster_step(cluster, self,
                     (struct broker_input){
                         .kind = INPUT_LOST, .flags = INPUT_SILENT, .connection = cluster_peer_slot(peer, turn)});
    }
}

/* The failure detector of `self` suspects `peer` and keeps the connection, or trusts it again. */
static inline void cluster_suspect(struct cluster *cluster, uint16_t self, uint16_t peer, bool suspects)
{
    for (unsigned turn = 0; turn < 2; turn++) {
        struct wire_end *end = cluster_end(cluster, self, peer, turn);
        if (!end->open || end->suspects == suspects)
            continue;
        end->suspects = suspects;
        cluster_step(cluster, self,
                     (struct broker_input){.kind = suspects ? INPUT_SUSPECTED : INPUT_TRUSTED,
                                           .connection = cluster_peer_slot(peer, turn),
                                           .value = peer});
    }
}

static inline void cluster_synced(struct cluster *cluster, uint16_t self)
{
    struct cluster_node *node = &cluster->node[self];
    uint64_t position = node->fsync;
    assert_true(position > 0);
    node->fsync = 0;
    node->synced = position;
    cluster_step(cluster, self, (struct broker_input){.kind = INPUT_SYNCED, .value = position});
}

static inline bool cluster_armed(const struct cluster *cluster, uint16_t self, unsigned timer)
{
    return (cluster->node[self].armed >> timer & 1) != 0;
}

static inline void cluster_fire(struct cluster *cluster, uint16_t self, unsigned timer)
{
    assert_true(cluster_armed(cluster, self, timer));
    cluster->node[self].armed &= ~(1u << timer);
    cluster_step(cluster, self, (struct broker_input){.kind = INPUT_TIMER, .timer = (uint16_t)timer});
}

/* The waits before an election are over. */
static inline void cluster_ends_wait(struct cluster *cluster, uint16_t self)
{
    static const enum broker_timer timers[] = {BROKER_TIMER_ELECTION, BROKER_TIMER_SUSPICION};
    for (unsigned i = 0; i < 2; i++)
        if (cluster->node[self].up && cluster_armed(cluster, self, timers[i]))
            cluster_fire(cluster, self, timers[i]);
}

static inline void cluster_hand_over(struct cluster *cluster, uint16_t self)
{
    cluster_step(cluster, self, (struct broker_input){.kind = INPUT_HAND_OVER});
}

/* Delivers everything that is pending at a node once: items in transit, its continuation, its fsync. False: nothing was
 * pending. */
static inline bool cluster_run_node(struct cluster *cluster, uint16_t self, bool fsyncs)
{
    struct cluster_node *node = &cluster->node[self];
    bool any = false;
    for (uint16_t peer = 0; peer < cluster->config.nodes; peer++)
        for (unsigned turn = 0; turn < 2 && peer != self; turn++)
            if (cluster_can_deliver(cluster, self, peer, turn)) {
                cluster_deliver(cluster, self, peer, turn);
                any = true;
            }
    if (node->up && node->continues) {
        cluster_step(cluster, self, (struct broker_input){.kind = INPUT_CONTINUE});
        any = true;
    }
    if (node->up && node->fsync != 0 && fsyncs) {
        cluster_synced(cluster, self);
        any = true;
    }
    return any;
}

/* Delivers everything except timers and faults, until nothing is pending. With `fsyncs`, fsyncs complete as well. */
static inline void cluster_run_but(struct cluster *cluster, bool fsyncs)
{
    bool any = true;
    for (unsigned rounds = 0; any; rounds++) {
        assert_true(rounds < 100000);
        any = false;
        for (uint16_t self = 0; self < cluster->config.nodes; self++)
            any |= cluster_run_node(cluster, self, fsyncs);
    }
}

/* Stops when `self` has read this many more frames of the kind. */
static inline void cluster_run_until_heard(struct cluster *cluster, uint16_t self, enum frame_kind kind, unsigned more)
{
    unsigned wanted = cluster->heard[self][kind] + more;
    while (cluster->heard[self][kind] < wanted)
        for (uint16_t node = 0; node < cluster->config.nodes; node++)
            cluster_run_node(cluster, node, true);
}

static inline void cluster_run(struct cluster *cluster)
{
    cluster_run_but(cluster, true);
}

/* Nodes without a connection to a lower-numbered node try to connect again. Attempts without an answer are repeated. */
static inline void cluster_reconnect(struct cluster *cluster)
{
    static const enum broker_timer timers[] = {BROKER_TIMER_ATTEMPT, BROKER_TIMER_CONNECT};
    for (uint16_t self = 0; self < cluster->config.nodes; self++)
        for (unsigned i = 0; i < 2; i++)
            if (cluster->node[self].up && cluster_armed(cluster, self, timers[i]))
                cluster_fire(cluster, self, timers[i]);
    cluster_run(cluster);
}

/* ---- starting a cluster ---- */

static inline struct broker_config cluster_config(uint16_t nodes, uint16_t replicas, enum confirm_after confirm_after)
{
    struct broker_config config = {
        .nodes = nodes,
        .queues = 1,
        .connections = (uint16_t)(CLUSTER_CLIENTS + 2 * nodes),
        .peer_slots = CLUSTER_CLIENTS,
        .operations_max = 64,
        .unconfirmed_max = 1000,
        .queue = host_queues(2),
    };
    config.queue[0] = (struct queue_config){
        .durable = 1,
        .fsync = FSYNC_EACH,
        .fsync_interval_ns = 1000,
        .replication = REPLICATION_PASSIVE,
        .confirm_after = (uint8_t)confirm_after,
        .catch_up = 1,
        .replicas = (uint16_t)((1u << replicas) - 1),
    };
    return config;
}

static inline struct cluster *cluster_bare(struct broker_config config)
{
    struct cluster *cluster = calloc(1, sizeof *cluster);
    cluster->config = config;
    cluster->cut = OUTPUTS_MAX;
    cluster->block_bytes = broker_block_bytes(&config, CLUSTER_MESSAGES);
    tape_draw(&cluster->tape, 7);
    for (uint16_t self = 0; self < config.nodes; self++) {
        cluster->node[self].node = host_reserve(cluster->block_bytes);
        cluster->node[self].disk = host_reserve(CLUSTER_DISK_BYTES);
        cluster->node[self].frames = calloc(CLUSTER_FRAMES, sizeof *cluster->node[self].frames);
        for (uint16_t peer = 0; peer < config.nodes; peer++)
            for (unsigned turn = 0; turn < 2 && peer != self; turn++)
                cluster_end(cluster, self, peer, turn)->inbox = calloc(INBOX_MAX, sizeof(struct wire_item));
    }
    return cluster;
}

/* All nodes have booted for the first time and are connected, and no frames are in transit. */
static inline struct cluster *cluster_new(struct broker_config config)
{
    struct cluster *cluster = cluster_bare(config);
    for (uint16_t self = 0; self < config.nodes; self++)
        cluster_boot(cluster, self, true);
    cluster_run(cluster);
    return cluster;
}

static inline void cluster_free(struct cluster *cluster)
{
    for (uint16_t self = 0; self < cluster->config.nodes; self++) {
        host_release(cluster->node[self].node, cluster->block_bytes);
        host_release(cluster->node[self].disk, CLUSTER_DISK_BYTES);
        free(cluster->node[self].frames);
        for (uint16_t peer = 0; peer < cluster->config.nodes; peer++)
            for (unsigned turn = 0; turn < 2 && peer != self; turn++)
                free(cluster_end(cluster, self, peer, turn)->inbox);
    }
    free(cluster);
}

/* ---- clients ---- */

static inline void cluster_open(struct cluster *cluster, uint16_t self, uint16_t slot)
{
    cluster->node[self].client_open[slot] = true;
    cluster_step(cluster, self, (struct broker_input){.kind = INPUT_OPENED, .connection = slot});
}

static inline void cluster_say(struct cluster *cluster, uint16_t self, uint16_t slot, struct frame frame)
{
    cluster_step(cluster, self, (struct broker_input){.kind = INPUT_FRAME, .connection = slot, .frame = frame});
}

/* The publish number equals the sequence number of the message. */
static inline void cluster_publish(struct cluster *cluster, uint16_t self, uint16_t slot, uint64_t sequence)
{
    cluster_say(cluster, self, slot,
                (struct frame){.kind = FRAME_PUBLISH, .tag = sequence, .message = host_message(0, sequence)});
}

static inline void cluster_consume(struct cluster *cluster, uint16_t self, uint16_t slot, uint32_t prefetch)
{
    cluster_say(cluster, self, slot, (struct frame){.kind = FRAME_CONSUME, .count = prefetch});
}

/* Removes and returns the oldest frame to a client; FRAME_NONE: there is none. */
static inline struct frame cluster_take(struct cluster *cluster, uint16_t self, uint16_t slot)
{
    struct cluster_node *node = &cluster->node[self];
    for (unsigned i = 0; i < node->frame_count; i++) {
        if (node->frames[i].slot != slot)
            continue;
        struct frame frame = node->frames[i].frame;
        memmove(node->frames + i, node->frames + i + 1, (--node->frame_count - i) * sizeof node->frames[0]);
        return frame;
    }
    return (struct frame){0};
}

static inline void cluster_expect_confirm(struct cluster *cluster, uint16_t self, uint16_t slot, uint64_t tag)
{
    struct frame frame = cluster_take(cluster, self, slot);
    assert_int_equal(frame.kind, FRAME_CONFIRM);
    assert_int_equal(frame.tag, tag);
}

static inline void cluster_expect_nothing(struct cluster *cluster, uint16_t self, uint16_t slot)
{
    assert_int_equal(cluster_take(cluster, self, slot).kind, FRAME_NONE);
}

static inline struct queue_view cluster_view(const struct cluster *cluster, uint16_t self)
{
    return broker_queue_view(cluster->node[self].node, 0);
}

static inline void cluster_expect_role(const struct cluster *cluster, uint16_t self, enum broker_role role,
                                       uint64_t epoch)
{
    struct queue_view view = cluster_view(cluster, self);
    assert_int_equal(view.role, role);
    assert_int_equal(view.epoch, epoch);
}

/* Messages 1 to `count` are published to node 0 and confirmed. */
static inline struct cluster *cluster_with_messages(struct broker_config config, uint64_t count)
{
    struct cluster *cluster = cluster_new(config);
    cluster_open(cluster, 0, 0);
    for (uint64_t i = 1; i <= count; i++)
        cluster_publish(cluster, 0, 0, i);
    cluster_run(cluster);
    return cluster;
}

#endif
