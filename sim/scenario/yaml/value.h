/* Converts values between text and whole numbers, exactly and without floating point: 0.1 s is 100,000,000 ns. A value
 * that is too precise for its type is an error; it is not rounded.
 *
 * Readers return NULL or the problem, which the caller frees. After a problem, the result is unchanged. Writers return
 * a text that the reader converts back to the same number; the caller frees it. */
#ifndef CRASHQ_SCENARIO_VALUE_H
#define CRASHQ_SCENARIO_VALUE_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* 100 years: sums of a few durations stay far below INT64_MAX. */
#define DURATION_MAX_NS INT64_C(3153600000000000000)

/* A decimal number: digits / 10^scale. */
struct decimal {
    uint64_t digits;
    unsigned scale;
};

/* Reads a decimal number and moves *at past it. Returns false and leaves *at unchanged if there is none, or if it has
 * more than 19 digits. */
bool decimal_scan(const char **at, struct decimal *ret);
/* Computes number * factor. Returns false if the result is not a whole number, or too large. */
bool decimal_scale(struct decimal number, uint64_t factor, uint64_t *ret);
/* digits / 10^scale in its shortest form: 1.5, 0.001, 20. */
char *decimal_text(uint64_t digits, unsigned scale);

char *value_duration(const char *text, int64_t *ret_ns);
char *value_size(const char *text, uint64_t *ret_bytes);
char *value_bandwidth(const char *text, uint64_t *ret_bytes_per_s);
char *value_share(const char *text, uint32_t *ret_ppm);
char *value_count(const char *text, uint64_t *ret);
/* Reads a rate as the mean time between two events. */
char *value_rate(const char *text, int64_t *ret_interval_ns);
/* Reads a decimal number in millionths. */
char *value_number(const char *text, int64_t *ret_ppm);
char *value_bool(const char *text, bool *ret);
/* Reads one of `words`, such as "each|group|never", as its index. */
char *value_word(const char *text, const char *words, uint8_t *ret_index);

char *duration_text(int64_t ns);
char *size_text(uint64_t bytes);
char *share_text(uint32_t ppm);
char *word_text(const char *words, uint8_t index);

#endif
