/* Draws the faults of `crashq hunt` on a real broker. The boot of a real cluster costs as much as minutes of its life.
 * So a hunt injects many faults after one boot.
 *
 * Each seed draws rounds of up to three overlapping faults. In most rounds, the consumers are away until the faults are
 * over, so the broker must keep each message through them. In the rest after a round, the consumers take all messages,
 * and a missing one shows which round has lost it. The result is an ordinary scenario, which `crashq run` repeats.
 *
 * No round destroys data that the queues have no means to keep: no disk is wiped, and without an fsync before each
 * confirm, only one of at least three replicas loses its power.
 *
 * A workload judges the broker after each fault, so its rounds are dense: faults are short, some hit a node while it
 * boots, and in some seeds one node meets damaged files. A single server costs little and needs no election, so with
 * `workload: any` most seeds of NATS have only one. Each of these seeds draws one kind of crash. */
#include "commands/lab/search/internal.h"

#include "models/base/bits.h"
#include "models/base/draw.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum {
    FAULTS_MAX = 3,
    REST_OF_POWER_MS = 45000, /* in which a node must fetch its lost data, before another one loses its own */
    DRAIN_MAX_S = 600,
    CLUSTER_ONE_IN = 6, /* of the seeds with `workload: any` */
};

/* The times of a round lie on both sides of the usual timeouts: 2 s to 75 s, or up to 9 s for an election of NATS. */
static const struct tempo {
    int64_t lead_ms;   /* from the stop of the consumers to the first fault */
    int64_t settle_ms; /* from the end of the last fault to their restart */
    int64_t rest_ms;   /* until the next round */
    int64_t gaps_ms[6], lengths_ms[10];
} sparse = {3000,
            10000,
            15000,
            {0, 0, 3000, 3000, 12000, 35000},
            {1000, 2000, 5000, 5000, 5000, 15000, 15000, 15000, 40000, 80000}},
  dense = {500, 1000, 1000, {0, 0, 0, 500, 1000, 4000}, {100, 100, 200, 500, 500, 1000, 2000, 5000, 5000, 10000}};

#define RESTART_MS 100 /* after a crash of a dense round */

enum reach { OF_NODES, OF_POWER, OF_PAIR, OF_ONE_AND_REST };

static const struct action_row {
    const char *action, *ends_with;
    enum reach reach;
} actions[] = {
    {"kill", "restart", OF_NODES},
    {"kill", "restart", OF_NODES},
    {"stop", "restart", OF_NODES},
    {"pause", "for", OF_NODES},
    {"isolate", "for", OF_NODES},
    {"disconnect", NULL, OF_NODES},
    {"power-off", "restart", OF_POWER},
    {"power-off", "restart", OF_POWER},
    {"partition", "for", OF_ONE_AND_REST},
    {"partition", "for", OF_ONE_AND_REST},
    {"cut", "for", OF_PAIR},
    {"degrade", "for", OF_PAIR},
};

static const struct place nowhere;

struct rounds {
    const struct scenario *base;
    const struct tempo *tempo;
    const char *damaged; /* the only node whose files are damaged, or NULL */
    const char *crash;   /* the only action on a single server with a workload, or NULL */
    struct stream rng;
    bool all_may_lose_power, one_may_lose_power;
    bool has_lost_power; /* in this round */
    struct tree_node *faults;
};

static uint32_t roll(struct rounds *rounds, size_t sides)
{
    return (uint32_t)draw_below(stream_next(&rounds->rng), sides);
}

static void text_take(struct tree_node *map, const char *key, char *text)
{
    tree_put(map, key, tree_text(text, nowhere));
    g_free(text);
}

static struct tree_node *yaml_read(const char *text)
{
    struct problems problems;
    problems_init(&problems, "");
    struct tree_node *tree = tree_read(text, strlen(text), nowhere, &problems);
    problems_clear(&problems);
    return tree;
}

