/* Loading `variants:`. Each variant is a scenario; the first one is the scenario itself. Overlays change, keep or
 * replace values. */
#include <glib/gstdio.h>

#include "models/base/units.h"
#include "models/broker/broker.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/loading.h"
#include "tests/sim/scenario/scenario_equal.h"

#define SHOP                                                                                                           \
    "name: shop\n"                                                                                                     \
    "cluster: {nodes: 3}\n"                                                                                            \
    "queues:\n"                                                                                                        \
    "  notes: {}\n"                                                                                                    \
    "  orders: {replication: passive, replicas: 2, confirm-after: primary, ship: {every: 100ms}, fsync: group}\n"      \
    "producers: {web: {queue: orders, rate: 200/s, size: 1KiB}}\n"                                                     \
    "consumers: {worker: {queue: orders, dedupe: {}}}\n"                                                               \
    "faults: [{name: kill, at: 10s, kill: leader of orders}, {at: 20s, pause: n1, for: 1s}]\n"                         \
    "expect: {lost: more than 0, duplicated: 0}\n"

static GPtrArray *all_of(const char *text, const char *const *sets)
{
    GPtrArray *problems, *scenarios = scenario_load_all_bytes("shop.yaml", text, strlen(text), sets, &problems);
    char *messages = problems_text(problems);
    assert_string_equal(messages, "");
    g_free(messages);
    g_ptr_array_unref(problems);
    return scenarios;
}

/* The scenario of the shop with one variant `v` that has this overlay. */
static GPtrArray *shop_with(const char *overlay, const char *const *sets)
{
    char *text = g_strdup_printf(SHOP "variants:\n  v: %s\n", overlay);
    GPtrArray *scenarios = all_of(text, sets);
    assert_int_equal(scenarios->len, 2);
    g_free(text);
    return scenarios;
}

static const struct scenario *variant_of(const GPtrArray *scenarios)
{
    return g_ptr_array_index(scenarios, 1);
}

static const struct scenario_queue *orders_of(const GPtrArray *scenarios)
{
    return &variant_of(scenarios)->queues[1];
}

static void the_scenario_comes_first_and_then_its_variants_in_order(void **state)
{
    (void)state;
    static const char *const names[] = {NULL, "sync", "async", "active"};
    GPtrArray *scenarios = all_of(SHOP "variants: {sync: {seed: 7}, async: {}, active: {}}\n", NULL);
    assert_int_equal(scenarios->len, 4);
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = g_ptr_array_index(scenarios, i);
        if (names[i])
            assert_string_equal(scenario->variant, names[i]);
        else
            assert_null(scenario->variant);
        assert_int_equal(scenario->seed, i == 1 ? 7 : 1);
    }
    assert_string_equal(((const struct scenario *)g_ptr_array_index(scenarios, 0))->name, "shop");
    assert_string_equal(((const struct scenario *)g_ptr_array_index(scenarios, 2))->name, "shop (async)");
    g_ptr_array_unref(scenarios);
}

static void mappings_merge_and_everything_else_stays(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{queues: {orders: {confirm-after: all}}, producers: {web: {size: 2KiB}}}", NULL);
    const struct scenario *scenario = variant_of(scenarios), *base = g_ptr_array_index(scenarios, 0);
    assert_int_equal(scenario->queues[1].confirm_after, CONFIRM_AFTER_ALL);
    assert_int_equal(scenario->queues[1].ship_every_ns, 100 * NS_PER_MS);
    assert_int_equal(scenario->queues[1].fsync, FSYNC_GROUP);
    assert_int_equal(scenario->producers[0].size_bytes, 2048);
    assert_int_equal(scenario->producers[0].interval.a, 5 * NS_PER_MS);
    assert_int_equal(scenario->fault_count, 2);
    assert_int_equal(base->queues[1].confirm_after, CONFIRM_AFTER_PRIMARY);
    assert_int_equal(base->producers[0].size_bytes, 1024);
    g_ptr_array_unref(scenarios);
}

