/* Handles the system calls with which a traced program reads or writes a descriptor (transfers), such as read(), send()
 * and splice(). It makes their waits and socket timeouts follow virtual time. The table in calls.c selects the
 * handler. */
#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/network/links.h"

static int receive_flags(const struct call *call)
{
    return (int)(call->number == SYS_recvfrom || call->number == SYS_recvmmsg ? call->argument[3]
                 : call->number == SYS_recvmsg                                ? call->argument[2]
                                                                              : 0);
}

static bool waits_for_all(const struct call *call)
{
    bool takes_several = call->number == SYS_recvmmsg && (uint32_t)call->argument[2] > 1;
    return (receive_flags(call) & MSG_WAITALL) != 0 || (takes_several && (receive_flags(call) & MSG_WAITFORONE) == 0);
}

static bool is_random_device(const struct stat *status)
{
    return S_ISCHR(status->st_mode) && (status->st_rdev == makedev(1, 8) || status->st_rdev == makedev(1, 9));
}

static void deadline_set(const struct tree *tree, struct wait *wait, int copy, int option)
{
    wait->until_ns = socket_deadline_ns(tree, copy, option);
    if (wait->until_ns != NS_NEVER && (fcntl(copy, F_GETFL) & O_NONBLOCK) == 0)
        wait->real_until_us = g_get_monotonic_time() + (wait->until_ns - tree->now_ns) / NS_PER_US;
}

/* At its deadline, the tracer interrupts the sleep of a call that has transferred nothing. While the virtual clock is
 * slower than the real one, the kernel can end that sleep too early. */
static void timed_returned(struct tree *tree, struct thread *thread, long result)
{
    const struct wait *wait = &thread->wait;
    const struct call *call = &thread->call;
    bool has_count = call->number == SYS_write || call->number == SYS_sendto || call->number == SYS_recvfrom;
    bool whole = has_count && result == (long)call->argument[2];
    if (!whole && wait->until_ns > tree->now_ns && wait->real_until_us != 0 &&
        wait->real_until_us <= g_get_monotonic_time())
        tree_limit(tree, LIMIT_CALL, thread, "has a socket whose timeout has passed in real time");
    if (result == -EINTR && thread->wait.until_ns <= tree->now_ns)
        machine_call_answer(thread->id, -EAGAIN);
}

static void read_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    int error = wake == WAKE_EXPIRED ? EAGAIN : connection_use(tree, thread, thread->wait.files[0].fd, false);
    if (error != 0)
        machine_call_answer(thread->id, -error);
    else if (wake == WAKE_READY)
        excerpt_read(tree, thread, thread->wait.files[0].fd);
}

/* Returns whether a transfer with this file needs no second stop: it cannot sleep, and waits for no ACK. The next one
 * then needs no stop at all. The tracer forwards the standard streams, and must see each write to them. It also
 * sees each transfer of a watched host. */
static bool transfer_shortens(const struct tree *tree, const struct thread *thread, int copy, const struct stat *status)
{
    if (!tree->options->alone || copy < 0 || (int)thread->call.argument[0] <= STDERR_FILENO ||
        (fcntl(copy, F_GETFL) & O_NONBLOCK) == 0)
        return false;
    bool is_watched = tree->hosts[thread->process->host].watch != NULL;
    bool shortens = S_ISFIFO(status->st_mode) ? !is_watched : (status->st_mode & S_IFMT) == 0;
    if (S_ISSOCK(status->st_mode) && tree->links != NULL && !is_watched) {
        union address peer = socket_peer(copy);
        shortens = links_include(&peer);
    }
    if (shortens)
        shortcut_offer_file(tree, thread, status);
    return shortens;
}

static enum step read_begin(struct tree *tree, struct thread *thread, int copy, const struct stat *status)
{
    const struct call *call = &thread->call;
    if (is_random_device(status) && call->number == SYS_read)
        return call_answer(thread, random_write(tree, thread, call->argument[1], call->argument[2]), STEP_FREE);
    if (S_ISREG(status->st_mode) && status->st_size == 0 && call->number == SYS_read)
        return empty_file_read(tree, thread, copy);
    if (S_ISREG(status->st_mode) || (call->number == SYS_read && call->argument[2] == 0))
        return STEP_FREE;
    int error = S_ISSOCK(status->st_mode) ? connection_use(tree, thread, copy, false) : 0, flags = fcntl(copy, F_GETFL);
    if (error != 0)
        return call_answer(thread, -error, STEP_WORKS);
    transfer_shortens(tree, thread, copy, status);
    if ((flags & O_NONBLOCK) != 0 || (flags & O_ACCMODE) == O_WRONLY ||
        (receive_flags(call) & (MSG_DONTWAIT | MSG_ERRQUEUE)) != 0) {
        excerpt_read(tree, thread, copy);
        return poll(&(struct pollfd){.fd = copy, .events = POLLIN}, 1, 0) > 0 ? STEP_WORKS : STEP_IDLES;
    }
    deadline_set(tree, &thread->wait, copy, SO_RCVTIMEO);
    if (waits_for_all(call) || (thread->process->read_signals != 0 && (status->st_mode & S_IFMT) == 0)) {
        thread->wait.returned = timed_returned; /* poll() cannot tell when these return; the second may be a signalfd */
        return STEP_WORKS;
    }
    thread->wait.release = read_release;
    return STEP_PARKS;
}

