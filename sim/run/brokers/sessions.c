/* Simulates the heartbeat sessions of Kafka's brokers. They decide when a failed broker is excluded from the cluster
 * (fenced), and when it can return.
 *
 * The active controller fences a broker that has sent no heartbeat for a session timeout. A closed connection does not
 * end a session. The controller checks the sessions periodically, and admits a fenced broker at its next heartbeat. The
 * simulated controllers get these decisions as INPUT_SESSIONS. The source files named below are those of Kafka 4.1.0.
 *
 * A new process asks to register once in each interval of the heartbeats (BrokerLifecycleManager.scala), and is refused
 * while the session of the last one is open (ClusterControlManager.java: registerBroker). Meanwhile it follows and
 * votes, but has no clients. With a session of 9 s, and heartbeats every 2 s:
 *
 *   0.0 s   its last heartbeat
 *   0.5 s   it is killed, and keeps its leaderships
 *   2.5 s   it has booted, and is refused now and at 4.5, 6.5 and 8.5 s
 *   9.6 s   the controller finds that the session has ended, and fences it
 *  10.5 s   it registers, and can lead again
 *
 * A broker that stops is fenced at once. If it led a partition, it learns only at its next heartbeat that it may go
 * (BrokerHeartbeatManager.java: calculateNextBrokerState).
 *
 * The model checker needs none of this: there a connection stands for a session, and can end at any time. */
#include <string.h>

#include "sim/run/brokers/kafka.h"
#include "sim/run/network/tcp_timers.h"
#include "sim/world/suspicion.h"

#define OWN_IDENTITY UINT64_C(0x73657373) /* separates these random numbers from others */
#define ORDER_IDENTITY UINT64_C(0x6f72646572)
#define SYN_NS NS_PER_S              /* TCP_TIMEOUT_INIT */
#define SETUP_NS (10 * NS_PER_S)     /* socket.connection.setup.timeout.ms */
#define SETUP_MAX_NS (30 * NS_PER_S) /* socket.connection.setup.timeout.max.ms */

static void sessions_check(struct simulator *sim);

static int64_t session_from(const struct simulator *sim, int64_t heard_ns)
{
    return ns_later(heard_ns, suspicion_session_ns(sim->scenario));
}

/* Whether no connection carries the heartbeats of this broker. */
static bool is_heard_directly(const struct simulator *sim, uint32_t node)
{
    return node == keeper_of(sim, node) || sim->shape->pair_count == 0;
}

static void review_at(struct simulator *sim, int64_t time_ns)
{
    event_queue_cancel(&sim->queue, sim->sessions->review);
    sim->sessions->review =
        time_ns == NS_NEVER ? 0 : event_queue_push(&sim->queue, time_ns, &(struct due){.kind = DUE_SESSIONS});
}

static uint64_t sessions_bytes(const struct world_shape *shape)
{
    return shape->keeps_sessions ? sizeof(struct sessions) : 0;
}

static void sessions_begin(struct simulator *sim)
{
    for (enum site site = SITE_FIRST; site < site_count(sim->scenario); site++) {
        sim->sessions->keeper[site] = sim->controller[site].node;
        sim->sessions->since_ns[site] = sim->controller[site].since_ns;
    }
    for (uint32_t node = 0; node < scenario_brokers(sim->scenario); node++)
        sim->sessions->of[node].ends_ns = session_from(sim, 0);
    review_at(sim, session_from(sim, 0));
}

/* ---- verdicts ---- */

static void verdicts_send(struct simulator *sim, node_set controllers)
{
    controllers &= scenario_site_voters(sim->scenario, SITE_FIRST) | scenario_site_voters(sim->scenario, SITE_STANDBY);
    for (node_set left = controllers; left != 0; left &= left - 1)
        apply_at(sim, sim->now_ns, nodes_first(left), ACTION_SESSIONS);
}

static void session_record(struct simulator *sim, enum event_kind kind, uint32_t controller, uint32_t broker)
{
    struct event event = event_new(kind, controller);
    event.peer = broker;
    simulator_record(sim, &(struct history_event){.kind = HISTORY_CONTROLLED, .told = &event});
}

static void rank_last(struct sessions *sessions, uint32_t node)
{
    uint8_t own = sessions->rank[node];
    for (uint32_t other = 0; other < NODES_MAX; other++)
        if (sessions->rank[other] > own)
            sessions->rank[other]--;
    sessions->rank[node] = NODES_MAX;
}

