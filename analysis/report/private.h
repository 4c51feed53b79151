/* The functions that the files of this folder share. Other folders do not include this header. */
#ifndef CRASHQ_REPORT_PRIVATE_H
#define CRASHQ_REPORT_PRIVATE_H

#include "analysis/report/chapters.h"
#include "analysis/result/door.h"
#include "analysis/text/severity.h"

/* ---- entries.c ---- */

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

/* ---- run_answers.c ---- */

#define TOGETHER "In all runs together, "

void loss_answer_add(const struct subject *subject);
/* Whether any run has a harm of the rank of lost messages. */
bool loss_is_counted(struct json_object *result);
void outage_answers_add(const struct subject *subject);
void effect_answers_add(const struct subject *subject);

/* Appends the values of the runs above 0: "140 ms on average and 200 ms at most (seed 3)", "200 ms (seed 3)" for one
 * such run, or "200 ms each". */
void over_runs_append(GString *text, const struct over_runs *over, enum measure_unit unit);
bool has_several_queues(struct json_object *result);
/* Appends the queues in which a count is above 0, the highest first: " (in orders, mails)". Appends nothing if the
 * scenario has only one queue. */
void queues_append(GString *text, struct json_object *result, const char *measure);

#endif
