/* Several commands in one: `A --and B`. A shell starts them together, and ends with the last one. */
#include "commands/programs/serve/door.h"

#include "sim/scenario/text_file.h"

static bool command_is_several(char *const *command)
{
    return g_strv_contains((const char *const *)command, COMMAND_SEPARATOR);
}

static bool command_begins(char *const *command, char *const *word)
{
    return word == command || g_str_equal(word[-1], COMMAND_SEPARATOR);
}

bool command_is_valid(char *const *command)
{
    for (char *const *word = command; command_is_several(command); word++) {
        if (command_begins(command, word) && (*word == NULL || g_str_equal(*word, COMMAND_SEPARATOR))) {
            cli_say(stderr,
                    "crashq: " COMMAND_SEPARATOR " stands between two commands, as in: -- python3 worker.py --and "
                    "python3 sender.py\n");
            return false;
        }
        if (*word == NULL)
            break;
        g_autofree char *path = command_begins(command, word) ? g_find_program_in_path(*word) : g_strdup(*word);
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
    GString *script = g_string_new(COMMAND_SCRIPT_HEAD);
    for (char *const *word = command; *word != NULL; word++) {
        g_autofree char *quoted = g_shell_quote(*word);
        if (!g_str_equal(*word, COMMAND_SEPARATOR))
            g_string_append_printf(script, "%s%s ", command_begins(command, word) ? "exec " : "", quoted);
        if (word[1] == NULL || g_str_equal(word[1], COMMAND_SEPARATOR))
            g_string_append(script, "& set -- \"$@\" $!; ");
    }
    g_string_append(script, "for id; do wait $id || worst=$?; done; exit $worst");
    char *words[] = {g_strdup("/bin/sh"), g_strdup("-c"), g_string_free(script, FALSE), NULL};
    return g_memdup2(words, sizeof words);
}

/* An interpreter or a wrapper says less than the first file that it gets. */
char *const *command_file(char *const *command)
{
    if (strchr(command[0], '/') == command[0] + 1)
        return command;
    for (char *const *word = command + 1; *word != NULL && !g_str_equal(*word, COMMAND_SEPARATOR); word++)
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
