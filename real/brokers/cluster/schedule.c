/* Applies the faults of a scenario to real processes and network links, for `crashq live`. The same seed gives the same
 * fault times as in the simulator.
 *
 * The schedule keeps a list of hits: a fault and one of its targets. After each change it derives the state of all
 * lanes and processes from this list, so faults can overlap in any way. */
#include "real/brokers/cluster/internal.h"

#include <signal.h>

#include "models/base/bits.h"
#include "models/base/draw.h"
#include "models/base/intmath.h"
#include "real/supervisor/supervisor.h"
#include "sim/run/faults/kinds.h"
#include "sim/run/simulator.h"
#include "sim/world/parts/silent_reset.h"

#define SILENCE_POLL_NS NS_PER_S
#define SHUTDOWN_POLL_NS (100 * NS_PER_MS)
#define ASK_EVERY_NS (250 * NS_PER_MS) /* for a leader, or whether the replicas are in sync */

struct hit {
    uint32_t fault, actor, other; /* as in struct history_event */
    int64_t ends_ns;
    bool begun;
};

struct course { /* of one fault */
    struct stream times, picks;
    int64_t due_ns;
    int64_t rested_ns;            /* the end of its last hit, plus its gap */
    int64_t injected_ns, ends_ns; /* of its latest occurrence */
    uint32_t hits;
    uint32_t turns;    /* bit per node that a rolling restart has yet to hit */
    uint64_t awaited;  /* `when`: the events that must still happen */
    uint32_t triggers; /* `when`: so far */
    uint32_t leader;   /* `when`: of the queue in its `of`, when it was last asked for */
    int64_t asks_ns;   /* `when`: from then on, that answer is too old */
};

struct schedule {
    struct cluster *cluster;
    const struct scenario *scenario;
    uint32_t actors;
    struct course *courses;
    GArray *hits;
    struct lan_lanes lanes;
    struct triggers triggers;
};

static struct hit *hit_at(const struct schedule *schedule, guint index)
{
    return &g_array_index(schedule->hits, struct hit, index);
}

static int64_t schedule_now(const struct schedule *schedule)
{
    return live_now_ns(schedule->cluster->log);
}

static void schedule_log(const struct schedule *schedule, enum history_kind kind, const struct hit *hit)
{
    struct history_event event = {
        .time_ns = schedule_now(schedule), .kind = kind, .fault = hit->fault, .actor = hit->actor, .value = hit->other};
    if (kind == HISTORY_FAULT_BEGINS && schedule->scenario->faults[hit->fault].wipe_ppm > 0)
        event.time_ns = schedule->courses[hit->fault].injected_ns; /* readers repeat fault_wipes() */
    live_log_add(schedule->cluster->log, &event);
    if (schedule->cluster->user_program != NULL)
        user_program_fault_notify(schedule->cluster->user_program, &event);
}

static void course_plan(struct schedule *schedule, uint32_t index, int64_t after_ns)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[index];
    struct course *course = &schedule->courses[index];
    course->due_ns = ns_later(after_ns, variate_at(&fault->at, stream_next(&course->times)));
    if (fault->recurring && course->due_ns > (fault->until_ns > 0 ? fault->until_ns : schedule->scenario->duration_ns))
        course->due_ns = NS_NEVER;
}

/* ---- from the hits to lanes and processes ---- */

static void lane_hit(struct lan_lane *lane, const struct scenario_fault *fault, struct lan_lane usual)
{
    if (fault_effects(fault) != FAULT_DELAYS || lane->loss_ppm == LIVE_PPM) {
        lane->loss_ppm = LIVE_PPM;
        return;
    }
    if (fault->kind->replaces)
        *lane = usual;
    lane->loss_ppm += (LIVE_PPM - lane->loss_ppm) * fault->loss_ppm / LIVE_PPM;
    if (fault->latency.given)
        lane->delay_ns =
            ns_later(variate_at(&fault->latency.by, UINT64_MAX / 2), fault->latency.adds ? lane->delay_ns : 0);
}

static void lanes_hit(struct schedule *schedule, const struct hit *hit, struct lan_lane usual)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[hit->fault];
    bool silences = fault_applied(fault) == &fault_power_off && !schedule->cluster->plan->is_virtual;
    for (uint32_t peer = 0; peer < schedule->actors; peer++) {
        if (peer == hit->actor || (peer != hit->other && !silences))
            continue;
        lane_hit(&schedule->lanes.at[hit->actor][peer], fault, usual);
        if (!fault->one_way)
            lane_hit(&schedule->lanes.at[peer][hit->actor], fault, usual);
    }
}

