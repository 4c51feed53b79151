/* Says why an entry has its verdict, its outage, its losses and its duplicates. An entry is one configuration in
 * result.json: a run, a replay, a variant, a point of a sweep or the winner of a tuning. Each text is a clause without
 * a capital or a full stop, and the caller frees it. NULL: there is nothing that is sure. */
#ifndef CRASHQ_REPORT_REASONS_H
#define CRASHQ_REPORT_REASONS_H

#include "analysis/text/score_rows.h"

struct json_object;
struct report;

/* What follows PASS, FAIL or UNSURE: "lost: 261 messages, expected 0". NULL: it passed, and expects nothing. It reads
 * the members of failures_json(), and `verdict` and `vacuous`. */
char *verdict_reason(struct json_object *entry);
char **verdict_reasons(struct json_object *entry); /* its parts; never NULL */
/* Lists the phases of the longest publishing outage, for example "2.1 s to detect the failure,
 * 1.2 s to get a new leader and 2.3 s for the producers to resume". */
char *failover_parts_words(struct json_object *entry);
/* These can follow "because": "the leader confirmed messages before a follower had them". */
char *loss_reason_words(struct json_object *entry);
char *duplicate_reason_words(struct json_object *entry);
char *publishing_reason_words(struct json_object *entry);
/* Whether the row is the delivery outage, and delivery was running late for most of it. */
bool outage_was_slow(struct json_object *entry, enum score_id row);

/* Adds a note if any entry of the result configures a failure detector that its faults do not exercise. */
void detector_note_add(struct report *report, struct json_object *result);

/* The object that has `harm` and `reasons`: the `summary` of a run, and otherwise the entry. */
struct json_object *entry_summary(struct json_object *entry);

#endif
