/* Derives from a scenario which failures can happen, such as a power loss or a broken connection, and how long a
 * recovery may take. These answers decide which guarantees the test oracle demands. The shape is the fixed
 * configuration of a simulation (a run) or of the model checker (a check). */
#include "sim/world/shape/shape_risks.h"

#include "models/base/bits.h"
#include "models/base/intmath.h"
#include "models/base/units.h"
#include "sim/scenario/sites.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/shape/shape_clocks.h"
#include "sim/world/suspicion.h"

#define FRAME_BYTES_ABOUT 65                  /* size of a frame without the message body */
#define ONE_IN_2_40 (UINT64_MAX << (64 - 40)) /* a draw that is exceeded once in 2^40 times, which no run reaches */

bool shape_checks(const struct world_shape *shape)
{
    return shape->purpose != SHAPE_RUN;
}

bool shape_runs(const struct world_shape *shape)
{
    return shape->purpose == SHAPE_RUN || shape->scenario->check.from == CHECK_FROM_RUN;
}

static bool fault_crashes_node(const struct scenario_fault *fault)
{
    return (fault_effects(fault) & FAULT_CRASHES) && fault_hits_any_node(fault);
}

static bool stops_minority(const struct world_shape *shape)
{
    return shape_runs(shape) && scenario_stops_minority(shape->scenario) && shape->pair_count > 0;
}

bool shape_may_crash(const struct world_shape *shape, bool power)
{
    const struct scenario *scenario = shape->scenario;
    if (!power && stops_minority(shape) && (shape_may_suspect(shape) || shape_may_crash(shape, true)))
        return true;
    if (shape_checks(shape) && (power ? scenario->check.power_offs : scenario->check.kills) > 0)
        return true;
    if (shape_checks(shape) && power && scenario->check.disk_errors > 0)
        return true;
    for (uint32_t i = 0; shape_runs(shape) && i < scenario->fault_count; i++)
        if (fault_crashes_node(&scenario->faults[i]) &&
            ((fault_effects(&scenario->faults[i]) & FAULT_LOSES_POWER) != 0) == power)
            return true;
    return false;
}

bool shape_may_have_disk_fault(const struct world_shape *shape, enum fault_disk what)
{
    const struct scenario *scenario = shape->scenario;
    for (uint32_t i = 0; shape_runs(shape) && i < scenario->fault_count; i++)
        if (scenario->faults[i].kind->disk == what)
            return true;
    return shape_checks(shape) &&
           (what == FAULT_DAMAGES_DISK ? scenario->check.corruptions : scenario->check.disk_errors) > 0;
}

/* The most nodes that a fault hits in a run. */
static uint32_t fault_affects(const struct scenario *scenario, const struct scenario_fault *fault)
{
    bool one = !fault->recurring && (fault->target.kind == SELECT_PRIMARY ||
                                     (fault->target.kind == SELECT_NODES && bits_count(fault->target.nodes) == 1) ||
                                     (fault->target.kind == SELECT_RANDOM_NODES && fault->target.count == 1));
    return one && fault->when.times <= 1 ? 1 : scenario->node_count;
}

uint32_t shape_crashes(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    const struct scenario_check *check = &scenario->check;
    uint64_t crashes = shape_checks(shape) ? (uint64_t)check->kills + check->power_offs + check->disk_errors : 0;
    crashes = crashes < check->faults ? crashes : check->faults;
    for (uint32_t i = 0; shape_runs(shape) && i < scenario->fault_count; i++)
        crashes += fault_crashes_node(&scenario->faults[i]) ? fault_affects(scenario, &scenario->faults[i]) : 0;
    return crashes < NODES_MAX && !stops_minority(shape) ? (uint32_t)crashes : NODES_MAX;
}

/* The way of an operation to a follower and back has two frames, two steps and up to two fsyncs. */
bool shape_may_lag(const struct world_shape *shape, const struct scenario_queue *queue)
{
    const struct scenario *scenario = shape->scenario;
    int64_t ns = ns_later(shape_slowest_ns(shape), variate_at(&scenario->disk_fsync, ONE_IN_2_40));
    ns = ns_later(ns, variate_at(&scenario->cpu, ONE_IN_2_40));
    ns = ns_later(ns_later(ns, ns), ns_later(queue->ship_delay_ns, queue->ship_every_ns));
    ns = ns_later(ns, fsync_before_confirm(queue->fsync) ? queue->fsync_interval_ns : 0);
    return shape_runs(shape) && queue->lag_timeout_ns != 0 && queue->lag_timeout_ns <= ns;
}

