#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "sim/check/storage/states.h"

#define PARTS 3

struct store {
    struct memory memory;
    struct states states;
};

static int open_store(void **state)
{
    static struct store store;
    store.memory = (struct memory){0};
    states_init(&store.states, &store.memory, PARTS);
    *state = &store;
    return 0;
}

static int close_store(void **state)
{
    struct store *store = *state;
    states_clear(&store->states);
    return store->memory.bytes == 0 ? 0 : -1;
}

static uint32_t add(struct states *states, uint32_t content, uint32_t parent)
{
    uint32_t tuple[PARTS] = {content, content + 1, content + 2};
    return states_add(states, tuple, (struct state_link){.parent = parent, .action = content});
}

static void add_wave(struct states *states, uint32_t count)
{
    states_begin_wave(states);
    for (uint32_t i = 0; i < count; i++)
        add(states, i, UINT32_MAX);
}

static void assert_wave(const struct states *states, uint32_t cost, uint32_t depth, uint32_t first, uint32_t count)
{
    struct wave wave = states_wave(states, cost, depth);
    assert_int_equal(wave.count, count);
    if (count > 0)
        assert_int_equal(wave.first, first);
}

static void a_state_has_its_tuple_and_its_parent(void **state)
{
    struct states *states = &((struct store *)*state)->states;
    states_begin_level(states, 0);
    states_begin_wave(states);
    assert_int_equal(add(states, 10, UINT32_MAX), 0);
    assert_int_equal(add(states, 20, 0), 1);
    assert_int_equal(states_tuple(states, 0)[2], 12);
    assert_int_equal(states_tuple(states, 1)[0], 20);
    assert_int_equal(states_link(states, 1)->parent, 0);
    assert_int_equal(states_link(states, 1)->action, 20);
}

/* The states of cost 0 have the depths 0 to 2, those of cost 1 begin at depth 1. */
static void a_wave_is_found_by_its_cost_and_its_depth(void **state)
{
    struct states *states = &((struct store *)*state)->states;
    states_begin_level(states, 0);
    add_wave(states, 1);
    add_wave(states, 4);
    add_wave(states, 2);
    states_begin_level(states, 1);
    add_wave(states, 3);
    add_wave(states, 0);
    add_wave(states, 5);
    assert_wave(states, 0, 0, 0, 1);
    assert_wave(states, 0, 1, 1, 4);
    assert_wave(states, 0, 2, 5, 2);
    assert_wave(states, 1, 1, 7, 3);
    assert_wave(states, 1, 3, 10, 5);
}

static void where_no_state_was_found_the_wave_is_empty(void **state)
{
    struct states *states = &((struct store *)*state)->states;
    states_begin_level(states, 0);
    add_wave(states, 1);
    states_begin_level(states, 2);
    add_wave(states, 0);
    add_wave(states, 1);
    assert_wave(states, 0, 1, 0, 0); /* after the end of the level */
    assert_wave(states, 1, 1, 0, 0); /* before its begin */
    assert_wave(states, 1, 2, 0, 0);
    assert_wave(states, 1, 4, 0, 0);
}

static void a_long_chain_of_links_leads_back_to_the_start(void **state)
{
    struct states *states = &((struct store *)*state)->states;
    uint32_t last = UINT32_MAX;
    states_begin_level(states, 0);
    for (uint32_t i = 0; i < 5000; i++) {
        states_begin_wave(states);
        last = add(states, i, last);
    }
    for (uint32_t i = 5000; i-- > 0; last = states_link(states, last)->parent)
        assert_int_equal(states_link(states, last)->action, i);
    assert_int_equal(last, UINT32_MAX);
}

/* Two waves of 1,000,000 states with 12 bytes each. The tuples after the forgotten ones must not change. */
static void forgotten_tuples_give_their_memory_back(void **state)
{
    struct store *store = *state;
    struct states *states = &store->states;
    states_begin_level(states, 0);
    add_wave(states, 1000000);
    add_wave(states, 1000000);
    uint64_t before = store->memory.bytes;
    states_forget(states, 0, 0);
    assert_true(before - store->memory.bytes > 1000000 * 12 * 9 / 10);
    add_wave(states, 100000);
    for (uint32_t i = 0; i < 1000000; i++)
        assert_int_equal(states_tuple(states, 1000000 + i)[1], i + 1);
    assert_int_equal(states_link(states, 999999)->action, 999999);
}

/* Only the links remain. */
static void the_tuples_of_small_waves_serve_later_ones(void **state)
{
    struct store *store = *state;
    struct states *states = &store->states;
    states_begin_level(states, 0);
    add_wave(states, 700);
    for (uint32_t depth = 0; depth < 1000; depth++) {
        add_wave(states, 700);
        for (uint32_t i = 0; i < 1400; i++)
            assert_int_equal(states_tuple(states, depth * 700 + i)[1], i % 700 + 1);
        states_forget(states, 0, depth);
    }
    assert_true(store->memory.bytes < states->count * sizeof(struct state_link) + (1 << 20));
}

#define TEST(behaviour) cmocka_unit_test_setup_teardown(behaviour, open_store, close_store)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_state_has_its_tuple_and_its_parent),       TEST(a_wave_is_found_by_its_cost_and_its_depth),
        TEST(where_no_state_was_found_the_wave_is_empty), TEST(a_long_chain_of_links_leads_back_to_the_start),
        TEST(forgotten_tuples_give_their_memory_back),    TEST(the_tuples_of_small_waves_serve_later_ones),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
