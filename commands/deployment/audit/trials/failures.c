/* The failures of `crashq audit`, and the faults that each adds to a scenario. `crashq test` uses them too. Unlike
 * those of scenarios/standard-faults.yml, they have fixed lengths. A dead machine stays away for longer than three
 * heartbeats of RabbitMQ, and a partition lasts longer than its net_ticktime. Otherwise the end of the fault would hide
 * those timeouts. */
#include "commands/deployment/audit/audit.h"

#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/profiles/profile_limits.h"

enum {
    SETTLED_MS = 5000,
    FAULT_AT_MS = 10057, /* no multiple of a usual timer */
    BACKLOG_MESSAGES = 100,
    PREFETCHED_MAX = 1000,
    RUN_UP_MS = 800, /* longer than the gaps of any producer, so that all begin the burst together */
    RUN_UP_GAP_MS = 20,
    BURST_BUSY_PERCENT = 20, /* of the processor of a node, for the publishes alone */
    TURN_GAP_S = 20,         /* of a rolling restart */
};

const struct audit_failure audit_failures[] = {
    {"none", "nothing fails", "", "", REACH_NOTHING, 0, 0, 10},
    {"process-dies", "the process of a node is killed, and restarts after 30 s", "kill", "restart: 30s", REACH_NODE,
     NATURE_CRASH, 30, 15},
    {"machine-dies", "the machine of a node loses power for 200 s", "power-off", "restart: 200s", REACH_NODE,
     NATURE_CRASH | NATURE_SILENCE, 200, 30},
    {"pause", "a node freezes for 30 s", "pause", "for: 30s", REACH_NODE, NATURE_SILENCE, 30, 15},
    {"partition", "a node is cut off from the others for 90 s", "partition", "for: 90s", REACH_SPLIT,
     NATURE_SILENCE | NATURE_SPLIT, 90, 40},
    {"rolling-restart", "each node in turn is stopped for 5 s", "rolling-restart", "restart: 5s, gap: 20s",
     REACH_IN_TURN, NATURE_CRASH, 5 + TURN_GAP_S, 5},
    {"power-loss", "all machines lose power for 5 s", "power-off", "restart: 5s", REACH_CLUSTER,
     NATURE_CRASH | NATURE_SILENCE, 5, 70},
    {"stuck-consumer", "a consumer of each group hangs for 60 s, and is then restarted", "stall", "for: 61s",
     REACH_CONSUMERS, NATURE_CONSUMER, 60, 15},
    {"alarm", "one node has a memory alarm for 30 s", "alarm", "for: 30s", REACH_LAST_NODE, NATURE_ALARM, 30, 15},
    {.name = NULL},
};

bool audit_failure_applies(const struct audit_failure *failure, const struct scenario *scenario)
{
    return failure->nature != NATURE_ALARM ||
           (scenario->profile == NULL ? scenario->broker.name == NULL
                                      : (profile_rules(scenario->profile, DESIGN_NONE) & RULE_ALARMS) != 0);
}

static unsigned boot_s_of(const struct audit_failure *failure, const struct scenario *scenario)
{
    int64_t boot_ns = failure->nature & NATURE_CRASH ? variate_at(&scenario->boot_time, UINT64_MAX / 100 * 99) : 0;
    return (unsigned)MIN(boot_ns / NS_PER_S, 3600);
}

/* The alarm of one node blocks the publishers of all. */
double audit_failure_stops_s(const struct audit_failure *failure, const struct scenario *scenario)
{
    bool of_nodes = failure->reach != REACH_NOTHING && failure->reach != REACH_CONSUMERS;
    if (!of_nodes || (scenario->node_count > 1 && failure->reach != REACH_CLUSTER && failure->nature != NATURE_ALARM))
        return 0;
    return failure->length_s - (failure->reach == REACH_IN_TURN ? TURN_GAP_S : 0) + boot_s_of(failure, scenario);
}

/* Takes ownership of `target`. */
static void fault_add(struct tree_node *faults, unsigned at_ms, const char *action, char *target, const char *keys)
{
    g_ptr_array_add(faults->items, edit_value("{at: %ums, %s: %s, %s}", at_ms, action, target, keys));
    g_free(target);
}

