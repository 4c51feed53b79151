/* Emulates the system calls for time and random bytes, such as clock_gettime() and getrandom(). A traced program
 * gets virtual time and seeded bytes, so its run repeats. */
#include <elf.h>
#include <errno.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"

#define UPTIME_NS (1000 * NS_PER_S)  /* at the time 0. Programs take a small monotonic time for "never yet" */
#define RANDOM_BYTES_MAX (32U << 20) /* in one call, as in the kernel */
#define AT_RANDOM_BYTES 16
#define GAIN_PPM_MAX (1000 * CLOCK_RIGHT_PPM)
#define JUMP_NS_MAX (NS_PER_S * 86400 * 3650)

bool clock_is_wall(clockid_t clock)
{
    return clock >= 0 && clock <= CLOCK_TAI && clock != CLOCK_PROCESS_CPUTIME_ID && clock != CLOCK_THREAD_CPUTIME_ID;
}

bool clock_has_date(clockid_t clock)
{
    return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
           clock == CLOCK_TAI;
}

int64_t clock_origin_ns(const struct tree *tree, clockid_t clock)
{
    return clock_has_date(clock) ? tree->options->date_s * NS_PER_S : UPTIME_NS;
}

static int64_t clock_lead_ns(const struct tree *tree, const struct node_clock *own, clockid_t clock)
{
    return clock_origin_ns(tree, clock) + (clock_has_date(clock) ? own->wall_lead_ns : 0);
}

static int64_t clock_at_ns(const struct tree *tree, const struct node_clock *own, clockid_t clock, int64_t true_ns)
{
    int64_t counted_ns = own->gain_ppm == 0 ? ns_later(own->monotonic_ns, true_ns - own->since_ns)
                                            : node_clock_monotonic_ns(own, true_ns);
    return ns_later(counted_ns, MAX(clock_lead_ns(tree, own, clock), -counted_ns));
}

int64_t clock_read_ns(const struct tree *tree, uint32_t host, clockid_t clock)
{
    return clock_is_wall(clock) ? clock_at_ns(tree, &tree->hosts[host].clock, clock, tree->now_ns) : tree->computed_ns;
}

int64_t clock_due_ns(const struct tree *tree, uint32_t host, clockid_t clock, int64_t reading_ns)
{
    const struct node_clock *own = &tree->hosts[host].clock;
    int64_t rest_ns = reading_ns - clock_at_ns(tree, own, clock, tree->now_ns);
    if (reading_ns == NS_NEVER)
        return NS_NEVER;
    if (rest_ns <= 0)
        return rest_ns == 0 ? tree->now_ns : MAX(tree->now_ns - 1, 0);
    if (own->gain_ppm == 0)
        return ns_later(tree->now_ns, rest_ns);
    int64_t due_ns = ns_later(tree->now_ns, intmath_mul_div(rest_ns, CLOCK_RIGHT_PPM, CLOCK_RIGHT_PPM + own->gain_ppm));
    while (due_ns != NS_NEVER && clock_at_ns(tree, own, clock, due_ns) < reading_ns) /* it was rounded down */
        due_ns++;
    return due_ns;
}

/* Timers keep their deadlines as readings. Those of waiting threads are virtual times, so they move. */
long on_host_clock_set(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    int64_t jump_ns = values[0], gain_ppm = values[1];
    if (gain_ppm <= -CLOCK_RIGHT_PPM || gain_ppm > GAIN_PPM_MAX || jump_ns < -JUMP_NS_MAX || jump_ns > JUMP_NS_MAX)
        return -EINVAL;
    struct tree_host *target = &tree->hosts[host];
    const struct node_clock old = target->clock;
    int64_t monotonic_ns = node_clock_monotonic_ns(&old, tree->now_ns);
    int64_t drifted_ns = gain_ppm == 0 ? tree->now_ns - monotonic_ns : old.wall_lead_ns - target->jump_ns;
    target->jump_ns = jump_ns;
    target->clock = (struct node_clock){.since_ns = tree->now_ns,
                                        .monotonic_ns = monotonic_ns,
                                        .gain_ppm = gain_ppm,
                                        .wall_lead_ns = drifted_ns + jump_ns};
    for (guint i = 0; i < tree->threads->len; i++) {
        struct thread *waiter = tree->threads->pdata[i];
        struct wait *wait = &waiter->wait;
        clockid_t clock = wait->timed == TIMED_BY_DATE ? CLOCK_REALTIME : CLOCK_MONOTONIC;
        if (waiter->process->host == host && wait->timed != TIMED_BY_TRACER && wait->until_ns > tree->now_ns &&
            wait->until_ns != NS_NEVER)
            wait->until_ns = clock_due_ns(tree, host, clock, clock_at_ns(tree, &old, clock, wait->until_ns));
    }
    return 0;
}

int64_t span_read(const struct thread *thread, uint64_t address, int64_t ns_per_unit)
{
    int64_t parts[2];
    if (!memory_read(thread->id, address, parts, sizeof parts) || parts[0] < 0 || parts[1] < 0 ||
        parts[1] > (ns_per_unit == 1 ? NS_PER_S - 1 : NS_PER_S / ns_per_unit)) /* select() accepts a full second */
        return -1;
    return parts[0] >= NS_NEVER / NS_PER_S - 1 ? NS_NEVER : parts[0] * NS_PER_S + parts[1] * ns_per_unit;
}

bool span_write(const struct thread *thread, uint64_t address, int64_t ns_per_unit, int64_t span_ns)
{
    int64_t parts[] = {span_ns / NS_PER_S, span_ns % NS_PER_S / ns_per_unit};
    return memory_write(thread->id, address, parts, sizeof parts);
}

