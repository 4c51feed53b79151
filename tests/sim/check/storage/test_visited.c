#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <pthread.h>

#include "sim/check/storage/visited.h"

static struct digest fingerprint_of(uint64_t number)
{
    return digest_bytes(&number, sizeof number, 0);
}

/* Adds the states numbered from..until; returns how many were new. */
static uint32_t visit(struct visited *visited, uint32_t from, uint32_t until)
{
    uint32_t fresh = 0, had;
    for (uint32_t i = from; i < until; i++) {
        assert_true(visited_reserve(visited, 1));
        fresh += visited_add(visited, visited_key(visited, fingerprint_of(i)), i, &had);
    }
    return fresh;
}

static void a_state_is_new_once(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct visited visited;
    visited_init(&visited, &memory, 128, false);
    assert_int_equal(visit(&visited, 0, 100000), 100000);
    assert_int_equal(visit(&visited, 0, 100000), 0);
    assert_int_equal(visit(&visited, 50000, 150000), 50000);
    assert_int_equal(visited.count, 150000);
    visited_clear(&visited);
    memory_settle(&memory);
    assert_int_equal(memory.bytes, 0);
}

static void a_numbered_set_tells_which_state_was_there_first(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct visited visited;
    uint32_t had = UINT32_MAX;
    visited_init(&visited, &memory, 128, true);
    visit(&visited, 0, 20000);
    for (uint32_t i = 0; i < 20000; i++) {
        assert_false(visited_add(&visited, visited_key(&visited, fingerprint_of(i)), 99, &had));
        assert_int_equal(had, i);
    }
    visited_clear(&visited);
    memory_settle(&memory);
}

static void the_all_zero_fingerprint_is_a_state_too(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct visited visited;
    uint32_t had;
    visited_init(&visited, &memory, 128, false);
    struct digest key = visited_key(&visited, (struct digest){0, 0});
    assert_true(visited_add(&visited, key, 0, &had));
    assert_false(visited_add(&visited, key, 0, &had));
    visited_clear(&visited);
    memory_settle(&memory);
}

static void a_key_of_few_bits_takes_different_states_for_one(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct visited visited;
    visited_init(&visited, &memory, 10, false);
    assert_int_equal(visit(&visited, 0, 50000), 1024);
    visited_clear(&visited);
    memory_settle(&memory);
}

static void growth_stops_at_the_memory_budget(void **state)
{
    (void)state;
    struct memory memory = {.bytes_max = 1 << 20};
    struct visited visited;
    visited_init(&visited, &memory, 128, false);
    assert_true(visited_reserve(&visited, 10000));
    assert_false(visited_reserve(&visited, 100000));
    assert_true(memory.bytes <= memory.bytes_max);
    visited_clear(&visited);
    memory_settle(&memory);
}

static void a_state_costs_at_most_32_bytes_of_table(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct visited visited;
    visited_init(&visited, &memory, 128, false);
    for (uint32_t i = 4096; i < 40000; i++) {
        visit(&visited, i, i + 1);
        memory_settle(&memory);
        if (visited.count >= 4096)
            assert_true(memory.bytes <= visited.count * 33);
    }
    visited_clear(&visited);
    memory_settle(&memory);
}

/* ---- several threads ---- */

struct shared {
    struct visited visited;
    uint32_t added; /* the states before this one were added */
    uint32_t missing, early;
};

#define SHARED_STATES 200000u

/* Looks for states that were added, old and new ones, while the table grows. The next states may be found or not. */
static void *look_up_added(void *context)
{
    struct shared *shared = context;
    for (uint32_t added = 0, i = 0; added < SHARED_STATES; i++) {
        added = __atomic_load_n(&shared->added, __ATOMIC_ACQUIRE);
        uint32_t wanted = i % 2 == 0 ? i * 7919 : added - 1;
        if (added > 0 && !visited_has(&shared->visited, visited_key(&shared->visited, fingerprint_of(wanted % added))))
            shared->missing++;
        shared->early += visited_has(&shared->visited, visited_key(&shared->visited, fingerprint_of(added + i % 50)));
    }
    return NULL;
}

static void other_threads_find_states_while_the_table_grows(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct shared shared = {.added = 0};
    pthread_t thread;
    visited_init(&shared.visited, &memory, 128, false);
    assert_int_equal(pthread_create(&thread, NULL, look_up_added, &shared), 0);
    for (uint32_t i = 0; i < SHARED_STATES; i++) {
        visit(&shared.visited, i, i + 1);
        __atomic_store_n(&shared.added, i + 1, __ATOMIC_RELEASE);
    }
    pthread_join(thread, NULL);
    assert_int_equal(shared.missing, 0);
    assert_false(visited_has(&shared.visited, visited_key(&shared.visited, fingerprint_of(SHARED_STATES))));
    visited_clear(&shared.visited);
    memory_settle(&memory);
    assert_int_equal(memory.bytes, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_state_is_new_once),
        cmocka_unit_test(a_numbered_set_tells_which_state_was_there_first),
        cmocka_unit_test(the_all_zero_fingerprint_is_a_state_too),
        cmocka_unit_test(a_key_of_few_bits_takes_different_states_for_one),
        cmocka_unit_test(growth_stops_at_the_memory_budget),
        cmocka_unit_test(a_state_costs_at_most_32_bytes_of_table),
        cmocka_unit_test(other_threads_find_states_while_the_table_grows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
