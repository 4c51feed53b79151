/* Emulates in virtual time the system calls that wait for a time, a futex, descriptors or a signal. A call with an
 * invalid argument goes to the kernel, which gives the error. So does one whose descriptors the tracer cannot copy. */
#include <errno.h>
#include <linux/futex.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"

#define FILES_MAX (1U << 20)
#define SLACK_NS (50 * NS_PER_US) /* the default timer slack of Linux: no sleep is shorter */
#define POLLS_UNTIL_SHARED 200
#define DOZE_NS (5 * NS_PER_MS)
#define STOPS_BY_DEFAULT (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) | SIGNAL_BIT(SIGTTOU))
#define IGNORED_BY_DEFAULT (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGCONT) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH))

static void poll_release(struct tree *tree, struct thread *thread, enum wake wake);

void wait_add_file(struct wait *wait, int copy, short events)
{
    wait->files = g_renew(struct pollfd, wait->files, wait->file_count + 1);
    wait->files[wait->file_count++] = (struct pollfd){.fd = copy, .events = events};
    wait->shared = false;
}

bool wait_share(struct wait *wait, int poller)
{
    for (uint32_t i = 0; i < wait->file_count && !wait->shared; i++) {
        struct epoll_event event = {.events = (uint16_t)wait->files[i].events};
        wait->poller = poller;
        if (epoll_ctl(poller, EPOLL_CTL_ADD, wait->files[i].fd, &event) != 0 && errno != EEXIST)
            return false;
    }
    return wait->shared = true;
}

void wait_clear(struct wait *wait)
{
    for (uint32_t i = 0; i < wait->file_count; i++) {
        if (wait->poller != 0)
            epoll_ctl(wait->poller, EPOLL_CTL_DEL, wait->files[i].fd, NULL);
        close(wait->files[i].fd);
    }
    g_free(wait->files);
    *wait = (struct wait){.until_ns = NS_NEVER};
}

static bool futex_changed(const struct thread *thread)
{
    uint32_t value = 0;
    return !memory_read(thread->id, thread->wait.futex, &value, sizeof value) || value != thread->wait.futex_value;
}

static bool files_matter(const struct thread *thread)
{
    return thread->state == THREAD_PARKED && thread->wait.file_count > 0 && !thread->process->paused;
}

/* A thread that has waited for long moves into the epoll set of the tree, where it costs nothing without input. */
static void files_poll(const struct tree *tree, struct thread **threads, guint count, bool skips_shared)
{
    GArray *polled = g_array_set_size(tree->polled, 0);
    for (guint i = 0; i < count; i++) {
        struct wait *wait = &threads[i]->wait;
        wait->has_input = false;
        if (files_matter(threads[i]) && ++wait->polls == POLLS_UNTIL_SHARED)
            wait_share(wait, tree->poller);
        wait->is_polled = files_matter(threads[i]) && !(skips_shared && wait->shared);
        if (wait->is_polled)
            g_array_append_vals(polled, wait->files, wait->file_count);
    }
    if (skips_shared)
        g_array_append_vals(polled, &(struct pollfd){.fd = tree->poller, .events = POLLIN}, 1);
    const struct pollfd *file = &g_array_index(polled, struct pollfd, 0);
    if (polled->len == 0 || poll((struct pollfd *)(void *)polled->data, polled->len, 0) <= 0)
        return;
    for (guint i = 0; i < count; i++)
        for (uint32_t j = 0; threads[i]->wait.is_polled && j < threads[i]->wait.file_count; j++)
            threads[i]->wait.has_input |= file++->revents != 0;
}

void wait_poll(const struct tree *tree, struct thread *thread)
{
    files_poll(tree, &thread, 1, false);
}

/* A shared futex can have another address in the process that wakes it, and the kernel wakes one at a thread's end. So
 * the tracer compares its value. A process outside can change that at any time, unless the tree is alone. */
void waits_poll(struct tree *tree)
{
    struct thread **threads = (struct thread **)tree->threads->pdata;
    for (guint i = 0; (tree->stirred || !tree->options->alone) && i < tree->threads->len; i++)
        threads[i]->wait.woken |= threads[i]->wait.futex_shared && futex_changed(threads[i]);
    tree->stirred = false;
    if (tree->options->alone && tree->polled_changes == tree->changes)
        return;
    tree->polled_changes = tree->changes;
    files_poll(tree, threads, tree->threads->len, true);
    if (g_array_index(tree->polled, struct pollfd, tree->polled->len - 1).revents != 0)
        files_poll(tree, threads, tree->threads->len, false);
}

