/* Simulates how a Kafka consumer with librdkafka reconnects to brokers, and which broker it asks for metadata
 * (rdkafka_broker.c, in 2.0.2). A handle is its connection to one broker. The discovery is the state of its search for
 * leaders (member_discovery.h). */
#include "models/base/bits.h"
#include "models/base/digest.h"
#include "models/base/units.h"
#include "models/client/member_discovery.h"

#define DELAYED_ACK_NS (40 * NS_PER_MS) /* TCP_DELACK_MIN of Linux */
#define IDLE_NS (250 * NS_PER_MS)       /* so that a tick finds each fetch that has waited for fetch.wait.max.ms */

/* A step can need more draws than its tape has. The times of the ticks differ from seed to seed. */
uint64_t discovery_random(struct step *step, uint64_t count)
{
    struct discovery *discovery = discovery_of(step->client);
    discovery->rng_state = digest_u64(discovery->rng_state, (uint64_t)discovery->tick_ns);
    return discovery->rng_state % count;
}

static struct handle *handle_choose_random(struct step *step, node_set nodes)
{
    for (uint64_t skipped = discovery_random(step, bits_count(nodes)); skipped > 0; skipped--)
        nodes &= nodes - 1;
    return handle_at(step->client, nodes_first(nodes));
}

/* ---- attempts ---- */

/* Both an attempt and its failure call this, so the wait grows four times with each refusal
 * (rd_kafka_broker_update_reconnect_backoff). */
static void backoff_advance(struct step *step, struct handle *handle)
{
    int64_t now_ns = step->in->now_ns, most_ns = step->client->config.backoff_max_ns;
    if (handle->retry_ns == 0 || now_ns - handle->retry_ns > most_ns)
        handle->backoff_ns = step->client->config.backoff_min_ns;
    int64_t least_ns = handle->backoff_ns / 4 * 3;
    int64_t wait_ns = ns_later(least_ns, (int64_t)discovery_random(step, (uint64_t)least_ns + 1));
    handle->retry_ns = ns_later(now_ns, wait_ns < most_ns ? wait_ns : most_ns);
    handle->backoff_ns = handle->backoff_ns > most_ns / 2 ? most_ns : 2 * handle->backoff_ns;
}

/* Only a question for metadata is repeated, and always to the same broker (rd_kafka_handle_Metadata). */
bool handle_close(struct step *step, struct handle *handle)
{
    bool was_up = handle->state == HANDLE_UP;
    if (handle->state == HANDLE_CONNECTS || handle->state == HANDLE_GREETS)
        backoff_advance(step, handle);
    handle->owes = (handle->owes | handle->awaits) & 1U << FIND_LEADERS;
    handle->awaits = handle->brisk = 0;
    handle->state = HANDLE_IDLE;
    handle->serial++;
    discovery_of(step->client)->changed = 1;
    return was_up;
}

/* Of the brokers that it does not need, those that it has never tried come first (rd_kafka_connect_any). */
static void handles_try_any(struct step *step)
{
    struct discovery *discovery = discovery_of(step->client);
    node_set idle = 0, untried = 0;
    for (uint32_t node = 0; node < member_config(step->client)->brokers; node++) {
        const struct handle *handle = handle_at(step->client, node);
        idle |= (node_set)(handle->state == HANDLE_IDLE && handle->owes == 0) << node;
        untried |= (node_set)(handle->serial == 0) << node;
    }
    idle &= ~discovery->needed;
    untried &= idle;
    if (idle == 0 || step->in->now_ns - discovery->tried_ns < NS_PER_S)
        return;
    struct handle *handle = handle_choose_random(step, untried != 0 ? untried : idle);
    discovery->tried_ns = step->in->now_ns;
    handle->state = HANDLE_WAITS;
    handle->retry_ns = 0;
}

/* ---- questions ---- */

/* The best broker has been idle for the fewest whole seconds (rd_kafka_broker_weight_usable). A question renews that
 * time, so a silent broker that has got one gets the next ones, too. */
bool handles_send_request(struct step *step, enum find_kind kind)
{
    node_set best = 0;
    int64_t least_s = INT64_MAX;
    for (uint32_t node = 0; node < member_config(step->client)->brokers; node++) {
        const struct handle *handle = handle_at(step->client, node);
        int64_t idle_s = (step->in->now_ns - handle->sent_ns) / NS_PER_S;
        if (handle->state != HANDLE_UP || idle_s > least_s)
            continue;
        best = (idle_s == least_s ? best : 0) | node_bit(node);
        least_s = idle_s;
    }
    discovery_of(step->client)->changed = 1;
    if (best != 0)
        handle_choose_random(step, best)->owes |= (uint8_t)(1U << kind);
    else
        handles_try_any(step);
    return best != 0;
}

