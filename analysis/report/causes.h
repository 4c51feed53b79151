/* The causes of losses and outages in words. Only `summary.proof` names a fault as a cause. Without it, the words say
 * which fault was active, and that the cause was not proved. */
#ifndef CRASHQ_CAUSES_H
#define CRASHQ_CAUSES_H

#include "analysis/report/chapters.h"

/* For a table: the cause of an entry of `summary.outages`. The caller frees it. */
char *outage_cause_words(struct json_object *result, struct json_object *outage);
/* The same as sentences, each after a space. */
void outage_cause_append(GString *text, struct json_object *result, struct json_object *outage);
/* The cause of the largest "loss", or the longest outage of "publish" or "delivery", or the harm with another key of
 * harm_kinds, in the run that the proof is about, as sentences after a space. Nothing if this run has no such harm. */
void largest_cause_append(GString *text, struct json_object *result, const char *of);

/* A table of the losses and their causes, if there are several, and a note on the proof. */
void causes_add(const struct subject *subject);

#endif