enum wake wait_test(const struct tree *tree, const struct thread *thread)
{
    const struct wait *wait = &thread->wait;
    if (wait->woken || wait->has_input)
        return WAKE_READY;
    return wait->until_ns <= tree->now_ns ? WAKE_EXPIRED : WAKE_NOT;
}

/* The signals that make a descriptor readable: those of a signalfd, also through epoll sets. */
static uint64_t file_signals(const struct process *process, int copy)
{
    uint64_t signals = 0;
    g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(paths, g_strdup_printf("/proc/self/fdinfo/%d", copy));
    for (guint i = 0; i < MIN(paths->len, FILES_MAX); i++) {
        g_autofree char *text = NULL;
        if (!g_file_get_contents(paths->pdata[i], &text, NULL, NULL))
            continue;
        signals |= status_number(text, "\nsigmask:", 16);
        for (const char *at = text; (at = strstr(at + 1, "\ntfd:")) != NULL;) {
            char *path = g_strdup_printf("/proc/%d/fdinfo/%d", process->id, (int)status_number(at, "\ntfd:", 10));
            if (g_ptr_array_find_with_equal_func(paths, path, g_str_equal, NULL))
                g_free(path);
            else
                g_ptr_array_add(paths, path);
        }
    }
    return signals;
}

/* The tracer's copy of a signalfd shows the tracer's signals, so poll() cannot tell this. */
static bool files_have_signal(const struct thread *thread, uint64_t pending)
{
    for (uint32_t i = 0; (pending & thread->process->read_signals) != 0 && i < thread->wait.file_count; i++)
        if ((file_signals(thread->process, thread->wait.files[i].fd) & pending) != 0)
            return true;
    return false;
}

/* A traced thread also receives the signals that it ignores. For process 1, these are all without a handler. */
enum wake wait_test_signals(const struct thread *thread)
{
    char status[4096];
    thread_file_read(thread->id, "status", status, sizeof status);
    uint64_t pending = status_number(status, "\nSigPnd:", 16) | status_number(status, "\nShdPnd:", 16);
    uint64_t blocked = thread->wait.masks ? thread->wait.mask : status_number(status, "\nSigBlk:", 16);
    uint64_t caught = status_number(status, "\nSigCgt:", 16);
    uint64_t delivered = pending & ~blocked & ~status_number(status, "\nSigIgn:", 16) & ~(IGNORED_BY_DEFAULT & ~caught);
    if (status_inner_id(status, "\nNStgid:") == 1)
        delivered &= caught;
    if ((pending & thread->wait.accepted) != 0 || files_have_signal(thread, pending))
        return WAKE_READY;
    return delivered == 0 ? WAKE_NOT : (delivered & ~(STOPS_BY_DEFAULT & ~caught)) == 0 ? WAKE_STOP : WAKE_SIGNAL;
}

/* Linux resumes these calls after a stop of the process, with their old deadline. */
bool wait_suspend(struct thread *thread)
{
    long number = thread->call.number;
    bool resumes = thread->wait.release == poll_release || number == SYS_nanosleep || number == SYS_clock_nanosleep ||
                   (number == SYS_futex && !thread->wait.woken);
    if (resumes) {
        thread->suspended = (struct suspended){thread->call.code, thread->call.stack, thread->wait.until_ns};
        machine_call_repeat(thread->id);
    }
    return resumes;
}

/* ---- deadlines: -1 stands for an invalid one ---- */

static int64_t after_ns(const struct tree *tree, const struct thread *thread, int64_t span_ns)
{
    uint32_t host = thread->process->host;
    return clock_due_ns(tree, host, CLOCK_MONOTONIC, ns_later(clock_read_ns(tree, host, CLOCK_MONOTONIC), span_ns));
}

static int64_t after_span(const struct tree *tree, const struct thread *thread, uint64_t address, int64_t ns_per_unit)
{
    int64_t span_ns = address == 0 ? NS_NEVER : span_read(thread, address, ns_per_unit);
    return span_ns < 0 ? -1 : after_ns(tree, thread, span_ns);
}

static int64_t after_ms(const struct tree *tree, const struct thread *thread, uint64_t argument)
{
    return (int)argument < 0 ? NS_NEVER : after_ns(tree, thread, (int)argument * NS_PER_MS);
}

int64_t wait_deadline_ns(const struct tree *tree, struct thread *thread, uint64_t address, clockid_t clock)
{
    int64_t time_ns = address == 0 ? NS_NEVER : span_read(thread, address, 1);
    thread->wait.timed = clock_has_date(clock) ? TIMED_BY_DATE : TIMED_BY_SPAN;
    return time_ns < 0 ? -1 : clock_due_ns(tree, thread->process->host, clock, time_ns);
}

