/* Plays a real program on the stage of `crashq serve`, without sockets or a clock. */
#ifndef CRASHQ_TESTS_FAKE_PROGRAM_H
#define CRASHQ_TESTS_FAKE_PROGRAM_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "analysis/report/report.h"
#include "analysis/result/result.h"
#include "commands/study/experiment/experiment.h"
#include "models/base/units.h"
#include "models/broker/routing/exchange.h"
#include "real/programs/serve/serve.h"
#include "real/programs/verdict/verdict.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { CONFIRMED = 1, TRANSIENT = 2, NAMED = 4, DIRECT = 8 };

struct client {
    uint64_t published, confirmed, delivered, answered; /* the last tags */
    uint32_t nacks;
    bool open, lost;
    enum wire_loss loss;
};

/* Each queue has a fanout exchange with its number. */
struct play {
    const char *yaml;
    struct scenario *scenario;
    struct stage *stage;
    struct client clients[GUEST_WIRES];
    uint32_t client_count;
    history_sink recorded;         /* NULL, or gets the play and each event */
    struct experiment *experiment; /* after play_end() */
    struct run_result *result;
};

static inline struct scenario *scenario_served(const char *yaml)
{
    struct problems problems;
    g_autoptr(GPtrArray) notes = NULL;
    problems_init(&problems, "test");
    struct tree_node *root = tree_read(yaml, strlen(yaml), (struct place){.line = 1, .column = 1}, &problems);
    problems_clear(&problems);
    assert_null(served_prepare(root));
    struct scenario *scenario = scenario_load_served("test", root, NULL, &notes);
    tree_free(root);
    if (scenario == NULL)
        cli_problems_print(notes);
    CHECK(scenario != NULL);
    assert_null(served_begin(scenario));
    return scenario;
}

static inline void client_receives(void *context, uint32_t wire, const struct frame *frame)
{
    struct client *client = &((struct play *)context)->clients[wire];
    if (frame->kind == FRAME_DELIVER)
        client->delivered = frame->tag;
    else if (frame->kind == FRAME_CONFIRM && (frame->flags & FRAME_NEGATIVE) != 0)
        client->nacks++;
    else if (frame->kind == FRAME_CONFIRM)
        client->confirmed = frame->tag;
}

static inline void client_loses(void *context, uint32_t wire, enum wire_loss loss)
{
    ((struct play *)context)->clients[wire].lost = true;
    ((struct play *)context)->clients[wire].loss = loss;
}

static inline void play_recorded(void *context, const struct history_event *event)
{
    const struct play *play = context;
    if (play->recorded != NULL)
        play->recorded(context, event);
}

static inline void pass_ns(const struct play *play, int64_t ns)
{
    stage_advance(play->stage, play->stage->now_ns + ns);
    if (play->stage->status != SIMULATOR_RUNNING)
        fail_msg("%s", run_stopped(play->stage->sim));
}

static inline void pass_ms(const struct play *play, int64_t ms)
{
    pass_ns(play, ms * NS_PER_MS);
}

static inline void queue_bind(const struct play *play, uint32_t exchange, uint16_t queue)
{
    struct declaration declaration = {.kind = DECLARE_EXCHANGE,
                                      .type = EXCHANGE_FANOUT,
                                      .other = EXCHANGE_NONE,
                                      .address.exchange = exchange,
                                      .queue = queue};
    assert_true(stage_declare(play->stage, &declaration));
    declaration.kind = DECLARE_BINDING;
    assert_true(stage_declare(play->stage, &declaration));
}

static inline struct play *play_new(const char *yaml)
{
    struct play *play = g_new0(struct play, 1);
    play->yaml = yaml;
    play->scenario = scenario_served(yaml);
    play->stage = stage_new(play->scenario);
    struct simulator_options options = {.seed = play->scenario->seed, .sink = play_recorded, .sink_context = play};
    play->stage->sim = simulator_new(play->stage->shape, &options);
    paced_listen(play->stage->sim,
                 &(struct wire_listener){.frame = client_receives, .lost = client_loses, .context = play});
    for (uint32_t queue = 0; queue < play->scenario->queue_count; queue++)
        queue_bind(play, queue, (uint16_t)queue);
    pass_ms(play, 10);
    return play;
}

static inline uint16_t declare(const struct play *play, struct queue_wish wish)
{
    uint16_t queue = 0;
    assert_true(stage_queue_new(play->stage, &wish, &queue));
    queue_bind(play, queue, queue);
    return queue;
}

static inline void queue_delete(const struct play *play, uint16_t queue)
{
    stage_declare(play->stage, &(struct declaration){.kind = DECLARE_QUEUE, .deletes = true, .queue = queue});
}

