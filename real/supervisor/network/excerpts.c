/* Reports the first bytes of each transfer of a program: its TCP reads and writes, and its writes to the ledger file.
 * `crashq test` derives the steps of a job from these events, and stores none of their bytes. */
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include "real/supervisor/handlers.h"

#define EXCERPT_BYTES 2048
#define RUN_BYTES_MAX (8U << 20) /* the job of interest comes early in a run */
#define VECTORS_MAX 16

static bool thread_is_followed(const struct tree *tree, const struct thread *thread)
{
    return tree->options->ledger != NULL && thread->process->part != 0 && tree->excerpt_bytes < RUN_BYTES_MAX;
}

static bool socket_is_tcp(int copy)
{
    return option_get(copy, SOL_SOCKET, SO_PROTOCOL) == IPPROTO_TCP;
}

static void excerpt_add(struct tree *tree, const struct thread *thread, enum tracer_event_kind kind, const char *bytes,
                        ssize_t count)
{
    struct tracer_event event = {.kind = kind, .value = (uint32_t)thread->call.argument[0], .bytes = (uint32_t)count};
    if (count <= 0)
        return;
    tree->excerpt_bytes += sizeof event + event.bytes;
    tracer_event_add(tree, thread, event, bytes);
}

/* Returns how many buffers of the thread's write it has found. */
static size_t buffers_find(const struct thread *thread, struct iovec ret_buffers[VECTORS_MAX])
{
    const struct call *call = &thread->call;
    struct msghdr message = {.msg_iov = (struct iovec *)call->argument[1], .msg_iovlen = call->argument[2]};
    ret_buffers[0] = (struct iovec){(void *)call->argument[1], call->argument[2]};
    if (call->number == SYS_write || call->number == SYS_sendto)
        return 1;
    if (call->number != SYS_writev &&
        (call->number != SYS_sendmsg || !memory_read(thread->id, call->argument[1], &message, sizeof message)))
        return 0;
    size_t count = MIN(message.msg_iovlen, VECTORS_MAX);
    return memory_read(thread->id, (uintptr_t)message.msg_iov, ret_buffers, count * sizeof *ret_buffers) ? count : 0;
}

static bool file_is_ledger(const struct tree *tree, const struct stat *file)
{
    struct stat ledger;
    return stat(tree->options->ledger, &ledger) == 0 && ledger.st_dev == file->st_dev && ledger.st_ino == file->st_ino;
}

void excerpt_write(struct tree *tree, const struct thread *thread, int copy, const struct stat *status)
{
    bool is_socket = S_ISSOCK(status->st_mode);
    if (!thread_is_followed(tree, thread) ||
        !(is_socket ? socket_is_tcp(copy) : S_ISREG(status->st_mode) && file_is_ledger(tree, status)))
        return;
    char bytes[EXCERPT_BYTES];
    struct iovec buffers[VECTORS_MAX];
    size_t count = buffers_find(thread, buffers);
    ssize_t length = process_vm_readv(thread->id, &(struct iovec){bytes, sizeof bytes}, 1, buffers, count, 0);
    excerpt_add(tree, thread, is_socket ? TRACER_EVENT_SENT : TRACER_EVENT_LOGGED, bytes, length);
    if (!is_socket) /* unlike other writes to files, so that a fault can hit between a line and the next call */
        cpu_budget_spend(tree, thread, CALL_NS);
}

/* A peek at an empty socket would consume its pending error. */
void excerpt_read(struct tree *tree, const struct thread *thread, int copy)
{
    char bytes[EXCERPT_BYTES];
    int waiting = 0;
    if (thread_is_followed(tree, thread) && socket_is_tcp(copy) && ioctl(copy, FIONREAD, &waiting) == 0 && waiting > 0)
        excerpt_add(tree, thread, TRACER_EVENT_READ, bytes, recv(copy, bytes, sizeof bytes, MSG_PEEK | MSG_DONTWAIT));
}
