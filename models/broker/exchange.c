/* Routes a message through the tries of exchange_block.h. Bindings with the same key end at the same node, so the time
 * depends on the length of the key and on the matches, and hardly on the number of bindings.
 *
 * A direct exchange follows the words of the routing key. A fanout exchange visits all its nodes. A topic exchange
 * follows all paths at once: after each word, it knows the set of nodes that the words so far can reach. A node is in
 * this set at most once. So keys with many `#` need no backtracking, whose time would grow exponentially.
 *
 * Sets of nodes and exchanges are lists with marks. A mark is the number of the round in which the member was added, so
 * the next round begins with an empty set. */
#include "models/base/bitset.h"
#include "models/broker/exchange_block.h"

struct routing {
    struct arena *block;
    struct exchanges *exchanges;
    uint64_t message; /* its first round */
    uint32_t waiting; /* the first exchange that still has to route it; 0: none */
    uint64_t found[QUEUES_MAX / 64 + QUEUES_MAX / 4096 + 2]; /* bitset of queues */
};

/* ---- one exchange ---- */

/* Adds a node to the list of a round, and returns the list. `#` also matches no word, so the node behind it follows at
 * once. */
static inline uint32_t node_reach(struct arena *block, uint64_t round, uint32_t list, uint32_t at)
{
    while (at != 0 && trie_at(block, at)->mark != round) {
        struct trie_node *node = trie_at(block, at);
        node->mark = round;
        node->next[round % 2] = list;
        list = at;
        at = node->any;
    }
    return list;
}

/* Returns the list of the last round: the nodes that match all words. */
static uint32_t topic_match(struct routing *routing, uint32_t root, const uint32_t *words, uint32_t count)
{
    struct arena *block = routing->block;
    uint32_t list = node_reach(block, ++routing->exchanges->round, 0, root);
    for (uint32_t i = 0; i < count && list != 0; i++) {
        uint64_t round = ++routing->exchanges->round;
        uint32_t at = list;
        for (list = 0; at != 0;) {
            const struct trie_node *node = trie_at(block, at);
            list = node_reach(block, round, list, trie_child(block, node, words[i]));
            list = node_reach(block, round, list, node->one);
            list = node_reach(block, round, list, node->word == WORD_ANY ? at : 0);
            at = node->next[(round - 1) % 2];
        }
    }
    return list;
}

/* ---- all exchanges ---- */

static void exchange_reach(struct routing *routing, uint32_t number)
{
    uint32_t at = omap_get(routing->block, &routing->exchanges->declared, number);
    if (at == 0)
        return;
    struct exchange *exchange = arena_at(routing->block, at);
    if (exchange->mark == routing->message)
        return;
    exchange->mark = routing->message;
    exchange->next = routing->waiting;
    routing->waiting = at;
}

/* Follows the bindings that end at a node. Returns whether there is one. */
static bool bindings_follow(struct routing *routing, uint32_t node)
{
    uint32_t first = trie_at(routing->block, node)->bindings;
    for (uint32_t at = first; at != 0;) {
        const struct binding *binding = arena_at(routing->block, at);
        if (binding->target >= TARGET_EXCHANGE)
            exchange_reach(routing, binding->target - TARGET_EXCHANGE);
        else
            bitset_change(routing->found, QUEUES_MAX, binding->target, true);
        at = binding->next;
    }
    return first != 0;
}

static void exchange_route(struct routing *routing, const struct exchange *exchange, const uint32_t *words,
                           uint32_t count)
{
    bool matched = false;
    if (exchange->type == EXCHANGE_TOPIC) {
        uint32_t match = topic_match(routing, exchange->root, words, count);
        for (; match != 0; match = trie_at(routing->block, match)->next[routing->exchanges->round % 2])
            matched |= bindings_follow(routing, match);
    } else if (exchange->type == EXCHANGE_FANOUT) {
        for (uint32_t node = exchange->root; node != 0; node = trie_next(routing->block, node))
            matched |= bindings_follow(routing, node);
    } else {
        uint32_t node = trie_find(routing->block, exchange->root, words, count);
        matched = node != 0 && bindings_follow(routing, node);
    }
    if (!matched)
        exchange_reach(routing, exchange->alternate);
}

static uint32_t queues_list(const struct routing *routing, uint16_t *ret_queues)
{
    uint32_t count = 0, queue = bitset_next(routing->found, QUEUES_MAX, 0);
    for (; queue != BITSET_NONE; queue = bitset_next(routing->found, QUEUES_MAX, queue + 1))
        ret_queues[count++] = (uint16_t)queue;
    return count;
}

uint32_t exchanges_route(struct arena *block, struct exchanges *exchanges, uint32_t number, const uint32_t *words,
                         uint32_t count, uint16_t *ret_queues)
{
    struct routing routing = {.block = block, .exchanges = exchanges, .message = ++exchanges->round};
    CHECK(bitset_words(QUEUES_MAX) <= sizeof routing.found / sizeof routing.found[0]);
    exchange_reach(&routing, number);
    while (routing.waiting != 0) {
        const struct exchange *exchange = arena_at(block, routing.waiting);
        routing.waiting = exchange->next;
        exchange_route(&routing, exchange, words, count);
    }
    return queues_list(&routing, ret_queues);
}
