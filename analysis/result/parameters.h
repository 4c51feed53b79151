/* The parameters of a stored sweep. A parameter is an index of results->varied, and 0 is the variant. */
#ifndef CRASHQ_PARAMETERS_H
#define CRASHQ_PARAMETERS_H

#include "analysis/result/results.h"

/* Finds a path, or an end that only one path has. -1: an error was printed, which names the option. */
int parameter_find(const struct results *results, const char *option, const char *written);
/* The shortest end of its path that tells it from the others, such as "nodes". */
const char *parameter_short(const struct results *results, guint parameter);
/* Its different values (const char*), as written and in the order of the sweep. The caller frees the array. */
GPtrArray *parameter_values(const struct results *results, guint parameter);
/* The value as the sweep spells it: "1s" for 1000ms. NULL: an error was printed, unless `option` is NULL. */
const char *parameter_value(const struct results *results, const char *option, guint parameter, const char *written);

/* Removes the combinations that lack PATH=VALUE,VALUE... False: an error was printed. */
bool results_keep_where(struct results *results, const char *condition);
/* Sets the label of each combination from the parameters that differ, such as "sync, nodes = 3". */
void results_label(struct results *results);

#endif
