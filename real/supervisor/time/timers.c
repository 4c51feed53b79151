/* Emulates alarm(), setitimer(), timer_create() and timerfd in virtual time for a traced program. The kernel creates
 * and deletes them, but never arms them. Timers that count processor time stay with the kernel. */
#include <errno.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"

#define SET_TICKS _IOW('T', 0, uint64_t) /* TFD_IOC_SET_TICKS, whose header conflicts with those of glibc */
#define SPAN_BYTES 16                    /* a setting has the period, and then the time of the first expiry */
#define TAG_S (INT64_C(1) << 32)         /* a period that no run sees the end of */

enum timer_kind { TIMER_ALARM, TIMER_POSIX, TIMER_FILE };

struct timer {
    const struct process *process; /* NULL for a timerfd, which can move between processes */
    enum timer_kind kind;
    int id;
    struct holder holder; /* of a timerfd, when it was last seen */
    clockid_t clock;
    struct sigevent event;
    int overruns; /* since its last signal */
    uint32_t host;
    clockid_t due_clock; /* of that host */
    int64_t due_ns, period_ns;
};

GArray *timers_new(void)
{
    return g_array_new(FALSE, FALSE, sizeof(struct timer));
}

static struct timer *timer_find(const struct tree *tree, const struct thread *thread, enum timer_kind kind, int id)
{
    for (guint i = 0; i < tree->timers->len; i++) {
        struct timer *timer = &g_array_index(tree->timers, struct timer, i);
        if ((kind == TIMER_FILE || timer->process == thread->process) && timer->kind == kind && timer->id == id)
            return timer;
    }
    return NULL;
}

/* Replaces a timer with the same id. */
static struct timer *timer_add(struct tree *tree, const struct thread *thread, enum timer_kind kind, int id)
{
    struct timer *timer = timer_find(tree, thread, kind, id);
    if (timer == NULL) {
        g_array_set_size(tree->timers, tree->timers->len + 1);
        timer = &g_array_index(tree->timers, struct timer, tree->timers->len - 1);
    }
    *timer = (struct timer){.process = kind == TIMER_FILE ? NULL : thread->process,
                            .kind = kind,
                            .id = id,
                            .clock = CLOCK_MONOTONIC,
                            .event = {.sigev_signo = SIGALRM, .sigev_value.sival_int = id},
                            .due_ns = NS_NEVER};
    return timer;
}

static struct timer *timer_need(struct tree *tree, const struct thread *thread, enum timer_kind kind, int id)
{
    struct timer *timer = timer_find(tree, thread, kind, id);
    return timer != NULL ? timer : timer_add(tree, thread, kind, id);
}

void timers_forget(struct tree *tree, const struct process *process, bool executes)
{
    for (guint i = tree->timers->len; i-- > 0;) {
        struct timer *timer = &g_array_index(tree->timers, struct timer, i);
        if (timer->holder.process == process)
            timer->holder.process = NULL;
        if (timer->process == process && (!executes || timer->kind == TIMER_POSIX))
            g_array_remove_index(tree->timers, i);
    }
}

/* ---- the identity of a timerfd ---- */

/* All timerfds have one inode, and a copy in the tracer would keep a closed one in its epoll sets. So the period of the
 * kernel's disarmed timer holds the id and the clock. Setting it also clears the count of expiries. */
static struct itimerspec tag_make(int id, clockid_t clock)
{
    return (struct itimerspec){.it_interval = {.tv_sec = TAG_S + id, .tv_nsec = clock}};
}

/* Returns the id; 0: the descriptor is no timerfd that the tracer knows. */
static int tag_read(int copy, clockid_t *ret_clock)
{
    struct itimerspec tag = {0};
    timerfd_gettime(copy, &tag);
    *ret_clock = (clockid_t)tag.it_interval.tv_nsec;
    return tag.it_interval.tv_sec > TAG_S ? (int)(tag.it_interval.tv_sec - TAG_S) : 0;
}

static bool descriptor_has_tag(struct holder holder, const void *id)
{
    int copy = descriptor_copy(holder.process, (uint64_t)holder.descriptor, NULL);
    bool has = tag_read(copy, &(clockid_t){0}) == *(const int *)id;
    close(copy);
    return has;
}

