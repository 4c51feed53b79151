/* Resolves the settings of a RabbitMQ queue from its arguments, policy and operator policy, for `crashq import`.
 *
 * One row for each setting of a queue. To import a rule that crashq has learnt, give its row a `write`.
 *
 * The precedence is that of RabbitMQ 4.2.5. First the policy and the operator policy are merged (rabbit_policies.erl,
 * merge_policy_value). The result then meets the argument (rabbit_amqqueue_process.erl, process_args_policy;
 * rabbit_quorum_queue.erl, gather_policy_config). */
#include <string.h>

#include "commands/deployment/import/internal.h"

enum precedence {
    LOWER_WINS, /* a negative number means no limit */
    HIGHER_WINS,
    ARGUMENT_WINS,
    POLICY_WINS_UNLESS_CLASSIC,
    ONLY_ARGUMENT,
    ONLY_POLICY,
};

struct setting_row {
    const char *name;
    unsigned types; /* bits of enum queue_type: the queues on which it has an effect */
    enum precedence precedence;
    rule_write *write; /* NULL: it is not simulated. It sees the keys of the rows above */
    const char *key;   /* of the scenario */
    bool silent;       /* queues.c or another row reads it, or it changes only the use of memory and disk */
};

enum { NO_STREAM = TYPE_CLASSIC | TYPE_QUORUM };

static const struct setting_row rows[] = {
    {"delivery-limit", TYPE_QUORUM, LOWER_WINS, rule_number_write, .key = "delivery-limit"},
    {"message-ttl", NO_STREAM, LOWER_WINS, rule_number_write, .key = "ttl"},
    {"expires", NO_STREAM, LOWER_WINS, .write = NULL},
    {"max-length", NO_STREAM, LOWER_WINS, rule_number_write, .key = "max-length"},
    {"max-length-bytes", TYPE_ANY, LOWER_WINS, rule_number_write, .key = "max-bytes"},
    {"dead-letter-exchange", NO_STREAM, ARGUMENT_WINS, rule_dead_letter_write, .key = "dead-letter"},
    {"dead-letter-routing-key", NO_STREAM, ARGUMENT_WINS, .silent = true},
    {"dead-letter-strategy", TYPE_QUORUM, ARGUMENT_WINS, .silent = true},
    {"overflow", NO_STREAM, POLICY_WINS_UNLESS_CLASSIC, rule_overflow_write, .key = "overflow"},
    {"consumer-timeout", TYPE_ANY, LOWER_WINS, rule_timeout_write, .key = "consumer-timeout"},
    {"consumer-disconnected-timeout", TYPE_ANY, LOWER_WINS, rule_timeout_write, .key = "disconnected-timeout"},
    {"max-priority", TYPE_CLASSIC, ONLY_ARGUMENT, rule_priorities_write, .key = "priorities"},
    {"single-active-consumer", NO_STREAM, ONLY_ARGUMENT, rule_flag_write, .key = "single-active-consumer"},
    {"target-group-size", TYPE_QUORUM, HIGHER_WINS, .write = NULL},
    {"queue-type", TYPE_ANY, ONLY_ARGUMENT, .silent = true},
    {"quorum-initial-group-size", TYPE_QUORUM, ONLY_ARGUMENT, .silent = true},
    {"initial-cluster-size", TYPE_STREAM, POLICY_WINS_UNLESS_CLASSIC, .silent = true},
    {"ha-mode", TYPE_CLASSIC, ONLY_POLICY, .silent = true},
    {"ha-params", TYPE_ANY, ONLY_POLICY, .silent = true},
    {"ha-sync-mode", TYPE_ANY, ONLY_POLICY, .silent = true},
    {"ha-sync-batch-size", TYPE_ANY, ONLY_POLICY, .silent = true},
    {"ha-promote-on-failure", TYPE_ANY, ONLY_POLICY, .silent = true},
    {"ha-promote-on-shutdown", TYPE_ANY, ONLY_POLICY, .silent = true},
    {"alternate-exchange", TYPE_ANY, ONLY_POLICY, .silent = true},
    {"queue-mode", TYPE_ANY, ARGUMENT_WINS, .silent = true},
    {"queue-version", TYPE_ANY, ARGUMENT_WINS, rule_version_write, .key = "fsync"},
    {"max-in-memory-length", TYPE_ANY, LOWER_WINS, .silent = true},
    {"max-in-memory-bytes", TYPE_ANY, LOWER_WINS, .silent = true},
};

