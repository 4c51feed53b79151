/* The search for a fix and the proof of a cause read one scenario at the same time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>

#include "sim/scenario/yaml/tree.h"

enum { THREADS = 4, MAPPINGS = 20, KEYS = 5000, SEARCHES = 40 };

struct search {
    struct tree_node *maps[MAPPINGS];
    gint misses;
};

/* The first searches in a long mapping build its index. */
static gpointer keys_find(gpointer data)
{
    struct search *search = data;
    for (guint map = 0; map < MAPPINGS; map++) {
        for (guint i = 0; i < SEARCHES; i++) {
            g_autofree char *key = g_strdup_printf("key-%u", i < SEARCHES / 2 ? i : KEYS - i);
            const struct tree_node *value = tree_get(search->maps[map], key);
            if (value == NULL || !g_str_equal(value->text, key))
                g_atomic_int_inc(&search->misses);
        }
    }
    return NULL;
}

static void threads_find_each_key_of_a_shared_mapping(G_GNUC_UNUSED void **state)
{
    struct search search = {.misses = 0};
    struct tree_node *original = tree_collection(TREE_MAP, (struct place){0});
    for (guint i = 0; i < KEYS; i++) {
        g_autofree char *key = g_strdup_printf("key-%u", i);
        tree_put(original, key, tree_text(key, original->at));
    }
    for (guint map = 0; map < MAPPINGS; map++)
        search.maps[map] = tree_copy(original);
    GThread *threads[THREADS];
    for (guint i = 0; i < THREADS; i++)
        threads[i] = g_thread_new("reader", keys_find, &search);
    for (guint i = 0; i < THREADS; i++)
        g_thread_join(threads[i]);
    for (guint map = 0; map < MAPPINGS; map++)
        tree_free(search.maps[map]);
    tree_free(original);
    assert_int_equal(search.misses, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(threads_find_each_key_of_a_shared_mapping),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
