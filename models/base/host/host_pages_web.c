/* Replaces host_pages.c in the browser, which has no virtual memory mappings. block_size_cap.h keeps the ranges
 * small. */
#include "models/base/host/host_pages.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "models/base/host.h"
#include "models/base/host_reuse.h"

#define PAGE_BYTES 4096

/* Emscripten's heap never shrinks, so memory beyond its old end is still zero. Left untouched, it costs no RAM. */
void *host_pages_reserve(uint64_t bytes, bool dense)
{
    (void)dense;
    uintptr_t fresh = (uintptr_t)sbrk(0);
    void *range = NULL;
    if (bytes > INT32_MAX || posix_memalign(&range, PAGE_BYTES, (size_t)bytes) != 0)
        host_out_of_memory();
    uintptr_t reused_bytes = fresh > (uintptr_t)range ? fresh - (uintptr_t)range : 0;
    return memset(range, 0, reused_bytes < bytes ? reused_bytes : (size_t)bytes);
}

void host_clear(void *memory, uint64_t bytes)
{
    memset(memory, 0, (size_t)bytes);
}

void host_pages_release(void *range, uint64_t bytes)
{
    (void)bytes;
    free(range);
}

void host_prefer_large_pages(void *part, uint64_t bytes)
{
    (void)part, (void)bytes;
}
