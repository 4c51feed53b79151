/* Declarations that the files of the program share. Results are written to standard output, progress and diagnostics to
 * standard error. */
#ifndef CRASHQ_CLI_H
#define CRASHQ_CLI_H

#include <glib.h>
#include <stdio.h>

#include "analysis/text/say.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/version.h"

/* Returns the exit status of the program: `status`, or EXIT_IO if standard output could not be written. A reader
 * that has left is no failure. */
int cli_finish(int status);

#define RUNS_MAX 1000000u
#define SHARDS_MAX 10000u

struct options {      /* of all commands; the help of a command lists the options that it accepts */
    GPtrArray *files; /* char* */
    GPtrArray *sets;  /* char*, of --set and --vary as in sim/scenario/load.h; NULL-terminated */
    guint64 seed;
    gboolean seed_given, runs_given;
    guint64 runs;     /* default: 1; hunt, and with --precision: 1000 */
    double precision; /* --precision: half-width of intervals relative to their centres; 0: not given */
    guint jobs;    /* 0: all cores */
    gboolean json, quiet, explain, show_faults, verify_determinism, force, resume;
    guint shard, shard_count;  /* --shard, from 1; 0: not given */
    gboolean slurm;            /* --on slurm */
    guint shards;              /* --shards; 0: not given */
    const GPtrArray *merged;   /* merge: each struct shard of the command that it continues; otherwise NULL */
    const char *merged_digest; /* ... and the digest of their scenario */
    char *minimize, *maximize; /* tune: --minimize, --maximize */
    char *out;      /* --out */
    char *config;   /* import, audit: --config */
    char *kind;     /* plot: --kind */
    char *figure;   /* plot: -o */
    char *measure;  /* plot: --measure */
    double width_in, font_in; /* plot: --width and --font, in inches; 0: not given */
    gboolean data;  /* plot: --data */
    char *along, *panels; /* plot: --along, --panels */
    GPtrArray *wheres;    /* plot: char*, of --where */
    char *only;     /* --only: name of a variant; NULL: the scenario itself. trace: names of nodes and clients */
    char *around;   /* trace: --around */
    char *as;       /* trace: --as */
    gboolean all;   /* trace: --all */
    gboolean swarm; /* hunt: --swarm */
    gboolean first; /* hunt: --first */
    gint64 for_ns;  /* hunt: --for; 0: not given */
    guint64 memory; /* check: --memory, bytes; 0: three quarters of the free memory */
    char *epoch, *queue, *warning, *critical; /* export: --epoch; probe: --queue, --warning, --critical */
    gint64 every_ns, timeout_ns;              /* export, alerts: --every; probe: --timeout; 0: not given */
    char *broker, *broker_dir, *against; /* live: --broker, --broker-dir, --against */
    char *port, *metrics_port, *listen;  /* serve: --port, --metrics-port, --listen; fault: --port */
};

/* The command line that repeats this command, quoted for a shell. Free it with g_free(). */
char *options_command_line(const char *command, const struct options *options, const char *file, guint64 seed);

/* Loads a scenario and prints its problems. NULL: it was not loaded; *ret_status is the exit status. */
struct scenario *cli_load(const char *file, const struct options *options, int *ret_status);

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
