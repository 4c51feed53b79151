/* Draws the faults of a random scenario of `crashq hunt --swarm`, as an ordinary list. A scenario has a few patterns,
 * which overlap freely:
 *
 *     storm     one fault, again and again
 *     pile-up   several faults within a moment, such as a slow disk, a cut link and the death of the leader
 *     rotation  one fault at each replica in turn, so that each works for a while without the others
 *     flapping  one link or node fails briefly, many times in quick succession
 *     ambush    one fault at several occurrences of an event, such as an election, an fsync or a copy
 *     chase     a connection fails at each of several successive elections or changes of the in-sync set
 *     bursts    one link stays cut, and several nodes crash at the same moment, a few times
 *     unrest    a member or its coordinator fails at each of several successive changes of a group
 *
 * Kinds, their targets and keys, and events come from their tables, so new ones take part. */
#include "commands/lab/search/swarm/generator.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/yaml/value.h"
#include "sim/world/event.h"

#define NODES_RANGE                                                                                                    \
    "6*leader of <queue>|4*random|2*<node>|2*1 random followers of <queue>|followers of <queue>|2 random|2*all"
#define LINKS_RANGE                                                                                                    \
    "3*random <-> random|2*random -> random|3*leader of <queue> <-> random|2*leader of <queue> -> all|2*all -> "       \
    "leader of <queue>|2*<node> <-> all|producer <producer> -> all|all -> producer <producer>|consumer <consumer> -> " \
    "all|all -> consumer <consumer>"
#define PAIRS_RANGE "leader of <queue> <-> <node>|<node> -> leader of <queue>|leader of <queue> -> <node>"

/* Most load phases of this length end calmly, because the next fault often frees a client that hangs. */
#define CALM_RUN_NS (30 * NS_PER_S)

#define DISKS_ONE_IN 6 /* of the scenarios with faults have disks that fail */

struct plan {
    struct generator *generator;
    struct tree_node *list;
};

/* Crashes and resets change more state than delays, so they are more frequent. */
static uint32_t kind_weight(const struct fault_kind *kind)
{
    if ((kind->effects & (FAULT_LOSES_POWER | FAULT_DISCONNECTS)) != 0)
        return 10;
    if ((kind->effects & FAULT_CRASHES) != 0 && !kind->in_turn)
        return 7;
    return (kind->effects & FAULT_SILENCES) != 0 ? 3 : 2;
}

/* Random kinds such as `chaos` have times of their own, so only storms use them. */
static const struct fault_kind *kind_generate(const struct plan *plan, uint64_t path, bool random_too)
{
    struct stream rng = generator_rng(plan->generator, path_below(path, "kind", 0));
    const struct fault_kind *chosen = &fault_kill;
    for (uint32_t i = 0, sum = 0; fault_kinds[i] != NULL; i++) {
        if (fault_kinds[i]->disk != FAULT_SPARES_DISK) /* see disks_generate() */
            continue;
        if (fault_kinds[i]->checked == STANDS_PROMOTION) /* see sites_generate() */
            continue;
        if (fault_kinds[i]->targets == FAULT_PROGRAM || fault_kinds[i]->impairs)
            continue;
        uint32_t weight = fault_kinds[i]->part == NULL || random_too ? kind_weight(fault_kinds[i]) : 0;
        if (fault_kinds[i]->effects & FAULT_BLOCKS)
            weight = generator_model(plan->generator) == MODEL_BROKER;
        sum += weight;
        if (rng_below(&rng, sum) < weight)
            chosen = fault_kinds[i];
    }
    return chosen;
}

/* The kind whose action is drawn from a range. */
static const struct fault_kind *kind_named(const struct plan *plan, const char *range, struct stream *rng)
{
    g_autofree char *action = generator_text(plan->generator, range, rng);
    size_t i = 0;
    while (fault_kinds[i] != NULL && !g_str_equal(fault_kinds[i]->keys[0].name, action))
        i++;
    CHECK(fault_kinds[i] != NULL);
    return fault_kinds[i];
}

