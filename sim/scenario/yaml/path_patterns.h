/* Compares the path of a key or a measure with patterns. A path such as queues.low-latency.messages.lost contains a
 * name that the user chose, so code must not search it for words. These functions compare whole parts, and never read
 * meaning into a name. */
#ifndef CRASHQ_SCENARIO_PATH_PATTERNS_H
#define CRASHQ_SCENARIO_PATH_PATTERNS_H

#include <stdbool.h>
#include <stddef.h>

/* The length of the owner at the start of a path, such as "queues.orders." or "faults.\"kill n1\".". 0: it has none. */
size_t path_owner_length(const char *path);

/* The path with NAME in place of its owner's name, for tables with wildcards inside words. The caller frees it. */
char *path_without_name(const char *path);

/* Spaces separate the patterns, and dots their parts. A part is a word, alternatives such as a|b, or * for any one
 * part. A last part ** stands for any further parts, or none. Only * and ** match an owner's name. As in all paths,
 * `-` equals `_`. */
bool path_matches(const char *path, const char *patterns);
/* Whether the text joins several paths, as "a.b+c.d" does. */
bool path_is_list(const char *text);
/* Whether any path of such a list matches. */
bool path_list_matches(const char *list, const char *patterns);

#define DETECTOR_KEYS "cluster.detector|client-detector.**"

#endif
