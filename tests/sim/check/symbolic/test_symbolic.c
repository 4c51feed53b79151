/* The symbolic search, compared with the explicit search. Set SEEDS to generate more scenarios. */
#include "tests/sim/check/reductions.h"
#include "tests/sim/check/state_list.h"

enum { STATES_MAX = 40000, POLLS_MAX = 20000 };

#define PRODUCER "producers: {p: {queue: q, every: 10ms}}\n"
#define CONSUMER "consumers: {c: {queue: q}}\n"
#define QUORUM "cluster: {nodes: 3, routing: forward}\nqueues: {q: {replication: quorum}}\n" PRODUCER
#define NO_FSYNC "queues: {q: {fsync: never}}\n" PRODUCER CONSUMER

static char *scenario_generated(uint32_t seed)
{
    static const char *const queues[] = {"",        "fsync: never",  "fsync: each",       "durable: false",
                                         "ttl: 1s", "max-length: 1", "delivery-limit: 1", "kind: log"};
    static const char *const replicated[] = {"replication: active", "replication: passive",
                                             "replication: passive, confirm-after: primary", "replication: quorum"};
    static const char *const producers[] = {"messages: 1", "messages: 2", "messages: 2, confirms: false",
                                            "messages: 1, retry: {attempts: 1}"};
    static const char *const consumers[] = {"", "", CONSUMER, "consumers: {c: {queue: q, prefetch: 1}}\n",
                                            "consumers: {c: {queue: q, ack: auto}}\n"};
    static const char *const bounds[] = {"faults: 0, timeouts: 1",
                                         "faults: 0, from: boot",
                                         "faults: 1",
                                         "faults: 1, elections: 1, disconnects: 0, suspicions: 0, restarts: 1",
                                         "faults: 1, restarts: 0",
                                         "faults: 1, kills: 0, power-offs: 0, reconnects: 1",
                                         "faults: 1, kills: 0, power-offs: 0, disconnects: 0, stops: 1",
                                         "faults: 1, kills: 0, power-offs: 0, disconnects: 0, disk-errors: 1",
                                         "faults: 1, power-offs: 0, disconnects: 0, suspicions: 0, corruptions: 1",
                                         "faults: 2, disconnects: 0, suspicions: 0",
                                         "kills: 1, power-offs: 0, disconnects: 1, suspicions: 0"};
    g_autoptr(GRand) rng = g_rand_new_with_seed(seed);
    uint32_t nodes = 1 + seed % 3;
    const char *queue = nodes > 1 ? DRAW(rng, replicated) : DRAW(rng, queues);
    const char *producer = DRAW(rng, producers), *consumer = DRAW(rng, consumers), *bound = DRAW(rng, bounds);
    return g_strdup_printf("cluster: {nodes: %u, routing: %s}\nqueues: {q: {%s}}\n"
                           "producers: {p: {queue: q, every: 10ms, %s}}\n%s"
                           "check: {%s, messages: %d, reorderings: unlimited, reduced: false}\n"
                           "expect: {lost: 0, duplicated: 0, messages.dropped: 0, messages.failed: 0}\n",
                           nodes, strstr(queue, "quorum") != NULL ? "forward" : "auto", queue, producer, consumer,
                           bound, nodes > 1 ? 1 : 2);
}

struct listed {
    struct state_list list; /* first, for state_list_add() */
    struct check_result result;
    uint64_t polls, states_max;
};

static const char *size_stop(void *context)
{
    struct listed *listed = context;
    return listed->list.count > listed->states_max || ++listed->polls > POLLS_MAX ? "size" : NULL;
}

static struct listed listed_search(const char *text, struct check_options options, uint64_t states_max)
{
    struct listed listed = {.states_max = states_max};
    options.visited = state_list_add;
    options.stop = size_stop;
    options.context = &listed;
    options.disks_off = options.groups_off = options.walks_off = options.rounds_only = true;
    listed.result = searched(text, options);
    state_list_sort(&listed.list);
    return listed;
}

static void listed_clear(struct listed *listed)
{
    free(listed->list.states);
    check_result_clear(&listed->result);
}

static bool is_subset(const struct listed *part, const struct listed *whole)
{
    for (size_t i = 0; i < part->list.count; i++)
        if (!state_list_has(&whole->list, part->list.states[i]))
            return false;
    return true;
}

/* check_run() replays each counterexample in a concrete world, and records any difference. */
static void assert_counterexample(const char *text, enum property property)
{
    struct check_result result =
        searched(text, (struct check_options){.symbolic = SYMBOLIC_ONLY, .expected = PROPERTIES(property)});
    if (result.verdict != CHECK_VIOLATION || result.untraced)
        fail_msg("no counterexample for %s:\n%s", property_name(property), text);
    assert_int_equal(result.traces[result.trace_count - 1].property, property);
    assert_int_equal(result.traces[result.trace_count - 1].differs, 0);
    check_result_clear(&result);
}

