/* Writes the changes that `crashq audit` proposes (the plan) as files for the broker: definitions and their diff,
 * configuration lines, a script, and client settings. A change without a tested step is written in words. */
#include <string.h>

#include "commands/deployment/audit/internal.h"
#include "commands/deployment/audit/plan/plan.h"
#include "commands/deployment/audit/plan/script.h"
#include "models/base/bits.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define DEFINITIONS "definitions.json"
#define EARLIER "definitions.before.json"

#define RENEWAL_ADVICE                                                                                                 \
    "Deleting a queue deletes its messages and bindings, and the broker confirms and drops messages for a missing\n"   \
    "queue. To declare one anew, stop all clients of its virtual host, see that it has no ready and no\n"              \
    "unacknowledged message, and restore its bindings before a client returns."
#define TRANSLATION_ADVICE                                                                                             \
    "# With Helm or Compose, translate this into the values of the chart, or add it to the file that a node mounts.\n"

struct configuration {
    const char *name, *preface;
};

static const struct configuration
    rabbitmq_file = {"rabbitmq.conf",
                     "# Add these lines to rabbitmq.conf of each node. If the file has one of the keys,\n"
                     "# change that line instead. Keep all other lines.\n" TRANSLATION_ADVICE},
    operator_file = {"rabbitmq.conf", "# Add these lines to spec.rabbitmq.additionalConfig of the RabbitmqCluster.\n"},
    lavinmq_file = {"lavinmq.ini",
                    "# Add each key to its section in lavinmq.ini of each node, and keep all other lines.\n"
                    "# Stop the node and copy its data directory before you enable clustering.\n" TRANSLATION_ADVICE},
    nats_file = {"nats-server.conf",
                 "# Put this line INSIDE the block jetstream { ... } of each server. It needs NATS 2.10 or later.\n"
                 "# Do not add a second block: it would replace the first with its store_dir, and hide all "
                 "streams.\n" TRANSLATION_ADVICE};

struct sheets {
    const struct audit *audit;
    struct script *script;
    const struct configuration *configuration; /* the file for `lines` */
    GString *lines, *clients, *queues;
    GHashTable *known; /* the lines of all three */
    uint32_t members;  /* the most replicas that a step gives a quorum queue */
};

/* Takes ownership of `text`. An empty one gives no file. */
static void file_add(struct plan *plan, const char *name, char *text)
{
    if (*text != '\0')
        g_array_append_vals(plan->files, &(struct plan_file){g_strdup(name), text}, 1);
    else
        g_free(text);
}

/* Takes ownership of `line`. */
static void line_add(struct sheets *sheets, GString *sheet, char *line)
{
    if (g_hash_table_add(sheets->known, line))
        g_string_append_printf(sheet, "%s\n", line);
}

/* ---- settings ---- */

const struct imported_queue *plan_origin(const struct audit *audit, uint32_t queue)
{
    return audit->input.imported != NULL ? imported_queue(audit->input.imported, audit_queue_name(audit, queue)) : NULL;
}

static bool comes_from(const struct imported_queue *origin, const char *format)
{
    return origin != NULL && g_str_equal(origin->format->name, format);
}

static bool is_of(const struct audit *audit, const char *broker)
{
    return audit->input.scenario->profile != NULL && g_str_equal(audit->input.scenario->profile->title, broker);
}

/* An operator of Kubernetes adds the nodes and writes their files, and would undo a change by a command. */
static bool is_operated(const struct audit *audit)
{
    return comes_from(plan_origin(audit, 0), "operator") || comes_from(plan_origin(audit, 0), "strimzi");
}

