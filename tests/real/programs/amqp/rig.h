/* A gateway in front of one real node, without sockets. Frames reach the node only after gateway_run() has returned,
 * and declarations at once, as in `crashq serve`. The tests and the fuzzer share it. */
#ifndef CRASHQ_TESTS_RIG_H
#define CRASHQ_TESTS_RIG_H

#include <string.h>

#include "models/base/host.h"
#include "models/broker/broker.h"
#include "real/programs/amqp/state.h"

#define RIG_SOCKETS 3
#define RIG_QUEUES 8

struct rig_socket {
    struct link *link; /* NULL: closed */
    uint16_t slot;
    bool opened, deaf;
    enum link_end end;
    GByteArray *heard;
};

struct rig_input {
    struct broker_input input;
    struct address address;
    uint32_t words[];
};

struct rig {
    struct gateway *gateway;
    struct accounts *accounts;
    struct node *node;
    uint64_t block_bytes;
    struct broker_config config;
    struct queue_config queues[RIG_QUEUES];
    uint16_t last_queue;
    struct rig_socket sockets[RIG_SOCKETS];
    GQueue wire; /* struct rig_input */
    bool paused; /* the node takes no input */
    bool hasty;  /* an fsync ends before the next frame */
    int64_t now_ns, gateway_due_ns, timer_ns[TIMERS_MAX];
    uint64_t log_end, published;
    enum declared declared;
    GString *notes;
};

static inline void rig_post(struct rig *rig, struct broker_input input, struct address address)
{
    struct rig_input *posted = g_malloc(sizeof *posted + address.count * sizeof(uint32_t));
    *posted = (struct rig_input){input, {address.exchange, address.count, posted->words}};
    for (uint32_t i = 0; i < address.count; i++)
        posted->words[i] = address.words[i];
    posted->input.address = input.flags & INPUT_ADDRESSED ? &posted->address : NULL;
    g_queue_push_nth(&rig->wire, posted, rig->hasty && input.kind == INPUT_SYNCED ? 0 : -1);
}

static inline void rig_perform(struct rig *rig, const struct broker_output *output)
{
    struct rig_socket *socket = &rig->sockets[output->connection];
    CHECK(output->kind != OUTPUT_CLOSE); /* the gateway sends no frame that the node must refuse */
    if (output->kind == OUTPUT_SEND && socket->opened)
        link_receive_frame(socket->link, &output->u.frame);
    else if (output->kind == OUTPUT_ARM || output->kind == OUTPUT_CANCEL)
        rig->timer_ns[output->timer] = output->kind == OUTPUT_ARM ? rig->now_ns + MAX(output->u.arm.min_ns, 0) : 0;
    else if (output->kind == OUTPUT_APPEND)
        rig->log_end += output->u.record.length;
    else if (output->kind == OUTPUT_FSYNC)
        rig_post(rig, (struct broker_input){.kind = INPUT_SYNCED, .value = rig->log_end}, (struct address){0});
    else if (output->kind == OUTPUT_OBSERVE && output->u.observation.kind == OBSERVE_DECLARED)
        rig->declared = (enum declared)output->u.observation.value;
    else if (output->kind == OUTPUT_OBSERVE)
        gateway_observe(rig->gateway, &output->u.observation);
}

static inline void rig_step(struct rig *rig, struct broker_input input)
{
    static const struct disk_view empty = {.bytes = (const uint8_t *)""};
    struct broker_output outputs[OUTPUTS_MAX];
    struct tape tape;
    for (bool continues = true; continues; input = (struct broker_input){.kind = INPUT_CONTINUE}) {
        tape_draw(&tape, 1);
        input.tape = &tape;
        input.now_ns = input.wall_ns = rig->now_ns;
        if (input.kind == INPUT_BOOT || input.kind == INPUT_CONTINUE)
            input.disk = &empty;
        continues = false;
        for (int i = 0, count = broker_step(rig->node, &input, outputs); i < count; i++) {
            continues |= outputs[i].kind == OUTPUT_CONTINUE;
            rig_perform(rig, &outputs[i]);
        }
    }
}

/* ---- hooks ---- */

static inline void rig_opened(void *host, void *socket, const char *name G_GNUC_UNUSED)
{
    struct rig_socket *of = socket;
    of->opened = true;
    rig_post(host, (struct broker_input){.kind = INPUT_OPENED, .connection = of->slot}, (struct address){0});
}

static inline void rig_send(void *host, void *socket, const struct frame *frame)
{
    const struct rig_socket *of = socket;
    CHECK(of->opened);
    rig_post(host, (struct broker_input){.kind = INPUT_FRAME, .connection = of->slot, .frame = *frame},
             (struct address){0});
}

