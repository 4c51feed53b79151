/* One search: from the start of the world, level by level, until no state is left or a limit is reached. Each finished
 * level covers a set of schedules. explore.h describes the idea. */
#include <stdlib.h>
#include <string.h>

#include "models/base/check.h"
#include "sim/check/election_bound.h"
#include "sim/check/random_walks/random_walk.h"

/* ---- one level ---- */

/* The part of a wave that is explored: not the start. */
static struct wave wave_explored(const struct explorer *explorer, struct wave wave)
{
    if (wave.first >= explorer->first || wave.count == 0)
        return wave;
    uint32_t skipped = explorer->first - wave.first;
    return skipped >= wave.count ? (struct wave){0} : (struct wave){explorer->first, wave.count - skipped};
}

static void source_add(struct wave_work *work, uint32_t level, uint32_t depth, uint32_t cost)
{
    for (uint32_t i = 0; i < work->source_count; i++)
        if (work->sources[i].cost == cost)
            return;
    if (cost > level || depth == 0)
        return;
    struct wave wave = wave_explored(work->explorer, states_wave(&work->explorer->states, level - cost, depth - 1));
    if (wave.count == 0)
        return;
    work->sources[work->source_count++] = (struct source){.wave = wave, .cost = cost};
    work->states += wave.count;
}

static void sources_find(struct wave_work *work, uint32_t level, uint32_t depth)
{
    const struct search_rules *rules = &work->explorer->rules;
    work->source_count = 0;
    work->states = 0;
    work->depth = depth;
    source_add(work, level, depth, 0);
    source_add(work, level, depth, rules->reordering_cost);
    source_add(work, level, depth, rules->fault_cost);
    source_add(work, level, depth, rules->reordering_cost + rules->fault_cost);
}

static uint32_t dearest(const struct search_rules *rules)
{
    return rules->reordering_cost + rules->fault_cost;
}

/* The last depth at which a state of this level may have a parent in an earlier level. */
static uint32_t level_depth_max(const struct explorer *explorer, uint32_t level)
{
    uint32_t depth = 0;
    for (uint32_t cost = 1; cost <= dearest(&explorer->rules) && cost <= level; cost++) {
        const struct level *earlier = states_level(&explorer->states, level - cost);
        uint32_t end = earlier->depth + earlier->wave_count;
        depth = end > depth ? end : depth;
    }
    return depth;
}

void explorer_report(struct explorer *explorer, const struct trace_end *end)
{
    struct check_result *result = explorer->result;
    struct check_trace *trace = &result->traces[result->trace_count++];
    CHECK(result->trace_count <= CHECK_TRACES_MAX);
    trace_rebuild(explorer, end, trace);
    explorer->walks.paused = false;
    if (explorer->options->found != NULL)
        explorer->options->found(explorer->options->context, trace);
}

void explorer_report_ends(struct explorer *explorer)
{
    for (uint32_t i = 0; i < explorer->end_count; i++)
        explorer_report(explorer, &explorer->ends[i]);
    explorer->end_count = 0;
}

/* Explores all states of one cost. The level has been begun, and level 0 contains the start. */
static void level_run(struct wave_work *work, uint32_t level)
{
    struct explorer *explorer = work->explorer;
    struct states *states = &explorer->states;
    explorer->faultless = explorer->rules.in_order && level < explorer->rules.fault_cost;
    uint32_t depth = states_level(states, level)->depth + states_level(states, level)->wave_count;
    uint32_t depth_max = level_depth_max(explorer, level), reach = dearest(&explorer->rules);
    while (!explorer->stop) {
        sources_find(work, level, depth);
        if (work->states == 0 && depth > depth_max)
            break;
        if (explorer->result->largest_level < work->states)
            explorer->result->largest_level = work->states;
        work->walked = work->states > 0 && walks_run(work);
        states_begin_wave(states);
        if (work->states > 0)
            wave_run(work);
        explorer_report_ends(explorer);
        if (properties_any(explorer->on_cycles))
            cycles_find(work, states_wave(states, level, depth));
        if (level >= reach && !explorer->options->exact)
            states_forget(states, level - reach, depth - 1);
        if (level == explorer->rules.cost_max && !explorer->options->exact) /* no later level needs them */
            states_forget(states, level, depth - 1);
        if (explorer->result->depth < depth && states_wave(states, level, depth).count > 0)
            explorer->result->depth = depth;
        if (explorer->rules.takes_turns)
            random_walks_take_turn(explorer);
        depth++;
    }
}

