/* See event_queue.h. */
#include "sim/run/event_queue/event_queue.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/inlining.h"

#define SLOT_BITS 24
#define SLOT_MASK ((UINT64_C(1) << SLOT_BITS) - 1)
struct event_slot {
    uint64_t key; /* the key of the entry that owns the slot; in a free slot, the number of the next free slot + 1,
                     which is never a key */
    struct due due;
};

static struct event_slot *slot_at(const struct event_queue *queue, uint64_t slot)
{
    return (struct event_slot *)(void *)queue->slots.items + slot;
}

void event_queue_init(struct event_queue *queue)
{
    queue->sequence = queue->live = 0;
    queue->free_slot = queue->near_count = 0;
    queue->now_ns = INT64_MIN;
    queue->beyond_ns = INT64_MAX;
    vector_init(&queue->slots, sizeof(struct event_slot));
    radix_heap_init(&queue->far);
}

void event_queue_free(struct event_queue *queue)
{
    vector_free(&queue->slots);
    radix_heap_free(&queue->far);
}

static uint32_t slot_take(struct event_queue *queue)
{
    if (queue->free_slot == 0) {
        CHECK(queue->slots.count < SLOT_MASK);
        vector_push(&queue->slots);
        return (uint32_t)queue->slots.count - 1;
    }
    uint32_t slot = queue->free_slot - 1;
    queue->free_slot = (uint32_t)slot_at(queue, slot)->key;
    return slot;
}

static void slot_give(struct event_queue *queue, uint64_t slot)
{
    slot_at(queue, slot)->key = queue->free_slot;
    queue->free_slot = (uint32_t)slot + 1;
    queue->live--;
}

static bool entry_live(const struct event_queue *queue, struct due_entry entry)
{
    return slot_at(queue, entry.key & SLOT_MASK)->key == entry.key;
}

/* Moves the later half of the near array to the front of the heap, because it is earlier than everything there. */
NOT_INLINED
static void near_spill(struct event_queue *queue)
{
    uint32_t half = queue->near_count / 2;
    if (queue->far.count == 0)
        radix_heap_rebase(&queue->far, queue->now_ns);
    queue->beyond_ns = queue->near[half - 1].time_ns;
    for (uint32_t i = 0; i < half; i++)
        radix_heap_push_front(&queue->far, queue->near[i]);
    queue->near_count -= half;
    memmove(queue->near, &queue->near[half], queue->near_count * sizeof *queue->near);
}

/* The new entry has the highest key so far, so it follows all entries of the same time. Most entries are either among
 * the next ones or the last one, so the search begins at the nearer end. */
static void near_insert(struct event_queue *queue, struct due_entry entry)
{
    struct due_entry *near = queue->near;
    uint32_t count = queue->near_count++, at = count;
    if (count > 0 && near[count / 2].time_ns <= entry.time_ns) {
        for (at = 0; near[at].time_ns > entry.time_ns;)
            at++;
        memmove(&near[at + 1], &near[at], (count - at) * sizeof *near);
    } else {
        for (; at > 0 && near[at - 1].time_ns <= entry.time_ns; at--)
            near[at] = near[at - 1];
    }
    near[at] = entry;
}

/* Refills the near array, and prefetches the slots that will be popped soon. */
static bool near_fill(struct event_queue *queue, int64_t until_ns)
{
    uint32_t count = radix_heap_take(&queue->far, until_ns, queue->near, &queue->beyond_ns);
    for (uint32_t i = count; i-- > 0;)
        __builtin_prefetch(slot_at(queue, queue->near[i].key & SLOT_MASK), 1);
    queue->near_count = count;
    int64_t base_ns = radix_heap_base(&queue->far);
    queue->now_ns = queue->now_ns > base_ns ? queue->now_ns : base_ns;
    return count > 0;
}

NOT_INLINED
static event_handle entry_add(struct event_queue *queue, int64_t time_ns)
{
    CHECK(time_ns >= queue->now_ns);
    uint32_t slot = slot_take(queue);
    uint64_t key = ++queue->sequence << SLOT_BITS | slot;
    slot_at(queue, slot)->key = key;
    queue->live++;
    struct due_entry entry = {.time_ns = time_ns, .key = key};
    if (time_ns < queue->beyond_ns && queue->near_count == EVENT_QUEUE_NEAR)
        near_spill(queue);
    if (time_ns < queue->beyond_ns)
        near_insert(queue, entry);
    else
        radix_heap_push(&queue->far, entry);
    return key;
}

/* Inlined, so that the members of a literal go straight into their slot. A copy would have to wait for them. */
INLINED
event_handle event_queue_push(struct event_queue *queue, int64_t time_ns, const struct due *due)
{
    event_handle key = entry_add(queue, time_ns);
    slot_at(queue, key & SLOT_MASK)->due = *due;
    return key;
}

bool event_queue_cancel(struct event_queue *queue, event_handle handle)
{
    uint64_t slot = handle & SLOT_MASK;
    if (handle <= SLOT_MASK || slot >= queue->slots.count || slot_at(queue, slot)->key != handle)
        return false;
    slot_give(queue, slot);
    return true;
}

bool event_queue_pop(struct event_queue *queue, int64_t until_ns, int64_t *ret_time_ns, struct due *ret_due)
{
    for (;;) {
        if (queue->near_count == 0 && !near_fill(queue, until_ns))
            return false;
        struct due_entry entry = queue->near[queue->near_count - 1];
        if (entry.time_ns > until_ns)
            return false;
        queue->near_count--;
        queue->now_ns = entry.time_ns;
        if (!entry_live(queue, entry))
            continue;
        *ret_time_ns = entry.time_ns;
        *ret_due = slot_at(queue, entry.key & SLOT_MASK)->due;
        slot_give(queue, entry.key & SLOT_MASK);
        return true;
    }
}

const struct due *event_queue_peek(const struct event_queue *queue)
{
    return queue->near_count > 0 ? &slot_at(queue, queue->near[queue->near_count - 1].key & SLOT_MASK)->due : NULL;
}

int64_t event_queue_next_ns(const struct event_queue *queue)
{
    return queue->near_count > 0 ? queue->near[queue->near_count - 1].time_ns : radix_heap_next_ns(&queue->far);
}

event_handle event_queue_look(const struct event_queue *queue, uint64_t slot, struct due *ret_due)
{
    CHECK(slot < queue->slots.count);
    if (slot_at(queue, slot)->key <= SLOT_MASK)
        return 0;
    *ret_due = slot_at(queue, slot)->due;
    return slot_at(queue, slot)->key;
}

void event_queue_foreach(const struct event_queue *queue, void (*visit)(void *, const struct due *), void *context)
{
    for (uint64_t slot = 0; slot < queue->slots.count; slot++)
        if (slot_at(queue, slot)->key > SLOT_MASK)
            visit(context, &slot_at(queue, slot)->due);
}
