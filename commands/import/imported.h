/* The input files of `import` and `audit`. Both functions print problems, and then return NULL and an exit status. The
 * caller frees the results. */
#ifndef CRASHQ_IMPORT_IMPORTED_H
#define CRASHQ_IMPORT_IMPORTED_H

#include "commands/cli/door.h"
#include "commands/import/definitions.h"

/* Returns the bytes of *ret_file. */
char *imported_read(const char *path, struct import_file *ret_file, int *ret_status);
/* The definitions with --config and --set as a scenario; see definitions_import(). */
char *imported_scenario(const struct import_file *definitions, const struct input_options *input, const char *config,
                        GPtrArray **ret_notes, int *ret_status);

#define OPTION_CONFIG(member)                                                                                          \
    {                                                                                                                  \
        "config", "FILE", "also read the settings of this rabbitmq.conf", STRING(member)                               \
    }

#endif