/* Whether each queue that promises durability without faults also promises it with these, and at least one does. */
static bool queues_survive(const struct scenario *base, const char *faults)
{
    struct tree_node *tree = tree_copy(base->tree);
    tree_put(tree, "faults", yaml_read(faults));
    struct scenario *with_faults = tree_load(base->file, tree);
    tree_free(tree);
    if (with_faults == NULL)
        return false;
    struct world_shape *before = shape_new(base, SHAPE_RUN), *after = shape_new(with_faults, SHAPE_RUN);
    bool survive = properties_has(after->promised, PROPERTY_DURABILITY);
    for (uint32_t i = 0; i < base->queue_count; i++)
        survive &= properties_has(after->oracle_queue[i].promised, PROPERTY_DURABILITY) ||
                   !properties_has(before->oracle_queue[i].promised, PROPERTY_DURABILITY);
    shape_free(before);
    shape_unref(after);
    return survive;
}

/* ---- one fault ---- */

static const char *node_name(const struct rounds *rounds, uint32_t node)
{
    return rounds->base->nodes[node % rounds->base->node_count].name;
}

/* The caller frees the text. */
static char *nodes_generate(struct rounds *rounds, bool only_one)
{
    const struct scenario_queue *queue = &rounds->base->queues[roll(rounds, rounds->base->queue_count)];
    bool has_leader = queue->replication == REPLICATION_PASSIVE && bits_count(queue->replicas) > 1;
    uint32_t side = roll(rounds, only_one ? 6 : 9);
    if (has_leader && (side < 3 || side == 6 || side == 7))
        return g_strdup_printf("%s of %s", side < 3 ? "leader" : "followers", queue->name);
    return g_strdup(side == 8 ? "all" : node_name(rounds, roll(rounds, rounds->base->node_count)));
}

static struct tree_node *targets_generate(struct rounds *rounds, enum reach reach)
{
    uint32_t nodes = rounds->base->node_count, one = roll(rounds, nodes);
    if (reach != OF_ONE_AND_REST) {
        g_autofree char *text = reach == OF_PAIR
                                    ? g_strdup_printf("%s <-> %s", node_name(rounds, one),
                                                      node_name(rounds, one + 1 + roll(rounds, nodes - 1)))
                                    : nodes_generate(rounds, reach == OF_POWER && !rounds->all_may_lose_power);
        return tree_text(text, nowhere);
    }
    struct tree_node *groups = tree_collection(TREE_LIST, nowhere), *rest = tree_collection(TREE_LIST, nowhere);
    for (uint32_t i = 1; i < nodes; i++)
        g_ptr_array_add(rest->items, tree_text(node_name(rounds, one + i), nowhere));
    g_ptr_array_add(groups->items, tree_text(node_name(rounds, one), nowhere));
    g_ptr_array_add(groups->items, rest);
    return groups;
}

static bool action_is_fair(const struct rounds *rounds, const struct action_row *row)
{
    if (row->reach == OF_POWER)
        return rounds->all_may_lose_power || (rounds->one_may_lose_power && !rounds->has_lost_power);
    return row->reach == OF_NODES || rounds->base->node_count > 1;
}

static struct tree_node *fault_add(struct rounds *rounds, int64_t at_ms)
{
    struct tree_node *fault = tree_collection(TREE_MAP, nowhere);
    text_take(fault, "at", duration_text(at_ms * NS_PER_MS));
    g_ptr_array_add(rounds->faults->items, fault);
    return fault;
}

static void crash_add(struct rounds *rounds, const char *action, const char *node, int64_t at_ms)
{
    struct tree_node *fault = fault_add(rounds, at_ms);
    text_take(fault, action, g_strdup(node));
    text_take(fault, "restart", g_strdup(G_STRINGIFY(RESTART_MS) "ms"));
}

/* A node opens its files within milliseconds, and then takes a few hundred to rejoin. */
static int64_t boot_moment_ms(struct rounds *rounds)
{
    return variate_at(&rounds->base->boot_time, UINT64_MAX) / NS_PER_MS + 1 + roll(rounds, 4U << roll(rounds, 8));
}

