/* Parses a command line by the table of its command, and prints the help of that table. */
#include "commands/cli/command.h"

#include <stdio.h>
#include <string.h>

#include "analysis/text/say.h"
#include "commands/cli/guesses.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/value.h"

/* ---- values ---- */

bool option_flag(G_GNUC_UNUSED const char *name, G_GNUC_UNUSED const char *text, void *member)
{
    *(bool *)member = true;
    return true;
}

bool option_text(G_GNUC_UNUSED const char *name, const char *text, void *member)
{
    *(const char **)member = text;
    return true;
}

bool option_append(G_GNUC_UNUSED const char *name, const char *text, void *member)
{
    char ***list = member;
    guint count = g_strv_length(*list);
    *list = g_renew(char *, *list, count + 2);
    (*list)[count] = g_strdup(text);
    (*list)[count + 1] = NULL;
    return true;
}

bool option_duration(const char *name, const char *text, void *member)
{
    gint64 *ns = member;
    g_autofree char *problem = value_duration(text, ns);
    if (problem == NULL && *ns > 0)
        return true;
    cli_say(stderr, "crashq: --%s takes a duration above 0, such as 60s or 10m, not '%s'\n", name, text);
    return false;
}

bool option_number(const char *name, const char *text, guint64 most, guint64 *ret_number)
{
    if (g_ascii_string_to_unsigned(text, 10, 1, most, ret_number, NULL))
        return true;
    cli_say(stderr, "crashq: --%s takes a whole number from 1 to %" G_GUINT64_FORMAT ", not '%s'\n", name, most, text);
    return false;
}

/* ---- help ---- */

char *option_synopsis(const struct option_row *row)
{
    const char letter[] = {'-', row->letter, ',', ' ', '\0'};
    return g_strconcat(row->letter != 0 ? letter : "", "--", row->name, row->value != NULL ? " " : "", row->value,
                       NULL);
}

void command_help(const struct command *command)
{
    printf("usage: crashq %s [options] %s\n\n%s\n\n", command->name, command->rows[0].value, command->about);
    for (const struct option_row *row = command->rows; row < command->rows + command->row_count; row++) {
        g_autofree char *synopsis = row->name != NULL ? option_synopsis(row) : NULL;
        if (synopsis != NULL)
            printf("  %-22s %s\n", synopsis, row->help);
    }
    printf("  %-22s %s\n", "--help", "print this help");
    if (strstr(command->rows[0].value, "FILE") != NULL)
        printf("  %-22s %s\n", "-", "as FILE: read the scenario from standard input");
}

/* ---- the command line ---- */

const struct option_row *option_row_find(const struct command *command, const char *word)
{
    for (const struct option_row *row = command->rows; row < command->rows + command->row_count; row++)
        if (row->name != NULL && ((g_str_has_prefix(word, "--") && g_str_equal(word + 2, row->name)) ||
                                  (strlen(word) == 2 && word[1] == row->letter)))
            return row;
    return NULL;
}

char *option_nearest(const struct command *command, const char *word)
{
    struct nearest nearest = {.text = word};
    g_autoptr(GPtrArray) offered = g_ptr_array_new_with_free_func(g_free);
    for (const struct option_row *row = command->rows; row < command->rows + command->row_count; row++) {
        if (row->name == NULL)
            continue;
        g_ptr_array_add(offered, g_strconcat("--", row->name, NULL));
        nearest_offer(&nearest, offered->pdata[offered->len - 1]);
    }
    return g_strdup(nearest.best);
}

/* NULL: an error was printed. */
static const struct option_row *option_find(const struct command *command, const char *word)
{
    const struct option_row *row = option_row_find(command, word);
    g_autofree char *nearest = row == NULL && !guess_knows_option(word) ? option_nearest(command, word) : NULL;
    if (nearest != NULL)
        cli_say(stderr, "crashq: 'crashq %s' has no option '%s', did you mean '%s'?\n", command->name, word, nearest);
    else if (row == NULL)
        cli_say(stderr, "crashq: 'crashq %s' has no option '%s'; see 'crashq %s --help'\n", command->name, word,
                command->name);
    return row;
}

/* Reads the option at argv[*at]. Its value may be the next word. False: an error was printed. */
static bool option_read(const struct command *command, void *options, int argc, char **argv, int *at)
{
    const char *equals = strchr(argv[*at], '=');
    g_autofree char *word = g_strndup(argv[*at], strcspn(argv[*at], "="));
    const struct option_row *row = option_find(command, word);
    if (row == NULL)
        return false;
    const char *text = equals != NULL ? equals + 1 : NULL;
    if (row->value != NULL && text == NULL && *at + 1 < argc)
        text = argv[++*at];
    if (row->value != NULL && text == NULL)
        cli_say(stderr, "crashq: --%s needs a value: --%s %s\n", row->name, row->name, row->value);
    else if (row->value == NULL && text != NULL)
        cli_say(stderr, "crashq: --%s takes no value\n", row->name);
    else
        return row->parse(row->name, text, G_STRUCT_MEMBER_P(options, row->offset));
    return false;
}

static int words_perform(const struct command *command, void *options, int argc, char **argv)
{
    GPtrArray *arguments = G_STRUCT_MEMBER(GPtrArray *, options, command->rows[0].offset);
    bool good = true, literal = false; /* after "--" */
    for (int i = 0; good && i < argc; i++) {
        if (!literal && g_str_equal(argv[i], "--")) {
            literal = true;
        } else if (literal || argv[i][0] != '-' || argv[i][1] == '\0') {
            g_ptr_array_add(arguments, argv[i]);
        } else if (g_str_equal(argv[i], "--help") || g_str_equal(argv[i], "-h")) {
            command_help(command);
            return EXIT_HELD;
        } else {
            good = option_read(command, options, argc, argv, &i);
        }
    }
    for (const struct option_row *row = command->rows; good && row < command->rows + command->row_count; row++)
        good = row->finish == NULL || row->finish(G_STRUCT_MEMBER_P(options, row->offset));
    if (good)
        return command->run(options);
    return command->refuse != NULL ? command->refuse() : EXIT_USAGE;
}

int command_perform(const struct command *command, int argc, char **argv)
{
    const struct option_row *rows = command->rows, *end = rows + command->row_count;
    g_assert(rows[0].kind == OPTION_ARGUMENTS);
    g_autofree void *options =
        command->defaults != NULL ? g_memdup2(command->defaults, command->size) : g_malloc0(command->size);
    g_autoptr(GPtrArray) arguments = g_ptr_array_new();
    G_STRUCT_MEMBER(GPtrArray *, options, rows[0].offset) = arguments;
    for (const struct option_row *row = rows; row < end; row++) {
        char ***list = G_STRUCT_MEMBER_P(options, row->offset);
        if (row->kind == OPTION_REPEATED && *list == NULL) /* several rows can share a list */
            *list = g_new0(char *, 1);
        for (int i = 0; row->kind == OPTION_REST && i < argc; i++)
            if (g_str_equal(argv[i], "--")) {
                *list = argv + i + 1;
                argc = i;
            }
    }
    int status = words_perform(command, options, argc, argv);
    for (const struct option_row *row = rows; row < end; row++)
        if (row->kind == OPTION_REPEATED)
            g_clear_pointer(&G_STRUCT_MEMBER(char **, options, row->offset), g_strfreev);
    return status;
}
