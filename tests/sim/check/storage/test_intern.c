#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>
#include <pthread.h>

#include "sim/check/storage/intern.h"

struct store {
    struct memory memory;
    struct intern intern;
};

static int open_store(void **state)
{
    static struct store store;
    store.memory = (struct memory){0};
    intern_init(&store.intern, &store.memory);
    *state = &store;
    return 0;
}

static int close_store(void **state)
{
    struct store *store = *state;
    intern_clear(&store->intern);
    memory_settle(&store->memory);
    return store->memory.bytes == 0 ? 0 : -1;
}

static uint32_t put(struct store *store, const char *text)
{
    return intern_put(&store->intern, text, strlen(text));
}

static void equal_bytes_get_one_id_and_different_bytes_another(void **state)
{
    uint32_t queue = put(*state, "queue"), log = put(*state, "log"), shorter = put(*state, "queu");
    assert_int_equal(put(*state, "queue"), queue);
    assert_true(queue != log && queue != shorter && log != shorter);
}

static void an_item_is_found_by_its_key_and_keeps_its_first_facts(void **state)
{
    struct intern *intern = &((struct store *)*state)->intern;
    assert_int_equal(intern_find(intern, "key", 3), 0);
    uint32_t id = intern_add(intern, "key: first", 3, 11);
    assert_int_equal(intern_add(intern, "key: second", 3, 12), id);
    assert_int_equal(intern_find(intern, "key", 3), id);
    assert_string_equal(intern_item(intern, id), "key: first");
}

static void the_empty_content_is_a_content(void **state)
{
    uint32_t id = put(*state, "");
    assert_int_equal(intern_key_bytes(&((struct store *)*state)->intern, id), 0);
    assert_int_equal(put(*state, ""), id);
}

static void stored_bytes_stay_where_they_are(void **state)
{
    struct store *store = *state;
    const void *bytes = intern_item(&store->intern, put(store, "first"));
    for (uint32_t i = 0; i < 10000; i++)
        intern_put(&store->intern, &i, sizeof i);
    assert_ptr_equal(intern_item(&store->intern, put(store, "first")), bytes);
    assert_memory_equal(bytes, "first", 5);
}

/* Among 300,000 contents, about n^2 / 2^33 = 10 pairs have the same 32-bit hash and can only be distinguished by their
 * bytes. */
static void contents_whose_hashes_collide_are_told_apart(void **state)
{
    struct intern *intern = &((struct store *)*state)->intern;
    for (uint32_t i = 0; i < 300000; i++)
        assert_memory_equal(intern_item(intern, intern_put(intern, &i, sizeof i)), &i, sizeof i);
}

#define RACED_KEYS 100000u

struct racer {
    struct intern *intern;
    struct pairs *pairs;
    uint32_t number;
    uint32_t ids[RACED_KEYS], values[RACED_KEYS];
};

static void *put_all(void *context)
{
    struct racer *racer = context;
    for (uint32_t i = 0; i < RACED_KEYS; i++) {
        racer->ids[i] = intern_put(racer->intern, &i, sizeof i);
        racer->values[i] = pairs_put(racer->pairs, 0, i, 0, racer->number);
    }
    return NULL;
}

static void threads_that_add_the_same_keys_get_the_same_ids_and_values(void **state)
{
    struct store *store = *state;
    static struct racer racers[2];
    struct pairs pairs;
    pthread_t thread;
    pairs_init(&pairs, &store->memory);
    for (uint32_t i = 0; i < 2; i++) {
        racers[i].intern = &store->intern;
        racers[i].pairs = &pairs;
        racers[i].number = i + 1;
    }
    assert_int_equal(pthread_create(&thread, NULL, put_all, &racers[1]), 0);
    put_all(&racers[0]);
    pthread_join(thread, NULL);
    pairs_clear(&pairs);
    for (uint32_t i = 0; i < RACED_KEYS; i++) {
        assert_int_equal(racers[0].ids[i], racers[1].ids[i]);
        assert_int_equal(racers[0].values[i], racers[1].values[i]);
        assert_memory_equal(intern_item(&store->intern, racers[0].ids[i]), &i, sizeof i);
    }
}

