/* Results of runs and comparisons, read from their files. */
#ifndef CRASHQ_RESULTS_H
#define CRASHQ_RESULTS_H

#include <stdbool.h>

#include "analysis/result/fields.h"
#include "analysis/statistics/statistics.h"
#include "analysis/text/csv.h"
#include "analysis/text/say.h"

struct run_value {
    guint64 seed;
    double value;
};

struct result_variant {   /* or a combination of values in a sweep */
    char *name;           /* of the variant; for a run without one, of its directory */
    char *label;          /* for legends: the name; in a sweep, with the names of the parameters */
    char *directory;      /* has the result.json of one run; NULL in a sweep */
    GStrv texts, numbers; /* in a sweep: for each of `varied`, the value as written and as a number, if it is one */
    struct json_object *result; /* this result.json, see fields.h */
    GHashTable *measures; /* path -> GArray of struct run_value: one for each seed that measured it */
};

struct results {
    GPtrArray *variants;    /* struct result_variant */
    GPtrArray *comparisons; /* struct json_object: each result.json that compares variants */
    GPtrArray *directories; /* char*, as given */
    GPtrArray *trees;       /* struct json_object: owns each result.json */
    GArray *formats;        /* guint64: of each directory */
    GStrv varied;           /* of a sweep: "variant" and the varied paths; NULL: there is no sweep */
    GStrv only;             /* names of the chosen variants; NULL: all */
};

/* Reads results directories. `only` lists names of variants, separated by commas; NULL: all. Returns NULL if an error
 * was printed; *ret_status is the exit status. */
struct results *results_read(const GPtrArray *directories, const char *only, int *ret_status);
void results_free(struct results *results);

/* The values of a measure, one for each seed. Free them with g_free(). */
double *result_values(const struct result_variant *variant, const char *path, size_t *ret_count);
/* The mean over the seeds, or the median for percentiles, with its 95 % interval of possible values. */
struct interval result_interval(const struct result_variant *variant, const char *path);
/* Whether the mean or median of a measure differs between the variants. */
bool results_differ(const struct results *results, const char *path);
/* The largest number of seeds of a variant. */
size_t results_seeds(const struct results *results);

#endif
