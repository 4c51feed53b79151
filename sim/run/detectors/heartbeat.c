/* Runs the failure detectors (models/detector) at each end of a connection and delivers their heartbeats. Heartbeats
 * use the same lanes as frames, but they are not part of the world, because the core of the broker never sees them.
 * Each detector has its own heartbeats and events. If it suspects the peer, it closes the connection or only tells its
 * node (sim/world/suspicion.h). The node trusts the peer when all detectors do.
 *
 * The clocks of real nodes do not start at the same moment. Each end therefore sends heartbeats and checks at a random
 * phase, which is drawn when it opens. So a fault at a fixed time falls at a different point between two checks for
 * each seed. Only nodes that have `started_together` poll at the same times.
 *
 * If a queue has an `election.timeout`, the first detector between nodes acts after the shortest one without any byte,
 * regardless of its kind.
 *
 * All times of a detector are readings of the monotonic clock at its end (clocks.h).
 *
 * A paused process sends no heartbeats and makes no checks. Its first check after the pause is late, but heartbeats
 * that arrived during the pause are in the buffers of its sockets and count from their arrival.
 *
 * A producer of a log runs as one client for each partition, but a real one has one connection to each broker. So only
 * that many of its clients always exchange heartbeats. The other connections are spare: their detectors start when a
 * fault hits the producer, the node or the link, because nothing else could make them act. */
#include "models/base/check.h"
#include "models/base/digest.h"
#include "models/detector/detector.h"
#include "sim/run/clocks.h"
#include "sim/run/detectors/detectors.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/suspicion.h"

#define HEARTBEAT_BYTES 8                         /* an AMQP frame without a body (4.2.7) */
#define HEARTBEAT_IDENTITY UINT64_C(0x6265617473) /* separates these random numbers from others of the lane */

/* A heartbeat that arrives for one detector at one end. The stations must not take its argument for an action. */
static struct due heartbeat_due(const struct simulator *sim, uint32_t connection, unsigned end, uint32_t detector)
{
    return token_of(sim, connection, end, DUE_HEARTBEAT_ARRIVES, ACTION_KINDS + detector);
}

static uint32_t heartbeat_owner(const struct due *due)
{
    return due->argument - ACTION_KINDS;
}

static const struct detector_config *heartbeat_detector(const struct simulator *sim, const struct due *due)
{
    return watcher_config(sim->shape, due->connection, heartbeat_owner(due));
}

static struct watcher *heartbeat_watcher(const struct simulator *sim, const struct due *due)
{
    return watcher_at(sim, due->connection, due->end, heartbeat_owner(due));
}

static bool heartbeat_is_first_of_nodes(const struct simulator *sim, const struct due *due)
{
    return shape_joins_nodes(sim->shape, due->connection) && heartbeat_owner(due) == 0;
}

static int64_t heartbeat_now_ns(const struct simulator *sim, const struct due *due)
{
    return clocks_now_ns(sim, due->actor);
}

/* Schedules another event of the same detector. */
static event_handle heartbeat_push(struct simulator *sim, enum due_kind kind, const struct due *due, int64_t time_ns)
{
    struct due next = *due;
    next.kind = (uint8_t)kind;
    next.value = (uint64_t)time_ns;
    return event_queue_push(&sim->queue, clocks_due_ns(sim, due->actor, time_ns), &next);
}

void heartbeat_move(struct simulator *sim, const struct due *due, event_handle event)
{
    struct watcher *watcher = heartbeat_watcher(sim, due);
    CHECK(event_queue_cancel(&sim->queue, event));
    event_handle moved = heartbeat_push(sim, (enum due_kind)due->kind, due, (int64_t)due->value);
    if (watcher->check == event)
        watcher->check = moved;
}

/* ---- an end opens ---- */

static struct client_timers heartbeat_timers(const struct simulator *sim, const struct due *due)
{
    if (shape_is_node(sim->shape, due->actor) || client_access(sim->shape, due->actor)->timers == TIMERS_PERIODIC)
        return (struct client_timers){0};
    return client_timers_of(sim->shape, due->actor);
}

/* For the `opening`th time that the end opens (from 0): the time until the detector's first check (1 ns to an
 * interval), or until its first heartbeat if it does not check at intervals. */