enum step call_clock_gettime(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    if ((clockid_t)argument[0] > CLOCK_TAI)
        return STEP_IDLES;
    bool written =
        span_write(thread, argument[1], 1, clock_read_ns(tree, thread->process->host, (clockid_t)argument[0]));
    return call_answer(thread, written ? 0 : -EFAULT, STEP_IDLES);
}

enum step call_gettimeofday(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    const int32_t zone[2] = {0};
    bool written = (argument[0] == 0 || span_write(thread, argument[0], NS_PER_US,
                                                   clock_read_ns(tree, thread->process->host, CLOCK_REALTIME))) &&
                   (argument[1] == 0 || memory_write(thread->id, argument[1], zone, sizeof zone));
    return call_answer(thread, written ? 0 : -EFAULT, STEP_IDLES);
}

enum step call_time(struct tree *tree, struct thread *thread)
{
    int64_t seconds = clock_read_ns(tree, thread->process->host, CLOCK_REALTIME) / NS_PER_S;
    uint64_t address = thread->call.argument[0];
    bool written = address == 0 || memory_write(thread->id, address, &seconds, sizeof seconds);
    return call_answer(thread, written ? seconds : -EFAULT, STEP_IDLES);
}

/* Celery, for one, puts the load of the machine into its messages, and a JVM sizes its heap by the free memory. */
static void sysinfo_returned(struct tree *tree, struct thread *thread, long result)
{
    struct sysinfo info;
    if (result != 0 || !memory_read(thread->id, thread->call.argument[0], &info, sizeof info))
        return;
    info.uptime = clock_read_ns(tree, thread->process->host, CLOCK_BOOTTIME) / NS_PER_S;
    info.freeram = info.totalram / 2;
    info.freeswap = info.totalswap;
    info.sharedram = info.bufferram = 0;
    info.procs = 1;
    info.loads[0] = info.loads[1] = info.loads[2] = 0;
    memory_write(thread->id, thread->call.argument[0], &info, sizeof info);
}

enum step call_sysinfo(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = sysinfo_returned;
    return STEP_FREE;
}

enum step call_times(struct tree *tree, struct thread *thread)
{
    int64_t tick_ns = NS_PER_S / sysconf(_SC_CLK_TCK);
    struct tms used = {.tms_utime = tree->computed_ns / tick_ns};
    uint64_t address = thread->call.argument[0];
    bool written = address == 0 || memory_write(thread->id, address, &used, sizeof used);
    return call_answer(
        thread, written ? clock_read_ns(tree, thread->process->host, CLOCK_MONOTONIC) / tick_ns : -EFAULT, STEP_IDLES);
}

/* The largest resident size stays 0, because the kernel's count varies between runs. */
enum step call_getrusage(struct tree *tree, struct thread *thread)
{
    struct rusage used = {.ru_utime = {tree->computed_ns / NS_PER_S, tree->computed_ns % NS_PER_S / NS_PER_US}};
    int who = (int)thread->call.argument[0];
    if (who < RUSAGE_CHILDREN || who > RUSAGE_THREAD)
        return STEP_FREE;
    bool written = memory_write(thread->id, thread->call.argument[1], &used, sizeof used);
    return call_answer(thread, written ? 0 : -EFAULT, STEP_IDLES);
}

long random_write(struct tree *tree, const struct thread *thread, uint64_t address, uint64_t count)
{
    uint64_t words[512];
    count = MIN(count, RANDOM_BYTES_MAX);
    for (uint64_t done = 0; done < count; done += sizeof words) {
        size_t bytes = MIN(count - done, sizeof words);
        for (size_t i = 0; i * sizeof *words < bytes; i++)
            words[i] = stream_next(&tree->entropy);
        if (!memory_write(thread->id, address + done, words, bytes))
            return done > 0 ? (long)done : -EFAULT;
    }
    return (long)count;
}

enum step call_getrandom(struct tree *tree, struct thread *thread)
{
    return call_answer(thread, random_write(tree, thread, thread->call.argument[0], thread->call.argument[1]),
                       STEP_FREE);
}

/* The stack has the number of arguments, the arguments and the environment, each list with a 0 at its end, and then the
 * auxiliary vector. */
void program_prepare(struct tree *tree, struct thread *thread)
{
    struct call start;
    uint64_t word = 0, entry[2];
    timers_forget(tree, thread->process, true);
    tracer_event_add_program(tree, thread);
    thread->process->shortcuts = 0;
    if (!machine_call_read(thread->id, &start) || !memory_read(thread->id, start.stack, &word, sizeof word))
        return;
    if (start.foreign) {
        tree->foreign = true;
        tree_limit(tree, LIMIT_PROCESSOR, thread, "is a program for a 32-bit processor");
        return;
    }
    struct loading loading = {0};
    uint64_t at = start.stack + (word + 2) * sizeof word, own_start = 0;
    while (memory_read(thread->id, at, &word, sizeof word) && word != 0)
        at += sizeof word;
    for (at += sizeof word; memory_read(thread->id, at, entry, sizeof entry) && entry[0] != AT_NULL; at += sizeof entry)
        if (entry[0] == AT_SYSINFO_EHDR)
            loading = (struct loading){.base = entry[1], .entry = at, .start = start.code};
        else if (entry[0] == AT_ENTRY)
            own_start = entry[1];
        else if (entry[0] == AT_RANDOM)
            random_write(tree, thread, entry[1], AT_RANDOM_BYTES);
    if (loading.base != 0)
        vdso_offer(tree, thread, loading, own_start);
}
