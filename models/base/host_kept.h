/* A range that serves one world after another (host.c). */
#ifndef CRASHQ_BASE_HOST_KEPT_H
#define CRASHQ_BASE_HOST_KEPT_H

#include <stdint.h>

/* Releases a range that is zero again behind its first `dirty_bytes`. Each thread keeps the last one with its pages. */
void host_keep(void *range, uint64_t bytes, uint64_t dirty_bytes);
/* As host_reserve(), but the first `dirty_bytes` are undefined. A kept range of these sizes saves the page faults. */
void *host_reserve_kept(uint64_t bytes, uint64_t dirty_bytes);

#endif
