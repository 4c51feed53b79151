/* Writes the member `generated` of a result: what --replication and --faults have chosen. */
#ifndef CRASHQ_EXPERIMENT_GENERATED_JSON_H
#define CRASHQ_EXPERIMENT_GENERATED_JSON_H

#include "analysis/result/json.h"
#include "sim/scenario/scenario.h"

void generated_json(struct json *json, const struct scenario *base);

#endif
