/* Settings without effect are reported as notes. Other settings are not. */
#include "tests/sim/scenario/loaded.h"

#define WEB "producers: {web: {queue: q, rate: 1/s}}\n"

static void assert_notes_with(const char *text, const char *const *sets, const char *expected)
{
    GPtrArray *notes;
    GPtrArray *scenarios = scenario_load_all_bytes("a-test.yaml", text, strlen(text), sets, &notes);
    char *messages = problems_text(notes);
    assert_string_equal(messages, expected);
    assert_non_null(scenarios);
    for (guint i = 0; i < notes->len; i++)
        assert_true(((const struct scenario_problem *)g_ptr_array_index(notes, i))->is_note);
    g_free(messages);
    g_ptr_array_unref(scenarios);
    g_ptr_array_unref(notes);
}

static void assert_notes(const char *text, const char *expected)
{
    assert_notes_with(text, NULL, expected);
}

/* Such a setting is an error, and a note in a stored scenario. */
static void assert_ignored(const char *text, const char *expected)
{
    g_autoptr(GPtrArray) problems = NULL;
    assert_null(scenario_load_all_bytes("a-test.yaml", text, strlen(text), NULL, &problems));
    g_autofree char *messages = problems_text(problems), *stored = g_strconcat(text, "schema: 4\n", NULL);
    assert_string_equal(messages, expected);
    assert_notes(stored, expected);
}

static void a_prefetch_bounds_nothing_that_is_acknowledged_by_itself(void **state)
{
    (void)state;
    assert_ignored("queues: {q: {}}\n" WEB "consumers: {c: {queue: q, ack: auto, prefetch: 5}}\n",
                   "3:48: 'prefetch' has no effect: with 'ack: auto', the broker sends messages without limit\n");
    assert_notes("queues: {q: {}}\n" WEB "consumers: {c: {queue: q, prefetch: 5}}\n", "");
}

static void automatic_acks_are_not_sent_in_batches(void **state)
{
    (void)state;
    assert_ignored("queues: {q: {}}\n" WEB "consumers: {c: {queue: q, ack: auto, ack-every: 200}}\n",
                   "3:49: 'ack-every' has no effect: with 'ack: auto', the consumer sends no acknowledgements\n");
    assert_notes("queues: {q: {}}\n" WEB "consumers: {c: {queue: q, ack-every: 5}}\n", "");
}

static void a_weight_needs_a_queue_that_dispatches_by_weight(void **state)
{
    (void)state;
    assert_ignored("queues: {q: {}}\n" WEB "consumers: {c: {queue: q, weight: 5}}\n",
                   "3:35: 'weight' has no effect: only a queue with 'dispatch: weighted' uses weights\n");
    assert_notes("queues: {q: {dispatch: weighted}}\n" WEB "consumers: {c: {queue: q, weight: 5}}\n", "");
}

static void who_asks_for_no_answer_waits_for_none(void **state)
{
    (void)state;
    assert_ignored(
        "queues: {q: {}}\n"
        "producers: {web: {queue: q, rate: 1/s, confirms: false, max-in-flight: 7,\n"
        "                  retry: {timeout: 1s, attempts: 3, backoff: 1s..2s}}}\n",
        "2:72: 'max-in-flight' has no effect: with 'confirms: false', no message waits for a confirm\n"
        "3:36: 'retry.timeout' has no effect: with 'confirms: false', the client expects no response\n"
        "3:50: 'retry.attempts' has no effect: with 'confirms: false', the client sends each message once\n");
}

static void a_message_that_a_queue_takes_is_never_returned(void **state)
{
    (void)state;
    assert_notes("queues: {q: {}}\nproducers: {web: {queue: q, rate: 1/s, mandatory: true}}\n",
                 "2:51: 'mandatory' has no effect: the queue exists, so no message is returned\n");
    assert_notes("queues: {q: {}}\nproducers: {web: {routing-key: x, rate: 1/s, mandatory: true}}\n", "");
}