/* Returns false if the scenario is too large for the explicit search. */
static bool searches_agree(const char *text, bool collects, uint32_t *counterexamples)
{
    struct listed explicit = listed_search(text, (struct check_options){0}, STATES_MAX);
    bool small = explicit.result.verdict == CHECK_COMPLETE;
    if (small) {
        const struct check_options options = {.symbolic = SYMBOLIC_ONLY, .collects_often = collects};
        struct listed symbolic = listed_search(text, options, UINT64_MAX);
        assert_int_equal(symbolic.result.transitions, 0); /* the explicit search did not stand in */
        if (!answers_agree(&explicit.result, &symbolic.result) || !is_subset(&explicit, &symbolic) ||
            !is_subset(&symbolic, &explicit) || symbolic.result.elections != explicit.result.elections)
            fail_msg("%zu explicit and %zu symbolic states:\n%s", explicit.list.count, symbolic.list.count, text);
        for (struct property_set left = explicit.result.found; properties_any(left); ++*counterexamples)
            assert_counterexample(text, properties_take(&left));
        listed_clear(&symbolic);
    }
    listed_clear(&explicit);
    return small;
}

static void both_searches_reach_the_same_states_and_violations(G_GNUC_UNUSED void **state)
{
    uint32_t seeds = seeds_wanted(45), compared = 0, counterexamples = 0;
    for (uint32_t seed = 1; seed <= seeds; seed++) {
        g_autofree char *text = scenario_generated(seed);
        compared += searches_agree(text, seed % 2 == 0, &counterexamples);
    }
    print_message("%u of %u scenarios compared, %u counterexamples replayed\n", compared, seeds, counterexamples);
    assert_true(compared >= seeds / 3);
    assert_true(counterexamples >= seeds / 5);
}

static void they_agree_on_detectors_random_choices_and_full_windows(G_GNUC_UNUSED void **state)
{
    static const char *const texts[] = {
        "cluster: {nodes: 2}\nqueues: {q: {replication: passive}}\n" PRODUCER
        "check: {messages: 0, faults: 0, ticks: 4, elections: 1, reorderings: unlimited}\n",
        "queues: {q: {dispatch: random}}\n" PRODUCER "consumers: {c: {queue: q, count: 2}}\n"
        "check: {messages: 2, clients: 2, faults: 0, reorderings: unlimited}\n",
        "queues: {q: {fsync: never}}\n" PRODUCER "check: {messages: 7, faults: 0, reorderings: unlimited}\n",
    };
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++)
        if (!searches_agree(texts[i], false, &(uint32_t){0}))
            fail_msg("too large:\n%s", texts[i]);
}

static void slot_reuse_keeps_every_violation_and_invents_no_state(G_GNUC_UNUSED void **state)
{
    uint32_t compared = 0, smaller = 0;
    for (uint32_t seed = 1; seed <= seeds_wanted(45); seed++) {
        g_autofree char *generated = scenario_generated(seed);
        g_autoptr(GString) text = g_string_new(generated);
        if (seed % 3 == 0 || strstr(generated, "faults: 1") == NULL || strstr(generated, "kills: 0") != NULL)
            continue;
        g_string_replace(text, "reduced: false", "reduced: true", 1);
        struct listed full = listed_search(text->str, (struct check_options){0}, 5 * STATES_MAX / 2);
        if (full.result.verdict == CHECK_COMPLETE) {
            struct listed reused =
                listed_search(text->str, (struct check_options){.symbolic = SYMBOLIC_ONLY}, UINT64_MAX);
            if (!answers_agree(&full.result, &reused.result) || !is_subset(&reused, &full))
                fail_msg("seed %u:\n%s", seed, text->str);
            compared++;
            smaller += reused.list.count < full.list.count;
            listed_clear(&reused);
        }
        listed_clear(&full);
    }
    print_message("%u scenarios compared, %u with fewer states\n", compared, smaller);
    assert_true(smaller > 0);
}

static void a_counterexample_can_span_a_failover(G_GNUC_UNUSED void **state)
{
    assert_counterexample(QUORUM CONSUMER "expect: {duplicated: 0}\n"
                                          "check: {messages: 1, faults: 1, disconnects: 0, suspicions: 0}\n",
                          PROPERTY_NONE_DUPLICATED);
}

static const char *countdown_stop(void *context)
{
    int *left = context;
    return --*left < 0 ? "time" : NULL;
}