/* A new controller begins all sessions at once, in the order of a hash table (ClusterControlManager.java: activate, in
 * 3.8.0), so the seed orders those that end together. A session also ends if a new process registers before a check. */
static void order_extend(struct simulator *sim)
{
    struct sessions *sessions = sim->sessions;
    node_set registered = sessions->told_unregistered & ~sessions->unregistered;
    node_set ended = (sessions->fenced | registered) & ~sessions->told_fenced;
    sessions->overlapped |= ended != 0 && bits_count(ended | sessions->fenced | sessions->unregistered) > 1;
    while (ended != 0) {
        uint64_t index = (uint64_t)sim->now_ns + ended;
        uint32_t node = node_pick(ended, draw_keyed(sim->options.seed, DRAW_DETECTOR, ORDER_IDENTITY, index));
        rank_last(sessions, node);
        ended &= ~node_bit(node);
    }
}

static void sessions_notify(struct simulator *sim)
{
    if (sim->scenario->elects_last_fenced)
        order_extend(sim);
    for (node_set left = sim->sessions->told_fenced ^ sim->sessions->fenced; left != 0; left &= left - 1) {
        uint32_t node = nodes_first(left);
        session_record(sim, sim->sessions->fenced >> node & 1 ? EVENT_FENCED : EVENT_ADMITTED, keeper_of(sim, node),
                       node);
    }
    if (sim->sessions->told_fenced != sim->sessions->fenced ||
        sim->sessions->told_unregistered != sim->sessions->unregistered)
        verdicts_send(sim, ~sim->sessions->absent);
    sim->sessions->told_fenced = sim->sessions->fenced;
    sim->sessions->told_unregistered = sim->sessions->unregistered;
}

/* An action has no room for all verdicts. It gets the first nodes' verdicts, for the fingerprint. */
static void verdicts_give(struct simulator *sim, struct action *action)
{
    struct sessions *sessions = sim->sessions;
    node_set site = site_nodes_around(sim->scenario->standby.nodes, action->actor);
    sessions->given =
        (struct session_verdicts){.fenced = sessions->fenced & site, .unregistered = sessions->unregistered & site};
    if (sessions->overlapped)
        memcpy(sessions->given.rank, sessions->rank, sizeof sessions->rank);
    world_use_verdicts(sim->world, &sessions->given);
    action->argument = (uint32_t)sessions->unregistered << REPLICAS_MAX | (uint16_t)sessions->fenced;
    action->value = order_among(&sessions->given, nodes_below(REPLICAS_MAX));
}

/* ---- boots ----
 *
 * A broker applies no metadata, and so follows no leader, before the active controller has told it how far the metadata
 * are committed (MetadataLoader.java: stillNeedToCatchUp, in 3.8.0). A controller in the same process does not wait. */

static bool boot_may_end(const struct simulator *sim, uint32_t node)
{
    uint32_t active = controller_active(sim, node);
    return active != NODES_MAX && processes_talk(sim, node, active);
}

static void boots_review(struct simulator *sim)
{
    for (node_set left = sim->sessions->booting; left != 0; left &= left - 1) {
        uint32_t node = nodes_first(left);
        if (boot_may_end(sim, node) && event_queue_cancel(&sim->queue, sim->host_slots[node].boot))
            sim->host_slots[node].boot = apply_at(sim, sim->now_ns, node, ACTION_SERVE);
    }
}

/* This can happen within a step, so the oracle hears of it afterwards. */
static void process_booted(struct simulator *sim, uint32_t node)
{
    struct due report = {.kind = DUE_RETURNED, .actor = (uint16_t)node};
    bool was_active = node == keeper_of(sim, node);
    controller_booted(sim, node);
    sessions_check(sim);
    report.argument = controller_active(sim, node) != NODES_MAX;
    for (uint32_t other = 0; other < sim->shape->node_count; other++)
        report.value |= (node_set)processes_talk(sim, node, other) << other;
    if (was_active)
        event_queue_push(&sim->queue, sim->now_ns, &report);
}

