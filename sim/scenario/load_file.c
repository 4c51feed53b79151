/* Loads a file: reads it into a tree, applies the command line, and makes its scenarios (variants.c). If the file is
 * invalid, it tries again with --set only in the selected variants, and with typographic characters repaired. */
#include "sim/scenario/load.h"

#include <string.h>

#include "sim/scenario/designs.h"
#include "sim/scenario/keys/ignored.h"
#include "sim/scenario/source.h"
#include "sim/scenario/variants/candidates.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/variants/fault_templates.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/typing_repair.h"

/* A list with one problem that has no place. */
static GPtrArray *one_problem(const char *file, char *message)
{
    struct problems problems;
    problems_init(&problems, file);
    problem_take(&problems, (struct place){0}, message);
    GPtrArray *list = problems_list(&problems);
    problems_clear(&problems);
    return list;
}

struct repair {
    struct place first;
    const char *what;
};

struct attempt {
    const char *file;
    const char *const *sets;
    struct scenario_selection selection;
    const struct repair *repaired; /* NULL: the text is as it was written */
    struct ignored *ignored;
    bool served;
    bool scoped;       /* --set changes the selected variants, and not the scenario itself */
    GStrv shared_sets; /* `sets`, with "" for those that must not reach the other variants */
    struct loading loading;
};

static bool attempt_scope(void *context, struct tree_node *root, uint32_t index)
{
    struct attempt *attempt = context;
    const char *set = attempt->sets[index];
    if (attempt->selection.replication) /* these variants do not exist yet */
        return g_str_has_prefix(set, SET_OF_VARIANT);
    if (!attempt->scoped ||
        !set_lay_in_variants(root, attempt->selection.only, set, index + 1, &attempt->loading.problems))
        return false;
    attempt->shared_sets[index][0] = '\0';
    return true;
}

static GPtrArray *attempt_load(struct attempt attempt, const char *bytes, gsize length, GPtrArray **ret_problems)
{
    struct loading *loading = &attempt.loading;
    *loading = (struct loading){.directory = g_path_get_dirname(attempt.file), .served = attempt.served};
    loading->ignored = attempt.ignored;
    if (attempt.ignored)
        g_hash_table_remove_all(attempt.ignored->edits);
    loading->only = attempt.selection.only;
    problems_init(&loading->problems, attempt.file);
    loading->problems.sets = attempt.sets;
    attempt.shared_sets = attempt.selection.replication ? NULL : g_strdupv((char **)attempt.sets);
    const char *const *shared = (const char *const *)attempt.shared_sets;
    if (attempt.repaired)
        problem_note(&loading->problems, attempt.repaired->first, true, TYPED_NOTE, attempt.repaired->what);
    struct tree_node *root =
        source_read_scoped(bytes, length, attempt.sets, attempt_scope, &attempt, &loading->problems);
    if (tree_count(root) > 0 && attempt.selection.faults)
        faults_remove(root);
    if (tree_count(root) > 0 && attempt.selection.replication)
        designs_generate(loading, root, attempt.selection.replication, attempt.selection.faults != NULL);
    if (tree_count(root) > 0 && attempt.selection.faults && !problems_any(&loading->problems) &&
        candidates_generate(loading, root, shared))
        shared = NULL;
    if (tree_count(root) > 0 && attempt.selection.faults && !problems_any(&loading->problems))
        fault_sets_select(loading, root, &attempt.selection, shared);
    else if (tree_count(root) > 0 && !problems_any(&loading->problems))
        fault_templates_fit(loading, root, NULL, shared);
    GPtrArray *scenarios = root ? scenarios_bind(loading, root, shared) : NULL;
    *ret_problems = scenarios ? problems_notes(&loading->problems) : problems_list(&loading->problems);
    tree_free(root);
    g_strfreev(attempt.shared_sets);
    problems_clear(&loading->problems);
    g_free(loading->directory);
    return scenarios;
}

static gboolean problem_recurs(gconstpointer later, gconstpointer earlier)
{
    const struct scenario_problem *one = later, *other = earlier;
    return strstr(one->message, other->message) != NULL;
}

/* If both attempts have the same problems, the first one reports them without repeating them for each variant. */
static GPtrArray *scenarios_load(struct attempt attempt, const char *bytes, gsize length, GPtrArray **ret_problems)
{
    GPtrArray *scenarios = attempt_load(attempt, bytes, length, ret_problems);
    if (scenarios || !attempt.selection.variants || !attempt.sets || !attempt.sets[0])
        return scenarios;
    g_autoptr(GPtrArray) problems = NULL;
    attempt.scoped = true;
    scenarios = attempt_load(attempt, bytes, length, &problems);
    if (scenarios || !g_ptr_array_find_with_equal_func(problems, (*ret_problems)->pdata[0], problem_recurs, NULL)) {
        g_ptr_array_unref(*ret_problems);
        *ret_problems = g_steal_pointer(&problems);
    }
    return scenarios;
}

