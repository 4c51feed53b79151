/* What all programs of subjects.h need. */
#ifndef CRASHQ_TESTS_SUBJECT_TOOLS_H
#define CRASHQ_TESTS_SUBJECT_TOOLS_H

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
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/sem.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define MUST(fact) must(fact, #fact, __FILE__, __LINE__)
#define FAILS(call, error) MUST((call) == -1 && errno == (error))
#define TOOK(seconds) must(took(seconds), "the time is right", __FILE__, __LINE__)
#define SECONDS(count) (&(struct timespec){.tv_sec = (count)})

G_GNUC_UNUSED static const char *notes; /* a file with the port of the test's server, or the subject's results */
static double mark_s;
static volatile sig_atomic_t caught;

static inline void must(bool holds, const char *fact, const char *file, int line)
{
    if (holds)
        return;
    fprintf(stderr, "%s:%d: not true: %s (errno %d)\n", file, line, fact, errno);
    _exit(1);
}

static inline double clock_s(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

/* Since the last call, apart from the microseconds of system calls. */
static inline bool took(double seconds)
{
    double before_s = mark_s;
    mark_s = clock_s(CLOCK_MONOTONIC);
    if (ABS(mark_s - before_s - seconds) > 0.02)
        fprintf(stderr, "it took %.6f s, not %g s\n", mark_s - before_s, seconds);
    return ABS(mark_s - before_s - seconds) <= 0.02;
}

static inline struct timespec *in(clockid_t clock, time_t seconds)
{
    static struct timespec time;
    clock_gettime(clock, &time);
    time.tv_sec += seconds;
    return &time;
}

static inline void signal_count(int number)
{
    (void)number;
    caught++;
}

static inline void signal_catch(int number)
{
    sigaction(number, &(struct sigaction){.sa_handler = signal_count}, NULL);
}

static inline sigset_t *signal_block(int number)
{
    static sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, number);
    sigprocmask(SIG_BLOCK, &set, NULL);
    return &set;
}

static inline pthread_t thread_start(void *(*body)(void *), void *argument)
{
    pthread_t thread;
    MUST(pthread_create(&thread, NULL, body, argument) == 0);
    return thread;
}

static inline int child_status(pid_t id, int flags)
{
    int status = -1;
    MUST(waitpid(id, &status, flags) == id);
    return status;
}

#endif
