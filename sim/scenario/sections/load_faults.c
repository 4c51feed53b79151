/* faults: a list of mappings. Each has a time (`at`, or `every` with `from` and `until`) or waits for an event (`when`,
 * load_trigger.c). It has an action with its targets (selector.c), and further keys that the file of the action in
 * sim/run/faults defines. A random fault draws its times and is stored as several simple faults. */
#include <stddef.h>
#include <string.h>

#include "models/base/bits.h"
#include "models/base/units.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/sections/partition_groups.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/zones.h"

/* Reports `key` if the key that it needs is missing. */
static void only_with(struct loading *loading, const struct tree_node *map, const char *key, bool sense,
                      const char *why)
{
    const struct tree_node *name = tree_key(map, key);
    if (name && !sense)
        problem_add(&loading->problems, name->at, "%s", why);
}

static void enumerate(GString *list, const char *name, bool last, const char *and)
{
    g_string_append_printf(list, "%s%s", list->len == 0 ? "" : last ? and : ", ", name);
}

static bool kind_has(const struct fault_kind *kind, const char *name)
{
    for (const struct key *key = kind->keys + 1; key->name; key++)
        if (key->place == IN_FAULT && g_str_equal(key->name, name))
            return true;
    return g_strcmp0(kind->ends_with, name) == 0;
}

static void kind_missing(struct loading *loading, const struct tree_node *map)
{
    g_autoptr(GString) all = g_string_new(NULL);
    for (size_t i = 0; scenario_tables.faults[i]; i++)
        enumerate(all, scenario_tables.faults[i]->keys[0].name, !scenario_tables.faults[i + 1], " or ");
    if (bind_has_unknown(IN_FAULT, map))
        return;
    if (tree_get(map, "restart") && tree_get(map, "for"))
        problem_rename(&loading->problems, tree_key(map, "restart"),
                       "is not an action: for a crash, use 'kill'; for a clean restart,", "stop");
    else if (tree_get(map, "restart"))
        problem_add(&loading->problems, map->at,
                    "'restart' is the time until a node returns: write {stop: n1, restart: 5s}, or 'kill' for a crash");
    else if (tree_get(map, "latency"))
        problem_rename(&loading->problems, tree_key(map, "latency"),
                       "needs 'degrade' with a link; to add it to every link,", "delay");
    else
        problem_add(&loading->problems, map->at, "a fault needs an action: %s", all->str);
}

/* Without this check, a recurring fault could strike again and again at the same time. */
static void interval_check(struct loading *loading, const struct tree_node *node, const char *name,
                           const struct variate *interval)
{
    if (interval->kind != VARIATE_EMPIRICAL && MAX(interval->a, interval->b) == 0)
        problem_add(&loading->problems, node->at, "'%s' must be above 0", name);
}

/* Reads the targets of `failures`, which must suit the kind of its parts. `all` links are those between nodes. */
static void failures_read(struct loading *loading, const struct tree_node *map, struct scenario_fault *fault)
{
    const struct tree_node *given = tree_get(map, "of");
    struct scenario_fault part;
    fault->kind->part(loading->scenario, fault, 0, &part);
    bool links = part.kind->scope == FAULT_OF_LINK;
    struct tree_node *all = tree_text(links ? "all <-> all" : "all", map->at);
    fault_target_read(loading, !given || g_strcmp0(given->text, "all") == 0 ? all : given, &part);
    tree_free(all);
    fault->target = part.target;
    fault->other = part.other;
    fault->one_way = part.one_way;
    if (part.target.zone != 0 || part.other.zone != 0) {
        only_with(loading, map, "together", fault->together,
                  "a zone always fails as a whole: remove 'together', or list nodes that fail independently");
        fault->together = true;
    }
    if (part.wipe && selector_is_client(&part.target))
        only_with(loading, map, "wipe", false, "a client has no disk: remove 'wipe'");
    else if (part.wipe)
        only_with(loading, map, "wipe", kind_has(part.kind, "disk"), "'wipe' needs 'kind: kill' or 'kind: power-off'");
}

/* Reads the keys of `failures` or `chaos`. */
static void random_read(struct loading *loading, const struct tree_node *node, struct scenario_fault *fault)
{
    const struct key *action = fault->kind->keys;
    if (!bind_is_map(loading, node, action->name))
        return;
    bind_fields(loading, action->inner, node, fault);
    const struct tree_node *mtbf = tree_get(node, "mtbf");
    if (mtbf)
        interval_check(loading, mtbf, "mtbf", &fault->at);
    if (key_find(action->inner, "of"))
        failures_read(loading, node, fault);
}