/* `delay` and `packet-loss` come last, because a `degrade` replaces the state of a lane. */
static void lanes_derive(struct schedule *schedule)
{
    const struct scenario_fault *faults = schedule->scenario->faults;
    struct lan_lane usual = {schedule->scenario->loss_ppm, live_delay_ns(schedule->cluster->plan)};
    struct lan_lanes *lanes = &schedule->lanes;
    for (uint32_t node = 0; node < schedule->scenario->node_count; node++)
        for (uint32_t peer = node + 1; peer < schedule->actors; peer++)
            lanes->at[node][peer] = lanes->at[peer][node] = usual;
    for (guint i = 0; i < schedule->hits->len; i++)
        if (!faults[hit_at(schedule, i)->fault].kind->impairs)
            lanes_hit(schedule, hit_at(schedule, i), usual);
    for (guint i = 0; i < schedule->hits->len; i++)
        if (faults[hit_at(schedule, i)->fault].kind->impairs)
            lanes_hit(schedule, hit_at(schedule, i), usual);
    lan_change(&schedule->cluster->lan, lanes);
}

/* Jumps add up, and the latest drift applies. */
static void clock_derive(const struct schedule *schedule, uint32_t node)
{
    int64_t jump_ns = 0, gain_ppm = 0;
    for (guint i = 0; i < schedule->hits->len; i++) {
        const struct scenario_fault *fault = &schedule->scenario->faults[hit_at(schedule, i)->fault];
        if (hit_at(schedule, i)->actor == node && fault->kind == &fault_clock_jump)
            jump_ns += fault->jump_ns;
        if (hit_at(schedule, i)->actor == node && fault->kind == &fault_clock_drift)
            gain_ppm = fault->factor_ppm - LIVE_PPM;
    }
    struct member_clock *clock = &schedule->cluster->clocks[node];
    if (clock->jump_ns != jump_ns || clock->gain_ppm != gain_ppm)
        host_clock_set(node, jump_ns, gain_ppm);
    *clock = (struct member_clock){jump_ns, gain_ppm};
}

static void process_derive(const struct schedule *schedule, uint32_t actor)
{
    struct cluster *cluster = schedule->cluster;
    bool down = false, paused = false, stalled = false;
    int64_t stalls_until_ns = 0;
    int64_t factor_ppm = LIVE_PPM;
    cluster->alarms[actor] = 0;
    for (guint i = 0; i < schedule->hits->len; i++) {
        const struct scenario_fault *fault = &schedule->scenario->faults[hit_at(schedule, i)->fault];
        if (hit_at(schedule, i)->actor != actor)
            continue;
        down |= (fault_effects(fault) & FAULT_CRASHES) != 0;
        paused |= fault->kind == &fault_pause && !fault->target.program;
        stalled |= fault->kind == &fault_stall;
        if (fault->kind == &fault_stall && cluster->plan->is_virtual)
            stalls_until_ns = MAX(stalls_until_ns, hit_at(schedule, i)->ends_ns);
        if (fault->kind == &fault_alarm || fault->kind == &fault_full_disk)
            cluster->alarms[actor] |= fault->kind == &fault_alarm ? ALARM_MEMORY : ALARM_DISK;
        if (fault->kind->slows != FAULT_SLOWS_NOTHING)
            factor_ppm = intmath_mul_div(factor_ppm, fault->factor_ppm, LIVE_PPM);
    }
    cluster_pause(cluster, actor, paused && !down);
    if (actor < schedule->scenario->node_count)
        clock_derive(schedule, actor);
    if (actor < schedule->scenario->node_count && cluster->plan->is_virtual) /* only a disk can slow a node */
        host_disk_slow(actor, MAX(factor_ppm, 1));
    cluster->log->orders[actor].stalled = stalled;
    cluster->log->orders[actor].stalls_until_ns = stalls_until_ns;
    cluster->log->orders[actor].factor_ppm = MAX(factor_ppm, 1);
    bool needed = actor < schedule->scenario->node_count || cluster->log->stage < STAGE_COUNT_REST;
    struct member *member = &cluster->members[actor];
    if (member->ended_ns == 0)
        return;
    if (!member->wanted)
        member->due_ns = live_clock_ns();
    member->wanted = needed && !down;
}

