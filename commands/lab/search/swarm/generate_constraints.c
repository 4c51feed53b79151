/* Adapts the range from which `crashq hunt --swarm` draws a setting to the other settings. A rule is needed only where
 * the loader's refusals are not enough: it keeps a run short, makes a useful combination common, or saves the time of
 * frequent refusals. */
#include <string.h>

#include "commands/lab/search/swarm/generator.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/value.h"

/* ---- keys of which a mapping has only one ---- */

enum { RIVALS_MAX = 4 };

static const struct rivals {
    enum key_place place;
    const char *keys[RIVALS_MAX + 1];
    uint32_t weights[RIVALS_MAX];
} rivals[] = {
    {IN_PRODUCER, {"queue", "exchange", "routing-key"}, {40, 200, 1}},
    {IN_PRODUCER, {"rate", "every", "closed-loop", "arrivals"}, {4, 4, 1, 0}},
    {IN_BINDING, {"queue", "to-exchange"}, {4, 1}},
    {IN_DEAD_LETTER, {"queue", "exchange", "routing-key"}, {1, 2, 0}},
    {IN_SHIP, {"every", "delay"}, {1, 1}},
    {IN_FSYNC, {"group", "background"}, {4, 1}},
};

/* Another model with queues of its own kind. It need not know routing keys, TTLs or priorities. */
static bool model_is_plain(const struct generator *generator)
{
    uint8_t model = generator_model(generator);
    return model != MODEL_BROKER && !scenario_tables.models[model].facts.fixed_queues;
}

static const char *rivals_winner(const struct generator *generator, const struct rivals *row,
                                 const struct tree_node *map, uint64_t path)
{
    struct stream rng = generator_rng(generator, path_below(path, row->keys[0], 1));
    const char *winner = row->keys[0];
    for (uint32_t i = 0, sum = 0; row->keys[i] != NULL; i++) {
        if (setting(map, row->keys[i]) != NULL)
            return row->keys[i];
        if (generator_gave_up(generator, path_below(path, row->keys[i], 0)) ||
            (g_str_equal(row->keys[i], "routing-key") && model_is_plain(generator)) ||
            (g_str_equal(row->keys[i], "exchange") && generator_entries(generator, "exchanges") == 0))
            continue;
        sum += row->weights[i];
        if (rng_below(&rng, sum) < row->weights[i])
            winner = row->keys[i];
    }
    return winner;
}

static bool key_loses(const struct generator *generator, const struct key *key, const struct tree_node *map,
                      uint64_t path)
{
    if (g_str_equal(key->name, "routing-key") && setting(map, "exchange") != NULL)
        return false;
    for (size_t i = 0; i < G_N_ELEMENTS(rivals); i++)
        if (rivals[i].place == key->place && g_strv_contains(rivals[i].keys, key->name))
            return !g_str_equal(rivals_winner(generator, &rivals[i], map, path), key->name);
    return false;
}

/* ---- other ranges ---- */

struct context {
    const struct generator *generator;
    const struct tree_node *map; /* that gets the key */
};

/* The current entry of a section. */
static const struct tree_node *entry_of(const struct context *context, const char *section)
{
    return setting(context->generator->root, section)->items->pdata[2 * context->generator->entry + 1];
}

static bool is_other_model(const struct context *context)
{
    return generator_model(context->generator) != MODEL_BROKER;
}

static bool is_plain_model(const struct context *context)
{
    return model_is_plain(context->generator);
}

static bool keeps_messages(const struct context *context)
{
    return scenario_tables.models[generator_model(context->generator)].facts.keeps_messages;
}

/* A journal would ignore them. */
static bool has_fixed_queues(const struct context *context)
{
    return setting(context->generator->root, "queues") != NULL;
}

/* Their times are meant for the default duration. */
static bool has_fixed_faults(const struct context *context)
{
    const struct tree_node *faults = setting(context->generator->root, "faults");
    return faults != NULL && faults->kind == TREE_LIST && faults->items->len > 0;
}