static void a_path_is_a_key_of_a_variant(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{cluster.client_detector.timeout: 2s, queues.orders.confirm-after: all, "
                                     "producers.web.every: 10ms, faults.kill.at: 5s, expect.lost: 0}",
                                     NULL);
    const struct scenario *scenario = variant_of(scenarios);
    assert_int_equal(scenario->client_detector.timeout_ns, 2 * NS_PER_S);
    assert_int_equal(orders_of(scenarios)->confirm_after, CONFIRM_AFTER_ALL);
    assert_int_equal(orders_of(scenarios)->fsync, FSYNC_GROUP);
    assert_int_equal(scenario->producers[0].interval.a, 10 * NS_PER_MS);
    assert_int_equal(scenario->fault_count, 2);
    assert_int_equal(scenario->faults[0].at.a, 5 * NS_PER_S);
    assert_int_equal(scenario->expectation_count, 2);
    g_ptr_array_unref(scenarios);
}

static void a_wrong_path_in_a_variant_is_reported_at_its_part(void **state)
{
    (void)state;
    assert_problems(SMALLEST "variants: {a: {cluster.client-detectr.timeout: 2s}, b: {queues.ordrs.fsync: never},\n"
                             "  c: {duration.x: 3, variants.d: {}}, e: {faults.: 1}}\n",
                    "3:24: variant 'a': unknown key 'client-detectr', did you mean 'client-detector'?\n"
                    "3:64: variant 'b': there is no 'ordrs' in queues, did you mean 'orders'?\n"
                    "4:16: variant 'c': 'duration' is a single value without keys\n"
                    "4:22: a variant cannot contain variants\n"
                    "4:50: variant 'e': expected a name\n");
}

static void an_empty_overlay_is_the_scenario(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{name: other}", NULL);
    struct scenario *scenario = g_ptr_array_index(scenarios, 1);
    assert_string_equal(scenario->name, "other (v)");
    g_free(scenario->name);
    scenario->name = g_strdup("shop");
    assert_scenarios_equal(scenario, g_ptr_array_index(scenarios, 0));
    g_ptr_array_unref(scenarios);
}

static void lists_are_replaced(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{faults: [{at: 5s, disconnect: n2}]}", NULL);
    assert_int_equal(variant_of(scenarios)->fault_count, 1);
    assert_ptr_equal(variant_of(scenarios)->faults[0].kind, &fault_disconnect);
    g_ptr_array_unref(scenarios);
    scenarios = shop_with("{faults: []}", NULL);
    assert_int_equal(variant_of(scenarios)->fault_count, 0);
    g_ptr_array_unref(scenarios);
}

static void an_expectation_replaces_only_that_of_its_name(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{expect: {lost: 0}}", NULL);
    assert_int_equal(variant_of(scenarios)->expectation_count, 2);
    assert_string_equal(variant_of(scenarios)->expectations[0].text, "duplicated = 0");
    assert_string_equal(variant_of(scenarios)->expectations[1].text, "lost = 0");
    assert_int_equal(((const struct scenario *)g_ptr_array_index(scenarios, 0))->expectation_count, 2);
    g_ptr_array_unref(scenarios);
}

static void queues_keep_their_order_and_new_ones_follow(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{queues: {more: {}, notes: {durable: false}}}", NULL);
    assert_int_equal(variant_of(scenarios)->queue_count, 3);
    assert_string_equal(variant_of(scenarios)->queues[0].name, "notes");
    assert_false(variant_of(scenarios)->queues[0].durable);
    assert_string_equal(variant_of(scenarios)->queues[2].name, "more");
    g_ptr_array_unref(scenarios);
}

static void a_new_replication_resets_what_belongs_to_it(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{queues: {orders: {replication: active}}}", NULL);
    assert_int_equal(orders_of(scenarios)->replication, REPLICATION_ACTIVE);
    assert_int_equal(orders_of(scenarios)->acks_needed, 1);
    assert_int_equal(orders_of(scenarios)->ship_every_ns, 0);
    assert_int_equal(orders_of(scenarios)->replicas, 6);
    assert_int_equal(orders_of(scenarios)->fsync, FSYNC_GROUP);
    g_ptr_array_unref(scenarios);
    scenarios = shop_with("{queues: {orders: {confirm-after: majority, replication: active}}}", NULL);
    assert_int_equal(orders_of(scenarios)->acks_needed, 2);
    g_ptr_array_unref(scenarios);
    scenarios = shop_with("{queues: {orders: {replication: none}}}", NULL);
    assert_int_equal(orders_of(scenarios)->replicas, 2);
    g_ptr_array_unref(scenarios);
}

static void the_same_replication_again_resets_nothing(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{queues: {orders: {replication: passive}}}", NULL);
    assert_int_equal(orders_of(scenarios)->confirm_after, CONFIRM_AFTER_PRIMARY);
    assert_int_equal(orders_of(scenarios)->ship_every_ns, 100 * NS_PER_MS);
    g_ptr_array_unref(scenarios);
}

