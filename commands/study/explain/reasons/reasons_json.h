/* Writes the members of result.json from which a report explains losses, duplicates and outages. An experiment holds
 * all runs of one scenario. */
#ifndef CRASHQ_STUDY_REASONS_JSON_H
#define CRASHQ_STUDY_REASONS_JSON_H

#include <stdbool.h>
#include <stdint.h>

struct experiment;
struct fault_span;
struct json;
struct scenario;

/* The member `reasons`, which covers all runs. */
void reasons_json(struct json *json, const struct experiment *experiment);
/* Whether poison messages are rejected, but no others, and nothing ends their redeliveries. */
bool only_poison_loops(const struct scenario *scenario);
/* outages_json.c: the members `fault`, `action` and, unless the span is NULL, `targets`. */
void fault_members_json(struct json *json, const struct experiment *experiment, uint32_t fault,
                        const struct fault_span *span);

#endif
