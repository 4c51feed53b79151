/* Simulates when NATS JetStream redelivers an unacknowledged message, and how it limits pending deliveries. It follows
 * trackPending, getNextMsg and checkPending in consumer.go, 2.9.10 and 2.15.3.
 *
 * `lost-prefetch: pending`: a delivery belongs to no connection. It is pending from the moment when it is sent until
 * its acknowledgement arrives or its consumer timeout (ack_wait) is over, whether or not it has reached a consumer. It
 * is not repeated meanwhile, and counts against the sum of all prefetches (max_ack_pending).
 *
 * The broker's core instead delivers the messages of a lost connection again at once. So such a consumer `withholds`
 * each delivery, unseen and unacknowledged, until the simulator releases it with TIMER_RELEASE:
 *
 *   a pending message                    when its time is over
 *   any other message                    when fewer than the limit are pending, and the leader of consumer_election.c
 *                                        can send it
 *   a repetition of a settled message    never. The core's own timeout has begun earlier, and has sent it again
 *
 * With `consumer-type: push`, the core lets each consumer have the whole sum, so it sends more than the limit. The
 * surplus is released in the order in which the core has sent it, as if the server had only then chosen the worker.
 * silent_workers.c can then still divert it. */
#include "models/base/block_size_cap.h"
#include "models/base/omap.h"
#include "models/contract/observed_clients.h"
#include "sim/run/brokers/nats.h"
#include "sim/scenario/consumer_type.h"
#include "sim/world/shape/client_setup.h"

#define LEADER_POLL_NS (10 * NS_PER_MS)
#define DISPATCH_UNITS 3 /* with its leaf and branch in the map */

enum dispatch_state {
    DISPATCH_TRAVELS, /* the core has sent the message, and no consumer has seen it yet */
    DISPATCH_PENDING,
    DISPATCH_UNWRITTEN, /* its acknowledgement is in an ack buffer, so a crash makes it pending again */
    DISPATCH_SURPLUS,   /* push: the core has sent it beyond the limit */
    DISPATCH_SETTLED,   /* kept only if it was `delayed` */
};

struct dispatch {
    int64_t sent_ns;
    uint32_t state;   /* enum dispatch_state */
    uint32_t delayed; /* a consumer got it later than the core has sent it */
};
static_assert(sizeof(struct dispatch) == UNIT_BYTES, "one unit");

/* Of a queue, or of one replica of an active queue. */
struct dispatches {
    struct omap by_message;
    int64_t wait_ns;    /* 0: messages are never pending */
    int64_t expiry_ns;  /* no dispatch is over before this time */
    int64_t written_ns; /* the last write of its ack buffer */
    uint64_t limit, pending;
    uint32_t held_back; /* consumers that are held back. Later messages must not overtake theirs */
    bool pushes;
};

struct ack_waits {
    struct arena arena;
    bool *held_back;        /* by actor, after the arena: a new delivery to this consumer waits */
    struct dispatches of[]; /* by queue and node */
};

/* ---- life ---- */

static struct dispatches *dispatches_of(const struct simulator *sim, uint32_t queue, uint32_t node)
{
    bool active = sim->scenario->queues[queue].replication == REPLICATION_ACTIVE;
    return &sim->ack_wait->of[(uint64_t)queue * sim->shape->node_count + (active ? node : 0)];
}

static bool withholds(const struct world_shape *shape, uint32_t actor)
{
    return !shape_is_node(shape, actor) && shape->client[actor - shape->node_count].withholds;
}

/* NULL: the actor is no consumer that withholds. */
static const struct client_config *withholder(const struct simulator *sim, uint32_t actor)
{
    return withholds(sim->shape, actor) ? &sim->shape->client[actor - sim->shape->node_count] : NULL;
}

static void consumer_add(const struct simulator *sim, const struct client_config *config)
{
    bool active = config->replicas != 0;
    for (uint32_t node = 0; node < (active ? sim->shape->node_count : 1); node++) {
        struct dispatches *all = dispatches_of(sim, config->queue, node);
        all->wait_ns = consumers_pending_ns(sim->scenario, config->queue);
        all->limit = queue_prefetch_sum(sim->scenario, config->queue);
        all->pushes = all->wait_ns > 0 && sim->scenario->queues[config->queue].consumer_type == CONSUMER_PUSH;
    }
}

