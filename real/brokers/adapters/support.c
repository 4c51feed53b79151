/* Lists the settings of a scenario that a run on a real broker (`crashq live`) refuses (obstacles) or ignores (notes),
 * such as a simulated CPU speed. Each list is an array that owns its texts. */

#include "real/brokers/adapters/internal.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/world/models.h"

#define OF_CLUSTER "cluster.client-detector applies to all clients"
#define OF_LIBRARY "the client library has its own timers"
#define OF_MACHINE "the run uses this machine as it is"

static const char *const key_notes[] = {"cluster.boot-time",
                                        OF_MACHINE,
                                        "cluster.cpu",
                                        OF_MACHINE,
                                        "cluster.connect",
                                        OF_MACHINE,
                                        "cluster.disk.fsync",
                                        OF_MACHINE,
                                        "cluster.disk.append",
                                        OF_MACHINE,
                                        "cluster.disk.bandwidth",
                                        OF_MACHINE,
                                        "network.bandwidth",
                                        OF_MACHINE,
                                        "producers.*.socket-buffer",
                                        OF_MACHINE,
                                        "producers.*.heartbeat-timeout",
                                        OF_CLUSTER,
                                        "consumers.*.heartbeat-timeout",
                                        OF_CLUSTER,
                                        "producers.*.heartbeat-timers",
                                        OF_LIBRARY,
                                        "consumers.*.heartbeat-timers",
                                        OF_LIBRARY,
                                        "producers.*.tcp-timeout",
                                        OF_LIBRARY,
                                        "consumers.*.tcp-timeout",
                                        OF_LIBRARY,
                                        "producers.*.retry.jitter",
                                        OF_LIBRARY,
                                        "consumers.*.retry.jitter",
                                        OF_LIBRARY,
                                        "consumers.*.after-cancel",
                                        "a cancelled consumer always reconnects",
                                        "consumers.*.lost-prefetch",
                                        LIVE_OF_BROKER,
                                        "cluster.routing",
                                        LIVE_OF_BROKER,
                                        "cluster.fencing",
                                        LIVE_OF_BROKER,
                                        "cluster.stop-keeps-session",
                                        LIVE_OF_BROKER,
                                        "cluster.elect-last-fenced",
                                        LIVE_OF_BROKER,
                                        "cluster.session-checks",
                                        LIVE_OF_BROKER,
                                        "cluster.controller-failover",
                                        LIVE_OF_BROKER,
                                        "cluster.handover-lag",
                                        LIVE_OF_BROKER,
                                        "producers.*.retry.lookup",
                                        OF_LIBRARY,
                                        "producers.*.retry.reconnect",
                                        OF_LIBRARY,
                                        "producers.*.retry.check",
                                        "the real client has its own timers",
                                        "producers.*.retry.ack-timeout",
                                        "only Kafka has it",
                                        "cluster.serial-requests",
                                        LIVE_OF_BROKER,
                                        "cluster.sizes",
                                        LIVE_OF_BROKER,
                                        "queues.*.election",
                                        LIVE_OF_BROKER,
                                        "queues.*.fsync",
                                        LIVE_OF_BROKER,
                                        "queues.*.unavailable",
                                        LIVE_OF_BROKER,
                                        "queues.*.refuse-when",
                                        LIVE_OF_BROKER,
                                        "queues.*.call-timeout",
                                        LIVE_OF_BROKER,
                                        "cluster.tcp",
                                        OF_MACHINE,
                                        "queues.*.dispatch",
                                        LIVE_OF_BROKER,
                                        "queues.*.consumer-type",
                                        "only NATS has it",
                                        "cluster.alarm-check",
                                        LIVE_OF_BROKER,
                                        "queues.*.on-timeout",
                                        LIVE_OF_BROKER,
                                        "queues.*.counted-requeues",
                                        LIVE_OF_BROKER,
                                        "queues.*.disconnected-timeout",
                                        LIVE_OF_BROKER,
                                        "queues.*.memory-per-message",
                                        LIVE_OF_BROKER,
                                        "consumers.*.weight",
                                        LIVE_OF_BROKER,
                                        "queues.*.durable",
                                        "all queues are durable, except for replicated streams of NATS",
                                        NULL};

