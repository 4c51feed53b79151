/* Finds, configures and starts real RabbitMQ nodes for `crashq live`. It also reads and changes state that AMQP cannot
 * reach, such as leaders and alarms. That uses erl_call, which answers in milliseconds; rabbitmqctl takes seconds. */
#include "real/brokers/adapters/internal.h"

#include <errno.h>
#include <unistd.h>

#include "real/brokers/adapters/rabbitmq_rules.h"
#include "sim/scenario/yaml/tree.h"

#define NODE_NAME "rabbit@host"
#define COOKIE "crashq" /* no secret: only the sandbox reaches the nodes */
#define LOOKUP "{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"/\">>, queue, Name)), "
#define FEW_PLUGINS SANDBOX_HOME "/plugins"
#define TICKS 4 /* in net_ticktime */
#define TICKTIME_DEFAULT_S 60

/* ---- processes ---- */

static char *version_read(const char *server)
{
    g_autofree char *path = program_relative_path(server, "../plugins");
    g_autoptr(GDir) plugins = g_dir_open(path, 0, NULL);
    for (const char *name; plugins != NULL && (name = g_dir_read_name(plugins)) != NULL;)
        if (g_str_has_prefix(name, "rabbit-"))
            return g_strdup(name + strlen("rabbit-"));
    return NULL;
}

/* "Erlang 27.3.4", or NULL. The file start_erl.data names the release after the version of the virtual machine. */
static char *erlang_version(const char *erl)
{
    g_autofree char *releases = program_relative_path(erl, "../releases"), *words = NULL, *version = NULL;
    g_autofree char *start = g_build_filename(releases, "start_erl.data", NULL);
    if (!g_file_get_contents(start, &words, NULL, NULL) || strchr(words, ' ') == NULL)
        return NULL;
    g_autofree char *path = g_build_filename(releases, g_strstrip(strchr(words, ' ')), "OTP_VERSION", NULL);
    return g_file_get_contents(path, &version, NULL, NULL) ? g_strconcat("Erlang ", g_strstrip(version), NULL) : NULL;
}

/* Packages put a wrapper on PATH, which wants root and the system's directories. The real script is next to it. */
bool rabbitmq_find(const char *directory, struct installation *installation)
{
    g_autofree char *wrapper = program_find(directory, "rabbitmq-server"), *erl = program_find(directory, "erl");
    if (erl == NULL)
        erl = program_find(NULL, "erl");
    if (wrapper == NULL || erl == NULL)
        return false;
    installation->server = program_relative_path(wrapper, "rabbitmq-server");
    installation->runtime = program_relative_path(erl, ".");
    installation->runtime_version = erlang_version(erl);
    installation->version = version_read(installation->server);
    return installation->version != NULL;
}

/* Erlang's own detector is a heartbeat with four misses. */
static bool detector_ticks(const struct detector_config *detector)
{
    return detector->kind == DETECTOR_HEARTBEAT && detector->misses == TICKS && detector->timeout_ns > 0;
}

static int64_t ticktime_s(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++) {
        const struct detector_config *detector = scenario_detector(scenario, i);
        if (detector_ticks(detector))
            return (MIN(detector->timeout_ns, 3600 * NS_PER_S) * TICKS + NS_PER_S - 1) / NS_PER_S;
    }
    return TICKTIME_DEFAULT_S;
}

/* Without a profile, pause-minority is crashq's default, and this default is meant only for passive queues. */
static bool minority_pauses(const struct scenario *scenario)
{
    const struct tree_node *section = tree_get(scenario->tree, "cluster");
    const struct tree_node *value = section != NULL ? tree_get(section, "partition-handling") : NULL;
    bool meant = value != NULL && value->at.line > 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        meant |= scenario->queues[i].replication == REPLICATION_PASSIVE && !scenario->queues[i].quorum;
    return meant && scenario->partition_handling == PARTITION_PAUSE_MINORITY;
}