static int64_t detector_phase_ns(const struct simulator *sim, const struct due *due, uint64_t opening)
{
    const struct detector_config *detector = heartbeat_detector(sim, due);
    int64_t own_ns = heartbeat_timers(sim, due).check_ns, check_ns = own_ns > 0 ? own_ns : detector_check_ns(detector);
    uint64_t identity = lane_of(sim, due->connection, due->end)->identity;
    uint64_t index = (uint64_t)heartbeat_owner(due) << 32 | opening;
    if (detector->kind == DETECTOR_MONITOR && sim->scenario->started_together &&
        sim->host_slots[due->actor].generation == 0 && shape_joins_nodes(sim->shape, due->connection)) {
        int64_t shared_ns = (int64_t)draw_below(draw_keyed(sim->options.seed, DRAW_DETECTOR, 0, 0), (uint64_t)check_ns);
        return check_ns - (heartbeat_now_ns(sim, due) + shared_ns) % check_ns;
    }
    uint64_t bits = draw_keyed(sim->options.seed, DRAW_DETECTOR, identity, index);
    return 1 + (int64_t)draw_below(bits, (uint64_t)(check_ns > 0 ? check_ns : detector->interval_ns));
}

/* The silence after which the detector acts; 0: its kind decides. */
static int64_t heartbeat_silence_ns(const struct simulator *sim, const struct due *due)
{
    if (!shape_is_node(sim->shape, due->actor))
        return heartbeat_timers(sim, due).silence_ns;
    return heartbeat_is_first_of_nodes(sim, due) ? sim->shape->silence_ns : 0;
}

/* Whether each heartbeat sets the time of the next check. */
static bool heartbeat_sets_check(const struct simulator *sim, const struct due *due)
{
    return heartbeat_silence_ns(sim, due) == 0 && detector_check_ns(heartbeat_detector(sim, due)) == 0;
}

/* Checks when the detector suspects the peer, unless a heartbeat arrives before. If it suspects the peer already, it
 * checks at once whether that is over. */
static void heartbeat_await(struct simulator *sim, const struct due *due)
{
    struct watcher *watcher = heartbeat_watcher(sim, due);
    int64_t check_ns = watcher->deadline_ns;
    int64_t now_ns = heartbeat_now_ns(sim, due);
    if (watcher->watch.suspects || check_ns < now_ns)
        check_ns = now_ns;
    event_queue_cancel(&sim->queue, watcher->check);
    watcher->check = heartbeat_push(sim, DUE_HEARTBEAT_CHECK, due, check_ns);
}

/* Tells the history that a node suspects or trusts another. */
static void heartbeat_record(struct simulator *sim, enum history_kind kind, uint32_t connection, unsigned end)
{
    if (!shape_joins_nodes(sim->shape, connection))
        return;
    simulator_record(sim, &(struct history_event){.kind = kind,
                                                  .actor = shape_actor_at(sim->shape, connection, end),
                                                  .value = shape_actor_at(sim->shape, connection, 1u - end)});
}

static void heartbeat_begin(struct simulator *sim, const struct due *due, uint64_t opening)
{
    const struct detector_config *detector = heartbeat_detector(sim, due);
    struct watcher *watcher = heartbeat_watcher(sim, due);
    int64_t phase_ns = detector_phase_ns(sim, due, opening), silence_ns = heartbeat_silence_ns(sim, due);
    int64_t now_ns = heartbeat_now_ns(sim, due);
    struct client_timers timers = heartbeat_timers(sim, due);
    int64_t send_ns = timers.send_ns > 0 ? timers.send_ns : detector_send_ns(detector);
    int64_t first_ns = silence_ns > 0 && timers.check_ns == 0 ? silence_ns : phase_ns;
    heartbeat_push(sim, DUE_HEARTBEAT_SEND, due, ns_later(now_ns, 1 + (phase_ns - 1) % send_ns));
    watch_opened(&watcher->watch);
    if (detector_counts_bytes(detector))
        watch_allow(&watcher->watch, detector_spare_misses(detector));
    else
        watcher_open(watcher, detector, now_ns);
    if (heartbeat_sets_check(sim, due))
        heartbeat_await(sim, due);
    else
        heartbeat_push(sim, DUE_HEARTBEAT_CHECK, due, ns_later(now_ns, first_ns));
}

static void detectors_start(struct simulator *sim, uint32_t connection, unsigned end)
{
    uint64_t opening = lane_of(sim, connection & ~UINT32_C(1), end)->openings++;
    bool watched = false;
    lane_of(sim, connection, end)->heard_ns = clocks_now_ns(sim, shape_actor_at(sim->shape, connection, end));
    for (uint32_t i = 0; i < watchers_count(sim->shape, connection); i++) {
        struct due due = heartbeat_due(sim, connection, end, i);
        if (!detector_watches(heartbeat_detector(sim, &due)))
            continue;
        heartbeat_begin(sim, &due, opening);
        watched = true;
    }
    if (watched)
        heartbeat_record(sim, HISTORY_CONNECTED, connection, end);
}

