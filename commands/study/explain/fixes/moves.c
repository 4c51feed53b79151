/* See moves.h. The smallest change that passes would leave no margin, so quantities move in large steps. */
#include "commands/study/explain/fixes/moves.h"

#include <math.h>

#include "analysis/result/json.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/profiles/setting_names.h"
#include "sim/scenario/yaml/value.h"

enum { STEPS = 3, NODES_LEAST = 3 };
#define MARGIN 1.25                     /* a value must also pass if it is this much closer to the old one */
#define WAIT_LEAST_NS (100 * NS_PER_MS) /* a shorter timeout would not survive the pauses of a real machine */

/* ---- values ---- */

/* A count or a size begins with its number. NULL: the text is no quantity. */
static char *quantity_scaled(const char *text, double factor)
{
    if (durations_longest_ns(text) > 0)
        return durations_scaled(text, factor, &(int64_t){0});
    char *unit;
    double number = g_ascii_strtod(text, &unit);
    return number > 0 ? g_strdup_printf("%.0f%s", fmax(1, round(number * factor)), unit) : NULL;
}

/* A step of 0 gives nothing. A count goes down to 1 first, because that is the usual advice. */
static char *quantity_moved(const struct choice *choice, const char *from, bool up, guint step)
{
    static const double raised[STEPS] = {10, 100}, added[STEPS] = {2, 4, 10};
    static const double shortened[STEPS] = {0.2, 0.05}, reduced[STEPS] = {1e-9, 0.1};
    if (g_str_equal(from, "never") || g_str_equal(from, "unlimited"))
        return !up && step == 0 ? g_strdup(choice->finite) : NULL;
    int64_t from_ns = durations_longest_ns(from);
    bool is_dear = choice->role == CHOICE_CAPACITY || g_str_equal(choice->name, "attempts");
    double factor = (up ? is_dear ? added : raised : from_ns > 0 ? shortened : reduced)[step];
    bool too_short = !up && from_ns > 0 && (double)from_ns * factor < (double)WAIT_LEAST_NS;
    return factor > 0 && !too_short ? quantity_scaled(from, factor) : NULL;
}

/* A value such as {background: 2m} counts as its first word. */
static char *word_moved(const struct choice *choice, const char *from, bool up)
{
    g_auto(GStrv) order = g_strsplit(choice->order, "|", -1);
    from += *from == '{';
    g_autofree char *word = g_strndup(from, strcspn(from, ":"));
    const char *to = order[up ? g_strv_length(order) - 1 : 0];
    bool is_ordered = g_strv_contains((const char **)order, word) || g_strv_contains((const char **)order, "*");
    return is_ordered && !g_str_equal(word, to) ? g_strdup(to) : NULL;
}

/* ---- the broker ---- */

bool plan_is_real(const GPtrArray *plan, const struct scenario *scenario, const struct scenario *changed)
{
    for (guint i = 0; i < plan->len; i++) {
        g_autofree char *refusal = profile_setting_refusal(changed, change_at(plan, i)->path, change_at(plan, i)->to);
        if (refusal != NULL)
            return false;
    }
    return evidence_lack(changed) == NULL || g_strcmp0(evidence_lack(changed), evidence_lack(scenario)) == 0;
}

GPtrArray *plan_real_settings(const GPtrArray *plan, const struct scenario *changed)
{
    GPtrArray *texts = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < plan->len; i++) {
        g_autofree char *text = profile_setting_text(changed, change_at(plan, i)->path, change_at(plan, i)->to);
        if (text != NULL && !g_ptr_array_find_with_equal_func(texts, text, g_str_equal, NULL))
            g_ptr_array_add(texts, g_steal_pointer(&text));
    }
    return texts;
}

/* ---- moves ---- */

static void change_free(void *data)
{
    struct change *change = data;
    g_free(change->path);
    g_free(change->from);
    g_free(change->to);
    g_free(change->tighter);
    g_free(change);
}

static bool counts_workers(const struct setting *setting)
{
    return setting->key->place == IN_CONSUMER && g_str_equal(setting->key->name, "count");
}

/* Workers get their margin from a higher load (fix_stress.h). */
static char *tighter_set(const struct setting *setting, const struct change *change)
{
    bool up = change->direction == &change->choice->up;
    g_autofree char *nearer =
        change->choice->order == NULL ? quantity_scaled(change->to, up ? 1 / MARGIN : MARGIN) : NULL;
    bool has_margin = nearer != NULL && !counts_workers(setting) && !g_str_equal(change->choice->name, "partitions");
    return has_margin ? g_strconcat(change->path, "=", nearer, NULL) : NULL;
}

/* Takes `change.to`, which can be NULL. */
static void change_add(GPtrArray *move, const struct scenario *scenario, const struct setting *setting,
                       struct change change)
{
    change.path = g_strdup(setting->path);
    change.from = setting_value(setting);
    bool applies = change.to != NULL && !g_str_equal(change.from, change.to) &&
                   profile_setting_support(scenario, setting->path, change.to) != SUPPORT_NONE;
    change.tighter = applies ? tighter_set(setting, &change) : NULL;
    struct change *added = g_memdup2(&change, sizeof change);
    if (applies)
        g_ptr_array_add(move, added);
    else
        change_free(added);
}

static const struct choice *choice_named(const char *name)
{
    const struct choice *choice = choices;
    while (!g_str_equal(choice->name, name))
        choice++;
    return choice;
}

