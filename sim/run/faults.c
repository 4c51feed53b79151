/* The fault schedule: begins and ends the faults of the scenario. The times of a fault come from its own random stream,
 * so they do not change when another fault is added. Its other random numbers depend only on its name, its target and
 * the number of earlier occurrences, not on the state of the cluster. An occurrence is skipped, and recorded as such in
 * the history, if the previous one is still active or if no target is available. For example, a dead process cannot be
 * paused.
 *
 * A repetition without some occurrences has the same schedule, and numbers the occurrences in the same way. The list
 * of the earlier run decides which of them begin, so the gap that an omitted one leaves is not filled by another. */
#include <string.h>

#include "models/base/check.h"
#include "models/base/intmath.h"
#include "models/base/units.h"
#include "sim/run/workers/autoscaler.h"
#include "sim/run/clocks.h"
#include "sim/run/faults/kinds.h"
#include "sim/run/faults.h"
#include "sim/run/guest/guest_connections.h"
#include "sim/world/guest.h"
#include "sim/world/shape/shape_zones.h"

#define PPM INT64_C(1000000)
#define RESET_NS (200 * NS_PER_MS) /* a node is assumed to send a packet within this time */

static void fault_push(struct simulator *sim, int64_t time_ns, uint32_t fault)
{
    sim->calm_ns = time_ns < sim->calm_ns ? time_ns : sim->calm_ns;
    event_queue_push(&sim->queue, time_ns, &(struct due){.kind = DUE_FAULT, .argument = fault});
}

static int64_t fault_next(struct simulator *sim, uint32_t fault)
{
    return variate_at(&sim->scenario->faults[fault].at, stream_next(&sim->faults[fault].schedule));
}

/* Schedules the next occurrence of a recurring fault after `after_ns`, unless that is too late. */
static void fault_recur(struct simulator *sim, uint32_t fault, int64_t after_ns)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    int64_t next_ns = ns_later(after_ns, fault_next(sim, fault));
    int64_t until_ns = scenario->until_ns > 0 ? scenario->until_ns : sim->scenario->duration_ns;
    if (next_ns <= until_ns)
        fault_push(sim, next_ns > sim->now_ns ? next_ns : sim->now_ns + 1, fault);
}

/* Schedules the next failure after a repair. A repetition counts from the repair in the earlier run. */
static void fault_renew(struct simulator *sim, uint32_t fault)
{
    fault_recur(sim, fault, sim->faults[fault].ended_ns > 0 ? sim->faults[fault].ended_ns : sim->now_ns);
}

void faults_init(struct simulator *sim)
{
    sim->calm_ns = NS_NEVER;
    for (uint32_t fault = 0; fault < sim->scenario->fault_count; fault++) {
        const struct scenario_fault *scenario = &sim->scenario->faults[fault];
        struct fault_state *it = &sim->faults[fault];
        it->identity = digest_bytes(scenario->name, strlen(scenario->name), 0).low;
        stream_seed(&it->schedule, sim->options.seed, DRAW_FAULT, it->identity);
        if (scenario->recurring)
            fault_recur(sim, fault, scenario->from_ns);
        else if (!scenario->when.given)
            fault_push(sim, fault_next(sim, fault), fault);
        else
            sim->calm_ns = 0;
    }
    sim->armed = sim->wires != NULL ? sim->scenario->guest->own_faults : sim->scenario->fault_count;
    triggers_update(sim);
}

void fault_triggered(struct simulator *sim, uint32_t fault)
{
    simulator_record(sim, &(struct history_event){.kind = HISTORY_FAULT_TRIGGERED, .fault = fault});
    fault_push(sim, ns_later(sim->now_ns, fault_next(sim, fault)), fault);
}

/* ---- begin and end for one target ---- */

static void fault_record(struct simulator *sim, enum history_kind kind, const struct fault_target *target)
{
    uint8_t clock = sim->scenario->faults[target->fault].kind->clock;
    if (clock != FAULT_CLOCK_RIGHT)
        clocks_update(sim, target->actor);
    if (clock != FAULT_CLOCK_JUMPS) /* no recovery waits for a wall clock */
        reviews_disturbed(sim);
    FOR_HOOKS(sim, fault)
        on->fault(sim, target, kind == HISTORY_FAULT_BEGINS);
    simulator_record(sim, &(struct history_event){
                              .kind = kind, .fault = target->fault, .actor = target->actor, .value = target->other});
}

