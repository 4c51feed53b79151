/* Finds why messages were processed twice, from the settings and the injected faults. It repeats no run. */
#ifndef CRASHQ_EXPERIMENT_DUPLICATE_REASONS_H
#define CRASHQ_EXPERIMENT_DUPLICATE_REASONS_H

struct experiment;
struct json;

/* Writes the member `duplicates` of `reasons`, if it is known. */
void duplicate_reasons_json(struct json *json, const struct experiment *experiment);

#endif