/* ---- targets ---- */

static const char *targets_range(const struct generator *generator, const struct fault_kind *kind, struct stream *rng)
{
    bool alone = generator_nodes(generator) == 1;
    if (kind->scope == FAULT_OF_LINK)
        return LINKS_RANGE;
    if (kind->in_turn)
        return "all";
    for (;;) {
        uint32_t pick = rng_below(rng, alone ? 6 : 12);
        if (pick == 0 && (kind->targets & FAULT_PRODUCERS) != 0)
            return "producer <producer>|producer <producer> 1";
        if ((pick == 1 || pick == 2) && (kind->targets & FAULT_CONSUMERS) != 0)
            return "consumer <consumer>|consumer <member>";
        if (pick > 2 && (kind->targets & FAULT_NODES) != 0)
            return alone ? "<node>" : NODES_RANGE;
    }
}

/* So many neighbouring nodes; the first node follows the last. */
static struct tree_node *nodes_list(const struct generator *generator, uint32_t first, uint32_t count, struct place at)
{
    struct tree_node *list = tree_collection(TREE_LIST, at);
    for (uint32_t i = 0; i < count; i++) {
        g_autofree char *name = generator_node_name(generator, (first + i) % generator_nodes(generator));
        g_ptr_array_add(list->items, tree_text(name, at));
    }
    return list;
}

/* Two groups. Often the leader stays with a few nodes. Sometimes one node is in neither group, and reaches both. */
static struct tree_node *groups_generate(const struct generator *generator, struct stream *rng, struct place at)
{
    uint32_t nodes = generator_nodes(generator), first = rng_below(rng, nodes);
    if (nodes < 2)
        return NULL;
    uint32_t members = nodes > 2 && rng_below(rng, 4) == 0 ? nodes - 1 : nodes;
    uint32_t some = 1 + rng_below(rng, members - 1);
    struct tree_node *groups = tree_collection(TREE_LIST, at);
    g_autofree char *leader = generator_text(generator, "-|leader of <queue>", rng);
    if (leader != NULL) {
        struct tree_node *few = nodes_list(generator, first, MAX((nodes - 1) / 2, 1) - 1, at);
        g_ptr_array_add(few->items, tree_text(leader, at));
        g_ptr_array_add(groups->items, few);
        g_ptr_array_add(groups->items, tree_text("all", at));
        return groups;
    }
    g_ptr_array_add(groups->items, nodes_list(generator, first, some, at));
    g_ptr_array_add(groups->items, nodes_list(generator, first + some, members - some, at));
    return groups;
}

/* NULL: the scenario has no such target. `range` can be NULL. */
static struct tree_node *targets_generate(const struct generator *generator, const struct fault_kind *kind,
                                          const char *range, uint64_t path)
{
    struct stream rng = generator_rng(generator, path);
    if (generator_gave_up(generator, path))
        return NULL;
    if (kind->part != NULL)
        return tree_collection(TREE_MAP, generator_place(path));
    if (kind->scope == FAULT_OF_GROUPS)
        return groups_generate(generator, &rng, generator_place(path));
    g_autofree char *text =
        generator_text(generator, range != NULL ? range : targets_range(generator, kind, &rng), &rng);
    return text != NULL ? tree_text(text, generator_place(path)) : NULL;
}

/* ---- one fault ---- */

static struct tree_node *fault_new(uint64_t path)
{
    return tree_collection(TREE_MAP, generator_place(path));
}

/* Takes ownership of `text`. */
static void text_put(struct tree_node *map, const char *key, char *text)
{
    tree_put(map, key, tree_text(text, map->at));
    g_free(text);
}

static void fault_key_generate(const struct plan *plan, struct tree_node *fault, const char *key, uint64_t path)
{
    key_draw(plan->generator, key_find(IN_FAULT, key), fault, path);
}

