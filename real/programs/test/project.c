/* Converts between the command line of `crashq test` and the file of a project: a scenario whose `program.roles` have
 * commands.
 *
 * Commands can hold passwords, and a result can come from anywhere. So the commands leave the tree here, no result
 * stores them, and the file of a result never supplies them. */
#include "real/programs/test/internal.h"

#include "analysis/report/report.h"
#include "commands/deployment/audit/audit.h"
#include "commands/study/experiment/experiment.h"
#include "real/programs/serve/serve.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define NAME_BYTES_MAX 30
#define NEEDS_SHELL "|&;<>()$`*?[~#\n"

/* NULL: it is missing or no mapping. The loader reports the latter. */
static struct tree_node *map_find(const struct tree_node *map, const char *key)
{
    struct tree_node *value = map != NULL ? tree_get(map, key) : NULL;
    return value != NULL && value->kind == TREE_MAP && value->items->len > 0 ? value : NULL;
}

static struct tree_node *roles_of(const struct tree_node *scenario)
{
    return map_find(map_find(scenario, "program"), "roles");
}

/* ---- from commands to roles ---- */

/* Its file, or the first plain word in which it differs from another command with that file. The caller frees it. */
static char *role_name(const GPtrArray *commands, guint index)
{
    char *const *own = commands->pdata[index], *const *word = command_file(own);
    for (guint i = 0; i < commands->len; i++) {
        char *const *other = commands->pdata[i];
        guint same = 0;
        while (own[same] != NULL && g_strcmp0(own[same], other[same]) == 0)
            same++;
        if (own + same > command_file(own) && own[same] != NULL &&
            g_regex_match_simple("^[A-Za-z][A-Za-z_-]*$", own[same], 0, 0))
            word = own + same;
    }
    g_autofree char *file = word == own ? command_name(own) : g_path_get_basename(*word);
    char *name = g_ascii_strdown(file, (gssize)MIN(strcspn(file, ".+"), NAME_BYTES_MAX));
    return g_strcanon(name, G_CSET_a_2_z G_CSET_DIGITS "_-", '-');
}

/* A repeated command is another copy of its role. */
static void roles_put(struct tree_node *scenario, char *const *command)
{
    g_autoptr(GPtrArray) all = commands_split(command), distinct = commands_distinct(command);
    const struct tree_node *program = tree_get(scenario, "program");
    if (roles_of(scenario) != NULL || all->len > ROLE_COPIES_MAX ||
        (program != NULL && program->kind != TREE_MAP && !tree_null(program)))
        return;
    struct tree_node *roles = edit_map(edit_map(scenario, "program"), "roles");
    for (guint i = 0; i < distinct->len; i++) {
        g_autofree char *name = role_name(distinct, i);
        g_autofree char *numbered = g_strdup_printf("%s-%u", g_ascii_isalpha(*name) ? name : "role", i + 1);
        struct tree_node *role =
            edit_map(roles, g_ascii_isalpha(*name) && tree_get(roles, name) == NULL ? name : numbered);
        guint copies = 0;
        for (guint at = 0; at < all->len; at++)
            copies += g_strv_equal(all->pdata[at], distinct->pdata[i]) ? 1 : 0;
        if (copies > 1)
            tree_put(role, "copies", edit_value("%u", copies));
    }
}

/* The command of each role, in their order. The caller frees the list. */
static GPtrArray *commands_of_roles(char *const *command, const struct tree_node *roles)
{
    g_autoptr(GPtrArray) distinct = commands_distinct(command);
    return distinct->len == roles->items->len / 2 ? g_steal_pointer(&distinct) : commands_split(command);
}

void roles_signal_main(const struct test_setup *setup, struct tree_node *scenario)
{
    roles_put(scenario, setup->command);
    struct tree_node *roles = roles_of(scenario);
    g_autoptr(GPtrArray) commands = roles != NULL ? commands_of_roles(setup->command, roles) : g_ptr_array_new();
    for (guint i = 0; i < commands->len; i++) {
        struct tree_node *role = edit_map(roles, ((const struct tree_node *)roles->items->pdata[2 * (gsize)i])->text);
        bool is_shell =
            g_regex_match_simple("(^|/)(ba|da|z|k)?sh$|\\.sh$", *(char **)commands->pdata[i], G_REGEX_RAW, 0);
        if (!is_shell && tree_get(role, "signal") == NULL && tree_get(role, "manager") == NULL)
            tree_put(role, "signal", edit_value("main"));
    }
}

