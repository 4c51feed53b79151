/* Explains the outages of an experiment. Both functions write into the open object `reasons`. */
#ifndef CRASHQ_EXPLAIN_OUTAGE_REASONS_H
#define CRASHQ_EXPLAIN_OUTAGE_REASONS_H

#include "commands/study/explain/reasons/reasons_json.h"

/* The phases of a failover, and the causes of publishing and delivery outages. */
void outage_reasons_json(struct json *json, const struct experiment *experiment);
void overload_reason_json(struct json *json, const struct experiment *experiment);

#endif