/* The factors of overlapping overloads multiply, and three of them make millions of messages. */
static bool overloads_twice(const struct plan *plan, const struct fault_kind *kind)
{
    for (guint i = 0; kind->slows == FAULT_SPEEDS_ARRIVALS && i < plan->list->items->len; i++)
        if (tree_get(plan->list->items->pdata[i], kind->keys[0].name) != NULL)
            return true;
    return false;
}

/* Completes a fault that has its time, and moves it to the list. `targets` is a range, or NULL for any. */
static void fault_add(const struct plan *plan, struct tree_node *fault, const struct fault_kind *kind,
                      const char *targets, uint64_t path)
{
    struct tree_node *value = targets_generate(plan->generator, kind, targets, path_below(path, "targets", 0));
    if (value == NULL || overloads_twice(plan, kind)) {
        tree_free(value);
        tree_free(fault);
        return;
    }
    tree_put(fault, kind->keys[0].name, value);
    for (const struct key *key = kind->keys; key->name != NULL; key++)
        if (key->place == IN_FAULT)
            key_draw(plan->generator, key, fault, path);
    if (kind->ends_with != NULL)
        fault_key_generate(plan, fault, kind->ends_with, path);
    bool recurs = kind->part != NULL || tree_get(fault, "every") != NULL;
    if (recurs && plan->generator->calm_ns > 0 && tree_get(fault, "until") == NULL)
        text_put(fault, "until", duration_text(generator_duration_ns(plan->generator)));
    g_ptr_array_add(plan->list->items, fault);
}

/* ---- patterns ---- */

static void storm_generate(const struct plan *plan, uint64_t path)
{
    const struct fault_kind *kind = kind_generate(plan, path, true);
    struct tree_node *fault = fault_new(path);
    if (kind->part == NULL)
        fault_key_generate(plan, fault, "every", path);
    fault_key_generate(plan, fault, "from", path);
    fault_key_generate(plan, fault, "until", path);
    fault_add(plan, fault, kind, NULL, path);
}

/* It happens once, or periodically: faults with the same period keep their distances. */
static void pile_up_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    uint64_t duration_ms = (uint64_t)(generator_duration_ns(plan->generator) / NS_PER_MS);
    uint64_t times = range_number(&rng, 1, 10), period_ms = 1 + duration_ms / (times + 1);
    uint64_t faults = range_number(&rng, 2, 5), gap_ms = range_number(&rng, 2, 2000);
    uint64_t at_ms = times > 1 || rng_below(&rng, 8) == 0 ? 0 : draw_below(stream_next(&rng), duration_ms);
    for (uint32_t i = 0; i < faults && at_ms < duration_ms; i++) {
        uint64_t own = path_below(path, "fault", i);
        struct tree_node *fault = fault_new(path);
        if (times > 1)
            text_put(fault, "every", duration_text((int64_t)period_ms * NS_PER_MS));
        text_put(fault, times > 1 ? "from" : "at", duration_text((int64_t)at_ms * NS_PER_MS));
        fault_add(plan, fault, kind_generate(plan, own, false), NULL, own);
        at_ms += draw_below(stream_next(&rng), gap_ms);
    }
}

/* The turns mostly overlap, so that a node returns only when the next one is gone. The first queue lies on the first
 * nodes. */
static void rotation_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    const struct fault_kind *kind = kind_named(plan, "4*cut|4*isolate|pause|kill|power-off", &rng);
    uint32_t replicas = generator_replicas(plan->generator), first = rng_below(&rng, 4) == 0 ? 1 : 0;
    int64_t duration_ns = generator_duration_ns(plan->generator);
    int64_t at_ns = (int64_t)draw_below(stream_next(&rng), (uint64_t)(duration_ns / NS_PER_MS / 2 + 1)) * NS_PER_MS;
    for (uint64_t i = 0, turns = range_number(&rng, 2, 9); i < turns && at_ns < duration_ns; i++) {
        g_autofree char *node = generator_node_name(plan->generator, (uint32_t)((first + i) % replicas));
        g_autofree char *target = g_strconcat(node, kind->scope == FAULT_OF_LINK ? " <-> all" : "", NULL);
        int64_t turn_ns = (int64_t)range_number(&rng, 400, 4000) * NS_PER_MS;
        int64_t overlap_ns = (int64_t)range_number(&rng, 1, 300) * (rng_below(&rng, 4) == 0 ? -1 : 1) * NS_PER_MS;
        struct tree_node *fault = fault_new(path);
        text_put(fault, "at", duration_text(at_ns));
        text_put(fault, kind->ends_with, duration_text(turn_ns + overlap_ns));
        fault_add(plan, fault, kind, target, path_below(path, "turn", (uint32_t)i));
        at_ns += turn_ns;
    }
}