uint32_t shape_disks_lost(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    uint32_t disks = 0;
    for (uint32_t i = 0; shape_runs(shape) && i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (!fault_crashes_node(fault) || !(fault->wipe || scenario_is_in_memory(scenario)))
            continue;
        disks += fault_affects(scenario, fault);
    }
    return disks;
}

bool shape_may_restart(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    if ((shape_checks(shape) && scenario->check.restarts > 0) || (stops_minority(shape) && shape_may_suspect(shape)))
        return true;
    for (uint32_t i = 0; shape_runs(shape) && i < scenario->fault_count; i++)
        if (fault_crashes_node(&scenario->faults[i]) && (scenario->faults[i].ends || scenario->heal))
            return true;
    return false;
}

bool shape_may_promote(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    bool promotes = shape_checks(shape) ? scenario->check.promotions > 0 : scenario->standby.promote_ns != 0;
    for (uint32_t i = 0; shape_runs(shape) && i < scenario->fault_count; i++)
        promotes |= fault_promotes(&scenario->faults[i]);
    return promotes && scenario_has_standby(scenario);
}

bool shape_may_fail_over(const struct world_shape *shape)
{
    return shape_may_promote(shape) && scenario_may_fail_over(shape->scenario);
}

bool shape_may_crash_clients(const struct world_shape *shape, bool producers)
{
    const struct scenario *scenario = shape->scenario;
    if (!producers && scenario->has_logs && shape->purpose == SHAPE_RUN && shape_may_fail_over(shape))
        return true; /* the members of a group restart */
    for (uint32_t i = 0; (shape_runs(shape) || shape->goals.asked) && i < scenario->fault_count; i++)
        if ((fault_effects(&scenario->faults[i]) & FAULT_CRASHES) &&
            fault_hits_any_client(scenario, &scenario->faults[i]) &&
            fault_crashes_producer(&scenario->faults[i]) == producers)
            return true;
    return false;
}

int64_t shape_slowest_ns(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    int64_t latency_ns = scenario_latency_ns(scenario, ONE_IN_2_40);
    int64_t frame_bytes = FRAME_BYTES_ABOUT + (int64_t)clients_max_size(scenario);
    if (scenario->has_logs && frame_bytes < FILL_BYTES_MAX)
        frame_bytes = FILL_BYTES_MAX;
    int64_t window_bytes = (int64_t)(shape->window_frames + OUTPUTS_MAX) * frame_bytes;
    if (window_bytes < shape->window_bytes + OUTPUTS_MAX * frame_bytes)
        window_bytes = shape->window_bytes + OUTPUTS_MAX * frame_bytes;
    if (scenario->bandwidth == 0 || scenario->bandwidth > INT64_MAX)
        return latency_ns;
    int64_t waits_ns = intmath_mul_div(window_bytes, NS_PER_S, (int64_t)scenario->bandwidth);
    return latency_ns > INT64_MAX - waits_ns ? INT64_MAX : latency_ns + waits_ns;
}

/* Whether a detector may suspect a living peer, because the network delays its heartbeats. */
static bool may_be_late(const struct world_shape *shape, const struct detector_config *detector)
{
    return shape_runs(shape) && detector_watches(detector) &&
           shape_slowest_ns(shape) >= detector_tolerance_ns(detector);
}

/* Whether a node may give up a living peer because of an `election.timeout`. On a new connection, the first heartbeat
 * is late by two delays, because the peer opens its end later. */
static bool may_seem_silent(const struct world_shape *shape)
{
    int64_t spare_ns = shape->silence_ns - detector_silence_ns(&shape->scenario->detector);
    return shape_runs(shape) && shape->silence_ns > 0 && shape_slowest_ns(shape) >= spare_ns / 2;
}

