/* Routes a message through the tries of exchange_block.h. Bindings with the same key end at the same node, so the time
 * depends on the length of the key and on the matches, and hardly on the number of bindings.
 *
 * A direct exchange follows the words of the routing key. Fanout and headers exchanges visit all their nodes. A topic
 * exchange follows all paths at once: after each word, it knows the set of nodes that the words so far can reach. A
 * node is in this set at most once. So keys with many `#` need no backtracking, whose time would grow exponentially.
 *
 * Sets of nodes and exchanges are lists with marks. A mark is the number of the round in which the member was added, so
 * the next round begins with an empty set. */
#include <stddef.h>

#include "models/base/bitset.h"
#include "models/broker/routing/exchange_block.h"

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

/* Removes the words up to the first separator of this kind, and returns them without it. */
static struct words words_take(struct words *rest, uint32_t separator)
{
    struct words taken = {.word = rest->word};
    while (taken.count < rest->count && rest->word[taken.count] != separator)
        taken.count++;
    *rest = taken.count < rest->count ? (struct words){rest->word + taken.count + 1, rest->count - taken.count - 1}
                                      : (struct words){0};
    return taken;
}

static bool key_route(struct routing *routing, const struct exchange *exchange, struct words key)
{
    if (exchange->type == EXCHANGE_DIRECT) {
        uint32_t node = trie_find(routing->block, exchange->root, key.word, key.count);
        return node != 0 && bindings_follow(routing, node);
    }
    bool matched = false;
    uint32_t match = topic_match(routing, exchange->root, key.word, key.count);
    for (; match != 0; match = trie_at(routing->block, match)->next[routing->exchanges->round % 2])
        matched |= bindings_follow(routing, match);
    return matched;
}

static void exchange_route(struct routing *routing, const struct exchange *exchange, struct words keys,
                           struct words headers)
{
    const struct arena *block = routing->block;
    bool matched = false;
    if (exchange->type == EXCHANGE_DIRECT || exchange->type == EXCHANGE_TOPIC) {
        do
            matched |= key_route(routing, exchange, words_take(&keys, WORD_OR));
        while (keys.word != NULL);
    } else {
        for (uint32_t node = exchange->root; node != 0; node = trie_next(block, node))
            if (trie_at(block, node)->bindings != 0 &&
                (exchange->type == EXCHANGE_FANOUT || trie_matches_headers(block, node, headers)))
                matched |= bindings_follow(routing, node);
    }
    if (!matched)
        exchange_reach(routing, exchange->alternate);
}

static uint32_t queues_list(const struct routing *routing, uint16_t *ret_queues)
{
    const uint32_t words = bitset_members_words(QUEUES_MAX);
    uint32_t count = 0;
    for (uint32_t first = 0; first < words; first += 64)
        for (uint64_t summary = routing->found[words + first / 64]; summary != 0; summary &= summary - 1) {
            uint32_t word = first + (uint32_t)__builtin_ctzll(summary);
            for (uint64_t bits = routing->found[word]; bits != 0; bits &= bits - 1)
                ret_queues[count++] = (uint16_t)(word * 64 + (uint32_t)__builtin_ctzll(bits));
        }
    return count;
}

uint32_t exchanges_route(struct arena *block, struct exchanges *exchanges, uint32_t number, const uint32_t *words,
                         uint32_t count, uint16_t *ret_queues)
{
    struct routing routing = {.block = block, .exchanges = exchanges, .message = ++exchanges->round};
    struct words excepted = {words, count};
    struct words headers = words_take(&excepted, WORD_EXCEPT), keys = words_take(&headers, WORD_HEADERS);
    CHECK(bitset_words(QUEUES_MAX) <= sizeof routing.found / sizeof routing.found[0]);
    exchange_reach(&routing, number);
    while (routing.waiting != 0) {
        const struct exchange *exchange = arena_at(block, routing.waiting);
        routing.waiting = exchange->next;
        exchange_route(&routing, exchange, keys, headers);
    }
    for (uint32_t i = 0; i < excepted.count; i++)
        if (excepted.word[i] < QUEUES_MAX)
            bitset_change(routing.found, QUEUES_MAX, excepted.word[i], false);
    return queues_list(&routing, ret_queues);
}
