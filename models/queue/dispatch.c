/* Chooses the consumer that gets the next message of a simulated queue, by the queue's dispatch policy.
 *
 * A consumer is a taker while it is not paused and holds fewer unacknowledged messages than its prefetch (AMQP 0-9-1
 * basic.qos, 1.8.3.1). dispatch_refresh() decides this after every event that can change it.
 *
 * queue->takers maps the rank and the number of each taker to the taker, so a choice costs the logarithm of their
 * number. The number is that of the connection and of the consumer on it, so equal sets of takers are equal maps. The
 * rank depends on the policy:
 *
 * - round-robin, random, two-choices: always 0.
 * - least-loaded: its number of unacknowledged messages.
 * - weighted: a time that advances by 1 / weight with each message; the earliest taker is next (C. A. Waldspurger,
 *   "Stride Scheduling", 1995). Consumers start at different fractions of their interval, so those with equal weights
 *   do not alternate in bursts. A consumer that was no taker for a while continues at the present time of the queue.
 * - consistent-hash: a fixed point on a ring. A producer has PROBES points, and the taker with the shortest distance
 *   behind one of them is next (B. Appleton, M. O'Reilly, "Multi-probe consistent hashing", 2015). So a consumer that
 *   comes or goes moves only the producers that it serves itself. A consumer that cannot take a message counts as gone.
 *
 * Points on the ring and starts of intervals are multiples of the golden ratio, which are spread evenly for any
 * number of them. */
#include "models/base/choice.h"
#include "models/base/digest.h"
#include "models/queue/internal.h"

#define RANK_SHIFT 36 /* the lower bits of a key are the number of the taker */
#define NUMBER_MASK ((UINT64_C(1) << RANK_SHIFT) - 1)
#define PROBES 8
/* The interval of weight 1. Weights up to 16 divide it, so their turns repeat exactly. */
#define WEIGHT_INTERVAL (UINT64_C(720720) * 64)

/* ---- takers ---- */

/* Slot, number and node. The node and the number share their two highest bits. These are equal in all consumers
 * of a connection but the one of basic.get. */
static uint64_t taker_number(const struct consumer *consumer)
{
    uint64_t node = consumer_node(consumer->name);
    return ((consumer->name >> 16 ^ node / 16 << 14) << 4 & NUMBER_MASK) | node % 16;
}

/* Ranks of weighted queues can exceed their part of the key. The order is cyclic then, and all takers are within one
 * interval. */
static uint64_t taker_key(uint64_t rank, uint64_t number)
{
    return rank << RANK_SHIFT | number;
}

static bool consumer_can_take(const struct consumer *consumer)
{
    return consumer->pauses == 0 && (consumer->prefetch == 0 || consumer->unacked < consumer->prefetch);
}

static uint64_t consumer_rank(const struct queue *queue, const struct consumer *consumer)
{
    if (queue->dispatch == DISPATCH_LEAST_LOADED)
        return consumer->unacked;
    if (queue->dispatch == DISPATCH_WEIGHTED && consumer->rank < queue->turn)
        return queue->turn;
    return consumer->rank;
}

static void taker_change(struct pool *pool, struct queue *queue, struct consumer_ref ref, uint64_t rank, bool takes)
{
    struct consumer *consumer = consumer_at(pool, ref);
    uint64_t number = taker_number(consumer);
    if (consumer->takes == takes && (!takes || consumer->rank == rank)) {
        consumer->rank = rank;
        return;
    }
    if (consumer->takes)
        omap_remove(&pool->arena, &queue->takers, taker_key(consumer->rank, number));
    if (takes) {
        bool put = omap_put(&pool->arena, &queue->takers, taker_key(rank, number), ref.at);
        CHECK(put);
    }
    consumer->rank = rank;
    consumer->takes = takes;
}

bool dispatch_is_able(const struct consumer *consumer)
{
    return consumer_can_take(consumer);
}

void dispatch_admit(struct pool *pool, struct queue *queue, struct consumer_ref ref, bool selected)
{
    const struct consumer *consumer = consumer_at(pool, ref);
    taker_change(pool, queue, ref, consumer_rank(queue, consumer), selected && consumer_can_take(consumer));
}

void dispatch_refresh(struct pool *pool, struct queue *queue, struct consumer_ref ref)
{
    if (queue->ruled)
        select_refresh(pool, queue, ref);
    else
        dispatch_admit(pool, queue, ref, true);
}

void dispatch_leave(struct pool *pool, struct queue *queue, struct consumer_ref ref)
{
    taker_change(pool, queue, ref, consumer_at(pool, ref)->rank, false);
}

/* A fraction of 2^64. */
static uint64_t golden_multiple(uint64_t number)
{
    return number * UINT64_C(0x9e3779b97f4a7c15);
}