/* ---- obstacles ---- */

static const char *fault_obstacle(const struct live_plan *plan, const struct scenario_fault *fault)
{
    static const struct fault_kind *const applied[] = {
        &fault_kill,      &fault_power_off, &fault_stop,    &fault_pause,      &fault_disconnect, &fault_cut,
        &fault_partition, &fault_isolate,   &fault_degrade, &fault_stall,      &fault_overload,   &fault_slow_cpu,
        &fault_alarm,     &fault_full_disk, &fault_delay,   &fault_packet_loss};
    if (plan->is_virtual && fault->kind->clock != FAULT_CLOCK_RIGHT)
        return NULL;
    if (plan->is_virtual && fault->in_flight != IN_FLIGHT_DELIVERED)
        return "the packets of a killed process always arrive. Remove 'in-flight', or use 'power-off'";
    if (fault->when.given && !plan->is_virtual)
        return "a real fault cannot wait for an event. Replace 'when' by 'at'";
    if (fault->latency.given && !plan->delays)
        return "this kernel cannot delay packets. Load its module sch_netem, or test only packet loss";
    if (fault->kind == &fault_disconnect && !plan->resets)
        return "this kernel cannot reset connections (CONFIG_INET_DIAG_DESTROY). Use 'kill' or 'isolate'";
    if (plan->is_virtual && (fault->kind == &fault_slow_disk || fault->kind == &fault_corrupt))
        return NULL;
    if (fault->kind == &fault_slow_cpu && fault->target.kind != SELECT_CONSUMER)
        return "only consumers can be slowed. Use 'pause' for a node";
    for (size_t i = 0; i < G_N_ELEMENTS(applied); i++)
        if (fault_applied(fault) == applied[i])
            return NULL;
    return "only the simulator has this kind of fault. Remove it, or use 'pause'";
}

static void fault_check(const struct live_plan *plan, const struct scenario_fault *fault, GPtrArray *lines)
{
    const char *obstacle = fault_obstacle(plan, fault);
    g_autofree char *of_event = obstacle == NULL && fault->when.given ? trigger_obstacle(plan, &fault->when) : NULL;
    const struct scenario *scenario = plan->shape->scenario;
    const struct tree_node *list = plan->is_virtual ? tree_get(scenario->tree, "faults") : NULL;
    g_autofree char *place = live_line_place(scenario, list != NULL ? list->items->pdata[fault->entry] : NULL);
    if (obstacle != NULL || of_event != NULL)
        live_line_add(lines, "%sfault '%s': %s", place, fault->name, obstacle != NULL ? obstacle : of_event);
}

static void settings_check(const struct live_plan *plan, GPtrArray *lines)
{
    const struct scenario *scenario = plan->shape->scenario;
    live_unapplied_check(plan, lines);
    if (plan->broker->settings_check != NULL)
        plan->broker->settings_check(plan, lines);
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        if (!queue->durable && plan->broker == &live_nats)
            live_line_add(lines,
                          "queue '%s': only a replicated stream of NATS can be in memory. Remove 'durable', or give it "
                          "'replication: quorum' on three nodes",
                          queue->name);
        else if ((!queue->durable || queue->in_memory) && plan->broker != &live_nats)
            live_line_add(lines, "queue '%s': a run on %s has only durable queues. Remove 'durable'", queue->name,
                          plan->broker->title);
    }
    for (uint32_t i = 0; plan->broker->client_run == NULL && i < plan->shape->client_count; i++)
        if (plan->shape->client[i].balanced == GUIDE_BALANCER)
            live_line_add(lines, "a real cluster has no load balancer here. Remove 'connect: balancer'");
}