/* A reset makes a replica leave and join. A brief cut holds frames back, so that they arrive in a later situation. */
static void flapping_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    const struct fault_kind *kind = kind_named(plan, "disconnect|cut", &rng);
    int64_t duration_ms = generator_duration_ns(plan->generator) / NS_PER_MS;
    int64_t period_ms = (int64_t)range_number(&rng, 20, 400), length_ms = period_ms * 40;
    int64_t from_ms = (int64_t)draw_below(stream_next(&rng), (uint64_t)MAX(duration_ms - length_ms, 1));
    g_autofree char *period = g_strdup_printf("exponential(%" G_GINT64_FORMAT "ms)", period_ms);
    struct tree_node *fault = fault_new(path);
    text_put(fault, "every", g_strdup(period));
    text_put(fault, "from", duration_text(from_ms * NS_PER_MS));
    text_put(fault, "until", duration_text(MIN(from_ms + length_ms, duration_ms) * NS_PER_MS));
    if (kind->ends_with != NULL)
        text_put(fault, kind->ends_with, g_strdup(period));
    fault_add(plan, fault, kind, kind->scope == FAULT_OF_LINK ? PAIRS_RANGE : "<node>", path);
}

/* Crashes several nodes at once, repeatedly, while a link stays cut. They restart in a random order, and because of the
 * cut they can disagree about which nodes are up. */
static void bursts_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    int64_t duration_ms = generator_duration_ns(plan->generator) / NS_PER_MS;
    int64_t period_ms = 1 + duration_ms / (int64_t)range_number(&rng, 2, 8);
    struct tree_node *cut = fault_new(path);
    text_put(cut, "at", generator_text(plan->generator, "<100..3000>ms", &rng));
    text_put(cut, "for", duration_text(duration_ms * NS_PER_MS + plan->generator->calm_ns));
    fault_add(plan, cut, &fault_cut, "random <-> random|leader of <queue> <-> random", path);
    for (uint32_t i = 0, crashes = 2 + rng_below(&rng, 2); i < crashes; i++) {
        struct tree_node *fault = fault_new(path);
        text_put(fault, "every", duration_text(period_ms * NS_PER_MS));
        fault_add(plan, fault, kind_named(plan, "3*kill|power-off|2*stop", &rng),
                  i == 0 ? "leader of <queue>" : "random", path_below(path, "crash", i));
    }
}

