/* The contents of a part differ in few of their words. So a content is stored as its differences to a pattern: for each
 * 32 words of four bytes, a mask of those that differ, and then these words. Equal contents give equal results. */
#ifndef CRASHQ_CHECK_PACKING_H
#define CRASHQ_CHECK_PACKING_H

#include <stddef.h>
#include <stdint.h>

/* The room that packing_write() needs. */
size_t packing_room(size_t bytes);
/* Returns the size of the packed form. `bytes` is a multiple of four, and the pattern is at least as long. */
size_t packing_write(const uint8_t *block, size_t bytes, const uint8_t *pattern, uint32_t *ret_packed);
void packing_read(const uint32_t *packed, const uint8_t *pattern, uint8_t *ret_block);

#endif