/* The roles of the program are one actor, but the crash of one role does not end the pause of another. */
static bool fault_spares_role(const struct schedule *schedule, const struct scenario_fault *crash,
                              const struct scenario_fault *other)
{
    const struct scenario_program *program = &schedule->scenario->program;
    return crash->target.program && other->target.program &&
           (scenario_parts(program, &crash->target) & scenario_parts(program, &other->target)) == 0;
}

static void hit_begin(const struct schedule *schedule, struct hit *hit)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[hit->fault];
    struct cluster *cluster = schedule->cluster;
    hit->begun = true;
    cluster->shaken |=
        MAX(hit->actor, hit->other) < schedule->scenario->node_count && (fault_effects(fault) & FAULT_BLOCKS) == 0;
    schedule_log(schedule, HISTORY_FAULT_BEGINS, hit);
    if ((fault_effects(fault) & FAULT_CRASHES) == 0)
        return;
    bool graceful = fault_applied(fault) == &fault_stop &&
                    (hit->actor < schedule->scenario->node_count || cluster->log->by_library);
    cluster->members[hit->actor].wipes |=
        fault_wipes(fault, cluster->plan->seed, schedule->courses[hit->fault].injected_ns);
    if (fault_applied(fault) == &fault_power_off)
        cluster_power_off(cluster, hit->actor);
    else if (fault->target.program)
        user_program_end(cluster->user_program, fault);
    else
        cluster_end(cluster, hit->actor, graceful ? cluster->plan->broker->stop_signal : SIGKILL);
    for (guint i = 0; i < schedule->hits->len; i++) {
        struct hit *other = hit_at(schedule, i);
        const struct scenario_fault *earlier = &schedule->scenario->faults[other->fault];
        if (other->actor == hit->actor && earlier->kind->of_process && !fault_spares_role(schedule, fault, earlier))
            other->ends_ns = 0;
    }
}

/* The lanes change first, so that a machine without power sends no reset. */
static void schedule_apply(struct schedule *schedule)
{
    lanes_derive(schedule);
    for (guint i = 0; i < schedule->hits->len; i++)
        if (!hit_at(schedule, i)->begun)
            hit_begin(schedule, hit_at(schedule, i));
    for (uint32_t actor = 0; actor < schedule->actors; actor++)
        process_derive(schedule, actor);
}

/* ---- targets ---- */

struct choice { /* of one occurrence */
    const struct schedule *schedule;
    uint64_t key;
    uint32_t queue, leader; /* the last answer of the cluster */
    bool leaderless;
};

static node_set choice_leader(struct choice *choice, uint32_t queue)
{
    const struct cluster *cluster = choice->schedule->cluster;
    if (choice->queue != queue)
        choice->leader =
            cluster->user_program != NULL ? user_program_leader(cluster->user_program) : cluster_leader(cluster, queue);
    choice->queue = queue;
    choice->leaderless |= choice->leader == LIVE_NO_NODE;
    return choice->leader == LIVE_NO_NODE ? 0 : node_bit(choice->leader);
}

static node_set choice_some(const struct choice *choice, node_set nodes, const struct scenario_selector *selector)
{
    struct stream picks;
    stream_seed(&picks, choice->key, DRAW_PICK, 0);
    uint64_t count = selector->up_to ? 1 + draw_below(stream_next(&picks), selector->count) : selector->count;
    while (count > 0 && bits_count(nodes) > count)
        nodes &= ~node_bit(draw_below(stream_next(&picks), LIVE_NODES_MAX));
    return nodes;
}

static node_set choice_nodes(struct choice *choice, const struct scenario_selector *selector)
{
    const struct scenario *scenario = choice->schedule->scenario;
    node_set all = nodes_below(scenario->node_count);
    switch (selector->kind) {
    case SELECT_ALL_NODES:
        return all;
    case SELECT_NODES:
        return selector->nodes;
    case SELECT_RANDOM_NODES:
        return choice_some(choice, all, selector);
    case SELECT_PRIMARY:
        return choice_leader(choice, selector->queue);
    case SELECT_BACKUPS:
        return choice_some(choice, scenario->queues[selector->queue].replicas & ~choice_leader(choice, selector->queue),
                           selector);
    case SELECT_REPLICAS:
        return choice_some(choice, scenario->queues[selector->queue].replicas, selector);
    case SELECT_PROGRAM_NODE:
    case SELECT_PROGRAM_NODES:
        return user_program_nodes(choice->schedule->cluster->user_program, selector->kind == SELECT_PROGRAM_NODES);
    default:
        return 0;
    }
}

