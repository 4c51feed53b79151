/* The events of a run in words: the story of a message, the reason of its loss, and the frames on their way. */
#include "commands/study/runs/runs.h"
#include "commands/study/trace/trace.h"
#include "models/base/units.h"
#include "tests/support/recorded_trace.h"

static const char power_loss[] = "name: power loss\n"
                                 "duration: 1s\n"
                                 "queues: {orders: {fsync: never}}\n"
                                 "producers: {web: {queue: orders, every: 100ms, messages: 4}}\n"
                                 "consumers: {worker: {queue: orders, service: 1s, prefetch: 1}}\n"
                                 "faults: [{name: outage, at: 350ms, power-off: n1, restart: 100ms}]\n";

/* ---- recording ---- */

struct recorded {
    struct world_shape *shape;
    GArray *events;    /* struct event */
    GArray *transfers; /* struct transfer */
};

static void record_event(void *context, const struct event *event)
{
    struct recorded *recorded = context;
    g_array_append_val(recorded->events, *event);
}

static void record_transfer(void *context, const struct transfer *transfer)
{
    struct recorded *recorded = context;
    g_array_append_val(recorded->transfers, *transfer);
}

static struct recorded record(const struct scenario *scenario, guint64 seed, const struct trace_filter *filter)
{
    struct recorded recorded = {.shape = shape_new(scenario, SHAPE_RUN),
                                .events = g_array_new(FALSE, FALSE, sizeof(struct event)),
                                .transfers = g_array_new(FALSE, FALSE, sizeof(struct transfer))};
    assert_null(
        trace_play(&(struct trace_source){.shape = recorded.shape, .seed = seed}, filter,
                   &(struct trace_listener){.event = record_event, .transfer = record_transfer, .context = &recorded}));
    return recorded;
}

static void forget(struct recorded *recorded)
{
    g_array_unref(recorded->events);
    g_array_unref(recorded->transfers);
    shape_free(recorded->shape);
}

static const struct event *event_at(const struct recorded *recorded, guint i)
{
    return &g_array_index(recorded->events, struct event, i);
}

/* The texts of the events, one per line. */
static char *texts_of(const struct recorded *recorded)
{
    GString *texts = g_string_new(NULL);
    for (guint i = 0; i < recorded->events->len; i++) {
        g_autofree char *text = event_text(recorded->shape, event_at(recorded, i));
        g_string_append_printf(texts, "%s\n", text);
    }
    return g_string_free(texts, FALSE);
}

/* ---- lost messages ---- */

struct fate {
    bool confirmed, delivered;
};

/* The messages 1, 2, ... of web.1 that were confirmed and never delivered. */
static GArray *lost_messages(const struct scenario *scenario, guint64 seed, uint32_t *ret_producer)
{
    enum { MESSAGES = 150 };
    struct fate fates[MESSAGES + 1] = {0};
    struct recorded recorded = record(scenario, seed, &(struct trace_filter){.scope = TRACE_ALL});
    for (guint i = 0; i < recorded.events->len; i++) {
        const struct event *event = event_at(&recorded, i);
        assert_true(event->message.sequence <= MESSAGES);
        fates[event->message.sequence].confirmed |= event->kind == EVENT_ANSWERED;
        fates[event->message.sequence].delivered |= event->kind == EVENT_DELIVERED;
    }
    GArray *lost = g_array_new(FALSE, FALSE, sizeof(guint64));
    for (guint64 sequence = 1; sequence <= MESSAGES; sequence++)
        if (fates[sequence].confirmed && !fates[sequence].delivered)
            g_array_append_val(lost, sequence);
    *ret_producer = recorded.shape->node_count;
    forget(&recorded);
    return lost;
}

/* The message is lost once; afterwards, only the old leader has events about it. */
static void story_ends_with_loss(const struct scenario *scenario, guint64 seed, const struct message *message)
{
    struct recorded recorded =
        record(scenario, seed, &(struct trace_filter){.scope = TRACE_MESSAGE, .message = *message});
    const struct event *loss = NULL;
    for (guint i = 0; i < recorded.events->len; i++) {
        const struct event *event = event_at(&recorded, i);
        if (!message_same(&event->message, message))
            continue;
        if (loss != NULL)
            assert_true(event->kind == EVENT_RECOVERED || event->kind == EVENT_DISCARDED);
        else if (event->kind == EVENT_LOST)
            loss = event;
    }
    assert_non_null(loss);
    assert_int_not_equal(loss->holders, 0); /* the reason is known */
    forget(&recorded);
}

