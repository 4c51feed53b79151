/* See fault_templates.h. */
#include "sim/scenario/variants/fault_templates.h"

#include <math.h>
#include <string.h>

#include "models/base/units.h"
#include "sim/scenario/source.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/variants/fault_window.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/scenario/zones.h"

#define TIME_PATTERN "\\b(\\d{1,4}(\\.\\d+)?)[Tt]\\b"
#define ZONE_PATTERN "\\$zone\\b"
#define TARGET_PATTERN "\\$(leader|follower|replicas|zone|producers|consumers|stallable)\\b"
#define SEVERAL_PATTERN "^\\$(replicas|producers|consumers|stallable)$"

#define SHORT_UNIT_NS (10 * NS_PER_S) /* for faults that no detector has to notice */
#define REAL_UNIT_NS (20 * NS_PER_S)  /* a real broker needs CPU time for each second, and its timeouts take minutes */

struct fit {
    GPtrArray *variants;       /* struct scenario, without faults */
    struct tree_node *example; /* the tree of the variant that gives the targets */
    const struct scenario *example_scenario;
    int64_t limit_ns; /* of T */
    struct fault_timing timing;
    struct tree_node *targets; /* maps each placeholder to a list */
    bool keeps_duration;       /* --set gives the `duration`, so no window ends earlier */
    bool delays;               /* the time that is being filled in counts from the start of `timing` */
};

struct tree_node *fault_templates_read(struct loading *loading, const char *file)
{
    gsize length;
    g_autoptr(GError) error = NULL;
    g_autofree char *bytes = text_file_read(file, &length, &error);
    struct problems problems;
    problems_init(&problems, file);
    struct tree_node *root = bytes ? source_read(bytes, length, NULL, &problems) : NULL;
    bool valid = !problems_any(&problems) && tree_count(root) == 1 && tree_count(tree_get(root, "fault-sets")) > 0;
    struct tree_node *sets = valid ? tree_take(root, "fault-sets") : NULL;
    g_autoptr(GPtrArray) found = problems_list(&problems);
    const struct scenario_problem *first = found->len > 0 ? found->pdata[0] : NULL;
    if (first)
        problem_add(&loading->problems, (struct place){0}, "--faults %s:%u:%u: %s", file, first->line, first->column,
                    first->message);
    else if (!valid)
        problem_add(&loading->problems, (struct place){0}, "--faults %s: %s", file,
                    error ? error->message
                          : "its only key must be 'fault-sets': start from 'crashq example standard-faults'");
    problems_clear(&problems);
    tree_free(root);
    return sets;
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static bool node_matches(const struct tree_node *node, const GRegex *regex)
{
    if (node->kind == TREE_TEXT)
        return g_regex_match(regex, node->text, 0, NULL);
    for (guint i = 0; i < node->items->len; i++)
        if (node_matches(node->items->pdata[i], regex))
            return true;
    return false;
}

/* Whether the set has such a placeholder. Its description can say anything. */
static bool set_uses(const struct tree_node *set, const char *pattern)
{
    g_autoptr(GRegex) regex = g_regex_new(pattern, 0, 0, NULL);
    for (guint i = 0; i < tree_count(set); i++)
        if (!g_str_equal(tree_name_at(set, i), "description") && node_matches(tree_value_at(set, i), regex))
            return true;
    return false;
}

static bool set_is_template(const struct tree_node *set)
{
    return set_uses(set, TIME_PATTERN "|" TARGET_PATTERN);
}

static bool set_needs_catch_up(const struct tree_node *set)
{
    return tree_get(set, "prepare") != NULL && tree_get(set, "delivery-warm-up") == NULL;
}

/* ---- in-turn ---- */

/* Whether the value has a time in T, and no other one. */
static bool is_in_units(const struct tree_node *value)
{
    g_autoptr(GRegex) times = g_regex_new(TIME_PATTERN, 0, 0, NULL);
    g_autofree char *text = tree_inline(value), *rest = g_regex_replace_literal(times, text, -1, 0, "", 0, NULL);
    return !g_str_equal(text, rest) && !g_regex_match_simple("\\d ?[a-zµ]", rest, G_REGEX_CASELESS, 0);
}

static bool is_start_or_end(const char *key)
{
    return g_strv_contains((const char *[]){"at", "from", "until", NULL}, key);
}

/* Why `in-turn` could not spread the copies of this fault, or NULL. */
static const char *in_turn_obstacle(const struct tree_node *fault)
{
    bool has_copies = false, all_in_units = tree_get(fault, "at") || tree_get(fault, "from");
    for (guint i = 0; i < tree_count(fault); i++) {
        has_copies |= g_regex_match_simple(SEVERAL_PATTERN, stored_tree_text(fault, tree_name_at(fault, i)), 0, 0);
        all_in_units &= !is_start_or_end(tree_name_at(fault, i)) || is_in_units(tree_value_at(fault, i));
    }
    if (!g_str_equal(stored_tree_text(fault, "in-turn"), "true"))
        return "can only be true: correct or remove it";
    if (!has_copies)
        return "needs the target $replicas, $producers, $consumers or $stallable: use one, or list a fault for each "
               "target";
    return all_in_units ? NULL
                        : "spreads the faults over 1T, so their start must be in T: write 'at: 0.4T', or list a fault "
                          "with its own time for each target";
}

static void in_turn_check(struct loading *loading, const char *name, const struct tree_node *faults)
{
    for (guint i = 0; faults && faults->kind == TREE_LIST && i < faults->items->len; i++) {
        const struct tree_node *fault = faults->items->pdata[i], *key = tree_key(fault, "in-turn");
        if (key && in_turn_obstacle(fault))
            problem_add(&loading->problems, key->at, "in the fault set '%s', 'in-turn' %s", name,
                        in_turn_obstacle(fault));
    }
}

/* ---- the targets ---- */

static void target_add(struct tree_node *targets, const char *placeholder, const char *kind, const char *name)
{
    g_autofree char *text = g_strdup_printf(path_name_is_plain(name) ? "%s%s" : "%s\"%s\"", kind, name);
    if (!tree_get(targets, placeholder))
        tree_put(targets, placeholder, tree_collection(TREE_LIST, targets->at));
    g_ptr_array_add(tree_get(targets, placeholder)->items, tree_text(text, targets->at));
}

static bool has_ttl_within(const struct scenario *scenario, uint32_t queue, int64_t wait_ns)
{
    const struct queue_rules *rules = &scenario->queues[queue].rules;
    bool expires = rules->has_ttl && rules->ttl_ns <= wait_ns;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        expires |= producer->has_ttl && producer->ttl_ns <= wait_ns && scenario_producer_enters(producer, queue);
    }
    return expires;
}