static uint64_t fixed_bytes(const struct world_shape *shape)
{
    return sizeof(struct ack_waits) + queues_room(shape) * shape->node_count * sizeof(struct dispatches);
}

static uint64_t arena_bytes_max(const struct world_shape *shape)
{
    return fixed_bytes(shape) + 2 * shape->actors[0].messages_max * DISPATCH_UNITS * UNIT_BYTES;
}

static uint64_t held_back_offset(const struct world_shape *shape)
{
    return block_capped(arena_bytes_max(shape));
}

static uint64_t ack_wait_bytes(const struct world_shape *shape)
{
    return any_client(shape, withholds) ? held_back_offset(shape) + shape->actor_count * sizeof(bool) : 0;
}

static void ack_wait_begin(struct simulator *sim)
{
    arena_init(&sim->ack_wait->arena, fixed_bytes(sim->shape), arena_bytes_max(sim->shape));
    sim->ack_wait->held_back = (bool *)((char *)sim->ack_wait + held_back_offset(sim->shape));
    for (uint32_t actor = 0; actor < sim->shape->actor_count; actor++)
        if (withholds(sim->shape, actor))
            consumer_add(sim, withholder(sim, actor));
}

static void ack_wait_pass(struct simulator *sim, struct state_pass *pass)
{
    pass_arena(pass, &sim->ack_wait->arena);
    pass_bytes(pass, (char *)sim->ack_wait + held_back_offset(sim->shape), sim->shape->actor_count * sizeof(bool));
}

/* ---- dispatches ---- */

static struct dispatch *dispatch_find(const struct simulator *sim, const struct dispatches *all, uint64_t key)
{
    uint32_t at = omap_get(&sim->ack_wait->arena, &all->by_message, key);
    return at == 0 ? NULL : arena_at(&sim->ack_wait->arena, at);
}

static void dispatch_set(struct dispatches *all, struct dispatch *dispatch, enum dispatch_state state)
{
    all->pending += state <= DISPATCH_PENDING;
    all->pending -= dispatch->state <= DISPATCH_PENDING;
    dispatch->state = state;
}

static void dispatch_forget(const struct simulator *sim, struct dispatches *all, uint64_t key)
{
    dispatch_set(all, dispatch_find(sim, all, key), DISPATCH_SETTLED);
    arena_give(&sim->ack_wait->arena, omap_remove(&sim->ack_wait->arena, &all->by_message, key), 1);
}

/* The arena has room for twice the messages of a node. A further one is never pending. */
static void dispatch_begin(const struct simulator *sim, struct dispatches *all, uint64_t key, enum dispatch_state state)
{
    struct arena *arena = &sim->ack_wait->arena;
    if (dispatch_find(sim, all, key) != NULL)
        dispatch_forget(sim, all, key);
    uint32_t at = all->wait_ns == 0 ? 0 : arena_take(arena, 1);
    if (at != 0 && !omap_put(arena, &all->by_message, key, at))
        arena_give(arena, at, 1);
    else if (at != 0)
        *(struct dispatch *)arena_at(arena, at) =
            (struct dispatch){.sent_ns = sim->now_ns, .state = state, .delayed = state == DISPATCH_PENDING};
    all->pending += state <= DISPATCH_PENDING && dispatch_find(sim, all, key) != NULL;
}

static void dispatches_expire(const struct simulator *sim, struct dispatches *all)
{
    if (sim->now_ns < all->expiry_ns)
        return;
    int64_t oldest_ns = sim->now_ns;
    uint32_t at;
    for (uint64_t key = 0; omap_ceiling(&sim->ack_wait->arena, &all->by_message, key, &key, &at) && ++key != 0;) {
        int64_t sent_ns = ((const struct dispatch *)arena_at(&sim->ack_wait->arena, at))->sent_ns;
        if (ns_later(sent_ns, all->wait_ns) <= sim->now_ns)
            dispatch_forget(sim, all, key - 1);
        else if (sent_ns < oldest_ns)
            oldest_ns = sent_ns;
    }
    all->expiry_ns = all->wait_ns == 0 ? NS_NEVER : ns_later(oldest_ns, all->wait_ns);
}

