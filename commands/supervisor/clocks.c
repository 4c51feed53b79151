/* The program's sources of time and of random bytes. */
#include <elf.h>
#include <errno.h>
#include <sys/sysinfo.h>

#include "commands/supervisor/handlers.h"

#define UPTIME_NS (1000 * NS_PER_S)  /* at the time 0. Programs take a small monotonic time for "never yet" */
#define RANDOM_BYTES_MAX (32U << 20) /* in one call, as in the kernel */
#define AT_RANDOM_BYTES 16

bool clock_is_wall(clockid_t clock)
{
    return clock >= 0 && clock <= CLOCK_TAI && clock != CLOCK_PROCESS_CPUTIME_ID && clock != CLOCK_THREAD_CPUTIME_ID;
}

int64_t clock_origin_ns(const struct tree *tree, clockid_t clock)
{
    bool dated = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
                 clock == CLOCK_TAI;
    return dated ? tree->options->date_s * NS_PER_S : UPTIME_NS;
}

int64_t span_read(const struct thread *thread, uint64_t address, int64_t ns_per_unit)
{
    int64_t parts[2];
    if (!memory_read(thread->id, address, parts, sizeof parts) || parts[0] < 0 || parts[1] < 0 ||
        parts[1] > NS_PER_S / ns_per_unit)
        return -1;
    return parts[0] >= NS_NEVER / NS_PER_S - 1 ? NS_NEVER : parts[0] * NS_PER_S + parts[1] * ns_per_unit;
}

bool span_write(const struct thread *thread, uint64_t address, int64_t ns_per_unit, int64_t span_ns)
{
    int64_t parts[] = {span_ns / NS_PER_S, span_ns % NS_PER_S / ns_per_unit};
    return memory_write(thread->id, address, parts, sizeof parts);
}

static int64_t clock_read_ns(const struct tree *tree, clockid_t clock)
{
    return clock_is_wall(clock) ? clock_origin_ns(tree, clock) + tree->now_ns : tree->computed_ns;
}

enum step call_clock_gettime(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    if ((clockid_t)argument[0] > CLOCK_TAI)
        return STEP_IDLES;
    bool written = span_write(thread, argument[1], 1, clock_read_ns(tree, (clockid_t)argument[0]));
    return call_answer(thread, written ? 0 : -EFAULT, STEP_IDLES);
}

enum step call_gettimeofday(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    const int32_t zone[2] = {0};
    bool written =
        (argument[0] == 0 || span_write(thread, argument[0], NS_PER_US, clock_read_ns(tree, CLOCK_REALTIME))) &&
        (argument[1] == 0 || memory_write(thread->id, argument[1], zone, sizeof zone));
    return call_answer(thread, written ? 0 : -EFAULT, STEP_IDLES);
}

enum step call_time(struct tree *tree, struct thread *thread)
{
    int64_t seconds = clock_read_ns(tree, CLOCK_REALTIME) / NS_PER_S;
    uint64_t address = thread->call.argument[0];
    bool written = address == 0 || memory_write(thread->id, address, &seconds, sizeof seconds);
    return call_answer(thread, written ? seconds : -EFAULT, STEP_IDLES);
}

/* Celery, for one, puts the load of the machine into its messages. */
static void sysinfo_returned(struct tree *tree, struct thread *thread, long result)
{
    struct sysinfo info;
    if (result != 0 || !memory_read(thread->id, thread->call.argument[0], &info, sizeof info))
        return;
    info.uptime = clock_read_ns(tree, CLOCK_BOOTTIME) / NS_PER_S;
    info.loads[0] = info.loads[1] = info.loads[2] = 0;
    memory_write(thread->id, thread->call.argument[0], &info, sizeof info);
}

enum step call_sysinfo(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = sysinfo_returned;
    return STEP_FREE;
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
 * auxiliary vector. A runtime that finds no vDSO there asks the kernel for the time. */
void program_prepare(struct tree *tree, struct thread *thread)
{
    struct call start;
    uint64_t word = 0, entry[2];
    timers_forget(tree, thread->process, true);
    if (!machine_call_read(thread->id, &start) || !memory_read(thread->id, start.stack, &word, sizeof word))
        return;
    if (start.foreign) {
        tree->foreign = true;
        tree_limit(tree, LIMIT_PROCESSOR, thread, "is a program for a 32-bit processor");
        return;
    }
    uint64_t at = start.stack + (word + 2) * sizeof word;
    while (memory_read(thread->id, at, &word, sizeof word) && word != 0)
        at += sizeof word;
    for (at += sizeof word; memory_read(thread->id, at, entry, sizeof entry) && entry[0] != AT_NULL; at += sizeof entry)
        if (entry[0] == AT_SYSINFO_EHDR)
            memory_write(thread->id, at, &(uint64_t){AT_IGNORE}, sizeof word);
        else if (entry[0] == AT_RANDOM)
            random_write(tree, thread, entry[1], AT_RANDOM_BYTES);
}