/* Gives the selected actors this mark, unless they have one. */
static void choice_mark(struct choice *choice, const struct scenario_selector *selector, uint32_t *marks, uint32_t mark)
{
    const struct world_shape *shape = choice->schedule->cluster->plan->shape;
    node_set nodes = choice_nodes(choice, selector);
    for (uint32_t actor = 0; actor < shape->actor_count; actor++) {
        const struct shape_actor *it = &shape->actors[actor];
        bool of_group = selector->kind == (it->kind == CLIENT_PRODUCER ? SELECT_PRODUCER : SELECT_CONSUMER) &&
                        selector->client == it->group;
        bool selected = it->is_node ? (nodes >> actor & 1) != 0
                                    : of_group && (selector->member == 0 || selector->member == it->member + 1U);
        if (selected && marks[actor] == 0)
            marks[actor] = mark;
    }
}

/* ---- faults that wait for an event ---- */

static bool selector_has_role(const struct scenario_selector *selector)
{
    return selector->kind == SELECT_PRIMARY || selector->kind == SELECT_BACKUPS;
}

static bool event_is_crash(uint32_t event)
{
    return event == EVENT_KILLED || event == EVENT_LOST_POWER;
}

/* After a crash, the other nodes may no longer name the old leader. */
static void leaders_remember(struct schedule *schedule)
{
    for (uint32_t index = 0; index < schedule->scenario->fault_count; index++) {
        const struct scenario_trigger *when = &schedule->scenario->faults[index].when;
        if (schedule->courses[index].awaited > 0 && event_is_crash(when->event) && selector_has_role(&when->of))
            schedule->courses[index].leader = cluster_leader(schedule->cluster, when->of.queue);
    }
}

/* Each answer stems from the leader, although the producer may have it from another node. */
static bool happening_is_awaited(const struct schedule *schedule, uint32_t index, const struct happening *happening)
{
    const struct scenario_trigger *when = &schedule->scenario->faults[index].when;
    bool by_leader = when->event == EVENT_CONFIRMED || when->event == EVENT_REJECTED || when->event == EVENT_ELECTED;
    if (when->event != happening->event ||
        (when->queue != UINT32_MAX && happening->queue != EVENT_NO_QUEUE && happening->queue != when->queue))
        return false;
    if (when->anywhere || (by_leader && selector_has_role(&when->of)))
        return when->anywhere || when->of.kind == SELECT_PRIMARY;
    struct course *course = &schedule->courses[index];
    if (selector_has_role(&when->of) && !event_is_crash(when->event) && schedule_now(schedule) >= course->asks_ns) {
        course->leader = cluster_leader(schedule->cluster, when->of.queue);
        course->asks_ns = schedule_now(schedule) + ASK_EVERY_NS;
    }
    struct choice choice = {.schedule = schedule, .queue = when->of.queue, .leader = course->leader};
    uint32_t marks[LIVE_ACTORS_MAX] = {0};
    choice_mark(&choice, &when->of, marks, 1);
    return marks[happening->actor] != 0;
}

static uint64_t events_awaited(const struct schedule *schedule)
{
    uint64_t events = 0;
    for (uint32_t index = 0; index < schedule->scenario->fault_count; index++)
        if (schedule->courses[index].awaited > 0)
            events |= UINT64_C(1) << schedule->scenario->faults[index].when.event;
    return events;
}