/* The client of NATS learns the server's limit, and reports a message that exceeds it. */
static void producer_check(const struct live_plan *plan, const struct scenario_producer *producer, GPtrArray *lines)
{
    const struct live_broker *broker = plan->broker;
    bool adjustable = broker == &live_nats;
    uint32_t size_bytes = producer->size_bytes;
    for (uint64_t i = 0; producer->trace_size != NULL && i < producer->trace_count; i++)
        size_bytes = MAX(size_bytes, producer->trace_size[i]);
    if (size_bytes > broker->size_max_bytes && !(adjustable && live_config_sets(plan->shape->scenario, "max_payload")))
        live_line_add(lines, "producer '%s': messages to %s can have at most %u bytes. Lower 'size'%s", producer->name,
                      broker->title, broker->size_max_bytes,
                      adjustable ? ", or raise max_payload in broker.config" : "");
    if (producer->exchange != SCENARIO_NO_EXCHANGE && !broker->exchanges)
        live_line_add(lines, "producer '%s': %s has no exchanges. Publish to a 'queue'", producer->name, broker->title);
}

static void rules_check(const struct live_broker *broker, const struct scenario *scenario, GPtrArray *lines)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        if (rules_are_observed(&queue->rules) && !broker->rules)
            live_line_add(
                lines,
                "queue '%s': its policies are RabbitMQ-only. Keep only 'consumer-timeout' and 'delivery-limit' for %s",
                queue->name, broker->title);
        else if (queue->rules.dead_letters == DEAD_LETTERS_AT_LEAST_ONCE && !queue->quorum)
            live_line_add(lines, "queue '%s': dead letters 'at-least-once' need 'replication: quorum'", queue->name);
    }
    for (uint32_t i = 0; i < scenario->turn_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[scenario->turns[i].queue];
        if (queue->rules.dead_letters == DEAD_LETTERS_AT_LEAST_ONCE && scenario->turns[i].target_count == 0)
            live_line_add(
                lines, "queue '%s': a live run cannot count dead letters that wait for a target. Give each one a queue",
                queue->name);
    }
}

/* The setting of a passive queue that mirrors lack, or NULL. */
static const char *mirrors_lack(const struct scenario_queue *queue)
{
    return queue->confirm_after != CONFIRM_AFTER_ALL              ? "confirm-after"
           : queue->fall_back_ns > 0                              ? "fall-back-after"
           : queue->ship_every_ns > 0 || queue->ship_delay_ns > 0 ? "ship"
           : queue->min_in_sync > 1                               ? "min-in-sync"
           : queue->delivers_committed                            ? "deliver-after"
                                                                  : NULL;
}

static void passive_check(const struct live_plan *plan, const struct scenario_queue *queue, GPtrArray *lines)
{
    const char *version = plan->installation.version, *mirrors = plan->broker->mirrors; /* NULL: not yet known */
    if (mirrors == NULL || (version != NULL && !g_str_has_prefix(version, mirrors)))
        live_line_add(lines, "queue '%s': %s%s%s has no passive replication. Use RabbitMQ 3, or 'replication: quorum'",
                      queue->name, plan->broker->title, version != NULL ? " " : "", version != NULL ? version : "");
    else if (mirrors_lack(queue) != NULL)
        live_line_add(lines,
                      "queue '%s': a mirrored queue sends at once, and confirms after all its mirrors. Remove '%s'",
                      queue->name, mirrors_lack(queue));
}

static void replication_check(const struct live_plan *plan, const struct scenario_queue *queue, GPtrArray *lines)
{
    bool active = queue->replication == REPLICATION_ACTIVE;
    if (active != live_is_active(plan->shape->scenario))
        live_line_add(lines,
                      "queues '%s' and '%s': active replication runs on nodes that form no cluster. Make all queues "
                      "active, or none",
                      plan->shape->scenario->queues[0].name, queue->name);
    if (active && (live_is_witnessed(queue) || queue->delivery_limit > 0))
        live_line_add(
            lines,
            "queue '%s': a live run cannot count the removals of an active queue. Remove 'ttl', length limits "
            "and 'delivery-limit'",
            queue->name);
    if (queue->replication == REPLICATION_PASSIVE && !queue->quorum)
        passive_check(plan, queue, lines);
}

