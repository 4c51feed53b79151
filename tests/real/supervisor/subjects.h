/* The programs that test_supervisor runs under the supervisor. Each checks its own results and virtual times, and exits
 * with 0 or names the line that failed. */
#ifndef CRASHQ_TESTS_SUBJECTS_H
#define CRASHQ_TESTS_SUBJECTS_H

#include "tests/real/supervisor/host_subjects.h"
#include "tests/real/supervisor/linux_subjects.h"
#include "tests/real/supervisor/socket_subjects.h"

/* ---- time ---- */

static void subject_deadlines(void)
{
    int ends[2], poller = epoll_create1(0);
    MUST(pipe(ends) == 0 && epoll_ctl(poller, EPOLL_CTL_ADD, ends[0], &(struct epoll_event){.events = EPOLLIN}) == 0);
    MUST(time(NULL) == 2000000000 && g_get_real_time() / G_USEC_PER_SEC == 2000000000);
    MUST(syscall(SYS_nanosleep, SECONDS(100), NULL) == 0 && sleep(100) == 0);
    TOOK(200);
    MUST(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, in(CLOCK_REALTIME, 300), NULL) == 0 &&
         time(NULL) == 2000000500);
    TOOK(300);
    struct pollfd file = {.fd = ends[0], .events = POLLIN, .revents = POLLIN};
    MUST(poll(&file, 1, 100000) == 0 && file.revents == 0 && ppoll(&file, 1, SECONDS(300), NULL) == 0);
    TOOK(400);
    fd_set set;
    FD_ZERO(&set);
    FD_SET(ends[0], &set);
    MUST(select(ends[0] + 1, &set, NULL, NULL, &(struct timeval){.tv_sec = 500}) == 0 && !FD_ISSET(ends[0], &set));
    TOOK(500);
    MUST(epoll_wait(poller, &(struct epoll_event){0}, 1, 600000) == 0);
    TOOK(600);
    sem_t never;
    sem_init(&never, 0, 0);
    FAILS(sem_timedwait(&never, in(CLOCK_REALTIME, 300)), ETIMEDOUT);
    FAILS(sem_clockwait(&never, CLOCK_MONOTONIC, in(CLOCK_MONOTONIC, 400)), ETIMEDOUT);
    TOOK(700);
    FAILS(sigtimedwait(signal_block(SIGUSR1), NULL, SECONDS(800)), EAGAIN);
    TOOK(800);
    struct sysinfo machine;
    MUST(sysinfo(&machine) == 0 && machine.uptime == (long)mark_s && machine.loads[0] == 0);
    FAILS(syscall(SYS_io_uring_setup, 1, NULL), ENOSYS);
}

static void subject_readings(void)
{
    struct timeval date;
    for (int i = 0; i < 10000; i++)
        MUST(clock_s(CLOCK_MONOTONIC) > mark_s && gettimeofday(&date, NULL) == 0 && time(NULL) == date.tv_sec);
    ABOUT((double)date.tv_usec / 1e6, clock_s(CLOCK_MONOTONIC) - 1000);
    MUST(clock_s(CLOCK_MONOTONIC) - mark_s >= 0.03 && stops_count() < 3000);
}

static void timer_posts(union sigval semaphore)
{
    sem_post(semaphore.sival_ptr);
}

