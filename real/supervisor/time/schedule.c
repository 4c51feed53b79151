/* Schedules the threads of a traced program one at a time, in an order that the seed decides. One of those that can
 * continue is drawn, and runs until it waits or has used its share of the virtual time. */
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include "real/supervisor/handlers.h"

#define SHARE_MAX_NS (100 * NS_PER_US)
#define LONE_SHARE_MAX_NS NS_PER_MS /* in a tree that is alone, where speed counts more than races of threads */
#define ROUND_NS (250 * NS_PER_US)  /* then the caller gets a turn, even if threads could continue */
#define COUNTER_NS 10               /* for a reading of the cycle counter */

static void child_adopt(struct tree *tree, struct thread *parent, bool vforked)
{
    unsigned long id = 0;
    if (ptrace(PTRACE_GETEVENTMSG, parent->id, NULL, &id) != 0)
        return;
    struct thread *child = thread_find(tree, (pid_t)id);
    if (child == NULL && kill((pid_t)id, 0) == 0)
        thread_interrupt(tree, child = thread_add(tree, (pid_t)id));
    if (child == NULL || child->state == THREAD_GONE || parent->state != THREAD_READY)
        return;
    child->process->read_signals = parent->process->read_signals;
    child->process->shortcuts = parent->process->shortcuts;
    child->host = parent->host;
    if (child->process != parent->process) {
        child->process->host = parent->host;
        child->process->is_main = parent->founds != 0;
        child->process->part = parent->founds != 0 ? parent->founds : parent->process->part;
        child->process->is_old = parent->process->is_old;
        tracer_event_add(tree, child,
                         (struct tracer_event){.kind = TRACER_EVENT_FORKED, .value = (uint32_t)parent->process->id},
                         NULL);
    }
    parent->vforked = child->id;
    parent->state = vforked ? THREAD_VFORKED : THREAD_READY;
}

/* The child is adopted before the turn can end. Otherwise real time would decide whether the next draw includes it. */
static bool thread_has_child(const struct thread *thread)
{
    int event = thread->state == THREAD_READY ? thread->stop >> 16 : 0;
    return event == PTRACE_EVENT_CLONE || event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK;
}

static void call_end(struct tree *tree, struct thread *thread)
{
    struct call ended;
    if (thread->wait.returned != NULL && machine_call_read(thread->id, &ended))
        thread->wait.returned(tree, thread, ended.result);
    if (thread->state != THREAD_PARKED)
        wait_clear(&thread->wait);
}

/* Returns whether the turn of the thread goes on. */
static bool stop_serve(struct tree *tree, struct thread *thread)
{
    int event = thread->stop >> 16, signal = WSTOPSIG(thread->stop);
    if (thread->stop == 0 || event == PTRACE_EVENT_STOP)
        return true;
    thread->stop = 0;
    if (event == PTRACE_EVENT_SECCOMP)
        return !machine_call_enter(thread->id, &thread->call) || call_begin(tree, thread);
    if (event == PTRACE_EVENT_EXEC)
        program_prepare(tree, thread);
    else if (event != 0)
        child_adopt(tree, thread, event == PTRACE_EVENT_VFORK);
    else if (signal == CALL_END_SIGNAL)
        call_end(tree, thread);
    else if (signal == SIGSEGV && machine_counter_answer(thread->id, (uint64_t)(NS_PER_S + tree->now_ns)))
        tree->now_ns += COUNTER_NS;
    else
        thread->signal = signal;
    tracer_event_add_signal(tree, thread);
    if (thread->signal == SIGSEGV || thread->signal == SIGBUS || thread->signal == SIGILL || thread->signal == SIGFPE) {
        tree->now_ns += CALL_NS; /* a handler that returns to its fault must not stop the clock */
        init_fault_follow(tree, thread);
    }
    return thread->state == THREAD_READY;
}

static void thread_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    if (thread->wait.release != NULL && (wake != WAKE_STOP || !wait_suspend(thread)))
        thread->wait.release(tree, thread, wake == WAKE_STOP ? WAKE_SIGNAL : wake);
    wait_clear(&thread->wait);
    thread->state = THREAD_READY;
}

/* All threads share the pipes of the output. A turn can end before call_end(), so the bytes of a write are taken at
 * once. Otherwise they would join the line of the next writer. */
static void thread_step(struct tree *tree, struct thread *thread, int64_t until_ns)
{
    vdso_lend(tree, thread, until_ns);
    thread_continue(tree, thread);
    if (thread->wait.may_print)
        tree_output_forward(tree, thread);
    cpu_budget_spend(tree, thread, vdso_reclaim(tree, thread));
    if (thread_has_child(thread))
        stop_serve(tree, thread);
    threads_settle(tree);
    if (!tree->options->alone)
        cpu_budget_count(tree, thread);
}

/* Signals come first: a poll of an epoll set would drop the event of a signalfd in it. */
static bool wait_is_over(const struct tree *tree, struct thread *thread)
{
    if (thread->state != THREAD_PARKED || tree->signalled)
        return false;
    wait_poll(tree, thread);
    return wait_test(tree, thread) == WAKE_READY;
}

