/* crashq validate: checks scenario files without running them. */
#include <string.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "commands/cli/cli.h"
#include "commands/lab/protocol/protocol.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/horizon/horizon.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/problem.h"
#include "sim/scenario/yaml/text_file.h"

struct validate_options {
    struct input_options input;
    bool json, quiet;
};

static void json_problem(struct json *json, const struct scenario_problem *problem)
{
    bool placed = problem->line > 0;
    json_open(json, NULL, '{');
    json_string(json, "file", problem->file);
    if (placed)
        json_unsigned(json, "line", problem->line);
    else
        json_string(json, "line", NULL);
    if (placed)
        json_unsigned(json, "column", problem->column);
    else
        json_string(json, "column", NULL);
    json_string(json, "message", problem->message);
    json_close(json, '}');
}

static void json_problems(struct json *json, const char *name, const GPtrArray *problems, bool are_notes)
{
    json_open(json, name, '[');
    for (guint i = 0; i < problems->len; i++)
        if (((const struct scenario_problem *)problems->pdata[i])->is_note == are_notes)
            json_problem(json, problems->pdata[i]);
    json_close(json, ']');
}

static void json_file(struct json *json, const char *file, const GPtrArray *problems, bool good)
{
    json_open(json, NULL, '{');
    json_string(json, "file", file);
    json_bool(json, "good", good);
    json_problems(json, "problems", problems, false);
    json_problems(json, "notes", problems, true);
    json_close(json, '}');
}

static GPtrArray *one_problem(const char *file, const char *message, bool is_note)
{
    struct problems problems;
    problems_init(&problems, file);
    problem_add(&problems, (struct place){0}, "%s", message);
    GPtrArray *list = problems_list(&problems);
    ((struct scenario_problem *)list->pdata[0])->is_note = is_note;
    problems_clear(&problems);
    return list;
}

/* ---- files for `crashq serve` ---- */

static bool lacks_section(const struct tree_node *root, const char *key)
{
    const struct tree_node *section = tree_get(root, key);
    return section == NULL || tree_null(section) || (section->kind == TREE_MAP && section->items->len == 0);
}

static bool names_guest(const GPtrArray *problems)
{
    for (guint i = 0; i < problems->len; i++)
        if (strstr(((const struct scenario_problem *)problems->pdata[i])->message, "'" SERVED_GUEST "'") != NULL)
            return true;
    return false;
}

static char *files_problem(const struct scenario *scenario)
{
    char *problem = NULL;
    for (size_t i = 0; problem == NULL && command_at(i) != NULL; i++)
        if (command_at(i)->file_problem != NULL)
            problem = command_at(i)->file_problem(scenario);
    return problem;
}

/* NULL: `crashq serve` takes it. */
static GPtrArray *served_problems(const char *file, struct tree_node *root, const char *const *sets)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *problem = served_prepare(root);
    struct scenario *scenario = problem == NULL ? scenario_load_served(file, root, sets, &problems) : NULL;
    if (problem == NULL && scenario == NULL)
        return g_steal_pointer(&problems);
    if (scenario != NULL)
        problem = served_begin(scenario);
    if (scenario != NULL && problem == NULL)
        problem = files_problem(scenario);
    scenario_free(scenario);
    return problem == NULL ? NULL : one_problem(file, problem, false);
}

/* Judges an invalid file again if it has no producers or no queues, or names the real clients. Returns whether
 * it is valid. */
static bool served_validate(const char *file, GPtrArray *trees, const char *const *sets, GPtrArray **problems)
{
    bool idle = trees != NULL && lacks_section(trees->pdata[0], "producers");
    bool bare = trees != NULL && lacks_section(trees->pdata[0], "queues");
    if (trees == NULL || (!idle && !bare && !names_guest(*problems)))
        return false;
    GPtrArray *found = NULL;
    for (guint i = 0; found == NULL && i < trees->len; i++)
        found = served_problems(file, trees->pdata[i], sets);
    const char *note = idle   ? "only 'crashq serve' takes this file, because 'crashq run' needs a producer"
                       : bare ? "only 'crashq serve' takes this file, because 'crashq run' needs a queue"
                              : "only 'crashq serve' takes this file, because it names '" SERVED_GUEST "'";
    g_ptr_array_unref(*problems);
    *problems = found != NULL ? found : one_problem(file, note, true);
    return found == NULL;
}

