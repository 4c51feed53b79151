/* The conclusion of a run: its losses, its outages, and other effects on clients. The statements cover all seeds. */
#ifndef CRASHQ_RUN_ANSWERS_H
#define CRASHQ_RUN_ANSWERS_H

#include "analysis/report/chapters.h"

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
