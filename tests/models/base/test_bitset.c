/* Sets of bits, compared with a table of flags. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/bitset.h"
#include "models/base/draw.h"

#define LIMIT_MAX 20000

static uint32_t flags_next(const bool *in, uint32_t limit, uint32_t from)
{
    while (from < limit && !in[from])
        from++;
    return from < limit ? from : BITSET_NONE;
}

static void a_set_agrees_with_a_table_of_flags(void **state)
{
    (void)state;
    static const uint32_t limits[] = {1, 63, 64, 65, 4096, 4097, LIMIT_MAX};
    for (unsigned l = 0; l < sizeof limits / sizeof *limits; l++) {
        static uint64_t set[LIMIT_MAX / 32];
        static bool in[LIMIT_MAX];
        uint32_t limit = limits[l];
        memset(set, 0, sizeof set);
        memset(in, 0, sizeof in);
        assert_true(bitset_words(limit) <= sizeof set / sizeof *set);
        for (uint64_t i = 0; i < 3000; i++) {
            uint64_t bits = draw_keyed(l, DRAW_PICK, 0, i);
            uint32_t member = (uint32_t)(bits >> 32) % limit, from = (uint32_t)bits % (limit + 1);
            bool present = bits % 3 == 0;
            assert_int_equal(bitset_change(set, limit, member, present), in[member] != present);
            in[member] = present;
            uint32_t next = flags_next(in, limit, from);
            assert_int_equal(bitset_has(set, member), present);
            assert_int_equal(bitset_next(set, limit, from), next);
        }
    }
}

static void an_emptied_set_is_all_zero(void **state)
{
    (void)state;
    uint64_t set[LIMIT_MAX / 32] = {0}, empty[LIMIT_MAX / 32] = {0};
    for (uint32_t member = 0; member < LIMIT_MAX; member += 7)
        bitset_change(set, LIMIT_MAX, member, true);
    for (uint32_t member; (member = bitset_next(set, LIMIT_MAX, 0)) != BITSET_NONE;)
        bitset_change(set, LIMIT_MAX, member, false);
    assert_memory_equal(set, empty, sizeof set);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_set_agrees_with_a_table_of_flags),
        cmocka_unit_test(an_emptied_set_is_all_zero),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
