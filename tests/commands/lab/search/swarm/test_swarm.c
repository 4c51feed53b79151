/* What the swarm draws. tests/commands/lab/search/swarm/check_swarm runs drawn scenarios. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "commands/lab/search/internal.h"
#include "commands/lab/search/swarm/coverage_guide.h"
#include "commands/lab/search/swarm/swarm.h"
#include "commands/lab/search/swarm/value_range.h"
#include "models/base/units.h"
#include "sim/scenario/pipeline.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/world/event.h"

static struct scenario *drawn_from(const char *yaml, struct recipe recipe)
{
    struct problems problems;
    problems_init(&problems, "fixed");
    struct tree_node *fixed = tree_read(yaml, strlen(yaml), (struct place){.line = 1, .column = 1}, &problems);
    struct scenario *scenario = swarm_generate(&(struct swarm){.fixed = fixed, .file = "fixed"}, &recipe);
    tree_free(fixed);
    problems_clear(&problems);
    assert_non_null(scenario);
    return scenario;
}

static void scenario_unref(gpointer scenario)
{
    scenario_free(scenario);
}

static int scenarios_draw(void **state)
{
    *state = g_ptr_array_new_with_free_func(scenario_unref);
    for (uint64_t seed = 1; seed <= 1500; seed++)
        g_ptr_array_add(*state, drawn_from("{}", recipe_of_seed(seed)));
    return 0;
}

static int scenarios_free(void **state)
{
    g_ptr_array_unref(*state);
    return 0;
}

/* ---- the table of keys ---- */

/* Notes "PLACE NAME" for each key that does not have its default, and "PLACE NAME WORD" for each word. */
static void keys_note(GHashTable *seen, enum key_place place, const struct tree_node *map)
{
    for (guint i = 0; map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const struct tree_node *name = map->items->pdata[i], *value = map->items->pdata[i + 1];
        const struct key *key = key_find(place, name->text);
        if (value->kind != TREE_TEXT || g_strcmp0(value->text, key->fallback) != 0)
            g_hash_table_add(seen, g_strdup_printf("%u %s", key->place, key->name));
        if (key->shape == KEY_WORD)
            g_hash_table_add(seen, g_strdup_printf("%u %s %s", key->place, key->name, value->text));
        if (key->inner == IN_SCENARIO) /* headers are no keys */
            continue;
        if (key->shape != KEY_NAMED && value->kind != TREE_LIST)
            keys_note(seen, key->inner, value);
        else
            for (guint entry = 0; entry < value->items->len; entry++)
                keys_note(seen, key->inner, value->items->pdata[entry]);
    }
}

static void keys_demand(GHashTable *seen, const struct key *table, enum key_place place)
{
    for (const struct key *key = table; key->name != NULL; key++) {
        g_autofree char *name = g_strdup_printf("%u %s", key->place, key->name);
        if (key->place != place || key->not_drawn != NULL)
            continue;
        if (!g_hash_table_contains(seen, name))
            fail_msg("the swarm never changes '%s' of %s: give its row a valid .range, or a reason in .not_drawn",
                     key->name, key_place_name(place));
        if (key->inner != IN_SCENARIO)
            keys_demand(seen, keys_of(key->inner), key->inner);
    }
}

static void every_key_is_drawn_or_says_why_not(void **state)
{
    const GPtrArray *scenarios = *state;
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < scenarios->len; i++)
        keys_note(seen, IN_SCENARIO, ((const struct scenario *)scenarios->pdata[i])->source);
    struct tree_node *nothing = tree_collection(TREE_MAP, (struct place){.line = 1, .column = 1});
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct scenario *check = swarm_generate_check(&(struct swarm){.fixed = nothing, .file = "fixed"}, seed);
        assert_true(check->node_count <= (check->standby.nodes != 0 ? 5U : 3U) && check->queue_count <= 2 &&
                    check->fault_count == 0);
        assert_in_range(check->check.states_max, 1000, 800000);
        keys_note(seen, IN_SCENARIO, check->source);
        scenario_free(check);
    }
    tree_free(nothing);
    keys_demand(seen, keys, IN_SCENARIO);
    for (size_t i = 0; fault_kinds[i] != NULL; i++)
        if (fault_kinds[i]->targets != FAULT_PROGRAM)
            keys_demand(seen, fault_kinds[i]->keys, IN_FAULT);
}

