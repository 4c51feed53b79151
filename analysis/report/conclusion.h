/* The answer of a comparison or a sweep in a few sentences, from its result.json alone.
 *
 * A variant is called the lowest only if its interval lies below those of all others, and their values are over
 * 2 % higher. Variants without a verdict, whose fault may never have struck, are named and not ranked. */
#ifndef CRASHQ_CONCLUSION_H
#define CRASHQ_CONCLUSION_H

#include "analysis/report/page.h"
#include "analysis/result/door.h"

void conclusion_of_comparison(struct chapter *chapter, struct json_object *result);
void conclusion_of_sweep(struct chapter *chapter, struct json_object *result);
/* advice.c: says which of a list of variants to choose for which aim. */
void advice_add(struct chapter *chapter, struct json_object *list);
/* Each different `evidence` of a list of variants or points, after their names unless all have the same. */
GPtrArray *conclusion_evidence(struct json_object *entries);
/* The same for their `doubts`. */
GPtrArray *conclusion_doubts(struct json_object *entries);

/* The names (const char*) of the variants of a sweep. The caller frees the array. */
GPtrArray *sweep_variant_names(struct json_object *result);
/* "cluster.nodes = 3, network.latency = 1ms", without the path `except`, which can be NULL. The caller frees it. */
char *sweep_setting(struct json_object *point, const char *except);

#endif