static void a_queue_that_is_not_durable_syncs_nothing(void **state)
{
    (void)state;
    assert_ignored("queues: {q: {durable: false, fsync: {group: 5ms}}}\n" WEB,
                   "1:37: 'fsync' has no effect: with 'durable: false', nothing is written to disk\n");
}

static void queues_on_one_node_are_synced_as_the_strictest_asks(void **state)
{
    (void)state;
    assert_notes(
        "queues: {q: {fsync: never}, other: {}}\n" WEB,
        "1:21: 'fsync' has no effect: all queues of a node share a log, and another one has a stricter 'fsync'\n");
    assert_notes("cluster: {nodes: 2}\nqueues: {q: {fsync: never}, on n2: {}}\n" WEB, "");
    assert_notes("queues: {q: {fsync: never}, other: {durable: false}}\n" WEB, "");
}

static void nodes_that_have_nothing_to_say_to_one_another_watch_nobody(void **state)
{
    (void)state;
    static const char cluster[] = "cluster: {nodes: 3, detector: {timeout: 1s}, partition-handling: ignore}\n";
    static const char check[] = WEB "check: {suspicions: 1, reconnects: 1}\n";
    g_autofree char *alone = g_strconcat(cluster, "queues: {q: {}}\n", check, NULL);
    g_autofree char *passive = g_strconcat(cluster, "queues: {q: {replication: passive}}\n", check, NULL);
    assert_notes(alone, "1:41: 'detector.timeout' has no effect: nodes exchange messages only if a queue has "
                        "'replication: passive' or 'quorum'\n"
                        "1:66: 'partition-handling' has no effect: only queues with 'replication: passive' use it\n"
                        "4:21: 'suspicions' has no effect: nodes exchange messages only if a queue has 'replication: "
                        "passive' or 'quorum'\n"
                        "4:36: 'reconnects' has no effect: nodes exchange messages only if a queue has 'replication: "
                        "passive' or 'quorum'\n");
    assert_notes(passive, "");
}

static void only_a_detector_that_suspects_has_a_wait_of_its_own(void **state)
{
    (void)state;
    assert_notes("cluster: {nodes: 3}\nqueues: {q: {replication: quorum, election: {on-suspect: 9s}}}\n" WEB,
                 "2:58: 'election.on-suspect' has no effect: with 'cluster.detector: {kind: heartbeat}', "
                 "'on-disconnect' applies\n");
    assert_notes("cluster: {nodes: 3, detector: {kind: monitor}}\n"
                 "queues: {q: {replication: quorum, election: {on-suspect: 9s}}}\n" WEB,
                 "");
}

static void a_timeout_replaces_the_decision_of_the_detector(void **state)
{
    (void)state;
    assert_notes("cluster: {nodes: 3, detector: {kind: monitor}}\n"
                 "queues: {q: {replication: quorum, election: {on-suspect: 9s, timeout: 4s}}}\n" WEB,
                 "1:38: 'detector.kind' has no effect: with 'election.timeout' of a queue, nodes close connections "
                 "after that time\n"
                 "2:58: 'election.on-suspect' has no effect: 'election.timeout' applies\n");
}

static void only_manual_acknowledgements_return_messages(void **state)
{
    (void)state;
    const char *queue = "queues: {q: {delivery-limit: 3}}\n" WEB;
    g_autofree char *automatic = g_strconcat(queue, "consumers: {c: {queue: q, ack: auto}}\n", NULL);
    g_autofree char *manual = g_strconcat(queue, "consumers: {c: {queue: q}}\n", NULL);
    assert_ignored(automatic, "1:30: 'delivery-limit' has no effect: only consumers with 'ack: manual' return "
                              "messages, and the queue has none\n");
    assert_notes(manual, "");
}

static void a_kind_of_detector_between_nodes_that_do_not_talk_has_no_effect(void **state)
{
    (void)state;
    assert_notes("cluster: {nodes: 3, detector: {kind: phi, threshold: 9}}\nqueues: {q: {}}\n" WEB,
                 "1:38: 'detector.kind' has no effect: nodes exchange messages only if a queue has 'replication: "
                 "passive' or 'quorum'\n");
}