/* A limit of 0 is none. */
static bool reaches(double amount, double limit)
{
    return limit > 0 && amount >= limit;
}

/* Whether a stall in this period would run into a limit, and so drop, reject or repeat messages by itself. Without
 * acks, the backlog would leave the broker, and be lost with a connection. */
static bool stall_does_harm(const struct scenario *scenario, const struct scenario_consumer *consumer,
                            struct load_period period)
{
    const struct scenario_queue *queue = &scenario->queues[consumer->queue];
    const struct queue_rules *rules = &queue->rules;
    uint32_t size_bytes = rules->memory_bytes;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        size_bytes = MAX(size_bytes, scenario->producers[i].size_bytes);
    double wait_ns = (double)(period.until_ns - period.from_ns), spread = 2; /* of random arrivals */
    double messages = spread * wait_ns * offered_to_queue(scenario, consumer->queue, period);
    double bytes = messages * size_bytes, all_bytes = spread * wait_ns * offered_rate(scenario, period) * size_bytes;
    bool times_out = reaches(wait_ns, (double)rules->consumer_timeout_ns) ||
                     reaches(wait_ns, (double)consumer->job_timeout_ns) ||
                     (queue->is_log && reaches(wait_ns, (double)consumer->member.poll_ns));
    bool expires =
        has_ttl_within(scenario, consumer->queue, (int64_t)wait_ns) || reaches(wait_ns, (double)queue->retention_ns);
    bool overflows = (rules->has_max_length && messages >= (double)rules->max_length) ||
                     (rules->has_max_bytes && bytes >= (double)rules->max_bytes) ||
                     reaches(bytes, (double)queue->retention_bytes);
    bool alarms = reaches(all_bytes, (double)scenario->alarms.memory_bytes) ||
                  reaches(all_bytes, (double)scenario->alarms.disk_bytes);
    return times_out || expires || overflows || alarms || (consumer->auto_ack && !queue->is_log);
}

