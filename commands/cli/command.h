/* Defines how a subcommand of crashq declares itself and its options. One table of options drives the parser, --help,
 * the man page and the bash completion.
 *
 * The file of a command defines OPTIONS as the type of its struct of options. The macros below then name members of
 * that struct, and do not compile if a member has the wrong type. See docs/development/adding-commands.md. */
#ifndef CRASHQ_CLI_COMMAND_H
#define CRASHQ_CLI_COMMAND_H

#include <glib.h>
#include <stdbool.h>
#include <stddef.h>

/* Stores the value of --NAME in its member. False: an error was printed. */
typedef bool option_parser(const char *name, const char *text, void *member);

enum option_kind {
    OPTION_SINGLE,    /* the last value counts */
    OPTION_REPEATED,  /* the member is a NULL-terminated list, which option_append() extends */
    OPTION_ARGUMENTS, /* the words that are not options */
    OPTION_REST,      /* the words after "--" */
};

struct option_row {
    const char *name;  /* without "--"; NULL for OPTION_ARGUMENTS and OPTION_REST */
    const char *value; /* its name in the help, such as "N"; NULL: the option takes none */
    const char *help;
    char letter; /* of the short form; 0: it has none */
    enum option_kind kind;
    size_t offset; /* of the member */
    option_parser *parse;
    bool (*finish)(void *member);         /* optional: runs after the last word. False: an error was printed */
    const char *(*word_at)(size_t index); /* optional: the values that bash completes; NULL after the last one */
};

struct request;
struct scenario;

struct command {
    const char *name;
    const char *line;  /* for the list of commands; NULL: the command is hidden */
    const char *about; /* for --help and the man page */
    /* Set these three with OPTION_TABLE(). The first row is ARGUMENTS(). */
    const struct option_row *rows;
    size_t row_count, size;
    const void *defaults;            /* optional: the options before parsing, instead of zeros */
    int (*run)(const void *options); /* returns the exit status */
    int (*refuse)(void);             /* optional: the exit status of a wrong command line, instead of EXIT_USAGE */
    bool only_prints;                /* it ends when the reader of its output has left */
    /* Optional: performs the command with the runs of its shards, for `crashq merge`. */
    int (*merge)(const struct request *request);
    /* Optional: the problem of a file that a scenario names and only this command reads, for `crashq validate`. The
     * caller frees it. NULL: there is none. */
    char *(*file_problem)(const struct scenario *scenario);
};

/* Parses the words after the name of the command, and runs it or prints its help. Returns the exit status. */
int command_perform(const struct command *command, int argc, char **argv);
void command_help(const struct command *command);
/* `word` is "--name" or "-n". NULL: the command has no such option. */
const struct option_row *option_row_find(const struct command *command, const char *word);
/* The option with a similar spelling, which the caller frees. NULL: none. */
char *option_nearest(const struct command *command, const char *word);
/* Returns "-o, --output FILE", which the caller frees. */
char *option_synopsis(const struct option_row *row);

/* ---- rows ---- */

// NOLINTBEGIN(bugprone-macro-parentheses): the parameters are types and members
#define OPTION_MEMBER(type, member) .offset = _Generic(((OPTIONS *)NULL)->member, type: offsetof(OPTIONS, member))
// NOLINTEND(bugprone-macro-parentheses)
#define PARSED(parser, type, member) .parse = (parser), OPTION_MEMBER(type, member)
#define FLAG(member) PARSED(option_flag, bool, member)
#define STRING(member) PARSED(option_text, const char *, member)
#define DURATION(member) PARSED(option_duration, gint64, member)
#define REPEATED(parser, member) .kind = OPTION_REPEATED, PARSED(parser, const char **, member)
#define ARGUMENTS(usage, member) .value = (usage), .kind = OPTION_ARGUMENTS, OPTION_MEMBER(GPtrArray *, member)
#define REST(member) .kind = OPTION_REST, OPTION_MEMBER(char **, member)
#define OPTION_TABLE(table) .rows = (table), .row_count = G_N_ELEMENTS(table), .size = sizeof(OPTIONS)

option_parser option_flag, option_text, option_duration, option_append;
/* For other parsers. False: an error was printed. */
bool option_number(const char *name, const char *text, guint64 most, guint64 *ret_number);

#endif