static void the_story_of_every_lost_message_ends_with_its_loss(void **state)
{
    (void)state;
    guint losses = 0;
    struct scenario *scenario = scenario_of(late_copies);
    for (guint64 seed = 1; seed <= 20; seed++) {
        struct message message = {0};
        g_autoptr(GArray) lost = lost_messages(scenario, seed, &message.producer);
        struct experiment *experiment = experiment_run(scenario, seed, 1, 1, TRUE);
        const struct run_result *run = experiment->results->pdata[0];
        assert_true(measures_find(run->measures, "messages.lost")->value == lost->len);
        experiment_free(experiment);
        for (guint i = 0; i < lost->len; i++) {
            message.sequence = g_array_index(lost, guint64, i);
            story_ends_with_loss(scenario, seed, &message);
        }
        losses += lost->len;
    }
    assert_true(losses > 20);
    scenario_free(scenario);
}

/* ---- stories ---- */

static void story_is(const char *text, guint64 seed, const struct trace_filter *filter, const char *expected)
{
    struct scenario *scenario = scenario_of(text);
    struct recorded recorded = record(scenario, seed, filter);
    g_autofree char *told = texts_of(&recorded);
    assert_string_equal(told, expected);
    forget(&recorded);
    scenario_free(scenario);
}

static void the_loss_names_the_node_that_had_the_message_only_in_memory(void **state)
{
    (void)state;
    story_is(power_loss, 1, &(struct trace_filter){.scope = TRACE_MESSAGE, .message = {.producer = 1, .sequence = 3}},
             "published web.1/3 to n1\n"
             "appended web.1/3 to orders\n"
             "confirmed web.1/3\n"
             "received the confirm of web.1/3\n"
             "powered off by fault 'outage', lost the data that was not on disk\n"
             "message web.1/3 is lost: only n1 had it, but not on disk\n");
}

static void a_trace_that_begins_later_first_lists_the_nodes_that_are_down(void **state)
{
    (void)state;
    story_is(power_loss, 1,
             &(struct trace_filter){.scope = TRACE_PERIOD, .from_ns = 449 * NS_PER_MS, .to_ns = 451 * NS_PER_MS},
             "powered off by fault 'outage', lost the data that was not on disk\n"
             "started again\n");
}

static void an_overview_has_no_events_of_messages_except_losses(void **state)
{
    (void)state;
    story_is(power_loss, 1, &(struct trace_filter){.scope = TRACE_CLUSTER},
             "powered off by fault 'outage', lost the data that was not on disk\n"
             "message web.1/2 and 1 more are lost\n"
             "message web.1/1 is forgotten by the broker\n"
             "started again\n"
             "disconnected from n1\n"
             "connected to n1\n"
             "disconnected from n1\n"
             "connected to n1\n");
}

/* ---- frames ---- */

static guint transfers_count(const struct recorded *recorded, enum frame_kind kind, enum transfer_end end)
{
    guint count = 0;
    for (guint i = 0; i < recorded->transfers->len; i++) {
        const struct transfer *transfer = &g_array_index(recorded->transfers, struct transfer, i);
        assert_true(transfer->sent_ns <= transfer->ended_ns);
        count += transfer->frame.kind == kind && transfer->end == end;
    }
    return count;
}

static void the_frames_of_a_message_include_the_answers_to_them(void **state)
{
    (void)state;
    struct scenario *scenario = scenario_of(late_copies);
    struct recorded recorded =
        record(scenario, 1, &(struct trace_filter){.scope = TRACE_MESSAGE, .message = {.producer = 3, .sequence = 2}});
    assert_int_equal(transfers_count(&recorded, FRAME_PUBLISH, TRANSFER_ARRIVED), 1);
    assert_int_equal(transfers_count(&recorded, FRAME_CONFIRM, TRANSFER_ARRIVED), 1);
    assert_int_equal(transfers_count(&recorded, FRAME_SHIP, TRANSFER_ARRIVED), 2);
    assert_int_equal(transfers_count(&recorded, FRAME_SHIPPED, TRANSFER_ARRIVED), 2);
    assert_int_equal(transfers_count(&recorded, FRAME_DELIVER, TRANSFER_ARRIVED), 1);
    assert_int_equal(transfers_count(&recorded, FRAME_ACK, TRANSFER_ARRIVED), 1);
    forget(&recorded);
    scenario_free(scenario);
}

static void a_frame_to_a_node_without_power_is_lost(void **state)
{
    (void)state;
    static const char far[] = "name: far\n"
                              "duration: 1s\n"
                              "network: {latency: 20ms}\n"
                              "queues: {orders: {}}\n"
                              "producers: {web: {queue: orders, every: 100ms, messages: 4}}\n"
                              "faults: [{name: outage, at: 310ms, power-off: n1, restart: 100ms}]\n";
    struct scenario *scenario = scenario_of(far);
    struct recorded recorded = record(scenario, 1, &(struct trace_filter){.scope = TRACE_ALL});
    assert_int_equal(transfers_count(&recorded, FRAME_PUBLISH, TRANSFER_LOST), 1);
    forget(&recorded);
    scenario_free(scenario);
}

/* ---- lines ---- */