static void other_arrivals_replace_those_of_the_file(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{producers: {web: {every: 3ms}}, queues: {orders: {ship: {delay: 2ms}}}}", NULL);
    assert_int_equal(variant_of(scenarios)->producers[0].arrivals, ARRIVALS_PERIODIC);
    assert_int_equal(orders_of(scenarios)->ship_every_ns, 0);
    assert_int_equal(orders_of(scenarios)->ship_delay_ns, 2 * NS_PER_MS);
    g_ptr_array_unref(scenarios);
}

static void a_routing_key_replaces_the_queue_of_the_file(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{producers: {web: {routing-key: nowhere}}}", NULL);
    assert_int_equal(variant_of(scenarios)->producers[0].queue, SCENARIO_UNROUTABLE);
    g_ptr_array_unref(scenarios);
}

static void a_word_gives_way_to_a_mapping_and_back(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{queues: {orders: {fsync: {group: 5ms}}}}", NULL);
    assert_int_equal(orders_of(scenarios)->fsync_interval_ns, 5 * NS_PER_MS);
    g_ptr_array_unref(scenarios);
}

static void a_background_fsync_replaces_a_group(void **state)
{
    (void)state;
    static const char *const sets[] = {"queues.orders.fsync.group=5ms", NULL};
    GPtrArray *scenarios = shop_with("{queues: {orders: {fsync: {background: 1m}}}}", sets);
    assert_int_equal(orders_of(scenarios)->fsync, FSYNC_BACKGROUND);
    assert_int_equal(orders_of(scenarios)->fsync_interval_ns, 60 * NS_PER_S);
    g_ptr_array_unref(scenarios);
}

static struct tree_node *tree_of(const char *text)
{
    struct problems problems;
    problems_init(&problems, "");
    struct tree_node *root = tree_read(text, strlen(text), (struct place){0, 1, 1}, &problems);
    problems_clear(&problems);
    assert_non_null(root);
    return root;
}

static void a_new_kind_resets_its_siblings(void **state)
{
    (void)state;
    static const struct {
        const char *overlay;
        bool kept;
    } cases[] = {
        {"kind: phi", false}, {"kind: heartbeat", true}, {"timeout: 2s", true}, {"kind: phi, timeout: 2s", false}};
    struct tree_node *base = tree_of("cluster: {detector: {timeout: 9s, window: 5}}");
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        char *text = g_strdup_printf("cluster: {detector: {%s}}", cases[i].overlay);
        struct tree_node *overlay = tree_of(text), *merged = overlay_laid(base, overlay);
        const struct tree_node *detector = tree_get(tree_get(merged, "cluster"), "detector");
        assert_int_equal(tree_get(detector, "window") != NULL, cases[i].kept);
        tree_free(merged);
        tree_free(overlay);
        g_free(text);
    }
    tree_free(base);
}

/* ---- with --set ---- */

static void a_set_reaches_every_variant(void **state)
{
    (void)state;
    static const char *const sets[] = {"duration=90s", "producers.web.rate=10/s", NULL};
    GPtrArray *scenarios = shop_with("{queues: {orders: {confirm-after: all}}}", sets);
    assert_int_equal(variant_of(scenarios)->duration_ns, 90 * NS_PER_S);
    assert_int_equal(variant_of(scenarios)->producers[0].interval.a, 100 * NS_PER_MS);
    assert_int_equal(orders_of(scenarios)->confirm_after, CONFIRM_AFTER_ALL);
    g_ptr_array_unref(scenarios);
}

static void a_set_wins_over_what_an_overlay_says_too(void **state)
{
    (void)state;
    static const char *const sets[] = {"queues.orders.confirm-after=one", "expect.lost=< 5", "faults.kill.at=9s", NULL};
    GPtrArray *scenarios = shop_with("{queues: {orders: {confirm-after: all}}, expect: {duplicated: 0}, "
                                     "faults: [{at: 1s, pause: n1}, {name: kill, at: 30s, kill: n2}]}",
                                     sets);
    assert_int_equal(orders_of(scenarios)->confirm_after, CONFIRM_AFTER_ONE);
    assert_int_equal(variant_of(scenarios)->expectation_count, 2);
    assert_int_equal(variant_of(scenarios)->faults[1].at.a, 9 * NS_PER_S);
    g_ptr_array_unref(scenarios);
}