/* Many queues cost little there. */
static bool has_one_node(const struct context *context)
{
    return generator_nodes(context->generator) == 1;
}

static bool has_no_exchange(const struct context *context)
{
    return generator_entries(context->generator, "exchanges") == 0;
}

static bool has_many_queues(const struct context *context)
{
    return generator_entries(context->generator, "queues") > 4;
}

static bool is_passive(const struct context *context)
{
    return setting_is(entry_of(context, "queues"), "replication", "passive");
}

static bool is_not_passive(const struct context *context)
{
    return !is_passive(context);
}

static bool has_no_fencing(const struct context *context)
{
    return !setting_is(setting(context->generator->root, "cluster"), "fencing", "true") &&
           !setting_is(context->map, "fencing", "true");
}

static bool has_no_passive_queue(const struct context *context)
{
    const struct tree_node *queues = setting(context->generator->root, "queues");
    for (guint i = 1; queues != NULL && queues->kind == TREE_MAP && i < queues->items->len; i += 2)
        if (setting_is(queues->items->pdata[i], "replication", "passive"))
            return false;
    return true;
}

static bool is_closed_loop(const struct context *context)
{
    return setting(context->map, "closed-loop") != NULL;
}

/* A limit of messages would end them early. */
static bool has_fixed_arrivals(const struct context *context)
{
    return value_is_fixed(setting(context->map, "rate")) || value_is_fixed(setting(context->map, "every")) ||
           value_is_fixed(setting(context->map, "arrivals"));
}

/* Endless retries to a slow or waiting queue reach a limit of the simulator, which holds 16 copies of each message. */
static bool has_timeout(const struct context *context)
{
    return !setting_is(context->map, "timeout", "never");
}

static bool acknowledges_nothing(const struct context *context)
{
    return setting_is(context->map, "ack", "auto");
}

static const struct tree_node *consumed_queue(const struct context *context)
{
    const struct tree_node *name = setting(entry_of(context, "consumers"), "queue");
    bool named = name != NULL && name->kind == TREE_TEXT;
    return named ? setting(setting(context->generator->root, "queues"), name->text) : NULL;
}

static bool consumes_active_queue(const struct context *context)
{
    return setting_is(consumed_queue(context), "replication", "active");
}

/* A poison message then circles until the run ends, which takes as long as a hundred other runs. */
static bool has_no_delivery_limit(const struct context *context)
{
    const struct tree_node *queue = consumed_queue(context);
    if (setting(queue, "delivery-limit") == NULL)
        return !setting_is(queue, "replication", "quorum");
    return setting_is(queue, "delivery-limit", "unlimited");
}

static bool always(const struct context *context)
{
    (void)context;
    return true;
}

static bool has_replicas(const struct context *context)
{
    return setting(context->map, "replication") != NULL && !setting_is(context->map, "replication", "none");
}

static bool has_no_length_limit(const struct context *context)
{
    return setting(context->map, "max-length") == NULL && setting(context->map, "max-bytes") == NULL;
}

static bool has_no_consumer_timeout(const struct context *context)
{
    return setting(context->map, "consumer-timeout") == NULL;
}

/* An exchange multiplies dead letters, and each rejection lets them go round again. Their number must shrink. */
static bool letters_multiply(const struct context *context)
{
    return setting_occurs(setting(context->generator->root, "queues"), "exchange");
}

static bool must_not_spread_letters(const struct context *context)
{
    return !has_no_exchange(context) && (has_many_queues(context) || letters_multiply(context));
}

static bool rejects_into_letters(const struct context *context)
{
    return setting_is(context->map, "requeue", "false") && setting(consumed_queue(context), "dead-letter") != NULL;
}