static void fsync_check(const struct live_plan *plan, const struct scenario_queue *queue, GPtrArray *lines)
{
    bool syncs = queue->quorum || installation_is_before(&plan->installation, 4, 0);
    if (plan->installation.version != NULL && queue->fsync != (syncs ? FSYNC_EACH : FSYNC_NEVER))
        live_line_add(
            lines, "queue '%s': a %s queue of RabbitMQ %s always has 'fsync: %s'. Write that, or remove the key",
            queue->name, queue->quorum ? "quorum" : "classic", plan->installation.version, syncs ? "each" : "never");
}

void rabbitmq_settings_check(const struct live_plan *plan, GPtrArray *lines)
{
    const struct scenario *scenario = plan->shape->scenario;
    g_autofree char *own = live_config_text(scenario);
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        fsync_check(plan, &scenario->queues[i], lines);
    for (uint32_t i = 0; i < scenario_detector_count(scenario) && scenario->node_count > 1 && !live_is_active(scenario);
         i++)
        if (!detector_ticks(scenario_detector(scenario, i)) && scenario_detector(scenario, i)->kind != DETECTOR_MONITOR)
            live_line_add(
                lines, "cluster.detector: RabbitMQ has only 'kind: monitor', and 'kind: heartbeat' with 'misses: 4', "
                       "whose timeout is a quarter of net_ticktime. Write one of them");
    if (minority_pauses(scenario) && strstr(own, "cluster_partition_handling") != NULL)
        live_line_add(
            lines, "broker.config: cluster.partition-handling replaces cluster_partition_handling. Remove one of them");
    if (scenario->has_alarms && g_regex_match_simple("^\\s*(vm_memory_|disk_free_limit)", own, G_REGEX_MULTILINE, 0))
        live_line_add(lines, "broker.config: crashq sets the limits of memory and disk itself. Remove the line, and "
                             "use cluster.memory or cluster.disk.capacity");
}

/* The detector of quorum queues is that of the library aten. */
static void monitor_configure(GString *config, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++) {
        const struct detector_config *detector = scenario_detector(scenario, i);
        if (detector->kind != DETECTOR_MONITOR)
            continue;
        g_string_append_printf(
            config, "{aten, [{heartbeat_interval, %" G_GINT64_FORMAT "}, {poll_interval, %" G_GINT64_FORMAT "}]}, ",
            MAX(detector->interval_ns / NS_PER_MS, 1), MAX(detector->poll_ns / NS_PER_MS, 1));
        return;
    }
}

/* A boot searches all plugins for each module, and loads them, although none is enabled. That is most of its cost in
 * virtual time. The lines of a user may need the schema of a plugin, so then all stay. */
static bool plugins_hide(const struct cluster *cluster)
{
    const struct installation *installation = &cluster->plan->installation;
    g_autofree char *all = program_relative_path(installation->server, "../plugins");
    g_autofree char *target = g_strdup_printf("%s/rabbit-%s", all, installation->version);
    g_autofree char *link = g_strdup_printf(FEW_PLUGINS "/rabbit-%s", installation->version);
    return cluster->plan->is_virtual && cluster->scenario->broker.config == NULL &&
           g_mkdir_with_parents(FEW_PLUGINS, 0700) == 0 && (symlink(target, link) == 0 || errno == EEXIST);
}

/* Every path is set, so that the node reads no configuration of the host. RUNNING_UNDER_SYSTEMD makes the script exec
 * the virtual machine, which then gets the signals. The nodes share the cores, so they do not bind or spin. ERL_ZFLAGS
 * also reaches the short-lived nodes that discover the peers. */
