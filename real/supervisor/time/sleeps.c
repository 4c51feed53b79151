/* Handles the blocking system calls that the tracer (the ptrace process) leaves to the kernel, such as waits for file
 * locks, semaphores and message queues. If the tracer cannot know when such a sleep ends in virtual time, the virtual
 * clock runs at real speed meanwhile. */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"

#define RESTART_CALL 512        /* ERESTARTSYS, which only a tracer sees */
#define RESTART_CALL_ALWAYS 513 /* ERESTARTNOINTR */

static void sleep_returned(struct tree *tree, struct thread *thread, long result)
{
    (void)tree, (void)thread, (void)result;
}

enum step call_sleeps(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = sleep_returned;
    return STEP_WORKS;
}

static bool timeout_is_real(struct tree *tree, const struct thread *thread)
{
    tree_limit(tree, LIMIT_CALL, thread, UNKNOWN_CALL, thread->call.number);
    return true;
}

/* The sleep may have ended before the tracer's first look. */
static void timeout_returned(struct tree *tree, struct thread *thread, long result)
{
    if (result == (thread->call.number == SYS_semtimedop ? -EAGAIN : -ETIMEDOUT))
        timeout_is_real(tree, thread);
}

enum step call_times_out(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.is_real = timeout_is_real;
    thread->wait.returned = timeout_returned;
    return STEP_WORKS;
}

/* The C library also makes this call for semop(). */
enum step call_semtimedop(struct tree *tree, struct thread *thread)
{
    return thread->call.argument[3] == 0 ? call_sleeps(tree, thread) : call_times_out(tree, thread);
}

/* ---- absolute deadlines: the kernel gets none, and the tracer interrupts the sleep at its virtual time ---- */

static int deadline_index(const struct call *call)
{
    return call->number == SYS_futex ? 3 : 4;
}

static void deadline_returned(struct tree *tree, struct thread *thread, long result)
{
    int index = deadline_index(&thread->call);
    machine_argument_set(thread->id, index, thread->call.argument[index]);
    if ((result == -RESTART_CALL || result == -RESTART_CALL_ALWAYS) && thread->wait.until_ns <= tree->now_ns)
        machine_call_answer(thread->id, -ETIMEDOUT);
}

enum step call_sleeps_until(struct tree *tree, struct thread *thread, clockid_t clock)
{
    int index = deadline_index(&thread->call);
    int64_t until_ns = wait_deadline_ns(tree, thread, thread->call.argument[index], clock);
    if (until_ns < 0)
        return STEP_WORKS;
    machine_argument_set(thread->id, index, 0);
    thread->wait.until_ns = until_ns;
    thread->wait.returned = deadline_returned;
    return STEP_WORKS;
}

enum step call_message_queue(struct tree *tree, struct thread *thread)
{
    return call_sleeps_until(tree, thread, CLOCK_REALTIME);
}

/* ---- locks on files ---- */

static bool descriptor_locks(struct holder holder, const void *unused)
{
    (void)unused;
    char name[32], text[512];
    g_snprintf(name, sizeof name, "fdinfo/%d", holder.descriptor);
    thread_file_read(holder.process->id, name, text, sizeof text);
    return strstr(text, "\nlock:") != NULL;
}

static bool holder_is_outside(struct tree *tree, const struct thread *thread)
{
    struct stat file;
    int copy = descriptor_copy(thread->process, thread->call.argument[0], &file);
    if (copy >= 0)
        close(copy);
    if (descriptor_find(tree, &file, descriptor_locks, NULL).process != NULL)
        return false;
    tree_limit(tree, LIMIT_OUTSIDE, thread, "waits for a file that a process outside the command has locked");
    return true;
}

enum step call_flock(struct tree *tree, struct thread *thread)
{
    thread->wait.is_real = holder_is_outside;
    return call_sleeps(tree, thread);
}

enum step call_fcntl(struct tree *tree, struct thread *thread)
{
    int command = (int)thread->call.argument[1];
    return command == F_SETLKW || command == F_OFD_SETLKW ? call_flock(tree, thread) : STEP_FREE;
}
