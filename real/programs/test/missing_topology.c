/* Adds missing queues, exchanges, bindings and messages to the scenario of `crashq test`, so that the program under
 * test can work without manual setup. baseline.c calls it after a run without faults has shown these needs. */
#include "real/programs/test/internal.h"

#include "commands/deployment/audit/audit.h"
#include "sim/scenario/yaml/text_file.h"

#define BODY "{\"id\": \"{{id}}\", \"n\": {{n}}}"
#define JSON "application/json"
#define ADDED_MAX 40 /* of a kind: a program can invent names without an end */

static void text_put(struct tree_node *map, const char *key, const char *text)
{
    struct tree_node *node = tree_text(text, map->at);
    node->quoted = true;
    tree_put(map, key, node);
}

/* False: the list has the name already, or is full. */
static bool name_add(GPtrArray *list, const char *name)
{
    if (list->len == ADDED_MAX || g_ptr_array_find_with_equal_func(list, name, g_str_equal, NULL))
        return false;
    g_ptr_array_add(list, g_strdup(name));
    return true;
}

bool name_is_internal(const char *name)
{
    /* Celery; Dramatiq; oslo.messaging; Nameko */
    static const char *const patterns[] = {"*.pidbox",
                                           "celeryev",
                                           "celeryev.*",
                                           "celery_delayed_*",
                                           "*.DQ",
                                           "*.XQ",
                                           "*_fanout_????????????????????????????????*",
                                           "reply_????????????????????????????????*",
                                           "rpc.reply-*"};
    const char *colon = strchr(name, ':'); /* after a virtual host */
    for (size_t i = 0; i < G_N_ELEMENTS(patterns); i++)
        if (g_pattern_match_simple(patterns[i], name) ||
            (colon != NULL && g_pattern_match_simple(patterns[i], colon + 1)))
            return true;
    return false;
}

static void queue_put(struct tree_node *scenario, const char *name, bool quorum)
{
    tree_put(edit_map(edit_map(scenario, "queues"), name), "replication", edit_value(quorum ? "quorum" : "none"));
}

void needs_replicate(const struct traits *traits, struct tree_node *scenario)
{
    for (guint i = 0; i < traits->queues->len; i++)
        queue_put(scenario, traits->queues->pdata[i], true);
}

static bool queue_add(struct traits *traits, struct test_setup *setup, const char *name)
{
    bool added = name_add(traits->queues, name);
    if (added)
        queue_put(setup->tree, name, g_strcmp0(setup->queues, "quorum") == 0);
    return added;
}

/* Even if the program declares it, a binding or a producer can name only an exchange of the scenario. */
static void exchange_put(const struct test_setup *setup, const char *name, const char *type)
{
    struct tree_node *exchange = edit_map(edit_map(setup->tree, "exchanges"), name);
    if (tree_get(exchange, "type") == NULL)
        text_put(exchange, "type", type);
}

static void binding_add(const struct test_setup *setup, const char *exchange, const char *queue, const char *key)
{
    if (tree_get(setup->tree, "bindings") == NULL || tree_get(setup->tree, "bindings")->kind != TREE_LIST)
        tree_put(setup->tree, "bindings", edit_value("[]"));
    struct tree_node *binding = edit_value("{}");
    text_put(binding, "exchange", exchange);
    text_put(binding, "queue", queue);
    if (key != NULL)
        text_put(binding, "routing-key", key);
    g_ptr_array_add(tree_get(setup->tree, "bindings")->items, binding);
}

/* A message that reaches no queue cannot be lost. */
static bool sink_add(struct traits *traits, struct test_setup *setup, struct json_object *unbound)
{
    const char *exchange = field_text(unbound, "exchange"), *type = field_text(unbound, "type");
    g_autofree char *queue = g_strconcat(exchange, ".sink", NULL);
    if (name_is_internal(exchange) || !queue_add(traits, setup, queue))
        return false;
    exchange_put(setup, exchange, type);
    if (!g_str_equal(type, "direct"))
        binding_add(setup, exchange, queue, g_str_equal(type, "topic") ? "#" : NULL);
    for (guint i = 0; g_str_equal(type, "direct") && i < field_count(unbound, "keys"); i++)
        binding_add(setup, exchange, queue, field_text(field_item(unbound, "keys", i), ""));
    return true;
}

/* ---- feeds ---- */

static char *feed_name(const struct test_setup *setup)
{
    const struct tree_node *producers = edit_map(setup->tree, "producers"),
                           *consumers = tree_get(setup->tree, "consumers");
    for (guint number = 1;; number++) {
        char *name = number == 1 ? g_strdup("feed") : g_strdup_printf("feed%u", number);
        if (tree_get(producers, name) == NULL &&
            (consumers == NULL || consumers->kind != TREE_MAP || tree_get(consumers, name) == NULL))
            return name;
        g_free(name);
    }
}

static char *key_matching(const char *pattern, const char *type)
{
    g_auto(GStrv) words = g_strsplit(pattern, ".", -1);
    for (char **word = words; *word != NULL && g_str_equal(type, "topic"); word++)
        if (g_str_equal(*word, "*") || g_str_equal(*word, "#"))
            **word = 'x';
    return g_strjoinv(".", words);
}

