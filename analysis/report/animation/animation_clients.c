/* Groups the clients of a run into the boxes that the player shows. See animation_clients.h. */
#include "analysis/report/animation/animation_clients.h"

#include "models/base/check.h"
#include "sim/world/shape/shape_zones.h"

enum box_level { BOX_OF_PROCESS, BOX_OF_GROUP, BOX_OF_ROLE };
static const guint boxes_max[] = {4, 12, G_MAXUINT}; /* by level, for the producers and for the consumers */

struct client {
    uint32_t box;
    bool mixed; /* in the first actor of a box: it holds several groups */
    bool open[CLIENT_SLOTS];
    uint16_t open_in_box[CLIENT_SLOTS]; /* in the first actor of a box */
};

struct client_boxes {
    const struct world_shape *shape;
    struct client *clients; /* by actor */
};

static bool actor_consumes(const struct world_shape *shape, uint32_t actor)
{
    return shape->actors[actor].kind == CLIENT_CONSUMER;
}

/* Returns the number of boxes. */
static guint boxes_assign(struct client_boxes *boxes, bool consumers, enum box_level level)
{
    const struct world_shape *shape = boxes->shape;
    g_autoptr(GHashTable) firsts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (uint32_t actor = shape->node_count; actor < shape->actor_count; actor++) {
        const struct shape_actor *self = &shape->actors[actor];
        if (actor_consumes(shape, actor) != consumers || actor == shape->guest ||
            (!consumers && shape->scenario->producers[self->group].stage != 0))
            continue;
        char *key =
            g_strdup_printf("%u %d %d", shape->scenario->zones != NULL ? shape_zone_of(shape, actor) : 0,
                            level <= BOX_OF_GROUP ? self->group : 0, level == BOX_OF_PROCESS ? self->member : 0);
        uint32_t first = GPOINTER_TO_UINT(g_hash_table_lookup(firsts, key));
        first = first != 0 ? first : actor;
        g_hash_table_insert(firsts, key, GUINT_TO_POINTER(first));
        boxes->clients[actor].box = first;
        boxes->clients[first].mixed |= shape->actors[first].group != self->group;
    }
    return g_hash_table_size(firsts);
}

struct client_boxes *client_boxes_new(const struct world_shape *shape)
{
    struct client_boxes *boxes = g_new(struct client_boxes, 1);
    *boxes = (struct client_boxes){shape, g_new0(struct client, shape->actor_count)};
    for (int consumers = 0; consumers < 2; consumers++) {
        enum box_level level = BOX_OF_PROCESS;
        while (boxes_assign(boxes, consumers, level) > boxes_max[level])
            level++;
    }
    return boxes;
}

void client_boxes_free(struct client_boxes *boxes)
{
    g_free(boxes->clients);
    g_free(boxes);
}

uint32_t client_box_of(const struct client_boxes *boxes, uint32_t actor)
{
    return boxes != NULL && actor < boxes->shape->actor_count ? boxes->clients[actor].box : 0;
}

bool client_box_connect(struct client_boxes *boxes, uint32_t actor, uint32_t slot, bool open)
{
    CHECK(slot < CLIENT_SLOTS);
    struct client *client = &boxes->clients[actor];
    if (client->open[slot] == open)
        return false;
    client->open[slot] = open;
    uint16_t *count = &boxes->clients[client->box].open_in_box[slot];
    return open ? ++*count == 1 : --*count == 0;
}

static void box_write(const struct client_boxes *boxes, struct json *json, uint32_t first)
{
    const struct world_shape *shape = boxes->shape;
    const struct shape_actor *self = &shape->actors[first];
    bool consumes = actor_consumes(shape, first);
    const char *group =
        consumes ? shape->scenario->consumers[self->group].name : shape->scenario->producers[self->group].name;
    g_autofree char *name = g_strdup_printf("%s.%d", group, self->member + 1); /* without its partition */
    guint processes = 0;
    json_open(json, NULL, '{');
    json_unsigned(json, "actor", first);
    json_string(json, "name", name);
    json_string(json, "group", boxes->clients[first].mixed ? NULL : group);
    json_bool(json, "consumes", consumes);
    json_open(json, "actors", '[');
    for (uint32_t actor = first; actor < shape->actor_count; actor++) {
        if (boxes->clients[actor].box != first)
            continue;
        json_unsigned(json, NULL, actor);
        processes += shape->actors[actor].lane == 0;
    }
    json_close(json, ']');
    json_unsigned(json, "count", processes);
    json_close(json, '}');
}

void client_boxes_write(const struct client_boxes *boxes, struct json *json)
{
    json_open(json, "clients", '[');
    for (uint32_t actor = 1; boxes != NULL && actor < boxes->shape->actor_count; actor++)
        if (boxes->clients[actor].box == actor)
            box_write(boxes, json, actor);
    json_close(json, ']');
}
