/* Adds, removes and copies the AMQP exchanges and bindings in the routing table of the simulated broker. The bindings
 * of an exchange form a trie (exchange_block.h), which exchange.c searches for each message. A fanout exchange keeps
 * the keys too, because two bindings with different keys are removed one by one. */
#include <stddef.h>

#include "models/broker/routing/exchange_block.h"

enum {
    TRIE_UNITS = sizeof(struct trie_node) / UNIT_BYTES,
    CACHE_UNITS = sizeof(struct trie_cache) / UNIT_BYTES,
    BINDING_UNITS = sizeof(struct binding) / UNIT_BYTES,
    EXCHANGE_UNITS = sizeof(struct exchange) / UNIT_BYTES,
};

/* ---- tries ---- */

uint32_t trie_find(const struct arena *block, uint32_t root, const uint32_t *words, uint32_t count)
{
    uint32_t at = root;
    for (uint32_t i = 0; i < count && at != 0; i++)
        at = trie_child(block, trie_at(block, at), words[i]);
    return at;
}

uint32_t trie_next(const struct arena *block, uint32_t at)
{
    for (uint64_t from = 0, word; at != 0; at = trie_at(block, at)->parent) {
        uint32_t child;
        if (omap_ceiling(block, &trie_at(block, at)->children, from, &word, &child))
            return child;
        from = (uint64_t)trie_at(block, at)->word + 1;
    }
    return 0;
}

static void wildcard_set(struct trie_node *node, uint32_t word, uint32_t child)
{
    if (word == WORD_ONE)
        node->one = child;
    else if (word == WORD_ANY)
        node->any = child;
}

/* The node behind a word, which is created if necessary. 0: no room. */
static uint32_t trie_extend(struct arena *block, uint32_t parent, uint32_t word)
{
    struct trie_node *node = trie_at(block, parent);
    uint32_t child = trie_child(block, node, word);
    if (child != 0)
        return child;
    child = arena_take(block, TRIE_UNITS);
    if (child == 0)
        return 0;
    if (!omap_put(block, &node->children, word, child)) {
        arena_give(block, child, TRIE_UNITS);
        return 0;
    }
    if (node->children.count <= 2 || node->children.count == TRIE_WIDE) {
        uint32_t cache = node->children.count == 1 ? child : arena_take(block, CACHE_UNITS);
        if (cache == 0) {
            arena_give(block, omap_remove(block, &node->children, word), TRIE_UNITS);
            return 0;
        }
        node->cache[1] = cache;
        if (node->children.count <= 2)
            node->cache[0] = cache;
    }
    *trie_at(block, child) = (struct trie_node){.word = word, .parent = parent};
    node->words |= word_bit(word);
    wildcard_set(node, word, child);
    return child;
}

static void child_remove(struct arena *block, struct trie_node *node, uint32_t word)
{
    arena_give(block, omap_remove(block, &node->children, word), TRIE_UNITS);
    wildcard_set(node, word, 0);
    if (node->children.count == 0) {
        node->cache[0] = 0;
    } else if (node->children.count == 1) {
        uint64_t other;
        arena_give(block, node->cache[0], CACHE_UNITS);
        omap_nth(block, &node->children, 0, &other, &node->cache[0]);
    } else {
        for (uint32_t half = 0; half < 2; half++)
            ((struct trie_cache *)arena_at(block, node->cache[half]))->child[word % TRIE_CACHE] = 0;
    }
    if (node->children.count == TRIE_WIDE - 1)
        arena_give(block, node->cache[1], CACHE_UNITS);
    if (node->children.count < TRIE_WIDE)
        node->cache[1] = node->cache[0];
}

/* Frees the end of a path that leads to no binding. */
static void trie_prune(struct arena *block, uint32_t at)
{
    for (;;) {
        struct trie_node node = *trie_at(block, at);
        if (node.parent == 0 || node.bindings != 0 || node.children.count > 0)
            return;
        child_remove(block, trie_at(block, node.parent), node.word);
        at = node.parent;
    }
}

/* ---- bindings ---- */

static struct binding *binding_at(const struct arena *block, uint32_t at)
{
    return arena_at(block, at);
}

static uint64_t bound_key(uint32_t target, uint32_t node)
{
    return (uint64_t)target << 32 | node;
}

/* The link that leads to this target in the list of a node. */
static uint32_t *link_before(struct arena *block, struct trie_node *node, uint32_t target)
{
    uint64_t key;
    uint32_t before;
    if (target > 0 && omap_floor(block, &node->targets, target - 1, &key, &before))
        return &binding_at(block, before)->next;
    return &node->bindings;
}

/* False: no room. */
static bool binding_add(struct arena *block, struct exchanges *exchanges, uint32_t at, uint32_t target)
{
    struct trie_node *node = trie_at(block, at);
    if (omap_get(block, &node->targets, target) != 0)
        return true;
    uint32_t binding = arena_take(block, BINDING_UNITS);
    if (binding == 0)
        return false;
    if (!omap_put(block, &node->targets, target, binding) ||
        !omap_put(block, &exchanges->bound, bound_key(target, at), at)) {
        omap_remove(block, &node->targets, target);
        arena_give(block, binding, BINDING_UNITS);
        return false;
    }
    uint32_t *link = link_before(block, node, target);
    *binding_at(block, binding) = (struct binding){.target = target, .next = *link};
    *link = binding;
    return true;
}

static void binding_remove(struct arena *block, struct exchanges *exchanges, uint32_t at, uint32_t target)
{
    struct trie_node *node = trie_at(block, at);
    uint32_t binding = omap_remove(block, &node->targets, target);
    if (binding == 0)
        return;
    *link_before(block, node, target) = binding_at(block, binding)->next;
    arena_give(block, binding, BINDING_UNITS);
    omap_remove(block, &exchanges->bound, bound_key(target, at));
    trie_prune(block, at);
}