/* ---- all files ---- */

/* Adds a note for each program that any variant or sweep point would start. One of the first two lists is NULL. */
static void commands_note(const GPtrArray *scenarios, const GPtrArray *trees, const char *file, GPtrArray *notes)
{
    g_autoptr(GPtrArray) lines = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; trees != NULL && i < trees->len; i++)
        real_commands_list(lines, file, trees->pdata[i]);
    for (guint i = 0; scenarios != NULL && i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        real_commands_list(lines, file, scenario->tree);
        for (uint32_t point = 0; point < scenario->point_count; point++)
            real_commands_list(lines, file, scenario->points[point]->tree);
    }
    for (guint i = 0; i < lines->len; i++)
        g_ptr_array_extend_and_steal(notes, one_problem(file, lines->pdata[i], true));
}

static int file_judge(const char *path, const char *const *sets, GPtrArray **ret_problems)
{
    const char *file = g_str_equal(path, "-") ? "stdin" : path;
    gsize length;
    g_autoptr(GError) error = NULL;
    g_autofree char *bytes = text_file_read(path, &length, &error);
    if (bytes == NULL) {
        *ret_problems = one_problem(file, error->message, false);
        return g_error_matches(error, TEXT_FILE_ERROR, TEXT_FILE_UNREADABLE) ? EXIT_IO : EXIT_USAGE;
    }
    g_autoptr(GPtrArray) scenarios = scenario_load_all_bytes(file, bytes, length, sets, ret_problems);
    g_autoptr(GPtrArray) trees = scenarios == NULL ? scenario_read_trees(bytes, length, sets) : NULL;
    for (guint i = 0; scenarios != NULL && i < scenarios->len; i++) {
        g_autofree char *problem = files_problem(scenarios->pdata[i]);
        if (problem == NULL)
            continue;
        g_ptr_array_unref(*ret_problems);
        *ret_problems = one_problem(file, problem, false);
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) refusals = scenarios != NULL ? horizon_problems(scenarios, sets) : NULL;
    if (refusals != NULL && refusals->len > 0) {
        g_ptr_array_unref(*ret_problems);
        *ret_problems = g_steal_pointer(&refusals);
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) commands = g_ptr_array_new();
    commands_note(scenarios, trees, file, commands); /* served_validate() changes the trees */
    bool is_valid = scenarios != NULL || served_validate(file, trees, sets, ret_problems);
    g_ptr_array_extend_and_steal(*ret_problems, g_steal_pointer(&commands));
    return is_valid ? EXIT_HELD : EXIT_USAGE;
}

static int validate_file(const char *file, const struct validate_options *options, struct json *json)
{
    g_autoptr(GPtrArray) problems = NULL;
    int status = file_judge(file, options->input.sets, &problems);
    if (options->json)
        json_file(json, file, problems, status == EXIT_HELD);
    else
        cli_problems_print(problems);
    if (status == EXIT_HELD && !options->json && !options->quiet)
        cli_print_line("%s: valid", file);
    return status;
}

static int validate_main(const void *parsed)
{
    const struct validate_options *options = parsed;
    int status = options->input.files->len == 0 ? EXIT_USAGE : EXIT_HELD;
    if (options->input.files->len == 0)
        cli_say(stderr, "crashq: validate needs a scenario. Try: crashq validate scenarios/*.yaml\n");
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '[');
    for (guint i = 0; i < options->input.files->len; i++)
        status = exit_worst(status, validate_file(options->input.files->pdata[i], options, &json));
    json_close(&json, ']');
    g_autofree char *text = g_string_free(json.text, FALSE);
    if (options->json && options->input.files->len > 0)
        cli_print(text);
    return status;
}

#define OPTIONS struct validate_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE...", input.files)},
    OPTION_SET(input),
    OPTION_MODEL,
    {"json", NULL, "print the problems as a JSON array with one object per file", FLAG(json)},
    {"quiet", NULL, "print only problems", FLAG(quiet)},
};

const struct command command_validate = {
    .name = "validate",
    .line = "check scenario files without running them",
    .about = "Reads each scenario, and prints all problems of a file at once, as FILE:LINE:COLUMN: MESSAGE.",
    OPTION_TABLE(rows),
    .run = validate_main,
};
