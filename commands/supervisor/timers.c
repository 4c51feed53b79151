/* The timers of the kernel: alarm() and setitimer(), timer_create(), and timerfd. The kernel creates and deletes them,
 * but never arms them. Timers that count processor time stay with the kernel. */
#include <errno.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "commands/supervisor/handlers.h"

#define SET_TICKS _IOW('T', 0, uint64_t) /* TFD_IOC_SET_TICKS, whose header conflicts with those of glibc */
#define SPAN_BYTES 16                    /* a setting has the period, and then the time of the first expiry */

enum timer_kind { TIMER_ALARM, TIMER_POSIX, TIMER_FILE };

struct timer {
    const struct process *process;
    enum timer_kind kind;
    int id; /* or its descriptor */
    clockid_t clock;
    struct sigevent event;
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
        if (timer->process == thread->process && timer->kind == kind && timer->id == id)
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
    *timer = (struct timer){.process = thread->process,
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
        const struct timer *timer = &g_array_index(tree->timers, struct timer, i);
        if (timer->process == process && (!executes || timer->kind == TIMER_POSIX))
            g_array_remove_index(tree->timers, i);
    }
}

/* ---- expiry ---- */

/* Disarms a timerfd and clears its count. Returns a copy; -1: the descriptor is no timerfd. */
static int file_reset(const struct process *process, int descriptor, uint64_t *ret_ticks)
{
    struct itimerspec setting = {0};
    int copy = descriptor_copy(process, (uint64_t)descriptor, NULL);
    if (copy >= 0 && timerfd_gettime(copy, &setting) != 0) {
        close(copy);
        return -1;
    }
    if (poll(&(struct pollfd){.fd = copy, .events = POLLIN}, 1, 0) <= 0 || read(copy, ret_ticks, sizeof *ret_ticks) < 0)
        *ret_ticks = 0;
    return copy;
}

/* A kernel without the ioctl counts one expiry. False: the program has closed the descriptor. */
static bool file_fire(const struct timer *timer, uint64_t expiries)
{
    uint64_t unread = 0;
    int copy = file_reset(timer->process, timer->id, &unread);
    if (copy < 0)
        return false;
    if (ioctl(copy, SET_TICKS, &(uint64_t){unread + expiries}) != 0 &&
        timerfd_settime(copy, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value.tv_nsec = 1}, NULL) == 0)
        poll(&(struct pollfd){.fd = copy, .events = POLLIN}, 1, -1);
    close(copy);
    return true;
}

static void signal_fire(struct tree *tree, const struct timer *timer)
{
    const struct sigevent *event = &timer->event;
    siginfo_t cause = {.si_signo = event->sigev_signo, .si_code = SI_TIMER};
    cause.si_timerid = timer->id;
    cause.si_value = event->sigev_value;
    if (timer->kind == TIMER_ALARM)
        kill(timer->process->id, SIGALRM);
    else if (event->sigev_notify == SIGEV_THREAD_ID)
        syscall(SYS_rt_tgsigqueueinfo, timer->process->id, event->_sigev_un._tid, cause.si_signo, &cause);
    else if (event->sigev_notify != SIGEV_NONE)
        syscall(SYS_rt_sigqueueinfo, timer->process->id, cause.si_signo, &cause);
    tree->signalled = tree->killed = true;
}

int64_t timers_fire(struct tree *tree)
{
    int64_t next_ns = NS_NEVER;
    for (guint i = 0; i < tree->timers->len; i++) {
        struct timer *timer = &g_array_index(tree->timers, struct timer, i);
        if (timer->due_ns <= tree->now_ns) {
            int64_t missed = timer->period_ns == 0 ? 0 : (tree->now_ns - timer->due_ns) / timer->period_ns;
            timer->due_ns = timer->period_ns == 0
                                ? NS_NEVER
                                : ns_later(timer->due_ns + missed * timer->period_ns, timer->period_ns);
            if (timer->kind != TIMER_FILE)
                signal_fire(tree, timer);
            else if (!file_fire(timer, (uint64_t)missed + 1))
                timer->due_ns = NS_NEVER;
        }
        next_ns = MIN(next_ns, timer->due_ns);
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
    return timer->due_ns == NS_NEVER ? 0 : MAX(timer->due_ns - tree->now_ns, timer_unit_ns(timer));
}

static long timer_get(const struct tree *tree, const struct thread *thread, const struct timer *timer, uint64_t address)
{
    bool written = span_write(thread, address, timer_unit_ns(timer), timer->period_ns) &&
                   span_write(thread, address + SPAN_BYTES, timer_unit_ns(timer), timer_rest_ns(tree, timer));
    return written ? 0 : -EFAULT;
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
    timer->due_ns = first_ns == 0 ? NS_NEVER
                    : absolute    ? MAX(first_ns - clock_origin_ns(tree, timer->clock), 0)
                                  : ns_later(tree->now_ns, first_ns);
    return result;
}

enum step call_alarm(struct tree *tree, struct thread *thread)
{
    struct timer *timer = timer_need(tree, thread, TIMER_ALARM, 0);
    int64_t rest_ns = timer_rest_ns(tree, timer), seconds = (uint32_t)thread->call.argument[0];
    timer->period_ns = 0;
    timer->due_ns = seconds == 0 ? NS_NEVER : tree->now_ns + seconds * NS_PER_S;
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

enum step call_timer_delete(struct tree *tree, struct thread *thread)
{
    const struct timer *timer = timer_find(tree, thread, TIMER_POSIX, (int)thread->call.argument[0]);
    if (timer != NULL)
        g_array_remove_index(tree->timers, (guint)(timer - &g_array_index(tree->timers, struct timer, 0)));
    return STEP_WORKS;
}

static void timerfd_created(struct tree *tree, struct thread *thread, long result)
{
    if (result >= 0)
        timer_add(tree, thread, TIMER_FILE, (int)result)->clock = (clockid_t)thread->call.argument[0];
}

enum step call_timerfd_create(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = timerfd_created;
    return STEP_WORKS;
}

/* An inherited timerfd counts as monotonic. */
enum step call_timerfd_settime(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    int copy = file_reset(thread->process, (int)argument[0], &(uint64_t){0});
    if (copy < 0)
        return STEP_WORKS;
    close(copy);
    struct timer *timer = timer_need(tree, thread, TIMER_FILE, (int)argument[0]);
    return call_answer(thread, timer_set(tree, thread, timer, (argument[1] & TFD_TIMER_ABSTIME) != 0, argument + 2),
                       STEP_WORKS);
}

enum step call_timerfd_gettime(struct tree *tree, struct thread *thread)
{
    const struct timer *timer = timer_find(tree, thread, TIMER_FILE, (int)thread->call.argument[0]);
    return timer == NULL ? STEP_WORKS
                         : call_answer(thread, timer_get(tree, thread, timer, thread->call.argument[1]), STEP_WORKS);
}
