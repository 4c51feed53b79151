/* The services that operating systems and C libraries provide in different ways. No other file outside real/ tests for
 * a platform or reads /proc; tests/conventions/check_tidy enforces that.
 *
 * With -DCRASHQ_POSIX, Linux uses the generic implementations, so that they can be tested there. */
#ifndef CRASHQ_BASE_HOST_SYSTEM_H
#define CRASHQ_BASE_HOST_SYSTEM_H

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#ifndef TEMP_FAILURE_RETRY /* only glibc defines it */
#define TEMP_FAILURE_RETRY(call)                                                                                       \
    __extension__({                                                                                                    \
        long retried_result;                                                                                           \
        do                                                                                                             \
            retried_result = (long)(call);                                                                             \
        while (retried_result == -1 && errno == EINTR);                                                                \
        retried_result;                                                                                                \
    })
#endif

/* The command that opens a URL in the user's browser. */
#ifdef __APPLE__
#define SYSTEM_OPENER "open"
#else
#define SYSTEM_OPENER "xdg-open"
#endif

/* ---- the running program ---- */

/* Its absolute path, or "crashq" if the system does not reveal it. Make the first call before any chdir(). */
const char *system_program(void);

/* The hash that the linker stored in the program. `size` is 0 if there is none. */
struct system_build_id {
    const uint8_t *bytes;
    size_t size;
};
struct system_build_id system_build_id(void);

/* ---- files and processes ---- */

/* Opens an empty, unnamed file that is closed on exec. Returns -1 and sets errno on failure. */
int system_scratch_file(void);
/* Closes this file descriptor and all higher ones. */
void system_close_from(int first);
/* Has this process killed when its parent exits. Only Linux can do that; elsewhere an orphan finishes its work. */
void system_end_with_parent(void);

/* Sends a signal to the calling thread each time it has used `period_ns` of CPU time. Returns false if no such timer is
 * available, which is always the case outside Linux. */
bool system_thread_timer_start(int signal_number, int64_t period_ns, void **ret_timer);
void system_thread_timer_stop(void *timer);

/* ---- memory ---- */

/* The memory available on the machine, or in the container if that is less. Where the system does not report it, this
 * is half of the physical memory. */
uint64_t system_available_bytes(void);
/* The memory that this process uses now. 0: the system does not report it. */
uint64_t system_resident_bytes(void);
/* Whether the kernel counts reserved addresses as used memory. */
bool system_overcommit_is_strict(void);
/* Limits the number of malloc() arenas, each of which reserves 64 MiB of addresses in glibc. */
void system_limit_heaps(int count);

/* The widest unmapped range between two mappings of this process; empty if the mappings are unknown. */
struct address_range {
    uintptr_t start, end;
};
struct address_range system_widest_gap(void);

/* mmap() for zeroed pages, anywhere if `at` is 0. It never replaces a mapping: if `at` is taken, it either fails with
 * EEXIST or returns another address. */
void *system_pages_map(uintptr_t at, uint64_t bytes);
/* Frees the memory behind these pages, which then read as zero. */
bool system_pages_clear(void *pages, uint64_t bytes);
/* Asks for or against huge pages. Returns false if the system does not support them. */
bool system_pages_advise(void *pages, uint64_t bytes, bool huge);

#endif
