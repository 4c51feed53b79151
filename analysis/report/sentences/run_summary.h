/* Declares the parts of the summary (answer) in the report of `crashq run` or `replay`: a few sentences on the harm and
 * its cause, the table of loss, availability and latency (scorecard), and notes. */
#ifndef CRASHQ_REPORT_RUN_SUMMARY_H
#define CRASHQ_REPORT_RUN_SUMMARY_H

#include "analysis/report/result_report.h"

enum { RUN_SENTENCES_MAX = 3 };

/* ---- run_summary.c ---- */

/* At most `room` sentences on what happened, why, and what to change, and then the scorecard. */
void run_answers_add(const struct subject *subject, guint room);
/* Where the time of typical and of the slowest jobs went. The caller frees it. NULL: it was not measured. */
char *time_spent_sentence(struct json_object *result);

/* ---- run_notes.c ---- */

/* What limits the answer. All notes but the first are details. */
void run_notes_add(const struct subject *subject);

/* ---- causes.c. `kinds` are values of `of` in the proof, and end with NULL. The caller frees each text. ---- */

/* "n1 lost power at 10 s", for an object with the members of fault_members_json() and `start`. */
char *injected_fault_words(struct json_object *fault);
/* Continues a sentence about a harm: " because n1 lost power at 10 s", or "". `whole` is its amount in the stored run:
 * all such messages, or the longest outage. */
char *cause_clause(struct json_object *result, const char *const *kinds, double whole);
/* The faults that were proved to cause the first such harm: "n1 lost power at 10 s". If the proof was cut short, the
 * only fault of the run. NULL: there are none. */
char *trigger_words(struct json_object *result, const char *const *kinds);
/* The sentence about the event that lost the first message, without a capital or a full stop. NULL: it is unknown. */
char *loss_event_words(struct json_object *result);
/* Whether part of the largest such harm remained in a rerun without its faults. */
bool harm_remains_in_rerun(struct json_object *result, const char *const *kinds);
/* Whether the scenario stalls a consumer in addition to other faults, and no proof clears the stall of the harm. */
bool harm_was_ordered(struct json_object *result, const char *const *kinds);

#endif
