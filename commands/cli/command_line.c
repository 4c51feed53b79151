/* The command line that repeats a command. */
#include <string.h>

#include "commands/cli/cli.h"
#include "sim/scenario/load.h"
#include "sim/scenario/text_file.h"

char *options_command_line(const char *command, const struct options *options, const char *file, guint64 seed)
{
    GString *line = g_string_new("crashq ");
    g_autofree char *quoted_file = text_shell_quoted(file);
    gboolean plain =
        strspn(file, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+") == strlen(file);
    gboolean option_like = file[0] == '-' && file[1] != '\0';
    g_string_append_printf(line, "%s %s%s --seed %" G_GUINT64_FORMAT, command, option_like ? "./" : "",
                           plain ? file : quoted_file, seed);
    if (options->runs > 1)
        g_string_append_printf(line, " --runs %" G_GUINT64_FORMAT, options->runs);
    if (options->only != NULL) /* needs no quotes, because it is the name of a variant */
        g_string_append_printf(line, " --only %s", options->only);
    if (options->precision > 0)
        g_string_append_printf(line, " --precision %.7g%%", options->precision * 100);
    for (guint i = 0; i + 1 < options->sets->len; i++) {
        const char *set = options->sets->pdata[i];
        gboolean vary = g_str_has_prefix(set, SCENARIO_VARY);
        g_autofree char *quoted = text_shell_quoted(set + (vary ? strlen(SCENARIO_VARY) : 0));
        g_string_append_printf(line, " --%s %s", vary ? "vary" : "set", quoted);
    }
    return g_string_free(line, FALSE);
}