/* Every other action takes its target, so `delay: n1` is a likely error. */
static bool looks_like_target(const struct tree_node *amount)
{
    if (amount->kind != TREE_TEXT)
        return amount->kind == TREE_LIST;
    return g_ascii_isalpha(amount->text[0]) && strchr(amount->text, '(') == NULL;
}

/* Reads the amount of a `delay` or `packet-loss`, and its links. */
static void impairment_read(struct loading *loading, const struct tree_node *map, struct scenario_fault *fault)
{
    const struct key *action = fault->kind->keys;
    const struct tree_node *amount = tree_get(map, action->name), *of = tree_get(map, "of");
    if (looks_like_target(amount))
        problem_add(&loading->problems, amount->at,
                    "'%s' takes an amount, and 'of' takes a target: write {%s: %s, of: n1}", action->name, action->name,
                    action->shape == KEY_SHARE ? "10%" : "200ms");
    else
        bind_field(loading, action, amount, (char *)fault + action->offset);
    fault->latency.adds = fault->latency.given;
    fault->target = (struct scenario_selector){.kind = SELECT_ALL_NODES};
    fault->any_peer = of == NULL;
    if (of)
        fault_target_read(loading, of, fault);
}

static bool kind_read(struct loading *loading, const struct tree_node *map, struct scenario_fault *fault)
{
    for (size_t i = 0; scenario_tables.faults[i]; i++) {
        const char *action = scenario_tables.faults[i]->keys[0].name;
        const struct tree_node *node = tree_get(map, action);
        if (node && fault->kind)
            problem_add(&loading->problems, tree_key(map, action)->at,
                        "a fault has only one action: put '%s' and '%s' into separate faults",
                        fault->kind->keys[0].name, action);
        if (!node || fault->kind)
            continue;
        fault->kind = scenario_tables.faults[i];
        if (fault->kind->part)
            random_read(loading, node, fault);
        else if (fault->kind->impairs)
            impairment_read(loading, map, fault);
        else if (fault->kind->scope == FAULT_OF_GROUPS && node->kind == TREE_TEXT)
            problem_rename(&loading->problems, tree_key(map, action),
                           "needs groups, such as [[n1], [n2, n3]]; to cut off one target,", "isolate");
        else
            fault_target_read(loading, node, fault);
    }
    if (!fault->kind)
        kind_missing(loading, map);
    return fault->kind;
}

/* ---- when ---- */

/* The smallest value that a distribution can draw. */
static int64_t least(const struct variate *time)
{
    bool bounded = time->kind == VARIATE_CONSTANT || time->kind == VARIATE_UNIFORM || time->kind == VARIATE_PARETO;
    return bounded ? time->a : time->kind == VARIATE_EMPIRICAL ? time->table[0] : 0;
}

static int64_t faults_end_ns(const struct scenario *scenario)
{
    return scenario->horizon_ns > 0 ? scenario->horizon_ns : scenario->duration_ns;
}

static void within_load(struct loading *loading, struct place at, int64_t ns, bool end_too)
{
    int64_t end = faults_end_ns(loading->scenario);
    if (ns < end || (end_too && ns == end))
        return;
    g_autofree char *text = duration_text(end);
    problem_add(&loading->problems, at, "this time is after the end of the %s (%s)",
                loading->scenario->horizon_ns > 0 ? "horizon" : "load phase", text);
}

static void at_read(struct loading *loading, const struct tree_node *node, struct scenario_fault *fault)
{
    if (bind_distribution(loading, node, "at", &fault->at))
        within_load(loading, node->at, least(&fault->at), false);
}

static void every_read(struct loading *loading, const struct tree_node *node, struct scenario_fault *fault)
{
    if (bind_distribution(loading, node, "every", &fault->at))
        interval_check(loading, node, "every", &fault->at);
}

/* The period of a recurring fault. */
static void period_read(struct loading *loading, const struct tree_node *map, struct scenario_fault *fault)
{
    const struct tree_node *from = tree_get(map, "from"), *until = tree_get(map, "until");
    fault->recurring = true;
    fault->until_ns = faults_end_ns(loading->scenario);
    if (from && bind_duration(loading, from, "from", &fault->from_ns))
        within_load(loading, from->at, fault->from_ns, false);
    if (until && bind_duration(loading, until, "until", &fault->until_ns))
        within_load(loading, until->at, fault->until_ns, true);
    if (until && fault->from_ns >= fault->until_ns)
        problem_add(&loading->problems, until->at, "'until' must be later than 'from'");
}