static void fault_draw(struct rounds *rounds, int64_t at_ms, int64_t end_ms)
{
    const struct action_row *row;
    do
        row = &actions[roll(rounds, G_N_ELEMENTS(actions))];
    while (!action_is_fair(rounds, row));
    rounds->has_lost_power |= row->reach == OF_POWER;
    struct tree_node *fault = fault_add(rounds, at_ms);
    tree_put(fault, row->action, targets_generate(rounds, row->reach));
    if (g_str_equal(row->action, "degrade"))
        text_take(fault, "latency", g_strdup("500ms"));
    if (row->ends_with != NULL)
        text_take(fault, row->ends_with, duration_text((end_ms - at_ms) * NS_PER_MS));
    const char *target = tree_get(fault, row->action)->text;
    bool names_nodes = target != NULL && strchr(target, ' ') == NULL; /* a role has moved on by then */
    if (rounds->tempo == &dense && g_strcmp0(row->ends_with, "restart") == 0 && names_nodes && roll(rounds, 2) == 0)
        crash_add(rounds, row->action, target, end_ms + boot_moment_ms(rounds));
}

/* ---- one round ---- */

static void absences_add(struct rounds *rounds, const struct tree_node *consumers, int64_t at_ms, int64_t end_ms)
{
    for (guint i = 0; i < consumers->items->len; i += 2) {
        struct tree_node *fault = fault_add(rounds, at_ms);
        text_take(fault, "stop",
                  g_strconcat("consumer ", ((struct tree_node *)consumers->items->pdata[i])->text, NULL));
        text_take(fault, "restart", duration_text((end_ms - at_ms) * NS_PER_MS));
    }
}

/* Returns the end of its rest. */
static int64_t round_generate(struct rounds *rounds, const struct tree_node *consumers, int64_t begin_ms)
{
    const struct tempo *tempo = rounds->tempo;
    uint32_t count = 1 + roll(rounds, FAULTS_MAX);
    int64_t at_ms[FAULTS_MAX] = {begin_ms + tempo->lead_ms + (int64_t)roll(rounds, 10) * 100}, end_ms = 0;
    for (uint32_t i = 1; i < count; i++) {
        at_ms[i] = at_ms[i - 1] + tempo->gaps_ms[roll(rounds, G_N_ELEMENTS(tempo->gaps_ms))];
        at_ms[i] += (int64_t)(1 + roll(rounds, 10)) * 100;
    }
    rounds->has_lost_power = false;
    for (uint32_t i = 0; i < count; i++) {
        int64_t until_ms = at_ms[roll(rounds, 3) > 0 ? count - 1 : i];
        until_ms += tempo->lengths_ms[roll(rounds, G_N_ELEMENTS(tempo->lengths_ms))];
        fault_draw(rounds, at_ms[i], until_ms);
        end_ms = MAX(end_ms, until_ms + tempo->settle_ms);
    }
    if (rounds->damaged != NULL && roll(rounds, 2) == 0) {
        struct tree_node *fault = fault_add(rounds, end_ms);
        text_take(fault, "corrupt", g_strdup(rounds->damaged));
        text_take(fault, "file", g_strdup("*"));
        crash_add(rounds, roll(rounds, 2) == 0 ? "kill" : "stop", rounds->damaged, end_ms + 1);
    }
    if (roll(rounds, 4) > 0)
        absences_add(rounds, consumers, begin_ms, end_ms);
    return end_ms + (rounds->has_lost_power && !rounds->all_may_lose_power ? REST_OF_POWER_MS : tempo->rest_ms);
}

static int64_t crashes_generate(struct rounds *rounds, int64_t at_ms)
{
    for (uint32_t left = FAULTS_MAX; left > 0; left--) {
        at_ms += RESTART_MS + boot_moment_ms(rounds) + (roll(rounds, 4) > 0 ? 200 + roll(rounds, 500) : 0);
        crash_add(rounds, rounds->crash, node_name(rounds, 0), at_ms);
    }
    return at_ms;
}

/* ---- the scenario ---- */

/* Gives each queue without consumers one, and returns all groups. */
static const struct tree_node *consumers_complete(struct tree_node *tree, const struct scenario *base)
{
    if (tree_get(tree, "consumers") == NULL)
        tree_put(tree, "consumers", tree_collection(TREE_MAP, nowhere));
    for (uint32_t queue = 0; queue < base->queue_count; queue++) {
        if (queue_has_consumers(base, queue))
            continue;
        g_autofree char *name = g_strdup_printf("crashq-reader-%u", queue + 1);
        struct tree_node *reader = tree_collection(TREE_MAP, nowhere);
        text_take(reader, "queue", g_strdup(base->queues[queue].name));
        tree_put(tree_get(tree, "consumers"), name, reader);
    }
    return tree_get(tree, "consumers");
}

