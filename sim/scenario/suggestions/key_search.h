/* Finds the keys, faults and measures that a user's words describe, for `crashq list WORD` and for the error about an
 * unknown key. It searches their names, values and descriptions, so a description should have the words that users
 * try. */
#ifndef CRASHQ_SCENARIO_KEY_SEARCH_H
#define CRASHQ_SCENARIO_KEY_SEARCH_H

#include <glib.h>

#include "sim/scenario/keys/keys.h"

enum { HITS_IN_ERROR = 3 };

struct key_hit {
    const struct key *key; /* NULL: a measure */
    char *name;            /* such as "retry.attempts" */
    char *heading;         /* its name, default and description */
    char *lines;           /* to paste; see key_examples.h */
    bool has_all_words;
};

/* Up to `most` struct key_hit, the best first, each with other lines. The keys of `place` come sooner, unless it is
 * KEY_PLACES. The caller frees the array with g_ptr_array_unref. */
GPtrArray *key_search(const char *words, enum key_place place, guint most);
/* The heading and the lines of each hit, as one text. The caller frees it. */
char *key_hits_text(const GPtrArray *hits);

#endif
