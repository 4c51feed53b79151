/* Writes the rules of a RabbitMQ queue, such as its TTL, length limit and dead-lettering, into the scenario that
 * `crashq import` builds. settings.c calls each function with the value that counts. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "models/base/units.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/yaml/value.h"

static void rule_note(const struct settings *settings, const char *name, const char *fact)
{
    import_note_setting(settings->import, "queue", settings->name, name, fact, settings_value(settings, name));
}

/* A negative number means no limit. */
static void number_put(const struct settings *settings, const char *name, const struct key *key, gint64 number)
{
    if (number < 0 && text_matches(name, "^(message-ttl|max-)"))
        notes_add(settings->import->gaps, settings_value(settings, name)->at,
                  "a negative value is invalid, so the scenario has the default", "queue", settings->name, name);
    if (number < 0) {
        put_text(settings->queue, key->name, key->fallback);
        return;
    }
    guint64 unit = key->shape == KEY_DURATION ? NS_PER_MS : 1;
    guint64 possible = CLAMP((guint64)number, key->min / unit, key->max / unit);
    g_autofree char *text = key->shape == KEY_DURATION ? duration_text((int64_t)(possible * unit))
                            : key->shape == KEY_SIZE   ? size_text(possible)
                                                       : decimal_text(possible, 0);
    put_text(settings->queue, key->name, text);
    if (possible == (guint64)number)
        return;
    const struct tree_node *value = settings_value(settings, name);
    g_autofree char *reason = g_strdup_printf("the nearest '%s' that crashq simulates is %s", key->name, text);
    notes_add(possible > (guint64)number ? settings->import->gaps : settings->import->notes, value->at, reason, "queue",
              settings->name, value->text);
}

void rule_number_write(const struct settings *settings, const char *name, const char *key)
{
    if (settings->type == TYPE_STREAM)
        rule_note(settings, name, "of a stream is not simulated");
    else
        number_put(settings, name, key_find(IN_QUEUE, key), settings_number(settings, name, -1));
}

void rule_priorities_write(const struct settings *settings, const char *name, const char *key)
{
    gint64 highest = settings_number(settings, name, 0);
    if (highest != 0)
        number_put(settings, name, key_find(IN_QUEUE, key), highest + (highest > 0));
}

void rule_flag_write(const struct settings *settings, const char *name, const char *key)
{
    const char *text = settings_word(settings, name, "");
    if (g_ascii_strcasecmp(text, "true") == 0)
        put_text(settings->queue, key, "true");
    else if (g_ascii_strcasecmp(text, "false") != 0)
        settings_refuse(settings, name, "true or false");
}

/* Up to 3.10, only rabbitmq.conf sets the timeout. From 4.3 on, only quorum queues have timeouts. */
void rule_timeout_write(const struct settings *settings, const char *name, const char *key)
{
    unsigned version = settings->import->version;
    const struct tree_node *of_broker = tree_get(settings->import->defaults.settings, name);
    bool own = settings_value(settings, name) != of_broker, of_node = !g_str_equal(name, "consumer-timeout");
    bool exists = version >= VERSION(4, 3) ? settings->type == TYPE_QUORUM : !of_node;
    struct settings plain = {.import = settings->import, .name = settings->name, .queue = settings->queue};
    bool ignored = own && (!exists || version < VERSION(3, 11));
    if (ignored)
        rule_note(settings, name, "of such a queue has no effect in this version");
    if (!exists || (ignored && of_broker == NULL) || (of_node && tree_get(settings->queue, "replication") == NULL))
        return;
    settings = ignored ? &plain : settings;
    number_put(settings, name, key_find(IN_QUEUE, key), settings_number(settings, name, -1));
}

/* A classic queue of version 2 stores messages as all do from 4.0 on, so the profile of 4.2 has its values. */
void rule_version_write(const struct settings *settings, const char *name, const char *key)
{
    static const char inner[] = "ack-buffer.";
    if (settings->type != TYPE_CLASSIC || settings->import->version >= VERSION(4, 0) ||
        settings_number(settings, name, 1) != 2)
        return;
    put_text(settings->queue, key, "never");
    if (tree_get(settings->queue, "replication") != NULL)
        return;
    struct tree_node *buffer = tree_collection(TREE_MAP, NOWHERE);
    for (const struct profile_row *row = profile_rabbitmq_4_2.rows; row->path != NULL; row++)
        if (g_str_has_prefix(row->path, inner) && profile_has_row(&profile_rabbitmq_4_2, row))
            put_text(buffer, row->path + strlen(inner), row->value);
    tree_put(settings->queue, "ack-buffer", buffer);
}

