/* A broken property says what was expected and what was seen, and its story has the decisive events and few others.
 * The sound broker breaks no promise, so these tests wrap its step in a faulty one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>
#include <string.h>

#include "commands/study/experiment/door.h"
#include "commands/study/trace/door.h"
#include "models/broker/broker.h"
#include "sim/scenario/load.h"

typedef int (*step_function)(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs);

static struct scenario *loaded(const char *text)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("explanation.yaml", text, strlen(text), NULL, &problems);
    if (scenario == NULL)
        fail_msg("%s", ((struct scenario_problem *)problems->pdata[0])->message);
    return scenario;
}

/* "expected", "seen", and a line for each event of the story. */
static char *explained(const char *text, step_function step, enum property property)
{
    struct scenario *scenario = loaded(text);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct model model = *shape->model;
    gint64 cut_ns = 0;
    model.step = step;
    shape->model = &model;
    struct run_result *result = run_one(shape, 1, FALSE, &cut_ns);
    const struct breach *first = run_breach(result, property);
    assert_true(first->violations > 0);
    g_autofree char *expected = mismatch_expected(shape, &first->mismatch);
    g_autofree char *seen = mismatch_seen(shape, &first->mismatch);
    g_autoptr(GArray) events = breach_explain(&(struct trace_source){.shape = shape, .seed = 1},
                                              &(struct sought_breach){.property = property, .message = first->message});
    GString *story = g_string_new(NULL);
    g_string_printf(story, "expected %s\nseen %s\n", expected, seen);
    assert_non_null(events);
    assert_in_range(events->len, 2, 20);
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        g_autofree char *line = event_text(shape, event);
        g_string_append_printf(story, "%s %s\n",
                               event->actor < shape->actor_count ? shape->actors[event->actor].name : "", line);
    }
    run_result_free(result);
    shape_free(shape);
    scenario_free(scenario);
    return g_string_free(story, FALSE);
}

static void expect_text(const char *text, const char *pattern, bool present)
{
    if (g_regex_match_simple(pattern, text, G_REGEX_DOTALL, 0) != present)
        fail_msg("'%s' must %sbe in:\n%s", pattern, present ? "" : "not ", text);
}

static bool sends(const struct broker_output *output, enum frame_kind kind)
{
    return output->kind == OUTPUT_SEND && output->u.frame.kind == kind;
}

#define QUORUM "duration: 8s\ncluster: {nodes: 3}\nqueues: {orders: {replication: quorum}}\n"
#define PRODUCER "producers: {web: {queue: orders, rate: 200/s}}\n"

/* Each vote goes to the other peer, too. */
static int step_with_two_votes(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs)
{
    int count = broker_step(node, in, ret_outputs);
    for (int i = count - 1; i >= 0; i--)
        if (sends(&ret_outputs[i], FRAME_RAFT_VOTE)) {
            ret_outputs[count] = ret_outputs[i];
            ret_outputs[count].u.frame = (struct frame){.kind = FRAME_RAFT_VOTED, .term = ret_outputs[i].u.frame.term};
            return count + 1;
        }
    return count;
}

static void a_second_vote_is_told_with_its_term_and_without_messages(void **state)
{
    (void)state;
    g_autofree char *story =
        explained(QUORUM PRODUCER "faults: [{at: 2s, kill: leader}]", step_with_two_votes, PROPERTY_SINGLE_LEADER);
    expect_text(story,
                "^expected (n.) votes for one candidate in term 2\nseen it voted for \\1, and then for (n.)\n"
                ".*n1 killed.*\\1 asks for votes in term 2; its log ends at entry \\d+ of term 1\n"
                "\\1 votes for \\2 in term 2.*single-leader is broken\n$",
                true);
    expect_text(story, "web|connected", false);
}

static int step_with_a_gap_in_snapshots(struct node *node, const struct broker_input *in,
                                        struct broker_output *ret_outputs)
{
    bool skipped = in->kind == INPUT_FRAME && in->frame.kind == FRAME_COPY && frame_message(&in->frame) != NULL &&
                   in->frame.message.sequence == 500;
    return skipped ? 0 : broker_step(node, in, ret_outputs);
}

