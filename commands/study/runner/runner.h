/* Performs the tasks of a command, usually one simulation each, in a thread pool: the runner. A work is a batch of
 * tasks, and a record is the result of one task. The engine_* functions drive the simulator within a task.
 *
 * A command describes its tasks as a work. Each task leaves a record: the runner takes it from the journal or from a
 * shard if it can, and otherwise performs the task and adds its record to the journal. The command accepts the records
 * in the order of their tasks, so its result depends neither on --jobs nor on the origin of a record. A command that
 * chooses tasks from earlier records runs one work after the other.
 *
 *     runner_new()   runner_open()   runner_gather()   runner_run() ...   write the result   runner_close()
 *
 * A command without a result directory calls only runner_new() and runner_run(). */
#ifndef CRASHQ_STUDY_RUNNER_H
#define CRASHQ_STUDY_RUNNER_H

#include "commands/cli/cli.h"
#include "commands/study/runner/forecast.h"
#include "commands/study/shards/shards.h"
#include "sim/run/simulator.h"

struct task {
    guint64 number; /* in its work, from 0 */
    guint64 seed;   /* with `part`: its name in the journal */
    guint part;
};

struct work {
    void *context;
    guint64 tasks, seed; /* the tasks go seed by seed, from this one on */
    guint parts;         /* the tasks of each seed; 0 counts as 1 */

    /* Several threads call the next four at the same time. */
    void (*locate)(void *context, struct task *task); /* optional: changes `seed` and `part` */
    /* Returns the record. NULL: an interrupt or an error has stopped the task, and the work ends before it. */
    void *(*perform)(void *context, const struct task *task);
    /* For a runner with a journal. The runner frees the text. NULL: the journal does not need this record. */
    char *(*write)(void *context, const struct task *task, const void *record);
    void *(*read)(void *context, const struct task *task, const char *text); /* NULL: the task is performed */

    /* One thread at a time calls these two, which are optional. `accept` takes the record, and returns false to
     * end the work. */
    bool (*accept)(void *context, const struct task *task, void *record);
    char *(*progress)(void *context, guint64 done, guint64 whole); /* the runner frees the text */
    GDestroyNotify free;                                           /* optional: frees a record that is not accepted */

    /* Optional: how the user can make each task cheaper, such as "shorten X". The command would take `seconds`, which
     * is INFINITY if that is unknown or memory is short. The runner frees the text. */
    char *(*shortcut)(void *context, double seconds);
    double seconds_least; /* optional: of an average task */
    guint64 certain;      /* so many first tasks also begin after the deadline */
    bool punctual;        /* a task begins only if twice the usual length would end before the deadline */
    bool cuts;            /* an interrupt stops the current tasks, so the user need not wait for them */
};

#define RUNNER_ENDLESS G_MAXUINT64
#define TASK_STEPS 1000000

struct runner {
    guint jobs;               /* 0: all cores */
    gint64 deadline_us;       /* of g_get_monotonic_time(); 0: none */
    guint64 expected;         /* for the progress: `done` at the end of the command, or RUNNER_ENDLESS */
    guint64 done, performed;  /* tasks of all works; the latter excludes stored records */
    _Atomic gint64 underway;  /* how far the current tasks have come, in TASK_STEPS; see engine_limits */
    bool keeps_records;       /* of a complete result too, so that --resume can add more */
    guint messages;           /* that it has printed between two displays of the progress */
    struct progress progress; /* the command ends it before it prints */

    /* Only the runner uses the other members. */
    GSList *journals, *slurm_directories; /* of each runner_open(), the latest first */
    guint64 asked;
    gint64 spent_us;
    struct forecast forecast;
    bool resumes, told;
};

/* From now on, an interrupt ends the current work instead of the process. */
struct runner runner_new(guint jobs, bool quiet);
/* Locks the directory of a result, and keeps a journal in it for the next works. `identity` is a text that decides all
 * records. A command with several results calls it for each. This and the next function return the exit status. */
int runner_open(struct runner *runner, const char *directory, const char *identity,
                const struct output_options *output);
/* Adds the records of other machines: those of `crashq merge`, or of new jobs with --on slurm. */
int runner_gather(struct runner *runner, const struct study *study, const char *directory);
/* Returns the number of accepted records. */
guint64 runner_run(struct runner *runner, const struct work *work);
/* With `complete`, all results are written, so it deletes the journals and the shards of Slurm. */
void runner_close(struct runner *runner, bool complete);

/* Replaces all of the above for --shard: performs this share of the study, and stores its records in the directory.
 * The study gives the numbers of tasks, seeds and parts, and nothing is accepted. Returns the exit status. */
int runner_shard(const struct study *study, const char *directory, guint jobs, struct work work);

/* ---- engine.c ---- */

#define SLICE_EVENTS 50000u /* a run checks its limits after this many events, or some hundredths of a second */

struct engine_limits {
    guint64 events; /* a run stops after about so many */
    int64_t last_ns;
    bool may_cut;             /* an interrupt stops it */
    bool idle_ends;           /* see simulator_end_if_idle(). Only a run without a violation ends so */
    _Atomic gint64 *underway; /* optional: includes the simulated share of the load while the run lasts */
};

struct engine_end {
    struct history_totals totals;
    int64_t now_ns;
    bool limited;  /* one of the engine_limits has stopped the run */
    char *failure; /* why the engine could not go on; NULL: it could. The caller frees it */
    bool broken;   /* ... because a CHECK failed */
};

/* Sends the history of `options->seed` to `options->sink`. After a limit or a failure, the history lacks the event of
 * its end. Several threads call it at the same time. The scenario names no real broker. */
struct engine_end engine_simulate(const struct world_shape *shape, const struct simulator_options *options,
                                  struct engine_limits limits);
/* The same in steps, for a caller that saves the run. It frees the simulator. */
struct simulator *engine_begin(const struct world_shape *shape, const struct simulator_options *options);
struct engine_end engine_continue(struct simulator *sim, struct engine_limits limits);
void engine_restore(struct simulator *sim, const struct saved_run *saved, const struct simulator_options *options);

/* From now on, the simulations of the calling thread continue this progress display, as reruns. NULL: they do not. */
void engine_show_reruns(const struct progress *progress);

/* The capacity that a run reached, or the CHECK that failed; NULL: neither. Free it with g_free(). */
char *run_stopped(const struct simulator *sim);

/* If set, it is called after each task, by one thread at a time. `crashq explore` shows its progress this way. */
extern void (*runner_observer)(guint64 done, guint64 expected);

#endif