static void events_that_differ_only_in_the_actor_share_a_line(void **state)
{
    (void)state;
    struct scenario *scenario = scenario_of(late_copies);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct event event = {.kind = EVENT_DISCONNECTED, .actor = 1, .peer = 0, .fault = UINT32_MAX};
    struct trace_line line = {0};
    assert_true(trace_line_add(&line, &event, NS_PER_MS));
    event.actor = 2;
    event.time_ns = NS_PER_MS - 1;
    assert_true(trace_line_add(&line, &event, NS_PER_MS));
    assert_false(trace_line_add(&line, &event, NS_PER_MS)); /* n3 again */
    event.actor = 3;
    event.time_ns = NS_PER_MS;
    assert_false(trace_line_add(&line, &event, NS_PER_MS)); /* too late */
    g_autofree char *actors = trace_line_actors(&line, shape);
    assert_string_equal(actors, "n2, n3");
    shape_free(shape);
    scenario_free(scenario);
}

static void a_fault_of_several_links_has_one_line_for_each_actor(void **state)
{
    (void)state;
    struct scenario *scenario = scenario_of(late_copies);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct event event = {.kind = EVENT_FAULT_BEGAN, .actor = 0, .peer = 1};
    struct trace_line line = {0};
    assert_true(trace_line_add(&line, &event, NS_PER_MS));
    event.peer = 2;
    assert_true(trace_line_add(&line, &event, NS_PER_MS));
    event.actor = 1;
    assert_false(trace_line_add(&line, &event, NS_PER_MS));
    g_autofree char *text = trace_line_text(&line, shape);
    assert_string_equal(text, "fault 'crash' begins on the link to n2, n3");
    shape_free(shape);
    scenario_free(scenario);
}

static void a_node_that_stops_after_its_hand_over_names_the_fault(void **state)
{
    (void)state;
    struct scenario *scenario = scenario_of("name: upgrade\n"
                                            "duration: 2s\n"
                                            "cluster: {nodes: 3}\n"
                                            "queues: {orders: {replication: quorum}}\n"
                                            "producers: {web: {queue: orders, every: 100ms}}\n"
                                            "faults: [{name: upgrade, at: 1s, stop: n1}]\n");
    struct recorded recorded = record(scenario, 1, &(struct trace_filter){.scope = TRACE_CLUSTER});
    g_autofree char *texts = texts_of(&recorded);
    const char *begins = strstr(texts, "fault 'upgrade' begins\n");
    assert_non_null(begins);
    assert_non_null(strstr(begins, "ended by fault 'upgrade', written data kept\n"));
    forget(&recorded);
    scenario_free(scenario);
}

/* ---- exchanges ---- */

static const char two_queues[] = "name: two queues\n"
                                 "duration: 1s\n"
                                 "queues: {orders: {}, audit: {durable: false}}\n"
                                 "exchanges: {events: {type: topic}}\n"
                                 "bindings: [{exchange: events, queue: orders, routing-key: \"order.*\"},\n"
                                 "           {exchange: events, queue: audit, routing-key: \"#\"}]\n"
                                 "producers: {web: {exchange: events, routing-key: order.eu, every: 100ms, messages: "
                                 "1}}\n"
                                 "faults: [{name: crash, at: 500ms, kill: n1}]\n";

static void the_story_of_a_message_for_an_exchange_names_its_queues(void **state)
{
    (void)state;
    struct scenario *scenario = scenario_of(two_queues);
    struct message message = {.producer = 1, .sequence = 1};
    struct recorded recorded = record(scenario, 1, &(struct trace_filter){.scope = TRACE_MESSAGE, .message = message});
    g_autofree char *texts = texts_of(&recorded);
    assert_string_equal(texts, "published web.1/1 to n1 for exchange events, key order.eu\n"
                               "appended web.1/1 to orders\n"
                               "appended web.1/1 to audit, in memory only\n"
                               "confirmed web.1/1\n"
                               "received the confirm of web.1/1\n"
                               "killed by fault 'crash', written data kept\n"
                               "message web.1/1 in audit is lost: only n1 had it\n"
                               "started again\n"
                               "recovered web.1/1 from its disk in orders\n");
    forget(&recorded);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_story_of_every_lost_message_ends_with_its_loss),
        cmocka_unit_test(the_loss_names_the_node_that_had_the_message_only_in_memory),
        cmocka_unit_test(a_trace_that_begins_later_first_lists_the_nodes_that_are_down),
        cmocka_unit_test(an_overview_has_no_events_of_messages_except_losses),
        cmocka_unit_test(the_frames_of_a_message_include_the_answers_to_them),
        cmocka_unit_test(a_frame_to_a_node_without_power_is_lost),
        cmocka_unit_test(the_story_of_a_message_for_an_exchange_names_its_queues),
        cmocka_unit_test(events_that_differ_only_in_the_actor_share_a_line),
        cmocka_unit_test(a_fault_of_several_links_has_one_line_for_each_actor),
        cmocka_unit_test(a_node_that_stops_after_its_hand_over_names_the_fault),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