/* It ends as soon as all work is done. Otherwise it is so long that a cluster without progress has failed. */
static struct tree_node *drain_new(const struct scenario *base)
{
    struct world_shape *shape = shape_new(base, SHAPE_RUN);
    int64_t drain_s = MIN(MAX(shape->recovery_ns, REAL_PATIENCE_NS) / NS_PER_S + 60, DRAIN_MAX_S);
    struct tree_node *drain = tree_collection(TREE_MAP, nowhere);
    text_take(drain, "for", duration_text(MAX(drain_s * NS_PER_S, base->drain_ns)));
    shape_free(shape);
    return drain;
}

/* Whether a rule can remove a delivered message. The faults of one round fail a delivery only a few times. */
static bool may_discard(const struct scenario *base)
{
    bool discards = false;
    for (const struct scenario_queue *queue = base->queues; queue < base->queues + base->queue_count; queue++)
        discards |= rules_are_observed(&queue->rules) || (queue->delivery_limit > 0 && queue->delivery_limit < 10);
    for (uint32_t i = 0; i < base->consumer_count; i++)
        discards |= tree_get(tree_entry(base->tree, "consumers", i), "reject") != NULL;
    return discards;
}

/* The caller frees it. */
struct tree_node *tree_of_base(const struct scenario *base)
{
    return tree_copy(base->variant == NULL && base->source != NULL ? base->source : base->tree);
}

static bool is_kafka(const struct scenario *base)
{
    return g_strcmp0(base->broker.name, "kafka") == 0;
}

/* A model needs a promise of durability, so without an fsync no node loses its power. Kafka boots too slowly for a
 * series of crashes, and repairs no damaged record. */
static void rounds_densify(struct rounds *rounds, guint64 seed)
{
    static const char *const crashes[] = {"kill", "power-off", "kill", "power-off", "stop"};
    const struct scenario *base = rounds->base;
    const char *crash = crashes[seed % G_N_ELEMENTS(crashes)],
               *node = node_name(rounds, roll(rounds, base->node_count));
    g_autofree char *damage = g_strdup_printf("[{at: 0s, corrupt: %s}, {at: 0s, kill: all}]", node);
    rounds->tempo = &dense;
    rounds->one_may_lose_power = false;
    if (is_kafka(base))
        return;
    if (base->node_count == 1)
        rounds->crash = rounds->all_may_lose_power || !g_str_equal(crash, "power-off") ? crash : "kill";
    else if (roll(rounds, 3) == 0 && queues_survive(base, damage))
        rounds->damaged = node;
}

static bool has_model(const struct scenario *base)
{
    const struct tree_node *workload = tree_get(tree_get(base->tree, "broker"), "workload");
    return workload != NULL && g_strcmp0(workload->text, "none") != 0 && real_workload_command(base) == NULL;
}

static struct scenario *faults_generate(const struct scenario *base, guint64 count, guint64 seed, bool is_dense)
{
    struct tree_node *tree = tree_of_base(base);
    bool survives = queues_survive(base, "[{at: 0s, kill: all}, {at: 0s, pause: all}]");
    struct rounds rounds = {.base = base,
                            .tempo = &sparse,
                            .all_may_lose_power = queues_survive(base, "[{at: 0s, power-off: all}]"),
                            .one_may_lose_power = !has_model(base), /* that needs a promise of durability */
                            .faults = tree_collection(TREE_LIST, nowhere)};
    for (uint32_t i = 0; i < base->queue_count; i++)
        rounds.one_may_lose_power &= bits_count(base->queues[i].replicas) >= 3;
    stream_seed(&rounds.rng, seed, DRAW_PICK, 0);
    if (is_dense)
        rounds_densify(&rounds, seed);
    tree_remove(tree, "variants");
    const struct tree_node *consumers = consumers_complete(tree, base);
    int64_t end_ms = base->warm_up_ns / NS_PER_MS + rounds.tempo->settle_ms;
    for (guint64 round = 0; round < count; round++)
        end_ms = rounds.crash != NULL ? crashes_generate(&rounds, end_ms) : round_generate(&rounds, consumers, end_ms);
    end_ms += rounds.crash != NULL ? dense.rest_ms : 0;
    g_ptr_array_sort(rounds.faults->items, faults_compare);
    text_take(tree, "seed", g_strdup_printf("%" G_GUINT64_FORMAT, seed));
    text_take(tree, "duration", duration_text(end_ms * NS_PER_MS));
    tree_put(tree, "drain", drain_new(base));
    tree_put(tree, "faults", rounds.faults);
    if (survives && base->expectation_count == 0)
        tree_put(tree, "expect",
                 yaml_read(may_discard(base) ? "{messages.lost: 0}" : "{messages.lost: 0, messages.unprocessed: 0}"));
    struct scenario *drawn = tree_load(base->file, tree);
    tree_free(tree);
    return drawn;
}

