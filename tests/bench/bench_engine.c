/* The cost of an event in the event queue.
 *
 * In the hold model (Jones 1986), n events are pending. Each step removes the earliest event and inserts one with an
 * exponentially distributed later time and its payload. Three queues process the same random times: our event queue, a
 * 4-ary heap, and the balanced tree of GLib, which a program without its own queue would use. M/M/1 has two pending
 * events, an arrival and a departure.
 *
 * Random numbers are drawn before the clock starts, except for M/M/1. The order of the events is combined into a sum,
 * which must be the same for all queues. */
#include <glib.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "models/base/check.h"
#include "models/base/draw.h"
#include "models/base/units.h"
#include "models/base/variate.h"
#include "sim/run/event_queue/event_queue.h"
#include "tests/bench/bench.h"
#include "tests/support/heap4.h"

#define DRAWS (1u << 20)
#define SLAB_BITS 24
#define SLAB_MASK ((UINT64_C(1) << SLAB_BITS) - 1)

static int64_t *draws; /* exponential, mean 1 s */

static int64_t draw_at(uint64_t i)
{
    return draws[i & (DRAWS - 1)];
}

/* A queue with `pending` events that makes `holds` steps. Returns the sum of the removed events, in order. */
typedef uint64_t (*hold_model)(uint64_t pending, uint64_t holds, double *ret_seconds);

static uint64_t sum_add(uint64_t sum, int64_t time_ns, uint64_t value)
{
    return (sum + (uint64_t)time_ns) * 31 + value;
}

static uint64_t hold_event_queue(uint64_t pending, uint64_t holds, double *ret_seconds)
{
    struct event_queue queue;
    event_queue_init(&queue);
    for (uint64_t i = 0; i < pending; i++)
        event_queue_push(&queue, draw_at(i), &(struct due){.value = i});
    uint64_t sum = 0;
    double begin = bench_seconds();
    for (uint64_t i = 0; i < holds; i++) {
        struct due due;
        int64_t now_ns;
        event_queue_pop(&queue, INT64_MAX, &now_ns, &due);
        sum = sum_add(sum, now_ns, due.value);
        event_queue_push(&queue, now_ns + draw_at(i), &due);
    }
    *ret_seconds = bench_seconds() - begin;
    event_queue_free(&queue);
    return sum;
}

/* The heap contains only keys. The payloads are in a separate array that the keys refer to. */
static uint64_t hold_heap4(uint64_t pending, uint64_t holds, double *ret_seconds)
{
    struct heap4 heap;
    struct due *slab = g_new0(struct due, pending);
    heap4_init(&heap);
    for (uint64_t i = 0; i < pending; i++) {
        slab[i].value = i;
        heap4_push(&heap, (struct due_entry){.time_ns = draw_at(i), .key = i << SLAB_BITS | i});
    }
    uint64_t sum = 0;
    double begin = bench_seconds();
    for (uint64_t i = 0; i < holds; i++) {
        struct due_entry entry = heap4_pop(&heap);
        uint64_t slot = entry.key & SLAB_MASK;
        struct due due = slab[slot];
        sum = sum_add(sum, entry.time_ns, due.value);
        slab[slot] = due;
        heap4_push(&heap,
                   (struct due_entry){.time_ns = entry.time_ns + draw_at(i), .key = (pending + i) << SLAB_BITS | slot});
    }
    *ret_seconds = bench_seconds() - begin;
    heap4_free(&heap);
    g_free(slab);
    return sum;
}

struct tree_event {
    int64_t time_ns;
    uint64_t sequence;
    struct due due;
};

static gint tree_order(gconstpointer a, gconstpointer b, gpointer unused)
{
    const struct tree_event *left = a, *right = b;
    (void)unused;
    if (left->time_ns != right->time_ns)
        return left->time_ns < right->time_ns ? -1 : 1;
    return left->sequence < right->sequence ? -1 : left->sequence > right->sequence;
}

static uint64_t hold_gtree(uint64_t pending, uint64_t holds, double *ret_seconds)
{
    GTree *tree = g_tree_new_full(tree_order, NULL, NULL, NULL);
    struct tree_event *events = g_new0(struct tree_event, pending);
    for (uint64_t i = 0; i < pending; i++) {
        events[i] = (struct tree_event){.time_ns = draw_at(i), .sequence = i, .due.value = i};
        g_tree_insert(tree, &events[i], &events[i]);
    }
    uint64_t sum = 0;
    double begin = bench_seconds();
    for (uint64_t i = 0; i < holds; i++) {
        struct tree_event *event = g_tree_node_key(g_tree_node_first(tree));
        g_tree_remove(tree, event);
        sum = sum_add(sum, event->time_ns, event->due.value);
        event->time_ns += draw_at(i);
        event->sequence = pending + i;
        g_tree_insert(tree, event, event);
    }
    *ret_seconds = bench_seconds() - begin;
    g_tree_destroy(tree);
    g_free(events);
    return sum;
}

/* ---- the tables ---- */

/* The best of several repetitions, because other processes slow the others down. */
static double hold_ns(hold_model hold, uint64_t pending, uint64_t holds, int turns, uint64_t *ret_sum)
{
    double best = 0;
    for (int turn = 0; turn < turns; turn++) {
        double seconds;
        *ret_sum = hold(pending, holds, &seconds);
        best = turn == 0 || seconds < best ? seconds : best;
    }
    return best * 1e9 / (double)holds;
}

