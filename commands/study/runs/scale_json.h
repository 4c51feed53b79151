/* Writes the member `scale` of a scaled result: the factor, the changed keys, and the counts at full size. */
#ifndef CRASHQ_STUDY_SCALE_JSON_H
#define CRASHQ_STUDY_SCALE_JSON_H

#include "analysis/result/scorecard/scorecard.h"
#include "sim/scenario/scenario.h"

/* Nothing without a scale. */
void scale_json(struct json *json, const struct scenario *scenario, const struct scorecard *card);

#endif