static void a_missing_copy_is_told_with_the_snapshot_that_carried_it(void **state)
{
    (void)state;
    g_autofree char *story =
        explained("duration: 8s\ncluster: {nodes: 3, sizes: {operations: 16}}\n"
                  "queues: {orders: {replication: quorum}}\n" PRODUCER "faults: [{at: 2s, kill: n3, restart: 2s}]",
                  step_with_a_gap_in_snapshots, PROPERTY_REPLICAS_AGREE);
    expect_text(story,
                "seen n. has 1 copy of web.1/500, and n3 has no copy\n.*n3 killed.*n1 appended web.1/500.*"
                "n3 started again.*n1 begins a snapshot for n3\nn1 sends web.1/500 to n3 in the snapshot\n"
                "n1 ends the snapshot for n3 at entry \\d+ of term 1.*replicas-agree is broken",
                true);
    expect_text(story, "web.1/(?!500)|votes", false);
}

static int step_without_the_flag(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs)
{
    int count = broker_step(node, in, ret_outputs);
    for (int i = 0; i < count; i++)
        if (sends(&ret_outputs[i], FRAME_DELIVER))
            ret_outputs[i].u.frame.flags &= (uint8_t)~FRAME_REDELIVERED;
    return count;
}

static void a_missing_flag_is_told_with_both_deliveries_and_the_requeue(void **state)
{
    (void)state;
    g_autofree char *story =
        explained("duration: 4s\nqueues: {orders: {}}\n" PRODUCER "consumers: {app: {queue: orders, service: 20ms}}\n"
                  "faults: [{at: 1s, kill: consumer app, restart: 100ms}]",
                  step_without_the_flag, PROPERTY_REDELIVERED);
    expect_text(story,
                "^expected each further delivery of (web.1/\\d+) has the redelivered flag\n"
                "seen app.1 received it from n1 without the flag\n.*app.1 received \\1 from n1\n.*app.1 killed.*"
                "n1 put \\1 back.*app.1 received \\1 from n1\napp.1 redelivered is broken",
                true);
}

static int step_that_stops_confirming(struct node *node, const struct broker_input *in,
                                      struct broker_output *ret_outputs)
{
    int count = broker_step(node, in, ret_outputs), kept = 0;
    for (int i = 0; i < count; i++)
        if (!sends(&ret_outputs[i], FRAME_CONFIRM) || ret_outputs[i].u.frame.tag < 7)
            ret_outputs[kept++] = ret_outputs[i];
    return kept;
}

static void a_producer_that_waits_is_told_with_its_oldest_open_publish(void **state)
{
    (void)state;
    g_autofree char *story = explained("duration: 60s\nqueues: {orders: {}}\n"
                                       "producers: {web: {queue: orders, every: 100ms}}",
                                       step_that_stops_confirming, PROPERTY_ANSWERED);
    expect_text(story, "working: n1; leader: n1.*published web.1/7 to n1\nn1 appended web.1/7.*answered is broken",
                true);
    expect_text(story, "web.1/(?!7 )|confirmed", false);
}

static void each_kind_of_mismatch_has_words_with_its_values(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(QUORUM PRODUCER);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    for (uint64_t kind = MISMATCH_NONE + 1; kind < MISMATCH_KINDS; kind++) {
        struct mismatch mismatch = {.kind = kind, .values = {1, 1, 1, 1}, .message = UINT64_C(3) << 32 | 9};
        g_autofree char *expected = mismatch_expected(shape, &mismatch), *seen = mismatch_seen(shape, &mismatch);
        assert_non_null(expected);
        assert_non_null(seen);
        g_autofree char *both = g_strconcat(expected, "; ", seen, NULL);
        expect_text(both, "\\bn[12]\\b|web.1|orders", true);
        expect_text(both, "%", false);
    }
    assert_null(mismatch_expected(shape, &(struct mismatch){.kind = MISMATCH_NONE}));
    assert_null(mismatch_seen(shape, &(struct mismatch){.kind = MISMATCH_KINDS}));
    shape_free(shape);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_second_vote_is_told_with_its_term_and_without_messages),
        cmocka_unit_test(a_missing_copy_is_told_with_the_snapshot_that_carried_it),
        cmocka_unit_test(a_missing_flag_is_told_with_both_deliveries_and_the_requeue),
        cmocka_unit_test(a_producer_that_waits_is_told_with_its_oldest_open_publish),
        cmocka_unit_test(each_kind_of_mismatch_has_words_with_its_values),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