static const struct setting_row *row_find(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (g_str_equal(rows[i].name, name))
            return &rows[i];
    return NULL;
}

bool settings_has_row(const char *name)
{
    return row_find(name) != NULL;
}

/* A value that is no number ranks lowest, so that it is seen. */
static guint64 rank_of(const struct tree_node *value)
{
    gint64 number;
    return !number_read(value, &number) ? 0 : number < 0 ? G_MAXUINT64 : (guint64)number + 1;
}

static const struct tree_node *merged(enum precedence precedence, const struct tree_node *weak,
                                      const struct tree_node *strong)
{
    if (weak == NULL || strong == NULL)
        return strong != NULL ? strong : weak;
    if (precedence == LOWER_WINS || precedence == HIGHER_WINS)
        return (rank_of(weak) < rank_of(strong)) == (precedence == LOWER_WINS) ? weak : strong;
    return strong;
}

const struct tree_node *settings_value(const struct settings *settings, const char *name)
{
    enum precedence precedence = row_find(name)->precedence;
    g_autofree char *key = g_strconcat("x-", name, NULL);
    const struct tree_node *argument = entry_member(settings->arguments, key);
    const struct tree_node *policy =
        merged(precedence, entry_member(settings->policy, name), entry_member(settings->operator_policy, name));
    if (argument == NULL && policy == NULL)
        return tree_get(settings->import->defaults.settings, name);
    if (precedence == ONLY_ARGUMENT || precedence == ONLY_POLICY)
        return precedence == ONLY_ARGUMENT ? argument : policy;
    if (precedence == POLICY_WINS_UNLESS_CLASSIC && settings->type != TYPE_CLASSIC)
        return merged(precedence, argument, policy);
    return merged(precedence, policy, argument);
}

const char *settings_word(const struct settings *settings, const char *name, const char *otherwise)
{
    const struct tree_node *value = settings_value(settings, name);
    return value != NULL && value->kind == TREE_TEXT ? value->text : otherwise;
}

void settings_refuse(const struct settings *settings, const char *name, const char *expected)
{
    problem_add(&settings->import->problems, settings_value(settings, name)->at, "queue '%s': '%s' must be %s",
                settings->name, name, expected);
}

gint64 settings_number(const struct settings *settings, const char *name, gint64 otherwise)
{
    const struct tree_node *value = settings_value(settings, name);
    if (value != NULL && !number_read(value, &otherwise))
        settings_refuse(settings, name, "a whole number");
    return otherwise;
}

static void setting_note(const struct settings *settings, const char *name, const char *fact,
                         const struct tree_node *value)
{
    import_note_setting(settings->import, "queue", settings->name, name, fact, value);
}

/* Settings without a row, and those in the wrong place. */
static void strangers_note(const struct settings *settings, const struct tree_node *map)
{
    bool arguments = map == settings->arguments;
    for (guint i = 0; map != NULL && map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const char *key = ((const struct tree_node *)map->items->pdata[i])->text;
        bool prefixed = g_str_has_prefix(key, "x-");
        const struct setting_row *row = row_find(prefixed ? key + strlen("x-") : key);
        if (row == NULL)
            setting_note(settings, key, "is not simulated", map->items->pdata[i + 1]);
        else if (prefixed != arguments || row->precedence == (arguments ? ONLY_POLICY : ONLY_ARGUMENT))
            setting_note(settings, key, arguments ? "has no effect as an argument" : "has no effect in a policy",
                         map->items->pdata[i + 1]);
    }
}

void settings_apply(const struct settings *settings)
{
    for (const struct setting_row *row = rows; row < rows + G_N_ELEMENTS(rows); row++) {
        const struct tree_node *value = settings_value(settings, row->name);
        if (value == NULL)
            continue;
        if ((row->types & settings->type) == 0)
            setting_note(settings, row->name, "has no effect on this type of queue", value);
        else if (row->write != NULL)
            row->write(settings, row->name, row->key);
        else if (!row->silent)
            setting_note(settings, row->name, "is not simulated", value);
    }
    strangers_note(settings, settings->arguments);
    strangers_note(settings, settings->policy);
    strangers_note(settings, settings->operator_policy);
}
