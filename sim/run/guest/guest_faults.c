/* Schedules faults such as `kill` against the real client program of `crashq serve` (the guest). Also records the
 * events of its connections (wires), which can trigger faults.
 *
 * The simulator only keeps the schedule of the guest's processes. Its host follows the history: it signals them when a
 * fault begins or ends, reports GUEST_DOWN when they are gone, and starts them at EVENT_RESTARTED. */
#include "sim/run/faults.h"
#include "sim/run/guest/guest_state.h"

/* ---- events ---- */

static void guest_notify(struct simulator *sim, const struct event *event)
{
    int64_t end_ns = sim->scenario->guest->end.time_ns;
    if (end_ns != 0 && sim->now_ns > end_ns)
        return;
    simulator_record(sim, &(struct history_event){.kind = HISTORY_GUEST_EVENT, .told = event});
    triggers_happened(sim, event);
}

void wire_notify(struct simulator *sim, const struct wire *wire, enum event_kind kind, uint16_t queue)
{
    struct event event = event_new(kind, sim->shape->guest);
    event.peer = wire->node;
    event.queue = queue;
    guest_notify(sim, &event);
}

/* A client can open a new connection before it closes a silent one. */
static bool loss_replace(struct simulator *sim)
{
    struct wires *wires = sim->wires;
    if (wires->unreplaced > 0) {
        wires->unreplaced--;
        return true;
    }
    for (struct wire *wire = wires->wire; wire < wires->wire + wires->wire_count; wire++) {
        if (wire->client && !wire->replaced && (wire->ending || wire->silent_ns != 0))
            return wire->replaced = true;
    }
    return false;
}

void wire_notify_opened(struct simulator *sim, const struct wire *wire)
{
    if (loss_replace(sim))
        wire_notify(sim, wire, EVENT_RECONNECTED, EVENT_NO_QUEUE);
}

/* ---- node of program ---- */

uint64_t wires_nodes(const struct simulator *sim, uint64_t *ret_latest)
{
    const struct wires *wires = sim->wires;
    uint64_t nodes = 0;
    uint32_t used_at = 0;
    *ret_latest = 0;
    for (const struct wire *wire = wires->wire; wire < wires->wire + wires->wire_count; wire++) {
        if (!wire->client || wire->ending || wire->node_end == NODE_END_GONE)
            continue;
        nodes |= UINT64_C(1) << wire->node;
        if (wire->used_at < used_at)
            continue;
        used_at = wire->used_at;
        *ret_latest = UINT64_C(1) << wire->node;
    }
    return nodes;
}

/* ---- its processes ---- */

bool guest_is_down(const struct simulator *sim)
{
    return sim->wires->ending != 0 || sim->wires->kept_down;
}

void guest_crash(struct simulator *sim, uint32_t fault)
{
    sim->wires->ending = 1 + fault;
    sim->wires->kept_down = true;
    sim->host_slots[sim->shape->guest].generation++;
}

/* The faults can end while a process that was stopped still runs. */
static void guest_start_if_due(struct simulator *sim)
{
    struct event event = event_new(EVENT_RESTARTED, sim->shape->guest);
    if (!guest_is_down(sim))
        guest_notify(sim, &event);
}

void guest_restart(struct simulator *sim)
{
    sim->wires->kept_down = false;
    guest_start_if_due(sim);
}

void guest_down(struct simulator *sim, bool killed)
{
    struct event event = event_new(EVENT_KILLED, sim->shape->guest);
    if (sim->wires->ending == 0)
        return;
    event.fault = sim->wires->ending - 1;
    sim->wires->ending = 0;
    if (killed)
        guest_notify(sim, &event);
    if (sim->wires->kept_down)
        fault_ends_later(sim, event.fault, event.actor, event.actor);
    guest_start_if_due(sim);
}
