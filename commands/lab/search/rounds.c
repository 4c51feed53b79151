/* Draws the faults of `crashq hunt` on a real broker. The boot of a real cluster costs as much as minutes of its life.
 * So a hunt injects many faults after one boot.
 *
 * Each seed draws rounds of up to three overlapping faults. In most rounds, the consumers are away until the faults are
 * over, so the broker must keep each message through them. In the rest after a round, the consumers take all messages,
 * and a missing one shows which round has lost it. The result is an ordinary scenario, which `crashq run` repeats.
 *
 * No round destroys data that the queues have no means to keep: no disk is wiped, and without an fsync before each
 * confirm, only one of at least three replicas loses its power. */
#include "commands/lab/search/internal.h"

#include "models/base/bits.h"
#include "models/base/draw.h"
#include "models/base/units.h"
#include "sim/scenario/value.h"
#include "sim/scenario/yaml_tree.h"

enum {
    FAULTS_MAX = 3,
    LEAD_MS = 3000,           /* from the stop of the consumers to the first fault */
    SETTLE_MS = 10000,        /* from the end of the last fault to their restart */
    REST_MS = 15000,          /* until the next round */
    REST_OF_POWER_MS = 45000, /* ... in which the node must fetch its lost data, before another one loses its own */
    DRAIN_MAX_S = 600,
};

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
    struct stream dice;
    bool all_may_lose_power, one_may_lose_power;
    bool has_lost_power; /* in this round */
    struct tree_node *faults;
};

static uint32_t roll(struct rounds *rounds, size_t sides)
{
    return (uint32_t)draw_below(stream_next(&rounds->dice), sides);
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
    struct scenario *struck = tree_load(base->file, tree);
    tree_free(tree);
    if (struck == NULL)
        return false;
    struct world_shape *before = shape_new(base, SHAPE_RUN), *after = shape_new(struck, SHAPE_RUN);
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
static char *nodes_draw(struct rounds *rounds, bool only_one)
{
    const struct scenario_queue *queue = &rounds->base->queues[roll(rounds, rounds->base->queue_count)];
    bool has_leader = queue->replication == REPLICATION_PASSIVE && bits_count(queue->replicas) > 1;
    uint32_t side = roll(rounds, only_one ? 6 : 9);
    if (has_leader && (side < 3 || side == 6 || side == 7))
        return g_strdup_printf("%s of %s", side < 3 ? "leader" : "followers", queue->name);
    return g_strdup(side == 8 ? "all" : node_name(rounds, roll(rounds, rounds->base->node_count)));
}

static struct tree_node *targets_draw(struct rounds *rounds, enum reach reach)
{
    uint32_t nodes = rounds->base->node_count, one = roll(rounds, nodes);
    if (reach != OF_ONE_AND_REST) {
        g_autofree char *text = reach == OF_PAIR ? g_strdup_printf("%s <-> %s", node_name(rounds, one),
                                                                   node_name(rounds, one + 1 + roll(rounds, nodes - 1)))
                                                 : nodes_draw(rounds, reach == OF_POWER && !rounds->all_may_lose_power);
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

static void fault_draw(struct rounds *rounds, int64_t at_ms, int64_t end_ms)
{
    const struct action_row *row;
    do
        row = &actions[roll(rounds, G_N_ELEMENTS(actions))];
    while (!action_is_fair(rounds, row));
    rounds->has_lost_power |= row->reach == OF_POWER;
    struct tree_node *fault = fault_add(rounds, at_ms);
    tree_put(fault, row->action, targets_draw(rounds, row->reach));
    if (g_str_equal(row->action, "degrade"))
        text_take(fault, "latency", g_strdup("500ms"));
    if (row->ends_with != NULL)
        text_take(fault, row->ends_with, duration_text((end_ms - at_ms) * NS_PER_MS));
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

/* The times lie on both sides of the usual timeouts, which are between 2 s and 75 s. Returns the end of its rest. */
static int64_t round_draw(struct rounds *rounds, const struct tree_node *consumers, int64_t begin_ms)
{
    static const int64_t gaps_ms[] = {0, 0, 3000, 3000, 12000, 35000};
    static const int64_t lengths_ms[] = {1000, 2000, 5000, 5000, 5000, 15000, 15000, 15000, 40000, 80000};
    uint32_t count = 1 + roll(rounds, FAULTS_MAX);
    int64_t at_ms[FAULTS_MAX] = {begin_ms + LEAD_MS + (int64_t)roll(rounds, 10) * 100}, end_ms = 0;
    for (uint32_t i = 1; i < count; i++) {
        at_ms[i] = at_ms[i - 1] + gaps_ms[roll(rounds, G_N_ELEMENTS(gaps_ms))];
        at_ms[i] += (int64_t)(1 + roll(rounds, 10)) * 100;
    }
    rounds->has_lost_power = false;
    for (uint32_t i = 0; i < count; i++) {
        int64_t until_ms = at_ms[roll(rounds, 3) > 0 ? count - 1 : i];
        until_ms += lengths_ms[roll(rounds, G_N_ELEMENTS(lengths_ms))];
        fault_draw(rounds, at_ms[i], until_ms);
        end_ms = MAX(end_ms, until_ms + SETTLE_MS);
    }
    if (roll(rounds, 4) > 0)
        absences_add(rounds, consumers, begin_ms, end_ms);
    return end_ms + (rounds->has_lost_power && !rounds->all_may_lose_power ? REST_OF_POWER_MS : REST_MS);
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

struct scenario *rounds_draw(const struct scenario *base, guint64 count, guint64 seed)
{
    struct tree_node *tree = tree_copy(base->variant == NULL && base->source != NULL ? base->source : base->tree);
    bool survives = queues_survive(base, "[{at: 0s, kill: all}, {at: 0s, pause: all}]");
    struct rounds rounds = {.base = base,
                            .all_may_lose_power = queues_survive(base, "[{at: 0s, power-off: all}]"),
                            .one_may_lose_power = true,
                            .faults = tree_collection(TREE_LIST, nowhere)};
    for (uint32_t i = 0; i < base->queue_count; i++)
        rounds.one_may_lose_power &= bits_count(base->queues[i].replicas) >= 3;
    stream_seed(&rounds.dice, seed, DRAW_PICK, 0);
    tree_remove(tree, "variants");
    const struct tree_node *consumers = consumers_complete(tree, base);
    int64_t end_ms = base->warm_up_ns / NS_PER_MS + SETTLE_MS;
    for (guint64 round = 0; round < count; round++)
        end_ms = round_draw(&rounds, consumers, end_ms);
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
