/* Shows GLib's locks to ThreadSanitizer, in a build with MODE=tsan. GLib builds them from futexes in code that is not
 * instrumented, so every access under such a lock would look like a race. The linker sends our calls to these wrappers
 * (--wrap in the Makefile), which declare the order that each function guarantees. */
#include <glib.h>
#include <sanitizer/tsan_interface.h>

/* The linker chooses these names.
 * NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl*,clang-diagnostic-reserved-identifier) */
#define WRAPPED(name) __typeof__(name) __real_##name, __wrap_##name

WRAPPED(g_mutex_lock);
void __wrap_g_mutex_lock(GMutex *mutex)
{
    __real_g_mutex_lock(mutex);
    __tsan_acquire(mutex);
}

WRAPPED(g_mutex_unlock);
void __wrap_g_mutex_unlock(GMutex *mutex)
{
    __tsan_release(mutex);
    __real_g_mutex_unlock(mutex);
}

WRAPPED(g_cond_wait);
void __wrap_g_cond_wait(GCond *condition, GMutex *mutex)
{
    __tsan_release(mutex);
    __real_g_cond_wait(condition, mutex);
    __tsan_acquire(mutex);
}

WRAPPED(g_cond_wait_until);
gboolean __wrap_g_cond_wait_until(GCond *condition, GMutex *mutex, gint64 end_us)
{
    __tsan_release(mutex);
    gboolean signalled = __real_g_cond_wait_until(condition, mutex, end_us);
    __tsan_acquire(mutex);
    return signalled;
}

WRAPPED(g_once_init_enter);
gboolean __wrap_g_once_init_enter(volatile void *location)
{
    gboolean is_first = __real_g_once_init_enter(location);
    __tsan_acquire((void *)(guintptr)location);
    return is_first;
}

WRAPPED(g_once_init_leave);
void __wrap_g_once_init_leave(volatile void *location, gsize value)
{
    __tsan_release((void *)(guintptr)location);
    __real_g_once_init_leave(location, value);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl*,clang-diagnostic-reserved-identifier) */