static char **node_environment(const struct cluster *cluster, uint32_t node, const char *home)
{
    static const char *const paths[][2] = {{"HOME", ""},
                                           {"RABBITMQ_MNESIA_BASE", "data"},
                                           {"RABBITMQ_LOG_BASE", ""},
                                           {"RABBITMQ_CONFIG_FILES", "conf.d"},
                                           {"RABBITMQ_ADVANCED_CONFIG_FILE", "advanced.config"},
                                           {"RABBITMQ_CONF_ENV_FILE", "env.conf"},
                                           {"RABBITMQ_ENABLED_PLUGINS_FILE", "plugins"}};
    g_autoptr(GString) text = g_string_new("LANG=C.UTF-8\nRUNNING_UNDER_SYSTEMD=true\nERL_CRASH_DUMP_SECONDS=0\n"
                                           "RABBITMQ_LOGS=-\nRABBITMQ_SCHEDULER_BIND_TYPE=u\n"
                                           "ERL_ZFLAGS=+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none");
    if (cluster->plan->is_virtual) /* each thread and each search for a file costs the supervisor time */
        g_string_append(text, " +SDcpu 1:1 +SDio 4 +IOs false +P 65536 -cache_boot_paths true");
    g_string_append_printf(text, "\nRABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-kernel net_ticktime %" G_GINT64_FORMAT "\n",
                           ticktime_s(cluster->scenario));
    g_string_append_printf(text, "%sRABBITMQ_CONFIG_FILE=%s/rabbitmq.%s\n", cluster->plan->is_virtual ? "TZ=UTC\n" : "",
                           home, cluster->scenario->broker.config != NULL ? "conf" : "config");
    if (plugins_hide(cluster))
        g_string_append(text, "RABBITMQ_PLUGINS_DIR=" FEW_PLUGINS "\n");
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++)
        g_string_append_printf(text, "%s=%s/%s\n", paths[i][0], home, paths[i][1]);
    g_string_append_printf(text, "RABBITMQ_NODENAME=" NODE_NAME "%u\nPATH=%s:/usr/bin:/bin", node + 1,
                           cluster->plan->installation.runtime);
    return g_strsplit(text->str, "\n", -1);
}

/* The lines of a user have the format of rabbitmq.conf. The terms of crashq are then its advanced.config. */
bool rabbitmq_start(struct cluster *cluster, uint32_t node, const char *home)
{
    g_auto(GStrv) environment = node_environment(cluster, node, home);
    g_autofree char *cookie = g_build_filename(home, ".erlang.cookie", NULL);
    g_autoptr(GString) config = g_string_new("[");
    g_autofree char *own = live_config_text(cluster->scenario);
    const char *file = g_environ_getenv(environment, "RABBITMQ_CONFIG_FILE");
    if (cluster->scenario->broker.config != NULL) {
        if (!cluster_configure(cluster, node, file, own))
            return false;
        file = g_environ_getenv(environment, "RABBITMQ_ADVANCED_CONFIG_FILE");
    }
    if (cluster->plan->is_virtual)
        monitor_configure(config, cluster->scenario);
    g_string_append(config, "{rabbit, [");
    rabbitmq_timeouts_configure(config, cluster->scenario);
    if (cluster->plan->is_virtual && cluster->scenario->has_alarms) /* the resident size depends on the machine */
        g_string_append(config, "{vm_memory_calculation_strategy, allocated}, ");
    if (minority_pauses(cluster->scenario))
        g_string_append(config, "{cluster_partition_handling, pause_minority}, ");
    g_string_append_printf(config, "{loopback_users, []}, {heartbeat, %d}, {cluster_nodes, {[",
                           live_heartbeat_s(cluster->scenario));
    for (uint32_t peer = 0; peer < cluster->scenario->node_count && !live_is_active(cluster->scenario); peer++)
        g_string_append_printf(config, "%s" NODE_NAME "%u", peer > 0 ? ", " : "", peer + 1);
    g_string_append(config, "], disc}}]}].\n");
    return cluster_configure(cluster, node, file, config->str) && sandbox_write(cluster->log, cookie, COOKIE) &&
           cluster_spawn(cluster, node, (const char *[]){cluster->plan->installation.server, NULL}, environment);
}

