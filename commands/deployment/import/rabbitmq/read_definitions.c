/* Reads RabbitMQ's exported definitions (`rabbitmqctl export_definitions`, GET /api/definitions) for `crashq import`.
 * See https://www.rabbitmq.com/docs/definitions for their format. */
#include "commands/deployment/import/internal.h"

/* Many files in YAML have `users` or `policies`, so there only the topology counts. */
static unsigned definitions_recognize(const struct document *document)
{
    static const char *const sections[] = {"queues", "exchanges", "bindings",    "rabbit_version", "policies",
                                           "vhosts", "users",     "permissions", "parameters"};
    enum { OF_TOPOLOGY = 4 };
    const struct tree_node *root = document_root(document);
    if (root == NULL || has_any(root, "apiVersion|producers|asyncapi|openapi|$schema|spring"))
        return 0;
    for (size_t i = 0; i < (document->is_json ? G_N_ELEMENTS(sections) : OF_TOPOLOGY); i++)
        if (tree_get(root, sections[i]) != NULL && (document->is_json || map_at(root, sections[i]) == NULL))
            return BROKERS_OF_AMQP;
    return 0;
}

static void definitions_read(struct import *import, const struct document *document)
{
    definitions_join(import, document_root(document));
    import->lists_operator_policies |= list_at(document_root(document), "parameters") != NULL;
}

const struct import_format format_definitions = {
    .name = "definitions",
    .title = "RabbitMQ's definitions",
    .recognize = definitions_recognize,
    .read = definitions_read,
    .signs = "\"rabbit(mq)?_version\"\\s*:\\s*\"|\"(users|vhosts|permissions|policies)\"\\s*:\\s*\\[|"
             "\"(queues|exchanges)\"\\s*:\\s*\\[\\s*[{]|^queues:\\s*(\\[|- )",
};
