/* The broker core alone: messages per second from the publish to the confirm, with idle queues beside the busy one, and
 * the memory of waiting messages. Goals: 1 million messages per second, at most 5 % less with 1,000 idle queues, and at
 * most 100 bytes for each waiting message.
 *
 * One publisher, one consumer and a disk without latency. Every 8 messages share an fsync. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "models/base/host.h"
#include "models/broker/broker.h"
#include "tests/bench/bench.h"

#define WAITING (UINT64_C(1) << 20)
#define MESSAGES 2000000
#define BATCH 8
#define PUBLISHER 0
#define CONSUMER 1

struct core {
    struct node *node;
    uint64_t block_bytes;
    struct tape tape;
    uint64_t end, fsync; /* of the log */
    uint64_t confirmed, delivered;
    bool continues;
};

static void core_step(struct core *core, struct broker_input *in)
{
    struct broker_output outputs[OUTPUTS_MAX];
    struct disk_view disk = {0};
    in->tape = &core->tape;
    in->disk = in->kind == INPUT_BOOT || in->kind == INPUT_CONTINUE ? &disk : NULL;
    int count = broker_step(core->node, in, outputs);
    for (int i = 0; i < count; i++) {
        const struct broker_output *output = &outputs[i];
        core->end += output->kind == OUTPUT_APPEND ? output->u.record.length : 0;
        core->fsync = output->kind == OUTPUT_FSYNC ? core->end : core->fsync;
        core->continues |= output->kind == OUTPUT_CONTINUE;
        if (output->kind != OUTPUT_SEND)
            continue;
        if (output->u.frame.kind == FRAME_CONFIRM)
            core->confirmed = output->u.frame.tag;
        else
            core->delivered = output->u.frame.tag;
    }
}

/* Performs the continuations and fsyncs that the node has requested. */
static void core_settle(struct core *core)
{
    while (core->continues || core->fsync != 0) {
        struct broker_input in = {.kind = core->continues ? INPUT_CONTINUE : INPUT_SYNCED, .value = core->fsync};
        if (core->continues)
            core->continues = false;
        else
            core->fsync = 0;
        core_step(core, &in);
    }
}

static void core_frame(struct core *core, uint16_t slot, const struct frame *frame)
{
    struct broker_input in = {.kind = INPUT_FRAME, .connection = slot, .frame = *frame};
    core_step(core, &in);
}

static void core_open(struct core *core, uint16_t slot)
{
    struct broker_input in = {.kind = INPUT_OPENED, .connection = slot};
    core_step(core, &in);
}

static struct core core_new(uint16_t queues, uint64_t messages)
{
    struct queue_config *config = calloc(queues, sizeof *config);
    for (uint16_t i = 0; i < queues; i++)
        config[i] = (struct queue_config){.durable = 1, .fsync = FSYNC_EACH};
    struct broker_config broker = {
        .nodes = 1, .queues = queues, .connections = 4, .unconfirmed_max = 1000, .queue = config};
    struct core core = {.block_bytes = broker_block_bytes(&broker, messages)};
    core.node = host_reserve(core.block_bytes);
    tape_draw(&core.tape, 1);
    broker_init(core.node, &broker, core.block_bytes);
    struct broker_input boot = {.kind = INPUT_BOOT, .flags = INPUT_FIRST_BOOT};
    core_step(&core, &boot);
    core_settle(&core);
    core_open(&core, PUBLISHER);
    core_open(&core, CONSUMER);
    free(config);
    return core;
}

static void core_publish(struct core *core, uint16_t queue, uint64_t sequence)
{
    core_frame(core, PUBLISHER,
               &(struct frame){.kind = FRAME_PUBLISH,
                               .tag = sequence,
                               .message = {.producer = 1,
                                           .sequence = sequence,
                                           .body = message_body(1, 0, sequence, 100),
                                           .size_bytes = 100,
                                           .route = queue,
                                           .flags = MESSAGE_PERSISTENT}});
}

/* Messages per second through the last queue. */
static double measure_throughput(uint16_t queues)
{
    struct core core = core_new(queues, 10000);
    core_frame(&core, CONSUMER, &(struct frame){.kind = FRAME_CONSUME, .queue = (uint16_t)(queues - 1), .count = 100});
    double begin = bench_seconds();
    for (uint64_t sequence = 1, acked = 0; sequence <= MESSAGES; sequence++) {
        core_publish(&core, (uint16_t)(queues - 1), sequence);
        while (acked < core.delivered)
            core_frame(&core, CONSUMER, &(struct frame){.kind = FRAME_ACK, .tag = ++acked});
        if (sequence % BATCH == 0)
            core_settle(&core);
    }
    core_settle(&core);
    double seconds = bench_seconds() - begin;
    CHECK(core.confirmed == MESSAGES && core.delivered == MESSAGES);
    host_release(core.node, core.block_bytes);
    return MESSAGES / seconds;
}

static double measure_waiting(void)
{
    struct core core = core_new(1, WAITING);
    uint64_t before = arena_used_bytes((const struct arena *)core.node);
    for (uint64_t sequence = 1; sequence <= WAITING; sequence++) {
        core_publish(&core, 0, sequence);
        if (sequence % BATCH == 0)
            core_settle(&core);
    }
    core_settle(&core);
    uint64_t bytes = arena_used_bytes((const struct arena *)core.node) - before;
    CHECK(broker_queue_view(core.node, 0).ready == WAITING);
    host_release(core.node, core.block_bytes);
    return (double)bytes / (double)WAITING;
}

int main(void)
{
    static const uint16_t queues[] = {1, 10, 1000, QUEUES_MAX};
    double first = 0;
    printf("the broker core alone: publish, route, store, confirm, deliver, acknowledge\n");
    for (unsigned i = 0; i < sizeof queues / sizeof *queues; i++) {
        double rate = 0;
        for (unsigned round = 0; round < 3; round++) { /* the best of three */
            double again = measure_throughput(queues[i]);
            rate = again > rate ? again : rate;
        }
        first = i == 0 ? rate : first;
        printf("  %5u queues, one busy  %5.2f million messages/s, %4.2f times the first\n", queues[i], rate / 1e6,
               rate / first);
    }
    printf("  a waiting message takes %.0f bytes (goal: at most 100)\n", measure_waiting());
    return 0;
}
