/* Judges each candidate of --faults with --vary over all failures, for `compare` and `tune`.
 * sim/scenario/variants/candidates.h makes them. A cell is the experiment of one candidate under one fault set. */
#ifndef CRASHQ_STUDY_CANDIDATES_H
#define CRASHQ_STUDY_CANDIDATES_H

#include "commands/study/runs/runs.h"

struct candidate {
    const struct scenario *variant;
    const struct tree_node *values; /* by path; NULL: nothing is varied */
    struct experiment **cells;      /* borrowed; one for each point of the variant */
    enum outcome_kind outcome;      /* skipped: it has not had all its runs, and has not failed */
    char *reason;                   /* why it does not pass; NULL: it does, or it is undecided */
};

/* A list of struct candidate, which owns the reasons. `cells` has the points of each variant in turn. */
GArray *candidates_of_table(const struct scenario *base, const GPtrArray *variants, const GPtrArray *cells);
/* Sets the outcome from all runs of its cells. A set that suits only other candidates leaves it untested. */
void candidate_judge(struct candidate *candidate, const GArray *all);
guint workers_count(const struct scenario *scenario);
/* Negative if `one` has fewer nodes, or as many nodes and fewer workers. */
int candidates_compare_cost(const struct candidate *one, const struct candidate *other);
/* The cheapest candidate that passes, and of equal ones the first. NULL: there is none. */
const struct candidate *candidates_cheapest(const GArray *all);
/* The cell that comes nearest to a limit of `expect`, or exceeds one most. NULL: no expectation has a limit. */
const struct experiment *candidate_worst_cell(const struct candidate *candidate);

/* Writes the members `candidates` and `best` of an open object. `best` can be NULL. */
void candidates_json(struct json *json, const GArray *all, const struct candidate *best);

#endif
