/* Finds the pipeline stage that a summary should name. */
#ifndef CRASHQ_EXPLAIN_STAGES_JSON_H
#define CRASHQ_EXPLAIN_STAGES_JSON_H

#include "commands/study/explain/reasons/reasons_json.h"

/* Writes `repeating_stage` and `waiting_stage` into the open object `reasons`, if they apply. */
void stage_reasons_json(struct json *json, const struct experiment *experiment);

#endif