/* Adds "step KIND NAME REST". If the files have no queue, the audit has run an example, so the user names them. */
static void queue_step_add(struct sheets *sheets, enum stage stage, const char *kind, uint32_t queue, const char *rest)
{
    const struct imported_queue *origin = plan_origin(sheets->audit, queue);
    g_autofree char *name = text_shell_quoted(origin != NULL ? origin->name : audit_queue_name(sheets->audit, queue));
    const char *space = *rest != '\0' ? " " : "";
    if (origin != NULL || sheets->audit->input.imported == NULL)
        script_add(sheets->script, stage, "step %s %s%s%s", kind, name, space, rest);
    else
        script_add(sheets->script, stage,
                   "for name in ${%s:?set it to their names, with spaces between them}; do step %s \"$name\"%s%s; done",
                   is_of(sheets->audit, "NATS") ? "STREAMS" : "TOPICS", kind, space, rest);
}

/* "KEY VALUE AUDITED" for a step, which refuses to replace another value than the audited one. A switch has no third
 * value. The scenario of a topic does not show all its settings, so its description comes first. */
static char *setting_words(const struct audit *audit, const struct real_setting *real, uint32_t queue)
{
    const struct scenario_queue *before = &audit->input.scenario->queues[queue];
    const struct imported_queue *origin = plan_origin(audit, queue);
    const struct tree_node *topic =
        origin != NULL ? entry_member(entry_member(audit->input.imported->description, "topics"), origin->name) : NULL;
    const struct {
        const char *key;
        guint64 value;
    } simulated[] = {{"max_msgs", before->rules.max_length},
                     {"max_bytes", before->rules.max_bytes},
                     {"max_age", (guint64)before->rules.ttl_ns},
                     {"min.insync.replicas", MAX(before->min_in_sync, 1)}};
    guint64 audited = g_ascii_strtoull(text_of(entry_member(topic, "config"), real->name, ""), NULL, 10);
    for (size_t i = 0; audited == 0 && i < G_N_ELEMENTS(simulated); i++)
        if (g_str_equal(simulated[i].key, real->name))
            audited = simulated[i].value;
    return audited > 0 ? g_strdup_printf("%s %s %" G_GUINT64_FORMAT, real->name, real->value, audited)
                       : g_strconcat(real->name, " ", real->value, NULL);
}

static bool kafka_setting_write(struct sheets *sheets, const struct real_setting *real, uint32_t queue)
{
    const struct imported_queue *origin = plan_origin(sheets->audit, queue);
    bool replicas = g_str_equal(real->name, "replication.factor");
    if (g_str_equal(real->name, "offsets.topic.replication.factor")) {
        script_add(sheets->script, STAGE_REPLICAS, "step replicas __consumer_offsets %s", real->value);
        line_add(
            sheets, sheets->queues,
            g_strdup_printf("each broker: %s = %s, in case __consumer_offsets is recreated", real->name, real->value));
        return true;
    }
    if ((real->flags & SETTING_OF_TOPIC) == 0)
        return false;
    g_autofree char *setting = setting_words(sheets->audit, real, queue);
    if (comes_from(origin, "strimzi"))
        line_add(sheets, sheets->queues,
                 g_strdup_printf("KafkaTopic %s: spec.%s%s = %s%s", origin->name, replicas ? "replicas" : "config.",
                                 replicas ? "" : real->name, real->value,
                                 g_str_equal(real->name, "min.insync.replicas")
                                     ? ", only after each partition has this many replicas in sync"
                                 : replicas ? ", only with Cruise Control (spec.cruiseControl in the Kafka resource). "
                                              "Otherwise first add the replicas with kafka-reassign-partitions.sh"
                                            : ""));
    else if (replicas)
        queue_step_add(sheets, STAGE_REPLICAS, "replicas", queue, real->value);
    else
        queue_step_add(sheets, STAGE_RULES, "topic", queue, setting);
    return true;
}