static char *clients_text(const char *kind, const char *group, const char *member)
{
    g_autofree char *text = g_strconcat(kind, " ", group, member, NULL);
    return scenario_quoted(text);
}

/* The time between two messages of a producer in the burst. With many queues, a node could not confirm the full rate
 * in time, and the queues would be empty at the failure. */
static unsigned burst_gap_ms(const struct scenario *scenario, unsigned messages)
{
    unsigned streams = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        streams += 1 + scenario->producers[i].further_count;
    double work_ms = streams * (double)variate_mean(&scenario->cpu) / NS_PER_MS;
    unsigned longest_ms = (FAULT_AT_MS - SETTLED_MS - RUN_UP_MS - RUN_UP_GAP_MS) / messages;
    return (unsigned)CLAMP(100 * work_ms / BURST_BUSY_PERCENT, 1, longest_ms);
}

/* The consumers stop until the drain, and a burst fills their prefetch and then the queue. It lasts into the failure,
 * so that messages are also on their way. Consumers that would take everything are down: those without a prefetch,
 * those of a log, which fetch ahead, and in a rolling restart those of a limited queue, which reconnect empty. */
static void backlog_add(struct tree_node *faults, const struct scenario *scenario, bool in_turn)
{
    g_autofree uint32_t *prefetched = g_new0(uint32_t, scenario->queue_count);
    uint32_t most = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        uint32_t sum = prefetched[consumer->queue] + consumer->count * consumer->prefetch;
        const struct queue_rules *rules = &scenario->queues[consumer->queue].rules;
        bool bounded = !consumer->auto_ack && consumer->prefetch > 0 && sum <= PREFETCHED_MAX &&
                       !scenario->queues[consumer->queue].is_log &&
                       !(in_turn && (rules->has_max_length || rules->has_max_bytes));
        fault_add(faults, SETTLED_MS, bounded ? "stall" : "kill", clients_text("consumer", consumer->name, ""), "");
        if (bounded)
            prefetched[consumer->queue] = sum;
        most = MAX(most, prefetched[consumer->queue]);
    }
    unsigned pace_ms = burst_gap_ms(scenario, most + BACKLOG_MESSAGES);
    unsigned burst_ms = RUN_UP_GAP_MS + pace_ms * (most + BACKLOG_MESSAGES);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        unsigned gap_ms = (unsigned)(variate_mean(&producer->interval) / NS_PER_MS);
        g_autofree char *run_up = g_strdup_printf("factor: %u, for: %ums", gap_ms / RUN_UP_GAP_MS, RUN_UP_MS);
        g_autofree char *keys =
            g_strdup_printf("factor: %u, for: %ums", MAX(gap_ms / producer->count / pace_ms, 1), burst_ms + 1);
        if (gap_ms / RUN_UP_GAP_MS > 1)
            fault_add(faults, FAULT_AT_MS - burst_ms - RUN_UP_MS, "overload",
                      clients_text("producer", producer->name, ""), run_up);
        fault_add(faults, FAULT_AT_MS - burst_ms, "overload", clients_text("producer", producer->name, ""), keys);
    }
}

/* The stopped consumers of a backlog are no part of the failure, so no rule may react to them. Only the length limits
 * stay, because they bound the loss. */
static void rules_suspend(struct tree_node *tree, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        struct tree_node *queue = edit_map(edit_map(tree, "queues"), scenario->queues[i].name);
        edit_remove(queue, "ttl overflow dead-letter");
        if (scenario->queues[i].rules.consumer_timeout_ns > 0)
            tree_put(queue, "consumer-timeout", edit_value("never"));
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        edit_remove(edit_map(edit_map(tree, "producers"), scenario->producers[i].name), "ttl");
    if (scenario->has_alarms) {
        edit_remove(edit_map(tree, "cluster"), "memory");
        edit_remove(edit_map(edit_map(tree, "cluster"), "disk"), "capacity");
    }
}

static char *sides_text(const struct scenario *scenario, uint32_t node)
{
    GString *text = g_string_new(NULL);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        g_autofree char *name = scenario_quoted(scenario->nodes[(node + i) % scenario->node_count].name);
        g_string_append_printf(text, "%s%s", i == 0 ? "[[" : i == 1 ? "], [" : ", ", name);
    }
    return g_string_free(g_string_append(text, "]]"), FALSE);
}

