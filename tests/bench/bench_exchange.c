/* The time to route a message through a topic exchange with 10,000 bindings, and the time of a matcher that tries every
 * binding. Both must find the same queues. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "models/base/check.h"
#include "models/base/draw.h"
#include "models/broker/routing/exchange.h"
#include "tests/bench/bench.h"

enum { BINDINGS = 10000, WORDS_EACH = 4, KEYS = 1 << 12, VOCABULARY = 50, BLOCK_BYTES = 1 << 24 };

static struct arena *block;
static uint32_t patterns[BINDINGS * WORDS_EACH], keys[KEYS][WORDS_EACH];

/* `wildcards`: percent of `*` and of `#` each */
static uint32_t word_draw(uint64_t stream, uint64_t index, uint64_t wildcards)
{
    uint64_t bits = draw_keyed(1, DRAW_PICK, stream, index), percent = bits % 100;
    if (percent < wildcards)
        return WORD_ONE;
    return percent < 2 * wildcards ? WORD_ANY : WORD_FIRST + (uint32_t)(bits >> 32) % VOCABULARY;
}

static void declarations_draw(void)
{
    for (uint32_t i = 0; i < BINDINGS * WORDS_EACH; i++)
        patterns[i] = word_draw(0, i, 5);
    for (uint32_t i = 0; i < KEYS * WORDS_EACH; i++)
        keys[i / WORDS_EACH][i % WORDS_EACH] = word_draw(1, i, 0);
}

static bool matches(const uint32_t *pattern, uint32_t length, const uint32_t *words, uint32_t count)
{
    for (; length > 0 && pattern[0] != WORD_ANY; pattern++, length--, words++, count--)
        if (count == 0 || (pattern[0] != WORD_ONE && pattern[0] != words[0]))
            return false;
    if (length == 0)
        return count == 0;
    for (uint32_t skipped = 0; skipped <= count; skipped++)
        if (matches(pattern + 1, length - 1, words + skipped, count - skipped))
            return true;
    return false;
}

static uint64_t sum_add(uint64_t sum, uint32_t queue)
{
    return sum * 31 + queue;
}

static uint64_t route_naively(uint32_t messages)
{
    uint64_t sum = 0;
    for (uint32_t message = 0; message < messages; message++)
        for (uint32_t i = 0; i < BINDINGS; i++)
            if (matches(patterns + i * WORDS_EACH, WORDS_EACH, keys[message % KEYS], WORDS_EACH))
                sum = sum_add(sum, i);
    return sum;
}

static uint64_t route_by_trie(struct exchanges *exchanges, uint32_t messages)
{
    static uint16_t queues[BINDINGS];
    uint64_t sum = 0;
    for (uint32_t message = 0; message < messages; message++) {
        uint32_t count = exchanges_route(block, exchanges, 0, keys[message % KEYS], WORDS_EACH, queues);
        for (uint32_t i = 0; i < count; i++)
            sum = sum_add(sum, queues[i]);
    }
    return sum;
}

int main(void)
{
    declarations_draw();
    struct exchanges *exchanges = &(struct exchanges){0};
    block = calloc(1, BLOCK_BYTES);
    arena_init(block, sizeof *block, BLOCK_BYTES);
    CHECK(exchanges_declare(block, exchanges, 0, EXCHANGE_TOPIC, EXCHANGE_NONE) == DECLARED);
    for (uint32_t i = 0; i < BINDINGS; i++) {
        struct binding_config binding = {.to = i, .words = patterns + i * WORDS_EACH, .count = WORDS_EACH};
        CHECK(exchanges_bind(block, exchanges, &binding) == DECLARED);
    }
    CHECK(route_by_trie(exchanges, KEYS) == route_naively(KEYS));
    double begin = bench_seconds();
    uint64_t sum = route_by_trie(exchanges, 100 * KEYS);
    double trie = (bench_seconds() - begin) / (100 * KEYS);
    begin = bench_seconds();
    sum += route_naively(KEYS);
    double naive = (bench_seconds() - begin) / KEYS;
    printf("topic exchange with %d bindings: %.2f us per message, %.0f times as fast as trying each (sum %" PRIx64
           ")\n",
           BINDINGS, trie * 1e6, naive / trie, sum);
    free(block);
    return 0;
}
