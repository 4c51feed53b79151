/* The index of bindings finds the same queues as a look at every binding. */
#include "tests/sim/scenario/loaded.h"

#include "sim/scenario/loading.h"

enum { SEEDS = 20, QUEUES = 40 };

/* Appends a random key and closes its mapping. */
static void key_append(GString *text, GRand *chance)
{
    static const char *const words[] = {"a", "b", "c", "", "*", "#"};
    g_string_append(text, "routing-key: \"");
    for (int left = g_rand_int_range(chance, 0, 4); left > 0; left--)
        g_string_append_printf(text, "%s%s", words[g_rand_int_range(chance, 0, G_N_ELEMENTS(words))],
                               left > 1 ? "." : "");
    g_string_append(text, "\"}\n");
}

static struct scenario *scenario_draw(guint32 seed)
{
    g_autoptr(GRand) chance = g_rand_new_with_seed(seed);
    g_autoptr(GString) text = g_string_new("exchanges: {x: {type: topic}}\nqueues:\n");
    for (unsigned i = 0; i < QUEUES; i++)
        g_string_append_printf(text, "  q%u: {}\n", i);
    g_string_append(text, "bindings:\n");
    for (unsigned i = 0; i < QUEUES; i++) {
        g_string_append_printf(text, "  - {exchange: x, queue: q%u, ", i);
        key_append(text, chance);
    }
    g_string_append(text, "producers:\n");
    for (unsigned i = 0; i < QUEUES; i++) {
        g_string_append_printf(text, "  p%u: {exchange: x, rate: 1/s, ", i);
        key_append(text, chance);
    }
    return loaded(text->str);
}

static void a_key_enters_exactly_the_queues_whose_pattern_matches(void **state)
{
    (void)state;
    for (guint32 seed = 1; seed <= SEEDS; seed++) {
        struct scenario *scenario = scenario_draw(seed);
        for (uint32_t i = 0; i < scenario->producer_count; i++)
            for (uint32_t queue = 0; queue < QUEUES; queue++)
                assert_int_equal(
                    scenario_producer_enters(&scenario->producers[i], queue),
                    topic_matches(scenario->bindings[queue].routing_key, scenario->producers[i].routing_key));
        scenario_free(scenario);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_key_enters_exactly_the_queues_whose_pattern_matches),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