static void rest_write(const struct tree *tree, const struct thread *thread, uint64_t address, int64_t ns_per_unit)
{
    int64_t rate_ppm = CLOCK_RIGHT_PPM + tree->hosts[thread->process->host].clock.gain_ppm;
    if (address != 0)
        span_write(thread, address, ns_per_unit,
                   intmath_mul_div(MAX(thread->wait.until_ns - tree->now_ns, 0), rate_ppm, CLOCK_RIGHT_PPM));
}

static enum step park(struct tree *tree, struct thread *thread, int64_t until_ns,
                      void (*release)(struct tree *, struct thread *, enum wake))
{
    struct wait *wait = &thread->wait;
    if (until_ns < 0) {
        wait_clear(wait);
        return call_times_out(tree, thread);
    }
    if (thread->suspended.code == thread->call.code && thread->suspended.stack == thread->call.stack)
        until_ns = thread->suspended.until_ns;
    thread->suspended = (struct suspended){0};
    wait->until_ns = until_ns < tree->now_ns ? until_ns : MAX(until_ns, tree->now_ns + SLACK_NS);
    wait->timed = wait->timed == TIMED_BY_DATE ? TIMED_BY_DATE : TIMED_BY_SPAN;
    wait->release = release;
    if (wait->masks || wait->accepted != 0 || (wait->file_count > 0 && thread->process->read_signals != 0))
        tree->signalled |= wait_test_signals(thread) != WAKE_NOT;
    return STEP_PARKS;
}

static void mask_read(struct thread *thread, uint64_t address)
{
    thread->wait.masks = address != 0 && memory_read(thread->id, address, &thread->wait.mask, sizeof thread->wait.mask);
}

/* ---- sleeps ---- */

static void sleep_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)tree;
    machine_call_answer(thread->id, wake == WAKE_SIGNAL ? -EINTR : 0);
}

static void nanosleep_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    rest_write(tree, thread, wake == WAKE_SIGNAL ? thread->call.argument[1] : 0, 1);
    sleep_release(tree, thread, wake);
}

static void clock_nanosleep_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    rest_write(tree, thread, wake == WAKE_SIGNAL ? thread->call.argument[3] : 0, 1);
    sleep_release(tree, thread, wake);
}

/* A thread that asks for less than the timer slack watches the others, as the monitor of Go's runtime does. It has
 * nothing to see while they take no time, and would cause a third of all stops. So in a tree that is alone, it dozes
 * longer, unless another thread of its process waits for a disk. */
static enum step sleep_park(struct tree *tree, struct thread *thread, int64_t until_ns,
                            void (*release)(struct tree *, struct thread *, enum wake))
{
    thread->wait.dozes = tree->options->alone && until_ns > tree->now_ns && until_ns < tree->now_ns + SLACK_NS &&
                         thread->process->stalled_until_ns <= tree->now_ns;
    return park(tree, thread, thread->wait.dozes ? tree->now_ns + DOZE_NS : until_ns, release);
}

void dozes_end(const struct tree *tree, const struct thread *thread)
{
    thread->process->stalled_until_ns = MAX(thread->process->stalled_until_ns, thread->wait.until_ns);
    for (guint i = 0; i < tree->threads->len; i++) {
        struct thread *other = tree->threads->pdata[i];
        if (other->process == thread->process && other->wait.dozes)
            other->wait.until_ns = MIN(other->wait.until_ns, tree->now_ns + SLACK_NS);
    }
}

enum step call_nanosleep(struct tree *tree, struct thread *thread)
{
    uint64_t span = thread->call.argument[0];
    return sleep_park(tree, thread, span == 0 ? -1 : after_span(tree, thread, span, 1), nanosleep_release);
}

enum step call_clock_nanosleep(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    if (!clock_is_wall((clockid_t)argument[0]) || argument[2] == 0)
        return STEP_WORKS;
    if ((argument[1] & TIMER_ABSTIME) != 0)
        return park(tree, thread, wait_deadline_ns(tree, thread, argument[2], (clockid_t)argument[0]), sleep_release);
    return sleep_park(tree, thread, after_span(tree, thread, argument[2], 1), clock_nanosleep_release);
}

/* ---- futexes ---- */

/* Without a deadline, the kernel handles the signal, because it may restart the call. */
static void futex_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)tree;
    if (wake == WAKE_READY || thread->wait.woken)
        machine_call_answer(thread->id, 0);
    else if (thread->wait.until_ns != NS_NEVER)
        machine_call_answer(thread->id, wake == WAKE_SIGNAL ? -EINTR : -ETIMEDOUT);
}