static void subject_timers(void)
{
    signal_catch(SIGALRM);
    MUST(alarm(50) == 0 && alarm(100) == 50);
    FAILS(pause(), EINTR);
    TOOK(100);
    struct timespec rest;
    setitimer(ITIMER_REAL, &(struct itimerval){{.tv_sec = 30}, {.tv_sec = 20}}, NULL);
    FAILS(nanosleep(SECONDS(100), &rest), EINTR);
    FAILS(nanosleep(&rest, &rest), EINTR);
    MUST(caught == 3 && rest.tv_sec == 50 && alarm(0) == 30);
    TOOK(50);

    sem_t fired;
    timer_t timer;
    sem_init(&fired, 0, 0);
    struct sigevent event = {.sigev_notify = SIGEV_THREAD, .sigev_value.sival_ptr = &fired};
    event.sigev_notify_function = timer_posts;
    MUST(timer_create(CLOCK_REALTIME, &event, &timer) == 0);
    MUST(timer_settime(timer, TIMER_ABSTIME, &(struct itimerspec){.it_value = *in(CLOCK_REALTIME, 200)}, NULL) == 0);
    MUST(sem_wait(&fired) == 0);
    TOOK(200);

    uint64_t ticks = 0;
    int file = timerfd_create(CLOCK_MONOTONIC, 0);
    MUST(timerfd_settime(file, 0, &(struct itimerspec){{.tv_sec = 40}, {.tv_sec = 300}}, NULL) == 0);
    MUST(read(file, &ticks, sizeof ticks) > 0 && read(file, &ticks, sizeof ticks) > 0 && ticks == 1);
    TOOK(340);
}

/* ---- threads and processes ---- */

static void *letters_append(void *text)
{
    static _Atomic char next = 'a';
    char letter = next++;
    for (int i = 0; i < 20; i++) {
        g_string_append_c(text, letter);
        sched_yield();
    }
    return NULL;
}

static void subject_draws(void)
{
    uint64_t drawn = 0, device = 0;
    MUST(getrandom(&drawn, sizeof drawn, 0) > 0 && read(open("/dev/urandom", O_RDONLY), &device, sizeof device) > 0);
    GString *order = g_string_sized_new(100);
    pthread_t threads[] = {thread_start(letters_append, order), thread_start(letters_append, order),
                           thread_start(letters_append, order)};
    for (size_t i = 0; i < G_N_ELEMENTS(threads); i++)
        pthread_join(threads[i], NULL);
    uint64_t cycles = 0;
#ifdef __x86_64__
    cycles = __builtin_ia32_rdtsc();
#endif
    uint64_t given; /* the kernel does not align its bytes */
    memcpy(&given, (void *)getauxval(AT_RANDOM), sizeof given);
    g_autofree char *text =
        g_strdup_printf("%lx %lx %lx %s %p,%lx", drawn, device, given, order->str, (void *)&drawn, cycles);
    MUST(g_file_set_contents_full(notes, text, -1, G_FILE_SET_CONTENTS_NONE, 0600, NULL));
}

static void subject_processors(void)
{
    cpu_set_t seen, all;
    memset(&all, 0xff, sizeof all);
    MUST(sched_setaffinity(0, sizeof all, &all) == 0 && sched_getaffinity(0, sizeof seen, &seen) == 0);
    MUST(CPU_COUNT(&seen) == 2 && sched_getcpu() == 0);
    g_autofree char *status = NULL;
    MUST(g_file_get_contents("/proc/self/status", &status, NULL, NULL));
    MUST(g_regex_match_simple("Cpus_allowed_list:\\s+[0-9]+\\n", status, 0, 0));
}

static void subject_processor_files(void)
{
    g_autofree char *statistics = NULL;
    MUST(g_file_get_contents("/proc/stat", &statistics, NULL, NULL) && strstr(statistics, "\nbtime 1999999000\n"));
    MUST(strstr(statistics, "cpu1 ") != NULL && strstr(statistics, "cpu2 ") == NULL);
    MUST(sysconf(_SC_NPROCESSORS_ONLN) == 2 && sysconf(_SC_AVPHYS_PAGES) == sysconf(_SC_PHYS_PAGES) / 2);
    g_autofree char *model = NULL, *memory = NULL;
    MUST(g_file_get_contents("/proc/cpuinfo", &model, NULL, NULL) && strstr(model, "constant_tsc") == NULL);
    MUST(strstr(model, "\nprocessor\t: 1\n") != NULL && strstr(model, " sse2") != NULL);
    MUST(g_file_get_contents("/proc/meminfo", &memory, NULL, NULL) && strstr(memory, "\nCached: 0 kB\n") != NULL);
}

