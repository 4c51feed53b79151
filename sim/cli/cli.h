/* Declarations that the files of the program share. Results are written to standard output, progress and diagnostics to
 * standard error. */
#ifndef CRASHQ_CLI_H
#define CRASHQ_CLI_H

#include <glib.h>
#include <stdio.h>

#include "sim/scenario/scenario.h"
#include "sim/scenario/version.h"

/* Exit statuses. If several apply, the first in this list is returned. */
enum exit_status {
    EXIT_INTERRUPTED = 130,
    EXIT_INTERNAL = 70,
    EXIT_IO = 4,
    EXIT_USAGE = 2,
    EXIT_VIOLATED = 1,
    EXIT_VACUOUS = 3,
    EXIT_HELD = 0,
};
/* The status for two results together. */
int exit_worst(int a, int b);
/* Returns the exit status of the program: `status`, or EXIT_IO if standard output could not be written. A reader
 * that has left is no failure. */
int cli_finish(int status);

struct options {      /* of all commands; the help of a command lists the options that it accepts */
    GPtrArray *files; /* char* */
    GPtrArray *sets;  /* char*, of --set and --vary as in sim/scenario/load.h; NULL-terminated */
    guint64 seed;
    gboolean seed_given, runs_given;
    guint64 runs;     /* default: 1; hunt, and with --precision: 1000 */
    double precision; /* --precision: half-width of intervals relative to their centres; 0: not given */
    guint jobs;    /* 0: all cores */
    gboolean json, quiet, explain, show_faults, verify_determinism, force, resume;
    char *out;      /* --out */
    char *kind;     /* plot: --kind */
    char *figure;   /* plot: -o */
    char *measure;  /* plot: --measure */
    double width_in, font_in; /* plot: --width and --font, in inches; 0: not given */
    gboolean data;  /* plot: --data */
    char *only;     /* --only: name of a variant; NULL: the scenario itself. trace: names of nodes and clients */
    char *around;   /* trace: --around */
    char *as;       /* trace: --as */
    gboolean all;   /* trace: --all */
    gboolean swarm; /* hunt: --swarm */
    gboolean first; /* hunt: --first */
    gint64 for_ns;  /* hunt: --for; 0: not given */
    guint64 memory; /* check: --memory, bytes; 0: three quarters of the free memory */
    char *broker, *broker_dir, *against; /* live: --broker, --broker-dir, --against */
};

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
/* The command line that repeats this command, quoted for a shell. Free it with g_free(). */
char *options_command_line(const char *command, const struct options *options, const char *file, guint64 seed);

/* Prints one problem per line, with file, line and column if they are known. */
void cli_problems_print(const GPtrArray *problems);
/* Loads a scenario and prints its problems. NULL: it was not loaded; *ret_status is the exit status. */
struct scenario *cli_load(const char *file, const struct options *options, int *ret_status);

/* Recorded traffic of a scenario, which a result has a copy of. */
struct recording {
    char *source; /* as the scenario named it */
    char *name; /* of the copy */
    char *text;
};
/* An empty list of struct recording; free with g_ptr_array_unref. */
GPtrArray *recordings_new(void);
/* Reads the files that a tree of the scenario names, once each, and makes the tree name the copies. */
void recordings_take(GPtrArray *recordings, const struct scenario *scenario, struct tree_node *tree);

struct result_file {
    const char *name;
    const char *text; /* NULL: this result does not have the file */
    void (*write)(FILE *to, const void *content); /* writes a long text, instead of `text` */
    const void *content;
};
/* The directory for a result: --out, or out/NAME-SUFFIX with additions for --runs and --set. Free it with
 * g_free(). */
char *result_directory(const struct options *options, const char *scenario, const char *suffix);
/* False: --out exists, and both --force and --resume are missing; an error was printed. */
gboolean result_directory_available(const struct options *options);
/* Called before a run, so that its result cannot be lost. Creates and locks the directory. False: it is not writable,
 * or another process writes into it; an error was printed. */
gboolean result_directory_usable(const char *directory);
/* Writes the files of a result and its recordings. They are all written before the first one takes its place, and
 * result.json is the last of them. Files of an earlier result that the new one does not have are deleted. Links
 * out/latest to the directory unless --out was given. False: an error was printed. */
gboolean result_write(const struct options *options, const char *directory, const struct result_file *files,
                      size_t count, const GPtrArray *recordings);
/* Deletes the files of a result, and its directory if it is empty then. */
void result_remove(const char *directory);

int command_run(int argc, char **argv);
int command_compare(int argc, char **argv);
int command_plot(int argc, char **argv);
int command_check(int argc, char **argv);
int command_replay(int argc, char **argv);
int command_trace(int argc, char **argv);
int command_shrink(int argc, char **argv);
int command_hunt(int argc, char **argv);
int command_live(int argc, char **argv);
int command_validate(int argc, char **argv);
int command_import(int argc, char **argv);
int command_example(int argc, char **argv);
int command_describe(int argc, char **argv);
int command_list(int argc, char **argv);
int command_stream(int argc, char **argv); /* hidden command, used by --verify-determinism */

/* Progress on standard error: a bar on a terminal, otherwise a line every ten seconds. Nothing with --quiet. */
struct progress {
    gboolean quiet, terminal;
    gint64 began_us, last_us;
};
void progress_begin(struct progress *progress, gboolean quiet);
/* `whole` is 0 if it is unknown. `text` shows the current counts. */
void progress_show(struct progress *progress, guint64 done, guint64 whole, const char *text);
void progress_end(struct progress *progress);

/* True after the first SIGINT, SIGTERM or SIGHUP: finish the current work and stop. */
gboolean cli_interrupted(void);

#endif
