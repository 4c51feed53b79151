/* Declares a concurrent hash set of ids, with which the threads of the model checker store equal objects only once. An
 * id stands for an object of the caller, who provides its hash and compares it. Ids are never removed.
 *
 * A thread completes its object before it adds the id, and a thread that finds the id sees the whole object. If two
 * threads add equal objects, both get the id that came first. Only the growth of the table takes a lock. */
#ifndef CRASHQ_CHECK_ID_SET_H
#define CRASHQ_CHECK_ID_SET_H

#include <pthread.h>
#include <stdatomic.h>

#include "models/base/digest.h"
#include "sim/check/storage/memory.h"

struct ids_table {
    uint64_t mask;            /* number of slots - 1; the number is a power of two */
    _Atomic uint64_t slots[]; /* hash << 32 | id, with linear probing; id 0: empty */
};

struct ids {
    struct memory *memory;
    struct ids_table *_Atomic table;
    pthread_mutex_t growing;
};

/* Whether the object with this id equals the wanted one. */
typedef bool (*ids_match)(const void *wanted, uint32_t id);

void ids_init(struct ids *ids, struct memory *memory);
void ids_clear(struct ids *ids);
/* Adds `id`, which is not 0, unless the set has an equal object. Returns the id that is in the set. The caller
 * numbers its objects from 0 on with few gaps, and `serial` is that number. So the set needs no shared counter. */
uint32_t ids_add(struct ids *ids, uint32_t hash, uint32_t id, uint32_t serial, ids_match matches, const void *wanted);

/* A hash for this set. Its products do not depend on each other, so the processor computes several at once. */
static inline uint32_t ids_hash(const void *bytes, size_t length)
{
    const unsigned char *at = bytes;
    uint64_t sum = length, key = DIGEST_K0;
#pragma GCC unroll 8
    for (; length >= 16; at += 16, length -= 16, key += DIGEST_K1)
        sum += digest_mix(digest_load(at) ^ key, digest_load(at + 8) ^ DIGEST_K1);
    for (uint32_t word; length >= sizeof word; at += sizeof word, length -= sizeof word, key += DIGEST_K1) {
        memcpy(&word, at, sizeof word);
        sum += digest_mix(word ^ key, DIGEST_K1);
    }
    for (; length > 0; at++, length--, key += DIGEST_K1)
        sum += digest_mix(*at ^ key, DIGEST_K1);
    return (uint32_t)digest_mix(sum ^ DIGEST_K1, DIGEST_K0);
}

static inline __attribute__((always_inline)) void ids_prefetch(const struct ids *ids, uint32_t hash)
{
    const struct ids_table *table = atomic_load_explicit(&ids->table, memory_order_acquire);
    __builtin_prefetch(&table->slots[hash & table->mask]);
}

/* The id that ids_find() compares first, so that the caller can prefetch its object; 0: none. */
static inline uint32_t ids_guess(const struct ids *ids, uint32_t hash)
{
    const struct ids_table *table = atomic_load_explicit(&ids->table, memory_order_acquire);
    for (uint64_t at = hash & table->mask;; at = (at + 1) & table->mask) {
        uint64_t slot = atomic_load_explicit(&table->slots[at], memory_order_relaxed);
        if ((uint32_t)slot == 0 || slot >> 32 == hash)
            return (uint32_t)slot;
    }
}

/* 0: the set has no equal object, or another thread is adding it. */
static inline uint32_t ids_find(const struct ids *ids, uint32_t hash, ids_match matches, const void *wanted)
{
    const struct ids_table *table = atomic_load_explicit(&ids->table, memory_order_acquire);
    for (uint64_t at = hash & table->mask;; at = (at + 1) & table->mask) {
        uint64_t slot = atomic_load_explicit(&table->slots[at], memory_order_acquire);
        if ((uint32_t)slot == 0 || (slot >> 32 == hash && matches(wanted, (uint32_t)slot)))
            return (uint32_t)slot;
    }
}

#endif