/* ---- questions ---- */

/* The value of an Erlang expression on a node as "{ok, VALUE}", or an error. The caller frees it. */
static char *node_evaluate(const struct cluster *cluster, uint32_t node, const char *expression)
{
    g_autofree char *program = g_build_filename(cluster->plan->installation.runtime, "erl_call", NULL);
    g_autofree char *address = g_strdup_printf("host%u:%d", node + 1, 20000 + RABBITMQ_PORT);
    char *output;
    program_run_confined((const char *[]){program, "-address", address, "-c", COOKIE, "-r", "-e", NULL},
                         &(struct confinement){cluster, .directory = SANDBOX_SCRATCH}, expression,
                         RABBITMQ_PATIENCE_S * 1000, &output);
    return output;
}

/* The same with the name of a queue in the variable Name. */
static char *queue_evaluate(const struct cluster *cluster, uint32_t node, uint32_t queue, const char *expression)
{
    const char *name = cluster->scenario->queues[queue].name;
    g_autofree char *encoded = g_base64_encode((const guchar *)name, strlen(name));
    g_autofree char *text = g_strdup_printf("Name = base64:decode(\"%s\"), %s.\n", encoded, expression);
    return node_evaluate(cluster, node, text);
}

static uint32_t node_named(const char *value)
{
    static const char named[] = "{ok, " NODE_NAME;
    return g_str_has_prefix(value, named) ? (uint32_t)g_ascii_strtoull(value + strlen(named), NULL, 10) - 1
                                          : LIVE_NO_NODE;
}

uint32_t rabbitmq_leader(const struct cluster *cluster, uint32_t node, uint32_t queue)
{
    static const char of_quorum[] = LOOKUP "element(2, ra_leaderboard:lookup_leader(element(1, amqqueue:get_pid(Q))))";
    static const char of_mirrors[] = LOOKUP "node(amqqueue:get_pid(Q))";
    g_autofree char *value =
        queue_evaluate(cluster, node, queue, cluster->scenario->queues[queue].quorum ? of_quorum : of_mirrors);
    return node_named(value);
}

/* A queue does not count the messages that have left it, so the first durable one stands for all. */
bool rabbitmq_census(const struct cluster *cluster, uint32_t node, struct live_census *ret_census)
{
    g_autofree char *value = node_evaluate(
        cluster, node,
        "All = rabbit_amqqueue:list(), case [Q || Q <- All, amqqueue:is_durable(Q)] ++ All of [] -> none; "
        "[First | _] -> case amqqueue:get_pid(First) of {_, Node} -> Node; Pid -> node(Pid) end end.\n");
    *ret_census = (struct live_census){.leader = node_named(value)};
    return g_str_has_prefix(value, "{ok, ");
}

/* A follower of a quorum queue has caught up if it soon applies what the leader has applied now. */
bool rabbitmq_in_sync(const struct cluster *cluster, uint32_t leader, uint32_t queue)
{
    static const char of_quorum[] =
        LOOKUP "{Server, _} = amqqueue:get_pid(Q), Applied = fun(Node) -> "
               "{ok, {{Index, _}, _}, _} = ra:local_query({Server, Node}, fun erlang:is_atom/1, 500), Index end, "
               "Goal = Applied(node()), {ok, Members, _} = ra:members({Server, node()}, 500), timer:sleep(20), "
               "length([Node || {_, Node} <- Members, Applied(Node) >= Goal])";
    static const char of_mirrors[] = LOOKUP "1 + length(amqqueue:get_sync_slave_pids(Q))";
    const struct scenario_queue *declared = &cluster->scenario->queues[queue];
    g_autofree char *value = queue_evaluate(cluster, leader, queue, declared->quorum ? of_quorum : of_mirrors);
    g_autofree char *all = g_strdup_printf("{ok, %u}", bits_count(declared->replicas));
    return g_str_equal(value, all);
}