static void subject_changing_files(void)
{
    g_autofree char *uptime = NULL, *statistics = NULL, *first = NULL, *second = NULL;
    MUST(sleep(234) == 0 && g_file_get_contents("/proc/uptime", &uptime, NULL, NULL));
    MUST(g_str_equal(uptime, "1234.00 0.00\n") && g_file_get_contents("/proc/self/stat", &statistics, NULL, NULL));
    MUST(g_regex_match_simple("\\) \\S( \\S+){6}( 0){8}( \\S+){4} 0 \\d+ 16384( \\S+){28,}\n\\z", statistics, 0, 0));
    g_autofree char *transfers = NULL;
    MUST(!g_file_get_contents("/proc/self/io", &transfers, NULL, NULL) || strpbrk(transfers, "123456789") == NULL);
    MUST(g_file_get_contents("/proc/sys/kernel/random/uuid", &first, NULL, NULL));
    MUST(g_file_get_contents("/proc/sys/kernel/random/uuid", &second, NULL, NULL) && !g_str_equal(first, second));
    MUST(g_uuid_string_is_valid(g_strchomp(first)));
    MUST(g_file_set_contents_full(notes, first, -1, G_FILE_SET_CONTENTS_NONE, 0600, NULL));
}

static void *sleep_execute(void *unused)
{
    execlp("sleep", "sleep", "70", NULL);
    return unused;
}

static void *sleep_and_exit(void *unused)
{
    sleep(80);
    _exit(8);
    return unused;
}

static void subject_processes(void)
{
    pid_t id = 0;
    MUST(posix_spawnp(&id, "sh", NULL, NULL, (char *[]){"sh", "-c", "sleep 60 | cat; exit 6", NULL}, environ) == 0);
    MUST(WEXITSTATUS(child_status(id, 0)) == 6);
    TOOK(60);
    if ((id = fork()) == 0)
        pthread_join(thread_start(sleep_execute, NULL), NULL);
    MUST(child_status(id, 0) == 0);
    TOOK(70);
    if ((id = fork()) == 0) {
        thread_start(sleep_and_exit, NULL);
        syscall(SYS_exit, 0);
    }
    MUST(WEXITSTATUS(child_status(id, 0)) == 8);
    TOOK(80);
}

static void subject_handovers(void)
{
    static char bytes[1 << 20];
    int ends[2], lock = open(notes, O_RDONLY);
    sem_t *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    MUST(pipe(ends) == 0 && sem_init(shared, 1, 0) == 0 && flock(lock, LOCK_EX) == 0);
    if (fork() == 0) {
        MUST(write(ends[1], bytes, sizeof bytes) == sizeof bytes && flock(open(notes, O_RDONLY), LOCK_EX) == 0);
        sleep(30);
        _exit(sem_post(shared));
    }
    sleep(10);
    for (ssize_t done = 0, count = 0; done < (ssize_t)sizeof bytes; done += count)
        MUST((count = read(ends[0], bytes, 5000)) > 0);
    sleep(20);
    MUST(flock(lock, LOCK_UN) == 0 && sem_wait(shared) == 0);
    TOOK(60);
}

static void subject_signals(void)
{
    int poller = epoll_create1(0), signals = signalfd(-1, signal_block(SIGUSR1), 0);
    MUST(epoll_ctl(poller, EPOLL_CTL_ADD, signals, &(struct epoll_event){.events = EPOLLIN}) == 0);
    pid_t id = fork();
    if (id == 0) {
        sleep(10);
        kill(getppid(), SIGUSR1);
        raise(SIGSTOP);
        sleep(30);
        kill(getppid(), SIGUSR2);
        sleep(1000);
    }
    MUST(epoll_wait(poller, &(struct epoll_event){0}, 1, -1) == 1);
    MUST(read(signals, &(struct signalfd_siginfo){0}, sizeof(struct signalfd_siginfo)) > 0);
    MUST(raise(SIGUSR1) == 0 && epoll_wait(poller, &(struct epoll_event){0}, 1, -1) == 1);
    MUST(read(signals, &(struct signalfd_siginfo){0}, sizeof(struct signalfd_siginfo)) > 0);
    MUST(WIFSTOPPED(child_status(id, WUNTRACED)) && sleep(20) == 0 && kill(id, SIGCONT) == 0);
    TOOK(30);
    sigset_t none;
    sigemptyset(&none);
    signal_catch(SIGUSR2);
    signal_block(SIGUSR2);
    FAILS(sigsuspend(&none), EINTR);
    MUST(kill(id, SIGTERM) == 0 && sleep(5) == 0 && WTERMSIG(child_status(id, WNOHANG)) == SIGTERM);
    TOOK(35);
}

