/* The connections of a link, one at a time. The link tries one node after the other, or always the same replica. After
 * a loss or a refusal, the next attempt waits for a back-off, which doubles until an attempt succeeds.
 *
 * A node that does not lead the queue redirects the client, with a hint if the leader is known. The client follows the
 * hint at once, unless it had already tried both nodes in this round, because nodes that are cut off from the majority
 * may name each other for ever. So it tries the leader after each back-off, and still asks every node. A round ends
 * when all nodes were tried, and the next one begins after a back-off.
 *
 * The two slots of a node are used in turn, because the other end may not have noticed yet that the old connection is
 * gone. */
#include "models/client/client_block.h"

#define REDIRECTS_MAX 8 /* more doublings have no effect */

void connect_start(struct step *step, uint32_t index)
{
    struct client *client = step->client;
    struct link *link = link_at(client, index);
    CHECK(link->state == LINK_DOWN);
    uint16_t bit = (uint16_t)(1u << link->node);
    link->slot = (uint16_t)(link->node * 2 + ((link->turns & bit) != 0));
    link->turns ^= bit;
    link->state = LINK_CONNECTING;
    client_output(step, OUTPUT_OPEN)->connection = link->slot;
    if (client->config.connect_timeout_ns > 0)
        client_arm(step, TIMER_CONNECT + index, OUTPUT_TIMEOUT, client->config.connect_timeout_ns);
}

void connect_opened(struct step *step, uint32_t index)
{
    struct client *client = step->client;
    struct link *link = link_at(client, index);
    CHECK(link->state == LINK_CONNECTING && step->in->connection == link->slot);
    link->state = LINK_OPEN;
    link->backoff = 0;
    if (client->config.connect_timeout_ns > 0)
        client_cancel(step, TIMER_CONNECT + index);
    client_observe(step, link, OBSERVE_OPENED);
    if (client->config.kind == CLIENT_PRODUCER)
        producer_opened(step, index);
    else
        consumer_opened(step, index);
}

/* The back-off after a number of doublings: min, 2 min, 4 min, ... up to max. Returns the number of doublings that had
 * an effect, at most `most`. */
static uint8_t backoff_doublings(const struct client_config *config, uint8_t most, int64_t *ret_ns)
{
    uint8_t doublings = 0;
    *ret_ns = config->backoff_min_ns;
    for (; doublings < most && *ret_ns < config->backoff_max_ns; doublings++)
        *ret_ns = *ret_ns > config->backoff_max_ns / 2 ? config->backoff_max_ns : *ret_ns * 2;
    return doublings;
}

static int64_t connect_backoff(const struct client *client, struct link *link)
{
    int64_t ns;
    link->backoff = backoff_doublings(&client->config, link->backoff, &ns);
    if (ns < client->config.backoff_max_ns && link->backoff < UINT8_MAX)
        link->backoff++;
    return ns;
}

/* Selects the next node to try. Returns whether to try it at once. */
static bool connect_elsewhere(const struct client *client, struct link *link)
{
    uint32_t nodes = client->config.nodes, next = link->node;
    bool was_new = (link->tried >> link->node & 1) == 0;
    link->tried |= (uint16_t)(1u << link->node);
    if (link->hint != 0 && (was_new || (link->tried >> (link->hint - 1) & 1) == 0)) {
        link->node = (uint8_t)(link->hint - 1);
        return true;
    }
    if (link->tried == (1u << nodes) - 1)
        link->tried = 0;
    do
        next = (next + 1) % nodes;
    while ((link->tried >> next & 1) != 0);
    link->node = (uint8_t)next;
    return false;
}

static void connect_next(struct step *step, uint32_t index)
{
    struct client *client = step->client;
    struct link *link = link_at(client, index);
    if ((link->blocked & BLOCKED_BY_CANCEL) != 0)
        client_cancel(step, TIMER_RECONNECT + index);
    if (link->state == LINK_OPEN) {
        client_observe(step, link, OBSERVE_LOST);
        link->state = LINK_DOWN;
        if (client->config.kind == CLIENT_PRODUCER)
            producer_lost(step, index);
        else
            consumer_lost(step, index);
    } else if (client->config.connect_timeout_ns > 0) {
        client_cancel(step, TIMER_CONNECT + index);
    }
    link->state = LINK_DOWN;
    link->blocked = 0;
    link->slot = 0;
    bool at_once = client->config.replicas == 0 && connect_elsewhere(client, link);
    link->hint = 0;
    client_arm(step, TIMER_RECONNECT + index, 0, at_once ? 0 : connect_backoff(client, link));
}

void connect_lost(struct step *step, uint32_t index)
{
    const struct link *link = link_at(step->client, index);
    CHECK(link->state != LINK_DOWN && step->in->connection == link->slot);
    connect_next(step, index);
}

void connect_abandon(struct step *step, uint32_t index)
{
    const struct link *link = link_at(step->client, index);
    CHECK(link->state != LINK_DOWN);
    client_output(step, OUTPUT_CLOSE)->connection = link->slot;
    connect_next(step, index);
}

/* The count of redirects stops where it has no effect any more, so that a client that is always redirected returns to
 * the same state. At least 2, because only the first redirect is followed at once. */
static uint8_t redirects_most(const struct client_config *config)
{
    int64_t ns;
    uint8_t doublings = backoff_doublings(config, REDIRECTS_MAX, &ns);
    return doublings > 2 ? doublings : 2;
}

void connect_redirected(struct step *step, uint32_t index, const struct frame *frame)
{
    struct client *client = step->client;
    struct link *link = link_at(client, index);
    CHECK(frame->hint <= client->config.nodes);
    if (client->config.replicas == 0)
        link->hint = (uint8_t)frame->hint;
    if (frame->tag != 0)
        producer_redirected(step, index, frame->tag);
    uint8_t most = redirects_most(&client->config);
    if (link->redirects < most)
        link->redirects++;
    link->backoff = link->redirects;
    connect_abandon(step, index);
}

void connect_cancelled(struct step *step, uint32_t index)
{
    struct link *link = link_at(step->client, index);
    CHECK(step->client->config.kind == CLIENT_CONSUMER);
    if ((link->blocked & BLOCKED_BY_CANCEL) != 0)
        return;
    link->blocked |= BLOCKED_BY_CANCEL;
    client_observe(step, link, OBSERVE_LOST)->value = CLIENT_SUBSCRIPTION;
    consumer_lost(step, index);
    client_arm(step, TIMER_RECONNECT + index, 0, connect_backoff(step->client, link));
}

void connect_resume(struct step *step, uint32_t index)
{
    struct link *link = link_at(step->client, index);
    if (link->state == LINK_DOWN) {
        connect_start(step, index);
    } else if (link->blocked == BLOCKED_BY_CANCEL) {
        link->blocked = 0;
        client_observe(step, link, OBSERVE_OPENED)->value = CLIENT_SUBSCRIPTION;
        consumer_opened(step, index);
    } else {
        client_arm(step, TIMER_RECONNECT + index, 0, connect_backoff(step->client, link));
    }
}