static bool nats_setting_write(struct sheets *sheets, const struct real_setting *real, uint32_t queue)
{
    g_autofree char *setting = setting_words(sheets->audit, real, queue);
    if (g_str_equal(real->name, "storage")) {
        queue_step_add(sheets, STAGE_STORAGE, "storage", queue, "");
    } else if (g_str_equal(real->name, "sync_interval")) {
        sheets->configuration = &nats_file;
        line_add(sheets, sheets->lines, g_strdup_printf("%s: %s", real->name, real->value));
        script_add(sheets->script, STAGE_RESTARTS, "step sync");
    } else if (g_str_equal(real->name, "num_replicas")) {
        queue_step_add(sheets, STAGE_REPLICAS, "replicas", queue, real->value);
        queue_step_add(sheets, STAGE_REPLICAS, "consumers", queue, real->value);
    } else if ((real->flags & SETTING_OF_STREAM) != 0) {
        queue_step_add(sheets, STAGE_LIMITS, "stream", queue, setting);
    } else {
        return false;
    }
    return true;
}

/* False: the setting belongs to no file and no step. */
static bool setting_write(struct sheets *sheets, const struct real_setting *real, uint32_t queue)
{
    if (is_of(sheets->audit, "Kafka"))
        return kafka_setting_write(sheets, real, queue);
    if (is_of(sheets->audit, "NATS"))
        return nats_setting_write(sheets, real, queue);
    if ((real->flags & SETTING_IN_RABBITMQ_CONF) != 0) {
        sheets->configuration = is_operated(sheets->audit) ? &operator_file : &rabbitmq_file;
        line_add(sheets, sheets->lines, g_strdup_printf("%s = %s", real->name, real->value));
        if (!is_operated(sheets->audit))
            script_add(sheets->script, STAGE_RESTARTS, "step setting %s %s", real->name, real->value);
    } else if ((real->flags & (SETTING_IN_LAVINMQ_AMQP | SETTING_IN_LAVINMQ_CLUSTERING)) != 0) {
        const char *section = (real->flags & SETTING_IN_LAVINMQ_CLUSTERING) != 0 ? "clustering" : "amqp";
        sheets->configuration = &lavinmq_file;
        line_add(sheets, sheets->lines, g_strdup_printf("[%s]\n%s = %s", section, real->name, real->value));
    } else {
        return false;
    }
    return true;
}

/* Whom a change concerns: "producers", "consumers", "clients", or NULL for the broker alone. */
static const char *clients_of(const char *set, const struct real_setting *real)
{
    if (g_str_has_prefix(set, "producers.") || (real != NULL && (real->flags & SETTING_OF_PRODUCER) != 0))
        return "producers";
    if (g_str_has_prefix(set, "consumers.") || (real != NULL && (real->flags & SETTING_OF_CONSUMER) != 0))
        return "consumers";
    return real != NULL && (real->flags & SETTING_OF_CLIENT) != 0 ? "clients" : NULL;
}

static void change_write(struct sheets *sheets, const struct plan *plan, const struct setup_change *change,
                         uint32_t queue)
{
    struct real_setting real = {0};
    bool found = remedy_setting_find(plan->intended->scenario, change->set, &real);
    const char *clients = clients_of(change->set, found ? &real : NULL);
    bool written = found && setting_write(sheets, &real, queue);
    g_free(real.value);
    g_autofree char *setting = imported_setting_text(sheets->audit->input.imported, change->set,
                                                     remedy_setting_text(plan->intended->scenario, change->set));
    if (found && (real.flags & SETTING_NEEDS_NEW_QUEUE) != 0)
        line_add(sheets, sheets->queues, g_strdup(RENEWAL_ADVICE));
    if (clients == NULL && !written && setting != NULL)
        line_add(sheets, sheets->queues, g_strdup_printf("%s: %s", audit_queue_name(sheets->audit, queue), setting));
    if (clients == NULL)
        return;
    g_autofree char *who = g_str_has_prefix(change->set, "cluster.")
                               ? g_strdup("all clients")
                               : g_strdup_printf("%s of %s", clients, audit_queue_name(sheets->audit, queue));
    line_add(sheets, sheets->clients,
             g_strconcat(who, ": ", remedies[change->remedy].advice, setting != NULL ? ": " : NULL, setting, NULL));
}

