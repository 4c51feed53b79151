/* Runs the workload of a scenario (workload.h) alongside its clients, in a process of the hub. So no fault of a link
 * cuts it off, and it sees each side of a partition. Its streams have the replicas and the `fsync` of the first queue.
 *
 * Transactions are also about requests that come late. So they run on the host of the first producer, and share the
 * faults of its links. */
#include <errno.h>
#include <unistd.h>

#include "commands/study/experiment/experiment.h"
#include "models/base/bits.h"
#include "real/brokers/cluster/internal.h"
#include "real/brokers/cluster/triage.h"
#include "real/supervisor/supervisor.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/real_keys.h"

#define FINISH_NS (3 * WORKLOAD_PATIENCE_S * NS_PER_S) /* far more than its patience and its last calls */
#define OVERTIME_NS (3600 * NS_PER_S)                  /* shrinking can leave operations after the end of the drain */

static const struct tree_node *workload_value(const struct scenario *scenario)
{
    return tree_get(tree_get(scenario->tree, "broker"), "workload");
}

/* As workload_plan_read(). */
static char *plan_read(const struct scenario *scenario, const struct tree_node *value, uint64_t seed,
                       struct workload_plan *plan, const struct tree_node **ret_at)
{
    *plan =
        (struct workload_plan){.seed = seed,
                               .duration_ns = scenario->duration_ns,
                               .replicas = scenario->queue_count > 0 ? bits_count(scenario->queues[0].replicas) : 1};
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        plan->keeps_replicas |= fault->kind == &fault_corrupt || fault->wipe || fault->wipe_ppm > 0;
    }
    return workload_plan_read(plan, value, ret_at);
}

/* The errors that do not depend on the broker. The caller frees the message. */
static char *value_check(const struct scenario *scenario, const struct tree_node *value, int64_t overtime_ns,
                         enum workload_kind *ret_kind, const struct tree_node **ret_at)
{
    const struct tree_node *command = value != NULL && value->kind == TREE_MAP ? tree_get(value, "command") : NULL;
    const char *line = command != NULL ? command->text : NULL;
    *ret_at = value;
    *ret_kind = WORKLOAD_NONE;
    if (line != NULL && (value->items->len > 2 || line[strspn(line, " \t\n")] == '\0'))
        return g_strdup("write {command: LINE}, with a line for the shell and no other key");
    if (line != NULL || value == NULL)
        return NULL;
    struct workload_plan plan;
    char *problem = plan_read(scenario, value, 0, &plan, ret_at);
    int64_t latest_ns = ns_later(ns_later(scenario->duration_ns, scenario->drain_ns), overtime_ns);
    for (guint i = 0; problem == NULL && plan.operations != NULL && i < plan.operations->len; i++) {
        if (g_array_index(plan.operations, struct stream_operation, i).at_ns <= latest_ns)
            continue;
        *ret_at = value->items->pdata[i];
        problem = g_strdup("'at' is more than an hour after the run ends. Lower it, or raise 'duration'");
    }
    *ret_kind = plan.kind;
    workload_plan_clear(&plan);
    return problem;
}

/* Stored results must still open. Earlier releases accepted late operations, and any workload in a simulation. */
void real_keys_check(const struct scenario *scenario, const struct tree_node *section, struct problems *problems)
{
    enum workload_kind kind;
    const struct tree_node *at;
    g_autofree char *problem =
        value_check(scenario, tree_get(section, "workload"), problems->stored ? NS_NEVER : OVERTIME_NS, &kind, &at);
    if (problem != NULL && (!problems->stored || scenario_is_real(scenario)))
        problem_add(problems, at->at, "broker.workload: %s", problem);
    if (tree_get(section, "known") != NULL)
        known_check(tree_get(section, "known"), problems);
}

bool workload_has_transactions(const struct live_plan *plan)
{
    const struct tree_node *value = workload_value(plan->shape->scenario);
    return plan->broker->has_transactions && value != NULL && value->kind == TREE_TEXT &&
           !g_str_equal(value->text, "none");
}

static const char *broker_obstacle(const struct live_plan *plan, enum workload_kind kind)
{
    if (plan->broker->has_transactions)
        return kind != WORKLOAD_ANY && kind != WORKLOAD_TRANSACTIONS
                   ? "these operations need NATS. Set it to transactions or none"
                   : NULL;
    if (kind == WORKLOAD_TRANSACTIONS)
        return "transactions need Kafka. Set it to none";
    if (plan->broker->workload_run == NULL || installation_is_before(&plan->installation, 2, 9))
        return "it needs NATS 2.9 or later. Set it to none";
    return NULL;
}

static const char *workload_obstacle(const struct live_plan *plan, enum workload_kind kind)
{
    const struct scenario *scenario = plan->shape->scenario;
    if (!plan->is_virtual || plan->program != NULL || scenario->queue_count == 0)
        return "only run, compare and hunt with --broker have one. Set it to none";
    if (real_workload_command(scenario) != NULL)
        return NULL;
    if (broker_obstacle(plan, kind) != NULL)
        return broker_obstacle(plan, kind);
    const struct scenario_queue *first = scenario->queues;
    if (first->in_memory || live_is_active(scenario) || (bits_count(first->replicas) == 1 && scenario->node_count > 1))
        return plan->broker->has_transactions
                   ? "the first queue must be alone on one node, or have 'replication: passive'"
                   : "the first queue must be in files, and alone on one node or 'replication: quorum'";
    if (!live_is_promised(plan->shape, plan->broker->unpromised, 0, PROPERTY_DURABILITY))
        return "the first queue does not guarantee durability under these faults, so no model applies. A power loss "
               "needs 'fsync: each', and damage needs three replicas";
    return NULL;
}

