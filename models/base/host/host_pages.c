/* Reserves large ranges of virtual memory with mmap(). They hold the state of a simulation (the world), in one block
 * for each node, client, disk and connection.
 *
 * A world has room for millions of messages in each block, uses a few pages of it, and never moves. Usually the kernel
 * provides that for free. But `ulimit -v` and strict overcommit count every mapped address, even with PROT_NONE. Then
 * a large range is only a note in a zone of addresses far from all mappings, and the handler of SIGSEGV maps each piece
 * when it is first used. Blocks keep their sizes and their layout, so no result depends on the limit. */
#include "models/base/host/host_pages.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "models/base/check.h"
#include "models/base/host.h"
#include "models/base/host/host_guard.h"
#include "models/base/host/host_system.h"
#include "models/base/host_reuse.h"

#define DENSE_LEAST_BYTES (UINT64_C(1) << 21) /* the size of a large page; smaller ranges gain nothing */

#define DEMAND_LEAST_BYTES (UINT64_C(1) << 22)
#define SPARSE_PIECE_BYTES (UINT64_C(1) << 16)
#define HANDLER_STACK_BYTES (1u << 16)

struct lease {
    uintptr_t start, end;
    struct lease *next; /* at higher addresses */
};

struct zone {
    uintptr_t start, end; /* equal: the kernel maps whole ranges */
    struct lease *leases;
};

static struct {
    pthread_once_t once;
    pthread_mutex_t lock; /* protects the leases */
    struct zone sparse, dense;
    uintptr_t page_bytes;
    struct sigaction earlier;
} demand = {.once = PTHREAD_ONCE_INIT, .lock = PTHREAD_MUTEX_INITIALIZER};

static struct zone *zone_of(const void *address)
{
    uintptr_t at = (uintptr_t)address;
    if (at < demand.sparse.start || at >= demand.dense.end)
        return NULL;
    return at < demand.sparse.end ? &demand.sparse : &demand.dense;
}

/* Maps the aligned piece around an address. False: a part of it is mapped already. */
static bool piece_map(uintptr_t address, uint64_t bytes)
{
    uintptr_t start = address / bytes * bytes;
    void *piece = system_pages_map(start, bytes);
    if (piece == MAP_FAILED && errno != EEXIST)
        host_out_of_memory();
    if (piece != MAP_FAILED && (uintptr_t)piece != start) /* before Linux 4.17, the address is only a hint */
        munmap(piece, bytes);
    else if (piece != MAP_FAILED && bytes >= DENSE_LEAST_BYTES)
        (void)system_pages_advise(piece, bytes, true);
    return (uintptr_t)piece == start;
}

static void demand_on_fault(int number, siginfo_t *fault, void *context)
{
    (void)context;
    int error = errno;
    uintptr_t at = (uintptr_t)fault->si_addr;
    const struct zone *zone = fault->si_code == SEGV_MAPERR ? zone_of(fault->si_addr) : NULL;
    if (zone == NULL && error == ENOMEM)
        host_out_of_memory();
    if (zone == NULL) { /* a real crash */
        if (fault->si_code > 0)
            guard_crashed(number);
        sigaction(number, &demand.earlier, NULL);
        raise(number);
    } else if (!piece_map(at, zone == &demand.dense ? DENSE_LEAST_BYTES : SPARSE_PIECE_BYTES)) {
        piece_map(at, demand.page_bytes); /* host_forget() left a hole, or another thread was faster */
    }
    errno = error;
}

static bool is_under_valgrind(void)
{
    const char *preload = getenv("LD_PRELOAD");
    return preload != NULL && strstr(preload, "vgpreload") != NULL;
}

/* The handler needs its own stack: without memory for its error message, GLib 2.74 recurses until the stack is full.
 * Callgrind 3.19 aborts on such a stack. */
static void demand_catch_faults(void)
{
    static _Thread_local char stack[HANDLER_STACK_BYTES];
    sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
    int flags = SA_SIGINFO | (is_under_valgrind() ? 0 : SA_ONSTACK);
    sigaction(SIGSEGV, &(struct sigaction){.sa_sigaction = demand_on_fault, .sa_flags = flags}, NULL);
}

