/* Starts worker threads. This is separate from host.h because the pure zone may not include pthread.h. */
#ifndef CRASHQ_BASE_HOST_THREAD_H
#define CRASHQ_BASE_HOST_THREAD_H

#include <pthread.h>
#include <stdbool.h>

/* pthread_create() with the same stack size on every system; musl's default is only 128 KiB. Returns false if a limit
 * on memory or processes prevents another thread. */
bool host_thread_start(pthread_t *ret_thread, void *(*run)(void *context), void *context);

#endif