/* A link's impairments are listed at its higher-numbered end, because a client has far fewer links than a node. */
static struct vector *impaired_links(const struct simulator *sim, const struct fault_target *link)
{
    return &sim->host_slots[link->actor > link->other ? link->actor : link->other].impaired;
}

/* The index of a target, or the number of all targets if the fault is no longer active there. */
static uint64_t fault_target_find(const struct vector *targets, uint32_t fault, uint32_t actor, uint32_t other)
{
    uint64_t index = 0;
    for (; index < targets->count; index++) {
        const struct fault_target *target = vector_at(targets, index);
        if (target->fault == fault && target->actor == actor && target->other == other)
            break;
    }
    return index;
}

void fault_started(struct simulator *sim, uint32_t fault, uint32_t actor, uint32_t other)
{
    struct fault_target target = {
        .fault = fault, .actor = (uint16_t)actor, .other = (uint16_t)other, .ends_ns = NS_NEVER};
    *(struct fault_target *)vector_push(&sim->targets) = target;
    sim->faults[fault].active++;
    if (sim->scenario->faults[fault].kind->impairs)
        *(struct fault_target *)vector_push(impaired_links(sim, &target)) = target;
    if (sim->scenario->faults[fault].kind->slows != FAULT_SLOWS_NOTHING)
        *(uint32_t *)vector_push(&sim->host_slots[actor].slowing) = fault;
    if (sim->scenario->faults[fault].kind->slows == FAULT_SLOWS_DISK)
        pending_disk_speed(sim, actor, sim->scenario->faults[fault].factor_ppm, PPM);
    fault_record(sim, HISTORY_FAULT_BEGINS, &target);
    reviews_fault(sim, &target);
    heartbeat_wake(sim, &target);
}

static void slowing_remove(struct vector *slowing, uint32_t fault)
{
    uint64_t index = 0;
    while (index < slowing->count && *(const uint32_t *)vector_at(slowing, index) != fault)
        index++;
    vector_remove(slowing, index, 1);
}

static void fault_ended(struct simulator *sim, uint64_t index)
{
    struct fault_target target = *(const struct fault_target *)vector_at(&sim->targets, index);
    CHECK(sim->faults[target.fault].active > 0);
    vector_remove(&sim->targets, index, 1);
    sim->faults[target.fault].active--;
    if (sim->scenario->faults[target.fault].kind->impairs) {
        struct vector *links = impaired_links(sim, &target);
        vector_remove(links, fault_target_find(links, target.fault, target.actor, target.other), 1);
    }
    if (sim->scenario->faults[target.fault].kind->slows != FAULT_SLOWS_NOTHING)
        slowing_remove(&sim->host_slots[target.actor].slowing, target.fault);
    if (sim->scenario->faults[target.fault].kind->slows == FAULT_SLOWS_DISK)
        pending_disk_speed(sim, target.actor, PPM, sim->scenario->faults[target.fault].factor_ppm);
    fault_record(sim, HISTORY_FAULT_ENDS, &target);
    sim->faults[target.fault].quiet_until_ns = ns_later(sim->now_ns, sim->scenario->faults[target.fault].gap_ns);
    if (sim->scenario->faults[target.fault].renews && sim->faults[target.fault].active == 0)
        fault_renew(sim, target.fault);
}

void fault_ends_later(struct simulator *sim, uint32_t fault, uint32_t actor, uint32_t other)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    const struct host_slot *host = &sim->host_slots[actor];
    uint32_t lane = fault_crashes_producer(scenario) ? sim->shape->actors[actor].lane : 0; /* all restart together */
    uint64_t identity = sim->host_slots[actor - lane].identity;
    bool at_once = scenario->kind->scope != FAULT_OF_ACTORS || scenario->together || scenario->target.zone != 0;
    if (!scenario->ends)
        return;
    uint64_t target = at_once ? 0 : digest_u64(identity, identity);
    int64_t length_ns = variate_at(&scenario->length, fault_draw(sim, fault, ASK_LENGTH, target));
    uint64_t index = fault_target_find(&sim->targets, fault, actor, other);
    if (index < sim->targets.count)
        ((struct fault_target *)vector_at(&sim->targets, index))->ends_ns = ns_later(sim->now_ns, length_ns);
    event_queue_push(&sim->queue, ns_later(sim->now_ns, length_ns),
                     &(struct due){.kind = DUE_FAULT_OVER,
                                   .argument = fault,
                                   .actor = (uint16_t)actor,
                                   .connection = other,
                                   .generation = host->generation});
}