static bool is_stallable(const struct fit *fit, const char *name)
{
    for (guint i = 0; i < fit->variants->len; i++) {
        const struct scenario *scenario = fit->variants->pdata[i];
        for (uint32_t group = 0; group < scenario->consumer_count; group++)
            if (g_str_equal(scenario->consumers[group].name, name) &&
                stall_does_harm(scenario, &scenario->consumers[group], fault_timing_faults(fit->timing)))
                return false;
    }
    return true;
}

static const struct scenario_queue *target_queue(const struct fit *fit, const struct scenario *scenario)
{
    return &scenario->queues[offered_busiest_queue(scenario, fault_timing_faults(fit->timing))];
}

static const struct scenario_queue *queue_named(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (g_str_equal(scenario->queues[i].name, name))
            return &scenario->queues[i];
    return NULL;
}

/* The faults hit the same queue in all variants that have it. */
static const struct scenario_queue *variant_queue(const struct fit *fit, const struct scenario *scenario)
{
    const struct scenario_queue *queue = queue_named(scenario, target_queue(fit, fit->example_scenario)->name);
    return queue != NULL ? queue : target_queue(fit, scenario);
}

static bool is_in_all_variants(const struct fit *fit, const struct scenario_queue *queue)
{
    for (guint i = 0; i < fit->variants->len; i++)
        if (queue_named(fit->variants->pdata[i], queue->name) == NULL)
            return false;
    return true;
}

/* Of the other replicas. A slow node that leads another queue would slow every design down, so such a node comes last.
 * A queue that only some variants have does not count, so that all meet the same fault. NODES_MAX: no follower. */
static uint32_t follower_of(const struct fit *fit, const struct scenario *scenario, const struct scenario_queue *queue)
{
    bool is_active = queue->replication == REPLICATION_ACTIVE; /* its $leader is its first running replica */
    node_set others = queue->replicas & ~node_bit(is_active ? nodes_first(queue->replicas) : queue->first);
    node_set idle = others;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (is_in_all_variants(fit, &scenario->queues[i]))
            idle &= ~node_bit(scenario->queues[i].first);
    return others != 0 ? nodes_first(idle != 0 ? idle : others) : NODES_MAX;
}

/* Records the queue that $follower leads, if it does. */
static void follower_note(const struct fit *fit, struct tree_node *root)
{
    const struct scenario *scenario = fit->example_scenario;
    uint32_t follower = follower_of(fit, scenario, target_queue(fit, scenario));
    for (const struct scenario_queue *queue = scenario->queues; queue < scenario->queues + scenario->queue_count;
         queue++)
        if (queue->first == follower && queue->replication != REPLICATION_ACTIVE)
            tree_put(tree_open(root, "generated"), "follower-leads", tree_text(queue->name, root->at));
}

/* A variant without replicas meets the failures of the example's nodes, if it has as many. */
static void node_targets_add(struct tree_node *targets, const struct fit *fit, const struct scenario *scenario)
{
    if (variant_queue(fit, scenario)->replication == REPLICATION_NONE &&
        scenario->node_count >= fit->example_scenario->node_count)
        scenario = fit->example_scenario;
    const struct scenario_queue *queue = variant_queue(fit, scenario);
    node_set others = queue->replicas & ~node_bit(queue->first);
    target_add(targets, "$replicas", "", scenario->nodes[queue->first].name);
    for (node_set left = others; left != 0; left &= left - 1)
        target_add(targets, "$replicas", "", scenario->nodes[nodes_first(left)].name);
    if (follower_of(fit, scenario, queue) != NODES_MAX)
        target_add(targets, "$follower", "", scenario->nodes[follower_of(fit, scenario, queue)].name);
    else /* the loader then says why there is none */
        target_add(targets, "$follower", "random followers of ", queue->name);
    const struct zones *zones = scenario->zones; /* without any, the loader says how to add them */
    target_add(targets, "$zone", "zone ", zones != NULL ? zones->names[zones->of_node[queue->first]] : "a");
}