static bool scenario_needs_kafka(const struct scenario *scenario)
{
    bool needs = scenario->controllers > 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        needs |= queue->is_log || queue->lag_timeout_ns > 0 || queue->elects_eligible;
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        needs |= scenario->producers[i].acks > ACKS_NONE || scenario->producers[i].idempotence != IDEMPOTENCE_OFF;
    return needs;
}

/* They share one consumer of the stream, which has one ack_policy. */
static void acks_check(const struct scenario *scenario, GPtrArray *lines)
{
    const struct scenario_consumer *all = scenario->consumers;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        for (uint32_t other = 0; other < i; other++)
            if (all[other].queue == all[i].queue && all[other].auto_ack != all[i].auto_ack)
                live_line_add(lines, "queue '%s': its consumers share one ack_policy on NATS. Give them the same 'ack'",
                              scenario->queues[all[i].queue].name);
}

static void queues_check(const struct live_plan *plan, GPtrArray *lines)
{
    const struct scenario *scenario = plan->shape->scenario;
    if (scenario->client_detector.kind != DETECTOR_HEARTBEAT)
        live_line_add(lines, "real clients use heartbeats. Set cluster.client-detector.kind to heartbeat");
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        replication_check(plan, &scenario->queues[i], lines);
    rules_check(plan->broker, scenario, lines);
    if (plan->broker == &live_nats)
        acks_check(scenario, lines);
    if (scenario_needs_kafka(scenario))
        live_line_add(lines,
                      "%s has no 'kind: log', 'controllers', 'lag-timeout', 'eligible', 'acks' or 'idempotent'. "
                      "Remove them, or use --broker kafka",
                      plan->broker->title);
}

GPtrArray *live_obstacles(const struct live_plan *plan)
{
    const struct scenario *scenario = plan->shape->scenario;
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);
    if (!scenario_model(scenario)->facts.real_brokers)
        live_line_add(lines, "only 'model: broker' has a real counterpart. Use 'crashq run'");
    if (scenario->point_count > 0 && !plan->is_virtual)
        live_line_add(lines, "a live run has no 'vary'. Choose one value of each path with --set PATH=VALUE");
    if (scenario->node_count > LIVE_NODES_MAX)
        live_line_add(lines, "a live run has at most %d nodes, not %u. Lower cluster.nodes", LIVE_NODES_MAX,
                      scenario->node_count);
    if (plan->shape->client_count > LIVE_CLIENTS_MAX)
        live_line_add(lines, "a live run has at most %d clients, not %u. Lower their 'count'", LIVE_CLIENTS_MAX,
                      plan->shape->client_count);
    if (scenario->has_alarms && plan->broker->alarm == NULL)
        live_line_add(lines, "%s has no alarms. Remove 'alarm', 'full-disk', cluster.memory and cluster.disk.capacity",
                      plan->broker->title);
    (plan->broker->check != NULL ? plan->broker->check : queues_check)(plan, lines);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        producer_check(plan, &scenario->producers[i], lines);
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        fault_check(plan, &scenario->faults[i], lines);
    if (plan->is_virtual)
        settings_check(plan, lines);
    live_config_check(plan, lines);
    workload_check(plan, lines);
    return lines;
}

static bool selector_needs_queue(const struct scenario_selector *selector)
{
    return selector->kind == SELECT_BACKUPS || selector->kind == SELECT_REPLICAS;
}

