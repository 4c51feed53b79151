/* Declares the generators behind `crashq describe`: a man page, bash completion and a JSON Schema of scenarios. All
 * three come from the tables of commands, options and keys, so a new row appears in them by itself. */
#ifndef CRASHQ_DESCRIBE_H
#define CRASHQ_DESCRIBE_H

#include "commands/cli/cli.h"
#include "sim/scenario/suggestions/key_names.h"

/* Each writes to standard output. */
void describe_man(void);
void describe_completion(void);

/* The JSON Schema of scenario files. The caller frees it. */
char *scenario_schema(void);

#endif