/* Ends the faults of an actor that cannot outlast its process, such as `pause`. */
void fault_end_of_process(struct simulator *sim, uint32_t actor)
{
    for (uint64_t index = sim->targets.count; index-- > 0;) {
        const struct fault_target *target = vector_at(&sim->targets, index);
        if (target->actor == actor && sim->scenario->faults[target->fault].kind->of_process)
            fault_ended(sim, index);
    }
}

void fault_end_halt(struct simulator *sim, uint32_t actor)
{
    if (!sim->host_slots[actor].halted)
        return;
    sim->host_slots[actor].halted = false;
    reviews_disturbed(sim);
    stop_apply(sim, actor, ACTION_RESTART);
}

/* A process that is still booting can die, too. Only a node that serves can crash in the world, so it serves now. */
static void fault_ends_boot(struct simulator *sim, uint32_t actor)
{
    struct action serve = {.kind = ACTION_SERVE, .actor = (uint16_t)actor};
    fault_end_halt(sim, actor);
    if (event_queue_cancel(&sim->queue, sim->host_slots[actor].boot))
        simulator_apply(sim, &serve);
}

/* The time until the restart of a real program counts from the end of its processes. */
static bool fault_hit_program(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    if (guest_is_down(sim))
        return false;
    fault_started(sim, fault, actor, actor);
    if (sim->scenario->faults[fault].kind->effects & FAULT_CRASHES) {
        guest_crash(sim, fault);
        fault_end_of_process(sim, actor);
    } else {
        fault_ends_later(sim, fault, actor, actor);
    }
    return true;
}

/* A process that outlives the beginning of its shutdown runs again. */
static void fault_wake(struct simulator *sim, uint32_t actor)
{
    for (uint64_t index = 0; index < sim->targets.count && sim->host_slots[actor].stop != 0; index++) {
        const struct fault_target *target = vector_at(&sim->targets, index);
        const struct fault_kind *kind = sim->scenario->faults[target->fault].kind;
        if (target->actor == actor && kind->of_process && (kind->effects & FAULT_SILENCES))
            kind->end(sim, target->fault, actor);
    }
}

/* Returns false if the fault has no effect on this actor now. */
static bool fault_hit(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    const struct fault_kind *kind = sim->scenario->faults[fault].kind;
    if (fault_signals_program(&sim->scenario->faults[fault]))
        return fault_hit_program(sim, fault, actor);
    bool crashes_later = kind->disk == FAULT_FAILS_DISK; /* at its first error, so a boot goes on */
    if ((kind->effects & FAULT_CRASHES) && !crashes_later)
        fault_ends_boot(sim, actor);
    if (sim->status != SIMULATOR_RUNNING)
        return false;
    const struct action serve = {.kind = ACTION_SERVE, .actor = (uint16_t)actor};
    bool reached = actor >= sim->shape->actor_count || world_actor_up(sim->world, actor) ||
                   kind->disk == FAULT_DAMAGES_DISK || kind->slows == FAULT_SPEEDS_ARRIVALS ||
                   (kind->slows == FAULT_SLOWS_CPU && autoscaler_keeps_off(sim, actor)) ||
                   (crashes_later && world_is_enabled(sim->world, &serve));
    bool zone_is_off = kind == &fault_power_off && sim->scenario->faults[fault].target.zone != 0;
    if (!reached && zone_is_off && !autoscaler_keeps_off(sim, actor)) {
        sim->host_slots[actor].silent = true; /* it is already down, and cannot restart until its zone has power */
        network_power_lost(sim, actor);
    } else if (!reached || (kind->begin != NULL && !kind->begin(sim, fault, actor))) {
        return false;
    }
    fault_started(sim, fault, actor, actor);
    if ((kind->effects & FAULT_CRASHES) && !crashes_later) {
        fault_wake(sim, actor);
        fault_end_of_process(sim, actor);
    }
    if (kind->ends_with == NULL)
        fault_ended(sim, sim->targets.count - 1);
    else
        fault_ends_later(sim, fault, actor, actor);
    return true;
}

void fault_again(struct simulator *sim, const struct due *due)
{
    uint32_t generation = sim->host_slots[due->actor].generation;
    sim->host_slots[due->actor].stop = 0;
    sim->scenario->faults[due->argument].kind->begin(sim, due->argument, due->actor);
    /* Faults may have begun since the shutdown did. The next process may be up already. */
    if (!world_actor_up(sim->world, due->actor) || sim->host_slots[due->actor].generation != generation)
        fault_end_of_process(sim, due->actor);
}

