/* Expands <node>, <queue>, <rate> and the other placeholders in the patterns (value_range.h) from which `crashq hunt
 * --swarm` picks random settings. It also reads settings of the partly generated scenario (the drawing) for the other
 * draw_*.c. The keys that the user has fixed are not checked yet, so a value of the wrong type counts as missing. */
#include <string.h>

#include "commands/lab/search/swarm/generator.h"
#include "models/base/check.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/value.h"

/* Messages of all producers in a run. Many short runs find more than a few long ones. */
#define MESSAGES_RANGE "<3..30>|7*<30..800>"

const struct tree_node *setting(const struct tree_node *map, const char *key)
{
    return map != NULL && map->kind == TREE_MAP ? tree_get(map, key) : NULL;
}

const char *setting_text(const struct tree_node *map, const char *key)
{
    const struct tree_node *value = setting(map, key);
    return value != NULL && value->kind == TREE_TEXT ? value->text : "";
}

bool setting_is(const struct tree_node *map, const char *key, const char *text)
{
    return g_str_equal(setting_text(map, key), text);
}

bool setting_occurs(const struct tree_node *node, const char *key)
{
    for (guint i = 0; node != NULL && node->kind != TREE_TEXT && i < node->items->len; i++)
        if (setting_occurs(node->items->pdata[i], key))
            return true;
    return setting(node, key) != NULL;
}

static uint32_t setting_count(const struct tree_node *map, const char *key, uint32_t most)
{
    uint64_t count = g_ascii_strtoull(setting_text(map, key), NULL, 10);
    return (uint32_t)CLAMP(count, 1, most);
}

/* NULL: the nodes are given by their number. */
static const GPtrArray *node_names(const struct generator *generator)
{
    const struct tree_node *nodes = setting(setting(generator->root, "cluster"), "nodes");
    return nodes != NULL && nodes->kind == TREE_LIST && nodes->items->len > 0 ? nodes->items : NULL;
}

uint8_t generator_model(const struct generator *generator)
{
    uint8_t model = MODEL_BROKER;
    if (setting(generator->root, "model") != NULL)
        g_free(value_word(setting_text(generator->root, "model"), key_find(IN_SCENARIO, "model")->words, &model));
    return model;
}

uint32_t generator_nodes(const struct generator *generator)
{
    const GPtrArray *names = node_names(generator);
    return names != NULL ? MIN(names->len, NODES_MAX)
                         : setting_count(setting(generator->root, "cluster"), "nodes", NODES_MAX);
}

uint32_t generator_replicas(const struct generator *generator)
{
    const struct tree_node *queues = setting(generator->root, "queues");
    const struct tree_node *first = generator_entries(generator, "queues") > 0 ? queues->items->pdata[1] : NULL;
    uint32_t nodes = generator_nodes(generator);
    return setting(first, "replicas") != NULL ? setting_count(first, "replicas", nodes) : nodes;
}

char *generator_node_name(const struct generator *generator, uint32_t node)
{
    const GPtrArray *names = node_names(generator);
    const struct tree_node *name = names != NULL ? names->pdata[node] : NULL;
    return name != NULL && name->kind == TREE_TEXT ? g_strdup(name->text) : g_strdup_printf("n%u", node + 1);
}

uint32_t generator_entries(const struct generator *generator, const char *section)
{
    const struct tree_node *entries = setting(generator->root, section);
    return entries != NULL && entries->kind == TREE_MAP ? entries->items->len / 2 : 0;
}

int64_t generator_duration_ns(const struct generator *generator)
{
    int64_t ns = 0;
    g_free(value_duration(key_find(IN_SCENARIO, "duration")->fallback, &ns));
    g_free(value_duration(setting_text(generator->root, "duration"), &ns));
    return ns - generator->calm_ns;
}

/* The name of an entry, followed by its mapping. NULL: the section has no entry. */
static struct tree_node **entry_at(const struct generator *generator, const char *section, uint32_t number)
{
    uint32_t count = generator_entries(generator, section);
    return count > 0 ? (struct tree_node **)&setting(generator->root, section)->items->pdata[2 * (number % count)]
                     : NULL;
}

/* Appends the name of an entry. In a selector, a name with blanks needs quotes. `part` can be NULL. */
static bool entry_append(struct tree_node *const *entry, const char *part, GString *to)
{
    if (entry == NULL)
        return false;
    const char *quote = to->len > 0 && strchr(entry[0]->text, ' ') != NULL ? "\"" : "";
    g_string_append_printf(to, "%s%s%s%s", quote, entry[0]->text, part != NULL ? part : "", quote);
    return true;
}

/* The group of a consumer. Of an ordinary queue, it is the queue itself, whose leader serves the consumer. */
static bool group_append(const struct generator *generator, uint32_t number, GString *to)
{
    struct tree_node **consumer = entry_at(generator, "consumers", number);
    for (uint32_t i = 0; consumer != NULL && i < generator_entries(generator, "queues"); i++) {
        struct tree_node **queue = entry_at(generator, "queues", i);
        if (!setting_is(consumer[1], "queue", queue[0]->text))
            continue;
        const char *group = setting_text(consumer[1], "group");
        g_autofree char *part = g_strconcat("/", *group != '\0' ? group : "group", NULL);
        return entry_append(queue, setting_is(queue[1], "kind", "log") ? part : NULL, to);
    }
    return false;
}

