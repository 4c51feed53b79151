/* A monitor under test, with one function for each kind of observation.
 *
 * There are three nodes (N1, N2, N3). The producers web and app and the consumers worker and helper use the first
 * queue. The consumer stray uses the second queue. Both queues are on N1 only; cluster.h replicates the first one. */
#ifndef CRASHQ_TESTS_ORACLE_HOST_H
#define CRASHQ_TESTS_ORACLE_HOST_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/host.h"
#include "models/oracle/oracle.h"
#include "tests/support/assert_properties.h"

enum { N1, N2, N3, WEB, APP, WORKER, HELPER, STRAY, ACTORS, NODES = WEB };
enum { KIND_PRODUCER, KIND_CONSUMER };
enum { ORDERS, LOGS, QUEUES };

struct oracle_host {
    struct oracle_config config;
    struct oracle_queue queues[QUEUES];
    struct oracle_client clients[ACTORS - NODES + 1]; /* index = actor - NODES; the last one: see host_bind() */
    uint64_t block_bytes;
    struct oracle *oracle;
    struct verdict verdict;              /* of the last observation */
    struct property_set breached_before, exercised; /* broken before the last observation; tested so far */
    bool full;
    /* with config.rules */
    struct queue_config settings[QUEUES];
    struct broker_config broker;
    struct circumstances circumstances;
};

static inline void host_open_session(struct oracle_host *host, uint64_t messages_max)
{
    host->block_bytes = oracle_block_bytes(&host->config, messages_max);
    host->oracle = host_reserve(host->block_bytes);
    oracle_init(host->oracle, &host->config, host->queues, host->clients, host->block_bytes);
}

static inline struct oracle_client *host_client(struct oracle_host *host, unsigned actor)
{
    return &host->clients[actor - NODES];
}

/* For tests that change the configuration before the first observation. `promised` applies to all queues and nodes. */
static inline struct oracle_host *host_prepare(struct property_set promised)
{
    struct oracle_host *host = calloc(1, sizeof *host);
    host->config = (struct oracle_config){
        .nodes = NODES, .queues = QUEUES, .actors = ACTORS, .promised = promised, .tracks_log = 1, .reviews = 1};
    host->queues[ORDERS] = (struct oracle_queue){.replicas = 1u << N1, .consumers = 2};
    host->queues[LOGS] = (struct oracle_queue){.replicas = 1u << N1, .consumers = 1};
    for (unsigned actor = WEB; actor <= APP; actor++)
        *host_client(host, actor) = (struct oracle_client){.kind = KIND_PRODUCER, .confirms = 1, .links = 1};
    for (unsigned actor = WORKER; actor <= STRAY; actor++)
        *host_client(host, actor) = (struct oracle_client){
            .kind = KIND_CONSUMER, .prefetch = 2, .queue = actor == STRAY ? LOGS : ORDERS, .links = 1};
    return host;
}

/* The messages of WEB enter both queues. */
static inline void host_bind(struct oracle_host *host)
{
    struct oracle_client *web = host_client(host, WEB), *further = host_client(host, ACTORS);
    web->bound = 1;
    web->further_count = 1;
    host->config.further = 1;
    web->further = ACTORS - NODES;
    *further = *web;
    further->queue = LOGS;
    further->further_count = 0;
    further->further = WEB - NODES;
}

static inline struct oracle_host *host_new(void)
{
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_open_session(host, 1000);
    return host;
}

static inline void host_free(struct oracle_host *host)
{
    host_release(host->oracle, host->block_bytes);
    free(host);
}

static inline void host_observe(struct oracle_host *host, struct observation seen)
{
    properties_join(&host->breached_before, host->verdict.breached);
    host->full = host->config.rules ? !oracle_step_ruled(host->oracle, &host->circumstances, &seen, &host->verdict)
                                    : !oracle_step(host->oracle, &seen, &host->verdict);
    if (host->config.timing)
        oracle_step_timing(host->oracle, &host->circumstances, &seen, &host->verdict);
    properties_join(&host->exercised, host->verdict.exercised);
}

static inline struct message host_message(uint32_t producer, uint64_t sequence)
{
    return (struct message){
        .producer = producer, .sequence = sequence, .size_bytes = 10, .body = message_body(producer, 0, sequence, 10)};
}

/* ---- producers ---- */

static inline void see_attempted(struct oracle_host *host, uint16_t producer, uint64_t sequence)
{
    host_observe(host, (struct observation){
                           .kind = OBSERVE_ATTEMPTED, .actor = producer, .message = host_message(producer, sequence)});
}

static inline void see_sent(struct oracle_host *host, uint16_t producer, uint64_t tag)
{
    host_observe(host, (struct observation){.kind = OBSERVE_SENT, .actor = producer, .tag = tag});
}

static inline void see_answer(struct oracle_host *host, uint16_t producer, uint64_t tag, uint8_t flags)
{
    host_observe(host, (struct observation){.kind = OBSERVE_ANSWER, .actor = producer, .tag = tag, .flags = flags});
}

static inline void see_answered(struct oracle_host *host, uint64_t sequence, uint8_t flags)
{
    host_observe(host,
                 (struct observation){
                     .kind = OBSERVE_ANSWERED, .actor = WEB, .flags = flags, .message = host_message(WEB, sequence)});
}

