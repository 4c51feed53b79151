/* The table of the system calls that the tracer intercepts with seccomp and ptrace, to run a program in virtual
 * time. It selects the handler and the virtual duration of each call. */
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <linux/sockios.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/host_requests.h"

#define FREE_CALLS_MAX 10000 /* in a row; a thread that only reads files must not stop the clock */
#define IDLE_CALLS_MAX 50000 /* in a row; then the thread counts as spinning */
#define WAKEFUL_CALLS 16     /* in a row; then a thread of a tree that is alone begins to nap */
#define NAP_NS 50            /* times the square of the number of these calls */
#define NAP_MAX_NS NS_PER_MS

enum step call_answer(const struct thread *thread, long result, enum step step)
{
    machine_call_answer(thread->id, result);
    return step;
}

static enum step call_sched_yield(struct tree *tree, struct thread *thread)
{
    (void)tree, (void)thread;
    return STEP_YIELDS;
}

/* The kernel would resume a sleep with its real deadline. */
static enum step call_restart(struct tree *tree, struct thread *thread)
{
    (void)tree;
    return call_answer(thread, -EINTR, STEP_WORKS);
}

static void kill_returned(struct tree *tree, struct thread *thread, long result)
{
    (void)thread, (void)result;
    tree->signalled = tree->killed = true;
}

static enum step call_kill(struct tree *tree, struct thread *thread)
{
    tree->signalled = tree->killed = true;
    thread->wait.returned = kill_returned;
    return STEP_WORKS;
}

static enum step call_wait(struct tree *tree, struct thread *thread)
{
    thread->wait.for_child = true;
    return call_sleeps(tree, thread);
}

/* Without privileges, the tracer could not read the memory of a process that forbids core dumps. */
static enum step call_prctl(struct tree *tree, struct thread *thread)
{
    if (thread->call.argument[0] == HOST_ORDER)
        return call_order(tree, thread);
    return (int)thread->call.argument[0] == PR_SET_DUMPABLE ? call_answer(thread, 0, STEP_FREE) : STEP_FREE;
}

static const struct {
    uint32_t number;
    handler *begin;
} calls[] = {
    {SYS_clock_gettime, call_clock_gettime},
    {SYS_futex, call_futex},
    {SYS_read, call_read},
    {SYS_readv, call_read},
    {SYS_recvfrom, call_read},
    {SYS_recvmsg, call_read},
    {SYS_recvmmsg, call_read},
    {SYS_accept, call_read},
    {SYS_accept4, call_read},
    {SYS_write, call_write},
    {SYS_writev, call_write},
    {SYS_sendto, call_write},
    {SYS_sendmsg, call_write},
    {SYS_sendmmsg, call_write},
    {SYS_sendfile, call_write},
    {SYS_splice, call_splice},
    {SYS_gettimeofday, call_gettimeofday},
    {SYS_sysinfo, call_sysinfo},
    {SYS_times, call_times},
    {SYS_getrusage, call_getrusage},
    {SYS_shmat, call_shmat},
    {SYS_getrandom, call_getrandom},
    {SYS_nanosleep, call_nanosleep},
    {SYS_clock_nanosleep, call_clock_nanosleep},
    {SYS_ppoll, call_ppoll},
    {SYS_pselect6, call_pselect},
    {SYS_epoll_pwait, call_epoll_pwait},
    {SYS_epoll_pwait2, call_epoll_pwait2},
    {SYS_rt_sigsuspend, call_sigsuspend},
    {SYS_rt_sigtimedwait, call_sigtimedwait},
    {SYS_signalfd4, call_signalfd},
    {SYS_setitimer, call_setitimer},
    {SYS_getitimer, call_getitimer},
    {SYS_timer_create, call_timer_create},
    {SYS_timer_settime, call_timer_settime},
    {SYS_timer_gettime, call_timer_gettime},
    {SYS_timer_getoverrun, call_timer_getoverrun},
    {SYS_timer_delete, call_timer_delete},
    {SYS_timerfd_create, call_timerfd_create},
    {SYS_timerfd_settime, call_timerfd_settime},
    {SYS_timerfd_gettime, call_timerfd_gettime},
    {SYS_connect, call_connect},
    {SYS_bind, call_bind},
    {SYS_listen, call_listen},
    {SYS_getpeername, call_getpeername},
    {SYS_getsockopt, call_getsockopt},
    {SYS_setsockopt, call_setsockopt},
    {SYS_ioctl, call_ioctl},
    {SYS_close, call_close},
    {SYS_sched_yield, call_sched_yield},
    {SYS_sched_getaffinity, call_getaffinity},
    {SYS_sched_setaffinity, call_setaffinity},
    {SYS_getcpu, call_getcpu},
    {SYS_restart_syscall, call_restart},
    {SYS_kill, call_kill},
    {SYS_tkill, call_kill},
    {SYS_tgkill, call_kill},
    {SYS_rt_sigqueueinfo, call_kill},
    {SYS_rt_tgsigqueueinfo, call_kill},
    {SYS_pidfd_send_signal, call_kill},
    {SYS_wait4, call_wait},
    {SYS_waitid, call_wait},
    {SYS_fcntl, call_fcntl},
    {SYS_flock, call_flock},
    {SYS_fstat, call_stat},
    {SYS_newfstatat, call_stat},
    {SYS_statx, call_stat},
    {SYS_prctl, call_prctl},
    {SYS_semop, call_sleeps},
    {SYS_msgrcv, call_sleeps},
    {SYS_msgsnd, call_sleeps},
    {SYS_semtimedop, call_semtimedop},
    {SYS_mq_timedsend, call_message_queue},
    {SYS_mq_timedreceive, call_message_queue},
    {SYS_io_getevents, call_times_out},
    {SYS_io_pgetevents, call_times_out},
#if MACHINE_SUPPORTED /* newer processors lack these */
    {SYS_stat, call_stat},
    {SYS_lstat, call_stat},
    {SYS_time, call_time},
    {SYS_poll, call_poll},
    {SYS_select, call_select},
    {SYS_epoll_wait, call_epoll_wait},
    {SYS_pause, call_pause},
    {SYS_alarm, call_alarm},
#endif
};

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
/* The instruction at the index `at` compares with a value, and continues at one of two indices. */
#define BRANCH(at, value, equal, other)                                                                                \
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, (uint8_t)((equal) - (at) - 1), (uint8_t)((other) - (at) - 1))
#if MACHINE_SUPPORTED
#define EPOLL_WAIT SYS_epoll_wait
#else
#define EPOLL_WAIT SYS_epoll_pwait
#endif