static inline void rig_publish(void *host, void *socket, struct frame *frame, const struct publication *publication)
{
    struct rig *rig = host;
    struct broker_input input = {.kind = socket != NULL ? INPUT_FRAME : INPUT_DEAD_LETTER, .flags = INPUT_ADDRESSED};
    if (socket != NULL) {
        input.connection = ((struct rig_socket *)socket)->slot;
        frame->message.producer = 1;
        frame->message.sequence = ++rig->published;
        frame->message.body = message_body(1, 0, rig->published, frame->message.size_bytes);
    }
    input.frame = *frame;
    rig_post(rig, input, publication->address);
}

/* Of models/broker/declare.h, whose other names collide with those of the gateway. */
uint32_t address_queues(const struct node *node, const struct address *address, uint16_t *ret_queues);

static inline uint32_t rig_route(void *host, const struct address *address, uint16_t *ret_queues)
{
    return address_queues(((struct rig *)host)->node, address, ret_queues);
}

static inline bool rig_declare(void *host, const struct declaration *declaration)
{
    struct rig *rig = host;
    struct declaration whole = *declaration;
    whole.config = &rig->config;
    if (whole.kind == DECLARE_QUEUE)
        rig->queues[whole.queue].undeclared = whole.deletes;
    rig_step(rig, (struct broker_input){.kind = INPUT_DECLARE, .declaration = &whole});
    CHECK(rig->declared == DECLARED || rig->declared == DECLARED_FULL);
    return rig->declared == DECLARED;
}

/* A quorum queue is a Raft group of one. */
static inline bool rig_queue_new(void *host, const struct queue_wish *wish, uint16_t *ret_queue)
{
    struct rig *rig = host;
    for (int tries = 0; tries < RIG_QUEUES; tries++) {
        *ret_queue = rig->last_queue = (uint16_t)((rig->last_queue + 1) % RIG_QUEUES);
        struct queue_config *config = &rig->queues[*ret_queue];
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
        return rig_declare(rig, &(struct declaration){.kind = DECLARE_QUEUE, .queue = *ret_queue});
    }
    return false;
}

static inline void rig_close(struct rig *rig, struct rig_socket *socket)
{
    link_free(g_steal_pointer(&socket->link));
    if (socket->opened)
        rig_post(rig, (struct broker_input){.kind = INPUT_LOST, .connection = socket->slot}, (struct address){0});
    socket->opened = false;
}

static inline void rig_changed(void *host, void *socket)
{
    struct rig_socket *of = socket;
    size_t count;
    const uint8_t *bytes = link_output(of->link, &count);
    if (!of->deaf) {
        g_byte_array_append(of->heard, bytes, (guint)count);
        link_written(of->link, count);
    }
    of->end = link_end(of->link);
    if (of->end != LINK_LIVES)
        rig_close(host, of);
}

static inline void rig_note(void *host, void *socket G_GNUC_UNUSED, const char *text)
{
    CHECK(g_utf8_validate(text, -1, NULL) && strpbrk(text, "\n\r\033") == NULL);
    g_string_append_printf(((struct rig *)host)->notes, "%s\n", text);
}

/* ---- life ---- */

static inline void rig_settle(struct rig *rig)
{
    for (bool works = true; works;) {
        rig->gateway_due_ns = gateway_run(rig->gateway, rig->now_ns, rig->now_ns / SECOND_NS);
        works = !rig->paused && rig->wire.length > 0;
        for (struct rig_input *next; works && (next = g_queue_pop_head(&rig->wire)) != NULL; g_free(next))
            rig_step(rig, next->input);
    }
}

/* Time passes from one timer to the next. */
static inline void rig_wait(struct rig *rig, int64_t span_ms)
{
    for (int64_t end_ns = rig->now_ns + span_ms * MILLISECOND_NS;; rig_settle(rig)) {
        uint16_t first = 0;
        for (uint16_t i = 1; i < TIMERS_MAX; i++)
            if (rig->timer_ns[i] != 0 && (rig->timer_ns[first] == 0 || rig->timer_ns[i] < rig->timer_ns[first]))
                first = i;
        int64_t due_ns = MIN(rig->gateway_due_ns, rig->timer_ns[first] != 0 ? rig->timer_ns[first] : INT64_MAX);
        rig->now_ns = MIN(due_ns, end_ns);
        if (due_ns > end_ns)
            return;
        if (due_ns == rig->timer_ns[first]) {
            rig->timer_ns[first] = 0;
            rig_step(rig, (struct broker_input){.kind = INPUT_TIMER, .timer = first});
        }
    }
}

static inline void rig_write(struct rig *rig, int slot, const void *bytes, size_t count)
{
    struct rig_socket *socket = &rig->sockets[slot];
    if (socket->link == NULL)
        socket->link = link_new(rig->gateway, 0, socket);
    link_receive_bytes(socket->link, bytes, count);
}

static inline void rig_alarm(struct rig *rig, uint32_t alarms)
{
    rig_step(rig, (struct broker_input){.kind = INPUT_ALARM, .value = alarms});
    rig_settle(rig);
}