static bool nodes_are_connected(const struct scenario *scenario)
{
    for (uint32_t i = 0; scenario->node_count > 1 && i < scenario->queue_count; i++)
        if (scenario->queues[i].replication == REPLICATION_PASSIVE ||
            scenario->queues[i].unavailable != UNAVAILABLE_BUFFER)
            return true;
    return false;
}

static void failure_add(struct tree_node *faults, const struct audit_failure *failure, const struct scenario *scenario,
                        uint32_t node)
{
    switch (failure->reach) {
    case REACH_NOTHING:
        break;
    case REACH_NODE:
        fault_add(faults, FAULT_AT_MS, failure->action, scenario_quoted(scenario->nodes[node].name), failure->keys);
        break;
    case REACH_LAST_NODE:
        fault_add(faults, FAULT_AT_MS, failure->action, scenario_quoted(scenario->nodes[scenario->node_count - 1].name),
                  failure->keys);
        break;
    case REACH_SPLIT:
        if (nodes_are_connected(scenario))
            fault_add(faults, FAULT_AT_MS, failure->action, sides_text(scenario, node), failure->keys);
        else
            fault_add(faults, FAULT_AT_MS, "isolate", scenario_quoted(scenario->nodes[node].name), failure->keys);
        break;
    case REACH_CLUSTER:
    case REACH_IN_TURN:
        fault_add(faults, FAULT_AT_MS, failure->action, g_strdup("all"), failure->keys);
        break;
    case REACH_CONSUMERS:
        for (uint32_t i = 0; i < scenario->consumer_count; i++) {
            g_autofree char *first = clients_text("consumer", scenario->consumers[i].name, " 1");
            fault_add(faults, FAULT_AT_MS, failure->action, g_strdup(first), failure->keys);
            fault_add(faults, FAULT_AT_MS + 1000 * failure->length_s, "kill", g_strdup(first), "restart: 1s");
        }
        break;
    }
}

static void client_place(struct tree_node *tree, const char *section, const char *name, const char *node)
{
    struct tree_node *group = edit_map(edit_map(tree, section), name);
    if (tree_get(group, "connect") == NULL)
        tree_put(group, "connect", tree_text(node, (struct place){0}));
}

/* Clients fare differently on the failing node and on another one, so the case with a backlog has them elsewhere. Those
 * of a passive queue stay, because a leader that is cut off loses only the messages that reach it. */
static const char *node_for(const struct scenario *scenario, uint32_t queue, uint32_t node, bool backlog)
{
    bool passive = queue < scenario->queue_count && scenario->queues[queue].replication == REPLICATION_PASSIVE &&
                   !scenario->queues[queue].quorum;
    return scenario->nodes[backlog && !passive ? (node + 1) % scenario->node_count : node].name;
}

static void clients_place(struct tree_node *tree, const struct scenario *scenario, uint32_t node, bool backlog)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        client_place(tree, "producers", scenario->producers[i].name,
                     node_for(scenario, scenario->producers[i].queue, node, backlog));
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        client_place(tree, "consumers", scenario->consumers[i].name,
                     node_for(scenario, scenario->consumers[i].queue, node, backlog));
}

void audit_failure_put(const struct audit_failure *failure, struct tree_node *tree, const struct scenario *scenario,
                       uint32_t node, bool backlog)
{
    unsigned boot_s = boot_s_of(failure, scenario);
    unsigned turns = failure->reach == REACH_IN_TURN ? scenario->node_count : 1;
    struct tree_node *faults = tree_collection(TREE_LIST, (struct place){0});
    failure_add(faults, failure, scenario, node);
    if (nodes_are_connected(scenario))
        clients_place(tree, scenario, node, backlog);
    if (backlog) {
        backlog_add(faults, scenario, failure->reach == REACH_IN_TURN && scenario->node_count > 1);
        rules_suspend(tree, scenario);
    }
    unsigned duration_s = FAULT_AT_MS / 1000 + turns * (failure->length_s + boot_s) + failure->recovery_s;
    tree_put(tree, "duration", edit_value("%us", duration_s));
    tree_put(tree, "warm-up", edit_value("%dms", SETTLED_MS));
    tree_put(tree, "drain", edit_value("{for: 60s}"));
    tree_put(tree, "faults", faults);
}