/* The heap, the stack and the kernel's mappings grow into a gap from its ends, so the zones take its middle half. */
static void demand_begin(void)
{
    if (host_limit_bytes() == HOST_UNLIMITED && !system_overcommit_is_strict())
        return;
    struct address_range gap = system_widest_gap();
    uintptr_t quarter = (gap.end - gap.start) / 4 / DENSE_LEAST_BYTES * DENSE_LEAST_BYTES;
    uintptr_t middle = gap.start / DENSE_LEAST_BYTES * DENSE_LEAST_BYTES + 2 * quarter;
    demand.sparse = (struct zone){.start = middle - quarter, .end = middle};
    demand.dense = (struct zone){.start = middle, .end = middle + quarter};
    demand.page_bytes = (uintptr_t)sysconf(_SC_PAGESIZE);
    sigaction(SIGSEGV, NULL, &demand.earlier);
}

/* Takes the first free addresses of a zone. NULL: it has no room. */
static void *zone_lease(struct zone *zone, uint64_t bytes)
{
    bytes = (bytes + DENSE_LEAST_BYTES - 1) / DENSE_LEAST_BYTES * DENSE_LEAST_BYTES;
    pthread_mutex_lock(&demand.lock);
    uintptr_t start = zone->start;
    struct lease **link = &zone->leases;
    for (; *link != NULL && (*link)->start - start < bytes; link = &(*link)->next)
        start = (*link)->end;
    struct lease *lease = zone->end - start >= bytes ? malloc(sizeof *lease) : NULL;
    if (lease != NULL) {
        *lease = (struct lease){.start = start, .end = start + bytes, .next = *link};
        *link = lease;
        demand_catch_faults(); /* each time, because cmocka replaces the handler for each test */
    }
    pthread_mutex_unlock(&demand.lock);
    return lease != NULL ? (void *)start : NULL;
}

static void pages_unmap(void *pages, uint64_t bytes)
{
    if (munmap(pages, bytes) == 0)
        return;
    CHECK(errno == ENOMEM); /* a hole splits a mapping, and their number is limited */
    host_out_of_memory();
}

static void zone_release(struct zone *zone, void *range)
{
    pthread_mutex_lock(&demand.lock);
    struct lease **link = &zone->leases;
    while (*link != NULL && (*link)->start != (uintptr_t)range)
        link = &(*link)->next;
    struct lease *lease = *link;
    CHECK(lease != NULL);
    pages_unmap(range, lease->end - lease->start);
    *link = lease->next;
    pthread_mutex_unlock(&demand.lock);
    free(lease);
}

void *host_pages_reserve(uint64_t bytes, bool dense)
{
    pthread_once(&demand.once, demand_begin);
    void *range = NULL;
    if (bytes >= DEMAND_LEAST_BYTES)
        range = zone_lease(dense ? &demand.dense : &demand.sparse, bytes);
    if (range == NULL)
        range = system_pages_map(0, bytes);
    if (range == MAP_FAILED)
        host_out_of_memory();
    if (dense && bytes >= DENSE_LEAST_BYTES) /* large pages only improve the speed, so a failure is ignored */
        (void)system_pages_advise(range, bytes, true);
    return range;
}

void host_prefer_large_pages(void *part, uint64_t bytes)
{
    uintptr_t start = ((uintptr_t)part + DENSE_LEAST_BYTES - 1) / DENSE_LEAST_BYTES * DENSE_LEAST_BYTES;
    uintptr_t end = ((uintptr_t)part + bytes) / DENSE_LEAST_BYTES * DENSE_LEAST_BYTES;
    if (start < end && zone_of(part) == NULL)
        (void)system_pages_advise((void *)start, end - start, true);
}

bool host_prefer_small_pages(void *pages, uint64_t bytes)
{
    return zone_of(pages) == NULL && system_pages_advise(pages, bytes, false);
}

void host_forget(void *pages, uint64_t bytes)
{
    if (zone_of(pages) != NULL)
        pages_unmap(pages, bytes);
    else
        CHECK(system_pages_clear(pages, bytes));
}

void host_clear(void *memory, uint64_t bytes)
{
    if (bytes < HOST_RELEASE_BYTES) {
        memset(memory, 0, bytes);
        return;
    }
    uint64_t head = -(uintptr_t)memory % DENSE_LEAST_BYTES, tail = ((uintptr_t)memory + bytes) % DENSE_LEAST_BYTES;
    memset(memory, 0, head);
    host_forget((char *)memory + head, bytes - head - tail);
    memset((char *)memory + bytes - tail, 0, tail);
}

void host_pages_release(void *range, uint64_t bytes)
{
    if (zone_of(range) != NULL)
        zone_release(zone_of(range), range);
    else
        pages_unmap(range, bytes);
}