/* A follower answers the request of `rabbitmq-queues peek` from its own state and log. That walks the queue from its
 * head for each message, so of more than 2,000 only the last ones are read. A missing message shifts all later ones.
 * The answer has the first position, and the head of each payload. */
char *rabbitmq_replica_read(const struct cluster *cluster, uint32_t queue, uint32_t node, struct live_replica *replica)
{
    static const char heads[] = LOOKUP
        "Own = {element(1, amqqueue:get_pid(Q)), node()}, Ask = fun(Member) -> "
        "{ok, {{Index, _}, State}, _} = ra:local_query(Member, fun rabbit_fifo:overview/1, 500), {Index, State} end, "
        "{ok, _, Leader} = ra:members(Own, 500), {Goal, _} = Ask(Leader), timer:sleep(20), "
        "Head = fun(At) -> {ok, Fields} = rabbit_quorum_queue:peek(At, amqqueue:set_pid(Q, Own)), "
        "binary:part(proplists:get_value(<<\"payload (max 64 bytes)\">>, Fields), 0, 16) end, "
        "case Ask(Own) of {Applied, _} when Applied < Goal -> behind; "
        "{_, #{num_checked_out := 0, num_ready_messages := Count}} -> "
        "From = case Given of 0 -> max(1, Count - 4000000 div max(Count, 1)); _ -> Given end, "
        "Heads = << <<(Head(At))/binary>> || At <- lists:seq(From, max(From - 1, min(Count, From + 2500))) >>, "
        "base64:encode_to_string(<<From:64/native, Heads/binary>>); _ -> held end";
    g_autofree char *expression = g_strdup_printf("Given = %" G_GUINT64_FORMAT ", %s", replica->from, heads);
    g_autofree char *value = queue_evaluate(cluster, node, queue, expression);
    gsize bytes = 0;
    const guchar *answer =
        g_str_has_prefix(value, "{ok, \"") ? g_base64_decode_inplace(strchr(value, '"'), &bytes) : NULL;
    if (bytes < sizeof replica->from)
        return g_strdup(g_str_equal(value, "{ok, behind}") ? "it has not caught up with its leader"
                        : g_str_equal(value, "{ok, held}") ? "it keeps messages for a consumer that has ended"
                                                           : "its replica does not answer, or has no leader");
    memcpy(&replica->from, answer, sizeof replica->from);
    for (gsize at = sizeof replica->from; at + LIVE_BODY_MIN <= bytes; at += LIVE_BODY_MIN)
        g_array_append_vals(replica->copies,
                            &(struct live_copy){replica->from + replica->copies->len, live_body_name(answer + at, 0)},
                            1);
    return NULL;
}

char *rabbitmq_alarm(const struct cluster *cluster, uint32_t node, uint8_t alarms)
{
    g_autofree char *expression = rabbitmq_alarms_expression(cluster->scenario, alarms);
    g_autofree char *value = node_evaluate(cluster, node, expression);
    return g_str_equal(value, "{ok, ok}") ? NULL : g_steal_pointer(&value);
}

/* ---- the cluster and the replicas ---- */

#define RUNNING_COUNT "true = rabbit:is_running(), length(rabbit_nodes:all_running())"

/* If all nodes of version 4 start at the same moment, the discovery of peers can leave one of them alone. */
static void stray_join(const struct cluster *cluster, uint32_t node)
{
    g_autofree char *join = g_strdup_printf("case begin " RUNNING_COUNT " end of 1 -> rabbit_db_cluster:join(" NODE_NAME
                                            "%u, disc); Count -> Count end.\n",
                                            (node + 1) % cluster->scenario->node_count + 1);
    g_free(node_evaluate(cluster, node, join));
}

