/* Turns a crash or an endless loop inside of host_try() into a failed CHECK. So crashq names the seed and the scenario
 * of such a bug, instead of ending or hanging with it. Outside of host_try(), a crash ends the program as before. */
#ifndef CRASHQ_BASE_HOST_GUARD_H
#define CRASHQ_BASE_HOST_GUARD_H

#include <stdbool.h>
#include <stdint.h>

/* The facts of the two CHECKs. */
#define GUARD_NO_CRASH "a step does not crash"
#define GUARD_STEP_ENDS "a step ends"

/* Installs the handlers of SIGSEGV, SIGBUS and SIGFPE for the whole process. */
void guard_catch_crashes(void);
/* For another handler of these signals. It returns only outside of host_try(). */
void guard_crashed(int number);

/* Between begin and end, one call of host_try() in this thread may use `limit_ns` of processor time, and fails before
 * it has used twice as much. If the system has no timer left, nothing is watched. */
struct watchdog {
    void *timer; /* timer_t */
    bool runs;
};
struct watchdog watchdog_begin(int64_t limit_ns);
void watchdog_end(struct watchdog *watchdog);

/* Defined in host.c: the number of this thread's current call of host_try(), from 1. 0: there is none. */
uint64_t host_try_number(void);

#endif
