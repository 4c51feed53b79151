/* Carries frames through TCP on the connections that lose packets (lossy_links.h). */
#include "sim/run/network/lossy_links.h"

#include "models/base/check.h"
#include "models/base/digest.h"
#include "sim/run/simulator_state.h"

struct waiting_frame {
    struct due token;
    uint64_t ends_at; /* in the stream of its sender */
    int64_t due_ns;   /* without loss */
};

static const struct waiting_frame *frame_oldest(const struct lossy_link *link, unsigned end)
{
    return fifo_count(&link->frames[end]) == 0 ? NULL : fifo_at(&link->frames[end], 0);
}

bool lossy_link_is_needed(const struct simulator *sim, uint32_t connection, unsigned end)
{
    return frame_oldest(&sim->lossy_links[connection], end) != NULL || network_loss_ppm(sim, connection, 0) > 0 ||
           network_loss_ppm(sim, connection, 1) > 0;
}

int64_t lossy_link_overdue_ns(const struct simulator *sim, uint32_t connection, unsigned end)
{
    const struct waiting_frame *frame =
        sim->lossy_links == NULL ? NULL : frame_oldest(&sim->lossy_links[connection], end);
    return frame == NULL ? NS_NEVER : frame->due_ns;
}

static void link_open(struct simulator *sim, uint32_t connection, uint64_t key)
{
    struct lossy_link *link = &sim->lossy_links[connection];
    int64_t round_trip_ns = ns_later(network_median_ns(sim, connection, 0), network_median_ns(sim, connection, 1));
    for (unsigned end = 0; end < 2; end++) {
        tcp_init(&link->senders[end], round_trip_ns);
        stream_seed(&link->senders[end].path.losses, sim->options.seed, DRAW_LOSS, digest_u64(key, end));
        vector_init(&link->frames[end].items, sizeof(struct waiting_frame));
    }
    link->event_ns = NS_NEVER;
    link->is_used = true;
}

/* Faults change the paths at any time. Where Linux would give up, the packets pass instead, so that loss alone never
 * breaks a connection. */
static void paths_update(struct simulator *sim, uint32_t connection)
{
    struct tcp_end *senders = sim->lossy_links[connection].senders;
    bool is_last_try = senders[0].timeouts >= TCP_RETRIES_MAX || senders[1].timeouts >= TCP_RETRIES_MAX;
    for (unsigned end = 0; end < 2; end++) {
        senders[end].path.loss_ppm = is_last_try ? 0 : network_loss_ppm(sim, connection, end);
        senders[end].path.delay_ns = network_median_ns(sim, connection, end);
    }
}

static void event_schedule(struct simulator *sim, uint32_t connection)
{
    struct lossy_link *link = &sim->lossy_links[connection];
    int64_t next_ns = NS_NEVER;
    for (unsigned end = 0; end < 2; end++) {
        int64_t arrival_ns = tcp_arrival_ns(&link->senders[end]), timer_ns = tcp_timers_due_ns(&link->senders[end]);
        next_ns = arrival_ns < next_ns ? arrival_ns : next_ns;
        next_ns = timer_ns < next_ns ? timer_ns : next_ns;
    }
    if (next_ns == link->event_ns)
        return;
    event_queue_cancel(&sim->queue, link->event);
    link->event_ns = next_ns;
    struct due due = {.kind = DUE_PACKETS, .connection = connection};
    link->event = next_ns == NS_NEVER ? 0 : event_queue_push(&sim->queue, next_ns, &due);
}

void lossy_link_send(struct simulator *sim, const struct due *token, uint64_t bytes, int64_t latency_ns, int64_t due_ns,
                     uint64_t key)
{
    struct lossy_link *link = &sim->lossy_links[token->connection];
    struct tcp_end *sender = &link->senders[token->end];
    CHECK(bytes > 0);
    if (!link->is_used)
        link_open(sim, token->connection, key);
    paths_update(sim, token->connection);
    sender->path.delay_ns = latency_ns;
    tcp_write(sender, bytes, sim->now_ns);
    *(struct waiting_frame *)vector_push(&link->frames[token->end].items) =
        (struct waiting_frame){.token = *token, .ends_at = sender->written, .due_ns = due_ns};
    event_schedule(sim, token->connection);
}

/* Whether the frame needed a packet that its sender could no longer send. */
static bool frame_is_abandoned(const struct simulator *sim, const struct waiting_frame *frame)
{
    const struct due *token = &frame->token;
    bool is_data = token->kind == DUE_HEARTBEAT_ARRIVES || token->argument == ACTION_DELIVER;
    return is_data && frame->due_ns < sim->now_ns && lane_of(sim, token->connection, token->end)->sender_lost_power;
}

static void frames_deliver(struct simulator *sim, struct lossy_link *link, unsigned end, uint64_t received)
{
    for (const struct waiting_frame *frame; (frame = frame_oldest(link, end)) != NULL && frame->ends_at <= received;) {
        if (!frame_is_abandoned(sim, frame))
            network_schedule_arrival(sim, &frame->token, frame->due_ns > sim->now_ns ? frame->due_ns : sim->now_ns);
        else if (frame->token.kind == DUE_ARRIVE)
            network_drop_frames(sim, frame->token.connection, end, 1);
        fifo_drop_oldest(&link->frames[end]);
    }
}

void lossy_link_advance(struct simulator *sim, uint32_t connection)
{
    struct lossy_link *link = &sim->lossy_links[connection];
    link->event_ns = NS_NEVER;
    paths_update(sim, connection);
    for (unsigned end = 0; end < 2; end++) {
        struct tcp_end *sender = &link->senders[end], *peer = &link->senders[1 - end];
        while (tcp_arrival_ns(sender) <= sim->now_ns) {
            struct tcp_packet packet = tcp_take_packet(sender);
            tcp_receive(peer, sender, &packet, sim->now_ns);
        }
        frames_deliver(sim, link, end, peer->receiver.received);
    }
    for (unsigned end = 0; end < 2; end++)
        tcp_fire_timers(&link->senders[end], sim->now_ns);
    event_schedule(sim, connection);
}

static void link_free(struct lossy_link *link)
{
    for (unsigned end = 0; link->is_used && end < 2; end++) {
        tcp_free(&link->senders[end]);
        vector_free(&link->frames[end].items);
    }
}

/* The waiting frames still arrive, because the wires of a guest outlive the connection. All others are void by now. */
void lossy_link_close(struct simulator *sim, uint32_t connection)
{
    struct lossy_link *link = &sim->lossy_links[connection];
    for (unsigned end = 0; end < 2; end++)
        frames_deliver(sim, link, end, UINT64_MAX);
    event_queue_cancel(&sim->queue, link->event);
    link_free(link);
    *link = (struct lossy_link){0};
}

void lossy_links_free(struct simulator *sim)
{
    for (uint32_t connection = 0; sim->lossy_links != NULL && connection < sim->shape->connection_count; connection++)
        link_free(&sim->lossy_links[connection]);
}

void lossy_links_foreach(const struct simulator *sim, void (*visit)(void *, const struct due *), void *context)
{
    for (uint32_t lane = 0; sim->lossy_links != NULL && lane < 2 * sim->shape->connection_count; lane++) {
        const struct fifo *frames = &sim->lossy_links[lane / 2].frames[lane % 2];
        for (uint64_t i = 0; i < fifo_count(frames); i++)
            visit(context, &((const struct waiting_frame *)fifo_at(frames, i))->token);
    }
}
