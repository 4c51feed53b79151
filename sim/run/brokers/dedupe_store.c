/* Simulates the store in which workers record the ids of their messages, such as Redis or a database table.
 *
 * A worker claims an id before the work, and marks it done afterwards. If it dies in between, the message waits until
 * the claim expires, and work that was already finished is done again. A claim also expires during a slow job. The
 * store itself never fails, and every worker reaches it.
 *
 * A worker downstream of a stage has a private store even without `shared`, because only the simulator knows the ids
 * of results. That store answers at once, and a crash erases it. */
#include "models/base/block_size_cap.h"
#include "models/base/list.h"
#include "models/base/omap.h"
#include "models/contract/observed_clients.h"
#include "models/contract/pipelines.h"
#include "sim/run/simulator_state.h"
#include "sim/world/shape/shape_pipeline.h"

struct entry {
    uint32_t next;
    uint32_t listed; /* it is in table.order */
    uint64_t key;
    uint64_t value;     /* a store: the process that holds the claim. Results: the id */
    int64_t expires_ns; /* of the claim; NS_NEVER: the task is done */
};
#define ENTRY_UNITS ((uint32_t)(sizeof(struct entry) / UNIT_BYTES))
#define ENTRY_BYTES (sizeof(struct entry) + UINT64_C(2) * UNIT_BYTES) /* with its place in the map */

struct table {
    struct omap entries;
    struct list order; /* the entries that can be evicted, oldest first */
    uint64_t listed, capacity;
};

struct store_client {
    struct table table;
    uint64_t owner;  /* a worker: the client whose table it uses */
    uint64_t result; /* a publisher: the id of its current result */
};

struct dedupe_stores {
    struct arena arena;
    struct table results; /* their ids, by message_own_id() */
    struct store_client clients[];
};

#define RESULTS_KEPT_MIN 100000 /* the ids of this many delivered results are kept for redeliveries */
#define STORES_BYTES_MAX (UINT64_C(1) << 33)

static const struct scenario_consumer *consumer_of(const struct world_shape *shape, uint32_t actor)
{
    return &shape->scenario->consumers[shape->actors[actor].group];
}

static bool uses_store(const struct world_shape *shape, uint32_t actor)
{
    return !shape_is_node(shape, actor) && shape->client[actor - shape->node_count].uses_store;
}

static uint64_t fixed_bytes(const struct world_shape *shape)
{
    return sizeof(struct dedupe_stores) + shape->client_count * sizeof(struct store_client);
}

static uint64_t stores_bytes(const struct world_shape *shape)
{
    if (!any_client(shape, uses_store))
        return 0;
    uint64_t entries = shape->scenario->has_pipelines ? shape->actors[0].messages_max + RESULTS_KEPT_MIN : 0;
    for (uint32_t actor = shape->node_count; actor < shape->actor_count; actor++)
        entries += uses_store(shape, actor) ? 2 * (consumer_of(shape, actor)->dedupe_window + UINT64_C(2)) : 0;
    return fixed_bytes(shape) + (entries * ENTRY_BYTES < STORES_BYTES_MAX ? entries * ENTRY_BYTES : STORES_BYTES_MAX);
}

static uint64_t stores_reserved_bytes(const struct world_shape *shape)
{
    return block_capped(stores_bytes(shape));
}

/* All workers of a queue that ask for a shared store use the same one. In a log, each group has its own. */
static bool shares_store(const struct world_shape *shape, uint32_t actor, uint32_t other)
{
    if (actor == other || !uses_store(shape, other))
        return actor == other;
    const struct scenario_consumer *own = consumer_of(shape, actor), *theirs = consumer_of(shape, other);
    return own->store.shared && theirs->store.shared && own->queue == theirs->queue &&
           own->member.number == theirs->member.number;
}

static struct store_client *client_of(const struct simulator *sim, uint64_t actor)
{
    return &sim->dedupe_store->clients[actor - sim->shape->node_count];
}

static struct table *store_of(const struct simulator *sim, uint32_t actor)
{
    return &client_of(sim, client_of(sim, actor)->owner)->table;
}

static void stores_begin(struct simulator *sim)
{
    const struct world_shape *shape = sim->shape;
    struct table *results = &sim->dedupe_store->results;
    arena_init(&sim->dedupe_store->arena, fixed_bytes(shape), stores_bytes(shape));
    results->capacity = RESULTS_KEPT_MIN;
    for (uint32_t actor = shape->node_count; actor < shape->actor_count; actor++) {
        if (!uses_store(shape, actor))
            continue;
        uint32_t owner = shape->node_count, window = consumer_of(shape, actor)->dedupe_window;
        while (!shares_store(shape, actor, owner))
            owner++;
        client_of(sim, actor)->owner = owner;
        struct table *store = store_of(sim, actor);
        store->capacity = window > store->capacity ? window : store->capacity;
        results->capacity = window > results->capacity ? window : results->capacity;
    }
}

/* ---- tables ---- */