enum step call_read(struct tree *tree, struct thread *thread)
{
    struct stat status;
    int copy = descriptor_copy(thread->process, thread->call.argument[0], &status);
    enum step step = copy < 0 ? STEP_WORKS : read_begin(tree, thread, copy, &status);
    if (step == STEP_PARKS)
        wait_add_file(&thread->wait, copy, POLLIN);
    else if (copy >= 0)
        close(copy);
    return step;
}

static bool destination_is_outside(const struct tree *tree, const struct thread *thread, uint64_t at, socklen_t bytes)
{
    union address to = {.bytes = {0}};
    return at != 0 && bytes <= sizeof to.local && memory_read(thread->id, at, &to, bytes) &&
           to.any.sa_family == AF_UNIX && socket_file_is_outside(tree, thread, &to);
}

/* Whether the thread sends a datagram from an own network to the Unix socket of a server outside. */
static bool datagram_leaves(const struct tree *tree, const struct thread *thread)
{
    const struct call *call = &thread->call;
    if (!tree->options->isolation->own_network)
        return false;
    if (call->number == SYS_sendto)
        return destination_is_outside(tree, thread, call->argument[4], (socklen_t)call->argument[5]);
    uint32_t count =
        call->number == SYS_sendmmsg ? MIN((uint32_t)call->argument[2], UIO_MAXIOV) : call->number == SYS_sendmsg;
    struct msghdr message;
    for (uint32_t i = 0; i < count; i++)
        if (memory_read(thread->id, call->argument[1] + i * sizeof(struct mmsghdr), &message, sizeof message) &&
            destination_is_outside(tree, thread, (uintptr_t)message.msg_name, message.msg_namelen))
            return true;
    return false;
}

static void write_returned(struct tree *tree, struct thread *thread, long result)
{
    if (thread->wait.file_count > 0)
        connection_flush(thread->wait.files[0].fd);
    else
        tree_output_forward(tree, thread);
    tree->report.wrote = true;
    tree->signalled |= result == -EPIPE;
    timed_returned(tree, thread, result);
}

/* Threads wake an event loop through a Unix socket, which says nothing about their connections. */
static void writer_note(const struct tree *tree, const struct thread *thread, int copy, const struct stat *status)
{
    if (tree->options->alone || thread->process->writer == thread->id || socket_peer(copy).any.sa_family == AF_UNIX)
        return;
    thread->process->writer = thread->id;
    tracer_event_add(tree, thread,
                     (struct tracer_event){.kind = TRACER_EVENT_WRITER, .value = (uint32_t)status->st_ino}, NULL);
}

enum step call_write(struct tree *tree, struct thread *thread)
{
    struct stat status;
    int copy = descriptor_copy(thread->process, thread->call.argument[0], &status);
    tree->report.wrote = true;
    excerpt_write(tree, thread, copy, &status);
    if (S_ISSOCK(status.st_mode)) {
        writer_note(tree, thread, copy, &status);
        int error = datagram_leaves(tree, thread) ? ECONNREFUSED : connection_use(tree, thread, copy, true);
        if (transfer_shortens(tree, thread, copy, &status)) {
            close(copy);
        } else {
            deadline_set(tree, &thread->wait, copy, SO_SNDTIMEO);
            thread->wait.returned = write_returned;
            wait_add_file(&thread->wait, copy, 0);
        }
        return error == 0 ? STEP_WORKS : call_answer(thread, -error, STEP_WORKS);
    }
    bool may_sleep =
        !S_ISREG(status.st_mode) && !transfer_shortens(tree, thread, copy, &status) && S_ISFIFO(status.st_mode);
    if (copy >= 0)
        close(copy);
    if (S_ISREG(status.st_mode))
        file_date_renew(tree, &status);
    if (S_ISREG(status.st_mode) || S_ISFIFO(status.st_mode))
        traffic_wrote(tree, thread, S_ISREG(status.st_mode));
    if (may_sleep)
        thread->wait.returned = write_returned;
    thread->wait.may_print = may_sleep;
    return S_ISREG(status.st_mode) ? call_file_write(tree, thread) : STEP_WORKS;
}

enum step call_splice(struct tree *tree, struct thread *thread)
{
    tree->report.wrote = true;
    if (call_file_write(tree, thread) == STEP_PARKS)
        return STEP_PARKS;
    thread->wait.returned = write_returned;
    thread->wait.may_print = true;
    return STEP_WORKS;
}
