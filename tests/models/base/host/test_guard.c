/* Crashes and endless loops inside of host_try(). */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

#include "models/base/host.h"
#include "models/base/host/host_guard.h"
#include "models/base/units.h"

static void crash(void *context)
{
    (void)context;
    *(volatile char *)mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) = 1;
}

static int64_t used_ns(void)
{
    struct timespec used;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return used.tv_sec * NS_PER_S + used.tv_nsec;
}

static void spin(void *length_ns)
{
    for (int64_t begin_ns = used_ns(); used_ns() - begin_ns < *(const int64_t *)length_ns;)
        continue;
}

static void each_crash_of_a_step_is_a_failed_check(void **state)
{
    (void)state;
    guard_catch_crashes();
    for (int i = 0; i < 2; i++) {
        struct host_failure failure;
        assert_false(host_try(crash, NULL, &failure));
        assert_string_equal(failure.fact, GUARD_NO_CRASH);
    }
}

static void a_crash_outside_of_a_step_ends_the_process(void **state)
{
    (void)state;
    pid_t child = fork();
    if (child == 0) {
        setrlimit(RLIMIT_CORE, &(struct rlimit){0});
        signal(SIGSEGV, SIG_DFL);
        guard_catch_crashes();
        crash(NULL);
        _exit(0);
    }
    int status;
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGSEGV);
}

static void each_endless_step_is_a_failed_check(void **state)
{
    (void)state;
    struct watchdog watchdog = watchdog_begin(20 * NS_PER_MS);
    for (int i = 0; i < 2; i++) {
        struct host_failure failure;
        assert_false(host_try(spin, &(int64_t){10 * NS_PER_S}, &failure));
        assert_string_equal(failure.fact, GUARD_STEP_ENDS);
    }
    watchdog_end(&watchdog);
}

static void short_steps_and_work_outside_of_steps_may_take_any_time(void **state)
{
    (void)state;
    struct host_failure failure;
    struct watchdog watchdog = watchdog_begin(100 * NS_PER_MS);
    for (int i = 0; i < 2500; i++)
        assert_true(host_try(spin, &(int64_t){100 * NS_PER_US}, &failure));
    spin(&(int64_t){250 * NS_PER_MS});
    watchdog_end(&watchdog);
    assert_true(host_try(spin, &(int64_t){250 * NS_PER_MS}, &failure));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_crash_of_a_step_is_a_failed_check),
        cmocka_unit_test(a_crash_outside_of_a_step_ends_the_process),
        cmocka_unit_test(each_endless_step_is_a_failed_check),
        cmocka_unit_test(short_steps_and_work_outside_of_steps_may_take_any_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
