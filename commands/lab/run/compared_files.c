/* `crashq compare a.yaml b.yaml`: joins several files into one scenario, in which each file is a variant. A file with
 * variants of its own contributes each of them. The result stores that scenario, so it repeats without the files. */
#include <string.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "commands/lab/run/internal.h"
#include "sim/scenario/load.h"
#include "sim/scenario/variants/file_variant.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define NAME_CHARACTERS G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-"
enum { NAME_BYTES_MAX = 40 }; /* of a variant */

/* ---- one file ---- */

static GPtrArray *piped_load(const char *other_file, const char *const *sets, GPtrArray **ret_problems,
                             bool *ret_io_error)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *text = text_file_read("-", &(gsize){0}, &error), *directory = g_path_get_dirname(other_file);
    g_autofree char *file =
        g_str_equal(directory, ".") ? g_strdup("stdin") : g_build_filename(directory, "stdin", NULL);
    if (text != NULL)
        return scenario_load_selected_text(file, text, sets, (struct scenario_selection){.variants = true},
                                           ret_problems);
    cli_say(stderr, "stdin: %s\n", error->message);
    *ret_io_error = error->code == TEXT_FILE_UNREADABLE;
    return NULL;
}

/* A baseline may still have the ignored setting that the current version corrects. */
static GPtrArray *outdated_load(const char *file, const char *const *sets)
{
    g_autoptr(GError) error = NULL;
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text = text_file_read(file, &(gsize){0}, &error);
    struct scenario_selection selection = {.variants = true};
    return text != NULL ? scenario_load_selected_text(file, text, sets, selection, &problems) : NULL;
}

/* A result may come from anywhere, and a real broker's scenario names programs to start. */
static bool stored_is_safe(const GPtrArray *scenarios, const char *path)
{
    for (guint i = 0; i < scenarios->len; i++)
        if (scenario_is_real(scenarios->pdata[i])) {
            cli_say(stderr,
                    "%s: this result is of a real broker, and crashq starts no program that a result names. "
                    "To simulate it, add --broker none\n",
                    path);
            return false;
        }
    return true;
}

GPtrArray *compared_file_load(const char *path, const char *other_file, const char *const *sets, bool notes,
                              int *ret_status)
{
    bool is_stored = g_file_test(path, G_FILE_TEST_IS_DIR), io_error = false;
    *ret_status = EXIT_USAGE;
    if (is_stored && !(directory_has(path, "result.json") && directory_has(path, "scenario.yaml"))) {
        cli_say(stderr,
                "%s: this directory holds no result with a scenario.yaml: name a scenario, or the result of "
                "'run' or 'compare'\n",
                path);
        return NULL;
    }
    g_autofree char *file = is_stored ? g_build_filename(path, "scenario.yaml", NULL) : g_strdup(path);
    g_autoptr(GPtrArray) problems = NULL;
    g_autoptr(GPtrArray) scenarios =
        other_file != NULL && g_str_equal(path, "-")
            ? piped_load(other_file, sets, &problems, &io_error)
            : scenario_load_selected(file, sets, (struct scenario_selection){.variants = true}, &problems, &io_error);
    bool is_baseline = other_file != NULL && !g_str_equal(path, other_file) && !g_str_equal(path, "-");
    if (scenarios == NULL && is_baseline)
        scenarios = outdated_load(file, sets);
    if (problems != NULL && (notes || scenarios == NULL))
        cli_problems_print(problems);
    if (io_error)
        *ret_status = EXIT_IO;
    return scenarios != NULL && (!is_stored || stored_is_safe(scenarios, path)) ? g_steal_pointer(&scenarios) : NULL;
}

struct scenario *variant_find(const GPtrArray *scenarios, const char *name)
{
    for (guint i = 0; i < scenarios->len; i++)
        if (g_str_equal(scenario_variant(scenarios->pdata[i]), name))
            return scenarios->pdata[i];
    return NULL;
}

/* ---- joining ---- */

void fault_sets_join(struct tree_node *root, const struct tree_node *source)
{
    const struct tree_node *sets = tree_get(source, "fault-sets"), *generated = tree_get(source, "generated");
    for (guint i = 0; i < tree_count(sets); i++) {
        const char *name = tree_name_at(sets, i);
        const struct tree_node *unit = tree_get(tree_get(generated, "fault-sets"), name);
        if (tree_get(tree_get(root, "fault-sets"), name) != NULL)
            continue;
        tree_put(tree_open(root, "fault-sets"), name, tree_copy(tree_value_at(sets, i)));
        if (unit != NULL && tree_get(generated, "leader") != NULL) { /* such a set need not suit the scenario */
            tree_put(tree_open(tree_open(root, "generated"), "fault-sets"), name, tree_copy(unit));
            tree_put(tree_get(root, "generated"), "leader", tree_copy(tree_get(generated, "leader")));
        }
    }
}

