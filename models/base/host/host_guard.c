/* Signal handlers that turn a segmentation fault or an endless loop in a simulation into a failed assertion (CHECK).
 * host_try() runs the simulation and catches such failures, like a try block. The handlers leave through
 * check_failed(). That is safe because the code inside of host_try() holds no lock, and its world is discarded
 * afterwards. */
#include "models/base/host/host_guard.h"

#include <signal.h>

#include "models/base/check.h"
#include "models/base/host/host_system.h"

/* longjmp() does not restore the mask of signals. */
static void signal_unblock(int number)
{
    sigset_t one;
    sigemptyset(&one);
    sigaddset(&one, number);
    pthread_sigmask(SIG_UNBLOCK, &one, NULL);
}

/* ---- crashes ---- */

static const int crashes[] = {SIGSEGV, SIGBUS, SIGFPE};
enum { CRASHES = sizeof crashes / sizeof *crashes };
static struct sigaction earlier[CRASHES];

void guard_crashed(int number)
{
    if (host_try_number() == 0)
        return;
    signal_unblock(number);
    check_failed(__FILE__, __LINE__, GUARD_NO_CRASH);
}

/* A fault happens again after the return, and a sanitizer's handler then gets its true address. */
static void on_crash(int number, siginfo_t *signal, void *context)
{
    (void)context;
    bool is_fault = signal->si_code > 0;
    if (is_fault)
        guard_crashed(number);
    for (int i = 0; i < CRASHES; i++)
        if (crashes[i] == number)
            sigaction(number, &earlier[i], NULL);
    if (!is_fault)
        raise(number);
}

void guard_catch_crashes(void)
{
    for (int i = 0; i < CRASHES; i++)
        sigaction(crashes[i], &(struct sigaction){.sa_sigaction = on_crash, .sa_flags = SA_SIGINFO}, &earlier[i]);
}

/* ---- endless loops ---- */

static _Thread_local uint64_t try_at_last_tick;

static void on_tick(int number)
{
    uint64_t before = try_at_last_tick;
    try_at_last_tick = host_try_number();
    if (before == 0 || before != try_at_last_tick)
        return;
    signal_unblock(number);
    check_failed(__FILE__, __LINE__, GUARD_STEP_ENDS);
}

struct watchdog watchdog_begin(int64_t limit_ns)
{
    CHECK(limit_ns > 0);
    struct watchdog watchdog = {0};
    sigaction(SIGVTALRM, &(struct sigaction){.sa_handler = on_tick, .sa_flags = SA_RESTART}, NULL);
    signal_unblock(SIGVTALRM);
    watchdog.runs = system_thread_timer_start(SIGVTALRM, limit_ns, &watchdog.timer);
    return watchdog;
}

void watchdog_end(struct watchdog *watchdog)
{
    if (watchdog->runs)
        system_thread_timer_stop(watchdog->timer);
    watchdog->runs = false;
}