/* The first rule that applies gives the range. A theme can replace it, unless the key is left out. */
static const struct {
    enum key_place place;
    const char *key; /* NULL: all keys */
    bool (*applies)(const struct context *context);
    const char *range; /* NULL: the key is left out */
} rules[] = {
    {IN_SCENARIO, "model", has_fixed_queues, NULL},
    {IN_SCENARIO, "duration", has_fixed_faults, NULL},
    {IN_SCENARIO, "queues", is_other_model, "4*1|2"},
    {IN_SCENARIO, "exchanges", is_other_model, NULL},
    {IN_SCENARIO, "consumers", keeps_messages, NULL},
    {IN_QUEUE, NULL, is_other_model, NULL},
    {IN_PRODUCER, "ttl", is_plain_model, NULL},
    {IN_CONSUMER, "priority", is_plain_model, NULL},
    {IN_CLUSTER, "memory", is_other_model, NULL},
    {IN_DISK, "capacity", is_other_model, NULL},
    {IN_SCENARIO, "queues", has_one_node, "3*1|4*<2..4>|<5..24>"},
    {IN_SCENARIO, "exchanges", has_one_node, "0|1|<2..4>"},
    {IN_QUEUE, "replication", has_one_node, NULL},
    {IN_SCENARIO, "bindings", has_no_exchange, NULL},
    {IN_SCENARIO, "bindings", has_many_queues, "<8..48>"},
    {IN_ELECTION, "timeout", is_passive, NULL},
    {IN_ELECTION, "on-refusal", is_passive, NULL},
    {IN_ELECTION, "pre-vote", is_passive, NULL},
    {IN_ELECTION, "votes", is_passive, NULL},
    {IN_ELECTION, "consumers", is_passive, NULL},
    {IN_ELECTION, "kind", is_not_passive, NULL},
    {IN_ELECTION, "eligible", is_not_passive, NULL},
    {IN_ELECTION, "eligible", has_no_fencing, NULL},
    {IN_CLUSTER, "fencing", is_other_model, NULL},
    {IN_CLUSTER, "serial-requests", is_other_model, NULL},
    {IN_CLUSTER, "stop-keeps-session", has_no_fencing, NULL},
    {IN_CLUSTER, "elect-last-fenced", has_no_fencing, NULL},
    {IN_CLUSTER, "session-checks", has_no_fencing, NULL},
    {IN_CLUSTER, "controller-failover", has_no_fencing, NULL},
    {IN_CLUSTER, "handover-lag", has_no_fencing, NULL},
    {IN_CLUSTER, "controllers", has_no_fencing, NULL},
    {IN_PRODUCER, "idempotent", has_no_passive_queue, NULL},
    {IN_PRODUCER, "messages", is_closed_loop, "<messages>"},
    {IN_PRODUCER, "messages", has_fixed_arrivals, NULL},
    {IN_RETRY, "attempts", has_timeout, "<1..3>|4*<8..16>"},
    {IN_CONSUMER, "reject", acknowledges_nothing, NULL},
    {IN_CONSUMER, "dedupe", consumes_active_queue, "{window: 0}|5*{}"},
    {IN_QUEUE, "overflow", has_no_length_limit, NULL},
    {IN_QUEUE, "on-timeout", has_no_consumer_timeout, NULL},
    {IN_QUEUE, "counted-timeouts", has_no_consumer_timeout, NULL},
    {IN_QUEUE, "ack-buffer", has_replicas, NULL},
    {IN_QUEUE, "timeout-check", has_no_consumer_timeout, NULL},
    {IN_QUEUE, "dead-letter", must_not_spread_letters, NULL},
    {IN_DEAD_LETTER, "queue", always, "<next-queue>"},
    {IN_REJECT, "probability", letters_multiply, "<2..20>%"},
    {IN_REJECT, "poison-every", rejects_into_letters, NULL},
    {IN_REJECT, "poison-every", has_no_delivery_limit, "100*-|<20..200>"},
};