/* ---- one target after the other ---- */

#define TURN_POLL_NS (100 * NS_PER_MS) /* interval between checks whether the next target can follow */

static bool fault_hit_next(struct simulator *sim, uint32_t fault)
{
    uint64_t *waiting = &sim->faults[fault].waiting;
    bool hit = false;
    while (*waiting != 0 && !hit) {
        uint32_t node = (uint32_t)__builtin_ctzll(*waiting);
        *waiting &= *waiting - 1;
        hit = fault_hit(sim, fault, node);
    }
    return hit;
}

static void fault_turn_at(struct simulator *sim, uint32_t fault, int64_t time_ns)
{
    event_queue_push(&sim->queue, time_ns, &(struct due){.kind = DUE_FAULT_TURN, .argument = fault});
}

void fault_turn(struct simulator *sim, uint32_t fault)
{
    if (sim->faults[fault].waiting == 0)
        return; /* all faults were ended at the end of the load phase */
    if (sim->scenario->faults[fault].wait && !rolling_restart_may_continue(sim, fault))
        fault_turn_at(sim, fault, sim->now_ns + TURN_POLL_NS);
    else
        fault_hit_next(sim, fault);
}

/* ---- begin and end of a fault ---- */

static bool fault_begin_targets(struct simulator *sim, uint32_t fault)
{
    struct chosen target = fault_choose(sim, fault, ASK_TARGETS, &sim->scenario->faults[fault].target);
    if (target.selector->kind == SELECT_DEPENDENCY)
        return fault_hit(sim, fault, sim->shape->actor_count + target.selector->client);
    bool hit = false;
    for (uint32_t actor = 0; actor < sim->shape->actor_count; actor++) {
        if (!chosen_has(sim, &target, actor))
            continue;
        if (sim->scenario->faults[fault].kind->in_turn)
            sim->faults[fault].waiting |= UINT64_C(1) << actor;
        else
            hit = fault_hit(sim, fault, actor) || hit;
    }
    return hit || fault_hit_next(sim, fault);
}

static bool fault_strike(struct simulator *sim, uint32_t fault)
{
    switch ((enum fault_scope)sim->scenario->faults[fault].kind->scope) {
    case FAULT_OF_ACTORS:
        return fault_begin_targets(sim, fault);
    case FAULT_OF_GROUPS:
        return fault_begin_partition(sim, fault);
    case FAULT_OF_LINK:
    case FAULT_OF_BORDER:
        break;
    }
    return fault_begin_between(sim, fault);
}

static void fault_skipped(struct simulator *sim, uint32_t fault, bool active)
{
    struct history_event event = {.kind = HISTORY_FAULT_SKIPPED, .fault = fault, .value = SKIP_ACTIVE};
    if (!active)
        event.value = fault_skip_reason(sim, fault, &event.actor);
    simulator_record(sim, &event);
}

/* The occurrence that began at this time in the earlier run, or at any time if it waits for an event. NULL: none. */
static const struct occurrence *occurrence_now(const struct simulator *sim, uint32_t fault)
{
    const struct occurrence *all = sim->options.occurrences;
    bool timed = !sim->scenario->faults[fault].when.given;
    uint32_t first = 0, count = sim->options.occurrence_count;
    for (uint32_t end = count; timed && first < end;) {
        uint32_t middle = first + (end - first) / 2;
        if (all[middle].begin_ns < sim->now_ns)
            first = middle + 1;
        else
            end = middle;
    }
    for (; first < count && (!timed || all[first].begin_ns == sim->now_ns); first++)
        if (all[first].fault == fault)
            return &all[first];
    return NULL;
}

static bool fault_may_begin(struct simulator *sim, uint32_t fault)
{
    const struct fault_kind *random = sim->scenario->faults[fault].random;
    if (sim->options.occurrences == NULL)
        return random == NULL || random->may_begin == NULL || random->may_begin(sim, fault);
    const struct occurrence *earlier = occurrence_now(sim, fault);
    sim->faults[fault].ended_ns = earlier != NULL ? earlier->end_ns : 0;
    return earlier != NULL && !earlier->omitted;
}

void fault_begin(struct simulator *sim, uint32_t fault)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    if ((sim->load_over && sim->scenario->heal) || branch_lacks(sim, fault))
        return;
    sim->faults[fault].struck++;
    if (scenario->recurring && !scenario->renews)
        fault_recur(sim, fault, sim->now_ns);
    bool allowed = fault_may_begin(sim, fault);
    bool active = sim->faults[fault].active > 0 || sim->faults[fault].waiting != 0;
    bool hit = allowed && !active && fault_strike(sim, fault);
    if (!hit && allowed)
        fault_skipped(sim, fault, active);
    if (!hit && scenario->renews)
        fault_renew(sim, fault);
}

