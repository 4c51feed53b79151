#include "commands/cli/parallel.h"

#include "models/base/host.h"

#define WATCH_EVERY_US 50000 /* how often progress is shown and interrupts are noticed */

struct pool {
    const struct parallel *parallel;
    GMutex mutex;   /* protects the following members */
    GCond finished; /* signalled when a task is finished */
    guint64 next, done;
};

static gboolean pool_take(struct pool *pool, guint64 *ret_task)
{
    g_mutex_lock(&pool->mutex);
    gboolean more = pool->next < pool->parallel->tasks && !cli_interrupted();
    if (more)
        *ret_task = pool->next++;
    g_mutex_unlock(&pool->mutex);
    return more;
}

static gpointer pool_thread(gpointer data)
{
    struct pool *pool = data;
    for (guint64 task; pool_take(pool, &task);) {
        pool->parallel->run(pool->parallel->context, task);
        g_mutex_lock(&pool->mutex);
        pool->done++;
        g_cond_signal(&pool->finished);
        g_mutex_unlock(&pool->mutex);
    }
    return NULL;
}

/* Waits until a task is finished, or for WATCH_EVERY_US. Returns the number of finished tasks. */
static guint64 pool_wait(struct pool *pool)
{
    g_mutex_lock(&pool->mutex);
    if (pool->done < pool->parallel->tasks)
        g_cond_wait_until(&pool->finished, &pool->mutex, g_get_monotonic_time() + WATCH_EVERY_US);
    guint64 done = pool->done;
    g_mutex_unlock(&pool->mutex);
    return done;
}

guint64 parallel_run(const struct parallel *parallel)
{
    struct pool pool = {.parallel = parallel};
    guint jobs = host_threads(parallel->jobs != 0 ? parallel->jobs : g_get_num_processors());
    g_mutex_init(&pool.mutex);
    g_cond_init(&pool.finished);
    g_autoptr(GPtrArray) threads = g_ptr_array_new();
    for (guint i = 0; i < jobs && i < parallel->tasks; i++) {
        GThread *thread = g_thread_try_new("run", pool_thread, &pool, NULL);
        if (thread == NULL) /* a limit of memory or processes: fewer threads give the same results */
            break;
        g_ptr_array_add(threads, thread);
    }
    if (threads->len == 0)
        pool_thread(&pool);
    for (gboolean over = FALSE; !over;) {
        guint64 done = pool_wait(&pool);
        gboolean interrupted = cli_interrupted();
        over = interrupted || done == parallel->tasks;
        if (parallel->watch != NULL)
            parallel->watch(parallel->context, done, interrupted);
    }
    for (guint i = 0; i < threads->len; i++)
        g_thread_join(threads->pdata[i]);
    g_cond_clear(&pool.finished);
    g_mutex_clear(&pool.mutex);
    return pool.next;
}