static void *sleep_after_calls(void *round)
{
    for (int i = 0; i < *(int *)round % 20; i++)
        clock_s(CLOCK_MONOTONIC);
    *(volatile int *)round = -1;
    FAILS(nanosleep(SECONDS(100), NULL), EINTR);
    return NULL;
}

/* In some rounds, the turn of the thread ends when it has begun its call, but does not wait yet. */
static void subject_signal_before_sleep(void)
{
    signal_catch(SIGUSR1);
    for (int i = 0; i < 400; i++) {
        volatile int round = i;
        pthread_t thread = thread_start(sleep_after_calls, (void *)&round);
        while (round >= 0)
            sched_yield();
        MUST(pthread_kill(thread, SIGUSR1) == 0 && pthread_join(thread, NULL) == 0);
    }
}

static void subject_semaphores(void)
{
    int set = semget(IPC_PRIVATE, 1, 0600);
    if (fork() == 0)
        _exit(sleep(30) == 0 && semop(set, &(struct sembuf){.sem_op = 1}, 1) == 0);
    MUST(semop(set, &(struct sembuf){.sem_op = -1}, 1) == 0 && semctl(set, 0, IPC_RMID) == 0);
    TOOK(30);
}

static void subject_hides_memory(void)
{
    MUST(prctl(PR_SET_DUMPABLE, 0) == 0 && prctl(PR_GET_DUMPABLE) == 1);
}

static void subject_short_sleeps(void)
{
    for (int i = 0; i < 1000; i++)
        nanosleep(&(struct timespec){0}, NULL);
    TOOK(0.05);
}

static void subject_paused(void)
{
    MUST(sleep(20) == 0);
    TOOK(50);
}

static void subject_daemon(void)
{
    if (fork() == 0 && setsid() > 0 && fork() != 0)
        _exit(0);
    for (;;)
        sleep(1);
}

/* ---- limits: each sleeps for 0.3 s at the real pace, and then for an hour in virtual time ---- */

static void *flag_await(void *flag)
{
    while (!atomic_load((atomic_bool *)flag))
        continue;
    return NULL;
}

static void subject_spins(void)
{
    atomic_bool flag = false;
    pthread_t thread = thread_start(flag_await, &flag);
    g_usleep(300000);
    atomic_store(&flag, true);
    pthread_join(thread, NULL);
    sleep(3600);
}

static void subject_polls(void)
{
    for (int i = 0; i < 51000; i++)
        poll(NULL, 0, 0);
}

static void *pipe_copy(void *pipes)
{
    MUST(tee(((int *)pipes)[0], ((int *)pipes)[3], 1, 0) == 1);
    return NULL;
}

static void subject_unknown_call(void)
{
    int ends[4];
    MUST(pipe(ends) == 0 && pipe(ends + 2) == 0);
    pthread_t thread = thread_start(pipe_copy, ends);
    g_usleep(300000);
    MUST(write(ends[1], "x", 1) == 1);
    pthread_join(thread, NULL);
    sleep(3600);
}

static void subject_never_pauses(void)
{
    for (int null = open("/dev/null", O_WRONLY);;) {
        for (volatile int i = 0; i < 100000; i++)
            continue;
        MUST(write(null, "x", 1) == 1);
    }
}

static void subject_faults_for_ever(void)
{
    signal_catch(SIGSEGV);
    *(volatile char *)mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) = 0;
}

