/* A gateway in front of one real node, without sockets. Frames reach the node only after gateway_run() has returned,
 * and declarations at once, as in `crashq serve`. The tests and the fuzzer share it. */
#ifndef CRASHQ_TESTS_FIXTURE_H
#define CRASHQ_TESTS_FIXTURE_H

#include <string.h>

#include "models/base/host.h"
#include "models/broker/broker.h"
#include "real/programs/amqp/state.h"

#define FIXTURE_SOCKETS 3
#define FIXTURE_QUEUES 8

struct fixture_socket {
    struct link *link; /* NULL: closed */
    uint16_t slot;
    bool opened, deaf;
    enum link_end end;
    GByteArray *heard;
};

struct fixture_input {
    struct broker_input input;
    struct address address;
    uint32_t words[];
};

struct fixture {
    struct gateway *gateway;
    struct accounts *accounts;
    struct node *node;
    uint64_t block_bytes;
    struct broker_config config;
    struct queue_config queues[FIXTURE_QUEUES];
    uint16_t last_queue;
    struct fixture_socket sockets[FIXTURE_SOCKETS];
    GQueue wire; /* struct fixture_input */
    bool paused; /* the node takes no input */
    bool hasty;  /* an fsync ends before the next frame */
    int64_t now_ns, gateway_due_ns, timer_ns[TIMERS_MAX];
    uint64_t log_end, published;
    enum declared declared;
    GString *notes;
};

static inline void fixture_post(struct fixture *fixture, struct broker_input input, struct address address)
{
    struct fixture_input *posted = g_malloc(sizeof *posted + address.count * sizeof(uint32_t));
    *posted = (struct fixture_input){input, {address.exchange, address.count, posted->words}};
    for (uint32_t i = 0; i < address.count; i++)
        posted->words[i] = address.words[i];
    posted->input.address = input.flags & INPUT_ADDRESSED ? &posted->address : NULL;
    g_queue_push_nth(&fixture->wire, posted, fixture->hasty && input.kind == INPUT_SYNCED ? 0 : -1);
}

static inline void fixture_perform(struct fixture *fixture, const struct broker_output *output)
{
    struct fixture_socket *socket = &fixture->sockets[output->connection];
    CHECK(output->kind != OUTPUT_CLOSE); /* the gateway sends no frame that the node must refuse */
    if (output->kind == OUTPUT_SEND && socket->opened)
        link_receive_frame(socket->link, &output->u.frame);
    else if (output->kind == OUTPUT_ARM || output->kind == OUTPUT_CANCEL)
        fixture->timer_ns[output->timer] =
            output->kind == OUTPUT_ARM ? fixture->now_ns + MAX(output->u.arm.min_ns, 0) : 0;
    else if (output->kind == OUTPUT_APPEND)
        fixture->log_end += output->u.record.length;
    else if (output->kind == OUTPUT_FSYNC)
        fixture_post(fixture, (struct broker_input){.kind = INPUT_SYNCED, .value = fixture->log_end},
                     (struct address){0});
    else if (output->kind == OUTPUT_OBSERVE && output->u.observation.kind == OBSERVE_DECLARED)
        fixture->declared = (enum declared)output->u.observation.value;
    else if (output->kind == OUTPUT_OBSERVE)
        gateway_observe(fixture->gateway, &output->u.observation);
}

static inline void fixture_step(struct fixture *fixture, struct broker_input input)
{
    static const struct disk_view empty = {.bytes = (const uint8_t *)""};
    struct broker_output outputs[OUTPUTS_MAX];
    struct tape tape;
    for (bool continues = true; continues; input = (struct broker_input){.kind = INPUT_CONTINUE}) {
        tape_draw(&tape, 1);
        input.tape = &tape;
        input.now_ns = input.wall_ns = fixture->now_ns;
        if (input.kind == INPUT_BOOT || input.kind == INPUT_CONTINUE)
            input.disk = &empty;
        continues = false;
        for (int i = 0, count = broker_step(fixture->node, &input, outputs); i < count; i++) {
            continues |= outputs[i].kind == OUTPUT_CONTINUE;
            fixture_perform(fixture, &outputs[i]);
        }
    }
}

