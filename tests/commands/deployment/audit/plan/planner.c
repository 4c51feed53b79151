/* Writes the plan with the named remedies for the file of a broker, whether or not an audit would choose them.
 * Usage: planner RESULT_DIR 'REMEDY...' FILE [FILE] [KEY=VALUE...] */
#include "commands/deployment/audit/internal.h"
#include "commands/deployment/audit/plan/plan.h"
#include "models/base/check.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

static void file_write(const char *directory, const char *name, const char *text)
{
    g_autofree char *path = g_build_filename(directory, name, NULL);
    CHECK(g_file_set_contents(path, text, -1, NULL));
}

static void result_write_plan(const char *directory, const struct plan *plan)
{
    g_autofree char *folder = g_build_filename(directory, "plan", NULL);
    CHECK(g_mkdir_with_parents(folder, 0700) == 0);
    for (guint i = 0; i < plan->files->len; i++)
        file_write(folder, g_array_index(plan->files, struct plan_file, i).name,
                   g_array_index(plan->files, struct plan_file, i).text);
    g_autofree char *scenario = tree_yaml_short(plan_setup(plan)->tree);
    file_write(directory, "scenario+plan.yaml", scenario);
    g_autoptr(GString) json = g_string_new("{\"mistakes\": [], \"plan\": {\"steps\": [");
    for (guint i = 0; i < plan->steps->len; i++)
        g_string_append_printf(json, "%s{\"name\": \"%s\"}", i > 0 ? ", " : "",
                               remedies[g_array_index(plan->steps, struct plan_step, i).remedy].name);
    file_write(directory, "result.json", g_string_append(json, "]}}\n")->str);
}

int main(int count, char **words)
{
    static const struct gain gains[REMEDIES_MAX];
    CHECK(count >= 4);
    guint file_count = count > 4 && strchr(words[4], '=') == NULL ? 2 : 1;
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    struct import_file read[2];
    for (guint i = 0; i < file_count; i++) {
        char *text = NULL;
        gsize size = 0;
        CHECK(g_file_get_contents(words[3 + i], &text, &size, NULL));
        g_ptr_array_add(texts, text);
        read[i] = (struct import_file){words[3 + i], text, size};
    }
    struct import_request files = {
        .files = read, .file_count = file_count, .sets = (const char *const *)words + 3 + file_count};
    g_autoptr(GPtrArray) problems = NULL, notes = NULL;
    struct imported *imported = import_convert(&files, &problems);
    CHECK(imported != NULL);
    struct scenario *scenario = scenario_load_tree(words[3], imported->tree, NULL, &notes);
    CHECK(scenario != NULL);
    struct request request = {0};
    struct audit_input input = {.scenario = scenario,
                                .tree = scenario->source != NULL ? scenario->source : scenario->tree,
                                .files = &files,
                                .imported = imported};
    struct audit *audit = audit_new(&input, &request);
    CHECK(audit != NULL);
    g_autofree remedy_set *bars = rewrite_blocked_remedies(scenario, imported, audit->mistakes);
    g_autofree remedy_set *wanted = g_new0(remedy_set, scenario->queue_count);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        wanted[audit->table->kinds->of[queue]] = remedies_named(words[2]) & ~bars[queue];
    struct plan *plan = plan_new(audit, wanted, gains);
    CHECK(plan != NULL);
    plan_files_add(plan, audit);
    result_write_plan(words[1], plan);
    plan_free(plan);
    audit_free(audit);
    scenario_free(scenario);
    imported_free(imported);
    return 0;
}
