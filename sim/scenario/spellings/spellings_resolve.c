/* Resolves the times and targets of faults, in the second step of spellings.h.
 *
 * An ending is an entry such as {at: 20s, heal: all} or {at: 20s, restart: n1}. A fault without a length of its own
 * lasts until the first later ending that names it. If that leaves any doubt, the ending is an error. */
#include <string.h>

#include "sim/scenario/keys/ignored.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/yaml/distribution.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/value.h"

#define NO_TIME INT64_C(-1)
#define OWN_LENGTH "remove this entry, and give each fault its own 'for' or 'restart'"

struct resolving {
    const struct tree_node *root;
    const struct loading *loading;
    struct problems *problems;
    bool changed;
};

/* ---- the bare name of a client group or a zone ---- */

static bool cluster_lists(const struct tree_node *root, const char *key, const char *name)
{
    const struct tree_node *list = tree_get(tree_get(root, "cluster"), key);
    for (guint i = 0; list && list->items && i < list->items->len; i++)
        if (g_strcmp0(((const struct tree_node *)list->items->pdata[i])->text, name) == 0)
            return true;
    return false;
}

/* "producer", "consumer" or "zone", if the name has no other meaning. Otherwise NULL. */
static const char *group_kind(const struct tree_node *root, const char *name)
{
    g_autofree char *group = g_strndup(name, strcspn(name, ".")); /* also of a member, such as worker.1 */
    bool produces = tree_get(tree_get(root, "producers"), group);
    bool consumes = tree_get(tree_get(root, "consumers"), group), is_zone = cluster_lists(root, "zones", name);
    bool may_be_node = cluster_lists(root, "nodes", name) || (name[0] == 'n' && g_ascii_isdigit(name[1]));
    if (produces + consumes + is_zone != 1 || (is_zone && may_be_node) || selector_is_keyword(name) ||
        tree_get(tree_get(root, "dependencies"), name))
        return NULL;
    return produces ? "producer" : consumes ? "consumer" : "zone";
}

static void name_qualify(struct resolving *resolving, GString *out, const char *text, size_t length)
{
    g_autofree char *name = g_strstrip(g_strndup(text, length));
    const char *kind = group_kind(resolving->root, name);
    size_t indent = strspn(text, " ");
    if (kind)
        g_string_append_printf(out, "%.*s%s %.*s", (int)indent, text, kind, (int)(length - indent), text + indent);
    else
        g_string_append_len(out, text, (gssize)length);
    resolving->changed |= kind != NULL;
}

/* `node` is a target, a link, a list of them, or NULL.
 * NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static void target_qualify(struct resolving *resolving, struct tree_node *node)
{
    for (guint i = 0; node && node->kind == TREE_LIST && i < node->items->len; i++)
        target_qualify(resolving, node->items->pdata[i]);
    if (!node || node->kind != TREE_TEXT)
        return;
    GString *text = g_string_new(NULL);
    const char *arrow = arrow_find(node->text), *rest = arrow ? strchr(arrow, '>') + 1 : node->text;
    if (arrow) {
        name_qualify(resolving, text, node->text, (size_t)(arrow - node->text));
        g_string_append_len(text, arrow, rest - arrow);
    }
    name_qualify(resolving, text, rest, strlen(rest));
    g_free(node->text);
    node->text = g_string_free(text, FALSE);
}

static struct tree_node *target_of(const struct tree_node *fault, const struct fault_kind *kind)
{
    if (!kind)
        return tree_get(fault, tree_get(fault, "heal") ? "heal" : "restart");
    struct tree_node *action = tree_get(fault, kind->keys[0].name);
    return kind->part ? tree_get(action, "of") : kind->impairs ? tree_get(fault, "of") : action;
}

/* ---- until ---- */

/* NO_TIME: the fault has no constant `at`. An invalid time counts as 0, because the loader reports it. */
static int64_t start_of(const struct tree_node *fault)
{
    int64_t ns = 0;
    if (!tree_get(fault, "at") || strchr(stored_tree_text(fault, "at"), '('))
        return NO_TIME;
    g_free(value_duration(stored_tree_text(fault, "at"), &ns));
    return ns;
}

static void length_put(struct tree_node *fault, const char *key, int64_t end_ns, struct place at)
{
    g_autofree char *length = duration_text(end_ns - start_of(fault));
    tree_put(fault, key, tree_text(length, at));
}

