/* Contents: the messages of a node, each stored once. Entries of queues, operations of replicated queues and publishes
 * in progress refer to them, and the last reference frees the memory. */
#include "models/broker/broker_core.h"

struct content_ref content_new(struct node *node, const struct message *message)
{
    struct content_ref ref = {node_take(node, UNITS_OF(struct message))};
    *content_at(node, ref) = *message;
    content_at(node, ref)->references = 1;
    node->contents++;
    return ref;
}

struct content_ref content_share(struct node *node, struct content_ref ref)
{
    content_at(node, ref)->references++;
    return ref;
}

void content_release(struct node *node, struct content_ref ref)
{
    struct message *content = content_at(node, ref);
    CHECK(content->references > 0);
    if (--content->references > 0)
        return;
    arena_give(&node->arena, ref.at, UNITS_OF(struct message));
    node->contents--;
}

struct message content_message(const struct node *node, struct content_ref ref)
{
    struct message message = *content_at(node, ref);
    message.references = 0;
    return message;
}

struct message entry_copy(const struct node *node, const struct entry *entry)
{
    struct message message = content_message(node, entry->content);
    message.route = (uint16_t)entry->queue;
    message.failures = entry->failures;
    return message;
}