static void subject_short_real_timeout(void)
{
    int set = semget(IPC_PRIVATE, 1, 0600);
    semtimedop(set, &(struct sembuf){.sem_op = -1}, 1, &(struct timespec){.tv_nsec = 1000});
    MUST(semctl(set, 0, IPC_RMID) == 0);
    sleep(3600);
}

static void subject_sends_in_vain(void)
{
    static char bytes[1 << 20];
    int ends[2];
    MUST(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    option_put(ends[0], SOL_SOCKET, SO_SNDBUF, 1 << 16);
    setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){.tv_usec = 200000}, sizeof(struct timeval));
    MUST(send(ends[0], bytes, sizeof bytes, 0) < (ssize_t)sizeof bytes);
}

static void subject_locks(void)
{
    MUST(flock(open(notes, O_RDONLY), LOCK_EX) == 0);
}

/* Its round ends while it still reads the clock. */
static void subject_works_then_listens(void)
{
    char byte;
    int client = socket(AF_INET, SOCK_STREAM, 0);
    MUST(host_connect(client) == 0);
    for (int i = 0; i < 1000; i++)
        clock_s(CLOCK_MONOTONIC);
    MUST(poll(&(struct pollfd){.fd = client, .events = POLLIN}, 1, 60000) == 1 && recv(client, &byte, 1, 0) == 1);
    MUST(clock_s(CLOCK_MONOTONIC) - mark_s < 1.1);
}

static void subject_asks_outside(void)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);
    MUST(host_connect(client) == 0 && poll(&(struct pollfd){.fd = client, .events = POLLIN}, 1, 300) == 0);
    close(client);
    sleep(3600);
}

#define SUBJECT(name) {#name, subject_##name}
static const struct {
    const char *name;
    void (*run)(void);
} subjects[] = {SUBJECT(deadlines),
                SUBJECT(timers),
                SUBJECT(readings),
                SUBJECT(stops),
                SUBJECT(moved_timers),
                SUBJECT(overruns),
                SUBJECT(absolute_deadlines),
                SUBJECT(other_signalfd),
                SUBJECT(small_calls),
                SUBJECT(changing_files),
                SUBJECT(file_dates),
                SUBJECT(host_faults),
                SUBJECT(wrong_clocks),
                SUBJECT(busy_loops),
                SUBJECT(draws),
                SUBJECT(processors),
                SUBJECT(processor_files),
                SUBJECT(processes),
                SUBJECT(handovers),
                SUBJECT(signals),
                SUBJECT(paused),
                SUBJECT(daemon),
                SUBJECT(socket_timeouts),
                SUBJECT(small_writes),
                SUBJECT(full_window),
                SUBJECT(connects_in_vain),
                SUBJECT(connects_late),
                SUBJECT(keepalive),
                SUBJECT(keepalive_reset),
                SUBJECT(user_timeout),
                SUBJECT(spins),
                SUBJECT(polls),
                SUBJECT(unknown_call),
                SUBJECT(signal_before_sleep),
                SUBJECT(semaphores),
                SUBJECT(hides_memory),
                SUBJECT(short_sleeps),
                SUBJECT(keepalive_moved),
                SUBJECT(binds_again),
                SUBJECT(local_servers),
                SUBJECT(local_datagrams),
                SUBJECT(dozes),
                SUBJECT(shortcuts),
                SUBJECT(cancels),
                SUBJECT(call_forms),
                SUBJECT(births),
                SUBJECT(never_pauses),
                SUBJECT(faults_for_ever),
                SUBJECT(short_real_timeout),
                SUBJECT(sends_in_vain),
                SUBJECT(locks),
                SUBJECT(asks_outside),
                SUBJECT(works_then_listens)};

/* _exit() skips LeakSanitizer, which does not work in a traced process. */
static G_NORETURN void subject_run(const char *name, const char *file)
{
    notes = file;
    mark_s = clock_s(CLOCK_MONOTONIC);
    for (size_t i = 0; i < G_N_ELEMENTS(subjects); i++) {
        if (g_str_equal(subjects[i].name, name)) {
            subjects[i].run();
            _exit(0);
        }
    }
    _exit(2);
}

#endif
