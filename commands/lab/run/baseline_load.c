/* Reads the two versions of a gate (baseline.h), and joins them into one scenario with the same failures for both. */
#include "commands/lab/run/baseline.h"

#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/variants/file_variant.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/scenario/zones.h"

/* ---- one version ---- */

/* The stored result of a gate stands for its current version. NULL: an error was printed. */
static const struct scenario *variant_choose(const GPtrArray *scenarios, const char *path, const char *only)
{
    const struct scenario *base = scenarios->pdata[0];
    if (tree_get(tree_get(base->source, "generated"), VARIANT_BASELINE) != NULL)
        only = VARIANT_CURRENT;
    if (scenarios->len == 1)
        return base;
    const struct scenario *chosen = only != NULL ? variant_find(scenarios, only) : NULL;
    if (chosen == NULL)
        cli_say(stderr,
                "%s: --baseline compares one design: add --only with one of this file's variants, such as '%s', or "
                "with 'base'\n",
                path, scenario_variant(scenarios->pdata[1]));
    return chosen;
}

static bool version_is_comparable(const struct scenario *scenario, const char *path)
{
    const char *obstacle = NULL;
    if (scenario->point_count > 0 && !sweep_is_matrix(scenario))
        obstacle = "compares one design, but this is a sweep: choose a value for each key of 'vary' with --set";
    else if (scenario->horizon_ns > 0)
        obstacle = "compares ordinary runs, but this scenario has a 'horizon': use a file without it";
    else if (scenario_is_real(scenario))
        obstacle = "works only with the simulator: add --broker none";
    if (obstacle != NULL)
        cli_say(stderr, "%s: --baseline %s\n", path, obstacle);
    return obstacle == NULL;
}

/* Standard input has only the YAML, so its relative names find the current version's files. */
static void piped_files_check(struct gate *gate, const struct scenario *scenario)
{
    struct tree_node *anchored = tree_copy(gate->trees[BASELINE]);
    recordings_anchor(scenario, anchored);
    g_autofree char *before = tree_inline(gate->trees[BASELINE]), *after = tree_inline(anchored);
    if (!g_str_equal(before, after))
        finding_add(gate, "files", OUTCOME_UNTESTED, "files",
                    g_strdup("the baseline comes from standard input, so it has read the current version's data files. "
                             "Check out the old version with its files, and give its path to --baseline"));
    tree_free(anchored);
}

/* Returns the exit status. The current version comes first, because standard input has no directory of its own. */
static int version_read(struct gate *gate, enum version_id version, const char *path, const struct input_options *input)
{
    int status;
    g_autoptr(GPtrArray) scenarios = compared_file_load(path, gate->file, input->sets, false, &status);
    if (scenarios == NULL)
        return status;
    const struct scenario *base = scenarios->pdata[0], *chosen = variant_choose(scenarios, path, input->only);
    if (chosen == NULL || !version_is_comparable(chosen, path))
        return EXIT_USAGE;
    if (version == CURRENT && input->only != NULL && scenarios->len == 1 &&
        variant_find(scenarios, input->only) == NULL) {
        cli_say(stderr, "%s: there is no variant '%s': remove --only\n", path, input->only);
        return EXIT_USAGE;
    }
    struct tree_node *tree = gate->trees[version] = scenario_written_tree(base->source, chosen);
    placement_forget(tree, base->source);
    fault_sets_join(tree, base->source);
    const struct tree_node *templates = tree_get(tree_get(base->source, "generated"), "templates");
    if (templates != NULL)
        tree_put(tree_open(tree, "generated"), "templates", tree_copy(templates));
    if (version == CURRENT)
        gate->file = g_strdup(base->file);
    g_autofree char *directory = g_path_get_dirname(base->file), *shared = g_path_get_dirname(gate->file);
    if (!g_str_equal(directory, shared))
        recordings_anchor(chosen, tree);
    if (version == BASELINE && g_str_equal(path, "-"))
        piped_files_check(gate, chosen);
    return EXIT_HELD;
}

struct scenario *gate_scenario(const struct gate *gate, enum version_id version, struct tree_node *faults)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct tree_node *tree = tree_copy(gate->trees[version]);
    tree_put(tree, "faults", faults);
    struct scenario *scenario = scenario_load_filled(gate->file, tree, &problems);
    tree_free(tree);
    return scenario;
}

/* ---- the same test for both ---- */

static void value_copy(struct tree_node *to, const struct tree_node *from, const char *key)
{
    if (tree_get(from, key) != NULL)
        tree_put(to, key, tree_copy(tree_get(from, key)));
}