static inline uint32_t log_in_as(struct play *play, uint32_t node, uint32_t process, uint32_t heartbeat_s)
{
    play->clients[play->client_count].open = true;
    stage_log_in(play->stage, play->client_count, node, process, heartbeat_s);
    pass_ms(play, 10);
    return play->client_count++;
}

static inline uint32_t log_in(struct play *play, uint32_t node)
{
    return log_in_as(play, node, 0, 0);
}

static inline void hang_up(struct play *play, uint32_t wire, enum wire_end end)
{
    play->clients[wire].open = false;
    stage_input(play->stage, GUEST_END, wire, end);
}

/* `content` has the id, the body and the labels. */
static inline void publish_content(struct play *play, uint32_t wire, uint32_t exchange, struct publication content,
                                   unsigned how)
{
    struct frame frame = {.kind = FRAME_PUBLISH,
                          .channel = 1,
                          .tag = how & CONFIRMED ? ++play->clients[wire].published : 0,
                          .message = {.size_bytes = 10, .flags = how & TRANSIENT ? 0 : MESSAGE_PERSISTENT}};
    g_autofree char *name = g_strdup_printf("e%u", exchange);
    content.address.exchange = exchange;
    content.virtual_host = "/";
    content.exchange = how & DIRECT ? "" : name;
    content.routing_key = how & DIRECT ? name : "";
    content.id_bytes = content.id != NULL ? strlen(content.id) : 0;
    content.body_bytes = content.body != NULL ? strlen(content.body) : 0;
    content.confirms = how & CONFIRMED;
    stage_publish(play->stage, wire, &frame, &content);
}

static inline void publish(struct play *play, uint32_t wire, uint32_t exchange, const char *text, unsigned how)
{
    publish_content(play, wire, exchange, (struct publication){.id = how & NAMED ? text : NULL, .body = text}, how);
}

static inline void consume(const struct play *play, uint32_t wire, uint16_t queue, uint8_t flags)
{
    stage_send(play->stage, wire,
               &(struct frame){.kind = FRAME_CONSUME, .channel = 1, .consumer = queue, .queue = queue, .flags = flags});
    pass_ms(play, 10);
}

static inline void answer_all(struct play *play, uint32_t wire, uint8_t flags)
{
    struct frame ack = {.kind = FRAME_ACK, .channel = 1, .tag = play->clients[wire].delivered};
    ack.flags = FRAME_MULTIPLE | flags;
    play->clients[wire].answered = ack.tag;
    if (ack.tag > 0)
        stage_send(play->stage, wire, &ack);
}

static inline void inject(const struct play *play, const char *fault)
{
    char *problem = served_add_fault(play->scenario, fault, play->scenario->queue_count);
    if (problem != NULL)
        fail_msg("%s: %s", fault, problem);
    stage_input(play->stage, GUEST_FAULT, 0, play->scenario->fault_count - 1);
    pass_ms(play, 0);
}

/* Repeats the run from its stored form, and returns its exit status. */
static inline int play_end(struct play *play, enum guest_ending how)
{
    for (uint32_t wire = 0; wire < play->client_count; wire++)
        if (play->clients[wire].open)
            hang_up(play, wire, WIRE_END_OF_RUN);
    pass_ms(play, 0);
    struct scenario *live = play->scenario;
    live->guest->end = (struct guest_end){.how = how, .time_ns = play->stage->now_ns};
    g_autofree char *json = served_json(live);
    play->scenario = scenario_served(play->yaml);
    assert_null(served_read(play->scenario, json, live->guest->inputs, live->guest->input_bytes));
    play->experiment = experiment_new(play->scenario);
    play->result = run_one_bounded(play->experiment->shape, live->seed, G_MAXUINT64);
    g_ptr_array_add(play->experiment->results, play->result);
    experiment_judge(play->experiment);
    if (play->result->failure != NULL || properties_any(run_violated(play->experiment, play->result))) {
        report_print(report_of_json(report_json(play->experiment, play->result, FALSE), (struct page_wishes){0}));
        fail_msg("%s", play->yaml);
    }
    assert_true(digest_equal(live->guest->fingerprint, play->scenario->guest->fingerprint));
    stage_free(play->stage);
    scenario_free(live);
    return experiment_status(play->experiment);
}

/* The program gets a reset, and closes its connection. */
static inline void notice_loss(struct play *play, uint32_t wire)
{
    pass_ms(play, 50);
    assert_true(play->clients[wire].lost);
    hang_up(play, wire, WIRE_END_ABRUPT);
}

static inline uint64_t symptoms(const struct play *play, enum symptom symptom)
{
    return play->result->program_verdict->symptoms[symptom].count;
}

static inline uint64_t measured(const struct play *play, const char *path)
{
    return (uint64_t)measures_get(play->result->measures, path).value;
}

static inline void play_free(struct play *play)
{
    experiment_free(play->experiment);
    scenario_free(play->scenario);
    g_free(play);
}

#endif
