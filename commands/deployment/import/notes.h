/* Groups the warnings (notes) of `crashq import` by their reason, so the same setting in 500 queues gives one note. */
#ifndef CRASHQ_IMPORT_NOTES_H
#define CRASHQ_IMPORT_NOTES_H

#include "sim/scenario/yaml/problem.h"

struct notes *notes_new(void);
/* Adds a name to the group with this reason. `kind` is "queue" or the like, and `value` can be NULL. */
void notes_add(struct notes *notes, struct place at, const char *reason, const char *kind, const char *name,
               const char *value);
/* Makes a note of each group, at the place of its first name, and frees `notes`. */
void notes_finish(struct notes *notes, struct problems *problems);

#endif
