/* Bucket 0 has a slot for each value below 1,024. Bucket b holds the values in [2^(b+9), 2^(b+10)) in steps of
 * 2^(b-1).
 *
 * New values wait in a list, and enter their slots together. So their cache misses overlap, and a histogram with few
 * values needs no buckets, which take 8 KiB each. */
#include "analysis/measures/series/histogram.h"

#include <assert.h>
#include <glib.h>
#include <stdbool.h>

#include "analysis/measures/recorder_copy.h"
#include "analysis/statistics/select.h"

#define SLOTS 1024u
#define BUCKETS (63 - 10 + 1)
#define RECENT_FIRST 32u
#define RECENT_MAX 256u        /* once there are buckets */
#define RECENT_ALONE_MAX 4096u /* before that */

__extension__ typedef __int128 int128;

struct bucket {
    uint64_t count;
    uint64_t slots[SLOTS];
};

struct histogram {
    uint64_t count;
    int64_t max_ns;
    int128 sum_ns;
    uint32_t recent_count, recent_room;
    int64_t *recent;
    struct bucket *buckets[BUCKETS]; /* NULL: empty */
};

static uint32_t value_bucket(int64_t value)
{
    return value < (int64_t)SLOTS ? 0 : 64u - (uint32_t)__builtin_clzll((uint64_t)value) - 10u;
}

static uint32_t value_slot(int64_t value, uint32_t bucket)
{
    return bucket == 0 ? (uint32_t)value : (uint32_t)((uint64_t)value >> (bucket - 1)) - SLOTS;
}

static int64_t slot_upper(uint32_t bucket, uint32_t slot)
{
    return bucket == 0 ? slot : (int64_t)(((uint64_t)(slot + SLOTS + 1) << (bucket - 1)) - 1);
}

struct histogram *histogram_new(void)
{
    return g_new0(struct histogram, 1);
}

struct histogram *histogram_copy(const struct histogram *histogram)
{
    if (histogram == NULL)
        return NULL;
    struct histogram *copy = g_memdup2(histogram, sizeof *copy);
    copy->recent = g_memdup2(copy->recent, copy->recent_room * sizeof *copy->recent);
    for (uint32_t bucket = 0; bucket < BUCKETS; bucket++)
        copy->buckets[bucket] = g_memdup2(copy->buckets[bucket], sizeof(struct bucket));
    return copy;
}

size_t histogram_bytes(const struct histogram *histogram)
{
    if (histogram == NULL)
        return 0;
    size_t bytes = sizeof *histogram + histogram->recent_room * sizeof *histogram->recent;
    for (uint32_t bucket = 0; bucket < BUCKETS; bucket++)
        bytes += histogram->buckets[bucket] != NULL ? sizeof(struct bucket) : 0;
    return bytes;
}

void histogram_free(struct histogram *histogram)
{
    if (histogram == NULL)
        return;
    for (uint32_t bucket = 0; bucket < BUCKETS; bucket++)
        g_free(histogram->buckets[bucket]);
    g_free(histogram->recent);
    g_free(histogram);
}

static struct bucket *histogram_bucket(struct histogram *histogram, uint32_t bucket)
{
    if (histogram->buckets[bucket] == NULL)
        histogram->buckets[bucket] = g_new0(struct bucket, 1);
    return histogram->buckets[bucket];
}

static void recent_flush(struct histogram *histogram)
{
    for (uint32_t i = 0; i < histogram->recent_count; i++) {
        uint32_t number = value_bucket(histogram->recent[i]);
        struct bucket *bucket = histogram_bucket(histogram, number);
        bucket->slots[value_slot(histogram->recent[i], number)]++;
        bucket->count++;
    }
    histogram->recent_count = 0;
    histogram->recent_room = MIN(histogram->recent_room, RECENT_MAX);
}

static void recent_make_room(struct histogram *histogram)
{
    bool alone = histogram->count <= histogram->recent_count;
    if (histogram->recent_room >= (alone ? RECENT_ALONE_MAX : RECENT_MAX)) {
        recent_flush(histogram);
        return;
    }
    histogram->recent_room = MAX(2 * histogram->recent_room, RECENT_FIRST);
    histogram->recent = g_renew(int64_t, histogram->recent, histogram->recent_room);
}

