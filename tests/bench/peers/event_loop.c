/* The least work that a simulator can do for work/busy-quorum.yaml: a binary heap, the same events for each message,
 * and the same random delays. It has no faults, state machines or checks. Usage: event_loop SECONDS */
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

enum { EVENTS_MAX = 4096, OPEN_MESSAGES_MAX = 65536, TABLE_SIZE = 4096 };
enum kind { ARRIVE, PUBLISH, APPEND, SYNCED, STORED, CONFIRM, DELIVER, SERVED, ACK, SETTLE };

struct event {
    double at;
    enum kind kind;
    uint32_t message;
};

static struct event heap[EVENTS_MAX];
static unsigned event_count, votes[OPEN_MESSAGES_MAX];
static unsigned long messages;
static double now, born[OPEN_MESSAGES_MAX], delay_sum, busy_until;
static double latencies[TABLE_SIZE], fsyncs[TABLE_SIZE]; /* crashq takes them from tables, too */

static double uniform(void)
{
    static uint64_t state = 1;
    state = state * 6364136223846793005U + 1442695040888963407U;
    return ((double)(state >> 11) + 0.5) / 0x1p53;
}

static double lognormal(double median, double sigma)
{
    double radius = sqrt(-2 * log(uniform()));
    return median * exp(sigma * radius * cos(2 * M_PI * uniform()));
}

static void push(double delay, enum kind kind, uint32_t message)
{
    unsigned i = event_count++;
    for (; i > 0 && heap[(i - 1) / 2].at > now + delay; i = (i - 1) / 2)
        heap[i] = heap[(i - 1) / 2];
    heap[i] = (struct event){now + delay, kind, message};
}

static struct event pop(void)
{
    struct event first = heap[0], last = heap[--event_count];
    unsigned i = 0;
    for (unsigned child; (child = 2 * i + 1) < event_count; i = child) {
        child += child + 1 < event_count && heap[child + 1].at < heap[child].at;
        if (last.at <= heap[child].at)
            break;
        heap[i] = heap[child];
    }
    heap[i] = last;
    return first;
}

static void send(enum kind kind, uint32_t message)
{
    push(latencies[(int)(uniform() * TABLE_SIZE)], kind, message);
}

static void store(enum kind kind, uint32_t message)
{
    push(fsyncs[(int)(uniform() * TABLE_SIZE)], kind, message);
}

static void arrive(double seconds)
{
    uint32_t message = messages++ % OPEN_MESSAGES_MAX;
    born[message] = now;
    votes[message] = 0;
    send(PUBLISH, message);
    if (now < seconds)
        push(-log(uniform()) / 1000, ARRIVE, 0);
}

static void happen(enum kind kind, uint32_t message, double seconds)
{
    switch (kind) {
    case ARRIVE:
        arrive(seconds);
        break;
    case PUBLISH:
        store(STORED, message);
        send(APPEND, message);
        send(APPEND, message);
        break;
    case APPEND:
        store(SYNCED, message);
        break;
    case SYNCED:
        send(STORED, message);
        break;
    case STORED:
        if (++votes[message] == 2) {
            send(CONFIRM, message);
            send(DELIVER, message);
        }
        break;
    case DELIVER:
        busy_until = fmax(now, busy_until) + 100e-6;
        push(busy_until - now, SERVED, message);
        break;
    case SERVED:
        delay_sum += now - born[message];
        send(ACK, message);
        break;
    case ACK:
        send(SETTLE, message);
        send(SETTLE, message);
        break;
    case CONFIRM:
    case SETTLE:
        break;
    }
}

int main(int argc, char **argv)
{
    double seconds = argc > 1 ? strtod(argv[1], NULL) : 100;
    for (int i = 0; i < TABLE_SIZE; i++) {
        latencies[i] = lognormal(25e-6, 1.068);
        fsyncs[i] = lognormal(124e-6, 0.551);
    }
    for (push(0, ARRIVE, 0); event_count > 0;) {
        struct event event = pop();
        now = event.at;
        happen(event.kind, event.message, seconds);
    }
    printf("messages %lu mean %.2f ms\n", messages, delay_sum / (double)messages * 1e3);
    return 0;
}
