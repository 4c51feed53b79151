/* See stress_sets.h. */
#include "commands/study/explain/fixes/stress_sets.h"

#include "models/base/units.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

static const char *const length_keys[] = {"for", "restart", "duration", "mttr", NULL};
static const char *const spacing_keys[] = {"at", "every", "from", "until", "mtbf", NULL};

/* Takes the text. */
static void text_replace(struct tree_node *node, char *text)
{
    g_free(node->text);
    node->text = text;
}

/* Takes the value. */
static void set_add(GPtrArray *sets, const char *path, struct tree_node *value)
{
    g_autofree char *text = tree_inline(value);
    g_ptr_array_add(sets, g_strconcat(path, "=", text, NULL));
    tree_free(value);
}

/* ---- the load ---- */

/* False: it is no rate, but the name of a file. */
static bool rate_raise(struct tree_node *rate, double factor)
{
    int64_t interval_ns = 0;
    g_autofree char *problem = rate->kind == TREE_TEXT ? value_rate(rate->text, &interval_ns) : NULL;
    if (problem != NULL || interval_ns <= 0)
        return false;
    char per_day[G_ASCII_DTOSTR_BUF_SIZE]; /* with this unit, a few decimals suffice for any rate */
    g_ascii_formatd(per_day, sizeof per_day, "%.3f", factor * 86400 * (double)NS_PER_S / (double)interval_ns);
    text_replace(rate, g_strconcat(per_day, "/d", NULL));
    return true;
}

/* False: it has no durations. */
static bool time_scale(struct tree_node *time, double factor)
{
    int64_t longest_ns = 0;
    if (time->kind == TREE_TEXT)
        text_replace(time, durations_scaled(time->text, factor, &longest_ns));
    return longest_ns > 0;
}

/* A rate, or each one of a curve. */
static bool rates_raise(struct tree_node *load, double factor)
{
    for (guint point = 0; point < tree_count(load); point++)
        rate_raise(tree_value_at(load, point), factor);
    return tree_count(load) > 0 || rate_raise(load, factor);
}

/* Scales a key in each group of a section. Returns the number of groups in which that was possible. */
static guint groups_scale(GPtrArray *sets, const struct tree_node *written, const char *section, const char *key,
                          bool (*scale)(struct tree_node *value, double factor), double factor)
{
    const struct tree_node *groups = tree_get(written, section);
    guint before = sets->len;
    for (guint i = 0; i < tree_count(groups); i++) {
        const char *name = tree_name_at(groups, i);
        const struct tree_node *old = tree_get(tree_value_at(groups, i), key);
        struct tree_node *value = old != NULL ? tree_copy(old) : NULL;
        g_autofree char *path =
            g_strdup_printf(path_name_is_plain(name) ? "%s.%s.%s" : "%s.\"%s\".%s", section, name, key);
        if (value != NULL && scale(value, factor))
            set_add(sets, path, g_steal_pointer(&value));
        g_clear_pointer(&value, tree_free);
    }
    return sets->len - before;
}

void load_raise(GPtrArray *sets, const struct tree_node *written, double factor)
{
    guint raised = groups_scale(sets, written, "producers", "rate", rates_raise, factor);
    raised += groups_scale(sets, written, "producers", "every", time_scale, 1 / factor);
    if (raised < tree_count(tree_get(written, "producers")))
        groups_scale(sets, written, "consumers", "service", time_scale, factor);
}

/* ---- the faults ---- */

/* A copy of the list; NULL: the scenario has none. */
static struct tree_node *faults_copy(const struct tree_node *written)
{
    const struct tree_node *faults = tree_get(written, "faults");
    return faults != NULL && faults->kind == TREE_LIST && faults->items->len > 0 ? tree_copy(faults) : NULL;
}

/* The values (struct tree_node) of these keys in all faults, also inside `chaos` and `failures`. */
static GPtrArray *times_of(const struct tree_node *faults, const char *const *names)
{
    GPtrArray *times = g_ptr_array_new();
    for (guint i = 0; i < faults->items->len; i++) {
        const struct tree_node *fault = faults->items->pdata[i];
        const struct tree_node *maps[] = {fault, tree_get(fault, "chaos"), tree_get(fault, "failures")};
        for (size_t map = 0; map < G_N_ELEMENTS(maps); map++)
            for (const char *const *name = names; *name != NULL; name++) {
                struct tree_node *time = tree_get(maps[map], *name);
                if (time != NULL && time->kind == TREE_TEXT && durations_longest_ns(time->text) > 0)
                    g_ptr_array_add(times, time);
            }
    }
    return times;
}

void faults_lengthen(GPtrArray *sets, const struct tree_node *written, double factor)
{
    struct tree_node *faults = faults_copy(written);
    if (faults == NULL)
        return;
    g_autoptr(GPtrArray) times = times_of(faults, length_keys);
    bool is_alone = faults->items->len == 1 && tree_get(faults->items->pdata[0], "at") != NULL;
    if (!is_alone)
        g_ptr_array_extend_and_steal(times, times_of(faults, spacing_keys));
    for (guint i = 0; i < times->len; i++)
        time_scale(times->pdata[i], factor);
    set_add(sets, "faults", faults);
}

bool faults_outlast(GPtrArray *sets, const struct tree_node *written, int64_t length_ns)
{
    struct tree_node *faults = faults_copy(written);
    if (faults == NULL)
        return false;
    g_autoptr(GPtrArray) lengths = times_of(faults, length_keys);
    for (guint i = 0; i < lengths->len; i++) {
        struct tree_node *length = lengths->pdata[i];
        text_replace(length, duration_text(MAX(durations_longest_ns(length->text), length_ns)));
    }
    for (guint i = 0; i < faults->items->len; i++) {
        struct tree_node *fault = faults->items->pdata[i];
        if (tree_get(fault, "every") == NULL)
            continue;
        tree_rename(fault, "every", "at");
        tree_remove(fault, "from");
        tree_remove(fault, "until");
    }
    set_add(sets, "faults", faults);
    return lengths->len > 0;
}