static void faults_of_every_scope_hit_zones(void **state)
{
    const GPtrArray *scenarios = *state;
    unsigned scopes = 0;
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        for (uint32_t at = 0; at < scenario->fault_count; at++) {
            const struct scenario_fault *fault = &scenario->faults[at];
            if (fault->target.zone != 0 || (fault->group_count > 0 && fault->groups[0].members[0].zone != 0))
                scopes |= 1U << fault->kind->scope;
        }
    }
    assert_int_equal(scopes, 1 << FAULT_OF_ACTORS | 1 << FAULT_OF_LINK | 1 << FAULT_OF_GROUPS | 1 << FAULT_OF_BORDER);
}

static void a_range_of_words_leaves_out_none(void **state)
{
    const GPtrArray *scenarios = *state;
    g_autoptr(GHashTable) drawn = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL); /* also by a theme */
    for (guint i = 0; i < scenarios->len; i++)
        keys_note(drawn, IN_SCENARIO, ((const struct scenario *)scenarios->pdata[i])->source);
    for (const struct key *key = keys; key->name != NULL; key++) {
        if (key->words == scenario_tables.model_words) /* a new model must not change the scenario of a seed */
            continue;
        g_auto(GStrv) words = g_strsplit(key->shape == KEY_WORD && key->range != NULL ? key->words : "", "|", -1);
        for (guint i = 0; key->range != NULL && words[i] != NULL; i++) {
            g_autofree char *name = g_strdup_printf("%u %s %s", key->place, key->name, words[i]);
            if (g_strcmp0(words[i], key->fallback) != 0 && strstr(key->range, words[i]) == NULL &&
                !g_hash_table_contains(drawn, name))
                fail_msg("add '%s' to the .range of '%s'", words[i], key->name);
        }
    }
}

static void a_key_without_a_range_takes_part(void **state)
{
    (void)state;
    g_autofree char *word = range_of_key(&(struct key){.shape = KEY_WORD, .words = "head|tail"});
    g_autofree char *time = range_of_key(&(struct key){.shape = KEY_DURATION, .fallback = "20ms"});
    assert_string_equal(word, "head|tail");
    assert_string_equal(time, "-|<5..80>ms");
    assert_null(range_of_key(&(struct key){.shape = KEY_BOOL, .not_drawn = "a reason"}));
}

static void a_range_keeps_its_weights_and_bounds(void **state)
{
    struct stream rng;
    unsigned missing = 0, small = 0;
    (void)state;
    stream_seed(&rng, 1, DRAW_PICK, 0);
    for (unsigned i = 0; i < 4000; i++) {
        g_autofree char *text = range_generate("3*-|<2..511>ms", &rng, NULL, NULL);
        uint64_t number = text != NULL ? g_ascii_strtoull(text, NULL, 10) : 511;
        assert_in_range(number, 2, 511);
        missing += text == NULL;
        small += number < 32;
    }
    assert_in_range(missing, 2900, 3100);
    assert_in_range(small, 430, 570);
}

/* ---- scenarios ---- */

/* The events of rare rules need thousands of scenarios more than the other tests share, so only
 * the nightly tier demands them, with FULL_SIZE=1. */
