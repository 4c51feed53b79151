/* The list of all commands. */
#include "commands/cli/cli.h"

#include "analysis/text/real_support.h"
#include "commands/cli/guesses.h"
#include "sim/scenario/keys/keys.h"

/* The commands in the order of the help. ROW(x) stands for `const struct command command_x`, in any folder.
 * REAL(x) is a command in real/, which is missing in a build without that folder. */
// clang-format off
#define COMMANDS \
    GROUP("Start here") \
        ROW(init) \
        ROW(run) \
        ROW(compare) \
        ROW(hunt) \
        ROW(trace) \
        ROW(replay) \
        ROW(plot) \
        ROW(report) \
        ROW(check) \
    GROUP("Write a scenario") \
        ROW(list) \
        ROW(example) \
        ROW(validate) \
        ROW(import) \
        ROW(explore) \
    GROUP("Work with results") \
        ROW(shrink) \
        ROW(merge) \
    GROUP("Improve a configuration") \
        ROW(audit) \
        ROW(tune) \
    GROUP("Test real brokers and programs") \
        REAL(live) \
        REAL(test) \
        REAL(serve) \
        REAL(fault) \
    GROUP("Test monitoring") \
        ROW(export) \
        ROW(alerts) \
        ROW(probe) \
    GROUP("Set up a shell or an editor") \
        ROW(describe) \
        ROW(stream) \
        REAL(trial) \
        REAL(cluster)

#define GROUP(heading)
#define ROW(name) extern const struct command command_##name;
#define REAL(name) extern const struct command command_##name __attribute__((weak));
COMMANDS
#undef GROUP
#undef ROW
#undef REAL

#define GROUP(text) {.heading = (text)},
#define ROW(name) {.command = &command_##name},
#define REAL(name) {.command = &command_##name, .optional_name = #name},
// clang-format on
static const struct {
    const char *heading;
    const struct command *command;
    const char *optional_name; /* of a command in real/, also if the build lacks it */
} rows[] = {COMMANDS};

const struct command *command_at(size_t index)
{
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (rows[i].command != NULL && rows[i].command->line != NULL && index-- == 0)
            return rows[i].command;
    return NULL;
}

const char *command_heading(const struct command *command)
{
    const char *heading = NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(rows) && rows[i].command != command; i++)
        if (rows[i].heading != NULL || rows[i].command != NULL)
            heading = rows[i].heading;
    return heading;
}

const struct command *command_find(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (rows[i].command != NULL && g_str_equal(name, rows[i].command->name))
            return rows[i].command;
    return NULL;
}

const char *command_nearest(const char *name)
{
    struct nearest nearest = {.text = name};
    for (size_t i = 0; command_at(i) != NULL; i++)
        nearest_offer(&nearest, command_at(i)->name);
    return guess_command(name) != NULL ? guess_command(name) : nearest.best;
}

void command_unknown(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (rows[i].command == NULL && g_strcmp0(name, rows[i].optional_name) == 0) {
            g_autofree char *subject = g_strdup_printf("the command '%s'", name);
            real_support_report_missing(subject);
            return;
        }
    if (command_nearest(name) != NULL)
        cli_say(stderr, "crashq: there is no command '%s', did you mean '%s'?\n", name, command_nearest(name));
    else
        cli_say(stderr, "crashq: there is no command '%s'; see 'crashq --help'\n", name);
}

/* The commands of the first group have a line each, and each other group has one line. */
void commands_usage(FILE *to)
{
    fprintf(to, "crashq %s: a crash-test lab for message queues\n\nusage: crashq COMMAND [options] FILE...\n\n%s\n",
            CRASHQ_VERSION, command_heading(command_at(0)));
    size_t i = 0;
    for (; i == 0 || command_heading(command_at(i)) == NULL; i++)
        fprintf(to, "  %-10s %s\n", command_at(i)->name, command_at(i)->line);
    for (const struct command *command; (command = command_at(i)) != NULL; i++)
        if (command_heading(command) != NULL)
            fprintf(to, "\n%-32s %s", command_heading(command), command->name);
        else
            fprintf(to, ", %s", command->name);
    if (&command_live == NULL)
        fprintf(
            to,
            "\n\nThis build has no commands for real brokers and programs. 'crashq live' explains how to add them.");
    fprintf(to, "\n\n"
                "'crashq COMMAND --help' describes a command, and 'crashq list WORD' finds a key, such as retry.\n"
                "exit codes   0 PASS or no expectations, 1 FAIL, 2 bad input, 3 UNSURE,\n"
                "             4 I/O error, 70 internal error, 130 interrupted\n");
}
