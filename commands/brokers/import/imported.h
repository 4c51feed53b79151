/* The input files of the commands that import. A function that returns NULL has printed the problem, and has set the
 * exit status. */
#ifndef CRASHQ_IMPORT_IMPORTED_H
#define CRASHQ_IMPORT_IMPORTED_H

#include "commands/brokers/import/convert.h"
#include "commands/cli/door.h"

struct import_input {
    struct import_request request; /* owns its files */
};

/* Reads the files of `input`, at least one, and `config`, which can be NULL. Both must outlive the result. */
struct import_input *import_input_open(const struct input_options *input, const char *config, int *ret_status);
void import_input_close(struct import_input *input);
/* Whether it is one file that only the loader of scenarios can judge. */
bool import_input_is_scenario(const struct import_input *input);

/* See import_convert(). The caller frees the result. */
struct imported *imported_scenario(const struct import_input *input, int *ret_status);

#define OPTION_CONFIG(member)                                                                                          \
    {                                                                                                                  \
        "config", "FILE", "also read the settings of this rabbitmq.conf", STRING(member)                               \
    }

#endif