static void a_set_that_the_new_kind_lacks_is_dropped_with_a_note(void **state)
{
    (void)state;
    const char *sets[] = {"queues.orders.ship.every=1s", "queues.orders.confirm-after=all", NULL};
    static const char text[] = SHOP "variants: {v: {queues: {orders: {replication: active}}}}\n";
    for (guint dropped = 1; dropped <= 2; dropped++) {
        GPtrArray *notes, *scenarios = scenario_load_all_bytes("shop.yaml", text, strlen(text), sets, &notes);
        assert_int_equal(((const struct scenario *)scenarios->pdata[0])->queues[1].ship_every_ns, NS_PER_S);
        assert_int_equal(orders_of(scenarios)->ship_every_ns, 0);
        assert_int_equal(notes->len, dropped);
        g_ptr_array_unref(notes);
        g_ptr_array_unref(scenarios);
        sets[1] = "queues.orders.confirm-after=primary"; /* this would be an error as an overlay of `active` */
    }
}

static void a_set_may_name_a_variant(void **state)
{
    (void)state;
    static const char *const sets[] = {"variants.v.queues.orders.confirm-after=one", NULL};
    GPtrArray *scenarios = shop_with("{queues: {orders: {confirm-after: all}}}", sets);
    assert_int_equal(orders_of(scenarios)->confirm_after, CONFIRM_AFTER_ONE);
    assert_int_equal(((const struct scenario *)g_ptr_array_index(scenarios, 0))->queues[1].confirm_after,
                     CONFIRM_AFTER_PRIMARY);
    g_ptr_array_unref(scenarios);
}

/* ---- one of them ---- */

/* The scenario of a file with the variants sync and async. */
static struct scenario *one_of_file(const char *variant, char **ret_problems)
{
    GPtrArray *problems;
    bool io_error;
    char *folder = g_dir_make_tmp(NULL, NULL), *path = g_build_filename(folder, "shop.yaml", NULL);
    assert_true(g_file_set_contents(path, SHOP "variants: {sync: {}, async: {}}\n", -1, NULL));
    struct scenario *scenario = scenario_load_variant(path, variant, NULL, &problems, &io_error);
    assert_false(io_error);
    *ret_problems = problems_text(problems);
    g_ptr_array_unref(problems);
    assert_int_equal(g_remove(path) + g_rmdir(folder), 0);
    g_free(folder);
    g_free(path);
    return scenario;
}

static void a_variant_is_picked_by_its_name(void **state)
{
    (void)state;
    char *problems;
    struct scenario *scenario = one_of_file("async", &problems);
    assert_string_equal(scenario->variant, "async");
    scenario_free(scenario);
    g_free(problems);
    scenario = one_of_file(NULL, &problems);
    assert_null(scenario->variant);
    scenario_free(scenario);
    g_free(problems);
}

static void base_picks_the_scenario_itself(void **state)
{
    (void)state;
    char *problems;
    struct scenario *scenario = one_of_file("base", &problems);
    assert_non_null(scenario);
    assert_null(scenario->variant);
    scenario_free(scenario);
    g_free(problems);
}

static void a_variant_that_is_not_there_is_a_problem(void **state)
{
    (void)state;
    char *problems;
    assert_null(one_of_file("asnyc", &problems));
    assert_string_equal(problems, "0:0: there is no variant 'asnyc', did you mean 'async'?\n");
    g_free(problems);
    assert_null(one_of_file("quorum", &problems));
    assert_string_equal(problems, "0:0: there is no variant 'quorum'; the scenario has sync, async\n");
    g_free(problems);
}

static void a_variant_explains_itself_as_a_scenario(void **state)
{
    (void)state;
    GPtrArray *scenarios = shop_with("{queues: {orders: {replication: active}}, expect: {lost: 0}}", NULL);
    char *text = scenario_explain(variant_of(scenarios), 1);
    assert_null(strstr(text, "variants"));
    struct scenario *again = loaded(text);
    assert_scenarios_equal(variant_of(scenarios), again);
    scenario_free(again);
    g_free(text);
    g_ptr_array_unref(scenarios);
}

static void many_variants_of_a_large_scenario_are_refused(void **state)
{
    (void)state;
    GString *text = g_string_new(SMALLEST "variants:\n");
    for (unsigned i = 1; i <= 30; i++)
        g_string_append_printf(text, "  v%u: {}\n", i);
    g_string_append(text, "faults:\n");
    for (unsigned i = 0; i < 10000; i++)
        g_string_append(text, "  - {at: 1s, pause: n1, for: 1s}\n");
    assert_problems(text->str, "4:3: the variants of this scenario need too much memory: use fewer\n");
    g_string_free(text, TRUE);
}