/* Gives a time to each fault whose event has happened. */
static void courses_trigger(struct schedule *schedule)
{
    if (events_awaited(schedule) == 0)
        return;
    g_autoptr(GArray) happenings = g_array_new(FALSE, FALSE, sizeof(struct happening));
    triggers_read(&schedule->triggers, happenings);
    for (guint i = 0; i < happenings->len; i++)
        for (uint32_t index = 0; index < schedule->scenario->fault_count; index++) {
            struct course *course = &schedule->courses[index];
            if (course->awaited == 0 ||
                !happening_is_awaited(schedule, index, &g_array_index(happenings, struct happening, i)) ||
                --course->awaited > 0)
                continue;
            const struct scenario_trigger *when = &schedule->scenario->faults[index].when;
            course->awaited = ++course->triggers < when->times ? when->nth : 0;
            schedule_log(schedule, HISTORY_FAULT_TRIGGERED, &(struct hit){.fault = index});
            course_plan(schedule, index, schedule_now(schedule));
        }
    triggers_await(&schedule->triggers, events_awaited(schedule));
}

/* ---- begin and end ---- */

static int64_t fault_end_ns(struct schedule *schedule, uint32_t index)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[index];
    if (fault->seen_by == SEEN_BY_BROKER_ONLY)
        return schedule_now(schedule) + SILENCE_POLL_NS;
    if (!fault->ends)
        return fault->kind->ends_with == NULL ? 0 : NS_NEVER;
    struct course *course = &schedule->courses[index];
    if (!fault->together || course->hits == 0)
        course->ends_ns = ns_later(schedule_now(schedule), variate_at(&fault->length, stream_next(&course->picks)));
    return course->ends_ns;
}

static void hit_add(struct schedule *schedule, struct hit hit)
{
    g_array_append_val(schedule->hits, hit);
    schedule->courses[hit.fault].hits++;
}

/* Returns the reason for the case that it has no effect. */
static enum fault_skip actor_fault_inject(struct schedule *schedule, uint32_t index, uint32_t actor)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[index];
    if (fault->kind != &fault_corrupt && schedule->cluster->members[actor].pid == 0)
        return SKIP_DOWN;
    if ((fault_effects(fault) & FAULT_CRASHES) != 0)
        leaders_remember(schedule);
    if (fault->kind == &fault_corrupt &&
        !damage_hide(schedule->cluster, actor, fault, stream_next(&schedule->courses[index].picks)))
        return SKIP_NO_DATA;
    if (fault->kind != &fault_disconnect || cluster_disconnect(schedule->cluster, actor, fault))
        hit_add(schedule,
                (struct hit){.fault = index, .actor = actor, .other = actor, .ends_ns = fault_end_ns(schedule, index)});
    return SKIP_DISCONNECTED;
}

/* `ours` and `theirs` mark the actors at the two ends of a fault. */
static bool link_is_chosen(const struct scenario_fault *fault, const uint32_t *ours, const uint32_t *theirs,
                           uint32_t from, uint32_t to)
{
    if (ours[from] == 0)
        return false;
    if (fault->kind->scope == FAULT_OF_LINK)
        return fault->any_peer || theirs[to] != 0;
    return fault->kind->scope == FAULT_OF_BORDER ? ours[to] == 0 : ours[to] > ours[from];
}

static void links_fault_inject(struct schedule *schedule, uint32_t index, struct choice *choice)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[index];
    uint32_t ours[LIVE_ACTORS_MAX] = {0}, theirs[LIVE_ACTORS_MAX] = {0};
    uint8_t scope = fault->kind->scope;
    for (uint32_t group = 0; group < fault->group_count; group++)
        for (uint32_t i = 0; i < fault->groups[group].count; i++)
            choice_mark(choice, &fault->groups[group].members[i], ours, group + 1);
    if (scope != FAULT_OF_GROUPS)
        choice_mark(choice, &fault->target, ours, 1);
    choice->key++; /* the other end is drawn independently */
    if (scope == FAULT_OF_LINK)
        choice_mark(choice, &fault->other, theirs, 1);
    int64_t ends_ns = fault_end_ns(schedule, index);
    bool once = fault->kind->impairs && !fault->one_way; /* even if a link is chosen from both its ends */
    for (uint32_t from = 0; from < schedule->actors; from++)
        for (uint32_t to = 0; to < schedule->actors; to++) {
            if (once && to < from && link_is_chosen(fault, ours, theirs, to, from))
                continue;
            bool exists = from != to && MIN(from, to) < schedule->scenario->node_count;
            if (exists && link_is_chosen(fault, ours, theirs, from, to))
                hit_add(schedule, (struct hit){.fault = index, .actor = from, .other = to, .ends_ns = ends_ns});
        }
}

