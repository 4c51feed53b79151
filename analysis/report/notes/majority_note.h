/* The note that a queue had too few nodes left for a majority, and what would keep it serving. */
#ifndef CRASHQ_REPORT_MAJORITY_NOTE_H
#define CRASHQ_REPORT_MAJORITY_NOTE_H

#include <stdbool.h>

struct json_object;
struct report;

/* `entry` is one configuration in result.json, and `name` is NULL for a single run. Returns whether it got the note. */
bool majority_note_add(struct report *report, struct json_object *entry, const char *name);

#endif
