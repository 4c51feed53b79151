/* A histogram of latencies in the layout of HdrHistogram (G. Tene): each power of two is divided into 1,024 equal
 * slots, so a value is accurate to 0.1 %. Values are whole nanoseconds, and counts are exact. Memory is allocated for
 * the powers of two that occur. */
#ifndef CRASHQ_HISTOGRAM_H
#define CRASHQ_HISTOGRAM_H

#include <stdint.h>

struct histogram;

struct histogram *histogram_new(void);
void histogram_free(struct histogram *histogram);
void histogram_add(struct histogram *histogram, int64_t value_ns);
/* Adds all values of another histogram. */
void histogram_merge(struct histogram *histogram, const struct histogram *other);
/* NULL counts as empty. */
uint64_t histogram_count(const struct histogram *histogram);
/* The exact mean; 0 if the histogram is empty. */
double histogram_mean_ns(const struct histogram *histogram);
int64_t histogram_max_ns(const struct histogram *histogram);
/* The lowest recorded value that at least `per_100k` of 100,000 values do not exceed. The result is the upper end of
 * its slot, but not more than the maximum. There are `count` values, and those that the histogram lacks are the
 * highest. INT64_MAX: it is one of those. */
int64_t histogram_percentile_among_ns(struct histogram *histogram, uint32_t per_100k, uint64_t count);

/* For figures, 32 slots form a bin, which is up to 3 % wide. */
enum { HISTOGRAM_BINS = 54 * 32 };
/* Adds the counts to those of the bins. NULL counts as empty. */
void histogram_bins_add(const struct histogram *histogram, uint64_t counts[HISTOGRAM_BINS]);
/* The lowest value of a bin, which is also the end of the bin before it. */
double histogram_bin_ns(uint32_t bin);

#endif