/* -1: the program has closed it. */
static int file_copy(const struct tree *tree, struct timer *timer)
{
    struct holder *holder = &timer->holder;
    struct stat anonymous;
    if (holder->process == NULL || !descriptor_has_tag(*holder, &timer->id)) {
        fstat(tree->poller, &anonymous);
        *holder = descriptor_find(tree, &anonymous, descriptor_has_tag, &timer->id);
    }
    return holder->process == NULL ? -1 : descriptor_copy(holder->process, (uint64_t)holder->descriptor, NULL);
}

/* ---- expiry ---- */

/* A kernel without the ioctl counts one expiry. False: the program has closed the descriptor. */
static bool file_fire(const struct tree *tree, struct timer *timer, uint64_t expiries)
{
    uint64_t unread = 0;
    struct pollfd file = {.fd = file_copy(tree, timer), .events = POLLIN};
    if (file.fd < 0)
        return false;
    if (poll(&file, 1, 0) <= 0 || read(file.fd, &unread, sizeof unread) < 0)
        unread = 0;
    struct itimerspec at_once = tag_make(timer->id, timer->clock);
    at_once.it_value.tv_nsec = 1;
    if (ioctl(file.fd, SET_TICKS, &(uint64_t){unread + expiries}) != 0 &&
        timerfd_settime(file.fd, TFD_TIMER_ABSTIME, &at_once, NULL) == 0)
        poll(&file, 1, -1);
    close(file.fd);
    return true;
}

/* Only a stopped thread shows its queues. */
static bool signal_is_queued(const struct tree *tree, const struct timer *timer)
{
    bool of_thread = timer->event.sigev_notify == SIGEV_THREAD_ID;
    struct __ptrace_peeksiginfo_args next = {.flags = of_thread ? 0 : PTRACE_PEEKSIGINFO_SHARED, .nr = 1};
    for (guint i = 0; i < tree->threads->len; i++) {
        const struct thread *thread = tree->threads->pdata[i];
        if (thread->process != timer->process || (of_thread && thread->id != timer->event._sigev_un._tid) ||
            (thread->state != THREAD_READY && thread->state != THREAD_PARKED))
            continue;
        for (siginfo_t cause; ptrace(PTRACE_PEEKSIGINFO, thread->id, &next, &cause) > 0; next.off++)
            if (cause.si_code == SI_TIMER && cause.si_timerid == timer->id)
                return true;
        break;
    }
    return false;
}

/* A POSIX timer queues at most one signal, and counts its other expiries. */
static void signal_fire(struct tree *tree, struct timer *timer, int64_t missed)
{
    const struct sigevent *event = &timer->event;
    bool queued = timer->kind == TIMER_POSIX && signal_is_queued(tree, timer);
    timer->overruns = (int)MIN(missed + (queued ? (int64_t)timer->overruns + 1 : 0), INT_MAX);
    if (queued)
        return;
    siginfo_t cause = {.si_signo = event->sigev_signo, .si_code = SI_TIMER};
    cause.si_timerid = timer->id;
    cause.si_overrun = timer->overruns;
    cause.si_value = event->sigev_value;
    if (timer->kind == TIMER_ALARM)
        kill(timer->process->id, SIGALRM);
    else if (event->sigev_notify == SIGEV_THREAD_ID)
        syscall(SYS_rt_tgsigqueueinfo, timer->process->id, event->_sigev_un._tid, cause.si_signo, &cause);
    else if (event->sigev_notify != SIGEV_NONE)
        syscall(SYS_rt_sigqueueinfo, timer->process->id, cause.si_signo, &cause);
    tree->signalled = tree->killed = true;
}

static void timer_fire(struct tree *tree, struct timer *timer)
{
    int64_t late_ns = clock_read_ns(tree, timer->host, timer->due_clock) - timer->due_ns;
    if (late_ns < 0)
        return;
    tree->changes++;
    int64_t missed = timer->period_ns == 0 ? 0 : late_ns / timer->period_ns;
    timer->due_ns =
        timer->period_ns == 0 ? NS_NEVER : ns_later(timer->due_ns + missed * timer->period_ns, timer->period_ns);
    if (timer->kind != TIMER_FILE)
        signal_fire(tree, timer, missed);
    else if (!file_fire(tree, timer, (uint64_t)missed + 1))
        timer->due_ns = NS_NEVER;
}