bool shape_may_disconnect(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    if (shape_checks(shape) && (scenario->check.disconnects | scenario->check.timeouts | shape->goals.timers) > 0)
        return true;
    if (shape_may_promote(shape))
        return true;
    if (!shape_runs(shape))
        return false;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (fault_effects(&scenario->faults[i]) & (FAULT_DISCONNECTS | FAULT_SILENCES | FAULT_DELAYS) &&
            !shape_clock_fault_is_unnoticed(shape, &scenario->faults[i]))
            return true;
    return scenario->loss_ppm > 0 || may_be_late(shape, clients_fastest_detector(shape)) ||
           clients_may_disconnect(shape, shape_slowest_ns(shape));
}

bool shape_hears_clients_in_time(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    return scenario->guest == NULL && scenario->loss_ppm == 0 && !may_be_late(shape, clients_fastest_detector(shape)) &&
           !clients_may_disconnect(shape, shape_slowest_ns(shape));
}

bool shape_may_suspect(const struct world_shape *shape)
{
    bool late = shape_runs(shape) && shape_slowest_ns(shape) >= suspicion_tolerance_ns(shape->scenario);
    return shape_may_disconnect(shape) || late || may_seem_silent(shape) ||
           (shape_checks(shape) && (shape->scenario->check.suspicions | shape->scenario->check.ticks) > 0);
}

/* The first connection of a broker waits for those of all clients, and then takes two frames in each direction. */
int64_t shape_session_end_min_ns(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    int64_t way_ns = shape_slowest_ns(shape);
    /* A detector is less patient before its first heartbeat. The sessions of the controller are not. */
    int64_t ns = shape->keeps_sessions ? scenario->detector.alpha_ns : suspicion_tolerance_ns(scenario);
    ns = ns < suspicion_session_ns(scenario) ? ns : suspicion_session_ns(scenario);
    if (scenario->loss_ppm > 0 || shape->silence_ns > 0 || way_ns >= ns / 8 ||
        scenario->connect_ns >= ns / 2 / shape->actor_count)
        return 0;
    return ns - 2 * way_ns;
}

/* ---- how long recovery may take ---- */

#define RECOVERY_LEAST_NS (4 * NS_PER_S) /* enough for a dozen elections and connection attempts */
#define RECOVERY_ELECTIONS 4             /* that follow each other without a result */
#define RECOVERY_DOUBLING_LATENCIES 20
#define RECOVERY_STEPS 10 /* messages, fsyncs and similar steps that follow each other */
#define LOST_IN_A_ROW_PER_BILLION 1

/* The longest time that one packet spends on retransmissions (200 ms, 400 ms, ...), ignoring cases of less than one in
 * a billion. It may wait behind an earlier packet, for which the loss of the acknowledgement counts too. */
static int64_t retransmissions_ns(uint32_t loss_ppm)
{
    uint64_t per_billion = 1000000000, failure_ppm = 2 * (uint64_t)loss_ppm - (uint64_t)loss_ppm * loss_ppm / 1000000;
    int64_t ns = 0;
    for (int64_t wait_ns = 200 * NS_PER_MS; loss_ppm > 0 && per_billion > LOST_IN_A_ROW_PER_BILLION; wait_ns *= 2) {
        per_billion = per_billion * failure_ppm / 1000000;
        ns += wait_ns;
        if (wait_ns > 1000 * NS_PER_S)
            return NS_NEVER;
    }
    return ns;
}

