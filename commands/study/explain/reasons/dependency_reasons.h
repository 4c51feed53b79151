/* Finds the dependency that limits a queue, and the repeated work that sustains a storm. */
#ifndef CRASHQ_EXPLAIN_DEPENDENCY_REASONS_H
#define CRASHQ_EXPLAIN_DEPENDENCY_REASONS_H

#include "commands/study/explain/reasons/reasons_json.h"
#include "sim/scenario/scenario.h"

/* A dependency of the queue that was saturated for most of the queue's delivery outage. NULL: there is none. */
const struct scenario_dependency *bottleneck_find(const struct experiment *experiment, uint32_t queue);
/* A dependency whose rate limit rejected a tenth of its calls or more, and that share. NULL: there is none. */
const struct scenario_dependency *rate_limit_find(const struct experiment *experiment, double *ret_share);
/* Writes `rate_limit`, `storm`, `repeats` and `bottleneck` into the open object `reasons`, if they apply. */
void dependency_reasons_json(struct json *json, const struct experiment *experiment);

#endif
