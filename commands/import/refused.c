/* The first row that matches names the file, so the narrow signs come first. No message quotes the file. */
#include "commands/import/refused.h"

#define DEFINITIONS "'rabbitmqctl export_definitions FILE'"

static const struct refusal rows[] = {
    {"a configuration in Erlang terms (advanced.config, rabbitmq.config)", "^\\s*\\[?\\s*[{]\\s*rabbit\\w*\\s*,\\s*\\[",
     .remedy = "write its settings as in rabbitmq.conf, and export the queues with " DEFINITIONS},
};

const struct refusal *refusal_find(const struct document *document, bool only_sources)
{
    for (const struct refusal *row = rows; row < rows + G_N_ELEMENTS(rows); row++)
        if ((row->is_source || !only_sources) && document_matches(document, row->signs))
            return row;
    return NULL;
}
