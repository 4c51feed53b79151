/* Random valid inputs for a client. Timers fire at random times. Connections open, fill up and break. The node confirms
 * or returns published messages one by one, in groups or not at all, and delivers messages, some of them repeatedly. */
#ifndef CRASHQ_TESTS_CLIENT_TRAFFIC_H
#define CRASHQ_TESTS_CLIENT_TRAFFIC_H

#include "client_host.h"
#include "models/base/draw.h"

struct traffic_link {
    uint64_t published; /* the last publish number */
    uint64_t sequence;  /* sequence number of the last published message */
    uint64_t confirmed; /* the last one confirmed with `multiple` */
    uint64_t delivered; /* the last delivery tag */
};

struct traffic {
    struct stream stream;
    /* Share of inputs that are neither answers nor deliveries, in 1/16 of those on an open connection. */
    unsigned silence;
    struct traffic_link link[CLIENT_LINKS_MAX];
};

static inline uint64_t traffic_below(struct traffic *traffic, uint64_t n)
{
    return draw_below(stream_next(&traffic->stream), n);
}

static inline void traffic_begin(struct traffic *traffic, uint64_t seed)
{
    *traffic = (struct traffic){.silence = 3 + (unsigned)(seed / 2 % 3) * 4};
    stream_seed(&traffic->stream, seed, DRAW_PICK, 0);
}

/* Even seeds give all kinds of producers, odd seeds all kinds of consumers. */
static inline struct client_config traffic_config(uint64_t seed)
{
    struct client_config config = seed % 2 == 0 ? producer_config() : consumer_config(seed / 2 % 3 ? 20 : 0);
    uint64_t kind = seed / 2;
    config.nodes = (uint16_t)(1 + kind % 3);
    config.connect_timeout_ns = kind % 2 ? 500 : 0;
    if (seed % 2 == 0) {
        config.confirms = kind % 7 != 6;
        config.closed_loop = config.confirms && kind % 4 == 3;
        config.in_flight_max = config.closed_loop ? 3 : kind % 5 == 0 ? 30 : 0;
        config.attempts_max = kind % 5 == 1 ? 2 : 0;
        config.retry_timeout_ns = kind % 3 ? 5000 : 0;
        config.deadline_ns = kind % 4 == 2 ? 9000 : 0;
        config.socket_bytes = 500;
        config.batch_bytes = 250;
        config.linger_ns = kind % 4 == 1 ? 50 : 0;
    } else {
        config.auto_ack = kind % 5 == 4;
        config.dedupe_window = kind % 2 ? 8 : 0;
        config.reject_ppm = kind % 3 == 1 ? 200000 : 0;
        config.requeue = kind % 2;
        config.ack_again_ppm = kind % 4 == 2 ? 300000 : 0;
        config.ack_every = kind % 3 ? 1 + kind % 4 : 0;
        config.after_disconnect = (uint8_t)(kind / 2 % 3);
        config.shares_thread = config.after_disconnect != AFTER_DISCONNECT_INTERRUPT && kind % 5 < 2;
    }
    config.wait = (uint8_t)(kind / 3 % 3);
    config.order = (uint8_t)(kind / 5 % 3);
    return config;
}

/* The same, with a link to each of `links` replicas. There may be more nodes than replicas. */
static inline struct client_config traffic_config_linked(uint64_t seed, unsigned links)
{
    struct client_config config = traffic_config(seed);
    uint64_t kind = seed / 2;
    if (links == 1)
        return config;
    bool spare = kind % 3 == 2; /* node 1 has no replica */
    config.nodes = (uint16_t)(links + spare);
    config.replicas = (uint16_t)((1u << config.nodes) - 1 - (spare ? 2 : 0));
    config.first_node = 0;
    config.acks_needed = (uint8_t)(kind % (links + 1));
    config.catch_up = kind / 3 % 2;
    return config;
}

/* Whether the block is at most half full. The behaviour of a full block depends on its layout, which canonical forms do
 * not preserve. */
static inline bool traffic_has_room(const struct host *host)
{
    const struct arena *block = (const struct arena *)host->client;
    return block->top - block->freed_units < block->limit / 2;
}

static inline struct broker_input traffic_confirm(struct traffic *traffic, struct traffic_link *link,
                                                  struct broker_input in)
{
    if (traffic_below(traffic, 4) == 0) {
        in.frame.kind = FRAME_RETURN;
        in.frame.message =
            (struct message){.producer = HOST_ACTOR, .sequence = link->sequence - traffic_below(traffic, 4)};
        return in;
    }
    in.frame.kind = FRAME_CONFIRM;
    in.frame.tag = link->confirmed + 1 + traffic_below(traffic, link->published - link->confirmed);
    uint64_t chance = traffic_below(traffic, 4);
    in.frame.flags = chance == 0 ? FRAME_NEGATIVE : chance == 1 ? FRAME_MULTIPLE : 0;
    if (chance == 1)
        link->confirmed = in.frame.tag;
    return in;
}

