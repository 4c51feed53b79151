/* The order in which a client tries nodes.
 *
 * It goes through its addresses in rounds. A node that does not lead the queue redirects the client, with a hint if it
 * knows the leader. The client follows the hint, also to a node that is not among its addresses, unless it had already
 * tried both nodes in this round: nodes that are cut off from the majority may name each other for ever. So the client
 * tries the leader after each back-off, and still asks every node. */
#include "models/client/client_block.h"

uint32_t client_known_nodes(const struct client_config *config)
{
    uint32_t nodes = 0;
    for (uint32_t i = 0; i < client_address_count(config); i++)
        nodes |= 1u << client_address(config, i);
    return nodes;
}

static bool was_tried(const struct link *link, uint32_t node)
{
    return (link->tried >> node & 1) != 0;
}

bool address_follows_hint(struct link *link)
{
    bool was_new = !was_tried(link, link->node);
    link->tried |= (uint16_t)(1u << link->node);
    if (link->hint == 0 || link->hint - 1 == link->node || (!was_new && was_tried(link, link->hint - 1u)))
        return false;
    link->node = (uint8_t)(link->hint - 1);
    return true;
}

bool address_advance(const struct client_config *config, struct link *link)
{
    uint32_t count = client_address_count(config), index = 0;
    bool over = (client_known_nodes(config) & ~(uint32_t)link->tried) == 0;
    if (over)
        link->tried = 0;
    while (index < count - 1 && client_address(config, index) != link->node)
        index++;
    do
        link->node = client_address(config, ++index % count);
    while (was_tried(link, link->node));
    return over;
}