static struct tree_node *targets_of(const struct fit *fit, const struct scenario *scenario)
{
    struct tree_node *targets = tree_collection(TREE_MAP, (struct place){0});
    target_add(targets, "$leader", "leader of ", variant_queue(fit, scenario)->name);
    node_targets_add(targets, fit, scenario);
    tree_put(targets, "$consumers", tree_collection(TREE_LIST, targets->at));
    tree_put(targets, "$stallable", tree_collection(TREE_LIST, targets->at));
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].stage == 0)
            target_add(targets, "$producers", "producer ", scenario->producers[i].name);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        target_add(targets, "$consumers", "consumer ", scenario->consumers[i].name);
        if (is_stallable(fit, scenario->consumers[i].name))
            target_add(targets, "$stallable", "consumer ", scenario->consumers[i].name);
    }
    return targets;
}

/* ---- the variants ---- */

static void scenario_release(void *scenario)
{
    scenario_free(scenario);
}

static void tree_release(void *tree)
{
    tree_free(tree);
}

/* Without their faults and fault sets. A variant that cannot be merged is NULL. */
static GPtrArray *variant_trees(const struct loading *loading, const struct tree_node *root, const char *const *sets)
{
    GPtrArray *trees = g_ptr_array_new_with_free_func(tree_release);
    struct loading quiet = {0};
    problems_init(&quiet.problems, loading->problems.file);
    struct tree_node *base = tree_copy(root);
    faults_remove(base);
    tree_remove(base, "fault-sets");
    struct tree_node *variants = tree_take(base, "variants");
    for (guint i = 0; i < tree_count(variants); i++)
        g_ptr_array_add(trees, variant_merge(&quiet, base, tree_key(variants, tree_name_at(variants, i)),
                                             tree_value_at(variants, i), sets));
    if (trees->len == 0)
        g_ptr_array_add(trees, tree_copy(base));
    tree_free(variants);
    tree_free(base);
    problems_clear(&quiet.problems);
    return trees;
}

/* The limit of T that one variant asks for. 0: none. */
static int64_t unit_limit_ns(const struct tree_node *tree, const struct scenario *scenario, bool is_table)
{
    const struct tree_node *broker = tree_get(tree, "broker");
    int64_t ns = is_table && scenario->broker.name ? REAL_UNIT_NS : 0;
    if (tree_get(broker, "fault-length"))
        g_free(value_duration(stored_tree_text(broker, "fault-length"), &ns));
    return ns;
}

/* The example is the last variant that replicates its busiest queue. `*ret_short` is for the sets that need no
 * detector, and owns only its targets. False: a variant is invalid. */
static bool fit_find(struct fit *fit, struct fit *ret_short, const struct loading *loading,
                     const struct tree_node *root, const char *const *sets, bool is_table)
{
    g_autoptr(GPtrArray) trees = variant_trees(loading, root, sets);
    fit->variants = g_ptr_array_new_with_free_func(scenario_release);
    for (guint i = 0; i < trees->len; i++) {
        struct scenario *scenario = trees->pdata[i] ? scenario_try(loading, trees->pdata[i], NULL) : NULL;
        if (!scenario)
            return false;
        g_ptr_array_add(fit->variants, scenario);
        fit->limit_ns = MAX(fit->limit_ns, unit_limit_ns(trees->pdata[i], scenario, is_table));
    }
    fit->limit_ns = fit->limit_ns > 0 ? fit->limit_ns : NS_NEVER;
    fit->timing = fault_timing_fit(fit->variants, fit->limit_ns);
    for (const char *const *set = loading->problems.sets; set && *set; set++)
        fit->keeps_duration |= g_str_has_prefix(*set, "duration=");
    guint example = trees->len - 1;
    while (example > 0 && target_queue(fit, fit->variants->pdata[example])->replication == REPLICATION_NONE)
        example--;
    fit->example = tree_copy(trees->pdata[example]);
    fit->example_scenario = fit->variants->pdata[example];
    fit->targets = targets_of(fit, fit->example_scenario);
    *ret_short = *fit;
    ret_short->limit_ns = MIN(fit->limit_ns, SHORT_UNIT_NS);
    ret_short->timing = fault_timing_fit(fit->variants, ret_short->limit_ns);
    ret_short->targets = targets_of(ret_short, fit->example_scenario);
    return true;
}