static void until_resolve(struct resolving *resolving, struct tree_node *fault, const char *length)
{
    if (!length || !tree_get(fault, "until") || tree_get(fault, "every"))
        return;
    if (tree_get(fault, "from") && !tree_get(fault, "at") && !tree_get(fault, "when") && !tree_get(fault, length))
        tree_rename(fault, "from", "at");
    if (start_of(fault) == NO_TIME)
        return;
    int64_t end_ns;
    struct place at = tree_get(fault, "until")->at;
    char *problem = value_duration(stored_tree_text(fault, "until"), &end_ns);
    if (problem)
        problem_take(resolving->problems, at, problem);
    else if (tree_get(fault, length))
        problem_add(resolving->problems, at, "the fault has both a length and 'until': remove one of them");
    else if (end_ns <= start_of(fault))
        problem_add(resolving->problems, at, "'until' must be later than the start: write 'for' if you mean a length");
    else
        length_put(fault, length, end_ns, at);
    tree_remove(fault, "until");
    resolving->changed = true;
}

/* ---- endings ---- */

struct ending {
    guint index;
    struct place at;
    int64_t time_ns;
    char *target;
    bool heals, heals_all;
    guint ended, restarted; /* faults; of them, those whose process was down */
    bool unsure;            /* it names a fault that has no constant time */
    bool contradicted;      /* by the length of a fault, which is reported */
};

static void ending_clear(void *ending)
{
    g_free(((struct ending *)ending)->target);
}

static char *target_text(const struct tree_node *target)
{
    return !target || target->kind == TREE_TEXT ? g_strdup(target ? target->text : "") : tree_inline(target);
}

/* {at: 20s, restart: 5s} is a fault whose action is missing. */
bool fault_is_ending(const struct tree_node *entry)
{
    const struct tree_node *target = target_of(entry, NULL);
    return target && (tree_get(entry, "at") || tree_get(entry, "time")) &&
           tree_count(entry) == (tree_get(entry, "name") ? 3 : 2) && !(target->text && g_ascii_isdigit(*target->text));
}

static void ending_add(struct resolving *resolving, GArray *endings, const struct tree_node *entry, guint index)
{
    const struct tree_node *target = target_of(entry, NULL), *at = tree_get(entry, "at");
    struct ending ending = {index, entry->at, .target = target_text(target), .heals = tree_get(entry, "heal")};
    ending.heals_all = ending.heals && (g_str_equal(ending.target, "all") || g_str_equal(ending.target, "true"));
    char *problem = value_duration(stored_tree_text(entry, "at"), &ending.time_ns);
    if (problem) {
        problem_take(resolving->problems, at ? at->at : entry->at, problem);
        ending.time_ns = DURATION_MAX_NS;
    }
    g_array_append_val(endings, ending);
}

/* Whether the fault's own length can reach beyond this time. */
static bool fault_outlasts(const struct tree_node *fault, const char *length, int64_t time_ns)
{
    struct variate lasts;
    g_autofree char *file = NULL, *problem = distribution_read(stored_tree_text(fault, length), &lasts, &file);
    if (problem || file || start_of(fault) == NO_TIME)
        return false;
    return variate_at(&lasts, UINT64_MAX) > time_ns - start_of(fault);
}

static void length_check(struct resolving *resolving, const struct tree_node *fault, const char *length,
                         struct ending *ending)
{
    struct place at = tree_get(fault, length)->at;
    if (!fault_outlasts(fault, length, ending->time_ns) || !place_is_users(resolving->loading, at))
        return;
    g_autofree char *time = duration_text(ending->time_ns);
    problem_add(resolving->problems, at,
                "this fault would outlast the 'heal' at %s: remove its '%s', so that it ends then", time, length);
    problem_remove_key(resolving->problems, fault, length);
    ending->contradicted = true;
}