/* A follower only passes on what its leader has sent. */
static void delivery_sent(struct simulator *sim, uint32_t node, const struct frame *delivery)
{
    if (delivery->queue >= sim->scenario->queue_count)
        return;
    struct dispatches *all = dispatches_of(sim, delivery->queue, node);
    uint8_t role = all->wait_ns == 0 ? ROLE_NONE : world_queue(sim->world, node, delivery->queue).role;
    if (role != ROLE_PRIMARY && role != ROLE_ALONE)
        return;
    dispatches_expire(sim, all);
    uint64_t key = dispatch_key(&delivery->message);
    struct dispatch *earlier = dispatch_find(sim, all, key);
    if (earlier != NULL && earlier->state <= DISPATCH_PENDING) {
        if (delivery->flags & FRAME_REDELIVERED)
            earlier->state = DISPATCH_PENDING;
        return;
    }
    if (earlier != NULL && earlier->state == DISPATCH_SURPLUS)
        return;
    if (earlier != NULL)
        dispatch_forget(sim, all, key);
    if (all->held_back == 0 && all->pending < all->limit && consumer_election_serves(sim, delivery->queue, NODES_MAX))
        dispatch_begin(sim, all, key, DISPATCH_TRAVELS);
    else if (all->pushes)
        dispatch_begin(sim, all, key, DISPATCH_SURPLUS);
}

/* ---- releases ---- */

static void held_back_set(struct simulator *sim, uint32_t actor, bool held_back)
{
    const struct client_config *config = withholder(sim, actor);
    for (uint32_t node = 0; node < (config->replicas != 0 ? sim->shape->node_count : 1); node++)
        dispatches_of(sim, config->queue, node)->held_back += (uint32_t)(held_back - sim->ack_wait->held_back[actor]);
    sim->ack_wait->held_back[actor] = held_back;
}

struct decision {
    int64_t until_ns; /* now: the message is released */
    bool held_back, discards;
};

/* When the core has sent a message that waits for a free place. 0: its dispatch has expired, so it goes first.
 * NS_NEVER: it waits for something else. */
static int64_t surplus_since_ns(const struct simulator *sim, const struct dispatches *all,
                                const struct message *message)
{
    const struct dispatch *dispatch = dispatch_find(sim, all, dispatch_key(message));
    return dispatch == NULL ? 0 : dispatch->state == DISPATCH_SURPLUS ? dispatch->sent_ns : NS_NEVER;
}

/* Whether another consumer could take the free place with an older message. */
static bool surplus_overtakes(struct simulator *sim, uint32_t own, const struct dispatches *all,
                              const struct message *message)
{
    uint16_t queue = withholder(sim, own)->queue;
    int64_t own_ns = surplus_since_ns(sim, all, message);
    for (uint32_t actor = sim->shape->node_count; own_ns != NS_NEVER && actor < sim->shape->actor_count; actor++) {
        if (actor == own || !sim->ack_wait->held_back[actor] || withholder(sim, actor)->queue != queue ||
            sim->host_slots[actor].pauses > 0)
            continue;
        struct withheld other = {0};
        int64_t other_ns = NS_NEVER;
        while (other_ns == NS_NEVER && consumer_next_withheld(world_client(sim->world, actor), &other))
            if (dispatches_of(sim, queue, other.node) == all && !delivery_is_diverted(sim, actor, &other))
                other_ns = surplus_since_ns(sim, all, &other.message);
        if ((other_ns < own_ns || (other_ns == own_ns && other.message.sequence < message->sequence)) &&
            consumer_election_serves(sim, queue, other.node))
            return true;
    }
    return false;
}

