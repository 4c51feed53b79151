/* Compresses the states of the model checker by deduplication. It cuts each block of memory into pieces of 128 bytes,
 * stores each distinct piece once, and represents the block as a list of their ids. */
#include "sim/check/storage/state_compression.h"

#include <string.h>

#define PIECES_MAX (UINT64_C(1) << 30)
#define BATCH 32 /* pieces whose cache misses overlap; a bit each */

void pieces_init(struct pieces *pieces, struct memory *memory)
{
    ids_init(&pieces->ids, memory);
    steady_init(&pieces->stored, memory, PIECE_BYTES, PIECES_MAX);
    steady_append(&pieces->stored, 1); /* no piece has the id 0 */
}

void pieces_clear(struct pieces *pieces)
{
    ids_clear(&pieces->ids);
    steady_clear(&pieces->stored);
}

static uint8_t *piece_at(const struct pieces *pieces, uint32_t id)
{
    return pieces->stored.items + (uint64_t)id * PIECE_BYTES;
}

typedef uint64_t two_words __attribute__((vector_size(16)));

static inline bool pieces_equal(const uint8_t *one, const uint8_t *other)
{
    two_words differences = {0};
#pragma GCC unroll 8
    for (size_t at = 0; at < PIECE_BYTES; at += sizeof differences) {
        two_words a, b;
        memcpy(&a, one + at, sizeof a);
        memcpy(&b, other + at, sizeof b);
        differences |= a ^ b;
    }
    return (differences[0] | differences[1]) == 0;
}

struct wanted_piece {
    const struct pieces *pieces;
    const uint8_t *bytes;
};

static bool piece_matches(const void *wanted, uint32_t id)
{
    const struct wanted_piece *piece = wanted;
    return pieces_equal(piece_at(piece->pieces, id), piece->bytes);
}

static uint32_t piece_put(struct pieces *pieces, struct stretch *own, const uint8_t *bytes, uint32_t hash)
{
    struct wanted_piece wanted = {.pieces = pieces, .bytes = bytes};
    uint32_t id = ids_find(&pieces->ids, hash, piece_matches, &wanted);
    if (id != 0)
        return id;
    id = (uint32_t)stretch_room(own, &pieces->stored, 1);
    own->next++;
    memcpy(piece_at(pieces, id), bytes, PIECE_BYTES);
    return ids_add(&pieces->ids, hash, id, id, piece_matches, &wanted);
}

void pieces_put(struct pieces *pieces, struct stretch *own, const uint8_t *block, uint32_t count,
                struct pieces_hint hint, uint32_t *ret_ids)
{
    for (uint32_t first = 0; first < count; first += BATCH) {
        uint32_t changed[BATCH], hashes[BATCH], changes = 0, differ = 0;
        for (uint32_t i = first; i < count && i < first + BATCH; i++) {
            ret_ids[i] = i < hint.count ? hint.ids[i] : 0;
            bool same = i < hint.count && pieces_equal(piece_at(pieces, ret_ids[i]), block + (size_t)i * PIECE_BYTES);
            differ |= (uint32_t)!same << (i - first);
        }
        for (; differ != 0; differ &= differ - 1, changes++) {
            changed[changes] = first + (uint32_t)__builtin_ctz(differ);
            hashes[changes] = ids_hash(block + (size_t)changed[changes] * PIECE_BYTES, PIECE_BYTES);
            ids_prefetch(&pieces->ids, hashes[changes]);
        }
        for (uint32_t i = 0; i < changes; i++)
            pieces_prefetch(pieces, ids_guess(&pieces->ids, hashes[i]));
        for (uint32_t i = 0; i < changes; i++)
            ret_ids[changed[i]] = piece_put(pieces, own, block + (size_t)changed[i] * PIECE_BYTES, hashes[i]);
    }
}

void pieces_read(const struct pieces *pieces, const uint32_t *ids, uint32_t count, uint8_t *ret_block)
{
    for (uint32_t i = 0; i < count; i++)
        pieces_prefetch(pieces, ids[i]);
    for (uint32_t i = 0; i < count; i++)
        memcpy(ret_block + (size_t)i * PIECE_BYTES, piece_at(pieces, ids[i]), PIECE_BYTES);
}