static void fit_clear(struct fit *fit)
{
    g_ptr_array_unref(fit->variants);
    tree_free(fit->example);
    tree_free(fit->targets);
}

/* ---- filling in ---- */

static gboolean time_fill(const GMatchInfo *match, GString *text, gpointer context)
{
    const struct fit *fit = context;
    g_autofree char *factor = g_match_info_fetch(match, 1);
    int64_t ns = llround(g_ascii_strtod(factor, NULL) * (double)fit->timing.unit_ns / NS_PER_MS) * NS_PER_MS;
    g_autofree char *time = duration_text(ns_later(ns, fit->delays ? fit->timing.start_ns : 0));
    g_string_append(text, time);
    return FALSE;
}

static struct tree_node *text_fill(const struct fit *fit, const char *text)
{
    g_autoptr(GRegex) times = g_regex_new(TIME_PATTERN, 0, 0, NULL);
    g_autofree char *timed = g_regex_replace_eval(times, text, -1, 0, 0, time_fill, (gpointer)fit, NULL);
    g_autoptr(GString) filled = g_string_new(timed);
    for (guint i = 0; i < tree_count(fit->targets); i++) {
        const GPtrArray *list = tree_value_at(fit->targets, i)->items;
        if (list->len == 1)
            g_string_replace(filled, tree_name_at(fit->targets, i), ((struct tree_node *)list->pdata[0])->text, 0);
    }
    return tree_text(filled->str, fit->targets->at);
}

/* The placeholder that an item of a list is, or has as one of its values. NULL: none. */
static struct tree_node *placeholder_in(const struct fit *fit, struct tree_node *item)
{
    for (guint i = 0; i <= tree_count(item); i++) {
        struct tree_node *value = i > 0 ? tree_value_at(item, i - 1) : item;
        if (value->kind == TREE_TEXT && tree_get(fit->targets, value->text))
            return value;
    }
    return NULL;
}

/* A list gets an item with a placeholder once for each of its targets.
 * NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static struct tree_node *node_fill(struct fit fit, const struct tree_node *node)
{
    if (node->kind == TREE_TEXT)
        return text_fill(&fit, node->text);
    struct tree_node *filled = tree_collection(node->kind, fit.targets->at);
    for (guint i = 0; i < tree_count(node); i++) {
        fit.delays = is_start_or_end(tree_name_at(node, i));
        tree_put(filled, tree_name_at(node, i), node_fill(fit, tree_value_at(node, i)));
    }
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len; i++) {
        struct tree_node *item = tree_copy(node->items->pdata[i]), *slot = placeholder_in(&fit, item);
        const GPtrArray *targets = slot ? tree_get(fit.targets, slot->text)->items : NULL;
        bool in_turn = g_str_equal(stored_tree_text(item, "in-turn"), "true");
        if (in_turn)
            tree_remove(item, "in-turn");
        for (guint at = 0; at < (slot ? targets->len : 1); at++) {
            struct fit own = fit;
            if (slot) {
                own.timing.start_ns += in_turn ? fit.timing.unit_ns / NS_PER_MS * at / targets->len * NS_PER_MS : 0;
                g_free(slot->text);
                slot->text = g_strdup(((const struct tree_node *)targets->pdata[at])->text);
            }
            g_ptr_array_add(filled->items, node_fill(own, item));
        }
        tree_free(item);
    }
    return filled;
}

/* ---- the window ---- */

static void time_default(struct tree_node *map, const char *key, int64_t ns)
{
    g_autofree char *text = duration_text(ns);
    if (!tree_get(map, key))
        tree_put(map, key, tree_text(text, map->at));
}

