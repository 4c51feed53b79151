#include "sim/check/packing.h"

#include <string.h>

#include "models/base/check.h"

#define WORD sizeof(uint32_t)
#define GROUP (32 * WORD)

size_t packing_room(size_t bytes)
{
    return bytes + (bytes / GROUP + 2) * WORD;
}

#define FOUR_BITS(i) 1U << (i), 2U << (i), 4U << (i), 8U << (i)

/* With a table instead of a shift, compilers compare several words at once. */
static uint32_t group_mask(const uint8_t *block, const uint8_t *pattern, size_t bytes_left)
{
    static const uint32_t bits[] = {FOUR_BITS(0),  FOUR_BITS(4),  FOUR_BITS(8),  FOUR_BITS(12),
                                    FOUR_BITS(16), FOUR_BITS(20), FOUR_BITS(24), FOUR_BITS(28)};
    uint32_t mask = 0;
    for (size_t i = 0, words = (bytes_left < GROUP ? bytes_left : GROUP) / WORD; i < words; i++) {
        uint32_t word, usual;
        memcpy(&word, block + i * WORD, WORD);
        memcpy(&usual, pattern + i * WORD, WORD);
        mask |= bits[i] & (0 - (uint32_t)(word != usual));
    }
    return mask;
}

size_t packing_write(const uint8_t *block, size_t bytes, const uint8_t *pattern, uint32_t *ret_packed)
{
    CHECK(bytes % WORD == 0 && bytes <= UINT32_MAX);
    uint32_t *to = ret_packed;
    *to++ = (uint32_t)bytes;
    for (size_t start = 0; start < bytes; start += GROUP) {
        uint32_t mask = *to++ = group_mask(block + start, pattern + start, bytes - start);
        for (; mask != 0; mask &= mask - 1)
            memcpy(to++, block + start + (unsigned)__builtin_ctz(mask) * WORD, WORD);
    }
    return (size_t)(to - ret_packed) * WORD;
}

void packing_read(const uint32_t *packed, const uint8_t *pattern, uint8_t *ret_block)
{
    size_t bytes = *packed++;
    memcpy(ret_block, pattern, bytes);
    for (size_t start = 0; start < bytes; start += GROUP)
        for (uint32_t mask = *packed++; mask != 0; mask &= mask - 1)
            memcpy(ret_block + start + (unsigned)__builtin_ctz(mask) * WORD, packed++, WORD);
}