/* ---- the start ---- */

struct world *explorer_start_world(const struct explorer *explorer)
{
    struct world *world = world_new(explorer->shape);
    if (explorer->options->start != NULL)
        world_restore(world, explorer->options->start);
    return world;
}

void explorer_start_tuple(struct explorer *explorer, uint32_t *ret_tuple)
{
    struct world *world = explorer_start_world(explorer);
    for (uint32_t part = 0; part < explorer->shape->part_count; part++) {
        uint64_t bytes;
        const void *used = world_part(world, part, &bytes);
        ret_tuple[part] = memo_content(&explorer->workers[0].stepper, part, used, bytes);
    }
    ret_tuple[explorer->shape->part_count] = 0;
    world_free(world);
}

static void start_add(struct explorer *explorer, uint32_t *tuple, struct state_link link)
{
    struct worker *worker = &explorer->workers[0];
    struct candidate candidate = {.key = worker_key(worker, worker_fingerprint(worker, tuple), tuple), .link = link};
    visited_reserve(&explorer->visited, 1);
    explorer_add(explorer, &candidate, tuple);
}

#define SETTLING_MAX 100000u /* actions after which the nodes are not expected to settle any more */

/* Adds the first state, and with `check.from: settled` the states until all nodes are connected and in sync. The last
 * one is the first that is explored. */
void explorer_start(struct explorer *explorer)
{
    uint32_t tuple[explorer->states.width], last_timer = 0, state = 0;
    struct state_link link = {.parent = UINT32_MAX};
    states_begin_level(&explorer->states, 0);
    states_begin_wave(&explorer->states);
    explorer_start_tuple(explorer, tuple);
    start_add(explorer, tuple, link);
    while (explorer->shape->scenario->check.from == CHECK_FROM_SETTLED && !explorer->stop &&
           worker_settle(&explorer->workers[0], state, &last_timer, tuple, &link)) {
        states_begin_wave(&explorer->states);
        start_add(explorer, tuple, link);
        if (explorer->states.count != ++state + 1 || state == SETTLING_MAX)
            explorer_stop(explorer, "no settled start");
    }
    explorer->first = state;
}

/* ---- searches ---- */

const char *explorer_bound_text(uint32_t bounds_hit)
{
    static const char *const texts[] = {
        [BOUND_BLOCK] = "a node or client has no room for more messages",
        [BOUND_CONNECTION] = "a connection has no room for more frames",
        [BOUND_DISK] = "a disk has no room for more records",
        [BOUND_MONITOR] = "too many messages to follow",
    };
    uint32_t bound = (uint32_t)__builtin_ctz(bounds_hit);
    CHECK(bound < sizeof texts / sizeof *texts && texts[bound] != NULL);
    return texts[bound];
}

uint32_t faults_most(const struct world_shape *shape)
{
    const struct scenario_check *check = &shape->scenario->check;
    const uint32_t kinds[] = {check->kills, check->power_offs, shape->pair_count > 0 ? check->stops : 0,
                              check->disconnects, shape->pair_count > 0 ? check->suspicions : 0, check->disk_errors,
                              check->promotions};
    uint32_t most = 0, in_all = check->faults < CHECK_IN_ROUNDS ? check->faults : CHECK_UNLIMITED;
    for (unsigned i = 0; i < sizeof kinds / sizeof *kinds && most != CHECK_UNLIMITED; i++)
        most = kinds[i] < CHECK_IN_ROUNDS ? most + kinds[i] : CHECK_UNLIMITED;
    return most < in_all ? most : in_all;
}

#define ALL_LEVELS UINT32_MAX

/* The schedules that are covered when all levels up to this one were explored. */
static struct check_round round_of(const struct explorer *explorer, uint32_t level)
{
    const struct search_rules *rules = &explorer->rules;
    uint32_t most = faults_most(explorer->shape);
    struct check_round round = {
        .faults = most,
        .reorderings = rules->reordering_cost == 0 ? rules->reorderings_max : level,
        .slow_disks = rules->disks_last,
        .reduced = rules->reduced && (rules->reordering_cost > 0 || rules->reorderings_max > 0),
        .states = explorer_states(explorer),
        .transitions = explorer->result->transitions,
    };
    if (level == ALL_LEVELS)
        round.reorderings = rules->reorderings_max;
    else if (rules->fault_cost > 0) {
        uint32_t faults = level / rules->fault_cost;
        round.faults = faults < most ? faults : most;
        if (rules->reordering_cost > 0)
            round.reorderings = level - round.faults * rules->fault_cost;
    }
    return round;
}