static void nodes_forward_only_to_quorum_queues(void **state)
{
    (void)state;
    assert_notes("cluster: {nodes: 3, routing: redirect}\nqueues: {q: {replication: passive}}\n" WEB,
                 "1:30: 'routing' has no effect: no node forwards messages either way\n");
    assert_notes("cluster: {nodes: 3, routing: forward, keep-clients: true}\nqueues: {q: {}}\n" WEB, "");
    assert_notes("cluster: {nodes: 3, keep-clients: true}\nqueues: {q: {replication: passive}}\n" WEB,
                 "1:35: 'keep-clients' has no effect: no node forwards; see 'cluster.routing'\n");
    assert_notes("cluster: {nodes: 3, routing: redirect}\nqueues: {q: {replication: quorum}}\n" WEB, "");
}

static void only_other_nodes_answer_for_a_queue(void **state)
{
    (void)state;
    static const char note[] =
        "2:27: 'unavailable' has no effect: it applies only to forwarding nodes, and not to active queues\n";
    assert_notes("cluster: {nodes: 1}\nqueues: {q: {unavailable: drop}}\n" WEB, note);
    assert_notes("cluster: {nodes: 3}\nqueues: {q: {unavailable: drop, replication: active}}\n" WEB, note);
    assert_notes("cluster: {nodes: 3}\nqueues: {q: {unavailable: drop}}\n" WEB, "");
}

static void only_restarted_nodes_need_time_to_boot(void **state)
{
    (void)state;
    static const char *const faults[] = {"", "faults: [{at: 1s, kill: consumer c}]\n",
                                         "faults: [{at: 1s, kill: n1}]\ndrain: {heal: none}\n",
                                         "faults: [{at: 1s, kill: n1}]\n"};
    for (size_t i = 0; i < G_N_ELEMENTS(faults); i++) {
        g_autofree char *text = g_strconcat("cluster: {boot-time: uniform(4s..11s)}\n", SMALLEST,
                                            "consumers: {c: {queue: orders}}\n", faults[i], NULL);
        assert_notes(text, i == 3 ? "" : "1:22: 'boot-time' has no effect: no fault restarts a node\n");
    }
}

static void what_some_variant_reads_has_an_effect(void **state)
{
    (void)state;
    static const char text[] = "cluster: {nodes: 3, detector: {timeout: 1s}}\nqueues: {q: {replication: active}}\n" WEB
                               "variants: {passive: {queues: {q: {replication: passive}}}}\n";
    assert_notes(text, "");
}

static void what_only_a_variant_says_must_have_an_effect_there(void **state)
{
    (void)state;
    assert_notes("queues: {q: {}}\n" WEB "consumers: {c: {queue: q, prefetch: 5}}\n"
                 "variants: {auto: {consumers: {c: {ack: auto}}},\n"
                 "           odd: {consumers: {c: {ack: auto, prefetch: 6}}}}\nschema: 4\n",
                 "5:55: 'prefetch' has no effect: with 'ack: auto', the broker sends messages without limit\n");
}

static void a_set_is_noted_where_it_stands(void **state)
{
    (void)state;
    static const char *const sets[] = {"cluster.partition-handling=ignore", NULL};
    assert_notes_with(SMALLEST, sets,
                      "--set:1:28: 'partition-handling' has no effect: only queues with 'replication: passive' "
                      "use it\n");
}

/* With a problem, the scenario may have fewer queues and clients than the file. */
static void where_something_is_wrong_nothing_is_noted(void **state)
{
    (void)state;
    GString *text = g_string_new("queues:\n");
    for (int i = 0; i <= QUEUES_MAX; i++)
        g_string_append_printf(text, "  q%d: {fsync: never, durable: false, dispatch: random}\n", i);
    for (int i = 0; i < 2000; i++)
        g_string_append_printf(text, "  r%d: {fsync: {group: 5ms}}\n", i);
    g_string_append(text, "producers: {web: {queue: q0, rate: 1/s}}\n");
    g_autofree char *problem =
        g_strdup_printf("%d:3: a scenario can have at most %d queues\n", QUEUES_MAX + 2, QUEUES_MAX);
    assert_problems(text->str, problem);
    g_string_free(text, TRUE);
}