static void changes_write(struct sheets *sheets, const struct plan *plan)
{
    for (guint i = 0; i < plan->steps->len; i++) {
        const struct plan_step *step = &g_array_index(plan->steps, struct plan_step, i);
        if (plan->rewrite != NULL && remedy_is_in(plan->rewrite->remedies, step->remedy))
            continue;
        for (guint at = 0; at < step->queues->len; at++) {
            uint32_t queue = g_array_index(step->queues, uint32_t, at);
            const GArray *changes = plan->intended->changes[queue];
            for (guint one = 0; one < changes->len; one++)
                if (g_array_index(changes, struct setup_change, one).remedy == step->remedy)
                    change_write(sheets, plan, &g_array_index(changes, struct setup_change, one), queue);
        }
    }
}

/* ---- definitions ---- */

static bool is_export(const struct rewrite *rewrite)
{
    for (uint32_t queue = 0; queue < rewrite->queue_count; queue++)
        if (!comes_from(rewrite->queues[queue].origin, "definitions") &&
            !comes_from(rewrite->queues[queue].origin, "lavinmq"))
            return false;
    return true;
}

/* The export of one virtual host does not name it. The caller frees the word. */
static char *host_word(const struct imported_queue *origin)
{
    bool named = entry_member(origin->entry, "vhost") != NULL || !comes_from(origin, "definitions");
    return named ? text_shell_quoted(origin->host) : g_strdup("\"$VHOST\"");
}

/* One step for each virtual host, so that it closes only once. */
static void renewals_add(struct script *script, const struct rewrite *rewrite)
{
    g_autoptr(GHashTable) hosts = g_hash_table_new(g_str_hash, g_str_equal);
    for (uint32_t first = 0; first < rewrite->queue_count; first++) {
        const struct imported_queue *origin = rewrite->queues[first].origin;
        if (!rewrite->queues[first].anew || !g_hash_table_add(hosts, (char *)origin->host))
            continue;
        g_autofree char *host = host_word(origin);
        g_autoptr(GString) names = g_string_new(NULL);
        for (const struct rewritten_queue *queue = rewrite->queues + first;
             queue < rewrite->queues + rewrite->queue_count; queue++) {
            if (!queue->anew || !g_str_equal(queue->origin->host, origin->host))
                continue;
            g_autofree char *name = text_shell_quoted(queue->origin->name);
            g_string_append_printf(names, " %s", name);
        }
        script_add(script, STAGE_QUEUES, "step queues %s%s", host, names->str);
    }
}

static bool policies_differ(const struct rewrite *rewrite)
{
    const struct tree_node *old = entry_member(rewrite->before, "policies");
    const struct tree_node *new = entry_member(rewrite->after, "policies");
    g_autofree char *before = old != NULL ? tree_inline(old) : NULL, *after = new != NULL ? tree_inline(new) : NULL;
    return g_strcmp0(before, after) != 0;
}

/* The list of running queues adds policies that only stand for their effect. */
static char *definitions_text(const struct tree_node *definitions, guint *ret_masked)
{
    struct tree_node *copy = tree_copy(definitions);
    static const char *const sections[] = {"policies", "operator_policies", "parameters"};
    for (size_t section = 0; section < G_N_ELEMENTS(sections); section++)
        for (guint i = 0; entry_at(copy, sections[section], i) != NULL; i++)
            if (entry_member(entry_at(copy, sections[section], i), "reported") != NULL)
                g_ptr_array_remove_index(tree_get(copy, sections[section])->items, i--);
    char *text = export_text(copy, ret_masked);
    tree_free(copy);
    return text;
}