static void turn_take(struct schedule *schedule, uint32_t index)
{
    struct course *course = &schedule->courses[index];
    for (; course->turns != 0 && course->hits == 0; course->turns &= course->turns - 1)
        actor_fault_inject(schedule, index, (uint32_t)__builtin_ctz(course->turns));
}

static bool turn_is_due(struct schedule *schedule, uint32_t index, int64_t now_ns)
{
    struct course *course = &schedule->courses[index];
    if (course->turns == 0 || course->hits > 0 || now_ns < course->rested_ns)
        return false;
    if (!schedule->scenario->faults[index].wait || cluster_is_in_sync(schedule->cluster))
        return true;
    course->rested_ns = schedule_now(schedule) + ASK_EVERY_NS;
    return false;
}

static void fault_inject(struct schedule *schedule, uint32_t index)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[index];
    struct course *course = &schedule->courses[index];
    struct choice choice = {.schedule = schedule, .key = stream_next(&course->picks), .queue = UINT32_MAX};
    struct hit skipped = {.fault = index, .other = SKIP_DOWN};
    uint32_t targets[LIVE_ACTORS_MAX] = {0};
    if (fault->kind->scope != FAULT_OF_ACTORS) {
        links_fault_inject(schedule, index, &choice);
        skipped.other = SKIP_NO_LINK;
    } else {
        choice_mark(&choice, &fault->target, targets, 1);
    }
    for (uint32_t actor = 0; actor < schedule->actors; actor++) {
        if (targets[actor] == 0)
            continue;
        skipped.actor = actor;
        if (fault->kind->in_turn)
            course->turns |= 1u << actor;
        else
            skipped.other = actor_fault_inject(schedule, index, actor);
    }
    turn_take(schedule, index);
    course->injected_ns = schedule_now(schedule);
    skipped.other = choice.leaderless ? SKIP_NO_LEADER : skipped.other;
    if (course->hits == 0)
        schedule_log(schedule, HISTORY_FAULT_SKIPPED, &skipped);
}

/* The parts of `chaos` follow each other. */
static bool chaos_permits(const struct schedule *schedule, const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < schedule->scenario->fault_count; i++)
        if (schedule->scenario->faults[i].entry == fault->entry &&
            (schedule->courses[i].hits > 0 || schedule_now(schedule) < schedule->courses[i].rested_ns))
            return false;
    for (guint i = 0; fault->keep_majority && i < schedule->hits->len; i++)
        if (MIN(hit_at(schedule, i)->actor, hit_at(schedule, i)->other) < schedule->scenario->node_count)
            return false;
    return !fault->keep_majority || cluster_serves(schedule->cluster);
}

static void fault_advance(struct schedule *schedule, uint32_t index, int64_t now_ns)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[index];
    struct course *course = &schedule->courses[index];
    int64_t due_ns = course->due_ns;
    if (turn_is_due(schedule, index, now_ns))
        turn_take(schedule, index);
    if (due_ns > now_ns)
        return;
    course->due_ns = NS_NEVER;
    if (course->hits > 0 || course->turns != 0)
        schedule_log(schedule, HISTORY_FAULT_SKIPPED, &(struct hit){.fault = index, .other = SKIP_ACTIVE});
    else if (fault->random != &fault_chaos || chaos_permits(schedule, fault))
        fault_inject(schedule, index);
    if (fault->recurring && (!fault->renews || course->hits == 0))
        course_plan(schedule, index, due_ns);
}

/* How much longer a fault lasts because the user's program has not yet reacted to it; 0: it can end. */
static int64_t hit_extension_ns(const struct schedule *schedule, const struct hit *hit, int64_t now_ns)
{
    const struct scenario_fault *fault = &schedule->scenario->faults[hit->fault];
    const struct cluster *cluster = schedule->cluster;
    if (fault->kind == &fault_stop && fault->target.program)
        return cluster->members[hit->actor].pid != 0 ? SHUTDOWN_POLL_NS : 0;
    bool is_silent = fault->seen_by == SEEN_BY_BROKER_ONLY && user_program_is_silenced(cluster->user_program);
    return is_silent && now_ns - schedule->courses[hit->fault].injected_ns < SILENCE_ALLOWED_NS ? SILENCE_POLL_NS : 0;
}

/* A silent connection is an active fault until the program closes it or runs out of time, and a stop is one until the
 * processes are gone. The load phase is extended by the same amount, so a run only pays for the time that it needs. */