/* Names and descriptions can contain typographic characters on purpose, so only an invalid file is repaired. */
static GPtrArray *bytes_load(struct attempt attempt, const char *bytes, gsize length, GPtrArray **ret_problems)
{
    const char *file = attempt.file;
    GPtrArray *scenarios = scenarios_load(attempt, bytes, length, ret_problems);
    struct repair repair;
    g_autofree char *text = scenarios ? NULL : text_decode(bytes, length, &length, NULL);
    g_autofree char *repaired = text ? typed_repaired(text, length, &repair.first, &repair.what) : NULL;
    if (!repaired)
        return scenarios;
    g_autoptr(GPtrArray) remaining = NULL;
    attempt.repaired = &repair;
    scenarios = scenarios_load(attempt, repaired, strlen(repaired), &remaining);
    if (scenarios) {
        g_ptr_array_unref(*ret_problems);
        *ret_problems = g_steal_pointer(&remaining);
        return scenarios;
    }
    const struct scenario_problem *before = (*ret_problems)->pdata[0], *after = remaining->pdata[0];
    if (remaining->len != (*ret_problems)->len || !g_str_equal(before->message, after->message))
        g_ptr_array_extend_and_steal(
            *ret_problems, one_problem(file, g_strdup_printf("from line %u on, the file has %s: type plain ones",
                                                             repair.first.line, repair.what)));
    return NULL;
}

static bool notes_have(const GPtrArray *notes, const char *key)
{
    bool found = false;
    for (guint i = 0; i < notes->len && !found; i++) {
        const struct scenario_problem *note = notes->pdata[i];
        g_autofree char *own = ignored_key(note->line, note->column, note->message);
        found = note->is_note && g_str_equal(own, key);
    }
    return found;
}

/* The notes of the file without the rest of the command line: with only one --set, or for source 0 with none. */
static GPtrArray *notes_alone(const struct attempt *attempt, uint32_t source, const char *bytes, gsize length)
{
    const char *sets[] = {source > 0 ? attempt->sets[source - 1] : NULL, NULL};
    GPtrArray *notes = NULL;
    G_GNUC_UNUSED g_autoptr(GPtrArray) scenarios =
        bytes_load((struct attempt){.file = attempt->file, .sets = sets}, bytes, length, &notes);
    return notes;
}

/* A setting is an error if no variant uses it, and the rest of the command line is not the reason. See ignored.h. */
static GPtrArray *checked_load(struct attempt attempt, const char *bytes, gsize length, GPtrArray **ret_problems)
{
    g_autoptr(GHashTable) sources = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) alone = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GHashTable) edits = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct ignored ignored = {.sources = sources, .edits = edits, .runs_variants = attempt.selection.variants};
    attempt.ignored = &ignored;
    GPtrArray *scenarios = bytes_load(attempt, bytes, length, ret_problems);
    GHashTableIter each;
    gpointer key, source;
    g_hash_table_iter_init(&each, sources);
    while (g_hash_table_iter_next(&each, &key, &source)) {
        bool is_noted = notes_have(*ret_problems, key);
        if (is_noted && !g_hash_table_contains(alone, source))
            g_hash_table_insert(alone, source, notes_alone(&attempt, GPOINTER_TO_UINT(source) - 1, bytes, length));
        if (!is_noted || !notes_have(g_hash_table_lookup(alone, source), key))
            g_hash_table_iter_remove(&each);
    }
    if (g_hash_table_size(sources) == 0)
        return scenarios;
    g_ptr_array_unref(scenarios);
    g_ptr_array_unref(*ret_problems);
    ignored.reports = true;
    return bytes_load(attempt, bytes, length, ret_problems);
}

static GPtrArray *corrected_load(void *attempt, const char *text)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autoptr(GPtrArray) scenarios = checked_load(*(struct attempt *)attempt, text, strlen(text), &problems);
    return scenarios ? NULL : g_steal_pointer(&problems);
}

/* Loads a text that a user has written, and shows how to correct its lines. */
static GPtrArray *written_load(struct attempt attempt, const char *bytes, gsize length, GPtrArray **ret_problems)
{
    GPtrArray *scenarios = checked_load(attempt, bytes, length, ret_problems);
    g_autofree char *text = scenarios ? NULL : text_decode(bytes, length, &length, NULL);
    if (text)
        excerpts_add(*ret_problems, text, corrected_load, &attempt);
    return scenarios;
}

GPtrArray *scenario_load_all_bytes(const char *file, const char *bytes, gsize length, const char *const *sets,
                                   GPtrArray **ret_problems)
{
    return written_load((struct attempt){.file = file, .sets = sets}, bytes, length, ret_problems);
}

struct scenario *scenario_load_bytes(const char *file, const char *bytes, gsize length, const char *const *sets,
                                     GPtrArray **ret_problems)
{
    g_autoptr(GPtrArray) scenarios =
        bytes_load((struct attempt){.file = file, .sets = sets}, bytes, length, ret_problems);
    return scenarios ? g_ptr_array_steal_index(scenarios, 0) : NULL;
}

