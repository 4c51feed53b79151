/* Records when a simulated machine (host) opens, uses and closes TCP connections. `crashq test --broker` judges a
 * program by these events, and uses their counts to trigger faults. */
#include <errno.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/syscall.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/network/links.h"

#define FORWARDS_MAX 64

struct forward {
    uint16_t port, to_port;
    uint32_t to;
};

struct watch {
    struct host_traffic traffic;
    uint32_t wakers; /* bit per enum traffic_kind */
    uint32_t forward_count;
    struct forward forwards[FORWARDS_MAX];
};

static struct watch *watch_need(struct tree *tree, uint32_t host)
{
    if (tree->hosts[host].watch == NULL)
        tree->hosts[host].watch = g_new0(struct watch, 1);
    return tree->hosts[host].watch;
}

/* Returns whether the driver waits for it. */
static bool watch_count(struct tree *tree, struct watch *watch, enum traffic_kind kind)
{
    watch->traffic.counts[kind]++;
    if ((watch->wakers >> kind & 1) == 0 || tree->command == 0)
        return false;
    tree->signalled |= kill(tree->command, HOST_WATCH_SIGNAL) == 0;
    return true;
}

/* `thread` can be NULL. */
static void traffic_report(struct tree *tree, uint32_t host, const struct thread *thread, struct traffic_event told)
{
    tracer_event_add(tree, thread, (struct tracer_event){.kind = TRACER_EVENT_TRAFFIC, .bytes = sizeof told}, &told);
    struct watch *watch = tree->hosts[host].watch;
    if (watch == NULL)
        return;
    if (told.kind != TRAFFIC_DIALLED && told.kind != TRAFFIC_REFUSED && told.kind < TRAFFIC_CLOSED)
        watch->traffic.last_peer = told.peer;
    if (told.kind >= TRAFFIC_OPENED && told.kind != TRAFFIC_SENT && told.kind != TRAFFIC_RECEIVED)
        watch->traffic.open[told.peer] += told.kind == TRAFFIC_OPENED ? 1 : -1;
    watch_count(tree, watch, told.kind);
}

static struct traffic_event tracer_event_of(enum traffic_kind kind, const union address *own, const union address *to)
{
    return (struct traffic_event){
        .kind = kind, .peer = host_at(address_number(to)), .own_port = address_port(own), .port = address_port(to)};
}

/* ---- connections ---- */

void traffic_forward(const struct tree *tree, uint32_t host, union address *to)
{
    const struct watch *watch = tree->hosts[host].watch;
    for (uint32_t i = 0; watch != NULL && i < watch->forward_count && links_host_at(to) == host; i++)
        if (watch->forwards[i].port == address_port(to))
            *to = address_make(to->any.sa_family, host_address(watch->forwards[i].to), watch->forwards[i].to_port);
}

void traffic_dialled(struct tree *tree, const struct thread *thread, int copy, const union address *to)
{
    if (tree->options->alone && tree->hosts[thread->host].watch == NULL)
        return;
    union address own = socket_address(copy);
    traffic_report(tree, thread->host, thread, tracer_event_of(TRAFFIC_DIALLED, &own, to));
}

void traffic_answered(struct tree *tree, const struct wire_end *ends, bool opened)
{
    if (tree->hosts[ends[0].host].watch != NULL)
        traffic_report(tree, ends[0].host, NULL,
                       tracer_event_of(opened ? TRAFFIC_OPENED : TRAFFIC_REFUSED, &ends[0].address, &ends[1].address));
}

void traffic_follow(struct tree *tree, struct wire *wire)
{
    struct wire_end *own = &wire->ends[0], *other = &wire->ends[1];
    if (tree->hosts[own->host].watch == NULL || wire->has_ended)
        return;
    const uint32_t bytes[] = {[TRAFFIC_SENT] = own->untold_taken, [TRAFFIC_RECEIVED] = other->untold_delivered};
    own->untold_taken = other->untold_delivered = 0;
    for (enum traffic_kind kind = TRAFFIC_SENT; kind <= TRAFFIC_RECEIVED; kind++) {
        struct traffic_event told = tracer_event_of(kind, &own->address, &other->address);
        told.bytes = bytes[kind];
        if (told.bytes > 0)
            traffic_report(tree, own->host, NULL, told);
    }
    bool closed = (own->events & (EPOLLRDHUP | EPOLLERR)) != 0;
    wire->has_ended = closed || own->socket < 0 || (other->finished && other->delivered == other->tcp.written);
    if (wire->has_ended)
        traffic_report(tree, own->host, NULL,
                       tracer_event_of(closed ? TRAFFIC_CLOSED : TRAFFIC_BROKEN, &own->address, &other->address));
}

/* ---- files ---- */

void traffic_wrote(struct tree *tree, const struct thread *thread, bool to_file)
{
    struct watch *watch = tree->hosts[thread->process->host].watch;
    if (watch == NULL)
        return;
    if (to_file) {
        watch->traffic.last_writer = thread->process->id;
        watch_count(tree, watch, TRAFFIC_FILED);
    }
    if (thread->call.number != SYS_write || !watch_count(tree, watch, TRAFFIC_WROTE))
        return;
    char *text = watch->traffic.written;
    size_t count = MIN(thread->call.argument[2], sizeof watch->traffic.written - 1);
    text[memory_read(thread->id, thread->call.argument[1], text, count) ? count : 0] = '\0';
    watch->traffic.stream = (uint64_t)thread->id << 32 | (uint32_t)thread->call.argument[0];
    watch->traffic.paused = true;
    processes_pause(tree, thread->process->host, true);
}

/* ---- orders ---- */

long on_host_watch(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    struct watch *watch = watch_need(tree, host);
    watch->wakers = (uint32_t)values[0];
    watch->traffic.silenced = links_count_silenced(tree->links);
    bool written = memory_write(thread->id, (uint64_t)values[1], &watch->traffic, sizeof watch->traffic);
    watch->traffic.paused = false;
    return written ? 0 : -EFAULT;
}

long on_host_forward(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    struct watch *watch = watch_need(tree, host);
    if (values[1] < 0 || values[1] >= HOST_HUB)
        return -EINVAL;
    if (watch->forward_count == FORWARDS_MAX)
        return 0;
    watch->forwards[watch->forward_count++] =
        (struct forward){.port = (uint16_t)values[0], .to = (uint32_t)values[1], .to_port = (uint16_t)values[2]};
    return 1;
}

long on_host_report(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    char bytes[HOST_TOLD_BYTES_MAX];
    size_t count = (size_t)values[1];
    if (count > sizeof bytes || !memory_read(thread->id, (uint64_t)values[0], bytes, count))
        return -EINVAL;
    tracer_event_add(tree, thread, (struct tracer_event){.kind = TRACER_EVENT_TOLD, .bytes = (uint32_t)count}, bytes);
    return clock_read_ns(tree, host, CLOCK_MONOTONIC);
}
