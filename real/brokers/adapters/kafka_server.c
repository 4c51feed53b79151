/* Finds the installed Kafka, and configures and starts its nodes for `crashq live`. They are started without the
 * scripts of the distribution, from the jars in its libs/. */
#include "real/brokers/adapters/internal.h"

#define CONTROLLER_PORT 9093 /* of a node that is also a broker */
#define CLUSTER_ID "Y3Jhc2hxY3Jhc2hxY3Jhcw"
#define FORMATTED SANDBOX_SCRATCH "/formatted" /* the data of an empty controller */
#define LOGGING SANDBOX_HOME "/log4j2.properties"
#define OLD_LOGGING SANDBOX_HOME "/log4j.properties" /* of Kafka 3 */
#define PATIENCE_MS 120000
#define BOOT_DELAY_NS (4 * NS_PER_MS)
#define LAG_NEVER_MS (24 * 3600 * 1000)

/* "4.4.0" of the jar kafka_2.13-4.4.0.jar in this directory, or NULL. */
static char *libs_version(const char *libs)
{
    g_autoptr(GDir) directory = g_dir_open(libs, 0, NULL);
    g_autoptr(GRegex) jar = g_regex_new("^kafka_[0-9.]+-([0-9]+\\.[0-9]+\\.[0-9]+)\\.jar$", G_REGEX_RAW, 0, NULL);
    for (const char *name; directory != NULL && (name = g_dir_read_name(directory)) != NULL;) {
        g_autoptr(GMatchInfo) match = NULL;
        if (g_regex_match(jar, name, 0, &match))
            return g_match_info_fetch(match, 1);
    }
    return NULL;
}

/* "Java 17.0.15", or NULL. */
static char *java_version(const char *java)
{
    g_autofree char *path = program_relative_path(java, "../release"), *text = NULL;
    const char *at = g_file_get_contents(path, &text, NULL, NULL) ? strstr(text, "JAVA_VERSION=\"") : NULL;
    at = at != NULL ? strchr(at, '"') + 1 : NULL;
    return at != NULL ? g_strdup_printf("Java %.*s", (int)strcspn(at, "\"\n"), at) : NULL;
}

bool kafka_find(const char *directory, struct installation *installation)
{
    g_autofree char *script = directory == NULL ? program_find(NULL, "kafka-server-start.sh") : NULL;
    if (directory == NULL && script == NULL)
        return false;
    g_autofree char *below = directory != NULL ? g_build_filename(directory, "libs", NULL) : NULL;
    g_autofree char *java = program_find(g_getenv("JAVA_HOME"), "java");
    installation->server =
        below != NULL ? g_canonicalize_filename(below, NULL) : program_relative_path(script, "../libs");
    installation->version = libs_version(installation->server);
    installation->runtime = java != NULL ? program_relative_path(java, ".") : NULL;
    installation->runtime_version = java != NULL ? java_version(java) : NULL;
    return installation->version != NULL && installation->runtime != NULL;
}

static int name_compare(const void *one, const void *other)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

/* With a wildcard, the file system would decide the order. The caller frees it. */
static char *class_path(const char *libs)
{
    g_autoptr(GDir) directory = g_dir_open(libs, 0, NULL);
    g_autoptr(GPtrArray) jars = g_ptr_array_new_with_free_func(g_free);
    for (const char *name; directory != NULL && (name = g_dir_read_name(directory)) != NULL;)
        if (g_str_has_suffix(name, ".jar"))
            g_ptr_array_add(jars, g_build_filename(libs, name, NULL));
    g_ptr_array_sort(jars, name_compare);
    g_ptr_array_add(jars, NULL);
    return g_strjoinv(":", (char **)jars->pdata);
}

static void words_add(GStrvBuilder *builder, const char *const *words)
{
    for (; *words != NULL; words++)
        g_strv_builder_add(builder, *words);
}