/* Whether it is a spare connection whose detectors have not started. */
static bool connection_sleeps(const struct simulator *sim, uint32_t connection)
{
    const struct shape_actor *client = &sim->shape->actors[shape_actor_at(sim->shape, connection, 0)];
    return sim->calm_links && client->lane >= scenario_brokers(sim->scenario) &&
           sim->scenario->producers[client->group].stage == 0 && !lane_of(sim, connection, 0)->woken;
}

static void connection_wake(struct simulator *sim, uint32_t connection)
{
    if (connection == SHAPE_NO_CONNECTION || !connection_sleeps(sim, connection) ||
        !world_connection_open(sim->world, connection))
        return;
    lane_of(sim, connection, 0)->woken = 1;
    for (unsigned end = 0; end < 2; end++)
        if (world_end_is_open(sim->world, connection, end))
            detectors_start(sim, connection, end);
}

static bool end_is_troubled(const struct simulator *sim, uint32_t connection, unsigned end)
{
    uint32_t actor = shape_actor_at(sim->shape, connection, end);
    const struct lane *lane = lane_of(sim, connection, end);
    return lane->cuts > 0 || lane_is_slowed(lane) || sim->host_slots[actor].pauses > 0 ||
           !world_actor_up(sim->world, actor) || clocks_mislead(sim, actor);
}

void heartbeat_opened(struct simulator *sim, uint32_t connection, unsigned end)
{
    if (!connection_sleeps(sim, connection))
        detectors_start(sim, connection, end);
    else if (end_is_troubled(sim, connection, 0) || end_is_troubled(sim, connection, 1))
        connection_wake(sim, connection);
}

void heartbeat_wake(struct simulator *sim, const struct fault_target *target)
{
    const struct world_shape *shape = sim->shape;
    if (!sim->scenario->has_logs || target->actor >= shape->actor_count)
        return;
    if (target->actor != target->other)
        for (uint32_t turn = 0; turn < 2; turn++)
            connection_wake(sim, shape_connection_between(shape, target->actor, target->other, turn));
    else
        for (uint32_t slot = 0; slot < shape_slots(shape, target->actor); slot++)
            connection_wake(sim, shape_connection_of(shape, target->actor, slot));
}

/* ---- sending and checking ---- */

/* Whether this is still an open end of the connection that the detector watches, and its process runs. A paused process
 * gets the event when it continues. */
static bool heartbeat_lives(struct simulator *sim, const struct due *due)
{
    if (due->generation != sim->generations[due->connection] ||
        !world_end_is_open(sim->world, due->connection, due->end))
        return false;
    if (sim->host_slots[due->actor].pauses == 0)
        return true;
    station_wait(sim, due);
    return false;
}

/* The judge sees the decision of a detector that counts bytes. True: it decided to act. */
static bool heartbeat_judged(struct simulator *sim, const struct due *due,
                             struct observation (*decide)(struct watch *watch))
{
    watchers_catch_up(sim, due->connection, due->end);
    struct observation decision = decide(&heartbeat_watcher(sim, due)->watch);
    decision.actor = due->actor;
    decision.connection = shape_slot_at(sim->shape, due->connection, due->end);
    simulator_judge(sim, &decision);
    return decision.value == 1;
}

static void heartbeat_judge_times(struct simulator *sim, const struct due *due)
{
    const struct watcher *watcher = heartbeat_watcher(sim, due);
    if (watcher->unjudged || !watcher->periods_judged)
        watcher_judge(sim, due->connection, due->end, heartbeat_owner(due));
}

static void heartbeat_transmit(struct simulator *sim, const struct due *due, uint64_t number)
{
    unsigned to = 1u - due->end;
    if (lane_of(sim, due->connection, to)->forgotten && !shape_is_node(sim->shape, due->actor) &&
        sim->shape->client[due->actor - sim->shape->node_count].member.surveys) {
        lane_of(sim, due->connection, to)->sent_ns = sim->now_ns;
        return; /* such a member sends nothing while it waits for an answer, so it provokes no reset */
    }
    uint64_t identity = digest_u64(lane_of(sim, due->connection, to)->identity, HEARTBEAT_IDENTITY);
    uint64_t index = lane_of(sim, due->connection & ~UINT32_C(1), to)->heartbeats++;
    struct due arrives = heartbeat_due(sim, due->connection, to, heartbeat_owner(due));
    arrives.value = number;
    network_transmit(sim, &arrives, identity, index, HEARTBEAT_BYTES);
    sim->totals.heartbeats++;
    sim->totals.frames++;
    sim->totals.frame_bytes += HEARTBEAT_BYTES;
}

