/* Makes a scenario harder than the one that failed, so that a fix can be tested beyond it (fix_stress.h). Each function
 * takes the scenario as it was written, and appends arguments of --set (char*) to `sets`. */
#ifndef CRASHQ_EXPLAIN_STRESS_SETS_H
#define CRASHQ_EXPLAIN_STRESS_SETS_H

#include "sim/scenario/yaml/tree.h"

/* Multiplies the rate of each producer. If one has a file or a closed loop, it also multiplies the work of each job. */
void load_raise(GPtrArray *sets, const struct tree_node *written, double factor);
/* Multiplies the length of each fault. Several faults also move apart, so that they overlap as before. */
void faults_lengthen(GPtrArray *sets, const struct tree_node *written, double factor);
/* Gives each fault that ends by itself at least this length; a recurring one strikes once. False: there is none. */
bool faults_outlast(GPtrArray *sets, const struct tree_node *written, int64_t length_ns);

#endif