/* The nodes share the machine, so each has a small heap, and compiles and verifies as little as possible. */
static GStrv java_words(const struct live_plan *plan, const char *const *words)
{
    const struct installation *installation = &plan->installation;
    g_autofree char *java = g_build_filename(installation->runtime, "java", NULL);
    g_autofree char *jars = class_path(installation->server);
    g_auto(GStrv) options = g_strsplit(
        "-Xms128m -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData "
        "-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote "
        "-Djava.net.preferIPv4Stack=true -Djava.io.tmpdir=" SANDBOX_SCRATCH " -Dlog4j2.shutdownHookEnabled=false "
        "-Dlog4j2.configurationFile=" LOGGING " -Dlog4j.configuration=file:" OLD_LOGGING,
        " ", -1);
    g_autoptr(GStrvBuilder) all = g_strv_builder_new();
    g_strv_builder_add(all, java);
    words_add(all, (const char *const *)options);
    words_add(all, (const char *[]){"-cp", jars, NULL});
    if (plan->is_virtual) /* Java would adapt to the control group and to the memory of this machine */
        words_add(all, (const char *[]){"-XX:-UseContainerSupport", "-XX:-UseDynamicNumberOfCompilerThreads",
                                        "-Duser.timezone=UTC", NULL});
    words_add(all, words);
    return g_strv_builder_end(all);
}

/* It has the settings that Kafka keeps for the whole cluster. NULL: no queue is replicated. */
static const struct scenario_queue *first_replicated(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (scenario->queues[i].replication == REPLICATION_PASSIVE)
            return &scenario->queues[i];
    return NULL;
}

static bool node_is_controller(const struct scenario *scenario, uint32_t node)
{
    return scenario->controllers == 0 || node >= scenario_brokers(scenario);
}

static void time_add(GString *text, const char *name, int64_t time_ns)
{
    g_string_append_printf(text, "%s=%" G_GINT64_FORMAT "\n", name, CLAMP(time_ns / NS_PER_MS, 1, INT32_MAX));
}

/* Those of `settings` in kafka.c. A topic has its own interval of flushes, but one task of the broker performs them. */
static void settings_add(GString *text, const struct scenario *scenario)
{
    int64_t flush_ns = NS_NEVER;
    if (scenario->detector.kind == DETECTOR_FRESHNESS) {
        time_add(text, "broker.heartbeat.interval.ms", scenario->detector.interval_ns);
        time_add(text, "broker.session.timeout.ms", scenario->detector.interval_ns + scenario->detector.alpha_ns);
    }
    if (scenario->replica_timeout_ns > 0)
        time_add(text, "replica.socket.timeout.ms", scenario->replica_timeout_ns);
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (scenario->queues[i].fsync == FSYNC_BACKGROUND)
            flush_ns = MIN(flush_ns, scenario->queues[i].fsync_interval_ns);
    if (flush_ns != NS_NEVER)
        time_add(text, "log.flush.scheduler.interval.ms", flush_ns / 4);
}

/* The topics of a program appear at their first use, and survive the loss of a node. */
static void program_settings_add(GString *text, const struct scenario *scenario)
{
    uint32_t replicas = MIN(scenario_brokers(scenario), 3U), in_sync = MAX(replicas - 1, 1U);
    g_string_append_printf(text,
                           "auto.create.topics.enable=true\ndefault.replication.factor=%u\nmin.insync.replicas=%u\n"
                           "transaction.state.log.num.partitions=1\ntransaction.state.log.replication.factor=%u\n"
                           "transaction.state.log.min.isr=%u\n",
                           replicas, in_sync, replicas, in_sync);
}

bool kafka_has_racks(const struct live_plan *plan)
{
    g_autofree char *own = live_config_text(plan->shape->scenario);
    return plan->is_virtual && plan->program == NULL && first_replicated(plan->shape->scenario) != NULL &&
           !g_regex_match_simple("^\\s*(broker\\.rack|replica\\.selector)", own, G_REGEX_MULTILINE, 0);
}