static bool thread_is_paused(const struct tree *tree, const struct thread *thread)
{
    return thread->process->paused || (thread->process->part != 0 && tree->now_ns >= tree->hold_ns);
}

/* A thread that is paused during its turn ends its call, but begins no other one. */
static bool thread_may_go_on(const struct tree *tree, const struct thread *thread)
{
    return thread->state == THREAD_READY &&
           !(thread_is_paused(tree, thread) && thread->stop >> 16 == PTRACE_EVENT_SECCOMP);
}

static void turn_take(struct tree *tree, struct thread *thread, enum wake wake)
{
    uint64_t most_ns = tree->options->alone ? LONE_SHARE_MAX_NS : SHARE_MAX_NS;
    int64_t until_ns = tree->now_ns + 1 + (int64_t)draw_below(stream_next(&tree->order), most_ns);
    tree->changes++;
    if (thread->state == THREAD_PARKED)
        thread_release(tree, thread, wake);
    while (thread_may_go_on(tree, thread) && tree->now_ns < until_ns && tree->now_ns >= tree->effort.resume_ns) {
        bool goes_on = stop_serve(tree, thread);
        tree->signalled |= thread->signalled && thread->state == THREAD_PARKED;
        if (wait_is_over(tree, thread))
            thread_release(tree, thread, WAKE_READY);
        else if (!goes_on)
            return;
        thread_step(tree, thread, until_ns);
    }
}

/* The first thread of a process comes first, as in the kernel: Python, for one, runs its handlers only there. */
static bool signal_deliver(struct tree *tree)
{
    for (guint i = 0; tree->signalled && i < tree->threads->len; i++) {
        struct thread *thread = tree->threads->pdata[i];
        thread->signalled = thread->state == THREAD_READY; /* its call may park it before it sees the signal */
        enum wake wake =
            thread->state == THREAD_PARKED && !thread_is_paused(tree, thread) ? wait_test_signals(thread) : WAKE_NOT;
        if (wake == WAKE_NOT)
            continue;
        turn_take(tree, thread, wake);
        return true;
    }
    tree->signalled = false;
    return false;
}

/* False: all threads wait. */
static bool turn_give(struct tree *tree)
{
    if (signal_deliver(tree))
        return true;
    struct thread *chosen = NULL;
    enum wake its_wake = WAKE_NOT;
    waits_poll(tree);
    for (guint i = 0, candidates = 0; i < tree->threads->len; i++) {
        struct thread *thread = tree->threads->pdata[i];
        if (thread_is_paused(tree, thread))
            continue;
        if (thread->state == THREAD_ASLEEP && thread->wait.until_ns <= tree->now_ns)
            thread_interrupt(tree, thread);
        enum wake wake = thread->state == THREAD_PARKED ? wait_test(tree, thread) : WAKE_NOT;
        if ((wake != WAKE_NOT || thread->state == THREAD_READY) &&
            draw_below(stream_next(&tree->order), ++candidates) == 0) {
            chosen = thread;
            its_wake = wake;
        }
    }
    if (chosen != NULL)
        turn_take(tree, chosen, its_wake);
    return chosen != NULL;
}

/* Returns whether a thread has run. */
static bool round_run(struct tree *tree)
{
    struct tracer_report *report = &tree->report;
    int64_t until_ns = tree->now_ns + ROUND_NS;
    report->wrote = report->paced = report->unwatched = false;
    report->due_ns = connections_advance(tree);
    bool ran = false, busy = true;
    while (busy && tree->now_ns < until_ns && tree->now_ns >= tree->effort.resume_ns) {
        timers_fire(tree);
        threads_settle(tree);
        threads_prune(tree);
        busy = turn_give(tree);
        ran |= busy;
    }
    if (ran && tree->options->alone) /* the next round follows at once */
        return true;
    if (ran)
        report->due_ns = connections_advance(tree);
    int64_t timer_ns = timers_fire(tree);
    report->due_ns = busy ? tree->now_ns : MIN(report->due_ns, timer_ns);
    report->paced |= tree->foreign;
    for (guint i = 0; i < tree->threads->len; i++) {
        struct thread *thread = tree->threads->pdata[i];
        if (thread_is_paused(tree, thread))
            continue;
        if (!tree->options->alone)
            report->unwatched |=
                thread->state == THREAD_ASLEEP ? !thread->wait.for_child : !wait_share(&thread->wait, tree->poller);
        report->paced |= thread->state == THREAD_FREE;
        report->due_ns = MIN(report->due_ns, thread->wait.until_ns);
    }
    report->due_ns = MAX(report->due_ns, tree->effort.resume_ns);
    return ran;
}

/* Only after a round in which no thread has run is it sure that all wait. */
void tree_run(struct tree *tree, int64_t until_ns)
{
    struct tracer_report *report = &tree->report;
    bool ran = round_run(tree), any_ran = ran;
    while (tree->options->alone && !report->state.exited && tree->now_ns < until_ns && (ran || !report->paced)) {
        tree->now_ns = ran ? tree->now_ns : CLAMP(report->due_ns, tree->now_ns, until_ns);
        any_ran |= ran = round_run(tree);
    }
    if (tree->options->alone && ran)
        report->due_ns = tree->now_ns;
    if (any_ran)
        tree_output_forward(tree, NULL);
}