static bool event_can_happen(const struct generator *generator, uint32_t kind)
{
    static const char *const needed[EVENT_KINDS] = {
        [EVENT_REJECTED] = "reject",
        [EVENT_EXPIRED] = "ttl",
        [EVENT_DROPPED] = "max-length",
        [EVENT_REFUSED] = "overflow",
        [EVENT_DEAD_LETTERED] = "dead-letter",
        [EVENT_DEAD_END] = "dead-letter",
        [EVENT_TIMED_OUT] = "consumer-timeout",
        [EVENT_ACTIVATED] = "single-active-consumer",
        [EVENT_CANCELLED] = "routing",
        [EVENT_FALL_BACK] = "fall-back-after",
        [EVENT_CAUGHT_UP] = "fall-back-after",
        [EVENT_ALARM] = "memory",
        [EVENT_ALARM_CLEARED] = "memory",
        [EVENT_RETRIED] = "errors",
        [EVENT_DEDUPLICATED] = "idempotent",
        [EVENT_LAGGING] = "lag-timeout",
        [EVENT_DOUBTED] = "fencing",
        [EVENT_COMPLETE] = "fencing",
        [EVENT_TRIMMED] = "retention",
        [EVENT_EXPELLED] = "session-timeout",
        [EVENT_REBALANCED] = "session-timeout",
        [EVENT_ASSIGNED] = "session-timeout",
        [EVENT_OFFSET_RESET] = "session-timeout",
        [EVENT_REVOKED] = "session-timeout",
        [EVENT_COMMITTED] = "session-timeout",
        [EVENT_POLL_TIMEOUT] = "poll-timeout",
        [EVENT_SESSION_TIMEOUT] = "session-timeout",
    };
    return event_rows[kind].triggers != 0 && (needed[kind] == NULL || setting_occurs(generator->root, needed[kind]) ||
                                              setting(generator->root, "profile") != NULL);
}

/* Faults at random times meet the events of messages often enough, and elections and copies seldom. Few scenarios have
 * a given rule, so its events weigh most. */
static const struct event_row *event_generate(const struct generator *generator, struct stream *rng)
{
    const struct event_row *chosen = &event_rows[EVENT_ELECTED];
    for (uint32_t kind = 0, sum = 0; kind < EVENT_SUBSCRIBED; kind++) {
        const struct event_row *event = &event_rows[kind];
        if (kind >= EVENT_CORRUPTED && kind <= EVENT_REPAIRED) /* see disks_generate() */
            continue;
        uint32_t of_roles = generator_nodes(generator) > 1 ? 6 : 0;
        uint32_t weight = !event_can_happen(generator, kind) ? 0
                          : kind > EVENT_BROKEN              ? 12
                          : event->about == ABOUT_MESSAGE    ? 1
                          : event->about == ABOUT_ACTOR      ? 3
                                                             : of_roles;
        sum += weight;
        if (rng_below(rng, sum) < weight)
            chosen = event;
    }
    return chosen;
}

/* Half of the ambushes hit the node to which the event happens. */
static void ambush_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    const struct fault_kind *kind = kind_generate(plan, path, false);
    const struct event_row *event = event_generate(plan->generator, &rng);
    bool there = rng_below(&rng, 2) == 0 && (event->triggers & kind->targets & FAULT_NODES) != 0;
    bool frequent = event->about == ABOUT_MESSAGE || event == &event_rows[EVENT_FSYNC_STARTED] ||
                    event == &event_rows[EVENT_COMMITTED];
    uint64_t faults = range_number(&rng, 2, 10), nth[NODES_MAX] = {0};
    for (uint32_t i = 0; i < faults; i++) {
        uint32_t node = there ? rng_below(&rng, generator_nodes(plan->generator)) : 0;
        g_autofree char *name = there ? generator_node_name(plan->generator, node) : NULL;
        struct tree_node *fault = fault_new(path), *when = fault_new(path);
        uint64_t step = generator_count(plan->generator, key_find(IN_WHEN, "nth")->range, &rng);
        nth[node] += frequent ? step * range_number(&rng, 1, 30) : step;
        text_put(when, "event", g_strdup(event->name));
        if (there)
            text_put(when, "of", g_strdup(name));
        text_put(when, "nth", g_strdup_printf("%" G_GUINT64_FORMAT, nth[node]));
        tree_put(fault, "when", when);
        fault_key_generate(plan, fault, "after", path);
        fault_add(plan, fault, kind, name, path);
    }
}

/* All members are ranges. */
struct pursuit {
    const char *events, *actions, *links, *actors;
};

