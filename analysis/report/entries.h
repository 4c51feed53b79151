/* An entry is a variant of a comparison, a point of a sweep or the winner of a tuning, in result.json. */
#ifndef CRASHQ_ENTRIES_H
#define CRASHQ_ENTRIES_H

#include "analysis/result/door.h"
#include "analysis/text/severity.h"

char *entry_name(struct json_object *entry);
bool entry_is_decided(struct json_object *entry);
/* Of a measure, or of a harm that has this path. The centre is NAN if the result does not record it. */
struct interval entry_interval(struct json_object *entry, const char *path);
struct interval entry_harm(struct json_object *entry, const struct harm_kind *kind);
/* Whether it has any harm of the rank of lost messages. */
bool entry_has_loss(struct json_object *entry);
/* "in 3 of 10 runs, 2.5 per run". The caller frees it. */
char *entry_harm_words(struct json_object *entry, const struct harm_kind *kind);
/* "Service was slow, but did not stop: no message waited for more than 1.6 s." NULL: the outage was of another kind. */
char *entry_slow_service(struct json_object *entry, const struct harm_kind *kind);
/* The intervals are apart, and the values differ by over 2 %. */
bool is_clearly_above(struct interval upper, struct interval lower);

#endif
