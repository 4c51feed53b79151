/* Checks, joins and names the user's commands in `A --and B`, for `crashq serve` and `test`. They start
 * together, and the run ends with the last one. In virtual time, each is a part of a process set (process_set.h);
 * otherwise a shell starts them. The roles of a scenario describe the different commands in their order. */
#include "real/programs/serve/serve.h"

#include "analysis/text/measure_names.h"
#include "sim/scenario/yaml/text_file.h"

/* Elsewhere than before the name of a program, the word is an argument, as in `git grep -e a --and -e b`. */
static bool word_separates(char *const *word)
{
    bool has_next = g_strcmp0(*word, COMMAND_SEPARATOR) == 0 && word[1] != NULL;
    g_autofree char *path = has_next ? g_find_program_in_path(word[1]) : NULL;
    return path != NULL || (has_next && g_str_has_prefix(word[1], "./"));
}

static bool command_is_several(char *const *command)
{
    while (*command != NULL && !word_separates(command))
        command++;
    return *command != NULL;
}

static bool command_begins(char *const *command, char *const *word)
{
    return word == command || word_separates(word - 1);
}

bool command_is_valid(char *const *command)
{
    bool several = command_is_several(command);
    for (char *const *word = command; *word != NULL; word++) {
        if (g_str_equal(*word, COMMAND_SEPARATOR) && !word_separates(word))
            cli_say(stderr, "crashq: no program follows " COMMAND_SEPARATOR ", so it is an argument of the command\n");
        g_autofree char *path = several && command_begins(command, word) ? g_find_program_in_path(*word) : g_strdup("");
        if (path == NULL) {
            cli_say(stderr, "crashq: cannot start the command after '--': %s: No such file or directory\n", *word);
            return false;
        }
    }
    return true;
}

char **command_joined(char *const *command)
{
    if (!command_is_several(command))
        return g_strdupv((char **)command);
    GString *script = g_string_new("worst=0; set --; ");
    for (char *const *word = command; *word != NULL; word++) {
        g_autofree char *quoted = g_shell_quote(*word);
        if (!word_separates(word))
            g_string_append_printf(script, "%s%s ", command_begins(command, word) ? "exec " : "", quoted);
        if (word[1] == NULL || word_separates(word + 1))
            g_string_append(script, "& set -- \"$@\" $!; ");
    }
    g_string_append(script, "for id; do wait $id || worst=$?; done; exit $worst");
    char *words[] = {g_strdup("/bin/sh"), g_strdup("-c"), g_string_free(script, FALSE), NULL};
    return g_memdup2(words, sizeof words);
}

GPtrArray *commands_split(char *const *command)
{
    GPtrArray *commands = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    for (char *const *word = command; *word != NULL; word++) {
        if (!word_separates(word))
            g_strv_builder_add(words, *word);
        if (word[1] == NULL || word_separates(word + 1))
            g_ptr_array_add(commands, g_strv_builder_end(words));
    }
    return commands;
}

GPtrArray *commands_distinct(char *const *command)
{
    GPtrArray *commands = commands_split(command);
    for (guint i = commands->len, first = 0; i-- > 0;)
        if (g_ptr_array_find_with_equal_func(commands, commands->pdata[i], (GEqualFunc)g_strv_equal, &first) &&
            first < i)
            g_ptr_array_remove_index(commands, i);
    return commands;
}

bool command_fits_roles(char *const *command, const struct scenario *scenario)
{
    g_autoptr(GPtrArray) all = commands_split(command), distinct = commands_distinct(command);
    uint32_t roles = scenario->program.role_count;
    if (roles != 0 && roles != all->len && roles != distinct->len)
        cli_say(stderr,
                "%s: program.roles has %u role%s, but %u command%s after '--'. Give one for each role, in their order, "
                "with " COMMAND_SEPARATOR " between them\n",
                scenario->file, roles, plural_ending(roles), all->len, all->len == 1 ? " stands" : "s stand");
    return roles == 0 || roles == all->len || roles == distinct->len;
}

