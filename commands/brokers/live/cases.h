/* Each queue of a measurement as a case: whether the faults had an effect on it, and the facts that were really
 * measured (sim/scenario/facts.h). `make fidelity` turns the cases of all recordings into the table of the evidence. */
#ifndef CRASHQ_LIVE_CASES_H
#define CRASHQ_LIVE_CASES_H

#include "analysis/result/json.h"
#include "commands/brokers/live/prediction.h"

/* Writes the member `cases`. */
void cases_json(struct json *json, const struct prediction *prediction);

#endif
