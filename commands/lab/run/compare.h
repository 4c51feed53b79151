/* A comparison of variants. */
#ifndef CRASHQ_COMPARE_H
#define CRASHQ_COMPARE_H

#include "analysis/measures/comparison.h"
#include "commands/study/experiment/door.h"

struct comparing {
    const struct scenario *base; /* the scenario without a variant */
    guint64 seed;
    guint64 seeds, asked;          /* fewer seeds than asked for: interrupted */
    GPtrArray *experiments;        /* struct experiment, one for each variant, all with the same number of runs */
    const struct measures ***runs; /* [variant][seed] */
    char **paths; /* compared measures */
    struct comparison *comparison;
};

/* Free it with g_free(). */
char *compare_json(const struct comparing *comparing, const struct request *request, int status);

#endif