char *rabbitmq_cluster_check(const struct cluster *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    g_autofree char *all = g_strdup_printf("{ok, %u}", live_is_active(scenario) ? 1 : scenario->node_count);
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        g_autofree char *running = node_evaluate(cluster, node, RUNNING_COUNT ".\n");
        if (g_str_equal(running, all))
            continue;
        for (uint32_t stray = node; stray < scenario->node_count && g_str_has_prefix(running, "{ok, "); stray++)
            stray_join(cluster, stray);
        return g_strdup_printf("the nodes form no cluster; %s counts %s", scenario->nodes[node].name, running);
    }
    return NULL;
}

/* RabbitMQ would choose fewer replicas by itself, so a queue begins on all nodes and leaves the wrong ones. */
static char *members_place(const struct cluster *cluster, uint32_t index)
{
    const struct scenario_queue *queue = &cluster->scenario->queues[index];
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++) {
        if ((queue->replicas >> node & 1) != 0)
            continue;
        g_autofree char *call =
            g_strdup_printf("rabbit_quorum_queue:delete_member(<<\"/\">>, Name, " NODE_NAME "%u)", node + 1);
        g_autofree char *value = queue_evaluate(cluster, queue->first, index, call);
        if (!g_str_equal(value, "{ok, ok}"))
            return g_steal_pointer(&value);
    }
    if (cluster_leader(cluster, index) == queue->first)
        return NULL;
    g_free(queue_evaluate(cluster, queue->first, index, LOOKUP "rabbit_quorum_queue:transfer_leadership(Q, node())"));
    return g_strdup_printf("%s does not lead %s", cluster->scenario->nodes[queue->first].name, queue->name);
}

/* A policy for each queue names its nodes. The promotion of mirrors keeps RabbitMQ's defaults. */
static char *mirrors_place(const struct cluster *cluster, uint32_t index)
{
    const struct scenario_queue *queue = &cluster->scenario->queues[index];
    g_autofree char *escaped = g_regex_escape_string(queue->name, -1);
    g_autofree char *pattern = g_base64_encode((const guchar *)escaped, strlen(escaped));
    g_autoptr(GString) nodes = g_string_new(NULL);
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        if ((queue->replicas >> node & 1) != 0)
            g_string_append_printf(nodes, "%s<<\"" NODE_NAME "%u\">>", nodes->len > 0 ? ", " : "", node + 1);
    g_autofree char *call = g_strdup_printf(
        "Pattern = iolist_to_binary([$^, base64:decode(\"%s\"), $$]), "
        "Policy = [{<<\"ha-mode\">>, <<\"nodes\">>}, {<<\"ha-params\">>, [%s]}, {<<\"ha-sync-mode\">>, <<\"%s\">>}], "
        "case rabbit_policy:lookup(<<\"/\">>, <<\"mirrors%u\">>) of not_found -> "
        "rabbit_policy:set(<<\"/\">>, <<\"mirrors%u\">>, Pattern, Policy, 0, <<\"queues\">>, <<\"crashq\">>); _ -> ok "
        "end",
        pattern, nodes->str, queue->catch_up ? "automatic" : "manual", index, index);
    g_autofree char *value = queue_evaluate(cluster, queue->first, index, call);
    if (!g_str_equal(value, "{ok, ok}"))
        return g_steal_pointer(&value);
    if (rabbitmq_in_sync(cluster, queue->first, index) && cluster_leader(cluster, index) == queue->first)
        return NULL;
    return g_strdup_printf("the mirrors of %s do not follow %s", queue->name,
                           cluster->scenario->nodes[queue->first].name);
}

char *rabbitmq_replicas_place(const struct cluster *cluster, uint32_t index)
{
    const struct scenario_queue *queue = &cluster->scenario->queues[index];
    if (queue->replication != REPLICATION_PASSIVE)
        return NULL;
    return queue->quorum ? members_place(cluster, index) : mirrors_place(cluster, index);
}
