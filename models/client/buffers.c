/* Simulates the send buffers of a producer, its batch and its socket, to decide which unsent messages a broken
 * connection loses.
 *
 * A batch collects messages until it is full or has lingered long enough. A socket takes messages while the node reads
 * none, because it is silent or slows the publisher down. The application cannot tell either from a message that has
 * left. So when the connection breaks, each of these messages has used an attempt, and is lost if that was its last.
 *
 * Both kinds stay in the list of outgoing copies as unsent. The content of the socket is computed only when the
 * connection breaks, so it costs nothing before. */
#include "models/client/client_block.h"

void batch_close(struct client *client)
{
    client->batch_first = 0;
    client->batch_filled = 0;
}

void batch_add(struct step *step, const struct outgoing_copy *copy)
{
    struct client *client = step->client;
    if ((uint64_t)client->batch_filled + copy->size_bytes >= client->config.batch_bytes) {
        client_cancel(step, TIMER_BATCH);
        batch_close(client);
        return;
    }
    client->batch_filled += copy->size_bytes;
    if (client->batch_first != 0)
        return;
    client->batch_first = copy->sequence;
    client_arm(step, TIMER_BATCH, 0, client->config.linger_ns);
}

void buffers_lose(struct client *client)
{
    const struct client_config *config = &client->config;
    const struct link *link = link_at(client, 0);
    if (config->attempts_max == 0 || client->links > 1)
        return;
    bool unread = (link->blocked & (BLOCKED_BY_WINDOW | BLOCKED_BY_NODE)) != 0;
    uint64_t room_bytes = (uint64_t)client->batch_filled + (unread ? config->socket_bytes : 0);
    uint32_t messages =
        config->confirms && config->in_flight_max != 0 ? config->in_flight_max - link->sent : UINT32_MAX;
    for (struct outgoing_ref ref = link->unsent; ref.at != 0 && messages > 0; messages--) {
        struct outgoing_copy *copy = outgoing_at(client, ref);
        if (copy->size_bytes > room_bytes)
            return;
        room_bytes -= copy->size_bytes;
        copy->attempts++;
        ref = copy->after;
    }
}