/* The entry's reference. A missing entry is added. */
static uint32_t table_put(struct arena *arena, struct table *table, uint64_t key)
{
    uint32_t at = omap_get(arena, &table->entries, key);
    if (at != 0)
        return at;
    at = arena_take(arena, ENTRY_UNITS);
    CHECK(at != 0 && omap_put(arena, &table->entries, key, at));
    ((struct entry *)arena_at(arena, at))->key = key;
    return at;
}

static void table_evict(struct arena *arena, struct table *table, uint64_t kept)
{
    for (; table->listed > kept; table->listed--) {
        uint32_t at = list_pop(arena, &table->order);
        omap_remove(arena, &table->entries, ((struct entry *)arena_at(arena, at))->key);
        arena_give(arena, at, ENTRY_UNITS);
    }
}

/* From now on, newer entries can evict this entry. */
static struct entry *table_list(struct arena *arena, struct table *table, uint32_t at)
{
    struct entry *entry = arena_at(arena, at);
    if (entry->listed)
        return entry;
    entry->listed = true;
    list_push(arena, &table->order, at);
    table->listed++;
    table_evict(arena, table, table->capacity);
    return entry;
}

/* ---- ids ---- */

/* A result's id stays for as long as it waits in its queue, because only this call lets it be evicted. */
static uint64_t message_id(struct dedupe_stores *stores, const struct message *message)
{
    uint32_t at = omap_get(&stores->arena, &stores->results.entries, message_own_id(message));
    return at != 0 ? table_list(&stores->arena, &stores->results, at)->value : message_own_id(message);
}

static struct entry *claim_of(struct simulator *sim, uint32_t actor, const struct message *message)
{
    struct arena *arena = &sim->dedupe_store->arena;
    struct table *store = store_of(sim, actor);
    return table_list(arena, store, table_put(arena, store, message_id(sim->dedupe_store, message)));
}

static uint64_t process_id(const struct simulator *sim, uint32_t actor)
{
    return (uint64_t)sim->host_slots[actor].generation << 32 | actor;
}

/* ---- requests ---- */

static enum claim_answer claim_request(struct simulator *sim, uint32_t actor, struct entry *claim)
{
    if (claim->expires_ns == NS_NEVER)
        return CLAIM_DONE;
    if (claim->expires_ns > sim->now_ns && claim->value != process_id(sim, actor))
        return CLAIM_TAKEN;
    claim->value = process_id(sim, actor);
    claim->expires_ns = sim->now_ns + consumer_of(sim->shape, actor)->store.claim_ns;
    return CLAIM_GRANTED;
}

/* A request takes effect when its latency has passed. */
static bool stores_permit(struct simulator *sim, const struct due *due, struct action *action)
{
    if (action->kind != ACTION_TIMER || action->argument != TIMER_TASK || !uses_store(sim->shape, due->actor))
        return true;
    const struct client *worker = world_client(sim->world, due->actor);
    if (task_phase(worker) == TASK_CLAIMS)
        action->value = claim_request(sim, due->actor, claim_of(sim, due->actor, task_message(worker)));
    else if (task_phase(worker) == TASK_MARKS)
        claim_of(sim, due->actor, task_message(worker))->expires_ns = NS_NEVER;
    return true;
}

static void claim_release(struct simulator *sim, const struct observation *seen)
{
    struct entry *claim = claim_of(sim, seen->actor, &seen->message);
    if (claim->expires_ns != NS_NEVER && claim->value == process_id(sim, seen->actor))
        claim->expires_ns = 0;
}

static void stores_observe(struct simulator *sim, const struct observation *seen)
{
    struct dedupe_stores *stores = sim->dedupe_store;
    const struct world_shape *shape = sim->shape;
    if (seen->kind == OBSERVE_PRODUCED) { /* a consumer has finished `message`, and its result follows */
        const struct scenario_consumer *stage = consumer_of(shape, seen->actor);
        client_of(sim, result_publisher_decode(seen))->result =
            task_id(message_id(stores, &seen->message), stage->queue, stage->member.number);
    } else if (seen->kind == OBSERVE_ATTEMPTED && shape_process_of(shape, seen->actor) != seen->actor) {
        uint32_t at = table_put(&stores->arena, &stores->results, message_own_id(&seen->message));
        ((struct entry *)arena_at(&stores->arena, at))->value = client_of(sim, seen->actor)->result;
    } else if (seen->kind == OBSERVE_COMPLETED || seen->kind == OBSERVE_DROPPED || seen->kind == OBSERVE_REFUSED) {
        message_id(stores, &seen->message);
    } else if (seen->kind == OBSERVE_ACKED && (seen->flags & FRAME_NEGATIVE) != 0 && uses_store(shape, seen->actor)) {
        claim_release(sim, seen);
    } else if (seen->kind == OBSERVE_CRASHED && uses_store(shape, seen->actor) &&
               !consumer_of(shape, seen->actor)->store.shared) {
        table_evict(&stores->arena, store_of(sim, seen->actor), 0);
    }
}

static void stores_pass(struct simulator *sim, struct state_pass *pass)
{
    pass_arena(pass, &sim->dedupe_store->arena);
}

const struct behaviour behaviour_dedupe_store = {
    .bytes = stores_reserved_bytes,
    .begin = stores_begin,
    .pass = stores_pass,
    .on = {.observed = stores_observe, .permits = stores_permit},
};
