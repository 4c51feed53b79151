/* Packed contents. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "sim/check/packing.h"

#define BYTES_MAX 520

/* One byte in `rarity` differs from the pattern. */
static void returns_whole(struct stream *chance, size_t bytes, uint64_t rarity)
{
    uint8_t pattern[BYTES_MAX], block[BYTES_MAX] = {0}, again[BYTES_MAX] = {0};
    uint32_t packed[BYTES_MAX];
    size_t changes = 0;
    memset(pattern, 7, sizeof pattern);
    for (size_t i = 0; i < bytes; i++) {
        pattern[i] = (uint8_t)stream_next(chance);
        block[i] = pattern[i] ^ (draw_below(stream_next(chance), rarity) == 0);
        changes += block[i] != pattern[i];
    }
    size_t size = packing_write(block, bytes, pattern, packed);
    assert_true(size <= packing_room(bytes));
    assert_true(size <= 8 + bytes / 32 + 4 * changes);
    packing_read(packed, pattern, again);
    assert_memory_equal(again, block, sizeof block);
}

static void every_length_returns_whole_and_costs_only_its_differences(void **state)
{
    (void)state;
    struct stream chance;
    stream_seed(&chance, 1, DRAW_BODY, 0);
    for (size_t bytes = 0; bytes <= BYTES_MAX; bytes += 4)
        for (uint64_t rarity = 1; rarity <= 1000; rarity *= 10)
            returns_whole(&chance, bytes, rarity);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(every_length_returns_whole_and_costs_only_its_differences)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