/* A broker has booted. True: it reaches no active controller, and its ACTION_SERVE is due again when it does. */
static bool sessions_boot_waits(struct simulator *sim, uint32_t node)
{
    if (!shape_needs_controller(sim->shape, node))
        return false;
    sim->sessions->booting |= node_bit(node);
    process_booted(sim, node);
    if (boot_may_end(sim, node))
        return false;
    struct event event = event_new(EVENT_BOOT_WAITS, node);
    simulator_record(sim, &(struct history_event){.kind = HISTORY_CONTROLLED, .told = &event});
    sim->host_slots[node].boot = apply_at(sim, NS_NEVER, node, ACTION_SERVE);
    return true;
}

/* ---- reviews ---- */

static void sessions_begin_anew(struct simulator *sim, enum site site)
{
    struct sessions *sessions = sim->sessions;
    sessions->keeper[site] = sim->controller[site].node;
    sessions->since_ns[site] = sim->controller[site].since_ns;
    session_record(sim, EVENT_CONTROLS, sessions->keeper[site], UINT32_MAX);
    for (node_set left = scenario_site_brokers(sim->scenario, site); left != 0; left &= left - 1) {
        uint32_t node = nodes_first(left);
        sessions->of[node].ends_ns = sessions->fenced >> node & 1 ? 0 : session_from(sim, sim->now_ns);
    }
}

/* QuorumController.java: maybeFenceStaleBroker */
static int64_t noticed_ns(const struct simulator *sim, uint32_t node, int64_t ends_ns)
{
    int64_t since_ns = sim->sessions->since_ns[scenario_site_of(sim->scenario, node)];
    int64_t check_ns = suspicion_check_ns(sim->scenario);
    if (check_ns == 0 || ends_ns <= since_ns || ends_ns == NS_NEVER)
        return ends_ns;
    return ns_later(ends_ns, check_ns - 1 - (ends_ns - since_ns - 1) % check_ns);
}

/* An attempt that cannot reach the controller waits for it. */
static void session_register(struct simulator *sim, uint32_t node)
{
    struct session_slot *session = &sim->sessions->of[node];
    if (session->asks_ns > sim->now_ns || !nodes_talk(sim, node, keeper_of(sim, node)))
        return;
    session->asks_ns = ns_later(sim->now_ns, sim->scenario->detector.interval_ns);
    if (session->ends_ns > sim->now_ns)
        return;
    sim->sessions->unregistered &= ~node_bit(node);
    session->ends_ns = session_from(sim, sim->now_ns);
}

/* Returns when it is due again. */
static int64_t session_review(struct simulator *sim, uint32_t node)
{
    struct sessions *sessions = sim->sessions;
    struct session_slot *session = &sessions->of[node];
    bool beats = session->beats_ns != 0 && session->beats_ns <= sim->now_ns;
    session->beats_ns = beats ? 0 : session->beats_ns;
    if (sessions_refuse(sim, node))
        session_register(sim, node);
    else if (is_heard_directly(sim, node) || (beats && nodes_talk(sim, node, keeper_of(sim, node))))
        session->ends_ns = session_from(sim, sim->now_ns);
    if (session->ends_ns > sim->now_ns && !((sessions->unregistered | sessions->leaving) >> node & 1))
        sessions->fenced &= ~node_bit(node);
    int64_t fenced_ns = noticed_ns(sim, node, session->ends_ns);
    if (fenced_ns <= sim->now_ns)
        sessions->fenced |= node_bit(node);
    int64_t due_ns = sessions->fenced >> node & 1 ? NS_NEVER : fenced_ns;
    due_ns = session->beats_ns != 0 && session->beats_ns < due_ns ? session->beats_ns : due_ns;
    bool asks = sessions_refuse(sim, node) && session->asks_ns > sim->now_ns;
    return asks && session->asks_ns < due_ns ? session->asks_ns : due_ns;
}

/* Returns when it is due again. */
static int64_t site_sessions_review(struct simulator *sim, enum site site)
{
    const struct active_controller *active = &sim->controller[site];
    if (active->since_ns > sim->now_ns)
        return active->since_ns;
    if (active->node == NODES_MAX)
        return NS_NEVER;
    if (active->node != sim->sessions->keeper[site] || active->since_ns != sim->sessions->since_ns[site])
        sessions_begin_anew(sim, site);
    int64_t due_ns = NS_NEVER;
    for (node_set left = scenario_site_brokers(sim->scenario, site); left != 0; left &= left - 1) {
        int64_t own_ns = session_review(sim, nodes_first(left));
        due_ns = own_ns < due_ns ? own_ns : due_ns;
    }
    return due_ns;
}