/* A message without the flag is a further copy from its producer, which NATS sends like any other. */
static struct decision dispatch_decide(struct simulator *sim, uint32_t actor, const struct withheld *withheld)
{
    uint16_t queue = withholder(sim, actor)->queue;
    struct dispatches *all = dispatches_of(sim, queue, withheld->node);
    dispatches_expire(sim, all);
    uint64_t key = dispatch_key(&withheld->message);
    struct dispatch *dispatch = dispatch_find(sim, all, key);
    if (dispatch != NULL && dispatch->state == DISPATCH_TRAVELS) {
        dispatch->state = DISPATCH_PENDING;
        return (struct decision){.until_ns = sim->now_ns};
    }
    if (dispatch != NULL && withheld->redelivered && dispatch->state == DISPATCH_PENDING) {
        dispatch->delayed = 1;
        return (struct decision){.until_ns = ns_later(dispatch->sent_ns, all->wait_ns)};
    }
    if (dispatch != NULL && withheld->redelivered && dispatch->delayed)
        return (struct decision){.until_ns = sim->now_ns, .discards = true};
    if (all->pending >= all->limit)
        return (struct decision){.until_ns = all->expiry_ns, .held_back = true};
    if (!consumer_election_serves(sim, queue, withheld->node) ||
        (all->pushes && surplus_overtakes(sim, actor, all, &withheld->message)))
        return (struct decision){.until_ns = ns_later(sim->now_ns, LEADER_POLL_NS), .held_back = true};
    dispatch_begin(sim, all, key, DISPATCH_PENDING);
    return (struct decision){.until_ns = sim->now_ns};
}

static struct decision withheld_decide(struct simulator *sim, uint32_t actor, const struct withheld *withheld)
{
    if (!delivery_is_diverted(sim, actor, withheld)) {
        struct decision decision = dispatch_decide(sim, actor, withheld);
        if (decision.until_ns <= sim->now_ns && !decision.discards)
            delivery_may_divert(sim, actor, withheld);
        if (!delivery_is_diverted(sim, actor, withheld))
            return decision;
    }
    enum diversion_fate fate = diversion_follow(sim, actor, withheld);
    if (fate == DIVERSION_WAITS)
        return (struct decision){.until_ns = ns_later(sim->now_ns, LEADER_POLL_NS)};
    return (struct decision){.until_ns = sim->now_ns, .discards = fate == DIVERSION_LOST};
}

/* Sets the value of a TIMER_RELEASE, or makes it due again. On a single link, nothing overtakes a message that is held
 * back. A consumer stays held back until its last message is released. */
static bool ack_wait_permits(struct simulator *sim, const struct due *due, struct action *timer)
{
    if (timer->kind != ACTION_TIMER || timer->argument != TIMER_RELEASE || !withholds(sim->shape, due->actor))
        return true;
    const struct client_config *config = withholder(sim, timer->actor);
    const struct client *client = world_client(sim->world, timer->actor);
    struct withheld withheld = {0};
    int64_t until_ns = NS_NEVER;
    uint64_t position = 0;
    bool held_back = false;
    for (; (!held_back || config->replicas != 0) && consumer_next_withheld(client, &withheld); position++) {
        struct decision decision = withheld_decide(sim, timer->actor, &withheld);
        if (decision.until_ns <= sim->now_ns) {
            timer->value = 2 * position + (decision.discards ? RELEASE_DISCARDS : 0);
            if (!held_back && !consumer_next_withheld(client, &withheld))
                held_back_set(sim, timer->actor, false);
            return true;
        }
        held_back |= decision.held_back;
        until_ns = decision.until_ns < until_ns ? decision.until_ns : until_ns;
    }
    held_back_set(sim, timer->actor, held_back);
    if (position > 0 && until_ns != NS_NEVER)
        pending_timer_again(sim, timer->actor, TIMER_RELEASE, until_ns - sim->now_ns);
    return position == 0;
}

/* ---- acknowledgements and crashes ---- */

static void consumers_wake(struct simulator *sim, uint16_t queue)
{
    for (uint32_t actor = sim->shape->node_count; actor < sim->shape->actor_count; actor++) {
        struct action timer = {.kind = ACTION_TIMER, .actor = (uint16_t)actor, .argument = TIMER_RELEASE};
        if (withholder(sim, actor) != NULL && withholder(sim, actor)->queue == queue &&
            world_is_enabled(sim->world, &timer))
            pending_timer_again(sim, actor, TIMER_RELEASE, 0);
    }
}

