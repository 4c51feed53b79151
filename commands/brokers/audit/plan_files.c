/* The files of a plan, in the terms of its broker: definitions and their diff, lines for the broker's configuration,
 * commands, and settings of clients. */
#include <string.h>

#include "commands/brokers/audit/parts.h"
#include "commands/brokers/audit/plan.h"
#include "sim/scenario/text_file.h"

#define DEFINITIONS "definitions.json"
#define EARLIER "definitions.before.json"

struct sheets {
    const struct audit *audit;
    const char *configuration; /* the name of the broker's file */
    GString *lines, *commands, *clients, *queues;
    GHashTable *known; /* the lines of all four */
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

static const struct imported_queue *origin_of(const struct audit *audit, uint32_t queue)
{
    return audit->input.imported != NULL ? imported_queue(audit->input.imported, audit_queue_name(audit, queue)) : NULL;
}

static bool comes_from(const struct imported_queue *origin, const char *format)
{
    return origin != NULL && g_str_equal(origin->format->name, format);
}

/* NATS cannot change the storage of a stream (stream.go, configUpdateCheck), and deletes its consumers with it. */
static const char stream_renewal[] =
    "# Deletes an empty stream, and creates it and its consumers anew. Their old settings stay in a folder.\n"
    "renew_with_storage() {\n"
    "  saved=$(mktemp -d -p .)\n"
    "  nats stream info \"$1\" --json >\"$saved/info\"\n"
    "  jq -e '.state.messages == 0' \"$saved/info\" >/dev/null || { echo \"$1 is not empty\" >&2; exit 1; }\n"
    "  jq --arg storage \"$2\" '.config | .storage = $storage' \"$saved/info\" >\"$saved/stream.json\"\n"
    "  consumers=$(nats consumer ls \"$1\" --names)\n"
    "  for name in $consumers; do\n"
    "    nats consumer info \"$1\" \"$name\" --json >\"$saved/$name.info\"\n"
    "    jq .config \"$saved/$name.info\" >\"$saved/$name.consumer.json\"\n"
    "  done\n"
    "  nats stream rm \"$1\" --force\n"
    "  nats stream add \"$1\" --config \"$saved/stream.json\"\n"
    "  for name in $consumers; do nats consumer add \"$1\" \"$name\" --config \"$saved/$name.consumer.json\"; done\n"
    "}";

/* The options are those of natscli's stream_command.go, and of Kafka's kafka-configs.sh. False: the setting belongs to
 * no file and no command of the broker. */
static bool setting_write(struct sheets *sheets, const struct real_setting *real, uint32_t queue)
{
    const struct imported_queue *origin = origin_of(sheets->audit, queue);
    g_autofree char *name = text_shell_quoted(origin != NULL ? origin->name : audit_queue_name(sheets->audit, queue));
    if (comes_from(origin, "strimzi") &&
        g_str_equal(real->place, "the topic")) { /* the operator would undo a command */
        bool replicas = g_str_equal(real->name, "replication.factor");
        line_add(sheets, sheets->queues,
                 g_strdup_printf("KafkaTopic %s: spec.%s%s = %s", origin->name, replicas ? "replicas" : "config.",
                                 replicas ? "" : real->name, real->value));
    } else if (g_str_has_prefix(real->place, "rabbitmq.conf")) {
        sheets->configuration = "rabbitmq.conf";
        line_add(sheets, sheets->lines, g_strdup_printf("%s = %s", real->name, real->value));
    } else if (g_str_has_prefix(real->place, "lavinmq.ini")) {
        const char *section = strstr(real->place, "clustering") != NULL ? "clustering" : "amqp";
        sheets->configuration = "lavinmq.ini";
        line_add(sheets, sheets->lines, g_strdup_printf("[%s]\n%s = %s", section, real->name, real->value));
    } else if (g_str_equal(real->place, "a new stream")) {
        line_add(sheets, sheets->commands, g_strdup(stream_renewal));
        line_add(sheets, sheets->commands, g_strdup_printf("renew_with_storage %s %s", name, real->value));
    } else if (g_str_has_prefix(real->place, "jetstream")) {
        sheets->configuration = "nats-server.conf";
        line_add(sheets, sheets->lines, g_strdup_printf("jetstream { %s: %s }", real->name, real->value));
    } else if (g_str_equal(real->place, "the stream")) {
        g_autofree char *option = g_strdelimit(g_strdup(real->name), "_", '-');
        line_add(sheets, sheets->commands,
                 g_strdup_printf("nats stream edit %s --%s=%s", name,
                                 g_str_equal(option, "num-replicas") ? "replicas" : option,
                                 g_str_equal(option, "max-age") ? "-1" : real->value));
    } else if (g_str_equal(real->name, "replication.factor")) {
        line_add(sheets, sheets->commands,
                 g_strdup_printf("# Give each partition of %s %s replicas with kafka-reassign-partitions.sh.", name,
                                 real->value));
    } else if (g_str_equal(real->place, "the topic")) {
        line_add(sheets, sheets->commands,
                 g_strdup_printf("kafka-configs.sh --bootstrap-server \"${BROKER:?}\" --alter --entity-type topics "
                                 "--entity-name %s --add-config %s=%s",
                                 name, real->name, real->value));
    } else {
        return false;
    }
    return true;
}

/* Whom a change concerns: "producers", "consumers", "clients", or NULL for the broker alone. */
static const char *clients_of(const char *set, const struct real_setting *real)
{
    if (g_str_has_prefix(set, "producers.") || (real != NULL && g_str_has_prefix(real->place, "the producer")))
        return "producers";
    if (g_str_has_prefix(set, "consumers.") || (real != NULL && g_str_has_prefix(real->place, "the consumer")))
        return "consumers";
    return real != NULL && strstr(real->place, "the client") != NULL ? "clients" : NULL;
}

static void change_write(struct sheets *sheets, const struct plan *plan, const struct setup_change *change,
                         uint32_t queue)
{
    struct real_setting real = {0};
    bool found = remedy_setting_find(plan->intended->scenario, change->set, &real);
    const char *clients = clients_of(change->set, found ? &real : NULL);
    bool written = found && setting_write(sheets, &real, queue);
    g_free(real.value);
    g_autofree char *setting = remedy_setting_text(plan->intended->scenario, change->set);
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

/* The export of one virtual host does not name it. */
static char *host_word(const struct tree_node *entry)
{
    const char *host = text_of(entry, "vhost", NULL);
    return host != NULL ? text_shell_quoted(host) : g_strdup("\"${VHOST:?}\"");
}

/* An import changes no queue that exists, and deletes no policy. */
static void definitions_commands_write(GString *commands, const struct rewrite *rewrite, guint masked)
{
    if (masked > 0)
        g_string_append(commands, "if grep -qF '" EXPORT_MASK "' " DEFINITIONS
                                  "; then echo 'Put your secrets back into " DEFINITIONS "' >&2; exit 1; fi\n");
    for (uint32_t queue = 0; queue < rewrite->queue_count; queue++) {
        const struct imported_queue *origin = rewrite->queues[queue].origin;
        if (!rewrite->queues[queue].anew)
            continue;
        g_autofree char *host = host_word(origin->entry), *name = text_shell_quoted(origin->name);
        if (g_str_equal(origin->type, "quorum"))
            g_string_append(commands,
                            "# A quorum queue refuses --if-empty. See that it is empty, then remove the option.\n");
        g_string_append_printf(commands, "rabbitmqctl delete_queue --vhost=%s --if-empty -- %s\n", host, name);
    }
    if (entry_member(entry_at(rewrite->after, "queues", 0), "vhost") != NULL)
        g_string_append(commands, "rabbitmqctl import_definitions \"$PWD/" DEFINITIONS "\"\n");
    else
        g_string_append(commands, "# Import " DEFINITIONS " into its virtual host in the management UI.\n");
    for (guint i = 0; i < rewrite->cleared->len; i++) {
        g_autofree char *host = host_word(rewrite->cleared->pdata[i]);
        g_autofree char *name = text_shell_quoted(text_of(rewrite->cleared->pdata[i], "name", ""));
        g_string_append_printf(commands, "rabbitmqctl clear_policy --vhost=%s -- %s\n", host, name);
    }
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
    if (sheets->audit->input.imported->broker == BROKER_RABBITMQ)
        definitions_commands_write(sheets->commands, plan->rewrite, plan->masked);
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
            if (line->declares)
                line_add(sheets, sheets->clients, g_strdup_printf("clients that declare %s: %s", name, line->text));
            if (!exported)
                line_add(sheets, sheets->queues,
                         comes_from(rewritten->origin, "operator") ? resource_line(rewritten->origin, line)
                                                                   : g_strdup_printf("%s: %s", name, line->text));
        }
    }
}

