/* Tests whether a message matches a binding of a headers exchange (AMQP 0-9-1, 3.1.3.4), for the routing in exchange.c.
 * Bindings are stored in a trie (exchange_block.h), and the headers of a binding are the end of its path there. */
#include "models/broker/routing/exchange_block.h"

static bool message_has(struct words headers, uint32_t name, uint32_t value)
{
    for (uint32_t i = 0; i + 1 < headers.count; i += 2)
        if (headers.word[i] == name)
            return value == HEADER_VOID || value == headers.word[i + 1];
    return false;
}

/* The node of WORD_MATCH on the way to the root; 0: the binding has only a key. */
static uint32_t separator_above(const struct arena *block, uint32_t at)
{
    while (at != 0 && trie_at(block, at)->word < WORD_MATCH)
        at = trie_at(block, at)->parent;
    return at;
}

bool trie_matches_headers(const struct arena *block, uint32_t at, struct words headers)
{
    uint32_t separator = separator_above(block, at);
    if (separator == 0)
        return true;
    uint32_t match = trie_at(block, separator)->word - WORD_MATCH;
    bool any = match == MATCH_ANY || match == MATCH_ANY_WITH_X, with_x = match >= MATCH_ALL_WITH_X;
    while (at != separator && trie_at(block, at)->parent != separator) {
        const struct trie_node *value = trie_at(block, at), *name = trie_at(block, value->parent);
        if ((with_x || !(name->word & HEADER_X)) && message_has(headers, name->word, value->word) == any)
            return any;
        at = name->parent;
    }
    return !any;
}