/* A member of a log's group works only if it has a partition. */
static void partitions_add(GPtrArray *move, const struct scenario *scenario, const GArray *settings,
                           const struct setting *count, const char *workers)
{
    const struct choice *choice = choice_named("partitions");
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *one = &g_array_index(settings, struct setting, i);
        bool is_changed = false;
        for (guint at = 0; at < move->len; at++)
            is_changed |= g_str_equal(change_at(move, at)->path, one->path);
        if (g_str_equal(one->key->name, choice->name) && g_str_equal(one->entry, tree_get(count->map, "queue")->text) &&
            !is_changed && g_ascii_strtod(one->node->text, NULL) < g_ascii_strtod(workers, NULL))
            change_add(move, scenario, one, (struct change){.to = g_strdup(workers), NULL, choice, &choice->up});
    }
}

/* Each replica needs a node, and a queue that becomes replicated needs three to survive the loss of one. */
static void nodes_add(GPtrArray *move, const struct scenario *scenario, const GArray *settings)
{
    const struct change *first = change_at(move, 0);
    const struct choice *choice = choice_named("nodes");
    bool replicates =
        g_str_equal(first->choice->name, "replication") || g_str_has_suffix(first->choice->name, "replicas");
    for (guint i = 0; replicates && scenario->node_count < NODES_LEAST && i < settings->len; i++) {
        const struct setting *one = &g_array_index(settings, struct setting, i);
        g_autofree char *from = one->key == key_find(choice->place, choice->name) ? setting_value(one) : NULL;
        if (from != NULL)
            change_add(move, scenario, one,
                       (struct change){.to = word_moved(choice, from, true), NULL, choice, &choice->up});
    }
}

/* The consumers of a log poll, and an autoscaler decides the number of its workers. */
static bool is_overruled(const struct setting *setting)
{
    if (g_str_equal(setting->key->name, "prefetch"))
        return tree_get(setting->map, "poll-records") != NULL;
    return counts_workers(setting) && tree_get(setting->map, "autoscale") != NULL;
}

static GPtrArray *move_new(const struct scenario *scenario, const GArray *settings, const struct choice *choice,
                           bool up, guint step)
{
    GPtrArray *move = g_ptr_array_new_with_free_func(change_free);
    const struct key *key = key_find(choice->place, choice->name);
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *one = &g_array_index(settings, struct setting, i);
        if (one->key != key || is_overruled(one))
            continue;
        g_autofree char *from = setting_value(one);
        g_autofree char *to =
            choice->order != NULL ? word_moved(choice, from, up) : quantity_moved(choice, from, up, step);
        change_add(move, scenario, one,
                   (struct change){.to = g_strdup(to), NULL, choice, up ? &choice->up : &choice->down});
        if (counts_workers(one) && to != NULL)
            partitions_add(move, scenario, settings, one, to);
    }
    if (move->len > 0)
        nodes_add(move, scenario, settings);
    return move;
}

static bool plans_equal(const GPtrArray *plan, const GPtrArray *other)
{
    g_auto(GStrv) sets = plan_sets(plan, false), others = plan_sets(other, false);
    return g_strv_equal((const char **)sets, (const char **)others);
}

GPtrArray *moves_of(const struct scenario *scenario)
{
    GPtrArray *moves = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GArray) settings = settings_of(scenario->tree);
    for (const struct choice *choice = choices; choice->name != NULL; choice++)
        for (guint way = 0; way < 2 * STEPS; way++) {
            bool up = way >= STEPS;
            if ((up ? choice->up : choice->down).cost == NULL || (choice->order != NULL && way % STEPS > 0))
                continue;
            g_autoptr(GPtrArray) move = move_new(scenario, settings, choice, up, way % STEPS);
            if (move->len > 0 && (moves->len == 0 || !plans_equal(move, moves->pdata[moves->len - 1])))
                g_ptr_array_add(moves, g_steal_pointer(&move));
        }
    return moves;
}

/* ---- plans ---- */

bool plan_add(GPtrArray *plan, const GPtrArray *other)
{
    g_autoptr(GHashTable) paths = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < plan->len; i++)
        g_hash_table_add(paths, change_at(plan, i)->path);
    for (guint i = 0; i < other->len; i++)
        if (g_hash_table_contains(paths, change_at(other, i)->path))
            return false;
    g_ptr_array_extend(plan, (GPtrArray *)(guintptr)other, NULL, NULL);
    return true;
}

GPtrArray *plan_join(const GPtrArray *plan, const GPtrArray *other)
{
    g_autoptr(GPtrArray) joined = g_ptr_array_new();
    return plan_add(joined, plan) && (other == NULL || plan_add(joined, other)) ? g_steal_pointer(&joined) : NULL;
}

char **plan_sets(const GPtrArray *plan, bool tight)
{
    GPtrArray *sets = g_ptr_array_new();
    for (guint i = 0; i < plan->len; i++)
        g_ptr_array_add(sets, g_strconcat(change_at(plan, i)->path, "=", change_at(plan, i)->to, NULL));
    for (guint i = 0; tight && i < plan->len; i++)
        if (change_at(plan, i)->tighter != NULL)
            g_ptr_array_add(sets, g_strdup(change_at(plan, i)->tighter));
    g_ptr_array_add(sets, NULL);
    return (char **)g_ptr_array_free(sets, FALSE);
}

void plan_json(struct json *json, const GPtrArray *plan)
{
    json_open(json, "changes", '[');
    for (guint i = 0; i < plan->len; i++) {
        const struct change *change = change_at(plan, i);
        json_open(json, NULL, '{');
        json_string(json, "key", change->path);
        json_string(json, "from", change->from);
        json_string(json, "to", change->to);
        json_string(json, "cost", change->direction->cost);
        json_close(json, '}');
    }
    json_close(json, ']');
}