/* The message is no longer pending. */
static void dispatch_end(struct simulator *sim, const struct observation *seen, uint32_t node, bool requeued)
{
    struct dispatches *all = dispatches_of(sim, seen->queue, node);
    uint64_t key = dispatch_key(&seen->message);
    struct dispatch *dispatch = dispatch_find(sim, all, key);
    if (seen->kind == OBSERVE_FLUSHED)
        all->written_ns = sim->now_ns;
    if (dispatch == NULL || (seen->kind == OBSERVE_FLUSHED && dispatch->state != DISPATCH_UNWRITTEN))
        return;
    bool wakes = dispatch->state <= DISPATCH_PENDING && (all->held_back > 0 || dispatch->delayed);
    if (seen->kind == OBSERVE_SETTLED && sim->shape->queue[seen->queue].ack_buffer.size != 0)
        dispatch_set(all, dispatch, DISPATCH_UNWRITTEN);
    else if (dispatch->delayed && !requeued)
        dispatch_set(all, dispatch, DISPATCH_SETTLED);
    else
        dispatch_forget(sim, all, key);
    if (wakes)
        consumers_wake(sim, seen->queue);
}

/* The node reads the state of its last write. With an interval, that also has the deliveries up to then. */
static void dispatches_recover(const struct simulator *sim, struct dispatches *all, int64_t interval_ns)
{
    int64_t written_ns = sim->now_ns - interval_ns > all->written_ns ? sim->now_ns - interval_ns : all->written_ns;
    uint32_t at;
    for (uint64_t key = 0; omap_ceiling(&sim->ack_wait->arena, &all->by_message, key, &key, &at) && ++key != 0;) {
        struct dispatch *dispatch = arena_at(&sim->ack_wait->arena, at);
        if (dispatch->sent_ns > written_ns)
            dispatch_forget(sim, all, key - 1);
        else if (dispatch->state == DISPATCH_UNWRITTEN)
            dispatch_set(all, dispatch, DISPATCH_PENDING);
    }
}

static bool node_buffers(const struct simulator *sim, uint32_t actor, uint32_t queue)
{
    return sim->shape->queue[queue].ack_buffer.size != 0 && sim->scenario->queues[queue].first == actor;
}

/* A node that stops in good order writes its ack buffers. */
static void ack_wait_stepped(struct simulator *sim, uint32_t actor, const struct action *action,
                             const struct world_effects *effects)
{
    for (const struct pending *it = effects->pending; it < effects->pending + effects->pending_count; it++) {
        if ((it->kind != PENDING_FRAME && it->kind != PENDING_UNDELIVERED) || it->frame->kind != FRAME_DELIVER)
            continue;
        uint32_t sender = shape_actor_at(sim->shape, it->connection, 1U - it->end);
        delivery_sent(sim, sender, it->frame);
        silent_workers_sent(sim, sender, shape_actor_at(sim->shape, it->connection, it->end), it->frame);
    }
    for (uint32_t queue = 0; action->kind == ACTION_HAND_OVER && queue < sim->scenario->queue_count; queue++)
        if (node_buffers(sim, actor, queue))
            dispatches_of(sim, queue, actor)->written_ns = sim->now_ns;
}

static void actor_crashed(struct simulator *sim, uint32_t actor)
{
    if (withholder(sim, actor) != NULL)
        held_back_set(sim, actor, false);
    for (uint32_t queue = 0; queue < sim->scenario->queue_count; queue++)
        if (node_buffers(sim, actor, queue))
            dispatches_recover(sim, dispatches_of(sim, queue, actor), sim->scenario->queues[queue].ack_interval_ns);
}

static void ack_wait_observed(struct simulator *sim, const struct observation *seen)
{
    const uint8_t back = FRAME_NEGATIVE | FRAME_REQUEUE;
    bool leaves = seen->kind == OBSERVE_SETTLED || seen->kind == OBSERVE_FLUSHED || seen->kind == OBSERVE_DROPPED ||
                  seen->kind == OBSERVE_EXHAUSTED || seen->kind == OBSERVE_DIED;
    if (seen->kind == OBSERVE_CRASHED)
        actor_crashed(sim, seen->actor);
    else if (leaves && seen->queue < sim->scenario->queue_count)
        dispatch_end(sim, seen, seen->actor, false);
    else if (seen->kind == OBSERVE_ACKED && (seen->flags & back) == back && withholder(sim, seen->actor) != NULL)
        dispatch_end(sim, seen, connected_node(seen), true);
}

const struct behaviour behaviour_ack_wait = {
    .bytes = ack_wait_bytes,
    .begin = ack_wait_begin,
    .pass = ack_wait_pass,
    .on.observed = ack_wait_observed,
    .on.stepped = ack_wait_stepped,
    .on.permits = ack_wait_permits,
};