static void sessions_check(struct simulator *sim)
{
    controller_review(sim);
    int64_t due_ns = NS_NEVER;
    for (enum site site = SITE_FIRST; site < site_count(sim->scenario); site++) {
        int64_t own_ns = site_sessions_review(sim, site);
        due_ns = own_ns < due_ns ? own_ns : due_ns;
    }
    review_at(sim, due_ns);
    boots_review(sim);
    sessions_notify(sim);
}

static void sessions_due(struct simulator *sim, const struct due *due)
{
    (void)due;
    sessions_check(sim);
}

/* ---- events ---- */

/* The first SYN to the controller after now. A broker gives up its fetch of the metadata after one or two request
 * timeouts of 2 s, and opens a connection. It opens the next one after the setup timeout, which doubles, and varies
 * by a fifth (ClusterConnectionStates.java, and the logs of 4.4.0). */
static int64_t next_opening_ns(struct simulator *sim, int64_t cut_ns)
{
    int64_t sent_ns = cut_ns + controller_draw_ns(sim, (const int64_t[]){2 * NS_PER_S, 4 * NS_PER_S});
    for (int64_t setup_ns = SETUP_NS; sent_ns < sim->now_ns;) {
        int64_t over_ns = sent_ns + controller_draw_ns(sim, (const int64_t[]){setup_ns / 5 * 4, setup_ns / 5 * 6});
        for (unsigned retries = 0; sent_ns < sim->now_ns && sent_ns < over_ns; retries++)
            sent_ns = tcp_linux_due_ns(sent_ns, retries, true);
        sent_ns = sent_ns < over_ns ? sent_ns : over_ns;
        setup_ns = 2 * setup_ns < SETUP_MAX_NS ? 2 * setup_ns : SETUP_MAX_NS;
    }
    return sent_ns;
}

/* What it has postponed must stay in order, so an earlier wait is never cut short. */
static void wakes_at(struct simulator *sim, uint32_t node, bool for_nodes, int64_t time_ns)
{
    int64_t *wakes_ns = &sim->sessions->of[node].wakes_ns[for_nodes];
    *wakes_ns = time_ns > *wakes_ns ? time_ns : *wakes_ns;
}

/* After a long cut, a fenced broker learns of its successors only with its next SYN. Its clients can be back sooner,
 * and it confirms to `acks: 1` what they send. Its heartbeats have a connection of their own, on which one is waiting
 * (NodeToControllerChannelManager.scala). */
static void link_healed(struct simulator *sim, uint32_t node, int64_t cut_ns)
{
    if (sim->sessions->fenced >> node & 1)
        wakes_at(sim, node, true, next_opening_ns(sim, cut_ns));
    if (node >= scenario_brokers(sim->scenario))
        return;
    sim->sessions->of[node].beats_ns = next_opening_ns(sim, cut_ns);
    review_at(sim, sim->now_ns);
}

bool sessions_see_cut(const struct simulator *sim, const struct fault_target *target)
{
    return target->actor != target->other && shape_is_node(sim->shape, target->actor) &&
           shape_is_node(sim->shape, target->other) &&
           !(fault_effects(&sim->scenario->faults[target->fault]) & FAULT_DELAYS);
}

/* Requests to a controller time out after 2 s, and the next connection waits for a retransmission of its SYN. All links
 * that heal together draw the same time. */
static void sessions_fault(struct simulator *sim, const struct fault_target *target, bool begins)
{
    const uint32_t ends[] = {target->actor, target->other};
    for (unsigned end = 0; end < 2 && sessions_see_cut(sim, target); end++) {
        uint32_t node = ends[end], peer = ends[1 - end];
        int64_t *cut_ns = &sim->sessions->of[node].cut_ns[peer];
        if (!begins && *cut_ns != 0 && sim->scenario->linux_tcp && peer == keeper_of(sim, node))
            link_healed(sim, node, *cut_ns - 1);
        *cut_ns = !begins ? 0 : *cut_ns != 0 ? *cut_ns : 1 + sim->now_ns;
    }
    uint64_t bits = draw_keyed(sim->options.seed, DRAW_DETECTOR, OWN_IDENTITY, (uint64_t)sim->now_ns);
    if (!begins && target->actor != target->other)
        event_queue_push(&sim->queue, sim->now_ns + (int64_t)draw_below(bits, SYN_NS),
                         &(struct due){.kind = DUE_SESSIONS});
    else
        sessions_check(sim);
}