/* The next change begins while the frames of this one are on their way. It needs another fault to begin. */
static void pursuit_generate(const struct plan *plan, const struct pursuit *pursuit, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    g_autofree char *event = generator_text(plan->generator, pursuit->events, &rng);
    uint64_t nth = range_number(&rng, 1, 6), faults = range_number(&rng, 3, 12);
    for (uint32_t i = 0; i < faults; i++) {
        const struct fault_kind *kind = kind_named(plan, pursuit->actions, &rng);
        uint64_t own = path_below(path, "fault", i);
        struct tree_node *fault = fault_new(own), *when = fault_new(own);
        text_put(when, "event", g_strdup(event));
        text_put(when, "nth", g_strdup_printf("%" G_GUINT64_FORMAT, nth + i));
        tree_put(fault, "when", when);
        fault_key_generate(plan, fault, "after", own);
        fault_add(plan, fault, kind, kind->scope == FAULT_OF_LINK ? pursuit->links : pursuit->actors, own);
    }
}

static void chase_generate(const struct plan *plan, uint64_t path)
{
    static const struct pursuit chase = {"3*in-sync|2*elected|follows|candidate", "3*disconnect|2*cut",
                                         "leader of <queue> <-> all|" PAIRS_RANGE, "leader of <queue>|random"};
    pursuit_generate(plan, &chase, path);
}

/* It has no power loss, which would end the promises about offsets. */
static void unrest_generate(const struct plan *plan, uint64_t path)
{
    static const struct pursuit unrest = {"3*rebalanced|2*expelled|2*revoked|2*assigned|committed",
                                          "3*kill|3*stop|2*disconnect|pause|2*cut",
                                          "consumer <member> -> all|all -> consumer <member>|leader of <group> <-> all",
                                          "consumer <member>|leader of <group>"};
    pursuit_generate(plan, &unrest, path);
}

/* False: the theme has no such storm, or this scenario goes without it. */
static bool theme_storm_generate(const struct plan *plan, const struct theme_storm *storm, uint64_t path)
{
    static const struct {
        const char *name;
        void (*draw)(const struct plan *, uint64_t);
    } patterns[] = {{"rotation", rotation_generate},
                    {"flapping", flapping_generate},
                    {"bursts", bursts_generate},
                    {"chase", chase_generate},
                    {"unrest", unrest_generate}};
    struct stream rng = generator_rng(plan->generator, path);
    g_autofree char *action = storm->action != NULL ? generator_text(plan->generator, storm->action, &rng) : NULL;
    if (action == NULL)
        return false;
    for (size_t i = 0; i < G_N_ELEMENTS(patterns); i++) {
        if (g_str_equal(patterns[i].name, action)) {
            patterns[i].draw(plan, path_below(path, action, 0));
            return true;
        }
    }
    struct tree_node *fault = fault_new(path);
    fault_key_generate(plan, fault, "every", path);
    fault_add(plan, fault, kind_named(plan, action, &rng), storm->targets, path);
    return true;
}

/* Consumers stall early, so that faults meet long queues. */
static void backlog_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    if (rng_below(&rng, 5) != 0)
        return;
    struct tree_node *fault = fault_new(path);
    text_put(fault, "at", duration_text(generator_duration_ns(plan->generator) / 10));
    text_put(fault, "for", generator_text(plan->generator, "<time>", &rng));
    fault_add(plan, fault, &fault_stall, "consumer <consumer>", path);
}

/* One node is behind the others during the whole load phase, because of its disk or its links. Or all nodes are far
 * from each other, and near their clients. */
static void straggler_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    if (generator_nodes(plan->generator) < 2 || rng_below(&rng, 3) != 0)
        return;
    struct tree_node *fault = fault_new(path);
    text_put(fault, "at", g_strdup("1ms"));
    text_put(fault, "for", duration_text(generator_duration_ns(plan->generator)));
    if (rng_below(&rng, 3) == 0) {
        fault_add(plan, fault, &fault_slow_disk, "<node>", path);
        return;
    }
    text_put(fault, "latency", generator_text(plan->generator, "+<20..200>ms", &rng));
    fault_add(plan, fault, &fault_degrade, "2*all -> <node>|<node> -> all|<node> <-> all|2*all <-> all", path);
}