static void assert_no_claim(struct check_result *result, const char *reason)
{
    assert_int_equal(result->verdict, CHECK_TRUNCATED);
    assert_string_equal(result->truncated_by, reason);
    assert_int_equal(result->round_count, 0);
    assert_false(properties_any(tested_in(result)));
    check_result_clear(result);
}

static void a_search_that_stops_at_any_point_claims_nothing(G_GNUC_UNUSED void **state)
{
    uint32_t untraced = 0;
    struct check_options options = {
        .symbolic = SYMBOLIC_ONLY, .expected = PROPERTIES(PROPERTY_NONE_DUPLICATED), .stop = countdown_stop};
    for (int polls = 0;; polls++) {
        options.context = &(int){polls};
        struct check_result result =
            searched(NO_FSYNC "expect: {duplicated: 0}\ncheck: {messages: 1, faults: 1}\n", options);
        if (result.verdict == CHECK_VIOLATION) {
            check_result_clear(&result);
            break;
        }
        untraced += result.untraced;
        assert_no_claim(&result, "time");
    }
    assert_true(untraced > 0);
}

static void the_search_stops_at_the_memory_limit(G_GNUC_UNUSED void **state)
{
    const struct check_options options = {.symbolic = SYMBOLIC_ONLY, .memory_max_bytes = 20000000};
    struct check_result result = searched(QUORUM CONSUMER "check: {faults: 1}\n", options);
    assert_true(result.bytes < options.memory_max_bytes * 5 / 4);
    assert_no_claim(&result, "memory");
}

static bool always(G_GNUC_UNUSED void *context)
{
    return true;
}

static bool never(G_GNUC_UNUSED void *context)
{
    return false;
}

static double all_time(G_GNUC_UNUSED void *context)
{
    return 1;
}

static double no_time(G_GNUC_UNUSED void *context)
{
    return 0;
}

static uint32_t faults_in_every_order(const char *text, struct check_options options)
{
    options.symbolic = SYMBOLIC_LAST;
    options.rounds_only = true;
    options.stop = countdown_stop;
    options.context = &(int){400};
    struct check_result result = searched(text, options);
    uint32_t faults = 0;
    for (uint32_t i = 0; i < result.round_count; i++)
        if (result.rounds[i].reorderings == CHECK_UNLIMITED && !result.rounds[i].reduced)
            faults = result.rounds[i].faults;
    check_result_clear(&result);
    return faults;
}

static void the_rounds_hand_over_only_when_they_are_late_and_suffice(G_GNUC_UNUSED void **state)
{
    const char *text = NO_FSYNC "check: {messages: 1}\n";
    struct check_options options = {.time_used = all_time, .rounds_suffice = always};
    assert_true(faults_in_every_order(text, options) >= 1);
    options.rounds_suffice = never;
    assert_int_equal(faults_in_every_order(text, options), 0);
    options = (struct check_options){.time_used = no_time, .rounds_suffice = always};
    assert_int_equal(faults_in_every_order(text, options), 0);
}

static void explicit_bounds_and_unsupported_scenarios_keep_the_explicit_search(G_GNUC_UNUSED void **state)
{
    const struct {
        const char *text;
        struct property_set expected;
    } cases[] = {
        {.text = NO_FSYNC "check: {faults: 0, reorderings: 1}\n"},
        {.text = NO_FSYNC "check: {faults: 0, states: 100}\n"},
        {.text = NO_FSYNC "check: {faults: 0}\n", .expected = PROPERTIES_OF_LIVENESS},
        {.text = "queues: {q: {}, r: {}}\n" PRODUCER "consumers: {c: {queue: q, publish-to: r}}\n"
                 "check: {faults: 0, messages: 1}\n"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct check_result result =
            searched(cases[i].text, (struct check_options){.symbolic = SYMBOLIC_ONLY, .expected = cases[i].expected});
        assert_true(result.transitions > 0);
        check_result_clear(&result);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(both_searches_reach_the_same_states_and_violations),
        cmocka_unit_test(they_agree_on_detectors_random_choices_and_full_windows),
        cmocka_unit_test(slot_reuse_keeps_every_violation_and_invents_no_state),
        cmocka_unit_test(a_counterexample_can_span_a_failover),
        cmocka_unit_test(a_search_that_stops_at_any_point_claims_nothing),
        cmocka_unit_test(the_search_stops_at_the_memory_limit),
        cmocka_unit_test(the_rounds_hand_over_only_when_they_are_late_and_suffice),
        cmocka_unit_test(explicit_bounds_and_unsupported_scenarios_keep_the_explicit_search),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