static bool is_of_log(const struct context *context, enum key_place place)
{
    const struct tree_node *root = context->generator->root;
    if (place == IN_CLUSTER || place == IN_DISK) {
        g_autofree char *kinds = theme_range(context->generator, key_find(IN_QUEUE, "kind"));
        return kinds != NULL && strstr(kinds, "log") != NULL;
    }
    const struct tree_node *name = setting(context->map, "queue");
    if (place != IN_QUEUE && (name == NULL || name->kind != TREE_TEXT))
        return false;
    return setting_is(place == IN_QUEUE ? context->map : setting(setting(root, "queues"), name->text), "kind", "log");
}

/* Only a theme draws logs. They have keys of their own, and refuse many others. */
static bool kind_lacks(const struct context *context, const struct key *key)
{
    static const char *const refused[] = {"durable",
                                          "ttl",
                                          "max-length",
                                          "max-bytes",
                                          "dead-letter",
                                          "priorities",
                                          "single-active-consumer",
                                          "dispatch",
                                          "ack-buffer",
                                          "persistent",
                                          "reject",
                                          "double-ack",
                                          "ack-every",
                                          "consumer-timeout",
                                          "priority",
                                          "heartbeats",
                                          "connect",
                                          "memory",
                                          "unavailable",
                                          "deliver-after",
                                          "delivery-limit",
                                          "routing",
                                          "capacity",
                                          "after-disconnect",
                                          NULL};
    bool placed = key->place == IN_QUEUE || key->place == IN_PRODUCER || key->place == IN_CONSUMER ||
                  key->place == IN_CLUSTER || key->place == IN_DISK;
    if (key->line != NULL && g_str_has_prefix(key->line, LOG_LINE))
        return !is_of_log(context, key->place);
    return placed && g_strv_contains(refused, key->name) && is_of_log(context, key->place);
}

/* The members of a group must agree on some keys. NULL: this is another key, or the first consumer of its group. */
static const struct tree_node *first_of_group(const struct context *context, const struct key *key)
{
    if (key->place != IN_CONSUMER || !(g_str_equal(key->name, "assignment") || g_str_equal(key->name, "new-group")))
        return NULL;
    for (uint32_t i = 0; i < context->generator->entry; i++) {
        const struct tree_node *other = setting(context->generator->root, "consumers")->items->pdata[2 * i + 1];
        if (setting_is(other, "queue", setting_text(context->map, "queue")) &&
            setting_is(other, "group", setting_text(context->map, "group")))
            return other;
    }
    return NULL;
}

static bool detector_lacks(const struct key *key, const struct tree_node *map)
{
    const struct tree_node *word = setting(map, "kind");
    uint8_t kind = DETECTOR_HEARTBEAT;
    if (word != NULL && word->kind == TREE_TEXT)
        g_free(value_word(word->text, key_find(key->place, "kind")->words, &kind));
    return (key->kinds >> kind & 1) == 0;
}

char *rules_range(const struct generator *generator, const struct key *key, const struct tree_node *map, uint64_t path)
{
    const struct context context = {.generator = generator, .map = map};
    if ((key->with != NULL && !key_belongs(key, map)) || (key->kinds != 0 && detector_lacks(key, map)) ||
        key_loses(generator, key, map, path) || kind_lacks(&context, key))
        return NULL;
    const struct tree_node *first = first_of_group(&context, key);
    if (first != NULL)
        return *setting_text(first, key->name) != '\0' ? g_strdup(setting_text(first, key->name)) : NULL;
    g_autofree char *themed = theme_range(generator, key);
    for (size_t i = 0; i < G_N_ELEMENTS(rules); i++)
        if (rules[i].place == key->place && (rules[i].key == NULL || g_str_equal(rules[i].key, key->name)) &&
            (themed == NULL || rules[i].range == NULL) && rules[i].applies(&context))
            return g_strdup(rules[i].range);
    return themed != NULL ? g_steal_pointer(&themed) : range_of_key(key);
}
