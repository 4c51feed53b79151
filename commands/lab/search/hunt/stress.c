/* The second run of each seed in a hunt of a program of --model whose only fault is `chaos: {}`.
 *
 * The defaults of `chaos` imitate an ordinary day: one fault at a time, and seldom. A bug of a protocol usually needs
 * faults that overlap, or a crash between two messages of an election. `hunt --swarm` finds those in the broker, but
 * cannot run a program. So this run has the same kinds of faults as `chaos`, but many, and crashes nodes at the moment
 * of each election. A majority is often down, so it has no `expect`: only guarantees and assertions can fail. */
#include "commands/lab/search/internal.h"
#include "commands/lab/search/swarm/value_range.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/world/models.h"

enum { STORMS = 2, ELECTIONS = 10 };

static bool leaves_faults_open(const struct tree_node *tree)
{
    const struct tree_node *faults = tree_get(tree, "faults");
    if (faults == NULL || faults->kind != TREE_LIST || faults->items->len != 1)
        return false;
    const struct tree_node *fault = faults->items->pdata[0], *chaos = tree_get(fault, "chaos");
    return chaos != NULL && tree_count(fault) == 1 && tree_count(chaos) == 0;
}

/* Returns the fault, which still needs its time. */
static struct tree_node *fault_add(struct tree_node *faults, const struct fault_kind *kind, const char *target,
                                   const char *length)
{
    struct tree_node *fault = tree_collection(TREE_MAP, faults->at);
    g_autofree char *link = g_strconcat(target, " <-> random", NULL);
    tree_put(fault, kind->keys[0].name, tree_text(kind->scope == FAULT_OF_LINK ? link : target, faults->at));
    if (kind->ends_with != NULL)
        tree_put(fault, kind->ends_with, tree_text(length, faults->at));
    g_ptr_array_add(faults->items, fault);
    return fault;
}

/* About half of the nodes crash when the nth leader is elected, and each returns in its own time. */
static void election_crashes_add(struct tree_node *faults, const struct scenario *base, uint32_t nth,
                                 const char *length, struct stream *rng)
{
    g_autofree char *after = range_generate("0s|exponential(<1..50>ms)", rng, NULL, NULL);
    g_autofree char *number = g_strdup_printf("%u", nth);
    for (uint32_t node = 0; node < base->node_count; node++) {
        if (rng_below(rng, 2) == 0)
            continue;
        const struct fault_kind *kind = rng_below(rng, 2) == 0 ? &fault_kill : &fault_power_off;
        struct tree_node *fault = fault_add(faults, kind, base->nodes[node].name, length);
        struct tree_node *when = tree_collection(TREE_MAP, faults->at);
        tree_put(when, "event", tree_text("elected", faults->at));
        tree_put(when, "nth", tree_text(number, faults->at));
        tree_put(fault, "when", when);
        tree_put(fault, "after", tree_text(after, faults->at));
    }
}

/* The timers of the program are unknown, so each seed has its own pace, between a fiftieth and a fifth of the run. */
static struct tree_node *faults_generate(const struct scenario *base, guint64 seed, struct place at)
{
    struct stream rng;
    stream_seed(&rng, seed, DRAW_PICK, 0);
    guint64 pace_us = 1 + (guint64)(base->duration_ns / NS_PER_US) / range_number(&rng, 5, 50);
    g_autofree char *length = g_strdup_printf("exponential(%" G_GUINT64_FORMAT "us)", pace_us);
    g_autofree char *interval = g_strdup_printf("exponential(%" G_GUINT64_FORMAT "us)", 2 * STORMS * pace_us);
    struct tree_node *faults = tree_collection(TREE_LIST, at);
    for (uint32_t i = 0; i < STORMS; i++) {
        const struct fault_kind *kind = base->faults[rng_below(&rng, base->fault_count)].kind; /* a part of `chaos` */
        tree_put(fault_add(faults, kind, i == 0 ? "leader" : "random", length), "every", tree_text(interval, at));
    }
    for (uint32_t nth = 1; nth <= ELECTIONS; nth++)
        election_crashes_add(faults, base, nth, length, &rng);
    return faults;
}

struct scenario *stress_generate(const struct scenario *base, guint64 seed)
{
    if (scenario_model(base)->program == NULL)
        return NULL;
    struct tree_node *tree = tree_of_base(base);
    struct scenario *stressed = NULL;
    if (leaves_faults_open(tree)) {
        g_autofree char *number = g_strdup_printf("%" G_GUINT64_FORMAT, seed);
        tree_remove(tree, "variants");
        tree_remove(tree, "expect");
        tree_put(tree, "seed", tree_text(number, tree->at));
        tree_put(tree, "faults", faults_generate(base, seed, tree->at));
        stressed = tree_load(base->file, tree);
    }
    tree_free(tree);
    return stressed;
}