static void sessions_heard(struct simulator *sim, uint32_t node, uint32_t peer, int64_t deadline_ns)
{
    if (node != keeper_of(sim, peer) || peer >= scenario_brokers(sim->scenario) || sessions_refuse(sim, peer))
        return;
    sim->sessions->of[peer].ends_ns = deadline_ns;
    if (sim->sessions->fenced >> peer & 1)
        review_at(sim, sim->now_ns);
}

static void sessions_crashed(struct simulator *sim, uint32_t node)
{
    struct sessions *sessions = sim->sessions;
    struct session_slot *session = &sessions->of[node];
    bool in_order = sim->host_slots[node].stopped;
    if (in_order && (sessions->leaving >> node & 1))
        session->ends_ns = sim->scenario->stop_keeps_session ? session_from(sim, sim->now_ns) : 0;
    else if (is_heard_directly(sim, node) && !sessions_refuse(sim, node))
        session->ends_ns = session_from(sim, sim->now_ns) -
                           (int64_t)controller_draw(sim, (uint64_t)sim->scenario->detector.interval_ns);
    session->asks_ns = NS_NEVER;
    sessions->absent |= node_bit(node);
    sessions->booting &= ~node_bit(node);
    sessions->leaving &= ~node_bit(node);
    sessions->unregistered |= node < scenario_brokers(sim->scenario) ? node_bit(node) : 0;
    controller_crashed(sim, node, in_order);
    sessions_check(sim);
}

static void sessions_observed(struct simulator *sim, const struct observation *seen)
{
    uint32_t node = seen->actor;
    if (seen->kind != OBSERVE_RECOVERY_DONE || !(sim->sessions->absent >> node & 1))
        return;
    sim->sessions->absent &= ~node_bit(node);
    sim->sessions->booting &= ~node_bit(node);
    sim->sessions->of[node].asks_ns = sim->sessions->of[node].booted_ns = sim->now_ns;
    verdicts_send(sim, node_bit(node));
    process_booted(sim, node);
}

static bool node_leads(const struct simulator *sim, uint32_t node)
{
    for (uint32_t queue = 0; queue < scenario_queue_total(sim->scenario); queue++)
        if (world_queue(sim->world, node, (uint16_t)queue).named == 1 + node)
            return true;
    return false;
}

/* Each broker applies a decision of the controller at its own pace, and the one that stops is mostly the slowest.
 * So it hears nothing of other nodes for `handover-lag`, and confirms to `acks: 1` meanwhile. */
static int64_t sessions_leave(struct simulator *sim, uint32_t node)
{
    if (node >= scenario_brokers(sim->scenario) || sessions_refuse(sim, node))
        return 0;
    if (controller_active(sim, node) == NODES_MAX || !nodes_talk(sim, node, controller_active(sim, node)))
        return NS_NEVER;
    int64_t lag_ns = controller_draw_ns(sim, sim->scenario->handover_lag_ns);
    for (uint32_t slot = 0; slot < shape_slots(sim->shape, node); slot++) {
        uint32_t connection = shape_connection_of(sim->shape, node, slot);
        if (connection != SHAPE_NO_CONNECTION && shape_joins_nodes(sim->shape, connection))
            network_delay(sim, connection, shape_end_of(sim->shape, connection, node), lag_ns);
    }
    bool waits = sim->shape->pair_count > 0 && !(sim->sessions->fenced >> node & 1) && node_leads(sim, node);
    sim->sessions->leaving |= node_bit(node);
    sim->sessions->fenced |= node_bit(node);
    sessions_notify(sim);
    return ns_later(lag_ns, waits ? sim->scenario->detector.interval_ns : 0);
}

/* A broker that wakes must fetch and apply the decisions that it has missed. Its clients race with that, and may be
 * served by a deposed leader. */
