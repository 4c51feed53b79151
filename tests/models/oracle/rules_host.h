/* An oracle with rules (see audit_host.h). Both queues are on N1 alone, and the dead letters of the first one go to the
 * second. Each message has its sequence number as its place. */
#ifndef CRASHQ_TESTS_RULES_HOST_H
#define CRASHQ_TESTS_RULES_HOST_H

#include "audit_host.h"
#include "models/base/units.h"

static inline struct oracle_host *rules_prepare(struct queue_rules rules)
{
    static const struct dead_turn turns[] = {{1, ORDERS, 0, 0, LOGS, 2}, {1, ORDERS, 1, 0, ORDERS, 1}};
    static const uint16_t trails[ACTORS] = {[WEB] = 1};
    struct oracle_host *host = host_prepare(PROPERTIES(PROPERTY_ALARM));
    host->config.rules = host->config.shadows = host->config.audits = 1;
    host->config.spare = 4;
    host->queues[ORDERS].promised = host->queues[LOGS].promised =
        properties_or(PROPERTIES(PROPERTY_SERVES), PROPERTIES_OF_RULES);
    host->queues[ORDERS].passes_on = rules.dead_letters == DEAD_LETTERS_AT_LEAST_ONCE;
    host->queues[ORDERS].consumers = 0;
    host->settings[ORDERS].rules = rules;
    host->broker =
        (struct broker_config){.queues = QUEUES, .queue = host->settings, .dead_routes = {2, ACTORS, turns, trails}};
    host->circumstances = (struct circumstances){.broker = &host->broker, .now_ns = NS_PER_S, .ttl_ns = NS_NEVER};
    return host;
}

static inline struct oracle_host *rules_new(struct queue_rules rules)
{
    struct oracle_host *host = rules_prepare(rules);
    host_open_session(host, 100);
    return host;
}

static inline void time_passes(struct oracle_host *host, int64_t ms)
{
    host->circumstances.now_ns += ms * NS_PER_MS;
}

/* One review each second, until one finds a breach. */
static inline void see_seconds(struct oracle_host *host, unsigned count)
{
    for (unsigned i = 0; i < count && !properties_any(host->verdict.breached); i++) {
        time_passes(host, 1000);
        host_observe(host, (struct observation){.kind = OBSERVE_REVIEW, .position = ALL});
    }
}

static inline struct observation about(uint8_t kind, uint64_t sequence, uint8_t flags)
{
    return (struct observation){.kind = kind,
                                .flags = flags,
                                .value = sequence,
                                .position = 64 * sequence,
                                .message = host_message(WEB, sequence)};
}

/* The same for its first dead letter. */
static inline struct observation about_letter(uint8_t kind, uint64_t sequence, uint16_t queue)
{
    struct observation seen = about(kind, sequence, 0);
    seen.queue = seen.message.route = queue;
    seen.message.flags = MESSAGE_DEAD_LETTER;
    seen.message.deaths = 1;
    seen.value += 100;
    return seen;
}

static inline void see_entered(struct oracle_host *host, uint64_t sequence, uint8_t priority)
{
    struct observation seen = about(OBSERVE_APPENDED, sequence, 0);
    seen.message.priority = priority;
    see_published(host, WEB, sequence);
    host_observe(host, seen);
    see_answered(host, sequence, 0);
}

static inline void see_assigned(struct oracle_host *host, uint64_t sequence, uint16_t consumer)
{
    struct observation seen = about(OBSERVE_ASSIGNED, sequence, 0);
    seen.tag = (uint64_t)slot_of(consumer) << 32;
    host_observe(host, seen);
}

static inline void see_dropped(struct oracle_host *host, uint64_t sequence, enum removal reason)
{
    host_observe(host, about(OBSERVE_DROPPED, sequence, (uint8_t)reason));
}

/* The last observation has broken this property, and no other observation any. */
static inline void end_broken(struct oracle_host *host, enum property property, uint64_t sequence)
{
    expect_breach(host, property, 1, sequence);
    host_free(host);
}

static inline void end_held(struct oracle_host *host, enum property property)
{
    expect_held(host, property);
    host_free(host);
}

#endif
