/* Real runs of a scenario, one after the other, as an experiment. */
#ifndef CRASHQ_LIVE_RUNS_H
#define CRASHQ_LIVE_RUNS_H

#include "commands/brokers/live/prediction.h"

struct live_runs {
    struct live_plan plan;
    struct experiment *experiment;
    struct property_set promised; /* the shape keeps only those that were tested */
    GPtrArray *notes;          /* char* */
    GArray *machines;          /* struct live_machine, by run */
    GArray *files;             /* struct result_file, with owned names and texts */
    GPtrArray *recordings;     /* struct recording: the files that its scenario names */
    struct scenario *replaced; /* of live_runs_use() */
};

/* The caller completes the plan. */
void live_runs_init(struct live_runs *runs, const struct scenario *scenario);
/* Replaces the scenario before the first run, and takes ownership of the new one. */
void live_runs_use(struct live_runs *runs, struct scenario *scenario);
void live_runs_clear(struct live_runs *runs);
/* Takes ownership of both texts. */
void live_runs_add_file(struct live_runs *runs, char *name, char *text);
/* Adds the run whose log is complete; after the last one, sets the verdicts of the expectations. */
void live_runs_keep(struct live_runs *runs, const struct live_plan *plan, const struct live_log *log);
void live_runs_judge(struct live_runs *runs);
/* Runs until one fails or is interrupted, and judges the finished ones. False: an error was printed. */
bool live_runs_perform(struct live_runs *runs, const struct request *request);

/* The text of result.json, which the caller frees. At least one run has finished. */
char *live_json(const struct live_runs *runs, const struct prediction *prediction);

#endif
