/* Translates the settings of rabbitmq.conf into those of the scenario that `crashq import` builds.
 *
 * Names and types of the settings are those of rabbit.schema in RabbitMQ 4.2.5. A setting is in one of three classes:
 * it has a row, it cannot change an answer, or a note lists it as not simulated. Notes show no values, because some are
 * passwords. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "models/base/limits.h"
#include "models/base/units.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/value.h"

#define OPERATOR_POLICIES "default_policies.operator."

struct line {
    struct import *import;
    struct problems *problems;
    struct notes *notes;
    const struct config_row *row;
    const char *key;
    const struct tree_node *value;
};

struct config_row {
    const char *pattern;
    void (*read)(const struct line *line);
    const char *path; /* the key below `cluster`, or a setting of queues */
    guint64 unit_ms;
    guint64 least, most; /* of a number */
};

/* A value with blanks can be several lines that were joined, with a password among them. */
static void line_refuse(const struct line *line, const char *expected)
{
    const char *text = line->value->text;
    g_autofree char *key = problem_shown(line->key), *shown = problem_shown(text);
    g_autofree char *found = g_strdup_printf(", not '%s'", shown);
    problem_add(line->problems, line->value->at, "'%s' must be %s%s%s", key, expected,
                text_matches(text, "\\A[\\w.%+-]{0,16}\\z") ? found : "",
                strpbrk(text, "${") != NULL ? ": replace the variable by its value" : "");
}

static void line_note(const struct line *line, const char *reason)
{
    notes_add(line->notes, line->value->at, reason, "setting", line->key, NULL);
}