void fault_release(struct simulator *sim, uint32_t actor, uint16_t *holds)
{
    CHECK(*holds > 0);
    if (--*holds == 0)
        station_resume(sim, actor);
}

/* Reverses the effect on a target. */
static void fault_undo(struct simulator *sim, const struct fault_target *target)
{
    const struct fault_kind *kind = sim->scenario->faults[target->fault].kind;
    bool signals = fault_signals_program(&sim->scenario->faults[target->fault]);
    if (signals && (kind->effects & FAULT_CRASHES))
        guest_restart(sim);
    else if (!signals && kind->scope == FAULT_OF_ACTORS && kind->end != NULL)
        kind->end(sim, target->fault, target->actor);
    else if (kind->scope != FAULT_OF_ACTORS)
        fault_change_link(sim, target->fault, target->actor, target->other, false);
}

/* The link that a fault has left may still be degraded by others, of which the latest one applies. */
static void link_degrade(const struct simulator *sim, const struct fault_target *left)
{
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        bool same = (target->actor == left->actor && target->other == left->other) ||
                    (target->actor == left->other && target->other == left->actor);
        if (same && sim->scenario->faults[target->fault].kind->replaces)
            fault_change_link(sim, target->fault, target->actor, target->other, true);
    }
}

void fault_over(struct simulator *sim, const struct due *due)
{
    uint32_t fault = due->argument, actor = due->actor;
    uint64_t index = fault_target_find(&sim->targets, fault, actor, due->connection);
    if (index == sim->targets.count)
        return; /* the end of the load phase has already ended it */
    if (sim->scenario->faults[fault].kind->of_process && due->generation != sim->host_slots[actor].generation)
        return; /* it applied to an earlier process, which has died */
    struct fault_target target = *(const struct fault_target *)vector_at(&sim->targets, index);
    uint32_t generation = sim->host_slots[actor].generation;
    fault_undo(sim, &target);
    fault_ended(sim, index);
    if (sim->host_slots[actor].generation != generation) /* a shutdown was completed only now */
        fault_end_of_process(sim, actor);
    if (sim->scenario->faults[fault].kind->replaces)
        link_degrade(sim, &target);
    if (sim->faults[fault].waiting != 0)
        fault_turn_at(sim, fault, ns_later(sim->now_ns, sim->scenario->faults[fault].gap_ns));
}

int64_t faults_slow(const struct simulator *sim, uint32_t actor, enum fault_slows slows, int64_t length_ns)
{
    const struct vector *slowing = &sim->host_slots[actor].slowing;
    for (uint64_t i = 0; i < slowing->count; i++) {
        const struct scenario_fault *fault = &sim->scenario->faults[*(const uint32_t *)vector_at(slowing, i)];
        if (fault->kind->slows != slows)
            continue;
        bool inverse = slows == FAULT_SPEEDS_ARRIVALS;
        length_ns = intmath_mul_div(length_ns, inverse ? PPM : fault->factor_ppm, inverse ? fault->factor_ppm : PPM);
    }
    return length_ns;
}

bool faults_slow_any(const struct simulator *sim, uint32_t actor)
{
    return sim->host_slots[actor].slowing.count > 0;
}

/* The end of a `stop` can complete the shutdown. The pauses of the process then die with it. */
static void faults_heal_actor(struct simulator *sim, uint32_t actor)
{
    uint32_t generation = sim->host_slots[actor].generation;
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        bool died =
            sim->scenario->faults[target->fault].kind->of_process && sim->host_slots[actor].generation != generation;
        if (target->actor == actor && target->other == actor && !died)
            fault_undo(sim, target);
    }
}

/* Ends all faults at the end of the load phase: first those of links, then those of nodes and clients. */
void faults_heal(struct simulator *sim)
{
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        if (target->actor != target->other)
            fault_undo(sim, target);
    }
    for (uint32_t actor = 0; actor < host_slot_count(sim->shape); actor++)
        faults_heal_actor(sim, actor);
    while (sim->targets.count > 0)
        fault_ended(sim, sim->targets.count - 1);
    for (uint32_t fault = 0; fault < sim->scenario->fault_count; fault++)
        sim->faults[fault].waiting = 0;
}

/* ---- crashes and restarts of processes and machines ---- */

