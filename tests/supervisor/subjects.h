/* The programs that test_supervisor runs under the supervisor. Each checks its own results and virtual times, and exits
 * with 0 or names the line that failed. */
#ifndef CRASHQ_TESTS_SUBJECTS_H
#define CRASHQ_TESTS_SUBJECTS_H

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#define MUST(fact) must(fact, #fact, __LINE__)
#define FAILS(call, error) MUST((call) == -1 && errno == (error))
#define TOOK(seconds) must(took(seconds), "the time is right", __LINE__)
#define SECONDS(count) (&(struct timespec){.tv_sec = (count)})

static const char *notes; /* a file: it has the port of the host's server, and takes the subject's results */
static double mark_s;
static volatile sig_atomic_t caught;

static void must(bool holds, const char *fact, int line)
{
    if (holds)
        return;
    fprintf(stderr, "subjects.h:%d: not true: %s (errno %d)\n", line, fact, errno);
    _exit(1);
}

static double clock_s(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

/* Since the last call, apart from the microseconds of system calls. */
static bool took(double seconds)
{
    double before_s = mark_s;
    mark_s = clock_s(CLOCK_MONOTONIC);
    if (ABS(mark_s - before_s - seconds) > 0.02)
        fprintf(stderr, "it took %.6f s, not %g s\n", mark_s - before_s, seconds);
    return ABS(mark_s - before_s - seconds) <= 0.02;
}

static struct timespec *in(clockid_t clock, time_t seconds)
{
    static struct timespec time;
    clock_gettime(clock, &time);
    time.tv_sec += seconds;
    return &time;
}

static void signal_count(int number)
{
    (void)number;
    caught++;
}

static void signal_catch(int number)
{
    sigaction(number, &(struct sigaction){.sa_handler = signal_count}, NULL);
}

static sigset_t *signal_block(int number)
{
    static sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, number);
    sigprocmask(SIG_BLOCK, &set, NULL);
    return &set;
}

static pthread_t thread_start(void *(*body)(void *), void *argument)
{
    pthread_t thread;
    MUST(pthread_create(&thread, NULL, body, argument) == 0);
    return thread;
}

static int child_status(pid_t id, int flags)
{
    int status = -1;
    MUST(waitpid(id, &status, flags) == id);
    return status;
}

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
    g_autofree char *text = g_strdup_printf("%lx %lx %lx %s %p,%lx", drawn, device, *(uint64_t *)getauxval(AT_RANDOM),
                                            order->str, (void *)&drawn, cycles);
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
    MUST(sysconf(_SC_NPROCESSORS_ONLN) == 2);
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

/* ---- sockets ---- */

static struct sockaddr_in loopback(uint16_t port)
{
    return (struct sockaddr_in){
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

static int listener_open(uint16_t *ret_port)
{
    struct sockaddr_in address = loopback(0);
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    MUST(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 8) == 0);
    MUST(getsockname(listener, (struct sockaddr *)&address, &(socklen_t){sizeof address}) == 0);
    *ret_port = ntohs(address.sin_port);
    return listener;
}

static int port_connect(int client, uint16_t port)
{
    struct sockaddr_in address = loopback(port);
    return connect(client, (struct sockaddr *)&address, sizeof address);
}

static int host_connect(int client)
{
    g_autofree char *text = NULL;
    MUST(g_file_get_contents(notes, &text, NULL, NULL));
    return port_connect(client, (uint16_t)g_ascii_strtoull(text, NULL, 10));
}

static void option_put(int socket, int level, int name, int value)
{
    MUST(setsockopt(socket, level, name, &value, sizeof value) == 0);
}

static void subject_socket_timeouts(void)
{
    static char bytes[1 << 20];
    int ends[2];
    MUST(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 1000}, sizeof(struct timeval));
    setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){.tv_sec = 2000}, sizeof(struct timeval));
    FAILS(recv(ends[0], bytes, 1, 0), EAGAIN);
    FAILS(recv(ends[0], bytes, 2, MSG_WAITALL), EAGAIN);
    TOOK(2000);
    ssize_t count = 0;
    option_put(ends[0], SOL_SOCKET, SO_SNDBUF, 1 << 16);
    MUST((count = send(ends[0], bytes, sizeof bytes, 0)) > 0 && count < (ssize_t)sizeof bytes);
    FAILS(send(ends[0], bytes, sizeof bytes, 0), EAGAIN);
    TOOK(4000);
}

