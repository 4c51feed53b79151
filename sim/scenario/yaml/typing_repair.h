/* Reads the YAML of a scenario as people type it: with comments in the encoding of their editor, with the punctuation
 * of an East Asian keyboard, or below a title. Every line keeps its number. */
#ifndef CRASHQ_SCENARIO_TYPING_REPAIR_H
#define CRASHQ_SCENARIO_TYPING_REPAIR_H

#include "sim/scenario/yaml/tree.h"

#define TYPED_NOTE "the file has %s: they are read as plain ones"

/* As tree_read() for a whole file, whose text ends with a zero. Comments can have any encoding that extends ASCII. */
struct tree_node *typed_read(const char *text, gsize length, struct problems *problems);

/* As pasted_repaired(), but it also replaces full-width signs with those of ASCII. `ret_what` names the replaced
 * characters for a message. */
char *typed_repaired(const char *text, gsize length, struct place *ret_first, const char **ret_what);

#endif