static void recent_add(struct histogram *histogram, int64_t value_ns)
{
    if (histogram->recent_count == histogram->recent_room)
        recent_make_room(histogram);
    histogram->recent[histogram->recent_count++] = value_ns;
}

void histogram_add(struct histogram *histogram, int64_t value_ns)
{
    g_assert(value_ns >= 0);
    recent_add(histogram, value_ns);
    histogram->count++;
    histogram->sum_ns += value_ns;
    histogram->max_ns = MAX(histogram->max_ns, value_ns);
}

void histogram_merge(struct histogram *histogram, const struct histogram *other)
{
    for (uint32_t i = 0; i < other->recent_count; i++)
        recent_add(histogram, other->recent[i]);
    for (uint32_t number = 0; number < BUCKETS; number++) {
        const struct bucket *from = other->buckets[number];
        if (from == NULL)
            continue;
        struct bucket *to = histogram_bucket(histogram, number);
        to->count += from->count;
        for (uint32_t slot = 0; slot < SLOTS; slot++)
            to->slots[slot] += from->slots[slot];
    }
    histogram->count += other->count;
    histogram->sum_ns += other->sum_ns;
    histogram->max_ns = MAX(histogram->max_ns, other->max_ns);
}

uint64_t histogram_count(const struct histogram *histogram)
{
    return histogram == NULL ? 0 : histogram->count;
}

double histogram_mean_ns(const struct histogram *histogram)
{
    return histogram->count == 0 ? 0 : (double)histogram->sum_ns / (double)histogram->count;
}

int64_t histogram_max_ns(const struct histogram *histogram)
{
    return histogram->max_ns;
}

int64_t histogram_percentile_among_ns(struct histogram *histogram, uint32_t per_100k, uint64_t count)
{
    int128 wanted = MAX(((int128)count * per_100k + 99999) / 100000, 1);
    if (count > histogram->count && wanted > histogram->count)
        return INT64_MAX;
    if (wanted == histogram->count) /* the high percentiles of a short run */
        return histogram->max_ns;
    if (histogram->count == histogram->recent_count && wanted <= histogram->count) {
        int64_t value = select_rank(histogram->recent, histogram->recent_count, (size_t)wanted - 1);
        return MIN(slot_upper(value_bucket(value), value_slot(value, value_bucket(value))), histogram->max_ns);
    }
    recent_flush(histogram);
    int128 seen = 0;
    for (uint32_t number = 0; number < BUCKETS; number++) {
        const struct bucket *bucket = histogram->buckets[number];
        if (bucket == NULL || seen + bucket->count < wanted) {
            seen += bucket == NULL ? 0 : bucket->count;
            continue;
        }
        for (uint32_t slot = 0; slot < SLOTS; slot++) {
            seen += bucket->slots[slot];
            if (seen >= wanted)
                return MIN(slot_upper(number, slot), histogram->max_ns);
        }
    }
    return histogram->max_ns;
}

#define SLOTS_OF_BIN 32u

void histogram_bins_add(const struct histogram *histogram, uint64_t counts[HISTOGRAM_BINS])
{
    static_assert(HISTOGRAM_BINS * SLOTS_OF_BIN == BUCKETS * SLOTS, "the bins cover all slots");
    for (uint32_t i = 0; histogram != NULL && i < histogram->recent_count; i++) {
        uint32_t number = value_bucket(histogram->recent[i]);
        counts[(number * SLOTS + value_slot(histogram->recent[i], number)) / SLOTS_OF_BIN]++;
    }
    for (uint32_t number = 0; histogram != NULL && number < BUCKETS; number++)
        for (uint32_t slot = 0; histogram->buckets[number] != NULL && slot < SLOTS; slot++)
            counts[(number * SLOTS + slot) / SLOTS_OF_BIN] += histogram->buckets[number]->slots[slot];
}

double histogram_bin_ns(uint32_t bin)
{
    uint32_t slots = bin * SLOTS_OF_BIN;
    return slots == 0 ? 0 : (double)slot_upper((slots - 1) / SLOTS, (slots - 1) % SLOTS) + 1;
}