static void faults_wait_for_every_event_and_clusters_have_every_size(void **state)
{
    GPtrArray *scenarios = *state;
    unsigned _BitInt(EVENT_KINDS) events = 0, wanted = 0, one = 1;
    uint64_t sizes = 0;
    bool full = g_getenv("FULL_SIZE") != NULL;
    for (unsigned kind = 0; kind < EVENT_SUBSCRIBED; kind++) /* the swarm draws no later one */
        if ((event_rows[kind].triggers & ~FAULT_PROGRAM) != 0)
            wanted |= one << kind;
    for (guint i = 0; i < scenarios->len || (full && events != wanted && i < 8000); i++) {
        if (i == scenarios->len)
            g_ptr_array_add(scenarios, drawn_from("{}", recipe_of_seed(i + 1)));
        const struct scenario *scenario = scenarios->pdata[i];
        sizes |= node_bit(scenario->node_count - 1);
        for (uint32_t fault = 0; fault < scenario->fault_count; fault++)
            events |= scenario->faults[fault].when.given ? one << scenario->faults[fault].when.event : 0;
    }
    assert_int_equal(sizes & nodes_below(7), nodes_below(7));
    assert_true((sizes & nodes_below(16)) >> 7 != 0);
    assert_true(sizes >> 16 != 0);
    assert_true((events & ~wanted) == 0);
    unsigned missing = 0;
    for (unsigned kind = 0; kind < EVENT_KINDS; kind++)
        if (((wanted & ~events) >> kind & 1) != 0) {
            print_message("no fault waits for '%s'\n", event_rows[kind].name);
            missing++;
        }
    assert_in_range(missing, 0, full ? 0 : 12);
}

/* tests/bench/bench_pairs.c lists all pairs that the swarm never draws. */
static void the_settings_of_kafka_meet_consumers_and_other_queues(void **state)
{
    const GPtrArray *scenarios = *state;
    unsigned groups = 0, queues = 0, quorums = 0;
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        bool consumed = scenario->controllers > 0 && scenario->consumer_count > 0;
        groups += consumed && scenario->has_logs;
        queues += consumed && !scenario->has_logs;
        quorums += scenario->ignores_kills && scenario->queues[0].quorum;
    }
    assert_true(groups >= 5 && queues >= 5 && quorums >= 5);
}

static void some_scenarios_lose_a_minority_for_good(void **state)
{
    const GPtrArray *scenarios = *state;
    unsigned some = 0;
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        uint64_t gone = 0;
        for (uint32_t fault = 0; !scenario->heal && fault < scenario->fault_count; fault++)
            if (scenario->faults[fault].kind->ends_with != NULL && !scenario->faults[fault].ends)
                gone |= scenario->faults[fault].target.nodes;
        assert_true(2 * (uint32_t)__builtin_popcountll(gone) < scenario->node_count);
        some += gone != 0;
    }
    assert_in_range(some, scenarios->len / 20, scenarios->len / 3);
}

static void some_stages_batch_their_results_without_confirms(void **state)
{
    const GPtrArray *scenarios = *state;
    unsigned some = 0;
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        for (uint32_t k = 0; k < scenario->producer_count; k++) {
            const struct scenario_producer *publisher = &scenario->producers[k];
            some += publisher->stage != 0 && !publisher->confirms && publisher->linger_ns > 0;
        }
    }
    assert_true(some >= 3);
}

static void two_groups_of_a_log_can_feed_one_deduplicating_stage(void **state)
{
    const GPtrArray *scenarios = *state;
    unsigned some = 0;
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        const struct scenario_consumer *all = scenario->consumers;
        some += scenario->consumer_count == 3 && all[0].publisher != 0 && all[1].publisher != 0 &&
                all[0].queue == all[1].queue && all[0].member.number != all[1].member.number &&
                consumer_uses_store(scenario, &all[2]);
    }
    assert_true(some >= 3);
}

static void a_drawn_scenario_reads_back_from_its_file(void **state)
{
    const GPtrArray *scenarios = *state;
    for (guint i = 0; i < 200; i++) {
        const struct scenario *drawn = scenarios->pdata[i];
        g_autoptr(GPtrArray) problems = NULL;
        g_autofree char *yaml = tree_yaml_short(drawn->source);
        struct scenario *read = scenario_load_bytes("fixed", yaml, strlen(yaml), NULL, &problems);
        assert_non_null(read);
        g_autofree char *one = scenario_explain(drawn, i + 1), *other = scenario_explain(read, read->seed);
        assert_string_equal(one, other);
        scenario_free(read);
    }
}