/* The caller frees the text. */
static char *project_text(const struct test_setup *setup)
{
    struct tree_node *tree = tree_copy(setup->tree);
    roles_put(tree, setup->command);
    struct tree_node *roles = roles_of(tree);
    g_autoptr(GPtrArray) commands = roles != NULL ? commands_of_roles(setup->command, roles) : g_ptr_array_new();
    for (guint i = 0; i < commands->len && 2 * i < roles->items->len; i++) {
        g_autoptr(GString) line = g_string_new(NULL);
        words_append(line, commands->pdata[i], g_strv_length(commands->pdata[i]));
        struct tree_node *role = edit_map(roles, ((const struct tree_node *)roles->items->pdata[2 * (gsize)i])->text);
        tree_put(role, "command", tree_text(line->str + 1, role->at));
    }
    g_autofree char *yaml = tree_yaml(tree);
    tree_free(tree);
    return g_strconcat("# Save this as " TEST_SETUP_PROJECT_FILE
                       ". 'crashq test' in its folder then runs these commands.\n",
                       yaml, NULL);
}

/* ---- from roles to commands ---- */

/* A plain line needs no shell, which would stand between the program and its signals. The caller frees the words. */
static char **line_words(const char *line)
{
    g_autofree char *bare = g_strstrip(g_strdup(line));
    g_autoptr(GRegex) quoted = g_regex_new("'[^']*'", G_REGEX_RAW, 0, NULL);
    g_autofree char *unquoted =
        strchr(bare, '"') == NULL ? g_regex_replace_literal(quoted, bare, -1, 0, "", 0, NULL) : g_strdup(bare);
    g_autofree char *plain = g_strconcat(bare[strcspn(bare, "= ")] == '=' ? "env " : "", bare, NULL);
    char **words = NULL;
    if (strpbrk(unquoted, NEEDS_SHELL) != NULL || !g_shell_parse_argv(plain, NULL, &words, NULL))
        return g_strdupv((char *[]){(char[]){"sh"}, (char[]){"-c"}, bare, NULL});
    return words;
}

/* False: an error was printed. */
static bool role_command_add(GStrvBuilder *words, const char *file, const struct tree_node *name,
                             const struct tree_node *role)
{
    const struct tree_node *line = role->kind == TREE_MAP ? tree_get(role, "command") : NULL;
    g_auto(GStrv) own = line != NULL && line->kind == TREE_TEXT && g_shell_parse_argv(line->text, NULL, NULL, NULL)
                            ? line_words(line->text)
                            : NULL;
    g_autofree char *path = own != NULL ? g_find_program_in_path(own[0]) : NULL;
    struct place at = line != NULL ? line->at : name->at;
    if (own == NULL)
        cli_say(
            stderr,
            "%s:%u:%u: the role '%s' needs a line for the shell with closed quotes, as in '%s: {command: ./worker}'\n",
            file, at.line, at.column, name->text, name->text);
    else if (path == NULL)
        cli_say(stderr, "%s:%u:%u: cannot start '%s': there is no such program on PATH or in this directory\n", file,
                at.line, at.column, own[0]);
    else
        for (char **word = own; *word != NULL; word++)
            g_strv_builder_add(words, *word);
    return path != NULL;
}

static bool command_take(struct test_setup *setup, const struct tree_node *roles)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    const char *file = setup->file != NULL ? setup->file : "--set";
    if (roles == NULL) {
        cli_say(stderr, "crashq: test takes a command after '--', or the program.roles of a " TEST_SETUP_PROJECT_FILE
                        ". Try: crashq test -- python3 worker.py\n");
        return false;
    }
    if (setup->file != NULL && file_is_of_result(setup->file)) {
        cli_say(stderr, "%s: crashq never runs a command from a result folder. Give a command after '--'\n", file);
        return false;
    }
    for (guint i = 0; i < roles->items->len; i += 2) {
        if (i > 0)
            g_strv_builder_add(words, COMMAND_SEPARATOR);
        if (!role_command_add(words, file, roles->items->pdata[i], roles->items->pdata[i + 1]))
            return false;
    }
    setup->command = setup->own_command = g_strv_builder_end(words);
    return true;
}

bool project_load(struct test_setup *setup)
{
    struct tree_node *roles = roles_of(setup->tree);
    const char *file = setup->file != NULL ? setup->file : "crashq";
    g_autoptr(GPtrArray) lines = g_ptr_array_new_with_free_func(g_free);
    if (setup->command == NULL && !command_take(setup, roles))
        return false;
    if (setup->own_command != NULL) /* otherwise the command line replaces the roles' commands */
        real_commands_list(lines, file, setup->tree);
    setup->project = setup->explains ? project_text(setup) : NULL;
    served_commands_remove(setup->tree);
    real_commands_list(lines, file, setup->tree);
    real_commands_print(lines, file);
    g_autoptr(GPtrArray) commands = commands_split(setup->command);
    if (commands->len > 1)
        roles_put(setup->tree, setup->command);
    return true;
}
