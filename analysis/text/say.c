/* Prints error messages with control characters escaped, and chooses the more serious of two exit statuses. */
#include "analysis/text/say.h"

#include <string.h>

#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/text_file.h"

int exit_worst(int a, int b)
{
    static const int order[] = {EXIT_INTERRUPTED, EXIT_INTERNAL, EXIT_IO,  EXIT_USAGE,
                                EXIT_VIOLATED,    EXIT_VACUOUS,  EXIT_HELD};
    for (size_t i = 0; i < G_N_ELEMENTS(order); i++)
        if (a == order[i] || b == order[i])
            return order[i];
    return EXIT_INTERNAL;
}

void cli_say(FILE *to, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *line = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    gboolean ends = g_str_has_suffix(format, "\n");
    if (ends)
        line[strlen(line) - 1] = '\0';
    g_autofree char *shown = text_escaped(line, "");
    fprintf(to, "%s%s", shown, ends ? "\n" : "");
}

void cli_problems_print(const GPtrArray *problems)
{
    for (guint i = 0; i < problems->len; i++) {
        const struct scenario_problem *problem = problems->pdata[i];
        const char *kind = problem->is_note ? "note: " : "";
        if (problem->line > 0)
            fprintf(stderr, "%s:%u:%u: %s%s\n", problem->file, problem->line, problem->column, kind, problem->message);
        else
            fprintf(stderr, "%s: %s%s\n", problem->file, kind, problem->message);
        fputs(((const struct listed_problem *)problem)->excerpt->str, stderr);
    }
}