/* The tracer cannot see the operations of io_uring, and rseq() would show the real core. Runtimes fall back to epoll
 * and getcpu() if the kernel lacks them. An fcntl() stops only if it can wait. In a tree that is alone, so does an
 * epoll_wait(): the event loop of a server also reads the clock, and that ends its turn. A shortcut passes there,
 * too. An ioctl() stops only if it counts unsent bytes, and a close() only by the filter of unsent.c. */
bool calls_trap(bool alone)
{
    enum { HEAD = 20, COUNT = G_N_ELEMENTS(calls), ALLOW = HEAD + COUNT, STOP, LAST = STOP + 4 };
    struct sock_filter code[LAST + 1] = {
        LOAD(arch),
        BRANCH(1, MACHINE_ARCHITECTURE, 2, ALLOW),
        LOAD(nr),
        BRANCH(3, SYS_rseq, 5, 4),
        BRANCH(4, SYS_io_uring_setup, 5, 6),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
        BRANCH(6, SYS_fcntl, 7, 10),
        LOAD(args[1]),
        BRANCH(8, F_SETLKW, STOP, 9),
        BRANCH(9, F_OFD_SETLKW, STOP, ALLOW),
        BRANCH(10, SYS_ioctl, 11, 14),
        LOAD(args[1]),
        BRANCH(12, SIOCOUTQ, STOP, 13),
        BRANCH(13, SIOCOUTQNSD, STOP, ALLOW),
        BRANCH(14, SYS_close, ALLOW, 15),
        BPF_STMT(BPF_JMP | BPF_JA, alone ? 0 : HEAD - 16),
        BRANCH(16, SYS_epoll_pwait, 18, 17),
        BRANCH(17, EPOLL_WAIT, 18, HEAD),
        LOAD(args[3]),
        BRANCH(19, 0, ALLOW, STOP),
        [ALLOW] = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        [STOP] = BPF_STMT(BPF_JMP | BPF_JA, alone ? 0 : LAST - STOP - 1),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args) + sizeof(uint32_t)),
        BRANCH(STOP + 2, SHORTCUT_MARK, STOP + 3, LAST),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        [LAST] = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
    };
    for (uint32_t at = HEAD; at < ALLOW; at++)
        code[at] = (struct sock_filter)BRANCH(at, calls[at - HEAD].number, STOP, at + 1);
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){G_N_ELEMENTS(code), code}) == 0;
}

/* A stop takes longer than CALL_NS, so a loop that waits for the clock would be slower than in reality. */
static int64_t idle_ns(struct tree *tree, struct thread *thread)
{
    if (++thread->idle_calls < IDLE_CALLS_MAX)
        return CALL_NS;
    gint64 before_us = thread->idled_us;
    thread->idled_us = g_get_monotonic_time();
    tree_limit(tree, LIMIT_SPIN, thread, "has a thread that polls without a pause");
    return thread->idle_calls == IDLE_CALLS_MAX
               ? CALL_NS
               : CLAMP((thread->idled_us - before_us) * NS_PER_US, CALL_NS, 50 * CALL_NS);
}

/* Servers poll and read the clock in loops that can last seconds. Such a thread leaves its processor for a time that
 * grows with its loop, so the others are not delayed, and the run still repeats. */
static enum step nap(const struct tree *tree, struct thread *thread, enum step step)
{
    int64_t calls_in_a_row = thread->idle_calls = MIN(thread->idle_calls + 1, IDLE_CALLS_MAX);
    if (calls_in_a_row < WAKEFUL_CALLS)
        return step;
    thread->wait.until_ns = tree->now_ns + MIN(calls_in_a_row * calls_in_a_row * NAP_NS, NAP_MAX_NS);
    return STEP_PARKS;
}

bool call_begin(struct tree *tree, struct thread *thread)
{
    handler *begin = disk_call_begin;
    for (size_t i = 0; i < G_N_ELEMENTS(calls); i++)
        if (calls[i].number == thread->call.number) {
            begin = calls[i].begin;
            break;
        }
    enum step step = begin(tree, thread);
    bool idles = step == STEP_IDLES || step == STEP_YIELDS;
    thread->free_calls = step == STEP_FREE ? thread->free_calls + 1 : 0;
    thread->idle_calls = idles ? thread->idle_calls : 0;
    if (step != STEP_FREE || thread->free_calls > FREE_CALLS_MAX)
        cpu_budget_spend(tree, thread, idles && !tree->options->alone ? idle_ns(tree, thread) : CALL_NS);
    if (step == STEP_PARKS && thread->wait.timed == TIMED_BY_TRACER && thread->wait.until_ns != NS_NEVER)
        dozes_end(tree, thread);
    if (idles && tree->options->alone)
        step = nap(tree, thread, step);
    if (step == STEP_PARKS)
        thread->state = THREAD_PARKED;
    return step != STEP_PARKS && step != STEP_YIELDS;
}
