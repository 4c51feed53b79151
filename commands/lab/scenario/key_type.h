/* Describes the values that a scenario key accepts, for `crashq list keys --all` and the key reference. */
#ifndef CRASHQ_KEY_TYPE_H
#define CRASHQ_KEY_TYPE_H

#include "sim/scenario/keys/keys.h"

/* Returns the alternatives, with literal words in quotes: "integer from 1 to 255, or 'unlimited'". The caller frees
 * the text. */
char *key_type_text(const struct key *key);

#endif
