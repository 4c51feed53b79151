/* The files of a RabbitMQ or LavinMQ broker, from which `crashq serve` starts. */
#ifndef CRASHQ_SERVE_DEFINITIONS_H
#define CRASHQ_SERVE_DEFINITIONS_H

#include "commands/brokers/import/door.h"

struct definitions {
    struct import_input *input;
    struct imported *gathered;
    const struct tree_node *root; /* all files as one export */
};

/* Whether an argument of the command is a file of a broker, and not a scenario. Only a regular file can be. */
bool definitions_are_in(const char *path);
/* `paths`: at least one. NULL: an error was printed, and *ret_status is set. */
struct definitions *definitions_open(GPtrArray *paths, int *ret_status);
void definitions_close(struct definitions *definitions);

/* Adds the queues, exchanges and bindings to the tree of a scenario, whose own settings win. `hosts`: see struct
 * import_request. False: an error was printed. */
bool definitions_merge(const struct definitions *definitions, struct tree_node *scenario, const char *const *hosts,
                       bool quiet);

#endif
