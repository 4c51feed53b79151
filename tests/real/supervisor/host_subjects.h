/* Subjects that drive hosts, in a tree that is alone. */
#ifndef CRASHQ_TESTS_HOST_SUBJECTS_H
#define CRASHQ_TESTS_HOST_SUBJECTS_H

#include "real/supervisor/supervisor.h"
#include "tests/real/supervisor/subject_tools.h"

#define ABOUT(value, expected) MUST(ABS((value) - (expected)) < 0.02)

static atomic_int *beats; /* for each host, in shared memory */

static pid_t start_on(uint32_t host, void (*body)(uint32_t host))
{
    host_enter(host);
    pid_t id = fork();
    if (id == 0) {
        mark_s = clock_s(CLOCK_MONOTONIC);
        body(host);
        _exit(0);
    }
    host_enter(HOST_HUB);
    return id;
}

/* A daemon that has left its parent and its session counts the seconds. */
static void beat(uint32_t host)
{
    if (fork() != 0)
        pause();
    if (setsid() < 0 || fork() != 0)
        _exit(0);
    while (sleep(1) == 0)
        beats[host]++;
}

static void subject_host_faults(void)
{
    beats = mmap(NULL, 2 * sizeof *beats, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    pid_t first = start_on(0, beat);
    start_on(1, beat);
    g_usleep(10500000);
    host_pause(0, true);
    MUST(sleep(20) == 0 && beats[0] == 10 && beats[1] == 30);
    host_pause(0, false);
    g_usleep(2200000);
    MUST(beats[0] == 13);
    host_pause(0, true);
    host_power(0, false);
    MUST(WTERMSIG(child_status(first, WNOHANG)) == SIGKILL);
    host_power(0, true);
    host_pause(0, false);
    MUST(sleep(10) == 0 && beats[0] == 13 && beats[1] == 42);
    start_on(0, beat);
    g_usleep(1500000);
    MUST(beats[0] == 14);
}

static double date_lead_s(void)
{
    struct timespec by_call;
    MUST(syscall(SYS_clock_gettime, CLOCK_REALTIME, &by_call) == 0);
    ABOUT(clock_s(CLOCK_REALTIME), (double)by_call.tv_sec + (double)by_call.tv_nsec / 1e9);
    return clock_s(CLOCK_REALTIME) - 2000000000 - (clock_s(CLOCK_MONOTONIC) - 1000);
}

static void sleep_for_100_s(uint32_t host)
{
    MUST(sleep(100) == 0);
    TOOK(100);
    ABOUT(date_lead_s(), host == 0 ? 30 : 0);
}

static void sleep_until_a_date(uint32_t host)
{
    (void)host;
    MUST(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, in(CLOCK_REALTIME, 100), NULL) == 0);
}

static void timer_await(uint32_t host)
{
    (void)host;
    alarm(120);
    pause();
}

static void clock_is_set_right(uint32_t host)
{
    (void)host;
    ABOUT(date_lead_s(), -90);
    ABOUT(clock_s(CLOCK_MONOTONIC), 1190);
}

static void subject_wrong_clocks(void)
{
    pid_t span = start_on(0, sleep_for_100_s), date = start_on(0, sleep_until_a_date);
    pid_t fast = start_on(1, sleep_for_100_s), timer = start_on(1, timer_await);
    sleep(10);
    host_clock_set(0, 30 * INT64_C(1000000000), 0);
    host_clock_set(1, 0, 1000000);
    MUST(child_status(fast, 0) == 0);
    TOOK(55);
    MUST(WTERMSIG(child_status(timer, 0)) == SIGALRM);
    TOOK(10);
    MUST(child_status(date, 0) == 0);
    TOOK(5);
    MUST(child_status(span, 0) == 0);
    TOOK(30);
    host_clock_set(1, 0, 0);
    MUST(child_status(start_on(1, clock_is_set_right), 0) == 0);
    ABOUT(date_lead_s(), 0);
}

/* Readings of the clock and shortcuts use up about a tenth of the turns just before the clone(). The kernel reports the
 * child before or after its parent. If it joined the next draw at once, it could run before it has its host. */
