/* Sets with one bit for each member, such as nodes or queues. */
#ifndef CRASHQ_BASE_BITS_H
#define CRASHQ_BASE_BITS_H

#include <stdbool.h>
#include <stdint.h>

/* The number of bits that are set. The built-in function of the compiler may call a library, which is not allowed
 * here. */
static inline uint32_t bits_count(uint64_t bits)
{
    bits -= bits >> 1 & UINT64_C(0x5555555555555555);
    bits = (bits & UINT64_C(0x3333333333333333)) + (bits >> 2 & UINT64_C(0x3333333333333333));
    bits = (bits + (bits >> 4)) & UINT64_C(0x0f0f0f0f0f0f0f0f);
    return (uint32_t)(bits * UINT64_C(0x0101010101010101) >> 56);
}

/* The words of a set that has this many possible members. */
#define BITS_WORDS(members) (((members) + 63) / 64)

/* A set of one word needs no index. */
static inline bool bits_has(const uint64_t *words, unsigned word_count, unsigned member)
{
    return (words[word_count == 1 ? 0 : member / 64] >> member % 64 & 1) != 0;
}

static inline void bits_add(uint64_t *words, unsigned word_count, unsigned member)
{
    words[word_count == 1 ? 0 : member / 64] |= UINT64_C(1) << member % 64;
}

#endif
