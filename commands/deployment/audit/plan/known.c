/* Finds the queues for which `crashq audit` must propose no automatic change, because they involve a feature of the
 * broker that it does not understand. steps/known.bash lists the known features; the script that applies the changes
 * tests the running broker with the same lists. A "part" names an unknown feature, such as "the shovel 'forward'". */
#include "commands/deployment/audit/internal.h"

#include <string.h>

#include "commands/deployment/audit/plan/script.h"
#include "models/base/check.h"

struct survey {
    const struct tree_node *root; /* the description of the broker */
    struct rulebook *book;        /* NULL: it has no definitions */
    GPtrArray *origins;           /* by queue of the scenario: struct imported_queue, or NULL */
    GHashTable *lists;            /* name -> GRegex */
    GHashTable *touched;          /* place_key() of a queue or an exchange -> part */
};

static GRegex *list_named(const struct survey *survey, const char *name)
{
    if (!g_hash_table_contains(survey->lists, name)) {
        g_autofree char *head = g_strdup_printf("known_%s='", name);
        const char *list = strstr(steps_known, head);
        CHECK(list != NULL);
        list += strlen(head);
        g_autofree char *pattern = g_strdup_printf("\\A(?:%.*s)\\z", (int)strcspn(list, "'"), list);
        g_hash_table_insert(survey->lists, (char *)name, g_regex_new(pattern, G_REGEX_EXTENDED | G_REGEX_RAW, 0, NULL));
    }
    return g_hash_table_lookup(survey->lists, name);
}

static bool is_known(const struct survey *survey, const char *list, const char *word)
{
    return g_regex_match(list_named(survey, list), word, 0, NULL);
}

static char *part_new(const char *kind, const char *name)
{
    g_autofree char *shown_kind = problem_shown(kind), *shown = problem_shown(name);
    return g_strdup_printf("the %s '%s'", shown_kind, shown);
}

static bool is_blank(const struct survey *survey, const struct tree_node *value)
{
    if (value->kind == TREE_TEXT)
        return is_known(survey, "blanks", value->text);
    guint stride = value->kind == TREE_MAP ? 2 : 1;
    for (guint i = stride - 1; i < value->items->len; i += stride)
        if (!is_blank(survey, value->items->pdata[i]))
            return false;
    return true;
}

/* This function and the following ones return the first unknown part, which the caller frees; or NULL. */
static char *setting_find(const struct survey *survey, const char *list, const struct tree_node *map)
{
    const char *key;
    for (guint i = 0; (key = entry_key(map, i)) != NULL; i++)
        if (!is_known(survey, list, key) && (survey->book != NULL || !is_blank(survey, tree_get(map, key))))
            return part_new("setting", key);
    return NULL;
}

/* ---- RabbitMQ and LavinMQ ---- */

/* The name of another machine can still mean this broker, so only the virtual host of an address counts. */
static bool leads_to(const struct survey *survey, const struct tree_node *value, const char *host)
{
    for (guint i = 0; value != NULL && value->kind != TREE_TEXT && i < value->items->len; i++)
        if (leads_to(survey, value->items->pdata[i], host))
            return true;
    if (value == NULL || value->kind != TREE_TEXT || strstr(value->text, "://") == NULL)
        return false;
    g_autoptr(GMatchInfo) match = NULL;
    if (!g_regex_match(list_named(survey, "addresses"), value->text, 0, &match))
        return true;
    g_autofree char *named = g_match_info_fetch_named(match, "host");
    return g_str_equal(named != NULL && *named != '\0' ? named : "/", host);
}

/* `kind` is "queue" or "exchange", as in the `destination_type` of a binding. */
static char *place_key(const char *host, const char *kind, const char *name)
{
    return g_strconcat(host, "\n", kind, "\n", name, NULL);
}

static bool is_at(const struct survey *survey, const struct tree_node *entry, const char *member, const char *host,
                  const char *name)
{
    return g_str_equal(text_of(entry, member, ""), name) && g_str_equal(rulebook_host(survey->book, entry), host);
}

/* Returns false if a part touches this place already. */
static bool touch(const struct survey *survey, const char *host, const char *kind, const char *name, const char *part)
{
    g_autofree char *key = place_key(host, kind, name);
    if (g_hash_table_contains(survey->touched, key))
        return false;
    return g_hash_table_insert(survey->touched, g_steal_pointer(&key), g_strdup(part));
}

struct place_name {
    const char *kind, *name;
};