/* The cluster operator writes rabbitmq.conf itself. */
static void cluster_resource_write(const struct plan *plan, struct sheets *sheets)
{
    uint32_t nodes = plan_setup(plan)->scenario->node_count;
    if (nodes > sheets->audit->input.scenario->node_count)
        line_add(sheets, sheets->queues, g_strdup_printf("RabbitmqCluster: spec.replicas = %u", nodes));
    if (sheets->lines->len > 0)
        g_string_prepend(sheets->lines, "# For spec.rabbitmq.additionalConfig of the RabbitmqCluster\n");
}

/* A quorum queue that exists gets no replicas on new nodes by itself. */
static void growth_write(GString *commands, const struct plan *plan, const struct audit *audit)
{
    for (uint32_t queue = 0; queue < plan->rewrite->queue_count; queue++) {
        const struct rewritten_queue *rewritten = &plan->rewrite->queues[queue];
        if (rewritten->anew || !g_str_equal(rewritten->origin->type, "quorum") ||
            audit->input.scenario->queues[queue].replicas == plan_setup(plan)->scenario->queues[queue].replicas)
            continue;
        g_string_append(commands, "for node in ${NEW_NODES:?}; do rabbitmq-queues grow \"$node\" all; done\n");
        return;
    }
}

static char *script_text(const struct plan *plan, const struct audit *audit, const GString *commands)
{
    uint32_t nodes = plan_setup(plan)->scenario->node_count;
    g_autofree char *first = nodes > audit->input.scenario->node_count
                                 ? g_strdup_printf("# First extend the cluster to %u nodes.\n", nodes)
                                 : g_strdup("");
    if (commands->len == 0)
        return g_strdup("");
    return g_strconcat(
        "#!/bin/bash\n# Review these commands, and run them in this directory. crashq has not run them.\n"
        "# Stop the producers of each queue that they delete, and let its consumers empty it.\n",
        first, "set -e\n", commands->str, NULL);
}

void plan_files_add(struct plan *plan, const struct audit *audit)
{
    g_autoptr(GString) lines = g_string_new(NULL), commands = g_string_new(NULL), clients = g_string_new(NULL);
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GString) queues = g_string_new(NULL);
    struct sheets sheets = {audit, "", lines, commands, clients, queues, known};
    if (plan->rewrite != NULL) {
        bool exported = is_export(plan->rewrite);
        if (exported)
            definitions_add(plan, &sheets);
        declarations_write(plan, &sheets, exported);
        growth_write(commands, plan, audit);
    }
    changes_write(&sheets, plan);
    if (comes_from(origin_of(audit, 0), "operator"))
        cluster_resource_write(plan, &sheets);
    file_add(plan, "queues.txt", text_escaped(queues->str, "\n"));
    file_add(plan, sheets.configuration, g_strdup(lines->str));
    file_add(plan, "commands.sh", script_text(plan, audit, commands));
    file_add(plan, "clients.txt", text_escaped(clients->str, "\n"));
}
