/* The member `cut` of a summary, a variant, a point or a winner in words. */
#ifndef CRASHQ_CUT_NOTE_H
#define CRASHQ_CUT_NOTE_H

#include "analysis/result/door.h"

/* Whether the amount of a harm is only a bound, and not just a latency. */
bool entry_harm_is_cut(struct json_object *entry);
/* The reason for the bounds, and their remedy; NULL: all values are exact. The caller frees it. */
char *entry_cut_words(struct json_object *entry);

#endif