void workload_check(const struct live_plan *plan, GPtrArray *lines)
{
    const struct scenario *scenario = plan->shape->scenario;
    enum workload_kind kind;
    const struct tree_node *at;
    bool is_command = real_workload_command(scenario) != NULL;
    g_autofree char *problem = value_check(scenario, workload_value(scenario), OVERTIME_NS, &kind, &at);
    g_autofree char *place = live_line_place(scenario, at);
    bool is_wanted = problem == NULL && (is_command || kind != WORKLOAD_NONE);
    const char *obstacle = is_wanted ? workload_obstacle(plan, kind) : problem;
    if (obstacle != NULL)
        live_line_add(lines, "%sbroker.workload: %s", place, obstacle);
}

int64_t workload_wait(const struct cluster *cluster, int64_t length_ns)
{
    if (length_ns > 0)
        g_usleep((gulong)((length_ns + NS_PER_US - 1) / NS_PER_US));
    return live_now_ns(cluster->log);
}

static uint32_t workload_host(const struct live_plan *plan)
{
    for (uint32_t actor = plan->shape->node_count; actor < plan->shape->actor_count; actor++)
        if (plan->shape->actors[actor].kind == CLIENT_PRODUCER && workload_has_transactions(plan))
            return actor;
    return LAN_HUB;
}

void workload_begin(struct cluster *cluster)
{
    struct workload_plan plan;
    const struct tree_node *at = NULL;
    cluster->log->driver = getpid();
    if (cluster->log->spec.has_command) {
        cluster->log->has_workload = true;
        workload_command_start(cluster, real_workload_command(cluster->scenario));
        return;
    }
    g_free(plan_read(cluster->scenario, workload_value(cluster->scenario), cluster->plan->seed, &plan, &at));
    plan.known = triage_list(cluster->scenario);
    plan.log_read = triage_logs_read;
    cluster->log->has_workload = plan.kind != WORKLOAD_NONE;
    cluster->workload = cluster->log->has_workload ? fork() : 0;
    if (cluster->workload == 0 && cluster->log->has_workload) {
        program_signals_unblock();
        if (workload_host(cluster->plan) != LAN_HUB)
            lan_enter(&cluster->lan, workload_host(cluster->plan));
        cluster->plan->broker->workload_run(cluster, &plan);
        kill(cluster->log->driver, LIVE_WAKE_SIGNAL);
        _exit(EXIT_SUCCESS);
    }
    if (cluster->workload < 0)
        live_fail(cluster->log, "cannot start the workload: %s", g_strerror(errno));
    workload_plan_clear(&plan);
}

void workload_tend(struct cluster *cluster, int64_t fault_ns)
{
    struct live_log *log = cluster->log;
    log->workload.fault_ns = fault_ns;
    if (cluster->workload <= 0 || log->spec.has_command || (!log->workload.is_over && kill(cluster->workload, 0) == 0))
        return;
    struct real_finding finding = log->workload.finding;
    cluster->workload = 0;
    finding.violated = inspect_is_demanded(cluster, 0);
    if (log->workload.needs_all_nodes && inspect_lacks_node(cluster))
        finding.seen[0] = '\0';
    if (!log->workload.is_over)
        live_fail(log, "the process of the workload has died");
    else if (log->workload.inconclusive[0] != '\0')
        live_inconclusive(log, "the workload has no verdict, because %s", log->workload.inconclusive);
    else if (finding.seen[0] != '\0')
        inspect_found(log, &finding);
    if (finding.seen[0] != '\0' && !finding.violated)
        live_inconclusive(
            log,
            "the workload has stopped after more damage than its streams tolerate (expected: %s; seen: %s). "
            "Damage only one of three replicas",
            finding.expected, finding.seen);
}

/* A killed server can show a write that has neither a confirm nor an fsync. The model would take it for certain, and
 * blame the server if a later power loss undid it. */
void workload_node_starts(const struct cluster *cluster, uint32_t node)
{
    const struct workload_history *history = &cluster->log->workload;
    bool is_open = history->count > 0 && history->records[history->count - 1].answer == ANSWER_UNKNOWN;
    if (cluster->workload > 0 && cluster->scenario->node_count == 1 && is_open)
        host_disk_sync(node);
    triage_restart_note(cluster, node);
    cluster->log->workload.starts++;
}

void workload_finish(struct cluster *cluster, bool nodes_serve)
{
    struct live_log *log = cluster->log;
    if (log->spec.has_command) {
        workload_command_finish(cluster, nodes_serve);
        return;
    }
    log->workload.closes = true;
    if (workload_host(cluster->plan) != LAN_HUB) /* the drain has paused it with the clients */
        cluster_pause(cluster, workload_host(cluster->plan), false);
    int64_t until_ns = workload_has_transactions(cluster->plan) ? live_clock_ns() + FINISH_NS : NS_NEVER;
    while (cluster->workload > 0 && nodes_serve && !log->finding.violated && log->failure[0] == '\0' &&
           live_clock_ns() < until_ns) {
        cluster_has_patience(cluster, 0);
        workload_tend(cluster, NS_NEVER);
    }
    if (cluster->workload > 0)
        kill(cluster->workload, SIGKILL);
    if (cluster->workload > 0 && !log->finding.violated)
        live_inconclusive(log, "the workload has no verdict, because %s",
                          nodes_serve ? "a call of its client library does not return" : "a node did not start again");
}
