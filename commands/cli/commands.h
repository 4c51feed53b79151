/* The commands of the program, and the parser of their options. */
#ifndef CRASHQ_PROGRAM_COMMANDS_H
#define CRASHQ_PROGRAM_COMMANDS_H

#include "commands/cli/cli.h"

struct command {
    const char *name;
    int (*run)(int argc, char **argv); /* gets the arguments after the name; returns the exit status */
    const char *takes;                 /* "FILE..." */
    const char *options;               /* names of long options, separated by spaces */
    const char *line;                  /* one line for the list of commands; NULL: hidden */
    const char *about;                 /* text for `crashq COMMAND --help` */
};
const struct command *command_find(const char *name); /* NULL: no such command */
/* Prints an error with the nearest known command. */
void command_unknown(const char *name);
void commands_usage(FILE *to);

/* Parses the arguments after the name of the command. False: an error was printed. With --help it prints the help and
 * exits. */
gboolean options_parse(struct options *options, const char *command, int argc, char **argv);
void options_help(const struct command *command);
void options_clear(struct options *options);

int command_run(int argc, char **argv);
int command_compare(int argc, char **argv);
int command_merge(int argc, char **argv);
int command_tune(int argc, char **argv);
int command_plot(int argc, char **argv);
int command_report(int argc, char **argv);
int command_export(int argc, char **argv);
int command_alerts(int argc, char **argv);
int command_probe(int argc, char **argv);
int command_check(int argc, char **argv);
int command_replay(int argc, char **argv);
int command_trace(int argc, char **argv);
int command_shrink(int argc, char **argv);
int command_hunt(int argc, char **argv);
int command_live(int argc, char **argv);
int command_serve(int argc, char **argv);
int command_fault(int argc, char **argv);
int command_validate(int argc, char **argv);
int command_audit(int argc, char **argv);
int command_import(int argc, char **argv);
int command_example(int argc, char **argv);
int command_describe(int argc, char **argv);
int command_list(int argc, char **argv);
int command_stream(int argc, char **argv); /* hidden command, used by --verify-determinism */

/* The commands that `crashq merge` continues. Each takes parsed options, and returns the exit status. */
int command_run_with(const struct options *options);
int command_compare_with(const struct options *options);
int command_hunt_with(const struct options *options);

const char *list_topic_at(size_t index);

#endif