void explorer_add_round(struct explorer *explorer, struct check_round round)
{
    struct check_result *result = explorer->result;
    for (uint32_t i = 0; i < result->round_count; i++)
        if (result->rounds[i].reorderings == CHECK_UNLIMITED && !result->rounds[i].reduced &&
            result->rounds[i].faults >= round.faults)
            return; /* an earlier stage has covered it */
    if (round.faults == 0 && faults_most(explorer->shape) > 0)
        return; /* each cluster is expected to work without faults */
    struct check_round *rounds = realloc(result->rounds, (result->round_count + 1) * sizeof *rounds);
    CHECK(rounds != NULL);
    rounds[result->round_count++] = round;
    result->rounds = rounds;
    if (explorer->options->covered != NULL)
        explorer->options->covered(explorer->options->context, &round);
}

void search_open(struct explorer *explorer, const struct search_rules *rules)
{
    const struct check_options *options = explorer->options;
    explorer->rules = *rules;
    explorer->stop = false;
    explorer->stopped_by = NULL;
    explorer->bounds_hit = 0;
    explorer->world_full = false;
    elections_limit(explorer, elections_default(explorer->shape, !rules->in_order));
    visited_init(&explorer->visited, &explorer->memory, options->fingerprint_bits ? options->fingerprint_bits : 128,
                 options->exact);
    walks_open(&explorer->walks, &explorer->memory);
    states_init(&explorer->states, &explorer->memory, explorer->shape->part_count + 1 + TUPLE_SUMMANDS);
}

/* Adds the first state a second time, in the mode in which a fault follows. */
static void start_faulty(struct explorer *explorer)
{
    struct states *states = &explorer->states;
    uint32_t tuple[states->width];
    memcpy(tuple, states_tuple(states, explorer->first), sizeof tuple);
    tuple[explorer->shape->part_count] = TURN_FAULT_FOLLOWS;
    start_add(explorer, tuple, *states_link(states, explorer->first));
}

/* Explores one level after the other. Returns true if no state is left. */
static bool levels_run(struct explorer *explorer, struct wave_work *work)
{
    uint32_t empty = 0, reach = dearest(&explorer->rules), begins;
    explorer_start(explorer);
    begins = states_level(&explorer->states, 0)->wave_count - 1;
    for (uint32_t level = 0; !explorer->stop; level++) {
        uint32_t before = explorer->states.count;
        explorer->result->unfinished = round_of(explorer, level);
        if (level > 0) {
            states_begin_level(&explorer->states, begins);
            states_begin_wave(&explorer->states);
        }
        if (explorer->rules.reduced && level == explorer->rules.fault_cost)
            start_faulty(explorer);
        level_run(work, level);
        if (explorer->stop)
            break;
        if (explorer->bounds_hit == 1u << BOUND_ELECTIONS) {
            elections_note_cut(explorer);
        } else if (explorer->bounds_hit != 0) {
            explorer_stop(explorer, explorer_bound_text(explorer->bounds_hit));
            explorer->world_full = true;
            break;
        }
        empty = explorer->states.count > before ? 0 : empty + 1;
        if (empty >= reach && level >= reach) {
            bool complete = explorer->rules.reorderings_max == CHECK_UNLIMITED &&
                            (!explorer->rules.reduced || faults_most(explorer->shape) == CHECK_UNLIMITED);
            if (!complete)
                explorer_add_round(explorer, round_of(explorer, ALL_LEVELS));
            return complete;
        }
        explorer_add_round(explorer, round_of(explorer, level));
        if (level == explorer->rules.cost_max)
            break;
    }
    return false;
}

void search_close(struct explorer *explorer)
{
    if (explorer->memory.bytes > explorer->result->bytes)
        explorer->result->bytes = explorer->memory.bytes;
    explorer->result->states += explorer_states(explorer);
    walks_close(&explorer->walks);
    states_clear(&explorer->states);
    visited_clear(&explorer->visited);
}

bool search_run(struct wave_work *work, const struct search_rules *rules)
{
    search_open(work->explorer, rules);
    bool complete = levels_run(work->explorer, work);
    search_close(work->explorer);
    return complete;
}
