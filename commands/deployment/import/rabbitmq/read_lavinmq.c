/* Reads the definitions that the broker LavinMQ exports, for `crashq import`. They have the sections of RabbitMQ's, and
 * `lavinmq_version` (LavinMQ 2.9.1, definitions.cr). queues.c knows how its queues differ. */
#include "commands/deployment/import/internal.h"

/* GET /api/overview names the version, too. */
static unsigned lavinmq_recognize(const struct document *document)
{
    const struct tree_node *root = document_root(document);
    return has_any(root, "lavinmq_version") && has_any(root, "queues|exchanges|vhosts|users|policies") ? BROKER_LAVINMQ
                                                                                                       : 0;
}

static void lavinmq_read(struct import *import, const struct document *document)
{
    const struct tree_node *root = document_root(document);
    definitions_join(import, root);
    import_version_put(import, text_at(root, "lavinmq_version", ""), root->at);
}

const struct import_format format_lavinmq = {
    .name = "lavinmq",
    .title = "LavinMQ's definitions",
    .recognize = lavinmq_recognize,
    .read = lavinmq_read,
    .signs = "\"lavinmq_version\"\\s*:",
};
