/* The set of ids that all threads share. Here an object is a number, and each thread has its own id for it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "sim/check/storage/id_set.h"

#define THREADS 4U
#define OBJECTS 60000U

static uint32_t id_of(uint32_t object, uint32_t thread)
{
    return 1 + object * THREADS + thread;
}

static bool is_object(const void *wanted, uint32_t id)
{
    return (id - 1) / THREADS == *(const uint32_t *)wanted;
}

static uint32_t add(struct ids *ids, uint32_t hash, uint32_t object, uint32_t thread)
{
    return ids_add(ids, hash, id_of(object, thread), id_of(object, thread), is_object, &object);
}

static void ids_close(struct ids *ids)
{
    ids_clear(ids);
    memory_settle(ids->memory);
    assert_int_equal(ids->memory->bytes, 0);
}

static void objects_with_one_hash_keep_their_first_ids(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct ids ids;
    ids_init(&ids, &memory);
    for (uint32_t object = 0; object < 300; object++) {
        assert_int_equal(ids_find(&ids, UINT32_MAX, is_object, &object), 0);
        assert_int_equal(add(&ids, UINT32_MAX, object, 0), id_of(object, 0));
    }
    for (uint32_t object = 0; object < 300; object++) {
        assert_int_equal(add(&ids, UINT32_MAX, object, 1), id_of(object, 0));
        assert_int_equal(ids_find(&ids, UINT32_MAX, is_object, &object), id_of(object, 0));
    }
    ids_close(&ids);
}

struct adder {
    struct ids *ids;
    pthread_barrier_t *start;
    uint32_t thread;
    uint32_t got[OBJECTS];
};

static uint32_t hash_of(uint32_t object)
{
    return ids_hash(&object, sizeof object);
}

/* Two threads take the objects in rising order and race for the same slots. The others begin in the middle, so they add
 * objects while these do not need a larger table yet. */
static void *add_all(void *context)
{
    struct adder *adder = context;
    pthread_barrier_wait(adder->start);
    for (uint32_t i = 0; i < OBJECTS; i++) {
        uint32_t object = adder->thread < 2 ? i : (i + OBJECTS / 2) % OBJECTS;
        adder->got[object] = add(adder->ids, hash_of(object), object, adder->thread);
    }
    return NULL;
}

static void add_together(struct ids *ids, struct adder adders[THREADS])
{
    pthread_t threads[THREADS];
    pthread_barrier_t start;
    pthread_barrier_init(&start, NULL, THREADS);
    for (uint32_t i = 0; i < THREADS; i++) {
        adders[i].ids = ids;
        adders[i].start = &start;
        adders[i].thread = i;
        assert_int_equal(pthread_create(&threads[i], NULL, add_all, &adders[i]), 0);
    }
    for (uint32_t i = 0; i < THREADS; i++)
        pthread_join(threads[i], NULL);
    pthread_barrier_destroy(&start);
}

static void threads_agree_on_each_id_while_the_table_grows(void **state)
{
    (void)state;
    static struct adder adders[THREADS];
    for (unsigned round = 0; round < 30; round++) {
        struct memory memory = {0};
        struct ids ids;
        ids_init(&ids, &memory);
        add_together(&ids, adders);
        for (uint32_t object = 0; object < OBJECTS; object++) {
            uint32_t id = ids_find(&ids, hash_of(object), is_object, &object);
            assert_int_not_equal(id, 0);
            for (uint32_t i = 0; i < THREADS; i++)
                assert_int_equal(adders[i].got[object], id);
        }
        ids_close(&ids);
    }
}

/* Object 1 is added, and its comparison with object 0 is interrupted by the growth of the table. */
struct interrupted {
    uint32_t object;
    struct ids *ids;
    bool grown;
};

static bool grows_meanwhile(const void *wanted, uint32_t id)
{
    struct interrupted *interrupted = *(struct interrupted *const *)wanted;
    if (!interrupted->grown)
        add(interrupted->ids, 99, 5000, 0);
    interrupted->grown = true;
    return is_object(&interrupted->object, id);
}

static void an_id_is_not_left_behind_in_a_replaced_table(void **state)
{
    (void)state;
    struct memory memory = {0};
    struct ids ids;
    ids_init(&ids, &memory);
    add(&ids, 7, 0, 0);
    struct interrupted interrupted = {.object = 1, .ids = &ids}, *wanted = &interrupted;
    assert_int_equal(ids_add(&ids, 7, id_of(1, 0), id_of(1, 0), grows_meanwhile, (const void *)&wanted), id_of(1, 0));
    assert_true(interrupted.grown);
    assert_int_equal(ids_find(&ids, 7, is_object, &interrupted.object), id_of(1, 0));
    ids_close(&ids);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(objects_with_one_hash_keep_their_first_ids),
        cmocka_unit_test(threads_agree_on_each_id_while_the_table_grows),
        cmocka_unit_test(an_id_is_not_left_behind_in_a_replaced_table),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