/* Only young records without an fsync are lost. */
void fault_draw_loss(struct simulator *sim, uint32_t fault, struct action *action)
{
    uint64_t target = sim->host_slots[action->actor].identity;
    uint32_t unsynced = world_unsynced_records(sim->world, action->actor);
    uint64_t young = pending_young_records(sim, action->actor), lost_max = unsynced < young ? unsynced : young;
    if (sim->scenario->faults[fault].keeps_written)
        lost_max = 0;
    action->kept = unsynced - (uint32_t)lost_max;
    action->kept += (uint32_t)draw_below(fault_draw(sim, fault, ASK_KEPT, target), lost_max + 1);
    if (action->kept < unsynced)
        action->torn = (uint8_t)draw_below(fault_draw(sim, fault, ASK_TORN, target), TORN_ZEROED + 1);
}

/* Chooses the part of the disk that survives the crash of a node. */
static void fault_draw_image(struct simulator *sim, uint32_t fault, struct action *action)
{
    if (fault_wipes(&sim->scenario->faults[fault], sim->options.seed, sim->now_ns) ||
        scenario_is_in_memory(sim->scenario))
        action->torn = TORN_WIPED;
    else if (action->power)
        fault_draw_loss(sim, fault, action);
}

void fault_crash(struct simulator *sim, uint32_t fault, uint32_t actor, bool power)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    struct action action = {.kind = ACTION_CRASH, .actor = (uint16_t)actor};
    action.power = power && shape_is_node(sim->shape, actor); /* a client has no disk, so it only falls silent */
    uint64_t target = sim->host_slots[actor].identity;
    if (shape_is_node(sim->shape, actor))
        fault_draw_image(sim, fault, &action);
    bool drawn_lost = draw_below(fault_draw(sim, fault, ASK_IN_FLIGHT, target), 2) == 1;
    if (scenario->in_flight == IN_FLIGHT_LOST || (scenario->in_flight == IN_FLIGHT_DRAWN && drawn_lost))
        action.argument = ACTION_IN_FLIGHT_LOST;
    sim->host_slots[actor].silent = power;
    bool killed = (scenario->kind->ways ? scenario->kind->ways[scenario->how] : scenario->kind) == &fault_kill;
    sim->host_slots[actor].unnoticed = killed && sim->scenario->ignores_kills && shape_is_node(sim->shape, actor);
    simulator_apply(sim, &action);
    if (power)
        network_power_lost(sim, actor);
}

/* A node can be killed during its shutdown. It then stays down until both faults have ended. */
static bool another_keeps_down(const struct simulator *sim, uint32_t fault, uint32_t actor)
{
    if (sim->load_over && sim->scenario->heal)
        return false;
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        if (target->actor == actor && target->fault != fault &&
            (sim->scenario->faults[target->fault].kind->effects & FAULT_CRASHES) != 0)
            return true;
    }
    return false;
}

/* A producer can restart at the very time of its crash, and must report its lost messages first. */
static void losses_report(struct simulator *sim, uint32_t actor)
{
    while (!world_actor_up(sim->world, actor) && stop_apply(sim, actor, ACTION_CONTINUE))
        sim->host_slots[actor].generation++; /* voids the token of that action */
}

void fault_restart(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    losses_report(sim, actor);
    struct action action = {.kind = ACTION_RESTART, .actor = (uint16_t)actor};
    bool silent = sim->host_slots[actor].silent != 0 || sim->host_slots[actor].unnoticed != 0;
    if (!world_is_enabled(sim->world, &action) || another_keeps_down(sim, fault, actor) ||
        sim->host_slots[actor].halted)
        return;
    sim->host_slots[actor].silent = sim->host_slots[actor].unnoticed = 0;
    reviews_restart(sim, actor);
    simulator_apply(sim, &action);
    for (uint32_t slot = 0; silent && slot < shape_slots(sim->shape, actor); slot++) {
        uint32_t connection = shape_connection_of(sim->shape, actor, slot);
        if (connection == SHAPE_NO_CONNECTION || !world_connection_open(sim->world, connection))
            continue;
        /* The restarted machine answers the next packet of the peer with a reset. Unless network.c follows these
         * packets, the peer is assumed to send one soon. */
        unsigned peer = 1u - shape_end_of(sim->shape, connection, actor);
        if (lane_of(sim, connection, 1U - peer)->forgotten)
            continue;
        network_notice_at(sim, connection, peer, sim->now_ns + RESET_NS, false);
    }
}