/* The list keeps no disarmed timerfd, because the tracer does not see when the program closes it. */
int64_t timers_fire(struct tree *tree)
{
    int64_t next_ns = NS_NEVER;
    for (guint i = 0; i < tree->timers->len;) {
        struct timer *timer = &g_array_index(tree->timers, struct timer, i);
        timer_fire(tree, timer);
        int64_t due_ns = clock_due_ns(tree, timer->host, timer->due_clock, timer->due_ns);
        next_ns = MIN(next_ns, due_ns);
        if (timer->kind == TIMER_FILE && timer->due_ns == NS_NEVER)
            g_array_remove_index(tree->timers, i);
        else
            i++;
    }
    return next_ns;
}

/* ---- settings ---- */

static int64_t timer_unit_ns(const struct timer *timer)
{
    return timer->kind == TIMER_ALARM ? NS_PER_US : 1;
}

static int64_t timer_rest_ns(const struct tree *tree, const struct timer *timer)
{
    int64_t rest_ns = timer->due_ns - clock_read_ns(tree, timer->host, timer->due_clock);
    return timer->due_ns == NS_NEVER ? 0 : MAX(rest_ns, timer_unit_ns(timer));
}

static long timer_get(const struct tree *tree, const struct thread *thread, const struct timer *timer, uint64_t address)
{
    bool written = span_write(thread, address, timer_unit_ns(timer), timer->period_ns) &&
                   span_write(thread, address + SPAN_BYTES, timer_unit_ns(timer), timer_rest_ns(tree, timer));
    return written ? 0 : -EFAULT;
}

/* A time of 0 disarms it. A span does not follow the jumps of the wall clock. */
static void timer_arm(const struct tree *tree, const struct thread *thread, struct timer *timer, bool absolute,
                      int64_t first_ns)
{
    timer->host = thread->process->host;
    timer->due_clock = absolute ? timer->clock : CLOCK_MONOTONIC;
    timer->due_ns = first_ns == 0 ? NS_NEVER
                    : absolute    ? first_ns
                                  : ns_later(clock_read_ns(tree, timer->host, CLOCK_MONOTONIC), first_ns);
}

/* `setting` points to the two arguments with the addresses of the new and the old setting. */
static long timer_set(const struct tree *tree, const struct thread *thread, struct timer *timer, bool absolute,
                      const uint64_t *setting)
{
    int64_t period_ns = setting[0] == 0 ? 0 : span_read(thread, setting[0], timer_unit_ns(timer));
    int64_t first_ns = setting[0] == 0 ? 0 : span_read(thread, setting[0] + SPAN_BYTES, timer_unit_ns(timer));
    if (period_ns < 0 || first_ns < 0)
        return -EINVAL;
    long result = setting[1] == 0 ? 0 : timer_get(tree, thread, timer, setting[1]);
    timer->period_ns = period_ns;
    timer_arm(tree, thread, timer, absolute, first_ns);
    return result;
}

enum step call_alarm(struct tree *tree, struct thread *thread)
{
    struct timer *timer = timer_need(tree, thread, TIMER_ALARM, 0);
    int64_t rest_ns = timer_rest_ns(tree, timer), seconds = (uint32_t)thread->call.argument[0];
    timer->period_ns = 0;
    timer_arm(tree, thread, timer, false, seconds * NS_PER_S);
    return call_answer(thread, rest_ns == 0 ? 0 : MAX((rest_ns + NS_PER_S / 2) / NS_PER_S, 1), STEP_WORKS);
}

enum step call_setitimer(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    if ((int)argument[0] != ITIMER_REAL)
        return STEP_WORKS;
    struct timer *timer = timer_need(tree, thread, TIMER_ALARM, 0);
    return call_answer(thread, timer_set(tree, thread, timer, false, argument + 1), STEP_WORKS);
}

enum step call_getitimer(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    if ((int)argument[0] != ITIMER_REAL)
        return STEP_WORKS;
    return call_answer(thread, timer_get(tree, thread, timer_need(tree, thread, TIMER_ALARM, 0), argument[1]),
                       STEP_WORKS);
}