/* A process that is down waits for an ending of its own, if it has one, and not for `heal: all`. */
static void fault_end(struct resolving *resolving, struct tree_node *fault, const struct fault_kind *kind,
                      GArray *endings)
{
    const char *length = fault_length_key(kind), *name = stored_tree_text(fault, "name");
    if (!length)
        return;
    g_autofree char *target = target_text(target_of(fault, kind));
    const char *const names[] = {target, kind->keys[0].name, name, NULL};
    bool down = g_str_equal(length, "restart");
    int64_t start_ns = start_of(fault);
    struct ending *first = NULL;
    for (guint i = 0; i < endings->len; i++) {
        struct ending *one = &g_array_index(endings, struct ending, i);
        bool named = one->heals_all || ((one->heals || down) && *one->target && g_strv_contains(names, one->target));
        if (!named || one->time_ns <= start_ns)
            continue;
        if (!first || (down && one->heals_all != first->heals_all ? first->heals_all : one->time_ns < first->time_ns))
            first = one;
    }
    if (first && tree_get(fault, length) && !down)
        length_check(resolving, fault, length, first);
    if (!first || tree_get(fault, length))
        return;
    first->ended++;
    first->restarted += down;
    first->unsure |= start_ns == NO_TIME;
    if (start_ns != NO_TIME)
        length_put(fault, length, first->time_ns, first->at);
}

/* NULL: it has one meaning. */
static const char *ending_problem(const struct ending *ending)
{
    if (ending->unsure)
        return "only a fault with a constant 'at' can end in a later entry: " OWN_LENGTH;
    if (ending->ended == 0 && ending->heals)
        return "'heal' finds no earlier fault to end: write 'heal: all' after a fault without 'for'";
    if (ending->ended == 0)
        return "no earlier fault has exactly this target: give that fault its own 'restart'. To restart a running "
               "node, write {stop: n1, restart: 5s}";
    if (ending->ended > 1 && !ending->heals_all)
        return "this entry could end several faults: " OWN_LENGTH;
    if (ending->restarted > 0 && ending->restarted < ending->ended)
        return "it is unclear whether 'heal: all' also restarts the processes that are down: " OWN_LENGTH;
    return NULL;
}

static void endings_resolve(struct resolving *resolving, GPtrArray *faults)
{
    g_autoptr(GArray) endings = g_array_new(FALSE, FALSE, sizeof(struct ending));
    g_array_set_clear_func(endings, ending_clear);
    bool understood = true; /* a misspelt action is reported, and may be what an ending refers to */
    for (guint i = 0; i < faults->len; i++)
        if (fault_is_ending(faults->pdata[i]))
            ending_add(resolving, endings, faults->pdata[i], i);
        else if (!spelled_fault_kind(faults->pdata[i]))
            understood = false;
    if (endings->len == 0)
        return;
    for (guint i = 0; i < faults->len; i++)
        fault_end(resolving, faults->pdata[i], spelled_fault_kind(faults->pdata[i]), endings);
    for (guint i = 0; i < endings->len && understood; i++) {
        const struct ending *ending = &g_array_index(endings, struct ending, i);
        if (ending_problem(ending) && !ending->contradicted)
            problem_add(resolving->problems, ending->at, "%s", ending_problem(ending));
    }
    for (guint i = endings->len; i-- > 0;)
        g_ptr_array_remove_index(faults, g_array_index(endings, struct ending, i).index);
    resolving->changed = true;
}

static struct tree_node *faults_resolve(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *written = tree_get(root, "faults");
    if (!written || written->kind != TREE_LIST || written->items->len > FAULTS_MAX)
        return NULL;
    struct resolving resolving = {.root = root, .loading = loading, .problems = &loading->problems};
    struct tree_node *faults = tree_copy(written);
    for (guint i = 0; i < faults->items->len; i++) {
        struct tree_node *fault = faults->items->pdata[i];
        const struct fault_kind *kind = spelled_fault_kind(fault);
        target_qualify(&resolving, target_of(fault, kind));
        target_qualify(&resolving, tree_get(tree_get(fault, "when"), "of"));
        until_resolve(&resolving, fault, fault_length_key(kind));
    }
    endings_resolve(&resolving, faults->items);
    struct tree_node *resolved = resolving.changed ? tree_copy(root) : NULL;
    if (resolved)
        tree_put(resolved, "faults", faults);
    else
        tree_free(faults);
    return resolved;
}

struct tree_node *spellings_resolve(struct loading *loading, const struct tree_node *root)
{
    struct tree_node *values = spelled_values_resolve(root), *faults = faults_resolve(loading, values ? values : root);
    if (!faults)
        return values;
    tree_free(values);
    return faults;
}