static void print_hold(uint64_t pending, uint64_t holds, double goal_ns)
{
    static const struct {
        const char *name;
        hold_model hold;
    } rows[] = {{"event queue", hold_event_queue}, {"4-ary heap", hold_heap4}, {"GTree", hold_gtree}};
    enum { ROWS = sizeof rows / sizeof rows[0] };
    double ns[ROWS];
    uint64_t sum[ROWS];
    for (unsigned i = 0; i < ROWS; i++)
        ns[i] = hold_ns(rows[i].hold, pending, holds, rows[i].hold == hold_gtree ? 1 : 5, &sum[i]);
    for (unsigned i = 0; i < ROWS; i++) {
        CHECK(sum[i] == sum[0]);
        printf("hold %8" PRIu64 " pending  %-12s %7.1f ns per pop and push, GTree takes %5.1f times as long", pending,
               rows[i].name, ns[i], ns[ROWS - 1] / ns[i]);
        i == 0 ? printf(" (goal: %.0f ns)\n", goal_ns) : printf("\n");
    }
}

/* A random sequence with one value drawn in advance. A draw takes as long as a short queue, so the queue does not have
 * to wait for it. */
struct process {
    struct variate variate;
    struct stream stream;
    int64_t next_ns;
    struct due due;
};

static void process_advance(struct process *process)
{
    process->next_ns = variate_at(&process->variate, stream_next(&process->stream));
}

static struct process process_of(uint8_t kind, int64_t mean_ns, enum draw_purpose purpose, uint64_t seed)
{
    struct process process = {.variate = {.kind = VARIATE_EXPONENTIAL, .a = mean_ns}, .due = {.kind = kind}};
    stream_seed(&process.stream, seed, purpose, 0);
    process_advance(&process);
    return process;
}

static void process_push(struct process *process, struct event_queue *queue, int64_t now_ns)
{
    event_queue_push(queue, now_ns + process->next_ns, &process->due);
    process_advance(process);
}

/* M/M/1 with a load of 0.9; each event is an arrival or a departure. Returns the number of customers in the system,
 * summed over the events. Its mean shows that the model is correct. */
static uint64_t mm1(struct event_queue *queue, uint64_t events, uint64_t seed)
{
    enum { ARRIVAL, DEPARTURE };
    struct process arrivals = process_of(ARRIVAL, 10 * NS_PER_S / 9, DRAW_ARRIVAL, seed),
                   services = process_of(DEPARTURE, NS_PER_S, DRAW_SERVICE, seed);
    uint64_t inside = 0, sum = 0;
    process_push(&arrivals, queue, 0);
    for (uint64_t i = 0; i < events; i++) {
        struct due due;
        int64_t now_ns;
        event_queue_pop(queue, INT64_MAX, &now_ns, &due);
        sum += inside;
        if (due.kind == ARRIVAL) {
            process_push(&arrivals, queue, now_ns);
            if (inside++ > 0)
                continue;
        } else if (--inside == 0) {
            continue;
        }
        process_push(&services, queue, now_ns);
    }
    return sum;
}

static double draw_ns(uint64_t count)
{
    const struct variate service = {.kind = VARIATE_EXPONENTIAL, .a = NS_PER_S};
    struct stream stream;
    stream_seed(&stream, 1, DRAW_ARRIVAL, 0);
    volatile int64_t last;
    double begin = bench_seconds();
    for (uint64_t i = 0; i < count; i++)
        last = variate_at(&service, stream_next(&stream));
    (void)last;
    return (bench_seconds() - begin) * 1e9 / (double)count;
}

static double mm1_ns(uint64_t events, double *ret_met)
{
    double best = 0;
    for (int turn = 0; turn < 5; turn++) {
        struct event_queue queue;
        event_queue_init(&queue);
        double begin = bench_seconds();
        uint64_t sum = mm1(&queue, events, 1);
        double seconds = bench_seconds() - begin;
        best = turn == 0 || seconds < best ? seconds : best;
        *ret_met = (double)sum / (double)events;
        event_queue_free(&queue);
    }
    return best * 1e9 / (double)events;
}

int main(int argc, char **argv)
{
    uint64_t holds = argc > 1 ? strtoull(argv[1], NULL, 10) : 1000000;
    const struct variate second = {.kind = VARIATE_EXPONENTIAL, .a = NS_PER_S};
    struct stream stream;
    stream_seed(&stream, 1, DRAW_SERVICE, 0);
    draws = g_new(int64_t, DRAWS);
    for (uint64_t i = 0; i < DRAWS; i++)
        draws[i] = variate_at(&second, stream_next(&stream));

    printf("engine: the event queue alone\n");
    print_hold(100, holds, 40);
    print_hold(10000, holds, 55);
    print_hold(1000000, holds, 160);

    double met, ns = mm1_ns(4 * holds, &met), draw = draw_ns(4 * holds);
    printf("M/M/1, load 0.9      %7.1f ns per event, a draw alone %.1f (goal: 20 ns); meets %.2f\n", ns, draw, met);
    g_free(draws);
    return 0;
}