static void a_pair_is_found_again_and_only_under_its_kind_and_order(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct pairs pairs;
    pairs_init(&pairs, &memory);
    assert_int_equal(pairs_get(&pairs, 0, 3, 4), 0);
    pairs_put(&pairs, 0, 3, 4, 7);
    pairs_put(&pairs, 1, 3, 4, 8);
    assert_int_equal(pairs_get(&pairs, 0, 3, 4), 7);
    assert_int_equal(pairs_get(&pairs, 1, 3, 4), 8);
    assert_int_equal(pairs_get(&pairs, 0, 4, 3), 0);
    pairs_clear(&pairs);
    assert_int_equal(memory.bytes, 0);
}

static void pairs_survive_growth(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct pairs pairs;
    pairs_init(&pairs, &memory);
    for (uint32_t left = 0; left < 300; left++)
        for (uint32_t right = 0; right < 300; right++)
            for (uint32_t kind = 0; kind < 2; kind++)
                pairs_put(&pairs, kind, left, right, (left * 300 + right) * 2 + kind + 1);
    for (uint32_t left = 0; left < 300; left++)
        for (uint32_t right = 0; right < 300; right++)
            for (uint32_t kind = 0; kind < 2; kind++)
                assert_int_equal(pairs_get(&pairs, kind, left, right), (left * 300 + right) * 2 + kind + 1);
    assert_int_equal(pairs.count, 180000);
    pairs_clear(&pairs);
    memory_settle(&memory);
    assert_int_equal(memory.bytes, 0);
}

#define SHARED_PAIRS 200000u

struct shared {
    struct pairs pairs;
    uint32_t added; /* the pairs before this one were added */
    uint32_t wrong;
};

/* Looks for pairs that were added, old and new ones, while the map grows. The next pairs may be found or not. */
static void *look_up_added(void *context)
{
    struct shared *shared = context;
    for (uint32_t added = 0, i = 0; added < SHARED_PAIRS; i++) {
        added = __atomic_load_n(&shared->added, __ATOMIC_ACQUIRE);
        uint32_t wanted = i % 2 == 0 ? i * 7919 : added - 1;
        if (added > 0 && pairs_get(&shared->pairs, 1, wanted % added, 5) != wanted % added + 1)
            shared->wrong++;
        uint32_t next = added + i % 50, value = pairs_get(&shared->pairs, 1, next, 5);
        shared->wrong += value != 0 && value != next + 1;
    }
    return NULL;
}

static void other_threads_find_pairs_while_the_map_grows(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct shared shared = {.added = 0};
    pthread_t thread;
    pairs_init(&shared.pairs, &memory);
    assert_int_equal(pthread_create(&thread, NULL, look_up_added, &shared), 0);
    for (uint32_t i = 0; i < SHARED_PAIRS; i++) {
        pairs_put(&shared.pairs, 1, i, 5, i + 1);
        __atomic_store_n(&shared.added, i + 1, __ATOMIC_RELEASE);
    }
    pthread_join(thread, NULL);
    assert_int_equal(shared.wrong, 0);
    pairs_clear(&shared.pairs);
    memory_settle(&memory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(equal_bytes_get_one_id_and_different_bytes_another, open_store, close_store),
        cmocka_unit_test_setup_teardown(an_item_is_found_by_its_key_and_keeps_its_first_facts, open_store, close_store),
        cmocka_unit_test_setup_teardown(the_empty_content_is_a_content, open_store, close_store),
        cmocka_unit_test_setup_teardown(stored_bytes_stay_where_they_are, open_store, close_store),
        cmocka_unit_test_setup_teardown(contents_whose_hashes_collide_are_told_apart, open_store, close_store),
        cmocka_unit_test_setup_teardown(threads_that_add_the_same_keys_get_the_same_ids_and_values, open_store,
                                        close_store),
        cmocka_unit_test(a_pair_is_found_again_and_only_under_its_kind_and_order),
        cmocka_unit_test(pairs_survive_growth),
        cmocka_unit_test(other_threads_find_pairs_while_the_map_grows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
