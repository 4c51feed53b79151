/* A set of numbers below a fixed limit, as bits in memory of the caller. Sets with more than 64 possible members have a
 * summary with one bit for each word, so the next member is found in constant time.
 *
 * Bits have no history: equal sets are equal bytes, no matter in which order their members came. */
#ifndef CRASHQ_BASE_BITSET_H
#define CRASHQ_BASE_BITSET_H

#include <stdbool.h>
#include <stdint.h>

#define BITSET_NONE UINT32_MAX

static inline uint32_t bitset_members_words(uint32_t limit)
{
    return (limit + 63) / 64;
}

/* The size of a set in words of 64 bits. A set that is all zero is empty. */
static inline uint32_t bitset_words(uint32_t limit)
{
    uint32_t words = bitset_members_words(limit);
    return words <= 1 ? 1 : words + (words + 63) / 64;
}

static inline bool bitset_has(const uint64_t *set, uint32_t member)
{
    return (set[member / 64] >> (member % 64) & 1) != 0;
}

/* Adds or removes a member. Returns whether the set changed. */
static inline bool bitset_change(uint64_t *set, uint32_t limit, uint32_t member, bool present)
{
    if (bitset_has(set, member) == present)
        return false;
    uint32_t word = member / 64;
    set[word] ^= UINT64_C(1) << (member % 64);
    if (limit > 64) {
        uint64_t *summary = set + bitset_members_words(limit) + word / 64, bit = UINT64_C(1) << (word % 64);
        *summary = set[word] != 0 ? *summary | bit : *summary & ~bit;
    }
    return true;
}

/* The first member in a word at or above `word`, in a set with a summary. */
uint32_t bitset_next_word(const uint64_t *set, uint32_t limit, uint32_t word);

/* The first member at or above `from`; BITSET_NONE: there is none. */
static inline uint32_t bitset_next(const uint64_t *set, uint32_t limit, uint32_t from)
{
    if (from >= limit)
        return BITSET_NONE;
    uint32_t word = from / 64;
    uint64_t rest = set[word] & UINT64_MAX << (from % 64);
    if (rest != 0)
        return word * 64 + (uint32_t)__builtin_ctzll(rest);
    return limit > 64 ? bitset_next_word(set, limit, word + 1) : BITSET_NONE;
}

#endif