static void bodies_put(const struct test_setup *setup, struct tree_node *feed)
{
    g_autofree char *path = setup->bodies != NULL ? g_canonicalize_filename(setup->bodies, NULL) : NULL;
    g_autofree char *text = path != NULL ? text_file_read(path, NULL, NULL) : NULL;
    text_put(feed, path != NULL ? "bodies" : "body", path != NULL ? path : BODY);
    if (text == NULL || (*g_strchug(text) == '{' && !g_str_has_prefix(text, "{{")) || *text == '[')
        text_put(feed, "content-type", JSON);
}

/* Its other queues are then those that it rarely needs, and made-up messages would only disturb it. */
static bool program_feeds_itself(const struct traits *traits, const struct test_setup *setup)
{
    struct json_object *queue;
    for (guint i = 0; (queue = field_item(traits->answer, "survey.supplied", i)) != NULL; i++)
        if (!name_is_internal(field_text(queue, "")))
            return traits->feeds->len == 0 && setup->bodies == NULL;
    return false;
}

/* A temporary queue without a binding takes replies. So may any temporary queue of a program that has other work. */
static bool feed_add(struct traits *traits, struct test_setup *setup, struct json_object *starved)
{
    const char *queue = field_text(starved, "queue"), *exchange = field_text_or_null(starved, "exchange");
    bool is_pure = field_number(traits->answer, "deliveries") == 0;
    bool takes_replies =
        exchange == NULL && (strstr(queue, "amq.") != NULL || field_number(traits->answer, "published") > 0);
    if (name_is_internal(queue) || (field_is(starved, "temporary", "true") && (takes_replies || !is_pure)))
        return false;
    g_autofree char *key =
        exchange != NULL ? key_matching(field_text(starved, "key"), field_text(starved, "type")) : NULL;
    bool named = !field_is(starved, "temporary", "true") || exchange == NULL;
    g_autofree char *source =
        named ? g_strdup(queue)
              : g_strconcat("a subscriber of ", exchange, *key != '\0' ? " (key " : NULL, key, ")", NULL);
    if (!name_add(traits->fed, source))
        return false;
    g_ptr_array_add(traits->feeds, feed_name(setup));
    struct tree_node *feed = edit_map(edit_map(setup->tree, "producers"), traits->feeds->pdata[traits->feeds->len - 1]);
    if (exchange != NULL) {
        exchange_put(setup, exchange, field_text(starved, "type"));
        text_put(feed, "exchange", exchange);
    }
    if (exchange == NULL || (*key != '\0' && !field_is(starved, "type", "fanout")))
        text_put(feed, "routing-key", exchange != NULL ? key : queue);
    tree_put(feed, "every", edit_value(FEED_CALM));
    text_put(feed, "connect", setup->scenario->nodes[setup->scenario->node_count - 1].name);
    bodies_put(setup, feed);
    return true;
}

/* ---- all ---- */

/* The names of the survey count on these hosts. */
static bool hosts_add(struct test_setup *setup, struct json_object *survey)
{
    struct json_object *host;
    bool added = false;
    for (guint i = 0; (host = field_item(survey, "hosts", i)) != NULL; i++) {
        g_autofree char *option = g_strconcat("--vhost=", field_text(host, ""), NULL);
        added |= name_add(setup->serving, option);
    }
    return added;
}

/* RabbitMQ 4 refuses the small frames of older libraries, so such a program is used with an older broker. */
static bool profile_lower(struct traits *traits, const struct test_setup *setup)
{
    struct json_object *line;
    if (!setup->guesses_profile || traits->is_old || field_number(traits->answer, "connections") > 0)
        return false;
    for (guint i = 0; (line = field_item(traits->answer, "story", i)) != NULL; i++)
        traits->is_old |= field_is(line, "source", "broker") && strstr(field_text(line, "text"), "frame_max") != NULL;
    if (traits->is_old)
        tree_put(setup->tree, "profile", edit_value(TEST_SETUP_OLDER_PROFILE));
    return traits->is_old;
}

/* The program's own messages may fill its queues as soon as it has all of them, so feeds come last. */
bool needs_meet(struct traits *traits, struct test_setup *setup)
{
    struct json_object *survey = field(traits->answer, "survey"), *item;
    bool added = profile_lower(traits, setup) || hosts_add(setup, survey);
    for (guint i = 0; (item = field_item(survey, "missing_queues", i)) != NULL; i++)
        added |= queue_add(traits, setup, field_text(item, ""));
    for (guint i = 0; (item = field_item(survey, "missing_exchanges", i)) != NULL; i++) {
        if (!name_add(traits->exchanges, field_text(item, "")))
            continue;
        exchange_put(setup, field_text(item, ""), "topic");
        added = true;
    }
    if (added)
        return true;
    for (guint i = 0; (item = field_item(survey, "unbound", i)) != NULL; i++)
        added |= sink_add(traits, setup, item);
    bool feeds = !program_feeds_itself(traits, setup);
    for (guint i = 0; feeds && (item = field_item(survey, "starved", i)) != NULL; i++)
        added |= feed_add(traits, setup, item);
    return added;
}
