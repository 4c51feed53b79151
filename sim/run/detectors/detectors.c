/* Stores and updates the state of the failure detectors in a simulation. A watcher is one detector at one end of a
 * connection, and a lane is one direction of a connection.
 *
 * The watchers lie in the order of their lanes, so those of clients come first. Each is followed by the host's
 * account of its heartbeats, and by its arrivals. */
#include "sim/run/detectors/detectors.h"

#include "models/oracle/observed_wire.h"
#include "sim/run/detectors/detector_deadlines.h"
#include "sim/world/shape/client_setup.h"

uint32_t watchers_count(const struct world_shape *shape, uint32_t connection)
{
    return shape_joins_nodes(shape, connection) ? scenario_detector_count(shape->scenario) : 1;
}

const struct detector_config *watcher_config(const struct world_shape *shape, uint32_t connection, uint32_t detector)
{
    if (!shape_joins_nodes(shape, connection))
        return client_detector_of(shape, shape_actor_at(shape, connection, 0));
    return detector == 0 ? shape_detector(shape, connection) : scenario_detector(shape->scenario, detector);
}

static uint64_t watcher_bytes(const struct detector_config *config)
{
    return sizeof(struct watcher) + account_bytes(config) + arrivals_bytes(config);
}

struct watcher_layout watchers_lay_out(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    struct watcher_layout layout = {.client_bytes = watcher_bytes(&scenario->client_detector)};
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++) {
        layout.offsets[i] = layout.node_bytes;
        layout.node_bytes += watcher_bytes(scenario_detector(scenario, i));
    }
    return layout;
}

static uint64_t lane_offset(const struct world_shape *shape, const struct watcher_layout *layout, uint64_t lane)
{
    uint64_t client_lanes = 2 * (uint64_t)shape->client_connections;
    if (lane <= client_lanes)
        return lane * layout->client_bytes;
    return client_lanes * layout->client_bytes + (lane - client_lanes) * layout->node_bytes;
}

uint64_t watchers_bytes(const struct world_shape *shape)
{
    struct watcher_layout layout = watchers_lay_out(shape);
    return lane_offset(shape, &layout, 2 * (uint64_t)shape->connection_count);
}

struct watcher *watcher_at(const struct simulator *sim, uint32_t connection, unsigned end, uint32_t detector)
{
    uint64_t offset = lane_offset(sim->shape, &sim->watchers, 2 * (uint64_t)connection + end);
    return (void *)(sim->arrivals + offset + sim->watchers.offsets[detector]);
}

void watchers_catch_up(struct simulator *sim, uint32_t connection, unsigned end)
{
    struct watch *noted = &lane_of(sim, connection, end)->watch;
    for (uint32_t i = 0; i < watchers_count(sim->shape, connection); i++) {
        struct watch *watch = &watcher_at(sim, connection, end, i)->watch;
        if (noted->spoke)
            watch_sent(watch);
        if (noted->looks == 0)
            watch_heard(watch);
    }
    *noted = (struct watch){.looks = 1};
}

bool watchers_suspect(const struct simulator *sim, uint32_t connection, unsigned end)
{
    for (uint32_t i = 0; i < watchers_count(sim->shape, connection); i++)
        if (watcher_at(sim, connection, end, i)->watch.suspects)
            return true;
    return false;
}

/* ---- detectors that count heartbeats ---- */

static struct account *watcher_account(struct watcher *watcher)
{
    return (struct account *)(watcher + 1);
}

static struct arrivals *watcher_arrivals(struct watcher *watcher, const struct detector_config *config)
{
    return (struct arrivals *)((char *)(watcher + 1) + account_bytes(config));
}

void watcher_prefetch(const struct simulator *sim, uint32_t connection, unsigned end)
{
    struct watcher *watcher = watcher_at(sim, connection, end, 0);
    __builtin_prefetch(watcher, 1);
    __builtin_prefetch(watcher_account(watcher) + 1, 1);
    __builtin_prefetch(watcher_arrivals(watcher, watcher_config(sim->shape, connection, 0)), 1);
}

void watcher_open(struct watcher *watcher, const struct detector_config *config, int64_t now_ns)
{
    account_open(watcher_account(watcher), config, now_ns);
    arrivals_opened(watcher_arrivals(watcher, config), config, now_ns);
    watcher->deadline_ns = detector_suspects_ns(config, watcher_arrivals(watcher, config));
    watcher->unjudged = true;
}

void watcher_hear(struct watcher *watcher, const struct detector_config *config, uint64_t sequence, int64_t now_ns)
{
    struct arrivals *arrivals = watcher_arrivals(watcher, config);
    account_add(watcher_account(watcher), config, sequence, now_ns, watcher->deadline_ns);
    arrivals_heard(arrivals, config, sequence, now_ns);
    watcher->deadline_ns = detector_suspects_ns(config, arrivals);
    watcher->unjudged = account_is_due(watcher_account(watcher));
}

/* ---- for the oracle ---- */

static void time_judge(struct simulator *sim, uint32_t connection, unsigned end, enum check_subject subject,
                       int64_t expected_ns, int64_t actual_ns)
{
    struct observation seen = {.kind = OBSERVE_CHECK,
                               .actor = (uint16_t)shape_actor_at(sim->shape, connection, end),
                               .connection = shape_slot_at(sim->shape, connection, end)};
    uint32_t peer = shape_actor_at(sim->shape, connection, 1U - end);
    detector_time_encode(&seen, subject, peer, actual_ns > 0 ? actual_ns : 0, expected_ns);
    simulator_judge(sim, &seen);
}

void watcher_judge(struct simulator *sim, uint32_t connection, unsigned end, uint32_t detector)
{
    const struct detector_config *config = watcher_config(sim->shape, connection, detector);
    struct watcher *watcher = watcher_at(sim, connection, end, detector);
    if (!watcher->periods_judged) {
        time_judge(sim, connection, end, CHECKED_SEND_PERIOD, account_send_ns(config), detector_send_ns(config));
        time_judge(sim, connection, end, CHECKED_CHECK_PERIOD, account_check_ns(config), detector_check_ns(config));
    }
    if (!detector_counts_bytes(config)) {
        struct account *account = watcher_account(watcher);
        time_judge(sim, connection, end, CHECKED_SILENCE, account_deadline_ns(account, config) - account->heard_ns,
                   watcher->deadline_ns - account->heard_ns);
    }
    watcher->periods_judged = true;
    watcher->unjudged = false;
}
