/* Says which settings fix a failure, if reruns have shown that (`fix` and `fix_search` in result.json). */
#ifndef CRASHQ_REPORT_FIX_SENTENCE_H
#define CRASHQ_REPORT_FIX_SENTENCE_H

#include "analysis/report/result_report.h"

/* These read the member `changes`, or `worse`. The caller frees each text. */
char *changes_arguments(struct json_object *plan);  /* "--set queues.q.ttl=10s" */
char *changes_costs(struct json_object *plan);      /* "": no change has one */
char *side_effects_words(struct json_object *plan); /* "": nothing got worse */

/* Of a run, a variant or a hunt, without a capital and a full stop. NULL: it has no fix. */
char *fix_sentence(struct json_object *entry);
/* Adds a note if the search was off, or ended before it had tested all changes. `command` can raise its budget. */
void untested_fixes_add(struct report *report, struct json_object *entry, const char *command);
/* Adds the fixes of a comparison's variants as lines with a label. */
void variant_fixes_add(struct report *report, const GPtrArray *entries);

#endif
