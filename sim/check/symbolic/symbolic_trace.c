/* Builds counterexamples for the symbolic search. Saturation keeps no parents, so this is a best-first search backwards
 * through the reached states. A candidate predecessor is a few local steps away on each level, and differs only around
 * one actor. expand.c confirms each transition, and trace.c then replays the whole path. */
#include "sim/check/symbolic/symbolic.h"

#define DISTANCE_FIRST 2u /* how often one action changes the same level: usually, and at most */
#define DISTANCE_MAX 8u
#define NO_PATH "no path to a counterexample"

/* A state from which the counterexample can be reached. */
struct waypoint {
    struct symbolic_state state; /* the key */
    const struct phase *phase;
    uint32_t next, actions[3]; /* the following waypoint, and the actions up to it; 0: none */
    uint32_t distance;         /* for the next search for predecessors */
};

struct value_past {
    uint32_t first; /* in `earlier` */
    uint32_t mark;  /* at least backtrack.mark if the value is near the target */
};

struct backtrack {
    struct intern waypoints;
    struct steady pasts, earlier; /* earlier: linked lists of arcs (earlier value, next entry) */
    struct min_heap queue;
    struct waypoint target;
    const struct phase *phase; /* of the candidates */
    uint32_t target_id, mark, actor;
    struct trace_end end;
};

static bool end_stops(struct trace_end end)
{
    return end.failure != NULL || properties_any(end.stopping);
}

static bool end_is_new(const struct symbolic *search, struct trace_end end)
{
    return end_stops(end) || properties_any(properties_without(end.breached, search->explorer->result->found));
}

static struct trace_end step_end(const struct symbolic *search, const struct memo_step *step)
{
    if (step->kind == STEP_FAILED)
        return (struct trace_end){.failure = step->u.failure};
    return explorer_breach(search->explorer, memo_breach_of(step));
}

bool trace_is_wanted(const struct symbolic *search, const struct memo_step *step)
{
    return end_is_new(search, step_end(search, step));
}

static const struct chunk *state_expand(struct symbolic *search, const struct symbolic_state *state, uint32_t faults)
{
    symbolic_poll(search);
    chunk_clear(search->worker->chunk);
    worker_expand_tuples(search->worker, &(const uint32_t *){state->tuple}, NULL, 1, faults);
    return search->worker->chunk;
}

/* Inverts the outcomes that the levels have computed so far. */
static struct backtrack *trace_open(struct symbolic *search, struct trace_end end)
{
    struct memory *memory = &search->explorer->memory;
    struct backtrack *back = search->backtrack = host_reserve(sizeof *back);
    back->end = end;
    back->queue = (struct min_heap){.array = &search->queues, .base = search->queue_count};
    intern_init(&back->waypoints, memory);
    steady_init(&back->pasts, memory, sizeof(struct value_past), INTERN_UNITS_MAX);
    steady_init(&back->earlier, memory, sizeof(struct arc), INTERN_UNITS_MAX);
    steady_append(&back->pasts, search->notes.count);
    steady_append(&back->earlier, 1);
    const struct pairs_table *table = search->outcome_of.table;
    for (const struct pairs_slot *slot = table->slots; slot <= table->slots + table->mask; slot++) {
        const struct level_outcome *to = slot->value != 0 ? steady_at(&search->outcomes, slot->value - 1) : NULL;
        for (; to != NULL && to->value != 0; to++) {
            struct value_past *past = steady_at(&back->pasts, to->value);
            struct arc entry = {slot->left, past->first};
            past->first = (uint32_t)steady_append(&back->earlier, 1);
            *(struct arc *)steady_at(&back->earlier, past->first) = entry;
        }
    }
    search->explorer->result->untraced = end_stops(end);
    saturation_publish(search);
    return back;
}

/* The property is broken even if a limit has prevented its counterexample. */
void trace_close(struct symbolic *search)
{
    struct backtrack *back = search->backtrack;
    if (back == NULL)
        return;
    properties_join(&search->explorer->result->found, back->end.breached);
    intern_clear(&back->waypoints);
    steady_clear(&back->pasts);
    steady_clear(&back->earlier);
    host_release(back, sizeof *back);
    search->backtrack = NULL;
}