static struct fault_window standard_window(const struct fit *fit)
{
    struct fault_window window = fault_window_standard(fit->variants, fit->timing);
    if (fit->keeps_duration)
        window.until_ns = MAX(window.until_ns, fault_window_written(fit->variants).until_ns);
    return window;
}

/* What the set states itself stays. */
static void window_write(struct tree_node *set, struct fault_window window)
{
    if (window.offset_ns > 0)
        time_default(set, "load-offset", window.offset_ns);
    time_default(set, "warm-up", window.from_ns);
    time_default(set, "delivery-warm-up", window.delivery_from_ns - window.from_ns);
    time_default(set, "duration", window.until_ns);
    if (!tree_get(set, "drain") || tree_get(set, "drain")->kind == TREE_MAP)
        time_default(tree_open(set, "drain"), "for", window.drain_ns);
}

/* A set can state the start and the end of its window in T, which count from the start of `timing`. */
static void window_fill(struct fit fit, struct tree_node *filled, const struct tree_node *set)
{
    fit.delays = true;
    for (const char *const *key = (const char *const[]){"warm-up", "duration", NULL}; *key; key++)
        if (tree_get(set, *key))
            tree_put(filled, *key, node_fill(fit, tree_get(set, *key)));
}

static void window_read(struct fault_window *window, const struct tree_node *set)
{
    if (tree_get(set, "warm-up"))
        g_free(value_duration(stored_tree_text(set, "warm-up"), &window->from_ns));
    if (tree_get(set, "duration"))
        g_free(value_duration(stored_tree_text(set, "duration"), &window->until_ns));
    window->delivery_from_ns = MAX(window->delivery_from_ns, window->from_ns);
}

/* NS_NEVER: only a run can tell. */
static int64_t fault_last_end_ns(const struct scenario_fault *fault)
{
    bool lasts = fault->kind->ends_with != NULL;
    if (fault->when.given || fault->kind->in_turn || (lasts && !fault->ends))
        return NS_NEVER;
    int64_t begin_ns = fault->recurring ? fault->until_ns : variate_at(&fault->at, UINT64_MAX);
    return ns_later(begin_ns, lasts ? variate_at(&fault->length, UINT64_MAX) : 0);
}

/* An invalid preparation gets no room, because the loader will report it. */
static void preparation_fit(struct loading *loading, const struct fit *fit, const struct tree_node *faults,
                            struct fault_window *window)
{
    struct tree_node *tree = tree_copy(fit->example);
    tree_put(tree, "faults", tree_copy(faults));
    tree_remove(tree, "expect");
    tree_remove(tree, "duration");
    time_default(tree, "duration", window->until_ns);
    struct scenario *scenario = scenario_try(loading, tree, NULL);
    struct load_period period = {NS_NEVER, 0};
    for (uint32_t i = 0; scenario != NULL && i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        period.from_ns = MIN(period.from_ns, fault->recurring ? fault->from_ns : variate_at(&fault->at, 0));
        period.until_ns = MAX(period.until_ns, fault_last_end_ns(fault));
    }
    if (period.until_ns == NS_NEVER)
        problem_add(&loading->problems, faults->at,
                    "'prepare' must end at a known time: give each entry 'at', and 'for' or 'restart'. Or state the "
                    "set's 'delivery-warm-up'");
    else if (period.from_ns < period.until_ns)
        fault_window_prepare(window, fit->variants, fit->timing, period);
    g_clear_pointer(&scenario, scenario_free);
    tree_free(tree);
}

/* ---- the sets ---- */

static struct tree_node *set_fit(struct loading *loading, const struct fit *fit, const struct tree_node *set)
{
    struct tree_node *filled = set_is_template(set) ? node_fill(*fit, set) : tree_copy(set);
    const struct tree_node *preparation = tree_get(filled, "prepare");
    if (preparation && preparation->kind == TREE_LIST && preparation->items->len == 0)
        tree_remove(filled, "prepare");
    bool uses_unit = set_uses(set, TIME_PATTERN);
    if (!uses_unit && !set_needs_catch_up(filled))
        return filled;
    struct fault_window window = uses_unit ? standard_window(fit) : fault_window_written(fit->variants);
    window_fill(*fit, filled, set);
    window_read(&window, filled);
    if (set_needs_catch_up(filled))
        preparation_fit(loading, fit, tree_get(filled, "prepare"), &window);
    window_write(filled, window);
    if (uses_unit && !tree_get(filled, "load-ends") && !tree_get(fit->example, "load-ends"))
        tree_put(filled, "load-ends", tree_text("recovered", filled->at));
    return filled;
}

