/* The first lines for histories of the clients of a real broker. */
#include "tests/sim/scenario/loaded.h"

#include "analysis/report/report.h"
#include "analysis/report/scorecard_table.h"
#include "commands/study/experiment/experiment.h"
#include "real/brokers/adapters/adapters.h"
#include "real/brokers/live/live.h"

enum { NODE, PRODUCER, CONSUMER };

static struct live_log *history;

static int begin(G_GNUC_UNUSED void **state)
{
    history = live_log_new();
    return 0;
}

static int end(G_GNUC_UNUSED void **state)
{
    live_log_free(history);
    return 0;
}

static void sees(int64_t at_ms, uint16_t actor, uint8_t kind, uint64_t sequence)
{
    struct observation seen = {
        .kind = kind, .actor = actor, .tag = sequence, .message = {.producer = PRODUCER, .sequence = sequence}};
    live_log_add(history, &(struct history_event){.time_ns = at_ms * NS_PER_MS, .observation = &seen});
}

static void published(int64_t due_ms, int64_t confirmed_ms, uint64_t sequence)
{
    sees(due_ms, PRODUCER, OBSERVE_ATTEMPTED, sequence);
    sees(due_ms, PRODUCER, OBSERVE_SENT, sequence);
    sees(confirmed_ms, PRODUCER, OBSERVE_ANSWER, sequence);
    sees(confirmed_ms, PRODUCER, OBSERVE_ANSWERED, sequence);
}

static void consumed(int64_t at_ms, uint64_t sequence)
{
    sees(at_ms, CONSUMER, OBSERVE_DELIVERED, sequence);
    sees(at_ms, CONSUMER, OBSERVE_COMPLETED, sequence);
    sees(at_ms, CONSUMER, OBSERVE_ACKED, sequence);
}

static void happens(int64_t at_ms, enum history_kind kind, uint32_t value)
{
    live_log_add(history, &(struct history_event){.time_ns = at_ms * NS_PER_MS, .kind = kind, .value = value});
}

/* Ends the run. `lines` are the beginnings of the first lines of the conclusion, and end with NULL. */
static struct scorecard concludes(const char *set, const char *const *lines)
{
    struct scenario *scenario = loaded_with("duration: 10s\nqueues: {q: {durable: false}}\n"
                                            "producers: {p: {queue: q, rate: 1/s}}\nconsumers: {c: {queue: q}}\n"
                                            "faults: [{name: death, at: 1500ms, kill: n1, restart: 3s}]\n",
                                            (const char *const[]){set, NULL});
    struct live_runs runs;
    live_runs_init(&runs, scenario);
    runs.plan.seed = runs.experiment->asked = 1;
    runs.plan.broker = &live_rabbitmq;
    happens(10000, HISTORY_PHASE, PHASE_END);
    live_runs_keep(&runs, &runs.plan, history);
    live_runs_judge(&runs);
    g_autofree char *json = report_json(runs.experiment, runs.experiment->results->pdata[0], FALSE);
    struct report *report = report_of_json(json, (struct page_wishes){0});
    g_auto(GStrv) conclusion = report_conclusion(report);
    g_autofree char *all = g_strjoinv("\n", conclusion);
    for (guint i = 0; lines[i] != NULL; i++)
        if (conclusion[i] == NULL || !g_str_has_prefix(conclusion[i], lines[i]))
            fail_msg("statement %u is not '%s':\n%s", i + 1, lines[i], all);
    struct scorecard card = g_array_index(report_scorecards(report), struct scorecard_column, 0).card;
    report_free(report);
    live_runs_clear(&runs);
    scenario_free(scenario);
    return card;
}

#define LINES(...) ((const char *const[]){__VA_ARGS__, NULL})

static void a_loss_leads_duplicates_and_outages(G_GNUC_UNUSED void **state)
{
    published(500, 501, 1);
    consumed(502, 1);
    published(1499, 1500, 2);
    happens(1500, HISTORY_FAULT_BEGINS, NODE);
    sees(2000, PRODUCER, OBSERVE_ATTEMPTED, 3);
    happens(4500, HISTORY_FAULT_ENDS, NODE);
    sees(5000, PRODUCER, OBSERVE_SENT, 3);
    sees(5000, PRODUCER, OBSERVE_ANSWER, 3);
    sees(5000, PRODUCER, OBSERVE_ANSWERED, 3);
    consumed(5000, 3);
    sees(5001, CONSUMER, OBSERVE_COMPLETED, 3);
    struct scorecard card = concludes(NULL, LINES("1 message was lost"));
    assert_float_equal(card.scores[SCORE_DUPLICATED].worst, 1, 0);
    assert_float_equal(card.scores[SCORE_PUBLISH_OUTAGE].worst, 3, 1e-6);
    assert_float_equal(card.scores[SCORE_DELIVERY_OUTAGE].worst, 3.501, 1e-6);
}

static void a_fault_between_messages_does_not_test_the_longest_outage(G_GNUC_UNUSED void **state)
{
    published(500, 501, 1);
    consumed(502, 1);
    happens(1500, HISTORY_FAULT_BEGINS, NODE);
    happens(4500, HISTORY_FAULT_ENDS, NODE);
    published(9000, 9001, 2);
    consumed(9002, 2);
    concludes("expect={max-outage: 1s}", LINES("UNSURE: no message was due during a fault"));
}

static void a_fault_that_never_occurred_tests_nothing(G_GNUC_UNUSED void **state)
{
    published(500, 501, 1);
    consumed(502, 1);
    concludes(NULL, LINES("UNSURE: the fault 'death' never occurred"));
}

static void a_message_that_may_have_reached_its_delivery_limit_is_not_called_held(G_GNUC_UNUSED void **state)
{
    published(500, 501, 1);
    sees(502, CONSUMER, OBSERVE_DELIVERED, 1);
    happens(1500, HISTORY_FAULT_BEGINS, NODE);
    happens(4500, HISTORY_FAULT_ENDS, NODE);
    concludes(
        "queues.q.delivery-limit=1",
        LINES("UNSURE: seed 1 stopped at 10.000 s: it is unknown whether the broker has lost 1", "1 message was"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_loss_leads_duplicates_and_outages, begin, end),
        cmocka_unit_test_setup_teardown(a_fault_between_messages_does_not_test_the_longest_outage, begin, end),
        cmocka_unit_test_setup_teardown(a_fault_that_never_occurred_tests_nothing, begin, end),
        cmocka_unit_test_setup_teardown(a_message_that_may_have_reached_its_delivery_limit_is_not_called_held, begin,
                                        end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