static void a_default_is_no_news(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(SMALLEST "consumers: {c: {queue: orders, ack: auto}}\ncheck: {messages: 1}\n");
    g_autofree char *explained = scenario_explain(scenario, scenario->seed);
    assert_notes(explained, "");
    scenario_free(scenario);
}

static void what_says_how_it_is_is_no_news(void **state)
{
    (void)state;
    assert_notes(
        "queues: {q: {durable: false, fsync: never}}\n"
        "producers: {web: {queue: q, rate: 1/s, confirms: false, max-in-flight: unlimited, retry: {timeout: never}}}\n"
        "consumers: {c: {queue: q, ack: auto, prefetch: unlimited}}\n",
        "");
}

static void a_consumer_of_active_replicas_needs_dedupe(void **state)
{
    (void)state;
    static const char variants[] = "cluster: {nodes: 3}\nqueues: {p: {}, q: {}}\n" WEB "consumers: {c: {queue: q%s}}\n"
                                   "variants: {a: {queues: {q: {replication: active}}}, b: {}}\n";
    char *text = g_strdup_printf(variants, ", count: 2, ack-every: 2");
    assert_notes(text, "5:42: several workers of 'c' can process the same message, because they cannot share a "
                       "'dedupe' store with 'ack-every'\n");
    g_free(text);
    text = g_strdup_printf(variants, ", count: 2");
    assert_notes(text, "");
    g_free(text);
}

static void a_journal_uses_no_settings_of_a_broker(void **state)
{
    (void)state;
    static const char text[] = "model: %s\nqueues: {q: {fsync: never}}\n"
                               "producers: {web: {queue: q, rate: 1/s, persistent: false}}\n";
    char *journal = g_strdup_printf(text, "journal"), *broker = g_strdup_printf(text, "broker");
    assert_notes(journal, "2:21: 'fsync' has no effect: a journal is on all nodes, and each line on the disks of a "
                          "majority before its confirm\n"
                          "3:52: 'persistent' has no effect: a journal writes all lines to disk\n");
    assert_notes(broker, "");
    g_free(journal);
    g_free(broker);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_prefetch_bounds_nothing_that_is_acknowledged_by_itself),
        cmocka_unit_test(automatic_acks_are_not_sent_in_batches),
        cmocka_unit_test(a_weight_needs_a_queue_that_dispatches_by_weight),
        cmocka_unit_test(who_asks_for_no_answer_waits_for_none),
        cmocka_unit_test(a_message_that_a_queue_takes_is_never_returned),
        cmocka_unit_test(a_queue_that_is_not_durable_syncs_nothing),
        cmocka_unit_test(queues_on_one_node_are_synced_as_the_strictest_asks),
        cmocka_unit_test(nodes_that_have_nothing_to_say_to_one_another_watch_nobody),
        cmocka_unit_test(only_a_detector_that_suspects_has_a_wait_of_its_own),
        cmocka_unit_test(a_timeout_replaces_the_decision_of_the_detector),
        cmocka_unit_test(nodes_forward_only_to_quorum_queues),
        cmocka_unit_test(only_manual_acknowledgements_return_messages),
        cmocka_unit_test(a_kind_of_detector_between_nodes_that_do_not_talk_has_no_effect),
        cmocka_unit_test(only_other_nodes_answer_for_a_queue),
        cmocka_unit_test(only_restarted_nodes_need_time_to_boot),
        cmocka_unit_test(what_some_variant_reads_has_an_effect),
        cmocka_unit_test(what_only_a_variant_says_must_have_an_effect_there),
        cmocka_unit_test(a_set_is_noted_where_it_stands),
        cmocka_unit_test(where_something_is_wrong_nothing_is_noted),
        cmocka_unit_test(a_default_is_no_news),
        cmocka_unit_test(what_says_how_it_is_is_no_news),
        cmocka_unit_test(a_consumer_of_active_replicas_needs_dedupe),
        cmocka_unit_test(a_journal_uses_no_settings_of_a_broker),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