/* The caller frees the text. */
static char *properties_text(const struct cluster *cluster, uint32_t node, const char *data)
{
    const struct scenario *scenario = cluster->scenario;
    const struct scenario_queue *replicated = first_replicated(scenario);
    const char *address = cluster->lan.address[node];
    int port = scenario->controllers == 0 ? CONTROLLER_PORT : KAFKA_PORT;
    bool broker = node < scenario_brokers(scenario), controller = node_is_controller(scenario, node);
    GString *text = g_string_new("controller.quorum.voters=");
    for (uint32_t peer = 0; peer < scenario->node_count; peer++)
        if (node_is_controller(scenario, peer))
            g_string_append_printf(text, "%u@%s:%d%s", peer + 1, cluster->lan.address[peer], port,
                                   peer + 1 < scenario->node_count ? "," : "\nlisteners=");
    if (broker)
        g_string_append_printf(text, "PLAINTEXT://%s:%d%s", address, KAFKA_PORT, controller ? "," : "");
    if (controller)
        g_string_append_printf(text, "CONTROLLER://%s:%d", address, port);
    g_string_append_printf(text, "\nprocess.roles=%s%s%s\nnode.id=%u\nlog.dirs=%s\n", broker ? "broker" : "",
                           broker && controller ? "," : "", controller ? "controller" : "", node + 1, data);
    g_string_append(text, "controller.listener.names=CONTROLLER\nauto.create.topics.enable=false\n"
                          "offsets.topic.num.partitions=1\nlog.retention.ms=-1\n"
                          "log.cleaner.dedupe.buffer.size=2097152\ngroup.min.session.timeout.ms=1\n");
    if (replicated != NULL)
        g_string_append_printf(text, "replica.lag.time.max.ms=%" G_GINT64_FORMAT "\n",
                               replicated->lag_timeout_ns > 0 ? replicated->lag_timeout_ns / NS_PER_MS : LAG_NEVER_MS);
    if (cluster->plan->is_virtual)
        settings_add(text, scenario);
    if (broker && kafka_has_racks(cluster->plan))
        g_string_append_printf(text,
                               "broker.rack=%u\n"
                               "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector\n",
                               node + 1);
    if (cluster->plan->program != NULL)
        program_settings_add(text, scenario);
    if (workload_has_transactions(cluster->plan)) /* kafka_admin.c creates this topic */
        g_string_append(text, "transaction.state.log.num.partitions=1\n");
    g_autofree char *own = live_config_text(scenario);
    return g_string_free(g_string_append(text, own), FALSE);
}

static bool tool_run(const struct cluster *cluster, const char *writable, const char *const *words)
{
    g_autofree char *output = NULL;
    if (program_run_confined(words, &(struct confinement){cluster, .directory = writable}, NULL, PATIENCE_MS, &output))
        return true;
    char *calls = strstr(output, "\n\tat ");
    if (calls != NULL)
        *calls = '\0';
    size_t length = strlen(output);
    return live_fail(cluster->log,
                     "cannot format the data of Kafka, which needs Java 17 or later and valid settings: %s",
                     output + length - MIN(length, 400));
}

/* Each start of Java takes seconds, so all controllers get a copy of the same data. */
static bool controller_format(const struct cluster *cluster)
{
    static const char logging[] = "appender.out.type=Console\nappender.out.name=out\n"
                                  "appender.out.layout.type=PatternLayout\n"
                                  "appender.out.layout.pattern=%d{ISO8601}{UTC}Z %p %m (%c{1})%n\n"
                                  "rootLogger.level=INFO\nrootLogger.appenderRef.out.ref=out\n"
                                  "logger.config.name=org.apache.kafka.common.config\nlogger.config.level=WARN\n";
    static const char old_logging[] = "log4j.appender.out=org.apache.log4j.ConsoleAppender\n"
                                      "log4j.appender.out.layout=org.apache.log4j.EnhancedPatternLayout\n"
                                      "log4j.appender.out.layout.ConversionPattern="
                                      "%d{yyyy-MM-dd'T'HH:mm:ss,SSS}{UTC}Z %p %m (%c{1})%n\n"
                                      "log4j.rootLogger=INFO,out\nlog4j.logger.kafka.server.KafkaConfig=WARN\n";
    bool has_features = !installation_is_before(&cluster->plan->installation, 4, 0);
    const struct scenario_queue *replicated = first_replicated(cluster->scenario);
    const char *eligible = replicated != NULL && replicated->elects_eligible ? "eligible.leader.replicas.version=1"
                                                                             : "eligible.leader.replicas.version=0";
    const char *path = FORMATTED ".properties";
    g_autofree char *properties = properties_text(cluster, cluster->scenario->node_count - 1, FORMATTED);
    g_auto(GStrv) words = java_words(
        cluster->plan, (const char *[]){"kafka.tools.StorageTool", "format", "--cluster-id", CLUSTER_ID, "--config",
                                        path, has_features ? "--feature" : NULL, eligible, NULL});
    return sandbox_write(cluster->log, LOGGING, logging) && sandbox_write(cluster->log, OLD_LOGGING, old_logging) &&
           sandbox_write(cluster->log, path, properties) &&
           tool_run(cluster, SANDBOX_SCRATCH, (const char *const *)words);
}