static void definitions_add(struct plan *plan, struct sheets *sheets)
{
    g_autofree char *before = definitions_text(plan->rewrite->before, &plan->masked);
    g_autofree char *after = definitions_text(plan->rewrite->after, &plan->masked);
    if (g_str_equal(before, after))
        return;
    file_add(plan, "definitions.diff", export_diff(before, EARLIER, after, DEFINITIONS));
    file_add(plan, DEFINITIONS, g_steal_pointer(&after));
    file_add(plan, EARLIER, g_steal_pointer(&before));
    renewals_add(sheets->script, plan->rewrite);
    if (policies_differ(plan->rewrite))
        script_add(sheets->script, STAGE_QUEUES, "step policies");
}

/* A change in the fields of the resource Queue of RabbitMQ's topology operator. */
static char *resource_line(const struct imported_queue *origin, const struct rewrite_line *line)
{
    if (!line->declares)
        return g_strdup_printf("Policy of %s: %s", origin->name, line->text);
    g_autoptr(GString) text = g_string_new_len(line->text, (gssize)strcspn(line->text, "("));
    if (g_string_replace(text, "x-queue-type", "spec.type", 1) == 0 &&
        g_string_replace(text, "x-", "spec.arguments.x-", 1) == 0)
        g_string_prepend(text, "spec.");
    return g_strdup_printf("Queue %s: %s", origin->name, g_strchomp(text->str));
}

/* Without an export, an operator or the clients declare the queues. */
static void declarations_write(const struct plan *plan, struct sheets *sheets, bool exported)
{
    for (uint32_t queue = 0; queue < plan->rewrite->queue_count; queue++) {
        const struct rewritten_queue *rewritten = &plan->rewrite->queues[queue];
        const char *name = audit_queue_name(sheets->audit, queue);
        for (guint i = 0; i < rewritten->lines->len; i++) {
            const struct rewrite_line *line = &g_array_index(rewritten->lines, struct rewrite_line, i);
            if (line->declares && !(exported && is_of(sheets->audit, "RabbitMQ")))
                line_add(sheets, sheets->queues, g_strdup(RENEWAL_ADVICE));
            if (line->declares)
                line_add(sheets, sheets->clients, g_strdup_printf("clients that declare %s: %s", name, line->text));
            if (!exported)
                line_add(sheets, sheets->queues,
                         comes_from(rewritten->origin, "operator") ? resource_line(rewritten->origin, line)
                                                                   : g_strdup_printf("%s: %s", name, line->text));
        }
    }
}

/* A quorum queue gets no replicas on new nodes by itself, and definitions do not tell how many it has. So the script
 * verifies the simulated ones of each. */
static void members_add(struct sheets *sheets, const struct plan *plan, bool exported)
{
    for (uint32_t queue = 0; queue < plan->rewrite->queue_count; queue++) {
        const struct rewritten_queue *rewritten = &plan->rewrite->queues[queue];
        const struct scenario_queue *simulated = &plan_setup(plan)->scenario->queues[queue];
        uint32_t replicas = bits_count(simulated->replicas);
        bool grows = replicas > bits_count(sheets->audit->input.scenario->queues[queue].replicas);
        bool quorum = rewritten->anew ? exported && simulated->quorum && !g_str_equal(rewritten->origin->type, "stream")
                                      : g_str_equal(rewritten->origin->type, "quorum");
        if (!quorum || replicas < 2 || (is_operated(sheets->audit) && !grows))
            continue;
        g_autofree char *host = host_word(rewritten->origin), *name = text_shell_quoted(rewritten->origin->name);
        const char *unknown = sheets->audit->unknown->pdata[queue];
        if (unknown == NULL)
            script_add(sheets->script, STAGE_REPLICAS, "step members %s %s %u", host, name, replicas);
        else
            line_add(
                sheets, sheets->queues,
                g_strdup_printf(
                    "%s: see that it has %u replicas (rabbitmq-queues add_member); the audit does not understand %s",
                    simulated->name, replicas, unknown));
        sheets->members = MAX(sheets->members, replicas);
    }
}