static bool values_differ(const struct tree_node *one, const struct tree_node *other, const char *key)
{
    if (tree_get(one, key) == NULL || tree_get(other, key) == NULL)
        return tree_get(one, key) != tree_get(other, key);
    g_autofree char *text = tree_inline(tree_get(one, key)), *other_text = tree_inline(tree_get(other, key));
    return !g_str_equal(text, other_text);
}

/* Turns a version's top-level `faults` into a row. The current version gets a row only if its faults have changed. */
static void own_faults_list(struct tree_node *const *trees, enum version_id version)
{
    const struct tree_node *faults = tree_get(trees[version], "faults");
    bool is_new = version == CURRENT && values_differ(trees[BASELINE], trees[CURRENT], "faults");
    if (faults == NULL || tree_null(faults) || (faults->kind == TREE_LIST && faults->items->len == 0) ||
        (version == CURRENT && !is_new))
        return;
    value_copy(tree_open(tree_open(trees[version], "fault-sets"), is_new ? "new-faults" : "own-faults"), trees[version],
               "faults");
}

/* Both versions use the current `expect` of each fault set. A set that only the current version has keeps that
 * version's `duration`, because it may need the longer run. */
static void sets_share(struct tree_node *const *trees)
{
    const struct tree_node *sets = tree_get(trees[CURRENT], "fault-sets");
    for (guint i = 0; i < tree_count(sets); i++) {
        struct tree_node *own = tree_value_at(sets, i);
        struct tree_node *shared = tree_get(tree_get(trees[BASELINE], "fault-sets"), tree_name_at(sets, i));
        if (shared != NULL) {
            tree_remove(shared, "expect");
            value_copy(shared, own, "expect");
        } else if (tree_get(own, "duration") == NULL && values_differ(trees[BASELINE], trees[CURRENT], "duration")) {
            value_copy(own, trees[CURRENT], "duration");
        }
    }
    fault_sets_join(trees[BASELINE], trees[CURRENT]);
}

/* Both get the baseline's value, or else the current one. */
static void key_share(struct tree_node *baseline, struct tree_node *current, const char *key)
{
    value_copy(current, baseline, key);
    value_copy(baseline, current, key);
}

static void conditions_share(struct tree_node *const *trees)
{
    static const char *const window_keys[] = {"duration", "warm-up",     "delivery-warm-up",
                                              "drain",    "load-offset", "scale"};
    for (size_t i = 0; i < G_N_ELEMENTS(window_keys); i++)
        key_share(trees[BASELINE], trees[CURRENT], window_keys[i]);
    for (enum version_id version = 0; version < VERSIONS; version++) {
        const struct tree_node *measures = tree_get(trees[version], "measures");
        for (guint i = 0; i < tree_count(measures); i++)
            key_share(tree_open(trees[BASELINE], "measures"), tree_open(trees[CURRENT], "measures"),
                      tree_name_at(measures, i));
    }
}

/* Both versions are judged by the current expectations, so a stricter one that the baseline fails too is no regression.
 * The baseline does without those that name something it lacks. */
static void expectations_share(const struct gate *gate, struct tree_node *const *trees)
{
    const struct tree_node *wanted = tree_get(trees[CURRENT], "expect");
    if (tree_count(wanted) == 0 || !values_differ(trees[BASELINE], trees[CURRENT], "expect"))
        return;
    tree_remove(trees[BASELINE], "expect");
    for (guint i = 0; i < tree_count(wanted); i++) {
        g_autoptr(GPtrArray) problems = NULL;
        value_copy(tree_open(trees[BASELINE], "expect"), wanted, tree_name_at(wanted, i));
        struct scenario *scenario = scenario_load_filled(gate->file, trees[BASELINE], &problems);
        if (scenario == NULL)
            tree_remove(tree_get(trees[BASELINE], "expect"), tree_name_at(wanted, i));
        g_clear_pointer(&scenario, scenario_free);
    }
}

/* The versions' own failures run without --faults, and if --faults includes `standard`. */
static bool runs_own_faults(const struct input_options *input)
{
    return input->faults == NULL ||
           g_regex_match_simple("(^|,)\\s*" FAULT_SETS_STANDARD "\\s*(,|$)", input->faults, 0, 0);
}

static bool has_zone(const struct scenario *scenario, const char *name)
{
    for (uint32_t zone = 0; scenario != NULL && scenario->zones != NULL && zone < scenario->zones->count; zone++)
        if (g_str_equal(scenario->zones->names[zone], name))
            return true;
    return false;
}