GPtrArray *live_program_obstacles(const struct live_plan *plan)
{
    const struct scenario *scenario = plan->shape->scenario;
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);
    if (scenario->has_alarms && plan->broker->alarm == NULL)
        live_line_add(lines, "%s has no alarms. Remove 'alarm' and 'full-disk'", plan->broker->title);
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (fault->kind == &fault_corrupt || fault->kind == &fault_stall ||
            (fault->kind->slows != FAULT_SLOWS_NOTHING && fault->kind != &fault_slow_disk))
            live_line_add(lines, "fault '%s' needs the clients of crashq. Remove it, or use 'pause'", fault->name);
        else if (selector_needs_queue(&fault->target) || selector_needs_queue(&fault->other))
            live_line_add(lines, "fault '%s': crashq knows no replicas of a program. Name 'leader' or nodes",
                          fault->name);
        else
            fault_check(plan, fault, lines);
    }
    workload_check(&(struct live_plan){.shape = plan->shape}, lines);
    struct live_plan real_time = *plan; /* crashq adds none of its own settings for virtual time */
    real_time.is_virtual = false;
    if (plan->broker->recipe == NULL)
        live_config_check(&real_time, lines);
    return lines;
}

/* ---- notes ---- */

/* Adds the path of each value, with a dot at its end. `has_defaults`: the tree also has the defaults. */
static void paths_collect(const struct tree_node *node, const char *path, GPtrArray *paths, bool has_defaults)
{
    if (node == NULL || node->kind != TREE_MAP) {
        if (!has_defaults || (node != NULL && node->at.line > 0 && !node->supplied))
            g_ptr_array_add(paths, g_strdelimit(g_strdup(path), "_", '-'));
        return;
    }
    for (guint i = 0; i < node->items->len; i += 2) {
        g_autofree char *longer = g_strconcat(path, ((const struct tree_node *)node->items->pdata[i])->text, ".", NULL);
        paths_collect(node->items->pdata[i + 1], longer, paths, has_defaults);
    }
}

static bool key_is_written(const GPtrArray *paths, const char *key)
{
    g_autofree char *pattern = g_strconcat(key, ".*", NULL);
    for (guint i = 0; i < paths->len; i++)
        if (g_pattern_match_simple(pattern, paths->pdata[i]))
            return true;
    return false;
}

static bool key_is_noted(const char *const *notes, const char *key)
{
    for (; notes != NULL && notes[0] != NULL; notes += 2)
        if (g_str_has_prefix(key, notes[0]) && (key[strlen(notes[0])] == '\0' || key[strlen(notes[0])] == '.'))
            return true;
    return false;
}

static bool key_is_applied(const struct live_broker *broker, const char *key)
{
    g_autofree char *path = g_str_has_suffix(key, ".") ? g_strndup(key, strlen(key) - 1) : g_strdup(key);
    for (const char *const *pattern = broker->applied; pattern != NULL && *pattern != NULL; pattern++)
        if (g_pattern_match_simple(*pattern, path))
            return true;
    return false;
}

bool live_applies(const char *title, const char *key)
{
    for (size_t i = 0; live_brokers[i] != NULL; i++) {
        if (!g_str_equal(live_brokers[i]->title, title))
            continue;
        if (key_is_applied(live_brokers[i], key))
            return true;
        if (key_is_noted(live_brokers[i]->ignored, key))
            return false;
    }
    return !key_is_noted(key_notes, key);
}

/* One line for the keys that have the same reason. */
static void keys_note(const GPtrArray *paths, const char *const *notes, const char *verdict, GPtrArray *lines)
{
    g_autoptr(GString) keys = g_string_new(NULL);
    for (; notes[0] != NULL; notes += 2) {
        if (key_is_written(paths, notes[0]))
            g_string_append_printf(keys, "%s%s", keys->len > 0 ? ", " : "", notes[0]);
        if (keys->len > 0 && (notes[2] == NULL || !g_str_equal(notes[1], notes[3]))) {
            live_line_add(lines, "%s: %s (%s)", verdict, keys->str, notes[1]);
            g_string_truncate(keys, 0);
        }
    }
}

