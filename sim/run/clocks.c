/* Simulates wrong clocks on a node, for the faults `clock-jump` and `clock-drift`. The state of a clock follows from
 * the faults that are active at its node:
 *
 * - Jumps add up. Each one is undone when its fault ends.
 * - Of several drifts, the latest one applies. When the last one ends, the wall clock is set right, as a time service
 *   would do. The monotonic clock keeps what it has gained or lost. */
#include "sim/run/clocks.h"

#include "models/base/check.h"
#include "sim/world/shape/shape_clocks.h"

int64_t clocks_drifted_now_ns(const struct simulator *sim, uint32_t actor)
{
    return shape_is_node(sim->shape, actor) ? node_clock_monotonic_ns(&sim->clocks[actor], sim->now_ns) : sim->now_ns;
}

int64_t clocks_drifted_due_ns(const struct simulator *sim, uint32_t actor, int64_t reading_ns)
{
    if (!shape_is_node(sim->shape, actor) || reading_ns == NS_NEVER)
        return reading_ns;
    const struct node_clock *clock = &sim->clocks[actor];
    if (reading_ns <= node_clock_monotonic_ns(clock, sim->now_ns))
        return sim->now_ns;
    int64_t due_ns = ns_later(clock->since_ns, intmath_mul_div(reading_ns - clock->monotonic_ns, CLOCK_RIGHT_PPM,
                                                               CLOCK_RIGHT_PPM + clock->gain_ppm));
    if (due_ns != NS_NEVER && node_clock_monotonic_ns(clock, due_ns) < reading_ns) /* it was rounded down */
        due_ns++;
    CHECK(due_ns > sim->now_ns);
    return due_ns;
}

bool clocks_mislead(const struct simulator *sim, uint32_t actor)
{
    return shape_is_node(sim->shape, actor) && !shape_tolerates_drift(sim->shape, sim->clocks[actor].gain_ppm);
}

/* The simulated write-back follows the true time. */
static bool is_write_back(const struct simulator *sim, const struct due *timer)
{
    return timer->connection == BROKER_TIMER_WRITE_BACK && sim->scenario->model == MODEL_BROKER;
}

/* Moves the timers of a node, and the events of its detectors, to their true times at the present rate. */
static void events_move(struct simulator *sim, uint32_t node)
{
    struct host_slot *host = &sim->host_slots[node];
    for (uint64_t slot = 0; slot < sim->queue.slots.count; slot++) {
        struct due due;
        event_handle event = event_queue_look(&sim->queue, slot, &due);
        if (event == 0 || due.actor != node)
            continue;
        if (due.kind == DUE_HEARTBEAT_SEND || due.kind == DUE_HEARTBEAT_CHECK) {
            heartbeat_move(sim, &due, event);
        } else if (due.kind == DUE_APPLY && due.argument == ACTION_TIMER && host->timer[due.connection] == event &&
                   !is_write_back(sim, &due)) {
            CHECK(event_queue_cancel(&sim->queue, event));
            host->timer[due.connection] =
                event_queue_push(&sim->queue, clocks_due_ns(sim, node, host->timer_ns[due.connection]), &due);
        }
    }
}

static void rate_change(struct simulator *sim, uint32_t node, int64_t gain_ppm)
{
    struct node_clock *clock = &sim->clocks[node];
    clock->monotonic_ns = node_clock_monotonic_ns(clock, sim->now_ns);
    clock->since_ns = sim->now_ns;
    clock->gain_ppm = gain_ppm;
    sim->drifted = true;
    events_move(sim, node);
}

void clocks_update(struct simulator *sim, uint32_t node)
{
    CHECK(shape_is_node(sim->shape, node));
    struct node_clock *clock = &sim->clocks[node];
    const struct scenario_fault *drift = NULL;
    int64_t jumps_ns = 0;
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        const struct scenario_fault *fault = &sim->scenario->faults[target->fault];
        if (target->actor == node && fault->kind->clock == FAULT_CLOCK_JUMPS)
            jumps_ns += fault->jump_ns;
        if (target->actor == node && fault->kind->clock == FAULT_CLOCK_DRIFTS)
            drift = fault;
    }
    int64_t gain_ppm = drift != NULL ? drift->factor_ppm - CLOCK_RIGHT_PPM : 0;
    if (gain_ppm != clock->gain_ppm)
        rate_change(sim, node, gain_ppm);
    if (drift == NULL)
        sim->host_slots[node].corrected_ns = node_clock_monotonic_ns(clock, sim->now_ns) - sim->now_ns;
    int64_t lead_ns = jumps_ns - sim->host_slots[node].corrected_ns;
    if (lead_ns > clock->wall_lead_ns)
        clock->advanced_ns = ns_later(clock->advanced_ns, lead_ns - clock->wall_lead_ns);
    clock->wall_lead_ns = lead_ns;
    sim->clocked = !sim->options.untimed_inputs;
    if (sim->clocked)
        world_use_clocks(sim->world, sim->clocks);
}
