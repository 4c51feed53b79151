/* Converts the tree of one scenario into a struct scenario. bind.c reads simple keys by the table of keys, and the
 * load_* files read the others. Loading continues after a problem, in order to report all of them. */
#include "sim/scenario/load.h"

#include <string.h>

#include "models/base/limits.h"
#include "models/base/units.h"
#include "sim/scenario/derived/load_sample.h"
#include "sim/scenario/changing_load.h"
#include "sim/scenario/consumer_type.h"
#include "sim/scenario/designs.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/sections/load_jobs.h"
#include "sim/scenario/sections/load_pipeline.h"
#include "sim/scenario/sections/load_zones.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/validation/simulator_only.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/value.h"

enum { WINDOWS_MAX = 1 << 25 }; /* all windows are kept in memory; a year has this many seconds */

static void windows_check(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    const struct tree_node *measures = tree_get(root, "measures"), *duration = tree_get(root, "duration");
    const struct tree_node *window = measures && measures->kind == TREE_MAP ? tree_get(measures, "window") : NULL;
    bool chosen = window && window->kind == TREE_TEXT &&
                  !g_str_equal(window->text, key_find(IN_MEASURES, "window")->fallback); /* --explain writes defaults */
    if (chosen && scenario->window_ns > scenario->duration_ns) {
        g_autofree char *most = duration_text(scenario->duration_ns);
        problem_note(&loading->problems, window->at, true,
                     "the window is longer than the load phase, and is shortened to %s", most);
        scenario->window_ns = scenario->duration_ns;
    }
    if (scenario->window_ns > 0 && scenario->duration_ns / scenario->window_ns > WINDOWS_MAX)
        problem_add(&loading->problems,
                    (window     ? window
                     : duration ? duration
                                : root)
                        ->at,
                    "more than %d windows in the load phase: use longer windows or a shorter duration", WINDOWS_MAX);
}

/* Each queue reserves room for all its operations. */
static void operations_check(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    uint32_t most = MAX(OPERATIONS_OF_NODE_MAX / MAX(scenario_queue_total(scenario), 1), UINT16_MAX + 1);
    if (scenario->sizes.operations > most)
        problem_add(&loading->problems, tree_get(tree_get(tree_get(root, "cluster"), "sizes"), "operations")->at,
                    "with this many queues, 'operations' can be at most %u", most);
}

static void contradictions_check(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    const struct tree_node *warm_up = tree_get(root, "warm-up"), *duration = tree_get(root, "duration");
    if (scenario->delivery_warm_up_ns > 0)
        warm_up = tree_get(root, "delivery-warm-up");
    if (scenario->warm_up_ns >= scenario->duration_ns)
        problem_add(&loading->problems, (warm_up ? warm_up : duration)->at,
                    "the warm-up must be shorter than 'duration'");
    windows_check(loading, root);
    operations_check(loading, root);
    static const char *const needed[] = {"queues", "producers"};
    for (size_t i = 0; i < G_N_ELEMENTS(needed) && !bind_has_unknown(IN_SCENARIO, root); i++) {
        const struct tree_node *names = tree_get(root, needed[i]);
        if (!names || (names->kind == TREE_MAP && names->items->len == 0))
            problem_add(&loading->problems, names ? names->at : root->at, "the scenario has no %s: add at least one",
                        needed[i]);
    }
}

static void name_read(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *node = tree_get(root, "name");
    const char *given = node ? bind_text(loading, node, "name") : NULL;
    struct scenario *scenario = loading->scenario;
    g_autofree char *base = g_path_get_basename(scenario->file), *name = text_escaped(given ? given : base, "");
    char *ending = given ? NULL : strrchr(name, '.');
    if (ending && ending != name)
        *ending = '\0';
    scenario->name = scenario->variant ? g_strdup_printf("%s (%s)", name, scenario->variant) : g_strdup(name);
}

/* A section above its limit is the only problem to report, because each reference to it would be another one. */
static bool section_fits(struct loading *loading, const struct tree_node *root, const char *key, guint most)
{
    const struct tree_node *section = tree_get(root, key);
    guint beyond = section && section->kind == TREE_MAP ? 2 * most : most;
    if (!section || !section->items || section->items->len <= beyond)
        return true;
    const struct tree_node *entry = g_ptr_array_index(section->items, beyond);
    problem_add(&loading->problems, entry->at, "a scenario can have at most %u %s", most, key);
    return false;
}

/* The default is `auto` and not a time, because a time changed the meaning of max-outage in earlier formats. */
static void deadline_settle(struct scenario *scenario)
{
    scenario->sets_deadline = scenario->deadline_ns != 0;
    if (!scenario->sets_deadline)
        scenario->deadline_ns = DEADLINE_DEFAULT_NS;
}

static void real_run_check(struct loading *loading, const struct tree_node *root)
{
    struct place at;
    const char *setting = simulator_only_setting(loading->scenario, root, &at);
    if (setting != NULL && (loading->served || loading->scenario->broker.name != NULL))
        problem_add(&loading->problems, at, SIMULATOR_ONLY_ERROR, setting);
}

