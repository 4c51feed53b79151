/* Declares how a figure chooses and draws its main measures (the question of a result): those that the summary of the
 * report names, and those that the scenario limits under `expect`. */
#ifndef CRASHQ_FIGURE_MAIN_MEASURES_H
#define CRASHQ_FIGURE_MAIN_MEASURES_H

#include "analysis/figure/figure.h"
#include "analysis/result/scorecard/scorecard.h"

/* ---- limit_lines.c ---- */

struct limit {
    char *path;
    const char *text;    /* the expectation; it belongs to the results */
    double value;        /* NAN: no single number */
    GPtrArray *variants; /* the names of those that have the expectation; empty: all do */
    bool drawn;
};

/* Each struct limit of the variants that the figure shows. The caller frees the array. */
GArray *limits_read(const struct results *results);
/* The next limit of this measure that has a value, which then counts as drawn. NULL: there is none. */
const struct limit *limit_take(GArray *limits, const char *path);
/* "expected: at most 2s". The caller frees it. */
char *limit_words(const struct drawing *drawing, const struct limit *limit);
/* Gives a panel the lines of this measure, and widens its axis to them. Returns whether there are any. */
bool limits_draw(struct drawing *drawing, GArray *limits, guint panel, const char *path, struct axis *axis);
/* Names the expectations that have no line. */
void limits_note(struct drawing *drawing, const GArray *limits);

/* ---- main_measures.c. The caller frees the lists of paths. ---- */

bool any_variant_has(const struct results *results, const char *path);
/* Of any measure. Its worst run is the one at the side that an expectation limits. */
struct score variant_score(const struct result_variant *variant, const char *path);
/* The measures that the answer about these cards names, and then the expected ones. `entry` has their faults. */
GPtrArray *answer_paths(const struct scorecard *cards, guint count, struct json_object *entry, const GArray *limits);
/* The paths of --measure, or else those of answer_paths() that have values. There is at least one. */
GPtrArray *question_paths(const struct drawing *drawing, const struct results *results);

/* Moves a path to the front, or adds it there. */
void path_lead(GPtrArray *paths, const char *path);
/* Puts loss, availability and latency first. They follow the outage and the latency among the paths, if there are any.
 * Otherwise they are the lower availability and the end-to-end p99. */
void overview_paths_lead(const struct results *results, GPtrArray *paths);
/* For a plot over a failure detector's setting: puts both sides of its trade-off first, the outage and the false
 * suspicions. With `only`, just losses, the delivery outage and expected measures follow them. */
void detector_paths_lead(const struct results *results, GPtrArray *paths, bool only);
/* The part of this outage measure during which work was stopped. NAN: no outage, or its parts are unknown. */
double outage_stop(const struct result_variant *variant, const char *path);
/* Whether some variant's outage is visibly longer than its stopped part. */
bool outage_has_late_part(const struct results *results, const char *path);

/* ---- score_panels.c ---- */

#define WORST_RUN_NOTE "A cross marks the worst run."
bool worst_is_apart(const struct score *score); /* from the mean or median */

/* Writes a panel for each path, with a row for each name, for `score_panels` in plots/style.gp. `scores` is ordered
 * by panel, and then by row. `results` supplies the individual runs. It is NULL if the panels are part of another
 * figure. */
void score_panels_write(struct drawing *drawing, const GPtrArray *names, const GPtrArray *paths,
                        const struct score *scores, GArray *limits, const struct results *results);

#endif