/* ---- nodes; `position` is the end of the record, or 0 for a message that is only in memory ---- */

static inline void see_node(struct oracle_host *host, uint16_t node, enum observation_kind kind, uint64_t sequence,
                            uint64_t position)
{
    host_observe(
        host, (struct observation){
                  .kind = (uint8_t)kind, .actor = node, .position = position, .message = host_message(WEB, sequence)});
}

static inline void see_appended(struct oracle_host *host, uint64_t sequence, uint64_t position)
{
    see_node(host, N1, OBSERVE_APPENDED, sequence, position);
}

static inline void see_settled(struct oracle_host *host, uint64_t sequence, uint64_t position)
{
    see_node(host, N1, OBSERVE_SETTLED, sequence, position);
}

static inline void see_synced(struct oracle_host *host, uint64_t position)
{
    host_observe(host, (struct observation){.kind = OBSERVE_SYNCED, .actor = N1, .position = position});
}

/* `position` is the end of the last complete record that survived; 0: the disk is lost. */
static inline void see_node_crashed(struct oracle_host *host, uint16_t node, uint64_t position)
{
    host_observe(host, (struct observation){.kind = OBSERVE_CRASHED, .actor = node, .position = position});
}

static inline void see_crashed(struct oracle_host *host, uint64_t position)
{
    see_node_crashed(host, N1, position);
}

static inline void see_started(struct oracle_host *host)
{
    host_observe(host, (struct observation){.kind = OBSERVE_STARTED, .actor = N1});
}

static inline void see_recovered(struct oracle_host *host, uint64_t sequence, uint64_t position)
{
    see_node(host, N1, OBSERVE_RECOVERED, sequence, position);
}

static inline void see_recovery_done(struct oracle_host *host, uint64_t position, enum refuse_reason reason)
{
    host_observe(
        host, (struct observation){.kind = OBSERVE_RECOVERY_DONE, .actor = N1, .position = position, .value = reason});
}

/* The message is attempted, appended and confirmed. */
static inline void see_confirmed(struct oracle_host *host, uint64_t sequence, uint64_t position)
{
    see_attempted(host, WEB, sequence);
    see_appended(host, sequence, position);
    see_answered(host, sequence, 0);
}

/* ---- consumers ---- */

static inline void see_message_delivered(struct oracle_host *host, uint16_t consumer, uint64_t tag,
                                         struct message message)
{
    host_observe(host,
                 (struct observation){.kind = OBSERVE_DELIVERED, .actor = consumer, .tag = tag, .message = message});
}

static inline void see_delivered(struct oracle_host *host, uint16_t consumer, uint64_t tag, uint64_t sequence)
{
    see_message_delivered(host, consumer, tag, host_message(WEB, sequence));
}

static inline void see_redelivered(struct oracle_host *host, uint16_t consumer, uint64_t tag, uint64_t sequence)
{
    host_observe(host, (struct observation){.kind = OBSERVE_DELIVERED,
                                            .actor = consumer,
                                            .tag = tag,
                                            .flags = FRAME_REDELIVERED,
                                            .message = host_message(WEB, sequence)});
}

static inline void see_acked(struct oracle_host *host, uint16_t consumer, uint64_t tag, uint64_t sequence,
                             uint8_t flags)
{
    host_observe(host, (struct observation){.kind = OBSERVE_ACKED,
                                            .actor = consumer,
                                            .tag = tag,
                                            .flags = flags,
                                            .message = host_message(WEB, sequence)});
}

/* ---- connections and the host ---- */

/* Slots 2 * node and 2 * node + 1 are the connections to that node. */
static inline void see_opened(struct oracle_host *host, uint16_t client, uint16_t slot)
{
    host_observe(host, (struct observation){.kind = OBSERVE_OPENED, .actor = client, .connection = slot});
}

static inline void see_lost(struct oracle_host *host, uint16_t client)
{
    host_observe(host, (struct observation){.kind = OBSERVE_LOST, .actor = client});
}

static inline void see_client_crashed(struct oracle_host *host, uint16_t client)
{
    host_observe(host, (struct observation){.kind = OBSERVE_CRASHED, .actor = client});
}

static inline void see_quiet(struct oracle_host *host)
{
    host_observe(host, (struct observation){.kind = OBSERVE_QUIET});
}

/* ---- checks ---- */

static inline void expect_no_breach(const struct oracle_host *host)
{
    assert_no_properties(properties_or(host->breached_before, host->verdict.breached));
}

/* No property is broken, and this one was tested. */
static inline void expect_held(const struct oracle_host *host, enum property property)
{
    expect_no_breach(host);
    assert_true(properties_has(host->exercised, property));
}

static inline void expect_untested(const struct oracle_host *host, enum property property)
{
    expect_no_breach(host);
    assert_false(properties_has(host->exercised, property));
}

/* The last observation broke this property `breaches` times, first with the message with this sequence number (0: no
 * message). No other property is broken, and none was broken before. */
static inline void expect_breach(const struct oracle_host *host, enum property property, uint32_t breaches,
                                 uint64_t sequence)
{
    assert_no_properties(host->breached_before);
    assert_properties(host->verdict.breached, PROPERTIES(property));
    assert_true(properties_has(host->verdict.exercised, property));
    assert_int_equal(host->verdict.breaches, breaches);
    assert_int_equal(host->verdict.message.sequence, sequence);
}

#endif