struct scenario *scenario_load_served_bytes(const char *file, const char *bytes, GPtrArray **ret_problems)
{
    g_autoptr(GPtrArray) scenarios =
        scenarios_load((struct attempt){.file = file, .served = true}, bytes, strlen(bytes), ret_problems);
    return scenarios ? g_ptr_array_steal_index(scenarios, 0) : NULL;
}

GPtrArray *scenario_load_all(const char *file, const char *const *sets, GPtrArray **ret_problems, bool *ret_io_error)
{
    return scenario_load_selected(file, sets, (struct scenario_selection){0}, ret_problems, ret_io_error);
}

GPtrArray *scenario_load_selected(const char *file, const char *const *sets, struct scenario_selection selection,
                                  GPtrArray **ret_problems, bool *ret_io_error)
{
    gsize length;
    g_autoptr(GError) error = NULL;
    g_autofree char *bytes = text_file_read(file, &length, &error);
    *ret_io_error = g_error_matches(error, TEXT_FILE_ERROR, TEXT_FILE_UNREADABLE);
    if (g_str_equal(file, "-"))
        file = "stdin"; /* for messages, and the name of a scenario without `name` */
    if (bytes)
        return written_load((struct attempt){.file = file, .sets = sets, .selection = selection}, bytes, length,
                            ret_problems);
    *ret_problems = one_problem(file, g_strdup(error->message));
    return NULL;
}

GPtrArray *scenario_load_selected_text(const char *file, const char *text, const char *const *sets,
                                       struct scenario_selection selection, GPtrArray **ret_problems)
{
    return bytes_load((struct attempt){.file = file, .sets = sets, .selection = selection}, text, strlen(text),
                      ret_problems);
}

static char *no_such_variant(const char *variant, const GPtrArray *scenarios)
{
    struct nearest nearest = {.text = variant};
    g_autoptr(GString) all = g_string_new(NULL);
    for (guint i = 1; i < scenarios->len; i++) {
        const struct scenario *scenario = g_ptr_array_index(scenarios, i);
        nearest_offer(&nearest, scenario->variant);
        g_string_append_printf(all, "%s%s", i > 1 ? ", " : "", scenario->variant);
    }
    g_autofree char *shown = problem_shown(variant);
    if (scenarios->len == 1)
        return g_strdup_printf("there is no variant '%s': the scenario has no 'variants:'", shown);
    return nearest.best ? g_strdup_printf("there is no variant '%s', did you mean '%s'?", shown, nearest.best)
                        : g_strdup_printf("there is no variant '%s'; the scenario has %s", shown, all->str);
}

static struct scenario *variant_take(GPtrArray *scenarios, const char *file, const char *variant,
                                     GPtrArray **ret_problems)
{
    if (g_strcmp0(variant, SCENARIO_BASE) == 0)
        variant = NULL;
    for (guint i = 0; scenarios && i < scenarios->len; i++) {
        struct scenario *base = g_ptr_array_index(scenarios, 0), *scenario = g_ptr_array_index(scenarios, i);
        if (g_strcmp0(scenario->variant, variant) != 0)
            continue;
        struct tree_node *source = g_steal_pointer(&base->source);
        scenario->source = source;
        return g_ptr_array_steal_index(scenarios, i);
    }
    if (scenarios) {
        g_ptr_array_unref(*ret_problems);
        *ret_problems = one_problem(file, no_such_variant(variant, scenarios));
    }
    return NULL;
}

static struct scenario_selection selection_of(const char *variant)
{
    return (struct scenario_selection){.variants = variant && !g_str_equal(variant, SCENARIO_BASE), .only = variant};
}

struct scenario *scenario_load_variant(const char *file, const char *variant, const char *const *sets,
                                       GPtrArray **ret_problems, bool *ret_io_error)
{
    g_autoptr(GPtrArray) scenarios =
        scenario_load_selected(file, sets, selection_of(variant), ret_problems, ret_io_error);
    return variant_take(scenarios, file, variant, ret_problems);
}

struct scenario *scenario_load_changed_all(const struct scenario *scenario, const char *const *sets,
                                           GPtrArray **ret_problems)
{
    g_autofree char *text = tree_yaml(scenario->source);
    const struct attempt attempt = {.file = scenario->file, .sets = sets, .selection = selection_of(scenario->variant)};
    g_autoptr(GPtrArray) scenarios = bytes_load(attempt, text, strlen(text), ret_problems);
    return variant_take(scenarios, scenario->file, scenario->variant, ret_problems);
}

struct scenario *scenario_load_changed(const struct scenario *scenario, const char *set, GPtrArray **ret_problems)
{
    return scenario_load_changed_all(scenario, (const char *[]){set, NULL}, ret_problems);
}

struct scenario *scenario_load(const char *file, const char *const *sets, GPtrArray **ret_problems, bool *ret_io_error)
{
    return scenario_load_variant(file, NULL, sets, ret_problems, ret_io_error);
}