static void load_length_check(struct loading *loading, const struct fit *fit, const struct tree_node *root)
{
    int64_t needed_ns = fault_timing_faults(fit->timing).until_ns, offered_ns = NS_NEVER;
    g_autofree char *needed = duration_text(needed_ns);
    for (guint i = 0; i < fit->variants->len; i++)
        offered_ns = MIN(offered_ns, offered_until_ns(fit->variants->pdata[i]));
    if (offered_ns < needed_ns)
        problem_add(
            &loading->problems, tree_get(root, "producers")->at,
            "these faults need traffic for %s, but the producers stop earlier: give one a 'rate' without 'messages'",
            needed);
}

static bool has_zones(const struct fit *fit)
{
    for (guint i = 0; i < fit->variants->len; i++)
        if (((const struct scenario *)fit->variants->pdata[i])->zones != NULL)
            return true;
    return false;
}

/* Drops the rows that only come with a file and need zones. The row without faults needs no detector, so it gets the
 * short standard window. */
static void rows_fit(struct loading *loading, const struct fit *fit, const struct fit *short_fit,
                     struct tree_node *root, struct tree_node *rows)
{
    struct tree_node *sets = tree_get(root, "fault-sets");
    bool uses_unit = false;
    for (guint i = tree_count(rows); i-- > 0;) {
        g_autofree char *name = g_strdup(tree_name_at(rows, i));
        bool is_optional = g_str_equal(tree_value_at(rows, i)->text, FAULT_ROW_OF_FILE);
        if (is_optional && set_uses(tree_get(sets, name), ZONE_PATTERN) && !has_zones(fit)) {
            tree_remove(sets, name);
            tree_remove(rows, name);
        }
        uses_unit |= set_uses(tree_get(sets, name), TIME_PATTERN);
    }
    if (!uses_unit)
        return;
    load_length_check(loading, fit, root);
    window_write(tree_open(sets, FAULT_SET_NONE), standard_window(short_fit));
}

/* A variant whose targets differ from the example's gets its own lists of faults (fault_set_apply()). */
static void variant_set_fit(struct fit fit, const struct scenario *scenario, struct tree_node *variant,
                            const char *name, const struct tree_node *set)
{
    struct fit own = fit;
    own.targets = targets_of(&fit, scenario);
    for (const char *const *key = (const char *const[]){"prepare", "faults", NULL}; *key; key++) {
        if (!tree_get(set, *key) || tree_get(variant, "fault-sets"))
            continue;
        struct tree_node *shared = node_fill(fit, tree_get(set, *key)), *faults = node_fill(own, tree_get(set, *key));
        g_autofree char *shared_text = tree_inline(shared), *text = tree_inline(faults);
        if (!g_str_equal(shared_text, text))
            tree_put(tree_open(tree_open(tree_open(variant, "generated"), "own-targets"), name), *key,
                     tree_copy(faults));
        tree_free(shared);
        tree_free(faults);
    }
    tree_free(own.targets);
}

/* Lists the variants that would get a shorter T alone, because their verdicts then depend on their rivals. */
static void lengthening_note(const struct fit *fit, struct tree_node *root)
{
    const struct tree_node *variants = tree_get(root, "variants");
    struct tree_node *note = tree_collection(TREE_MAP, root->at);
    for (guint i = 0; i < tree_count(variants); i++) {
        g_autoptr(GPtrArray) alone = g_ptr_array_new();
        g_ptr_array_add(alone, fit->variants->pdata[i]);
        int64_t unit_ns = fault_timing_fit(alone, fit->limit_ns).unit_ns;
        g_autofree char *unit = duration_text(unit_ns);
        if (unit_ns < fit->timing.unit_ns)
            tree_put(tree_open(note, "alone"), tree_name_at(variants, i), tree_text(unit, root->at));
        else if (!tree_get(note, "for"))
            tree_put(note, "for", tree_text(tree_name_at(variants, i), root->at));
    }
    if (tree_get(note, "alone"))
        tree_put(tree_open(root, "generated"), "lengthened", tree_copy(note));
    tree_free(note);
}