static void when_read(struct loading *loading, const struct tree_node *map, struct scenario_fault *fault)
{
    const struct tree_node *after = tree_get(map, "after");
    fault->at = variate_constant(0);
    if (after && bind_distribution(loading, after, "after", &fault->at))
        within_load(loading, after->at, least(&fault->at), false);
    bool waits = fault->at.kind != VARIATE_CONSTANT || fault->at.a > 0;
    trigger_read(loading, tree_get(map, "when"), waits ? after->text : NULL, &fault->when);
}

/* Finds the key that determines when the fault strikes. `random` is the name of a random fault, which needs none.
 * Returns NULL after a problem. */
static const char *time_key(struct loading *loading, const struct tree_node *map, const char *random)
{
    static const char *const names[] = {"at", "every", "when"};
    const char *first = random;
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        const struct tree_node *given = tree_key(map, names[i]);
        if (given && random)
            problem_add(&loading->problems, given->at, "'%s' chooses its own times: remove '%s'", random, names[i]);
        else if (given && first)
            problem_add(&loading->problems, given->at, "'%s' and '%s' cannot be combined: remove one of them", first,
                        names[i]);
        if (given && first)
            return NULL;
        first = given ? names[i] : first;
    }
    if (!first && !bind_has_unknown(IN_FAULT, map))
        problem_add(&loading->problems, map->at, "the fault has no time: add 'at', 'every' or 'when'");
    return first;
}

static void time_read(struct loading *loading, const struct tree_node *map, struct scenario_fault *fault)
{
    const char *random = fault->kind && fault->kind->part ? fault->kind->keys[0].name : NULL;
    const char *key = time_key(loading, map, random);
    bool recurs = random || tree_get(map, "every");
    if (g_strcmp0(key, "at") == 0)
        at_read(loading, tree_get(map, key), fault);
    else if (g_strcmp0(key, "every") == 0)
        every_read(loading, tree_get(map, key), fault);
    else if (g_strcmp0(key, "when") == 0)
        when_read(loading, map, fault);
    if (recurs)
        period_read(loading, map, fault);
    only_with(loading, map, "from", recurs, "'from' works only with 'every'");
    only_with(loading, map, "until", recurs, "'until' needs 'every', or a constant 'at' and a fault that lasts");
    only_with(loading, map, "after", tree_get(map, "when"), "'after' works only with 'when'");
}

/* ---- the keys that only some kinds have ---- */

/* "kill and power-off" of `disk`; empty if no kind has a key of this name. Caller frees. */
static char *kinds_with(const char *name)
{
    g_autoptr(GPtrArray) having = g_ptr_array_new();
    g_autoptr(GString) list = g_string_new(NULL);
    for (size_t i = 0; scenario_tables.faults[i]; i++)
        if (kind_has(scenario_tables.faults[i], name))
            g_ptr_array_add(having, (char *)(uintptr_t)scenario_tables.faults[i]->keys[0].name);
    for (guint i = 0; i < having->len; i++)
        enumerate(list, having->pdata[i], i + 1 == having->len, " and ");
    return g_strdup(list->str);
}

static void others_refuse(struct loading *loading, const struct tree_node *map, const struct fault_kind *kind)
{
    for (guint i = 0; i < map->items->len; i += 2) {
        const struct tree_node *name = g_ptr_array_index(map->items, i);
        bool of_any = g_str_equal(name->text, "at") || g_str_equal(name->text, "name") ||
                      g_str_equal(name->text, kind->keys[0].name);
        if (of_any || kind_has(kind, name->text))
            continue;
        g_autofree char *kinds = kinds_with(name->text);
        if (!*kinds)
            continue;
        if (!g_str_equal(name->text, "for"))
            problem_add(&loading->problems, name->at, "'%s' works only with %s", name->text, kinds);
        else if (kind->ends_with)
            problem_add(&loading->problems, name->at, "'%s' has no 'for': use '%s'", kind->keys[0].name,
                        kind->ends_with);
        else
            problem_add(&loading->problems, name->at, "'%s' %s: remove 'for'", kind->keys[0].name,
                        kind->part ? "chooses its own times" : "has no duration");
    }
}

bool fault_key_applies(const struct scenario_fault *fault, const struct key *key)
{
    if (key->offset == offsetof(struct scenario_fault, grace_ns))
        return fault->target.program;
    if (g_str_equal(key->name, "overlap"))
        return fault->target.role != 0;
    if (key->offset == offsetof(struct scenario_fault, seen_by))
        return fault->target.program && fault->target.role == 0;
    if (key->offset == offsetof(struct scenario_fault, in_flight))
        return !fault->target.program && fault->target.kind != SELECT_DEPENDENCY;
    return key->offset != offsetof(struct scenario_fault, wipe) || !selector_is_client(&fault->target);
}