static void timer_created(struct tree *tree, struct thread *thread, long result)
{
    const uint64_t *argument = thread->call.argument;
    int id = 0;
    if (result != 0 || !memory_read(thread->id, argument[2], &id, sizeof id))
        return;
    struct timer *timer = timer_add(tree, thread, TIMER_POSIX, id);
    timer->clock = (clockid_t)argument[0];
    if (argument[1] != 0)
        memory_read(thread->id, argument[1], &timer->event, sizeof timer->event);
    if (timer->event.sigev_notify == SIGEV_THREAD_ID)
        timer->event._sigev_un._tid = thread_outer_id(tree, thread->process, timer->event._sigev_un._tid);
}

enum step call_timer_create(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = clock_is_wall((clockid_t)thread->call.argument[0]) ? timer_created : NULL;
    return STEP_WORKS;
}

enum step call_timer_settime(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    struct timer *timer = timer_find(tree, thread, TIMER_POSIX, (int)argument[0]);
    if (timer == NULL)
        return STEP_WORKS;
    return call_answer(thread, timer_set(tree, thread, timer, (argument[1] & TIMER_ABSTIME) != 0, argument + 2),
                       STEP_WORKS);
}

enum step call_timer_gettime(struct tree *tree, struct thread *thread)
{
    const struct timer *timer = timer_find(tree, thread, TIMER_POSIX, (int)thread->call.argument[0]);
    return timer == NULL ? STEP_WORKS
                         : call_answer(thread, timer_get(tree, thread, timer, thread->call.argument[1]), STEP_WORKS);
}

enum step call_timer_getoverrun(struct tree *tree, struct thread *thread)
{
    const struct timer *timer = timer_find(tree, thread, TIMER_POSIX, (int)thread->call.argument[0]);
    return timer == NULL ? STEP_WORKS : call_answer(thread, timer->overruns, STEP_WORKS);
}

enum step call_timer_delete(struct tree *tree, struct thread *thread)
{
    const struct timer *timer = timer_find(tree, thread, TIMER_POSIX, (int)thread->call.argument[0]);
    if (timer != NULL)
        g_array_remove_index(tree->timers, (guint)(timer - &g_array_index(tree->timers, struct timer, 0)));
    return STEP_WORKS;
}

static void timerfd_created(struct tree *tree, struct thread *thread, long result)
{
    if (result < 0)
        return;
    struct itimerspec tag = tag_make((int)(tree->timer_files++ % INT_MAX) + 1, (clockid_t)thread->call.argument[0]);
    int copy = descriptor_copy(thread->process, (uint64_t)result, NULL);
    timerfd_settime(copy, 0, &tag, NULL);
    close(copy);
}

enum step call_timerfd_create(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = timerfd_created;
    return STEP_WORKS;
}

/* The timer of the descriptor in the first argument, or NULL. With `resets`, its count of expiries becomes 0. */
static struct timer *timerfd_need(struct tree *tree, const struct thread *thread, bool resets)
{
    clockid_t clock = CLOCK_MONOTONIC;
    int copy = descriptor_copy(thread->process, thread->call.argument[0], NULL), id = tag_read(copy, &clock);
    struct itimerspec tag = tag_make(id, clock);
    if (id != 0 && resets)
        timerfd_settime(copy, 0, &tag, NULL);
    close(copy);
    if (id == 0)
        return NULL;
    struct timer *timer = timer_need(tree, thread, TIMER_FILE, id);
    timer->holder = (struct holder){thread->process, (int)thread->call.argument[0]};
    timer->clock = clock;
    return timer;
}

enum step call_timerfd_settime(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    struct timer *timer = timerfd_need(tree, thread, true);
    if (timer == NULL)
        return STEP_WORKS;
    return call_answer(thread, timer_set(tree, thread, timer, (argument[1] & TFD_TIMER_ABSTIME) != 0, argument + 2),
                       STEP_WORKS);
}

enum step call_timerfd_gettime(struct tree *tree, struct thread *thread)
{
    const struct timer *timer = timerfd_need(tree, thread, false);
    return timer == NULL ? STEP_WORKS
                         : call_answer(thread, timer_get(tree, thread, timer, thread->call.argument[1]), STEP_WORKS);
}