/* Each partition and each group of a log has a leader of its own, so a selector names any of them. */
static bool queue_append(const struct generator *generator, uint32_t number, struct stream *rng, GString *to)
{
    struct tree_node **queue = entry_at(generator, "queues", number);
    if (queue == NULL || to->len == 0 || !setting_is(queue[1], "kind", "log"))
        return entry_append(queue, NULL, to);
    if (rng_below(rng, 4) == 0 && group_append(generator, rng_below(rng, UINT32_MAX), to))
        return true;
    uint32_t partition = rng_below(rng, setting_count(queue[1], "partitions", UINT16_MAX));
    g_autofree char *part = partition > 0 ? g_strdup_printf("/%u", partition) : NULL;
    return entry_append(queue, part, to);
}

/* One client of a group of consumers. */
static bool member_append(const struct generator *generator, uint32_t number, struct stream *rng, GString *to)
{
    struct tree_node **consumer = entry_at(generator, "consumers", number);
    if (!entry_append(consumer, NULL, to))
        return false;
    g_string_append_printf(to, " %u", 1 + rng_below(rng, setting_count(consumer[1], "count", UINT16_MAX)));
    return true;
}

/* The messages of one producer. */
static uint32_t messages_generate(const struct generator *generator, struct stream *rng)
{
    uint32_t clients = 0;
    for (uint32_t i = 0; i < generator_entries(generator, "producers"); i++)
        clients += setting_count(setting(generator->root, "producers")->items->pdata[2 * i + 1], "count", UINT16_MAX);
    return 1 + generator_count(generator, MESSAGES_RANGE, rng) / MAX(clients, 1);
}

static char *load_generate(const struct generator *generator, const char *name, struct stream *rng)
{
    int64_t duration_ms = generator_duration_ns(generator) / NS_PER_MS;
    if (g_str_equal(name, "time"))
        return duration_text((int64_t)draw_below(stream_next(rng), (uint64_t)duration_ms) * NS_PER_MS);
    uint32_t messages = messages_generate(generator, rng);
    int64_t interval_ms = 1 + duration_ms / messages;
    if (g_str_equal(name, "messages"))
        return g_strdup_printf("%u", messages);
    if (g_str_equal(name, "interval"))
        return duration_text(interval_ms * NS_PER_MS);
    if (g_str_equal(name, "rate"))
        return g_strdup_printf("%" G_GINT64_FORMAT "/s", 1 + 1000 / interval_ms);
    CHECK(g_str_equal(name, "bursts")); /* with about the same mean */
    return g_strdup_printf("lognormal(median %" G_GINT64_FORMAT "us p99 %" G_GINT64_FORMAT "ms)", interval_ms * 50,
                           interval_ms * 15);
}

/* NULL: it is no abbreviation. Routing keys have few different words, so that bindings often match. */
static const char *abbreviation(const char *name)
{
    static const char *const rows[][2] = {
        {"key", "3*<word>|2*<word>.<word>|<word>.<word>.<word>"},
        {"word", "2*a|b"},
        {"pattern", "3*<key>|<part>|2*<part>.<part>|<part>.<part>.<part>"},
        {"part", "2*<word>|*|#"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (g_str_equal(name, rows[i][0]))
            return rows[i][1];
    return NULL;
}

/* Mostly, the first group of clients uses the first queue, and so on, so that a queue has producers and consumers. */
static bool name_append(const void *context, const char *name, struct stream *rng, GString *to)
{
    const struct generator *generator = context;
    uint32_t any = rng_below(rng, UINT32_MAX);
    if (g_str_equal(name, "queue"))
        return queue_append(generator, rng_below(rng, 6) == 0 ? any : generator->entry, rng, to);
    if (g_str_equal(name, "next-queue"))
        return queue_append(generator, rng_below(rng, 6) == 0 ? any : generator->entry + 1, rng, to);
    if (g_str_equal(name, "first-queue") || g_str_equal(name, "second-queue"))
        return queue_append(generator, g_str_equal(name, "second-queue"), rng, to);
    if (g_str_equal(name, "group"))
        return group_append(generator, any, to);
    if (g_str_equal(name, "member"))
        return member_append(generator, any, rng, to);
    if (g_str_equal(name, "dependency"))
        return entry_append(entry_at(generator, "dependencies", any), NULL, to);
    if (g_str_equal(name, "exchange") || g_str_equal(name, "producer") || g_str_equal(name, "consumer")) {
        g_autofree char *section = g_strconcat(name, "s", NULL);
        return entry_append(entry_at(generator, section, any), NULL, to);
    }
    g_autofree char *text = g_str_equal(name, "node") ? generator_node_name(generator, any % generator_nodes(generator))
                            : abbreviation(name) != NULL ? generator_text(generator, abbreviation(name), rng)
                                                         : load_generate(generator, name, rng);
    g_string_append(to, text);
    return true;
}

char *generator_text(const struct generator *generator, const char *range, struct stream *rng)
{
    return range_generate(range, rng, name_append, generator);
}

uint32_t generator_count(const struct generator *generator, const char *range, struct stream *rng)
{
    g_autofree char *text = generator_text(generator, range, rng);
    return (uint32_t)g_ascii_strtoull(text, NULL, 10);
}
