/* Descriptions of crashq for other programs: a man page, bash completion and a JSON Schema of scenarios. All three come
 * from the tables of commands, options and keys, so a new row appears in them by itself. */
#ifndef CRASHQ_DESCRIBE_H
#define CRASHQ_DESCRIBE_H

#include "commands/cli/door.h"
#include "sim/scenario/keys.h"

/* Each writes to standard output. */
void describe_man(void);
void describe_completion(void);
void describe_schema(void);

/* The rows of the tables, counted from 0. NULL or false: there are no more. */
const struct command *command_at(size_t index); /* without hidden commands */
const char *describe_topic_at(size_t index);
struct option_text {
    const char *name;
    const char *value; /* "N"; NULL: it takes none */
    const char *line;
};
bool option_at(const struct command *command, size_t index, struct option_text *ret_option);

/* The keys of a place as `const struct key *`, with those of all kinds of faults, each name once. The caller frees the
 * array. */
GPtrArray *describe_keys(enum key_place place);

#endif