/* ---- hooks ---- */

static inline void fixture_opened(void *host, void *socket, const char *name G_GNUC_UNUSED)
{
    struct fixture_socket *of = socket;
    of->opened = true;
    fixture_post(host, (struct broker_input){.kind = INPUT_OPENED, .connection = of->slot}, (struct address){0});
}

static inline void fixture_send(void *host, void *socket, const struct frame *frame)
{
    const struct fixture_socket *of = socket;
    CHECK(of->opened);
    fixture_post(host, (struct broker_input){.kind = INPUT_FRAME, .connection = of->slot, .frame = *frame},
                 (struct address){0});
}

static inline void fixture_publish(void *host, void *socket, struct frame *frame, const struct publication *publication)
{
    struct fixture *fixture = host;
    struct broker_input input = {.kind = socket != NULL ? INPUT_FRAME : INPUT_DEAD_LETTER, .flags = INPUT_ADDRESSED};
    if (socket != NULL) {
        input.connection = ((struct fixture_socket *)socket)->slot;
        frame->message.producer = 1;
        frame->message.sequence = ++fixture->published;
        frame->message.body = message_body(1, 0, fixture->published, frame->message.size_bytes);
    }
    input.frame = *frame;
    fixture_post(fixture, input, publication->address);
}

/* Of models/broker/amqp/declare.h, whose other names collide with those of the gateway. */
uint32_t address_queues(const struct node *node, const struct address *address, uint16_t *ret_queues);

static inline uint32_t fixture_route(void *host, const struct address *address, uint16_t *ret_queues)
{
    return address_queues(((struct fixture *)host)->node, address, ret_queues);
}

static inline bool fixture_declare(void *host, const struct declaration *declaration)
{
    struct fixture *fixture = host;
    struct declaration whole = *declaration;
    whole.config = &fixture->config;
    if (whole.kind == DECLARE_QUEUE)
        fixture->queues[whole.queue].undeclared = whole.deletes;
    fixture_step(fixture, (struct broker_input){.kind = INPUT_DECLARE, .declaration = &whole});
    CHECK(fixture->declared == DECLARED || fixture->declared == DECLARED_FULL);
    return fixture->declared == DECLARED;
}

/* A quorum queue is a Raft group of one. */
static inline bool fixture_queue_new(void *host, const struct queue_wish *wish, uint16_t *ret_queue)
{
    struct fixture *fixture = host;
    for (int tries = 0; tries < FIXTURE_QUEUES; tries++) {
        *ret_queue = fixture->last_queue = (uint16_t)((fixture->last_queue + 1) % FIXTURE_QUEUES);
        struct queue_config *config = &fixture->queues[*ret_queue];
        if (!config->undeclared)
            continue;
        uint16_t generation = config->generation;
        *config = wish->config;
        config->generation = generation + 1;
        config->replicas = 1;
        config->forwards = wish->quorum;
        config->replication = wish->quorum ? REPLICATION_PASSIVE : REPLICATION_NONE;
        config->confirm_after = wish->quorum ? CONFIRM_AFTER_MAJORITY : 0;
        config->election_min_ns = config->election_max_ns = MILLISECOND_NS;
        return fixture_declare(fixture, &(struct declaration){.kind = DECLARE_QUEUE, .queue = *ret_queue});
    }
    return false;
}

static inline void fixture_close(struct fixture *fixture, struct fixture_socket *socket)
{
    link_free(g_steal_pointer(&socket->link));
    if (socket->opened)
        fixture_post(fixture, (struct broker_input){.kind = INPUT_LOST, .connection = socket->slot},
                     (struct address){0});
    socket->opened = false;
}

