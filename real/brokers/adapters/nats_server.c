/* Finds the installed nats-server, checks the scenario's settings for it, and starts its nodes for `crashq live`. */
#include "real/brokers/adapters/internal.h"

#include "commands/cli/cli.h"
#include "sim/scenario/profiles/profile.h"

#define ROUTE_PORT 6222

bool nats_find(const char *directory, struct installation *installation)
{
    static const char greeting[] = "nats-server: v";
    g_autofree char *output = NULL;
    installation->server = program_find(directory, "nats-server");
    if (installation->server == NULL)
        return false;
    bool succeeded =
        program_run_confined((const char *[]){installation->server, "--version", NULL}, NULL, NULL, 60000, &output);
    const char *answer = strstr(output, greeting); /* a wrapper script can print errors before it */
    if (!succeeded || answer == NULL) {
        cli_say(stderr, "crashq: '%s --version' printed no version of NATS: %.*s\n", installation->server,
                (int)MIN(strcspn(output, "\n"), 200), output);
        return false;
    }
    answer += strlen(greeting);
    installation->version = g_strndup(answer, strcspn(answer, "\n"));
    return true;
}

/* The queue whose `fsync` all servers follow, or NULL. */
static const struct scenario_queue *first_on_disk(const struct scenario *scenario)
{
    return scenario->queue_count > 0 && !scenario_is_in_memory(scenario) ? scenario->queues : NULL;
}

/* The caller frees it. */
static char *sync_interval(const struct scenario_queue *queue)
{
    if (fsync_before_confirm(queue->fsync))
        return g_strdup("always");
    return queue->fsync == FSYNC_NEVER ? g_strdup("87600h")
                                       : g_strdup_printf("%" G_GINT64_FORMAT "ns", queue->fsync_interval_ns);
}

void nats_settings_check(const struct live_plan *plan, GPtrArray *lines)
{
    const struct scenario *scenario = plan->shape->scenario;
    const struct scenario_queue *first = first_on_disk(scenario);
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (scenario->queues[i].rules.consumer_timeout_ns == 0 && scenario->profile != NULL &&
            !live_is_active(scenario) && g_str_equal(scenario->profile->title, live_nats.title))
            live_line_add(lines, "queue '%s': NATS always has an ack_wait. Give 'consumer-timeout' a duration",
                          scenario->queues[i].name);
    for (uint32_t i = 0; first != NULL && i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        g_autofree char *wanted = sync_interval(queue), *common = sync_interval(first);
        if (installation_is_before(&plan->installation, 2, 10) && !g_str_equal(wanted, "60000000000ns"))
            live_line_add(
                lines,
                "queue '%s': NATS %s always has 'fsync: {background: 1m}'. Write that, or use NATS 2.10 or later",
                queue->name, plan->installation.version);
        else if (!g_str_equal(wanted, common))
            live_line_add(
                lines, "queues '%s' and '%s': give them the same 'fsync', because a NATS server has one sync_interval",
                first->name, queue->name);
    }
}

/* A second block of the same name would replace the first one. So the settings go into the user's block, if there is
 * one. */
static void block_add(GString *config, const char *name, const char *settings)
{
    g_autofree char *pattern = g_strdup_printf("^\\s*%s\\s*[:=]?\\s*{", name);
    g_autoptr(GRegex) opening = g_regex_new(pattern, G_REGEX_MULTILINE | G_REGEX_CASELESS, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    int end = 0;
    if (!g_regex_match(opening, config->str, 0, &match))
        g_string_append_printf(config, "%s {%s}\n", name, settings);
    while (g_match_info_matches(match) && g_match_info_fetch_pos(match, 0, NULL, &end))
        g_match_info_next(match, NULL);
    if (end > 0)
        g_string_insert(config, end, settings);
}

/* A server has a tag for each stream that it holds. */
bool nats_start(struct cluster *cluster, uint32_t node, const char *home)
{
    const struct scenario *scenario = cluster->scenario;
    g_autofree char *path = g_build_filename(home, "nats.conf", NULL);
    g_autofree char *own = live_config_text(scenario);
    g_autoptr(GString) config = g_string_new(own), block = g_string_new(NULL);
    g_string_append_printf(config, "server_name: host%u\nlisten: \"%s:%d\"\nserver_tags: [all", node + 1,
                           cluster->lan.address[node], NATS_PORT);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if ((scenario->queues[queue].replicas >> node & 1) != 0)
            g_string_append_printf(config, ", q%u", queue + 1);
    g_string_append(config, "]\n");
    g_string_printf(block, "store_dir: \"%s\"\n", home);
    if (cluster->plan->is_virtual) /* or it would reject messages before the run has met its limit of disk space */
        g_string_append(block, "max_file_store: 1TB\n");
    if (cluster->plan->is_virtual && first_on_disk(scenario) != NULL &&
        !installation_is_before(&cluster->plan->installation, 2, 10)) {
        g_autofree char *interval = sync_interval(first_on_disk(scenario));
        g_string_append_printf(block, "sync_interval: \"%s\"\n", interval);
    }
    block_add(config, "jetstream", block->str);
    if (scenario->node_count > 1 && !live_is_active(scenario)) {
        g_string_printf(block, "name: crashq, listen: \"%s:%d\", routes: [\n", cluster->lan.address[node], ROUTE_PORT);
        for (uint32_t peer = 0; peer < scenario->node_count; peer++)
            g_string_append_printf(block, "\"nats://%s:%d\"\n", cluster->lan.address[peer], ROUTE_PORT);
        block_add(config, "cluster", g_string_append(block, "]\n")->str);
    }
    /* Go would count the processors that the control group of this machine permits. */
    g_auto(GStrv) environment = g_strsplit(cluster->plan->is_virtual ? "TZ=UTC GOMAXPROCS=1" : "", " ", -1);
    return cluster_configure(cluster, node, path, config->str) &&
           cluster_spawn(cluster, node, (const char *[]){cluster->plan->installation.server, "-c", path, NULL},
                         environment);
}