char **command_parts(char *const *command, const struct scenario_program *program)
{
    g_autoptr(GPtrArray) all = commands_split(command), distinct = commands_distinct(command);
    const GPtrArray *commands = program->role_count == distinct->len ? distinct : all;
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    if (commands->len > ROLE_COPIES_MAX)
        return command_joined(command);
    for (guint i = 0; i < commands->len; i++) {
        uint32_t copies = program->role_count > 0 ? program->roles[i].copies : 1;
        for (uint32_t copy = 1; copy <= copies; copy++) {
            g_autofree char *variable = g_strdup_printf(COPY_VARIABLE "=%u", copy);
            if (i > 0 || copy > 1)
                g_strv_builder_add(words, PROCESS_SET_SEPARATOR);
            if (copies > 1) {
                g_strv_builder_add(words, "env");
                g_strv_builder_add(words, variable);
            }
            for (char **word = commands->pdata[i]; *word != NULL; word++)
                g_strv_builder_add(words, *word);
        }
    }
    return g_strv_builder_end(words);
}

char *role_target_name(const struct scenario_program *program, const struct scenario_selector *target)
{
    const char *name = target->role != 0 ? program->roles[target->role - 1].name : NULL;
    return target->copy != 0 ? g_strdup_printf("%s %u", name, target->copy) : g_strdup(name);
}

struct scenario_selector role_part_target(const struct scenario_program *program, uint32_t part)
{
    const struct scenario_role *role = scenario_part_role(program, part);
    uint8_t copy = 1;
    if (role == NULL || scenario_part_role(program, 2) == NULL)
        return (struct scenario_selector){0};
    while (scenario_part_role(program, part - copy) == role)
        copy++;
    return (struct scenario_selector){.role = (uint8_t)(role - program->roles + 1),
                                      .copy = role->copies > 1 ? copy : 0};
}

char *role_part_name(const struct scenario_program *program, uint32_t part)
{
    struct scenario_selector target = role_part_target(program, part);
    return role_target_name(program, &target);
}

/* An interpreter or a wrapper says less than the first file that it gets. */
char *const *command_file(char *const *command)
{
    if (strchr(command[0], '/') == command[0] + 1)
        return command;
    for (char *const *word = command + 1; *word != NULL && !word_separates(word); word++)
        if (g_file_test(*word, G_FILE_TEST_IS_REGULAR) || g_str_equal(word[-1], "-m"))
            return word;
    return command;
}

/* The commands of `sh -c SCRIPT`, as far as they name files. */
static void script_names_add(GPtrArray *names, const char *script)
{
    g_auto(GStrv) words = g_strsplit_set(script, " \t\n;&|()'\"", -1);
    for (char **word = words; *word != NULL; word++)
        if (g_file_test(*word, G_FILE_TEST_IS_REGULAR) && (word == words || strpbrk(word[-1], "<>") == NULL))
            g_ptr_array_add(names, g_path_get_basename(*word));
}

char *command_name(char *const *command)
{
    enum { NAMES_MAX = 3 };
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (char *const *word = command; *word != NULL; word++) {
        if (!command_begins(command, word))
            continue;
        guint before = names->len;
        if (g_str_has_suffix(*word, "sh") && g_strcmp0(word[1], "-c") == 0 && word[2] != NULL)
            script_names_add(names, word[2]);
        if (names->len == before)
            g_ptr_array_add(names, g_path_get_basename(*command_file(word)));
    }
    g_autoptr(GString) name = g_string_new(NULL);
    for (guint i = 0, first = 0, count = 0; i < names->len && count < NAMES_MAX; i++)
        if (g_ptr_array_find_with_equal_func(names, names->pdata[i], g_str_equal, &first) && first == i)
            g_string_append_printf(name, "%s%s", count++ > 0 ? "+" : "", (const char *)names->pdata[i]);
    return text_escaped(name->str, "");
}