static void sections_read(struct loading *loading, const struct tree_node *root)
{
    if (root->kind != TREE_MAP) {
        problem_add(&loading->problems, root->at, "a scenario consists of keys and values, such as 'duration: 60s'");
        return;
    }
    if (!section_fits(loading, root, "queues", QUEUES_MAX) ||
        !section_fits(loading, root, "exchanges", EXCHANGES_MAX) ||
        !section_fits(loading, root, "dependencies", DEPENDENCIES_MAX) ||
        !section_fits(loading, root, "bindings", BINDINGS_MAX))
        return;
    bind_fields(loading, IN_SCENARIO, root, loading->scenario);
    deadline_settle(loading->scenario);
    loading->scenario->warm_up_ns = ns_later(loading->scenario->warm_up_ns, loading->scenario->delivery_warm_up_ns);
    name_read(loading, root);
    load_cluster(loading, root);
    load_zones(loading, root);
    load_standby(loading, root);
    load_queues(loading, root);
    load_exchanges(loading, root);
    load_dependencies(loading, root);
    load_clients(loading, root);
    load_model(loading, root);
    load_log_conflicts(loading, root);
    load_in_sync(loading, root);
    load_logs(loading, root);
    load_program(loading, root);
    load_client_zones(loading, root);
    load_faults(loading, root);
    sites_check(loading, root);
    zone_defaults_note(loading, root);
    load_rate_limit(loading, root);
    load_rules(loading, root);
    load_job_failures(loading, root);
    load_log_rules(loading->scenario);
    autoscale_check(loading, root);
    load_pipeline(loading, root);
    load_expect(loading, root);
    load_broker(loading, root);
    real_run_check(loading, root);
    load_consumer_types(loading, root);
    load_figures(loading, root);
    load_check(loading, root);
    if (!loading->bare)
        load_unused(loading, root);
    contradictions_check(loading, root);
}

void scenario_read(struct loading *loading, const struct tree_node *written)
{
    struct scenario *scenario = loading->scenario;
    scenario->has_fault_set = fault_set_is_selected(written);
    struct tree_node *plain = fault_set_apply(loading, written);
    written = plain ? plain : written;
    design_conflicts_report(loading, written);
    struct tree_node *resolved = spellings_resolve(loading, written);
    written = resolved ? resolved : written;
    struct tree_node *filled = load_profile(loading, written);
    written = filled ? filled : written;
    struct tree_node *designed = design_defaults_fill(loading, written);
    written = designed ? designed : written;
    struct tree_node *scaled = scale_apply(loading, written);
    const struct tree_node *root = scaled ? scaled : written;
    sections_read(loading, root);
    bool valid = !problems_any(&loading->problems);
    if (valid)
        load_sample_plan(scenario);
    bool fills = loading->filled || (!loading->bare && (scenario->profile || !loading->problems.point));
    if (valid && (scenario->broker.name || scenario->horizon_ns > 0 || scale_factor(root) > 1 || fills))
        scenario->tree = explain_fill(scenario, root);
    if (valid && !loading->bare && scenario->profile)
        scenario->evidence = evidence_find(scenario, root, scenario->tree, loading->served);
    tree_free(scaled);
    tree_free(designed);
    tree_free(filled);
    tree_free(resolved);
    tree_free(plain);
}

void scenario_begin(struct loading *loading, const char *variant)
{
    loading->scenario = g_new0(struct scenario, 1);
    loading->scenario->file = g_strdup(loading->problems.file);
    loading->scenario->variant = g_strdup(variant);
    loading->problems.variant = variant;
    loading->actors = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    loading->queues = g_hash_table_new(g_str_hash, g_str_equal);
    loading->exchanges = g_hash_table_new(g_str_hash, g_str_equal);
}

void scenario_end(struct loading *loading)
{
    g_hash_table_unref(loading->actors);
    g_hash_table_unref(loading->queues);
    g_hash_table_unref(loading->exchanges);
    g_clear_pointer(&loading->bindings, g_hash_table_unref);
    loading->problems.variant = NULL;
}

struct scenario *scenario_bind(struct loading *loading, const struct tree_node *root, const char *variant)
{
    scenario_begin(loading, variant);
    scenario_read(loading, root);
    scenario_end(loading);
    return loading->scenario;
}

/* ---- trees ---- */

static struct scenario *tree_load(const char *file, const struct tree_node *root, const char *const *sets,
                                  struct loading loading, GPtrArray **ret_problems)
{
    loading.directory = g_path_get_dirname(file);
    problems_init(&loading.problems, file);
    loading.problems.sets = sets;
    struct scenario *scenario = scenario_bind(&loading, root, NULL);
    if (problems_any(&loading.problems))
        g_clear_pointer(&scenario, scenario_free);
    *ret_problems = scenario ? problems_notes(&loading.problems) : problems_list(&loading.problems);
    problems_clear(&loading.problems);
    g_free(loading.directory);
    return scenario;
}

struct scenario *scenario_load_tree(const char *file, const struct tree_node *root, const char *const *sets,
                                    GPtrArray **ret_problems)
{
    return tree_load(file, root, sets, (struct loading){0}, ret_problems);
}

struct scenario *scenario_load_bare(const char *file, const struct tree_node *root, const char *const *sets,
                                    GPtrArray **ret_problems)
{
    return tree_load(file, root, sets, (struct loading){.bare = true}, ret_problems);
}

struct scenario *scenario_load_filled(const char *file, const struct tree_node *root, GPtrArray **ret_problems)
{
    return tree_load(file, root, NULL, (struct loading){.bare = true, .filled = true}, ret_problems);
}

struct scenario *scenario_load_served(const char *file, const struct tree_node *root, const char *const *sets,
                                      GPtrArray **ret_problems)
{
    return tree_load(file, root, sets, (struct loading){.served = true}, ret_problems);
}

struct scenario *scenario_try(const struct loading *loading, const struct tree_node *root, char **ret_problem)
{
    g_autoptr(GPtrArray) problems = NULL;
    const struct loading quiet = {.bare = true, .served = loading->served};
    struct scenario *scenario = tree_load(loading->problems.file, root, NULL, quiet, &problems);
    if (!scenario && ret_problem)
        *ret_problem = g_strdup(((const struct scenario_problem *)problems->pdata[0])->message);
    return scenario;
}
