/* Kafka's controller refuses a broker while the session of its last process is open (ClusterControlManager.java:
 * registerBroker, in 4.1.0), so a quick restart shortens no outage. A controller that becomes active begins all open
 * sessions anew (activate), so after the crash of all nodes, the brokers wait a whole session again.
 *
 * A broker that waits already follows the leaders. So only its connections to separate controllers are delayed. A node
 * that is a controller itself waits as a whole: it counts as a running controller, but votes only afterwards. A check
 * needs none of this, because it tries each action at any time. */
#include "sim/run/fencing.h"

#include "models/base/units.h"
#include "sim/run/controller.h"
#include "sim/world/suspicion.h"

#define RESET_NS (200 * NS_PER_MS) /* a node is assumed to send a packet within this time */
#define ASK_AGAIN_NS (100 * NS_PER_MS)

static bool controllers_run(const struct simulator *sim)
{
    uint32_t first = sim->scenario->controllers != 0 ? scenario_brokers(sim->scenario) : 0, running = 0;
    for (uint32_t node = first; node < sim->shape->node_count; node++)
        running += !sim->host_slots[node].absent;
    return 2 * running > sim->shape->node_count - first;
}

/* 0: the node has no open session. */
static int64_t session_end_ns(const struct simulator *sim, uint32_t node)
{
    int64_t crashed_ns = sim->host_slots[node].session_ns;
    int64_t from_ns = crashed_ns > sim->controlled_ns ? crashed_ns : sim->controlled_ns;
    from_ns = from_ns > sim->controller.since_ns ? from_ns : sim->controller.since_ns;
    return crashed_ns == 0 ? 0 : ns_later(from_ns, suspicion_session_ns(sim->scenario));
}

void fencing_forget_sessions(struct simulator *sim)
{
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        if (session_end_ns(sim, node) <= sim->now_ns)
            sim->host_slots[node].session_ns = 0;
}

void fencing_crashed(struct simulator *sim, uint32_t node)
{
    struct host_slot *host = &sim->host_slots[node];
    fencing_forget_sessions(sim);
    bool broker = node < scenario_brokers(sim->scenario);
    if (broker && (host->silent || host->unnoticed))
        host->session_ns = 1 + sim->now_ns;
    else if (broker && sim->scenario->stop_keeps_session) /* it learns at its next heartbeat that it may stop */
        host->session_ns = ns_later(1 + sim->now_ns, sim->scenario->detector.interval_ns);
    host->absent = true;
    if (!controllers_run(sim))
        sim->controlled_ns = NS_NEVER;
    controller_crashed(sim, node, host->lingers);
}

void fencing_register(struct simulator *sim, const struct due *due)
{
    struct host_slot *host = &sim->host_slots[due->actor];
    host->absent = false;
    if (sim->controlled_ns == NS_NEVER && controllers_run(sim))
        sim->controlled_ns = sim->now_ns;
    controller_review(sim);
    int64_t end_ns = session_end_ns(sim, due->actor);
    struct due next = *due;
    if (end_ns <= sim->now_ns)
        host->session_ns = 0;
    if (end_ns <= sim->now_ns || sim->scenario->controllers != 0) {
        next.kind = DUE_APPLY;
        end_ns = sim->now_ns;
    }
    host->boot = event_queue_push(&sim->queue, end_ns == NS_NEVER ? sim->now_ns + ASK_AGAIN_NS : end_ns, &next);
}

/* Whether the connection joins this node to a controller. */
static bool is_session(const struct simulator *sim, uint32_t node, uint32_t connection)
{
    if (!shape_joins_nodes(sim->shape, connection))
        return false;
    uint32_t peer = shape_actor_at(sim->shape, connection, 1u - shape_end_of(sim->shape, connection, node));
    return sim->scenario->controllers == 0 || peer >= scenario_brokers(sim->scenario);
}

bool fencing_delays(struct simulator *sim, const struct due *due)
{
    for (unsigned end = 0; end < 2; end++) {
        uint32_t node = shape_actor_at(sim->shape, due->connection, end);
        int64_t end_ns = session_end_ns(sim, node);
        if (end_ns > sim->now_ns && is_session(sim, node, due->connection)) {
            event_queue_push(&sim->queue, end_ns == NS_NEVER ? sim->now_ns + ASK_AGAIN_NS : end_ns, due);
            return true;
        }
    }
    return false;
}

int64_t fencing_notice_ns(const struct simulator *sim, uint32_t actor, uint32_t connection)
{
    int64_t crashed_ns = sim->host_slots[actor].session_ns, reset_ns = sim->now_ns + RESET_NS;
    if (crashed_ns == 0 || !is_session(sim, actor, connection))
        return reset_ns;
    int64_t from_ns = crashed_ns > sim->controller.since_ns ? crashed_ns : sim->controller.since_ns;
    int64_t end_ns = ns_later(from_ns, suspicion_session_ns(sim->scenario));
    return end_ns > reset_ns ? end_ns : reset_ns;
}

/* A broker hands over at once, but learns only at its next heartbeat that it may stop (BrokerLifecycleManager.scala:
 * PENDING_CONTROLLED_SHUTDOWN). Only members that stay at a former leader notice this (models/broker/readers.c). */
int64_t fencing_linger_ns(const struct simulator *sim, uint32_t connection, unsigned end)
{
    uint32_t actor = shape_actor_at(sim->shape, connection, end);
    if (!sim->host_slots[shape_actor_at(sim->shape, connection, 1U - end)].lingers || shape_is_node(sim->shape, actor))
        return 0;
    const struct client_config *config = &sim->shape->client[actor - sim->shape->node_count];
    return client_is_member(config) && !config->member.detects_truncation ? sim->scenario->detector.interval_ns : 0;
}