static int64_t slowest_queue_ns(const struct scenario *scenario)
{
    int64_t slowest_ns = 0, latency_ns = scenario_latency_ns(scenario, UINT64_MAX / 2);
    for (uint32_t queue = 0; queue < scenario_queue_total(scenario); queue++) {
        const struct scenario_queue *it = &scenario->queues[queue];
        int64_t fsync_ns = fsync_before_confirm(it->fsync) ? it->fsync_interval_ns : 0;
        int64_t ns = ns_later(ns_later(fsync_ns, it->ship_delay_ns), 2 * it->ship_every_ns);
        if (it->replication == REPLICATION_PASSIVE)
            ns = ns_later(ns, RECOVERY_ELECTIONS * variate_at(&it->on_disconnect, UINT64_MAX));
        if (it->replication == REPLICATION_PASSIVE) /* its election timer doubles until it outlasts a round trip */
            ns = ns_later(ns, RECOVERY_DOUBLING_LATENCIES * (latency_ns < NS_PER_S ? latency_ns : NS_PER_S));
        if (it->replication == REPLICATION_PASSIVE && scenario_uses_on_suspect(scenario))
            ns = ns_later(ns, variate_at(&it->on_suspect, UINT64_MAX));
        if (it->backs_off) /* one doubled wait may be left over from the faults */
            ns = ns_later(ns, RECOVERY_ELECTIONS * variate_at(&it->on_disconnect, UINT64_MAX));
        if (it->patient)
            ns = ns_later(ns, RECOVERY_ELECTIONS * variate_at(&it->on_suspect, UINT64_MAX));
        ns = ns_later(ns, variate_at(&it->timeout, UINT64_MAX));
        ns = ns_later(ns, ns_later(it->fall_back_ns, it->rules.disconnected_timeout_ns));
        ns = ns_later(ns, RECOVERY_ELECTIONS * variate_at(&it->on_refusal, UINT64_MAX));
        if (it->consumers_elect)
            ns = ns_later(ns, variate_at(&it->on_disconnect, UINT64_MAX));
        if (it->consumers_elect && it->rules.timeout_redelivers)
            ns = ns_later(ns, ns_later(it->rules.consumer_timeout_ns, it->rules.consumer_tick_ns));
        slowest_ns = ns > slowest_ns ? ns : slowest_ns;
    }
    return slowest_ns;
}

/* With fencing, a leader waits for a follower that only it has lost until that one lags. A controller that has booted
 * waits a session for the others. A broker needs an interval to stop, and then waits for the end of its last session
 * and for its next attempt to register. */
static int64_t fencing_ns(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    int64_t lag_ns = 0;
    if (!scenario_fences(scenario))
        return 0;
    for (uint32_t queue = 0; queue < scenario->queue_count && lag_ns == 0 && shape_may_suspect(shape); queue++)
        lag_ns = scenario->queues[queue].lag_timeout_ns;
    int64_t late_ns = ns_later(scenario->controller_failover_ns[1], suspicion_check_ns(scenario));
    late_ns = ns_later(late_ns, scenario->handover_lag_ns[1]);
    return ns_later(lag_ns + lag_ns / 2 + 3 * scenario->detector.interval_ns + scenario->replica_timeout_ns,
                    ns_later(suspicion_session_ns(scenario), late_ns));
}

int64_t shape_recovery_ns(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    bool silent = shape_may_suspect(shape) || shape_may_crash(shape, true) ||
                  (scenario->ignores_kills && shape_may_crash(shape, false));
    for (uint32_t i = 0; shape_runs(shape) && i < scenario->fault_count; i++) /* a zone may contain only clients */
        silent |= (fault_effects(&scenario->faults[i]) & FAULT_LOSES_POWER) != 0;
    int64_t nodes_ns = suspicion_settled_ns(scenario);
    int64_t clients_ns = clients_slowest_ns(shape);
    if (silent && (nodes_ns == NS_NEVER || !detector_watches(clients_slowest_detector(shape))))
        return NS_NEVER;
    int64_t step_ns = ns_later(shape_slowest_ns(shape), variate_at(&scenario->disk_fsync, ONE_IN_2_40));
    step_ns = ns_later(step_ns, variate_at(&scenario->cpu, ONE_IN_2_40));
    step_ns = ns_later(step_ns, retransmissions_ns(scenario->loss_ppm));
    int64_t ns = ns_later(RECOVERY_LEAST_NS, !silent ? 0 : nodes_ns > clients_ns ? nodes_ns : clients_ns);
    ns = ns_later(ns, ns_later(slowest_queue_ns(scenario), clients_pending_ns(shape)));
    ns = ns_later(ns, fencing_ns(shape));
    /* The frames of an election wait until all clients have connected again. */
    int64_t openings = RECOVERY_ELECTIONS * (int64_t)shape->client_count;
    ns = scenario->connect_ns > NS_NEVER / (openings + 1) ? NS_NEVER : ns_later(ns, openings * scenario->connect_ns);
    return step_ns > NS_NEVER / RECOVERY_STEPS ? NS_NEVER : ns_later(ns, RECOVERY_STEPS * step_ns);
}
