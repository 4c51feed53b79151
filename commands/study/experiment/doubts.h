/* The figures of an experiment that may be wrong for the real broker of its profile. */
#ifndef CRASHQ_EXPERIMENT_DOUBTS_H
#define CRASHQ_EXPERIMENT_DOUBTS_H

#include "commands/study/experiment/experiment.h"

struct json;

/* Writes the member `doubts`: the sentences of evidence_doubts() for the events of these runs. */
void doubts_json(struct json *json, const struct experiment *experiment);

#endif