static void target_forget(struct arena *block, struct exchanges *exchanges, uint32_t target)
{
    uint64_t key;
    uint32_t node;
    while (omap_ceiling(block, &exchanges->bound, bound_key(target, 0), &key, &node) && key >> 32 == target)
        binding_remove(block, exchanges, node, target);
}

static uint32_t binding_target(const struct binding_config *binding)
{
    CHECK(binding->to < (binding->to_exchange ? EXCHANGES_MAX : QUEUES_MAX));
    return binding->to_exchange ? TARGET_EXCHANGE + binding->to : binding->to;
}

/* ---- the table ---- */

static const struct exchange *exchange_find(const struct arena *block, const struct exchanges *exchanges,
                                            uint32_t number)
{
    uint32_t at = omap_get(block, &exchanges->declared, number);
    return at != 0 ? arena_at(block, at) : NULL;
}

bool exchanges_has(const struct arena *block, const struct exchanges *exchanges, uint32_t number)
{
    return omap_get(block, &exchanges->declared, number) != 0;
}

enum declared exchanges_declare(struct arena *block, struct exchanges *exchanges, uint32_t number,
                                enum exchange_type type, uint32_t alternate)
{
    CHECK(number < EXCHANGES_MAX);
    CHECK(type <= EXCHANGE_HEADERS);
    const struct exchange *known = exchange_find(block, exchanges, number);
    if (known != NULL)
        return known->type == type && known->alternate == alternate ? DECLARED : DECLARED_DIFFERS;
    uint32_t at = arena_take(block, EXCHANGE_UNITS), root = arena_take(block, TRIE_UNITS);
    if (at != 0 && root != 0 && omap_put(block, &exchanges->declared, number, at)) {
        *(struct exchange *)arena_at(block, at) = (struct exchange){.type = type, .alternate = alternate, .root = root};
        return DECLARED;
    }
    if (at != 0)
        arena_give(block, at, EXCHANGE_UNITS);
    if (root != 0)
        arena_give(block, root, TRIE_UNITS);
    return DECLARED_FULL;
}

enum declared exchanges_bind(struct arena *block, struct exchanges *exchanges, const struct binding_config *binding)
{
    const struct exchange *exchange = exchange_find(block, exchanges, binding->exchange);
    if (exchange == NULL || (binding->to_exchange && !exchanges_has(block, exchanges, binding->to)))
        return DECLARED_UNKNOWN;
    uint32_t at = exchange->root, words = 0;
    for (; words < binding->count; words++) {
        uint32_t child = trie_extend(block, at, binding->words[words]);
        if (child == 0)
            break;
        at = child;
    }
    if (words == binding->count && binding_add(block, exchanges, at, binding_target(binding)))
        return DECLARED;
    trie_prune(block, at);
    return DECLARED_FULL;
}

void exchanges_unbind(struct arena *block, struct exchanges *exchanges, const struct binding_config *binding)
{
    const struct exchange *exchange = exchange_find(block, exchanges, binding->exchange);
    uint32_t at = exchange != NULL ? trie_find(block, exchange->root, binding->words, binding->count) : 0;
    if (at != 0)
        binding_remove(block, exchanges, at, binding_target(binding));
}

void exchanges_delete(struct arena *block, struct exchanges *exchanges, uint32_t number)
{
    const struct exchange *exchange = exchange_find(block, exchanges, number);
    if (exchange == NULL)
        return;
    target_forget(block, exchanges, TARGET_EXCHANGE + number);
    for (uint32_t at = exchange->root; at != 0;) {
        uint32_t first = trie_at(block, at)->bindings;
        if (first != 0)
            binding_remove(block, exchanges, at, binding_at(block, first)->target);
        at = first != 0 ? exchange->root : trie_next(block, at); /* a removal can free the whole path */
    }
    arena_give(block, exchange->root, TRIE_UNITS);
    arena_give(block, omap_remove(block, &exchanges->declared, number), EXCHANGE_UNITS);
}

void exchanges_forget_queue(struct arena *block, struct exchanges *exchanges, uint32_t queue)
{
    CHECK(queue < QUEUES_MAX);
    target_forget(block, exchanges, queue);
}

/* `at` and `copy` begin at the roots, and take the same way. */
static void trie_copy(const struct arena *block, uint32_t at, struct arena *ret_block, struct exchanges *ret,
                      uint32_t copy)
{
    for (;;) {
        for (uint32_t each = trie_at(block, at)->bindings; each != 0; each = binding_at(block, each)->next)
            CHECK(binding_add(ret_block, ret, copy, binding_at(block, each)->target));
        uint32_t next = trie_next(block, at);
        if (next == 0)
            return;
        for (; at != trie_at(block, next)->parent; at = trie_at(block, at)->parent)
            copy = trie_at(ret_block, copy)->parent;
        copy = trie_extend(ret_block, copy, trie_at(block, next)->word);
        CHECK(copy != 0);
        at = next;
    }
}

void exchanges_copy(const struct arena *block, const struct exchanges *exchanges, struct arena *ret_block,
                    struct exchanges *ret)
{
    *ret = (struct exchanges){0};
    uint32_t at;
    for (uint64_t number = 0; omap_ceiling(block, &exchanges->declared, number, &number, &at); number++) {
        const struct exchange *exchange = arena_at(block, at);
        CHECK(exchanges_declare(ret_block, ret, (uint32_t)number, exchange->type, exchange->alternate) == DECLARED);
        const struct exchange *copy = arena_at(ret_block, omap_get(ret_block, &ret->declared, number));
        trie_copy(block, exchange->root, ret_block, ret, copy->root);
    }
}
