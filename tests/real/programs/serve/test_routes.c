/* Simulated producers follow the bindings of a real program. play_end() repeats each run from its stored form, and
 * fails if the oracle, the measures or the fingerprint disagree with it. */
#include "tests/real/programs/serve/fake_program.h"

#include "models/base/draw.h"

#define CLUSTER "cluster: {nodes: 3}\nqueues: {orders: {replication: quorum}}\n"
#define EXCHANGE 0 /* play_new() binds `orders` to it */

static void producers_follow(void *context, const struct history_event *event)
{
    const struct play *play = context;
    uint16_t queues[QUEUES_MAX];
    if (!stage_reroutes(play->stage, event))
        return;
    const struct message *message = &event->observation->message;
    struct reroute route = {.producer = message->producer, .from = message->sequence, .queues = queues};
    route.count = stage_route(play->stage, &(struct address){.exchange = EXCHANGE}, queues);
    assert_true(served_add_route(play->scenario, &route));
}

static struct play *play_following(const char *yaml)
{
    struct play *play = play_new(yaml);
    play->recorded = producers_follow;
    return play;
}

static void binding_set(const struct play *play, uint16_t queue, bool bound)
{
    struct declaration binding = {
        .kind = DECLARE_BINDING, .deletes = !bound, .address.exchange = EXCHANGE, .queue = queue};
    assert_true(stage_declare(play->stage, &binding));
}

static void a_message_enters_the_queues_that_are_bound_when_it_is_made(void **state)
{
    (void)state;
    struct play *play = play_following(CLUSTER "producers: {web: {queue: orders, every: 100ms, mandatory: true}}");
    uint32_t first = log_in(play, 1), second = log_in(play, 2);
    uint16_t mail = declare(play, (struct queue_wish){.name = "mail", .node = 2});
    consume(play, first, 0, FRAME_AUTO_ACK);
    consume(play, second, mail, FRAME_AUTO_ACK);
    pass_ms(play, 1000);
    uint64_t before = play->clients[first].delivered;
    binding_set(play, mail, true);
    pass_ms(play, 300);
    binding_set(play, 0, false);
    pass_ms(play, 400);
    binding_set(play, mail, false);
    pass_ms(play, 500);
    assert_int_equal(play->clients[first].delivered, before + 3);
    assert_int_equal(play->clients[second].delivered, 7);
    play_end(play, GUEST_EXITED);
    assert_int_equal(measured(play, "messages.consumed"), before + 3 + 7);
    assert_int_equal(measured(play, "messages.returned"), 5);
    assert_int_equal(measured(play, "messages.lost"), 0);
    play_free(play);
}

static void a_publish_that_waits_for_an_alarm_keeps_its_queues(void **state)
{
    (void)state;
    struct play *play = play_following(CLUSTER "producers: {web: {queue: orders, every: 100ms}}\n"
                                               "faults: [{at: 1s, alarm: n1, for: 1s}]");
    uint32_t wire = log_in(play, 0);
    uint16_t mail = declare(play, (struct queue_wish){.name = "mail"});
    consume(play, wire, mail, FRAME_AUTO_ACK);
    pass_ms(play, 1200);
    binding_set(play, mail, true);
    pass_ms(play, 400);
    binding_set(play, mail, false);
    pass_ms(play, 200);
    assert_int_equal(play->clients[wire].delivered, 0);
    pass_ms(play, 1000);
    assert_int_equal(play->clients[wire].delivered, 4);
    play_end(play, GUEST_EXITED);
    play_free(play);
}

static void a_confirmed_message_that_a_declared_queue_loses_is_counted(void **state)
{
    (void)state;
    struct play *play = play_following(CLUSTER "producers: {web: {queue: orders, every: 100ms}}");
    uint16_t mail = declare(play, (struct queue_wish){.name = "mail", .node = 2});
    pass_ms(play, 1040);
    binding_set(play, mail, true);
    pass_ms(play, 300);
    binding_set(play, mail, false);
    inject(play, "kill: n3, restart: 1s");
    pass_ms(play, 3000);
    play_end(play, GUEST_EXITED);
    assert_int_equal(measured(play, "messages.lost"), 3);
    play_free(play);
}

static void action_draw(struct play *play, struct stream *rng, GArray *queues)
{
    static const char *const faults[] = {"kill: random, restart: 300ms", "power-off: random, restart: 200ms",
                                         "pause: random, for: 200ms",    "disconnect: producer web",
                                         "alarm: random, for: 200ms",    "isolate: random, for: 400ms"};
    uint64_t action = draw_below(stream_next(rng), 10), draw = stream_next(rng);
    guint index = (guint)(draw % MAX(queues->len, 1));
    if (action < 2 || queues->len == 0) {
        struct queue_wish wish = {
            .name = "q", .node = (uint16_t)(draw % 3), .quorum = draw % 5 < 2, .config.durable = draw % 7 < 5};
        g_array_append_vals(queues, &(uint16_t){declare(play, wish)}, 1);
    } else if (action < 7) {
        binding_set(play, g_array_index(queues, uint16_t, index), action < 6);
    } else if (action == 7) {
        queue_delete(play, g_array_index(queues, uint16_t, index));
        g_array_remove_index(queues, index);
    } else {
        inject(play, faults[draw % G_N_ELEMENTS(faults)]);
    }
}

