/* Declares the generators behind `crashq describe`: a man page, bash completion and a JSON Schema of scenarios. All
 * three come from the tables of commands, options and keys, so a new row appears in them by itself. */
#ifndef CRASHQ_DESCRIBE_H
#define CRASHQ_DESCRIBE_H

#include "commands/cli/cli.h"
#include "sim/scenario/keys.h"

/* Each writes to standard output. */
void describe_man(void);
void describe_completion(void);
void describe_schema(void);

/* The keys of a place as `const struct key *`, with those of all kinds of faults, each name once. The caller frees the
 * array. */
GPtrArray *describe_keys(enum key_place place);

#endif
