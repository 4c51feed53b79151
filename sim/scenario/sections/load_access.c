/* Loads how a scenario's producers or consumers reach the cluster (their access): the nodes or the load balancer in the
 * key `connect`, and their `heartbeat-timeout`. */
#include <string.h>

#include "sim/scenario/loading.h"

#define ONLY "only "

static void address_add(struct loading *loading, const char *name, struct place at, struct scenario_access *access)
{
    struct scenario_selector selector;
    if (name == NULL || !selector_read(loading, name, at, &selector))
        return;
    if (selector.kind != SELECT_NODES || selector.zone != 0) {
        problem_add(&loading->problems, at, "'connect' takes names of nodes: write n1, only n1, [n1, n2] or balancer");
        return;
    }
    int node = __builtin_ctzll(selector.nodes);
    if (memchr(access->addresses, node, access->address_count) != NULL)
        problem_add(&loading->problems, at, "'connect' has this node already: remove it");
    else if (access->address_count < NODES_MAX)
        access->addresses[access->address_count++] = (uint8_t)node;
}

/* Both return whether the clients know no other nodes. */
static bool list_read(struct loading *loading, const struct tree_node *list, struct scenario_access *access)
{
    if (list->items->len == 0)
        problem_add(&loading->problems, list->at, "'connect' needs at least one node");
    for (guint i = 0; i < list->items->len; i++) {
        const struct tree_node *item = list->items->pdata[i];
        address_add(loading, bind_text(loading, item, "connect"), item->at, access);
    }
    if (access->address_count == 1)
        problem_note(&loading->problems, list->at, loading->scenario->node_count > 1,
                     "the client also tries the other nodes: for a single address, write 'connect: only %s'",
                     loading->scenario->nodes[access->addresses[0]].name);
    return access->address_count > 1;
}

static bool text_read(struct loading *loading, const struct tree_node *value, struct scenario_access *access)
{
    const char *text = bind_text(loading, value, "connect");
    if (text == NULL)
        return false;
    bool only = g_ascii_strncasecmp(text, ONLY, strlen(ONLY)) == 0;
    access->balanced =
        g_ascii_strcasecmp(text, "balancer") == 0 && scenario_node_find(loading->scenario, text) == UINT32_MAX;
    if (!access->balanced)
        address_add(loading, only ? text + strlen(ONLY) : text, value->at, access);
    return only;
}

/* A node that does not forward sends its clients to the leader, whichever addresses they were given. */
static void redirect_note(struct loading *loading, const struct tree_node *value, uint32_t number,
                          const struct scenario_access *access)
{
    const struct scenario *scenario = loading->scenario;
    const struct scenario_queue *queue = &scenario->queues[number];
    node_set others = queue->replicas;
    for (uint32_t i = 0; i < access->address_count; i++)
        others &= ~node_bit(access->addresses[i]);
    if (others != 0 && !scenario_forwards(scenario, number))
        problem_note(&loading->problems, value->at, true,
                     "these clients also use %s if it leads the queue, because nodes redirect their clients: to keep "
                     "them on their own addresses, set 'cluster.routing: forward'",
                     scenario->nodes[nodes_first(others)].name);
}

uint32_t access_read(struct loading *loading, const struct tree_node *group, uint32_t queue,
                     struct scenario_access *access)
{
    const struct scenario *scenario = loading->scenario;
    const struct tree_node *value = tree_get(group, "connect");
    uint32_t usual = scenario_forwards(scenario, queue) ? SCENARIO_ANY_NODE : 0;
    access->has_detector = tree_get(group, "heartbeat-timeout") != NULL;
    access->detector.kind = DETECTOR_HEARTBEAT;
    if (queue < scenario->queue_count && scenario->queues[queue].writes_one)
        usual = scenario->queues[queue].first;
    if (value == NULL)
        return usual;
    bool only = value->kind == TREE_LIST ? list_read(loading, value, access) : text_read(loading, value, access);
    if (!only)
        access->address_count = 0;
    if ((only || access->balanced) && queue < scenario->queue_count &&
        scenario->queues[queue].replication == REPLICATION_ACTIVE)
        problem_add(&loading->problems, value->at, "clients of an active queue use all replicas: remove 'connect'");
    else if (only && queue < scenario->queue_count)
        redirect_note(loading, value, queue, access);
    return access->balanced ? usual : access->addresses[0];
}