/* ---- the cluster of a workload ---- */

static void default_put(struct tree_node *map, const char *key, const char *yaml)
{
    if (tree_get(map, key) == NULL)
        tree_put(map, key, yaml_read(yaml));
}

static void boots_shorten(struct tree_node *tree)
{
    default_put(tree, "cluster", "{}");
    default_put(tree_get(tree, "cluster"), "boot-time", "1ms");
}

static void fsyncs_add(struct tree_node *tree)
{
    for (guint i = 0; tree_entry(tree, "queues", i) != NULL; i++)
        default_put(tree_entry(tree, "queues", i), "fsync", "each");
}

/* With Kafka's own session of 9 s, few dense faults would move a leader. */
static void transactions_prepare(struct tree_node *tree)
{
    boots_shorten(tree);
    fsyncs_add(tree);
    default_put(tree_get(tree, "cluster"), "detector", "{kind: freshness, interval: 300ms, alpha: 700ms}");
}

static void workload_remove(struct tree_node *tree)
{
    tree_remove(tree_get(tree, "broker"), "workload");
}

static void cluster_shrink(struct tree_node *tree)
{
    text_take(tree_get(tree, "cluster"), "nodes", g_strdup("1"));
    for (guint i = 0; tree_entry(tree, "queues", i) != NULL; i++)
        tree_remove(tree_entry(tree, "queues", i), "replication");
}

/* Takes the scenario, and returns it unchanged if the broker cannot run the other one. */
static struct scenario *scenario_vary(struct scenario *scenario, void (*change)(struct tree_node *tree))
{
    struct tree_node *tree = tree_of_base(scenario);
    change(tree);
    struct scenario *varied = tree_load(scenario->file, tree);
    struct world_shape *shape = varied != NULL ? shape_new(varied, SHAPE_RUN) : NULL;
    bool runs = shape != NULL && !real_refuses(shape);
    g_clear_pointer(&shape, shape_free);
    tree_free(tree);
    scenario_free(runs ? scenario : varied);
    return runs ? varied : scenario;
}

struct scenario *rounds_generate(const struct scenario *base, guint64 count, guint64 seed)
{
    const struct tree_node *workload = tree_get(tree_get(base->tree, "broker"), "workload");
    bool is_command = real_workload_command(base) != NULL;
    if (!has_model(base) && !(is_command && g_strcmp0(base->broker.name, "nats") == 0))
        return faults_generate(base, count, seed, false);
    if (g_strcmp0(workload->text, "any") != 0 && !is_command)
        return faults_generate(base, count, seed, true);
    /* Kafka also needs long faults. A coordinator of transactions would spin during them. */
    bool is_dense = !is_kafka(base) || seed % 2 == 1;
    struct tree_node *tree = tree_of_base(base);
    tree_remove(tree, "variants");
    (!is_kafka(base) ? boots_shorten : is_dense ? transactions_prepare : workload_remove)(tree);
    struct scenario *own = tree_load(base->file, tree);
    tree_free(tree);
    if (own == NULL)
        return NULL;
    if (!is_kafka(base))
        own = scenario_vary(own, fsyncs_add);
    if (!is_kafka(base) && seed % CLUSTER_ONE_IN != 1 && !is_command) /* a command may need its replicas */
        own = scenario_vary(own, cluster_shrink);
    struct scenario *drawn = faults_generate(own, count, seed, is_dense);
    scenario_free(own);
    return drawn;
}
