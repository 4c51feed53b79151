/* Reserves and releases large ranges of virtual memory for the allocator in host.c. */
#ifndef CRASHQ_BASE_HOST_PAGES_H
#define CRASHQ_BASE_HOST_PAGES_H

#include <stdbool.h>
#include <stdint.h>

/* See host_reserve() and host_reserve_dense(). */
void *host_pages_reserve(uint64_t bytes, bool dense);
void host_pages_release(void *range, uint64_t bytes);

#endif