/* The node chooses the identity of its directory when it starts. */
static bool data_create(const struct cluster *cluster, uint32_t node, const char *data)
{
    const char *formatted = FORMATTED;
    g_autofree char *path = g_build_filename(data, "meta.properties", NULL), *home = cluster_home(node);
    g_autofree char *identity = g_strdup_printf("version=1\ncluster.id=" CLUSTER_ID "\nnode.id=%u\n", node + 1);
    if (!g_file_test(formatted, G_FILE_TEST_EXISTS) && !controller_format(cluster))
        return false;
    if (node_is_controller(cluster->scenario, node) &&
        !tool_run(cluster, home, (const char *[]){"cp", "-R", formatted, data, NULL}))
        return false;
    g_mkdir_with_parents(data, 0700);
    return sandbox_write(cluster->log, path, identity);
}

/* Until their first election, the controllers ask each other for the leader without a pause. Without a delay, that is
 * half of the cost of a boot in virtual time. The lanes of the scenario apply from the load on. */
static void boot_lanes_set(struct cluster *cluster, uint32_t node)
{
    g_autofree struct lan_lanes *lanes = g_memdup2(&cluster->lan.lanes, sizeof *lanes);
    for (uint32_t peer = 0; peer < cluster->scenario->node_count; peer++)
        lanes->at[node][peer].delay_ns = peer != node ? BOOT_DELAY_NS : 0;
    lan_change(&cluster->lan, lanes);
}

bool kafka_start(struct cluster *cluster, uint32_t node, const char *home)
{
    g_autofree char *path = g_build_filename(home, "server.properties", NULL);
    g_autofree char *data = g_build_filename(home, "data", NULL);
    g_autofree char *properties = properties_text(cluster, node, data);
    g_auto(GStrv) words = java_words(cluster->plan, (const char *[]){"kafka.Kafka", path, NULL});
    if (cluster->plan->is_virtual && cluster->log->stage == STAGE_BOOT)
        boot_lanes_set(cluster, node);
    return (g_file_test(data, G_FILE_TEST_EXISTS) || data_create(cluster, node, data)) &&
           cluster_configure(cluster, node, path, properties) &&
           cluster_spawn(cluster, node, (const char *const *)words, (char *[]){NULL});
}

/* ---- the wait of a broker that has restarted ---- */

static GDateTime *line_time(const char *output, const char *inside)
{
    while (inside > output && inside[-1] != '\n')
        inside--;
    g_autofree char *word = g_strndup(inside, strcspn(inside, " "));
    return g_date_time_new_from_iso8601(word, NULL);
}

int64_t kafka_registration_ns(const char *output)
{
    const char *asked = g_strrstr(output, " is now STARTING");
    const char *accepted = asked != NULL ? strstr(asked, "Successfully registered broker") : NULL;
    if (accepted == NULL)
        return 0;
    g_autoptr(GDateTime) from = line_time(output, asked);
    g_autoptr(GDateTime) until = line_time(output, accepted);
    GTimeSpan waited_us = from != NULL && until != NULL ? g_date_time_difference(until, from) : 0;
    return CLAMP(waited_us, 0, G_TIME_SPAN_DAY) * NS_PER_US;
}

/* The controller refuses a new process until the session of the old one has ended. */
int64_t kafka_waited_ns(uint32_t node)
{
    g_autofree char *path = g_strdup_printf(CLUSTER_LOG, node + 1), *output = NULL;
    return g_file_get_contents(path, &output, NULL, NULL) ? kafka_registration_ns(output) : 0;
}