static void value_mark(struct backtrack *back, uint32_t value, uint32_t distance)
{
    struct value_past *past = steady_at(&back->pasts, value);
    const struct arc *earlier = steady_at(&back->earlier, 0);
    if (past->mark >= back->mark + distance)
        return;
    past->mark = back->mark + distance;
    for (uint32_t at = past->first; at != 0 && distance > 0; at = earlier[at].child)
        value_mark(back, earlier[at].value, distance - 1);
}

static bool actor_touches(const struct world_shape *shape, uint32_t actor, uint32_t part)
{
    uint32_t connection = part - shape_part_connection(shape, 0);
    if (part < shape_part_connection(shape, 0))
        return part == actor || part == shape_part_disk(shape, actor);
    return part >= shape_part_monitor(shape) || shape_actor_at(shape, connection, 0) == actor ||
           shape_actor_at(shape, connection, 1) == actor;
}

static bool value_may_precede(void *context, uint32_t value)
{
    const struct symbolic *search = context;
    const struct backtrack *back = search->backtrack;
    const uint32_t *contents = intern_item(&search->values, value);
    bool near = ((const struct value_past *)steady_at(&back->pasts, value))->mark >= back->mark;
    for (size_t i = 0; near && i < intern_key_bytes(&search->values, value) / sizeof *contents; i++) {
        uint32_t part = contents_at(&search->explorer->contents, contents[i])->body->part;
        near =
            contents[i] == back->target.state.tuple[part] || actor_touches(search->explorer->shape, back->actor, part);
    }
    return near;
}

static bool candidates_visit(struct symbolic *search, const struct phase *phase, uint32_t distance, state_visitor visit)
{
    struct backtrack *back = search->backtrack;
    struct diagrams *store = &search->store;
    back->phase = phase;
    back->mark += DISTANCE_MAX + 1;
    uint32_t set = levels_set_of(search, &back->target.state);
    for (; set != SET_END; set = diagram_at(store, set)->arcs[0].child)
        value_mark(back, diagram_at(store, set)->arcs[0].value, distance);
    for (back->actor = 0; back->actor < search->explorer->shape->actor_count; back->actor++)
        if (levels_visit(search, phase, diagram_filter(store, phase->reached, value_may_precede, search), visit))
            return true;
    return false;
}

/* Contents are numbered as they are found, so states with low numbers tend to be close to the start. */
static void waypoint_add(struct symbolic *search, struct waypoint point)
{
    struct backtrack *back = search->backtrack;
    const size_t key_bytes = offsetof(struct waypoint, next);
    uint64_t age = 0;
    for (uint32_t part = 0; part < search->explorer->shape->part_count; part++)
        age += point.state.tuple[part] % CONTENT_INDEXES;
    point.distance = DISTANCE_FIRST;
    if (intern_find(&back->waypoints, &point, key_bytes) == 0)
        min_heap_put(&back->queue, (uint32_t)(age / 8), intern_add(&back->waypoints, &point, key_bytes, sizeof point));
}

/* Any predecessor in an earlier phase will do, so it replaces all other waypoints in the queue. */
static bool predecessor_try(struct symbolic *search, const struct symbolic_state *state)
{
    struct backtrack *back = search->backtrack;
    const struct explorer *explorer = search->explorer;
    const struct chunk *chunk = state_expand(search, state, back->target.phase->faults - back->phase->faults);
    for (uint32_t i = 0; i < chunk->candidate_count; i++) {
        uint32_t *next = chunk->tuples + (size_t)i * explorer->states.width, action = chunk->candidates[i].link.action;
        uint32_t actor = catalogue_at(&explorer->catalogue, action)->actor, again[2] = {0};
        if (slots_are_reused(search, action) && next[actor] != back->target.state.tuple[actor])
            next[actor] = slots_refuse_again(search, action, next[actor], again);
        bool same = true;
        for (uint32_t part = 0; same && part < explorer->shape->part_count; part++)
            same = levels_content(search, part, next[part]) == back->target.state.tuple[part];
        if (!same)
            continue;
        if (back->phase != back->target.phase)
            back->queue.count = 0;
        waypoint_add(search, (struct waypoint){*state, back->phase, back->target_id, {action, again[0], again[1]}, 0});
        return back->phase != back->target.phase;
    }
    return false;
}