static void place_add(GArray *places, const char *kind, const char *name)
{
    if (name != NULL)
        g_array_append_vals(places, &(struct place_name){kind, name}, 1);
}

/* Adds the places to which an exchange passes messages, whatever their keys. */
static void exchange_follow(const struct survey *survey, const char *host, const char *name, GArray *places)
{
    const struct tree_node *entry;
    for (guint i = 0; (entry = entry_at(survey->root, "bindings", i)) != NULL; i++)
        if (is_at(survey, entry, "source", host, name))
            place_add(places, text_of(entry, "destination_type", "queue"), text_of(entry, "destination", NULL));
    for (guint i = 0; (entry = entry_at(survey->root, "exchanges", i)) != NULL; i++)
        if (is_at(survey, entry, "name", host, name))
            place_add(places, "exchange", text_of(entry_member(entry, "arguments"), "alternate-exchange", NULL));
    for (guint i = 0; (entry = entry_at(survey->root, "policies", i)) != NULL; i++)
        if (g_str_equal(rulebook_host(survey->book, entry), host))
            place_add(places, "exchange", text_of(entry_member(entry, "definition"), "alternate-exchange", NULL));
    for (guint i = 0; *name == '\0' && (entry = entry_at(survey->root, "queues", i)) != NULL; i++)
        place_add(places, "queue", text_of(entry, "name", NULL));
}

/* Adds the place to which a queue sends its dead letters. */
static void queue_follow(const struct survey *survey, const char *host, const char *name, GArray *places)
{
    for (guint i = 0; i < survey->origins->len; i++) {
        const struct imported_queue *queue = survey->origins->pdata[i];
        if (queue == NULL || !g_str_equal(queue->name, name) || !g_str_equal(queue->host, host))
            continue;
        const char *exchange = rulebook_value(survey->book, queue->entry, queue->type, "dead-letter-exchange");
        const char *key = rulebook_value(survey->book, queue->entry, queue->type, "dead-letter-routing-key");
        if (g_strcmp0(exchange, "") == 0 && key != NULL)
            place_add(places, "queue", key);
        else
            place_add(places, "exchange", exchange);
    }
}

/* A part that feeds a place touches each place that these messages can reach. */
static void feed(const struct survey *survey, const char *host, const char *kind, const char *name, const char *part)
{
    g_autoptr(GArray) places = g_array_new(FALSE, FALSE, sizeof(struct place_name));
    place_add(places, kind, name);
    for (guint i = 0; i < places->len; i++) {
        struct place_name place = g_array_index(places, struct place_name, i);
        if (!touch(survey, host, place.kind, place.name, part))
            continue;
        if (g_str_equal(place.kind, "queue"))
            queue_follow(survey, host, place.name, places);
        else
            exchange_follow(survey, host, place.name, places);
    }
}

static void exchanges_survey(const struct survey *survey)
{
    const struct tree_node *entry;
    for (guint i = 0; (entry = entry_at(survey->root, "exchanges", i)) != NULL; i++) {
        const char *type = text_of(entry, "type", "direct"), *name = text_of(entry, "name", "");
        g_autofree char *exchange = part_new("exchange", name);
        g_autofree char *part = is_known(survey, "exchange_types", type)
                                    ? setting_find(survey, "exchange_keys", entry_member(entry, "arguments"))
                                    : part_new("type", type);
        g_autofree char *whole = part != NULL ? g_strconcat(part, " of ", exchange, NULL) : NULL;
        if (whole != NULL)
            feed(survey, rulebook_host(survey->book, entry), "exchange", name, whole);
    }
}

/* Such a shovel names both its ends, and loses nothing if a plan closes its connections. */
static bool is_plain_shovel(const struct tree_node *parameter)
{
    const struct tree_node *value = entry_member(parameter, "value");
    return g_str_equal(text_of(parameter, "component", ""), "shovel") &&
           g_str_equal(text_of(value, "ack-mode", "on-confirm"), "on-confirm") &&
           text_of(value, "src-queue", NULL) != NULL &&
           (text_of(value, "dest-queue", NULL) != NULL || text_of(value, "dest-exchange", NULL) != NULL);
}