/* Nodes lose power before their first records are safe. Random times seldom fall into these milliseconds. */
static void false_start_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    if (rng_below(&rng, 12) != 0)
        return;
    struct tree_node *fault = fault_new(path);
    text_put(fault, "at", generator_text(plan->generator, "<100..30000>us", &rng));
    fault_add(plan, fault, &fault_power_off, "all|2 random|<node>", path);
}

/* A single lost disk, which a quorum must survive. */
static void lost_disk_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    if (generator_nodes(plan->generator) < 3 || rng_below(&rng, 8) != 0)
        return;
    struct tree_node *fault = fault_new(path);
    fault_key_generate(plan, fault, "at", path);
    text_put(fault, "disk", g_strdup("wipe"));
    fault_add(plan, fault, &fault_kill, "random|leader of <queue>", path);
}

/* A node finds damage only when it starts, so it also crashes: a moment before the damage, or some time after it. */
static void damage_generate(const struct plan *plan, uint64_t at_ms, uint64_t period_ms, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    g_autofree char *node = generator_text(plan->generator, "<node>", &rng);
    const struct fault_kind *kinds[] = {rng_below(&rng, 2) == 0 ? &fault_kill : &fault_power_off, &fault_corrupt};
    for (uint32_t i = 0, first = rng_below(&rng, 2); i < 2; i++) {
        struct tree_node *fault = fault_new(path);
        if (period_ms > 0)
            text_put(fault, "every", duration_text((int64_t)period_ms * NS_PER_MS));
        text_put(fault, period_ms > 0 ? "from" : "at", duration_text((int64_t)at_ms * NS_PER_MS));
        fault_add(plan, fault, kinds[(first + i) % 2], node, path_below(path, "fault", i));
        at_ms += first == 0 ? 1 : range_number(&rng, 1, 100);
    }
}

/* Disks that fail, or up to three damaged logs that follow each other. Another fault may wait for a repair. */
static void disks_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    uint32_t pick = rng_below(&rng, DISKS_ONE_IN * 4);
    if (pick < 2) {
        struct tree_node *fault = fault_new(path);
        fault_key_generate(plan, fault, "every", path);
        fault_add(plan, fault, &fault_disk_error, NULL, path);
    }
    if (pick == 0 || pick >= 4 || generator_model(plan->generator) != MODEL_BROKER)
        return;
    uint64_t third_ms = 1 + (uint64_t)(generator_duration_ns(plan->generator) / NS_PER_MS) / 3;
    uint64_t period_ms = rng_below(&rng, 2) == 0 ? 0 : 1 + third_ms / range_number(&rng, 1, 4);
    uint64_t at_ms = draw_below(stream_next(&rng), third_ms), gap_ms = range_number(&rng, 1, third_ms);
    for (uint32_t i = 0, logs = 1 + rng_below(&rng, 3); i < logs; i++) {
        damage_generate(plan, at_ms, period_ms, path_below(path, "damage", i));
        at_ms += draw_below(stream_next(&rng), gap_ms);
    }
    g_autofree char *event =
        generator_text(plan->generator, "3*-|2*damage-found|2*repaired|corrupted|loss-reported", &rng);
    if (event == NULL)
        return;
    uint64_t own = path_below(path, "ambush", 0);
    struct tree_node *fault = fault_new(own), *when = fault_new(own);
    text_put(when, "event", g_steal_pointer(&event));
    tree_put(fault, "when", when);
    fault_key_generate(plan, fault, "after", own);
    fault_add(plan, fault, kind_generate(plan, own, false), NULL, own);
}