static void sessions_woken(struct simulator *sim, uint32_t node)
{
    const int64_t *lag_ns = sim->scenario->handover_lag_ns;
    if (node >= scenario_brokers(sim->scenario) || !(sim->sessions->fenced >> node & 1))
        return;
    wakes_at(sim, node, false, sim->now_ns + controller_draw_ns(sim, (const int64_t[]){0, lag_ns[1]}));
    wakes_at(sim, node, true, sim->now_ns + controller_draw_ns(sim, lag_ns));
}

/* ---- tokens ---- */

/* Postpones a token that a broker does not hear yet after its pause, or after a cut. */
static bool sessions_hold(struct simulator *sim, const struct due *due)
{
    if (!shape_is_node(sim->shape, due->actor))
        return false;
    const int64_t *wakes_ns = sim->sessions->of[due->actor].wakes_ns;
    if (wakes_ns[1] == 0 || (due->argument != ACTION_SESSIONS && !due_of_connection(due)))
        return false;
    int64_t due_ns = wakes_ns[due->argument == ACTION_SESSIONS || shape_joins_nodes(sim->shape, due->connection)];
    if (due_ns > sim->now_ns)
        event_queue_push(&sim->queue, due_ns, due);
    return due_ns > sim->now_ns;
}

static bool sessions_permit(struct simulator *sim, const struct due *due, struct action *action)
{
    if (action->kind == ACTION_ACCEPT && !shape_joins_nodes(sim->shape, due->connection) &&
        sessions_refuse(sim, shape_actor_at(sim->shape, due->connection, 1)))
        action->kind = ACTION_REFUSE;
    if (action->kind != ACTION_SESSIONS)
        return action->kind != ACTION_SERVE || !sessions_boot_waits(sim, due->actor);
    verdicts_give(sim, action);
    return !sessions_hold(sim, due) && world_is_enabled(sim->world, action);
}

/* A broker that is fenced or not registered will still be admitted. */
static bool sessions_delay(const struct simulator *sim, uint32_t actor)
{
    return shape_is_node(sim->shape, actor) && (sim->sessions->told_fenced | sim->sessions->told_unregistered) != 0;
}

/* A closed connection does not end a session, but the other brokers notice it. */
static bool sessions_notice_kill(const struct simulator *sim, uint32_t node)
{
    return node != keeper_of(sim, node);
}

/* ---- timers of the brokers ---- */

/* A follower keeps a silent connection until its fetch times out. The requests to the controller time out sooner. */
static int64_t sessions_patience_ns(const struct simulator *sim, uint32_t connection, int64_t overdue_ns)
{
    const struct detector_config *detector = &sim->scenario->detector;
    for (unsigned end = 0; end < 2; end++) {
        uint32_t node = shape_actor_at(sim->shape, connection, end);
        if (node == controller_of(sim, node)->node || node >= scenario_brokers(sim->scenario))
            return 0;
    }
    int64_t left_ns = sim->scenario->replica_timeout_ns - detector->alpha_ns - overdue_ns;
    return left_ns < detector->interval_ns ? left_ns : detector->interval_ns;
}

/* A leader looks for followers that lag. The checks begin with the boot (ReplicaManager.scala: startup), so brokers
 * that started together check together. */
static int64_t sessions_lag_check_ns(const struct simulator *sim, const struct pending *timer)
{
    if (timer->timer != BROKER_TIMER_LAG)
        return 0;
    int64_t from_ns = sim->sessions->of[timer->actor].booted_ns, every_ns = timer->max_ns;
    if (from_ns == 0)
        from_ns =
            -(int64_t)draw_below(draw_keyed(sim->options.seed, DRAW_DETECTOR, OWN_IDENTITY, 0), (uint64_t)every_ns);
    return every_ns - (sim->now_ns - from_ns) % every_ns;
}

const struct behaviour behaviour_sessions = {
    .bytes = sessions_bytes,
    .begin = sessions_begin,
    .due = sessions_due,
    .on.observed = sessions_observed,
    .on.crashed = sessions_crashed,
    .on.woken = sessions_woken,
    .on.fault = sessions_fault,
    .on.heard = sessions_heard,
    .on.holds = sessions_hold,
    .on.permits = sessions_permit,
    .on.delays = sessions_delay,
    .on.timer_ns = sessions_lag_check_ns,
    .on.patience_ns = sessions_patience_ns,
    .on.leave_ns = sessions_leave,
    .on.notices_kill = sessions_notice_kill,
};