static void phase_cross(struct symbolic *search, const struct phase *to)
{
    const struct phase *phases = steady_at(&search->phases, 0);
    for (uint32_t distance = 1; distance <= DISTANCE_MAX; distance++)
        for (const struct phase *from = phases; from < phases + search->phases.count; from++)
            if (from != to && to->faults - from->faults <= 1 &&
                candidates_visit(search, from, distance, predecessor_try))
                return;
}

/* Returns the waypoint of the first state. */
static uint32_t path_find(struct symbolic *search)
{
    struct backtrack *back = search->backtrack;
    while (back->queue.count > 0) {
        back->target_id = min_heap_take(&back->queue);
        struct waypoint *point = steady_at(&back->waypoints.units, back->target_id);
        back->target = *point;
        if (diagram_minus(&search->store, levels_set_of(search, &point->state), point->phase->entries) == SET_EMPTY) {
            if (point->phase == steady_at(&search->phases, 0))
                return back->target_id;
            phase_cross(search, point->phase);
            continue;
        }
        for (uint32_t waiting = back->queue.count; back->queue.count == waiting && point->distance <= DISTANCE_MAX;)
            candidates_visit(search, point->phase, point->distance++, predecessor_try);
        if (point->distance <= DISTANCE_MAX)
            min_heap_put(&back->queue, UINT32_MAX, back->target_id);
    }
    symbolic_stop(search, NO_PATH);
}

/* Links the path to the settled start, as the explicit search would have stored it. */
static void trace_report(struct symbolic *search)
{
    struct explorer *explorer = search->explorer;
    struct backtrack *back = search->backtrack;
    const struct waypoint *point = intern_item(&back->waypoints, path_find(search));
    back->end.state = explorer->first;
    for (; point->next != 0; point = intern_item(&back->waypoints, point->next))
        for (unsigned i = 0; i < 3 && point->actions[i] != 0; i++)
            back->end.state = states_add(&explorer->states, point->state.tuple,
                                         (struct state_link){back->end.state, point->actions[i]});
    explorer_add_end(explorer, &back->end);
    explorer_report_ends(explorer);
    explorer->result->untraced = false;
    if (end_stops(back->end) || explorer->stop)
        symbolic_stop(search, NULL);
    trace_close(search);
}

static bool source_try(struct symbolic *search, const struct symbolic_state *state)
{
    struct trace_end *wanted = &search->backtrack->end;
    for (uint32_t faults = 0; faults <= 1; faults++) {
        const struct chunk *chunk = state_expand(search, state, faults);
        for (uint32_t i = 0; i < chunk->end_count; i++) {
            bool covers = !properties_any(properties_without(wanted->breached, chunk->ends[i].breached));
            if (!end_stops(chunk->ends[i]) && (end_stops(*wanted) || !covers))
                continue;
            *wanted = chunk->ends[i];
            search->explorer->result->untraced = end_stops(*wanted);
            waypoint_add(search, (struct waypoint){.state = *state, .phase = search->phase});
            return true;
        }
    }
    return false;
}

static bool target_take(struct symbolic *search, const struct symbolic_state *state)
{
    search->backtrack->target.state = *state;
    return true;
}

void trace_from_step(struct symbolic *search, const struct memo_step *step, uint32_t set)
{
    if (!trace_is_wanted(search, step))
        return;
    const struct backtrack *back = trace_open(search, step_end(search, step));
    levels_visit(search, search->phase, set, target_take);
    for (uint32_t distance = 1; distance <= DISTANCE_MAX && back->queue.count == 0; distance++)
        candidates_visit(search, search->phase, distance, source_try);
    trace_report(search);
}

bool trace_judge(struct symbolic *search, const struct symbolic_state *state)
{
    const struct chunk *chunk = state_expand(search, state, 0);
    for (uint32_t i = 0; i < chunk->end_count; i++)
        if (end_is_new(search, chunk->ends[i])) {
            trace_open(search, chunk->ends[i]);
            waypoint_add(search, (struct waypoint){.state = *state, .phase = search->phase});
            trace_report(search);
            return trace_judge(search, state); /* the chunk has been overwritten */
        }
    if ((chunk->bounds_hit & ~(1u << BOUND_ELECTIONS)) != 0)
        symbolic_stop(search, explorer_bound_text(chunk->bounds_hit));
    for (uint32_t i = 0; i < chunk->tested_count; i++)
        properties_join(&search->exercised, chunk->tested[i].properties);
    return false;
}