static void fixed_keys_stay_and_the_others_suit_them(void **state)
{
    const char *fixed = "{queues: {my orders: {min-in-sync: 2}}, drain: {for: 1s}, faults: [{at: 50s, kill: n4}],"
                        " producers: {web: {every: 70ms}}}";
    unsigned sizes = 0;
    (void)state;
    for (uint64_t seed = 1; seed <= 30; seed++) {
        struct scenario *scenario = drawn_from(fixed, recipe_of_seed(seed));
        assert_int_equal(scenario->queue_count, 1);
        assert_int_equal(scenario->queues[0].min_in_sync, 2);
        assert_int_equal(scenario->drain_ns, NS_PER_S);
        assert_int_equal(scenario->fault_count, 1);
        assert_int_equal(scenario->producers[0].interval.a, 70 * NS_PER_MS);
        assert_int_equal(scenario->producers[0].messages, 0);
        sizes |= 1u << scenario->node_count;
        scenario_free(scenario);
    }
    assert_int_equal(sizes & 0x3f, 0x30);
}

/* ---- the guide ---- */

static void a_relative_keeps_most_settings(void **state)
{
    const GPtrArray *scenarios = *state;
    unsigned same = 0;
    for (guint i = 0; i < 200; i++) {
        struct scenario *relative = drawn_from("{}", (struct recipe){.seeds = {i + 1, 5000 + i}, .count = 2});
        same += relative->duration_ns == ((const struct scenario *)scenarios->pdata[i])->duration_ns;
        assert_int_equal(relative->seed, 5000 + i);
        scenario_free(relative);
    }
    assert_in_range(same, 160, 190);
}

static void the_next_round_prefers_relatives_of_a_seed_with_a_rare_mark(void **state)
{
    struct guide guide = {0};
    unsigned fresh = 0, of_rare = 0;
    (void)state;
    for (uint64_t seed = 1; seed <= GUIDE_ROUND_SEEDS; seed++) {
        struct recipe recipe = guide_recipe(&guide, seed);
        assert_int_equal(recipe.count, 1);
        guide_learn(&guide, &recipe, (struct mark_set){.of_steps = {{1}}, .of_rules = {{seed == 7}}}, 1000);
    }
    for (uint64_t seed = 1000; seed < 2000; seed++) {
        struct recipe recipe = guide_recipe(&guide, seed);
        fresh += recipe.count == 1;
        of_rare += recipe.seeds[0] == 7;
    }
    assert_in_range(fresh, 450, 550);
    assert_in_range(fresh + of_rare, 950, 1000);
}

static void a_small_check_leaves_a_schedule_without_an_end(G_GNUC_UNUSED void **state)
{
    static const char text[] = "queues: {q: {dead-letter: {queue: q}}}\n"
                               "producers: {p: {queue: q, rate: 1/s}}\n"
                               "consumers: {c: {queue: q, reject: {poison-every: 1, requeue: false}}}\n"
                               "check: {messages: 1}\n";
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("circle.yaml", text, strlen(text), NULL, &problems);
    struct small_check *check = small_check_run(scenario, SMALL_CHECK_STATES_MAX);
    assert_string_equal(check->checked.result.truncated_by, "the limit of the hunt");
    assert_in_range(check->checked.result.depth, 1000, 1500);
    small_check_free(check);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_key_is_drawn_or_says_why_not),
        cmocka_unit_test(faults_of_every_scope_hit_zones),
        cmocka_unit_test(a_range_of_words_leaves_out_none),
        cmocka_unit_test(a_key_without_a_range_takes_part),
        cmocka_unit_test(a_range_keeps_its_weights_and_bounds),
        cmocka_unit_test(faults_wait_for_every_event_and_clusters_have_every_size),
        cmocka_unit_test(the_settings_of_kafka_meet_consumers_and_other_queues),
        cmocka_unit_test(some_scenarios_lose_a_minority_for_good),
        cmocka_unit_test(some_stages_batch_their_results_without_confirms),
        cmocka_unit_test(two_groups_of_a_log_can_feed_one_deduplicating_stage),
        cmocka_unit_test(a_drawn_scenario_reads_back_from_its_file),
        cmocka_unit_test(fixed_keys_stay_and_the_others_suit_them),
        cmocka_unit_test(a_relative_keeps_most_settings),
        cmocka_unit_test(the_next_round_prefers_relatives_of_a_seed_with_a_rare_mark),
        cmocka_unit_test(a_small_check_leaves_a_schedule_without_an_end),
    };
    return cmocka_run_group_tests(tests, scenarios_draw, scenarios_free);
}