void dispatch_join(struct pool *pool, struct queue *queue, struct consumer_ref ref, uint64_t hint)
{
    struct consumer *consumer = consumer_at(pool, ref);
    uint64_t slot = (uint16_t)(consumer->name >> 32);
    if (queue->dispatch == DISPATCH_WEIGHTED) {
        consumer->weight = (uint16_t)(hint == 0 ? 1 : hint < CONSUMER_WEIGHT_MAX ? hint : CONSUMER_WEIGHT_MAX);
        consumer->rank = queue->turn + (WEIGHT_INTERVAL / consumer->weight * (golden_multiple(slot) >> 32) >> 32);
    } else if (queue->dispatch == DISPATCH_CONSISTENT_HASH) {
        consumer->rank = golden_multiple(hint == 0 ? slot : hint) >> RANK_SHIFT;
    }
    dispatch_refresh(pool, queue, ref);
}

/* ---- policies ---- */

/* The first taker from `key` on, cyclic. */
static struct consumer_ref taker_from(const struct pool *pool, const struct queue *queue, uint64_t key,
                                      uint64_t *ret_key)
{
    struct consumer_ref ref;
    bool any = omap_ceiling(&pool->arena, &queue->takers, key, ret_key, &ref.at) ||
               omap_ceiling(&pool->arena, &queue->takers, 0, ret_key, &ref.at);
    CHECK(any);
    return ref;
}

static struct consumer_ref taker_nth(const struct pool *pool, const struct queue *queue, uint32_t index)
{
    uint64_t key;
    struct consumer_ref ref;
    omap_nth(&pool->arena, &queue->takers, index, &key, &ref.at);
    return ref;
}

static struct consumer_ref pick_in_turn(const struct pool *pool, struct queue *queue)
{
    uint64_t key;
    struct consumer_ref ref = taker_from(pool, queue, queue->turn, &key);
    queue->turn = (key + 1) & NUMBER_MASK;
    return ref;
}

static struct consumer_ref pick_least_loaded(const struct pool *pool, struct queue *queue)
{
    uint64_t first_key, key;
    struct consumer_ref first = taker_from(pool, queue, 0, &first_key);
    uint64_t load = first_key >> RANK_SHIFT;
    struct consumer_ref next = taker_from(pool, queue, taker_key(load, queue->turn), &key);
    bool equal = key >> RANK_SHIFT == load;
    queue->turn = ((equal ? key : first_key) + 1) & NUMBER_MASK;
    return equal ? next : first;
}

static struct consumer_ref pick_weighted(struct pool *pool, struct queue *queue)
{
    uint64_t key;
    struct consumer_ref ref = taker_from(pool, queue, taker_key(queue->turn, 0), &key);
    const struct consumer *consumer = consumer_at(pool, ref);
    CHECK(consumer->rank >= queue->turn);
    queue->turn = consumer->rank;
    taker_change(pool, queue, ref, queue->turn + WEIGHT_INTERVAL / consumer->weight, true);
    return ref;
}

static struct consumer_ref pick_by_producer(const struct pool *pool, const struct queue *queue, uint32_t producer)
{
    uint64_t least = UINT64_MAX;
    struct consumer_ref nearest = {0};
    for (uint64_t probe = 0; probe < PROBES; probe++) {
        uint64_t point = digest_u64(producer, probe), key;
        struct consumer_ref ref = taker_from(pool, queue, point, &key);
        if (key - point <= least) {
            least = key - point;
            nearest = ref;
        }
    }
    return nearest;
}

/* Two different takers, both drawn by one choice. */
static struct consumer_ref pick_of_two(const struct pool *pool, const struct queue *queue, uint32_t choice)
{
    uint32_t others = queue->takers.count - 1, first = choice / others, second = choice % others;
    struct consumer_ref a = taker_nth(pool, queue, first), b = taker_nth(pool, queue, second + (second >= first));
    return consumer_at(pool, a)->unacked <= consumer_at(pool, b)->unacked ? a : b;
}

struct consumer_ref dispatch_pick(struct pool *pool, struct queue *queue, const struct entry *head, struct tape *tape)
{
    uint32_t takers = queue->takers.count;
    CHECK(takers > 0);
    switch ((enum dispatch_policy)queue->dispatch) {
    case DISPATCH_ROUND_ROBIN:
        return pick_in_turn(pool, queue);
    case DISPATCH_RANDOM:
        return taker_nth(pool, queue, takers == 1 ? 0 : choice_pick(tape, takers, CHOICE_DISPATCH));
    case DISPATCH_TWO_CHOICES:
        return takers == 1 ? taker_nth(pool, queue, 0)
                           : pick_of_two(pool, queue, choice_pick(tape, takers * (takers - 1), CHOICE_DISPATCH));
    case DISPATCH_LEAST_LOADED:
        return pick_least_loaded(pool, queue);
    case DISPATCH_WEIGHTED:
        return pick_weighted(pool, queue);
    case DISPATCH_CONSISTENT_HASH:
        return pick_by_producer(pool, queue, content_at(pool, head->content)->producer);
    }
    check_failed(__FILE__, __LINE__, "a dispatch policy");
}
