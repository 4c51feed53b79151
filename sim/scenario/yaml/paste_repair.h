/* Repairs a scenario or configuration that was copied from a web page, a chat or a word processor, so that the loader
 * and `crashq import` can parse it. Every line keeps its number. */
#ifndef CRASHQ_SCENARIO_PASTE_REPAIR_H
#define CRASHQ_SCENARIO_PASTE_REPAIR_H

#include "sim/scenario/yaml/problem.h"

/* Overwrites a Markdown fence around the whole text with spaces. If there is text outside the fence, it stays, because
 * that text may belong to the file. */
void pasted_fence_blank(char *text);

/* A copy with ASCII in place of typographic quotes, spaces and dashes, and without invisible characters. Text in
 * straight double quotes stays. Returns NULL if nothing changes, or if the text is not UTF-8; otherwise sets the place
 * of the first change. The caller frees the copy. */
char *pasted_repaired(const char *text, gsize length, struct place *ret_first);

/* Whether pasted_repaired() changes this character. */
bool pasted_is_typographic(gunichar c);

#define PASTED_CHARACTERS "typographic quotes, spaces or dashes, as from a web page"
#define PASTED_NOTE "the file has " PASTED_CHARACTERS ": they are read as plain ones"
#define PASTED_FENCE_PROBLEM "a Markdown fence (```) with text outside it: keep only the lines inside the fence"

#endif