static const char *key_refusal(const struct scenario_fault *fault, const struct key *key)
{
    if (fault->target.kind == SELECT_DEPENDENCY)
        return "a killed dependency fails all its calls, and has no disk: remove this key";
    if (key->offset == offsetof(struct scenario_fault, grace_ns))
        return "'grace' works only with 'stop: program'";
    if (g_str_equal(key->name, "overlap"))
        return "'overlap' works only with 'stop: role NAME'";
    if (key->offset == offsetof(struct scenario_fault, seen_by))
        return "'seen-by' works only with 'disconnect: program'";
    return key->offset == offsetof(struct scenario_fault, wipe)
               ? "a client has no disk: remove 'disk'"
               : "the kernel still sends the data of a real program: remove 'in-flight'";
}

static void keys_read(struct loading *loading, const struct tree_node *map, struct scenario_fault *fault)
{
    const struct fault_kind *kind = fault->kind;
    g_autoptr(GString) own = g_string_new(NULL);
    bool given = false;
    for (const struct key *key = kind->keys + 1; key->name && !kind->part; key++) {
        const struct tree_node *node = tree_get(map, key->name);
        if (node && g_str_equal(key->name, "grace") && g_strcmp0(node->text, "manager") == 0)
            fault->grace_ns = NS_NEVER; /* each role gets its own period */
        else if (key->shape != KEY_OWN)
            bind_field(loading, key, node, (char *)fault + key->offset);
        if (node && !fault_key_applies(fault, key))
            problem_add(&loading->problems, node->at, "%s", key_refusal(fault, key));
        enumerate(own, key->name, !key[1].name, " or ");
        given = given || node;
    }
    if (kind->needs_key && !given && !bind_has_unknown(IN_FAULT, map))
        problem_add(&loading->problems, tree_key(map, kind->keys[0].name)->at, "'%s' needs %s", kind->keys[0].name,
                    own->str);
    const struct tree_node *end = kind->ends_with ? tree_get(map, kind->ends_with) : NULL;
    if (!kind->part)
        fault->ends = end && bind_distribution(loading, end, kind->ends_with, &fault->length);
    bool overlaps = !kind->in_turn && tree_get(map, "overlap") != NULL && fault->gap_ns > 0;
    if (end && overlaps)
        problem_add(&loading->problems, end->at, "with 'overlap', the replacement starts first: remove 'restart'");
    if (!end && (kind->lasts_ns > 0 || overlaps)) {
        fault->ends = true;
        fault->length = variate_constant(overlaps ? fault->gap_ns : kind->lasts_ns);
    }
    others_refuse(loading, map, kind);
}

/* ---- names ---- */

char *fault_name(const struct scenario_fault *fault)
{
    const struct fault_kind *kind = fault->random ? fault->random : fault->kind;
    return g_strdup_printf("%s%u", kind ? kind->keys[0].name : "fault", fault->entry + 1);
}

/* Stores the name of a fault, and reports a second fault with this name. */
static void name_take(struct loading *loading, struct place at, GHashTable *names, struct scenario_fault *fault,
                      char *name)
{
    fault->name = name;
    g_autofree char *shown = problem_shown(name);
    if (!g_hash_table_add(names, name))
        problem_add(&loading->problems, at, "two faults have the name '%s'", shown);
}

static void name_read(struct loading *loading, const struct tree_node *map, GHashTable *names,
                      struct scenario_fault *fault)
{
    const struct tree_node *node = tree_get(map, "name");
    const char *given = node ? bind_text(loading, node, "name") : NULL;
    struct place at = node ? node->at : map->at;
    name_take(loading, at, names, fault, given ? g_strdup(given) : fault_name(fault));
    g_autofree char *shown = problem_shown(fault->name);
    if (given && (!*given || strpbrk(given, "\"\n")))
        problem_add(&loading->problems, at,
                    "invalid name '%s' for a fault: it must not be empty or contain double quotes", shown);
}

/* ---- random faults ---- */

