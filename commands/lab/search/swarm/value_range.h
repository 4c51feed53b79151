/* Picks a random value of a setting for `crashq hunt --swarm`; `rng` is a stream of random numbers. The table
 * of scenario keys gives the possible values as a pattern (range), such as "3*-|never|exponential(<1..50>ms)":
 *
 *     a|b       one of these alternatives
 *     3*a       this alternative has the weight 3 instead of 1
 *     -         the key is left out, and has its default
 *     {}        a mapping, whose keys are drawn in turn
 *     {a: b}    this mapping
 *     <1..50>   a whole number; each order of magnitude is equally likely
 *     <node>    a value that depends on the scenario; generate_names.c lists these names */
#ifndef CRASHQ_SEARCH_VALUE_RANGE_H
#define CRASHQ_SEARCH_VALUE_RANGE_H

#include <glib.h>

#include "models/base/draw.h"
#include "sim/scenario/keys/keys.h"

/* Appends the value of <name>. False: the scenario has none, so the key is left out. */
typedef bool (*range_namer)(const void *context, const char *name, struct stream *rng, GString *to);

/* Draws a value, which the caller frees. NULL: the key is left out. */
char *range_generate(const char *range, struct stream *rng, range_namer namer, const void *context);
/* <least..most>, with least >= 1. */
uint64_t range_number(struct stream *rng, uint64_t least, uint64_t most);
/* The range of a key, which the caller frees. If its row has none: all its words, or a quarter to four times its
 * default. NULL: the key is not drawn, or its row does not say enough. */
char *range_of_key(const struct key *key);

static inline uint32_t rng_below(struct stream *rng, uint32_t count)
{
    return (uint32_t)draw_below(stream_next(rng), count);
}

#endif