static inline struct rig *rig_new(uint64_t messages_max)
{
    static const struct gateway_hooks hooks = {.opened = rig_opened,
                                               .send = rig_send,
                                               .publish = rig_publish,
                                               .route = rig_route,
                                               .queue_new = rig_queue_new,
                                               .declare = rig_declare,
                                               .changed = rig_changed,
                                               .note = rig_note};
    static struct scenario_node node = {"n1"};
    static const struct scenario scenario = {.nodes = &node, .node_count = 1};
    struct rig *rig = g_new0(struct rig, 1);
    rig->config = (struct broker_config){.nodes = 1,
                                         .queues = RIG_QUEUES,
                                         .connections = RIG_SOCKETS,
                                         .peer_slots = RIG_SOCKETS,
                                         .unconfirmed_max = 2 * UNCONFIRMED_MAX,
                                         .operations_max = 64,
                                         .queue = rig->queues,
                                         .exchange_bytes = 1 << 15,
                                         .channel_errors = 1};
    for (int i = 0; i < RIG_QUEUES; i++)
        rig->queues[i] = (struct queue_config){.undeclared = 1, .replicas = 1};
    for (uint16_t i = 0; i < RIG_SOCKETS; i++)
        rig->sockets[i] = (struct rig_socket){.slot = i, .heard = g_byte_array_new()};
    rig->now_ns = SECOND_NS;
    rig->notes = g_string_new(NULL);
    rig->accounts = accounts_new();
    struct password_hash hash = password_hash_of("guest");
    accounts_permit(rig->accounts,
                    accounts_put_user(rig->accounts, "guest", &hash, (const char *[]){"administrator", NULL}), "/",
                    NULL);
    rig->gateway = gateway_new(&hooks, rig, rig->accounts);
    rig->block_bytes = broker_block_bytes(&rig->config, messages_max);
    rig->node = host_reserve(rig->block_bytes);
    broker_init(rig->node, &rig->config, rig->block_bytes);
    rig_step(rig, (struct broker_input){.kind = INPUT_BOOT, .flags = INPUT_FIRST_BOOT});
    bool fits = gateway_define_scenario(rig->gateway, &scenario, NULL, (const char *[]){"/", NULL});
    CHECK(fits);
    rig_settle(rig);
    return rig;
}

static inline void rig_free(struct rig *rig)
{
    gateway_free(rig->gateway);
    accounts_free(rig->accounts);
    host_release(rig->node, rig->block_bytes);
    g_queue_clear_full(&rig->wire, g_free);
    for (int i = 0; i < RIG_SOCKETS; i++)
        g_byte_array_unref(rig->sockets[i].heard);
    g_string_free(rig->notes, TRUE);
    g_free(rig);
}

/* ---- a client ---- */

static inline void rig_packet(struct rig *rig, int slot, struct packet packet)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    codec_write_packet(bytes, packet);
    rig_write(rig, slot, bytes->data, bytes->len);
}

static inline void rig_method(struct rig *rig, int slot, uint16_t channel, amqp_method_number_t id, void *method)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    codec_write_method(bytes, channel, id, method);
    rig_write(rig, slot, bytes->data, bytes->len);
}

/* Also opens channel 1. `response` is that of PLAIN. */
static inline void rig_enter(struct rig *rig, int slot, amqp_bytes_t response, const char *host, uint16_t heartbeat_s)
{
    amqp_table_entry_t can[] = {{amqp_cstring_bytes("consumer_cancel_notify"), field_of_bool(true)},
                                {amqp_cstring_bytes("connection.blocked"), field_of_bool(true)}};
    amqp_table_entry_t all = {amqp_cstring_bytes("capabilities"), {AMQP_FIELD_KIND_TABLE, {.table = {2, can}}}};
    rig_write(rig, slot, "AMQP\0\0\11\1", 8);
    rig_method(rig, slot, 0, AMQP_CONNECTION_START_OK_METHOD,
               &(amqp_connection_start_ok_t){{1, &all}, {5, "PLAIN"}, response, {5, "en_US"}});
    rig_method(rig, slot, 0, AMQP_CONNECTION_TUNE_OK_METHOD,
               &(amqp_connection_tune_ok_t){CHANNELS_MAX, FRAME_BYTES_MAX, heartbeat_s});
    rig_method(rig, slot, 0, AMQP_CONNECTION_OPEN_METHOD,
               &(amqp_connection_open_t){.virtual_host = amqp_cstring_bytes(host)});
    rig_method(rig, slot, 1, AMQP_CHANNEL_OPEN_METHOD, &(amqp_channel_open_t){0});
    rig_settle(rig);
}

static inline void rig_log_in(struct rig *rig, int slot, uint16_t heartbeat_s)
{
    rig_enter(rig, slot, (amqp_bytes_t){12, "\0guest\0guest"}, "/", heartbeat_s);
    g_byte_array_set_size(rig->sockets[slot].heard, 0);
}

#endif