static bool has_limit(const struct settings *settings)
{
    return tree_get(settings->queue, "max-length") != NULL || tree_get(settings->queue, "max-bytes") != NULL;
}

void rule_overflow_write(const struct settings *settings, const char *name, const char *key)
{
    const char *word = settings_word(settings, name, "");
    bool with_letters = g_str_equal(word, "reject-publish-dlx");
    if (g_str_equal(word, "drop-head"))
        return;
    if (!with_letters && !g_str_equal(word, "reject-publish"))
        settings_refuse(settings, name, "drop-head, reject-publish or reject-publish-dlx");
    else if (with_letters && settings->import->broker == BROKER_LAVINMQ)
        rule_note(settings, name, "has no effect in LavinMQ");
    else if (with_letters && settings->type == TYPE_QUORUM)
        rule_note(settings, name, "falls back to drop-head in a quorum queue");
    else if (has_limit(settings))
        put_text(settings->queue, key,
                 with_letters && tree_get(settings->queue, "dead-letter") != NULL ? "reject-dead-letter" : "reject");
}

/* ---- dead letters ---- */

/* rabbit_quorum_queue.erl, dlh */
static void strategy_write(const struct settings *settings, struct tree_node *letters)
{
    static const char name[] = "dead-letter-strategy";
    const char *word = settings_word(settings, name, "at-most-once");
    if (settings->type != TYPE_QUORUM || g_str_equal(word, "at-most-once"))
        return;
    if (!g_str_equal(word, "at-least-once"))
        settings_refuse(settings, name, "at-most-once or at-least-once");
    else if (!g_str_equal(settings_word(settings, "overflow", ""), "reject-publish"))
        rule_note(settings, name, "falls back to at-most-once without 'overflow: reject-publish'");
    else
        put_text(letters, "strategy", word);
}

void rule_dead_letter_write(const struct settings *settings, const char *name, const char *key)
{
    struct import *import = settings->import;
    const char *own = settings_word(settings, name, NULL);
    const char *routing_key = settings_word(settings, "dead-letter-routing-key", NULL);
    if (own == NULL) {
        settings_refuse(settings, name, "the name of an exchange");
        return;
    }
    bool to_queue = *own == '\0' && routing_key != NULL;
    const char *target = to_queue       ? names_find(import->queue_names, host_of(import, settings->entry), routing_key)
                         : *own == '\0' ? own
                                        : import_exchange_find(import, settings->entry, own);
    if (target == NULL) {
        rule_note(settings, to_queue ? "dead-letter-routing-key" : name,
                  "names nothing that the scenario has, so dead letters are dropped");
        return;
    }
    struct tree_node *letters = tree_collection(TREE_MAP, NOWHERE);
    put_text(letters, to_queue ? "queue" : "exchange", target);
    if (!to_queue && routing_key != NULL)
        put_text(letters, "routing-key", routing_key);
    strategy_write(settings, letters);
    tree_put(settings->queue, key, letters);
    if (tree_get(settings->queue, "ttl") != NULL && import->served_hosts == NULL)
        notes_add(import->notes, settings->entry->at,
                  "if a queue with a TTL and dead letters only delays messages, remove its example consumer", "queue",
                  settings->name, NULL);
}

void rules_keep_keys(struct import *import)
{
    g_autoptr(GHashTable) bound = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < import->bindings->items->len; i++)
        g_hash_table_add(bound, g_strdup(text_of(import->bindings->items->pdata[i], "queue", "")));
    for (guint i = 0; i < list_length(import->root, "queues"); i++) {
        const struct tree_node *entry = tree_get(import->root, "queues")->items->pdata[i];
        const char *own = text_of(entry, "name", "");
        const char *name = names_find(import->queue_names, host_of(import, entry), own);
        struct tree_node *letters = tree_get(tree_get(import->queues, name), "dead-letter");
        if (*text_of(letters, "exchange", "") != '\0' && tree_get(letters, "routing-key") == NULL &&
            !g_str_equal(name, own) && !g_hash_table_contains(bound, name))
            put_text(letters, "routing-key", own);
    }
}