long futex_wake(const struct tree *tree, const struct thread *waker, uint64_t address, long most)
{
    for (long count = 0;; count++) {
        struct wait *first = NULL;
        for (guint i = 0; i < tree->threads->len; i++) {
            struct thread *thread = tree->threads->pdata[i];
            struct wait *wait = &thread->wait;
            if (wait->futex == address && address != 0 && !wait->woken && thread->process == waker->process &&
                (first == NULL || wait->ticket < first->ticket))
                first = wait;
        }
        if (first == NULL || count == most)
            return count;
        first->woken = true;
    }
}

/* A waiter must expect a needless wake-up, so the rarer operations wake all threads that they could concern. */
enum step call_futex(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    int operation = (int)argument[1] & FUTEX_CMD_MASK;
    bool shared = (argument[1] & FUTEX_PRIVATE_FLAG) == 0;
    bool dated = (argument[1] & FUTEX_CLOCK_REALTIME) != 0 || operation == FUTEX_LOCK_PI;
    clockid_t clock = dated ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    if (operation == FUTEX_LOCK_PI || operation == FUTEX_LOCK_PI2 || operation == FUTEX_WAIT_REQUEUE_PI)
        return call_sleeps_until(tree, thread, clock);
    if (operation != FUTEX_WAIT && operation != FUTEX_WAIT_BITSET) {
        long count = futex_wake(tree, thread, argument[0], operation == FUTEX_WAKE ? MAX((int)argument[2], 1) : -1);
        tree->stirred |= shared;
        if (operation == FUTEX_WAKE && !shared)
            shortcut_offer(tree, thread);
        if (operation == FUTEX_WAKE_OP)
            futex_wake(tree, thread, argument[4], -1);
        return operation == FUTEX_WAKE && !shared && count > 0 ? call_answer(thread, count, STEP_WORKS) : STEP_WORKS;
    }
    thread->wait.futex = argument[0];
    thread->wait.futex_value = (uint32_t)argument[2];
    thread->wait.futex_shared = shared;
    thread->wait.ticket = tree->tickets++;
    int64_t until_ns = operation == FUTEX_WAIT ? after_span(tree, thread, argument[3], 1)
                                               : wait_deadline_ns(tree, thread, argument[3], clock);
    if (!futex_changed(thread))
        return park(tree, thread, until_ns, futex_release);
    wait_clear(&thread->wait);
    thread->suspended = (struct suspended){0};
    return STEP_WORKS;
}

/* ---- descriptors ---- */

/* False: the descriptor is not open. */
static bool file_watch(struct thread *thread, uint64_t descriptor, short events)
{
    int copy = descriptor_copy(thread->process, descriptor, NULL);
    if (copy >= 0)
        wait_add_file(&thread->wait, copy, events);
    return copy >= 0;
}

/* NULL: the array of poll() is empty or invalid. */
static struct pollfd *polled_read(const struct thread *thread)
{
    uint32_t count = (uint32_t)thread->call.argument[1];
    g_autofree struct pollfd *polled = count > FILES_MAX ? NULL : g_new(struct pollfd, count);
    bool valid = polled != NULL && memory_read(thread->id, thread->call.argument[0], polled, count * sizeof *polled);
    return valid ? g_steal_pointer(&polled) : NULL;
}

static enum step poll_park(struct tree *tree, struct thread *thread, int64_t until_ns,
                           void (*release)(struct tree *, struct thread *, enum wake))
{
    if (until_ns == tree->now_ns)
        return STEP_IDLES;
    uint32_t count = (uint32_t)thread->call.argument[1];
    g_autofree struct pollfd *polled = polled_read(thread);
    bool valid = polled != NULL || count == 0;
    for (uint32_t i = 0; i < count && valid; i++)
        valid = polled[i].fd < 0 || file_watch(thread, (uint64_t)polled[i].fd, polled[i].events);
    return park(tree, thread, valid ? until_ns : -1, release);
}

static void poll_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)tree;
    if (wake != WAKE_EXPIRED)
        return;
    uint32_t count = (uint32_t)thread->call.argument[1];
    g_autofree struct pollfd *polled = polled_read(thread);
    for (uint32_t i = 0; polled != NULL && i < count; i++)
        polled[i].revents = 0;
    if (polled != NULL)
        memory_write(thread->id, thread->call.argument[0], polled, count * sizeof *polled);
    machine_call_answer(thread->id, 0);
}

enum step call_poll(struct tree *tree, struct thread *thread)
{
    return poll_park(tree, thread, after_ms(tree, thread, thread->call.argument[2]), poll_release);
}

