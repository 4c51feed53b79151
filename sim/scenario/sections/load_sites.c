/* Reads `cluster.standby`, and reports the settings with which a scenario cannot have a second site. */
#include "models/base/units.h"
#include "sim/scenario/sections/load_zones.h"
#include "sim/scenario/sites.h"
#include "sim/scenario/yaml/stored_tree.h"

static const struct tree_node *standby_map(const struct tree_node *root)
{
    return tree_get(tree_get(root, "cluster"), "standby");
}

/* What a site lacks in order to serve; NULL: nothing. */
static const char *site_lack(const struct scenario *scenario, enum site site)
{
    if (scenario_site_brokers(scenario, site) == 0)
        return "broker";
    return scenario_site_voters(scenario, site) == 0 ? "controller" : NULL;
}

void load_standby(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    const struct tree_node *map = standby_map(root), *value = tree_get(map, "zone");
    if (map == NULL || map->kind != TREE_MAP)
        return;
    if (value == NULL)
        problem_add(&loading->problems, map->at, "the standby needs its zone: add for example 'zone: west'");
    const char *name = value != NULL ? bind_text(loading, value, "zone") : NULL;
    uint32_t zone = name != NULL ? zone_named(loading, name, value->at) : UINT32_MAX;
    if (zone == UINT32_MAX)
        return;
    if (scenario->standby.offsets_ns < 0) /* the word "never" is read as all bits */
        scenario->standby.offsets_ns = NS_NEVER;
    scenario->standby.zone = (uint8_t)zone;
    scenario->standby.nodes = zone_nodes(scenario, zone);
    const char *own = scenario_has_standby(scenario) ? site_lack(scenario, SITE_STANDBY) : "broker";
    const char *lacked = own != NULL ? own : site_lack(scenario, SITE_FIRST);
    if (lacked == NULL)
        return;
    problem_add(&loading->problems, value->at, "each site needs a %s: put one %s zone %s in 'cluster.zones'", lacked,
                own != NULL ? "into" : "outside", name);
    scenario->standby.nodes = 0;
}

/* ---- conflicts ---- */

static struct place key_place(const struct tree_node *map, const char *key)
{
    const struct tree_node *value = tree_get(map, key);
    return value != NULL && value->at.line != 0 ? value->at : map->at;
}

static void queue_check(struct loading *loading, const struct tree_node *map, const struct scenario_queue *queue)
{
    const char *key = "replication", *problem = NULL;
    if (queue->quorum) {
        problem =
            "a standby cannot mirror a quorum queue: write 'replication: passive-sync', or remove the standby and "
            "spread the queue over three zones";
    } else if (queue->replication == REPLICATION_ACTIVE) {
        problem =
            "a standby cannot mirror an active queue: remove the standby, and give the queue a node in each site, "
            "as in 'nodes: [n1, n4]'";
    } else if (queue->replication == REPLICATION_NONE) {
        problem = "a standby mirrors only passive queues: for one copy in each site, write 'replication: passive' and "
                  "'replicas: 1'";
    } else if (queue->ship_every_ns != 0 || queue->ship_delay_ns != 0) {
        key = "ship";
        problem = "with a standby, the followers of the leader's own site get messages at once: remove 'ship', and set "
                  "'cluster.standby.delay'";
    } else if (!queue->catch_up) {
        key = "catch-up";
        problem = "the replicas of a standby must be able to catch up: write 'catch-up: true'";
    } else if (bits_count(queue_all_replicas(queue)) > REPLICAS_MAX) {
        key = "replicas";
        problem = "both sites together have too many replicas: write for example 'replicas: 3'";
    } else if (queue->min_in_sync > bits_count(queue->mirrors)) {
        key = "min-in-sync";
        problem = "the standby has too few brokers, so it could never confirm a message: lower 'min-in-sync', or add "
                  "brokers to its zone";
    }
    if (problem == NULL && queue->confirm_after == CONFIRM_AFTER_ONE && bits_count(queue->mirrors) < 2) {
        key = "confirm-after";
        problem = "the standby has no follower to wait for: write 'confirm-after: all', or add a broker to its zone";
    }
    if (problem != NULL)
        problem_add(&loading->problems, key_place(map, key), "%s", problem);
}

/* Why this scenario cannot have a standby; NULL: it can. */
static const char *standby_obstacle(const struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    const char *broker = stored_tree_text(tree_get(root, "broker"), "name");
    if (scenario->horizon_ns > 0)
        return "a 'horizon' cannot have a standby, because each of its episodes begins in the first site: remove one "
               "of them";
    if (loading->served || (*broker != '\0' && !g_str_equal(broker, "none")))
        return "only the simulator has a standby site: run without --broker or a program, or remove 'standby'";
    if (scenario->model != MODEL_BROKER)
        return "a standby needs 'model: broker'";
    if (scenario->partition_handling == PARTITION_IGNORE || scenario->stops_minority)
        return "each site elects by its own majority: write 'partition-handling: pause-minority' and 'minority: pause'";
    return NULL;
}

/* A variant without a standby skips a promotion, so that all designs of a comparison can meet the same faults. */
static void promotion_check(struct loading *loading, const struct tree_node *root, const struct scenario_fault *fault)
{
    const struct tree_node *target = tree_get(tree_get(root, "faults")->items->pdata[fault->entry], "promote");
    if (target == NULL)
        return;
    bool is_compared = loading->varies || loading->problems.variant != NULL || loading->scenario->has_fault_set;
    if (fault->target.zone == 0)
        problem_add(&loading->problems, target->at, "'promote' takes a zone: write for example 'promote: zone west'");
    else if (standby_map(root) == NULL && !is_compared)
        problem_add(&loading->problems, target->at,
                    "'promote' needs a second site: add for example 'standby: {zone: west}' to 'cluster'");
}

void sites_check(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    if (problems_any(&loading->problems))
        return; /* the sections may be incomplete */
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        promotion_check(loading, root, &scenario->faults[i]);
    if (!scenario_has_standby(scenario))
        return;
    if (standby_obstacle(loading, root) != NULL)
        problem_add(&loading->problems, standby_map(root)->at, "%s", standby_obstacle(loading, root));
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        queue_check(loading, tree_entry(root, "queues", i), &scenario->queues[i]);
    if (scenario->standby.offsets_ns != 0 && !scenario->has_logs)
        problem_add(&loading->problems, key_place(standby_map(root), "offsets"),
                    "only a log has offsets; a queue mirrors its acknowledgements with its messages: remove 'offsets', "
                    "or write 'kind: log'");
}