static void hits_extend(struct schedule *schedule, int64_t now_ns)
{
    for (guint i = 0; i < schedule->hits->len; i++) {
        struct hit *hit = hit_at(schedule, i);
        int64_t more_ns = hit->ends_ns <= now_ns ? hit_extension_ns(schedule, hit, now_ns) : 0;
        if (more_ns == 0)
            continue;
        hit->ends_ns = now_ns + more_ns;
        schedule->cluster->load_ns = ns_later(schedule->cluster->load_ns, more_ns);
    }
}

static void hits_end(struct schedule *schedule, int64_t until_ns)
{
    guint before = schedule->hits->len;
    for (guint i = before; i-- > 0;) {
        struct hit hit = *hit_at(schedule, i);
        const struct scenario_fault *fault = &schedule->scenario->faults[hit.fault];
        if (hit.ends_ns > until_ns)
            continue;
        g_array_remove_index(schedule->hits, i);
        schedule_log(schedule, HISTORY_FAULT_ENDS, &hit);
        schedule->courses[hit.fault].hits--;
        schedule->courses[hit.fault].rested_ns = ns_later(schedule_now(schedule), fault->gap_ns);
        if (fault->renews && schedule->courses[hit.fault].hits == 0)
            course_plan(schedule, hit.fault, schedule_now(schedule));
    }
    if (schedule->hits->len < before)
        schedule_apply(schedule);
}

struct schedule *schedule_new(struct cluster *cluster)
{
    struct schedule *schedule = g_new0(struct schedule, 1);
    schedule->cluster = cluster;
    schedule->scenario = cluster->scenario;
    schedule->actors = cluster->plan->shape->actor_count;
    schedule->courses = g_new0(struct course, cluster->scenario->fault_count + 1);
    schedule->hits = g_array_new(FALSE, FALSE, sizeof(struct hit));
    for (uint32_t index = 0; index < cluster->scenario->fault_count; index++) {
        const struct scenario_fault *fault = &cluster->scenario->faults[index];
        struct course *course = &schedule->courses[index];
        uint64_t identity = digest_bytes(fault->name, strlen(fault->name), 0).low;
        stream_seed(&course->times, cluster->plan->seed, DRAW_FAULT, identity);
        stream_seed(&course->picks, cluster->plan->seed, DRAW_PICK, identity);
        course->due_ns = NS_NEVER;
        course->awaited = fault->when.given ? fault->when.nth : 0;
        if (!fault->when.given)
            course_plan(schedule, index, fault->recurring ? fault->from_ns : 0);
        if (fault->swarm && (stream_next(&course->picks) & 1) != 0)
            course->due_ns = NS_NEVER;
    }
    lanes_derive(schedule);
    triggers_init(&schedule->triggers, cluster);
    triggers_await(&schedule->triggers, events_awaited(schedule));
    return schedule;
}

void schedule_advance(struct schedule *schedule)
{
    courses_trigger(schedule);
    int64_t now_ns = schedule_now(schedule);
    hits_extend(schedule, now_ns);
    hits_end(schedule, now_ns);
    for (uint32_t index = 0; index < schedule->scenario->fault_count; index++) {
        guint before = schedule->hits->len;
        fault_advance(schedule, index, now_ns);
        if (schedule->hits->len > before)
            schedule_apply(schedule);
    }
    courses_trigger(schedule);
}

void schedule_heal(struct schedule *schedule)
{
    hits_end(schedule, NS_NEVER);
    for (uint32_t index = 0; index < schedule->scenario->fault_count; index++)
        schedule->courses[index] = (struct course){.due_ns = NS_NEVER};
    triggers_await(&schedule->triggers, 0);
}

int64_t schedule_due_ns(const struct schedule *schedule)
{
    int64_t due_ns = NS_NEVER;
    for (uint32_t index = 0; index < schedule->scenario->fault_count; index++) {
        const struct course *course = &schedule->courses[index];
        due_ns = MIN(due_ns, course->due_ns);
        if (course->turns != 0 && course->hits == 0)
            due_ns = MIN(due_ns, course->rested_ns);
    }
    for (guint i = 0; i < schedule->hits->len; i++)
        due_ns = MIN(due_ns, hit_at(schedule, i)->ends_ns);
    return due_ns;
}
