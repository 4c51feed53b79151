/* Loads dependencies, and the keys of attempts and retries (job_settings.h). Private to this folder. */
#ifndef CRASHQ_SCENARIO_LOAD_JOBS_H
#define CRASHQ_SCENARIO_LOAD_JOBS_H

#include "sim/scenario/loading.h"

void load_dependencies(struct loading *loading, const struct tree_node *root);
uint32_t dependency_find(const struct scenario *scenario, const char *name); /* UINT32_MAX: there is none */
/* Returns its index. UINT32_MAX: there is none, and the problem is reported. */
uint32_t dependency_named(struct loading *loading, const char *name, struct place at);
/* These follow bind_fields(). The consumer's queue and its way to acknowledge must be known. */
void producer_job_read(struct loading *loading, const struct tree_node *map, struct scenario_producer *producer);
void consumer_job_read(struct loading *loading, const struct tree_node *map, struct scenario_consumer *consumer);
/* Finds the groups whose attempts can fail. It needs the faults and the routes of dead letters. */
void load_job_failures(struct loading *loading, const struct tree_node *root);

#endif