/* Of five nodes, one is dead and another reaches only a single peer, whose vote the remaining two need. */
static void partial_cut_generate(const struct plan *plan, uint32_t first, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    g_autofree char *from = generator_text(plan->generator, "<time>", &rng);
    g_autofree char *node = generator_node_name(plan->generator, first);
    for (uint32_t i = 1; i <= 3; i++) {
        g_autofree char *peer = generator_node_name(plan->generator, (first + i) % 5);
        struct tree_node *fault = fault_new(path);
        text_put(fault, "every", g_strdup("200ms"));
        text_put(fault, "from", g_strdup(from));
        text_put(fault, i == 1 ? "kill" : "cut", i == 1 ? g_strdup(peer) : g_strconcat(node, " <-> ", peer, NULL));
        g_ptr_array_add(plan->list->items, fault);
    }
}

/* Up to a minority of the nodes never returns. The fault recurs, because it cannot hit a node that is down. */
static void farewell_generate(const struct plan *plan, uint64_t path)
{
    struct stream rng = generator_rng(plan->generator, path);
    uint32_t nodes = generator_nodes(plan->generator), minority = (nodes - 1) / 2;
    uint32_t first = rng_below(&rng, 2) == 0 ? 0 : rng_below(&rng, nodes); /* the first node often leads */
    uint32_t count = minority > 0 ? 1 + rng_below(&rng, minority) : 0;
    struct stream partial = generator_rng(plan->generator, path_below(path, "partial", 0));
    if (nodes == 5 && rng_below(&partial, 4) != 0) {
        partial_cut_generate(plan, rng_below(&partial, 2) == 0 ? 0 : first, path);
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        g_autofree char *action = generator_text(plan->generator, "2*kill|2*power-off|stop|isolate|4*cut", &rng);
        struct tree_node *fault = fault_new(path);
        text_put(fault, "every", g_strdup("200ms"));
        text_put(fault, "from", generator_text(plan->generator, "<time>", &rng));
        g_autofree char *node = generator_node_name(plan->generator, (first + i) % nodes);
        text_put(fault, action, g_strconcat(node, g_str_equal(action, "cut") ? " <-> all" : "", NULL));
        g_ptr_array_add(plan->list->items, fault);
    }
}

void faults_generate(struct generator *generator, struct tree_node *list, uint32_t patterns, uint64_t path)
{
    /* The first pattern is none of the last six, because most events need another fault. */
    static void (*const kinds[])(const struct plan *, uint64_t) = {
        storm_generate,   storm_generate,   storm_generate,   storm_generate,    storm_generate,    storm_generate,
        pile_up_generate, pile_up_generate, pile_up_generate, rotation_generate, flapping_generate, ambush_generate,
        ambush_generate,  ambush_generate,  ambush_generate,  ambush_generate,   chase_generate};
    const struct plan plan = {.generator = generator, .list = list};
    if (generator->check)
        return;
    struct stream calm = generator_rng(generator, path_below(path, "calm", 0));
    if (generator_duration_ns(generator) >= CALM_RUN_NS && rng_below(&calm, 4) != 0)
        generator->calm_ns = generator_duration_ns(generator) / 4 * 3;
    uint32_t storms = 0;
    for (uint32_t i = 0; i < G_N_ELEMENTS(generator->theme->storms); i++)
        storms += theme_storm_generate(&plan, &generator->theme->storms[i], path_below(path, "theme", i));
    for (uint32_t i = storms; i < patterns; i++) {
        struct stream rng = generator_rng(generator, path_below(path, "which", i));
        kinds[rng_below(&rng, G_N_ELEMENTS(kinds) - (i == 0 ? 6 : 0))](&plan, path_below(path, "pattern", i));
    }
    if (patterns > 0) {
        false_start_generate(&plan, path_below(path, "false start", 0));
        straggler_generate(&plan, path_below(path, "straggler", 0));
        lost_disk_generate(&plan, path_below(path, "lost disk", 0));
        disks_generate(&plan, path_below(path, "disks", 0));
    }
    backlog_generate(&plan, path_below(path, "backlog", 0));
    if (setting_is(setting(generator->root, "drain"), "heal", "none"))
        farewell_generate(&plan, path_below(path, "farewell", 0));
    generator->calm_ns = 0;
}
