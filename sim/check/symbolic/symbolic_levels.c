/* Assigns the parts to the levels of the diagram, and converts between states and sets. The order of the levels affects
 * only the speed. Each node stays close to its disk and its connections. */
#include "models/base/check.h"
#include "sim/check/symbolic/symbolic.h"

enum { SAME_LEVEL, NEW_LEVEL };

static void part_place(struct symbolic *search, uint32_t part, uint32_t step)
{
    uint32_t level = search->level_last += step;
    search->level_of[part] = (uint8_t)level;
    search->place_of[part] = search->level_size[level];
    search->parts_at[level][search->level_size[level]++] = (uint8_t)part;
}

static void pair_place(struct symbolic *search, uint32_t a, uint32_t b, uint32_t step)
{
    const struct world_shape *shape = search->explorer->shape;
    part_place(search, shape_part_connection(shape, shape_connection_between(shape, a, b, 0)), step);
    part_place(search, shape_part_connection(shape, shape_connection_between(shape, a, b, 1)), SAME_LEVEL);
}

static void clients_place(struct symbolic *search, const struct world_shape *shape)
{
    for (uint32_t client = shape->node_count; client < shape->actor_count; client++) {
        part_place(search, client, NEW_LEVEL);
        for (uint32_t node = 0; node < shape->node_count && shape->pair_count > 0; node++)
            pair_place(search, client, node, SAME_LEVEL);
    }
}

static void cluster_place(struct symbolic *search, const struct world_shape *shape)
{
    bool clients_first = shape->scenario->check.restarts == 0;
    if (clients_first) {
        clients_place(search, shape);
        part_place(search, shape_part_monitor(shape), NEW_LEVEL);
    }
    for (uint32_t node = 0; node < shape->node_count; node++) {
        part_place(search, node, NEW_LEVEL);
        part_place(search, shape_part_disk(shape, node), SAME_LEVEL);
        for (uint32_t peer = node + 1; peer < shape->node_count; peer++)
            pair_place(search, node, peer, NEW_LEVEL);
    }
    if (!clients_first) {
        part_place(search, shape_part_monitor(shape), NEW_LEVEL);
        clients_place(search, shape);
    }
}

/* Nodes without peers interact only through the oracle and the clients, so those go in the middle. */
static void separate_nodes_place(struct symbolic *search, const struct world_shape *shape)
{
    for (uint32_t node = 0; node < shape->node_count; node++) {
        bool last = node + 1 == shape->node_count;
        part_place(search, last ? shape_part_monitor(shape) : node, NEW_LEVEL);
        if (last)
            clients_place(search, shape);
        else
            part_place(search, shape_part_disk(shape, node), SAME_LEVEL);
        for (uint32_t client = shape->node_count; client < shape->actor_count; client++)
            pair_place(search, client, node, NEW_LEVEL);
    }
    part_place(search, shape->node_count - 1, NEW_LEVEL);
    part_place(search, shape_part_disk(shape, shape->node_count - 1), SAME_LEVEL);
}

void levels_arrange(struct symbolic *search)
{
    const struct world_shape *shape = search->explorer->shape;
    (shape->pair_count > 0 ? cluster_place : separate_nodes_place)(search, shape);
    for (uint32_t part = 0; part < shape_part_budget(shape); part++)
        CHECK(search->level_of[part] >= LEVEL_TOP);
}

/* Merges connections that differ only in the offset of their ring buffer. Other parts are compared byte by byte,
 * because equal canonical forms do not make them interchangeable within a state. */
uint32_t levels_content(struct symbolic *search, uint32_t part, uint32_t content)
{
    const struct world_shape *shape = search->explorer->shape;
    if (part < shape_part_connection(shape, 0) || part >= shape_part_monitor(shape))
        return content;
    const struct content *known = memo_fingerprinted(&search->worker->stepper, content);
    const uint64_t form[] = {known->digest.low, known->digest.high, known->anchors, content};
    uint32_t id = intern_find(&search->connections, form, 3 * sizeof *form);
    id = id != 0 ? id : intern_add(&search->connections, form, 3 * sizeof *form, sizeof form);
    return (uint32_t)((const uint64_t *)intern_item(&search->connections, id))[3];
}

uint32_t levels_value(struct symbolic *search, uint32_t level, const uint32_t *contents)
{
    uint32_t value = intern_put(&search->values, contents, search->level_size[level] * sizeof *contents);
    steady_cover(&search->notes, value);
    return value;
}

uint32_t levels_set_of(struct symbolic *search, const struct symbolic_state *state)
{
    uint32_t set = SET_END, contents[SYMBOLIC_PARTS_MAX] = {0};
    for (uint32_t level = search->level_last; level >= LEVEL_TOP; level--) {
        const uint8_t *parts = search->parts_at[level];
        for (uint32_t i = 0; i < search->level_size[level]; i++)
            contents[i] = levels_content(search, parts[i], state->tuple[parts[i]]);
        set = diagram_prepend(&search->store, levels_value(search, level, contents), set);
    }
    return set;
}

static bool visit_from(struct symbolic *search, uint32_t level, uint32_t set, struct symbolic_state *state,
                       state_visitor visit)
{
    const struct diagram *from = diagram_at(&search->store, set);
    for (const struct arc *arc = from->arcs; arc < from->arcs + from->count; arc++) {
        const uint32_t *contents = intern_item(&search->values, arc->value);
        for (uint32_t i = 0; i < search->level_size[level]; i++)
            state->tuple[search->parts_at[level][i]] = contents[i];
        if (visit_from(search, level + 1, arc->child, state, visit))
            return true;
    }
    return set == SET_END && visit(search, state);
}

bool levels_visit(struct symbolic *search, const struct phase *phase, uint32_t set, state_visitor visit)
{
    struct symbolic_state state = {0};
    state.tuple[shape_part_budget(search->explorer->shape)] = phase->budget;
    return visit_from(search, LEVEL_TOP, set, &state, visit);
}
