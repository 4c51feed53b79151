/* Shows a program the bytes that its peer has not acknowledged. The kernel cannot, because the tracer's socket
 * acknowledges them before they cross the link (tcp_emulation.h). Two calls depend on them:
 *
 *   ioctl(SIOCOUTQ)           counts them, and SIOCOUTQNSD those that have not been sent
 *   close() with SO_LINGER    frees its descriptor at once, and then waits for the acknowledgement of its FIN
 *
 * Few programs linger, and a stop at each close() would slow all the others. So a process gets the filter for close()
 * only when it sets that option. */
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <linux/sockios.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/network/links.h"

#define RED_ZONE_BYTES 128 /* below the stack pointer, where a leaf function keeps data */

/* ---- the count ---- */

static int queue_bytes(int socket, unsigned long request)
{
    int count = 0;
    return ioctl(socket, request, &count) == 0 ? count : 0;
}

enum step call_ioctl(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    uint32_t request = (uint32_t)argument[1];
    bool counts = tree->links != NULL && (request == SIOCOUTQ || request == SIOCOUTQNSD);
    int copy = counts ? descriptor_copy(thread->process, argument[0], NULL) : -1;
    if (copy < 0)
        return STEP_FREE;
    const struct wire_end *end = links_find(tree->links, copy);
    int count = queue_bytes(copy, SIOCOUTQNSD);
    close(copy);
    if (end == NULL || end->socket < 0)
        return STEP_FREE;
    count += queue_bytes(end->socket, SIOCINQ) + (request == SIOCOUTQ ? (int)wire_end_unacknowledged(end) : 0);
    return memory_write(thread->id, argument[2], &count, sizeof count) ? call_answer(thread, 0, STEP_IDLES) : STEP_FREE;
}

/* ---- the filter for close() ---- */

static void trap_returned(struct tree *tree, struct thread *thread, long result)
{
    for (int i = 0; i < 3; i++)
        machine_argument_set(thread->id, i, thread->call.argument[i]);
    machine_call_answer(thread->id, 0);
    thread->process->traps_close = result == 0;
    if (result != 0)
        tree_limit(tree, LIMIT_CALL, thread, UNKNOWN_CALL, (long)SYS_close);
}

/* The tracer sets the option, and the thread calls seccomp() in place of its setsockopt(). */
enum step call_set_linger(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    struct trap {
        struct sock_filter code[6];
        struct sock_fprog program;
    } trap = {.code = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
                       BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, MACHINE_ARCHITECTURE, 0, 3),
                       BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
                       BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_close, 0, 1),
                       BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)}};
    uint64_t at = thread->call.stack - RED_ZONE_BYTES - sizeof trap;
    trap.program = (struct sock_fprog){G_N_ELEMENTS(trap.code), (struct sock_filter *)(uintptr_t)at};
    struct linger linger;
    if (tree->links == NULL || thread->process->traps_close || (int)argument[4] < (int)sizeof linger ||
        !memory_read(thread->id, argument[3], &linger, sizeof linger) || linger.l_onoff == 0 || linger.l_linger == 0)
        return STEP_WORKS;
    int copy = descriptor_copy(thread->process, argument[0], NULL);
    if (copy < 0)
        return STEP_WORKS;
    if (setsockopt(copy, SOL_SOCKET, SO_LINGER, &linger, sizeof linger) == 0 &&
        memory_write(thread->id, at, &trap, sizeof trap)) {
        machine_call_replace(thread->id, SYS_seccomp,
                             (const uint64_t[]){SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC,
                                                at + offsetof(struct trap, program)});
        thread->wait.returned = trap_returned;
    }
    close(copy);
    return STEP_WORKS;
}

/* ---- close() ---- */

static bool holder_is_other(struct holder holder, const void *closer)
{
    const struct thread *thread = closer;
    return holder.process != thread->process || holder.descriptor != (int)thread->call.argument[0];
}

/* Only the last reference ends a connection, and a call that waits for the socket has one. */
static bool socket_is_shared(const struct tree *tree, const struct thread *closer, const struct stat *status)
{
    struct stat other;
    for (guint i = 0; i < tree->threads->len; i++) {
        const struct wait *wait = &((const struct thread *)tree->threads->pdata[i])->wait;
        for (uint32_t j = 0; j < wait->file_count; j++)
            if (fstat(wait->files[j].fd, &other) == 0 && other.st_ino == status->st_ino &&
                other.st_dev == status->st_dev)
                return true;
    }
    return descriptor_find(tree, status, holder_is_other, closer).process != NULL;
}

/* As in Linux, neither the end of the time nor a signal changes the result. */
static void close_returned(struct tree *tree, struct thread *thread, long result)
{
    (void)tree, (void)result;
    thread->wait.returned = NULL;
    thread->state = THREAD_PARKED;
}

/* The kernel must not linger itself, because it would wait in real time for room in the tracer's socket. */
enum step call_close(struct tree *tree, struct thread *thread)
{
    struct stat status;
    struct linger linger = {0};
    int copy = tree->links == NULL ? -1 : descriptor_copy(thread->process, thread->call.argument[0], &status);
    if (copy < 0)
        return STEP_FREE;
    getsockopt(copy, SOL_SOCKET, SO_LINGER, &linger, &(socklen_t){sizeof linger});
    struct wire_end *end = linger.l_onoff != 0 && linger.l_linger != 0 ? links_find(tree->links, copy) : NULL;
    bool lingers = end != NULL && !wire_end_is_flushed(end) && !socket_is_shared(tree, thread, &status);
    if (lingers) {
        setsockopt(copy, SOL_SOCKET, SO_LINGER, &(struct linger){0}, sizeof linger);
        end->lingers = true;
        thread->wait.lingers_at = end;
        thread->wait.until_ns =
            linger.l_linger < 0 ? NS_NEVER : tcp_timer_end_ns(tree->now_ns, linger.l_linger * NS_PER_S);
        thread->wait.returned = close_returned;
    }
    close(copy);
    return lingers ? STEP_WORKS : STEP_FREE;
}

void lingering_follow(const struct tree *tree, struct wire_end *end)
{
    if (!end->lingers || !wire_end_is_flushed(end))
        return;
    end->lingers = false;
    for (guint i = 0; i < tree->threads->len; i++) {
        struct wait *wait = &((struct thread *)tree->threads->pdata[i])->wait;
        if (wait->lingers_at == end) {
            wait->lingers_at = NULL;
            wait->woken = true;
        }
    }
}
