/* Subjects for the rarer behaviour of Linux. Each one also passes without the supervisor, in real time. */
#ifndef CRASHQ_TESTS_LINUX_SUBJECTS_H
#define CRASHQ_TESTS_LINUX_SUBJECTS_H

#include <mqueue.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/times.h>

#include "tests/real/supervisor/subject_tools.h"

#define ONCE_AFTER(seconds) (&(struct itimerspec){.it_value.tv_sec = (seconds)})

static int input_await(int file, int seconds)
{
    return poll(&(struct pollfd){.fd = file, .events = POLLIN}, 1, seconds * 1000);
}

static void stop_from_1_s_to_2_s(void)
{
    if (fork() == 0)
        _exit(sleep(1) == 0 && kill(getppid(), SIGSTOP) == 0 && sleep(1) == 0 && kill(getppid(), SIGCONT) == 0);
}

static void subject_stops(void)
{
    sem_t never;
    sem_init(&never, 0, 0);
    stop_from_1_s_to_2_s();
    MUST(nanosleep(SECONDS(3), NULL) == 0);
    TOOK(3);
    stop_from_1_s_to_2_s();
    MUST(input_await(-1, 4) == 0);
    TOOK(4);
    stop_from_1_s_to_2_s();
    FAILS(sem_timedwait(&never, in(CLOCK_REALTIME, 3)), ETIMEDOUT);
    TOOK(3);
    stop_from_1_s_to_2_s();
    FAILS(epoll_wait(epoll_create1(0), &(struct epoll_event){0}, 1, 5000), EINTR);
    TOOK(2);
}

static void subject_moved_timers(void)
{
    uint64_t ticks = 0;
    int first = timerfd_create(CLOCK_MONOTONIC, 0), second = dup(first);
    MUST(timerfd_settime(first, 0, ONCE_AFTER(1), NULL) == 0 && close(first) == 0);
    MUST(timerfd_create(CLOCK_MONOTONIC, 0) == first && input_await(second, 3) == 1 && input_await(first, 0) == 0);
    TOOK(1);
    int dated = timerfd_create(CLOCK_REALTIME, 0);
    if (fork() == 0)
        _exit(
            timerfd_settime(dated, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = *in(CLOCK_REALTIME, 2)}, NULL));
    MUST(read(dated, &ticks, sizeof ticks) > 0 && ticks == 1);
    TOOK(2);
    MUST(timerfd_settime(second, 0, ONCE_AFTER(1), NULL) == 0 && input_await(second, 0) == 0);
}

static void subject_overruns(void)
{
    const sigset_t *signals = signal_block(SIGRTMIN);
    timer_t timers[2];
    for (int i = 0; i < 2; i++) {
        const struct timespec period = {.tv_nsec = 300000000L * (i + 1)};
        MUST(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = SIGRTMIN}, &timers[i]) == 0);
        MUST(timer_settime(timers[i], 0, &(struct itimerspec){period, period}, NULL) == 0);
    }
    sleep(2);
    while (sigtimedwait(signals, NULL, SECONDS(0)) > 0)
        caught++;
    MUST(caught == 2 && timer_getoverrun(timers[0]) == 5 && timer_getoverrun(timers[1]) == 2);
}

static void *mutex_hold(void *mutex)
{
    MUST(pthread_mutex_lock(mutex) == 0 && sleep(4) == 0 && pthread_mutex_unlock(mutex) == 0);
    return NULL;
}

static void subject_absolute_deadlines(void)
{
    pthread_mutex_t mutex;
    pthread_mutexattr_t inherits;
    pthread_mutexattr_init(&inherits);
    pthread_mutexattr_setprotocol(&inherits, PTHREAD_PRIO_INHERIT);
    pthread_mutex_init(&mutex, &inherits);
    thread_start(mutex_hold, &mutex);
    MUST(sleep(1) == 0 && pthread_mutex_timedlock(&mutex, in(CLOCK_REALTIME, 1)) == ETIMEDOUT);
    TOOK(2);
    MUST(pthread_mutex_clocklock(&mutex, CLOCK_MONOTONIC, in(CLOCK_MONOTONIC, 1)) == ETIMEDOUT);
    TOOK(1);
    MUST(pthread_mutex_timedlock(&mutex, in(CLOCK_REALTIME, 9)) == 0);
    TOOK(1);
    char byte = 0;
    mqd_t queue = mq_open("/crashq", O_CREAT | O_RDWR, 0600, &(struct mq_attr){.mq_maxmsg = 1, .mq_msgsize = 1});
    MUST(mq_unlink("/crashq") == 0);
    FAILS(mq_timedreceive(queue, &byte, 1, NULL, in(CLOCK_REALTIME, 1)), ETIMEDOUT);
    MUST(mq_timedsend(queue, &byte, 1, 0, in(CLOCK_REALTIME, 1)) == 0);
    FAILS(mq_timedsend(queue, &byte, 1, 0, in(CLOCK_REALTIME, 2)), ETIMEDOUT);
    TOOK(3);
}

static void subject_other_signalfd(void)
{
    int ends[2], signals = signalfd(-1, signal_block(SIGALRM), 0);
    MUST(pipe(ends) == 0 && alarm(1) == 0 && input_await(ends[0], 3) == 0);
    TOOK(3);
    MUST(input_await(signals, 3) == 1);
    TOOK(0);
}

static time_t file_age_s(int file)
{
    struct stat status;
    struct statx extended;
    MUST(fstat(file, &status) == 0 && statx(file, "", AT_EMPTY_PATH, STATX_MTIME | STATX_INO, &extended) == 0);
    MUST(extended.stx_mtime.tv_sec == status.st_mtime);
    return time(NULL) - status.st_mtime;
}

static void subject_file_dates(void)
{
    int file = fileno(tmpfile());
    MUST(file_age_s(file) == 0 && sleep(2) == 0 && file_age_s(file) == 2);
    MUST(write(file, "x", 1) == 1 && sleep(1) == 0 && file_age_s(file) == 1);
    MUST(futimens(file, (struct timespec[]){{.tv_sec = 5}, {.tv_sec = 5}}) == 0 && file_age_s(file) == time(NULL) - 5);
}

static void subject_small_calls(void)
{
    FAILS(nanosleep(&(struct timespec){.tv_nsec = 1000000000}, NULL), EINVAL);
    clock_t before = times(NULL);
    FAILS(recv(socket(AF_INET, SOCK_DGRAM, 0), &(char){0}, 1, MSG_ERRQUEUE), EAGAIN);
    MUST(sleep(2) == 0 && ABS(times(NULL) - before - 2 * sysconf(_SC_CLK_TCK)) <= 1);
    TOOK(2);
    int ends[2];
    struct mmsghdr messages[2] = {0};
    MUST(socketpair(AF_UNIX, SOCK_DGRAM, 0, ends) == 0);
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 3}, sizeof(struct timeval));
    FAILS(recvmmsg(ends[0], messages, 1, 0, NULL), EAGAIN);
    MUST(write(ends[1], "x", 1) == 1 && recvmmsg(ends[0], messages, 2, 0, NULL) == 1);
    TOOK(6);
}

#endif