/* A plain shovel counts for the queues that it empties or fills, and any other parameter for a whole virtual host. */
static char *feeder_find(const struct survey *survey, const struct imported_queue *queue)
{
    const struct tree_node *entry;
    for (guint i = 0; (entry = entry_at(survey->root, "parameters", i)) != NULL; i++) {
        const char *component = text_of(entry, "component", "parameter");
        const struct tree_node *value = entry_member(entry, "value");
        if (is_known(survey, "parameters", component) ||
            (!g_str_equal(text_of(entry, "vhost", queue->host), queue->host) && !leads_to(survey, value, queue->host)))
            continue;
        g_autofree char *part = part_new(component, text_of(entry, "name", ""));
        if (!is_plain_shovel(entry) || g_str_equal(text_of(value, "src-queue", ""), queue->name))
            return g_steal_pointer(&part);
        feed(survey, queue->host, "queue", text_of(value, "dest-queue", NULL), part);
        feed(survey, queue->host, "exchange", text_of(value, "dest-exchange", NULL), part);
    }
    g_autofree char *key = place_key(queue->host, "queue", queue->name);
    return g_strdup(g_hash_table_lookup(survey->touched, key));
}

static char *queue_part_find(const struct survey *survey, const struct imported_queue *queue)
{
    const struct tree_node *arguments = entry_member(queue->entry, "arguments");
    const char *type = text_of(arguments, "x-queue-type", text_of(queue->entry, "type", queue->type));
    if (!is_known(survey, "queue_types", type))
        return part_new("type", type);
    if (!is_known(survey, "queue_names", queue->name))
        return g_strdup("the plugin that declares such queues");
    const struct tree_node *settings[] = {
        arguments, entry_member(rulebook_policy(survey->book, queue->entry, queue->type), "definition"),
        rulebook_operator_policy(survey->book, queue->entry, queue->type)};
    char *part = feeder_find(survey, queue);
    for (size_t i = 0; part == NULL && i < G_N_ELEMENTS(settings); i++)
        part = setting_find(survey, "queue_keys", settings[i]);
    return part;
}

/* ---- NATS ---- */

static bool copies(const struct tree_node *stream, const char *name)
{
    for (guint i = 0; entry_at(stream, "sources", i) != NULL; i++)
        if (g_str_equal(text_of(entry_at(stream, "sources", i), "name", ""), name))
            return true;
    return g_strcmp0(text_of(entry_member(stream, "mirror"), "name", NULL), name) == 0;
}

static char *stream_part_find(const struct survey *survey, const char *name)
{
    const struct tree_node *entry;
    char *part = NULL;
    for (guint i = 0; part == NULL && (entry = entry_at(survey->root, "streams", i)) != NULL; i++)
        if (g_str_equal(text_of(entry, "name", ""), name))
            part = setting_find(survey, "stream_keys", entry);
        else if (copies(entry, name))
            part = part_new("copy in the stream", text_of(entry, "name", ""));
    for (guint i = 0; part == NULL && (entry = entry_at(survey->root, "consumers", i)) != NULL; i++)
        if (g_str_equal(text_of(entry, "stream_name", name), name))
            part = setting_find(survey, "consumer_keys", entry);
    return part;
}

/* ---- all brokers ---- */

static char *part_find(const struct survey *survey, enum import_broker broker, const struct imported_queue *queue)
{
    if (broker == BROKER_NATS)
        return stream_part_find(survey, queue->name);
    if (broker != BROKER_KAFKA)
        return survey->book != NULL ? queue_part_find(survey, queue) : NULL;
    const struct tree_node *topic = entry_member(entry_member(survey->root, "topics"), queue->name);
    return setting_find(survey, "topic_keys", entry_member(topic, "config"));
}

GPtrArray *unknown_parts_find(const struct scenario *scenario, const struct imported *imported)
{
    GPtrArray *parts = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_set_size(parts, (gint)scenario->queue_count);
    if (imported == NULL)
        return parts;
    g_autoptr(GHashTable) lists = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, (GDestroyNotify)g_regex_unref);
    g_autoptr(GHashTable) touched = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    g_autoptr(GPtrArray) origins = g_ptr_array_new();
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        g_ptr_array_add(origins, (void *)imported_queue(imported, scenario->queues[queue].name));
    struct survey survey = {imported->description, NULL, origins, lists, touched};
    if (rewrite_is_possible(scenario, imported)) {
        survey.book = rulebook_new(imported->definitions, scenario->profile);
        exchanges_survey(&survey);
    }
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        const struct imported_queue *origin = origins->pdata[queue];
        parts->pdata[queue] = origin != NULL ? part_find(&survey, imported->broker, origin) : NULL;
    }
    g_clear_pointer(&survey.book, rulebook_free);
    return parts;
}
