/* An oracle with the audit (see cluster.h). N1 leads a quorum queue, and all nodes are connected. The producers are on
 * N1, the worker is on N2, and the helper on N3. */
#ifndef CRASHQ_TESTS_AUDIT_HOST_H
#define CRASHQ_TESTS_AUDIT_HOST_H

#include "cluster.h"

#define ALL SET(N1, N2, N3)

static inline uint16_t slot_of(unsigned actor)
{
    return (uint16_t)(2 * (actor < NODES ? ACTORS - NODES + actor : actor - NODES));
}

static inline void see_wire(struct oracle_host *host, uint16_t node, unsigned peer, enum wire_event event, uint64_t tag)
{
    host_observe(host, (struct observation){.kind = OBSERVE_WIRE,
                                            .actor = node,
                                            .connection = slot_of(peer),
                                            .value = event,
                                            .tag = tag,
                                            .position = event == WIRE_VOTE ? peer : 0});
}

static inline uint16_t node_of(uint16_t consumer)
{
    return consumer == WORKER ? N2 : N3;
}

static inline void see_connected(struct oracle_host *host, uint16_t client, uint16_t node)
{
    see_wire(host, node, client, WIRE_OPENED, 0);
    see_opened(host, client, (uint16_t)(2 * node));
}

static inline struct oracle_host *audit_prepare(void)
{
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_MAJORITY);
    host->config.groups = 0;
    host->config.histories = host->config.audits = 1;
    host->queues[ORDERS].promised =
        properties_or(PROPERTIES_OF_LIVENESS, PROPERTIES(PROPERTY_REDELIVERY_CAUSE, PROPERTY_ENQUEUED_ONCE,
                                                         PROPERTY_SINGLE_LEADER, PROPERTY_REPLICAS_AGREE));
    return host;
}

static inline struct oracle_host *audit_open(struct oracle_host *host)
{
    host_open_session(host, 1000);
    for (unsigned node = 0; node < NODES; node++) {
        see_wire(host, (uint16_t)node, (node + 1) % NODES, WIRE_OPENED, 0);
        see_wire(host, (uint16_t)node, (node + 2) % NODES, WIRE_OPENED, 0);
        see_role(host, (uint16_t)node, node == N1 ? ROLE_PRIMARY : ROLE_BACKUP, 1, ALL);
    }
    see_connected(host, WEB, N1);
    see_connected(host, APP, N1);
    see_connected(host, WORKER, N2);
    see_connected(host, HELPER, N3);
    return host;
}

/* A publish without a confirm. */
static inline void see_published(struct oracle_host *host, uint16_t producer, uint64_t sequence)
{
    see_attempted(host, producer, sequence);
    host_observe(host, (struct observation){
                           .kind = OBSERVE_SENT, .actor = producer, .message = host_message(producer, sequence)});
}

/* These nodes perform operation `index` of term 1 with a message of WEB. */
static inline void see_operation(struct oracle_host *host, uint16_t nodes, enum observation_kind kind, uint64_t index,
                                 uint64_t sequence)
{
    for (unsigned node = 0; node < NODES; node++)
        if (nodes >> node & 1)
            host_observe(host, (struct observation){.kind = (uint8_t)kind,
                                                    .actor = (uint16_t)node,
                                                    .tag = UINT64_C(1) << 32 | index,
                                                    .position = 64 * index,
                                                    .message = host_message(WEB, sequence)});
}

static inline void see_enqueued(struct oracle_host *host, uint64_t sequence)
{
    see_published(host, WEB, sequence);
    see_operation(host, ALL, OBSERVE_APPENDED, sequence, sequence);
}

static inline void see_handed_failed(struct oracle_host *host, uint16_t consumer, uint64_t sequence, uint32_t failures)
{
    struct observation seen = {.kind = OBSERVE_WIRE,
                               .actor = node_of(consumer),
                               .connection = slot_of(consumer),
                               .value = WIRE_DELIVERY,
                               .tag = sequence,
                               .message = host_message(WEB, sequence)};
    seen.message.failures = failures;
    host_observe(host, seen);
}

/* Its node sends a message to a consumer. The delivery tag is the sequence number. */
static inline void see_handed(struct oracle_host *host, uint16_t consumer, uint64_t sequence)
{
    see_handed_failed(host, consumer, sequence, 0);
}

/* The consumer receives it, and the answer reaches its node. */
static inline void see_consumed(struct oracle_host *host, uint16_t consumer, uint64_t sequence, uint8_t flags)
{
    see_delivered(host, consumer, sequence, sequence);
    see_acked(host, consumer, sequence, sequence, flags);
    see_wire(host, node_of(consumer), consumer, WIRE_ANSWER, sequence);
}

#endif
