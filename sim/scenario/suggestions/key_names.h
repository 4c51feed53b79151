/* Declares what key_names.c offers beyond the lookups of keys.h. */
#ifndef CRASHQ_SCENARIO_KEY_NAMES_H
#define CRASHQ_SCENARIO_KEY_NAMES_H

#include <glib.h>

#include "sim/scenario/keys/keys.h"

/* The keys of a place as `const struct key *`, with those of all kinds of faults, each name once. The caller frees the
 * array. */
GPtrArray *keys_at(enum key_place place);
/* The key that an unknown one is a misspelling or another name of, or NULL. */
const char *key_meant(enum key_place place, const char *name);
/* The same for a measure (measure.c): the text that replaces `*ret_old` in it, or NULL. The caller frees both. */
char *measure_meant(const char *written, char **ret_old);

#endif