static void definitions_write(struct plan *plan, struct sheets *sheets)
{
    bool exported = is_export(plan->rewrite);
    if (exported && entry_member(plan->rewrite->queues[0].origin->entry, "vhost") == NULL)
        script_add(sheets->script, STAGE_LIMITS,
                   "export VHOST=${VHOST:?set it to the virtual host of the definitions}");
    if (exported)
        definitions_add(plan, sheets);
    declarations_write(plan, sheets, exported);
    members_add(sheets, plan, exported);
}

/* ---- nodes ---- */

bool plan_adds_replicas(const struct plan *plan)
{
    for (guint i = 0; i < plan->steps->len; i++)
        if (remedy_is_in(remedies_named("quorum followers"), g_array_index(plan->steps, struct plan_step, i).remedy))
            return true;
    return false;
}

bool plan_assumes_nodes(const struct audit *audit)
{
    return is_of(audit, "RabbitMQ") && audit->input.imported != NULL && audit->input.imported->nodes_guessed &&
           audit->input.scenario->node_count > 1;
}

static char *growth_line(const struct imported *imported, uint32_t count)
{
    if (imported->broker != BROKER_KAFKA)
        return g_strdup_printf("RabbitmqCluster: spec.replicas = %u", count);
    if (imported->pool_voters > 0)
        return g_strdup_printf(
            "First add a KafkaNodePool of %u nodes with roles = [broker]: Strimzi cannot scale a pool with "
            "controllers.\n"
            "Move all partitions to the new pool. Only then take the role broker from the old pool, which must stay.",
            count);
    return g_strdup_printf("First run %u brokers: scale or add a KafkaNodePool without the role controller (with "
                           "ZooKeeper: spec.kafka.replicas)",
                           count);
}

/* The number of nodes in the files can be a guess, so the script verifies it whenever the plan relies on it. */
static void nodes_write(struct sheets *sheets, const struct plan *plan)
{
    const struct audit *audit = sheets->audit;
    const struct scenario *after = plan_setup(plan)->scenario;
    bool grows = after->node_count > audit->input.scenario->node_count, kafka = is_of(audit, "Kafka");
    uint32_t count = MAX(MIN(scenario_brokers(after), 3), sheets->members);
    if (is_operated(audit) && grows)
        line_add(sheets, sheets->queues, growth_line(audit->input.imported, count));
    if (is_operated(audit) || !(plan_adds_replicas(plan) || sheets->members > 0 || plan_assumes_nodes(audit)))
        return;
    const char *kind = is_of(audit, "NATS") ? "cluster" : "nodes";
    script_add(sheets->script, STAGE_NODES, "step %s %u", kafka ? "brokers" : kind, count);
    if (kafka && grows && after->controllers == 0)
        script_add(sheets->script, STAGE_RESTARTS, "step controllers %u", count);
}

void plan_files_add(struct plan *plan, const struct audit *audit)
{
    const struct profile *profile = audit->input.scenario->profile;
    g_autoptr(GString) lines = g_string_new(NULL), clients = g_string_new(NULL), queues = g_string_new(NULL);
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct sheets sheets = {.audit = audit,
                            .script = script_new(profile != NULL ? profile->title : ""),
                            .lines = lines,
                            .clients = clients,
                            .queues = queues,
                            .known = known};
    if (plan->rewrite != NULL)
        definitions_write(plan, &sheets);
    nodes_write(&sheets, plan);
    changes_write(&sheets, plan);
    file_add(plan, "queues.txt", text_escaped(queues->str, "\n"));
    if (sheets.configuration != NULL)
        file_add(plan, sheets.configuration->name, g_strconcat(sheets.configuration->preface, lines->str, NULL));
    file_add(plan, SCRIPT_NAME, script_commands(sheets.script));
    file_add(plan, SCRIPT_FUNCTIONS_NAME, script_functions(sheets.script));
    file_add(plan, "clients.txt", text_escaped(clients->str, "\n"));
    script_free(sheets.script);
}