static guint64 number_of(const struct line *line)
{
    guint64 number = line->row->least;
    g_autofree char *expected =
        g_strdup_printf("a whole number from %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT, number, line->row->most);
    if (!g_ascii_string_to_unsigned(line->value->text, 10, number, line->row->most, &number, NULL))
        line_refuse(line, expected);
    return number;
}

/* `decimal`: units without an i are powers of 1,000. All others are powers of 1,024. */
static guint64 bytes_of(const struct line *line, bool decimal)
{
    static const char prefixes[] = "KMGT";
    if (!g_regex_match_simple("^[0-9]{1,15}$|^[0-9]{1,9}[KM]i?B?$|^[0-9]{1,6}[GT]i?B?$", line->value->text,
                              G_REGEX_CASELESS | G_REGEX_RAW, 0)) {
        line_refuse(line, "a whole number of bytes, or a size such as 512MB");
        return 1;
    }
    char *unit;
    guint64 bytes = g_ascii_strtoull(line->value->text, &unit, 10);
    for (const char *at = prefixes; *unit != '\0' && at <= strchr(prefixes, g_ascii_toupper(*unit)); at++)
        bytes *= decimal && g_ascii_toupper(unit[1]) != 'I' ? 1000 : 1024;
    return bytes;
}

static guint64 milliseconds_of(const struct line *line)
{
    int64_t ns = 0;
    if (line->value->text[strspn(line->value->text, G_CSET_DIGITS)] == '\0')
        return number_of(line);
    g_autofree char *problem = value_duration(line->value->text, &ns);
    if (problem != NULL)
        line_refuse(line, "a duration in ms, s, m, h or d, such as 30m");
    return (guint64)(ns / NS_PER_MS);
}

static struct tree_node *map_under(struct tree_node *map, const char *key)
{
    if (tree_get(map, key) == NULL)
        tree_put(map, key, tree_collection(TREE_MAP, NOWHERE));
    return tree_get(map, key);
}

static void duration_read(const struct line *line)
{
    guint64 ms = number_of(line) * line->row->unit_ms;
    g_auto(GStrv) parts = g_strsplit(line->row->path, ".", 2);
    g_autofree char *text = duration_text((int64_t)ms * NS_PER_MS);
    put_text(map_under(line->import->cluster, parts[0]), parts[1], ms > 0 ? text : "never");
}

static void partition_handling_read(const struct line *line)
{
    static const char *const others[] = {"autoheal", "pause_if_all_down", NULL};
    const char *mode = line->value->text;
    bool other = g_strv_contains(others, mode);
    if (!other && !g_str_equal(mode, "ignore") && !g_str_equal(mode, "pause_minority")) {
        line_refuse(line, "ignore, pause_minority, autoheal or pause_if_all_down");
        return;
    }
    if (line->import->version >= VERSION(4, 3)) {
        if (line->value->at.line > 0)
            line_note(line, "no effect since RabbitMQ 4.3");
        return;
    }
    const char *handling = g_str_has_prefix(mode, "pause") ? "pause-minority" : "ignore";
    put_text(line->import->cluster, "partition-handling", handling);
    if (other)
        problem_note(line->problems, line->value->at, true,
                     "'%s' is not simulated: the scenario has 'partition-handling: %s'", mode, handling);
}

static void queue_type_read(const struct line *line)
{
    if (queue_type_named(line->value->text) == 0)
        line_refuse(line, "classic, quorum or stream");
    line->import->defaults.queue_type = line->value->text;
}

static void quorum_size_read(const struct line *line)
{
    line->import->defaults.quorum_size = (uint32_t)number_of(line);
}

static void node_read(const struct line *line)
{
    if (line->import->defaults.nodes_listed++ == NODES_MAX)
        problem_add(line->problems, line->value->at, "a scenario can have at most %d nodes: remove some", NODES_MAX);
}

static void size_hint_read(const struct line *line)
{
    line->import->defaults.nodes_hinted = (uint32_t)number_of(line);
}

/* Builds an entry like those of `policies`. The key is ID.SETTING, or ID.classic_queues.SETTING. RabbitMQ makes such a
 * policy only when it adds a virtual host (rabbit_vhost.erl, do_add), and an export then lists it. */
static void operator_policy_read(const struct line *line)
{
    line_note(line, line->import->lists_operator_policies
                        ? "no effect on virtual hosts that exist, whose operator policies come from the other files"
                        : "applied as if the virtual hosts had been added with this setting in force");
    if (line->import->lists_operator_policies)
        return;
    const char *rest = line->key + strlen(OPERATOR_POLICIES), *text = line->value->text;
    g_autofree char *id = g_strndup(rest, strcspn(rest, "."));
    g_autofree char *setting = g_strdelimit(g_strdup(strrchr(rest, '.') + 1), "_", '-');
    struct tree_node *policy = map_under(line->import->defaults.policies, id);
    put_text(policy, "name", id);
    if (g_str_has_suffix(setting, "-pattern")) {
        g_autoptr(GRegex) pattern = g_regex_new(text, 0, 0, NULL);
        if (pattern == NULL)
            line_refuse(line, "a regular expression");
        put_text(policy, g_str_equal(setting, "queue-pattern") ? "pattern" : setting, text);
        return;
    }
    g_autofree char *number = NULL;
    if (g_str_equal(setting, "delivery-limit") || g_str_equal(setting, "max-length"))
        number_of(line);
    else if (g_str_equal(setting, "message-ttl"))
        text = number = decimal_text(milliseconds_of(line), 0);
    else if (g_str_equal(setting, "max-length-bytes"))
        text = number = decimal_text(bytes_of(line, false), 0);
    put_text(g_str_equal(setting, "apply-to") ? policy : map_under(policy, "definition"), setting, text);
}

static void queue_default_read(const struct line *line)
{
    g_autofree char *text = decimal_text(number_of(line), 0);
    put_text(line->import->defaults.settings, line->row->path, text);
}

/* rabbit_resource_monitor_misc.erl, parse_information_unit: G and GB are decimal, Gi and GiB binary. */
static void alarm_limit_read(const struct line *line)
{
    guint64 bytes = bytes_of(line, true);
    g_autofree char *text = size_text(MAX(bytes, 1));
    put_text(line->import->cluster, line->row->path, text);
}

static void disk_limit_read(const struct line *line)
{
    alarm_limit_read(line);
    line_note(line, "no effect until you name the size of the disk with --set cluster.disk.capacity=SIZE");
}

static void relative_limit_note(const struct line *line)
{
    g_autofree char *reason = g_strdup_printf(
        "depends on the memory of the machine, so write the limit with --set cluster.%s=SIZE", line->row->path);
    line_note(line, reason);
}

static void include_note(const struct line *line)
{
    import_unread(line->import, line->value->at, "an included file is not read: add it to the command");
}

static void storage_note(const struct line *line)
{
    if (!text_matches(line->value->text, "\\A(dis[ck]|datasync|sync)\\z"))
        notes_add(line->import->gaps, line->value->at, "not simulated", "setting", line->key, NULL);
}

static void definitions_note(const struct line *line)
{
    if (!line->import->has_export)
        import_unread(line->import, line->value->at, "the broker loads definitions from a file: add it to the command");
}

static const struct config_row rows[] = {
    {"heartbeat", duration_read, "client-detector.timeout", 1000, 0, 65535},
    {"net_ticktime", duration_read, "detector.timeout", 250, 1, 86400}, /* Erlang checks four times in it */
    {"raft.adaptive_failure_detector.poll_interval", duration_read, "detector.poll", 1, 1, 86400000},
    {"raft.adaptive_failure_detector.heartbeat_interval", duration_read, "detector.interval", 1, 1, 86400000},
    {"cluster_partition_handling", .read = partition_handling_read},
    {"default_queue_type", .read = queue_type_read},
    {"quorum_queue.initial_cluster_size", quorum_size_read, .least = 1, .most = REPLICAS_MAX},
    {"cluster_formation.classic_config.nodes.*", .read = node_read},
    {"cluster_formation.target_cluster_size_hint", size_hint_read, .least = 1, .most = NODES_MAX},
    {OPERATOR_POLICIES "*.*", operator_policy_read, .most = G_MAXUINT32},
    {"cluster_formation.node_type*", .read = storage_note},
    {"raft.*sync_method", .read = storage_note},
    {"quorum_cluster_size*", .read = storage_note},
    {"include*", .read = include_note},
    {"*load_definitions", .read = definitions_note},
    {"definitions.*.path", .read = definitions_note},
    {"definitions.*.url", .read = definitions_note},
    {"classic_queue.default_version", queue_default_read, "queue-version", .least = 1, .most = 2},
    {"consumer_timeout", queue_default_read, "consumer-timeout", .least = 1, .most = G_MAXINT64 / 2},
    {"consumer_disconnected_timeout", queue_default_read, "consumer-disconnected-timeout", .least = 1,
     .most = G_MAXINT64 / 2},
    {"vm_memory_high_watermark.absolute", alarm_limit_read, .path = "memory"},
    {"vm_memory_high_watermark.relative", relative_limit_note, .path = "memory"},
    {"disk_free_limit.absolute", disk_limit_read, .path = "disk-free-limit"},
    {"disk_free_limit.relative", relative_limit_note, .path = "disk-free-limit"},
};

static void line_apply(struct line *line)
{
    struct nearest nearest = {.text = line->key};
    for (line->row = rows; line->row < rows + G_N_ELEMENTS(rows); line->row++) {
        if (g_pattern_match_simple(line->row->pattern, line->key)) {
            line->row->read(line);
            return;
        }
        nearest_offer(&nearest, line->row->pattern);
    }
    if (nearest.best != NULL && strchr(nearest.best, '*') == NULL)
        problem_add(line->problems, (struct place){.line = line->value->at.line, .column = 1},
                    "unknown setting '%s', did you mean '%s'?", line->key, nearest.best);
    else
        key_note(line->import, key_rule_find(line->import, keys_of_rabbitmq_conf, line->key, line->value), "setting",
                 line->key, line->value->at);
}

void config_text_add(struct import *import, const struct tree_node *text)
{
    if (text != NULL && text->kind == TREE_TEXT)
        conf_tree_read(import->settings, text->text, (struct place){.line = text->at.line + text->block}, text->block,
                       &import->problems);
}

void config_default_put(struct import *import, const char *key, const char *value)
{
    if (tree_get(import->settings, key) == NULL)
        put_text(import->settings, key, value);
}

void config_apply(struct import *import, const struct tree_node *config, struct problems *problems)
{
    struct line line = {.import = import, .problems = problems, .notes = notes_new()};
    for (guint i = 0; i < config->items->len; i += 2) {
        line.key = ((const struct tree_node *)config->items->pdata[i])->text;
        line.value = config->items->pdata[i + 1];
        line_apply(&line);
    }
    notes_finish(line.notes, problems);
}

void config_trim(struct import *import)
{
    struct tree_node *detector = tree_get(import->cluster, "detector");
    for (guint i = 1; i < import->queues->items->len; i += 2)
        if (g_str_equal(text_of(import->queues->items->pdata[i], "replication", ""), "quorum"))
            return;
    if (detector == NULL)
        return;
    tree_remove(detector, "poll");
    tree_remove(detector, "interval");
    if (detector->items->len == 0)
        tree_remove(import->cluster, "detector");
}