/* The kernel, too, leaves the remaining time in the argument of ppoll() and select(). With 0, it does not wait. */
static void ppoll_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    rest_write(tree, thread, thread->call.argument[2], 1);
    poll_release(tree, thread, wake);
}

enum step call_ppoll(struct tree *tree, struct thread *thread)
{
    int64_t until_ns = after_span(tree, thread, thread->call.argument[2], 1);
    mask_read(thread, until_ns == tree->now_ns ? 0 : thread->call.argument[3]);
    return poll_park(tree, thread, until_ns, ppoll_release);
}

static enum step select_park(struct tree *tree, struct thread *thread, int64_t until_ns,
                             void (*release)(struct tree *, struct thread *, enum wake))
{
    static const short events[] = {POLLIN, POLLOUT, POLLPRI};
    uint32_t count = (uint32_t)thread->call.argument[0];
    if (until_ns == tree->now_ns || count > FILES_MAX) {
        wait_clear(&thread->wait);
        return STEP_IDLES;
    }
    g_autofree uint8_t *bits = g_malloc0(count / 8 + 1);
    bool valid = true;
    for (size_t set = 0; set < G_N_ELEMENTS(events) && valid; set++) {
        uint64_t address = thread->call.argument[1 + set];
        valid = address == 0 || memory_read(thread->id, address, bits, (count + 7) / 8);
        for (uint32_t file = 0; file < count && address != 0 && valid; file++)
            valid = (bits[file / 8] >> file % 8 & 1) == 0 || file_watch(thread, file, events[set]);
    }
    return park(tree, thread, valid ? until_ns : -1, release);
}

static void select_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)wake;
    rest_write(tree, thread, thread->call.argument[4], NS_PER_US);
}

enum step call_select(struct tree *tree, struct thread *thread)
{
    return select_park(tree, thread, after_span(tree, thread, thread->call.argument[4], NS_PER_US), select_release);
}

static void pselect_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)wake;
    rest_write(tree, thread, thread->call.argument[4], 1);
}

enum step call_pselect(struct tree *tree, struct thread *thread)
{
    uint64_t mask = 0;
    if (thread->call.argument[5] != 0 && memory_read(thread->id, thread->call.argument[5], &mask, sizeof mask))
        mask_read(thread, mask);
    return select_park(tree, thread, after_span(tree, thread, thread->call.argument[4], 1), pselect_release);
}

static void epoll_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)tree;
    if (wake == WAKE_EXPIRED)
        machine_call_answer(thread->id, 0);
}

static enum step epoll_park(struct tree *tree, struct thread *thread, int64_t until_ns, uint64_t mask)
{
    if (until_ns == tree->now_ns)
        return STEP_IDLES;
    if (!file_watch(thread, thread->call.argument[0], POLLIN))
        return call_times_out(tree, thread);
    mask_read(thread, mask);
    return park(tree, thread, until_ns, epoll_release);
}

enum step call_epoll_wait(struct tree *tree, struct thread *thread)
{
    return epoll_park(tree, thread, after_ms(tree, thread, thread->call.argument[3]), 0);
}

enum step call_epoll_pwait(struct tree *tree, struct thread *thread)
{
    return epoll_park(tree, thread, after_ms(tree, thread, thread->call.argument[3]), thread->call.argument[4]);
}

enum step call_epoll_pwait2(struct tree *tree, struct thread *thread)
{
    return epoll_park(tree, thread, after_span(tree, thread, thread->call.argument[3], 1), thread->call.argument[4]);
}

/* ---- signals ---- */

enum step call_pause(struct tree *tree, struct thread *thread)
{
    return park(tree, thread, NS_NEVER, NULL);
}

enum step call_sigsuspend(struct tree *tree, struct thread *thread)
{
    mask_read(thread, thread->call.argument[0]);
    return park(tree, thread, thread->wait.masks ? NS_NEVER : -1, NULL);
}

static void sigtimedwait_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)tree;
    if (wake == WAKE_EXPIRED)
        machine_call_answer(thread->id, -EAGAIN);
}

enum step call_sigtimedwait(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    bool valid = memory_read(thread->id, argument[0], &thread->wait.accepted, sizeof thread->wait.accepted);
    return park(tree, thread, valid ? after_span(tree, thread, argument[2], 1) : -1, sigtimedwait_release);
}

enum step call_signalfd(struct tree *tree, struct thread *thread)
{
    (void)tree;
    uint64_t signals = 0;
    if (memory_read(thread->id, thread->call.argument[1], &signals, sizeof signals))
        thread->process->read_signals |= signals;
    return STEP_WORKS;
}
