/* Blocks as lists of shared pieces. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "sim/check/storage/state_compression.h"

#define COUNT 40 /* more than one batch */

struct store {
    struct memory memory;
    struct pieces pieces;
    struct stretch own;
    uint8_t block[COUNT * PIECE_BYTES];
    uint32_t first[COUNT]; /* the list of the block as it is at the start */
};

static void put(struct store *store, uint32_t hinted, uint32_t ret_ids[COUNT])
{
    struct pieces_hint hint = {.ids = store->first, .count = hinted};
    pieces_put(&store->pieces, &store->own, store->block, COUNT, hint, ret_ids);
}

/* The pieces repeat after 20. */
static int open_store(void **state)
{
    static struct store store;
    memset(&store, 0, sizeof store);
    pieces_init(&store.pieces, &store.memory);
    for (size_t i = 0; i < sizeof store.block; i++)
        store.block[i] = (uint8_t)(i % (sizeof store.block / 2) % 251);
    put(&store, 0, store.first);
    *state = &store;
    return 0;
}

static int close_store(void **state)
{
    struct store *store = *state;
    pieces_clear(&store->pieces);
    memory_settle(&store->memory);
    return store->memory.bytes == 0 ? 0 : -1;
}

static void equal_pieces_are_stored_once(void **state)
{
    const struct store *store = *state;
    for (uint32_t i = 0; i < COUNT; i++)
        for (uint32_t j = 0; j < COUNT; j++)
            assert_int_equal(store->first[i] == store->first[j], i % 20 == j % 20);
}

static void a_change_of_any_byte_changes_only_its_piece_and_is_read_back(void **state)
{
    struct store *store = *state;
    for (size_t at = 0; at < sizeof store->block; at++) {
        uint32_t ids[COUNT];
        uint8_t again[sizeof store->block];
        store->block[at] ^= 0x80;
        put(store, COUNT, ids);
        for (uint32_t i = 0; i < COUNT; i++)
            assert_int_equal(ids[i] != store->first[i], i == at / PIECE_BYTES);
        pieces_read(&store->pieces, ids, COUNT, again);
        assert_memory_equal(again, store->block, sizeof again);
        store->block[at] ^= 0x80;
    }
}

static void the_hint_has_no_effect_on_the_list(void **state)
{
    struct store *store = *state;
    uint32_t plain[COUNT], hinted[COUNT];
    store->block[0]++;
    store->block[sizeof store->block - 1]++;
    put(store, 0, plain);
    for (uint32_t count = 1; count <= COUNT; count++) {
        put(store, count, hinted);
        assert_memory_equal(hinted, plain, sizeof plain);
    }
}

#define TEST(behaviour) cmocka_unit_test_setup_teardown(behaviour, open_store, close_store)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(equal_pieces_are_stored_once),
        TEST(a_change_of_any_byte_changes_only_its_piece_and_is_read_back),
        TEST(the_hint_has_no_effect_on_the_list),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