/* After some exchanges, the kernel delays its ACKs, and the congestion window holds back a burst of small writes. */
static void subject_small_writes(void)
{
    uint16_t port = 0;
    int listener = listener_open(&port), ends[2] = {socket(AF_INET, SOCK_STREAM, 0)};
    MUST(port_connect(ends[0], port) == 0 && (ends[1] = accept(listener, NULL, NULL)) >= 0);
    for (int round = 0; round < 12; round++) {
        char bytes[40];
        int from = ends[round % 2], to = ends[1 - round % 2], count = round < 10 ? 2 : 40;
        option_put(from, IPPROTO_TCP, TCP_NODELAY, 0);
        for (int i = 0; i < count; i++)
            MUST(write(from, "x", 1) == 1);
        MUST(recv(to, bytes, sizeof bytes, MSG_DONTWAIT) == count);
    }
}

static void subject_connects_in_vain(void)
{
    FAILS(host_connect(socket(AF_INET, SOCK_STREAM, 0)), ETIMEDOUT);
    TOOK(131);
    int client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), error = 0;
    option_put(client, IPPROTO_TCP, TCP_USER_TIMEOUT, 9000);
    FAILS(host_connect(client), EINPROGRESS);
    MUST(poll(&(struct pollfd){.fd = client, .events = POLLOUT}, 1, -1) == 1);
    MUST(getsockopt(client, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error}) == 0 && error == ETIMEDOUT);
    TOOK(9);
}

static void subject_connects_late(void)
{
    MUST(host_connect(socket(AF_INET, SOCK_STREAM, 0)) == 0);
    TOOK(19);
}

static int keepalive_connect(void)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);
    option_put(client, SOL_SOCKET, SO_KEEPALIVE, 1);
    option_put(client, IPPROTO_TCP, TCP_KEEPIDLE, 60);
    option_put(client, IPPROTO_TCP, TCP_KEEPINTVL, 10);
    option_put(client, IPPROTO_TCP, TCP_KEEPCNT, 3);
    MUST(host_connect(client) == 0);
    return client;
}

/* The host falls silent at 100 s, between the probes at 60 s and 120 s. */
static void subject_keepalive(void)
{
    FAILS(read(keepalive_connect(), &(char){0}, 1), ETIMEDOUT);
    TOOK(150);
}

static void subject_keepalive_reset(void)
{
    FAILS(read(keepalive_connect(), &(char){0}, 1), ECONNRESET);
    TOOK(120);
}

static void subject_user_timeout(void)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);
    option_put(client, IPPROTO_TCP, TCP_USER_TIMEOUT, 7000);
    MUST(host_connect(client) == 0 && write(client, "x", 1) == 1 && sleep(110) == 0 && write(client, "x", 1) == 1);
    FAILS(read(client, &(char){0}, 1), ETIMEDOUT);
    TOOK(117);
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
    while (clock_s(CLOCK_MONOTONIC) < mark_s + 0.06)
        continue;
}

static void *messages_receive(void *socket)
{
    struct mmsghdr message = {.msg_hdr = {.msg_iov = &(struct iovec){&(char){0}, 1}, .msg_iovlen = 1}};
    MUST(recvmmsg(*(int *)socket, &message, 1, 0, NULL) == 1);
    return NULL;
}

static void subject_unknown_call(void)
{
    int ends[2];
    MUST(socketpair(AF_UNIX, SOCK_DGRAM, 0, ends) == 0);
    pthread_t thread = thread_start(messages_receive, ends);
    g_usleep(300000);
    MUST(write(ends[1], "x", 1) == 1);
    pthread_join(thread, NULL);
    sleep(3600);
}

static void subject_asks_outside(void)
{
    int client = socket(AF_INET, SOCK_STREAM, 0);
    MUST(host_connect(client) == 0 && poll(&(struct pollfd){.fd = client, .events = POLLIN}, 1, 300) == 0);
    close(client);
    sleep(3600);
}

#define SUBJECT(name)                                                                                                  \
    {                                                                                                                  \
#name, subject_##name                                                                                          \
    }
static const struct {
    const char *name;
    void (*run)(void);
} subjects[] = {SUBJECT(deadlines),
                SUBJECT(timers),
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
                SUBJECT(connects_in_vain),
                SUBJECT(connects_late),
                SUBJECT(keepalive),
                SUBJECT(keepalive_reset),
                SUBJECT(user_timeout),
                SUBJECT(spins),
                SUBJECT(polls),
                SUBJECT(unknown_call),
                SUBJECT(asks_outside)};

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
