/* Words the member `struck` of a result, a variant or a point: in how many runs the faults struck, and the bound that
 * these runs give. The caller frees each text. */
#ifndef CRASHQ_REPORT_BOUNDS_H
#define CRASHQ_REPORT_BOUNDS_H

#include "analysis/report/chapters.h"

/* The bound for an event that occurred in no run, such as "With 95 % confidence, the chance of a loss in a run with a
 * fault is below 6.89 %." If no run counts, the sentence says that there is no bound. */
char *bound_sentence(struct json_object *entry, const char *event);
/* The same for several variants or points (struct json_object): a bound that holds for each of them. */
char *bound_sentence_of_all(const GPtrArray *entries, const char *event);
/* The chance of the harm that `share`, a member of the variant's `runs_with`, counts. */
char *bound_cell(struct json_object *variant, struct json_object *share);

/* States in how many runs a fault struck. If none struck, no case of the chapter stays passed. */
void struck_answer_add(const struct subject *subject);
/* Warns below a figure if its results include runs that do not count. */
void struck_caption_append(GString *caption, const struct results *results);

#endif