static void differing_sets_say(const struct tree_node *root, const struct scenario *base)
{
    const struct tree_node *sets = tree_get(base->source, "fault-sets");
    for (guint i = 0; i < tree_count(sets); i++) {
        const char *name = tree_name_at(sets, i);
        g_autofree char *own = tree_inline(tree_value_at(sets, i));
        g_autofree char *shared = tree_inline(tree_get(tree_get(root, "fault-sets"), name));
        if (!g_str_equal(own, shared))
            cli_say(stderr, "%s: note: an earlier file defines the fault set '%s' differently, and its set applies\n",
                    base->file, name);
    }
}

/* The file's name as a valid name of a variant, with its directory if another file has the same name. */
static char *file_label(const GPtrArray *files, guint index)
{
    const char *path = files->pdata[index];
    g_autofree char *own = g_path_get_basename(path);
    bool is_unique = true;
    for (guint i = 0; i < files->len; i++) {
        g_autofree char *other = g_path_get_basename(files->pdata[i]);
        is_unique &= i == index || !g_str_equal(own, other);
    }
    g_autofree char *directory = g_path_get_dirname(path), *parent = g_path_get_basename(directory);
    const char *dot = strrchr(own, '.');
    g_autofree char *label = g_strdup_printf("%s-%.*s", is_unique ? "" : parent,
                                             (int)(dot != NULL ? (size_t)(dot - own) : strlen(own)), own);
    g_strcanon(label, NAME_CHARACTERS, '-');
    return g_strdup(label + strcspn(label, G_CSET_A_2_Z G_CSET_a_2_z));
}

static char *variant_name(const struct tree_node *variants, const char *label, const char *variant)
{
    g_autofree char *name = g_strjoin("-", label, variant, NULL);
    bool is_usable = *label != '\0' && strlen(name) <= NAME_BYTES_MAX && !g_str_equal(name, SCENARIO_BASE) &&
                     tree_get(variants, name) == NULL;
    return is_usable ? g_steal_pointer(&name) : g_strdup_printf("file-%u", tree_count(variants) + 1);
}

/* Adds the scenarios of one file to `*root`, which the first file creates. */
static void file_join(struct tree_node **root, const GPtrArray *scenarios, const GPtrArray *files, guint index,
                      bool has_rows)
{
    const struct scenario *base = scenarios->pdata[0];
    g_autofree char *label = file_label(files, index);
    g_autofree char *directory = g_path_get_dirname(base->file), *first = g_path_get_dirname(files->pdata[0]);
    if (*root == NULL) {
        *root = scenario_written_tree(base->source, base);
        if (!g_str_equal(directory, first))
            recordings_anchor(base, *root);
    }
    if (has_rows) {
        fault_sets_join(*root, base->source);
        differing_sets_say(*root, base);
    }
    struct tree_node *variants = tree_open(*root, "variants");
    for (guint i = scenarios->len > 1; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        struct tree_node *tree = scenario_written_tree(base->source, scenario);
        if (!g_str_equal(directory, first))
            recordings_anchor(scenario, tree);
        g_autofree char *name = variant_name(variants, label, scenario->variant);
        tree_put(variants, name, file_variant_make(tree, files->pdata[index]));
    }
}

/* Returns the exit status. Each file reports its own problems, at its own lines. */
static int files_join(struct tree_node **ret_root, const GPtrArray *files, const char *const *sets, bool has_rows)
{
    int status = EXIT_HELD;
    g_autoptr(GString) name = g_string_new(NULL);
    for (guint i = 0; i < files->len; i++) {
        int problem;
        g_autoptr(GPtrArray) scenarios = compared_file_load(files->pdata[i], NULL, sets, !has_rows, &problem);
        const struct scenario *base = scenarios != NULL ? scenarios->pdata[0] : NULL;
        if (base != NULL && base->point_count > 0)
            cli_say(stderr, "%s: a file with 'vary' cannot be compared with other files: use --vary instead\n",
                    base->file);
        if (base == NULL || base->point_count > 0) {
            status = exit_worst(status, problem);
            continue;
        }
        file_join(ret_root, scenarios, files, i, has_rows);
        g_autofree char *label = file_label(files, i);
        g_string_append_printf(name, "%s%s", i > 0 ? " vs " : "", *label != '\0' ? label : base->name);
    }
    if (*ret_root != NULL)
        tree_put(*ret_root, "name", tree_text(name->str, (*ret_root)->at));
    return status;
}