/* Records the T that the faults would have without their limit. */
static void shortening_note(const struct fit *fit, struct tree_node *root)
{
    int64_t full_ns = fault_timing_fit(fit->variants, NS_NEVER).unit_ns;
    g_autofree char *full = duration_text(full_ns);
    if (full_ns > fit->timing.unit_ns)
        tree_put(tree_open(root, "generated"), "shortened-from", tree_text(full, root->at));
}

/* The gate compares these, because the filled sets also change with the settings. */
static void templates_note(struct tree_node *root)
{
    const struct tree_node *sets = tree_get(root, "fault-sets");
    for (guint i = 0; i < tree_count(sets); i++) {
        g_autofree char *text = tree_inline(tree_value_at(sets, i));
        if (set_is_template(tree_value_at(sets, i)) || set_needs_catch_up(tree_value_at(sets, i)))
            tree_put(tree_open(tree_open(root, "generated"), "templates"), tree_name_at(sets, i),
                     tree_text(text, root->at));
    }
}

static void sets_fit(struct loading *loading, const struct fit *long_fit, const struct fit *short_fit,
                     struct tree_node *root)
{
    struct tree_node *sets = tree_get(root, "fault-sets"), *variants = tree_get(root, "variants");
    const struct fit *longest = NULL; /* of the sets with times in T */
    for (guint i = 0; i < tree_count(sets); i++) {
        g_autofree char *name = g_strdup(tree_name_at(sets, i));
        const struct tree_node *set = tree_value_at(sets, i);
        const struct fit *fit = g_str_equal(stored_tree_text(set, "needs-detector"), "false") ? short_fit : long_fit;
        g_autofree char *unit = duration_text(fit->timing.unit_ns);
        if (set_is_template(set)) {
            struct tree_node *generated = tree_open(root, "generated");
            tree_put(tree_open(generated, "fault-sets"), name, tree_text(unit, root->at));
            tree_put(generated, "leader", text_fill(fit, "$leader"));
        }
        if (set_uses(set, "\\$follower\\b"))
            follower_note(fit, root);
        for (guint at = 0; at < tree_count(variants) && set_uses(set, TARGET_PATTERN); at++)
            variant_set_fit(*fit, fit->variants->pdata[at], tree_value_at(variants, at), name, set);
        if (set_uses(set, TIME_PATTERN) && longest != long_fit)
            longest = fit;
        tree_put(sets, name, set_fit(loading, fit, set));
    }
    if (longest == NULL)
        return;
    lengthening_note(longest, root);
    if (longest == long_fit)
        shortening_note(long_fit, root);
}

bool fault_templates_fit(struct loading *loading, struct tree_node *root, struct tree_node *rows,
                         const char *const *sets)
{
    const struct tree_node *written = tree_get(root, "fault-sets");
    bool any = false;
    for (guint i = 0; i < tree_count(written); i++) {
        const struct tree_node *set = tree_value_at(written, i);
        any |= set_is_template(set) || set_needs_catch_up(set);
        in_turn_check(loading, tree_name_at(written, i), tree_get(set, "prepare"));
        in_turn_check(loading, tree_name_at(written, i), tree_get(set, "faults"));
    }
    if (!any)
        return !problems_any(&loading->problems);
    struct fit fit = {0}, short_fit = {0};
    bool valid = fit_find(&fit, &short_fit, loading, root, sets, rows != NULL);
    if (valid && !rows)
        templates_note(root);
    if (valid) {
        rows_fit(loading, &fit, &short_fit, root, rows);
        sets_fit(loading, &fit, &short_fit, root);
    }
    tree_free(short_fit.targets);
    fit_clear(&fit);
    return valid && !problems_any(&loading->problems);
}