static inline void fixture_changed(void *host, void *socket)
{
    struct fixture_socket *of = socket;
    size_t count;
    const uint8_t *bytes = link_output(of->link, &count);
    if (!of->deaf) {
        g_byte_array_append(of->heard, bytes, (guint)count);
        link_written(of->link, count);
    }
    of->end = link_end(of->link);
    if (of->end != LINK_LIVES)
        fixture_close(host, of);
}

static inline void fixture_note(void *host, void *socket G_GNUC_UNUSED, const char *text)
{
    CHECK(g_utf8_validate(text, -1, NULL) && strpbrk(text, "\n\r\033") == NULL);
    g_string_append_printf(((struct fixture *)host)->notes, "%s\n", text);
}

/* ---- life ---- */

static inline void fixture_settle(struct fixture *fixture)
{
    for (bool works = true; works;) {
        fixture->gateway_due_ns = gateway_run(fixture->gateway, fixture->now_ns, fixture->now_ns / SECOND_NS);
        works = !fixture->paused && fixture->wire.length > 0;
        for (struct fixture_input *next; works && (next = g_queue_pop_head(&fixture->wire)) != NULL; g_free(next))
            fixture_step(fixture, next->input);
    }
}

/* Time passes from one timer to the next. */
static inline void fixture_wait(struct fixture *fixture, int64_t span_ms)
{
    for (int64_t end_ns = fixture->now_ns + span_ms * MILLISECOND_NS;; fixture_settle(fixture)) {
        uint16_t first = 0;
        for (uint16_t i = 1; i < TIMERS_MAX; i++)
            if (fixture->timer_ns[i] != 0 &&
                (fixture->timer_ns[first] == 0 || fixture->timer_ns[i] < fixture->timer_ns[first]))
                first = i;
        int64_t due_ns =
            MIN(fixture->gateway_due_ns, fixture->timer_ns[first] != 0 ? fixture->timer_ns[first] : INT64_MAX);
        fixture->now_ns = MIN(due_ns, end_ns);
        if (due_ns > end_ns)
            return;
        if (due_ns == fixture->timer_ns[first]) {
            fixture->timer_ns[first] = 0;
            fixture_step(fixture, (struct broker_input){.kind = INPUT_TIMER, .timer = first});
        }
    }
}

static inline void fixture_write(struct fixture *fixture, int slot, const void *bytes, size_t count)
{
    struct fixture_socket *socket = &fixture->sockets[slot];
    if (socket->link == NULL)
        socket->link = link_new(fixture->gateway, 0, socket);
    link_receive_bytes(socket->link, bytes, count);
}

static inline void fixture_alarm(struct fixture *fixture, uint32_t alarms)
{
    fixture_step(fixture, (struct broker_input){.kind = INPUT_ALARM, .value = alarms});
    fixture_settle(fixture);
}

static inline struct fixture *fixture_new(uint64_t messages_max)
{
    static const struct gateway_hooks hooks = {.opened = fixture_opened,
                                               .send = fixture_send,
                                               .publish = fixture_publish,
                                               .route = fixture_route,
                                               .queue_new = fixture_queue_new,
                                               .declare = fixture_declare,
                                               .changed = fixture_changed,
                                               .note = fixture_note};
    static struct scenario_node node = {"n1"};
    static const struct scenario scenario = {.nodes = &node, .node_count = 1};
    struct fixture *fixture = g_new0(struct fixture, 1);
    fixture->config = (struct broker_config){.nodes = 1,
                                             .queues = FIXTURE_QUEUES,
                                             .connections = FIXTURE_SOCKETS,
                                             .peer_slots = FIXTURE_SOCKETS,
                                             .unconfirmed_max = 2 * UNCONFIRMED_MAX,
                                             .operations_max = 64,
                                             .queue = fixture->queues,
                                             .exchange_bytes = 1 << 15,
                                             .channel_errors = 1};
    for (int i = 0; i < FIXTURE_QUEUES; i++)
        fixture->queues[i] = (struct queue_config){.undeclared = 1, .replicas = 1};
    for (uint16_t i = 0; i < FIXTURE_SOCKETS; i++)
        fixture->sockets[i] = (struct fixture_socket){.slot = i, .heard = g_byte_array_new()};
    fixture->now_ns = SECOND_NS;
    fixture->notes = g_string_new(NULL);
    fixture->accounts = accounts_new();
    struct password_hash hash = password_hash_of("guest");
    accounts_permit(fixture->accounts,
                    accounts_put_user(fixture->accounts, "guest", &hash, (const char *[]){"administrator", NULL}), "/",
                    NULL);
    fixture->gateway = gateway_new(&hooks, fixture, fixture->accounts);
    fixture->block_bytes = broker_block_bytes(&fixture->config, messages_max);
    fixture->node = host_reserve(fixture->block_bytes);
    broker_init(fixture->node, &fixture->config, fixture->block_bytes);
    fixture_step(fixture, (struct broker_input){.kind = INPUT_BOOT, .flags = INPUT_FIRST_BOOT});
    bool fits = gateway_define_scenario(fixture->gateway, &scenario, NULL, (const char *[]){"/", NULL});
    CHECK(fits);
    fixture_settle(fixture);
    return fixture;
}

