/* Compresses the states of the model checker. The states (contents) of one node, disk or other part have most of their
 * bytes in common. So a block is cut into pieces, each different piece is stored once, and a content is a list of their
 * ids (like COLLAPSE of SPIN; Holzmann 1997). Equal blocks give equal lists. All threads share the pieces, and any of
 * them may add to them. */
#ifndef CRASHQ_CHECK_STATE_COMPRESSION_H
#define CRASHQ_CHECK_STATE_COMPRESSION_H

#include "sim/check/storage/id_set.h"

#define PIECE_BYTES 128

struct pieces {
    struct ids ids;
    struct steady stored; /* by id */
};

/* The list of a block that probably has many pieces in common with another one. */
struct pieces_hint {
    const uint32_t *ids;
    uint32_t count;
};

void pieces_init(struct pieces *pieces, struct memory *memory);
void pieces_clear(struct pieces *pieces);
/* Writes the ids of the first `count` pieces of the block. `own` belongs to the calling thread. The hint only saves
 * time. */
void pieces_put(struct pieces *pieces, struct stretch *own, const uint8_t *block, uint32_t count,
                struct pieces_hint hint, uint32_t *ret_ids);
void pieces_read(const struct pieces *pieces, const uint32_t *ids, uint32_t count, uint8_t *ret_block);

static inline __attribute__((always_inline)) void pieces_prefetch(const struct pieces *pieces, uint32_t id)
{
    for (unsigned at = 0; at < PIECE_BYTES; at += CACHE_LINE_BYTES)
        __builtin_prefetch(pieces->stored.items + (uint64_t)id * PIECE_BYTES + at);
}

static inline uint64_t pieces_count(uint64_t bytes)
{
    return (bytes + PIECE_BYTES - 1) / PIECE_BYTES;
}

#endif