/* "n2", "worker.2" or "zone a". NULL: the selector does not name a single node, client or zone. */
static char *member_name(const struct scenario *scenario, const struct scenario_selector *target)
{
    if (target->zone != 0)
        return g_strconcat("zone ", scenario->zones->names[target->zone - 1], NULL);
    if (target->kind == SELECT_NODES && bits_count(target->nodes) == 1)
        return g_strdup(scenario->nodes[__builtin_ctzll(target->nodes)].name);
    if (target->kind == SELECT_DEPENDENCY)
        return g_strdup(scenario->dependencies[target->client].name);
    if (!selector_is_client(target) || target->member == 0)
        return NULL;
    return g_strdup_printf("%s.%u",
                           target->kind == SELECT_PRODUCER ? scenario->producers[target->client].name
                                                           : scenario->consumers[target->client].name,
                           target->member);
}

/* "chaos1 kill", "failures1 n2" or "failures1 n1 to n2": the name of the random fault, and the action of this part, or
 * its target if it has only one. */
static char *part_name(const struct scenario *scenario, const char *random, const struct scenario_fault *part)
{
    g_autofree char *target = member_name(scenario, &part->target), *other = member_name(scenario, &part->other);
    return g_strconcat(random, " ", target ? target : part->kind->keys[0].name, other ? " to " : NULL, other, NULL);
}

static struct scenario_fault *fault_append(struct scenario *scenario)
{
    scenario->faults = g_renew(struct scenario_fault, scenario->faults, scenario->fault_count + 1);
    return &scenario->faults[scenario->fault_count++];
}

/* Replaces the last fault, which is a random one, by its parts. */
static void parts_store(struct loading *loading, struct place at, GHashTable *names)
{
    struct scenario *scenario = loading->scenario;
    struct scenario_fault random = scenario->faults[--scenario->fault_count], part;
    for (uint32_t i = 0; random.kind->part(scenario, &random, i, &part); i++) {
        part.random = random.kind;
        if (part.target.kind == SELECT_DEPENDENCY)
            part.kind = part.kind->of_dependency;
        for (const struct key *key = part.kind->keys + 1; part.target.program && key->name; key++)
            bind_field(loading, key, NULL, (char *)&part + key->offset); /* the default of `grace` */
        struct scenario_fault *stored = fault_append(scenario);
        *stored = part;
        name_take(loading, at, names, stored, part_name(scenario, random.name, &part));
    }
    g_hash_table_remove(names, random.name);
    g_free(random.name);
}

static void disk_check(struct loading *loading, const struct tree_node *map, const struct fault_kind *kind)
{
    const struct tree_node *action = tree_key(map, kind->keys[0].name);
    if (loading->served)
        problem_add(&loading->problems, action->at,
                    "'crashq serve' has no '%s': use 'power-off', or 'kill' with 'disk: wipe'", action->text);
    else if (kind->disk == FAULT_DAMAGES_DISK)
        damage_check(loading, action->at);
}

static void fault_read(struct loading *loading, const struct tree_node *root, const struct tree_node *map, guint entry,
                       GHashTable *names)
{
    struct scenario *scenario = loading->scenario;
    if (map->kind != TREE_MAP) {
        problem_add(&loading->problems, map->at, "a fault is a mapping, such as {at: 10s, kill: n1, restart: 5s}");
        return;
    }
    struct scenario_fault *fault = fault_append(scenario);
    *fault = (struct scenario_fault){.place = {map->at.line, map->at.column}, .entry = entry};
    bind_fields(loading, IN_FAULT, map, fault);
    if (kind_read(loading, map, fault))
        keys_read(loading, map, fault);
    if (fault->kind && fault->kind->disk != FAULT_SPARES_DISK)
        disk_check(loading, map, fault->kind);
    if (fault->group_count > 0 && !problems_any(&loading->problems))
        partition_check(loading, root, tree_get(map, fault->kind->keys[0].name), fault);
    time_read(loading, map, fault);
    name_read(loading, map, names, fault);
    if (fault->kind && fault->kind->part && !problems_any(&loading->problems))
        parts_store(loading, map->at, names);
}

void load_faults(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *list = tree_get(root, "faults");
    if (!list)
        return;
    if (list->kind != TREE_LIST) {
        problem_add(&loading->problems, list->at, "'faults' is a list: start each fault with '- '");
        return;
    }
    if (list->items->len > FAULTS_MAX) {
        problem_add(&loading->problems, list->at, "a scenario can have at most %d faults", FAULTS_MAX);
        return;
    }
    g_autoptr(GHashTable) names = g_hash_table_new(g_str_hash, g_str_equal); /* borrowed from the faults */
    for (guint i = 0; i < list->items->len && !problems_full(&loading->problems); i++)
        fault_read(loading, root, g_ptr_array_index(list->items, i), i, names);
}
