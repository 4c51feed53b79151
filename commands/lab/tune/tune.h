/* `crashq tune` finds the combination of settings with the best value of a measure. The scenario lists the candidates
 * under `vary`, and only those that would pass `crashq run` can win.
 *
 * A race (race.h) chooses the runs. Its leader had luck with these seeds, so it must hold on fresh ones too, and only
 * these give its figure. If it fails there, the race goes on without it. */
#ifndef CRASHQ_LAB_TUNE_H
#define CRASHQ_LAB_TUNE_H

#include "commands/lab/tune/race.h"
#include "commands/study/experiment/experiment.h"

enum standing { /* in the order of the report */
                STANDING_WINNER,
                STANDING_FINALIST, /* held in all seeds of the search */
                STANDING_DROPPED,  /* has not failed in the seeds that it got */
                STANDING_REFUTED,  /* led the race, but failed on the fresh seeds */
                STANDING_FAILED,
                STANDING_UNTESTED, /* vacuous, or without a value of the measure */
};

struct contender { /* a combination of values */
    struct experiment *experiment;
    struct entrant *entrant;
    enum standing standing;
    char *reason;      /* why it cannot win; NULL: it can */
    gboolean excluded; /* the reason is that the real broker or client refuses it */
};

struct tune {
    const struct scenario *scenario; /* its points are the candidates */
    const struct request *request;
    const char *path;
    enum measure_unit unit;
    gboolean maximize;
    guint64 seed;
    guint seeds; /* of the search; as many fresh ones follow them */

    GPtrArray *experiments; /* of the contenders */
    struct contender *contenders;
    struct race *race;
    const struct contender *winner;        /* NULL: none qualifies */
    struct experiment *confirmed, *before; /* the winner and the unchanged scenario, on the fresh seeds */
    guint64 runs_used;
    GArray *judgements;    /* of the search; their rank is the exit status */
    struct runner *runner; /* during tune_search() */
    GArray *tasks;         /* struct task: of its current step; NULL in a shard */
};

/* The caller sets the members before `experiments`, and zeroes the others. */
void tune_begin(struct tune *tune);
/* For shards: the runs of each candidate, as the parts of their seeds. */
struct work tune_work(struct tune *tune);
/* False: interrupted. */
gboolean tune_search(struct tune *tune, struct runner *runner);
void tune_clear(struct tune *tune);
/* The first broken promise or failed expectation, with its seed; NULL: none. Means count only if the experiment is
 * `complete`. Free it with g_free(). */
char *tune_failure(const struct experiment *experiment, gboolean complete);
/* Whether a run has ended early, so that its measures prove no failure. */
gboolean some_run_stopped(const struct experiment *experiment);
/* Why the real broker or client does not accept a candidate; NULL: it does. Free it with g_free(). */
char *tune_refusal(const struct tune *tune, const struct scenario *point);
/* The text of result.json, after tune_search(). Free it with g_free(). */
char *tune_json(const struct tune *tune);

/* A candidate with the tree of the first scenario, which names the clients. */
static inline struct scenario tune_named(const struct tune *tune, const struct scenario *point)
{
    struct scenario named = *point;
    named.tree = tune->scenario->tree;
    return named;
}

#endif
