/* Builds the report of a command's result, for the terminal and for `crashq report`. A `struct subject` holds the
 * parsed result.json and the report to fill. Each kind of result has a builder in `report_kinds` (result_report.c).
 *
 * The command that makes a result passes the text of its result.json, and `crashq report` passes its directory. So
 * each fact that the terminal shows must be in result.json. Only figures and details may need the other files.
 *
 * Every number comes from the stored files. Only diagrams, the player and excerpts that are not stored simulate
 * again, and they appear only if the fingerprint equals the stored one. A report never names its directory, so equal
 * results give equal bytes. */
#ifndef CRASHQ_REPORT_RESULT_REPORT_H
#define CRASHQ_REPORT_RESULT_REPORT_H

#include "analysis/report/page.h"
#include "analysis/report/real_reports.h"
#include "analysis/result/result.h"

struct scenario;
struct subject;

/* A result does not store the events of its runs, and analysis never simulates. The command repeats the runs. */
struct replayer {
    /* Adds the player, if it is wished, and the story of the first lost message or broken promise. `of` continues the
     * heading of the story, such as " with async". */
    void (*run)(const struct subject *subject, const char *of);
    void (*live)(const struct subject *subject);
    /* The JSON of the `story` of a trace of a check. NULL: the repetition differs. The caller frees it. */
    char *(*actions)(const struct subject *subject, struct json_object *trace);
    /* Gives the table of a trace of a check its diagram, if the repetition is the same. */
    void (*diagram)(const struct subject *subject, struct json_object *trace, struct page_table *table);
};

struct page_wishes {
    bool stories, slider, figures;
    bool all;                        /* the terminal does not shorten its tables and lists */
    bool verbose;                    /* the terminal shows the details */
    const struct replayer *replayer; /* NULL: no run is repeated */
    /* Only the command that has just made the result knows these; otherwise they are NULL. */
    const struct scenario *scenario; /* for the replayer */
    const char *repeat;              /* the command line that repeats it */
    const char *repeat_one;          /* of a sweep: the command line for one run, without its seed and its point */
    const char *program;             /* of a test: its command for a shell, with a space before each word */
    const char *directory;           /* for commands that the reader may run next */
};

/* NULL: an error was printed, and *ret_status is the exit status. */
struct report *report_read(const char *directory, struct page_wishes wishes, int *ret_status);
/* The report of a result that this program has just made. The command can add lines, such as the elapsed time. */
struct report *report_of_json(const char *json, struct page_wishes wishes);
/* Shard `number` of `shards` has `runs` of `whole` runs. */
struct report *report_of_shard(const char *scenario, guint number, guint shards, guint64 runs, guint64 whole);

/* ---- for the kinds of results ---- */

struct subject {
    struct report *report;
    struct page_wishes wishes;
    char *directory; /* NULL: there is only `result` */
    struct json_object *result;
    struct results *results; /* the values of each seed, of runs, comparisons and sweeps in a directory */
    char *source;            /* scenario.yaml; NULL: the result has none */
    struct tree_node *tree;  /* of the source */
    int *status;             /* of the whole report; see subject_fail() */
};

/* Continues the line of the title, such as with "seed 4". */
void origin_add(const struct subject *subject, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* Adds the seeds of all runs, of which the first one is at this path. */
void seeds_origin_add(const struct subject *subject, const char *path);

void report_of_run(struct subject *subject); /* also of a live result */
void report_of_comparison(struct subject *subject);
void report_of_sweep(struct subject *subject);
void report_of_check(struct subject *subject);
void report_of_check_table(struct subject *subject);
void check_story_add(const struct subject *subject); /* only the counterexample of its violation */
void report_of_horizon(struct subject *subject);
void report_of_hunt(struct subject *subject);
void report_of_audit(struct subject *subject);
void report_of_replay(struct subject *subject);
void report_of_tuning(struct subject *subject);

/* After a printed error. The report is discarded. EXIT_HELD changes nothing. */
void subject_fail(const struct subject *subject, int status);
bool subject_has(const struct subject *subject, const char *file);
/* Opens a result inside this one, such as that of a variant, for the same report. It needs subject_close(). */
struct subject subject_inside(const struct subject *subject, const char *name);
void subject_close(struct subject *subject);
/* The variant of the source that the result is about; NULL: none. */
const char *subject_variant(const struct subject *subject);

/* "crashq COMMAND scenario.yaml", with --runs and --only. `only` can be NULL. */
GString *command_begin(const struct subject *subject, const char *command, const char *only);
/* Appends " OPTION VALUE", quoted for a shell. The option can be "". */
void command_add(GString *line, const char *option, const char *value);
/* The option that gives a run one value of a sweep's point. Only --vary resets related keys, as the point did. */
static inline const char *point_option(struct json_object *point)
{
    return field_is(point, "resets_keys", "true") ? "--vary" : "--set";
}
/* The last sections: how to repeat the result, and its scenario.
 * `line` is for the folder of the result, and is freed. */
void repeat_add(const struct subject *subject, GString *line);
/* Adds the line "next  crashq COMMAND DIRECTORY/INSIDE ARGUMENT", unless the report has one or wishes.directory is
 * NULL. `inside` and `argument` can be "". Without this line, a report ends with the command for its report. */
void next_command_add(const struct subject *subject, const char *command, const char *inside, const char *argument);
/* The next step is the report of a real broker's finding in this folder. A trace lacks the steps of a workload. */
void next_finding_add(struct report *report, const char *directory);
/* Whether a program of the user is the workload of a real broker. */
bool workload_is_command(const struct subject *subject);
/* The reason why a search has held. After a statement about lost or undelivered messages, PASS would seem to deny it.
 * The reason then becomes a note, and the report shows no verdict. */
void pass_reason_add(struct report *report, const char *reason);
/* Adds each text of a list in result.json as a statement of the conclusion. */
void answers_copy(const struct subject *subject, const char *path, enum statement_role role, const char *before);

/* For --measure on a table of failures: adds a table with this measure in each cell. `name` is for people. */
void matrix_measure_add(struct report *report, const struct results *results, const char *path, const char *name);

#endif
