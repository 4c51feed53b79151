/* Limits the processor time (effort) that a traced program can use while the virtual clock stands still. Computation
 * takes no virtual time, so a program that never pauses would hold the clock for ever: a loop that connects again at
 * once, or a signal handler that returns to its fault.
 *
 * The scheduler (schedule.c) therefore keeps an account. Processor time adds to the debt, and virtual time pays it.
 * Beyond a limit, the program gets no turn until the clock catches up. With the option `alone` (supervisor.h) there is
 * no account: the boot of a broker is much work in little virtual time, and its busy loops nap instead. A
 * loop that does more than poll meets the quota of its host (hosts.h). */
#include "real/supervisor/handlers.h"

#define SAMPLE_US (10 * G_TIME_SPAN_MILLISECOND)
#define DEBT_MAX_NS (20 * NS_PER_S) /* more than the start of a large program */
#define SLOWDOWN_MAX 4              /* a run may take this multiple of its real time, and still repeat */

int64_t cpu_budget_slowdown(const struct tree *tree, const struct thread *thread)
{
    const struct tree_host *host = &tree->hosts[thread->process->host];
    return host->quota_ns != 0 && host->computed_ns > host->quota_ns ? HOST_SLOWDOWN : 1;
}

void cpu_budget_spend(struct tree *tree, const struct thread *thread, int64_t took_ns)
{
    tree->now_ns += took_ns * cpu_budget_slowdown(tree, thread);
    tree->computed_ns += took_ns;
    tree->hosts[thread->process->host].computed_ns += took_ns;
}

/* Returns the processor time since the last call. That of a process after its last sample is missed. */
static int64_t used_since(pid_t id, int64_t *used_ns)
{
    clockid_t clock = 0;
    struct timespec used;
    if (clock_getcpuclockid(id, &clock) != 0 || clock_gettime(clock, &used) != 0)
        return 0;
    int64_t before_ns = *used_ns;
    *used_ns = used.tv_sec * NS_PER_S + used.tv_nsec;
    return *used_ns - before_ns;
}

void cpu_budget_count(struct tree *tree, const struct thread *last)
{
    struct cpu_budget *effort = &tree->effort;
    gint64 real_us = g_get_monotonic_time();
    if (real_us < effort->sampled_us + SAMPLE_US)
        return;
    int64_t used_ns = used_since(0, &effort->tracer_ns);
    for (guint i = 0; i < tree->threads->len; i++) {
        const struct thread *thread = tree->threads->pdata[i];
        if (thread->state != THREAD_GONE && thread->id == thread->process->id)
            used_ns += used_since(thread->id, &thread->process->used_ns);
    }
    int64_t most_ns = tree->options->patience_ns > 0 ? tree->options->patience_ns : DEBT_MAX_NS;
    int64_t passed_ns = MIN(tree->now_ns - effort->sampled_ns, effort->debt_ns + used_ns);
    effort->debt_ns = MAX(effort->debt_ns + used_ns - passed_ns * (effort->resume_ns > 0 ? 1 : SLOWDOWN_MAX), 0);
    effort->sampled_us = real_us;
    effort->sampled_ns = tree->now_ns;
    if (effort->debt_ns <= most_ns || last->state == THREAD_GONE)
        return;
    tree_limit(tree, LIMIT_SPIN, last, "works almost without a pause");
    effort->resume_ns = tree->now_ns + effort->debt_ns - most_ns;
}