GPtrArray *joined_files_load(const char *file, const struct tree_node *root, const char *const *sets,
                             struct scenario_selection selection, int *ret_status)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text = tree_yaml(root);
    GPtrArray *scenarios = scenario_load_selected_text(file, text, sets, selection, &problems);
    for (guint i = 0; scenarios == NULL && i < problems->len; i++) { /* its lines are in no file of the user */
        const struct scenario_problem *problem = problems->pdata[i];
        cli_say(stderr, "crashq: %s\n", problem->message);
    }
    *ret_status = scenarios != NULL ? EXIT_HELD : EXIT_USAGE;
    return scenarios;
}

GPtrArray *compared_files_load(const struct input_options *input, struct scenario_selection selection, int *ret_status)
{
    g_autoptr(GPtrArray) sets = g_ptr_array_new(), varied = g_ptr_array_new();
    for (const char **set = input->sets; *set != NULL; set++)
        g_ptr_array_add(g_str_has_prefix(*set, SCENARIO_VARY) ? varied : sets, (char *)*set);
    g_ptr_array_add(sets, NULL);
    g_ptr_array_add(varied, NULL);
    struct tree_node *root = NULL;
    GPtrArray *scenarios = NULL;
    *ret_status = files_join(&root, input->files, (const char *const *)sets->pdata, input->faults != NULL);
    if (*ret_status == EXIT_HELD)
        scenarios =
            joined_files_load(input->files->pdata[0], root, (const char *const *)varied->pdata, selection, ret_status);
    tree_free(root);
    return scenarios;
}

/* ---- what the files do not share ---- */

/* Producers count by their position, so that another name is no difference. */
static char *load_text(const struct scenario *scenario)
{
    static const char *const load_keys[] = {"count",    "rate",        "rate-unit", "rate-column", "every",
                                            "arrivals", "closed-loop", "messages",  "size",        NULL};
    const struct tree_node *producers = tree_get(scenario->tree, "producers");
    GString *text = g_string_new(NULL);
    const struct scenario *run = scenario->point_count > 0 ? scenario->points[0] : scenario; /* a set can change it */
    g_string_printf(text, "%" G_GINT64_FORMAT, (gint64)run->duration_ns);
    for (guint i = 0; i < tree_count(producers); i++)
        for (const char *const *key = load_keys; *key != NULL; key++) {
            const struct tree_node *value = tree_get(tree_value_at(producers, i), *key);
            g_autofree char *shown = value != NULL ? tree_inline(value) : g_strdup("");
            g_string_append_printf(text, ";%s", shown);
        }
    return g_string_free(text, FALSE);
}

static char *faults_text(const struct scenario *scenario)
{
    if (scenario->fault_count == 0)
        return g_strdup("");
    struct tree_node *faults = tree_copy(tree_get(scenario->tree, "faults"));
    for (guint i = 0; faults->kind == TREE_LIST && i < faults->items->len; i++)
        tree_remove(faults->items->pdata[i], "name");
    char *text = tree_inline(faults);
    tree_free(faults);
    return text;
}

static bool variants_differ(const GPtrArray *variants, char *(*text_of)(const struct scenario *scenario))
{
    g_autofree char *first = text_of(variants->pdata[0]);
    bool differ = false;
    for (guint i = 1; i < variants->len && !differ; i++) {
        g_autofree char *own = text_of(variants->pdata[i]);
        differ = !g_str_equal(first, own);
    }
    return differ;
}

void compared_files_json(struct json *json, const struct scenario *base, const GPtrArray *variants)
{
    const struct tree_node *written = tree_get(base->source, "variants");
    if (tree_count(written) == 0 || file_variant_file(tree_value_at(written, 0)) == NULL)
        return;
    json_open(json, "files", '{');
    json_bool(json, "load_differs", variants_differ(variants, load_text));
    json_bool(json, "faults_differ", variants_differ(variants, faults_text));
    json_close(json, '}');
}
