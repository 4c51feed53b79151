/* Reductions, compared with the full search: states that differ only in what no later step reads are one state
 * (state_keys.c), and so are crashes that leave the same disk and frames. SEEDS in the environment chooses more drawn
 * scenarios. */
#include "tests/sim/check/reductions.h"

enum { STATES_MAX = 20000 };

static char *scenario_drawn(uint32_t seed)
{
    static const char *const queues[] = {"",        "fsync: never",  "fsync: each",       "durable: false",
                                         "ttl: 1s", "max-length: 1", "delivery-limit: 1", "kind: log"};
    static const char *const replicated[] = {"replication: active", "replication: passive",
                                             "replication: passive, confirm-after: primary", "replication: quorum"};
    static const char *const producers[] = {"messages: 1", "messages: 2", "messages: 2, confirms: false",
                                            "messages: 1, retry: {attempts: 1}"};
    static const char *const consumers[] = {"", "prefetch: 1", "ack: auto", "dedupe: {}"};
    static const char *const faults[] = {"faults: 0", "faults: 1, restarts: 0",
                                         "faults: 1, disconnects: 0, restarts: 1",
                                         "faults: 1, kills: 0, power-offs: 0, suspicions: 0"};
    g_autoptr(GRand) rng = g_rand_new_with_seed(seed);
    bool cluster = seed % 3 == 0;
    const char *queue = cluster ? DRAW(rng, replicated) : DRAW(rng, queues);
    const char *producer = DRAW(rng, producers), *consumer = DRAW(rng, consumers), *fault = DRAW(rng, faults);
    return g_strdup_printf("cluster: {nodes: %d, routing: %s}\nqueues: {q: {%s}}\n"
                           "producers: {p: {queue: q, every: 10ms, %s}}\n"
                           "consumers: {c: {queue: q, %s}}\ncheck: {%s, reorderings: %s, states: %d}\n"
                           "expect: {lost: 0, duplicated: 0, messages.dropped: 0, messages.failed: 0}\n",
                           cluster ? 3 : 1, strstr(queue, "quorum") != NULL ? "forward" : "auto", queue, producer,
                           consumer, fault, cluster ? "0" : "unlimited", STATES_MAX);
}

struct comparison {
    uint32_t seeds, ended;
    uint32_t fewer_states, fewer_transitions; /* of the reduced searches */
    struct property_set met;
};

/* No fate ends these searches, so each one finds all that can happen. */
static struct comparison compared_with(struct check_options off)
{
    struct comparison all = {.seeds = seeds_wanted(24)};
    off.walks_off = true; /* they use no forms */
    for (uint32_t seed = 1; seed <= all.seeds; seed++) {
        g_autofree char *text = scenario_drawn(seed);
        struct check_result full = searched(text, off);
        struct check_result reduced = searched(text, (struct check_options){.walks_off = true});
        if (full.truncated_by == NULL) {
            if (!answers_agree(&reduced, &full) || full.verdict == CHECK_VIOLATION)
                fail_msg("seed %u:\n%s", seed, text);
            all.ended++;
            all.fewer_states += reduced.states < full.states;
            all.fewer_transitions += reduced.transitions < full.transitions;
            properties_join(&all.met, full.found);
        }
        check_result_clear(&full);
        check_result_clear(&reduced);
    }
    print_message("%u full searches ended; the reduced one had fewer states in %u, and fewer transitions in %u\n",
                  all.ended, all.fewer_states, all.fewer_transitions);
    assert_true(2 * all.ended >= all.seeds);
    assert_true(properties_has(all.met, PROPERTY_NONE_LOST) && properties_has(all.met, PROPERTY_NONE_DUPLICATED));
    return all;
}

static void canonical_forms_keep_all_fates_and_goals(G_GNUC_UNUSED void **state)
{
    struct comparison all = compared_with((struct check_options){.forms_off = true});
    assert_true(2 * all.fewer_states >= all.ended);
}

static void the_omitted_crashes_reach_no_other_fate_or_goal(G_GNUC_UNUSED void **state)
{
    struct comparison all = compared_with((struct check_options){.cuts_off = true});
    assert_true(4 * all.fewer_transitions >= all.ended);
    assert_true(4 * all.fewer_states <= all.ended); /* most lead to states that other crashes reach */
}

static void the_disks_of_nodes_that_stay_down_decide_no_fate_or_goal(G_GNUC_UNUSED void **state)
{
    struct comparison all = compared_with((struct check_options){.disks_off = true});
    assert_true(8 * all.fewer_states >= all.ended);
}

/* The crashes of this node differ only in its disk, and the restart reads it. */
static void a_disk_counts_while_its_node_can_restart(G_GNUC_UNUSED void **state)
{
    static const char *const text = "queues: {q: {fsync: each}}\nproducers: {p: {queue: q, every: 1s}}\n"
                                    "check: {messages: 2, faults: 1, restarts: 1, reorderings: unlimited}\n";
    struct check_result reduced = searched(text, (struct check_options){0});
    struct check_result full = searched(text, (struct check_options){.disks_off = true});
    assert_int_equal(full.verdict, CHECK_COMPLETE);
    assert_int_equal(reduced.states, full.states);
    check_result_clear(&reduced);
    check_result_clear(&full);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(canonical_forms_keep_all_fates_and_goals),
        cmocka_unit_test(the_omitted_crashes_reach_no_other_fate_or_goal),
        cmocka_unit_test(the_disks_of_nodes_that_stay_down_decide_no_fate_or_goal),
        cmocka_unit_test(a_disk_counts_while_its_node_can_restart),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
