/* Distributions of durations as text, such as `uniform(1ms..3ms)` or `lognormal(median 1ms p99 8ms)`. */
#ifndef CRASHQ_SCENARIO_DISTRIBUTION_H
#define CRASHQ_SCENARIO_DISTRIBUTION_H

#include <stdbool.h>
#include <stdint.h>

#include "models/base/variate.h"

struct distribution_form {
    const char *name;
    const char *first, *second; /* keyword before each argument; "": none; NULL: no such argument */
    uint32_t kind;              /* enum variate_kind */
    bool shape;                 /* the second argument is a number, not a duration */
    const char *example, *line; /* for `crashq list distributions` */
};

/* Ends with a NULL name. */
extern const struct distribution_form distribution_forms[];

/* Reads a duration or a distribution. Returns NULL, or the problem (the caller frees it). For an empirical
 * distribution, *ret_file is the name of its file (the caller frees it); the caller then loads the values into the
 * table of the variate. Otherwise *ret_file is NULL. */
char *distribution_read(const char *text, struct variate *ret, char **ret_file);

#endif