/* The standard failures hit only the zone of the first leader, but a change can make any zone the critical one. */
static void zone_sets_add(struct tree_node *root, const struct gate *gate)
{
    struct scenario *current = gate_scenario(gate, CURRENT, tree_collection(TREE_LIST, root->at));
    struct scenario *old = gate_scenario(gate, BASELINE, tree_collection(TREE_LIST, root->at));
    for (uint32_t zone = 0; current != NULL && current->zones != NULL && zone < current->zones->count; zone++) {
        const char *name = current->zones->names[zone];
        bool is_standard = current->queue_count == 1 && current->zones->of_node[current->queues[0].first] == zone;
        if (is_standard || zone_nodes(current, zone) == 0 || !has_zone(old, name))
            continue;
        g_autofree char *row = g_strdup_printf("zone-%s-dies", name);
        g_autofree char *text = g_strdup_printf(
            "description: when zone %s dies\nfaults: [{at: uniform(0.4T..0.6T), power-off: zone %s, restart: 1T}]",
            name, name);
        tree_put(tree_open(root, "fault-sets"), row, stored_tree_parse(text));
    }
    g_clear_pointer(&current, scenario_free);
    g_clear_pointer(&old, scenario_free);
}

static struct tree_node *versions_join(const struct gate *gate, const struct input_options *input)
{
    struct tree_node *trees[VERSIONS] = {tree_copy(gate->trees[BASELINE]), tree_copy(gate->trees[CURRENT])};
    expectations_share(gate, trees);
    for (enum version_id version = 0; version < VERSIONS && runs_own_faults(input); version++)
        own_faults_list(trees, version);
    sets_share(trees);
    conditions_share(trees);
    struct tree_node *root = tree_copy(trees[BASELINE]), *variants = tree_open(root, "variants");
    if (input->faults != NULL && runs_own_faults(input))
        zone_sets_add(root, gate);
    value_copy(root, trees[CURRENT], "name");
    value_copy(root, trees[CURRENT], "description");
    tree_put(tree_open(root, "generated"), VARIANT_BASELINE, tree_text(gate->baseline, root->at));
    value_copy(tree_open(root, "generated"), tree_get(trees[CURRENT], "generated"), GENERATED_PLACED);
    tree_put(variants, VARIANT_BASELINE, file_variant_make(trees[BASELINE], gate->baseline));
    tree_put(variants, VARIANT_CURRENT, file_variant_make(trees[CURRENT], input->files->pdata[0]));
    return root;
}

/* As an argument of --faults. */
static char *rows_list(const struct tree_node *root, const struct input_options *input)
{
    const struct tree_node *sets = runs_own_faults(input) ? tree_get(root, "fault-sets") : NULL;
    GString *list = g_string_new(input->faults != NULL ? input->faults : FAULT_SET_NONE);
    for (guint i = 0; i < tree_count(sets); i++)
        g_string_append_printf(list, ",%s", tree_name_at(sets, i));
    return g_string_free(list, FALSE);
}

GPtrArray *gate_prepare(struct gate *gate, const struct input_options *input, const char *rows, int *ret_status)
{
    guarantees_compare(gate);
    safety_compare(gate);
    expectations_compare(gate);
    fault_sets_compare(gate);
    placement_share(gate);
    struct tree_node *root = versions_join(gate, input);
    g_autofree char *all_rows = rows_list(root, input), *text = tree_yaml(root);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario_selection selection = gate->selection;
    selection.faults = rows != NULL ? rows : all_rows;
    GPtrArray *scenarios = ret_status != NULL
                               ? joined_files_load(gate->file, root, NULL, selection, ret_status)
                               : scenario_load_selected_text(gate->file, text, NULL, selection, &problems);
    tree_free(root);
    return scenarios;
}

GPtrArray *gate_load(struct gate *gate, const struct input_options *input, struct scenario_selection selection,
                     int *ret_status)
{
    *ret_status = version_read(gate, CURRENT, input->files->pdata[0], input);
    if (*ret_status == EXIT_HELD)
        *ret_status = version_read(gate, BASELINE, gate->baseline, input);
    if (*ret_status != EXIT_HELD)
        return NULL;
    changes_find(gate);
    for (enum version_id version = 0; version < VERSIONS; version++)
        gate->written[version] = tree_copy(gate->trees[version]);
    gate->selection = selection;
    GPtrArray *scenarios = gate_prepare(gate, input, NULL, ret_status);
    if (scenarios == NULL && gate->accept != NULL)
        cli_say(stderr, "crashq: if the keys of --accept depend on others, accept these too, or their whole section\n");
    return scenarios;
}

void gate_clear(struct gate *gate)
{
    g_free(gate->file);
    for (enum version_id version = 0; version < VERSIONS; version++) {
        g_clear_pointer(&gate->trees[version], tree_free);
        g_clear_pointer(&gate->written[version], tree_free);
    }
    g_clear_pointer(&gate->changes, g_array_unref);
    g_clear_pointer(&gate->findings, g_array_unref);
}