static void subject_births(void)
{
    atomic_uint *order = mmap(NULL, sizeof *order, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    int ends[2];
    MUST(pipe2(ends, O_NONBLOCK) == 0);
    host_clock_set(0, 30 * INT64_C(1000000000), 0);
    host_enter(0);
    for (int birth = 0; birth < 150; birth++) {
        usleep(100);
        for (int i = 0; i < 100; i++)
            MUST(clock_s(CLOCK_MONOTONIC) > 0 && read(ends[0], &(char){0}, 1) < 0);
        pid_t id = fork();
        *order = *order * 31 + (id == 0);
        if (id == 0)
            _exit(clock_s(CLOCK_REALTIME) < 2000000030);
        MUST(child_status(id, 0) == 0);
    }
    g_autofree char *text = g_strdup_printf("%u", *order);
    MUST(g_file_set_contents_full(notes, text, -1, G_FILE_SET_CONTENTS_NONE, 0600, NULL));
}

static void *sleep_exactly(void *unused)
{
    for (int i = 0; i < 100; i++) {
        double before_s = clock_s(CLOCK_MONOTONIC);
        g_usleep(10000);
        MUST(clock_s(CLOCK_MONOTONIC) - before_s < 0.011);
    }
    return unused;
}

/* The stops are the thread's voluntary switches of context. */
static long stops_count(void)
{
    g_autofree char *status = NULL;
    MUST(g_file_get_contents("/proc/thread-self/status", &status, NULL, NULL));
    return (long)g_ascii_strtoll(strchr(strstr(status, "\nvoluntary_ctxt_switches"), ':') + 1, NULL, 10);
}

static void subject_busy_loops(void)
{
    int poller = epoll_create1(0);
    pthread_t sleeper = thread_start(sleep_exactly, NULL);
    while (clock_s(CLOCK_MONOTONIC) < mark_s + 1)
        continue;
    while (clock_s(CLOCK_MONOTONIC) < mark_s + 2)
        epoll_wait(poller, &(struct epoll_event){0}, 1, 0);
    TOOK(2);
    MUST(pthread_join(sleeper, NULL) == 0 && stops_count() < 5000);
}

static void *take_turns(void *semaphores)
{
    sem_t *turns = semaphores;
    for (int i = 0; i < 100; i++)
        MUST(sem_wait(&turns[0]) == 0 && sem_post(&turns[1]) == 0);
    return NULL;
}

static void *write_late(void *file)
{
    MUST(sleep(5) == 0 && write(*(int *)file, "b", 1) == 1);
    return NULL;
}

/* A descriptor loses its shortcut with O_NONBLOCK, and with its file. */
static void subject_shortcuts(void)
{
    int ends[2];
    char byte = 0;
    MUST(pipe2(ends, O_NONBLOCK) == 0);
    long before = stops_count();
    for (int i = 0; i < 1000; i++) {
        FAILS(read(ends[0], &byte, 1), EAGAIN);
        MUST(write(ends[1], "a", 1) == 1 && read(ends[0], &byte, 1) == 1 && byte == 'a');
    }
    MUST(stops_count() - before < 100 && clock_s(CLOCK_MONOTONIC) - mark_s > 0.003);
    TOOK(0);

    MUST(fcntl(ends[0], F_SETFL, 0) == 0);
    pthread_t writer = thread_start(write_late, &ends[1]);
    MUST(read(ends[0], &byte, 1) == 1 && byte == 'b' && pthread_join(writer, NULL) == 0);
    TOOK(5);

    MUST(dup2(open("/proc/uptime", O_RDONLY | O_NONBLOCK), ends[0]) == ends[0]);
    char uptime[6] = "";
    MUST(read(ends[0], uptime, 5) == 5 && g_str_equal(uptime, "1005."));

    sem_t turns[2];
    MUST(sem_init(&turns[0], 0, 0) == 0 && sem_init(&turns[1], 0, 0) == 0);
    pthread_t other = thread_start(take_turns, turns);
    before = stops_count();
    for (int i = 0; i < 100; i++)
        MUST(sem_post(&turns[0]) == 0 && sem_wait(&turns[1]) == 0);
    MUST(stops_count() - before < 130 && pthread_join(other, NULL) == 0);
}

static void reads_need_no_stop(ssize_t (*reader)(int, void *, size_t))
{
    int ends[2];
    char bytes[1000];
    memset(bytes, 'a', sizeof bytes);
    MUST(pipe2(ends, O_NONBLOCK) == 0 && write(ends[1], bytes, sizeof bytes) == sizeof bytes);
    long before = stops_count();
    for (size_t i = 0; i < sizeof bytes; i++) {
        char byte = 0;
        MUST(reader(ends[0], &byte, 1) == 1 && byte == 'a');
    }
    MUST(stops_count() - before < 100);
}

static void *read_for_ever(void *file)
{
    static char byte;
    MUST(read(*(int *)file, &byte, 1) < 0);
    return NULL;
}

/* One thread blocks before the tracer patches read(), and one afterwards. */
static void subject_cancels(void)
{
    int ends[2];
    pthread_t readers[2];
    MUST(pipe(ends) == 0);
    for (int i = 0; i < 2; i++) {
        readers[i] = thread_start(read_for_ever, &ends[0]);
        sleep(1);
        reads_need_no_stop(read);
    }
    for (int i = 0; i < 2; i++) {
        void *result = NULL;
        MUST(pthread_cancel(readers[i]) == 0 && pthread_join(readers[i], &result) == 0);
        MUST(result == PTHREAD_CANCELED);
    }
}

/* Reads with the two instruction sequences of glibc 2.41, so that they are tested with any C library. */
static void subject_call_forms(void)
{
    static const char forms[][32] = {
        "\x6a\x00\x50\x50"             /* push $SYS_read; push %rax; push %rax */
        "\x48\x8b\x44\x24\x10\x0f\x05" /* mov 16(%rsp), %rax; syscall */
        "\x59\x59\x59\xc3",            /* pop %rcx three times; ret */
        "\x31\xc0\x50\x50"             /* xor %eax, %eax; push %rax; push %rax */
        "\x4c\x89\x5c\x24\x08\x0f\x05" /* mov %r11, 8(%rsp); syscall */
        "\x59\x59\xc3",                /* pop %rcx twice; ret */
    };
    enum { MARGIN_BYTES = 16 }; /* a sanitizer looks at the bytes before a function */
    char *page =
        mmap(NULL, MARGIN_BYTES + sizeof forms, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    MUST(page != MAP_FAILED);
    for (size_t i = 0; i < G_N_ELEMENTS(forms); i++) {
        void *code = memcpy(page + MARGIN_BYTES + i * sizeof forms[i], forms[i], sizeof forms[i]);
        ssize_t (*reader)(int, void *, size_t) = (ssize_t (*)(int, void *, size_t))(uintptr_t)code;
        reads_need_no_stop(reader);
        MUST(reader(-1, NULL, 0) == -EBADF);
    }
}

static void subject_dozes(void)
{
    for (int i = 0; i < 100; i++)
        usleep(20);
    TOOK(0.5);
    for (int i = 0; i < 1000; i++)
        usleep(100);
    TOOK(0.1);
}

#endif
