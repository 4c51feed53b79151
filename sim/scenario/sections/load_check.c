/* check: the keys that the table of keys cannot describe, and the contradictions between keys. */
#include <assert.h>
#include <string.h>

#include "models/oracle/oracle.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/sites.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/value.h"

static void property_read(struct loading *loading, const struct tree_node *node, struct property_set *properties)
{
    const char *text = bind_text(loading, node, "properties");
    if (!text)
        return;
    properties_join(properties, properties_named(text));
    if (properties_any(properties_and(properties_named(text), PROPERTIES_ALL)))
        return;
    struct nearest nearest = {.text = text};
    for (enum property property = 0; property < PROPERTY_COUNT; property++)
        nearest_offer(&nearest, property_name(property));
    g_autofree char *shown = problem_shown(text);
    if (nearest.best)
        problem_misspelt(&loading->problems, node->at, "there is no property", text, nearest.best);
    else
        problem_add(&loading->problems, node->at, "there is no property '%s'; see 'crashq list properties'", shown);
}

static void properties_read(struct loading *loading, const struct tree_node *node, struct scenario_check *check)
{
    bool all = node->kind == TREE_TEXT && g_str_equal(node->text, "all");
    if (all)
        return;
    check->properties = PROPERTIES_NONE;
    if (node->kind == TREE_LIST && node->items->len == 0)
        problem_add(&loading->problems, node->at, "'properties' must be 'all' or a list of properties");
    if (node->kind != TREE_LIST)
        property_read(loading, node, &check->properties);
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len; i++)
        property_read(loading, g_ptr_array_index(node->items, i), &check->properties);
}

/* Reads "settled", "boot" or the time in a run. */
static void from_read(struct loading *loading, const struct tree_node *node, struct scenario_check *check)
{
    const char *text = bind_text(loading, node, "from");
    check->from = CHECK_FROM_SETTLED;
    if (!text || g_str_equal(text, "settled"))
        return;
    if (g_str_equal(text, "boot")) {
        check->from = CHECK_FROM_BOOT;
        return;
    }
    g_autofree char *problem = value_duration(text, &check->from_ns);
    if (problem)
        problem_add(&loading->problems, node->at, "'from' must be 'settled', 'boot', or a time in the run such as 12s");
    else if (check->from_ns > loading->scenario->duration_ns)
        problem_add(&loading->problems, node->at, "'from' is after the end of the load phase");
    else if (scenario_tables.models[loading->scenario->model].facts.keeps_messages || loading->scenario->added_model)
        problem_add(&loading->problems, node->at,
                    "a check of this model cannot start within a run, because each state would contain all messages of "
                    "the run: use 'settled' or 'boot'");
    check->from = CHECK_FROM_RUN;
}

bool scenario_nodes_talk(const struct scenario *scenario)
{
    for (uint32_t queue = 0; queue < scenario_queue_total(scenario); queue++)
        if (scenario_relays(scenario) || scenario->queues[queue].replication == REPLICATION_PASSIVE ||
            (scenario->queues[queue].unavailable != UNAVAILABLE_BUFFER &&
             scenario->queues[queue].replication != REPLICATION_ACTIVE))
            return scenario->node_count > 1;
    return false;
}

/* Without these keys, a check has one of each fault of a disk that the scenario lists. */
static void disk_bounds_read(struct loading *loading, const struct tree_node *map, struct scenario_check *check)
{
    const struct tree_node *errors = map ? tree_get(map, "disk-errors") : NULL;
    const struct tree_node *corruptions = map ? tree_get(map, "corruptions") : NULL;
    uint32_t listed = 0;
    for (uint32_t i = 0; i < loading->scenario->fault_count; i++)
        listed |= loading->scenario->faults[i].kind ? 1u << loading->scenario->faults[i].kind->disk : 0;
    if (!errors)
        check->disk_errors = listed >> FAULT_FAILS_DISK & 1;
    bool crashes = check->kills > 0 || check->power_offs > 0 || check->disk_errors > 0;
    if (!corruptions)
        check->corruptions = crashes && (listed >> FAULT_DAMAGES_DISK & 1);
    else if (check->corruptions > 0 && !crashes)
        problem_add(&loading->problems, corruptions->at,
                    "a check damages only the log of a node that is down: allow 'kills' or 'power-offs'");
    else if (check->corruptions > 0)
        damage_check(loading, corruptions->at);
}

/* By default, a check has the promotions that the scenario lists after its start, or one automatic failover. */
static void promotions_read(struct loading *loading, const struct tree_node *given, struct scenario_check *check)
{
    const struct scenario *scenario = loading->scenario;
    if (given != NULL && check->promotions > 0 && scenario->standby.nodes == 0)
        problem_add(&loading->problems, given->at, "'promotions' needs a second site: add 'cluster.standby'");
    if (given != NULL || scenario->standby.nodes == 0)
        return;
    for (const struct scenario_fault *fault = scenario->faults; fault < scenario->faults + scenario->fault_count;
         fault++)
        if (fault_promotes(fault) && !fault_precedes_check(scenario, fault))
            check->promotions++;
    check->promotions = MAX(check->promotions, scenario->standby.promote_ns != 0);
}

bool fault_precedes_check(const struct scenario *scenario, const struct scenario_fault *fault)
{
    if (scenario->check.from != CHECK_FROM_RUN || fault->when.given || fault->random != NULL || fault->kind->ways)
        return false;
    int64_t last_ns = fault->recurring ? fault->until_ns : variate_at(&fault->at, UINT64_MAX);
    return last_ns < scenario->check.from_ns;
}

