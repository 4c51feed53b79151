/* Lists the programs that a scenario file would start, without starting any. */
#include "commands/study/admission/admission.h"

#include "sim/scenario/broker_names.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"

static void line_add(GPtrArray *lines, const char *label, const char *text)
{
    g_autofree char *whole = g_strchomp(g_strconcat(label, ": ", text, NULL)), *line = text_escaped(whole, "");
    if (!g_ptr_array_find_with_equal_func(lines, line, g_str_equal, NULL))
        g_ptr_array_add(lines, g_steal_pointer(&line));
}

/* Values from the command line are the user's own, so they are not listed. */
static bool is_text_from_file(const struct tree_node *value)
{
    return value != NULL && value->kind == TREE_TEXT && value->at.source == 0;
}

static void commands_add(GPtrArray *lines, const char *label, const struct tree_node *value)
{
    if (is_text_from_file(value))
        line_add(lines, label, value->text);
    for (guint i = 0; value != NULL && value->kind == TREE_LIST && i < value->items->len; i++)
        commands_add(lines, label, value->items->pdata[i]);
}

static void recipe_add(GPtrArray *lines, const char *path)
{
    static const char *const keys[] = {"version", "start", "ready", "leader"};
    g_autoptr(GPtrArray) problems = NULL;
    struct tree_node *recipe =
        g_file_test(path, G_FILE_TEST_IS_REGULAR) ? scenario_read_tree(path, NULL, NULL, &problems, &(bool){0}) : NULL;
    line_add(lines, "the broker comes from the recipe", path);
    for (size_t i = 0; i < G_N_ELEMENTS(keys); i++)
        commands_add(lines, "the recipe runs", tree_get(recipe, keys[i]));
    tree_free(recipe);
}

void real_commands_list(GPtrArray *lines, const char *file, const struct tree_node *tree)
{
    const struct tree_node *broker = tree_get(tree, "broker"), *role;
    const struct tree_node *name = tree_get(broker, "name"), *dir = tree_get(broker, "dir");
    g_autofree char *directory = g_path_get_dirname(file);
    if (is_text_from_file(dir)) {
        g_autofree char *path = scenario_broker_dir(directory, dir->text);
        line_add(lines, "the broker runs programs from", path);
    }
    if (name != NULL && name->kind == TREE_TEXT && strpbrk(name->text, "./") != NULL) {
        g_autofree char *path = scenario_broker_dir(directory, name->text);
        recipe_add(lines, path);
    }
    commands_add(lines, "the workload runs", tree_get(tree_get(broker, "workload"), "command"));
    for (guint i = 0; (role = tree_entry(tree_get(tree, "program"), "roles", i)) != NULL; i++)
        commands_add(lines, "a role runs", tree_get(role, "command"));
}

/* A command can check a file in several steps, but prints each line once. */
void real_commands_print(const GPtrArray *lines, const char *file)
{
    static GHashTable *printed;
    printed = printed != NULL ? printed : g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < lines->len; i++)
        if (g_hash_table_add(printed, g_strconcat(file, ":", lines->pdata[i], NULL)))
            cli_say(stderr, "%s: note: %s\n", file, (const char *)lines->pdata[i]);
}