static inline struct broker_input traffic_on_open(struct traffic *traffic, const struct host *host, unsigned index)
{
    struct traffic_link *link = &traffic->link[index];
    struct broker_input in = {.connection = host->link[index].slot};
    bool producer = host->config.kind == CLIENT_PRODUCER;
    bool idle = producer ? link->published == link->confirmed : !traffic_has_room(host);
    uint64_t chance = traffic_below(traffic, 16);
    if (chance == 0 && traffic_below(traffic, 8) == 0) {
        in.kind = INPUT_LOST;
    } else if (chance <= traffic->silence || idle) {
        in.kind = host->link[index].blocked ? INPUT_WRITABLE : INPUT_BLOCKED;
    } else {
        in.kind = INPUT_FRAME;
        if (producer)
            return traffic_confirm(traffic, link, in);
        in.frame.kind = FRAME_DELIVER;
        in.frame.tag = ++link->delivered;
        in.frame.message = host_message(traffic_below(traffic, 30) + link->delivered / 2);
    }
    return in;
}

static inline struct broker_input traffic_next(struct traffic *traffic, const struct host *host)
{
    uint16_t timer = (uint16_t)traffic_below(traffic, CLIENT_TIMERS);
    bool rare = timer == TIMER_RETRY || timer == TIMER_DEADLINE;
    if (host->continues && traffic_below(traffic, 4) == 0)
        return (struct broker_input){.kind = INPUT_CONTINUE};
    bool full = timer == TIMER_ARRIVAL && !traffic_has_room(host);
    if (host->timer[timer].armed && !full && (!rare || traffic_below(traffic, 6) == 0))
        return (struct broker_input){
            .kind = INPUT_TIMER, .timer = timer, .value = timer == TIMER_ARRIVAL ? traffic_below(traffic, 3) : 0};
    unsigned index = (unsigned)traffic_below(traffic, host_links(host));
    const struct host_link *link = &host->link[index];
    if (link->state == HOST_OPENING && traffic_below(traffic, 3) == 0)
        return (struct broker_input){.kind = INPUT_LOST, .connection = link->slot};
    if (link->state == HOST_OPENING)
        return (struct broker_input){.kind = INPUT_OPENED, .connection = link->slot};
    if (link->state == HOST_OPEN)
        return traffic_on_open(traffic, host, index);
    return (struct broker_input){.kind = INPUT_NONE};
}

/* Updates the state of the host before the client gets the input. */
static inline void traffic_spend(struct host *host, const struct broker_input *in)
{
    struct host_link *link = &host->link[host_link_of(host, in->connection)];
    if (in->kind == INPUT_CONTINUE)
        host->continues = false;
    else if (in->kind == INPUT_TIMER)
        host->timer[in->timer].armed = false;
    else if (in->kind == INPUT_BLOCKED || in->kind == INPUT_WRITABLE)
        link->blocked = in->kind == INPUT_BLOCKED;
    else if (in->kind == INPUT_OPENED)
        link->state = HOST_OPEN;
    else if (in->kind == INPUT_LOST)
        link->state = HOST_DOWN;
    if (in->kind == INPUT_LOST)
        link->blocked = false;
}

static inline void traffic_hear(struct traffic *traffic, struct host *host)
{
    for (unsigned i = 0; i < host->seen_count; i++) {
        const struct observation *seen = &host->seen[i];
        struct traffic_link *link = &traffic->link[host_link_of(host, seen->connection)];
        if (seen->kind == OBSERVE_OPENED || seen->kind == OBSERVE_LOST)
            *link = (struct traffic_link){0};
        if (seen->kind == OBSERVE_SENT && seen->tag != 0)
            link->published = seen->tag;
        if (seen->kind == OBSERVE_SENT)
            link->sequence = seen->message.sequence;
    }
    host->seen_count = host->frame_count = 0;
}

/* Passes a random valid input to the client. */
static inline struct broker_input traffic_step(struct traffic *traffic, struct host *host)
{
    struct broker_input in;
    do
        in = traffic_next(traffic, host);
    while (in.kind == INPUT_NONE);
    traffic_spend(host, &in);
    host->tape.key = stream_next(&traffic->stream);
    host_step(host, in);
    traffic_hear(traffic, host);
    return in;
}

#endif