static const char *const fate_measures[PROPERTY_FATES_END] = {
    [PROPERTY_NONE_LOST] = "lost_total", [PROPERTY_NONE_LOST_BY_RULE] = "lost_by_rule",
    [PROPERTY_NONE_VANISHED] = "lost",   [PROPERTY_NONE_DROPPED] = "dropped",
    [PROPERTY_NONE_FAILED] = "failed",   [PROPERTY_NONE_DUPLICATED] = "duplicated",
};

/* A search can show that a count stays 0, but not that it reaches a number in each run. */
static bool holds_at_zero(const struct scenario_expectation *expectation)
{
    bool limits = expectation->condition == CONDITION_EQUAL || expectation->condition == CONDITION_BETWEEN
                      ? expectation->low == 0
                  : expectation->condition == CONDITION_LESS ? expectation->low > 0
                                                             : expectation->condition == CONDITION_AT_MOST;
    return limits && expectation->over == EXPECT_EVERY_RUN && expectation->list == EXPECT_VALUE;
}

/* Whether `messages.lost` also depends on the records that retention removes. A group that it overtakes can skip. */
static bool logs_widen_losses(const struct scenario *scenario)
{
    bool widen = scenario->has_logs && scenario->counts_all_losses;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        uint32_t queue = scenario->consumers[i].queue;
        widen |= scenario->consumers[i].member.resets_to_latest && queue < scenario->queue_count &&
                 (scenario->queues[queue].retention_ns != 0 || scenario->queues[queue].retention_bytes != 0);
    }
    return widen;
}

static void fate_read(const struct scenario *scenario, struct scenario_expectation *expectation)
{
    /* `queues.NAME.duplicated: any` exempts a stage from the limit of its pipeline. */
    bool exempts = scenario->has_pipelines && expectation->condition == CONDITION_AT_LEAST && expectation->low == 0;
    if (expectation->path == NULL || !(holds_at_zero(expectation) || exempts))
        return;
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = path_split(expectation->path, &(uint32_t){0}, &problem);
    expectation->fate_queue = ALL_QUEUES;
    for (uint32_t queue = 0; parts != NULL && parts->len == 4 && queue < scenario->queue_count; queue++)
        if (g_str_equal(path_at(parts, 0)->text, "queues") &&
            g_strcmp0(path_at(parts, 1)->text, scenario->queues[queue].name) == 0)
            expectation->fate_queue = queue;
    guint first = expectation->fate_queue == ALL_QUEUES ? 0 : 2;
    if (parts == NULL || parts->len != first + 2 || !g_str_equal(path_at(parts, first)->text, "messages"))
        return;
    bool wide = expectation->plain || logs_widen_losses(scenario);
    for (enum property fate = PROPERTY_NONE_LOST; fate < PROPERTY_FATES_END; fate++)
        if (g_str_equal(path_at(parts, first + 1)->text, fate_measures[fate]) &&
            (!exempts || (fate == PROPERTY_NONE_DUPLICATED && first > 0)))
            expectation->fate = fate == PROPERTY_NONE_VANISHED && wide ? PROPERTY_NONE_LOST : fate;
}

void load_check(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *map = tree_get(root, "check");
    struct scenario_check *check = &loading->scenario->check;
    check->properties = PROPERTIES_ALL;
    for (uint32_t i = 0; i < loading->scenario->expectation_count; i++)
        fate_read(loading->scenario, &loading->scenario->expectations[i]);
    if (map && map->kind != TREE_MAP)
        map = NULL;
    const struct tree_node *properties = map ? tree_get(map, "properties") : NULL;
    const struct tree_node *from = map ? tree_get(map, "from") : NULL;
    check->timeouts_given = map && tree_get(map, "timeouts");
    if (properties)
        properties_read(loading, properties, check);
    if (from)
        from_read(loading, from, check);
    const struct tree_node *messages = map ? tree_get(map, "messages") : NULL;
    if (messages && check->messages == 0 && !scenario_nodes_talk(loading->scenario))
        problem_add(&loading->problems, messages->at,
                    "'messages: 0' checks only the traffic between nodes, so a queue needs 'replication: passive'");
    const struct tree_node *ticks = map ? tree_get(map, "ticks") : NULL;
    const struct detector_config *detector = &loading->scenario->detector;
    if (check->ticks > 0 && detector->kind != DETECTOR_HEARTBEAT)
        problem_add(&loading->problems, ticks->at,
                    "'ticks' needs a cluster.detector of 'kind: heartbeat'; use 'suspicions' for the other kinds");
    else if (check->ticks > 0 && (!scenario_nodes_talk(loading->scenario) || !detector_watches(detector)))
        problem_add(&loading->problems, ticks->at,
                    "'ticks' needs a queue with 'replication: passive', and a timeout in cluster.detector");
    else if (check->ticks > 0 && (loading->scenario->further_detector_count > 0 || detector->only_suspects ||
                                  detector_spare_misses(detector) > 0))
        problem_add(&loading->problems, ticks->at,
                    "'ticks' needs a single cluster.detector that closes after 2 misses; use 'suspicions' for others");
    disk_bounds_read(loading, map, check);
    promotions_read(loading, map != NULL ? tree_get(map, "promotions") : NULL, check);
    if (check->faults != 0)
        return;
    /* The scenario then promises as much as without faults. */
    check->kills = check->power_offs = check->stops = check->disconnects = check->suspicions = 0;
    check->disk_errors = check->corruptions = check->promotions = 0;
}
