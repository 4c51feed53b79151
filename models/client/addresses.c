/* Chooses the broker node that a simulated client tries next when it connects or reconnects (client_connect.c).
 *
 * The client tries its addresses in rounds. A node that does not lead the queue redirects the client, with a hint if it
 * knows the leader. The client follows the hint, also to a node that is not among its addresses, unless it had already
 * tried both nodes in this round: nodes that are cut off from the majority may name each other for ever. So the client
 * tries the leader after each back-off, and still asks every node.
 *
 * With two sites, the client uses only the addresses of the one that serves, as if it looked up a name in the DNS
 * before each attempt. */
#include "models/base/bits.h"
#include "models/client/client_block.h"

node_set client_known_nodes(const struct client_config *config)
{
    node_set nodes = 0;
    for (uint32_t i = 0; i < client_address_count(config); i++)
        if ((config->addresses[i] & ADDRESS_OF_OTHER_SITE) == 0)
            nodes |= node_bit(client_address(config, i));
    return nodes;
}

bool address_is_skipped(const struct client_config *config, uint32_t node)
{
    for (uint32_t i = 0; i < config->address_count; i++)
        if (config->addresses[i] == (node | ADDRESS_OF_OTHER_SITE))
            return true;
    return false;
}

void address_resolve(struct step *step, struct link *link)
{
    struct client_config *config = &step->client->config;
    node_set site = step->in->value;
    if (site == 0)
        return;
    bool moves = (site & node_bit(link->node)) == 0;
    for (uint32_t i = config->address_count; i-- > 0;) {
        uint8_t node = client_address(config, i);
        bool serves = (site & node_bit(node)) != 0;
        config->addresses[i] = serves ? node : node | ADDRESS_OF_OTHER_SITE;
        if (moves && serves) {
            link->node = node;
            link->tried = 0;
        }
    }
}

static bool was_tried(const struct link *link, uint32_t node)
{
    return (link->tried >> node & 1) != 0;
}

bool address_follows_hint(struct link *link)
{
    bool was_new = !was_tried(link, link->node);
    link->tried |= node_bit(link->node);
    if (link->hint == 0 || link->hint - 1 == link->node || (!was_new && was_tried(link, link->hint - 1u)))
        return false;
    link->node = (uint8_t)(link->hint - 1);
    return true;
}

static uint8_t address_drawn(struct step *step, const struct link *link)
{
    node_set left = client_known_nodes(&step->client->config) & ~link->tried;
    for (uint32_t skipped = choice_pick(step->in->tape, bits_count(left), CHOICE_CONNECT); skipped > 0; skipped--)
        left &= left - 1;
    return (uint8_t)nodes_first(left);
}

static uint8_t address_after(const struct client_config *config, const struct link *link)
{
    uint32_t count = client_address_count(config), index = 0;
    CHECK(count > 0);
    while (index < count - 1 && client_address(config, index) != link->node)
        index++;
    do
        index++;
    while (was_tried(link, client_address(config, index % count)) ||
           (config->addresses[index % count] & ADDRESS_OF_OTHER_SITE) != 0);
    return client_address(config, index % count);
}

void address_begin_round(struct step *step, struct link *link)
{
    const struct client_config *config = &step->client->config;
    link->tried = 0;
    if (config->order == ORDER_FIRST)
        link->node = (uint8_t)config->first_node;
    else
        link->node = config->order == ORDER_RANDOM ? address_drawn(step, link) : address_after(config, link);
}

bool address_advance(struct step *step, struct link *link)
{
    const struct client_config *config = &step->client->config;
    bool over = (client_known_nodes(config) & ~link->tried) == 0;
    if (over)
        address_begin_round(step, link);
    else
        link->node = config->order == ORDER_RANDOM ? address_drawn(step, link) : address_after(config, link);
    return over;
}
