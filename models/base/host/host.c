/* The services that the code without I/O needs from the program: memory, and the end of the program after a failed
 * CHECK. */
#include <pthread.h>
#include <setjmp.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "models/base/check.h"
#include "models/base/host.h"
#include "models/base/host/host_guard.h"
#include "models/base/host_reuse.h"
#include "models/base/host/host_pages.h"
#include "models/base/host/host_thread.h"

struct trap {
    jmp_buf jump;
    struct host_failure failure;
};
static _Thread_local struct trap *trap_set; /* by host_try() */
static _Thread_local uint64_t tries;
static _Thread_local bool blames_model;

void host_blame_model(bool on)
{
    blames_model = on;
}

uint64_t host_try_number(void)
{
    return trap_set != NULL ? tries : 0;
}

bool host_try(void (*run)(void *context), void *context, struct host_failure *ret_failure)
{
    struct trap trap;
    CHECK(trap_set == NULL);
    if (setjmp(trap.jump) == 0) {
        tries++;
        trap_set = &trap;
        run(context);
        trap_set = NULL;
        return true;
    }
    *ret_failure = trap.failure;
    return false;
}

void check_failed(const char *file, int line, const char *fact)
{
    struct trap *trap = trap_set;
    if (trap != NULL) {
        trap_set = NULL;
        trap->failure = (struct host_failure){.file = file, .line = line, .fact = fact, .of_model = blames_model};
        blames_model = false;
        longjmp(trap->jump, 1);
    }
    fflush(stdout);
    fprintf(stderr,
            "crashq: internal error at %s:%d: check '%s' failed. Please report it with the command that you ran\n",
            file, line, fact);
    exit(70);
}

/* ---- limits ---- */

#define THREAD_LIMIT_BYTES (UINT64_C(64) << 20)
#define STACK_BYTES (8u << 20)
#define LIMITED_STACK_BYTES (2u << 20) /* `ulimit -v` also counts the unused part of a stack */

uint64_t host_limit_bytes(void)
{
    struct rlimit all, data;
    CHECK(getrlimit(RLIMIT_AS, &all) == 0 && getrlimit(RLIMIT_DATA, &data) == 0);
    rlim_t limit = all.rlim_cur < data.rlim_cur ? all.rlim_cur : data.rlim_cur;
    return limit == RLIM_INFINITY ? HOST_UNLIMITED : limit;
}

uint32_t host_threads(uint32_t wanted)
{
    uint64_t room = host_limit_bytes() / THREAD_LIMIT_BYTES;
    uint32_t threads = room < wanted ? (uint32_t)room : wanted;
    return threads > 0 ? threads : 1;
}

bool host_thread_start(pthread_t *ret_thread, void *(*run)(void *context), void *context)
{
    pthread_attr_t attributes;
    CHECK(pthread_attr_init(&attributes) == 0);
    size_t stack_bytes = host_limit_bytes() == HOST_UNLIMITED ? STACK_BYTES : LIMITED_STACK_BYTES;
    CHECK(pthread_attr_setstacksize(&attributes, stack_bytes) == 0);
    bool started = pthread_create(ret_thread, &attributes, run, context) == 0;
    pthread_attr_destroy(&attributes);
    return started;
}

void host_out_of_memory(void)
{
    static const char message[] =
        "crashq: out of memory: use fewer --jobs, raise 'ulimit -v', or make the scenario hold fewer messages and "
        "clients. With --resume, run, compare and hunt continue from their finished seeds\n";
    static atomic_flag ending = ATOMIC_FLAG_INIT;
    while (atomic_flag_test_and_set(&ending))
        pause();
    (void)!write(STDERR_FILENO, message, sizeof message - 1);
    _exit(4);
}

/* ---- ranges ---- */

#define HEAP_MOST_BYTES (UINT64_C(1) << 15) /* clearing so few bytes is faster than two system calls and a page fault */
#define HEAP_ALIGNMENT 64u

static void *heap_reserve(uint64_t bytes)
{
    void *range = aligned_alloc(HEAP_ALIGNMENT, (bytes + HEAP_ALIGNMENT - 1) / HEAP_ALIGNMENT * HEAP_ALIGNMENT);
    if (range == NULL)
        host_out_of_memory();
    return memset(range, 0, bytes);
}

void *host_reserve(uint64_t bytes)
{
    return bytes <= HEAP_MOST_BYTES ? heap_reserve(bytes) : host_pages_reserve(bytes, false);
}

void *host_reserve_dense(uint64_t bytes)
{
    return bytes <= HEAP_MOST_BYTES ? heap_reserve(bytes) : host_pages_reserve(bytes, true);
}

void host_release(void *range, uint64_t bytes)
{
    if (bytes <= HEAP_MOST_BYTES)
        free(range);
    else
        host_pages_release(range, bytes);
}

void *host_take(uint64_t bytes)
{
    void *memory = malloc(bytes > 0 ? bytes : 1);
    if (memory == NULL)
        host_out_of_memory();
    return memory;
}

void host_give(void *memory)
{
    free(memory);
}

/* ---- the ranges that a thread keeps ---- */

enum { KEPT_MAX = 4 }; /* the variants of a comparison take turns */

static _Thread_local struct kept {
    void *range; /* NULL: none */
    uint64_t bytes, dirty_bytes;
    bool repeats; /* an earlier reservation had the same sizes */
} kept[KEPT_MAX]; /* the last reservation first */
static pthread_key_t kept_key; /* releases them at the end of the thread */

static void kept_release(struct kept *one)
{
    if (one->range != NULL)
        host_release(one->range, one->bytes);
    one->range = NULL;
}

static void kept_release_all(void *unused)
{
    (void)unused;
    for (int i = 0; i < KEPT_MAX; i++)
        kept_release(&kept[i]);
}

static void kept_key_create(void)
{
    if (pthread_key_create(&kept_key, kept_release_all) != 0)
        host_out_of_memory();
}

bool host_keeping_pays(uint64_t bytes)
{
    return kept->repeats && kept->bytes == bytes;
}

void host_keep(void *range, uint64_t bytes, uint64_t dirty_bytes)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, kept_key_create);
    kept_release(kept);
    *kept = (struct kept){range, bytes, dirty_bytes, kept->repeats};
    if (pthread_setspecific(kept_key, range) != 0)
        kept_release(kept);
}

void *host_reserve_kept(uint64_t bytes, uint64_t dirty_bytes)
{
    size_t i = 0;
    while (i < KEPT_MAX && (kept[i].bytes != bytes || kept[i].dirty_bytes != dirty_bytes))
        i++;
    bool repeats = i < KEPT_MAX;
    if (!repeats)
        kept_release(&kept[--i]);
    void *range = kept[i].range != NULL ? kept[i].range : host_reserve(bytes);
    memmove(kept + 1, kept, i * sizeof *kept);
    *kept = (struct kept){NULL, bytes, dirty_bytes, repeats};
    return range;
}
