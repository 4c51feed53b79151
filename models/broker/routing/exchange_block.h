/* Defines the memory layout of struct exchanges, the table by which exchange.c routes messages through AMQP exchanges.
 * The bindings of an exchange form a trie over the words of their keys. Each leaf has a binding, unless it is the
 * root. */
#ifndef CRASHQ_BROKER_EXCHANGE_BLOCK_H
#define CRASHQ_BROKER_EXCHANGE_BLOCK_H

#include "models/broker/routing/exchange.h"

#define TARGET_EXCHANGE EXCHANGES_MAX /* a target is a queue, or this bit and an exchange */

struct trie_node {
    uint64_t mark;     /* the round that reached it */
    uint64_t words;    /* at least bit word % 64 for each child, which saves most searches */
    uint32_t one, any; /* topic: the children behind `*` and `#`; 0: none */
    uint32_t next[2];  /* in the nodes of an even and of an odd round */
    uint32_t word;     /* that leads here */
    uint32_t bindings; /* the first struct binding that ends here; 0: none */
    /* With several children: a struct trie_cache for each half of `words`, the same one below TRIE_WIDE children.
     * Otherwise both are its child, or 0 */
    uint32_t cache[2];
    struct omap children; /* word -> struct trie_node */
    struct omap targets;  /* target -> struct binding */
    uint32_t parent;      /* 0: the root */
    uint32_t reserved[3];
};
static_assert(sizeof(struct trie_node) == 80, "no padding in stored structs");

/* The last child that routing found, for each word % TRIE_CACHE. It saves the search in `children`. */
#define TRIE_CACHE 32
#define TRIE_WIDE 8
struct trie_cache {
    uint32_t child[TRIE_CACHE];
};

struct binding {
    uint32_t target;
    uint32_t next; /* at the same node, by target; 0: none */
    uint64_t reserved;
};
static_assert(sizeof(struct binding) == 16, "no padding in stored structs");

struct exchange {
    uint32_t type, alternate, root;
    uint32_t next; /* in the exchanges that still have to route the message */
    uint64_t mark; /* the first round of the last message that reached it */
    uint64_t reserved;
};
static_assert(sizeof(struct exchange) == 32, "no padding in stored structs");

static inline struct trie_node *trie_at(const struct arena *block, uint32_t at)
{
    return arena_table(block, at);
}

static inline uint64_t word_bit(uint32_t word)
{
    return UINT64_C(1) << word % 64;
}

/* The node behind a word; 0: there is none. */
static inline uint32_t trie_child(const struct arena *block, const struct trie_node *node, uint32_t word)
{
    uint32_t cache = node->cache[word / TRIE_CACHE % 2];
    if ((node->words & word_bit(word)) == 0 || cache == 0)
        return 0;
    if (node->children.count == 1)
        return trie_at(block, cache)->word == word ? cache : 0;
    uint32_t *child = &((struct trie_cache *)arena_table(block, cache))->child[word % TRIE_CACHE];
    if (*child == 0 || trie_at(block, *child)->word != word)
        *child = omap_get(block, &node->children, word);
    return *child;
}

/* The node behind all words, without wildcards; 0: there is none. */
uint32_t trie_find(const struct arena *block, uint32_t root, const uint32_t *words, uint32_t count);
/* Visits a trie in the order of its keys, from its root. 0: this was the last node. */
uint32_t trie_next(const struct arena *block, uint32_t at);

struct words {
    const uint32_t *word;
    uint32_t count;
};

/* Whether the bindings that end at a node match a message with these names and values. */
bool trie_matches_headers(const struct arena *block, uint32_t at, struct words headers);

#endif