/* The example in the documentation, with its variants. */
static void the_example_of_the_language_loads_and_explains_itself(void **state)
{
    (void)state;
    GPtrArray *scenarios =
        all_of("name: primary crash with asynchronous backups\n"
               "duration: 60s\n"
               "cluster: {nodes: 3}\n"
               "queues: {orders: {replication: passive, confirm-after: primary, ship: {every: 100ms}}}   # in batches\n"
               "producers: {web: {queue: orders, rate: 200/s}}\n"
               "consumers: {worker: {queue: orders, count: 2, prefetch: 10, dedupe: {}}}\n"
               "faults:\n"
               "  - {at: 9s, stall: consumer worker, for: 3s}           # a backlog\n"
               "  - {name: kill, at: 10s, kill: leader of orders, restart: 15s}\n"
               "expect: {lost: more than 0}                             # and the run shows it\n"
               "variants:\n"
               "  active: {queues: {orders: {replication: active, confirm-after: all}}, expect: {lost: 0}}\n"
               "  async:  {queues: {orders: {replication: passive, confirm-after: primary}}}\n"
               "  semi:   {queues: {orders: {replication: passive, confirm-after: one}}}\n"
               "  sync:   {queues: {orders: {replication: passive, confirm-after: all}}, expect: {lost: 0}}\n",
               NULL);
    static const uint8_t after[] = {CONFIRM_AFTER_PRIMARY, 0, CONFIRM_AFTER_PRIMARY, CONFIRM_AFTER_ONE,
                                    CONFIRM_AFTER_ALL};
    assert_int_equal(scenarios->len, 5);
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = g_ptr_array_index(scenarios, i);
        bool active = i == 1;
        assert_int_equal(scenario->queues[0].replication, active ? REPLICATION_ACTIVE : REPLICATION_PASSIVE);
        assert_int_equal(scenario->queues[0].confirm_after, after[i]);
        assert_int_equal(scenario->queues[0].ship_every_ns, active ? 0 : 100 * NS_PER_MS);
        assert_int_equal(scenario->faults[1].target.kind, SELECT_PRIMARY);
        char *text = scenario_explain(scenario, scenario->seed);
        struct scenario *again = loaded(text);
        assert_scenarios_equal(scenario, again);
        scenario_free(again);
        g_free(text);
    }
    g_ptr_array_unref(scenarios);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_scenario_comes_first_and_then_its_variants_in_order),
        cmocka_unit_test(mappings_merge_and_everything_else_stays),
        cmocka_unit_test(a_path_is_a_key_of_a_variant),
        cmocka_unit_test(a_wrong_path_in_a_variant_is_reported_at_its_part),
        cmocka_unit_test(an_empty_overlay_is_the_scenario),
        cmocka_unit_test(lists_are_replaced),
        cmocka_unit_test(an_expectation_replaces_only_that_of_its_name),
        cmocka_unit_test(queues_keep_their_order_and_new_ones_follow),
        cmocka_unit_test(a_new_replication_resets_what_belongs_to_it),
        cmocka_unit_test(the_same_replication_again_resets_nothing),
        cmocka_unit_test(other_arrivals_replace_those_of_the_file),
        cmocka_unit_test(a_routing_key_replaces_the_queue_of_the_file),
        cmocka_unit_test(a_word_gives_way_to_a_mapping_and_back),
        cmocka_unit_test(a_background_fsync_replaces_a_group),
        cmocka_unit_test(a_new_kind_resets_its_siblings),
        cmocka_unit_test(a_set_reaches_every_variant),
        cmocka_unit_test(a_set_wins_over_what_an_overlay_says_too),
        cmocka_unit_test(a_set_that_the_new_kind_lacks_is_dropped_with_a_note),
        cmocka_unit_test(a_set_may_name_a_variant),
        cmocka_unit_test(a_variant_is_picked_by_its_name),
        cmocka_unit_test(base_picks_the_scenario_itself),
        cmocka_unit_test(a_variant_that_is_not_there_is_a_problem),
        cmocka_unit_test(a_variant_explains_itself_as_a_scenario),
        cmocka_unit_test(many_variants_of_a_large_scenario_are_refused),
        cmocka_unit_test(the_example_of_the_language_loads_and_explains_itself),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