/* A detector that counts heartbeats expects them at whole intervals of the sender's clock. After a pause, the sender
 * omits those that it missed. */
void heartbeat_send(struct simulator *sim, const struct due *due)
{
    const struct detector_config *detector = heartbeat_detector(sim, due);
    int64_t every_ns = detector_send_ns(detector), send_ns = heartbeat_now_ns(sim, due);
    if (!heartbeat_lives(sim, due))
        return;
    heartbeat_judge_times(sim, due);
    struct client_timers timers = heartbeat_timers(sim, due);
    if (!detector_counts_bytes(detector)) {
        send_ns -= (send_ns - (int64_t)due->value) % every_ns;
        heartbeat_transmit(sim, due, 1 + (uint64_t)(send_ns / every_ns));
    } else if (timers.send_ns > 0) {
        every_ns = timers.send_ns;
        heartbeat_transmit(sim, due, 0);
    } else if (timers.when_idle) {
        const struct lane *outward = lane_of(sim, due->connection, 1);
        every_ns = detector->timeout_ns;
        if (sim->now_ns - outward->sent_ns >= every_ns)
            heartbeat_transmit(sim, due, 0);
        send_ns = outward->sent_ns;
    } else if (heartbeat_judged(sim, due, watch_beat)) {
        heartbeat_transmit(sim, due, 0);
    }
    heartbeat_push(sim, DUE_HEARTBEAT_SEND, due, ns_later(send_ns, every_ns));
}

/* A peer that closed the connection sends no heartbeats, but it was heard: the verdict stays as it is. */
static bool heartbeat_suspects(struct simulator *sim, const struct due *due)
{
    const struct detector_config *detector = heartbeat_detector(sim, due);
    const struct lane *lane = lane_of(sim, due->connection, due->end);
    int64_t silence_ns = heartbeat_silence_ns(sim, due), now_ns = heartbeat_now_ns(sim, due);
    if (silence_ns == 0 && detector_counts_bytes(detector))
        return heartbeat_judged(sim, due, watch_look);
    if (lane->ended)
        return heartbeat_watcher(sim, due)->watch.suspects;
    if (silence_ns > 0)
        return ns_later(lane->heard_ns, silence_ns) <= now_ns;
    return heartbeat_watcher(sim, due)->deadline_ns <= now_ns;
}

/* After a silence that was too long, the end looks for a sign of life as often as the peer sends one. */
static void heartbeat_check_again(struct simulator *sim, const struct due *due)
{
    const struct detector_config *detector = heartbeat_detector(sim, due);
    int64_t silence_ns = heartbeat_silence_ns(sim, due), now_ns = heartbeat_now_ns(sim, due);
    int64_t over_ns = ns_later(lane_of(sim, due->connection, due->end)->heard_ns, silence_ns);
    int64_t every_ns = silence_ns > 0 ? detector_send_ns(detector) : detector_check_ns(detector);
    int64_t own_ns = heartbeat_timers(sim, due).check_ns;
    if (own_ns > 0)
        heartbeat_push(sim, DUE_HEARTBEAT_CHECK, due, ns_later(now_ns, own_ns));
    else
        heartbeat_push(sim, DUE_HEARTBEAT_CHECK, due, over_ns > now_ns ? over_ns : ns_later(now_ns, every_ns));
}

/* Only the first suspicion of a peer counts for the measures. */
static void heartbeat_close(struct simulator *sim, const struct due *due)
{
    bool of_nodes = shape_joins_nodes(sim->shape, due->connection);
    enum action_kind kind = of_nodes ? suspicion_action(sim->shape, heartbeat_owner(due)) : ACTION_GIVE_UP;
    if (!watchers_suspect(sim, due->connection, due->end))
        heartbeat_record(sim, HISTORY_GAVE_UP, due->connection, due->end);
    simulator_apply(sim, &(struct action){.kind = (uint8_t)kind, .connection = due->connection, .end = due->end});
}