static void fault_note(const struct live_plan *plan, const struct scenario_fault *fault, GPtrArray *lines)
{
    if (fault_applied(fault) == &fault_power_off && !plan->is_virtual)
        live_line_add(lines,
                      "power-off is silence and a kill: data without fsync survives it here, unlike on a real machine");
    if (fault_applied(fault) == &fault_power_off && !plan->resets)
        live_line_add(lines,
                      "this kernel cannot discard connections (CONFIG_INET_DIAG_DESTROY), so data that was unsent at "
                      "a power-off can arrive after the restart");
    if (fault->in_flight != IN_FLIGHT_DELIVERED)
        live_line_add(lines, "not applied: in-flight (the kernel decides which packets of a killed process arrive)");
    if (fault->wipe && !(live_is_active(plan->shape->scenario) && plan->broker == &live_rabbitmq))
        live_line_add(lines,
                      "'disk: wipe' also deletes the definitions on that node, and no client declares them again");
    if (fault->latency.given && fault->latency.by.kind != VARIATE_CONSTANT)
        live_line_add(lines, "fault '%s' delays each packet by the median of its latency", fault->name);
}

/* The values that a run in virtual time accepts, although the broker has only a similar setting. */
static void values_note(const struct live_plan *plan, GPtrArray *lines)
{
    const struct scenario *scenario = plan->shape->scenario;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (scenario->queues[i].fsync == FSYNC_GROUP)
            live_line_add(lines,
                          "applied in part: queues.*.fsync (the broker syncs as with 'each', without an interval)");
    for (uint32_t i = 0;
         plan->broker == &live_rabbitmq && scenario->node_count > 1 && i < scenario_detector_count(scenario); i++) {
        const struct detector_config *detector = scenario_detector(scenario, i);
        if (detector->only_suspects != (detector->kind == DETECTOR_MONITOR))
            live_line_add(lines, "not applied: cluster.detector.action (a heartbeat closes, and a monitor suspects)");
    }
}

GPtrArray *live_notes(const struct live_plan *plan)
{
    const struct scenario *scenario = plan->shape->scenario;
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free);
    paths_collect(plan->is_virtual ? scenario->tree : scenario->source, "", paths, plan->is_virtual);
    if (scenario->variant != NULL && !plan->is_virtual)
        paths_collect(tree_get(tree_get(scenario->source, "variants"), scenario->variant), "", paths, false);
    for (guint i = paths->len; i-- > 0;)
        if (key_is_applied(plan->broker, paths->pdata[i]) ||
            (plan->is_virtual && g_str_has_prefix(paths->pdata[i], "cluster.detector.")))
            g_ptr_array_remove_index(paths, i);
    if (!plan->is_virtual)
        keys_note(paths, key_notes, "not applied", lines);
    if (plan->broker->ignored != NULL && !plan->is_virtual)
        keys_note(paths, plan->broker->ignored, "not applied", lines);
    keys_note(paths, plan->broker->notes, "applied in part", lines);
    if (plan->is_virtual)
        values_note(plan, lines);
    bool varies = scenario->latency.kind != VARIATE_CONSTANT && key_is_written(paths, "network.latency");
    if (plan->is_virtual ? varies : live_delay_ns(plan) > 0)
        live_line_add(lines, "each packet is delayed by the median of network.latency");
    else if (!plan->is_virtual && key_is_written(paths, "network.latency"))
        live_line_add(lines, "not applied: network.latency (%s)",
                      plan->delays ? "it is below 1 ms" : "this kernel has no netem");
    if (plan->broker->client_run == NULL &&
        scenario->client_detector.timeout_ns != live_heartbeat_s(scenario) * NS_PER_S)
        live_line_add(lines, "cluster.client-detector.timeout is rounded to %d s", live_heartbeat_s(scenario));
    for (uint32_t i = 0; i < plan->shape->client_count; i++)
        if (plan->shape->client[i].balanced == GUIDE_BALANCER)
            live_line_add(lines, "not applied: cluster.balancer (its clients try the nodes in turn)");
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        fault_note(plan, &scenario->faults[i], lines);
    if (!scenario->heal && scenario->fault_count > 0 && scenario->guest == NULL && plan->program == NULL)
        live_line_add(lines, "'drain.heal: none' ends with the run: if messages are left, crashq then ends all faults "
                             "and starts the dead nodes, only to count the lost and kept messages");
    return lines;
}