static inline void fixture_free(struct fixture *fixture)
{
    gateway_free(fixture->gateway);
    accounts_free(fixture->accounts);
    host_release(fixture->node, fixture->block_bytes);
    g_queue_clear_full(&fixture->wire, g_free);
    for (int i = 0; i < FIXTURE_SOCKETS; i++)
        g_byte_array_unref(fixture->sockets[i].heard);
    g_string_free(fixture->notes, TRUE);
    g_free(fixture);
}

/* ---- a client ---- */

static inline void fixture_packet(struct fixture *fixture, int slot, struct packet packet)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    codec_write_packet(bytes, packet);
    fixture_write(fixture, slot, bytes->data, bytes->len);
}

static inline void fixture_method(struct fixture *fixture, int slot, uint16_t channel, amqp_method_number_t id,
                                  void *method)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    codec_write_method(bytes, channel, id, method);
    fixture_write(fixture, slot, bytes->data, bytes->len);
}

/* Also opens channel 1. `response` is that of PLAIN. */
static inline void fixture_enter(struct fixture *fixture, int slot, amqp_bytes_t response, const char *host,
                                 uint16_t heartbeat_s)
{
    amqp_table_entry_t can[] = {{amqp_cstring_bytes("consumer_cancel_notify"), field_of_bool(true)},
                                {amqp_cstring_bytes("connection.blocked"), field_of_bool(true)}};
    amqp_table_entry_t all = {amqp_cstring_bytes("capabilities"), {AMQP_FIELD_KIND_TABLE, {.table = {2, can}}}};
    fixture_write(fixture, slot, "AMQP\0\0\11\1", 8);
    fixture_method(fixture, slot, 0, AMQP_CONNECTION_START_OK_METHOD,
                   &(amqp_connection_start_ok_t){{1, &all}, {5, "PLAIN"}, response, {5, "en_US"}});
    fixture_method(fixture, slot, 0, AMQP_CONNECTION_TUNE_OK_METHOD,
                   &(amqp_connection_tune_ok_t){CHANNELS_MAX, FRAME_BYTES_MAX, heartbeat_s});
    fixture_method(fixture, slot, 0, AMQP_CONNECTION_OPEN_METHOD,
                   &(amqp_connection_open_t){.virtual_host = amqp_cstring_bytes(host)});
    fixture_method(fixture, slot, 1, AMQP_CHANNEL_OPEN_METHOD, &(amqp_channel_open_t){0});
    fixture_settle(fixture);
}

static inline void fixture_log_in(struct fixture *fixture, int slot, uint16_t heartbeat_s)
{
    fixture_enter(fixture, slot, (amqp_bytes_t){12, "\0guest\0guest"}, "/", heartbeat_s);
    g_byte_array_set_size(fixture->sockets[slot].heard, 0);
}

#endif