static void no_change_of_bindings_under_faults_breaks_a_promise(void **state)
{
    (void)state;
    static const char *const producers[] = {
        "producers: {web: {queue: orders, rate: 20/s, count: 2}}\nconsumers: {c: {queue: orders}}",
        "producers: {web: {routing-key: later, rate: 30/s, mandatory: true}}",
        "exchanges: {e: {type: fanout}}\nproducers: {web: {exchange: e, rate: 30/s, confirms: false}}",
        ("exchanges: {e: {type: fanout}}\nbindings: [{exchange: e, queue: orders}]\n"
         "producers: {web: {exchange: e, rate: 30/s, persistent: false}}")};
    for (uint64_t seed = 0; seed < 24; seed++) {
        g_autofree char *yaml = g_strdup_printf(CLUSTER "duration: 20s\ndrain: {for: 5s}\nseed: %u\n%s", (unsigned)seed,
                                                producers[seed % G_N_ELEMENTS(producers)]);
        g_autoptr(GArray) queues = g_array_set_size(g_array_new(FALSE, TRUE, sizeof(uint16_t)), 1);
        struct play *play = play_following(yaml);
        struct stream rng;
        stream_seed(&rng, seed, DRAW_PICK, 0);
        for (int action = 0; action < 40; action++) {
            action_draw(play, &rng, queues);
            pass_ms(play, (int64_t)draw_below(stream_next(&rng), 200));
        }
        assert_true(play->scenario->guest->reroutes.count > 1);
        play_end(play, GUEST_EXITED);
        play_free(play);
    }
}

static void stored_routes_must_suit_the_run(void **state)
{
    (void)state;
    static const char *const wrong[] = {
        "{'producer': 2, 'from': 1}",
        "{'producer': 4, 'from': 1}",
        "{'producer': 3}",
        "{'producer': 3, 'from': 1, 'queues': [1]}",
        "{'producer': 3, 'from': 1, 'queues': [0, 0]}",
        "{'producer': 3, 'from': 2}, {'producer': 3, 'from': 2, 'queues': [0]}",
    };
    for (size_t i = 0; i < G_N_ELEMENTS(wrong); i++) {
        struct scenario *scenario = scenario_served(CLUSTER "producers: {web: {queue: orders, rate: 1/s}}");
        g_autofree char *json = g_strdup_printf("{'ended_by': 'command', 'routes': [%s]}", wrong[i]);
        g_autofree char *problem = served_read(scenario, g_strdelimit(json, "'", '"'), NULL, 0);
        assert_non_null(strstr(problem, "'routes."));
        scenario_free(scenario);
    }
}

/* ---- bodies ---- */

static char *bodies_text(const char *text, const char *content_type)
{
    char *problem = NULL;
    struct bodies *bodies = bodies_parse(g_strdup(text), strlen(text), content_type, &problem);
    if (bodies == NULL)
        return problem;
    GString *all = g_string_new(NULL);
    for (uint64_t number = 1; number <= 3; number++) {
        g_autoptr(GBytes) body = bodies_make(bodies, "web.1/7", number);
        g_string_append_printf(all, "%.*s|", (int)g_bytes_get_size(body), (const char *)g_bytes_get_data(body, NULL));
    }
    bodies_free(bodies);
    return g_string_free(all, FALSE);
}

static void each_line_is_a_body_and_the_first_follows_the_last(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"a {{id}}\n{\"n\":{{n}}}", "a web.1/7|{\"n\":2}|a web.1/7|"},
        {"\r\n a \r\n \t\r\nb\r\n", " a |b| a |"},
        {"a\rb\r", "a|b|a|"},
        {"```json\n1\n2\n```\n", "1|2|1|"},
        {"{{other}} {{n}", "{{other}} {{n}|{{other}} {{n}|{{other}} {{n}|"},
        {" \n", ": the file is empty: write a body on each line"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree char *text = bodies_text(cases[i][0], NULL);
        assert_string_equal(text, cases[i][1]);
    }
}

static void a_wrong_file_of_bodies_is_refused_with_its_line(void **state)
{
    (void)state;
    g_autofree char *line = g_strnfill((BODIES_LINE_MIB << 20) + 1, 'x'), *text = g_strconcat("a\r\n\r\n", line, NULL);
    g_autofree char *too_long = bodies_text(text, NULL), *indented = bodies_text("\n{\n \"a\": 1\n}\n", NULL);
    g_autofree char *binary = NULL;
    assert_string_equal(too_long, ":3: a body can have at most 1 MiB");
    assert_true(g_str_has_prefix(indented, ":2: this JSON continues on the next line"));
    assert_null(bodies_parse(g_memdup2("a\nb\0c", 6), 5, NULL, &binary));
    assert_true(g_str_has_prefix(binary, ":2: a zero byte"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_message_enters_the_queues_that_are_bound_when_it_is_made),
        cmocka_unit_test(a_publish_that_waits_for_an_alarm_keeps_its_queues),
        cmocka_unit_test(a_confirmed_message_that_a_declared_queue_loses_is_counted),
        cmocka_unit_test(no_change_of_bindings_under_faults_breaks_a_promise),
        cmocka_unit_test(stored_routes_must_suit_the_run),
        cmocka_unit_test(each_line_is_a_body_and_the_first_follows_the_last),
        cmocka_unit_test(a_wrong_file_of_bodies_is_refused_with_its_line),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
