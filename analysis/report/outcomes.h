/* The outcomes of expectations and properties, as statements, tables and test cases. */
#ifndef CRASHQ_OUTCOMES_H
#define CRASHQ_OUTCOMES_H

#include "analysis/report/chapters.h"

/* The broken promises and failed expectations of a run or a variant in sentences; "" if there are none. The caller
 * frees the text. */
/* "Expected: ... Seen: ..." of a broken property; "" if an earlier release has not stored them. The caller frees it. */
char *mismatch_words(struct json_object *broken);
/* Adds the two sentences as blocks. */
void mismatch_add(struct chapter *chapter, struct json_object *broken);
char *run_failures(struct json_object *run);
/* The same as a table, with the time and the message of each failure. */
void failure_table_add(const struct subject *subject);
/* The message of the stored run that shows a broken promise, a loss or a failed expectation; "" if there is none. */
const char *run_telling_message(struct json_object *run);
/* The entry of `broken` for durability that is not promised; NULL: none. */
struct json_object *durability_finding(struct json_object *run);
/* The properties of a run that broke although the configuration does not promise them. */
void findings_add(const struct subject *subject);
/* The test cases of the expectations, and a table of those that did not fail. */
void expectations_add(const struct subject *subject);
/* The test cases of the properties of a run or a check, and those that held or were not tested. */
void property_results_add(const struct subject *subject);
const char *property_meaning(const char *name);

#endif