static void heartbeat_change_verdict(struct simulator *sim, const struct due *due, bool suspects)
{
    bool before = watchers_suspect(sim, due->connection, due->end);
    heartbeat_watcher(sim, due)->watch.suspects = suspects;
    if (!suspects && heartbeat_sets_check(sim, due))
        heartbeat_await(sim, due);
    if (watchers_suspect(sim, due->connection, due->end) == before)
        return;
    enum action_kind kind = suspects ? ACTION_SUSPECT : ACTION_TRUST;
    heartbeat_record(sim, suspects ? HISTORY_SUSPECTED : HISTORY_TRUSTED, due->connection, due->end);
    simulator_apply(sim, &(struct action){.kind = (uint8_t)kind, .connection = due->connection, .end = due->end});
}

static bool heartbeat_has_patience(const struct simulator *sim, const struct due *due)
{
    return sim->hooks->patience_ns != NULL && heartbeat_is_first_of_nodes(sim, due);
}

/* Whether a node keeps a silent connection for now. It then checks again. */
static bool heartbeat_postpones(struct simulator *sim, const struct due *due)
{
    struct watcher *watcher = heartbeat_watcher(sim, due);
    if (!heartbeat_has_patience(sim, due) || !heartbeat_sets_check(sim, due) || watcher->watch.suspects)
        return false;
    int64_t now_ns = heartbeat_now_ns(sim, due);
    int64_t wait_ns = sim->hooks->patience_ns(sim, due->connection, now_ns - watcher->deadline_ns);
    if (wait_ns > 0)
        watcher->check = heartbeat_push(sim, DUE_HEARTBEAT_CHECK, due, ns_later(now_ns, wait_ns));
    return wait_ns > 0;
}

void heartbeat_check(struct simulator *sim, const struct due *due)
{
    if (!heartbeat_lives(sim, due))
        return;
    heartbeat_judge_times(sim, due);
    bool suspects = heartbeat_suspects(sim, due);
    if (suspects && heartbeat_postpones(sim, due))
        return;
    if (suspects && !heartbeat_detector(sim, due)->only_suspects) {
        heartbeat_close(sim, due);
        return;
    }
    if (!heartbeat_sets_check(sim, due))
        heartbeat_check_again(sim, due);
    if (suspects != heartbeat_watcher(sim, due)->watch.suspects)
        heartbeat_change_verdict(sim, due, suspects);
}

/* ---- arrivals ---- */

/* The first heartbeats can arrive before the end is open. */
static void heartbeat_heard(struct simulator *sim, const struct due *due, uint64_t number)
{
    const struct detector_config *detector = heartbeat_detector(sim, due);
    lane_heard(sim, lane_of(sim, due->connection, due->end), due->actor);
    if (detector_counts_bytes(detector) || !world_end_is_open(sim->world, due->connection, due->end))
        return;
    watcher_hear(heartbeat_watcher(sim, due), detector, number, heartbeat_now_ns(sim, due));
    if (heartbeat_is_first_of_nodes(sim, due))
        FOR_HOOKS(sim, heard)
            on->heard(sim, due->actor, shape_actor_at(sim->shape, due->connection, 1U - due->end),
                      clocks_due_ns(sim, due->actor, heartbeat_watcher(sim, due)->deadline_ns));
    if (heartbeat_sets_check(sim, due))
        heartbeat_await(sim, due);
}

/* Nodes that keep a silent connection send no real heartbeats on it, so none makes TCP back off. */
static bool heartbeat_vanishes(const struct simulator *sim, const struct due *due)
{
    return heartbeat_has_patience(sim, due) && lane_of(sim, due->connection, due->end)->cuts > 0 &&
           sim->hooks->patience_ns(sim, due->connection, 0) > 0;
}

void heartbeat_arrive(struct simulator *sim, const struct due *due)
{
    if (due->generation != sim->generations[due->connection] || heartbeat_vanishes(sim, due))
        return;
    if (!network_holds_up(sim, due)) {
        heartbeat_heard(sim, due, due->value);
        return;
    }
    struct watcher *watcher = heartbeat_watcher(sim, due);
    watcher->held = due->value;
    watcher->held_generation = due->generation;
}

void heartbeat_released(struct simulator *sim, uint32_t connection, unsigned end)
{
    for (uint32_t i = 0; i < watchers_count(sim->shape, connection); i++) {
        struct due due = heartbeat_due(sim, connection, end, i);
        struct watcher *watcher = heartbeat_watcher(sim, &due);
        if (watcher->held > 0 && watcher->held_generation == due.generation)
            heartbeat_heard(sim, &due, watcher->held);
        watcher->held = 0;
    }
}