/* The library sends its next fetch at once. */
void handle_fetched(struct step *step, struct handle *handle)
{
    handle->brisk = step->in->now_ns - handle->heard_ns < DELAYED_ACK_NS;
    handle->sent_ns = handle->heard_ns = step->in->now_ns;
}

/* A leader answers a fetch after 500 ms at the latest. Here it sends only records, so an empty question stands for such
 * a fetch. */
void handles_poll(struct step *step)
{
    for (node_set left = discovery_of(step->client)->needed; left != 0; left &= left - 1) {
        struct handle *handle = handle_at(step->client, nodes_first(left));
        if (handle->state == HANDLE_UP && step->in->now_ns - handle->heard_ns >= IDLE_NS)
            handle->owes |= ~(unsigned)handle->awaits & 1U << FIND_NOTHING;
    }
}

void handle_answered(struct step *step, struct handle *handle, enum find_kind kind)
{
    handle->awaits &= (uint8_t)~(1U << kind);
    if (kind == FIND_NOTHING)
        handle_fetched(step, handle);
    if (handle->state != HANDLE_GREETS)
        return;
    handle->state = HANDLE_UP;
    discovery_of(step->client)->changed = 1;
    link_resume(step->client, handle->node);
    if (!discovery_of(step->client)->informed)
        handle->owes |= 1U << FIND_LEADERS;
}

void request_observe(struct step *step, uint32_t node)
{
    client_observe(step, NULL, (enum observation_kind)OBSERVE_REQUESTED)->connection =
        member_slot(member_of(step->client), node);
}

/* TCP repeats a fetch only if its ACK is missing. A broker that answers briskly sends that ACK with its answer. */
static void sync_request_send(struct step *step, uint32_t index)
{
    const struct client *client = step->client;
    struct handle *handle = handle_at(client, index);
    enum find_kind kind = handle->state == HANDLE_UP ? (enum find_kind)__builtin_ctz(handle->owes) : FIND_NOTHING;
    bool polls = kind == FIND_NOTHING && handle->state == HANDLE_UP;
    struct broker_output *output = client_output(step, OUTPUT_SEND);
    output->connection = member_slot(member_of(client), handle->node);
    struct leader_lookup lookup = {.wanted = kind,
                                   .queue = share_queue(client, coordinator_index(client)),
                                   .handle = (uint16_t)index,
                                   .serial = handle->serial};
    output->u.frame = leader_lookup_encode(FRAME_FIND, lookup);
    if (!polls || handle->brisk)
        request_observe(step, handle->node);
    handle->owes &= (uint8_t)~(1U << kind);
    handle->awaits |= (uint8_t)(1U << kind);
    handle->sent_ns = polls ? handle->sent_ns : step->in->now_ns;
    handle->state = handle->state == HANDLE_UP ? HANDLE_UP : HANDLE_GREETS;
}

int64_t handles_reconnect(struct step *step)
{
    const struct client *client = step->client;
    const struct discovery *discovery = discovery_of(client);
    uint32_t brokers = member_config(client)->brokers;
    node_set needed = discovery->needed | (node_set)(discovery->coordinator != 0) << brokers;
    int64_t next_ns = NS_NEVER;
    for (uint32_t index = 0; index <= brokers; index++) {
        struct handle *handle = handle_at(client, index);
        if (handle->state == HANDLE_IDLE && ((needed >> index & 1) != 0 || handle->owes != 0))
            handle->state = HANDLE_WAITS;
        if (handle->state == HANDLE_WAITS && handle->retry_ns <= step->in->now_ns) {
            backoff_advance(step, handle);
            handle->state = HANDLE_CONNECTS;
            member_of(client)->wanted |= node_bit(handle->node);
        }
        if (handle->state == HANDLE_WAITS && handle->retry_ns < next_ns)
            next_ns = handle->retry_ns;
        while ((handle->state == HANDLE_CONNECTS || (handle->state == HANDLE_UP && handle->owes != 0)) &&
               member_can_send(member_of(client), handle->node) && member_afford(step))
            sync_request_send(step, index);
    }
    return next_ns;
}
